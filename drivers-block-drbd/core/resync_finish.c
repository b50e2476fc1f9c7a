// SPDX-License-Identifier: GPL-2.0-only
/*
 * End of a resync: bitmap passes, flushes and the final state change
 *
 * While the sync target walks its bitmap, bits get set before the cursor: by
 * writes that are not replicated to it, by cancelled requests, and by reports
 * from third nodes. So it makes further passes until nothing is left. Without
 * replication this may never converge, so replication is enabled when a pass
 * fails to halve the remainder.
 *
 * Even then, P_OUT_OF_SYNC for earlier writes may still be in flight, possibly
 * via another node, and a short resync could finish before they arrive. So each
 * Primary is asked to flush, and a pass only ends once all nodes that could
 * report one of its writes have acked.
 */

#include <linux/export.h>

#include "resync_finish.h"

/* Updates @pass->last_weight at the end of a pass. */
enum drbd_resync_pass_end drbd_resync_pass_end(struct drbd_resync_pass *pass)
{
	u64 last = pass->last_weight;

	if (pass->bits_ahead || pass->flushing || pass->outstanding)
		return DRBD_PASS_GOES_ON;
	pass->last_weight = pass->weight;
	if (pass->all_mirror)
		return !pass->failed && pass->weight ? DRBD_PASS_AGAIN : DRBD_PASS_FINISHED;
	if (!pass->failed && pass->weight && pass->weight < last / 2)
		return DRBD_PASS_AGAIN;
	return DRBD_PASS_MIRROR;
}
EXPORT_SYMBOL_GPL(drbd_resync_pass_end);

/* Handle P_FLUSH_REQUESTS_ACK from @sender for the writes of @primary. */
void drbd_flush_ack(struct drbd_flush *flush, u64 sequence, int primary, int sender)
{
	/* @primary comes from the network. */
	if (sequence < flush->sequence || primary < 0 || primary >= DRBD_NODES)
		return;
	flush->pending[primary] &= ~drbd_node_mask(sender);
}
EXPORT_SYMBOL_GPL(drbd_flush_ack);

/* Stop waiting for @node, which is @disconnected or no longer UpToDate. */
void drbd_flush_lost(struct drbd_flush *flush, int node, bool disconnected)
{
	int i;

	if (disconnected)
		flush->pending[node] = 0;
	for (i = 0; i < DRBD_NODES; i++)
		flush->pending[i] &= ~drbd_node_mask(node);
}
EXPORT_SYMBOL_GPL(drbd_flush_lost);

bool drbd_flush_pending(const struct drbd_flush *flush)
{
	int i;

	for (i = 0; i < DRBD_NODES; i++)
		if (flush->pending[i])
			return true;
	return false;
}
EXPORT_SYMBOL_GPL(drbd_flush_pending);

static void finish_target(const struct drbd_resync_over *over,
			  struct drbd_resync_result *result)
{
	/* An unstable resync does not improve the disk state. */
	if (!over->stable)
		return;
	result->disk = over->source_lags ? DRBD_D_OUTDATED : over->peer_disk;
	if (over->source_crashed)
		result->flags |= DRBD_FINISH_INHERIT;
	if (over->peer_disk < DRBD_D_UP_TO_DATE && over->source_crashed)
		result->flags |= DRBD_FINISH_CRASHED;
	if (result->disk == DRBD_D_UP_TO_DATE)
		result->flags |= DRBD_FINISH_END_PAUSED;
	if (over->has_uuids)
		result->flags |= DRBD_FINISH_TAKE_UUIDS;
}

/*
 * Does the target have this node's current UUID? Only a Primary rotates UUIDs,
 * and if that is this node, it told the target. An 8.4 source always clears the
 * bitmap UUID.
 */
static bool has_generation(const struct drbd_resync_over *over)
{
	return over->protocol <= DRBD_PROTO_84_MAX ||
	       (over->primary && over->peer_disk == DRBD_D_UP_TO_DATE);
}

/* State after a resync or verify; call once the peer has answered a ping. */
void drbd_resync_finish(const struct drbd_resync_over *over, struct drbd_resync_result *result)
{
	*result = (struct drbd_resync_result) {
		.repl = over->repl, .disk = over->disk, .peer_disk = over->peer_disk,
	};
	if (over->repl <= DRBD_R_ESTABLISHED || over->repl == DRBD_R_BEHIND) {
		result->flags = DRBD_FINISH_IGNORE;
		return;
	}
	/* Wait for a flushing Primary, or for the source's own resync. */
	if (over->target && (over->flushing ||
			     (over->peer_disk < DRBD_D_OUTDATED && !over->failed))) {
		result->flags = DRBD_FINISH_IGNORE;
		return;
	}
	result->repl = DRBD_R_ESTABLISHED;
	/* Differences found by a verify are left to a later resync. */
	if (over->repl == DRBD_R_VERIFY_S || over->repl == DRBD_R_VERIFY_T)
		return;
	if (over->failed) {
		/* Failed blocks leave the target Inconsistent. */
		result->disk = over->target ? DRBD_D_INCONSISTENT : over->disk;
		result->peer_disk = over->target ? over->peer_disk : DRBD_D_INCONSISTENT;
	} else if (over->target) {
		finish_target(over, result);
	} else if (has_generation(over)) {
		result->flags = DRBD_FINISH_CLEAR_SLOT;
	}
}
EXPORT_SYMBOL_GPL(drbd_resync_finish);

/*
 * Can a paused resync be dropped because another one made the disk UpToDate?
 * UpToDate disks are equal, except for that of a crashed Primary, whose last
 * writes may differ. All nodes must resync from such a source, unless it is a
 * sync target itself, possibly of this node.
 */
bool drbd_resync_not_needed(enum drbd_repl repl, bool source_crashed, enum drbd_disk source_disk)
{
	return repl == DRBD_R_PAUSED_SYNC_T &&
	       (!source_crashed || source_disk <= DRBD_D_INCONSISTENT);
}
EXPORT_SYMBOL_GPL(drbd_resync_not_needed);

/*
 * The sync target reports replication state @reported. @peer_disk is its
 * previous disk state. @starting: this node is about to become source without a
 * bitmap exchange.
 */
enum drbd_resync_learn drbd_resync_learn(enum drbd_repl repl, enum drbd_disk peer_disk,
					 enum drbd_repl reported, bool starting)
{
	if (reported == DRBD_R_ESTABLISHED && repl == DRBD_R_ESTABLISHED && starting)
		return DRBD_LEARN_OVER;
	if (reported != DRBD_R_ESTABLISHED ||
	    (peer_disk != DRBD_D_INCONSISTENT && peer_disk != DRBD_D_CONSISTENT))
		return DRBD_LEARN_NOTHING;
	switch (repl) {
	case DRBD_R_SYNC_SOURCE:
	case DRBD_R_PAUSED_SYNC_S:
		return DRBD_LEARN_FINISH;
	case DRBD_R_WF_BITMAP_S:
		return DRBD_LEARN_REMEMBER;
	default:
		return DRBD_LEARN_NOTHING;
	}
}
EXPORT_SYMBOL_GPL(drbd_resync_learn);
