// SPDX-License-Identifier: GPL-2.0-only
/*
 * /proc/drbd
 *
 * The tools take this file as the sign that the module is loaded, and read its
 * version from it.
 */

#include <linux/math64.h>
#include <linux/module.h>
#include <linux/moduleparam.h>
#include <linux/proc_fs.h>
#include <linux/seq_file.h>
#include <linux/sizes.h>

#include "meta/meta.h"
#include "proc.h"
#include "proto/names.h"
#include "resync/rate_rules.h"
#include "resync/resync.h"
#include "state/device.h"
#include "transport/transport.h"

static void drbd_proc_show_version(struct seq_file *seq)
{
	if (drbd_api_version == 1)
		seq_printf(seq, "version: %s (api:1/proto:%u-%u) (compat 8.4) core: %s\n",
			   DRBD_VERSION_84, DRBD_PROTO_84_MIN, DRBD_PROTO_9_MAX,
			   DRBD_VERSION);
	else
		seq_printf(seq, "version: %s (api:2/proto:%u-%u)\n",
			   DRBD_VERSION, DRBD_PROTO_9_MIN, DRBD_PROTO_9_MAX);
#ifdef MODULE
	if (THIS_MODULE->srcversion)
		seq_printf(seq, "srcversion: %-24s\n", THIS_MODULE->srcversion);
#else
	seq_puts(seq, "built-in\n");
#endif
	/*
	 * Parsers of the 8.4 format expect the first device on line three, so
	 * version 1 cannot list the transports.
	 */
	if (drbd_api_version != 1) {
		seq_puts(seq, "Transports (api:1):");
		drbd_transport_show_classes(seq);
		seq_putc(seq, '\n');
	}
}

/*
 * Each run of a tool reads the first page for the version, so a read must not
 * format more devices than it returns. Position 0 is the version, and position
 * n + 1 the first listed device with a minor of at least n.
 */
static void *drbd_proc_start(struct seq_file *seq, loff_t *pos)
{
	struct drbd_device *dev;
	unsigned long minor;

	if (!*pos)
		return SEQ_START_TOKEN;
	for (minor = *pos - 1; (dev = drbd_minor_find_from(&minor)); minor++) {
		if (drbd_resource_is_84(dev->res) && !dev->unregistered)
			break;
		drbd_device_put(dev);
	}
	return dev;
}

static void drbd_proc_stop(struct seq_file *seq, void *v)
{
	if (v && v != SEQ_START_TOKEN)
		drbd_device_put(v);
}

static void *drbd_proc_next(struct seq_file *seq, void *v, loff_t *pos)
{
	struct drbd_device *dev = v;

	*pos = v == SEQ_START_TOKEN ? 1 : dev->minor + 2;
	drbd_proc_stop(seq, v);
	return drbd_proc_start(seq, pos);
}

static int drbd_proc_show(struct seq_file *seq, void *v)
{
	struct drbd_device *dev = v;

	if (v == SEQ_START_TOKEN) {
		drbd_proc_show_version(seq);
		return 0;
	}
	/* An empty line stands for minors that were skipped. */
	if (dev->minor + 1 != seq->index)
		seq_putc(seq, '\n');
	drbd_proc_show_device(seq, dev, !dev->res->node_id);
	return 0;
}

static const struct seq_operations drbd_proc_ops = {
	.start = drbd_proc_start,
	.next = drbd_proc_next,
	.stop = drbd_proc_stop,
	.show = drbd_proc_show,
};

int drbd_proc_init(void)
{
	return proc_create_seq("drbd", 0444, NULL, &drbd_proc_ops) ? 0 :
								     -ENOMEM;
}

void drbd_proc_exit(void)
{
	remove_proc_entry("drbd", NULL);
}

/*
 * The lines of a device in /proc/drbd
 *
 * The init script and many monitoring tools parse them, so the format is that
 * of DRBD 8.4, down to the white space. It describes one peer, so /proc/drbd
 * lists only devices in 8.4 mode; debugfs has the lines for each peer device.
 */

/* Shown as 9999:59:59 when a resync makes no progress. */
#define DRBD_PROC_MAX_ETA	(10000 * 3600 - 1)

static int proc_details;
module_param(proc_details, int, 0644);
MODULE_PARM_DESC(proc_details, "Level of detail in /proc/drbd (0 to 2)");

static void drbd_proc_put_grouped(struct seq_file *m, u32 n)
{
	if (n < 1000) {
		seq_printf(m, "%u", n);
		return;
	}
	if (n < 1000000)
		seq_printf(m, "%u", n / 1000);
	else
		seq_printf(m, "%u,%03u", n / 1000000, n / 1000 % 1000);
	seq_printf(m, ",%03u", n % 1000);
}

/* A resync that loses ground to application writes has a speed of 0. */
static void drbd_proc_put_speed(struct seq_file *m, const char *prefix, s64 kib)
{
	seq_puts(m, prefix);
	drbd_proc_put_grouped(m, clamp_t(s64, kib, 0, U32_MAX));
}

static void drbd_proc_show_position(struct seq_file *m,
				    struct drbd_peer_device *pd, bool verify)
{
	const struct drbd_bm_layout *layout = &pd->dev->bm.layout;
	const struct drbd_verify *v = &pd->resync.verify.v;
	u64 bits = layout->bits, pos = pd->resync.scan.cursor;
	unsigned int shift =
		(layout->shift ?: DRBD_BM_SHIFT_MIN) - SECTOR_SHIFT;

	if (verify)
		pos = bits - min(bits, v->left);
	seq_printf(m, "\t%3llu%% sector pos: %llu/%llu",
		   div64_u64(pos * 100, bits ?: 1), pos << shift,
		   bits << shift);
	if (verify && v->stop && v->stop < v->capacity)
		seq_printf(m, " stop sector: %llu", v->stop);
	seq_putc(m, '\n');
}

static void drbd_proc_show_progress(struct seq_file *m,
				    struct drbd_peer_device *pd,
				    enum drbd_repl repl, u64 out_of_sync)
{
	unsigned int shift = pd->resync.verify.running ?
		pd->resync.verify.v.shift :
		pd->dev->bm.layout.shift ?: DRBD_BM_SHIFT_MIN;
	const struct drbd_progress *p = &pd->resync.progress;
	u64 left = drbd_progress_left(p, out_of_sync);
	bool verify = drbd_repl_is_verify(repl);
	bool details = READ_ONCE(proc_details) > 0;
	bool in_mib = p->total << shift > SZ_4G;
	unsigned int unit = in_mib ? 20 : 10;
	struct drbd_progress_report report;
	u64 now = drbd_resync_now_ms();
	char bar[DRBD_PROGRESS_BAR];
	u32 permille, eta;

	left = min(verify ? pd->resync.verify.v.left : left, p->total);
	permille = drbd_progress_permille(p, left);
	drbd_progress_bar(permille, bar);
	seq_printf(m, "\t%s %s:%3u.%u%% (%llu/%llu)%c\n", bar,
		   verify ? "verified" : "sync'ed", permille / 10,
		   permille % 10, left << shift >> unit,
		   p->total << shift >> unit, in_mib ? 'M' : 'K');

	eta = min_t(u64, drbd_progress_eta(p, left, now), DRBD_PROC_MAX_ETA);
	seq_printf(m, "\tfinish: %u:%02u:%02u", eta / 3600, eta / 60 % 60,
		   eta % 60);
	drbd_proc_put_speed(m, " speed: ",
			    drbd_progress_speed(p, left, now, shift));
	if (details) {
		drbd_progress_report(p, left, now, shift, &report);
		/* sectors and milliseconds to KiB/s */
		drbd_proc_put_speed(m, " (",
				    div64_s64(report.db1 * (MSEC_PER_SEC / 2),
					      report.dt1 ?: 1));
	}
	drbd_proc_put_speed(m, details ? " -- " : " (",
			    drbd_progress_average(p, left, now, shift));
	seq_putc(m, ')');
	if (repl == DRBD_R_SYNC_TARGET || repl == DRBD_R_VERIFY_S)
		drbd_proc_put_speed(m, " want: ", pd->resync.sync_rate);
	seq_printf(m, " K/sec%s\n",
		   drbd_progress_stalled(p, now) ? " (stalled)" : "");
	if (details)
		drbd_proc_show_position(m, pd, verify);
}

static void drbd_proc_show_actlog(struct seq_file *m, struct drbd_device *dev)
{
	const struct drbd_actlog *log = &dev->actlog;
	int details = READ_ONCE(proc_details);

	if (details >= 1 && log->memory) {
		/* There is no resync extent cache, but parsers expect one. */
		seq_puts(m, "\tresync: used:0/0 hits:0 misses:0 starving:0 locked:0 changed:0\n");
		seq_printf(m, "\tact_log: used:%u/%u hits:%lu misses:%lu starving:%lu locked:0 changed:%lu\n",
			   drbd_al_used(&log->al), log->al.slots,
			   log->stats.hits, log->stats.misses,
			   log->stats.starving, log->stats.changed);
	}
	if (details >= 2)
		seq_printf(m, "\tblocked on activity log: %u\n", log->blocked);
}

/* 8.4 has no state Detaching; its disks are Failed on their way out. */
static const char *drbd_proc_disk_name(enum drbd_disk disk)
{
	return drbd_disk_name(disk == DRBD_D_DETACHING ? DRBD_D_FAILED : disk);
}

static void drbd_proc_put_disk_counters(struct seq_file *m,
					struct drbd_device *dev)
{
	seq_printf(m, " dw:%llu dr:%llu al:%llu bm:%llu lo:%u",
		   drbd_device_sectors(dev, WRITE) / 2,
		   drbd_device_sectors(dev, READ) / 2, dev->al_writes,
		   dev->backing ? dev->backing->bitmap_writes : 0,
		   drbd_device_lower_pending(dev));
}

/* A device whose resource has no peer looks like a StandAlone one. */
static void drbd_proc_show_alone(struct seq_file *m, struct drbd_device *dev,
				 int d)
{
	const struct drbd_state_vector *s = &dev->res->st.s;

	seq_printf(m, "%2u: cs:StandAlone ro:%s/Unknown ds:%s/DUnknown   %c-----\n",
		   dev->minor, drbd_role_name(s->old.role),
		   drbd_proc_disk_name(s->dev[d].old.disk),
		   drbd_state_suspended(s, DRBD_OLD) ? 's' : 'r');
	seq_puts(m, "    ns:0 nr:0");
	drbd_proc_put_disk_counters(m, dev);
	seq_printf(m, " pe:0 ua:0 ap:%u ep:1 wo:%c oos:0\n",
		   drbd_device_in_flight(dev), "ndf"[dev->res->write_order]);
}

static void drbd_proc_show_states(struct seq_file *m,
				  struct drbd_peer_device *pd, int d, int c)
{
	struct drbd_connection *conn = pd->conn;
	struct drbd_device *dev = pd->dev;
	const struct drbd_state_vector *s = &dev->res->st.s;
	const struct drbd_pd_vals *v = &drbd_state_pd(s, d, c)->old;
	enum drbd_cstate cstate = s->conn[c].old.cstate;
	u64 bits = drbd_volume_out_of_sync(dev, conn->node_id);
	unsigned int shift = dev->bm.layout.shift ?: DRBD_BM_SHIFT_MIN;
	const char *cs;

	if (drbd_resource_is_84(dev->res))
		cs = drbd_conn_name_84(v->repl > DRBD_R_OFF ? (int)v->repl :
							      (int)cstate);
	else if (v->repl > DRBD_R_OFF)
		cs = drbd_repl_name(v->repl);
	else
		cs = drbd_conn_name(cstate);
	seq_printf(m, "%2u: cs:%s ro:%s/%s ds:%s/%s %c %c%c%c%c-%c\n",
		   dev->minor, cs, drbd_role_name(s->old.role),
		   drbd_role_name(s->conn[c].old.peer_role),
		   drbd_proc_disk_name(s->dev[d].old.disk),
		   drbd_proc_disk_name(drbd_peer_disk_84(v->disk, v->repl)),
		   cstate == DRBD_C_STANDALONE ?
		   ' ' : " ABC"[conn->conf.wire_protocol & 3],
		   drbd_state_suspended(s, DRBD_OLD) ? 's' : 'r',
		   drbd_state_resync_susp_dep(s, d, c, DRBD_OLD) ||
		   v->resync_susp_max_parallel ? 'a' : '-',
		   v->resync_susp_peer ? 'p' : '-',
		   v->resync_susp_user ? 'u' : '-',
		   dev->actlog.memory && !dev->disk_conf.bitmap ? 's' : '-');
	seq_printf(m, "    ns:%llu nr:%llu", pd->sent / 2, pd->received / 2);
	drbd_proc_put_disk_counters(m, dev);
	seq_printf(m, " pe:%u ua:%u ap:%u ep:%u wo:%c oos:%llu\n",
		   drbd_peer_device_pending(pd), drbd_peer_device_unacked(pd),
		   drbd_device_in_flight(dev),
		   conn->in.last - conn->in.first + 1,
		   "ndf"[dev->res->write_order], bits << (shift - 10));
	if (v->repl == DRBD_R_SYNC_SOURCE || v->repl == DRBD_R_SYNC_TARGET ||
	    drbd_repl_is_verify(v->repl))
		drbd_proc_show_progress(m, pd, v->repl, bits);
}

/* Print the lines of @dev and its peer @node_id in the format of 8.4. */
void drbd_proc_show_device(struct seq_file *m, struct drbd_device *dev,
			   int node_id)
{
	struct drbd_states *st = &dev->res->st;
	struct drbd_peer_device *pd = NULL;
	struct drbd_connection *conn;
	int c, d;

	guard(rcu)();
	guard(spinlock_irq)(&st->lock);
	c = drbd_states_conn(st, node_id);
	d = drbd_states_dev(st, dev->volume);
	conn = xa_load(&dev->res->connections, node_id);
	if (conn && c >= 0 && d >= 0)
		pd = xa_load(&conn->peer_devices, dev->volume);

	if (d < 0 || ((!pd || st->s.conn[c].old.cstate == DRBD_C_STANDALONE) &&
		      st->s.dev[d].old.disk == DRBD_D_DISKLESS &&
		      st->s.old.role == DRBD_ROLE_SECONDARY))
		seq_printf(m, "%2u: cs:Unconfigured\n", dev->minor);
	else if (pd)
		drbd_proc_show_states(m, pd, d, c);
	else
		drbd_proc_show_alone(m, dev, d);
	drbd_proc_show_actlog(m, dev);
}
