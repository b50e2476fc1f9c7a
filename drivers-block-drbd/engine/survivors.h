/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Reconciliation after the loss of a Primary
 */
#ifndef DRBD_ENGINE_SURVIVORS_H
#define DRBD_ENGINE_SURVIVORS_H

#include "connection.h"

void drbd_survivors_lost(struct drbd_connection *lost);
int drbd_got_peer_dagtag(struct drbd_connection *conn, int lost, u64 dagtag);
void drbd_survivor_synced(struct drbd_peer_device *pd);

#endif
