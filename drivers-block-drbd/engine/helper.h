/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Usermode helper calls
 */
#ifndef DRBD_ENGINE_HELPER_H
#define DRBD_ENGINE_HELPER_H

#include "connection.h"

bool drbd_helper_disabled(void);
int drbd_helper(struct drbd_resource *res, struct drbd_device *dev, struct drbd_connection *conn,
		const char *name);
void drbd_helper_later(struct drbd_resource *res, struct drbd_device *dev,
		       struct drbd_connection *conn, const char *name);
void drbd_helper_first(struct drbd_device *dev, const char *name);

#endif
