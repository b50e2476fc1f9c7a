// SPDX-License-Identifier: GPL-2.0-only
/*
 * KUnit tests for the resync handshake
 */

#include <kunit/test.h>
#include <linux/prandom.h>

#include "../cluster/handshake_rules.h"
#include "uuid_pair.h"

#define PRI DRBD_ROLE_PRIMARY
#define SEC DRBD_ROLE_SECONDARY
#define INC DRBD_D_INCONSISTENT
#define OUT DRBD_D_OUTDATED
#define CON DRBD_D_CONSISTENT
#define UTD DRBD_D_UP_TO_DATE
#define GO DRBD_OUTCOME_CONNECT
#define RETRY DRBD_OUTCOME_RETRY
#define DISC DRBD_OUTCOME_DISCONNECT
#define DEMOTE DRBD_OUTCOME_DEMOTE
#define SB_NOTICE (DRBD_HS_INITIAL_SPLIT_BRAIN | DRBD_HS_SPLIT_BRAIN)
#define SB_SOLVED DRBD_HS_INITIAL_SPLIT_BRAIN
#define EST DRBD_R_ESTABLISHED
#define WFS DRBD_R_WF_BITMAP_S
#define WFT DRBD_R_WF_BITMAP_T

/*
 * A handshake between the UUIDs @self and @peer. Arrays hold the local and the
 * peer's value. Defaults are Secondary, UpToDate, protocol C and version 124.
 *
 * @outcome, @strategy, @repl, @op, @notices and @clear are expected results.
 * @own_disk is only set where it differs from @disk[0]. @lost: both nodes
 * report a lost Primary.
 */
struct hs_row {
	const char *name;
	const char *self;
	const char *peer;
	enum drbd_outcome outcome;
	const char *strategy;
	enum drbd_repl repl;
	enum drbd_bitmap_op op;
	enum drbd_node_role role[2];
	enum drbd_disk disk[2];
	enum drbd_disk own_disk;
	bool discard[2];
	u64 bits[2];
	unsigned int notices;
	enum drbd_asb policy[3];
	enum drbd_asb rr;
	bool unstable;
	bool peer_unstable;
	bool always;
	bool attach;
	bool dry_run;
	bool clear;
	enum drbd_demotion demotion;
	enum drbd_missed_end missed;
	bool lost;
	bool crash[2];
	char protocol;
	int proto;
};

#define XA "C=a B=c", "C=b B=c"
#define XD "C=a B=c H=d", "C=b B=e H=d"

static const struct hs_row rows[] = {
	{ "same", "C=a", "C=a", GO, "NS", EST },
	{ "just created", "C=JC", "C=JC", GO, "NS", EST },
	{ "source", "C=a B=b", "C=b", GO, "SB", WFS },
	{ "target", "C=b", "C=a B=b", GO, "TB", WFT },
	{ "unrelated", "C=a", "C=b", DISC, "UN" },
	{ "too old", "C=a B=b", "C=a", DISC, "P91", .proto = 90 },
	{ "dry run", "C=a B=b", "C=b", DISC, "SB", .dry_run = true },
	{ "dry run, missed finish", "C=a", "C=a", DISC, "NS", .dry_run = true,
		.missed = DRBD_MISSED_PEER, .bits = { 1, 0 }, .disk = { UTD, OUT } },
	/* bitmaps */
	{ "full sync", "C=a H=b", "C=b", GO, "SS", WFS, DRBD_BITMAP_SET },
	{ "full sync, target", "C=b", "C=a H=b", GO, "TS", WFT, DRBD_BITMAP_SET },
	{ "full sync, old source", "C=b", "C=a B=c H=b", GO, "TS", WFT, DRBD_BITMAP_SET,
		.proto = 123 },
	{ "full sync, no data there", "C=a", "C=JC", GO, "SS", WFS, DRBD_BITMAP_SET },
	{ "full sync, no data here", "C=JC", "C=a", GO, "TS", WFT, DRBD_BITMAP_SET_ALL },
	{ "third slot", "C=a n4=b", "C=b", GO, "SC(4)", WFS, DRBD_BITMAP_COPY },
	{ "third slot, target", "C=b", "C=a n4=b", GO, "TC(4)", WFT, DRBD_BITMAP_KEEP },
	/* missed end of a resync */
	{ "missed finish, no bits", "C=a", "C=a", RETRY, "RETRY", .missed = DRBD_MISSED_SOURCE,
		.proto = 123 },
	{ "missed finish", "C=a", "C=a", GO, "SB", WFS, .missed = DRBD_MISSED_SOURCE,
		.bits = { 1, 0 } },
	{ "missed finish, Outdated", "C=a", "C=a", GO, "NS", EST,
		.missed = DRBD_MISSED_SOURCE, .bits = { 1, 0 }, .disk = { OUT, UTD } },
	{ "peer missed finish", "C=a", "C=a", GO, "TB", WFT, .missed = DRBD_MISSED_PEER,
		.bits = { 1, 0 } },
	{ "peer missed finish, Outdated", "C=a", "C=a", GO, "NS", EST, .clear = true,
		.missed = DRBD_MISSED_PEER, .bits = { 1, 0 }, .disk = { UTD, OUT } },
	{ "peer missed finish, p123, Primary", "C=a", "C=a", DISC, "P124",
		.missed = DRBD_MISSED_PEER, .proto = 123, .role = { PRI, SEC } },
	{ "missed finish, peer is Primary", "C=a", "C=a", RETRY, "RETRY",
		.missed = DRBD_MISSED_SOURCE, .bits = { 1, 0 }, .role = { SEC, PRI } },
	{ "peer missed finish, Primary", "C=a", "C=a", RETRY, "RETRY",
		.missed = DRBD_MISSED_PEER, .bits = { 0, 1 }, .role = { PRI, SEC } },
	{ "peer missed finish, p101", "C=a B=b", "C=a", GO, "SB", WFS, .proto = 101,
		.bits = { 1, 0 }, .disk = { OUT, UTD } },
	{ "missed finish, p101", "C=a", "C=a B=b", GO, "TB", WFT, .proto = 101,
		.bits = { 1, 0 }, .disk = { UTD, OUT } },
	{ "p101, newer but Inconsistent", "C=a B=b", "C=b", GO, "TB", WFT, .proto = 101,
		.disk = { INC, UTD } },
	{ "p101, empty histories, Inconsistent", "C=a", "C=b", GO, "SS", WFS, DRBD_BITMAP_SET,
		.proto = 101, .disk = { UTD, INC } },
	{ "p101, third in the history", "C=a H=c,d,b", "C=b H=e", DISC, "UN", .proto = 101 },
	{ "p101, slot of another", "C=a n4=b H=c,d", "C=b H=e", DISC, "UN", .proto = 101 },
	/* disk states and reconciliation */
	{ "worse disk", "C=a", "C=a", GO, "SB", WFS, .disk = { UTD, INC } },
	{ "reconcile", "C=a", "C=a", GO, "SB", WFS, .lost = true, .bits = { 1, 0 } },
	{ "reconcile, attach", "C=a", "C=a", GO, "NS", EST, .lost = true, .bits = { 1, 0 },
		.attach = true },
	{ "if both failed", "C=a", "C=a", GO, "SF", WFS, .crash = { 1, 0 } },
	{ "if both failed, Primary there", "C=a", "C=a", GO, "SF", WFT, .crash = { 1, 0 },
		.role = { SEC, PRI } },
	/* split brain */
	{ "unresolved", XA, DISC, "XD", .notices = SB_NOTICE },
	{ "unstable", XA, GO, "NS", EST, .unstable = true },
	{ "unstable peer", XA, GO, "NS", EST, .peer_unstable = true, .disk = { OUT, UTD } },
	{ "unstable, more than a split brain", XD, DISC, "XD", .unstable = true,
		.notices = SB_NOTICE },
	{ "local", XA, GO, "TB", WFT, .policy = { DRBD_ASB_DISCARD_LOCAL },
		.notices = SB_SOLVED },
	{ "least changes", XA, GO, "SB", WFS, .policy = { DRBD_ASB_DISCARD_LEAST },
		.bits = { 2, 1 }, .notices = SB_SOLVED },
	{ "younger", "C=a B=c*", "C=b B=c", GO, "SB", WFS,
		.policy = { DRBD_ASB_DISCARD_YOUNGER }, .notices = SB_SOLVED },
	{ "younger, peer", "C=a B=c", "C=b B=c*", GO, "TB", WFT,
		.policy = { DRBD_ASB_DISCARD_YOUNGER }, .notices = SB_SOLVED },
	{ "not for this case", XA, DISC, "XD", .policy = { DRBD_ASB_CONSENSUS },
		.notices = SB_NOTICE | DRBD_HS_BAD_POLICY },
	{ "not always", XD, DISC, "XD", .policy = { DRBD_ASB_DISCARD_LOCAL },
		.notices = SB_NOTICE },
	{ "always", XD, GO, "TS", WFT, DRBD_BITMAP_SET, .policy = { DRBD_ASB_DISCARD_LOCAL },
		.always = true, .notices = SB_SOLVED },
	{ "to be demoted", XA, DEMOTE, "XA", .role = { PRI, SEC }, .bits = { 1, 1 },
		.policy = { DRBD_ASB_DISCARD_LOCAL, DRBD_ASB_CALL_HELPER },
		.notices = SB_SOLVED },
	{ "demoted", XA, GO, "TB", WFT, .role = { SEC, SEC }, .bits = { 1, 1 },
		.policy = { DRBD_ASB_DISCARD_LOCAL, DRBD_ASB_CALL_HELPER },
		.notices = SB_SOLVED, .demotion = DRBD_DEMOTION_DONE },
	{ "not demoted", XA, DISC, "XD", .role = { PRI, SEC }, .bits = { 1, 1 },
		.policy = { DRBD_ASB_DISCARD_LOCAL, DRBD_ASB_CALL_HELPER },
		.notices = SB_NOTICE | DRBD_HS_PRI_LOST_AFTER_SB,
		.demotion = DRBD_DEMOTION_FAILED },
	/* discard-my-data */
	{ "discard, ambiguous", XD, GO, "TS", WFT, DRBD_BITMAP_SET, .discard = { 1, 0 },
		.notices = SB_SOLVED },
	{ "discard at the peer", XA, GO, "SB", WFS, .discard = { 0, 1 }, .notices = SB_SOLVED },
	{ "discard, Inconsistent there", XA, DISC, "XD", .discard = { 1, 0 }, .disk = { UTD, INC },
		.notices = SB_NOTICE },
	{ "discard at the peer, Inconsistent", XA, DISC, "XD", .discard = { 0, 1 },
		.disk = { INC, UTD }, .notices = SB_NOTICE },
	{ "discard, Inconsistent", XA, GO, "TB", WFT, .discard = { 1, 0 }, .disk = { INC, UTD },
		.notices = SB_SOLVED },
	{ "discard on both", XA, DISC, "XD", .discard = { 1, 1 }, .notices = SB_NOTICE },
	{ "discard against the policy", XA, GO, "TB", WFT, .discard = { 1, 0 },
		.policy = { DRBD_ASB_DISCARD_REMOTE },
		.notices = SB_SOLVED | DRBD_HS_REVERTING },
	{ "discard newer data", "C=a B=b", "C=b", GO, "TB", WFT, .discard = { 1, 0 },
		.notices = DRBD_HS_REVERTING },
	{ "discard newer data, Inconsistent there", "C=a B=b", "C=b", GO, "SB", WFS,
		.discard = { 1, 0 }, .disk = { UTD, INC }, .notices = DRBD_HS_NOT_REVERTING },
	/* rr-conflict */
	{ "Primary as target", "C=b", "C=a B=b", DISC, "PD", .role = { PRI, SEC },
		.bits = { 0, 1 } },
	{ "Primary as target, helper", "C=b", "C=a B=b", DISC, "PD", .role = { PRI, SEC },
		.bits = { 0, 1 }, .rr = DRBD_ASB_CALL_HELPER, .notices = DRBD_HS_PRI_LOST },
	{ "Primary as target, retry", "C=b", "C=a B=b", RETRY, "PR", .role = { PRI, SEC },
		.bits = { 1, 0 }, .rr = DRBD_ASB_RETRY_CONNECT },
	{ "Primary attaches what is Outdated", "C=b", "C=a B=b", GO, "TB", WFT,
		.role = { PRI, SEC }, .bits = { 0, 1 }, .attach = true,
		.disk = { DRBD_D_CONSISTENT, UTD }, .own_disk = OUT },
	{ "Primary attaches what is Consistent", "C=b", "C=a B=b", DISC, "PD",
		.role = { PRI, SEC }, .bits = { 0, 1 }, .attach = true,
		.disk = { DRBD_D_CONSISTENT, UTD }, .own_disk = DRBD_D_CONSISTENT },
	{ "crashed source", "C=a", "C=a", GO, "TB", WFT, .role = { SEC, PRI }, .bits = { 1, 0 },
		.rr = DRBD_ASB_AUTO_DISCARD, .crash = { 1, 0 }, .protocol = 'A' },
	{ "crashed source, attach", "C=a", "C=a", GO, "SB", WFS, .role = { SEC, PRI },
		.bits = { 1, 0 }, .rr = DRBD_ASB_AUTO_DISCARD, .crash = { 1, 0 },
		.protocol = 'A', .attach = true },
};

KUNIT_ARRAY_PARAM_DESC(hs, rows, name);

static struct drbd_handshake *make_handshake(struct kunit *test, const struct hs_row *row)
{
	struct drbd_handshake *h = kunit_kzalloc(test, sizeof(*h), GFP_KERNEL);
	const struct vector v = {
		.self = row->self, .peer = row->peer, .missed = row->missed,
		.proto = row->proto, .protocol = row->protocol,
		.crash = { row->crash[0], row->crash[1] },
	};
	struct pair *p = make_pair(test, &v);

	KUNIT_ASSERT_NOT_NULL(test, h);
	h->c = p->c[0];
	h->c.comm.bits = row->bits[0];
	p->view[0].dirty_bits = row->bits[1];
	if (!row->peer_unstable)
		p->view[0].flags |= DRBD_UUID_FLAG_STABLE;
	if (row->discard[1])
		p->view[0].flags |= DRBD_UUID_FLAG_DISCARD_MY_DATA;
	if (row->discard[0])
		h->c.flags |= DRBD_UUID_FLAG_DISCARD_MY_DATA;
	h->c.comm.flags = h->c.flags;
	memcpy(h->sb.policy, row->policy, sizeof(row->policy));
	h->sb.always = row->always;
	h->lost = (struct drbd_lost_primary){ .sent = row->lost, .received = row->lost };
	h->rr_conflict = row->rr;
	h->role = row->role[0] ?: SEC;
	h->peer_role = row->role[1] ?: SEC;
	h->disk = row->disk[0] ?: UTD;
	h->own_disk = row->own_disk ?: h->disk;
	h->peer_disk = row->disk[1] ?: UTD;
	h->stable = !row->unstable;
	h->attach = row->attach;
	h->dry_run = row->dry_run;
	h->demotion = row->demotion;
	h->other_source = DRBD_NO_NODE;
	return h;
}

static void handshake_test(struct kunit *test)
{
	const struct hs_row *row = test->param_value;
	struct drbd_handshake *h = make_handshake(test, row);
	struct drbd_handshake_result r;

	drbd_uuid_handshake(h, &r);
	KUNIT_EXPECT_EQ(test, r.outcome, row->outcome);
	expect_decision(test, &r.d, row->strategy);
	KUNIT_EXPECT_EQ(test, r.repl, row->repl);
	KUNIT_EXPECT_EQ(test, r.bitmap.op, row->op);
	KUNIT_EXPECT_EQ(test, r.notices, row->notices);
	KUNIT_EXPECT_EQ(test, r.clear_slot, row->clear);
	KUNIT_EXPECT_EQ(test, r.d.reconcile, row->lost && !row->attach);
}

/* The peer is still at UUID b. Only the source sets all bits, and only if it must. */
static void handshake_missed_uuid_test(struct kunit *test)
{
	static const struct hs_row target = { "", "C=b", "C=a B=c H=b" };
	static const struct hs_row source = { "", "C=a B=c H=b", "C=b" };
	struct drbd_handshake *h = make_handshake(test, &source);
	struct drbd_uuids *ids = kunit_kmalloc(test, sizeof(*ids), GFP_KERNEL);
	struct drbd_handshake_result r;

	KUNIT_ASSERT_NOT_NULL(test, ids);
	*ids = *h->c.ids;
	h->c.ids = ids;
	drbd_uuid_handshake(h, &r);
	KUNIT_EXPECT_EQ(test, r.bitmap.op, DRBD_BITMAP_SET);

	ids->slots[h->c.peer].fallback = h->c.view->current_uuid;
	drbd_uuid_handshake(h, &r);
	KUNIT_EXPECT_EQ(test, r.bitmap.op, DRBD_BITMAP_KEEP);
	KUNIT_EXPECT_EQ(test, r.bitmap.slot_uuid, h->c.view->current_uuid);

	/* It has acked a later write, so this must be an old copy of its disk. */
	drbd_uuid_confirm(ids, ids->current_uuid, BIT(h->c.peer));
	drbd_uuid_handshake(h, &r);
	KUNIT_EXPECT_EQ(test, r.bitmap.op, DRBD_BITMAP_SET);

	drbd_uuid_handshake(make_handshake(test, &target), &r);
	KUNIT_EXPECT_EQ(test, r.repl, WFT);
	KUNIT_EXPECT_EQ(test, r.bitmap.op, DRBD_BITMAP_KEEP);
}

/* The UUID that the peer still has is only in a slot without a usable bitmap. */
static void handshake_fallback_in_slot_test(struct kunit *test)
{
	static const struct hs_row source = { "", "C=a B=c n4=b", "C=b" };
	struct drbd_handshake *h = make_handshake(test, &source);
	struct drbd_uuids *ids = kunit_kmalloc(test, sizeof(*ids), GFP_KERNEL);
	struct drbd_handshake_result r;

	KUNIT_ASSERT_NOT_NULL(test, ids);
	*ids = *h->c.ids;
	h->c.ids = ids;
	h->partial = BIT(4);
	drbd_uuid_handshake(h, &r);
	KUNIT_EXPECT_EQ(test, r.bitmap.op, DRBD_BITMAP_SET);

	ids->slots[h->c.peer].fallback = h->c.view->current_uuid;
	drbd_uuid_handshake(h, &r);
	KUNIT_EXPECT_EQ(test, r.bitmap.op, DRBD_BITMAP_KEEP);
	KUNIT_EXPECT_EQ(test, r.bitmap.slot_uuid, h->c.view->current_uuid);
}

/* We track the peer since UUID c, and others have resynced it to b. */
static void handshake_resynced_peer_test(struct kunit *test)
{
	static const struct {
		const char *peer;
		bool partial, csums;
		enum drbd_bitmap_op op;
	} peers[] = {
		{ "C=b H=c", false, false, DRBD_BITMAP_KEEP },
		{ "C=b H=c", true, false, DRBD_BITMAP_SET },
		{ "C=b H=c", false, true, DRBD_BITMAP_SET },
		/* b may have lost a split brain; both must track since c. */
		{ "C=b B=c", false, false, DRBD_BITMAP_KEEP },
		{ "C=b B=d H=c", false, false, DRBD_BITMAP_SET },
		/* b may be older than c. */
		{ "C=b H=d", false, false, DRBD_BITMAP_SET },
		{ "C=b H=c,b", false, false, DRBD_BITMAP_SET },
	};
	struct drbd_handshake_result r;
	int i;

	for (i = 0; i < ARRAY_SIZE(peers); i++) {
		const struct hs_row row = { "", "C=a B=c H=b", peers[i].peer };
		struct drbd_handshake *h = make_handshake(test, &row);

		h->partial = peers[i].partial ? BIT(h->c.peer) : 0;
		h->csums = peers[i].csums;
		drbd_uuid_handshake(h, &r);
		KUNIT_EXPECT_EQ_MSG(test, r.bitmap.op, peers[i].op, "row %d", i);
	}
}

/* With equal data, the peer's disk takes the local disk state. */
static void handshake_peer_disk_test(struct kunit *test)
{
	static const struct hs_row row = { "", "C=a", "C=a", .disk = { UTD, OUT } };
	static const struct hs_row split = { "", XA, .disk = { UTD, OUT }, .peer_unstable = true };
	static const struct {
		enum drbd_node_role role;
		enum drbd_disk own;
		bool stable;
		enum drbd_disk peer, result;
		enum drbd_repl repl;
	} rows[] = {
		{ SEC, UTD, true, OUT, UTD, EST },
		{ SEC, DRBD_D_CONSISTENT, true, OUT, DRBD_D_CONSISTENT, EST },
		{ SEC, OUT, true, OUT, OUT, EST },
		/* Not if this node is unstable or the data differs. */
		{ SEC, UTD, false, OUT, OUT, EST },
		{ SEC, UTD, true, INC, INC, WFS },
		/* Only a Primary makes a Consistent peer UpToDate. */
		{ SEC, UTD, true, DRBD_D_CONSISTENT, DRBD_D_CONSISTENT, EST },
		{ PRI, UTD, true, DRBD_D_CONSISTENT, UTD, EST },
	};
	struct drbd_handshake *h = make_handshake(test, &row);
	struct drbd_handshake_result r;
	int i;

	for (i = 0; i < ARRAY_SIZE(rows); i++) {
		h->role = rows[i].role;
		h->disk = rows[i].own;
		h->stable = rows[i].stable;
		h->peer_disk = rows[i].peer;
		drbd_uuid_handshake(h, &r);
		KUNIT_EXPECT_EQ_MSG(test, r.repl, rows[i].repl, "row %d", i);
		KUNIT_EXPECT_EQ_MSG(test, r.peer_disk, rows[i].result, "row %d", i);
	}
	/* A split brain that is put off needs no resync either. */
	drbd_uuid_handshake(make_handshake(test, &split), &r);
	KUNIT_EXPECT_EQ(test, r.repl, EST);
	KUNIT_EXPECT_EQ(test, r.peer_disk, OUT);
}

/* An apparent split brain with a sync target is retried without a helper. */
static void handshake_attach_meets_target_test(struct kunit *test)
{
	static const struct hs_row row = { "", XD, .attach = true, .disk = { INC, CON } };
	struct drbd_handshake *h = make_handshake(test, &row);
	struct drbd_handshake_result r;

	h->c.connecting = false;
	drbd_uuid_handshake(h, &r);
	KUNIT_EXPECT_EQ(test, r.notices, SB_NOTICE);
	h->c.flags |= DRBD_UUID_FLAG_SYNC_TARGET;
	drbd_uuid_handshake(h, &r);
	KUNIT_EXPECT_EQ(test, r.outcome, RETRY);
	KUNIT_EXPECT_EQ(test, r.notices, 0);
}

/* The peer never got UUID a. Only an attaching disk goes back from it. */
static void handshake_attach_unused_test(struct kunit *test)
{
	static const struct hs_row row = { "", "C=a H=c", "C=b B=c", .attach = true, .proto = 124,
					   .own_disk = DRBD_D_NEGOTIATING };
	struct drbd_handshake *h = make_handshake(test, &row);
	struct drbd_uuids *ids = (struct drbd_uuids *)h->c.ids;
	struct drbd_handshake_result r;

	h->c.connecting = false;
	drbd_uuid_handshake(h, &r);
	KUNIT_EXPECT_EQ(test, r.notices, SB_NOTICE);
	ids->slots[h->c.peer].confirmed = ids->history[0];
	drbd_uuid_handshake(h, &r);
	KUNIT_EXPECT_EQ(test, r.outcome, RETRY);
	KUNIT_EXPECT_EQ(test, r.d.fix, DRBD_FIX_REVERT_SELF);
	h->own_disk = UTD;
	drbd_uuid_handshake(h, &r);
	KUNIT_EXPECT_EQ(test, r.d.fix, DRBD_FIX_NONE);
}

/* Likewise if the Primary that has taken over has no generation of its own yet. */
static void handshake_attach_idle_primary_test(struct kunit *test)
{
	static const struct hs_row row = { "", "C=a H=c", "C=c", .attach = true, .proto = 124,
					   .own_disk = DRBD_D_NEGOTIATING, .role = { SEC, PRI } };
	struct drbd_handshake *h = make_handshake(test, &row);
	struct drbd_uuids *ids = (struct drbd_uuids *)h->c.ids;
	struct drbd_handshake_result r;

	h->c.connecting = false;
	ids->slots[h->c.peer].confirmed = ids->history[0];
	drbd_uuid_handshake(h, &r);
	KUNIT_EXPECT_EQ(test, r.outcome, RETRY);
	KUNIT_EXPECT_EQ(test, r.d.fix, DRBD_FIX_REVERT_SELF);
}

/* Nor does an unused generation replace the good disk of a Secondary. */
static void handshake_attach_good_secondary_test(struct kunit *test)
{
	static const struct hs_row attaching = { "", "C=a H=c", "C=c", .attach = true,
						 .proto = 124, .own_disk = DRBD_D_NEGOTIATING };
	static const struct hs_row good = { "", "C=c", "C=a H=c", .attach = true, .proto = 124,
					    .own_disk = UTD };
	struct drbd_handshake *h = make_handshake(test, &attaching);
	struct drbd_uuids *ids = (struct drbd_uuids *)h->c.ids;
	struct drbd_handshake_result r;

	h->c.connecting = false;
	ids->slots[h->c.peer].confirmed = ids->history[0];
	drbd_uuid_handshake(h, &r);
	KUNIT_EXPECT_EQ(test, r.d.fix, DRBD_FIX_REVERT_SELF);
	/* An Inconsistent disk may have writes of a later generation. */
	h->disk = INC;
	/* That matters if it has voted for them, and a third disk has them. */
	h->sb.quorum = true;
	ids->slots[7].flags |= DRBD_MDF_HAVE_BITMAP;
	drbd_uuid_handshake(h, &r);
	KUNIT_EXPECT_EQ(test, r.d.fix, DRBD_FIX_NONE);

	h = make_handshake(test, &good);
	h->c.connecting = false;
	drbd_uuid_handshake(h, &r);
	KUNIT_EXPECT_EQ(test, r.outcome, RETRY);
	KUNIT_EXPECT_EQ(test, r.notices, DRBD_HS_MAYBE_UNUSED);
}

/* The peer follows a Primary. Our UUID is only unused if that is another one. */
static void handshake_uuid_in_transit_test(struct kunit *test)
{
	static const struct hs_row row = { "", "C=a H=c", "C=c", .proto = 124 };
	struct drbd_handshake *h = make_handshake(test, &row);
	struct drbd_peer_uuids *view = (struct drbd_peer_uuids *)h->c.view;
	struct drbd_uuids *ids = (struct drbd_uuids *)h->c.ids;
	struct drbd_handshake_result r;

	view->flags &= ~DRBD_UUID_FLAG_STABLE;
	ids->slots[h->c.peer].confirmed = ids->history[0];
	drbd_uuid_handshake(h, &r);
	KUNIT_EXPECT_EQ(test, r.d.fix, DRBD_FIX_REVERT_SELF);
	h->uuid_in_transit = true;
	drbd_uuid_handshake(h, &r);
	KUNIT_EXPECT_EQ(test, r.d.fix, DRBD_FIX_NONE);
}

/* A peer that does not go back is only waited for until @revert_overdue. */
static void handshake_unused_wait_test(struct kunit *test)
{
	static const struct hs_row split = { "", "C=b B=c", "C=a H=c", .proto = 124 };
	static const struct hs_row idle = { "", "C=c", "C=a H=c", .proto = 124,
					    .own_disk = UTD, .role = { PRI, SEC } };
	static const struct hs_row source = { "", "C=a B=c", "C=c", .proto = 124 };
	struct drbd_handshake *h = make_handshake(test, &split);
	struct drbd_handshake_result r;

	drbd_uuid_handshake(h, &r);
	KUNIT_EXPECT_EQ(test, r.outcome, RETRY);
	h->revert_overdue = true;
	drbd_uuid_handshake(h, &r);
	KUNIT_EXPECT_EQ(test, r.outcome, DRBD_OUTCOME_DISCONNECT);
	KUNIT_EXPECT_EQ(test, r.notices, SB_NOTICE);

	h = make_handshake(test, &idle);
	drbd_uuid_handshake(h, &r);
	KUNIT_EXPECT_EQ(test, r.outcome, RETRY);
	h->revert_overdue = true;
	drbd_uuid_handshake(h, &r);
	KUNIT_EXPECT_EQ(test, r.d.strategy, DRBD_PRIMARY_DISCONNECT);

	h = make_handshake(test, &source);
	drbd_uuid_handshake(h, &r);
	KUNIT_EXPECT_EQ(test, r.repl, WFS);
	h->defer_resync = true;
	drbd_uuid_handshake(h, &r);
	KUNIT_EXPECT_EQ(test, r.outcome, RETRY);
	KUNIT_EXPECT_EQ(test, r.notices, DRBD_HS_MAYBE_UNUSED);

	((struct drbd_peer_uuids *)h->c.view)->flags |= DRBD_UUID_FLAG_SYNC_TARGET;
	drbd_uuid_handshake(h, &r);
	KUNIT_EXPECT_EQ(test, r.outcome, RETRY);
	h->defer_resync = false;
	drbd_uuid_handshake(h, &r);
	KUNIT_EXPECT_EQ(test, r.repl, WFS);
}

/* A disk that cannot tell whether its generation is unused waits for one that can. */
static void handshake_unused_copy_test(struct kunit *test)
{
	static const struct hs_row split = { "", "C=a H=c", "C=b B=c", .proto = 124 };
	struct drbd_handshake *h = make_handshake(test, &split);
	struct drbd_handshake_result r;

	drbd_uuid_handshake(h, &r);
	KUNIT_EXPECT_EQ(test, r.outcome, DRBD_OUTCOME_DISCONNECT);
	h->sb.quorum = true;
	drbd_uuid_handshake(h, &r);
	KUNIT_EXPECT_EQ(test, r.outcome, RETRY);
	KUNIT_EXPECT_EQ(test, r.d.fix, DRBD_FIX_NONE);
	h->revert_overdue = true;
	drbd_uuid_handshake(h, &r);
	KUNIT_EXPECT_EQ(test, r.outcome, DRBD_OUTCOME_DISCONNECT);
}

/* A third disk is waited for without a limit, unless both have a weak quorum. */
static void handshake_weak_quorum_wait_test(struct kunit *test)
{
	static const struct hs_row split = { "", "C=b H=c n1=0", "C=a H=c n1=0", .proto = 124 };
	struct drbd_handshake *h = make_handshake(test, &split);
	struct drbd_handshake_result r;

	h->sb.quorum = true;
	h->sb.quorate = true;
	h->sb.peer_quorate = true;
	h->revert_overdue = true;
	drbd_uuid_handshake(h, &r);
	KUNIT_EXPECT_EQ(test, r.outcome, RETRY);
	h->weak_quorum = true;
	drbd_uuid_handshake(h, &r);
	KUNIT_EXPECT_EQ(test, r.outcome, DRBD_OUTCOME_DISCONNECT);
	KUNIT_EXPECT_EQ(test, r.notices, SB_NOTICE);
	h->sb.peer_quorate = false;
	drbd_uuid_handshake(h, &r);
	KUNIT_EXPECT_EQ(test, r.outcome, RETRY);
	h->sb.peer_quorate = true;
	h->revert_overdue = false;
	drbd_uuid_handshake(h, &r);
	KUNIT_EXPECT_EQ(test, r.outcome, RETRY);
}

/* When that wait ends in a tie, a policy could prefer the unused generation. */
static void handshake_weak_quorum_policy_test(struct kunit *test)
{
	static const struct hs_row split = { "", "C=b B=c n1=0", "C=a B=c n1=0", .proto = 124,
					     .policy = { DRBD_ASB_DISCARD_LOCAL } };
	struct drbd_handshake *h = make_handshake(test, &split);
	struct drbd_handshake_result r;

	h->revert_overdue = true;
	drbd_uuid_handshake(h, &r);
	KUNIT_EXPECT_EQ(test, r.notices, SB_SOLVED);
	h->sb.quorum = true;
	h->sb.quorate = true;
	h->sb.peer_quorate = true;
	h->weak_quorum = true;
	drbd_uuid_handshake(h, &r);
	KUNIT_EXPECT_EQ(test, r.outcome, DRBD_OUTCOME_DISCONNECT);
	KUNIT_EXPECT_EQ(test, r.notices, SB_NOTICE);
}

/* A weak quorum or a second Primary only prevents a revert with a third disk. */
static void handshake_two_disks_test(struct kunit *test)
{
	static const struct hs_row row = { "", "C=a H=c", "C=b B=c", .proto = 124 };
	struct drbd_handshake_result r;
	int weak;

	for (weak = 0; weak < 2; weak++) {
		struct drbd_handshake *h = make_handshake(test, &row);
		struct drbd_uuids *ids = (struct drbd_uuids *)h->c.ids;

		ids->slots[h->c.peer].confirmed = ids->history[0];
		h->two_primaries = !weak;
		h->weak_quorum = weak;
		h->sb.quorum = weak;
		h->sb.quorate = weak;
		h->sb.peer_quorate = weak;
		drbd_uuid_handshake(h, &r);
		KUNIT_EXPECT_EQ(test, r.d.fix, DRBD_FIX_NONE);
		h->two_disks = true;
		drbd_uuid_handshake(h, &r);
		KUNIT_EXPECT_EQ(test, r.d.fix, DRBD_FIX_REVERT_SELF);
		h->c.wire_protocol = 'A';
		drbd_uuid_handshake(h, &r);
		KUNIT_EXPECT_EQ(test, r.d.fix, DRBD_FIX_NONE);
	}
}

/* The peer has got one of two unconfirmed generations, which is in a slot. */
static void handshake_revert_two_test(struct kunit *test)
{
	static const struct hs_row row = { "", "C=a H=c", "C=b H=c", .proto = 124 };
	struct drbd_handshake *h = make_handshake(test, &row);
	struct drbd_peer_uuids *view = (struct drbd_peer_uuids *)h->c.view;
	struct drbd_uuids *ids = (struct drbd_uuids *)h->c.ids;
	int third = DRBD_NODES - 1;

	ids->slots[third].uuid = view->current_uuid;
	ids->slots[h->c.peer].confirmed = ids->history[0];
	drbd_uuid_compare_fix(ids, view, h->c.peer, DRBD_FIX_REVERT_SELF, 0);
	KUNIT_EXPECT_TRUE(test, drbd_uuid_equal(ids->current_uuid, view->history[0]));
	KUNIT_EXPECT_EQ(test, ids->slots[third].uuid, 0);
}

/* The same, but it is in the history. The next comparison is no split brain. */
static void handshake_revert_history_test(struct kunit *test)
{
	static const struct hs_row row = { "", "C=a H=b,c", "C=b H=c", .proto = 124 };
	struct drbd_handshake *h = make_handshake(test, &row);
	struct drbd_peer_uuids *view = (struct drbd_peer_uuids *)h->c.view;
	struct drbd_uuids *ids = (struct drbd_uuids *)h->c.ids;
	struct drbd_uuid_decision d;

	ids->slots[h->c.peer].confirmed = ids->history[1];
	drbd_uuid_compare_fix(ids, view, h->c.peer, DRBD_FIX_REVERT_SELF, 0);
	h->c.self = ids->current_uuid;
	h->c.sent = false;
	drbd_uuid_compare(&h->c, &d);
	expect_decision(test, &d, "TS");
}

/* The peer never got UUID a. A fenced disk does not pass it on. */
static void handshake_fenced_unused_test(struct kunit *test)
{
	static const struct hs_row row = { "", "C=a H=c", "C=c", .proto = 124,
					   .disk = { DRBD_D_OUTDATED, DRBD_D_OUTDATED } };
	struct drbd_handshake *h = make_handshake(test, &row);
	struct drbd_uuids *ids = (struct drbd_uuids *)h->c.ids;
	struct drbd_handshake_result r;

	h->c.connecting = true;
	ids->slots[h->c.peer].confirmed = ids->history[0];
	/* Without a crash, the disk may yet recover with that UUID. */
	drbd_uuid_handshake(h, &r);
	KUNIT_EXPECT_EQ(test, r.repl, WFS);
	h->crashed = true;
	drbd_uuid_handshake(h, &r);
	KUNIT_EXPECT_EQ(test, r.d.fix, DRBD_FIX_REVERT_SELF);
	/* Nor does the vote of a third node keep it from going back. */
	h->sb.quorum = true;
	h->sb.quorate = true;
	drbd_uuid_handshake(h, &r);
	KUNIT_EXPECT_EQ(test, r.d.fix, DRBD_FIX_REVERT_SELF);
	/* An Inconsistent disk takes writes without adopting their UUID. */
	h->peer_disk = DRBD_D_INCONSISTENT;
	drbd_uuid_handshake(h, &r);
	KUNIT_EXPECT_EQ(test, r.repl, WFS);
}

/* The peer never got UUID a. An invalidated disk does not become its source. */
static void handshake_invalidated_unused_test(struct kunit *test)
{
	static const struct hs_row row = { "", "C=a H=c", "C=c", .proto = 124,
					   .disk = { INC, UTD } };
	struct drbd_handshake *h = make_handshake(test, &row);
	struct drbd_uuids *ids = (struct drbd_uuids *)h->c.ids;
	struct drbd_handshake_result r;

	h->c.connecting = true;
	ids->slots[h->c.peer].confirmed = ids->history[0];
	ids->slots[7].flags |= DRBD_MDF_HAVE_BITMAP;
	/* Without quorum, no Inconsistent disk does. */
	drbd_uuid_handshake(h, &r);
	KUNIT_EXPECT_EQ(test, r.d.fix, DRBD_FIX_REVERT_SELF);
	/* A good third disk resyncs ours instead, unless it lacks that UUID too. */
	h->has_data = true;
	drbd_uuid_handshake(h, &r);
	KUNIT_EXPECT_EQ(test, r.d.fix, DRBD_FIX_NONE);
	h->peers_lack_uuid = true;
	drbd_uuid_handshake(h, &r);
	KUNIT_EXPECT_EQ(test, r.d.fix, DRBD_FIX_REVERT_SELF);
	h->sb.quorum = true;
	h->peer_included = true;
	drbd_uuid_handshake(h, &r);
	KUNIT_EXPECT_EQ(test, r.d.fix, DRBD_FIX_REVERT_SELF);
	/* It may have voted for writes that only the third disk has. */
	h->peer_included = false;
	drbd_uuid_handshake(h, &r);
	KUNIT_EXPECT_EQ(test, r.d.fix, DRBD_FIX_NONE);
	ids->invalidated = true;
	drbd_uuid_handshake(h, &r);
	KUNIT_EXPECT_EQ(test, r.d.fix, DRBD_FIX_REVERT_SELF);
	/* Quorum does not protect data that the administrator has given up. */
	h->sb.quorate = true;
	drbd_uuid_handshake(h, &r);
	KUNIT_EXPECT_EQ(test, r.d.fix, DRBD_FIX_REVERT_SELF);
}

static void handshake_last_disk_test(struct kunit *test)
{
	struct drbd_uuid_env *env = kunit_kzalloc(test, sizeof(*env), GFP_KERNEL);
	unsigned int i;

	KUNIT_ASSERT_NOT_NULL(test, env);
	env->role = SEC;
	env->disk = UTD;
	/*
	 * They connect if there is no Primary (bit 0), if it has a disk (bit
	 * 1), or if the peer is connected to it (bit 2).
	 */
	for (i = 0; i < 8; i++) {
		const struct hs_row row = { "", "C=a", "C=a", .crash = { 0, 1 },
					    .peer_unstable = i & 4 };
		struct drbd_handshake *h = make_handshake(test, &row);
		struct drbd_handshake_result r;

		env->peer[2] = (struct drbd_uuid_peer) {
			.configured = true, .repl = EST, .role = i & 1 ? SEC : PRI,
			.disk = i & 2 ? UTD : DRBD_D_DISKLESS,
		};
		h->c.connecting = true;
		h->last_disk = drbd_uuid_last_disk(env);
		drbd_uuid_handshake(h, &r);
		KUNIT_EXPECT_EQ_MSG(test, r.outcome, i ? GO : RETRY, "case %u", i);
	}
}

/* Of two diverged Secondaries, the one that does not follow a Primary (bit 0) is outdated first. */
static void handshake_unstable_split_test(struct kunit *test)
{
	unsigned int i;

	for (i = 0; i < 2; i++) {
		const struct hs_row row = { "", XA, .unstable = !i, .peer_unstable = i };
		struct drbd_handshake *h = make_handshake(test, &row);
		struct drbd_handshake_result r;

		drbd_uuid_handshake(h, &r);
		KUNIT_EXPECT_EQ_MSG(test, r.outcome, i ? RETRY : GO, "case %u", i);
		KUNIT_EXPECT_EQ_MSG(test, r.outdate, i, "case %u", i);
	}
}

/* A diverged Primary gives up on an unstable peer if overdue (bit 0) without quorum (bit 1). */
static void handshake_split_limit_test(struct kunit *test)
{
	const struct hs_row row = { "", XA, .role = { PRI, SEC }, .peer_unstable = true };
	unsigned int i;

	for (i = 0; i < 4; i++) {
		struct drbd_handshake *h = make_handshake(test, &row);
		struct drbd_handshake_result r;

		h->revert_overdue = i & 1;
		h->sb.quorum = i & 2;
		drbd_uuid_handshake(h, &r);
		KUNIT_EXPECT_EQ_MSG(test, r.outcome, i == 1 ? DISC : RETRY, "case %u", i);
		KUNIT_EXPECT_EQ_MSG(test, !!(r.notices & DRBD_HS_UNSTABLE_SPLIT), !i, "case %u", i);
	}
}

/* A third disk (bit 0) delays the report at first (bit 1), or next to a Primary (bit 2). */
static void handshake_crossed_test(struct kunit *test)
{
	unsigned int i;

	for (i = 0; i < 8; i++) {
		const struct hs_row row = { "", XD, .disk = { OUT, OUT }, .peer_unstable = i & 4 };
		struct drbd_handshake *h = make_handshake(test, &row);
		struct drbd_peer_uuids *view = kunit_kzalloc(test, sizeof(*view), GFP_KERNEL);
		struct drbd_uuids *ids = kunit_kzalloc(test, sizeof(*ids), GFP_KERNEL);
		struct drbd_handshake_result r;

		KUNIT_ASSERT_TRUE(test, view && ids);
		*ids = *h->c.ids;
		*view = *h->c.view;
		ids->slots[5].flags = i & 1 ? DRBD_MDF_HAVE_BITMAP : 0;
		view->bitmap[5] = 0;
		h->c.ids = ids;
		h->c.view = view;
		h->c.connecting = true;
		h->two_primaries = true;
		h->early = i & 2;
		drbd_uuid_handshake(h, &r);
		KUNIT_EXPECT_EQ_MSG(test, r.outcome, i & 1 && i & 6 ? RETRY : DISC, "case %u", i);
		h->revert_overdue = true;
		drbd_uuid_handshake(h, &r);
		KUNIT_EXPECT_EQ_MSG(test, r.outcome, DISC, "case %u, overdue", i);
	}
}

/* A newer peer waits if it has bits (bit 0), or for the last disk (bit 1). */
static void handshake_newer_peer_test(struct kunit *test)
{
	unsigned int i;

	for (i = 0; i < 4; i++) {
		const struct hs_row row = { "", "C=b", "C=a B=b", .unstable = true,
					    .bits = { 0, i & 1 } };
		struct drbd_handshake *h = make_handshake(test, &row);
		struct drbd_handshake_result r;

		h->c.connecting = true;
		h->last_disk = i & 2;
		drbd_uuid_handshake(h, &r);
		KUNIT_EXPECT_EQ_MSG(test, r.outcome, i ? RETRY : GO, "case %u", i);
	}
}

/* On a tie, no target connects as a source, and no source follows an attach. */
static void handshake_ring_test(struct kunit *test)
{
	static const struct hs_row ring[] = {
		{ "source", "C=a", "C=a", RETRY, .crash = { 1, 0 } },
		{ "outdated", "C=a", "C=a", RETRY, .crash = { 1, 0 },
		  .disk = { OUT, OUT } },
		{ "target", "C=a", "C=a", GO, .crash = { 0, 1 } },
		{ "newer", "C=a B=b", "C=b", GO },
		{ "inconsistent", "C=a", "C=a", GO, .disk = { UTD, INC } },
		{ "attach, target", "C=a", "C=a", RETRY, .crash = { 0, 1 },
		  .attach = true },
		{ "attach, source", "C=a", "C=a", GO, .crash = { 1, 0 },
		  .attach = true },
		{ "attach, Primary", "C=a", "C=a", GO, .crash = { 0, 1 },
		  .attach = true, .role = { SEC, PRI } },
	};
	const struct hs_row *row;

	for (row = ring; row < ring + ARRAY_SIZE(ring); row++) {
		struct drbd_handshake *h = make_handshake(test, row);
		struct drbd_handshake_result r;

		h->c.connecting = !row->attach;
		h->is_source = row->attach;
		h->is_target = !row->attach;
		drbd_uuid_handshake(h, &r);
		KUNIT_EXPECT_EQ_MSG(test, r.outcome, row->outcome, "%s",
				    row->name);
		/* A resync in the other direction is no obstacle. */
		swap(h->is_source, h->is_target);
		drbd_uuid_handshake(h, &r);
		KUNIT_EXPECT_EQ_MSG(test, r.outcome, GO, "%s", row->name);
	}
}

/*
 * Connected nodes compare again. @strategy and @repl are expected after an
 * unstable period, @diskless_* for a diskless Primary.
 */
struct now_row {
	const char *name;
	const char *self;
	const char *peer;
	enum drbd_disk disk[2];
	const char *strategy;
	enum drbd_repl repl;
	const char *diskless_strategy;
	enum drbd_repl diskless_repl;
	bool discharge;
	bool take_disk;
	enum drbd_node_role role[2];
};

#define OFF DRBD_R_OFF

static const struct now_row nows[] = {
	{ "same", "C=a", "C=a", { UTD, UTD }, "NS", OFF, "NS", OFF },
	{ "source", "C=a B=b", "C=b", { UTD, OUT }, "SB", WFS, "SB", WFS },
	{ "target", "C=b", "C=a B=b", { OUT, UTD }, "TB", WFT, "TB", WFT },
	{ "disk states", "C=a", "C=a", { UTD, INC }, "NS", OFF, "SB", WFS },
	{ "split brain, source", XA, { UTD, OUT }, "SB", WFS, "XA", OFF },
	{ "split brain, target", XA, { OUT, UTD }, "TB", WFT, "XA", OFF },
	{ "split brain, both UpToDate", XA, { UTD, UTD }, "XA", OFF, "XA", OFF },
	{ "split brain, none UpToDate", XA, { OUT, CON }, "XA", OFF, "XA", OFF },
	{ "more than a split brain", XD, { OUT, UTD }, "XD", OFF, "XD", OFF },
	{ "Consistent", "C=a", "C=a", { CON, UTD }, "NS", OFF, "NS", OFF, true, false },
	{ "Consistent, peer as well", "C=a", "C=a", { CON, CON }, "NS", OFF, "NS", OFF },
	{ "Outdated", "C=a", "C=a", { OUT, CON }, "NS", OFF, "NS", OFF, false, true },
	{ "Primary as target", "C=b", "C=a B=b", { UTD, UTD }, "TB", OFF, "TB", OFF,
		.role = { PRI, SEC } },
	{ "Primary as target, without data", "C=b", "C=a B=b", { OUT, UTD }, "TB", WFT, "TB", WFT,
		.role = { PRI, SEC } },
	{ "Primary as target there", "C=a B=b", "C=b", { UTD, UTD }, "SB", OFF, "SB", OFF,
		.role = { SEC, PRI } },
	{ "Primary as source", "C=a B=b", "C=b", { UTD, UTD }, "SB", WFS, "SB", WFS,
		.role = { PRI, SEC } },
	{ "Outdated, peer UpToDate", "C=a", "C=a", { OUT, UTD }, "NS", OFF, "NS", OFF, true, true },
	{ "Outdated, peer as well", "C=a", "C=a", { OUT, OUT }, "NS", OFF, "NS", OFF },
};

KUNIT_ARRAY_PARAM_DESC(now, nows, name);

static void handshake_now_test(struct kunit *test)
{
	const struct now_row *row = test->param_value;
	const struct hs_row hs = {
		.self = row->self, .peer = row->peer, .disk = { row->disk[0], row->disk[1] },
		.role = { row->role[0], row->role[1] },
	};
	struct drbd_handshake *h = make_handshake(test, &hs);
	struct drbd_compare_now r;

	h->c.connecting = false;
	drbd_uuid_compare_now(h, DRBD_COMPARE_AFTER_UNSTABLE, &r);
	expect_decision(test, &r.d, row->strategy);
	KUNIT_EXPECT_EQ(test, r.repl, row->repl);
	KUNIT_EXPECT_EQ(test, r.discharge, row->discharge);
	KUNIT_EXPECT_EQ(test, r.take_disk, row->take_disk);
	KUNIT_EXPECT_EQ(test, r.bitmap.op, DRBD_BITMAP_KEEP);
	drbd_uuid_compare_now(h, DRBD_COMPARE_DISKLESS_PRIMARY, &r);
	expect_decision(test, &r.d, row->diskless_strategy);
	KUNIT_EXPECT_EQ(test, r.repl, row->diskless_repl);
}

/* Being newer than a Primary's disk is not enough. */
static void handshake_left_behind_test(struct kunit *test)
{
	struct drbd_peer_uuids *lost = kunit_kzalloc(test, sizeof(*lost), GFP_KERNEL);
	struct drbd_uuid_env *env = kunit_kzalloc(test, sizeof(*env), GFP_KERNEL);

	KUNIT_ASSERT_TRUE(test, lost && env);
	env->peer[0].uuids = lost;
	lost->current_uuid = 0x300;
	lost->bitmap[2] = 0x100;
	lost->bitmap[3] = 0x200;
	KUNIT_EXPECT_TRUE(test, drbd_uuid_left_behind(env, 2, 0x100));
	/* resynced by node 3 */
	KUNIT_EXPECT_TRUE(test, drbd_uuid_left_behind(env, 2, 0x200));
	KUNIT_EXPECT_FALSE(test, drbd_uuid_left_behind(env, 2, 0x300));
	KUNIT_EXPECT_FALSE(test, drbd_uuid_left_behind(env, 2, 0x400));
	/* The last UUID was meant for node 4, so it is unused without that. */
	KUNIT_EXPECT_FALSE(test, drbd_uuid_left_behind(env, 4, 0x200));
	lost->bitmap[4] = 0x300;
	KUNIT_EXPECT_FALSE(test, drbd_uuid_left_behind(env, 4, 0x200));
}

static void handshake_peer_lags_test(struct kunit *test)
{
	const struct hs_row hs = {
		.self = "C=a", .peer = "C=b B=a", .disk = { DRBD_D_INCONSISTENT, UTD },
		.role = { DRBD_ROLE_PRIMARY, DRBD_ROLE_SECONDARY },
	};
	struct drbd_handshake *h = make_handshake(test, &hs);
	struct drbd_handshake_result r;

	drbd_uuid_handshake(h, &r);
	KUNIT_EXPECT_EQ(test, r.outcome, DRBD_OUTCOME_CONNECT);
	h->peer_lags = true;
	drbd_uuid_handshake(h, &r);
	KUNIT_EXPECT_EQ(test, r.outcome, DRBD_OUTCOME_RETRY);
	/* That disk is being attached. */
	h->disk = DRBD_D_CONSISTENT;
	h->own_disk = DRBD_D_NEGOTIATING;
	drbd_uuid_handshake(h, &r);
	KUNIT_EXPECT_EQ(test, r.outcome, DRBD_OUTCOME_RETRY);
}

static void handshake_peer_forks_test(struct kunit *test)
{
	const struct hs_row hs = { .self = "C=a", .peer = "C=b B=a", .disk = { OUT, UTD } };
	const struct hs_row same = { .self = "C=a", .peer = "C=a", .disk = { OUT, UTD } };
	struct drbd_handshake *h = make_handshake(test, &hs);
	struct drbd_handshake_result r;

	drbd_uuid_handshake(h, &r);
	KUNIT_EXPECT_EQ(test, r.outcome, DRBD_OUTCOME_CONNECT);
	h->peer_forks = true;
	drbd_uuid_handshake(h, &r);
	KUNIT_EXPECT_EQ(test, r.outcome, DRBD_OUTCOME_RETRY);

	/* Likewise for a peer with the old data of this disk */
	h = make_handshake(test, &same);
	drbd_uuid_handshake(h, &r);
	KUNIT_EXPECT_EQ(test, r.outcome, DRBD_OUTCOME_CONNECT);
	h->peer_forks = true;
	drbd_uuid_handshake(h, &r);
	KUNIT_EXPECT_EQ(test, r.outcome, DRBD_OUTCOME_RETRY);
}

/* With a Primary connected, a Consistent peer's state is not taken. */
static void handshake_take_disk_test(struct kunit *test)
{
	const struct hs_row hs = {
		.self = "C=a", .peer = "C=a", .disk = { OUT, CON }, .unstable = true,
	};
	struct drbd_handshake *h = make_handshake(test, &hs);
	struct drbd_compare_now r;

	h->c.connecting = false;
	drbd_uuid_compare_now(h, DRBD_COMPARE_AFTER_UNSTABLE, &r);
	KUNIT_EXPECT_FALSE(test, r.take_disk);
	h->peer_disk = UTD;
	drbd_uuid_compare_now(h, DRBD_COMPARE_AFTER_UNSTABLE, &r);
	KUNIT_EXPECT_TRUE(test, r.take_disk);
	/* Its last source may have had other data of that generation. */
	h->c.comm.bits = 1;
	drbd_uuid_compare_now(h, DRBD_COMPARE_AFTER_UNSTABLE, &r);
	KUNIT_EXPECT_FALSE(test, r.take_disk);
}

/*
 * Both are Outdated and the peer claims lost quorum; if it requests a resync,
 * this node is the source.
 */
static void handshake_asked_test(struct kunit *test)
{
	const struct hs_row hs = { .self = "C=a", .peer = "C=a", .disk = { OUT, OUT } };
	struct drbd_handshake *h = make_handshake(test, &hs);
	struct drbd_compare_now r;

	h->c.connecting = false;
	((struct drbd_peer_uuids *)h->c.view)->flags |= DRBD_UUID_FLAG_PRIMARY_LOST_QUORUM;
	drbd_uuid_compare_now(h, DRBD_COMPARE_DISKLESS_PRIMARY, &r);
	KUNIT_EXPECT_EQ(test, r.repl, WFT);
	drbd_uuid_compare_now(h, DRBD_COMPARE_REQUESTED, &r);
	KUNIT_EXPECT_EQ(test, r.repl, WFS);
	/* a peer that answers this way has the better disk */
	h->peer_disk = UTD;
	drbd_uuid_compare_now(h, DRBD_COMPARE_REQUESTED, &r);
	KUNIT_EXPECT_EQ(test, r.repl, WFT);
}

/* The would-be target has crashed as a Primary. */
static void handshake_now_crashed_test(struct kunit *test)
{
	struct hs_row hs = { .self = XA, .disk = { OUT, UTD }, .crash = { true, false } };
	struct drbd_handshake *h = make_handshake(test, &hs);
	struct drbd_uuid_slot *third = &((struct drbd_uuids *)h->c.ids)->slots[4];
	u64 *theirs = &((struct drbd_peer_uuids *)h->c.view)->bitmap[4];
	u64 common = h->c.ids->slots[h->c.peer].uuid;
	struct drbd_compare_now r;

	h->c.connecting = false;
	drbd_uuid_compare_now(h, DRBD_COMPARE_AFTER_UNSTABLE, &r);
	KUNIT_EXPECT_TRUE(test, r.reconnect);
	KUNIT_EXPECT_EQ(test, r.repl, OFF);
	/* Quorum does not help if no other disk shares its generation. */
	h->sb.quorum = true;
	drbd_uuid_compare_now(h, DRBD_COMPARE_AFTER_UNSTABLE, &r);
	KUNIT_EXPECT_TRUE(test, r.reconnect);
	/* Nor if the disk that does has confirmed it, or its predecessor. */
	third->flags = DRBD_MDF_HAVE_BITMAP;
	*theirs = 0;
	drbd_uuid_compare_now(h, DRBD_COMPARE_AFTER_UNSTABLE, &r);
	KUNIT_EXPECT_TRUE(test, r.reconnect);
	third->confirmed = 0x1000;
	drbd_uuid_compare_now(h, DRBD_COMPARE_AFTER_UNSTABLE, &r);
	KUNIT_EXPECT_TRUE(test, r.reconnect);
	/* Nor if the peer has left that disk behind, or does not know it. */
	third->confirmed = common;
	*theirs = common;
	drbd_uuid_compare_now(h, DRBD_COMPARE_AFTER_UNSTABLE, &r);
	KUNIT_EXPECT_TRUE(test, r.reconnect);
	*theirs = DRBD_UUID_UNKNOWN;
	drbd_uuid_compare_now(h, DRBD_COMPARE_AFTER_UNSTABLE, &r);
	KUNIT_EXPECT_TRUE(test, r.reconnect);
	/* If it has followed the peer for some time, no write has completed. */
	*theirs = 0x2000;
	drbd_uuid_compare_now(h, DRBD_COMPARE_AFTER_UNSTABLE, &r);
	KUNIT_EXPECT_FALSE(test, r.reconnect);
	*theirs = 0;
	drbd_uuid_compare_now(h, DRBD_COMPARE_AFTER_UNSTABLE, &r);
	KUNIT_EXPECT_FALSE(test, r.reconnect);
	KUNIT_EXPECT_EQ(test, r.repl, WFT);
	/* Unless the two of them were enough for quorum. */
	h->weak_quorum = true;
	drbd_uuid_compare_now(h, DRBD_COMPARE_AFTER_UNSTABLE, &r);
	KUNIT_EXPECT_TRUE(test, r.reconnect);
	h->sb.quorum = false;

	h->disk = DRBD_D_UP_TO_DATE;
	h->peer_disk = DRBD_D_OUTDATED;
	drbd_uuid_compare_now(h, DRBD_COMPARE_AFTER_UNSTABLE, &r);
	KUNIT_EXPECT_FALSE(test, r.reconnect);
	KUNIT_EXPECT_EQ(test, r.repl, WFS);
	hs.crash[0] = false;
	hs.crash[1] = true;
	hs.disk[0] = UTD;
	hs.disk[1] = OUT;
	h = make_handshake(test, &hs);
	h->c.connecting = false;
	drbd_uuid_compare_now(h, DRBD_COMPARE_AFTER_UNSTABLE, &r);
	KUNIT_EXPECT_TRUE(test, r.reconnect);
}

/* Two UpToDate disks must not stay connected in any kind of split brain. */
static void handshake_now_split_test(struct kunit *test)
{
	const struct hs_row rows[] = {
		{ .self = XA, .disk = { UTD, UTD } },
		{ .self = XD, .disk = { UTD, UTD } },
		{ .self = XA, .disk = { OUT, OUT } },
	};
	struct drbd_compare_now r;
	int i;

	for (i = 0; i < ARRAY_SIZE(rows); i++) {
		struct drbd_handshake *h = make_handshake(test, &rows[i]);

		h->c.connecting = false;
		drbd_uuid_compare_now(h, DRBD_COMPARE_AFTER_UNSTABLE, &r);
		KUNIT_EXPECT_TRUE_MSG(test, r.reconnect, "row %d", i);
	}
}

/* The would-be target has no bits, but only because it has resynced the peer. */
static void handshake_now_partial_test(struct kunit *test)
{
	const struct hs_row hs = { .self = XA, .disk = { OUT, UTD } };
	struct drbd_handshake *h = make_handshake(test, &hs);
	struct drbd_compare_now r;

	h->c.connecting = false;
	h->partial = ~drbd_node_mask(h->c.peer);
	drbd_uuid_compare_now(h, DRBD_COMPARE_AFTER_UNSTABLE, &r);
	KUNIT_EXPECT_FALSE(test, r.reconnect);
	KUNIT_EXPECT_EQ(test, r.repl, WFT);
	h->partial = drbd_node_mask(h->c.peer);
	drbd_uuid_compare_now(h, DRBD_COMPARE_AFTER_UNSTABLE, &r);
	KUNIT_EXPECT_TRUE(test, r.reconnect);
	KUNIT_EXPECT_EQ(test, r.repl, OFF);
}

/* Protocol A with a crashed Primary: once connected, disk states win. */
static void handshake_asked_crashed_test(struct kunit *test)
{
	const struct hs_row hs = {
		.self = "C=a", .peer = "C=a", .disk = { OUT, UTD }, .crash = { true, false },
	};
	struct drbd_handshake *h = make_handshake(test, &hs);
	struct drbd_compare_now r;

	h->c.connecting = false;
	h->c.wire_protocol = 'A';
	drbd_uuid_compare_now(h, DRBD_COMPARE_DISKLESS_PRIMARY, &r);
	KUNIT_EXPECT_EQ(test, r.repl, WFT);
	h->peer_disk = OUT;
	drbd_uuid_compare_now(h, DRBD_COMPARE_DISKLESS_PRIMARY, &r);
	KUNIT_EXPECT_EQ(test, r.repl, WFS);
}

static void handshake_now_bitmap_test(struct kunit *test)
{
	const struct hs_row hs = { .self = "C=b", .peer = "C=a n3=b" };
	struct drbd_handshake *h = make_handshake(test, &hs);
	struct drbd_compare_now r;

	drbd_uuid_compare_now(h, DRBD_COMPARE_AFTER_UNSTABLE, &r);
	KUNIT_EXPECT_EQ(test, r.repl, WFT);
	KUNIT_EXPECT_EQ(test, r.bitmap.op, DRBD_BITMAP_KEEP);
}

/* The peer decided when this disk was Outdated, and became the source. */
static void handshake_answer_test(struct kunit *test)
{
	const struct hs_row hs = { .self = "C=a", .peer = "C=a", .disk = { OUT, UTD } };
	struct drbd_got_stable_queue *qs = kunit_kzalloc(test, sizeof(*qs), GFP_KERNEL);
	struct drbd_handshake *h = make_handshake(test, &hs);
	struct drbd_peer_uuids *view = (struct drbd_peer_uuids *)h->c.view;
	struct drbd_uuid_peer peer = { .repl = EST, .uuids = view };
	struct drbd_peer_uuids told = { .flags = h->c.flags };
	const struct drbd_uuids *now = h->c.ids;
	int i;

	KUNIT_ASSERT_NOT_NULL(test, qs);
	view->flags = 0;
	drbd_uuid_record_got_stable(qs, now, &peer, &told, OUT);
	KUNIT_EXPECT_EQ_MSG(test, qs->n, 0, "not stable");
	view->flags = DRBD_UUID_FLAG_STABLE;
	peer.repl = WFS;
	drbd_uuid_record_got_stable(qs, now, &peer, &told, OUT);
	KUNIT_EXPECT_EQ_MSG(test, qs->n, 0, "a resync is running");
	peer.repl = EST;
	for (i = 0; i <= DRBD_GOT_STABLE_MAX; i++) {
		told.current_uuid = 0x1000 * i;
		drbd_uuid_record_got_stable(qs, now, &peer, &told, i == 1 ? OUT : UTD);
	}
	KUNIT_EXPECT_EQ(test, qs->n, DRBD_GOT_STABLE_MAX);

	h->disk = UTD;
	drbd_uuid_rewind_to_sent(qs, DRBD_COMPARE_AFTER_UNSTABLE, h);
	KUNIT_EXPECT_EQ_MSG(test, h->disk, UTD, "not an answer");
	view->flags |= DRBD_UUID_FLAG_RESYNC;
	drbd_uuid_rewind_to_sent(qs, DRBD_COMPARE_DISKLESS_PRIMARY, h);
	KUNIT_EXPECT_EQ_MSG(test, h->disk, UTD, "answers another request");
	for (i = 1; i <= DRBD_GOT_STABLE_MAX; i++) {
		drbd_uuid_rewind_to_sent(qs, DRBD_COMPARE_REQUESTED, h);
		KUNIT_EXPECT_EQ(test, h->disk, i == 1 ? OUT : UTD);
		KUNIT_EXPECT_EQ(test, h->c.self, 0x1000 * i);
		KUNIT_EXPECT_PTR_NE(test, h->c.ids, now);
	}
	KUNIT_EXPECT_EQ(test, qs->n, 0);
}

/* The flags that claim newer data count as they were sent. */
static void handshake_claims_test(struct kunit *test)
{
	const struct hs_row hs = { .self = "C=a", .peer = "C=a" };
	struct drbd_got_stable_queue *qs = kunit_kzalloc(test, sizeof(*qs), GFP_KERNEL);
	struct drbd_handshake *h = make_handshake(test, &hs);

	KUNIT_ASSERT_NOT_NULL(test, qs);
	h->c.flags = DRBD_UUID_FLAG_STABLE | DRBD_UUID_FLAG_RECONNECT;
	h->c.comm.flags = DRBD_UUID_FLAG_PRIMARY_LOST_QUORUM;
	h->c.sent = false;
	drbd_uuid_rewind_to_sent(qs, DRBD_COMPARE_REQUESTED, h);
	KUNIT_EXPECT_EQ(test, h->c.flags, DRBD_UUID_FLAG_STABLE | DRBD_UUID_FLAG_RECONNECT);
	h->c.sent = true;
	drbd_uuid_rewind_to_sent(qs, DRBD_COMPARE_REQUESTED, h);
	KUNIT_EXPECT_EQ(test, h->c.flags,
			DRBD_UUID_FLAG_STABLE | DRBD_UUID_FLAG_PRIMARY_LOST_QUORUM);
}

static u64 garbage_uuid(struct rnd_state *rnd)
{
	static const u64 uuids[] = {
		0, 4, 5, 0x100, 0x101, 0x200, 0x201, 0x300, 0x400, DRBD_UUID_UNKNOWN,
		0x100 + DRBD_UUID_SYNC_OFFSET,
	};

	return uuids[prandom_u32_state(rnd) % ARRAY_SIZE(uuids)];
}

static void garbage_handshake(struct rnd_state *rnd, struct pair *p, struct drbd_handshake *h)
{
	struct drbd_uuids *ids = &p->ids[0];
	struct drbd_peer_uuids *view = &p->view[0];
	u32 n;

	prandom_bytes_state(rnd, view, sizeof(*view));
	view->current_uuid = garbage_uuid(rnd);
	ids->current_uuid = garbage_uuid(rnd);
	for (n = 0; n < DRBD_NODES; n++) {
		view->bitmap[n] = garbage_uuid(rnd);
		view->history[n] = n < 4 ? garbage_uuid(rnd) : 0;
		ids->history[n] = n < 4 ? garbage_uuid(rnd) : 0;
		ids->slots[n].uuid = n < 12 ? garbage_uuid(rnd) : 0;
		ids->slots[n].bitmap_index = n % 3 ? -1 : n;
		ids->slots[n].flags = n % 3 ? 0 : DRBD_MDF_HAVE_BITMAP;
	}
	ids->self = SELF;
	ids->max_peers = 1 + prandom_u32_state(rnd) % DRBD_MAX_PEERS;
	n = prandom_u32_state(rnd);
	*h = (struct drbd_handshake) {
		.c = {
			.ids = ids, .view = view, .peer = PEER, .proto = n & 1 ? 124 : 101,
			.wire_protocol = "ABC"[n / 2 % 3], .resolve_conflicts = n & 32,
			.connecting = n & 64, .sent = n & 128, .self = garbage_uuid(rnd),
			.flags = prandom_u32_state(rnd), .missed = n / 256 % 3,
		},
		.sb.policy = { prandom_u32_state(rnd) % 13, prandom_u32_state(rnd) % 13,
			       prandom_u32_state(rnd) % 13 },
		.sb.always = n & 0x1000,
		.rr_conflict = prandom_u32_state(rnd) % 13,
		.role = 1 + (n >> 13 & 1), .peer_role = 1 + (n >> 14 & 1),
		.disk = prandom_u32_state(rnd) % 10, .peer_disk = prandom_u32_state(rnd) % 10,
		.stable = n & 0x8000, .attach = n & 0x10000, .dry_run = !(n & 0xe0000),
		.demotion = prandom_u32_state(rnd) % 3,
		.other_source = (int)(prandom_u32_state(rnd) % 5) - 1,
		.partial = prandom_u32_state(rnd),
	};
	h->c.comm.current_uuid = h->c.self;
	h->c.comm.flags = h->c.flags;
	h->c.comm.bitmap_uuid = ids->slots[PEER].uuid;
}

/* For any UUIDs from a peer, the result is valid. */
static void handshake_garbage_test(struct kunit *test)
{
	struct pair *p = kunit_kzalloc(test, sizeof(*p), GFP_KERNEL);
	struct drbd_handshake *h = kunit_kzalloc(test, sizeof(*h), GFP_KERNEL);
	int round, outcomes[DEMOTE + 1] = {}, ops[DRBD_BITMAP_SET_ALL + 1] = {}, i;
	struct drbd_handshake_result r;
	struct rnd_state rnd;

	KUNIT_ASSERT_NOT_NULL(test, p);
	KUNIT_ASSERT_NOT_NULL(test, h);
	prandom_seed_state(&rnd, 22);
	for (round = 0; round < 20000; round++) {
		garbage_handshake(&rnd, p, h);
		drbd_uuid_handshake(h, &r);
		KUNIT_ASSERT_LT(test, r.d.strategy, DRBD_STRATEGIES);
		KUNIT_ASSERT_LT(test, r.d.rule, DRBD_RULES);
		KUNIT_ASSERT_LT(test, r.d.node, DRBD_NODES);
		KUNIT_ASSERT_LE(test, r.outcome, DEMOTE);
		outcomes[r.outcome]++;
		if (r.outcome != GO)
			continue;
		KUNIT_ASSERT_FALSE(test, h->dry_run);
		KUNIT_ASSERT_TRUE(test, r.repl == EST || r.repl == WFS || r.repl == WFT);
		KUNIT_ASSERT_LE(test, r.bitmap.op, DRBD_BITMAP_SET_ALL);
		ops[r.bitmap.op]++;
		if (r.bitmap.op == DRBD_BITMAP_COPY)
			KUNIT_ASSERT_NE(test, p->ids[0].slots[r.bitmap.from].flags, 0);
		if (r.bitmap.op == DRBD_BITMAP_COPY_FREE)
			KUNIT_ASSERT_LT(test, r.bitmap.from, p->ids[0].max_peers);
	}
	for (i = 0; i <= DISC; i++)
		KUNIT_EXPECT_GT_MSG(test, outcomes[i], 0, "outcome %d", i);
	/* A handshake never clears a bitmap. */
	for (i = 0; i < ARRAY_SIZE(ops); i++)
		KUNIT_EXPECT_EQ_MSG(test, ops[i] > 0, i != DRBD_BITMAP_CLEAR,
				    "bitmap operation %d", i);
}

/* UUIDs for handshake_both_sides_test(), which draws all other input */
static const struct vector constellations[] = {
	{ "same", "C=a", "C=a" },
	{ "crashed", "C=a", "C=a", .crash = { 1, 0 } },
	{ "crashed, protocol A", "C=a", "C=a", .crash = { 1, 0 }, .protocol = 'A' },
	{ "both crashed", "C=a", "C=a", .crash = { 1, 1 } },
	{ "survivor", "C=a", "C=a", .crash = { 1, 0 }, .rec = { 0, 1 } },
	{ "lost quorum", "C=a", "C=a", .lq = { 1, 0 } },
	{ "both lost quorum", "C=a", "C=a", .lq = { 1, 1 } },
	{ "missed finish", "C=a B=b", "C=a", .missed = DRBD_MISSED_SOURCE },
	{ "just created", "C=a", "C=JC" },
	{ "bitmap", "C=a B=b", "C=b" },
	{ "third slot", "C=a B=c n4=b", "C=b" },
	{ "history", "C=a H=b", "C=b" },
	{ "split brain", XA },
	{ "split brain of a Primary", "C=a B=c*", "C=b B=c" },
	{ "ambiguous split brain", XD },
	{ "both in the history", "C=a H=b", "C=b H=a" },
};

KUNIT_ARRAY_PARAM_DESC(constellation, constellations, name);

#define DRAW(rnd, ...) ({						\
	static const int values[] = { __VA_ARGS__ };			\
									\
	values[prandom_u32_state(rnd) % ARRAY_SIZE(values)];		\
})

/* Draw the input of both nodes. They are configured alike. */
static void draw_handshakes(struct rnd_state *rnd, struct pair *p, struct drbd_handshake *h)
{
	int victim = DRAW(rnd, -1, 0, 1), tiebreaker = DRAW(rnd, 0, 1), i;

	h[0] = (struct drbd_handshake) {
		.sb.policy = {
			DRAW(rnd, DRBD_ASB_DISCONNECT, DRBD_ASB_DISCONNECT,
			     DRBD_ASB_DISCARD_YOUNGER, DRBD_ASB_DISCARD_OLDER,
			     DRBD_ASB_DISCARD_ZERO, DRBD_ASB_DISCARD_LEAST),
			DRAW(rnd, DRBD_ASB_DISCONNECT, DRBD_ASB_CONSENSUS, DRBD_ASB_VIOLENTLY,
			     DRBD_ASB_DISCARD_SECONDARY, DRBD_ASB_CALL_HELPER),
			DRAW(rnd, DRBD_ASB_DISCONNECT, DRBD_ASB_VIOLENTLY, DRBD_ASB_CALL_HELPER),
		},
		.sb.always = DRAW(rnd, 0, 1),
		.sb.quorum = DRAW(rnd, 0, 1),
		.rr_conflict = DRAW(rnd, DRBD_ASB_DISCONNECT, DRBD_ASB_VIOLENTLY,
				    DRBD_ASB_RETRY_CONNECT, DRBD_ASB_AUTO_DISCARD),
		.demotion = DRAW(rnd, DRBD_DEMOTION_DONE, DRBD_DEMOTION_FAILED),
		.other_source = DRBD_NO_NODE,
	};
	h[1] = h[0];
	p->c[0].proto = DRAW(rnd, 118, 120, 121, 124);
	p->c[1].proto = p->c[0].proto;
	for (i = 0; i < 2; i++) {
		h[i].c = p->c[i];
		h[i].c.resolve_conflicts = i == tiebreaker;
		h[i].role = i == victim ? SEC : DRAW(rnd, SEC, PRI);
		h[i].disk = DRAW(rnd, INC, OUT, CON, UTD, UTD);
		h[i].own_disk = h[i].disk;
		h[i].stable = h[i].role == PRI || DRAW(rnd, 0, 1, 1);
		h[i].sb.quorate = DRAW(rnd, 0, 1);
		h[i].lost.sent = DRAW(rnd, 0, 1);
		h[i].c.comm.bits = DRAW(rnd, 0, 1, 2);
		h[i].c.flags |= (i == victim ? DRBD_UUID_FLAG_DISCARD_MY_DATA : 0) |
				(h[i].disk == INC ? DRBD_UUID_FLAG_INCONSISTENT : 0) |
				(h[i].stable ? DRBD_UUID_FLAG_STABLE : 0);
		h[i].c.comm.flags = h[i].c.flags;
		h[!i].peer_role = h[i].role;
		h[!i].peer_disk = h[i].disk;
		h[!i].sb.peer_quorate = h[i].sb.quorate;
		h[!i].lost.received = h[i].lost.sent;
		p->view[!i].flags = h[i].c.flags;
		p->view[!i].dirty_bits = h[i].c.comm.bits;
	}
}

/* As drbd_handshake_compare(); @h->demotion is the result of one, if it is needed. */
static void decide_and_demote(struct drbd_handshake *h, struct drbd_handshake_result *r)
{
	enum drbd_demotion demotion = h->demotion;

	h->demotion = DRBD_DEMOTION_NONE;
	drbd_uuid_handshake(h, r);
	if (r->outcome != DEMOTE)
		return;
	h->demotion = demotion;
	if (demotion == DRBD_DEMOTION_DONE)
		h->role = SEC;
	drbd_uuid_handshake(h, r);
}

/* If both nodes agree to connect, a source has a target and vice versa. */
static void handshake_both_sides_test(struct kunit *test)
{
	struct drbd_handshake *h = kunit_kzalloc(test, 2 * sizeof(*h), GFP_KERNEL);
	struct pair *p = make_pair(test, test->param_value);
	struct drbd_handshake_result r[2];
	struct rnd_state rnd;
	int round, connects = 0;

	KUNIT_ASSERT_NOT_NULL(test, h);
	prandom_seed_state(&rnd, 23);
	for (round = 0; round < 10000; round++) {
		draw_handshakes(&rnd, p, h);
		decide_and_demote(&h[0], &r[0]);
		decide_and_demote(&h[1], &r[1]);
		if (r[0].outcome != GO || r[1].outcome != GO)
			continue;
		connects++;
		KUNIT_ASSERT_EQ_MSG(test, r[1].repl,
				    r[0].repl == EST ? EST : r[0].repl == WFS ? WFT : WFS,
				    "round %d, protocol %d: %s and %s", round, h->c.proto,
				    code_of(r[0].d.strategy), code_of(r[1].d.strategy));
	}
	KUNIT_EXPECT_GT(test, connects, 0);
}

static struct kunit_case handshake_cases[] = {
	KUNIT_CASE_PARAM(handshake_test, hs_gen_params),
	KUNIT_CASE(handshake_missed_uuid_test),
	KUNIT_CASE(handshake_fallback_in_slot_test),
	KUNIT_CASE(handshake_resynced_peer_test),
	KUNIT_CASE(handshake_peer_disk_test),
	KUNIT_CASE(handshake_attach_meets_target_test),
	KUNIT_CASE(handshake_attach_unused_test),
	KUNIT_CASE(handshake_attach_idle_primary_test),
	KUNIT_CASE(handshake_attach_good_secondary_test),
	KUNIT_CASE(handshake_uuid_in_transit_test),
	KUNIT_CASE(handshake_unused_wait_test),
	KUNIT_CASE(handshake_unused_copy_test),
	KUNIT_CASE(handshake_weak_quorum_wait_test),
	KUNIT_CASE(handshake_weak_quorum_policy_test),
	KUNIT_CASE(handshake_two_disks_test),
	KUNIT_CASE(handshake_revert_two_test),
	KUNIT_CASE(handshake_revert_history_test),
	KUNIT_CASE(handshake_fenced_unused_test),
	KUNIT_CASE(handshake_invalidated_unused_test),
	KUNIT_CASE(handshake_last_disk_test),
	KUNIT_CASE(handshake_unstable_split_test),
	KUNIT_CASE(handshake_split_limit_test),
	KUNIT_CASE(handshake_crossed_test),
	KUNIT_CASE(handshake_newer_peer_test),
	KUNIT_CASE(handshake_ring_test),
	KUNIT_CASE_PARAM(handshake_now_test, now_gen_params),
	KUNIT_CASE(handshake_left_behind_test),
	KUNIT_CASE(handshake_peer_lags_test),
	KUNIT_CASE(handshake_peer_forks_test),
	KUNIT_CASE(handshake_take_disk_test),
	KUNIT_CASE(handshake_asked_test),
	KUNIT_CASE(handshake_now_crashed_test),
	KUNIT_CASE(handshake_now_split_test),
	KUNIT_CASE(handshake_now_partial_test),
	KUNIT_CASE(handshake_asked_crashed_test),
	KUNIT_CASE(handshake_now_bitmap_test),
	KUNIT_CASE(handshake_answer_test),
	KUNIT_CASE(handshake_claims_test),
	KUNIT_CASE(handshake_garbage_test),
	KUNIT_CASE_PARAM(handshake_both_sides_test, constellation_gen_params),
	{}
};

static struct kunit_suite handshake_suite = {
	.name = "drbd-uuid-handshake",
	.test_cases = handshake_cases,
};

kunit_test_suite(handshake_suite);
