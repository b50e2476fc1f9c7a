/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Payload bios for peer and resync I/O
 */
#ifndef DRBD_PAYLOAD_H
#define DRBD_PAYLOAD_H

#include <linux/bio.h>

#include "../meta/faults.h"

struct drbd_connection;
struct drbd_device;

int drbd_payload_init(void);
void drbd_payload_exit(void);

struct bio *drbd_payload_alloc(u32 bytes);
struct bio *drbd_payload_alloc_flush(void);
struct bio *drbd_payload_receive(struct drbd_connection *conn, u32 number,
				 u32 bytes);
bool drbd_payload_from_reserve(struct bio *bio);
unsigned int drbd_payload_send_flags(struct bio *bio);
bool drbd_payload_equal(struct bio *a, struct bio *b, u32 bytes);
void drbd_payload_free(struct bio *bio);
void drbd_payload_submit(struct drbd_device *dev, enum drbd_fault fault,
			 struct bio *bio);

#endif
