/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Geometry of the out-of-sync bitmap
 */
#ifndef DRBD_CORE_BITMAP_LAYOUT_H
#define DRBD_CORE_BITMAP_LAYOUT_H

#include <linux/bits.h>
#include <linux/types.h>

#include "actlog_block.h"

/* Bytes of storage per bit: a power of two from 4 KiB to 1 MiB */
#define DRBD_BM_SHIFT_MIN	12
#define DRBD_BM_SHIFT_MAX	20

#define DRBD_BM_SLOTS_MAX	32

/* Unit of bitmap I/O, independent of PAGE_SIZE */
#define DRBD_BM_PAGE_SHIFT	12
#define DRBD_BM_PAGE_SIZE	4096U
#define DRBD_BM_PAGE_WORDS	(DRBD_BM_PAGE_SIZE / 4)

/* Sanity limit: 64 GiB of bitmap */
#define DRBD_BM_PAGES_MAX	0x1000000U

/**
 * struct drbd_bm_layout - geometry of a bitmap
 * @capacity: size of the device, in sectors
 * @bits: valid bits in each slot
 * @words: 32-bit words in each slot, always an even number
 * @pages: 4 KiB pages of all slots together
 * @slots: number of interleaved slots, 1 to %DRBD_BM_SLOTS_MAX
 * @shift: log2 of the bytes per bit
 */
struct drbd_bm_layout {
	u64 capacity;
	u64 bits;
	u64 words;
	unsigned int pages;
	u8 slots;
	u8 shift;
};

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
u64 drbd_bm_byte(const struct drbd_bm_layout *layout, unsigned int slot, u64 bit);
unsigned int drbd_bm_page(const struct drbd_bm_layout *layout, unsigned int slot, u64 bit);
u64 drbd_bm_page_end(const struct drbd_bm_layout *layout, unsigned int slot, u64 bit);

struct drbd_bm_range drbd_bm_touched(const struct drbd_bm_layout *layout,
				     u64 sector, u32 bytes);
struct drbd_bm_range drbd_bm_covered(const struct drbd_bm_layout *layout,
				     u64 sector, u32 bytes);
struct drbd_bm_range drbd_bm_rescale(struct drbd_bm_range bits, unsigned int from,
				     unsigned int to);

struct drbd_bm_range drbd_bm_extent_bits(const struct drbd_bm_layout *layout, u64 extent);
struct drbd_bm_range drbd_bm_extent_pages(const struct drbd_bm_layout *layout, u64 extent);

#endif
