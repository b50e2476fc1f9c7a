// SPDX-License-Identifier: GPL-2.0-only
/*
 * Peers' replies to application requests
 *
 * Acks arrive on the control stream, in softirq context. Read data arrives on
 * the data stream and is received directly into the application's pages.
 */

#include <linux/bio.h>

#include "../core/uuid_diskless.h"
#include "../core/wire_compat.h"
#include "digest.h"
#include "receiver.h"
#include "request.h"
#include "volume.h"

static int bad_answer(struct drbd_connection *conn, const char *what, u64 sector, u64 id)
{
	drbd_err(conn, "%s for an unknown request: sector %llu, id 0x%llx\n", what, sector, id);
	return -EPROTO;
}

static int got_ack(struct drbd_connection *conn, int volume, const struct drbd_wire_block *w,
		   enum drbd_request_event event, const char *name)
{
	struct drbd_resource *res = conn->res;
	struct drbd_req *req = NULL;
	struct drbd_device *dev;
	unsigned long irq;
	bool unsure;

	rcu_read_lock();
	spin_lock_irqsave(&res->st.lock, irq);
	dev = xa_load(&res->devices, volume);
	if (dev)
		req = drbd_req_find(dev, w->sector, w->block_id);
	if (req)
		drbd_req_event(req, event, conn->node_id, drbd_req_held(dev, req->epoch));
	/* The request is already done, but the peer may lack the data. */
	unsure = dev && !req && event == DRBD_REQ_EV_NEG_ACK && w->blksize &&
		 w->sector < get_capacity(dev->disk);
	if (unsure)
		drbd_bits_peer(dev, conn->node_id, w->sector, w->blksize, true);
	spin_unlock_irqrestore(&res->st.lock, irq);
	rcu_read_unlock();
	drbd_req_finish(res);
	return req || unsure ? 0 : bad_answer(conn, name, w->sector, w->block_id);
}

/* Before protocol 122, resync uses some of the same ack packets. */
static int got_write_ack(struct drbd_connection *conn, u32 number, int volume,
			 const struct drbd_wire_block *w)
{
	switch (drbd_wire_ack_meaning(conn->link.version, number, w->block_id)) {
	case DRBD_ACK_RECEIVED:
		return got_ack(conn, volume, w, DRBD_REQ_EV_RECV_ACK, "P_RECV_ACK");
	case DRBD_ACK_WRITTEN:
		return got_ack(conn, volume, w, DRBD_REQ_EV_WRITE_ACK, "P_WRITE_ACK");
	case DRBD_ACK_WRITTEN_IN_SYNC:
		return got_ack(conn, volume, w, DRBD_REQ_EV_WRITE_ACK_IN_SYNC,
			       "P_WRITE_ACK_IN_SYNC");
	case DRBD_ACK_FAILED:
		return got_ack(conn, volume, w, DRBD_REQ_EV_NEG_ACK, "P_NEG_ACK");
	default:
		return -EOPNOTSUPP;
	}
}

/*
 * Is every write of the exposed generation that @peer has acknowledged also on
 * its stable storage? Unacknowledged writes are ignored: they cannot complete
 * yet anyway, and may be waiting on the peer for activity log slots that only
 * the completion of held writes releases.
 */
static bool all_durable(struct drbd_device *dev, int peer)
{
	struct drbd_req *req;

	lockdep_assert_held(&dev->res->st.lock);
	list_for_each_entry(req, &dev->res->writes, writes) {
		if (req->dev == dev && drbd_epoch_reached(req->epoch, dev->exposed.epoch) &&
		    req->r.leg[peer] & DRBD_LEG_EXPECT_BARRIER_ACK &&
		    !(req->r.leg[peer] & (DRBD_LEG_PENDING | DRBD_LEG_DONE)))
			return false;
	}
	return true;
}

static bool expects(const struct drbd_req *req, int peer)
{
	u16 leg = req->r.leg[peer];

	return leg & DRBD_LEG_EXPECT_BARRIER_ACK && !(leg & DRBD_LEG_DONE);
}

/* True if a connected peer has yet to confirm a write of @dev as stable. */
bool drbd_barrier_ack_pending(struct drbd_device *dev)
{
	const struct drbd_state *s = &dev->res->st.s;
	struct drbd_req *req;
	unsigned int c;

	lockdep_assert_held(&dev->res->st.lock);
	list_for_each_entry(req, &dev->res->writes, writes) {
		for (c = 0; req->dev == dev && c < s->nconn; c++) {
			if (s->conn[c].old.cstate == DRBD_C_CONNECTED &&
			    expects(req, s->conn[c].node_id))
				return true;
		}
	}
	return false;
}

static bool barriers_acked(struct drbd_device *dev)
{
	guard(spinlock_irq)(&dev->res->st.lock);
	return drbd_state_suspended(&dev->res->st.s, DRBD_OLD) ||
	       !drbd_barrier_ack_pending(dev);
}

/*
 * On the last writer's close, wait until connected peers have all writes on
 * stable storage. With protocol A or B, this is how user space knows that it
 * can use the data on another node.
 */
void drbd_wait_barrier_acks(struct drbd_device *dev)
{
	struct drbd_resource *res = dev->res;

	if (!barriers_acked(dev)) {
		spin_lock_irq(&res->st.lock);
		dev->closing = true;
		drbd_epoch_close(&res->epoch);
		drbd_senders_kick(res);
		spin_unlock_irq(&res->st.lock);
		wait_event_killable(res->st.wait, barriers_acked(dev));
		WRITE_ONCE(dev->closing, false);
	}
	if (delayed_work_pending(&res->peer_ack_work))
		drbd_send_peer_ack(res);
}

static void deliver_barrier_ack(struct drbd_connection *conn,
				const struct drbd_barrier_check *check)
{
	struct drbd_resource *res = conn->res;
	int peer = conn->node_id;
	struct drbd_device *dev;
	unsigned long i;
	u32 count = 0;
	struct drbd_req *req;

	lockdep_assert_held(&conn->res->st.lock);

	res->walk = list_first_entry_or_null(&res->log, struct drbd_req, log);
	while ((req = res->walk) && count < check->count) {
		res->walk = list_is_last(&req->log, &res->log) ? NULL :
								 list_next_entry(req, log);
		if (!(req->r.state & DRBD_REQ_WRITE) || !expects(req, peer) ||
		    req->epoch != check->epoch)
			continue;
		count++;
		drbd_req_event(req, DRBD_REQ_EV_BARRIER_ACK, peer, false);
	}
	res->walk = NULL;
	xa_for_each(&res->devices, i, dev) {
		if (dev->exposed.marks & drbd_node_mask(peer))
			drbd_diskless_barrier_ack(&dev->exposed, peer, check->epoch,
						  all_durable(dev, peer));
		drbd_req_confirm(dev);
		if (READ_ONCE(dev->closing) || res->st.s.old.susp_user)
			wake_up_all(&res->st.wait);
	}
	drbd_release_flushes(res);
	drbd_peer_ack_held(res);
}

/*
 * The 8.4 driver never acknowledges an epoch in which it has refused a write.
 * It does drain and flush it, so the ack of a later epoch covers both. That is
 * why a superseded write is repeated too: there must be a later epoch.
 */
static bool drbd_barrier_ack_skips(const struct drbd_barrier_check *check)
{
	return check->refused && !check->not_sent &&
	       !drbd_epoch_reached(check->epoch, check->nr);
}

static int got_barrier_ack(struct drbd_connection *conn, struct drbd_barrier_check *check)
{
	struct drbd_resource *res = conn->res;
	enum drbd_barrier_verdict verdict;
	struct drbd_req *req;
	unsigned long irq;

	rcu_read_lock();
	spin_lock_irqsave(&res->st.lock, irq);
again:
	list_for_each_entry(req, &res->writes, writes) {
		if (!drbd_barrier_check_entry(check, req->iv.id, req->epoch,
					      req->r.leg[conn->node_id]))
			break;
	}
	if (drbd_barrier_ack_skips(check)) {
		deliver_barrier_ack(conn, check);
		drbd_barrier_ack_begin(check, check->nr, check->claimed);
		goto again;
	}
	verdict = drbd_barrier_check_end(check);
	if (verdict == DRBD_BARRIER_OK)
		deliver_barrier_ack(conn, check);
	spin_unlock_irqrestore(&res->st.lock, irq);
	rcu_read_unlock();
	drbd_req_finish(res);
	if (verdict == DRBD_BARRIER_OK)
		return 0;
	drbd_err(conn, "bad barrier ack %u with %u writes, expected %u with %u (%d)\n", check->nr,
		 check->claimed, check->epoch, check->count, verdict);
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
	case DRBD_P_RECV_ACK:
	case DRBD_P_WRITE_ACK:
	case DRBD_P_WRITE_ACK_IN_SYNC:
	case DRBD_P_RS_WRITE_ACK:
	case DRBD_P_NEG_ACK:
		return got_write_ack(conn, number, volume, &body->block);
	case DRBD_P_SUPERSEDED:
	case DRBD_P_RETRY_WRITE:
		return got_ack(conn, volume, &body->block,
			       DRBD_REQ_EV_RETRY_WRITE,
			       drbd_wire_packet(number)->name);
	case DRBD_P_NEG_DREPLY:
		return got_ack(conn, volume, &body->block, DRBD_REQ_EV_NEG_ACK, "P_NEG_DREPLY");
	case DRBD_P_BARRIER_ACK:
		drbd_barrier_ack_begin(&check, body->barrier.barrier, body->barrier.set_size);
		return got_barrier_ack(conn, &check);
	case DRBD_P_CONFIRM_STABLE:
		drbd_confirm_stable_begin(&check, body->confirm.oldest_block_id,
					  body->confirm.youngest_block_id,
					  body->confirm.set_size);
		rv = got_barrier_ack(conn, &check);
		if (!rv)
			drbd_send_peer_ack(conn->res);
		return rv;
	default:
		return -EOPNOTSUPP;
	}
}

static int receive_into(struct drbd_connection *conn, struct bio *bio, u32 bytes)
{
	struct bvec_iter iter;
	struct iov_iter to;
	struct bio_vec bv;
	int segments = 0, rv;

	bio_for_each_bvec(bv, bio, iter)
		segments++;
	iov_iter_bvec(&to, ITER_DEST, __bvec_iter_bvec(bio->bi_io_vec, bio->bi_iter), segments,
		      bytes);
	to.iov_offset = bio->bi_iter.bi_offset;
	rv = drbd_transport_recv(conn->transport, &to, true);
	if (rv < 0)
		return rv;
	return rv == bytes ? 0 : -ECONNRESET;
}

static int got_data_reply(struct drbd_connection *conn, struct drbd_peer_device *pd,
			  struct drbd_packet *p)
{
	struct drbd_resource *res = conn->res;
	const struct drbd_wire_data *w = &p->body.data;
	u32 bytes = drbd_integrity_bytes(conn, p);
	u8 digest[DRBD_WIRE_MAX_DIGEST];
	struct bio *master = NULL;
	struct drbd_req *req;
	int rv;

	spin_lock_irq(&res->st.lock);
	req = drbd_req_find(pd->dev, w->sector, w->block_id);
	if (req && req->r.size == bytes && drbd_request_receive(&req->r, conn->node_id, true))
		master = req->master;
	spin_unlock_irq(&res->st.lock);
	if (!master)
		return bad_answer(conn, "P_DATA_REPLY", w->sector, w->block_id);
	rv = drbd_integrity_head(conn, digest) ?: receive_into(conn, master, bytes) ?:
	     drbd_integrity_check(conn, p, master, w->sector, digest);
	spin_lock_irq(&res->st.lock);
	if (rv) {
		drbd_request_receive(&req->r, conn->node_id, false);
	} else {
		pd->received += bytes >> SECTOR_SHIFT;
		drbd_req_event(req, DRBD_REQ_EV_DATA_RECEIVED, conn->node_id, false);
	}
	spin_unlock_irq(&res->st.lock);
	drbd_req_finish(res);
	return rv;
}

/*
 * Data stream dispatch, in the receiver. Returns -EOPNOTSUPP if the packet is
 * not handled here.
 */
int drbd_request_packet(struct drbd_connection *conn, struct drbd_peer_device *pd,
			struct drbd_packet *p)
{
	switch (p->kind->number) {
	case DRBD_P_DATA_REPLY:
		return got_data_reply(conn, pd, p);
	default:
		return -EOPNOTSUPP;
	}
}
