/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Version of the driver, and /proc/drbd
 */
#ifndef DRBD_PROC_H
#define DRBD_PROC_H

/*
 * The out-of-tree release that the engine corresponds to. drbd-utils select
 * their features by the first two components.
 */
#define DRBD_VERSION		"9.3.3"

/* With this version, drbdadm and drbdsetup use version 1 of the family drbd. */
#define DRBD_VERSION_84		"8.4.11"

/* Version of the netlink family drbd: the module parameter api_version */
extern unsigned int drbd_api_version;

struct drbd_device;
struct seq_file;

void drbd_proc_show_device(struct seq_file *m, struct drbd_device *dev,
			   int node_id);
int drbd_proc_init(void);
void drbd_proc_exit(void);

#endif
