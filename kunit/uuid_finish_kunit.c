// SPDX-License-Identifier: GPL-2.0-only
/*
 * KUnit tests for UUID updates at the end of a resync
 */

#include <kunit/test.h>
#include <linux/string.h>

#include "../resync/exchange_rules.h"
#include "uuid_fixture.h"

#define UNKNOWN DRBD_UUID_UNKNOWN

static void no_bitmaps(struct drbd_peer_uuids *view)
{
	int n;

	for (n = 0; n < DRBD_NODES; n++)
		view->bitmap[n] = UNKNOWN;
}

static void finish_inherits_test(struct kunit *test)
{
	const enum drbd_node_role secondary = DRBD_ROLE_SECONDARY, primary = DRBD_ROLE_PRIMARY;
	const enum drbd_disk good = DRBD_D_UP_TO_DATE;
	struct fixture *f = setup(test, 0, A);
	struct drbd_peer_uuids *source = &f->view[1];

	source->current_uuid = B;
	source->flags = DRBD_UUID_FLAG_STABLE;
	KUNIT_EXPECT_FALSE(test,
			   drbd_uuid_inherits_writes(&f->ids, source, secondary, good, false));
	KUNIT_EXPECT_TRUE(test,
			  drbd_uuid_inherits_writes(&f->ids, source, secondary, DRBD_D_CONSISTENT,
						    false));
	source->flags |= DRBD_UUID_FLAG_PRIMARY_LOST_QUORUM;
	KUNIT_EXPECT_TRUE(test, drbd_uuid_inherits_writes(&f->ids, source, secondary, good, false));
	KUNIT_EXPECT_FALSE(test, drbd_uuid_inherits_writes(&f->ids, source, primary, good, false));
	source->flags = DRBD_UUID_FLAG_CRASHED_PRIMARY;
	KUNIT_EXPECT_TRUE(test, drbd_uuid_inherits_writes(&f->ids, source, primary, good, false));
	source->flags = 0;
	source->current_uuid = P(A);
	KUNIT_EXPECT_TRUE(test, drbd_uuid_inherits_writes(&f->ids, source, primary, good, false));
	KUNIT_EXPECT_FALSE(test, drbd_uuid_inherits_writes(&f->ids, source, primary, good, true));
}

/* Node 1 is in sync, node 2 is behind, node 3 may lack the writes of a lost Primary. */
static void finish_obsolete_test(struct kunit *test)
{
	struct fixture *f = setup(test, 0, A);
	int n;

	for (n = 1; n <= 3; n++)
		add_peer(f, n, DRBD_D_UP_TO_DATE, DRBD_R_ESTABLISHED);
	f->ids.slots[2].uuid = B;
	f->env.owed = BIT(3);
	f->env.role = DRBD_ROLE_SECONDARY;
	/* Without a Primary, a recheck compares the blocks if it can. */
	KUNIT_EXPECT_EQ(test, drbd_uuid_obsolete(&f->ids, &f->env), 0);
	f->env.peer[1].disk = DRBD_D_CONSISTENT;
	KUNIT_EXPECT_EQ(test, drbd_uuid_obsolete(&f->ids, &f->env), 0);
	f->env.peer[1].disk = DRBD_D_UP_TO_DATE;
	f->env.peer[1].proto = 119;
	KUNIT_EXPECT_EQ(test, drbd_uuid_obsolete(&f->ids, &f->env), BIT(1));
	/* An absent node may lack a write that has failed on a connected Primary. */
	add_peer(f, 4, DRBD_D_UNKNOWN, DRBD_R_OFF);
	KUNIT_EXPECT_EQ(test, drbd_uuid_obsolete(&f->ids, &f->env), BIT(1) | BIT(4));
	f->env.peer[1].role = DRBD_ROLE_PRIMARY;
	KUNIT_EXPECT_EQ(test, drbd_uuid_obsolete(&f->ids, &f->env), BIT(1));
	f->env.peer[1].proto = 120;
	KUNIT_EXPECT_EQ(test, drbd_uuid_obsolete(&f->ids, &f->env), BIT(1));
	/* The source may differ from it in a write of a second Primary. */
	f->env.had_two_primaries = true;
	KUNIT_EXPECT_EQ(test, drbd_uuid_obsolete(&f->ids, &f->env), 0);
	f->env.had_two_primaries = false;
	/* A later source may have overwritten what came from the Primary. */
	f->env.sources = BIT(1);
	KUNIT_EXPECT_EQ(test, drbd_uuid_obsolete(&f->ids, &f->env), 0);
	f->env.peer[1].role = DRBD_ROLE_SECONDARY;
	f->env.peer[2].role = DRBD_ROLE_PRIMARY;
	KUNIT_EXPECT_EQ(test, drbd_uuid_obsolete(&f->ids, &f->env), BIT(1));
	/* Two sources that follow a diskless Primary can differ. */
	f->env.peer[2].disk = DRBD_D_DISKLESS;
	KUNIT_EXPECT_EQ(test, drbd_uuid_obsolete(&f->ids, &f->env), 0);
	f->env.sources = BIT(3);
	KUNIT_EXPECT_EQ(test, drbd_uuid_obsolete(&f->ids, &f->env), BIT(1));
	/* So can a source and a disk that it has not reported as in sync. */
	f->env.unvouched = BIT(1);
	KUNIT_EXPECT_EQ(test, drbd_uuid_obsolete(&f->ids, &f->env), 0);
	f->env.sources = BIT(1);
	f->env.peer[1].proto = 119;
	KUNIT_EXPECT_EQ(test, drbd_uuid_obsolete(&f->ids, &f->env), BIT(1));
	f->env.role = DRBD_ROLE_PRIMARY;
	KUNIT_EXPECT_EQ(test, drbd_uuid_obsolete(&f->ids, &f->env), 0);
}

/* Nodes 2 and 3 are only known through the source, and node 2 is behind it. */
static void finish_far_nodes_test(struct kunit *test)
{
	struct fixture *f = setup(test, 0, T);

	add_peer(f, 1, DRBD_D_UP_TO_DATE, DRBD_R_SYNC_TARGET);
	f->ids.slots[2].flags = DRBD_MDF_NODE_EXISTS;
	f->ids.slots[3].flags = DRBD_MDF_NODE_EXISTS;
	f->view[1].current_uuid = C;
	f->view[1].bitmap[2] = T;
	drbd_uuid_resync_finished(&f->ids, &f->env, 1, T, 5);
	KUNIT_EXPECT_EQ(test, f->ids.slots[2].uuid, T);
	KUNIT_EXPECT_EQ(test, f->ids.slots[3].uuid, 0);
}

/* Node 2 has yet to confirm C. The resync keeps that unless node 3 is behind. */
static void finish_unconfirmed_test(struct kunit *test)
{
	int behind;

	for (behind = 0; behind < 2; behind++) {
		struct fixture *f = setup(test, 0, C);

		add_peer(f, 1, DRBD_D_UP_TO_DATE, DRBD_R_SYNC_TARGET);
		add_peer(f, 2, DRBD_D_UNKNOWN, DRBD_R_OFF);
		add_peer(f, 3, DRBD_D_UNKNOWN, DRBD_R_OFF);
		f->ids.slots[2].confirmed = T;
		f->view[1].current_uuid = C;
		f->view[1].bitmap[3] = behind ? T : 0;
		drbd_uuid_start_target(&f->ids, &f->env, 1, 5, 0);
		KUNIT_EXPECT_EQ(test, drbd_uuid_unconfirmed_peers(&f->ids), behind ? 0 : BIT(2));
		drbd_uuid_resync_finished(&f->ids, &f->env, 1, C, 5);
		KUNIT_EXPECT_EQ(test, f->ids.slots[2].uuid, 0);
		KUNIT_EXPECT_EQ(test, f->ids.slots[2].confirmed, behind ? 0 : T);
	}
}

/* Node 0 is sync target of node 1; node 2 is behind, node 3 is not. */
static void finish_target_test(struct kunit *test)
{
	struct fixture *f = setup(test, 0, P(T));

	add_peer(f, 1, DRBD_D_UP_TO_DATE, DRBD_R_SYNC_TARGET);
	add_peer(f, 2, DRBD_D_UP_TO_DATE, DRBD_R_ESTABLISHED);
	add_peer(f, 3, DRBD_D_UP_TO_DATE, DRBD_R_ESTABLISHED);
	f->view[1].current_uuid = P(C);
	f->view[1].bitmap[0] = T;
	f->view[1].bitmap[2] = A;
	f->view[1].history[0] = D;
	f->view[1].history[1] = E;
	f->view[1].dirty_bits = 7;
	f->view[2].current_uuid = A;
	f->view[3].current_uuid = C;
	f->ids.slots[1].uuid = B;
	f->env.csums = true;	/* so the bits need not cover A */
	KUNIT_EXPECT_EQ(test, drbd_uuid_resync_finished(&f->ids, &f->env, 1, T, 5), 4);
	KUNIT_EXPECT_EQ(test, f->ids.current_uuid, C);
	KUNIT_EXPECT_EQ(test, f->ids.slots[1].uuid, 0);
	KUNIT_EXPECT_EQ(test, f->ids.slots[2].uuid, T);
	KUNIT_EXPECT_EQ(test, f->ids.slots[2].dagtag, 5);
	KUNIT_EXPECT_EQ(test, f->ids.slots[3].uuid, 0);
	KUNIT_EXPECT_EQ(test, f->ids.slots[0].uuid, 0);
	/* T is in a slot, so it is not needed here. */
	KUNIT_EXPECT_EQ(test, f->ids.history[0], B);
	KUNIT_EXPECT_EQ(test, f->ids.history[1], A);
	KUNIT_EXPECT_EQ(test, f->ids.history[2], D);
	KUNIT_EXPECT_EQ(test, f->ids.history[3], E);
	KUNIT_EXPECT_EQ(test, f->ids.history[4], 0);
	/* The source is known to have all of that. */
	KUNIT_EXPECT_MEMEQ(test, f->view[1].history, f->ids.history, sizeof(f->ids.history));
	KUNIT_EXPECT_EQ(test, f->view[1].bitmap[0], 0);
	KUNIT_EXPECT_EQ(test, f->view[1].bitmap[2], T);
	KUNIT_EXPECT_EQ(test, f->view[1].dirty_bits, 0);

	/* Node 2 has advanced since node 1 last saw it, and told node 0. */
	f->view[1].bitmap[2] = A;
	f->view[2].current_uuid = FRESH;
	KUNIT_EXPECT_EQ(test, drbd_uuid_resync_finished(&f->ids, &f->env, 1, T, 5), 0);
	/* Or the source left it behind long ago. */
	f->view[1].bitmap[2] = A;
	f->view[2].current_uuid = E;
	KUNIT_EXPECT_EQ(test, drbd_uuid_resync_finished(&f->ids, &f->env, 1, T, 5), 4);
	/* Or it is at the source's bitmap UUID for node 0. */
	f->view[1].bitmap[0] = T;
	f->view[1].bitmap[2] = A;
	f->view[2].current_uuid = T;
	KUNIT_ASSERT_FALSE(test, drbd_uuid_in_history(f->view[1].history, T));
	KUNIT_EXPECT_EQ(test, drbd_uuid_resync_finished(&f->ids, &f->env, 1, T, 5), 4);
}

/* Node 0 is synced from node 1, from generation T to A. Node 2 is absent. */
static struct fixture *setup_absent_third(struct kunit *test)
{
	struct fixture *f = setup(test, 0, T);

	add_peer(f, 1, DRBD_D_UP_TO_DATE, DRBD_R_SYNC_TARGET);
	add_peer(f, 2, DRBD_D_UNKNOWN, DRBD_R_OFF);
	f->view[1].current_uuid = A;
	return f;
}

/* The source has yet to report that it has left node 2 behind. */
static void finish_unreported_uuid_test(struct kunit *test)
{
	struct fixture *f = setup_absent_third(test);

	drbd_peer_uuids_advance(&f->view[1], B);
	drbd_uuid_resync_finished(&f->ids, &f->env, 1, T, 5);
	KUNIT_EXPECT_EQ(test, f->ids.current_uuid, B);
	KUNIT_EXPECT_EQ(test, f->ids.slots[2].uuid, A);
}

/* Node 2 may have A despite the source's bitmap UUID, which takes one rotation. */
static void finish_then_rotate_test(struct kunit *test)
{
	struct fixture *f = setup_absent_third(test);
	const u64 random[2] = { FRESH, NEXT };

	f->view[1].bitmap[2] = T;
	drbd_uuid_resync_finished(&f->ids, &f->env, 1, T, 5);
	f->env.peer[1].repl = DRBD_R_ESTABLISHED;
	KUNIT_EXPECT_TRUE(test, drbd_uuid_rotate(&f->ids, &f->env, BIT(2), 6, random));
	KUNIT_EXPECT_FALSE(test, drbd_uuid_rotate(&f->ids, &f->env, BIT(2), 7, random));
}

/* Node 2, when node 0 has been synced from node 1, from generation T through A to C */
struct third_row {
	const char *name;
	u64 told;		/* the source's bitmap UUID for it */
	enum drbd_disk disk;	/* Diskless if it is no peer */
	u64 current_uuid;	/* as it last reported */
	u64 slot;		/* local bitmap UUID before */
	u64 after;		/* and afterwards */
	bool outdated;		/* it turns out to be Outdated */
	bool syncing;		/* it reported the UUID of its own sync source */
};

static const struct third_row thirds[] = {
	{ "behind", A, DRBD_D_UP_TO_DATE, A, 0, A, true },
	{ "behind, Consistent", A, DRBD_D_CONSISTENT, A, 0, A, true },
	{ "behind, Outdated", A, DRBD_D_OUTDATED, A, 0, A, false },
	{ "behind, away", A, DRBD_D_UNKNOWN, C, 0, A, false },
	{ "behind, older than T", D, DRBD_D_UNKNOWN, D, 0, T, false },
	{ "behind, as known here", B, DRBD_D_UNKNOWN, B, B, B, false },
	{ "behind, was behind", A, DRBD_D_UNKNOWN, A, B, T, false },
	{ "behind, but it has the generation", A, DRBD_D_UP_TO_DATE, P(C), B, 0, false },
	{ "Inconsistent, but it has the generation", A, DRBD_D_INCONSISTENT, C, B, 0, false },
	{ "being synced to the generation", A, DRBD_D_INCONSISTENT, C, B, T, false, true },
	{ "not attached", A, DRBD_D_FAILED, C, 0, A, false },
	{ "in sync", 0, DRBD_D_UP_TO_DATE, A, B, 0, false },
	{ "got the same UUID, away", C, DRBD_D_UNKNOWN, A, B, C, false },
	{ "in sync, away", 0, DRBD_D_UNKNOWN, A, B, 0, false },
	{ "not known to the source", UNKNOWN, DRBD_D_UNKNOWN, A, B, 0, false },
	{ "no peer", A, DRBD_D_DISKLESS, A, 0, A, false },
};

KUNIT_ARRAY_PARAM_DESC(third, thirds, name);

static void finish_third_test(struct kunit *test)
{
	const struct third_row *row = test->param_value;
	struct fixture *f = setup(test, 0, T);

	add_peer(f, 1, DRBD_D_UP_TO_DATE, DRBD_R_SYNC_TARGET);
	add_peer(f, 2, row->disk, DRBD_R_ESTABLISHED);
	f->env.peer[2].configured = row->disk != DRBD_D_DISKLESS;
	f->view[1].current_uuid = C;
	f->view[1].bitmap[2] = row->told;
	f->view[1].bitmap[3] = row->told;	/* has no bitmap */
	f->view[2].current_uuid = row->current_uuid;
	f->view[2].flags = row->syncing ? DRBD_UUID_FLAG_SYNC_TARGET : 0;
	f->ids.slots[2].uuid = row->slot;
	f->ids.slots[3].uuid = E;
	f->ids.history[0] = D;
	KUNIT_EXPECT_EQ(test, drbd_uuid_resync_finished(&f->ids, &f->env, 1, T, 5),
			row->outdated ? 4 : 0);
	KUNIT_EXPECT_EQ(test, f->ids.slots[2].uuid, row->after);
	KUNIT_EXPECT_EQ(test, f->ids.slots[3].uuid, E);
}

/* With an unchanged generation, a lagging node keeps its bitmap UUID. */
static void finish_same_test(struct kunit *test)
{
	struct fixture *f = setup(test, 0, C);

	add_peer(f, 1, DRBD_D_UP_TO_DATE, DRBD_R_SYNC_TARGET);
	add_peer(f, 2, DRBD_D_UNKNOWN, DRBD_R_OFF);
	f->view[1].current_uuid = C;
	f->view[1].bitmap[2] = A;
	f->ids.slots[2].uuid = A;
	drbd_uuid_resync_finished(&f->ids, &f->env, 1, C, 5);
	KUNIT_EXPECT_EQ(test, f->ids.slots[2].uuid, A);
	f->ids.slots[2].uuid = 0;
	f->view[1].bitmap[2] = A;
	drbd_uuid_resync_finished(&f->ids, &f->env, 1, C, 5);
	KUNIT_EXPECT_EQ(test, f->ids.slots[2].uuid, C);
	KUNIT_EXPECT_TRUE(test, drbd_uuid_in_history(f->ids.history, A));
}

/* Nodes 1 and 2 have diverged, since both had what node 0 has. */
static void finish_split_test(struct kunit *test)
{
	struct fixture *f = setup(test, 0, A);

	add_peer(f, 1, DRBD_D_OUTDATED, DRBD_R_SYNC_TARGET);
	add_peer(f, 2, DRBD_D_UP_TO_DATE, DRBD_R_PAUSED_SYNC_T);
	f->view[1].current_uuid = B;
	f->view[1].bitmap[0] = A;
	f->view[2].current_uuid = P(C);
	f->view[2].bitmap[0] = A;
	f->view[2].history[0] = T;
	KUNIT_EXPECT_EQ(test, drbd_uuid_split_sources(&f->ids, &f->env), 0);
	drbd_uuid_resync_finished(&f->ids, &f->env, 1, A, 5);
	KUNIT_EXPECT_EQ(test, drbd_uuid_split_sources(&f->ids, &f->env), 4);
	f->env.peer[2].repl = DRBD_R_ESTABLISHED;
	KUNIT_EXPECT_EQ(test, drbd_uuid_split_sources(&f->ids, &f->env), 4);
	f->env.peer[2].disk = DRBD_D_OUTDATED;
	KUNIT_EXPECT_EQ(test, drbd_uuid_split_sources(&f->ids, &f->env), 0);
	f->env.peer[2].repl = DRBD_R_PAUSED_SYNC_T;

	/* It descends from it, as its history or a slot says. */
	f->view[2].history[1] = B;
	KUNIT_EXPECT_EQ(test, drbd_uuid_split_sources(&f->ids, &f->env), 0);
	f->view[2].history[1] = 0;
	f->view[2].bitmap[3] = P(B);
	KUNIT_EXPECT_EQ(test, drbd_uuid_split_sources(&f->ids, &f->env), 0);
	f->view[2].bitmap[3] = 0;
	/* It is an ancestor. */
	f->ids.slots[3].uuid = C;
	KUNIT_EXPECT_EQ(test, drbd_uuid_split_sources(&f->ids, &f->env), 0);
	f->ids.slots[3].uuid = 0;
	f->ids.history[0] = C;
	KUNIT_EXPECT_EQ(test, drbd_uuid_split_sources(&f->ids, &f->env), 0);
	f->ids.history[0] = 0;
	f->view[2].current_uuid = B;
	KUNIT_EXPECT_EQ(test, drbd_uuid_split_sources(&f->ids, &f->env), 0);
	f->view[2].current_uuid = DRBD_UUID_JUST_CREATED;
	KUNIT_EXPECT_EQ(test, drbd_uuid_split_sources(&f->ids, &f->env), 0);
}

/* Node 1 is UpToDate and ahead of node 0; node 2 connects. */
static void peer_forks_test(struct kunit *test)
{
	struct fixture *f = setup(test, 0, A);
	struct drbd_peer_uuids *view = &f->view[2];

	add_peer(f, 1, DRBD_D_UP_TO_DATE, DRBD_R_ESTABLISHED);
	add_peer(f, 2, DRBD_D_UNKNOWN, DRBD_R_OFF);
	f->view[1].current_uuid = B;
	f->view[1].bitmap[0] = A;
	view->current_uuid = C;
	view->bitmap[0] = A;
	KUNIT_EXPECT_TRUE(test, drbd_uuid_peer_forks(&f->ids, &f->env, view, false));
	/* An older generation only matters to a Primary. */
	f->view[1].history[0] = C;
	KUNIT_EXPECT_FALSE(test, drbd_uuid_peer_forks(&f->ids, &f->env, view, false));
	KUNIT_EXPECT_TRUE(test, drbd_uuid_peer_forks(&f->ids, &f->env, view, true));
	f->env.role = DRBD_ROLE_PRIMARY;
	KUNIT_EXPECT_TRUE(test, drbd_uuid_peer_forks(&f->ids, &f->env, view, false));
	view->history[0] = B;
	KUNIT_EXPECT_FALSE(test, drbd_uuid_peer_forks(&f->ids, &f->env, view, false));
}

/*
 * Both have generation A in a handshake. @mine and @theirs are the bitmap
 * UUIDs, @bits and @dirty the bit counts; @missed and @peer_missed are
 * expected.
 */
struct missed_row {
	const char *name;
	u64 mine;
	u64 theirs;
	u64 bits;
	u64 dirty;
	int proto;
	enum drbd_missed_end missed;
	enum drbd_missed_end peer_missed;
};

static const struct missed_row misseds[] = {
	{ "neither", 0, 0, 0, 0, 124, DRBD_MISSED_NONE, DRBD_MISSED_NONE },
	{ "neither, with bits", 0, 0, 3, 3, 124, DRBD_MISSED_NONE, DRBD_MISSED_NONE },
	{ "source", B, 0, 3, 0, 124, DRBD_MISSED_SOURCE, DRBD_MISSED_PEER },
	{ "source, bits at the peer", B, 0, 0, 3, 124, DRBD_MISSED_SOURCE, DRBD_MISSED_PEER },
	{ "source, no bits", B, 0, 0, 0, 124, DRBD_MISSED_NONE, DRBD_MISSED_NONE },
	{ "source, no bits, old peer", B, 0, 0, 0, 123, DRBD_MISSED_SOURCE, DRBD_MISSED_PEER },
	{ "source, slot is current", P(A), 0, 3, 0, 124, DRBD_MISSED_NONE, DRBD_MISSED_NONE },
	{ "both", B, C, 3, 3, 124, DRBD_MISSED_NONE, DRBD_MISSED_NONE },
	{ "bitmap UUID unknown", UNKNOWN, 0, 3, 0, 124, DRBD_MISSED_NONE, DRBD_MISSED_NONE },
};

KUNIT_ARRAY_PARAM_DESC(missed, misseds, name);

static void finish_missed_side(struct kunit *test, const struct missed_row *row, bool peer,
			       enum drbd_missed_end missed)
{
	struct fixture *f = setup(test, 0, A);
	struct drbd_uuids_sent comm = {
		.bitmap_uuid = peer ? row->theirs : row->mine,
		.bits = peer ? row->dirty : row->bits,
	};
	bool cleared = comm.bitmap_uuid == B && !row->bits && !row->dirty;

	add_peer(f, 1, DRBD_D_UNKNOWN, DRBD_R_OFF);
	f->env.peer[1].proto = row->proto;
	f->view[1].current_uuid = P(A);
	f->view[1].bitmap[0] = peer ? row->mine : row->theirs;
	f->view[1].dirty_bits = peer ? row->bits : row->dirty;
	f->ids.slots[1].uuid = comm.bitmap_uuid;
	KUNIT_EXPECT_EQ(test, drbd_uuid_detect_missed(&f->ids, &f->env, 1, &comm), missed);
	KUNIT_EXPECT_EQ(test, f->ids.history[0], cleared ? B : 0);
	KUNIT_EXPECT_EQ(test, !f->ids.slots[1].uuid, !comm.bitmap_uuid);
	if (cleared)
		KUNIT_EXPECT_EQ(test, comm.bitmap_uuid, 0);

	/* Different generations, or equal only as a sync target */
	comm.bitmap_uuid = B;
	comm.bits = 1;
	f->view[1].flags = DRBD_UUID_FLAG_SYNC_TARGET;
	KUNIT_EXPECT_EQ(test, drbd_uuid_detect_missed(&f->ids, &f->env, 1, &comm),
			DRBD_MISSED_NONE);
	f->view[1].flags = 0;
	f->view[1].current_uuid = C;
	KUNIT_EXPECT_EQ(test, drbd_uuid_detect_missed(&f->ids, &f->env, 1, &comm),
			DRBD_MISSED_NONE);
}

static void finish_missed_test(struct kunit *test)
{
	const struct missed_row *row = test->param_value;

	finish_missed_side(test, row, false, row->missed);
	finish_missed_side(test, row, true, row->peer_missed);
}

/* The target, node 1, reports that it has node 0's generation now. */
static void finish_source_test(struct kunit *test)
{
	struct fixture *f = setup(test, 0, P(A));
	struct drbd_bitmap_moves moves;

	add_peer(f, 1, DRBD_D_INCONSISTENT, DRBD_R_SYNC_SOURCE);
	f->ids.slots[1].uuid = U;
	no_bitmaps(&f->view[1]);
	f->view[1].bitmap[0] = 0;
	/* It is not there yet. */
	f->view[1].current_uuid = U;
	drbd_uuid_detect_finished(&f->ids, &f->env, 1, 0, &moves);
	KUNIT_EXPECT_EQ(test, moves.changed, 0);
	f->view[1].current_uuid = A;
	drbd_uuid_detect_finished(&f->ids, &f->env, 1, 0, &moves);
	KUNIT_EXPECT_EQ(test, moves.changed, 2);
	KUNIT_EXPECT_EQ(test, moves.clear, 0);
	KUNIT_EXPECT_EQ(test, moves.nr_copies, 0);
	KUNIT_EXPECT_EQ(test, f->ids.slots[1].uuid, 0);
	KUNIT_EXPECT_EQ(test, f->ids.history[0], U);
}

/* A DRBD 9 target reports the same by a zero bitmap UUID for itself. */
static void finish_source_own_slot_test(struct kunit *test)
{
	struct fixture *f = setup(test, 0, P(A));
	struct drbd_bitmap_moves moves;

	add_peer(f, 1, DRBD_D_INCONSISTENT, DRBD_R_SYNC_SOURCE);
	f->ids.slots[1].uuid = U;
	no_bitmaps(&f->view[1]);
	f->view[1].bitmap[1] = 0;
	f->view[1].current_uuid = A;
	/* In a handshake it is left to the comparison. */
	f->env.peer[1].repl = DRBD_R_OFF;
	drbd_uuid_detect_finished(&f->ids, &f->env, 1, 0, &moves);
	KUNIT_EXPECT_EQ(test, moves.changed, 0);
	f->env.peer[1].repl = DRBD_R_ESTABLISHED;
	drbd_uuid_detect_finished(&f->ids, &f->env, 1, 0, &moves);
	KUNIT_EXPECT_EQ(test, moves.changed, 2);
}

/* Node 1 has the same generation, and says that 2 to 5 have it as well. */
static void finish_elsewhere_test(struct kunit *test)
{
	struct fixture *f = setup(test, 0, A);
	struct drbd_bitmap_moves moves;

	add_peer(f, 1, DRBD_D_UP_TO_DATE, DRBD_R_ESTABLISHED);
	add_peer(f, 2, DRBD_D_UNKNOWN, DRBD_R_OFF);
	add_peer(f, 3, DRBD_D_INCONSISTENT, DRBD_R_SYNC_SOURCE);
	add_peer(f, 4, DRBD_D_UP_TO_DATE, DRBD_R_ESTABLISHED);
	f->ids.slots[2].uuid = B;
	f->ids.slots[3].uuid = B;
	f->ids.slots[4].uuid = C;
	f->ids.slots[5].uuid = D;
	f->ids.slots[5].flags = DRBD_MDF_NODE_EXISTS;
	f->ids.slots[6].uuid = D;	/* vacant */
	f->ids.slots[7].uuid = D;
	f->ids.slots[7].flags = DRBD_MDF_NODE_EXISTS;
	f->view[1].current_uuid = P(A);
	f->view[1].bitmap[7] = D;
	f->env.peer[2].uuids = NULL;
	f->view[4].current_uuid = A;
	f->env.peer[5].uuids = NULL;
	drbd_uuid_detect_finished(&f->ids, &f->env, 1, 0, &moves);
	KUNIT_EXPECT_EQ(test, moves.changed, 0x34ULL);
	KUNIT_EXPECT_EQ(test, moves.clear, 0x34ULL);
	KUNIT_EXPECT_EQ(test, f->ids.slots[2].uuid, 0);
	KUNIT_EXPECT_EQ(test, f->ids.slots[3].uuid, B);
	KUNIT_EXPECT_EQ(test, f->ids.slots[4].uuid, 0);
	KUNIT_EXPECT_EQ(test, f->ids.slots[5].uuid, 0);
	KUNIT_EXPECT_EQ(test, f->ids.slots[6].uuid, D);
	KUNIT_EXPECT_EQ(test, f->ids.slots[7].uuid, D);
}

/* The same on a Primary, which may have written more than was synced. */
static void finish_elsewhere_primary_test(struct kunit *test)
{
	struct fixture *f = setup(test, 0, A);
	struct drbd_bitmap_moves moves;

	f->env.role = DRBD_ROLE_PRIMARY;
	add_peer(f, 1, DRBD_D_UP_TO_DATE, DRBD_R_ESTABLISHED);
	add_peer(f, 2, DRBD_D_UNKNOWN, DRBD_R_OFF);
	f->ids.slots[2].uuid = B;
	f->view[1].current_uuid = A;
	f->view[2].current_uuid = A;
	drbd_uuid_detect_finished(&f->ids, &f->env, 1, 0, &moves);
	KUNIT_EXPECT_EQ(test, moves.changed, 4);
	KUNIT_EXPECT_EQ(test, moves.clear, 0);
	KUNIT_EXPECT_EQ(test, f->ids.slots[2].uuid, 0);

	/* Or on a crashed Primary. */
	f->env.role = DRBD_ROLE_SECONDARY;
	f->env.owed = 4;
	f->ids.slots[2].uuid = B;
	drbd_uuid_detect_finished(&f->ids, &f->env, 1, 0, &moves);
	KUNIT_EXPECT_EQ(test, moves.changed, 4);
	KUNIT_EXPECT_EQ(test, moves.clear, 0);
	f->env.owed = ~4ULL;
	f->ids.slots[2].uuid = B;
	drbd_uuid_detect_finished(&f->ids, &f->env, 1, 0, &moves);
	KUNIT_EXPECT_EQ(test, moves.clear, 4);

	/* The sender may differ from this disk, and so may node 2. */
	f->view[1].dirty_bits = 1;
	f->ids.slots[2].uuid = B;
	drbd_uuid_detect_finished(&f->ids, &f->env, 1, 0, &moves);
	KUNIT_EXPECT_EQ(test, moves.clear, 0);
	f->view[1].dirty_bits = 0;

	/* Node 2 attaches a disk that has our UUID, but has had no resync. */
	add_peer(f, 2, DRBD_D_NEGOTIATING, DRBD_R_ESTABLISHED);
	f->ids.slots[2].uuid = B;
	drbd_uuid_detect_finished(&f->ids, &f->env, 1, 0, &moves);
	KUNIT_EXPECT_EQ(test, moves.clear, 0);
	add_peer(f, 2, DRBD_D_UNKNOWN, DRBD_R_OFF);

	/* Node 2 says otherwise, and may be about to resync from us. */
	f->view[2].current_uuid = B;
	f->ids.slots[2].uuid = B;
	drbd_uuid_detect_finished(&f->ids, &f->env, 1, 0, &moves);
	KUNIT_EXPECT_EQ(test, moves.clear, 0);
	KUNIT_EXPECT_EQ(test, moves.obsolete, 4);
	f->view[2].current_uuid = A;
	f->view[2].flags = DRBD_UUID_FLAG_INCONSISTENT;
	f->ids.slots[2].uuid = B;
	drbd_uuid_detect_finished(&f->ids, &f->env, 1, 0, &moves);
	KUNIT_EXPECT_EQ(test, moves.clear, 0);
	f->view[2].flags = 0;

	/* After an I/O error, only its state does. */
	add_peer(f, 2, DRBD_D_INCONSISTENT, DRBD_R_ESTABLISHED);
	f->view[2].current_uuid = A;
	f->ids.slots[2].uuid = B;
	drbd_uuid_detect_finished(&f->ids, &f->env, 1, 0, &moves);
	KUNIT_EXPECT_EQ(test, moves.clear, 0);
	KUNIT_EXPECT_EQ(test, moves.obsolete, 4);
	add_peer(f, 2, DRBD_D_UNKNOWN, DRBD_R_OFF);

	/* The sender has lost the Primary. */
	f->env.peer[1].disk = DRBD_D_OUTDATED;
	f->ids.slots[2].uuid = B;
	drbd_uuid_detect_finished(&f->ids, &f->env, 1, 0, &moves);
	KUNIT_EXPECT_EQ(test, moves.clear, 0);
	f->env.peer[1].disk = DRBD_D_UP_TO_DATE;

	/* Such a disk may not have all of this generation. */
	f->env.disk = DRBD_D_OUTDATED;
	f->ids.slots[2].uuid = B;
	drbd_uuid_detect_finished(&f->ids, &f->env, 1, 0, &moves);
	KUNIT_EXPECT_EQ(test, moves.changed, 4);
	KUNIT_EXPECT_EQ(test, moves.clear, 0);
}

/* Node 1 has an older generation, B, and node 2 has been synced to it. */
static void finish_older_test(struct kunit *test)
{
	struct fixture *f = setup(test, 0, A);
	struct drbd_bitmap_moves moves;

	add_peer(f, 1, DRBD_D_OUTDATED, DRBD_R_ESTABLISHED);
	add_peer(f, 2, DRBD_D_UNKNOWN, DRBD_R_OFF);
	add_peer(f, 3, DRBD_D_UNKNOWN, DRBD_R_OFF);
	drbd_uuid_set_slot(&f->ids, 1, B, 7);
	drbd_uuid_set_slot(&f->ids, 2, C, 3);
	drbd_uuid_set_slot(&f->ids, 3, C, 9);	/* is newer than B */
	drbd_uuid_set_slot(&f->ids, 4, C, 3);
	f->ids.slots[4].flags = DRBD_MDF_NODE_EXISTS;
	f->view[1].current_uuid = B;
	/* Whatever the dagtags say, C is no ancestor if the sender lacks it. */
	drbd_uuid_detect_finished(&f->ids, &f->env, 1, 0, &moves);
	KUNIT_EXPECT_EQ(test, moves.changed, 0);
	f->view[1].history[0] = C;
	/* A sync target does not have that generation yet. */
	f->view[1].flags = DRBD_UUID_FLAG_SYNC_TARGET;
	drbd_uuid_detect_finished(&f->ids, &f->env, 1, 0, &moves);
	KUNIT_EXPECT_EQ(test, moves.changed, 0);
	f->view[1].flags = 0;
	/* Nor is a slot used that waits for the bits of an earlier copy. */
	f->ids.slots[1].flags |= DRBD_MDF_PEER_FULL_SYNC;
	drbd_uuid_detect_finished(&f->ids, &f->env, 1, 0, &moves);
	KUNIT_EXPECT_EQ(test, moves.changed, 0);
	f->ids.slots[1].flags &= ~DRBD_MDF_PEER_FULL_SYNC;
	drbd_uuid_detect_finished(&f->ids, &f->env, 1, 0, &moves);
	KUNIT_EXPECT_EQ(test, moves.changed, 0x14ULL);
	KUNIT_EXPECT_EQ(test, moves.clear, 0);
	KUNIT_EXPECT_EQ(test, moves.nr_copies, 1);
	KUNIT_EXPECT_EQ(test, moves.copies[0].from, 1);
	KUNIT_EXPECT_EQ(test, moves.copies[0].to, 2);
	KUNIT_EXPECT_EQ(test, f->ids.slots[2].uuid, B);
	KUNIT_EXPECT_EQ(test, f->ids.slots[2].dagtag, 7);
	KUNIT_EXPECT_EQ(test, f->ids.slots[3].uuid, C);
	KUNIT_EXPECT_EQ(test, f->ids.slots[4].uuid, B);
	KUNIT_EXPECT_EQ(test, f->ids.history[0], C);

	/* Without a complete bitmap for B, node 2 keeps what it has. */
	drbd_uuid_set_slot(&f->ids, 2, C, 3);
	drbd_uuid_detect_finished(&f->ids, &f->env, 1, 2, &moves);
	KUNIT_EXPECT_EQ(test, moves.changed, 0);
	f->ids.slots[1].flags = DRBD_MDF_NODE_EXISTS;
	drbd_uuid_detect_finished(&f->ids, &f->env, 1, 0, &moves);
	KUNIT_EXPECT_EQ(test, moves.changed, 0);
	KUNIT_EXPECT_EQ(test, f->ids.slots[2].uuid, C);
	/* A later slot with a complete bitmap is found. */
	drbd_uuid_set_slot(&f->ids, 3, B, 7);
	drbd_uuid_detect_finished(&f->ids, &f->env, 1, 0, &moves);
	KUNIT_EXPECT_EQ(test, moves.copies[0].from, 3);

	/* The sender's slot is left alone during a resync with it. */
	drbd_uuid_set_slot(&f->ids, 1, C, 3);
	f->ids.slots[1].flags = f->ids.slots[3].flags;
	f->env.peer[1].repl = DRBD_R_SYNC_SOURCE;
	drbd_uuid_detect_finished(&f->ids, &f->env, 1, 0, &moves);
	KUNIT_EXPECT_EQ(test, f->ids.slots[1].uuid, C);
	f->env.peer[1].repl = DRBD_R_ESTABLISHED;
	drbd_uuid_detect_finished(&f->ids, &f->env, 1, 0, &moves);
	KUNIT_EXPECT_EQ(test, f->ids.slots[1].uuid, B);
	KUNIT_EXPECT_EQ(test, f->ids.slots[2].uuid, B);
}

static struct kunit_case finish_cases[] = {
	KUNIT_CASE(finish_far_nodes_test),
	KUNIT_CASE(finish_unconfirmed_test),
	KUNIT_CASE(finish_target_test),
	KUNIT_CASE(finish_unreported_uuid_test),
	KUNIT_CASE(finish_then_rotate_test),
	KUNIT_CASE(finish_inherits_test),
	KUNIT_CASE(finish_obsolete_test),
	KUNIT_CASE(finish_same_test),
	KUNIT_CASE(finish_split_test),
	KUNIT_CASE(peer_forks_test),
	KUNIT_CASE_PARAM(finish_third_test, third_gen_params),
	KUNIT_CASE_PARAM(finish_missed_test, missed_gen_params),
	KUNIT_CASE(finish_source_test),
	KUNIT_CASE(finish_source_own_slot_test),
	KUNIT_CASE(finish_elsewhere_test),
	KUNIT_CASE(finish_elsewhere_primary_test),
	KUNIT_CASE(finish_older_test),
	{}
};

static struct kunit_suite finish_suite = {
	.name = "drbd-uuid-finish",
	.test_cases = finish_cases,
};

kunit_test_suite(finish_suite);
