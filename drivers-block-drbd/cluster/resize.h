/* SPDX-License-Identifier: GPL-2.0-only */
/* Size negotiation and the resize command */
#ifndef DRBD_RESIZE_H
#define DRBD_RESIZE_H

#include "../proto/names.h"
#include "../state/connection.h"
#include "twopc_rules.h"

struct drbd_cmd;
struct drbd_resize_parms;

/* A resize command in progress; sizes are in sectors */
struct drbd_resize_request {
	struct drbd_device *dev;	/* with a disk reference held */
	u64 user_size;			/* 0 for the largest possible */
	unsigned int flags;		/* DRBD_SIZE_* */
	u64 own_max;			/* limit of the local disk */
	u64 possible;			/* output: limit of all disks */
	int err;			/* output: enum drbd_ret, or 0 */
};

int drbd_resize(struct drbd_cmd *cmd, const struct drbd_resize_parms *parms);
int drbd_got_sizes(struct drbd_peer_device *pd,
		   const struct drbd_wire_sizes *sizes);
int drbd_sizes_handshake(struct drbd_peer_device *pd,
			 const struct drbd_wire_state *state);
int drbd_sizes_peer_state(struct drbd_peer_device *pd,
			  const struct drbd_wire_state *state);
int drbd_send_sizes(struct drbd_peer_device *pd, unsigned int flags);
void drbd_sizes_reset(struct drbd_peer_device *pd);

/* Two-phase commit hooks */
void drbd_resize_fill_request(const struct drbd_resize_request *r,
			      struct drbd_twopc_request *req);
void drbd_resize_prepare_reply(struct drbd_resource *res, int volume,
			       struct drbd_twopc_local *local);
enum drbd_rv drbd_resize_decide(struct drbd_resize_request *r,
				const struct drbd_twopc_reply *reply,
				u64 *size);
enum drbd_rv drbd_resize_apply(struct drbd_resource *res,
			       const struct drbd_twopc_msg *msg,
			       const struct drbd_twopc_apply *apply);

#endif
