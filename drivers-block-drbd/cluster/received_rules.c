// SPDX-License-Identifier: GPL-2.0-only
/*
 * Processing the UUIDs received from a peer
 *
 * Storing them must not add to the local history. They include bitmap UUIDs of
 * unrelated nodes and of a vacant slot, which would make two nodes find a false
 * common ancestor, or miss a real one. Only drbd_uuid_learn_ancestors() does,
 * for a peer with the same data, as the end of a resync from it would.
 */

#include <linux/bitops.h>
#include <linux/string.h>

#include "../meta/uuid_rules.h"
#include "../resync/exchange_rules.h"
#include "../state/flag_rules.h"
#include "../state/vector_rules.h"
#include "handshake_rules.h"

static bool env_has_disk(const struct drbd_uuid_env *env)
{
	return env->disk >= DRBD_D_NEGOTIATING;
}

/*
 * Does this Primary rotate UUIDs without storing them on its disk? A sync
 * target does too, unless the exposed UUID is that of its disk. But at the end
 * of its resync, it may store a UUID that is only anticipated in @view.
 */
static bool rotates_without_disk(const struct drbd_uuids *ids,
				 const struct drbd_uuid_env *env,
				 const struct drbd_peer_uuids *view)
{
	return env->role == DRBD_ROLE_PRIMARY &&
	       (env->disk == DRBD_D_DISKLESS ||
		(env->disk < DRBD_D_UP_TO_DATE &&
		 (view->advanced_from ||
		  !drbd_uuid_equal(ids->current_uuid, ids->exposed))));
}

/*
 * Will the peer, which sent @got, adopt such a Primary's new UUID? It takes a
 * good disk. An Inconsistent one only gets the UUID through a resync. Count on
 * that if we see an UpToDate disk as its source and it has not just ended. But
 * our own attaching disk must compare with the UUID that the peer has now.
 */
static bool peer_adopts_uuid(const struct drbd_uuid_env *env,
			     const struct drbd_uuid_peer *peer,
			     const struct drbd_peer_uuids *got)
{
	if (peer->disk != DRBD_D_INCONSISTENT)
		return peer->disk == DRBD_D_UP_TO_DATE ||
		       peer->disk == DRBD_D_UNKNOWN;
	return !drbd_uuid_attaching(env) &&
	       !(peer->uuids->flags & ~got->flags &
		 DRBD_UUID_FLAG_SYNC_TARGET) &&
	       drbd_uuid_data_accessible(env);
}

/* Is @uuid an ancestor of the peer's current UUID? */
static bool drbd_peer_is_past(const struct drbd_uuid_peer *peer, u64 uuid)
{
	return peer->uuids && drbd_peer_has_uuid(peer->uuids, uuid) &&
	       !drbd_uuid_equal(peer->uuids->current_uuid, uuid);
}

/* Note the nodes that @got lists, so that their slots are kept and sent too. */
static bool mark_existing_nodes(struct drbd_uuids *ids, u64 removed,
				const struct drbd_peer_uuids *got)
{
	u64 nodes = drbd_peer_listed_nodes(got) & ~removed;
	bool dirty = false;
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		if (n == ids->self || !(nodes & drbd_node_mask(n)) ||
		    (ids->slots[n].flags &
		     (DRBD_MDF_HAVE_BITMAP | DRBD_MDF_NODE_EXISTS)))
			continue;
		ids->slots[n].flags |= DRBD_MDF_NODE_EXISTS;
		dirty = true;
	}
	return dirty;
}

/* Update our views of the peers that @from has finished a resync with. */
static void note_finished_resyncs(const struct drbd_uuid_env *env, int from,
				  const struct drbd_peer_uuids *got)
{
	const struct drbd_peer_uuids *view = env->peer[from].uuids;
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		const struct drbd_uuid_peer *other = &env->peer[n];

		/*
		 * Only a real UUID that becomes 0 means a finished resync. The
		 * other node may have left the sender behind again since. If it
		 * is diskless, it has no bitmap UUIDs, and no resync either.
		 */
		if (drbd_uuid_is_valid(view->bitmap[n]) && !got->bitmap[n] &&
		    n != from && other->configured && other->uuids &&
		    drbd_uuid_is_valid(other->uuids->bitmap[from]) &&
		    !drbd_peer_is_past(other, got->current_uuid))
			other->uuids->bitmap[from] = 0;
	}
}

/* Set @view to @got, followed by the generations that only @view has. */
static void merge_peer_uuids(struct drbd_peer_uuids *view,
			     const struct drbd_peer_uuids *got)
{
	u64 newest = view->current_uuid, history[DRBD_HISTORY_UUIDS];
	int n;

	memcpy(history, view->history, sizeof(history));
	*view = *got;
	if (!newest)
		return;
	for (n = DRBD_HISTORY_UUIDS - 1; n >= 0; n--) {
		if (history[n] && !drbd_peer_has_uuid(got, history[n]))
			drbd_peer_uuids_advance(view, history[n]);
	}
	drbd_peer_uuids_advance(view, newest);
}

/*
 * Store the UUIDs @got from peer @from in its view, which must exist and be
 * zeroed at first. @told_current is the current UUID last sent to it.
 * @unconfirmed: this diskless Primary is in a handshake and has no confirmation
 * that the peer has the exposed generation.
 *
 * Returns true if that made the metadata dirty.
 */
bool drbd_uuid_store(struct drbd_uuids *ids, const struct drbd_uuid_env *env,
		     int from, const struct drbd_peer_uuids *got,
		     u64 told_current, bool unconfirmed)
{
	struct drbd_peer_uuids *view = env->peer[from].uuids;
	struct drbd_uuid_slot *slot = &ids->slots[from];
	bool confirms = !slot->uuid && slot->confirmed &&
			drbd_peer_has_uuid(got, ids->current_uuid);

	note_finished_resyncs(env, from, got);
	/*
	 * If this packet crossed our new UUIDs on the wire, keep those in the
	 * view, unless the peer has moved past them with another Primary.
	 */
	if (!unconfirmed && rotates_without_disk(ids, env, view) &&
	    drbd_uuid_equal(view->current_uuid, ids->exposed) &&
	    drbd_uuid_equal(told_current, ids->exposed) &&
	    !drbd_peer_has_uuid(got, ids->exposed) &&
	    peer_adopts_uuid(env, &env->peer[from], got))
		merge_peer_uuids(view, got);
	else
		*view = *got;
	if (env->peer[from].proto < 110)
		view->flags = (view->flags & DRBD_UUID_FLAGS_84) |
			      DRBD_UUID_FLAG_STABLE;
	if (confirms)
		slot->confirmed = 0;
	if (!slot->uuid && drbd_peer_has_uuid(got, ids->current_uuid))
		slot->fallback = 0;
	/* A peer with unrelated data may belong to another resource. */
	if (!drbd_uuid_connected(&env->peer[from]) &&
	    drbd_peer_is_unrelated(ids, got))
		return false;
	return env_has_disk(env) && env->peer[from].proto >= 110 &&
	       (mark_existing_nodes(ids, env->removed, got) || confirms);
}

/*
 * A target only gets a generation's data at the end of the resync. This applies
 * from the moment that the resync is agreed: if the connection were lost, a
 * disk that had adopted the UUID would pass for having the data.
 */
static bool is_sync_target_of(const struct drbd_uuid_peer *peer)
{
	return peer->configured && (drbd_repl_is_target(peer->repl) ||
				    peer->repl == DRBD_R_WF_BITMAP_T ||
				    peer->repl == DRBD_R_STARTING_SYNC_T ||
				    peer->repl == DRBD_R_BEHIND);
}

/*
 * Has a sync source of ours a UUID that the peer with @view lacks? Then it will
 * decline one that this peer passes on, and our resync must not end with that.
 */
static bool source_is_ahead_of(const struct drbd_uuid_env *env,
			       const struct drbd_peer_uuids *view)
{
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		const struct drbd_uuid_peer *source = &env->peer[n];

		if (is_sync_target_of(source) && source->uuids &&
		    !drbd_peer_has_uuid(view, source->uuids->current_uuid))
			return true;
	}
	return false;
}

/* Never adopt an unset UUID; it would turn good data into none. */
static unsigned int uuids_received_with_disk(const struct drbd_uuids *ids,
					     const struct drbd_uuid_env *env,
					     const struct drbd_uuid_peer *peer)
{
	unsigned int todo = DRBD_RECV_DETECT;

	if (drbd_uuid_unset(peer->uuids->current_uuid))
		return todo;
	if (peer->repl == DRBD_R_ESTABLISHED &&
	    drbd_uuid_unset(ids->current_uuid) &&
	    (peer->uuids->flags & DRBD_UUID_FLAG_SKIP_INITIAL_SYNC))
		todo |= DRBD_RECV_SKIP_SYNC;
	/* A Secondary may pass on a UUID that we have already left. */
	if (peer->uuids->flags & DRBD_UUID_FLAG_NEW_DATAGEN &&
	    (peer->role == DRBD_ROLE_PRIMARY ||
	     (drbd_uuid_is_behind(ids, peer->uuids->current_uuid) &&
	      !source_is_ahead_of(env, peer->uuids))))
		todo |= DRBD_RECV_NEW_CURRENT;
	return todo;
}

static bool is_sync_target(const struct drbd_uuid_env *env)
{
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		if (is_sync_target_of(&env->peer[n]))
			return true;
	}
	return false;
}

/*
 * Does the Secondary @from pass on the UUID of a lost Primary that the other
 * one's has overtaken? That other Primary may have been lost or demoted since.
 */
static bool passed_on_too_late(const struct drbd_uuids *ids,
			       const struct drbd_uuid_env *env, int from)
{
	const struct drbd_uuid_peer *peer = &env->peer[from];

	return !is_sync_target(env) && peer->role != DRBD_ROLE_PRIMARY &&
	       !(peer->uuids->node_mask & drbd_node_mask(ids->self));
}

/*
 * Two Primaries may rotate at the same time. If each node adopted the UUID that
 * it got last, they would end up in different generations. That of a diskless
 * node wins, or else that of the lower node id, unless it is already obsolete.
 * Returns true if the one from @from, which has a disk, only goes to the
 * history. An unknown creator counts as node 0, so ours only wins by its id if
 * there is a Primary below @from that can have made it.
 */
bool drbd_uuid_rotation_crossed(const struct drbd_uuids *ids,
				const struct drbd_uuid_env *env, int from)
{
	const struct drbd_uuid_peer *creator = &env->peer[ids->creator];
	const struct drbd_peer_uuids *view = env->peer[from].uuids;
	u64 primaries = drbd_uuid_authoritative(env);

	if (env->disk < DRBD_D_OUTDATED ||
	    drbd_peer_has_uuid(view, ids->current_uuid))
		return false;
	if (passed_on_too_late(ids, env, from))
		return true;
	if (env->disk != DRBD_D_UP_TO_DATE)
		return false;
	/* A UUID that a Secondary has merged from two yields to a later one. */
	if (ids->creator == ids->self && env->role != DRBD_ROLE_PRIMARY)
		return false;
	if (primaries & drbd_node_mask(ids->creator) &&
	    (creator->disk == DRBD_D_DISKLESS ||
	     drbd_peer_is_past(creator, view->current_uuid)))
		return true;
	if (env->role == DRBD_ROLE_PRIMARY)
		primaries |= drbd_node_mask(ids->self);
	return ids->creator < from && primaries & (drbd_node_mask(from) - 1);
}

/*
 * Mask of the disks that adopt the UUID of another Primary, as they are not
 * @weak for it, but have missed writes of this one. Only needed if no other
 * disk has those writes and could reconcile them.
 */
u64 drbd_uuid_false_equals(const struct drbd_uuids *ids,
			   const struct drbd_uuid_env *env, u64 weak)
{
	u64 nodes = 0;
	int n;

	if (env->role != DRBD_ROLE_PRIMARY || env->disk != DRBD_D_UP_TO_DATE)
		return 0;
	for (n = 0; n < DRBD_NODES; n++) {
		if (env->peer[n].disk == DRBD_D_UP_TO_DATE)
			return 0;
		if (env->peer[n].configured && ids->slots[n].uuid &&
		    !drbd_uuid_connected(&env->peer[n]))
			nodes |= drbd_node_mask(n);
	}
	return nodes & ~weak;
}

/*
 * Does @from pass on the UUID of a lost Primary, which may still have it? A
 * Primary then lists a disk as weak that it has no bitmap UUID for.
 */
bool drbd_uuid_passed_on(const struct drbd_uuids *ids,
			 const struct drbd_uuid_peer *from)
{
	int n;

	for (n = 0; from->uuids && n < DRBD_NODES; n++) {
		if (from->uuids->node_mask & drbd_node_mask(n) &&
		    ids->slots[n].flags & DRBD_MDF_HAVE_BITMAP &&
		    !from->uuids->bitmap[n])
			return true;
	}
	return from->role != DRBD_ROLE_PRIMARY;
}

/*
 * Two Primaries have lost each other, and either @from or this disk has missed
 * the generation of one. The new UUID of @from, which replaces @last, is no
 * successor of ours then. Adopting it would let a resync undo completed writes.
 * Ignoring it is no better: @from would go on writing here under that UUID.
 */
static bool uuid_rotation_forks(const struct drbd_uuids *ids,
				const struct drbd_uuid_env *env, int from,
				u64 last)
{
	const struct drbd_uuid_peer *creator = &env->peer[ids->creator];
	const struct drbd_peer_uuids *view = env->peer[from].uuids;
	u64 tracked = view->bitmap[ids->self];
	u64 left = ids->slots[from].uuid;

	if (env->disk != DRBD_D_UP_TO_DATE ||
	    env->peer[from].disk == DRBD_D_INCONSISTENT ||
	    view->node_mask & drbd_node_mask(ids->self))
		return false;
	/* @from tracks us by our UUID, but had another: we missed that one. */
	if (drbd_peer_has_uuid(view, ids->current_uuid))
		return !drbd_uuid_equal(last, ids->current_uuid) &&
		       drbd_uuid_equal(tracked, ids->current_uuid);
	/* Each lacks a UUID of the other. @tracked may outlast a resync. */
	if (drbd_uuid_is_valid(tracked) && drbd_uuid_is_behind(ids, last))
		return true;
	/* @from has lost a Primary with a good disk. */
	if (view->node_mask & drbd_uuid_good_primaries(env))
		return true;
	/*
	 * When the disk of @from failed, a diskless Primary rotated its UUID,
	 * which overtook this packet. We have the writes of both Primaries.
	 */
	if (!tracked && drbd_peer_has_uuid(view, left) &&
	    drbd_uuid_equal(left, ids->previous[0]) &&
	    creator->role == DRBD_ROLE_PRIMARY &&
	    creator->disk < DRBD_D_OUTDATED)
		return false;
	/* If it was left with this UUID, the packet has only been overtaken. */
	return left && !drbd_uuid_equal(left, view->current_uuid);
}

/* The view of @node, if its disk and ours both get all writes, or else NULL */
static const struct drbd_peer_uuids *mirror_view(const struct drbd_uuid_env *env,
						 int node)
{
	const struct drbd_uuid_peer *peer = &env->peer[node];

	if (env->disk != DRBD_D_UP_TO_DATE || peer->disk != env->disk ||
	    peer->repl != DRBD_R_ESTABLISHED)
		return NULL;
	return peer->uuids;
}

static bool learn_ancestor(struct drbd_uuids *ids, u64 uuid)
{
	return drbd_uuid_is_behind(ids, uuid) &&
	       drbd_uuid_push_history(ids, uuid);
}

/*
 * The UUIDs of two Primaries arrive in any order, or not at all, so a disk can
 * skip one. It must know that ancestor all the same: not to adopt it when it
 * arrives late, and to resync a disk that was left with it. So add to the
 * history what the peers of our generation know. Leave out their older entries,
 * which we may have dropped already. Returns true if the history has changed.
 */
bool drbd_uuid_learn_ancestors(struct drbd_uuids *ids,
			       const struct drbd_uuid_env *env)
{
	bool changed = false;
	int n, i;

	for (n = 0; env->had_two_primaries && n < DRBD_NODES; n++) {
		const struct drbd_peer_uuids *view = mirror_view(env, n);

		if (!view || view->flags & DRBD_UUID_FLAG_SYNC_TARGET ||
		    !drbd_uuid_equal(view->current_uuid, ids->current_uuid))
			continue;
		for (i = DRBD_PREVIOUS_UUIDS - 1; i >= 0; i--)
			changed |= learn_ancestor(ids, view->history[i]);
		for (i = 0; i < DRBD_NODES; i++) {
			if (drbd_peer_listed_nodes(view) & drbd_node_mask(i))
				changed |= learn_ancestor(ids, view->bitmap[i]);
		}
	}
	return changed;
}

/*
 * Whether a disk merges two crossing UUIDs depends on what it knows when they
 * arrive. Has @node taken the sum of two that we got too, without leaving us
 * behind? If so, @weak returns the nodes that it has left behind.
 */
bool drbd_uuid_merged_by(const struct drbd_uuids *ids,
			 const struct drbd_uuid_env *env, int node, u64 *weak)
{
	const struct drbd_peer_uuids *view = mirror_view(env, node);
	u64 own = ids->current_uuid & ~DRBD_UUID_PRIMARY;
	int n;

	if (!env->had_two_primaries || !view || view->bitmap[ids->self] ||
	    !drbd_peer_has_uuid(view, own) ||
	    !drbd_uuid_is_behind(ids, view->current_uuid))
		return false;
	*weak = 0;
	for (n = 0; n < DRBD_NODES; n++) {
		if (view->bitmap[n] &&
		    !drbd_uuid_equal(view->bitmap[n], view->current_uuid))
			*weak |= drbd_node_mask(n);
	}
	return drbd_uuid_known(ids, view->current_uuid - own);
}

/* Is our disk no longer UpToDate, but not yet left behind by @peer? */
static bool stale_but_not_left_behind(const struct drbd_uuids *ids,
				      const struct drbd_uuid_env *env,
				      const struct drbd_uuid_peer *peer)
{
	return (env->disk == DRBD_D_OUTDATED || env->disk == DRBD_D_CONSISTENT) &&
	       !is_sync_target(env) && peer->repl == DRBD_R_ESTABLISHED &&
	       peer->disk == DRBD_D_UP_TO_DATE && peer->uuids &&
	       !peer->uuids->bitmap[ids->self];
}

/*
 * With more than two rotations at once, two disks that got the same writes can
 * each have the other's current UUID in their history. So they can with two, if
 * ours has lost a Primary in between. Is that so with @from?
 */
bool drbd_uuid_generations_tied(const struct drbd_uuids *ids,
				const struct drbd_uuid_env *env, int from)
{
	const struct drbd_uuid_peer *peer = &env->peer[from];

	return (mirror_view(env, from) ||
		stale_but_not_left_behind(ids, env, peer)) &&
	       drbd_peer_is_past(peer, ids->current_uuid) &&
	       !drbd_uuid_equal(ids->slots[from].uuid,
				peer->uuids->current_uuid) &&
	       drbd_uuid_known(ids, peer->uuids->current_uuid);
}

static unsigned int
uuids_received_diskless(const struct drbd_uuids *ids,
			const struct drbd_uuid_env *env,
			const struct drbd_uuid_peer *peer,
			const struct drbd_uuid_recv_ctx *ctx)
{
	bool distrusted = peer->disk == DRBD_D_CONSISTENT &&
			  ctx->reported == DRBD_D_UP_TO_DATE;
	/* Take an unknown UUID for the other Primary's reaction to our loss. */
	bool due = ctx->two_primaries && ctx->due &&
		   drbd_uuid_authoritative(env);
	unsigned int todo;

	/* Undo distrust_peer() once the peer has the exposed data, or newer. */
	if (drbd_uuid_equal(peer->uuids->current_uuid, ids->exposed))
		return distrusted ? DRBD_RECV_RAISE_PEER : 0;
	if (distrusted && env->role == DRBD_ROLE_SECONDARY &&
	    drbd_peer_has_uuid(peer->uuids, ids->exposed))
		return DRBD_RECV_RAISE_PEER;
	if (peer->repl != DRBD_R_ESTABLISHED ||
	    peer->disk != DRBD_D_UP_TO_DATE ||
	    drbd_uuid_unset(peer->uuids->current_uuid))
		return 0;
	todo = ctx->twopc ? DRBD_RECV_EXPOSE_LATER : DRBD_RECV_EXPOSE;
	if (env->role == DRBD_ROLE_SECONDARY)
		return todo;
	if (due && drbd_uuid_is_behind(ids, peer->uuids->current_uuid))
		return todo | DRBD_RECV_CANCEL_ROTATE;
	/* All disks follow the other Primary into its next generation. */
	return peer->role == DRBD_ROLE_PRIMARY &&
	       drbd_peer_has_uuid(peer->uuids, ids->exposed) ? todo : 0;
}

/*
 * With equal UUIDs, the comparison after an unstable period goes by the flags
 * in @claims, so the worse disk could become the source. Have both compare disk
 * states instead: always if only ours is UpToDate, and if ours is the worse one
 * and either node has such a flag. @crashed: our reply would carry one.
 */
static bool worse_disk_could_win(const struct drbd_uuids *ids,
				 const struct drbd_uuid_env *env, int from,
				 bool crashed)
{
	const struct drbd_uuid_peer *peer = &env->peer[from];
	u64 claims = DRBD_UUID_FLAG_CRASHED_PRIMARY |
		     DRBD_UUID_FLAG_PRIMARY_LOST_QUORUM;

	/* A sync target replies with the UUID of its source. */
	if (!drbd_uuid_equal(drbd_uuid_to_send(ids, env, from, NULL),
			     peer->uuids->current_uuid))
		return false;
	if (env->disk == DRBD_D_UP_TO_DATE)
		return peer->disk != DRBD_D_UP_TO_DATE;
	return env->disk < peer->disk &&
	       (crashed || peer->uuids->flags & claims);
}

/*
 * An unstable node normally leaves the comparison until it is stable. It need
 * not wait if its only Primary neighbor asks. That one does so after a resync
 * from a third node has replaced its paused resync from us; bits left between
 * us would stay until its demotion. But a disk must not become UpToDate that
 * way: there may be another Primary beyond.
 */
static bool may_compare_uuids(const struct drbd_uuid_env *env, int from)
{
	return drbd_uuid_stable(env) ||
	       (env->disk == DRBD_D_UP_TO_DATE &&
		drbd_uuid_authoritative(env) == drbd_node_mask(from));
}

static unsigned int uuids_received_requests(const struct drbd_uuids *ids,
					    const struct drbd_uuid_env *env,
					    int from, bool crashed)
{
	const struct drbd_uuid_peer *peer = &env->peer[from];
	u64 flags = peer->uuids->flags;
	unsigned int todo = 0;

	/* An attach is decided by the flags that were sent for it. */
	if ((flags & DRBD_UUID_FLAG_GOT_STABLE) &&
	    peer->repl == DRBD_R_ESTABLISHED && may_compare_uuids(env, from) &&
	    env->disk > DRBD_D_NEGOTIATING &&
	    !drbd_uuid_crossed_promotion(ids, env, from))
		todo |= worse_disk_could_win(ids, env, from, crashed) ?
			DRBD_RECV_REPLY_DISKS : DRBD_RECV_REPLY;
	if (flags & DRBD_UUID_FLAG_RESYNC)
		todo |= flags & DRBD_UUID_FLAG_DISKLESS_PRIMARY ?
			DRBD_RECV_COMPARE_DISKLESS : DRBD_RECV_COMPARE;
	return todo;
}

/*
 * Has @peer followed one of two Primaries into a generation without us? If that
 * one is demoted or lost at once, no transaction outdates our disk. Nor are the
 * UUIDs compared, as the other Primary keeps us from becoming stable.
 */
static bool left_behind_by_primary(const struct drbd_uuids *ids,
				   const struct drbd_uuid_env *env,
				   const struct drbd_uuid_peer *peer)
{
	const struct drbd_peer_uuids *view = peer->uuids;

	return env->role == DRBD_ROLE_SECONDARY &&
	       env->disk == DRBD_D_UP_TO_DATE && drbd_uuid_authoritative(env) &&
	       peer->disk == DRBD_D_UP_TO_DATE &&
	       !(view->flags & DRBD_UUID_FLAG_NEW_DATAGEN) &&
	       drbd_uuid_equal(view->bitmap[ids->self], ids->current_uuid) &&
	       drbd_uuid_is_behind(ids, view->current_uuid);
}

/*
 * Mask of the peers that count as at least @least, although our disk has left
 * theirs behind. That is so from the end of our resync from a node that they do
 * not reach, until they have compared their UUIDs with ours. A Primary that
 * works on such a disk diverges from us, so we must not adopt its new UUID.
 *
 * A Consistent disk may be UpToDate by the time its node acts on it: its
 * P_STATE can be late, and WFBitMapS shows any good disk as Consistent.
 */
u64 drbd_uuid_stale_peers(const struct drbd_uuids *ids,
			  const struct drbd_uuid_env *env, enum drbd_disk least)
{
	u64 nodes = 0;
	int n;

	for (n = 0; env->disk == DRBD_D_UP_TO_DATE && n < DRBD_NODES; n++) {
		const struct drbd_uuid_peer *peer = &env->peer[n];

		if (peer->disk >= least && peer->uuids && ids->slots[n].uuid &&
		    !drbd_peer_has_uuid(peer->uuids, ids->current_uuid))
			nodes |= drbd_node_mask(n);
	}
	return nodes;
}

/*
 * Likewise before the end of that resync: has our sync source left the disk of
 * @node behind? We may be all that connects the two.
 */
bool drbd_uuid_stale_for_source(const struct drbd_uuid_env *env, int node)
{
	const struct drbd_uuid_peer *peer = &env->peer[node];
	int n;

	if (peer->disk != DRBD_D_UP_TO_DATE || !peer->uuids)
		return false;
	for (n = 0; n < DRBD_NODES; n++) {
		const struct drbd_uuid_peer *source = &env->peer[n];
		u64 uuid = peer->uuids->current_uuid;

		if ((source->repl == DRBD_R_WF_BITMAP_T ||
		     drbd_repl_is_target(source->repl)) && source->uuids &&
		    drbd_uuid_equal(source->uuids->bitmap[node], uuid) &&
		    !drbd_uuid_equal(source->uuids->current_uuid, uuid))
			return true;
	}
	return false;
}

/* Returns the DRBD_RECV_* actions; call after drbd_uuid_store(). */
unsigned int drbd_uuid_received(const struct drbd_uuids *ids,
				const struct drbd_uuid_env *env, int from,
				const struct drbd_uuid_recv_ctx *ctx)
{
	const struct drbd_uuid_peer *peer = &env->peer[from];
	const struct drbd_peer_uuids *view = peer->uuids;
	bool stable = view->flags & DRBD_UUID_FLAG_STABLE;
	unsigned int todo = 0;

	if (peer->role == DRBD_ROLE_PRIMARY && stable &&
	    drbd_uuid_weak_sources(env, view->node_mask))
		todo |= DRBD_RECV_ABORT_WEAK;
	if (peer->proto < 110 && env->role == DRBD_ROLE_PRIMARY &&
	    !env_has_disk(env) && !drbd_uuid_connected(peer) &&
	    !drbd_uuid_equal(view->current_uuid, ids->exposed))
		return todo | DRBD_RECV_DROP;
	if (ctx->two_primaries && view->flags & DRBD_UUID_FLAG_NEW_DATAGEN &&
	    uuid_rotation_forks(ids, env, from, ctx->last))
		return DRBD_RECV_FORK;
	if (!ctx->had_two_primaries &&
	    view->flags & DRBD_UUID_FLAG_NEW_DATAGEN &&
	    drbd_uuid_stale_peers(ids, env, DRBD_D_CONSISTENT) &
	    drbd_node_mask(from))
		return DRBD_RECV_FORK;
	if (ctx->had_two_primaries && left_behind_by_primary(ids, env, peer))
		todo |= DRBD_RECV_OUTDATE;
	if (env_has_disk(env))
		todo |= uuids_received_with_disk(ids, env, peer);
	else
		todo |= uuids_received_diskless(ids, env, peer, ctx);
	if (drbd_uuid_peer_is_current(ids, env->disk, peer, ctx->reported))
		todo |= DRBD_RECV_RAISE_PEER;
	if (drbd_repl_is_target(peer->repl) && !stable && !ctx->stable_source)
		todo |= DRBD_RECV_UNSTABLE;
	if (peer->proto >= 110 && !ctx->reconcile)
		todo |= uuids_received_requests(ids, env, from, ctx->crashed);
	return todo;
}

static bool peer_wants_uuids(const struct drbd_uuid_peer *peer, bool got_slot)
{
	if (!drbd_uuid_connected(peer))
		return false;
	switch (peer->repl) {
	case DRBD_R_STARTING_SYNC_S:
	case DRBD_R_WF_BITMAP_S:
	case DRBD_R_SYNC_SOURCE:
	case DRBD_R_PAUSED_SYNC_S:
	case DRBD_R_AHEAD:
	case DRBD_R_ESTABLISHED:
		return true;
	default:
		return got_slot || peer->disk == DRBD_D_DISKLESS ||
		       drbd_repl_is_verify(peer->repl);
	}
}

/*
 * Advance the bitmap UUIDs of the nodes that get the Primary's writes, unless
 * they may be Inconsistent. A diskless Primary sends no bitmap UUIDs to tell.
 */
static void follow_strong_nodes(struct drbd_uuids *ids,
				const struct drbd_uuid_env *env, u64 uuid,
				u64 weak, u64 dagtag)
{
	u64 primaries = drbd_uuid_authoritative(env);
	bool diskless = primaries && !drbd_uuid_good_primaries(env);
	const struct drbd_peer_uuids *view =
		primaries ? env->peer[__ffs64(primaries)].uuids : NULL;
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		u64 fallback = ids->slots[n].fallback ?: ids->slots[n].uuid;

		if (n == ids->self || (weak & drbd_node_mask(n)) ||
		    !ids->slots[n].uuid ||
		    (view && drbd_uuid_is_valid(view->bitmap[n])) ||
		    (diskless &&
		     !drbd_uuid_equal(ids->slots[n].uuid, ids->current_uuid)) ||
		    (drbd_uuid_connected(&env->peer[n]) &&
		     env->peer[n].disk == DRBD_D_INCONSISTENT))
			continue;
		drbd_uuid_replace_slot(ids, n, uuid, dagtag);
		ids->slots[n].fallback = fallback;
	}
}

/*
 * A disk that follows the same Primary, but is not connected to this Secondary,
 * cannot confirm a new UUID. It counts as unconfirmed only until the first write
 * arrives. Up to then, a revert cannot give up data. Returns the UUID to revert
 * to, or 0 if @n is no such disk.
 */
static u64 unreachable_follower(const struct drbd_uuids *ids,
				const struct drbd_uuid_env *env, int n)
{
	const struct drbd_uuid_slot *slot = &ids->slots[n];

	if (env->role != DRBD_ROLE_SECONDARY || !env->peer[n].configured ||
	    !(slot->flags & DRBD_MDF_HAVE_BITMAP) ||
	    drbd_uuid_connected(&env->peer[n]))
		return 0;
	if (slot->uuid && !drbd_uuid_equal(slot->uuid, ids->current_uuid))
		return 0;
	if (!slot->uuid && slot->confirmed && ids->unreachable & BIT(n))
		return slot->confirmed;
	return ids->current_uuid;
}

/* Mark those of these disks that follow_strong_nodes() has advanced. */
static void mark_unreachable(struct drbd_uuids *ids, const u64 *revert_to)
{
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		struct drbd_uuid_slot *slot = &ids->slots[n];
		u64 fallback = slot->fallback;

		if (!revert_to[n] || !fallback ||
		    !drbd_uuid_equal(slot->uuid, ids->current_uuid))
			continue;
		drbd_uuid_set_slot(ids, n, 0, 0);
		slot->confirmed = revert_to[n];
		if (!drbd_uuid_equal(fallback, revert_to[n]))
			slot->fallback = fallback;
		ids->unreachable |= drbd_node_mask(n);
	}
}

/*
 * A write of this generation has arrived, after @dagtag. From now on, assume
 * that @followers and the unreachable followers have the current UUID, which
 * rules out a revert. The caller writes the superblock before it submits that
 * write.
 */
void drbd_uuid_first_write(struct drbd_uuids *ids, u64 followers, u64 dagtag)
{
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		struct drbd_uuid_slot *slot = &ids->slots[n];
		u64 old = slot->uuid ? 0 : slot->confirmed;

		if (!old)
			continue;
		if (ids->unreachable & drbd_node_mask(n)) {
			old = drbd_uuid_fallback(slot);
			drbd_uuid_set_slot(ids, n, ids->current_uuid, dagtag);
			slot->fallback = old;
		} else if (followers & drbd_node_mask(n)) {
			slot->fallback = drbd_uuid_fallback(slot);
			slot->confirmed = 0;
		}
	}
	ids->unreachable = 0;
}

/*
 * A Primary, now at @dagtag, rotated its current UUID to @uuid. The nodes in
 * @weak do not get its writes. @fresh is a random UUID. The old UUID stays in a
 * slot or the history, for nodes that are not told yet.
 *
 * The UUID is not adopted by an Inconsistent node, which the Primary tracks by
 * its old UUID; by a Negotiating one, whose peers are about to judge it by its
 * UUID; or by a weak one. That can be UpToDate if it attached among peers that
 * lacked this generation too. It is outdated, or it would adopt the next.
 */
void drbd_uuid_received_new_current(struct drbd_uuids *ids,
				    const struct drbd_uuid_env *env, u64 uuid,
				    u64 weak, u64 dagtag, u64 fresh,
				    struct drbd_new_current_result *result)
{
	u64 old = ids->current_uuid, got = 0;
	int n;

	memset(result, 0, sizeof(*result));
	result->views_only = (weak & drbd_node_mask(ids->self)) ||
			     env->disk <= DRBD_D_INCONSISTENT;
	result->outdate = (weak & drbd_node_mask(ids->self)) &&
			  env->disk >= DRBD_D_CONSISTENT &&
			  env->role == DRBD_ROLE_SECONDARY &&
			  drbd_uuid_is_behind(ids, uuid);
	for (n = 0; n < DRBD_NODES; n++) {
		if (!is_sync_target_of(&env->peer[n]))
			continue;
		result->views_only = true;
		/* The source may have reported an even later UUID already. */
		if (env->peer[n].uuids && !(weak & drbd_node_mask(n)) &&
		    !drbd_peer_is_past(&env->peer[n], uuid))
			drbd_peer_uuids_advance(env->peer[n].uuids, uuid);
	}
	if (!result->views_only) {
		u64 revert_to[DRBD_NODES];

		for (n = 0; n < DRBD_NODES; n++)
			revert_to[n] = unreachable_follower(ids, env, n);
		if (env->disk == DRBD_D_UP_TO_DATE)
			got = drbd_uuid_save_in_slots(ids, env, weak, dagtag,
						      fresh);
		follow_strong_nodes(ids, env, uuid, weak, dagtag);
		drbd_uuid_set_current(ids, uuid, env->role);
		drbd_uuid_push_history(ids, old);
		drbd_uuid_mark_unconfirmed(ids, env, old);
		mark_unreachable(ids, revert_to);
	}
	for (n = 0; n < DRBD_NODES; n++) {
		if (peer_wants_uuids(&env->peer[n], got & drbd_node_mask(n)))
			result->tell |= drbd_node_mask(n);
	}
}

/*
 * Does the Primary @from work on a disk that ours has left behind? @last is the
 * UUID that it told us before; it may have followed a newer one since.
 *
 * A disk that we are not connected to could as well be a sync target. It only
 * counts if the Primary got our generation neither from us nor from our source:
 * it has missed the end of our resync, and does not reach that node.
 */
static bool primary_uses_stale_disk(const struct drbd_uuids *ids,
				    const struct drbd_uuid_env *env, int from,
				    u64 last, u64 weak)
{
	int n;

	if (drbd_uuid_stale_peers(ids, env, DRBD_D_UP_TO_DATE) & ~weak)
		return true;
	if (!env->peer[from].sees_inconsistent || drbd_uuid_unset(last) ||
	    !(env->stable_source & weak & ~drbd_node_mask(from)))
		return false;
	for (n = 0; n < DRBD_NODES; n++) {
		if (n == ids->self || weak & drbd_node_mask(n) ||
		    drbd_uuid_connected(&env->peer[n]))
			continue;
		/* Without a bitmap, we do not track what the node has. */
		if (drbd_uuid_equal(ids->slots[n].uuid, last) ||
		    !(ids->slots[n].flags & DRBD_MDF_HAVE_BITMAP))
			return true;
	}
	return false;
}

/* Would the new UUID of the Primary @from, after @last, fork our generation? */
static bool new_current_forks(const struct drbd_uuids *ids,
			      const struct drbd_uuid_env *env, int from,
			      u64 last, u64 weak)
{
	if (drbd_uuid_equal(last, ids->current_uuid))
		return false;
	/*
	 * It has missed the UUID of a Primary; see uuid_rotation_forks(). But a
	 * node that never has a disk follows those without telling us, and
	 * waits for a lost Primary to be outdated; see hold_for_lost_primary().
	 */
	if (drbd_uuid_is_valid(last) && !env->peer[from].no_bitmap &&
	    weak & ~drbd_node_mask(from) & drbd_uuid_good_primaries(env))
		return true;
	/* A second Primary can leave a disk behind without a fork. */
	if (env->role == DRBD_ROLE_SECONDARY &&
	    drbd_uuid_authoritative(env) == drbd_node_mask(from))
		return primary_uses_stale_disk(ids, env, from, last, weak);
	return false;
}

/* Has the disk of @peer just failed, without having left ours behind? */
static bool peer_failed_in_sync(const struct drbd_uuids *ids,
				const struct drbd_uuid_peer *peer, bool is_weak)
{
	return is_weak && peer->disk == DRBD_D_UP_TO_DATE &&
	       !peer->uuids->bitmap[ids->self];
}

/*
 * If a peer with a disk had @uuid before or is not weak, it only has it
 * from the Primary that it has lost. We lack those writes, so we keep
 * our UUID; uuid_rotation_forks() notices that at the next rotation.
 */
static bool peer_adopted_uuid(const struct drbd_uuids *ids,
			      const struct drbd_uuid_peer *peer, u64 uuid,
			      bool is_weak)
{
	u64 last = peer->uuids->current_uuid;

	if (peer->disk < DRBD_D_INCONSISTENT ||
	    drbd_uuid_equal(last, ids->current_uuid))
		return false;
	/*
	 * Its disk has failed while it stored @uuid, which an earlier packet
	 * has already shown. It has not left us behind, so we lack nothing.
	 * If it lacks our UUID, the two have crossed: DRBD_RECV_CROSSED.
	 */
	if (peer_failed_in_sync(ids, peer, is_weak) &&
	    drbd_peer_has_uuid(peer->uuids, ids->current_uuid))
		return false;
	return drbd_uuid_equal(last, uuid) || !is_weak;
}

static void store_peer_current(struct drbd_uuids *ids,
			       struct drbd_uuid_env *env, int from, u64 uuid,
			       u64 weak)
{
	struct drbd_uuid_peer *peer = &env->peer[from];

	/* The mask of a Secondary with a disk lists its Primaries instead. */
	if (peer->role != DRBD_ROLE_SECONDARY ||
	    peer->disk < DRBD_D_NEGOTIATING)
		peer->uuids->node_mask = weak;
	/* If this crossed our new UUID, keep that as drbd_uuid_store() does. */
	if (!rotates_without_disk(ids, env, peer->uuids) ||
	    !drbd_peer_is_past(peer, uuid) ||
	    peer->role != DRBD_ROLE_SECONDARY || peer->disk < DRBD_D_UP_TO_DATE)
		peer->uuids->current_uuid = uuid;
	if (!(ids->slots[from].flags & DRBD_MDF_HAVE_BITMAP))
		ids->slots[from].flags |= DRBD_MDF_NODE_EXISTS;
}

/*
 * Handle P_CURRENT_UUID from @from; returns DRBD_RECV_* actions. A peer without
 * a good disk sends its exposed UUID, and any peer that has lost a Primary that
 * of its disk. Updates its view, which must exist, and adds the sender to
 * @weak. The role of the peer is unknown during the handshake.
 */
unsigned int drbd_uuid_received_current(struct drbd_uuids *ids,
					struct drbd_uuid_env *env, int from,
					u64 uuid, u64 *weak)
{
	struct drbd_uuid_peer *peer = &env->peer[from];
	u64 last = peer->uuids->current_uuid;
	bool unknown = drbd_uuid_is_behind(ids, uuid);
	bool is_weak = *weak & drbd_node_mask(from);
	bool adopted = peer_adopted_uuid(ids, peer, uuid, is_weak);
	unsigned int todo = 0;

	*weak |= drbd_node_mask(from);
	store_peer_current(ids, env, from, uuid, *weak);
	if (peer->role == DRBD_ROLE_PRIMARY &&
	    drbd_uuid_weak_sources(env, *weak))
		todo |= DRBD_RECV_ABORT_WEAK;
	if (peer->role == DRBD_ROLE_UNKNOWN) {
		todo |= DRBD_RECV_GOT_CURRENT;
		if (unknown && drbd_uuid_equal(last, ids->current_uuid) &&
		    env->disk > DRBD_D_OUTDATED)
			todo |= DRBD_RECV_OUTDATE_CONNECT;
		return todo;
	}
	if (drbd_uuid_unset(uuid) || (env->disk != DRBD_D_DISKLESS &&
				      drbd_uuid_equal(uuid, ids->current_uuid)))
		return todo;
	if (drbd_uuid_connected(peer) && env->disk == DRBD_D_UP_TO_DATE) {
		/* A Primary may also send an older UUID, that of its disk. */
		if (unknown && peer->role == DRBD_ROLE_PRIMARY) {
			if (!adopted)
				todo |= DRBD_RECV_NEW_CURRENT;
			else if (peer_failed_in_sync(ids, peer, is_weak))
				todo |= DRBD_RECV_CROSSED;
		} else if (unknown && !drbd_uuid_is_behind(ids, last)) {
			todo |= DRBD_RECV_OUTDATE;
		}
	}
	if (todo & DRBD_RECV_NEW_CURRENT &&
	    new_current_forks(ids, env, from, last, *weak))
		return DRBD_RECV_FORK;
	/* The Primary may assume that we adopt it; tell it that we do not. */
	if (unknown && peer->role == DRBD_ROLE_PRIMARY &&
	    (env->disk == DRBD_D_OUTDATED || env->disk == DRBD_D_CONSISTENT) &&
	    drbd_uuid_equal(last, ids->current_uuid))
		todo |= DRBD_RECV_DECLINE;
	/* A Secondary reports what it saw last, which may be stale. */
	if (env->disk == DRBD_D_DISKLESS && env->role == DRBD_ROLE_PRIMARY &&
	    peer->role == DRBD_ROLE_PRIMARY)
		todo |= DRBD_RECV_EXPOSE;
	return todo;
}

/*
 * Does @seen, the new exposed UUID of a diskless peer, outdate this disk? Never
 * on a Primary, which cannot give up its data, nor next to one, whose new UUID
 * may just have reached the diskless peer first.
 */
bool drbd_uuid_outdated_by(const struct drbd_uuids *ids,
			   const struct drbd_uuid_env *env, u64 seen)
{
	return env->role == DRBD_ROLE_SECONDARY &&
	       env->disk > DRBD_D_OUTDATED && drbd_uuid_stable(env) &&
	       drbd_uuid_is_behind(ids, seen);
}

/*
 * Does the commit of a connect to diskless peer @from outdate this disk?
 * @moved_on: drbd_uuid_received_current() returned DRBD_RECV_OUTDATE_CONNECT.
 * @role is the peer's, and @told_disk the disk state that we sent to it.
 *
 * @moved_on is false after a restart of either node. An unknown UUID then only
 * counts as newer if a disk has it. The weak nodes show whether the peer is
 * connected to such a disk. A Primary that is not may have written nothing with
 * its UUID: follow_diskless_primary() only makes this disk Consistent then.
 */
bool drbd_uuid_outdated_at_connect(const struct drbd_uuids *ids,
				   const struct drbd_uuid_env *env, int from,
				   enum drbd_node_role role,
				   enum drbd_disk told_disk, bool moved_on)
{
	const struct drbd_peer_uuids *view = env->peer[from].uuids;
	bool served = drbd_peer_has_other_disk(view, ids->self);

	if (!drbd_uuid_outdated_by(ids, env, view->current_uuid))
		return false;
	return (served && told_disk == DRBD_D_UP_TO_DATE) ||
	       (moved_on && role == DRBD_ROLE_SECONDARY);
}

/*
 * Choosing a sync source
 *
 * A source with a Primary neighbor gets writes that its target does not. A
 * resync from it only yields current data if another peer closes that gap.
 */

static bool awaits_resync_from(const struct drbd_uuid_peer *peer)
{
	/* The source is a target itself, and may indirectly wait for us. */
	if (peer->repl == DRBD_R_PAUSED_SYNC_T &&
	    peer->disk < DRBD_D_UP_TO_DATE)
		return false;
	return is_sync_target_of(peer) || peer->repl == DRBD_R_WF_SYNC_UUID;
}

/*
 * May this disk become UpToDate because an UpToDate peer has the same UUID?
 *
 * The peer's UUIDs may predate the last generation of a diskless Primary. If a
 * connected Primary has another UUID, a resync is needed, even if it has become
 * UpToDate since. One with a worse disk only reports the UUID of that disk.
 */
bool drbd_uuid_may_upgrade_disk(const struct drbd_uuids *ids,
				const struct drbd_uuid_env *env)
{
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		const struct drbd_uuid_peer *peer = &env->peer[n];

		if (drbd_uuid_connected(peer) &&
		    peer->role == DRBD_ROLE_PRIMARY &&
		    (peer->disk == DRBD_D_DISKLESS ||
		     peer->disk == DRBD_D_UP_TO_DATE) &&
		    peer->uuids && peer->uuids->current_uuid &&
		    !drbd_uuid_equal(peer->uuids->current_uuid,
				     ids->current_uuid))
			return false;
	}
	return true;
}

static bool usable_sync_source(const struct drbd_uuid_env *env, int self, int n,
			       u64 two_primaries)
{
	const struct drbd_uuid_peer *peer = &env->peer[n];

	if (peer->repl != DRBD_R_ESTABLISHED ||
	    peer->disk != DRBD_D_UP_TO_DATE || !peer->uuids ||
	    (peer->uuids->flags & DRBD_UUID_FLAG_SYNC_TARGET) ||
	    drbd_uuid_peer_lags(env, n))
		return false;
	return (peer->uuids->flags & DRBD_UUID_FLAG_STABLE) ||
	       drbd_sync_stable_source(env, self, n, two_primaries);
}

/*
 * Find a peer to ask for a resync, or DRBD_NO_NODE.
 *
 * Resyncs are started by handshakes and by nodes becoming stable. Neither
 * happens for a target whose source was Outdated, unstable or weak while its
 * good peers stayed connected, nor for a Consistent disk whose peer did not yet
 * have the newer data when they compared.
 */
int drbd_uuid_pick_source(const struct drbd_uuids *ids,
			  const struct drbd_uuid_env *env, u64 two_primaries)
{
	bool maybe_good = env->disk == DRBD_D_CONSISTENT &&
			  drbd_uuid_may_upgrade_disk(ids, env);
	int found = DRBD_NO_NODE;
	int n;

	if (env->disk < DRBD_D_INCONSISTENT || env->disk > DRBD_D_CONSISTENT)
		return DRBD_NO_NODE;
	/* A Primary without a good disk is no source; ask the ones it uses. */
	if (drbd_uuid_authoritative(env) && !drbd_uuid_good_primaries(env))
		maybe_good = false;
	for (n = 0; n < DRBD_NODES; n++) {
		const struct drbd_uuid_peer *peer = &env->peer[n];

		if (!peer->configured)
			continue;
		if (awaits_resync_from(peer))
			return DRBD_NO_NODE;
		if (!usable_sync_source(env, ids->self, n, two_primaries) ||
		    drbd_uuid_report_pending(ids, env, n))
			continue;
		/* A Consistent disk only asks a Primary, or for newer data. */
		if (maybe_good && peer->role != DRBD_ROLE_PRIMARY &&
		    !drbd_uuid_is_behind(ids, peer->uuids->current_uuid))
			continue;
		if (found == DRBD_NO_NODE ||
		    (peer->role == DRBD_ROLE_PRIMARY &&
		     env->peer[found].role != DRBD_ROLE_PRIMARY))
			found = n;
	}
	return found;
}
