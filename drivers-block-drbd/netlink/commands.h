/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Functions for the implementation of the admin commands
 */
#ifndef DRBD_COMMANDS_H
#define DRBD_COMMANDS_H

#include "../state/connection.h"
#include "../state/resource.h"
#include "../state/vector_rules.h"
#include "command.h"

/* Dumps of the configured objects */

bool drbd_dump_resource(struct drbd_resource *res,
			struct drbd_resource_dump *dump);
bool drbd_dump_device(struct drbd_resource *res, s32 after,
		      struct drbd_device_dump *dump);
bool drbd_dump_connection(struct drbd_resource *res, s32 after,
			  struct drbd_connection_dump *dump);
bool drbd_dump_peer_device(struct drbd_resource *res, s32 volume,
			   s32 peer_node_id,
			   struct drbd_peer_device_dump *dump);
int drbd_snapshot_all_resources(struct list_head *list);

/* Netlink events, and the object snapshots for events and dumps */

void drbd_notify_change(struct drbd_resource *res,
			const struct drbd_state_vector *snap);
void drbd_notify_object(struct drbd_resource *res, struct drbd_device *dev,
			struct drbd_connection *conn,
			enum drbd_event_action action);
void drbd_notify_peer_device(struct drbd_peer_device *pd);
void drbd_notify_device(struct drbd_device *dev);
void drbd_notify_path_action(struct drbd_connection *conn,
			     struct drbd_path *path,
			     enum drbd_event_action action);
void drbd_notify_helper(struct drbd_resource *res, struct drbd_device *dev,
			struct drbd_connection *conn, const char *name,
			enum drbd_event_action action, int status);

void drbd_fill_resource_state(struct drbd_resource *res,
			      const struct drbd_state_vector *s,
			      enum drbd_state_when when,
			      struct drbd_resource_state *to);
void drbd_fill_device_state(struct drbd_device *dev,
			    const struct drbd_state_vector *s, unsigned int d,
			    enum drbd_state_when when,
			    struct drbd_device_state *to);
void drbd_fill_connection_state(struct drbd_connection *conn,
				const struct drbd_state_vector *s,
				unsigned int c, enum drbd_state_when when,
				struct drbd_connection_state *to);
void drbd_fill_peer_device_state(struct drbd_peer_device *pd,
				 const struct drbd_state_vector *s,
				 unsigned int d, unsigned int c,
				 enum drbd_state_when when,
				 struct drbd_peer_device_state *to);
void drbd_snapshot_fill(struct drbd_resource *res,
			const struct drbd_state_vector *s,
			enum drbd_state_when when, struct drbd_snapshot *snap);

/* 8.4 mode of a resource */

bool drbd_node_id_valid(const struct drbd_res_opts *opts);
int drbd_compat84_change_opts(struct drbd_cmd *cmd, struct drbd_resource *res,
			      struct drbd_res_opts *opts,
			      const struct drbd_option_change *change);
int drbd_compat84_new_peer(struct drbd_cmd *cmd, struct drbd_resource *res);
int drbd_compat84_set_fencing(struct drbd_cmd *cmd, u32 policy);
bool __drbd_compat84_dump(struct drbd_resource *res, s32 after,
			  struct drbd_dump_84 *dump);
bool drbd_compat84_dump(struct drbd_resource *res, s32 after,
			struct drbd_dump_84 *dump);

#endif
