// SPDX-License-Identifier: GPL-2.0-only
/*
 * KUnit tests for the validation and properties of peer writes
 */

#include <kunit/test.h>
#include <linux/limits.h>

#include "../proto/packets.h"
#include "../io/peer_request_rules.h"

#define FLAG(x)		DRBD_PEER_REQ_##x

static void peer_request_check_test(struct kunit *test)
{
	static const struct {
		enum drbd_peer_packet packet;
		u64 sector;
		u32 size, dp_flags;
		const char *field;
		u64 value;
	} rows[] = {
		{ DRBD_PEER_DATA, 0, 4096, 0, NULL },
		{ DRBD_PEER_DATA, 0, 1 << 20, 0, NULL },
		{ DRBD_PEER_DATA, 0, (1 << 20) + 512, 0, "size", (1 << 20) + 512 },
		{ DRBD_PEER_DATA, 0, 513, 0, "size", 513 },
		{ DRBD_PEER_DATA, 0, 0, 0, "size", 0 },
		{ DRBD_PEER_TRIM, 0, 128 << 20, 0, NULL },
		{ DRBD_PEER_ZEROES, 0, (128 << 20) + 512, 0, "size", (128 << 20) + 512 },
		{ DRBD_PEER_DATA, 0, 4096, DRBD_DP_WSAME, "dp_flags", 512 },
		{ DRBD_PEER_DATA, 999992, 4096, 0, NULL },
		{ DRBD_PEER_DATA, 999993, 4096, 0, "sector", 999993 },
		{ DRBD_PEER_DATA, 1000000, 512, 0, "sector", 1000000 },
		{ DRBD_PEER_DATA, U64_MAX, 512, 0, "sector", U64_MAX },
		{ DRBD_PEER_DATA, U64_MAX - 7, 8192, 0, "sector", U64_MAX - 7 },
	};
	struct drbd_peer_fault fault;
	int i;

	for (i = 0; i < ARRAY_SIZE(rows); i++) {
		struct drbd_peer_write write = {
			.packet = rows[i].packet, .sector = rows[i].sector,
			.size = rows[i].size, .dp_flags = rows[i].dp_flags,
			.capacity = 1000000,
		};

		KUNIT_EXPECT_EQ_MSG(test, drbd_peer_write_check(&write, &fault),
				    !rows[i].field, "row %d", i);
		if (!rows[i].field) {
			KUNIT_EXPECT_NULL(test, fault.field);
			continue;
		}
		KUNIT_EXPECT_STREQ(test, fault.field, rows[i].field);
		KUNIT_EXPECT_EQ_MSG(test, fault.value, rows[i].value, "row %d", i);
	}
}

/* A received write; @flags is the expected result. */
struct flags_row {
	const char *name;
	enum drbd_peer_packet packet;
	u32 dp_flags;
	unsigned int protocol;
	unsigned int wire;
	bool wzeroes;
	u32 flags;
};

static const struct flags_row flags_rows[] = {
	{ "A", DRBD_PEER_DATA, 0, 118, 3, 1, FLAG(PEER_ACKED) },
	{ "B", DRBD_PEER_DATA, 128, 118, 3, 1, FLAG(PEER_ACKED) | FLAG(RECV_ACKED) },
	{ "C", DRBD_PEER_DATA, 256, 118, 1, 1, FLAG(PEER_ACKED) | FLAG(WRITE_ACK) },
	{ "B, resync", DRBD_PEER_DATA, 388, 118, 2, 1,
	  FLAG(PEER_ACKED) | FLAG(WRITE_ACK) | FLAG(MAY_SET_IN_SYNC) | FLAG(RECV_ACKED) },
	{ "8.4, C", DRBD_PEER_DATA, 256, 101, 3, 0, FLAG(WRITE_ACK) },
	{ "old, A", DRBD_PEER_DATA, 0, 99, 1, 0, 0 },
	{ "old, B", DRBD_PEER_DATA, 256, 99, 2, 0, FLAG(RECV_ACKED) },
	{ "old, C", DRBD_PEER_DATA, 0, 99, 3, 0, FLAG(WRITE_ACK) },
	{ "trim", DRBD_PEER_TRIM, 64, 118, 1, 1, FLAG(PEER_ACKED) | FLAG(TRIM) },
	{ "trim, may mean zeroes", DRBD_PEER_TRIM, 64, 118, 1, 0,
	  FLAG(PEER_ACKED) | FLAG(TRIM) | FLAG(ZERO_OUT) },
	{ "zeroes, unmap", DRBD_PEER_ZEROES, 1088, 118, 1, 1,
	  FLAG(PEER_ACKED) | FLAG(TRIM) | FLAG(ZERO_OUT) },
	{ "zeroes", DRBD_PEER_ZEROES, 1024, 118, 1, 1, FLAG(PEER_ACKED) | FLAG(ZERO_OUT) },
	{ "first with flags, A", DRBD_PEER_DATA, 0, 100, 3, 0, 0 },
	{ "first with peer acks", DRBD_PEER_DATA, 0, 110, 3, 0, FLAG(PEER_ACKED) },
};

KUNIT_ARRAY_PARAM_DESC(flags, flags_rows, name);

static void peer_request_flags_test(struct kunit *test)
{
	const struct flags_row *row = test->param_value;
	struct drbd_peer_write write = {
		.packet = row->packet, .dp_flags = row->dp_flags,
		.protocol = row->protocol, .wire_protocol = row->wire,
		.wzeroes = row->wzeroes,
	};

	KUNIT_EXPECT_EQ(test, drbd_peer_write_flags(&write), row->flags);
}

static struct kunit_case peer_request_cases[] = {
	KUNIT_CASE(peer_request_check_test),
	KUNIT_CASE_PARAM(peer_request_flags_test, flags_gen_params),
	{}
};

static struct kunit_suite peer_request_suite = {
	.name = "drbd-peer-request",
	.test_cases = peer_request_cases,
};

kunit_test_suite(peer_request_suite);
