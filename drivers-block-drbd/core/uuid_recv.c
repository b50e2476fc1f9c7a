// SPDX-License-Identifier: GPL-2.0-only
/*
 * What a node does with the UUIDs that a peer tells
 *
 * They come in handshakes, when a Primary began a generation, when a resync
 * ended somewhere, when a node's view of the cluster got more or less reliable.
 * It is one packet for all of that, so what to do depends on the states; some of
 * it has to be done in order.
 *
 * What a peer tells must not go to the own history: it tells bitmap UUIDs of
 * nodes this one never had to do with, and one of a slot that belongs to nobody.
 * Two nodes would then find a common ancestor, or none, where it is the other
 * way.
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

/* Does a Primary begin generations without writing their names to its disk? One that is
 * being synced does, too. What its disk has the name of, it did not begin that way.
 */
static bool begins_diskless(const struct drbd_uuids *ids, const struct drbd_uuid_env *env)
{
	return env->role == DRBD_ROLE_PRIMARY &&
	       (env->disk == DRBD_D_DISKLESS ||
		(env->disk < DRBD_D_UP_TO_DATE &&
		 !drbd_uuid_equal(ids->current_uuid, ids->exposed)));
}

/* Such a Primary has told the peer its generation, and the peer's packet may have been on
 * its way already.
 */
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
 * drbd_uuid_store() - remember what a peer told
 * @ids: the UUID set
 * @env: states of the peers; the views of the peer and of others get updated.
 *	There has to be one of the peer, all zeroes before it told anything.
 * @from: id of the peer
 * @got: what it told, decoded
 * @told_current: the current UUID that this node told the peer last
 * @unconfirmed: in the handshake: this diskless Primary has no evidence that the peer
 *	has the generation that it exposes; a connected peer has been told in time
 *
 * Return: whether metadata changed, since a node turned out to exist.
 * Source: spec/resync.md 1.11
 */
bool drbd_uuid_store(struct drbd_uuids *ids, const struct drbd_uuid_env *env, int from,
		     const struct drbd_peer_uuids *got, u64 told_current, bool unconfirmed)
{
	struct drbd_peer_uuids *view = env->peer[from].uuids;
	u64 keep = 0;
	int n;

	/* A disk that was not there has not taken the name. */
	if (!unconfirmed && env->peer[from].disk >= DRBD_D_INCONSISTENT &&
	    is_behind(ids, env, view, told_current))
		keep = view->current_uuid;
	for (n = 0; n < DRBD_NODES; n++) {
		const struct drbd_uuid_peer *other = &env->peer[n];

		/* A target that gave up tells 0 as well, after it told nothing. */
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

/**
 * drbd_uuid_weak_sources() - resyncs that cannot be trusted any more
 * @env: states of the peers
 * @weak: nodes that do not get what a Primary writes
 *
 * Bits that a Primary's peer ack sets here would make this node ask a weak node
 * for data that it does not have.
 *
 * Return: mask of the nodes among @weak that this node is being synced from.
 * Source: spec/resync.md 3.9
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

/* As a Primary; what an unstable node tells is something else. */
static bool tells_weak(const struct drbd_uuid_peer *peer)
{
	return drbd_uuid_connected(peer) && peer->role == DRBD_ROLE_PRIMARY && peer->uuids &&
	       (peer->disk < DRBD_D_NEGOTIATING ||
		(peer->uuids->flags & DRBD_UUID_FLAG_STABLE));
}

/**
 * drbd_uuid_told_weak() - who does not get what the Primaries in sight write
 * @env: states of the peers
 *
 * To be asked with drbd_uuid_weak_sources() when a Primary got connected, since its role
 * was not known when its UUIDs came, and when a resync as target begins. A node that is
 * UpToDate is in touch again since.
 *
 * Return: mask of nodes.
 * Source: spec/resync.md 3.9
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

/**
 * drbd_uuid_unserved() - who does not hear of what a Primary writes
 * @env: states of the peers
 * @primary: its id
 *
 * A Primary without data does not outdate the nodes that it is not connected to. They have
 * another generation then, or at least no Primary neighbour; who got in touch with it since
 * has the same, and is not stable.
 *
 * Return: mask of the peers that get no peer acks and no P_FLUSH_FORWARD from it.
 * Source: spec/resync.md 3.7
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

/* A current UUID that names no data is never taken over: it would turn good data
 * into none.
 */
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
	/* Without another Primary, a generation that differs is an older one. */
	bool due = ctx->two_primaries && ctx->due && drbd_uuid_authoritative(env);
	unsigned int todo;

	/* It was not trusted, see SZ24. If it is in doubt itself, it stays so. */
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

/* A comparison after an unstable phase does not look at disk states. If both have the same
 * generation, and one of them crashed or lost quorum as Primary, any of them may get the
 * source: a node with good data would give it up for data that is not. So the answer is one
 * that makes both look at disk states.
 */
static bool would_lose(const struct drbd_uuids *ids, const struct drbd_uuid_env *env,
		       const struct drbd_uuid_peer *peer)
{
	u64 claims = DRBD_UUID_FLAG_CRASHED_PRIMARY | DRBD_UUID_FLAG_PRIMARY_LOST_QUORUM;
	bool good = env->disk == DRBD_D_UP_TO_DATE, peer_good = peer->disk == DRBD_D_UP_TO_DATE;

	return (good ? !peer_good : peer_good && peer->uuids->flags & claims) &&
	       drbd_uuid_equal(ids->current_uuid, peer->uuids->current_uuid);
}

/* What a node lacks that is not stable, a Primary knows. If it is the only one in sight, and
 * asks itself, it need not be waited for. It does so when it was synced, and gave up another
 * source, which may have something else of the same generation. But a disk must not get
 * good by that: there may be another Primary, behind this one.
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

/**
 * drbd_uuid_is_good_again() - is a peer not Outdated any more?
 * @ids: the UUID set
 * @disk: own disk state
 * @peer: the peer
 * @reported: disk state that it reported last
 *
 * At the end of a resync, this node took the peer's disk for Outdated, as its data was of
 * another generation. It is of the same by now. For the peer nothing changed that it would
 * have to report. To be asked when it told its UUIDs, and when this node's disk gets good.
 *
 * Return: whether its disk is UpToDate.
 * Source: spec/resync.md 1.12
 */
bool drbd_uuid_is_good_again(const struct drbd_uuids *ids, enum drbd_disk disk,
			     const struct drbd_uuid_peer *peer, enum drbd_disk reported)
{
	return disk == DRBD_D_UP_TO_DATE && peer->disk == DRBD_D_OUTDATED && peer->uuids &&
	       peer->repl == DRBD_R_ESTABLISHED && reported == DRBD_D_UP_TO_DATE &&
	       drbd_uuid_equal(ids->current_uuid, peer->uuids->current_uuid);
}
EXPORT_SYMBOL_GPL(drbd_uuid_is_good_again);

/**
 * drbd_uuid_received() - what to do, now that a peer told its UUIDs
 * @ids: the UUID set
 * @env: states of the peers; drbd_uuid_store() has been called
 * @from: id of the peer
 * @ctx: what else decides
 *
 * Return: DRBD_RECV_* actions, to be done in the order of their bits.
 * Source: spec/resync.md 1.11
 */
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

/**
 * drbd_uuid_skip_initial_sync() - a peer declared that the disks are equal
 * @ids: the UUID set
 * @env: own role, and the peer's UUIDs
 * @from: id of the peer
 *
 * The caller has cleared all bitmaps on disk; both disks are UpToDate now, and
 * diskless neighbours have to be told.
 *
 * Source: spec/resync.md 1.7, 1.11
 */
void drbd_uuid_skip_initial_sync(struct drbd_uuids *ids, const struct drbd_uuid_env *env,
				 int from)
{
	drbd_uuid_set_current(ids, env->peer[from].uuids->current_uuid, env->role);
	drbd_uuid_set_slot(ids, from, 0, 0);
}
EXPORT_SYMBOL_GPL(drbd_uuid_skip_initial_sync);

/* A target gets the data of that generation with the end of the resync. That holds from
 * the moment that the resync is agreed on: a disk that took the name in the meantime would
 * be taken for one with the data, should the connection be lost before it starts.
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

/* At this moment this node has the same data as those that are in touch with the
 * Primary, but not with this node. One that is still being synced has not.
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
 * drbd_uuid_received_new_current() - a Primary began a generation
 * @ids: the UUID set
 * @env: states of the peers; views of those that data comes from get updated
 * @uuid: the new current UUID
 * @weak: nodes that do not get what the Primary writes
 * @dagtag: last dagtag of the Primary
 * @fresh: a random UUID
 * @result: what changed
 *
 * A node that is weak itself does not get what is written, so it must not take
 * the name for it. Nor must one that is Inconsistent, which the Primary tracks under
 * the name of what it had. Nor one that is Negotiating: it may be of any age, and the
 * name is what its peers are about to find that out by.
 *
 * A weak node may be UpToDate: its disk was attached since, and compared with peers that
 * had not heard of this generation either. It must not stay so, or it would take the next.
 *
 * The old generation has to go to the history at any rate: a node outside of
 * @weak that has not been told yet must still find it.
 *
 * Source: spec/resync.md 1.11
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

/**
 * drbd_uuid_is_behind() - has a node without a disk seen newer data than this disk has?
 * @ids: the UUID set
 * @seen: the generation that it exposes
 *
 * Such a node connects only to its own generation, and to older ones. A Primary that hears
 * of one that it does not know was left behind by those that have it: it must not make
 * their disks Outdated, which may be the last good ones.
 *
 * Return: whether it has.
 * Source: spec/resync.md 1.14, spec/state.md 13 (12)
 */
bool drbd_uuid_is_behind(const struct drbd_uuids *ids, u64 seen)
{
	return !drbd_uuid_unset(seen) && !drbd_uuid_equal(seen, ids->current_uuid) &&
	       !knows(ids, seen);
}
EXPORT_SYMBOL_GPL(drbd_uuid_is_behind);

/**
 * drbd_uuid_received_current() - a peer without a disk told its generation
 * @ids: the UUID set
 * @env: states of the peers; the view of the peer gets updated. There has to be
 *	one, all zeroes before it told anything.
 * @from: id of the peer
 * @uuid: from its P_CURRENT_UUID
 * @weak: mask from the packet; gets the sender added
 *
 * A node with a disk that learns that a diskless one has seen newer data than
 * its own, which it does not know, cannot be UpToDate.
 *
 * Return: DRBD_RECV_* actions.
 * Source: spec/resync.md 1.11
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
	/* A Secondary tells what it saw last, which may be long ago. */
	if (env->disk == DRBD_D_DISKLESS && env->role == DRBD_ROLE_PRIMARY &&
	    peer->role == DRBD_ROLE_PRIMARY)
		todo |= DRBD_RECV_EXPOSE;
	return todo;
}
EXPORT_SYMBOL_GPL(drbd_uuid_received_current);

/**
 * drbd_uuid_outdated_by() - does the exposed UUID of a diskless peer outdate this disk?
 * @ids: the UUID set
 * @env: states of the peers
 * @seen: the UUID, which the peer has moved on to
 *
 * Return: false also on a Primary, which cannot give up its data, and next to one, whose new
 *	UUID may have reached the diskless peer first.
 */
bool drbd_uuid_outdated_by(const struct drbd_uuids *ids, const struct drbd_uuid_env *env, u64 seen)
{
	return env->role == DRBD_ROLE_SECONDARY && env->disk > DRBD_D_OUTDATED &&
	       drbd_uuid_stable(env) && drbd_uuid_is_behind(ids, seen);
}
EXPORT_SYMBOL_GPL(drbd_uuid_outdated_by);

/**
 * drbd_uuid_outdated_at_connect() - does connecting to a diskless peer outdate this disk?
 * @ids: the UUID set
 * @env: states of the peers
 * @from: id of the peer, whose P_CURRENT_UUID was received in the handshake
 * @role: role of the peer
 * @told_disk: own disk state as it was sent to the peer
 * @moved_on: drbd_uuid_received_current() returned %DRBD_RECV_OUTDATE_CONNECT
 *
 * @moved_on is false after a restart of either node. But the peer refuses an UpToDate disk that
 * is unrelated to its exposed UUID, so an unknown UUID is a newer one, if any disk has it. The
 * weak nodes show whether the peer is connected to such a disk. A Primary that is not may have
 * made the UUID in vain: follow_diskless_primary() only makes this disk Consistent then.
 *
 * Return: true if the disk becomes Outdated with the commit.
 */
bool drbd_uuid_outdated_at_connect(const struct drbd_uuids *ids, const struct drbd_uuid_env *env,
				   int from, enum drbd_node_role role, enum drbd_disk told_disk,
				   bool moved_on)
{
	const struct drbd_peer_uuids *view = env->peer[from].uuids;
	/* A real mask has the ids from DRBD_NODES up; a Secondary may send 0 instead. */
	bool served = view->node_mask >> DRBD_NODES &&
		      ~(view->node_mask | drbd_node_mask(ids->self));

	if (!drbd_uuid_outdated_by(ids, env, view->current_uuid))
		return false;
	return (served && told_disk == DRBD_D_UP_TO_DATE) ||
	       (moved_on && role == DRBD_ROLE_SECONDARY);
}
EXPORT_SYMBOL_GPL(drbd_uuid_outdated_at_connect);
