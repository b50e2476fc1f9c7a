/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Building the UUID packet for a peer
 */
#ifndef DRBD_CORE_UUID_TELL_H
#define DRBD_CORE_UUID_TELL_H

#include "uuid.h"

/**
 * struct drbd_own_flags - input for the UUID flags sent to a peer
 * @discard: discard-my-data is set on this connection
 * @inconsistent: the metadata says that the disk is not consistent
 * @crashed: this node is a crashed Primary or was resynced from one, and this
 *	peer has not been found in sync or resynced since
 * @lost_quorum: this node lost quorum as Primary, and has not regained it
 * @primary: this node is Primary
 * @unstable: this node has a Primary neighbor
 * @was_connected: the peer has been connected since this node started
 * @missing: drbd_bm_has_writes() for the peer, or it missed writes in flight
 *	that cannot be resent
 * @attach: one of the two attaches a disk, see drbd_uuid_either_attaches()
 * @orphaned: this node has writes without a peer ack from a lost Primary that
 *	it did not report to the peer; until the peer is found in sync
 * @synced: the bits for the peer predate this node's start or demotion, or
 *	drbd_uuid_inherits() held for a resync since both were last connected
 *	and UpToDate
 * @settled: this node sent DRBD_UUID_FLAG_GOT_STABLE with a claim (see
 *	drbd_uuid_claims()), until the two have compared or resynced; or it asks
 *	for a resync (see drbd_uuid_ask_source())
 */
struct drbd_own_flags {
	bool discard;
	bool inconsistent;
	bool crashed;
	bool lost_quorum;
	bool primary;
	bool unstable;
	bool was_connected;
	bool missing;
	bool attach;
	bool orphaned;
	bool synced;
	bool settled;
};

bool drbd_uuid_either_attaches(enum drbd_disk disk, enum drbd_disk peer_disk,
			       enum drbd_disk reported);
u64 drbd_uuid_own_flags(const struct drbd_own_flags *own);
bool drbd_uuid_claims(const struct drbd_uuids *ids, const struct drbd_uuid_env *env, int to,
		      bool bits);
u64 drbd_uuid_resolved(const struct drbd_uuids *ids, const struct drbd_uuid_env *env, int to,
		       u64 *flags);
bool drbd_uuid_stale(const struct drbd_uuids *ids, const struct drbd_uuid_env *env, int to);
u64 drbd_uuid_slot_as_sent(const struct drbd_uuids *ids, const struct drbd_uuid_env *env,
			   int node);
u64 drbd_uuid_sent_mask(const struct drbd_uuids *ids, int to, int proto, int *unalloc);
bool drbd_uuid_stable(const struct drbd_uuid_env *env);
u64 drbd_uuid_authoritative(const struct drbd_uuid_env *env);
u64 drbd_uuid_weak_nodes(const struct drbd_uuid_env *env, int self);
bool drbd_uuid_data_accessible(const struct drbd_uuid_env *env);
void drbd_uuid_tell(const struct drbd_uuids *ids, const struct drbd_uuid_env *env, int to,
		    u64 dirty_bits, u64 flags, struct drbd_peer_uuids *out);

#endif
