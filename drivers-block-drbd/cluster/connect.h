/* SPDX-License-Identifier: GPL-2.0-only */
/* Life cycle of a connection */
#ifndef DRBD_CONNECT_H
#define DRBD_CONNECT_H

#include "../state/connection.h"

int drbd_receiver_start(struct drbd_connection *conn);
void drbd_receiver_stop(struct drbd_connection *conn);

#endif
