// SPDX-License-Identifier: GPL-2.0-only
/*
 * The in-memory out-of-sync bitmap
 *
 * A set bit means that a block may differ between this node and the peer that
 * owns the slot. The whole bitmap is in memory while a disk is attached, in its
 * on-disk layout, so bitmap I/O is plain page I/O.
 *
 * The weight of each slot is exact; zero ends a resync. Setting a bit flags its
 * page "need": the change must survive a crash. Clearing a bit flags it "lazy":
 * losing the change only causes a redundant resync. Only actual changes dirty a
 * page, so writing to a block that is already out of sync is free.
 *
 * The flags are protected by the same lock as the bits. Writeout clears them
 * before it copies or submits the page, so a concurrent change redirties it.
 */

#include <asm/byteorder.h>
#include <linux/bitmap.h>
#include <linux/bitops.h>
#include <linux/errno.h>
#include <linux/export.h>
#include <linux/math64.h>
#include <linux/minmax.h>
#include <linux/unaligned.h>

#include "bitmap.h"

static bool is_slot(const struct drbd_bitmap *bm, int slot)
{
	return slot >= 0 && slot < bm->layout.slots;
}

static __le32 *word_at(const struct drbd_bitmap *bm, u64 word)
{
	return bm->buffer.pages[word / DRBD_BM_PAGE_WORDS] + word % DRBD_BM_PAGE_WORDS;
}

static u32 get_word(const struct drbd_bitmap *bm, unsigned int slot, u64 index)
{
	return le32_to_cpu(*word_at(bm, drbd_bm_word(&bm->layout, slot, index)));
}

/* Replace the bits in @mask; returns the bits that changed. */
static u32 put_word(struct drbd_bitmap *bm, unsigned int slot, u64 index, u32 mask, u32 bits)
{
	u64 word = drbd_bm_word(&bm->layout, slot, index);
	__le32 *p = word_at(bm, word);
	u32 old = le32_to_cpu(*p);
	u32 changed = (old ^ bits) & mask;

	if (bits & mask) {
		bm->obsolete &= ~BIT(slot);
		bm->verified &= ~BIT(slot);
	}
	if (!changed)
		return 0;
	*p = cpu_to_le32(old ^ changed);
	bm->weight[slot] += hweight32(bits & changed);
	bm->weight[slot] -= hweight32(old & changed);
	if (bits & changed)
		__set_bit(word / DRBD_BM_PAGE_WORDS, bm->buffer.need);
	if (old & changed)
		__set_bit(word / DRBD_BM_PAGE_WORDS, bm->buffer.lazy);
	return changed;
}

static struct drbd_bm_range clip(const struct drbd_bitmap *bm, struct drbd_bm_range bits)
{
	bits.end = min(bits.end, bm->layout.bits);
	if (bits.start >= bits.end)
		bits = (struct drbd_bm_range) {};
	return bits;
}

/*
 * Initialize @bm on pages that were read from disk or zeroed. The weights are
 * valid once @walk has been completed with drbd_bm_walk_page().
 */
void drbd_bm_setup(struct drbd_bitmap *bm, const struct drbd_bm_layout *layout,
		   const struct drbd_bm_buffer *buffer, struct drbd_bm_walk *walk)
{
	*bm = (struct drbd_bitmap) { .layout = *layout, .buffer = *buffer };
	*walk = (struct drbd_bm_walk) { .recount = true };
}
EXPORT_SYMBOL_GPL(drbd_bm_setup);

/**
 * drbd_bm_change_size() - resize a bitmap
 * @bm: the bitmap
 * @layout: the new layout, differing only in size
 * @buffer: as many of the old pages and flags as fit, followed by zeroed ones
 * @set: mark the new blocks out of sync
 * @walk: output, to be completed with drbd_bm_walk_page()
 *
 * Bits beyond the old end may be left over from a larger bitmap or from user
 * space applying the activity log, so new bits need initializing even if they
 * are to be clear. They must not be used until the walk is complete, and bits
 * that are cut off must be clear. I/O to the rest of the device may continue,
 * and the weights stay exact.
 *
 * Return: 0, or -EINVAL if the number of slots or the block size differs.
 */
int drbd_bm_change_size(struct drbd_bitmap *bm, const struct drbd_bm_layout *layout,
			const struct drbd_bm_buffer *buffer, bool set, struct drbd_bm_walk *walk)
{
	u64 bits = bm->layout.bits;

	if (layout->slots != bm->layout.slots || layout->shift != bm->layout.shift)
		return -EINVAL;

	*walk = (struct drbd_bm_walk) { .start = bits, .page = layout->pages, .set = set };
	if (layout->bits > bits)
		walk->page = drbd_bm_page(layout, 0, bits);
	bm->layout = *layout;
	bm->buffer = *buffer;
	return 0;
}
EXPORT_SYMBOL_GPL(drbd_bm_change_size);

/* New bits are not part of the weight yet, whatever their value. */
static void init_word(struct drbd_bitmap *bm, unsigned int slot, u64 index, u32 mask, bool set)
{
	bm->weight[slot] += hweight32(get_word(bm, slot, index) & mask);
	put_word(bm, slot, index, mask, set ? U32_MAX : 0);
}

/*
 * Process the next page of @walk; false when done. The slots are interleaved,
 * so going by page reads memory once and in order.
 */
bool drbd_bm_walk_page(struct drbd_bitmap *bm, struct drbd_bm_walk *walk)
{
	const struct drbd_bm_layout *layout = &bm->layout;
	unsigned int i;
	u32 mask, slot;
	u64 index;

	if (walk->page >= layout->pages)
		return false;

	index = div_u64_rem((u64)walk->page * DRBD_BM_PAGE_WORDS, layout->slots, &slot);
	for (i = 0; i < DRBD_BM_PAGE_WORDS && index < layout->words; i++) {
		mask = drbd_bm_word_mask(index, walk->recount ? 0 : walk->start, layout->bits);
		if (walk->recount)
			bm->weight[slot] += hweight32(get_word(bm, slot, index) & mask);
		else
			init_word(bm, slot, index, mask, walk->set);
		if (++slot == layout->slots) {
			slot = 0;
			index++;
		}
	}
	walk->page++;
	return true;
}
EXPORT_SYMBOL_GPL(drbd_bm_walk_page);

static u64 put_range(struct drbd_bitmap *bm, int slot, struct drbd_bm_range bits, u32 value)
{
	u64 index, changed = 0;
	u32 mask;

	if (!is_slot(bm, slot))
		return 0;
	bits = clip(bm, bits);
	for (index = bits.start / 32; 32 * index < bits.end; index++) {
		mask = drbd_bm_word_mask(index, bits.start, bits.end);
		changed += hweight32(put_word(bm, slot, index, mask, value));
	}
	return changed;
}

/* Returns the number of bits changed, as do the other modifiers below. */
u64 drbd_bm_set(struct drbd_bitmap *bm, int slot, struct drbd_bm_range bits)
{
	return put_range(bm, slot, bits, U32_MAX);
}
EXPORT_SYMBOL_GPL(drbd_bm_set);

u64 drbd_bm_clear(struct drbd_bitmap *bm, int slot, struct drbd_bm_range bits)
{
	return put_range(bm, slot, bits, 0);
}
EXPORT_SYMBOL_GPL(drbd_bm_clear);

/* Set or clear all bits on @page that belong to the slots in mask @slots. */
u64 drbd_bm_fill_page(struct drbd_bitmap *bm, unsigned int page, u32 slots, bool set)
{
	const struct drbd_bm_layout *layout = &bm->layout;
	u64 index, changed = 0;
	unsigned int i;
	u32 mask, slot;

	if (page >= layout->pages)
		return 0;
	index = div_u64_rem((u64)page * DRBD_BM_PAGE_WORDS, layout->slots, &slot);
	for (i = 0; i < DRBD_BM_PAGE_WORDS && index < layout->words; i++) {
		mask = drbd_bm_word_mask(index, 0, layout->bits);
		if (slots & BIT(slot))
			changed += hweight32(put_word(bm, slot, index, mask, set ? U32_MAX : 0));
		if (++slot == layout->slots) {
			slot = 0;
			index++;
		}
	}
	return changed;
}
EXPORT_SYMBOL_GPL(drbd_bm_fill_page);

/**
 * drbd_bm_update() - record the outcome of a request in several slots
 * @bm: the bitmap
 * @set: mask of the slots in which to set bits
 * @touched: the bits to set, from drbd_bm_touched()
 * @clear: mask of the slots in which to clear bits; @set takes precedence
 * @covered: the bits to clear, from drbd_bm_covered()
 *
 * All slots change in one call, so that a concurrent slot copy cannot see half
 * of the update.
 *
 * Return: the slots that changed.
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
		if (clear & ~set & BIT(slot) && drbd_bm_clear(bm, slot, covered))
			changed.cleared |= BIT(slot);
	}
	return changed;
}
EXPORT_SYMBOL_GPL(drbd_bm_update);

u64 drbd_bm_copy(struct drbd_bitmap *bm, int from, int to, struct drbd_bm_range bits)
{
	u64 index, changed = 0;
	u32 mask;

	if (!is_slot(bm, from) || !is_slot(bm, to))
		return 0;
	bits = clip(bm, bits);
	for (index = bits.start / 32; 32 * index < bits.end; index++) {
		mask = drbd_bm_word_mask(index, bits.start, bits.end);
		changed += hweight32(put_word(bm, to, index, mask, get_word(bm, from, index)));
	}
	return changed;
}
EXPORT_SYMBOL_GPL(drbd_bm_copy);

u64 drbd_bm_weight(const struct drbd_bitmap *bm, int slot)
{
	return is_slot(bm, slot) ? bm->weight[slot] : 0;
}
EXPORT_SYMBOL_GPL(drbd_bm_weight);

u64 drbd_bm_count(const struct drbd_bitmap *bm, int slot, struct drbd_bm_range bits)
{
	u64 index, count = 0;

	if (!is_slot(bm, slot))
		return 0;
	bits = clip(bm, bits);
	for (index = bits.start / 32; 32 * index < bits.end; index++)
		count += hweight32(get_word(bm, slot, index) &
				   drbd_bm_word_mask(index, bits.start, bits.end));
	return count;
}
EXPORT_SYMBOL_GPL(drbd_bm_count);

static u64 find(const struct drbd_bitmap *bm, int slot, struct drbd_bm_range bits, u32 flip)
{
	u64 index;
	u32 word;

	if (!is_slot(bm, slot))
		return DRBD_BM_NONE;
	bits = clip(bm, bits);
	for (index = bits.start / 32; 32 * index < bits.end; index++) {
		word = (get_word(bm, slot, index) ^ flip) &
			drbd_bm_word_mask(index, bits.start, bits.end);
		if (word)
			return 32 * index + __ffs(word);
	}
	return DRBD_BM_NONE;
}

/* Returns the first set bit in @bits, or DRBD_BM_NONE. */
u64 drbd_bm_find_set(const struct drbd_bitmap *bm, int slot, struct drbd_bm_range bits)
{
	return find(bm, slot, bits, 0);
}
EXPORT_SYMBOL_GPL(drbd_bm_find_set);

/* Returns the first clear bit in @bits, or DRBD_BM_NONE. */
u64 drbd_bm_find_clear(const struct drbd_bitmap *bm, int slot, struct drbd_bm_range bits)
{
	return find(bm, slot, bits, U32_MAX);
}
EXPORT_SYMBOL_GPL(drbd_bm_find_clear);

/*
 * Mask of those @slots that have any of @bits set. An Inconsistent disk may be
 * read where no peer's slot has a bit set.
 */
u32 drbd_bm_dirty_slots(const struct drbd_bitmap *bm, u32 slots, struct drbd_bm_range bits)
{
	u32 dirty = 0;
	int slot;

	for (slot = 0; slot < bm->layout.slots; slot++) {
		if (slots & BIT(slot) && drbd_bm_find_set(bm, slot, bits) != DRBD_BM_NONE)
			dirty |= BIT(slot);
	}
	return dirty;
}
EXPORT_SYMBOL_GPL(drbd_bm_dirty_slots);

/* OR @count unaligned __le32 words into @slot, starting at its word @word. */
u64 drbd_bm_merge(struct drbd_bitmap *bm, int slot, u64 word, const void *words,
		  unsigned int count)
{
	const u8 *p = words;
	u64 changed = 0;
	u32 mask;

	if (!is_slot(bm, slot))
		return 0;
	for (; count && word < bm->layout.words; count--, word++, p += 4) {
		mask = get_unaligned_le32(p) & drbd_bm_word_mask(word, 0, bm->layout.bits);
		changed += hweight32(put_word(bm, slot, word, mask, U32_MAX));
	}
	return changed;
}
EXPORT_SYMBOL_GPL(drbd_bm_merge);

/*
 * Copy up to @count words of @slot, starting at its word @word, to unaligned
 * __le32 @words. Bits beyond the end read as 0. Returns the number copied.
 */
unsigned int drbd_bm_extract(const struct drbd_bitmap *bm, int slot, u64 word, void *words,
			     unsigned int count)
{
	unsigned int i;
	u8 *p = words;

	if (!is_slot(bm, slot))
		return 0;
	for (i = 0; i < count && word < bm->layout.words; i++, word++, p += 4)
		put_unaligned_le32(get_word(bm, slot, word) &
				   drbd_bm_word_mask(word, 0, bm->layout.bits), p);
	return i;
}
EXPORT_SYMBOL_GPL(drbd_bm_extract);

/* Flag the pages of an activity log extent that is being evicted. */
void drbd_bm_hint_extent(struct drbd_bitmap *bm, u64 extent)
{
	struct drbd_bm_range pages = drbd_bm_extent_pages(&bm->layout, extent);

	for (; pages.start < pages.end; pages.start++)
		__set_bit(pages.start, bm->buffer.hint);
}
EXPORT_SYMBOL_GPL(drbd_bm_hint_extent);

static bool is_changed(const struct drbd_bitmap *bm, unsigned int page)
{
	return test_bit(page, bm->buffer.need) || test_bit(page, bm->buffer.lazy);
}

/* Consumes the hints of clean pages, too. */
static unsigned int next_hinted(struct drbd_bitmap *bm, unsigned int page)
{
	unsigned int pages = bm->layout.pages;

	while ((page = find_next_bit(bm->buffer.hint, pages, page)) < pages) {
		__clear_bit(page, bm->buffer.hint);
		if (is_changed(bm, page))
			break;
	}
	return page;
}

/**
 * drbd_bm_take_page() - find the next page to write and mark it clean
 * @bm: the bitmap
 * @class: which pages to write
 * @page: first page to consider
 * @cleared: set to true if bits were cleared on the page; the resynced data
 *	must then be on stable storage before the page is
 *
 * Copy or submit the page after this call. An earlier write of the same page
 * may still be in flight; callers that need the page on disk, such as the
 * activity log, must wait for those as well.
 *
 * Return: the page index, or at least layout.pages if there is none.
 */
unsigned int drbd_bm_take_page(struct drbd_bitmap *bm, enum drbd_bm_class class,
			       unsigned int page, bool *cleared)
{
	unsigned int pages = bm->layout.pages;

	if (class == DRBD_BM_WRITE_HINTED)
		page = next_hinted(bm, page);
	else if (class == DRBD_BM_WRITE_LAZY)
		page = find_next_bit(bm->buffer.lazy, pages, page);
	else if (class == DRBD_BM_WRITE_CHANGED)
		page = min(find_next_bit(bm->buffer.need, pages, page),
			   find_next_bit(bm->buffer.lazy, pages, page));

	if (page < pages) {
		*cleared |= test_bit(page, bm->buffer.lazy);
		__clear_bit(page, bm->buffer.need);
		__clear_bit(page, bm->buffer.lazy);
	}
	return page;
}
EXPORT_SYMBOL_GPL(drbd_bm_take_page);

/* Redirty a page whose write failed. */
void drbd_bm_untake_page(struct drbd_bitmap *bm, unsigned int page)
{
	if (page < bm->layout.pages)
		__set_bit(page, bm->buffer.need);
}
EXPORT_SYMBOL_GPL(drbd_bm_untake_page);
