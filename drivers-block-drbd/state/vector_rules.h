/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * The state vector of a resource, with an old and a new copy of each state
 *
 * A state change is a transaction: drbd_state_begin(), modify the new copies,
 * and drbd_state_publish(). To abort, call drbd_state_begin() again. The caller
 * holds the resource's state lock throughout; nothing here locks, allocates or
 * sleeps. See Documentation/admin-guide/blockdev/drbd/design.rst for the terms.
 *
 * Two empty two-phase commits have names: "lost-peer" follows the loss of a
 * member, and "primary-resume" must succeed before a Primary resumes I/O.
 */
#ifndef DRBD_VECTOR_RULES_H
#define DRBD_VECTOR_RULES_H

#include <linux/bits.h>
#include <linux/types.h>

#include "../proto/names.h"
#include "../proto/packets.h"

/* Wire feature flags that the state rules depend on */
/* a graceful disconnect updates the members by itself */
#define DRBD_STATE_FF_2PC_V2		0x20
/* diskless peers get the new UUID also if the initial resync is skipped */
#define DRBD_STATE_FF_RS_SKIP_UUID	0x40

/* State change flags */
#define DRBD_CHG_HARD			BIT(0)	/* a fact, not a request */
#define DRBD_CHG_LOCAL_ONLY		BIT(1)	/* ask no peer and no reader */
#define DRBD_CHG_PREPARE		BIT(2)	/* 2PC participant: check */
#define DRBD_CHG_PREPARED		BIT(3)	/* 2PC participant: apply */
#define DRBD_CHG_OWN_TWOPC		BIT(4)	/* 2PC initiator: apply */
#define DRBD_CHG_FORCE_RECALC		BIT(5)	/* proceed without a change */
#define DRBD_CHG_IGN_OUTD		BIT(6)	/* see cancel_outdate() */
#define DRBD_CHG_CLUSTER_WIDE		BIT(7)	/* ask peer before a resync */
#define DRBD_CHG_IGN_OPENERS		BIT(8)	/* demote while open */
#define DRBD_CHG_FORCE_UP_TO_DATE	BIT(9)	/* forced promotion */
#define DRBD_CHG_FORCE_QUORUM		BIT(10)	/* likewise, without quorum */

/* UUID comparison results for an attach, in addition to enum drbd_repl */
#define DRBD_NEG_PENDING	(-1)	/* not compared yet */
#define DRBD_NEG_NO_RESULT	0	/* failed, e.g. with a split brain */

/* Selects the committed (old) or the proposed (new) copy of the state. */
enum drbd_state_when {
	DRBD_OLD,
	DRBD_NEW,
};

/* State of a resource */
struct drbd_res_vals {
	enum drbd_node_role role;
	bool susp_user;		/* I/O suspended by the administrator */
	bool susp_nod;		/* I/O suspended, no access to UpToDate data */
	bool susp_quorum;	/* I/O suspended, a volume has no quorum */
	/* I/O suspended until the worker has written a new current UUID */
	bool susp_uuid;
	/* fail all I/O until the last close after a forced demotion */
	bool fail_io;

	/* Auxiliary state, which drbd_state_changed() ignores: */
	/* keep @susp_nod set until the "primary-resume" two-phase commit */
	bool resume_held;
	bool held_idle;		/* that hold began with no write in flight */
	u64 members;		/* mask of nodes that may be online */
};

/* State of a connection */
struct drbd_conn_vals {
	enum drbd_cstate cstate;
	enum drbd_node_role peer_role;
	bool susp_fen;	/* I/O suspended until this peer is fenced */

	/* Auxiliary state, which drbd_state_changed() ignores: */
	/* this peer was lost as Primary; the others are yet to be told */
	bool lost_primary_notice;
	/* the peer was lost as Primary and has not reconnected since */
	bool was_primary;
	/*
	 * the peer was Primary when last seen, or has sent the PREPARE of a
	 * promotion since, whose COMMIT we may have missed
	 */
	bool may_be_primary;
	/* this Primary did not fence the lost peer, as it had no good data */
	bool unfenced;
	bool fence_due;	/* it has good data again */
	/* an option, but changing it can give or take access to data */
	bool allow_remote_read;
};

/* State of a device */
struct drbd_dev_vals {
	enum drbd_disk disk;
	bool have_quorum; /* quorum as enforced, always set if quorum is off */
	bool quorum;			/* quorum as computed */

	/* Auxiliary state, which drbd_state_changed() ignores: */
	u8 redundancy_of;	/* see &struct drbd_quorum_result */
	bool want_new_uuid; /* rotate the current UUID before the next write */
	/*
	 * was Primary without quorum, so it may have written without a new
	 * UUID; this makes it the sync source for a peer with the same UUID,
	 * also after a demotion. Once quorum is back, only its out-of-sync
	 * bits for that peer make it the source.
	 */
	bool primary_lost_quorum;
	/* crashed as Primary and has not resynced since */
	bool crashed_primary;
	bool forced_detach;	/* Detaching without waiting for pending I/O */
	/*
	 * node id of a Diskless Primary that connected while this disk had
	 * another UUID or was worse than Outdated, or DRBD_NO_NODE; the worker
	 * looks for a peer to resync from, and resets it
	 */
	s8 try_resync_from;
};

/* State of a peer device */
struct drbd_pd_vals {
	enum drbd_disk disk;	/* the peer's disk state */
	enum drbd_repl repl;
	bool resync_susp_user;	/* resync paused by the administrator */
	bool resync_susp_peer;	/* resync paused by the peer */
	/* resync paused by a resync-after dependency */
	bool resync_susp_dependency;
	/* resync paused for a resync on another connection */
	bool resync_susp_other_c;
	/* resync paused, too many resyncs on this node */
	bool resync_susp_max_parallel;
	/*
	 * the device resyncs from this peer, or still awaits its replies; after
	 * a pause or the end, the resync code has to request that it is cleared
	 * as soon as no reply is outstanding
	 */
	bool resync_active;
	/* replicate writes to the peer while it is Inconsistent */
	bool replication;
	/* the peer surely replicates writes while this node is Inconsistent */
	bool peer_replication;
	/* @replication was turned on before the resync began, and stays on */
	bool replication_early;

	/* Auxiliary state, which drbd_state_changed() ignores: */
	/*
	 * the peer has announced that it became stable, with no bits out of
	 * sync; set in the old copy, as an input for the next state change
	 * only. It can raise a requested Outdated, so a caller that asks for
	 * that without checking the old disk state has to clear it.
	 */
	bool got_stable;
	/* after a lost Primary, the last writes are yet to be compared */
	bool reconcile_owed;
	/* the resync for that is due or runs; a source clears it on starting */
	bool reconcile_running;
	/* in WFSyncUUID: the local disk only lacks the area added by a resize */
	bool lacks_new_area;
	/* absent, and a forced promotion has declared it Outdated for quorum */
	bool forced_out;
	/* result of comparing UUIDs at attach: DRBD_NEG_* or enum drbd_repl */
	s8 neg;
};

/* Result of the quorum calculation for a device */
struct drbd_quorum_result {
	unsigned int voters;	/* number of voting nodes */
	unsigned int quorum_at;	/* how many of them must be reachable */
	unsigned int redundancy_at; /* how many of them must be UpToDate */
	unsigned int redundancy_of; /* the voters that this is derived from */
	unsigned int visible;	/* how many are reachable */
	unsigned int up_to_date; /* how many of those are UpToDate */
	bool real;		/* there is quorum */
	bool outright;		/* even if all absent voters are counted */
	bool by_tiebreaker;	/* quorum was preserved by tiebreakers */
	/* on a diskless node: it relies on a peer's possibly stale P_STATE */
	bool borrowed;
};

/* A connection in the state vector */
struct drbd_state_conn {
	int node_id;
	struct drbd_conn_vals old;
	struct drbd_conn_vals new;
	unsigned int protocol;	/* agreed protocol version */
	u32 features;		/* agreed DRBD_STATE_FF_* flags */
	enum drbd_fencing fencing;
	bool two_primaries;
	bool verify_alg;	/* a verify algorithm is configured */
	bool async;		/* protocol A or B */
	bool unmet;		/* it has never been Connected */
	bool voted;		/* we have agreed to the peer's connect */
	/* lost, but writes that have got P_RECV_ACK are yet to be written */
	bool owes_writes;
};

/* A device in the state vector */
struct drbd_state_dev {
	int volume;
	struct drbd_dev_vals old;
	struct drbd_dev_vals new;
	/* set by the caller before drbd_state_sanitize_io() */
	struct drbd_quorum_result quorum_computed;
	u64 current_uuid;
	/* UUID of the data exposed to applications, 0 if none */
	u64 exposed_uuid;
	u32 md_flags;		/* DRBD_MDF_* of the metadata */
	/* per-peer metadata flags (DRBD_MDF_PEER_* etc.), by node id */
	u32 slot_flags[DRBD_NODES];
	bool was_up_to_date;	/* since it was attached or outdated */
	bool md_v08;		/* the metadata is in the format of DRBD 8.4 */
	/* the node may keep the quorum it had before a reboot */
	bool restore_quorum;
	bool open;
	bool writable;		/* the device is open for writing */
	bool unwritten;		/* no local write since new-minor */
	bool idle;		/* there is no write in the transfer log */
	/* writes to this volume are in flight, with the activity log off */
	bool unlogged_writes;
	bool outdated;		/* the outdate command is still in force */
	bool outdate_missed;	/* it was to be outdated while detached */
	bool missed_write;	/* see drbd_note_missed_write_84() */
	u64 newer_at_attach;	/* see drbd_attach_newer_peers() */
	bool unregistered;	/* the device is being deleted */
	bool going_down;	/* the last orderly detach was for "down" */
	bool disks_changed;	/* the last change may move data around */
	bool call_local_io_error; /* on-io-error is call-local-io-error */
};

/* A peer device in the state vector */
struct drbd_state_pd {
	struct drbd_pd_vals old;
	struct drbd_pd_vals new;
	u64 current_uuid;	/* the peer's current UUID */
	u64 bitmap_uuid;	/* local bitmap UUID for the peer */
	u64 oos_bits;		/* out-of-sync bits for the peer */
	u64 peer_oos_bits;	/* those that it has reported for this node */
	/* on a diskless Secondary: mask of the peers with newer data; else 0 */
	u64 newer_peers;
	/* mask of the Primaries on our side when we last saw this disk */
	u32 primaries;
	bool bitmap;		/* the peer may have a disk ("bitmap yes") */
	bool has_oos;		/* @oos_bits != 0; kept after a detach */
	bool disk_seen;		/* met with a disk since we lost ours */
	/* we have sent our UUIDs and state for a connect that is undecided */
	bool handshake_running;
	bool uuids_received;	/* the full UUID set of the peer was received */
	/* our UUID or stability has changed since the peer was last told */
	bool uuids_stale;
	bool acked_exposed; /* it has acked a write under the exposed UUID */
	bool stable; /* the peer's last UUID packet said that it is stable */
	bool other_disk; /* see drbd_peer_has_other_disk() */
	bool stay_outdated; /* see drbd_must_stay_outdated() */
	/* @new.replication once the peer becomes Inconsistent */
	bool replicate_next;
	/* @new.peer_replication once this node becomes Inconsistent */
	bool peer_replicate_next;
	bool distrusted; /* taken for Consistent, but has reported UpToDate */
	bool raised;		/* see drbd_rival_report_pending() */
	bool finishing;		/* this sync target sent P_ENABLE_REPLICATION */
	/* this sync target has reported UpToDate, but we have yet to finish */
	bool finished;
	/*
	 * on a diskless node: the peer has the UUID before the exposed one, but
	 * all writes that it lacks are still incomplete and can be resent. It
	 * has missed nothing that applications have seen, so it counts as good
	 * data. The handshake sets this; giving the peer the exposed UUID, or
	 * losing the connection, clears it.
	 */
	bool predecessor_armed;
	/*
	 * the exposed UUID is not among the current, bitmap and history UUIDs
	 * that the peer last reported, and writes may have completed under it
	 * or another disk has it; the caller recomputes this for each change
	 */
	bool lags;
	/* the peer has the exposed data generation or a descendant of it */
	bool has_exposed;
	/* on a diskless Secondary: the exposed generation has left it behind */
	bool left_behind;
	/*
	 * the peer reports that it is our sync target, while we are still
	 * Established; it goes first in the resync after a resize
	 */
	bool is_target;
};

/* State vector of a resource */
struct drbd_state_vector {
	int node_id;
	unsigned int nconn;
	unsigned int ndev;
	struct drbd_state_conn *conn;	/* @nconn connections, in any order */
	struct drbd_state_dev *dev;	/* @ndev devices, in any order */
	/* @ndev * @nconn peer devices; use drbd_state_pd() */
	struct drbd_state_pd *pd;
	struct drbd_res_vals old;	/* committed state */
	struct drbd_res_vals new;	/* proposed state */
	bool quorum_on;			/* quorum is configured */
	bool quorum_alone;		/* the last voter can have it */
	/* suspend rather than fail I/O without quorum */
	bool suspend_on_no_quorum;
	/* suspend rather than fail I/O without UpToDate data */
	bool suspend_on_no_data;
	/* peer writes are in flight or unacked, and not yet in the bitmap */
	bool peer_requests;
	/* local writes are in flight; suspended ones can outlast a demotion */
	bool own_writes;
	bool unwritten;		/* no write since the promotion */
	/* outdated for a Primary that is still not a neighbor */
	bool weak;
	/* members in the last P_TWOPC_COMMIT, even if it changed no state */
	u64 reached;
};

/* @d and @c are indexes into @s->dev and @s->conn, here and in all rules. */
static inline struct drbd_state_pd *
drbd_state_pd(const struct drbd_state_vector *s, unsigned int d, unsigned int c)
{
	return &s->pd[d * s->nconn + c];
}

/* Iterate over the peer devices of device @d. */
#define drbd_state_for_each_pd(s, d, pd)		\
	for (pd = drbd_state_pd(s, d, 0);		\
	     pd < drbd_state_pd(s, d, (s)->nconn); pd++)

/* The old or new values of the vector itself, or of an entry in its arrays */
#define drbd_state_vals(obj, when) \
	((when) == DRBD_OLD ? &(obj)->old : &(obj)->new)

/* Does the peer run 8.4? Also true until a first version is agreed on. */
static inline bool drbd_state_conn_is_84(const struct drbd_state_conn *conn)
{
	return conn->protocol <= DRBD_PROTO_84_MAX;
}

void drbd_state_begin(struct drbd_state_vector *s);
void drbd_state_publish(struct drbd_state_vector *s);
void drbd_state_snapshot(struct drbd_state_vector *to,
			 const struct drbd_state_vector *from);
void drbd_state_set_cstate(struct drbd_state_vector *s, unsigned int c,
			   enum drbd_cstate cstate);
bool drbd_state_changed(const struct drbd_state_vector *s);
bool drbd_state_change_pending(const struct drbd_state_vector *s,
			       unsigned int flags);
bool drbd_state_res_event(const struct drbd_state_vector *s);
bool drbd_state_conn_event(const struct drbd_state_conn *conn);
bool drbd_state_dev_event(const struct drbd_state_dev *dev);
bool drbd_state_pd_event(const struct drbd_state_pd *pd);

bool drbd_repl_is_target(enum drbd_repl repl);
bool drbd_repl_is_source(enum drbd_repl repl);
bool drbd_repl_is_sync(enum drbd_repl repl);
bool drbd_repl_in_resync(enum drbd_repl repl);
bool drbd_repl_is_verify(enum drbd_repl repl);
bool drbd_repl_is_steady(enum drbd_repl repl);

bool drbd_state_susp_fen(const struct drbd_state_vector *s,
			 enum drbd_state_when when);
bool drbd_state_suspended(const struct drbd_state_vector *s,
			  enum drbd_state_when when);
bool drbd_state_all_quorate(const struct drbd_state_vector *s,
			    enum drbd_state_when when);
bool drbd_state_escapes_fencing(const struct drbd_state_vector *s,
				unsigned int d);
bool drbd_state_peer_is_primary(const struct drbd_state_vector *s);
u64 drbd_state_may_overtake(const struct drbd_state_vector *s, unsigned int d);
bool drbd_state_relies_on_fencing(const struct drbd_state_vector *s,
				  unsigned int c);
bool drbd_state_may_fence_us(const struct drbd_state_vector *s, unsigned int c);
bool drbd_state_fencer_returns(const struct drbd_state_vector *s);
bool drbd_state_hold_active(const struct drbd_state_vector *s);
bool drbd_state_resync_susp_dep(const struct drbd_state_vector *s,
				unsigned int d, unsigned int c,
				enum drbd_state_when when);
bool drbd_state_resync_suspended(const struct drbd_state_vector *s,
				 unsigned int d, unsigned int c,
				 enum drbd_state_when when);
bool drbd_state_has_good_data(const struct drbd_state_vector *s, unsigned int d,
			      enum drbd_state_when when);
bool drbd_state_must_rotate_uuid(const struct drbd_state_vector *s,
				 unsigned int d);
bool drbd_state_blocks_new_io(const struct drbd_state_vector *s, unsigned int d,
			      enum drbd_state_when when);
bool drbd_state_fails_io(const struct drbd_state_vector *s, unsigned int d,
			 enum drbd_state_when when);
bool drbd_state_device_stable(const struct drbd_state_vector *s, unsigned int d,
			      enum drbd_state_when when);
bool drbd_state_replicates(const struct drbd_pd_vals *pd);
bool drbd_state_source_follows(const struct drbd_state_vector *s,
			       unsigned int d, unsigned int c,
			       enum drbd_state_when when);

/* Inclusive limits of the local (disk) and the peer's (pdsk) disk state */
struct drbd_state_clamp {
	u8 disk_min;
	u8 disk_max;
	u8 pdsk_min;
	u8 pdsk_max;
};

const struct drbd_state_clamp *drbd_repl_disk_limits(enum drbd_repl repl);
bool drbd_state_adds_disk(const struct drbd_state_vector *s, unsigned int d);
bool drbd_state_may_be_up_to_date(const struct drbd_state_vector *s,
				  unsigned int d);
bool drbd_state_foreign_primary(const struct drbd_state_vector *s,
				unsigned int d);
bool drbd_state_may_be_outdated(const struct drbd_state_vector *s,
				unsigned int d);
bool drbd_state_outdated_by_resize(const struct drbd_state_dev *dev,
				   const struct drbd_state_pd *pd);
void drbd_state_outdate_weak_disks(struct drbd_state_vector *s, u64 primaries);
bool drbd_state_misses_primary(const struct drbd_state_vector *s,
			       unsigned int d);
bool drbd_state_needs_resync(const struct drbd_state_vector *s, unsigned int d);
bool drbd_state_lost_primary(const struct drbd_state_conn *conn,
			     unsigned int flags);
bool drbd_state_has_newest_data(const struct drbd_state_vector *s,
				unsigned int d, unsigned int flags);
bool drbd_state_peer_missed_uuid(const struct drbd_state_vector *s,
				 unsigned int d, unsigned int c);
bool drbd_state_peer_distrusted(const struct drbd_state_dev *dev,
				const struct drbd_state_pd *pd);
bool drbd_state_uuid_declined(const struct drbd_state_vector *s,
			      unsigned int d);
bool drbd_state_resync_rolls_back(const struct drbd_state_vector *s,
				  unsigned int d, unsigned int c);
bool drbd_state_peer_superseded(const struct drbd_state_vector *s,
				unsigned int d, unsigned int c);
u64 drbd_state_stale_peers(const struct drbd_state_vector *s, unsigned int d);
bool drbd_state_conn_closing(const struct drbd_state_vector *s, int node);
u64 drbd_state_compared_peers(const struct drbd_state_vector *s,
			      unsigned int d);
enum drbd_disk drbd_state_disk_from_md(const struct drbd_state_vector *s,
				       unsigned int d);

void drbd_state_to_wire(const struct drbd_state_vector *s, unsigned int d,
			unsigned int c, enum drbd_state_when when,
			struct drbd_wire_state *wire);
bool drbd_state_report_is_stale(const struct drbd_state_vector *s,
				unsigned int d, unsigned int c, u8 prev_repl,
				u8 repl, enum drbd_disk disk);
bool drbd_state_upgrade_is_stale(const struct drbd_state_vector *s,
				 unsigned int d, unsigned int c);
u64 drbd_up_to_date_nodes(const struct drbd_state_vector *s, unsigned int d,
			  u64 clean, bool fence);

#endif
