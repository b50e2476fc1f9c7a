/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Fencing of unreachable peers
 */
#ifndef DRBD_ENGINE_FENCE_H
#define DRBD_ENGINE_FENCE_H

#include "connection.h"

bool drbd_fence_wanted(struct drbd_connection *conn, bool unknown);
bool drbd_fence_peer(struct drbd_connection *conn);
void drbd_fence_lost(struct drbd_connection *conn);
void drbd_fence_work(struct work_struct *work);
void drbd_fence_thaw(struct drbd_connection *conn, bool anyway);

#endif
