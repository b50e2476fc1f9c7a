/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * debugfs: what the engine is doing, for people who look for the reason why it does not
 *
 * Directories come and go with their objects. To remove one waits for those who are just
 * reading a file of it; so these readers take no lock but that of the state.
 */
#ifndef DRBD_REPORT_DEBUGFS_H
#define DRBD_REPORT_DEBUGFS_H

struct dentry;
struct drbd_connection;
struct drbd_device;
struct drbd_peer_device;
struct drbd_resource;

/**
 * struct drbd_debugfs - directories of a resource
 * @dir: that of the resource
 * @volumes: has those of its devices
 * @connections: has those of its connections
 */
struct drbd_debugfs {
	struct dentry *dir;
	struct dentry *volumes;
	struct dentry *connections;
};

#ifdef CONFIG_DEBUG_FS
void drbd_debugfs_init(void);
void drbd_debugfs_exit(void);
void drbd_debugfs_add_resource(struct drbd_resource *res);
void drbd_debugfs_rename_resource(struct drbd_resource *res);
void drbd_debugfs_del_resource(struct drbd_resource *res);
void drbd_debugfs_add_device(struct drbd_device *dev);
void drbd_debugfs_del_device(struct drbd_device *dev);
void drbd_debugfs_add_connection(struct drbd_connection *conn);
void drbd_debugfs_rename_connection(struct drbd_connection *conn);
void drbd_debugfs_del_connection(struct drbd_connection *conn);
void drbd_debugfs_add_peer_device(struct drbd_peer_device *pd);
void drbd_debugfs_del_peer_device(struct drbd_peer_device *pd);
#else
static inline void drbd_debugfs_init(void) {}
static inline void drbd_debugfs_exit(void) {}
static inline void drbd_debugfs_add_resource(struct drbd_resource *res) {}
static inline void drbd_debugfs_rename_resource(struct drbd_resource *res) {}
static inline void drbd_debugfs_del_resource(struct drbd_resource *res) {}
static inline void drbd_debugfs_add_device(struct drbd_device *dev) {}
static inline void drbd_debugfs_del_device(struct drbd_device *dev) {}
static inline void drbd_debugfs_add_connection(struct drbd_connection *conn) {}
static inline void drbd_debugfs_rename_connection(struct drbd_connection *conn) {}
static inline void drbd_debugfs_del_connection(struct drbd_connection *conn) {}
static inline void drbd_debugfs_add_peer_device(struct drbd_peer_device *pd) {}
static inline void drbd_debugfs_del_peer_device(struct drbd_peer_device *pd) {}
#endif

#endif
