/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Tracking which processes have a device open
 */
#ifndef DRBD_ENGINE_OPENERS_H
#define DRBD_ENGINE_OPENERS_H

#include <linux/list.h>
#include <linux/sched.h>

struct drbd_cmd;
struct drbd_device;
struct drbd_resource;

/**
 * struct drbd_opener - a process that has opened a device
 * @entry: entry in &drbd_device.opened_by, oldest first; protected by the state
 *   lock
 * @comm: process name
 * @pid: pid in the initial namespace
 * @since: wall clock time of the open
 * @promoted: this open auto-promoted the resource
 */
struct drbd_opener {
	struct list_head entry;
	char comm[TASK_COMM_LEN];
	pid_t pid;
	ktime_t since;
	bool promoted;
};

void drbd_openers_add(struct drbd_device *dev, bool promoted);
void drbd_openers_del(struct drbd_device *dev);
bool drbd_openers_any(struct drbd_resource *res);
void drbd_openers_tell(struct drbd_resource *res, struct drbd_cmd *cmd);

#endif
