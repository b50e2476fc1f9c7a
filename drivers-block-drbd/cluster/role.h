/* SPDX-License-Identifier: GPL-2.0-only */
/* Role changes, openers and fencing */
#ifndef DRBD_ROLE_H
#define DRBD_ROLE_H

#include <linux/list.h>
#include <linux/sched.h>

#include "../state/connection.h"

struct drbd_cmd;
struct drbd_device;
struct drbd_resource;

/* In drbd_device.opened_by, oldest first; protected by the state lock */
struct drbd_opener {
	struct list_head entry;
	char comm[TASK_COMM_LEN];
	pid_t pid;	/* in the initial namespace */
	ktime_t since;	/* wall clock time */
	bool promoted;	/* this open auto-promoted the resource */
};

void drbd_openers_add(struct drbd_device *dev, bool promoted);
void drbd_openers_del(struct drbd_device *dev);
bool drbd_openers_any(struct drbd_resource *res);
void drbd_openers_report(struct drbd_resource *res, struct drbd_cmd *cmd);

bool drbd_fence_wanted(struct drbd_connection *conn, bool unknown);
bool drbd_fence_peer(struct drbd_connection *conn);
void drbd_fence_on_conn_loss(struct drbd_connection *conn);
void drbd_fence_work(struct work_struct *work);
void drbd_fence_resume_io(struct drbd_connection *conn, bool anyway);
void drbd_req_release_peer(struct drbd_connection *conn);

enum drbd_rv drbd_demote_local(struct drbd_resource *res, bool force);
enum drbd_rv drbd_set_role(struct drbd_resource *res, bool primary, bool force,
			   struct drbd_cmd *cmd);
enum drbd_rv drbd_promote_for_open(struct drbd_resource *res, int *refused_by);
void drbd_demote_after_close(struct drbd_resource *res);
void drbd_role_send_to_peers(struct drbd_resource *res, bool consider_resync);

#endif
