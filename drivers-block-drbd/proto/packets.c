// SPDX-License-Identifier: GPL-2.0-only
/*
 * Encoding and decoding of packets
 *
 * The fixed parts of packets only differ in the position, width and valid range
 * of their fields, so they are described by the tables in packet_table.c. Which
 * packets and fields exist depends on the agreed version and features.
 */

#include <linux/array_size.h>
#include <linux/bitfield.h>
#include <linux/bits.h>
#include <linux/log2.h>
#include <linux/string.h>
#include <linux/unaligned.h>

#include "bitmap_rle.h"
#include "names.h"
#include "packet_table.h"
#include "packets.h"

/*
 * The 32-bit state word
 *
 * A state word is either an announcement (P_STATE) or the mask or value of a
 * request. Two conversions apply. 8.4 numbers the disk states differently,
 * because DRBD 9 inserted Detaching. And a word is written from the sender's
 * point of view, so a request must be mirrored before it is applied; an
 * announcement is read as it is.
 *
 * Requests are renumbered like announcements, with one exception: 8.4 has no
 * Detaching and asks for Failed to detach, so that is received as Detaching.
 */

#define CONN_MASK	31

static bool wire_is_84(u32 version)
{
	return version <= DRBD_PROTO_84_MAX;
}

u32 drbd_wire_state_encode(const struct drbd_wire_state *state, u32 version)
{
	u32 disk = state->disk, pdsk = state->pdsk;

	if (wire_is_84(version)) {
		disk = drbd_disk_to_84(state->disk);
		pdsk = drbd_disk_to_84(state->pdsk);
	}
	return FIELD_PREP(DRBD_STATE_ROLE, (u32)state->role) |
	       FIELD_PREP(DRBD_STATE_PEER, (u32)state->peer) |
	       FIELD_PREP(DRBD_STATE_CONN, (u32)state->conn) |
	       FIELD_PREP(DRBD_STATE_DISK, disk) |
	       FIELD_PREP(DRBD_STATE_PDSK, pdsk) |
	       (state->susp ? DRBD_STATE_SUSP : 0) |
	       (state->aftr_isp ? DRBD_STATE_AFTR_ISP : 0) |
	       (state->peer_isp ? DRBD_STATE_PEER_ISP : 0) |
	       (state->user_isp ? DRBD_STATE_USER_ISP : 0) |
	       (state->susp_nod ? DRBD_STATE_SUSP_NOD : 0) |
	       (state->susp_fen ? DRBD_STATE_SUSP_FEN : 0) |
	       (state->quorum && !wire_is_84(version) ? DRBD_STATE_QUORUM : 0);
}

/*
 * Decode P_STATE, ignoring unknown bits. Returns -EPROTO for an undefined
 * value; @err then has disk states in DRBD 9 numbering.
 */
int drbd_wire_state_decode(u32 word, u32 version, struct drbd_wire_state *state,
			   struct drbd_wire_error *err)
{
	*state = (struct drbd_wire_state) {
		.role = FIELD_GET(DRBD_STATE_ROLE, word),
		.peer = FIELD_GET(DRBD_STATE_PEER, word),
		.conn = FIELD_GET(DRBD_STATE_CONN, word),
		.disk = FIELD_GET(DRBD_STATE_DISK, word),
		.pdsk = FIELD_GET(DRBD_STATE_PDSK, word),
		.susp = word & DRBD_STATE_SUSP,
		.aftr_isp = word & DRBD_STATE_AFTR_ISP,
		.peer_isp = word & DRBD_STATE_PEER_ISP,
		.user_isp = word & DRBD_STATE_USER_ISP,
		.susp_nod = word & DRBD_STATE_SUSP_NOD,
		.susp_fen = word & DRBD_STATE_SUSP_FEN,
		.quorum = word & DRBD_STATE_QUORUM && !wire_is_84(version),
	};
	if (wire_is_84(version)) {
		state->disk = drbd_disk_from_84(state->disk);
		state->pdsk = drbd_disk_from_84(state->pdsk);
	}
	if (state->role > DRBD_ROLE_SECONDARY)
		return drbd_wire_fail(err, "P_STATE", "role", state->role);
	if (state->peer > DRBD_ROLE_SECONDARY)
		return drbd_wire_fail(err, "P_STATE", "peer", state->peer);
	if (state->conn > DRBD_R_BEHIND)
		return drbd_wire_fail(err, "P_STATE", "conn", state->conn);
	if (state->disk > DRBD_D_UP_TO_DATE)
		return drbd_wire_fail(err, "P_STATE", "disk", state->disk);
	if (state->pdsk > DRBD_D_UP_TO_DATE)
		return drbd_wire_fail(err, "P_STATE", "pdsk", state->pdsk);
	return 0;
}

/* A requested conn value as the other node sees it; 0 if not requestable */
static const u8 mirrored_conn[CONN_MASK + 1] = {
	[DRBD_C_DISCONNECTING] = DRBD_C_TEAR_DOWN,
	[DRBD_C_CONNECTED] = DRBD_C_CONNECTED,
	[DRBD_R_ESTABLISHED] = DRBD_R_ESTABLISHED,
	[DRBD_R_STARTING_SYNC_S] = DRBD_R_STARTING_SYNC_T,
	[DRBD_R_STARTING_SYNC_T] = DRBD_R_STARTING_SYNC_S,
	[DRBD_R_WF_BITMAP_S] = DRBD_R_WF_BITMAP_T,
	[DRBD_R_WF_BITMAP_T] = DRBD_R_WF_BITMAP_S,
	[DRBD_R_VERIFY_S] = DRBD_R_VERIFY_T,
	[CONN_MASK] = CONN_MASK,	/* for mirroring a mask */
};

/* Mirror a request's mask or value; unrequestable fields become zero. */
u32 drbd_wire_state_mirror(u32 word)
{
	u32 conn = mirrored_conn[FIELD_GET(DRBD_STATE_CONN, word)];

	return FIELD_PREP(DRBD_STATE_ROLE, FIELD_GET(DRBD_STATE_PEER, word)) |
	       FIELD_PREP(DRBD_STATE_PEER, FIELD_GET(DRBD_STATE_ROLE, word)) |
	       FIELD_PREP(DRBD_STATE_CONN, conn) |
	       FIELD_PREP(DRBD_STATE_DISK, FIELD_GET(DRBD_STATE_PDSK, word)) |
	       FIELD_PREP(DRBD_STATE_PDSK, FIELD_GET(DRBD_STATE_DISK, word)) |
	       (word & (DRBD_STATE_AFTR_ISP | DRBD_STATE_USER_ISP) ?
		DRBD_STATE_PEER_ISP : 0);
}

/*
 * Convert a local request for P_STATE_CHG_REQ, P_CONN_ST_CHG_REQ or
 * P_TWOPC_PREPARE. It stays in this node's point of view.
 */
struct drbd_wire_change drbd_wire_change_to_peer(struct drbd_wire_change change,
						 u32 version)
{
	u32 disk, pdsk;

	change.val &= change.mask;
	if (!wire_is_84(version))
		return change;
	disk = drbd_disk_to_84(FIELD_GET(DRBD_STATE_DISK, change.val));
	pdsk = drbd_disk_to_84(FIELD_GET(DRBD_STATE_PDSK, change.val));
	change.val &= ~(DRBD_STATE_DISK | DRBD_STATE_PDSK);
	change.val |= FIELD_PREP(DRBD_STATE_DISK, disk) |
		      FIELD_PREP(DRBD_STATE_PDSK, pdsk);
	return change;
}

static bool change_mask_complete(u32 mask)
{
	static const u32 fields[] = {
		DRBD_STATE_ROLE, DRBD_STATE_PEER, DRBD_STATE_CONN,
		DRBD_STATE_DISK, DRBD_STATE_PDSK,
	};
	int i;

	for (i = 0; i < ARRAY_SIZE(fields); i++) {
		if (mask & fields[i] && (mask & fields[i]) != fields[i])
			return false;
	}
	return true;
}

/* Does each field that is to change have a valid value? */
static bool change_values_defined(struct drbd_wire_change change)
{
	u32 conn = FIELD_GET(DRBD_STATE_CONN, change.val);

	if (change.mask & DRBD_STATE_ROLE)	/* a peer cannot set our role */
		return false;
	if (FIELD_GET(DRBD_STATE_PEER, change.val) > DRBD_ROLE_SECONDARY)
		return false;
	if (change.mask & DRBD_STATE_CONN && (!conn || conn == CONN_MASK))
		return false;
	return FIELD_GET(DRBD_STATE_DISK, change.val) <= DRBD_D_UP_TO_DATE &&
	       FIELD_GET(DRBD_STATE_PDSK, change.val) <= DRBD_D_UP_TO_DATE;
}

/*
 * Convert a peer's request in place to the local point of view and DRBD 9
 * numbering. Returns DRBD_SS_NOT_SUPPORTED if the mask covers part of a field
 * or the local role, or if a role, conn or disk value cannot be requested. Of
 * the single bits, all but AFTR_ISP and USER_ISP are ignored.
 */
enum drbd_rv drbd_wire_change_from_peer(struct drbd_wire_change *change,
					u32 version)
{
	u32 val = change->val & change->mask;
	u32 disk = FIELD_GET(DRBD_STATE_DISK, val);
	u32 pdsk = FIELD_GET(DRBD_STATE_PDSK, val);

	if (!change_mask_complete(change->mask))
		return DRBD_SS_NOT_SUPPORTED;
	if (wire_is_84(version)) {
		disk = drbd_request_disk_from_84(disk);
		pdsk = drbd_request_disk_from_84(pdsk);
		val &= ~(DRBD_STATE_DISK | DRBD_STATE_PDSK);
		val |= FIELD_PREP(DRBD_STATE_DISK, disk) |
		       FIELD_PREP(DRBD_STATE_PDSK, pdsk);
	}
	change->mask = drbd_wire_state_mirror(change->mask);
	change->val = drbd_wire_state_mirror(val);
	if (!change_values_defined(*change))
		return DRBD_SS_NOT_SUPPORTED;
	return DRBD_SS_SUCCESS;
}

/* The fixed part of packets */

#define SECTOR		512

#define AFTER_SB_LAST	12
#define SHIFT_LAST	8

/* Magic block ids that carry the result in P_OV_RESULT */
#define ID_SKIP		4710
#define ID_IN_SYNC	4711
#define ID_OUT_OF_SYNC	4712

static bool dp_flags_valid(u64 value, u32 needed)
{
	return (value & (needed | DRBD_DP_WSAME)) == needed;
}

static bool field_size_valid(enum drbd_wire_range range, u64 value)
{
	u32 max = DRBD_WIRE_MAX_DISCARD;

	if (range == DRBD_WIRE_BLOCK)
		max = DRBD_WIRE_MAX_BIO;
	return !(value & (SECTOR - 1)) && value <= max &&
	       (value || range == DRBD_WIRE_ACKED);
}

static bool field_value_valid(enum drbd_wire_range range, u64 value)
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
		return dp_flags_valid(value, 0);
	case DRBD_WIRE_TRIM_FLAGS:
		return dp_flags_valid(value, DRBD_DP_DISCARD);
	case DRBD_WIRE_ZERO_FLAGS:
		return dp_flags_valid(value, DRBD_DP_ZEROES);
	case DRBD_WIRE_TWOPC_FLAGS:
		return value & DRBD_WIRE_HAS_FLAGS;
	case DRBD_WIRE_ENCODING:
		return DRBD_RLE_ENCODING(value) == DRBD_RLE_VLI;
	default:
		return field_size_valid(range, value);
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
		/*
		 * When a diskless 8.4 peer refuses a discard, it acks the size
		 * of the data, 0, minus that of the data-integrity-alg digest.
		 * Accept that underflow as 0.
		 */
		if (field->range == DRBD_WIRE_ACKED &&
		    *value > U32_MAX - DRBD_WIRE_MAX_DIGEST)
			*value = 0;
		member_set(member, field->width, *value);
		break;
	case DRBD_WIRE_NODE:
		*value = load_be(buf, field->width);
		*(s32 *)member = field->width == 1 ? (s8)*value : (s32)*value;
		return field_value_valid(field->range, (s64)*(s32 *)member);
	case DRBD_WIRE_OPAQUE:
		memcpy(member, buf, field->width);
		return true;
	case DRBD_WIRE_NAME:
		*value = DRBD_WIRE_NAME_SIZE;
		if (!name_terminated(buf))
			return false;
		memcpy(member, buf,
		       strnlen((const char *)buf, DRBD_WIRE_NAME_SIZE));
		return true;
	case DRBD_WIRE_OV:
		*(u32 *)member = ov_from_id(load_be(buf, field->width));
		return true;
	case DRBD_WIRE_PAD:
		return true;
	}
	return field_value_valid(field->range, *value);
}

/* Returns false if the field is out of range, with @value for the message. */
static bool field_encode(const struct drbd_wire_field *field,
			 const void *member, u8 *buf, u64 *value)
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
		return field_value_valid(field->range, *value);
	case DRBD_WIRE_PAD:
		memset(buf, 0, field->width);
		return true;
	}
	store_be(buf, field->width, *value);
	return field_value_valid(field->range, *value);
}

/* Returns -EPROTO if @packet does not exist with this version and features. */
int drbd_wire_check_supported(const struct drbd_wire_link *link,
			      const struct drbd_wire_packet *packet,
			      struct drbd_wire_error *err)
{
	u32 missing = packet->features & ~link->features;

	if (link->version < packet->since || link->version > packet->until)
		return drbd_wire_fail(err, packet->name, "version",
				      link->version);
	if (missing)
		return drbd_wire_fail(err, packet->name, "feature", missing);
	return 0;
}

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

/*
 * Decode the fixed part of a packet whose header has been validated; absent
 * fields become zero. Returns its size, or -EPROTO with @err set if @len is
 * too short or a field is out of range.
 */
int drbd_wire_decode(const struct drbd_wire_link *link,
		     const struct drbd_wire_packet *packet, const u8 *buf,
		     u32 len, union drbd_wire_body *body,
		     struct drbd_wire_error *err)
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
		if (!field_decode(field, buf, (u8 *)body + field->offset,
				  &value))
			return drbd_wire_fail(err, packet->name, field->name,
					      value);
		buf += field->width;
	}
	return size;
}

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

	rv = drbd_wire_check_supported(link, packet, err);
	if (rv)
		return rv;
	if (size < fixed)
		return -EMSGSIZE;
	for (; field < end; field++) {
		if (!drbd_wire_field_present(link, field))
			continue;
		if (!field_encode(field, (const u8 *)body + field->offset, buf,
				  &value))
			return drbd_wire_fail(err, packet->name, field->name,
					      value);
		buf += field->width;
	}
	return fixed;
}

/*
 * Translation of packets for older protocol versions
 *
 * Many packets have successors with a block id, a dagtag or room for more
 * nodes, and acks that used to be told apart by their block id now have their
 * own numbers. Senders name the newest form, and it is mapped here to what the
 * peers have agreed on.
 */

/* First protocol version in which resync replies echo the block id */
#define VERSION_IDS	122

/* The packet that a newer one has replaced, or 0 */
static const u8 predecessor[] = {
	[DRBD_P_SYNC_PARAM89] = DRBD_P_SYNC_PARAM,
	[DRBD_P_CONN_ST_CHG_REQ] = DRBD_P_STATE_CHG_REQ,
	[DRBD_P_CONN_ST_CHG_REPLY] = DRBD_P_STATE_CHG_REPLY,
	[DRBD_P_UUIDS110] = DRBD_P_UUIDS,
	[DRBD_P_RS_CANCEL_AHEAD] = DRBD_P_RS_CANCEL,
	[DRBD_P_WRITE_ACK_IN_SYNC] = DRBD_P_RS_WRITE_ACK,
	[DRBD_P_RS_NEG_ACK] = DRBD_P_NEG_ACK,
	[DRBD_P_OV_RESULT_ID] = DRBD_P_OV_RESULT,
	[DRBD_P_RS_DEALLOCATED_ID] = DRBD_P_RS_DEALLOCATED,
	[DRBD_P_RS_DAGTAG_REQ] = DRBD_P_RS_DATA_REQUEST,
	[DRBD_P_RS_CSUM_DAGTAG_REQ] = DRBD_P_CSUM_RS_REQUEST,
	[DRBD_P_RS_THIN_DAGTAG_REQ] = DRBD_P_RS_THIN_REQ,
	[DRBD_P_OV_DAGTAG_REQ] = DRBD_P_OV_REQUEST,
	[DRBD_P_OV_DAGTAG_REPLY] = DRBD_P_OV_REPLY,
	[DRBD_P_ZEROES] = DRBD_P_TRIM,
};

/*
 * The packet to send on @link in place of the newest form @number. The caller
 * has to know that @link has one of the forms.
 */
u32 drbd_wire_number_for(const struct drbd_wire_link *link, u32 number)
{
	const struct drbd_wire_packet *packet = drbd_wire_packet(number);

	if (number >= ARRAY_SIZE(predecessor) || !predecessor[number])
		return number;
	if (link->version < packet->since || packet->features & ~link->features)
		return predecessor[number];
	return number;
}

/* Are resync replies matched by block id rather than by sector and size? */
bool drbd_wire_has_ids(u32 version)
{
	return version >= VERSION_IDS;
}

/* Block id for P_RS_DATA_REPLY, P_RS_WRITE_ACK and P_RS_NEG_ACK */
u64 drbd_wire_resync_id(u32 version, u64 block_id)
{
	return drbd_wire_has_ids(version) ? block_id : DRBD_WIRE_ID_SYNCER;
}

/* Before VERSION_IDS, acks of resync data and of writes share their numbers. */
enum drbd_wire_ack drbd_wire_ack_meaning(u32 version, u32 number, u64 block_id)
{
	bool guess = !drbd_wire_has_ids(version);
	bool syncer = block_id == DRBD_WIRE_ID_SYNCER;

	switch (number) {
	case DRBD_P_RECV_ACK:
		return DRBD_ACK_RECEIVED;
	case DRBD_P_WRITE_ACK:
		return DRBD_ACK_WRITTEN;
	case DRBD_P_WRITE_ACK_IN_SYNC:
		return DRBD_ACK_WRITTEN_IN_SYNC;
	case DRBD_P_RS_NEG_ACK:
		return DRBD_ACK_RS_FAILED;
	case DRBD_P_NEG_ACK:
		return guess && syncer ? DRBD_ACK_RS_FAILED : DRBD_ACK_FAILED;
	case DRBD_P_RS_WRITE_ACK:
		return guess && !syncer ? DRBD_ACK_WRITTEN_IN_SYNC :
					  DRBD_ACK_RS_WRITTEN;
	default:
		return DRBD_ACK_OTHER;
	}
}

/* The packet that replicates @write; discards need DRBD_FF_TRIM. */
u32 drbd_wire_write_number(const struct drbd_wire_link *link,
			   const struct drbd_wire_write *write)
{
	if (write->zeroes)
		return drbd_wire_number_for(link, DRBD_P_ZEROES);
	return write->discard ? DRBD_P_TRIM : DRBD_P_DATA;
}

/* The dp_flags for @write */
u32 drbd_wire_write_flags(const struct drbd_wire_link *link,
			  const struct drbd_wire_write *write)
{
	bool zeroes = write->zeroes && link->features & DRBD_FF_WZEROES;
	u32 flags = 0;

	if (write->sync)
		flags |= DRBD_DP_RW_SYNC;
	if (write->syncing)
		flags |= DRBD_DP_MAY_SET_IN_SYNC;
	if (link->version < 95)
		return flags;

	if (write->fua)
		flags |= DRBD_DP_FUA;
	if (write->preflush)
		flags |= DRBD_DP_FLUSH;
	if (zeroes)
		flags |= DRBD_DP_ZEROES;
	/* Without DRBD_FF_WZEROES, zeroing is sent as a discard that zeroes. */
	if (write->discard || (write->zeroes && !(zeroes && write->no_unmap)))
		flags |= DRBD_DP_DISCARD;
	if (link->version < 100)
		return flags;

	if (write->protocol == 2)
		flags |= DRBD_DP_SEND_RECEIVE_ACK;
	/* During a resync, the ack tells that the blocks are in sync. */
	if (write->protocol == 3 || write->syncing)
		flags |= DRBD_DP_SEND_WRITE_ACK;
	return flags;
}

/* The after-sb policy that the peer must have for both to act alike */
u32 drbd_wire_after_sb_mirror(u32 after_sb)
{
	switch (after_sb) {
	case 5:		/* discard-local */
		return 6;
	case 6:		/* discard-remote */
		return 5;
	default:
		return after_sb;
	}
}
