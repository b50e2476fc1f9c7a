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
	bool unstable;		/* see drbd_io_state_update() */
	bool want_new_uuid;	/* the current UUID must be rotated first */
	bool await_peers;	/* see drbd_new_uuid_awaits_peers() */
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

struct drbd_pd_vals;
enum drbd_write_send_mode drbd_route_write(const struct drbd_pd_vals *pd);

/* Node masks of the UpToDate peers with allow-remote-read, by protocol */
struct drbd_read_peers {
	u64 c;
	u64 b;
	u64 a;
	u64 source;	/* those that resync the local disk, or are about to */
	u64 older;	/* those whose generation another peer has left */
};

int drbd_read_candidate(const struct drbd_read_peers *peers, u64 *left);
bool drbd_read_prefers_remote(enum drbd_read_policy policy, u64 sector,
			      bool busier, bool *toggle);

/* Type of an interval in the tree */
enum drbd_interval_kind {
	DRBD_INTERVAL_LOCAL_WRITE,	/* application write on this node */
	DRBD_INTERVAL_PEER_WRITE,	/* write received from a peer */
	/* resync request of this node, as sync target */
	DRBD_INTERVAL_RESYNC_WRITE,
	DRBD_INTERVAL_RESYNC_READ,	/* read for a resync, as sync source */
	DRBD_INTERVAL_VERIFY,		/* read for an online verify */
	/* keeps writes out while the range is declared in sync on peers */
	DRBD_INTERVAL_PEERS_IN_SYNC,
};

/* Progress of an interval */
enum drbd_interval_flags {
	/* no longer blocked, goes to the backing device */
	DRBD_INTERVAL_SUBMITTED = BIT(0),
	/* completed by the backing device */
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

static inline bool drbd_iv_is_app_write(const struct drbd_interval_state *i)
{
	return i->kind == DRBD_INTERVAL_LOCAL_WRITE ||
	       i->kind == DRBD_INTERVAL_PEER_WRITE;
}

/* Effect of an existing interval on a new one */
enum drbd_conflict {
	DRBD_CONFLICT_NONE,	/* no conflict */
	/* the existing one is a verify; invalidate its result */
	DRBD_CONFLICT_MARK,
	/*
	 * wait for the existing one; a new verify usually invalidates its own
	 * result instead
	 */
	DRBD_CONFLICT_WAIT,
};

enum drbd_conflict drbd_interval_conflict(const struct drbd_interval_state *new,
					  const struct drbd_interval_state *old,
					  bool send_only);
void drbd_interval_unblock(struct drbd_interval_state *i);
bool drbd_conflict_two_primaries(const struct drbd_interval_state *old);

bool drbd_ahead_state_first(bool *out_of_sync_mode,
			    enum drbd_epoch_entry entry);
bool drbd_resync_peer_is_target(enum drbd_repl repl, u8 told);

#endif
