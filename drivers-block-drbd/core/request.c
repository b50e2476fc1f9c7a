// SPDX-License-Identifier: GPL-2.0-only
/*
 * State machine of an application request
 *
 * All events go through drbd_request_event(). They come from the submitter,
 * local completion, the senders, ack processing and transfer log walks, in
 * almost any order, so the handlers look at the state bits and assume no
 * particular history.
 *
 * Peers are not trusted: a reply that does not fit the request's state is a
 * protocol error and changes nothing.
 */

#include <linux/export.h>
#include <linux/string.h>

#include "request_refs.h"

#define LOCAL_BITS	(DRBD_REQ_LOCAL_PENDING | DRBD_REQ_LOCAL_COMPLETED | \
			 DRBD_REQ_LOCAL_OK | DRBD_REQ_LOCAL_ABORTED)

static void local_end(struct drbd_request_change *to, bool ok, u32 fx)
{
	if (!(to->state & DRBD_REQ_LOCAL_PENDING)) {
		to->fx |= DRBD_REQ_FX_MISUSE;
		return;
	}
	if (to->state & DRBD_REQ_LOCAL_ABORTED)
		fx = DRBD_REQ_FX_LOCAL_LATE;
	to->fx |= fx;
	to->state &= ~DRBD_REQ_LOCAL_PENDING;
	to->state |= DRBD_REQ_LOCAL_COMPLETED | (ok ? DRBD_REQ_LOCAL_OK : 0);
}

static void on_local(struct drbd_request_change *to, enum drbd_request_event event)
{
	switch (event) {
	case DRBD_REQ_EV_LOCAL_SUBMIT:
		if (to->state & LOCAL_BITS || !(to->state & DRBD_REQ_SUBMITTING))
			to->fx |= DRBD_REQ_FX_MISUSE;
		else
			to->state |= DRBD_REQ_LOCAL_PENDING;
		break;
	case DRBD_REQ_EV_LOCAL_OK:
		local_end(to, true, DRBD_REQ_FX_LOCAL_COUNT);
		break;
	case DRBD_REQ_EV_LOCAL_WRITE_ERROR:
		local_end(to, false, DRBD_REQ_FX_LOCAL_LOG);
		break;
	case DRBD_REQ_EV_LOCAL_READ_ERROR:
		local_end(to, false, DRBD_REQ_FX_ALL_OUT_OF_SYNC);
		break;
	case DRBD_REQ_EV_LOCAL_ABORT:
		if (to->state & DRBD_REQ_LOCAL_PENDING)
			to->state |= DRBD_REQ_LOCAL_ABORTED;
		else
			to->fx |= DRBD_REQ_FX_MISUSE;
		break;
	default: /* a failed readahead or discard has no consequences */
		local_end(to, false, 0);
	}
}

/* Peers can only be added while the request is being submitted. */
static void on_assign(struct drbd_request_change *to, enum drbd_request_event event)
{
	bool read = event == DRBD_REQ_EV_NET_READ;

	if (to->leg || !(to->state & DRBD_REQ_SUBMITTING) ||
	    read == drbd_request_writes(to->state) || (read && to->state & LOCAL_BITS)) {
		to->fx |= DRBD_REQ_FX_MISUSE;
		return;
	}
	switch (event) {
	case DRBD_REQ_EV_NET_READ:
		to->leg = LEG_P | LEG_Q;
		break;
	case DRBD_REQ_EV_NET_WRITE_A:
		to->leg = LEG_P | LEG_Q | LEG_X;
		break;
	case DRBD_REQ_EV_NET_WRITE_B:
		to->leg = LEG_P | LEG_Q | LEG_X | LEG_B;
		break;
	case DRBD_REQ_EV_NET_WRITE_C:
		to->leg = LEG_P | LEG_Q | LEG_X | LEG_C;
		break;
	case DRBD_REQ_EV_NET_OUT_OF_SYNC:
		to->leg = LEG_O | LEG_Q | LEG_D;
		break;
	default: /* an empty flush, covered by barriers in flight */
		to->leg = LEG_K | LEG_D;
	}
}

static void on_sent(struct drbd_request_change *to)
{
	bool proto_a = (to->leg & (LEG_X | LEG_B | LEG_C)) == LEG_X;

	if (!drbd_request_leg_carries(to->state, to->leg) || !(to->leg & LEG_Q)) {
		to->fx |= DRBD_REQ_FX_MISUSE;
		return;
	}
	to->leg = (to->leg & ~LEG_Q) | LEG_S;
	/* If no longer pending, a reply overtook this event and stands. */
	if (proto_a && to->leg & LEG_P) {
		to->leg = (to->leg & ~LEG_P) | LEG_K;
		to->fx |= DRBD_REQ_FX_ACKED;
	}
}

static void on_sender(struct drbd_request_change *to, enum drbd_request_event event)
{
	bool oos = to->leg & LEG_O;

	switch (event) {
	case DRBD_REQ_EV_READY:
		if (to->leg & LEG_R || !(to->leg & (LEG_P | LEG_O))) {
			to->fx |= DRBD_REQ_FX_MISUSE;
			break;
		}
		to->leg |= LEG_R;
		to->fx |= DRBD_REQ_FX_WAKE_SENDER;
		break;
	case DRBD_REQ_EV_OUT_OF_SYNC_SKIP:
		if (!oos || to->leg & LEG_R) {
			to->fx |= DRBD_REQ_FX_MISUSE;
			break;
		}
		to->leg = (to->leg & ~LEG_O) | LEG_R;
		to->fx |= DRBD_REQ_FX_WAKE_SENDER | DRBD_REQ_FX_AHEAD_EXIT;
		break;
	case DRBD_REQ_EV_SENT_OK:
		on_sent(to);
		break;
	case DRBD_REQ_EV_OUT_OF_SYNC_SENT:
		if (drbd_request_leg_carries(to->state, to->leg) || !(to->leg & LEG_Q) ||
		    !(to->leg & LEG_R)) {
			to->fx |= DRBD_REQ_FX_MISUSE;
			break;
		}
		to->leg &= ~(LEG_O | LEG_Q);
		to->fx |= DRBD_REQ_FX_AHEAD_EXIT;
		break;
	default: /* not sent; the connection loss event does the rest */
		if (!(to->leg & LEG_Q))
			to->fx |= DRBD_REQ_FX_MISUSE;
		to->leg &= ~(LEG_O | LEG_Q);
	}
}

/* A peer can only reply to what is or was being sent on this connection. */
static bool answerable(u32 state, u16 leg)
{
	return drbd_request_leg_carries(state, leg) && leg & LEG_R && leg & (LEG_Q | LEG_S) &&
	       !(leg & DRBD_LEG_LOST);
}

static void on_ack(struct drbd_request_change *to, enum drbd_request_event event, bool hold)
{
	bool recv = event == DRBD_REQ_EV_RECV_ACK;

	/* All acks of an epoch precede its barrier ack. */
	if (!drbd_request_writes(to->state) || !answerable(to->state, to->leg) ||
	    to->leg & LEG_D || (recv && !(to->leg & LEG_B))) {
		to->fx |= DRBD_REQ_FX_PROTOCOL_ERROR;
		return;
	}
	if (to->leg & LEG_P) {
		to->leg = (to->leg & ~LEG_P) | LEG_K;
		to->fx |= DRBD_REQ_FX_ACKED;
		if (hold && !(to->state & DRBD_REQ_HELD))
			to->state |= DRBD_REQ_HELD | DRBD_REQ_UNCONFIRMED;
	}
	/* Not after P_NEG_ACK. */
	if (event == DRBD_REQ_EV_WRITE_ACK_IN_SYNC && to->leg & LEG_K)
		to->leg |= LEG_I;
}

/*
 * An 8.4 Primary has refused the write in favor of its own. It is repeated, so
 * it sets no out-of-sync bits unless the connection is lost.
 */
static void on_rival(struct drbd_request_change *to)
{
	if (!drbd_request_writes(to->state) || !answerable(to->state, to->leg) ||
	    !(to->leg & LEG_C) || !(to->leg & LEG_P)) {
		to->fx |= DRBD_REQ_FX_PROTOCOL_ERROR;
		return;
	}
	to->leg = (to->leg & ~LEG_P) | DRBD_LEG_REFUSED | LEG_K;
	to->fx |= DRBD_REQ_FX_ACKED;
	to->state |= DRBD_REQ_POSTPONED;
}

static void on_answer(struct drbd_request_change *to, enum drbd_request_event event)
{
	if (!answerable(to->state, to->leg)) {
		to->fx |= DRBD_REQ_FX_PROTOCOL_ERROR;
		return;
	}
	if (drbd_request_writes(to->state)) {
		/* Once it is done, the bitmap may have been updated already. */
		if (event == DRBD_REQ_EV_DATA_RECEIVED || to->leg & LEG_D)
			to->fx |= DRBD_REQ_FX_PROTOCOL_ERROR;
		else
			to->leg &= ~(LEG_P | LEG_K | LEG_I);
		return;
	}
	/* No P_NEG_DREPLY while the data is being received. */
	if (!(to->leg & LEG_P) ||
	    (event != DRBD_REQ_EV_DATA_RECEIVED && to->leg & DRBD_LEG_RECEIVING)) {
		to->fx |= DRBD_REQ_FX_PROTOCOL_ERROR;
		return;
	}
	to->leg = (to->leg & ~(LEG_P | DRBD_LEG_RECEIVING)) | LEG_D;
	if (event == DRBD_REQ_EV_DATA_RECEIVED)
		to->leg |= LEG_K;
}

static void on_barrier_ack(struct drbd_request_change *to)
{
	if (!drbd_request_leg_unconfirmed(to->leg))
		return;
	if (to->leg & LEG_Q || to->leg & DRBD_LEG_LOST) {
		to->fx |= DRBD_REQ_FX_PROTOCOL_ERROR;
		return;
	}
	if (to->leg & LEG_P) {
		to->leg = (to->leg & ~LEG_P) | LEG_K;
		to->fx |= DRBD_REQ_FX_BARRIER_EARLY;
	}
	to->leg |= LEG_D;
}

/*
 * Treat whatever the peer has not confirmed as stable as not written. A read
 * that is being received is left to the receiver.
 */
static void give_up(struct drbd_request_change *to)
{
	if (to->leg & DRBD_LEG_RECEIVING)
		return;
	if (drbd_request_leg_carries(to->state, to->leg) && !(to->leg & LEG_D))
		to->leg = (to->leg & ~(LEG_P | LEG_K)) | LEG_D;
}

static void on_loss(struct drbd_request_change *to, enum drbd_request_event event)
{
	bool may_resend = to->leg & (LEG_B | LEG_C) && !(to->leg & LEG_D);

	if (drbd_request_leg_carries(to->state, to->leg))
		to->leg |= DRBD_LEG_LOST;
	if (event == DRBD_REQ_EV_CONN_LOST_SUSPENDED && may_resend) {
		if (to->leg & LEG_P)
			to->state |= DRBD_REQ_HELD;
		return;
	}
	give_up(to);
}

/* Another peer that got the write may since have resynced from this one. */
static void on_resend(struct drbd_request_change *to, const struct drbd_request *req, int node)
{
	int other;

	if (!drbd_request_leg_unconfirmed(to->leg) || !(to->leg & DRBD_LEG_LOST))
		return;
	if (!(to->leg & LEG_P)) {
		to->leg |= LEG_D;
		return;
	}
	to->leg &= ~(LEG_S | DRBD_LEG_LOST);
	to->leg |= LEG_Q | LEG_R;
	to->fx |= DRBD_REQ_FX_WAKE_SENDER;
	for (other = 0; other < DRBD_NODES; other++) {
		if (other != node && req->leg[other] & LEG_K)
			to->state |= DRBD_REQ_IN_DOUBT;
	}
}

static void on_request(struct drbd_request_change *to, enum drbd_request_event event)
{
	u32 bit;

	switch (event) {
	case DRBD_REQ_EV_COMPLETION_RESUME:
		to->state &= ~DRBD_REQ_HELD;
		return;
	case DRBD_REQ_EV_GENERATION_CONFIRMED:
		if (to->state & DRBD_REQ_UNCONFIRMED)
			to->state &= ~(DRBD_REQ_UNCONFIRMED | DRBD_REQ_HELD);
		return;
	case DRBD_REQ_EV_POSTPONE:
		if (!(to->state & DRBD_REQ_SUBMITTING) ||
		    to->state & (LOCAL_BITS | DRBD_REQ_ON_LOG)) {
			to->fx |= DRBD_REQ_FX_MISUSE;
			return;
		}
		to->state |= DRBD_REQ_POSTPONED;
		bit = DRBD_REQ_SUBMITTING;
		break;
	case DRBD_REQ_EV_REPEAT:
		to->state |= DRBD_REQ_POSTPONED;
		return;
	case DRBD_REQ_EV_SUBMITTED:
		bit = DRBD_REQ_SUBMITTING;
		break;
	case DRBD_REQ_EV_OLDER_SETTLED:
		bit = DRBD_REQ_BEHIND_UNSETTLED;
		break;
	default: /* OLDER_UNLOGGED */
		bit = DRBD_REQ_BEHIND_LOGGED;
	}
	if (!(to->state & bit))
		to->fx |= DRBD_REQ_FX_MISUSE;
	to->state &= ~bit;
}

/*
 * @state is any of DRBD_REQ_{WRITE,BATCH,READ_AHEAD,IN_AL}. The submitter holds
 * a reference until DRBD_REQ_EV_SUBMITTED or DRBD_REQ_EV_POSTPONE.
 */
void drbd_request_init(struct drbd_request *req, u32 state, u32 size)
{
	memset(req, 0, sizeof(*req));
	req->state = state | DRBD_REQ_SUBMITTING;
	req->size = size;
	drbd_request_count(req);
}
EXPORT_SYMBOL_GPL(drbd_request_init);

/*
 * Record that @req was appended to the transfer log (empty flushes are not).
 * @unsettled and @logged describe the previous write: writes settle and leave
 * the log strictly in order. Reads are only logged so that they are found when
 * a connection is lost.
 */
void drbd_request_log(struct drbd_request *req, bool unsettled, bool logged)
{
	struct drbd_request_change to = { .state = req->state | DRBD_REQ_ON_LOG };

	if (drbd_request_writes(req->state) && unsettled)
		to.state |= DRBD_REQ_BEHIND_UNSETTLED;
	if (drbd_request_writes(req->state) && logged)
		to.state |= DRBD_REQ_BEHIND_LOGGED;
	drbd_request_apply(req, DRBD_NO_NODE, &to);
}
EXPORT_SYMBOL_GPL(drbd_request_log);

/*
 * Sectors in flight; discard and write-zeroes have no payload but count as 1.
 */
u32 drbd_request_payload(const struct drbd_request *req)
{
	if (req->state & DRBD_REQ_BATCH)
		return 1;
	return req->size >> DRBD_SECTOR_SHIFT;
}
EXPORT_SYMBOL_GPL(drbd_request_payload);

/*
 * Pin a read while its data is received from @node, until
 * DRBD_REQ_EV_DATA_RECEIVED. Call with @begin false if receiving fails, and
 * drop the connection. Returns false if no data is expected from @node.
 */
bool drbd_request_receive(struct drbd_request *req, int node, bool begin)
{
	if (drbd_request_writes(req->state) || !(req->leg[node] & LEG_P) ||
	    !answerable(req->state, req->leg[node]))
		return false;
	if (begin)
		req->leg[node] |= DRBD_LEG_RECEIVING;
	else
		req->leg[node] &= ~DRBD_LEG_RECEIVING;
	return true;
}
EXPORT_SYMBOL_GPL(drbd_request_receive);

/**
 * drbd_request_event() - apply an event to a request
 * @req: the request; the caller serializes its events
 * @event: the event
 * @node: node id of the peer concerned, or %DRBD_NO_NODE
 * @hold: for an ack: the write belongs to a data generation that no peer has
 *	confirmed yet, so it must not complete
 *
 * Connection loss must be delivered to the whole transfer log, including
 * entries that are done for that peer. The peer forgets their dagtags, so a
 * later P_PEER_ACK for them would break the next connection.
 *
 * Return: &enum drbd_request_effects for the caller to execute.
 */
u32 drbd_request_event(struct drbd_request *req, enum drbd_request_event event,
		       int node, bool hold)
{
	struct drbd_request_change to = {
		.state = req->state,
		.leg = node == DRBD_NO_NODE ? 0 : req->leg[node],
	};

	if (event <= DRBD_REQ_EV_LOCAL_ABORT)
		on_local(&to, event);
	else if (event >= DRBD_REQ_EV_COMPLETION_RESUME)
		on_request(&to, event);
	else if (node == DRBD_NO_NODE)
		to.fx |= DRBD_REQ_FX_MISUSE;
	else if (event <= DRBD_REQ_EV_NET_OUT_OF_SYNC ||
		 event == DRBD_REQ_EV_FLUSH_COVERED)
		on_assign(&to, event);
	else if (event <= DRBD_REQ_EV_OUT_OF_SYNC_SENT)
		on_sender(&to, event);
	else if (event <= DRBD_REQ_EV_WRITE_ACK_IN_SYNC)
		on_ack(&to, event, hold);
	else if (event == DRBD_REQ_EV_RETRY_WRITE)
		on_rival(&to);
	else if (event <= DRBD_REQ_EV_DATA_RECEIVED)
		on_answer(&to, event);
	else if (event == DRBD_REQ_EV_BARRIER_ACK)
		on_barrier_ack(&to);
	else if (event <= DRBD_REQ_EV_CONN_LOST_SUSPENDED)
		on_loss(&to, event);
	else if (event == DRBD_REQ_EV_SUSPEND_CANCEL)
		give_up(&to);
	else
		on_resend(&to, req, node);

	return drbd_request_apply(req, node, &to);
}
EXPORT_SYMBOL_GPL(drbd_request_event);
