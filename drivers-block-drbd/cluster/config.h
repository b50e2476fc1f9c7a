/* SPDX-License-Identifier: GPL-2.0-only */
/* Changing the options of connections and resources */
#ifndef DRBD_CONFIG_H
#define DRBD_CONFIG_H

#include "../state/connection.h"

struct drbd_cmd;
struct drbd_packet;

int drbd_net_options_set(struct drbd_cmd *cmd,
			 const struct drbd_option_change *change);
int drbd_got_protocol_update(struct drbd_connection *conn,
			     struct drbd_peer_device *pd,
			     struct drbd_packet *p);

bool drbd_cpus_check(const char *text);
void drbd_cpus_changed(struct drbd_resource *res);
void drbd_cpus_apply(struct drbd_resource *res, struct task_struct *task);

#endif
