// SPDX-License-Identifier: GPL-2.0-only
/*
 * KUnit tests for the in-memory bitmap
 *
 * Random operations are compared with a model that uses one byte per bit.
 */

#include <kunit/test.h>
#include <linux/bitops.h>
#include <linux/errno.h>
#include <linux/minmax.h>
#include <linux/prandom.h>
#include <linux/string.h>

#include "../meta/bitmap_rules.h"

static bool is_set(const struct drbd_bitmap *bm, int slot, u64 bit)
{
	return drbd_bm_count(bm, slot, (struct drbd_bm_range) { bit, bit + 1 });
}

#define MAX_PAGES	8
#define MAX_BITS	100000	/* of all slots together */

/* A bitmap with its memory */
struct box {
	struct drbd_bitmap bm;
	struct drbd_bm_walk walk;
	u8 pages[MAX_PAGES][DRBD_BM_PAGE_SIZE] __aligned(8);
	__le32 *page[MAX_PAGES];
	unsigned long dirty, cleared;
	struct rnd_state rnd;
	u8 model[MAX_BITS];	/* one byte per bit, slot after slot */
	u8 before[MAX_BITS];	/* @model before the operation */
	unsigned long model_dirty, model_cleared;	/* expected page flags */
};

static struct drbd_bm_range range_of(u64 start, u64 end)
{
	return (struct drbd_bm_range) { start, end };
}

static struct drbd_bm_buffer buffer_of(struct box *box)
{
	return (struct drbd_bm_buffer) {
		.pages = box->page,
		.dirty = &box->dirty,
		.cleared = &box->cleared,
	};
}

static struct box *new_box(struct kunit *test, u64 bits, unsigned int slots)
{
	struct box *box = kunit_kzalloc(test, sizeof(*box), GFP_KERNEL);
	struct drbd_bm_layout layout;
	struct drbd_bm_buffer buffer;
	int i;

	KUNIT_ASSERT_NOT_NULL(test, box);
	for (i = 0; i < MAX_PAGES; i++)
		box->page[i] = (__le32 *)box->pages[i];
	KUNIT_ASSERT_EQ(test, drbd_bm_layout_init(&layout, 8 * bits, slots, 12), 0);
	KUNIT_ASSERT_LE(test, layout.pages, MAX_PAGES);
	buffer = buffer_of(box);
	drbd_bm_setup(&box->bm, &layout, &buffer, &box->walk);
	while (drbd_bm_walk_step(&box->bm, &box->walk))
		;
	return box;
}

static int resize(struct box *box, u64 bits, bool set)
{
	struct drbd_bm_buffer buffer = buffer_of(box);
	struct drbd_bm_layout layout;
	int err, slot;

	err = drbd_bm_layout_init(&layout, 8 * bits, box->bm.layout.slots, 12);
	if (err)
		return err;
	for (slot = 0; slot < layout.slots; slot++)
		drbd_bm_clear(&box->bm, slot, range_of(bits, box->bm.layout.bits));
	drbd_bm_change_size(&box->bm, &layout, &buffer, set, &box->walk);
	while (drbd_bm_walk_step(&box->bm, &box->walk))
		;
	return 0;
}

/* The on-disk byte layout */
static void bitmap_bytes_test(struct kunit *test)
{
	struct box *box = new_box(test, 1000, 3);
	static const u8 one[24] = { [16] = 0xf0, [17] = 0x0f };
	static const u8 all[24] = {
		[12] = 0xf0, [13] = 0x0f, [16] = 0xf0, [17] = 0x0f, [20] = 0xf0, [21] = 0x0f,
	};

	KUNIT_EXPECT_EQ(test, drbd_bm_set(&box->bm, 1, range_of(36, 44)), 8);
	KUNIT_EXPECT_MEMEQ(test, box->pages[0], one, 24);
	KUNIT_EXPECT_EQ(test, drbd_bm_set(&box->bm, 0, range_of(36, 44)), 8);
	KUNIT_EXPECT_EQ(test, drbd_bm_set(&box->bm, 2, range_of(36, 44)), 8);
	KUNIT_EXPECT_MEMEQ(test, box->pages[0], all, 24);
	KUNIT_EXPECT_NULL(test, memchr_inv(box->pages[0] + 24, 0, DRBD_BM_PAGE_SIZE - 24));
}

static void bitmap_bytes_one_slot_test(struct kunit *test)
{
	struct box *box = new_box(test, 1000, 1);
	static const u8 want[8] = { [4] = 0xf0, [5] = 0x0f };

	KUNIT_EXPECT_EQ(test, drbd_bm_set(&box->bm, 0, range_of(36, 44)), 8);
	KUNIT_EXPECT_MEMEQ(test, box->pages[0], want, 8);
}

static void bitmap_obsolete_test(struct kunit *test)
{
	struct box *box = new_box(test, 100, 2);
	struct drbd_bitmap *bm = &box->bm;

	KUNIT_EXPECT_FALSE(test, drbd_bm_has_writes(bm, 0));
	KUNIT_EXPECT_FALSE(test, drbd_bm_has_writes(bm, -1));
	drbd_bm_set(bm, 0, range_of(10, 20));
	drbd_bm_set(bm, 1, range_of(10, 20));
	KUNIT_EXPECT_TRUE(test, drbd_bm_has_writes(bm, 0));
	bm->obsolete = BIT(0);
	bm->verified = BIT(1);
	drbd_bm_clear(bm, 0, range_of(10, 12));
	KUNIT_EXPECT_FALSE(test, drbd_bm_has_writes(bm, 0));
	/* A write counts also if its bit was set already. */
	drbd_bm_set(bm, 0, range_of(15, 16));
	KUNIT_EXPECT_TRUE(test, drbd_bm_has_writes(bm, 0));
	KUNIT_EXPECT_FALSE(test, drbd_bm_has_writes(bm, 1));
	drbd_bm_set(bm, 1, range_of(15, 16));
	KUNIT_EXPECT_TRUE(test, drbd_bm_has_writes(bm, 1));
	/* Growing counts too, if it marks the new blocks out of sync. */
	bm->obsolete = BIT(0);
	bm->verified = BIT(1);
	KUNIT_ASSERT_EQ(test, resize(box, 200, false), 0);
	KUNIT_EXPECT_FALSE(test, drbd_bm_has_writes(bm, 0));
	KUNIT_EXPECT_FALSE(test, drbd_bm_has_writes(bm, 1));
	KUNIT_ASSERT_EQ(test, resize(box, 300, true), 0);
	KUNIT_EXPECT_TRUE(test, drbd_bm_has_writes(bm, 0));
	KUNIT_EXPECT_TRUE(test, drbd_bm_has_writes(bm, 1));
}

static void bitmap_writers_test(struct kunit *test)
{
	struct drbd_bitmap *bm = &new_box(test, 100, 3)->bm;

	drbd_bm_set(bm, 0, range_of(10, 20));
	drbd_bm_set(bm, 1, range_of(10, 20));
	drbd_bm_note_writer(bm, BIT(0) | BIT(1), 31);
	drbd_bm_note_writer(bm, BIT(1), 4);
	KUNIT_EXPECT_EQ(test, drbd_bm_written_by_others(bm, 31), BIT(1));
	KUNIT_EXPECT_EQ(test, drbd_bm_written_by_others(bm, 4), BIT(0) | BIT(1));
	/* They go along with the bits. */
	drbd_bm_copy(bm, 1, 2, range_of(0, 100), true);
	KUNIT_EXPECT_EQ(test, drbd_bm_written_by_others(bm, 31), BIT(1) | BIT(2));
	drbd_bm_clear(bm, 2, range_of(0, 100));
	/* The writers are known until the last bit is gone. */
	drbd_bm_clear(bm, 1, range_of(10, 19));
	KUNIT_EXPECT_EQ(test, drbd_bm_written_by_others(bm, 31), BIT(1));
	drbd_bm_clear(bm, 1, range_of(19, 20));
	KUNIT_EXPECT_EQ(test, drbd_bm_written_by_others(bm, 31), 0);
}

static void bitmap_basics_test(struct kunit *test)
{
	struct box *box = new_box(test, 100, 2);
	struct drbd_bitmap *bm = &box->bm;

	KUNIT_EXPECT_EQ(test, drbd_bm_set(bm, 1, range_of(10, 20)), 10);
	KUNIT_EXPECT_EQ(test, drbd_bm_set(bm, 1, range_of(15, 25)), 5);
	KUNIT_EXPECT_EQ(test, drbd_bm_clear(bm, 1, range_of(0, 12)), 2);
	KUNIT_EXPECT_EQ(test, drbd_bm_clear(bm, 1, range_of(0, 12)), 0);
	KUNIT_EXPECT_EQ(test, drbd_bm_weight(bm, 1), 13);
	KUNIT_EXPECT_EQ(test, drbd_bm_weight(bm, 0), 0);
	KUNIT_EXPECT_EQ(test, drbd_bm_count(bm, 1, range_of(0, 20)), 8);
	KUNIT_EXPECT_TRUE(test, is_set(bm, 1, 12));
	KUNIT_EXPECT_TRUE(test, is_set(bm, 1, 24));
	KUNIT_EXPECT_FALSE(test, is_set(bm, 1, 11));
	KUNIT_EXPECT_FALSE(test, is_set(bm, 1, 25));
	KUNIT_EXPECT_FALSE(test, is_set(bm, 0, 12));
	KUNIT_EXPECT_EQ(test, drbd_bm_find(bm, 1, range_of(0, 100), true), 12);
	KUNIT_EXPECT_EQ(test, drbd_bm_find(bm, 1, range_of(13, 100), true), 13);
	KUNIT_EXPECT_EQ(test, drbd_bm_find(bm, 1, range_of(25, 100), true), DRBD_BM_NONE);
	KUNIT_EXPECT_EQ(test, drbd_bm_find(bm, 1, range_of(0, 12), true), DRBD_BM_NONE);
	KUNIT_EXPECT_EQ(test, drbd_bm_find(bm, 1, range_of(12, 100), false), 25);
	KUNIT_EXPECT_EQ(test, drbd_bm_find(bm, 1, range_of(12, 25), false), DRBD_BM_NONE);
	KUNIT_EXPECT_EQ(test, drbd_bm_set(bm, 1, range_of(20, 10)), 0);
}

static void bitmap_end_test(struct kunit *test)
{
	struct box *box = new_box(test, 100, 2);
	struct drbd_bitmap *bm = &box->bm;
	u32 words[5];

	KUNIT_EXPECT_EQ(test, drbd_bm_set(bm, 0, range_of(90, U64_MAX)), 10);
	KUNIT_EXPECT_EQ(test, drbd_bm_set(bm, 0, range_of(100, 128)), 0);
	KUNIT_EXPECT_EQ(test, drbd_bm_find(bm, 0, range_of(100, U64_MAX), true), DRBD_BM_NONE);
	KUNIT_EXPECT_EQ(test, drbd_bm_find(bm, 0, range_of(U64_MAX, U64_MAX), true), DRBD_BM_NONE);
	KUNIT_EXPECT_EQ(test, drbd_bm_find(bm, 0, range_of(90, U64_MAX), false), DRBD_BM_NONE);
	KUNIT_EXPECT_EQ(test, drbd_bm_count(bm, 0, range_of(99, 1000)), 1);
	KUNIT_EXPECT_FALSE(test, is_set(bm, 0, 100));
	KUNIT_EXPECT_FALSE(test, is_set(bm, 0, U64_MAX));
	/* Words 2 and 3 have the bits 64 to 127. */
	KUNIT_EXPECT_EQ(test, box->pages[0][4 * (2 * 3) + 0], 0x0f);
	KUNIT_EXPECT_EQ(test, box->pages[0][4 * (2 * 3) + 1], 0);

	memset(words, 0xff, sizeof(words));
	KUNIT_EXPECT_EQ(test, drbd_bm_merge(bm, 1, 4, words, 5), 0);
	KUNIT_EXPECT_EQ(test, drbd_bm_merge(bm, 1, U64_MAX, words, 5), 0);
	KUNIT_EXPECT_EQ(test, drbd_bm_merge(bm, 1, 2, words, 5), 36);
	KUNIT_EXPECT_EQ(test, drbd_bm_weight(bm, 1), 36);
	KUNIT_EXPECT_EQ(test, drbd_bm_merge(bm, 1, 0, words, 5), 64);
	KUNIT_EXPECT_EQ(test, drbd_bm_weight(bm, 1), 100);
	KUNIT_EXPECT_EQ(test, drbd_bm_extract(bm, 1, 2, words, 5), 2);
	KUNIT_EXPECT_EQ(test, drbd_bm_extract(bm, 1, 4, words, 5), 0);
	KUNIT_EXPECT_EQ(test, drbd_bm_extract(bm, 1, U64_MAX, words, 5), 0);
	/* Only the words that exist are written. */
	KUNIT_EXPECT_EQ(test, words[2], U32_MAX);
}

/* A node without a slot, or a number from damaged metadata. */
static void bitmap_no_slot_test(struct kunit *test)
{
	static const int slots[] = { -1, 2, 31, 32, 1000 };
	struct box *box = new_box(test, 100, 2);
	struct drbd_bm_range all = { 0, 100 };
	struct drbd_bitmap *bm = &box->bm;
	u32 words[4] = { U32_MAX };
	int i;

	drbd_bm_set(bm, 1, all);
	for (i = 0; i < ARRAY_SIZE(slots); i++) {
		KUNIT_EXPECT_EQ(test, drbd_bm_set(bm, slots[i], all), 0);
		KUNIT_EXPECT_EQ(test, drbd_bm_clear(bm, slots[i], all), 0);
		KUNIT_EXPECT_EQ(test, drbd_bm_weight(bm, slots[i]), 0);
		KUNIT_EXPECT_EQ(test, drbd_bm_count(bm, slots[i], all), 0);
		KUNIT_EXPECT_FALSE(test, is_set(bm, slots[i], 0));
		KUNIT_EXPECT_EQ(test, drbd_bm_find(bm, slots[i], all, true), DRBD_BM_NONE);
		KUNIT_EXPECT_EQ(test, drbd_bm_find(bm, slots[i], all, false), DRBD_BM_NONE);
		KUNIT_EXPECT_EQ(test, drbd_bm_copy(bm, slots[i], 1, all, false), 0);
		KUNIT_EXPECT_EQ(test, drbd_bm_copy(bm, 1, slots[i], all, false), 0);
		KUNIT_EXPECT_EQ(test, drbd_bm_merge(bm, slots[i], 0, words, 4), 0);
		KUNIT_EXPECT_EQ(test, drbd_bm_extract(bm, slots[i], 0, words, 4), 0);
	}
	KUNIT_EXPECT_EQ(test, drbd_bm_weight(bm, 0), 0);
	KUNIT_EXPECT_EQ(test, drbd_bm_weight(bm, 1), 100);
}

/* Bits beyond the end, as user space leaves them, are ignored. */
static void bitmap_garbage_test(struct kunit *test)
{
	struct box *box = new_box(test, 100, 3);
	struct drbd_bm_layout layout = box->bm.layout;
	struct drbd_bm_buffer buffer = buffer_of(box);
	struct drbd_bitmap *bm = &box->bm;
	__le32 words[4] = {};
	int slot;

	memset(box->pages, 0xff, sizeof(box->pages));
	drbd_bm_setup(bm, &layout, &buffer, &box->walk);
	KUNIT_EXPECT_EQ(test, drbd_bm_weight(bm, 0), 0);
	KUNIT_EXPECT_TRUE(test, drbd_bm_walk_step(bm, &box->walk));
	KUNIT_EXPECT_FALSE(test, drbd_bm_walk_step(bm, &box->walk));
	for (slot = 0; slot < 3; slot++) {
		KUNIT_EXPECT_EQ(test, drbd_bm_weight(bm, slot), 100);
		KUNIT_EXPECT_EQ(test, drbd_bm_clear(bm, slot, range_of(0, U64_MAX)), 100);
		KUNIT_EXPECT_EQ(test, drbd_bm_find(bm, slot, range_of(0, U64_MAX), true),
				DRBD_BM_NONE);
		KUNIT_EXPECT_EQ(test, drbd_bm_extract(bm, slot, 0, words, 4), 4);
		KUNIT_EXPECT_NULL(test, memchr_inv(words, 0, sizeof(words)));
	}
}

struct resize_row {
	const char *name;
	u64 from, to;
	bool set;
	u8 fill;	/* initial page contents */
	u64 weight;	/* of each slot afterwards */
	u64 first;	/* first set bit afterwards */
};

static const struct resize_row resizes[] = {
	{ "grow, set", 100, 200, true, 0, 100, 100 },
	{ "grow, clear", 100, 200, false, 0, 0, DRBD_BM_NONE },
	{ "grow over garbage, set", 100, 200, true, 0xff, 200, 0 },
	{ "grow over garbage, clear", 100, 200, false, 0xff, 100, 0 },
	{ "grow in a word", 97, 101, true, 0, 4, 97 },
	{ "grow from nothing, set", 0, 5000, true, 0, 5000, 0 },
	{ "grow from nothing, clear", 0, 5000, false, 0xff, 0, DRBD_BM_NONE },
	{ "grow by pages", 10900, 30000, true, 0, 19100, 10900 },
	{ "grow by pages over garbage, clear", 10900, 30000, false, 0xff, 10900, 0 },
	{ "shrink", 30000, 10000, true, 0xff, 10000, 0 },
	{ "shrink to nothing", 30000, 0, true, 0xff, 0, DRBD_BM_NONE },
	{ "stay", 1000, 1000, true, 0, 0, DRBD_BM_NONE },
	{ "stay, set", 1000, 1000, true, 0xff, 1000, 0 },
};

KUNIT_ARRAY_PARAM_DESC(resize, resizes, name);

static void bitmap_resize_test(struct kunit *test)
{
	const struct resize_row *row = test->param_value;
	struct box *box = new_box(test, row->from, 3);
	struct drbd_bm_layout layout = box->bm.layout;
	struct drbd_bm_buffer buffer = buffer_of(box);
	int slot;

	memset(box->pages, row->fill, sizeof(box->pages));
	drbd_bm_setup(&box->bm, &layout, &buffer, &box->walk);
	while (drbd_bm_walk_step(&box->bm, &box->walk))
		;
	KUNIT_ASSERT_EQ(test, resize(box, row->to, row->set), 0);
	KUNIT_EXPECT_EQ(test, box->bm.layout.bits, row->to);
	for (slot = 0; slot < 3; slot++) {
		KUNIT_EXPECT_EQ(test, drbd_bm_weight(&box->bm, slot), row->weight);
		KUNIT_EXPECT_EQ(test, drbd_bm_count(&box->bm, slot, range_of(0, U64_MAX)),
				row->weight);
		KUNIT_EXPECT_EQ(test, drbd_bm_find(&box->bm, slot, range_of(0, U64_MAX), true),
				row->first);
	}
}

/* With three slots, page 0 holds about 10912 bits of each. */
static void bitmap_marks_test(struct kunit *test)
{
	struct box *box = new_box(test, 30000, 3);
	struct drbd_bitmap *bm = &box->bm;

	KUNIT_EXPECT_EQ(test, box->dirty | box->cleared, 0);
	drbd_bm_clear(bm, 0, range_of(0, 30000));
	KUNIT_EXPECT_EQ(test, box->cleared, 0);
	drbd_bm_set(bm, 0, range_of(0, 10944));
	KUNIT_EXPECT_EQ(test, box->dirty, 1);
	drbd_bm_set(bm, 1, range_of(0, 10913));
	KUNIT_EXPECT_EQ(test, box->dirty, 3);
	KUNIT_EXPECT_EQ(test, box->cleared, 0);
	box->dirty = 0;
	drbd_bm_set(bm, 1, range_of(0, 10913));
	KUNIT_EXPECT_EQ(test, box->dirty, 0);
	drbd_bm_clear(bm, 1, range_of(10912, 30000));
	KUNIT_EXPECT_EQ(test, box->dirty, 2);
	KUNIT_EXPECT_EQ(test, box->cleared, 2);
	box->dirty = 0;
	drbd_bm_copy(bm, 1, 2, range_of(0, 30000), false);
	KUNIT_EXPECT_EQ(test, box->dirty, 1);
}

static void bitmap_update_test(struct kunit *test)
{
	struct box *box = new_box(test, 100, 32);
	struct drbd_bitmap *bm = &box->bm;
	struct drbd_bm_changed changed;

	drbd_bm_set(bm, 1, range_of(10, 20));
	drbd_bm_set(bm, 2, range_of(15, 16));
	drbd_bm_set(bm, 31, range_of(10, 13));
	/*
	 * Slots 0, 1: clear (0 is empty). 2: set, all new. 31: already set.
	 */
	changed = drbd_bm_update(bm, 0x80000004, range_of(10, 13), 0x3, range_of(11, 12));
	KUNIT_EXPECT_EQ(test, changed.set, 0x4);
	KUNIT_EXPECT_EQ(test, changed.cleared, 0x2);
	KUNIT_EXPECT_EQ(test, drbd_bm_weight(bm, 0), 0);
	KUNIT_EXPECT_EQ(test, drbd_bm_weight(bm, 1), 9);
	KUNIT_EXPECT_EQ(test, drbd_bm_weight(bm, 2), 4);
	KUNIT_EXPECT_EQ(test, drbd_bm_weight(bm, 31), 3);
	changed = drbd_bm_update(bm, 0xffffffff, range_of(50, 51), 0, range_of(0, 0));
	KUNIT_EXPECT_EQ(test, changed.set, 0xffffffff);
	KUNIT_EXPECT_EQ(test, changed.cleared, 0);
	/* Setting takes precedence over clearing. */
	changed = drbd_bm_update(bm, 0x1, range_of(60, 61), 0x1, range_of(50, 51));
	KUNIT_EXPECT_EQ(test, changed.set, 0x1);
	KUNIT_EXPECT_EQ(test, changed.cleared, 0);
	KUNIT_EXPECT_EQ(test, drbd_bm_count(bm, 0, range_of(50, 61)), 2);
}

/* The model, bit by bit */

static u8 *model_bit(struct box *box, unsigned int slot, u64 bit)
{
	return &box->model[slot * box->bm.layout.bits + bit];
}

static bool image_bit(struct box *box, unsigned int slot, u64 bit)
{
	u64 byte = 4 * (bit / 32 * box->bm.layout.slots + slot) + bit % 32 / 8;

	return box->pages[byte / 4096][byte % 4096] >> bit % 8 & 1;
}

static void model_load(struct box *box)
{
	unsigned int slot;
	u64 bit;

	for (slot = 0; slot < box->bm.layout.slots; slot++) {
		for (bit = 0; bit < box->bm.layout.bits; bit++)
			*model_bit(box, slot, bit) = image_bit(box, slot, bit);
	}
}

static u64 model_put(struct box *box, unsigned int slot, struct drbd_bm_range bits, bool set)
{
	u64 bit, changed = 0;

	for (bit = bits.start; bit < bits.end && bit < box->bm.layout.bits; bit++) {
		changed += *model_bit(box, slot, bit) != set;
		*model_bit(box, slot, bit) = set;
	}
	return changed;
}

static void model_marks(struct box *box)
{
	unsigned int slot, page;
	u64 bit, i = 0;

	for (slot = 0; slot < box->bm.layout.slots; slot++) {
		for (bit = 0; bit < box->bm.layout.bits; bit++, i++) {
			if (box->model[i] == box->before[i])
				continue;
			page = (bit / 32 * box->bm.layout.slots + slot) / 1024;
			box->model_dirty |= BIT(page);
			if (!box->model[i])
				box->model_cleared |= BIT(page);
		}
	}
}

static void model_compare(struct kunit *test, struct box *box, int step, int op)
{
	unsigned int slot;
	u64 bit;

	for (slot = 0; slot < box->bm.layout.slots; slot++) {
		u64 weight = 0, wrong = 0;

		for (bit = 0; bit < box->bm.layout.bits; bit++) {
			weight += *model_bit(box, slot, bit);
			wrong += *model_bit(box, slot, bit) != image_bit(box, slot, bit);
		}
		KUNIT_ASSERT_EQ_MSG(test, wrong, 0, "step %d op %d slot %u", step, op, slot);
		KUNIT_ASSERT_EQ_MSG(test, drbd_bm_weight(&box->bm, slot), weight,
				    "step %d op %d slot %u", step, op, slot);
	}
	KUNIT_ASSERT_EQ_MSG(test, box->dirty, box->model_dirty, "step %d op %d", step, op);
	KUNIT_ASSERT_EQ_MSG(test, box->cleared, box->model_cleared, "step %d op %d", step, op);
}

static struct drbd_bm_range random_range(struct box *box)
{
	u64 bits = box->bm.layout.bits, start, count;

	start = prandom_u32_state(&box->rnd) % (u32)(bits + 5);
	count = prandom_u32_state(&box->rnd) % (prandom_u32_state(&box->rnd) & 1 ? 80 : (u32)bits);
	return range_of(start, start + count);
}

static void model_find(struct kunit *test, struct box *box, unsigned int slot,
		       struct drbd_bm_range bits)
{
	u64 bit, set = DRBD_BM_NONE, clear = DRBD_BM_NONE, count = 0;

	for (bit = bits.start; bit < bits.end && bit < box->bm.layout.bits; bit++) {
		if (*model_bit(box, slot, bit)) {
			count++;
			set = min(set, bit);
		} else {
			clear = min(clear, bit);
		}
	}
	KUNIT_ASSERT_EQ(test, drbd_bm_find(&box->bm, slot, bits, true), set);
	KUNIT_ASSERT_EQ(test, drbd_bm_find(&box->bm, slot, bits, false), clear);
	KUNIT_ASSERT_EQ(test, drbd_bm_count(&box->bm, slot, bits), count);
}

/* Copy words between slots through an unaligned buffer. */
static void model_words(struct kunit *test, struct box *box, unsigned int slot,
			unsigned int other)
{
	u32 word = prandom_u32_state(&box->rnd) % (u32)(box->bm.layout.words + 2);
	u8 *buf = kunit_kzalloc(test, 400, GFP_KERNEL);
	unsigned int i, n, bits;
	u64 changed = 0;

	KUNIT_ASSERT_NOT_NULL(test, buf);
	n = drbd_bm_extract(&box->bm, slot, word, buf + 1, 64);
	KUNIT_ASSERT_EQ(test, n, word > box->bm.layout.words ? 0 :
			min_t(u64, 64, box->bm.layout.words - word));
	KUNIT_ASSERT_NULL(test, memchr_inv(buf + 1 + 4 * n, 0, 4 * (64 - n)));
	bits = 32 * n;
	for (i = 0; i < bits; i++) {
		bool bit = buf[1 + i / 8] >> i % 8 & 1;
		u64 number = 32ULL * word + i;

		if (number >= box->bm.layout.bits) {
			KUNIT_ASSERT_FALSE(test, bit);
			continue;
		}
		KUNIT_ASSERT_EQ(test, bit, *model_bit(box, slot, number));
		if (bit)
			changed += model_put(box, other, range_of(number, number + 1), true);
	}
	/* The rest of the buffer must be ignored. */
	memset(buf + 1 + 4 * n, 0xff, 4 * (64 - n));
	KUNIT_ASSERT_EQ(test, drbd_bm_merge(&box->bm, other, word, buf + 1, n), changed);
}

static void model_resize(struct kunit *test, struct box *box)
{
	u64 bits = box->bm.layout.bits, bit;
	u64 limit = div_u64(MAX_BITS, box->bm.layout.slots);
	u64 new_bits = min_t(u64, limit, bits - 40 + prandom_u32_state(&box->rnd) % 100);
	bool set = prandom_u32_state(&box->rnd) & 1;
	unsigned int slot;

	KUNIT_ASSERT_EQ(test, resize(box, new_bits, set), 0);
	/*
	 * The model cannot predict flags caused by garbage beyond the old end.
	 */
	box->model_dirty = box->dirty;
	box->model_cleared = box->cleared;
	for (slot = 0; slot < box->bm.layout.slots; slot++) {
		for (bit = 0; bit < new_bits; bit++)
			*model_bit(box, slot, bit) = bit >= bits ? set :
				box->before[slot * bits + bit];
	}
	memcpy(box->before, box->model, sizeof(box->before));
}

static void model_update(struct kunit *test, struct box *box, struct drbd_bm_range bits)
{
	u32 set = prandom_u32_state(&box->rnd), clear = prandom_u32_state(&box->rnd);
	struct drbd_bm_range inner = { bits.start + 1, bits.end };
	struct drbd_bm_changed changed, want = {};
	unsigned int slot;

	for (slot = 0; slot < box->bm.layout.slots; slot++) {
		if (set & BIT(slot)) {
			if (model_put(box, slot, bits, true))
				want.set |= BIT(slot);
		} else if (clear & BIT(slot)) {
			if (model_put(box, slot, inner, false))
				want.cleared |= BIT(slot);
		}
	}
	changed = drbd_bm_update(&box->bm, set, bits, clear, inner);
	KUNIT_ASSERT_EQ(test, changed.set, want.set);
	KUNIT_ASSERT_EQ(test, changed.cleared, want.cleared);
}

/* An empty or full slot takes shortcuts. */
static void model_fill(struct kunit *test, struct box *box, unsigned int slot, bool set)
{
	struct drbd_bm_range all = { 0, U64_MAX };

	KUNIT_ASSERT_EQ(test, (set ? drbd_bm_set : drbd_bm_clear)(&box->bm, slot, all),
			model_put(box, slot, all, set));
}

static void model_write(struct box *box)
{
	box->dirty = 0;
	box->cleared = 0;
	box->model_dirty = 0;
	box->model_cleared = 0;
}

static void model_copy(struct kunit *test, struct box *box, unsigned int from,
		       unsigned int to, struct drbd_bm_range bits, bool merge)
{
	u64 bit, changed = 0;

	for (bit = bits.start; bit < bits.end && bit < box->bm.layout.bits; bit++)
		changed += model_put(box, to, range_of(bit, bit + 1),
				     *model_bit(box, from, bit) ||
				     (merge && *model_bit(box, to, bit)));
	KUNIT_ASSERT_EQ(test, drbd_bm_copy(&box->bm, from, to, bits, merge), changed);
}

struct model_row {
	const char *name;
	unsigned int slots;
	u64 bits;
};

static const struct model_row models[] = {
	{ "1 slot", 1, 70000 }, { "1 slot, small", 1, 777 }, { "2 slots", 2, 34000 },
	{ "3 slots", 3, 23011 }, { "7 slots", 7, 9876 }, { "31 slots", 31, 2299 },
	{ "32 slots", 32, 2400 },
};

KUNIT_ARRAY_PARAM_DESC(model, models, name);

static void bitmap_model_test(struct kunit *test)
{
	const struct model_row *row = test->param_value;
	struct box *box = new_box(test, row->bits, row->slots);
	struct drbd_bm_layout layout = box->bm.layout;
	struct drbd_bm_buffer buffer = buffer_of(box);
	int step;

	prandom_seed_state(&box->rnd, row->bits);
	prandom_bytes_state(&box->rnd, box->pages, sizeof(box->pages));
	drbd_bm_setup(&box->bm, &layout, &buffer, &box->walk);
	while (drbd_bm_walk_step(&box->bm, &box->walk))
		;
	model_load(box);
	for (step = 0; step < 100; step++) {
		unsigned int slot = prandom_u32_state(&box->rnd) % row->slots;
		unsigned int other = prandom_u32_state(&box->rnd) % row->slots;
		struct drbd_bm_range bits = random_range(box);
		int op = prandom_u32_state(&box->rnd) % 10;

		memcpy(box->before, box->model, sizeof(box->before));
		if (op == 0 || op == 1)
			KUNIT_ASSERT_EQ(test, drbd_bm_set(&box->bm, slot, bits),
					model_put(box, slot, bits, true));
		else if (op == 2 || op == 3)
			KUNIT_ASSERT_EQ(test, drbd_bm_clear(&box->bm, slot, bits),
					model_put(box, slot, bits, false));
		else if (op == 4)
			model_update(test, box, bits);
		else if (op == 5)
			model_copy(test, box, slot, other, bits, step & 1);
		else if (op == 6)
			model_words(test, box, slot, other);
		else if (op == 7)
			model_resize(test, box);
		else if (op == 8)
			model_fill(test, box, slot, step & 1);
		else
			model_write(box);
		model_marks(box);
		model_compare(test, box, step, op);
		model_find(test, box, slot, bits);
	}
}

static struct kunit_case bitmap_cases[] = {
	KUNIT_CASE(bitmap_bytes_test),
	KUNIT_CASE(bitmap_bytes_one_slot_test),
	KUNIT_CASE(bitmap_basics_test),
	KUNIT_CASE(bitmap_obsolete_test),
	KUNIT_CASE(bitmap_writers_test),
	KUNIT_CASE(bitmap_end_test),
	KUNIT_CASE(bitmap_no_slot_test),
	KUNIT_CASE(bitmap_garbage_test),
	KUNIT_CASE_PARAM(bitmap_resize_test, resize_gen_params),
	KUNIT_CASE(bitmap_marks_test),
	KUNIT_CASE(bitmap_update_test),
	KUNIT_CASE_PARAM(bitmap_model_test, model_gen_params),
	{}
};

static struct kunit_suite bitmap_suite = {
	.name = "drbd-bitmap",
	.test_cases = bitmap_cases,
};

kunit_test_suite(bitmap_suite);
