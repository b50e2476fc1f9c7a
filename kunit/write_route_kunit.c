// SPDX-License-Identifier: GPL-2.0-only
/*
 * KUnit tests for the routing of writes
 */

#include <kunit/test.h>

#include "../io/route_rules.h"
#include "../state/vector_rules.h"

#define DATA	DRBD_SEND_DATA
#define OOS	DRBD_SEND_OUT_OF_SYNC
#define NONE	DRBD_SEND_NOTHING

static const struct send_row {
	const char *name;
	enum drbd_disk disk;
	enum drbd_repl repl;
	bool replicate;
	enum drbd_write_send_mode send;
} sends[] = {
	{ "UpToDate Established", DRBD_D_UP_TO_DATE, DRBD_R_ESTABLISHED, 1, DATA },
	{ "UpToDate Off", DRBD_D_UP_TO_DATE, DRBD_R_OFF, 1, DATA },
	{ "UpToDate VerifyS", DRBD_D_UP_TO_DATE, DRBD_R_VERIFY_S, 1, DATA },
	{ "UpToDate SyncTarget", DRBD_D_UP_TO_DATE, DRBD_R_SYNC_TARGET, 1, DATA },
	{ "UpToDate Behind", DRBD_D_UP_TO_DATE, DRBD_R_BEHIND, 1, DATA },
	{ "Inconsistent Established", DRBD_D_INCONSISTENT, DRBD_R_ESTABLISHED, 1, DATA },
	{ "Inconsistent Established 0", DRBD_D_INCONSISTENT, DRBD_R_ESTABLISHED, 0, OOS },
	{ "Inconsistent StartingSyncS", DRBD_D_INCONSISTENT, DRBD_R_STARTING_SYNC_S, 1, DATA },
	{ "Inconsistent WFBitMapS", DRBD_D_INCONSISTENT, DRBD_R_WF_BITMAP_S, 1, OOS },
	{ "Consistent WFBitMapS", DRBD_D_CONSISTENT, DRBD_R_WF_BITMAP_S, 1, OOS },
	{ "Inconsistent WFBitMapT", DRBD_D_INCONSISTENT, DRBD_R_WF_BITMAP_T, 1, DATA },
	{ "Inconsistent SyncSource", DRBD_D_INCONSISTENT, DRBD_R_SYNC_SOURCE, 1, DATA },
	{ "Inconsistent SyncSource 0", DRBD_D_INCONSISTENT, DRBD_R_SYNC_SOURCE, 0, OOS },
	{ "Inconsistent PausedSyncS", DRBD_D_INCONSISTENT, DRBD_R_PAUSED_SYNC_S, 1, DATA },
	{ "Inconsistent PausedSyncT", DRBD_D_INCONSISTENT, DRBD_R_PAUSED_SYNC_T, 1, DATA },
	{ "Inconsistent SyncTarget", DRBD_D_INCONSISTENT, DRBD_R_SYNC_TARGET, 1, DATA },
	{ "Inconsistent Ahead", DRBD_D_INCONSISTENT, DRBD_R_AHEAD, 1, OOS },
	{ "Consistent PausedSyncS", DRBD_D_CONSISTENT, DRBD_R_PAUSED_SYNC_S, 1, OOS },
	{ "Consistent Ahead", DRBD_D_CONSISTENT, DRBD_R_AHEAD, 1, OOS },
	{ "Inconsistent Behind", DRBD_D_INCONSISTENT, DRBD_R_BEHIND, 1, NONE },
	{ "Outdated Established", DRBD_D_OUTDATED, DRBD_R_ESTABLISHED, 1, OOS },
	{ "Outdated SyncSource", DRBD_D_OUTDATED, DRBD_R_SYNC_SOURCE, 1, OOS },
	{ "Outdated Off", DRBD_D_OUTDATED, DRBD_R_OFF, 1, NONE },
	{ "Inconsistent Off 0", DRBD_D_INCONSISTENT, DRBD_R_OFF, 0, NONE },
	{ "Consistent Established", DRBD_D_CONSISTENT, DRBD_R_ESTABLISHED, 1, NONE },
	{ "Diskless Established", DRBD_D_DISKLESS, DRBD_R_ESTABLISHED, 1, NONE },
	{ "Failed Established", DRBD_D_FAILED, DRBD_R_ESTABLISHED, 1, NONE },
	{ "DUnknown Off", DRBD_D_UNKNOWN, DRBD_R_OFF, 1, NONE },
};

KUNIT_ARRAY_PARAM_DESC(send, sends, name);

static void route_write_test(struct kunit *test)
{
	const struct send_row *row = test->param_value;
	struct drbd_pd_vals pd = {
		.disk = row->disk, .repl = row->repl, .replication = row->replicate,
	};

	KUNIT_EXPECT_EQ(test, drbd_route_write(&pd), row->send);
}

static struct kunit_case write_route_cases[] = {
	KUNIT_CASE_PARAM(route_write_test, send_gen_params),
	{}
};

static struct kunit_suite write_route_suite = {
	.name = "drbd-write-route",
	.test_cases = write_route_cases,
};

kunit_test_suite(write_route_suite);
