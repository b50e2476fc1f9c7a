// SPDX-License-Identifier: GPL-2.0-only
/*
 * Epochs of peer writes: P_BARRIER, P_CONFIRM_STABLE and P_PEER_ACK
 *
 * With DRBD_ORDER_FLUSH, no write reaches a disk before those of earlier epochs
 * that it may depend on are on stable storage. The receiver does not wait for
 * that. It queues writes, which take no part in conflicts, the activity log or
 * the dagtag until drbd_epochs_advance() starts them. Most other packets wait
 * until that queue is empty; see drbd_incoming_order_packet().
 *
 * The state lock is taken once for a batch of received writes, in
 * drbd_incoming_commit(), and once for a batch of completed ones, in
 * drbd_acks_send().
 *
 * An acknowledged write keeps its activity log extents until P_PEER_ACK says
 * which other nodes have it.
 */

#include <linux/mempool.h>

#include "../meta/meta.h"
#include "../net/net.h"
#include "../proto/packet_table.h"
#include "../state/log.h"
#include "../state/trace.h"
#include "../state/vector_rules.h"
#include "io.h"

/* As in 8.4, the weakest method of any volume applies to the whole resource. */
static enum drbd_write_order drbd_write_order_select(struct drbd_resource *res)
{
	/*
	 * A preflush does not wait for writes still in flight, so it cannot
	 * separate epochs: disk-barrier is ignored.
	 */
	enum drbd_write_order order = DRBD_ORDER_FLUSH;
	struct drbd_device *dev;
	unsigned long i;

	rcu_read_lock();
	xa_for_each(&res->devices, i, dev) {
		const struct drbd_disk_conf *conf = &dev->disk_conf;

		if (!dev->backing || drbd_disk_flushes(conf))
			continue;
		if (!conf->disk_drain)
			order = DRBD_ORDER_NONE;
		else if (order == DRBD_ORDER_FLUSH)
			order = DRBD_ORDER_DRAIN;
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

static bool drbd_detach_is_orderly(struct drbd_device *dev)
{
	if (drbd_req_disk(dev) == DRBD_D_DISKLESS)
		return READ_ONCE(dev->detached_orderly);
	return drbd_req_disk(dev) == DRBD_D_DETACHING && dev->backing &&
	       !READ_ONCE(dev->backing->fail_tracked);
}

/*
 * The disk is gone before an epoch was flushed. P_BARRIER_ACK can overtake the
 * P_STATE that says so, and a flush on the Primary would then succeed. That is
 * only correct if another UpToDate disk has the writes, and a new UUID keeps
 * this one from becoming its sync source. So give the P_STATE a head start.
 */
static void drbd_epoch_disk_gone(struct drbd_peer_device *pd)
{
	struct drbd_connection *conn = pd->conn;
	struct drbd_device *dev = pd->dev;
	bool accessible;

	scoped_guard(spinlock_irqsave, &dev->res->st.lock) {
		accessible = drbd_io_state(dev)->accessible;
		/* The peer has already voted for an orderly detach. */
		if (!drbd_detach_is_orderly(dev))
			conn->in.hold_until = get_jiffies_64() +
					      conn->conf.ping_timeo * HZ / 10;
	}
	if (!accessible)
		drbd_reconnect(conn, "disk is gone with unflushed writes");
}

/*
 * A disk that fails a flush may have lost any write since the previous one. The
 * protocol has no negative ack for an epoch, so the connection is dropped,
 * which makes the peer mark all unconfirmed writes out of sync.
 * That does not cover resync data, the writes of another Primary, or pages of
 * the bitmap, so the disk has to be detached.
 */
static void drbd_handle_flush_error(struct drbd_peer_device *pd, int err)
{
	struct drbd_device *dev = pd->dev;

	drbd_err_ratelimited(dev, "local disk FLUSH FAILED with status %d\n",
			     err);
	/*
	 * After a forced detach or disk-timeout, these writes stay in the
	 * activity log, so the next attach resyncs them. For those of an 8.4
	 * peer, see guarantees.rst.
	 */
	if (READ_ONCE(dev->backing->fail_tracked)) {
		drbd_epoch_disk_gone(pd);
		return;
	}
	drbd_handle_lost_cache(dev);
	/* Two Primaries must stay connected; rely on the activity log. */
	if (READ_ONCE(dev->res->st.s.old.role) == DRBD_ROLE_PRIMARY &&
	    !drbd_conn_is_84(pd->conn))
		drbd_epoch_disk_gone(pd);
	else
		drbd_conn_lost(pd->conn, DRBD_C_NETWORK_FAILURE);
}

/* Flag in &drbd_incoming.flushes: the last flush to complete queues the work */
#define FLUSH_AWAITED	BIT(30)

static void drbd_epoch_flush_put(struct drbd_connection *conn)
{
	/* See drbd_incoming_destroy(). */
	guard(rcu)();
	if (atomic_dec_return(&conn->in.flushes) == FLUSH_AWAITED)
		drbd_incoming_kick(conn);
}

static void drbd_epoch_flush_endio(struct bio *bio)
{
	struct drbd_peer_device *pd = bio->bi_private;
	struct drbd_connection *conn = pd->conn;

	if (bio->bi_status)
		drbd_handle_flush_error(pd, blk_status_to_errno(bio->bi_status));
	drbd_payload_free(bio);
	drbd_put_ldev(pd->dev);
	drbd_epoch_flush_put(conn);
}

/* Flush the volumes that were written to, in parallel. */
static void drbd_epoch_flush(struct drbd_connection *conn)
{
	struct drbd_peer_device *pd;
	struct bio *bio;

	drbd_for_each_peer_device(conn, pd) {
		if (!pd->in.unflushed)
			continue;
		pd->in.unflushed = false;
		if (!drbd_get_ldev(pd->dev)) {
			drbd_epoch_disk_gone(pd);
			continue;
		}
		bio = drbd_payload_alloc_flush();
		bio_set_dev(bio, drbd_data_bdev(pd->dev->backing));
		bio->bi_opf = REQ_OP_WRITE | REQ_PREFLUSH | REQ_SYNC;
		bio->bi_private = pd;
		bio->bi_end_io = drbd_epoch_flush_endio;
		atomic_inc(&conn->in.flushes);
		drbd_payload_submit(pd->dev, DRBD_FAULT_NONE, bio, false);
	}
	drbd_epoch_flush_put(conn);
}

/*
 * Must the writes in flight complete before the next epoch starts? Its writes
 * can only depend on writes that the Primary has completed. With protocol C we
 * have completed those too, so they are stable unless they need a flush.
 * The flush need not wait for cold writes; see drbd_peer_req_set_cold().
 */
static bool drbd_epoch_must_drain(struct drbd_connection *conn)
{
	enum drbd_write_order order = conn->res->write_order;
	struct drbd_incoming *in = &conn->in;

	return in->confirm || in->al_full ||
	       (order != DRBD_ORDER_NONE && in->async) ||
	       (order == DRBD_ORDER_FLUSH && in->unflushed &&
		in->active > in->cold);
}

/*
 * At queue depth 1, each write is an epoch of its own. Flush while the ack and
 * the P_BARRIER are in transit, so that the next write need not wait as long.
 */
static bool drbd_epoch_flush_early(struct drbd_connection *conn)
{
	struct drbd_incoming *in = &conn->in;

	return in->serial && !in->active && in->unflushed &&
	       conn->res->write_order == DRBD_ORDER_FLUSH &&
	       drbd_incoming_epoch(in, in->writing)->size == 1;
}

/*
 * Start the writes of the epoch &drbd_incoming.writing. If it has ended, or
 * P_CONFIRM_STABLE is wanted, drain and flush it as needed, and move on.
 * Returns 1 if the caller must call drbd_epoch_flush(), else 0 or -EPROTO.
 */
static int drbd_epochs_advance(struct drbd_connection *conn)
{
	enum drbd_write_order order = conn->res->write_order;
	struct drbd_incoming *in = &conn->in;
	bool open;
	int rv;

	lockdep_assert_held(&conn->res->st.lock);

	while (!(atomic_fetch_or(FLUSH_AWAITED, &in->flushes) &
		 ~FLUSH_AWAITED)) {
		rv = drbd_peer_writes_start(conn);
		open = in->writing == in->last && !in->confirm;
		if (rv || (open && !drbd_epoch_flush_early(conn)))
			return rv;
		if (in->active && drbd_epoch_must_drain(conn))
			break;
		if (in->unflushed && order == DRBD_ORDER_FLUSH) {
			in->unflushed = false;
			atomic_set(&in->flushes, open ? 1 : 1 | FLUSH_AWAITED);
			return 1;
		}
		if (in->confirm) {
			in->confirm = DRBD_CONFIRM_DUE;
			break;
		}
		in->serial = drbd_incoming_epoch(in, in->writing)->size == 1;
		/* Pairs with drbd_ended_epochs_stable(). */
		smp_store_release(&in->writing, in->writing + 1);
	}
	return 0;
}

/* The acks of the writes of an epoch must precede its barrier ack. */
static bool drbd_barrier_ack_due(struct drbd_incoming *in)
{
	return in->first != in->writing &&
	       !drbd_incoming_epoch(in, in->first)->active;
}

/* Does a write that is not yet submitted have pages of the reserve? */
bool drbd_incoming_holds_reserve(struct drbd_connection *conn)
{
	struct drbd_peer_req *req;

	lockdep_assert_held(&conn->res->st.lock);

	list_for_each_entry(req, &conn->in.order, order) {
		if (req->stage < DRBD_PEER_REQ_SUBMITTED && req->bio &&
		    drbd_payload_from_reserve(req->bio))
			return true;
	}
	return false;
}

static void drbd_peer_writes_release(struct drbd_connection *conn);

/*
 * The receiver cannot clean up a lost connection while it waits for the payload
 * reserve. The writes that hold it may in turn wait for the activity log, where
 * no P_PEER_ACK makes room any more. So do that part of the cleanup here.
 */
static void drbd_incoming_make_room(struct drbd_connection *conn)
{
	if (!drbd_incoming_connected(conn) && drbd_incoming_holds_reserve(conn))
		drbd_peer_writes_release(conn);
}

/* Submit the plugged bios now; blk_flush_plug() is not available to modules. */
static void drbd_flush_plug(void)
{
	struct blk_plug *plug = current->plug;

	if (plug) {
		blk_finish_plug(plug);
		blk_start_plug(plug);
	}
}

/*
 * Advance the epochs, then send the acks and submit the flushes and writes that
 * are due. @more: the caller knows that another packet has arrived.
 */
static void drbd_incoming_run_and_unlock(struct drbd_connection *conn,
					 bool more)
	__releases(&conn->res->st.lock)
{
	struct drbd_incoming *in = &conn->in;
	int rv = drbd_epochs_advance(conn);
	bool ack = !list_empty(&in->recv_acks) ||
		   in->confirm == DRBD_CONFIRM_DUE;
	LIST_HEAD(ready);

	if (!ack && drbd_barrier_ack_due(in)) {
		/* Save a packet if the ack of a write will follow soon. */
		ack = !(more || in->active) || !conn->conf.tcp_cork ||
		      conn->conf.wire_protocol == DRBD_PROTOCOL_A;
		if (!ack)
			timer_reduce(&in->ack_timer, jiffies + 1);
	}
	drbd_incoming_make_room(conn);
	list_splice_init(&in->ready, &ready);
	spin_unlock_irq(&conn->res->st.lock);

	drbd_incoming_wake(conn);
	if (rv < 0)
		drbd_conn_lost(conn, DRBD_C_PROTOCOL_ERROR);
	if (ack)
		drbd_acks_send(conn);
	if (rv > 0)
		drbd_epoch_flush(conn);
	drbd_peer_writes_submit(&ready);
	drbd_flush_plug();
}

void drbd_incoming_work(struct work_struct *work)
{
	struct drbd_connection *conn =
		container_of(work, struct drbd_connection, in.work);
	struct blk_plug plug;

	blk_start_plug(&plug);
	spin_lock_irq(&conn->res->st.lock);
	drbd_incoming_run_and_unlock(conn, false);
	blk_finish_plug(&plug);
}

/* Queue and start the receiver's batch of writes. Called before it waits. */
void drbd_incoming_commit(struct drbd_connection *conn)
{
	if (list_empty(&conn->in.batch)) {
		drbd_flush_plug();
		return;
	}
	spin_lock_irq(&conn->res->st.lock);
	drbd_peer_writes_queue(conn);
	drbd_incoming_run_and_unlock(conn, false);
}

static void drbd_epoch_end(struct drbd_connection *conn, u32 nr, bool more)
{
	struct drbd_incoming *in = &conn->in;

	in->epoch_open = false;
	spin_lock_irq(&conn->res->st.lock);
	drbd_peer_writes_queue(conn);
	drbd_incoming_epoch(in, in->last++)->nr = nr;
	drbd_incoming_run_and_unlock(conn, more);
}

/* Handle P_BARRIER, which ends the epoch @nr. */
int drbd_got_barrier(struct drbd_connection *conn, u32 nr)
{
	struct drbd_incoming *in = &conn->in;

	/* An empty epoch needs no ordering, and no ack is expected. */
	if (!in->epoch_open)
		return 0;
	drbd_epoch_end(conn, nr, conn->read_ahead.len);
	return drbd_incoming_wait(conn, in->last - READ_ONCE(in->first) <
					DRBD_INCOMING_EPOCHS);
}

/* May be called without the state lock, by the receiver. */
static bool drbd_ended_epochs_stable(struct drbd_incoming *in)
{
	u32 serial;

	/* Pairs with drbd_epochs_advance(): their writes have all started. */
	if (smp_load_acquire(&in->writing) != in->last)
		return false;
	for (serial = READ_ONCE(in->first); serial != in->last; serial++) {
		if (READ_ONCE(drbd_incoming_epoch(in, serial)->active))
			return false;
	}
	return true;
}

/* Wait until all ended epochs are stable, and all writes have been started. */
int drbd_incoming_settle(struct drbd_connection *conn)
{
	struct drbd_incoming *in = &conn->in;

	if (!list_empty(&in->batch))
		drbd_incoming_commit(conn);
	return drbd_incoming_wait(conn, drbd_ended_epochs_stable(in) &&
					!READ_ONCE(in->confirm) &&
					list_empty(&in->held));
}

/* Keep the packet @number from overtaking the writes before it. */
int drbd_incoming_order_packet(struct drbd_connection *conn, u32 number)
{
	switch (number) {
	case DRBD_P_DATA:
	case DRBD_P_TRIM:
	case DRBD_P_ZEROES:
	case DRBD_P_BARRIER:
	case DRBD_P_UNPLUG_REMOTE:
		return 0;
	case DRBD_P_DATA_REQUEST:
		if (conn->in.async)
			break;
		/* With protocol C, no read can depend on an unacked write. */
		if (!list_empty(&conn->in.batch))
			drbd_incoming_commit(conn);
		return 0;
	}
	return drbd_incoming_settle(conn);
}

/*
 * Confirm the writes received so far with P_CONFIRM_STABLE, so that the peer
 * sends their P_PEER_ACK although the epoch is still open. Another write of the
 * same epoch must follow, or the barrier ack would have nothing to confirm.
 */
int drbd_incoming_confirm(struct drbd_connection *conn)
{
	struct drbd_incoming *in = &conn->in;
	int rv = drbd_incoming_settle(conn);

	if (rv)
		return rv;
	spin_lock_irq(&conn->res->st.lock);
	if (drbd_incoming_epoch(in, in->last)->size && !drbd_conn_is_84(conn))
		in->confirm = DRBD_CONFIRM_WANTED;
	drbd_incoming_run_and_unlock(conn, false);
	return 0;
}

static void drbd_acks_encode(struct drbd_connection *conn, u32 number,
			     int volume, const union drbd_wire_body *body)
{
	struct drbd_incoming *in = &conn->in;
	int len;

	lockdep_assert_held(&conn->out.acking);

	len = drbd_encode_packet(conn, &conn->link, number, volume, body, 0,
				 in->acks + in->acks_len);
	if (!WARN_ON_ONCE(len < 0))
		in->acks_len += len;
}

/* Add the ack @number for @req to those that drbd_acks_send() collects. */
void drbd_acks_add(struct drbd_peer_req *req, u32 number)
{
	union drbd_wire_body body;

	body.block = (struct drbd_wire_block) {
		.sector = req->sector, .block_id = req->iv.id,
		.blksize = req->bytes, .seq_num = drbd_next_seq(req->pd),
	};
	trace_drbd_peer_request_ack(req->pd, req->iv.id, req->sector,
				    req->bytes, number);
	drbd_acks_encode(req->pd->conn, number, req->pd->dev->volume, &body);
}

/* Add P_BARRIER_ACK or P_CONFIRM_STABLE. Returns false if neither is due. */
static bool drbd_acks_add_stable(struct drbd_connection *conn, bool connected)
{
	struct drbd_incoming *in = &conn->in;
	struct drbd_incoming_epoch *epoch = drbd_incoming_epoch(in, in->first);
	union drbd_wire_body body = {};
	u32 number;

	if (connected && in->hold_until &&
	    time_before64(get_jiffies_64(), in->hold_until)) {
		timer_reduce(&in->ack_timer, in->hold_until);
		return false;
	}
	if (drbd_barrier_ack_due(in)) {
		number = DRBD_P_BARRIER_ACK;
		body.barrier.barrier = epoch->nr;
		body.barrier.set_size = epoch->size;
		WRITE_ONCE(in->first, in->first + 1);
	} else if (in->confirm == DRBD_CONFIRM_DUE) {
		number = DRBD_P_CONFIRM_STABLE;
		body.confirm.oldest_block_id = in->oldest;
		body.confirm.youngest_block_id = in->youngest;
		body.confirm.set_size = epoch->size;
		WRITE_ONCE(in->confirm, DRBD_CONFIRM_NONE);
		drbd_incoming_kick(conn);
	} else {
		return false;
	}
	epoch->size = 0;
	if (connected)
		drbd_acks_encode(conn, number, DRBD_NO_VOLUME, &body);
	return true;
}

/* Fill the buffer, consuming @done. Returns true if there may be more. */
static bool drbd_acks_collect(struct drbd_connection *conn,
			      struct llist_node **done)
{
	struct drbd_incoming *in = &conn->in;
	struct drbd_peer_req *req;
	bool connected;

	guard(spinlock_irq)(&conn->res->st.lock);
	connected = drbd_incoming_connected(conn);
	while (in->acks_len + DRBD_WIRE_MAX_HEADER + DRBD_WIRE_MAX_FIXED <=
	       sizeof(in->acks)) {
		if (!list_empty(&in->recv_acks)) {
			req = list_first_entry(&in->recv_acks,
					       struct drbd_peer_req, recv_ack);
			list_del_init(&req->recv_ack);
			if (connected)
				drbd_acks_add(req, DRBD_P_RECV_ACK);
		} else if (*done) {
			req = llist_entry(*done, struct drbd_peer_req, done);
			*done = (*done)->next;
			drbd_peer_req_finish(req, connected);
			if (in->active == in->cold &&
			    (in->writing != in->last || in->confirm ||
			     in->al_full || drbd_epoch_flush_early(conn)))
				drbd_incoming_kick(conn);
		} else if (!drbd_acks_add_stable(conn, connected)) {
			drbd_incoming_make_room(conn);
			return false;
		}
	}
	return true;
}

/*
 * Finish the writes that the disk has completed, and send all acks that are
 * due. This waits for the control stream only.
 */
void drbd_acks_send(struct drbd_connection *conn)
{
	struct drbd_incoming *in = &conn->in;
	struct drbd_transport *tr = conn->transport;
	struct llist_node *done;
	bool more;
	int rv;

	guard(mutex)(&conn->out.acking);
	done = llist_reverse_order(llist_del_all(&in->done));
	/* Ack a resync write before any peer write that had to wait for it. */
	drbd_acks_run_jobs(conn);
	do {
		more = drbd_acks_collect(conn, &done);
		drbd_incoming_wake(conn);
		if (!in->acks_len)
			break;
		drbd_transport_send_begin(tr, DRBD_CONTROL_STREAM);
		rv = drbd_transport_send_buf(tr, DRBD_CONTROL_STREAM, in->acks,
					     in->acks_len, 0);
		drbd_transport_send_end(tr, DRBD_CONTROL_STREAM);
		in->acks_len = 0;
		drbd_send_result(conn, rv);
	} while (more);
}

/*
 * Refuse a request. The mutex keeps the packet from overtaking acks with lower
 * sequence numbers, which a second Primary would then take as processed.
 */
int drbd_send_neg_ack(struct drbd_peer_device *pd, u32 number, u64 sector,
		      u64 id, u32 bytes)
{
	union drbd_wire_body body = {
		.block = { .sector = sector, .block_id = id, .blksize = bytes },
	};

	guard(mutex)(&pd->conn->out.acking);
	body.block.seq_num = drbd_next_seq(pd);
	return drbd_send_packet(pd->conn, number, pd->dev->volume, &body, NULL,
				0);
}

/* Does the peer need P_OUT_OF_SYNC for what changes on our disk? */
bool drbd_peer_is_sync_target(struct drbd_peer_device *pd)
{
	lockdep_assert_held(&pd->dev->res->st.lock);

	/*
	 * The target of a grown area starts first, and gets no bitmap. The
	 * Primary may stop replicating to it before we have its P_STATE.
	 */
	if (pd->resync.start_direct && !pd->resync.start_target)
		return true;
	return drbd_resync_peer_is_target(drbd_pd_repl(pd), pd->last_conn);
}

/* The resyncs of a device, as far as they affect a peer ack */
struct drbd_resync_peers {
	u64 targets;		/* mask of the nodes that resync from us */
	/* slot of the running resync's source, or else of the paused ones */
	u32 source_slots;
	/*
	 * Slots whose bits may stand for a newer write, so that the peer ack of
	 * an older one must not clear them. These are the slots of our sync
	 * sources or, if there can be two Primaries, all slots: the peer acks
	 * of one are not ordered with the writes of the other. Even a sync
	 * target depends on our bit until our bitmap or P_OUT_OF_SYNC has
	 * reached it.
	 */
	u32 kept_slots;
};

static struct drbd_resync_peers drbd_resync_peers_of(struct drbd_device *dev)
{
	bool two_primaries = drbd_multi_primary(dev->res);
	const struct drbd_state_vector *s = &dev->res->st.s;
	int d = drbd_states_dev(&dev->res->st, dev->volume);
	struct drbd_resync_peers peers = {};
	bool running = false;
	unsigned int c;

	if (two_primaries)
		peers.kept_slots = DRBD_BM_ALL_SLOTS;
	for (c = 0; d >= 0 && c < s->nconn; c++) {
		enum drbd_repl repl = drbd_state_pd(s, d, c)->old.repl;
		int node = s->conn[c].node_id;
		struct drbd_peer_device *pd = drbd_device_peer(dev, node);
		int index = dev->uuids.slots[node].bitmap_index;
		u32 slot = drbd_bm_slot_mask(index);

		if (pd && drbd_peer_is_sync_target(pd))
			peers.targets |= drbd_node_mask(node);
		if (drbd_repl_is_target(repl) || repl == DRBD_R_WF_BITMAP_T ||
		    repl == DRBD_R_STARTING_SYNC_T)
			peers.kept_slots |= slot;
		if (!running && repl == DRBD_R_SYNC_TARGET) {
			peers.source_slots = slot;
			running = true;
		} else if (!running && repl == DRBD_R_PAUSED_SYNC_T) {
			peers.source_slots |= slot;
		}
	}
	return peers;
}

/* A queued P_OUT_OF_SYNC */
struct drbd_out_of_sync_job {
	struct drbd_send_work job;
	struct drbd_peer_device *pd;
	u64 sector;
	u32 bytes;
};

#define POOL_OUT_OF_SYNC	64

/* Limit on the queued P_OUT_OF_SYNC of a peer device, for each of max-buffers */
#define OUT_OF_SYNC_PER_BUFFER	256

static mempool_t oos_pool;

int drbd_out_of_sync_pool_init(void)
{
	return mempool_init_kmalloc_pool(&oos_pool, POOL_OUT_OF_SYNC,
					 sizeof(struct drbd_out_of_sync_job));
}

void drbd_out_of_sync_pool_exit(void)
{
	mempool_exit(&oos_pool);
}

static void drbd_out_of_sync_job_run(struct drbd_connection *conn,
				     struct drbd_send_work *job, bool cancel)
{
	struct drbd_out_of_sync_job *oos =
		container_of(job, struct drbd_out_of_sync_job, job);
	const union drbd_wire_body body = {
		.block = { .sector = oos->sector, .blksize = oos->bytes },
	};
	struct drbd_resync *r = &oos->pd->resync;
	bool uuids_due = false;
	u64 flags = 0;

	if (!cancel)
		drbd_send_packet(conn, DRBD_P_OUT_OF_SYNC,
				 oos->pd->dev->volume, &body, NULL, 0);
	spin_lock_irq(&conn->res->st.lock);
	if (!--r->oos_queued) {
		swap(uuids_due, r->uuids_due);
		swap(flags, r->uuids_due_flags);
	}
	spin_unlock_irq(&conn->res->st.lock);
	if (uuids_due && !cancel)
		drbd_send_uuids(oos->pd, flags);
	drbd_peer_device_put(oos->pd);
	mempool_free(oos, &oos_pool);
}

/*
 * Queue P_OUT_OF_SYNC for @pd, under the state lock. Consumes @oos.
 *
 * The writes come from another node, which a slow @pd does not hold up, so the
 * queue needs a limit. Skipping a packet would let the resync end without that
 * block. Force a reconnect instead, whose bitmap exchange replaces them all.
 */
static void drbd_out_of_sync_queue(struct drbd_out_of_sync_job *oos,
				   struct drbd_peer_device *pd, u64 sector,
				   u32 bytes)
{
	*oos = (struct drbd_out_of_sync_job) {
		.job.run = drbd_out_of_sync_job_run, .pd = pd,
		.sector = sector, .bytes = bytes,
	};
	if (!drbd_sender_queue(pd->conn, &oos->job)) {
		mempool_free(oos, &oos_pool);
		return;
	}
	kref_get(&pd->refs);
	if (++pd->resync.oos_queued >
	    OUT_OF_SYNC_PER_BUFFER * pd->conn->conf.max_buffers &&
	    !drbd_transport_aborted(pd->conn->transport)) {
		drbd_warn(pd, "too many P_OUT_OF_SYNC are unsent; reconnecting\n");
		drbd_transport_abort(pd->conn->transport);
	}
}

/*
 * Once a sync target learns from our UUIDs that we are stable, it expects no
 * more P_OUT_OF_SYNC. If some are still queued for it, have the UUIDs sent
 * after the last one and return true.
 */
bool drbd_defer_uuids(struct drbd_peer_device *pd, bool got_stable)
{
	struct drbd_states *st = &pd->dev->res->st;
	struct drbd_resync *r = &pd->resync;
	int d;

	guard(spinlock_irq)(&st->lock);
	d = drbd_states_dev(st, pd->dev->volume);
	if (!r->oos_queued || !drbd_peer_is_sync_target(pd) ||
	    !drbd_state_device_stable(&st->s, d, DRBD_OLD))
		return false;
	r->uuids_due = true;
	if (got_stable)
		r->uuids_due_flags |= DRBD_UUID_FLAG_GOT_STABLE;
	return true;
}

/* Queue P_OUT_OF_SYNC. If that fails, force a reconnect instead. */
void drbd_out_of_sync_tell(struct drbd_device *dev, int node, u64 sector,
			   u32 bytes)
{
	struct drbd_peer_device *pd = drbd_device_peer(dev, node);
	struct drbd_out_of_sync_job *oos;

	if (!pd)
		return;
	oos = mempool_alloc(&oos_pool, GFP_ATOMIC);
	if (!oos) {
		drbd_warn_ratelimited(pd, "no memory for P_OUT_OF_SYNC; reconnecting\n");
		drbd_transport_abort(pd->conn->transport);
		return;
	}
	drbd_out_of_sync_queue(oos, pd, sector, bytes);
}

/* Is the attached disk still the one that this write belongs to? */
static bool drbd_peer_req_same_disk(const struct drbd_peer_req *req)
{
	const struct drbd_actlog *log = &req->pd->dev->actlog;

	/* A write that has not completed may have no extents yet. */
	return log->memory && (req->stage < DRBD_PEER_REQ_WAIT_PEER_ACK ||
			       req->ex.incarnation == log->incarnation);
}

/* Compare UUIDs again with the peers that a late peer ack leaves out. */
static void drbd_compare_left_out(struct drbd_device *dev, u64 nodes)
{
	int d = drbd_states_dev(&dev->res->st, dev->volume);
	unsigned long left_out;
	int node;

	if (d < 0)
		return;
	left_out = drbd_state_compared_peers(&dev->res->st.s, d) & ~nodes;
	for_each_set_bit(node, &left_out, DRBD_NODES) {
		struct drbd_peer_device *pd = drbd_device_peer(dev, node);

		if (pd)
			drbd_io_ops->compare_uuids(pd);
	}
}

/*
 * A peer counts as in sync if its bitmap UUID is zero or, for one that only the
 * Primary is connected to, the current UUID. If it is not in @nodes, it lacks a
 * write although no new current UUID says so yet; remember that.
 */
static void drbd_note_left_out(struct drbd_device *dev, u64 nodes)
{
	const struct drbd_state_vector *s = &dev->res->st.s;
	int d = drbd_states_dev(&dev->res->st, dev->volume);
	unsigned int c;

	for (c = 0; d >= 0 && c < s->nconn; c++) {
		const struct drbd_uuid_slot *slot =
			&dev->uuids.slots[s->conn[c].node_id];
		bool in_sync = !slot->uuid ||
			drbd_uuid_equal(slot->uuid, dev->uuids.current_uuid);

		if (!(nodes & drbd_node_mask(s->conn[c].node_id)) &&
		    in_sync && slot->bitmap_index >= 0 &&
		    drbd_state_pd(s, d, c)->old.disk > DRBD_D_INCONSISTENT)
			dev->left_out |= drbd_node_mask(s->conn[c].node_id);
	}
}

/* The last result of drbd_peer_ack_plan(); valid under the state lock */
struct drbd_plan_cache {
	const struct drbd_device *dev;
	struct drbd_received_write write;
	struct drbd_peer_ack_plan plan;
};

/*
 * Update the bitmap for a write that @nodes have. Without @acked, it is unknown
 * which nodes have it, and @nodes is 0.
 */
static void drbd_peer_req_update_bitmap(struct drbd_peer_req *req, bool acked,
					u64 nodes,
					struct drbd_plan_cache *cache)
{
	struct drbd_connection *conn = req->pd->conn;
	struct drbd_device *dev = req->pd->dev;
	const struct drbd_received_write write = {
		.sender = conn->node_id,
		.has_disk = drbd_peer_req_same_disk(req),
		.failed = req->failed,
		.replaced = req->flags & DRBD_PEER_REQ_REPLACED,
	};
	struct drbd_peer_ack_plan *plan = &cache->plan;
	s8 slot_node[DRBD_NODES];
	u32 set = 0;
	int node;

	if (cache->dev != dev || cache->write.has_disk != write.has_disk ||
	    cache->write.failed != write.failed ||
	    cache->write.replaced != write.replaced) {
		struct drbd_resync_peers peers = drbd_resync_peers_of(dev);

		cache->dev = dev;
		cache->write = write;
		/* Without a peer ack, only the sender's slot gets no bit. */
		drbd_bm_mark_partial_nodes(dev, nodes ?:
					   drbd_node_mask(write.sender));
		if (acked) {
			drbd_note_left_out(dev, nodes);
			drbd_compare_left_out(dev, nodes);
		}
		drbd_bm_slot_to_node_map(dev, slot_node);
		drbd_peer_ack_plan(&write, nodes & ~dev->forgotten,
				   peers.targets, slot_node,
				   dev->bm.layout.slots, plan);
		plan->clear &= ~peers.kept_slots;
		/* With no bits to clear, the writes need not take bm_lock. */
		scoped_guard(spinlock, &dev->bm_lock)
			plan->clear &= drbd_bm_slots_with_bits(&dev->bm);
		/*
		 * Our source lacks the write, so it may overwrite it on its
		 * other targets, and one of those may become our next source.
		 */
		if (plan->set & peers.source_slots) {
			plan->set = DRBD_BM_ALL_SLOTS;
			plan->clear = 0;
		}
	}
	if (plan->set | plan->clear)
		set = drbd_oos_update_by(dev, conn->node_id, plan->set,
					 plan->clear, req->sector,
					 req->bytes).set;
	drbd_device_bits_set(dev, set);
	/* The sender may have got its slot, or a new disk, after this write. */
	if (!nodes && (req->flags & DRBD_PEER_REQ_MARK_OUT_OF_SYNC ||
		       dev->forgotten & drbd_node_mask(conn->node_id)))
		drbd_oos_update_peer(dev, conn->node_id, req->sector,
				     req->bytes, true);
	for (node = 0; plan->tell && node < DRBD_NODES; node++) {
		if (plan->tell & drbd_node_mask(node))
			drbd_out_of_sync_tell(dev, node, req->sector,
					      req->bytes);
	}
}

/*
 * @nodes get the writes of @conn again, and any that they have skipped have set
 * bits by now. Without bits, a reconciliation can rely on their dagtags.
 */
static void drbd_clear_skipped(struct drbd_connection *conn, u64 nodes)
{
	u64 *skipped = &conn->res->skipped[conn->node_id];
	unsigned long due = *skipped & nodes;
	int node;

	for_each_set_bit(node, &due, DRBD_NODES) {
		if (!drbd_any_oos_from_writes(conn->res, node))
			*skipped &= ~drbd_node_mask(node);
	}
}

/*
 * Handle P_PEER_ACK: the nodes in its mask have all writes up to its dagtag.
 * Fails with -EPROTO if we have started one of them and not acknowledged it.
 * Held writes have no dagtag yet, and are left alone. Any context.
 */
int drbd_got_peer_ack(struct drbd_connection *conn, u32 number, int volume,
		      const union drbd_wire_body *body)
{
	u64 dagtag = body->dagtag.dagtag, nodes = body->dagtag.mask;
	struct drbd_states *st = &conn->res->st;
	struct drbd_peer_req *req, *next;
	struct drbd_plan_cache cache = {};
	unsigned long irq;
	u64 bad = 0;
	int rv = 0;

	spin_lock_irqsave(&st->lock, irq);
	list_for_each_entry_safe(req, next, &conn->in.order, order) {
		/* The write with @dagtag may have been rejected and freed. */
		if (req->stage == DRBD_PEER_REQ_HELD ||
		    !drbd_dagtag_newer_or_equal(dagtag, req->dagtag))
			break;
		if (req->stage != DRBD_PEER_REQ_WAIT_PEER_ACK) {
			bad = req->dagtag;
			rv = -EPROTO;
			break;
		}
		drbd_new_uuid_used(req->pd->dev, req->uuid, nodes);
		drbd_peer_req_update_bitmap(req, true, nodes, &cache);
		/* A failed discard advances the dagtag of an UpToDate disk. */
		conn->res->skipped[conn->node_id] |=
			req->failed ? U64_MAX : ~nodes;
		drbd_peer_req_free(req);
	}
	if (!drbd_dagtag_newer_or_equal(conn->reconcile.skipped_at, dagtag))
		drbd_clear_skipped(conn, nodes);
	spin_unlock_irqrestore(&st->lock, irq);
	drbd_incoming_wake(conn);
	if (rv)
		drbd_err(conn, "P_PEER_ACK for dagtag %llu, write with dagtag %llu is not done\n",
			 dagtag, bad);
	return rv;
}

/* The connection is lost: release the writes that wait for a peer ack. */
static void drbd_peer_writes_release(struct drbd_connection *conn)
{
	struct drbd_peer_req *req, *next;
	struct drbd_plan_cache cache = {};

	lockdep_assert_held(&conn->res->st.lock);

	list_for_each_entry_safe(req, next, &conn->in.order, order) {
		if (req->stage != DRBD_PEER_REQ_WAIT_PEER_ACK)
			continue;
		req->pd->dev->orphaned |= ~drbd_node_mask(conn->node_id);
		/* A failed discard counts in the dagtag of a good disk too. */
		if (req->failed)
			conn->res->skipped[conn->node_id] = U64_MAX;
		drbd_peer_req_update_bitmap(req, false, 0, &cache);
		drbd_peer_req_free(req);
	}
}

static bool drbd_peer_writes_drained(struct drbd_connection *conn)
{
	guard(spinlock_irq)(&conn->res->st.lock);
	drbd_peer_writes_release(conn);
	return !conn->in.writes;
}

/*
 * After a connection loss, wait until the remaining writes are stable. They may
 * need the extents of those before them, so release these as they finish.
 */
void drbd_incoming_drain(struct drbd_connection *conn)
{
	struct drbd_incoming *in = &conn->in;
	wait_queue_head_t *wait = &conn->res->st.wait;

	drbd_incoming_kick(conn);
	wait_event(*wait, drbd_peer_writes_drained(conn));
	/* No P_BARRIER will end the last epoch. */
	drbd_epoch_end(conn, 0, false);
	wait_event(*wait, READ_ONCE(in->first) == in->last);
}

/*
 * Free the writes of the diskless @dev that still wait for a peer ack. The peer
 * may send none if they were the last ones sent to us and have failed.
 */
void drbd_peer_writes_forget(struct drbd_device *dev)
{
	struct drbd_peer_req *req, *next;
	struct drbd_connection *conn;
	unsigned long node;

	lockdep_assert_held(&dev->res->st.lock);

	xa_for_each(&dev->res->connections, node, conn) {
		list_for_each_entry_safe(req, next, &conn->in.order, order) {
			if (req->pd->dev == dev &&
			    req->stage == DRBD_PEER_REQ_WAIT_PEER_ACK)
				drbd_peer_req_free(req);
		}
	}
}

/*
 * Set the bits of the writes from @node that have no peer ack yet: a new sync
 * target is about to get the bitmap, or @node has been demoted or lost.
 */
void drbd_peer_writes_set_oos(struct drbd_resource *res, int node, int volume)
{
	const struct drbd_state_pd *sp = drbd_states_pd(&res->st, node, volume);
	struct drbd_connection *conn = xa_load(&res->connections, node);
	struct drbd_peer_req *req;
	struct drbd_plan_cache cache = {};

	lockdep_assert_held(&res->st.lock);

	if (!conn)
		return;
	list_for_each_entry(req, &conn->in.order, order) {
		if (req->pd->dev->volume != volume ||
		    req->stage == DRBD_PEER_REQ_HELD)
			continue;
		/* @node may attach another disk than the one it wrote to. */
		if (sp->old.disk == DRBD_D_NEGOTIATING)
			req->flags |= DRBD_PEER_REQ_MARK_OUT_OF_SYNC;
		drbd_peer_req_update_bitmap(req, false, 0, &cache);
	}
}

/* Is @req a completed write in this range that still has no peer ack? */
static bool drbd_peer_req_done_in(const struct drbd_peer_req *req,
				  struct drbd_device *dev, u64 sector,
				  u32 bytes)
{
	return req->pd->dev == dev &&
	       req->stage == DRBD_PEER_REQ_WAIT_PEER_ACK &&
	       req->sector < sector + (bytes >> SECTOR_SHIFT) &&
	       sector < req->sector + (req->bytes >> SECTOR_SHIFT);
}

/* Mask of the nodes with completed writes in the range that lack a peer ack */
u64 drbd_peer_writes_in_range(struct drbd_device *dev, u64 sector, u32 bytes)
{
	struct drbd_connection *conn;
	struct drbd_peer_req *req;
	unsigned long node;
	u64 nodes = 0;

	lockdep_assert_held(&dev->res->st.lock);

	xa_for_each(&dev->res->connections, node, conn) {
		list_for_each_entry(req, &conn->in.order, order) {
			if (drbd_peer_req_done_in(req, dev, sector, bytes))
				nodes |= drbd_node_mask(node);
		}
	}
	return nodes;
}

/*
 * A resync write is about to overwrite the completed peer writes in this range,
 * so their peer ack must clear no bits. Uncompleted ones wait for that write.
 */
void drbd_peer_writes_mark_replaced(struct drbd_device *dev, u64 sector,
				    u32 bytes)
{
	struct drbd_connection *conn;
	struct drbd_peer_req *req;
	unsigned long node;

	lockdep_assert_held(&dev->res->st.lock);

	/* A write whose peer ack can clear bits still holds its extents. */
	if (!drbd_actlog_in_use(dev, sector, bytes))
		return;
	xa_for_each(&dev->res->connections, node, conn) {
		list_for_each_entry(req, &conn->in.order, order) {
			if (drbd_peer_req_done_in(req, dev, sector, bytes))
				req->flags |= DRBD_PEER_REQ_REPLACED;
		}
	}
}
