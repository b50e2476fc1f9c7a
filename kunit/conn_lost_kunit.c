// SPDX-License-Identifier: GPL-2.0-only
/*
 * KUnit test for the event that requests get when a peer is lost
 */

#include <kunit/test.h>

#include "../io/request_rules.h"

static void lost_walk_test(struct kunit *test)
{
	KUNIT_EXPECT_EQ(test, drbd_lost_walk_event(false), DRBD_REQ_EV_CONN_LOST);
	KUNIT_EXPECT_EQ(test, drbd_lost_walk_event(true), DRBD_REQ_EV_CONN_LOST_SUSPENDED);
}

static struct kunit_case lost_cases[] = {
	KUNIT_CASE(lost_walk_test),
	{}
};

static struct kunit_suite lost_suite = {
	.name = "drbd-conn-lost",
	.test_cases = lost_cases,
};

kunit_test_suite(lost_suite);
