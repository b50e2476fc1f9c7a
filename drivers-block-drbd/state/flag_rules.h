/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Persistent metadata flags
 */
#ifndef DRBD_FLAG_RULES_H
#define DRBD_FLAG_RULES_H

#include <linux/bits.h>

#include "../proto/names.h"

/* Device flags; for bits 2, 3 and 5 see below. */
#define DRBD_MDF_CONSISTENT		BIT(0)
#define DRBD_MDF_PRIMARY_IND		BIT(1)
#define DRBD_MDF_WAS_UP_TO_DATE		BIT(4)
#define DRBD_MDF_CRASHED_PRIMARY	BIT(6)
#define DRBD_MDF_AL_CLEAN		BIT(7)
#define DRBD_MDF_AL_DISABLED		BIT(8)
#define DRBD_MDF_PRIMARY_LOST_QUORUM	BIT(9)
#define DRBD_MDF_HAVE_QUORUM		BIT(10)

/* Device flags of version 8 that are peer flags in version 9 */
#define DRBD_MDF_V08_CONNECTED_IND	BIT(2)
#define DRBD_MDF_V08_FULL_SYNC		BIT(3)
#define DRBD_MDF_V08_PEER_OUT_DATED	BIT(5)

/* Peer flags; DRBD_MDF_HAVE_BITMAP exists in memory only. */
#define DRBD_MDF_PEER_CONNECTED		BIT(0)
#define DRBD_MDF_PEER_OUTDATED		BIT(1)
#define DRBD_MDF_PEER_FENCING		BIT(2)
#define DRBD_MDF_PEER_FULL_SYNC		BIT(3)
#define DRBD_MDF_PEER_DEVICE_SEEN	BIT(4)
#define DRBD_MDF_NODE_EXISTS		BIT(16)
#define DRBD_MDF_HAVE_BITMAP		BIT(31)

/* State that determines the device flags */
struct drbd_md_state {
	enum drbd_disk disk;
	enum drbd_node_role role;
	bool peer_primary;	/* a connected peer is Primary */
	/* a peer is UpToDate and stays connected in this change */
	bool peer_up_to_date;
	/* a peer write is in flight or waits for its peer ack */
	bool peer_request;
	bool graceful_detach;	/* the disk is Detaching, and not by force */
	/* the node crashed as Primary, and no peer has caught up yet */
	bool crashed_primary;
	/* quorum was lost as Primary and has not been regained */
	bool lost_quorum;
	bool have_quorum;
	bool v08; /* the superblock is in the format of DRBD 8.4 */
	/* a connected peer has a disk; used only with @v08 */
	bool peer_has_disk;
};

/* State that determines the flags of a peer */
struct drbd_md_peer_state {
	enum drbd_repl repl;
	enum drbd_disk disk; /* state of the peer's disk */
	bool fencing;	/* the fencing policy is not dont-care */
	bool no_bitmap;	/* the peer is configured not to have a bitmap */
};

enum drbd_disk drbd_md_initial_disk(u32 flags, bool may_be_up_to_date);
u32 drbd_md_device_flags(u32 flags, const struct drbd_md_state *state);
u32 drbd_md_peer_flags(u32 flags, const struct drbd_md_peer_state *state);

#endif
