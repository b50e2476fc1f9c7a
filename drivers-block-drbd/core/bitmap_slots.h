/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Assignment of bitmap slots to nodes, protected by the metadata lock
 */
#ifndef DRBD_CORE_BITMAP_SLOTS_H
#define DRBD_CORE_BITMAP_SLOTS_H

#include <linux/types.h>

#include "types.h"

#define DRBD_BM_NO_SLOT		(-1)

/**
 * struct drbd_bm_slots - the slot table of the metadata
 * @index: for each node id, its slot or %DRBD_BM_NO_SLOT
 * @flags: for each node id, its on-disk flags without DRBD_MDF_HAVE_BITMAP
 * @self: this node's id, which has no slot
 * @nr: number of slots, 1 to 32
 */
struct drbd_bm_slots {
	s32 index[DRBD_NODES];
	u32 flags[DRBD_NODES];
	int self;
	unsigned int nr;
};

/**
 * struct drbd_bm_need - result of drbd_bm_assign_slots()
 * @needed: number of nodes that want a slot and have none
 * @available: number of vacant slots
 */
struct drbd_bm_need {
	unsigned int needed;
	unsigned int available;
};

/**
 * struct drbd_bm_release - how to reinitialize a released slot
 * @slot: the slot, or %DRBD_BM_NO_SLOT if the node had none
 * @copy_from: slot to copy from, or %DRBD_BM_NO_SLOT to set all bits
 * @day0: node id to copy the bitmap UUID and its dagtag from, or %DRBD_NO_NODE
 *	to set both to 0
 */
struct drbd_bm_release {
	int slot;
	int copy_from;
	int day0;
};

u32 drbd_bm_all_slots(const struct drbd_bm_slots *slots);
int drbd_bm_slot_of(const struct drbd_bm_slots *slots, int node_id);
int drbd_bm_vacant_slot(const struct drbd_bm_slots *slots);
int drbd_bm_assign_slots(struct drbd_bm_slots *slots, u64 nodes, struct drbd_bm_need *need);
int drbd_bm_release_slot(struct drbd_bm_slots *slots, int node_id, u32 keep_flags,
			 struct drbd_bm_release *release);

#endif
