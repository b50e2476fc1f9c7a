// SPDX-License-Identifier: GPL-2.0-only
/*
 * P_PEERS_IN_SYNC: telling other nodes which blocks a resync brought in sync
 *
 * Several nodes may have out-of-sync bits for a node that was away. It resyncs
 * from one of them, and the others would later resync the same blocks again. So
 * a node that knows blocks to be equal on several nodes tells all of them.
 *
 * The claim must still be true when it is received. The marker interval blocks
 * new writes but not earlier ones, and a write that some node has acked need
 * not be in any bitmap yet. Such a write holds its activity log extent, so
 * extents in use are never announced. Announcing nothing is always safe.
 *
 * Clear bits imply equal data only within one generation: a node that is behind
 * has no bits for what it missed. The other nodes do have them, and ignore its
 * announcements for those blocks.
 */

#include <linux/errno.h>
#include <linux/export.h>
#include <linux/minmax.h>

#include "peers_in_sync.h"

static u64 step_of(u64 sector)
{
	return sector >> DRBD_IN_SYNC_STEP_SHIFT;
}

static void set_range(const struct drbd_in_sync_walk *walk, u64 first, u64 last,
		      struct drbd_in_sync_range *range)
{
	range->sector = first << DRBD_IN_SYNC_STEP_SHIFT;
	range->sectors = min((last + 1) << DRBD_IN_SYNC_STEP_SHIFT, walk->capacity) -
			 range->sector;
}

/*
 * The oldest outstanding resync request (@size bytes, not 0) is done. Call in
 * request order, before it leaves the outstanding list. Returns the number of
 * @ranges to announce. They consist of whole steps; whether the rest of a step
 * is in sync is left to drbd_in_sync_nodes().
 */
unsigned int drbd_in_sync_done(struct drbd_in_sync_walk *walk, u64 sector, u32 size,
			       struct drbd_in_sync_range ranges[DRBD_IN_SYNC_RANGES])
{
	u64 end = sector + (size >> DRBD_SECTOR_SHIFT);
	u64 first = step_of(sector), last = step_of(end - 1);
	bool border = end == walk->capacity ||
		      !(end & ((1ULL << DRBD_IN_SYNC_STEP_SHIFT) - 1));
	unsigned int n = 0;

	if (walk->open && walk->step != first)
		set_range(walk, walk->step, walk->step, &ranges[n++]);
	if (border)
		set_range(walk, first, last, &ranges[n++]);
	else if (first != last)
		set_range(walk, first, last - 1, &ranges[n++]);
	walk->open = !border;
	walk->step = last;
	return n;
}
EXPORT_SYMBOL_GPL(drbd_in_sync_done);

/* At the end of the resync; returns true if there is a last @range. */
bool drbd_in_sync_end(struct drbd_in_sync_walk *walk, struct drbd_in_sync_range *range)
{
	if (!walk->open)
		return false;
	set_range(walk, walk->step, walk->step, range);
	walk->open = false;
	return true;
}
EXPORT_SYMBOL_GPL(drbd_in_sync_end);

/* Split off the next @part within one extent; false if nothing is left. */
bool drbd_in_sync_split(u64 *sector, u64 *sectors, struct drbd_in_sync_range *part)
{
	u64 border = (step_of(*sector) + 1) << DRBD_IN_SYNC_STEP_SHIFT;

	if (!*sectors)
		return false;
	part->sector = *sector;
	part->sectors = min(*sectors, border - *sector);
	*sector += part->sectors;
	*sectors -= part->sectors;
	return true;
}
EXPORT_SYMBOL_GPL(drbd_in_sync_split);

/*
 * A peer is not told what a sync target receives from a third node. If that
 * node was behind, the target may be too, without this node having bits for it.
 * Its disk state is then worse than the local one.
 */
static bool may_be_in_sync(enum drbd_repl repl, enum drbd_disk disk, enum drbd_disk own)
{
	switch (repl) {
	case DRBD_R_ESTABLISHED:
		return disk >= min(own, DRBD_D_CONSISTENT);
	case DRBD_R_SYNC_SOURCE:
	case DRBD_R_SYNC_TARGET:
	case DRBD_R_PAUSED_SYNC_S:
	case DRBD_R_PAUSED_SYNC_T:
		return true;
	default:
		return false;
	}
}

/*
 * Mask of the nodes that have the same data in the range, 0 to announce
 * nothing. @peers is indexed by node id, with non-peers Off; @node is the one
 * that was resynced. Other generations are excluded, except for @node and the
 * other sync targets of an UpToDate disk, whose bitmap is complete after the
 * bitmap exchange.
 *
 * The caller holds the marker interval until it has sent the mask to each
 * connected node in it.
 */
u64 drbd_in_sync_nodes(const struct drbd_in_sync_now *now,
		       const struct drbd_in_sync_peer peers[DRBD_NODES], int node)
{
	u64 nodes = drbd_node_mask(node);
	int n;

	if (now->conflict || now->al_active || peers[node].bits)
		return 0;
	for (n = 0; n < DRBD_NODES; n++) {
		bool target = now->disk == DRBD_D_UP_TO_DATE &&
			      (peers[n].repl == DRBD_R_SYNC_SOURCE ||
			       peers[n].repl == DRBD_R_PAUSED_SYNC_S);

		if (may_be_in_sync(peers[n].repl, peers[n].disk, now->disk) && !peers[n].bits &&
		    (!peers[n].differs || target))
			nodes |= drbd_node_mask(n);
	}
	return nodes;
}
EXPORT_SYMBOL_GPL(drbd_in_sync_nodes);

/*
 * If nothing could be announced: retry after the writes have finished? Other
 * nodes would otherwise keep their bits until they reconnect.
 */
bool drbd_in_sync_later(const struct drbd_in_sync_now *now)
{
	return now->conflict || now->al_active;
}
EXPORT_SYMBOL_GPL(drbd_in_sync_later);

/* Validate a received range; an error is a protocol error. */
int drbd_in_sync_check(u64 sector, u32 size, u64 capacity)
{
	u64 sectors = size >> DRBD_SECTOR_SHIFT;

	if (!sectors || size & ((1U << DRBD_SECTOR_SHIFT) - 1))
		return -EINVAL;
	if (sector >= capacity || sectors > capacity - sector)
		return -ERANGE;
	return 0;
}
EXPORT_SYMBOL_GPL(drbd_in_sync_check);

/*
 * Mask of the bitmap slots in which P_PEERS_IN_SYNC for @nodes clears the fully
 * covered blocks. None if the range has @bits for the sender, whose view is
 * then stale. @slot_node maps slots to node ids or DRBD_NO_NODE.
 */
u64 drbd_in_sync_slots(u64 nodes, bool bits, const s8 *slot_node, unsigned int slots)
{
	unsigned int slot;
	u64 mask = 0;

	if (bits)
		return 0;
	for (slot = 0; slot < slots; slot++) {
		if (slot_node[slot] != DRBD_NO_NODE && nodes & drbd_node_mask(slot_node[slot]))
			mask |= 1ULL << slot;
	}
	return mask;
}
EXPORT_SYMBOL_GPL(drbd_in_sync_slots);

/*
 * Announce a received range in turn? This node may know nodes that the sender
 * does not. To avoid a ping-pong, only do so if bits were @changed, or if this
 * node is the sender's (last) sync @source, whose bits may just have been
 * cleared by an ack. Only one of two nodes can be the source.
 */
bool drbd_in_sync_repeat(bool source, bool changed)
{
	return changed || source;
}
EXPORT_SYMBOL_GPL(drbd_in_sync_repeat);
