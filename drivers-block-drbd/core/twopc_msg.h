/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Decoded packets of the two-phase commit
 *
 * Fields are in CPU byte order and independent of the wire layout. The state
 * machine fills in all that either layout may need; the encoders and decoders
 * handle the subset that their layout has.
 */
#ifndef DRBD_CORE_TWOPC_MSG_H
#define DRBD_CORE_TWOPC_MSG_H

#include <linux/bits.h>

#include "types.h"

/* Request flags (DRBD_FF_2PC_V2 layout only) */
#define DRBD_TWOPC_HAS_REACHABLE	BIT(30)
#define DRBD_TWOPC_PRI_INCAPABLE	BIT(29)

/* nodes_to_reach of an ABORT from a node that lost its last parent */
#define DRBD_TWOPC_ALL_NODES		(~0ULL)

/* The bits of a node mask that are valid node ids */
#define DRBD_TWOPC_REAL_NODES		GENMASK_ULL(DRBD_NODES - 1, 0)

/* Size limit of a diskless node, in sectors */
#define DRBD_TWOPC_SIZE_UNLIMITED	BIT_ULL(41)

/* Fields of the state word in mask and value */
#define DRBD_TWOPC_ROLE_SHIFT		0
#define DRBD_TWOPC_ROLE_MASK		(3U << DRBD_TWOPC_ROLE_SHIFT)
#define DRBD_TWOPC_CONN_SHIFT		4
#define DRBD_TWOPC_CONN_MASK		(31U << DRBD_TWOPC_CONN_SHIFT)
#define DRBD_TWOPC_DISK_SHIFT		9
#define DRBD_TWOPC_DISK_MASK		(15U << DRBD_TWOPC_DISK_SHIFT)

/**
 * enum drbd_twopc_cmd - packet type
 * @DRBD_TWOPC_PREPARE: P_TWOPC_PREPARE or P_TWOPC_PREP_RSZ
 * @DRBD_TWOPC_COMMIT: apply the change
 * @DRBD_TWOPC_ABORT: drop the change
 * @DRBD_TWOPC_YES: agreed
 * @DRBD_TWOPC_NO: refused
 * @DRBD_TWOPC_RETRY: busy, try again later
 *
 * Requests (the first three) use the data stream, replies the control stream.
 */
enum drbd_twopc_cmd {
	DRBD_TWOPC_PREPARE,
	DRBD_TWOPC_COMMIT,
	DRBD_TWOPC_ABORT,
	DRBD_TWOPC_YES,
	DRBD_TWOPC_NO,
	DRBD_TWOPC_RETRY,
};

/**
 * struct drbd_twopc_msg - a two-phase commit packet
 * @cmd: packet type
 * @resize: part of a resize; for COMMIT, ABORT and replies, the receiver gets
 *	this from drbd_twopc_is_resize()
 * @initiator: node that initiated the change
 * @target: node at the other end of the connection to change, or DRBD_NO_NODE
 * @dds_flags: PREPARE of a resize: DRBD_SIZE_* flags
 * @volume: volume to change, or DRBD_NO_VOLUME
 * @tid: identifies the transaction together with @initiator; never 0
 * @flags: requests: DRBD_TWOPC_HAS_REACHABLE, DRBD_TWOPC_PRI_INCAPABLE
 * @mask: fields of the state word to change, in the view of @initiator; also in
 *	COMMIT, for peers whose layout has it there
 * @value: new values of the fields in @mask
 * @nodes_to_reach: requests: nodes that have not been sent it yet
 * @primary_nodes: COMMIT, YES: Primaries; in a resize, those with a disk
 * @reachable_nodes: YES, and COMMIT with HAS_REACHABLE: nodes that take part
 * @weak_nodes: YES: complement of the neighbors of a Primary with data
 * @size: in sectors; PREPARE of a resize: requested size or 0, YES: largest
 *	possible size, COMMIT: new size
 */
struct drbd_twopc_msg {
	enum drbd_twopc_cmd cmd;
	bool resize;
	s8 initiator;
	s8 target;
	u16 dds_flags;
	s32 volume;
	u32 tid;
	u32 flags;
	u32 mask;
	u32 value;
	u64 nodes_to_reach;
	u64 primary_nodes;
	u64 reachable_nodes;
	u64 weak_nodes;
	u64 size;
};

/* The requested connection or replication state, or -1 if unchanged */
static inline int drbd_twopc_conn_value(const struct drbd_twopc_msg *msg)
{
	if (msg->resize || (msg->mask & DRBD_TWOPC_CONN_MASK) != DRBD_TWOPC_CONN_MASK)
		return -1;
	return (msg->value & DRBD_TWOPC_CONN_MASK) >> DRBD_TWOPC_CONN_SHIFT;
}

/*
 * The initiator's new role, or DRBD_ROLE_UNKNOWN if this is not a role change.
 * A connect also carries the role, but does not change it.
 */
static inline enum drbd_node_role drbd_twopc_role_value(const struct drbd_twopc_msg *msg)
{
	if (msg->resize || msg->mask & DRBD_TWOPC_CONN_MASK ||
	    (msg->mask & DRBD_TWOPC_ROLE_MASK) != DRBD_TWOPC_ROLE_MASK)
		return DRBD_ROLE_UNKNOWN;
	return (msg->value & DRBD_TWOPC_ROLE_MASK) >> DRBD_TWOPC_ROLE_SHIFT;
}

/* For a volume, the same value (Off) means its removal. */
static inline bool drbd_twopc_is_connect(const struct drbd_twopc_msg *msg)
{
	return msg->volume == DRBD_NO_VOLUME && drbd_twopc_conn_value(msg) == DRBD_C_CONNECTED;
}

static inline bool drbd_twopc_is_disconnect(const struct drbd_twopc_msg *msg)
{
	return msg->volume == DRBD_NO_VOLUME &&
	       drbd_twopc_conn_value(msg) == DRBD_C_DISCONNECTING;
}

/* An empty transaction changes no state but establishes who is reachable. */
static inline bool drbd_twopc_is_empty(const struct drbd_twopc_msg *msg)
{
	return !msg->resize && !msg->mask;
}

#endif
