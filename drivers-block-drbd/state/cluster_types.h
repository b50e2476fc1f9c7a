/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Types of cluster/ that have to be visible to the objects in state/
 */
#ifndef DRBD_CLUSTER_TYPES_H
#define DRBD_CLUSTER_TYPES_H

#include <linux/bits.h>
#include <linux/types.h>

#include "meta_types.h"

/* Number of finished transactions that are remembered */
#define DRBD_TWOPC_MAX_DONE	16

/*
 * Packet type. Requests (the first three) use the data stream, replies the
 * control stream.
 */
enum drbd_twopc_cmd {
	DRBD_TWOPC_PREPARE,	/* P_TWOPC_PREPARE or P_TWOPC_PREP_RSZ */
	DRBD_TWOPC_COMMIT,
	DRBD_TWOPC_ABORT,
	DRBD_TWOPC_YES,
	DRBD_TWOPC_NO,
	DRBD_TWOPC_RETRY,	/* busy, try again later */
};

/* Which local objects a change affects */
enum drbd_twopc_scope {
	/* none: it concerns other nodes, or an unknown volume */
	DRBD_TWOPC_NOT_LOCAL,
	/* the connection to the initiator and all its volumes */
	DRBD_TWOPC_CONNECTION,
	/* one volume on that connection; for a resize, the device */
	DRBD_TWOPC_VOLUME,
};

/* This node's stage in the active transaction */
enum drbd_twopc_state {
	DRBD_TWOPC_IDLE,
	DRBD_TWOPC_PREPARING,	/* initiator, waits for replies */
	/* initiator, waits for the reply of an 8.4 peer */
	DRBD_TWOPC_PREPARING_84,
	/* initiator of a failed connect, drains the handshake packets */
	DRBD_TWOPC_DRAINING,
	/* initiator of a resize, waits for drbd_twopc_size_done() */
	DRBD_TWOPC_SIZING,
	DRBD_TWOPC_APPLYING,	/* initiator, waits for drbd_twopc_applied() */
	/* participant, waits for drbd_twopc_check_done() */
	DRBD_TWOPC_CHECKING,
	/* participant, waits for replies to the forwarded PREPARE */
	DRBD_TWOPC_COLLECTING,
	DRBD_TWOPC_REPLIED,	/* participant, waits for COMMIT or ABORT */
	DRBD_TWOPC_EXECUTING, /* participant, waits for drbd_twopc_applied() */
};

/* Identifies a transaction; @initiator is DRBD_NO_NODE for none. */
struct drbd_twopc_id {
	int initiator;
	u32 tid;
};

/* A finished transaction, and the reply to a late PREPARE for it */
struct drbd_twopc_done {
	struct drbd_twopc_id id;
	enum drbd_twopc_cmd answer;
};

/* Two-phase commit request flags (DRBD_FF_2PC_V2 layout only) */
#define DRBD_TWOPC_HAS_REACHABLE	BIT(30)	/* COMMIT has reachable_nodes */
#define DRBD_TWOPC_PRI_INCAPABLE	BIT(29)	/* no Primary has good data */

/* A two-phase commit packet */
struct drbd_twopc_msg {
	enum drbd_twopc_cmd cmd;
	bool resize;	/* on the wire, only PREPARE shows this */
	s8 initiator;
	/* node at the other end of the connection to change, or DRBD_NO_NODE */
	s8 target;
	u16 dds_flags;	/* PREPARE of a resize: DRBD_SIZE_* flags */
	s32 volume;	/* volume to change, or DRBD_NO_VOLUME */
	/* identifies the transaction together with @initiator; never 0 */
	u32 tid;
	/* requests: DRBD_TWOPC_HAS_REACHABLE, DRBD_TWOPC_PRI_INCAPABLE */
	u32 flags;
	/*
	 * fields of the state word to change, in the view of @initiator; also
	 * in COMMIT, for peers whose layout has it there
	 */
	u32 mask;
	u32 value;	/* new values of the fields in @mask */
	u64 nodes_to_reach; /* requests: nodes that have not been sent it yet */
	/* COMMIT, YES: Primaries; in a resize, those with a disk */
	u64 primary_nodes;
	/* YES, and COMMIT with HAS_REACHABLE: nodes that take part */
	u64 reachable_nodes;
	/* YES: complement of the neighbors of a Primary with data */
	u64 weak_nodes;
	/*
	 * in sectors; PREPARE of a resize: requested size or 0, YES: largest
	 * possible size, COMMIT: new size
	 */
	u64 size;
};

/* Merged contents of the YES replies */
struct drbd_twopc_reply {
	u64 reachable_nodes; /* nodes that take part */
	u64 primary_nodes; /* Primaries; in a resize, those with a disk */
	u64 weak_nodes;	/* complement of the neighbors of a Primary with data */
	u64 incapable;	/* those of @primary_nodes known to have no data */
	u64 max_size;	/* largest size that all nodes allow, in sectors */
};

/* Replies received so far */
struct drbd_twopc_votes {
	u64 asked;		/* nodes that a PREPARE was sent to */
	/* those of @asked that agreed, or sent the same PREPARE themselves */
	u64 yes;
	u64 no;			/* those of @asked that refused */
	u64 retry; /* nodes that are busy, were lost, or could not be asked */
	bool own_failed;	/* this node refuses, as a participant */
	bool local_abort;	/* this node, as the initiator, has to abort */
	/* this node is an endpoint of a connect, so its handshake counts */
	bool hs_needed;
	bool hs_complete; /* all of the peer's handshake packets have arrived */
	bool hs_retry;		/* the handshake must be repeated */
	bool hs_disconnect;	/* the handshake refuses the connection */
	bool hs_sizes_differ; /* the two nodes may not agree on the size yet */
};

/* Two-phase commit state of a resource */
struct drbd_twopc {
	int me;			/* local node id */
	/* ring of finished transactions of other nodes; tid 0 if unused */
	struct drbd_twopc_done done[DRBD_TWOPC_MAX_DONE];
	unsigned int next_done;	/* index of the oldest in @done */
	/* last PREPARE that timed out after our YES; tid 0 if none */
	struct drbd_twopc_msg forgotten;
	/* likewise for an attach, which no other transaction makes up for */
	struct drbd_twopc_msg forgotten_attach;
	/* stage; the following members are only valid if it is not idle */
	enum drbd_twopc_state state;
	/* PREPARE, with nodes_to_reach as this node has sent it */
	struct drbd_twopc_msg msg;
	struct drbd_twopc_votes votes;
	/* merged contents of the replies, starting with this node's own */
	struct drbd_twopc_reply reply;
	/* initiator: nodes on the target's side, kept apart from @reply */
	u64 target_reachable;
	u64 neighbors;		/* initiator: peers connected at the start */
	u64 gone; /* initiator: nodes of @votes.asked that were lost */
	enum drbd_rv rv;	/* result of the vote or of the local check */
	bool verdict_first; /* initiator: COMMIT precedes the local change */
	/* initiator: had access to good data at the start */
	bool data_access;
	/* initiator: &drbd_twopc_env.good_disks at the start */
	unsigned int good_disks;
	bool no_retry;		/* initiator: as requested */
	unsigned int attempt;	/* initiator: as requested */
	u64 parents;		/* participant: nodes that sent PREPARE */
	u64 awaited;	/* participant: first parent, until we give up on it */
	u64 answered;		/* participant: parents that got YES early */
	enum drbd_twopc_scope scope; /* participant: scope of the change */
	/* participant: nodes that are weak because this node is Primary */
	u64 own_weak;
	enum drbd_twopc_cmd answer; /* participant: its reply */
	bool readers_waited; /* participant: the wait for readers has begun */
	struct drbd_twopc_msg end;	/* the COMMIT */
	/* initiator of a disconnect that splits: COMMIT for the target */
	struct drbd_twopc_msg target_end;
	int end_from;		/* participant: node that sent COMMIT */
};

/* Upper bound for a single event */
#define DRBD_TWOPC_MAX_ACTIONS	12

/**
 * enum drbd_twopc_act - actions for the caller
 * @DRBD_TWOPC_SEND: send @msg to @nodes now, and ping those that are slow to
 *	answer a PREPARE
 * @DRBD_TWOPC_SEND_84: send the request in @msg to the 8.4 peer @node
 * @DRBD_TWOPC_CHECK: validate the change in @msg without applying it, then call
 *	drbd_twopc_check_done()
 * @DRBD_TWOPC_HS_RESET: discard the handshake results for @node
 * @DRBD_TWOPC_HS_SEND: send the handshake packets to @node, and freeze the
 *	UUIDs in them
 * @DRBD_TWOPC_HS_RELEASE: discard the handshake results for @node, and unfreeze
 *	the UUIDs
 * @DRBD_TWOPC_SIZE: determine the new size, then call drbd_twopc_size_done()
 * @DRBD_TWOPC_IN_DOUBT: @msg, a resize, the start of a full resync with this
 *	node or a disconnect that outdates it, may have been committed elsewhere
 * @DRBD_TWOPC_WRITE_BITMAP: peer @node is being demoted; write the bitmap first
 * @DRBD_TWOPC_APPLY: make the change in @msg and those in
 *	&struct drbd_twopc_apply, then call drbd_twopc_applied()
 * @DRBD_TWOPC_START_TIMER: (re)start @timer with @ms; on expiry call
 *	drbd_twopc_expired()
 * @DRBD_TWOPC_STOP_TIMER: stop @timer
 * @DRBD_TWOPC_DEFER: hold the packet and its stream until the active
 *	transaction ends or for @ms, then deliver it again
 * @DRBD_TWOPC_WAIT: initiator: wait until the active transaction ends or for
 *	@ms, then start again
 * @DRBD_TWOPC_BACK_OFF: initiator: wait for a random time below @ms, then start
 *	again
 * @DRBD_TWOPC_DONE: initiator: the result is @rv; @node refused, if any.
 *	For callers that retry by themselves, @ms is as for BACK_OFF.
 *	In a connect, it is the minimum delay instead.
 * @DRBD_TWOPC_ENDED: no transaction is active any more; wake the waiters
 */
enum drbd_twopc_act {
	DRBD_TWOPC_SEND,
	DRBD_TWOPC_SEND_84,
	DRBD_TWOPC_CHECK,
	DRBD_TWOPC_HS_RESET,
	DRBD_TWOPC_HS_SEND,
	DRBD_TWOPC_HS_RELEASE,
	DRBD_TWOPC_SIZE,
	DRBD_TWOPC_IN_DOUBT,
	DRBD_TWOPC_WRITE_BITMAP,
	DRBD_TWOPC_APPLY,
	DRBD_TWOPC_START_TIMER,
	DRBD_TWOPC_STOP_TIMER,
	DRBD_TWOPC_DEFER,
	DRBD_TWOPC_WAIT,
	DRBD_TWOPC_BACK_OFF,
	DRBD_TWOPC_DONE,
	DRBD_TWOPC_ENDED,
};

enum drbd_twopc_timer {
	DRBD_TWOPC_TIMER_MAIN,	/* transaction timeout */
	/* participant: timeout for readers to close the device */
	DRBD_TWOPC_TIMER_READERS,
};

/* An action; members that are not mentioned above for @act are 0. */
struct drbd_twopc_action {
	enum drbd_twopc_act act;
	int node;
	u64 nodes;
	struct drbd_twopc_msg msg;
	enum drbd_twopc_timer timer;
	unsigned int ms;
	enum drbd_rv rv;
};

/* Details of DRBD_TWOPC_APPLY */
struct drbd_twopc_apply {
	bool initiator;		/* this node is the initiator */
	/*
	 * participant: scope of the change. A connect also applies the
	 * handshake results. With DRBD_TWOPC_NOT_LOCAL, the requested change
	 * is skipped, and only the fields below take effect.
	 */
	enum drbd_twopc_scope scope;
	u64 members;		/* new mask of members */
	/*
	 * the other side of a disconnect that splits the cluster; remove it
	 * from the members in a second change if quorum survives the first
	 */
	u64 departed;
	bool recalc; /* recompute quorum even if nothing else changes */
	/*
	 * outdate the local disks, because of a @far_primary. The caller has to
	 * remember that: a resync from a neighbor must not make them UpToDate
	 * again while they miss the writes of that Primary.
	 */
	bool outdate;
	/*
	 * a Primary with data was not our neighbor when it voted, whether or
	 * not that outdates us now. If false, the caller forgets an earlier
	 * @outdate, except in a resize, which does not look for such Primaries.
	 */
	bool far_primary;
	/*
	 * our empty transaction has found no reason to outdate: make Consistent
	 * disks UpToDate, unless they wait for a reconciliation resync
	 */
	bool confirm;
	bool peer_outdated;	/* mark the initiator's disks Outdated */
	/*
	 * promote: nodes that reach the new Primary only indirectly; mark their
	 * DUnknown disks Outdated
	 */
	u64 far_nodes;
	u64 size;		/* resize: new size in sectors */
	u64 primary_nodes;	/* Primaries; in a resize, those with a disk */
	u64 parents;		/* resize: nodes that sent us PREPARE */
	u64 children;		/* resize: nodes that we sent it to */
};

/* The actions for one event, in order */
struct drbd_twopc_actions {
	unsigned int n;
	struct drbd_twopc_action action[DRBD_TWOPC_MAX_ACTIONS];
	struct drbd_twopc_apply apply;
};

/* Progress of a connect handshake */
struct drbd_twopc_handshake {
	bool complete;	/* all of the peer's handshake packets have arrived */
	bool retry;	/* the handshake must be repeated */
	bool disconnect; /* the handshake refuses the connection */
	bool sizes_differ; /* the two nodes may not agree on the size yet */
	bool demoted;	/* by a split-brain policy, after we sent our role */
	bool overtaken;	/* by an invalidate; protected by the state lock */
};

/* Result of comparing two nodes */
enum drbd_strategy {
	DRBD_NO_SYNC,			/* same data */
	DRBD_SOURCE_IF_BOTH_FAILED,	/* equal UUIDs; a Primary wins anyway */
	DRBD_SOURCE_USE_BITMAP,		/* bitmap-based resync */
	DRBD_SOURCE_SET_BITMAP,		/* source of a full resync */
	DRBD_SOURCE_COPY_BITMAP,	/* use another node's bitmap */
	DRBD_TARGET_IF_BOTH_FAILED,	/* equal UUIDs; a Primary wins anyway */
	DRBD_TARGET_USE_BITMAP,		/* bitmap-based resync */
	DRBD_TARGET_SET_BITMAP,		/* target of a full resync */
	DRBD_TARGET_CLEAR_BITMAP,	/* the source copies a bitmap */
	/* diverged from a common bitmap UUID; a policy may resolve it */
	DRBD_SPLIT_BRAIN,
	/* diverged from an older ancestor, or unresolved */
	DRBD_SPLIT_BRAIN_DISCONNECT,
	DRBD_UNRELATED_DATA,		/* no common ancestor */
	DRBD_REQUIRES_PROTO_91,		/* the peer's protocol is too old */
	DRBD_REQUIRES_PROTO_124,
	DRBD_RETRY_CONNECT,
	/* a Primary would be target; repeat the handshake */
	DRBD_PRIMARY_RECONNECT,
	DRBD_PRIMARY_DISCONNECT, /* a Primary would be target; do not connect */
	DRBD_STRATEGIES,
};

/* Outcome of a handshake */
enum drbd_outcome {
	/* connect, with the resulting replication state */
	DRBD_OUTCOME_CONNECT,
	DRBD_OUTCOME_RETRY,	/* repeat the handshake later */
	DRBD_OUTCOME_DISCONNECT, /* do not connect */
	DRBD_OUTCOME_DEMOTE,	/* try to become Secondary, then decide again */
};

/* How to prepare the peer's bitmap for a resync */
enum drbd_bitmap_op {
	DRBD_BITMAP_KEEP,
	/*
	 * OR another node's bitmap into it; existing bits stay, since the peer
	 * may lack the last writes of that node's generation
	 */
	DRBD_BITMAP_COPY,
	DRBD_BITMAP_COPY_FREE,	/* copy a vacant slot */
	DRBD_BITMAP_CLEAR,
	DRBD_BITMAP_SET, /* set all bits, after recording the intent on disk */
	DRBD_BITMAP_SET_ALL,	/* set all bits for all nodes */
};

/* What to do with the bitmap towards a peer */
struct drbd_bitmap_todo {
	enum drbd_bitmap_op op;
	int from;	/* node id or index of the bitmap to copy */
	/* bitmap UUID of node @from at the time of the decision */
	u64 from_uuid;
	/* mask of the nodes whose bitmaps to merge into it after that */
	u64 merge;
	u64 slot_uuid;	/* new bitmap UUID to set afterwards; 0 to leave it */
};

/* The rule that decided */
enum drbd_rule {
	DRBD_RULE_NONE,
	/* the UUIDs changed after they were sent */
	DRBD_RULE_HANDSHAKE_CHANGED,
	DRBD_RULE_JUST_CREATED_BOTH,
	DRBD_RULE_JUST_CREATED_SELF,
	DRBD_RULE_JUST_CREATED_PEER,
	/* this node or the peer missed the end of a resync; we were source */
	DRBD_RULE_SOURCE_MISSED_FINISH,
	DRBD_RULE_SOURCE_PEER_MISSED_FINISH,
	/* likewise; we were target */
	DRBD_RULE_TARGET_PEER_MISSED_FINISH,
	DRBD_RULE_TARGET_MISSED_FINISH,
	DRBD_RULE_RECONNECTED,	/* both stayed up; before protocol 120, one */
	DRBD_RULE_CRASHED_PRIMARY, /* a Primary crashed with protocol A or B */
	/* one node sent PRIMARY_LOST_QUORUM, or only one stayed up */
	DRBD_RULE_LOST_QUORUM,
	DRBD_RULE_BOTH_OFF,	/* neither is known to have stayed up */
	/* the peer's bitmap UUID is this node's current UUID */
	DRBD_RULE_BITMAP_PEER,
	DRBD_RULE_BITMAP_PEER_OTHER, /* likewise, in the slot of another node */
	/* 8.4: this target missed the start of a resync */
	DRBD_RULE_TARGET_MISSED_START,
	/* the local bitmap UUID is the peer's current UUID */
	DRBD_RULE_BITMAP_SELF,
	DRBD_RULE_BITMAP_SELF_OTHER, /* likewise, in the slot of another node */
	/* 8.4: this source's target missed the start of a resync */
	DRBD_RULE_SOURCE_MISSED_START,
	/* this node's current UUID is in the peer's history */
	DRBD_RULE_HISTORY_PEER,
	/* the peer's current UUID is in the local history */
	DRBD_RULE_HISTORY_SELF,
	DRBD_RULE_BITMAP_BOTH,	/* the bitmap UUIDs show a split brain */
	DRBD_RULE_HISTORY_BOTH,	/* at most the histories match */
	/* who has more of a lost Primary's writes, by bits or by dagtags */
	DRBD_RULE_RECONCILE_BITMAP,
	DRBD_RULE_RECONCILE_DAGTAG,
	DRBD_RULES,
};

/* Corrections of the UUIDs that a decision can ask for */
enum drbd_uuid_fix {
	DRBD_FIX_NONE,
	/* this node, as source, missed the end of the resync */
	DRBD_FIX_FINISH_SELF,
	/* the peer, as source, missed the end of the resync */
	DRBD_FIX_FINISH_PEER,
	/* only the peer recorded the start of a resync; undo it */
	DRBD_FIX_START_PEER,
	/* only this node recorded the start of a resync; undo it */
	DRBD_FIX_START_SELF,
	/* go back to the last generation that the peer has confirmed */
	DRBD_FIX_REVERT_SELF,
};

/* Result of a comparison */
struct drbd_uuid_decision {
	enum drbd_strategy strategy;
	enum drbd_rule rule;
	/* slot for a copied or cleared bitmap, else DRBD_NO_NODE */
	int node;
	enum drbd_uuid_fix fix;	/* correction for drbd_uuid_compare_fix() */
	/* this is a reconciliation resync after the loss of a Primary */
	bool reconcile;
};

/* Result of the handshake for one volume */
struct drbd_handshake_result {
	struct drbd_uuid_decision d;
	enum drbd_outcome outcome;
	unsigned int notices;	/* DRBD_HS_* */
	bool reconnect;		/* in an attach: only a connect can decide */
	/* replication state, valid for DRBD_OUTCOME_CONNECT */
	enum drbd_repl repl;
	/*
	 * peer disk state to assume. A peer with the same data as a stable node
	 * does not stay Outdated, but reports that only later; writes until
	 * then must be replicated to it.
	 */
	enum drbd_disk peer_disk;
	/*
	 * clear our bitmap UUID for the peer, which has missed the end of its
	 * resync to us and does not repeat it
	 */
	bool clear_slot;
	/* outdate the local disk now, before the handshake is repeated */
	bool outdate;
	/* connecting to this diskless Primary must not raise the local disk */
	bool stay_outdated;
	/* what to do with the bitmap, valid for DRBD_OUTCOME_CONNECT */
	struct drbd_bitmap_todo bitmap;
};

/* The lost Primary that two nodes reported to each other */
struct drbd_lost_primary {
	bool sent;		/* this node reported one */
	int sent_node;		/* its node id */
	bool received;		/* the peer reported one */
	int received_node;	/* its node id */
	bool offset_known; /* this node has seen writes of @received_node */
	s64 offset; /* last local dagtag of @received_node minus the peer's */
};

#define DRBD_GOT_STABLE_MAX	3

/* What this node sent to a peer on becoming stable */
struct drbd_got_stable_sent {
	struct drbd_uuids ids;	/* local UUID set at that time */
	u64 self;		/* the current UUID sent */
	u64 flags;		/* the DRBD_UUID_FLAG_* sent */
	enum drbd_disk disk;	/* local disk state as the peer knew it then */
};

/* GOT_STABLE packets that a peer may still answer */
struct drbd_got_stable_queue {
	unsigned int first;	/* index of the oldest one */
	unsigned int n;		/* their number */
	struct drbd_got_stable_sent ring[DRBD_GOT_STABLE_MAX];
};

#endif
