// SPDX-License-Identifier: GPL-2.0-only
/*
 * KUnit tests for P_FLUSH_REQUESTS on the Primary and on forwarding nodes
 */

#include <kunit/test.h>
#include <linux/bits.h>
#include <linux/prandom.h>

#include "../io/epoch_rules.h"
#include "../resync/resync_rules.h"

#define ALL (BIT_ULL(1) | BIT_ULL(2) | BIT_ULL(3))

/* Node 0 is Primary; node 1 requests a flush up to dagtag 100. */
static void flush_primary_test(struct kunit *test)
{
	struct drbd_flush_primary *primary;

	primary = kunit_kzalloc(test, sizeof(*primary), GFP_KERNEL);
	KUNIT_ASSERT_NOT_NULL(test, primary);

	KUNIT_EXPECT_EQ(test, drbd_flush_due_rounds(primary, 1, 1000), 0);
	drbd_flush_requested(primary, 1, 7, 100, ALL);
	KUNIT_EXPECT_EQ(test, drbd_flush_due_rounds(primary, 1, 99), 0);
	KUNIT_EXPECT_EQ(test, drbd_flush_due_rounds(primary, 2, 100), BIT_ULL(1));
	/* once only */
	KUNIT_EXPECT_EQ(test, drbd_flush_due_rounds(primary, 2, 200), 0);
	KUNIT_EXPECT_EQ(test, drbd_flush_due_rounds(primary, 1, 101), BIT_ULL(1));
	KUNIT_EXPECT_EQ(test, primary->round[1].sequence, 7);

	/* two targets at a time, one of which starts a new round */
	drbd_flush_requested(primary, 3, 1, 100, ALL);
	drbd_flush_requested(primary, 1, 8, 120, ALL);
	KUNIT_EXPECT_EQ(test, drbd_flush_due_rounds(primary, 3, 110), BIT_ULL(3));
	drbd_flush_requested(primary, 1, 9, 130, ALL);
	KUNIT_EXPECT_EQ(test, drbd_flush_due_rounds(primary, 3, 120), 0);
	KUNIT_EXPECT_EQ(test, drbd_flush_due_rounds(primary, 3, 130), BIT_ULL(1));
	KUNIT_EXPECT_EQ(test, primary->round[1].sequence, 9);
	KUNIT_EXPECT_EQ(test, drbd_flush_due_rounds(primary, 2, 130), BIT_ULL(1) | BIT_ULL(3));

	/* nothing is sent to peers before protocol 123 */
	drbd_flush_requested(primary, 2, 4, 130, BIT_ULL(2));
	KUNIT_EXPECT_EQ(test, drbd_flush_due_rounds(primary, 3, 130), 0);
	KUNIT_EXPECT_EQ(test, drbd_flush_due_rounds(primary, 2, 130), BIT_ULL(2));

	/* positions wrap */
	drbd_flush_requested(primary, 2, 5, 0 - 8ULL, BIT_ULL(2));
	KUNIT_EXPECT_EQ(test, drbd_flush_due_rounds(primary, 2, 0 - 16ULL), 0);
	KUNIT_EXPECT_EQ(test, drbd_flush_due_rounds(primary, 2, 8), BIT_ULL(2));
}

static void flush_waits_test(struct kunit *test)
{
	struct drbd_flush_primary *primary;

	primary = kunit_kzalloc(test, sizeof(*primary), GFP_KERNEL);
	KUNIT_ASSERT_NOT_NULL(test, primary);

	KUNIT_EXPECT_FALSE(test, drbd_flush_target_waiting(primary, 0));
	drbd_flush_requested(primary, 1, 7, 100, BIT_ULL(1) | BIT_ULL(2));
	KUNIT_EXPECT_TRUE(test, drbd_flush_target_waiting(primary, 99));
	KUNIT_EXPECT_FALSE(test, drbd_flush_target_waiting(primary, 100));
	drbd_flush_peer_lost(primary, 2);
	KUNIT_EXPECT_TRUE(test, drbd_flush_target_waiting(primary, 99));
	drbd_flush_peer_lost(primary, 1);
	KUNIT_EXPECT_FALSE(test, drbd_flush_target_waiting(primary, 99));
}

/* A write is resent after its peer ack; the returning peer needs one too. */
static void flush_rewind_test(struct kunit *test)
{
	struct drbd_flush_primary *primary;
	u64 acked = 120;

	primary = kunit_kzalloc(test, sizeof(*primary), GFP_KERNEL);
	KUNIT_ASSERT_NOT_NULL(test, primary);

	drbd_flush_requested(primary, 1, 7, 110, BIT_ULL(1));
	KUNIT_EXPECT_EQ(test, drbd_flush_due_rounds(primary, 1, acked), BIT_ULL(1));
	KUNIT_EXPECT_EQ(test, drbd_flush_rewind_acked(acked, 130), 120);
	acked = drbd_flush_rewind_acked(acked, 100);
	drbd_flush_peer_connected(primary, 2);
	KUNIT_EXPECT_EQ(test, drbd_flush_due_rounds(primary, 2, acked), 0);
	KUNIT_EXPECT_EQ(test, drbd_flush_due_rounds(primary, 2, 110), BIT_ULL(1));
}

/* Writes are not replicated while the target's bitmap is awaited. */
static void flush_hold_test(struct kunit *test)
{
	struct drbd_flush_primary *primary;

	primary = kunit_kzalloc(test, sizeof(*primary), GFP_KERNEL);
	KUNIT_ASSERT_NOT_NULL(test, primary);

	drbd_flush_requested(primary, 1, 7, 100, ALL);
	drbd_flush_hold(primary, 1, true, 100);
	drbd_flush_hold(primary, 2, false, 110);
	drbd_flush_hold(primary, 1, true, 120);
	KUNIT_EXPECT_EQ(test, drbd_flush_due_rounds(primary, 1, 120), 0);
	/* node 2 may be the source, and has to report these writes too */
	KUNIT_EXPECT_EQ(test, drbd_flush_due_rounds(primary, 2, 120), 0);
	drbd_flush_hold(primary, 1, false, 130);
	KUNIT_EXPECT_EQ(test, drbd_flush_due_rounds(primary, 1, 129), 0);
	KUNIT_EXPECT_EQ(test, drbd_flush_due_rounds(primary, 2, 129), 0);
	/* later writes are replicated */
	drbd_flush_hold(primary, 1, false, 150);
	KUNIT_EXPECT_EQ(test, drbd_flush_due_rounds(primary, 1, 130), BIT_ULL(1));
	KUNIT_EXPECT_EQ(test, drbd_flush_due_rounds(primary, 2, 130), BIT_ULL(1));
}

static void flush_peer_lost_test(struct kunit *test)
{
	struct drbd_flush_primary *primary;

	primary = kunit_kzalloc(test, sizeof(*primary), GFP_KERNEL);
	KUNIT_ASSERT_NOT_NULL(test, primary);

	drbd_flush_requested(primary, 1, 1, 50, ALL);
	drbd_flush_requested(primary, 2, 1, 50, ALL);
	drbd_flush_peer_lost(primary, 1);
	/* neither is 2 asked on behalf of 1, nor 1 on behalf of 2 */
	KUNIT_EXPECT_EQ(test, drbd_flush_due_rounds(primary, 1, 50), 0);
	KUNIT_EXPECT_EQ(test, drbd_flush_due_rounds(primary, 2, 50), BIT_ULL(2));
	KUNIT_EXPECT_EQ(test, drbd_flush_due_rounds(primary, 3, 50), BIT_ULL(2));

	/* 2 still waits for the returning 1, whose own request is void */
	drbd_flush_peer_connected(primary, 1);
	KUNIT_EXPECT_EQ(test, drbd_flush_due_rounds(primary, 1, 49), 0);
	KUNIT_EXPECT_EQ(test, drbd_flush_due_rounds(primary, 1, 50), BIT_ULL(2));
	KUNIT_EXPECT_EQ(test, drbd_flush_due_rounds(primary, 1, 50), 0);
	KUNIT_EXPECT_EQ(test, drbd_flush_due_rounds(primary, 2, 50), 0);
}

static void flush_forward_test(struct kunit *test)
{
	KUNIT_EXPECT_TRUE(test, drbd_flush_should_forward(1, 2, ALL));
	KUNIT_EXPECT_FALSE(test, drbd_flush_should_forward(2, 2, ALL));
	KUNIT_EXPECT_FALSE(test, drbd_flush_should_forward(4, 2, ALL));
	KUNIT_EXPECT_FALSE(test, drbd_flush_should_forward(-1, 2, ~0ULL));
	KUNIT_EXPECT_FALSE(test, drbd_flush_should_forward(32, 2, ~0ULL));
	KUNIT_EXPECT_FALSE(test, drbd_flush_should_forward(64, 2, ~0ULL));
	KUNIT_EXPECT_TRUE(test, drbd_flush_should_forward(31, 2, ~0ULL));
}

/*
 * Primary 0, target 1, Secondaries 2 and 3, peer acks in any order: the target
 * waits exactly until all of them have passed the dagtag of its request.
 */
static void flush_round_test(struct kunit *test)
{
	struct drbd_flush_primary *primary;
	struct rnd_state rnd;
	int i, node;

	primary = kunit_kzalloc(test, sizeof(*primary), GFP_KERNEL);
	KUNIT_ASSERT_NOT_NULL(test, primary);
	prandom_seed_state(&rnd, 11);
	for (i = 0; i < 300; i++) {
		u64 acked[4] = { }, dagtag = 1000 + prandom_u32_state(&rnd) % 50;
		struct drbd_flush target = { .sequence = i + 1 };

		target.pending[0] = BIT_ULL(0) | BIT_ULL(2) | BIT_ULL(3);
		drbd_flush_requested(primary, 1, target.sequence, dagtag, ALL);
		while (drbd_flush_pending(&target)) {
			bool all = true;

			for (node = 1; node < 4; node++)
				all = all && acked[node] >= dagtag;
			KUNIT_ASSERT_FALSE(test, all);
			node = 1 + prandom_u32_state(&rnd) % 3;
			acked[node] += prandom_u32_state(&rnd) % 400;
			if (!drbd_flush_due_rounds(primary, node, acked[node]))
				continue;
			KUNIT_ASSERT_GE(test, acked[node], dagtag);
			drbd_flush_ack(&target, primary->round[1].sequence, 0,
				       node == 1 ? 0 : node);
		}
		for (node = 1; node < 4; node++)
			KUNIT_ASSERT_GE(test, acked[node], dagtag);
	}
}

static struct kunit_case flush_cases[] = {
	KUNIT_CASE(flush_primary_test),
	KUNIT_CASE(flush_waits_test),
	KUNIT_CASE(flush_rewind_test),
	KUNIT_CASE(flush_hold_test),
	KUNIT_CASE(flush_peer_lost_test),
	KUNIT_CASE(flush_forward_test),
	KUNIT_CASE(flush_round_test),
	{}
};

static struct kunit_suite flush_suite = {
	.name = "drbd-flush-request",
	.test_cases = flush_cases,
};

kunit_test_suite(flush_suite);
