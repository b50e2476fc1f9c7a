// SPDX-License-Identifier: GPL-2.0-only
/*
 * Starting a resync: helper, initial state and stability
 *
 * Both nodes start independently after the bitmap exchange. The worker must not
 * block on the helper or on a cluster-wide state change, which may need the
 * worker to make progress. So the start is polled, and the only state kept is
 * whether the helper has run.
 *
 * A source with a Primary neighbor gets writes that its target does not, and is
 * called unstable. A resync from only such sources reduces the work for the
 * next one, but does not yield a complete data generation.
 */

#include <linux/export.h>

#include "resync_order.h"
#include "resync_start.h"
#include "state_predicates.h"

/* Exit code of before-resync-source that does not veto the resync */
#define HELPER_IGNORED	3

/*
 * A bitmap arrived while Established: enter WFBitMapT before replying?
 *
 * The source waits indefinitely for the reply. Connected nodes decide on a
 * resync from the same UUIDs, but at different times. One survivor of a Primary
 * may decide against it because it is about to resync from a third node, while
 * the other has already started.
 */
bool drbd_resync_joins(enum drbd_repl repl, enum drbd_node_role role, enum drbd_disk disk)
{
	return repl == DRBD_R_ESTABLISHED && disk >= DRBD_D_INCONSISTENT &&
	       !drbd_resync_refuses(repl, role, disk);
}
EXPORT_SYMBOL_GPL(drbd_resync_joins);

/*
 * Must an unexpected bitmap be refused? A Primary must not lose the data that
 * it exposes, and a verify or resync that the peer is out of step with cannot
 * be restarted. No packet can tell the peer, which would wait forever, so the
 * caller disconnects and lets the next handshake decide.
 */
bool drbd_resync_refuses(enum drbd_repl repl, enum drbd_node_role role, enum drbd_disk disk)
{
	if (drbd_repl_is_target(repl) || drbd_repl_is_verify(repl))
		return true;
	return repl == DRBD_R_ESTABLISHED && role == DRBD_ROLE_PRIMARY &&
	       disk >= DRBD_D_CONSISTENT;
}
EXPORT_SYMBOL_GPL(drbd_resync_refuses);

/*
 * Must @wanted, the result of a UUID comparison during resync state @repl, be
 * entered once the nodes are Established again?
 *
 * The running resync may not cover it. But a late duplicate of the same request
 * is dropped, and so is a request to become source of the current source: a
 * target has nothing that its source lacks.
 */
bool drbd_resync_follows(enum drbd_repl repl, enum drbd_repl wanted)
{
	if (repl == DRBD_R_WF_BITMAP_T || drbd_repl_is_target(repl))
		return wanted == DRBD_R_WF_BITMAP_T && wanted != repl;
	return wanted != DRBD_R_OFF && wanted != repl;
}
EXPORT_SYMBOL_GPL(drbd_resync_follows);

/*
 * Both nodes compared UUIDs at different times, became source, and took each
 * other's bitmap for the reply. The caller disconnects. @told is the state that
 * the peer reports.
 */
bool drbd_resync_crossed(enum drbd_repl repl, u8 told)
{
	return drbd_repl_is_source(repl) && drbd_repl_is_source(told);
}
EXPORT_SYMBOL_GPL(drbd_resync_crossed);

/*
 * Does the peer resync from this node, so that it needs P_OUT_OF_SYNC? The
 * target of a full resync may pick any node with the data. That node stays
 * Established and only knows from the state that the peer reported (@told).
 */
bool drbd_resync_serves(enum drbd_repl repl, u8 told)
{
	return drbd_repl_is_source(repl) || repl == DRBD_R_WF_BITMAP_S ||
	       (repl == DRBD_R_ESTABLISHED &&
		(told == DRBD_R_SYNC_TARGET || told == DRBD_R_PAUSED_SYNC_T));
}
EXPORT_SYMBOL_GPL(drbd_resync_serves);

/*
 * Without a bitmap exchange, the target does not wait for its source, which
 * serves it anyway. It may thus finish before the source has started.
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

/* If not, the caller disconnects and stays StandAlone. */
bool drbd_resync_helper_agrees(bool target, int exit_code)
{
	return !exit_code || (!target && exit_code == HELPER_IGNORED);
}
EXPORT_SYMBOL_GPL(drbd_resync_helper_agrees);

/*
 * The initial replication state; @flags returns enum drbd_resync_start_flags.
 * The caller includes the results of drbd_resync_admit() and drbd_may_sync() in
 * @first->pause. A source that is itself a target starts paused;
 * drbd_state_sanitize() chooses among several sources.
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

/*
 * Does the target have a complete data generation? @device_stable: another
 * resync ended stable, and no data from an unstable source was written since.
 * The caller sets that mark if this returns true.
 */
bool drbd_resync_ends_stable(bool resync_unstable, bool device_stable)
{
	return !resync_unstable || device_stable;
}
EXPORT_SYMBOL_GPL(drbd_resync_ends_stable);
