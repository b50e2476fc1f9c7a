// SPDX-License-Identifier: GPL-2.0-only
/*
 * How a resync ends: passes over the bitmap, flushes, the last state change
 *
 * Bits get set behind the cursor while a target walks its bitmap: by writes that are
 * not replicated to it, by requests that were cancelled, by what third nodes report.
 * So it walks again until nothing is left. As long as writes are not replicated that
 * need not end; when a pass does not halve what is left, replication begins.
 *
 * Even then there are writes from before, whose P_OUT_OF_SYNC is still on its way,
 * possibly by way of another node. A short resync would end first and call itself
 * complete. Therefore each Primary is asked to flush, and all nodes that could
 * report one of its writes have to answer before a pass may end.
 */

#include <linux/export.h>

#include "resync_finish.h"

/**
 * drbd_resync_pass_end() - is a pass over, and what comes next?
 * @pass: what is known; its last weight changes at the end of a pass
 *
 * Return: what comes next.
 * Source: spec/resync.md 3.6
 */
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

/**
 * drbd_flush_ack() - P_FLUSH_REQUESTS_ACK
 * @flush: what the target waits for
 * @sequence: from the packet
 * @primary: node id from the packet
 * @sender: node it came from
 *
 * Source: spec/resync.md 3.7
 */
void drbd_flush_ack(struct drbd_flush *flush, u64 sequence, int primary, int sender)
{
	/* The id is from the network. */
	if (sequence < flush->sequence || primary < 0 || primary >= DRBD_NODES)
		return;
	flush->pending[primary] &= ~drbd_node_mask(sender);
}
EXPORT_SYMBOL_GPL(drbd_flush_ack);

/**
 * drbd_flush_lost() - a node will not answer any more
 * @flush: what the target waits for
 * @node: the node
 * @disconnected: it is gone; else it is only not UpToDate any more
 *
 * Source: spec/resync.md 3.7
 */
void drbd_flush_lost(struct drbd_flush *flush, int node, bool disconnected)
{
	int i;

	if (disconnected)
		flush->pending[node] = 0;
	for (i = 0; i < DRBD_NODES; i++)
		flush->pending[i] &= ~drbd_node_mask(node);
}
EXPORT_SYMBOL_GPL(drbd_flush_lost);

/**
 * drbd_flush_pending() - does a target still wait for writes?
 * @flush: what it waits for
 *
 * Return: true if so.
 */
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
	/* A source that lacks recent writes makes nothing better. */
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

/* Nobody but a Primary begins generations; if it did during the resync, the target, which
 * has what it wrote since, got to know it. With 8.4 the source clears the slot anyway.
 */
static bool has_generation(const struct drbd_resync_over *over)
{
	return over->protocol <= DRBD_PROTO_84_MAX ||
	       (over->primary && over->peer_disk == DRBD_D_UP_TO_DATE);
}

/**
 * drbd_resync_finish() - state at the end of a resync or verify
 * @over: the resync or verify
 * @result: the state
 *
 * After the peer has answered a ping.
 *
 * Source: spec/resync.md 4.9 and 6
 */
void drbd_resync_finish(const struct drbd_resync_over *over, struct drbd_resync_result *result)
{
	*result = (struct drbd_resync_result) {
		.repl = over->repl, .disk = over->disk, .peer_disk = over->peer_disk,
	};
	if (over->repl <= DRBD_R_ESTABLISHED || over->repl == DRBD_R_BEHIND) {
		result->flags = DRBD_FINISH_IGNORE;
		return;
	}
	/* It goes on while a Primary flushes, or until the source is no target any more. */
	if (over->target && (over->flushing ||
			     (over->peer_disk < DRBD_D_OUTDATED && !over->failed))) {
		result->flags = DRBD_FINISH_IGNORE;
		return;
	}
	result->repl = DRBD_R_ESTABLISHED;
	/* What a verify finds is left to a later resync. */
	if (over->repl == DRBD_R_VERIFY_S || over->repl == DRBD_R_VERIFY_T)
		return;
	if (over->failed) {
		/* A source gets no better by that. */
		result->disk = over->target ? DRBD_D_INCONSISTENT : over->disk;
		result->peer_disk = over->target ? over->peer_disk : DRBD_D_INCONSISTENT;
	} else if (over->target) {
		finish_target(over, result);
	} else if (has_generation(over)) {
		result->flags = DRBD_FINISH_CLEAR_SLOT;
	}
}
EXPORT_SYMBOL_GPL(drbd_resync_finish);

/**
 * drbd_resync_not_needed() - is a resync given up, as one from another peer made the disk UpToDate?
 * @repl: replication state of the one
 * @source_crashed: its source was a crashed Primary
 * @source_disk: disk state of that source
 *
 * Disks that are UpToDate are the same, but for that of a crashed Primary. What it had
 * written, or lost, at the end differs, and the others are synced from it when it comes
 * back. So is this one; unless that disk is being synced itself, possibly from here.
 *
 * Return: true if it becomes Established.
 * Source: spec/resync.md 4.9
 */
bool drbd_resync_not_needed(enum drbd_repl repl, bool source_crashed, enum drbd_disk source_disk)
{
	return repl == DRBD_R_PAUSED_SYNC_T &&
	       (!source_crashed || source_disk <= DRBD_D_INCONSISTENT);
}
EXPORT_SYMBOL_GPL(drbd_resync_not_needed);

/**
 * drbd_resync_learn() - the target of a resync reports its state
 * @repl: replication state of the source
 * @peer_disk: disk state of the target, as known before
 * @reported: replication state that the target reports
 * @starting: the source is about to start, without an exchange of bitmaps
 *
 * Return: what it tells.
 * Source: spec/resync.md 4.9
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
