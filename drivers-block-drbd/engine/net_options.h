/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Changing connection options
 */
#ifndef DRBD_ENGINE_NET_OPTIONS_H
#define DRBD_ENGINE_NET_OPTIONS_H

#include "../netlink/command.h"
#include "connection.h"

struct drbd_packet;

int drbd_net_options_set(struct drbd_cmd *cmd, const struct drbd_option_change *change);
int drbd_got_protocol_update(struct drbd_connection *conn, const struct drbd_packet *p);

#endif
