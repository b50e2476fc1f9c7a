/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Reporting changes of objects to user space
 */
#ifndef DRBD_OBSERVER_H
#define DRBD_OBSERVER_H

struct drbd_connection;
struct drbd_device;
struct drbd_path;
struct drbd_peer_device;
struct drbd_resource;
struct drbd_state_vector;

/* The type of an event. The values are ABI of the family "drbd". */
enum drbd_event_action {
	DRBD_EVENT_EXISTS = 0,		/* in the dump of the initial state */
	DRBD_EVENT_CREATE = 1,
	DRBD_EVENT_CHANGE = 2,		/* state or statistics changed */
	DRBD_EVENT_DESTROY = 3,
	DRBD_EVENT_CALL = 4,		/* a helper is about to run */
	DRBD_EVENT_RESPONSE = 5,	/* a helper has finished */
	DRBD_EVENT_RENAME = 6,		/* a resource is about to be renamed */
};

/* Reports changes to user space */
struct drbd_event_ops {
	void (*state_change)(struct drbd_resource *res,
			     const struct drbd_state_vector *snap);
	void (*device)(struct drbd_device *dev);
	void (*peer_device)(struct drbd_peer_device *pd);
	void (*path)(struct drbd_connection *conn, struct drbd_path *path,
		     enum drbd_event_action action);
	void (*helper)(struct drbd_resource *res, struct drbd_device *dev,
		       struct drbd_connection *conn, const char *name,
		       enum drbd_event_action action, int status);
};

/* Keeps a directory for each object; implemented in debugfs.c. */
struct drbd_debugfs_ops {
	void (*add_resource)(struct drbd_resource *res);
	void (*rename_resource)(struct drbd_resource *res);
	void (*del_resource)(struct drbd_resource *res);
	void (*add_device)(struct drbd_device *dev);
	void (*del_device)(struct drbd_device *dev);
	void (*add_connection)(struct drbd_connection *conn);
	void (*rename_connection)(struct drbd_connection *conn);
	void (*del_connection)(struct drbd_connection *conn);
	void (*add_peer_device)(struct drbd_peer_device *pd);
	void (*del_peer_device)(struct drbd_peer_device *pd);
};

/* Set during module initialization, before any object exists. */
extern const struct drbd_event_ops *drbd_event_ops;
extern const struct drbd_debugfs_ops *drbd_debugfs_ops;

#define drbd_debugfs_call(...) do {					\
	if (IS_ENABLED(CONFIG_DEBUG_FS))				\
		drbd_debugfs_ops->__VA_ARGS__;				\
} while (0)

#endif
