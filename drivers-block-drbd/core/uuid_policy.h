/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Split-brain recovery policies, discard-my-data and rr-conflict
 */
#ifndef DRBD_CORE_UUID_POLICY_H
#define DRBD_CORE_UUID_POLICY_H

#include "types.h"
#include "uuid_strategy.h"

/**
 * enum drbd_asb - values of the after-sb-* and rr-conflict options
 * @DRBD_ASB_DISCONNECT: leave it to the administrator
 * @DRBD_ASB_DISCARD_YOUNGER: the one that became Primary later is the target
 * @DRBD_ASB_DISCARD_OLDER: the one that was Primary before is the target
 * @DRBD_ASB_DISCARD_ZERO: one without changes is the target
 * @DRBD_ASB_DISCARD_LEAST: the one with fewer changes is the target
 * @DRBD_ASB_DISCARD_LOCAL: this node is the target
 * @DRBD_ASB_DISCARD_REMOTE: the peer is the target
 * @DRBD_ASB_CONSENSUS: follow after-sb-0pri, unless the Primary would be the
 *	target
 * @DRBD_ASB_DISCARD_SECONDARY: the Primary is the source
 * @DRBD_ASB_CALL_HELPER: follow after-sb-0pri; a Primary must be demoted to
 *	lose
 * @DRBD_ASB_VIOLENTLY: follow after-sb-0pri, even against a Primary
 * @DRBD_ASB_RETRY_CONNECT: retry until the Primary has been demoted
 * @DRBD_ASB_AUTO_DISCARD: reverse the resync if a crashed Primary would be the
 *	source
 *
 * The values appear in P_PROTOCOL and in netlink messages.
 */
enum drbd_asb {
	DRBD_ASB_DISCONNECT = 0,
	DRBD_ASB_DISCARD_YOUNGER = 1,
	DRBD_ASB_DISCARD_OLDER = 2,
	DRBD_ASB_DISCARD_ZERO = 3,
	DRBD_ASB_DISCARD_LEAST = 4,
	DRBD_ASB_DISCARD_LOCAL = 5,
	DRBD_ASB_DISCARD_REMOTE = 6,
	DRBD_ASB_CONSENSUS = 7,
	DRBD_ASB_DISCARD_SECONDARY = 8,
	DRBD_ASB_CALL_HELPER = 9,
	DRBD_ASB_VIOLENTLY = 10,
	DRBD_ASB_RETRY_CONNECT = 11,
	DRBD_ASB_AUTO_DISCARD = 12,
};

/**
 * enum drbd_asb_verdict - result of a split-brain policy
 * @DRBD_ASB_UNRESOLVED: not resolved
 * @DRBD_ASB_BAD_POLICY: not resolved; the policy is invalid for this case
 * @DRBD_ASB_SOURCE: this node is the source
 * @DRBD_ASB_TARGET: this node is the target
 * @DRBD_ASB_TARGET_IF_DEMOTED: likewise if this Primary can be demoted;
 *	otherwise unresolved, and call pri-lost-after-sb
 */
enum drbd_asb_verdict {
	DRBD_ASB_UNRESOLVED,
	DRBD_ASB_BAD_POLICY,
	DRBD_ASB_SOURCE,
	DRBD_ASB_TARGET,
	DRBD_ASB_TARGET_IF_DEMOTED,
};

/**
 * struct drbd_split_brain - input of the split-brain policies
 * @policy: after-sb-0pri, -1pri and -2pri
 * @always: always-asbp: also apply them without a common bitmap UUID
 * @quorum: quorum is configured
 * @quorate: this node has it
 * @peer_quorate: the peer has it
 * @proto: agreed protocol version
 * @role: local role
 * @peer_role: role of the peer
 * @was_primary: Primary bit of the local bitmap UUID for the peer
 * @peer_was_primary: Primary bit of the peer's bitmap UUID for this node
 * @bits: local out-of-sync bits for the peer
 * @peer_bits: the peer's out-of-sync bits for this node
 * @resolve_conflicts: tie-breaker, set on exactly one end of the connection
 */
struct drbd_split_brain {
	enum drbd_asb policy[3];
	bool always;
	bool quorum;
	bool quorate;
	bool peer_quorate;
	int proto;
	enum drbd_node_role role;
	enum drbd_node_role peer_role;
	bool was_primary;
	bool peer_was_primary;
	u64 bits;
	u64 peer_bits;
	bool resolve_conflicts;
};

/**
 * struct drbd_rr_conflict - input of the rr-conflict policy
 * @policy: rr-conflict
 * @role: local role
 * @peer_role: role of the peer
 * @disk: local disk state
 * @peer_disk: disk state of the peer
 * @bits: some bits are set on either side
 * @attach: a disk is being attached; no auto-discard
 */
struct drbd_rr_conflict {
	enum drbd_asb policy;
	enum drbd_node_role role;
	enum drbd_node_role peer_role;
	enum drbd_disk disk;
	enum drbd_disk peer_disk;
	bool bits;
	bool attach;
};

enum drbd_asb_verdict drbd_after_split_brain(const struct drbd_split_brain *sb);
enum drbd_strategy drbd_asb_strategy(enum drbd_strategy strategy,
				     enum drbd_asb_verdict verdict);
enum drbd_strategy drbd_user_strategy(bool discard, bool peer_discard);
enum drbd_strategy drbd_full_sync(enum drbd_strategy strategy);
enum drbd_strategy drbd_discard_reversed(enum drbd_strategy strategy, bool discard,
					 bool peer_discard, int proto, enum drbd_disk disk,
					 enum drbd_disk peer_disk, bool *ignored);
enum drbd_strategy drbd_rr_conflict(enum drbd_strategy strategy, enum drbd_rule rule,
				    const struct drbd_rr_conflict *rr, bool *call_helper);

#endif
