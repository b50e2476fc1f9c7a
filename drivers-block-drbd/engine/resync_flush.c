// SPDX-License-Identifier: GPL-2.0-only
/*
 * P_FLUSH_REQUESTS
 *
 * Before a target finishes a resync, it must have learned of all writes that it
 * missed. It asks each Primary to flush its peer acks, and waits until every
 * peer concerned has confirmed that it has passed on the resulting
 * P_OUT_OF_SYNC.
 */

#include "../core/uuid_recv.h"
#include "packets.h"
#include "receiver.h"
#include "request.h"
#include "resync.h"
#include "volume.h"

#define PROTO_FLUSH	123

/* Resync target */

/* The peers that this Primary cannot ask to answer. */
static u64 unserved(struct drbd_resource *res, const struct drbd_effect *e)
{
	struct drbd_device *dev = xa_load(&res->devices, e->volume);
	struct drbd_uuid_env env;

	if (!dev)
		return 0;
	drbd_volume_uuid_env(dev, &env);
	return drbd_uuid_unserved(&env, e->node_id);
}

void drbd_flush_effect(struct drbd_resource *res, const struct drbd_effect *e)
{
	lockdep_assert_held(&res->st.lock);

	switch (e->kind) {
	case DRBD_DO_FLUSH_ROUND:
		/* An answer to this round also covers earlier ones. */
		res->flush.sequence++;
		break;
	case DRBD_DO_EXPECT_FLUSH:
		res->flush.pending[e->node_id] |= e->arg & ~unserved(res, e);
		break;
	case DRBD_DO_FORGET_FLUSH:
		drbd_flush_lost(&res->flush, e->node_id, e->volume == DRBD_NO_VOLUME);
		break;
	default:
		break;
	}
}

/* Send P_FLUSH_REQUESTS for a new round. */
void drbd_flush_send(struct drbd_resource *res)
{
	struct drbd_connection *conn;
	union drbd_wire_body body = {};
	bool ask;
	int c;

	drbd_for_each_connection(res, conn) {
		spin_lock_irq(&res->st.lock);
		c = drbd_states_conn(&res->st, conn->node_id);
		ask = c >= 0 && conn->out.up && conn->link.version >= PROTO_FLUSH &&
		      res->st.s.conn[c].old.cstate == DRBD_C_CONNECTED &&
		      res->flush.pending[conn->node_id];
		body.flush.flush_sequence = res->flush.sequence;
		spin_unlock_irq(&res->st.lock);
		if (ask)
			drbd_send_packet(conn, DRBD_P_FLUSH_REQUESTS, DRBD_NO_VOLUME, &body,
					 NULL, 0);
	}
}

/* Take one node from the mask @due. Returns false if it is empty. */
static bool take_due(struct drbd_connection *conn, u64 *due, const u64 *sequence,
		     struct drbd_wire_flush *flush)
{
	bool any;

	spin_lock_irq(&conn->res->st.lock);
	any = *due;
	if (any) {
		flush->node_id = __ffs64(*due);
		flush->flush_sequence = sequence[flush->node_id];
		*due &= ~drbd_node_mask(flush->node_id);
	}
	spin_unlock_irq(&conn->res->st.lock);
	return any;
}

static int send_acks(struct drbd_connection *conn, struct drbd_job *job, bool cancel)
{
	struct drbd_flush_out *out = container_of(job, struct drbd_flush_out, ack);
	union drbd_wire_body body = {};
	int rv = 0;

	while (!rv && take_due(conn, &out->ack_due, out->ack_sequence, &body.flush)) {
		if (!cancel)
			rv = drbd_send_packet(conn, DRBD_P_FLUSH_REQUESTS_ACK, DRBD_NO_VOLUME,
					      &body, NULL, 0);
	}
	return rv;
}

static int send_forwards(struct drbd_connection *conn, struct drbd_job *job, bool cancel)
{
	struct drbd_flush_out *out = container_of(job, struct drbd_flush_out, forward);
	union drbd_wire_body body = {};
	int rv = 0;

	while (!rv && take_due(conn, &out->forward_due, out->forward_sequence, &body.flush)) {
		if (!cancel)
			rv = drbd_send_packet(conn, DRBD_P_FLUSH_FORWARD, DRBD_NO_VOLUME, &body,
					      NULL, 0);
	}
	return rv;
}

/* Acknowledge that everything from @primary has been sent to @conn. */
static void queue_ack(struct drbd_connection *conn, int primary, u64 sequence)
{
	struct drbd_flush_out *out = &conn->flush;

	lockdep_assert_held(&conn->res->st.lock);

	out->ack_sequence[primary] = sequence;
	out->ack_due |= drbd_node_mask(primary);
	out->ack.run = send_acks;
	if (out->came && list_empty(&out->ack.entry))
		drbd_sender_queue(conn, &out->ack);
}

static void queue_forward(struct drbd_connection *conn, int target, u64 sequence)
{
	struct drbd_flush_out *out = &conn->flush;

	lockdep_assert_held(&conn->res->st.lock);

	out->forward_sequence[target] = sequence;
	out->forward_due |= drbd_node_mask(target);
	out->forward.run = send_forwards;
	if (list_empty(&out->forward.entry))
		drbd_acks_queue(conn, &out->forward);
}

/* Primary */

/* Are we waiting for the bitmap of @node, to become its resync source? */
static bool is_awaited(struct drbd_resource *res, int node)
{
	const struct drbd_state *s = &res->st.s;
	int c = drbd_states_conn(&res->st, node);
	unsigned int d;

	lockdep_assert_held(&res->st.lock);

	for (d = 0; c >= 0 && d < s->ndev; d++) {
		if (drbd_state_pd(s, d, c)->new.repl == DRBD_R_WF_BITMAP_S)
			return true;
	}
	return false;
}

static void answer(struct drbd_resource *res)
{
	struct drbd_connection *conn;
	unsigned long node;
	int target;
	u64 due;

	lockdep_assert_held(&res->st.lock);

	xa_for_each(&res->connections, node, conn) {
		if (drbd_flush_hold(&res->flush_rounds, node, is_awaited(res, node),
				    drbd_dagtag_to_flush(&res->dagtag)))
			continue;
		due = drbd_flush_covered(&res->flush_rounds, node, res->covered);
		for (target = 0; due && target < DRBD_NODES; target++) {
			u64 sequence = res->flush_rounds.round[target].sequence;

			if (!(due & drbd_node_mask(target)))
				continue;
			if (drbd_flush_packet(target, node) == DRBD_FLUSH_ACK)
				queue_ack(conn, res->node_id, sequence);
			else
				queue_forward(conn, target, sequence);
		}
	}
}

/* &drbd_resource.covered has advanced: answer the rounds that it completes. */
void drbd_resync_covered(struct drbd_resource *res)
{
	unsigned long irq;

	spin_lock_irqsave(&res->st.lock, irq);
	answer(res);
	spin_unlock_irqrestore(&res->st.lock, irq);
}

static u64 connected(struct drbd_resource *res)
{
	const struct drbd_state *s = &res->st.s;
	unsigned int c;
	u64 nodes = 0;

	lockdep_assert_held(&res->st.lock);

	for (c = 0; c < s->nconn; c++) {
		if (s->conn[c].old.cstate == DRBD_C_CONNECTED &&
		    s->conn[c].protocol >= PROTO_FLUSH)
			nodes |= drbd_node_mask(s->conn[c].node_id);
	}
	return nodes;
}

/* Update the flush rounds after a state change. */
void drbd_resync_published(struct drbd_resource *res)
{
	u64 nodes = connected(res);
	struct drbd_connection *conn;
	unsigned long node;

	lockdep_assert_held(&res->st.lock);

	xa_for_each(&res->connections, node, conn) {
		if (conn->flush.came || !(nodes & drbd_node_mask(node)))
			continue;
		conn->flush.came = true;
		drbd_flush_came(&res->flush_rounds, node);
		if (conn->flush.ack_due && list_empty(&conn->flush.ack.entry))
			drbd_sender_queue(conn, &conn->flush.ack);
	}
	answer(res);
	drbd_peer_ack_held(res);
}

/* Handle P_FLUSH_REQUESTS or P_FLUSH_REQUESTS_ACK. */
int drbd_flush_packet_got(struct drbd_connection *conn, struct drbd_packet *p)
{
	const struct drbd_wire_flush *flush = &p->body.flush;
	struct drbd_resource *res = conn->res;

	spin_lock_irq(&res->st.lock);
	if (p->kind->number == DRBD_P_FLUSH_REQUESTS_ACK) {
		drbd_flush_ack(&res->flush, flush->flush_sequence, flush->node_id,
			       conn->node_id);
	} else {
		drbd_flush_requested(&res->flush_rounds, conn->node_id, flush->flush_sequence,
				     drbd_dagtag_to_flush(&res->dagtag), connected(res));
		drbd_send_peer_ack(res);
		answer(res);
	}
	spin_unlock_irq(&res->st.lock);
	return 0;
}

/* Intermediate node */

static u64 shaking_hands(struct drbd_resource *res)
{
	const struct drbd_state *s = &res->st.s;
	unsigned int c;
	u64 nodes = 0;

	lockdep_assert_held(&res->st.lock);

	for (c = 0; s->ndev && c < s->nconn; c++) {
		if (s->conn[c].old.cstate == DRBD_C_CONNECTING &&
		    drbd_state_pd(s, 0, c)->handshake_running)
			nodes |= drbd_node_mask(s->conn[c].node_id);
	}
	return nodes;
}

/*
 * Handle P_FLUSH_FORWARD from a Primary, in softirq context. All packets that
 * result from its earlier peer acks must already be queued.
 */
int drbd_flush_forward_got(struct drbd_connection *conn, const struct drbd_wire_flush *flush)
{
	struct drbd_resource *res = conn->res;
	struct drbd_connection *target;

	lockdep_assert_held(&conn->res->st.lock);

	if (!drbd_flush_forwards(flush->node_id, res->node_id, connected(res) | shaking_hands(res)))
		return 0;
	target = xa_load(&res->connections, flush->node_id);
	if (target)
		queue_ack(target, conn->node_id, flush->flush_sequence);
	return 0;
}

void drbd_flush_down(struct drbd_connection *conn)
{
	struct drbd_resource *res = conn->res;

	lockdep_assert_held(&conn->res->st.lock);

	drbd_flush_lost(&res->flush, conn->node_id, true);
	drbd_flush_gone(&res->flush_rounds, conn->node_id);
	conn->flush.ack_due = 0;
	conn->flush.forward_due = 0;
	conn->flush.came = false;
}
