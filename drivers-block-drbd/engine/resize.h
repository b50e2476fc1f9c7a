/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Size negotiation and the resize command
 */
#ifndef DRBD_ENGINE_RESIZE_H
#define DRBD_ENGINE_RESIZE_H

#include "../core/sizes.h"
#include "../core/twopc.h"
#include "../netlink/command.h"
#include "connection.h"

/**
 * struct drbd_resize_request - a resize command in progress
 * @dev: the device; the command holds a disk reference
 * @user_size: requested size in sectors, 0 for the largest possible
 * @flags: DRBD_SIZE_*
 * @own_max: largest size that our disk allows, in sectors
 * @possible: output: largest size that all disks allow, in sectors
 * @err: output: an &enum drbd_ret error, or 0
 */
struct drbd_resize_request {
	struct drbd_device *dev;
	u64 user_size;
	unsigned int flags;
	u64 own_max;
	u64 possible;
	int err;
};

int drbd_resize(struct drbd_cmd *cmd, const struct drbd_resize_parms *parms);
int drbd_got_sizes(struct drbd_peer_device *pd, const struct drbd_wire_sizes *sizes);
int drbd_sizes_handshake(struct drbd_peer_device *pd, const struct drbd_wire_state *state);
int drbd_sizes_peer_state(struct drbd_peer_device *pd, const struct drbd_wire_state *state);
void drbd_sizes_to_send(struct drbd_peer_device *pd, u64 own_max, struct drbd_wire_sizes *sizes);
void drbd_sizes_forget(struct drbd_peer_device *pd);
void drbd_volume_wait_size(struct drbd_device *dev, u64 sector, u32 bytes);

/* Two-phase commit hooks */
void drbd_resize_ask(const struct drbd_resize_request *r, struct drbd_twopc_request *req);
void drbd_resize_answer(struct drbd_resource *res, int volume, struct drbd_twopc_local *local);
enum drbd_rv drbd_resize_decide(struct drbd_resize_request *r,
				const struct drbd_twopc_reply *reply, u64 *size);
enum drbd_rv drbd_resize_apply(struct drbd_resource *res, const struct drbd_twopc_msg *msg,
			       const struct drbd_twopc_apply *apply);

#endif
