// SPDX-License-Identifier: GPL-2.0-only
/*
 * Packet headers, protocol versions and features
 *
 * Of the three header formats, h80 has a 16-bit payload length, h95 a 32-bit
 * one at the cost of half the magic, and h100 adds the volume. The agreed
 * version determines which one is sent. The receiver must be more liberal on
 * the control stream, which is not ordered against the negotiation on the data
 * stream: a packet there may have the format from before or after it.
 */

#include <linux/limits.h>
#include <linux/minmax.h>
#include <linux/unaligned.h>

#include "header.h"
#include "names.h"

#define MAGIC_80	0x83740267
#define MAGIC_95	0x835a
#define MAGIC_100	0x8620ec20

#define NO_VOLUME_16	0xffff

/* Packets up to this size, including the header, use h80 rather than h95. */
#define MAX_SMALL	32768

static const char header_name[] = "header";

static bool header_format_of(u32 magic, enum drbd_wire_format *format)
{
	if (magic == MAGIC_100)
		*format = DRBD_WIRE_H100;
	else if (magic == MAGIC_80)
		*format = DRBD_WIRE_H80;
	else if (magic >> 16 == MAGIC_95)
		*format = DRBD_WIRE_H95;
	else
		return false;
	return true;
}

static u32 header_size(enum drbd_wire_format format)
{
	return format == DRBD_WIRE_H100 ? 16 : 8;
}

/* Header size from its first DRBD_WIRE_MAGIC_SIZE bytes, or -EPROTO */
int drbd_wire_header_size(const u8 *buf)
{
	enum drbd_wire_format format;

	if (!header_format_of(get_unaligned_be32(buf), &format))
		return -EPROTO;
	return header_size(format);
}

/* The format for sending; @total is the payload size plus an 8-byte header. */
enum drbd_wire_format drbd_wire_header_format(u32 version, u64 total)
{
	if (version >= 100)
		return DRBD_WIRE_H100;
	if (version >= 95 && total > MAX_SMALL)
		return DRBD_WIRE_H95;
	return DRBD_WIRE_H80;
}

static bool header_accepted(enum drbd_wire_format format, u32 version,
			    enum drbd_wire_stream stream)
{
	if (stream == DRBD_WIRE_CONTROL || version == DRBD_WIRE_NO_VERSION)
		return true;
	return (format == DRBD_WIRE_H100) == (version >= 100);
}

/*
 * Decode a header from @len bytes. Returns its size, -EAGAIN if it is
 * incomplete, or -EPROTO with @err set if it is invalid on this @stream.
 */
int drbd_wire_header_decode(const u8 *buf, u32 len, u32 version,
			    enum drbd_wire_stream stream,
			    struct drbd_wire_header *head,
			    struct drbd_wire_error *err)
{
	u32 magic, vnr, pad;

	if (len < DRBD_WIRE_MAGIC_SIZE)
		return -EAGAIN;
	magic = get_unaligned_be32(buf);
	if (!header_format_of(magic, &head->format) ||
	    !header_accepted(head->format, version, stream))
		return drbd_wire_fail(err, header_name, "magic", magic);
	if (len < header_size(head->format))
		return -EAGAIN;

	head->vnr = 0;
	switch (head->format) {
	case DRBD_WIRE_H80:
		head->number = get_unaligned_be16(buf + 4);
		head->len = get_unaligned_be16(buf + 6);
		break;
	case DRBD_WIRE_H95:
		head->number = get_unaligned_be16(buf + 2);
		head->len = get_unaligned_be32(buf + 4);
		break;
	case DRBD_WIRE_H100:
		vnr = get_unaligned_be16(buf + 4);
		head->vnr = vnr == NO_VOLUME_16 ? DRBD_NO_VOLUME : (s32)vnr;
		head->number = get_unaligned_be16(buf + 6);
		head->len = get_unaligned_be32(buf + 8);
		pad = get_unaligned_be32(buf + 12);
		if (pad)
			return drbd_wire_fail(err, header_name, "pad", pad);
		break;
	}
	return header_size(head->format);
}

/*
 * Returns the header size, -EMSGSIZE if the buffer or the length field is too
 * small, or -EINVAL for an invalid volume. h80 and h95 omit the volume.
 */
int drbd_wire_header_encode(const struct drbd_wire_header *head, u8 *buf,
			    u32 size)
{
	if (size < header_size(head->format))
		return -EMSGSIZE;
	if (head->vnr < DRBD_NO_VOLUME || head->vnr > DRBD_MAX_VOLUME)
		return -EINVAL;

	switch (head->format) {
	case DRBD_WIRE_H80:
		if (head->len > U16_MAX)
			return -EMSGSIZE;
		put_unaligned_be32(MAGIC_80, buf);
		put_unaligned_be16(head->number, buf + 4);
		put_unaligned_be16(head->len, buf + 6);
		break;
	case DRBD_WIRE_H95:
		put_unaligned_be16(MAGIC_95, buf);
		put_unaligned_be16(head->number, buf + 2);
		put_unaligned_be32(head->len, buf + 4);
		break;
	case DRBD_WIRE_H100:
		put_unaligned_be32(MAGIC_100, buf);
		put_unaligned_be16(head->vnr, buf + 4);
		put_unaligned_be16(head->number, buf + 6);
		put_unaligned_be32(head->len, buf + 8);
		put_unaligned_be32(0, buf + 12);
		break;
	}
	return header_size(head->format);
}

/*
 * Negotiation of the protocol version and features
 *
 * Both peers send P_CONNECTION_FEATURES without waiting, and each picks the
 * highest common version and the common features. There is no confirmation, so
 * a node can only refuse by closing the connection. It retries if the cause may
 * go away, like the node id of a peer that is being reconfigured, but not for a
 * version mismatch.
 *
 * Some peers are refused although the versions match. DRBD 9 began with version
 * 110, and can deadlock in the handshake up to 117. With version 121 and
 * RESYNC_DAGTAG (DRBD 9.2.0 to 9.2.2), it sends acks that match no request.
 */

/* RESYNC_DAGTAG is broken in this version. */
#define VERSION_EARLY_DAGTAG	121

bool drbd_wire_version_valid(u32 version)
{
	return (version >= DRBD_PROTO_84_MIN && version <= DRBD_PROTO_84_MAX) ||
	       (version >= DRBD_PROTO_9_MIN && version <= DRBD_PROTO_9_MAX);
}

/**
 * drbd_wire_negotiate() - negotiate the protocol version and features
 * @own: what this node sent; version_max must not be 0
 * @peer: what the peer sent
 * @multiple: the resource has other connections
 * @agreed: result; valid for DRBD_WIRE_AGREED, and for logging
 *	DRBD_WIRE_BROKEN_DAGTAG and DRBD_WIRE_84_MULTI_PEER
 *
 * Return: DRBD_WIRE_AGREED, or the first reason for refusing the peer.
 */
enum drbd_wire_verdict drbd_wire_negotiate(const struct drbd_wire_offer *own,
					   const struct drbd_wire_offer *peer,
					   bool multiple,
					   struct drbd_wire_agreement *agreed)
{
	u32 peer_max = peer->version_max ?: peer->version_min;
	u32 version = min(own->version_max, peer_max);

	agreed->version = DRBD_WIRE_NO_VERSION;
	agreed->features = 0;
	if (own->version_max < peer->version_min ||
	    own->version_min > peer_max || peer->version_min > peer_max)
		return DRBD_WIRE_NO_COMMON_VERSION;
	if (version > DRBD_PROTO_84_MAX && version < DRBD_PROTO_9_MIN)
		return DRBD_WIRE_PEER_9_TOO_OLD;

	agreed->version = version;
	agreed->features = own->features & peer->features;
	if (!(agreed->features & DRBD_FF_WSAME))
		agreed->features &= ~DRBD_FF_BM_BLOCK_SHIFT;

	if (agreed->version == VERSION_EARLY_DAGTAG &&
	    agreed->features & DRBD_FF_RESYNC_DAGTAG)
		return DRBD_WIRE_BROKEN_DAGTAG;
	if (agreed->version <= DRBD_PROTO_84_MAX)
		return multiple ? DRBD_WIRE_84_MULTI_PEER : DRBD_WIRE_AGREED;
	if (peer->sender_node_id != own->receiver_node_id)
		return DRBD_WIRE_WRONG_PEER_ID;
	if (peer->receiver_node_id != own->sender_node_id)
		return DRBD_WIRE_WRONG_OWN_ID;
	return DRBD_WIRE_AGREED;
}

/* After a refusal: retry in a second (true), or become StandAlone? */
bool drbd_wire_verdict_retries(enum drbd_wire_verdict verdict)
{
	return verdict == DRBD_WIRE_WRONG_PEER_ID ||
	       verdict == DRBD_WIRE_WRONG_OWN_ID;
}
