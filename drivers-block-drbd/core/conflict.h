/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Ordering of overlapping requests
 */
#ifndef DRBD_CORE_CONFLICT_H
#define DRBD_CORE_CONFLICT_H

#include <linux/bits.h>

#include "types.h"

/**
 * enum drbd_interval_kind - type of an interval in the tree
 * @DRBD_INTERVAL_LOCAL_WRITE: application write on this node
 * @DRBD_INTERVAL_PEER_WRITE: write received from a peer
 * @DRBD_INTERVAL_RESYNC_WRITE: resync request of this node, as sync target
 * @DRBD_INTERVAL_RESYNC_READ: read for a resync, as sync source
 * @DRBD_INTERVAL_VERIFY: read for an online verify
 * @DRBD_INTERVAL_PEERS_IN_SYNC: short lock while peers are declared in sync
 */
enum drbd_interval_kind {
	DRBD_INTERVAL_LOCAL_WRITE,
	DRBD_INTERVAL_PEER_WRITE,
	DRBD_INTERVAL_RESYNC_WRITE,
	DRBD_INTERVAL_RESYNC_READ,
	DRBD_INTERVAL_VERIFY,
	DRBD_INTERVAL_PEERS_IN_SYNC,
};

/**
 * enum drbd_interval_flags - progress of an interval
 * @DRBD_INTERVAL_SUBMITTED: no longer blocked, goes to the backing device
 * @DRBD_INTERVAL_BACKING_COMPLETED: local write, completed by the backing
 *	device
 * @DRBD_INTERVAL_COMPLETED: local write, completed to the application
 * @DRBD_INTERVAL_READY_TO_SEND: resync request that may be sent
 * @DRBD_INTERVAL_RECEIVED: resync request that was answered
 * @DRBD_INTERVAL_RESERVED: new local writes wait for it even while it waits
 * @DRBD_INTERVAL_YIELDS: peer write that waits for local writes to complete
 */
enum drbd_interval_flags {
	DRBD_INTERVAL_SUBMITTED = BIT(0),
	DRBD_INTERVAL_BACKING_COMPLETED = BIT(1),
	DRBD_INTERVAL_COMPLETED = BIT(2),
	DRBD_INTERVAL_READY_TO_SEND = BIT(3),
	DRBD_INTERVAL_RECEIVED = BIT(4),
	DRBD_INTERVAL_RESERVED = BIT(5),
	DRBD_INTERVAL_YIELDS = BIT(6),
};

/**
 * struct drbd_interval_state - the part of an interval that determines
 * conflicts
 * @kind: its type
 * @flags: &enum drbd_interval_flags
 * @node: node id of the peer; %DRBD_NO_NODE for a local write
 * @serial: insertion order in the tree, 0 if not inserted yet
 */
struct drbd_interval_state {
	enum drbd_interval_kind kind;
	u32 flags;
	int node;
	u64 serial;
};

/**
 * enum drbd_conflict - effect of an existing interval on a new one
 * @DRBD_CONFLICT_NONE: no conflict
 * @DRBD_CONFLICT_MARK: the existing one is a verify; invalidate its result
 * @DRBD_CONFLICT_WAIT: wait for the existing one; a new verify does not wait
 *	but invalidates its own result
 */
enum drbd_conflict {
	DRBD_CONFLICT_NONE,
	DRBD_CONFLICT_MARK,
	DRBD_CONFLICT_WAIT,
};

enum drbd_conflict drbd_conflict(const struct drbd_interval_state *new,
				 const struct drbd_interval_state *old, bool send_only);
void drbd_interval_unblock(struct drbd_interval_state *i);
bool drbd_conflict_two_primaries(const struct drbd_interval_state *old);

#endif
