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

/* Commit all changes; returns the number of transactions. */
static unsigned int commit(struct kunit *test, struct drbd_al *al)
{
	struct drbd_al_plan *plan = new_plan(test);
	unsigned int n = 0;

	while (drbd_al_tr_begin(al, plan) == 1) {
		KUNIT_EXPECT_TRUE(test, plan->write);
		drbd_al_tr_end(al, true);
		n++;
	}
	return n;
}

/* Activate @n extents, starting at @first. */
static void heat(struct kunit *test, struct drbd_al *al, u32 first, unsigned int n)
{
	unsigned int i;

	for (i = 0; i < n; i++) {
		if (al->changes == DRBD_AL_UPDATES)
			commit(test, al);
		KUNIT_ASSERT_EQ(test, drbd_al_get(al, first + i), DRBD_AL_PENDING);
	}
	commit(test, al);
}

static void put(struct kunit *test, struct drbd_al *al, u32 first, unsigned int n)
{
	unsigned int i;

	for (i = 0; i < n; i++)
		KUNIT_ASSERT_EQ(test, drbd_al_put(al, first + i), 1);
}

static void actlog_init_test(struct kunit *test)
{
	struct drbd_al *al = new_al(test, 67, 5);
	struct drbd_al_plan *plan = new_plan(test);
	void *memory = al->slot;

	KUNIT_EXPECT_EQ(test, al->number, 5);
	KUNIT_EXPECT_EQ(test, al->slots, 67);
	KUNIT_EXPECT_EQ(test, al->used, 0);
	KUNIT_EXPECT_EQ(test, drbd_al_tr_begin(al, plan), 0);
	KUNIT_EXPECT_EQ(test, drbd_al_try_get(al, 0), DRBD_AL_COLD);
	/* the option has tighter limits, see drbd_al_clamp_slots() */
	KUNIT_EXPECT_EQ(test, drbd_al_init(al, 0, 8, 0, memory), -EINVAL);
	KUNIT_EXPECT_EQ(test, drbd_al_init(al, 1, 8, 0, memory), 0);
	KUNIT_EXPECT_EQ(test, drbd_al_init(al, 6434, 8, 0, memory), -EINVAL);
	KUNIT_EXPECT_EQ(test, drbd_al_init(al, 65535, 4096, 0, memory), -EINVAL);
	/* 67 slots plus the list head, 67 extents, 128 buckets */
	KUNIT_EXPECT_EQ(test, drbd_al_alloc_size(67), 68 * 16 + 67 * 4 + 128 * 2);
}

/* The first transactions of a new ring, checked by their CRCs. */
static void actlog_golden_test(struct kunit *test)
{
	static const u32 crcs[8] = { 0x7396232e, 0xa619fd4b, 0x3ddbc52b, 0xe8541b4e,
				     0xef0def24, 0x3a823141, 0xa1400921, 0x74cfd744 };
	struct drbd_al *al = new_al(test, 1237, 0);
	struct drbd_al_plan *plan = new_plan(test);
	u8 *block = kunit_kzalloc(test, DRBD_MD_BLOCK_SIZE, GFP_KERNEL);
	int i;

	KUNIT_ASSERT_NOT_NULL(test, block);
	KUNIT_ASSERT_TRUE(test, drbd_al_lock(al));
	KUNIT_ASSERT_EQ(test, drbd_al_rewrite(al, 8), 0);
	for (i = 0; i < 8; i++) {
		KUNIT_ASSERT_TRUE(test, drbd_al_rewrite_begin(al, plan));
		KUNIT_EXPECT_EQ(test, plan->head.number, i);
		KUNIT_EXPECT_EQ(test, plan->head.updates, 0);
		KUNIT_ASSERT_EQ(test, drbd_al_encode(al, plan, block), 0);
		KUNIT_EXPECT_EQ(test, get_unaligned_be32(block + 8), crcs[i]);
		drbd_al_rewrite_end(al, true);
	}
	KUNIT_EXPECT_FALSE(test, drbd_al_rewrite_begin(al, plan));
	drbd_al_unlock(al);
	KUNIT_EXPECT_EQ(test, drbd_al_tr_begin(al, plan), 0);

	/* the highest slot comes first */
	KUNIT_EXPECT_EQ(test, drbd_al_get(al, 0), DRBD_AL_PENDING);
	KUNIT_EXPECT_EQ(test, drbd_al_get(al, 7), DRBD_AL_PENDING);
	KUNIT_ASSERT_EQ(test, drbd_al_tr_begin(al, plan), 1);
	KUNIT_ASSERT_EQ(test, drbd_al_encode(al, plan, block), 0);
	KUNIT_EXPECT_EQ(test, get_unaligned_be32(block + 8), 0x7a0e3de9);
	drbd_al_tr_end(al, true);

	al = new_al(test, 1237, 2);
	KUNIT_EXPECT_EQ(test, drbd_al_get(al, 0), DRBD_AL_PENDING);
	KUNIT_EXPECT_EQ(test, drbd_al_get(al, 7), DRBD_AL_PENDING);
	KUNIT_EXPECT_EQ(test, drbd_al_get(al, 1000), DRBD_AL_PENDING);
	KUNIT_ASSERT_EQ(test, drbd_al_tr_begin(al, plan), 1);
	KUNIT_EXPECT_EQ(test, plan->head.updates, 3);
	KUNIT_EXPECT_EQ(test, plan->change[2].slot, 1234);
	KUNIT_EXPECT_EQ(test, plan->change[2].extent, 1000);
	KUNIT_EXPECT_EQ(test, plan->change[2].evicted, DRBD_AL_FREE);
	KUNIT_ASSERT_EQ(test, drbd_al_encode(al, plan, block), 0);
	KUNIT_EXPECT_EQ(test, get_unaligned_be32(block + 8), 0x6532f1a3);
}

/* Life cycle of an extent */
static void actlog_life_test(struct kunit *test)
{
	struct drbd_al *al = new_al(test, 67, 0);
	struct drbd_al_plan *plan = new_plan(test);

	KUNIT_EXPECT_EQ(test, drbd_al_try_get(al, 3), DRBD_AL_COLD);
	KUNIT_EXPECT_EQ(test, drbd_al_put(al, 3), -ENOENT);
	KUNIT_EXPECT_EQ(test, drbd_al_get(al, 3), DRBD_AL_PENDING);
	KUNIT_EXPECT_EQ(test, al->used, 1);
	/* a pending extent misses the fast path, but can be shared */
	KUNIT_EXPECT_EQ(test, drbd_al_try_get(al, 3), DRBD_AL_COLD);
	KUNIT_EXPECT_EQ(test, drbd_al_get(al, 3), DRBD_AL_PENDING);
	KUNIT_EXPECT_EQ(test, al->used, 1);
	KUNIT_EXPECT_EQ(test, al->changes, 1);

	KUNIT_ASSERT_EQ(test, drbd_al_tr_begin(al, plan), 1);
	KUNIT_EXPECT_TRUE(test, plan->write);
	KUNIT_EXPECT_EQ(test, plan->head.number, 0);
	KUNIT_EXPECT_EQ(test, plan->head.updates, 1);
	KUNIT_EXPECT_EQ(test, plan->head.slots, 67);
	KUNIT_EXPECT_EQ(test, plan->head.start, 0);
	KUNIT_EXPECT_EQ(test, plan->change[0].slot, 66);
	KUNIT_EXPECT_EQ(test, plan->change[0].extent, 3);
	KUNIT_EXPECT_EQ(test, plan->change[0].evicted, DRBD_AL_FREE);
	KUNIT_EXPECT_EQ(test, drbd_al_try_get(al, 3), DRBD_AL_COLD);
	drbd_al_tr_end(al, true);
	KUNIT_EXPECT_EQ(test, al->number, 1);
	KUNIT_EXPECT_EQ(test, drbd_al_tr_begin(al, plan), 0);

	KUNIT_EXPECT_EQ(test, drbd_al_try_get(al, 3), DRBD_AL_HOT);
	KUNIT_EXPECT_EQ(test, drbd_al_get(al, 3), DRBD_AL_HOT);
	KUNIT_EXPECT_EQ(test, drbd_al_put(al, 3), 0);
	KUNIT_EXPECT_EQ(test, drbd_al_put(al, 3), 0);
	KUNIT_EXPECT_EQ(test, drbd_al_put(al, 3), 0);
	KUNIT_EXPECT_EQ(test, al->used, 1);
	KUNIT_EXPECT_TRUE(test, drbd_al_in_use(al, 3));
	KUNIT_EXPECT_EQ(test, drbd_al_put(al, 3), 1);
	KUNIT_EXPECT_FALSE(test, drbd_al_in_use(al, 3));
	KUNIT_EXPECT_FALSE(test, drbd_al_in_use(al, 4));
	KUNIT_EXPECT_EQ(test, drbd_al_put(al, 3), -ENOENT);
	KUNIT_EXPECT_EQ(test, al->used, 0);
	/* it stays in the log */
	KUNIT_EXPECT_EQ(test, drbd_al_try_get(al, 3), DRBD_AL_HOT);
	KUNIT_EXPECT_EQ(test, al->used, 1);
}

/* Without a free slot, the least recently used extent is evicted. */
static void actlog_evict_test(struct kunit *test)
{
	struct drbd_al *al = new_al(test, 4, 0);
	struct drbd_al_plan *plan = new_plan(test);

	heat(test, al, 10, 4);
	KUNIT_EXPECT_EQ(test, drbd_al_put(al, 12), 1);
	KUNIT_EXPECT_EQ(test, drbd_al_put(al, 10), 1);
	KUNIT_EXPECT_EQ(test, drbd_al_put(al, 13), 1);
	/* use it again, so that 10 is the oldest idle one */
	KUNIT_EXPECT_EQ(test, drbd_al_try_get(al, 12), DRBD_AL_HOT);
	KUNIT_EXPECT_EQ(test, drbd_al_get(al, 20), DRBD_AL_PENDING);
	/* 10 is evicted, even if it is requested again at once */
	KUNIT_EXPECT_EQ(test, drbd_al_try_get(al, 10), DRBD_AL_COLD);
	KUNIT_EXPECT_EQ(test, drbd_al_get(al, 10), DRBD_AL_PENDING);
	KUNIT_ASSERT_EQ(test, drbd_al_tr_begin(al, plan), 1);
	KUNIT_EXPECT_EQ(test, plan->head.updates, 2);
	/* slots 3, 2, 1, 0 have 10, 11, 12, 13 */
	KUNIT_EXPECT_EQ(test, plan->change[0].slot, 3);
	KUNIT_EXPECT_EQ(test, plan->change[0].extent, 20);
	KUNIT_EXPECT_EQ(test, plan->change[0].evicted, 10);
	KUNIT_EXPECT_EQ(test, plan->change[1].slot, 0);
	KUNIT_EXPECT_EQ(test, plan->change[1].extent, 10);
	KUNIT_EXPECT_EQ(test, plan->change[1].evicted, 13);
	drbd_al_tr_end(al, true);
	KUNIT_EXPECT_EQ(test, drbd_al_try_get(al, 13), DRBD_AL_COLD);
	KUNIT_EXPECT_EQ(test, drbd_al_try_get(al, 10), DRBD_AL_HOT);
}

/* A transaction holds at most 64 changes. */
static void actlog_full_test(struct kunit *test)
{
	struct drbd_al *al = new_al(test, 67, 0);
	struct drbd_al_plan *plan = new_plan(test);
	u32 i;

	for (i = 0; i < 64; i++)
		KUNIT_ASSERT_EQ(test, drbd_al_get(al, i), DRBD_AL_PENDING);
	KUNIT_EXPECT_EQ(test, drbd_al_get(al, 64), DRBD_AL_FULL);
	KUNIT_EXPECT_EQ(test, drbd_al_get(al, 63), DRBD_AL_PENDING);
	KUNIT_ASSERT_EQ(test, drbd_al_tr_begin(al, plan), 1);
	KUNIT_EXPECT_EQ(test, plan->head.updates, 64);
	drbd_al_tr_end(al, true);
	KUNIT_EXPECT_EQ(test, drbd_al_get(al, 64), DRBD_AL_PENDING);
	KUNIT_EXPECT_EQ(test, drbd_al_get(al, 65), DRBD_AL_PENDING);
	KUNIT_EXPECT_EQ(test, drbd_al_get(al, 66), DRBD_AL_PENDING);
	/* starving takes precedence over a full transaction */
	KUNIT_EXPECT_EQ(test, drbd_al_get(al, 67), DRBD_AL_STARVING);
}

static void actlog_starving_test(struct kunit *test)
{
	struct drbd_al *al = new_al(test, 67, 0);

	heat(test, al, 0, 67);
	KUNIT_EXPECT_EQ(test, drbd_al_try_get(al, 0), DRBD_AL_HOT);
	KUNIT_EXPECT_EQ(test, drbd_al_get(al, 100), DRBD_AL_STARVING);
	/* no request overtakes, not even for an active extent */
	KUNIT_EXPECT_EQ(test, drbd_al_try_get(al, 0), DRBD_AL_STARVING);
	KUNIT_EXPECT_EQ(test, drbd_al_get(al, 0), DRBD_AL_STARVING);
	KUNIT_EXPECT_FALSE(test, drbd_al_lock(al));
	/* until the last reference to an extent is dropped */
	KUNIT_EXPECT_EQ(test, drbd_al_put(al, 0), 0);
	KUNIT_EXPECT_EQ(test, drbd_al_get(al, 100), DRBD_AL_STARVING);
	KUNIT_EXPECT_EQ(test, drbd_al_put(al, 0), 1);
	KUNIT_EXPECT_EQ(test, drbd_al_try_get(al, 1), DRBD_AL_HOT);
	KUNIT_EXPECT_EQ(test, drbd_al_get(al, 100), DRBD_AL_PENDING);
	KUNIT_EXPECT_EQ(test, drbd_al_get(al, 101), DRBD_AL_STARVING);
	/* a pending slot only becomes reusable after the commit */
	KUNIT_EXPECT_EQ(test, drbd_al_put(al, 100), 1);
	KUNIT_EXPECT_EQ(test, drbd_al_get(al, 101), DRBD_AL_STARVING);
	KUNIT_EXPECT_EQ(test, commit(test, al), 1);
	KUNIT_EXPECT_EQ(test, drbd_al_get(al, 101), DRBD_AL_PENDING);
}

/* A reference can be dropped before its transaction, and taken again. */
static void actlog_cancel_test(struct kunit *test)
{
	struct drbd_al *al = new_al(test, 4, 0);

	KUNIT_EXPECT_EQ(test, drbd_al_get(al, 1), DRBD_AL_PENDING);
	KUNIT_EXPECT_EQ(test, drbd_al_get(al, 2), DRBD_AL_PENDING);
	KUNIT_EXPECT_EQ(test, drbd_al_put(al, 1), 1);
	KUNIT_EXPECT_EQ(test, drbd_al_put(al, 1), -ENOENT);
	KUNIT_EXPECT_EQ(test, drbd_al_put(al, 2), 1);
	KUNIT_EXPECT_EQ(test, al->used, 0);
	KUNIT_EXPECT_EQ(test, drbd_al_get(al, 2), DRBD_AL_PENDING);
	KUNIT_EXPECT_EQ(test, al->used, 1);
	KUNIT_EXPECT_EQ(test, al->changes, 2);
	KUNIT_EXPECT_EQ(test, commit(test, al), 1);
	KUNIT_EXPECT_EQ(test, drbd_al_try_get(al, 1), DRBD_AL_HOT);
	KUNIT_EXPECT_EQ(test, drbd_al_put(al, 1), 1);
	KUNIT_EXPECT_EQ(test, drbd_al_put(al, 2), 1);
	KUNIT_EXPECT_EQ(test, al->used, 0);
}

/* The log does not change while a transaction is being written. */
static void actlog_locked_test(struct kunit *test)
{
	struct drbd_al *al = new_al(test, 67, 0);
	struct drbd_al_plan *plan = new_plan(test);

	heat(test, al, 0, 1);
	KUNIT_EXPECT_EQ(test, drbd_al_get(al, 1), DRBD_AL_PENDING);
	KUNIT_EXPECT_FALSE(test, drbd_al_lock(al));
	KUNIT_ASSERT_EQ(test, drbd_al_tr_begin(al, plan), 1);
	KUNIT_EXPECT_EQ(test, drbd_al_tr_begin(al, plan), -EBUSY);
	KUNIT_EXPECT_FALSE(test, drbd_al_lock(al));
	KUNIT_EXPECT_EQ(test, drbd_al_get(al, 2), DRBD_AL_LOCKED);
	KUNIT_EXPECT_EQ(test, drbd_al_get(al, 1), DRBD_AL_PENDING);
	KUNIT_EXPECT_EQ(test, drbd_al_try_get(al, 0), DRBD_AL_HOT);
	drbd_al_tr_end(al, true);
	KUNIT_EXPECT_EQ(test, drbd_al_try_get(al, 1), DRBD_AL_HOT);

	KUNIT_EXPECT_TRUE(test, drbd_al_lock(al));
	KUNIT_EXPECT_FALSE(test, drbd_al_lock(al));
	KUNIT_EXPECT_EQ(test, drbd_al_tr_begin(al, plan), -EBUSY);
	KUNIT_EXPECT_EQ(test, drbd_al_get(al, 2), DRBD_AL_LOCKED);
	KUNIT_EXPECT_EQ(test, drbd_al_get(al, 1), DRBD_AL_HOT);
	drbd_al_unlock(al);
	KUNIT_EXPECT_EQ(test, drbd_al_get(al, 2), DRBD_AL_PENDING);
}

/* A log that is about to be replaced grants no references. */
static void actlog_closed_test(struct kunit *test)
{
	struct drbd_al *al = new_al(test, 67, 0);

	heat(test, al, 0, 1);
	KUNIT_EXPECT_FALSE(test, drbd_al_close(al));
	KUNIT_EXPECT_EQ(test, drbd_al_put(al, 0), 1);
	KUNIT_EXPECT_TRUE(test, drbd_al_close(al));
	KUNIT_EXPECT_EQ(test, drbd_al_try_get(al, 0), DRBD_AL_STARVING);
	KUNIT_EXPECT_EQ(test, drbd_al_get(al, 0), DRBD_AL_STARVING);
	KUNIT_EXPECT_EQ(test, drbd_al_get(al, 1), DRBD_AL_STARVING);
	drbd_al_unlock(al);
	KUNIT_EXPECT_EQ(test, drbd_al_try_get(al, 0), DRBD_AL_HOT);
	KUNIT_EXPECT_EQ(test, drbd_al_get(al, 1), DRBD_AL_PENDING);
}

/* Requests proceed after a failure, but no extent counts as active. */
static void actlog_failed_test(struct kunit *test)
{
	struct drbd_al *al = new_al(test, 1237, 7);
	struct drbd_al_plan *plan = new_plan(test);

	heat(test, al, 0, 1);
	KUNIT_EXPECT_EQ(test, al->start, 919);
	KUNIT_EXPECT_EQ(test, drbd_al_get(al, 1), DRBD_AL_PENDING);
	KUNIT_ASSERT_EQ(test, drbd_al_tr_begin(al, plan), 1);
	KUNIT_EXPECT_EQ(test, plan->head.number, 8);
	drbd_al_tr_end(al, false);
	KUNIT_EXPECT_EQ(test, al->number, 8);
	KUNIT_EXPECT_EQ(test, al->changes, 0);
	KUNIT_EXPECT_EQ(test, drbd_al_try_get(al, 0), DRBD_AL_COLD);
	KUNIT_EXPECT_EQ(test, drbd_al_try_get(al, 1), DRBD_AL_COLD);
	KUNIT_EXPECT_EQ(test, drbd_al_get(al, 1), DRBD_AL_PENDING);
	KUNIT_EXPECT_EQ(test, drbd_al_put(al, 1), 0);
	KUNIT_EXPECT_EQ(test, drbd_al_put(al, 1), 1);

	/* two windows of 919 make up 1237 slots */
	KUNIT_ASSERT_EQ(test, drbd_al_tr_begin(al, plan), 1);
	KUNIT_EXPECT_EQ(test, plan->head.number, 8);
	KUNIT_EXPECT_EQ(test, plan->head.updates, 0);
	KUNIT_EXPECT_EQ(test, plan->head.start, 919);
	drbd_al_tr_end(al, true);
	KUNIT_EXPECT_EQ(test, drbd_al_try_get(al, 1), DRBD_AL_COLD);
	/* another failure restarts the rewrite */
	KUNIT_ASSERT_EQ(test, drbd_al_tr_begin(al, plan), 1);
	KUNIT_EXPECT_EQ(test, plan->head.start, 0);
	drbd_al_tr_end(al, false);
	KUNIT_EXPECT_EQ(test, commit(test, al), 2);
	KUNIT_EXPECT_EQ(test, drbd_al_try_get(al, 1), DRBD_AL_HOT);
}

static void actlog_disabled_test(struct kunit *test)
{
	struct drbd_al *al = new_al(test, 1237, 0);
	struct drbd_al_plan *plan = new_plan(test);

	heat(test, al, 0, 1);
	drbd_al_disable(al);
	KUNIT_EXPECT_EQ(test, drbd_al_get(al, 1), DRBD_AL_PENDING);
	KUNIT_ASSERT_EQ(test, drbd_al_tr_begin(al, plan), 1);
	KUNIT_EXPECT_FALSE(test, plan->write);
	KUNIT_EXPECT_EQ(test, plan->head.updates, 1);
	drbd_al_tr_end(al, false);
	KUNIT_EXPECT_EQ(test, al->number, 1);
	KUNIT_EXPECT_EQ(test, drbd_al_tr_begin(al, plan), 0);
	KUNIT_EXPECT_EQ(test, drbd_al_try_get(al, 1), DRBD_AL_HOT);
	KUNIT_EXPECT_EQ(test, drbd_al_get(al, 0), DRBD_AL_HOT);

	/* extents must be on disk before they count as active again */
	drbd_al_enable(al);
	KUNIT_EXPECT_EQ(test, drbd_al_try_get(al, 1), DRBD_AL_COLD);
	KUNIT_EXPECT_EQ(test, drbd_al_get(al, 1), DRBD_AL_PENDING);
	KUNIT_EXPECT_EQ(test, commit(test, al), 2);
	KUNIT_EXPECT_EQ(test, al->number, 3);
	KUNIT_EXPECT_EQ(test, drbd_al_try_get(al, 1), DRBD_AL_HOT);

	/* nothing to do if nothing changed meanwhile */
	drbd_al_disable(al);
	KUNIT_EXPECT_EQ(test, drbd_al_try_get(al, 1), DRBD_AL_HOT);
	drbd_al_enable(al);
	KUNIT_EXPECT_EQ(test, drbd_al_try_get(al, 1), DRBD_AL_HOT);
	KUNIT_EXPECT_EQ(test, commit(test, al), 0);
}

/* The limit on extents in use also applies with logging disabled. */
static void actlog_disabled_limit_test(struct kunit *test)
{
	struct drbd_al *al = new_al(test, 3, 0);
	struct drbd_al_plan *plan = new_plan(test);
	u32 i;

	drbd_al_disable(al);
	for (i = 0; i < 3; i++)
		KUNIT_EXPECT_EQ(test, drbd_al_get(al, i), DRBD_AL_PENDING);
	KUNIT_ASSERT_EQ(test, drbd_al_tr_begin(al, plan), 1);
	drbd_al_tr_end(al, false);
	KUNIT_EXPECT_EQ(test, drbd_al_get(al, 3), DRBD_AL_STARVING);
	KUNIT_EXPECT_EQ(test, drbd_al_put(al, 2), 1);
	KUNIT_EXPECT_EQ(test, drbd_al_get(al, 3), DRBD_AL_PENDING);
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

/* Two requests of the maximum size cannot deadlock. */
static void actlog_range_test(struct kunit *test)
{
	struct drbd_al *al = new_al(test, 67, 0);
	struct drbd_al_range a, b, c;

	KUNIT_ASSERT_EQ(test, drbd_al_range_init(&a, 8, 128U << 20), 0);
	KUNIT_ASSERT_EQ(test, drbd_al_range_init(&b, (100 << 13) + 8, 128U << 20), 0);
	KUNIT_ASSERT_EQ(test, drbd_al_range_init(&c, 200 << 13, 4096), 0);

	KUNIT_EXPECT_EQ(test, drbd_al_get_range(al, &a), DRBD_AL_PENDING);
	KUNIT_EXPECT_EQ(test, a.next, 33);
	KUNIT_EXPECT_EQ(test, drbd_al_get_range(al, &b), DRBD_AL_FULL);
	KUNIT_EXPECT_EQ(test, b.next, 131);
	KUNIT_EXPECT_EQ(test, drbd_al_get_range(al, &c), DRBD_AL_FULL);
	KUNIT_EXPECT_EQ(test, commit(test, al), 1);
	KUNIT_EXPECT_EQ(test, drbd_al_get_range(al, &b), DRBD_AL_PENDING);
	KUNIT_EXPECT_EQ(test, b.next, 133);
	KUNIT_EXPECT_EQ(test, drbd_al_get_range(al, &c), DRBD_AL_PENDING);
	KUNIT_EXPECT_EQ(test, commit(test, al), 1);
	/* already holds all of them */
	KUNIT_EXPECT_EQ(test, drbd_al_get_range(al, &a), DRBD_AL_HOT);
	KUNIT_EXPECT_EQ(test, al->used, 67);

	KUNIT_EXPECT_EQ(test, drbd_al_put_range(al, &a), 33);
	KUNIT_EXPECT_EQ(test, a.next, a.first);
	KUNIT_EXPECT_EQ(test, drbd_al_put_range(al, &a), 0);
	KUNIT_EXPECT_EQ(test, drbd_al_get_range(al, &a), DRBD_AL_HOT);
	KUNIT_EXPECT_EQ(test, drbd_al_put_range(al, &c), 1);
	KUNIT_EXPECT_EQ(test, drbd_al_put_range(al, &b), 33);
	KUNIT_EXPECT_EQ(test, al->used, 33);

	/* a missing reference is reported, the others are still dropped */
	KUNIT_EXPECT_EQ(test, drbd_al_put(al, 5), 1);
	KUNIT_EXPECT_EQ(test, drbd_al_put_range(al, &a), -ENOENT);
	KUNIT_EXPECT_EQ(test, al->used, 0);
}

/* A waiting request keeps its extents and resumes where it stopped. */
static void actlog_range_partial_test(struct kunit *test)
{
	struct drbd_al *al = new_al(test, 8, 0);
	struct drbd_al_range range;

	heat(test, al, 100, 5);
	KUNIT_ASSERT_EQ(test, drbd_al_range_init(&range, 0, 5 * 4194304), 0);
	KUNIT_EXPECT_EQ(test, drbd_al_get_range(al, &range), DRBD_AL_STARVING);
	KUNIT_EXPECT_EQ(test, range.next, 3);
	KUNIT_EXPECT_EQ(test, al->used, 8);
	KUNIT_EXPECT_EQ(test, commit(test, al), 1);
	KUNIT_EXPECT_EQ(test, drbd_al_get_range(al, &range), DRBD_AL_STARVING);
	put(test, al, 100, 1);
	KUNIT_EXPECT_EQ(test, drbd_al_get_range(al, &range), DRBD_AL_STARVING);
	KUNIT_EXPECT_EQ(test, range.next, 4);
	put(test, al, 101, 1);
	KUNIT_EXPECT_EQ(test, drbd_al_get_range(al, &range), DRBD_AL_PENDING);
	KUNIT_EXPECT_EQ(test, drbd_al_put_range(al, &range), 5);
}

/* The context window of the largest log wraps after the last slot. */
static void actlog_window_test(struct kunit *test)
{
	struct drbd_al *al = new_al(test, 65534, 0);
	struct drbd_al_plan *plan = new_plan(test);
	u32 i;

	KUNIT_ASSERT_TRUE(test, drbd_al_lock(al));
	KUNIT_ASSERT_EQ(test, drbd_al_rewrite(al, 128), 0);
	for (i = 0; i < 128; i++) {
		KUNIT_ASSERT_TRUE(test, drbd_al_rewrite_begin(al, plan));
		KUNIT_EXPECT_EQ(test, plan->head.start, i % 72 * 919);
		drbd_al_rewrite_end(al, true);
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

/* Each block is written once, under the lock, even if logging is disabled. */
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
		KUNIT_ASSERT_TRUE(test, drbd_al_lock(al));
		KUNIT_EXPECT_EQ(test, drbd_al_rewrite(al, 7), -EINVAL);
		KUNIT_EXPECT_FALSE(test, drbd_al_rewrite_begin(al, plan));
		KUNIT_EXPECT_EQ(test, drbd_al_rewrite(al, 9), 0);
		for (i = 0; drbd_al_rewrite_begin(al, plan); i++) {
			KUNIT_ASSERT_LT(test, i, 11);
			KUNIT_EXPECT_TRUE(test, plan->write);
			KUNIT_EXPECT_EQ(test, plan->head.updates, 0);
			KUNIT_EXPECT_EQ(test, drbd_al_tr_begin(al, plan), -EBUSY);
			/* the first and the ninth attempt fail */
			drbd_al_rewrite_end(al, i != 0 && i != 8);
			KUNIT_EXPECT_TRUE(test, al->locked);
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
			drbd_al_rewrite_end(al, true);
		KUNIT_EXPECT_EQ(test, i, 9);
		KUNIT_EXPECT_EQ(test, al->number, 18);
		drbd_al_unlock(al);
		KUNIT_EXPECT_EQ(test, drbd_al_tr_begin(al, plan), 0);
		KUNIT_EXPECT_EQ(test, drbd_al_try_get(al, 0), DRBD_AL_HOT);
	}
}

/* Extents count as inactive until the ring has been rewritten. */
static void actlog_rewrite_unlocked_test(struct kunit *test)
{
	struct drbd_al *al = new_al(test, 67, 0);

	heat(test, al, 0, 1);
	KUNIT_ASSERT_TRUE(test, drbd_al_lock(al));
	KUNIT_EXPECT_EQ(test, drbd_al_rewrite(al, 8), 0);
	KUNIT_EXPECT_EQ(test, drbd_al_try_get(al, 0), DRBD_AL_COLD);
	/* rewrite aborted: regular transactions write the rest */
	drbd_al_unlock(al);
	KUNIT_EXPECT_EQ(test, drbd_al_get(al, 0), DRBD_AL_PENDING);
	KUNIT_EXPECT_EQ(test, commit(test, al), 8);
	KUNIT_EXPECT_EQ(test, drbd_al_try_get(al, 0), DRBD_AL_HOT);
}

static struct kunit_case actlog_cases[] = {
	KUNIT_CASE(actlog_init_test),
	KUNIT_CASE(actlog_golden_test),
	KUNIT_CASE(actlog_life_test),
	KUNIT_CASE(actlog_evict_test),
	KUNIT_CASE(actlog_full_test),
	KUNIT_CASE(actlog_starving_test),
	KUNIT_CASE(actlog_cancel_test),
	KUNIT_CASE(actlog_locked_test),
	KUNIT_CASE(actlog_closed_test),
	KUNIT_CASE(actlog_failed_test),
	KUNIT_CASE(actlog_disabled_test),
	KUNIT_CASE(actlog_disabled_limit_test),
	KUNIT_CASE_PARAM(actlog_range_init_test, range_gen_params),
	KUNIT_CASE(actlog_range_test),
	KUNIT_CASE(actlog_range_partial_test),
	KUNIT_CASE(actlog_window_test),
	KUNIT_CASE(actlog_rewrite_test),
	KUNIT_CASE(actlog_rewrite_unlocked_test),
	{}
};

static struct kunit_suite actlog_suite = {
	.name = "drbd-actlog",
	.test_cases = actlog_cases,
};

kunit_test_suite(actlog_suite);
