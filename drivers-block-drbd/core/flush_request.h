/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * P_FLUSH_REQUESTS handling on the Primary and on forwarding nodes
 *
 * For the sync target's side, see struct drbd_flush in resync_finish.h.
 */
#ifndef DRBD_CORE_FLUSH_REQUEST_H
#define DRBD_CORE_FLUSH_REQUEST_H

#include "types.h"

/**
 * struct drbd_flush_round - a sync target's flush request to this Primary
 * @sequence: sequence number of its newest P_FLUSH_REQUESTS, to be echoed
 * @dagtag: position that peer acks have to reach
 * @owed: mask of the nodes to which nothing was sent for this round yet
 * @held: drbd_flush_hold() has deferred the reply to the target itself
 */
struct drbd_flush_round {
	u64 sequence;
	u64 dagtag;
	u64 owed;
	bool held;
};

/* Flush requests of a resource, indexed by the node id of the sync target */
struct drbd_flush_primary {
	struct drbd_flush_round round[DRBD_NODES];
};

/**
 * enum drbd_flush_packet - what to send to a node for a round
 * @DRBD_FLUSH_ACK: P_FLUSH_REQUESTS_ACK with the local node id, on the data
 *	stream
 * @DRBD_FLUSH_FORWARD: P_FLUSH_FORWARD with the id of the target, on the
 *	control stream
 */
enum drbd_flush_packet {
	DRBD_FLUSH_ACK,
	DRBD_FLUSH_FORWARD,
};

void drbd_flush_requested(struct drbd_flush_primary *primary, int target, u64 sequence,
			  u64 dagtag, u64 connected);
bool drbd_flush_hold(struct drbd_flush_primary *primary, int node, bool awaited, u64 dagtag);
u64 drbd_flush_covered(struct drbd_flush_primary *primary, int node, u64 acked);
bool drbd_flush_waits(const struct drbd_flush_primary *primary, u64 acked);
u64 drbd_flush_uncover(u64 acked, u64 dagtag);
enum drbd_flush_packet drbd_flush_packet(int target, int node);
void drbd_flush_came(struct drbd_flush_primary *primary, int node);
void drbd_flush_gone(struct drbd_flush_primary *primary, int node);
bool drbd_flush_forwards(int target, int own_id, u64 connected);

#endif
