/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Ahead/Behind: send P_OUT_OF_SYNC instead of data to a congested peer
 */
#ifndef DRBD_CORE_AHEAD_H
#define DRBD_CORE_AHEAD_H

#include "epoch.h"

/* Delay from the last P_OUT_OF_SYNC to the attempt to leave Ahead */
#define DRBD_AHEAD_EXIT_MS		1000
/* Retry interval if a resync cannot start yet */
#define DRBD_RESYNC_POSTPONE_MS		100

/**
 * struct drbd_ahead_exit - input of drbd_ahead_exit_arm()
 * @repl: replication state towards the peer
 * @in_flight: application sectors in flight on the connection
 * @armed: the timer is already pending
 */
struct drbd_ahead_exit {
	enum drbd_repl repl;
	u32 in_flight;
	bool armed;
};

/**
 * struct drbd_resync_due - input of drbd_resync_postponed()
 * @from_ahead: the resync ends Ahead mode
 * @rs_pending: outstanding replies to resync requests
 * @target_active: a previous resync from this peer has requests in flight
 * @unacked: acks that this node owes the peer
 */
struct drbd_resync_due {
	bool from_ahead;
	u32 rs_pending;
	bool target_active;
	u32 unacked;
};

/**
 * enum drbd_behind - reaction to the peer's replication state
 * @DRBD_BEHIND_NOTHING: no change
 * @DRBD_BEHIND_ENTER: become Behind, with the disk at most Outdated
 * @DRBD_BEHIND_LEAVE: become Inconsistent at once, as data may follow, and
 *	SyncTarget when drbd_resync_postponed() allows
 */
enum drbd_behind {
	DRBD_BEHIND_NOTHING,
	DRBD_BEHIND_ENTER,
	DRBD_BEHIND_LEAVE,
};

bool drbd_ahead_exit_arm(const struct drbd_ahead_exit *at);
bool drbd_resync_postponed(const struct drbd_resync_due *due);
bool drbd_ahead_state_first(bool *out_of_sync_mode, enum drbd_epoch_entry entry);
enum drbd_behind drbd_behind(enum drbd_repl repl, enum drbd_repl peer_repl);

#endif
