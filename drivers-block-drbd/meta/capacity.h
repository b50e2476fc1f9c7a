/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Device size and queue limits
 */
#ifndef DRBD_CAPACITY_H
#define DRBD_CAPACITY_H

#include "../state/connection.h"
#include "../state/device.h"

struct drbd_resize_args {
	u64 sectors;
	bool clean;	/* the added area is identical on all nodes */
	u32 al_stripes;	/* 0 keeps the activity log layout */
	u32 al_stripe_size_4k;
};

int drbd_volume_resize(struct drbd_device *dev,
		       const struct drbd_resize_args *to);
int drbd_volume_check_limits(struct drbd_peer_device *pd,
			     const struct drbd_wire_sizes *sizes);
void drbd_update_limits(struct drbd_device *dev);
void drbd_volume_fix_block_size(struct drbd_device *dev, bool fixed);
u32 drbd_volume_max_bio(struct drbd_device *dev, unsigned int protocol);

#endif
