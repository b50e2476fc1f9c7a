/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Packet headers; all numbers on the wire are big-endian
 */
#ifndef DRBD_CORE_WIRE_HEADER_H
#define DRBD_CORE_WIRE_HEADER_H

#include <linux/errno.h>

#include "types.h"

/* Size of the largest header, and of the prefix that determines the size */
#define DRBD_WIRE_MAX_HEADER	16
#define DRBD_WIRE_MAGIC_SIZE	4

/* Protocol version of a connection before the negotiation */
#define DRBD_WIRE_NO_VERSION	0

/**
 * enum drbd_wire_stream - the two streams of a connection, each in FIFO order
 * @DRBD_WIRE_DATA: requests, data and settings
 * @DRBD_WIRE_CONTROL: acks and pings
 *
 * These are bits, as a packet may be allowed on both.
 */
enum drbd_wire_stream {
	DRBD_WIRE_DATA = 1,
	DRBD_WIRE_CONTROL = 2,
};

/**
 * enum drbd_wire_format - format of a header, named after the first version
 * with it
 * @DRBD_WIRE_H80: 8 bytes, payload up to 65535 bytes, no volume
 * @DRBD_WIRE_H95: 8 bytes, no volume
 * @DRBD_WIRE_H100: 16 bytes
 */
enum drbd_wire_format {
	DRBD_WIRE_H80,
	DRBD_WIRE_H95,
	DRBD_WIRE_H100,
};

/**
 * struct drbd_wire_header - a decoded header
 * @format: wire format
 * @number: packet type
 * @vnr: volume number, or DRBD_NO_VOLUME; 0 from formats without a volume
 * @len: payload size in bytes; unchecked before drbd_wire_accept()
 */
struct drbd_wire_header {
	enum drbd_wire_format format;
	u16 number;
	s32 vnr;
	u32 len;
};

/**
 * struct drbd_wire_error - description of an invalid packet
 * @packet: name of the packet, or "header" if it is not known yet
 * @field: name of the invalid field
 * @value: its value
 */
struct drbd_wire_error {
	const char *packet;
	const char *field;
	u64 value;
};

static inline int drbd_wire_fail(struct drbd_wire_error *err, const char *packet,
				 const char *field, u64 value)
{
	err->packet = packet;
	err->field = field;
	err->value = value;
	return -EPROTO;
}

int drbd_wire_header_size(const u8 *buf);
enum drbd_wire_format drbd_wire_header_format(u32 version, u64 total);
int drbd_wire_header_decode(const u8 *buf, u32 len, u32 version,
			    enum drbd_wire_stream stream, struct drbd_wire_header *head,
			    struct drbd_wire_error *err);
int drbd_wire_header_encode(const struct drbd_wire_header *head, u8 *buf, u32 size);

#endif
