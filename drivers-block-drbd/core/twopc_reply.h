/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Collecting and evaluating the replies to a PREPARE
 */
#ifndef DRBD_CORE_TWOPC_REPLY_H
#define DRBD_CORE_TWOPC_REPLY_H

#include "twopc_msg.h"

/**
 * struct drbd_twopc_votes - replies received so far
 * @asked: nodes that a PREPARE was sent to
 * @yes: those of @asked that agreed, or sent the same PREPARE themselves
 * @no: those of @asked that refused
 * @retry: those of @asked that are busy, or were lost
 * @own_failed: this node refuses, as a participant
 * @local_abort: this node, as the initiator, has to abort
 * @hs_needed: this node is an endpoint of a connect, so its handshake counts
 * @hs_complete: all of the peer's handshake packets have arrived
 * @hs_retry: the handshake must be repeated
 * @hs_disconnect: the handshake refuses the connection
 * @hs_sizes_differ: the two nodes may not agree on the size yet
 */
struct drbd_twopc_votes {
	u64 asked;
	u64 yes;
	u64 no;
	u64 retry;
	bool own_failed;
	bool local_abort;
	bool hs_needed;
	bool hs_complete;
	bool hs_retry;
	bool hs_disconnect;
	bool hs_sizes_differ;
};

/**
 * struct drbd_twopc_reply - merged contents of the YES replies
 * @reachable_nodes: nodes that take part
 * @primary_nodes: Primaries; in a resize, those with a disk
 * @weak_nodes: complement of the neighbors of a Primary with data
 * @max_size: largest size that all nodes allow, in sectors
 */
struct drbd_twopc_reply {
	u64 reachable_nodes;
	u64 primary_nodes;
	u64 weak_nodes;
	u64 max_size;
};

bool drbd_twopc_ready(const struct drbd_twopc_votes *votes);
enum drbd_rv drbd_twopc_verdict(const struct drbd_twopc_votes *votes);
enum drbd_twopc_cmd drbd_twopc_answer(enum drbd_rv verdict);
bool drbd_twopc_count(struct drbd_twopc_votes *votes, int from, enum drbd_twopc_cmd answer);
void drbd_twopc_merge(struct drbd_twopc_reply *sum, const struct drbd_twopc_msg *yes);

#endif
