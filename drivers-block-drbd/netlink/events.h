/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Netlink events, and the object snapshots for events and dumps
 */
#ifndef DRBD_EVENTS_H
#define DRBD_EVENTS_H

#include "../state/connection.h"
#include "../state/vector_rules.h"
#include "command.h"

void drbd_notify_change(struct drbd_resource *res,
			const struct drbd_state_vector *snap);
void drbd_notify_object(struct drbd_resource *res, struct drbd_device *dev,
			struct drbd_connection *conn,
			enum drbd_event_action action);
void drbd_notify_peer_device(struct drbd_peer_device *pd);
void drbd_notify_opened(struct drbd_device *dev);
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

#endif
