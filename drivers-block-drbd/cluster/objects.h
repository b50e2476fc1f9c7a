/* SPDX-License-Identifier: GPL-2.0-only */
/* Creation and removal of resources, connections and devices */
#ifndef DRBD_OBJECTS_H
#define DRBD_OBJECTS_H

#include "../state/connection.h"
#include "../state/option_rules.h"
#include "../state/resource.h"

extern const struct block_device_operations drbd_blkdev_ops;

struct drbd_resource *drbd_resource_create(const char *name,
					   const struct drbd_res_opts *opts);
void drbd_resource_unlink(struct drbd_resource *res);
struct drbd_connection *
drbd_connection_create(struct drbd_resource *res, int node_id,
		       const struct drbd_net_conf *conf);
int drbd_connection_set_conf(struct drbd_connection *conn,
			     const struct drbd_net_conf *conf);
void drbd_connection_unregister(struct drbd_connection *conn);
struct drbd_device *drbd_device_create(struct drbd_resource *res, u32 minor,
				       int volume,
				       const struct drbd_device_conf *conf);
void drbd_device_unregister(struct drbd_device *dev);

#endif
