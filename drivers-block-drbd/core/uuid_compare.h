/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * UUID comparison: which node has the newer data, and how to resync
 */
#ifndef DRBD_CORE_UUID_COMPARE_H
#define DRBD_CORE_UUID_COMPARE_H

#include "uuid.h"
#include "uuid_finish.h"
#include "uuid_strategy.h"

/**
 * enum drbd_uuid_fix - UUID corrections after an interrupted resync, 8.4 only
 * @DRBD_FIX_NONE: none
 * @DRBD_FIX_FINISH_SELF: this node, as source, missed the end of the resync
 * @DRBD_FIX_FINISH_PEER: the peer, as source, missed the end of the resync
 * @DRBD_FIX_START_PEER: only the peer recorded the start of a resync; undo it
 * @DRBD_FIX_START_SELF: only this node recorded the start of a resync; undo it
 */
enum drbd_uuid_fix {
	DRBD_FIX_NONE,
	DRBD_FIX_FINISH_SELF,
	DRBD_FIX_FINISH_PEER,
	DRBD_FIX_START_PEER,
	DRBD_FIX_START_SELF,
};

/**
 * struct drbd_compare - input of the UUID comparison
 * @ids: local UUID set
 * @view: the peer's UUIDs
 * @peer: the peer's node id
 * @proto: agreed protocol version
 * @wire_protocol: 'A', 'B' or 'C'
 * @resolve_conflicts: tie-breaker, set on exactly one end of the connection
 * @connecting: the connection is not established yet
 * @sent: @comm is valid
 * @self: local current UUID, see drbd_uuid_resolved()
 * @flags: local DRBD_UUID_FLAG_*, as they would be sent now
 * @comm: what was sent to the peer
 * @missed: result of drbd_uuid_detect_missed()
 */
struct drbd_compare {
	const struct drbd_uuids *ids;
	const struct drbd_peer_uuids *view;
	int peer;
	int proto;
	char wire_protocol;
	bool resolve_conflicts;
	bool connecting;
	bool sent;
	u64 self;
	u64 flags;
	struct drbd_uuid_comm comm;
	enum drbd_missed_end missed;
};

/**
 * struct drbd_decision - result of a comparison
 * @strategy: what to do
 * @rule: the rule that decided
 * @node: whose slot to use for a copied or cleared bitmap, else DRBD_NO_NODE
 * @fix: correction for drbd_uuid_compare_fix()
 * @reconcile: this is a reconciliation resync after the loss of a Primary
 */
struct drbd_decision {
	enum drbd_strategy strategy;
	enum drbd_rule rule;
	int node;
	enum drbd_uuid_fix fix;
	bool reconcile;
};

void drbd_uuid_compare(const struct drbd_compare *c, struct drbd_decision *d);
void drbd_uuid_compare_fix(struct drbd_uuids *ids, struct drbd_peer_uuids *view, int peer,
			   enum drbd_uuid_fix fix, u64 dagtag);
int drbd_uuid_find_peer_slot(const struct drbd_compare *c, u64 uuid);
int drbd_uuid_find_own_slot(const struct drbd_compare *c, u64 uuid);

#endif
