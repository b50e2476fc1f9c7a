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
/* this node is Primary, or has crashed as one and not resynced since */
#define DRBD_MDF_CRASHED_PRIMARY	BIT(6)
#define DRBD_MDF_AL_CLEAN		BIT(7)
#define DRBD_MDF_AL_DISABLED		BIT(8)
#define DRBD_MDF_PRIMARY_LOST_QUORUM	BIT(9)
#define DRBD_MDF_HAVE_QUORUM		BIT(10)

/* Device flags of version 8 that are peer flags in version 9 */
#define DRBD_MDF_V08_CONNECTED_IND	BIT(2)
#define DRBD_MDF_V08_FULL_SYNC		BIT(3)
#define DRBD_MDF_V08_PEER_OUT_DATED	BIT(5)

/* Peer flags */
#define DRBD_MDF_PEER_CONNECTED		BIT(0)
#define DRBD_MDF_PEER_OUTDATED		BIT(1)
#define DRBD_MDF_PEER_FENCING		BIT(2)
#define DRBD_MDF_PEER_FULL_SYNC		BIT(3)
#define DRBD_MDF_PEER_DEVICE_SEEN	BIT(4)
#define DRBD_MDF_NODE_EXISTS		BIT(16)
/* the node has a bitmap slot; derived on attach, never in struct drbd_sb */
#define DRBD_MDF_HAVE_BITMAP		BIT(31)
/*
 * The same bit on disk; see &drbd_sb.complete. DRBD 9.3 clears it in each
 * superblock that it writes, so unlike a new flag, it cannot become stale.
 */
#define DRBD_MDF_PEER_COMPLETE		DRBD_MDF_HAVE_BITMAP

enum drbd_disk drbd_md_initial_disk(u32 flags, bool may_be_up_to_date);
u32 drbd_md_device_flags(const struct drbd_state_vector *s, unsigned int d);
u32 drbd_md_peer_flags(const struct drbd_state_vector *s, unsigned int d,
		       unsigned int c);

#endif
