// SPDX-License-Identifier: GPL-2.0-only
/*
 * Data generations of a node without a disk
 *
 * A diskless Primary has nothing to write a generation's name to, and what it
 * remembers of absent peers is not worth much, since a third node may have
 * brought them in sync. So it decides by what its UpToDate peers have recorded,
 * and begins a new generation when one of them thinks that a node out of reach
 * has the same data.
 *
 * It tells its peers the new name and goes on. That may fail: a peer that gets
 * lost right then either has the new name and the first writes with it, or
 * neither, and nobody is left to tell. Until data of the new generation is known
 * to be on all peers that matter, the generation is unconfirmed: where requests
 * are held for quorum, its writes are not completed, so that they can be sent again
 * to a peer that has only the data of a predecessor. A name in a UUID packet is no
 * evidence, it may have been sent without the data; an acknowledged barrier is.
 *
 * A generation that only reads have come for is not confirmed by anything. When a
 * peer gets lost that has its name, the next write needs another one all the same,
 * or that peer would never find out that it misses it.
 */

#include <linux/export.h>
#include <linux/string.h>

#include "uuid_diskless.h"
#include "uuid_tell.h"

/* Does a peer's disk say that some node, which is not here, has the same data? */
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

/* May a disk out of reach have what this node exposes? It may be that of a peer that
 * is in reach itself, and that no other peer knows of.
 */
static bool absent_has_it(const struct drbd_uuid_peer *peer, u64 exposed)
{
	if (drbd_uuid_connected(peer))
		return peer->disk < DRBD_D_NEGOTIATING && !peer->no_bitmap && peer->uuids &&
		       drbd_uuid_equal(peer->uuids->current_uuid, exposed);
	if (peer->disk < DRBD_D_INCONSISTENT || peer->disk > DRBD_D_UNKNOWN)
		return false;
	/* Not heard of since this node started: it may have anything. */
	if (!peer->uuids)
		return true;
	if (peer->uuids->flags & DRBD_UUID_FLAG_SYNC_TARGET)
		return false;
	return !peer->uuids->current_uuid || drbd_uuid_equal(peer->uuids->current_uuid, exposed);
}

/**
 * drbd_diskless_bump() - does a diskless Primary have to begin a new generation?
 * @ids: the UUID set, of which only the exposed one and the own id count
 * @env: states of the peers
 * @exposed: the exposed generation
 * @opts: options
 *
 * To be asked when a new generation is due. Peers that stay away need only one.
 *
 * Return: whether it has to.
 * Source: spec/resync.md 1.10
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

/* A disk that is Inconsistent has the data only after a resync with one that has all of it, and
 * then there may be nothing left that its node could acknowledge.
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

/**
 * drbd_diskless_begin() - a diskless Primary begins a new generation
 * @ids: the UUID set
 * @env: states of the peers; those that get told are taken to have the new one
 * @exposed: the exposed generation
 * @uuid: a random UUID
 * @epoch: number of the epoch that comes next, after the one that was closed
 *
 * Return: mask of the peers to send P_CURRENT_UUID to.
 * Source: spec/resync.md 1.10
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
			/* A disk that other nodes reach may be resynced at any time. */
			if (env->peer[n].configured &&
			    (env->peer[n].no_bitmap || !(env->members & drbd_node_mask(n))))
				exposed->absent |= drbd_node_mask(n);
			continue;
		}
		mask |= drbd_node_mask(n);
		/* These get no writes: they are weak, and keep the name that they have. */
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

/**
 * drbd_diskless_barrier_ack() - a peer has all writes of an epoch
 * @exposed: the exposed generation
 * @peer: id of the peer
 * @epoch: number of the epoch, may wrap
 * @all_durable: all writes of this generation that the peer has acknowledged are
 *	durable there
 *
 * Source: spec/resync.md 1.10
 */
void drbd_diskless_barrier_ack(struct drbd_exposed *exposed, int peer, u32 epoch,
			       bool all_durable)
{
	if (all_durable && (s32)(epoch - exposed->epoch) >= 0)
		exposed->marks &= ~drbd_node_mask(peer);
}
EXPORT_SYMBOL_GPL(drbd_diskless_barrier_ack);

/**
 * drbd_diskless_confirm() - is there evidence now that the generation exists?
 * @exposed: the exposed generation
 * @env: states of the peers
 * @protocol_c: mask of the peers whose acks mean durability
 * @real_quorum: the device has quorum as computed, whatever is enforced; true if
 *	requests are not held for quorum
 *
 * To be asked after each barrier ack and each state change.
 *
 * Return: whether it got confirmed by this; held completions may go on.
 * Source: spec/resync.md 1.10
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

/**
 * drbd_diskless_written() - may writes from before the exposed generation complete?
 * @exposed: the exposed generation
 * @durable: no write since the epoch @held is left that a peer has to make durable
 * @real_quorum: see drbd_diskless_confirm()
 *
 * Nothing is written in a generation as long as the application waits for what it wrote
 * before, so such writes must not wait for its confirmation. Once they complete, no peer
 * that lacks them can catch up by what is sent again.
 *
 * To be asked with drbd_diskless_confirm(), when that does not confirm it.
 *
 * Return: whether held completions may go on.
 * Source: spec/resync.md 1.10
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

/**
 * drbd_diskless_hold() - must the completion of a write wait for confirmation?
 * @exposed: the exposed generation
 * @opts: options
 * @epoch: number of the write's epoch, may wrap
 *
 * An epoch with such a write has to be closed at once: its barrier brings the
 * confirmation, and would itself wait for the completion.
 *
 * Return: whether it has to wait.
 * Source: spec/resync.md 1.10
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

/**
 * drbd_diskless_newer_peers() - which peers have data that descends from that of a peer?
 * @ids: the UUID set, of which only the exposed one counts
 * @env: states of the peers
 * @peer: id of the peer, whose UUIDs were received
 *
 * After a node went back to older data, each of two peers may have the other's current UUID
 * in its history. The one with the exposed UUID counts as newer then.
 *
 * Return: mask of node ids.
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

/* The last UUID that this node made as Primary holds no data, and the peer went on without it. */
static bool was_overtaken(const struct drbd_uuids *ids, const struct drbd_uuid_env *env,
			  const struct drbd_peer_uuids *view, const struct drbd_exposed *exposed)
{
	return drbd_uuid_equal(exposed->unused, ids->exposed) && !drbd_uuid_data_accessible(env) &&
	       !drbd_uuid_equal(view->current_uuid, exposed->last_used) &&
	       !is_predecessor(exposed, view->current_uuid) &&
	       drbd_uuid_view_knows(view, exposed->last_used);
}

/**
 * drbd_diskless_compares() - does a handshake go by what is exposed?
 * @role: own role
 * @disk: own disk state
 * @peer_disk: that of the peer
 *
 * A Primary reads from its peers while its disk is going or coming, too.
 *
 * Return: whether drbd_diskless_compare() has to be asked.
 * Source: spec/resync.md 1.14
 */
bool drbd_diskless_compares(enum drbd_node_role role, enum drbd_disk disk, enum drbd_disk peer_disk)
{
	if (peer_disk != DRBD_D_UP_TO_DATE)
		return false;
	return role == DRBD_ROLE_PRIMARY ? disk < DRBD_D_NEGOTIATING : disk == DRBD_D_DISKLESS;
}
EXPORT_SYMBOL_GPL(drbd_diskless_compares);

/**
 * drbd_diskless_compare() - compare an UpToDate peer with what is exposed
 * @ids: the UUID set, of which only the exposed one counts
 * @env: states of the peers
 * @peer: id of the peer, whose UUIDs were received in the handshake
 * @exposed: the exposed generation
 * @opts: options
 * @can_replay: I/O is still suspended, and all writes that the peer missed can
 *	be sent to it again; there is one at least
 *
 * Return: the verdict.
 * Source: spec/resync.md 1.14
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

/**
 * drbd_diskless_tell() - the generation that a node without a disk names to a peer
 * @ids: the UUID set, of which only the exposed one counts
 * @env: states of the peers
 * @exposed: the exposed generation
 * @peer: id of the peer
 *
 * Return: the exposed one, or in a handshake that of drbd_diskless_offer().
 */
u64 drbd_diskless_tell(const struct drbd_uuids *ids, const struct drbd_uuid_env *env,
		       const struct drbd_exposed *exposed, int peer)
{
	if (exposed->offers[peer] && !drbd_uuid_connected(&env->peer[peer]))
		return exposed->offers[peer];
	return ids->exposed;
}
EXPORT_SYMBOL_GPL(drbd_diskless_tell);

/**
 * drbd_diskless_offer() - does what a peer was told go with what is to be done with it?
 * @exposed: the exposed generation
 * @peer: id of the peer
 * @relabel: this handshake has come to %DRBD_EXPOSED_RELABEL; false if nothing was compared
 * @uuid: current UUID of the peer
 *
 * A disk gets Consistent when a Primary without one names another generation (SZ23). It is
 * sent no writes then, and takes no new name. So one that is to be relabelled has to hear
 * its own, in the next handshake; and no other one may, as it would get UpToDate by that.
 *
 * Return: false if the connection has to go down for another handshake.
 * Source: spec/resync.md 1.14, spec/state.md 2.2 SZ23
 */
bool drbd_diskless_offer(struct drbd_exposed *exposed, int peer, bool relabel, u64 uuid)
{
	u64 before = exposed->offers[peer];

	exposed->offers[peer] = relabel ? uuid : 0;
	return drbd_uuid_equal(before, exposed->offers[peer]);
}
EXPORT_SYMBOL_GPL(drbd_diskless_offer);

/**
 * drbd_diskless_lags() - may a peer lack writes that were completed here?
 * @ids: the UUID set, of which only the exposed one counts
 * @view: what the peer told
 * @exposed: the exposed generation
 * @io_error: as of &struct drbd_diskless_opts
 *
 * A Primary that is being synced begins generations like one without a disk, but shakes hands
 * by what its disk had. A generation whose writes are still held, or have all failed, may be
 * given up: possibly no disk has it.
 *
 * Return: for @peer_lags of &struct drbd_handshake.
 * Source: spec/resync.md 1.10, 1.14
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

/**
 * drbd_diskless_peer_disk() - what the disk of a peer is worth once connected
 * @ids: the UUID set, of which only the exposed one counts
 * @env: states of the peers
 * @peer: id of the peer, whose UUIDs were received in the handshake
 * @disk: disk of the peer, as it told
 *
 * With the generation that a diskless Primary exposes, the peer does not stay less
 * than UpToDate (SZ23), but says so only later. What is written until then has to go
 * there, not to be marked out of sync.
 *
 * Return: the disk state to go with the connection.
 * Source: spec/state.md 2.2 SZ23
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
