// SPDX-License-Identifier: GPL-2.0-only
/*
 * Informing third nodes about a resync
 *
 * P_PEERS_IN_SYNC reports blocks that are identical on several nodes,
 * P_OUT_OF_SYNC blocks that differ. The former is only an optimization: a node
 * that misses it resyncs more than necessary.
 */

#include <linux/slab.h>

#include "../io/io.h"
#include "../meta/meta.h"
#include "../meta/uuid_rules.h"
#include "../net/net.h"
#include "../state/log.h"
#include "../state/vector_rules.h"
#include "exchange_rules.h"
#include "resync.h"
#include "resync_rules.h"

/* Retry interval when writes are in the way, in jiffies */
#define IN_SYNC_RETRY	HZ

/* A peer can make us queue ranges faster than they are reported. */
#define IN_SYNC_MAX_NOTES	65536

/* A range to report in P_PEERS_IN_SYNC. */
struct drbd_in_sync_note {
	struct list_head entry;
	int node;
	struct drbd_in_sync_range range;
};

static void drbd_in_sync_queue_range(struct drbd_device *dev, int node,
				     const struct drbd_in_sync_range *range,
				     unsigned long delay)
{
	struct drbd_in_sync_note *note = NULL;

	lockdep_assert_held(&dev->res->st.lock);

	if (dev->in_sync_count < IN_SYNC_MAX_NOTES)
		note = kmalloc_obj(*note, GFP_ATOMIC | __GFP_NOWARN);
	if (!note)
		return;
	dev->in_sync_count++;
	note->node = node;
	note->range = *range;
	list_add_tail(&note->entry, &dev->in_sync);
	if (delay)
		queue_delayed_work(drbd_wait_wq, &dev->in_sync_work, delay);
	else
		mod_delayed_work(drbd_wait_wq, &dev->in_sync_work, 0);
}

/* Report that @range is in sync with @node. Called under the state lock. */
void drbd_in_sync_report(struct drbd_device *dev, int node,
			 const struct drbd_in_sync_range *range)
{
	drbd_in_sync_queue_range(dev, node, range, 0);
}

/* Not inlined, to keep the large struct off the caller's stack. */
static noinline_for_stack u64 drbd_resolved_uuid(struct drbd_device *dev)
{
	struct drbd_uuid_env env;

	drbd_volume_uuid_env(dev, &env);
	return drbd_uuid_to_send(&dev->uuids, &env, DRBD_NO_NODE, NULL);
}

/* Mask of the nodes on which @part is in sync; 0 if it cannot be reported. */
static u64 drbd_nodes_in_sync(struct drbd_device *dev, int node,
			      const struct drbd_in_sync_range *part,
			      bool conflict)
{
	u32 bytes = part->sectors << SECTOR_SHIFT;
	bool busy = drbd_actlog_in_use(dev, part->sector, bytes) || conflict;
	struct drbd_in_sync_peer peers[DRBD_NODES] = {};
	const struct drbd_state_vector *s = &dev->res->st.s;
	int d = drbd_states_dev(&dev->res->st, dev->volume);
	u64 uuid = drbd_resolved_uuid(dev);
	unsigned int c;

	lockdep_assert_held(&dev->res->st.lock);

	for (c = 0; d >= 0 && c < s->nconn; c++) {
		int other = s->conn[c].node_id;
		struct drbd_peer_device *pd = drbd_device_peer(dev, other);

		if (!pd || dev->uuids.slots[other].bitmap_index < 0)
			continue;
		/* If UpToDate disks differ, having no bits proves nothing. */
		if (pd->resync.recheck.differs && pd->conn->out.up)
			return 0;
		peers[other].repl = drbd_state_pd(s, d, c)->old.repl;
		peers[other].disk = drbd_state_pd(s, d, c)->old.disk;
		peers[other].differs =
			!pd->uuids_valid ||
			!drbd_uuid_equal(pd->uuids.current_uuid, uuid);
		peers[other].bits =
			drbd_oos_test_range(dev, other, part->sector, bytes);
		/* The peer's own bits may mark a difference in this range. */
		if (other != node && peers[other].repl == DRBD_R_ESTABLISHED &&
		    peers[other].disk > DRBD_D_INCONSISTENT)
			peers[other].bits |= !!pd->uuids.dirty_bits;
	}
	if (!busy)
		return drbd_in_sync_nodes(drbd_req_disk(dev), peers, node);
	/* Retry after the writes, or others keep their bits until reconnect. */
	drbd_in_sync_queue_range(dev, node, part, IN_SYNC_RETRY);
	return 0;
}

/* Queued behind the acks, which the peer must see first. */
struct in_sync_job {
	struct drbd_send_work job;
	int volume;
	union drbd_wire_body body;
	struct completion done;
};

static void drbd_in_sync_send_job(struct drbd_connection *conn,
				  struct drbd_send_work *job, bool cancel)
{
	struct in_sync_job *send = container_of(job, struct in_sync_job, job);

	if (!cancel)
		drbd_send_packet(conn, DRBD_P_PEERS_IN_SYNC, send->volume,
				 &send->body, NULL, 0);
	complete(&send->done);
}

static void drbd_in_sync_send_to_nodes(struct drbd_device *dev, u64 nodes,
				       const struct drbd_in_sync_range *part)
{
	struct in_sync_job send = {
		.job.run = drbd_in_sync_send_job,
		.volume = dev->volume,
		.body.in_sync.sector = part->sector,
		.body.in_sync.size = part->sectors << SECTOR_SHIFT,
		.body.in_sync.mask = nodes,
	};
	struct drbd_states *st = &dev->res->st;
	struct drbd_connection *conn;
	bool queued;

	init_completion(&send.done);
	drbd_for_each_connection(dev->res, conn) {
		int c;

		if (!(nodes & drbd_node_mask(conn->node_id)) ||
		    drbd_conn_is_84(conn))
			continue;
		spin_lock_irq(&st->lock);
		c = drbd_states_conn(st, conn->node_id);
		queued = c >= 0 &&
			 st->s.conn[c].old.cstate == DRBD_C_CONNECTED &&
			 drbd_acks_queue(conn, &send.job);
		spin_unlock_irq(&st->lock);
		if (queued)
			wait_for_completion(&send.done);
	}
}

/* The marker interval keeps writes out between the check and the send. */
static void drbd_in_sync_report_part(struct drbd_device *dev,
				     const struct drbd_in_sync_note *note,
				     const struct drbd_in_sync_range *part)
{
	struct drbd_states *st = &dev->res->st;
	struct drbd_interval marker;
	u64 nodes;

	drbd_interval_init(&marker, part->sector, part->sectors << SECTOR_SHIFT,
			   DRBD_INTERVAL_PEERS_IN_SYNC, DRBD_NO_NODE, NULL);
	marker.st.flags = DRBD_INTERVAL_SUBMITTED;
	spin_lock_irq(&st->lock);
	drbd_interval_insert(dev, &marker);
	nodes = drbd_nodes_in_sync(dev, note->node, part,
				   drbd_interval_blocked(dev, &marker));
	drbd_interval_set_waiting(dev, &marker, false);
	if (!nodes)
		drbd_interval_remove(dev, &marker);
	spin_unlock_irq(&st->lock);
	if (!nodes)
		return;
	drbd_in_sync_send_to_nodes(dev, nodes, part);
	spin_lock_irq(&st->lock);
	drbd_interval_remove(dev, &marker);
	spin_unlock_irq(&st->lock);
}

/* Returns false if the flush fails. @flushed: it has been done already. */
static bool drbd_in_sync_report_range(struct drbd_device *dev,
				      struct drbd_in_sync_note *note,
				      bool *flushed)
{
	struct drbd_in_sync_range part;
	u64 nodes;

	while (drbd_in_sync_split(&note->range.sector, &note->range.sectors,
				  get_capacity(dev->disk), &part)) {
		spin_lock_irq(&dev->res->st.lock);
		nodes = drbd_nodes_in_sync(dev, note->node, &part, false);
		spin_unlock_irq(&dev->res->st.lock);
		if (!nodes)
			continue;
		/*
		 * Peers will clear bits, so flush our data. If a crash loses a
		 * block that is resynced after this flush, our own bit for it
		 * is still on disk; see drbd_md_resync_peers().
		 */
		if (!*flushed && drbd_disk_flushes(&dev->disk_conf) &&
		    drbd_data_flush(dev->backing)) {
			drbd_handle_lost_cache(dev);
			return false;
		}
		*flushed = true;
		drbd_in_sync_report_part(dev, note, &part);
		cond_resched();
	}
	return true;
}

/* Send the pending P_PEERS_IN_SYNC. */
void drbd_in_sync_work(struct work_struct *work)
{
	struct drbd_device *dev =
		container_of(work, struct drbd_device, in_sync_work.work);
	struct drbd_in_sync_note *note, *next;
	bool flushed = false;
	bool disk, go;
	LIST_HEAD(notes);

	spin_lock_irq(&dev->res->st.lock);
	list_splice_init(&dev->in_sync, &notes);
	dev->in_sync_count = 0;
	spin_unlock_irq(&dev->res->st.lock);
	disk = drbd_get_ldev(dev);
	go = disk;
	list_for_each_entry_safe(note, next, &notes, entry) {
		go = go && drbd_in_sync_report_range(dev, note, &flushed);
		kfree(note);
	}
	if (disk)
		drbd_put_ldev(dev);
}

/*
 * @from claims to be in sync with @pd. All it knows is that it has no bits for
 * that node, whose link to it may be dead. So what this node has heard from @pd
 * itself takes precedence.
 */
static bool drbd_in_sync_credible(struct drbd_peer_device *from,
				  struct drbd_peer_device *pd)
{
	/* The sender may not know of our resync with that disk. */
	if (pd->resync.copied_old_data &&
	    (pd->resync.crashed_source ||
	     pd->dev->synced & drbd_node_mask(pd->conn->node_id)))
		return false;

	switch (drbd_pd_repl(pd)) {
	case DRBD_R_OFF:
		/*
		 * After a loss of quorum, these bits alone record our last
		 * writes. A resync from another node could undo them unnoticed.
		 */
		return !drbd_req_state(pd->dev)->old.primary_lost_quorum;
	case DRBD_R_SYNC_SOURCE:
	case DRBD_R_PAUSED_SYNC_S:
		return true;
	case DRBD_R_ESTABLISHED:
		/*
		 * Between UpToDate disks, a recheck decides, even if it is
		 * paused now. The sender may have dropped its bits only because
		 * the UUIDs are equal.
		 */
		return drbd_req_disk(pd->dev) != DRBD_D_UP_TO_DATE ||
		       drbd_pd_state(pd)->old.disk != DRBD_D_UP_TO_DATE;
	case DRBD_R_PAUSED_SYNC_T:
		/*
		 * Without the bits, our paused resync skips these blocks. So
		 * the sender must supply them instead, from the same data.
		 */
		return drbd_pd_repl(from) == DRBD_R_SYNC_TARGET &&
		       drbd_uuid_equal(from->uuids.current_uuid,
				       pd->uuids.current_uuid) &&
		       !drbd_source_has_last_writes(pd) &&
		       !(pd->uuids.flags & DRBD_UUID_FLAG_CRASHED_PRIMARY);
	default:
		return false;
	}
}

/*
 * Does the sender's @mask leave out the UpToDate @pd during our resync? It has
 * bits for that disk then, or cannot reach it. So what it sends may differ.
 */
static bool drbd_in_sync_omits(struct drbd_peer_device *from,
			       struct drbd_peer_device *pd, u64 mask)
{
	return pd != from && !(mask & drbd_node_mask(pd->conn->node_id)) &&
	       drbd_req_disk(pd->dev) == DRBD_D_INCONSISTENT &&
	       from->state.disk == DRBD_D_UP_TO_DATE &&
	       drbd_pd_repl(pd) != DRBD_R_OFF &&
	       drbd_pd_state(pd)->old.disk == DRBD_D_UP_TO_DATE;
}

/*
 * Handle P_PEERS_IN_SYNC, in softirq context, and pass the range on: this node
 * may know nodes that the sender does not. To avoid a ping-pong, only do so if
 * bits were cleared, or if this node is the sender's (last) sync source, whose
 * bits may just have been cleared by an ack.
 *
 * A source has been consistent ever since it got a request from the sender,
 * which was Inconsistent then. Each hop thus leads to a disk that has been
 * consistent for longer, and there can be no cycle.
 */
int drbd_got_peers_in_sync(struct drbd_connection *conn, int volume,
			   const struct drbd_wire_in_sync *body)
{
	struct drbd_device *dev = xa_load(&conn->res->devices, volume);
	const struct drbd_in_sync_range range = {
		.sector = body->sector, .sectors = body->size >> SECTOR_SHIFT,
	};
	struct drbd_peer_device *from, *pd;
	const struct drbd_uuid_slot *slot;
	u32 slots = 0;
	bool cleared;
	int node;

	lockdep_assert_held(&conn->res->st.lock);

	from = xa_load(&conn->peer_devices, volume);
	if (!dev || !from || !drbd_pd_state(from))
		return 0;
	/* The sender has not seen this disk yet. */
	if (drbd_req_disk(dev) == DRBD_D_ATTACHING)
		return 0;
	/* The packet is only a hint, and may have crossed a resize. */
	if (!drbd_rs_range_valid(body->sector, body->size,
				 get_capacity(dev->disk))) {
		drbd_info_ratelimited(from, "ignoring P_PEERS_IN_SYNC for %llus +%u, beyond the end\n",
				      body->sector, body->size);
		return 0;
	}
	for (node = 0; node < DRBD_NODES; node++) {
		slot = &dev->uuids.slots[node];
		pd = drbd_device_peer(dev, node);
		if (pd && drbd_in_sync_omits(from, pd, body->mask))
			dev->unvouched |= drbd_node_mask(node);
		if (pd && !drbd_in_sync_credible(from, pd))
			continue;
		if (node != conn->res->node_id &&
		    body->mask & drbd_node_mask(node))
			slots |= drbd_bm_slot_mask(slot->bitmap_index);
	}
	/*
	 * The claim may be older than a write that a named node has missed.
	 * Only the writer's own claims are ordered with its P_PEER_ACK. And
	 * the sender knows nothing of what an online verify has found.
	 */
	scoped_guard(spinlock, &dev->bm_lock) {
		slots &= ~drbd_bm_written_by_others(&dev->bm, conn->node_id);
		slots &= ~dev->bm.verified;
	}
	/* If we have bits for the sender, its view is stale. */
	if (drbd_oos_test_range(dev, conn->node_id, body->sector, body->size))
		slots = 0;
	cleared = drbd_oos_update(dev, 0, slots, body->sector, body->size).cleared;
	if (cleared || from->resync.was_source)
		drbd_in_sync_report(dev, conn->node_id, &range);
	/* Have the bitmap written, so that a crash does not undo the progress. */
	if (cleared)
		drbd_resync_kick(from, 2 * MSEC_PER_SEC);
	return 0;
}

/*
 * A resync from @from changes this range: send P_OUT_OF_SYNC to the peers that
 * resync from us. Call before the write can complete and end our resync.
 */
void drbd_resync_forward_out_of_sync(struct drbd_peer_device *from, u64 sector,
				     u32 bytes)
{
	struct drbd_device *dev = from->dev;
	struct drbd_connection *conn;
	struct drbd_peer_device *pd;
	unsigned long node;

	lockdep_assert_held(&dev->res->st.lock);

	xa_for_each(&dev->res->connections, node, conn) {
		pd = xa_load(&conn->peer_devices, dev->volume);
		if (pd && pd != from && drbd_peer_is_sync_target(pd))
			drbd_out_of_sync_tell(dev, node, sector, bytes);
	}
}
