// SPDX-License-Identifier: GPL-2.0-only
/*
 * Admission, routing and ordering of application requests
 *
 * A request that is not admitted yet holds no resources and needs no attention
 * on a state change, so this is where new requests wait. Requests that are
 * going to fail skip most of the waiting.
 */

#include <linux/bitops.h>

#include "../state/vector_rules.h"
#include "route_rules.h"

/*
 * The current UUID is only rotated while I/O is not suspended, since the
 * rotation may turn out to be unnecessary on resume. Nor is it rotated for a
 * request that is going to fail. One that is admitted with @state->io_error set
 * must therefore be failed, whatever the state is by then.
 */
enum drbd_admission drbd_admit_request(const struct drbd_admit_state *state)
{
	if (!state->io_error &&
	    (state->suspended || state->suspend_count || state->unstable))
		return DRBD_ADMIT_WAIT;
	if (!state->io_error && state->want_new_uuid)
		return DRBD_ADMIT_NEW_UUID;
	if (!state->io_error && state->await_peers)
		return DRBD_ADMIT_WAIT;
	return state->in_flight < state->limit ? DRBD_ADMIT : DRBD_ADMIT_WAIT;
}

/*
 * Must an admitted write go through admission again? It may have waited a long
 * time for the activity log or a conflicting write. If a replica was lost
 * meanwhile, the write must not happen under the old UUID.
 */
bool drbd_must_readmit_write(const struct drbd_admit_state *state)
{
	return !state->io_error &&
	       (state->suspended || state->unstable || state->want_new_uuid ||
		state->await_peers);
}

/*
 * Per-peer routing of application writes
 *
 * Each write is routed atomically with respect to state changes. For every
 * peer, the write is then either replicated, announced with P_OUT_OF_SYNC, or
 * recorded in the bitmap.
 */

enum drbd_write_send_mode drbd_route_write(const struct drbd_pd_vals *pd)
{
	if (drbd_state_replicates(pd))
		return DRBD_SEND_DATA;

	/*
	 * The target of a paused resync still counts as Consistent until its
	 * P_STATE arrives.
	 */
	if (pd->repl == DRBD_R_AHEAD || pd->repl == DRBD_R_WF_BITMAP_S ||
	    (pd->repl == DRBD_R_PAUSED_SYNC_S && pd->disk == DRBD_D_CONSISTENT))
		return DRBD_SEND_OUT_OF_SYNC;
	if (pd->repl >= DRBD_R_ESTABLISHED &&
	    (pd->disk == DRBD_D_OUTDATED ||
	     (pd->disk == DRBD_D_INCONSISTENT && !pd->replication)))
		return DRBD_SEND_OUT_OF_SYNC;
	return DRBD_SEND_NOTHING;
}

/*
 * Routing of application reads
 *
 * A read may go to any replica with current data. Peers with a weaker protocol
 * may lag behind completed writes until the next barrier, so those with the
 * strongest protocol are preferred and share the load. Among those, the source
 * of a resync comes first: the others may differ from it in the unfinished
 * writes of a lost Primary, and the local disk is going to have its data.
 *
 * A diskless Secondary avoids a peer that is a generation behind another one.
 * That peer stays UpToDate until it notices that it has lost the Primary.
 */

/* log2 of the smallest stripe, in sectors */
#define STRIPE_MIN_SHIFT	6

/*
 * Pick a peer round-robin; DRBD_NO_NODE if there is none. @left is per-device
 * state, initially 0.
 */
int drbd_read_candidate(const struct drbd_read_peers *peers, u64 *left)
{
	u64 mask = peers->c ?: peers->b ?: peers->a;
	int node;

	if (mask & peers->source)
		mask &= peers->source;
	if (mask & ~peers->older)
		mask &= ~peers->older;
	if (mask & *left)
		mask &= *left;
	if (!mask)
		return DRBD_NO_NODE;
	node = __ffs64(mask);
	*left = mask & ~drbd_node_mask(node);
	return node;
}

/*
 * Should a read at @sector go to the peer although the local disk could serve
 * it? @busier: more requests are pending here than there. @toggle is per-device
 * round-robin state, initially false.
 */
bool drbd_read_prefers_remote(enum drbd_read_policy policy, u64 sector,
			      bool busier, bool *toggle)
{
	switch (policy) {
	case DRBD_READ_PREFER_LOCAL:
	case DRBD_READ_WHEN_CONGESTED: /* bdi congestion is gone */
		return false;
	case DRBD_READ_PREFER_REMOTE:
		return true;
	case DRBD_READ_ROUND_ROBIN:
		*toggle = !*toggle;
		return !*toggle;
	case DRBD_READ_LEAST_PENDING:
		return busier;
	default:
		return sector & BIT_ULL(STRIPE_MIN_SHIFT + policy -
					DRBD_READ_32K_STRIPING);
	}
}

/*
 * Ordering of overlapping requests
 *
 * All replicas must apply overlapping writes in the same order, and a resync
 * must not restore data that a write has just replaced. No thread sleeps for
 * this: a blocked request stays in the interval tree until its blockers are
 * gone.
 *
 * An application write waits for an overlapping resync request, with two
 * exceptions while that is not submitted. A write from the peer of that resync
 * does not wait for an unanswered request, as the answer would be queued behind
 * the write. And a peer write does not wait for a resync read that came later.
 */

static bool iv_is_resync(const struct drbd_interval_state *i)
{
	return i->kind == DRBD_INTERVAL_RESYNC_WRITE ||
	       i->kind == DRBD_INTERVAL_RESYNC_READ;
}

static bool iv_is_write(const struct drbd_interval_state *i)
{
	return drbd_iv_is_app_write(i) || i->kind == DRBD_INTERVAL_RESYNC_WRITE;
}

static bool iv_same_peer(const struct drbd_interval_state *a,
			 const struct drbd_interval_state *b)
{
	return a->node != DRBD_NO_NODE && a->node == b->node;
}

/*
 * A local write waits until @old has completed to the application or left the
 * tree, so that replicas agree on the order. Others only wait for the disk.
 * A reserved verify waits until @old leaves the tree.
 * A peer write that yields waits like a local one.
 */
static bool interval_finished(const struct drbd_interval_state *new,
			      const struct drbd_interval_state *old)
{
	if (new->kind == DRBD_INTERVAL_VERIFY &&
	    new->flags & DRBD_INTERVAL_RESERVED)
		return false;
	if (new->kind == DRBD_INTERVAL_LOCAL_WRITE ||
	    new->flags & DRBD_INTERVAL_YIELDS)
		return old->flags & DRBD_INTERVAL_COMPLETED;
	return old->flags & DRBD_INTERVAL_BACKING_COMPLETED;
}

/*
 * Was @a inserted before @b? That orders a peer write and a resync read: the
 * sync target may already have a write that still waits here, and must not get
 * older data. A local write that waits has not been sent to anyone.
 */
static bool interval_older(const struct drbd_interval_state *a,
			   const struct drbd_interval_state *b)
{
	return a->serial && (!b->serial || a->serial < b->serial);
}

/*
 * Does @i queue up behind an older peer write? A target's unsent request does,
 * or a large discard would starve until the resync has left its range.
 */
static bool iv_follows_peer_writes(const struct drbd_interval_state *i)
{
	return i->kind == DRBD_INTERVAL_RESYNC_READ ||
	       (i->kind == DRBD_INTERVAL_RESYNC_WRITE &&
		!(i->flags & DRBD_INTERVAL_READY_TO_SEND));
}

static bool interval_blocks(const struct drbd_interval_state *new,
			    const struct drbd_interval_state *old)
{
	if (old->flags & DRBD_INTERVAL_SUBMITTED)
		return true;
	if (iv_follows_peer_writes(new) && old->kind == DRBD_INTERVAL_PEER_WRITE)
		return interval_older(old, new);
	/* With disk-drain off, no epoch keeps the writes of a peer in order. */
	if (new->kind == DRBD_INTERVAL_PEER_WRITE &&
	    old->kind == DRBD_INTERVAL_PEER_WRITE)
		return iv_same_peer(new, old) && interval_older(old, new);
	if (new->kind == DRBD_INTERVAL_PEER_WRITE &&
	    iv_follows_peer_writes(old) && interval_older(new, old))
		return false;
	if (drbd_iv_is_app_write(new) && iv_is_resync(old))
		return old->flags & DRBD_INTERVAL_RECEIVED ||
		       !iv_same_peer(new, old);
	return new->kind == DRBD_INTERVAL_RESYNC_WRITE &&
	       old->kind == DRBD_INTERVAL_RESYNC_WRITE &&
	       old->flags & DRBD_INTERVAL_READY_TO_SEND;
}

/*
 * Check @new against the overlapping @old. With @send_only, ask whether a
 * resync request may be sent rather than submitted.
 */
enum drbd_conflict drbd_interval_conflict(const struct drbd_interval_state *new,
					  const struct drbd_interval_state *old,
					  bool send_only)
{
	if (new->kind == DRBD_INTERVAL_LOCAL_WRITE &&
	    old->flags & DRBD_INTERVAL_RESERVED)
		return DRBD_CONFLICT_WAIT;
	if (iv_is_write(new)) {
		if (old->kind == DRBD_INTERVAL_VERIFY)
			return DRBD_CONFLICT_MARK;
	} else if (old->kind == DRBD_INTERVAL_RESYNC_READ ||
		   old->kind == DRBD_INTERVAL_VERIFY ||
		   old->kind == DRBD_INTERVAL_PEERS_IN_SYNC) {
		return DRBD_CONFLICT_NONE;
	}
	/* That peer has issued the write, so its reply will include it. */
	if (send_only && old->kind == DRBD_INTERVAL_PEER_WRITE &&
	    iv_same_peer(new, old))
		return DRBD_CONFLICT_NONE;
	if (interval_finished(new, old) || !interval_blocks(new, old))
		return DRBD_CONFLICT_NONE;
	return DRBD_CONFLICT_WAIT;
}

/*
 * Called when nothing blocks @i any more. A write counts as submitted from here
 * on; otherwise a resync could read the data about to be replaced and pass it
 * off as new. A resync request only counts once its disk I/O is submitted.
 */
void drbd_interval_unblock(struct drbd_interval_state *i)
{
	if (drbd_iv_is_app_write(i))
		i->flags |= DRBD_INTERVAL_SUBMITTED;
}

/*
 * Is @old, which overlaps a peer write, a concurrent local write? With two
 * Primaries, neither node knows which order the other one chose.
 */
bool drbd_conflict_two_primaries(const struct drbd_interval_state *old)
{
	return old->kind == DRBD_INTERVAL_LOCAL_WRITE &&
	       old->flags & DRBD_INTERVAL_SUBMITTED &&
	       !(old->flags & DRBD_INTERVAL_COMPLETED);
}

/*
 * Ahead/Behind: send P_OUT_OF_SYNC instead of data to a congested peer
 *
 * The peer interprets the data stream according to the state it was last told.
 * If it took P_OUT_OF_SYNC as part of Established, it would keep trusting its
 * disk; if it took data as part of Ahead, it would wait for a resync that is
 * already over. So P_STATE precedes the first packet of the other kind, in both
 * directions. The sender emits it, as only the sender knows the order.
 *
 * Ahead ends when the writes that were sent as data are acked, and the requests
 * of an earlier resync have ended. No bitmap exchange follows: the peer has its
 * bits from P_OUT_OF_SYNC. Some of those packets may still be unsent. As in any
 * resync, they set bits when they arrive, and from protocol 123 on the target
 * waits for them with P_FLUSH_REQUESTS before it finishes.
 */

/*
 * Must P_STATE precede @entry? @out_of_sync_mode is per peer device and false
 * on connect.
 *
 * A due barrier goes first. An out-of-sync entry counts even if it is skipped,
 * as the peer must enter Behind before it can leave it. A sender that goes idle
 * with @out_of_sync_mode set while no longer Ahead also sends P_STATE, and
 * clears the flag.
 */
bool drbd_ahead_state_first(bool *out_of_sync_mode, enum drbd_epoch_entry entry)
{
	bool wanted = entry == DRBD_EPOCH_OUT_OF_SYNC;

	if (entry == DRBD_EPOCH_READ || *out_of_sync_mode == wanted)
		return false;
	*out_of_sync_mode = wanted;
	return true;
}

/*
 * Does the peer resync from this node, so that it needs P_OUT_OF_SYNC? The
 * target of a full resync may pick any node with the data. That node stays
 * Established and only knows from the state that the peer reported (@told).
 * The resync that ends Ahead has no bitmap exchange, so that peer counts too.
 */
bool drbd_resync_peer_is_target(enum drbd_repl repl, u8 told)
{
	return drbd_repl_is_source(repl) || repl == DRBD_R_WF_BITMAP_S ||
	       repl == DRBD_R_AHEAD ||
	       (repl == DRBD_R_ESTABLISHED &&
		(told == DRBD_R_SYNC_TARGET || told == DRBD_R_PAUSED_SYNC_T));
}
