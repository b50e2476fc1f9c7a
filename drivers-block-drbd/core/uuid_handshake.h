/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * The resync handshake: from the UUIDs of two nodes to a decision
 */
#ifndef DRBD_CORE_UUID_HANDSHAKE_H
#define DRBD_CORE_UUID_HANDSHAKE_H

#include "uuid_override.h"
#include "uuid_policy.h"

/* drbd_handshake_result.notices: helpers to call, and messages to log */
#define DRBD_HS_INITIAL_SPLIT_BRAIN	BIT(0)
#define DRBD_HS_SPLIT_BRAIN		BIT(1)
#define DRBD_HS_PRI_LOST		BIT(2)
#define DRBD_HS_PRI_LOST_AFTER_SB	BIT(3)
#define DRBD_HS_BAD_POLICY		BIT(4)	/* invalid after-sb-* */
#define DRBD_HS_REVERTING		BIT(5)	/* reverting to older data */
#define DRBD_HS_NOT_REVERTING		BIT(6)	/* discard-my-data ignored */
#define DRBD_HS_NO_SOURCE		BIT(7)	/* log: 8.4 has no Inconsistent source */

/**
 * enum drbd_outcome - outcome of a handshake
 * @DRBD_OUTCOME_CONNECT: connect, with the resulting replication state
 * @DRBD_OUTCOME_RETRY: repeat the handshake later
 * @DRBD_OUTCOME_DISCONNECT: do not connect
 * @DRBD_OUTCOME_DEMOTE: try to become Secondary, then decide again
 */
enum drbd_outcome {
	DRBD_OUTCOME_CONNECT,
	DRBD_OUTCOME_RETRY,
	DRBD_OUTCOME_DISCONNECT,
	DRBD_OUTCOME_DEMOTE,
};

/* Result of the demotion that DRBD_OUTCOME_DEMOTE asked for */
enum drbd_demotion {
	DRBD_DEMOTION_NONE,
	DRBD_DEMOTION_DONE,
	DRBD_DEMOTION_FAILED,
};

/**
 * enum drbd_bitmap_op - how to prepare the peer's bitmap for a resync
 * @DRBD_BITMAP_KEEP: leave it
 * @DRBD_BITMAP_COPY: OR another node's bitmap into it; existing bits stay,
 *	since the peer may lack the last writes of that node's generation
 * @DRBD_BITMAP_COPY_FREE: copy a vacant slot
 * @DRBD_BITMAP_CLEAR: clear it
 * @DRBD_BITMAP_SET: set all bits, after recording the intent on disk
 * @DRBD_BITMAP_SET_ALL: set all bits for all nodes
 */
enum drbd_bitmap_op {
	DRBD_BITMAP_KEEP,
	DRBD_BITMAP_COPY,
	DRBD_BITMAP_COPY_FREE,
	DRBD_BITMAP_CLEAR,
	DRBD_BITMAP_SET,
	DRBD_BITMAP_SET_ALL,
};

/**
 * struct drbd_bitmap_todo - what to do with the bitmap towards a peer
 * @op: the operation
 * @from: node id or index of the bitmap to copy
 * @from_uuid: bitmap UUID of node @from at the time of the decision
 * @merge: mask of the nodes whose bitmaps to merge into it after that
 * @slot_uuid: new bitmap UUID to set afterwards; 0 to leave it
 */
struct drbd_bitmap_todo {
	enum drbd_bitmap_op op;
	int from;
	u64 from_uuid;
	u64 merge;
	u64 slot_uuid;
};

/**
 * struct drbd_handshake - input of the handshake for one volume
 * @c: the UUIDs
 * @sb: split-brain policies; roles and bit counts are filled in internally
 * @lost: lost Primaries that the two nodes reported
 * @rr_conflict: policy for a Primary that would be sync target
 * @role: local role
 * @peer_role: role of the peer
 * @disk: local disk state as the peer sees it, after
 *	drbd_uuid_negotiated_disk()
 * @peer_disk: the peer's reported disk state, after drbd_uuid_negotiated_disk()
 * @own_disk: actual local disk state; only for decisions that the peer need not
 *	mirror
 * @stable: this node is stable
 * @peer_lags: the peer may lack exposed data, see drbd_diskless_lags()
 * @last_disk: see drbd_uuid_last_disk()
 * @attach: a disk is being attached while the nodes are connected
 * @dry_run: one of the nodes asked for a dry run
 * @demotion: result of a demotion requested by the previous call
 * @other_source: node id of a third node that this one resyncs from, or
 *	DRBD_NO_NODE
 * @partial: mask of the nodes whose bitmaps are incomplete, because some blocks
 *	were resynced to them since their bitmap UUID was set
 */
struct drbd_handshake {
	struct drbd_compare c;
	struct drbd_split_brain sb;
	struct drbd_lost_primary lost;
	enum drbd_asb rr_conflict;
	enum drbd_node_role role;
	enum drbd_node_role peer_role;
	enum drbd_disk disk;
	enum drbd_disk peer_disk;
	enum drbd_disk own_disk;
	bool stable;
	bool peer_lags;
	bool last_disk;
	bool attach;
	bool dry_run;
	enum drbd_demotion demotion;
	int other_source;
	u64 partial;
};

/**
 * struct drbd_handshake_result - result of the handshake for one volume
 * @d: the decision
 * @outcome: connect or not
 * @notices: DRBD_HS_*
 * @repl: replication state, valid for DRBD_OUTCOME_CONNECT
 * @peer_disk: peer disk state to assume. A peer with the same data as a stable
 *	node does not stay Outdated (see follow_neighbour()), but reports that
 *	only later; writes until then must be replicated to it.
 * @clear_slot: the peer missed the end of a resync; clear the bitmap UUID
 * @outdate: outdate the local disk now, before the handshake is repeated
 * @bitmap: what to do with the bitmap, valid for DRBD_OUTCOME_CONNECT
 */
struct drbd_handshake_result {
	struct drbd_decision d;
	enum drbd_outcome outcome;
	unsigned int notices;
	enum drbd_repl repl;
	enum drbd_disk peer_disk;
	bool clear_slot;
	bool outdate;
	struct drbd_bitmap_todo bitmap;
};

/**
 * enum drbd_compare_kind - why connected nodes compare again
 * @DRBD_COMPARE_AFTER_UNSTABLE: one of them became stable
 * @DRBD_COMPARE_DISKLESS_PRIMARY: a diskless Primary has another generation;
 *	this node asks the peer for a resync
 * @DRBD_COMPARE_ASKED: likewise, but the peer asks, or has the better disk
 */
enum drbd_compare_kind {
	DRBD_COMPARE_AFTER_UNSTABLE,
	DRBD_COMPARE_DISKLESS_PRIMARY,
	DRBD_COMPARE_ASKED,
};

/**
 * struct drbd_compare_now - result of a comparison between connected nodes
 * @d: the decision
 * @repl: state to change to; Off if there is nothing to do
 * @discharge: no reconciliation with the peer is due any more
 * @take_disk: the local disk takes the state of the peer's
 * @reconnect: disconnect, so that the split-brain policies apply
 * @bitmap: what to do with the bitmap
 */
struct drbd_compare_now {
	struct drbd_decision d;
	enum drbd_repl repl;
	bool discharge;
	bool take_disk;
	bool reconnect;
	struct drbd_bitmap_todo bitmap;
};

#define DRBD_QUESTIONS	3

/**
 * struct drbd_question - what this node sent to a peer on becoming stable
 * @ids: local UUID set at that time
 * @self: the current UUID sent
 * @flags: the DRBD_UUID_FLAG_* sent
 * @disk: local disk state as the peer knew it then
 */
struct drbd_question {
	struct drbd_uuids ids;
	u64 self;
	u64 flags;
	enum drbd_disk disk;
};

/**
 * struct drbd_questions - GOT_STABLE packets that a peer may still answer
 * @first: index of the oldest one
 * @n: their number; reset to 0 on connect, at the end of a resync between the
 *	two nodes, and when the peer reports that it is unstable
 * @ring: the entries
 */
struct drbd_questions {
	unsigned int first;
	unsigned int n;
	struct drbd_question ring[DRBD_QUESTIONS];
};

enum drbd_repl drbd_strategy_repl(enum drbd_strategy strategy, enum drbd_node_role role,
				  enum drbd_node_role peer_role);
int drbd_strategy_preference(enum drbd_strategy strategy);
void drbd_strategy_bitmap(const struct drbd_handshake *h, const struct drbd_decision *d,
			  struct drbd_bitmap_todo *todo);
void drbd_bitmap_todo_check(struct drbd_bitmap_todo *todo, const struct drbd_uuids *ids,
			    u64 partial);
bool drbd_uuid_last_disk(const struct drbd_uuid_env *env);
void drbd_uuid_handshake(const struct drbd_handshake *h, struct drbd_handshake_result *r);
bool drbd_uuid_superseded(const struct drbd_uuids *ids, enum drbd_disk disk,
			  const struct drbd_peer_uuids *view, enum drbd_strategy strategy);
void drbd_uuid_compare_now(const struct drbd_handshake *h, enum drbd_compare_kind kind,
			   struct drbd_compare_now *r);
void drbd_uuid_ask(struct drbd_questions *qs, const struct drbd_uuids *ids,
		   const struct drbd_uuid_peer *peer, const struct drbd_peer_uuids *told,
		   enum drbd_disk disk);
void drbd_uuid_as_told(struct drbd_questions *qs, enum drbd_compare_kind kind,
		       struct drbd_handshake *h);

#endif
