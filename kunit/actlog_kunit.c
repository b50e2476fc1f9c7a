// SPDX-License-Identifier: GPL-2.0-only
/*
 * KUnit tests for the in-memory activity log
 *
 * See actlog_model_kunit.c for randomized tests.
 */

#include <kunit/test.h>
#include <linux/string.h>
#include <linux/unaligned.h>

#include "../meta/actlog_rules.h"
#include "../meta/superblock_rules.h"

static struct drbd_al *new_al(struct kunit *test, unsigned int slots, u32 number)
{
	struct drbd_al *al = kunit_kzalloc(test, sizeof(*al), GFP_KERNEL);
	void *memory = kunit_kzalloc(test, drbd_al_alloc_size(slots), GFP_KERNEL);

	KUNIT_ASSERT_NOT_NULL(test, al);
	KUNIT_ASSERT_NOT_NULL(test, memory);
	memset(memory, 0x55, drbd_al_alloc_size(slots));
	KUNIT_ASSERT_EQ(test, drbd_al_init(al, slots, 128, number, memory), 0);
	return al;
}

static struct drbd_al_plan *new_plan(struct kunit *test)
{
	struct drbd_al_plan *plan = kunit_kzalloc(test, sizeof(*plan), GFP_KERNEL);

	KUNIT_ASSERT_NOT_NULL(test, plan);
	return plan;
}

enum got { HOT, PENDING, FULL };

static enum got get_range(struct drbd_al *al, struct drbd_al_range *range)
{
	if (!drbd_al_get(al, range))
		return FULL;
	return drbd_al_active(al, range) ? HOT : PENDING;
}

static enum got get(struct drbd_al *al, u32 extent)
{
	return get_range(al, &(struct drbd_al_range) { extent, extent, extent });
}

static bool try_get(struct drbd_al *al, u32 extent)
{
	return drbd_al_try_get(al, &(struct drbd_al_range) { extent, extent, extent });
}

/* Drop a reference whose range was not kept; true for the last one. */
static bool put(struct drbd_al *al, u32 extent)
{
	struct drbd_al_range range = { extent, extent, extent + 1 };

	while (upper_32_bits(atomic64_read(&al->slot[range.slot].state)) != extent)
		range.slot++;
	return drbd_al_put(al, &range);
}

/* Commit all changes; returns the number of transactions. */
static unsigned int commit(struct drbd_al *al)
{
	static struct drbd_al_plan plan;
	unsigned int n;

	for (n = 0; drbd_al_tr_begin(al, &plan); n++)
		drbd_al_tr_end(al, &plan, !al->disabled);
	return n;
}

/* Activate and reference @n extents, starting at @first. */
static void heat(struct kunit *test, struct drbd_al *al, u32 first, unsigned int n)
{
	while (n--)
		KUNIT_ASSERT_EQ(test, get(al, first++), PENDING);
	commit(al);
}

static u32 crc_of(struct kunit *test, struct drbd_al *al, struct drbd_al_plan *plan)
{
	u8 *block = kunit_kzalloc(test, DRBD_MD_BLOCK_SIZE, GFP_KERNEL);

	KUNIT_ASSERT_NOT_NULL(test, block);
	drbd_al_block_encode(block, &plan->head, plan->change, al->extent);
	return get_unaligned_be32(block + 8);
}

static void actlog_init_test(struct kunit *test)
{
	struct drbd_al *al = new_al(test, 67, 5);
	struct drbd_al_plan *plan = new_plan(test);
	void *memory = al->slot;

	KUNIT_EXPECT_EQ(test, al->number, 5);
	KUNIT_EXPECT_EQ(test, al->slots, 67);
	KUNIT_EXPECT_FALSE(test, drbd_al_tr_begin(al, plan));
	KUNIT_EXPECT_FALSE(test, try_get(al, 0));
	/* al-extents has tighter limits, see drbd_al_clamp_slots() */
	KUNIT_EXPECT_EQ(test, drbd_al_init(al, 0, 8, 0, memory), -EINVAL);
	KUNIT_EXPECT_EQ(test, drbd_al_init(al, 1, 8, 0, memory), 0);
	KUNIT_EXPECT_EQ(test, drbd_al_init(al, 6434, 8, 0, memory), -EINVAL);
	KUNIT_EXPECT_EQ(test, drbd_al_init(al, 65535, 4096, 0, memory), -EINVAL);
}

/* The first transactions of a new ring, checked by their CRCs. */
static void actlog_golden_test(struct kunit *test)
{
	static const u32 crcs[8] = { 0x7396232e, 0xa619fd4b, 0x3ddbc52b, 0xe8541b4e,
				     0xef0def24, 0x3a823141, 0xa1400921, 0x74cfd744 };
	struct drbd_al *al = new_al(test, 1237, 0);
	struct drbd_al_plan *plan = new_plan(test);
	int i;

	KUNIT_ASSERT_EQ(test, drbd_al_rewrite(al, 8), 0);
	for (i = 0; i < 8; i++) {
		KUNIT_ASSERT_TRUE(test, drbd_al_rewrite_begin(al, plan));
		KUNIT_EXPECT_EQ(test, crc_of(test, al, plan), crcs[i]);
		drbd_al_tr_end(al, plan, true);
	}
	KUNIT_EXPECT_FALSE(test, drbd_al_rewrite_begin(al, plan));
	KUNIT_EXPECT_FALSE(test, drbd_al_tr_begin(al, plan));

	/* the highest slot comes first */
	KUNIT_EXPECT_EQ(test, get(al, 0), PENDING);
	KUNIT_EXPECT_EQ(test, get(al, 7), PENDING);
	KUNIT_ASSERT_TRUE(test, drbd_al_tr_begin(al, plan));
	KUNIT_EXPECT_EQ(test, crc_of(test, al, plan), 0x7a0e3de9);

	al = new_al(test, 1237, 2);
	KUNIT_EXPECT_EQ(test, get(al, 0), PENDING);
	KUNIT_EXPECT_EQ(test, get(al, 7), PENDING);
	KUNIT_EXPECT_EQ(test, get(al, 1000), PENDING);
	KUNIT_ASSERT_TRUE(test, drbd_al_tr_begin(al, plan));
	KUNIT_EXPECT_EQ(test, crc_of(test, al, plan), 0x6532f1a3);
}

/* Life cycle of an extent */
static void actlog_life_test(struct kunit *test)
{
	struct drbd_al *al = new_al(test, 67, 0);

	KUNIT_EXPECT_EQ(test, get(al, 3), PENDING);
	/* a pending extent misses the fast path, but can be shared */
	KUNIT_EXPECT_FALSE(test, try_get(al, 3));
	KUNIT_EXPECT_EQ(test, get(al, 3), PENDING);
	KUNIT_EXPECT_EQ(test, drbd_al_used(al), 1);
	KUNIT_EXPECT_EQ(test, al->changes, 1);
	KUNIT_EXPECT_EQ(test, commit(al), 1);
	KUNIT_EXPECT_TRUE(test, try_get(al, 3));
	KUNIT_EXPECT_FALSE(test, put(al, 3));
	KUNIT_EXPECT_FALSE(test, put(al, 3));
	KUNIT_EXPECT_TRUE(test, drbd_al_in_use(al, 3));
	KUNIT_EXPECT_TRUE(test, put(al, 3));
	KUNIT_EXPECT_FALSE(test, drbd_al_in_use(al, 3));
	KUNIT_EXPECT_FALSE(test, drbd_al_in_use(al, 4));
	KUNIT_EXPECT_EQ(test, drbd_al_used(al), 0);
	/* it stays in the log */
	KUNIT_EXPECT_EQ(test, get(al, 3), HOT);
}

/* An extent that is hit between cold writes is never evicted. */
static void actlog_evict_test(struct kunit *test)
{
	struct drbd_al *al = new_al(test, 4, 0);
	struct drbd_al_plan *plan = new_plan(test);
	u32 i;

	heat(test, al, 100, 1);
	for (i = 0; i < 20; i++) {
		KUNIT_ASSERT_TRUE(test, put(al, 100));
		KUNIT_ASSERT_EQ(test, get(al, i), PENDING);
		KUNIT_ASSERT_TRUE(test, drbd_al_tr_begin(al, plan));
		KUNIT_EXPECT_EQ(test, plan->evicts, i >= 3);
		KUNIT_EXPECT_EQ(test, plan->change[0].evicted, i >= 3 ? i - 3 : DRBD_AL_FREE);
		/* the evicted extent is cold before it has left the disk */
		KUNIT_EXPECT_FALSE(test, i >= 3 && try_get(al, i - 3));
		KUNIT_ASSERT_TRUE(test, try_get(al, 100));
		drbd_al_tr_end(al, plan, true);
		put(al, i);
	}
}

/* Changes queue up during a transaction, which takes the oldest 64. */
static void actlog_queue_test(struct kunit *test)
{
	struct drbd_al *al = new_al(test, 67, 0);
	struct drbd_al_plan *plan = new_plan(test);
	u32 i;

	KUNIT_EXPECT_EQ(test, get(al, 0), PENDING);
	KUNIT_ASSERT_TRUE(test, drbd_al_tr_begin(al, plan));
	for (i = 1; i < 67; i++)
		KUNIT_ASSERT_EQ(test, get(al, i), PENDING);
	drbd_al_tr_end(al, plan, true);
	KUNIT_EXPECT_TRUE(test, try_get(al, 0));
	KUNIT_EXPECT_FALSE(test, try_get(al, 1));
	KUNIT_ASSERT_TRUE(test, drbd_al_tr_begin(al, plan));
	drbd_al_tr_end(al, plan, true);
	KUNIT_EXPECT_TRUE(test, try_get(al, 64));
	KUNIT_EXPECT_FALSE(test, try_get(al, 65));
	KUNIT_EXPECT_EQ(test, get(al, 67), FULL);
	/* a pending slot only becomes reusable after the commit */
	KUNIT_EXPECT_TRUE(test, put(al, 66));
	KUNIT_EXPECT_EQ(test, get(al, 67), FULL);
	KUNIT_EXPECT_EQ(test, commit(al), 1);
	KUNIT_EXPECT_EQ(test, get(al, 67), PENDING);
}

/* A sequential writer meets no cold extent after the first three. */
static void actlog_prefetch_test(struct kunit *test)
{
	struct drbd_al *al = new_al(test, 200, 0);
	unsigned int transactions = 0;
	u32 i;

	for (i = 10; i < 1010; i++) {
		KUNIT_ASSERT_EQ(test, get(al, i), i < 13 ? PENDING : HOT);
		drbd_al_prefetch(al, i, 1010);
		transactions += commit(al);
		put(al, i);
	}
	KUNIT_EXPECT_LT(test, transactions, 1000 / 4);
	/* nothing beyond the end, and nothing for a scattered write */
	KUNIT_EXPECT_FALSE(test, try_get(al, 1010));
	KUNIT_EXPECT_EQ(test, get(al, 100), PENDING);
	drbd_al_prefetch(al, 100, 1010);
	KUNIT_EXPECT_EQ(test, al->changes, 1);
}

/* After logging was off, extents must be on disk before they count as active. */
static void actlog_disabled_test(struct kunit *test)
{
	struct drbd_al *al = new_al(test, 1237, 0);
	struct drbd_al_plan *plan = new_plan(test);

	heat(test, al, 0, 1);
	drbd_al_disable(al);
	heat(test, al, 1, 1);
	KUNIT_EXPECT_EQ(test, al->number, 1);
	KUNIT_EXPECT_TRUE(test, try_get(al, 1));

	drbd_al_enable(al);
	KUNIT_EXPECT_FALSE(test, try_get(al, 1));
	KUNIT_EXPECT_EQ(test, get(al, 1), PENDING);
	KUNIT_ASSERT_TRUE(test, drbd_al_tr_begin(al, plan));
	KUNIT_EXPECT_TRUE(test, plan->evicts);
	/* two windows of 919 make up 1237 slots */
	KUNIT_EXPECT_EQ(test, commit(al), 2);
	KUNIT_EXPECT_TRUE(test, try_get(al, 1));

	/* nothing to do if nothing changed meanwhile */
	drbd_al_disable(al);
	drbd_al_enable(al);
	KUNIT_EXPECT_TRUE(test, try_get(al, 1));
	KUNIT_EXPECT_EQ(test, commit(al), 0);
}

struct range_row {
	const char *name;
	u64 sector;
	u32 bytes;
	int result;
	u32 first;
	u32 last;
};

static const struct range_row ranges[] = {
	{ "first", 0, 4096, 0, 0, 0 },
	{ "no data", 8192, 0, 0, 1, 1 },
	{ "two", 8191, 1024, 0, 0, 1 },
	{ "128 MiB", 8, 128U << 20, 0, 0, 32 },
	{ "more", 8191, (128U << 20) + 512, 0, 0, 32 },
	{ "34 extents", 8191, (128U << 20) + 1024, -E2BIG, 0, 0 },
	{ "1 PiB", (1ULL << 41) - 8, 4096, 0, (1U << 28) - 1, (1U << 28) - 1 },
	{ "last number", 0xfffffffeULL << 13, 4194304, 0, 0xfffffffe, 0xfffffffe },
	{ "beyond", 0xfffffffeULL << 13, 4194305, -ERANGE, 0, 0 },
	{ "far beyond", 0x100000000ULL << 13, 512, -ERANGE, 0, 0 },
	{ "wraps", ~0ULL - 7, 4096, -ERANGE, 0, 0 },
};

KUNIT_ARRAY_PARAM_DESC(range, ranges, name);

static void actlog_range_init_test(struct kunit *test)
{
	const struct range_row *row = test->param_value;
	struct drbd_al_range range = {};

	KUNIT_EXPECT_EQ(test, drbd_al_range_init(&range, row->sector, row->bytes), row->result);
	KUNIT_EXPECT_EQ(test, range.first, row->first);
	KUNIT_EXPECT_EQ(test, range.last, row->last);
	KUNIT_EXPECT_EQ(test, range.next, row->first);
}

/* A waiting request keeps its extents and resumes where it stopped. */
static void actlog_range_test(struct kunit *test)
{
	struct drbd_al *al = new_al(test, 8, 0);
	struct drbd_al_range range;

	heat(test, al, 100, 5);
	KUNIT_ASSERT_EQ(test, drbd_al_range_init(&range, 0, 5 * 4194304), 0);
	KUNIT_EXPECT_EQ(test, get_range(al, &range), FULL);
	KUNIT_EXPECT_EQ(test, range.next, 3);
	KUNIT_EXPECT_EQ(test, commit(al), 1);
	put(al, 100);
	KUNIT_EXPECT_EQ(test, get_range(al, &range), FULL);
	KUNIT_EXPECT_EQ(test, range.next, 4);
	put(al, 101);
	KUNIT_EXPECT_EQ(test, get_range(al, &range), PENDING);
	KUNIT_EXPECT_TRUE(test, drbd_al_put(al, &range));
	KUNIT_EXPECT_FALSE(test, drbd_al_put(al, &range));
	KUNIT_EXPECT_EQ(test, drbd_al_used(al), 3);
}

/* The context window of the largest log wraps after the last slot. */
static void actlog_window_test(struct kunit *test)
{
	struct drbd_al *al = new_al(test, 65534, 0);
	struct drbd_al_plan *plan = new_plan(test);
	u32 i;

	KUNIT_ASSERT_EQ(test, drbd_al_rewrite(al, 128), 0);
	for (i = 0; i < 128; i++) {
		KUNIT_ASSERT_TRUE(test, drbd_al_rewrite_begin(al, plan));
		KUNIT_EXPECT_EQ(test, plan->head.start, i % 72 * 919);
		drbd_al_tr_end(al, plan, true);
	}
	KUNIT_EXPECT_FALSE(test, drbd_al_rewrite_begin(al, plan));

	/* 919 slots fit into one window, 920 do not */
	al = new_al(test, 919, 0);
	heat(test, al, 0, 1);
	KUNIT_EXPECT_EQ(test, al->start, 0);
	al = new_al(test, 920, 0);
	heat(test, al, 0, 1);
	KUNIT_EXPECT_EQ(test, al->start, 919);
	heat(test, al, 1, 1);
	KUNIT_EXPECT_EQ(test, al->start, 0);
}

/* Each block is written once, even if logging is disabled. */
static void actlog_rewrite_test(struct kunit *test)
{
	struct drbd_al *al = new_al(test, 6433, 0xfffffffe);
	struct drbd_al_plan *plan = new_plan(test);
	int i, disabled;

	heat(test, al, 0, 1);
	for (disabled = 0; disabled < 2; disabled++) {
		al->number = 0xfffffffe;
		if (disabled)
			drbd_al_disable(al);
		KUNIT_EXPECT_EQ(test, drbd_al_rewrite(al, 7), -EINVAL);
		KUNIT_EXPECT_FALSE(test, drbd_al_rewrite_begin(al, plan));
		KUNIT_EXPECT_EQ(test, drbd_al_rewrite(al, 9), 0);
		for (i = 0; drbd_al_rewrite_begin(al, plan); i++) {
			KUNIT_ASSERT_LT(test, i, 11);
			KUNIT_EXPECT_EQ(test, plan->head.updates, 0);
			/* the first and the ninth attempt fail */
			drbd_al_tr_end(al, plan, i != 0 && i != 8);
			if (i == 8)
				break;
		}
		/* seven windows of 919 make up 6433 slots */
		KUNIT_EXPECT_EQ(test, al->unwritten, 7);
		/* ...fffe, ...ffff, then five from 4 on, which is 2^32 mod 9 */
		KUNIT_EXPECT_EQ(test, al->number, 9);
		/* on another disk, from the beginning */
		KUNIT_EXPECT_EQ(test, drbd_al_rewrite(al, 9), 0);
		for (i = 0; drbd_al_rewrite_begin(al, plan); i++)
			drbd_al_tr_end(al, plan, true);
		KUNIT_EXPECT_EQ(test, i, 9);
		KUNIT_EXPECT_EQ(test, al->number, 18);
		KUNIT_EXPECT_FALSE(test, drbd_al_tr_begin(al, plan));
		KUNIT_EXPECT_TRUE(test, try_get(al, 0));
	}
}

static struct kunit_case actlog_cases[] = {
	KUNIT_CASE(actlog_init_test),
	KUNIT_CASE(actlog_golden_test),
	KUNIT_CASE(actlog_life_test),
	KUNIT_CASE(actlog_evict_test),
	KUNIT_CASE(actlog_queue_test),
	KUNIT_CASE(actlog_prefetch_test),
	KUNIT_CASE(actlog_disabled_test),
	KUNIT_CASE_PARAM(actlog_range_init_test, range_gen_params),
	KUNIT_CASE(actlog_range_test),
	KUNIT_CASE(actlog_window_test),
	KUNIT_CASE(actlog_rewrite_test),
	{}
};

static struct kunit_suite actlog_suite = {
	.name = "drbd-actlog",
	.test_cases = actlog_cases,
};

kunit_test_suite(actlog_suite);
