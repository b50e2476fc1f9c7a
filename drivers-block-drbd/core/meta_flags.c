// SPDX-License-Identifier: GPL-2.0-only
/*
 * Flags of the superblock: from states, and back to them
 *
 * States are lost with power. What is needed of them to start over is in flags,
 * which are computed anew whenever a state changes:
 *
 * - CONSISTENT and WAS_UP_TO_DATE become the state of the disk at the next
 *   attach. A disk that is on its way out keeps what it was, with one exception:
 *   when others go on with the data, what is left here is not up to date.
 * - PRIMARY_IND says that the activity log has to be applied, as there may have
 *   been writes in flight, one's own or a peer's. CRASHED_PRIMARY says that they
 *   were one's own. Mixing up the two costs data or a needless resync.
 * - AL_CLEAN is drbdmeta's, and gone as soon as a kernel has the disk.
 *
 * Source: spec/metadata.md 3.4, 3.5, 4.3.
 */

#include <linux/bits.h>
#include <linux/export.h>

#include "meta_flags.h"

/**
 * drbd_md_initial_disk() - get the state that a disk starts with
 * @flags: DRBD_MDF_*
 * @may_be_up_to_date: no peer may have newer data, as far as is known
 *
 * Return: the state of the disk.
 *
 * Source: spec/metadata.md 4.3.
 */
enum drbd_disk drbd_md_initial_disk(u32 flags, bool may_be_up_to_date)
{
	if (!(flags & DRBD_MDF_CONSISTENT))
		return DRBD_D_INCONSISTENT;
	if (!(flags & DRBD_MDF_WAS_UP_TO_DATE))
		return DRBD_D_OUTDATED;
	return may_be_up_to_date ? DRBD_D_UP_TO_DATE : DRBD_D_CONSISTENT;
}
EXPORT_SYMBOL_GPL(drbd_md_initial_disk);

/**
 * drbd_md_degraded() - tell whether a node was alone before it went down
 * @flags: DRBD_MDF_*
 * @peer_flags: DRBD_MDF_PEER_* of the peer in question
 * @role: own role
 *
 * Return: true if degr-wfc-timeout is how long to wait for the peer.
 *
 * Source: spec/metadata.md 4.3.
 */
bool drbd_md_degraded(u32 flags, u32 peer_flags, enum drbd_node_role role)
{
	return flags & DRBD_MDF_PRIMARY_IND && !(peer_flags & DRBD_MDF_PEER_CONNECTED) &&
		role != DRBD_ROLE_PRIMARY;
}
EXPORT_SYMBOL_GPL(drbd_md_degraded);

static u32 with(u32 flags, u32 flag, bool on)
{
	return on ? flags | flag : flags & ~flag;
}

static u32 data_flags(u32 flags, const struct drbd_md_state *state)
{
	bool primary = state->role == DRBD_ROLE_PRIMARY || state->peer_primary;

	if (state->disk >= DRBD_D_INCONSISTENT) {
		flags = with(flags, DRBD_MDF_CONSISTENT, state->disk > DRBD_D_INCONSISTENT);
		return with(flags, DRBD_MDF_WAS_UP_TO_DATE, state->disk > DRBD_D_OUTDATED);
	}
	if (primary && state->peer_up_to_date)
		flags &= ~DRBD_MDF_WAS_UP_TO_DATE;
	return flags;
}

static u32 primary_flags(u32 flags, const struct drbd_md_state *state)
{
	bool primary = state->role == DRBD_ROLE_PRIMARY;

	if (primary || state->peer_primary)
		flags |= DRBD_MDF_PRIMARY_IND;
	else if (!state->peer_request &&
		 (state->graceful_detach || state->disk >= DRBD_D_INCONSISTENT))
		flags &= ~DRBD_MDF_PRIMARY_IND;
	return with(flags, DRBD_MDF_CRASHED_PRIMARY,
		    state->crashed_primary || (primary && !state->graceful_detach));
}

/*
 * In v08 metadata, DRBD_MDF_PRIMARY_IND makes the node a crashed Primary at
 * the next attach. A Secondary must not claim that while the activity log of
 * its peer covers the writes: after both have crashed, the resync could run
 * from the Secondary to the Primary.
 */
static u32 primary_flags_v08(u32 flags, const struct drbd_md_state *state)
{
	struct drbd_md_state own = *state;

	if (state->peer_has_disk) {
		own.peer_primary = false;
		own.peer_request = false;
	}
	return with(primary_flags(flags, &own), DRBD_MDF_CRASHED_PRIMARY,
		    state->crashed_primary);
}

/**
 * drbd_md_device_flags() - get the flags of a device after a change of states
 * @flags: DRBD_MDF_* so far
 * @state: the new states
 *
 * Flags stay as they are without a disk, and while it is negotiated what the
 * disk is worth. DRBD_MDF_AL_DISABLED is not changed: whether the activity log
 * is needed is decided elsewhere.
 *
 * Return: DRBD_MDF_*; if they are others, the superblock has to be written.
 *
 * Source: spec/metadata.md 3.4, 14.8.
 */
u32 drbd_md_device_flags(u32 flags, const struct drbd_md_state *state)
{
	if (state->disk < DRBD_D_DETACHING || state->disk == DRBD_D_NEGOTIATING)
		return flags;
	flags = data_flags(flags, state);
	if (state->v08)
		return primary_flags_v08(flags, state) & ~DRBD_MDF_AL_CLEAN;
	flags = primary_flags(flags, state);
	flags = with(flags, DRBD_MDF_PRIMARY_LOST_QUORUM, state->lost_quorum);
	flags = with(flags, DRBD_MDF_HAVE_QUORUM, state->have_quorum);
	return flags & ~DRBD_MDF_AL_CLEAN;
}
EXPORT_SYMBOL_GPL(drbd_md_device_flags);

/**
 * drbd_md_flags_to_store() - get the flags that the superblock may have now
 * @stored: DRBD_MDF_* that it has
 * @flags: what they should become
 * @settled: all that the activity log stands for is in the bitmap on disk
 *
 * Without DRBD_MDF_PRIMARY_IND the activity log counts no more after a crash, and what
 * only it knew would be forgotten.
 *
 * Return: DRBD_MDF_*; if they are not @flags, the bitmap has to be written first, and the
 *	superblock again.
 *
 * Source: spec/metadata.md 10.2.
 */
u32 drbd_md_flags_to_store(u32 stored, u32 flags, bool settled)
{
	return settled ? flags : flags | (stored & DRBD_MDF_PRIMARY_IND);
}
EXPORT_SYMBOL_GPL(drbd_md_flags_to_store);

/**
 * drbd_md_bits_lost() - have bits been lost in a crash?
 * @flags: DRBD_MDF_* that were found on the disk
 *
 * A Primary that wrote no activity log had what its peers missed in memory only.
 *
 * Return: whether that may be, for any of the bitmaps: all of them count as set.
 *
 * Source: spec/metadata.md 4.1 (13), 8.8.
 */
bool drbd_md_bits_lost(u32 flags)
{
	const u32 all = DRBD_MDF_CRASHED_PRIMARY | DRBD_MDF_PRIMARY_IND | DRBD_MDF_AL_DISABLED;

	return (flags & all) == all;
}
EXPORT_SYMBOL_GPL(drbd_md_bits_lost);

/**
 * drbd_md_resync_peers() - whose bits do others miss after a crash?
 * @sb: the superblock that was found on the disk
 *
 * The bits towards its source are on the disk of a target before it gets the first block.
 * That others miss what it gets is only in memory until pages of the bitmap are written,
 * which is also when the bits towards the source are cleared there. So what is still set
 * towards a peer that was connected may be out of sync towards everybody.
 *
 * Return: mask of those peers; their bits are to be set in all other bitmaps, too.
 *
 * Source: spec/resync.md 1.3, 4.10.
 */
u64 drbd_md_resync_peers(const struct drbd_sb *sb)
{
	u64 mask = 0;
	int i;

	if (sb->flags & DRBD_MDF_CONSISTENT)
		return 0;
	for (i = 0; i < DRBD_NODES; i++) {
		if (sb->peers[i].flags & DRBD_MDF_PEER_CONNECTED && sb->peers[i].bitmap_index >= 0)
			mask |= drbd_node_mask(i);
	}
	return mask;
}
EXPORT_SYMBOL_GPL(drbd_md_resync_peers);

/**
 * drbd_md_peer_flags() - get the flags of a peer after a change of states
 * @flags: DRBD_MDF_PEER_* and others so far
 * @state: the new states
 *
 * Only for peers that have a bitmap slot, and not while the local disk is
 * Negotiating.
 *
 * Return: the flags; if they are others, the superblock has to be written.
 *
 * Source: spec/metadata.md 3.5.
 */
u32 drbd_md_peer_flags(u32 flags, const struct drbd_md_peer_state *state)
{
	enum drbd_disk disk = state->disk;

	flags = with(flags, DRBD_MDF_PEER_CONNECTED, state->repl > DRBD_R_OFF);
	flags = with(flags, DRBD_MDF_PEER_OUTDATED,
		     disk == DRBD_D_INCONSISTENT || disk == DRBD_D_OUTDATED);
	flags = with(flags, DRBD_MDF_PEER_FENCING, state->fencing);
	if (disk >= DRBD_D_INCONSISTENT && disk != DRBD_D_UNKNOWN)
		flags |= DRBD_MDF_PEER_DEVICE_SEEN;
	else if (disk == DRBD_D_DISKLESS && state->no_bitmap)
		flags &= ~DRBD_MDF_PEER_DEVICE_SEEN;
	return flags;
}
EXPORT_SYMBOL_GPL(drbd_md_peer_flags);

/**
 * drbd_md_excess_nodes() - find nodes that do not exist, though flags say so
 * @sb: a checked superblock
 * @own_node_id: own node id
 * @configured: mask of the peers that are configured
 *
 * Versions 9.1.7 to 9.1.12 marked all nodes as existing. No cluster has that
 * many, so marks on all that are not configured are taken as such damage.
 *
 * Return: mask of nodes to clear DRBD_MDF_NODE_EXISTS of; 0 if there is no damage.
 *
 * Source: spec/metadata.md 3.5.
 */
u64 drbd_md_excess_nodes(const struct drbd_sb *sb, int own_node_id, u64 configured)
{
	u64 others = GENMASK_ULL(DRBD_NODES - 1, 0) & ~configured & ~drbd_node_mask(own_node_id);
	int i;

	for (i = 0; i < DRBD_NODES; i++) {
		if (others & drbd_node_mask(i) && !(sb->peers[i].flags & DRBD_MDF_NODE_EXISTS))
			return 0;
	}
	return others;
}
EXPORT_SYMBOL_GPL(drbd_md_excess_nodes);
