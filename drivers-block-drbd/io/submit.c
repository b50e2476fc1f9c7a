// SPDX-License-Identifier: GPL-2.0-only
/*
 * Application request submission
 *
 * A bio waits until the state admits it, and then becomes a request.
 * A write next waits for its activity log extents and for overlapping requests.
 * Finally, in one critical section, it gets its dagtag and epoch, and the local
 * disk and the peers that receive it are chosen.
 *
 * If nothing has to be waited for, all of that is a single critical section,
 * which a batch of writes shares.
 * Reads from a healthy disk skip it altogether.
 */

#include <linux/bio.h>
#include <linux/blkdev.h>
#include <linux/delay.h>
#include <linux/hashtable.h>
#include <linux/sizes.h>
#include <linux/slab.h>
#include <linux/wait_bit.h>

#include "../meta/meta.h"
#include "../meta/size_rules.h"
#include "../net/net.h"
#include "../state/log.h"
#include "../state/trace.h"
#include "io.h"

/* Limits of a batch of writes */
#define BATCH_BIOS	32
#define BATCH_BYTES	SZ_128K
/* With this many writes in flight, further ones are batched by the worker. */
#define BUSY_WRITES	2
/* The worker pauses as long as it takes to start this many writes of 4 KiB. */
#define GATHER_WRITES	4
/* Upper limit of that time, in microseconds */
#define GATHER_MAX_US	1000
/* Pausing ends after this many batches with few writes in flight. */
#define GATHER_BATCHES	16
/* The default max-io-depth; a lower one rules out direct reads. */
#define DIRECT_READ_DEPTH	8000

/* A read that goes to the backing device without a struct drbd_req */
struct drbd_direct_read {
	struct drbd_device *dev;
	unsigned long begun;
	struct bio clone;
};

static struct bio_set drbd_clone_bio_set;
static struct bio_set drbd_split_bio_set;
/* Not shared: its work waits for memory that other work items free. */
static struct workqueue_struct *submit_wq;

int drbd_submit_init(void)
{
	int err;

	submit_wq = alloc_workqueue("drbd_submit", WQ_UNBOUND | WQ_MEM_RECLAIM, 0);
	if (!submit_wq)
		return -ENOMEM;
	err = bioset_init(&drbd_clone_bio_set, BIO_POOL_SIZE,
			  offsetof(struct drbd_direct_read, clone),
			  BIOSET_PERCPU_CACHE);
	if (!err)
		err = bioset_init(&drbd_split_bio_set, BIO_POOL_SIZE, 0, 0);
	if (err)
		drbd_submit_exit();
	return err;
}

void drbd_submit_exit(void)
{
	bioset_exit(&drbd_split_bio_set);
	bioset_exit(&drbd_clone_bio_set);
	destroy_workqueue(submit_wq);
}

void drbd_submit_kick(struct drbd_device *dev)
{
	queue_work(submit_wq, &dev->ready_work);
}

/*
 * A negative ack can overtake the P_STATE that explains it, and only that tells
 * whether the disk stays attached. Until it arrives, an immediate retry would
 * be refused again, at the speed of the network.
 */
void drbd_req_retry_later(struct drbd_device *dev, struct bio *bio)
{
	lockdep_assert_held(&dev->res->st.lock);

	bio_list_add(&dev->refused, bio);
	queue_delayed_work(submit_wq, &dev->refused_work, HZ / 10);
}

void drbd_req_refused_work(struct work_struct *work)
{
	struct drbd_device *dev =
		container_of(work, struct drbd_device, refused_work.work);

	guard(spinlock_irq)(&dev->res->st.lock);
	bio_list_merge_init(&dev->waiting, &dev->refused);
	drbd_req_kick_waiting(dev);
}

static bool drbd_req_must_fail(struct drbd_device *dev, bool write)
{
	return drbd_io_state(dev)->error ||
	       (write && dev->res->st.s.old.role != DRBD_ROLE_PRIMARY);
}

/* Say why @req fails. An empty flush stays silent: a reader may fsync(). */
static void drbd_req_log_refusal(struct drbd_req *req)
{
	struct drbd_device *dev = req->dev;
	bool write = op_is_write(req->op);

	if (!req->r.size)
		return;
	if (write && dev->res->st.s.old.role != DRBD_ROLE_PRIMARY)
		drbd_err_ratelimited(dev, "Rejected WRITE request, not in Primary role.\n");
	else if (!drbd_io_state(dev)->accessible ||
		 !drbd_req_must_fail(dev, write))
		drbd_err_ratelimited(dev, "IO ERROR: neither local nor remote data, sector %llu+%u\n",
				     req->sector, req->r.size >> SECTOR_SHIFT);
}

/*
 * Since the block layer has checked the bio, a new peer may have raised the
 * block size, or the device may have shrunk to make room for metadata.
 */
static bool drbd_req_is_valid(const struct drbd_req *req)
{
	struct drbd_device *dev = req->dev;
	u32 block = queue_logical_block_size(dev->disk->queue);
	u64 capacity = get_capacity(dev->disk);

	if (!req->r.size ||
	    (drbd_bio_within_limits(block, req->sector, req->r.size) &&
	     req->sector + (req->r.size >> SECTOR_SHIFT) <= capacity))
		return true;
	drbd_err_ratelimited(dev, "bad bio: %llus +%u, size %llus, logical blocks of %u\n",
			     req->sector, req->r.size, capacity, block);
	return false;
}

static struct drbd_admit_state drbd_admission_inputs(struct drbd_device *dev,
						     bool write)
{
	const struct drbd_io_state *io = drbd_io_state(dev);
	struct drbd_state_dev *sd = drbd_req_state(dev);

	return (struct drbd_admit_state) {
		.io_error = io->error,
		.suspended = io->suspended,
		.suspend_count = dev->suspended,
		.unstable = io->unstable,
		.want_new_uuid = (sd && sd->old.want_new_uuid) ||
				 dev->generating,
		.await_peers = unlikely(dev->uuid_sent_at) && write &&
			       drbd_new_uuid_awaits_peers(dev),
		.in_flight = dev->in_flight[write],
		.limit = dev->res->opts.nr_requests,
	};
}

static enum drbd_admission drbd_admission_check(struct drbd_device *dev,
						bool write)
{
	const struct drbd_admit_state admit = drbd_admission_inputs(dev, write);

	if (write && !admit.io_error &&
	    dev->res->nr_settled >= DRBD_MAX_SETTLED)
		return DRBD_ADMIT_WAIT;
	return drbd_admit_request(&admit);
}

static bool drbd_op_discards_or_zeroes(blk_opf_t op)
{
	return (op & REQ_OP_MASK) == REQ_OP_DISCARD ||
	       (op & REQ_OP_MASK) == REQ_OP_WRITE_ZEROES;
}

/* Failed discards and readahead are no disk errors; failed zeroing is. */
static bool drbd_req_may_fail(const struct drbd_req *req)
{
	return (req->op & REQ_OP_MASK) == REQ_OP_DISCARD ||
	       req->op & REQ_RAHEAD;
}

static enum drbd_request_event drbd_req_error_event(const struct drbd_req *req)
{
	if ((req->op & REQ_OP_MASK) == REQ_OP_DISCARD)
		return DRBD_REQ_EV_LOCAL_DISCARD_ERROR;
	if (req->r.state & DRBD_REQ_WRITE)
		return DRBD_REQ_EV_LOCAL_WRITE_ERROR;
	if (req->op & REQ_RAHEAD || drbd_error_is_request_fault(req->r.error))
		return DRBD_REQ_EV_LOCAL_READ_AHEAD_ERROR;
	return DRBD_REQ_EV_LOCAL_READ_ERROR;
}

static enum drbd_fault drbd_op_fault_type(blk_opf_t op)
{
	if (op_is_write(op))
		return DRBD_FAULT_WRITE;
	return op & REQ_RAHEAD ? DRBD_FAULT_READ_AHEAD : DRBD_FAULT_READ;
}

/* Does any peer get this write? If so, a local failure causes divergence. */
static bool drbd_req_is_replicated(struct drbd_req *req)
{
	int node;

	guard(spinlock_irqsave)(&req->dev->res->st.lock);
	drbd_request_for_each_peer(&req->r, node) {
		if (req->r.net[node] & DRBD_REQ_EXP_BARRIER_ACK)
			return true;
	}
	return false;
}

/*
 * With pass_on, a read error on the last good disk only fails that read. It has
 * changed no data, and all further I/O would fail on an Inconsistent disk.
 */
static bool drbd_read_error_is_final(struct drbd_device *dev)
{
	guard(spinlock_irqsave)(&dev->res->st.lock);
	return dev->disk_conf.on_io_error == DRBD_IO_ERROR_PASS_ON &&
	       drbd_req_disk(dev) == DRBD_D_UP_TO_DATE &&
	       !~drbd_io_state(dev)->stale;
}

/*
 * Mark a write that the local disk has failed. Call before applying on-io-error:
 * with pass_on, a sync target goes on, and must not finish without the block.
 * Any context.
 */
void drbd_mark_unwritten(struct drbd_device *dev, u64 sector, u32 bytes)
{
	guard(spinlock_irqsave)(&dev->res->st.lock);
	dev->out_of_sync_serial = dev->interval_serial;
	drbd_oos_update(dev, DRBD_BM_ALL_SLOTS, 0, sector, bytes);
}

/*
 * The local disk is usually done before the peers are. A write that waits for
 * an ack cannot complete anyway, so its success is only noted, without the
 * state lock. drbd_req_collect_local() picks it up later.
 */
static void drbd_req_local_complete(struct bio *bio)
{
	struct drbd_req *req = bio->bi_private;
	struct drbd_device *dev = req->dev;
	int error = blk_status_to_errno(bio->bi_status);
	struct bio *pinned = NULL;
	unsigned long irq;
	bool final;

	atomic_dec(&dev->local_bios);
	final = error && !op_is_write(req->op) && drbd_read_error_is_final(dev);
	if (error && op_is_write(req->op) && !drbd_req_may_fail(req))
		drbd_mark_unwritten(dev, req->sector, req->r.size);
	if (error && !final && !drbd_req_may_fail(req) &&
	    (!drbd_error_is_request_fault(error) ||
	     drbd_req_is_replicated(req))) {
		drbd_note_io_error(dev->backing, drbd_data_bdev(dev->backing),
				   req->op, error, req->flushes);
		drbd_handle_request_error(dev, req->op);
	}
	if (!op_is_write(req->op) && drbd_backing_stale(dev->backing))
		error = -EIO;
	bio_put(bio);
	req->local = NULL;
	if (!error && atomic_cmpxchg(&req->iv.lazy, DRBD_LAZY_ALLOWED,
				     DRBD_LAZY_COMPLETED) == DRBD_LAZY_ALLOWED)
		goto out;
	spin_lock_irqsave(&dev->res->st.lock, irq);
	req->r.error = error;
	if (final)
		req->r.state |= DRBD_REQ_NO_RETRY;
	if (req->r.state & DRBD_REQ_LOCAL_ABORTED) {
		drbd_req_hold_pages(req, false);
		pinned = drbd_req_unpin_master(req);
	}
	if (req->r.state & DRBD_REQ_WRITE)
		drbd_interval_advance(dev, &req->iv,
				      DRBD_INTERVAL_BACKING_COMPLETED);
	drbd_req_event(req, error ? drbd_req_error_event(req) :
		       DRBD_REQ_EV_LOCAL_OK, DRBD_NO_NODE, false);
	drbd_req_unlock(dev->res, irq);
	if (pinned)
		bio_endio(pinned);
out:
	drbd_put_ldev(dev);
}

static void drbd_req_bounce_endio(struct bio *bio)
{
	struct drbd_req *req = bio->bi_private;
	struct drbd_states *st = &req->dev->res->st;
	unsigned long irq;
	bool aborted;

	spin_lock_irqsave(&st->lock, irq);
	aborted = req->r.state & DRBD_REQ_LOCAL_ABORTED;
	req->bounced = false;
	spin_unlock_irqrestore(&st->lock, irq);
	if (!aborted && !bio->bi_status && !op_is_write(req->op)) {
		bio->bi_iter = (struct bvec_iter) { .bi_size = req->r.size };
		bio_copy_data(req->master, bio);
	}
	bio_free_pages(bio);
	drbd_req_local_complete(bio);
}

/* Leave a request whose submission sleeps to drbd_req_discard_work(). */
static void drbd_req_queue_discard(struct drbd_req *req)
{
	struct drbd_device *dev = req->dev;

	guard(spinlock_irqsave)(&dev->res->st.lock);
	list_add_tail(&req->entry, &dev->discards);
	queue_work(drbd_disk_wq, &dev->discard_work);
}

/* Should a write that has ended with @status be retried from a copy? */
static bool drbd_req_needs_copy(struct drbd_req *req, blk_status_t status)
{
	if (!status || (req->op & REQ_OP_MASK) != REQ_OP_WRITE)
		return false;
	/* A guard check also fails if user space has changed its buffer. */
	if (status == BLK_STS_PROTECTION)
		return req->r.size;
	return drbd_error_is_request_fault(blk_status_to_errno(status)) &&
	       drbd_req_is_replicated(req);
}

static void drbd_req_local_endio(struct bio *bio)
{
	struct drbd_req *req = bio->bi_private;

	if (READ_ONCE(req->saved) || drbd_req_needs_copy(req, bio->bi_status))
		drbd_req_queue_discard(req);
	else
		drbd_req_local_complete(bio);
}

/*
 * The backing device rejected a write that peers have accepted, and failing it
 * would leave the replicas different. Peers write from whole pages, so retry
 * with such a copy.
 */
static blk_status_t drbd_req_retry_write_copy(struct drbd_req *req)
{
	struct bio *copy = drbd_payload_alloc(req->r.size);
	struct bio *local = req->local;
	blk_status_t status;

	/* Without req->bvecs it is never aborted, so req->master is valid. */
	if (req->bvecs)
		local->bi_iter = (struct bvec_iter) { .bi_size = req->r.size };
	else
		local->bi_iter = req->master->bi_iter;
	bio_copy_data(copy, local);
	bio_set_dev(copy, drbd_data_bdev(req->dev->backing));
	copy->bi_iter.bi_sector = req->sector;
	copy->bi_opf = REQ_OP_WRITE |
		       (req->op & (REQ_SYNC | REQ_PREFLUSH | REQ_FUA));
	submit_bio_wait(copy);
	status = copy->bi_status;
	drbd_payload_free(copy);
	return status;
}

static void drbd_req_repeat_endio(struct bio *saved)
{
	struct drbd_req *req = saved->bi_private;

	req->local->bi_status = saved->bi_status;
	drbd_req_local_complete(req->local);
}

/*
 * If the write was aborted, the disk may have stored what its pages held later.
 * Overwrite that with the saved data. Don't wait: the detach would then take
 * one timeout of a dead disk for each write. Returns false if nothing is saved.
 */
static bool drbd_req_repeat_aborted(struct drbd_req *req)
{
	struct bio *saved;

	scoped_guard(spinlock_irq, &req->dev->res->st.lock)
		saved = req->saved;
	if (!saved)
		return false;
	bio_set_dev(saved, drbd_data_bdev(req->dev->backing));
	saved->bi_iter.bi_sector = req->sector;
	saved->bi_private = req;
	saved->bi_end_io = drbd_req_repeat_endio;
	submit_bio(saved);
	return true;
}

static struct drbd_req *drbd_req_next_discard(struct drbd_device *dev)
{
	struct drbd_req *req;

	guard(spinlock_irq)(&dev->res->st.lock);
	req = list_first_entry_or_null(&dev->discards, struct drbd_req, entry);
	if (!req)
		return NULL;
	list_del_init(&req->entry);
	req->at_disk = get_jiffies_64();
	return req;
}

/* Execute discards and write-zeroes, and retry rejected or aborted writes. */
void drbd_req_discard_work(struct work_struct *work)
{
	struct drbd_device *dev =
		container_of(work, struct drbd_device, discard_work);
	struct drbd_req *req;
	struct bio *local;
	int err;

	while ((req = drbd_req_next_discard(dev))) {
		unsigned int flags = DRBD_DISCARD_TRIM;

		local = req->local;
		if (!drbd_op_discards_or_zeroes(req->op)) {
			if (drbd_req_repeat_aborted(req))
				continue;
			local->bi_status = drbd_req_retry_write_copy(req);
			/* An abort may have come before the data was copied. */
			if (!drbd_req_repeat_aborted(req))
				drbd_req_local_complete(local);
			continue;
		}
		if ((req->op & REQ_OP_MASK) == REQ_OP_WRITE_ZEROES)
			flags = DRBD_DISCARD_ZERO_OUT |
				(req->op & REQ_NOUNMAP ? 0 : DRBD_DISCARD_TRIM);
		err = drbd_issue_discard(drbd_data_bdev(dev->backing),
					 req->sector, req->r.size, flags,
					 false);
		local->bi_status = errno_to_blk_status(err);
		bio_endio(local);
	}
}

static enum drbd_request_event
drbd_write_event(const struct drbd_connection *conn)
{
	switch (conn->conf.wire_protocol) {
	case DRBD_PROTOCOL_A:
		return DRBD_REQ_EV_NET_WRITE_A;
	case DRBD_PROTOCOL_B:
		return DRBD_REQ_EV_NET_WRITE_B;
	default:
		return DRBD_REQ_EV_NET_WRITE_C;
	}
}

/* Returns true if a peer is going to acknowledge the write. */
static bool drbd_req_assign_peers(struct drbd_req *req)
{
	struct drbd_device *dev = req->dev;
	const struct drbd_io_state *io = drbd_io_state(dev);
	struct drbd_resource *res = dev->res;
	struct drbd_connection *conn;
	bool acked = false;
	unsigned long i;

	drbd_for_each_connection_rcu(res, i, conn) {
		if (!conn->out.up)
			continue;
		if (io->send_data & drbd_node_mask(i)) {
			drbd_req_event(req, drbd_write_event(conn), i, false);
			drbd_epoch_limit(&res->epoch, conn->conf.max_epoch_size,
					 drbd_op_discards_or_zeroes(req->op),
					 conn->link.version);
			drbd_req_event(req, DRBD_REQ_EV_READY, i, false);
			drbd_ahead_check(conn, dev);
			acked |= conn->conf.wire_protocol != DRBD_PROTOCOL_A;
		} else if (io->send_oos & drbd_node_mask(i)) {
			conn->out.mix.any = true;
			conn->out.mix.nr = req->epoch;
			dev->oos_unsent |= drbd_node_mask(i);
			drbd_req_event(req, DRBD_REQ_EV_NET_OUT_OF_SYNC, i,
				       false);
			res->senders_due |= drbd_node_mask(i);
		}
	}
	return acked;
}

static void drbd_req_assign_dagtag_epoch(struct drbd_req *req)
{
	u64 data = drbd_io_state(req->dev)->send_data;
	struct drbd_resource *res = req->dev->res;
	struct drbd_connection *conn;
	unsigned long i;

	if (req->r.size) {
		req->dagtag = drbd_dagtag_write(&res->dagtag, req->r.size);
		req->uuid = drbd_write_uuid(req->dev, res->node_id);
		req->exposed = req->dev->generating ? 0 :
						      req->dev->uuids.exposed;
		drbd_for_each_connection_rcu(res, i, conn) {
			if (conn->out.up && data & drbd_node_mask(i))
				drbd_epoch_close_before_data(&res->epoch,
							     &conn->out.mix);
			else if (conn->out.up)
				drbd_sender_skip_write(conn, req->dagtag);
		}
	}
	req->epoch = drbd_epoch_add(&res->epoch, req->r.size);
}

/*
 * Let a flush succeed even without a disk if there is an UpToDate peer. Those
 * with protocol C have flushed; with A and B, the flush does not wait for that.
 */
static void drbd_req_flush_mark_peers(struct drbd_req *req)
{
	u64 nodes;

	for (nodes = ~drbd_io_state(req->dev)->stale; nodes; nodes &= nodes - 1)
		drbd_req_event(req, DRBD_REQ_EV_FLUSH_COVERED, __ffs64(nodes),
			       false);
}

/* The oldest epoch that a peer with protocol C has yet to confirm as stable. */
static u32 drbd_oldest_unstable_epoch(struct drbd_resource *res)
{
	u16 mask = DRBD_REQ_NET_DONE;
	struct drbd_connection *conn;
	u32 oldest = res->epoch.nr;
	unsigned long i;

	/* While I/O is suspended, a lost peer may still come back. */
	if (!drbd_state_suspended(&res->st.s, DRBD_OLD))
		mask |= DRBD_REQ_NET_LOST;
	guard(rcu)();
	drbd_for_each_connection_rcu(res, i, conn) {
		/* The protocol may have changed since a write was sent. */
		bool all = conn->conf.wire_protocol == DRBD_PROTOCOL_C;
		struct drbd_req *req = drbd_log_oldest_unconfirmed(conn, !all);
		u16 want = all ? DRBD_REQ_EXP_BARRIER_ACK :
				 DRBD_REQ_EXP_WRITE_ACK;

		while (req && (req->r.net[i] & (mask | want)) != want)
			req = drbd_log_next_write(req);
		if (req && !drbd_epoch_reached(req->epoch, oldest))
			oldest = req->epoch;
	}
	return oldest;
}

/*
 * An empty flush is not sent. The completion of a write closes its epoch, and
 * peers flush before they send P_BARRIER_ACK. So a flush has to wait only until
 * the peers with protocol C have acknowledged the epochs before its own.
 *
 * The caller drops the state lock with drbd_req_unlock().
 */
void drbd_release_flushes(struct drbd_resource *res)
{
	struct drbd_req *req, *next;
	u32 unstable;

	lockdep_assert_held(&res->st.lock);
	if (list_empty(&res->flushes))
		return;
	unstable = drbd_oldest_unstable_epoch(res);
	list_for_each_entry_safe(req, next, &res->flushes, entry) {
		const struct drbd_io_state *io = drbd_io_state(req->dev);

		if (!drbd_epoch_reached(unstable, req->epoch))
			break;
		/*
		 * A lost peer may not have flushed, and can be promoted until
		 * there is a new current UUID. Its requests no longer hold up
		 * the flush if another volume's failure has cancelled them.
		 */
		if (io->suspended && !io->error &&
		    (!io->accessible ||
		     drbd_req_state(req->dev)->old.want_new_uuid))
			continue;
		list_del_init(&req->entry);
		drbd_req_flush_mark_peers(req);
		drbd_req_event(req, DRBD_REQ_EV_SUBMITTED, DRBD_NO_NODE, false);
	}
}

/* Free the local bio of an unstarted request, if it has one. */
static void drbd_req_drop_local_bio(struct drbd_req *req)
{
	if (!req->local)
		return;
	if (req->bounced)
		bio_free_pages(req->local);
	bio_put(req->local);
	req->local = NULL;
	req->bounced = false;
	drbd_put_ldev(req->dev);
}

/* Don't submit to a failed or detaching disk. */
static void drbd_req_drop_failed_disk(struct drbd_req *req)
{
	if (drbd_req_disk(req->dev) < DRBD_D_INCONSISTENT)
		drbd_req_drop_local_bio(req);
}

/* The local bio, if it is to be submitted, is added to @submit. */
static void drbd_req_begin_write(struct drbd_req *req, struct bio_list *submit)
{
	struct drbd_device *dev = req->dev;
	const struct drbd_admit_state admit = drbd_admission_inputs(dev, true);
	const struct drbd_io_state *io = drbd_io_state(dev);
	struct drbd_resource *res = dev->res;
	u32 epoch = res->epoch.nr;
	bool acked = false;

	drbd_req_drop_failed_disk(req);
	/* Also start over if a disk was attached in the meantime. */
	if (drbd_must_readmit_write(&admit) ||
	    (req->r.size && !req->local && io->disk >= DRBD_D_INCONSISTENT)) {
		drbd_req_drop_local_bio(req);
		drbd_req_event(req, DRBD_REQ_EV_POSTPONE, DRBD_NO_NODE, false);
		return;
	}
	if (!io->accessible || drbd_req_must_fail(dev, true)) {
		drbd_req_log_refusal(req);
		drbd_req_drop_local_bio(req);
		req->r.error = -EIO;
		drbd_req_event(req, DRBD_REQ_EV_SUBMITTED, DRBD_NO_NODE, false);
		return;
	}
	rcu_read_lock();
	drbd_req_assign_dagtag_epoch(req);
	if (req->r.size) {
		/* Note the writer: a read-write remount does not reopen. */
		dev->writable = dev->openers;
		dev->has_written = true;
		drbd_log_append(req);
		acked = drbd_req_assign_peers(req);
		if (drbd_req_awaits_uuid_ack(dev, req->epoch))
			drbd_epoch_close(&res->epoch);
	}
	rcu_read_unlock();
	if (req->local) {
		drbd_req_event(req, DRBD_REQ_EV_LOCAL_SUBMIT, DRBD_NO_NODE,
			       false);
		bio_list_add(submit, req->local);
	}
	/* Send the barrier now if a flush waits or the epoch was closed. */
	if (!req->r.size || res->epoch.nr != epoch)
		res->senders_due = ~0ULL;
	if (!req->r.size) {
		list_add_tail(&req->entry, &res->flushes);
		drbd_release_flushes(res);
		return;
	}
	/* A lockless completion would not wake an interval that waits. */
	acked &= req->local && !dev->intervals_waiting;
	drbd_req_event(req, DRBD_REQ_EV_SUBMITTED, DRBD_NO_NODE, false);
	if (acked)
		atomic_set(&req->iv.lazy, DRBD_LAZY_ALLOWED);
}

/*
 * Drop the state lock after starting requests, and submit them. Unless the
 * caller @may_send, which can wait for socket memory, the senders are woken.
 */
static void drbd_submit_unlock(struct drbd_device *dev, struct bio_list *submit,
			       bool may_send, unsigned long irq)
	__releases(&dev->res->st.lock)
{
	u64 senders = may_send ? dev->res->senders_due : 0;
	struct blk_plug plug;
	struct bio *local;

	dev->res->senders_due &= ~senders;
	drbd_req_unlock(dev->res, irq);
	/* Network first: it takes longer, and local submission may block. */
	drbd_senders_run(dev->res, senders);
	blk_start_plug(&plug);
	while ((local = bio_list_pop(submit))) {
		atomic_inc(&dev->local_bios);
		if (drbd_op_discards_or_zeroes(local->bi_opf))
			drbd_req_queue_discard(local->bi_private);
		else
			drbd_submit(dev->backing,
				    drbd_op_fault_type(local->bi_opf), local,
				    false);
	}
	blk_finish_plug(&plug);
}

static void drbd_req_unblocked(struct drbd_interval *iv)
{
	struct drbd_req *req = container_of(iv, struct drbd_req, iv);

	list_add_tail(&req->entry, &req->dev->ready);
	queue_work(drbd_disk_wq, &req->dev->unblock_work);
}

/*
 * Start the writes that were blocked. They hold memory that drbd_request_work()
 * may be waiting for, so this cannot be left to it.
 */
void drbd_req_unblock_work(struct work_struct *work)
{
	struct drbd_device *dev =
		container_of(work, struct drbd_device, unblock_work);
	struct bio_list submit = BIO_EMPTY_LIST;
	struct drbd_req *req;
	unsigned long irq;

	do {
		spin_lock_irqsave(&dev->res->st.lock, irq);
		req = list_first_entry_or_null(&dev->ready, struct drbd_req,
					       entry);
		if (req) {
			list_del_init(&req->entry);
			drbd_req_begin_write(req, &submit);
		}
		drbd_submit_unlock(dev, &submit, false, irq);
		cond_resched();
	} while (req);
}

/* Returns false if the write has to wait for an overlapping request. */
static bool drbd_req_claim_interval(struct drbd_req *req)
{
	drbd_interval_insert(req->dev, &req->iv);
	return !drbd_interval_blocked(req->dev, &req->iv);
}

/*
 * Drop the disk references of writes that have not started. They could block a
 * detach indefinitely, by waiting for other writes that are suspended. May
 * sleep.
 */
void drbd_submit_drop_disk_refs(struct drbd_device *dev)
{
	struct drbd_req *req;
	unsigned int bucket;

	spin_lock_irq(&dev->res->st.lock);
	hash_for_each(dev->res->requests, bucket, req, hash) {
		if (req->dev == dev && req->iv.waiting)
			drbd_req_drop_failed_disk(req);
	}
	spin_unlock_irq(&dev->res->st.lock);
	drbd_actlog_shutdown(dev);
}

static void drbd_req_got_extents(struct drbd_al_ref *ex, bool ok)
{
	struct drbd_req *req = container_of(ex, struct drbd_req, ex);
	struct bio_list submit = BIO_EMPTY_LIST;
	struct drbd_device *dev = req->dev;
	unsigned long irq;

	spin_lock_irqsave(&dev->res->st.lock, irq);
	/* The disk is failing or detaching; continue without it. */
	if (!ok)
		drbd_req_drop_local_bio(req);
	drbd_req_drop_failed_disk(req);
	req->r.state |= DRBD_REQ_IN_AL;
	if (drbd_req_claim_interval(req))
		drbd_req_begin_write(req, &submit);
	drbd_submit_unlock(dev, &submit, false, irq);
}

/* Returns false if the write has to wait; a callback then starts it. */
static bool drbd_req_prepare_write(struct drbd_req *req)
{
	struct drbd_device *dev = req->dev;

	if (!req->r.size)
		return true;
	/* Without a bitmap every resync is a full one: no activity log. */
	if (req->local && dev->disk_conf.bitmap) {
		req->ex.got = drbd_req_got_extents;
		if (!drbd_actlog_try_get(dev, &req->ex, req->sector,
					 req->r.size)) {
			drbd_actlog_get_async(dev, &req->ex, false);
			return false;
		}
		req->r.state |= DRBD_REQ_IN_AL;
	}
	return drbd_req_claim_interval(req);
}

/*
 * A clear bit does not make a block of an Inconsistent disk valid: the writes
 * that the disk has missed may only be marked in the bitmaps of other nodes.
 */
static bool drbd_req_can_read_locally(struct drbd_req *req)
{
	return req->local && drbd_req_disk(req->dev) == DRBD_D_UP_TO_DATE;
}

/*
 * May the UpToDate peer @node have other data for @req than our disk? A bitmap
 * UUID means that ours is newer. Marked blocks can differ until they have been
 * rechecked, and of those that the peer has marked, we only know the number.
 */
static bool drbd_peer_may_differ(struct drbd_req *req, int node)
{
	struct drbd_device *dev = req->dev;
	const struct drbd_uuid_slot *slot = &dev->uuids.slots[node];
	struct drbd_peer_device *pd = drbd_device_peer(dev, node);
	struct drbd_bm_range bits;

	if (slot->uuid || !pd || pd->uuids.dirty_bits)
		return true;
	guard(spinlock)(&dev->bm_lock);
	bits = drbd_bm_range_outer(&dev->bm.layout, req->sector, req->r.size);
	return drbd_bm_find(&dev->bm, slot->bitmap_index, bits, true) !=
	       DRBD_BM_NONE;
}

/* The peer to read from, or DRBD_NO_NODE. @local: the disk could serve @req. */
static int drbd_read_pick_peer(struct drbd_req *req, bool local)
{
	struct drbd_device *dev = req->dev;
	struct drbd_read_peers peers = {};
	struct drbd_connection *conn;
	u64 left = dev->read_left;
	unsigned long i;
	bool busier;
	int peer;

	guard(rcu)();
	drbd_for_each_connection_rcu(dev->res, i, conn) {
		struct drbd_state_pd *sp =
			drbd_states_pd(&dev->res->st, i, dev->volume);

		if (!conn->out.up || !sp || sp->old.disk != DRBD_D_UP_TO_DATE ||
		    !conn->conf.allow_remote_read ||
		    (local && drbd_peer_may_differ(req, i)))
			continue;
		if (conn->conf.wire_protocol == DRBD_PROTOCOL_A)
			peers.a |= drbd_node_mask(i);
		else if (conn->conf.wire_protocol == DRBD_PROTOCOL_B)
			peers.b |= drbd_node_mask(i);
		else
			peers.c |= drbd_node_mask(i);
		if (sp->old.repl == DRBD_R_SYNC_TARGET ||
		    sp->old.repl == DRBD_R_WF_BITMAP_T)
			peers.source |= drbd_node_mask(i);
		if (sp->newer_peers)
			peers.older |= drbd_node_mask(i);
	}
	peer = drbd_read_candidate(&peers, &left);
	if (peer == DRBD_NO_NODE)
		return peer;
	conn = xa_load(&dev->res->connections, peer);
	/* As in 8.4, this read already counts for the local disk. */
	busier = atomic_read(&dev->local_bios) + 1 > conn->out.pending;
	if (local &&
	    !drbd_read_prefers_remote(dev->disk_conf.read_balancing,
				      req->sector, busier, &dev->read_toggle))
		return DRBD_NO_NODE;
	dev->read_left = left;
	return peer;
}

/*
 * Let further reads bypass the state lock if the state gives them nothing to
 * wait for or to decide. The next state change revokes that.
 */
static void drbd_allow_direct_reads(struct drbd_device *dev)
{
	const struct drbd_io_state *io = drbd_io_state(dev);

	if (io->disk == DRBD_D_UP_TO_DATE && io->quorate && !io->error &&
	    drbd_admission_check(dev, false) == DRBD_ADMIT)
		WRITE_ONCE(dev->direct_reads, true);
}

/* The local bio, if it is to be submitted, is added to @submit. */
static void drbd_req_begin_read(struct drbd_req *req, struct bio_list *submit)
{
	bool local = drbd_req_can_read_locally(req);
	struct drbd_device *dev = req->dev;
	int peer = DRBD_NO_NODE;

	lockdep_assert_held(&req->dev->res->st.lock);
	if (!local || dev->disk_conf.read_balancing != DRBD_READ_PREFER_LOCAL)
		peer = drbd_read_pick_peer(req, local);

	req->epoch = dev->res->epoch.nr;
	if (peer == DRBD_NO_NODE && !local) {
		drbd_req_log_refusal(req);
		drbd_req_drop_local_bio(req);
		req->r.error = -EIO;
	} else if (peer == DRBD_NO_NODE) {
		/* Only the flag, without which a failed read is not retried. */
		drbd_request_mark_logged(&req->r, false, false);
		drbd_req_event(req, DRBD_REQ_EV_LOCAL_SUBMIT, DRBD_NO_NODE,
			       false);
		bio_list_add(submit, req->local);
		drbd_allow_direct_reads(dev);
	} else {
		drbd_req_drop_local_bio(req);
		drbd_log_append(req);
		drbd_req_event(req, DRBD_REQ_EV_NET_READ, peer, false);
		drbd_req_event(req, DRBD_REQ_EV_READY, peer, false);
	}
	drbd_req_event(req, DRBD_REQ_EV_SUBMITTED, DRBD_NO_NODE, false);
}

static u32 drbd_req_initial_state(blk_opf_t op)
{
	if (op_is_write(op))
		return DRBD_REQ_WRITE |
		       (drbd_op_discards_or_zeroes(op) ? DRBD_REQ_DISCARD : 0);
	return op & REQ_RAHEAD ? DRBD_REQ_NO_RETRY : 0;
}

static struct drbd_req *drbd_req_create(struct drbd_device *dev,
					struct bio *bio, gfp_t gfp)
{
	struct drbd_req *req = drbd_req_alloc(gfp);

	if (!req)
		return NULL;
	drbd_request_init(&req->r, drbd_req_initial_state(bio->bi_opf),
			  bio->bi_iter.bi_size);
	req->dev = dev;
	req->master = bio;
	req->op = bio->bi_opf;
	req->begun = get_jiffies_64();
	req->sector = bio->bi_iter.bi_sector;
	drbd_interval_init(&req->iv, req->sector, bio->bi_iter.bi_size,
			   DRBD_INTERVAL_LOCAL_WRITE, DRBD_NO_NODE,
			   drbd_req_unblocked);
	return req;
}

/*
 * An aborted write can outlive the master bio and its bvecs, so give the clone
 * its own copy.
 */
static void drbd_req_copy_bvecs(struct drbd_req *req, struct bio *bio)
{
	struct bvec_iter iter;
	struct bio_vec bv;
	unsigned int n = 0;

	if (!bio_has_data(bio))
		return;
	bio_for_each_bvec(bv, bio, iter)
		n++;
	req->bvecs = n <= ARRAY_SIZE(req->inline_bvecs) ? req->inline_bvecs :
		     kmalloc_array(n, sizeof(bv), GFP_NOWAIT | __GFP_NOWARN);
	if (!req->bvecs)
		return;
	bio_for_each_bvec(bv, bio, iter)
		req->bvecs[req->segments++] = bv;
	bio->bi_io_vec = req->bvecs;
	bio->bi_iter.bi_idx = 0;
	bio->bi_iter.bi_offset = 0;
}

/*
 * The pages of an aborted request get reused: a late read would corrupt them,
 * and a late write would store whatever they hold by then. Returns NULL if
 * memory is short; the caller then uses them directly.
 */
static struct bio *drbd_req_alloc_bounce(struct drbd_req *req)
{
	unsigned int pages = DIV_ROUND_UP(req->r.size, PAGE_SIZE);
	unsigned int left, len;
	struct bio *bio;
	struct page *page;

	if (!bio_has_data(req->master) || pages > BIO_MAX_VECS)
		return NULL;
	bio = bio_alloc(drbd_data_bdev(req->dev->backing), pages, req->op,
			GFP_NOWAIT);
	if (!bio)
		return NULL;
	for (left = req->r.size; left; left -= len) {
		page = alloc_page(GFP_NOIO | __GFP_NORETRY | __GFP_NOWARN);
		if (!page) {
			bio_free_pages(bio);
			bio_put(bio);
			return NULL;
		}
		len = umin(left, PAGE_SIZE);
		__bio_add_page(bio, page, len, 0);
	}
	if (op_is_write(req->op))
		bio_copy_data(bio, req->master);
	bio->bi_iter.bi_sector = req->sector;
	bio->bi_ioprio = req->master->bi_ioprio;
	bio_clone_blkg_association(bio, req->master);
	bio->bi_private = req;
	bio->bi_end_io = drbd_req_bounce_endio;
	req->bounced = true;
	return bio;
}

static void drbd_req_alloc_local_bio(struct drbd_req *req, gfp_t gfp)
{
	struct drbd_device *dev = req->dev;
	struct bio *bio;

	if (!drbd_get_ldev(dev))
		return;
	if (READ_ONCE(dev->disk_conf.disk_timeout)) {
		req->local = drbd_req_alloc_bounce(req);
		if (req->local)
			return;
	}
	bio = bio_alloc_clone(drbd_data_bdev(dev->backing), req->master, gfp,
			      &drbd_clone_bio_set);
	if (!bio) {
		drbd_put_ldev(dev);
		return;
	}
	bio->bi_private = req;
	bio->bi_end_io = drbd_req_local_endio;
	if (op_is_write(req->op))
		drbd_req_copy_bvecs(req, bio);
	req->local = bio;
}

/* A peer with lower limits may have connected since @bio was split. */
static unsigned int drbd_bio_max_sectors(struct bio *bio)
{
	const struct queue_limits *lim = bdev_limits(bio->bi_bdev);

	switch (bio_op(bio)) {
	case REQ_OP_DISCARD:
		/* A limit from sysfs can be too low to split by. */
		return READ_ONCE(lim->max_hw_discard_sectors);
	case REQ_OP_WRITE_ZEROES:
		return READ_ONCE(lim->max_write_zeroes_sectors);
	default:
		return READ_ONCE(lim->max_sectors);
	}
}

/*
 * Requests are allocated before their admission, to save a critical section. If
 * @req is not admitted, it is freed, and its bio waits for drbd_request_work().
 * @first: the bio was at the head of dev->waiting, and keeps that place.
 */
static bool drbd_req_admit(struct drbd_req *req, bool first)
{
	struct drbd_device *dev = req->dev;
	bool write = op_is_write(req->op);

	dev->requests++;
	/* The clone is missing if memory was short, or the disk is new. */
	if ((req->local || drbd_req_disk(dev) < DRBD_D_INCONSISTENT) &&
	    (first || bio_list_empty(&dev->waiting)) &&
	    drbd_admission_check(dev, write) == DRBD_ADMIT &&
	    bio_sectors(req->master) <= drbd_bio_max_sectors(req->master)) {
		dev->in_flight[write]++;
		return true;
	}
	if (first)
		bio_list_add_head(&dev->waiting, req->master);
	else
		bio_list_add(&dev->waiting, req->master);
	if (bio_list_peek(&dev->waiting) == req->master)
		drbd_submit_kick(dev);
	drbd_req_drop_local_bio(req);
	drbd_req_free(req);
	return false;
}

/* Start an admitted and counted request, unless it has to wait. */
static void drbd_req_start(struct drbd_req *req, struct bio_list *submit)
{
	struct drbd_device *dev = req->dev;
	bool write = op_is_write(req->op);
	bool refused;

	lockdep_assert_held(&dev->res->st.lock);

	bdev_start_io_acct(req->master->bi_bdev, bio_op(req->master),
			   req->begun);
	req->iv.id = ++dev->res->serial;
	hash_add(dev->res->requests, &req->hash, req->iv.id);
	trace_drbd_request_queue(req);
	drbd_req_drop_failed_disk(req);
	/* Check here, so that restarted bios are checked again. */
	refused = drbd_req_must_fail(dev, write);
	if (refused)
		drbd_req_log_refusal(req);
	if (refused || !drbd_req_is_valid(req)) {
		drbd_req_drop_local_bio(req);
		drbd_req_dec_in_flight(req);
		drbd_req_end_master(req, BLK_STS_IOERR);
		drbd_req_free(req);
	} else if (!write) {
		drbd_req_begin_read(req, submit);
	} else if (drbd_req_prepare_write(req)) {
		drbd_req_begin_write(req, submit);
	}
}

/*
 * Start a batch of @bios in one critical section; the rest stays on the list.
 * Only the first may wait for a mempool: the others would do so holding some.
 */
static void drbd_submit_batch(struct drbd_device *dev, struct bio_list *bios,
			      bool waited)
{
	struct bio_list submit = BIO_EMPTY_LIST;
	struct drbd_req *req, *next;
	gfp_t gfp = GFP_NOIO;
	unsigned long irq;
	LIST_HEAD(batch);
	unsigned int n;

	for (n = 0; n < BATCH_BIOS && !bio_list_empty(bios); n++) {
		req = drbd_req_create(dev, bio_list_peek(bios), gfp);
		if (!req)
			break;
		bio_list_pop(bios);
		drbd_req_alloc_local_bio(req, gfp);
		list_add_tail(&req->entry, &batch);
		gfp = GFP_NOWAIT;
	}
	spin_lock_irqsave(&dev->res->st.lock, irq);
	list_for_each_entry_safe(req, next, &batch, entry) {
		list_del_init(&req->entry);
		if (drbd_req_admit(req, waited))
			drbd_req_start(req, &submit);
	}
	drbd_submit_unlock(dev, &submit, true, irq);
}

/* Leave @bios to drbd_request_work(). Takes no lock and does not sleep. */
static void drbd_submit_defer(struct drbd_device *dev, struct bio_list *bios)
{
	struct bio *bio;

	if (bio_list_empty(bios))
		return;
	while ((bio = bio_list_pop(bios))) {
		bio->bi_next = READ_ONCE(dev->deferred);
		while (!try_cmpxchg(&dev->deferred, &bio->bi_next, bio))
			;
	}
	drbd_submit_kick(dev);
}

/*
 * Sleep after a batch of writes if the queue is deep, so that the next batch is
 * larger. That saves CPU time, because taking the state lock and calling the
 * transport cost about the same for a batch as for a single write.
 *
 * Starting the last batch took @ns nanoseconds, and its size was @blocks times
 * 4 KiB. Sleep as long as GATHER_WRITES writes of 4 KiB take at that rate. The
 * sleep is thus shorter on a fast CPU, and if the batches are large already.
 *
 * The queue counts as deep if more than BUSY_WRITES writes are in flight. But
 * an application that is limited by its CPU often has fewer, even if it does
 * not wait for them. So keep sleeping for GATHER_BATCHES more batches.
 */
static void drbd_gather_writes(struct drbd_device *dev, u64 ns,
			       unsigned int blocks)
{
	u32 us = min_t(u64, div_u64(GATHER_WRITES * ns, blocks),
		       GATHER_MAX_US * NSEC_PER_USEC);

	us /= NSEC_PER_USEC;
	if (READ_ONCE(dev->in_flight[WRITE]) > BUSY_WRITES &&
	    READ_ONCE(dev->io.send_data))
		WRITE_ONCE(dev->gathering, GATHER_BATCHES);
	else if (dev->gathering)
		WRITE_ONCE(dev->gathering, dev->gathering - 1);
	if (dev->gathering && us)
		/* Wait for more writes to arrive on dev->deferred. */
		usleep_range_idle(us, us + us / 4);
}

/* Submit the bios of drbd_submit_defer(). Returns false if there are none. */
static bool drbd_req_process_deferred(struct drbd_device *dev)
{
	struct bio *next, *bio = xchg(&dev->deferred, NULL);
	struct bio_list bios = BIO_EMPTY_LIST;
	unsigned int blocks = 0;
	u64 start;

	if (!bio)
		return false;
	start = ktime_get_ns();
	for (; bio; bio = next) {
		blocks += bio->bi_iter.bi_size / SZ_4K ?: 1;
		next = bio->bi_next;
		bio_list_add_head(&bios, bio);
	}
	while (!bio_list_empty(&bios))
		drbd_submit_batch(dev, &bios, false);
	drbd_gather_writes(dev, ktime_get_ns() - start, blocks);
	return true;
}

/* Rotate the current UUID for a waiting bio. */
static bool drbd_new_uuid_before_io(struct drbd_device *dev, bool write)
{
	bool due;

	if (!drbd_new_uuid_prepare(dev))
		return false;
	spin_lock_irq(&dev->res->st.lock);
	due = drbd_admission_check(dev, write) == DRBD_ADMIT_NEW_UUID;
	spin_unlock_irq(&dev->res->st.lock);
	return !due || drbd_volume_new_uuid(dev, false);
}

/*
 * Return the part of @bio that fits the limits, and requeue the rest. Returns
 * NULL if @bio has been failed. Resubmitting it could deadlock: the reserve of
 * bio_split_to_limits() may be held by bios that only the caller can start.
 */
static struct bio *drbd_split_waiting(struct drbd_device *dev, struct bio *bio)
{
	u32 block = bdev_logical_block_size(bio->bi_bdev) >> SECTOR_SHIFT;
	u32 max = drbd_bio_max_sectors(bio);
	struct bio *split;

	if (bio_sectors(bio) <= max)
		return bio;
	if (max < block)
		split = ERR_PTR(-EOPNOTSUPP);
	else
		split = bio_split(bio, round_down(max, block), GFP_NOIO,
				  &drbd_split_bio_set);
	if (IS_ERR(split)) {
		bio->bi_status = errno_to_blk_status(PTR_ERR(split));
		bio_endio(bio);
		return NULL;
	}
	bio_chain(split, bio);
	guard(spinlock_irq)(&dev->res->st.lock);
	bio_list_add_head(&dev->waiting, bio);
	return split;
}

/* Try to admit the first waiting bio. Returns true if there may be more. */
static bool drbd_req_process_waiting(struct drbd_device *dev)
{
	struct bio_list bios = BIO_EMPTY_LIST;
	unsigned long irq;
	struct bio *bio;
	bool write;

	/* This work is queued again when a bio is added to the empty list. */
	if (!READ_ONCE(dev->waiting.head))
		return false;
	spin_lock_irqsave(&dev->res->st.lock, irq);
	bio = bio_list_peek(&dev->waiting);
	write = bio && op_is_write(bio->bi_opf);
	switch (bio ? drbd_admission_check(dev, write) : DRBD_ADMIT_WAIT) {
	case DRBD_ADMIT:
		bio_list_pop(&dev->waiting);
		spin_unlock_irqrestore(&dev->res->st.lock, irq);
		bio = drbd_split_waiting(dev, bio);
		if (!bio)
			return true;
		/* This checks again, as the state may change meanwhile. */
		bio_list_add(&bios, bio);
		drbd_submit_batch(dev, &bios, true);
		return true;
	case DRBD_ADMIT_NEW_UUID:
		spin_unlock_irqrestore(&dev->res->st.lock, irq);
		return drbd_new_uuid_before_io(dev, write);
	case DRBD_ADMIT_WAIT:
		/* Poll for the time limit of drbd_new_uuid_awaits_peers(). */
		if (write && dev->uuid_sent_at)
			queue_delayed_work(submit_wq, &dev->refused_work,
					   HZ / 10);
		break;
	}
	spin_unlock_irqrestore(&dev->res->st.lock, irq);
	return false;
}

void drbd_request_work(struct work_struct *work)
{
	struct drbd_device *dev =
		container_of(work, struct drbd_device, ready_work);

	while (drbd_req_process_waiting(dev) || drbd_req_process_deferred(dev))
		cond_resched();
}

static void drbd_direct_read_put(struct drbd_device *dev)
{
	this_cpu_inc(dev->reads->ended);
	/* Pairs with drbd_device_direct_reads(). */
	smp_mb();
	if (!READ_ONCE(dev->direct_reads))
		wake_up_all(&dev->res->st.wait);
}

/* Count a direct read and get a disk reference, if such reads are allowed. */
static bool drbd_direct_read_get(struct drbd_device *dev)
{
	if (!READ_ONCE(dev->direct_reads) ||
	    READ_ONCE(dev->disk_conf.read_balancing) != DRBD_READ_PREFER_LOCAL ||
	    READ_ONCE(dev->disk_conf.disk_timeout) ||
	    READ_ONCE(dev->res->opts.nr_requests) < DIRECT_READ_DEPTH ||
	    trace_drbd_request_queue_enabled() || !drbd_get_ldev(dev))
		return false;
	this_cpu_inc(dev->reads->started);
	/* Pairs with drbd_device_direct_reads(). */
	smp_mb();
	if (READ_ONCE(dev->direct_reads))
		return true;
	drbd_direct_read_put(dev);
	drbd_put_ldev(dev);
	return false;
}

/*
 * A direct read has failed, or the state has changed under it. Returns true if
 * @master starts over, to be read from a peer; otherwise sets its status.
 */
static bool drbd_direct_read_retry(struct drbd_device *dev, struct bio *master,
				   blk_status_t status, unsigned long begun)
{
	bool bad = status && !(master->bi_opf & REQ_RAHEAD) &&
		   !drbd_error_is_request_fault(blk_status_to_errno(status));
	const struct drbd_io_state *io;

	if (bad) {
		drbd_log_local_error(dev, false, master->bi_iter.bi_sector,
				     master->bi_iter.bi_size,
				     blk_status_to_errno(status));
		if (drbd_read_error_is_final(dev))
			bad = false;
		else
			drbd_handle_io_error(dev);
	}
	bad |= drbd_backing_stale(dev->backing);
	guard(spinlock_irqsave)(&dev->res->st.lock);
	io = drbd_io_state(dev);
	if (bad)
		drbd_mark_unreadable(dev, master->bi_iter.bi_sector,
				     master->bi_iter.bi_size);
	if (bad && !io->error) {
		/* The sectors are accounted by the retry. */
		bdev_end_io_acct(master->bi_bdev, REQ_OP_READ, 0, begun);
		bio_list_add(&dev->waiting, master);
		drbd_submit_kick(dev);
		return true;
	}
	if (io->error || (!io->quorate && !dev->res->st.s.suspend_on_no_quorum))
		status = status ?: BLK_STS_IOERR;
	if (status)
		master->bi_status = status;
	return false;
}

static void drbd_direct_read_endio(struct bio *clone)
{
	struct drbd_direct_read *read =
		container_of(clone, struct drbd_direct_read, clone);
	struct bio *master = clone->bi_private;
	blk_status_t status = clone->bi_status;
	struct drbd_device *dev = read->dev;
	unsigned long begun = read->begun;
	bool retry = false;

	bio_put(clone);
	if (!status)
		this_cpu_add(dev->reads->sectors, bio_sectors(master));
	if (unlikely(status || !READ_ONCE(dev->direct_reads)))
		retry = drbd_direct_read_retry(dev, master, status, begun);
	drbd_direct_read_put(dev);
	drbd_put_ldev(dev);
	if (retry)
		return;
	bio_end_io_acct(master, begun);
	bio_endio(master);
}

static void drbd_direct_read_submit(struct drbd_device *dev, struct bio *master)
{
	struct bio *clone = bio_alloc_clone(drbd_data_bdev(dev->backing), master,
					    GFP_NOIO, &drbd_clone_bio_set);
	struct drbd_direct_read *read =
		container_of(clone, struct drbd_direct_read, clone);

	read->dev = dev;
	read->begun = bio_start_io_acct(master);
	clone->bi_private = master;
	clone->bi_end_io = drbd_direct_read_endio;
	drbd_submit(dev->backing, drbd_op_fault_type(clone->bi_opf), clone,
		    false);
}

/* The writes that a plugged task has submitted to a device */
struct drbd_plug {
	struct blk_plug_cb cb;
	struct bio_list bios;
	unsigned int bytes;
	bool counted;	/* in &drbd_device.plugs */
};

static void drbd_unplug(struct blk_plug_cb *cb, bool from_schedule)
{
	struct drbd_plug *plug = container_of(cb, struct drbd_plug, cb);
	struct drbd_device *dev = cb->data;

	if (!from_schedule && !bio_list_empty(&plug->bios))
		drbd_submit_batch(dev, &plug->bios, false);
	drbd_submit_defer(dev, &plug->bios);
	atomic_dec_and_wake_up(&dev->plugs);
	kfree(plug);
}

/*
 * Add the write on @bios to the caller's plug. Returns false if there is none
 * or it is full; @bios is then what has to be submitted now.
 */
static bool drbd_plug_write(struct drbd_device *dev, struct bio_list *bios)
{
	struct blk_plug_cb *cb = blk_check_plugged(drbd_unplug, dev,
						   sizeof(struct drbd_plug));
	struct drbd_plug *plug;

	if (!cb)
		return false;
	plug = container_of(cb, struct drbd_plug, cb);
	if (!plug->counted) {
		/*
		 * A queue reference would deadlock with a freeze: the callback
		 * of an upper driver may run first, and enter our queue.
		 */
		plug->counted = true;
		atomic_inc(&dev->plugs);
		/*
		 * Run last. We may wait for I/O that the callback of a lower
		 * driver holds, and sleeping in a callback flushes no others.
		 */
		list_move_tail(&cb->list, &current->plug->cb_list);
	}
	/* Round small bios up, so that BATCH_BIOS of them fill the plug. */
	plug->bytes += clamp(bio_list_peek(bios)->bi_iter.bi_size,
			     BATCH_BYTES / BATCH_BIOS, BATCH_BYTES);
	bio_list_merge_init(&plug->bios, bios);
	if (plug->bytes < BATCH_BYTES)
		return true;
	plug->bytes = 0;
	bio_list_merge_init(bios, &plug->bios);
	return false;
}

/*
 * A stream of writes without a plug would cost a critical section and a
 * packet for each. Let them gather until the worker takes them.
 */
static bool drbd_write_can_gather(struct drbd_device *dev)
{
	return !current->plug && READ_ONCE(dev->io.send_data) &&
	       (READ_ONCE(dev->in_flight[WRITE]) >= BUSY_WRITES ||
		READ_ONCE(dev->gathering));
}

void drbd_submit_bio(struct bio *bio)
{
	struct drbd_device *dev = bio->bi_bdev->bd_disk->private_data;
	struct bio_list bios = BIO_EMPTY_LIST;
	bool write;

	bio = bio_split_to_limits(bio);
	if (!bio)
		return;
	/* An error counts as a disk failure, so let the lower driver retry. */
	bio->bi_opf &= ~REQ_FAILFAST_MASK;
	write = op_is_write(bio->bi_opf);
	if (!write && drbd_direct_read_get(dev)) {
		drbd_direct_read_submit(dev, bio);
		return;
	}
	bio_list_add(&bios, bio);
	if (write && drbd_plug_write(dev, &bios))
		return;
	if (!write || !drbd_write_can_gather(dev))
		drbd_submit_batch(dev, &bios, false);
	drbd_submit_defer(dev, &bios);
}
