// SPDX-License-Identifier: GPL-2.0-only
/*
 * KUnit tests for the resync rate controller
 */

#include <kunit/test.h>
#include <linux/math64.h>
#include <linux/prandom.h>
#include <linux/string.h>

#include "../resync/rate_rules.h"
#include "../state/resync_types.h"

#define TICK_NS DRBD_RESYNC_TICK_NS
#define LIMITS .max_in_flight = 2048 * 8, .own_shift = 12, .peer_shift = 12

struct tick_row {
	u32 answered;
	u32 ms;
	u32 in_flight;
	s32 want;
	u32 request;
	u32 blocks4k;
	s64 total;
};

struct plan_row {
	const char *name;
	u32 plan_ahead;
	u32 fill;
	u32 max;
	struct tick_row ticks[4];
};

#define FIRST { 0, 100, 0, 1000, 50, 6, 950 }

static const struct plan_row plans[] = {
	{ "defaults", 20, 100, 102400, {
		FIRST,
		{ 48, 100, 0, 100, 56, 7, 102 },
		{ 56, 100, 0, 100, 64, 8, 94 },
		{ 56, 100, 8, 100, 64, 8, 86 } } },
	{ "no answers", 20, 100, 102400, {
		FIRST,
		{ 0, 100, 48, 100, 6, 0, 64 },
		{ 0, 100, 48, 100, 6, 0, 58 } } },
	{ "short ticks", 20, 100, 102400, {
		FIRST,
		{ 48, 50, 0, 100, 104, 13, 102 },
		{ 104, 20, 0, 100, 528, 66, 94 } } },
	{ "aim at a delay", 20, 0, 102400, {
		FIRST,
		{ 48, 100, 0, 480, 75, 9, 463 },
		{ 72, 100, 0, 720, 111, 13, 664 },
		{ 96, 100, 8, 960, 149, 18, 891 } } },
	{ "the same rates in short ticks", 20, 0, 102400, {
		FIRST,
		{ 24, 50, 0, 480, 75, 9, 463 },
		{ 18, 25, 0, 720, 111, 13, 664 } } },
	{ "a tick of 5 s", 20, 0, 102400, {
		FIRST,
		{ 48, 5000, 0, 48, 53, 6, 45 } } },
	{ "up to the maximum", 20, 24000, 10240, {
		FIRST,
		{ 48, 100, 0, 24000, 1250, 156, 22788 },
		{ 1000, 100, 248, 24000, 2048, 256, 22498 },
		{ 2048, 100, 248, 24000, 2048, 256, 22426 } } },
	{ "without maximum", 10, 20000, 0, {
		{ 0, 100, 0, 500, 50, 6, 450 },
		{ 48, 100, 0, 20000, 2053, 256, 17995 },
		{ 2040, 100, 8, 20000, 4244, 530, 17781 },
		{ 2000, 200, 2248, 20000, 4202, 525, 15559 } } },
	{ "plan of one tick", 1, 100, 102400, {
		{ 0, 100, 0, 50, 50, 6, 0 },
		{ 48, 100, 0, 100, 148, 18, 0 } } },
};

KUNIT_ARRAY_PARAM_DESC(plan, plans, name);

static void ctrl_plan_test(struct kunit *test)
{
	const struct plan_row *row = test->param_value;
	struct drbd_peer_device_conf options = {
		.resync_rate = 250, .c_plan_ahead = row->plan_ahead, .c_delay_target = 10,
		.c_fill_target = row->fill, .c_max_rate = row->max,
	};
	struct drbd_resync_budget budget;
	struct drbd_resync_plan *plan;
	int i;

	plan = kunit_kzalloc(test, 2 * sizeof(*plan), GFP_KERNEL);
	KUNIT_ASSERT_NOT_NULL(test, plan);
	drbd_resync_plan_reset(plan, row->plan_ahead);
	drbd_resync_plan_reset(plan + 1, row->plan_ahead);
	for (i = 0; i < ARRAY_SIZE(row->ticks) && row->ticks[i].ms; i++) {
		const struct tick_row *tick = &row->ticks[i];
		const struct drbd_resync_input input = {
			tick->answered, tick->in_flight, tick->ms * 1000000ULL, LIMITS
		};
		s32 want;

		KUNIT_EXPECT_EQ(test, drbd_resync_plan_tick(plan, &options, &input, &want),
				tick->request);
		KUNIT_EXPECT_EQ(test, want, tick->want);
		KUNIT_EXPECT_EQ(test, plan->total, tick->total);
		drbd_resync_tick_budget(plan + 1, &options, &input, &budget);
		KUNIT_EXPECT_EQ(test, budget.rate, tick->blocks4k * 40);
		KUNIT_EXPECT_EQ(test, budget.blocks, tick->blocks4k);
	}
}

static void ctrl_reset_test(struct kunit *test)
{
	struct drbd_resync_plan *plan = kunit_kzalloc(test, sizeof(*plan), GFP_KERNEL);

	KUNIT_ASSERT_NOT_NULL(test, plan);
	plan->total = 5;
	plan->head = 7;
	plan->entry[3] = 5;
	drbd_resync_plan_reset(plan, 301);
	KUNIT_EXPECT_EQ(test, plan->nr, 300);
	KUNIT_EXPECT_EQ(test, plan->total, 0);
	KUNIT_EXPECT_EQ(test, plan->head, 0);
	KUNIT_EXPECT_EQ(test, plan->entry[3], 0);
}

struct budget_row {
	const char *name;
	u32 request;	/* sectors per tick */
	u32 max_buffers;
	u32 in_flight;
	u8 own_shift;
	u8 peer_shift;
	struct drbd_resync_budget budget;
};

static const struct budget_row budgets[] = {
	{ "plain", 1000, 2048, 0, 12, 12, { 125, 5000 } },
	{ "few buffers", 1000, 32, 0, 12, 12, { 32, 1280 } },
	{ "few free buffers", 1000, 2048, 16000, 12, 12, { 48, 1920 } },
	{ "coarse peer", 50, 2048, 0, 12, 16, { 16, 640 } },
	{ "coarse here", 50, 2048, 0, 16, 12, { 1, 640 } },
	{ "less than a block", 7, 2048, 0, 12, 12, { 1, 40 } },
	{ "less than a block, one in flight", 7, 2048, 8, 12, 12, { 0, 0 } },
	{ "large", 20480, 2048, 0, 12, 12, { 2048, 81920 } },
	{ "both coarse", 1000, 2048, 0, 13, 16, { 64, 5120 } },
	{ "no free buffers", 1000, 2048, 16384, 12, 12, { 0, 0 } },
	{ "more in flight than there are buffers", 1000, 2048, 20000, 12, 12, { 0, 0 } },
};

KUNIT_ARRAY_PARAM_DESC(budget, budgets, name);

static void ctrl_budget_test(struct kunit *test)
{
	const struct budget_row *row = test->param_value;
	const struct drbd_peer_device_conf options = { .resync_rate = row->request * 5 };
	const struct drbd_resync_input input = {
		.in_flight = row->in_flight, .max_in_flight = row->max_buffers * 8,
		.own_shift = row->own_shift, .peer_shift = row->peer_shift,
	};
	struct drbd_resync_plan *plan = kunit_kzalloc(test, sizeof(*plan), GFP_KERNEL);
	struct drbd_resync_budget budget;

	KUNIT_ASSERT_NOT_NULL(test, plan);
	drbd_resync_tick_budget(plan, &options, &input, &budget);
	KUNIT_EXPECT_EQ(test, budget.rate, row->budget.rate);
	KUNIT_EXPECT_EQ(test, budget.blocks, row->budget.blocks);
}

static void ctrl_no_plan_test(struct kunit *test)
{
	struct drbd_peer_device_conf options = { .resync_rate = 250 };
	struct drbd_resync_input input = { 1000, 0, TICK_NS, LIMITS };
	struct drbd_resync_plan *plan = kunit_kzalloc(test, sizeof(*plan), GFP_KERNEL);
	struct drbd_resync_budget budget;

	KUNIT_ASSERT_NOT_NULL(test, plan);
	drbd_resync_plan_reset(plan, 0);
	drbd_resync_tick_budget(plan, &options, &input, &budget);
	KUNIT_EXPECT_EQ(test, budget.blocks, 6);
	options.resync_rate = 10240;
	drbd_resync_tick_budget(plan, &options, &input, &budget);
	KUNIT_EXPECT_EQ(test, budget.blocks, 256);
	KUNIT_EXPECT_EQ(test, budget.rate, 10240);
	input.in_flight = 16000;
	drbd_resync_tick_budget(plan, &options, &input, &budget);
	KUNIT_EXPECT_EQ(test, budget.blocks, 48);
}

/* The lowest resync-rate starts a request, with and without the controller. */
static void ctrl_low_rate_test(struct kunit *test)
{
	const struct drbd_peer_device_conf options = { .resync_rate = 1, .c_max_rate = 1 };
	const struct drbd_resync_input input = { 0, 0, TICK_NS, LIMITS };
	struct drbd_resync_plan *plan = kunit_kzalloc(test, sizeof(*plan), GFP_KERNEL);
	struct drbd_resync_budget budget;

	KUNIT_ASSERT_NOT_NULL(test, plan);
	drbd_resync_tick_budget(plan, &options, &input, &budget);
	KUNIT_EXPECT_EQ(test, budget.blocks, 1);
	drbd_resync_plan_reset(plan, 20);
	drbd_resync_tick_budget(plan, &options, &input, &budget);
	KUNIT_EXPECT_EQ(test, budget.blocks, 1);
}

/* For any input, the result is in range and the plan's total is right. */
static void ctrl_limits_test(struct kunit *test)
{
	struct drbd_resync_plan *plan = kunit_kzalloc(test, sizeof(*plan), GFP_KERNEL);
	struct drbd_peer_device_conf options = { .resync_rate = 8388608 };
	struct rnd_state rnd;
	u32 request;
	s32 want;
	int i, j;

	KUNIT_ASSERT_NOT_NULL(test, plan);
	prandom_seed_state(&rnd, 21);
	for (i = 0; i < 30000; i++) {
		struct drbd_resync_input input = {
			prandom_u32_state(&rnd) >> prandom_u32_state(&rnd) % 32,
			prandom_u32_state(&rnd) >> prandom_u32_state(&rnd) % 32,
			prandom_u32_state(&rnd) >> prandom_u32_state(&rnd) % 32,
		};
		s64 sum = 0;

		if (i % 100 == 0) {
			options.c_plan_ahead = 1 + prandom_u32_state(&rnd) % 300;
			options.c_delay_target = 1 + prandom_u32_state(&rnd) % 100;
			options.c_fill_target = prandom_u32_state(&rnd) % 3 ?
				prandom_u32_state(&rnd) % 1048577 : 0;
			options.c_max_rate = prandom_u32_state(&rnd) % 3 ?
				prandom_u32_state(&rnd) % 4194305 : 0;
			drbd_resync_plan_reset(plan, options.c_plan_ahead);
		}
		/* alternating extremes are the worst case */
		if (i % 1000 < 300) {
			input.answered = i % 2 ? U32_MAX : 0;
			input.in_flight = i % 2 ? 0 : U32_MAX;
			input.elapsed = 0;
		}
		request = drbd_resync_plan_tick(plan, &options, &input, &want);
		if (options.c_max_rate)
			KUNIT_ASSERT_LE(test, request, options.c_max_rate / 5);
		KUNIT_ASSERT_LE(test, request, S32_MAX);
		for (j = 0; j < plan->nr; j++)
			sum += plan->entry[j];
		KUNIT_ASSERT_EQ(test, sum, plan->total);
		KUNIT_ASSERT_LE(test, sum, 1LL << 30);
		KUNIT_ASSERT_GE(test, sum, -(1LL << 30));
	}
}

struct link_row {
	const char *name;
	u32 plan_ahead;
	u32 fill;
	u32 capacity;	/* sectors per tick */
	u32 in_flight;	/* expected steady state */
	u32 tolerance;
};

/* A link that answers up to "capacity" sectors per tick */
static const struct link_row links[] = {
	{ "fill target", 20, 8000, 2000, 8000, 400 },
	{ "small fill target", 20, 3000, 2000, 3000, 400 },
	{ "long plan", 100, 8000, 2000, 8000, 400 },
	{ "delay target of 1 s", 20, 0, 2000, 20000, 1000 },
};

KUNIT_ARRAY_PARAM_DESC(link, links, name);

static void ctrl_converge_test(struct kunit *test)
{
	const struct link_row *row = test->param_value;
	struct drbd_resync_plan *plan = kunit_kzalloc(test, sizeof(*plan), GFP_KERNEL);
	const struct drbd_peer_device_conf options = {
		.resync_rate = 250, .c_plan_ahead = row->plan_ahead, .c_delay_target = 10,
		.c_fill_target = row->fill,
	};
	struct drbd_resync_input input = { .elapsed = TICK_NS };
	s32 want;
	u32 in_flight = 0;
	int i;

	KUNIT_ASSERT_NOT_NULL(test, plan);
	drbd_resync_plan_reset(plan, row->plan_ahead);
	for (i = 0; i < 2000; i++) {
		input.answered = min(in_flight, row->capacity);
		in_flight -= input.answered;
		input.in_flight = in_flight;
		in_flight += drbd_resync_plan_tick(plan, &options, &input, &want);
		if (i < 1000)
			continue;
		KUNIT_ASSERT_EQ(test, input.answered, row->capacity);
		KUNIT_ASSERT_LE(test, input.in_flight, row->in_flight + row->tolerance);
		KUNIT_ASSERT_GE(test, input.in_flight + row->capacity + row->tolerance,
				row->in_flight);
	}
}

static void ctrl_next_tick_test(struct kunit *test)
{
	KUNIT_EXPECT_EQ(test, drbd_resync_next_tick(0, 0, false), 100);
	KUNIT_EXPECT_EQ(test, drbd_resync_next_tick(0, 100, false), 100);
	KUNIT_EXPECT_EQ(test, drbd_resync_next_tick(40, 100, false), 40);
	KUNIT_EXPECT_EQ(test, drbd_resync_next_tick(40, 100, true), 100);
	KUNIT_EXPECT_EQ(test, drbd_resync_next_tick(100, 100, false), 100);
	/* a request may be rounded up beyond the budget */
	KUNIT_EXPECT_EQ(test, drbd_resync_next_tick(130, 100, false), 130);
	KUNIT_EXPECT_EQ(test, drbd_resync_next_tick(U32_MAX - 1, U32_MAX, false), 99);
}

/* Ticks that max-buffers cuts short add up to the configured rate. */
static void ctrl_refill_test(struct kunit *test)
{
	struct drbd_peer_device_conf options = {
		.resync_rate = 409600, .c_max_rate = 204800, .c_fill_target = 100,
	};
	struct drbd_resync_input input = {
		.answered = 8192, .in_flight = 8192, .elapsed = 1000000, LIMITS,
	};
	struct drbd_resync_plan *plan = kunit_kzalloc(test, sizeof(*plan), GFP_KERNEL);
	struct drbd_resync_budget budget;

	KUNIT_ASSERT_NOT_NULL(test, plan);
	drbd_resync_tick_budget(plan, &options, &input, &budget);
	KUNIT_EXPECT_EQ(test, budget.refill_level, input.max_in_flight / 2);
	KUNIT_EXPECT_EQ(test, (u64)budget.refill_ns * options.resync_rate,
			budget.blocks * 4000000000ULL);

	drbd_resync_plan_reset(plan, 20);
	drbd_resync_tick_budget(plan, &options, &input, &budget);
	KUNIT_EXPECT_EQ(test, budget.refill_level, options.c_fill_target);
	KUNIT_EXPECT_EQ(test, (u64)budget.refill_ns * options.c_max_rate,
			budget.blocks * 4000000000ULL);

	options.c_max_rate = 10240;
	drbd_resync_tick_budget(plan, &options, &input, &budget);
	KUNIT_EXPECT_EQ(test, budget.refill_level, 0);
}

struct early_row {
	const char *name;
	u32 answered, elapsed, hz, rate, max_kib;
	int delay;
};

/* With HZ 1000, a tick is 100 jiffies. A rate of 102400 is 10240 KiB per tick. */
static const struct early_row early_rows[] = {
	{ "nothing came in", 0, 10, 1000, 102400, 1024, -EAGAIN },
	{ "few, soon", 100, 49, 1000, 102400, 1024, 0 },
	/* 50 KiB count as 50 * 20 = 1000 KiB, which take 9 jiffies */
	{ "few, late", 100, 50, 1000, 102400, 1024, 0 },
	/* 5120 KiB take 50 jiffies */
	{ "half, too soon", 10240, 20, 1000, 102400, 1024, 30 },
	{ "half, in time", 10240, 50, 1000, 102400, 1024, 0 },
	/* 10138 KiB take 99 jiffies, 10240 KiB take 100 */
	{ "nearly all", 20276, 10, 1000, 102400, 1024, 89 },
	{ "all", 20480, 10, 1000, 102400, 1024, -EAGAIN },
	{ "no maximum", 10240, 1, 1000, 0, 1024, 0 },
	/* 1 sector counts as 1024 KiB: 100 jiffies at 10240 KiB/s */
	{ "one sector, low maximum", 1, 60, 1000, 10240, 1024, -EAGAIN },
	{ "one sector, lower maximum", 1, 60, 1000, 11378, 1024, 29 },
	{ "one sector, maximum 1", 1, 0, 1000, 1, 1024, -EAGAIN },
	{ "more than any device", U32_MAX, 0, 1000, 1, U32_MAX, -EAGAIN },
	/* 100 KiB take a whole tick at 1000 KiB/s */
	{ "low rate", 200, 1, 1000, 1000, 1024, -EAGAIN },
	{ "slow clock", 10240, 2, 100, 102400, 1024, 3 },
};

KUNIT_ARRAY_PARAM_DESC(early, early_rows, name);

static void ctrl_early_test(struct kunit *test)
{
	const struct early_row *row = test->param_value;

	KUNIT_EXPECT_EQ(test, drbd_resync_early_tick(row->answered, row->elapsed, row->hz,
						     row->rate, row->max_kib), row->delay);
}

static struct kunit_case ctrl_cases[] = {
	KUNIT_CASE_PARAM(ctrl_plan_test, plan_gen_params),
	KUNIT_CASE(ctrl_reset_test),
	KUNIT_CASE_PARAM(ctrl_budget_test, budget_gen_params),
	KUNIT_CASE(ctrl_no_plan_test),
	KUNIT_CASE(ctrl_low_rate_test),
	KUNIT_CASE(ctrl_limits_test),
	KUNIT_CASE_PARAM(ctrl_converge_test, link_gen_params),
	KUNIT_CASE(ctrl_next_tick_test),
	KUNIT_CASE(ctrl_refill_test),
	KUNIT_CASE_PARAM(ctrl_early_test, early_gen_params),
	{}
};

static struct kunit_suite ctrl_suite = {
	.name = "drbd-resync-ctrl",
	.test_cases = ctrl_cases,
};

kunit_test_suite(ctrl_suite);
