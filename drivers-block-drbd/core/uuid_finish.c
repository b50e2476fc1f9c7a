// SPDX-License-Identifier: GPL-2.0-only
/*
 * UUID updates at the end of a resync, local or between other nodes
 *
 * Only the target knows that a resync has ended. It announces that by sending
 * UUIDs with the source's generation. The packet can be lost with the
 * connection, so at the next handshake a source that still has a bitmap UUID
 * for a node of its own generation infers the end. Both sides must derive who
 * missed it from the exchanged values only; one that acted on newer knowledge
 * would wait for a bitmap that never comes.
 *
 * Third nodes use the same inference to track nodes that they are not connected
 * to.
 */

#include <linux/export.h>
#include <linux/string.h>

#include "uuid_finish.h"
#include "uuid_tell.h"

/* Is @peer known to have generation @uuid already, not just as a target? */
static bool knows_to_have(const struct drbd_uuid_peer *peer, u64 uuid)
{
	if (!peer->configured || !peer->uuids || peer->disk < DRBD_D_INCONSISTENT ||
	    peer->disk == DRBD_D_UNKNOWN || peer->uuids->flags & DRBD_UUID_FLAG_SYNC_TARGET)
		return false;
	return drbd_uuid_equal(peer->uuids->current_uuid, uuid);
}

/* The peer may have advanced since the source last saw it. */
static bool is_behind(const struct drbd_uuid_peer *peer, const struct drbd_peer_uuids *source,
		      u64 tracked)
{
	return !peer->uuids || drbd_uuid_equal(peer->uuids->current_uuid, tracked) ||
	       drbd_uuid_in_history(source->history, peer->uuids->current_uuid);
}

/**
 * drbd_uuid_resync_finished() - adopt the source's UUIDs after a resync
 * @ids: the UUID set
 * @env: peer states; the view of the source is updated
 * @source: node id of the source
 * @start: local current UUID when the resync began
 * @dagtag: dagtag of the resource
 *
 * Only for a stable, complete resync. Nodes that are behind the source are now
 * behind this node too; their bitmaps hold the blocks that the resync changed.
 *
 * Return: mask of the peers that turn out to be Outdated.
 */
u64 drbd_uuid_resync_finished(struct drbd_uuids *ids, const struct drbd_uuid_env *env,
			      int source, u64 start, u64 dagtag)
{
	struct drbd_peer_uuids *view = env->peer[source].uuids;
	u64 behind = 0, outdated = 0, old = ids->current_uuid;
	bool same = drbd_uuid_equal(start, view->current_uuid);
	int n;

	for (n = DRBD_HISTORY_UUIDS - 1; n >= 0; n--)
		drbd_uuid_push_history(ids, view->history[n]);
	for (n = 0; n < DRBD_NODES; n++) {
		drbd_uuid_push_history(ids, view->bitmap[n]);
		if (drbd_uuid_real(view->bitmap[n]) &&
		    !knows_to_have(&env->peer[n], view->current_uuid))
			behind |= drbd_node_mask(n);
	}
	for (n = 0; n < DRBD_NODES; n++) {
		if (n == ids->self || !(ids->slots[n].flags & DRBD_MDF_HAVE_BITMAP))
			continue;
		if (!(behind & drbd_node_mask(n))) {
			drbd_uuid_replace_slot(ids, n, 0, dagtag);
			continue;
		}
		/*
		 * With an unchanged generation, the old bitmap UUID is still
		 * valid.
		 */
		if (!same || !drbd_uuid_real(ids->slots[n].uuid))
			drbd_uuid_replace_slot(ids, n, start, dagtag);
		if (env->peer[n].configured && env->peer[n].disk >= DRBD_D_CONSISTENT &&
		    is_behind(&env->peer[n], view, view->bitmap[n]))
			outdated |= drbd_node_mask(n);
	}
	drbd_uuid_set_current(ids, view->current_uuid, env->role);
	drbd_uuid_push_history(ids, old);

	for (n = 0; n < DRBD_NODES; n++)
		view->bitmap[n] = n == ids->self ? 0 : ids->slots[n].uuid;
	view->dirty_bits = 0;
	memcpy(view->history, ids->history, sizeof(view->history));
	return outdated;
}
EXPORT_SYMBOL_GPL(drbd_uuid_resync_finished);

/*
 * On entering WFBitMapT: may the resync bring writes that other nodes with the
 * source's UUID lack? If so, they are added to drbd_uuid_env.owed. @role and
 * @disk are the source's; @verified: all bits are from online verify.
 *
 * Disks with the same current UUID can differ in the last writes of a Primary
 * that crashed or lost quorum or its connections. A resync within one
 * generation is about such writes, unless it repairs what online verify found.
 * A Primary and its neighbors set PRIMARY_LOST_QUORUM for any bit (see
 * drbd_uuid_own_flags()), so that flag only counts from a stable Secondary.
 */
bool drbd_uuid_inherits(const struct drbd_uuids *ids, const struct drbd_peer_uuids *source,
			enum drbd_node_role role, enum drbd_disk disk, bool verified)
{
	if (source->flags & DRBD_UUID_FLAG_CRASHED_PRIMARY || disk == DRBD_D_CONSISTENT)
		return true;
	if (drbd_uuid_equal(ids->current_uuid, source->current_uuid))
		return !verified;
	return role != DRBD_ROLE_PRIMARY && source->flags & DRBD_UUID_FLAG_STABLE &&
	       source->flags & DRBD_UUID_FLAG_PRIMARY_LOST_QUORUM;
}
EXPORT_SYMBOL_GPL(drbd_uuid_inherits);

/*
 * Mask of the nodes whose bits are mere leftovers of the finished resync. Call
 * after drbd_uuid_resync_finished(), if the disk becomes UpToDate.
 *
 * A sync target sets the bits of all slots for what it receives.
 * P_PEERS_IN_SYNC clears them, but is not sent for busy extents, nor about
 * nodes that are not connected to the source.
 */
u64 drbd_uuid_obsolete(const struct drbd_uuids *ids, const struct drbd_uuid_env *env)
{
	u64 mask = 0;
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		if (ids->slots[n].flags & DRBD_MDF_HAVE_BITMAP && !ids->slots[n].uuid)
			mask |= drbd_node_mask(n);
	}
	return env->role == DRBD_ROLE_PRIMARY ? 0 : mask & ~env->owed;
}
EXPORT_SYMBOL_GPL(drbd_uuid_obsolete);

static bool has_generation(const u64 *history, u64 current_uuid, u64 uuid)
{
	return drbd_uuid_equal(current_uuid, uuid) || drbd_uuid_in_history(history, uuid);
}

/* True if neither node knows the other's current UUID */
static bool is_split(const struct drbd_uuids *ids, const struct drbd_peer_uuids *view)
{
	int n;

	if (drbd_uuid_unset(ids->current_uuid) || drbd_uuid_unset(view->current_uuid) ||
	    has_generation(ids->history, ids->current_uuid, view->current_uuid) ||
	    has_generation(view->history, view->current_uuid, ids->current_uuid))
		return false;
	for (n = 0; n < DRBD_NODES; n++) {
		if ((n != ids->self && drbd_uuid_equal(ids->slots[n].uuid, view->current_uuid)) ||
		    drbd_uuid_equal(view->bitmap[n], ids->current_uuid))
			return false;
	}
	return true;
}

/*
 * Mask of the paused sync sources that this node now has a split brain with;
 * the caller disconnects them. @ids is from after drbd_uuid_resync_finished(),
 * @env from before the end of the resync.
 *
 * An old disk can be the target of two nodes that have diverged from it. If it
 * resynced from both in turn, both would count as ancestors of its data, and
 * the split brain would never be detected.
 */
u64 drbd_uuid_split_sources(const struct drbd_uuids *ids, const struct drbd_uuid_env *env)
{
	u64 mask = 0;
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		const struct drbd_uuid_peer *peer = &env->peer[n];

		if (peer->configured && peer->uuids && peer->repl == DRBD_R_PAUSED_SYNC_T &&
		    is_split(ids, peer->uuids))
			mask |= drbd_node_mask(n);
	}
	return mask;
}
EXPORT_SYMBOL_GPL(drbd_uuid_split_sources);

/* Equal current UUIDs, and not because either node is a sync target */
static bool same_generation(const struct drbd_uuids *ids, const struct drbd_uuid_env *env,
			    int from)
{
	const struct drbd_peer_uuids *view = env->peer[from].uuids;
	u64 flags = view->flags;
	u64 own = drbd_uuid_resolved(ids, env, from, &flags);

	return drbd_uuid_equal(view->current_uuid, own) &&
	       !(flags & DRBD_UUID_FLAG_SYNC_TARGET);
}

/*
 * Did either node miss the end of a resync? Called when the UUIDs of @from
 * arrive in a handshake; the result is valid until its state is processed.
 * Without any bits, the bitmap UUID is simply cleared, in @ids and @comm; peers
 * before protocol 124 still need the resync.
 */
enum drbd_missed_end drbd_uuid_detect_missed(struct drbd_uuids *ids,
					     const struct drbd_uuid_env *env, int from,
					     struct drbd_uuid_comm *comm)
{
	const struct drbd_peer_uuids *view = env->peer[from].uuids;
	u64 mine = comm->bitmap_uuid, theirs = view->bitmap[ids->self];
	bool bits = comm->bits || view->dirty_bits;
	bool mark = bits || env->peer[from].proto < 124;

	if (!same_generation(ids, env, from))
		return DRBD_MISSED_NONE;
	if (!mine && drbd_uuid_real(theirs) && !drbd_uuid_equal(theirs, ids->current_uuid))
		return mark ? DRBD_MISSED_PEER : DRBD_MISSED_NONE;
	if (theirs || !drbd_uuid_real(mine) || drbd_uuid_equal(mine, ids->current_uuid))
		return DRBD_MISSED_NONE;
	if (!bits) {
		drbd_uuid_replace_slot(ids, from, 0, 0);
		comm->bitmap_uuid = 0;
	}
	return mark ? DRBD_MISSED_SOURCE : DRBD_MISSED_NONE;
}
EXPORT_SYMBOL_GPL(drbd_uuid_detect_missed);

/* Find a slot with bitmap UUID @uuid, preferring one with a bitmap. */
static int find_slot(const struct drbd_uuids *ids, u64 uuid)
{
	int found = DRBD_NO_NODE, n;

	for (n = 0; n < DRBD_NODES; n++) {
		const struct drbd_uuid_slot *slot = &ids->slots[n];

		if (n == ids->self || !drbd_uuid_real(slot->uuid) ||
		    !drbd_uuid_equal(slot->uuid, uuid))
			continue;
		if (slot->flags & DRBD_MDF_HAVE_BITMAP)
			return n;
		if (found == DRBD_NO_NODE)
			found = n;
	}
	return found;
}

/*
 * If @from has no complete bitmap, leave @to alone; its own has more bits set.
 * A node gets at most one copy in each of the two passes, which bounds
 * @moves->copies.
 */
static void copy_slot(struct drbd_uuids *ids, int from, int to, u64 partial,
		      struct drbd_uuid_moves *moves)
{
	bool has_bitmap = ids->slots[to].flags & DRBD_MDF_HAVE_BITMAP;

	if (has_bitmap && (!(ids->slots[from].flags & DRBD_MDF_HAVE_BITMAP) ||
			   (partial & drbd_node_mask(from))))
		return;
	drbd_uuid_replace_slot(ids, to, ids->slots[from].uuid, ids->slots[from].dagtag);
	moves->changed |= drbd_node_mask(to);
	if (has_bitmap)
		moves->copies[moves->nr_copies++] = (struct drbd_uuid_copy){ from, to };
}

/*
 * Does the sender report that node @n has the sender's generation? For the
 * sender itself, its bitmap UUID for this node tells.
 */
static bool said_in_sync(const struct drbd_peer_uuids *view, int from, int self, int n,
			 bool same)
{
	return !view->bitmap[n] || (n == from && same && !view->bitmap[self]);
}

/*
 * Node @n has the generation of @from. Even if that is the local one, its bits
 * must stay if they may stand for differences within the generation: a
 * Primary's writes since it lost the node, the last writes of a crashed
 * Primary, or parts that an Inconsistent or Outdated disk lacks. The same goes
 * for a sender that has lost the Primary, and for nodes synced from it.
 */
static void finished_node(struct drbd_uuids *ids, const struct drbd_uuid_env *env, int from,
			  int n, bool same, u64 partial, struct drbd_uuid_moves *moves)
{
	int found;

	if (same) {
		drbd_uuid_replace_slot(ids, n, 0, 0);
		moves->changed |= drbd_node_mask(n);
		if (n != from && env->role != DRBD_ROLE_PRIMARY &&
		    env->disk > DRBD_D_OUTDATED && env->peer[from].disk != DRBD_D_OUTDATED &&
		    env->peer[from].disk != DRBD_D_CONSISTENT &&
		    !(env->owed & drbd_node_mask(n)))
			moves->clear |= drbd_node_mask(n);
		if (n == from && env->role != DRBD_ROLE_PRIMARY &&
		    env->disk == DRBD_D_UP_TO_DATE && env->peer[n].repl == DRBD_R_ESTABLISHED &&
		    env->peer[n].disk == DRBD_D_INCONSISTENT && !(env->owed & drbd_node_mask(n)))
			moves->obsolete |= drbd_node_mask(n);
		return;
	}
	/* A sync target may yet lose its source. */
	if (env->peer[from].uuids->flags & DRBD_UUID_FLAG_SYNC_TARGET)
		return;
	/* A running resync uses the sender's slot. */
	if (n == from && env->peer[from].repl > DRBD_R_ESTABLISHED)
		return;
	found = find_slot(ids, env->peer[from].uuids->current_uuid);
	if (found != DRBD_NO_NODE && found != n &&
	    (s64)(ids->slots[found].dagtag - ids->slots[n].dagtag) > 0)
		copy_slot(ids, found, n, partial, moves);
}

/* The sender has the same bitmap UUID for two nodes; do likewise. */
static void follow_copy(struct drbd_uuids *ids, u64 uuid, int n, u64 partial,
			struct drbd_uuid_moves *moves)
{
	int found = find_slot(ids, uuid);

	if (found == DRBD_NO_NODE || !(ids->slots[found].flags & DRBD_MDF_HAVE_BITMAP))
		return;
	if (ids->slots[n].uuid && !drbd_uuid_equal(ids->slots[n].uuid, uuid))
		copy_slot(ids, found, n, partial, moves);
}

static void detect_copies(struct drbd_uuids *ids, const struct drbd_uuid_env *env, int from,
			  u64 partial, struct drbd_uuid_moves *moves)
{
	const u64 *bitmap = env->peer[from].uuids->bitmap;
	int a, b;

	for (a = 0; a < DRBD_NODES; a++) {
		if (a == ids->self || a == from || drbd_uuid_connected(&env->peer[a]) ||
		    !drbd_uuid_real(bitmap[a]))
			continue;
		for (b = a + 1; b < DRBD_NODES; b++) {
			if (b == ids->self || b == from ||
			    drbd_uuid_connected(&env->peer[b]) ||
			    !drbd_uuid_equal(bitmap[a], bitmap[b]))
				continue;
			follow_copy(ids, bitmap[a], a, partial, moves);
			follow_copy(ids, bitmap[a], b, partial, moves);
		}
	}
}

/**
 * drbd_uuid_detect_finished() - detect resyncs that ended between other nodes
 * @ids: the UUID set
 * @env: peer states
 * @from: node id of the peer whose UUIDs arrived; it is established, or has a
 *	different generation
 * @partial: mask of the nodes whose bitmaps are incomplete, because some blocks
 *	were resynced to them since their bitmap UUID was set
 * @moves: returns what changed
 *
 * The caller updates the bitmaps while no writes are in flight, and sends the
 * new UUIDs. For a peer in the handshake it also updates the record of what was
 * sent, or that handshake would restart.
 */
void drbd_uuid_detect_finished(struct drbd_uuids *ids, const struct drbd_uuid_env *env,
			       int from, u64 partial, struct drbd_uuid_moves *moves)
{
	const struct drbd_peer_uuids *view = env->peer[from].uuids;
	bool same = same_generation(ids, env, from);
	int n;

	memset(moves, 0, sizeof(*moves));
	if (same && env->peer[from].repl == DRBD_R_OFF)
		return;
	for (n = 0; n < DRBD_NODES; n++) {
		const struct drbd_uuid_peer *peer = &env->peer[n];

		if (n == ids->self || !ids->slots[n].uuid ||
		    !(ids->slots[n].flags & (DRBD_MDF_HAVE_BITMAP | DRBD_MDF_NODE_EXISTS)))
			continue;
		if (n != from && peer->configured && peer->repl > DRBD_R_ESTABLISHED)
			continue;
		if (said_in_sync(view, from, ids->self, n, same))
			finished_node(ids, env, from, n, same, partial, moves);
	}
	detect_copies(ids, env, from, partial, moves);
}
EXPORT_SYMBOL_GPL(drbd_uuid_detect_finished);
