// SPDX-License-Identifier: GPL-2.0-only
/*
 * KUnit tests for the assignment of bitmap slots
 */

#include <kunit/test.h>
#include <linux/bits.h>
#include <linux/errno.h>

#include "../meta/bitmap_rules.h"

#define N(id)	BIT_ULL(id)
#define EXISTS	0x10000		/* DRBD_MDF_NODE_EXISTS */

/* @map lists (node id, slot) pairs, ended by (-1, -1). This is node 0. */
static void fill(struct drbd_bm_slots *slots, unsigned int nr, const int (*map)[2])
{
	int i;

	*slots = (struct drbd_bm_slots) { .nr = nr };
	for (i = 0; i < DRBD_NODES; i++)
		slots->index[i] = DRBD_BM_NO_SLOT;
	for (i = 0; map[i][0] >= 0; i++) {
		slots->index[map[i][0]] = map[i][1];
		slots->flags[map[i][0]] = EXISTS | 1;
	}
}

struct vacant_row {
	const char *name;
	unsigned int nr;
	int map[5][2];
	int want;
};

static const struct vacant_row vacants[] = {
	{ "{}", 3, { { -1, -1 } }, 0 },
	{ "{1:0}", 3, { { 1, 0 }, { -1, -1 } }, 1 },
	{ "{1:1}", 3, { { 1, 1 }, { -1, -1 } }, 0 },
	{ "{1:0,2:2}", 3, { { 1, 0 }, { 2, 2 }, { -1, -1 } }, 1 },
	{ "{1:0,2:1,5:2}", 3, { { 1, 0 }, { 2, 1 }, { 5, 2 }, { -1, -1 } }, -1 },
	{ "{1:2,2:1}", 3, { { 1, 2 }, { 2, 1 }, { -1, -1 } }, 0 },
	{ "31 of 32", 32, { { 31, 0 }, { -1, -1 } }, 1 },
	{ "one slot, taken", 1, { { 31, 0 }, { -1, -1 } }, -1 },
	{ "a slot that does not exist", 1, { { 31, 1 }, { -1, -1 } }, 0 },
	{ "a slot of this node", 1, { { 0, 0 }, { -1, -1 } }, 0 },
};

KUNIT_ARRAY_PARAM_DESC(vacant, vacants, name);

static void slots_vacant_test(struct kunit *test)
{
	const struct vacant_row *row = test->param_value;
	struct drbd_bm_slots slots;

	fill(&slots, row->nr, row->map);
	KUNIT_EXPECT_EQ(test, drbd_bm_vacant_slot(&slots), row->want);
}

static void slots_of_test(struct kunit *test)
{
	static const int map[][2] = {
		{ 0, 1 }, { 1, 0 }, { 2, 2 }, { 3, 3 }, { 4, -2 }, { -1, -1 },
	};
	struct drbd_bm_slots slots;

	fill(&slots, 3, map);
	KUNIT_EXPECT_EQ(test, drbd_bm_slot_of(&slots, 0), -1);
	KUNIT_EXPECT_EQ(test, drbd_bm_slot_of(&slots, 1), 0);
	KUNIT_EXPECT_EQ(test, drbd_bm_slot_of(&slots, 2), 2);
	KUNIT_EXPECT_EQ(test, drbd_bm_slot_of(&slots, 3), -1);
	KUNIT_EXPECT_EQ(test, drbd_bm_slot_of(&slots, 4), -1);
	KUNIT_EXPECT_EQ(test, drbd_bm_slot_of(&slots, 5), -1);
	KUNIT_EXPECT_EQ(test, drbd_bm_slot_of(&slots, -1), -1);
	KUNIT_EXPECT_EQ(test, drbd_bm_slot_of(&slots, 32), -1);
	KUNIT_EXPECT_EQ(test, drbd_bm_all_slots(&slots), 0x7);
	slots.nr = 1;
	KUNIT_EXPECT_EQ(test, drbd_bm_all_slots(&slots), 0x1);
	slots.nr = 32;
	KUNIT_EXPECT_EQ(test, drbd_bm_all_slots(&slots), 0xffffffff);
}

struct assign_row {
	const char *name;
	unsigned int nr;
	int map[5][2];
	u64 nodes;
	int err;
	unsigned int needed, available;
	int slot1, slot2, slot5;	/* of these nodes afterwards */
};

static const struct assign_row assigns[] = {
	{ "none wanted", 3, { { -1, -1 } }, 0, 0, 0, 3, -1, -1, -1 },
	{ "one", 3, { { -1, -1 } }, N(1), 0, 1, 3, 0, -1, -1 },
	{ "three", 3, { { -1, -1 } }, N(1) | N(2) | N(5), 0, 3, 3, 0, 1, 2 },
	{ "keeps what is there", 3, { { 5, 0 }, { -1, -1 } }, N(1) | N(5), 0, 1, 2, 1, -1, 0 },
	{ "fills the gap", 3, { { 1, 0 }, { 5, 2 }, { -1, -1 } }, N(2), 0, 1, 1, 0, 1, 2 },
	{ "this node gets none", 3, { { -1, -1 } }, N(0), 0, 0, 3, -1, -1, -1 },
	{ "no such nodes", 3, { { -1, -1 } }, ~0xffffffffULL, 0, 0, 3, -1, -1, -1 },
	{ "too many", 2, { { -1, -1 } }, N(1) | N(2) | N(5), -ENOSPC, 3, 2, -1, -1, -1 },
	{ "none left", 1, { { 1, 0 }, { -1, -1 } }, N(2), -ENOSPC, 1, 0, 0, -1, -1 },
};

KUNIT_ARRAY_PARAM_DESC(assign, assigns, name);

static void slots_assign_test(struct kunit *test)
{
	const struct assign_row *row = test->param_value;
	struct drbd_bm_slots slots;
	struct drbd_bm_slot_demand need;

	fill(&slots, row->nr, row->map);
	KUNIT_EXPECT_EQ(test, drbd_bm_assign_slots(&slots, row->nodes, &need), row->err);
	KUNIT_EXPECT_EQ(test, need.needed, row->needed);
	KUNIT_EXPECT_EQ(test, need.available, row->available);
	KUNIT_EXPECT_EQ(test, slots.index[0], -1);
	KUNIT_EXPECT_EQ(test, slots.index[1], row->slot1);
	KUNIT_EXPECT_EQ(test, slots.index[2], row->slot2);
	KUNIT_EXPECT_EQ(test, slots.index[5], row->slot5);
}

/* The maximum of 31 peers */
static void slots_assign_all_test(struct kunit *test)
{
	static const int map[][2] = { { -1, -1 } };
	struct drbd_bm_slots slots;
	struct drbd_bm_slot_demand need;
	int i;

	fill(&slots, 32, map);
	KUNIT_EXPECT_EQ(test, drbd_bm_assign_slots(&slots, U64_MAX, &need), 0);
	for (i = 1; i < DRBD_NODES; i++)
		KUNIT_EXPECT_EQ(test, drbd_bm_slot_of(&slots, i), i - 1);
	KUNIT_EXPECT_EQ(test, drbd_bm_vacant_slot(&slots), 31);
}

struct release_row {
	const char *name;
	unsigned int nr;
	int map[5][2];
	int node;
	u32 keep;
	int err;
	int slot, copy_from, day0;
	u32 flags;
};

static const struct release_row releases[] = {
	{ "forget", 3, { { 1, 0 }, { 2, 1 }, { -1, -1 } }, 1, 0, 0, 0, 2, 3, 0 },
	{ "forget, no slot vacant", 2, { { 1, 0 }, { 2, 1 }, { -1, -1 } }, 2, 0, 0, 1, -1, 3, 0 },
	{ "keep that it exists", 3, { { 1, 0 }, { -1, -1 } }, 1, EXISTS, 0, 0, 1, -1, EXISTS },
	{ "has no slot", 3, { { 1, 0 }, { 2, -1 }, { -1, -1 } }, 2, 0, 0, -1, 1, 3, 0 },
	{ "never in use", 3, { { 1, 0 }, { -1, -1 } }, 2, 0, 0, -1, 1, 2, 0 },
	{ "never in use, flags kept", 3, { { 1, 0 }, { -1, -1 } }, 2, EXISTS, 0, -1, 1, 2, 0 },
	{ "this node", 3, { { 1, 0 }, { -1, -1 } }, 0, 0, -EINVAL },
	{ "no node", 3, { { 1, 0 }, { -1, -1 } }, -1, 0, -EINVAL },
	{ "node 32", 3, { { 1, 0 }, { -1, -1 } }, 32, 0, -EINVAL },
};

KUNIT_ARRAY_PARAM_DESC(release, releases, name);

static void slots_release_test(struct kunit *test)
{
	const struct release_row *row = test->param_value;
	struct drbd_bm_release release = {};
	struct drbd_bm_slots slots;

	fill(&slots, row->nr, row->map);
	KUNIT_EXPECT_EQ(test, drbd_bm_release_slot(&slots, row->node, row->keep, &release),
			row->err);
	KUNIT_EXPECT_EQ(test, release.slot, row->slot);
	KUNIT_EXPECT_EQ(test, release.copy_from, row->copy_from);
	KUNIT_EXPECT_EQ(test, release.day0, row->day0);
	if (!row->err) {
		KUNIT_EXPECT_EQ(test, slots.index[row->node], -1);
		KUNIT_EXPECT_EQ(test, slots.flags[row->node], row->flags);
	}
}

/* If all entries have flags, the day-0 UUID is unknown. */
static void slots_release_no_day0_test(struct kunit *test)
{
	static const int map[][2] = { { 1, 0 }, { -1, -1 } };
	struct drbd_bm_release release = {};
	struct drbd_bm_slots slots;
	int i;

	fill(&slots, 3, map);
	for (i = 1; i < DRBD_NODES; i++)
		slots.flags[i] = EXISTS;
	KUNIT_EXPECT_EQ(test, drbd_bm_release_slot(&slots, 1, 0, &release), 0);
	KUNIT_EXPECT_EQ(test, release.day0, DRBD_NO_NODE);
	KUNIT_EXPECT_EQ(test, release.copy_from, 1);
}

static struct kunit_case bitmap_slots_cases[] = {
	KUNIT_CASE_PARAM(slots_vacant_test, vacant_gen_params),
	KUNIT_CASE(slots_of_test),
	KUNIT_CASE_PARAM(slots_assign_test, assign_gen_params),
	KUNIT_CASE(slots_assign_all_test),
	KUNIT_CASE_PARAM(slots_release_test, release_gen_params),
	KUNIT_CASE(slots_release_no_day0_test),
	{}
};

static struct kunit_suite bitmap_slots_suite = {
	.name = "drbd-bitmap-slots",
	.test_cases = bitmap_slots_cases,
};

kunit_test_suite(bitmap_slots_suite);
