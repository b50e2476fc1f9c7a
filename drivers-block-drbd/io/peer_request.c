// SPDX-License-Identifier: GPL-2.0-only
/*
 * Writes on behalf of a peer
 *
 * The receiver collects writes in a batch, and queues them before it waits for
 * more data. A write is started once the earlier epochs allow it, see epoch.c,
 * and then waits for overlapping requests, the activity log and the disk.
 * Connection cleanup waits for all started writes, so completions never need to
 * check whether the connection is still the same.
 */

#include <linux/blkdev.h>
#include <linux/mempool.h>
#include <linux/sizes.h>
#include <linux/slab.h>

#include "../meta/meta.h"
#include "../meta/size_rules.h"
#include "../net/net.h"
#include "../state/log.h"
#include "../state/trace.h"
#include "io.h"

const struct drbd_io_ops *drbd_io_ops __ro_after_init;

static void drbd_dagtag_advanced(struct drbd_connection *conn)
{
	if (!list_empty(&conn->res->parked))
		drbd_io_ops->dagtag_advanced(conn->res, conn->node_id);
}

bool drbd_incoming_connected(struct drbd_connection *conn)
{
	struct drbd_states *st = &conn->res->st;
	int c = drbd_states_conn(st, conn->node_id);

	lockdep_assert_held(&st->lock);

	return c >= 0 && st->s.conn[c].old.cstate == DRBD_C_CONNECTED;
}

/*
 * Check that a packet's range is within the device; the decoder has bounded
 * @sector and @bytes. A peer that has already applied a resize may send I/O
 * beyond our current size, so wait for our side of that transaction.
 */
int drbd_check_packet_range(struct drbd_peer_device *pd,
			    const struct drbd_packet *p, u64 sector, u32 bytes)
{
	struct drbd_device *dev = pd->dev;
	struct drbd_resource *res = dev->res;
	u64 end = sector + (bytes >> SECTOR_SHIFT);
	unsigned int ms = 100 * READ_ONCE(res->opts.twopc_timeout);

	if (end <= get_capacity(dev->disk))
		return 0;
	drbd_incoming_commit(pd->conn);
	wait_event_timeout(res->cluster.wait, end <= get_capacity(dev->disk) ||
			   !drbd_twopc_in_progress(res), msecs_to_jiffies(ms));
	if (end <= get_capacity(dev->disk))
		return 0;
	drbd_err(pd, "%s: bad range %llu +%u, size is %llu\n", p->kind->name,
		 sector, bytes, get_capacity(dev->disk));
	return -EPROTO;
}

/*
 * Misaligned I/O would look like a disk error. Only the backing device counts:
 * a third node may have raised our logical block size while the peer's device
 * is open with a smaller one. The caller holds a disk reference.
 */
int drbd_check_packet_aligned(struct drbd_peer_device *pd,
			      const struct drbd_packet *p, u64 sector,
			      u32 bytes)
{
	struct block_device *bdev = drbd_data_bdev(pd->dev->backing);

	if (IS_ALIGNED(sector << SECTOR_SHIFT | bytes,
		       bdev_logical_block_size(bdev)))
		return 0;
	drbd_err(pd, "%s: %llus +%u is misaligned\n", p->kind->name, sector,
		 bytes);
	return -EPROTO;
}

/*
 * Pause while max-buffers are in use. Held writes are sure to proceed: they
 * wait for earlier writes and flushes, and those at worst for activity log
 * slots that P_PEER_ACK frees, which uses the control stream. For other writes
 * it is only a soft limit, as they may depend on packets that follow. The hard
 * one is in drbd_peer_req_alloc().
 */
static int drbd_incoming_throttle(struct drbd_connection *conn)
{
	u32 limit = READ_ONCE(conn->conf.max_buffers);
	struct drbd_incoming *in = &conn->in;
	int rv;

	if (READ_ONCE(in->pages) < limit)
		return 0;
	drbd_incoming_commit(conn);
	rv = drbd_incoming_wait(conn, READ_ONCE(in->pages) < limit ||
				list_empty(&in->held));
	wait_event_idle_timeout(conn->res->st.wait,
				READ_ONCE(in->pages) < limit, HZ / 10);
	return rv;
}

/* Next sequence number for a write or ack sent to the peer. */
u32 drbd_next_seq(struct drbd_peer_device *pd)
{
	return atomic_inc_return(&pd->in.seq);
}

/* The peer has created the volume anew, and counts from zero. */
void drbd_seq_reset(struct drbd_peer_device *pd)
{
	guard(spinlock_irq)(&pd->conn->res->st.lock);
	atomic_set(&pd->in.seq, 0);
	pd->in.seen = 0;
}

void drbd_seq_update(struct drbd_peer_device *pd, u32 seq)
{
	if (!drbd_seq_newer(seq, pd->in.seen))
		return;
	pd->in.seen = seq;
	if (pd->conn->conf.two_primaries)
		wake_up_all(&pd->conn->res->st.wait);
}

/*
 * Record the sequence number of an ack. Call after processing the ack, whose
 * effects must be visible to writes with higher numbers. Any context.
 */
void drbd_seq_seen(struct drbd_connection *conn, int volume, u32 seq)
{
	struct drbd_peer_device *pd;

	guard(rcu)();
	guard(spinlock_irqsave)(&conn->res->st.lock);
	pd = xa_load(&conn->peer_devices, volume);
	if (pd)
		drbd_seq_update(pd, seq);
}

/*
 * With two Primaries, hold back a write until all acks that the peer sent
 * before it have been processed. Returns -EPROTO on timeout.
 */
static int drbd_seq_wait(struct drbd_peer_device *pd, u32 seq)
{
	struct drbd_connection *conn = pd->conn;
	struct drbd_states *st = &conn->res->st;
	unsigned int ms = 100 * READ_ONCE(conn->conf.ping_timeo);

	if (!conn->conf.two_primaries ||
	    drbd_seq_due(seq, READ_ONCE(pd->in.seen)))
		return 0;
	/* The numbers of the writes in the batch are not yet recorded. */
	drbd_incoming_commit(conn);
	if (wait_event_timeout(st->wait,
			       drbd_seq_due(seq, READ_ONCE(pd->in.seen)) ||
			       drbd_conn_cstate(conn) < DRBD_C_CONNECTING,
			       msecs_to_jiffies(ms)))
		return 0;
	drbd_err(conn, "Timed out waiting for missing ack packets; disconnecting\n");
	return -EPROTO;
}

/* Each connection has its own reserve, as only its peer can release a write. */
#define POOL_WRITES	8

/* The receiver waits at this many writes; far above any max-epoch-size. */
#define MAX_WRITES	65536

/* It also waits once the writes hold this many pages beyond max-buffers. */
#define EXTRA_PAGES	(SZ_64M / PAGE_SIZE)

/* A batch ends at this size; a write counts as at least BATCH_MIN_BYTES. */
#define BATCH_BYTES	SZ_128K
#define BATCH_MIN_BYTES	SZ_4K

static struct kmem_cache *write_cache;
/*
 * Its work items may block on the backing devices and on the control stream.
 * Per CPU like drbd_ack_wq, so that one worker can run the items of both.
 */
static struct workqueue_struct *write_wq;

/* Schedule &drbd_incoming.work. Any context. */
void drbd_incoming_kick(struct drbd_connection *conn)
{
	queue_work(write_wq, &conn->in.work);
}

static bool drbd_peer_req_is_discard(const struct drbd_peer_req *req)
{
	return req->flags & (DRBD_PEER_REQ_TRIM | DRBD_PEER_REQ_ZERO_OUT);
}

static u32 drbd_peer_req_pages(const struct drbd_peer_req *req)
{
	if (drbd_peer_req_is_discard(req))
		return 0;
	return DIV_ROUND_UP(req->bytes, PAGE_SIZE);
}

/*
 * An 8.4 peer keeps a write in its own activity log until the barrier ack. It
 * needs ours only if it has no disk, or to cover the bits in other slots.
 */
static bool drbd_peer_req_needs_al(const struct drbd_peer_req *req)
{
	return req->flags & (DRBD_PEER_REQ_PEER_ACK |
			     DRBD_PEER_REQ_MARK_OUT_OF_SYNC) ||
	       req->pd->dev->bm.layout.slots > 1;
}

/* No P_PEER_ACK will follow: an 8.4 peer writes to no third node. */
static void drbd_peer_req_mark_other_slots(const struct drbd_peer_req *req)
{
	struct drbd_device *dev = req->pd->dev;
	int slot = dev->uuids.slots[req->pd->conn->node_id].bitmap_index;

	drbd_oos_update(dev, ~drbd_bm_slot_mask(slot), 0, req->sector,
			req->bytes);
}

/*
 * A write of protocol C that has to wait for the activity log is "cold". The
 * flush of its epoch does not wait for it, as that would hold up all later
 * writes. If the epoch has ended when it gets its extents, it uses REQ_FUA.
 */
static void drbd_peer_req_set_cold(struct drbd_peer_req *req, bool cold)
{
	req->pd->conn->in.cold += cold - req->cold;
	req->cold = cold;
}

/* The write has its extents, or needs none. */
static void drbd_peer_req_ready(struct drbd_peer_req *req)
{
	struct drbd_connection *conn = req->pd->conn;
	struct drbd_device *dev = req->pd->dev;

	lockdep_assert_held(&dev->res->st.lock);

	dev->actlog.wanted -= req->extents;
	if (req->flags & DRBD_PEER_REQ_IN_AL &&
	    !(req->flags & DRBD_PEER_REQ_PEER_ACK))
		drbd_peer_req_mark_other_slots(req);
	if (req->flags & DRBD_PEER_REQ_MARK_OUT_OF_SYNC)
		drbd_oos_update_peer(dev, conn->node_id, req->sector,
				     req->bytes, true);
	req->failed = drbd_req_disk(dev) < DRBD_D_INCONSISTENT;
	req->stage = DRBD_PEER_REQ_SUBMITTED;
	list_add_tail(&req->entry, &conn->in.ready);
}

static void drbd_peer_req_got_extents(struct drbd_al_ref *ex, bool ok)
{
	struct drbd_peer_req *req = container_of(ex, struct drbd_peer_req, ex);
	struct drbd_connection *conn = req->pd->conn;

	guard(spinlock_irq)(&conn->res->st.lock);
	req->flags |= DRBD_PEER_REQ_IN_AL;
	if (req->epoch == conn->in.last)
		drbd_peer_req_set_cold(req, false);
	if (req->cold)
		req->opf |= REQ_FUA;
	drbd_peer_req_ready(req);
	req->failed |= !ok;
	drbd_incoming_kick(conn);
}

static void drbd_peer_req_get_extents(struct drbd_peer_req *req)
{
	struct drbd_device *dev = req->pd->dev;

	if (!drbd_peer_req_needs_al(req)) {
		drbd_peer_req_ready(req);
	} else if (drbd_actlog_try_get(dev, &req->ex, req->sector,
				       req->bytes)) {
		req->flags |= DRBD_PEER_REQ_IN_AL;
		drbd_peer_req_ready(req);
	} else {
		req->stage = DRBD_PEER_REQ_WAIT_AL;
		req->ex.got = drbd_peer_req_got_extents;
		if (req->bio && !req->pd->conn->in.async &&
		    dev->res->write_order == DRBD_ORDER_FLUSH)
			drbd_peer_req_set_cold(req, true);
		drbd_actlog_get_async(dev, &req->ex, true);
	}
}

/* The device may go away once the state lock is dropped. */
void drbd_peer_req_free(struct drbd_peer_req *req)
{
	struct drbd_incoming *in = &req->pd->conn->in;
	struct drbd_device *dev = req->pd->dev;

	if (req->flags & DRBD_PEER_REQ_IN_AL)
		drbd_actlog_put(dev, &req->ex);
	list_del(&req->order);
	list_del(&req->recv_ack);
	in->writes--;
	if (refcount_dec_and_test(&req->refs))
		mempool_free(req, &in->pool);
	drbd_device_request_done(dev);
}

/* Release a write's resources, except those that it keeps until P_PEER_ACK. */
static void drbd_peer_req_retire(struct drbd_peer_req *req)
{
	struct drbd_incoming *in = &req->pd->conn->in;

	if (req->stage != DRBD_PEER_REQ_HELD) {
		drbd_incoming_epoch(in, req->epoch)->active--;
		in->active--;
	}
	drbd_peer_req_set_cold(req, false);
	if (req->flags & DRBD_PEER_REQ_WRITE_ACK)
		req->pd->in.unacked--;
	if (req->failed && req->flags & DRBD_PEER_REQ_RECV_ACK)
		in->unwritten = true;
	in->pages -= drbd_peer_req_pages(req);
	drbd_interval_remove(req->pd->dev, &req->iv);
	drbd_put_ldev(req->pd->dev);
}

/* Drop a write that was not submitted, after the connection is lost. */
static void drbd_peer_req_drop(struct drbd_peer_req *req)
{
	if (req->bio)
		drbd_payload_free(req->bio);
	req->failed = true;
	drbd_peer_req_retire(req);
	drbd_peer_req_free(req);
}

/* Update the bitmap for a completed write; returns the ack to send, or 0. */
static u32 drbd_peer_req_result(struct drbd_peer_req *req, enum drbd_repl repl)
{
	struct drbd_connection *conn = req->pd->conn;
	struct drbd_device *dev = req->pd->dev;

	/* P_NEG_ACK is sent in any protocol: silence means success. */
	if (req->failed) {
		if (!(req->flags & DRBD_PEER_REQ_NO_DISK))
			drbd_oos_update_peer(dev, conn->node_id, req->sector,
					     req->bytes, true);
		return DRBD_P_NEG_ACK;
	}
	dev->sectors[WRITE] += req->bytes >> SECTOR_SHIFT;
	if (!(req->flags & DRBD_PEER_REQ_WRITE_ACK))
		return 0;
	if (!(req->flags & DRBD_PEER_REQ_MAY_SET_IN_SYNC) ||
	    !drbd_repl_in_resync(repl))
		return DRBD_P_WRITE_ACK;
	drbd_oos_update_peer(dev, conn->node_id, req->sector, req->bytes,
			     false);
	if (conn->link.version <
	    drbd_wire_packet(DRBD_P_WRITE_ACK_IN_SYNC)->since)
		return DRBD_P_RS_WRITE_ACK;
	return DRBD_P_WRITE_ACK_IN_SYNC;
}

/* Acknowledge a completed write, from drbd_acks_send(). May free it. */
void drbd_peer_req_finish(struct drbd_peer_req *req, bool connected)
{
	enum drbd_repl repl = connected ? drbd_pd_repl(req->pd) : DRBD_R_OFF;
	u32 number = drbd_peer_req_result(req, repl);

	lockdep_assert_held(&req->pd->dev->res->st.lock);

	/* Ack first: a local write that this unblocks needs a later seq_num. */
	if (number && (repl >= DRBD_R_ESTABLISHED ||
		       (connected && req->flags & DRBD_PEER_REQ_NO_DISK)))
		drbd_acks_add(req, number);
	drbd_peer_req_retire(req);
	req->stage = DRBD_PEER_REQ_WAIT_PEER_ACK;
	if (!(req->flags & DRBD_PEER_REQ_PEER_ACK))
		drbd_peer_req_free(req);
}

static void drbd_peer_req_complete(struct drbd_peer_req *req, bool failed)
{
	struct drbd_connection *conn = req->pd->conn;

	trace_drbd_peer_request_complete(req->pd, req->iv.id, req->sector,
					 req->bytes, failed ? -EIO : 0);
	if (req->bio)
		drbd_payload_free(req->bio);
	req->bio = NULL;
	req->failed = failed;
	/* See drbd_incoming_destroy(). */
	guard(rcu)();
	if (llist_add(&req->done, &conn->in.done))
		drbd_acks_kick(conn);
}

/* Handle the failure of a peer's write, with @opf. Any context. */
static void drbd_peer_req_write_error(struct drbd_peer_req *req, blk_opf_t opf)
{
	scoped_guard(spinlock_irqsave, &req->pd->conn->res->st.lock)
		drbd_io_ops->overwritten(req->pd, req->sector, req->bytes);
	drbd_mark_unwritten(req->pd->dev, req->sector, req->bytes);
	drbd_handle_request_error(req->pd->dev, opf);
}

static void drbd_peer_req_endio(struct bio *bio)
{
	struct drbd_peer_req *req = bio->bi_private;
	blk_status_t status = bio->bi_status;

	/* Change the disk state before the P_NEG_ACK is queued. */
	if (status) {
		drbd_err_ratelimited(req->pd, "peer write failed: %llus +%u: %d\n",
				     req->sector, req->bytes,
				     blk_status_to_errno(status));
		drbd_peer_req_write_error(req, req->opf);
	}
	drbd_peer_req_complete(req, status);
}

static void drbd_peer_req_queue_discard(struct drbd_peer_req *req)
{
	struct drbd_incoming *in = &req->pd->conn->in;

	guard(spinlock_irq)(&req->pd->conn->res->st.lock);
	if (in->discarding < DRBD_MAX_DISCARDS) {
		in->discarding++;
		queue_work(write_wq, &req->work);
	} else {
		list_add_tail(&req->entry, &in->discards);
	}
}

/* Complete a discard, and start the next queued one. */
static void drbd_peer_req_discard_done(struct drbd_peer_req *req, bool failed)
{
	struct drbd_connection *conn = req->pd->conn;
	struct drbd_peer_req *next;

	spin_lock_irq(&conn->res->st.lock);
	next = list_first_entry_or_null(&conn->in.discards,
					struct drbd_peer_req, entry);
	if (next) {
		list_del(&next->entry);
		queue_work(write_wq, &next->work);
	} else {
		conn->in.discarding--;
	}
	spin_unlock_irq(&conn->res->st.lock);
	drbd_peer_req_complete(req, failed);
}

static void drbd_peer_req_discard_timeout(void *req)
{
	drbd_peer_req_discard_done(req, true);
}

/* A failed discard is no disk error, but failed zeroing is. */
static void drbd_peer_req_discard_work(struct work_struct *work)
{
	struct drbd_peer_req *req =
		container_of(work, struct drbd_peer_req, work);
	struct drbd_device *dev = req->pd->dev;
	struct block_device *bdev = drbd_data_bdev(dev->backing);
	bool zeroes = req->flags & DRBD_PEER_REQ_ZERO_OUT;
	unsigned int flags = zeroes ? DRBD_DISCARD_ZERO_OUT : 0;
	bool aligned = READ_ONCE(dev->disk_conf.discard_zeroes_if_aligned);
	struct drbd_backing *backing = dev->backing;
	struct drbd_tracked_io io;
	u64 sector = req->sector;
	u32 bytes = req->bytes;
	bool pending = false;
	int err = 0;

	if (req->flags & DRBD_PEER_REQ_TRIM)
		flags |= DRBD_DISCARD_TRIM;
	flags = drbd_discard_peer_flags(flags, bdev_max_discard_sectors(bdev),
					aligned);
	/*
	 * If the disk hangs, @req completes early. Keep its memory, or the next
	 * work item at that address would wait for this one to return.
	 */
	refcount_inc(&req->refs);
	if (drbd_tracked_io_begin(backing, &io, drbd_peer_req_discard_timeout,
				  req)) {
		err = drbd_issue_discard(bdev, sector, bytes, flags, false);
		pending = drbd_tracked_io_end(backing, &io);
	}
	if (refcount_dec_and_test(&req->refs)) {
		kmem_cache_free(write_cache, req);
		return;
	}
	if (!pending)
		return;
	if (err && zeroes) {
		drbd_log_local_error(dev, true, sector, bytes, err);
		drbd_peer_req_write_error(req, REQ_OP_WRITE_ZEROES);
	} else if (err) {
		drbd_warn_ratelimited(req->pd, "peer discard failed: %llus +%u: %d\n",
				      sector, bytes, err);
	}
	drbd_peer_req_discard_done(req, err);
}

static void drbd_peer_req_submit(struct drbd_peer_req *req)
{
	struct drbd_device *dev = req->pd->dev;
	struct bio *bio = req->bio;

	if (req->failed || req->superseded) {
		drbd_peer_req_complete(req, req->failed);
		return;
	}
	trace_drbd_peer_request_submit(req->pd, req->opf, req->iv.id,
				       req->sector, req->bytes);
	/* Discards sleep until they complete. */
	if (drbd_peer_req_is_discard(req)) {
		INIT_WORK(&req->work, drbd_peer_req_discard_work);
		drbd_peer_req_queue_discard(req);
		return;
	}
	bio_set_dev(bio, drbd_data_bdev(dev->backing));
	bio->bi_iter.bi_sector = req->sector;
	bio->bi_opf = req->opf;
	bio->bi_private = req;
	bio->bi_end_io = drbd_peer_req_endio;
	drbd_payload_submit(dev, DRBD_FAULT_WRITE, bio, false);
}

void drbd_peer_writes_submit(struct list_head *ready)
{
	struct drbd_peer_req *req, *next;

	list_for_each_entry_safe(req, next, ready, entry)
		drbd_peer_req_submit(req);
}

static void drbd_peer_req_unblocked(struct drbd_interval *iv)
{
	struct drbd_peer_req *req = container_of(iv, struct drbd_peer_req, iv);

	drbd_peer_req_get_extents(req);
	drbd_incoming_kick(req->pd->conn);
}

static int drbd_peer_write_allowed(struct drbd_connection *conn)
{
	enum drbd_cstate cstate;

	/* A later connection loss is noticed when the write is started. */
	if (conn->in.connected)
		return 0;
	cstate = drbd_conn_cstate(conn);
	conn->in.connected = cstate == DRBD_C_CONNECTED;
	if (cstate != DRBD_C_CONNECTING)
		return conn->in.connected ? 0 : -ECONNRESET;
	drbd_err(conn, "write received before the handshake completed\n");
	return -EPROTO;
}

/* Count a write in the current epoch and in the dagtag, which is returned. */
static u64 drbd_peer_write_count(struct drbd_connection *conn, u64 id,
				 u32 bytes)
{
	struct drbd_incoming *in = &conn->in;
	u64 dagtag = drbd_dagtag_receive(&in->dagtag, bytes);

	if (!drbd_incoming_epoch(in, in->writing)->size++)
		in->oldest = id;
	in->youngest = id;
	drbd_dagtag_advanced(conn);
	return dagtag;
}

/* We have no disk: send P_NEG_ACK, but keep epoch and dagtag in step. */
static int drbd_peer_write_nack_diskless(struct drbd_peer_device *pd,
					 struct drbd_packet *p)
{
	const struct drbd_wire_data *w = &p->body.data;
	struct drbd_connection *conn = pd->conn;
	int rv;

	rv = drbd_incoming_settle(conn) ?: drbd_recv_discard(conn, p->data);
	if (rv)
		return rv;
	spin_lock_irq(&conn->res->st.lock);
	drbd_seq_update(pd, w->seq_num);
	drbd_peer_write_count(conn, w->block_id, w->size);
	spin_unlock_irq(&conn->res->st.lock);
	return drbd_send_neg_ack(pd, DRBD_P_NEG_ACK, w->sector, w->block_id,
				 w->size);
}

/*
 * Two Primaries of protocol 86 to 101 agree on the order of concurrent writes
 * instead of disconnecting. The node without DRBD_TRANSPORT_TIEBREAKER delays
 * the peer's write until its own is answered, and so writes the peer's data
 * last. The node with the flag has to end up with the same data: it skips the
 * peer's write if its own covers that, and otherwise repeats its own after it.
 *
 * The peer gets a plain P_WRITE_ACK in both cases. After P_SUPERSEDED or
 * P_RETRY_WRITE, tl_release() of the 8.4 driver counts the write or not,
 * depending on whether it has left the transfer log by then. No set size in
 * P_BARRIER_ACK would be safe.
 */
static void drbd_resolve_concurrent_writes(struct drbd_peer_req *req)
{
	struct drbd_connection *conn = req->pd->conn;
	struct drbd_device *dev = req->pd->dev;
	struct drbd_interval *iv = NULL;
	bool resolves;

	resolves = test_bit(DRBD_TRANSPORT_TIEBREAKER, &conn->transport->flags);
	req->iv.st.flags |= DRBD_INTERVAL_RESERVED;
	if (!resolves)
		req->iv.st.flags |= DRBD_INTERVAL_YIELDS;
	while ((iv = drbd_interval_next(dev, req->sector, req->bytes, iv))) {
		struct drbd_req *own;
		u16 net;

		if (!drbd_conflict_two_primaries(&iv->st))
			continue;
		own = container_of(iv, struct drbd_req, iv);
		net = own->r.net[conn->node_id];
		/* The peer had it before it sent its own write. */
		if (net &&
		    !(net & (DRBD_REQ_NET_PENDING | DRBD_REQ_NET_REFUSED)))
			continue;
		drbd_warn_ratelimited(req->pd,
				      "Concurrent writes detected: local=%llus +%u, remote=%llus +%u\n",
				      own->sector, own->r.size, req->sector,
				      req->bytes);
		if (!resolves)
			continue;
		if (net && iv->first <= req->iv.first &&
		    iv->last >= req->iv.last && !op_is_flush(req->opf))
			req->superseded = true;
		else
			drbd_req_event(own, DRBD_REQ_EV_REPEAT, DRBD_NO_NODE,
				       false);
	}
}

/* Returns true on a conflict with another Primary that cannot be resolved. */
static bool drbd_peer_req_conflicts(struct drbd_peer_req *req)
{
	struct drbd_connection *conn = req->pd->conn;
	struct drbd_device *dev = req->pd->dev;
	struct drbd_interval *iv = NULL;

	if (!conn->conf.two_primaries)
		return false;
	if (drbd_conn_is_84(conn)) {
		drbd_resolve_concurrent_writes(req);
		return false;
	}
	while ((iv = drbd_interval_next(dev, req->sector, req->bytes, iv))) {
		if (!drbd_conflict_two_primaries(&iv->st))
			continue;
		drbd_err(dev, "Concurrent writes detected: local=%llus +%llu, remote=%llus +%u\n",
			 iv->first,
			 (iv->last - iv->first + 1) << SECTOR_SHIFT,
			 req->sector, req->bytes);
		return true;
	}
	return false;
}

/*
 * Is the disk Outdated or Consistent, and without the current UUID of a Primary
 * that is diskless or is losing its disk? Until our P_STATE arrives, that node
 * may take it for UpToDate and complete a write with our ack alone. A resync
 * would undo it.
 */
static bool drbd_disk_lacks_uuid(struct drbd_peer_device *pd)
{
	enum drbd_disk disk = drbd_req_disk(pd->dev);
	const struct drbd_state_pd *sp;

	if (disk != DRBD_D_OUTDATED && disk != DRBD_D_CONSISTENT)
		return false;
	sp = drbd_pd_state(pd);
	return sp && sp->old.repl == DRBD_R_ESTABLISHED &&
	       sp->old.disk < DRBD_D_NEGOTIATING &&
	       !drbd_uuid_equal(pd->uuids.current_uuid,
				pd->dev->uuids.current_uuid);
}

/* Move the batch of the receiver to the writes that wait to be started. */
void drbd_peer_writes_queue(struct drbd_connection *conn)
{
	bool connected = drbd_incoming_connected(conn);
	struct drbd_incoming *in = &conn->in;
	struct drbd_peer_req *req;

	list_for_each_entry(req, &in->batch, entry) {
		struct drbd_peer_device *pd = req->pd;
		const struct drbd_state_pd *sp = drbd_pd_state(pd);

		if (sp && sp->old.disk < DRBD_D_INCONSISTENT) {
			req->flags |= DRBD_PEER_REQ_MARK_OUT_OF_SYNC;
			req->flags &= ~DRBD_PEER_REQ_MAY_SET_IN_SYNC;
		}
		/* P_RECV_ACK would complete a write that is to be rejected. */
		if (drbd_req_disk(pd->dev) <= DRBD_D_FAILED ||
		    drbd_disk_lacks_uuid(pd))
			req->flags |= DRBD_PEER_REQ_NO_DISK;
		if (!connected || req->flags & DRBD_PEER_REQ_NO_DISK)
			req->flags &= ~DRBD_PEER_REQ_RECV_ACK;
		if (req->flags & DRBD_PEER_REQ_RECV_ACK)
			list_add_tail(&req->recv_ack, &in->recv_acks);
		if (req->flags & DRBD_PEER_REQ_WRITE_ACK)
			pd->in.unacked++;
		if (req->bio)
			pd->received += req->bytes >> SECTOR_SHIFT;
		drbd_seq_update(pd, req->seq);
		pd->dev->requests++;
		in->pages += drbd_peer_req_pages(req);
		in->writes++;
		list_add_tail(&req->order, &in->order);
	}
	list_splice_tail_init(&in->batch, &in->held);
	in->batch_bytes = 0;
}

/*
 * Must a write that is not yet submitted be written although the connection is
 * lost? After P_RECV_ACK, the Primary may have completed it. Once started, it
 * counts in the dagtag by which the other Secondaries will compare their data
 * with ours.
 *
 * But the connection's cleanup waits for it, so it must not be blocked by an
 * interval that outlasts the cleanup: that of a resync request on an
 * Inconsistent disk or, with two Primaries, of a suspended local write.
 */
static bool drbd_peer_req_survives(const struct drbd_peer_req *req)
{
	if (drbd_req_disk(req->pd->dev) <= DRBD_D_INCONSISTENT ||
	    req->pd->conn->conf.two_primaries)
		return false;
	return req->flags & DRBD_PEER_REQ_RECV_ACK ||
	       req->stage != DRBD_PEER_REQ_HELD;
}

/* Could @req and the writes that lack extents overfill the activity log? */
static bool drbd_peer_req_may_fill_al(struct drbd_peer_req *req)
{
	struct drbd_actlog *log = &req->pd->dev->actlog;

	return req->flags & DRBD_PEER_REQ_PEER_ACK &&
	       log->wanted + req->extents + drbd_al_used(&log->al) >
	       (READ_ONCE(log->closed) ? 0 : log->al.slots);
}

/*
 * Extents of peer writes are only released after the peer gets a barrier ack,
 * but the barrier is behind this write in the stream. If the epoch could fill
 * the activity log, its earlier writes have to be confirmed first. Those of an
 * 8.4 peer release their extents with the ack.
 */
static bool drbd_peer_req_needs_confirm(struct drbd_peer_req *req)
{
	return drbd_incoming_epoch(&req->pd->conn->in, req->epoch)->size &&
	       drbd_peer_req_may_fill_al(req);
}

static void drbd_peer_req_start(struct drbd_peer_req *req)
{
	struct drbd_peer_device *pd = req->pd;
	struct drbd_incoming *in = &pd->conn->in;
	struct drbd_device *dev = pd->dev;

	drbd_incoming_epoch(in, req->epoch)->active++;
	in->active++;
	/* Pairs with drbd_got_out_of_sync(): a write is held or active. */
	smp_wmb();
	list_del(&req->entry);
	if (drbd_req_disk(dev) < DRBD_D_INCONSISTENT ||
	    req->flags & DRBD_PEER_REQ_NO_DISK || drbd_disk_lacks_uuid(pd)) {
		req->flags |= DRBD_PEER_REQ_NO_DISK;
		req->flags &= ~DRBD_PEER_REQ_PEER_ACK;
		req->failed = true;
		req->stage = DRBD_PEER_REQ_SUBMITTED;
		list_add_tail(&req->entry, &in->ready);
	} else {
		/* Without a volatile cache, a completed write is stable. */
		if ((!req->bio || !(req->opf & REQ_FUA)) &&
		    bdev_write_cache(drbd_data_bdev(dev->backing))) {
			pd->in.unflushed = true;
			in->unflushed = true;
		}
		dev->actlog.wanted += req->extents;
		req->stage = DRBD_PEER_REQ_WAIT_CONFLICT;
		drbd_interval_insert(dev, &req->iv);
		if (!drbd_interval_blocked(dev, &req->iv))
			drbd_peer_req_get_extents(req);
	}
	req->uuid = drbd_write_uuid(dev, pd->conn->node_id);
	/* Insert the interval first: waiters for this dagtag rely on it. */
	req->dagtag = drbd_peer_write_count(pd->conn, req->iv.id, req->bytes);
}

/*
 * Start the held writes of the epoch &drbd_incoming.writing, in order. Returns
 * -EPROTO for a conflict with a local write.
 */
int drbd_peer_writes_start(struct drbd_connection *conn)
{
	bool connected = drbd_incoming_connected(conn);
	struct drbd_incoming *in = &conn->in;
	struct drbd_peer_req *req, *next;

	in->al_full = false;
	list_for_each_entry_safe(req, next, &in->held, entry) {
		if (req->epoch != in->writing || in->confirm)
			break;
		if (!connected && !drbd_peer_req_survives(req)) {
			list_del(&req->entry);
			drbd_peer_req_drop(req);
		} else if (connected && drbd_peer_req_needs_confirm(req)) {
			WRITE_ONCE(in->confirm, DRBD_CONFIRM_WANTED);
		} else if (connected && in->active &&
			   drbd_peer_req_may_fill_al(req)) {
			/* It could take an older write's activity log slot. */
			in->al_full = true;
			break;
		} else if (!drbd_peer_req_conflicts(req)) {
			drbd_peer_req_start(req);
		} else {
			return -EPROTO;
		}
	}
	return 0;
}

/*
 * The writes of a DRBD 9 peer are only freed by P_PEER_ACK. If there are too
 * many, or no memory for another, ask the peer for one.
 */
static struct drbd_peer_req *drbd_peer_req_alloc(struct drbd_connection *conn)
{
	const gfp_t gfp = GFP_NOIO | __GFP_NORETRY | __GFP_NOWARN;
	struct drbd_incoming *in = &conn->in;
	struct drbd_peer_req *req = NULL;
	u32 writes, pages;

	for (;;) {
		writes = READ_ONCE(in->writes);
		pages = READ_ONCE(in->pages);
		if (writes < MAX_WRITES &&
		    pages < READ_ONCE(conn->conf.max_buffers) + EXTRA_PAGES)
			req = kmem_cache_alloc(write_cache, gfp) ?:
			      mempool_alloc(&in->pool, GFP_NOWAIT);
		if (req)
			return req;
		if (drbd_incoming_confirm(conn) ||
		    drbd_conn_cstate(conn) < DRBD_C_CONNECTING)
			return NULL;
		/* There is no wakeup for free memory. */
		wait_event_idle_timeout(conn->res->st.wait,
					READ_ONCE(in->writes) != writes ||
					READ_ONCE(in->pages) != pages, HZ / 10);
	}
}

static void drbd_peer_req_init(struct drbd_peer_req *req,
			       struct drbd_peer_device *pd,
			       const struct drbd_packet *p)
{
	const struct drbd_wire_data *w = &p->body.data;

	*req = (struct drbd_peer_req) {
		.flags = drbd_peer_write_flags(&pd->conn->link, p->kind->number,
					       w->dp_flags,
					       pd->conn->conf.wire_protocol),
		.pd = pd,
		.refs = REFCOUNT_INIT(1),
		.sector = w->sector,
		.bytes = w->size,
		.opf = REQ_OP_WRITE,
		.seq = w->seq_num,
		.epoch = pd->conn->in.last,
		.extents = drbd_al_extents(w->sector, w->size),
		.begun = get_jiffies_64(),
	};
	if (w->dp_flags & DRBD_DP_RW_SYNC)
		req->opf |= REQ_SYNC;
	if (w->dp_flags & DRBD_DP_FUA)
		req->opf |= REQ_FUA;
	if (w->dp_flags & DRBD_DP_FLUSH)
		req->opf |= REQ_PREFLUSH;
	INIT_LIST_HEAD(&req->ex.entry);
	INIT_LIST_HEAD(&req->recv_ack);
	drbd_interval_init(&req->iv, w->sector, w->size,
			   DRBD_INTERVAL_PEER_WRITE, pd->conn->node_id,
			   drbd_peer_req_unblocked);
	req->iv.id = w->block_id;
}

/* Add a write to the batch. On success, it takes over the disk reference. */
static int drbd_peer_write_receive(struct drbd_peer_device *pd,
				   struct drbd_packet *p)
{
	const struct drbd_wire_data *w = &p->body.data;
	struct drbd_connection *conn = pd->conn;
	struct drbd_incoming *in = &conn->in;
	struct drbd_peer_req *req;
	struct bio *bio = NULL;

	/* A discard that need not zero the range may be misaligned. */
	if ((p->kind->number != DRBD_P_TRIM ||
	     !(conn->link.features & DRBD_FF_WZEROES)) &&
	    drbd_check_packet_aligned(pd, p, w->sector, w->size))
		return -EPROTO;
	if (drbd_fault(pd->dev->minor, DRBD_FAULT_PEER_ALLOC))
		return -ENOMEM;
	req = drbd_peer_req_alloc(conn);
	if (!req)
		return -ECONNRESET;
	if (p->kind->number == DRBD_P_DATA)
		bio = drbd_integrity_receive(conn, p, w->sector);
	if (IS_ERR(bio)) {
		mempool_free(req, &in->pool);
		return PTR_ERR(bio);
	}
	drbd_peer_req_init(req, pd, p);
	req->bio = bio;
	trace_drbd_peer_request_receive(pd, req->opf, req->iv.id, req->sector,
					req->bytes);
	/* During a resync, all protocols ask for P_WRITE_ACK. */
	in->async |= !(req->flags & DRBD_PEER_REQ_WRITE_ACK) ||
		     READ_ONCE(conn->conf.wire_protocol) != DRBD_PROTOCOL_C;
	list_add_tail(&req->entry, &in->batch);
	in->batch_bytes += max_t(u32, req->bytes, BATCH_MIN_BYTES);
	if (in->batch_bytes >= BATCH_BYTES)
		drbd_incoming_commit(conn);
	return 0;
}

/* Handle P_DATA, P_TRIM and P_ZEROES. */
int drbd_got_write(struct drbd_connection *conn, struct drbd_peer_device *pd,
		   struct drbd_packet *p)
{
	struct drbd_wire_data *w = &p->body.data;
	int rv;

	if (p->kind->number == DRBD_P_DATA)
		w->size = drbd_integrity_bytes(conn, p);
	rv = drbd_peer_write_allowed(conn) ?:
	     drbd_seq_wait(pd, w->seq_num) ?:
	     drbd_check_packet_range(pd, p, w->sector, w->size) ?:
	     drbd_incoming_throttle(conn);
	if (rv)
		return rv;
	conn->in.epoch_open = true;
	if (!drbd_get_ldev(pd->dev))
		return drbd_peer_write_nack_diskless(pd, p);
	rv = drbd_peer_write_receive(pd, p);
	if (rv)
		drbd_put_ldev(pd->dev);
	return rv;
}

/*
 * Is the peer a Primary that does not know P_FLUSH_REQUESTS? A resync from a
 * Secondary can then end before either has told us which writes we missed.
 */
static bool drbd_primary_cannot_flush(struct drbd_peer_device *pd)
{
	return pd->state.role == DRBD_ROLE_PRIMARY &&
	       pd->conn->link.version < DRBD_PROTO_FLUSH;
}

/*
 * P_OUT_OF_SYNC has crossed the end of our resync. The disk lacks a write after
 * all, and must neither serve that block nor become the source for it.
 */
static void drbd_outdate_if_finished(struct drbd_peer_device *pd)
{
	struct drbd_states *st = &pd->dev->res->st;
	const struct drbd_state_pd *sp;
	struct drbd_change chg;

	if (drbd_conn_is_84(pd->conn))
		return;
	/* The resync has yet to start, and will bring the block. */
	if (pd->resync.start_direct)
		return;
	drbd_change_begin(&chg, st, DRBD_CHG_HARD);
	chg.cause = "out-of-sync";
	sp = drbd_pd_state(pd);
	if (sp && st->s.old.role == DRBD_ROLE_SECONDARY &&
	    (sp->old.disk == DRBD_D_UP_TO_DATE ||
	     drbd_primary_cannot_flush(pd)) &&
	    drbd_req_disk(pd->dev) == DRBD_D_UP_TO_DATE)
		drbd_req_state(pd->dev)->new.disk = DRBD_D_OUTDATED;
	drbd_change_end(&chg);
}

/*
 * May our sync sources fail to report a write of @pd that we have missed? One
 * that was chosen without a bitmap exchange does until it learns of the resync.
 */
static bool drbd_sources_may_omit(struct drbd_peer_device *pd)
{
	int node;

	for (node = 0; node < DRBD_NODES; node++) {
		struct drbd_peer_device *source = drbd_device_peer(pd->dev, node);

		if (source && drbd_repl_is_target(drbd_pd_repl(source)) &&
		    source->last_conn == DRBD_R_ESTABLISHED)
			return pd->state.role == DRBD_ROLE_PRIMARY;
	}
	return drbd_primary_cannot_flush(pd);
}

/*
 * The slots to mark for P_OUT_OF_SYNC from a sync source. An Inconsistent one
 * also reports what its own resync writes. Paused resyncs can form a cycle, in
 * which that would make the running ones repeat each other's blocks forever.
 * So leave out the running one, unless this may be the only report of a write.
 */
static u32 drbd_slots_for_source(struct drbd_peer_device *source)
{
	struct drbd_device *dev = source->dev;
	const struct drbd_state_pd *sp;
	int node;

	if (drbd_pd_state(source)->old.disk > DRBD_D_INCONSISTENT ||
	    drbd_sources_may_omit(source))
		return DRBD_BM_ALL_SLOTS;
	for (node = 0; node < DRBD_NODES; node++) {
		int slot = dev->uuids.slots[node].bitmap_index;

		sp = drbd_states_pd(&dev->res->st, node, dev->volume);
		if (sp && sp->old.repl == DRBD_R_SYNC_TARGET)
			return DRBD_BM_ALL_SLOTS & ~drbd_bm_slot_mask(slot);
	}
	return DRBD_BM_ALL_SLOTS;
}

/* The slots of the nodes that, by the last report of @pd, miss new writes */
static u32 drbd_slots_left_behind(struct drbd_peer_device *pd)
{
	const struct drbd_uuid_slot *slots = pd->dev->uuids.slots;
	bool primary = pd->state.role == DRBD_ROLE_PRIMARY;
	u64 weak = primary ? pd->uuids.node_mask : 0;
	u32 mask = 0;
	int node;

	for (node = 0; node < DRBD_NODES; node++) {
		if (weak & drbd_node_mask(node) ||
		    drbd_uuid_is_valid(pd->uuids.bitmap[node]))
			mask |= drbd_bm_slot_mask(slots[node].bitmap_index);
	}
	return mask;
}

/* Handle P_OUT_OF_SYNC, once all earlier writes have completed. */
int drbd_got_out_of_sync(struct drbd_connection *conn,
			 struct drbd_peer_device *pd, struct drbd_packet *p)
{
	const struct drbd_wire_block *w = &p->body.block;
	const struct drbd_state_pd *sp;
	bool good;

	if (drbd_check_packet_range(pd, p, w->sector, w->blksize))
		return -EPROTO;
	/* No write is held any more; pairs with drbd_peer_req_start(). */
	smp_rmb();
	if (drbd_incoming_wait(conn, !READ_ONCE(conn->in.active)))
		return -ECONNRESET;
	spin_lock_irq(&conn->res->st.lock);
	drbd_io_ops->overwritten(pd, w->sector, w->blksize);
	good = drbd_req_disk(pd->dev) == DRBD_D_UP_TO_DATE;
	/*
	 * A third node's P_PEERS_IN_SYNC may predate this write, and must not
	 * clear its bit. So mark it for all, as the resync would do later. That
	 * only helps until we have the block. For the nodes that go on lacking
	 * it, record the writer, as P_PEER_ACK would.
	 */
	sp = drbd_pd_state(pd);
	if (sp && (drbd_repl_is_target(sp->old.repl) ||
		   sp->old.repl == DRBD_R_WF_BITMAP_T)) {
		u32 slots = drbd_slots_for_source(pd);

		drbd_oos_update(pd->dev, slots, 0, w->sector, w->blksize);
		drbd_oos_update_by(pd->dev, conn->node_id,
				   slots & drbd_slots_left_behind(pd), 0,
				   w->sector, w->blksize);
	} else if (sp && drbd_repl_is_steady(sp->old.repl) &&
		   drbd_sources_may_omit(pd) &&
		   (!good || conn->res->st.s.old.role == DRBD_ROLE_SECONDARY)) {
		/* Have a resync from any node that got the write bring it. */
		drbd_oos_update(pd->dev,
				DRBD_BM_ALL_SLOTS & ~drbd_slots_left_behind(pd),
				0, w->sector, w->blksize);
	}
	pd->resync.lacks = true;
	pd->dev->out_of_sync_serial = pd->dev->interval_serial;
	drbd_oos_update_peer(pd->dev, conn->node_id, w->sector, w->blksize,
			     true);
	spin_unlock_irq(&conn->res->st.lock);
	if (good)
		drbd_outdate_if_finished(pd);
	return 0;
}

int drbd_got_dagtag(struct drbd_connection *conn, struct drbd_peer_device *pd,
		    struct drbd_packet *p)
{
	spin_lock_irq(&conn->res->st.lock);
	conn->in.dagtag.last = p->body.dagtag.dagtag;
	conn->in.dagtag.fresh = true;
	drbd_dagtag_advanced(conn);
	spin_unlock_irq(&conn->res->st.lock);
	return 0;
}

int drbd_peer_pool_init(void)
{
	write_cache = KMEM_CACHE(drbd_peer_req, 0);
	if (!write_cache)
		return -ENOMEM;
	write_wq = alloc_workqueue("drbd_peer", WQ_PERCPU | WQ_MEM_RECLAIM, 0);
	if (!write_wq)
		goto destroy_cache;
	if (!drbd_out_of_sync_pool_init() && !drbd_peer_read_init())
		return 0;
	drbd_out_of_sync_pool_exit();
	destroy_workqueue(write_wq);
destroy_cache:
	kmem_cache_destroy(write_cache);
	return -ENOMEM;
}

void drbd_peer_pool_exit(void)
{
	drbd_peer_read_exit();
	drbd_out_of_sync_pool_exit();
	destroy_workqueue(write_wq);
	kmem_cache_destroy(write_cache);
}

static void drbd_barrier_ack_timer(struct timer_list *timer)
{
	struct drbd_connection *conn =
		timer_container_of(conn, timer, in.ack_timer);

	guard(spinlock_irqsave)(&conn->res->st.lock);
	/* Usually P_BARRIER_ACK has already been sent with a write's ack. */
	if (conn->in.first != conn->in.writing || conn->in.confirm)
		drbd_acks_kick(conn);
}

/* drbd_incoming_destroy() must be called even if this fails. */
int drbd_incoming_init(struct drbd_connection *conn)
{
	struct drbd_incoming *in = &conn->in;

	INIT_LIST_HEAD(&in->order);
	INIT_LIST_HEAD(&in->held);
	INIT_LIST_HEAD(&in->ready);
	INIT_LIST_HEAD(&in->discards);
	INIT_LIST_HEAD(&in->recv_acks);
	INIT_LIST_HEAD(&in->starved);
	INIT_LIST_HEAD(&in->batch);
	INIT_WORK(&in->work, drbd_incoming_work);
	timer_setup(&in->ack_timer, drbd_barrier_ack_timer, 0);
	return mempool_init_slab_pool(&in->pool, POOL_WRITES, write_cache);
}

/*
 * A bio completion may still be about to queue a work item when the connection
 * has been cleaned up. It holds rcu_read_lock() for that, so the caller must
 * have waited for a grace period since.
 */
void drbd_incoming_destroy(struct drbd_connection *conn)
{
	disable_work_sync(&conn->in.work);
	timer_shutdown_sync(&conn->in.ack_timer);
	cancel_work_sync(&conn->out.ack_work);
	mempool_exit(&conn->in.pool);
}

/* Reset the receive side. Called by the receiver before P_PROTOCOL is sent. */
void drbd_incoming_up(struct drbd_connection *conn)
{
	struct drbd_peer_device *pd;
	unsigned long i;

	conn->in.connected = false;
	conn->in.async = false;
	spin_lock_irq(&conn->res->st.lock);
	rcu_read_lock();
	xa_for_each(&conn->peer_devices, i, pd)
		pd->in = (struct drbd_incoming_device) {};
	rcu_read_unlock();
	spin_unlock_irq(&conn->res->st.lock);
	drbd_write_order_update(conn->res);
}

/*
 * The survivors of a lost Primary compare their dagtags, so ours must not cover
 * @req. We may have later writes, hence equal dagtags prove nothing either.
 */
static void drbd_peer_req_uncount(struct drbd_peer_req *req)
{
	u64 before = req->dagtag - (req->bytes >> SECTOR_SHIFT);
	struct drbd_connection *conn = req->pd->conn;

	if (drbd_req_disk(req->pd->dev) <= DRBD_D_INCONSISTENT)
		return;
	if (drbd_dagtag_newer_or_equal(conn->in.dagtag.last, before))
		conn->in.dagtag.last = before;
	conn->res->skipped[conn->node_id] = U64_MAX;
}

/* Drop the started writes that still wait, and need not be written. */
static void drbd_peer_writes_cancel(struct drbd_connection *conn)
{
	struct drbd_peer_req *req, *next;

	guard(spinlock_irq)(&conn->res->st.lock);
	list_for_each_entry_safe(req, next, &conn->in.order, order) {
		struct drbd_device *dev = req->pd->dev;

		if (drbd_peer_req_survives(req))
			continue;
		if (req->stage == DRBD_PEER_REQ_WAIT_CONFLICT ||
		    (req->stage == DRBD_PEER_REQ_WAIT_AL &&
		     drbd_actlog_cancel_get(dev, &req->ex))) {
			dev->actlog.wanted -= req->extents;
			drbd_peer_req_uncount(req);
			drbd_peer_req_drop(req);
		}
	}
}

/*
 * Clean up the receive side and wait for the peer's I/O on the disk. Called by
 * the receiver after the transport is closed and sending has stopped.
 */
void drbd_incoming_down(struct drbd_connection *conn)
{
	struct drbd_states *st = &conn->res->st;
	struct drbd_incoming *in = &conn->in;

	drbd_peer_writes_cancel(conn);
	drbd_incoming_drain(conn);
	wait_event(st->wait, !READ_ONCE(in->reads));
	spin_lock_irq(&st->lock);
	if (in->dagtag.fresh)
		in->dagtag_until = get_jiffies_64() + conn->conf.ping_int * HZ;
	/* The survivors of a lost Primary still compare in->dagtag.last. */
	in->dagtag.fresh = false;
	/*
	 * A suspended Primary that has got P_RECV_ACK, but no P_NEG_ACK, would
	 * believe that we have the write. Make it treat us as rebooted.
	 */
	if (in->unwritten)
		clear_bit(DRBD_CONN_RECONNECT, &conn->flags);
	in->unwritten = false;
	spin_unlock_irq(&st->lock);
}
