/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * The resize command and the resync of the new area; sizes are in sectors
 */
#ifndef DRBD_CORE_RESIZE_H
#define DRBD_CORE_RESIZE_H

#include "types.h"

/**
 * enum drbd_resize_error - resize errors; the values are netlink return codes
 * @DRBD_RESIZE_OK: no error
 * @DRBD_RESIZE_DISK_TOO_SMALL: the local disk is too small
 * @DRBD_RESIZE_RESYNC: a resync or verify is running
 * @DRBD_RESIZE_NO_PRIMARY: an old peer needs an UpToDate Primary to determine
 *	the resync direction
 * @DRBD_RESIZE_NO_DISK: there is no disk
 * @DRBD_RESIZE_NEED_APV_93: a peer is too old to skip the resync
 * @DRBD_RESIZE_INVALID: the stripe size is not a multiple of 4 KiB
 * @DRBD_RESIZE_AL_TOO_BIG: the activity log would be too large
 * @DRBD_RESIZE_AL_TOO_SMALL: the activity log would be too small
 */
enum drbd_resize_error {
	DRBD_RESIZE_OK = 0,
	DRBD_RESIZE_DISK_TOO_SMALL = 111,
	DRBD_RESIZE_RESYNC = 130,
	DRBD_RESIZE_NO_PRIMARY = 131,
	DRBD_RESIZE_NO_DISK = 138,
	DRBD_RESIZE_NEED_APV_93 = 153,
	DRBD_RESIZE_INVALID = 162,
	DRBD_RESIZE_AL_TOO_BIG = 167,
	DRBD_RESIZE_AL_TOO_SMALL = 168,
};

struct drbd_resize_peer {
	enum drbd_cstate conn;
	enum drbd_repl repl;
	unsigned int protocol;
	bool primary;
	enum drbd_disk pdsk;
};

/**
 * struct drbd_resize - a resize command
 * @size: requested size, 0 for the largest possible
 * @no_resync: do not resync the new area
 * @change_al: change the activity log layout to the following
 * @al_stripes: number of stripes
 * @al_stripe_kib: size of a stripe in KiB
 * @disk: local disk state
 * @own_max: largest size that the local disk allows
 * @primary: this node is Primary
 * @peers: all peers
 * @count: number of @peers
 */
struct drbd_resize {
	u64 size;
	bool no_resync;
	bool change_al;
	u32 al_stripes;
	u32 al_stripe_kib;
	enum drbd_disk disk;
	u64 own_max;
	bool primary;
	const struct drbd_resize_peer *peers;
	unsigned int count;
};

/**
 * struct drbd_grow_peer - input of drbd_grow_is_source()
 * @node_id: local node id
 * @peer_id: the peer's node id
 * @primary: this node is Primary
 * @peer_primary: the peer is Primary
 * @protocol: agreed protocol version
 * @resolves: this node resolves conflicts on the connection
 */
struct drbd_grow_peer {
	int node_id;
	int peer_id;
	bool primary;
	bool peer_primary;
	unsigned int protocol;
	bool resolves;
};

enum drbd_resize_error drbd_al_layout_check(u32 stripes, u32 stripe_kib);
enum drbd_resize_error drbd_resize_check(const struct drbd_resize *resize);
u64 drbd_grow_neighbours(u64 diskful, int node_id);
bool drbd_grow_is_source(const struct drbd_grow_peer *p);

#endif
