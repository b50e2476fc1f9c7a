// SPDX-License-Identifier: GPL-2.0-only
/*
 * KUnit tests for the bookkeeping of online verify
 */

#include <kunit/test.h>
#include <linux/prandom.h>
#include <linux/string.h>

#include "../resync/resync_rules.h"

struct start_row {
	const char *name;
	u64 capacity;
	unsigned int shift;
	u64 start;
	u64 first;
	u64 left;
};

static const struct start_row starts[] = {
	{ "all", 2049, 12, 0, 0, 257 },
	{ "rounded down", 2049, 12, 15, 8, 256 },
	{ "last block", 2049, 12, 2048, 2048, 1 },
	{ "end of the device", 2049, 12, 2049, 2048, 1 },
	{ "end of whole blocks", 2048, 12, 2048, 2040, 1 },
	{ "behind it", 2049, 12, U64_MAX, 2048, 1 },
	{ "large blocks", 2049, 16, 2047, 1920, 2 },
};

KUNIT_ARRAY_PARAM_DESC(start, starts, name);

static void verify_start_test(struct kunit *test)
{
	const struct start_row *row = test->param_value;
	struct drbd_verify v;

	drbd_verify_start(&v, row->capacity, row->shift, row->start);
	KUNIT_EXPECT_EQ(test, v.start, row->first);
	KUNIT_EXPECT_EQ(test, v.position, row->first);
	KUNIT_EXPECT_EQ(test, v.left, row->left);
	KUNIT_EXPECT_EQ(test, v.stop, U64_MAX);
	/* interrupted at once: resumes at the same place */
	KUNIT_EXPECT_EQ(test, drbd_verify_resume(&v), row->first);
}

static void verify_stop_test(struct kunit *test)
{
	struct drbd_verify_report report;
	struct drbd_verify v;
	u64 sector;
	u32 size;

	drbd_verify_start(&v, 2049, 12, 0);
	drbd_verify_start_source(&v, 12, 96);
	KUNIT_EXPECT_EQ(test, v.stop, U64_MAX);
	drbd_verify_start_source(&v, 12, 100);
	KUNIT_EXPECT_EQ(test, v.stop, U64_MAX);
	drbd_verify_start_source(&v, 12, 97);
	KUNIT_EXPECT_EQ(test, v.stop, 12);
	KUNIT_EXPECT_TRUE(test, drbd_verify_next(&v, &sector, &size));
	KUNIT_EXPECT_EQ(test, sector, 0);
	KUNIT_EXPECT_EQ(test, size, 4096);
	KUNIT_EXPECT_TRUE(test, drbd_verify_next(&v, &sector, &size));
	KUNIT_EXPECT_EQ(test, sector, 8);
	KUNIT_EXPECT_FALSE(test, drbd_verify_next(&v, &sector, &size));
	KUNIT_EXPECT_FALSE(test, drbd_verify_result(&v, 0, 4096, DRBD_VERIFY_IN_SYNC, &report));
	KUNIT_EXPECT_TRUE(test, drbd_verify_result(&v, 8, 4096, DRBD_VERIFY_IN_SYNC, &report));
	KUNIT_EXPECT_EQ(test, drbd_verify_resume(&v), 16);

	/* a stop on a block boundary excludes the next block */
	drbd_verify_start(&v, 2049, 12, 0);
	drbd_verify_start_source(&v, 8, 118);
	KUNIT_EXPECT_TRUE(test, drbd_verify_next(&v, &sector, &size));
	KUNIT_EXPECT_FALSE(test, drbd_verify_next(&v, &sector, &size));
	KUNIT_EXPECT_TRUE(test, drbd_verify_result(&v, 0, 4096, DRBD_VERIFY_IN_SYNC, &report));

	/* at least one request is made */
	drbd_verify_start(&v, 2049, 12, 2048);
	drbd_verify_start_source(&v, 0, 118);
	KUNIT_EXPECT_TRUE(test, drbd_verify_next(&v, &sector, &size));
	KUNIT_EXPECT_EQ(test, sector, 2048);
	KUNIT_EXPECT_EQ(test, size, 512);
	KUNIT_EXPECT_FALSE(test, drbd_verify_next(&v, &sector, &size));
	KUNIT_EXPECT_TRUE(test, drbd_verify_result(&v, 2048, 512, DRBD_VERIFY_SKIP, &report));
	KUNIT_EXPECT_EQ(test, v.skipped, 1);
	KUNIT_EXPECT_EQ(test, drbd_verify_resume(&v), 0);
	/* one result too many does no harm */
	KUNIT_EXPECT_TRUE(test, drbd_verify_result(&v, 2048, 512, DRBD_VERIFY_SKIP, &report));
	KUNIT_EXPECT_EQ(test, v.left, 0);
}

static void verify_report_test(struct kunit *test)
{
	struct drbd_verify_report report;
	struct drbd_verify v;

	drbd_verify_start(&v, 80, 12, 0);
	drbd_verify_result(&v, 0, 4096, DRBD_VERIFY_OUT_OF_SYNC, &report);
	KUNIT_EXPECT_EQ(test, report.found.sectors, 0);
	drbd_verify_result(&v, 8, 4096, DRBD_VERIFY_OUT_OF_SYNC, &report);
	KUNIT_EXPECT_EQ(test, report.found.sectors, 0);
	/* not adjacent */
	drbd_verify_result(&v, 24, 4096, DRBD_VERIFY_OUT_OF_SYNC, &report);
	KUNIT_EXPECT_EQ(test, report.found.sector, 0);
	KUNIT_EXPECT_EQ(test, report.found.sectors, 16);
	drbd_verify_result(&v, 32, 4096, DRBD_VERIFY_SKIP, &report);
	KUNIT_EXPECT_EQ(test, report.found.sector, 24);
	KUNIT_EXPECT_EQ(test, report.found.sectors, 8);
	KUNIT_EXPECT_EQ(test, report.busy.sectors, 0);
	drbd_verify_result(&v, 40, 4096, DRBD_VERIFY_IN_SYNC, &report);
	KUNIT_EXPECT_EQ(test, report.found.sectors, 0);
	KUNIT_EXPECT_EQ(test, report.busy.sector, 32);
	KUNIT_EXPECT_EQ(test, report.busy.sectors, 8);
	drbd_verify_result(&v, 48, 4096, DRBD_VERIFY_OUT_OF_SYNC, &report);
	drbd_verify_end(&v, &report);
	KUNIT_EXPECT_EQ(test, report.found.sector, 48);
	KUNIT_EXPECT_EQ(test, report.found.sectors, 8);
	KUNIT_EXPECT_EQ(test, report.busy.sectors, 0);
	KUNIT_EXPECT_EQ(test, v.skipped, 8);
	KUNIT_EXPECT_EQ(test, v.left, 3);
	/* interrupted after 7 of 10 blocks */
	KUNIT_EXPECT_EQ(test, drbd_verify_resume(&v), 56);

	/* The source has smaller blocks, then larger ones. */
	drbd_verify_start(&v, 16, 13, 0);
	KUNIT_EXPECT_FALSE(test, drbd_verify_result(&v, 0, 4096, DRBD_VERIFY_IN_SYNC, &report));
	KUNIT_EXPECT_TRUE(test, drbd_verify_result(&v, 8, 4096, DRBD_VERIFY_IN_SYNC, &report));
	drbd_verify_start(&v, 16, 12, 0);
	KUNIT_EXPECT_TRUE(test, drbd_verify_result(&v, 0, 8192, DRBD_VERIFY_IN_SYNC, &report));
}

static void add_up(u64 *sum, const struct drbd_verify_range *range)
{
	*sum += range->sectors;
}

/*
 * Any results: each sector is reported once, and an interruption loses nothing.
 */
static void verify_random_test(struct kunit *test)
{
	struct rnd_state rnd;
	int i;

	prandom_seed_state(&rnd, 61);
	for (i = 0; i < 500; i++) {
		u64 capacity = 1 + prandom_u32_state(&rnd) % 5000;
		unsigned int shift = 12 + prandom_u32_state(&rnd) % 5;
		u64 found = 0, found_logged = 0, busy_logged = 0, skipped = 0, start = 0, sector;
		struct drbd_verify_report report;
		struct drbd_verify v;
		bool done = false;
		u32 size;

		drbd_verify_start(&v, capacity, shift, 0);
		drbd_verify_start_source(&v, U64_MAX, 118);
		while (!done) {
			u32 result = prandom_u32_state(&rnd) % 3;

			if (prandom_u32_state(&rnd) % 20 == 0) {
				skipped += v.skipped;
				drbd_verify_end(&v, &report);
				add_up(&found_logged, &report.found);
				add_up(&busy_logged, &report.busy);
				start = drbd_verify_resume(&v);
				KUNIT_ASSERT_EQ(test, start, v.position);
				drbd_verify_start(&v, capacity, shift, start);
				KUNIT_ASSERT_EQ(test, start, v.start);
			}
			KUNIT_ASSERT_TRUE(test, drbd_verify_next(&v, &sector, &size));
			KUNIT_ASSERT_LE(test, sector + size / 512, capacity);
			if (result == DRBD_VERIFY_OUT_OF_SYNC)
				found += size / 512;
			done = drbd_verify_result(&v, sector, size, result, &report);
			add_up(&found_logged, &report.found);
			add_up(&busy_logged, &report.busy);
		}
		drbd_verify_end(&v, &report);
		add_up(&found_logged, &report.found);
		add_up(&busy_logged, &report.busy);
		KUNIT_ASSERT_FALSE(test, drbd_verify_next(&v, &sector, &size));
		KUNIT_ASSERT_EQ(test, found_logged, found);
		KUNIT_ASSERT_EQ(test, busy_logged, skipped + v.skipped);
		KUNIT_ASSERT_EQ(test, drbd_verify_resume(&v), 0);
	}
}

static struct kunit_case verify_cases[] = {
	KUNIT_CASE_PARAM(verify_start_test, start_gen_params),
	KUNIT_CASE(verify_stop_test),
	KUNIT_CASE(verify_report_test),
	KUNIT_CASE(verify_random_test),
	{}
};

static struct kunit_suite verify_suite = {
	.name = "drbd-verify",
	.test_cases = verify_cases,
};

kunit_test_suite(verify_suite);
