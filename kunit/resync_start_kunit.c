// SPDX-License-Identifier: GPL-2.0-only
/*
 * KUnit tests for the start of a resync
 */

#include <kunit/test.h>

#include "../io/route_rules.h"
#include "../resync/rate_rules.h"
#include "../resync/resync_rules.h"

#define R(x) DRBD_R_##x
#define D(x) DRBD_D_##x

static void start_step_test(struct kunit *test)
{
	static const struct {
		struct drbd_resync_starting at;
		enum drbd_resync_start_step step;
	} rows[] = {
		{ { true, R(OFF), false, false }, DRBD_START_IGNORE },
		{ { false, R(SYNC_SOURCE), false, false }, DRBD_START_IGNORE },
		{ { true, R(SYNC_TARGET), true, false }, DRBD_START_IGNORE },
		{ { false, R(VERIFY_S), true, false }, DRBD_START_IGNORE },
		{ { true, R(VERIFY_T), true, false }, DRBD_START_IGNORE },
		{ { false, R(PAUSED_SYNC_S), true, false }, DRBD_START_IGNORE },
		{ { true, R(PAUSED_SYNC_T), true, false }, DRBD_START_IGNORE },
		{ { true, R(ESTABLISHED), false, true }, DRBD_START_HELPER },
		{ { false, R(WF_BITMAP_S), false, false }, DRBD_START_HELPER },
		{ { false, R(WF_BITMAP_S), true, true }, DRBD_START_LATER },
		{ { false, R(WF_BITMAP_S), true, false }, DRBD_START_GO },
		{ { true, R(WF_BITMAP_T), true, false }, DRBD_START_GO },
		{ { true, R(WF_SYNC_UUID), true, false }, DRBD_START_GO },
		{ { true, R(STARTING_SYNC_T), true, false }, DRBD_START_GO },
		{ { false, R(AHEAD), true, false }, DRBD_START_GO },
		{ { true, R(BEHIND), true, false }, DRBD_START_GO },
		{ { true, R(ESTABLISHED), true, false }, DRBD_START_GO },
		/* the target has already finished */
		{ { false, R(ESTABLISHED), true, false, true }, DRBD_START_IGNORE },
		{ { false, R(ESTABLISHED), true, false, false }, DRBD_START_GO },
		{ { false, R(WF_BITMAP_S), true, false, true }, DRBD_START_GO },
		/* a disk was lost meanwhile */
		{ { true, R(ESTABLISHED), true, true, false, true }, DRBD_START_IGNORE },
	};
	int i;

	for (i = 0; i < ARRAY_SIZE(rows); i++)
		KUNIT_EXPECT_EQ_MSG(test, drbd_resync_start_step(&rows[i].at), rows[i].step,
				    "row %d", i);
}

static void start_joins_test(struct kunit *test)
{
	static const struct {
		enum drbd_repl repl;
		enum drbd_node_role role;
		enum drbd_disk disk;
		bool joins;
	} rows[] = {
		{ R(ESTABLISHED), DRBD_ROLE_SECONDARY, D(UP_TO_DATE), true },
		{ R(ESTABLISHED), DRBD_ROLE_SECONDARY, D(INCONSISTENT), true },
		{ R(ESTABLISHED), DRBD_ROLE_SECONDARY, D(FAILED), false },
		{ R(ESTABLISHED), DRBD_ROLE_PRIMARY, D(UP_TO_DATE), false },
		{ R(ESTABLISHED), DRBD_ROLE_PRIMARY, D(INCONSISTENT), true },
		{ R(WF_BITMAP_T), DRBD_ROLE_SECONDARY, D(OUTDATED), false },
		{ R(WF_BITMAP_S), DRBD_ROLE_SECONDARY, D(UP_TO_DATE), false },
		{ R(SYNC_TARGET), DRBD_ROLE_SECONDARY, D(INCONSISTENT), false },
	};
	int i;

	for (i = 0; i < ARRAY_SIZE(rows); i++)
		KUNIT_EXPECT_EQ_MSG(test, drbd_resync_accept_bitmap(rows[i].repl, rows[i].role,
								    rows[i].disk), rows[i].joins,
				    "row %d", i);
}

static void start_refuses_test(struct kunit *test)
{
	const enum drbd_node_role primary = DRBD_ROLE_PRIMARY, secondary = DRBD_ROLE_SECONDARY;

	KUNIT_EXPECT_TRUE(test, drbd_resync_refuse_bitmap(R(ESTABLISHED), primary, D(UP_TO_DATE)));
	KUNIT_EXPECT_FALSE(test, drbd_resync_refuse_bitmap(R(ESTABLISHED), primary, D(OUTDATED)));
	KUNIT_EXPECT_FALSE(test, drbd_resync_refuse_bitmap(R(WF_BITMAP_S), primary, D(UP_TO_DATE)));
	KUNIT_EXPECT_FALSE(test,
			   drbd_resync_refuse_bitmap(R(ESTABLISHED), secondary, D(UP_TO_DATE)));
	KUNIT_EXPECT_FALSE(test, drbd_resync_refuse_bitmap(R(WF_BITMAP_T), secondary, D(OUTDATED)));
	KUNIT_EXPECT_TRUE(test,
			  drbd_resync_refuse_bitmap(R(SYNC_TARGET), secondary, D(INCONSISTENT)));
	KUNIT_EXPECT_TRUE(test,
			  drbd_resync_refuse_bitmap(R(PAUSED_SYNC_T), secondary, D(INCONSISTENT)));
	KUNIT_EXPECT_TRUE(test, drbd_resync_refuse_bitmap(R(VERIFY_T), secondary, D(CONSISTENT)));
}

static void start_follows_test(struct kunit *test)
{
	KUNIT_EXPECT_TRUE(test, drbd_resync_must_repeat(R(SYNC_SOURCE), R(WF_BITMAP_S)));
	KUNIT_EXPECT_TRUE(test, drbd_resync_must_repeat(R(SYNC_TARGET), R(WF_BITMAP_T)));
	KUNIT_EXPECT_FALSE(test, drbd_resync_must_repeat(R(SYNC_SOURCE), R(OFF)));
	/* Late duplicates */
	KUNIT_EXPECT_FALSE(test, drbd_resync_must_repeat(R(WF_BITMAP_S), R(WF_BITMAP_S)));
	KUNIT_EXPECT_FALSE(test, drbd_resync_must_repeat(R(WF_BITMAP_T), R(WF_BITMAP_T)));
	/* A request from a peer that has since given way */
	KUNIT_EXPECT_FALSE(test, drbd_resync_must_repeat(R(WF_BITMAP_T), R(WF_BITMAP_S)));
	KUNIT_EXPECT_FALSE(test, drbd_resync_must_repeat(R(PAUSED_SYNC_T), R(WF_BITMAP_S)));
}

static void start_crossed_test(struct kunit *test)
{
	KUNIT_EXPECT_TRUE(test, drbd_resync_both_are_source(R(SYNC_SOURCE), R(PAUSED_SYNC_S)));
	KUNIT_EXPECT_FALSE(test, drbd_resync_both_are_source(R(SYNC_SOURCE), R(PAUSED_SYNC_T)));
	KUNIT_EXPECT_FALSE(test, drbd_resync_both_are_source(R(WF_BITMAP_S), R(SYNC_SOURCE)));
}

/* Any node that a target fetches from must send it P_OUT_OF_SYNC. */
static void serves_test(struct kunit *test)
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

struct first_row {
	const char *name;
	struct drbd_resync_start_input first;
	enum drbd_repl repl;
	u32 flags;
};

#define TARGET .target = true, .disk = D(INCONSISTENT)
#define CLEAR DRBD_START_CLEAR_STABLE

static const struct first_row firsts[] = {
	{ "target", { TARGET, .source_stable = true }, R(SYNC_TARGET), CLEAR },
	{ "paused by user", { TARGET, .source_stable = true, .pause = DRBD_PAUSE_USER },
	  R(PAUSED_SYNC_T), CLEAR },
	{ "paused by the peer", { TARGET, .source_stable = true, .pause = DRBD_PAUSE_PEER },
	  R(PAUSED_SYNC_T), CLEAR },
	{ "waits for another device",
	  { TARGET, .source_stable = true, .pause = DRBD_PAUSE_DEPENDENCY },
	  R(PAUSED_SYNC_T), CLEAR },
	{ "too many", { TARGET, .source_stable = true, .pause = DRBD_PAUSE_PARALLEL },
	  R(PAUSED_SYNC_T), CLEAR },
	{ "second source, not selected",
	  { TARGET, .source_stable = true, .other_target = true, .pause = DRBD_PAUSE_OTHER },
	  R(PAUSED_SYNC_T), 0 },
	{ "second source", { TARGET, .source_stable = true, .other_target = true },
	  R(SYNC_TARGET), 0 },
	{ "unstable source", { TARGET }, R(SYNC_TARGET), CLEAR | DRBD_START_UNSTABLE },
	{ "unstable source, but not alone", { TARGET, .stable_source = true },
	  R(SYNC_TARGET), CLEAR },
	{ "source crashed", { TARGET, .source_stable = true, .source_crashed = true },
	  R(SYNC_TARGET), CLEAR | DRBD_START_NOTE_CRASHED },
	{ "source", { .disk = D(UP_TO_DATE) }, R(SYNC_SOURCE), 0 },
	{ "source knows nothing of a target's flags",
	  { .disk = D(UP_TO_DATE), .source_crashed = true }, R(SYNC_SOURCE), 0 },
	{ "outdated source", { .disk = D(OUTDATED) }, R(SYNC_SOURCE), 0 },
	{ "source has to be synced first", { .disk = D(INCONSISTENT) }, R(PAUSED_SYNC_S), 0 },
	{ "source is a target", { .disk = D(OUTDATED), .other_target = true },
	  R(PAUSED_SYNC_S), 0 },
	{ "source paused", { .disk = D(UP_TO_DATE), .pause = DRBD_PAUSE_PARALLEL },
	  R(PAUSED_SYNC_S), 0 },
	{ "target is through already", { .disk = D(UP_TO_DATE), .reported = true },
	  R(SYNC_SOURCE), DRBD_START_FINISH },
};

KUNIT_ARRAY_PARAM_DESC(first, firsts, name);

static void start_first_test(struct kunit *test)
{
	const struct first_row *row = test->param_value;
	u32 flags = ~0U;

	KUNIT_EXPECT_EQ(test, drbd_resync_start(&row->first, &flags), row->repl);
	KUNIT_EXPECT_EQ(test, flags, row->flags);
}

static void start_stable_test(struct kunit *test)
{
	KUNIT_EXPECT_TRUE(test, drbd_resync_ends_stable(false, false));
	KUNIT_EXPECT_TRUE(test, drbd_resync_ends_stable(false, true));
	KUNIT_EXPECT_TRUE(test, drbd_resync_ends_stable(true, true));
	KUNIT_EXPECT_FALSE(test, drbd_resync_ends_stable(true, false));
}

static struct kunit_case start_cases[] = {
	KUNIT_CASE(start_step_test),
	KUNIT_CASE(start_joins_test),
	KUNIT_CASE(start_refuses_test),
	KUNIT_CASE(start_follows_test),
	KUNIT_CASE(start_crossed_test),
	KUNIT_CASE(serves_test),
	KUNIT_CASE_PARAM(start_first_test, first_gen_params),
	KUNIT_CASE(start_stable_test),
	{}
};

static struct kunit_suite start_suite = {
	.name = "drbd-resync-start",
	.test_cases = start_cases,
};

kunit_test_suite(start_suite);
