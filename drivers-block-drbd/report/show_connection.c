// SPDX-License-Identifier: GPL-2.0-only
/*
 * debugfs files of connections and peer devices
 */

#include <linux/slab.h>
#include <linux/string_choices.h>

#include "../engine/resync_io.h"
#include "../engine/volume.h"
#include "proc.h"
#include "show.h"

/* Maximum number of resync requests shown per side */
#define REQUESTS	100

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
	seq_printf(m, "resolves conflicts: %s\n",
		   str_yes_no(test_bit(DRBD_TRANSPORT_RESOLVE, &tr->flags)));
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

static int proc_drbd_show(struct seq_file *m, void *unused)
{
	struct drbd_peer_device *pd = m->private;

	drbd_proc_show_device(m, pd->dev, pd->conn->node_id);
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
