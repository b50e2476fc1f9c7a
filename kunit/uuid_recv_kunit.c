// SPDX-License-Identifier: GPL-2.0-only
/*
 * KUnit tests for processing received UUIDs
 */

#include <kunit/test.h>
#include <linux/prandom.h>
#include <linux/string.h>

#include "../cluster/handshake_rules.h"
#include "../resync/exchange_rules.h"
#include "uuid_fixture.h"

#define UNKNOWN DRBD_UUID_UNKNOWN

static struct drbd_peer_uuids *packet(struct fixture *f, u64 current_uuid, u64 mask)
{
	int n;

	f->out.current_uuid = current_uuid;
	f->out.bitmap_mask = mask;
	for (n = 0; n < DRBD_NODES; n++)
		f->out.bitmap[n] = mask & drbd_node_mask(n) ? 0 : UNKNOWN;
	return &f->out;
}

static void recv_store_test(struct kunit *test)
{
	struct fixture *f = setup(test, 0, A);
	struct drbd_peer_uuids *got = packet(f, B, 0x3f);

	add_peer(f, 1, DRBD_D_UP_TO_DATE, DRBD_R_ESTABLISHED);
	add_peer(f, 2, DRBD_D_UP_TO_DATE, DRBD_R_ESTABLISHED);
	got->flags = DRBD_UUID_FLAG_HAS_UNALLOC | 4ULL << 56;
	got->history[31] = C;
	f->view[1].bitmap[2] = D;
	f->view[1].bitmap[3] = D;
	f->view[2].bitmap[1] = E;
	f->view[3].bitmap[1] = E;	/* no peer */
	KUNIT_EXPECT_TRUE(test, drbd_uuid_store(&f->ids, &f->env, 1, got, 0, false));
	KUNIT_EXPECT_MEMEQ(test, &f->view[1], got, sizeof(*got));
	/* Node 2 does not track anything for node 1 either. */
	KUNIT_EXPECT_EQ(test, f->view[2].bitmap[1], 0);
	KUNIT_EXPECT_EQ(test, f->view[3].bitmap[1], E);
	KUNIT_EXPECT_EQ(test, f->ids.slots[0].flags, 0);
	KUNIT_EXPECT_EQ(test, f->ids.slots[2].flags, DRBD_MDF_HAVE_BITMAP);
	KUNIT_EXPECT_EQ(test, f->ids.slots[3].flags, DRBD_MDF_NODE_EXISTS);
	KUNIT_EXPECT_EQ(test, f->ids.slots[4].flags, 0);
	KUNIT_EXPECT_EQ(test, f->ids.slots[5].flags, DRBD_MDF_NODE_EXISTS);
	KUNIT_EXPECT_EQ(test, f->ids.slots[6].flags, 0);
	/* Received UUIDs do not enter the history. */
	KUNIT_EXPECT_EQ(test, f->ids.history[0], 0);
	/* Known by now. */
	KUNIT_EXPECT_FALSE(test, drbd_uuid_store(&f->ids, &f->env, 1, got, 0, false));

	/* It was unknown before, so this says nothing about node 2. */
	f->view[1].bitmap[2] = UNKNOWN;
	f->view[2].bitmap[1] = E;
	drbd_uuid_store(&f->ids, &f->env, 1, got, 0, false);
	KUNIT_EXPECT_EQ(test, f->view[2].bitmap[1], E);

	/* Node 2 has left the generation of this report behind. */
	f->view[1].bitmap[2] = D;
	f->view[2].bitmap[1] = got->current_uuid;
	drbd_uuid_store(&f->ids, &f->env, 1, got, 0, false);
	KUNIT_EXPECT_EQ(test, f->view[2].bitmap[1], got->current_uuid);

	/* A diskless node 2 must not seem to vouch for node 1. */
	f->view[1].bitmap[2] = D;
	f->view[2].bitmap[1] = UNKNOWN;
	drbd_uuid_store(&f->ids, &f->env, 1, got, 0, false);
	KUNIT_EXPECT_EQ(test, f->view[2].bitmap[1], UNKNOWN);

	/* An 8.4 peer reports no other nodes and is always stable. */
	got = packet(f, B, 1 | BIT_ULL(9));
	got->flags = 0xffff;
	f->env.peer[1].proto = 101;
	KUNIT_EXPECT_FALSE(test, drbd_uuid_store(&f->ids, &f->env, 1, got, 0, false));
	KUNIT_EXPECT_EQ(test, f->view[1].flags, 0x2fULL);
	KUNIT_EXPECT_EQ(test, f->ids.slots[9].flags, 0);
}

struct keep_row {
	const char *name;
	enum drbd_node_role role;
	enum drbd_disk disk;
	u64 view;
	u64 told;
	bool unconfirmed;
	u64 after;
	u64 own;
};

/* The exposed UUID is U, and the peer reports T. */
static const struct keep_row keeps[] = {
	{ "on its way", DRBD_ROLE_PRIMARY, DRBD_D_DISKLESS, U, P(U), false, U },
	{ "unconfirmed", DRBD_ROLE_PRIMARY, DRBD_D_DISKLESS, U, U, true, T },
	{ "not told", DRBD_ROLE_PRIMARY, DRBD_D_DISKLESS, U, T, false, T },
	{ "had something else", DRBD_ROLE_PRIMARY, DRBD_D_DISKLESS, A, U, false, T },
	{ "Secondary", DRBD_ROLE_SECONDARY, DRBD_D_DISKLESS, U, U, false, T },
	{ "with a disk", DRBD_ROLE_PRIMARY, DRBD_D_UP_TO_DATE, U, U, false, T, U },
	{ "being synced", DRBD_ROLE_PRIMARY, DRBD_D_INCONSISTENT, U, P(U), false, U, A },
	{ "about to be synced", DRBD_ROLE_PRIMARY, DRBD_D_OUTDATED, U, U, false, U, A },
	{ "synced to what it had", DRBD_ROLE_PRIMARY, DRBD_D_INCONSISTENT, U, U, false, T, U },
};

KUNIT_ARRAY_PARAM_DESC(keep, keeps, name);

static void recv_keep_test(struct kunit *test)
{
	const struct keep_row *row = test->param_value;
	struct fixture *f = setup(test, 0, row->own);

	f->env.role = row->role;
	f->env.disk = row->disk;
	f->ids.exposed = U;
	add_peer(f, 1, DRBD_D_UP_TO_DATE, DRBD_R_ESTABLISHED);
	f->view[1].current_uuid = row->view;
	drbd_uuid_store(&f->ids, &f->env, 1, packet(f, T, 3), row->told, row->unconfirmed);
	KUNIT_EXPECT_EQ(test, f->view[1].current_uuid, row->after);

	/* An attaching disk has the UUID that it reports. */
	f->env.peer[1].disk = DRBD_D_NEGOTIATING;
	drbd_uuid_store(&f->ids, &f->env, 1, packet(f, T, 3), row->told, row->unconfirmed);
	KUNIT_EXPECT_EQ(test, f->view[1].current_uuid, T);
}

/* An Inconsistent peer may answer our attach before our disk is Negotiating. */
static void recv_keep_attaching_test(struct kunit *test)
{
	struct fixture *f = setup(test, 0, A);

	f->env.role = DRBD_ROLE_PRIMARY;
	f->env.disk = DRBD_D_DISKLESS;
	f->ids.exposed = U;
	add_peer(f, 1, DRBD_D_INCONSISTENT, DRBD_R_ESTABLISHED);
	add_peer(f, 2, DRBD_D_UP_TO_DATE, DRBD_R_ESTABLISHED);
	f->env.peer[2].remote_read = true;
	f->view[1].current_uuid = U;
	drbd_uuid_store(&f->ids, &f->env, 1, packet(f, T, 3), U, false);
	KUNIT_EXPECT_EQ(test, f->view[1].current_uuid, U);
	f->env.disk = DRBD_D_ATTACHING;
	drbd_uuid_store(&f->ids, &f->env, 1, packet(f, T, 3), U, false);
	KUNIT_EXPECT_EQ(test, f->view[1].current_uuid, T);
}

/* A diskless Primary has gone from T through B and C to U. */
static void recv_keep_several_test(struct kunit *test)
{
	struct fixture *f = setup(test, 0, 0);
	struct drbd_peer_uuids *view = &f->view[1], *got = packet(f, T, 3);
	const u64 ancestors[] = { C, B, T, A, 0 };
	int n;

	f->env.role = DRBD_ROLE_PRIMARY;
	f->env.disk = DRBD_D_DISKLESS;
	f->ids.exposed = P(U);
	add_peer(f, 1, DRBD_D_UP_TO_DATE, DRBD_R_ESTABLISHED);
	got->history[0] = A;
	*view = *got;
	drbd_peer_uuids_advance(view, P(B));
	drbd_peer_uuids_advance(view, P(C));
	drbd_peer_uuids_advance(view, P(U));

	/* The report has crossed all three. */
	drbd_uuid_store(&f->ids, &f->env, 1, got, P(U), false);
	KUNIT_EXPECT_EQ(test, view->current_uuid, P(U));
	KUNIT_EXPECT_MEMEQ(test, view->history, ancestors, sizeof(ancestors));

	/* The next one has crossed two, and nothing is entered twice. */
	drbd_peer_uuids_advance(got, B);
	drbd_uuid_store(&f->ids, &f->env, 1, got, P(U), false);
	KUNIT_EXPECT_EQ(test, view->current_uuid, P(U));
	KUNIT_EXPECT_MEMEQ(test, view->history, ancestors, sizeof(ancestors));

	/* In a full history, they displace the oldest entries. */
	for (n = 2; n < DRBD_HISTORY_UUIDS; n++)
		got->history[n] = 0x1000 + 2 * n;
	drbd_uuid_store(&f->ids, &f->env, 1, got, P(U), false);
	KUNIT_EXPECT_MEMEQ(test, view->history, ancestors, 4 * sizeof(u64));
	KUNIT_EXPECT_EQ(test, view->history[DRBD_HISTORY_UUIDS - 1],
			got->history[DRBD_HISTORY_UUIDS - 3]);

	/* Once the peer has U, its report is taken as it is. */
	got->current_uuid = U;
	drbd_uuid_store(&f->ids, &f->env, 1, got, P(U), false);
	KUNIT_EXPECT_MEMEQ(test, view, got, sizeof(*got));
}

/* Primary 1 has lost Primary 2, whose generation A this node follows. */
static void recv_fork_test(struct kunit *test)
{
	struct drbd_uuid_recv_ctx ctx = { .two_primaries = true, .last = U };
	struct fixture *f = setup(test, 0, A);
	int n;

	f->env.role = DRBD_ROLE_SECONDARY;
	for (n = 1; n <= 2; n++) {
		add_peer(f, n, DRBD_D_UP_TO_DATE, DRBD_R_ESTABLISHED);
		f->env.peer[n].role = DRBD_ROLE_PRIMARY;
	}
	f->view[1].current_uuid = B;
	f->view[1].flags = DRBD_UUID_FLAG_NEW_DATAGEN;
	f->view[1].node_mask = BIT_ULL(2);
	KUNIT_EXPECT_EQ(test, drbd_uuid_received(&f->ids, &f->env, 1, &ctx), DRBD_RECV_FORK);
	f->env.peer[1].disk = DRBD_D_OUTDATED;
	KUNIT_EXPECT_EQ(test, drbd_uuid_received(&f->ids, &f->env, 1, &ctx), DRBD_RECV_FORK);

	/* B has merely crossed A, unless node 1 has left this disk behind. */
	f->view[1].node_mask = 0;
	KUNIT_EXPECT_NE(test, drbd_uuid_received(&f->ids, &f->env, 1, &ctx), DRBD_RECV_FORK);
	f->view[1].bitmap[0] = C;
	KUNIT_EXPECT_EQ(test, drbd_uuid_received(&f->ids, &f->env, 1, &ctx), DRBD_RECV_FORK);

	/* Node 1 has yet to learn that its resync has brought U here. */
	f->ids.history[0] = U;
	KUNIT_EXPECT_NE(test, drbd_uuid_received(&f->ids, &f->env, 1, &ctx), DRBD_RECV_FORK);
}

/* Primary 2 has left Primary 1 behind at U before that one's B arrives. */
static void recv_overtaken_test(struct kunit *test)
{
	struct drbd_uuid_recv_ctx ctx = { .two_primaries = true, .had_two_primaries = true };
	struct fixture *f = setup(test, 0, A);
	int n;

	for (n = 1; n <= 2; n++) {
		add_peer(f, n, DRBD_D_UP_TO_DATE, DRBD_R_ESTABLISHED);
		f->env.peer[n].role = DRBD_ROLE_PRIMARY;
	}
	f->ids.creator = 2;
	f->ids.previous[0] = U;
	f->ids.slots[1].uuid = U;
	f->view[1].current_uuid = B;
	f->view[1].history[0] = U;
	f->view[1].flags = DRBD_UUID_FLAG_NEW_DATAGEN;
	f->env.peer[2].disk = DRBD_D_OUTDATED;
	KUNIT_EXPECT_EQ(test, drbd_uuid_received(&f->ids, &f->env, 1, &ctx), DRBD_RECV_FORK);
	f->env.peer[2].disk = DRBD_D_DISKLESS;
	KUNIT_EXPECT_NE(test, drbd_uuid_received(&f->ids, &f->env, 1, &ctx), DRBD_RECV_FORK);

	/* Node 1 was left behind by a resync instead. */
	f->ids.previous[0] = 0;
	KUNIT_EXPECT_EQ(test, drbd_uuid_received(&f->ids, &f->env, 1, &ctx), DRBD_RECV_FORK);
}

/* Node 1 passes on B from a lost Primary. We have A from node 2, which is Primary no more. */
static void recv_passed_on_late_test(struct kunit *test)
{
	struct fixture *f = setup(test, 0, A);

	add_peer(f, 1, DRBD_D_UP_TO_DATE, DRBD_R_ESTABLISHED);
	f->env.peer[1].role = DRBD_ROLE_SECONDARY;
	f->ids.creator = 2;
	f->view[1].current_uuid = B;
	f->env.role = DRBD_ROLE_SECONDARY;
	f->env.disk = DRBD_D_UP_TO_DATE;
	KUNIT_EXPECT_TRUE(test, drbd_uuid_rotation_crossed(&f->ids, &f->env, 1));
	f->env.disk = DRBD_D_CONSISTENT;
	KUNIT_EXPECT_TRUE(test, drbd_uuid_rotation_crossed(&f->ids, &f->env, 1));
	f->env.disk = DRBD_D_OUTDATED;
	KUNIT_EXPECT_TRUE(test, drbd_uuid_rotation_crossed(&f->ids, &f->env, 1));

	/* B must not enter the history of a disk that may lack its writes. */
	f->view[1].node_mask = BIT(0);
	KUNIT_EXPECT_FALSE(test, drbd_uuid_rotation_crossed(&f->ids, &f->env, 1));
	f->view[1].node_mask = 0;
	f->env.peer[1].repl = DRBD_R_WF_BITMAP_T;
	KUNIT_EXPECT_FALSE(test, drbd_uuid_rotation_crossed(&f->ids, &f->env, 1));
	f->env.peer[1].repl = DRBD_R_ESTABLISHED;

	/* B is the successor of ours. */
	f->view[1].history[0] = A;
	KUNIT_EXPECT_FALSE(test, drbd_uuid_rotation_crossed(&f->ids, &f->env, 1));
}

/* Node 1 passes on B from a lost Primary. Our sync source, node 2, has A. */
static void recv_passed_on_to_target_test(struct kunit *test)
{
	struct fixture *f = setup(test, 0, U);
	struct drbd_uuid_recv_ctx ctx = {};

	add_peer(f, 1, DRBD_D_UP_TO_DATE, DRBD_R_ESTABLISHED);
	add_peer(f, 2, DRBD_D_UP_TO_DATE, DRBD_R_SYNC_TARGET);
	f->env.disk = DRBD_D_INCONSISTENT;
	f->env.peer[1].role = DRBD_ROLE_SECONDARY;
	f->view[1].flags = DRBD_UUID_FLAG_NEW_DATAGEN;
	f->view[1].current_uuid = B;
	f->view[2].current_uuid = A;
	KUNIT_EXPECT_EQ(test, drbd_uuid_received(&f->ids, &f->env, 1, &ctx), DRBD_RECV_DETECT);

	/* B is the successor of A. */
	f->view[1].history[0] = A;
	KUNIT_EXPECT_EQ(test, drbd_uuid_received(&f->ids, &f->env, 1, &ctx),
			DRBD_RECV_DETECT | DRBD_RECV_NEW_CURRENT);
}

/* Node 1 has got to A by way of B, which we have skipped. */
static void recv_learn_ancestors_test(struct kunit *test)
{
	struct fixture *f = setup(test, 0, A);

	add_peer(f, 1, DRBD_D_UP_TO_DATE, DRBD_R_ESTABLISHED);
	f->env.had_two_primaries = true;
	f->view[1].history[0] = B;
	f->view[1].current_uuid = U;
	KUNIT_EXPECT_FALSE(test, drbd_uuid_learn_ancestors(&f->ids, &f->env));
	f->view[1].current_uuid = A;
	f->env.peer[1].disk = DRBD_D_OUTDATED;
	KUNIT_EXPECT_FALSE(test, drbd_uuid_learn_ancestors(&f->ids, &f->env));
	f->env.peer[1].disk = DRBD_D_UP_TO_DATE;
	KUNIT_EXPECT_TRUE(test, drbd_uuid_learn_ancestors(&f->ids, &f->env));
	KUNIT_EXPECT_TRUE(test, drbd_uuid_in_history(f->ids.history, B));
	KUNIT_EXPECT_FALSE(test, drbd_uuid_learn_ancestors(&f->ids, &f->env));
}

/* Node 1 has merged A and B. */
static void recv_merged_test(struct kunit *test)
{
	struct fixture *f = setup(test, 0, A);
	u64 weak;

	add_peer(f, 1, DRBD_D_UP_TO_DATE, DRBD_R_ESTABLISHED);
	f->env.had_two_primaries = true;
	f->view[1].current_uuid = A + B;
	f->view[1].bitmap[3] = A;
	KUNIT_EXPECT_FALSE(test, drbd_uuid_merged_by(&f->ids, &f->env, 1, &weak));
	f->ids.history[0] = B;
	KUNIT_EXPECT_TRUE(test, drbd_uuid_merged_by(&f->ids, &f->env, 1, &weak));
	KUNIT_EXPECT_EQ(test, weak, BIT(3));

	/* It has left us behind. */
	f->view[1].bitmap[0] = A;
	KUNIT_EXPECT_FALSE(test, drbd_uuid_merged_by(&f->ids, &f->env, 1, &weak));
}

/*
 * Node 1 sends current UUID @told. @own is the local current or exposed UUID.
 * @todo omits DRBD_RECV_DETECT for a node with a disk; @proto defaults to 124.
 */
struct received_row {
	const char *name;
	enum drbd_node_role role;
	enum drbd_disk disk;
	u64 own;
	enum drbd_node_role peer_role;
	enum drbd_disk peer_disk;
	enum drbd_repl repl;
	u64 told;
	u64 flags;
	unsigned int todo;
	struct drbd_uuid_recv_ctx ctx;
	int proto;
};

#define PRI DRBD_ROLE_PRIMARY
#define SEC DRBD_ROLE_SECONDARY
#define STABLE DRBD_UUID_FLAG_STABLE
#define GOT_STABLE (STABLE | DRBD_UUID_FLAG_GOT_STABLE)
#define RESYNC (STABLE | DRBD_UUID_FLAG_RESYNC)

/*
 * Disk states by number: 0 Diskless, 5 Inconsistent, 6 Outdated, 8 Consistent,
 * 9 UpToDate. Replication states: 9 Off, 10 Established, 16 SyncSource, 17
 * SyncTarget, 21 PausedSyncT. UUID 4 is DRBD_UUID_JUST_CREATED.
 */
static const struct received_row receiveds[] = {
	{ "nothing", SEC, 9, A, SEC, 9, 10, A, STABLE, 0 },
	{ "skip the initial resync", SEC, 5, 4, SEC, 9, 10, B,
		STABLE | DRBD_UUID_FLAG_SKIP_INITIAL_SYNC, DRBD_RECV_SKIP_SYNC },
	{ "skip the initial resync, in a handshake", SEC, 5, 4, SEC, 9, 9, B,
		STABLE | DRBD_UUID_FLAG_SKIP_INITIAL_SYNC, 0 },
	{ "skip the initial resync, have data", SEC, 9, A, SEC, 9, 10, B,
		STABLE | DRBD_UUID_FLAG_SKIP_INITIAL_SYNC, 0 },
	{ "skip the initial resync, no data there", SEC, 5, 4, SEC, 9, 10, 4,
		STABLE | DRBD_UUID_FLAG_SKIP_INITIAL_SYNC, 0 },
	{ "new generation", SEC, 9, A, PRI, 9, 10, B, STABLE | DRBD_UUID_FLAG_NEW_DATAGEN,
		DRBD_RECV_NEW_CURRENT },
	{ "passed on", SEC, 9, A, SEC, 9, 10, B, STABLE | DRBD_UUID_FLAG_NEW_DATAGEN,
		DRBD_RECV_NEW_CURRENT },
	{ "passed on, but known", SEC, 9, A, SEC, 9, 10, A, STABLE | DRBD_UUID_FLAG_NEW_DATAGEN,
		0 },
	{ "new generation, UUID unset", SEC, 9, A, PRI, 9, 10, 0,
		STABLE | DRBD_UUID_FLAG_NEW_DATAGEN, 0 },
	{ "new generation of new metadata", SEC, 9, A, PRI, 9, 10, P(4),
		STABLE | DRBD_UUID_FLAG_NEW_DATAGEN, 0 },
	{ "weak source", SEC, 5, A, PRI, 9, 10, B, STABLE | DRBD_UUID_FLAG_NEW_DATAGEN,
		DRBD_RECV_NEW_CURRENT | DRBD_RECV_ABORT_WEAK },
	{ "weak source, of a Secondary", SEC, 5, A, SEC, 9, 10, B, STABLE, 0 },
	{ "weak source, not stable", SEC, 5, A, PRI, 9, 10, B, 0, 0 },
	{ "Primary without data meets an 8.4 peer", PRI, 0, A, SEC, 9, 9, B, STABLE,
		DRBD_RECV_DROP, .proto = 101 },
	{ "with the same data", PRI, 0, A, SEC, 9, 9, P(A), STABLE, 0, .proto = 101 },
	{ "Secondary without data meets an 8.4 peer", SEC, 0, A, SEC, 9, 9, B, STABLE, 0,
		.proto = 101 },
	{ "established with an 8.4 peer", PRI, 0, A, SEC, 9, 10, B, STABLE, 0, .proto = 101 },
	{ "diskless, new data", SEC, 0, A, SEC, 9, 10, B, STABLE, DRBD_RECV_EXPOSE },
	{ "diskless, new data, in a transaction", SEC, 0, A, SEC, 9, 10, B, STABLE,
		DRBD_RECV_EXPOSE_LATER, { .twopc = true } },
	{ "diskless, no data there", SEC, 0, A, SEC, 9, 10, 0, STABLE, 0 },
	{ "diskless, new data, not UpToDate", SEC, 0, A, SEC, 8, 10, B, STABLE, 0 },
	{ "diskless Primary, new data", PRI, 0, A, SEC, 9, 10, B, STABLE, 0, { .due = true } },
	{ "diskless Primary, another one is only allowed", PRI, 0, A, SEC, 9, 10, B, STABLE, 0,
		{ .due = true, .two_primaries = true } },
	{ "diskless Primary, of another one", PRI, 0, A, PRI, 9, 10, B, STABLE,
		DRBD_RECV_EXPOSE | DRBD_RECV_CANCEL_ROTATE,
		{ .due = true, .two_primaries = true } },
	{ "diskless Primary, of another one, not due", PRI, 0, A, PRI, 9, 10, B, STABLE, 0,
		{ .two_primaries = true } },
	{ "diskless, same data, not trusted before", SEC, 0, A, SEC, 8, 10, P(A), STABLE,
		DRBD_RECV_RAISE_PEER, { .reported = DRBD_D_UP_TO_DATE } },
	{ "diskless, same data, Consistent as it says", SEC, 0, A, SEC, 8, 10, A, STABLE, 0,
		{ .reported = DRBD_D_CONSISTENT } },
	{ "diskless, same data", SEC, 0, A, SEC, 9, 10, A, STABLE, 0 },
	{ "source becomes unstable", SEC, 5, A, SEC, 9, 17, B, 0, DRBD_RECV_UNSTABLE },
	{ "paused source becomes unstable", SEC, 5, A, SEC, 9, 21, B, 0, DRBD_RECV_UNSTABLE },
	{ "source becomes unstable, but another is not", SEC, 5, A, SEC, 9, 17, B, 0, 0,
		{ .stable_source = true } },
	{ "source is stable", SEC, 5, A, SEC, 9, 17, B, STABLE, 0 },
	{ "target is unstable", SEC, 9, A, SEC, 5, 16, B, 0, 0 },
	{ "got stable", SEC, 9, A, SEC, 9, 10, A, GOT_STABLE, DRBD_RECV_REPLY },
	{ "got stable, crashed", SEC, 9, A, SEC, 9, 10, A,
		GOT_STABLE | DRBD_UUID_FLAG_CRASHED_PRIMARY, DRBD_RECV_REPLY },
	{ "got stable, crashed, Outdated", SEC, 9, A, SEC, 6, 10, P(A),
		GOT_STABLE | DRBD_UUID_FLAG_CRASHED_PRIMARY, DRBD_RECV_REPLY_DISKS },
	{ "got stable, lost quorum, Outdated", SEC, 9, A, SEC, 6, 10, A,
		GOT_STABLE | DRBD_UUID_FLAG_PRIMARY_LOST_QUORUM, DRBD_RECV_REPLY_DISKS },
	{ "got stable, crashed, Outdated as well", SEC, 6, A, SEC, 6, 10, A,
		GOT_STABLE | DRBD_UUID_FLAG_CRASHED_PRIMARY, DRBD_RECV_REPLY },
	{ "got stable, is UpToDate as this one is not", SEC, 5, A, SEC, 9, 10, A,
		GOT_STABLE | DRBD_UUID_FLAG_PRIMARY_LOST_QUORUM, DRBD_RECV_REPLY_DISKS },
	{ "got stable, is Consistent and this one Inconsistent", SEC, 5, A, SEC, 8, 10, A,
		GOT_STABLE | DRBD_UUID_FLAG_CRASHED_PRIMARY, DRBD_RECV_REPLY_DISKS },
	{ "got stable, is UpToDate and claims nothing", SEC, 5, A, SEC, 9, 10, A, GOT_STABLE,
		DRBD_RECV_REPLY },
	{ "got stable, crashed, other data", SEC, 9, A, SEC, 6, 10, B,
		GOT_STABLE | DRBD_UUID_FLAG_CRASHED_PRIMARY, DRBD_RECV_REPLY },
	{ "got stable, Outdated", SEC, 9, A, SEC, 6, 10, A, GOT_STABLE, DRBD_RECV_REPLY_DISKS },
	{ "got stable, syncing", SEC, 5, A, SEC, 9, 17, B, GOT_STABLE, 0 },
	{ "got stable, diskless", SEC, 0, A, SEC, 9, 10, A, GOT_STABLE, 0 },
	{ "got stable, reconciling", SEC, 9, A, SEC, 9, 10, A, GOT_STABLE, 0,
		{ .reconcile = true } },
	{ "got stable, before our promotion", PRI, 9, A, SEC, 9, 10, A, GOT_STABLE,
		DRBD_RECV_REPLY },
	{ "got stable, before our new UUID", PRI, 9, B, SEC, 9, 10, A, GOT_STABLE, 0 },
	{ "got stable, sent late", PRI, 9, B, SEC, 9, 10, A, DRBD_UUID_FLAG_GOT_STABLE, 0 },
	{ "got stable, another Primary", PRI, 9, B, PRI, 9, 10, A, GOT_STABLE, DRBD_RECV_REPLY },
	{ "resync", SEC, 9, A, SEC, 9, 10, A, RESYNC, DRBD_RECV_COMPARE },
	{ "resync, diskless Primary", SEC, 9, A, SEC, 9, 10, A,
		RESYNC | DRBD_UUID_FLAG_DISKLESS_PRIMARY, DRBD_RECV_COMPARE_DISKLESS },
	{ "resync, reconciling", SEC, 9, A, SEC, 9, 10, A, RESYNC, 0, { .reconcile = true } },
	{ "resync of an 8.4 peer is none", SEC, 9, A, SEC, 9, 10, A, RESYNC, 0, .proto = 101 },
	{ "Outdated of an older generation before", SEC, 9, A, SEC, 6, 10, P(A), STABLE,
		DRBD_RECV_RAISE_PEER, { .reported = DRBD_D_UP_TO_DATE } },
	{ "not trusted before our resync", SEC, 9, A, SEC, 8, 10, A, STABLE,
		DRBD_RECV_RAISE_PEER, { .reported = DRBD_D_UP_TO_DATE } },
	{ "not trusted, of another generation", SEC, 9, A, SEC, 8, 10, B, STABLE, 0,
		{ .reported = DRBD_D_UP_TO_DATE } },
	{ "Outdated, of another generation", SEC, 9, A, SEC, 6, 10, B, STABLE, 0,
		{ .reported = DRBD_D_UP_TO_DATE } },
	{ "Outdated, as it says", SEC, 9, A, SEC, 6, 10, A, STABLE, 0,
		{ .reported = DRBD_D_OUTDATED } },
	{ "got stable and resync", SEC, 9, A, SEC, 9, 10, A, GOT_STABLE | RESYNC,
		DRBD_RECV_REPLY | DRBD_RECV_COMPARE },
};

KUNIT_ARRAY_PARAM_DESC(received, receiveds, name);

static void recv_received_test(struct kunit *test)
{
	const struct received_row *row = test->param_value;
	struct fixture *f = setup(test, 0, row->own);
	unsigned int todo = row->todo;

	f->env.role = row->role;
	f->env.disk = row->disk;
	f->ids.exposed = row->own;
	add_peer(f, 1, row->peer_disk, row->repl);
	add_peer(f, 2, DRBD_D_UP_TO_DATE, row->disk == DRBD_D_INCONSISTENT &&
		 row->repl == DRBD_R_ESTABLISHED && row->own == A ?
		 DRBD_R_PAUSED_SYNC_T : DRBD_R_ESTABLISHED);
	f->env.peer[1].role = row->peer_role;
	if (row->proto)
		f->env.peer[1].proto = row->proto;
	f->view[1].current_uuid = row->told;
	f->view[1].flags = row->flags;
	f->view[1].node_mask = 4;
	if (row->disk >= DRBD_D_NEGOTIATING)
		todo |= DRBD_RECV_DETECT;
	KUNIT_EXPECT_EQ(test, drbd_uuid_received(&f->ids, &f->env, 1, &row->ctx), todo);
}

/* With the UUID of its source, the claim of a sync target would beat node 2. */
static void recv_target_claims_test(struct kunit *test)
{
	const struct drbd_uuid_recv_ctx ctx = { .crashed = true };
	struct fixture *f = setup(test, 0, A);
	unsigned int todo;

	f->env.role = DRBD_ROLE_SECONDARY;
	f->env.disk = DRBD_D_INCONSISTENT;
	add_peer(f, 1, DRBD_D_UP_TO_DATE, DRBD_R_SYNC_TARGET);
	add_peer(f, 2, DRBD_D_UP_TO_DATE, DRBD_R_ESTABLISHED);
	f->view[1].current_uuid = B;
	f->view[2].current_uuid = B;
	f->view[2].flags = DRBD_UUID_FLAG_STABLE | DRBD_UUID_FLAG_GOT_STABLE;
	todo = drbd_uuid_received(&f->ids, &f->env, 2, &ctx);
	KUNIT_EXPECT_EQ(test, todo & (DRBD_RECV_REPLY | DRBD_RECV_REPLY_DISKS),
			DRBD_RECV_REPLY_DISKS);
}

/* The UUID from before our rotation is no reaction to the loss of our disk. */
static void recv_stale_reaction_test(struct kunit *test)
{
	const struct drbd_uuid_recv_ctx ctx = { .due = true, .two_primaries = true };
	struct fixture *f = setup(test, 0, B);

	f->env.role = DRBD_ROLE_PRIMARY;
	f->env.disk = DRBD_D_FAILED;
	f->ids.exposed = B;
	f->ids.history[0] = A;
	add_peer(f, 1, DRBD_D_UP_TO_DATE, DRBD_R_ESTABLISHED);
	f->env.peer[1].role = DRBD_ROLE_PRIMARY;
	f->view[1].current_uuid = A;
	f->view[1].flags = STABLE;
	KUNIT_EXPECT_EQ(test, drbd_uuid_received(&f->ids, &f->env, 1, &ctx), 0);
}

static void recv_unstable_answer_test(struct kunit *test)
{
	const struct drbd_uuid_recv_ctx ctx = {};
	struct fixture *f = setup(test, 0, A);

	add_peer(f, 1, DRBD_D_UP_TO_DATE, DRBD_R_ESTABLISHED);
	add_peer(f, 2, DRBD_D_UP_TO_DATE, DRBD_R_ESTABLISHED);
	f->env.peer[2].role = DRBD_ROLE_PRIMARY;
	f->view[1].flags = GOT_STABLE;
	KUNIT_EXPECT_EQ(test, drbd_uuid_received(&f->ids, &f->env, 1, &ctx), DRBD_RECV_DETECT);

	/* An unstable node answers a Primary only if that is its only one. */
	f->env.peer[1].role = DRBD_ROLE_PRIMARY;
	KUNIT_EXPECT_EQ(test, drbd_uuid_received(&f->ids, &f->env, 1, &ctx), DRBD_RECV_DETECT);
	f->env.peer[2].role = DRBD_ROLE_SECONDARY;
	KUNIT_EXPECT_EQ(test, drbd_uuid_received(&f->ids, &f->env, 1, &ctx),
			DRBD_RECV_DETECT | DRBD_RECV_REPLY);
	f->env.disk = DRBD_D_OUTDATED;
	KUNIT_EXPECT_EQ(test, drbd_uuid_received(&f->ids, &f->env, 1, &ctx), DRBD_RECV_DETECT);
}

/* Node 0 is Primary and rotated its UUID without node 2. */
static void recv_new_current_test(struct kunit *test)
{
	struct fixture *f = setup(test, 1, U);
	struct drbd_new_current_result result;

	add_peer(f, 0, DRBD_D_UP_TO_DATE, DRBD_R_ESTABLISHED);
	add_peer(f, 2, DRBD_D_UNKNOWN, DRBD_R_OFF);
	f->env.peer[0].role = DRBD_ROLE_PRIMARY;
	drbd_uuid_received_new_current(&f->ids, &f->env, P(A), ~3ULL, 77, FRESH, &result);
	KUNIT_EXPECT_EQ(test, f->ids.current_uuid, A);
	KUNIT_EXPECT_EQ(test, f->ids.slots[2].uuid, U);
	KUNIT_EXPECT_EQ(test, f->ids.slots[2].dagtag, 77);
	KUNIT_EXPECT_EQ(test, f->ids.slots[0].uuid, 0);
	KUNIT_EXPECT_EQ(test, f->ids.history[0], U);
	KUNIT_EXPECT_EQ(test, result.tell, 1);
	KUNIT_EXPECT_FALSE(test, result.views_only);
}

/* Recorded: slot 2 belongs to a lost peer, slot 3 is vacant. */
static void recv_recorded_test(struct kunit *test)
{
	const u64 old = 0xbf5c7517552e8bd6ULL, new = 0x8e7f1a437493ac9dULL;
	struct fixture *f = setup(test, 1, old);
	struct drbd_new_current_result result;

	add_peer(f, 0, DRBD_D_UP_TO_DATE, DRBD_R_ESTABLISHED);
	add_peer(f, 2, DRBD_D_UNKNOWN, DRBD_R_OFF);
	f->env.peer[0].role = DRBD_ROLE_PRIMARY;
	f->ids.slots[3].uuid = 0x610b50c88ced308dULL;
	drbd_uuid_received_new_current(&f->ids, &f->env, new, 0xfffffffffffffffcULL, 1, FRESH,
				       &result);
	KUNIT_EXPECT_EQ(test, f->ids.current_uuid, 0x8e7f1a437493ac9cULL);
	KUNIT_EXPECT_EQ(test, f->ids.slots[2].uuid, old);
	KUNIT_EXPECT_EQ(test, f->ids.slots[3].uuid, 0x610b50c88ced308dULL);
	KUNIT_EXPECT_EQ(test, f->ids.history[0], old);
	KUNIT_EXPECT_EQ(test, f->ids.history[1], 0);
}

/* A node that is connected to the Primary, but not to this node */
static void recv_strong_test(struct kunit *test)
{
	struct fixture *f = setup(test, 0, U);
	struct drbd_new_current_result result;

	add_peer(f, 1, DRBD_D_UP_TO_DATE, DRBD_R_ESTABLISHED);
	add_peer(f, 2, DRBD_D_UNKNOWN, DRBD_R_OFF);	/* strong, in sync */
	add_peer(f, 3, DRBD_D_UNKNOWN, DRBD_R_OFF);	/* strong, behind */
	add_peer(f, 4, DRBD_D_OUTDATED, DRBD_R_AHEAD);	/* weak, in sync */
	add_peer(f, 5, DRBD_D_UNKNOWN, DRBD_R_OFF);	/* weak, behind */
	add_peer(f, 6, DRBD_D_DISKLESS, DRBD_R_AHEAD);
	add_peer(f, 7, DRBD_D_OUTDATED, DRBD_R_AHEAD);	/* resync to come */
	f->ids.slots[3].uuid = T;
	f->ids.slots[5].uuid = T;
	f->ids.slots[7].uuid = T;
	drbd_uuid_received_new_current(&f->ids, &f->env, A, ~0xfULL, 9, FRESH, &result);
	/* Node 2 counts as unconfirmed until the first write. */
	KUNIT_EXPECT_EQ(test, f->ids.slots[2].uuid, 0);
	KUNIT_EXPECT_EQ(test, f->ids.slots[2].confirmed, U);
	f->ids.slots[1].confirmed = U;
	drbd_uuid_first_write(&f->ids, 0, 9);
	KUNIT_EXPECT_EQ(test, f->ids.slots[1].confirmed, U);
	/* So does a connected follower, which may still have the old UUID. */
	drbd_uuid_first_write(&f->ids, BIT_ULL(1), 9);
	KUNIT_EXPECT_EQ(test, f->ids.slots[1].confirmed, 0);
	KUNIT_EXPECT_EQ(test, f->ids.slots[1].fallback, U);
	KUNIT_EXPECT_EQ(test, f->ids.slots[1].uuid, 0);
	KUNIT_EXPECT_EQ(test, f->ids.slots[2].uuid, A);
	KUNIT_EXPECT_EQ(test, f->ids.slots[3].uuid, A);
	KUNIT_EXPECT_EQ(test, f->ids.slots[4].uuid, U);
	KUNIT_EXPECT_EQ(test, f->ids.slots[5].uuid, T);
	KUNIT_EXPECT_EQ(test, f->ids.slots[7].uuid, T);
	KUNIT_EXPECT_EQ(test, f->ids.current_uuid, A);
	/* The empty history takes T; U is in slot 4 and needs no entry. */
	KUNIT_EXPECT_EQ(test, f->ids.history[0], T);
	KUNIT_EXPECT_EQ(test, f->ids.history[1], 0);
	KUNIT_EXPECT_EQ(test, result.tell, BIT_ULL(1) | BIT_ULL(4) | BIT_ULL(6) | BIT_ULL(7));
}

/* Below a diskless Primary, a node that is behind may be a sync target. */
static void recv_strong_diskless_test(struct kunit *test)
{
	struct fixture *f = setup(test, 0, U);
	struct drbd_new_current_result result;

	add_peer(f, 1, DRBD_D_DISKLESS, DRBD_R_ESTABLISHED);
	add_peer(f, 2, DRBD_D_UNKNOWN, DRBD_R_OFF);
	add_peer(f, 3, DRBD_D_UNKNOWN, DRBD_R_OFF);
	f->env.peer[1].role = DRBD_ROLE_PRIMARY;
	f->ids.slots[3].uuid = T;
	drbd_uuid_received_new_current(&f->ids, &f->env, A, ~0xdULL, 9, FRESH, &result);
	drbd_uuid_first_write(&f->ids, 0, 9);
	KUNIT_EXPECT_EQ(test, f->ids.slots[2].uuid, A);
	KUNIT_EXPECT_EQ(test, f->ids.slots[3].uuid, T);
}

/* A sync target keeps its old UUID if the resync ends early. */
static void recv_strong_source_test(struct kunit *test)
{
	struct fixture *f = setup(test, 0, U);
	struct drbd_new_current_result result;

	add_peer(f, 1, DRBD_D_UP_TO_DATE, DRBD_R_ESTABLISHED);
	add_peer(f, 2, DRBD_D_INCONSISTENT, DRBD_R_SYNC_SOURCE);
	add_peer(f, 3, DRBD_D_INCONSISTENT, DRBD_R_SYNC_SOURCE);
	f->ids.slots[3].uuid = T;
	drbd_uuid_received_new_current(&f->ids, &f->env, A, ~0xfULL, 9, FRESH, &result);
	KUNIT_EXPECT_EQ(test, f->ids.slots[2].uuid, U);
	KUNIT_EXPECT_EQ(test, f->ids.slots[3].uuid, T);
	KUNIT_EXPECT_EQ(test, f->ids.current_uuid, A);
}

static void recv_reported_weak_test(struct kunit *test)
{
	struct fixture *f = setup(test, 0, A);

	add_peer(f, 1, DRBD_D_UP_TO_DATE, DRBD_R_ESTABLISHED);
	add_peer(f, 2, DRBD_D_OUTDATED, DRBD_R_SYNC_TARGET);
	/* Its own bit does not count. */
	f->view[1].node_mask = 0xf6;
	f->view[1].flags = DRBD_UUID_FLAG_STABLE;
	KUNIT_EXPECT_EQ(test, drbd_uuid_reported_weak(&f->env), 0);
	f->env.peer[1].role = DRBD_ROLE_PRIMARY;
	KUNIT_EXPECT_EQ(test, drbd_uuid_reported_weak(&f->env), 0xf4);
	/* It has connected to the Primary since. */
	f->env.peer[2].disk = DRBD_D_UP_TO_DATE;
	KUNIT_EXPECT_EQ(test, drbd_uuid_reported_weak(&f->env), 0xf0);
	f->env.peer[2].disk = DRBD_D_OUTDATED;
	/* A mask from before it was Primary lists authoritative nodes. */
	f->view[1].flags = 0;
	KUNIT_EXPECT_EQ(test, drbd_uuid_reported_weak(&f->env), 0);
	f->env.peer[1].disk = DRBD_D_DISKLESS;
	KUNIT_EXPECT_EQ(test, drbd_uuid_reported_weak(&f->env), 0xf4);
	f->env.peer[1].repl = DRBD_R_OFF;
	KUNIT_EXPECT_EQ(test, drbd_uuid_reported_weak(&f->env), 0);
}

/*
 * A diskless Primary that lost its data is connected to this node, and not to
 * node 2.
 */
static void recv_unreached_test(struct kunit *test)
{
	struct fixture *f = setup(test, 0, T);

	add_peer(f, 1, DRBD_D_DISKLESS, DRBD_R_ESTABLISHED);
	add_peer(f, 2, DRBD_D_UP_TO_DATE, DRBD_R_SYNC_TARGET);
	add_peer(f, 3, DRBD_D_UP_TO_DATE, DRBD_R_ESTABLISHED);
	f->view[1].node_mask = 6;
	f->view[1].current_uuid = A;
	f->view[2].current_uuid = U;
	f->view[3].current_uuid = U;
	KUNIT_EXPECT_EQ(test, drbd_uuid_unreached_peers(&f->env, 1), 0);
	f->env.peer[1].role = DRBD_ROLE_PRIMARY;
	KUNIT_EXPECT_EQ(test, drbd_uuid_unreached_peers(&f->env, 1), 4);
	/* It is just connecting. */
	f->env.peer[1].role = DRBD_ROLE_UNKNOWN;
	f->env.peer[1].repl = DRBD_R_OFF;
	KUNIT_EXPECT_EQ(test, drbd_uuid_unreached_peers(&f->env, 1), 4);
	/* It has connected to the Primary since. */
	f->view[2].current_uuid = A;
	KUNIT_EXPECT_EQ(test, drbd_uuid_unreached_peers(&f->env, 1), 0);
	/* It was the last one that the Primary lost. */
	f->view[2].flags = DRBD_UUID_FLAG_STABLE;
	KUNIT_EXPECT_EQ(test, drbd_uuid_unreached_peers(&f->env, 1), 4);
}

static void recv_while_target_test(struct kunit *test)
{
	struct fixture *f = setup(test, 0, U);
	struct drbd_new_current_result result;

	add_peer(f, 1, DRBD_D_UP_TO_DATE, DRBD_R_SYNC_TARGET);
	add_peer(f, 2, DRBD_D_UP_TO_DATE, DRBD_R_PAUSED_SYNC_T);
	add_peer(f, 3, DRBD_D_UP_TO_DATE, DRBD_R_BEHIND);
	add_peer(f, 4, DRBD_D_INCONSISTENT, DRBD_R_PAUSED_SYNC_S);
	add_peer(f, 5, DRBD_D_INCONSISTENT, DRBD_R_WF_BITMAP_S);
	add_peer(f, 6, DRBD_D_INCONSISTENT, DRBD_R_SYNC_SOURCE);
	f->env.peer[3].uuids = NULL;
	f->env.disk = DRBD_D_INCONSISTENT;
	/* A weak source does not get the new generation. */
	drbd_uuid_received_new_current(&f->ids, &f->env, A, ~3ULL, 9, FRESH, &result);
	KUNIT_EXPECT_EQ(test, f->view[2].current_uuid, 0);
	drbd_uuid_received_new_current(&f->ids, &f->env, A, ~7ULL, 9, FRESH, &result);
	KUNIT_EXPECT_TRUE(test, result.views_only);
	KUNIT_EXPECT_EQ(test, f->ids.current_uuid, U);
	KUNIT_EXPECT_EQ(test, f->ids.slots[4].uuid, 0);
	KUNIT_EXPECT_EQ(test, f->view[1].current_uuid, A);
	KUNIT_EXPECT_EQ(test, f->view[2].current_uuid, A);
	KUNIT_EXPECT_EQ(test, f->view[4].current_uuid, 0);
	KUNIT_EXPECT_EQ(test, result.tell, 0x70ULL);
	KUNIT_EXPECT_EQ(test, drbd_uuid_weak_sources(&f->env, ~0ULL), 6);
	KUNIT_EXPECT_EQ(test, drbd_uuid_weak_sources(&f->env, ~2ULL), 4);

	/* About to be target: it has not begun to get that data. */
	f = setup(test, 0, U);
	add_peer(f, 1, DRBD_D_UP_TO_DATE, DRBD_R_WF_BITMAP_T);
	f->env.disk = DRBD_D_OUTDATED;
	drbd_uuid_received_new_current(&f->ids, &f->env, A, ~3ULL, 9, FRESH, &result);
	KUNIT_EXPECT_TRUE(test, result.views_only);
	KUNIT_EXPECT_EQ(test, f->ids.current_uuid, U);
	KUNIT_EXPECT_EQ(test, f->view[1].current_uuid, A);
	f->env.peer[1].repl = DRBD_R_STARTING_SYNC_T;
	drbd_uuid_received_new_current(&f->ids, &f->env, B, ~3ULL, 9, FRESH, &result);
	KUNIT_EXPECT_EQ(test, f->view[1].history[0], A);
	KUNIT_EXPECT_TRUE(test, result.views_only);
	KUNIT_EXPECT_EQ(test, f->ids.current_uuid, U);
	/* A late UUID does not set back the view of the source. */
	drbd_uuid_received_new_current(&f->ids, &f->env, A, ~3ULL, 9, FRESH, &result);
	KUNIT_EXPECT_TRUE(test, result.views_only);
	KUNIT_EXPECT_EQ(test, f->view[1].current_uuid, B);
	KUNIT_EXPECT_EQ(test, f->view[1].history[0], A);

	/* Not UpToDate: it has nothing to record. */
	f = setup(test, 0, U);
	add_peer(f, 1, DRBD_D_UP_TO_DATE, DRBD_R_ESTABLISHED);
	add_peer(f, 2, DRBD_D_UNKNOWN, DRBD_R_OFF);
	f->env.disk = DRBD_D_CONSISTENT;
	drbd_uuid_received_new_current(&f->ids, &f->env, A, ~1ULL, 9, FRESH, &result);
	KUNIT_EXPECT_EQ(test, f->ids.slots[2].uuid, 0);
	KUNIT_EXPECT_EQ(test, f->ids.current_uuid, A);
	/* Weak: it does not get the data of that generation. */
	f->env.disk = DRBD_D_OUTDATED;
	drbd_uuid_received_new_current(&f->ids, &f->env, B, ~0ULL, 9, FRESH, &result);
	KUNIT_EXPECT_TRUE(test, result.views_only);
	KUNIT_EXPECT_EQ(test, f->ids.current_uuid, A);
	/* It is being attached, and no longer counts as weak. */
	f->env.disk = DRBD_D_NEGOTIATING;
	drbd_uuid_received_new_current(&f->ids, &f->env, B, ~1ULL, 9, FRESH, &result);
	KUNIT_EXPECT_TRUE(test, result.views_only);
	KUNIT_EXPECT_EQ(test, f->ids.current_uuid, A);
	/* Likewise an Inconsistent disk that just dropped a weak source. */
	f->env.disk = DRBD_D_INCONSISTENT;
	drbd_uuid_received_new_current(&f->ids, &f->env, B, ~1ULL, 9, FRESH, &result);
	KUNIT_EXPECT_TRUE(test, result.views_only);
	KUNIT_EXPECT_EQ(test, f->ids.current_uuid, A);
}

/*
 * P_CURRENT_UUID @uuid from diskless node 1, which sent @last before. Locally,
 * U is the current UUID, A is in a slot and B in the history.
 */
struct current_row {
	const char *name;
	enum drbd_node_role role;
	enum drbd_repl repl;
	enum drbd_disk disk;
	u64 last;
	u64 uuid;
	unsigned int todo;
	enum drbd_node_role own_role;
};

#define UNK DRBD_ROLE_UNKNOWN

static const struct current_row currents[] = {
	{ "handshake", UNK, 9, 9, U, U, DRBD_RECV_GOT_CURRENT },
	{ "handshake, moved on", UNK, 9, 9, U, C,
		DRBD_RECV_GOT_CURRENT | DRBD_RECV_OUTDATE_CONNECT },
	{ "handshake, moved on, Primary bit", UNK, 9, 9, P(U), C,
		DRBD_RECV_GOT_CURRENT | DRBD_RECV_OUTDATE_CONNECT },
	{ "handshake, moved on, Outdated", UNK, 9, 6, U, C, DRBD_RECV_GOT_CURRENT },
	{ "handshake, nothing exposed", UNK, 9, 9, U, 0, DRBD_RECV_GOT_CURRENT },
	{ "handshake, had another", UNK, 9, 9, D, C, DRBD_RECV_GOT_CURRENT },
	{ "handshake, same as before", UNK, 9, 9, U, P(U), DRBD_RECV_GOT_CURRENT },
	{ "handshake, back to a slot", UNK, 9, 9, U, P(A), DRBD_RECV_GOT_CURRENT },
	{ "handshake, back to the history", UNK, 9, 9, U, B, DRBD_RECV_GOT_CURRENT },
	{ "Primary", DRBD_ROLE_PRIMARY, 10, 9, U, C, DRBD_RECV_NEW_CURRENT },
	{ "Primary, nothing exposed", DRBD_ROLE_PRIMARY, 10, 9, U, 0, 0 },
	{ "Primary, new metadata", DRBD_ROLE_PRIMARY, 10, 9, U, P(4), 0 },
	{ "Primary, known", DRBD_ROLE_PRIMARY, 10, 9, D, P(U), 0 },
	{ "Primary, not UpToDate here", DRBD_ROLE_PRIMARY, 10, 8, U, C,
	  DRBD_RECV_DECLINE },
	{ "Primary, not established", DRBD_ROLE_PRIMARY, 9, 9, U, C, 0 },
	{ "Primary, its weak node is a source", DRBD_ROLE_PRIMARY, 10, 5, U, C,
		DRBD_RECV_ABORT_WEAK },
	{ "Secondary, moved on", DRBD_ROLE_SECONDARY, 10, 9, U, C, DRBD_RECV_OUTDATE },
	{ "Secondary, had seen nothing", DRBD_ROLE_SECONDARY, 10, 9, 0, C, DRBD_RECV_OUTDATE },
	{ "Secondary, had other data", DRBD_ROLE_SECONDARY, 10, 9, D, C, 0 },
	{ "Secondary, did not", DRBD_ROLE_SECONDARY, 10, 9, U, B, 0 },
	{ "Secondary, weak node is a source", DRBD_ROLE_SECONDARY, 10, 5, U, C, 0 },
	{ "diskless here", DRBD_ROLE_PRIMARY, 10, 0, U, C, 0 },
	{ "diskless Primary here", DRBD_ROLE_PRIMARY, 10, 0, U, C, DRBD_RECV_EXPOSE,
		DRBD_ROLE_PRIMARY },
	{ "diskless Primary here, of a Secondary", DRBD_ROLE_SECONDARY, 10, 0, U, C, 0,
		DRBD_ROLE_PRIMARY },
	{ "diskless Primary here, nothing exposed", DRBD_ROLE_PRIMARY, 10, 0, U, 0, 0,
		DRBD_ROLE_PRIMARY },
};

KUNIT_ARRAY_PARAM_DESC(current, currents, name);

static void recv_current_test(struct kunit *test)
{
	const struct current_row *row = test->param_value;
	struct fixture *f = setup(test, 0, U);
	u64 weak = 8;

	f->env.disk = row->disk;
	f->env.role = row->own_role ?: DRBD_ROLE_SECONDARY;
	add_peer(f, 1, DRBD_D_DISKLESS, row->repl);
	add_peer(f, 3, DRBD_D_UP_TO_DATE, row->disk == DRBD_D_INCONSISTENT ?
		 DRBD_R_SYNC_TARGET : DRBD_R_ESTABLISHED);
	f->env.peer[1].role = row->role;
	f->ids.slots[1].flags = 0;
	f->ids.slots[3].uuid = A;
	f->ids.history[0] = B;
	f->view[1].current_uuid = row->last;
	KUNIT_EXPECT_EQ(test, drbd_uuid_received_current(&f->ids, &f->env, 1, row->uuid, &weak),
			row->todo);
	KUNIT_EXPECT_EQ(test, f->view[1].node_mask, weak);
	KUNIT_EXPECT_EQ(test, weak, 0xa);
	KUNIT_EXPECT_EQ(test, f->view[1].current_uuid, row->uuid);
	KUNIT_EXPECT_EQ(test, f->ids.slots[1].flags, DRBD_MDF_NODE_EXISTS);
}

/* Node 1 reports U as it loses a Primary, and that crosses our new UUID C. */
static void recv_current_crossed_test(struct kunit *test)
{
	struct fixture *f = setup(test, 0, A);
	u64 weak = 0;

	f->env.role = DRBD_ROLE_PRIMARY;
	f->env.disk = DRBD_D_INCONSISTENT;
	f->ids.exposed = C;
	add_peer(f, 1, DRBD_D_UP_TO_DATE, DRBD_R_SYNC_TARGET);
	f->env.peer[1].role = DRBD_ROLE_SECONDARY;
	f->view[1].current_uuid = U;
	drbd_peer_uuids_advance(&f->view[1], C);
	drbd_uuid_received_current(&f->ids, &f->env, 1, U, &weak);
	KUNIT_EXPECT_EQ(test, f->view[1].current_uuid, C);
	/* A Consistent disk does not adopt ours. */
	f->env.peer[1].disk = DRBD_D_CONSISTENT;
	drbd_uuid_received_current(&f->ids, &f->env, 1, U, &weak);
	KUNIT_EXPECT_EQ(test, f->view[1].current_uuid, U);
}

/* Node 1 has lost Primary 3, and has never had the generation of that one. */
static void recv_current_fork_test(struct kunit *test)
{
	struct fixture *f = setup(test, 0, U);
	u64 weak = BIT(1) | BIT(3);

	f->env.disk = DRBD_D_UP_TO_DATE;
	add_peer(f, 1, DRBD_D_OUTDATED, DRBD_R_ESTABLISHED);
	add_peer(f, 3, DRBD_D_UP_TO_DATE, DRBD_R_ESTABLISHED);
	f->env.peer[1].role = DRBD_ROLE_PRIMARY;
	f->env.peer[3].role = DRBD_ROLE_PRIMARY;
	f->view[1].current_uuid = B;
	KUNIT_EXPECT_EQ(test, drbd_uuid_received_current(&f->ids, &f->env, 1, C, &weak),
			DRBD_RECV_FORK);
	f->view[1].current_uuid = U;
	KUNIT_EXPECT_EQ(test, drbd_uuid_received_current(&f->ids, &f->env, 1, C, &weak),
			DRBD_RECV_NEW_CURRENT);

	/* An intentionally diskless node may have followed U unannounced. */
	f->env.peer[1].disk = DRBD_D_DISKLESS;
	f->env.peer[1].no_bitmap = true;
	f->view[1].current_uuid = B;
	KUNIT_EXPECT_EQ(test, drbd_uuid_received_current(&f->ids, &f->env, 1, C, &weak),
			DRBD_RECV_NEW_CURRENT);
}

/* The Primary 1 has shown C before its disk failed. We have got A meanwhile. */
static void recv_current_failed_disk_test(struct kunit *test)
{
	struct fixture *f = setup(test, 0, A);
	u64 weak = BIT(1);

	f->env.disk = DRBD_D_UP_TO_DATE;
	add_peer(f, 1, DRBD_D_UP_TO_DATE, DRBD_R_ESTABLISHED);
	f->env.peer[1].role = DRBD_ROLE_PRIMARY;
	f->view[1].current_uuid = C;
	KUNIT_EXPECT_EQ(test, drbd_uuid_received_current(&f->ids, &f->env, 1, C, &weak),
			DRBD_RECV_CROSSED);

	/* C has left us behind. */
	f->view[1].bitmap[0] = U;
	KUNIT_EXPECT_EQ(test, drbd_uuid_received_current(&f->ids, &f->env, 1, C, &weak), 0);
}

static bool no_disk_adopts(struct fixture *f, u64 uuid, u64 weak, bool was_up_to_date)
{
	return drbd_uuid_no_disk_adopts(&f->ids, &f->env, 1, uuid, weak, was_up_to_date);
}

/* The diskless Primary 1 starts a generation, and may have lost our source 3. */
static void recv_no_disk_adopts_test(struct kunit *test)
{
	struct fixture *f = setup(test, 0, U);
	const u64 alone = ~BIT_ULL(0), both = ~(BIT_ULL(0) | BIT_ULL(3));

	f->env.disk = DRBD_D_INCONSISTENT;
	add_peer(f, 1, DRBD_D_DISKLESS, DRBD_R_ESTABLISHED);
	add_peer(f, 3, DRBD_D_UP_TO_DATE, DRBD_R_SYNC_TARGET);
	f->env.peer[1].role = DRBD_ROLE_PRIMARY;
	f->view[1].current_uuid = U;
	KUNIT_EXPECT_TRUE(test, no_disk_adopts(f, C, alone, true));
	KUNIT_EXPECT_FALSE(test, no_disk_adopts(f, C, both, true));
	KUNIT_EXPECT_FALSE(test, no_disk_adopts(f, C, ~0ULL, true));
	f->env.peer[3].disk = DRBD_D_INCONSISTENT;
	KUNIT_EXPECT_TRUE(test, no_disk_adopts(f, C, both, true));
	KUNIT_EXPECT_TRUE(test, no_disk_adopts(f, C, both, false));
	/* It may or may not have been resynced since we lost it. */
	f->env.peer[3].repl = DRBD_R_OFF;
	KUNIT_EXPECT_FALSE(test, no_disk_adopts(f, C, both, false));
	KUNIT_EXPECT_TRUE(test, no_disk_adopts(f, C, both, true));
	/* Node 4 is not a peer of ours. */
	KUNIT_EXPECT_FALSE(test, no_disk_adopts(f, C, alone & ~BIT_ULL(4), false));
	KUNIT_EXPECT_TRUE(test, no_disk_adopts(f, C, alone & ~BIT_ULL(4), true));
	f->env.disk = DRBD_D_UP_TO_DATE;
	KUNIT_EXPECT_FALSE(test, no_disk_adopts(f, C, both, true));
	KUNIT_EXPECT_FALSE(test, no_disk_adopts(f, C, alone, true));
	f->env.disk = DRBD_D_OUTDATED;
	KUNIT_EXPECT_TRUE(test, no_disk_adopts(f, C, alone, true));
	/* Neither the handshake nor a repetition may drop the connection again. */
	f->env.peer[1].role = DRBD_ROLE_UNKNOWN;
	KUNIT_EXPECT_FALSE(test, no_disk_adopts(f, C, alone, true));
	f->env.peer[1].role = DRBD_ROLE_PRIMARY;
	f->view[1].current_uuid = C;
	KUNIT_EXPECT_FALSE(test, no_disk_adopts(f, C, alone, true));
	/* The Primary goes back to our generation. */
	KUNIT_EXPECT_FALSE(test, no_disk_adopts(f, U, alone, true));
}

/* Few distinct UUIDs, so that they collide */
static u64 garbage_uuid(struct rnd_state *rnd)
{
	static const u64 uuids[] = { 0, 4, A, B, C, D, UNKNOWN, P(A), P(B) };

	return uuids[prandom_u32_state(rnd) % ARRAY_SIZE(uuids)];
}

/* With nothing to confirm, receiving only sets DRBD_MDF_NODE_EXISTS in the local UUID set. */
static void recv_garbage_test(struct kunit *test)
{
	struct drbd_uuids *before = kunit_kzalloc(test, sizeof(*before), GFP_KERNEL);
	struct fixture *f = setup(test, 0, A);
	unsigned int todo, all = 0;
	struct rnd_state rnd;
	int round, n;
	u64 weak;

	KUNIT_ASSERT_NOT_NULL(test, before);
	prandom_seed_state(&rnd, 111);
	for (n = 1; n < 5; n++)
		add_peer(f, n, DRBD_D_UP_TO_DATE, DRBD_R_ESTABLISHED);
	for (round = 0; round < 5000; round++) {
		struct drbd_uuid_recv_ctx ctx = {
			.due = round & 1, .two_primaries = round & 2, .twopc = round & 4,
			.stable_source = round & 8, .reconcile = round & 16,
		};
		int from = 1 + prandom_u32_state(&rnd) % 4;

		f->ids.current_uuid = garbage_uuid(&rnd);
		f->ids.exposed = garbage_uuid(&rnd);
		f->env.disk = prandom_u32_state(&rnd) % 10;
		f->env.role = 1 + prandom_u32_state(&rnd) % 2;
		f->env.peer[from].role = prandom_u32_state(&rnd) % 3;
		f->env.peer[from].disk = prandom_u32_state(&rnd) % 10;
		f->env.peer[from].repl = 9 + prandom_u32_state(&rnd) % 15;
		f->env.peer[from].proto = prandom_u32_state(&rnd) % 4 ? 124 : 101;
		prandom_bytes_state(&rnd, &f->out, sizeof(f->out));
		f->out.current_uuid = garbage_uuid(&rnd);
		for (n = 0; n < DRBD_NODES; n++)
			f->out.bitmap[n] = garbage_uuid(&rnd);
		for (n = 0; n < DRBD_NODES; n++)
			f->ids.slots[n].uuid = garbage_uuid(&rnd);
		weak = prandom_u32_state(&rnd);
		*before = f->ids;

		drbd_uuid_store(&f->ids, &f->env, from, &f->out, garbage_uuid(&rnd), round & 32);
		todo = drbd_uuid_received(&f->ids, &f->env, from, &ctx);
		drbd_uuid_received_current(&f->ids, &f->env, from, garbage_uuid(&rnd), &weak);
		all |= todo;
		KUNIT_ASSERT_EQ(test, f->ids.current_uuid, before->current_uuid);
		KUNIT_ASSERT_EQ(test, f->ids.exposed, before->exposed);
		KUNIT_ASSERT_MEMEQ(test, f->ids.history, before->history,
				   sizeof(before->history));
		KUNIT_ASSERT_EQ(test, f->ids.slots[0].flags, 0);
		for (n = 0; n < DRBD_NODES; n++) {
			before->slots[n].flags |= f->ids.slots[n].flags & DRBD_MDF_NODE_EXISTS;
			KUNIT_ASSERT_MEMEQ(test, &f->ids.slots[n], &before->slots[n],
					   sizeof(before->slots[n]));
		}
		/* DROP excludes the other actions, except ABORT_WEAK. */
		if (todo & DRBD_RECV_DROP)
			KUNIT_ASSERT_EQ(test, todo & ~(DRBD_RECV_DROP | DRBD_RECV_ABORT_WEAK), 0);
	}
	KUNIT_EXPECT_NE(test, all & DRBD_RECV_DROP, 0);
	KUNIT_EXPECT_NE(test, all & DRBD_RECV_COMPARE, 0);
	KUNIT_EXPECT_NE(test, all & DRBD_RECV_EXPOSE, 0);
}

static void recv_behind_test(struct kunit *test)
{
	struct fixture *f = setup(test, 0, A);

	f->ids.slots[1].uuid = B;
	f->ids.history[0] = C;
	KUNIT_EXPECT_FALSE(test, drbd_uuid_is_behind(&f->ids, 0));
	KUNIT_EXPECT_FALSE(test, drbd_uuid_is_behind(&f->ids, DRBD_UUID_JUST_CREATED));
	KUNIT_EXPECT_FALSE(test, drbd_uuid_is_behind(&f->ids, A | DRBD_UUID_PRIMARY));
	KUNIT_EXPECT_FALSE(test, drbd_uuid_is_behind(&f->ids, B));
	KUNIT_EXPECT_FALSE(test, drbd_uuid_is_behind(&f->ids, C));
	KUNIT_EXPECT_TRUE(test, drbd_uuid_is_behind(&f->ids, D));
}

static void recv_weak_here_test(struct kunit *test)
{
	struct fixture *f = setup(test, 0, B);
	struct drbd_new_current_result result;

	add_peer(f, 1, DRBD_D_DISKLESS, DRBD_R_ESTABLISHED);
	f->ids.history[0] = A;
	drbd_uuid_received_new_current(&f->ids, &f->env, C, ~0ULL, 9, FRESH, &result);
	KUNIT_EXPECT_TRUE(test, result.outdate);
	KUNIT_EXPECT_EQ(test, f->ids.current_uuid, B);
	/* A resync has overtaken that packet. */
	drbd_uuid_received_new_current(&f->ids, &f->env, A, ~0ULL, 9, FRESH, &result);
	KUNIT_EXPECT_FALSE(test, result.outdate);
	drbd_uuid_received_new_current(&f->ids, &f->env, C, ~1ULL, 9, FRESH, &result);
	KUNIT_EXPECT_FALSE(test, result.outdate);
}

static bool outdated_at_connect(struct fixture *f, enum drbd_node_role role, bool moved_on)
{
	return drbd_uuid_outdated_at_connect(&f->ids, &f->env, 1, role, f->env.disk, moved_on);
}

/* Node 1 is diskless, and exposes a UUID that is not known here. */
static void uuid_outdated_at_connect_test(struct kunit *test)
{
	struct fixture *f = setup(test, 0, A);

	add_peer(f, 1, DRBD_D_UNKNOWN, DRBD_R_OFF);
	f->view[1].current_uuid = B;
	f->view[1].node_mask = drbd_node_mask(1);
	KUNIT_EXPECT_FALSE(test, outdated_at_connect(f, DRBD_ROLE_SECONDARY, false));
	f->view[1].node_mask = ~0ULL;
	KUNIT_EXPECT_FALSE(test, outdated_at_connect(f, DRBD_ROLE_SECONDARY, false));
	KUNIT_EXPECT_TRUE(test, outdated_at_connect(f, DRBD_ROLE_SECONDARY, true));
	KUNIT_EXPECT_FALSE(test, outdated_at_connect(f, DRBD_ROLE_PRIMARY, true));
	f->view[1].node_mask = ~drbd_node_mask(2);
	KUNIT_EXPECT_TRUE(test, outdated_at_connect(f, DRBD_ROLE_PRIMARY, false));
	f->env.disk = DRBD_D_CONSISTENT;
	KUNIT_EXPECT_FALSE(test, outdated_at_connect(f, DRBD_ROLE_SECONDARY, false));
	f->env.role = DRBD_ROLE_PRIMARY;
	KUNIT_EXPECT_FALSE(test, outdated_at_connect(f, DRBD_ROLE_SECONDARY, true));
	f->env.role = DRBD_ROLE_SECONDARY;
	add_peer(f, 2, DRBD_D_UP_TO_DATE, DRBD_R_ESTABLISHED);
	f->env.peer[2].role = DRBD_ROLE_PRIMARY;
	KUNIT_EXPECT_FALSE(test, outdated_at_connect(f, DRBD_ROLE_SECONDARY, true));
}

static struct kunit_case recv_cases[] = {
	KUNIT_CASE(recv_store_test),
	KUNIT_CASE_PARAM(recv_keep_test, keep_gen_params),
	KUNIT_CASE(recv_keep_attaching_test),
	KUNIT_CASE(recv_keep_several_test),
	KUNIT_CASE(recv_fork_test),
	KUNIT_CASE(recv_overtaken_test),
	KUNIT_CASE(recv_passed_on_late_test),
	KUNIT_CASE(recv_passed_on_to_target_test),
	KUNIT_CASE(recv_learn_ancestors_test),
	KUNIT_CASE(recv_merged_test),
	KUNIT_CASE_PARAM(recv_received_test, received_gen_params),
	KUNIT_CASE(recv_target_claims_test),
	KUNIT_CASE(recv_stale_reaction_test),
	KUNIT_CASE(recv_unstable_answer_test),
	KUNIT_CASE(recv_new_current_test),
	KUNIT_CASE(recv_recorded_test),
	KUNIT_CASE(recv_strong_test),
	KUNIT_CASE(recv_strong_diskless_test),
	KUNIT_CASE(recv_strong_source_test),
	KUNIT_CASE(recv_reported_weak_test),
	KUNIT_CASE(recv_unreached_test),
	KUNIT_CASE(recv_while_target_test),
	KUNIT_CASE_PARAM(recv_current_test, current_gen_params),
	KUNIT_CASE(recv_current_crossed_test),
	KUNIT_CASE(recv_current_fork_test),
	KUNIT_CASE(recv_current_failed_disk_test),
	KUNIT_CASE(recv_no_disk_adopts_test),
	KUNIT_CASE(recv_behind_test),
	KUNIT_CASE(recv_weak_here_test),
	KUNIT_CASE(recv_garbage_test),
	KUNIT_CASE(uuid_outdated_at_connect_test),
	{}
};

static struct kunit_suite recv_suite = {
	.name = "drbd-uuid-recv",
	.test_cases = recv_cases,
};

kunit_test_suite(recv_suite);
