/* SPDX-License-Identifier: GPL-2.0-only */
/* Packet handlers */
#ifndef DRBD_DISPATCH_H
#define DRBD_DISPATCH_H

void drbd_dispatch_init(void);

#endif
