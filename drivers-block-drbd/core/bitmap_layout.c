// SPDX-License-Identifier: GPL-2.0-only
/*
 * Geometry of the out-of-sync bitmap
 *
 * There is one bit per block and peer; the bits of one peer form a slot. Before
 * an extent is evicted from the activity log, its bits in all slots must be on
 * stable storage. The slots are therefore interleaved in 32-bit words, so that
 * the bits of an extent span at most two pages for any number of slots and any
 * block size. With one slot this is the DRBD 8.4 bitmap.
 *
 * The number of slots is fixed when the metadata is created and is independent
 * of the configured peers.
 */

#include <linux/align.h>
#include <linux/errno.h>
#include <linux/export.h>
#include <linux/math.h>
#include <linux/math64.h>
#include <linux/minmax.h>

#include "bitmap_layout.h"
#include "types.h"

static const struct drbd_bm_range nothing;

/*
 * @capacity is in sectors and may be 0. Returns -EINVAL if @slots or @shift is
 * out of range, and -ENOMEM above DRBD_BM_PAGES_MAX.
 */
int drbd_bm_layout_init(struct drbd_bm_layout *layout, u64 capacity,
			unsigned int slots, unsigned int shift)
{
	unsigned int sector_shift = shift - DRBD_SECTOR_SHIFT;
	u64 bits, words, pages;

	if (slots < 1 || slots > DRBD_BM_SLOTS_MAX)
		return -EINVAL;
	if (shift < DRBD_BM_SHIFT_MIN || shift > DRBD_BM_SHIFT_MAX)
		return -EINVAL;

	bits = capacity >> sector_shift;
	if (capacity & ((1U << sector_shift) - 1))
		bits++;
	words = ALIGN(bits, 64) / 32;
	pages = DIV_ROUND_UP_ULL(words * slots, DRBD_BM_PAGE_WORDS);
	if (pages > DRBD_BM_PAGES_MAX)
		return -ENOMEM;

	*layout = (struct drbd_bm_layout) {
		.capacity = capacity,
		.bits = bits,
		.words = words,
		.pages = pages,
		.slots = slots,
		.shift = shift,
	};
	return 0;
}
EXPORT_SYMBOL_GPL(drbd_bm_layout_init);

/* Byte offset of @bit in the bitmap; within the byte it is BIT(@bit % 8). */
u64 drbd_bm_byte(const struct drbd_bm_layout *layout, unsigned int slot, u64 bit)
{
	return 4 * drbd_bm_word(layout, slot, bit / 32) + bit % 32 / 8;
}
EXPORT_SYMBOL_GPL(drbd_bm_byte);

unsigned int drbd_bm_page(const struct drbd_bm_layout *layout, unsigned int slot, u64 bit)
{
	return drbd_bm_byte(layout, slot, bit) >> DRBD_BM_PAGE_SHIFT;
}
EXPORT_SYMBOL_GPL(drbd_bm_page);

/*
 * First bit of @slot after the page that holds @bit, possibly beyond the end of
 * the bitmap. Used to split long ranges that are processed under a lock.
 */
u64 drbd_bm_page_end(const struct drbd_bm_layout *layout, unsigned int slot, u64 bit)
{
	u64 page = drbd_bm_page(layout, slot, bit);
	u64 next = (page + 1) * DRBD_BM_PAGE_WORDS - slot;

	return 32 * div_u64(next + layout->slots - 1, layout->slots);
}
EXPORT_SYMBOL_GPL(drbd_bm_page_end);

/* The sectors of a request, clipped to the device; empty if unaligned. */
static struct drbd_bm_range on_device(const struct drbd_bm_layout *layout,
				      u64 sector, u32 bytes)
{
	u32 count = bytes >> DRBD_SECTOR_SHIFT;

	if (bytes % (1U << DRBD_SECTOR_SHIFT) || !count || sector >= layout->capacity)
		return nothing;
	return (struct drbd_bm_range) {
		.start = sector,
		.end = sector + min_t(u64, count, layout->capacity - sector),
	};
}

/* Bits of all blocks that a request overlaps: the range to set */
struct drbd_bm_range drbd_bm_touched(const struct drbd_bm_layout *layout,
				     u64 sector, u32 bytes)
{
	struct drbd_bm_range range = on_device(layout, sector, bytes);
	unsigned int sector_shift = layout->shift - DRBD_SECTOR_SHIFT;

	if (range.start >= range.end)
		return nothing;
	return (struct drbd_bm_range) {
		.start = range.start >> sector_shift,
		.end = ((range.end - 1) >> sector_shift) + 1,
	};
}
EXPORT_SYMBOL_GPL(drbd_bm_touched);

/*
 * Bits of the blocks that a request covers completely: the range to clear. A
 * partial last block counts if the request reaches the end of the device.
 */
struct drbd_bm_range drbd_bm_covered(const struct drbd_bm_layout *layout,
				     u64 sector, u32 bytes)
{
	struct drbd_bm_range range = on_device(layout, sector, bytes);
	unsigned int sector_shift = layout->shift - DRBD_SECTOR_SHIFT;

	if (range.start >= range.end)
		return nothing;
	range.start = (range.start + (1U << sector_shift) - 1) >> sector_shift;
	if (range.end == layout->capacity)
		range.end = layout->bits;
	else
		range.end >>= sector_shift;
	return range.start < range.end ? range : nothing;
}
EXPORT_SYMBOL_GPL(drbd_bm_covered);

/*
 * Convert a range of set bits from 2^@from to 2^@to bytes per bit, rounding
 * outwards. With smaller blocks, the result may exceed the device.
 */
struct drbd_bm_range drbd_bm_rescale(struct drbd_bm_range bits, unsigned int from,
				     unsigned int to)
{
	if (bits.start >= bits.end)
		return nothing;
	if (from >= to)
		return (struct drbd_bm_range) {
			.start = bits.start << (from - to),
			.end = bits.end << (from - to),
		};
	return (struct drbd_bm_range) {
		.start = bits.start >> (to - from),
		.end = ((bits.end - 1) >> (to - from)) + 1,
	};
}
EXPORT_SYMBOL_GPL(drbd_bm_rescale);

/* Bits of an activity log extent, clipped to the device */
struct drbd_bm_range drbd_bm_extent_bits(const struct drbd_bm_layout *layout, u64 extent)
{
	unsigned int order = DRBD_AL_EXTENT_SHIFT - layout->shift;

	if (!layout->bits || extent > (layout->bits - 1) >> order)
		return nothing;
	return (struct drbd_bm_range) {
		.start = extent << order,
		.end = min((extent + 1) << order, layout->bits),
	};
}
EXPORT_SYMBOL_GPL(drbd_bm_extent_bits);

/* Pages that hold an extent's bits in all slots; at most two */
struct drbd_bm_range drbd_bm_extent_pages(const struct drbd_bm_layout *layout, u64 extent)
{
	struct drbd_bm_range bits = drbd_bm_extent_bits(layout, extent);

	if (bits.start >= bits.end)
		return nothing;
	return (struct drbd_bm_range) {
		.start = drbd_bm_page(layout, 0, bits.start),
		.end = drbd_bm_page(layout, layout->slots - 1, bits.end - 1) + 1,
	};
}
EXPORT_SYMBOL_GPL(drbd_bm_extent_pages);
