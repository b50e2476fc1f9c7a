// SPDX-License-Identifier: GPL-2.0-only
/*
 * KUnit tests for replaying the activity log
 */

#include <kunit/test.h>
#include <linux/string.h>
#include <linux/unaligned.h>

#include "../meta/actlog_rules.h"
#include "../meta/superblock_rules.h"
#include "actlog_replay.h"

#define SLOTS 1237

struct replay_env {
	u8 area[8][DRBD_MD_BLOCK_SIZE];
	struct drbd_al_ring ring;
	u32 extent[SLOTS];
	u32 newest;
};

static struct replay_env *new_env(struct kunit *test)
{
	struct replay_env *env = kunit_kzalloc(test, sizeof(*env), GFP_KERNEL);
	int i;

	KUNIT_ASSERT_NOT_NULL(test, env);
	KUNIT_ASSERT_EQ(test, drbd_al_ring_init(&env->ring, 1, 8), 0);
	memset(env->extent, 0xff, sizeof(env->extent));
	for (i = 0; i < 8; i++)
		drbd_al_block_init(env->area[i]);
	return env;
}

static int replay(struct replay_env *env)
{
	return drbd_al_replay(&env->ring, env->area, env->extent, SLOTS, &env->newest);
}

/* Write a reference sequence of ten transactions. */
static void write_sequence(struct kunit *test, struct replay_env *env)
{
	static const struct drbd_al_change eight[] = {
		{ 0, DRBD_AL_FREE, 1236 }, { 7, DRBD_AL_FREE, 1235 },
	};
	static const struct drbd_al_change nine[] = { { 3, 7, 1235 } };
	struct drbd_al_head head = { .slots = SLOTS };

	for (head.number = 0; head.number < 10; head.number++) {
		const struct drbd_al_change *change = head.number == 8 ? eight : nine;

		head.start = head.number & 1 ? 919 : 0;
		head.updates = head.number == 8 ? 2 : head.number == 9 ? 1 : 0;
		drbd_al_block_encode(env->area[head.number % 8], &head, change, env->extent);
		if (head.number == 8) {
			env->extent[1236] = 0;
			env->extent[1235] = 7;
		}
	}
	KUNIT_EXPECT_EQ(test, get_unaligned_be32(env->area[0] + 8), 0x7a0e3de9);
	KUNIT_EXPECT_EQ(test, get_unaligned_be32(env->area[1] + 8), 0x286d9f21);
}

static void actlog_replay_golden_test(struct kunit *test)
{
	struct replay_env *env = new_env(test);
	int i;

	write_sequence(test, env);
	KUNIT_EXPECT_EQ(test, replay(env), 8);
	KUNIT_EXPECT_EQ(test, env->newest, 9);
	KUNIT_EXPECT_EQ(test, env->extent[1236], 0);
	KUNIT_EXPECT_EQ(test, env->extent[1235], 3);
	for (i = 0; i < 1235; i++)
		KUNIT_EXPECT_EQ(test, env->extent[i], DRBD_AL_FREE);

	/* the newest block is torn */
	env->area[1][100] ^= 1;
	KUNIT_EXPECT_EQ(test, replay(env), 7);
	KUNIT_EXPECT_EQ(test, env->newest, 8);
	KUNIT_EXPECT_EQ(test, env->extent[1236], 0);
	KUNIT_EXPECT_EQ(test, env->extent[1235], 7);
}

static void actlog_replay_empty_test(struct kunit *test)
{
	struct replay_env *env = new_env(test);

	KUNIT_EXPECT_EQ(test, get_unaligned_be32(env->area[0] + 8), 0x709cc651);
	KUNIT_EXPECT_EQ(test, replay(env), 0);
	env->area[0][100] ^= 1;
	KUNIT_EXPECT_EQ(test, replay(env), 0);
	env->area[1][100] ^= 1;
	KUNIT_EXPECT_EQ(test, replay(env), -EBADMSG);
}

static struct kunit_case actlog_replay_cases[] = {
	KUNIT_CASE(actlog_replay_golden_test),
	KUNIT_CASE(actlog_replay_empty_test),
	{}
};

static struct kunit_suite actlog_replay_suite = {
	.name = "drbd-actlog-replay",
	.test_cases = actlog_replay_cases,
};

kunit_test_suite(actlog_replay_suite);
