/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Rotation of the current UUID
 */
#ifndef DRBD_NEW_UUID_H
#define DRBD_NEW_UUID_H

#include "../meta/uuid_rules.h"
#include "../state/device.h"

bool drbd_volume_new_uuid(struct drbd_device *dev, bool forced);
void drbd_new_uuid_after_conn_loss(struct drbd_device *dev, bool rebooted);
void drbd_outdate_disk(struct drbd_device *dev, const char *cause);
void drbd_cancel_new_uuid(struct drbd_device *dev);
void drbd_send_uuids_to_connected(struct drbd_device *dev, u64 nodes, u64 flags,
				  u64 exposed, u64 weak);

#endif
