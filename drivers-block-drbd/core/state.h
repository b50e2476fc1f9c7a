/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * The state vector of a resource, with an old and a new copy of each field
 *
 * A state change is a transaction: drbd_state_begin(), modify the new copies,
 * drbd_state_pending(), sanitize (state_sanitize.h), validate
 * (state_validate.h), drbd_state_stage() and drbd_state_publish(). To abort,
 * call drbd_state_begin() again. The caller holds the resource's state lock
 * throughout; nothing here locks, allocates or sleeps.
 */
#ifndef DRBD_CORE_STATE_H
#define DRBD_CORE_STATE_H

#include <linux/bits.h>
#include <linux/types.h>

#include "uuid.h"

/* Wire feature flags that the state rules depend on */
#define DRBD_STATE_FF_2PC_V2		0x20
#define DRBD_STATE_FF_RS_SKIP_UUID	0x40

/* State change flags */
#define DRBD_CHG_HARD			BIT(0)	/* cannot be refused */
#define DRBD_CHG_LOCAL_ONLY		BIT(1)	/* never cluster-wide */
#define DRBD_CHG_PREPARE		BIT(2)	/* 2PC participant: check */
#define DRBD_CHG_PREPARED		BIT(3)	/* 2PC participant: apply */
#define DRBD_CHG_OWN_TWOPC		BIT(4)	/* 2PC initiator: apply */
#define DRBD_CHG_FORCE_RECALC		BIT(5)	/* even without a change */
#define DRBD_CHG_IGN_OUTD		BIT(6)	/* don't outdate bad disk */
#define DRBD_CHG_CLUSTER_WIDE		BIT(7)	/* WFBitMapS/T via 2PC */
#define DRBD_CHG_IGN_OPENERS		BIT(8)	/* demote while open */
#define DRBD_CHG_FP_LOCAL_UP_TO_DATE	BIT(9)	/* forced promotion */

/* UUID comparison results for an attach, in addition to enum drbd_repl */
#define DRBD_NEG_PENDING	(-1)
#define DRBD_NEG_NO_RESULT	0

/* Selects the committed (old) or the proposed (new) copy of the state. */
enum drbd_state_when {
	DRBD_OLD,
	DRBD_NEW,
};

/**
 * struct drbd_res_vals - state of a resource
 * @role: local role
 * @susp_user: I/O suspended by the administrator
 * @susp_nod: I/O suspended, no access to UpToDate data
 * @susp_quorum: I/O suspended, a volume has no quorum
 * @susp_uuid: I/O suspended until the worker has written a new current UUID
 * @fail_io: fail all I/O until the last close after a forced demotion
 * @resume_held: keep @susp_nod set until the "primary-resume" two-phase commit
 * @members: mask of nodes that may be online
 *
 * drbd_state_changed() ignores @resume_held and @members.
 */
struct drbd_res_vals {
	enum drbd_node_role role;
	bool susp_user;
	bool susp_nod;
	bool susp_quorum;
	bool susp_uuid;
	bool fail_io;
	bool resume_held;
	u64 members;
};

/**
 * struct drbd_conn_vals - state of a connection
 * @cstate: connection state
 * @peer_role: role of the peer
 * @susp_fen: I/O suspended until this peer is fenced
 * @lost_primary_notice: the other peers must be told that this Primary was lost
 * @was_primary: the peer was lost as Primary and has not reconnected since
 *
 * drbd_state_changed() ignores @lost_primary_notice and @was_primary.
 */
struct drbd_conn_vals {
	enum drbd_cstate cstate;
	enum drbd_node_role peer_role;
	bool susp_fen;
	bool lost_primary_notice;
	bool was_primary;
};

/**
 * struct drbd_dev_vals - state of a device
 * @disk: local disk state
 * @have_quorum: quorum as enforced, always set if quorum is off
 * @quorum: quorum as computed
 * @want_new_uuid: rotate the current UUID before the next write
 * @primary_lost_quorum: was Primary without quorum
 * @crashed_primary: crashed as Primary and has not resynced since
 * @forced_detach: the detach in progress is forced
 * @try_resync_from: node id of a Diskless Primary that connected with a
 *	different UUID, or DRBD_NO_NODE; the worker looks for a peer with its
 *	data
 *
 * drbd_state_changed() ignores the members from @want_new_uuid on.
 */
struct drbd_dev_vals {
	enum drbd_disk disk;
	bool have_quorum;
	bool quorum;
	bool want_new_uuid;
	bool primary_lost_quorum;
	bool crashed_primary;
	bool forced_detach;
	s8 try_resync_from;
};

/**
 * struct drbd_pd_vals - state of a peer device
 * @disk: the peer's disk state
 * @repl: replication state
 * @resync_susp_user: resync paused by the administrator
 * @resync_susp_peer: resync paused by the peer
 * @resync_susp_dependency: resync paused by a resync-after dependency
 * @resync_susp_other_c: resync paused for a resync on another connection
 * @resync_susp_max_parallel: resync paused, too many resyncs on this node
 * @resync_active: this peer is the one active sync source of the device
 * @replication: replicate writes to the peer while it is Inconsistent
 * @peer_replication: the peer replicates writes while this node is Inconsistent
 * @replication_early: the peer asked for @replication while still in WFBitMapS
 * @got_stable: the peer's last UUID packet said that it just became stable, and
 *	there are no out-of-sync bits
 * @reconcile_owed: a reconciliation resync is due after the loss of a Primary
 * @reconcile_running: the reconciliation resync is running
 * @neg: result of the UUID comparison for an attach: DRBD_NEG_* or &enum
 *	drbd_repl
 *
 * drbd_state_changed() ignores the members from @got_stable on.
 */
struct drbd_pd_vals {
	enum drbd_disk disk;
	enum drbd_repl repl;
	bool resync_susp_user;
	bool resync_susp_peer;
	bool resync_susp_dependency;
	bool resync_susp_other_c;
	bool resync_susp_max_parallel;
	bool resync_active;
	bool replication;
	bool peer_replication;
	bool replication_early;
	bool got_stable;
	bool reconcile_owed;
	bool reconcile_running;
	s8 neg;
};

/**
 * struct drbd_state_quorum - result of the quorum calculation for a device
 * @quorum: has quorum; set if quorum is off
 * @up_to_date: nodes with UpToDate data, this one included
 * @present: present nodes that are not UpToDate, this one included
 * @voters: number of voting nodes
 * @quorum_at: nodes that have to be present
 * @redundancy_at: nodes that have to be UpToDate
 */
struct drbd_state_quorum {
	bool quorum;
	u8 up_to_date;
	u8 present;
	u8 voters;
	u8 quorum_at;
	u8 redundancy_at;
};

/**
 * struct drbd_state_conn - a connection in the state vector
 * @node_id: node id of the peer
 * @old: committed state
 * @new: proposed state
 * @protocol: agreed protocol version
 * @features: agreed DRBD_STATE_FF_* flags
 * @fencing: configured fencing policy
 * @two_primaries: allow-two-primaries is set
 * @verify_alg: a verify algorithm is configured
 * @allow_remote_read: reads may go to the peer
 */
struct drbd_state_conn {
	int node_id;
	struct drbd_conn_vals old;
	struct drbd_conn_vals new;
	unsigned int protocol;
	u32 features;
	enum drbd_fencing fencing;
	bool two_primaries;
	bool verify_alg;
	bool allow_remote_read;
};

/**
 * struct drbd_state_dev - a device in the state vector
 * @volume: volume number
 * @old: committed state
 * @new: proposed state
 * @quorum_computed: set by the caller before drbd_state_sanitize_io()
 * @current_uuid: local current UUID
 * @exposed_uuid: UUID of the data exposed to applications, 0 if none
 * @md_flags: DRBD_MDF_* of the metadata
 * @slot_flags: per-peer metadata flags (DRBD_MDF_PEER_* etc.), by node id
 * @md_v08: the metadata is in the format of DRBD 8.4
 * @restore_quorum: the node may keep the quorum it had before a reboot
 * @open: the device is open
 * @writable: the device is open for writing
 * @unregistered: the device is being deleted
 * @call_local_io_error: on-io-error is call-local-io-error
 */
struct drbd_state_dev {
	int volume;
	struct drbd_dev_vals old;
	struct drbd_dev_vals new;
	struct drbd_state_quorum quorum_computed;
	u64 current_uuid;
	u64 exposed_uuid;
	u32 md_flags;
	u32 slot_flags[DRBD_NODES];
	bool md_v08;
	bool restore_quorum;
	bool open;
	bool writable;
	bool unregistered;
	bool call_local_io_error;
};

/**
 * struct drbd_state_pd - a peer device in the state vector
 * @old: committed state
 * @new: proposed state
 * @current_uuid: the peer's current UUID
 * @bitmap_uuid: local bitmap UUID for the peer
 * @oos_bits: out-of-sync bits for the peer
 * @newer_peers: on a diskless Secondary, see drbd_diskless_newer_peers(); else
 *	0
 * @bitmap: the peer may have a disk ("bitmap yes")
 * @handshake_running: the initial handshake packets have been sent
 * @uuids_received: the full UUID set of the peer was received
 * @uuids_stale: see drbd_uuid_stale()
 * @stable: the peer's last UUID packet said that it is stable
 * @replicate_next: value that @new.replication takes when the peer becomes
 *	Inconsistent
 * @peer_replicate_next: value that @new.peer_replication takes when this node
 *	becomes Inconsistent
 * @predecessor_armed: this diskless node relabels the peer's UUID once the peer
 *	is UpToDate
 * @lags: see drbd_diskless_lags()
 * @has_exposed: the peer has the exposed data generation or a descendant of it
 */
struct drbd_state_pd {
	struct drbd_pd_vals old;
	struct drbd_pd_vals new;
	u64 current_uuid;
	u64 bitmap_uuid;
	u64 oos_bits;
	u64 newer_peers;
	bool bitmap;
	bool handshake_running;
	bool uuids_received;
	bool uuids_stale;
	bool stable;
	bool replicate_next;
	bool peer_replicate_next;
	bool predecessor_armed;
	bool lags;
	bool has_exposed;
};

/**
 * struct drbd_state - state vector of a resource
 * @node_id: local node id
 * @nconn: number of connections
 * @ndev: number of devices
 * @conn: @nconn connections, in any order
 * @dev: @ndev devices, in any order
 * @pd: @ndev * @nconn peer devices; use drbd_state_pd()
 * @old: committed state
 * @new: proposed state
 * @quorum_on: quorum is configured
 * @suspend_on_no_quorum: suspend rather than fail I/O without quorum
 * @suspend_on_no_data: suspend rather than fail I/O without UpToDate data
 * @peer_requests: there are peer writes in flight or waiting for P_PEER_ACK,
 *	which the bitmap does not reflect yet
 */
struct drbd_state {
	int node_id;
	unsigned int nconn;
	unsigned int ndev;
	struct drbd_state_conn *conn;
	struct drbd_state_dev *dev;
	struct drbd_state_pd *pd;
	struct drbd_res_vals old;
	struct drbd_res_vals new;
	bool quorum_on;
	bool suspend_on_no_quorum;
	bool suspend_on_no_data;
	bool peer_requests;
};

/* @d and @c are indexes into @s->dev and @s->conn, here and in all rules. */
static inline struct drbd_state_pd *drbd_state_pd(const struct drbd_state *s,
						  unsigned int d, unsigned int c)
{
	return &s->pd[d * s->nconn + c];
}

static inline const struct drbd_res_vals *
drbd_state_res_vals(const struct drbd_state *s, enum drbd_state_when when)
{
	return when == DRBD_OLD ? &s->old : &s->new;
}

static inline const struct drbd_conn_vals *
drbd_state_conn_vals(const struct drbd_state_conn *conn, enum drbd_state_when when)
{
	return when == DRBD_OLD ? &conn->old : &conn->new;
}

static inline const struct drbd_dev_vals *
drbd_state_dev_vals(const struct drbd_state_dev *dev, enum drbd_state_when when)
{
	return when == DRBD_OLD ? &dev->old : &dev->new;
}

static inline const struct drbd_pd_vals *
drbd_state_pd_vals(const struct drbd_state_pd *pd, enum drbd_state_when when)
{
	return when == DRBD_OLD ? &pd->old : &pd->new;
}

void drbd_state_begin(struct drbd_state *s);
void drbd_state_publish(struct drbd_state *s);
void drbd_state_snapshot(struct drbd_state *to, const struct drbd_state *from);
void drbd_state_set_cstate(struct drbd_state *s, unsigned int c, enum drbd_cstate cstate);
bool drbd_state_changed(const struct drbd_state *s);
bool drbd_state_pending(const struct drbd_state *s, unsigned int flags);
bool drbd_state_res_event(const struct drbd_state *s);
bool drbd_state_conn_event(const struct drbd_state_conn *conn);
bool drbd_state_dev_event(const struct drbd_state_dev *dev);
bool drbd_state_pd_event(const struct drbd_state_pd *pd);

bool drbd_repl_is_target(enum drbd_repl repl);
bool drbd_repl_is_source(enum drbd_repl repl);
bool drbd_repl_is_sync(enum drbd_repl repl);
bool drbd_repl_in_resync(enum drbd_repl repl);
bool drbd_repl_is_verify(enum drbd_repl repl);

bool drbd_state_susp_fen(const struct drbd_state *s, enum drbd_state_when when);
bool drbd_state_suspended(const struct drbd_state *s, enum drbd_state_when when);
bool drbd_state_all_quorate(const struct drbd_state *s, enum drbd_state_when when);
bool drbd_state_hold_active(const struct drbd_state *s);
bool drbd_state_dependency(const struct drbd_state *s, unsigned int d, unsigned int c,
			   enum drbd_state_when when);
bool drbd_state_resync_suspended(const struct drbd_state *s, unsigned int d, unsigned int c,
				 enum drbd_state_when when);
bool drbd_state_data_access(const struct drbd_state *s, unsigned int d,
			    enum drbd_state_when when);
bool drbd_state_unstable(const struct drbd_state *s, unsigned int d, enum drbd_state_when when);
bool drbd_state_error_io(const struct drbd_state *s, unsigned int d, enum drbd_state_when when);
bool drbd_state_device_stable(const struct drbd_state *s, unsigned int d,
			      enum drbd_state_when when);
bool drbd_state_replicates(const struct drbd_pd_vals *pd);
bool drbd_state_source_follows(const struct drbd_state *s, unsigned int d, unsigned int c,
			       enum drbd_state_when when);

#endif
