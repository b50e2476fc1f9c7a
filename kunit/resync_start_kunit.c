// SPDX-License-Identifier: GPL-2.0-only
/*
 * KUnit tests for the start of a resync
 */

#include <kunit/test.h>

#include "../io/route_rules.h"
#include "../resync/resync_rules.h"

#define R(x) DRBD_R_##x
#define D(x) DRBD_D_##x

static void start_refuses_test(struct kunit *test)
{
	const enum drbd_node_role primary = DRBD_ROLE_PRIMARY, secondary = DRBD_ROLE_SECONDARY;

	KUNIT_EXPECT_TRUE(test, drbd_resync_refuse_bitmap(R(ESTABLISHED), primary,
							  D(UP_TO_DATE), D(UP_TO_DATE)));
	KUNIT_EXPECT_FALSE(test, drbd_resync_refuse_bitmap(R(ESTABLISHED), primary,
							   D(OUTDATED), D(UP_TO_DATE)));
	KUNIT_EXPECT_FALSE(test, drbd_resync_refuse_bitmap(R(WF_BITMAP_S), primary,
							   D(UP_TO_DATE), D(OUTDATED)));
	KUNIT_EXPECT_FALSE(test, drbd_resync_refuse_bitmap(R(ESTABLISHED), secondary,
							   D(UP_TO_DATE), D(UP_TO_DATE)));
	KUNIT_EXPECT_TRUE(test, drbd_resync_refuse_bitmap(R(ESTABLISHED), secondary,
							  D(UP_TO_DATE), D(OUTDATED)));
	KUNIT_EXPECT_FALSE(test, drbd_resync_refuse_bitmap(R(ESTABLISHED), secondary,
							   D(OUTDATED), D(OUTDATED)));
	KUNIT_EXPECT_FALSE(test, drbd_resync_refuse_bitmap(R(WF_BITMAP_T), secondary,
							   D(OUTDATED), D(UP_TO_DATE)));
	KUNIT_EXPECT_TRUE(test, drbd_resync_refuse_bitmap(R(SYNC_TARGET), secondary,
							  D(INCONSISTENT), D(UP_TO_DATE)));
	KUNIT_EXPECT_TRUE(test, drbd_resync_refuse_bitmap(R(PAUSED_SYNC_T), secondary,
							  D(INCONSISTENT), D(UP_TO_DATE)));
	KUNIT_EXPECT_TRUE(test, drbd_resync_refuse_bitmap(R(VERIFY_T), secondary,
							  D(CONSISTENT), D(UP_TO_DATE)));
}

static void start_repeat_test(struct kunit *test)
{
	KUNIT_EXPECT_TRUE(test, drbd_resync_must_repeat(R(SYNC_SOURCE), R(WF_BITMAP_S)));
	KUNIT_EXPECT_TRUE(test, drbd_resync_must_repeat(R(SYNC_TARGET), R(WF_BITMAP_T)));
	KUNIT_EXPECT_FALSE(test, drbd_resync_must_repeat(R(SYNC_SOURCE), R(OFF)));
	/* Late duplicates */
	KUNIT_EXPECT_FALSE(test, drbd_resync_must_repeat(R(WF_BITMAP_S), R(WF_BITMAP_S)));
	KUNIT_EXPECT_FALSE(test, drbd_resync_must_repeat(R(WF_BITMAP_T), R(WF_BITMAP_T)));
	/* A request from a peer that has since become our source */
	KUNIT_EXPECT_FALSE(test, drbd_resync_must_repeat(R(WF_BITMAP_T), R(WF_BITMAP_S)));
	KUNIT_EXPECT_FALSE(test, drbd_resync_must_repeat(R(PAUSED_SYNC_T), R(WF_BITMAP_S)));
}

static void start_both_source_test(struct kunit *test)
{
	KUNIT_EXPECT_TRUE(test,
			  drbd_resync_both_are_source(R(SYNC_SOURCE), false, R(PAUSED_SYNC_S)));
	KUNIT_EXPECT_FALSE(test,
			   drbd_resync_both_are_source(R(SYNC_SOURCE), false, R(PAUSED_SYNC_T)));
	/* Only a report that follows the peer's bitmap is about this resync. */
	KUNIT_EXPECT_FALSE(test,
			   drbd_resync_both_are_source(R(WF_BITMAP_S), false, R(SYNC_SOURCE)));
	KUNIT_EXPECT_TRUE(test, drbd_resync_both_are_source(R(WF_BITMAP_S), true, R(SYNC_SOURCE)));
	KUNIT_EXPECT_FALSE(test, drbd_resync_both_are_source(R(WF_BITMAP_S), true, R(SYNC_TARGET)));
	KUNIT_EXPECT_FALSE(test, drbd_resync_both_are_source(R(WF_BITMAP_T), true, R(SYNC_SOURCE)));
}

/* Any node that a target fetches from must send it P_OUT_OF_SYNC. */
static void start_peer_is_target_test(struct kunit *test)
{
	KUNIT_EXPECT_TRUE(test, drbd_resync_peer_is_target(R(SYNC_SOURCE), R(SYNC_TARGET)));
	KUNIT_EXPECT_TRUE(test, drbd_resync_peer_is_target(R(PAUSED_SYNC_S), R(PAUSED_SYNC_T)));
	KUNIT_EXPECT_TRUE(test, drbd_resync_peer_is_target(R(WF_BITMAP_S), R(ESTABLISHED)));
	KUNIT_EXPECT_TRUE(test, drbd_resync_peer_is_target(R(AHEAD), R(BEHIND)));
	KUNIT_EXPECT_TRUE(test, drbd_resync_peer_is_target(R(ESTABLISHED), R(SYNC_TARGET)));
	KUNIT_EXPECT_TRUE(test, drbd_resync_peer_is_target(R(ESTABLISHED), R(PAUSED_SYNC_T)));
	KUNIT_EXPECT_FALSE(test, drbd_resync_peer_is_target(R(ESTABLISHED), R(ESTABLISHED)));
	KUNIT_EXPECT_FALSE(test, drbd_resync_peer_is_target(R(OFF), R(SYNC_TARGET)));
	KUNIT_EXPECT_FALSE(test, drbd_resync_peer_is_target(R(SYNC_TARGET), R(SYNC_TARGET)));
}

static struct kunit_case start_cases[] = {
	KUNIT_CASE(start_refuses_test),
	KUNIT_CASE(start_repeat_test),
	KUNIT_CASE(start_both_source_test),
	KUNIT_CASE(start_peer_is_target_test),
	{}
};

static struct kunit_suite start_suite = {
	.name = "drbd-resync-start",
	.test_cases = start_cases,
};

kunit_test_suite(start_suite);
