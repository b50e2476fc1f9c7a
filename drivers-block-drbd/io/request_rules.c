// SPDX-License-Identifier: GPL-2.0-only
/*
 * State machine of an application request
 *
 * Events go through drbd_request_event(). They come in almost any order, so the
 * handlers look at the state bits and assume no particular history.
 *
 * A reply that does not fit the request's state is a protocol error and changes
 * nothing.
 */

#include <linux/bits.h>
#include <linux/errno.h>
#include <linux/string.h>

#include "../state/vector_rules.h"
#include "request_rules.h"

#define LOCAL_BITS	(DRBD_REQ_LOCAL_PENDING | DRBD_REQ_LOCAL_COMPLETED | \
			 DRBD_REQ_LOCAL_OK | DRBD_REQ_LOCAL_ABORTED)

static void req_local_endio(struct drbd_request_change *to, bool ok, u32 fx)
{
	if (!(to->state & DRBD_REQ_LOCAL_PENDING)) {
		to->fx |= DRBD_REQ_FX_MISUSE;
		return;
	}
	/* The pages may have been reused, so even a success means nothing. */
	if (to->state & DRBD_REQ_LOCAL_ABORTED) {
		fx = DRBD_REQ_FX_LOCAL_LATE;
		ok = false;
	}
	to->fx |= fx;
	to->state &= ~DRBD_REQ_LOCAL_PENDING;
	to->state |= DRBD_REQ_LOCAL_COMPLETED | (ok ? DRBD_REQ_LOCAL_OK : 0);
}

static void req_local_event(struct drbd_request_change *to,
			    enum drbd_request_event event)
{
	switch (event) {
	case DRBD_REQ_EV_LOCAL_SUBMIT:
		if (to->state & LOCAL_BITS ||
		    !(to->state & DRBD_REQ_SUBMITTING))
			to->fx |= DRBD_REQ_FX_MISUSE;
		else
			to->state |= DRBD_REQ_LOCAL_PENDING;
		break;
	case DRBD_REQ_EV_LOCAL_OK:
		req_local_endio(to, true, DRBD_REQ_FX_LOCAL_COUNT);
		break;
	case DRBD_REQ_EV_LOCAL_WRITE_ERROR:
		req_local_endio(to, false, DRBD_REQ_FX_LOCAL_LOG);
		break;
	case DRBD_REQ_EV_LOCAL_READ_ERROR:
		req_local_endio(to, false, DRBD_REQ_FX_ALL_OUT_OF_SYNC);
		break;
	case DRBD_REQ_EV_LOCAL_ABORT:
		if (to->state & DRBD_REQ_LOCAL_PENDING)
			to->state |= DRBD_REQ_LOCAL_ABORTED;
		else
			to->fx |= DRBD_REQ_FX_MISUSE;
		break;
	default: /* a failed readahead or discard has no immediate effects */
		req_local_endio(to, false, 0);
	}
}

/* Peers can only be added while the request is being submitted. */
static void req_add_peer(struct drbd_request_change *to,
			 enum drbd_request_event event)
{
	bool read = event == DRBD_REQ_EV_NET_READ;

	if (to->net || !(to->state & DRBD_REQ_SUBMITTING) ||
	    read == drbd_request_writes(to->state) ||
	    (read && to->state & LOCAL_BITS)) {
		to->fx |= DRBD_REQ_FX_MISUSE;
		return;
	}
	switch (event) {
	case DRBD_REQ_EV_NET_READ:
		to->net = NET_PENDING | NET_QUEUED;
		break;
	case DRBD_REQ_EV_NET_WRITE_A:
		to->net = NET_PENDING | NET_QUEUED | NET_EXP_BARRIER;
		break;
	case DRBD_REQ_EV_NET_WRITE_B:
		to->net = NET_PENDING | NET_QUEUED | NET_EXP_BARRIER |
			  NET_EXP_RECV;
		break;
	case DRBD_REQ_EV_NET_WRITE_C:
		to->net = NET_PENDING | NET_QUEUED | NET_EXP_BARRIER |
			  NET_EXP_WRITE;
		break;
	case DRBD_REQ_EV_NET_OUT_OF_SYNC:
		to->net = NET_OOS | NET_QUEUED | NET_DONE;
		break;
	default: /* an empty flush, covered by barriers in flight */
		to->net = NET_OK | NET_DONE;
	}
}

static void req_sent(struct drbd_request_change *to)
{
	bool proto_a = (to->net & (NET_EXP_BARRIER | NET_EXP_RECV |
				   NET_EXP_WRITE)) == NET_EXP_BARRIER;

	if (!drbd_request_net_carries(to->state, to->net) ||
	    !(to->net & NET_QUEUED)) {
		to->fx |= DRBD_REQ_FX_MISUSE;
		return;
	}
	to->net = (to->net & ~NET_QUEUED) | NET_SENT;
	/* If no longer pending, a reply overtook this event and stands. */
	if (proto_a && to->net & NET_PENDING)
		to->net = (to->net & ~NET_PENDING) | NET_OK;
}

static void req_sender_event(struct drbd_request_change *to,
			     enum drbd_request_event event)
{
	bool oos = to->net & NET_OOS;

	switch (event) {
	case DRBD_REQ_EV_READY:
		if (to->net & NET_READY ||
		    !(to->net & (NET_PENDING | NET_OOS))) {
			to->fx |= DRBD_REQ_FX_MISUSE;
			break;
		}
		to->net |= NET_READY;
		to->fx |= DRBD_REQ_FX_WAKE_SENDER;
		break;
	case DRBD_REQ_EV_OUT_OF_SYNC_SKIP:
		if (!oos || to->net & NET_READY) {
			to->fx |= DRBD_REQ_FX_MISUSE;
			break;
		}
		to->net = (to->net & ~NET_OOS) | NET_READY;
		to->fx |= DRBD_REQ_FX_WAKE_SENDER | DRBD_REQ_FX_AHEAD_EXIT;
		break;
	case DRBD_REQ_EV_SENT_OK:
		req_sent(to);
		break;
	case DRBD_REQ_EV_OUT_OF_SYNC_SENT:
		if (drbd_request_net_carries(to->state, to->net) ||
		    !(to->net & NET_QUEUED) || !(to->net & NET_READY)) {
			to->fx |= DRBD_REQ_FX_MISUSE;
			break;
		}
		to->net &= ~(NET_OOS | NET_QUEUED);
		to->fx |= DRBD_REQ_FX_AHEAD_EXIT;
		break;
	default: /* not sent; the connection loss event does the rest */
		if (!(to->net & NET_QUEUED))
			to->fx |= DRBD_REQ_FX_MISUSE;
		to->net &= ~(NET_OOS | NET_QUEUED);
	}
	to->net &= ~DRBD_REQ_NET_SENDING;
}

/*
 * Was it released to the sender on this connection? A reply can overtake
 * DRBD_REQ_EV_SENT_OK. One that even precedes the packet is not detected: it is
 * no worse than any other false ack, as a queued write keeps its pages.
 */
static bool req_reply_expected(u32 state, u16 net)
{
	return drbd_request_net_carries(state, net) && net & NET_READY &&
	       net & (NET_QUEUED | NET_SENT) && !(net & DRBD_REQ_NET_LOST);
}

static void req_got_ack(struct drbd_request_change *to,
			enum drbd_request_event event, bool hold)
{
	bool recv = event == DRBD_REQ_EV_RECV_ACK;

	/* No ack may follow the barrier ack of its epoch. */
	if (!drbd_request_writes(to->state) ||
	    !req_reply_expected(to->state, to->net) || to->net & NET_DONE ||
	    (recv && !(to->net & NET_EXP_RECV))) {
		to->fx |= DRBD_REQ_FX_PROTOCOL_ERROR;
		return;
	}
	if (to->net & NET_PENDING) {
		to->net = (to->net & ~NET_PENDING) | NET_OK;
		if (hold && !(to->state & DRBD_REQ_HELD))
			to->state |= DRBD_REQ_HELD | DRBD_REQ_UNCONFIRMED;
	}
	/* Not after P_NEG_ACK. */
	if (event == DRBD_REQ_EV_WRITE_ACK_IN_SYNC && to->net & NET_OK)
		to->net |= NET_IN_SYNC;
}

/*
 * An 8.4 Primary has refused the write in favor of its own. It is repeated, so
 * it sets no out-of-sync bits unless the connection is lost. If the device
 * fails all I/O before the repetition, the difference stays unmarked.
 */
static void req_got_retry_write(struct drbd_request_change *to)
{
	if (!drbd_request_writes(to->state) ||
	    !req_reply_expected(to->state, to->net) ||
	    !(to->net & NET_EXP_WRITE) || !(to->net & NET_PENDING)) {
		to->fx |= DRBD_REQ_FX_PROTOCOL_ERROR;
		return;
	}
	to->net = (to->net & ~NET_PENDING) | DRBD_REQ_NET_REFUSED | NET_OK;
	to->state |= DRBD_REQ_POSTPONED;
}

static void req_got_reply(struct drbd_request_change *to,
			  enum drbd_request_event event)
{
	if (!req_reply_expected(to->state, to->net)) {
		to->fx |= DRBD_REQ_FX_PROTOCOL_ERROR;
		return;
	}
	if (drbd_request_writes(to->state)) {
		/* Once it is done, the bitmap may have been updated already. */
		if (event == DRBD_REQ_EV_DATA_RECEIVED || to->net & NET_DONE)
			to->fx |= DRBD_REQ_FX_PROTOCOL_ERROR;
		else
			to->net &= ~(NET_PENDING | NET_OK | NET_IN_SYNC);
		return;
	}
	/* No P_NEG_DREPLY while the data is being received. */
	if (!(to->net & NET_PENDING) || (event != DRBD_REQ_EV_DATA_RECEIVED &&
					 to->net & DRBD_REQ_NET_RECEIVING)) {
		to->fx |= DRBD_REQ_FX_PROTOCOL_ERROR;
		return;
	}
	to->net = (to->net & ~(NET_PENDING | DRBD_REQ_NET_RECEIVING)) |
		  NET_DONE;
	if (event == DRBD_REQ_EV_DATA_RECEIVED)
		to->net |= NET_OK;
}

static void req_got_barrier_ack(struct drbd_request_change *to)
{
	if (!drbd_request_net_unconfirmed(to->net))
		return;
	if (drbd_request_net_unsent(to->net) || to->net & DRBD_REQ_NET_LOST) {
		to->fx |= DRBD_REQ_FX_PROTOCOL_ERROR;
		return;
	}
	if (to->net & NET_PENDING) {
		to->net = (to->net & ~NET_PENDING) | NET_OK;
		if (to->net & (NET_EXP_RECV | NET_EXP_WRITE))
			to->fx |= DRBD_REQ_FX_BARRIER_EARLY;
	}
	to->net |= NET_DONE;
}

/*
 * Treat whatever the peer has not confirmed as stable as not written. A read
 * that is being received is left to the receiver. Only
 * DRBD_REQ_EV_SUSPEND_CANCEL can find one, as the receiver itself reports the
 * loss of its connection, after it has stopped receiving.
 */
static void req_drop_peer(struct drbd_request_change *to)
{
	if (to->net & DRBD_REQ_NET_RECEIVING)
		return;
	if (drbd_request_net_carries(to->state, to->net) &&
	    !(to->net & NET_DONE))
		to->net = (to->net & ~(NET_PENDING | NET_OK)) | NET_DONE;
}

/*
 * Even a write that the lost peer has confirmed is in doubt while another peer
 * lacks it: after a crash, the first may be resynced from the second.
 */
static void req_connection_lost(struct drbd_request_change *to,
				const struct drbd_request *req,
				enum drbd_request_event event)
{
	bool may_resend = to->net & (NET_EXP_RECV | NET_EXP_WRITE) &&
			  !(to->net & NET_DONE);
	int other;

	drbd_request_for_each_peer(req, other) {
		if (to->net & NET_OK && to->net & NET_DONE &&
		    drbd_request_net_unconfirmed(req->net[other]))
			to->state |= DRBD_REQ_IN_DOUBT;
	}
	/* A resync may overwrite the block before the write is done. */
	to->net &= ~(DRBD_REQ_NET_RETURNED | NET_IN_SYNC);
	if (drbd_request_net_carries(to->state, to->net))
		to->net |= DRBD_REQ_NET_LOST;
	if (event == DRBD_REQ_EV_CONN_LOST_SUSPENDED && may_resend) {
		if (to->net & NET_PENDING)
			to->state |= DRBD_REQ_HELD;
		return;
	}
	req_drop_peer(to);
}

/*
 * Send a write again after a reconnect. It is in doubt: until I/O resumes, a
 * peer that has got it may be resynced from one that has not.
 */
static void req_resend(struct drbd_request_change *to)
{
	if (to->net & DRBD_REQ_NET_LOST && to->net & NET_OK)
		to->net |= DRBD_REQ_NET_RETURNED;
	if (!drbd_request_net_unconfirmed(to->net) ||
	    !(to->net & DRBD_REQ_NET_LOST))
		return;
	/* It has acknowledged the write, and has not rebooted since. */
	if (!(to->net & NET_PENDING)) {
		to->net |= NET_DONE;
		return;
	}
	to->net &= ~(NET_SENT | DRBD_REQ_NET_LOST);
	to->net |= NET_QUEUED | NET_READY;
	to->fx |= DRBD_REQ_FX_WAKE_SENDER;
	to->state |= DRBD_REQ_IN_DOUBT;
}

static void req_state_event(struct drbd_request_change *to,
			    enum drbd_request_event event)
{
	u32 bit;

	switch (event) {
	case DRBD_REQ_EV_COMPLETION_RESUME:
		/* Also if unconfirmed: lost peers are back or given up now. */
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
		bit = DRBD_REQ_PREV_UNSETTLED;
		break;
	default: /* OLDER_UNLOGGED */
		bit = DRBD_REQ_PREV_LOGGED;
	}
	if (!(to->state & bit))
		to->fx |= DRBD_REQ_FX_MISUSE;
	to->state &= ~bit;
}

/*
 * @state is any of DRBD_REQ_{WRITE,DISCARD,NO_RETRY,IN_AL}. The submitter
 * holds a reference until DRBD_REQ_EV_SUBMITTED or DRBD_REQ_EV_POSTPONE.
 */
void drbd_request_init(struct drbd_request *req, u32 state, u32 size)
{
	memset(req, 0, sizeof(*req));
	req->state = state | DRBD_REQ_SUBMITTING;
	req->size = size;
	req->completion_refs = 1;
	req->done_refs = 1;
	req->log_refs = 1;
}

/*
 * Record that @req was appended to the transfer log (empty flushes are not).
 * @unsettled and @logged describe the previous write: writes settle and leave
 * the log strictly in order. A failed read is only retried if it is marked, so
 * call this also for one that goes to the local disk and is not in the log.
 */
void drbd_request_mark_logged(struct drbd_request *req, bool unsettled,
			      bool logged)
{
	struct drbd_request_change to = {
		.state = req->state | DRBD_REQ_ON_LOG,
	};

	if (drbd_request_writes(req->state) && unsettled)
		to.state |= DRBD_REQ_PREV_UNSETTLED;
	if (drbd_request_writes(req->state) && logged)
		to.state |= DRBD_REQ_PREV_LOGGED;
	drbd_request_apply(req, DRBD_NO_NODE, &to);
}

/* Sectors in flight; a discard or write-zeroes counts as 1. */
u32 drbd_request_payload(const struct drbd_request *req)
{
	if (req->state & DRBD_REQ_DISCARD)
		return 1;
	return req->size >> DRBD_SECTOR_SHIFT;
}

/*
 * Pin a read while its data is received from @node, until
 * DRBD_REQ_EV_DATA_RECEIVED. Call with @begin false if receiving fails, and
 * drop the connection. Returns false if no data is expected from @node.
 */
bool drbd_request_receive(struct drbd_request *req, int node, bool begin)
{
	if (drbd_request_writes(req->state) ||
	    !(req->net[node] & NET_PENDING) ||
	    !req_reply_expected(req->state, req->net[node]))
		return false;
	if (begin)
		req->net[node] |= DRBD_REQ_NET_RECEIVING;
	else
		req->net[node] &= ~DRBD_REQ_NET_RECEIVING;
	return true;
}

/**
 * drbd_request_event() - apply an event to a request
 * @req: the request; the caller serializes its events
 * @event: the event
 * @node: node id of the peer concerned, or %DRBD_NO_NODE
 * @hold: for an ack: keep the write incomplete, as its data generation is
 *	unconfirmed and a peer with the previous one may yet have to take over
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
		.net = node == DRBD_NO_NODE ? 0 : req->net[node],
	};

	if (event <= DRBD_REQ_EV_LOCAL_ABORT)
		req_local_event(&to, event);
	else if (event >= DRBD_REQ_EV_COMPLETION_RESUME)
		req_state_event(&to, event);
	else if (node == DRBD_NO_NODE)
		to.fx |= DRBD_REQ_FX_MISUSE;
	else if (event <= DRBD_REQ_EV_NET_OUT_OF_SYNC ||
		 event == DRBD_REQ_EV_FLUSH_COVERED)
		req_add_peer(&to, event);
	else if (event <= DRBD_REQ_EV_OUT_OF_SYNC_SENT)
		req_sender_event(&to, event);
	else if (event <= DRBD_REQ_EV_WRITE_ACK_IN_SYNC)
		req_got_ack(&to, event, hold);
	else if (event == DRBD_REQ_EV_RETRY_WRITE)
		req_got_retry_write(&to);
	else if (event <= DRBD_REQ_EV_DATA_RECEIVED)
		req_got_reply(&to, event);
	else if (event == DRBD_REQ_EV_BARRIER_ACK)
		req_got_barrier_ack(&to);
	else if (event <= DRBD_REQ_EV_CONN_LOST_SUSPENDED)
		req_connection_lost(&to, req, event);
	else if (event == DRBD_REQ_EV_SUSPEND_CANCEL)
		req_drop_peer(&to);
	else
		req_resend(&to);

	return drbd_request_apply(req, node, &to);
}

/*
 * Reference counts of a request, derived from its state bits
 *
 * Three counts delay completing the master bio, updating bitmap and activity
 * log, and leaving the transfer log. The disk and up to 31 peers act
 * concurrently, acks can overtake the sender's own bookkeeping, and connections
 * can drop at any time, so adjusting the counts by hand in each case would be
 * fragile. Instead, events only change state bits. The functions below define
 * what each bit contributes and apply the difference, so no reference can be
 * dropped twice. Statistics follow the bits in the same way.
 */

/*
 * The sender uses the pages of a write until it is dequeued, whatever was acked
 * or lost meanwhile. A queued read is released as soon as it is done.
 */
static unsigned int net_completion_refs(u32 state, u16 net)
{
	bool needs_pages = drbd_request_writes(state) ? net & NET_EXP_BARRIER :
							!(net & NET_DONE);

	return !!(net & NET_PENDING) + ((net & NET_QUEUED) && needs_pages);
}

/* An aborted bio may never end, so it counts like one that has failed. */
static bool req_waits_for_disk(u32 state)
{
	return state & DRBD_REQ_LOCAL_PENDING &&
	       !(state & DRBD_REQ_LOCAL_ABORTED);
}

static unsigned int req_completion_refs(u32 state)
{
	return !!(state & DRBD_REQ_SUBMITTING) + !!(state & DRBD_REQ_HELD) +
	       req_waits_for_disk(state);
}

static unsigned int req_done_refs(u32 state)
{
	return !(state & DRBD_REQ_FINISHED) +
	       !!(state & DRBD_REQ_PREV_UNSETTLED);
}

static unsigned int req_log_refs(u32 state)
{
	return !(state & DRBD_REQ_SETTLED) + !!(state & DRBD_REQ_PREV_LOGGED);
}

static bool req_net_in_flight(u32 state, u16 net)
{
	return drbd_request_net_carries(state, net) &&
	       (net & (NET_SENT | NET_DONE | DRBD_REQ_NET_LOST)) == NET_SENT;
}

static u32 req_edge_effect(bool before, bool after, u32 begin, u32 end)
{
	if (before == after)
		return 0;
	return after ? begin : end;
}

static u32 req_net_effects(u32 state, u16 old, u16 new)
{
	u32 fx;

	fx = req_edge_effect(old & NET_PENDING, new & NET_PENDING,
			     DRBD_REQ_FX_PENDING_INC, DRBD_REQ_FX_PENDING_DEC);
	fx |= req_edge_effect(req_net_in_flight(state, old),
			      req_net_in_flight(state, new),
			      DRBD_REQ_FX_FLIGHT_ADD, DRBD_REQ_FX_FLIGHT_SUB);
	if (new & ~old & NET_QUEUED)
		fx |= DRBD_REQ_FX_QUEUED_BEGIN;
	return fx;
}

/*
 * Apply @to, with the state for @node unless that is DRBD_NO_NODE. Returns all
 * effects, including those in @to.
 */
u32 drbd_request_apply(struct drbd_request *req, int node,
		       const struct drbd_request_change *to)
{
	u16 *net = node == DRBD_NO_NODE ? NULL : &req->net[node];
	u16 completion = req->completion_refs;
	u16 done = req->done_refs;
	u16 log = req->log_refs;
	u32 old = req->state;
	u32 new = to->state;
	u32 fx = to->fx;

	req->completion_refs +=
		req_completion_refs(new) - req_completion_refs(old);
	req->done_refs += req_done_refs(new) - req_done_refs(old);
	req->log_refs += req_log_refs(new) - req_log_refs(old);
	req->state = new;
	if (new & ~old & DRBD_REQ_LOCAL_PENDING)
		fx |= DRBD_REQ_FX_LOCAL_ADD;
	if (net) {
		req->completion_refs += net_completion_refs(new, to->net) -
					net_completion_refs(old, *net);
		req->done_refs += drbd_request_net_unconfirmed(to->net) -
				  drbd_request_net_unconfirmed(*net);
		req->log_refs += !!(to->net & NET_QUEUED) -
				 !!(*net & NET_QUEUED);
		fx |= req_net_effects(new, *net, to->net);
		*net = to->net;
		if (*net)
			req->peers |= drbd_node_mask(node);
	}

	if (completion && !req->completion_refs)
		fx |= DRBD_REQ_FX_COMPLETE;
	if (done && !req->done_refs)
		fx |= DRBD_REQ_FX_DONE;
	if (log && !req->log_refs)
		fx |= DRBD_REQ_FX_UNLOG;
	return fx;
}

/* A lost peer may have been resynced from one that lacked the write. */
static bool req_peer_has_write(const struct drbd_request *req, int node)
{
	u16 net = req->net[node];
	bool away = net & DRBD_REQ_NET_LOST && !(net & DRBD_REQ_NET_RETURNED);

	return net & NET_OK && !(req->forgotten & drbd_node_mask(node)) &&
	       !(away && req->state & DRBD_REQ_IN_DOUBT);
}

/*
 * Has @node said that it has the write? With protocol A, that takes the barrier
 * ack. Until then, a P_NEG_ACK may follow, even from before its last attach.
 */
bool drbd_request_peer_confirmed(const struct drbd_request *req, int node)
{
	return req_peer_has_write(req, node) &&
	       req->net[node] & (DRBD_REQ_NET_DONE | DRBD_REQ_EXP_RECV_ACK |
				 DRBD_REQ_EXP_WRITE_ACK);
}

/* Mask of the nodes that have a finished write, for P_PEER_ACK */
u64 drbd_request_ok_nodes(const struct drbd_request *req, int own_id)
{
	u64 nodes = 0;
	int node;

	drbd_request_for_each_peer(req, node) {
		if (req_peer_has_write(req, node))
			nodes |= drbd_node_mask(node);
	}
	if (req->state & DRBD_REQ_LOCAL_OK)
		nodes |= drbd_node_mask(own_id);
	return nodes;
}

/*
 * Mask of the peers that expect P_PEER_ACK: those that were sent the write on
 * their current connection. A peer forgets its dagtags on disconnect.
 */
u64 drbd_request_sent_nodes(const struct drbd_request *req)
{
	u64 nodes = 0;
	int node;

	drbd_request_for_each_peer(req, node) {
		if ((req->net[node] & (NET_SENT | DRBD_REQ_NET_LOST)) ==
		    NET_SENT)
			nodes |= drbd_node_mask(node);
	}
	return nodes;
}

/* The peer is lost, but gets the write if it returns while I/O is suspended. */
static bool req_may_resend(u16 net)
{
	return net & DRBD_REQ_NET_LOST && !(net & NET_DONE);
}

/* Has the local disk or a connected peer yet to finish with the data? */
bool drbd_request_in_progress(const struct drbd_request *req)
{
	int node;

	drbd_request_for_each_peer(req, node) {
		u16 net = req->net[node];

		if (net & (NET_PENDING | NET_EXP_BARRIER) &&
		    !(net & NET_DONE) && !req_may_resend(net))
			return true;
	}
	return req->state & (DRBD_REQ_SUBMITTING | DRBD_REQ_LOCAL_PENDING);
}

/**
 * drbd_request_early_peer_ack() - prepare the peer ack of a held write
 * @req: a write on the transfer log
 * @own_id: local node id
 * @nodes: result: mask of the nodes that have it, for P_PEER_ACK
 * @sent: result: mask of the peers to send it to; they expect no further one
 *
 * Resending the write to a lost peer is no longer enough after this: a node in
 * @nodes may be resynced from that peer first, and lose the write. So the write
 * is marked DRBD_REQ_IN_DOUBT, and is retried.
 *
 * Return: false if the local disk or a connected peer has not finished it.
 */
bool drbd_request_early_peer_ack(struct drbd_request *req, int own_id,
				 u64 *nodes, u64 *sent)
{
	int node;

	if (drbd_request_in_progress(req))
		return false;
	drbd_request_for_each_peer(req, node) {
		if (req->net[node] & NET_QUEUED)
			return false;
	}
	*nodes = drbd_request_ok_nodes(req, own_id);
	*sent = drbd_request_sent_nodes(req);
	drbd_request_for_each_peer(req, node) {
		if (req_may_resend(req->net[node])) {
			*nodes &= ~drbd_node_mask(node);
			req->state |= DRBD_REQ_IN_DOUBT;
		}
		/* Keep drbd_request_sent_nodes() from naming it again. */
		if (*sent & drbd_node_mask(node))
			req->net[node] &= ~NET_SENT;
	}
	return true;
}

/*
 * Is the write on stable storage on all peers that count? Connected peers in
 * @stale (not UpToDate) do not: their data may be queued behind the
 * P_OUT_OF_SYNC of an older write, which waits for that write's completion.
 */
bool drbd_request_durable(const struct drbd_request *req, u64 stale)
{
	int node;

	drbd_request_for_each_peer(req, node) {
		u16 net = req->net[node];

		if (drbd_request_net_unconfirmed(net) &&
		    (net & DRBD_REQ_NET_LOST ||
		     !(stale & drbd_node_mask(node))))
			return false;
	}
	return true;
}

static bool req_any_replica_ok(const struct drbd_request *req)
{
	int node;

	drbd_request_for_each_peer(req, node) {
		if (req->net[node] & NET_OK)
			return true;
	}
	return req->state & DRBD_REQ_LOCAL_OK;
}

/*
 * At least one disk has the write. If none of those is UpToDate, the next
 * resync would undo it: it fails if an UpToDate disk has refused it, and is
 * restarted otherwise. It is also restarted if the local disk is not UpToDate
 * and an UpToDate peer has missed it, as no resync would bring it there.
 *
 * The acks of a write that is in doubt prove nothing. A peer may have been
 * resynced from one that lacked the write since, and be UpToDate again.
 */
static enum drbd_request_outcome
req_write_outcome(const struct drbd_request *req,
		  const struct drbd_request_verdict *verdict)
{
	const u16 lost_mask = NET_EXP_BARRIER | DRBD_REQ_NET_LOST;
	bool good = false;
	bool refused = false;
	int node;

	if (verdict->untracked || req->state & DRBD_REQ_IN_DOUBT)
		return DRBD_REQ_RESTART;
	if (verdict->stale_here && (u32)~(verdict->stale | req->peers))
		return DRBD_REQ_RESTART;
	if (!verdict->stale_here) {
		if (req->state & DRBD_REQ_LOCAL_OK)
			return DRBD_REQ_SUCCESS;
		refused = req->state & DRBD_REQ_LOCAL_COMPLETED;
	}
	drbd_request_for_each_peer(req, node) {
		if (verdict->stale & drbd_node_mask(node))
			continue;
		if (req->net[node] & NET_OK)
			good = true;
		else if ((req->net[node] & lost_mask) == NET_EXP_BARRIER)
			refused = true;
		else if (verdict->stale_here)
			return DRBD_REQ_RESTART;
	}
	if (good)
		return DRBD_REQ_SUCCESS;
	return refused ? DRBD_REQ_ERROR : DRBD_REQ_RESTART;
}

/* Was a recipient of the write lost? A retry may then succeed. */
static bool req_recipient_lost(const struct drbd_request *req)
{
	int node;

	drbd_request_for_each_peer(req, node) {
		if ((req->net[node] & (NET_EXP_BARRIER | DRBD_REQ_NET_LOST)) ==
		    (NET_EXP_BARRIER | DRBD_REQ_NET_LOST))
			return true;
	}
	return false;
}

/* BLK_STS_INVAL and BLK_STS_NOTSUPP blame the request, not the medium. */
bool drbd_error_is_request_fault(int error)
{
	return error == -EINVAL || error == -EOPNOTSUPP;
}

static enum drbd_request_outcome
req_outcome(const struct drbd_request *req,
	    const struct drbd_request_verdict *verdict)
{
	bool retries = !(req->state & (DRBD_REQ_WRITE | DRBD_REQ_NO_RETRY)) &&
		       req->state & DRBD_REQ_ON_LOG &&
		       !drbd_error_is_request_fault(req->error);

	if (verdict->error_all)
		return DRBD_REQ_ERROR;
	if (req->state & DRBD_REQ_POSTPONED)
		return DRBD_REQ_RESTART;
	if (!req_any_replica_ok(req)) {
		if (retries ||
		    (!verdict->no_quorum &&
		     (verdict->await_disk || req_recipient_lost(req))))
			return DRBD_REQ_RESTART;
		return DRBD_REQ_ERROR;
	}
	if (verdict->no_quorum)
		return DRBD_REQ_ERROR;
	if (req->state & DRBD_REQ_WRITE && req->size)
		return req_write_outcome(req, verdict);
	if (req->state & DRBD_REQ_WRITE && verdict->untracked)
		return DRBD_REQ_RESTART;
	return DRBD_REQ_SUCCESS;
}

/*
 * Decide the fate of the master bio after DRBD_REQ_FX_COMPLETE; returns further
 * effects. A write is retried if the set of UpToDate disks has changed or a
 * resync may have undone it, a read as long as a replica may serve it.
 */
u32 drbd_request_complete(struct drbd_request *req,
			  struct drbd_request_verdict *verdict)
{
	struct drbd_request_change to = {
		.state = req->state | DRBD_REQ_FINISHED,
	};

	verdict->error = 0;
	if (req->completion_refs || req->state & DRBD_REQ_FINISHED)
		return DRBD_REQ_FX_MISUSE;

	verdict->outcome = req_outcome(req, verdict);
	if (verdict->outcome == DRBD_REQ_ERROR) {
		to.state &= ~DRBD_REQ_POSTPONED;
		verdict->error = req_any_replica_ok(req) ? -EIO :
							   req->error ?: -EIO;
	} else if (verdict->outcome == DRBD_REQ_RESTART) {
		to.state |= DRBD_REQ_POSTPONED;
	}
	return drbd_request_apply(req, DRBD_NO_NODE, &to);
}

/**
 * drbd_request_bitmap_plan() - compute the bitmap update for a finished write
 * @req: a request that returned %DRBD_REQ_FX_DONE
 * @disk: local disk state
 * @slot_node: node id of each bitmap slot, %DRBD_NO_NODE for vacant slots
 * @slots: number of slots, at most 64
 * @plan: result, to be applied atomically
 *
 * Bits are set for each node that lacks the write, for vacant slots, and for
 * all slots if the local write failed. The caller then sends or skips
 * P_OUT_OF_SYNC for each peer with %DRBD_REQ_NET_OUT_OF_SYNC.
 */
void drbd_request_bitmap_plan(const struct drbd_request *req,
			      enum drbd_disk disk, const s8 *slot_node,
			      unsigned int slots,
			      struct drbd_request_bitmap *plan)
{
	unsigned int slot;

	plan->clear = 0;
	plan->set = 0;
	if (!drbd_request_writes(req->state) ||
	    !(req->state & DRBD_REQ_ON_LOG) || !req->size ||
	    disk < DRBD_D_DETACHING)
		return;

	for (slot = 0; slot < slots; slot++) {
		int node = slot_node[slot];

		if (node == DRBD_NO_NODE || !req_peer_has_write(req, node) ||
		    !(req->state & DRBD_REQ_LOCAL_OK))
			plan->set |= BIT_ULL(slot);
		else if (req->net[node] & NET_IN_SYNC)
			plan->clear |= BIT_ULL(slot);
	}
}

/*
 * Send or skip P_OUT_OF_SYNC? It is needed if the write has @newly set a bit.
 * A peer that resyncs from us may also lack a bit that was already set here: a
 * third node's P_PEERS_IN_SYNC cleared it on both nodes, and the peer's bitmap,
 * sent earlier, set it here again. So nothing is skipped if the peer may be our
 * sync target. That includes Ahead: it begins and ends without a bitmap
 * exchange, so the peer does not learn of the bits that were set before.
 *
 * @repl is our own state. It can be Established then: after the device has
 * grown, a peer starts to resync the new area without asking us. If our disk is
 * invalidated at that point, with a third node as the source, all our bits are
 * set, and pause_other_peers() turns Established into PausedSyncT. In the other
 * target states, the peer has been chosen as our source, so it is no target.
 */
enum drbd_request_event drbd_request_oos_event(enum drbd_repl repl, bool newly)
{
	if (newly || repl == DRBD_R_ESTABLISHED ||
	    repl == DRBD_R_PAUSED_SYNC_T || repl == DRBD_R_AHEAD ||
	    repl == DRBD_R_WF_BITMAP_S || drbd_repl_is_source(repl))
		return DRBD_REQ_EV_READY;
	return DRBD_REQ_EV_OUT_OF_SYNC_SKIP;
}

/*
 * Call after DRBD_REQ_FX_DONE, once the bitmap is updated; only then may the
 * activity log extents be released. The caller then delivers
 * DRBD_REQ_EV_OLDER_SETTLED to the next write.
 */
u32 drbd_request_settle(struct drbd_request *req)
{
	struct drbd_request_change to = {
		.state = (req->state | DRBD_REQ_SETTLED) & ~DRBD_REQ_IN_AL,
		.fx = req->state & DRBD_REQ_IN_AL ? DRBD_REQ_FX_AL_PUT : 0,
	};

	if (req->done_refs || req->state & DRBD_REQ_SETTLED)
		return DRBD_REQ_FX_MISUSE;
	return drbd_request_apply(req, DRBD_NO_NODE, &to);
}

/* For debugfs: what is @req waiting for? */
void drbd_request_wait(const struct drbd_request *req,
		       struct drbd_request_wait *wait)
{
	bool finished = req->state & DRBD_REQ_FINISHED;
	int node;

	*wait = (struct drbd_request_wait) {
		.disk = req->state & DRBD_REQ_LOCAL_PENDING,
		.resume = req->state & DRBD_REQ_HELD && !finished,
		.generation = req->state & DRBD_REQ_UNCONFIRMED && !finished,
	};
	drbd_request_for_each_peer(req, node) {
		if (req->net[node] & NET_QUEUED)
			wait->send |= drbd_node_mask(node);
		else if (req->net[node] & NET_PENDING)
			wait->answer |= drbd_node_mask(node);
		else if (drbd_request_net_unconfirmed(req->net[node]))
			wait->stable |= drbd_node_mask(node);
	}
	if (wait->disk || wait->resume || wait->generation || wait->send ||
	    wait->answer || wait->stable)
		return;
	wait->older = finished;
	wait->begin = !finished && req->size;
	wait->barrier = !finished && !req->size;
}
