// SPDX-License-Identifier: GPL-2.0-only
/*
 * Properties of a write received from a peer
 */

#include "../proto/packet_table.h"
#include "../state/option_rules.h"
#include "peer_request_rules.h"

/* Older peers do not flag which acks they want. */
#define PROTO_ACK_FLAGS	100
/* Older peers do not send peer acks. */
#define PROTO_PEER_ACK	110

/* The enum drbd_peer_request_flags that follow from the packet. */
u32 drbd_peer_write_flags(const struct drbd_wire_link *link, u32 number,
			  u32 dp_flags, u32 wire_protocol)
{
	bool recv_ack = dp_flags & DRBD_DP_SEND_RECEIVE_ACK;
	bool write_ack = dp_flags & DRBD_DP_SEND_WRITE_ACK;
	u32 flags = 0;

	if (number == DRBD_P_TRIM ||
	    (number == DRBD_P_ZEROES && dp_flags & DRBD_DP_DISCARD))
		flags |= DRBD_PEER_REQ_TRIM;
	/* Without feature WZEROES, a discard may be meant to zero the range. */
	if (number == DRBD_P_ZEROES ||
	    (number == DRBD_P_TRIM && !(link->features & DRBD_FF_WZEROES)))
		flags |= DRBD_PEER_REQ_ZERO_OUT;
	if (link->version < PROTO_ACK_FLAGS) {
		recv_ack = wire_protocol == DRBD_PROTOCOL_B;
		write_ack = wire_protocol == DRBD_PROTOCOL_C;
	}
	if (recv_ack)
		flags |= DRBD_PEER_REQ_RECV_ACK;
	if (write_ack)
		flags |= DRBD_PEER_REQ_WRITE_ACK;
	if (link->version >= PROTO_PEER_ACK)
		flags |= DRBD_PEER_REQ_PEER_ACK;
	if (dp_flags & DRBD_DP_MAY_SET_IN_SYNC)
		flags |= DRBD_PEER_REQ_MAY_SET_IN_SYNC;
	return flags;
}
