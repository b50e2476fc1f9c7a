/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Properties of a write received from a peer
 */
#ifndef DRBD_PEER_REQUEST_RULES_H
#define DRBD_PEER_REQUEST_RULES_H

#include <linux/bits.h>

#include "../proto/packets.h"

/* Properties of a received write */
enum drbd_peer_request_flags {
	DRBD_PEER_REQ_TRIM = BIT(0),		/* may be deallocated */
	DRBD_PEER_REQ_ZERO_OUT = BIT(1),	/* must read back as zeroes */
	DRBD_PEER_REQ_WRITE_ACK = BIT(2),	/* the sender expects an ack */
	DRBD_PEER_REQ_MAY_SET_IN_SYNC = BIT(3),	/* in sync once written */
	DRBD_PEER_REQ_PEER_ACK = BIT(4),	/* keep it until P_PEER_ACK */
	DRBD_PEER_REQ_RECV_ACK = BIT(5),	/* it gets a P_RECV_ACK */
	DRBD_PEER_REQ_NO_DISK = BIT(6),		/* rejected, as if diskless */
	DRBD_PEER_REQ_IN_AL = BIT(7),		/* holds activity log extents */
	DRBD_PEER_REQ_MARK_OUT_OF_SYNC = BIT(8), /* diskless sender */
	DRBD_PEER_REQ_REPLACED = BIT(9),	/* overwritten by a resync */
};

u32 drbd_peer_write_flags(const struct drbd_wire_link *link, u32 number,
			  u32 dp_flags, u32 wire_protocol);

#endif
