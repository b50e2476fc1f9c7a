/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Bitmap allocation, write-out and slots
 */
#ifndef DRBD_BITMAP_H
#define DRBD_BITMAP_H

#include "../state/connection.h"
#include "../state/device.h"
#include "bitmap_rules.h"
#include "uuid_rules.h"

#define DRBD_BM_ALL_SLOTS	U32_MAX
#define DRBD_BM_ALL_BITS	((struct drbd_bm_range) { 0, U64_MAX })

/* Bitmap pages that share one page of memory */
#define DRBD_BM_SUBPAGES	((unsigned int)PAGE_SIZE / DRBD_BM_PAGE_SIZE)

int drbd_bitmap_alloc(struct drbd_bm_buffer *buffer, unsigned int from,
		      unsigned int pages);
void drbd_bitmap_free(struct drbd_bm_buffer *buffer, unsigned int from,
		      unsigned int pages);
bool drbd_bitmap_write(struct drbd_device *dev);

void drbd_bm_slot_fill(struct drbd_device *dev, int slot, bool set);
void drbd_bm_clear_obsolete(struct drbd_device *dev, int slot);
void drbd_bm_mark_obsolete(struct drbd_device *dev, u64 nodes);
void drbd_bm_slots_set(struct drbd_device *dev, u32 slots,
		       struct drbd_bm_range bits);
void drbd_bm_clear_tail(struct drbd_device *dev, u64 start);
u64 drbd_bm_slot_find(const struct drbd_bitmap *bm, int slot,
		      struct drbd_bm_range bits, bool set);
void drbd_bm_slot_merge(struct drbd_device *dev, int from, int to);

int drbd_volume_assign_slot(struct drbd_device *dev, int node);
int drbd_volume_forget_peer(struct drbd_device *dev, int node, u32 keep);
void drbd_volume_move_bitmaps(struct drbd_device *dev,
			      const struct drbd_bitmap_moves *moves);
int drbd_volume_clear_bitmap(struct drbd_device *dev);
void drbd_bm_apply_handshake(struct drbd_peer_device *pd,
			     const struct drbd_handshake_result *r);

#endif
