// SPDX-License-Identifier: GPL-2.0-only
/*
 * KUnit tests for the open rules
 */

#include <kunit/test.h>

#include "../cluster/role_rules.h"

static void open_may_improve_test(struct kunit *test)
{
	int conn;

	for (conn = DRBD_C_STANDALONE; conn <= DRBD_C_CONNECTED; conn++)
		KUNIT_EXPECT_EQ(test, drbd_conn_may_connect(conn), conn >= 2 && conn <= 8);
}

struct read_row {
	const char *name;
	struct drbd_read_open_input read;
	int error;
};

static const struct read_row read_rows[] = {
	{ "no quorum", { 0, 0, 0, 0, 0, 0 }, -ENODATA },
	{ "no quorum, all else fine", { 0, 1, 0, 1, 1, 1 }, -ENODATA },
	{ "peer Primary", { 1, 0, 1, 0, 0, 0 }, -EMEDIUMTYPE },
	{ "peer Primary, override", { 1, 0, 1, 1, 1, 0 }, 0 },
	{ "both Primary", { 1, 1, 1, 0, 1, 0 }, 0 },
	{ "UpToDate", { 1, 0, 0, 0, 1, 0 }, 0 },
	{ "connecting", { 1, 0, 0, 0, 0, 1 }, -EAGAIN },
	{ "no data", { 1, 0, 0, 0, 0, 0 }, -ENODATA },
	{ "peer Primary, UpToDate", { 1, 0, 1, 0, 1, 1 }, -EMEDIUMTYPE },
	{ "Primary without data", { 1, 1, 0, 0, 0, 0 }, -ENODATA },
	{ "UpToDate, connecting", { 1, 0, 0, 0, 1, 1 }, 0 },
};

KUNIT_ARRAY_PARAM_DESC(read, read_rows, name);

static void open_read_test(struct kunit *test)
{
	const struct read_row *row = test->param_value;

	KUNIT_EXPECT_EQ(test, drbd_open_check_read(&row->read), row->error);
}

#define GOOD	{ .have_quorum = true, .up_to_date = true }
#define PRIMARY	{ .have_quorum = true, .up_to_date = true, .primary = true }
#define TAKEN	{ .have_quorum = true, .up_to_date = true, .peer_primary = true }
#define SOON	{ .have_quorum = true, .may_improve = true }
#define NO_DATA	{ .have_quorum = true }
#define OOS	{ .have_quorum = true, .up_to_date = true, .allow_oos = true }

struct open_row {
	const char *name;
	struct drbd_open_state open;
	enum drbd_open_step step;
	int error;
};

static const struct open_row open_rows[] = {
	{ "udev", { GOOD, .udev = 1 }, DRBD_OPEN_FAIL, -EACCES },
	{ "udev, override", { OOS, .udev = 1 }, DRBD_OPEN_COUNT },
	{ "udev writes", { GOOD, .udev = 1, .write = 1 }, DRBD_OPEN_COUNT },
	{ "read-only device, write", { GOOD, .write = 1, .read_only = 1 }, DRBD_OPEN_FAIL,
	  -EACCES },
	{ "read-only device, read", { GOOD, .read_only = 1 }, DRBD_OPEN_COUNT },
	{ "fail-io", { GOOD, .fail_io = 1, .going_down = 1 }, DRBD_OPEN_FAIL, -ENOTRECOVERABLE },
	{ "going down", { GOOD, .going_down = 1 }, DRBD_OPEN_FAIL, -EAGAIN },
	{ "unregistered", { GOOD, .unregistered = 1 }, DRBD_OPEN_FAIL, -EAGAIN },
	{ "unregistered later", { GOOD, .unregistered = 1, .counted = 1 }, DRBD_OPEN_FAIL,
	  -ENODEV },
	{ "2PC, first", { GOOD, .twopc_active = 1, .first = 1 }, DRBD_OPEN_WAIT_TWOPC },
	{ "2PC, write", { GOOD, .twopc_active = 1, .write = 1 }, DRBD_OPEN_WAIT_TWOPC },
	{ "2PC, second reader", { GOOD, .twopc_active = 1 }, DRBD_OPEN_COUNT },
	{ "2PC, Primary", { PRIMARY, .twopc_active = 1, .first = 1, .write = 1 },
	  DRBD_OPEN_COUNT },
	{ "role change, write", { PRIMARY, .twopc_active = 1, .changing_role = 1, .write = 1 },
	  DRBD_OPEN_WAIT_TWOPC },
	{ "role change, read", { PRIMARY, .twopc_active = 1, .changing_role = 1, .first = 1 },
	  DRBD_OPEN_COUNT },
	{ "2PC, nonblock", { GOOD, .twopc_active = 1, .first = 1, .nonblock = 1 },
	  DRBD_OPEN_FAIL, -EAGAIN },
	{ "2PC, timed out", { GOOD, .twopc_active = 1, .first = 1, .expired = 1 },
	  DRBD_OPEN_FAIL, -EAGAIN },
	{ "no 2PC", { GOOD, .first = 1, .write = 1 }, DRBD_OPEN_COUNT },
	{ "auto-promote", { GOOD, .write = 1, .auto_promote = 1, .counted = 1 },
	  DRBD_OPEN_PROMOTE },
	{ "promoted", { PRIMARY, .write = 1, .auto_promote = 1, .counted = 1, .promoted = 1 },
	  DRBD_OPEN_OK },
	{ "not promoted", { GOOD, .write = 1, .auto_promote = 1, .counted = 1, .promoted = 1 },
	  DRBD_OPEN_FAIL, -EROFS },
	{ "interrupted", { GOOD, .write = 1, .auto_promote = 1, .counted = 1, .promoted = 1,
			   .interrupted = 1 }, DRBD_OPEN_FAIL, -ERESTARTSYS },
	{ "is Primary", { PRIMARY, .write = 1, .auto_promote = 1, .counted = 1 }, DRBD_OPEN_OK },
	{ "peer Primary", { TAKEN, .auto_promote = 1, .counted = 1 }, DRBD_OPEN_PING },
	{ "peer alive", { TAKEN, .auto_promote = 1, .counted = 1, .pinged = 1 },
	  DRBD_OPEN_FAIL, -EMEDIUMTYPE },
	{ "peer dead", { GOOD, .auto_promote = 1, .counted = 1, .pinged = 1 }, DRBD_OPEN_OK },
	{ "peer Primary, nonblock", { TAKEN, .auto_promote = 1, .counted = 1, .nonblock = 1 },
	  DRBD_OPEN_FAIL, -EMEDIUMTYPE },
	{ "data soon", { SOON, .auto_promote = 1, .counted = 1 }, DRBD_OPEN_WAIT_CHANGE },
	{ "data soon, pinged", { SOON, .auto_promote = 1, .counted = 1, .pinged = 1 },
	  DRBD_OPEN_WAIT_CHANGE },
	{ "wait for data timed out", { SOON, .auto_promote = 1, .counted = 1, .expired = 1 },
	  DRBD_OPEN_FAIL, -EMEDIUMTYPE },
	{ "data soon, nonblock", { SOON, .auto_promote = 1, .counted = 1, .nonblock = 1 },
	  DRBD_OPEN_FAIL, -EAGAIN },
	{ "no data", { NO_DATA, .auto_promote = 1, .counted = 1 }, DRBD_OPEN_FAIL, -ENODATA },
	{ "no quorum", { { .up_to_date = 1 }, .auto_promote = 1, .counted = 1 },
	  DRBD_OPEN_FAIL, -ENODATA },
	{ "read", { GOOD, .auto_promote = 1, .counted = 1 }, DRBD_OPEN_OK },
	{ "no auto-promote, read", { GOOD, .counted = 1 }, DRBD_OPEN_FAIL, -EMEDIUMTYPE },
	{ "no auto-promote, override", { OOS, .counted = 1 }, DRBD_OPEN_OK },
	{ "no auto-promote, write", { GOOD, .write = 1, .counted = 1 }, DRBD_OPEN_FAIL, -EROFS },
	{ "no auto-promote, Primary", { PRIMARY, .counted = 1 }, DRBD_OPEN_OK },
	{ "no auto-promote, Primary writes", { PRIMARY, .write = 1, .counted = 1 },
	  DRBD_OPEN_OK },
	{ "no auto-promote, Primary, no quorum",
	  { { .primary = 1, .up_to_date = 1 }, .counted = 1 }, DRBD_OPEN_FAIL, -ENODATA },
};

KUNIT_ARRAY_PARAM_DESC(open, open_rows, name);

static void open_next_test(struct kunit *test)
{
	const struct open_row *row = test->param_value;
	int error = 1;

	KUNIT_EXPECT_EQ(test, drbd_open_next_step(&row->open, &error), row->step);
	KUNIT_EXPECT_EQ(test, error, row->error);
}

/* An open ends within a few steps, and a nonblocking one does not wait. */
static void open_ends_test(struct kunit *test)
{
	unsigned int bits;

	for (bits = 0; bits < 1 << 11; bits++) {
		struct drbd_open_state open = {
			.read = {
				.have_quorum = bits & BIT(0), .primary = bits & BIT(1),
				.peer_primary = bits & BIT(2), .allow_oos = bits & BIT(3),
				.up_to_date = bits & BIT(4), .may_improve = bits & BIT(5),
			},
			.write = bits & BIT(6), .nonblock = bits & BIT(7),
			.twopc_active = bits & BIT(8), .first = bits & BIT(9),
			.auto_promote = bits & BIT(10),
		};
		enum drbd_open_step step = DRBD_OPEN_COUNT;
		int steps, error = 0;

		for (steps = 0; steps < 6; steps++) {
			step = drbd_open_next_step(&open, &error);
			if (step == DRBD_OPEN_OK || step == DRBD_OPEN_FAIL)
				break;
			open.counted |= step == DRBD_OPEN_COUNT;
			open.promoted |= step == DRBD_OPEN_PROMOTE;
			open.pinged |= step == DRBD_OPEN_PING;
			open.expired |= step == DRBD_OPEN_WAIT_CHANGE;
			if (step == DRBD_OPEN_WAIT_TWOPC)
				open.twopc_active = false;
			if (open.nonblock)
				KUNIT_EXPECT_TRUE(test, step == DRBD_OPEN_COUNT ||
						  step == DRBD_OPEN_PROMOTE);
		}
		KUNIT_EXPECT_LT(test, steps, 6);
		KUNIT_EXPECT_EQ(test, step == DRBD_OPEN_OK, error == 0);
		if (step == DRBD_OPEN_OK && open.write)
			KUNIT_EXPECT_TRUE(test, open.read.primary);
		if (step == DRBD_OPEN_OK && !open.write)
			KUNIT_EXPECT_TRUE(test, open.read.have_quorum && open.read.up_to_date);
	}
}

struct auto_row {
	const char *name;
	enum drbd_rv rv;
	bool may_improve;
	bool retry;
};

static const struct auto_row auto_rows[] = {
	{ "works", DRBD_SS_SUCCESS, 0, false },
	{ "already Primary", DRBD_SS_NOTHING_TO_DO, 1, false },
	{ "reader at a peer", DRBD_SS_CW_FAILED_BY_PEER, 0, true },
	{ "two Primaries", DRBD_SS_TWO_PRIMARIES, 0, true },
	{ "no data", DRBD_SS_NO_UP_TO_DATE_DISK, 0, false },
	{ "data soon", DRBD_SS_NO_UP_TO_DATE_DISK, 1, true },
	{ "no quorum", DRBD_SS_NO_QUORUM, 1, false },
	{ "unknown error", DRBD_SS_UNKNOWN_ERROR, 1, false },
};

KUNIT_ARRAY_PARAM_DESC(auto, auto_rows, name);

static void open_auto_promote_test(struct kunit *test)
{
	const struct auto_row *row = test->param_value;

	KUNIT_EXPECT_EQ(test, drbd_auto_promote_may_retry(row->rv, row->may_improve), row->retry);
}

static struct kunit_case open_cases[] = {
	KUNIT_CASE(open_may_improve_test),
	KUNIT_CASE_PARAM(open_read_test, read_gen_params),
	KUNIT_CASE_PARAM(open_next_test, open_gen_params),
	KUNIT_CASE(open_ends_test),
	KUNIT_CASE_PARAM(open_auto_promote_test, auto_gen_params),
	{}
};

static struct kunit_suite open_suite = {
	.name = "drbd-open",
	.test_cases = open_cases,
};

kunit_test_suite(open_suite);
