// SPDX-License-Identifier: GPL-2.0-only
/*
 * Assignment of bitmap slots to nodes
 *
 * The metadata has a fixed number of slots and maps node ids to them. Vacant
 * slots track all writes since the metadata was created ("day 0"). A new node
 * that has the day-0 data takes over such a slot with its contents and needs no
 * full sync. A released slot must therefore be made equal to the other vacant
 * slots, or be set completely if there is none to copy from.
 *
 * The day-0 UUID is kept in the entries of node ids that were never used, which
 * have neither a slot nor flags.
 */

#include <linux/bitops.h>
#include <linux/bits.h>
#include <linux/errno.h>
#include <linux/export.h>

#include "bitmap_slots.h"

u32 drbd_bm_all_slots(const struct drbd_bm_slots *slots)
{
	return (u32)((1ULL << slots->nr) - 1);
}
EXPORT_SYMBOL_GPL(drbd_bm_all_slots);

/* Accepts any @node_id; returns DRBD_BM_NO_SLOT if it has no slot. */
int drbd_bm_slot_of(const struct drbd_bm_slots *slots, int node_id)
{
	int slot;

	if (node_id < 0 || node_id >= DRBD_NODES || node_id == slots->self)
		return DRBD_BM_NO_SLOT;
	slot = slots->index[node_id];
	return slot >= 0 && slot < slots->nr ? slot : DRBD_BM_NO_SLOT;
}
EXPORT_SYMBOL_GPL(drbd_bm_slot_of);

static u32 slots_of(const struct drbd_bm_slots *slots, u64 nodes)
{
	u32 left = nodes, mask = 0;	/* only 32 node ids */
	int slot;

	for (; left; left &= left - 1) {
		slot = drbd_bm_slot_of(slots, __ffs(left));
		if (slot != DRBD_BM_NO_SLOT)
			mask |= BIT(slot);
	}
	return mask;
}

static u32 vacant_slots(const struct drbd_bm_slots *slots)
{
	return drbd_bm_all_slots(slots) & ~slots_of(slots, U64_MAX);
}

int drbd_bm_vacant_slot(const struct drbd_bm_slots *slots)
{
	u32 vacant = vacant_slots(slots);

	return vacant ? __ffs(vacant) : DRBD_BM_NO_SLOT;
}
EXPORT_SYMBOL_GPL(drbd_bm_vacant_slot);

/*
 * Assign a slot to each node in @nodes that has none, or change nothing and
 * return -ENOSPC. @need is always filled in. The slots keep their day-0 bits.
 */
int drbd_bm_assign_slots(struct drbd_bm_slots *slots, u64 nodes, struct drbd_bm_need *need)
{
	u64 wanting = 0;
	int i;

	for (i = 0; i < DRBD_NODES; i++) {
		if (i != slots->self && drbd_bm_slot_of(slots, i) == DRBD_BM_NO_SLOT)
			wanting |= nodes & drbd_node_mask(i);
	}
	need->needed = hweight64(wanting);
	need->available = hweight32(vacant_slots(slots));
	if (need->needed > need->available)
		return -ENOSPC;

	for (i = 0; i < DRBD_NODES; i++) {
		if (wanting & drbd_node_mask(i))
			slots->index[i] = drbd_bm_vacant_slot(slots);
	}
	return 0;
}
EXPORT_SYMBOL_GPL(drbd_bm_assign_slots);

/* A node id that was never used holds the day-0 UUID. */
static bool is_unused(const struct drbd_bm_slots *slots, int node_id)
{
	return node_id != slots->self && slots->index[node_id] == DRBD_BM_NO_SLOT &&
		!slots->flags[node_id];
}

/*
 * Release the slot of @node_id and clear its flags except @keep_flags (0 to
 * forget the node). The copy sources in @release are chosen first: afterwards
 * the node's own slot is vacant and its entry may look unused.
 */
int drbd_bm_release_slot(struct drbd_bm_slots *slots, int node_id, u32 keep_flags,
			 struct drbd_bm_release *release)
{
	int i;

	if (node_id < 0 || node_id >= DRBD_NODES || node_id == slots->self)
		return -EINVAL;

	release->slot = drbd_bm_slot_of(slots, node_id);
	release->copy_from = drbd_bm_vacant_slot(slots);
	release->day0 = DRBD_NO_NODE;
	if (!(slots->flags[node_id] & keep_flags)) {
		for (i = 0; i < DRBD_NODES && release->day0 == DRBD_NO_NODE; i++) {
			if (is_unused(slots, i))
				release->day0 = i;
		}
	}
	slots->index[node_id] = DRBD_BM_NO_SLOT;
	slots->flags[node_id] &= keep_flags;
	return 0;
}
EXPORT_SYMBOL_GPL(drbd_bm_release_slot);
