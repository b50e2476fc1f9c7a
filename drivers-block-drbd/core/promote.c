// SPDX-License-Identifier: GPL-2.0-only
/*
 * Retry logic for role changes
 *
 * A promotion is a cluster-wide state change that any node may refuse, and most
 * refusals are temporary. Two nodes may try at once; a dead peer counts as
 * Primary until a ping times out; disks are Consistent until the survivors of a
 * lost Primary have reconciled; a lost peer can be fenced; the administrator
 * can force it.
 *
 * A request is therefore a sequence of attempts. Their number is bounded,
 * because two of the recovery steps could alternate forever.
 */

#include <linux/export.h>

#include "promote.h"

static enum drbd_role_step no_up_to_date_disk(struct drbd_role_change *change)
{
	if (!change->force || change->flags & DRBD_ROLE_LOCAL_UP_TO_DATE)
		return DRBD_ROLE_WAIT_DISK;
	change->flags |= DRBD_ROLE_LOCAL_UP_TO_DATE;
	return DRBD_ROLE_RETRY;
}

static enum drbd_role_step peers_not_outdated(struct drbd_role_change *change)
{
	if (!change->nop_seen) {
		change->nop_seen = true;
		change->fencing_unknown = false;
		return DRBD_ROLE_FENCE;
	}
	if (!change->force || !(change->flags & DRBD_ROLE_LOCAL_UP_TO_DATE) ||
	    change->flags & DRBD_ROLE_OUTDATE_PEERS)
		return DRBD_ROLE_FAIL;
	change->flags |= DRBD_ROLE_OUTDATE_PEERS;
	return DRBD_ROLE_RETRY;
}

static enum drbd_role_step promote_failed(struct drbd_role_change *change, enum drbd_rv rv)
{
	switch (rv) {
	case DRBD_SS_CW_FAILED_BY_PEER:
		/* A peer has newer data than fencing suggested. */
		if (!change->fenced || !(change->flags & DRBD_ROLE_LOCAL_UP_TO_DATE))
			return DRBD_ROLE_FAIL;
		change->flags &= ~DRBD_ROLE_LOCAL_UP_TO_DATE;
		return DRBD_ROLE_RETRY;
	case DRBD_SS_NO_UP_TO_DATE_DISK:
		return no_up_to_date_disk(change);
	case DRBD_SS_PRIMARY_NOP:
		return peers_not_outdated(change);
	case DRBD_SS_NO_QUORUM:
		if (!change->force || change->flags & DRBD_ROLE_OUTDATE_PEERS)
			return DRBD_ROLE_FAIL;
		change->flags |= DRBD_ROLE_OUTDATE_PEERS;
		return DRBD_ROLE_RETRY;
	case DRBD_SS_TWO_PRIMARIES:
		if (change->two_primaries_seen)
			return DRBD_ROLE_FAIL;
		change->two_primaries_seen = true;
		return DRBD_ROLE_WAIT_PING;
	default:
		return DRBD_ROLE_FAIL;
	}
}

static enum drbd_role_step demote_failed(struct drbd_role_change *change, enum drbd_rv rv)
{
	if (rv != DRBD_SS_DEVICE_IN_USE || !change->force ||
	    change->flags & DRBD_ROLE_IGNORE_OPENERS)
		return DRBD_ROLE_FAIL;
	change->flags |= DRBD_ROLE_IGNORE_OPENERS;
	return DRBD_ROLE_RETRY;
}

/* The step after an attempt with result @rv; updates @change->flags. */
enum drbd_role_step drbd_role_next(struct drbd_role_change *change, enum drbd_rv rv)
{
	if (rv >= DRBD_SS_SUCCESS)
		return DRBD_ROLE_DONE;
	if (change->unpinged) {
		change->unpinged = false;
		/* Any other error may be caused by a dead peer. */
		if (rv != DRBD_SS_CW_FAILED_BY_PEER && rv != DRBD_SS_PRIMARY_READER &&
		    rv != DRBD_SS_INTERRUPTED)
			return DRBD_ROLE_BACK_OFF;
	}
	if (rv == DRBD_SS_IN_TRANSIENT_STATE)
		return DRBD_ROLE_WAIT_CHANGE;
	if (++change->tries >= DRBD_ROLE_TRIES)
		return DRBD_ROLE_FAIL;
	if (rv == DRBD_SS_TIMEOUT || rv == DRBD_SS_CONCURRENT_ST_CHG)
		return DRBD_ROLE_BACK_OFF;
	return change->primary ? promote_failed(change, rv) : demote_failed(change, rv);
}
EXPORT_SYMBOL_GPL(drbd_role_next);

/* The step after DRBD_ROLE_WAIT_DISK */
enum drbd_role_step drbd_role_waited(struct drbd_role_change *change, bool became_up_to_date)
{
	if (became_up_to_date)
		return DRBD_ROLE_RETRY;
	change->fencing_unknown = true;
	return DRBD_ROLE_FENCE_UNKNOWN;
}
EXPORT_SYMBOL_GPL(drbd_role_waited);

/*
 * The step after fencing @tried peers, of which @failed were not fenced.
 * Fencing all DUnknown peers proves that none can have newer data; if there was
 * no such peer, nothing is proven.
 */
enum drbd_role_step drbd_role_fenced(struct drbd_role_change *change, unsigned int tried,
				     unsigned int failed)
{
	if (tried && !failed)
		change->fenced = true;
	if (change->fencing_unknown) {
		if (!tried || failed)
			return DRBD_ROLE_FAIL;
		change->flags |= DRBD_ROLE_LOCAL_UP_TO_DATE;
	} else if (failed && change->force) {
		change->flags |= DRBD_ROLE_LOCAL_UP_TO_DATE;
		change->split_brain = true;
	}
	return DRBD_ROLE_RETRY;
}
EXPORT_SYMBOL_GPL(drbd_role_fenced);

/*
 * Has recovery from the loss of a Primary finished? If not, a promotion waits
 * for up to auto-promote-timeout plus the longest ping-timeout.
 */
bool drbd_promote_settled(const struct drbd_promote_settle *volumes, unsigned int count)
{
	unsigned int i;

	for (i = 0; i < count; i++) {
		const struct drbd_promote_settle *v = &volumes[i];

		if (v->try_up_to_date_pending || v->consistent_peer ||
		    v->disk == DRBD_D_CONSISTENT)
			return false;
		if (v->reconciling && (v->disk == DRBD_D_OUTDATED ||
				       v->disk == DRBD_D_INCONSISTENT))
			return false;
	}
	return true;
}
EXPORT_SYMBOL_GPL(drbd_promote_settled);

/*
 * The local disk state after a promotion. If it changes, the caller tears down
 * the connections on which the disk is a sync target.
 */
enum drbd_disk drbd_promote_own_disk(unsigned int flags, enum drbd_disk disk,
				     bool up_to_date_peer)
{
	if (flags & DRBD_ROLE_LOCAL_UP_TO_DATE && !up_to_date_peer &&
	    disk >= DRBD_D_INCONSISTENT)
		return DRBD_D_UP_TO_DATE;
	return disk;
}
EXPORT_SYMBOL_GPL(drbd_promote_own_disk);

/*
 * A peer's disk state after a promotion. @far: the peer is not connected but
 * has a bitmap slot and was reached via other nodes, so it outdates itself.
 */
enum drbd_disk drbd_promote_peer_disk(unsigned int flags, enum drbd_disk pdsk, bool far)
{
	if (pdsk == DRBD_D_UNKNOWN && (far || flags & DRBD_ROLE_OUTDATE_PEERS))
		return DRBD_D_OUTDATED;
	return pdsk;
}
EXPORT_SYMBOL_GPL(drbd_promote_peer_disk);
