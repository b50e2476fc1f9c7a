// SPDX-License-Identifier: GPL-2.0-only
/*
 * Rules for role changes, auto-promote and fencing
 *
 * A promotion is a cluster-wide state change that any node may refuse, and most
 * refusals are temporary. Two nodes may try at once; a dead peer counts as
 * Primary until a ping times out; disks are Consistent until reconciliation
 * after a lost Primary is done; a lost peer can be fenced; the administrator
 * can force it.
 *
 * A request is therefore a sequence of attempts. Their number is bounded,
 * because a forced promotion could set DRBD_ROLE_LOCAL_UP_TO_DATE and take it
 * back after a peer's refusal forever. Attempts that meet a transient state do
 * not count; they wait for the next state change.
 */

#include <linux/errno.h>

#include "role_rules.h"

static enum drbd_role_step
promote_no_up_to_date_disk(struct drbd_role_change *change)
{
	if (!change->force || change->flags & DRBD_ROLE_LOCAL_UP_TO_DATE)
		return DRBD_ROLE_WAIT_DISK;
	change->flags |= DRBD_ROLE_LOCAL_UP_TO_DATE;
	return DRBD_ROLE_RETRY;
}

static enum drbd_role_step
promote_peers_not_outdated(struct drbd_role_change *change)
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

static enum drbd_role_step promote_failed(struct drbd_role_change *change,
					  enum drbd_rv rv)
{
	switch (rv) {
	case DRBD_SS_CW_FAILED_BY_PEER:
		/* A peer has newer data than fencing suggested. */
		if (!change->fenced ||
		    !(change->flags & DRBD_ROLE_LOCAL_UP_TO_DATE))
			return DRBD_ROLE_FAIL;
		change->flags &= ~DRBD_ROLE_LOCAL_UP_TO_DATE;
		return DRBD_ROLE_RETRY;
	case DRBD_SS_NO_UP_TO_DATE_DISK:
		return promote_no_up_to_date_disk(change);
	case DRBD_SS_PRIMARY_NOP:
		return promote_peers_not_outdated(change);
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

static enum drbd_role_step demote_failed(struct drbd_role_change *change,
					 enum drbd_rv rv)
{
	if (rv != DRBD_SS_DEVICE_IN_USE || !change->force ||
	    change->flags & DRBD_ROLE_IGNORE_OPENERS)
		return DRBD_ROLE_FAIL;
	change->flags |= DRBD_ROLE_IGNORE_OPENERS;
	return DRBD_ROLE_RETRY;
}

/* The step after an attempt with result @rv; updates @change->flags. */
enum drbd_role_step drbd_role_next_step(struct drbd_role_change *change,
					enum drbd_rv rv)
{
	if (rv >= DRBD_SS_SUCCESS)
		return DRBD_ROLE_DONE;
	if (change->unpinged) {
		change->unpinged = false;
		/* Any other error may be caused by a dead peer. */
		if (rv != DRBD_SS_CW_FAILED_BY_PEER &&
		    rv != DRBD_SS_PRIMARY_READER && rv != DRBD_SS_INTERRUPTED)
			return DRBD_ROLE_BACK_OFF;
	}
	if (rv == DRBD_SS_IN_TRANSIENT_STATE)
		return DRBD_ROLE_WAIT_CHANGE;
	/*
	 * The wait for another Primary has its own limit. It can take all tries
	 * to get past a peer that does not vote.
	 */
	if (rv != DRBD_SS_TWO_PRIMARIES && ++change->tries >= DRBD_ROLE_TRIES)
		return DRBD_ROLE_FAIL;
	if (rv == DRBD_SS_TIMEOUT || rv == DRBD_SS_CONCURRENT_ST_CHG)
		return DRBD_ROLE_BACK_OFF;
	return change->primary ? promote_failed(change, rv) :
				 demote_failed(change, rv);
}

/* The step after DRBD_ROLE_WAIT_DISK */
enum drbd_role_step drbd_role_step_after_wait(struct drbd_role_change *change,
					      bool became_up_to_date)
{
	if (became_up_to_date)
		return DRBD_ROLE_RETRY;
	change->fencing_unknown = true;
	return DRBD_ROLE_FENCE_UNKNOWN;
}

/*
 * The step after fencing @tried peers, of which @failed were not fenced.
 * Fencing all DUnknown peers proves that none can have newer data; if this
 * promotion has fenced no peer, nothing is proven.
 */
enum drbd_role_step drbd_role_step_after_fence(struct drbd_role_change *change,
					       unsigned int tried,
					       unsigned int failed)
{
	if (tried && !failed)
		change->fenced = true;
	if (change->fencing_unknown) {
		if (!change->fenced || failed)
			return DRBD_ROLE_FAIL;
		change->flags |= DRBD_ROLE_LOCAL_UP_TO_DATE;
	} else if (failed && change->force) {
		change->flags |= DRBD_ROLE_LOCAL_UP_TO_DATE;
		change->split_brain = true;
	}
	return DRBD_ROLE_RETRY;
}

/*
 * Has a volume recovered from the loss of a Primary? If not, a promotion waits
 * for up to auto-promote-timeout plus the longest ping-timeout.
 */
bool drbd_promote_settled(enum drbd_disk disk, bool consistent_peer,
			  bool reconciling)
{
	if (consistent_peer || disk == DRBD_D_CONSISTENT)
		return false;
	return !reconciling ||
	       (disk != DRBD_D_OUTDATED && disk != DRBD_D_INCONSISTENT);
}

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

/* A peer's disk state after a promotion */
enum drbd_disk drbd_promote_peer_disk(unsigned int flags, enum drbd_disk pdsk)
{
	if (pdsk == DRBD_D_UNKNOWN && flags & DRBD_ROLE_OUTDATE_PEERS)
		return DRBD_D_OUTDATED;
	return pdsk;
}

/*
 * Rules for opens, including auto-promote
 *
 * With auto-promote, opening a device for writing makes the node Primary, and
 * the last close of any kind demotes it. An open can arrive during a two-phase
 * commit that relies on the device being closed, right after the Primary died,
 * or during boot before the peers have connected. A short wait is then better
 * than a failed mount. If the open does fail, the errno tells why.
 *
 * The state can change during a wait, so the caller reevaluates after each
 * step.
 */

/* May this connection become Connected without administrator action? */
bool drbd_conn_may_connect(enum drbd_cstate conn)
{
	return conn > DRBD_C_DISCONNECTING && conn < DRBD_C_CONNECTED;
}

/* May the device be opened read-only? -EAGAIN means possibly soon. */
int drbd_open_check_read(const struct drbd_read_open_input *read)
{
	if (!read->have_quorum)
		return -ENODATA;
	if (!read->primary && read->peer_primary && !read->allow_oos)
		return -EMEDIUMTYPE;
	if (read->up_to_date)
		return 0;
	return read->may_improve ? -EAGAIN : -ENODATA;
}

/* Errors that do not depend on the state of the data */
static int open_early_error(const struct drbd_open_state *open)
{
	/* A probe by udev would make a promotion on another node fail. */
	if (!open->write && open->udev && !open->read.allow_oos)
		return -EACCES;
	if (open->write && open->read_only)
		return -EACCES;
	if (open->fail_io)
		return -ENOTRECOVERABLE;
	return open->going_down || open->unregistered ? -EAGAIN : 0;
}

static enum drbd_open_step open_admit_step(const struct drbd_open_state *open,
					   int *error)
{
	*error = open_early_error(open);
	if (*error)
		return DRBD_OPEN_FAIL;
	if (!open->twopc_active ||
	    (open->read.primary && !(open->changing_role && open->write)) ||
	    (!open->first && !open->write))
		return DRBD_OPEN_COUNT;
	if (!open->nonblock && !open->expired)
		return DRBD_OPEN_WAIT_TWOPC;
	*error = -EAGAIN;
	return DRBD_OPEN_FAIL;
}

static enum drbd_open_step open_for_writing(const struct drbd_open_state *open,
					    int *error)
{
	if (open->read.primary)
		return DRBD_OPEN_OK;
	if (open->auto_promote && !open->promoted)
		return DRBD_OPEN_PROMOTE;
	*error = open->interrupted ? -ERESTARTSYS : -EROFS;
	return DRBD_OPEN_FAIL;
}

static enum drbd_open_step open_for_reading(const struct drbd_open_state *open,
					    int *error)
{
	int condition = drbd_open_check_read(&open->read);

	if (!open->auto_promote && !open->read.primary &&
	    !open->read.allow_oos) {
		*error = -EMEDIUMTYPE;
		return DRBD_OPEN_FAIL;
	}
	if (open->auto_promote && !open->nonblock) {
		/* That Primary may be dead. */
		if (condition == -EMEDIUMTYPE && !open->pinged)
			return DRBD_OPEN_PING;
		if (condition == -EAGAIN && !open->expired)
			return DRBD_OPEN_WAIT_CHANGE;
	}
	if (!condition)
		return DRBD_OPEN_OK;
	if (condition == -EAGAIN && !open->nonblock)
		condition = -EMEDIUMTYPE;
	*error = condition;
	return DRBD_OPEN_FAIL;
}

/*
 * The next step of an open; @error is set with DRBD_OPEN_FAIL. The caller
 * records each completed step in @open, and undoes DRBD_OPEN_COUNT by a close
 * if the open fails.
 *
 * Counting waits for a two-phase commit, in which this node may have promised
 * that it has no readers or no writers. A writer also waits for the end of a
 * promotion: until each disk has stored it, a crash would not be noticed, and
 * the activity log would be ignored.
 */
enum drbd_open_step drbd_open_next_step(const struct drbd_open_state *open,
					int *error)
{
	*error = 0;
	if (!open->counted)
		return open_admit_step(open, error);
	if (open->unregistered) {
		*error = -ENODEV;
		return DRBD_OPEN_FAIL;
	}
	return open->write ? open_for_writing(open, error) :
			     open_for_reading(open, error);
}

/* Is an auto-promote that ended with @rv worth another attempt? */
bool drbd_auto_promote_may_retry(enum drbd_rv rv, bool may_improve)
{
	return rv == DRBD_SS_CW_FAILED_BY_PEER || rv == DRBD_SS_TWO_PRIMARIES ||
	       (rv == DRBD_SS_NO_UP_TO_DATE_DISK && may_improve);
}

/*
 * Fencing: when to call the fence-peer helper, and what its exit code means
 *
 * A Primary that loses a peer cannot tell whether the peer died or is being
 * promoted in another partition. The helper can reach it out of band, e.g.
 * through the cluster manager or by STONITH. Its exit code determines the disk
 * state assumed for the peer from then on.
 */

/* Exit codes of fence-peer */
#define PEER_INCONSISTENT	3
#define PEER_OUTDATED		4
#define PEER_DOWN		5
#define PEER_PRIMARY		6
#define PEER_STONITHED		7

/* Should fencing be started, asynchronously, after losing the connection? */
bool drbd_fence_at_teardown(const struct drbd_fence_conn *c)
{
	return c->primary && c->fencing != DRBD_FENCING_DONT_CARE &&
	       c->best_pdsk >= DRBD_D_UNKNOWN;
}

enum drbd_fence_plan drbd_fence_plan(const struct drbd_fence_conn *c)
{
	if (c->conn >= DRBD_C_CONNECTED)
		return DRBD_FENCE_CONNECTED;
	if (c->best_disk < DRBD_D_CONSISTENT && !c->intentional_diskless)
		return DRBD_FENCE_NO_DATA;
	if (c->helper_disabled || c->fencing == DRBD_FENCING_DONT_CARE)
		return DRBD_FENCE_NOT_NEEDED;
	return DRBD_FENCE_RUN;
}

/*
 * A peer that is down may have continued without this node earlier. Only an
 * UpToDate local disk proves that it did not.
 */
void drbd_fence_result(int exit_code, enum drbd_fencing fencing,
		       enum drbd_disk best_disk,
		       struct drbd_fence_result *result)
{
	result->pdsk = DRBD_D_UP_TO_DATE;
	result->disk = DRBD_D_UP_TO_DATE;
	result->broken = false;
	result->against_policy = false;
	switch (exit_code) {
	case PEER_INCONSISTENT:
		result->pdsk = DRBD_D_INCONSISTENT;
		result->reason = "the peer's disk is not consistent";
		break;
	case PEER_OUTDATED:
		result->pdsk = DRBD_D_OUTDATED;
		result->reason = "the peer's disk is outdated";
		break;
	case PEER_DOWN:
		if (best_disk == DRBD_D_UP_TO_DATE) {
			result->pdsk = DRBD_D_OUTDATED;
			result->reason = "the peer is down";
		} else {
			result->reason =
				"the peer is down, but the disk here is not UpToDate";
		}
		break;
	case PEER_PRIMARY:
		result->disk = DRBD_D_OUTDATED;
		result->reason = "the peer is Primary";
		break;
	case PEER_STONITHED:
		result->pdsk = DRBD_D_OUTDATED;
		result->against_policy = fencing !=
					 DRBD_FENCING_RESOURCE_AND_STONITH;
		result->reason = "the peer was fenced by STONITH";
		break;
	default:
		result->broken = true;
		result->reason = "not a valid exit code";
	}
}

bool drbd_fence_succeeded(enum drbd_disk best_pdsk)
{
	return best_pdsk <= DRBD_D_OUTDATED;
}
