// SPDX-License-Identifier: GPL-2.0-only
/*
 * KUnit tests for the routing of reads
 */

#include <kunit/test.h>

#include "../io/route_rules.h"

static void read_candidate_test(struct kunit *test)
{
	struct drbd_read_peers peers = { .c = BIT_ULL(1) | BIT_ULL(3), .b = BIT_ULL(2) };
	u64 left = 0;

	KUNIT_EXPECT_EQ(test, drbd_read_candidate(&peers, &left), 1);
	KUNIT_EXPECT_EQ(test, drbd_read_candidate(&peers, &left), 3);
	KUNIT_EXPECT_EQ(test, drbd_read_candidate(&peers, &left), 1);
	KUNIT_EXPECT_EQ(test, drbd_read_candidate(&peers, &left), 3);
	KUNIT_EXPECT_EQ(test, drbd_read_candidate(&peers, &left), 1);
	/* 3 is left in this round, but is no candidate any more */
	peers.c = 0;
	KUNIT_EXPECT_EQ(test, drbd_read_candidate(&peers, &left), 2);
	peers.b = 0;
	peers.a = BIT_ULL(31);
	KUNIT_EXPECT_EQ(test, drbd_read_candidate(&peers, &left), 31);
	peers.a = 0;
	KUNIT_EXPECT_EQ(test, drbd_read_candidate(&peers, &left), DRBD_NO_NODE);
	/* a peer with a stronger protocol ends the round */
	peers.a = BIT_ULL(1) | BIT_ULL(2);
	KUNIT_EXPECT_EQ(test, drbd_read_candidate(&peers, &left), 1);
	peers.c = BIT_ULL(3);
	KUNIT_EXPECT_EQ(test, drbd_read_candidate(&peers, &left), 3);
	/* a sync source is preferred, but not to a stronger protocol */
	peers.source = BIT_ULL(2);
	KUNIT_EXPECT_EQ(test, drbd_read_candidate(&peers, &left), 3);
	peers.c = 0;
	KUNIT_EXPECT_EQ(test, drbd_read_candidate(&peers, &left), 2);
	KUNIT_EXPECT_EQ(test, drbd_read_candidate(&peers, &left), 2);
	/* a peer of an older generation only serves if there is no other */
	peers.source = 0;
	peers.older = BIT_ULL(2);
	KUNIT_EXPECT_EQ(test, drbd_read_candidate(&peers, &left), 1);
	KUNIT_EXPECT_EQ(test, drbd_read_candidate(&peers, &left), 1);
	peers.a = BIT_ULL(2);
	KUNIT_EXPECT_EQ(test, drbd_read_candidate(&peers, &left), 2);
}

static void read_stripe_test(struct kunit *test)
{
	static const struct {
		enum drbd_read_policy policy;
		u64 sector;
		bool remote;
	} rows[] = {
		{ 5, 0, 0 }, { 5, 63, 0 }, { 5, 64, 1 }, { 5, 127, 1 }, { 5, 128, 0 },
		{ 5, 2047, 1 }, { 6, 64, 0 }, { 6, 128, 1 }, { 6, 256, 0 }, { 6, 2047, 1 },
		{ 7, 128, 0 }, { 7, 256, 1 }, { 7, 512, 0 }, { 8, 256, 0 }, { 8, 512, 1 },
		{ 8, 1024, 0 }, { 8, 2047, 1 }, { 9, 512, 0 }, { 9, 1024, 1 }, { 9, 2047, 1 },
		{ 9, 2048, 0 }, { 10, 2047, 0 }, { 10, 2048, 1 }, { 10, 4096, 0 },
		{ 5, 1ULL << 40 | 64, 1 },
	};
	int i;

	for (i = 0; i < ARRAY_SIZE(rows); i++)
		KUNIT_EXPECT_EQ_MSG(test, drbd_read_prefers_remote(rows[i].policy, rows[i].sector,
								   false, NULL),
				    rows[i].remote, "row %d", i);
}

static void read_choose_test(struct kunit *test)
{
	static const struct {
		enum drbd_read_policy policy;
		bool busier;
		bool toggle;
		bool remote;
		bool toggle_after;
	} rows[] = {
		{ DRBD_READ_PREFER_LOCAL, 1, 0, false, 0 },
		{ DRBD_READ_PREFER_REMOTE, 0, 0, true, 0 },
		{ DRBD_READ_ROUND_ROBIN, 0, 0, false, 1 },
		{ DRBD_READ_ROUND_ROBIN, 0, 1, true, 0 },
		{ DRBD_READ_LEAST_PENDING, 1, 0, true, 0 },
		{ DRBD_READ_LEAST_PENDING, 0, 0, false, 0 },
		{ DRBD_READ_WHEN_CONGESTED, 1, 0, false, 0 },
	};
	int i;

	for (i = 0; i < ARRAY_SIZE(rows); i++) {
		bool toggle = rows[i].toggle;

		KUNIT_EXPECT_EQ_MSG(test, drbd_read_prefers_remote(rows[i].policy, 0,
								   rows[i].busier, &toggle),
				    rows[i].remote, "row %d", i);
		KUNIT_EXPECT_EQ_MSG(test, toggle, rows[i].toggle_after, "row %d", i);
	}
}

static struct kunit_case read_path_cases[] = {
	KUNIT_CASE(read_candidate_test),
	KUNIT_CASE(read_stripe_test),
	KUNIT_CASE(read_choose_test),
	{}
};

static struct kunit_suite read_path_suite = {
	.name = "drbd-read-path",
	.test_cases = read_path_cases,
};

kunit_test_suite(read_path_suite);
