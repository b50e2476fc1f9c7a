/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Conversion between states and persistent metadata flags
 */
#ifndef DRBD_CORE_META_FLAGS_H
#define DRBD_CORE_META_FLAGS_H

#include "meta_sb.h"

/**
 * struct drbd_md_state - state that determines the device flags
 * @disk: state of the local disk
 * @role: local role
 * @peer_primary: a connected peer is Primary
 * @peer_up_to_date: a peer is UpToDate and stays connected in this change
 * @peer_request: a peer write is in flight or waits for its peer ack
 * @graceful_detach: the disk is Detaching, and not by force
 * @crashed_primary: the node crashed as Primary, and no peer has caught up yet
 * @lost_quorum: quorum was lost as Primary and has not been regained
 * @have_quorum: the device has quorum
 * @v08: the superblock is in the format of DRBD 8.4
 * @peer_has_disk: a connected peer has a disk; used only with @v08
 */
struct drbd_md_state {
	enum drbd_disk disk;
	enum drbd_node_role role;
	bool peer_primary;
	bool peer_up_to_date;
	bool peer_request;
	bool graceful_detach;
	bool crashed_primary;
	bool lost_quorum;
	bool have_quorum;
	bool v08;
	bool peer_has_disk;
};

/**
 * struct drbd_md_peer_state - state that determines the flags of a peer
 * @repl: replication state
 * @disk: state of the peer's disk
 * @fencing: the fencing policy is not dont-care
 * @no_bitmap: the peer is configured not to have a bitmap
 */
struct drbd_md_peer_state {
	enum drbd_repl repl;
	enum drbd_disk disk;
	bool fencing;
	bool no_bitmap;
};

enum drbd_disk drbd_md_initial_disk(u32 flags, bool may_be_up_to_date);
bool drbd_md_degraded(u32 flags, u32 peer_flags, enum drbd_node_role role);

u32 drbd_md_device_flags(u32 flags, const struct drbd_md_state *state);
u32 drbd_md_flags_to_store(u32 stored, u32 flags, bool settled);
bool drbd_md_bits_lost(u32 flags);
u64 drbd_md_resync_peers(const struct drbd_sb *sb);
u32 drbd_md_peer_flags(u32 flags, const struct drbd_md_peer_state *state);
u64 drbd_md_excess_nodes(const struct drbd_sb *sb, int own_node_id, u64 configured);

#endif
