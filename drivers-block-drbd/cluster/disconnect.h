/* SPDX-License-Identifier: GPL-2.0-only */
/* Disconnecting at the request of the admin */
#ifndef DRBD_DISCONNECT_H
#define DRBD_DISCONNECT_H

#include "../state/admin.h"
#include "../state/connection.h"

int drbd_conn_disconnect(struct drbd_connection *conn, bool force,
			 const char *cause, struct drbd_cmd *cmd);
int drbd_down_disconnect_all(struct drbd_cmd *cmd, struct drbd_resource *res);

#endif
