/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Usermode helper calls
 */
#ifndef DRBD_HELPER_H
#define DRBD_HELPER_H

#include "../state/connection.h"

bool drbd_helper_disabled(void);
int drbd_helper(struct drbd_resource *res, struct drbd_device *dev,
		struct drbd_connection *conn, const char *name);
void drbd_helper_call_async(struct drbd_resource *res, struct drbd_device *dev,
			    struct drbd_connection *conn, const char *name);
void drbd_helper_call_bounded(struct drbd_device *dev, const char *name);

#endif
