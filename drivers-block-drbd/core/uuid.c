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
 * The invariant: if two nodes differ, one of them has both the out-of-sync bits
 * and a bitmap UUID that matches the other's data. Extra rotations are
 * harmless, so slots are filled even for nodes never seen. A UUID dropped from
 * a slot goes to the history, where it still proves a common ancestor.
 *
 * The caller holds the lock of the UUID set.
 */

#include <linux/export.h>
#include <linux/string.h>

#include "uuid.h"

static u64 with_role(u64 uuid, enum drbd_node_role role)
{
	if (drbd_uuid_unset(uuid))
		return uuid & ~DRBD_UUID_PRIMARY;
	if (role == DRBD_ROLE_PRIMARY)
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
EXPORT_SYMBOL_GPL(drbd_uuid_in_history);

/* Slots of nonexistent nodes are never cleared or sent, so ignore them. */
static bool in_slots(const struct drbd_uuids *ids, u64 uuid)
{
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		if (n != ids->self && drbd_uuid_equal(ids->slots[n].uuid, uuid) &&
		    ids->slots[n].flags & (DRBD_MDF_HAVE_BITMAP | DRBD_MDF_NODE_EXISTS))
			return true;
	}
	return false;
}

static void prepend(u64 *history, u64 uuid)
{
	if (history[0])
		memmove(&history[1], &history[0], (DRBD_HISTORY_UUIDS - 1) * sizeof(*history));
	history[0] = uuid;
}

/*
 * Add @uuid to the history; returns true if that changed it. A UUID that peers
 * find anyway, as current or bitmap UUID, takes no entry. The first entry is
 * made even if a slot has it: it is the day-0 UUID and must remain findable.
 */
bool drbd_uuid_push_history(struct drbd_uuids *ids, u64 uuid)
{
	uuid &= ~DRBD_UUID_PRIMARY;
	if (drbd_uuid_unset(uuid) || drbd_uuid_equal(uuid, DRBD_UUID_UNKNOWN) ||
	    drbd_uuid_equal(uuid, ids->current_uuid))
		return false;
	if (ids->history[0] && (in_slots(ids, uuid) || drbd_uuid_in_history(ids->history, uuid)))
		return false;
	prepend(ids->history, uuid);
	return true;
}
EXPORT_SYMBOL_GPL(drbd_uuid_push_history);

/* Does the peer have generation @uuid or a descendant of it? */
bool drbd_uuid_view_knows(const struct drbd_peer_uuids *view, u64 uuid)
{
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		if (drbd_uuid_real(view->bitmap[n]) && drbd_uuid_equal(view->bitmap[n], uuid))
			return true;
	}
	return drbd_uuid_equal(view->current_uuid, uuid) ||
	       drbd_uuid_in_history(view->history, uuid);
}
EXPORT_SYMBOL_GPL(drbd_uuid_view_knows);

/*
 * Anticipate that a peer adopts @uuid, pushing its old UUID to its history. A
 * resync from that peer may end before it reports this, and this node would
 * then not know the ancestor of its own data.
 */
void drbd_uuid_view_advance(struct drbd_peer_uuids *view, u64 uuid)
{
	u64 old = view->current_uuid & ~DRBD_UUID_PRIMARY;

	view->current_uuid = uuid;
	if (!drbd_uuid_unset(old) && !drbd_uuid_equal(old, uuid) &&
	    !drbd_uuid_in_history(view->history, old))
		prepend(view->history, old);
}
EXPORT_SYMBOL_GPL(drbd_uuid_view_advance);

/* Set the bitmap UUID of @node; 0 means that it has the current generation. */
void drbd_uuid_set_slot(struct drbd_uuids *ids, int node, u64 uuid, u64 dagtag)
{
	ids->slots[node].uuid = uuid;
	ids->slots[node].dagtag = uuid ? dagtag : 0;
}
EXPORT_SYMBOL_GPL(drbd_uuid_set_slot);

/* Like drbd_uuid_set_slot(), but push the old value to the history. */
void drbd_uuid_replace_slot(struct drbd_uuids *ids, int node, u64 uuid, u64 dagtag)
{
	u64 old = ids->slots[node].uuid;

	drbd_uuid_set_slot(ids, node, uuid, dagtag);
	drbd_uuid_push_history(ids, old);
}
EXPORT_SYMBOL_GPL(drbd_uuid_replace_slot);

void drbd_uuid_set_exposed(struct drbd_uuids *ids, u64 uuid, enum drbd_node_role role)
{
	if (drbd_uuid_equal(uuid, ids->exposed) || drbd_uuid_equal(uuid, DRBD_UUID_JUST_CREATED))
		return;
	ids->exposed = with_role(uuid, role);
}
EXPORT_SYMBOL_GPL(drbd_uuid_set_exposed);

/*
 * Set the current UUID, with the Primary bit from @role. If writing the
 * metadata fails, the caller must restore the old one: a UUID that is not on
 * stable storage must not be announced.
 */
void drbd_uuid_set_current(struct drbd_uuids *ids, u64 uuid, enum drbd_node_role role)
{
	ids->current_uuid = with_role(uuid, role);
	drbd_uuid_set_exposed(ids, uuid, role);
}
EXPORT_SYMBOL_GPL(drbd_uuid_set_current);

/*
 * Update the Primary bit on attach or demotion. Not on promotion: the bit tells
 * who created a generation, so it is set with the next rotation.
 */
void drbd_uuid_set_primary(struct drbd_uuids *ids, enum drbd_node_role role)
{
	ids->current_uuid = with_role(ids->current_uuid, role);
}
EXPORT_SYMBOL_GPL(drbd_uuid_set_primary);

/* The dagtag from which the resource continues after an attach */
u64 drbd_uuid_max_dagtag(const struct drbd_uuids *ids)
{
	u64 dagtag = 0;
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		if (n != ids->self && ids->slots[n].uuid && ids->slots[n].dagtag > dagtag)
			dagtag = ids->slots[n].dagtag;
	}
	return dagtag;
}
EXPORT_SYMBOL_GPL(drbd_uuid_max_dagtag);
