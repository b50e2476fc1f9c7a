// SPDX-License-Identifier: GPL-2.0-only
/*
 * KUnit tests for the replication state and bitmap that follow from a strategy
 */

#include <kunit/test.h>

#include "../cluster/handshake_rules.h"
#include "uuid_pair.h"

#define PRI DRBD_ROLE_PRIMARY
#define SEC DRBD_ROLE_SECONDARY
#define INC DRBD_D_INCONSISTENT
#define CON DRBD_D_CONSISTENT
#define EST DRBD_R_ESTABLISHED
#define WFS DRBD_R_WF_BITMAP_S
#define WFT DRBD_R_WF_BITMAP_T

static void handshake_repl_test(struct kunit *test)
{
	const enum drbd_strategy sf = DRBD_SOURCE_IF_BOTH_FAILED, tf = DRBD_TARGET_IF_BOTH_FAILED;

	KUNIT_EXPECT_EQ(test, drbd_strategy_repl(sf, SEC, SEC), WFS);
	KUNIT_EXPECT_EQ(test, drbd_strategy_repl(tf, SEC, SEC), WFT);
	KUNIT_EXPECT_EQ(test, drbd_strategy_repl(tf, PRI, SEC), WFS);
	KUNIT_EXPECT_EQ(test, drbd_strategy_repl(sf, SEC, PRI), WFT);
	KUNIT_EXPECT_EQ(test, drbd_strategy_repl(sf, PRI, PRI), EST);
	KUNIT_EXPECT_EQ(test, drbd_strategy_repl(DRBD_SOURCE_COPY_BITMAP, SEC, PRI), WFS);
	KUNIT_EXPECT_EQ(test, drbd_strategy_repl(DRBD_TARGET_CLEAR_BITMAP, PRI, SEC), WFT);
	KUNIT_EXPECT_EQ(test, drbd_strategy_repl(DRBD_NO_SYNC, PRI, SEC), EST);
}

static void handshake_preference_test(struct kunit *test)
{
	static const int expected[] = {
		[DRBD_NO_SYNC] = 5, [DRBD_TARGET_IF_BOTH_FAILED] = 4,
		[DRBD_TARGET_USE_BITMAP] = 3, [DRBD_TARGET_SET_BITMAP] = 2,
		[DRBD_TARGET_CLEAR_BITMAP] = 1, [DRBD_PRIMARY_DISCONNECT] = 0,
	};
	int i;

	for (i = 0; i < DRBD_STRATEGIES; i++)
		KUNIT_EXPECT_EQ(test, drbd_strategy_preference(i), expected[i]);
}

static void handshake_bitmap_test(struct kunit *test)
{
	static const struct vector v = { .self = "C=a B=d n4=b", .peer = "C=b" };
	struct pair *p = make_pair(test, &v);
	struct drbd_handshake h = { .c = p->c[0], .other_source = DRBD_NO_NODE, .disk = INC };
	struct drbd_uuid_decision d = { DRBD_SOURCE_COPY_BITMAP, DRBD_RULE_BITMAP_SELF_OTHER, 4 };
	struct drbd_bitmap_todo todo, late;

	drbd_strategy_bitmap(&h, &d, &todo);
	KUNIT_EXPECT_EQ(test, todo.op, DRBD_BITMAP_COPY);
	KUNIT_EXPECT_EQ(test, todo.from, 4);
	/* It may change until the nodes are connected. */
	late = todo;
	drbd_bitmap_op_recheck(&late, &p->ids[0], ~BIT_ULL(4));
	KUNIT_EXPECT_EQ(test, late.op, DRBD_BITMAP_COPY);
	drbd_bitmap_op_recheck(&late, &p->ids[0], BIT_ULL(4));
	KUNIT_EXPECT_EQ(test, late.op, DRBD_BITMAP_SET);
	late = todo;
	late.from_uuid += 0x100;
	drbd_bitmap_op_recheck(&late, &p->ids[0], 0);
	KUNIT_EXPECT_EQ(test, late.op, DRBD_BITMAP_SET);
	/* After forget-peer, it may have the same UUID from a vacant slot. */
	late = todo;
	p->ids[0].slots[4].flags &= ~DRBD_MDF_HAVE_BITMAP;
	drbd_bitmap_op_recheck(&late, &p->ids[0], 0);
	KUNIT_EXPECT_EQ(test, late.op, DRBD_BITMAP_SET);
	p->ids[0].slots[4].flags |= DRBD_MDF_HAVE_BITMAP;
	/* The peer lacks what that node has received since. */
	h.partial = BIT_ULL(4);
	drbd_strategy_bitmap(&h, &d, &todo);
	KUNIT_EXPECT_EQ(test, todo.op, DRBD_BITMAP_SET);
	/* Another node may have a complete bitmap since the same UUID. */
	p->ids[0].slots[9] = p->ids[0].slots[4];
	drbd_strategy_bitmap(&h, &d, &todo);
	KUNIT_EXPECT_EQ(test, todo.op, DRBD_BITMAP_COPY);
	KUNIT_EXPECT_EQ(test, todo.from, 9);
	p->ids[0].slots[9].flags = 0;
	p->ids[0].slots[9].bitmap_index = -1;
	/* A vacant slot with the same bitmap UUID is still complete. */
	p->ids[0].slots[9].uuid = p->ids[0].slots[4].uuid;
	drbd_strategy_bitmap(&h, &d, &todo);
	KUNIT_EXPECT_EQ(test, todo.op, DRBD_BITMAP_COPY_FREE);
	p->ids[0].slots[9].uuid = 0;
	/* If that node has no bitmap, the first vacant slot is used. */
	p->ids[0].slots[4].flags = DRBD_MDF_NODE_EXISTS;
	p->ids[0].slots[4].bitmap_index = -1;
	drbd_strategy_bitmap(&h, &d, &todo);
	KUNIT_EXPECT_EQ(test, todo.op, DRBD_BITMAP_COPY_FREE);
	KUNIT_EXPECT_EQ(test, todo.from, 0);
	p->ids[0].max_peers = 0;
	drbd_strategy_bitmap(&h, &d, &todo);
	KUNIT_EXPECT_EQ(test, todo.op, DRBD_BITMAP_SET);

	/* Only a source records the target's UUID. */
	d.strategy = DRBD_SOURCE_SET_BITMAP;
	drbd_strategy_bitmap(&h, &d, &todo);
	KUNIT_EXPECT_EQ(test, todo.slot_uuid, 0x200);
	p->view[0].current_uuid = 4;
	drbd_strategy_bitmap(&h, &d, &todo);
	KUNIT_EXPECT_EQ(test, todo.slot_uuid, 0);
	p->view[0].current_uuid = 0x200;
	d.strategy = DRBD_TARGET_SET_BITMAP;
	h.other_source = 2;
	drbd_strategy_bitmap(&h, &d, &todo);
	KUNIT_EXPECT_EQ(test, todo.op, DRBD_BITMAP_SET);
	KUNIT_EXPECT_EQ(test, todo.slot_uuid, 0);
	/* As target of a third node, it also lacks what is still to come. */
	KUNIT_EXPECT_EQ(test, todo.merge, 0);
	d.strategy = DRBD_TARGET_USE_BITMAP;
	drbd_strategy_bitmap(&h, &d, &todo);
	KUNIT_EXPECT_EQ(test, todo.op, DRBD_BITMAP_KEEP);
	KUNIT_EXPECT_EQ(test, todo.merge, BIT_ULL(2));
	d.strategy = DRBD_TARGET_CLEAR_BITMAP;
	drbd_strategy_bitmap(&h, &d, &todo);
	KUNIT_EXPECT_EQ(test, todo.op, DRBD_BITMAP_KEEP);
	KUNIT_EXPECT_EQ(test, todo.merge, BIT_ULL(2));
	h.disk = CON;
	drbd_strategy_bitmap(&h, &d, &todo);
	KUNIT_EXPECT_EQ(test, todo.op, DRBD_BITMAP_KEEP);
	d.strategy = DRBD_SOURCE_USE_BITMAP;
	drbd_strategy_bitmap(&h, &d, &todo);
	KUNIT_EXPECT_EQ(test, todo.merge, 0);
	d.strategy = DRBD_TARGET_SET_BITMAP;
	/* No local data: set all bitmaps, but not during another resync. */
	p->ids[0].current_uuid = 4;
	drbd_strategy_bitmap(&h, &d, &todo);
	KUNIT_EXPECT_EQ(test, todo.op, DRBD_BITMAP_KEEP);
	h.other_source = DRBD_NO_NODE;
	drbd_strategy_bitmap(&h, &d, &todo);
	KUNIT_EXPECT_EQ(test, todo.op, DRBD_BITMAP_SET_ALL);
	d.strategy = DRBD_SOURCE_SET_BITMAP;
	drbd_strategy_bitmap(&h, &d, &todo);
	KUNIT_EXPECT_EQ(test, todo.op, DRBD_BITMAP_SET_ALL);
	KUNIT_EXPECT_EQ(test, todo.slot_uuid, 0);
	h.other_source = 2;
	drbd_strategy_bitmap(&h, &d, &todo);
	KUNIT_EXPECT_EQ(test, todo.op, DRBD_BITMAP_SET);
	KUNIT_EXPECT_EQ(test, todo.slot_uuid, 0);
}

static struct kunit_case uuid_bitmap_cases[] = {
	KUNIT_CASE(handshake_repl_test),
	KUNIT_CASE(handshake_preference_test),
	KUNIT_CASE(handshake_bitmap_test),
	{}
};

static struct kunit_suite uuid_bitmap_suite = {
	.name = "drbd-uuid-bitmap",
	.test_cases = uuid_bitmap_cases,
};

kunit_test_suite(uuid_bitmap_suite);
