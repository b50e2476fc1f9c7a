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

#include "flag_rules.h"

/* @may_be_up_to_date: as far as is known, no peer can have newer data. */
enum drbd_disk drbd_md_initial_disk(u32 flags, bool may_be_up_to_date)
{
	if (!(flags & DRBD_MDF_CONSISTENT))
		return DRBD_D_INCONSISTENT;
	if (!(flags & DRBD_MDF_WAS_UP_TO_DATE))
		return DRBD_D_OUTDATED;
	return may_be_up_to_date ? DRBD_D_UP_TO_DATE : DRBD_D_CONSISTENT;
}

static u32 md_assign_flag(u32 flags, u32 flag, bool on)
{
	return on ? flags | flag : flags & ~flag;
}

static u32 md_data_flags(u32 flags, const struct drbd_md_state *state)
{
	bool primary = state->role == DRBD_ROLE_PRIMARY || state->peer_primary;

	if (state->disk >= DRBD_D_INCONSISTENT) {
		flags = md_assign_flag(flags, DRBD_MDF_CONSISTENT,
				       state->disk > DRBD_D_INCONSISTENT);
		return md_assign_flag(flags, DRBD_MDF_WAS_UP_TO_DATE,
				      state->disk > DRBD_D_OUTDATED);
	}
	if (primary && state->peer_up_to_date)
		flags &= ~DRBD_MDF_WAS_UP_TO_DATE;
	return flags;
}

static u32 md_primary_flags(u32 flags, const struct drbd_md_state *state)
{
	bool primary = state->role == DRBD_ROLE_PRIMARY;

	if (primary || state->peer_primary)
		flags |= DRBD_MDF_PRIMARY_IND;
	else if (!state->peer_request &&
		 (state->graceful_detach || state->disk >= DRBD_D_INCONSISTENT))
		flags &= ~DRBD_MDF_PRIMARY_IND;
	return md_assign_flag(flags, DRBD_MDF_CRASHED_PRIMARY,
			      state->crashed_primary ||
			      (primary && !state->graceful_detach));
}

/*
 * In v08 metadata, DRBD_MDF_PRIMARY_IND makes the node a crashed Primary at
 * the next attach. A Secondary must not claim that while the activity log of
 * its peer covers the writes: after both have crashed, the resync could run
 * from the Secondary to the Primary.
 */
static u32 md_primary_flags_v08(u32 flags, const struct drbd_md_state *state)
{
	struct drbd_md_state own = *state;

	if (state->peer_has_disk) {
		own.peer_primary = false;
		own.peer_request = false;
	}
	return md_assign_flag(md_primary_flags(flags, &own),
			      DRBD_MDF_CRASHED_PRIMARY, state->crashed_primary);
}

/*
 * The device flags after a state change. They do not change without a disk or
 * while Negotiating. DRBD_MDF_AL_DISABLED is managed elsewhere.
 */
u32 drbd_md_device_flags(u32 flags, const struct drbd_md_state *state)
{
	if (state->disk < DRBD_D_DETACHING || state->disk == DRBD_D_NEGOTIATING)
		return flags;
	flags = md_data_flags(flags, state);
	if (state->v08)
		return md_primary_flags_v08(flags, state) & ~DRBD_MDF_AL_CLEAN;
	flags = md_primary_flags(flags, state);
	flags = md_assign_flag(flags, DRBD_MDF_PRIMARY_LOST_QUORUM,
			       state->lost_quorum);
	flags = md_assign_flag(flags, DRBD_MDF_HAVE_QUORUM, state->have_quorum);
	return flags & ~DRBD_MDF_AL_CLEAN;
}

/*
 * The flags of a peer after a state change. Only for peers with a bitmap slot,
 * and not while the local disk is Negotiating.
 */
u32 drbd_md_peer_flags(u32 flags, const struct drbd_md_peer_state *state)
{
	enum drbd_disk disk = state->disk;

	flags = md_assign_flag(flags, DRBD_MDF_PEER_CONNECTED,
			       state->repl > DRBD_R_OFF);
	flags = md_assign_flag(flags, DRBD_MDF_PEER_OUTDATED,
			       disk == DRBD_D_INCONSISTENT ||
			       disk == DRBD_D_OUTDATED);
	flags = md_assign_flag(flags, DRBD_MDF_PEER_FENCING, state->fencing);
	if (disk >= DRBD_D_INCONSISTENT && disk != DRBD_D_UNKNOWN)
		flags |= DRBD_MDF_PEER_DEVICE_SEEN;
	else if (disk == DRBD_D_DISKLESS && state->no_bitmap)
		flags &= ~DRBD_MDF_PEER_DEVICE_SEEN;
	return flags;
}
