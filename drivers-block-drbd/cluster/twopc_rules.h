/* SPDX-License-Identifier: GPL-2.0-only */
/* Rules and state machine of the two-phase commit */
#ifndef DRBD_TWOPC_RULES_H
#define DRBD_TWOPC_RULES_H

#include <linux/bitfield.h>

#include "../proto/packets.h"
#include "../state/cluster_types.h"

/* nodes_to_reach of an ABORT from a node that lost its last parent */
#define DRBD_TWOPC_ALL_NODES		(~0ULL)

/* The bits of a node mask that are valid node ids */
#define DRBD_TWOPC_REAL_NODES		GENMASK_ULL(DRBD_NODES - 1, 0)

/* Size limit of a diskless node, in sectors */
#define DRBD_TWOPC_SIZE_UNLIMITED	BIT_ULL(41)

/* The requested connection or replication state, or -1 if unchanged */
static inline int drbd_twopc_conn_value(const struct drbd_twopc_msg *msg)
{
	if (msg->resize || (msg->mask & DRBD_STATE_CONN) != DRBD_STATE_CONN)
		return -1;
	return FIELD_GET(DRBD_STATE_CONN, msg->value);
}

/*
 * The initiator's new role, or DRBD_ROLE_UNKNOWN if this is not a role change.
 * A connect also carries the role, but does not change it.
 */
static inline enum drbd_node_role
drbd_twopc_role_value(const struct drbd_twopc_msg *msg)
{
	if (msg->resize || msg->mask & DRBD_STATE_CONN ||
	    (msg->mask & DRBD_STATE_ROLE) != DRBD_STATE_ROLE)
		return DRBD_ROLE_UNKNOWN;
	return FIELD_GET(DRBD_STATE_ROLE, msg->value);
}

/* For a volume, the value of Connected is Off, and requests its removal. */
static inline bool drbd_twopc_is_connect(const struct drbd_twopc_msg *msg)
{
	return msg->volume == DRBD_NO_VOLUME &&
	       drbd_twopc_conn_value(msg) == DRBD_C_CONNECTED;
}

static inline bool drbd_twopc_is_disconnect(const struct drbd_twopc_msg *msg)
{
	return msg->volume == DRBD_NO_VOLUME &&
	       drbd_twopc_conn_value(msg) == DRBD_C_DISCONNECTING;
}

/* An empty transaction changes no state but establishes who is reachable. */
static inline bool drbd_twopc_is_empty(const struct drbd_twopc_msg *msg)
{
	return !msg->resize && !msg->mask;
}

/* What to do with a PREPARE */
enum drbd_twopc_order {
	DRBD_TWOPC_ORDER_ACCEPT,
	DRBD_TWOPC_ORDER_DUPLICATE,	/* of the active transaction */
	DRBD_TWOPC_ORDER_YIELD,		/* abort ours, then accept */
	DRBD_TWOPC_ORDER_WAIT,		/* the active one is about to end */
	DRBD_TWOPC_ORDER_BUSY,		/* reply RETRY */
};

/* The initiator's view of the Primaries after the change */
struct drbd_twopc_primaries {
	u64 primary_nodes;
	u64 weak_nodes;		/* not connected to all of them */
	int me;
	bool have_disk;		/* this node */
	u64 configured;		/* peers with a connection object */
	u64 two_primaries;	/* peers with allow-two-primaries */
	u64 up_to_date;		/* peers with an UpToDate disk */
	u64 far;	/* Primaries with data that are not our neighbors */
};

enum drbd_twopc_connect_step {
	DRBD_TWOPC_CONNECT_AGAIN,	/* keep the transport and retry */
	DRBD_TWOPC_CONNECT_GIVE_UP,	/* send P_DISCONNECT */
	DRBD_TWOPC_CONNECT_LOST,	/* treat as a network failure */
};

/* Result of a failed connect attempt, and the policies */
struct drbd_twopc_connect_try {
	enum drbd_rv rv;
	unsigned int failures;	/* in a row, before this attempt */
	bool retry_connect;	/* rr-conflict */
	bool primary;
	bool suspended;
	bool force_secondary;	/* on-suspended-primary-outdated */
};

struct drbd_twopc_connect_next {
	enum drbd_twopc_connect_step step;
	unsigned int delay_ms;
	bool demote;	/* even if a device is open */
};

/* This node's part in resyncing the new area with a peer after a resize */
enum drbd_twopc_resync {
	DRBD_TWOPC_RESYNC_NONE,
	DRBD_TWOPC_RESYNC_SOURCE,
	DRBD_TWOPC_RESYNC_TARGET,
};

enum drbd_twopc_order drbd_twopc_arbitrate(int me, struct drbd_twopc_id active,
					   u64 parents,
					   struct drbd_twopc_id new, int from);
enum drbd_twopc_scope drbd_twopc_scope(int me, const struct drbd_twopc_msg *msg,
				       u64 connected, u64 connecting,
				       bool known_volume);
bool drbd_twopc_commit_sent_first(const struct drbd_twopc_msg *msg);
enum drbd_rv drbd_twopc_check_primaries(const struct drbd_twopc_primaries *p);

/*
 * All survivors start a transaction when a node is lost. These collide, but end
 * within a few round trips, and a failover waits for them. So the backoff takes
 * this many doublings to reach its usual length.
 */
#define DRBD_QUICK_RETRIES	6

unsigned int drbd_twopc_backoff_ms(unsigned int retry_timeout,
				   unsigned int connections,
				   unsigned int attempt);
u64 drbd_twopc_members(u64 members, const u64 *reachable, u64 joining);
struct drbd_twopc_connect_next
drbd_twopc_after_connect(const struct drbd_twopc_connect_try *attempt);
enum drbd_twopc_resync drbd_twopc_resize_resync(int me, int peer,
						u64 diskful_primaries,
						u64 parents, u64 children);

bool drbd_twopc_ready(const struct drbd_twopc_votes *votes);
enum drbd_rv drbd_twopc_verdict(const struct drbd_twopc_votes *votes);
enum drbd_twopc_cmd drbd_twopc_reply_cmd(enum drbd_rv verdict);
bool drbd_twopc_count_reply(struct drbd_twopc_votes *votes, int from,
			    enum drbd_twopc_cmd answer);
void drbd_twopc_merge(struct drbd_twopc_reply *sum,
		      const struct drbd_twopc_msg *yes);
u64 drbd_twopc_far_primaries(const struct drbd_twopc_msg *commit, u64 near);

/*
 * State machine of the two-phase commit
 *
 * There is one struct drbd_twopc per resource. Each event is one call, made
 * under the resource's state lock. It updates the struct and fills a list of
 * actions that the caller executes in order, under a mutex that it holds from
 * before the call. No pointers are kept.
 */

/* Snapshot of the resource: node masks, flags, and timeouts in 0.1 s */
struct drbd_twopc_env {
	u64 connected;
	u64 connecting;
	u64 configured;
	u64 two_primaries;		/* peers with allow-two-primaries */
	u64 primary_peers;
	u64 peers_84;		/* connected with a protocol before 110 */
	u64 members;
	u64 diskful;			/* option bitmap on, for some volume */
	u64 diskless;			/* option bitmap off, for some volume */
	u64 up_to_date;			/* on some volume */
	u64 overtaken;			/* see drbd_overtaken_nodes() */
	u64 unaware;			/* see drbd_unaware_peers() */
	bool primary;
	bool empty_pending;		/* our empty transaction is due */
	bool effects_pending;		/* of a committed state change */
	/* some volume has access to data that is not known to be stale */
	bool data_access;
	bool have_disk;			/* on some volume */
	bool reader;			/* some volume is open read-only */
	bool quorate;			/* on all volumes */
	bool peer_quorate;		/* some neighbor, on all volumes */
	bool known_volume;		/* the volume of a PREPARE exists */
	bool no_volumes;		/* a connect has no handshake packets */
	bool takes_last_disk;		/* see drbd_twopc_takes_last_disk() */
	unsigned int own_ms;		/* since our first attempt */
	/* UpToDate disks of this node and its neighbors, over all volumes */
	unsigned int good_disks;
	unsigned int twopc_timeout;
	unsigned int retry_timeout;
	unsigned int auto_promote_timeout;
	unsigned int ping_timeout;	/* largest of all connections */
};

/* A state change initiated by this node */
struct drbd_twopc_request {
	s32 volume;		/* or DRBD_NO_VOLUME */
	s8 target;		/* node id, or DRBD_NO_NODE */
	u32 mask;		/* of the state word; 0 if empty */
	u32 value;
	bool resume;		/* empty, to resume I/O; COMMIT is sent first */
	bool resize;
	u64 user_size;		/* resize: in sectors, 0 for none */
	u16 dds_flags;		/* resize: DRBD_SIZE_* flags */
	u64 max_size;		/* resize: what this node allows, in sectors */
	bool diskful_primary;	/* resize: this node is one */
	bool no_retry;		/* end with DRBD_TWOPC_DONE, not _BACK_OFF */
	unsigned int attempt;	/* initially 0; counted by drbd_twopc_start() */
};

/* Result of a participant's DRBD_TWOPC_CHECK */
struct drbd_twopc_local {
	enum drbd_rv rv;
	u64 max_size;		/* resize only */
	bool diskful_primary;	/* resize only */
};

void drbd_twopc_init(struct drbd_twopc *tp, int me);
struct drbd_twopc_id drbd_twopc_active(const struct drbd_twopc *tp);
bool drbd_twopc_is_resize(const struct drbd_twopc *tp, int initiator, u32 tid);
bool drbd_twopc_connects(const struct drbd_twopc *tp, int peer);
bool drbd_twopc_vote_too_early(const struct drbd_twopc_env *env,
			       const struct drbd_twopc_msg *msg);
bool drbd_twopc_votes_are_stale(const struct drbd_twopc *tp,
				const struct drbd_twopc_env *env);

void drbd_twopc_start(struct drbd_twopc *tp, const struct drbd_twopc_env *env,
		      struct drbd_twopc_request *req, enum drbd_rv rv, u32 tid,
		      struct drbd_twopc_actions *acts);
const char *drbd_twopc_bad_field(int me, const struct drbd_twopc_msg *msg);
bool drbd_twopc_bad_size(const struct drbd_twopc *tp,
			 const struct drbd_twopc_msg *msg);
void drbd_twopc_packet(struct drbd_twopc *tp, const struct drbd_twopc_env *env,
		       int from, const struct drbd_twopc_msg *msg, bool waited,
		       struct drbd_twopc_actions *acts);
void drbd_twopc_send_failed(struct drbd_twopc *tp,
			    const struct drbd_twopc_env *env, u64 nodes,
			    struct drbd_twopc_actions *acts);
void drbd_twopc_check_done(struct drbd_twopc *tp,
			   const struct drbd_twopc_env *env, u32 tid,
			   const struct drbd_twopc_local *local,
			   struct drbd_twopc_actions *acts);
void drbd_twopc_handshake_progress(struct drbd_twopc *tp,
				   const struct drbd_twopc_env *env, int peer,
				   const struct drbd_twopc_handshake *hs,
				   struct drbd_twopc_actions *acts);
void drbd_twopc_size_done(struct drbd_twopc *tp,
			  const struct drbd_twopc_env *env, enum drbd_rv rv,
			  u64 size, struct drbd_twopc_actions *acts);
void drbd_twopc_applied(struct drbd_twopc *tp, const struct drbd_twopc_env *env,
			enum drbd_rv rv, struct drbd_twopc_actions *acts);
void drbd_twopc_lost(struct drbd_twopc *tp, const struct drbd_twopc_env *env,
		     int peer, struct drbd_twopc_actions *acts);
void drbd_twopc_expired(struct drbd_twopc *tp, const struct drbd_twopc_env *env,
			u32 tid, enum drbd_twopc_timer timer,
			struct drbd_twopc_actions *acts);
void drbd_twopc_interrupt(struct drbd_twopc *tp,
			  const struct drbd_twopc_env *env,
			  struct drbd_twopc_actions *acts);
void drbd_twopc_84_replied(struct drbd_twopc *tp,
			   const struct drbd_twopc_env *env, int from,
			   enum drbd_rv rv, struct drbd_twopc_actions *acts);

/* Longer than any twopc-timeout that the initiator may have */
#define DRBD_TWOPC_OUTLAST_MS	65000

bool drbd_twopc_outdates(const struct drbd_twopc_msg *msg, int node);

#endif
