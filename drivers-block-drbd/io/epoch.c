// SPDX-License-Identifier: GPL-2.0-only
/*
 * Epochs of peer writes: P_BARRIER, P_CONFIRM_STABLE and P_PEER_ACK
 *
 * A barrier ack promises that the writes of an epoch are on stable storage, so
 * the receiver drains and flushes before it starts the next one. A write then
 * keeps its activity log extents until P_PEER_ACK says which other nodes have
 * it. Replies come from a mempool, as writeback on the peer depends on them.
 */

#include <linux/mempool.h>
#include <linux/slab.h>

#include "../meta/backing.h"
#include "../meta/metadata.h"
#include "../net/receive.h"
#include "../net/send.h"
#include "../proto/packet_table.h"
#include "../state/log.h"
#include "../state/vector_rules.h"
#include "peer_request.h"
#include "request.h"
#include "sender.h"

#define POOL_REPLIES	128

static struct kmem_cache *reply_cache;
static mempool_t *reply_pool;

int drbd_reply_init(void)
{
	reply_cache = KMEM_CACHE(drbd_peer_reply, 0);
	if (!reply_cache)
		return -ENOMEM;
	reply_pool = mempool_create_slab_pool(POOL_REPLIES, reply_cache);
	if (reply_pool)
		return 0;
	kmem_cache_destroy(reply_cache);
	return -ENOMEM;
}

void drbd_reply_exit(void)
{
	mempool_destroy(reply_pool);
	kmem_cache_destroy(reply_cache);
}

static int drbd_reply_send(struct drbd_connection *conn,
			   struct drbd_send_work *job, bool cancel)
{
	struct drbd_peer_reply *reply =
		container_of(job, struct drbd_peer_reply, job);
	struct drbd_peer_device *pd = reply->pd;
	int rv = 0;

	if (!cancel) {
		if (reply->numbered)
			reply->body.block.seq_num = drbd_next_seq(pd);
		rv = drbd_send_packet(conn, reply->number,
				      pd ? pd->dev->volume : DRBD_NO_VOLUME,
				      &reply->body, NULL, 0);
	}
	mempool_free(reply, reply_pool);
	if (!pd)
		return rv;
	spin_lock_irq(&conn->res->st.lock);
	drbd_device_request_done(pd->dev);
	spin_unlock_irq(&conn->res->st.lock);
	drbd_peer_device_put(pd);
	return rv;
}

/*
 * @pd is NULL for a packet without a volume. Fails only if @gfp cannot block.
 */
struct drbd_peer_reply *drbd_reply_alloc(u32 number,
					 struct drbd_peer_device *pd, gfp_t gfp)
{
	struct drbd_peer_reply *reply = mempool_alloc(reply_pool, gfp);

	if (reply)
		*reply = (struct drbd_peer_reply) {
			.job.run = drbd_reply_send, .number = number, .pd = pd,
		};
	return reply;
}

/* A reply with a sequence number that names a block. May sleep. */
struct drbd_peer_reply *
drbd_block_reply_alloc(u32 number, struct drbd_peer_device *pd, u64 sector,
		       u64 id, u32 bytes)
{
	struct drbd_peer_reply *reply = drbd_reply_alloc(number, pd, GFP_NOIO);

	reply->numbered = true;
	reply->body.block.sector = sector;
	reply->body.block.block_id = id;
	reply->body.block.blksize = bytes;
	return reply;
}

/* Free a reply that was not queued. */
void drbd_reply_free(struct drbd_peer_reply *reply)
{
	mempool_free(reply, reply_pool);
}

/* Queue @reply, or free it if the connection is down. */
void drbd_reply_queue(struct drbd_connection *conn,
		      struct drbd_peer_reply *reply)
{
	bool data = drbd_wire_packet(reply->number)->stream & DRBD_WIRE_DATA;

	lockdep_assert_held(&conn->res->st.lock);

	if (reply->pd)
		reply->pd->dev->requests++;
	if (data ? drbd_sender_queue(conn, &reply->job) :
	    drbd_acks_queue(conn, &reply->job)) {
		if (reply->pd)
			kref_get(&reply->pd->refs);
		return;
	}
	if (reply->pd)
		drbd_device_request_done(reply->pd->dev);
	mempool_free(reply, reply_pool);
}

static enum drbd_write_order drbd_write_order_select(struct drbd_resource *res)
{
	/*
	 * A preflush does not wait for writes still in flight, so it cannot
	 * separate epochs: never use the barrier method.
	 */
	enum drbd_write_order order = DRBD_ORDER_FLUSH;
	struct drbd_device *dev;
	unsigned long i;

	rcu_read_lock();
	xa_for_each(&res->devices, i, dev) {
		const struct drbd_disk_conf *conf = &dev->disk_conf;

		if (dev->backing)
			order = drbd_write_order(order, drbd_disk_flushes(conf),
						 conf->disk_drain);
	}
	rcu_read_unlock();
	return order;
}

void drbd_write_order_update(struct drbd_resource *res)
{
	static const char * const names[] = { "none", "drain", "flush" };
	enum drbd_write_order old, new;

	spin_lock_irq(&res->st.lock);
	old = res->write_order;
	new = drbd_write_order_select(res);
	res->write_order = new;
	spin_unlock_irq(&res->st.lock);
	if (old != new)
		drbd_info(res, "Method to ensure write ordering: %s\n",
			  names[new]);
}

/* Returns true if the peer must be told that completed writes may be lost. */
static bool drbd_handle_flush_error(struct drbd_device *dev, int err)
{
	bool passed_on;

	drbd_err_ratelimited(dev, "local disk FLUSH FAILED with status %d\n",
			     err);
	/* Fail the disk before the barrier is acknowledged. */
	if (READ_ONCE(dev->backing->aborted)) {
		if (err == -ETIMEDOUT)
			drbd_fail_disk(dev);
		return false;
	}
	spin_lock_irq(&dev->res->st.lock);
	passed_on = dev->disk_conf.on_io_error == DRBD_IO_ERROR_PASS_ON &&
		    drbd_req_disk(dev) == DRBD_D_INCONSISTENT;
	spin_unlock_irq(&dev->res->st.lock);
	drbd_handle_io_error(dev);
	return !passed_on;
}

/*
 * Flush all volumes, in the receiver. Returns -EIO if the epoch must not be
 * acknowledged.
 *
 * A disk that fails a flush may have lost any write since the previous one. The
 * protocol has no negative ack for an epoch, so the connection is dropped,
 * which makes the peer mark all unconfirmed writes out of sync.
 */
int drbd_incoming_flush(struct drbd_connection *conn)
{
	struct drbd_device *dev;
	int ret = 0;
	int err;

	conn->in.unflushed = false;
	drbd_for_each_device(conn->res, dev) {
		if (!drbd_get_ldev(dev))
			continue;
		err = drbd_data_flush(dev->backing);
		if (err && drbd_handle_flush_error(dev, err))
			ret = -EIO;
		drbd_put_ldev(dev);
	}
	if (ret)
		drbd_conn_lost(conn, DRBD_C_NETWORK_FAILURE);
	return ret;
}

struct drbd_incoming_epoch *drbd_incoming_epoch(struct drbd_connection *conn,
						u32 serial)
{
	lockdep_assert_held(&conn->res->st.lock);

	return &conn->in.epochs[serial % DRBD_INCOMING_EPOCHS];
}

static void drbd_epoch_queue_barrier_ack(struct drbd_connection *conn,
					 struct drbd_incoming_epoch *epoch)
{
	struct drbd_peer_reply *reply = epoch->reply;

	epoch->reply = NULL;
	if (!reply)
		return;
	reply->body.barrier.barrier = epoch->e.nr;
	reply->body.barrier.set_size = drbd_epoch_set_size(&epoch->e);
	if (!drbd_acks_add(conn, &reply->job))
		drbd_reply_free(reply);
}

/*
 * Retire finished epochs and queue their barrier acks; the caller triggers the
 * sending. Returns true if the current epoch was finished and is now empty.
 */
bool drbd_epochs_finish(struct drbd_connection *conn)
{
	enum drbd_write_order order = conn->res->write_order;
	struct drbd_incoming *in = &conn->in;

	lockdep_assert_held(&conn->res->st.lock);

	for (;;) {
		struct drbd_incoming_epoch *epoch =
			drbd_incoming_epoch(conn, in->first);

		if (!drbd_epoch_may_finish(&epoch->e, true, order,
					   !conn->out.up))
			return false;
		drbd_epoch_queue_barrier_ack(conn, epoch);
		epoch->e = (struct drbd_epoch_received) {};
		if (in->first == in->last)
			return true;
		in->first++;
	}
}

/* Start over with one empty epoch. No peer write may be in flight. */
void drbd_epochs_reset(struct drbd_connection *conn)
{
	struct drbd_incoming *in = &conn->in;
	unsigned int i;

	lockdep_assert_held(&conn->res->st.lock);

	for (i = 0; i < DRBD_INCOMING_EPOCHS; i++) {
		if (in->epochs[i].reply)
			drbd_reply_free(in->epochs[i].reply);
		in->epochs[i] = (struct drbd_incoming_epoch) {};
	}
	in->first = 0;
	in->last = 0;
	in->has_oldest = false;
}

static bool drbd_epoch_mark_barrier_done(struct drbd_connection *conn)
{
	struct drbd_incoming *in = &conn->in;
	bool finished;

	spin_lock_irq(&conn->res->st.lock);
	drbd_incoming_epoch(conn, in->last)->e.flags |= DRBD_EPOCH_BARRIER_DONE;
	finished = drbd_epochs_finish(conn);
	spin_unlock_irq(&conn->res->st.lock);
	return finished;
}

static int drbd_epoch_end(struct drbd_connection *conn, u32 steps)
{
	struct drbd_incoming *in = &conn->in;

	if (steps & DRBD_EPOCH_DRAIN && !drbd_incoming_wait(conn, &in->active))
		return -ECONNRESET;
	if (steps & DRBD_EPOCH_FLUSH && drbd_incoming_flush(conn))
		return -ECONNRESET;
	if (steps & DRBD_EPOCH_MARK_DONE && drbd_epoch_mark_barrier_done(conn))
		return 0;
	if (steps & DRBD_EPOCH_ACKS && !drbd_incoming_wait(conn, &in->unsent))
		return -ECONNRESET;
	if (steps & DRBD_EPOCH_NEW) {
		spin_lock_irq(&conn->res->st.lock);
		/* The last ack may have finished the epoch meanwhile. */
		if (drbd_incoming_epoch(conn, in->last)->e.size)
			in->last++;
		spin_unlock_irq(&conn->res->st.lock);
	}
	return 0;
}

/* Handle P_BARRIER, which ends the epoch @nr. */
int drbd_got_barrier(struct drbd_connection *conn, u32 nr)
{
	struct drbd_peer_reply *reply =
		drbd_reply_alloc(DRBD_P_BARRIER_ACK, NULL, GFP_NOIO);
	struct drbd_incoming *in = &conn->in;
	struct drbd_incoming_epoch *epoch;
	bool finished, empty, have_new;
	u32 steps = 0;
	int rv;

	drbd_write_order_update(conn->res);
	spin_lock_irq(&conn->res->st.lock);
	epoch = drbd_incoming_epoch(conn, in->last);
	/* An empty epoch needs no ordering, and no ack is expected. */
	empty = !epoch->e.size;
	if (!empty) {
		epoch->e.nr = nr;
		epoch->e.flags |= DRBD_EPOCH_HAS_NUMBER;
		epoch->reply = reply;
		in->has_oldest = false;
		finished = drbd_epochs_finish(conn);
		have_new = in->last - in->first + 1 < DRBD_INCOMING_EPOCHS;
		steps = drbd_epoch_barrier(conn->res->write_order, finished,
					   have_new);
		/* We may wait for extents that only these acks can free. */
		if (steps)
			drbd_acks_kick(conn);
	}
	spin_unlock_irq(&conn->res->st.lock);
	if (empty) {
		drbd_reply_free(reply);
		return 0;
	}
	rv = drbd_epoch_end(conn, steps);
	drbd_acks_send(conn);
	return rv;
}

/*
 * Is there room in the activity log? If not, @confirm is set to the number of
 * writes to confirm.
 */
static bool drbd_al_has_headroom(struct drbd_connection *conn,
				 struct drbd_device *dev, u32 extents,
				 u32 *confirm)
{
	struct drbd_incoming *in = &conn->in;
	struct drbd_epoch_received epoch =
		drbd_incoming_epoch(conn, in->last)->e;
	const struct drbd_al_headroom room = {
		.need = dev->actlog.wanted + extents,
		.slots = dev->actlog.al.slots,
		.used = dev->actlog.al.used,
		.is_oldest = !in->has_oldest,
	};

	lockdep_assert_held(&conn->res->st.lock);

	epoch.size++;
	return drbd_epoch_headroom(&room, &epoch, confirm);
}

/* Queue P_CONFIRM_STABLE behind all acks; the next write starts a new set. */
static void drbd_confirm_stable(struct drbd_connection *conn,
				struct drbd_peer_reply *reply, u32 count)
{
	struct drbd_incoming *in = &conn->in;

	lockdep_assert_held(&conn->res->st.lock);

	reply->body.confirm.oldest_block_id = in->oldest;
	reply->body.confirm.youngest_block_id = in->youngest;
	reply->body.confirm.set_size = count;
	drbd_incoming_epoch(conn, in->last)->e.confirmed += count;
	in->has_oldest = false;
	drbd_reply_queue(conn, reply);
}

/*
 * Avoid a deadlock on the activity log. Extents of peer writes are only
 * released after the peer gets a barrier ack, but the barrier may be behind
 * this write in the stream. So if @extents more would not fit, make the earlier
 * writes durable and confirm them early. The caller holds a disk reference.
 */
int drbd_peer_write_ensure_al_room(struct drbd_connection *conn,
				   struct drbd_device *dev, u32 extents)
{
	struct drbd_states *st = &conn->res->st;
	struct drbd_incoming *in = &conn->in;
	struct drbd_peer_reply *reply;
	u32 count = 0;
	bool room;

	/* Writes of an 8.4 peer release their extents with the ack. */
	if (drbd_conn_is_84(conn))
		return 0;
	spin_lock_irq(&st->lock);
	room = drbd_al_has_headroom(conn, dev, extents, &count);
	spin_unlock_irq(&st->lock);
	if (room || !count)
		return 0;
	if (!drbd_incoming_wait(conn, &in->active))
		return -ECONNRESET;
	if (READ_ONCE(conn->res->write_order) >= DRBD_ORDER_FLUSH &&
	    drbd_incoming_flush(conn))
		return -ECONNRESET;
	if (!drbd_incoming_wait(conn, &in->unsent))
		return -ECONNRESET;
	reply = drbd_reply_alloc(DRBD_P_CONFIRM_STABLE, NULL, GFP_NOIO);
	spin_lock_irq(&st->lock);
	room = drbd_al_has_headroom(conn, dev, extents, &count);
	if (!room && count)
		drbd_confirm_stable(conn, reply, count);
	spin_unlock_irq(&st->lock);
	if (room || !count)
		drbd_reply_free(reply);
	return 0;
}

static u64 drbd_sync_target_mask(struct drbd_device *dev)
{
	struct drbd_state_vector *s = &dev->res->st.s;
	int d = drbd_states_dev(&dev->res->st, dev->volume);
	unsigned int c;
	u64 nodes = 0;

	for (c = 0; d >= 0 && c < s->nconn; c++) {
		int node = s->conn[c].node_id;
		struct drbd_peer_device *pd = drbd_device_peer(dev, node);

		if (pd &&
		    drbd_resync_peer_is_target(drbd_state_pd(s, d, c)->old.repl,
					       pd->last_conn))
			nodes |= drbd_node_mask(node);
	}
	return nodes;
}

/* Queue P_OUT_OF_SYNC. If that fails, force a reconnect instead. */
static void drbd_peer_req_queue_out_of_sync(struct drbd_peer_req *req, int node)
{
	struct drbd_peer_device *pd = drbd_device_peer(req->pd->dev, node);
	struct drbd_peer_reply *reply;

	if (!pd)
		return;
	reply = drbd_reply_alloc(DRBD_P_OUT_OF_SYNC, pd, GFP_ATOMIC);
	if (!reply) {
		drbd_transport_abort(pd->conn->transport);
		return;
	}
	reply->body.block.sector = req->sector;
	reply->body.block.blksize = req->bytes;
	drbd_reply_queue(pd->conn, reply);
}

/* Is the attached disk still the one that this write belongs to? */
static bool drbd_peer_req_same_disk(const struct drbd_peer_req *req)
{
	const struct drbd_actlog *log = &req->pd->dev->actlog;

	return log->memory && (req->r.stage < DRBD_PEER_REQ_DONE ||
			       req->ex.incarnation == log->incarnation);
}

static void drbd_compare_left_out(struct drbd_device *dev, u64 nodes)
{
	int d = drbd_states_dev(&dev->res->st, dev->volume);
	unsigned long left_out;
	int node;

	lockdep_assert_held(&dev->res->st.lock);

	if (d < 0)
		return;
	left_out = drbd_state_compared_peers(&dev->res->st.s, d) & ~nodes;
	for_each_set_bit(node, &left_out, DRBD_NODES) {
		struct drbd_peer_device *pd = drbd_device_peer(dev, node);

		if (pd)
			drbd_io_ops->compare_uuids(pd);
	}
}

/* Set &drbd_device.left_out if @nodes omits a peer without a bitmap UUID. */
static void drbd_note_left_out(struct drbd_device *dev, u64 nodes)
{
	const struct drbd_state_vector *s = &dev->res->st.s;
	int d = drbd_states_dev(&dev->res->st, dev->volume);
	unsigned int c;

	for (c = 0; d >= 0 && c < s->nconn; c++) {
		const struct drbd_uuid_slot *slot =
			&dev->uuids.slots[s->conn[c].node_id];

		if (!(nodes & drbd_node_mask(s->conn[c].node_id)) &&
		    !slot->uuid && slot->bitmap_index >= 0 &&
		    drbd_state_pd(s, d, c)->old.disk > DRBD_D_INCONSISTENT)
			dev->left_out = true;
	}
}

/* Our resync targets, cached per device while the state lock is held. */
struct drbd_sync_targets {
	const struct drbd_device *dev;
	u64 nodes;
};

/*
 * Update the bitmap for a write that @nodes have. Without @acked, it is unknown
 * which nodes have it.
 */
static void drbd_peer_req_update_bitmap(struct drbd_peer_req *req, bool acked,
					u64 nodes,
					struct drbd_sync_targets *targets)
{
	struct drbd_device *dev = req->pd->dev;
	const struct drbd_received_write write = {
		.sender = req->pd->conn->node_id,
		.has_disk = drbd_peer_req_same_disk(req),
		.failed = req->r.flags & DRBD_PEER_REQ_FAILED,
		.replaced = req->r.flags & DRBD_PEER_REQ_REPLACED,
	};
	struct drbd_peer_ack_plan plan;
	s8 slot_node[DRBD_NODES];
	int node;

	lockdep_assert_held(&req->pd->dev->res->st.lock);

	if (targets->dev != dev) {
		u64 others = nodes & ~drbd_node_mask(write.sender);

		targets->dev = dev;
		targets->nodes = drbd_sync_target_mask(dev);
		drbd_bm_mark_partial_nodes(dev, others);
		if (acked) {
			drbd_note_left_out(dev, nodes);
			drbd_compare_left_out(dev, nodes);
		}
	}
	drbd_bm_slot_to_node_map(dev, slot_node);
	if (acked)
		drbd_peer_ack_plan(&write, nodes, targets->nodes, slot_node,
				   DRBD_NODES, &plan);
	else
		drbd_peer_ack_lost_plan(&write, targets->nodes, slot_node,
					DRBD_NODES, &plan);
	drbd_oos_update(dev, plan.set, plan.clear, req->sector, req->bytes);
	for (node = 0; plan.tell && node < DRBD_NODES; node++) {
		if (plan.tell & drbd_node_mask(node))
			drbd_peer_req_queue_out_of_sync(req, node);
	}
}

/*
 * Handle P_PEER_ACK: @nodes have all writes up to @dagtag. Fails with -EPROTO
 * if that includes a write we have not acknowledged. Any context.
 */
int drbd_got_peer_ack(struct drbd_connection *conn, u64 dagtag, u64 nodes)
{
	struct drbd_states *st = &conn->res->st;
	struct drbd_peer_req *req, *next;
	struct drbd_sync_targets targets = {};
	unsigned long irq;
	u64 bad = 0;
	int rv = 0;

	spin_lock_irqsave(&st->lock, irq);
	list_for_each_entry_safe(req, next, &conn->in.order, order) {
		if (!drbd_peer_ack_covers(dagtag, req->dagtag))
			break;
		if (req->r.stage != DRBD_PEER_REQ_WAIT_PEER_ACK) {
			bad = req->dagtag;
			rv = -EPROTO;
			break;
		}
		drbd_peer_req_update_bitmap(req, true, nodes, &targets);
		drbd_peer_req_release(req, DRBD_PEER_REQ_EV_PEER_ACK);
	}
	spin_unlock_irqrestore(&st->lock, irq);
	if (rv)
		drbd_err(conn, "P_PEER_ACK for dagtag %llu, write with dagtag %llu is not done\n",
			 dagtag, bad);
	return rv;
}

/* The connection is lost: release the writes that wait for a peer ack. */
void drbd_peer_writes_release_unacked(struct drbd_connection *conn)
{
	struct drbd_peer_req *req, *next;
	struct drbd_sync_targets targets = {};

	lockdep_assert_held(&conn->res->st.lock);

	list_for_each_entry_safe(req, next, &conn->in.order, order) {
		if (req->r.stage != DRBD_PEER_REQ_WAIT_PEER_ACK)
			continue;
		req->pd->dev->orphaned |= ~drbd_node_mask(conn->node_id);
		drbd_peer_req_update_bitmap(req, false, 0, &targets);
		drbd_peer_req_release(req, DRBD_PEER_REQ_EV_FORGET);
	}
}

/*
 * Before sending the bitmap to a new resync target, set the bits of all writes
 * from the Primary @node that have no peer ack yet.
 */
void drbd_peer_writes_set_oos(struct drbd_resource *res, int node, int volume)
{
	struct drbd_connection *conn = xa_load(&res->connections, node);
	struct drbd_peer_req *req;
	struct drbd_sync_targets targets = {};

	lockdep_assert_held(&res->st.lock);

	if (!conn)
		return;
	list_for_each_entry(req, &conn->in.order, order) {
		if (req->pd->dev->volume == volume)
			drbd_peer_req_update_bitmap(req, false, 0, &targets);
	}
}

/*
 * Mark the completed peer writes that a resync write is about to overwrite.
 * Uncompleted ones wait for the resync write.
 */
void drbd_peer_writes_replaced(struct drbd_device *dev, u64 sector, u32 bytes)
{
	struct drbd_connection *conn;
	struct drbd_peer_req *req;
	unsigned long node;

	lockdep_assert_held(&dev->res->st.lock);

	xa_for_each(&dev->res->connections, node, conn) {
		list_for_each_entry(req, &conn->in.order, order) {
			if (req->pd->dev == dev &&
			    req->r.stage >= DRBD_PEER_REQ_DONE &&
			    req->sector < sector + (bytes >> SECTOR_SHIFT) &&
			    sector < req->sector + (req->bytes >> SECTOR_SHIFT))
				req->r.flags |= DRBD_PEER_REQ_REPLACED;
		}
	}
}
