/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Persistent metadata flags
 */
#ifndef DRBD_FLAG_RULES_H
#define DRBD_FLAG_RULES_H

#include <linux/bits.h>

#include "vector_rules.h"

/* Device flags; bits 2, 3 and 5 are only used in v08 metadata. */
#define DRBD_MDF_CONSISTENT		BIT(0)
/* writes may be in flight, also from a peer: drbdmeta must apply the log */
#define DRBD_MDF_PRIMARY_IND		BIT(1)
#define DRBD_MDF_WAS_UP_TO_DATE		BIT(4)
/*
 * this node is Primary, or has crashed as one and not resynced since; after a
 * crash, it causes a resync even if the current UUIDs are equal
 */
#define DRBD_MDF_CRASHED_PRIMARY	BIT(6)
/* drbdmeta has applied the log; an attach is refused without it */
#define DRBD_MDF_AL_CLEAN		BIT(7)
/* the activity log is off, so a crash of a Primary takes a full resync */
#define DRBD_MDF_AL_DISABLED		BIT(8)
/* preserves &drbd_dev_vals.primary_lost_quorum */
#define DRBD_MDF_PRIMARY_LOST_QUORUM	BIT(9)
/* a node that had quorum as the only member keeps it after a restart */
#define DRBD_MDF_HAVE_QUORUM		BIT(10)
/* Has followed a Primary with protocol C; some peer has A or B. */
#define DRBD_MDF_SYNC_MIRROR		BIT(24)
/*
 * The data has crossed a link with protocol A or B. It may lack flushed writes,
 * unless DRBD_MDF_SYNC_MIRROR is set too.
 */
#define DRBD_MDF_REMOTE_COPY		BIT(25)
/*
 * The disk had all flushed writes of a lost Primary, until a resync from a peer
 * that may lag. Its protocol C peers still have them.
 */
#define DRBD_MDF_OVERWRITTEN		BIT(26)
/*
 * DRBD_MDF_OVERWRITTEN on the crashed Primary itself. Unlike a mirror, that
 * cannot have been behind its sync source.
 */
#define DRBD_MDF_OVERWRITTEN_PRIMARY	BIT(27)
/*
 * The node has stayed up without this disk, and may have voted for writes that
 * the metadata knows nothing of.
 */
#define DRBD_MDF_DETACHED_VOTER		BIT(28)
/* The outdate command is in force, and a lost Primary may rely on that. */
#define DRBD_MDF_FENCED			BIT(29)

/* Device flags of version 8 that are peer flags in version 9 */
#define DRBD_MDF_V08_CONNECTED_IND	BIT(2)
#define DRBD_MDF_V08_FULL_SYNC		BIT(3)
#define DRBD_MDF_V08_PEER_OUT_DATED	BIT(5)

/* Peer flags */
/*
 * after a crash: the peer may have been the sync source, so its bits are added
 * to the other slots of an Inconsistent disk; without it, drbdadm may wait less
 * long for the peer (degr-wfc-timeout)
 */
#define DRBD_MDF_PEER_CONNECTED		BIT(0)
/*
 * was last seen Outdated or Inconsistent; while absent, it is assumed not to
 * have newer data, both for quorum and for making this disk UpToDate
 */
#define DRBD_MDF_PEER_OUTDATED		BIT(1)
/* has a fencing policy, so its absence can keep this disk from UpToDate */
#define DRBD_MDF_PEER_FENCING		BIT(2)
#define DRBD_MDF_PEER_FULL_SYNC		BIT(3)	/* set all bits on attach */
/* was seen with a disk, so it may have newer data even if it is Diskless now */
#define DRBD_MDF_PEER_DEVICE_SEEN	BIT(4)
/* on disk only: the node is in &drbd_cluster.last_primaries */
#define DRBD_MDF_PEER_LAST_PRIMARY	BIT(15)
/* the node id is in use, so it counts for quorum even without a slot */
#define DRBD_MDF_NODE_EXISTS		BIT(16)
/* on disk only: holds &drbd_uuid_slot.stale_tag */
#define DRBD_MDF_PEER_STALE_TAG		GENMASK(30, 17)
/* the node has a bitmap slot; only in memory, derived on attach */
#define DRBD_MDF_HAVE_BITMAP		BIT(31)
/*
 * On disk, the same bit says that the node's bitmap slot marks every block that
 * has changed since its bitmap UUID: no resync has cleared any of these bits.
 * DRBD 9.3 clears this bit in each superblock that it writes, so unlike a new
 * flag, it cannot become stale.
 */
#define DRBD_MDF_PEER_COMPLETE		DRBD_MDF_HAVE_BITMAP

enum drbd_disk drbd_md_initial_disk(u32 flags, bool may_be_up_to_date);
bool drbd_md_still_fenced(const struct drbd_state_vector *s, u32 flags);
u32 drbd_md_device_flags(const struct drbd_state_vector *s, unsigned int d);
u32 drbd_md_peer_flags(const struct drbd_state_vector *s, unsigned int d,
		       unsigned int c);

#endif
