// SPDX-License-Identifier: GPL-2.0-only
/*
 * KUnit tests for the detection of dead peers
 */

#include <kunit/test.h>

#include "../core/conn_lost.h"

static void lost_walk_test(struct kunit *test)
{
	KUNIT_EXPECT_EQ(test, drbd_lost_walk_event(false), DRBD_REQ_EV_CONN_LOST);
	KUNIT_EXPECT_EQ(test, drbd_lost_walk_event(true), DRBD_REQ_EV_CONN_LOST_SUSPENDED);
}

static void lost_silent_test(struct kunit *test)
{
	KUNIT_EXPECT_EQ(test, drbd_peer_silent(false, 0), DRBD_SILENCE_PING);
	KUNIT_EXPECT_EQ(test, drbd_peer_silent(false, 5), DRBD_SILENCE_PING);
	/* the idle timeout expired just after the ping was sent */
	KUNIT_EXPECT_EQ(test, drbd_peer_silent(true, 1), DRBD_SILENCE_WAIT);
	KUNIT_EXPECT_EQ(test, drbd_peer_silent(true, 0), DRBD_SILENCE_LOST);
	KUNIT_EXPECT_EQ(test, drbd_peer_silent(true, -3), DRBD_SILENCE_LOST);

	KUNIT_EXPECT_EQ(test, drbd_peer_takes_nothing(false, 1, 2), DRBD_SILENCE_PING);
	KUNIT_EXPECT_EQ(test, drbd_peer_takes_nothing(false, 2, 2), DRBD_SILENCE_LOST);
	KUNIT_EXPECT_EQ(test, drbd_peer_takes_nothing(false, 1000, 0), DRBD_SILENCE_PING);
	KUNIT_EXPECT_EQ(test, drbd_peer_takes_nothing(true, 1, 0), DRBD_SILENCE_LOST);
}

static struct kunit_case lost_cases[] = {
	KUNIT_CASE(lost_silent_test),
	KUNIT_CASE(lost_walk_test),
	{}
};

static struct kunit_suite lost_suite = {
	.name = "drbd-conn-lost",
	.test_cases = lost_cases,
};

kunit_test_suite(lost_suite);
