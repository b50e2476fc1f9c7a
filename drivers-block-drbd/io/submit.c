// SPDX-License-Identifier: GPL-2.0-only
/*
 * Application request submission
 *
 * A bio waits until the state admits it, then becomes a request. A write next
 * waits for its activity log extents and for overlapping requests. Finally, in
 * one critical section, it gets its dagtag and epoch, and the local disk and
 * the peers that receive it are chosen.
 */

#include <linux/bio.h>
#include <linux/blkdev.h>
#include <linux/hashtable.h>
#include <linux/slab.h>

#include "../meta/backing.h"
#include "../meta/faults.h"
#include "../meta/metadata.h"
#include "../meta/size_rules.h"
#include "../net/payload.h"
#include "../net/receive.h"
#include "../state/log.h"
#include "../state/trace.h"
#include "new_uuid.h"
#include "request.h"
#include "route_rules.h"
#include "sender.h"

static struct bio_set drbd_clone_bio_set;
/* Separate, as its work waits for memory that other work items free. */
static struct workqueue_struct *submit_wq;

int drbd_submit_init(void)
{
	int err;

	submit_wq = alloc_workqueue("drbd_submit", WQ_UNBOUND | WQ_MEM_RECLAIM, 0);
	if (!submit_wq)
		return -ENOMEM;
	err = bioset_init(&drbd_clone_bio_set, BIO_POOL_SIZE, 0, 0);
	if (err)
		destroy_workqueue(submit_wq);
	return err;
}

void drbd_submit_exit(void)
{
	bioset_exit(&drbd_clone_bio_set);
	destroy_workqueue(submit_wq);
}

void drbd_submit_kick(struct drbd_device *dev)
{
	lockdep_assert_held(&dev->res->st.lock);

	queue_work(submit_wq, &dev->ready_work);
}

static bool drbd_req_must_fail(struct drbd_device *dev, bool write)
{
	return drbd_req_error_io(dev) ||
	       (write && dev->res->st.s.old.role != DRBD_ROLE_PRIMARY);
}

/* A new peer may have raised the block size since the bio was checked. */
static bool drbd_req_is_aligned(const struct drbd_req *req)
{
	struct drbd_device *dev = req->dev;
	u32 block = queue_logical_block_size(dev->disk->queue);

	if (!req->r.size ||
	    drbd_bio_within_limits(block, req->sector, req->r.size))
		return true;
	drbd_err_ratelimited(dev, "bad bio: %llus +%u, logical blocks of %u\n",
			     req->sector, req->r.size, block);
	return false;
}

static struct drbd_admit_state drbd_admission_inputs(struct drbd_device *dev,
						     bool write)
{
	struct drbd_state_dev *sd = drbd_req_state(dev);
	struct drbd_admit_state admit = {
		.io_error = drbd_req_error_io(dev),
		.suspended = drbd_req_suspended(dev),
		.suspend_count = dev->suspended,
		.in_flight = dev->in_flight[write],
		.limit = dev->res->opts.nr_requests,
	};

	if (sd) {
		const struct drbd_state_vector *s = &dev->res->st.s;

		admit.unstable = drbd_state_blocks_new_io(s, sd - s->dev,
							  DRBD_OLD);
		admit.want_new_uuid = sd->old.want_new_uuid || dev->generating;
	}
	return admit;
}

static enum drbd_admission drbd_admission_check(struct drbd_device *dev,
						bool write)
{
	const struct drbd_admit_state admit = drbd_admission_inputs(dev, write);

	return drbd_admit_request(&admit);
}

static bool drbd_op_is_batch(blk_opf_t op)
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
	for (node = 0; node < DRBD_NODES; node++) {
		if (req->r.net[node] & DRBD_REQ_EXP_BARRIER_ACK)
			return true;
	}
	return false;
}

static void drbd_req_local_complete(struct bio *bio)
{
	struct drbd_req *req = bio->bi_private;
	struct drbd_device *dev = req->dev;
	struct drbd_resource *res = dev->res;
	int error = blk_status_to_errno(bio->bi_status);
	struct bio *master = NULL;
	unsigned long irq;

	atomic_dec(&dev->local_bios);
	if (error && !drbd_req_may_fail(req) &&
	    (!drbd_error_is_request_fault(error) ||
	     drbd_req_is_replicated(req)))
		drbd_handle_io_error(dev);
	bio_put(bio);
	/* RCU keeps the resource alive after we drop the disk reference. */
	rcu_read_lock();
	spin_lock_irqsave(&res->st.lock, irq);
	req->local = NULL;
	req->r.error = error;
	if (req->r.state & DRBD_REQ_LOCAL_ABORTED)
		drbd_req_hold_pages(req, false);
	if (req->r.state & DRBD_REQ_WRITE)
		drbd_interval_advance(dev, &req->iv,
				      DRBD_INTERVAL_BACKING_COMPLETED);
	else if (!error)
		master = drbd_req_read_end(req);
	if (!master)
		drbd_req_event(req, error ? drbd_req_error_event(req) :
			       DRBD_REQ_EV_LOCAL_OK, DRBD_NO_NODE, false);
	spin_unlock_irqrestore(&res->st.lock, irq);
	drbd_put_ldev(dev);
	if (master)
		bio_endio(master);
	else
		drbd_req_finish(res);
	rcu_read_unlock();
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
	if (!aborted && !bio->bi_status) {
		bio->bi_iter = (struct bvec_iter) { .bi_size = req->r.size };
		bio_copy_data(req->master, bio);
	}
	bio_free_pages(bio);
	drbd_req_local_complete(bio);
}

/* Discards may need partial zeroing, which sleeps: defer to a worker. */
static void drbd_req_queue_batch(struct drbd_req *req)
{
	struct drbd_device *dev = req->dev;

	guard(spinlock_irqsave)(&dev->res->st.lock);
	list_add_tail(&req->entry, &dev->batches);
	queue_work(drbd_disk_wq, &dev->batch_work);
}

static void drbd_req_local_endio(struct bio *bio)
{
	struct drbd_req *req = bio->bi_private;

	if (drbd_error_is_request_fault(blk_status_to_errno(bio->bi_status)) &&
	    (req->op & REQ_OP_MASK) == REQ_OP_WRITE &&
	    drbd_req_is_replicated(req))
		drbd_req_queue_batch(req);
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

	/* Without a private table it is never aborted, so master is valid. */
	if (req->table)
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

static struct drbd_req *drbd_req_next_batch(struct drbd_device *dev)
{
	struct drbd_req *req;

	spin_lock_irq(&dev->res->st.lock);
	req = list_first_entry_or_null(&dev->batches, struct drbd_req, entry);
	if (req) {
		list_del_init(&req->entry);
		req->at_disk = get_jiffies_64();
	}
	spin_unlock_irq(&dev->res->st.lock);
	return req;
}

/* Execute discards and write-zeroes, and retry rejected writes. */
void drbd_req_discard_work(struct work_struct *work)
{
	struct drbd_device *dev =
		container_of(work, struct drbd_device, batch_work);
	struct drbd_req *req;
	struct bio *local;
	int err;

	while ((req = drbd_req_next_batch(dev))) {
		unsigned int flags = DRBD_DISCARD_TRIM;

		local = req->local;
		if (!drbd_op_is_batch(req->op)) {
			local->bi_status = drbd_req_retry_write_copy(req);
			drbd_req_local_complete(local);
			continue;
		}
		if ((req->op & REQ_OP_MASK) == REQ_OP_WRITE_ZEROES)
			flags = DRBD_DISCARD_ZERO_OUT |
				(req->op & REQ_NOUNMAP ? 0 : DRBD_DISCARD_TRIM);
		err = drbd_issue_discard(drbd_data_bdev(dev->backing),
					 req->sector, req->r.size, flags);
		local->bi_status = errno_to_blk_status(err);
		bio_endio(local);
	}
}

static bool drbd_data_accessible(struct drbd_device *dev)
{
	struct drbd_state_vector *s = &dev->res->st.s;
	int d = drbd_states_dev(&dev->res->st, dev->volume);
	unsigned int c;

	if (d < 0 || s->dev[d].old.disk == DRBD_D_UP_TO_DATE)
		return d >= 0;
	for (c = 0; c < s->nconn; c++) {
		if (drbd_state_pd(s, d, c)->old.disk == DRBD_D_UP_TO_DATE)
			return true;
	}
	return false;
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

static enum drbd_write_send_mode
drbd_req_peer_send_mode(struct drbd_device *dev, int node)
{
	struct drbd_state_pd *sp =
		drbd_states_pd(&dev->res->st, node, dev->volume);

	if (!sp)
		return DRBD_SEND_NOTHING;
	return drbd_route_write(sp->old.disk, sp->old.repl,
				sp->old.replication);
}

static void drbd_req_assign_peers(struct drbd_req *req)
{
	struct drbd_device *dev = req->dev;
	struct drbd_resource *res = dev->res;
	struct drbd_connection *conn;
	unsigned long i;

	drbd_for_each_connection_rcu(res, i, conn) {
		if (!conn->out.up)
			continue;
		switch (drbd_req_peer_send_mode(dev, i)) {
		case DRBD_SEND_DATA:
			drbd_req_event(req, drbd_write_event(conn), i, false);
			drbd_epoch_limit(&res->epoch, conn->conf.max_epoch_size,
					 drbd_op_is_batch(req->op),
					 conn->link.version);
			drbd_req_event(req, DRBD_REQ_EV_READY, i, false);
			drbd_ahead_check(conn, dev);
			break;
		case DRBD_SEND_OUT_OF_SYNC:
			drbd_epoch_add_out_of_sync(&conn->out.mix, req->epoch);
			drbd_req_event(req, DRBD_REQ_EV_NET_OUT_OF_SYNC, i,
				       false);
			break;
		case DRBD_SEND_NOTHING:
			break;
		}
	}
}

static void drbd_req_assign_dagtag_epoch(struct drbd_req *req)
{
	struct drbd_device *dev = req->dev;
	struct drbd_resource *res = dev->res;
	struct drbd_connection *conn;
	unsigned long i;

	if (req->r.size) {
		req->dagtag = drbd_dagtag_write(&res->dagtag, req->r.size);
		drbd_for_each_connection_rcu(res, i, conn) {
			if (conn->out.up &&
			    drbd_req_peer_send_mode(dev, i) == DRBD_SEND_DATA)
				drbd_epoch_close_before_data(&res->epoch,
							     &conn->out.mix);
		}
	}
	req->epoch = drbd_epoch_add(&res->epoch, req->r.size);
}

static void drbd_req_flush_mark_peers(struct drbd_req *req)
{
	struct drbd_state_vector *s = &req->dev->res->st.s;
	int d = drbd_states_dev(&req->dev->res->st, req->dev->volume);
	unsigned int c;

	for (c = 0; d >= 0 && c < s->nconn; c++) {
		if (drbd_state_pd(s, d, c)->old.disk == DRBD_D_UP_TO_DATE)
			drbd_req_event(req, DRBD_REQ_EV_FLUSH_COVERED,
				       s->conn[c].node_id, false);
	}
}

/* The oldest epoch that a peer with protocol C has yet to confirm as stable. */
static u32 drbd_oldest_unstable_epoch(struct drbd_resource *res)
{
	const struct drbd_state_vector *s = &res->st.s;
	u16 mask = DRBD_REQ_EXP_WRITE_ACK | DRBD_REQ_NET_DONE;
	u16 net;
	struct drbd_req *req;
	unsigned int c;

	/* While I/O is suspended, a lost peer may still come back. */
	if (!drbd_state_suspended(s, DRBD_OLD))
		mask |= DRBD_REQ_NET_LOST;
	list_for_each_entry(req, &res->writes, writes) {
		for (c = 0; c < s->nconn; c++) {
			net = req->r.net[s->conn[c].node_id];
			if ((net & mask) == DRBD_REQ_EXP_WRITE_ACK)
				return req->epoch;
		}
	}
	return res->epoch.nr;
}

/*
 * An empty flush is not sent. The completion of a write closes its epoch, and
 * peers flush before they send P_BARRIER_ACK. So a flush has to wait only until
 * the epochs before its own are acknowledged.
 *
 * The caller runs drbd_req_finish() after dropping the state lock.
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
		if ((s32)(unstable - req->epoch) < 0)
			break;
		if (drbd_req_suspended(req->dev) &&
		    !drbd_data_accessible(req->dev))
			continue;
		list_del_init(&req->entry);
		drbd_req_flush_mark_peers(req);
		drbd_req_event(req, DRBD_REQ_EV_SUBMITTED, DRBD_NO_NODE, false);
	}
}

/* Returns true if the write must be submitted locally. */
static bool drbd_req_begin_write(struct drbd_req *req)
{
	struct drbd_device *dev = req->dev;
	const struct drbd_admit_state admit = drbd_admission_inputs(dev, true);
	struct bio *local = req->local;

	lockdep_assert_held(&req->dev->res->st.lock);

	/* Don't submit to a failed or detaching disk. */
	if (drbd_req_disk(dev) < DRBD_D_INCONSISTENT) {
		req->local = NULL;
		local = NULL;
	}
	/* Also start over if a disk was attached in the meantime. */
	if (drbd_must_readmit_write(&admit) ||
	    (req->r.size && !local &&
	     drbd_req_disk(dev) >= DRBD_D_INCONSISTENT)) {
		drbd_req_event(req, DRBD_REQ_EV_POSTPONE, DRBD_NO_NODE, false);
		return false;
	}
	if (!drbd_data_accessible(dev) || drbd_req_must_fail(dev, true)) {
		req->r.error = -EIO;
		drbd_req_event(req, DRBD_REQ_EV_SUBMITTED, DRBD_NO_NODE, false);
		return false;
	}
	rcu_read_lock();
	drbd_req_assign_dagtag_epoch(req);
	if (req->r.size) {
		/* A read-write remount does not reopen the device. */
		dev->writable = dev->openers;
		drbd_log_append(req);
		drbd_req_assign_peers(req);
		if (drbd_req_awaits_uuid_ack(dev, req->epoch))
			drbd_epoch_close(&dev->res->epoch);
	}
	if (local)
		drbd_req_event(req, DRBD_REQ_EV_LOCAL_SUBMIT, DRBD_NO_NODE,
			       false);
	rcu_read_unlock();
	dev->res->senders_due = ~0ULL;
	if (!req->r.size) {
		list_add_tail(&req->entry, &dev->res->flushes);
		drbd_release_flushes(dev->res);
		return local;
	}
	drbd_req_event(req, DRBD_REQ_EV_SUBMITTED, DRBD_NO_NODE, false);
	return local;
}

/* Free an unsubmitted local bio. Its request may already be freed. */
static void drbd_drop_local_bio(struct drbd_device *dev, struct bio *local)
{
	if (local->bi_end_io == drbd_req_bounce_endio)
		bio_free_pages(local);
	bio_put(local);
	drbd_put_ldev(dev);
}

/*
 * Called after starting a request and dropping the state lock. Submits @local,
 * if any, or drops it; in the latter case the request may already be freed.
 */
static void drbd_req_submit_local(struct drbd_device *dev, struct bio *local,
				  bool submitted)
{
	/* Wake the senders first: local submission may block. */
	drbd_req_finish(dev->res);
	if (!local)
		return;
	if (!submitted) {
		drbd_drop_local_bio(dev, local);
		return;
	}
	atomic_inc(&dev->local_bios);
	if (drbd_op_is_batch(local->bi_opf))
		drbd_req_queue_batch(local->bi_private);
	else
		drbd_submit(dev->minor, drbd_op_fault_type(local->bi_opf),
			    local);
}

static void drbd_req_start_write(struct drbd_req *req)
{
	struct drbd_device *dev = req->dev;
	struct bio *local = req->local;
	bool submit;

	spin_lock_irq(&dev->res->st.lock);
	submit = drbd_req_begin_write(req);
	spin_unlock_irq(&dev->res->st.lock);
	drbd_req_submit_local(dev, local, submit);
}

static void drbd_req_unblocked(struct drbd_interval *iv)
{
	struct drbd_req *req = container_of(iv, struct drbd_req, iv);

	list_add_tail(&req->entry, &req->dev->ready);
	drbd_submit_kick(req->dev);
}

/* Returns false if the write has to wait for an overlapping request. */
static bool drbd_req_claim_interval(struct drbd_req *req)
{
	lockdep_assert_held(&req->dev->res->st.lock);

	drbd_interval_insert(req->dev, &req->iv);
	return !drbd_interval_blocked(req->dev, &req->iv);
}

/* Drop the local bio of an unstarted request if the disk is going away. */
static void drbd_req_drop_failed_disk(struct drbd_req *req)
{
	lockdep_assert_held(&req->dev->res->st.lock);

	if (!req->local || drbd_req_disk(req->dev) >= DRBD_D_INCONSISTENT)
		return;
	drbd_drop_local_bio(req->dev, req->local);
	req->local = NULL;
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
	drbd_al_fail_local_waiters(dev);
}

static void drbd_req_got_extents(struct drbd_al_ref *ex, bool ok)
{
	struct drbd_req *req = container_of(ex, struct drbd_req, ex);
	struct drbd_states *st = &req->dev->res->st;
	bool ready;

	/* The disk is failing or detaching; continue without it. */
	if (!ok) {
		drbd_drop_local_bio(req->dev, req->local);
		req->local = NULL;
	}
	spin_lock_irq(&st->lock);
	drbd_req_drop_failed_disk(req);
	req->r.state |= DRBD_REQ_IN_AL;
	ready = drbd_req_claim_interval(req);
	spin_unlock_irq(&st->lock);
	if (ready)
		drbd_req_start_write(req);
}

/* Returns false if the write has to wait; a callback then starts it. */
static bool drbd_req_prepare_write(struct drbd_req *req)
{
	struct drbd_device *dev = req->dev;

	lockdep_assert_held(&req->dev->res->st.lock);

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

static bool drbd_req_can_read_locally(struct drbd_req *req)
{
	struct drbd_device *dev = req->dev;
	struct drbd_read_local local = { .disk = drbd_req_disk(dev) };
	s8 slot_node[DRBD_NODES];
	int i;

	lockdep_assert_held(&req->dev->res->st.lock);

	if (!req->local)
		return false;
	/* The bits then only describe what peers lack. */
	if (local.disk == DRBD_D_UP_TO_DATE)
		return true;
	drbd_bm_slot_to_node_map(dev, slot_node);
	for (i = 0; i < DRBD_NODES; i++)
		local.slots += slot_node[i] != DRBD_NO_NODE;
	local.without_bitmap = !dev->disk_conf.bitmap;
	local.any_bit = drbd_oos_test_range(dev, DRBD_NO_NODE, req->sector,
					    req->r.size);
	return drbd_read_locally(&local);
}

static int drbd_read_pick_peer(struct drbd_device *dev, u64 *left)
{
	struct drbd_read_peers peers = {};
	struct drbd_connection *conn;
	unsigned long i;

	lockdep_assert_held(&dev->res->st.lock);

	rcu_read_lock();
	drbd_for_each_connection_rcu(dev->res, i, conn) {
		struct drbd_state_pd *sp =
			drbd_states_pd(&dev->res->st, i, dev->volume);

		if (!conn->out.up || !sp || sp->old.disk != DRBD_D_UP_TO_DATE ||
		    !conn->conf.allow_remote_read)
			continue;
		if (conn->conf.wire_protocol == DRBD_PROTOCOL_A)
			peers.a |= drbd_node_mask(i);
		else if (conn->conf.wire_protocol == DRBD_PROTOCOL_B)
			peers.b |= drbd_node_mask(i);
		else
			peers.c |= drbd_node_mask(i);
	}
	rcu_read_unlock();
	return drbd_read_candidate(&peers, left);
}

/* Returns true if the read must be submitted locally. */
static bool drbd_req_begin_read(struct drbd_req *req)
{
	struct drbd_device *dev = req->dev;
	struct drbd_read_choice choice = {
		.local = drbd_req_can_read_locally(req),
		.policy = dev->disk_conf.read_balancing,
		.sector = req->sector,
		.local_count = dev->in_flight[0],
	};
	struct drbd_connection *conn;
	u64 left = dev->read_left;
	int peer = DRBD_NO_NODE;

	lockdep_assert_held(&req->dev->res->st.lock);

	if (!choice.local || choice.policy != DRBD_READ_PREFER_LOCAL)
		peer = drbd_read_pick_peer(dev, &left);
	choice.candidate = peer != DRBD_NO_NODE;
	rcu_read_lock();
	conn = peer == DRBD_NO_NODE ? NULL :
				      xa_load(&dev->res->connections, peer);
	if (conn)
		choice.remote_count = conn->out.pending;
	rcu_read_unlock();
	req->epoch = dev->res->epoch.nr;
	switch (drbd_read_choose(&choice, &dev->read_toggle)) {
	case DRBD_READ_FAIL:
		req->r.error = -EIO;
		break;
	case DRBD_READ_LOCAL:
		drbd_req_read_begin(req);
		return true;
	case DRBD_READ_REMOTE:
		dev->read_left = left;
		drbd_log_append(req);
		drbd_req_event(req, DRBD_REQ_EV_NET_READ, peer, false);
		drbd_req_event(req, DRBD_REQ_EV_READY, peer, false);
		break;
	}
	drbd_req_event(req, DRBD_REQ_EV_SUBMITTED, DRBD_NO_NODE, false);
	return false;
}

static u32 drbd_req_initial_state(blk_opf_t op)
{
	if (op_is_write(op))
		return DRBD_REQ_WRITE |
		       (drbd_op_is_batch(op) ? DRBD_REQ_BATCH : 0);
	return op & REQ_RAHEAD ? DRBD_REQ_READ_AHEAD : 0;
}

static struct drbd_req *drbd_req_create(struct drbd_device *dev,
					struct bio *bio)
{
	struct drbd_req *req = drbd_req_alloc();

	drbd_request_init(&req->r, drbd_req_initial_state(bio->bi_opf),
			  bio->bi_iter.bi_size);
	req->dev = dev;
	req->master = bio;
	req->op = bio->bi_opf;
	req->begun = get_jiffies_64();
	bdev_start_io_acct(bio->bi_bdev, bio_op(bio), req->begun);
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
	req->table = n <= ARRAY_SIZE(req->few) ? req->few :
		     kmalloc_array(n, sizeof(bv), GFP_NOWAIT | __GFP_NOWARN);
	if (!req->table)
		return;
	bio_for_each_bvec(bv, bio, iter)
		req->table[req->segments++] = bv;
	bio->bi_io_vec = req->table;
	bio->bi_iter.bi_idx = 0;
	bio->bi_iter.bi_offset = 0;
}

/*
 * Only a read into bounce pages can be aborted. Returns NULL if memory is
 * short; the caller then reads directly.
 */
static struct bio *drbd_req_alloc_bounce(struct drbd_req *req)
{
	unsigned int pages = DIV_ROUND_UP(req->r.size, PAGE_SIZE);
	unsigned int left, len;
	struct bio *bio;
	struct page *page;

	if (!pages || pages > BIO_MAX_VECS)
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
	bio->bi_iter.bi_sector = req->sector;
	bio->bi_ioprio = req->master->bi_ioprio;
	bio_clone_blkg_association(bio, req->master);
	bio->bi_private = req;
	bio->bi_end_io = drbd_req_bounce_endio;
	req->bounced = true;
	return bio;
}

static void drbd_req_alloc_local_bio(struct drbd_req *req)
{
	struct drbd_device *dev = req->dev;
	struct bio *bio;

	if (!drbd_get_ldev(dev))
		return;
	if (!op_is_write(req->op) && READ_ONCE(dev->disk_conf.disk_timeout)) {
		req->local = drbd_req_alloc_bounce(req);
		if (req->local)
			return;
	}
	bio = bio_alloc_clone(drbd_data_bdev(dev->backing), req->master,
			      GFP_NOIO, &drbd_clone_bio_set);
	bio->bi_private = req;
	bio->bi_end_io = drbd_req_local_endio;
	if (op_is_write(req->op))
		drbd_req_copy_bvecs(req, bio);
	req->local = bio;
}

/*
 * Turn an admitted and counted bio into a request. Unless it has to wait, it is
 * started in the same critical section.
 */
static void drbd_req_start(struct drbd_device *dev, struct bio *bio)
{
	bool write = op_is_write(bio->bi_opf);
	bool submit = false;
	struct drbd_req *req = drbd_req_create(dev, bio);
	struct bio *local;

	drbd_req_alloc_local_bio(req);
	spin_lock_irq(&dev->res->st.lock);
	req->counted = true;
	req->iv.id = ++dev->res->serial;
	hash_add(dev->res->requests, &req->hash, req->iv.id);
	trace_drbd_request_queue(req);
	drbd_req_drop_failed_disk(req);
	local = req->local;
	/* Check here, so that restarted bios are checked again. */
	if (drbd_req_must_fail(dev, write) || !drbd_req_is_aligned(req)) {
		drbd_req_dec_in_flight(req);
		drbd_req_end_master(req, BLK_STS_IOERR);
		drbd_req_free(req);
	} else if (!write) {
		submit = drbd_req_begin_read(req);
	} else if (drbd_req_prepare_write(req)) {
		submit = drbd_req_begin_write(req);
	} else {
		local = NULL;
	}
	spin_unlock_irq(&dev->res->st.lock);
	drbd_req_submit_local(dev, local, submit);
}

static void drbd_req_count_in_flight(struct drbd_device *dev, bool write)
{
	dev->in_flight[write]++;
	dev->requests++;
}

/*
 * Ping first: peers lost together are detected one by one, and the next loss
 * may cost us quorum.
 */
static bool drbd_new_uuid_before_io(struct drbd_device *dev, bool write)
{
	bool due;

	if (!drbd_ping_peers(dev->res))
		return false;
	spin_lock_irq(&dev->res->st.lock);
	due = drbd_admission_check(dev, write) == DRBD_ADMIT_NEW_UUID;
	spin_unlock_irq(&dev->res->st.lock);
	return !due || drbd_volume_new_uuid(dev, false);
}

/* An old peer may have connected since @bio was split. */
static bool drbd_bio_exceeds_limits(struct bio *bio)
{
	const struct queue_limits *lim = bdev_limits(bio->bi_bdev);

	switch (bio_op(bio)) {
	case REQ_OP_DISCARD:
		return bio_sectors(bio) > lim->max_discard_sectors;
	case REQ_OP_WRITE_ZEROES:
		return bio_sectors(bio) > lim->max_write_zeroes_sectors;
	default:
		return bio_sectors(bio) > lim->max_sectors;
	}
}

/* Returns true if there may be more to do. */
static bool drbd_req_process_waiting(struct drbd_device *dev)
{
	struct drbd_req *req;
	struct bio *bio;
	bool write;

	spin_lock_irq(&dev->res->st.lock);
	req = list_first_entry_or_null(&dev->ready, struct drbd_req, entry);
	if (req) {
		list_del_init(&req->entry);
		spin_unlock_irq(&dev->res->st.lock);
		drbd_req_start_write(req);
		return true;
	}
	bio = bio_list_peek(&dev->waiting);
	write = bio && op_is_write(bio->bi_opf);
	switch (bio ? drbd_admission_check(dev, write) : DRBD_ADMIT_WAIT) {
	case DRBD_ADMIT:
		bio_list_pop(&dev->waiting);
		if (drbd_bio_exceeds_limits(bio)) {
			spin_unlock_irq(&dev->res->st.lock);
			submit_bio_noacct(bio);
			return true;
		}
		drbd_req_count_in_flight(dev, write);
		spin_unlock_irq(&dev->res->st.lock);
		drbd_req_start(dev, bio);
		return true;
	case DRBD_ADMIT_NEW_UUID:
		spin_unlock_irq(&dev->res->st.lock);
		return drbd_new_uuid_before_io(dev, write);
	case DRBD_ADMIT_WAIT:
		break;
	}
	spin_unlock_irq(&dev->res->st.lock);
	return false;
}

void drbd_request_work(struct work_struct *work)
{
	struct drbd_device *dev =
		container_of(work, struct drbd_device, ready_work);

	while (drbd_req_process_waiting(dev))
		cond_resched();
}

void drbd_submit_bio(struct bio *bio)
{
	struct drbd_device *dev = bio->bi_bdev->bd_disk->private_data;
	enum drbd_admission admission = DRBD_ADMIT_WAIT;
	bool write;

	bio = bio_split_to_limits(bio);
	if (!bio)
		return;
	write = op_is_write(bio->bi_opf);
	spin_lock_irq(&dev->res->st.lock);
	if (bio_list_empty(&dev->waiting))
		admission = drbd_admission_check(dev, write);
	if (admission == DRBD_ADMIT) {
		drbd_req_count_in_flight(dev, write);
	} else {
		bio_list_add(&dev->waiting, bio);
		if (admission == DRBD_ADMIT_NEW_UUID)
			drbd_submit_kick(dev);
	}
	spin_unlock_irq(&dev->res->st.lock);
	if (admission == DRBD_ADMIT)
		drbd_req_start(dev, bio);
}
