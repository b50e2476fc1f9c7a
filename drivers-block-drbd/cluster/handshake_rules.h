/* SPDX-License-Identifier: GPL-2.0-only */
/* From the UUIDs of two nodes to a resync decision */
#ifndef DRBD_HANDSHAKE_RULES_H
#define DRBD_HANDSHAKE_RULES_H

#include "../meta/uuid_rules.h"
#include "../state/cluster_types.h"
#include "compare_rules.h"

/* drbd_handshake_result.notices: helpers to call, and messages to log */
#define DRBD_HS_INITIAL_SPLIT_BRAIN	BIT(0)
#define DRBD_HS_SPLIT_BRAIN		BIT(1)
#define DRBD_HS_PRI_LOST		BIT(2)
#define DRBD_HS_PRI_LOST_AFTER_SB	BIT(3)
#define DRBD_HS_BAD_POLICY		BIT(4)	/* invalid after-sb-* */
#define DRBD_HS_REVERTING		BIT(5)	/* reverting to older data */
#define DRBD_HS_NOT_REVERTING		BIT(6)	/* discard-my-data ignored */
#define DRBD_HS_NO_SOURCE		BIT(7)	/* 8.4: both Inconsistent */
#define DRBD_HS_MAYBE_UNUSED		BIT(8)	/* a generation may be empty */
#define DRBD_HS_STALE_PEER		BIT(9)	/* it must not gain quorum */
#define DRBD_HS_PEER_IS_TARGET		BIT(10)	/* try its source first */
#define DRBD_HS_UNSTABLE_SPLIT		BIT(11)	/* split brain, not final yet */

/* Result of the demotion that an earlier pass of the handshake asked for */
enum drbd_demotion {
	DRBD_DEMOTION_NONE,
	DRBD_DEMOTION_DONE,
	DRBD_DEMOTION_FAILED,
};

/* Input of the handshake for one volume */
struct drbd_handshake {
	struct drbd_uuid_compare_input c;
	struct drbd_split_brain sb;	/* only the policies and quorum */
	struct drbd_lost_primary lost;
	enum drbd_asb rr_conflict;
	enum drbd_node_role role;
	enum drbd_node_role peer_role;
	enum drbd_disk disk;		/* as sent, never Negotiating */
	enum drbd_disk peer_disk;	/* as reported, never Negotiating */
	enum drbd_disk own_disk;	/* actual; the peer cannot mirror it */
	bool stable;			/* this node is */
	bool peer_lags;			/* see drbd_peer_lags_exposed() */
	bool peer_forks;		/* diverged from an UpToDate peer */
	bool has_data;			/* see drbd_uuid_data_accessible() */
	bool peers_lack_uuid;		/* we are stable; no good peer has it */
	bool last_disk;			/* see drbd_uuid_last_disk() */
	bool attach;			/* the nodes are connected already */
	bool early;			/* one of the first attempts to connect */
	bool dry_run;			/* connect --tentative on either node */
	bool two_primaries;		/* see drbd_multi_primary() */
	bool second_primary;		/* see drbd_has_second_primary() */
	bool stonith;			/* fencing resource-and-stonith */
	bool weak_quorum;		/* the quorum is not a majority */
	bool peer_left_behind;		/* see drbd_uuid_left_behind() */
	bool left_behind;		/* the same for our disk */
	bool stale_source;		/* see drbd_stale_source_exists() */
	bool peer_behind_source;	/* our sync source has left it behind */
	bool defer_resync;		/* our generation may be unused */
	bool unconfirmed_absent;	/* an absent peer could show that */
	bool defer_overdue;		/* we have waited enough for one */
	bool uuid_pinned;		/* an Inconsistent third disk has it */
	bool uuid_in_transit;		/* our Primary has sent it to both */
	bool crashed;			/* this node has crashed as Primary */
	bool peer_included;		/* see &drbd_device.included */
	bool revert_overdue;		/* the peer has failed to revert */
	enum drbd_demotion demotion;
	int other_source;		/* third node we resync from, if any */
	bool is_source;			/* of any resync, or about to be */
	bool is_target;			/* likewise */
	bool two_disks;			/* no third node may have a disk */
	u64 partial;			/* nodes whose bitmaps are incomplete */
	bool csums;	/* some connection has csums-alg; see slots_to_inherit() */
};

/* Why connected nodes compare again */
enum drbd_compare_kind {
	DRBD_COMPARE_AFTER_UNSTABLE,	/* one of them became stable */
	/* we ask for a resync, with DRBD_UUID_FLAG_DISKLESS_PRIMARY */
	DRBD_COMPARE_DISKLESS_PRIMARY,
	DRBD_COMPARE_REQUESTED,		/* the peer has sent that flag */
};

/* Result of a comparison between connected nodes */
struct drbd_compare_now {
	struct drbd_uuid_decision d;
	enum drbd_repl repl;	/* Off if there is nothing to do */
	/*
	 * clear reconcile_owed, as the peer is UpToDate already; that only ends
	 * the wait, and bits for writes that the peer may lack stay set
	 */
	bool discharge;
	bool take_disk;		/* take the peer's disk state */
	bool reconnect;		/* so that split-brain policies apply */
	struct drbd_bitmap_todo bitmap;
};

void drbd_strategy_bitmap(const struct drbd_handshake *h,
			  const struct drbd_uuid_decision *d,
			  struct drbd_bitmap_todo *todo);
bool drbd_uuid_left_behind(const struct drbd_uuid_env *env, int peer, u64 uuid);
void drbd_uuid_handshake(const struct drbd_handshake *h,
			 struct drbd_handshake_result *r);
bool drbd_uuid_superseded(const struct drbd_uuids *ids, enum drbd_disk disk,
			  const struct drbd_peer_uuids *view,
			  enum drbd_strategy strategy);
void drbd_uuid_compare_now(const struct drbd_handshake *h,
			   enum drbd_compare_kind kind,
			   struct drbd_compare_now *r);
void drbd_uuid_rewind_to_sent(struct drbd_got_stable_queue *qs,
			      enum drbd_compare_kind kind,
			      struct drbd_handshake *h);

/* Actions returned by drbd_uuid_received() */
#define DRBD_RECV_ABORT_WEAK	BIT(0)	/* abort resync from weak node */
#define DRBD_RECV_DROP		BIT(1)	/* 8.4: other data, disconnect */
#define DRBD_RECV_SKIP_SYNC	BIT(2)	/* skip the initial sync */
#define DRBD_RECV_NEW_CURRENT	BIT(3)	/* adopt the new UUID */
#define DRBD_RECV_DETECT	BIT(4)	/* detect finished resyncs */
#define DRBD_RECV_EXPOSE	BIT(5)	/* expose the peer's UUID */
#define DRBD_RECV_EXPOSE_LATER	BIT(6)	/* likewise, after the 2PC */
#define DRBD_RECV_CANCEL_ROTATE	BIT(7)	/* cancel pending rotation */
#define DRBD_RECV_RAISE_PEER	BIT(8)	/* peer's disk is UpToDate */
#define DRBD_RECV_UNSTABLE	BIT(9)	/* our sync source is unstable */
#define DRBD_RECV_REPLY		BIT(10)	/* reply RESYNC, compare */
#define DRBD_RECV_REPLY_DISKS	BIT(11)	/* likewise, by disk states */
#define DRBD_RECV_COMPARE	BIT(12)	/* compare now */
#define DRBD_RECV_COMPARE_DISKLESS BIT(13) /* likewise, by disk states */
#define DRBD_RECV_FORK		BIT(17)	/* diverged: reconnect, nothing else */
/* Additional actions of drbd_uuid_received_current() */
#define DRBD_RECV_GOT_CURRENT	BIT(14)	/* handshake: got UUIDs */
#define DRBD_RECV_OUTDATE	BIT(15)	/* drbd_uuid_outdated_by() */
#define DRBD_RECV_OUTDATE_CONNECT BIT(16) /* drbd_uuid_outdated_at_connect() */
#define DRBD_RECV_DECLINE	BIT(18)	/* reply with our UUIDs */
#define DRBD_RECV_CROSSED	BIT(19)	/* only add it to the history */

struct drbd_uuid_recv_ctx {
	bool due;			/* a UUID rotation is pending */
	bool two_primaries;
	bool had_two_primaries;	/* as in &struct drbd_cluster */
	bool twopc;			/* a two-phase commit is in progress */
	bool stable_source;		/* see drbd_sync_stable_source() */
	bool reconcile;			/* a reconciliation is under way */
	enum drbd_disk reported;	/* by the peer */
	bool crashed;		/* we crashed or lost quorum as Primary */
	u64 last;		/* the peer's current UUID before the packet */
};

struct drbd_new_current_result {
	bool views_only;	/* our own current UUID is unchanged */
	bool outdate;		/* the local disk */
	u64 tell;		/* peers to send UUIDs to */
};

bool drbd_uuid_store(struct drbd_uuids *ids, const struct drbd_uuid_env *env,
		     int from, const struct drbd_peer_uuids *got,
		     u64 told_current, bool unconfirmed);
unsigned int drbd_uuid_received(const struct drbd_uuids *ids,
				const struct drbd_uuid_env *env, int from,
				const struct drbd_uuid_recv_ctx *ctx);
unsigned int drbd_uuid_received_current(struct drbd_uuids *ids,
					struct drbd_uuid_env *env, int from,
					u64 uuid, u64 *weak);
bool drbd_uuid_learn_ancestors(struct drbd_uuids *ids,
			       const struct drbd_uuid_env *env);
bool drbd_uuid_merged_by(const struct drbd_uuids *ids,
			 const struct drbd_uuid_env *env, int node, u64 *weak);
bool drbd_uuid_generations_tied(const struct drbd_uuids *ids,
				const struct drbd_uuid_env *env, int from);
bool drbd_uuid_rotation_crossed(const struct drbd_uuids *ids,
				const struct drbd_uuid_env *env, int from);
u64 drbd_uuid_false_equals(const struct drbd_uuids *ids,
			   const struct drbd_uuid_env *env, u64 weak);
bool drbd_uuid_passed_on(const struct drbd_uuids *ids,
			 const struct drbd_uuid_peer *from);
bool drbd_uuid_stale_for_source(const struct drbd_uuid_env *env, int node);
u64 drbd_uuid_stale_peers(const struct drbd_uuids *ids,
			  const struct drbd_uuid_env *env, enum drbd_disk least);
bool drbd_uuid_outdated_by(const struct drbd_uuids *ids,
			   const struct drbd_uuid_env *env, u64 seen);
bool drbd_uuid_outdated_at_connect(const struct drbd_uuids *ids,
				   const struct drbd_uuid_env *env, int from,
				   enum drbd_node_role role,
				   enum drbd_disk told_disk, bool moved_on);
void drbd_uuid_received_new_current(struct drbd_uuids *ids,
				    const struct drbd_uuid_env *env, u64 uuid,
				    u64 weak, u64 dagtag, u64 fresh,
				    struct drbd_new_current_result *result);
void drbd_uuid_first_write(struct drbd_uuids *ids, u64 followers, u64 dagtag);

/* Time to wait for a resync to start before asking for one */
#define DRBD_RESYNC_REQUEST_MS	1000

/* Per-volume input of drbd_reconcile_direction() */
struct drbd_volume_compare {
	enum drbd_strategy strategy;
	enum drbd_repl repl;
	enum drbd_disk disk;	/* the worse of both */
};

enum drbd_reconcile_dir {
	DRBD_RECONCILE_NONE,
	DRBD_RECONCILE_SOURCE,
	DRBD_RECONCILE_TARGET,
	DRBD_RECONCILE_CLEAR,	/* equal data: clear the bitmaps */
};

bool drbd_uuid_may_upgrade_disk(const struct drbd_uuids *ids,
				const struct drbd_uuid_env *env);
int drbd_uuid_pick_source(const struct drbd_uuids *ids,
			  const struct drbd_uuid_env *env, u64 two_primaries);
int drbd_lost_primary(u64 others, u64 connected, const u64 *dagtags);
enum drbd_reconcile_dir
drbd_reconcile_direction(const struct drbd_volume_compare *volumes, int nr,
			 s64 offset);

#endif
