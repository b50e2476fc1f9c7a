// SPDX-License-Identifier: GPL-2.0-only
/*
 * KUnit tests for the first packet of a TCP socket
 */

#include <kunit/test.h>
#include <linux/errno.h>

#include "../transport/path.h"

struct first_row {
	const char *name;
	u8 bytes[DRBD_TCP_FIRST_PKT_SIZE];
	int result;
};

static const struct first_row first_rows[] = {
	{ "META", { 0x83, 0x74, 2, 0x67, 0xff, 0xf1, 0, 0 }, DRBD_CONTROL_STREAM },
	{ "DATA", { 0x83, 0x74, 2, 0x67, 0xff, 0xf2, 0, 0 }, DRBD_DATA_STREAM },
	{ "META, length", { 0x83, 0x74, 2, 0x67, 0xff, 0xf1, 0, 4 }, DRBD_CONTROL_STREAM },
	{ "features", { 0x83, 0x74, 2, 0x67, 0xff, 0xfe, 0, 0x48 }, -EPROTO },
	{ "ping", { 0x83, 0x74, 2, 0x67, 0, 0x13, 0, 0 }, -EPROTO },
	{ "h95", { 0x83, 0x5a, 0xff, 0xf1, 0, 0, 0, 0 }, -EINVAL },
	{ "h100", { 0x86, 0x20, 0xec, 0x20, 0xff, 0xff, 0xff, 0xf1 }, -EINVAL },
	{ "lb-tcp", { 0, 0, 0, 0, 0, 0, 0, 8 }, -EINVAL },
	{ "little-endian", { 0x67, 2, 0x74, 0x83, 0xf1, 0xff, 0, 0 }, -EINVAL },
};

KUNIT_ARRAY_PARAM_DESC(first, first_rows, name);

static void rules_first_test(struct kunit *test)
{
	const struct first_row *row = test->param_value;

	KUNIT_EXPECT_EQ(test, drbd_tcp_first_pkt_decode(row->bytes), row->result);
}

static void rules_first_encode_test(struct kunit *test)
{
	u8 buf[DRBD_TCP_FIRST_PKT_SIZE];

	drbd_tcp_first_pkt_encode(DRBD_CONTROL_STREAM, buf);
	KUNIT_EXPECT_MEMEQ(test, buf, first_rows[0].bytes, sizeof(buf));
	drbd_tcp_first_pkt_encode(DRBD_DATA_STREAM, buf);
	KUNIT_EXPECT_MEMEQ(test, buf, first_rows[1].bytes, sizeof(buf));
}

static struct kunit_case rules_cases[] = {
	KUNIT_CASE_PARAM(rules_first_test, first_gen_params),
	KUNIT_CASE(rules_first_encode_test),
	{}
};

static struct kunit_suite rules_suite = {
	.name = "drbd-transport-rules",
	.test_cases = rules_cases,
};

kunit_test_suite(rules_suite);
