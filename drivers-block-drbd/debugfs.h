/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * debugfs
 *
 * Directories are created and removed with their objects. Removal waits for
 * current readers, so these may only take spinlocks, and removal must not be
 * called under the state lock. Readers must not hold up I/O: lists of requests
 * are copied in chunks under the state lock, and printed without it.
 */
#ifndef DRBD_DEBUGFS_H
#define DRBD_DEBUGFS_H

#include <linux/seq_file.h>

#include "state/connection.h"
#include "state/device.h"
#include "state/resource.h"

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

/* The private data of the seq_file is the object of the directory. */
struct drbd_debugfs_file {
	const char *name;
	int (*show)(struct seq_file *m, void *unused);
};

extern const struct drbd_debugfs_file drbd_resource_files[];
extern const struct drbd_debugfs_file drbd_device_files[];
extern const struct drbd_debugfs_file drbd_connection_files[];
extern const struct drbd_debugfs_file drbd_peer_device_files[];

#endif
