// SPDX-License-Identifier: GPL-2.0-only
/*
 * KUnit tests for the end of a resync
 */

#include <kunit/test.h>
#include <linux/string.h>

#include "../resync/resync_rules.h"

#define D(x) DRBD_D_##x
#define R(x) DRBD_R_##x

struct pass_row {
	const char *name;
	bool replicated;
	u64 failed, weight, last_weight;
	enum drbd_resync_pass_end end;
};

static const struct pass_row passes[] = {
	{ "all done", true, 0, 0, 9, DRBD_PASS_FINISHED },
	{ "bits behind", true, 0, 8, 9, DRBD_PASS_AGAIN },
	{ "failures", true, 1, 8, 9, DRBD_PASS_FINISHED },
	{ "halved", false, 0, 4, 10, DRBD_PASS_AGAIN },
	{ "not halved", false, 0, 5, 10, DRBD_PASS_REPLICATE },
	{ "halved, failures", false, 1, 4, 10, DRBD_PASS_REPLICATE },
	{ "done without replication", false, 0, 0, 10, DRBD_PASS_REPLICATE },
};

KUNIT_ARRAY_PARAM_DESC(pass, passes, name);

static void finish_pass_test(struct kunit *test)
{
	const struct pass_row *row = test->param_value;

	KUNIT_EXPECT_EQ(test, drbd_resync_pass_end(row->replicated, row->failed, row->weight,
						   row->last_weight), row->end);
}

/* Primaries 1 and 2; 1, 3 and 4 are UpToDate */
static void finish_flush_test(struct kunit *test)
{
	struct drbd_flush flush = { };

	KUNIT_EXPECT_FALSE(test, drbd_flush_pending(&flush));
	flush.sequence = 1;
	flush.pending[1] = BIT(1) | BIT(3) | BIT(4);
	flush.pending[2] = flush.pending[1];
	drbd_flush_ack(&flush, 1, 1, 1);
	drbd_flush_ack(&flush, 1, 1, 3);
	drbd_flush_ack(&flush, 1, 1, 4);
	drbd_flush_ack(&flush, 1, 2, 3);
	drbd_flush_ack(&flush, 0, 2, 1);
	drbd_flush_ack(&flush, 1, -1, 1);
	drbd_flush_ack(&flush, 1, 32, 1);
	KUNIT_EXPECT_EQ(test, flush.pending[1], 0);
	KUNIT_EXPECT_EQ(test, flush.pending[2], BIT(1) | BIT(4));
	drbd_flush_lost(&flush, 4, false);
	KUNIT_EXPECT_TRUE(test, drbd_flush_pending(&flush));
	drbd_flush_ack(&flush, 1, 2, 1);
	KUNIT_EXPECT_FALSE(test, drbd_flush_pending(&flush));

	/* a second round: acks of the first one do not count */
	flush.sequence = 2;
	flush.pending[1] = BIT(1) | BIT(3);
	drbd_flush_ack(&flush, 1, 1, 3);
	KUNIT_EXPECT_EQ(test, flush.pending[1], BIT(1) | BIT(3));
	KUNIT_EXPECT_EQ(test, flush.pending[2], 0);
	drbd_flush_lost(&flush, 1, false);
	KUNIT_EXPECT_EQ(test, flush.pending[1], BIT(3));
	drbd_flush_lost(&flush, 1, true);
	KUNIT_EXPECT_FALSE(test, drbd_flush_pending(&flush));
}

struct result_row {
	const char *name;
	struct drbd_resync_finish_input input;
	struct drbd_resync_result result;
};

#define ALL_UUIDS (DRBD_FINISH_TAKE_UUIDS | DRBD_FINISH_END_PAUSED)
#define RETRY (DRBD_FINISH_TAKE_UUIDS | DRBD_FINISH_CRASHED | DRBD_FINISH_INHERIT)

static const struct result_row results[] = {
	{ "target",
	  { true, R(SYNC_TARGET), D(INCONSISTENT), D(UP_TO_DATE), 0, true, false, true, 122 },
	  { R(ESTABLISHED), D(UP_TO_DATE), D(UP_TO_DATE), ALL_UUIDS } },
	{ "source was a crashed Primary, UpToDate",
	  { true, R(SYNC_TARGET), D(INCONSISTENT), D(UP_TO_DATE), 0, true, true, true, 122 },
	  { R(ESTABLISHED), D(UP_TO_DATE), D(UP_TO_DATE), ALL_UUIDS | DRBD_FINISH_INHERIT } },
	{ "target without UUIDs",
	  { true, R(SYNC_TARGET), D(INCONSISTENT), D(UP_TO_DATE), 0, true, false, false, 122 },
	  { R(ESTABLISHED), D(UP_TO_DATE), D(UP_TO_DATE), DRBD_FINISH_END_PAUSED } },
	{ "source was a crashed Primary",
	  { true, R(SYNC_TARGET), D(INCONSISTENT), D(CONSISTENT), 0, true, true, true, 122 },
	  { R(ESTABLISHED), D(CONSISTENT), D(CONSISTENT), RETRY } },
	{ "source is Outdated",
	  { true, R(SYNC_TARGET), D(INCONSISTENT), D(OUTDATED), 0, true, false, true, 122 },
	  { R(ESTABLISHED), D(OUTDATED), D(OUTDATED), DRBD_FINISH_TAKE_UUIDS } },
	{ "source lacks what a Primary without a disk wrote",
	  { true, R(SYNC_TARGET), D(INCONSISTENT), D(UP_TO_DATE), 0, true, false, true, 122,
	    .source_lags = true },
	  { R(ESTABLISHED), D(OUTDATED), D(UP_TO_DATE), DRBD_FINISH_TAKE_UUIDS } },
	{ "unstable",
	  { true, R(SYNC_TARGET), D(INCONSISTENT), D(UP_TO_DATE), 0, false, true, true, 122 },
	  { R(ESTABLISHED), D(INCONSISTENT), D(UP_TO_DATE), 0 } },
	{ "target, failures",
	  { true, R(SYNC_TARGET), D(INCONSISTENT), D(UP_TO_DATE), 1, true, true, true, 122 },
	  { R(ESTABLISHED), D(INCONSISTENT), D(UP_TO_DATE), 0 } },
	{ "source",
	  { false, R(SYNC_SOURCE), D(UP_TO_DATE), D(CONSISTENT), 0, true, false, true, 122 },
	  { R(ESTABLISHED), D(UP_TO_DATE), D(CONSISTENT), 0 } },
	{ "source, Primary",
	  { false, R(SYNC_SOURCE), D(UP_TO_DATE), D(UP_TO_DATE), 0, true, false, true, 122,
	    .primary = true },
	  { R(ESTABLISHED), D(UP_TO_DATE), D(UP_TO_DATE), DRBD_FINISH_CLEAR_SLOT } },
	{ "source, Primary, target lacks writes",
	  { false, R(SYNC_SOURCE), D(UP_TO_DATE), D(OUTDATED), 0, true, false, true, 122,
	    .primary = true },
	  { R(ESTABLISHED), D(UP_TO_DATE), D(OUTDATED), 0 } },
	{ "source of 8.4",
	  { false, R(SYNC_SOURCE), D(UP_TO_DATE), D(UP_TO_DATE), 0, true, false, true, 101 },
	  { R(ESTABLISHED), D(UP_TO_DATE), D(UP_TO_DATE), DRBD_FINISH_CLEAR_SLOT } },
	{ "source, failures",
	  { false, R(PAUSED_SYNC_S), D(OUTDATED), D(UP_TO_DATE), 1, true, false, true, 101 },
	  { R(ESTABLISHED), D(OUTDATED), D(INCONSISTENT), 0 } },
	{ "verify",
	  { true, R(VERIFY_T), D(UP_TO_DATE), D(OUTDATED), 0, true, true, true, 122 },
	  { R(ESTABLISHED), D(UP_TO_DATE), D(OUTDATED), 0 } },
	{ "verify, compared here",
	  { false, R(VERIFY_S), D(OUTDATED), D(UP_TO_DATE), 1, true, false, true, 101 },
	  { R(ESTABLISHED), D(OUTDATED), D(UP_TO_DATE), 0 } },
	{ "over already",
	  { true, R(ESTABLISHED), D(INCONSISTENT), D(UP_TO_DATE), 0, true, true, true, 122 },
	  { R(ESTABLISHED), D(INCONSISTENT), D(UP_TO_DATE), DRBD_FINISH_IGNORE } },
	{ "source has become a target",
	  { true, R(PAUSED_SYNC_T), D(INCONSISTENT), D(INCONSISTENT), 0, true, false, true, 122 },
	  { R(PAUSED_SYNC_T), D(INCONSISTENT), D(INCONSISTENT), DRBD_FINISH_IGNORE } },
	{ "a Primary has to flush",
	  { true, R(SYNC_TARGET), D(INCONSISTENT), D(UP_TO_DATE), 0, true, false, true, 122,
	    .flushing = true },
	  { R(SYNC_TARGET), D(INCONSISTENT), D(UP_TO_DATE), DRBD_FINISH_IGNORE } },
	{ "disconnected",
	  { true, R(OFF), D(INCONSISTENT), D(UNKNOWN), 0, true, true, true, 122 },
	  { R(OFF), D(INCONSISTENT), D(UNKNOWN), DRBD_FINISH_IGNORE } },
	{ "source pulled ahead",
	  { true, R(BEHIND), D(INCONSISTENT), D(UP_TO_DATE), 0, true, true, true, 122 },
	  { R(BEHIND), D(INCONSISTENT), D(UP_TO_DATE), DRBD_FINISH_IGNORE } },
	{ "the source has gone Ahead",
	  { false, R(AHEAD), D(UP_TO_DATE), D(UP_TO_DATE), 0, true, true, true, 101 },
	  { R(AHEAD), D(UP_TO_DATE), D(UP_TO_DATE), DRBD_FINISH_IGNORE } },
};

KUNIT_ARRAY_PARAM_DESC(result, results, name);

static void finish_result_test(struct kunit *test)
{
	const struct result_row *row = test->param_value;
	struct drbd_resync_result result;

	drbd_resync_finish(&row->input, &result);
	KUNIT_EXPECT_EQ(test, result.repl, row->result.repl);
	KUNIT_EXPECT_EQ(test, result.disk, row->result.disk);
	KUNIT_EXPECT_EQ(test, result.peer_disk, row->result.peer_disk);
	KUNIT_EXPECT_EQ(test, result.flags, row->result.flags);
}

static void finish_target_reported_test(struct kunit *test)
{
	KUNIT_EXPECT_EQ(test,
			drbd_resync_target_reported(R(SYNC_SOURCE), D(INCONSISTENT), R(ESTABLISHED),
						    false), DRBD_REPORT_FINISH);
	KUNIT_EXPECT_EQ(test,
			drbd_resync_target_reported(R(PAUSED_SYNC_S), D(CONSISTENT), R(ESTABLISHED),
						    false), DRBD_REPORT_FINISH);
	KUNIT_EXPECT_EQ(test,
			drbd_resync_target_reported(R(WF_BITMAP_S), D(INCONSISTENT), R(ESTABLISHED),
						    false), DRBD_REPORT_FINISH_LATER);
	KUNIT_EXPECT_EQ(test,
			drbd_resync_target_reported(R(SYNC_SOURCE), D(INCONSISTENT), R(WF_BITMAP_T),
						    false), DRBD_REPORT_NONE);
	KUNIT_EXPECT_EQ(test,
			drbd_resync_target_reported(R(SYNC_SOURCE), D(OUTDATED), R(ESTABLISHED),
						    false), DRBD_REPORT_NONE);
	KUNIT_EXPECT_EQ(test,
			drbd_resync_target_reported(R(VERIFY_S), D(CONSISTENT), R(ESTABLISHED),
						    false), DRBD_REPORT_NONE);
	/* finished before the source started, which still sees it UpToDate */
	KUNIT_EXPECT_EQ(test,
			drbd_resync_target_reported(R(ESTABLISHED), D(UP_TO_DATE), R(ESTABLISHED),
						    true), DRBD_REPORT_SKIP_START);
	KUNIT_EXPECT_EQ(test,
			drbd_resync_target_reported(R(ESTABLISHED), D(UP_TO_DATE), R(ESTABLISHED),
						    false), DRBD_REPORT_NONE);
	KUNIT_EXPECT_EQ(test,
			drbd_resync_target_reported(R(ESTABLISHED), D(UP_TO_DATE), R(SYNC_TARGET),
						    true), DRBD_REPORT_NONE);
}

static struct kunit_case finish_cases[] = {
	KUNIT_CASE_PARAM(finish_pass_test, pass_gen_params),
	KUNIT_CASE(finish_flush_test),
	KUNIT_CASE_PARAM(finish_result_test, result_gen_params),
	KUNIT_CASE(finish_target_reported_test),
	{}
};

static struct kunit_suite finish_suite = {
	.name = "drbd-resync-finish",
	.test_cases = finish_cases,
};

kunit_test_suite(finish_suite);
