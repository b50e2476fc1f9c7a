/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * The out-of-sync bitmap
 */
#ifndef DRBD_BITMAP_RULES_H
#define DRBD_BITMAP_RULES_H

#include <linux/bits.h>
#include <linux/types.h>

#include "../proto/names.h"
#include "../state/meta_types.h"

/* Bytes of storage per bit: a power of two from 4 KiB to 1 MiB */
#define DRBD_BM_SHIFT_MIN	12
#define DRBD_BM_SHIFT_MAX	20

/* Unit of bitmap I/O, independent of PAGE_SIZE */
#define DRBD_BM_PAGE_SHIFT	12
#define DRBD_BM_PAGE_SIZE	4096U
#define DRBD_BM_PAGE_WORDS	(DRBD_BM_PAGE_SIZE / 4)

/* Sanity limit: 64 GiB of bitmap */
#define DRBD_BM_PAGES_MAX	0x1000000U

/* Half-open range [start, end) of bits, sectors or pages */
struct drbd_bm_range {
	u64 start;
	u64 end;
};

/* Position of 32-bit word @index of @slot in the interleaved bitmap */
static inline u64 drbd_bm_word(const struct drbd_bm_layout *layout,
			       unsigned int slot, u64 index)
{
	return index * layout->slots + slot;
}

/* Mask of the bits of word @index that lie in [start, end) */
static inline u32 drbd_bm_word_mask(u64 index, u64 start, u64 end)
{
	u64 first = index * 32;
	u32 mask = U32_MAX;

	if (start >= first + 32 || end <= first || start >= end)
		return 0;
	if (start > first)
		mask <<= start - first;
	if (end < first + 32)
		mask &= U32_MAX >> (first + 32 - end);
	return mask;
}

int drbd_bm_layout_init(struct drbd_bm_layout *layout, u64 capacity,
			unsigned int slots, unsigned int shift);
u64 drbd_bm_byte(const struct drbd_bm_layout *layout, unsigned int slot,
		 u64 bit);
unsigned int drbd_bm_page(const struct drbd_bm_layout *layout,
			  unsigned int slot, u64 bit);

struct drbd_bm_range drbd_bm_range_outer(const struct drbd_bm_layout *layout,
					 u64 sector, u32 bytes);
struct drbd_bm_range drbd_bm_range_inner(const struct drbd_bm_layout *layout,
					 u64 sector, u32 bytes);
struct drbd_bm_range drbd_bm_rescale(struct drbd_bm_range bits,
				     unsigned int from, unsigned int to);

struct drbd_bm_range drbd_bm_extent_bits(const struct drbd_bm_layout *layout,
					 u64 extent);
struct drbd_bm_range drbd_bm_extent_pages(const struct drbd_bm_layout *layout,
					  u64 extent);
u32 drbd_bm_split_slots(const struct drbd_bm_layout *layout, unsigned int page,
			u32 slots, struct drbd_bm_range *bits);

/*
 * The in-memory out-of-sync bitmap
 *
 * There is no internal locking. The caller holds a lock while it changes bits
 * or inspects the page flags, which keeps bits, weights and flags consistent.
 * Run time is proportional to the range, so under a spinlock go no further than
 * DRBD_BM_STEP_BITS per call.
 *
 * An operation on a slot that does not exist, such as DRBD_BM_NO_SLOT, changes
 * and finds nothing. Ranges are clipped to the bitmap.
 */

#define DRBD_BM_NONE	U64_MAX

/* Bits of each slot that long operations process at a time */
#define DRBD_BM_STEP_BITS	8192

/* State of a pass over bits that are not part of the weights yet */
struct drbd_bm_walk {
	u64 start;	/* next bit */
	bool recount;	/* only count the bits */
	bool set;	/* set rather than clear the bits */
};

/* Masks of the slots in which bits were actually set or cleared */
struct drbd_bm_changed {
	u32 set;
	u32 cleared;
};

void drbd_bm_setup(struct drbd_bitmap *bm, const struct drbd_bm_layout *layout,
		   const struct drbd_bm_buffer *buffer,
		   struct drbd_bm_walk *walk);
void drbd_bm_change_size(struct drbd_bitmap *bm,
			 const struct drbd_bm_layout *layout,
			 const struct drbd_bm_buffer *buffer, bool set,
			 struct drbd_bm_walk *walk);
bool drbd_bm_walk_step(struct drbd_bitmap *bm, struct drbd_bm_walk *walk);

u64 drbd_bm_set(struct drbd_bitmap *bm, int slot, struct drbd_bm_range bits);
u64 drbd_bm_clear(struct drbd_bitmap *bm, int slot, struct drbd_bm_range bits);
struct drbd_bm_changed drbd_bm_update(struct drbd_bitmap *bm,
				      u32 set, struct drbd_bm_range touched,
				      u32 clear, struct drbd_bm_range covered);
u32 drbd_bm_slots_with_bits(const struct drbd_bitmap *bm);
void drbd_bm_note_writer(struct drbd_bitmap *bm, u32 slots, int node);
u32 drbd_bm_written_by_others(const struct drbd_bitmap *bm, int node);
u64 drbd_bm_copy(struct drbd_bitmap *bm, int from, int to,
		 struct drbd_bm_range bits, bool merge);

u64 drbd_bm_weight(const struct drbd_bitmap *bm, int slot);
u64 drbd_bm_count(const struct drbd_bitmap *bm, int slot,
		  struct drbd_bm_range bits);
u64 drbd_bm_find(const struct drbd_bitmap *bm, int slot,
		 struct drbd_bm_range bits, bool set);

u64 drbd_bm_merge(struct drbd_bitmap *bm, int slot, u64 word, const void *words,
		  unsigned int count);
unsigned int drbd_bm_extract(const struct drbd_bitmap *bm, int slot, u64 word,
			     void *words, unsigned int count);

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

#define DRBD_BM_NO_SLOT		(-1)

void drbd_bm_assign_slots(struct drbd_sb *sb, u64 nodes);

#endif
