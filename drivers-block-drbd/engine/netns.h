/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Network namespace teardown
 */
#ifndef DRBD_ENGINE_NETNS_H
#define DRBD_ENGINE_NETNS_H

int drbd_netns_init(void);
void drbd_netns_exit(void);

#endif
