// SPDX-License-Identifier: GPL-2.0-only
/*
 * Sending P_PEER_ACK
 *
 * A peer ack tells the receivers of our writes which other nodes have them too,
 * so that they can update their bitmaps and release activity log extents.
 */

#include "../core/wire_table.h"
#include "packets.h"
#include "request.h"

static void peer_ack(struct drbd_resource *res, u64 dagtag, u64 nodes, u64 sent)
{
	const union drbd_wire_body body = { .dagtag = { .dagtag = dagtag, .mask = nodes } };
	struct drbd_connection *conn;
	bool up;

	drbd_for_each_connection(res, conn) {
		spin_lock_irq(&res->st.lock);
		up = conn->out.up;
		spin_unlock_irq(&res->st.lock);
		if (drbd_peer_ack_to(up, conn->link.version, sent, conn->node_id) ==
		    DRBD_PEER_ACK_SEND)
			drbd_send_packet(conn, DRBD_P_PEER_ACK, DRBD_NO_VOLUME, &body, NULL, 0);
	}
	spin_lock_irq(&res->st.lock);
	/* A peer ack for later writes may have been sent already. */
	if (drbd_dagtag_newer_or_equal(dagtag, res->covered))
		res->covered = dagtag;
	spin_unlock_irq(&res->st.lock);
	drbd_resync_covered(res);
}

/* Send the oldest queued peer ack. Returns false if there is none. */
static bool send_kept(struct drbd_resource *res)
{
	struct drbd_req *req;

	spin_lock_irq(&res->st.lock);
	req = list_first_entry_or_null(&res->peer_acks, struct drbd_req, entry);
	if (req)
		list_del(&req->entry);
	spin_unlock_irq(&res->st.lock);
	if (!req)
		return false;
	peer_ack(res, req->ack.dagtag, req->ack.nodes, req->ack.sent);
	spin_lock_irq(&res->st.lock);
	drbd_req_free(req);
	spin_unlock_irq(&res->st.lock);
	return true;
}

/*
 * The oldest write without a peer ack, if the ack must not wait for its
 * completion: a SyncTarget needs it, or the write is only held for an
 * unconfirmed current UUID. The confirmation may depend on later writes, for
 * which peers need the activity log slots of this one.
 */
static struct drbd_req *held_write_due(struct drbd_resource *res)
{
	struct drbd_req *req;

	lockdep_assert_held(&res->st.lock);
	list_for_each_entry(req, &res->writes, writes) {
		if (drbd_dagtag_newer_or_equal(res->covered, req->dagtag))
			continue;
		if (drbd_flush_waits(&res->flush_rounds, res->covered) ||
		    (req->r.state & DRBD_REQ_UNCONFIRMED && drbd_request_durable(&req->r, 0)))
			return req;
		break;
	}
	return NULL;
}

static bool next_held(struct drbd_resource *res, u64 *dagtag, u64 *nodes, u64 *sent)
{
	struct drbd_req *req;
	bool found = false;

	spin_lock_irq(&res->st.lock);
	req = held_write_due(res);
	if (res->peer_ack.pending || !list_empty(&res->peer_acks)) {
		/* Its ack would cover older writes too; send theirs first. */
		drbd_peer_ack_held(res);
	} else if (req) {
		*dagtag = req->dagtag;
		found = drbd_request_tell_held(&req->r, res->node_id, nodes, sent);
	}
	spin_unlock_irq(&res->st.lock);
	return found;
}

void drbd_peer_ack_work(struct work_struct *work)
{
	struct drbd_resource *res = container_of(to_delayed_work(work), struct drbd_resource,
						 peer_ack_work);
	u64 nodes, dagtag, sent;
	bool idle, pending;

	do {
		while (send_kept(res))
			;
		spin_lock_irq(&res->st.lock);
		nodes = res->peer_ack.nodes;
		dagtag = res->peer_ack.dagtag;
		sent = res->peer_ack_sent;
		idle = list_empty(&res->peer_acks);
		pending = idle && drbd_peer_ack_flush(&res->peer_ack);
		spin_unlock_irq(&res->st.lock);
		if (pending)
			peer_ack(res, dagtag, nodes, sent);
	} while (!idle);
	while (next_held(res, &dagtag, &nodes, &sent))
		peer_ack(res, dagtag, nodes, sent);
}

/*
 * Send @node no peer acks for writes of the lost connection. It no longer waits
 * for them, and could not match them.
 */
void drbd_peer_ack_lost(struct drbd_resource *res, int node)
{
	struct drbd_req *req;

	lockdep_assert_held(&res->st.lock);

	res->peer_ack_sent &= ~drbd_node_mask(node);
	list_for_each_entry(req, &res->peer_acks, entry)
		req->ack.sent &= ~drbd_node_mask(node);
}

/* Send peer acks for uncompleted writes if peers are waiting for them. */
void drbd_peer_ack_held(struct drbd_resource *res)
{
	lockdep_assert_held(&res->st.lock);

	if (drbd_flush_waits(&res->flush_rounds, res->covered) || held_write_due(res))
		drbd_send_peer_ack(res);
}

/* Send the pending peer ack now. Any context. */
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
	    (!timer_pending(&work->timer) || READ_ONCE(work->timer.expires) == due))
		return;
	mod_delayed_work(drbd_ack_wq, work, delay);
}
