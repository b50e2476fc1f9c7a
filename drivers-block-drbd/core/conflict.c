// SPDX-License-Identifier: GPL-2.0-only
/*
 * Ordering of overlapping requests
 *
 * All replicas must apply overlapping writes in the same order, and a resync
 * must not restore data that a write has just replaced. No thread sleeps for
 * this: a blocked request stays in the interval tree until its blockers are
 * gone.
 *
 * Application writes take precedence over resync requests in flight, but not
 * over those whose reply has arrived. Each block is delayed only once, so the
 * resync terminates. One peer's stream is ordered by itself; a write must not
 * wait for a reply from the same peer, which would be queued behind it.
 */

#include <linux/export.h>

#include "conflict.h"

static bool is_app_write(const struct drbd_interval_state *i)
{
	return i->kind == DRBD_INTERVAL_LOCAL_WRITE || i->kind == DRBD_INTERVAL_PEER_WRITE;
}

static bool is_resync(const struct drbd_interval_state *i)
{
	return i->kind == DRBD_INTERVAL_RESYNC_WRITE || i->kind == DRBD_INTERVAL_RESYNC_READ;
}

static bool is_write(const struct drbd_interval_state *i)
{
	return is_app_write(i) || i->kind == DRBD_INTERVAL_RESYNC_WRITE;
}

static bool same_peer(const struct drbd_interval_state *a,
		      const struct drbd_interval_state *b)
{
	return a->node != DRBD_NO_NODE && a->node == b->node;
}

/*
 * A local write waits until the replicas agree on the order; anything else only
 * until the backing device has completed.
 */
static bool is_finished(const struct drbd_interval_state *new,
			const struct drbd_interval_state *old)
{
	if (new->kind == DRBD_INTERVAL_VERIFY &&
	    new->flags & DRBD_INTERVAL_RESERVED)
		return false;
	if (new->kind == DRBD_INTERVAL_LOCAL_WRITE ||
	    new->flags & DRBD_INTERVAL_YIELDS)
		return old->flags & DRBD_INTERVAL_COMPLETED;
	return old->flags & DRBD_INTERVAL_BACKING_COMPLETED;
}

/*
 * The sync target may already have a peer write that is still waiting here, and
 * its resync read must not return the older data. So these two go in arrival
 * order. Local writes are only sent once they are submitted.
 */
static bool is_older(const struct drbd_interval_state *a, const struct drbd_interval_state *b)
{
	return a->serial && (!b->serial || a->serial < b->serial);
}

static bool defers(const struct drbd_interval_state *new,
		   const struct drbd_interval_state *old)
{
	if (old->flags & DRBD_INTERVAL_SUBMITTED)
		return true;
	if (new->kind == DRBD_INTERVAL_RESYNC_READ && old->kind == DRBD_INTERVAL_PEER_WRITE)
		return is_older(old, new);
	if (new->kind == DRBD_INTERVAL_PEER_WRITE && old->kind == DRBD_INTERVAL_RESYNC_READ &&
	    is_older(new, old))
		return false;
	if (is_app_write(new) && is_resync(old))
		return old->flags & DRBD_INTERVAL_RECEIVED || !same_peer(new, old);
	return new->kind == DRBD_INTERVAL_RESYNC_WRITE &&
	       old->kind == DRBD_INTERVAL_RESYNC_WRITE &&
	       old->flags & DRBD_INTERVAL_READY_TO_SEND;
}

/*
 * Check @new against the overlapping @old. With @send_only, ask whether a
 * resync request may be sent rather than submitted.
 */
enum drbd_conflict drbd_conflict(const struct drbd_interval_state *new,
				 const struct drbd_interval_state *old, bool send_only)
{
	if (new->kind == DRBD_INTERVAL_LOCAL_WRITE &&
	    old->flags & DRBD_INTERVAL_RESERVED)
		return DRBD_CONFLICT_WAIT;
	if (is_write(new)) {
		if (old->kind == DRBD_INTERVAL_VERIFY)
			return DRBD_CONFLICT_MARK;
	} else if (old->kind == DRBD_INTERVAL_RESYNC_READ ||
		   old->kind == DRBD_INTERVAL_VERIFY ||
		   old->kind == DRBD_INTERVAL_PEERS_IN_SYNC) {
		return DRBD_CONFLICT_NONE;
	}
	if (send_only && old->kind == DRBD_INTERVAL_PEER_WRITE && same_peer(new, old))
		return DRBD_CONFLICT_NONE;
	if (is_finished(new, old) || !defers(new, old))
		return DRBD_CONFLICT_NONE;
	return DRBD_CONFLICT_WAIT;
}
EXPORT_SYMBOL_GPL(drbd_conflict);

/*
 * Called when nothing blocks @i any more. A write counts as submitted from here
 * on; otherwise a resync could read the data about to be replaced and pass it
 * off as new. Resync requests only count once sent, read or written.
 */
void drbd_interval_unblock(struct drbd_interval_state *i)
{
	if (is_app_write(i))
		i->flags |= DRBD_INTERVAL_SUBMITTED;
}
EXPORT_SYMBOL_GPL(drbd_interval_unblock);

/*
 * Is @old, which overlaps a peer write, a concurrent local write? With two
 * Primaries, neither node knows which order the other one chose.
 */
bool drbd_conflict_two_primaries(const struct drbd_interval_state *old)
{
	return old->kind == DRBD_INTERVAL_LOCAL_WRITE &&
	       old->flags & DRBD_INTERVAL_SUBMITTED &&
	       !(old->flags & DRBD_INTERVAL_COMPLETED);
}
EXPORT_SYMBOL_GPL(drbd_conflict_two_primaries);
