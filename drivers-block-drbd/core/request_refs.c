// SPDX-License-Identifier: GPL-2.0-only
/*
 * Reference counts of a request, derived from its state bits
 *
 * Three counts gate completing the master bio, updating bitmap and activity
 * log, and leaving the transfer log. The disk and up to 31 peers act
 * concurrently, acks can overtake the sender's own bookkeeping, and connections
 * can drop at any time, so adjusting the counts by hand in each case would be
 * fragile. Instead, events only change state bits. This file defines what each
 * bit contributes and applies the difference, so no reference can be dropped
 * twice.
 *
 * Statistics and the cached transfer log positions follow the bits in the same
 * way.
 */

#include <linux/bits.h>

#include "request_refs.h"

/*
 * The sender uses the pages of a write until it is dequeued, whatever was acked
 * or lost meanwhile. A read has no pages to send.
 */
static unsigned int leg_completion_refs(u32 state, u16 leg)
{
	bool needs_pages = drbd_request_writes(state) ? leg & LEG_X : !(leg & LEG_D);

	return !!(leg & LEG_P) + ((leg & LEG_Q) && needs_pages);
}

static unsigned int leg_log_refs(u16 leg)
{
	return !!(leg & LEG_Q);
}

static bool local_is(u32 state, u32 bits)
{
	return (state & (DRBD_REQ_LOCAL_PENDING | DRBD_REQ_LOCAL_ABORTED)) == bits;
}

static unsigned int own_completion_refs(u32 state)
{
	return !!(state & DRBD_REQ_SUBMITTING) + !!(state & DRBD_REQ_HELD) +
	       local_is(state, DRBD_REQ_LOCAL_PENDING);
}

/* An aborted bio that is still in flight keeps its activity log extents. */
static unsigned int own_done_refs(u32 state)
{
	bool late = local_is(state, DRBD_REQ_LOCAL_PENDING | DRBD_REQ_LOCAL_ABORTED);

	return (!(state & DRBD_REQ_FINISHED) || late) +
	       !!(state & DRBD_REQ_BEHIND_UNSETTLED);
}

static unsigned int own_log_refs(u32 state)
{
	return !(state & DRBD_REQ_SETTLED) + !!(state & DRBD_REQ_BEHIND_LOGGED);
}

static bool leg_in_flight(u32 state, u16 leg)
{
	return drbd_request_leg_carries(state, leg) &&
	       (leg & (LEG_S | LEG_D | DRBD_LEG_LOST)) == LEG_S;
}

static bool leg_awaits_ack(u16 leg)
{
	return (leg & (LEG_S | LEG_P | DRBD_LEG_LOST)) == (LEG_S | LEG_P);
}

static bool leg_not_done(u16 leg)
{
	return (leg & (LEG_R | LEG_D)) == LEG_R;
}

static u32 edge(bool before, bool after, u32 begin, u32 end)
{
	if (before == after)
		return 0;
	return after ? begin : end;
}

static u32 leg_effects(u32 state, u16 old, u16 new)
{
	u32 fx;

	fx = edge(old & LEG_P, new & LEG_P, DRBD_REQ_FX_PENDING_INC,
		  DRBD_REQ_FX_PENDING_DEC);
	fx |= edge(leg_in_flight(state, old), leg_in_flight(state, new),
		   DRBD_REQ_FX_FLIGHT_ADD, DRBD_REQ_FX_FLIGHT_SUB);
	fx |= edge(leg_awaits_ack(old), leg_awaits_ack(new),
		   DRBD_REQ_FX_ACK_WAIT_BEGIN, DRBD_REQ_FX_ACK_WAIT_END);
	fx |= edge(leg_not_done(old), leg_not_done(new),
		   DRBD_REQ_FX_NOT_DONE_BEGIN, DRBD_REQ_FX_NOT_DONE_END);
	fx |= edge(old & LEG_Q, new & LEG_Q, DRBD_REQ_FX_QUEUED_BEGIN,
		   DRBD_REQ_FX_QUEUED_END);
	if (!drbd_request_writes(state))
		fx |= edge(old & LEG_P, new & LEG_P, DRBD_REQ_FX_REMOTE_READ_ADD,
			   DRBD_REQ_FX_REMOTE_READ_DEL);
	return fx;
}

/* Initialize the counts of a request that has no legs yet. */
void drbd_request_count(struct drbd_request *req)
{
	req->completion_refs = own_completion_refs(req->state);
	req->done_refs = own_done_refs(req->state);
	req->log_refs = own_log_refs(req->state);
}

/*
 * Apply @to, with the leg of @node unless that is DRBD_NO_NODE. Returns all
 * effects, including those in @to.
 */
u32 drbd_request_apply(struct drbd_request *req, int node, const struct drbd_request_change *to)
{
	u16 *leg = node == DRBD_NO_NODE ? NULL : &req->leg[node];
	u16 completion = req->completion_refs;
	u16 done = req->done_refs;
	u16 log = req->log_refs;
	u32 old = req->state;
	u32 new = to->state;
	u32 fx = to->fx;

	req->completion_refs += own_completion_refs(new) - own_completion_refs(old);
	req->done_refs += own_done_refs(new) - own_done_refs(old);
	req->log_refs += own_log_refs(new) - own_log_refs(old);
	req->state = new;
	fx |= edge(old & DRBD_REQ_LOCAL_PENDING, new & DRBD_REQ_LOCAL_PENDING,
		   DRBD_REQ_FX_LOCAL_ADD, DRBD_REQ_FX_LOCAL_DEL);
	if (leg) {
		req->completion_refs += leg_completion_refs(new, to->leg) -
					leg_completion_refs(old, *leg);
		req->done_refs += drbd_request_leg_unconfirmed(to->leg) -
				  drbd_request_leg_unconfirmed(*leg);
		req->log_refs += leg_log_refs(to->leg) - leg_log_refs(*leg);
		fx |= leg_effects(new, *leg, to->leg);
		*leg = to->leg;
	}

	if (completion && !req->completion_refs)
		fx |= DRBD_REQ_FX_COMPLETE;
	if (done && !req->done_refs)
		fx |= DRBD_REQ_FX_DONE;
	if (log && !req->log_refs)
		fx |= DRBD_REQ_FX_UNLOG;
	return fx;
}
