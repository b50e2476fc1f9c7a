// SPDX-License-Identifier: GPL-2.0-only
/*
 * Which overlapping requests have to wait for each other
 *
 * All replicas have to apply overlapping writes in the same order, and a resync
 * must not bring back what a write has just replaced. Nobody sleeps for that:
 * a request stays in the tree until all that blocks it is gone.
 *
 * Applications win over resync requests that are on their way, but not over those
 * whose answer has come; each block is held once, so the resync terminates. The
 * stream of one peer is in order by itself. A write must not wait there for the
 * answer to a request to the same peer, which would be behind it in the stream.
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

/* The next local write waits until replicas agree on the order, others only
 * until the backing device is through.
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

/* The target may have got the write of a peer that is waiting here, and asked for what is newer
 * than that: it must not get what was before. The one that came first goes first. A write of
 * this node is sent when it is submitted, so that nobody has it before.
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

/**
 * drbd_conflict() - what an existing interval means for a new one
 * @new: not yet submitted
 * @old: another one, that overlaps it
 * @send_only: whether a resync request may be sent, not yet submitted
 *
 * Return: what to do.
 * Source: spec/io.md 2.5, F16; spec/resync.md 4.7, 11.13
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

/**
 * drbd_interval_unblock() - nothing has to be waited for any more
 * @i: the interval
 *
 * A write counts as submitted from here, not only when it gets to the disk: a resync that
 * read what it is about to replace would have its answer taken for the new data. Resync
 * requests only count when they are sent, read or written.
 *
 * Source: spec/resync.md 4.7
 */
void drbd_interval_unblock(struct drbd_interval_state *i)
{
	if (is_app_write(i))
		i->flags |= DRBD_INTERVAL_SUBMITTED;
}
EXPORT_SYMBOL_GPL(drbd_interval_unblock);

/**
 * drbd_conflict_two_primaries() - whether a peer's write collides with one's own
 * @old: interval that overlaps the write, on a node with two primaries allowed
 *
 * Neither node can know the order that the other one chose.
 *
 * Return: true if the connection has to be given up.
 * Source: spec/io.md 2.5, F16
 */
bool drbd_conflict_two_primaries(const struct drbd_interval_state *old)
{
	return old->kind == DRBD_INTERVAL_LOCAL_WRITE &&
	       old->flags & DRBD_INTERVAL_SUBMITTED &&
	       !(old->flags & DRBD_INTERVAL_COMPLETED);
}
EXPORT_SYMBOL_GPL(drbd_conflict_two_primaries);
