// SPDX-License-Identifier: GPL-2.0-only
/*
 * KUnit tests for the admission of application requests
 */

#include <kunit/test.h>

#include "../io/route_rules.h"

struct admission_row {
	const char *name;
	struct drbd_admit_state admit;
	enum drbd_admission admission;
};

static const struct admission_row admission_rows[] = {
	{ "free", { .limit = 8000 }, DRBD_ADMIT },
	{ "suspended", { .suspended = 1, .limit = 8000 }, DRBD_ADMIT_WAIT },
	{ "error, suspended", { .io_error = 1, .suspended = 1, .limit = 8000 }, DRBD_ADMIT },
	{ "count", { .suspend_count = 1, .limit = 8000 }, DRBD_ADMIT_WAIT },
	{ "unstable", { .unstable = 1, .limit = 8000 }, DRBD_ADMIT_WAIT },
	{ "new UUID", { .want_new_uuid = 1, .limit = 8000 }, DRBD_ADMIT_NEW_UUID },
	{ "peers", { .await_peers = 1, .limit = 8000 }, DRBD_ADMIT_WAIT },
	{ "peers, new UUID", { .await_peers = 1, .want_new_uuid = 1, .limit = 8000 },
	  DRBD_ADMIT_NEW_UUID },
	{ "error, peers", { .io_error = 1, .await_peers = 1, .limit = 8000 }, DRBD_ADMIT },
	{ "limit", { .in_flight = 8000, .limit = 8000 }, DRBD_ADMIT_WAIT },
	{ "below the limit", { .in_flight = 7999, .limit = 8000 }, DRBD_ADMIT },
	{ "error, new UUID", { .io_error = 1, .want_new_uuid = 1, .limit = 8000 }, DRBD_ADMIT },
	{ "error, limit", { .io_error = 1, .in_flight = 8000, .limit = 8000 }, DRBD_ADMIT_WAIT },
	{ "error, all others", { .io_error = 1, .suspended = 1, .suspend_count = 2, .unstable = 1,
				 .limit = 8000 }, DRBD_ADMIT },
	/* no rotation while suspended, as it may turn out to be unnecessary */
	{ "suspended, new UUID", { .suspended = 1, .want_new_uuid = 1, .limit = 8000 },
	  DRBD_ADMIT_WAIT },
};

KUNIT_ARRAY_PARAM_DESC(admission, admission_rows, name);

static void admit_request_test(struct kunit *test)
{
	const struct admission_row *row = test->param_value;

	KUNIT_EXPECT_EQ(test, drbd_admit_request(&row->admit), row->admission);
}

static void readmit_write_test(struct kunit *test)
{
	/* Short suspensions and the limit do not affect admitted requests. */
	struct drbd_admit_state admit = { .suspend_count = 1, .in_flight = 8, .limit = 8 };

	KUNIT_EXPECT_FALSE(test, drbd_must_readmit_write(&admit));
	admit = (struct drbd_admit_state) { .suspended = true };
	KUNIT_EXPECT_TRUE(test, drbd_must_readmit_write(&admit));
	admit = (struct drbd_admit_state) { .unstable = true };
	KUNIT_EXPECT_TRUE(test, drbd_must_readmit_write(&admit));
	admit = (struct drbd_admit_state) { .await_peers = true };
	KUNIT_EXPECT_TRUE(test, drbd_must_readmit_write(&admit));
	admit = (struct drbd_admit_state) { .want_new_uuid = true };
	KUNIT_EXPECT_TRUE(test, drbd_must_readmit_write(&admit));
	/* drbd_admit_request() would readmit it at once. */
	admit.io_error = true;
	KUNIT_EXPECT_FALSE(test, drbd_must_readmit_write(&admit));
}

static struct kunit_case admission_cases[] = {
	KUNIT_CASE_PARAM(admit_request_test, admission_gen_params),
	KUNIT_CASE(readmit_write_test),
	{}
};

static struct kunit_suite admission_suite = {
	.name = "drbd-admission",
	.test_cases = admission_cases,
};

kunit_test_suite(admission_suite);
