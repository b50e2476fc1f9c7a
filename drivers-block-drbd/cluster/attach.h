/* SPDX-License-Identifier: GPL-2.0-only */
/* Attaching and detaching a backing device */
#ifndef DRBD_ATTACH_H
#define DRBD_ATTACH_H

#include "../state/device.h"

int drbd_disk_conf_supported(struct drbd_cmd *cmd,
			     const struct drbd_disk_conf *conf);
int drbd_attach(struct drbd_cmd *cmd, const struct drbd_disk_conf *conf,
		bool discard_my_data);
int drbd_detach(struct drbd_device *dev, const struct drbd_detach_parms *parms,
		struct drbd_cmd *cmd);
void drbd_volume_release_disk(struct work_struct *work);
int drbd_bitmap_enable(struct drbd_device *dev);

#endif
