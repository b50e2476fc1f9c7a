// SPDX-License-Identifier: GPL-2.0-only
/*
 * What debugfs shows of a connection, and of the volumes at a peer
 *
 * Source: spec/admin.md 13.1, 14; spec/transport.md 13.1.
 */

#include <linux/slab.h>
#include <linux/string_choices.h>

#include "../core/names.h"
#include "../engine/resync_io.h"
#include "../engine/volume.h"
#include "show.h"

/* How many requests of a resync are shown */
#define REQUESTS	100

/* ---- connections ---- */

static int oldest_requests_show(struct seq_file *m, void *unused)
{
	struct drbd_connection *conn = m->private;

	seq_puts(m, "v: 0\n\n");
	return drbd_show_requests(m, conn->res, NULL, conn->node_id) ?:
	       drbd_show_peer_writes(m, conn);
}

static int transport_show(struct seq_file *m, void *unused)
{
	struct drbd_connection *conn = m->private;
	struct drbd_transport *tr = conn->transport;
	struct drbd_path *path;

	seq_puts(m, "v: 0\n\n");
	rcu_read_lock();
	list_for_each_entry_rcu(path, &tr->paths, list)
		seq_printf(m, "path: %pISpc - %pISpc%s\n", &path->my_addr, &path->peer_addr,
			   test_bit(DRBD_PATH_ESTABLISHED, &path->flags) ? " established" : "");
	rcu_read_unlock();
	seq_printf(m, "congested: %s\n\ntransport_type: %s\n",
		   str_yes_no(test_bit(DRBD_TRANSPORT_CONGESTED, &tr->flags)), tr->class->name);
	tr->class->show(tr, m);
	return 0;
}

static int debug_show(struct seq_file *m, void *unused)
{
	struct drbd_connection *conn = m->private;
	struct drbd_outgoing out;
	struct drbd_incoming *in;
	u32 active, unsent, reads, pages, epochs;

	spin_lock_irq(&conn->res->st.lock);
	out = conn->out;
	in = &conn->in;
	active = in->active;
	unsent = in->unsent;
	reads = in->reads;
	pages = in->pages;
	epochs = in->last - in->first + 1;
	spin_unlock_irq(&conn->res->st.lock);
	seq_printf(m, "agreed_pro_version: %u\nfeatures: 0x%x\n", READ_ONCE(conn->link.version),
		   READ_ONCE(conn->link.features));
	seq_printf(m, "up: %s\nincarnation: %u\n", str_yes_no(out.up), out.incarnation);
	seq_printf(m, "requests without an answer: %u\nsectors in flight: %u\n", out.pending,
		   out.in_flight);
	seq_printf(m, "epoch: %u\nwrites in it: %u\n", out.epoch.nr, out.epoch.writes);
	seq_printf(m, "writes of the peer at the disk: %u\nnot acknowledged: %u\n", active, unsent);
	seq_printf(m, "reads of the peer: %u\npages of the peer: %u\nepochs of the peer: %u\n",
		   reads, pages, epochs);
	return 0;
}

static int receiver_pid_show(struct seq_file *m, void *unused)
{
	struct drbd_connection *conn = m->private;

	seq_printf(m, "%d\n", READ_ONCE(conn->receiver_pid));
	return 0;
}

static int sender_pid_show(struct seq_file *m, void *unused)
{
	struct drbd_connection *conn = m->private;

	seq_printf(m, "%d\n", task_pid_nr(conn->out.sender->task));
	return 0;
}

const struct drbd_file drbd_connection_files[] = {
	{ "oldest_requests", oldest_requests_show },
	{ "transport", transport_show },
	{ "debug", debug_show },
	{ "receiver_pid", receiver_pid_show },
	{ "sender_pid", sender_pid_show },
	{}
};

/* ---- volumes at a peer ---- */

/* Numbers and states for the line that 8.4 has in /proc/drbd. */
struct line {
	enum drbd_node_role role;
	enum drbd_node_role peer_role;
	enum drbd_disk disk;
	enum drbd_disk peer_disk;
	unsigned int conn;
	bool suspended;
	bool user;
	bool peer;
	bool dependency;
	u64 bits;
	struct drbd_progress progress;
	u32 rate;
	u64 bm_writes;
	unsigned int lower;
	unsigned int pending;
	unsigned int unacked;
};

/* Returns false for an object that is on its way out. */
static bool fill_line(struct drbd_peer_device *pd, struct line *line)
{
	struct drbd_states *st = &pd->dev->res->st;
	const struct drbd_state *s = &st->s;
	int c, d;

	spin_lock_irq(&st->lock);
	c = drbd_states_conn(st, pd->conn->node_id);
	d = drbd_states_dev(st, pd->dev->volume);
	if (c >= 0 && d >= 0) {
		const struct drbd_pd_vals *v = &drbd_state_pd(s, d, c)->old;

		*line = (struct line) {
			.role = s->old.role, .peer_role = s->conn[c].old.peer_role,
			.disk = s->dev[d].old.disk, .peer_disk = v->disk,
			.conn = s->conn[c].old.cstate,
			.suspended = drbd_state_suspended(s, DRBD_OLD),
			.user = v->resync_susp_user, .peer = v->resync_susp_peer,
			.dependency = v->resync_susp_dependency,
			.bits = drbd_volume_out_of_sync(pd->dev, pd->conn->node_id),
			.progress = pd->resync.progress, .rate = pd->resync.sync_rate,
			.bm_writes = pd->dev->backing ? pd->dev->backing->bitmap_writes : 0,
			.lower = drbd_device_lower_pending(pd->dev),
			.pending = drbd_peer_device_pending(pd),
			.unacked = drbd_peer_device_unacked(pd),
		};
		if (v->repl > DRBD_R_OFF)
			line->conn = v->repl;
	}
	spin_unlock_irq(&st->lock);
	return c >= 0 && d >= 0;
}

static void show_progress(struct seq_file *m, const struct line *line, unsigned int shift)
{
	const struct drbd_progress *p = &line->progress;
	u64 now = drbd_resync_now_ms(), left = drbd_progress_left(p, line->bits), eta;
	unsigned int permille = drbd_progress_permille(p, left);
	char bar[DRBD_PROGRESS_BAR];

	drbd_progress_bar(permille, bar);
	seq_printf(m, "\t%s %s: %u.%u%% (%llu/%llu)K\n\t", bar,
		   line->conn == DRBD_R_VERIFY_S || line->conn == DRBD_R_VERIFY_T ?
		   "verified" : "sync'ed", permille / 10, permille % 10, left << (shift - 10),
		   p->total << (shift - 10));
	eta = drbd_progress_eta(p, left, now);
	if (eta == DRBD_PROGRESS_NEVER) {
		seq_puts(m, "finish: never");
	} else {
		u32 seconds;
		u64 hours = div_u64_rem(eta, 3600, &seconds);

		seq_printf(m, "finish: %llu:%02u:%02u", hours, seconds / 60, seconds % 60);
	}
	seq_printf(m, " speed: %lld (%lld)", drbd_progress_speed(p, left, now, shift),
		   drbd_progress_average(p, left, now, shift));
	if (line->conn == DRBD_R_SYNC_TARGET)
		seq_printf(m, " want: %u", line->rate);
	seq_printf(m, " K/sec%s\n", drbd_progress_stalled(p, now) ? " (stalled)" : "");
}

static int proc_drbd_show(struct seq_file *m, void *unused)
{
	static const char protocols[] = { ' ', 'A', 'B', 'C' };
	static const char orders[] = { 'n', 'd', 'f', 'b' };
	struct drbd_peer_device *pd = m->private;
	struct drbd_connection *conn = pd->conn;
	struct drbd_device *dev = pd->dev;
	unsigned int shift = dev->bm.layout.shift ?: DRBD_BM_SHIFT_MIN;
	struct line line;

	if (!fill_line(pd, &line))
		return -ESTALE;
	seq_printf(m, "%2u: cs:%s ro:%s/%s ds:%s/%s %c %c%c%c%c%c%c\n", dev->minor,
		   line.conn > DRBD_R_OFF ? drbd_repl_name(line.conn) : drbd_conn_name(line.conn),
		   drbd_role_name(line.role), drbd_role_name(line.peer_role),
		   drbd_disk_name(line.disk), drbd_disk_name(line.peer_disk),
		   protocols[conn->conf.wire_protocol & 3], line.suspended ? 's' : 'r',
		   line.dependency ? 'a' : '-', line.peer ? 'p' : '-', line.user ? 'u' : '-',
		   test_bit(DRBD_TRANSPORT_CONGESTED, &conn->transport->flags) ? 'n' : '-',
		   READ_ONCE(dev->actlog.al.disabled) ? 's' : '-');
	seq_printf(m, "    ns:%llu nr:%llu dw:%llu dr:%llu al:%llu bm:%llu lo:%u", pd->sent / 2,
		   pd->received / 2, drbd_device_sectors(dev, WRITE) / 2,
		   drbd_device_sectors(dev, READ) / 2, dev->al_writes, line.bm_writes, line.lower);
	seq_printf(m, " pe:%u ua:%u ap:%u wo:%c oos:%llu\n", line.pending, line.unacked,
		   dev->in_flight[READ] + dev->in_flight[WRITE],
		   orders[READ_ONCE(dev->res->write_order) & 3], line.bits << (shift - 10));
	if (line.conn >= DRBD_R_SYNC_SOURCE && line.conn <= DRBD_R_PAUSED_SYNC_T)
		show_progress(m, &line, shift);
	return 0;
}

struct seen {
	bool target;
	enum drbd_rs_state state;
	u64 sector;
	u32 bytes;
	bool parked;
};

static const char *const states[] = {
	[DRBD_RS_NEW] = "new",
	[DRBD_RS_READING] = "disk",
	[DRBD_RS_WAITING] = "turn",
	[DRBD_RS_SENT] = "answer",
	[DRBD_RS_RECEIVED] = "turn to write",
	[DRBD_RS_WRITING] = "disk",
	[DRBD_RS_DONE] = "older",
};

static unsigned int copy(const struct list_head *list, bool target, struct seen *seen,
			 unsigned int n, unsigned int max)
{
	const struct drbd_rs *rs;

	list_for_each_entry(rs, list, entry) {
		if (n == max)
			break;
		seen[n++] = (struct seen) {
			.target = target, .state = rs->r.state, .sector = rs->iv.first,
			.bytes = rs->bytes, .parked = !list_empty(&rs->parked),
		};
	}
	return n;
}

static int resync_requests_show(struct seq_file *m, void *unused)
{
	struct drbd_peer_device *pd = m->private;
	struct seen *seen = kmalloc_objs(*seen, 2 * REQUESTS, GFP_NOIO);
	unsigned int i, n;

	if (!seen)
		return -ENOMEM;
	spin_lock_irq(&pd->dev->res->st.lock);
	n = copy(&pd->resync.targets, true, seen, 0, REQUESTS);
	n = copy(&pd->resync.sources, false, seen, n, n + REQUESTS);
	spin_unlock_irq(&pd->dev->res->st.lock);
	seq_puts(m, "v: 0\n\nside\tsector\tsectors\twaits for\n");
	for (i = 0; i < n; i++)
		seq_printf(m, "%s\t%llu\t%u\t%s\n", seen[i].target ? "target" : "source",
			   seen[i].sector, seen[i].bytes >> SECTOR_SHIFT,
			   seen[i].parked ? "writes of another node" : states[seen[i].state]);
	kfree(seen);
	return 0;
}

const struct drbd_file drbd_peer_device_files[] = {
	{ "proc_drbd", proc_drbd_show },
	{ "resync_requests", resync_requests_show },
	{}
};
