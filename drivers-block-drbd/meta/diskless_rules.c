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
 * is therefore unconfirmed until each UpToDate peer with protocol C has acked a
 * barrier in it; a UUID packet from the peer may precede the data. If I/O is
 * suspended on quorum loss, its writes are not completed until then, so that
 * they can be resent to a peer that only has a predecessor. Below, @io_error is
 * true if I/O fails on quorum loss instead (on-no-quorum io-error).
 *
 * A generation without writes has no barrier, and can stay unconfirmed. If a
 * peer with that UUID is lost, the next write still needs a rotation, or the
 * peer could not tell that it missed the write.
 */

#include <linux/bitops.h>
#include <linux/limits.h>
#include <linux/minmax.h>
#include <linux/string.h>

#include "uuid_rules.h"

/*
 * Does peer @p have no bitmap UUID for some disk, which thus has the exposed
 * generation and may miss the next write? Like existing peers, also count
 * connected UpToDate disks and, if @intentional, a @p that reports no node as
 * left behind. No write depends on these two: a connected disk gets it, and
 * losing one makes another rotation due. They are dropped once our last
 * rotation has left nodes behind (@absent), so that an absence costs one UUID.
 */
static bool peer_sees_absent_in_sync(const struct drbd_uuids *ids,
				     const struct drbd_uuid_env *env, int p,
				     bool intentional, u64 absent)
{
	const u64 *bitmap = env->peer[p].uuids->bitmap;
	u64 listed = drbd_peer_listed_nodes(env->peer[p].uuids);
	bool none_behind = true;
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		const struct drbd_uuid_peer *peer = &env->peer[n];

		if (n == p)
			continue;
		/* A node that is unknown here may expose or get this UUID. */
		if (n != ids->self && !peer->configured &&
		    listed & drbd_node_mask(n))
			return true;
		if (n != ids->self && peer->configured &&
		    drbd_uuid_is_valid(bitmap[n]))
			none_behind = false;
		if (bitmap[n] || (n == ids->self && intentional) ||
		    (peer->configured && peer->no_bitmap) ||
		    (absent && drbd_uuid_connected(peer) &&
		     peer->disk == DRBD_D_UP_TO_DATE))
			continue;
		return true;
	}
	return intentional && none_behind && !absent;
}

/*
 * May an inaccessible disk have the exposed data? That includes the detached
 * disk of a connected peer, which the other peers may not know of.
 */
static bool absent_disk_may_have_uuid(const struct drbd_uuid_peer *peer,
				      u64 exposed)
{
	if (drbd_uuid_connected(peer))
		return peer->disk < DRBD_D_NEGOTIATING && !peer->no_bitmap &&
		       peer->uuids &&
		       drbd_uuid_equal(peer->uuids->current_uuid, exposed);
	if (peer->disk < DRBD_D_INCONSISTENT || peer->disk > DRBD_D_UNKNOWN)
		return false;
	/* Its UUIDs are forgotten soon after the connection is lost. */
	if (!peer->uuids)
		return true;
	/* A sync target may have finished just before it was lost. */
	if (peer->disk == DRBD_D_INCONSISTENT ||
	    peer->uuids->flags & DRBD_UUID_FLAG_SYNC_TARGET)
		return true;
	return !peer->uuids->current_uuid ||
	       drbd_uuid_equal(peer->uuids->current_uuid, exposed);
}

/* Does the state of the disk of peer @n call for a new UUID? */
static bool peer_needs_rotation(const struct drbd_uuids *ids,
				const struct drbd_uuid_env *env,
				const struct drbd_exposed_uuid *exposed, int n)
{
	bool newest = drbd_uuid_equal(exposed->newest, ids->exposed);
	const struct drbd_uuid_peer *peer = &env->peer[n];

	/* It has declined our last UUID, and is UpToDate again. */
	if (newest && drbd_uuid_connected(peer) && peer->uuids &&
	    peer->disk == DRBD_D_UP_TO_DATE &&
	    !drbd_peer_has_uuid(peer->uuids, ids->exposed))
		return true;
	if (absent_disk_may_have_uuid(peer, ids->exposed))
		return true;
	/*
	 * It has passed on an I/O error, and may fail to record that. A disk
	 * that is not connected to it lists it as left behind in any case.
	 */
	if (peer->repl == DRBD_R_ESTABLISHED &&
	    peer->disk == DRBD_D_INCONSISTENT && peer->uuids &&
	    !(peer->uuids->flags & DRBD_UUID_FLAG_INCONSISTENT) &&
	    drbd_uuid_equal(peer->uuids->current_uuid, ids->exposed))
		return true;
	/* It may have got the UUID from another Primary since. */
	if (!newest && !peer->no_bitmap && !drbd_uuid_connected(peer) &&
	    drbd_uuid_authoritative(env))
		return true;
	/*
	 * A disk can fail while its Primary stores a new UUID. It may
	 * have that UUID, although the others list it as left behind.
	 * Our own newest one is only safe if it was not meant for it.
	 */
	if ((newest ? exposed->newest_nodes & drbd_node_mask(n) :
		      exposed->followed) &&
	    !peer->no_bitmap && drbd_uuid_connected(peer) &&
	    peer->disk < DRBD_D_NEGOTIATING)
		return true;
	/*
	 * It gets no writes, but may be UpToDate with this UUID: its vote for
	 * our promotion can overtake the reports of a whole resync.
	 */
	return drbd_uuid_connected(peer) &&
	       (peer->disk == DRBD_D_OUTDATED ||
		peer->disk == DRBD_D_CONSISTENT);
}

/*
 * Must a diskless Primary perform a pending UUID rotation? Not for the peers
 * that the last one left behind. The current UUID in @ids is that of its
 * detached disk, if any. @intentional: this node is configured to have no disk.
 */
bool drbd_diskless_must_rotate(const struct drbd_uuids *ids,
			       const struct drbd_uuid_env *env,
			       const struct drbd_exposed_uuid *exposed,
			       bool intentional)
{
	bool newest = drbd_uuid_equal(exposed->newest, ids->exposed);
	u64 absent = newest ? exposed->absent : 0;
	/* Our own detached disk has the exposed data. */
	bool own = env->disk < DRBD_D_NEGOTIATING &&
		   drbd_uuid_equal(ids->current_uuid, ids->exposed);
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		const struct drbd_uuid_peer *peer = &env->peer[n];

		if (!peer->configured || absent & drbd_node_mask(n))
			continue;
		if (peer_needs_rotation(ids, env, exposed, n))
			return true;
		if (drbd_uuid_connected(peer) && peer->proto >= 110 &&
		    peer->uuids && peer->disk == DRBD_D_UP_TO_DATE &&
		    (own ||
		     peer_sees_absent_in_sync(ids, env, n, intentional,
					      absent)))
			return true;
	}
	return false;
}

/*
 * An Inconsistent peer gets the data through a resync, after which there may be
 * no barrier left for it to ack.
 */
static void exposed_unmark_sync_targets(struct drbd_exposed_uuid *exposed,
					const struct drbd_uuid_env *env)
{
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		if (drbd_uuid_connected(&env->peer[n]) &&
		    env->peer[n].disk == DRBD_D_INCONSISTENT)
			exposed->marks &= ~drbd_node_mask(n);
	}
}

static void uuid_list_push(u64 list[DRBD_MAX_PREDECESSORS], u64 uuid)
{
	memmove(&list[1], &list[0], (DRBD_MAX_PREDECESSORS - 1) * sizeof(u64));
	list[0] = uuid;
}

/*
 * Start generation @uuid on a diskless Primary; @epoch is the one after the
 * epoch just closed. Returns the mask of peers to send P_CURRENT_UUID to, and
 * advances their views in @env.
 */
u64 drbd_diskless_rotate_uuid(struct drbd_uuids *ids, struct drbd_uuid_env *env,
			      struct drbd_exposed_uuid *exposed, u64 uuid,
			      u32 epoch)
{
	u64 mask = 0;
	int n;

	if (!exposed->unconfirmed) {
		memset(exposed->predecessors, 0, sizeof(exposed->predecessors));
		exposed->held = epoch;
	}
	uuid_list_push(exposed->predecessors, ids->exposed);
	uuid_list_push(exposed->ancestors, ids->exposed);
	exposed->epoch = epoch;
	if (drbd_uuid_equal(exposed->unused, ids->exposed)) {
		uuid_list_push(exposed->also_unused, ids->exposed);
	} else {
		memset(exposed->also_unused, 0, sizeof(exposed->also_unused));
		exposed->last_used = ids->exposed;
		exposed->unacked = false;
	}
	drbd_uuid_set_exposed(ids, uuid, env->role);
	exposed->unused = ids->exposed;
	exposed->created = ids->exposed;
	exposed->newest = ids->exposed;
	exposed->absent = 0;
	for (n = 0; n < DRBD_NODES; n++) {
		if (!drbd_uuid_connected(&env->peer[n])) {
			/* Other members may resync a member's disk. */
			if (env->peer[n].configured &&
			    (env->peer[n].no_bitmap ||
			     !(env->members & drbd_node_mask(n))))
				exposed->absent |= drbd_node_mask(n);
			continue;
		}
		mask |= drbd_node_mask(n);
		/* An attaching disk has yet to be compared with ours. */
		if (env->peer[n].disk == DRBD_D_NEGOTIATING &&
		    env->disk >= DRBD_D_INCONSISTENT)
			continue;
		/* The attach compares with this peer's actual current UUID. */
		if (drbd_uuid_attaching(env) &&
		    env->peer[n].disk == DRBD_D_INCONSISTENT)
			continue;
		/* Outdated and Consistent peers get it, but do not adopt it. */
		if (env->peer[n].uuids &&
		    env->peer[n].disk != DRBD_D_OUTDATED &&
		    env->peer[n].disk != DRBD_D_CONSISTENT)
			drbd_peer_uuids_advance(env->peer[n].uuids,
						ids->exposed);
	}
	exposed->marks |= mask;
	exposed_unmark_sync_targets(exposed, env);
	exposed->unconfirmed = true;
	return mask;
}

/*
 * @peer acked @epoch. @all_durable: all writes of this generation that it has
 * acked are on stable storage there.
 */
void drbd_diskless_barrier_ack(struct drbd_exposed_uuid *exposed, int peer,
			       u32 epoch, bool all_durable)
{
	if (all_durable && (s32)(epoch - exposed->epoch) >= 0)
		exposed->marks &= ~drbd_node_mask(peer);
}

/*
 * Check after each barrier ack and state change; returns true if the generation
 * was confirmed just now, so that held writes may complete. @protocol_c is the
 * mask of peers whose acks imply durability. @real_quorum is the computed
 * quorum, or true if I/O is not suspended on quorum loss. Waiting for a disk
 * counts as having no quorum: the one that returns may only have a predecessor.
 */
bool drbd_diskless_confirm(struct drbd_exposed_uuid *exposed,
			   const struct drbd_uuid_env *env, u64 protocol_c,
			   bool real_quorum)
{
	int n;

	if (!exposed->unconfirmed)
		return false;
	exposed_unmark_sync_targets(exposed, env);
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

/* Writes of the unconfirmed @uuid complete, so older disks are behind. */
void drbd_exposed_release(struct drbd_exposed_uuid *exposed, u64 uuid)
{
	exposed->released = uuid;
	memset(exposed->predecessors, 0, sizeof(exposed->predecessors));
}

/*
 * May held writes of earlier generations complete? Check if
 * drbd_diskless_confirm() returns false. @durable: no write since epoch
 * @exposed->held still has to become durable on a peer.
 *
 * The application may not write again until they complete, so they cannot wait
 * for the new generation to be confirmed. Afterwards, a peer that lacks them
 * can no longer catch up through resent writes.
 */
bool drbd_diskless_release_held(struct drbd_exposed_uuid *exposed, bool durable,
				bool real_quorum)
{
	if (!exposed->unconfirmed || exposed->held == exposed->epoch ||
	    !durable || !real_quorum)
		return false;
	exposed->held = exposed->epoch;
	drbd_exposed_release(exposed, exposed->predecessors[0]);
	return true;
}

/*
 * Must a write of @epoch wait for confirmation? If so, the caller closes the
 * epoch at once: its barrier brings the confirmation, and would otherwise wait
 * for the completion.
 */
bool drbd_diskless_must_hold(const struct drbd_exposed_uuid *exposed,
			     bool io_error, u32 epoch)
{
	return exposed->unconfirmed && !io_error &&
	       (s32)(epoch - exposed->held) >= 0;
}

static bool uuid_list_has(const u64 list[DRBD_MAX_PREDECESSORS], u64 uuid)
{
	int i;

	for (i = 0; i < DRBD_MAX_PREDECESSORS && list[i]; i++) {
		if (drbd_uuid_equal(list[i], uuid))
			return true;
	}
	return false;
}

/* A write of generation @uuid has succeeded. Later ones remain unused. */
void drbd_exposed_use_earlier(struct drbd_exposed_uuid *exposed, u64 uuid)
{
	int i = DRBD_MAX_PREDECESSORS;

	while (uuid_list_has(exposed->also_unused, uuid)) {
		exposed->also_unused[--i] = 0;
		exposed->last_used = uuid;
	}
}

/*
 * Mask of the peers whose data descends from that of @peer. After a node
 * reverted to older data, two peers may each have the other's current UUID in
 * their history; the one with the exposed UUID then counts as newer.
 */
u64 drbd_diskless_newer_peers(const struct drbd_uuids *ids,
			      const struct drbd_uuid_env *env, int peer)
{
	const struct drbd_peer_uuids *view = env->peer[peer].uuids;
	u64 mask = 0;
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		const struct drbd_peer_uuids *other = env->peer[n].uuids;

		if (!env->peer[n].configured || !other ||
		    drbd_uuid_equal(other->current_uuid, view->current_uuid) ||
		    !drbd_peer_has_uuid(other, view->current_uuid))
			continue;
		if (drbd_uuid_equal(other->current_uuid, ids->exposed) ||
		    !drbd_peer_has_uuid(view, other->current_uuid))
			mask |= drbd_node_mask(n);
	}
	return mask;
}

/*
 * May the exposed generation be given up? Protocol A completes writes that no
 * disk may ever get, nor their UUID. A Primary holds on to them, but afterwards
 * that would only keep the node from connecting to any disk.
 */
static bool exposed_is_unused(const struct drbd_uuids *ids,
			      const struct drbd_exposed_uuid *exposed,
			      enum drbd_node_role role)
{
	return drbd_uuid_equal(exposed->unused, ids->exposed) &&
	       (!exposed->unacked || role != DRBD_ROLE_PRIMARY);
}

/* Is @uuid exposed, or has this Primary only started unused ones since? */
bool drbd_diskless_unused_since(const struct drbd_uuids *ids,
				const struct drbd_exposed_uuid *exposed,
				u64 uuid)
{
	return drbd_uuid_equal(ids->exposed, uuid) ||
	       (exposed_is_unused(ids, exposed, DRBD_ROLE_PRIMARY) &&
		drbd_uuid_equal(exposed->last_used, uuid));
}

/*
 * Does the peer have the exposed generation, or a later one? A disk that has
 * gone back from an unused one still lists that in its history.
 */
static bool peer_follows(const struct drbd_uuids *ids,
			 const struct drbd_peer_uuids *view,
			 const struct drbd_exposed_uuid *exposed)
{
	return drbd_peer_has_uuid(view, ids->exposed) &&
	       !(exposed_is_unused(ids, exposed, DRBD_ROLE_PRIMARY) &&
		 drbd_uuid_equal(view->current_uuid, exposed->last_used));
}

/*
 * Does @peer keep this node from giving up the exposed generation? Not if its
 * disk is Inconsistent and has not confirmed the UUID, as peers do from protocol
 * version 124 on. It can then only get the UUID by a resync, and the caller
 * checks the sync source separately.
 */
bool drbd_diskless_peer_pins(const struct drbd_uuids *ids,
			     const struct drbd_uuid_peer *peer,
			     const struct drbd_exposed_uuid *exposed)
{
	if (peer->disk == DRBD_D_INCONSISTENT && peer->proto >= 124 &&
	    peer->uuids->advanced_from)
		return false;
	return peer_follows(ids, peer->uuids, exposed);
}

/* This node's last UUID has no writes, and the peer continued without it. */
static bool unused_uuid_superseded(const struct drbd_uuids *ids,
				   const struct drbd_peer_uuids *view,
				   const struct drbd_exposed_uuid *exposed,
				   enum drbd_node_role role)
{
	return exposed_is_unused(ids, exposed, role) &&
	       !drbd_uuid_equal(view->current_uuid, exposed->last_used) &&
	       !uuid_list_has(exposed->also_unused, view->current_uuid) &&
	       drbd_peer_has_uuid(view, exposed->last_used);
}

/* A generation that begins while we have access to the data is no takeover. */
void drbd_uuid_announced(struct drbd_uuids *ids,
			 const struct drbd_uuid_env *env, int from, u64 uuid)
{
	if (env->peer[from].role == DRBD_ROLE_PRIMARY &&
	    drbd_uuid_data_accessible(env))
		ids->announced = uuid;
}

/* Has the peer continued from the data that this Primary exposes? */
bool drbd_diskless_peer_ahead(const struct drbd_uuids *ids,
			      const struct drbd_peer_uuids *view,
			      const struct drbd_exposed_uuid *exposed)
{
	return !drbd_uuid_unset(ids->exposed) &&
	       !drbd_uuid_equal(view->current_uuid, ids->exposed) &&
	       !drbd_uuid_equal(view->current_uuid, ids->announced) &&
	       (peer_follows(ids, view, exposed) ||
		unused_uuid_superseded(ids, view, exposed, DRBD_ROLE_PRIMARY));
}

/*
 * Does the peer have all that was completed here, although it lacks the exposed
 * UUID? For a Primary, it must also have nothing from elsewhere.
 *
 * @slot is the peer's slot, or NULL to go by @exposed alone. If the last UUID of
 * our detached disk was to reach the peer but never did, that generation is
 * unused too; see revert_unused_generation().
 */
bool drbd_diskless_may_revert(const struct drbd_uuids *ids,
			      const struct drbd_peer_uuids *view,
			      const struct drbd_uuid_slot *slot,
			      const struct drbd_exposed_uuid *exposed,
			      enum drbd_node_role role)
{
	bool unused = exposed_is_unused(ids, exposed, role);

	if (slot && !slot->uuid && slot->confirmed &&
	    (drbd_uuid_equal(view->current_uuid, slot->confirmed) ||
	     (role != DRBD_ROLE_PRIMARY &&
	      drbd_peer_has_uuid(view, slot->confirmed) &&
	      !drbd_peer_has_uuid(view, ids->current_uuid))) &&
	    drbd_uuid_equal(ids->current_uuid,
			    unused ? exposed->last_used : ids->exposed))
		return true;
	return unused &&
	       (drbd_uuid_equal(view->current_uuid, exposed->last_used) ||
		((role != DRBD_ROLE_PRIMARY ||
		  uuid_list_has(exposed->also_unused, view->current_uuid)) &&
		 drbd_peer_has_uuid(view, exposed->last_used)));
}

/*
 * The new UUIDs of two Primaries have crossed, and we expose that of the other.
 * Were both meant for the disk of @peer alone, and did that only get ours? Then
 * the other is on no disk. With a second disk, we could not tell: the other
 * Primary may have gone on with that one.
 */
bool drbd_diskless_must_revert_uuid(const struct drbd_uuids *ids,
				    const struct drbd_peer_uuids *view,
				    int peer,
				    const struct drbd_exposed_uuid *exposed)
{
	return exposed->fallback &&
	       exposed->newest_nodes == drbd_node_mask(peer) &&
	       drbd_uuid_equal(ids->exposed, exposed->followed) &&
	       drbd_peer_has_uuid(view, exposed->fallback) &&
	       !drbd_peer_has_uuid(view, ids->exposed);
}

/*
 * Expose the UUID of the peer with @view. After a start of this node, take an
 * ancestor for the previous one, so that drbd_diskless_uuid_is_lost() applies.
 *
 * Returns true if the handshake has to be repeated: the peer does not know the
 * UUID that it was sent, and would outdate its disk for it.
 */
bool drbd_diskless_adopt(struct drbd_uuids *ids,
			 const struct drbd_peer_uuids *view,
			 enum drbd_node_role role)
{
	u64 ancestor = view->history[0];
	bool first = !ids->exposed;
	bool unknown = !first && !drbd_peer_has_uuid(view, ids->exposed);
	int n;

	for (n = 0; !ancestor && n < DRBD_NODES; n++) {
		if (drbd_uuid_is_valid(view->bitmap[n]))
			ancestor = view->bitmap[n];
	}
	drbd_uuid_set_exposed(ids, view->current_uuid, role);
	if (first)
		ids->last_exposed[0] = ancestor;
	return unknown;
}

/* How many of the last exposed UUIDs does @view lack? INT_MAX if all of them */
int drbd_diskless_uuids_missed(const struct drbd_uuids *ids,
			       const struct drbd_peer_uuids *view)
{
	int i;

	if (drbd_peer_has_uuid(view, ids->exposed))
		return 0;
	for (i = 0; i < DRBD_PREVIOUS_UUIDS && ids->last_exposed[i]; i++) {
		if (drbd_peer_has_uuid(view, ids->last_exposed[i]))
			return i + 1;
	}
	return INT_MAX;
}

/*
 * The exposed UUID can end up on no disk: the only disk with it is replaced, or
 * a diskless Primary fails to deliver it. This node would then refuse all disks
 * for good.
 *
 * May a Secondary expose the UUID of node @from instead? Only if all disks have
 * continued from the same earlier exposed UUID without the later ones, and
 * @from has the newest data. A node that only @from knows may have a disk too.
 * @env must have the last UUIDs of disconnected peers.
 */
bool drbd_diskless_uuid_is_lost(const struct drbd_uuids *ids,
				const struct drbd_uuid_env *env, int from)
{
	const struct drbd_peer_uuids *view = env->peer[from].uuids;
	int missed, n;
	u64 listed;

	if (env->role == DRBD_ROLE_PRIMARY || !view ||
	    env->peer[from].no_bitmap || drbd_uuid_unset(view->current_uuid))
		return false;
	missed = drbd_diskless_uuids_missed(ids, view);
	if (!missed || missed == INT_MAX)
		return false;
	listed = drbd_peer_listed_nodes(view) & ~drbd_node_mask(ids->self);
	for (n = 0; n < DRBD_NODES; n++) {
		const struct drbd_uuid_peer *peer = &env->peer[n];
		u64 node = drbd_node_mask(n);

		if (peer->configured ? peer->no_bitmap : !(listed & node))
			continue;
		if (!drbd_uuid_connected(peer) && !(ids->reported & node))
			return false;
		/* A peer that connects while detached sends no bitmap UUIDs. */
		if (!peer->uuids || !peer->uuids->bitmap_mask ||
		    drbd_diskless_uuids_missed(ids, peer->uuids) != missed)
			return false;
	}
	return !drbd_diskless_newer_peers(ids, env, from);
}

/*
 * A Primary has gone back to its last used generation, and no write has
 * succeeded since. Does the peer have one of the generations that it gave up?
 * Such a disk is no successor, and it may be the only one left.
 */
bool drbd_diskless_may_resume(const struct drbd_uuids *ids,
			      const struct drbd_peer_uuids *view,
			      const struct drbd_exposed_uuid *exposed)
{
	return exposed->unused && !exposed->unacked &&
	       drbd_uuid_equal(ids->exposed, exposed->last_used) &&
	       (drbd_uuid_equal(view->current_uuid, exposed->unused) ||
		uuid_list_has(exposed->also_unused, view->current_uuid));
}

/*
 * Go back to @uuid. If that is an unused generation too, the disk that has it
 * may give it up as well, so it must remain possible to go back further.
 */
void drbd_diskless_revert(struct drbd_uuids *ids,
			  struct drbd_exposed_uuid *exposed, u64 uuid,
			  enum drbd_node_role role)
{
	bool unused = drbd_uuid_equal(exposed->unused, ids->exposed);

	drbd_uuid_set_exposed(ids, uuid, role);
	exposed->unconfirmed = false;
	if (unused && uuid_list_has(exposed->also_unused, uuid))
		exposed->unused = ids->exposed;
}

/*
 * Does the handshake need drbd_diskless_compare()? A Primary also reads from
 * its peers while its own disk is attaching or detaching.
 */
bool drbd_diskless_must_compare(enum drbd_node_role role, enum drbd_disk disk,
				enum drbd_disk peer_disk)
{
	if (peer_disk != DRBD_D_UP_TO_DATE)
		return false;
	return role == DRBD_ROLE_PRIMARY ? disk < DRBD_D_NEGOTIATING :
					   disk == DRBD_D_DISKLESS;
}

/*
 * Compare an UpToDate @peer with the exposed UUID during the handshake.
 * @can_replay: I/O is still suspended, and the peer missed at least one write,
 * all of which can be resent.
 *
 * Before it acts on OUTDATED or DISCONNECT, the caller tries to go back from an
 * unused generation to the peer's, and then repeats the handshake.
 */
enum drbd_exposed_result
drbd_diskless_compare(const struct drbd_uuids *ids,
		      const struct drbd_uuid_env *env, int peer,
		      const struct drbd_exposed_uuid *exposed,
		      bool io_error, bool can_replay)
{
	const struct drbd_peer_uuids *view = env->peer[peer].uuids;
	/* A Primary must not change its data under the application. */
	enum drbd_exposed_result newer = env->role == DRBD_ROLE_PRIMARY ?
		DRBD_EXPOSED_RETRY : DRBD_EXPOSED_ADOPT;

	if (!ids->exposed)
		return DRBD_EXPOSED_ADOPT;
	if (drbd_uuid_equal(view->current_uuid, ids->exposed))
		return DRBD_EXPOSED_SAME;
	if (peer_follows(ids, view, exposed))
		return newer;
	if (drbd_diskless_newer_peers(ids, env, peer))
		return DRBD_EXPOSED_OUTDATED;
	if (unused_uuid_superseded(ids, view, exposed, env->role) &&
	    !drbd_uuid_data_accessible(env))
		return newer;
	if (exposed->unconfirmed && can_replay &&
	    uuid_list_has(exposed->predecessors, view->current_uuid))
		return DRBD_EXPOSED_RELABEL;
	if (exposed->unconfirmed && !io_error)
		return DRBD_EXPOSED_OUTDATED;
	return DRBD_EXPOSED_DISCONNECT;
}

/*
 * The UUID to send: the exposed one, or what drbd_diskless_check_sent() chose
 */
u64 drbd_diskless_uuid_to_send(const struct drbd_uuids *ids,
			       const struct drbd_uuid_env *env,
			       const struct drbd_exposed_uuid *exposed,
			       int peer)
{
	if (exposed->offers[peer] && !drbd_uuid_connected(&env->peer[peer]))
		return exposed->offers[peer];
	return ids->exposed;
}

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
bool drbd_diskless_check_sent(struct drbd_exposed_uuid *exposed, int peer,
			      bool relabel, u64 uuid)
{
	u64 before = exposed->offers[peer];

	exposed->offers[peer] = relabel ? uuid : 0;
	return drbd_uuid_equal(before, exposed->offers[peer]);
}

/*
 * May the peer lack writes that were completed here?
 *
 * A Primary that is a sync target rotates UUIDs like a diskless one, but its
 * handshake uses those of its disk. A generation whose writes are all held or
 * failed may be abandoned, as possibly no disk has it.
 */
bool drbd_diskless_peer_behind(const struct drbd_uuids *ids,
			       const struct drbd_peer_uuids *view,
			       const struct drbd_exposed_uuid *exposed,
			       bool io_error)
{
	if (drbd_uuid_unset(ids->exposed) ||
	    drbd_peer_has_uuid(view, ids->exposed))
		return false;
	if (exposed_is_unused(ids, exposed, DRBD_ROLE_PRIMARY) &&
	    drbd_peer_has_uuid(view, exposed->last_used))
		return false;
	if (!exposed->unconfirmed || io_error)
		return true;
	/* Our own disk has since moved on from the unconfirmed generation. */
	if (drbd_uuid_equal(ids->exposed, ids->current_uuid) &&
	    !drbd_uuid_equal(ids->exposed, exposed->created))
		return true;
	if (exposed->predecessors[0])
		return !uuid_list_has(exposed->predecessors,
				      view->current_uuid);
	return exposed->released &&
	       !drbd_peer_has_uuid(view, exposed->released);
}

/*
 * The peer's disk state to assume on connect. With the UUID that this diskless
 * Primary exposes, the peer becomes UpToDate (see follow_diskless_primary())
 * but reports that only later. Writes until then must be replicated to it, not
 * marked out of sync. If it stays Outdated (see outdated_beside_primary()), the
 * state that it sends after every connect corrects this, and it refuses reads.
 */
enum drbd_disk drbd_diskless_peer_disk(const struct drbd_uuids *ids,
				       const struct drbd_uuid_env *env,
				       int peer, enum drbd_disk disk)
{
	const struct drbd_peer_uuids *view = env->peer[peer].uuids;

	if (env->role == DRBD_ROLE_PRIMARY && env->disk < DRBD_D_NEGOTIATING &&
	    (disk == DRBD_D_OUTDATED || disk == DRBD_D_CONSISTENT) &&
	    drbd_uuid_equal(view->current_uuid, ids->exposed) &&
	    !(view->flags & DRBD_UUID_FLAG_SYNC_TARGET))
		return DRBD_D_UP_TO_DATE;
	return disk;
}
