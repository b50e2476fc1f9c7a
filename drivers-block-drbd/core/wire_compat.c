// SPDX-License-Identifier: GPL-2.0-only
/*
 * Translation of packets for older protocol versions
 *
 * Many packets have successors with a block id, a dagtag or room for more
 * nodes, and acks that used to be told apart by their block id now have their
 * own numbers. The rest of the driver only uses the newest form; this file maps
 * it to what the peers have agreed on.
 */

#include <linux/array_size.h>
#include <linux/export.h>

#include "wire_compat.h"

/* First protocol version in which resync replies echo the block id */
#define VERSION_IDS	122

/* Packet @number replaces @older from version @since on, given @features. */
struct successor {
	u16 number;
	u16 older;
	u8 since;
	u16 features;
};

static const struct successor successors[] = {
	{ DRBD_P_SYNC_PARAM89, DRBD_P_SYNC_PARAM, 89 },
	{ DRBD_P_CONN_ST_CHG_REQ, DRBD_P_STATE_CHG_REQ, 100 },
	{ DRBD_P_CONN_ST_CHG_REPLY, DRBD_P_STATE_CHG_REPLY, 100 },
	{ DRBD_P_UUIDS110, DRBD_P_UUIDS, 110 },
	{ DRBD_P_RS_CANCEL_AHEAD, DRBD_P_RS_CANCEL, 115 },
	{ DRBD_P_WRITE_ACK_IN_SYNC, DRBD_P_RS_WRITE_ACK, VERSION_IDS },
	{ DRBD_P_RS_NEG_ACK, DRBD_P_NEG_ACK, VERSION_IDS },
	{ DRBD_P_OV_RESULT_ID, DRBD_P_OV_RESULT, VERSION_IDS },
	{ DRBD_P_RS_DEALLOCATED_ID, DRBD_P_RS_DEALLOCATED, VERSION_IDS },
	{ DRBD_P_RS_DAGTAG_REQ, DRBD_P_RS_DATA_REQUEST, 0, DRBD_FF_RESYNC_DAGTAG },
	{ DRBD_P_RS_CSUM_DAGTAG_REQ, DRBD_P_CSUM_RS_REQUEST, 0, DRBD_FF_RESYNC_DAGTAG },
	{ DRBD_P_RS_THIN_DAGTAG_REQ, DRBD_P_RS_THIN_REQ, 0, DRBD_FF_RESYNC_DAGTAG },
	{ DRBD_P_OV_DAGTAG_REQ, DRBD_P_OV_REQUEST, 0, DRBD_FF_RESYNC_DAGTAG },
	{ DRBD_P_OV_DAGTAG_REPLY, DRBD_P_OV_REPLY, 0, DRBD_FF_RESYNC_DAGTAG },
	{ DRBD_P_ZEROES, DRBD_P_TRIM, 0, DRBD_FF_WZEROES },
};

/* The packet to send on @link in place of the newest form @number */
u32 drbd_wire_number_for(const struct drbd_wire_link *link, u32 number)
{
	const struct successor *s = successors;
	const struct successor *end = s + ARRAY_SIZE(successors);

	for (; s < end; s++) {
		if (s->number != number)
			continue;
		if (link->version < s->since || s->features & ~link->features)
			return s->older;
		break;
	}
	return number;
}
EXPORT_SYMBOL_GPL(drbd_wire_number_for);

/* Are resync replies matched by block id rather than by sector and size? */
bool drbd_wire_has_ids(u32 version)
{
	return version >= VERSION_IDS;
}
EXPORT_SYMBOL_GPL(drbd_wire_has_ids);

/* Block id for P_RS_DATA_REPLY, P_RS_WRITE_ACK and P_RS_NEG_ACK */
u64 drbd_wire_resync_id(u32 version, u64 block_id)
{
	return drbd_wire_has_ids(version) ? block_id : DRBD_WIRE_ID_SYNCER;
}
EXPORT_SYMBOL_GPL(drbd_wire_resync_id);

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
		return guess && !syncer ? DRBD_ACK_WRITTEN_IN_SYNC : DRBD_ACK_RS_WRITTEN;
	default:
		return DRBD_ACK_OTHER;
	}
}
EXPORT_SYMBOL_GPL(drbd_wire_ack_meaning);

/* The packet that replicates @write; discards need DRBD_FF_TRIM. */
u32 drbd_wire_write_number(const struct drbd_wire_link *link,
			   const struct drbd_wire_write *write)
{
	if (write->zeroes)
		return drbd_wire_number_for(link, DRBD_P_ZEROES);
	return write->discard ? DRBD_P_TRIM : DRBD_P_DATA;
}
EXPORT_SYMBOL_GPL(drbd_wire_write_number);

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
EXPORT_SYMBOL_GPL(drbd_wire_write_flags);

/* Does the device size in P_SIZES exceed the disk or the configured size? */
bool drbd_wire_sizes_bogus(u64 d_size, u64 u_size, u64 c_size)
{
	return (d_size && c_size > d_size) || (u_size && c_size > u_size);
}
EXPORT_SYMBOL_GPL(drbd_wire_sizes_bogus);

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
EXPORT_SYMBOL_GPL(drbd_wire_after_sb_mirror);
