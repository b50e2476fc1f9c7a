/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Processing the UUIDs received from a peer
 */
#ifndef DRBD_CORE_UUID_RECV_H
#define DRBD_CORE_UUID_RECV_H

#include "uuid.h"

/* Actions returned by drbd_uuid_received(), in this order */
#define DRBD_RECV_ABORT_WEAK	BIT(0)	/* abort resync from weak node */
#define DRBD_RECV_DROP		BIT(1)	/* disconnect, nothing else */
#define DRBD_RECV_SKIP_SYNC	BIT(2)	/* skip the initial sync */
#define DRBD_RECV_NEW_CURRENT	BIT(3)	/* adopt the new UUID */
#define DRBD_RECV_DETECT	BIT(4)	/* detect finished resyncs */
#define DRBD_RECV_EXPOSE	BIT(5)	/* expose the peer's UUID */
#define DRBD_RECV_EXPOSE_LATER	BIT(6)	/* likewise, after the 2PC */
#define DRBD_RECV_USE_NEED	BIT(7)	/* cancel pending rotation */
#define DRBD_RECV_RAISE_PEER	BIT(8)	/* peer's disk is UpToDate */
#define DRBD_RECV_UNSTABLE	BIT(9)	/* its resync is unstable */
#define DRBD_RECV_ANSWER	BIT(10)	/* reply RESYNC, compare */
#define DRBD_RECV_ANSWER_DISKS	BIT(11)	/* likewise, by disk states */
#define DRBD_RECV_COMPARE	BIT(12)	/* compare now */
#define DRBD_RECV_COMPARE_DISKLESS BIT(13) /* likewise, by disk states */
/* Additional actions of drbd_uuid_received_current() */
#define DRBD_RECV_GOT_CURRENT	BIT(14)	/* handshake: got UUIDs */
#define DRBD_RECV_OUTDATE	BIT(15)	/* drbd_uuid_outdated_by() */
#define DRBD_RECV_OUTDATE_CONNECT BIT(16) /* check on commit */

/**
 * struct drbd_recv_ctx - further input of drbd_uuid_received()
 * @due: a UUID rotation is pending
 * @two_primaries: allow-two-primaries is set on this connection
 * @twopc: a two-phase commit is in progress
 * @stable_source: there is a stable source other than the peer
 * @reconcile: a reconciliation resync is armed for this peer
 * @reported: disk state that the peer reported last
 */
struct drbd_recv_ctx {
	bool due;
	bool two_primaries;
	bool twopc;
	bool stable_source;
	bool reconcile;
	enum drbd_disk reported;
};

/**
 * struct drbd_new_current - result of drbd_uuid_received_new_current()
 * @views_only: the UUID was not adopted; only views of peers changed
 * @outdate: the local disk becomes Outdated
 * @slots: mask of nodes whose slots changed
 * @tell: mask of peers to send UUIDs to
 */
struct drbd_new_current {
	bool views_only;
	bool outdate;
	u64 slots;
	u64 tell;
};

bool drbd_uuid_store(struct drbd_uuids *ids, const struct drbd_uuid_env *env, int from,
		     const struct drbd_peer_uuids *got, u64 told_current, bool unconfirmed);
bool drbd_uuid_is_good_again(const struct drbd_uuids *ids, enum drbd_disk disk,
			     const struct drbd_uuid_peer *peer, enum drbd_disk reported);
unsigned int drbd_uuid_received(const struct drbd_uuids *ids, const struct drbd_uuid_env *env,
				int from, const struct drbd_recv_ctx *ctx);
unsigned int drbd_uuid_received_current(struct drbd_uuids *ids, struct drbd_uuid_env *env,
					int from, u64 uuid, u64 *weak);
bool drbd_uuid_is_behind(const struct drbd_uuids *ids, u64 seen);
bool drbd_uuid_outdated_by(const struct drbd_uuids *ids, const struct drbd_uuid_env *env, u64 seen);
bool drbd_uuid_outdated_at_connect(const struct drbd_uuids *ids, const struct drbd_uuid_env *env,
				   int from, enum drbd_node_role role, enum drbd_disk told_disk,
				   bool moved_on);
void drbd_uuid_skip_initial_sync(struct drbd_uuids *ids, const struct drbd_uuid_env *env,
				 int from);
void drbd_uuid_received_new_current(struct drbd_uuids *ids, const struct drbd_uuid_env *env,
				    u64 uuid, u64 weak, u64 dagtag, u64 fresh,
				    struct drbd_new_current *result);
u64 drbd_uuid_told_weak(const struct drbd_uuid_env *env);
u64 drbd_uuid_unserved(const struct drbd_uuid_env *env, int primary);
u64 drbd_uuid_weak_sources(const struct drbd_uuid_env *env, u64 weak);

#endif
