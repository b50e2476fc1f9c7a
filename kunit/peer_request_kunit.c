// SPDX-License-Identifier: GPL-2.0-only
/*
 * KUnit tests for the properties of peer writes
 */

#include <kunit/test.h>

#include "../proto/packet_table.h"
#include "../io/peer_request_rules.h"

#define FLAG(x)		DRBD_PEER_REQ_##x
#define DP(x)		DRBD_DP_##x

/* A received write; @flags is the expected result. */
struct flags_row {
	const char *name;
	u32 packet;
	u32 dp_flags;
	unsigned int protocol;
	unsigned int wire;
	bool wzeroes;
	u32 flags;
};

static const struct flags_row flags_rows[] = {
	{ "A", DRBD_P_DATA, 0, 118, 3, 1, FLAG(PEER_ACK) },
	{ "B", DRBD_P_DATA, DP(SEND_RECEIVE_ACK), 118, 3, 1,
	  FLAG(PEER_ACK) | FLAG(RECV_ACK) },
	{ "C", DRBD_P_DATA, DP(SEND_WRITE_ACK), 118, 1, 1,
	  FLAG(PEER_ACK) | FLAG(WRITE_ACK) },
	{ "B, resync", DRBD_P_DATA,
	  DP(SEND_RECEIVE_ACK) | DP(SEND_WRITE_ACK) | DP(MAY_SET_IN_SYNC),
	  118, 2, 1,
	  FLAG(PEER_ACK) | FLAG(WRITE_ACK) | FLAG(MAY_SET_IN_SYNC) | FLAG(RECV_ACK) },
	{ "8.4, C", DRBD_P_DATA, DP(SEND_WRITE_ACK), 101, 3, 0,
	  FLAG(WRITE_ACK) },
	{ "old, A", DRBD_P_DATA, 0, 99, 1, 0, 0 },
	{ "old, B", DRBD_P_DATA, DP(SEND_WRITE_ACK), 99, 2, 0, FLAG(RECV_ACK) },
	{ "old, C", DRBD_P_DATA, 0, 99, 3, 0, FLAG(WRITE_ACK) },
	{ "trim", DRBD_P_TRIM, DP(DISCARD), 118, 1, 1,
	  FLAG(PEER_ACK) | FLAG(TRIM) },
	{ "trim, may mean zeroes", DRBD_P_TRIM, DP(DISCARD), 118, 1, 0,
	  FLAG(PEER_ACK) | FLAG(TRIM) | FLAG(ZERO_OUT) },
	{ "zeroes, unmap", DRBD_P_ZEROES, DP(ZEROES) | DP(DISCARD), 118, 1, 1,
	  FLAG(PEER_ACK) | FLAG(TRIM) | FLAG(ZERO_OUT) },
	{ "zeroes", DRBD_P_ZEROES, DP(ZEROES), 118, 1, 1,
	  FLAG(PEER_ACK) | FLAG(ZERO_OUT) },
	{ "first with flags, A", DRBD_P_DATA, 0, 100, 3, 0, 0 },
	{ "first with peer acks", DRBD_P_DATA, 0, 110, 3, 0, FLAG(PEER_ACK) },
};

KUNIT_ARRAY_PARAM_DESC(flags, flags_rows, name);

static void peer_request_flags_test(struct kunit *test)
{
	const struct flags_row *row = test->param_value;
	struct drbd_wire_link link = {
		.version = row->protocol, .features = row->wzeroes ? DRBD_FF_WZEROES : 0,
	};

	KUNIT_EXPECT_EQ(test, drbd_peer_write_flags(&link, row->packet, row->dp_flags, row->wire),
			row->flags);
}

static struct kunit_case peer_request_cases[] = {
	KUNIT_CASE_PARAM(peer_request_flags_test, flags_gen_params),
	{}
};

static struct kunit_suite peer_request_suite = {
	.name = "drbd-peer-request",
	.test_cases = peer_request_cases,
};

kunit_test_suite(peer_request_suite);
