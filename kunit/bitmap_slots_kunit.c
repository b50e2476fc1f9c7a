// SPDX-License-Identifier: GPL-2.0-only
/*
 * KUnit tests for the assignment of bitmap slots
 */

#include <kunit/test.h>
#include <linux/bits.h>

#include "../meta/bitmap_rules.h"

#define N(id)	BIT_ULL(id)

/* @map lists (node id, slot) pairs, ended by (-1, -1). */
static struct drbd_sb *new_sb(struct kunit *test, unsigned int nr, const int (*map)[2])
{
	struct drbd_sb *sb = kunit_kzalloc(test, sizeof(*sb), GFP_KERNEL);
	int i;

	KUNIT_ASSERT_NOT_NULL(test, sb);
	sb->layout.bm_max_peers = nr;
	for (i = 0; i < DRBD_NODES; i++)
		sb->peers[i].bitmap_index = DRBD_BM_NO_SLOT;
	for (i = 0; map[i][0] >= 0; i++)
		sb->peers[map[i][0]].bitmap_index = map[i][1];
	return sb;
}

struct assign_row {
	const char *name;
	unsigned int nr;
	int map[5][2];
	u64 nodes;
	int slot1, slot2, slot5;	/* of these nodes afterwards */
};

static const struct assign_row assigns[] = {
	{ "none wanted", 3, { { -1, -1 } }, 0, -1, -1, -1 },
	{ "one", 3, { { -1, -1 } }, N(1), 0, -1, -1 },
	{ "three", 3, { { -1, -1 } }, N(1) | N(2) | N(5), 0, 1, 2 },
	{ "keeps what is there", 3, { { 5, 0 }, { -1, -1 } }, N(1) | N(5), 1, -1, 0 },
	{ "fills the gap", 3, { { 1, 0 }, { 5, 2 }, { -1, -1 } }, N(2), 0, 1, 2 },
	{ "no such nodes", 3, { { -1, -1 } }, ~0xffffffffULL, -1, -1, -1 },
	{ "too many", 2, { { -1, -1 } }, N(1) | N(2) | N(5), 0, 1, -1 },
	{ "none left", 1, { { 1, 0 }, { -1, -1 } }, N(2), 0, -1, -1 },
};

KUNIT_ARRAY_PARAM_DESC(assign, assigns, name);

static void slots_assign_test(struct kunit *test)
{
	const struct assign_row *row = test->param_value;
	struct drbd_sb *sb = new_sb(test, row->nr, row->map);

	drbd_bm_assign_slots(sb, row->nodes);
	KUNIT_EXPECT_EQ(test, sb->peers[0].bitmap_index, -1);
	KUNIT_EXPECT_EQ(test, sb->peers[1].bitmap_index, row->slot1);
	KUNIT_EXPECT_EQ(test, sb->peers[2].bitmap_index, row->slot2);
	KUNIT_EXPECT_EQ(test, sb->peers[5].bitmap_index, row->slot5);
}

/* The maximum of 31 peers */
static void slots_assign_all_test(struct kunit *test)
{
	static const int map[][2] = { { -1, -1 } };
	struct drbd_sb *sb = new_sb(test, 32, map);
	int i;

	drbd_bm_assign_slots(sb, ~N(0));
	for (i = 0; i < DRBD_NODES; i++)
		KUNIT_EXPECT_EQ(test, sb->peers[i].bitmap_index, i - 1);
}

static struct kunit_case bitmap_slots_cases[] = {
	KUNIT_CASE_PARAM(slots_assign_test, assign_gen_params),
	KUNIT_CASE(slots_assign_all_test),
	{}
};

static struct kunit_suite bitmap_slots_suite = {
	.name = "drbd-bitmap-slots",
	.test_cases = bitmap_slots_cases,
};

kunit_test_suite(bitmap_slots_suite);
