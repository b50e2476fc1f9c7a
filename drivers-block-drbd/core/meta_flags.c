// SPDX-License-Identifier: GPL-2.0-only
/*
 * Conversion between states and persistent metadata flags
 *
 * The flags preserve what is needed after a restart and are recomputed on each
 * state change:
 * - CONSISTENT and WAS_UP_TO_DATE determine the disk state at the next attach.
 *   A failing or detaching disk keeps them, but loses WAS_UP_TO_DATE if a
 *   Primary continues with the data of an UpToDate peer.
 * - PRIMARY_IND means that local or peer writes may have been in flight, so the
 *   activity log must be applied. CRASHED_PRIMARY means that they were local.
 *   Confusing the two loses data or causes a needless resync.
 * - AL_CLEAN is set by drbdmeta and cleared as soon as the disk is attached.
 */

#include <linux/bits.h>
#include <linux/export.h>

#include "meta_flags.h"

/* @may_be_up_to_date: as far as is known, no peer can have newer data. */
enum drbd_disk drbd_md_initial_disk(u32 flags, bool may_be_up_to_date)
{
	if (!(flags & DRBD_MDF_CONSISTENT))
		return DRBD_D_INCONSISTENT;
	if (!(flags & DRBD_MDF_WAS_UP_TO_DATE))
		return DRBD_D_OUTDATED;
	return may_be_up_to_date ? DRBD_D_UP_TO_DATE : DRBD_D_CONSISTENT;
}
EXPORT_SYMBOL_GPL(drbd_md_initial_disk);

/* Was this a degraded Primary, so that degr-wfc-timeout applies? */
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

/*
 * The device flags after a state change. They do not change without a disk or
 * while Negotiating. DRBD_MDF_AL_DISABLED is managed elsewhere.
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

/*
 * Keep PRIMARY_IND on disk until all that the activity log covers is in the
 * on-disk bitmap (@settled); without the flag, the log is ignored after a
 * crash. If the result differs from @flags, the caller writes the bitmap and
 * then the superblock again.
 */
u32 drbd_md_flags_to_store(u32 stored, u32 flags, bool settled)
{
	return settled ? flags : flags | (stored & DRBD_MDF_PRIMARY_IND);
}
EXPORT_SYMBOL_GPL(drbd_md_flags_to_store);

/*
 * A Primary that crashed with the activity log disabled has lost out-of-sync
 * bits that were only in memory. All bits must then be considered set.
 */
bool drbd_md_bits_lost(u32 flags)
{
	const u32 all = DRBD_MDF_CRASHED_PRIMARY | DRBD_MDF_PRIMARY_IND | DRBD_MDF_AL_DISABLED;

	return (flags & all) == all;
}
EXPORT_SYMBOL_GPL(drbd_md_bits_lost);

/*
 * Mask of the peers whose bits must be copied to all slots after a crash.
 *
 * A sync target has the bits for its source on disk before the first block
 * arrives. That other peers lack the resynced blocks is only recorded when the
 * bitmap page is written, together with clearing the source's bits. Whatever is
 * still set for a peer that was connected may thus differ from all peers.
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

/*
 * The flags of a peer after a state change. Only for peers with a bitmap slot,
 * and not while the local disk is Negotiating.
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

/*
 * DRBD 9.1.7 to 9.1.12 set DRBD_MDF_NODE_EXISTS for all node ids. If every
 * unconfigured node has the flag, return their mask so that it can be cleared.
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
