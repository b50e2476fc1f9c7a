/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * The in-memory out-of-sync bitmap
 *
 * There is no internal locking. The caller holds a lock while it changes shared
 * slots or inspects the page flags, which keeps bits, weights and flags
 * consistent. Run time is proportional to the range, so under a spinlock go no
 * further than drbd_bm_page_end() per call.
 *
 * Slot -1 is accepted and treated as empty. Ranges are clipped to the bitmap.
 */
#ifndef DRBD_CORE_BITMAP_H
#define DRBD_CORE_BITMAP_H

#include <linux/types.h>

#include "bitmap_layout.h"

/* No bit found */
#define DRBD_BM_NONE	U64_MAX

/**
 * struct drbd_bm_buffer - bitmap memory, provided by the caller
 * @pages: 4 KiB pages, at least as many as the layout needs
 * @need: per-page flag: a bit was set since the page was written
 * @lazy: per-page flag: a bit was cleared since the page was written
 * @hint: per-page flag: write before the next activity log transaction
 */
struct drbd_bm_buffer {
	__le32 **pages;
	unsigned long *need;
	unsigned long *lazy;
	unsigned long *hint;
};

/**
 * struct drbd_bitmap - the out-of-sync bitmap of a device
 * @layout: geometry
 * @buffer: the pages and their dirty flags
 * @weight: for each slot, the number of bits set
 * @obsolete: slots whose bits are known not to mark a difference
 * @verified: slots in which only online verify has marked differences
 *
 * Setting a bit, even one that is already set, removes its slot from @obsolete
 * and @verified. Bits beyond the end are undefined and are never counted, found
 * or sent.
 */
struct drbd_bitmap {
	struct drbd_bm_layout layout;
	struct drbd_bm_buffer buffer;
	u64 weight[DRBD_BM_SLOTS_MAX];
	u32 obsolete;
	u32 verified;
};

/**
 * struct drbd_bm_walk - state of a page-by-page pass over the bitmap
 * @start: first bit to initialize
 * @page: the next page
 * @recount: only count the bits
 * @set: set rather than clear the bits
 */
struct drbd_bm_walk {
	u64 start;
	unsigned int page;
	bool recount;
	bool set;
};

/* Masks of the slots in which bits were actually set or cleared */
struct drbd_bm_changed {
	u32 set;
	u32 cleared;
};

/**
 * enum drbd_bm_class - which pages to write
 * @DRBD_BM_WRITE_ALL: all pages, e.g. after the metadata moved
 * @DRBD_BM_WRITE_CHANGED: dirty pages
 * @DRBD_BM_WRITE_HINTED: dirty pages hinted by the activity log
 * @DRBD_BM_WRITE_LAZY: pages in which bits were cleared
 */
enum drbd_bm_class {
	DRBD_BM_WRITE_ALL,
	DRBD_BM_WRITE_CHANGED,
	DRBD_BM_WRITE_HINTED,
	DRBD_BM_WRITE_LAZY,
};

void drbd_bm_setup(struct drbd_bitmap *bm, const struct drbd_bm_layout *layout,
		   const struct drbd_bm_buffer *buffer, struct drbd_bm_walk *walk);
int drbd_bm_change_size(struct drbd_bitmap *bm, const struct drbd_bm_layout *layout,
			const struct drbd_bm_buffer *buffer, bool set, struct drbd_bm_walk *walk);
bool drbd_bm_walk_page(struct drbd_bitmap *bm, struct drbd_bm_walk *walk);

u64 drbd_bm_set(struct drbd_bitmap *bm, int slot, struct drbd_bm_range bits);
u64 drbd_bm_clear(struct drbd_bitmap *bm, int slot, struct drbd_bm_range bits);
u64 drbd_bm_fill_page(struct drbd_bitmap *bm, unsigned int page, u32 slots, bool set);
struct drbd_bm_changed drbd_bm_update(struct drbd_bitmap *bm,
				      u32 set, struct drbd_bm_range touched,
				      u32 clear, struct drbd_bm_range covered);
u64 drbd_bm_copy(struct drbd_bitmap *bm, int from, int to, struct drbd_bm_range bits);

u64 drbd_bm_weight(const struct drbd_bitmap *bm, int slot);
u64 drbd_bm_count(const struct drbd_bitmap *bm, int slot, struct drbd_bm_range bits);
u32 drbd_bm_dirty_slots(const struct drbd_bitmap *bm, u32 slots, struct drbd_bm_range bits);
u64 drbd_bm_find_set(const struct drbd_bitmap *bm, int slot, struct drbd_bm_range bits);
u64 drbd_bm_find_clear(const struct drbd_bitmap *bm, int slot, struct drbd_bm_range bits);

u64 drbd_bm_merge(struct drbd_bitmap *bm, int slot, u64 word, const void *words,
		  unsigned int count);
unsigned int drbd_bm_extract(const struct drbd_bitmap *bm, int slot, u64 word, void *words,
			     unsigned int count);

void drbd_bm_hint_extent(struct drbd_bitmap *bm, u64 extent);
unsigned int drbd_bm_take_page(struct drbd_bitmap *bm, enum drbd_bm_class class,
			       unsigned int page, bool *cleared);
void drbd_bm_untake_page(struct drbd_bitmap *bm, unsigned int page);

static inline u32 drbd_bm_slot_mask(int slot)
{
	return slot < 0 ? 0 : 1U << slot;
}

/*
 * May the bits of @slot represent writes that the peer missed? Only such bits
 * justify a resync between nodes with the same current UUID.
 */
static inline bool drbd_bm_has_writes(const struct drbd_bitmap *bm, int slot)
{
	return drbd_bm_weight(bm, slot) &&
	       !((bm->obsolete | bm->verified) & drbd_bm_slot_mask(slot));
}

#endif
