/* SPDX-License-Identifier: GPL-2.0-only */
#ifndef DRBD_DEBUGFS_H
#define DRBD_DEBUGFS_H

#ifdef CONFIG_DEBUG_FS
void drbd_debugfs_init(void);
void drbd_debugfs_exit(void);
#else
static inline void drbd_debugfs_init(void) {}
static inline void drbd_debugfs_exit(void) {}
#endif

#endif
