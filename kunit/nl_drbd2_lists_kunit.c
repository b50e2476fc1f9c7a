// SPDX-License-Identifier: GPL-2.0-only
/*
 * KUnit tests of family drbd2: dumps and events
 *
 * Numbers are spelled out, so that a change of the ABI fails a test.
 */

#include <linux/cred.h>

#include "../netlink/family.h"
#include "nl_drbd2.h"
#include "nl_options.h"

static void send_dump(struct nl_bench *b, u8 cmd, const char *filter)
{
	drbd_test_begin(b, cmd, NLM_F_DUMP);
	if (filter)
		drbd2_test_context(b, filter, -1, -1, -1);
	KUNIT_ASSERT_EQ(b->test, drbd_test_send(b), 0);
}

static void check_options(struct nl_bench *b, struct nlmsghdr *msg, u8 object, u8 attr, u8 nest)
{
	drbd_test_expect_defaults(b, &drbd2_test_options, nest,
				  drbd_test_find(b, msg, 2, object, attr), NULL);
}

static void drbd2_dump_test(struct kunit *test)
{
	struct nl_bench *b = test->priv;
	struct nlmsghdr *msg;
	struct nlattr *attr;
	unsigned int n, i;
	int left;

	drbd_fake.resources = 4;
	drbd_fake.volumes = 2;
	drbd_fake.peers = 2;
	drbd_fake.paths = DRBD_MAX_PATHS;
	drbd_fake.has_disk = true;

	send_dump(b, 33, NULL);
	for (n = 0; (msg = drbd_test_receive(b)) && msg->nlmsg_type == b->id; n++) {
		KUNIT_EXPECT_EQ(test, drbd_test_cmd(msg), 33);
		KUNIT_EXPECT_TRUE(test, msg->nlmsg_flags & NLM_F_MULTI);
		KUNIT_EXPECT_EQ(test, nla_get_u32(drbd_test_find(b, msg, 3, 23, 2, 1)), 1);
		KUNIT_EXPECT_EQ(test, nla_get_u8(drbd_test_find(b, msg, 3, 23, 2, 3)), 1);
		KUNIT_EXPECT_EQ(test, nla_get_u32(drbd_test_find(b, msg, 3, 23, 3, 1)), 2);
		KUNIT_EXPECT_NULL(test, drbd_test_find(b, msg, 2, 23, 4));
		check_options(b, msg, 23, 5, 7);
	}
	KUNIT_EXPECT_EQ(test, n, 4);
	KUNIT_EXPECT_EQ(test, drbd_test_error(b, msg), 1);

	send_dump(b, 33, "n001");
	for (n = 0; (msg = drbd_test_receive(b)) && msg->nlmsg_type == b->id; n++)
		KUNIT_EXPECT_STREQ(test, "n001", nla_data(drbd_test_find(b, msg, 3, 23, 1, 1)));
	KUNIT_EXPECT_EQ(test, n, 1);

	send_dump(b, 34, "n001");
	for (n = 0; (msg = drbd_test_receive(b)) && msg->nlmsg_type == b->id; n++) {
		KUNIT_EXPECT_STREQ(test, "n001", nla_data(drbd_test_find(b, msg, 3, 24, 1, 1)));
		KUNIT_EXPECT_EQ(test, nla_get_u32(drbd_test_find(b, msg, 3, 24, 1, 2)), n);
		KUNIT_EXPECT_EQ(test, nla_get_u32(drbd_test_find(b, msg, 3, 24, 1, 3)), 100 + n);
		KUNIT_EXPECT_EQ(test, nla_get_u32(drbd_test_find(b, msg, 3, 24, 2, 1)), 9);
		KUNIT_EXPECT_EQ(test, nla_get_u8(drbd_test_find(b, msg, 3, 24, 2, 4)), 1);
		KUNIT_EXPECT_STREQ(test, "/dev/sdx", nla_data(drbd_test_find(b, msg, 3, 24, 2, 5)));
		KUNIT_EXPECT_EQ(test, nla_get_u64(drbd_test_find(b, msg, 3, 24, 3, 1)), 1ULL << 40);
		KUNIT_EXPECT_EQ(test, nla_len(drbd_test_find(b, msg, 3, 24, 3, 14)), 256);
		check_options(b, msg, 24, 4, 6);
		check_options(b, msg, 24, 5, 15);
	}
	KUNIT_EXPECT_EQ(test, n, 2);

	send_dump(b, 35, NULL);
	for (n = 0; (msg = drbd_test_receive(b)) && msg->nlmsg_type == b->id; n++) {
		KUNIT_EXPECT_EQ(test, nla_get_u32(drbd_test_find(b, msg, 3, 25, 1, 4)), 1 + n % 2);
		KUNIT_EXPECT_EQ(test, nla_get_u32(drbd_test_find(b, msg, 3, 25, 2, 1)), 9);
		KUNIT_EXPECT_EQ(test, nla_get_u64(drbd_test_find(b, msg, 3, 25, 3, 3)), 9);
		KUNIT_EXPECT_STREQ(test, "open sesame",
				   nla_data(drbd_test_find(b, msg, 3, 25, 4, 1)));
		check_options(b, msg, 25, 4, 8);
		i = 0;
		nla_for_each_nested(attr, drbd_test_find(b, msg, 1, 25), left)
			if (nla_type(attr) == 5) {
				struct nlattr *info = nla_find_nested(attr, 2);

				KUNIT_EXPECT_EQ(test, nla_get_u8(nla_find_nested(info, 1)), !i);
				i++;
			}
		KUNIT_EXPECT_EQ(test, i, DRBD_MAX_PATHS);
	}
	KUNIT_EXPECT_EQ(test, n, 8);

	send_dump(b, 36, NULL);
	for (n = 0; (msg = drbd_test_receive(b)) && msg->nlmsg_type == b->id; n++) {
		KUNIT_EXPECT_EQ(test, nla_get_u32(drbd_test_find(b, msg, 3, 26, 1, 2)), n / 2 % 2);
		KUNIT_EXPECT_EQ(test, nla_get_u32(drbd_test_find(b, msg, 3, 26, 2, 1)), 16);
		KUNIT_EXPECT_EQ(test, nla_len(drbd_test_find(b, msg, 3, 26, 2, 4)), 1);
		KUNIT_EXPECT_EQ(test, nla_get_u32(drbd_test_find(b, msg, 3, 26, 3, 8)), 109);
		KUNIT_EXPECT_EQ(test, nla_get_u64(drbd_test_find(b, msg, 3, 26, 3, 9)), 110);
		KUNIT_EXPECT_EQ(test, nla_get_u32(drbd_test_find(b, msg, 3, 26, 3, 22)), 123);
		KUNIT_EXPECT_EQ(test, nla_get_u64(drbd_test_find(b, msg, 3, 26, 3, 23)), 124);
		check_options(b, msg, 26, 4, 18);
	}
	KUNIT_EXPECT_EQ(test, n, 16);

	send_dump(b, 37, "n002");
	for (n = 0; (msg = drbd_test_receive(b)) && msg->nlmsg_type == b->id; n++) {
		bool odd = n % DRBD_MAX_PATHS % 2;

		KUNIT_EXPECT_EQ(test, nla_get_u16(drbd_test_find(b, msg, 4, 27, 1, 6, 1)),
				odd ? AF_INET6 : AF_INET);
		KUNIT_EXPECT_EQ(test, ntohs(nla_get_be16(drbd_test_find(b, msg, 4, 27, 1, 7, 2))),
				7000 + n % DRBD_MAX_PATHS);
		KUNIT_EXPECT_EQ(test, nla_len(drbd_test_find(b, msg, 4, 27, 1, 7, odd ? 4 : 3)),
				odd ? 16 : 4);
	}
	KUNIT_EXPECT_EQ(test, n, 2 * DRBD_MAX_PATHS);

	send_dump(b, 36, "no node");
	msg = drbd_test_receive(b);
	KUNIT_ASSERT_NOT_NULL(test, msg);
	KUNIT_EXPECT_EQ(test, drbd_test_error(b, msg), -ENOENT);
	KUNIT_EXPECT_STREQ(test, drbd_test_error_text(b, msg), "unknown resource");
}

static void drbd2_secret_test(struct kunit *test)
{
	struct nl_bench *b = test->priv;
	const struct cred *old;
	struct nlmsghdr *msg;

	drbd_fake.resources = 1;
	drbd_fake.peers = 1;
	old = drbd_test_drop_cap(test, NL_ALL_CAPS);
	send_dump(b, 35, NULL);
	msg = drbd_test_receive(b);
	drbd_test_restore_caps(old);
	KUNIT_ASSERT_NOT_NULL(test, msg);
	KUNIT_ASSERT_EQ(test, msg->nlmsg_type, b->id);
	KUNIT_EXPECT_STREQ(test, "", nla_data(drbd_test_find(b, msg, 3, 25, 4, 1)));
	drbd_test_drain(b);
}

static void drbd2_state_test(struct kunit *test)
{
	static const u8 order[] = { 3, 5, 5, 7, 7, 7, 7, 4, 4, 6, 6, 6, 6 };
	struct nl_bench *b = test->priv;
	struct nlmsghdr *msg;
	unsigned int n, i;

	drbd_fake.resources = 2;
	drbd_fake.volumes = 2;
	drbd_fake.peers = 2;
	drbd_fake.paths = 2;
	send_dump(b, 38, NULL);
	for (n = 0; n < 2; n++)
		for (i = 0; i < ARRAY_SIZE(order); i++) {
			msg = drbd_test_receive(b);
			KUNIT_ASSERT_NOT_NULL(test, msg);
			KUNIT_ASSERT_EQ(test, msg->nlmsg_type, b->id);
			KUNIT_EXPECT_EQ(test, drbd_test_cmd(msg), 38);
			KUNIT_EXPECT_TRUE(test, msg->nlmsg_flags & NLM_F_MULTI);
			KUNIT_EXPECT_EQ(test, nla_get_u32(drbd_test_find(b, msg, 1, 1)), 0);
			KUNIT_EXPECT_EQ(test, !drbd_test_find(b, msg, 1, 2),
					i + 1 == ARRAY_SIZE(order));
			KUNIT_EXPECT_NOT_NULL(test, drbd_test_find(b, msg, 2, order[i], 2));
			KUNIT_EXPECT_STREQ(test, n ? "n001" : "n000",
					   nla_data(drbd_test_find(b, msg, 3, order[i], 1, 1)));
		}
	msg = drbd_test_receive(b);
	KUNIT_ASSERT_NOT_NULL(test, msg);
	KUNIT_EXPECT_EQ(test, msg->nlmsg_type, NLMSG_DONE);
	/* takes no attributes */
	send_dump(b, 38, "n001");
	KUNIT_EXPECT_EQ(test, drbd_test_error(b, drbd_test_receive(b)), -EINVAL);
}

/*
 * The initial state is complete even if the resources are deleted while it is
 * read.
 */
static void drbd2_state_gone_test(struct kunit *test)
{
	struct nl_bench *b = test->priv;
	struct nlmsghdr *msg;
	unsigned int n;

	drbd_fake.resources = 400;
	send_dump(b, 38, NULL);
	msg = drbd_test_receive(b);
	KUNIT_ASSERT_NOT_NULL(test, msg);
	drbd_fake.resources = 0;
	for (n = 0; msg && msg->nlmsg_type == b->id; n++)
		msg = drbd_test_receive(b);
	KUNIT_EXPECT_EQ(test, n, 400);
	KUNIT_ASSERT_NOT_NULL(test, msg);
	KUNIT_EXPECT_EQ(test, msg->nlmsg_type, NLMSG_DONE);
	KUNIT_EXPECT_EQ(test, *(int *)nlmsg_data(msg), 0);
}

static void drbd2_events_test(struct kunit *test)
{
	struct drbd_resource_state *state = kunit_kzalloc(test, sizeof(*state), GFP_KERNEL);
	struct drbd_device_state *device = kunit_kzalloc(test, sizeof(*device), GFP_KERNEL);
	struct drbd_helper_event helper = {
		.name = "fence-peer", .status = 0x700, .resource = "n001", .minor = U32_MAX,
		.volume = U32_MAX, .peer_node_id = 1, .conn_name = "peer1",
	};
	struct drbd_event events[3] = {
		{ .object = DRBD_EVENT_RESOURCE, .action = DRBD_EVENT_CHANGE },
		{ .object = DRBD_EVENT_DEVICE, .action = DRBD_EVENT_DESTROY },
		{ .object = DRBD_EVENT_RESOURCE, .action = DRBD_EVENT_RENAME,
		  .new_name = "other" },
	};
	struct drbd_event call = { .object = DRBD_EVENT_HELPER, .action = DRBD_EVENT_RESPONSE };
	struct nl_bench *b = test->priv;
	struct nlmsghdr *msg;
	u32 seq;

	KUNIT_ASSERT_NOT_NULL(test, state);
	KUNIT_ASSERT_NOT_NULL(test, device);
	drbd_fake_resource(state, 1);
	drbd_fake_device(device, 1, 2);
	events[0].resource = state;
	events[1].device = device;
	events[2].resource = state;
	call.helper = &helper;
	drbd_test_listen(b);
	drbd_nl_notify(events, 3);
	drbd_nl_notify(&call, 1);

	msg = drbd_test_receive(b);
	KUNIT_ASSERT_NOT_NULL(test, msg);
	seq = msg->nlmsg_seq;
	KUNIT_EXPECT_EQ(test, drbd_test_cmd(msg), 39);
	KUNIT_EXPECT_EQ(test, nla_get_u32(drbd_test_find(b, msg, 1, 1)), 2);
	KUNIT_EXPECT_NOT_NULL(test, drbd_test_find(b, msg, 1, 2));
	KUNIT_EXPECT_NOT_NULL(test, drbd_test_find(b, msg, 2, 3, 2));
	KUNIT_EXPECT_NULL(test, drbd_test_find(b, msg, 2, 3, 5));

	msg = drbd_test_receive(b);
	KUNIT_ASSERT_NOT_NULL(test, msg);
	KUNIT_EXPECT_EQ(test, msg->nlmsg_seq, seq + 1);
	KUNIT_EXPECT_EQ(test, nla_get_u32(drbd_test_find(b, msg, 1, 1)), 3);
	KUNIT_EXPECT_NULL(test, drbd_test_find(b, msg, 2, 4, 2));
	KUNIT_EXPECT_NOT_NULL(test, drbd_test_find(b, msg, 2, 4, 3));
	KUNIT_EXPECT_EQ(test, nla_get_u32(drbd_test_find(b, msg, 3, 4, 1, 3)), 102);

	msg = drbd_test_receive(b);
	KUNIT_ASSERT_NOT_NULL(test, msg);
	KUNIT_EXPECT_EQ(test, nla_get_u32(drbd_test_find(b, msg, 1, 1)), 4);
	KUNIT_EXPECT_NULL(test, drbd_test_find(b, msg, 1, 2));
	KUNIT_EXPECT_NULL(test, drbd_test_find(b, msg, 2, 3, 2));
	KUNIT_EXPECT_STREQ(test, "other", nla_data(drbd_test_find(b, msg, 2, 3, 4)));

	msg = drbd_test_receive(b);
	KUNIT_ASSERT_NOT_NULL(test, msg);
	KUNIT_EXPECT_EQ(test, drbd_test_cmd(msg), 40);
	KUNIT_EXPECT_EQ(test, msg->nlmsg_seq, seq + 3);
	KUNIT_EXPECT_STREQ(test, "fence-peer", nla_data(drbd_test_find(b, msg, 2, 16, 1)));
	KUNIT_EXPECT_EQ(test, nla_get_u32(drbd_test_find(b, msg, 2, 16, 2)), 0x700);
	KUNIT_EXPECT_EQ(test, nla_get_u32(drbd_test_find(b, msg, 2, 16, 3)), 1);
	KUNIT_EXPECT_EQ(test, nla_get_u32(drbd_test_find(b, msg, 2, 1, 4)), 1);
	KUNIT_EXPECT_NULL(test, drbd_test_find(b, msg, 2, 1, 3));
	KUNIT_EXPECT_NULL(test, drbd_test_receive(b));

	call.action = DRBD_EVENT_CALL;
	drbd_nl_notify(&call, 1);
	msg = drbd_test_receive(b);
	KUNIT_ASSERT_NOT_NULL(test, msg);
	KUNIT_EXPECT_NULL(test, drbd_test_find(b, msg, 2, 16, 2));

	/* A lost event is reported at once. */
	drbd_nl_multicast(drbd_nl_drbd2.family, NULL, -ENOMEM);
	KUNIT_EXPECT_NULL(test, drbd_test_receive(b));
	KUNIT_EXPECT_EQ(test, b->left, -ENOBUFS);
}

static struct kunit_case drbd2_lists_cases[] = {
	KUNIT_CASE(drbd2_dump_test),
	KUNIT_CASE(drbd2_secret_test),
	KUNIT_CASE(drbd2_state_test),
	KUNIT_CASE(drbd2_state_gone_test),
	KUNIT_CASE(drbd2_events_test),
	{ }
};

static struct kunit_suite drbd2_lists_suite = {
	.name = "drbd-nl-drbd2-lists",
	.init = drbd2_test_init,
	.exit = drbd_test_nl_exit,
	.test_cases = drbd2_lists_cases,
};

kunit_test_suite(drbd2_lists_suite);
