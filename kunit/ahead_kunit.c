// SPDX-License-Identifier: GPL-2.0-only
/*
 * KUnit tests for Ahead/Behind
 */

#include <kunit/test.h>
#include <linux/string.h>

#include "../io/route_rules.h"

/* d data, o out-of-sync, r read; capitals: P_STATE goes first */
static void ahead_order_test(struct kunit *test)
{
	static const char * const streams[] = {
		"ddd", "ddOooDd", "Oo", "dOooDO", "dOrroDrrd", "rrO", "OrD",
	};
	int i;

	for (i = 0; i < ARRAY_SIZE(streams); i++) {
		const char *at;
		bool mode = false;

		for (at = streams[i]; *at; at++) {
			enum drbd_epoch_entry entry = DRBD_EPOCH_READ;

			if (strchr("dD", *at))
				entry = DRBD_EPOCH_WRITE;
			else if (strchr("oO", *at))
				entry = DRBD_EPOCH_OUT_OF_SYNC;
			KUNIT_EXPECT_EQ_MSG(test, drbd_ahead_state_first(&mode, entry),
					    *at < 'a', "stream %s at %s", streams[i], at);
		}
	}
}

static struct kunit_case ahead_cases[] = {
	KUNIT_CASE(ahead_order_test),
	{}
};

static struct kunit_suite ahead_suite = {
	.name = "drbd-ahead",
	.test_cases = ahead_cases,
};

kunit_test_suite(ahead_suite);
