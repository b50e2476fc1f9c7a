// SPDX-License-Identifier: GPL-2.0-only
/*
 * Data generation UUIDs of a device
 *
 * The contents of two disks do not tell which is newer. So whenever a Primary
 * continues without a node that had the same data, it rotates its current UUID.
 * For each node left behind it keeps the old one as a bitmap UUID, together
 * with a bitmap of the changes since. When that node returns, the place where
 * its current UUID is found determines the direction of the resync and the
 * bitmap to use.
 *
 * The aim is that if two nodes differ, one of them has the out-of-sync bits
 * and a bitmap UUID that matches the other's data. Extra rotations are
 * harmless, so slots are filled even for nodes never seen. A UUID dropped from
 * a slot goes to the history, where it still proves a common ancestor.
 *
 * Terms: a node is "left behind" if it keeps the old generation. The "exposed"
 * UUID is that of the data that applications last saw. A peer's "view" is the
 * UUID set that it last sent us. The caller holds the state lock.
 */

#include <linux/bitfield.h>
#include <linux/bitops.h>
#include <linux/bits.h>
#include <linux/minmax.h>
#include <linux/string.h>

#include "superblock_rules.h"
#include "uuid_rules.h"

#define SLOT_IN_USE	(DRBD_MDF_HAVE_BITMAP | DRBD_MDF_NODE_EXISTS)

static u64 uuid_with_primary_bit(u64 uuid, enum drbd_node_role role)
{
	if (role == DRBD_ROLE_PRIMARY && !drbd_uuid_unset(uuid))
		return uuid | DRBD_UUID_PRIMARY;
	return uuid & ~DRBD_UUID_PRIMARY;
}

bool drbd_uuid_in_history(const u64 *history, u64 uuid)
{
	int i;

	for (i = 0; i < DRBD_HISTORY_UUIDS && history[i]; i++) {
		if (drbd_uuid_equal(history[i], uuid))
			return true;
	}
	return false;
}

/* Slots of nonexistent nodes do not count: peers may not get to see them. */
static bool uuid_in_slots(const struct drbd_uuids *ids, u64 uuid)
{
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		if (n != ids->self &&
		    drbd_uuid_equal(ids->slots[n].uuid, uuid) &&
		    ids->slots[n].flags & SLOT_IN_USE)
			return true;
	}
	return false;
}

static void uuid_history_prepend(u64 *history, u64 uuid)
{
	if (history[0])
		memmove(&history[1], &history[0],
			(DRBD_HISTORY_UUIDS - 1) * sizeof(*history));
	history[0] = uuid;
}

static bool uuid_is_fallback(const struct drbd_uuids *ids, u64 uuid)
{
	int n;

	for (n = 0; uuid && n < DRBD_NODES; n++) {
		if (drbd_uuid_equal(ids->slots[n].fallback, uuid))
			return true;
	}
	return false;
}

/* A flapping peer must not push out the UUID that an absent one may have. */
static void uuid_history_keep_fallbacks(struct drbd_uuids *ids)
{
	int i = DRBD_HISTORY_UUIDS - 1;

	while (i > 0 && uuid_is_fallback(ids, ids->history[i]))
		i--;
	swap(ids->history[i], ids->history[DRBD_HISTORY_UUIDS - 1]);
}

/*
 * Add @uuid to the history; returns true if that changed it. A UUID that peers
 * find anyway, as current or bitmap UUID, takes no entry.
 *
 * The first entry is made even if a slot has it. It may be the UUID of the
 * initial ("day 0") data, with which a new node can join at any time. Slots are
 * also overwritten without a push, by drbd_uuid_set_slot(). With that UUID
 * gone, the new node would be refused as having unrelated data.
 */
bool drbd_uuid_push_history(struct drbd_uuids *ids, u64 uuid)
{
	uuid &= ~DRBD_UUID_PRIMARY;
	if (drbd_uuid_unset(uuid) || drbd_uuid_equal(uuid, DRBD_UUID_UNKNOWN) ||
	    drbd_uuid_equal(uuid, ids->current_uuid))
		return false;
	if (ids->history[0] && (uuid_in_slots(ids, uuid) ||
				drbd_uuid_in_history(ids->history, uuid)))
		return false;
	uuid_history_keep_fallbacks(ids);
	uuid_history_prepend(ids->history, uuid);
	return true;
}

/* Mask of the nodes that @view has a slot for, without the unallocated one */
u64 drbd_peer_listed_nodes(const struct drbd_peer_uuids *view)
{
	int unalloc = FIELD_GET(DRBD_UUID_UNALLOC_NODE, view->flags);

	if (view->flags & DRBD_UUID_FLAG_HAS_UNALLOC && unalloc < DRBD_NODES)
		return view->bitmap_mask & ~drbd_node_mask(unalloc);
	return view->bitmap_mask;
}

/* Has a diskless peer reported that it writes to a node other than @self? */
bool drbd_peer_has_other_disk(const struct drbd_peer_uuids *view, int self)
{
	/* A real mask has its high bits set; a Secondary may send 0. */
	return view->node_mask >> DRBD_NODES &&
	       ~(view->node_mask | drbd_node_mask(self));
}

/*
 * Does the peer have generation @uuid or a descendant of it? Also true while it
 * is being resynced to one. Only its disk state tells if the data is usable.
 */
bool drbd_peer_has_uuid(const struct drbd_peer_uuids *view, u64 uuid)
{
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		if (drbd_uuid_is_valid(view->bitmap[n]) &&
		    drbd_uuid_equal(view->bitmap[n], uuid))
			return true;
	}
	return drbd_uuid_equal(view->current_uuid, uuid) ||
	       drbd_uuid_in_history(view->history, uuid);
}

/* Do both nodes have UUIDs, but none in common? */
bool drbd_peer_is_unrelated(const struct drbd_uuids *ids,
			    const struct drbd_peer_uuids *view)
{
	int i;

	if (drbd_uuid_unset(ids->current_uuid) ||
	    drbd_uuid_unset(view->current_uuid))
		return false;
	for (i = 0; i < DRBD_NODES; i++) {
		if (drbd_uuid_is_valid(ids->slots[i].uuid) &&
		    drbd_peer_has_uuid(view, ids->slots[i].uuid))
			return false;
	}
	for (i = 0; i < DRBD_HISTORY_UUIDS && ids->history[i]; i++) {
		if (drbd_peer_has_uuid(view, ids->history[i]))
			return false;
	}
	return !drbd_peer_has_uuid(view, ids->current_uuid);
}

/*
 * Anticipate that a peer adopts @uuid, pushing its old UUID to its history. A
 * resync from that peer may end before it reports this, and this node would
 * then not know the ancestor of its own data.
 */
void drbd_peer_uuids_advance(struct drbd_peer_uuids *view, u64 uuid)
{
	u64 old = view->current_uuid & ~DRBD_UUID_PRIMARY;

	if (!view->advanced_from && !drbd_uuid_equal(old, uuid))
		view->advanced_from = old;
	view->current_uuid = uuid;
	if (!drbd_uuid_unset(old) && !drbd_uuid_equal(old, uuid) &&
	    !drbd_uuid_in_history(view->history, old))
		uuid_history_prepend(view->history, old);
}

/* Set the bitmap UUID of @node; 0 means that it has the current generation. */
void drbd_uuid_set_slot(struct drbd_uuids *ids, int node, u64 uuid, u64 dagtag)
{
	ids->slots[node].uuid = uuid;
	ids->slots[node].dagtag = uuid ? dagtag : 0;
	ids->slots[node].fallback = 0;
	ids->slots[node].delivered = 0;
}

/* Like drbd_uuid_set_slot(), but push the old value to the history. */
void drbd_uuid_replace_slot(struct drbd_uuids *ids, int node, u64 uuid,
			    u64 dagtag)
{
	u64 old = ids->slots[node].uuid;

	drbd_uuid_set_slot(ids, node, uuid, dagtag);
	drbd_uuid_push_history(ids, old);
}

void drbd_uuid_set_exposed(struct drbd_uuids *ids, u64 uuid,
			   enum drbd_node_role role)
{
	if (drbd_uuid_equal(uuid, ids->exposed) ||
	    drbd_uuid_equal(uuid, DRBD_UUID_JUST_CREATED))
		return;
	memmove(ids->last_exposed + 1, ids->last_exposed,
		sizeof(ids->last_exposed) - sizeof(uuid));
	ids->last_exposed[0] = ids->exposed;
	ids->reported = 0;
	ids->exposed = uuid_with_primary_bit(uuid, role);
}

/* Set the current and the exposed UUID, with the Primary bit from @role. */
void drbd_uuid_set_current(struct drbd_uuids *ids, u64 uuid,
			   enum drbd_node_role role)
{
	bool changes = !drbd_uuid_equal(uuid, ids->current_uuid);

	ids->current_uuid = uuid_with_primary_bit(uuid, role);
	if (changes) {
		drbd_uuid_push_history(ids, ids->abandoned);
		ids->abandoned = 0;
		ids->unreachable = 0;
	}
	ids->creator = 0;
	drbd_uuid_set_exposed(ids, uuid, role);
}

/*
 * Update the Primary bit on attach or demotion. A promotion does not set it;
 * the next rotation does.
 */
void drbd_uuid_set_primary(struct drbd_uuids *ids, enum drbd_node_role role)
{
	ids->current_uuid = uuid_with_primary_bit(ids->current_uuid, role);
}

/* The highest dagtag in the slots; new writes must get higher ones. */
u64 drbd_uuid_max_dagtag(const struct drbd_uuids *ids)
{
	u64 dagtag = 0;
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		if (n != ids->self && ids->slots[n].uuid)
			dagtag = max(dagtag, ids->slots[n].dagtag);
	}
	return dagtag;
}

/*
 * Rotation of data generation UUIDs on a node with a disk
 *
 * A Primary must rotate its current UUID before a write that a node with the
 * same data will miss. An extra rotation is harmless, but a missing one makes
 * different disks look equal, so any plausible reason triggers one. A node
 * whose slot already holds an older UUID needs no further rotation, unless it
 * may have got the current UUID since; see absent_node_may_have_uuid().
 */

static unsigned long uuid_used_bitmap_indexes(const struct drbd_uuids *ids)
{
	unsigned long used = 0;
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		int index = ids->slots[n].bitmap_index;

		if (n != ids->self && index >= 0 && index < DRBD_NODES)
			used |= BIT(index);
	}
	return used;
}

/* Take the lowest free index; with at most 31 peers there always is one. */
static int take_free_bitmap_index(unsigned long *used)
{
	int index = __ffs(~*used);

	*used |= BIT(index);
	return index;
}

/* Lowest vacant bitmap slot, which tracks all changes since day 0, or -1 */
int drbd_uuid_free_index(const struct drbd_uuids *ids)
{
	unsigned long used = uuid_used_bitmap_indexes(ids);
	int index = take_free_bitmap_index(&used);

	return index < ids->max_peers ? index : -1;
}

/* Likewise, but only if a node without a bitmap has the bitmap UUID @uuid */
int drbd_uuid_vacant_index(const struct drbd_uuids *ids, u64 uuid)
{
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		if (!(ids->slots[n].flags & DRBD_MDF_HAVE_BITMAP) &&
		    drbd_uuid_equal(ids->slots[n].uuid, uuid))
			return drbd_uuid_free_index(ids);
	}
	return -1;
}

/* The UUID that the node has if it missed one that it was to adopt, or 0 */
u64 drbd_uuid_fallback(const struct drbd_uuid_slot *slot)
{
	return slot->uuid || slot->fallback ? slot->fallback : slot->confirmed;
}

/* The UUID to revert to if the node has not got the current one, or 0 */
u64 drbd_uuid_last_confirmed(const struct drbd_uuid_slot *slot)
{
	return slot->uuid ? slot->fallback : slot->confirmed;
}

/* Mask of the other nodes that may have a disk; a far node always may. */
u64 drbd_uuid_other_disks(const struct drbd_uuids *ids,
			  const struct drbd_uuid_env *env)
{
	u64 mask = 0;
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		if (n != ids->self && ids->slots[n].flags & SLOT_IN_USE &&
		    !env->peer[n].no_bitmap)
			mask |= drbd_node_mask(n);
	}
	return mask;
}

/* Is this peer left behind by a new generation? */
static bool uuid_peer_left_behind(const struct drbd_uuid_peer *peer,
				  const struct drbd_uuid_slot *slot, bool weak)
{
	/* Intentionally diskless: there is no bitmap to go with a UUID. */
	if (peer->disk == DRBD_D_DISKLESS &&
	    !(slot->flags & DRBD_MDF_HAVE_BITMAP))
		return false;
	if (weak)
		return true;
	/* drbd_state_blocks_new_io() holds writes back while it negotiates. */
	return peer->disk <= DRBD_D_UNKNOWN && peer->disk != DRBD_D_NEGOTIATING;
}

/* Like drbd_uuid_save_in_slots(), but leave the slots in @keep alone. */
static u64 uuid_save_in_slots(struct drbd_uuids *ids,
			      const struct drbd_uuid_env *env, u64 weak,
			      u64 keep, u64 dagtag, u64 fresh)
{
	u64 prev = drbd_uuid_unset(ids->current_uuid) ? fresh :
							ids->current_uuid;
	unsigned long used = uuid_used_bitmap_indexes(ids);
	u64 behind = 0;
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		struct drbd_uuid_slot *slot = &ids->slots[n];
		const struct drbd_uuid_peer *peer = &env->peer[n];
		u64 fallback = drbd_uuid_fallback(slot);

		if (n == ids->self || keep & drbd_node_mask(n) ||
		    (slot->uuid && slot->uuid != prev))
			continue;
		if (peer->configured) {
			if (!uuid_peer_left_behind(peer, slot,
						   weak & drbd_node_mask(n)))
				continue;
			behind |= drbd_node_mask(n);
		} else {
			int index = slot->bitmap_index;

			if (index < 0)
				index = take_free_bitmap_index(&used);
			if (index < ids->max_peers)
				behind |= drbd_node_mask(n);
		}
		drbd_uuid_set_slot(ids, n, prev, dagtag);
		slot->fallback = fallback;
		if (env->kept_primary & drbd_node_mask(n))
			slot->uuid |= DRBD_UUID_PRIMARY;
	}
	return behind;
}

/**
 * drbd_uuid_save_in_slots() - save the current UUID for nodes left behind
 * @ids: the UUID set
 * @env: peer states
 * @weak: nodes that do not get the Primary's writes
 * @dagtag: dagtag of the resource
 * @fresh: a random UUID, used if the current one is unset
 *
 * Slots with an older UUID keep it, since their bitmaps started with it.
 * Unconfigured node ids get one too, so that a node that joins later with the
 * day-0 data is recognized; they only count if a bitmap slot tracks them. A
 * slot that differs only in DRBD_UUID_PRIMARY is kept too, because the
 * after-sb-0pri policies read from that bit which role this node had.
 *
 * Return: mask of the nodes that are left behind and count.
 */
u64 drbd_uuid_save_in_slots(struct drbd_uuids *ids,
			    const struct drbd_uuid_env *env, u64 weak,
			    u64 dagtag, u64 fresh)
{
	return uuid_save_in_slots(ids, env, weak, 0, dagtag, fresh);
}

/*
 * Is there a current UUID and no other one? Management software may create all
 * disks with the same "day 0" UUID. Slots that hold the current UUID do not end
 * day 0, as drbd_uuid_save_in_slots() can fill them without a rotation.
 */
bool drbd_uuid_is_day0(const struct drbd_uuids *ids)
{
	int n;

	if (drbd_uuid_unset(ids->current_uuid) ||
	    memchr_inv(ids->history, 0, sizeof(ids->history)))
		return false;
	for (n = 0; n < DRBD_NODES; n++) {
		u64 uuid = ids->slots[n].uuid;

		if (n != ids->self && uuid &&
		    !drbd_uuid_equal(uuid, ids->current_uuid))
			return false;
	}
	return true;
}

/* May an absent node have the current UUID although its slot was kept? */
static bool absent_node_may_have_uuid(const struct drbd_uuids *ids,
				      const struct drbd_uuid_env *env)
{
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		const struct drbd_uuid_peer *peer = &env->peer[n];

		/* Others can resync a node that is unknown here at any time. */
		if (!peer->configured && n != ids->self &&
		    ids->slots[n].flags & SLOT_IN_USE)
			return true;
		if (!peer->configured)
			continue;
		if (drbd_uuid_connected(peer)) {
			/* Its vote can overtake the reports of a resync. */
			if (peer->proto >= 110 &&
			    (peer->disk == DRBD_D_OUTDATED ||
			     peer->disk == DRBD_D_CONSISTENT))
				return true;
			/* Its disk is absent all the same if it is detached. */
			if (peer->disk >= DRBD_D_NEGOTIATING ||
			    !(ids->slots[n].flags & DRBD_MDF_HAVE_BITMAP))
				continue;
		} else if (peer->disk == DRBD_D_INCONSISTENT ||
			   drbd_uuid_equal(peer->told, ids->current_uuid)) {
			/* Its resync may have ended just before it was lost. */
			return true;
		}
		/* The slot differs only in DRBD_UUID_PRIMARY. */
		if (drbd_uuid_equal(ids->slots[n].uuid, ids->current_uuid))
			return true;
		/* Others may have resynced it without our knowledge. */
		if (drbd_uuid_equal(ids->attached, ids->current_uuid))
			return true;
	}
	/* A node that was forgotten in this generation still has its disk. */
	return env->removed && drbd_uuid_equal(ids->attached, ids->current_uuid);
}

/*
 * The current UUID has just replaced @old. Record which peers are to adopt it
 * too, but have yet to confirm that. Peers with a protocol version below 124
 * need not send a confirmation, so they are left out.
 */
void drbd_uuid_mark_unconfirmed(struct drbd_uuids *ids,
				const struct drbd_uuid_env *env, u64 old)
{
	int n;

	memmove(ids->previous + 1, ids->previous,
		sizeof(ids->previous) - sizeof(old));
	ids->previous[0] = old;
	for (n = 0; n < DRBD_NODES; n++) {
		const struct drbd_uuid_peer *peer = &env->peer[n];
		struct drbd_uuid_slot *slot = &ids->slots[n];

		if (slot->uuid)
			continue;
		/* It has lost the Primary, which has yet to notice. */
		if (peer->disk == DRBD_D_CONSISTENT)
			slot->fallback = drbd_uuid_fallback(slot) ?: old;
		if (peer->disk != DRBD_D_UP_TO_DATE || peer->proto < 124 ||
		    !peer->uuids ||
		    drbd_peer_has_uuid(peer->uuids, ids->current_uuid))
			slot->confirmed = 0;
		else if (!slot->confirmed)
			slot->confirmed = old;
	}
}

/* Mask of the peers that have yet to confirm the current UUID */
u64 drbd_uuid_unconfirmed_peers(const struct drbd_uuids *ids)
{
	u64 nodes = 0;
	int node;

	for (node = 0; node < DRBD_NODES; node++) {
		if (!ids->slots[node].uuid && ids->slots[node].confirmed)
			nodes |= drbd_node_mask(node);
	}
	return nodes;
}

/* Number of rotations since @uuid was current, or INT_MAX if that is unknown */
static int uuid_age(const struct drbd_uuids *ids, u64 uuid)
{
	int n;

	if (drbd_uuid_equal(uuid, ids->current_uuid))
		return 0;
	for (n = 0; n < DRBD_PREVIOUS_UUIDS; n++) {
		if (drbd_uuid_equal(uuid, ids->previous[n]))
			return n + 1;
	}
	return INT_MAX;
}

/*
 * @nodes have received @uuid. That does not count for one that has confirmed a
 * later UUID. Returns true if a slot has changed. This runs for every write, so
 * it only visits the slots of @nodes.
 */
bool drbd_uuid_confirm(struct drbd_uuids *ids, u64 uuid, u64 nodes)
{
	int age = uuid ? uuid_age(ids, uuid) : INT_MAX;
	bool changed = false;

	if (age == INT_MAX)
		return false;
	/* The mask of a P_PEER_ACK has more bits than there are slots. */
	nodes &= GENMASK_ULL(DRBD_NODES - 1, 0);
	for (; nodes; nodes &= nodes - 1) {
		struct drbd_uuid_slot *slot = &ids->slots[__ffs64(nodes)];

		if (slot->fallback && uuid_age(ids, slot->fallback) > age) {
			slot->fallback = 0;
			changed |= !slot->uuid;
		}
		if (!slot->confirmed || slot->uuid ||
		    (age && uuid_age(ids, slot->confirmed) <= age))
			continue;
		slot->confirmed = age ? ids->previous[age - 1] : 0;
		changed = true;
	}
	return changed;
}

/*
 * An 8.4 peer is only sent its own slot and two entries of the history. After a
 * rotation from @old, choose these two so that it finds its data.
 *
 * If the slot holds the sync UUID of an interrupted resync, the peer may have
 * missed P_SYNC_UUID and still have the previous bitmap UUID, or have
 * finished and adopted the current UUID of that time. Keep that current UUID in
 * history[0] and the previous bitmap UUID in history[1]; either peer then gets
 * a full resync. The sync UUID is derived from the previous bitmap UUID, so
 * this case is recognized even if the peer's protocol is not known.
 *
 * Otherwise send @old and a copy of the bitmap UUID. 8.4 does not look for our
 * bitmap UUID in its history, and could take a split brain for unrelated data.
 */
static void keep_history_for_84(struct drbd_uuids *ids,
				const struct drbd_uuid_env *env, u64 old)
{
	u64 *history = ids->history;
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		u64 slot = ids->slots[n].uuid;
		u64 before = slot - DRBD_UUID_SYNC_OFFSET;
		int proto = env->peer[n].proto;
		bool is_84 = proto && proto <= DRBD_PROTO_84_MAX;

		if (!env->peer[n].configured || !slot ||
		    drbd_uuid_equal(slot, old) ||
		    drbd_uuid_equal(history[1], before))
			continue;
		if (drbd_uuid_equal(history[2], before)) {
			/* @old was pushed in front of the two; move it back. */
			swap(history[0], history[1]);
			swap(history[1], history[2]);
		} else if (drbd_uuid_equal(history[0], before) ||
			   (is_84 && !drbd_uuid_in_history(history, old))) {
			uuid_history_prepend(history, old & ~DRBD_UUID_PRIMARY);
		}
		if (is_84 && !drbd_uuid_in_history(history, before) &&
		    !drbd_uuid_equal(history[1], slot)) {
			uuid_history_prepend(history,
					     slot & ~DRBD_UUID_PRIMARY);
			swap(history[0], history[1]);
		}
	}
}

/*
 * Rotate the current UUID to @random[1]; @random[0] stands in for an unset old
 * one. @weak nodes are left behind even if their disks are UpToDate. The caller
 * writes the metadata before it announces the new UUID.
 *
 * Returns false and keeps the UUID if no node is left behind, no absent one may
 * have it, and it is not that of day 0. The slots of unused node ids may have
 * been filled even then.
 */
bool drbd_uuid_rotate(struct drbd_uuids *ids, const struct drbd_uuid_env *env,
		      u64 weak, u64 dagtag, const u64 random[2])
{
	bool day0 = drbd_uuid_is_day0(ids);
	u64 old = ids->current_uuid;
	u64 got = drbd_uuid_save_in_slots(ids, env, weak, dagtag, random[0]);

	if (!got && !day0 && !absent_node_may_have_uuid(ids, env))
		return false;
	drbd_uuid_set_current(ids, random[1], env->role);
	ids->creator = ids->self;
	/*
	 * Leave @old to the slots if a node is left behind with it, in a slot
	 * that peers get to see. Unless it is that of day 0, it then needs no
	 * entry even in an empty history.
	 */
	if (!got || day0 || !uuid_in_slots(ids, old))
		drbd_uuid_push_history(ids, old);
	if (!drbd_uuid_unset(old))
		keep_history_for_84(ids, env, old);
	drbd_uuid_mark_unconfirmed(ids, env, old);
	return true;
}

/*
 * For the new-current-uuid command. All slots are cleared first, including
 * unconfigured ones: a node that joins later could match one whose bitmap has
 * been cleared. Returns the result of drbd_uuid_rotate().
 */
bool drbd_uuid_rotate_by_admin(struct drbd_uuids *ids,
			       const struct drbd_uuid_env *env, u64 dagtag,
			       const u64 random[2])
{
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		if (n != ids->self)
			drbd_uuid_replace_slot(ids, n, 0, dagtag);
	}
	return drbd_uuid_rotate(ids, env, 0, dagtag, random);
}

/*
 * May a sync target still assume that peers have yet to confirm its UUID? The
 * source may have got confirmations that it has missed. That is harmless if no
 * disk has an older generation, from which such a peer could be replaced.
 */
bool drbd_uuid_keeps_unconfirmed(const struct drbd_uuids *ids,
				 const struct drbd_uuid_env *env,
				 const struct drbd_peer_uuids *view)
{
	u64 disks = drbd_uuid_other_disks(ids, env);
	u64 uuid = ids->current_uuid;
	int n;

	/* The start of a resync sets the slots of absent peers to @uuid. */
	for (n = 0; n < DRBD_NODES; n++) {
		if (!(disks & drbd_node_mask(n)))
			continue;
		if (!drbd_uuid_equal(ids->slots[n].uuid ?: uuid, uuid) ||
		    !drbd_uuid_equal(view->bitmap[n] ?: uuid, uuid))
			return false;
	}
	return drbd_uuid_equal(view->current_uuid, uuid);
}

/*
 * This node becomes sync target of @source, running or paused. A disk without
 * data adopts the source's bitmap UUID for it, so that an interrupted initial
 * resync can be resumed. Other nodes are left behind once data arrives.
 *
 * The superblock only has room for the last confirmed UUID in an empty slot. So
 * if the resync keeps that record, leave those slots empty. After a restart,
 * the Inconsistent disk could not give up an unused generation otherwise.
 */
void drbd_uuid_start_target(struct drbd_uuids *ids,
			    const struct drbd_uuid_env *env, int source,
			    u64 dagtag, u64 fresh)
{
	const struct drbd_peer_uuids *view = env->peer[source].uuids;
	u64 mine = view->bitmap[ids->self];
	u64 exposed = ids->exposed;
	u64 keep = 0;
	int n;

	/* If the source is in its own initial resync, @mine is only random. */
	if (drbd_uuid_unset(ids->current_uuid) && drbd_uuid_is_valid(mine) &&
	    env->peer[source].disk != DRBD_D_INCONSISTENT) {
		drbd_uuid_set_current(ids, mine, env->role);
		/* Applications see the source's data, which is newer. */
		ids->exposed = exposed;
		/*
		 * Only the source may know this UUID. As a bitmap UUID, and
		 * with no history, it shows the other nodes that this disk is
		 * in its first resync. So drop the @fresh of an earlier call.
		 */
		memset(ids->history, 0, sizeof(ids->history));
		drbd_uuid_set_slot(ids, source, 0, 0);
		for (n = 0; n < DRBD_NODES; n++) {
			if (n != ids->self && n != source &&
			    !drbd_uuid_equal(mine, view->current_uuid))
				drbd_uuid_set_slot(ids, n, ids->current_uuid,
						   dagtag);
		}
	}
	if (drbd_uuid_keeps_unconfirmed(ids, env, view))
		keep = drbd_uuid_unconfirmed_peers(ids);
	uuid_save_in_slots(ids, env, 0, keep, dagtag, fresh);
}

/*
 * Another source, which does not know the UUID adopted above, takes over the
 * initial resync. That UUID may be newer than its data, and must not end up in
 * the history. Returns false if there is none, or if the first resync has
 * finished meanwhile.
 */
bool drbd_uuid_restart_initial_sync(struct drbd_uuids *ids)
{
	int n;

	if (drbd_uuid_unset(ids->current_uuid) || ids->history[0])
		return false;
	for (n = 0; n < DRBD_NODES; n++) {
		if (drbd_uuid_equal(ids->slots[n].uuid, ids->current_uuid))
			drbd_uuid_set_slot(ids, n, 0, 0);
	}
	ids->current_uuid = DRBD_UUID_JUST_CREATED;
	return true;
}

/*
 * Create the UUID that an 8.4 sync target has during the resync. Send it with
 * P_SYNC_UUID once it is on stable storage.
 */
u64 drbd_uuid_start_source_84(struct drbd_uuids *ids, int target, u64 dagtag,
			      u64 fresh)
{
	u64 old = ids->slots[target].uuid;
	u64 uuid = drbd_uuid_unset(old) ? fresh : old + DRBD_UUID_SYNC_OFFSET;

	drbd_uuid_replace_slot(ids, target, uuid, dagtag);
	/*
	 * A target that misses the packet keeps @old. It gets a bitmap resync
	 * if it finds that in history[0], and a full one for history[1].
	 */
	if (drbd_uuid_in_history(ids->history, old) &&
	    !drbd_uuid_equal(ids->history[0], old))
		uuid_history_prepend(ids->history, old & ~DRBD_UUID_PRIMARY);
	return uuid;
}

/*
 * Handle P_SYNC_UUID. The 8.4 source sends no P_UUIDS with its new bitmap UUID,
 * so update our copy of its UUIDs as well.
 */
void drbd_uuid_got_sync_uuid(struct drbd_uuids *ids,
			     const struct drbd_uuid_env *env, int source,
			     u64 uuid)
{
	struct drbd_peer_uuids *view = env->peer[source].uuids;

	drbd_uuid_set_current(ids, uuid, env->role);
	drbd_uuid_set_slot(ids, source, 0, 0);
	if (!view || drbd_uuid_equal(view->bitmap[ids->self], uuid))
		return;
	if (drbd_uuid_is_valid(view->bitmap[ids->self]))
		uuid_history_prepend(view->history, view->bitmap[ids->self]);
	view->bitmap[ids->self] = uuid;
}

/* Give @node the bitmap UUID that goes with a vacant bitmap slot. */
void drbd_uuid_track_day0(struct drbd_uuids *ids, int node)
{
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		const struct drbd_uuid_slot *unused = &ids->slots[n];

		if (n != ids->self && n != node && unused->bitmap_index == -1 &&
		    !unused->flags) {
			drbd_uuid_set_slot(ids, node, unused->uuid,
					   unused->dagtag);
			return;
		}
	}
}

/*
 * Free the slot of @node, keeping the flags in @keep (0 to forget the node). A
 * slot without flags goes back to tracking day 0; the caller has already copied
 * the bitmap of a vacant slot.
 */
void drbd_uuid_forget_peer(struct drbd_uuids *ids, int node, u32 keep)
{
	struct drbd_uuid_slot *slot = &ids->slots[node];
	int n;

	/* A node that only gives up its disk still counts as a tiebreaker. */
	if (slot->flags & DRBD_MDF_PEER_DEVICE_SEEN)
		slot->flags |= DRBD_MDF_NODE_EXISTS;
	slot->flags &= keep & ~DRBD_MDF_HAVE_BITMAP;
	slot->bitmap_index = -1;
	/* Nothing can wait for the newer data that the node may have had. */
	for (n = 0; n < DRBD_NODES; n++)
		ids->slots[n].stale_tag = 0;
	/* The node may have resynced an absent one to our current UUID. */
	ids->attached = ids->current_uuid;
	/* Keep the UUID in the history: other nodes may have that data. */
	drbd_uuid_replace_slot(ids, node, 0, 0);
	if (!slot->flags)
		drbd_uuid_track_day0(ids, node);
}

/* Building the UUID packet for a peer */

/*
 * Is one of two connected nodes attaching a disk that is yet to be compared?
 * @peer_disk leaves Negotiating when this node has compared, which may be
 * before it sends its own UUIDs. So go by @reported, the peer's last P_STATE.
 */
bool drbd_uuid_either_attaches(enum drbd_disk disk, enum drbd_disk peer_disk,
			       enum drbd_disk reported)
{
	return disk == DRBD_D_NEGOTIATING ||
	       (disk > DRBD_D_INCONSISTENT && peer_disk >= DRBD_D_NEGOTIATING &&
		reported <= DRBD_D_NEGOTIATING);
}

/*
 * The basic DRBD_UUID_FLAG_* for a peer.
 *
 * If both nodes send RECONNECT, there is no resync and the bits are dropped. A
 * node whose bits stand for writes that a peer of the same generation lacks
 * therefore sends PRIMARY_LOST_QUORUM instead, which makes it the source. Bits
 * can also be left over from resyncs, so @missing needs a reason:
 * - @primary, @lost_quorum: this node lost quorum together with the peer and
 *   could not rotate its UUID, or the peer got this generation from a third
 *   node;
 * - @unstable: a Primary's peer acks said that the peer missed the writes;
 * - @orphaned: two nodes that lose their Primary normally tell each other how
 *   many of its writes they got, and resync the rest ("reconciliation"). They
 *   do not if that Primary is back, or was lost together with others;
 * - @synced: our sync source may have had more of a lost Primary's last writes
 *   than the peer;
 * - @attach: a detached disk missed writes without a lost connection.
 */
u64 drbd_uuid_own_flags(const struct drbd_uuid_flag_input *own)
{
	bool owes = own->settled ||
		    (own->missing &&
		     (own->primary || own->lost_quorum || own->synced ||
		      own->unstable || own->orphaned || own->attach));
	u64 flags = 0;

	if (own->discard)
		flags |= DRBD_UUID_FLAG_DISCARD_MY_DATA;
	if (own->inconsistent)
		flags |= DRBD_UUID_FLAG_INCONSISTENT;
	if (own->crashed)
		flags |= DRBD_UUID_FLAG_CRASHED_PRIMARY;
	if (own->lost_quorum || owes)
		flags |= DRBD_UUID_FLAG_PRIMARY_LOST_QUORUM;
	if (own->was_connected && !own->crashed && !owes)
		flags |= DRBD_UUID_FLAG_RECONNECT;
	return flags;
}

/*
 * On becoming stable, should this node claim to have writes that peer @to lacks
 * (drbd_uuid_flag_input.settled)? @bits is drbd_bm_has_writes() for it.
 *
 * If both claim, the tie-breaker of their connection picks the source. Three
 * nodes could then become each other's targets, with no good copy left. So the
 * lower node id claims, and the higher one only if the peer will not: it has no
 * bits, and no third Primary can have set any since it said so, or it has sent
 * GOT_STABLE without a claim. The higher one also defers while a third node has
 * bits for it, as that node may claim and make it a target.
 */
bool drbd_uuid_claims_newer(const struct drbd_uuids *ids,
			    const struct drbd_uuid_env *env, int to, bool bits)
{
	const struct drbd_uuid_peer *peer = &env->peer[to];
	int n;

	if (!bits || env->disk != DRBD_D_UP_TO_DATE ||
	    peer->disk != DRBD_D_UP_TO_DATE || !peer->uuids ||
	    !drbd_uuid_equal(peer->uuids->current_uuid, ids->current_uuid))
		return false;
	if (ids->self < to)
		return true;
	for (n = 0; n < DRBD_NODES; n++) {
		const struct drbd_uuid_peer *third = &env->peer[n];

		if (n != to && third->disk == DRBD_D_UP_TO_DATE &&
		    third->uuids && third->uuids->dirty_bits)
			return false;
	}
	if (!peer->uuids->dirty_bits)
		return peer->uuids->flags & DRBD_UUID_FLAG_STABLE ||
		       env->role == DRBD_ROLE_PRIMARY;
	return peer->uuids->flags & DRBD_UUID_FLAG_GOT_STABLE &&
	       !(peer->uuids->flags & DRBD_UUID_FLAG_PRIMARY_LOST_QUORUM);
}

/*
 * Did @from send its UUIDs before it learned that this node was promoted and
 * has a new current UUID? It did if it calls itself stable. GOT_STABLE alone
 * counts too: that packet was due before the promotion, if built after it. We
 * have no bitmap UUID for @from, so it is going to adopt the new UUID;
 * comparing its old one would start a needless resync.
 */
bool drbd_uuid_crossed_promotion(const struct drbd_uuids *ids,
				 const struct drbd_uuid_env *env, int from)
{
	const u64 stable = DRBD_UUID_FLAG_STABLE | DRBD_UUID_FLAG_GOT_STABLE;
	const struct drbd_uuid_peer *peer = &env->peer[from];

	return env->role == DRBD_ROLE_PRIMARY &&
	       peer->role == DRBD_ROLE_SECONDARY &&
	       env->disk == DRBD_D_UP_TO_DATE && peer->disk == env->disk &&
	       peer->uuids->flags & stable && !ids->slots[from].uuid &&
	       !drbd_uuid_equal(peer->uuids->current_uuid, ids->current_uuid);
}

/*
 * The current UUID to send to @to. The sync target of a third node sends that
 * of its source, and sets DRBD_UUID_FLAG_SYNC_TARGET in @flags (may be NULL).
 * Using the local UUID would start a resync that the running one obsoletes.
 */
u64 drbd_uuid_to_send(const struct drbd_uuids *ids,
		      const struct drbd_uuid_env *env, int to, u64 *flags)
{
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		const struct drbd_uuid_peer *peer = &env->peer[n];

		if (n == to || !peer->configured || !peer->uuids ||
		    peer->repl != DRBD_R_SYNC_TARGET)
			continue;
		if (flags)
			*flags |= DRBD_UUID_FLAG_SYNC_TARGET;
		return peer->uuids->current_uuid;
	}
	return ids->current_uuid;
}

/*
 * Must the UUIDs be sent to @to again, because the current one has changed or
 * the node has become stable? Not on a diskless Primary, which sends a new UUID
 * when it creates it.
 *
 * It may also have sent an older one on purpose; see
 * drbd_diskless_check_sent().
 */
bool drbd_uuid_stale(const struct drbd_uuids *ids,
		     const struct drbd_uuid_env *env, int to)
{
	u64 told = env->peer[to].told;

	if (env->disk >= DRBD_D_NEGOTIATING)
		return (!env->peer[to].told_stable && drbd_uuid_stable(env)) ||
		       !drbd_uuid_equal(told,
					drbd_uuid_to_send(ids, env, to, NULL));
	return env->role == DRBD_ROLE_SECONDARY &&
	       !drbd_uuid_equal(told, ids->exposed);
}

/*
 * The bitmap UUID to send for @node. 0 would claim that it has the same
 * generation, so send DRBD_UUID_UNKNOWN while still resyncing from it.
 */
u64 drbd_uuid_slot_as_sent(const struct drbd_uuids *ids,
			   const struct drbd_uuid_env *env, int node)
{
	const struct drbd_uuid_peer *peer = &env->peer[node];
	u64 uuid = ids->slots[node].uuid;

	if (node == ids->self)
		return 0;
	if (uuid || !peer->configured || !peer->uuids)
		return uuid;
	if (peer->repl != DRBD_R_SYNC_TARGET &&
	    peer->repl != DRBD_R_PAUSED_SYNC_T)
		return 0;
	if (!peer->uuids->current_uuid ||
	    drbd_uuid_equal(peer->uuids->current_uuid, ids->current_uuid))
		return 0;
	return DRBD_UUID_UNKNOWN;
}

/*
 * Mask of the node ids whose bitmap UUIDs are sent to @to. It includes the
 * local id, where peers look for a 0 after a resync. A bitmap that no node has
 * been given yet ("vacant") holds all changes since day 0, and can serve a new
 * node. One unused node id with that bitmap UUID is sent for it; @unalloc
 * returns the id or -1.
 */
u64 drbd_uuid_sent_mask(const struct drbd_uuids *ids, int to, int proto,
			int *unalloc)
{
	bool may_unalloc = proto >= 116 && drbd_uuid_free_index(ids) >= 0;
	u64 mask = drbd_node_mask(ids->self);
	int n;

	*unalloc = -1;
	for (n = 0; n < DRBD_NODES; n++) {
		const struct drbd_uuid_slot *slot = &ids->slots[n];

		if (n == ids->self)
			continue;
		if (slot->flags & SLOT_IN_USE) {
			mask |= drbd_node_mask(n);
		} else if (may_unalloc && *unalloc < 0 && n != to &&
			   slot->uuid) {
			*unalloc = n;
			mask |= drbd_node_mask(n);
		}
	}
	return mask;
}

/* A node is stable if it is Primary or has no Primary neighbor. */
bool drbd_uuid_stable(const struct drbd_uuid_env *env)
{
	return env->role == DRBD_ROLE_PRIMARY || !drbd_uuid_authoritative(env);
}

/* Is the local disk the only UpToDate one known, with a Primary neighbor? */
bool drbd_uuid_last_disk(const struct drbd_uuid_env *env)
{
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		if (drbd_uuid_connected(&env->peer[n]) &&
		    env->peer[n].disk == DRBD_D_UP_TO_DATE)
			return false;
	}
	return env->disk == DRBD_D_UP_TO_DATE && !drbd_uuid_stable(env);
}

/* Mask of the connected Primaries */
u64 drbd_uuid_authoritative(const struct drbd_uuid_env *env)
{
	u64 mask = 0;
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		if (drbd_uuid_connected(&env->peer[n]) &&
		    env->peer[n].role == DRBD_ROLE_PRIMARY)
			mask |= drbd_node_mask(n);
	}
	return mask;
}

/* Mask of the peers that are Primary and have an UpToDate disk */
u64 drbd_uuid_good_primaries(const struct drbd_uuid_env *env)
{
	u64 mask = 0;
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		if (env->peer[n].role == DRBD_ROLE_PRIMARY &&
		    env->peer[n].disk == DRBD_D_UP_TO_DATE)
			mask |= drbd_node_mask(n);
	}
	return mask;
}

/*
 * Mask of the nodes that do not get this node's writes: all but the reachable
 * ones with usable data. The bits of nonexistent node ids are set, up to 63.
 */
u64 drbd_uuid_weak_nodes(const struct drbd_uuid_env *env, int self)
{
	u64 strong = env->disk == DRBD_D_UP_TO_DATE ? drbd_node_mask(self) : 0;
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		if (!env->peer[n].configured)
			continue;
		switch (env->peer[n].disk) {
		case DRBD_D_INCONSISTENT:
			/* Disconnected peers keep this state, too. */
			if (drbd_uuid_connected(&env->peer[n]))
				strong |= drbd_node_mask(n);
			break;
		case DRBD_D_CONSISTENT:
			/* A Primary sends it nothing. */
			if (env->role != DRBD_ROLE_PRIMARY)
				strong |= drbd_node_mask(n);
			break;
		case DRBD_D_NEGOTIATING:
		case DRBD_D_UP_TO_DATE:
			strong |= drbd_node_mask(n);
			break;
		default:
			break;
		}
	}
	return ~strong;
}

/* Is the local disk or that of a readable peer UpToDate? */
bool drbd_uuid_data_accessible(const struct drbd_uuid_env *env)
{
	int n;

	if (env->disk == DRBD_D_UP_TO_DATE)
		return true;
	for (n = 0; n < DRBD_NODES; n++) {
		const struct drbd_uuid_peer *peer = &env->peer[n];

		if (peer->configured && peer->remote_read &&
		    peer->disk == DRBD_D_UP_TO_DATE)
			return true;
	}
	return false;
}

/*
 * Build the UUIDs for peer @to, adding to the given DRBD_UUID_FLAG_* @flags.
 * For protocols below 110, the caller only sends the peer's slot, two history
 * entries and DRBD_UUID_FLAGS_84.
 */
void drbd_uuid_build_packet(const struct drbd_uuids *ids,
			    const struct drbd_uuid_env *env, int to,
			    u64 dirty_bits, u64 flags,
			    struct drbd_peer_uuids *out)
{
	bool stable = drbd_uuid_stable(env);
	int unalloc, n;

	out->current_uuid = drbd_uuid_to_send(ids, env, to, &flags);
	out->dirty_bits = dirty_bits;
	if (stable)
		flags |= DRBD_UUID_FLAG_STABLE;
	out->node_mask = stable ? 0 : drbd_uuid_authoritative(env);
	/* A Primary sends its weak nodes on connect and with a new UUID. */
	if ((env->role == DRBD_ROLE_PRIMARY &&
	     !drbd_uuid_connected(&env->peer[to])) ||
	    (flags & DRBD_UUID_FLAG_NEW_DATAGEN))
		out->node_mask = drbd_uuid_weak_nodes(env, ids->self);
	out->bitmap_mask =
		drbd_uuid_sent_mask(ids, to, env->peer[to].proto, &unalloc);
	for (n = 0; n < DRBD_NODES; n++) {
		out->bitmap[n] = DRBD_UUID_UNKNOWN;
		if (out->bitmap_mask & drbd_node_mask(n))
			out->bitmap[n] = drbd_uuid_slot_as_sent(ids, env, n);
	}
	if (unalloc >= 0)
		flags |= DRBD_UUID_FLAG_HAS_UNALLOC |
			 FIELD_PREP(DRBD_UUID_UNALLOC_NODE, (u64)unalloc);
	out->flags = flags;
	memcpy(out->history, ids->history, sizeof(out->history));
	/* A diskless peer with the abandoned UUID would reject other data. */
	if (env->peer[to].no_bitmap && ids->abandoned)
		uuid_history_prepend(out->history,
				     ids->abandoned & ~DRBD_UUID_PRIMARY);
}

/*
 * Fall back to a full resync if the node whose bitmap is to be copied has been
 * resynced or forgotten since the decision.
 */
void drbd_bitmap_op_recheck(struct drbd_bitmap_todo *todo,
			    const struct drbd_uuids *ids, u64 partial)
{
	if (todo->op == DRBD_BITMAP_COPY &&
	    ((partial & drbd_node_mask(todo->from)) ||
	     !(ids->slots[todo->from].flags & DRBD_MDF_HAVE_BITMAP) ||
	     !drbd_uuid_equal(ids->slots[todo->from].uuid, todo->from_uuid)))
		todo->op = DRBD_BITMAP_SET;
}

void drbd_uuid_drop_got_stable(struct drbd_got_stable_queue *qs)
{
	qs->first = (qs->first + 1) % DRBD_GOT_STABLE_MAX;
	qs->n--;
}

/*
 * Remember a GOT_STABLE packet (@told) if an answer is likely, that is, if the
 * peer is stable and not resyncing. It compares with that packet, so this node
 * has to compare the answer with it too, even if its UUIDs have changed since.
 * An answer without a record is compared with the present UUIDs. On overflow,
 * the oldest entry is dropped.
 */
void drbd_uuid_record_got_stable(struct drbd_got_stable_queue *qs,
				 const struct drbd_uuids *ids,
				 const struct drbd_uuid_peer *peer,
				 const struct drbd_peer_uuids *told,
				 enum drbd_disk disk)
{
	struct drbd_got_stable_sent *q;

	if (!peer->uuids || !(peer->uuids->flags & DRBD_UUID_FLAG_STABLE) ||
	    peer->repl != DRBD_R_ESTABLISHED)
		return;
	if (qs->n == DRBD_GOT_STABLE_MAX)
		drbd_uuid_drop_got_stable(qs);
	q = &qs->ring[(qs->first + qs->n++) % DRBD_GOT_STABLE_MAX];
	q->ids = *ids;
	q->self = told->current_uuid;
	q->flags = told->flags;
	q->disk = disk;
}
