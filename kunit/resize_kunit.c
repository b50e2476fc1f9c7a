// SPDX-License-Identifier: GPL-2.0-only
/*
 * KUnit tests for the resize command
 */

#include <kunit/test.h>
#include <linux/prandom.h>

#include "../meta/size_rules.h"

struct layout_row {
	const char *name;
	u32 stripes;
	u32 kib;
	int error;
};

static const struct layout_row layout_rows[] = {
	{ "1 x 32", 1, 32, 0 },
	{ "1 x 31", 1, 31, DRBD_ERR_MD_LAYOUT_TOO_SMALL },
	{ "1 x 4", 1, 4, DRBD_ERR_MD_LAYOUT_TOO_SMALL },
	{ "8 x 4", 8, 4, 0 },
	{ "1024 x 16384", 1024, 16384, 0 },
	{ "1024 x 16385", 1024, 16385, DRBD_ERR_MD_LAYOUT_TOO_BIG },
	{ "65536 x 65536", 65536, 65536, DRBD_ERR_MD_LAYOUT_TOO_BIG },
	{ "1 x 16777216", 1, 16777216, 0 },
	{ "1 x 16777220", 1, 16777220, DRBD_ERR_MD_LAYOUT_TOO_BIG },
	{ "2 x 16777216", 2, 16777216, DRBD_ERR_MD_LAYOUT_TOO_BIG },
	{ "1025 x 4", 1025, 4, DRBD_ERR_MD_LAYOUT_TOO_BIG },
	{ "1024 x 4", 1024, 4, 0 },
	{ "0 x 32", 0, 32, DRBD_ERR_MD_LAYOUT_TOO_SMALL },
	{ "32 x 0", 32, 0, DRBD_ERR_MD_LAYOUT_TOO_SMALL },
	{ "32 x 2", 32, 2, DRBD_ERR_MD_LAYOUT_TOO_SMALL },
	{ "8 x 6", 8, 6, DRBD_ERR_INVALID_REQUEST },
	{ "1 x 4294967295", 1, U32_MAX, DRBD_ERR_MD_LAYOUT_TOO_BIG },
	{ "1024 x 4194304", 1024, 4194304, DRBD_ERR_MD_LAYOUT_TOO_BIG },
};

KUNIT_ARRAY_PARAM_DESC(layout, layout_rows, name);

static void resize_layout_test(struct kunit *test)
{
	const struct layout_row *row = test->param_value;

	KUNIT_EXPECT_EQ(test, (int)drbd_al_layout_check(row->stripes, row->kib), row->error);
}

struct check_row {
	const char *name;
	struct drbd_resize resize;
	struct drbd_resize_peer peers[2];
	int error;
};

#define UTD DRBD_D_UP_TO_DATE
#define HERE(...) { .disk = UTD, .own_max = 3000, __VA_ARGS__ }
#define UP(protocol, primary) \
	{ DRBD_C_CONNECTED, DRBD_R_ESTABLISHED, protocol, primary, UTD }
#define IN(repl) { DRBD_C_CONNECTED, DRBD_R_##repl, 124, false, DRBD_D_INCONSISTENT }
#define DOWN(protocol) { DRBD_C_CONNECTING, DRBD_R_OFF, protocol, false, DRBD_D_UNKNOWN }

static const struct check_row check_rows[] = {
	{ "largest size", HERE(), { UP(124, 0), UP(124, 0) }, 0 },
	{ "some size", HERE(.size = 3000), { UP(124, 0), UP(124, 0) }, 0 },
	{ "too large", HERE(.size = 3001), { UP(124, 0), UP(124, 0) }, DRBD_ERR_DISK_TOO_SMALL },
	{ "no disk", { .size = 1000, .disk = DRBD_D_DISKLESS }, { UP(124, 0), UP(124, 0) },
	  DRBD_ERR_NO_DISK },
	{ "disk failed", { .disk = DRBD_D_FAILED }, { UP(124, 0), UP(124, 0) }, DRBD_ERR_NO_DISK },
	{ "no disk, resync", { .disk = DRBD_D_ATTACHING }, { IN(SYNC_SOURCE), UP(124, 0) },
	  DRBD_ERR_NO_DISK },
	{ "resync", HERE(.size = 3001), { UP(124, 0), IN(SYNC_SOURCE) }, DRBD_ERR_RESIZE_RESYNC },
	{ "paused resync", HERE(), { IN(PAUSED_SYNC_S), UP(124, 0) }, DRBD_ERR_RESIZE_RESYNC },
	{ "verify", HERE(), { IN(VERIFY_S), UP(124, 0) }, DRBD_ERR_RESIZE_RESYNC },
	{ "old peer, no node Primary", HERE(), { UP(101, 0), DOWN(0) }, DRBD_ERR_NO_PRIMARY },
	{ "old peer, Primary", HERE(), { UP(101, 1), DOWN(0) }, 0 },
	{ "old peer, Primary here", HERE(.primary = 1), { UP(101, 0), DOWN(0) }, 0 },
	{ "old peer, Primary here, Inconsistent",
	  { .primary = 1, .disk = DRBD_D_INCONSISTENT, .own_max = 3000 },
	  { UP(101, 0), DOWN(0) }, DRBD_ERR_NO_PRIMARY },
	{ "old peer, Primary without data", HERE(),
	  { { DRBD_C_CONNECTED, DRBD_R_ESTABLISHED, 101, true, DRBD_D_DISKLESS }, DOWN(0) },
	  DRBD_ERR_NO_PRIMARY },
	{ "old peer, newer one Primary", HERE(), { UP(101, 0), UP(124, 1) }, DRBD_ERR_NO_PRIMARY },
	{ "old peers, one Primary", HERE(), { UP(101, 0), UP(101, 1) }, 0 },
	{ "old peer is gone", HERE(), { DOWN(101), UP(124, 0) }, 0 },
	{ "110", HERE(), { UP(110, 0), DOWN(0) }, DRBD_ERR_NO_PRIMARY },
	{ "111", HERE(), { UP(111, 0), DOWN(0) }, 0 },
	{ "no resync, 92", HERE(.primary = 1, .no_resync = 1), { UP(92, 0), DOWN(0) },
	  DRBD_ERR_NEED_APV_93 },
	{ "no resync, 93", HERE(.primary = 1, .no_resync = 1), { UP(93, 0), DOWN(0) }, 0 },
	{ "resync, 92", HERE(.primary = 1), { UP(92, 0), DOWN(0) }, 0 },
	{ "no resync, gone", HERE(.primary = 1, .no_resync = 1), { UP(124, 0), DOWN(92) }, 0 },
	{ "layout", HERE(.change_al = 1, .al_stripes = 8, .al_stripe_kib = 4),
	  { DOWN(0), DOWN(0) }, 0 },
	{ "layout too small", HERE(.change_al = 1, .al_stripes = 1, .al_stripe_kib = 4),
	  { DOWN(0), DOWN(0) }, DRBD_ERR_MD_LAYOUT_TOO_SMALL },
	{ "layout does not matter", HERE(.al_stripes = 1, .al_stripe_kib = 4),
	  { DOWN(0), DOWN(0) }, 0 },
	{ "too large and a bad layout", HERE(.size = 3001, .change_al = 1),
	  { DOWN(0), DOWN(0) }, DRBD_ERR_DISK_TOO_SMALL },
};

KUNIT_ARRAY_PARAM_DESC(check, check_rows, name);

static void resize_check_test(struct kunit *test)
{
	const struct check_row *row = test->param_value;
	struct drbd_resize resize = row->resize;

	resize.peers = row->peers;
	resize.count = 2;
	KUNIT_EXPECT_EQ(test, (int)drbd_resize_check(&resize), row->error);
}

static void resize_neighbors_test(struct kunit *test)
{
	KUNIT_EXPECT_EQ(test, drbd_grow_neighbors(0, 3), 0);
	KUNIT_EXPECT_EQ(test, drbd_grow_neighbors(0x7, 3), 0x4);
	KUNIT_EXPECT_EQ(test, drbd_grow_neighbors(0xf0, 3), 0x10);
	KUNIT_EXPECT_EQ(test, drbd_grow_neighbors(0xf7, 3), 0x14);
	/* the local bit is ignored */
	KUNIT_EXPECT_EQ(test, drbd_grow_neighbors(0x1b, 3), 0x12);
	KUNIT_EXPECT_EQ(test, drbd_grow_neighbors(0x80000000, 0), 0x80000000);
	KUNIT_EXPECT_EQ(test, drbd_grow_neighbors(0x80000001, 31), 0x1);
}

/* The neighbor relation is symmetric and links all nodes. */
static void resize_chain_test(struct kunit *test)
{
	struct rnd_state rnd;
	int run, i, j;

	prandom_seed_state(&rnd, 5);
	for (run = 0; run < 500; run++) {
		u32 nodes = prandom_u32_state(&rnd);
		int links = 0;

		nodes &= prandom_u32_state(&rnd);
		for (i = 0; i < DRBD_NODES; i++) {
			u64 mask;

			if (!(nodes & BIT(i)))
				continue;
			mask = drbd_grow_neighbors(nodes, i);
			KUNIT_EXPECT_FALSE(test, mask & ~(u64)nodes || mask & BIT(i));
			links += hweight64(mask);
			for (j = 0; j < DRBD_NODES; j++) {
				if (mask & BIT(j))
					KUNIT_EXPECT_TRUE(test, drbd_grow_neighbors(nodes, j) &
							  BIT(i));
			}
		}
		if (nodes)
			KUNIT_EXPECT_EQ(test, links, 2 * (hweight32(nodes) - 1));
	}
}

struct source_row {
	const char *name;
	struct drbd_grow_peer p;
	bool source;
};

static const struct source_row source_rows[] = {
	{ "Primary", { 3, 1, 1, 0, 124, 0 }, 1 },
	{ "peer Primary", { 1, 3, 0, 1, 124, 0 }, 0 },
	{ "lower", { 1, 3, 0, 0, 124, 0 }, 1 },
	{ "higher", { 3, 1, 0, 0, 124, 1 }, 0 },
	{ "both Primary", { 1, 3, 1, 1, 111, 0 }, 1 },
	{ "old, resolves", { 3, 1, 0, 0, 110, 1 }, 1 },
	{ "old, does not", { 1, 3, 0, 0, 110, 0 }, 0 },
	{ "old, peer Primary", { 1, 3, 0, 1, 101, 1 }, 0 },
};

KUNIT_ARRAY_PARAM_DESC(source, source_rows, name);

static void resize_source_test(struct kunit *test)
{
	const struct source_row *row = test->param_value;
	struct drbd_grow_peer peer = {
		row->p.peer_id, row->p.node_id, row->p.peer_primary, row->p.primary,
		row->p.protocol, !row->p.resolves,
	};

	KUNIT_EXPECT_EQ(test, drbd_grow_is_source(&row->p), row->source);
	/* The peer reaches the opposite result. */
	KUNIT_EXPECT_EQ(test, drbd_grow_is_source(&peer), !row->source);
}

static struct kunit_case resize_cases[] = {
	KUNIT_CASE_PARAM(resize_layout_test, layout_gen_params),
	KUNIT_CASE_PARAM(resize_check_test, check_gen_params),
	KUNIT_CASE(resize_neighbors_test),
	KUNIT_CASE(resize_chain_test),
	KUNIT_CASE_PARAM(resize_source_test, source_gen_params),
	{}
};

static struct kunit_suite resize_suite = {
	.name = "drbd-resize",
	.test_cases = resize_cases,
};

kunit_test_suite(resize_suite);
