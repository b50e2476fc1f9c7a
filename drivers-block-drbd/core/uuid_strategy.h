/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Results of the UUID comparison, and the rules that lead to them
 */
#ifndef DRBD_CORE_UUID_STRATEGY_H
#define DRBD_CORE_UUID_STRATEGY_H

#include <linux/types.h>

/**
 * enum drbd_strategy - result of comparing two nodes
 * @DRBD_NO_SYNC: same data
 * @DRBD_SOURCE_IF_BOTH_FAILED: source, unless the current roles decide
 *	otherwise
 * @DRBD_SOURCE_USE_BITMAP: source of a bitmap-based resync
 * @DRBD_SOURCE_SET_BITMAP: source of a full resync
 * @DRBD_SOURCE_COPY_BITMAP: source, using the bitmap kept for another node
 * @DRBD_TARGET_IF_BOTH_FAILED: target, unless the current roles decide
 *	otherwise
 * @DRBD_TARGET_USE_BITMAP: target of a bitmap-based resync
 * @DRBD_TARGET_SET_BITMAP: target of a full resync
 * @DRBD_TARGET_CLEAR_BITMAP: target, using only the source's bitmap
 * @DRBD_SPLIT_BRAIN: diverged from a common bitmap UUID; a policy may resolve
 *	it
 * @DRBD_SPLIT_BRAIN_DISCONNECT: diverged from an older ancestor, or unresolved
 * @DRBD_UNRELATED_DATA: no common ancestor
 * @DRBD_REQUIRES_PROTO_91: cannot be resolved before protocol 91
 * @DRBD_REQUIRES_PROTO_124: cannot be resolved before protocol 124
 * @DRBD_RETRY_CONNECT: repeat the handshake
 * @DRBD_PRIMARY_RECONNECT: a Primary would be target; repeat the handshake
 * @DRBD_PRIMARY_DISCONNECT: a Primary would be target; do not connect
 * @DRBD_STRATEGIES: number of values
 */
enum drbd_strategy {
	DRBD_NO_SYNC,
	DRBD_SOURCE_IF_BOTH_FAILED,
	DRBD_SOURCE_USE_BITMAP,
	DRBD_SOURCE_SET_BITMAP,
	DRBD_SOURCE_COPY_BITMAP,
	DRBD_TARGET_IF_BOTH_FAILED,
	DRBD_TARGET_USE_BITMAP,
	DRBD_TARGET_SET_BITMAP,
	DRBD_TARGET_CLEAR_BITMAP,
	DRBD_SPLIT_BRAIN,
	DRBD_SPLIT_BRAIN_DISCONNECT,
	DRBD_UNRELATED_DATA,
	DRBD_REQUIRES_PROTO_91,
	DRBD_REQUIRES_PROTO_124,
	DRBD_RETRY_CONNECT,
	DRBD_PRIMARY_RECONNECT,
	DRBD_PRIMARY_DISCONNECT,
	DRBD_STRATEGIES,
};

/**
 * enum drbd_rule - the rule that decided
 * @DRBD_RULE_NONE: no specific rule
 * @DRBD_RULE_HANDSHAKE_CHANGED: the UUIDs changed after they were sent
 * @DRBD_RULE_JUST_CREATED_BOTH: both have fresh metadata
 * @DRBD_RULE_JUST_CREATED_SELF: this node has fresh metadata
 * @DRBD_RULE_JUST_CREATED_PEER: the peer has fresh metadata
 * @DRBD_RULE_SOURCE_MISSED_FINISH: this source missed the end of a resync
 * @DRBD_RULE_SOURCE_PEER_MISSED_FINISH: its 8.4 target may have missed it
 * @DRBD_RULE_TARGET_PEER_MISSED_FINISH: this target's source missed the end
 * @DRBD_RULE_TARGET_MISSED_FINISH: this target may have missed it (8.4)
 * @DRBD_RULE_RECONNECTED: both stayed up
 * @DRBD_RULE_CRASHED_PRIMARY: a Primary crashed with protocol A or B
 * @DRBD_RULE_LOST_QUORUM: a Primary lost quorum, or only one node stayed up
 * @DRBD_RULE_BOTH_OFF: both were down
 * @DRBD_RULE_BITMAP_PEER: the peer's bitmap UUID is this node's current UUID
 * @DRBD_RULE_BITMAP_PEER_OTHER: likewise, in the slot of another node
 * @DRBD_RULE_TARGET_MISSED_START: this target missed the start of a resync
 * @DRBD_RULE_BITMAP_SELF: the local bitmap UUID is the peer's current UUID
 * @DRBD_RULE_BITMAP_SELF_OTHER: likewise, in the slot of another node
 * @DRBD_RULE_SOURCE_MISSED_START: this source's target missed the start
 * @DRBD_RULE_HISTORY_PEER: this node's current UUID is in the peer's history
 * @DRBD_RULE_HISTORY_SELF: the peer's current UUID is in the local history
 * @DRBD_RULE_BITMAP_BOTH: both have the same bitmap UUID
 * @DRBD_RULE_HISTORY_BOTH: at most the histories match
 * @DRBD_RULE_RECONCILE_BITMAP: reconciliation, direction by out-of-sync bits
 * @DRBD_RULE_RECONCILE_DAGTAG: reconciliation, direction by dagtag
 * @DRBD_RULES: number of values
 */
enum drbd_rule {
	DRBD_RULE_NONE,
	DRBD_RULE_HANDSHAKE_CHANGED,
	DRBD_RULE_JUST_CREATED_BOTH,
	DRBD_RULE_JUST_CREATED_SELF,
	DRBD_RULE_JUST_CREATED_PEER,
	DRBD_RULE_SOURCE_MISSED_FINISH,
	DRBD_RULE_SOURCE_PEER_MISSED_FINISH,
	DRBD_RULE_TARGET_PEER_MISSED_FINISH,
	DRBD_RULE_TARGET_MISSED_FINISH,
	DRBD_RULE_RECONNECTED,
	DRBD_RULE_CRASHED_PRIMARY,
	DRBD_RULE_LOST_QUORUM,
	DRBD_RULE_BOTH_OFF,
	DRBD_RULE_BITMAP_PEER,
	DRBD_RULE_BITMAP_PEER_OTHER,
	DRBD_RULE_TARGET_MISSED_START,
	DRBD_RULE_BITMAP_SELF,
	DRBD_RULE_BITMAP_SELF_OTHER,
	DRBD_RULE_SOURCE_MISSED_START,
	DRBD_RULE_HISTORY_PEER,
	DRBD_RULE_HISTORY_SELF,
	DRBD_RULE_BITMAP_BOTH,
	DRBD_RULE_HISTORY_BOTH,
	DRBD_RULE_RECONCILE_BITMAP,
	DRBD_RULE_RECONCILE_DAGTAG,
	DRBD_RULES,
};

const char *drbd_strategy_name(enum drbd_strategy strategy);
const char *drbd_rule_name(enum drbd_rule rule);
bool drbd_strategy_is_source(enum drbd_strategy strategy);
bool drbd_strategy_is_target(enum drbd_strategy strategy);
bool drbd_strategy_determined(enum drbd_strategy strategy);

#endif
