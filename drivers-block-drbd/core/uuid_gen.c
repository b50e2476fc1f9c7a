// SPDX-License-Identifier: GPL-2.0-only
/*
 * Rotation of data generation UUIDs on a node with a disk
 *
 * A Primary must rotate its current UUID before a write that a node with the
 * same data will miss. An extra rotation is harmless, but a missing one makes
 * different disks look equal, so any plausible reason triggers one. One loss
 * needs only one: a slot that already holds an older UUID identifies that node,
 * and its bitmap has all changes since.
 */

#include <linux/bitops.h>
#include <linux/export.h>
#include <linux/string.h>

#include "uuid_gen.h"

static unsigned long used_indexes(const struct drbd_uuids *ids)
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
static int take_index(unsigned long *used)
{
	int index = __ffs(~*used);

	*used |= BIT(index);
	return index;
}

/* Lowest vacant bitmap slot, which tracks all changes since day 0, or -1 */
int drbd_uuid_free_index(const struct drbd_uuids *ids)
{
	unsigned long used = used_indexes(ids);
	int index = take_index(&used);

	return index < ids->max_peers ? index : -1;
}
EXPORT_SYMBOL_GPL(drbd_uuid_free_index);

/* Is this peer left behind by a new generation? */
static bool stays_behind(const struct drbd_uuid_peer *peer, const struct drbd_uuid_slot *slot,
			 bool weak)
{
	/* Connected, and never had a disk */
	if (peer->disk == DRBD_D_DISKLESS && !(slot->flags & DRBD_MDF_HAVE_BITMAP))
		return false;
	if (weak)
		return true;
	return peer->disk <= DRBD_D_UNKNOWN && peer->disk != DRBD_D_NEGOTIATING;
}

/**
 * drbd_uuid_rotate() - save the current UUID for nodes left behind
 * @ids: the UUID set
 * @env: peer states
 * @weak: nodes that do not get the Primary's writes
 * @dagtag: dagtag of the resource
 * @fresh: a random UUID, used if the current one is unset
 *
 * Slots with an older UUID keep it, since their bitmaps started with it.
 * Unconfigured node ids get one too, so that a node that joins later with the
 * day-0 data is recognized; they only count if a bitmap slot tracks them.
 *
 * Return: mask of the nodes whose bitmap UUID is now the current UUID.
 */
u64 drbd_uuid_rotate(struct drbd_uuids *ids, const struct drbd_uuid_env *env, u64 weak,
		     u64 dagtag, u64 fresh)
{
	u64 prev = drbd_uuid_unset(ids->current_uuid) ? fresh : ids->current_uuid;
	unsigned long used = used_indexes(ids);
	u64 got = 0;
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		struct drbd_uuid_slot *slot = &ids->slots[n];
		const struct drbd_uuid_peer *peer = &env->peer[n];

		if (n == ids->self || (slot->uuid && slot->uuid != prev))
			continue;
		if (peer->configured) {
			if (!stays_behind(peer, slot, weak & drbd_node_mask(n)))
				continue;
			got |= drbd_node_mask(n);
		} else {
			int index = slot->bitmap_index;

			if (index < 0)
				index = take_index(&used);
			if (index < ids->max_peers)
				got |= drbd_node_mask(n);
		}
		drbd_uuid_set_slot(ids, n, prev, dagtag);
	}
	return got;
}
EXPORT_SYMBOL_GPL(drbd_uuid_rotate);

/*
 * Is there a current UUID and no other one? Management software may create all
 * disks with the same "day 0" UUID. A resync copies the current UUID into
 * vacant slots, which does not end day 0.
 */
bool drbd_uuid_is_day0(const struct drbd_uuids *ids)
{
	int n;

	if (drbd_uuid_unset(ids->current_uuid) ||
	    memchr_inv(ids->history, 0, sizeof(ids->history)))
		return false;
	for (n = 0; n < DRBD_NODES; n++) {
		u64 uuid = ids->slots[n].uuid;

		if (n != ids->self && uuid && !drbd_uuid_equal(uuid, ids->current_uuid))
			return false;
	}
	return true;
}
EXPORT_SYMBOL_GPL(drbd_uuid_is_day0);

/*
 * A disconnected sync target may have finished just before it was lost, and
 * adopted the current UUID. Its slot still holds its previous one.
 */
static bool may_have_finished(const struct drbd_uuids *ids, const struct drbd_uuid_env *env)
{
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		const struct drbd_uuid_peer *peer = &env->peer[n];

		if (peer->configured && !drbd_uuid_connected(peer) &&
		    (peer->disk == DRBD_D_INCONSISTENT ||
		     drbd_uuid_equal(peer->told, ids->current_uuid)))
			return true;
	}
	return false;
}

/*
 * Rotate the current UUID; returns false if no node is left behind. @weak nodes
 * are left behind regardless of their state. The caller writes the metadata and
 * closes the epoch before it announces the new UUID.
 */
bool drbd_uuid_new_generation(struct drbd_uuids *ids, const struct drbd_uuid_env *env,
			      u64 weak, u64 dagtag, const u64 random[2])
{
	bool day0 = drbd_uuid_is_day0(ids);
	u64 old = ids->current_uuid;
	u64 got = drbd_uuid_rotate(ids, env, weak, dagtag, random[0]);

	if (!got && !day0 && !may_have_finished(ids, env))
		return false;
	drbd_uuid_set_current(ids, random[1], env->role);
	if (!got || day0)
		drbd_uuid_push_history(ids, old);
	return true;
}
EXPORT_SYMBOL_GPL(drbd_uuid_new_generation);

/* A forced promotion leaves the connected Inconsistent peers behind. */
u64 drbd_uuid_forced_mask(const struct drbd_uuid_env *env)
{
	u64 mask = 0;
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		const struct drbd_uuid_peer *peer = &env->peer[n];

		if (peer->configured && peer->repl == DRBD_R_ESTABLISHED &&
		    peer->disk == DRBD_D_INCONSISTENT)
			mask |= drbd_node_mask(n);
	}
	return mask;
}
EXPORT_SYMBOL_GPL(drbd_uuid_forced_mask);

/*
 * new-current-uuid. All slots are cleared first, including unconfigured ones: a
 * node that joins later could match one whose bitmap has been cleared.
 */
bool drbd_uuid_admin_generation(struct drbd_uuids *ids, const struct drbd_uuid_env *env,
				u64 dagtag, const u64 random[2])
{
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		if (n != ids->self)
			drbd_uuid_replace_slot(ids, n, 0, dagtag);
	}
	return drbd_uuid_new_generation(ids, env, 0, dagtag, random);
}
EXPORT_SYMBOL_GPL(drbd_uuid_admin_generation);

/*
 * This node becomes sync target of @source, running or paused. A disk without
 * data adopts the source's bitmap UUID for it, so that an interrupted initial
 * resync can be resumed. Other nodes are left behind once data arrives.
 */
void drbd_uuid_start_target(struct drbd_uuids *ids, const struct drbd_uuid_env *env,
			    int source, u64 dagtag, u64 fresh)
{
	u64 mine = env->peer[source].uuids->bitmap[ids->self];

	if (drbd_uuid_unset(ids->current_uuid) && drbd_uuid_real(mine))
		drbd_uuid_set_current(ids, mine, env->role);
	drbd_uuid_rotate(ids, env, 0, dagtag, fresh);
}
EXPORT_SYMBOL_GPL(drbd_uuid_start_target);

/*
 * Create the UUID that an 8.4 sync target has during the resync. Send it with
 * P_SYNC_UUID once it is on stable storage.
 */
u64 drbd_uuid_start_source_84(struct drbd_uuids *ids, int target, u64 dagtag, u64 fresh)
{
	u64 old = ids->slots[target].uuid;
	u64 uuid = drbd_uuid_unset(old) ? fresh : old + DRBD_UUID_SYNC_OFFSET;

	drbd_uuid_replace_slot(ids, target, uuid, dagtag);
	return uuid;
}
EXPORT_SYMBOL_GPL(drbd_uuid_start_source_84);

/* Handle P_SYNC_UUID from an 8.4 source. */
void drbd_uuid_got_sync_uuid(struct drbd_uuids *ids, const struct drbd_uuid_env *env,
			     int source, u64 uuid)
{
	drbd_uuid_set_current(ids, uuid, env->role);
	drbd_uuid_set_slot(ids, source, 0, 0);
}
EXPORT_SYMBOL_GPL(drbd_uuid_got_sync_uuid);

/*
 * Free the slot of @node, keeping the flags in @keep (0 to forget the node). A
 * slot without flags goes back to tracking day 0; the caller has already copied
 * the bitmap of a vacant slot.
 */
void drbd_uuid_forget_peer(struct drbd_uuids *ids, int node, u32 keep)
{
	struct drbd_uuid_slot *slot = &ids->slots[node];
	int n;

	slot->flags &= keep & ~DRBD_MDF_HAVE_BITMAP;
	slot->bitmap_index = -1;
	drbd_uuid_set_slot(ids, node, 0, 0);
	if (slot->flags)
		return;
	for (n = 0; n < DRBD_NODES; n++) {
		const struct drbd_uuid_slot *unused = &ids->slots[n];

		if (n != ids->self && n != node && unused->bitmap_index == -1 &&
		    !unused->flags) {
			drbd_uuid_set_slot(ids, node, unused->uuid, unused->dagtag);
			return;
		}
	}
}
EXPORT_SYMBOL_GPL(drbd_uuid_forget_peer);
