/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Starting a resync: helper, initial state and stability
 */
#ifndef DRBD_CORE_RESYNC_START_H
#define DRBD_CORE_RESYNC_START_H

#include <linux/bits.h>

#include "types.h"

/* Retry interval while a cluster-wide state change is in progress */
#define DRBD_RESYNC_START_BUSY_MS	200

/**
 * struct drbd_resync_starting - a resync that is about to start
 * @target: this node is the target
 * @repl: replication state
 * @helper_done: the before-resync helper has run and agreed
 * @state_busy: a cluster-wide state change is in progress
 * @over: source: the target has reported the end already
 * @no_disk: one of the two disks was lost in the meantime
 */
struct drbd_resync_starting {
	bool target;
	enum drbd_repl repl;
	bool helper_done;
	bool state_busy;
	bool over;
	bool no_disk;
};

/**
 * enum drbd_resync_start_step - what to do next
 * @DRBD_START_IGNORE: nothing; disconnected, or a resync is already running
 * @DRBD_START_HELPER: call before-resync-target or before-resync-source, then
 *	drbd_resync_helper_agrees()
 * @DRBD_START_LATER: requeue after %DRBD_RESYNC_START_BUSY_MS
 * @DRBD_START_GO: change the state: drbd_resync_start()
 */
enum drbd_resync_start_step {
	DRBD_START_IGNORE,
	DRBD_START_HELPER,
	DRBD_START_LATER,
	DRBD_START_GO,
};

/**
 * struct drbd_resync_first - input of drbd_resync_start()
 * @target: this node is the target
 * @pause: DRBD_PAUSE_* reasons
 * @disk: local disk state
 * @other_target: this node is target of another peer already
 * @source_stable: target: the source is stable
 * @stable_source: target: drbd_sync_stable_source()
 * @source_crashed: target: the source was a crashed Primary
 * @reported: source: the target reported the end before this node started
 */
struct drbd_resync_first {
	bool target;
	u8 pause;
	enum drbd_disk disk;
	bool other_target;
	bool source_stable;
	bool stable_source;
	bool source_crashed;
	bool reported;
};

/**
 * enum drbd_resync_start_flags - additional actions at the start of a resync
 * @DRBD_START_CLEAR_STABLE: clear the device's stable mark
 * @DRBD_START_UNSTABLE: mark this resync unstable; otherwise clear that mark
 * @DRBD_START_NOTE_CRASHED: remember that the source was a crashed Primary
 * @DRBD_START_FINISH: call drbd_resync_finish() at once, with the reported
 *	state
 */
enum drbd_resync_start_flags {
	DRBD_START_CLEAR_STABLE = BIT(0),
	DRBD_START_UNSTABLE = BIT(1),
	DRBD_START_NOTE_CRASHED = BIT(2),
	DRBD_START_FINISH = BIT(3),
};

bool drbd_resync_joins(enum drbd_repl repl, enum drbd_node_role role, enum drbd_disk disk);
bool drbd_resync_refuses(enum drbd_repl repl, enum drbd_node_role role, enum drbd_disk disk);
bool drbd_resync_follows(enum drbd_repl repl, enum drbd_repl wanted);
bool drbd_resync_crossed(enum drbd_repl repl, u8 told);
bool drbd_resync_serves(enum drbd_repl repl, u8 told);
enum drbd_resync_start_step drbd_resync_start_step(const struct drbd_resync_starting *at);
bool drbd_resync_helper_agrees(bool target, int exit_code);
enum drbd_repl drbd_resync_start(const struct drbd_resync_first *first, u32 *flags);
bool drbd_resync_ends_stable(bool resync_unstable, bool device_stable);

#endif
