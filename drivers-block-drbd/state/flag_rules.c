// SPDX-License-Identifier: GPL-2.0-only
/*
 * Conversion between states and persistent metadata flags
 *
 * The DRBD_MDF_* flags preserve what is needed after a restart and are
 * recomputed on each state change:
 * - CONSISTENT and WAS_UP_TO_DATE determine the disk state at the next attach.
 *   A failing or detaching disk keeps them, but loses WAS_UP_TO_DATE if a
 *   Primary continues with the data of an UpToDate peer.
 * - PRIMARY_IND means that local or peer writes may have been in flight, so the
 *   activity log must be applied. CRASHED_PRIMARY means that this node was
 *   Primary then. Confusing the two loses data or causes a needless resync.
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

/*
 * Does a disk that attaches with @flags bring an outdate command along? Not if
 * all peers are connected, which ends it; see drbd_state_fencer_returns(). Nor
 * if it has been raised since, by a driver that does not clear the flag.
 */
bool drbd_md_still_fenced(const struct drbd_state_vector *s, u32 flags)
{
	bool absent = !s->nconn;
	unsigned int c;

	for (c = 0; c < s->nconn; c++)
		absent |= s->conn[c].old.cstate != DRBD_C_CONNECTED;
	return absent && flags & DRBD_MDF_FENCED &&
	       !(flags & DRBD_MDF_WAS_UP_TO_DATE);
}

static u32 md_assign_flag(u32 flags, u32 flag, bool on)
{
	return on ? flags | flag : flags & ~flag;
}

static u32 md_data_flags(u32 flags, const struct drbd_state_vector *s,
			 unsigned int d)
{
	enum drbd_disk disk = s->dev[d].new.disk;
	unsigned int c;

	if (disk >= DRBD_D_INCONSISTENT) {
		flags = md_assign_flag(flags, DRBD_MDF_CONSISTENT,
				       disk > DRBD_D_INCONSISTENT);
		return md_assign_flag(flags, DRBD_MDF_WAS_UP_TO_DATE,
				      disk > DRBD_D_OUTDATED);
	}
	if (s->new.role != DRBD_ROLE_PRIMARY && !drbd_state_peer_is_primary(s))
		return flags;
	for (c = 0; c < s->nconn; c++) {
		if (s->conn[c].new.cstate == DRBD_C_CONNECTED &&
		    drbd_state_pd(s, d, c)->new.disk == DRBD_D_UP_TO_DATE)
			flags &= ~DRBD_MDF_WAS_UP_TO_DATE;
	}
	return flags;
}

static bool md_peer_has_disk(const struct drbd_state_pd *pd)
{
	return pd->new.disk >= DRBD_D_INCONSISTENT &&
	       pd->new.disk != DRBD_D_UNKNOWN;
}

/*
 * In v08 metadata, DRBD_MDF_PRIMARY_IND makes the node a crashed Primary at
 * the next attach. A Secondary must not claim that while the activity log of
 * its peer covers the writes: after both have crashed, the resync could run
 * from the Secondary to the Primary.
 */
static bool md_covers_peer_writes(const struct drbd_state_vector *s,
				  unsigned int d)
{
	const struct drbd_state_pd *pd;

	drbd_state_for_each_pd(s, d, pd) {
		if (s->dev[d].md_v08 && md_peer_has_disk(pd))
			return false;
	}
	return true;
}

static u32 md_primary_flags(u32 flags, const struct drbd_state_vector *s,
			    unsigned int d)
{
	const struct drbd_dev_vals *dev = &s->dev[d].new;
	bool graceful = dev->disk == DRBD_D_DETACHING && !dev->forced_detach;
	bool primary = s->new.role == DRBD_ROLE_PRIMARY;
	bool peers = md_covers_peer_writes(s, d);

	if (primary || (peers && drbd_state_peer_is_primary(s)))
		flags |= DRBD_MDF_PRIMARY_IND;
	else if (!(peers && s->peer_requests) && !s->own_writes &&
		 (graceful || dev->disk >= DRBD_D_INCONSISTENT))
		flags &= ~DRBD_MDF_PRIMARY_IND;
	/* Without a log, only a full resync finds writes still in flight. */
	if (s->dev[d].unlogged_writes)
		graceful = false;
	return md_assign_flag(flags, DRBD_MDF_CRASHED_PRIMARY,
			      dev->crashed_primary ||
			      (primary && !graceful && !s->dev[d].md_v08));
}

/* With two Primaries, one such link is enough to miss flushed writes. */
static bool md_follows_async(const struct drbd_state_conn *conn)
{
	return conn->async && conn->new.peer_role == DRBD_ROLE_PRIMARY;
}

/* The flag outlasts the loss of the Primary, until all peers are in sync. */
static bool md_is_sync_mirror(const struct drbd_state_vector *s, unsigned int d)
{
	bool async_peer = false, unsettled = !s->nconn;
	unsigned int c;

	if (s->new.role == DRBD_ROLE_PRIMARY)
		return false;
	for (c = 0; c < s->nconn; c++) {
		const struct drbd_state_conn *conn = &s->conn[c];

		if (md_follows_async(conn))
			return false;
		async_peer |= conn->async;
		if (conn->new.cstate != DRBD_C_CONNECTED ||
		    drbd_state_pd(s, d, c)->new.repl != DRBD_R_ESTABLISHED)
			unsettled = true;
	}
	if (drbd_state_peer_is_primary(s))
		return async_peer;
	/* An Outdated disk has yet to be compared with its connected peers. */
	unsettled |= s->dev[d].new.disk == DRBD_D_OUTDATED;
	return unsettled && s->dev[d].md_flags & DRBD_MDF_SYNC_MIRROR;
}

/* A peer that has seen the demotion of a Primary has got all of its writes. */
static bool md_is_remote_copy(const struct drbd_state_vector *s, unsigned int d)
{
	bool remote = s->dev[d].md_flags & DRBD_MDF_REMOTE_COPY;
	unsigned int c;

	if (s->new.role == DRBD_ROLE_PRIMARY)
		return false;
	for (c = 0; c < s->nconn; c++) {
		const struct drbd_state_conn *conn = &s->conn[c];

		if (md_follows_async(conn))
			return true;
		if (conn->old.peer_role == DRBD_ROLE_PRIMARY &&
		    conn->new.peer_role == DRBD_ROLE_SECONDARY)
			remote = false;
	}
	return remote && !drbd_state_peer_is_primary(s);
}

/* Once there is good data with quorum, the UUIDs and stale tags take over. */
static bool md_is_detached_voter(const struct drbd_state_vector *s,
				 unsigned int d)
{
	const struct drbd_state_dev *dev = &s->dev[d];
	bool was = dev->md_flags & DRBD_MDF_DETACHED_VOTER;

	if (dev->new.disk >= DRBD_D_INCONSISTENT)
		return was && !(dev->new.quorum &&
				drbd_state_has_good_data(s, d, DRBD_NEW));
	if (dev->new.disk == DRBD_D_DETACHING && !dev->new.forced_detach &&
	    dev->going_down)
		return was;
	return was || s->quorum_on;
}

/*
 * It takes a second peer to undo fencing; see keep_disk_fenced(). The flag
 * outlasts the connections, which "down" deletes before it detaches.
 */
static bool md_is_fenced(const struct drbd_state_vector *s, unsigned int d)
{
	const struct drbd_state_dev *dev = &s->dev[d];
	bool fenced = dev->md_flags & DRBD_MDF_FENCED;
	unsigned int c;

	for (c = 0; c < s->nconn; c++)
		fenced |= s->nconn > 1 && drbd_state_relies_on_fencing(s, c);
	return fenced && dev->outdated && dev->new.disk <= DRBD_D_OUTDATED;
}

/*
 * The flags of device @d in the new state. They do not change without a disk or
 * while Negotiating. DRBD_MDF_AL_DISABLED is left as it is.
 */
u32 drbd_md_device_flags(const struct drbd_state_vector *s, unsigned int d)
{
	const struct drbd_dev_vals *dev = &s->dev[d].new;
	u32 flags = s->dev[d].md_flags;

	if (dev->disk < DRBD_D_DETACHING || dev->disk == DRBD_D_NEGOTIATING)
		return flags;
	flags = md_data_flags(flags, s, d);
	flags = md_primary_flags(flags, s, d) & ~DRBD_MDF_AL_CLEAN;
	if (s->dev[d].md_v08)
		return flags;
	flags = md_assign_flag(flags, DRBD_MDF_SYNC_MIRROR,
			       md_is_sync_mirror(s, d));
	flags = md_assign_flag(flags, DRBD_MDF_REMOTE_COPY,
			       md_is_remote_copy(s, d));
	if (s->new.role == DRBD_ROLE_PRIMARY || drbd_state_peer_is_primary(s))
		flags &= ~DRBD_MDF_OVERWRITTEN;
	if (!(flags & DRBD_MDF_OVERWRITTEN))
		flags &= ~DRBD_MDF_OVERWRITTEN_PRIMARY;
	else if (dev->crashed_primary)
		flags |= DRBD_MDF_OVERWRITTEN_PRIMARY;
	flags = md_assign_flag(flags, DRBD_MDF_DETACHED_VOTER,
			       md_is_detached_voter(s, d));
	flags = md_assign_flag(flags, DRBD_MDF_FENCED, md_is_fenced(s, d));
	flags = md_assign_flag(flags, DRBD_MDF_PRIMARY_LOST_QUORUM,
			       dev->primary_lost_quorum);
	return md_assign_flag(flags, DRBD_MDF_HAVE_QUORUM, dev->have_quorum);
}

/*
 * Can the sync target @pd become UpToDate before we have stored that? It only
 * waits for a Primary. If a Secondary crashed just then, it would come back
 * with quorum although it lacks that vote.
 */
static bool md_peer_may_finish(const struct drbd_state_vector *s,
			       const struct drbd_state_pd *pd)
{
	if (pd->new.repl == DRBD_R_OFF)
		return false;
	return pd->finishing ||
	       (s->quorum_on && s->new.role != DRBD_ROLE_PRIMARY);
}

/*
 * The flags of peer @c in the new state; they only change if it has a bitmap
 * slot. Not to be called while the local disk is Negotiating.
 */
u32 drbd_md_peer_flags(const struct drbd_state_vector *s, unsigned int d,
		       unsigned int c)
{
	const struct drbd_state_pd *pd = drbd_state_pd(s, d, c);
	u32 flags = s->dev[d].slot_flags[s->conn[c].node_id];
	enum drbd_disk disk = pd->new.disk;

	if (!(flags & DRBD_MDF_HAVE_BITMAP))
		return flags;
	flags = md_assign_flag(flags, DRBD_MDF_PEER_CONNECTED,
			       pd->new.repl > DRBD_R_OFF);
	flags = md_assign_flag(flags, DRBD_MDF_PEER_OUTDATED,
			       disk == DRBD_D_OUTDATED ||
			       (disk == DRBD_D_INCONSISTENT &&
				!md_peer_may_finish(s, pd)));
	flags = md_assign_flag(flags, DRBD_MDF_PEER_FENCING,
			       s->conn[c].fencing != DRBD_FENCING_DONT_CARE);
	if (md_peer_has_disk(pd))
		flags |= DRBD_MDF_PEER_DEVICE_SEEN;
	else if (disk == DRBD_D_DISKLESS && !pd->bitmap)
		flags &= ~DRBD_MDF_PEER_DEVICE_SEEN;
	return flags;
}
