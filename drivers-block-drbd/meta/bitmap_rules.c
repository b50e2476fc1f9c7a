// SPDX-License-Identifier: GPL-2.0-only
/*
 * The out-of-sync bitmap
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

#include <asm/byteorder.h>
#include <linux/align.h>
#include <linux/bitmap.h>
#include <linux/bitops.h>
#include <linux/bits.h>
#include <linux/errno.h>
#include <linux/math.h>
#include <linux/math64.h>
#include <linux/minmax.h>
#include <linux/unaligned.h>

#include "actlog_rules.h"
#include "bitmap_rules.h"
#include "superblock_rules.h"

static const struct drbd_bm_range empty_range;

/*
 * @capacity is in sectors and may be 0. Returns -EINVAL if @slots or @shift is
 * out of range, and -ENOMEM above DRBD_BM_PAGES_MAX.
 */
int drbd_bm_layout_init(struct drbd_bm_layout *layout, u64 capacity,
			unsigned int slots, unsigned int shift)
{
	u64 bits, words, pages;

	if (slots < 1 || slots > DRBD_BM_SLOTS_MAX)
		return -EINVAL;
	if (shift < DRBD_BM_SHIFT_MIN || shift > DRBD_BM_SHIFT_MAX)
		return -EINVAL;

	bits = drbd_md_bits(capacity, 1U << shift);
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

/* Byte offset of @bit in the bitmap; within the byte it is BIT(@bit % 8). */
u64 drbd_bm_byte(const struct drbd_bm_layout *layout, unsigned int slot,
		 u64 bit)
{
	return 4 * drbd_bm_word(layout, slot, bit / 32) + bit % 32 / 8;
}

unsigned int drbd_bm_page(const struct drbd_bm_layout *layout,
			  unsigned int slot, u64 bit)
{
	return drbd_bm_byte(layout, slot, bit) >> DRBD_BM_PAGE_SHIFT;
}

/* The sectors of a request, clipped to the device; empty if unaligned. */
static struct drbd_bm_range bm_clip_sectors(const struct drbd_bm_layout *layout,
					    u64 sector, u32 bytes)
{
	u32 count = bytes >> DRBD_SECTOR_SHIFT;

	if (bytes % (1U << DRBD_SECTOR_SHIFT) || !count ||
	    sector >= layout->capacity)
		return empty_range;
	return (struct drbd_bm_range) {
		.start = sector,
		.end = sector + min_t(u64, count, layout->capacity - sector),
	};
}

/* Bits of all blocks that a request overlaps: the range to set */
struct drbd_bm_range drbd_bm_range_outer(const struct drbd_bm_layout *layout,
					 u64 sector, u32 bytes)
{
	return drbd_bm_rescale(bm_clip_sectors(layout, sector, bytes),
			       DRBD_SECTOR_SHIFT, layout->shift);
}

/*
 * Bits of the blocks that a request covers completely: the range to clear. A
 * partial last block counts if the request reaches the end of the device.
 */
struct drbd_bm_range drbd_bm_range_inner(const struct drbd_bm_layout *layout,
					 u64 sector, u32 bytes)
{
	struct drbd_bm_range range = bm_clip_sectors(layout, sector, bytes);
	unsigned int sector_shift = layout->shift - DRBD_SECTOR_SHIFT;

	if (range.start >= range.end)
		return empty_range;
	range.start = (range.start + (1U << sector_shift) - 1) >> sector_shift;
	if (range.end == layout->capacity)
		range.end = layout->bits;
	else
		range.end >>= sector_shift;
	return range.start < range.end ? range : empty_range;
}

/*
 * Convert a range of set bits from 2^@from to 2^@to bytes per bit, rounding
 * outwards. With smaller blocks, the result may exceed the device.
 */
struct drbd_bm_range drbd_bm_rescale(struct drbd_bm_range bits,
				     unsigned int from, unsigned int to)
{
	if (bits.start >= bits.end)
		return empty_range;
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

/* Bits of an activity log extent, clipped to the device */
struct drbd_bm_range drbd_bm_extent_bits(const struct drbd_bm_layout *layout,
					 u64 extent)
{
	unsigned int order = DRBD_AL_EXTENT_SHIFT - layout->shift;

	if (!layout->bits || extent > (layout->bits - 1) >> order)
		return empty_range;
	return (struct drbd_bm_range) {
		.start = extent << order,
		.end = min((extent + 1) << order, layout->bits),
	};
}

/* Pages that hold an extent's bits in all slots; at most two */
struct drbd_bm_range drbd_bm_extent_pages(const struct drbd_bm_layout *layout,
					  u64 extent)
{
	struct drbd_bm_range bits = drbd_bm_extent_bits(layout, extent);

	if (bits.start >= bits.end)
		return empty_range;
	return (struct drbd_bm_range) {
		.start = drbd_bm_page(layout, 0, bits.start),
		.end = drbd_bm_page(layout, layout->slots - 1,
				    bits.end - 1) + 1,
	};
}

/*
 * Unless the number of slots is a power of two, the words for the same 32
 * blocks can lie on both sides of a page boundary. Returns the mask of the
 * slots that the start of @page separates from any of @slots, and those blocks
 * in @bits.
 */
u32 drbd_bm_split_slots(const struct drbd_bm_layout *layout, unsigned int page,
			u32 slots, struct drbd_bm_range *bits)
{
	u32 first, before, after;

	bits->start = 32 * div_u64_rem((u64)page * DRBD_BM_PAGE_WORDS,
				       layout->slots, &first);
	bits->end = bits->start + 32;
	before = BIT(first) - 1;
	after = GENMASK(layout->slots - 1, first);
	return (slots & before ? after : 0) | (slots & after ? before : 0);
}

/*
 * The in-memory out-of-sync bitmap
 *
 * A set bit means that a block may differ between this node and the peer that
 * owns the slot. The whole bitmap is in memory while a disk is attached, in its
 * on-disk layout, so bitmap I/O is plain page I/O.
 *
 * The weight of each slot, its number of set bits, is kept exact, because a
 * resync ends when it is zero. Setting a bit that is set already does not dirty
 * its page, so writing to a block that is out of sync is free. A page in which
 * bits were cleared is flagged as such, because the resynced data must be on
 * stable storage before the page is.
 *
 * The page flags are protected by the same lock as the bits. The caller clears
 * them when it copies a page to write it, so a later change redirties the page.
 */

/* Part of a bit range: @nr words of one slot on one page, each under @mask */
struct bm_span {
	__le32 *words;		/* the first; they are layout.slots apart */
	unsigned int nr;
	unsigned int page;
	u32 mask;
};

static bool bm_slot_valid(const struct drbd_bitmap *bm, int slot)
{
	return slot >= 0 && slot < bm->layout.slots;
}

static __le32 *bm_word_ptr(const struct drbd_bitmap *bm, u64 word)
{
	return bm->buffer.pages[word / DRBD_BM_PAGE_WORDS] +
	       word % DRBD_BM_PAGE_WORDS;
}

static u32 bm_get_word(const struct drbd_bitmap *bm, unsigned int slot,
		       u64 index)
{
	u64 word = drbd_bm_word(&bm->layout, slot, index);

	return le32_to_cpu(*bm_word_ptr(bm, word));
}

/* Account for bits on @page that have changed. */
static void bm_account(struct drbd_bitmap *bm, unsigned int slot,
		       unsigned int page, u32 set, u32 cleared)
{
	bm->weight[slot] += set;
	bm->weight[slot] -= cleared;
	if (!bm->weight[slot]) {
		bm->verified &= ~BIT(slot);
		bm->grown &= ~BIT(slot);
		bm->recheck_only &= ~BIT(slot);
		bm->writers[slot] = 0;
	}
	if (set || cleared)
		__set_bit(page, bm->buffer.dirty);
	if (cleared)
		__set_bit(page, bm->buffer.cleared);
}

/* A bit is being set, so @slot marks a real difference again. */
static void bm_note_difference(struct drbd_bitmap *bm, unsigned int slot)
{
	bm->obsolete &= ~BIT(slot);
	bm->verified &= ~BIT(slot);
	bm->rechecked &= ~BIT(slot);
}

/* Replace the bits in @mask; returns the number of bits that changed. */
static u32 bm_update_word(struct drbd_bitmap *bm, unsigned int slot, u64 index,
			  u32 mask, u32 bits)
{
	u64 word = drbd_bm_word(&bm->layout, slot, index);
	__le32 *p = bm_word_ptr(bm, word);
	u32 old = le32_to_cpu(*p);
	u32 changed = (old ^ bits) & mask;

	if (bits & mask)
		bm_note_difference(bm, slot);
	if (!changed)
		return 0;
	*p = cpu_to_le32(old ^ changed);
	bm_account(bm, slot, word / DRBD_BM_PAGE_WORDS,
		   hweight32(bits & changed), hweight32(old & changed));
	return hweight32(changed);
}

static struct drbd_bm_range bm_clip_range(const struct drbd_bitmap *bm,
					  struct drbd_bm_range bits)
{
	bits.end = min(bits.end, bm->layout.bits);
	return bits.start < bits.end ? bits : empty_range;
}

/* Split the first span off the clipped range @bits; false if that is empty. */
static bool bm_next_span(const struct drbd_bitmap *bm, unsigned int slot,
			 struct drbd_bm_range *bits, struct bm_span *span)
{
	u64 index = bits->start / 32;
	u64 word = drbd_bm_word(&bm->layout, slot, index);
	u32 left = DRBD_BM_PAGE_WORDS - word % DRBD_BM_PAGE_WORDS;

	if (bits->start >= bits->end)
		return false;
	span->words = bm_word_ptr(bm, word);
	span->page = word / DRBD_BM_PAGE_WORDS;
	span->mask = drbd_bm_word_mask(index, bits->start, bits->end);
	span->nr = 1;
	if (span->mask == U32_MAX)
		span->nr = min_t(u64, DIV_ROUND_UP(left, bm->layout.slots),
				 bits->end / 32 - index);
	bits->start = 32 * (index + span->nr);
	return true;
}

static u32 bm_span_weight(const struct bm_span *span, unsigned int stride)
{
	u32 i, word, weight = 0;

	for (i = 0; i < span->nr; i++) {
		word = le32_to_cpu(span->words[i * stride]) & span->mask;
		/* Most words are uniform, and hweight32() may be a call. */
		if (word)
			weight += word == U32_MAX ? 32 : hweight32(word);
	}
	return weight;
}

/* Returns the number of bits that changed. */
static u32 bm_span_fill(struct drbd_bitmap *bm, unsigned int slot,
			const struct bm_span *span, bool set)
{
	unsigned int i, stride = bm->layout.slots;
	u32 changed = bm_span_weight(span, stride);
	__le32 mask = cpu_to_le32(span->mask);
	__le32 value = set ? mask : 0;
	__le32 *p = span->words;

	if (set)
		changed = span->nr * hweight32(span->mask) - changed;
	if (!changed)
		return 0;
	for (i = 0; i < span->nr; i++)
		p[i * stride] = (p[i * stride] & ~mask) | value;
	bm_account(bm, slot, span->page, set ? changed : 0, set ? 0 : changed);
	return changed;
}

/*
 * Initialize @bm on pages that were read from disk or zeroed. The weights are
 * valid once @walk has been completed with drbd_bm_walk_step().
 */
void drbd_bm_setup(struct drbd_bitmap *bm, const struct drbd_bm_layout *layout,
		   const struct drbd_bm_buffer *buffer,
		   struct drbd_bm_walk *walk)
{
	*bm = (struct drbd_bitmap) { .layout = *layout, .buffer = *buffer };
	*walk = (struct drbd_bm_walk) { .recount = true };
}

/**
 * drbd_bm_change_size() - resize a bitmap
 * @bm: the bitmap
 * @layout: the new layout, differing only in size
 * @buffer: as many of the old pages as fit, followed by new ones
 * @set: mark the new blocks out of sync
 * @walk: output, to be completed with drbd_bm_walk_step()
 *
 * Bits beyond the old end may be left over from a larger bitmap or from user
 * space applying the activity log, so new bits need initializing even if they
 * are to be clear. They must not be used until the walk is complete, and bits
 * that are cut off must be clear. I/O to the rest of the device may continue,
 * and the weights stay exact. The old bits are not changed: if the last one
 * covered a partial block that now grows, it is up to the caller to set it.
 */
void drbd_bm_change_size(struct drbd_bitmap *bm,
			 const struct drbd_bm_layout *layout,
			 const struct drbd_bm_buffer *buffer, bool set,
			 struct drbd_bm_walk *walk)
{
	*walk = (struct drbd_bm_walk) { .start = bm->layout.bits, .set = set };
	bm->layout = *layout;
	bm->buffer = *buffer;
}

/*
 * Count or initialize the next DRBD_BM_STEP_BITS bits of @walk; false if none
 * were left. The slots are interleaved, so doing all of them in each step
 * passes through memory only once.
 */
bool drbd_bm_walk_step(struct drbd_bitmap *bm, struct drbd_bm_walk *walk)
{
	u64 end = min(walk->start + DRBD_BM_STEP_BITS, bm->layout.bits);
	unsigned int slot, slots = bm->layout.slots;
	struct bm_span span;

	if (walk->start >= end)
		return false;
	for (slot = 0; slot < slots; slot++) {
		struct drbd_bm_range bits = { walk->start, end };

		if (walk->set)
			bm_note_difference(bm, slot);
		while (bm_next_span(bm, slot, &bits, &span)) {
			bm->weight[slot] += bm_span_weight(&span, slots);
			if (walk->recount)
				continue;
			bm_span_fill(bm, slot, &span, walk->set);
			/* The page on disk may hold anything. */
			__set_bit(span.page, bm->buffer.dirty);
		}
		if (walk->set)
			bm->grown |= BIT(slot);
	}
	walk->start = end;
	return true;
}

/* Is the weight enough to tell that all bits of @slot have the value @set? */
static bool bm_slot_uniform(const struct drbd_bitmap *bm, int slot, bool set)
{
	return bm->weight[slot] == (set ? bm->layout.bits : 0);
}

static u64 bm_update_range(struct drbd_bitmap *bm, int slot,
			   struct drbd_bm_range bits, bool set)
{
	struct bm_span span;
	u64 changed = 0;

	bits = bm_clip_range(bm, bits);
	if (!bm_slot_valid(bm, slot) || !bits.end)
		return 0;
	if (set)
		bm_note_difference(bm, slot);
	if (bm_slot_uniform(bm, slot, set))
		return 0;
	while (bm_next_span(bm, slot, &bits, &span))
		changed += bm_span_fill(bm, slot, &span, set);
	return changed;
}

/* Returns the number of bits changed, like drbd_bm_{clear,copy,merge}(). */
u64 drbd_bm_set(struct drbd_bitmap *bm, int slot, struct drbd_bm_range bits)
{
	return bm_update_range(bm, slot, bits, true);
}

u64 drbd_bm_clear(struct drbd_bitmap *bm, int slot, struct drbd_bm_range bits)
{
	return bm_update_range(bm, slot, bits, false);
}

/*
 * Set @touched in the slots @set, and clear @covered in those of @clear that
 * are not in @set. All slots change in one call, so that a concurrent slot copy
 * cannot see half of the update.
 */
struct drbd_bm_changed drbd_bm_update(struct drbd_bitmap *bm,
				      u32 set, struct drbd_bm_range touched,
				      u32 clear, struct drbd_bm_range covered)
{
	struct drbd_bm_changed changed = {};
	int slot;

	for (slot = 0; slot < bm->layout.slots; slot++) {
		if (set & BIT(slot) && drbd_bm_set(bm, slot, touched))
			changed.set |= BIT(slot);
		if (clear & ~set & BIT(slot) &&
		    drbd_bm_clear(bm, slot, covered))
			changed.cleared |= BIT(slot);
	}
	return changed;
}

/* Mask of the slots that have at least one bit set. */
u32 drbd_bm_slots_with_bits(const struct drbd_bitmap *bm)
{
	unsigned int slot;
	u32 slots = 0;

	for (slot = 0; slot < bm->layout.slots; slot++) {
		if (bm->weight[slot])
			slots |= BIT(slot);
	}
	return slots;
}

/* Record that a write of peer @node has set bits in @slots. */
void drbd_bm_note_writer(struct drbd_bitmap *bm, u32 slots, int node)
{
	unsigned int slot;

	for (slot = 0; slot < bm->layout.slots; slot++) {
		if (slots & BIT(slot))
			bm->writers[slot] |= BIT(node);
	}
}

/* Mask of the slots that may have bits written by peers other than @node. */
u32 drbd_bm_written_by_others(const struct drbd_bitmap *bm, int node)
{
	unsigned int slot;
	u32 slots = 0;

	for (slot = 0; slot < bm->layout.slots; slot++) {
		if (bm->writers[slot] & ~BIT(node))
			slots |= BIT(slot);
	}
	return slots;
}

/* Overwrite @bits in slot @to with those in @from, or @merge them into it. */
u64 drbd_bm_copy(struct drbd_bitmap *bm, int from, int to,
		 struct drbd_bm_range bits, bool merge)
{
	u64 index, changed = 0;
	u32 mask, word;

	if (!bm_slot_valid(bm, from) || !bm_slot_valid(bm, to))
		return 0;
	if (drbd_bm_find(bm, from, bits, true) == DRBD_BM_NONE)
		return merge ? 0 : drbd_bm_clear(bm, to, bits);
	bits = bm_clip_range(bm, bits);
	for (index = bits.start / 32; 32 * index < bits.end; index++) {
		mask = drbd_bm_word_mask(index, bits.start, bits.end);
		word = bm_get_word(bm, from, index);
		changed += bm_update_word(bm, to, index,
					  merge ? mask & word : mask, word);
	}
	if (bm->weight[to])
		bm->writers[to] |= bm->writers[from];
	return changed;
}

u64 drbd_bm_weight(const struct drbd_bitmap *bm, int slot)
{
	return bm_slot_valid(bm, slot) ? bm->weight[slot] : 0;
}

u64 drbd_bm_count(const struct drbd_bitmap *bm, int slot,
		  struct drbd_bm_range bits)
{
	struct bm_span span;
	u64 count = 0;

	if (!bm_slot_valid(bm, slot))
		return 0;
	bits = bm_clip_range(bm, bits);
	while (bm_next_span(bm, slot, &bits, &span))
		count += bm_span_weight(&span, bm->layout.slots);
	return count;
}

/* Returns the first bit in @bits that has the value @set, or DRBD_BM_NONE. */
u64 drbd_bm_find(const struct drbd_bitmap *bm, int slot,
		 struct drbd_bm_range bits, bool set)
{
	u32 i, word, flip = set ? 0 : U32_MAX;
	struct bm_span span;

	if (!bm_slot_valid(bm, slot) || bm_slot_uniform(bm, slot, !set))
		return DRBD_BM_NONE;
	bits = bm_clip_range(bm, bits);
	while (bm_next_span(bm, slot, &bits, &span)) {
		for (i = 0; i < span.nr; i++) {
			word = le32_to_cpu(span.words[i * bm->layout.slots]);
			word = (word ^ flip) & span.mask;
			if (word)
				return bits.start - 32 * (span.nr - i) +
				       __ffs(word);
		}
	}
	return DRBD_BM_NONE;
}

/* OR @count unaligned __le32 words into @slot, starting at its word @word. */
u64 drbd_bm_merge(struct drbd_bitmap *bm, int slot, u64 word, const void *words,
		  unsigned int count)
{
	const u8 *p = words;
	u64 changed = 0;
	u32 mask;

	if (!bm_slot_valid(bm, slot))
		return 0;
	for (; count && word < bm->layout.words; count--, word++, p += 4) {
		mask = get_unaligned_le32(p) &
		       drbd_bm_word_mask(word, 0, bm->layout.bits);
		changed += bm_update_word(bm, slot, word, mask, U32_MAX);
	}
	return changed;
}

/*
 * Copy up to @count words of @slot, starting at its word @word, to unaligned
 * __le32 @words. Bits beyond the end read as 0. Returns the number copied.
 */
unsigned int drbd_bm_extract(const struct drbd_bitmap *bm, int slot, u64 word,
			     void *words, unsigned int count)
{
	unsigned int i;
	u8 *p = words;

	if (!bm_slot_valid(bm, slot))
		return 0;
	for (i = 0; i < count && word < bm->layout.words; i++, word++, p += 4) {
		u32 mask = drbd_bm_word_mask(word, 0, bm->layout.bits);

		put_unaligned_le32(bm_get_word(bm, slot, word) & mask, p);
	}
	return i;
}

/*
 * Assignment of bitmap slots to nodes
 *
 * The metadata has a fixed number of slots and maps node ids to them. Vacant
 * slots track all writes since the metadata was created ("day 0"). A new node
 * that has the day-0 data takes over such a slot with its contents and needs no
 * full sync.
 *
 * A released slot must therefore be made equal to the other vacant slots, or be
 * set completely if there is none to copy from.
 */

/*
 * Assign vacant slots, with their day-0 bits, to those of @nodes that have
 * none. drbd_md_check_attach() has made sure that there are enough.
 */
void drbd_bm_assign_slots(struct drbd_sb *sb, u64 nodes)
{
	u32 vacant = drbd_sb_vacant_slots(sb);
	int i;

	for (i = 0; vacant && i < DRBD_NODES; i++) {
		if (nodes & drbd_node_mask(i) &&
		    sb->peers[i].bitmap_index == DRBD_BM_NO_SLOT) {
			sb->peers[i].bitmap_index = __ffs(vacant);
			vacant &= vacant - 1;
		}
	}
}
