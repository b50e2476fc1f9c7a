/* SPDX-License-Identifier: GPL-2.0-only */
/* Which of two nodes has the newer data */
#ifndef DRBD_COMPARE_RULES_H
#define DRBD_COMPARE_RULES_H

#include <linux/types.h>

#include "../proto/names.h"
#include "../state/cluster_types.h"
#include "../state/option_rules.h"
#include "../state/resync_types.h"

const char *drbd_strategy_name(enum drbd_strategy strategy);
const char *drbd_rule_name(enum drbd_rule rule);
bool drbd_strategy_is_source(enum drbd_strategy strategy);
bool drbd_strategy_is_target(enum drbd_strategy strategy);
bool drbd_strategy_determined(enum drbd_strategy strategy);
enum drbd_repl drbd_strategy_repl(enum drbd_strategy strategy,
				  enum drbd_node_role role,
				  enum drbd_node_role peer_role);
int drbd_strategy_preference(enum drbd_strategy strategy);

struct drbd_uuid_compare_input {
	const struct drbd_uuids *ids;
	const struct drbd_peer_uuids *view;	/* the peer's UUIDs */
	int peer;				/* node id */
	int proto;
	char wire_protocol;			/* 'A', 'B' or 'C' */
	bool resolve_conflicts;	/* tie-breaker, set on exactly one end */
	bool connecting;
	bool sent;				/* @comm is valid */
	/*
	 * The UUID from drbd_uuid_to_send() and the flags, as they would be
	 * sent now; a connect is retried if they differ from @comm. There is no
	 * retry in an attach or with an 8.4 peer, so the caller then passes
	 * those of @comm, by which the peer decides.
	 */
	u64 self;
	u64 flags;
	struct drbd_uuids_sent comm;		/* as last sent to the peer */
	enum drbd_missed_end missed;		/* not for 8.4 peers */
};

void drbd_uuid_compare(const struct drbd_uuid_compare_input *c,
		       struct drbd_uuid_decision *d);
void drbd_uuid_compare_fix(struct drbd_uuids *ids, struct drbd_peer_uuids *view,
			   int peer, enum drbd_uuid_fix fix, u64 dagtag);

void drbd_uuid_missed_without_bits(const struct drbd_uuid_compare_input *c,
				   enum drbd_node_role role,
				   struct drbd_uuid_decision *d);
enum drbd_disk drbd_uuid_negotiated_disk(enum drbd_disk disk, u64 flags);
void drbd_uuid_disk_override(const struct drbd_uuid_compare_input *c,
			     enum drbd_disk own, enum drbd_disk peer,
			     struct drbd_uuid_decision *d);
void drbd_uuid_reconcile(const struct drbd_uuid_compare_input *c,
			 enum drbd_disk own, enum drbd_disk peer,
			 const struct drbd_lost_primary *lost,
			 struct drbd_uuid_decision *d);

enum drbd_asb_verdict {
	DRBD_ASB_UNRESOLVED,
	DRBD_ASB_BAD_POLICY,		/* invalid for this case; unresolved */
	DRBD_ASB_SOURCE,
	DRBD_ASB_TARGET,
	DRBD_ASB_TARGET_IF_DEMOTED,	/* else call pri-lost-after-sb */
};

struct drbd_split_brain {
	enum drbd_asb policy[3];	/* after-sb-0pri, -1pri and -2pri */
	bool always;			/* always-asbp */
	bool quorum;			/* quorum is configured */
	bool quorate;
	bool peer_quorate;
	int proto;
	enum drbd_node_role role;
	enum drbd_node_role peer_role;
	bool inconsistent;		/* the disk is Inconsistent */
	bool peer_inconsistent;
	bool was_primary;		/* Primary bit of the bitmap UUID */
	bool peer_was_primary;
	u64 bits;			/* out of sync with the peer */
	u64 peer_bits;
	bool resolve_conflicts;	/* tie-breaker, set on exactly one end */
};

struct drbd_rr_conflict {
	enum drbd_asb policy;
	enum drbd_node_role role;
	enum drbd_node_role peer_role;
	enum drbd_disk disk;
	enum drbd_disk peer_disk;
	bool bits;	/* some are set on either side */
	bool attach;	/* no auto-discard during an attach */
};

enum drbd_asb_verdict drbd_after_split_brain(const struct drbd_split_brain *sb);
enum drbd_strategy drbd_asb_strategy(enum drbd_strategy strategy,
				     enum drbd_asb_verdict verdict);
enum drbd_strategy drbd_user_strategy(bool discard, bool peer_discard);
enum drbd_strategy drbd_strategy_to_full_sync(enum drbd_strategy strategy);
enum drbd_strategy drbd_discard_reversed(enum drbd_strategy strategy,
					 bool discard, bool peer_discard,
					 int proto, enum drbd_disk disk,
					 enum drbd_disk peer_disk,
					 bool *ignored);
enum drbd_strategy drbd_rr_conflict(enum drbd_strategy strategy,
				    enum drbd_rule rule,
				    const struct drbd_rr_conflict *rr,
				    bool *call_helper);

#endif
