/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Validation and properties of a write received from a peer
 */
#ifndef DRBD_PEER_REQUEST_RULES_H
#define DRBD_PEER_REQUEST_RULES_H

#include <linux/bits.h>

#include "../proto/names.h"

/* P_DATA, P_TRIM or P_ZEROES */
enum drbd_peer_packet {
	DRBD_PEER_DATA,
	DRBD_PEER_TRIM,
	DRBD_PEER_ZEROES,
};

/* A write as received */
struct drbd_peer_write {
	enum drbd_peer_packet packet;
	u64 sector;			/* start, in 512-byte sectors */
	u32 size;			/* in bytes */
	u32 dp_flags;			/* enum drbd_dp_flags */
	u64 capacity; /* size of the device, in 512-byte sectors */
	unsigned int protocol;
	/* enum drbd_protocol_abc; only used before protocol 100 */
	unsigned int wire_protocol;
	bool wzeroes;			/* feature WZEROES is agreed */
};

/* An invalid field of a packet */
struct drbd_peer_fault {
	const char *field;	/* its name, NULL if the packet is valid */
	u64 value;
	u64 limit;		/* the maximum or the required alignment */
};

/* Properties of a received write */
enum drbd_peer_request_flags {
	DRBD_PEER_REQ_TRIM = BIT(0),		/* may be deallocated */
	DRBD_PEER_REQ_ZERO_OUT = BIT(1),	/* must read back as zeroes */
	DRBD_PEER_REQ_WRITE_ACK = BIT(2),	/* the sender expects an ack */
	DRBD_PEER_REQ_MAY_SET_IN_SYNC = BIT(3),	/* in sync once written */
	DRBD_PEER_REQ_MARK_OUT_OF_SYNC = BIT(4), /* diskless sender */
	DRBD_PEER_REQ_NO_DISK = BIT(5),		/* rejected, as if diskless */
	DRBD_PEER_REQ_IN_AL = BIT(6),		/* holds activity log extents */
	DRBD_PEER_REQ_PEER_ACKED = BIT(7),	/* keep it until P_PEER_ACK */
	DRBD_PEER_REQ_RECV_ACKED = BIT(8),	/* it gets a P_RECV_ACK */
	DRBD_PEER_REQ_REPLACED = BIT(9),	/* overwritten by a resync */
};

bool drbd_peer_write_check(const struct drbd_peer_write *write,
			   struct drbd_peer_fault *fault);
u32 drbd_peer_write_flags(const struct drbd_peer_write *write);

#endif
