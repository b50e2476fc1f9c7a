// SPDX-License-Identifier: GPL-2.0-only
/*
 * KUnit tests for building the state word of P_STATE
 */

#include <kunit/test.h>

#include "../proto/packets.h"
#include "../state/vector_rules.h"
#include "state_rows.h"

struct word_row {
	const char *name;
	const char *given;
	u32 word;
};

static const struct word_row word_rows[] = {
	{ "Secondaries", "", 0x8132AA },
	{ "SyncSource", "role=Pri p0.repl=SyncSource p0.pdsk=Inconsistent", 0x80B309 },
	{ "SyncTarget", "c0.peer=Pri disk=Inconsistent p0.repl=SyncTarget", 0x812B16 },
	{ "alone",
	  "c0.cs=Connecting c0.peer=Unk p0.repl=Off disk=Consistent p0.pdsk=DUnknown have_quorum=0",
	  0x00F082 },
	{ "suspended Primary alone",
	  "role=Pri c0.cs=Connecting c0.peer=Unk p0.repl=Off p0.pdsk=DUnknown have_quorum=0 susp_quorum=1",
	  0x02F281 },
	{ "susp by the admin", "susp_user=1", 0x8332AA },
	{ "susp for quorum", "susp_quorum=1", 0x8332AA },
	{ "susp for a new UUID", "susp_uuid=1", 0x8332AA },
	{ "susp without data", "susp_nod=1", 0xA132AA },
	{ "susp for fencing of another peer", "c1.susp_fen=1", 0xC132AA },
	{ "resync waits here", "p0.rs_susp_dependency=1", 0x8532AA },
	{ "resync waits for another one", "p0.rs_susp_other_c=1", 0x8532AA },
	{ "resync_susp_max_parallel is not reported", "p0.rs_susp_max=1", 0x8132AA },
	{ "source without good data", "disk=Inconsistent p0.repl=PausedSyncS p0.pdsk=Inconsistent",
	  0x84AB4A },
	{ "peer pauses", "p0.rs_susp_peer=1", 0x8932AA },
	{ "admin pauses", "p0.rs_susp_user=1", 0x9132AA },
};

KUNIT_ARRAY_PARAM_DESC(word, word_rows, name);

static void state_word_test(struct kunit *test)
{
	const struct word_row *row = test->param_value;
	struct rows_world *w = rows_world(test, 2, 1, row->given);
	struct drbd_wire_state wire;

	drbd_state_to_wire(&w->s, 0, 0, DRBD_OLD, &wire);
	KUNIT_EXPECT_EQ(test, drbd_wire_state_encode(&wire, 124), row->word);
}

/* Both the old and the new state can be sent from a snapshot. */
static void state_word_new_test(struct kunit *test)
{
	struct rows_world *w = rows_world(test, 2, 1, "");
	struct drbd_wire_state wire;

	rows_read(test, w, DRBD_NEW, "disk=Failed susp_user=1");
	drbd_state_to_wire(&w->s, 0, 0, DRBD_NEW, &wire);
	KUNIT_EXPECT_EQ(test, wire.disk, DRBD_D_FAILED);
	KUNIT_EXPECT_TRUE(test, wire.susp);
	drbd_state_to_wire(&w->s, 0, 0, DRBD_OLD, &wire);
	KUNIT_EXPECT_EQ(test, wire.disk, DRBD_D_UP_TO_DATE);
	KUNIT_EXPECT_FALSE(test, wire.susp);
}

static bool stale(struct rows_world *w, u8 before, u8 told)
{
	return drbd_state_report_is_stale(&w->s, 0, 0, before, told, DRBD_D_INCONSISTENT);
}

static void state_report_stale_test(struct kunit *test)
{
	struct rows_world *w = rows_world(test, 2, 1, "");

	KUNIT_EXPECT_TRUE(test, stale(w, DRBD_R_SYNC_TARGET, DRBD_R_PAUSED_SYNC_T));
	KUNIT_EXPECT_TRUE(test, stale(w, DRBD_R_PAUSED_SYNC_T, DRBD_R_SYNC_TARGET));
	/* Invalidated, with a third node as the source */
	KUNIT_EXPECT_FALSE(test, stale(w, DRBD_R_ESTABLISHED, DRBD_R_PAUSED_SYNC_T));
	/* A write failed on the peer. */
	KUNIT_EXPECT_FALSE(test, stale(w, DRBD_R_SYNC_TARGET, DRBD_R_ESTABLISHED));
	w->s.conn[0].protocol = DRBD_PROTO_84_MAX;
	KUNIT_EXPECT_TRUE(test, stale(w, DRBD_R_ESTABLISHED, DRBD_R_PAUSED_SYNC_T));
	w = rows_world(test, 2, 1, "p0.pdsk=Inconsistent");
	KUNIT_EXPECT_FALSE(test, stale(w, DRBD_R_SYNC_TARGET, DRBD_R_PAUSED_SYNC_T));
}

static struct kunit_case tell_cases[] = {
	KUNIT_CASE_PARAM(state_word_test, word_gen_params),
	KUNIT_CASE(state_word_new_test),
	KUNIT_CASE(state_report_stale_test),
	{}
};

static struct kunit_suite tell_suite = {
	.name = "drbd-state-send",
	.test_cases = tell_cases,
};

kunit_test_suite(tell_suite);
