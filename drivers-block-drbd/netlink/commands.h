/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Admin commands and role changes
 */
#ifndef DRBD_COMMANDS_H
#define DRBD_COMMANDS_H

#include "../state/connection.h"
#include "../state/resource.h"
#include "command.h"

bool drbd_dump_resource(struct drbd_resource *res,
			struct drbd_resource_dump *dump);
bool drbd_dump_device(struct drbd_resource *res, s32 after,
		      struct drbd_device_dump *dump);
bool drbd_dump_connection(struct drbd_resource *res, s32 after,
			  struct drbd_connection_dump *dump);
bool drbd_dump_peer_device(struct drbd_resource *res, s32 volume,
			   s32 peer_node_id,
			   struct drbd_peer_device_dump *dump);
int drbd_snapshot_all_resources(struct list_head *list);

#endif
