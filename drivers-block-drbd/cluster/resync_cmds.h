/* SPDX-License-Identifier: GPL-2.0-only */
/* Commands that start or pause a resync or an online verify */
#ifndef DRBD_RESYNC_CMDS_H
#define DRBD_RESYNC_CMDS_H

#include "../state/admin.h"

int drbd_invalidate(struct drbd_cmd *cmd,
		    const struct drbd_invalidate_parms *parms);
int drbd_invalidate_peer(struct drbd_cmd *cmd, bool reset_bitmap);
void drbd_resync_differing_peers(struct drbd_device *dev);
int drbd_pause_sync(struct drbd_cmd *cmd, bool pause);
int drbd_start_verify(struct drbd_cmd *cmd,
		      const struct drbd_verify_parms *parms);

#endif
