// SPDX-License-Identifier: GPL-2.0-only
/*
 * Processing the UUIDs received from a peer
 *
 * The same packet is used in handshakes, after a Primary rotated its UUID, at
 * the end of a resync and when a node's stability changes. What to do with it
 * depends on the states.
 *
 * Received UUIDs must not enter the local history. They include bitmap UUIDs of
 * unrelated nodes and of a vacant slot, which would make two nodes find a false
 * common ancestor, or miss a real one.
 */

#include <linux/export.h>
#include <linux/bitfield.h>
#include <linux/string.h>

#include "uuid_gen.h"
#include "uuid_recv.h"
#include "uuid_tell.h"

static bool has_disk(const struct drbd_uuid_env *env)
{
	return env->disk >= DRBD_D_NEGOTIATING;
}

/*
 * Does this Primary rotate UUIDs without storing them on its disk? A sync
 * target does too, unless the exposed UUID is that of its disk.
 */
static bool begins_diskless(const struct drbd_uuids *ids, const struct drbd_uuid_env *env)
{
	return env->role == DRBD_ROLE_PRIMARY &&
	       (env->disk == DRBD_D_DISKLESS ||
		(env->disk < DRBD_D_UP_TO_DATE &&
		 !drbd_uuid_equal(ids->current_uuid, ids->exposed)));
}

/* The peer's packet may have crossed such a Primary's new UUID. */
static bool is_behind(const struct drbd_uuids *ids, const struct drbd_uuid_env *env,
		      const struct drbd_peer_uuids *view, u64 told_current)
{
	return begins_diskless(ids, env) && drbd_uuid_equal(view->current_uuid, ids->exposed) &&
	       drbd_uuid_equal(told_current, ids->exposed);
}

static bool mark_nodes(struct drbd_uuids *ids, const struct drbd_peer_uuids *got)
{
	int unalloc = -1, n;
	bool dirty = false;

	if (got->flags & DRBD_UUID_FLAG_HAS_UNALLOC)
		unalloc = FIELD_GET(DRBD_UUID_UNALLOC_NODE, got->flags);
	for (n = 0; n < DRBD_NODES; n++) {
		if (n == ids->self || n == unalloc || !(got->bitmap_mask & drbd_node_mask(n)) ||
		    (ids->slots[n].flags & (DRBD_MDF_HAVE_BITMAP | DRBD_MDF_NODE_EXISTS)))
			continue;
		ids->slots[n].flags |= DRBD_MDF_NODE_EXISTS;
		dirty = true;
	}
	return dirty;
}

/**
 * drbd_uuid_store() - store the UUIDs received from a peer
 * @ids: the UUID set
 * @env: peer states; the views are updated. The peer's must exist, zeroed if
 *	nothing was received yet.
 * @from: node id of the peer
 * @got: the decoded packet
 * @told_current: the current UUID last sent to the peer
 * @unconfirmed: in a handshake: this diskless Primary has no confirmation that
 *	the peer has the exposed generation
 *
 * Return: true if the metadata is dirty because a new node became known.
 */
bool drbd_uuid_store(struct drbd_uuids *ids, const struct drbd_uuid_env *env, int from,
		     const struct drbd_peer_uuids *got, u64 told_current, bool unconfirmed)
{
	struct drbd_peer_uuids *view = env->peer[from].uuids;
	u64 keep = 0;
	int n;

	/* A peer without a disk has not adopted the UUID. */
	if (!unconfirmed && env->peer[from].disk >= DRBD_D_INCONSISTENT &&
	    is_behind(ids, env, view, told_current))
		keep = view->current_uuid;
	for (n = 0; n < DRBD_NODES; n++) {
		const struct drbd_uuid_peer *other = &env->peer[n];

		/* Only a real UUID that becomes 0 means a finished resync. */
		if (drbd_uuid_real(view->bitmap[n]) && !got->bitmap[n] && n != from &&
		    other->configured && other->uuids)
			other->uuids->bitmap[from] = 0;
	}
	*view = *got;
	if (keep)
		drbd_uuid_view_advance(view, keep);
	if (env->peer[from].proto < 110)
		view->flags = (view->flags & DRBD_UUID_FLAGS_84) | DRBD_UUID_FLAG_STABLE;
	return has_disk(env) && env->peer[from].proto >= 110 && mark_nodes(ids, got);
}
EXPORT_SYMBOL_GPL(drbd_uuid_store);

/*
 * Mask of the @weak nodes that this node resyncs from. Those resyncs must be
 * aborted: a Primary's peer acks set bits for data that a weak node lacks.
 */
u64 drbd_uuid_weak_sources(const struct drbd_uuid_env *env, u64 weak)
{
	u64 mask = 0;
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		const struct drbd_uuid_peer *peer = &env->peer[n];

		if (peer->configured && (weak & drbd_node_mask(n)) &&
		    (peer->repl == DRBD_R_SYNC_TARGET || peer->repl == DRBD_R_PAUSED_SYNC_T))
			mask |= drbd_node_mask(n);
	}
	return mask;
}
EXPORT_SYMBOL_GPL(drbd_uuid_weak_sources);

/* Is its node_mask the weak nodes? An unstable node's means something else. */
static bool tells_weak(const struct drbd_uuid_peer *peer)
{
	return drbd_uuid_connected(peer) && peer->role == DRBD_ROLE_PRIMARY && peer->uuids &&
	       (peer->disk < DRBD_D_NEGOTIATING ||
		(peer->uuids->flags & DRBD_UUID_FLAG_STABLE));
}

/*
 * Mask of the nodes that miss the writes of the connected Primaries, except
 * those that have become UpToDate since. Pass it to drbd_uuid_weak_sources()
 * when a Primary has connected (its role was unknown when its UUIDs arrived)
 * and when a resync as target starts.
 */
u64 drbd_uuid_told_weak(const struct drbd_uuid_env *env)
{
	u64 weak = 0, good = 0;
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		const struct drbd_uuid_peer *peer = &env->peer[n];

		if (!peer->configured)
			continue;
		if (peer->disk == DRBD_D_UP_TO_DATE)
			good |= drbd_node_mask(n);
		if (tells_weak(peer))
			weak |= peer->uuids->node_mask;
	}
	return weak & ~good;
}
EXPORT_SYMBOL_GPL(drbd_uuid_told_weak);

/*
 * Mask of the peers that get neither peer acks nor P_FLUSH_FORWARD from
 * @primary. A Primary without data does not outdate the nodes that it is not
 * connected to. They have another generation, or at least no Primary neighbor;
 * one that has connected to it since has the same UUID and is unstable.
 */
u64 drbd_uuid_unserved(const struct drbd_uuid_env *env, int primary)
{
	const struct drbd_peer_uuids *told = env->peer[primary].uuids;
	u64 mask = 0;
	int n;

	/* In the change that connects it, @env does not have its role yet. */
	if (!told || (drbd_uuid_connected(&env->peer[primary]) && !tells_weak(&env->peer[primary])))
		return 0;
	for (n = 0; n < DRBD_NODES; n++) {
		const struct drbd_peer_uuids *view = env->peer[n].uuids;

		if (told->node_mask & drbd_node_mask(n) && view &&
		    (!drbd_uuid_equal(view->current_uuid, told->current_uuid) ||
		     (view->flags & DRBD_UUID_FLAG_STABLE &&
		      env->peer[n].role == DRBD_ROLE_SECONDARY)))
			mask |= drbd_node_mask(n);
	}
	return mask;
}
EXPORT_SYMBOL_GPL(drbd_uuid_unserved);

/* Never adopt an unset UUID; it would turn good data into none. */
static unsigned int received_with_disk(const struct drbd_uuids *ids,
				       const struct drbd_uuid_peer *peer)
{
	unsigned int todo = DRBD_RECV_DETECT;

	if (drbd_uuid_unset(peer->uuids->current_uuid))
		return todo;
	if (peer->repl == DRBD_R_ESTABLISHED && drbd_uuid_unset(ids->current_uuid) &&
	    (peer->uuids->flags & DRBD_UUID_FLAG_SKIP_INITIAL_SYNC))
		todo |= DRBD_RECV_SKIP_SYNC;
	if (peer->uuids->flags & DRBD_UUID_FLAG_NEW_DATAGEN)
		todo |= DRBD_RECV_NEW_CURRENT;
	return todo;
}

static unsigned int received_diskless(const struct drbd_uuids *ids,
				      const struct drbd_uuid_env *env,
				      const struct drbd_uuid_peer *peer,
				      const struct drbd_recv_ctx *ctx)
{
	bool distrusted = peer->disk == DRBD_D_CONSISTENT && ctx->reported == DRBD_D_UP_TO_DATE;
	/* Without another Primary, a different generation is an older one. */
	bool due = ctx->two_primaries && ctx->due && drbd_uuid_authoritative(env);
	unsigned int todo;

	/* Undo distrust_peer(), unless the peer itself reports Consistent. */
	if (drbd_uuid_equal(peer->uuids->current_uuid, ids->exposed))
		return distrusted ? DRBD_RECV_RAISE_PEER : 0;
	if (distrusted && env->role == DRBD_ROLE_SECONDARY &&
	    drbd_uuid_view_knows(peer->uuids, ids->exposed))
		return DRBD_RECV_RAISE_PEER;
	if (peer->repl != DRBD_R_ESTABLISHED || peer->disk != DRBD_D_UP_TO_DATE ||
	    drbd_uuid_unset(peer->uuids->current_uuid))
		return 0;
	todo = ctx->twopc ? DRBD_RECV_EXPOSE_LATER : DRBD_RECV_EXPOSE;
	if (env->role == DRBD_ROLE_SECONDARY)
		return todo;
	return due ? todo | DRBD_RECV_USE_NEED : 0;
}

/*
 * The comparison after an unstable period ignores disk states. With equal UUIDs
 * and a crashed-Primary or lost-quorum flag, the worse disk could become the
 * source. Answer so that both nodes compare disk states instead.
 */
static bool would_lose(const struct drbd_uuids *ids, const struct drbd_uuid_env *env,
		       const struct drbd_uuid_peer *peer)
{
	u64 claims = DRBD_UUID_FLAG_CRASHED_PRIMARY | DRBD_UUID_FLAG_PRIMARY_LOST_QUORUM;
	bool good = env->disk == DRBD_D_UP_TO_DATE, peer_good = peer->disk == DRBD_D_UP_TO_DATE;

	return (good ? !peer_good : peer_good && peer->uuids->flags & claims) &&
	       drbd_uuid_equal(ids->current_uuid, peer->uuids->current_uuid);
}

/*
 * An unstable node normally leaves the comparison until it is stable. It need
 * not wait if its only Primary neighbor asks, which happens when that one was
 * resynced and abandoned another source of the same generation. But a disk must
 * not become UpToDate that way: there may be another Primary beyond.
 */
static bool may_compare(const struct drbd_uuid_env *env, int from)
{
	return drbd_uuid_stable(env) ||
	       (env->disk == DRBD_D_UP_TO_DATE &&
		drbd_uuid_authoritative(env) == drbd_node_mask(from));
}

static unsigned int received_requests(const struct drbd_uuids *ids,
				      const struct drbd_uuid_env *env, int from)
{
	const struct drbd_uuid_peer *peer = &env->peer[from];
	u64 flags = peer->uuids->flags;
	unsigned int todo = 0;

	if ((flags & DRBD_UUID_FLAG_GOT_STABLE) && peer->repl == DRBD_R_ESTABLISHED &&
	    may_compare(env, from) && has_disk(env))
		todo |= would_lose(ids, env, peer) ? DRBD_RECV_ANSWER_DISKS : DRBD_RECV_ANSWER;
	if (flags & DRBD_UUID_FLAG_RESYNC)
		todo |= flags & DRBD_UUID_FLAG_DISKLESS_PRIMARY ?
			DRBD_RECV_COMPARE_DISKLESS : DRBD_RECV_COMPARE;
	return todo;
}

/*
 * Is the peer UpToDate again? This node marked it Outdated at the end of a
 * resync because of its UUID, which now matches. The peer's own state never
 * changed, so it reports nothing. Check when its UUIDs arrive and when the
 * local disk becomes UpToDate.
 */
bool drbd_uuid_is_good_again(const struct drbd_uuids *ids, enum drbd_disk disk,
			     const struct drbd_uuid_peer *peer, enum drbd_disk reported)
{
	return disk == DRBD_D_UP_TO_DATE && peer->disk == DRBD_D_OUTDATED && peer->uuids &&
	       peer->repl == DRBD_R_ESTABLISHED && reported == DRBD_D_UP_TO_DATE &&
	       drbd_uuid_equal(ids->current_uuid, peer->uuids->current_uuid);
}
EXPORT_SYMBOL_GPL(drbd_uuid_is_good_again);

/* Returns the DRBD_RECV_* actions; call after drbd_uuid_store(). */
unsigned int drbd_uuid_received(const struct drbd_uuids *ids, const struct drbd_uuid_env *env,
				int from, const struct drbd_recv_ctx *ctx)
{
	const struct drbd_uuid_peer *peer = &env->peer[from];
	const struct drbd_peer_uuids *view = peer->uuids;
	bool stable = view->flags & DRBD_UUID_FLAG_STABLE;
	unsigned int todo = 0;

	if (peer->role == DRBD_ROLE_PRIMARY && stable &&
	    drbd_uuid_weak_sources(env, view->node_mask))
		todo |= DRBD_RECV_ABORT_WEAK;
	if (peer->proto < 110 && env->role == DRBD_ROLE_PRIMARY && !has_disk(env) &&
	    !drbd_uuid_connected(peer) && !drbd_uuid_equal(view->current_uuid, ids->exposed))
		return todo | DRBD_RECV_DROP;
	if (has_disk(env))
		todo |= received_with_disk(ids, peer);
	else
		todo |= received_diskless(ids, env, peer, ctx);
	if (drbd_uuid_is_good_again(ids, env->disk, peer, ctx->reported))
		todo |= DRBD_RECV_RAISE_PEER;
	if ((peer->repl == DRBD_R_SYNC_TARGET || peer->repl == DRBD_R_PAUSED_SYNC_T) && !stable &&
	    !ctx->stable_source)
		todo |= DRBD_RECV_UNSTABLE;
	if (peer->proto >= 110 && !ctx->reconcile)
		todo |= received_requests(ids, env, from);
	return todo;
}
EXPORT_SYMBOL_GPL(drbd_uuid_received);

/*
 * Handle SKIP_INITIAL_SYNC. The caller has cleared all bitmaps on disk; it
 * makes both disks UpToDate and informs the diskless neighbors.
 */
void drbd_uuid_skip_initial_sync(struct drbd_uuids *ids, const struct drbd_uuid_env *env,
				 int from)
{
	drbd_uuid_set_current(ids, env->peer[from].uuids->current_uuid, env->role);
	drbd_uuid_set_slot(ids, from, 0, 0);
}
EXPORT_SYMBOL_GPL(drbd_uuid_skip_initial_sync);

/*
 * A target only gets a generation's data at the end of the resync. This applies
 * from the moment that the resync is agreed: if the connection were lost, a
 * disk that had adopted the UUID would pass for having the data.
 */
static bool takes_data(const struct drbd_uuid_peer *peer)
{
	return peer->configured &&
	       (peer->repl == DRBD_R_SYNC_TARGET || peer->repl == DRBD_R_PAUSED_SYNC_T ||
		peer->repl == DRBD_R_WF_BITMAP_T || peer->repl == DRBD_R_STARTING_SYNC_T ||
		peer->repl == DRBD_R_BEHIND);
}

static bool wants_uuids(const struct drbd_uuid_peer *peer, bool got_slot)
{
	if (!drbd_uuid_connected(peer))
		return false;
	switch (peer->repl) {
	case DRBD_R_WF_BITMAP_S:
	case DRBD_R_SYNC_SOURCE:
	case DRBD_R_PAUSED_SYNC_S:
	case DRBD_R_ESTABLISHED:
		return true;
	default:
		return got_slot || peer->disk == DRBD_D_DISKLESS;
	}
}

/*
 * Nodes that get the Primary's writes but are not connected to this one have
 * the same data at this moment, unless they are still Inconsistent.
 */
static u64 follow_strong_nodes(struct drbd_uuids *ids, const struct drbd_uuid_env *env, u64 uuid,
			       u64 weak, u64 dagtag)
{
	u64 mask = 0;
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		if (n == ids->self || (weak & drbd_node_mask(n)) || !ids->slots[n].uuid ||
		    (drbd_uuid_connected(&env->peer[n]) &&
		     env->peer[n].disk == DRBD_D_INCONSISTENT))
			continue;
		drbd_uuid_replace_slot(ids, n, uuid, dagtag);
		mask |= drbd_node_mask(n);
	}
	return mask;
}

/**
 * drbd_uuid_received_new_current() - a Primary rotated its current UUID
 * @ids: the UUID set
 * @env: peer states; the views of sync sources are updated
 * @uuid: the new current UUID
 * @weak: nodes that do not get the Primary's writes
 * @dagtag: last dagtag of the Primary
 * @fresh: a random UUID
 * @result: returns what changed
 *
 * The UUID is not adopted by a weak node, which misses the writes; by an
 * Inconsistent one, which the Primary tracks by its old UUID; or by a
 * Negotiating one, whose peers are about to judge it by its UUID.
 *
 * A weak node can be UpToDate if it attached and compared with peers that did
 * not know this generation either. It is outdated, or it would adopt the next.
 *
 * The old UUID always goes to the history: a node outside @weak that has not
 * been told yet must still find it.
 */
void drbd_uuid_received_new_current(struct drbd_uuids *ids, const struct drbd_uuid_env *env,
				    u64 uuid, u64 weak, u64 dagtag, u64 fresh,
				    struct drbd_new_current *result)
{
	u64 old = ids->current_uuid, got = 0;
	int n;

	memset(result, 0, sizeof(*result));
	result->views_only = (weak & drbd_node_mask(ids->self)) ||
			     env->disk <= DRBD_D_INCONSISTENT;
	result->outdate = (weak & drbd_node_mask(ids->self)) && env->disk == DRBD_D_UP_TO_DATE &&
			  env->role == DRBD_ROLE_SECONDARY && drbd_uuid_is_behind(ids, uuid);
	for (n = 0; n < DRBD_NODES; n++) {
		if (!takes_data(&env->peer[n]))
			continue;
		result->views_only = true;
		if (env->peer[n].uuids)
			drbd_uuid_view_advance(env->peer[n].uuids, uuid);
	}
	if (!result->views_only) {
		if (env->disk == DRBD_D_UP_TO_DATE)
			got = drbd_uuid_rotate(ids, env, weak, dagtag, fresh);
		result->slots = got | follow_strong_nodes(ids, env, uuid, weak, dagtag);
		drbd_uuid_set_current(ids, uuid, env->role);
		drbd_uuid_push_history(ids, old);
	}
	for (n = 0; n < DRBD_NODES; n++) {
		if (wants_uuids(&env->peer[n], got & drbd_node_mask(n)))
			result->tell |= drbd_node_mask(n);
	}
}
EXPORT_SYMBOL_GPL(drbd_uuid_received_new_current);

static bool knows(const struct drbd_uuids *ids, u64 uuid)
{
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		if (n != ids->self && drbd_uuid_equal(ids->slots[n].uuid, uuid))
			return true;
	}
	return drbd_uuid_in_history(ids->history, uuid);
}

/*
 * Has a diskless node exposed newer data (@seen) than this disk has?
 *
 * Such a node only connects to its own generation and older ones, so an unknown
 * UUID is a newer one. A Primary that was left behind like this must not
 * outdate the disks that have it; they may be the last good ones.
 */
bool drbd_uuid_is_behind(const struct drbd_uuids *ids, u64 seen)
{
	return !drbd_uuid_unset(seen) && !drbd_uuid_equal(seen, ids->current_uuid) &&
	       !knows(ids, seen);
}
EXPORT_SYMBOL_GPL(drbd_uuid_is_behind);

/*
 * Handle P_CURRENT_UUID from diskless peer @from; returns DRBD_RECV_* actions.
 * Updates its view, which must exist, and adds the sender to @weak. A disk
 * cannot stay UpToDate if the peer has exposed newer data.
 */
unsigned int drbd_uuid_received_current(struct drbd_uuids *ids, struct drbd_uuid_env *env,
					int from, u64 uuid, u64 *weak)
{
	struct drbd_uuid_peer *peer = &env->peer[from];
	u64 last = peer->uuids->current_uuid;
	bool unknown = drbd_uuid_is_behind(ids, uuid);
	unsigned int todo = 0;

	*weak |= drbd_node_mask(from);
	peer->uuids->node_mask = *weak;
	peer->uuids->current_uuid = uuid;
	if (!(ids->slots[from].flags & DRBD_MDF_HAVE_BITMAP))
		ids->slots[from].flags |= DRBD_MDF_NODE_EXISTS;
	if (peer->role == DRBD_ROLE_PRIMARY && drbd_uuid_weak_sources(env, *weak))
		todo |= DRBD_RECV_ABORT_WEAK;
	if (peer->role == DRBD_ROLE_UNKNOWN) {
		todo |= DRBD_RECV_GOT_CURRENT;
		if (unknown && drbd_uuid_equal(last, ids->current_uuid) &&
		    env->disk > DRBD_D_OUTDATED)
			todo |= DRBD_RECV_OUTDATE_CONNECT;
		return todo;
	}
	if (drbd_uuid_unset(uuid) ||
	    (env->disk != DRBD_D_DISKLESS && drbd_uuid_equal(uuid, ids->current_uuid)))
		return todo;
	if (drbd_uuid_connected(peer) && env->disk == DRBD_D_UP_TO_DATE) {
		if (peer->role == DRBD_ROLE_PRIMARY)
			todo |= DRBD_RECV_NEW_CURRENT;
		else if (unknown && !drbd_uuid_is_behind(ids, last))
			todo |= DRBD_RECV_OUTDATE;
	}
	/* A Secondary reports what it saw last, which may be stale. */
	if (env->disk == DRBD_D_DISKLESS && env->role == DRBD_ROLE_PRIMARY &&
	    peer->role == DRBD_ROLE_PRIMARY)
		todo |= DRBD_RECV_EXPOSE;
	return todo;
}
EXPORT_SYMBOL_GPL(drbd_uuid_received_current);

/*
 * Does @seen, the new exposed UUID of a diskless peer, outdate this disk? Never
 * on a Primary, which cannot give up its data, nor next to one, whose new UUID
 * may just have reached the diskless peer first.
 */
bool drbd_uuid_outdated_by(const struct drbd_uuids *ids, const struct drbd_uuid_env *env, u64 seen)
{
	return env->role == DRBD_ROLE_SECONDARY && env->disk > DRBD_D_OUTDATED &&
	       drbd_uuid_stable(env) && drbd_uuid_is_behind(ids, seen);
}
EXPORT_SYMBOL_GPL(drbd_uuid_outdated_by);

/**
 * drbd_uuid_outdated_at_connect() - does connecting to a diskless peer outdate
 * this disk?
 * @ids: the UUID set
 * @env: peer states
 * @from: node id of the peer, whose P_CURRENT_UUID arrived in the handshake
 * @role: role of the peer
 * @told_disk: local disk state as sent to the peer
 * @moved_on: drbd_uuid_received_current() returned %DRBD_RECV_OUTDATE_CONNECT
 *
 * @moved_on is false after a restart of either node. But the peer refuses an
 * UpToDate disk that is unrelated to its exposed UUID, so an unknown UUID is a
 * newer one, if any disk has it. The weak nodes show whether the peer is
 * connected to such a disk. A Primary that is not may have made the UUID in
 * vain: follow_diskless_primary() only makes this disk Consistent then.
 *
 * Return: true if the disk becomes Outdated with the commit.
 */
bool drbd_uuid_outdated_at_connect(const struct drbd_uuids *ids, const struct drbd_uuid_env *env,
				   int from, enum drbd_node_role role, enum drbd_disk told_disk,
				   bool moved_on)
{
	const struct drbd_peer_uuids *view = env->peer[from].uuids;
	/*
	 * A real mask has the bits above DRBD_NODES set; a Secondary may send
	 * 0.
	 */
	bool served = view->node_mask >> DRBD_NODES &&
		      ~(view->node_mask | drbd_node_mask(ids->self));

	if (!drbd_uuid_outdated_by(ids, env, view->current_uuid))
		return false;
	return (served && told_disk == DRBD_D_UP_TO_DATE) ||
	       (moved_on && role == DRBD_ROLE_SECONDARY);
}
EXPORT_SYMBOL_GPL(drbd_uuid_outdated_at_connect);
