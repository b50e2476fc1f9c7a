/* SPDX-License-Identifier: GPL-2.0-only */
/* UUID updates: from peers, by command, and after the loss of a Primary */
#ifndef DRBD_UUID_H
#define DRBD_UUID_H

#include "../state/connection.h"

void drbd_reconcile_peer_lost(struct drbd_connection *conn);
void drbd_reconcile_peer_deleted(struct drbd_connection *lost);
int drbd_got_peer_dagtag(struct drbd_connection *conn, int lost, u64 dagtag);

int drbd_force_new_current_uuid(struct drbd_cmd *cmd,
				const struct drbd_new_uuid_parms *parms);
bool drbd_disk_is_newest(struct drbd_device *dev);

#endif
