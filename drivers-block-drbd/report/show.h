/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * debugfs files
 *
 * Readers must not hold up I/O: long lists are copied in chunks under the state
 * lock, and printed without it.
 */
#ifndef DRBD_REPORT_SHOW_H
#define DRBD_REPORT_SHOW_H

#include <linux/seq_file.h>

/**
 * struct drbd_file - a debugfs file
 * @name: file name; NULL terminates an array
 * @show: prints the file; the seq_file's private data is the directory's object
 */
struct drbd_file {
	const char *name;
	int (*show)(struct seq_file *m, void *unused);
};

struct drbd_connection;
struct drbd_device;
struct drbd_resource;

extern const struct drbd_file drbd_resource_files[];
extern const struct drbd_file drbd_device_files[];
extern const struct drbd_file drbd_connection_files[];
extern const struct drbd_file drbd_peer_device_files[];

int drbd_show_requests(struct seq_file *m, struct drbd_resource *res, struct drbd_device *dev,
		       int peer);
int drbd_show_peer_writes(struct seq_file *m, struct drbd_connection *conn);

#endif
