/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Retry logic for role changes
 */
#ifndef DRBD_CORE_PROMOTE_H
#define DRBD_CORE_PROMOTE_H

#include "types.h"

/**
 * enum drbd_role_flags - modifiers of a role change
 * @DRBD_ROLE_LOCAL_UP_TO_DATE: declare the local disks UpToDate
 * @DRBD_ROLE_OUTDATE_PEERS: declare DUnknown peer disks Outdated
 * @DRBD_ROLE_IGNORE_OPENERS: demote even if open; the openers get I/O errors
 */
enum drbd_role_flags {
	DRBD_ROLE_LOCAL_UP_TO_DATE = 1 << 0,
	DRBD_ROLE_OUTDATE_PEERS = 1 << 1,
	DRBD_ROLE_IGNORE_OPENERS = 1 << 2,
};

/**
 * enum drbd_role_step - what to do after an attempt to change the role
 * @DRBD_ROLE_DONE: success
 * @DRBD_ROLE_FAIL: fail with the result of the last attempt
 * @DRBD_ROLE_RETRY: try again at once
 * @DRBD_ROLE_WAIT_CHANGE: try again after the next state change
 * @DRBD_ROLE_BACK_OFF: release the state mutex, sleep for a random time, start
 *	over with a ping of all peers
 * @DRBD_ROLE_WAIT_PING: release the state mutex, sleep for the longest
 *	ping-timeout, start over with a ping of all peers
 * @DRBD_ROLE_WAIT_DISK: release the state mutex, drain the worker, wait as
 *	before the first attempt, then call drbd_role_waited()
 * @DRBD_ROLE_FENCE: release the state mutex, fence all peers, then call
 *	drbd_role_fenced()
 * @DRBD_ROLE_FENCE_UNKNOWN: likewise, but only peers whose best disk is
 *	DUnknown, on connections with a Consistent local disk
 */
enum drbd_role_step {
	DRBD_ROLE_DONE,
	DRBD_ROLE_FAIL,
	DRBD_ROLE_RETRY,
	DRBD_ROLE_WAIT_CHANGE,
	DRBD_ROLE_BACK_OFF,
	DRBD_ROLE_WAIT_PING,
	DRBD_ROLE_WAIT_DISK,
	DRBD_ROLE_FENCE,
	DRBD_ROLE_FENCE_UNKNOWN,
};

/* Maximum failed attempts; DRBD_SS_IN_TRANSIENT_STATE does not count. */
#define DRBD_ROLE_TRIES		4

/**
 * struct drbd_role_change - state of a role change across its attempts
 * @primary: promote rather than demote
 * @force: the change is forced
 * @unused: auto-demote; skip if the administrator has promoted meanwhile
 * @flags: &enum drbd_role_flags for the next attempt
 * @unpinged: first attempt, made without pinging the peers
 * @tries: number of failed attempts
 * @nop_seen: an attempt failed with DRBD_SS_PRIMARY_NOP
 * @two_primaries_seen: an attempt failed with DRBD_SS_TWO_PRIMARIES
 * @fenced: peers have been fenced successfully
 * @fencing_unknown: the pending fencing step is DRBD_ROLE_FENCE_UNKNOWN
 * @split_brain: forced although fencing failed; the caller warns
 *
 * The caller sets the first three members and zeroes the others.
 */
struct drbd_role_change {
	bool primary;
	bool force;
	bool unused;
	unsigned int flags;
	bool unpinged;
	unsigned int tries;
	bool nop_seen;
	bool two_primaries_seen;
	bool fenced;
	bool fencing_unknown;
	bool split_brain;
};

/**
 * struct drbd_promote_settle - per-volume input of drbd_promote_settled()
 * @try_up_to_date_pending: the local disk may soon become UpToDate
 * @disk: local disk state
 * @consistent_peer: a peer's disk is Consistent
 * @reconciling: a reconciliation resync is running
 */
struct drbd_promote_settle {
	bool try_up_to_date_pending;
	enum drbd_disk disk;
	bool consistent_peer;
	bool reconciling;
};

enum drbd_role_step drbd_role_next(struct drbd_role_change *change, enum drbd_rv rv);
enum drbd_role_step drbd_role_waited(struct drbd_role_change *change, bool became_up_to_date);
enum drbd_role_step drbd_role_fenced(struct drbd_role_change *change, unsigned int tried,
				     unsigned int failed);
bool drbd_promote_settled(const struct drbd_promote_settle *volumes, unsigned int count);
enum drbd_disk drbd_promote_own_disk(unsigned int flags, enum drbd_disk disk,
				     bool up_to_date_peer);
enum drbd_disk drbd_promote_peer_disk(unsigned int flags, enum drbd_disk pdsk, bool far);

#endif
