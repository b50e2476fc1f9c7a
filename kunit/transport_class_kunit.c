// SPDX-License-Identifier: GPL-2.0-only
/*
 * KUnit tests for the registration of transport classes
 */

#include <kunit/test.h>
#include <linux/errno.h>

#include "../transport/transport.h"

static void transport_choose_test(struct kunit *test)
{
	KUNIT_EXPECT_STREQ(test, drbd_transport_class_name(""), "tcp");
	KUNIT_EXPECT_STREQ(test, drbd_transport_class_name("rdma"), "rdma");
}

static void transport_register_test(struct kunit *test)
{
	struct drbd_transport_class *one = kunit_kzalloc(test, sizeof(*one), GFP_KERNEL);
	struct drbd_transport_class *two = kunit_kzalloc(test, sizeof(*two), GFP_KERNEL);

	KUNIT_ASSERT_NOT_NULL(test, one);
	KUNIT_ASSERT_NOT_NULL(test, two);
	one->name = "kunit";
	two->name = "kunit";
	KUNIT_EXPECT_EQ(test, drbd_transport_register(one), 0);
	KUNIT_EXPECT_EQ(test, drbd_transport_register(two), -EEXIST);
	drbd_transport_unregister(one);
	KUNIT_EXPECT_EQ(test, drbd_transport_register(two), 0);
	drbd_transport_unregister(two);
}

static struct kunit_case class_cases[] = {
	KUNIT_CASE(transport_choose_test),
	KUNIT_CASE(transport_register_test),
	{}
};

static struct kunit_suite class_suite = {
	.name = "drbd-transport-class",
	.test_cases = class_cases,
};

kunit_test_suite(class_suite);
