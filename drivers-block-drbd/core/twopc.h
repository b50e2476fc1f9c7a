/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * State machine of the two-phase commit: initiator, participant and forwarder
 *
 * There is one struct drbd_twopc per resource. Each event is one call, made
 * under the resource's state lock. It updates the struct and fills a list of
 * actions that the caller executes in order. No pointers are kept.
 */
#ifndef DRBD_CORE_TWOPC_H
#define DRBD_CORE_TWOPC_H

#include "twopc_reply.h"
#include "twopc_rules.h"

/* Upper bounds for a single event */
#define DRBD_TWOPC_MAX_ACTIONS	12
#define DRBD_TWOPC_MAX_MSGS	4

/* Number of finished transactions that are remembered */
#define DRBD_TWOPC_MAX_DONE	16

/**
 * enum drbd_twopc_state - this node's stage in the active transaction
 * @DRBD_TWOPC_IDLE: no transaction
 * @DRBD_TWOPC_ASKING: initiator, waits for replies
 * @DRBD_TWOPC_ASKING_84: initiator, waits for the reply of an 8.4 peer
 * @DRBD_TWOPC_SETTLING: initiator of a failed connect, waits for the rest of
 *	the peer's handshake packets
 * @DRBD_TWOPC_SIZING: initiator of a resize, waits for drbd_twopc_sized()
 * @DRBD_TWOPC_APPLYING: initiator, waits for drbd_twopc_applied()
 * @DRBD_TWOPC_CHECKING: participant, waits for drbd_twopc_checked()
 * @DRBD_TWOPC_COLLECTING: participant, waits for replies to the forwarded
 *	PREPARE
 * @DRBD_TWOPC_ANSWERED: participant, waits for COMMIT or ABORT
 * @DRBD_TWOPC_EXECUTING: participant, waits for drbd_twopc_applied()
 */
enum drbd_twopc_state {
	DRBD_TWOPC_IDLE,
	DRBD_TWOPC_ASKING,
	DRBD_TWOPC_ASKING_84,
	DRBD_TWOPC_SETTLING,
	DRBD_TWOPC_SIZING,
	DRBD_TWOPC_APPLYING,
	DRBD_TWOPC_CHECKING,
	DRBD_TWOPC_COLLECTING,
	DRBD_TWOPC_ANSWERED,
	DRBD_TWOPC_EXECUTING,
};

/**
 * enum drbd_twopc_timer - timers of a transaction
 * @DRBD_TWOPC_TIMER_MAIN: transaction timeout
 * @DRBD_TWOPC_TIMER_READERS: participant: timeout for readers to close the
 *	device
 */
enum drbd_twopc_timer {
	DRBD_TWOPC_TIMER_MAIN,
	DRBD_TWOPC_TIMER_READERS,
};

/**
 * enum drbd_twopc_act - actions for the caller
 * @DRBD_TWOPC_SEND: send @msg to @nodes now, and ping them if it is a PREPARE;
 *	report failures with drbd_twopc_unsent()
 * @DRBD_TWOPC_SEND_84: send the request in @msg to the 8.4 peer @node
 * @DRBD_TWOPC_CHECK: validate the change in @msg for @scope without applying
 *	it, then call drbd_twopc_checked()
 * @DRBD_TWOPC_HS_RESET: discard the handshake results for @node
 * @DRBD_TWOPC_HS_SEND: send the handshake packets to @node, and freeze the
 *	UUIDs in them
 * @DRBD_TWOPC_HS_RELEASE: discard the handshake results for @node, and unfreeze
 *	the UUIDs
 * @DRBD_TWOPC_SIZE: determine the new size, then call drbd_twopc_sized()
 * @DRBD_TWOPC_WRITE_BITMAP: peer @node is being demoted; write the bitmap first
 * @DRBD_TWOPC_APPLY: change the state as in &struct drbd_twopc_apply, then call
 *	drbd_twopc_applied()
 * @DRBD_TWOPC_START_TIMER: (re)start @timer with @ms, counted from the arrival
 *	of the packet if there is one; on expiry call drbd_twopc_expired()
 * @DRBD_TWOPC_STOP_TIMER: stop @timer
 * @DRBD_TWOPC_DEFER: hold the packet and its stream until the active
 *	transaction ends or for @ms, then deliver it again
 * @DRBD_TWOPC_WAIT: initiator: wait until the active transaction ends or for
 *	@ms, then start again
 * @DRBD_TWOPC_BACK_OFF: initiator: wait for a random time below @ms, then start
 *	again
 * @DRBD_TWOPC_DONE: initiator: the result is @rv; @node refused, if any; @ms as
 *	for BACK_OFF, for callers that retry by themselves
 * @DRBD_TWOPC_ENDED: no transaction is active any more; wake the waiters
 * @DRBD_TWOPC_BAD_PACKET: invalid @value in @field; drop the connection
 */
enum drbd_twopc_act {
	DRBD_TWOPC_SEND,
	DRBD_TWOPC_SEND_84,
	DRBD_TWOPC_CHECK,
	DRBD_TWOPC_HS_RESET,
	DRBD_TWOPC_HS_SEND,
	DRBD_TWOPC_HS_RELEASE,
	DRBD_TWOPC_SIZE,
	DRBD_TWOPC_WRITE_BITMAP,
	DRBD_TWOPC_APPLY,
	DRBD_TWOPC_START_TIMER,
	DRBD_TWOPC_STOP_TIMER,
	DRBD_TWOPC_DEFER,
	DRBD_TWOPC_WAIT,
	DRBD_TWOPC_BACK_OFF,
	DRBD_TWOPC_DONE,
	DRBD_TWOPC_ENDED,
	DRBD_TWOPC_BAD_PACKET,
};

/*
 * An action. Members that enum drbd_twopc_act does not mention for @act are 0.
 * @msg points into the same struct drbd_twopc_actions.
 */
struct drbd_twopc_action {
	enum drbd_twopc_act act;
	int node;
	u64 nodes;
	const struct drbd_twopc_msg *msg;
	enum drbd_twopc_scope scope;
	enum drbd_twopc_timer timer;
	unsigned int ms;
	enum drbd_rv rv;
	const char *field;
	s64 value;
};

/**
 * struct drbd_twopc_apply - details of DRBD_TWOPC_APPLY
 * @initiator: this node is the initiator
 * @scope: participant: scope of the change. A connect also applies the
 *	handshake results. With DRBD_TWOPC_FAR, only the other members apply,
 *	and disks that wait for a commit become Outdated.
 * @members: new mask of members
 * @departed: the other side of a disconnect that splits the cluster; remove it
 *	from the members in a second change if quorum survives the first
 * @recalc: recompute quorum even if nothing else changes
 * @outdate: outdate the local disks: there is a Primary that is not a neighbor
 * @confirm: there is no such Primary; make Consistent disks UpToDate unless
 *	reconciliation is pending
 * @peer_outdated: mark the initiator's disks Outdated
 * @far_nodes: promote: nodes that reach the new Primary only indirectly; mark
 *	their DUnknown disks Outdated
 * @size: resize: new size in sectors
 * @primary_nodes: Primaries; in a resize, those with a disk
 * @parents: resize: for drbd_twopc_resize_resync()
 * @children: resize: for drbd_twopc_resize_resync()
 */
struct drbd_twopc_apply {
	bool initiator;
	enum drbd_twopc_scope scope;
	u64 members;
	u64 departed;
	bool recalc;
	bool outdate;
	bool confirm;
	bool peer_outdated;
	u64 far_nodes;
	u64 size;
	u64 primary_nodes;
	u64 parents;
	u64 children;
};

/*
 * The actions for one event, in order. They point into @msg, so this structure
 * must not be copied. @apply belongs to DRBD_TWOPC_APPLY.
 */
struct drbd_twopc_actions {
	unsigned int n;
	struct drbd_twopc_action action[DRBD_TWOPC_MAX_ACTIONS];
	struct drbd_twopc_apply apply;
	unsigned int nmsgs;
	struct drbd_twopc_msg msg[DRBD_TWOPC_MAX_MSGS];
};

/**
 * struct drbd_twopc_env - snapshot of the resource, passed with each event
 * @connected: nodes that are Connected
 * @connecting: nodes that are Connecting
 * @configured: peers that have a connection configured
 * @two_primaries: those of @configured that allow two Primaries
 * @primary_peers: nodes of @connected that are Primary
 * @peers_84: nodes of @connected with a protocol before 110
 * @members: mask of members
 * @diskful: configured peers with "bitmap yes" on some volume
 * @diskless: configured peers with "bitmap no" on some volume
 * @primary: this node is Primary
 * @data_access: some volume has access to data that no peer has shown to be
 *	stale, see drbd_uuid_is_behind(); when starting a promotion, as it will
 *	be afterwards
 * @have_disk: some volume has a local disk
 * @reader: some volume is open read-only
 * @quorate: all volumes have quorum
 * @peer_quorate: some neighbor has quorum on all its volumes
 * @known_volume: for a PREPARE: its volume exists locally
 * @no_volumes: there are no volumes, and thus no handshake packets
 * @twopc_timeout: option twopc-timeout, in 0.1 s
 * @retry_timeout: option twopc-retry-timeout, in 0.1 s
 * @auto_promote_timeout: option auto-promote-timeout, in 0.1 s
 * @ping_timeout: largest option ping-timeout, in 0.1 s
 */
struct drbd_twopc_env {
	u64 connected;
	u64 connecting;
	u64 configured;
	u64 two_primaries;
	u64 primary_peers;
	u64 peers_84;
	u64 members;
	u64 diskful;
	u64 diskless;
	bool primary;
	bool data_access;
	bool have_disk;
	bool reader;
	bool quorate;
	bool peer_quorate;
	bool known_volume;
	bool no_volumes;
	unsigned int twopc_timeout;
	unsigned int retry_timeout;
	unsigned int auto_promote_timeout;
	unsigned int ping_timeout;
};

/**
 * struct drbd_twopc_request - a state change initiated by this node
 * @volume: volume, or DRBD_NO_VOLUME
 * @target: node at the other end of the connection, or DRBD_NO_NODE
 * @mask: fields of the state word to change, none for an empty transaction
 * @value: new values of these
 * @resume: empty transaction: apply it last (primary-resume)
 * @resize: change the size
 * @user_size: resize: requested size in sectors, 0 for none
 * @dds_flags: resize: DRBD_SIZE_* flags
 * @max_size: resize: local maximum, or DRBD_TWOPC_SIZE_UNLIMITED
 * @diskful_primary: resize: this node is Primary and has a disk
 * @no_retry: fail instead of retrying
 * @attempt: number of attempts so far; initially 0
 */
struct drbd_twopc_request {
	s32 volume;
	s8 target;
	u32 mask;
	u32 value;
	bool resume;
	bool resize;
	u64 user_size;
	u16 dds_flags;
	u64 max_size;
	bool diskful_primary;
	bool no_retry;
	unsigned int attempt;
};

/**
 * struct drbd_twopc_local - result of a participant's DRBD_TWOPC_CHECK
 * @rv: DRBD_SS_SUCCESS, or why it is not possible
 * @max_size: resize: local maximum, or DRBD_TWOPC_SIZE_UNLIMITED
 * @diskful_primary: resize: this node is Primary and has a disk
 */
struct drbd_twopc_local {
	enum drbd_rv rv;
	u64 max_size;
	bool diskful_primary;
};

/**
 * struct drbd_twopc_handshake - progress of a connect handshake
 * @complete: all of the peer's handshake packets have arrived
 * @retry: the handshake must be repeated
 * @disconnect: the handshake refuses the connection
 * @sizes_differ: the two nodes may not agree on the size yet
 */
struct drbd_twopc_handshake {
	bool complete;
	bool retry;
	bool disconnect;
	bool sizes_differ;
};

/* A finished transaction, and the reply to a late PREPARE for it */
struct drbd_twopc_done {
	struct drbd_twopc_id id;
	enum drbd_twopc_cmd answer;
};

/**
 * struct drbd_twopc - two-phase commit state of a resource
 * @me: local node id
 * @done: ring of finished transactions of other nodes; tid 0 if unused
 * @next_done: index of the oldest in @done
 * @state: stage; the following members are only valid if it is not idle
 * @msg: PREPARE as sent or accepted, with nodes_to_reach as forwarded
 * @votes: replies so far
 * @reply: merged contents of the replies; initiator: only from this side of the
 *	connection that is being changed
 * @target_reachable: initiator: nodes on the target's side
 * @gone: initiator: nodes of @votes.asked that were lost
 * @rv: initiator: result while settling; participant: result of a check that
 *	waits for readers
 * @verdict_first: initiator: COMMIT precedes the local change
 * @data_access: initiator: drbd_twopc_env.data_access at the start
 * @no_retry: initiator: as requested
 * @attempt: initiator: as requested
 * @parents: participant: nodes that sent PREPARE
 * @scope: participant: scope of the change
 * @own_weak: participant: nodes that are weak because this node is Primary
 * @answer: participant: its reply
 * @readers_waited: participant: the wait for readers has begun
 * @end: COMMIT that is being executed, or that is to be sent
 * @target_end: initiator of a disconnect that splits: COMMIT for the target
 * @end_from: participant: node that sent COMMIT
 */
struct drbd_twopc {
	int me;
	struct drbd_twopc_done done[DRBD_TWOPC_MAX_DONE];
	unsigned int next_done;
	enum drbd_twopc_state state;
	struct drbd_twopc_msg msg;
	struct drbd_twopc_votes votes;
	struct drbd_twopc_reply reply;
	u64 target_reachable;
	u64 gone;
	enum drbd_rv rv;
	bool verdict_first;
	bool data_access;
	bool no_retry;
	unsigned int attempt;
	u64 parents;
	enum drbd_twopc_scope scope;
	u64 own_weak;
	enum drbd_twopc_cmd answer;
	bool readers_waited;
	struct drbd_twopc_msg end;
	struct drbd_twopc_msg target_end;
	int end_from;
};

void drbd_twopc_init(struct drbd_twopc *tp, int me);
struct drbd_twopc_id drbd_twopc_active(const struct drbd_twopc *tp);
bool drbd_twopc_is_resize(const struct drbd_twopc *tp, int initiator, u32 tid);
bool drbd_twopc_connects(const struct drbd_twopc *tp, int peer);

void drbd_twopc_start(struct drbd_twopc *tp, const struct drbd_twopc_env *env,
		      struct drbd_twopc_request *req, enum drbd_rv rv, u32 tid,
		      struct drbd_twopc_actions *acts);
void drbd_twopc_packet(struct drbd_twopc *tp, const struct drbd_twopc_env *env, int from,
		       const struct drbd_twopc_msg *msg, bool waited,
		       struct drbd_twopc_actions *acts);
void drbd_twopc_unsent(struct drbd_twopc *tp, const struct drbd_twopc_env *env, u64 nodes,
		       struct drbd_twopc_actions *acts);
void drbd_twopc_checked(struct drbd_twopc *tp, const struct drbd_twopc_env *env, u32 tid,
			const struct drbd_twopc_local *local, struct drbd_twopc_actions *acts);
void drbd_twopc_shaken(struct drbd_twopc *tp, const struct drbd_twopc_env *env, int peer,
		       const struct drbd_twopc_handshake *hs, struct drbd_twopc_actions *acts);
void drbd_twopc_sized(struct drbd_twopc *tp, const struct drbd_twopc_env *env, enum drbd_rv rv,
		      u64 size, struct drbd_twopc_actions *acts);
void drbd_twopc_applied(struct drbd_twopc *tp, const struct drbd_twopc_env *env,
			enum drbd_rv rv, struct drbd_twopc_actions *acts);
void drbd_twopc_lost(struct drbd_twopc *tp, const struct drbd_twopc_env *env, int peer,
		     struct drbd_twopc_actions *acts);
void drbd_twopc_expired(struct drbd_twopc *tp, const struct drbd_twopc_env *env, u32 tid,
			enum drbd_twopc_timer timer, struct drbd_twopc_actions *acts);
void drbd_twopc_interrupt(struct drbd_twopc *tp, const struct drbd_twopc_env *env,
			  struct drbd_twopc_actions *acts);

#endif
