// SPDX-License-Identifier: GPL-2.0-only
/*
 * debugfs files
 *
 * Directories are created and removed with their objects. Removal waits for
 * current readers, so these may only take spinlocks, and removal must not be
 * called under the state lock.
 */

#include <linux/debugfs.h>
#include <linux/module.h>
#include <linux/sched.h>
#include <linux/sched/mm.h>
#include <linux/seq_file.h>
#include <linux/slab.h>
#include <linux/string_choices.h>
#include <linux/utsname.h>

#include "cluster/cluster.h"
#include "cluster/twopc_rules.h"
#include "debugfs.h"
#include "io/io.h"
#include "io/request_rules.h"
#include "meta/meta.h"
#include "netlink/commands.h"
#include "proc.h"
#include "proto/names.h"
#include "resync/resync.h"
#include "state/connection.h"
#include "transport/transport.h"

/* The private data of the seq_file is the object of the directory. */
struct drbd_debugfs_file {
	const char *name;
	int (*show)(struct seq_file *m, void *unused);
};

static struct dentry *root;
static struct dentry *resources;
static struct dentry *minors;

static int drbd_debugfs_open(struct inode *inode, struct file *file)
{
	const struct drbd_debugfs_file *what = debugfs_get_aux(file);

	return single_open(file, what->show, inode->i_private);
}

/* Object removal waits for readers, so reclaim must not start I/O here. */
static ssize_t drbd_debugfs_read(struct file *file, char __user *buf,
				 size_t size, loff_t *pos)
{
	unsigned int noio = memalloc_noio_save();
	ssize_t rv = seq_read(file, buf, size, pos);

	memalloc_noio_restore(noio);
	return rv;
}

static const struct file_operations file_ops = {
	.owner = THIS_MODULE,
	.open = drbd_debugfs_open,
	.read = drbd_debugfs_read,
	.llseek = seq_lseek,
	.release = single_release,
};

static struct dentry *drbd_debugfs_add_dir(const char *name, struct dentry *parent,
					   const struct drbd_debugfs_file *files,
					   void *object)
{
	/* The caller may hold locks that I/O depends on. */
	unsigned int noio = memalloc_noio_save();
	struct dentry *dir = debugfs_create_dir(name, parent);

	for (; files && files->name; files++)
		debugfs_create_file_aux(files->name, 0400, dir, object, files,
					&file_ops);
	memalloc_noio_restore(noio);
	return dir;
}

static int version_show(struct seq_file *m, void *unused)
{
#ifdef MODULE
	seq_printf(m, "# srcversion: %s\n", THIS_MODULE->srcversion ?: "");
#else
	seq_puts(m, "# built-in\n");
#endif
	seq_puts(m, "VERSION=" DRBD_VERSION "\n");
	seq_printf(m, "API_VERSION=%u\n", drbd_api_version);
	seq_printf(m, "PRO_VERSION_MIN=%d\n", DRBD_PROTO_9_MIN);
	seq_printf(m, "PRO_VERSION_MAX=%d\n", DRBD_PROTO_9_MAX);
	seq_printf(m, "UTS_RELEASE=%s\n", init_utsname()->release);
	return 0;
}
DEFINE_SHOW_ATTRIBUTE(version);

/*
 * The oldest in-flight requests and what they wait for
 *
 * There may be thousands of requests, so they are scanned in chunks to keep
 * state lock hold times short. Requests that start during the scan can be
 * missed, and direct reads, which have no request, are not listed. Of a peer's
 * writes, only the first MAX_SCANNED are looked at.
 */

#define MAX_SHOWN		20
#define BUCKETS_PER_LOCK	64
#define MAX_SCANNED		1000

struct request_snapshot {
	struct drbd_request r;
	u64 id;
	u64 begun;
	int volume;
	blk_opf_t op;
	u64 sector;
	u64 sectors;
};

struct oldest_requests {
	unsigned int n;
	struct request_snapshot req[MAX_SHOWN];
};

static u64 age_ms(u64 begun)
{
	return jiffies64_to_msecs(get_jiffies_64() - begun);
}

/* Insert @req, keeping the entries with the lowest ids in order. */
static void oldest_requests_insert(struct oldest_requests *oldest,
				   const struct drbd_req *req)
{
	unsigned int i = oldest->n;

	while (i && oldest->req[i - 1].id > req->iv.id)
		i--;
	if (i == MAX_SHOWN)
		return;
	if (oldest->n < MAX_SHOWN)
		oldest->n++;
	memmove(&oldest->req[i + 1], &oldest->req[i],
		(oldest->n - i - 1) * sizeof(oldest->req[0]));
	oldest->req[i] = (struct request_snapshot) {
		.r = req->r, .id = req->iv.id, .begun = req->begun, .volume = req->dev->volume,
		.op = req->op, .sector = req->sector, .sectors = req->iv.last + 1 - req->iv.first,
	};
	/* Local I/O is done; drbd_req_collect_local() has yet to note that. */
	if (atomic_read(&req->iv.lazy) == DRBD_LAZY_COMPLETED ||
	    req->iv.st.flags & DRBD_INTERVAL_BACKING_COMPLETED)
		oldest->req[i].r.state &= ~DRBD_REQ_LOCAL_PENDING;
}

static bool request_matches_filter(const struct drbd_req *req,
				   const struct drbd_device *dev, int peer)
{
	u16 net;

	if (dev && req->dev != dev)
		return false;
	if (peer == DRBD_NO_NODE)
		return true;
	net = req->r.net[peer] & DRBD_REQ_NET_MASK;
	return net & DRBD_REQ_NET_QUEUED || (net && !(net & DRBD_REQ_NET_DONE));
}

static void oldest_requests_scan(struct drbd_resource *res, unsigned int bucket,
				 struct drbd_device *dev, int peer,
				 struct oldest_requests *oldest)
{
	struct drbd_req *req;
	unsigned int i;

	spin_lock_irq(&res->st.lock);
	for (i = 0; i < BUCKETS_PER_LOCK; i++) {
		hlist_for_each_entry(req, &res->requests[bucket + i], hash) {
			if (request_matches_filter(req, dev, peer))
				oldest_requests_insert(oldest, req);
		}
	}
	spin_unlock_irq(&res->st.lock);
}

static void show_nodes(struct seq_file *m, const char *what, u64 nodes)
{
	unsigned long mask[BITS_TO_LONGS(DRBD_NODES)] = { nodes };

	if (nodes)
		seq_printf(m, " %s:%*pbl", what, DRBD_NODES, mask);
}

static void show_request_wait(struct seq_file *m, const struct drbd_request *r)
{
	struct drbd_request_wait wait;

	drbd_request_wait(r, &wait);
	seq_printf(m, "%s%s%s%s%s%s", wait.begin ? " start" : "",
		   wait.barrier ? " barrier" : "",
		   wait.disk ? " disk" : "", wait.resume ? " resume-io" : "",
		   wait.generation ? " generation" : "",
		   wait.older ? " older" : "");
	show_nodes(m, "send", wait.send);
	show_nodes(m, "reply", wait.answer);
	show_nodes(m, "stable", wait.stable);
}

/*
 * Print the oldest application requests. Filter by @dev unless it is NULL, and
 * to those that @peer has not confirmed unless that is DRBD_NO_NODE.
 */
static int show_requests(struct seq_file *m, struct drbd_resource *res,
			 struct drbd_device *dev, int peer)
{
	struct oldest_requests *oldest = kzalloc_obj(*oldest, GFP_NOIO);
	unsigned int i;

	if (!oldest)
		return -ENOMEM;
	for (i = 0; i < HASH_SIZE(res->requests); i += BUCKETS_PER_LOCK) {
		oldest_requests_scan(res, i, dev, peer, oldest);
		cond_resched();
	}
	seq_puts(m, "requests\nid\tage_ms\tvolume\top\tsector\tsectors\twaits for\n");
	for (i = 0; i < oldest->n; i++) {
		const struct request_snapshot *req = &oldest->req[i];

		seq_printf(m, "%llu\t%llu\t%d\t%s\t%llu\t%llu\t", req->id,
			   age_ms(req->begun), req->volume,
			   blk_op_str(req->op & REQ_OP_MASK), req->sector,
			   req->sectors);
		show_request_wait(m, &req->r);
		seq_putc(m, '\n');
	}
	seq_putc(m, '\n');
	kfree(oldest);
	return 0;
}

struct peer_write_snapshot {
	enum drbd_peer_req_stage stage;
	u64 id;
	u64 begun;
	int volume;
	u64 sector;
	u32 bytes;
};

static const char *const peer_write_waits[] = {
	[DRBD_PEER_REQ_HELD] = "epoch",
	[DRBD_PEER_REQ_WAIT_CONFLICT] = "conflict",
	[DRBD_PEER_REQ_WAIT_AL] = "activity-log",
	[DRBD_PEER_REQ_SUBMITTED] = "disk",
};

/* Skip the many writes that only wait for a peer ack. */
static unsigned int snapshot_peer_writes(struct drbd_connection *conn,
					 struct peer_write_snapshot *seen,
					 bool *more)
{
	unsigned int n = 0, looked = 0;
	struct drbd_peer_req *req;

	spin_lock_irq(&conn->res->st.lock);
	list_for_each_entry(req, &conn->in.order, order) {
		*more = n == MAX_SHOWN || looked++ == MAX_SCANNED;
		if (*more)
			break;
		if (req->stage == DRBD_PEER_REQ_WAIT_PEER_ACK)
			continue;
		seen[n++] = (struct peer_write_snapshot) {
			.stage = req->stage, .id = req->iv.id, .begun = req->begun,
			.volume = req->pd->dev->volume, .sector = req->sector,
			.bytes = req->bytes,
		};
	}
	spin_unlock_irq(&conn->res->st.lock);
	return n;
}

/* Print the peer's oldest writes in progress. */
static int show_peer_writes(struct seq_file *m, struct drbd_connection *conn)
{
	struct peer_write_snapshot *seen =
		kzalloc_objs(*seen, MAX_SHOWN, GFP_NOIO);
	bool more = false;
	unsigned int i, n;

	if (!seen)
		return -ENOMEM;
	n = snapshot_peer_writes(conn, seen, &more);
	seq_puts(m, "writes of the peer\nid\tage_ms\tvolume\tsector\tsectors\twaits for\n");
	for (i = 0; i < n; i++)
		seq_printf(m, "%llu\t%llu\t%d\t%llu\t%u\t %s\n", seen[i].id,
			   age_ms(seen[i].begun), seen[i].volume,
			   seen[i].sector, seen[i].bytes >> SECTOR_SHIFT,
			   peer_write_waits[seen[i].stage]);
	seq_puts(m, more ? "...\n\n" : "\n");
	kfree(seen);
	return 0;
}

static void show_resource(struct seq_file *m,
			  const struct drbd_resource_state *r)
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

/* Readers may not take res->conf, so objects can come and go meanwhile. */
static struct drbd_snapshot *take_snapshot(struct drbd_resource *res)
{
	const struct drbd_state_vector *s = &res->st.s;
	struct drbd_snapshot *snap;

	while ((snap = drbd_snapshot_alloc(READ_ONCE(s->nconn),
					   READ_ONCE(s->ndev), GFP_NOIO))) {
		scoped_guard(spinlock_irq, &res->st.lock) {
			if (snap->n_connections == s->nconn &&
			    snap->n_devices == s->ndev) {
				drbd_snapshot_fill(res, s, DRBD_OLD, snap);
				return snap;
			}
		}
		kvfree(snap);
	}
	return NULL;
}

static int resource_state_show(struct seq_file *m, void *unused)
{
	struct drbd_snapshot *snap = take_snapshot(m->private);
	unsigned int c, d;

	if (!snap)
		return -ENOMEM;
	show_resource(m, &snap->resource);
	for (d = 0; d < snap->n_devices; d++) {
		const struct drbd_device_state *dev = &snap->devices[d];

		/* An object that is being created or deleted is left blank. */
		if (!dev->resource[0])
			continue;
		seq_printf(m, "  volume:%u minor:%u disk:%s quorum:%s\n",
			   dev->volume, dev->minor, drbd_disk_name(dev->disk),
			   str_yes_no(dev->has_quorum));
	}
	for (c = 0; c < snap->n_connections; c++) {
		const struct drbd_connection_state *conn =
			&snap->connections[c];

		if (!conn->resource[0])
			continue;
		seq_printf(m, "  %s node-id:%u connection:%s role:%s\n",
			   conn->name, conn->peer_node_id,
			   drbd_conn_name(conn->cstate),
			   drbd_role_name(conn->role));
		for (d = 0; d < snap->n_devices; d++) {
			const struct drbd_peer_device_state *pd =
				&snap->peer_devices[d * snap->n_connections + c];

			if (!pd->resource[0])
				continue;
			seq_printf(m, "    volume:%u replication:%s peer-disk:%s\n", pd->volume,
				   drbd_repl_name(pd->repl), drbd_disk_name(pd->disk));
		}
	}
	kvfree(snap);
	return 0;
}

static int members_show(struct seq_file *m, void *unused)
{
	struct drbd_resource *res = m->private;

	seq_printf(m, "0x%016llX\n", READ_ONCE(res->st.s.old.members));
	return 0;
}

static const char *const twopc_states[] = {
	[DRBD_TWOPC_PREPARING] = "waiting for replies",
	[DRBD_TWOPC_PREPARING_84] = "waiting for the reply of an 8.4 peer",
	[DRBD_TWOPC_DRAINING] = "waiting for the end of a failed handshake",
	[DRBD_TWOPC_SIZING] = "choosing the new size",
	[DRBD_TWOPC_APPLYING] = "committing",
	[DRBD_TWOPC_CHECKING] = "validating, or waiting for readers",
	[DRBD_TWOPC_COLLECTING] = "waiting for replies to forward",
	[DRBD_TWOPC_REPLIED] = "waiting for commit or abort",
	[DRBD_TWOPC_EXECUTING] = "committing",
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
		left = max_t(long, READ_ONCE(timer->timer.expires) - jiffies,
			     0);
	if (tp->state == DRBD_TWOPC_IDLE)
		seq_puts(m, "No ongoing two phase state transaction\n");
	else
		show_twopc(m, tp,
			   left < 0 ? left : (long)jiffies_to_msecs(left));
	kfree(tp);
	return 0;
}

/* Takes no references, which would delay the removal of objects. */
static void show_devices(struct seq_file *m, struct drbd_resource *res)
{
	struct drbd_device *dev;
	unsigned long i;

	seq_puts(m,
		 "devices\nvolume\treads\twrites\theld back\tall requests\n");
	rcu_read_lock();
	xa_for_each(&res->devices, i, dev)
		seq_printf(m, "%lu\t%u\t%u\t%s\t%u\n", i,
			   READ_ONCE(dev->in_flight[READ]) +
			   drbd_device_direct_reads(dev),
			   READ_ONCE(dev->in_flight[WRITE]),
			   str_yes_no(!bio_list_empty(&dev->waiting)),
			   READ_ONCE(dev->requests));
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
		drbd_transport_stats(tr, DRBD_DATA_STREAM, &stats);
		if (stats.send_buffer_size) {
			seq_printf(m, "%u\t%u\n", stats.unread_received,
				   stats.unacked_send);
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

	show_devices(m, res);
	show_transports(m, res);
	return show_requests(m, res, NULL, DRBD_NO_NODE);
}

static int worker_pid_show(struct seq_file *m, void *unused)
{
	struct drbd_resource *res = m->private;

	seq_printf(m, "%d\n", task_pid_nr(res->st.worker->task));
	return 0;
}

static const struct drbd_debugfs_file drbd_resource_files[] = {
	{ "state", resource_state_show },
	{ "members", members_show },
	{ "state_twopc", state_twopc_show },
	{ "in_flight_summary", in_flight_summary_show },
	{ "worker_pid", worker_pid_show },
	{}
};

#define SLOTS_PER_LOCK	256
#define MAX_INTERVALS	100

static int device_oldest_requests_show(struct seq_file *m, void *unused)
{
	struct drbd_device *dev = m->private;

	return show_requests(m, dev->res, dev, DRBD_NO_NODE);
}

struct slot {
	u16 nr;
	u32 extent;
	u32 refs;
};

/*
 * Copy the used ones among the SLOTS_PER_LOCK slots from @first on, and return
 * their number. Sets @all to the size of the activity log.
 */
static unsigned int snapshot_actlog_slots(struct drbd_device *dev,
					  unsigned int first,
					  struct slot *slots, unsigned int *all)
{
	const struct drbd_al *al = &dev->actlog.al;
	unsigned int i, n = 0;

	guard(spinlock_irq)(&dev->actlog.lock);
	*all = dev->actlog.memory ? al->slots : 0;
	for (i = first; i < *all && i < first + SLOTS_PER_LOCK; i++) {
		u32 refs = drbd_al_slot_refs(al, i);

		if (al->extent[i] != DRBD_AL_FREE || refs)
			slots[n++] = (struct slot) { i, al->extent[i], refs };
	}
	return n;
}

static int act_log_extents_show(struct seq_file *m, void *unused)
{
	struct drbd_device *dev = m->private;
	struct slot *slots = kmalloc_objs(*slots, SLOTS_PER_LOCK, GFP_NOIO);
	unsigned int first = 0, all, i, n;

	if (!slots)
		return -ENOMEM;
	seq_puts(m, "slot\textent\treferences\n");
	do {
		n = snapshot_actlog_slots(dev, first, slots, &all);
		for (i = 0; i < n; i++) {
			if (slots[i].extent == DRBD_AL_FREE)
				seq_printf(m, "%u\t-\t%u\n", slots[i].nr,
					   slots[i].refs);
			else
				seq_printf(m, "%u\t%u\t%u\n", slots[i].nr,
					   slots[i].extent, slots[i].refs);
		}
		first += SLOTS_PER_LOCK;
	} while (first < all);
	kfree(slots);
	return 0;
}

static int act_log_histogram_show(struct seq_file *m, void *unused)
{
	struct drbd_device *dev = m->private;
	unsigned int i;

	seq_puts(m, "extents\ttransactions\n");
	for (i = 0; i < ARRAY_SIZE(dev->al_histogram); i++)
		seq_printf(m, "%u\t%u\n", i, READ_ONCE(dev->al_histogram[i]));
	return 0;
}

static int al_updates_show(struct seq_file *m, void *unused)
{
	struct drbd_device *dev = m->private;

	seq_puts(m, READ_ONCE(dev->actlog.al.disabled) ? "no\n" : "yes\n");
	return 0;
}

static int data_gen_id_show(struct seq_file *m, void *unused)
{
	struct drbd_device *dev = m->private;
	struct drbd_uuids *uuids = kmalloc_obj(*uuids, GFP_NOIO);
	int i;

	if (!uuids)
		return -ENOMEM;
	spin_lock_irq(&dev->res->st.lock);
	*uuids = dev->uuids;
	spin_unlock_irq(&dev->res->st.lock);
	seq_printf(m, "0x%016llX\n", uuids->current_uuid);
	for (i = 0; i < DRBD_NODES; i++) {
		if (i != uuids->self &&
		    (uuids->slots[i].uuid || uuids->slots[i].bitmap_index >= 0))
			seq_printf(m, "[%d]0x%016llX\n", i,
				   uuids->slots[i].uuid);
	}
	for (i = 0; i < DRBD_HISTORY_UUIDS && uuids->history[i]; i++)
		seq_printf(m, "0x%016llX\n", uuids->history[i]);
	kfree(uuids);
	return 0;
}

/* The UUID of the data that this node has exposed to its applications */
static int ed_gen_id_show(struct seq_file *m, void *unused)
{
	struct drbd_device *dev = m->private;

	seq_printf(m, "0x%016llX\n", READ_ONCE(dev->uuids.exposed));
	return 0;
}

static int io_frozen_show(struct seq_file *m, void *unused)
{
	struct drbd_device *dev = m->private;
	unsigned int suspensions, in_flight;
	bool suspended, waiting;

	spin_lock_irq(&dev->res->st.lock);
	suspended = drbd_req_suspended(dev);
	suspensions = dev->suspended;
	in_flight = drbd_device_in_flight(dev);
	waiting = !bio_list_empty(&dev->waiting);
	spin_unlock_irq(&dev->res->st.lock);
	seq_printf(m, "suspended: %s\nshort suspensions: %u\nin flight: %u\n",
		   str_yes_no(suspended), suspensions, in_flight);
	seq_printf(m, "held back: %s\n", str_yes_no(waiting));
	return 0;
}

/* A "+" marks the opener that auto-promoted the resource. */
static int openers_show(struct seq_file *m, void *unused)
{
	struct drbd_device *dev = m->private;
	const struct drbd_opener *opener;
	ktime_t now = ktime_get_real();

	spin_lock_irq(&dev->res->st.lock);
	list_for_each_entry(opener, &dev->opened_by, entry)
		seq_printf(m, "%s%s\t%d\t%lld\n", opener->promoted ? "+" : "",
			   opener->comm, opener->pid,
			   ktime_ms_delta(now, opener->since));
	spin_unlock_irq(&dev->res->st.lock);
	return 0;
}

static const char *const kind_names[] = {
	[DRBD_INTERVAL_LOCAL_WRITE] = "write",
	[DRBD_INTERVAL_PEER_WRITE] = "peer-write",
	[DRBD_INTERVAL_RESYNC_WRITE] = "resync-write",
	[DRBD_INTERVAL_RESYNC_READ] = "resync-read",
	[DRBD_INTERVAL_VERIFY] = "verify",
	[DRBD_INTERVAL_PEERS_IN_SYNC] = "peers-in-sync",
};

static int interval_tree_show(struct seq_file *m, void *unused)
{
	struct drbd_device *dev = m->private;
	struct drbd_interval *seen =
		kmalloc_objs(*seen, MAX_INTERVALS, GFP_NOIO);
	struct rb_node *node;
	unsigned int i, n = 0;

	if (!seen)
		return -ENOMEM;
	spin_lock_irq(&dev->res->st.lock);
	for (node = rb_first_cached(&dev->intervals); node && n < MAX_INTERVALS;
	     node = rb_next(node))
		seen[n++] = *rb_entry(node, struct drbd_interval, rb);
	spin_unlock_irq(&dev->res->st.lock);
	seq_puts(m, "sector\tsectors\tkind\tpeer\tstate\n");
	for (i = 0; i < n; i++) {
		const struct drbd_interval *iv = &seen[i];

		seq_printf(m, "%llu\t%llu\t%s\t%d\t%s\n", iv->first,
			   iv->last + 1 - iv->first, kind_names[iv->st.kind],
			   iv->st.node, iv->waiting ? "waiting" : "active");
	}
	if (node)
		seq_puts(m, "...\n");
	kfree(seen);
	return 0;
}

static int md_io_show(struct seq_file *m, void *unused)
{
	struct drbd_device *dev = m->private;

	if (!drbd_get_ldev(dev)) {
		seq_puts(m, "no disk\n");
		return 0;
	}
	seq_printf(m, "superblock or activity log: %s\nbitmap: %s\n",
		   mutex_is_locked(&dev->backing->io) ? "in use" : "idle",
		   mutex_is_locked(&dev->backing->bitmap_io) ? "in use" :
							       "idle");
	seq_printf(m, "transactions: %llu\nbitmap pages: %llu\n",
		   dev->al_writes, dev->backing->bitmap_writes);
	drbd_put_ldev(dev);
	return 0;
}

static const struct drbd_debugfs_file drbd_device_files[] = {
	{ "oldest_requests", device_oldest_requests_show },
	{ "act_log_extents", act_log_extents_show },
	{ "act_log_histogram", act_log_histogram_show },
	{ "al_updates", al_updates_show },
	{ "data_gen_id", data_gen_id_show },
	{ "ed_gen_id", ed_gen_id_show },
	{ "io_frozen", io_frozen_show },
	{ "openers", openers_show },
	{ "interval_tree", interval_tree_show },
	{ "md_io", md_io_show },
	{}
};

/* Maximum number of resync requests shown per side */
#define MAX_RESYNC	100

static int connection_oldest_requests_show(struct seq_file *m, void *unused)
{
	struct drbd_connection *conn = m->private;

	return show_requests(m, conn->res, NULL, conn->node_id) ?:
	       show_peer_writes(m, conn);
}

static int transport_show(struct seq_file *m, void *unused)
{
	struct drbd_connection *conn = m->private;
	struct drbd_transport *tr = conn->transport;
	struct drbd_path *path;

	rcu_read_lock();
	list_for_each_entry_rcu(path, &tr->paths, list)
		seq_printf(m, "path: %pISpc - %pISpc%s\n", &path->my_addr, &path->peer_addr,
			   test_bit(DRBD_PATH_ESTABLISHED, &path->flags) ? " established" : "");
	rcu_read_unlock();
	seq_printf(m, "resolves conflicts: %s\n",
		   str_yes_no(test_bit(DRBD_TRANSPORT_TIEBREAKER, &tr->flags)));
	seq_printf(m, "congested: %s\n\ntransport_type: %s\n",
		   str_yes_no(test_bit(DRBD_TRANSPORT_CONGESTED, &tr->flags)),
		   tr->class->name);
	tr->class->show(tr, m);
	return 0;
}

static int connection_debug_show(struct seq_file *m, void *unused)
{
	struct drbd_connection *conn = m->private;
	const struct drbd_outgoing *out = &conn->out;
	const struct drbd_incoming *in = &conn->in;

	seq_printf(m, "agreed_pro_version: %u\nfeatures: 0x%x\n",
		   READ_ONCE(conn->link.version),
		   READ_ONCE(conn->link.features));
	guard(spinlock_irq)(&conn->res->st.lock);
	seq_printf(m, "up: %s\n", str_yes_no(out->up));
	seq_printf(m, "pending requests: %u\nsectors in flight: %u\n",
		   out->pending, out->in_flight);
	seq_printf(m, "epoch: %u\nwrites in it: %u\n", out->epoch.nr,
		   out->epoch.writes);
	seq_printf(m,
		   "writes of the peer at the disk: %u\nnot released: %u\n",
		   in->active, in->writes);
	seq_printf(m, "reads of the peer: %u\npages of the peer: %u\nepochs of the peer: %u\n",
		   in->reads, in->pages, in->last - in->first + 1);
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

static const struct drbd_debugfs_file drbd_connection_files[] = {
	{ "oldest_requests", connection_oldest_requests_show },
	{ "transport", transport_show },
	{ "debug", connection_debug_show },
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

struct resync_request_snapshot {
	bool target;
	enum drbd_rs_state state;
	u64 sector;
	u32 bytes;
	bool parked;
	bool dagtag;	/* @parked for a dagtag, not by the throttle */
};

static const char *const resync_waits[] = {
	[DRBD_RS_NEW] = "new",
	[DRBD_RS_READING] = "disk",
	[DRBD_RS_WAITING] = "conflict",
	[DRBD_RS_SENT] = "reply",
	[DRBD_RS_RECEIVED] = "conflict before write",
	[DRBD_RS_COMPARING] = "disk",
	[DRBD_RS_WRITING] = "disk",
	[DRBD_RS_DONE] = "older",
};

static unsigned int snapshot_resync_requests(const struct list_head *list, bool target,
					     struct resync_request_snapshot *seen,
					     unsigned int n, unsigned int max)
{
	const struct drbd_rs *rs;

	list_for_each_entry(rs, list, entry) {
		if (n == max)
			break;
		seen[n++] = (struct resync_request_snapshot) {
			.target = target, .state = rs->r.state, .sector = rs->iv.first,
			.bytes = rs->bytes, .parked = !list_empty(&rs->parked),
			.dagtag = rs->parked_until,
		};
	}
	return n;
}

static int resync_requests_show(struct seq_file *m, void *unused)
{
	struct drbd_peer_device *pd = m->private;
	struct resync_request_snapshot *seen =
		kmalloc_objs(*seen, 2 * MAX_RESYNC, GFP_NOIO);
	unsigned int i, n;

	if (!seen)
		return -ENOMEM;
	spin_lock_irq(&pd->dev->res->st.lock);
	n = snapshot_resync_requests(&pd->resync.targets, true, seen, 0,
				     MAX_RESYNC);
	n = snapshot_resync_requests(&pd->resync.sources, false, seen, n,
				     n + MAX_RESYNC);
	spin_unlock_irq(&pd->dev->res->st.lock);
	seq_puts(m, "side\tsector\tsectors\twaits for\n");
	for (i = 0; i < n; i++)
		seq_printf(m, "%s\t%llu\t%u\t%s\n",
			   seen[i].target ? "target" : "source", seen[i].sector,
			   seen[i].bytes >> SECTOR_SHIFT,
			   !seen[i].parked ? resync_waits[seen[i].state] :
			   seen[i].dagtag ? "writes of another node" :
					    "throttle");
	kfree(seen);
	return 0;
}

static const struct drbd_debugfs_file drbd_peer_device_files[] = {
	{ "proc_drbd", proc_drbd_show },
	{ "resync_requests", resync_requests_show },
	{}
};

static void drbd_debugfs_add_resource(struct drbd_resource *res)
{
	res->debugfs.dir = drbd_debugfs_add_dir(res->name, resources,
						drbd_resource_files, res);
	res->debugfs.volumes =
		drbd_debugfs_add_dir("volumes", res->debugfs.dir, NULL, NULL);
	res->debugfs.connections =
		drbd_debugfs_add_dir("connections", res->debugfs.dir, NULL, NULL);
}

static void drbd_debugfs_link_minor(struct drbd_device *dev)
{
	char minor[16], target[DRBD_NAME_SIZE + 48];
	unsigned int noio = memalloc_noio_save();

	snprintf(minor, sizeof(minor), "%u", dev->minor);
	snprintf(target, sizeof(target), "../resources/%s/volumes/%d",
		 dev->res->name, dev->volume);
	debugfs_lookup_and_remove(minor, minors);
	debugfs_create_symlink(minor, minors, target);
	memalloc_noio_restore(noio);
}

static void drbd_debugfs_rename_resource(struct drbd_resource *res)
{
	unsigned int noio = memalloc_noio_save();
	struct drbd_device *dev;
	unsigned long i;

	lockdep_assert_held(&res->conf);
	debugfs_change_name(res->debugfs.dir, "%s", res->name);
	memalloc_noio_restore(noio);
	xa_for_each(&res->devices, i, dev)
		drbd_debugfs_link_minor(dev);
}

static void drbd_debugfs_del_resource(struct drbd_resource *res)
{
	debugfs_remove(res->debugfs.dir);
}

static void drbd_debugfs_add_device(struct drbd_device *dev)
{
	char volume[16];

	lockdep_assert_held(&dev->res->conf);
	snprintf(volume, sizeof(volume), "%d", dev->volume);
	dev->debugfs = drbd_debugfs_add_dir(volume, dev->res->debugfs.volumes,
					    drbd_device_files, dev);
	drbd_debugfs_link_minor(dev);
}

static void drbd_debugfs_del_device(struct drbd_device *dev)
{
	char minor[16];

	lockdep_assert_held(&dev->res->conf);
	snprintf(minor, sizeof(minor), "%u", dev->minor);
	debugfs_lookup_and_remove(minor, minors);
	debugfs_remove(dev->debugfs);
}

static void drbd_debugfs_add_connection(struct drbd_connection *conn)
{
	conn->debugfs = drbd_debugfs_add_dir(conn->conf.name,
					     conn->res->debugfs.connections,
					     drbd_connection_files, conn);
}

/* The name may be unchanged. */
static void drbd_debugfs_rename_connection(struct drbd_connection *conn)
{
	unsigned int noio = memalloc_noio_save();

	debugfs_change_name(conn->debugfs, "%s", conn->conf.name);
	memalloc_noio_restore(noio);
}

static void drbd_debugfs_del_connection(struct drbd_connection *conn)
{
	debugfs_remove(conn->debugfs);
}

static void drbd_debugfs_add_peer_device(struct drbd_peer_device *pd)
{
	char volume[16];

	snprintf(volume, sizeof(volume), "%d", pd->dev->volume);
	pd->debugfs = drbd_debugfs_add_dir(volume, pd->conn->debugfs,
					   drbd_peer_device_files, pd);
}

static void drbd_debugfs_del_peer_device(struct drbd_peer_device *pd)
{
	debugfs_remove(pd->debugfs);
}

static const struct drbd_debugfs_ops debugfs_ops = {
	.add_resource = drbd_debugfs_add_resource,
	.rename_resource = drbd_debugfs_rename_resource,
	.del_resource = drbd_debugfs_del_resource,
	.add_device = drbd_debugfs_add_device,
	.del_device = drbd_debugfs_del_device,
	.add_connection = drbd_debugfs_add_connection,
	.rename_connection = drbd_debugfs_rename_connection,
	.del_connection = drbd_debugfs_del_connection,
	.add_peer_device = drbd_debugfs_add_peer_device,
	.del_peer_device = drbd_debugfs_del_peer_device,
};

void __init drbd_debugfs_init(void)
{
	drbd_debugfs_ops = &debugfs_ops;
	root = debugfs_create_dir("drbd", NULL);
	debugfs_create_file("version", 0444, root, NULL, &version_fops);
	resources = debugfs_create_dir("resources", root);
	minors = debugfs_create_dir("minors", root);
}

void drbd_debugfs_exit(void)
{
	debugfs_remove(root);
}
