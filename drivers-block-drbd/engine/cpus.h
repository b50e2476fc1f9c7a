/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * CPU affinity of a resource's threads
 */
#ifndef DRBD_ENGINE_CPUS_H
#define DRBD_ENGINE_CPUS_H

#include "connection.h"

bool drbd_cpus_check(const char *text);
void drbd_cpus_changed(struct drbd_resource *res);
void drbd_cpus_apply(struct drbd_resource *res, struct task_struct *task);

#endif
