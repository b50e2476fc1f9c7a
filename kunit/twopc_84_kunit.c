// SPDX-License-Identifier: GPL-2.0-only
/*
 * KUnit tests for state change requests to an 8.4 peer
 */

#include "twopc_bench.h"

/* Node 0, connected to the 8.4 node 1 */
static int twopc_84_init(struct kunit *test)
{
	struct bench *b = kunit_kzalloc(test, sizeof(*b), GFP_KERNEL);

	if (!b)
		return -ENOMEM;
	b->env = (struct drbd_twopc_env) {
		.connected = BIT(1), .configured = BIT(1), .peers_84 = BIT(1),
		.members = BIT(0) | BIT(1), .quorate = true,
		.twopc_timeout = 300, .retry_timeout = 1, .ping_timeout = 5,
	};
	test->priv = b;
	return 0;
}

static void start(struct bench *b, u32 mask, u32 value)
{
	struct drbd_twopc_request req = { NOV, NONE, mask, value };

	drbd_twopc_start(&b->tp, &b->env, &req, DRBD_SS_SUCCESS, 7, &b->acts);
}

static void twopc_84_agreed_test(struct kunit *test)
{
	struct bench *b = test->priv;

	start(b, DRBD_STATE_ROLE, DRBD_ROLE_PRIMARY);
	KUNIT_ASSERT_EQ(test, b->acts.n, 1);
	KUNIT_EXPECT_EQ(test, b->acts.action[0].act, DRBD_TWOPC_SEND_84);
	KUNIT_EXPECT_EQ(test, b->acts.action[0].node, 1);
	KUNIT_EXPECT_EQ(test, b->acts.action[0].msg.mask, DRBD_STATE_ROLE);
	KUNIT_EXPECT_EQ(test, b->acts.action[0].msg.value, DRBD_ROLE_PRIMARY);
	KUNIT_EXPECT_EQ(test, b->acts.action[0].msg.volume, NOV);
	/* a signal does not end the wait: the peer may have applied the change */
	drbd_twopc_interrupt(&b->tp, &b->env, &b->acts);
	KUNIT_EXPECT_EQ(test, b->acts.n, 0);
	/* node 2 was not asked */
	drbd_twopc_84_replied(&b->tp, &b->env, 2, DRBD_SS_SUCCESS, &b->acts);
	KUNIT_EXPECT_EQ(test, b->acts.n, 0);
	drbd_twopc_84_replied(&b->tp, &b->env, 1, DRBD_SS_CW_NO_NEED, &b->acts);
	KUNIT_ASSERT_EQ(test, b->acts.n, 1);
	KUNIT_EXPECT_EQ(test, b->acts.action[0].act, DRBD_TWOPC_APPLY);
	KUNIT_EXPECT_EQ(test, b->acts.apply.members, 3);
	drbd_twopc_applied(&b->tp, &b->env, DRBD_SS_SUCCESS, &b->acts);
	KUNIT_EXPECT_EQ(test, b->acts.action[0].act, DRBD_TWOPC_DONE);
	KUNIT_EXPECT_EQ(test, b->acts.action[0].rv, DRBD_SS_SUCCESS);
	/* a second reply is ignored */
	drbd_twopc_84_replied(&b->tp, &b->env, 1, DRBD_SS_SUCCESS, &b->acts);
	KUNIT_EXPECT_EQ(test, b->acts.n, 0);
}

static void twopc_84_refused_test(struct kunit *test)
{
	/* any negative code is a refusal, whether this driver knows it or not */
	static const int rvs[] = { DRBD_SS_TWO_PRIMARIES, DRBD_SS_UNKNOWN_ERROR, -21, -1000 };
	struct bench *b = test->priv;
	int i;

	for (i = 0; i < ARRAY_SIZE(rvs); i++) {
		start(b, DRBD_STATE_ROLE, DRBD_ROLE_PRIMARY);
		drbd_twopc_84_replied(&b->tp, &b->env, 1, rvs[i], &b->acts);
		KUNIT_EXPECT_EQ(test, b->acts.action[0].act, DRBD_TWOPC_DONE);
		KUNIT_EXPECT_EQ(test, (int)b->acts.action[0].rv, DRBD_SS_CW_FAILED_BY_PEER);
		KUNIT_EXPECT_EQ(test, b->acts.action[0].node, 1);
	}
	start(b, DRBD_STATE_ROLE, DRBD_ROLE_PRIMARY);
	drbd_twopc_84_replied(&b->tp, &b->env, 1, DRBD_SS_CONCURRENT_ST_CHG, &b->acts);
	KUNIT_EXPECT_EQ(test, b->acts.action[0].act, DRBD_TWOPC_BACK_OFF);
	KUNIT_EXPECT_EQ(test, b->acts.action[0].ms, 200);
	KUNIT_EXPECT_EQ(test, b->tp.state, DRBD_TWOPC_IDLE);
}

static void twopc_84_lost_test(struct kunit *test)
{
	struct drbd_twopc_request disconnect = {
		NOV, 1, DRBD_STATE_CONN, FIELD_PREP(DRBD_STATE_CONN, DRBD_C_DISCONNECTING),
	};
	struct bench *b = test->priv;

	drbd_twopc_start(&b->tp, &b->env, &disconnect, DRBD_SS_SUCCESS, 7, &b->acts);
	KUNIT_EXPECT_EQ(test, b->acts.action[0].act, DRBD_TWOPC_SEND_84);
	b->env.connected = 0;
	b->env.peers_84 = 0;
	drbd_twopc_lost(&b->tp, &b->env, 1, &b->acts);
	KUNIT_ASSERT_EQ(test, b->acts.n, 1);
	KUNIT_EXPECT_EQ(test, b->acts.action[0].act, DRBD_TWOPC_APPLY);
	KUNIT_EXPECT_EQ(test, b->acts.apply.members, 3);
	drbd_twopc_applied(&b->tp, &b->env, DRBD_SS_SUCCESS, &b->acts);
	KUNIT_EXPECT_EQ(test, b->acts.action[0].rv, DRBD_SS_SUCCESS);
}

static void twopc_84_local_test(struct kunit *test)
{
	struct drbd_twopc_request resize = { 0, NONE, .resize = true };
	struct bench *b = test->priv;

	/* an empty transaction stays local, and a resize is not supported */
	start(b, 0, 0);
	KUNIT_ASSERT_EQ(test, b->acts.n, 1);
	KUNIT_EXPECT_EQ(test, b->acts.action[0].act, DRBD_TWOPC_APPLY);
	KUNIT_EXPECT_TRUE(test, b->acts.apply.confirm);
	drbd_twopc_applied(&b->tp, &b->env, DRBD_SS_SUCCESS, &b->acts);
	KUNIT_EXPECT_EQ(test, b->acts.action[0].act, DRBD_TWOPC_DONE);
	drbd_twopc_start(&b->tp, &b->env, &resize, DRBD_SS_SUCCESS, 7, &b->acts);
	KUNIT_EXPECT_EQ(test, b->acts.action[0].act, DRBD_TWOPC_DONE);
	KUNIT_EXPECT_EQ(test, (int)b->acts.action[0].rv, DRBD_SS_NOT_SUPPORTED);
}

static struct kunit_case twopc_84_cases[] = {
	KUNIT_CASE(twopc_84_agreed_test),
	KUNIT_CASE(twopc_84_refused_test),
	KUNIT_CASE(twopc_84_lost_test),
	KUNIT_CASE(twopc_84_local_test),
	{}
};

static struct kunit_suite twopc_84_suite = {
	.name = "drbd-twopc-84",
	.init = twopc_84_init,
	.test_cases = twopc_84_cases,
};

kunit_test_suite(twopc_84_suite);
