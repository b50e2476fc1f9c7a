// SPDX-License-Identifier: GPL-2.0-only
/*
 * Peer acks: which nodes have what this one wrote
 *
 * Source: spec/io.md 4.5.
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
	/* Later writes may have been told of before. */
	if (drbd_dagtag_newer_or_equal(dagtag, res->covered))
		res->covered = dagtag;
	spin_unlock_irq(&res->st.lock);
	drbd_resync_covered(res);
}

/* Returns false if there was none. */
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
 * The oldest write without a peer ack, if that must not wait for its completion: a SyncTarget
 * needs it, or the write is only held for an unconfirmed current UUID. The confirmation may
 * take later writes, for which peers need the activity log slots of this one.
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
		/* It would count for older writes as well: theirs go first, in another run. */
		drbd_peer_ack_held(res);
	} else if (req) {
		*dagtag = req->dagtag;
		found = drbd_request_tell_held(&req->r, res->node_id, nodes, sent);
	}
	spin_unlock_irq(&res->st.lock);
	return found;
}

/**
 * drbd_peer_ack_work() - tell peers which nodes have what was written
 * @work: that of the resource
 */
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

/**
 * drbd_peer_ack_lost() - tell a peer nothing of what it got on a connection that is gone
 * @res: the resource, locked
 * @node: the peer
 *
 * It gave up waiting for that, and would not know what is meant.
 *
 * Context: any.
 */
void drbd_peer_ack_lost(struct drbd_resource *res, int node)
{
	struct drbd_req *req;

	res->peer_ack_sent &= ~drbd_node_mask(node);
	list_for_each_entry(req, &res->peer_acks, entry)
		req->ack.sent &= ~drbd_node_mask(node);
}

/**
 * drbd_peer_ack_held() - have peer acks of held writes sent if peers wait for them
 * @res: the resource, locked
 *
 * Context: any.
 */
void drbd_peer_ack_held(struct drbd_resource *res)
{
	if (drbd_flush_waits(&res->flush_rounds, res->covered) || held_write_due(res))
		drbd_send_peer_ack(res);
}

/**
 * drbd_send_peer_ack() - have the pending peer ack sent now
 * @res: the resource
 *
 * Context: any.
 */
void drbd_send_peer_ack(struct drbd_resource *res)
{
	mod_delayed_work(drbd_ack_wq, &res->peer_ack_work, 0);
}

/**
 * drbd_delay_peer_ack() - have the pending peer ack sent if nothing follows for a while
 * @res: the resource, locked
 *
 * What is to be sent now stays so.
 *
 * Context: any.
 */
void drbd_delay_peer_ack(struct drbd_resource *res)
{
	struct delayed_work *work = &res->peer_ack_work;
	unsigned long delay = msecs_to_jiffies(res->opts.peer_ack_delay);
	unsigned long due = jiffies + delay;

	if (delayed_work_pending(work) &&
	    (!timer_pending(&work->timer) || READ_ONCE(work->timer.expires) == due))
		return;
	mod_delayed_work(drbd_ack_wq, work, delay);
}
