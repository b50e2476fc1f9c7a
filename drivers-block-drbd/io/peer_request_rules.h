/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * State machine of a write received from a peer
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
	bool has_disk; /* there is a local disk, at least Inconsistent */
	enum drbd_disk peer_disk;	/* the sender's disk state */
	bool blocked; /* it conflicts with an interval in the tree */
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
	DRBD_PEER_REQ_FAILED = BIT(5),
	DRBD_PEER_REQ_IN_AL = BIT(6),		/* holds activity log extents */
	DRBD_PEER_REQ_PEER_ACKED = BIT(7),	/* keep it until P_PEER_ACK */
	DRBD_PEER_REQ_RECV_ACKED = BIT(8),	/* P_RECV_ACK was sent */
	DRBD_PEER_REQ_REPLACED = BIT(9),	/* overwritten by a resync */
};

/* Life cycle of a received write */
enum drbd_peer_request_stage {
	DRBD_PEER_REQ_WAIT_CONFLICT,	/* waits for an overlapping interval */
	DRBD_PEER_REQ_WAIT_AL,		/* waits for the activity log */
	DRBD_PEER_REQ_SUBMITTED,	/* submitted to the backing device */
	DRBD_PEER_REQ_DONE,		/* waits for the ack worker */
	DRBD_PEER_REQ_WAIT_PEER_ACK,	/* waits for a peer ack */
	DRBD_PEER_REQ_GONE,		/* freed */
};

/* @flags is a mask of enum drbd_peer_request_flags. */
struct drbd_peer_request {
	enum drbd_peer_request_stage stage;
	u32 flags;
};

/* Events of a received write */
enum drbd_peer_request_event {
	DRBD_PEER_REQ_EV_UNBLOCKED,	/* no interval blocks it any more */
	/* got its activity log references; submit it */
	DRBD_PEER_REQ_EV_AL_OBTAINED,
	/* needs no activity log references; submit it */
	DRBD_PEER_REQ_EV_NO_AL,
	DRBD_PEER_REQ_EV_OK,		/* completed by the backing device */
	DRBD_PEER_REQ_EV_ERROR, /* completed with an error in some part */
	DRBD_PEER_REQ_EV_CANCEL,	/* the connection is lost */
	DRBD_PEER_REQ_EV_PEER_ACK,	/* a peer ack covers it */
	DRBD_PEER_REQ_EV_FORGET,	/* a peer ack will never come */
};

/* What the caller has to do, in this order */
enum drbd_peer_request_effects {
	DRBD_PEER_FX_DRAIN = BIT(0),		/* drain the payload */
	DRBD_PEER_FX_EPOCH_SIZE = BIT(1),	/* count it in the epoch */
	DRBD_PEER_FX_EPOCH_ACTIVE = BIT(2),	/* and as active there */
	DRBD_PEER_FX_RECV_ACK = BIT(3),
	DRBD_PEER_FX_UNACKED_INC = BIT(4),
	DRBD_PEER_FX_ACTIVE_INC = BIT(5),	/* active on the connection */
	DRBD_PEER_FX_WANT_EXTENTS = BIT(6),	/* add to activity log demand */
	DRBD_PEER_FX_ORDER = BIT(7),		/* append to the order list */
	DRBD_PEER_FX_QUEUE_AL = BIT(8),		/* get activity log extents */
	DRBD_PEER_FX_GOT_EXTENTS = BIT(9),	/* undo WANT_EXTENTS */
	DRBD_PEER_FX_OUT_OF_SYNC = BIT(10),	/* set bits for the sender */
	DRBD_PEER_FX_SUBMIT = BIT(11),
	DRBD_PEER_FX_IO_ERROR = BIT(12),	/* apply on-io-error */
	DRBD_PEER_FX_QUEUE_ACK = BIT(13),
	DRBD_PEER_FX_ACTIVE_DEC = BIT(14),
	DRBD_PEER_FX_PUT_DISK = BIT(15),	/* drop the disk reference */
	DRBD_PEER_FX_SET_IN_SYNC = BIT(16),	/* clear bits for the sender */
	DRBD_PEER_FX_NEG_ACK = BIT(17),
	DRBD_PEER_FX_WRITE_ACK = BIT(18),
	DRBD_PEER_FX_WRITE_ACK_IN_SYNC = BIT(19),
	DRBD_PEER_FX_UNACKED_DEC = BIT(20),
	DRBD_PEER_FX_REMOVE = BIT(21),		/* remove its interval */
	DRBD_PEER_FX_FREE_PAGES = BIT(22),
	DRBD_PEER_FX_AL_PUT = BIT(23),
	DRBD_PEER_FX_FREE = BIT(24),
	DRBD_PEER_FX_EPOCH_DONE = BIT(25),	/* may come after FREE */
	DRBD_PEER_FX_PROTOCOL_ERROR = BIT(26),	/* the peer's fault */
	DRBD_PEER_FX_MISUSE = BIT(27),		/* driver bug: invalid event */
};

bool drbd_peer_write_check(const struct drbd_peer_write *write,
			   struct drbd_peer_fault *fault);
bool drbd_peer_write_wants_recv_ack(const struct drbd_peer_write *write);
u32 drbd_peer_request_accept(struct drbd_peer_request *req,
			     const struct drbd_peer_write *write);
u32 drbd_peer_request_event(struct drbd_peer_request *req,
			    enum drbd_peer_request_event event);
u32 drbd_peer_request_ack(struct drbd_peer_request *req, enum drbd_repl repl);

#endif
