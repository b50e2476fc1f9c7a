/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * debugfs
 *
 * Directories are created and removed with their objects. Removal waits for
 * current readers, so these may take no lock but the state lock, and removal
 * must not be called with it held.
 */
#ifndef DRBD_REPORT_DEBUGFS_H
#define DRBD_REPORT_DEBUGFS_H

struct dentry;
struct drbd_connection;
struct drbd_device;
struct drbd_peer_device;
struct drbd_resource;

/**
 * struct drbd_debugfs - debugfs directories of a resource
 * @dir: the resource's directory
 * @volumes: parent of its devices' directories
 * @connections: parent of its connections' directories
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
