// SPDX-License-Identifier: GPL-2.0-only
/*
 * The end of an application request: its bio, its bitmap bits, its place in the
 * transfer log
 */

#include <linux/bits.h>
#include <linux/errno.h>
#include <linux/export.h>

#include "request_refs.h"
#include "state.h"

/**
 * drbd_request_ok_nodes() - nodes that have a write
 * @req: a finished write
 * @own_id: node id of this node
 *
 * Return: mask of node ids, as P_PEER_ACK carries it.
 *
 * Source: spec/io.md 4.5
 */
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

/**
 * drbd_request_sent_nodes() - peers that expect a peer ack for a write
 * @req: a finished write
 *
 * A peer forgets the dagtags it received when its connection is lost.
 *
 * Return: mask of the peers that it was sent to on their current connection.
 *
 * Source: spec/io.md 4.5, 20 (8)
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

/* The peer is lost, and will get the write if it comes back while I/O is suspended. */
static bool leg_may_resend(u16 leg)
{
	return leg & DRBD_LEG_LOST && !(leg & LEG_D);
}

/**
 * drbd_request_tell_held() - tell who has a write before it is over
 * @req: a write in the transfer log
 * @own_id: node id of this node
 * @nodes: result: mask of the nodes that have it, for P_PEER_ACK
 * @sent: result: mask of the peers that the peer ack goes to; they expect none any more
 *
 * While I/O is suspended, a write stays in the transfer log although all nodes in reach
 * have it, and so the peer ack stays away. But the target of a resync waits for it, see
 * drbd_flush_waits(), and I/O may be suspended for want of that very target.
 *
 * Its source may be a peer that was lost before it got the write. To send it there again
 * does not bring it back to the target, so a node without a good disk starts it over.
 *
 * Return: false if the disk or a peer in reach is not through with it.
 *
 * Source: spec/resync.md 3.7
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

/**
 * drbd_request_durable() - is a write on stable storage at all peers that count?
 * @req: a write in the transfer log
 * @stale: mask of the peers whose disks are not UpToDate
 *
 * Those do not count while they are in reach. What is for them may wait behind the
 * P_OUT_OF_SYNC of an older write, which goes out only when that has completed.
 *
 * Return: whether it is.
 * Source: spec/resync.md 1.10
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

/* Some disks have the write. If none of them is good, the next resync takes it back. And
 * without a good one here, no resync brings it to a peer that got good while it was held.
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

/* A peer that the write was meant for was lost: its failure says nothing about any disk. */
static bool lost_on_the_way(const struct drbd_request *req)
{
	int node;

	for (node = 0; node < DRBD_NODES; node++) {
		if ((req->leg[node] & (LEG_X | DRBD_LEG_LOST)) == (LEG_X | DRBD_LEG_LOST))
			return true;
	}
	return false;
}

/**
 * drbd_request_at_fault() - whether an error is about the request and not about the medium
 * @error: what the backing device completed the request with
 *
 * Return: true for BLK_STS_INVAL and BLK_STS_NOTSUPP.
 */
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

/**
 * drbd_request_complete() - decide how a master bio ends
 * @req: a request of which %DRBD_REQ_FX_COMPLETE was just told
 * @verdict: conditions in, result out
 *
 * A write is tried again if the good disks are no longer those that it was meant for, or a
 * resync may have undone it. A read is tried again as long as there are paths.
 *
 * Return: &enum drbd_request_effects.
 *
 * Source: spec/io.md 2.9, 3.4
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
 * drbd_request_bitmap_plan() - what a finished write means for the bitmap
 * @req: a request of which %DRBD_REQ_FX_DONE was just told
 * @disk: state of the local disk
 * @slot_node: node id of each bitmap slot, %DRBD_NO_NODE for unused slots
 * @slots: number of slots, at most 64
 * @plan: result, all slots to be changed in one atomic step
 *
 * Who does not have the write, differs now. That holds for slots without a node
 * as well: who will get one of them later has nothing of this write. And it holds for
 * all if the own disk does not have it.
 *
 * To each leg with %DRBD_LEG_OUT_OF_SYNC, the caller then delivers what
 * drbd_request_announce() says.
 *
 * Source: spec/io.md 2.10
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

/**
 * drbd_request_announce() - whether to tell a peer of a write that it does not get
 * @repl: replication state towards the peer
 * @newly: a bit was newly set in its slot
 *
 * Only the first overwrite of a block is worth a packet, but not when this node is the
 * source of the peer. There a bit that is set here may be clear at the peer: P_PEERS_IN_SYNC
 * of a third node cleared it on both, and the peer's bitmap, sent before that, set it here
 * again.
 *
 * Return: the event for a leg with %DRBD_LEG_OUT_OF_SYNC.
 *
 * Source: spec/io.md 2.10, spec/resync.md 4.8
 */
enum drbd_request_event drbd_request_announce(enum drbd_repl repl, bool newly)
{
	if (newly || repl == DRBD_R_WF_BITMAP_S || drbd_repl_is_source(repl))
		return DRBD_REQ_EV_READY;
	return DRBD_REQ_EV_OUT_OF_SYNC_SKIP;
}
EXPORT_SYMBOL_GPL(drbd_request_announce);

/**
 * drbd_request_settle() - note that the bitmap is settled
 * @req: a request of which %DRBD_REQ_FX_DONE was told; its bitmap plan has been
 *	carried out, because an activity log extent may only become cold after
 *
 * The caller then tells the next write %DRBD_REQ_EV_OLDER_SETTLED.
 *
 * Return: &enum drbd_request_effects.
 *
 * Source: spec/io.md 1.2 (G3), 2.10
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

/**
 * drbd_request_read_here() - submit a read to the local disk
 * @req: a read, right after drbd_request_init()
 *
 * Does in one step what drbd_request_log(), %DRBD_REQ_EV_LOCAL_SUBMIT and
 * %DRBD_REQ_EV_SUBMITTED do in three. No count changes: the disk holds it instead of
 * the submission.
 *
 * Return: &enum drbd_request_effects.
 */
u32 drbd_request_read_here(struct drbd_request *req)
{
	if ((req->state & ~DRBD_REQ_READ_AHEAD) != DRBD_REQ_SUBMITTING)
		return DRBD_REQ_FX_MISUSE;
	req->state = (req->state & DRBD_REQ_READ_AHEAD) | READ_AT_DISK;
	return DRBD_REQ_FX_LOCAL_ADD;
}
EXPORT_SYMBOL_GPL(drbd_request_read_here);

/**
 * drbd_request_read_is_over() - whether the success of the disk is all there is to a request
 * @req: a request that the disk has just done
 * @verdict: conditions, as for drbd_request_complete()
 *
 * Return: true if %DRBD_REQ_EV_LOCAL_OK and all that follows from it would come to no more
 * than that the master bio succeeds and the request is freed.
 */
bool drbd_request_read_is_over(const struct drbd_request *req,
			       const struct drbd_request_verdict *verdict)
{
	return (req->state & ~DRBD_REQ_READ_AHEAD) == READ_AT_DISK && !verdict->error_all &&
	       !verdict->no_quorum;
}
EXPORT_SYMBOL_GPL(drbd_request_read_is_over);
