/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Admission, routing and ordering of application requests
 */
#ifndef DRBD_ROUTE_RULES_H
#define DRBD_ROUTE_RULES_H

#include <linux/bits.h>

#include "../proto/names.h"
#include "../state/option_rules.h"
#include "epoch_rules.h"

/* What happens to an application request */
enum drbd_admission {
	DRBD_ADMIT,	/* proceed */
	DRBD_ADMIT_WAIT,
	/* trigger a rotation of the current UUID, once, and wait */
	DRBD_ADMIT_NEW_UUID,
};

/* Input of the admission check */
struct drbd_admit_state {
	bool io_error;		/* I/O on this volume is being failed */
	bool suspended;		/* the resource is suspended */
	/* number of short internal suspensions of the device */
	unsigned int suspend_count;
	bool unstable;		/* see drbd_state_blocks_new_io() */
	bool want_new_uuid;	/* the current UUID must be rotated first */
	unsigned int in_flight;	/* number of admitted requests */
	unsigned int limit;	/* maximum for @in_flight */
};

enum drbd_admission drbd_admit_request(const struct drbd_admit_state *state);
bool drbd_must_readmit_write(const struct drbd_admit_state *state);

/* What to send to a peer for a write */
enum drbd_write_send_mode {
	DRBD_SEND_NOTHING,	/* nothing; the bitmap records the write */
	DRBD_SEND_DATA,
	DRBD_SEND_OUT_OF_SYNC,	/* only P_OUT_OF_SYNC */
};

/* Input of drbd_congested() */
struct drbd_congestion {
	enum drbd_congestion_policy policy;	/* option on-congestion */
	unsigned int protocol;
	bool sends_data; /* writes of this device are replicated to the peer */
	bool up_to_date;			/* the local disk is UpToDate */
	u32 fill; /* option congestion-fill, in sectors; 0 for no limit */
	u32 in_flight; /* application and resync sectors in flight */
	u32 extents;				/* option congestion-extents */
	u32 hot_extents; /* activity log extents in use */
};

/* Which limit was reached: congestion-fill or congestion-extents */
enum drbd_congested {
	DRBD_CONGESTED_NONE,
	DRBD_CONGESTED_FILL,
	DRBD_CONGESTED_EXTENTS,
};

/* The oldest request that waits for a peer */
struct drbd_net_timeout {
	u64 now;		/* time, in any unit that wraps at 64 bits */
	u64 limit; /* timeout times ko-count, in that unit; 0 for no limit */
	u64 sent;		/* when it was sent */
	u64 connected;		/* when the connection was established */
	u64 barrier;		/* when the last barrier was sent */
	bool pending; /* it waits for its own ack, not just for a barrier ack */
	bool same_epoch;	/* it belongs to the sender's current epoch */
};

/* Result of drbd_net_timeout() */
enum drbd_net_timeout_kind {
	DRBD_TIMEOUT_NONE,	/* nothing to do */
	/* this node has not sent the barrier yet; only warn */
	DRBD_TIMEOUT_NO_BARRIER,
	DRBD_TIMEOUT_REQUEST,	/* the peer did not ack a request in time */
	DRBD_TIMEOUT_BARRIER,	/* the peer did not ack a barrier in time */
};

enum drbd_write_send_mode drbd_route_write(enum drbd_disk peer_disk,
					   enum drbd_repl repl, bool replicate);
enum drbd_congested drbd_congested(const struct drbd_congestion *congestion);
enum drbd_net_timeout_kind drbd_net_timeout(const struct drbd_net_timeout *t);
bool drbd_state_before_data(enum drbd_disk told, enum drbd_disk disk);

/* Input of drbd_read_locally() */
struct drbd_read_local {
	enum drbd_disk disk;	/* state of the local disk */
	bool without_bitmap;	/* it is attached without a bitmap */
	/* number of bitmap slots that are assigned to peers */
	unsigned int slots;
	/* one of them has a bit set for a block that the read overlaps */
	bool any_bit;
};

/* Node masks of the UpToDate peers with allow-remote-read, by protocol */
struct drbd_read_peers {
	u64 c;
	u64 b;
	u64 a;
};

/* Input of drbd_read_choose() */
struct drbd_read_choice {
	bool local;			/* the range is readable locally */
	bool candidate;			/* a peer can serve the read */
	enum drbd_read_policy policy;	/* option read-balancing */
	u64 sector; /* start of the read, in 512-byte sectors */
	/* references on the local disk, including this read's */
	u32 local_count;
	u32 remote_count;		/* requests pending at that peer */
};

enum drbd_read_from {
	DRBD_READ_FAIL,
	DRBD_READ_LOCAL,
	DRBD_READ_REMOTE,
};

bool drbd_read_locally(const struct drbd_read_local *local);
int drbd_read_candidate(const struct drbd_read_peers *peers, u64 *left);
bool drbd_read_stripe(enum drbd_read_policy policy, u64 sector);
enum drbd_read_from drbd_read_choose(const struct drbd_read_choice *choice,
				     bool *toggle);

/* Type of an interval in the tree */
enum drbd_interval_kind {
	DRBD_INTERVAL_LOCAL_WRITE,	/* application write on this node */
	DRBD_INTERVAL_PEER_WRITE,	/* write received from a peer */
	/* resync request of this node, as sync target */
	DRBD_INTERVAL_RESYNC_WRITE,
	DRBD_INTERVAL_RESYNC_READ,	/* read for a resync, as sync source */
	DRBD_INTERVAL_VERIFY,		/* read for an online verify */
	/* short lock while peers are declared in sync */
	DRBD_INTERVAL_PEERS_IN_SYNC,
};

/* Progress of an interval */
enum drbd_interval_flags {
	/* no longer blocked, goes to the backing device */
	DRBD_INTERVAL_SUBMITTED = BIT(0),
	/* local write, completed by the backing device */
	DRBD_INTERVAL_BACKING_COMPLETED = BIT(1),
	/* local write, completed to the application */
	DRBD_INTERVAL_COMPLETED = BIT(2),
	/* resync request that may be sent */
	DRBD_INTERVAL_READY_TO_SEND = BIT(3),
	DRBD_INTERVAL_RECEIVED = BIT(4), /* resync request that was answered */
	/* new local writes wait for it even while it waits */
	DRBD_INTERVAL_RESERVED = BIT(5),
	/* peer write that waits for local writes to complete */
	DRBD_INTERVAL_YIELDS = BIT(6),
};

/* The part of an interval that determines conflicts */
struct drbd_interval_state {
	enum drbd_interval_kind kind;
	u32 flags;	/* enum drbd_interval_flags */
	int node; /* node id of the peer; DRBD_NO_NODE for a local write */
	u64 serial;	/* insertion order in the tree, 0 if not inserted yet */
};

/* Effect of an existing interval on a new one */
enum drbd_conflict {
	DRBD_CONFLICT_NONE,	/* no conflict */
	/* the existing one is a verify; invalidate its result */
	DRBD_CONFLICT_MARK,
	/*
	 * wait for the existing one; a new verify does not wait but invalidates
	 * its own result
	 */
	DRBD_CONFLICT_WAIT,
};

enum drbd_conflict drbd_interval_conflict(const struct drbd_interval_state *new,
					  const struct drbd_interval_state *old,
					  bool send_only);
void drbd_interval_unblock(struct drbd_interval_state *i);
bool drbd_conflict_two_primaries(const struct drbd_interval_state *old);

/* Reaction to the peer's replication state */
enum drbd_behind_action {
	DRBD_BEHIND_NOTHING,	/* no change */
	DRBD_BEHIND_ENTER, /* become Behind, with the disk at most Outdated */
	/*
	 * become Inconsistent at once, as data may follow, and SyncTarget when
	 * nothing is in flight
	 */
	DRBD_BEHIND_LEAVE,
};

bool drbd_ahead_state_first(bool *out_of_sync_mode,
			    enum drbd_epoch_entry entry);
enum drbd_behind_action drbd_behind_transition(enum drbd_repl repl,
					       enum drbd_repl peer_repl);
bool drbd_resync_peer_is_target(enum drbd_repl repl, u8 told);

#endif
