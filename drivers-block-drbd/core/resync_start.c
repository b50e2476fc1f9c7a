// SPDX-License-Identifier: GPL-2.0-only
/*
 * How a resync starts: helper, cluster-wide state, first state, stability
 *
 * Both nodes start on their own, after bitmaps were exchanged or written. What takes
 * time (the helper, a cluster-wide state change of others) must not block the worker,
 * which others need to get on with that very change. So the start is a question that is
 * asked again, and the one thing to remember is that the helper was called.
 *
 * A source that has a Primary for a neighbour gets writes that its target does not. It
 * is called unstable, and the data of a target that only had such a source is that of
 * some moment in the past: good for less work next time, but not a generation.
 */

#include <linux/export.h>

#include "resync_order.h"
#include "resync_start.h"
#include "state_predicates.h"

/* Exit code of before-resync-source that was never meant as an objection */
#define HELPER_IGNORED	3

/**
 * drbd_resync_joins() - whether to become the target of a source that was not expected
 * @repl: replication state, now that the bitmap of a peer is there
 * @role: own role
 * @disk: own disk state
 *
 * A source sends its bitmap, and then waits for the answer, for as long as it takes. Two
 * nodes that are connected decide who it is from what they told each other, but each at its
 * own time. One of two survivors of a Primary may be about to be synced by a third one
 * then, and leave it at that, while the other one has begun.
 *
 * Return: true if the state is to change to %DRBD_R_WF_BITMAP_T, before the answer.
 * Source: spec/resync.md 3.2 (3), 3.10
 */
bool drbd_resync_joins(enum drbd_repl repl, enum drbd_node_role role, enum drbd_disk disk)
{
	return repl == DRBD_R_ESTABLISHED && disk >= DRBD_D_INCONSISTENT &&
	       !drbd_resync_refuses(repl, role, disk);
}
EXPORT_SYMBOL_GPL(drbd_resync_joins);

/**
 * drbd_resync_refuses() - whether a source that was not expected must not be one
 * @repl: replication state, now that the bitmap of a peer is there
 * @role: own role
 * @disk: own disk state
 *
 * Users of a Primary are not to lose what they see. And what is under way with the peer
 * cannot begin again: a verify that is over there, or a resync that it has not heard of yet,
 * as it was ordered with a third node. No packet tells that to the peer, which would wait
 * for ever.
 *
 * Return: true if the connection has to go down, so that a handshake decides.
 * Source: spec/resync.md 3.2 (3)
 */
bool drbd_resync_refuses(enum drbd_repl repl, enum drbd_node_role role, enum drbd_disk disk)
{
	if (drbd_repl_is_target(repl) || drbd_repl_is_verify(repl))
		return true;
	return repl == DRBD_R_ESTABLISHED && role == DRBD_ROLE_PRIMARY &&
	       disk >= DRBD_D_CONSISTENT;
}
EXPORT_SYMBOL_GPL(drbd_resync_refuses);

/**
 * drbd_resync_follows() - whether another resync comes after the one that is under way
 * @repl: replication state, beyond %DRBD_R_ESTABLISHED
 * @wanted: what a comparison with that peer came to, %DRBD_R_OFF for nothing
 *
 * The one under way may not bring what the other has to. But a reminder can come late, and
 * ask for the same. And a target will have nothing that its source lacks: that one has asked
 * while each waited for the other, and given way since.
 *
 * Return: true if @wanted is to be entered when the nodes are Established again.
 * Source: spec/resync.md 2.12
 */
bool drbd_resync_follows(enum drbd_repl repl, enum drbd_repl wanted)
{
	if (repl == DRBD_R_WF_BITMAP_T || drbd_repl_is_target(repl))
		return wanted == DRBD_R_WF_BITMAP_T && wanted != repl;
	return wanted != DRBD_R_OFF && wanted != repl;
}
EXPORT_SYMBOL_GPL(drbd_resync_follows);

/**
 * drbd_resync_crossed() - has each of two nodes become the source of the other?
 * @repl: replication state
 * @told: connection or replication state that the peer tells
 *
 * They compared at different moments, and took each other's bitmap for the answer.
 *
 * Return: true if the connection has to go down, so that a handshake decides.
 * Source: spec/resync.md 2.12, 3.2
 */
bool drbd_resync_crossed(enum drbd_repl repl, u8 told)
{
	return drbd_repl_is_source(repl) && drbd_repl_is_source(told);
}
EXPORT_SYMBOL_GPL(drbd_resync_crossed);

/**
 * drbd_resync_serves() - does a peer get from here what it misses?
 * @repl: replication state with it
 * @told: connection or replication state that it told last
 *
 * A target of a full resync may get the data from any node that has it, not only from the one
 * that the resync was ordered with. That is no state of the others.
 *
 * Return: whether it does, so that it has to hear of what it misses from now on.
 * Source: spec/resync.md 3.2, 3.5, 3.12
 */
bool drbd_resync_serves(enum drbd_repl repl, u8 told)
{
	return drbd_repl_is_source(repl) || repl == DRBD_R_WF_BITMAP_S ||
	       (repl == DRBD_R_ESTABLISHED &&
		(told == DRBD_R_SYNC_TARGET || told == DRBD_R_PAUSED_SYNC_T));
}
EXPORT_SYMBOL_GPL(drbd_resync_serves);

/**
 * drbd_resync_start_step() - what to do next to start a resync
 * @at: the resync
 *
 * Without an exchange of bitmaps, a target does not wait for its source, which serves it
 * anyway. If it is through before that has started, there is nothing left to be done.
 *
 * Return: what to do.
 * Source: spec/resync.md 3.4 (1, 2, 4)
 */
enum drbd_resync_start_step drbd_resync_start_step(const struct drbd_resync_starting *at)
{
	if (at->repl < DRBD_R_ESTABLISHED || at->no_disk ||
	    (at->repl >= DRBD_R_SYNC_SOURCE && at->repl <= DRBD_R_PAUSED_SYNC_T))
		return DRBD_START_IGNORE;
	if (!at->target && at->repl == DRBD_R_ESTABLISHED && at->over)
		return DRBD_START_IGNORE;
	if (!at->helper_done)
		return DRBD_START_HELPER;
	return at->state_busy ? DRBD_START_LATER : DRBD_START_GO;
}
EXPORT_SYMBOL_GPL(drbd_resync_start_step);

/**
 * drbd_resync_helper_agrees() - whether the helper lets a resync start
 * @target: this node is the target
 * @exit_code: of the helper
 *
 * Return: true if it does; otherwise disconnect, and stay StandAlone.
 * Source: spec/resync.md 3.4 (2), 7.4
 */
bool drbd_resync_helper_agrees(bool target, int exit_code)
{
	return !exit_code || (!target && exit_code == HELPER_IGNORED);
}
EXPORT_SYMBOL_GPL(drbd_resync_helper_agrees);

/**
 * drbd_resync_start() - first state of a resync
 * @first: what decides; with %DRBD_PAUSE_PARALLEL if drbd_resync_admit() refuses, and
 *	%DRBD_PAUSE_DEPENDENCY if not drbd_may_sync()
 * @flags: result: &enum drbd_resync_start_flags
 *
 * A source that is itself a target waits until that is over. Which of several sources a
 * target takes first is up to drbd_state_sanitize().
 *
 * Return: replication state to change to.
 * Source: spec/resync.md 3.4 (3, 5, 7), 3.5, 3.8
 */
enum drbd_repl drbd_resync_start(const struct drbd_resync_first *first, u32 *flags)
{
	enum drbd_repl repl = first->target ? DRBD_R_SYNC_TARGET : DRBD_R_SYNC_SOURCE;
	u8 pause = first->pause;

	*flags = 0;
	if (!first->target) {
		if (first->other_target)
			pause |= DRBD_PAUSE_OTHER;
		if (first->reported)
			*flags |= DRBD_START_FINISH;
	} else {
		if (!first->other_target)
			*flags |= DRBD_START_CLEAR_STABLE;
		if (!first->source_stable && !first->stable_source)
			*flags |= DRBD_START_UNSTABLE;
		if (first->source_crashed)
			*flags |= DRBD_START_NOTE_CRASHED;
	}
	return drbd_pause_repl(repl, drbd_pause_suspended(repl, first->disk, pause));
}
EXPORT_SYMBOL_GPL(drbd_resync_start);

/**
 * drbd_resync_ends_stable() - whether a target has a whole generation now
 * @resync_unstable: the resync that is over is marked unstable
 * @device_stable: the device is marked stable: another resync ended stable, and no data
 *	of an unstable source was written since. The caller sets the mark if this is true
 *
 * Return: for @stable of &struct drbd_resync_over.
 * Source: spec/resync.md 3.8
 */
bool drbd_resync_ends_stable(bool resync_unstable, bool device_stable)
{
	return !resync_unstable || device_stable;
}
EXPORT_SYMBOL_GPL(drbd_resync_ends_stable);
