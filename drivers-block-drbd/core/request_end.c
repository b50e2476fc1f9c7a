// SPDX-License-Identifier: GPL-2.0-only
/*
 * Finishing an application request: master bio, bitmap and transfer log
 */

#include <linux/bits.h>
#include <linux/errno.h>
#include <linux/export.h>

#include "request_refs.h"
#include "state.h"

/* Mask of the nodes that have a finished write, for P_PEER_ACK */
u64 drbd_request_ok_nodes(const struct drbd_request *req, int own_id)
{
	u64 nodes = 0;
	int node;

	for (node = 0; node < DRBD_NODES; node++) {
		if (req->leg[node] & LEG_K)
			nodes |= drbd_node_mask(node);
	}
	if (req->state & DRBD_REQ_LOCAL_OK)
		nodes |= drbd_node_mask(own_id);
	return nodes;
}
EXPORT_SYMBOL_GPL(drbd_request_ok_nodes);

/*
 * Mask of the peers that expect P_PEER_ACK: those that were sent the write on
 * their current connection. A peer forgets its dagtags on disconnect.
 */
u64 drbd_request_sent_nodes(const struct drbd_request *req)
{
	u64 nodes = 0;
	int node;

	for (node = 0; node < DRBD_NODES; node++) {
		if ((req->leg[node] & (LEG_S | DRBD_LEG_LOST)) == LEG_S)
			nodes |= drbd_node_mask(node);
	}
	return nodes;
}
EXPORT_SYMBOL_GPL(drbd_request_sent_nodes);

/* The peer is lost, but gets the write if it returns while I/O is suspended. */
static bool leg_may_resend(u16 leg)
{
	return leg & DRBD_LEG_LOST && !(leg & LEG_D);
}

/**
 * drbd_request_tell_held() - send the peer ack of a suspended write early
 * @req: a write on the transfer log
 * @own_id: local node id
 * @nodes: result: mask of the nodes that have it, for P_PEER_ACK
 * @sent: result: mask of the peers to send it to; they expect no further one
 *
 * While I/O is suspended, a write stays on the transfer log without a peer ack,
 * even if all reachable nodes have it. But a sync target waits for that ack
 * (see drbd_flush_waits()), and I/O may be waiting for that very target.
 *
 * The target's source may be a peer that was lost before it got the write.
 * Resending it there does not restore it on the target, so the write is marked
 * DRBD_REQ_IN_DOUBT, and a node without a good disk retries it.
 *
 * Return: false if the local disk or a connected peer has not finished it.
 */
bool drbd_request_tell_held(struct drbd_request *req, int own_id, u64 *nodes, u64 *sent)
{
	int node;

	if (req->state & (DRBD_REQ_SUBMITTING | DRBD_REQ_LOCAL_PENDING))
		return false;
	for (node = 0; node < DRBD_NODES; node++) {
		u16 leg = req->leg[node];

		if (leg & LEG_Q || (leg & (LEG_P | LEG_X) && !(leg & LEG_D) &&
				    !leg_may_resend(leg)))
			return false;
	}
	*nodes = drbd_request_ok_nodes(req, own_id);
	*sent = drbd_request_sent_nodes(req);
	for (node = 0; node < DRBD_NODES; node++) {
		if (leg_may_resend(req->leg[node])) {
			*nodes &= ~drbd_node_mask(node);
			req->state |= DRBD_REQ_IN_DOUBT;
		}
		if (*sent & drbd_node_mask(node))
			req->leg[node] &= ~LEG_S;
	}
	return true;
}
EXPORT_SYMBOL_GPL(drbd_request_tell_held);

/*
 * Is the write on stable storage on all peers that count? Connected peers in
 * @stale (not UpToDate) do not: their data may be queued behind the
 * P_OUT_OF_SYNC of an older write, which waits for that write's completion.
 */
bool drbd_request_durable(const struct drbd_request *req, u64 stale)
{
	int node;

	for (node = 0; node < DRBD_NODES; node++) {
		u16 leg = req->leg[node];

		if ((leg & (LEG_X | LEG_D)) == LEG_X &&
		    (leg & DRBD_LEG_LOST || !(stale & drbd_node_mask(node))))
			return false;
	}
	return true;
}
EXPORT_SYMBOL_GPL(drbd_request_durable);

static bool any_ok(const struct drbd_request *req)
{
	int node;

	for (node = 0; node < DRBD_NODES; node++) {
		if (req->leg[node] & LEG_K)
			return true;
	}
	return req->state & DRBD_REQ_LOCAL_OK;
}

/*
 * Some disks have the write. If none of them is UpToDate, the next resync
 * undoes it. And without an UpToDate local disk, no resync would bring it to a
 * peer that became UpToDate while it was held.
 */
static enum drbd_request_outcome written(const struct drbd_request *req,
					 const struct drbd_request_verdict *verdict)
{
	bool good = false, refused = false;
	int node;

	if (verdict->stale_here && req->state & DRBD_REQ_IN_DOUBT)
		return DRBD_REQ_RESTART;
	if (!verdict->stale_here) {
		if (req->state & DRBD_REQ_LOCAL_OK)
			return DRBD_REQ_SUCCESS;
		refused = req->state & DRBD_REQ_LOCAL_COMPLETED;
	}
	for (node = 0; node < DRBD_NODES; node++) {
		if (verdict->stale & drbd_node_mask(node))
			continue;
		if (req->leg[node] & LEG_K)
			good = true;
		else if ((req->leg[node] & (LEG_X | DRBD_LEG_LOST)) == LEG_X)
			refused = true;
		else if (verdict->stale_here)
			return DRBD_REQ_RESTART;
	}
	if (good)
		return DRBD_REQ_SUCCESS;
	return refused ? DRBD_REQ_ERROR : DRBD_REQ_RESTART;
}

/* If a recipient was lost, the failure says nothing about any disk. */
static bool lost_on_the_way(const struct drbd_request *req)
{
	int node;

	for (node = 0; node < DRBD_NODES; node++) {
		if ((req->leg[node] & (LEG_X | DRBD_LEG_LOST)) == (LEG_X | DRBD_LEG_LOST))
			return true;
	}
	return false;
}

/* BLK_STS_INVAL and BLK_STS_NOTSUPP blame the request, not the medium. */
bool drbd_request_at_fault(int error)
{
	return error == -EINVAL || error == -EOPNOTSUPP;
}
EXPORT_SYMBOL_GPL(drbd_request_at_fault);

static enum drbd_request_outcome outcome(const struct drbd_request *req,
					 const struct drbd_request_verdict *verdict)
{
	bool retries = !(req->state & (DRBD_REQ_WRITE | DRBD_REQ_READ_AHEAD)) &&
		       req->state & DRBD_REQ_ON_LOG && !drbd_request_at_fault(req->error);

	if (verdict->error_all)
		return DRBD_REQ_ERROR;
	if (req->state & DRBD_REQ_POSTPONED)
		return DRBD_REQ_RESTART;
	if (!any_ok(req))
		return retries || (!verdict->no_quorum && lost_on_the_way(req)) ?
		       DRBD_REQ_RESTART : DRBD_REQ_ERROR;
	if (verdict->no_quorum)
		return DRBD_REQ_ERROR;
	return req->state & DRBD_REQ_WRITE && req->size ? written(req, verdict) : DRBD_REQ_SUCCESS;
}

/*
 * Decide the fate of the master bio after DRBD_REQ_FX_COMPLETE; returns further
 * effects. A write is retried if the set of UpToDate disks has changed or a
 * resync may have undone it, a read as long as a replica may serve it.
 */
u32 drbd_request_complete(struct drbd_request *req,
			  struct drbd_request_verdict *verdict)
{
	struct drbd_request_change to = { .state = req->state | DRBD_REQ_FINISHED };

	verdict->error = 0;
	if (req->completion_refs || req->state & DRBD_REQ_FINISHED)
		return DRBD_REQ_FX_MISUSE;

	verdict->outcome = outcome(req, verdict);
	switch (verdict->outcome) {
	case DRBD_REQ_ERROR:
		to.state &= ~DRBD_REQ_POSTPONED;
		verdict->error = !any_ok(req) && req->error ? req->error : -EIO;
		break;
	case DRBD_REQ_RESTART:
		to.state |= DRBD_REQ_POSTPONED;
		break;
	case DRBD_REQ_SUCCESS:
		break;
	}
	return drbd_request_apply(req, DRBD_NO_NODE, &to);
}
EXPORT_SYMBOL_GPL(drbd_request_complete);

/**
 * drbd_request_bitmap_plan() - compute the bitmap update for a finished write
 * @req: a request that returned %DRBD_REQ_FX_DONE
 * @disk: local disk state
 * @slot_node: node id of each bitmap slot, %DRBD_NO_NODE for vacant slots
 * @slots: number of slots, at most 64
 * @plan: result, to be applied atomically
 *
 * Bits are set for each node that lacks the write, for vacant slots, and for
 * all slots if the local write failed. The caller then delivers the event from
 * drbd_request_announce() to each leg with %DRBD_LEG_OUT_OF_SYNC.
 */
void drbd_request_bitmap_plan(const struct drbd_request *req, enum drbd_disk disk,
			      const s8 *slot_node, unsigned int slots,
			      struct drbd_request_bitmap *plan)
{
	unsigned int slot;

	plan->clear = 0;
	plan->set = 0;
	if (!drbd_request_writes(req->state) || !(req->state & DRBD_REQ_ON_LOG) || !req->size ||
	    disk < DRBD_D_DETACHING)
		return;

	for (slot = 0; slot < slots; slot++) {
		int node = slot_node[slot];
		u16 leg = node == DRBD_NO_NODE ? 0 : req->leg[node];

		if (!(leg & LEG_K) || !(req->state & DRBD_REQ_LOCAL_OK))
			plan->set |= BIT_ULL(slot);
		else if (leg & LEG_I)
			plan->clear |= BIT_ULL(slot);
	}
}
EXPORT_SYMBOL_GPL(drbd_request_bitmap_plan);

/*
 * Send or skip P_OUT_OF_SYNC? Normally only a @newly set bit is announced. A
 * sync target is always told, as a bit may be set here but clear there: a third
 * node's P_PEERS_IN_SYNC cleared it on both, and the target's bitmap, sent
 * earlier, set it here again.
 */
enum drbd_request_event drbd_request_announce(enum drbd_repl repl, bool newly)
{
	if (newly || repl == DRBD_R_WF_BITMAP_S || drbd_repl_is_source(repl))
		return DRBD_REQ_EV_READY;
	return DRBD_REQ_EV_OUT_OF_SYNC_SKIP;
}
EXPORT_SYMBOL_GPL(drbd_request_announce);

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
EXPORT_SYMBOL_GPL(drbd_request_settle);

#define READ_AT_DISK	(DRBD_REQ_ON_LOG | DRBD_REQ_LOCAL_PENDING)

/*
 * Fast path for a local read, right after drbd_request_init(). Equivalent to
 * drbd_request_log(), DRBD_REQ_EV_LOCAL_SUBMIT and DRBD_REQ_EV_SUBMITTED; the
 * submitter's reference passes to the disk.
 */
u32 drbd_request_read_here(struct drbd_request *req)
{
	if ((req->state & ~DRBD_REQ_READ_AHEAD) != DRBD_REQ_SUBMITTING)
		return DRBD_REQ_FX_MISUSE;
	req->state = (req->state & DRBD_REQ_READ_AHEAD) | READ_AT_DISK;
	return DRBD_REQ_FX_LOCAL_ADD;
}
EXPORT_SYMBOL_GPL(drbd_request_read_here);

/*
 * Fast path for a successful local read: true if DRBD_REQ_EV_LOCAL_OK would
 * only complete the master bio and free the request.
 */
bool drbd_request_read_is_over(const struct drbd_request *req,
			       const struct drbd_request_verdict *verdict)
{
	return (req->state & ~DRBD_REQ_READ_AHEAD) == READ_AT_DISK && !verdict->error_all &&
	       !verdict->no_quorum;
}
EXPORT_SYMBOL_GPL(drbd_request_read_is_over);
