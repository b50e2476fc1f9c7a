// SPDX-License-Identifier: GPL-2.0-only
/*
 * KUnit tests for the negotiation of the device size
 */

#include <kunit/test.h>
#include <linux/prandom.h>

#include "../meta/size_rules.h"
#include "../state/flag_rules.h"

/*
 * Peers: K connected, with a maximum size; G gone, had a disk; N gone, never
 * had one; D connected and diskless; A agreed to a resize.
 */
#define K(max) { max, true, true, false }
#define G { 0, false, true, false }
#define N { 0, false, false, false }
#define D { 0, true, false, false }
#define A(max) { max, true, true, true }

#define ASSUME DRBD_SIZE_ASSUME_SPACE

/* @size, @user_too_big and @assumed are expected; @own_max 0 means 3000. */
struct agree_row {
	const char *name;
	struct drbd_size_peer peers[2];
	u64 last_agreed;
	u64 user_size;
	unsigned int flags;
	u64 size;
	bool user_too_big;
	bool assumed;
	u64 own_max;
	u64 twopc_max;
};

static const struct agree_row agree_rows[] = {
	{ "smaller peer", { K(2000) }, 0, 0, 0, 2000 },
	{ "larger peer", { K(4000) }, 0, 0, 0, 3000 },
	{ "two peers", { K(2000), K(2500) }, 1500, 0, 0, 2000 },
	{ "gone", { G }, 2000, 0, 0, 2000 },
	{ "gone, assumed", { G }, 2000, 0, ASSUME, 3000, 0, 1 },
	{ "gone, never a disk", { N }, 2000, 0, 0, 3000 },
	{ "one gone", { K(2500), G }, 2000, 0, 0, 2000 },
	{ "one gone, smaller peer", { K(1500), G }, 2000, 0, 0, 1500 },
	{ "diskless", { D }, 0, 0, 0, 3000 },
	{ "gone, nothing agreed", { G }, 0, 0, 0, 3000 },
	{ "configured", { K(2500) }, 2000, 2200, 0, 2200 },
	{ "configured, too big", { K(2500) }, 2000, 2800, 0, 2500, 1 },
	{ "configured, smaller", { K(2500) }, 2000, 1000, 0, 1000 },
	/* limits */
	{ "configured, just fits", { K(2500) }, 2000, 2500, 0, 2500 },
	{ "alone", { N }, 0, 0, 0, 3000 },
	{ "assumed, smaller peer", { K(1500), G }, 2000, 0, ASSUME, 1500 },
	{ "assumed, same", { K(2000), G }, 2000, 0, ASSUME, 2000 },
	{ "diskless with a size", { { 1800, true, true } }, 0, 0, 0, 1800 },
	{ "size of a connection before", { { 1800, false, true } }, 2500, 0, 0, 2500 },
	{ "no disk at all", { D }, 0, 0, 0, 0, 0, 0, ~0ULL },
	{ "no disk at all, configured", { D }, 0, 100, 0, 0, 1, 0, ~0ULL },
	/* resize */
	{ "resize beyond what was known", { A(2000) }, 2000, 0, 0, 2800, 0, 0, 0, 2800 },
	{ "resize, less than was known", { A(2500) }, 2500, 0, 0, 2400, 0, 0, 0, 2400 },
	{ "resize, diskless", { A(0) }, 2000, 0, 0, 3000, 0, 0, 0, BIT_ULL(41) },
	{ "resize, one gone", { A(2000), G }, 2000, 0, 0, 2000, 0, 0, 0, 2800 },
	{ "resize, one gone, assumed", { A(2000), G }, 2000, 0, ASSUME, 2800, 0, 1, 0, 2800 },
	{ "resize, one did not answer", { A(2000), K(2300) }, 2000, 0, 0, 2300, 0, 0, 0, 2800 },
};

KUNIT_ARRAY_PARAM_DESC(agree, agree_rows, name);

static struct drbd_size_peer *new_peers(struct kunit *test)
{
	struct drbd_size_peer *peers;

	peers = kunit_kzalloc(test, DRBD_NODES * sizeof(*peers), GFP_KERNEL);
	KUNIT_ASSERT_NOT_NULL(test, peers);
	/* The local entry must be ignored. */
	peers[2] = (struct drbd_size_peer){ 1, true, true, false };
	return peers;
}

static void sizes_agree_test(struct kunit *test)
{
	const struct agree_row *row = test->param_value;
	struct drbd_size_peer *peers = new_peers(test);
	struct drbd_size_query query = {
		.node_id = 2,
		.own_max = row->own_max ?: 3000,
		.last_agreed = row->last_agreed,
		.user_size = row->user_size,
		.flags = row->flags,
		.twopc_max = row->twopc_max,
		.peers = peers,
	};
	struct drbd_size_result answer;

	if (row->own_max == ~0ULL)
		query.own_max = 0;
	peers[0] = row->peers[0];
	peers[31] = row->peers[1];
	drbd_size_agree(&query, &answer);
	KUNIT_EXPECT_EQ(test, answer.size, row->size);
	KUNIT_EXPECT_EQ(test, answer.user_too_big, row->user_too_big);
	KUNIT_EXPECT_EQ(test, answer.assumed, row->assumed);
}

/* The size exceeds no limit, and absent peers are accounted for. */
static void sizes_property_test(struct kunit *test)
{
	struct drbd_size_peer *peers = new_peers(test);
	struct rnd_state rnd;
	int run, i;

	prandom_seed_state(&rnd, 11);
	for (run = 0; run < 3000; run++) {
		struct drbd_size_query query = {
			.node_id = 2,
			.own_max = 1000 + prandom_u32_state(&rnd) % 1000,
			.last_agreed = prandom_u32_state(&rnd) % 2000,
			.user_size = prandom_u32_state(&rnd) % 2 ?
				     prandom_u32_state(&rnd) % 2000 : 0,
			.peers = peers,
		};
		struct drbd_size_result answer, more;
		bool gone = false;

		for (i = 0; i < DRBD_NODES; i++) {
			if (i == 2)
				continue;
			peers[i].seen = prandom_u32_state(&rnd) % 16 == 0;
			peers[i].known = prandom_u32_state(&rnd) % 4 == 0;
			peers[i].max_size = peers[i].known && prandom_u32_state(&rnd) % 2 ?
					    1000 + prandom_u32_state(&rnd) % 1000 : 0;
			gone |= peers[i].seen && !peers[i].known;
		}
		drbd_size_agree(&query, &answer);
		KUNIT_EXPECT_LE(test, answer.size, query.own_max);
		KUNIT_EXPECT_FALSE(test, answer.assumed);
		for (i = 0; i < DRBD_NODES; i++) {
			if (i != 2 && peers[i].max_size)
				KUNIT_EXPECT_LE(test, answer.size, peers[i].max_size);
		}
		if (gone && query.last_agreed)
			KUNIT_EXPECT_LE(test, answer.size, query.last_agreed);
		/* ASSUME_SPACE never shrinks, and needs an absent peer. */
		query.flags = ASSUME;
		query.user_size = 0;
		drbd_size_agree(&query, &more);
		KUNIT_EXPECT_GE(test, more.size, answer.size);
		KUNIT_EXPECT_TRUE(test, gone || !more.assumed);
	}
}

static void sizes_announce_test(struct kunit *test)
{
	struct drbd_size_local here = { .own_max = 3000 };

	KUNIT_EXPECT_EQ(test, drbd_size_to_announce(&here, 124), 3000);
	here.smallest_attached = 2000;
	KUNIT_EXPECT_EQ(test, drbd_size_to_announce(&here, 112), 2000);
	KUNIT_EXPECT_EQ(test, drbd_size_to_announce(&here, 111), 3000);
	here.own_max = 0;
	KUNIT_EXPECT_EQ(test, drbd_size_to_announce(&here, 124), 2000);
	KUNIT_EXPECT_EQ(test, drbd_size_to_announce(&here, 101), 0);
	here.smallest_attached = 0;
	KUNIT_EXPECT_EQ(test, drbd_size_to_announce(&here, 124), 0);
}

struct receive_row {
	const char *name;
	struct drbd_size_remote offer;
	struct drbd_size_local here;
	enum drbd_size_action verdict;
	u64 size;
	u64 user_size;
};

/* Peers, by d_size, u_size and c_size */
#define DATA(d, u, c) { d, u, c, .has_data = true }
#define EMPTY(d, u, c) { d, u, c }
#define CLIENT(d, u, c) { d, u, c, .diskless = true }

/* This node, by its size and what its disk can hold */
#define CONNECTS(size, max, ...) { size, max, .handshake = true, __VA_ARGS__ }
#define IS_UP(size, max, ...) { size, max, __VA_ARGS__ }
#define GOOD .has_data = true
#define USED .in_use = true
#define ALL .complete = true
#define THIRD(size) .smallest_attached = size
#define USER(size) .user_size = size

#define OK DRBD_SIZE_APPLY
#define SMALL DRBD_SIZE_TOO_SMALL

static const struct receive_row receive_rows[] = {
	{ "c beyond d", DATA(10, 0, 11), CONNECTS(10, 10, GOOD), DRBD_SIZE_BOGUS, 10 },
	{ "c beyond u", CLIENT(0, 10, 11), CONNECTS(10, 0), DRBD_SIZE_BOGUS, 10 },
	{ "all the same", DATA(10, 10, 10), CONNECTS(10, 10, GOOD, USER(10)), OK, 10, 10 },
	{ "two new disks, larger", EMPTY(20, 0, 20), CONNECTS(30, 30), OK, 20 },
	{ "two new disks, smaller", EMPTY(30, 0, 30), CONNECTS(20, 20), OK, 20 },
	{ "new disk meets data", DATA(30, 0, 10), CONNECTS(30, 30), OK, 10 },
	{ "new disk meets a client", CLIENT(20, 0, 10), CONNECTS(30, 30), OK, 10 },
	{ "new disk meets a lone client", CLIENT(0, 0, 10), CONNECTS(30, 30), OK, 30 },
	{ "data meets a new disk", EMPTY(30, 0, 30), CONNECTS(10, 30, GOOD), OK, 10 },
	{ "data meets a small disk", EMPTY(20, 0, 20), CONNECTS(30, 30, GOOD), SMALL, 20 },
	{ "target meets a small disk", EMPTY(20, 0, 20), CONNECTS(30, 30, USED), SMALL, 20 },
	{ "all disks have grown", DATA(25, 0, 10), CONNECTS(20, 30, GOOD, ALL), OK, 25 },
	{ "a third has not", DATA(30, 0, 10), CONNECTS(10, 30, GOOD, ALL, THIRD(10)), OK, 10 },
	{ "a third is away", DATA(30, 0, 10), CONNECTS(10, 30, GOOD), OK, 10 },
	{ "missed a resize", DATA(50, 0, 25), CONNECTS(20, 30, GOOD), OK, 25 },
	{ "missed it, no space", DATA(50, 0, 40), CONNECTS(20, 30, GOOD, ALL), OK, 20 },
	{ "configured there", DATA(50, 20, 20), CONNECTS(20, 30, GOOD, ALL), OK, 20, 20 },
	{ "configured twice", DATA(50, 25, 20), CONNECTS(20, 30, GOOD, USER(20)), OK, 20, 20 },
	{ "configured smaller", DATA(50, 10, 10), CONNECTS(20, 30, GOOD), SMALL, 10, 10 },
	{ "resized there", DATA(50, 25, 25), IS_UP(20, 30, GOOD, USER(20)), OK, 25, 25 },
	{ "shrunk there", DATA(50, 10, 10), IS_UP(20, 30, GOOD), OK, 10, 10 },
	{ "small disk attached", EMPTY(20, 0, 20), IS_UP(30, 30, GOOD), SMALL, 20 },
	{ "small disk behind a peer", DATA(20, 0, 20), IS_UP(30, 30, GOOD), SMALL, 20 },
	{ "stale size of a client", CLIENT(20, 0, 20), IS_UP(30, 30, GOOD), OK, 30 },
	{ "stale setting of a client", CLIENT(20, 20, 20), IS_UP(30, 30, GOOD, USER(30)), OK, 30,
		30 },
	{ "does not fit", DATA(50, 0, 40), IS_UP(30, 30, GOOD), DRBD_SIZE_TOO_BIG, 30 },
	{ "no growth while connected", DATA(50, 0, 20), IS_UP(20, 30, GOOD, ALL), OK, 20 },
	{ "size reset", DATA(50, 0, 20), IS_UP(20, 30, GOOD, USER(20)), OK, 20, 0 },
	{ "not by a client", CLIENT(50, 0, 20), IS_UP(20, 30, GOOD, USER(20)), OK, 20, 20 },
	/* without a disk */
	{ "first size", DATA(30, 0, 20), CONNECTS(0, 0), OK, 20 },
	{ "first size from a client", CLIENT(0, 0, 20), CONNECTS(0, 0), OK, 20 },
	{ "no size", CLIENT(0, 0, 0), CONNECTS(20, 0), OK, 20 },
	{ "other size of a client", CLIENT(30, 0, 30), CONNECTS(20, 0), OK, 20 },
	{ "shrinks a Primary", DATA(10, 0, 10), CONNECTS(20, 0, USED), SMALL, 10 },
	{ "peer can follow", DATA(20, 0, 10), CONNECTS(20, 0, USED), OK, 20 },
	{ "shrinks a Secondary", DATA(10, 0, 10), CONNECTS(20, 0), OK, 10 },
	{ "Primary meets a new disk", EMPTY(30, 0, 30), CONNECTS(10, 0, USED), OK, 10 },
	{ "grows", DATA(30, 0, 30), IS_UP(20, 0, USED), OK, 30 },
	{ "another does not", DATA(30, 0, 30), IS_UP(20, 0, USED, THIRD(20)), OK, 20 },
	{ "as another did", DATA(30, 0, 30), IS_UP(20, 0, USED, THIRD(30)), OK, 30 },
};

KUNIT_ARRAY_PARAM_DESC(receive, receive_rows, name);

static void sizes_receive_test(struct kunit *test)
{
	const struct receive_row *row = test->param_value;
	struct drbd_size_received result;

	drbd_size_receive(&row->offer, &row->here, &result);
	KUNIT_EXPECT_EQ(test, result.verdict, row->verdict);
	KUNIT_EXPECT_EQ(test, result.size, row->size);
	KUNIT_EXPECT_EQ(test, result.user_size, row->user_size);
}

static struct drbd_size_local random_node(struct rnd_state *rnd)
{
	u32 bits = prandom_u32_state(rnd);
	u64 size = 1 + prandom_u32_state(rnd) % 4;

	return (struct drbd_size_local) {
		.current_size = size,
		.own_max = bits & 3 ? size + prandom_u32_state(rnd) % 4 : 0,
		.smallest_attached = bits & 4 ? size + prandom_u32_state(rnd) % 4 : 0,
		.has_data = bits & 3 && bits & 8,
		.in_use = bits & 16,
		.complete = bits & 32,
		.handshake = true,
	};
}

/* Repeated handshakes converge, never truncate data and fit all disks. */
static void sizes_handshakes_test(struct kunit *test)
{
	struct rnd_state rnd;
	int run, round, i;

	prandom_seed_state(&rnd, 12);
	for (run = 0; run < 5000; run++) {
		struct drbd_size_local nodes[2] = { random_node(&rnd), random_node(&rnd) };
		struct drbd_size_received r[2];

		for (round = 0; round < 4; round++) {
			for (i = 0; i < 2; i++) {
				const struct drbd_size_local *peer = &nodes[!i];
				const struct drbd_size_remote offer = {
					.d_size = drbd_size_to_announce(peer, 124),
					.c_size = peer->current_size,
					.diskless = !peer->own_max,
					.has_data = peer->has_data,
				};

				drbd_size_receive(&offer, &nodes[i], &r[i]);
			}
			for (i = 0; i < 2; i++) {
				struct drbd_size_local *node = &nodes[i];
				u64 limit = drbd_size_to_announce(node, 124);

				if (r[i].verdict != DRBD_SIZE_APPLY)
					continue;
				if (node->has_data || node->in_use)
					KUNIT_ASSERT_GE(test, r[i].size, node->current_size);
				KUNIT_ASSERT_TRUE(test, !limit || r[i].size <= limit);
				if (round == 3)
					KUNIT_ASSERT_EQ_MSG(test, r[i].size, node->current_size,
							    "run %d", run);
				node->current_size = r[i].size;
			}
		}
	}
}

struct change_row {
	const char *name;
	struct drbd_size_apply apply;
	enum drbd_size_change change;
};

static const struct change_row change_rows[] = {
	{ "same", { 2000, 2000, 2000, 0 }, DRBD_SIZE_UNCHANGED },
	{ "grew", { 3000, 2000, 2000, 0 }, DRBD_SIZE_CHANGED },
	{ "grew from zero", { 3000, 0, 0, 0 }, DRBD_SIZE_CHANGED },
	{ "grew from zero, as agreed", { 3000, 0, 3000, 0 }, DRBD_SIZE_CHANGED },
	{ "asked to shrink", { 1000, 2000, 2000, 1000 }, DRBD_SIZE_CHANGED },
	{ "shrinks by itself", { 1000, 2000, 2000, 0 }, DRBD_SIZE_ERR_IMPLICIT_SHRINK },
	{ "nothing agreed", { 1000, 2000, 0, 0 }, DRBD_SIZE_CHANGED },
	{ "no size at all", { 0, 0, 0, 0 }, DRBD_SIZE_UNCHANGED },
};

KUNIT_ARRAY_PARAM_DESC(change, change_rows, name);

static void sizes_change_test(struct kunit *test)
{
	const struct change_row *row = test->param_value;

	KUNIT_EXPECT_EQ(test, drbd_size_change(&row->apply), row->change);
}

struct area_row {
	const char *name;
	struct {
		bool reads_zeroes, just_created, was_up_to_date, rs_granularity, no_uuids;
	} area;
	bool clean;
};

static const struct area_row area_rows[] = {
	{ "zeroes, was UpToDate", { 1, 0, 1, 0, 0 }, 1 },
	{ "no zeroes", { 0, 0, 1, 1, 1 }, 0 },
	{ "just created", { 1, 1, 1, 1, 1 }, 0 },
	{ "was not UpToDate", { 1, 0, 0, 0, 1 }, 0 },
	{ "thin member", { 1, 0, 0, 1, 1 }, 1 },
	{ "thin member with a past", { 1, 0, 0, 1, 0 }, 0 },
};

KUNIT_ARRAY_PARAM_DESC(area, area_rows, name);

static void sizes_area_test(struct kunit *test)
{
	const struct area_row *row = test->param_value;
	struct drbd_sb *sb = kunit_kzalloc(test, sizeof(*sb), GFP_KERNEL);
	const struct drbd_disk_conf conf = {
		.discard_zeroes_if_aligned = row->area.reads_zeroes,
		.rs_discard_granularity = row->area.rs_granularity ? 65536 : 0,
	};

	KUNIT_ASSERT_NOT_NULL(test, sb);
	sb->current_uuid = row->area.just_created ? 4 : 0x1000;
	sb->flags = row->area.was_up_to_date ? DRBD_MDF_WAS_UP_TO_DATE : 0;
	sb->history[1] = row->area.no_uuids ? 0 : 0x2000;
	KUNIT_EXPECT_EQ(test, drbd_attach_area_is_clean(sb, &conf), row->clean);
	sb->peers[5].bitmap_uuid = sb->history[1];
	sb->history[1] = 0;
	KUNIT_EXPECT_EQ(test, drbd_attach_area_is_clean(sb, &conf), row->clean);
	/* not if the device was in use before */
	sb->effective_size = 2000;
	KUNIT_EXPECT_FALSE(test, drbd_attach_area_is_clean(sb, &conf));
}

static struct kunit_case sizes_cases[] = {
	KUNIT_CASE_PARAM(sizes_agree_test, agree_gen_params),
	KUNIT_CASE(sizes_property_test),
	KUNIT_CASE(sizes_announce_test),
	KUNIT_CASE_PARAM(sizes_receive_test, receive_gen_params),
	KUNIT_CASE(sizes_handshakes_test),
	KUNIT_CASE_PARAM(sizes_change_test, change_gen_params),
	KUNIT_CASE_PARAM(sizes_area_test, area_gen_params),
	{}
};

static struct kunit_suite sizes_suite = {
	.name = "drbd-sizes",
	.test_cases = sizes_cases,
};

kunit_test_suite(sizes_suite);
