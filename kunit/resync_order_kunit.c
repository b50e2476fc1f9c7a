// SPDX-License-Identifier: GPL-2.0-only
/*
 * KUnit tests for the scheduling of resyncs
 */

#include <kunit/test.h>
#include <linux/prandom.h>

#include "../resync/rate_rules.h"
#include "../state/vector_rules.h"

#define TEST_DEVICES 8
#define TEST_PEERS 2

struct order_table {
	struct drbd_order_device devices[TEST_DEVICES];
	struct drbd_order_peer peers[TEST_DEVICES][TEST_PEERS];
};

/* Minors 10, 11, ...; two devices per resource, two Established peers each */
static struct order_table *make_table(struct kunit *test)
{
	struct order_table *table = kunit_kzalloc(test, sizeof(*table), GFP_KERNEL);
	int i, j;

	KUNIT_ASSERT_NOT_NULL(test, table);
	for (i = 0; i < TEST_DEVICES; i++) {
		table->devices[i] = (struct drbd_order_device) {
			.minor = 10 + i, .after = DRBD_RESYNC_AFTER_NONE, .has_disk = true,
			.resource = i / 2, .peers = table->peers[i], .nr_peers = TEST_PEERS,
		};
		for (j = 0; j < TEST_PEERS; j++)
			table->peers[i][j].repl = DRBD_R_ESTABLISHED;
	}
	return table;
}

/* Update the replication states from the flags, as a state change would. */
static void follow_flags(struct order_table *table)
{
	int i, j;

	for (i = 0; i < TEST_DEVICES; i++) {
		for (j = 0; j < TEST_PEERS; j++) {
			struct drbd_order_peer *p = &table->peers[i][j];

			if (drbd_repl_is_source(p->repl))
				p->repl = p->pause ? DRBD_R_PAUSED_SYNC_S : DRBD_R_SYNC_SOURCE;
			else if (drbd_repl_is_target(p->repl))
				p->repl = p->pause ? DRBD_R_PAUSED_SYNC_T : DRBD_R_SYNC_TARGET;
		}
	}
}

/* 10 after 11 after 12; 13 after 14, which has no disk and depends on 13 */
static void order_check_test(struct kunit *test)
{
	struct order_table *table = make_table(test);
	const struct drbd_order_device *devices = table->devices;

	table->devices[0].after = 11;
	table->devices[1].after = 12;
	table->devices[3].after = 14;
	table->devices[4].after = 13;
	table->devices[4].has_disk = false;
	KUNIT_EXPECT_EQ(test, drbd_resync_after_check(devices, 8, 12, -1), 0);
	KUNIT_EXPECT_EQ(test, drbd_resync_after_check(devices, 8, 12, -2), -EINVAL);
	KUNIT_EXPECT_EQ(test, drbd_resync_after_check(devices, 8, 12, 12), -ELOOP);
	KUNIT_EXPECT_EQ(test, drbd_resync_after_check(devices, 8, 12, 99), 0);
	KUNIT_EXPECT_EQ(test, drbd_resync_after_check(devices, 8, 12, 10), -ELOOP);
	KUNIT_EXPECT_EQ(test, drbd_resync_after_check(devices, 8, 12, 11), -ELOOP);
	KUNIT_EXPECT_EQ(test, drbd_resync_after_check(devices, 8, 12, 13), 0);
	KUNIT_EXPECT_EQ(test, drbd_resync_after_check(devices, 8, 10, 12), 0);
	KUNIT_EXPECT_EQ(test, drbd_resync_after_check(devices, 0, 10, 12), 0);
	/* others form a loop, which must not hang */
	table->devices[4].has_disk = true;
	KUNIT_EXPECT_EQ(test, drbd_resync_after_check(devices, 8, 12, 13), -ELOOP);
	KUNIT_EXPECT_TRUE(test, drbd_resync_may_run(devices, 8, 3));
}

/* Count the peers whose pause flags differ. */
static int count_changes(const struct order_table *a,
			 const struct order_table *b)
{
	int i, j, n = 0;

	for (i = 0; i < TEST_DEVICES; i++)
		for (j = 0; j < TEST_PEERS; j++)
			n += a->peers[i][j].pause != b->peers[i][j].pause;
	return n;
}

static int apply_after(struct order_table *table, bool set)
{
	struct order_table before = *table;

	drbd_resync_after_apply(table->devices, TEST_DEVICES, set);
	return count_changes(&before, table);
}

static void order_chain_test(struct kunit *test)
{
	struct order_table *table = make_table(test);
	struct drbd_order_device *devices = table->devices;

	/* 10 after 11 after 12, against the order of the table */
	devices[0].after = 11;
	devices[1].after = 12;
	table->peers[0][0].repl = DRBD_R_SYNC_TARGET;
	table->peers[1][0].repl = DRBD_R_SYNC_TARGET;
	table->peers[1][1].repl = DRBD_R_OFF;
	KUNIT_EXPECT_TRUE(test, drbd_resync_may_run(devices, 8, 1));
	KUNIT_EXPECT_FALSE(test, drbd_resync_may_run(devices, 8, 0));
	table->peers[2][1].repl = DRBD_R_VERIFY_S;
	KUNIT_EXPECT_FALSE(test, drbd_resync_may_run(devices, 8, 1));
	/* both of 10, and the one of 11 that is connected */
	KUNIT_EXPECT_EQ(test, apply_after(table, true), 3);
	KUNIT_EXPECT_EQ(test, table->peers[1][1].pause, 0);
	KUNIT_EXPECT_TRUE(test, devices[0].changed && devices[1].changed);
	KUNIT_EXPECT_FALSE(test, devices[2].changed || devices[3].changed);
	KUNIT_EXPECT_EQ(test, apply_after(table, true), 0);
	KUNIT_EXPECT_EQ(test, apply_after(table, false), 0);
	follow_flags(table);
	KUNIT_EXPECT_EQ(test, table->peers[1][0].repl, DRBD_R_PAUSED_SYNC_T);

	table->peers[2][1].repl = DRBD_R_ESTABLISHED;
	KUNIT_EXPECT_EQ(test, apply_after(table, false), 1);
	KUNIT_EXPECT_EQ(test, table->peers[1][0].pause, 0);
	KUNIT_EXPECT_NE(test, table->peers[0][0].pause, 0);
	table->peers[1][0].repl = DRBD_R_ESTABLISHED;
	/* paused by the user, 11 still comes first */
	table->peers[1][0].pause = DRBD_PAUSE_USER;
	KUNIT_EXPECT_EQ(test, apply_after(table, false), 0);
	table->peers[1][0].pause = 0;
	KUNIT_EXPECT_EQ(test, apply_after(table, false), 2);
	/* a chain ends where there is no disk */
	table->peers[2][0].repl = DRBD_R_SYNC_SOURCE;
	KUNIT_EXPECT_FALSE(test, drbd_resync_may_run(devices, 8, 0));
	devices[1].has_disk = false;
	KUNIT_EXPECT_TRUE(test, drbd_resync_may_run(devices, 8, 0));
}

/*
 * Flags propagate through a whole chain, whichever way the minors are ordered.
 */
static void order_fixed_point_test(struct kunit *test)
{
	struct order_table *table = make_table(test);
	int down, i;

	for (down = 0; down < 2; down++) {
		int first = down ? TEST_DEVICES - 1 : 0;

		for (i = 0; i < TEST_DEVICES; i++) {
			table->devices[i].after = 10 + (down ? i + 1 : i - 1);
			table->peers[i][0].pause = 0;
			table->peers[i][1].repl = DRBD_R_OFF;
		}
		table->peers[first][0].pause = DRBD_PAUSE_PEER;
		KUNIT_EXPECT_EQ(test, apply_after(table, true), 7);
		table->peers[first][0].pause = 0;
		KUNIT_EXPECT_EQ(test, apply_after(table, false), 7);
	}
}

/* No accepted dependency creates a cycle. */
static void order_no_cycle_test(struct kunit *test)
{
	struct order_table *table = make_table(test);
	struct rnd_state rnd;
	int i, accepted = 0;

	prandom_seed_state(&rnd, 41);
	for (i = 0; i < 5000; i++) {
		u32 d = prandom_u32_state(&rnd) % TEST_DEVICES;
		s32 after = 9 + prandom_u32_state(&rnd) % (TEST_DEVICES + 1);
		s32 at;
		u32 steps;

		if (!drbd_resync_after_check(table->devices, TEST_DEVICES, 10 + d, after)) {
			table->devices[d].after = after;
			accepted++;
		}
		for (d = 0; d < TEST_DEVICES; d++) {
			at = table->devices[d].after;
			for (steps = 0; at >= 10 && at < 10 + TEST_DEVICES; steps++) {
				KUNIT_ASSERT_LT(test, steps, TEST_DEVICES);
				at = table->devices[at - 10].after;
			}
		}
	}
	KUNIT_EXPECT_GT(test, accepted, 500);
}

static int apply_limit(struct order_table *table, u32 limit)
{
	struct order_table before = *table;

	drbd_resync_parallel(table->devices, TEST_DEVICES, limit);
	return count_changes(&before, table);
}

static void order_parallel_test(struct kunit *test)
{
	struct order_table *table = make_table(test);
	struct drbd_order_device *devices = table->devices;
	int i;

	KUNIT_EXPECT_TRUE(test, drbd_resync_admit(devices, 8, 0, 1));
	for (i = 0; i < 4; i++)
		table->peers[i][0].repl = DRBD_R_SYNC_TARGET;
	KUNIT_EXPECT_FALSE(test, drbd_resync_admit(devices, 8, 4, 4));
	KUNIT_EXPECT_TRUE(test, drbd_resync_admit(devices, 8, 4, 5));
	KUNIT_EXPECT_TRUE(test, drbd_resync_admit(devices, 8, 4, 0));
	/* its volume is counted already */
	KUNIT_EXPECT_TRUE(test, drbd_resync_admit(devices, 8, 0, 4));
	KUNIT_EXPECT_EQ(test, apply_limit(table, 4), 0);

	/* a verify stays, the next ones pause */
	table->peers[0][1].repl = DRBD_R_VERIFY_T;
	KUNIT_EXPECT_EQ(test, apply_limit(table, 2), 2);
	KUNIT_EXPECT_EQ(test, table->peers[0][0].pause, 0);
	KUNIT_EXPECT_EQ(test, table->peers[1][0].pause, DRBD_PAUSE_PARALLEL);
	KUNIT_EXPECT_EQ(test, table->peers[2][0].pause, DRBD_PAUSE_PARALLEL);
	KUNIT_EXPECT_EQ(test, table->peers[3][0].pause, 0);
	follow_flags(table);
	KUNIT_EXPECT_EQ(test, apply_limit(table, 2), 0);

	/* one ends: device 1 has the same resource, but is paused otherwise */
	table->peers[3][0].repl = DRBD_R_ESTABLISHED;
	table->peers[1][0].pause |= DRBD_PAUSE_USER;
	KUNIT_EXPECT_EQ(test, apply_limit(table, 2), 1);
	KUNIT_EXPECT_EQ(test, table->peers[2][0].pause, 0);
	follow_flags(table);
	KUNIT_EXPECT_EQ(test, table->peers[2][0].repl, DRBD_R_SYNC_TARGET);
	KUNIT_EXPECT_EQ(test, apply_limit(table, 0), 1);
	KUNIT_EXPECT_EQ(test, table->peers[1][0].pause, DRBD_PAUSE_USER);
}

/* A source that waits for its own resync neither keeps nor gets a turn. */
static void order_parallel_inconsistent_test(struct kunit *test)
{
	struct order_table *table = make_table(test);

	table->devices[0].inconsistent = true;
	table->devices[1].inconsistent = true;
	table->peers[0][0] = (struct drbd_order_peer) { DRBD_R_PAUSED_SYNC_S, 0 };
	table->peers[1][0] = (struct drbd_order_peer) { DRBD_R_PAUSED_SYNC_S, DRBD_PAUSE_PARALLEL };
	table->peers[2][0] = (struct drbd_order_peer) { DRBD_R_PAUSED_SYNC_T, DRBD_PAUSE_PARALLEL };
	KUNIT_EXPECT_TRUE(test, drbd_resync_admit(table->devices, 8, 4, 1));
	KUNIT_EXPECT_EQ(test, apply_limit(table, 1), 1);
	KUNIT_EXPECT_EQ(test, table->peers[2][0].pause, 0);
}

/* A resource that is already resyncing is preferred to the first waiter. */
static void order_parallel_same_resource_test(struct kunit *test)
{
	struct order_table *table = make_table(test);

	table->peers[0][0] = (struct drbd_order_peer) { DRBD_R_PAUSED_SYNC_S, DRBD_PAUSE_PARALLEL };
	table->peers[4][0] = (struct drbd_order_peer) { DRBD_R_PAUSED_SYNC_S, DRBD_PAUSE_PARALLEL };
	table->peers[5][0] = (struct drbd_order_peer) { DRBD_R_SYNC_SOURCE, 0 };
	/* a second peer of a running volume does not count against the limit */
	table->peers[5][1] = (struct drbd_order_peer) { DRBD_R_PAUSED_SYNC_S, DRBD_PAUSE_PARALLEL };
	KUNIT_EXPECT_EQ(test, apply_limit(table, 2), 2);
	KUNIT_EXPECT_EQ(test, table->peers[0][0].pause, DRBD_PAUSE_PARALLEL);
	KUNIT_EXPECT_EQ(test, table->peers[4][0].pause, 0);
	KUNIT_EXPECT_EQ(test, table->peers[5][1].pause, 0);
	/* a resync that ends while the limit pauses it leaves no flag */
	table->peers[0][0].repl = DRBD_R_ESTABLISHED;
	KUNIT_EXPECT_EQ(test, apply_limit(table, 2), 1);
	KUNIT_EXPECT_EQ(test, table->peers[0][0].pause, 0);
}

static const enum drbd_repl some_repl[] = {
	DRBD_R_OFF, DRBD_R_ESTABLISHED, DRBD_R_SYNC_SOURCE, DRBD_R_SYNC_TARGET, DRBD_R_VERIFY_S,
	DRBD_R_PAUSED_SYNC_S, DRBD_R_PAUSED_SYNC_T,
};

/* Only verifies exceed the limit, and no device waits while it is not reached. */
static void order_parallel_random_test(struct kunit *test)
{
	struct order_table *table = make_table(test);
	struct rnd_state rnd;
	int i, j, k;

	prandom_seed_state(&rnd, 42);
	for (k = 0; k < 3000; k++) {
		u32 limit = prandom_u32_state(&rnd) % 7;
		u32 running = 0, verify = 0, waiting = 0;

		for (i = 0; i < TEST_DEVICES; i++) {
			for (j = 0; j < TEST_PEERS; j++) {
				u32 r = prandom_u32_state(&rnd);

				table->peers[i][j].repl = some_repl[r % ARRAY_SIZE(some_repl)];
				table->peers[i][j].pause = r >> 16 & 1 ? DRBD_PAUSE_PARALLEL : 0;
				table->peers[i][j].pause |= r >> 17 & r >> 18 & 1;
			}
		}
		follow_flags(table);
		drbd_resync_parallel(table->devices, TEST_DEVICES, limit);
		follow_flags(table);
		for (i = 0; i < TEST_DEVICES; i++) {
			bool runs = false, verifies = false, waits = false;

			for (j = 0; j < TEST_PEERS; j++) {
				const struct drbd_order_peer *p = &table->peers[i][j];

				verifies |= p->repl == DRBD_R_VERIFY_S;
				runs |= p->repl >= DRBD_R_SYNC_SOURCE &&
					p->repl <= DRBD_R_VERIFY_T;
				waits |= p->repl >= DRBD_R_PAUSED_SYNC_S &&
					 p->pause == DRBD_PAUSE_PARALLEL;
			}
			running += runs;
			verify += verifies;
			waiting += waits && !runs;
		}
		if (!limit)
			KUNIT_ASSERT_EQ(test, waiting, 0);
		else if (running > limit)
			KUNIT_ASSERT_EQ(test, running, verify);
		else if (running < limit)
			KUNIT_ASSERT_EQ(test, waiting, 0);
		KUNIT_ASSERT_EQ(test, apply_limit(table, limit), 0);
	}
}

static struct kunit_case order_cases[] = {
	KUNIT_CASE(order_check_test),
	KUNIT_CASE(order_chain_test),
	KUNIT_CASE(order_fixed_point_test),
	KUNIT_CASE(order_no_cycle_test),
	KUNIT_CASE(order_parallel_test),
	KUNIT_CASE(order_parallel_inconsistent_test),
	KUNIT_CASE(order_parallel_same_resource_test),
	KUNIT_CASE(order_parallel_random_test),
	{}
};

static struct kunit_suite order_suite = {
	.name = "drbd-resync-order",
	.test_cases = order_cases,
};

kunit_test_suite(order_suite);
