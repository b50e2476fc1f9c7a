// SPDX-License-Identifier: GPL-2.0-only
/*
 * Validation and properties of a write received from a peer
 */

#include "../proto/packets.h"
#include "peer_request_rules.h"

#define SIZE_MAX_DATA	(1024 * 1024)
#define SIZE_MAX_BATCH	(128 * SIZE_MAX_DATA)

/* Older peers do not flag which acks they want. */
#define PROTO_ACK_FLAGS	100
/* Older peers do not send peer acks. */
#define PROTO_PEER_ACK	110

#define WIRE_B		2
#define WIRE_C		3

static bool peer_write_invalid(struct drbd_peer_fault *fault, const char *field,
			       u64 value, u64 limit)
{
	fault->field = field;
	fault->value = value;
	fault->limit = limit;
	return false;
}

/* Validate a write before allocating for it; failure is a protocol error. */
bool drbd_peer_write_check(const struct drbd_peer_write *write,
			   struct drbd_peer_fault *fault)
{
	u32 most = write->packet == DRBD_PEER_DATA ? SIZE_MAX_DATA :
						     SIZE_MAX_BATCH;
	u64 sectors = write->size >> DRBD_SECTOR_SHIFT;

	if (write->dp_flags & DRBD_DP_WSAME)
		return peer_write_invalid(fault, "dp_flags", write->dp_flags,
					  DRBD_DP_WSAME);
	if (!write->size || write->size & 511)
		return peer_write_invalid(fault, "size", write->size, 512);
	if (write->size > most)
		return peer_write_invalid(fault, "size", write->size, most);
	if (write->sector > write->capacity ||
	    sectors > write->capacity - write->sector)
		return peer_write_invalid(fault, "sector", write->sector,
					  write->capacity);
	fault->field = NULL;
	return true;
}

/* Without feature WZEROES, a discard may be meant to zero the range. */
static u32 peer_write_type_flags(const struct drbd_peer_write *write)
{
	switch (write->packet) {
	case DRBD_PEER_TRIM:
		return DRBD_PEER_REQ_TRIM |
		       (write->wzeroes ? 0 : DRBD_PEER_REQ_ZERO_OUT);
	case DRBD_PEER_ZEROES:
		return DRBD_PEER_REQ_ZERO_OUT |
		       (write->dp_flags & DRBD_DP_DISCARD ?
			DRBD_PEER_REQ_TRIM : 0);
	case DRBD_PEER_DATA:
		break;
	}
	return 0;
}

/* The enum drbd_peer_request_flags that follow from the packet. */
u32 drbd_peer_write_flags(const struct drbd_peer_write *write)
{
	bool recv_ack = write->dp_flags & DRBD_DP_SEND_RECEIVE_ACK;
	bool write_ack = write->dp_flags & DRBD_DP_SEND_WRITE_ACK;
	u32 flags = peer_write_type_flags(write);

	if (write->protocol < PROTO_ACK_FLAGS) {
		recv_ack = write->wire_protocol == WIRE_B;
		write_ack = write->wire_protocol == WIRE_C;
	}
	if (recv_ack)
		flags |= DRBD_PEER_REQ_RECV_ACKED;
	if (write_ack)
		flags |= DRBD_PEER_REQ_WRITE_ACK;
	if (write->protocol >= PROTO_PEER_ACK)
		flags |= DRBD_PEER_REQ_PEER_ACKED;
	if (write->dp_flags & DRBD_DP_MAY_SET_IN_SYNC)
		flags |= DRBD_PEER_REQ_MAY_SET_IN_SYNC;
	return flags;
}
