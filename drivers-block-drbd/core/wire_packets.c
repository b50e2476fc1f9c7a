// SPDX-License-Identifier: GPL-2.0-only
/*
 * Decoding and encoding of the fixed part of packets
 *
 * Packets only differ in the position, width and valid range of their fields,
 * so they are described by tables in wire_table.c, which these functions walk.
 * The same checks thus apply to sending and receiving, the length is checked
 * once up front, and errors can name the field.
 *
 * Which packets and fields exist depends on the agreed version and features.
 */

#include <linux/bits.h>
#include <linux/export.h>
#include <linux/log2.h>
#include <linux/string.h>
#include <linux/unaligned.h>

#include "wire_packets.h"
#include "wire_table.h"

#define SECTOR		512

#define AFTER_SB_LAST	12
#define SHIFT_LAST	8
/* Encoding field in the header byte of a compressed bitmap */
#define CODE_MASK	15
#define CODE_VLI	2

/* Magic block ids that carry the result in P_OV_RESULT */
#define ID_SKIP		4710
#define ID_IN_SYNC	4711
#define ID_OUT_OF_SYNC	4712

static bool bytes_valid(u64 value, u64 max)
{
	return !(value & (SECTOR - 1)) && value <= max;
}

static bool flags_valid(u64 value, u32 needed)
{
	return (value & (needed | DRBD_DP_WSAME)) == needed;
}

static bool block_valid(enum drbd_wire_range range, u64 value)
{
	u32 max = DRBD_WIRE_MAX_DISCARD;

	switch (range) {
	case DRBD_WIRE_BLOCK:
		max = DRBD_WIRE_MAX_BIO;
		break;
	case DRBD_WIRE_EXTENT:
		max = DRBD_WIRE_MAX_IN_SYNC;
		break;
	default:
		break;
	}
	return bytes_valid(value, max) && (value || range == DRBD_WIRE_ACKED);
}

static bool value_valid(enum drbd_wire_range range, u64 value)
{
	switch (range) {
	case DRBD_WIRE_ANY:
		return true;
	case DRBD_WIRE_NOT_ZERO:
		return value;
	case DRBD_WIRE_BOOL:
		return value <= 1;
	case DRBD_WIRE_ABC:
		return value >= 1 && value <= 3;
	case DRBD_WIRE_AFTER_SB:
		return value <= AFTER_SB_LAST;
	case DRBD_WIRE_RESULT:
		return value <= DRBD_OV_OUT_OF_SYNC;
	case DRBD_WIRE_SECTORS:
		return value <= DRBD_WIRE_MAX_SECTOR;
	case DRBD_WIRE_QUEUE_BLOCK:
		return value >= SECTOR && is_power_of_2(value);
	case DRBD_WIRE_SHIFT:
		return value <= SHIFT_LAST;
	case DRBD_WIRE_NODE_ID:
		return value < DRBD_NODES;
	case DRBD_WIRE_NODE_OR_ALL:
		return value < DRBD_NODES || value == (u64)DRBD_NO_NODE;
	case DRBD_WIRE_NODES:
		return !(value >> DRBD_NODES);
	case DRBD_WIRE_WRITE_FLAGS:
		return flags_valid(value, 0);
	case DRBD_WIRE_TRIM_FLAGS:
		return flags_valid(value, DRBD_DP_DISCARD);
	case DRBD_WIRE_ZERO_FLAGS:
		return flags_valid(value, DRBD_DP_ZEROES);
	case DRBD_WIRE_TWOPC_FLAGS:
		return value & DRBD_WIRE_HAS_FLAGS;
	case DRBD_WIRE_ENCODING:
		return (value & CODE_MASK) == CODE_VLI;
	default:
		return block_valid(range, value);
	}
}

static u64 load_be(const u8 *buf, u8 width)
{
	switch (width) {
	case 1:
		return *buf;
	case 2:
		return get_unaligned_be16(buf);
	case 4:
		return get_unaligned_be32(buf);
	default:
		return get_unaligned_be64(buf);
	}
}

static void store_be(u8 *buf, u8 width, u64 value)
{
	switch (width) {
	case 1:
		*buf = value;
		break;
	case 2:
		put_unaligned_be16(value, buf);
		break;
	case 4:
		put_unaligned_be32(value, buf);
		break;
	default:
		put_unaligned_be64(value, buf);
		break;
	}
}

static u64 member_get(const void *member, u8 width)
{
	switch (width) {
	case 1:
		return *(const u8 *)member;
	case 2:
		return *(const u16 *)member;
	case 4:
		return *(const u32 *)member;
	default:
		return *(const u64 *)member;
	}
}

static void member_set(void *member, u8 width, u64 value)
{
	switch (width) {
	case 1:
		*(u8 *)member = value;
		break;
	case 2:
		*(u16 *)member = value;
		break;
	case 4:
		*(u32 *)member = value;
		break;
	default:
		*(u64 *)member = value;
		break;
	}
}

/* Unknown ids count as skipped. */
static u32 ov_from_id(u64 id)
{
	if (id == ID_IN_SYNC)
		return DRBD_OV_IN_SYNC;
	return id == ID_OUT_OF_SYNC ? DRBD_OV_OUT_OF_SYNC : DRBD_OV_SKIP;
}

static bool name_terminated(const void *name)
{
	return strnlen(name, DRBD_WIRE_NAME_SIZE) < DRBD_WIRE_NAME_SIZE;
}

/* Returns false if the field is out of range, with @value for the message. */
static bool field_decode(const struct drbd_wire_field *field, const u8 *buf,
			 void *member, u64 *value)
{
	switch (field->kind) {
	case DRBD_WIRE_UINT:
		*value = load_be(buf, field->width);
		member_set(member, field->width, *value);
		break;
	case DRBD_WIRE_NODE:
		*value = load_be(buf, field->width);
		*(s32 *)member = field->width == 1 ? (s8)*value : (s32)*value;
		return value_valid(field->range, (s64)*(s32 *)member);
	case DRBD_WIRE_OPAQUE:
		memcpy(member, buf, field->width);
		return true;
	case DRBD_WIRE_NAME:
		*value = DRBD_WIRE_NAME_SIZE;
		if (!name_terminated(buf))
			return false;
		memcpy(member, buf, strnlen((const char *)buf, DRBD_WIRE_NAME_SIZE));
		return true;
	case DRBD_WIRE_OV:
		*(u32 *)member = ov_from_id(load_be(buf, field->width));
		return true;
	case DRBD_WIRE_PAD:
		return true;
	}
	return value_valid(field->range, *value);
}

/* Returns false if the field is out of range, with @value for the message. */
static bool field_encode(const struct drbd_wire_field *field, const void *member,
			 u8 *buf, u64 *value)
{
	switch (field->kind) {
	case DRBD_WIRE_UINT:
		*value = member_get(member, field->width);
		break;
	case DRBD_WIRE_NODE:
		*value = (s64)*(const s32 *)member;
		break;
	case DRBD_WIRE_OPAQUE:
		memcpy(buf, member, field->width);
		return true;
	case DRBD_WIRE_NAME:
		*value = DRBD_WIRE_NAME_SIZE;
		if (!name_terminated(member))
			return false;
		memset(buf, 0, field->width);
		memcpy(buf, member, strnlen(member, DRBD_WIRE_NAME_SIZE));
		return true;
	case DRBD_WIRE_OV:
		*value = *(const u32 *)member;
		store_be(buf, field->width, ID_SKIP + *value);
		return value_valid(field->range, *value);
	case DRBD_WIRE_PAD:
		memset(buf, 0, field->width);
		return true;
	}
	store_be(buf, field->width, *value);
	return value_valid(field->range, *value);
}

/* Returns -EPROTO if @packet does not exist with this version and features. */
int drbd_wire_permitted(const struct drbd_wire_link *link,
			const struct drbd_wire_packet *packet,
			struct drbd_wire_error *err)
{
	u32 missing = packet->features & ~link->features;

	if (link->version < packet->since || link->version > packet->until)
		return drbd_wire_fail(err, packet->name, "version", link->version);
	if (missing)
		return drbd_wire_fail(err, packet->name, "feature", missing);
	return 0;
}
EXPORT_SYMBOL_GPL(drbd_wire_permitted);

/* Size of the fixed part, at most DRBD_WIRE_MAX_FIXED */
u32 drbd_wire_fixed_size(const struct drbd_wire_link *link,
			 const struct drbd_wire_packet *packet)
{
	const struct drbd_wire_field *field = packet->fields;
	const struct drbd_wire_field *end = field + packet->nfields;
	u32 size = 0;

	for (; field < end; field++) {
		if (drbd_wire_field_present(link, field))
			size += field->width;
	}
	return size;
}
EXPORT_SYMBOL_GPL(drbd_wire_fixed_size);

/*
 * Decode the fixed part of a packet from drbd_wire_accept(); absent fields
 * become zero. Returns its size, or -EPROTO with @err set if @len is too short
 * or a field is out of range.
 */
int drbd_wire_decode(const struct drbd_wire_link *link,
		     const struct drbd_wire_packet *packet, const u8 *buf, u32 len,
		     union drbd_wire_body *body, struct drbd_wire_error *err)
{
	const struct drbd_wire_field *field = packet->fields;
	const struct drbd_wire_field *end = field + packet->nfields;
	u32 size = drbd_wire_fixed_size(link, packet);
	u64 value = 0;

	if (len < size)
		return drbd_wire_fail(err, packet->name, "length", len);
	memset(body, 0, sizeof(*body));
	for (; field < end; field++) {
		if (!drbd_wire_field_present(link, field))
			continue;
		if (!field_decode(field, buf, (u8 *)body + field->offset, &value))
			return drbd_wire_fail(err, packet->name, field->name, value);
		buf += field->width;
	}
	return size;
}
EXPORT_SYMBOL_GPL(drbd_wire_decode);

/*
 * Encode the fixed part and return its size. Returns -EMSGSIZE if @buf is too
 * small, or -EPROTO with @err set if the peer would have to reject the packet,
 * which is a local bug.
 */
int drbd_wire_encode(const struct drbd_wire_link *link,
		     const struct drbd_wire_packet *packet,
		     const union drbd_wire_body *body, u8 *buf, u32 size,
		     struct drbd_wire_error *err)
{
	const struct drbd_wire_field *field = packet->fields;
	const struct drbd_wire_field *end = field + packet->nfields;
	u32 fixed = drbd_wire_fixed_size(link, packet);
	u64 value = 0;
	int rv;

	rv = drbd_wire_permitted(link, packet, err);
	if (rv)
		return rv;
	if (size < fixed)
		return -EMSGSIZE;
	for (; field < end; field++) {
		if (!drbd_wire_field_present(link, field))
			continue;
		if (!field_encode(field, (const u8 *)body + field->offset, buf, &value))
			return drbd_wire_fail(err, packet->name, field->name, value);
		buf += field->width;
	}
	return fixed;
}
EXPORT_SYMBOL_GPL(drbd_wire_encode);
