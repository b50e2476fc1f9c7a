// SPDX-License-Identifier: GPL-2.0-only
/*
 * KUnit tests for choosing a sync source
 */

#include <kunit/test.h>

#include "../cluster/compare_rules.h"
#include "../resync/exchange_rules.h"
#include "../meta/uuid_rules.h"
#include "../cluster/handshake_rules.h"
#include "uuid_fixture.h"

#define OFF DRBD_R_OFF
#define EST DRBD_R_ESTABLISHED
#define SST DRBD_R_SYNC_TARGET
#define PST DRBD_R_PAUSED_SYNC_T
#define UTD DRBD_D_UP_TO_DATE
#define OUT DRBD_D_OUTDATED

/*
 * Node 0 is target of node 1, which sends @authoritative and @flags. The other
 * members describe node 2; @exists is the expected result.
 */
struct stable_row {
	const char *name;
	u64 authoritative;
	u64 flags;
	enum drbd_repl repl;
	enum drbd_node_role role;
	u64 other_flags;
	bool two_primaries;
	bool exists;
};

#define STABLE DRBD_UUID_FLAG_STABLE
#define PRI DRBD_ROLE_PRIMARY
#define SEC DRBD_ROLE_SECONDARY

static const struct stable_row stables[] = {
	{ "no peer gets the writes", 0x8, 0, EST, SEC, STABLE, 0, false },
	{ "this node", 0x1, 0, OFF, SEC, 0, 0, true },
	{ "source names node 2", 0x4, 0, EST, SEC, 0, 0, true },
	{ "source names node 2, which is away", 0x4, 0, OFF, SEC, 0, 0, false },
	{ "a stable source lists weak nodes", 0x5, STABLE, EST, SEC, 0, 0, false },
	{ "Primary", 0, 0, EST, PRI, 0, 0, true },
	{ "Primary, of two", 0, 0, EST, PRI, 0, 1, false },
	{ "Primary, bitmap", 0, 0, DRBD_R_WF_BITMAP_S, PRI, 0, 0, true },
	{ "Primary, bitmap as target", 0, 0, DRBD_R_WF_BITMAP_T, PRI, 0, 0, false },
	{ "Primary, Ahead", 0, 0, DRBD_R_AHEAD, PRI, 0, 0, false },
	{ "Primary, source", 0, 0, DRBD_R_SYNC_SOURCE, PRI, 0, 0, true },
	{ "another source", 0, 0, SST, SEC, STABLE, 0, true },
	{ "another source, paused", 0, 0, PST, SEC, STABLE, 0, true },
	{ "another unstable source", 0, 0, PST, SEC, 0, 0, false },
};

KUNIT_ARRAY_PARAM_DESC(stable, stables, name);

static void source_stable_test(struct kunit *test)
{
	const struct stable_row *row = test->param_value;
	struct fixture *f = setup(test, 0, A);

	add_peer(f, 1, UTD, SST);
	add_peer(f, 2, UTD, row->repl);
	f->env.peer[2].role = row->role;
	f->view[1].node_mask = row->authoritative;
	f->view[1].flags = row->flags;
	f->view[2].flags = row->other_flags;
	KUNIT_EXPECT_EQ(test, drbd_sync_stable_source(&f->env, 0, 1, row->two_primaries ? 4 : 0),
			row->exists);
	/* It needs good data to close the gap. */
	f->env.peer[2].disk = DRBD_D_INCONSISTENT;
	KUNIT_EXPECT_EQ(test, drbd_sync_stable_source(&f->env, 0, 1, row->two_primaries ? 4 : 0),
			row->exists && row->repl != SST && row->repl != PST);
	/* The source itself does not count, even as Primary. */
	f->env.peer[2].configured = false;
	f->view[1].node_mask = 2;
	f->env.peer[1].role = PRI;
	KUNIT_EXPECT_FALSE(test, drbd_sync_stable_source(&f->env, 0, 1, 0));
}

static void source_lost_test(struct kunit *test)
{
	const u64 dagtags[DRBD_NODES] = { [1] = 5, [2] = 7 };

	KUNIT_EXPECT_EQ(test, drbd_lost_primary(0x2, 0, dagtags), 1);
	KUNIT_EXPECT_EQ(test, drbd_lost_primary(0xa, 0, dagtags), 1);
	KUNIT_EXPECT_EQ(test, drbd_lost_primary(0x6, 0, dagtags), DRBD_NO_NODE);
	KUNIT_EXPECT_EQ(test, drbd_lost_primary(0x6, 0x2, dagtags), 2);
	KUNIT_EXPECT_EQ(test, drbd_lost_primary(0x8, 0, dagtags), DRBD_NO_NODE);
	KUNIT_EXPECT_EQ(test, drbd_lost_primary(0, 0, dagtags), DRBD_NO_NODE);
}

struct survivor_row {
	const char *name;
	struct drbd_volume_compare volumes[2];
	s64 offset;
	enum drbd_reconcile_dir result;
};

#define VOLUME(strategy) { strategy, EST, DRBD_D_CONSISTENT }
#define END DRBD_RECONCILE_NONE

static const struct survivor_row survivors[] = {
	{ "more here", { VOLUME(DRBD_NO_SYNC), VOLUME(DRBD_NO_SYNC) }, 1, DRBD_RECONCILE_SOURCE },
	{ "more there", { VOLUME(DRBD_NO_SYNC), VOLUME(DRBD_NO_SYNC) }, -1,
		DRBD_RECONCILE_TARGET },
	{ "equal", { VOLUME(DRBD_NO_SYNC), VOLUME(DRBD_NO_SYNC) }, 0, DRBD_RECONCILE_CLEAR },
	{ "newer here", { VOLUME(DRBD_SOURCE_USE_BITMAP), VOLUME(DRBD_SOURCE_USE_BITMAP) }, -1,
		DRBD_RECONCILE_SOURCE },
	{ "newer there", { VOLUME(DRBD_TARGET_USE_BITMAP), VOLUME(DRBD_TARGET_USE_BITMAP) }, 1,
		DRBD_RECONCILE_TARGET },
	{ "different", { VOLUME(DRBD_NO_SYNC), VOLUME(DRBD_TARGET_USE_BITMAP) }, 1, END },
	{ "something else", { VOLUME(DRBD_SPLIT_BRAIN), VOLUME(DRBD_SPLIT_BRAIN) }, 1, END },
	{ "full sync", { VOLUME(DRBD_SOURCE_SET_BITMAP), VOLUME(DRBD_SOURCE_SET_BITMAP) }, 1,
		END },
	{ "syncing", { VOLUME(DRBD_NO_SYNC), { DRBD_NO_SYNC, SST, UTD } }, 1, END },
	{ "UpToDate", { VOLUME(DRBD_NO_SYNC), { DRBD_NO_SYNC, EST, UTD } }, 1,
		DRBD_RECONCILE_SOURCE },
	{ "Outdated", { VOLUME(DRBD_NO_SYNC), { DRBD_NO_SYNC, EST, OUT } }, 1, END },
};

KUNIT_ARRAY_PARAM_DESC(survivor, survivors, name);

static void source_survivor_test(struct kunit *test)
{
	const struct survivor_row *row = test->param_value;

	KUNIT_EXPECT_EQ(test, drbd_reconcile_direction(row->volumes, 2, row->offset), row->result);
	KUNIT_EXPECT_EQ(test, drbd_reconcile_direction(row->volumes, 0, row->offset), END);
}

static void join(struct fixture *f, int n, int index, enum drbd_disk disk, enum drbd_repl repl)
{
	add_peer(f, n, disk, repl);
	f->ids.slots[n].bitmap_index = index;
}

static void told(struct fixture *f, struct fixture *by)
{
	drbd_uuid_build_packet(&by->ids, &by->env, f->ids.self, 0, 0, &by->out);
	drbd_uuid_store(&f->ids, &f->env, by->ids.self, &by->out, 0, false);
}

static void expect_strategy(struct kunit *test, struct fixture *f, struct fixture *peer,
			    enum drbd_strategy strategy, int node)
{
	struct drbd_uuid_compare_input c = {
		.ids = &f->ids,
		.view = &f->view[peer->ids.self],
		.peer = peer->ids.self,
		.proto = DRBD_PROTO_9_MAX,
		.wire_protocol = 'C',
		.self = drbd_uuid_to_send(&f->ids, &f->env, peer->ids.self, NULL),
	};
	struct drbd_uuid_decision d;

	drbd_uuid_compare(&c, &d);
	KUNIT_EXPECT_EQ(test, d.strategy, strategy);
	KUNIT_EXPECT_EQ(test, d.node, node);
}

/*
 * Node 0 is Primary and node 2 is away. Node 2 is resynced by node 1 when that
 * is already behind node 0.
 */
static void source_behind_test(struct kunit *test)
{
	const u64 first[2] = { FRESH, B }, second[2] = { FRESH, C };
	struct fixture *a = setup(test, 0, A), *b = setup(test, 1, A), *c = setup(test, 2, A);
	struct drbd_new_current_result news;
	struct drbd_bitmap_moves moves;

	a->env.role = PRI;
	join(a, 1, 0, UTD, EST);
	join(a, 2, 1, DRBD_D_UNKNOWN, OFF);
	join(b, 0, 0, UTD, EST);
	join(b, 2, 1, DRBD_D_UNKNOWN, OFF);
	join(c, 0, 0, DRBD_D_UNKNOWN, OFF);
	join(c, 1, 1, DRBD_D_UNKNOWN, OFF);
	b->env.peer[0].role = PRI;

	KUNIT_ASSERT_TRUE(test, drbd_uuid_rotate(&a->ids, &a->env, 0, 1, first));
	KUNIT_EXPECT_EQ(test, drbd_uuid_weak_nodes(&a->env, 0), ~3ULL);
	drbd_uuid_received_new_current(&b->ids, &b->env, a->ids.current_uuid, ~3ULL, 1, FRESH,
				       &news);
	KUNIT_EXPECT_EQ(test, a->ids.current_uuid, P(B));
	KUNIT_EXPECT_EQ(test, a->ids.slots[1].uuid, 0);
	KUNIT_EXPECT_EQ(test, a->ids.slots[2].uuid, A);
	KUNIT_EXPECT_EQ(test, b->ids.current_uuid, B);
	KUNIT_EXPECT_EQ(test, b->ids.slots[2].uuid, A);
	KUNIT_EXPECT_EQ(test, b->ids.history[0], A);

	join(a, 1, 0, DRBD_D_UNKNOWN, OFF);
	join(b, 0, 0, DRBD_D_UNKNOWN, OFF);
	KUNIT_ASSERT_TRUE(test, drbd_uuid_rotate(&a->ids, &a->env, 0, 2, second));
	KUNIT_EXPECT_EQ(test, a->ids.current_uuid, P(C));
	KUNIT_EXPECT_EQ(test, a->ids.slots[1].uuid, P(B));
	KUNIT_EXPECT_EQ(test, a->ids.slots[2].uuid, A);

	told(b, c);
	told(c, b);
	expect_strategy(test, c, b, DRBD_TARGET_USE_BITMAP, DRBD_NO_NODE);
	expect_strategy(test, b, c, DRBD_SOURCE_USE_BITMAP, DRBD_NO_NODE);
	join(b, 2, 1, DRBD_D_INCONSISTENT, DRBD_R_SYNC_SOURCE);
	join(c, 1, 1, UTD, SST);
	c->env.disk = DRBD_D_INCONSISTENT;
	drbd_uuid_start_target(&c->ids, &c->env, 1, 2, FRESH);
	drbd_uuid_resync_finished(&c->ids, &c->env, 1, A, 2);
	KUNIT_EXPECT_EQ(test, c->ids.current_uuid, B);
	KUNIT_EXPECT_EQ(test, c->ids.slots[1].uuid, 0);
	join(c, 1, 1, UTD, EST);
	c->env.disk = UTD;
	told(b, c);
	drbd_uuid_detect_finished(&b->ids, &b->env, 2, 0, &moves);
	KUNIT_EXPECT_EQ(test, b->ids.slots[2].uuid, 0);

	told(c, a);
	told(a, c);
	KUNIT_EXPECT_EQ(test, c->view[0].bitmap[2], A);
	expect_strategy(test, c, a, DRBD_TARGET_CLEAR_BITMAP, 1);
	expect_strategy(test, a, c, DRBD_SOURCE_COPY_BITMAP, 1);
}

/* Node 0 has @disk and peers 1 and 2; @node is the one that it asks. */
struct ask_row {
	const char *name;
	enum drbd_disk disk;
	enum drbd_repl repl[2];
	enum drbd_disk peer_disk[2];
	enum drbd_node_role role[2];
	u64 flags[2];
	int node;
};

#define INC DRBD_D_INCONSISTENT
#define BOTH_STABLE { STABLE, STABLE }

static const struct ask_row asks[] = {
	{ "Outdated", OUT, { EST, EST }, { UTD, UTD }, { SEC, SEC }, BOTH_STABLE, 1 },
	{ "Inconsistent", INC, { EST, EST }, { UTD, UTD }, { SEC, SEC }, BOTH_STABLE, 1 },
	{ "UpToDate", UTD, { EST, EST }, { UTD, UTD }, { SEC, SEC }, BOTH_STABLE, -1 },
	{ "Consistent", DRBD_D_CONSISTENT, { EST, EST }, { UTD, UTD }, { SEC, SEC }, BOTH_STABLE,
	  -1 },
	{ "Failed", DRBD_D_FAILED, { EST, EST }, { UTD, UTD }, { SEC, SEC }, BOTH_STABLE, -1 },
	{ "rather the Primary", OUT, { EST, EST }, { UTD, UTD }, { SEC, PRI }, BOTH_STABLE, 2 },
	{ "the first Primary", OUT, { EST, EST }, { UTD, UTD }, { PRI, PRI }, BOTH_STABLE, 1 },
	{ "no good data", OUT, { EST, EST }, { OUT, UTD }, { SEC, SEC }, BOTH_STABLE, 2 },
	{ "not connected", OUT, { OFF, OFF }, { UTD, UTD }, { SEC, SEC }, BOTH_STABLE, -1 },
	{ "not stable", OUT, { EST, EST }, { UTD, UTD }, { SEC, SEC }, { 0, STABLE }, 2 },
	{ "target", OUT, { EST, EST }, { UTD, UTD }, { SEC, SEC },
	  { STABLE | DRBD_UUID_FLAG_SYNC_TARGET, 0 }, -1 },
	{ "resync runs", INC, { EST, SST }, { UTD, UTD }, { SEC, SEC }, BOTH_STABLE, -1 },
	{ "resync waits", INC, { EST, PST }, { UTD, UTD }, { SEC, SEC }, BOTH_STABLE, -1 },
	{ "waits for a target", INC, { EST, PST }, { UTD, INC }, { SEC, SEC }, BOTH_STABLE, 1 },
	{ "resync begins", OUT, { DRBD_R_WF_BITMAP_T, EST }, { UTD, UTD }, { SEC, SEC },
	  BOTH_STABLE, -1 },
	{ "full resync begins", INC, { EST, DRBD_R_STARTING_SYNC_T }, { UTD, UTD }, { SEC, SEC },
	  BOTH_STABLE, -1 },
	{ "Behind", OUT, { EST, DRBD_R_BEHIND }, { UTD, UTD }, { SEC, SEC }, BOTH_STABLE, -1 },
	{ "source for another peer", OUT, { EST, DRBD_R_SYNC_SOURCE }, { UTD, INC }, { SEC, SEC },
	  BOTH_STABLE, 1 },
};

KUNIT_ARRAY_PARAM_DESC(ask, asks, name);

static void source_ask_test(struct kunit *test)
{
	const struct ask_row *row = test->param_value;
	struct drbd_peer_uuids *view = kunit_kzalloc(test, 2 * sizeof(*view), GFP_KERNEL);
	struct drbd_uuids *ids = kunit_kzalloc(test, sizeof(*ids), GFP_KERNEL);
	struct drbd_uuid_env env = { .disk = row->disk };
	int i;

	KUNIT_ASSERT_NOT_NULL(test, view);
	KUNIT_ASSERT_NOT_NULL(test, ids);
	for (i = 0; i < 2; i++) {
		view[i].flags = row->flags[i];
		env.peer[i + 1] = (struct drbd_uuid_peer) {
			.configured = true, .repl = row->repl[i], .disk = row->peer_disk[i],
			.role = row->role[i], .uuids = &view[i],
		};
	}
	KUNIT_EXPECT_EQ(test, drbd_uuid_pick_source(ids, &env, 0), row->node);
	env.peer[1].uuids = NULL;
	env.peer[2].uuids = NULL;
	KUNIT_EXPECT_EQ(test, drbd_uuid_pick_source(ids, &env, 0), DRBD_NO_NODE);
}

/* The peer is unstable because of this node or a Primary neighbor of it. */
static void source_ask_unstable_test(struct kunit *test)
{
	struct fixture *f = setup(test, 0, A);

	f->env.disk = DRBD_D_OUTDATED;
	add_peer(f, 1, DRBD_D_UP_TO_DATE, DRBD_R_ESTABLISHED);
	add_peer(f, 2, DRBD_D_DISKLESS, DRBD_R_ESTABLISHED);
	KUNIT_EXPECT_EQ(test, drbd_uuid_pick_source(&f->ids, &f->env, 0), DRBD_NO_NODE);
	f->view[1].node_mask = 1;
	KUNIT_EXPECT_EQ(test, drbd_uuid_pick_source(&f->ids, &f->env, 0), 1);
	f->view[1].node_mask = 4;
	KUNIT_EXPECT_EQ(test, drbd_uuid_pick_source(&f->ids, &f->env, 0), 1);
	f->env.peer[2].repl = DRBD_R_OFF;
	KUNIT_EXPECT_EQ(test, drbd_uuid_pick_source(&f->ids, &f->env, 0), DRBD_NO_NODE);
}

static void source_may_upgrade_test(struct kunit *test)
{
	struct fixture *f = setup(test, 0, A);

	add_peer(f, 1, DRBD_D_UP_TO_DATE, DRBD_R_ESTABLISHED);
	add_peer(f, 2, DRBD_D_DISKLESS, DRBD_R_ESTABLISHED);
	f->view[1].current_uuid = B;
	f->view[2].current_uuid = B;
	KUNIT_EXPECT_TRUE(test, drbd_uuid_may_upgrade_disk(&f->ids, &f->env));
	f->env.peer[2].role = DRBD_ROLE_PRIMARY;
	KUNIT_EXPECT_FALSE(test, drbd_uuid_may_upgrade_disk(&f->ids, &f->env));
	f->env.peer[2].disk = DRBD_D_UP_TO_DATE;
	KUNIT_EXPECT_FALSE(test, drbd_uuid_may_upgrade_disk(&f->ids, &f->env));
	f->env.peer[2].disk = DRBD_D_DISKLESS;
	f->view[2].current_uuid = P(A);
	KUNIT_EXPECT_TRUE(test, drbd_uuid_may_upgrade_disk(&f->ids, &f->env));
	f->view[2].current_uuid = 0;
	KUNIT_EXPECT_TRUE(test, drbd_uuid_may_upgrade_disk(&f->ids, &f->env));
	f->view[2].current_uuid = B;
	f->env.disk = DRBD_D_CONSISTENT;
	f->view[1].flags = STABLE;
	KUNIT_EXPECT_EQ(test, drbd_uuid_pick_source(&f->ids, &f->env, 0), 1);
	f->env.peer[2].repl = DRBD_R_OFF;
	KUNIT_EXPECT_TRUE(test, drbd_uuid_may_upgrade_disk(&f->ids, &f->env));
	KUNIT_EXPECT_EQ(test, drbd_uuid_pick_source(&f->ids, &f->env, 0), 1);
	f->view[1].current_uuid = A;
	KUNIT_EXPECT_EQ(test, drbd_uuid_pick_source(&f->ids, &f->env, 0), DRBD_NO_NODE);
}

/* Node 1 has A, and the Primary 2 has gone on to B. */
static void source_lags_test(struct kunit *test)
{
	struct fixture *f = setup(test, 0, A);

	add_peer(f, 1, DRBD_D_UP_TO_DATE, DRBD_R_ESTABLISHED);
	add_peer(f, 2, DRBD_D_DISKLESS, DRBD_R_ESTABLISHED);
	f->env.disk = DRBD_D_OUTDATED;
	f->view[1].current_uuid = A;
	f->view[1].flags = STABLE;
	f->view[2].current_uuid = P(B);
	KUNIT_EXPECT_FALSE(test, drbd_uuid_peer_lags(&f->env, 1));
	f->env.peer[2].role = DRBD_ROLE_PRIMARY;
	KUNIT_EXPECT_TRUE(test, drbd_uuid_peer_lags(&f->env, 1));
	KUNIT_EXPECT_EQ(test, drbd_uuid_pick_source(&f->ids, &f->env, 0), DRBD_NO_NODE);
	f->env.peer[2].disk = DRBD_D_UP_TO_DATE;
	KUNIT_EXPECT_TRUE(test, drbd_uuid_peer_lags(&f->env, 1));
	KUNIT_EXPECT_FALSE(test, drbd_uuid_peer_lags(&f->env, 2));
	f->env.peer[2].disk = DRBD_D_DISKLESS;
	/* It reports a later generation before the Primary does. */
	f->view[1].current_uuid = C;
	f->view[1].history[0] = B;
	KUNIT_EXPECT_FALSE(test, drbd_uuid_peer_lags(&f->env, 1));
	KUNIT_EXPECT_EQ(test, drbd_uuid_pick_source(&f->ids, &f->env, 0), 1);
}

static struct kunit_case source_cases[] = {
	KUNIT_CASE_PARAM(source_stable_test, stable_gen_params),
	KUNIT_CASE(source_lost_test),
	KUNIT_CASE_PARAM(source_ask_test, ask_gen_params),
	KUNIT_CASE(source_ask_unstable_test),
	KUNIT_CASE(source_may_upgrade_test),
	KUNIT_CASE(source_lags_test),
	KUNIT_CASE_PARAM(source_survivor_test, survivor_gen_params),
	KUNIT_CASE(source_behind_test),
	{}
};

static struct kunit_suite source_suite = {
	.name = "drbd-uuid-source",
	.test_cases = source_cases,
};

kunit_test_suite(source_suite);
