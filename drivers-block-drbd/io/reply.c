// SPDX-License-Identifier: GPL-2.0-only
/*
 * Replies to application requests, peer acks and request timeouts
 *
 * Acks arrive on the control stream, in softirq context. Read data arrives on
 * the data stream and is received directly into the application's pages.
 */

#include <linux/bio.h>
#include <linux/hashtable.h>
#include <linux/math64.h>
#include <linux/uio.h>

#include "../meta/meta.h"
#include "../meta/uuid_rules.h"
#include "../net/net.h"
#include "../state/log.h"
#include "io.h"

static int drbd_req_unknown_reply(struct drbd_connection *conn,
				  const char *what, u64 sector, u64 id)
{
	drbd_err(conn, "%s for an unknown request: sector %llu, id 0x%llx\n",
		 what, sector, id);
	return -EPROTO;
}

/*
 * With protocols A and B, @node can fail a write that has completed. If no disk
 * stores the next UUID, it looks as good as a disk that has the write.
 */
static void drbd_note_late_failure(struct drbd_req *req, int node)
{
	int other;

	/* A postponed write has only handed its bio on to a retry. */
	if (req->master || req->r.state & DRBD_REQ_POSTPONED || !req->uuid)
		return;
	if (req->r.net[node] & DRBD_REQ_NET_OK)
		req->lacking |= drbd_node_mask(node);
	if (req->r.state & DRBD_REQ_LOCAL_OK)
		return;
	drbd_request_for_each_peer(&req->r, other) {
		if (other != node &&
		    req->r.net[other] & (DRBD_REQ_NET_OK | DRBD_REQ_NET_LOST))
			return;
	}
	/* All have failed it, so there is no better disk to wait for. */
	req->lacking = 0;
}

/*
 * Our disk has been resynced. The source may have lacked writes that are held
 * for a lost peer, and undone them.
 */
void drbd_req_repeat_held(struct drbd_device *dev)
{
	struct drbd_req *req;

	lockdep_assert_held(&dev->res->st.lock);

	list_for_each_entry(req, &dev->res->writes, writes) {
		if (req->dev == dev && req->r.state & DRBD_REQ_HELD)
			drbd_req_event(req, DRBD_REQ_EV_REPEAT, DRBD_NO_NODE,
				       false);
	}
}

/* Call as late as possible: the other peers may yet fail @req too. */
void drbd_req_mark_lagged(struct drbd_req *req)
{
	unsigned long lacking = req->lacking;
	struct drbd_device *dev = req->dev;
	int node;

	for_each_set_bit(node, &lacking, DRBD_NODES) {
		if (!drbd_uuid_equal(dev->lagged[node], dev->uuids.exposed))
			dev->lagged[node] = req->uuid;
	}
	req->lacking = 0;
}

static int drbd_req_got_neg_ack(struct drbd_connection *conn, u32 number,
				int volume, const struct drbd_wire_block *w,
				enum drbd_request_event event)
{
	struct drbd_resource *res = conn->res;
	struct drbd_req *req = NULL;
	struct drbd_device *dev;
	unsigned long irq;
	bool late;

	rcu_read_lock();
	spin_lock_irqsave(&res->st.lock, irq);
	dev = xa_load(&res->devices, volume);
	if (dev)
		req = drbd_req_find(dev, w->sector, w->block_id);
	if (req && number == DRBD_P_NEG_ACK)
		drbd_note_late_failure(req, conn->node_id);
	if (req)
		drbd_req_event(req, event, conn->node_id, false);
	/*
	 * Peers send P_NEG_ACK before the barrier ack, so it finds its request;
	 * the reverse order is a protocol error. One without a request is only
	 * tolerated because the other implementations of DRBD do that.
	 */
	late = dev && !req && number == DRBD_P_NEG_ACK && w->blksize &&
	       w->sector < get_capacity(dev->disk);
	if (late)
		drbd_oos_update_peer(dev, conn->node_id, w->sector, w->blksize,
				     true);
	drbd_req_unlock(res, irq);
	rcu_read_unlock();
	if (req || late)
		return 0;
	return drbd_req_unknown_reply(conn, drbd_wire_packet(number)->name,
				      w->sector, w->block_id);
}

/* Apply the acks that drbd_req_batch_ack() has collected. */
void drbd_req_apply_acks(struct drbd_connection *conn)
{
	struct drbd_ack_batch *batch = &conn->out.received;
	struct drbd_batched_ack *ack = batch->ack, *end = ack + batch->n;
	struct drbd_resource *res = conn->res;
	struct drbd_peer_device *pd = NULL;
	unsigned long irq;

	if (!batch->n)
		return;
	batch->n = 0;
	guard(rcu)();
	spin_lock_irqsave(&res->st.lock, irq);
	for (; ack < end; ack++) {
		struct drbd_req *req;

		if (!pd || pd->dev->volume != ack->volume)
			pd = xa_load(&conn->peer_devices, ack->volume);
		req = pd ? drbd_req_find(pd->dev, ack->sector, ack->id) : NULL;
		if (!req)
			break;
		drbd_req_event(req, ack->event, conn->node_id,
			       drbd_req_awaits_uuid_ack(pd->dev, req->epoch));
		drbd_seq_update(pd, ack->seq);
	}
	drbd_req_unlock(res, irq);
	if (ack < end) {
		drbd_req_unknown_reply(conn, "ack", ack->sector, ack->id);
		drbd_conn_lost(conn, DRBD_C_PROTOCOL_ERROR);
	}
}

/*
 * Collect the successful ack of a write, so that acks that arrive together are
 * applied in one critical section. Returns false for any other packet; before
 * protocol 122, resync uses some of the same numbers.
 */
bool drbd_req_batch_ack(struct drbd_connection *conn, u32 number, int volume,
			const struct drbd_wire_block *w)
{
	struct drbd_ack_batch *batch = &conn->out.received;
	enum drbd_request_event event;

	switch (drbd_wire_ack_meaning(conn->link.version, number,
				      w->block_id)) {
	case DRBD_ACK_RECEIVED:
		event = DRBD_REQ_EV_RECV_ACK;
		break;
	case DRBD_ACK_WRITTEN:
		event = DRBD_REQ_EV_WRITE_ACK;
		break;
	case DRBD_ACK_WRITTEN_IN_SYNC:
		event = DRBD_REQ_EV_WRITE_ACK_IN_SYNC;
		break;
	default:
		return false;
	}
	batch->ack[batch->n++] = (struct drbd_batched_ack) {
		.sector = w->sector, .id = w->block_id, .seq = w->seq_num,
		.volume = volume, .event = event,
	};
	if (batch->n == ARRAY_SIZE(batch->ack))
		drbd_req_apply_acks(conn);
	return true;
}

/*
 * Is every write of the exposed generation that @peer has acknowledged also on
 * its stable storage? Unacknowledged writes are ignored: they cannot complete
 * yet anyway, and may be waiting on the peer for activity log slots that only
 * the completion of held writes releases.
 */
static bool drbd_exposed_writes_durable(struct drbd_device *dev, int peer)
{
	struct drbd_req *req;

	list_for_each_entry(req, &dev->res->writes, writes) {
		if (req->dev == dev &&
		    drbd_epoch_reached(req->epoch, dev->exposed.epoch) &&
		    req->r.net[peer] & DRBD_REQ_EXP_BARRIER_ACK &&
		    !(req->r.net[peer] &
		      (DRBD_REQ_NET_PENDING | DRBD_REQ_NET_DONE)))
			return false;
	}
	return true;
}

/* True if a connected peer has yet to confirm a write of @dev as stable. */
bool drbd_barrier_ack_pending(struct drbd_device *dev)
{
	const struct drbd_state_vector *s = &dev->res->st.s;
	struct drbd_req *req;
	unsigned int c;

	lockdep_assert_held(&dev->res->st.lock);
	list_for_each_entry(req, &dev->res->writes, writes) {
		for (c = 0; req->dev == dev && c < s->nconn; c++) {
			u16 net = req->r.net[s->conn[c].node_id];

			if (s->conn[c].old.cstate == DRBD_C_CONNECTED &&
			    drbd_request_net_unconfirmed(net))
				return true;
		}
	}
	return false;
}

static bool drbd_barriers_acked(struct drbd_device *dev)
{
	guard(spinlock_irq)(&dev->res->st.lock);
	return drbd_state_suspended(&dev->res->st.s, DRBD_OLD) ||
	       !drbd_barrier_ack_pending(dev);
}

/*
 * On the last close of a writable device, wait until connected peers have all
 * writes on stable storage. With protocol A or B, this is how user space knows
 * that it can use the data on another node.
 */
void drbd_wait_barrier_acks(struct drbd_device *dev)
{
	struct drbd_resource *res = dev->res;

	if (!drbd_barriers_acked(dev)) {
		spin_lock_irq(&res->st.lock);
		dev->closing = true;
		drbd_senders_close_epoch(res);
		spin_unlock_irq(&res->st.lock);
		wait_event_killable(res->st.wait, drbd_barriers_acked(dev));
		WRITE_ONCE(dev->closing, false);
	}
	if (delayed_work_pending(&res->peer_ack_work))
		drbd_send_peer_ack(res);
}

static void drbd_barrier_ack_apply(struct drbd_connection *conn,
				   const struct drbd_barrier_check *check)
{
	struct drbd_resource *res = conn->res;
	int peer = conn->node_id;
	struct drbd_device *dev;
	unsigned long i;
	u32 count;

	for (count = 0; count < check->count; count++) {
		struct drbd_req *req = drbd_log_oldest_unconfirmed(conn, false);
		/* A barrier ack also covers the writes that got P_NEG_ACK. */
		bool stored = req->r.net[peer] &
			      (DRBD_REQ_NET_OK | DRBD_REQ_NET_PENDING);

		dev = req->dev;
		if (stored && req->r.size)
			dev->flushed_to[peer] = req->dagtag;
		drbd_req_event(req, DRBD_REQ_EV_BARRIER_ACK, peer, false);
		/*
		 * The peer may have no disk for the other volumes. A sync
		 * target stores writes without adopting their UUID.
		 */
		if (stored && dev->exposed.unacked &&
		    !(drbd_io_state(dev)->stale & drbd_node_mask(peer)) &&
		    drbd_epoch_reached(check->epoch, dev->exposed.epoch))
			drbd_exposed_mark_used(&dev->exposed);
	}
	xa_for_each(&res->devices, i, dev) {
		if (dev->exposed.marks & drbd_node_mask(peer)) {
			bool durable = drbd_exposed_writes_durable(dev, peer);

			drbd_diskless_barrier_ack(&dev->exposed, peer,
						  check->epoch, durable);
		}
		drbd_req_confirm_generation(dev);
		if (READ_ONCE(dev->closing) || res->st.s.old.susp_user)
			wake_up_all(&res->st.wait);
	}
	drbd_release_flushes(res);
	drbd_peer_ack_kick_early(res);
}

/*
 * The 8.4 driver never acknowledges an epoch in which it has sent P_SUPERSEDED
 * or P_RETRY_WRITE. It does drain and flush it, so the ack of a later epoch
 * covers both. That is why a write of ours that gets P_SUPERSEDED is repeated
 * too: there must be a later epoch.
 */
static bool drbd_84_skipped_barrier_ack(const struct drbd_barrier_check *check)
{
	return check->refused && !check->not_sent &&
	       !drbd_epoch_reached(check->epoch, check->nr);
}

static int drbd_got_barrier_ack(struct drbd_connection *conn,
				struct drbd_barrier_check *check)
{
	struct drbd_resource *res = conn->res;
	enum drbd_barrier_verdict verdict;
	struct drbd_req *req;
	unsigned long irq;

	rcu_read_lock();
	spin_lock_irqsave(&res->st.lock, irq);
again:
	req = drbd_log_oldest_unconfirmed(conn, false);
	while (req && drbd_barrier_check_entry(check, req->iv.id, req->epoch,
					       req->r.net[conn->node_id]))
		req = drbd_log_next_write(req);
	if (drbd_conn_is_84(conn) && drbd_84_skipped_barrier_ack(check)) {
		drbd_barrier_ack_apply(conn, check);
		drbd_barrier_ack_begin(check, check->nr, check->claimed);
		goto again;
	}
	verdict = drbd_barrier_check_end(check);
	if (verdict == DRBD_BARRIER_OK)
		drbd_barrier_ack_apply(conn, check);
	drbd_req_unlock(res, irq);
	rcu_read_unlock();
	if (verdict == DRBD_BARRIER_OK)
		return 0;
	drbd_err(conn, "bad barrier ack %u with %u writes, expected %u with %u (%d)\n",
		 check->nr, check->claimed, check->epoch, check->count,
		 verdict);
	return -EPROTO;
}

/*
 * Control stream dispatch, in softirq context. Returns -EOPNOTSUPP if the
 * packet is not handled here.
 */
int drbd_request_control(struct drbd_connection *conn, u32 number, int volume,
			 const union drbd_wire_body *body)
{
	struct drbd_barrier_check check;
	int rv;

	switch (number) {
	case DRBD_P_NEG_ACK:
		if (drbd_wire_ack_meaning(conn->link.version, number,
					  body->block.block_id) !=
		    DRBD_ACK_FAILED)
			return -EOPNOTSUPP;
		fallthrough;
	case DRBD_P_NEG_DREPLY:
		return drbd_req_got_neg_ack(conn, number, volume, &body->block,
					    DRBD_REQ_EV_NEG_ACK);
	case DRBD_P_SUPERSEDED:
	case DRBD_P_RETRY_WRITE:
		return drbd_req_got_neg_ack(conn, number, volume, &body->block,
					    DRBD_REQ_EV_RETRY_WRITE);
	case DRBD_P_BARRIER_ACK:
		drbd_barrier_ack_begin(&check, body->barrier.barrier,
				       body->barrier.set_size);
		return drbd_got_barrier_ack(conn, &check);
	case DRBD_P_CONFIRM_STABLE:
		drbd_confirm_stable_begin(&check, body->confirm.oldest_block_id,
					  body->confirm.youngest_block_id,
					  body->confirm.set_size);
		rv = drbd_got_barrier_ack(conn, &check);
		if (!rv)
			drbd_send_peer_ack(conn->res);
		return rv;
	default:
		return -EOPNOTSUPP;
	}
}

static int drbd_recv_into_bio(struct drbd_connection *conn, struct bio *bio,
			      u32 bytes)
{
	struct bvec_iter iter;
	struct iov_iter to;
	struct bio_vec bv;
	int segments = 0;

	bio_for_each_bvec(bv, bio, iter)
		segments++;
	iov_iter_bvec(&to, ITER_DEST,
		      __bvec_iter_bvec(bio->bi_io_vec, bio->bi_iter), segments,
		      bytes);
	to.iov_offset = bio->bi_iter.bi_offset;
	return drbd_recv_iter(conn, &to);
}

/*
 * The pages of a read need not be stable, and may even repeat within @bio. So
 * check the digest in a bounce buffer.
 */
static int drbd_recv_bounced(struct drbd_connection *conn,
			     const struct drbd_packet *p, struct bio *bio)
{
	struct bio *copy = drbd_integrity_receive(conn, p, p->body.data.sector);

	if (IS_ERR(copy))
		return PTR_ERR(copy);
	bio_copy_data(bio, copy);
	drbd_payload_free(copy);
	return 0;
}

int drbd_got_data_reply(struct drbd_connection *conn,
			struct drbd_peer_device *pd, struct drbd_packet *p)
{
	struct drbd_resource *res = conn->res;
	const struct drbd_wire_data *w = &p->body.data;
	u32 bytes = drbd_integrity_bytes(conn, p);
	struct bio *master = NULL;
	struct drbd_req *req;
	unsigned long irq;
	int rv;

	spin_lock_irq(&res->st.lock);
	req = drbd_req_find(pd->dev, w->sector, w->block_id);
	if (req && req->r.size == bytes &&
	    drbd_request_receive(&req->r, conn->node_id, true))
		master = req->master;
	spin_unlock_irq(&res->st.lock);
	if (!master)
		return drbd_req_unknown_reply(conn, "P_DATA_REPLY", w->sector,
					      w->block_id);
	if (conn->link.data_digest)
		rv = drbd_recv_bounced(conn, p, master);
	else
		rv = drbd_recv_into_bio(conn, master, bytes);
	spin_lock_irqsave(&res->st.lock, irq);
	if (rv) {
		drbd_request_receive(&req->r, conn->node_id, false);
	} else {
		pd->received += bytes >> SECTOR_SHIFT;
		drbd_req_event(req, DRBD_REQ_EV_DATA_RECEIVED, conn->node_id,
			       false);
	}
	drbd_req_unlock(res, irq);
	return rv;
}

/*
 * Sending P_PEER_ACK
 *
 * A peer ack tells the receivers of our writes which other nodes have them too,
 * so that they can update their bitmaps and release activity log extents.
 */

static void drbd_peer_ack_send_all(struct drbd_resource *res,
				   const struct drbd_peer_ack *ack)
{
	const union drbd_wire_body body = {
		.dagtag = { .dagtag = ack->dagtag, .mask = ack->nodes },
	};
	struct drbd_connection *conn;

	drbd_for_each_connection(res, conn) {
		if (ack->sent & drbd_node_mask(conn->node_id) &&
		    READ_ONCE(conn->out.up) && !drbd_conn_is_84(conn))
			drbd_send_packet(conn, DRBD_P_PEER_ACK, DRBD_NO_VOLUME,
					 &body, NULL, 0);
	}
	spin_lock_irq(&res->st.lock);
	/* A peer ack for later writes may have been sent already. */
	if (drbd_dagtag_newer_or_equal(ack->dagtag, res->covered))
		res->covered = ack->dagtag;
	drbd_flush_answer_rounds(res);
	spin_unlock_irq(&res->st.lock);
}

static bool drbd_peer_ack_send_queued(struct drbd_resource *res)
{
	struct drbd_req *req;

	spin_lock_irq(&res->st.lock);
	req = list_first_entry_or_null(&res->peer_acks, struct drbd_req, log);
	if (req)
		list_del(&req->log);
	spin_unlock_irq(&res->st.lock);
	if (!req)
		return false;
	drbd_peer_ack_send_all(res, &req->ack);
	spin_lock_irq(&res->st.lock);
	drbd_req_free(req);
	spin_unlock_irq(&res->st.lock);
	return true;
}

/*
 * A write normally gets its peer ack when it leaves the transfer log. Return
 * the oldest one without a peer ack if waiting for that could deadlock:
 *
 * - I/O is suspended until a resync is done, and a peer that lacks
 *   DRBD_FF_RESYNC_DAGTAG does not resync the extents in its activity log.
 * - I/O is suspended, and the activity log of a peer is full. That peer stops
 *   receiving, so it never sees the two-phase commit that would resume I/O.
 * - The write, or an older one of any volume, is held until a new current UUID
 *   is confirmed. That can take later writes, which need its activity log slots
 *   on the peers, or quorum, and thus a resync that waits for it.
 * - A resync waits for the peer ack, and I/O may wait for that resync.
 */
static struct drbd_req *drbd_peer_ack_due_early(struct drbd_resource *res)
{
	struct drbd_req *req;
	bool held = false;

	list_for_each_entry(req, &res->writes, writes) {
		held |= req->r.state & DRBD_REQ_UNCONFIRMED;
		if (drbd_dagtag_newer_or_equal(res->covered, req->dagtag))
			continue;
		if (res->peer_stalled)
			return req;
		if (held && drbd_request_durable(&req->r, 0))
			return req;
		if (drbd_flush_target_waiting(&res->flush_rounds, res->covered))
			return req;
		break;
	}
	return NULL;
}

/*
 * A peer ack advances &drbd_resource.covered. A sync target that has asked with
 * P_FLUSH_REQUESTS is then told that it knows of all writes up to there. If its
 * P_OUT_OF_SYNC for one of them were still queued, it could finish the resync
 * and become UpToDate without that block. So the peer ack waits until that
 * packet is in the data stream, which the answer uses too.
 *
 * P_OUT_OF_SYNC normally waits until its write is done. Send it now for
 * suspended writes that are on the local disk, or on all other disks that are
 * going to get them. Returns true if one of these packets is still queued.
 */
static bool drbd_send_oos_early(struct drbd_resource *res)
{
	struct drbd_req *req;
	bool queued = false;
	int node;

	list_for_each_entry(req, &res->writes, writes) {
		if (!(req->r.state & DRBD_REQ_LOCAL_OK) &&
		    drbd_request_in_progress(&req->r))
			continue;
		drbd_request_for_each_peer(&req->r, node) {
			if (!(req->r.net[node] & DRBD_REQ_NET_OUT_OF_SYNC))
				continue;
			queued = true;
			if (req->r.net[node] & DRBD_REQ_NET_READY)
				continue;
			if (drbd_req_disk(req->dev) >= DRBD_D_DETACHING)
				drbd_oos_update_peer(req->dev, node,
						     req->sector, req->r.size,
						     true);
			drbd_req_event(req, DRBD_REQ_EV_READY, node, false);
		}
	}
	return queued;
}

static bool drbd_peer_ack_next_early(struct drbd_resource *res,
				     struct drbd_peer_ack *ack)
{
	struct drbd_req *req;
	bool found = false;

	guard(spinlock_irq)(&res->st.lock);
	req = drbd_peer_ack_due_early(res);
	if (res->peer_ack.pending || !list_empty(&res->peer_acks)) {
		/* Its ack would cover older writes too; send theirs first. */
		drbd_peer_ack_kick_early(res);
	} else if (req) {
		ack->dagtag = req->dagtag;
		found = drbd_request_early_peer_ack(&req->r, res->node_id,
						    &ack->nodes, &ack->sent);
		if (!found && drbd_req_suspended(req->dev) &&
		    drbd_send_oos_early(res)) {
			queue_work(drbd_wq, &res->finish_work);
			queue_delayed_work(drbd_ack_wq, &res->peer_ack_work,
					   HZ / 10);
		}
	}
	/* Unblock resync requests, even if the write never had a local bio. */
	if (found)
		drbd_interval_advance(req->dev, &req->iv,
				      DRBD_INTERVAL_BACKING_COMPLETED);
	return found;
}

void drbd_peer_ack_work(struct work_struct *work)
{
	struct drbd_resource *res =
		container_of(work, struct drbd_resource, peer_ack_work.work);
	struct drbd_peer_ack ack;
	bool idle;

	do {
		while (drbd_peer_ack_send_queued(res))
			;
		spin_lock_irq(&res->st.lock);
		ack = res->peer_ack;
		idle = list_empty(&res->peer_acks);
		if (idle)
			res->peer_ack.pending = false;
		spin_unlock_irq(&res->st.lock);
	} while (!idle);
	if (ack.pending)
		drbd_peer_ack_send_all(res, &ack);
	while (drbd_peer_ack_next_early(res, &ack))
		drbd_peer_ack_send_all(res, &ack);
}

/*
 * Send @node no peer acks for writes of the lost connection. It no longer waits
 * for them, and could not match them.
 */
void drbd_peer_ack_lost(struct drbd_resource *res, int node)
{
	struct drbd_req *req;

	lockdep_assert_held(&res->st.lock);

	res->peer_ack.sent &= ~drbd_node_mask(node);
	list_for_each_entry(req, &res->peer_acks, log)
		req->ack.sent &= ~drbd_node_mask(node);
}

/*
 * Skip peer-ack-delay if an early peer ack is due.
 * A sync target may also wait for the pending one, whose write has left the
 * transfer log.
 */
void drbd_peer_ack_kick_early(struct drbd_resource *res)
{
	lockdep_assert_held(&res->st.lock);

	if (drbd_flush_target_waiting(&res->flush_rounds, res->covered) ||
	    drbd_peer_ack_due_early(res))
		drbd_send_peer_ack(res);
}

/* Have the pending peer ack sent without further delay. Any context. */
void drbd_send_peer_ack(struct drbd_resource *res)
{
	mod_delayed_work(drbd_ack_wq, &res->peer_ack_work, 0);
}

/* Restart the peer-ack-delay timer, unless the work is already queued. */
void drbd_delay_peer_ack(struct drbd_resource *res)
{
	struct delayed_work *work = &res->peer_ack_work;
	unsigned long delay = msecs_to_jiffies(res->opts.peer_ack_delay);
	unsigned long due = jiffies + delay;

	lockdep_assert_held(&res->st.lock);

	if (delayed_work_pending(work) &&
	    (!timer_pending(&work->timer) ||
	     READ_ONCE(work->timer.expires) == due))
		return;
	mod_delayed_work(drbd_ack_wq, work, delay);
}

/* Request timeouts: ko-count for peers, disk-timeout for the backing device */

/*
 * The oldest request that was sent on this connection and is not done; with
 * @pending, not yet acked.
 */
static struct drbd_req *
drbd_oldest_request_at_peer(struct drbd_connection *conn, bool pending)
{
	struct drbd_req *req;

	list_for_each_entry(req, &conn->res->log, log) {
		u16 net = req->r.net[conn->node_id];

		if (net & DRBD_REQ_NET_SENT &&
		    !(net & (DRBD_REQ_NET_DONE | DRBD_REQ_NET_LOST)) &&
		    (!pending || net & DRBD_REQ_NET_PENDING))
			return req;
	}
	return NULL;
}

/*
 * Might the peer be stalled through no fault of its own? It keeps the activity
 * log extents of a write until P_PEER_ACK, which needs the barrier acks of all
 * peers, so one slow peer can fill the activity logs of the others. True if
 * another connected peer has yet to confirm the oldest write, and this one has
 * confirmed it. If it did not get that write, half of the timeout must have
 * passed since, or a steady writer would keep a hung peer from timing out.
 *
 * P_PEER_ACK also waits for P_OUT_OF_SYNC, which may be queued behind a bitmap.
 */
bool drbd_waits_for_other_peer(struct drbd_connection *conn)
{
	const u16 mask = DRBD_REQ_EXP_BARRIER_ACK | DRBD_REQ_NET_DONE |
			 DRBD_REQ_NET_LOST;
	const u16 unsent = DRBD_REQ_NET_QUEUED | DRBD_REQ_NET_READY;
	struct drbd_req *req;
	int node;

	lockdep_assert_held(&conn->res->st.lock);
	req = list_first_entry_or_null(&conn->res->writes, struct drbd_req,
				       writes);
	if (!req || drbd_request_net_unconfirmed(req->r.net[conn->node_id]))
		return false;
	if (!(req->r.net[conn->node_id] & DRBD_REQ_EXP_BARRIER_ACK) &&
	    !time_after64(get_jiffies_64(),
			  req->sent + conn->conf.timeout * HZ / 20))
		return false;
	/* P_PEER_ACK waits for our own disk too. */
	if (req->r.state & DRBD_REQ_LOCAL_PENDING &&
	    !(req->r.state & DRBD_REQ_LOCAL_ABORTED))
		return true;
	drbd_request_for_each_peer(&req->r, node) {
		if ((req->r.net[node] & mask) == DRBD_REQ_EXP_BARRIER_ACK)
			return true;
		if ((req->r.net[node] & unsent) == unsent &&
		    !(req->r.net[conn->node_id] & DRBD_REQ_NET_QUEUED))
			return true;
	}
	return false;
}

/* Is the peer Primary, or does it have the only UpToDate disk of a volume? */
bool drbd_peer_is_essential(struct drbd_connection *conn)
{
	struct drbd_states *st = &conn->res->st;
	int c = drbd_states_conn(st, conn->node_id);
	u64 others = ~drbd_node_mask(conn->node_id);
	unsigned int d;

	lockdep_assert_held(&st->lock);

	for (d = 0; d < st->s.ndev; d++) {
		if (st->s.dev[d].old.disk != DRBD_D_UP_TO_DATE &&
		    drbd_state_stale_peers(&st->s, d) == others)
			return true;
	}
	return c >= 0 && st->s.conn[c].old.peer_role == DRBD_ROLE_PRIMARY;
}

/* In jiffies; 0 for no limit */
u64 drbd_net_timeout(struct drbd_connection *conn)
{
	return div_u64((u64)conn->conf.timeout * conn->conf.ko_count * HZ, 10);
}

/*
 * Reads, discards and write-zeroes carry no data, so minutes of work fit into
 * the socket buffer. Restart the timeouts whenever the oldest one is answered.
 */
static void drbd_note_peer_progress(struct drbd_connection *conn, u64 now)
{
	struct drbd_req *req = drbd_oldest_request_at_peer(conn, false);
	struct drbd_outgoing *out = &conn->out;
	u64 id = 0;

	if (req && req->r.net[conn->node_id] & DRBD_REQ_EXP_WRITE_ACK) {
		req = drbd_oldest_request_at_peer(conn, true);
		/* Later reads must not hide a missing barrier ack. */
		if (req && !op_is_write(req->op))
			req = NULL;
	}
	if (req && (req->op & REQ_OP_MASK) != REQ_OP_WRITE)
		id = req->iv.id;
	if (out->busy_id && out->busy_id != id) {
		out->busy_until = now + drbd_net_timeout(conn);
		out->since = now;
	}
	out->busy_id = id;
}

static bool drbd_net_timeout_expired(struct drbd_connection *conn)
{
	u64 limit = drbd_net_timeout(conn);
	u64 now = get_jiffies_64();
	struct drbd_req *req;
	bool pending;

	guard(spinlock_irq)(&conn->res->st.lock);
	if (limit)
		drbd_note_peer_progress(conn, now);
	if (drbd_waits_for_other_peer(conn))
		conn->out.since = now;
	if (!conn->out.up || !limit ||
	    !time_after64(now, conn->out.since + limit))
		return false;
	req = drbd_oldest_request_at_peer(conn, true) ?:
	      drbd_oldest_request_at_peer(conn, false);
	if (!req || !time_after64(now, req->sent + limit))
		return false;
	pending = req->r.net[conn->node_id] & DRBD_REQ_NET_PENDING;
	/* The peer is not to blame for a barrier that we have not sent. */
	if (!pending && req->epoch == conn->out.epoch.nr) {
		drbd_warn(conn, "P_BARRIER is overdue after a write to volume %d\n",
			  req->dev->volume);
		conn->out.since = now;
		return false;
	}
	if (!pending && !time_after64(now, conn->out.barrier_sent + limit))
		return false;
	drbd_warn(conn, "failed to %s for volume %d within %u.%u s x %u (timeout x ko-count)\n",
		  pending ? "finish a request" : "ack a barrier",
		  req->dev->volume, conn->conf.timeout / 10,
		  conn->conf.timeout % 10, conn->conf.ko_count);
	return true;
}

/* The answers of the peers are not looked at while the metadata is written. */
static bool drbd_attach_waits_for_disk(struct drbd_device *dev)
{
	return drbd_io_state(dev)->disk == DRBD_D_NEGOTIATING && dev->backing &&
	       drbd_backing_progress(dev->backing);
}

/*
 * Requests that wait for the P_STATE of a peer have not been sent, but get the
 * same time limit. Returns true if the peer needs to be checked again.
 */
static bool drbd_target_timeout_check(struct drbd_connection *conn)
{
	u64 limit = drbd_net_timeout(conn);
	bool watch = false, waits = false;
	u64 now = get_jiffies_64();
	struct drbd_device *dev;

	drbd_for_each_device(conn->res, dev) {
		guard(spinlock_irq)(&conn->res->st.lock);
		if (drbd_io_state(dev)->unaware & drbd_node_mask(conn->node_id)) {
			watch = true;
			waits |= !bio_list_empty(&dev->waiting) &&
				 !drbd_req_suspended(dev) &&
				 !drbd_attach_waits_for_disk(dev);
		}
	}
	conn->out.unaware_since = waits ? conn->out.unaware_since ?: now : 0;
	if (waits && limit && now - conn->out.unaware_since > limit) {
		drbd_warn(conn, "failed to report its new state within %u.%u s x %u (timeout x ko-count)\n",
			  conn->conf.timeout / 10, conn->conf.timeout % 10,
			  conn->conf.ko_count);
		drbd_conn_lost(conn, DRBD_C_TIMEOUT);
	}
	return watch;
}

/*
 * The peer gets no state reports while drbd_md_store_outdated() waits for the
 * disk, and no votes either if a two-phase commit waits for that. So there is a
 * limit even without a ko-count. Returns true if the connection needs to be
 * checked again.
 */
static bool drbd_outdating_timeout_check(struct drbd_connection *conn)
{
	u32 tenths = conn->conf.timeout * conn->conf.ko_count ?:
		     READ_ONCE(conn->res->opts.twopc_timeout);
	u64 limit = div_u64((u64)tenths * HZ, 10);
	bool watch = false, expired = false;
	struct drbd_device *dev;

	drbd_for_each_device(conn->res, dev) {
		guard(spinlock_irq)(&conn->res->st.lock);
		if (!dev->outdating_since)
			continue;
		watch = true;
		expired |= get_jiffies_64() - dev->outdating_since > limit;
	}
	if (expired && drbd_conn_cstate(conn) == DRBD_C_CONNECTED) {
		drbd_warn(conn, "failed to store the local disk state within %u.%u s\n",
			  tenths / 10, tenths % 10);
		drbd_conn_lost(conn, DRBD_C_TIMEOUT);
	}
	return watch;
}

/* A Primary may depend on an UpToDate disk, so leave that to its ko-count. */
static bool drbd_may_leave(const struct drbd_state_vector *s)
{
	unsigned int d;

	for (d = 0; d < s->ndev; d++) {
		if (s->dev[d].old.disk == DRBD_D_UP_TO_DATE &&
		    drbd_state_peer_is_primary(s))
			return false;
	}
	return s->old.role == DRBD_ROLE_SECONDARY;
}

/*
 * That ko-count does not run while the Primary holds its I/O for our vote. So
 * leave a transaction after twice the time, if other nodes have the data of
 * each volume.
 */
static bool drbd_may_leave_late(struct drbd_resource *res)
{
	const struct drbd_state_vector *s = &res->st.s;
	unsigned int d;

	for (d = 0; d < s->ndev; d++) {
		if (drbd_state_stale_peers(s, d) == U64_MAX)
			return false;
	}
	return s->old.role == DRBD_ROLE_SECONDARY &&
	       drbd_twopc_in_progress(res);
}

/*
 * A node whose disk hangs still answers pings, but soon stops voting, and then
 * blocks all cluster-wide changes. Let a Secondary leave. Returns true if the
 * disk needs to be checked again.
 */
static bool drbd_hung_secondary_check(struct drbd_device *dev)
{
	struct drbd_resource *res = dev->res;
	struct drbd_connection *conn;
	u64 since;
	bool late;

	scoped_guard(spinlock_irq, &res->st.lock) {
		if (!dev->backing || READ_ONCE(dev->backing->fail_tracked))
			return false;
		since = drbd_backing_progress(dev->backing);
		late = !drbd_may_leave(&res->st.s);
		if (!since || (late && !drbd_may_leave_late(res)))
			return since;
	}
	drbd_for_each_connection(res, conn) {
		u64 limit = drbd_net_timeout(conn) << late;

		/* A handshake blocks the other nodes as well. */
		if (!limit || get_jiffies_64() - since <= limit ||
		    !READ_ONCE(conn->out.up) ||
		    drbd_conn_cstate(conn) < DRBD_C_CONNECTING)
			continue;
		drbd_warn_ratelimited(conn, "backing device of volume %d completed no I/O within %u.%u s x %u (timeout x ko-count)\n",
				      dev->volume, conn->conf.timeout / 10,
				      conn->conf.timeout % 10,
				      conn->conf.ko_count);
		drbd_conn_lost(conn, DRBD_C_TIMEOUT);
	}
	return true;
}

/*
 * Submission time of the oldest request on the disk, or 0. Discards are issued
 * one at a time, so those still queued don't count.
 */
static u64 drbd_oldest_local_io(struct drbd_device *dev)
{
	struct drbd_req *req;
	u64 begun = 0;
	int bucket;

	hash_for_each(dev->res->requests, bucket, req, hash) {
		drbd_req_collect_local(req);
		if (req->dev == dev && req->r.state & DRBD_REQ_LOCAL_PENDING &&
		    !(req->r.state & DRBD_REQ_LOCAL_ABORTED) &&
		    !(req->r.state & DRBD_REQ_DISCARD &&
		      !list_empty(&req->entry)) &&
		    (!begun || time_before64(req->at_disk, begun)))
			begun = req->at_disk;
	}
	return begun;
}

static bool drbd_io_expired(struct drbd_device *dev, u64 limit, u64 begun)
{
	u64 now = get_jiffies_64();

	return begun && time_after64(now, begun + limit) &&
	       time_after64(now, dev->attached + limit);
}

/* Returns true if the disk needs to be checked again. */
static bool drbd_disk_timeout_check(struct drbd_device *dev)
{
	u64 limit =
		div_u64((u64)READ_ONCE(dev->disk_conf.disk_timeout) * HZ, 10);
	bool watch, expired;

	if (!limit)
		return false;
	spin_lock_irq(&dev->res->st.lock);
	/* A Failed disk can hang too. Watch until its I/O has been aborted. */
	watch = dev->backing && !READ_ONCE(dev->backing->fail_tracked);
	/* Metadata I/O has no timeout if it began before the option was set. */
	expired = watch &&
		  (drbd_io_expired(dev, limit, drbd_oldest_local_io(dev)) ||
		   drbd_io_expired(dev, limit,
				   drbd_backing_progress(dev->backing)) ||
		   drbd_io_expired(dev, limit,
				   drbd_tracked_io_oldest(dev->backing)));
	spin_unlock_irq(&dev->res->st.lock);
	if (expired) {
		drbd_err(dev, "Local backing device failed to meet the disk-timeout\n");
		drbd_fail_hung_disk(dev);
	}
	return watch;
}

/* Start watching the disk, after an attach or a change of disk options. */
void drbd_disk_timeout_start(struct drbd_device *dev)
{
	if (dev->disk_conf.disk_timeout)
		queue_delayed_work(drbd_wq, &dev->res->timeout_work, HZ);
}

/*
 * Suspended writes get no peer acks, and so stay in a peer's activity log. They
 * can fill it. Without DRBD_FF_RESYNC_DAGTAG, they also keep their extents from
 * being resynced, and I/O may be waiting for that resync.
 */
static bool drbd_any_peer_stalled(struct drbd_resource *res)
{
	const struct drbd_state_vector *s = &res->st.s;
	const struct drbd_state_pd *sp;
	struct drbd_connection *conn;
	struct drbd_req *req;
	bool resync = false;
	unsigned long i;
	unsigned int d;

	if (!drbd_state_suspended(s, DRBD_OLD))
		return false;
	for (d = 0; d < s->ndev; d++) {
		resync |= s->dev[d].old.disk == DRBD_D_INCONSISTENT;
		drbd_state_for_each_pd(s, d, sp) {
			/* Our own resync waits for writes without a local bio. */
			if (sp->old.repl == DRBD_R_SYNC_TARGET)
				return true;
			resync |= sp->old.repl != DRBD_R_OFF &&
				  sp->old.disk == DRBD_D_INCONSISTENT;
		}
	}
	guard(rcu)();
	drbd_for_each_connection_rcu(res, i, conn) {
		if (!conn->out.up)
			continue;
		if (resync && !drbd_conn_is_84(conn) &&
		    !(conn->link.features & DRBD_FF_RESYNC_DAGTAG))
			return true;
		req = drbd_oldest_request_at_peer(conn, false);
		if (req && time_after64(get_jiffies_64(), req->sent + HZ))
			return true;
	}
	return false;
}

/*
 * Runs once a second for as long as there is anything to watch, and at once if
 * drbd_fail_disk() leaves requests to abort.
 */
void drbd_timeout_work(struct work_struct *work)
{
	struct drbd_resource *res =
		container_of(work, struct drbd_resource, timeout_work.work);
	struct drbd_connection *conn;
	struct drbd_device *dev;
	bool more = false;

	drbd_for_each_connection(res, conn) {
		if (drbd_net_timeout_expired(conn))
			drbd_conn_lost(conn, DRBD_C_TIMEOUT);
		more |= drbd_target_timeout_check(conn);
		more |= drbd_outdating_timeout_check(conn);
	}
	drbd_for_each_device(res, dev) {
		if (!drbd_req_abort(dev))
			more |= drbd_disk_timeout_check(dev);
		more |= drbd_hung_secondary_check(dev);
	}
	spin_lock_irq(&res->st.lock);
	more |= !list_empty(&res->log);
	res->peer_stalled = drbd_any_peer_stalled(res);
	drbd_peer_ack_kick_early(res);
	spin_unlock_irq(&res->st.lock);
	if (more)
		queue_delayed_work(drbd_wq, &res->timeout_work, HZ);
}
