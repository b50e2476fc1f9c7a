/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Logging of state changes
 */
#ifndef DRBD_REPORT_STATELOG_H
#define DRBD_REPORT_STATELOG_H

#include "../core/types.h"

struct drbd_change;
struct drbd_resource;
struct drbd_state;

#define DRBD_TEXT_DECLINED "Declined by peer %s (id: %d), see the kernel log there"

void drbd_log_change(struct drbd_resource *res, const struct drbd_state *snap, const char *cause);
void drbd_log_refusal(struct drbd_change *chg, enum drbd_rv rv, int refused_by);
void drbd_log_auto_failed(struct drbd_resource *res, const char *what, enum drbd_rv rv,
			  int refused_by);

#endif
