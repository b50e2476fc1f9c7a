// SPDX-License-Identifier: GPL-2.0-only
/*
 * Data generations of a diskless node
 *
 * A diskless Primary cannot store UUIDs, and what it remembers of absent peers
 * is unreliable, since a third node may have resynced them. So it relies on the
 * bitmap UUIDs of its UpToDate peers, and rotates the UUID when one of them
 * believes that an unreachable node has the same data.
 *
 * It sends the new UUID and continues without waiting. A peer that is lost just
 * then has either the new UUID and the first writes, or neither. The generation
 * is therefore unconfirmed until its data is known to be on all relevant peers.
 * If I/O is suspended on quorum loss, its writes are not completed until then,
 * so that they can be resent to a peer that only has a predecessor. Only a
 * barrier ack confirms it; a UUID packet may precede the data.
 *
 * A generation without writes is never confirmed. If a peer with that UUID is
 * lost, the next write still needs a rotation, or the peer could not tell that
 * it missed the write.
 */

#include <linux/export.h>
#include <linux/string.h>

#include "uuid_diskless.h"
#include "uuid_tell.h"

/* Do the UUIDs of peer @p say that some absent node has the same data? */
static bool peer_shares(const struct drbd_uuids *ids, const struct drbd_uuid_env *env, int p,
			bool intentional, u64 absent)
{
	const u64 *bitmap = env->peer[p].uuids->bitmap;
	bool all_with = true;
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		const struct drbd_uuid_peer *peer = &env->peer[n];

		if (n == p)
			continue;
		if (n != ids->self && peer->configured && drbd_uuid_real(bitmap[n]))
			all_with = false;
		if (bitmap[n] || (n == ids->self && intentional) ||
		    (peer->configured && peer->no_bitmap) ||
		    (absent && drbd_uuid_connected(peer) && peer->disk == DRBD_D_UP_TO_DATE))
			continue;
		return true;
	}
	return intentional && all_with && !absent;
}

/*
 * May an inaccessible disk have the exposed data? That includes the detached
 * disk of a connected peer, which the other peers may not know of.
 */
static bool absent_has_it(const struct drbd_uuid_peer *peer, u64 exposed)
{
	if (drbd_uuid_connected(peer))
		return peer->disk < DRBD_D_NEGOTIATING && !peer->no_bitmap && peer->uuids &&
		       drbd_uuid_equal(peer->uuids->current_uuid, exposed);
	if (peer->disk < DRBD_D_INCONSISTENT || peer->disk > DRBD_D_UNKNOWN)
		return false;
	/* Not seen since this node started, so it may have anything. */
	if (!peer->uuids)
		return true;
	if (peer->uuids->flags & DRBD_UUID_FLAG_SYNC_TARGET)
		return false;
	return !peer->uuids->current_uuid || drbd_uuid_equal(peer->uuids->current_uuid, exposed);
}

/*
 * Must a diskless Primary perform a pending UUID rotation? Peers that stay away
 * need only one. Only the exposed UUID and the node id of @ids are used.
 */
bool drbd_diskless_bump(const struct drbd_uuids *ids, const struct drbd_uuid_env *env,
			const struct drbd_exposed *exposed, const struct drbd_diskless_opts *opts)
{
	u64 absent = drbd_uuid_equal(exposed->newest, ids->exposed) ? exposed->absent : 0;
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		const struct drbd_uuid_peer *peer = &env->peer[n];

		if (!peer->configured || absent & drbd_node_mask(n))
			continue;
		if (absent_has_it(peer, ids->exposed))
			return true;
		if (drbd_uuid_connected(peer) && peer->proto >= 110 && peer->uuids &&
		    peer->disk == DRBD_D_UP_TO_DATE &&
		    peer_shares(ids, env, n, opts->intentional, absent))
			return true;
	}
	return false;
}
EXPORT_SYMBOL_GPL(drbd_diskless_bump);

/*
 * An Inconsistent peer gets the data through a resync, after which there may be
 * no barrier left for it to ack.
 */
static void excuse_targets(struct drbd_exposed *exposed, const struct drbd_uuid_env *env)
{
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		if (drbd_uuid_connected(&env->peer[n]) &&
		    env->peer[n].disk == DRBD_D_INCONSISTENT)
			exposed->marks &= ~drbd_node_mask(n);
	}
}

/*
 * Start generation @uuid on a diskless Primary; @epoch is the one after the
 * epoch just closed. Returns the mask of peers to send P_CURRENT_UUID to, and
 * advances their views in @env.
 */
u64 drbd_diskless_begin(struct drbd_uuids *ids, struct drbd_uuid_env *env,
			struct drbd_exposed *exposed, u64 uuid, u32 epoch)
{
	u64 mask = 0;
	int n;

	if (!exposed->unconfirmed) {
		memset(exposed->predecessors, 0, sizeof(exposed->predecessors));
		exposed->held = epoch;
	}
	memmove(&exposed->predecessors[1], &exposed->predecessors[0],
		(DRBD_PREDECESSORS - 1) * sizeof(u64));
	exposed->predecessors[0] = ids->exposed;
	exposed->epoch = epoch;
	if (!drbd_uuid_equal(exposed->unused, ids->exposed))
		exposed->last_used = ids->exposed;
	drbd_uuid_set_exposed(ids, uuid, env->role);
	exposed->unused = ids->exposed;
	exposed->newest = ids->exposed;
	exposed->absent = 0;
	for (n = 0; n < DRBD_NODES; n++) {
		if (!drbd_uuid_connected(&env->peer[n])) {
			/* A member's disk may be resynced at any time. */
			if (env->peer[n].configured &&
			    (env->peer[n].no_bitmap || !(env->members & drbd_node_mask(n))))
				exposed->absent |= drbd_node_mask(n);
			continue;
		}
		mask |= drbd_node_mask(n);
		/*
		 * Outdated and Consistent peers get no writes and keep their
		 * UUID.
		 */
		if (env->peer[n].uuids && env->peer[n].disk != DRBD_D_OUTDATED &&
		    env->peer[n].disk != DRBD_D_CONSISTENT)
			drbd_uuid_view_advance(env->peer[n].uuids, ids->exposed);
	}
	exposed->marks |= mask;
	excuse_targets(exposed, env);
	exposed->unconfirmed = true;
	return mask;
}
EXPORT_SYMBOL_GPL(drbd_diskless_begin);

/*
 * @peer acked @epoch. @all_durable: all writes of this generation that it has
 * acked are on stable storage there.
 */
void drbd_diskless_barrier_ack(struct drbd_exposed *exposed, int peer, u32 epoch,
			       bool all_durable)
{
	if (all_durable && (s32)(epoch - exposed->epoch) >= 0)
		exposed->marks &= ~drbd_node_mask(peer);
}
EXPORT_SYMBOL_GPL(drbd_diskless_barrier_ack);

/*
 * Check after each barrier ack and state change; returns true if the generation
 * was confirmed just now, so that held writes may complete. @protocol_c is the
 * mask of peers whose acks imply durability. @real_quorum is the computed
 * quorum, or true if I/O is not suspended on quorum loss.
 */
bool drbd_diskless_confirm(struct drbd_exposed *exposed, const struct drbd_uuid_env *env,
			   u64 protocol_c, bool real_quorum)
{
	int n;

	if (!exposed->unconfirmed)
		return false;
	excuse_targets(exposed, env);
	if (!real_quorum)
		return false;
	for (n = 0; n < DRBD_NODES; n++) {
		if (drbd_uuid_connected(&env->peer[n]) &&
		    env->peer[n].disk == DRBD_D_UP_TO_DATE &&
		    (protocol_c & exposed->marks & drbd_node_mask(n)))
			return false;
	}
	exposed->unconfirmed = false;
	return true;
}
EXPORT_SYMBOL_GPL(drbd_diskless_confirm);

/*
 * May held writes of earlier generations complete? Check if
 * drbd_diskless_confirm() returns false. @durable: no write since epoch
 * @exposed->held still has to become durable on a peer.
 *
 * The application may not write again until they complete, so they cannot wait
 * for the new generation to be confirmed. Afterwards, a peer that lacks them
 * can no longer catch up through resent writes.
 */
bool drbd_diskless_written(struct drbd_exposed *exposed, bool durable, bool real_quorum)
{
	if (!exposed->unconfirmed || exposed->held == exposed->epoch || !durable || !real_quorum)
		return false;
	exposed->held = exposed->epoch;
	memset(exposed->predecessors, 0, sizeof(exposed->predecessors));
	return true;
}
EXPORT_SYMBOL_GPL(drbd_diskless_written);

/*
 * Must a write of @epoch wait for confirmation? If so, the caller closes the
 * epoch at once: its barrier brings the confirmation, and would otherwise wait
 * for the completion.
 */
bool drbd_diskless_hold(const struct drbd_exposed *exposed,
			const struct drbd_diskless_opts *opts, u32 epoch)
{
	return exposed->unconfirmed && !opts->io_error && (s32)(epoch - exposed->held) >= 0;
}
EXPORT_SYMBOL_GPL(drbd_diskless_hold);

static bool is_predecessor(const struct drbd_exposed *exposed, u64 uuid)
{
	int i;

	for (i = 0; i < DRBD_PREDECESSORS && exposed->predecessors[i]; i++) {
		if (drbd_uuid_equal(exposed->predecessors[i], uuid))
			return true;
	}
	return false;
}

/*
 * Mask of the peers whose data descends from that of @peer. After a node
 * reverted to older data, two peers may each have the other's current UUID in
 * their history; the one with the exposed UUID then counts as newer.
 */
u64 drbd_diskless_newer_peers(const struct drbd_uuids *ids, const struct drbd_uuid_env *env,
			      int peer)
{
	const struct drbd_peer_uuids *view = env->peer[peer].uuids;
	u64 mask = 0;
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		const struct drbd_peer_uuids *other = env->peer[n].uuids;

		if (!env->peer[n].configured || !other ||
		    drbd_uuid_equal(other->current_uuid, view->current_uuid) ||
		    !drbd_uuid_view_knows(other, view->current_uuid))
			continue;
		if (drbd_uuid_equal(other->current_uuid, ids->exposed) ||
		    !drbd_uuid_view_knows(view, other->current_uuid))
			mask |= drbd_node_mask(n);
	}
	return mask;
}
EXPORT_SYMBOL_GPL(drbd_diskless_newer_peers);

/* This node's last UUID has no writes, and the peer continued without it. */
static bool was_overtaken(const struct drbd_uuids *ids, const struct drbd_uuid_env *env,
			  const struct drbd_peer_uuids *view, const struct drbd_exposed *exposed)
{
	return drbd_uuid_equal(exposed->unused, ids->exposed) && !drbd_uuid_data_accessible(env) &&
	       !drbd_uuid_equal(view->current_uuid, exposed->last_used) &&
	       !is_predecessor(exposed, view->current_uuid) &&
	       drbd_uuid_view_knows(view, exposed->last_used);
}

/*
 * Does the handshake need drbd_diskless_compare()? A Primary also reads from
 * its peers while its own disk is attaching or detaching.
 */
bool drbd_diskless_compares(enum drbd_node_role role, enum drbd_disk disk, enum drbd_disk peer_disk)
{
	if (peer_disk != DRBD_D_UP_TO_DATE)
		return false;
	return role == DRBD_ROLE_PRIMARY ? disk < DRBD_D_NEGOTIATING : disk == DRBD_D_DISKLESS;
}
EXPORT_SYMBOL_GPL(drbd_diskless_compares);

/*
 * Compare an UpToDate @peer with the exposed UUID during the handshake.
 * @can_replay: I/O is still suspended, and the peer missed at least one write,
 * all of which can be resent.
 */
enum drbd_exposed_verdict drbd_diskless_compare(const struct drbd_uuids *ids,
						const struct drbd_uuid_env *env, int peer,
						const struct drbd_exposed *exposed,
						const struct drbd_diskless_opts *opts,
						bool can_replay)
{
	const struct drbd_peer_uuids *view = env->peer[peer].uuids;

	if (!ids->exposed)
		return DRBD_EXPOSED_ADOPT;
	if (drbd_uuid_equal(view->current_uuid, ids->exposed))
		return DRBD_EXPOSED_SAME;
	if (drbd_uuid_view_knows(view, ids->exposed))
		return env->role == DRBD_ROLE_PRIMARY ? DRBD_EXPOSED_RETRY : DRBD_EXPOSED_ADOPT;
	if (drbd_diskless_newer_peers(ids, env, peer))
		return DRBD_EXPOSED_OUTDATED;
	if (was_overtaken(ids, env, view, exposed))
		return env->role == DRBD_ROLE_PRIMARY ? DRBD_EXPOSED_RETRY : DRBD_EXPOSED_ADOPT;
	if (exposed->unconfirmed && can_replay &&
	    is_predecessor(exposed, view->current_uuid))
		return DRBD_EXPOSED_RELABEL;
	if (exposed->unconfirmed && !opts->io_error)
		return DRBD_EXPOSED_OUTDATED;
	return DRBD_EXPOSED_DISCONNECT;
}
EXPORT_SYMBOL_GPL(drbd_diskless_compare);

/* The UUID to send: the exposed one, or an offer during a handshake */
u64 drbd_diskless_tell(const struct drbd_uuids *ids, const struct drbd_uuid_env *env,
		       const struct drbd_exposed *exposed, int peer)
{
	if (exposed->offers[peer] && !drbd_uuid_connected(&env->peer[peer]))
		return exposed->offers[peer];
	return ids->exposed;
}
EXPORT_SYMBOL_GPL(drbd_diskless_tell);

/*
 * Returns false if the UUID sent to @peer does not fit the handshake result, so
 * that the handshake must be repeated. @uuid is the peer's current UUID;
 * @relabel is set for DRBD_EXPOSED_RELABEL.
 *
 * A disk becomes Consistent when a diskless Primary presents another UUID (see
 * follow_diskless_primary()), and then takes neither writes nor a new UUID. So
 * a peer that is to be relabeled must be sent its own UUID. No other peer may
 * be, as that would make it UpToDate.
 */
bool drbd_diskless_offer(struct drbd_exposed *exposed, int peer, bool relabel, u64 uuid)
{
	u64 before = exposed->offers[peer];

	exposed->offers[peer] = relabel ? uuid : 0;
	return drbd_uuid_equal(before, exposed->offers[peer]);
}
EXPORT_SYMBOL_GPL(drbd_diskless_offer);

/*
 * May the peer lack writes that were completed here?
 *
 * A Primary that is a sync target rotates UUIDs like a diskless one, but its
 * handshake uses those of its disk. A generation whose writes are all held or
 * failed may be abandoned, as possibly no disk has it.
 */
bool drbd_diskless_lags(const struct drbd_uuids *ids, const struct drbd_peer_uuids *view,
			const struct drbd_exposed *exposed, bool io_error)
{
	if (drbd_uuid_unset(ids->exposed) || drbd_uuid_view_knows(view, ids->exposed))
		return false;
	if (drbd_uuid_equal(exposed->unused, ids->exposed) &&
	    drbd_uuid_view_knows(view, exposed->last_used))
		return false;
	return !exposed->unconfirmed || io_error ||
	       (exposed->predecessors[0] && !is_predecessor(exposed, view->current_uuid));
}
EXPORT_SYMBOL_GPL(drbd_diskless_lags);

/*
 * The peer's disk state to assume on connect. With the UUID that this diskless
 * Primary exposes, the peer becomes UpToDate (see follow_diskless_primary())
 * but reports that only later. Writes until then must be replicated to it, not
 * marked out of sync.
 */
enum drbd_disk drbd_diskless_peer_disk(const struct drbd_uuids *ids,
				       const struct drbd_uuid_env *env, int peer,
				       enum drbd_disk disk)
{
	const struct drbd_peer_uuids *view = env->peer[peer].uuids;

	if (env->role == DRBD_ROLE_PRIMARY && env->disk == DRBD_D_DISKLESS &&
	    (disk == DRBD_D_OUTDATED || disk == DRBD_D_CONSISTENT) &&
	    drbd_uuid_equal(view->current_uuid, ids->exposed) &&
	    !(view->flags & DRBD_UUID_FLAG_SYNC_TARGET))
		return DRBD_D_UP_TO_DATE;
	return disk;
}
EXPORT_SYMBOL_GPL(drbd_diskless_peer_disk);
