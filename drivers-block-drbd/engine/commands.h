/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Admin commands and role changes
 */
#ifndef DRBD_ENGINE_COMMANDS_H
#define DRBD_ENGINE_COMMANDS_H

#include "../netlink/command.h"
#include "connection.h"

extern const struct drbd_commands drbd_engine_commands;

/* The cause to log for a command that can also be a step of "down". */
static inline const char *drbd_cmd_cause(struct drbd_resource *res, const char *command)
{
	lockdep_assert_held(&res->admin);
	return res->going_down ? "down" : command;
}

enum drbd_rv drbd_demote_here(struct drbd_resource *res, bool force);
enum drbd_rv drbd_set_role(struct drbd_resource *res, bool primary, bool force,
			   struct drbd_cmd *cmd);
enum drbd_rv drbd_promote_for_open(struct drbd_resource *res, int *refused_by);
void drbd_demote_unused(struct drbd_resource *res);
int drbd_admin_generation(struct drbd_cmd *cmd, const struct drbd_new_uuid_parms *parms);
int drbd_invalidate(struct drbd_cmd *cmd, const struct drbd_invalidate_parms *parms);
int drbd_invalidate_peer(struct drbd_cmd *cmd, bool reset_bitmap);
int drbd_pause_sync(struct drbd_cmd *cmd, bool pause);
int drbd_disk_conf_supported(struct drbd_cmd *cmd, const struct drbd_disk_conf *conf);
int drbd_attach(struct drbd_cmd *cmd, const struct drbd_disk_conf *conf,
		bool discard_my_data);
int drbd_detach(struct drbd_device *dev, const struct drbd_detach_parms *parms,
		struct drbd_cmd *cmd);

int drbd_path_add(struct drbd_cmd *cmd, struct drbd_connection *conn,
		  const struct drbd_path_ends *ends);
struct drbd_path *drbd_path_find(struct drbd_connection *conn,
				 const struct drbd_path_ends *ends, unsigned int *count);

bool drbd_dump_resource(struct drbd_resource *res, struct drbd_resource_dump *dump);
bool drbd_dump_device(struct drbd_resource *res, s32 after, struct drbd_device_dump *dump);
bool drbd_dump_connection(struct drbd_resource *res, s32 after,
			  struct drbd_connection_dump *dump);
bool drbd_dump_peer_device(struct drbd_resource *res, s32 volume, s32 peer_node_id,
			   struct drbd_peer_device_dump *dump);
int drbd_dump_all(struct list_head *list);

#endif
