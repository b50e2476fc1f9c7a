// SPDX-License-Identifier: GPL-2.0-only
/*
 * Rules that complete a state change
 *
 * A state change request only names the event, e.g. a lost connection. Its
 * consequences are derived here, so that they do not depend on who noticed it.
 * A rule may also cancel a request that no longer makes sense.
 *
 * Each rule is a function. Tables define their order, and a rule sees the
 * results of earlier ones for all devices and peers.
 */

#include <linux/array_size.h>
#include <linux/minmax.h>

#include "change_rules.h"
#include "flag_rules.h"
#include "meta_types.h"
#include "quorum_rules.h"

/* Iteration context; device rules have no conn or pd. */
struct rule_ctx {
	struct drbd_state_vector *s;
	struct drbd_state_dev *dev;
	struct drbd_state_conn *conn;
	struct drbd_state_pd *pd;
	unsigned int d;
	unsigned int c;
	unsigned int flags;
};

/* Upgrade the local disk as far as all replication states allow. */
static void raise_disk(const struct rule_ctx *at, enum drbd_disk disk)
{
	const struct drbd_state_pd *pd;

	drbd_state_for_each_pd(at->s, at->d, pd)
		disk = min_t(unsigned int, disk,
			     drbd_repl_disk_limits(pd->new.repl)->disk_max);
	at->dev->new.disk = max(at->dev->new.disk, disk);
}

static void reset_peer_roles(struct drbd_state_vector *s)
{
	unsigned int c;

	for (c = 0; c < s->nconn; c++) {
		if (s->conn[c].new.cstate < DRBD_C_CONNECTED)
			s->conn[c].new.peer_role = DRBD_ROLE_UNKNOWN;
	}
}

static void cancel_detach(const struct rule_ctx *at)
{
	if (at->dev->old.disk == DRBD_D_DISKLESS &&
	    at->dev->new.disk == DRBD_D_DETACHING)
		at->dev->new.disk = DRBD_D_DISKLESS;
}

/*
 * A disk can fail between a decision to upgrade it and the state change. It
 * must not come back. Validation refuses the requests that are left alone here.
 */
static void keep_disk_failed(const struct rule_ctx *at)
{
	enum drbd_disk old = at->dev->old.disk, new = at->dev->new.disk;

	if (old <= DRBD_D_FAILED && old != DRBD_D_ATTACHING &&
	    new > DRBD_D_FAILED &&
	    ((at->flags & DRBD_CHG_HARD) ||
	     (old != DRBD_D_DISKLESS && new != DRBD_D_OUTDATED)))
		at->dev->new.disk = old;
}

/* If the caller allows it, skip outdating a disk that is worse already. */
static void cancel_outdate(const struct rule_ctx *at)
{
	if ((at->flags & DRBD_CHG_IGN_OUTD) &&
	    at->dev->old.disk < DRBD_D_OUTDATED &&
	    at->dev->new.disk == DRBD_D_OUTDATED)
		at->dev->new.disk = at->dev->old.disk;
}

static bool peer_negotiates(const struct drbd_state_pd *pd)
{
	return pd->new.disk >= DRBD_D_NEGOTIATING && pd->new.repl != DRBD_R_OFF;
}

/* Does a connected diskless Primary expose the generation of this disk? */
static bool diskless_primary_matches(const struct rule_ctx *at)
{
	unsigned int c;

	for (c = 0; c < at->s->nconn; c++) {
		const struct drbd_state_pd *pd = drbd_state_pd(at->s, at->d, c);

		if (at->s->conn[c].new.peer_role == DRBD_ROLE_PRIMARY &&
		    pd->new.disk == DRBD_D_DISKLESS &&
		    drbd_uuid_equal(pd->current_uuid, at->dev->current_uuid))
			return true;
	}
	return false;
}

/* Does a connected Primary, with or without a disk, have another UUID? */
static bool primary_differs(const struct rule_ctx *at)
{
	unsigned int c;

	for (c = 0; c < at->s->nconn; c++) {
		const struct drbd_state_pd *pd = drbd_state_pd(at->s, at->d, c);

		if (at->s->conn[c].new.peer_role == DRBD_ROLE_PRIMARY &&
		    pd->new.disk == DRBD_D_UP_TO_DATE &&
		    !drbd_uuid_equal(pd->current_uuid, at->dev->current_uuid))
			return true;
	}
	return drbd_state_foreign_primary(at->s, at->d) ||
	       drbd_state_misses_primary(at->s, at->d);
}

/* Is another disk out of reach, or detached? */
static bool other_disk_absent(const struct rule_ctx *at)
{
	u64 present = drbd_node_mask(at->s->node_id);
	unsigned int i;

	for (i = 0; i < at->s->nconn; i++) {
		if (peer_negotiates(drbd_state_pd(at->s, at->d, i)))
			present |= drbd_node_mask(at->s->conn[i].node_id);
	}
	for (i = 0; i < DRBD_NODES; i++) {
		if (at->dev->slot_flags[i] & DRBD_MDF_PEER_DEVICE_SEEN &&
		    !(present & drbd_node_mask(i)))
			return true;
	}
	return false;
}

/*
 * An UpToDate peer that becomes our sync target says nothing about a disk that
 * was Inconsistent, nor about an absent one that may be newer than both.
 */
static bool target_proves_nothing(const struct rule_ctx *at,
				  const struct drbd_state_pd *pd)
{
	if (pd->new.neg != DRBD_R_WF_BITMAP_S)
		return false;
	if (!(at->dev->md_flags & DRBD_MDF_CONSISTENT))
		return true;
	return at->s->new.role != DRBD_ROLE_PRIMARY && other_disk_absent(at) &&
	       !drbd_uuid_equal(pd->current_uuid, at->dev->current_uuid);
}

/* Is a disk that looked newer gone? If not, the comparison has decided. */
static bool newer_disk_lost(const struct rule_ctx *at)
{
	u64 lost = at->dev->newer_at_attach;
	unsigned int c;

	for (c = 0; c < at->s->nconn; c++) {
		if (peer_negotiates(drbd_state_pd(at->s, at->d, c)))
			lost &= ~drbd_node_mask(at->s->conn[c].node_id);
	}
	return lost;
}

/*
 * Combine the UUID comparisons with all peers into a disk state; Negotiating
 * while one is pending. If the comparison with some peer gave no result, the
 * disk is detached, as both nodes would otherwise assume equal data. That peer
 * is tolerated if it is Inconsistent and this disk becomes a sync target.
 */
static enum drbd_disk negotiated_disk(const struct rule_ctx *at)
{
	bool target = false, source = false, up_to_date = false, unexposed;
	bool no_result = false, no_result_incon = false;
	const struct drbd_state_pd *pd;

	unexposed = at->s->new.role == DRBD_ROLE_PRIMARY &&
		    at->dev->exposed_uuid &&
		    !drbd_uuid_equal(at->dev->current_uuid,
				     at->dev->exposed_uuid);
	drbd_state_for_each_pd(at->s, at->d, pd) {
		if (!peer_negotiates(pd))
			continue;
		if (pd->new.neg == DRBD_NEG_PENDING)
			return DRBD_D_NEGOTIATING;
		if (pd->new.neg == DRBD_NEG_NO_RESULT &&
		    pd->new.disk == DRBD_D_INCONSISTENT)
			no_result_incon = true;
		else if (pd->new.neg == DRBD_NEG_NO_RESULT)
			no_result = true;
		if (pd->new.neg == DRBD_R_WF_BITMAP_T)
			target = true;
		if (target_proves_nothing(at, pd))
			continue;
		if (pd->new.neg == DRBD_R_WF_BITMAP_S &&
		    pd->new.disk == DRBD_D_UP_TO_DATE)
			source = true;
		up_to_date |= pd->new.disk == DRBD_D_UP_TO_DATE &&
			      !(unexposed && pd->lags);
	}
	if (no_result || (no_result_incon && !target))
		return DRBD_D_DETACHING;
	if (target)
		return DRBD_D_INCONSISTENT;
	/* It needs a resync, whatever UUIDs an 8.4 peer has sent so far. */
	if (at->dev->missed_write && at->s->new.role == DRBD_ROLE_PRIMARY)
		return DRBD_D_DETACHING;
	/*
	 * We began a generation during the attach, so it has no writes yet. A
	 * source must stay UpToDate, as its target is about to be Inconsistent.
	 */
	if (up_to_date && unexposed && !source)
		return DRBD_D_OUTDATED;
	/* In sync with a peer, but that peer may lag behind a Primary. */
	if (up_to_date)
		return primary_differs(at) ? DRBD_D_OUTDATED :
					     DRBD_D_UP_TO_DATE;
	/* The peer that has the writes this disk missed is gone. */
	if (unexposed)
		return DRBD_D_DETACHING;
	if (newer_disk_lost(at))
		return min(drbd_state_disk_from_md(at->s, at->d),
			   DRBD_D_OUTDATED);
	return drbd_state_disk_from_md(at->s, at->d);
}

/*
 * An attach completes when all connected peers have compared UUIDs. Until then,
 * callers put each result into neg and leave repl Established, also on connect.
 */
static void finish_negotiation(const struct rule_ctx *at)
{
	struct drbd_state_pd *pd;
	enum drbd_disk disk;
	unsigned int c;

	if (at->dev->new.disk != DRBD_D_NEGOTIATING)
		return;
	if (at->dev->old.disk != DRBD_D_NEGOTIATING) {
		drbd_state_for_each_pd(at->s, at->d, pd)
			pd->new.neg = DRBD_NEG_PENDING;
	}
	disk = negotiated_disk(at);
	if (disk == DRBD_D_NEGOTIATING)
		return;
	/* As on connect; see follow_diskless_primary(). */
	if (disk == DRBD_D_CONSISTENT && diskless_primary_matches(at) &&
	    !primary_differs(at) && !drbd_state_hold_active(at->s))
		disk = DRBD_D_UP_TO_DATE;
	at->dev->new.disk = disk;
	/*
	 * An Inconsistent source still exchanges bitmaps, as the target waits
	 * for that, and pauses afterwards; see drbd_state_resync_susp_dep().
	 */
	for (c = 0; c < at->s->nconn; c++) {
		pd = drbd_state_pd(at->s, at->d, c);
		if (at->s->conn[c].new.cstate == DRBD_C_CONNECTED &&
		    peer_negotiates(pd) && pd->new.neg != DRBD_NEG_PENDING)
			pd->new.repl = pd->new.neg == DRBD_NEG_NO_RESULT ?
				       DRBD_R_ESTABLISHED : pd->new.neg;
	}
}

/*
 * The link fails between our vote for a connect and its COMMIT. The peer may
 * have committed, which makes an Outdated disk with our data UpToDate. So does
 * its connect to a diskless Primary, whose report can be lost with the link.
 */
static bool peer_raised_unseen(const struct rule_ctx *at)
{
	if (at->pd->raised && at->pd->old.repl >= DRBD_R_ESTABLISHED &&
	    at->pd->old.disk == DRBD_D_OUTDATED &&
	    at->pd->new.disk == DRBD_D_OUTDATED)
		return true;
	return at->conn->voted && at->conn->old.cstate == DRBD_C_CONNECTING &&
	       at->conn->new.cstate < DRBD_C_CONNECTING &&
	       at->pd->new.disk == DRBD_D_OUTDATED &&
	       drbd_uuid_equal(at->pd->current_uuid, at->dev->exposed_uuid);
}

/*
 * Reset what is no longer known about a lost peer. A sync target that has no
 * bits left may have just become UpToDate. As DUnknown, it still counts as a
 * voter, or both partitions could consider themselves the last one with good
 * data. The same goes for any other Inconsistent peer without bits, which may
 * have another source, or be about to skip the initial sync.
 */
static void reset_lost_peer(const struct rule_ctx *at)
{
	struct drbd_state_pd *pd = at->pd;
	bool rising = pd->old.repl == DRBD_R_SYNC_SOURCE ||
		      (pd->old.repl >= DRBD_R_ESTABLISHED &&
		       pd->new.disk == DRBD_D_INCONSISTENT &&
		       at->dev->old.disk == DRBD_D_UP_TO_DATE);

	if (pd->new.repl >= DRBD_R_ESTABLISHED)
		return;
	pd->new.resync_susp_peer = false;
	/* This disconnect outdates the peer if it has become UpToDate. */
	if (pd->old.repl >= DRBD_R_ESTABLISHED &&
	    pd->old.disk == DRBD_D_INCONSISTENT &&
	    pd->new.disk == DRBD_D_OUTDATED) {
		pd->new.disk = DRBD_D_INCONSISTENT;
		rising = false;
	}
	/* If it has another source, its P_PEERS_IN_SYNC may be lost, too. */
	if (rising && pd->finishing && pd->old.repl != DRBD_R_SYNC_SOURCE)
		pd->new.disk = DRBD_D_UNKNOWN;
	if (pd->new.disk < DRBD_D_INCONSISTENT ||
	    pd->new.disk > DRBD_D_UNKNOWN || (rising && !pd->oos_bits) ||
	    peer_raised_unseen(at))
		pd->new.disk = DRBD_D_UNKNOWN;
	if (pd->old.repl >= DRBD_R_ESTABLISHED)
		pd->new.resync_active = false;
}

/* An unconfigured device no longer waits for the resync of another one. */
static void reset_resync_dependency(const struct rule_ctx *at)
{
	if (at->conn->new.cstate == DRBD_C_STANDALONE &&
	    at->dev->new.disk == DRBD_D_DISKLESS &&
	    at->s->new.role == DRBD_ROLE_SECONDARY)
		at->pd->new.resync_susp_dependency = false;
}

/* Resync and online verify need a disk on both sides. */
static void abort_resync(const struct rule_ctx *at)
{
	struct drbd_state_pd *pd = at->pd;

	if (pd->new.repl > DRBD_R_ESTABLISHED &&
	    (at->dev->new.disk <= DRBD_D_FAILED ||
	     pd->new.disk <= DRBD_D_FAILED)) {
		/* The handshake found the peer's data stale; keep that. */
		if (pd->new.repl == DRBD_R_WF_BITMAP_S &&
		    pd->new.disk == DRBD_D_UP_TO_DATE)
			pd->new.disk = DRBD_D_OUTDATED;
		/* The P_STATE that ended the resync is not sent again. */
		if (pd->finished && pd->new.disk > DRBD_D_FAILED)
			pd->new.disk = DRBD_D_UP_TO_DATE;
		if (drbd_state_outdated_by_resize(at->dev, pd))
			at->dev->new.disk = DRBD_D_UP_TO_DATE;
		pd->new.repl = at->conn->new.cstate == DRBD_C_CONNECTED ?
			       DRBD_R_ESTABLISHED : DRBD_R_OFF;
		pd->new.resync_active = false;
		pd->new.reconcile_running = false;
	}
}

/* With resource-and-stonith, a Primary waits for a lost peer to be fenced. */
static void suspend_for_fencing(const struct rule_ctx *at)
{
	if (at->conn->fencing == DRBD_FENCING_RESOURCE_AND_STONITH &&
	    at->s->new.role == DRBD_ROLE_PRIMARY &&
	    at->pd->new.repl < DRBD_R_ESTABLISHED &&
	    at->pd->new.disk == DRBD_D_UNKNOWN &&
	    (at->s->old.role != DRBD_ROLE_PRIMARY ||
	     at->pd->old.disk != DRBD_D_UNKNOWN))
		at->conn->new.susp_fen = true;
}

/* Switch the sync source only if that saves this many bits. */
#define SWITCH_TARGET_BITS	256

static bool sync_source_candidate(const struct drbd_state_pd *pd)
{
	return drbd_repl_is_target(pd->new.repl) &&
	       !pd->new.resync_susp_dependency && !pd->new.resync_susp_peer &&
	       !pd->new.resync_susp_user && !pd->new.resync_susp_max_parallel &&
	       pd->new.disk >= DRBD_D_OUTDATED;
}

/*
 * Choose the peer to resync from. Switching has a cost, so a running resync is
 * only abandoned for a clearly smaller one, and only after its requests have
 * drained.
 */
static struct drbd_state_pd *best_sync_source(const struct rule_ctx *at)
{
	struct drbd_state_pd *desired = NULL, *current_pd = NULL;
	struct drbd_state_pd *active = NULL;
	unsigned int c;

	for (c = 0; c < at->s->nconn; c++) {
		struct drbd_state_pd *pd = drbd_state_pd(at->s, at->d, c);

		if (pd->new.resync_active)
			active = pd;
		if (!sync_source_candidate(pd) ||
		    drbd_state_resync_rolls_back(at->s, at->d, c))
			continue;
		if (pd->old.repl == DRBD_R_SYNC_TARGET)
			current_pd = pd;
		if (!desired || pd->oos_bits <= desired->oos_bits)
			desired = pd;
	}
	if (current_pd &&
	    current_pd->oos_bits < desired->oos_bits + SWITCH_TARGET_BITS)
		desired = current_pd;
	return active && active != desired ? NULL : desired;
}

/* A device resyncs from one peer at a time; pause the others. */
static void select_sync_source(const struct rule_ctx *at)
{
	struct drbd_state_pd *desired = best_sync_source(at);
	struct drbd_state_pd *pd;

	if (desired)
		desired->new.resync_active = true;
	drbd_state_for_each_pd(at->s, at->d, pd) {
		pd->new.resync_susp_other_c = desired && pd != desired;
		if (drbd_repl_is_target(pd->new.repl))
			pd->new.repl = pd == desired ? DRBD_R_SYNC_TARGET :
						       DRBD_R_PAUSED_SYNC_T;
	}
}

/* Don't start to act as sync source while being a sync target. */
static void pause_new_source(const struct rule_ctx *at)
{
	const struct drbd_state_pd *pd;

	if (at->pd->new.repl != DRBD_R_SYNC_SOURCE ||
	    at->pd->old.repl == DRBD_R_SYNC_SOURCE)
		return;
	drbd_state_for_each_pd(at->s, at->d, pd) {
		if (pd != at->pd && drbd_repl_is_target(pd->new.repl))
			at->pd->new.resync_susp_other_c = true;
	}
}

static void update_source_pause(const struct rule_ctx *at)
{
	if (!drbd_repl_is_source(at->pd->new.repl))
		return;
	if (drbd_state_resync_suspended(at->s, at->d, at->c, DRBD_NEW))
		at->pd->new.repl = DRBD_R_PAUSED_SYNC_S;
	else
		at->pd->new.repl = DRBD_R_SYNC_SOURCE;
}

/*
 * A full resync sets the bits for all peers, so any can take over as source. It
 * stays Established, and just answers requests. Not a peer with a worse disk or
 * another UUID than the source, which could take this one back to older data.
 */
static void pause_other_peers(const struct rule_ctx *at)
{
	struct drbd_state_pd *pd;

	if (at->pd->new.repl != DRBD_R_STARTING_SYNC_T ||
	    at->pd->old.repl == DRBD_R_STARTING_SYNC_T)
		return;
	drbd_state_for_each_pd(at->s, at->d, pd) {
		if (pd != at->pd && pd->new.disk >= at->pd->old.disk &&
		    pd->new.repl == DRBD_R_ESTABLISHED &&
		    drbd_uuid_equal(pd->current_uuid, at->pd->current_uuid))
			pd->new.repl = DRBD_R_PAUSED_SYNC_T;
	}
}

/* 8.4 does not allow a Consistent disk while connected. */
static void no_consistent_for_84(const struct rule_ctx *at)
{
	if (!drbd_state_conn_is_84(at->conn) ||
	    at->pd->new.repl < DRBD_R_ESTABLISHED ||
	    at->pd->new.repl >= DRBD_R_AHEAD)
		return;
	if (at->dev->new.disk == DRBD_D_CONSISTENT)
		at->dev->new.disk = DRBD_D_UP_TO_DATE;
	/* Nor an Outdated one, once the UUIDs of two disks were compared. */
	if (at->dev->new.disk == DRBD_D_OUTDATED &&
	    at->pd->new.disk >= DRBD_D_INCONSISTENT &&
	    (at->pd->old.repl == DRBD_R_OFF ||
	     at->pd->old.disk == DRBD_D_NEGOTIATING ||
	     at->dev->old.disk == DRBD_D_NEGOTIATING))
		at->dev->new.disk = DRBD_D_UP_TO_DATE;
	if (at->pd->new.disk == DRBD_D_CONSISTENT)
		at->pd->new.disk = DRBD_D_UP_TO_DATE;
}

/*
 * With 8.4, an invalidate between two new disks starts the initial resync. Both
 * nodes take its source for UpToDate, without telling each other.
 */
static void initial_source_for_84(const struct rule_ctx *at)
{
	struct drbd_state_pd *pd = at->pd;

	if (!drbd_state_conn_is_84(at->conn) ||
	    pd->old.repl != DRBD_R_ESTABLISHED ||
	    at->dev->new.disk != DRBD_D_INCONSISTENT ||
	    pd->new.disk != DRBD_D_INCONSISTENT ||
	    !drbd_uuid_equal(at->dev->current_uuid, DRBD_UUID_JUST_CREATED) ||
	    !drbd_uuid_equal(pd->current_uuid, DRBD_UUID_JUST_CREATED))
		return;
	if (pd->new.repl == DRBD_R_STARTING_SYNC_S)
		at->dev->new.disk = DRBD_D_UP_TO_DATE;
	else if (pd->new.repl == DRBD_R_STARTING_SYNC_T)
		pd->new.disk = DRBD_D_UP_TO_DATE;
}

/*
 * An Outdated mirror that overwrites a better disk of its generation takes over
 * that disk's state, or none would be left; see drbd_mirror_outranks().
 */
static void raise_outdated_mirror(const struct rule_ctx *at)
{
	const struct drbd_state_pd *pd = at->pd;

	if (!(at->dev->md_flags & DRBD_MDF_SYNC_MIRROR) || !at->conn->async ||
	    at->dev->new.disk != DRBD_D_OUTDATED || at->dev->outdated ||
	    pd->new.repl != DRBD_R_WF_BITMAP_S ||
	    pd->old.repl > DRBD_R_ESTABLISHED || !pd->stable ||
	    !drbd_uuid_equal(pd->current_uuid, at->dev->current_uuid) ||
	    primary_differs(at) || drbd_state_needs_resync(at->s, at->d))
		return;
	raise_disk(at, pd->new.disk);
	/* Our return would have settled the peer; see peer_disk_returns(). */
	if (pd->new.disk == DRBD_D_CONSISTENT &&
	    drbd_state_may_be_up_to_date(at->s, at->d))
		raise_disk(at, DRBD_D_UP_TO_DATE);
}

static void clamp_disks(const struct rule_ctx *at)
{
	const struct drbd_state_clamp *limit =
		drbd_repl_disk_limits(at->pd->new.repl);

	at->dev->new.disk = clamp_t(unsigned int, at->dev->new.disk,
				    limit->disk_min, limit->disk_max);
	at->pd->new.disk = clamp_t(unsigned int, at->pd->new.disk,
				   limit->pdsk_min, limit->pdsk_max);
}

static void cancel_peer_detach(const struct rule_ctx *at)
{
	if (at->pd->old.disk == DRBD_D_DISKLESS &&
	    (at->pd->new.disk == DRBD_D_FAILED ||
	     at->pd->new.disk == DRBD_D_DETACHING))
		at->pd->new.disk = DRBD_D_DISKLESS;
}

/* The peer has just attached a disk with the same current UUID. */
static bool peer_attached_same_uuid(const struct rule_ctx *at)
{
	return at->pd->old.disk == DRBD_D_NEGOTIATING &&
	       drbd_uuid_equal(at->pd->current_uuid, at->dev->current_uuid);
}

/*
 * Does another UpToDate peer have data that this disk lacks? A sync target sets
 * the bit of each block that it receives for all other peers. If its source had
 * lost the Primary, that block may have replaced a write of the Primary. So our
 * bits for a Primary count even if the UUIDs are equal.
 */
static bool misses_writes(const struct rule_ctx *at)
{
	unsigned int c;

	for (c = 0; c < at->s->nconn; c++) {
		const struct drbd_state_pd *pd = drbd_state_pd(at->s, at->d, c);

		if (c == at->c || pd->new.disk != DRBD_D_UP_TO_DATE ||
		    !drbd_repl_is_steady(pd->new.repl) ||
		    !drbd_repl_is_steady(pd->old.repl))
			continue;
		if (!drbd_uuid_equal(pd->current_uuid, at->dev->current_uuid) ||
		    (at->s->conn[c].new.peer_role == DRBD_ROLE_PRIMARY &&
		     pd->oos_bits))
			return true;
	}
	return false;
}

/*
 * An Outdated disk with the same data as a stable peer takes that peer's disk
 * state. On connect, the UUID comparison has weighed the bits and found no need
 * for a resync; later they mean missing data. Even an UpToDate peer may be
 * unaware of a generation that a diskless Primary has started.
 * It does not become Consistent while a Primary is connected: a Primary sends
 * P_OUT_OF_SYNC to an Outdated disk, but nothing to a Consistent one.
 */
static void upgrade_outdated_disk(const struct rule_ctx *at)
{
	const struct drbd_state_pd *pd = at->pd;

	/* This very change outdates the disk, for a Primary out of reach. */
	if (at->s->weak && at->dev->old.disk > DRBD_D_OUTDATED)
		return;
	if (drbd_repl_is_steady(pd->new.repl) &&
	    at->dev->new.disk == DRBD_D_OUTDATED && !primary_differs(at) &&
	    !misses_writes(at) && !drbd_state_needs_resync(at->s, at->d) &&
	    (pd->new.disk == DRBD_D_UP_TO_DATE ||
	     (pd->new.disk == DRBD_D_CONSISTENT &&
	      !drbd_state_peer_is_primary(at->s))) &&
	    pd->uuids_received && pd->stable &&
	    (pd->old.repl < DRBD_R_ESTABLISHED ||
	     (!pd->oos_bits && !pd->peer_oos_bits &&
	      (pd->old.got_stable || pd->old.disk == DRBD_D_OUTDATED) &&
	      drbd_uuid_equal(pd->current_uuid, at->dev->current_uuid)) ||
	     peer_attached_same_uuid(at)))
		raise_disk(at, pd->new.disk);
}

/*
 * The peer that outdated this disk is gone, and a stable UpToDate peer has the
 * same data. Not with a Primary connected: its writes were missed meanwhile.
 */
static void undo_outdate(const struct rule_ctx *at)
{
	const struct drbd_state_pd *pd;

	if (at->pd->old.repl != DRBD_R_WF_BITMAP_T ||
	    at->pd->new.repl != DRBD_R_OFF ||
	    at->dev->new.disk != DRBD_D_OUTDATED ||
	    drbd_state_peer_is_primary(at->s) ||
	    !drbd_state_may_be_up_to_date(at->s, at->d))
		return;
	drbd_state_for_each_pd(at->s, at->d, pd) {
		if (pd->new.disk == DRBD_D_UP_TO_DATE && pd->stable &&
		    drbd_uuid_equal(pd->current_uuid, at->dev->current_uuid))
			raise_disk(at, DRBD_D_UP_TO_DATE);
	}
}

/*
 * A disk with the same data as a connecting Primary is UpToDate. This must
 * happen in the same change, as a Primary sends nothing to a Consistent disk.
 * Without a Primary, a stable Secondary will do, as for an Outdated disk.
 */
static bool joins_good_peer(const struct rule_ctx *at)
{
	const struct drbd_state_pd *pd = at->pd;

	return pd->old.repl < DRBD_R_ESTABLISHED &&
	       pd->new.repl == DRBD_R_ESTABLISHED &&
	       (at->conn->new.peer_role == DRBD_ROLE_PRIMARY ||
		(pd->stable && !at->dev->was_up_to_date &&
		 !drbd_state_hold_active(at->s) &&
		 !drbd_state_peer_is_primary(at->s))) &&
	       pd->new.disk == DRBD_D_UP_TO_DATE &&
	       drbd_uuid_equal(pd->current_uuid, at->dev->current_uuid);
}

/*
 * Has the peer just finished an attach or a resync without having newer data?
 * Not conclusive while a Primary is connected: a Consistent disk is not told
 * which writes it misses.
 */
static bool peer_disk_returns(const struct rule_ctx *at)
{
	const struct drbd_state_pd *pd = at->pd;

	if (drbd_state_peer_is_primary(at->s))
		return false;
	if (pd->old.disk == DRBD_D_NEGOTIATING)
		return pd->new.disk > DRBD_D_NEGOTIATING;
	/* Disks that are attached at the same time do not negotiate. */
	if (pd->old.disk == DRBD_D_DISKLESS)
		return pd->new.disk >= DRBD_D_CONSISTENT &&
		       drbd_uuid_equal(pd->current_uuid, at->dev->current_uuid);
	return pd->old.disk == DRBD_D_INCONSISTENT &&
	       pd->new.disk == DRBD_D_UP_TO_DATE && pd->stable &&
	       !pd->oos_bits &&
	       drbd_uuid_equal(pd->current_uuid, at->dev->current_uuid);
}

/* Consistent becomes UpToDate once a peer rules out newer data. */
static void settle_consistent(const struct rule_ctx *at)
{
	const struct drbd_state_pd *pd = at->pd;

	if (at->dev->new.disk != DRBD_D_CONSISTENT)
		return;
	if (((pd->old.repl < DRBD_R_ESTABLISHED || peer_disk_returns(at)) &&
	     pd->new.repl >= DRBD_R_ESTABLISHED && !primary_differs(at) &&
	     drbd_state_may_be_up_to_date(at->s, at->d)) ||
	    (pd->new.disk == DRBD_D_UP_TO_DATE && pd->stable &&
	     !drbd_state_foreign_primary(at->s, at->d) &&
	     (pd->old.disk == DRBD_D_CONSISTENT ||
	      peer_attached_same_uuid(at))) ||
	    joins_good_peer(at))
		raise_disk(at, DRBD_D_UP_TO_DATE);
}

/*
 * A resync from a Consistent source ends in Consistent. With an UpToDate
 * Primary connected, use Outdated instead: a Consistent disk would silently
 * miss its writes, whereas an Outdated one can resync from it.
 */
static void outdate_instead_of_consistent(const struct rule_ctx *at)
{
	if (at->dev->old.disk >= DRBD_D_INCONSISTENT &&
	    at->dev->old.disk <= DRBD_D_OUTDATED &&
	    at->dev->new.disk == DRBD_D_CONSISTENT &&
	    at->pd->new.disk == DRBD_D_UP_TO_DATE &&
	    at->conn->new.peer_role == DRBD_ROLE_PRIMARY)
		at->dev->new.disk = DRBD_D_OUTDATED;
	/* Likewise if the source becomes UpToDate next to a Primary. */
	if (at->dev->new.disk == DRBD_D_CONSISTENT &&
	    !at->dev->was_up_to_date &&
	    at->pd->old.disk == DRBD_D_CONSISTENT &&
	    at->pd->new.disk == DRBD_D_UP_TO_DATE && !at->pd->stable &&
	    drbd_uuid_equal(at->pd->current_uuid, at->dev->current_uuid) &&
	    drbd_state_peer_is_primary(at->s) &&
	    !drbd_state_foreign_primary(at->s, at->d))
		at->dev->new.disk = DRBD_D_OUTDATED;
}

/*
 * A lost Primary fences its peers one by one. Until that is complete, a peer
 * that it has not reached yet is still UpToDate, and would upgrade this disk.
 * After our restart, any peer that we have not met may be that Primary.
 */
static void keep_disk_fenced(const struct rule_ctx *at)
{
	/* Fencing does not restore the quorum of a diskless node. */
	if (at->conn->fencing == DRBD_FENCING_RESOURCE_ONLY && !at->pd->bitmap)
		return;
	if (at->dev->outdated &&
	    (at->conn->old.may_be_primary ||
	     (at->conn->unmet && at->s->nconn > 1)) &&
	    at->conn->new.cstate < DRBD_C_CONNECTED &&
	    drbd_state_relies_on_fencing(at->s, at->c) &&
	    at->s->new.role == DRBD_ROLE_SECONDARY &&
	    !drbd_state_peer_is_primary(at->s) &&
	    at->dev->old.disk <= DRBD_D_OUTDATED &&
	    at->dev->new.disk > DRBD_D_OUTDATED)
		at->dev->new.disk = DRBD_D_OUTDATED;
}

static void consume_got_stable(const struct rule_ctx *at)
{
	at->pd->new.got_stable = false;
}

/*
 * With two Primaries, an Outdated disk can get the current UUID by a resync
 * from one and still miss the writes of the other. Only the first has those in
 * its bitmap, so a matching UUID does not make the disk UpToDate. Nor does it
 * if another connected Primary is diskless and has a different current UUID.
 *
 * If it has the same, see drbd_state_needs_resync(). A Primary that we are not
 * connected to leaves this disk out of its writes too, and may only rotate its
 * UUID later. But only stay Outdated if there is another disk. A Primary
 * without one counts on this disk as it connects, and starts a generation that
 * an Outdated disk cannot adopt.
 */
static bool outdated_beside_primary(const struct rule_ctx *at)
{
	bool has_source = false;
	unsigned int c;

	if (at->pd->stay_outdated || (at->s->weak && at->pd->other_disk))
		return true;
	for (c = 0; c < at->s->nconn; c++) {
		const struct drbd_state_pd *pd = drbd_state_pd(at->s, at->d, c);
		u64 uuid = pd->current_uuid;
		bool diverged = pd->new.disk == DRBD_D_DISKLESS && uuid &&
				!drbd_uuid_equal(uuid, at->dev->current_uuid);

		if (at->s->conn[c].old.peer_role == DRBD_ROLE_PRIMARY &&
		    (pd->new.disk == DRBD_D_UP_TO_DATE || diverged))
			return at->dev->new.disk == DRBD_D_OUTDATED;
		has_source |= pd->new.disk == DRBD_D_UP_TO_DATE;
	}
	return has_source && drbd_state_needs_resync(at->s, at->d);
}

/*
 * A Diskless Primary that connects knows the newest data generation, or adopts
 * that of an UpToDate disk in the handshake. A resync need not change the
 * current UUID, so a match proves nothing about a disk in the middle of one.
 */
static void follow_diskless_primary(const struct rule_ctx *at)
{
	/* An 8.4 peer without a disk sends no UUID; it checks ours itself. */
	if (drbd_state_conn_is_84(at->conn))
		return;
	if (at->conn->old.peer_role != DRBD_ROLE_UNKNOWN ||
	    at->conn->new.peer_role != DRBD_ROLE_PRIMARY ||
	    at->pd->new.disk != DRBD_D_DISKLESS ||
	    at->dev->new.disk < DRBD_D_NEGOTIATING)
		return;
	if (drbd_uuid_equal(at->pd->current_uuid, at->dev->current_uuid) &&
	    at->dev->new.disk >= DRBD_D_OUTDATED) {
		if (!outdated_beside_primary(at))
			raise_disk(at, DRBD_D_UP_TO_DATE);
		return;
	}
	at->dev->new.try_resync_from = at->conn->node_id;
	if (at->dev->new.disk == DRBD_D_UP_TO_DATE)
		at->dev->new.disk = DRBD_D_CONSISTENT;
}

/*
 * A Primary reads from peers until its own disk is good. A Secondary exposes
 * their data while its disk attaches or detaches. For peers that are just
 * connecting, the handshake decides.
 */
static bool reads_from_peers(const struct rule_ctx *at)
{
	bool may_lag = at->dev->new.disk < DRBD_D_NEGOTIATING ||
		       drbd_state_resync_rolls_back(at->s, at->d, at->c);

	return at->dev->new.disk == DRBD_D_DISKLESS ||
	       (at->dev->new.disk <= DRBD_D_OUTDATED &&
		at->pd->old.repl >= DRBD_R_ESTABLISHED && may_lag);
}

/*
 * Has the other Primary ended a resync while this one can write without a disk?
 * It has all our writes, although its UUID may differ: it ignores ours while it
 * is Inconsistent, and one of its own may overtake its P_STATE. It reads from
 * its disk from now on, so we must not complete a write without that.
 * But a forced promotion makes a disk UpToDate that lacks our writes.
 */
static bool other_primary_caught_up(const struct rule_ctx *at)
{
	return at->s->new.role == DRBD_ROLE_PRIMARY &&
	       at->dev->new.disk < DRBD_D_NEGOTIATING &&
	       at->conn->old.peer_role == DRBD_ROLE_PRIMARY &&
	       at->pd->old.repl == DRBD_R_ESTABLISHED &&
	       at->pd->old.disk == DRBD_D_INCONSISTENT &&
	       drbd_state_has_good_data(at->s, at->d, DRBD_OLD);
}

/*
 * This Secondary has good data from other peers. One that was not UpToDate when
 * it connected has not been compared, and can be of a diverged generation. Old
 * peers do not report the UUID that a skipped initial sync gives them.
 */
static bool peer_recovers_beside_others(const struct rule_ctx *at)
{
	return at->s->new.role == DRBD_ROLE_SECONDARY &&
	       at->pd->old.disk != DRBD_D_UNKNOWN &&
	       !drbd_uuid_equal(at->pd->current_uuid, DRBD_UUID_JUST_CREATED) &&
	       !drbd_state_peer_is_primary(at->s) &&
	       drbd_state_has_good_data(at->s, at->d, DRBD_OLD);
}

/*
 * A node that reads from its peers must not go back to other data than it has
 * exposed. So a peer with another UUID counts as Consistent, and gets no I/O.
 */
static void distrust_peer(const struct rule_ctx *at)
{
	struct drbd_state_pd *pd = at->pd;
	bool other = !drbd_uuid_equal(pd->current_uuid, at->dev->exposed_uuid);

	if (!reads_from_peers(at) || pd->new.disk != DRBD_D_UP_TO_DATE ||
	    pd->predecessor_armed || !other || other_primary_caught_up(at))
		return;
	/* A Secondary follows newer data, see distrust_older_peer(). */
	if (at->s->new.role == DRBD_ROLE_SECONDARY && pd->has_exposed)
		return;
	if (at->conn->features & DRBD_STATE_FF_RS_SKIP_UUID ||
	    drbd_state_peer_missed_uuid(at->s, at->d, at->c) ||
	    peer_recovers_beside_others(at)) {
		if (pd->old.disk == DRBD_D_UP_TO_DATE || !at->dev->exposed_uuid)
			return;
	} else if (pd->old.disk != DRBD_D_UNKNOWN ||
		   at->s->new.role != DRBD_ROLE_PRIMARY) {
		return;
	}
	pd->new.disk = DRBD_D_CONSISTENT;
}

/*
 * A diskless node must not read from peers of two data generations, or write to
 * both under one new UUID. While a Primary is connected, a peer may simply not
 * have reported its new UUID yet, unless a bitmap UUID says otherwise.
 */
static void distrust_older_peer(const struct rule_ctx *at)
{
	if (at->pd->new.disk == DRBD_D_UP_TO_DATE &&
	    drbd_state_peer_superseded(at->s, at->d, at->c) &&
	    (at->pd->left_behind || !drbd_state_peer_is_primary(at->s)))
		at->pd->new.disk = DRBD_D_CONSISTENT;
}

/*
 * Undo distrust_peer() if our own disk has got the UUID of that peer, but only
 * becomes UpToDate now. The state of the peer has not changed, so it reports
 * nothing.
 */
static void restore_peer_disk(const struct rule_ctx *at)
{
	struct drbd_state_pd *pd = at->pd;

	if (at->dev->old.disk == DRBD_D_CONSISTENT &&
	    at->dev->new.disk == DRBD_D_UP_TO_DATE && pd->distrusted &&
	    pd->new.disk == DRBD_D_CONSISTENT &&
	    pd->new.repl == DRBD_R_ESTABLISHED &&
	    drbd_uuid_equal(pd->current_uuid, at->dev->current_uuid))
		pd->new.disk = DRBD_D_UP_TO_DATE;
}

/* On becoming Inconsistent or a target, note if the peer still sends data. */
static void set_peer_replication(const struct rule_ctx *at)
{
	bool before = at->dev->old.disk == DRBD_D_INCONSISTENT &&
		      at->conn->old.cstate == DRBD_C_CONNECTED;

	if ((at->conn->new.cstate == DRBD_C_CONNECTED &&
	     at->dev->new.disk == DRBD_D_INCONSISTENT && !before) ||
	    (drbd_repl_is_target(at->pd->new.repl) &&
	     !drbd_repl_is_target(at->pd->old.repl)))
		at->pd->new.peer_replication = at->pd->peer_replicate_next;
}

/* The first condition must mirror the peer's set_peer_replication(). */
static void set_replication(const struct rule_ctx *at)
{
	struct drbd_state_pd *pd = at->pd;
	bool connected = at->conn->new.cstate == DRBD_C_CONNECTED;
	bool before = pd->old.disk == DRBD_D_INCONSISTENT &&
		      at->conn->old.cstate == DRBD_C_CONNECTED;

	if ((connected && pd->new.disk == DRBD_D_INCONSISTENT && !before) ||
	    (drbd_repl_is_source(pd->new.repl) &&
	     !drbd_repl_is_source(pd->old.repl)))
		pd->new.replication = pd->replicate_next ||
				      pd->old.replication_early;
	if (pd->old.disk == DRBD_D_INCONSISTENT &&
	    pd->new.disk != DRBD_D_INCONSISTENT)
		pd->new.replication = true;
	/* The sync target of a third node relies on getting all writes. */
	pd->new.replication_early |= before && pd->replicate_next &&
		at->conn->protocol >= 123 && drbd_state_replicates(&pd->old) &&
		pd->new.repl == DRBD_R_WF_BITMAP_S;
	/*
	 * Replicate to all peers on promotion. A sync target sends no
	 * P_FLUSH_REQUESTS to a Secondary, so it may be UpToDate by now, and
	 * its P_TWOPC_YES may have overtaken its P_ENABLE_REPLICATION. Nor
	 * does it wait for a Primary that reaches no good disk.
	 */
	if (connected && at->s->new.role == DRBD_ROLE_PRIMARY &&
	    (at->s->old.role != DRBD_ROLE_PRIMARY ||
	     (!drbd_state_has_good_data(at->s, at->d, DRBD_OLD) &&
	      drbd_state_has_good_data(at->s, at->d, DRBD_NEW)))) {
		pd->new.replication = true;
		pd->new.replication_early |= pd->new.repl == DRBD_R_WF_BITMAP_S;
	}
	if (drbd_repl_is_source(pd->new.repl) ||
	    (pd->new.disk != DRBD_D_INCONSISTENT &&
	     pd->new.repl != DRBD_R_WF_BITMAP_S))
		pd->new.replication_early = false;
}

/* Apply P_ENABLE_REPLICATION. It holds even if the resync starts later. */
void drbd_state_want_replication(struct drbd_state_pd *pd, bool enable)
{
	pd->new.replication = enable;
	pd->new.replication_early = enable;
}

typedef void (*rule_fn)(const struct rule_ctx *at);

static void apply_rule_to_devs(struct drbd_state_vector *s, unsigned int flags,
			       rule_fn apply)
{
	struct rule_ctx at = { .s = s, .flags = flags };

	for (at.d = 0; at.d < s->ndev; at.d++) {
		at.dev = &s->dev[at.d];
		apply(&at);
	}
}

static void apply_rule_to_peers(struct drbd_state_vector *s, unsigned int flags,
				rule_fn apply)
{
	struct rule_ctx at = { .s = s, .flags = flags };

	for (at.d = 0; at.d < s->ndev; at.d++) {
		at.dev = &s->dev[at.d];
		for (at.c = 0; at.c < s->nconn; at.c++) {
			at.conn = &s->conn[at.c];
			at.pd = drbd_state_pd(s, at.d, at.c);
			apply(&at);
		}
	}
}

/* Apply the rules that come before quorum is computed. */
void drbd_state_sanitize(struct drbd_state_vector *s, unsigned int flags)
{
	static const rule_fn dev_rules[] = {
		cancel_detach, keep_disk_failed, cancel_outdate,
		finish_negotiation,
	};
	static const rule_fn peer_rules[] = {
		reset_lost_peer, reset_resync_dependency, abort_resync,
		suspend_for_fencing,
	};
	static const rule_fn resync_rules[] = {
		pause_new_source, update_source_pause, pause_other_peers,
		no_consistent_for_84, initial_source_for_84,
		raise_outdated_mirror, clamp_disks, cancel_peer_detach,
		upgrade_outdated_disk, undo_outdate, settle_consistent,
		outdate_instead_of_consistent, keep_disk_fenced,
		consume_got_stable,
		follow_diskless_primary, distrust_peer, distrust_older_peer,
		restore_peer_disk,
		set_peer_replication, set_replication,
	};
	unsigned int i;

	reset_peer_roles(s);
	for (i = 0; i < ARRAY_SIZE(dev_rules); i++)
		apply_rule_to_devs(s, flags, dev_rules[i]);
	for (i = 0; i < ARRAY_SIZE(peer_rules); i++)
		apply_rule_to_peers(s, flags, peer_rules[i]);
	apply_rule_to_devs(s, flags, select_sync_source);
	for (i = 0; i < ARRAY_SIZE(resync_rules); i++)
		apply_rule_to_peers(s, flags, resync_rules[i]);
}

/* This change may yet be refused, so work on a copy of restore_quorum. */
static void enforce_quorum(const struct rule_ctx *at)
{
	struct drbd_dev_vals *new = &at->dev->new;
	bool restore = at->dev->restore_quorum;

	new->quorum = at->dev->quorum_computed.real;
	new->redundancy_of = at->dev->quorum_computed.redundancy_of;
	new->have_quorum = drbd_quorum_enforced(at->s->quorum_on, new->quorum,
						new->disk, &restore);
}

/* A forced promotion only overrides the vote for as long as that is needed. */
static void end_forced_out(const struct rule_ctx *at)
{
	if (at->dev->quorum_computed.outright ||
	    at->pd->new.repl != DRBD_R_OFF ||
	    at->pd->new.disk > DRBD_D_OUTDATED)
		at->pd->new.forced_out = false;
}

/*
 * Another Secondary may have received more of the Primary's last writes. An 8.4
 * Primary has no other peer. Quorum has counted this disk as UpToDate, which it
 * normally soon is again. Any change before that, e.g. a promotion, recounts.
 */
static void consistent_after_lost_primary(const struct rule_ctx *at)
{
	const struct drbd_state_vector *s = at->s;
	bool lost = false;
	unsigned int c;

	if (at->dev->new.disk != DRBD_D_UP_TO_DATE ||
	    s->old.role != DRBD_ROLE_SECONDARY || drbd_state_peer_is_primary(s))
		return;
	for (c = 0; c < s->nconn; c++) {
		if (!drbd_state_conn_is_84(&s->conn[c]) &&
		    drbd_state_lost_primary(&s->conn[c], at->flags))
			lost = true;
	}
	if (lost && !drbd_state_has_newest_data(s, at->d, at->flags))
		at->dev->new.disk = DRBD_D_CONSISTENT;
}

/* Members that are not directly connected */
static u64 far_members(const struct drbd_state_vector *s)
{
	u64 far = s->new.members & ~drbd_node_mask(s->node_id);
	unsigned int c;

	for (c = 0; c < s->nconn; c++) {
		if (s->conn[c].new.cstate == DRBD_C_CONNECTED)
			far &= ~drbd_node_mask(s->conn[c].node_id);
	}
	return far;
}

/* Suspend I/O until the "primary-resume" two-phase commit. */
static void hold_io(const struct rule_ctx *at)
{
	struct drbd_state_vector *s = at->s;

	s->new.resume_held = true;
	if (!drbd_state_suspended(s, DRBD_OLD) &&
	    drbd_state_all_quorate(s, DRBD_OLD))
		s->new.held_idle = at->dev->idle;
}

/*
 * A lost peer may keep quorum through the same tiebreaker, or together with the
 * peer whose quorum this diskless node relies on. It could then be promoted
 * without having the next writes, so suspend I/O. The "lost-peer" two-phase
 * commit outdates it, and the "primary-resume" one that follows proves that the
 * first was delivered.
 */
static void hold_for_lost_voter(const struct rule_ctx *at)
{
	const struct drbd_state_pd *pd = at->pd;

	if (at->s->new.role != DRBD_ROLE_PRIMARY || !at->s->quorum_on ||
	    !pd->bitmap || pd->old.repl == DRBD_R_OFF ||
	    pd->new.repl != DRBD_R_OFF)
		return;
	/* DUnknown includes a disk whose attach or resync may have ended. */
	if (at->dev->quorum_computed.borrowed ||
	    (at->dev->quorum_computed.by_tiebreaker &&
	     pd->new.disk == DRBD_D_UNKNOWN))
		hold_io(at);
}

/* Likewise if we gain the quorum of a peer: its voters miss our writes. */
static void hold_for_borrowed_quorum(const struct rule_ctx *at)
{
	if (at->s->old.role == DRBD_ROLE_PRIMARY &&
	    at->s->new.role == DRBD_ROLE_PRIMARY && at->s->quorum_on &&
	    !at->dev->old.quorum && at->dev->quorum_computed.borrowed)
		hold_io(at);
}

/*
 * A second Primary starts no generation when it loses a node without a good
 * disk. It would go on with a disk that lacks our writes, and a third node
 * would merge its writes with ours. So suspend I/O until that disk is outdated,
 * as in hold_for_lost_voter().
 */
static void hold_for_lost_primary(const struct rule_ctx *at)
{
	struct drbd_state_vector *s = at->s;

	if (s->new.role != DRBD_ROLE_PRIMARY ||
	    at->conn->old.peer_role != DRBD_ROLE_PRIMARY || !at->pd->bitmap ||
	    at->pd->old.repl == DRBD_R_OFF ||
	    at->pd->new.disk != DRBD_D_UNKNOWN ||
	    at->dev->new.disk == DRBD_D_UP_TO_DATE ||
	    !drbd_state_has_good_data(s, at->d, DRBD_NEW))
		return;
	hold_io(at);
}

/* Is a connected peer a second Primary, or has it asked to become one? */
static bool second_primary_connected(const struct drbd_state_vector *s)
{
	unsigned int c;

	for (c = 0; c < s->nconn; c++) {
		const struct drbd_state_conn *conn = &s->conn[c];

		if (conn->two_primaries && conn->old.may_be_primary &&
		    conn->new.cstate == DRBD_C_CONNECTED)
			return true;
	}
	return false;
}

/*
 * A second Primary may still be connected to the lost disk, and would read from
 * it what our next writes replace. So suspend I/O until that disk is outdated.
 */
static void hold_for_remote_reads(const struct rule_ctx *at)
{
	const struct drbd_state_pd *pd = at->pd;

	if (at->s->new.role == DRBD_ROLE_PRIMARY && pd->bitmap &&
	    pd->old.repl != DRBD_R_OFF && pd->new.disk == DRBD_D_UNKNOWN &&
	    second_primary_connected(at->s) &&
	    drbd_state_has_good_data(at->s, at->d, DRBD_NEW))
		hold_io(at);
}

/*
 * Suspend I/O until data is accessible and members that are not directly
 * connected, and thus would miss writes, have been outdated.
 */
static void suspend_without_data(struct drbd_state_vector *s)
{
	bool primary = s->new.role == DRBD_ROLE_PRIMARY;
	bool without = false, lost = false, gained = false;
	unsigned int d;

	for (d = 0; primary && d < s->ndev; d++) {
		bool before = drbd_state_has_good_data(s, d, DRBD_OLD);
		bool was_primary = s->old.role == DRBD_ROLE_PRIMARY;

		if (!drbd_state_has_good_data(s, d, DRBD_NEW)) {
			without = true;
			lost = lost || !was_primary || before;
		} else {
			gained = gained || !was_primary || !before;
		}
	}
	if (!without && gained && s->suspend_on_no_data && far_members(s))
		s->new.resume_held = true;
	if (!s->new.resume_held)
		s->new.held_idle = false;
	/* The resume-io command clears susp_nod, but resume_held overrides. */
	s->new.susp_nod = s->new.resume_held ||
			  (without && s->suspend_on_no_data &&
			   (lost || s->new.susp_nod));
}

/* Does a connected peer show that its disk is of an earlier generation? */
static bool known_left_behind(const struct drbd_state_dev *dev,
			      const struct drbd_state_pd *pd)
{
	return pd->new.repl > DRBD_R_ESTABLISHED && pd->bitmap_uuid &&
	       pd->current_uuid &&
	       !drbd_uuid_equal(pd->current_uuid, dev->current_uuid);
}

/*
 * Is it certain that no disk of our generation has missed a write of this
 * Primary? If it has written at all, it takes an UpToDate disk to tell, or a
 * hold during which no write was in flight. A second Primary starts a
 * generation itself before it completes a write that a disk has missed.
 */
static bool no_write_missed(const struct drbd_state_vector *s, unsigned int d)
{
	const struct drbd_state_pd *pd;

	if (s->dev[d].unwritten || (s->old.held_idle && s->dev[d].idle))
		return true;
	drbd_state_for_each_pd(s, d, pd) {
		if (pd->oos_bits && !s->unwritten &&
		    !known_left_behind(&s->dev[d], pd))
			return false;
	}
	return s->dev[d].idle &&
	       (s->unwritten || s->dev[d].new.disk == DRBD_D_UP_TO_DATE);
}

/*
 * A pending new current UUID must be on disk before I/O resumes, or stops
 * failing for lack of quorum. Until then, only our bitmap tells that a lost
 * peer lacks writes, and that goes away with the disk.
 *
 * If no write depends on it, it waits for the next request: another node may
 * have taken over, and an unused generation would make that a split brain.
 */
static void suspend_for_new_uuid(struct drbd_state_vector *s)
{
	unsigned int d;

	if (s->old.susp_uuid || drbd_state_suspended(s, DRBD_NEW))
		return;
	for (d = 0; d < s->ndev; d++) {
		const struct drbd_state_dev *dev = &s->dev[d];
		bool resumes = drbd_state_suspended(s, DRBD_OLD) ||
			       (!dev->old.have_quorum && dev->new.have_quorum);

		if (resumes && dev->new.want_new_uuid && !no_write_missed(s, d))
			s->new.susp_uuid = true;
	}
}

/* After a forced demotion, fail I/O while the device is open for writing. */
static void fail_io_on_demote(struct drbd_state_vector *s, unsigned int flags)
{
	unsigned int d;

	if (!(flags & DRBD_CHG_IGN_OPENERS) ||
	    s->old.role != DRBD_ROLE_PRIMARY ||
	    s->new.role != DRBD_ROLE_SECONDARY)
		return;
	for (d = 0; d < s->ndev; d++) {
		if (s->dev[d].writable)
			s->new.fail_io = true;
	}
}

/*
 * A Primary without data does not fence. If it gets data back from one peer, it
 * has to make up for that with the others, which may have taken over.
 */
static void fence_with_regained_data(const struct rule_ctx *at)
{
	struct drbd_conn_vals *conn = &at->conn->new;
	unsigned int d;

	if (at->s->new.role != DRBD_ROLE_PRIMARY)
		return;
	if (at->s->old.role != DRBD_ROLE_PRIMARY ||
	    conn->cstate == DRBD_C_CONNECTED)
		conn->unfenced = false;
	if (!conn->unfenced || at->pd->new.disk != DRBD_D_UNKNOWN)
		return;
	for (d = 0; d < at->s->ndev; d++) {
		if (!drbd_state_has_good_data(at->s, d, DRBD_NEW))
			return;
	}
	conn->unfenced = false;
	conn->fence_due = true;
	if (at->conn->fencing == DRBD_FENCING_RESOURCE_AND_STONITH)
		conn->susp_fen = true;
}

/* Apply the remaining rules; quorum_computed must be set for each device. */
void drbd_state_sanitize_io(struct drbd_state_vector *s, unsigned int flags)
{
	apply_rule_to_devs(s, flags, consistent_after_lost_primary);
	apply_rule_to_devs(s, flags, enforce_quorum);
	apply_rule_to_peers(s, flags, end_forced_out);
	apply_rule_to_peers(s, flags, hold_for_lost_voter);
	apply_rule_to_devs(s, flags, hold_for_borrowed_quorum);
	apply_rule_to_peers(s, flags, hold_for_lost_primary);
	apply_rule_to_peers(s, flags, hold_for_remote_reads);
	apply_rule_to_peers(s, flags, fence_with_regained_data);
	suspend_without_data(s);
	s->new.susp_quorum = s->suspend_on_no_quorum &&
			     !drbd_state_all_quorate(s, DRBD_NEW);
	suspend_for_new_uuid(s);
	fail_io_on_demote(s, flags);
}
