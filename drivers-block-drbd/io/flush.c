// SPDX-License-Identifier: GPL-2.0-only
/*
 * Replying to P_FLUSH_REQUESTS, as a Primary or as an intermediate node
 *
 * A reply tells a sync target that all P_OUT_OF_SYNC for earlier writes were
 * sent; see drbd_flush_requested(). A newer round covers the older ones, so one
 * embedded job per stream is enough and nothing is allocated.
 */

#include "../net/net.h"
#include "../proto/packet_table.h"
#include "io.h"

/*
 * Fill @flush for the next node in @out->due. Returns false if there is none,
 * or if the job has been queued again, behind packets that must go first.
 */
static bool drbd_flush_take_due(struct drbd_connection *conn,
				struct drbd_flush_job *out,
				struct drbd_wire_flush *flush)
{
	guard(spinlock_irq)(&conn->res->st.lock);
	if (!out->due || !list_empty(&out->job.entry))
		return false;
	flush->node_id = __ffs64(out->due);
	flush->flush_sequence = out->sequence[flush->node_id];
	out->due &= ~drbd_node_mask(flush->node_id);
	return true;
}

static void drbd_flush_job_run(struct drbd_connection *conn,
			       struct drbd_send_work *job, bool cancel)
{
	struct drbd_flush_job *out =
		container_of(job, struct drbd_flush_job, job);
	u32 number = out == &conn->flush.ack ? DRBD_P_FLUSH_REQUESTS_ACK :
					       DRBD_P_FLUSH_FORWARD;
	union drbd_wire_body body = {};
	int rv = 0;

	while (!rv && drbd_flush_take_due(conn, out, &body.flush)) {
		if (!cancel)
			rv = drbd_send_packet(conn, number, DRBD_NO_VOLUME,
					      &body, NULL, 0);
	}
}

/* Acknowledge that everything from @primary has been sent to @conn. */
static void drbd_flush_queue_ack(struct drbd_connection *conn, int primary,
				 u64 sequence)
{
	struct drbd_flush_job *out = &conn->flush.ack;

	out->sequence[primary] = sequence;
	out->due |= drbd_node_mask(primary);
	out->job.run = drbd_flush_job_run;
	/* Don't overtake a P_OUT_OF_SYNC that was queued after the job. */
	list_del_init(&out->job.entry);
	if (conn->flush.joined)
		drbd_sender_queue(conn, &out->job);
}

static void drbd_flush_queue_forward(struct drbd_connection *conn, int target,
				     u64 sequence)
{
	struct drbd_flush_job *out = &conn->flush.forward;

	out->sequence[target] = sequence;
	out->due |= drbd_node_mask(target);
	out->job.run = drbd_flush_job_run;
	if (list_empty(&out->job.entry))
		drbd_acks_queue(conn, &out->job);
}

/* Primary */

/* Are we waiting for the bitmap of @node, to become its resync source? */
static bool drbd_flush_waits_for_bitmap(struct drbd_resource *res, int node)
{
	const struct drbd_state_vector *s = &res->st.s;
	int c = drbd_states_conn(&res->st, node);
	unsigned int d;

	for (d = 0; c >= 0 && d < s->ndev; d++) {
		if (drbd_state_pd(s, d, c)->new.repl == DRBD_R_WF_BITMAP_S)
			return true;
	}
	return false;
}

/* Answer the rounds that &drbd_resource.covered completes. */
void drbd_flush_answer_rounds(struct drbd_resource *res)
{
	struct drbd_connection *conn;
	unsigned long node;
	int target;
	u64 due;

	lockdep_assert_held(&res->st.lock);

	xa_for_each(&res->connections, node, conn)
		drbd_flush_hold(&res->flush_rounds, node,
				drbd_flush_waits_for_bitmap(res, node),
				drbd_dagtag_to_flush(&res->dagtag));
	xa_for_each(&res->connections, node, conn) {
		due = drbd_flush_due_rounds(&res->flush_rounds, node,
					    res->covered);
		for (target = 0; due && target < DRBD_NODES; target++) {
			u64 sequence = res->flush_rounds.round[target].sequence;

			if (!(due & drbd_node_mask(target)))
				continue;
			if (target == node)
				drbd_flush_queue_ack(conn, res->node_id,
						     sequence);
			else
				drbd_flush_queue_forward(conn, target,
							 sequence);
		}
	}
}

static u64 drbd_flush_capable_peers(struct drbd_resource *res)
{
	const struct drbd_state_vector *s = &res->st.s;
	unsigned int c;
	u64 nodes = 0;

	for (c = 0; c < s->nconn; c++) {
		if (s->conn[c].old.cstate == DRBD_C_CONNECTED &&
		    s->conn[c].protocol >= DRBD_PROTO_FLUSH)
			nodes |= drbd_node_mask(s->conn[c].node_id);
	}
	return nodes;
}

/* Update the flush rounds after a state change. */
void drbd_flush_state_changed(struct drbd_resource *res)
{
	u64 nodes = drbd_flush_capable_peers(res);
	struct drbd_connection *conn;
	unsigned long node;

	lockdep_assert_held(&res->st.lock);

	xa_for_each(&res->connections, node, conn) {
		/*
		 * An older peer cannot ask for the pending peer ack, without
		 * which its sync source does not know what it has missed.
		 */
		if (res->peer_ack.pending && conn->out.up &&
		    conn->link.version < DRBD_PROTO_FLUSH)
			drbd_send_peer_ack(res);
		if (conn->flush.joined || !(nodes & drbd_node_mask(node)))
			continue;
		conn->flush.joined = true;
		drbd_flush_peer_connected(&res->flush_rounds, node);
		if (conn->flush.ack.due &&
		    list_empty(&conn->flush.ack.job.entry))
			drbd_sender_queue(conn, &conn->flush.ack.job);
	}
	drbd_flush_answer_rounds(res);
	drbd_peer_ack_kick_early(res);
}

/* Handle P_FLUSH_REQUESTS from a resync target. */
void drbd_flush_got_request(struct drbd_connection *conn, u64 sequence)
{
	struct drbd_resource *res = conn->res;

	lockdep_assert_held(&res->st.lock);

	drbd_flush_requested(&res->flush_rounds, conn->node_id, sequence,
			     drbd_dagtag_to_flush(&res->dagtag),
			     drbd_flush_capable_peers(res));
	drbd_send_peer_ack(res);
	drbd_flush_answer_rounds(res);
}

/* Intermediate node */

static u64 drbd_peers_in_handshake(struct drbd_resource *res)
{
	const struct drbd_state_vector *s = &res->st.s;
	unsigned int c;
	u64 nodes = 0;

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
int drbd_got_flush_forward(struct drbd_connection *conn,
			   const struct drbd_wire_flush *flush)
{
	struct drbd_resource *res = conn->res;
	struct drbd_connection *target;
	u64 connected;

	lockdep_assert_held(&res->st.lock);

	connected = drbd_flush_capable_peers(res) |
		    drbd_peers_in_handshake(res);
	if (!drbd_flush_should_forward(flush->node_id, res->node_id, connected))
		return 0;
	target = xa_load(&res->connections, flush->node_id);
	if (target)
		drbd_flush_queue_ack(target, conn->node_id,
				     flush->flush_sequence);
	return 0;
}
