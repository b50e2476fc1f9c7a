// SPDX-License-Identifier: GPL-2.0-only
/*
 * debugfs files of a resource
 */

#include <linux/slab.h>
#include <linux/string_choices.h>

#include "../core/names.h"
#include "../engine/notify.h"
#include "show.h"

static void show_resource(struct seq_file *m, const struct drbd_resource_state *r)
{
	const struct {
		bool yes;
		const char *word;
	} reasons[] = {
		{ r->susp_user, "user" }, { r->susp_no_data, "no-data" },
		{ r->susp_fencing, "fencing" }, { r->susp_quorum, "quorum" },
	};
	const char *separator = "";
	unsigned int i;

	seq_printf(m, "role:%s suspended:", drbd_role_name(r->role));
	for (i = 0; i < ARRAY_SIZE(reasons); i++) {
		if (!reasons[i].yes)
			continue;
		seq_printf(m, "%s%s", separator, reasons[i].word);
		separator = ",";
	}
	seq_printf(m, "%s force-io-failures:%s\n", *separator ? "" : "no",
		   str_yes_no(r->fail_io));
}

static int state_show(struct seq_file *m, void *unused)
{
	struct drbd_resource *res = m->private;
	struct drbd_snapshot *snap;
	unsigned int c, d;

	spin_lock_irq(&res->st.lock);
	snap = drbd_snapshot_alloc(res->st.s.nconn, res->st.s.ndev, GFP_ATOMIC | __GFP_NOWARN);
	if (snap)
		drbd_snapshot_fill(res, &res->st.s, DRBD_OLD, snap);
	spin_unlock_irq(&res->st.lock);
	if (!snap)
		return -ENOMEM;
	show_resource(m, &snap->resource);
	for (d = 0; d < snap->n_devices; d++) {
		const struct drbd_device_state *dev = &snap->devices[d];

		seq_printf(m, "  volume:%u minor:%u disk:%s quorum:%s\n", dev->volume, dev->minor,
			   drbd_disk_name(dev->disk), str_yes_no(dev->has_quorum));
	}
	for (c = 0; c < snap->n_connections; c++) {
		const struct drbd_connection_state *conn = &snap->connections[c];

		seq_printf(m, "  %s node-id:%u connection:%s role:%s\n", conn->name,
			   conn->peer_node_id, drbd_conn_name(conn->cstate),
			   drbd_role_name(conn->role));
		for (d = 0; d < snap->n_devices; d++) {
			const struct drbd_peer_device_state *pd =
				&snap->peer_devices[d * snap->n_connections + c];

			seq_printf(m, "    volume:%u replication:%s peer-disk:%s\n", pd->volume,
				   drbd_repl_name(pd->repl), drbd_disk_name(pd->disk));
		}
	}
	drbd_snapshot_free(snap);
	return 0;
}

static int members_show(struct seq_file *m, void *unused)
{
	struct drbd_resource *res = m->private;

	seq_printf(m, "0x%016llX\n", READ_ONCE(res->st.s.old.members));
	return 0;
}

static const char *const twopc_states[] = {
	[DRBD_TWOPC_ASKING] = "waits for answers",
	[DRBD_TWOPC_ASKING_84] = "waits for the answer of an 8.4 peer",
	[DRBD_TWOPC_SETTLING] = "waits for the end of a failed handshake",
	[DRBD_TWOPC_SIZING] = "decides a size",
	[DRBD_TWOPC_APPLYING] = "changes the own state",
	[DRBD_TWOPC_CHECKING] = "checks the change, or waits for readers",
	[DRBD_TWOPC_COLLECTING] = "waits for answers that it passes on",
	[DRBD_TWOPC_ANSWERED] = "waits for commit or abort",
	[DRBD_TWOPC_EXECUTING] = "changes the own state",
};

static void show_mask(struct seq_file *m, const char *what, u64 nodes)
{
	unsigned long mask[BITS_TO_LONGS(DRBD_NODES)] = { nodes & DRBD_TWOPC_REAL_NODES };

	seq_printf(m, "%s: %*pbl\n", what, DRBD_NODES, mask);
}

static void show_twopc(struct seq_file *m, const struct drbd_twopc *tp, long ms)
{
	const struct drbd_twopc_msg *msg = &tp->msg;

	seq_printf(m, "Executing tid: %u\n\n", msg->tid);
	seq_printf(m, "initiator: %d\ntarget: %d\nvolume: %d\nmask: 0x%x value: 0x%x\n",
		   msg->initiator, msg->target, msg->volume, msg->mask, msg->value);
	seq_printf(m, "this node: %s\n", twopc_states[tp->state]);
	show_mask(m, "parents", tp->parents);
	show_mask(m, "asked", tp->votes.asked);
	show_mask(m, "yes", tp->votes.yes);
	show_mask(m, "no", tp->votes.no);
	show_mask(m, "retry", tp->votes.retry);
	if (ms >= 0)
		seq_printf(m, "timer expires in: %ld ms\n", ms);
}

static int state_twopc_show(struct seq_file *m, void *unused)
{
	struct drbd_resource *res = m->private;
	struct delayed_work *timer = &res->cluster.timer[DRBD_TWOPC_TIMER_MAIN];
	struct drbd_twopc *tp = kmalloc_obj(*tp, GFP_NOIO);
	long left = -1;

	if (!tp)
		return -ENOMEM;
	spin_lock_irq(&res->st.lock);
	*tp = res->cluster.tp;
	spin_unlock_irq(&res->st.lock);
	if (delayed_work_pending(timer))
		left = max_t(long, READ_ONCE(timer->timer.expires) - jiffies, 0);
	if (tp->state == DRBD_TWOPC_IDLE)
		seq_puts(m, "No ongoing two phase state transaction\n");
	else
		show_twopc(m, tp, left < 0 ? left : (long)jiffies_to_msecs(left));
	kfree(tp);
	return 0;
}

/* Takes no references, which would delay the removal of objects. */
static void show_devices(struct seq_file *m, struct drbd_resource *res)
{
	struct drbd_device *dev;
	unsigned long i;

	seq_puts(m, "devices\nvolume\treads\twrites\theld back\tall requests\n");
	rcu_read_lock();
	xa_for_each(&res->devices, i, dev)
		seq_printf(m, "%lu\t%u\t%u\t%s\t%u\n", i, READ_ONCE(dev->in_flight[READ]),
			   READ_ONCE(dev->in_flight[WRITE]),
			   str_yes_no(!bio_list_empty(&dev->waiting)), READ_ONCE(dev->requests));
	rcu_read_unlock();
	seq_putc(m, '\n');
}

static void show_transports(struct seq_file *m, struct drbd_resource *res)
{
	struct drbd_transport_stats stats;
	struct drbd_connection *conn;
	unsigned long i;

	seq_puts(m, "transport buffer stats\n");
	seq_puts(m, "peer\ttransport class\tunread receive buffer\tunacked send buffer\n");
	rcu_read_lock();
	xa_for_each(&res->connections, i, conn) {
		struct drbd_transport *tr = conn->transport;

		seq_printf(m, "%s\t%s\t", conn->conf.name, tr->class->name);
		if (drbd_transport_stream_ok(tr, DRBD_DATA_STREAM)) {
			drbd_transport_stats(tr, DRBD_DATA_STREAM, &stats);
			seq_printf(m, "%u\t%u\n", stats.unread_received, stats.unacked_send);
		} else {
			seq_puts(m, "-\t-\n");
		}
	}
	rcu_read_unlock();
	seq_putc(m, '\n');
}

static int in_flight_summary_show(struct seq_file *m, void *unused)
{
	struct drbd_resource *res = m->private;

	seq_puts(m, "v: 0\n\n");
	show_devices(m, res);
	show_transports(m, res);
	return drbd_show_requests(m, res, NULL, DRBD_NO_NODE);
}

static int worker_pid_show(struct seq_file *m, void *unused)
{
	struct drbd_resource *res = m->private;

	seq_printf(m, "%d\n", task_pid_nr(res->st.worker->task));
	return 0;
}

const struct drbd_file drbd_resource_files[] = {
	{ "state", state_show },
	{ "members", members_show },
	{ "state_twopc", state_twopc_show },
	{ "in_flight_summary", in_flight_summary_show },
	{ "worker_pid", worker_pid_show },
	{}
};
