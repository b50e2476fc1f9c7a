/* SPDX-License-Identifier: GPL-2.0-only */
/* Network paths and namespaces */
#ifndef DRBD_NETNS_H
#define DRBD_NETNS_H

#include "../state/connection.h"

int drbd_netns_init(void);
void drbd_netns_exit(void);

int drbd_path_add(struct drbd_cmd *cmd, struct drbd_connection *conn,
		  const struct drbd_path_addrs *ends);
struct drbd_path *drbd_path_find(struct drbd_connection *conn,
				 const struct drbd_path_addrs *ends,
				 unsigned int *count);

#endif
