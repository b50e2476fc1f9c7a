// SPDX-License-Identifier: GPL-2.0-only
/*
 * Writes on behalf of a peer
 *
 * The receiver accepts a write and moves on to the next packet. The write then
 * advances asynchronously as overlapping requests, the activity log and the
 * disk allow; drbd_peer_request_event() computes the effects of each step.
 * Connection cleanup waits for all writes on the disk, so completions never
 * need to check whether the connection is still the same.
 */

#include <linux/blkdev.h>
#include <linux/mempool.h>
#include <linux/slab.h>

#include "../meta/backing.h"
#include "../meta/faults.h"
#include "../meta/metadata.h"
#include "../meta/size_rules.h"
#include "../net/crypto.h"
#include "../net/payload.h"
#include "../net/receive.h"
#include "../net/send.h"
#include "../state/log.h"
#include "../state/trace.h"
#include "peer_request.h"
#include "request.h"
#include "sender.h"

const struct drbd_io_ops *drbd_io_ops __ro_after_init;

static void drbd_dagtag_advanced(struct drbd_connection *conn)
{
	lockdep_assert_held(&conn->res->st.lock);

	if (!list_empty(&conn->res->parked))
		drbd_io_ops->dagtag_advanced(conn->res, conn->node_id);
}

/*
 * Wait for a counter in &drbd_incoming to reach zero. Returns false if the
 * connection is lost first.
 */
bool drbd_incoming_wait(struct drbd_connection *conn, const u32 *count)
{
	bool lost = false;

	wait_event(conn->res->st.wait, !READ_ONCE(*count) ||
		   (lost = drbd_conn_cstate(conn) < DRBD_C_CONNECTING));
	return !lost;
}

/*
 * A peer that has already applied a resize may send I/O beyond our current
 * size. Wait for our side of that transaction.
 */
void drbd_volume_wait_size(struct drbd_device *dev, u64 sector, u32 bytes)
{
	struct drbd_resource *res = dev->res;
	u64 end = sector + (bytes >> SECTOR_SHIFT);
	unsigned int ms = 100 * READ_ONCE(res->opts.twopc_timeout);

	if (end <= get_capacity(dev->disk))
		return;
	wait_event_timeout(res->cluster.wait, end <= get_capacity(dev->disk) ||
			   !drbd_twopc_in_progress(res), msecs_to_jiffies(ms));
}

/* Check that a packet's range is non-empty, aligned and within the device. */
int drbd_check_packet_range(struct drbd_peer_device *pd,
			    const struct drbd_packet *p, u64 sector, u32 bytes)
{
	u64 sectors = bytes >> SECTOR_SHIFT;
	u64 capacity;
	u32 block = queue_logical_block_size(pd->dev->disk->queue);

	drbd_volume_wait_size(pd->dev, sector, bytes);
	capacity = get_capacity(pd->dev->disk);
	if (bytes && !(bytes & (block - 1)) &&
	    !(sector & ((block >> SECTOR_SHIFT) - 1)) && sector <= capacity &&
	    sectors <= capacity - sector)
		return 0;
	drbd_err(pd, "%s: bad range %llu +%u, size is %llu\n", p->kind->name,
		 sector, bytes, capacity);
	return -EPROTO;
}

/*
 * Account for @bytes of payload about to be received. max-buffers is only a
 * soft limit: freeing memory may depend on packets that follow.
 */
static void drbd_incoming_throttle(struct drbd_connection *conn, u32 bytes)
{
	struct drbd_states *st = &conn->res->st;
	struct drbd_incoming *in = &conn->in;

	wait_event_timeout(st->wait, READ_ONCE(in->pages) <
			   READ_ONCE(conn->conf.max_buffers), HZ / 10);
	spin_lock_irq(&st->lock);
	in->pages += DIV_ROUND_UP(bytes, PAGE_SIZE);
	spin_unlock_irq(&st->lock);
}

/* Undo the accounting of drbd_incoming_throttle(). */
static void drbd_incoming_pages_done(struct drbd_connection *conn, u32 bytes)
{
	struct drbd_incoming *in = &conn->in;
	bool full = in->pages >= conn->conf.max_buffers;

	lockdep_assert_held(&conn->res->st.lock);

	in->pages -= DIV_ROUND_UP(bytes, PAGE_SIZE);
	if (full)
		wake_up_all(&conn->res->st.wait);
}

/* The device may be freed as soon as the state lock is dropped. */
void drbd_device_request_done(struct drbd_device *dev)
{
	lockdep_assert_held(&dev->res->st.lock);

	if (!--dev->requests)
		wake_up_all(&dev->res->st.wait);
}

/* Next sequence number for a write or ack sent to the peer. */
u32 drbd_next_seq(struct drbd_peer_device *pd)
{
	return atomic_inc_return(&pd->in.seq);
}

static void drbd_seq_update(struct drbd_peer_device *pd, u32 seq)
{
	if (!drbd_seq_newer(seq, pd->in.seen))
		return;
	pd->in.seen = seq;
	if (pd->conn->conf.two_primaries)
		wake_up_all(&pd->conn->res->st.wait);
}

static bool drbd_packet_is_ack(u32 number)
{
	switch (number) {
	case DRBD_P_RECV_ACK:
	case DRBD_P_WRITE_ACK:
	case DRBD_P_WRITE_ACK_IN_SYNC:
	case DRBD_P_RS_WRITE_ACK:
	case DRBD_P_SUPERSEDED:
	case DRBD_P_RETRY_WRITE:
	case DRBD_P_NEG_ACK:
	case DRBD_P_NEG_DREPLY:
	case DRBD_P_NEG_RS_DREPLY:
	case DRBD_P_RS_NEG_ACK:
	case DRBD_P_RS_IS_IN_SYNC:
	case DRBD_P_RS_CANCEL:
	case DRBD_P_RS_CANCEL_AHEAD:
	case DRBD_P_OV_RESULT:
	case DRBD_P_OV_RESULT_ID:
		return true;
	default:
		return false;
	}
}

/*
 * Record the sequence number of an ack. Call after processing the ack, whose
 * effects must be visible to writes with higher numbers. Any context.
 */
void drbd_seq_seen(struct drbd_connection *conn, u32 number, int volume,
		   const union drbd_wire_body *body)
{
	struct drbd_peer_device *pd;
	unsigned long irq;

	if (!drbd_packet_is_ack(number))
		return;
	rcu_read_lock();
	spin_lock_irqsave(&conn->res->st.lock, irq);
	pd = xa_load(&conn->peer_devices, volume);
	if (pd)
		drbd_seq_update(pd, body->block.seq_num);
	spin_unlock_irqrestore(&conn->res->st.lock, irq);
	rcu_read_unlock();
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

	if (conn->conf.two_primaries &&
	    !wait_event_timeout(st->wait,
				drbd_seq_due(seq, READ_ONCE(pd->in.seen)) ||
				drbd_conn_cstate(conn) < DRBD_C_CONNECTING,
				msecs_to_jiffies(ms))) {
		drbd_err(conn, "Timed out waiting for missing ack packets; disconnecting\n");
		return -EPROTO;
	}
	spin_lock_irq(&st->lock);
	drbd_seq_update(pd, seq);
	spin_unlock_irq(&st->lock);
	return 0;
}

#define POOL_WRITES	128

static struct kmem_cache *write_cache;
static mempool_t *write_pool;
/* Must make progress under memory pressure. Discards sleep on it. */
static struct workqueue_struct *write_wq;

static void drbd_peer_req_got_extents(struct drbd_al_ref *ex, bool ok);

/* The caller must trigger the sending of acks. */
static void drbd_epoch_write_done(struct drbd_connection *conn, u32 serial)
{
	drbd_incoming_epoch(conn, serial)->e.active--;
	if (!--conn->in.unsent)
		wake_up_all(&conn->res->st.wait);
	drbd_epochs_finish(conn);
}

/*
 * An 8.4 peer keeps a write in its own activity log until the barrier ack. It
 * needs ours only if it has no disk, or to cover the bits in other slots.
 */
static bool drbd_peer_req_needs_al(const struct drbd_peer_req *req)
{
	return req->r.flags & (DRBD_PEER_REQ_PEER_ACKED |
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

static u32 drbd_peer_req_get_extents(struct drbd_peer_req *req)
{
	struct drbd_device *dev = req->pd->dev;

	if (!drbd_peer_req_needs_al(req))
		return drbd_peer_request_event(&req->r, DRBD_PEER_REQ_EV_NO_AL);
	req->ex.got = drbd_peer_req_got_extents;
	if (drbd_actlog_try_get(dev, &req->ex, req->sector, req->bytes))
		return drbd_peer_request_event(&req->r,
					       DRBD_PEER_REQ_EV_AL_OBTAINED);
	drbd_actlog_get_async(dev, &req->ex, true);
	return 0;
}

static void drbd_peer_req_account(struct drbd_peer_req *req, u32 fx)
{
	struct drbd_connection *conn = req->pd->conn;
	struct drbd_incoming_epoch *epoch =
		drbd_incoming_epoch(conn, req->epoch);

	if (fx & DRBD_PEER_FX_EPOCH_SIZE)
		epoch->e.size++;
	if (fx & DRBD_PEER_FX_EPOCH_ACTIVE) {
		epoch->e.active++;
		conn->in.unsent++;
	}
	if (fx & DRBD_PEER_FX_UNACKED_INC)
		req->pd->in.unacked++;
	if (fx & DRBD_PEER_FX_ACTIVE_INC)
		conn->in.active++;
	if (fx & DRBD_PEER_FX_WANT_EXTENTS)
		req->pd->dev->actlog.wanted += req->extents;
	if (fx & DRBD_PEER_FX_ORDER)
		list_add_tail(&req->order, &conn->in.order);
}

static void drbd_peer_req_retire(struct drbd_peer_req *req, u32 fx,
				 struct bio_list *to_free)
{
	struct drbd_peer_device *pd = req->pd;
	struct drbd_device *dev = pd->dev;

	if (fx & DRBD_PEER_FX_SET_IN_SYNC)
		drbd_oos_update_peer(dev, pd->conn->node_id, req->sector,
				     req->bytes, false);
	if (fx & DRBD_PEER_FX_UNACKED_DEC)
		pd->in.unacked--;
	if (fx & DRBD_PEER_FX_REMOVE)
		drbd_interval_remove(dev, &req->iv);
	if (fx & DRBD_PEER_FX_FREE_PAGES && req->bio) {
		bio_list_add(to_free, req->bio);
		req->bio = NULL;
		drbd_incoming_pages_done(pd->conn, req->bytes);
	}
	if (fx & DRBD_PEER_FX_AL_PUT)
		drbd_actlog_put(dev, &req->ex);
	if (fx & DRBD_PEER_FX_FREE) {
		list_del(&req->order);
		mempool_free(req, write_pool);
		drbd_device_request_done(dev);
	}
}

/*
 * Carry out the effects @fx; @req may be freed. Sending the ack and handling
 * disk errors are done elsewhere. Returns DRBD_PEER_FX_SUBMIT if the caller
 * must submit the write from a context that may sleep.
 */
static u32 drbd_peer_req_apply_effects(struct drbd_peer_req *req, u32 fx,
				       struct bio_list *to_free)
{
	struct drbd_peer_device *pd = req->pd;
	struct drbd_connection *conn = pd->conn;
	struct drbd_incoming *in = &conn->in;
	u32 epoch = req->epoch;

	lockdep_assert_held(&conn->res->st.lock);
	if (WARN_ON_ONCE(fx &
			 (DRBD_PEER_FX_MISUSE | DRBD_PEER_FX_PROTOCOL_ERROR)))
		return 0;
	drbd_peer_req_account(req, fx);
	if (fx & DRBD_PEER_FX_QUEUE_AL)
		fx |= drbd_peer_req_get_extents(req);
	if (fx & DRBD_PEER_FX_GOT_EXTENTS)
		pd->dev->actlog.wanted -= req->extents;
	if (fx & DRBD_PEER_FX_SUBMIT && req->r.flags & DRBD_PEER_REQ_IN_AL &&
	    !(req->r.flags & DRBD_PEER_REQ_PEER_ACKED))
		drbd_peer_req_mark_other_slots(req);
	if (fx & DRBD_PEER_FX_OUT_OF_SYNC)
		drbd_oos_update_peer(pd->dev, conn->node_id, req->sector,
				     req->bytes, true);
	/* If the connection is down, proceed as if the ack had been sent. */
	if (fx & DRBD_PEER_FX_QUEUE_ACK && !drbd_acks_queue(conn, &req->job))
		fx |= drbd_peer_request_ack(&req->r, DRBD_R_OFF);
	if (fx & DRBD_PEER_FX_ACTIVE_DEC && !--in->active)
		wake_up_all(&conn->res->st.wait);
	if (fx & DRBD_PEER_FX_PUT_DISK)
		drbd_put_ldev(pd->dev);
	drbd_peer_req_retire(req, fx, to_free);
	if (fx & DRBD_PEER_FX_EPOCH_DONE) {
		drbd_epoch_write_done(conn, epoch);
		drbd_acks_kick(conn);
	}
	return fx & DRBD_PEER_FX_SUBMIT;
}

static u32 drbd_peer_req_event(struct drbd_peer_req *req,
			       enum drbd_peer_request_event event,
			       struct bio_list *to_free)
{
	u32 fx = drbd_peer_request_event(&req->r, event);

	return drbd_peer_req_apply_effects(req, fx, to_free);
}

static void drbd_free_payloads(struct bio_list *to_free)
{
	struct bio *bio;

	while ((bio = bio_list_pop(to_free)))
		drbd_payload_free(bio);
}

/*
 * Free a finished write, under the state lock. @event is
 * DRBD_PEER_REQ_EV_PEER_ACK or DRBD_PEER_REQ_EV_FORGET. The device may go away
 * once the lock is dropped.
 */
void drbd_peer_req_release(struct drbd_peer_req *req,
			   enum drbd_peer_request_event event)
{
	drbd_peer_req_event(req, event, NULL);
}

static u32 drbd_peer_req_ack_type(struct drbd_connection *conn, u32 fx)
{
	if (fx & DRBD_PEER_FX_NEG_ACK)
		return DRBD_P_NEG_ACK;
	if (fx & DRBD_PEER_FX_WRITE_ACK)
		return DRBD_P_WRITE_ACK;
	if (!(fx & DRBD_PEER_FX_WRITE_ACK_IN_SYNC))
		return 0;
	if (conn->link.version <
	    drbd_wire_packet(DRBD_P_WRITE_ACK_IN_SYNC)->since)
		return DRBD_P_RS_WRITE_ACK;
	return DRBD_P_WRITE_ACK_IN_SYNC;
}

static int drbd_peer_req_send_ack(struct drbd_connection *conn,
				  struct drbd_send_work *job, bool cancel)
{
	struct drbd_peer_req *req =
		container_of(job, struct drbd_peer_req, job);
	struct drbd_peer_device *pd = req->pd;
	int volume = pd->dev->volume;
	int rv = 0;
	union drbd_wire_body body = {
		.block.sector = req->sector,
		.block.block_id = req->iv.id,
		.block.blksize = req->bytes,
	};
	struct bio_list to_free = BIO_EMPTY_LIST;
	struct drbd_state_pd *sp;
	u32 epoch = req->epoch;
	u32 fx, number;

	spin_lock_irq(&conn->res->st.lock);
	sp = drbd_states_pd(&conn->res->st, conn->node_id, volume);
	fx = drbd_peer_request_ack(&req->r,
				   sp && !cancel ? sp->old.repl : DRBD_R_OFF);
	number = drbd_peer_req_ack_type(conn, fx);
	if (number)
		body.block.seq_num = drbd_next_seq(pd);
	/* Remove the interval first: after the ack, the peer may rewrite it. */
	drbd_peer_req_apply_effects(req, fx & ~DRBD_PEER_FX_EPOCH_DONE,
				    &to_free);
	spin_unlock_irq(&conn->res->st.lock);
	if (number) {
		trace_drbd_peer_request_ack(pd, body.block.block_id,
					    body.block.sector,
					    body.block.blksize, number);
		rv = drbd_send_packet(conn, number, volume, &body, NULL, 0);
	}
	spin_lock_irq(&conn->res->st.lock);
	if (fx & DRBD_PEER_FX_EPOCH_DONE)
		drbd_epoch_write_done(conn, epoch);
	spin_unlock_irq(&conn->res->st.lock);
	drbd_free_payloads(&to_free);
	return rv;
}

static bool drbd_peer_req_is_discard(const struct drbd_peer_req *req)
{
	return req->r.flags & (DRBD_PEER_REQ_TRIM | DRBD_PEER_REQ_ZERO_OUT);
}

static void drbd_peer_req_complete(struct drbd_peer_req *req, bool failed)
{
	struct drbd_states *st = &req->pd->conn->res->st;
	struct bio_list to_free = BIO_EMPTY_LIST;
	unsigned long irq;

	trace_drbd_peer_request_complete(req->pd, req->iv.id, req->sector,
					 req->bytes, failed ? -EIO : 0);
	spin_lock_irqsave(&st->lock, irq);
	if (!failed)
		req->pd->dev->sectors[WRITE] += req->bytes >> SECTOR_SHIFT;
	drbd_peer_req_event(req, failed ? DRBD_PEER_REQ_EV_ERROR :
			    DRBD_PEER_REQ_EV_OK, &to_free);
	spin_unlock_irqrestore(&st->lock, irq);
	drbd_free_payloads(&to_free);
}

static void drbd_peer_req_endio(struct bio *bio)
{
	struct drbd_peer_req *req = bio->bi_private;
	struct drbd_device *dev = req->pd->dev;
	blk_status_t status = bio->bi_status;

	/* Change the disk state before the P_NEG_ACK is queued. */
	if (status) {
		drbd_err_ratelimited(req->pd, "write of the peer failed: %llus +%u: %d\n",
				     req->sector, req->bytes,
				     blk_status_to_errno(status));
		drbd_handle_io_error(dev);
	}
	drbd_peer_req_complete(req, status);
}

static void drbd_peer_req_discard_timeout(void *req)
{
	drbd_peer_req_complete(req, true);
}

/* A failed discard is no disk error, but failed zeroing is. */
static void drbd_peer_req_discard(struct drbd_peer_req *req)
{
	struct drbd_device *dev = req->pd->dev;
	struct block_device *bdev = drbd_data_bdev(dev->backing);
	bool zeroes = req->r.flags & DRBD_PEER_REQ_ZERO_OUT;
	unsigned int flags = zeroes ? DRBD_DISCARD_ZERO_OUT : 0;
	bool aligned = READ_ONCE(dev->disk_conf.discard_zeroes_if_aligned);
	struct drbd_backing *backing = dev->backing;
	struct drbd_tracked_io io;
	u64 sector = req->sector;
	u32 bytes = req->bytes;
	int err;

	if (req->r.flags & DRBD_PEER_REQ_TRIM)
		flags |= DRBD_DISCARD_TRIM;
	flags = drbd_discard_peer_flags(flags, drbd_can_discard(bdev), aligned);
	if (!drbd_tracked_io_begin(backing, &io, drbd_peer_req_discard_timeout,
				   req))
		return;
	err = drbd_issue_discard(bdev, sector, bytes, flags);
	if (!drbd_tracked_io_end(backing, &io))
		return;
	if (err && zeroes)
		drbd_handle_io_error(dev);
	drbd_peer_req_complete(req, err);
}

static void drbd_peer_req_submit_bio(struct drbd_peer_req *req)
{
	struct drbd_device *dev = req->pd->dev;
	struct bio *bio = req->bio;
	bool usable;

	spin_lock_irq(&dev->res->st.lock);
	usable = drbd_req_disk(dev) >= DRBD_D_INCONSISTENT;
	spin_unlock_irq(&dev->res->st.lock);
	if (!usable) {
		drbd_peer_req_complete(req, true);
		return;
	}
	if (req->superseded) {
		drbd_peer_req_complete(req, false);
		return;
	}
	trace_drbd_peer_request_submit(req->pd, req->opf, req->iv.id,
				       req->sector, req->bytes);
	if (drbd_peer_req_is_discard(req)) {
		drbd_peer_req_discard(req);
		return;
	}
	bio_set_dev(bio, drbd_data_bdev(dev->backing));
	bio->bi_iter.bi_sector = req->sector;
	bio->bi_opf = req->opf;
	bio->bi_private = req;
	bio->bi_end_io = drbd_peer_req_endio;
	drbd_payload_submit(dev, DRBD_FAULT_WRITE, bio);
}

static void drbd_peer_req_submit_work(struct work_struct *work)
{
	drbd_peer_req_submit_bio(container_of(work, struct drbd_peer_req,
					      work));
}

/* Discards sleep until they complete, so defer them to a worker. */
static void drbd_peer_req_submit(struct drbd_peer_req *req)
{
	if (drbd_peer_req_is_discard(req))
		queue_work(write_wq, &req->work);
	else
		drbd_peer_req_submit_bio(req);
}

static void drbd_peer_req_unblocked(struct drbd_interval *iv)
{
	struct drbd_peer_req *req = container_of(iv, struct drbd_peer_req, iv);

	if (drbd_peer_req_event(req, DRBD_PEER_REQ_EV_UNBLOCKED, NULL))
		queue_work(write_wq, &req->work);
}

/* If !ok, the disk is already marked failed, so submitting fails the write. */
static void drbd_peer_req_got_extents(struct drbd_al_ref *ex, bool ok)
{
	struct drbd_peer_req *req = container_of(ex, struct drbd_peer_req, ex);
	struct drbd_states *st = &req->pd->conn->res->st;

	spin_lock_irq(&st->lock);
	drbd_peer_req_event(req, DRBD_PEER_REQ_EV_AL_OBTAINED, NULL);
	spin_unlock_irq(&st->lock);
	drbd_peer_req_submit(req);
}

static enum drbd_peer_packet drbd_peer_write_type(const struct drbd_packet *p)
{
	switch (p->kind->number) {
	case DRBD_P_TRIM:
		return DRBD_PEER_TRIM;
	case DRBD_P_ZEROES:
		return DRBD_PEER_ZEROES;
	default:
		return DRBD_PEER_DATA;
	}
}

static int drbd_peer_write_allowed(struct drbd_connection *conn)
{
	enum drbd_cstate cstate = drbd_conn_cstate(conn);

	if (cstate != DRBD_C_CONNECTING)
		return cstate == DRBD_C_CONNECTED ? 0 : -ECONNRESET;
	drbd_err(conn, "it writes before it is connected\n");
	return -EPROTO;
}

/* Validate a write. Takes a disk reference if it sets @write->has_disk. */
static int drbd_peer_write_validate(struct drbd_peer_device *pd,
				    struct drbd_packet *p,
				    struct drbd_peer_write *write)
{
	const struct drbd_wire_data *w = &p->body.data;
	struct drbd_connection *conn = pd->conn;
	struct drbd_device *dev = pd->dev;
	enum drbd_peer_packet packet = drbd_peer_write_type(p);
	struct drbd_peer_fault fault;
	struct drbd_state_pd *sp;
	u32 size;

	size = packet == DRBD_PEER_DATA ? drbd_integrity_bytes(conn, p) :
					  w->size;
	drbd_volume_wait_size(dev, w->sector, size);
	*write = (struct drbd_peer_write) {
		.packet = packet,
		.sector = w->sector,
		.size = size,
		.dp_flags = w->dp_flags,
		.capacity = get_capacity(dev->disk),
		.protocol = conn->link.version,
		.wire_protocol = conn->conf.wire_protocol,
		.wzeroes = conn->link.features & DRBD_FF_WZEROES,
	};
	if (!drbd_peer_write_check(write, &fault)) {
		drbd_err(pd, "%s: bad %s 0x%llx, limit 0x%llx (%llus +%u)\n",
			 p->kind->name, fault.field, fault.value, fault.limit,
			 write->sector, write->size);
		return -EPROTO;
	}
	write->has_disk = drbd_get_ldev(dev);
	/* A misaligned bio would fail, and look like a disk error. */
	if (write->has_disk && write->packet != DRBD_PEER_TRIM &&
	    !IS_ALIGNED(write->sector << SECTOR_SHIFT | write->size,
			bdev_logical_block_size(drbd_data_bdev(dev->backing)))) {
		drbd_put_ldev(dev);
		drbd_err(pd, "%s: %llus +%u is misaligned\n", p->kind->name,
			 write->sector, write->size);
		return -EPROTO;
	}
	spin_lock_irq(&dev->res->st.lock);
	sp = drbd_states_pd(&dev->res->st, conn->node_id, dev->volume);
	write->peer_disk = sp ? sp->old.disk : DRBD_D_UNKNOWN;
	if (write->has_disk && drbd_req_disk(dev) < DRBD_D_INCONSISTENT) {
		write->has_disk = false;
		drbd_put_ldev(dev);
	}
	spin_unlock_irq(&dev->res->st.lock);
	return 0;
}

/* The caller holds the state lock. */
static void drbd_epoch_note_block_id(struct drbd_incoming *in, u64 id)
{
	if (!in->has_oldest)
		in->oldest = id;
	in->has_oldest = true;
	in->unflushed = true;
	in->youngest = id;
}

/* We have no disk: send P_NEG_ACK, but keep epoch and dagtag in step. */
static int drbd_peer_write_nack_diskless(struct drbd_peer_device *pd,
					 struct drbd_packet *p, u32 bytes)
{
	const struct drbd_wire_data *w = &p->body.data;
	struct drbd_connection *conn = pd->conn;
	struct drbd_incoming *in = &conn->in;
	struct drbd_peer_reply *reply;
	int rv;

	rv = drbd_integrity_drain(conn, p);
	if (rv)
		return rv;
	reply = drbd_block_reply_alloc(DRBD_P_NEG_ACK, pd, w->sector,
				       w->block_id, bytes);
	spin_lock_irq(&conn->res->st.lock);
	drbd_incoming_epoch(conn, in->last)->e.size++;
	drbd_dagtag_receive(&in->dagtag, bytes);
	drbd_dagtag_advanced(conn);
	drbd_epoch_note_block_id(in, w->block_id);
	drbd_reply_queue(conn, reply);
	spin_unlock_irq(&conn->res->st.lock);
	return 0;
}

/*
 * Two Primaries of protocol 86 to 101 agree on the order of concurrent writes
 * instead of disconnecting. The node without DRBD_TRANSPORT_TIEBREAKER delays
 * the peer's write until its own is answered. So the resolving node's write is
 * the last one there, and has to be here as well: either it covers the peer's,
 * which is then not written, or it is repeated afterwards.
 *
 * The peer gets a plain P_WRITE_ACK in both cases. After P_SUPERSEDED or
 * P_RETRY_WRITE, the set size that the 8.4 driver expects in P_BARRIER_ACK
 * depends on its timing.
 */
static void drbd_resolve_concurrent_writes(struct drbd_peer_req *req)
{
	struct drbd_connection *conn = req->pd->conn;
	struct drbd_device *dev = req->pd->dev;
	struct drbd_interval *iv = NULL;
	bool resolves;

	lockdep_assert_held(&conn->res->st.lock);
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

	lockdep_assert_held(&req->pd->dev->res->st.lock);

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

static struct drbd_peer_req *drbd_peer_req_alloc(struct drbd_peer_device *pd,
						 const struct drbd_wire_data *w,
						 u32 bytes)
{
	struct drbd_peer_req *req = mempool_alloc(write_pool, GFP_NOIO);

	*req = (struct drbd_peer_req) {
		.pd = pd,
		.sector = w->sector,
		.bytes = bytes,
		.opf = REQ_OP_WRITE,
		.job.run = drbd_peer_req_send_ack,
		.extents = drbd_al_extents(w->sector, bytes),
		.begun = get_jiffies_64(),
	};
	if (w->dp_flags & DRBD_DP_RW_SYNC)
		req->opf |= REQ_SYNC;
	if (w->dp_flags & DRBD_DP_FUA)
		req->opf |= REQ_FUA;
	if (w->dp_flags & DRBD_DP_FLUSH)
		req->opf |= REQ_PREFLUSH;
	INIT_LIST_HEAD(&req->ex.entry);
	INIT_WORK(&req->work, drbd_peer_req_submit_work);
	drbd_interval_init(&req->iv, w->sector, bytes, DRBD_INTERVAL_PEER_WRITE,
			   pd->conn->node_id, drbd_peer_req_unblocked);
	req->iv.id = w->block_id;
	return req;
}

/* Returns true if the write can be submitted now. */
static bool drbd_peer_req_accept(struct drbd_peer_req *req,
				 struct drbd_peer_write *write,
				 struct drbd_peer_reply *recv_ack)
{
	struct drbd_peer_device *pd = req->pd;
	struct drbd_incoming *in = &pd->conn->in;
	u32 fx;

	lockdep_assert_held(&req->pd->dev->res->st.lock);

	trace_drbd_peer_request_receive(pd, req->opf, req->iv.id, req->sector,
					req->bytes);
	pd->dev->requests++;
	req->epoch = in->last;
	drbd_interval_insert(pd->dev, &req->iv);
	write->blocked = drbd_interval_blocked(pd->dev, &req->iv);
	fx = drbd_peer_request_accept(&req->r, write);
	/* Insert the interval first: waiters for this dagtag rely on it. */
	req->dagtag = drbd_dagtag_receive(&in->dagtag, req->bytes);
	drbd_dagtag_advanced(pd->conn);
	drbd_epoch_note_block_id(in, req->iv.id);
	if (write->packet == DRBD_PEER_DATA)
		pd->received += req->bytes >> SECTOR_SHIFT;
	if (recv_ack && fx & DRBD_PEER_FX_RECV_ACK) {
		trace_drbd_peer_request_ack(pd, req->iv.id, req->sector,
					    req->bytes, DRBD_P_RECV_ACK);
		drbd_reply_queue(pd->conn, recv_ack);
	}
	return drbd_peer_req_apply_effects(req, fx, NULL);
}

/* Start a fully received write. Consumes @req, even on error. */
static int drbd_peer_req_start(struct drbd_peer_req *req,
			       struct drbd_peer_write *write)
{
	struct drbd_peer_reply *recv_ack = NULL;
	struct drbd_device *dev = req->pd->dev;
	struct drbd_states *st = &dev->res->st;
	bool now = false;
	bool collision;

	if (drbd_peer_write_wants_recv_ack(write))
		recv_ack = drbd_block_reply_alloc(DRBD_P_RECV_ACK, req->pd,
						  req->sector, req->iv.id,
						  req->bytes);
	spin_lock_irq(&st->lock);
	collision = drbd_peer_req_conflicts(req);
	if (!collision)
		now = drbd_peer_req_accept(req, write, recv_ack);
	else if (req->bio)
		drbd_incoming_pages_done(req->pd->conn, req->bytes);
	spin_unlock_irq(&st->lock);
	if (!collision) {
		if (now)
			drbd_peer_req_submit(req);
		return 0;
	}
	if (recv_ack)
		drbd_reply_free(recv_ack);
	if (req->bio)
		drbd_payload_free(req->bio);
	mempool_free(req, write_pool);
	drbd_put_ldev(dev);
	return -EPROTO;
}

static int drbd_peer_write_receive(struct drbd_peer_device *pd,
				   struct drbd_packet *p,
				   struct drbd_peer_write *write)
{
	struct drbd_connection *conn = pd->conn;
	struct drbd_peer_req *req = drbd_peer_req_alloc(pd, &p->body.data,
							write->size);
	struct bio *bio;

	if (write->packet != DRBD_PEER_DATA)
		return drbd_peer_req_start(req, write);
	drbd_incoming_throttle(conn, write->size);
	bio = drbd_integrity_receive(conn, p, write->sector);
	if (!IS_ERR(bio)) {
		req->bio = bio;
		return drbd_peer_req_start(req, write);
	}
	spin_lock_irq(&conn->res->st.lock);
	drbd_incoming_pages_done(conn, write->size);
	spin_unlock_irq(&conn->res->st.lock);
	mempool_free(req, write_pool);
	drbd_put_ldev(pd->dev);
	return PTR_ERR(bio);
}

static int drbd_got_write(struct drbd_peer_device *pd, struct drbd_packet *p)
{
	struct drbd_connection *conn = pd->conn;
	struct drbd_peer_write write;
	u32 extents;
	int rv;

	rv = drbd_peer_write_allowed(conn) ?:
	     drbd_seq_wait(pd, p->body.data.seq_num) ?:
	     drbd_peer_write_validate(pd, p, &write);
	if (rv)
		return rv;
	if (!write.has_disk)
		return drbd_peer_write_nack_diskless(pd, p, write.size);
	if (drbd_fault(pd->dev->minor, DRBD_FAULT_PEER_ALLOC)) {
		drbd_put_ldev(pd->dev);
		return -ENOMEM;
	}
	extents = drbd_al_extents(write.sector, write.size);
	rv = drbd_peer_write_ensure_al_room(conn, pd->dev, extents);
	if (!rv)
		return drbd_peer_write_receive(pd, p, &write);
	drbd_put_ldev(pd->dev);
	return rv;
}

/* Takes effect only after all earlier writes have completed. */
static int drbd_got_out_of_sync(struct drbd_peer_device *pd,
				const struct drbd_packet *p)
{
	const struct drbd_wire_block *w = &p->body.block;
	struct drbd_connection *conn = pd->conn;

	if (drbd_check_packet_range(pd, p, w->sector, w->blksize))
		return -EPROTO;
	if (!drbd_incoming_wait(conn, &conn->in.active) ||
	    !drbd_incoming_wait(conn, &conn->in.unsent))
		return -ECONNRESET;
	drbd_io_ops->overwritten(pd, w->sector, w->blksize);
	spin_lock_irq(&conn->res->st.lock);
	drbd_oos_update_peer(pd->dev, conn->node_id, w->sector, w->blksize,
			     true);
	spin_unlock_irq(&conn->res->st.lock);
	return 0;
}

static int drbd_got_dagtag(struct drbd_connection *conn, u64 dagtag)
{
	spin_lock_irq(&conn->res->st.lock);
	drbd_dagtag_receive_set(&conn->in.dagtag, dagtag);
	drbd_dagtag_advanced(conn);
	spin_unlock_irq(&conn->res->st.lock);
	return 0;
}

/*
 * Data stream dispatch, in the receiver. @pd is NULL for packets without a
 * volume. Returns -EOPNOTSUPP if the packet is not handled here.
 */
int drbd_peer_write_packet(struct drbd_connection *conn,
			   struct drbd_peer_device *pd, struct drbd_packet *p)
{
	switch (p->kind->number) {
	case DRBD_P_BARRIER:
		return drbd_got_barrier(conn, p->body.barrier.barrier);
	case DRBD_P_DAGTAG:
		return drbd_got_dagtag(conn, p->body.dagtag.dagtag);
	case DRBD_P_DATA:
	case DRBD_P_TRIM:
	case DRBD_P_ZEROES:
		return pd ? drbd_got_write(pd, p) : -EPROTO;
	case DRBD_P_OUT_OF_SYNC:
		return pd ? drbd_got_out_of_sync(pd, p) : -EPROTO;
	case DRBD_P_DATA_REQUEST:
		return pd ? drbd_got_data_request(conn, pd, p) : -EPROTO;
	default:
		return -EOPNOTSUPP;
	}
}

/*
 * Control stream dispatch, in softirq context. Returns -EOPNOTSUPP if the
 * packet is not handled here.
 */
int drbd_peer_write_control(struct drbd_connection *conn, u32 number,
			    int volume, const union drbd_wire_body *body)
{
	if (number != DRBD_P_PEER_ACK)
		return -EOPNOTSUPP;
	return drbd_got_peer_ack(conn, body->dagtag.dagtag, body->dagtag.mask);
}

int drbd_peer_pool_init(void)
{
	int err = -ENOMEM;

	write_cache = KMEM_CACHE(drbd_peer_req, 0);
	if (!write_cache)
		return -ENOMEM;
	write_pool = mempool_create_slab_pool(drbd_mempool_size(POOL_WRITES),
					      write_cache);
	if (!write_pool)
		goto destroy_cache;
	write_wq = alloc_workqueue("drbd_peer", WQ_UNBOUND | WQ_MEM_RECLAIM, 0);
	if (!write_wq)
		goto destroy_pool;
	err = drbd_reply_init();
	if (err)
		goto destroy_wq;
	err = drbd_peer_read_init();
	if (!err)
		return 0;
	drbd_reply_exit();
destroy_wq:
	destroy_workqueue(write_wq);
destroy_pool:
	mempool_destroy(write_pool);
destroy_cache:
	kmem_cache_destroy(write_cache);
	return err;
}

void drbd_peer_pool_exit(void)
{
	drbd_peer_read_exit();
	drbd_reply_exit();
	destroy_workqueue(write_wq);
	mempool_destroy(write_pool);
	kmem_cache_destroy(write_cache);
}

void drbd_incoming_init(struct drbd_connection *conn)
{
	INIT_LIST_HEAD(&conn->in.order);
	INIT_LIST_HEAD(&conn->in.starved);
}

/* Reset the receive side. Called by the receiver after the handshake. */
void drbd_incoming_up(struct drbd_connection *conn)
{
	struct drbd_peer_device *pd;
	unsigned long i;

	spin_lock_irq(&conn->res->st.lock);
	drbd_epochs_reset(conn);
	rcu_read_lock();
	xa_for_each(&conn->peer_devices, i, pd)
		pd->in = (struct drbd_incoming_device) {};
	rcu_read_unlock();
	spin_unlock_irq(&conn->res->st.lock);
	drbd_write_order_update(conn->res);
}

/*
 * Drop unacknowledged writes that have not been submitted. To the peer, they
 * were lost in transit.
 */
static void drbd_peer_writes_cancel(struct drbd_connection *conn,
				    struct bio_list *to_free)
{
	struct drbd_peer_req *req, *next;

	lockdep_assert_held(&conn->res->st.lock);

	list_for_each_entry_safe(req, next, &conn->in.order, order) {
		if (req->r.flags & DRBD_PEER_REQ_RECV_ACKED)
			continue;
		switch (req->r.stage) {
		case DRBD_PEER_REQ_WAIT_AL:
			if (!drbd_actlog_cancel_get(req->pd->dev, &req->ex))
				break;
			fallthrough;
		case DRBD_PEER_REQ_WAIT_CONFLICT:
			drbd_peer_req_event(req, DRBD_PEER_REQ_EV_CANCEL,
					    to_free);
			break;
		default:
			break;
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
	struct bio_list to_free = BIO_EMPTY_LIST;

	spin_lock_irq(&st->lock);
	drbd_peer_writes_cancel(conn, &to_free);
	/* Other writes may need the extents. */
	drbd_peer_writes_release_unacked(conn);
	spin_unlock_irq(&st->lock);
	drbd_free_payloads(&to_free);
	wait_event(st->wait, !READ_ONCE(in->active) && !READ_ONCE(in->reads));
	/* No P_BARRIER will end the last epoch. */
	if (in->unflushed &&
	    READ_ONCE(conn->res->write_order) >= DRBD_ORDER_FLUSH)
		drbd_incoming_flush(conn);
	spin_lock_irq(&st->lock);
	drbd_peer_writes_release_unacked(conn);
	drbd_epochs_reset(conn);
	drbd_dagtag_lost(&in->dagtag);
	spin_unlock_irq(&st->lock);
}
