// SPDX-License-Identifier: GPL-2.0-only
/*
 * KUnit tests for the data generations of a diskless node
 */

#include <kunit/test.h>

#include "../meta/uuid_rules.h"
#include "uuid_fixture.h"

#define ALL_ONES DRBD_UUID_UNKNOWN

/**
 * struct rotate_row - a diskless Primary, node 0, that exposes U
 * @name: description
 * @bitmap: what node 1 has in its slots 0 to 3; it is UpToDate and connected
 * @absent: disk state of node 2, which is not connected
 * @absent_uuid: current UUID that node 2 last reported
 * @rotate: expected: the UUID must be rotated
 * @intentional: node 0 is configured to have no disk
 * @no_bitmap: node 2 is configured to have no disk
 * @syncing: node 2 was being synced by a third node
 * @proto: protocol version of node 1
 */
struct rotate_row {
	const char *name;
	u64 bitmap[4];
	enum drbd_disk absent;
	u64 absent_uuid;
	bool rotate;
	bool intentional;
	bool no_bitmap;
	bool syncing;
	int proto;
};

static const struct rotate_row rotates[] = {
	{ "the peer records that all are behind", { T, ALL_ONES, T, ALL_ONES }, DRBD_D_OUTDATED,
		T, false },
	{ "an absent node is in sync", { T, ALL_ONES, 0, ALL_ONES }, DRBD_D_OUTDATED, T, true },
	{ "a node that is not configured is in sync", { T, ALL_ONES, T, 0 }, DRBD_D_OUTDATED,
		T, true },
	{ "this node is in sync", { 0, ALL_ONES, T, ALL_ONES }, DRBD_D_OUTDATED, T, true },
	{ "this node never has a disk", { 0, ALL_ONES, T, ALL_ONES }, DRBD_D_OUTDATED, T, false,
		.intentional = true },
	{ "the peer's own slot does not matter", { T, 0, T, ALL_ONES }, DRBD_D_OUTDATED, T,
		false },
	{ "the absent node never has a disk", { T, ALL_ONES, 0, ALL_ONES }, DRBD_D_DISKLESS, T,
		false, .no_bitmap = true },
	{ "never has a disk, no node is behind", { 0, ALL_ONES, ALL_ONES, ALL_ONES },
		DRBD_D_OUTDATED, T, true, .intentional = true },
	{ "never has a disk, an unknown node is behind", { 0, ALL_ONES, ALL_ONES, T },
		DRBD_D_OUTDATED, T, true, .intentional = true },
	{ "the absent node had it", { T, ALL_ONES, T, ALL_ONES }, DRBD_D_UNKNOWN, P(U),
		true },
	{ "the absent node was not heard of", { T, ALL_ONES, T, ALL_ONES }, DRBD_D_OUTDATED,
		0, true },
	{ "the absent node had another one", { T, ALL_ONES, T, ALL_ONES }, DRBD_D_UNKNOWN, A,
		false },
	{ "the absent node was diskless", { T, ALL_ONES, T, ALL_ONES }, DRBD_D_DISKLESS, U,
		false },
	{ "the absent node was not ready", { T, ALL_ONES, T, ALL_ONES }, DRBD_D_CONSISTENT, U,
		false },
	{ "the absent node was being synced", { T, ALL_ONES, T, ALL_ONES }, DRBD_D_UNKNOWN, U,
		true, .syncing = true },
	{ "the absent node was Inconsistent", { T, ALL_ONES, T, ALL_ONES }, DRBD_D_INCONSISTENT, A,
		true },
	{ "an 8.4 peer has no slots", { T, ALL_ONES, 0, ALL_ONES }, DRBD_D_OUTDATED, T, false,
		.proto = 101 },
};

KUNIT_ARRAY_PARAM_DESC(rotate, rotates, name);

/* On a node that has not created a UUID yet */
static bool needs_uuid(const struct fixture *f, bool intentional)
{
	static const struct drbd_exposed_uuid none;

	return drbd_diskless_must_rotate(&f->ids, &f->env, &none, intentional);
}

static void diskless_rotate_test(struct kunit *test)
{
	const struct rotate_row *row = test->param_value;
	struct fixture *f = setup(test, 0, 0);
	int n;

	f->env.role = DRBD_ROLE_PRIMARY;
	f->env.disk = DRBD_D_DISKLESS;
	f->ids.exposed = P(U);
	add_peer(f, 1, DRBD_D_UP_TO_DATE, DRBD_R_ESTABLISHED);
	add_peer(f, 2, row->absent, DRBD_R_OFF);
	if (row->proto)
		f->env.peer[1].proto = row->proto;
	f->env.peer[2].no_bitmap = row->no_bitmap;
	for (n = 0; n < DRBD_NODES; n++)
		f->view[1].bitmap[n] = n < 4 ? row->bitmap[n] : DRBD_UUID_UNKNOWN;
	f->view[2].current_uuid = row->absent_uuid;
	if (row->syncing)
		f->view[2].flags = DRBD_UUID_FLAG_SYNC_TARGET;
	KUNIT_EXPECT_EQ(test, needs_uuid(f, row->intentional), row->rotate);
	/* Only the UUIDs of an UpToDate peer count. */
	if (row->rotate && row->absent_uuid == T) {
		f->env.peer[1].disk = DRBD_D_INCONSISTENT;
		KUNIT_EXPECT_FALSE(test, needs_uuid(f, row->intentional));
	}
	/* A peer that gets no writes may have become UpToDate unnoticed. */
	f->env.peer[1].disk = DRBD_D_CONSISTENT;
	KUNIT_EXPECT_TRUE(test, needs_uuid(f, row->intentional));
}

static void diskless_rotate_unknown_test(struct kunit *test)
{
	struct fixture *f = setup(test, 0, 0);

	f->ids.exposed = U;
	KUNIT_EXPECT_FALSE(test, needs_uuid(f, false));
	add_peer(f, 2, DRBD_D_UNKNOWN, DRBD_R_OFF);
	f->env.peer[2].uuids = NULL;
	KUNIT_EXPECT_TRUE(test, needs_uuid(f, false));
	/* An Inconsistent disk counts, too. */
	f->env.peer[2].disk = DRBD_D_INCONSISTENT;
	KUNIT_EXPECT_TRUE(test, needs_uuid(f, false));
	/* It is connected and gets the writes. */
	f->env.peer[2].repl = DRBD_R_ESTABLISHED;
	KUNIT_EXPECT_FALSE(test, needs_uuid(f, false));
	f->env.peer[2].repl = DRBD_R_OFF;
	f->env.peer[2].configured = false;
	KUNIT_EXPECT_FALSE(test, needs_uuid(f, false));
}

/* Node 2 was lost with A, but may have got U from node 1 since. */
static void diskless_rotate_two_primaries_test(struct kunit *test)
{
	struct fixture *f = setup(test, 0, 0);

	f->ids.exposed = U;
	add_peer(f, 1, DRBD_D_DISKLESS, DRBD_R_ESTABLISHED);
	f->env.peer[1].no_bitmap = true;
	add_peer(f, 2, DRBD_D_UNKNOWN, DRBD_R_OFF);
	f->view[2].current_uuid = A;
	KUNIT_EXPECT_FALSE(test, needs_uuid(f, false));
	f->env.peer[1].role = DRBD_ROLE_PRIMARY;
	KUNIT_EXPECT_TRUE(test, needs_uuid(f, false));
	f->env.peer[2].no_bitmap = true;
	KUNIT_EXPECT_FALSE(test, needs_uuid(f, false));
}

/* A connected peer lost its disk, and the peer with data does not know. */
static void diskless_rotate_disk_lost_test(struct kunit *test)
{
	struct fixture *f = setup(test, 0, 0);
	int n;

	f->ids.exposed = U;
	add_peer(f, 1, DRBD_D_UP_TO_DATE, DRBD_R_ESTABLISHED);
	add_peer(f, 2, DRBD_D_DISKLESS, DRBD_R_ESTABLISHED);
	for (n = 0; n < DRBD_NODES; n++)
		f->view[1].bitmap[n] = DRBD_UUID_UNKNOWN;
	f->view[1].bitmap[0] = T;
	f->view[2].current_uuid = P(U);
	KUNIT_EXPECT_TRUE(test, needs_uuid(f, false));
	/* An error that was passed on counts until the peer's UUIDs show it. */
	f->env.peer[2].disk = DRBD_D_INCONSISTENT;
	KUNIT_EXPECT_TRUE(test, needs_uuid(f, false));
	f->view[2].flags |= DRBD_UUID_FLAG_INCONSISTENT;
	KUNIT_EXPECT_FALSE(test, needs_uuid(f, false));
	f->env.peer[2].disk = DRBD_D_FAILED;
	f->view[2].current_uuid = A;
	KUNIT_EXPECT_FALSE(test, needs_uuid(f, false));
	f->view[2].current_uuid = U;
	f->env.peer[2].no_bitmap = true;
	KUNIT_EXPECT_FALSE(test, needs_uuid(f, false));
}

/* Node 2 stays away, and node 1 has its old UUID in a bitmap slot. */
static void diskless_rotate_once_test(struct kunit *test)
{
	struct fixture *f = setup(test, 0, 0);
	struct drbd_exposed_uuid exposed = {};

	f->ids.exposed = U;
	add_peer(f, 1, DRBD_D_UP_TO_DATE, DRBD_R_ESTABLISHED);
	add_peer(f, 2, DRBD_D_UNKNOWN, DRBD_R_OFF);
	f->env.peer[2].uuids = NULL;
	memset(f->view[1].bitmap, 0xff, sizeof(f->view[1].bitmap));
	f->view[1].bitmap[2] = U;
	drbd_diskless_rotate_uuid(&f->ids, &f->env, &exposed, A, 1);
	KUNIT_EXPECT_FALSE(test,
			   drbd_diskless_must_rotate(&f->ids, &f->env, &exposed, true));
	/* Node 1 has declined A. */
	f->view[1].current_uuid = U;
	KUNIT_EXPECT_TRUE(test,
			  drbd_diskless_must_rotate(&f->ids, &f->env, &exposed, true));
	f->view[1].current_uuid = A;
	drbd_exposed_mark_shared(&exposed);
	KUNIT_EXPECT_TRUE(test,
			  drbd_diskless_must_rotate(&f->ids, &f->env, &exposed, true));
	/* Node 1 is connected to it, and may resync it. */
	f->env.members = 0x7;
	drbd_diskless_rotate_uuid(&f->ids, &f->env, &exposed, B, 2);
	KUNIT_EXPECT_TRUE(test,
			  drbd_diskless_must_rotate(&f->ids, &f->env, &exposed, true));
	f->env.peer[2].no_bitmap = true;
	drbd_diskless_rotate_uuid(&f->ids, &f->env, &exposed, C, 3);
	KUNIT_EXPECT_FALSE(test,
			   drbd_diskless_must_rotate(&f->ids, &f->env, &exposed, true));
	/* Its own detached disk has that UUID. */
	f->env.disk = DRBD_D_DISKLESS;
	f->ids.current_uuid = C;
	KUNIT_EXPECT_TRUE(test,
			  drbd_diskless_must_rotate(&f->ids, &f->env, &exposed, true));
}

/* The disk of node 2 has failed while it stored A. That node has gone on to B. */
static void diskless_rotate_failed_creator_test(struct kunit *test)
{
	struct fixture *f = setup(test, 0, 0);
	struct drbd_exposed_uuid exposed = {};

	f->ids.exposed = A;
	add_peer(f, 1, DRBD_D_UP_TO_DATE, DRBD_R_ESTABLISHED);
	add_peer(f, 2, DRBD_D_FAILED, DRBD_R_ESTABLISHED);
	memset(f->view[1].bitmap, 0xff, sizeof(f->view[1].bitmap));
	f->view[1].bitmap[2] = U;
	f->view[1].current_uuid = A;
	f->view[2].current_uuid = B;
	KUNIT_EXPECT_FALSE(test, drbd_diskless_must_rotate(&f->ids, &f->env, &exposed, true));
	exposed.followed = B;
	KUNIT_EXPECT_TRUE(test, drbd_diskless_must_rotate(&f->ids, &f->env, &exposed, true));
	exposed.newest = A;
	exposed.newest_nodes = BIT(1);
	KUNIT_EXPECT_FALSE(test, drbd_diskless_must_rotate(&f->ids, &f->env, &exposed, true));
	exposed.newest_nodes = BIT(1) | BIT(2);
	KUNIT_EXPECT_TRUE(test, drbd_diskless_must_rotate(&f->ids, &f->env, &exposed, true));
	/* B arrived while our own disk was still Failed, and was not followed. */
	exposed.followed = 0;
	KUNIT_EXPECT_TRUE(test, drbd_diskless_must_rotate(&f->ids, &f->env, &exposed, true));
}

/* Node 1 has moved on from U without knowing A. */
static void diskless_overtaken_test(struct kunit *test)
{
	struct fixture *f = setup(test, 0, 0);
	struct drbd_exposed_uuid exposed = {};

	f->env.disk = DRBD_D_DISKLESS;
	f->ids.exposed = U;
	add_peer(f, 1, DRBD_D_UNKNOWN, DRBD_R_OFF);
	drbd_diskless_rotate_uuid(&f->ids, &f->env, &exposed, A, 1);
	f->view[1].current_uuid = B;
	f->view[1].history[0] = U;
	KUNIT_EXPECT_EQ(test, drbd_diskless_compare(&f->ids, &f->env, 1, &exposed, true, 0),
			DRBD_EXPOSED_ADOPT);
	f->env.role = DRBD_ROLE_PRIMARY;
	KUNIT_EXPECT_EQ(test, drbd_diskless_compare(&f->ids, &f->env, 1, &exposed, true, 0),
			DRBD_EXPOSED_RETRY);
	drbd_exposed_mark_used(&exposed);
	KUNIT_EXPECT_EQ(test, drbd_diskless_compare(&f->ids, &f->env, 1, &exposed, true, 0),
			DRBD_EXPOSED_DISCONNECT);
}

/* Primary without a disk, and connected to node 1, which has the data. */
static struct fixture *diskless_primary(struct kunit *test, u64 exposed)
{
	struct fixture *f = setup(test, 0, 0);

	f->env.role = DRBD_ROLE_PRIMARY;
	f->env.disk = DRBD_D_DISKLESS;
	f->ids.exposed = exposed;
	add_peer(f, 1, DRBD_D_UP_TO_DATE, DRBD_R_ESTABLISHED);
	return f;
}

/* One generation, from its start to its confirmation */
static void diskless_confirm_test(struct kunit *test)
{
	struct fixture *f = diskless_primary(test, P(U));
	struct drbd_exposed_uuid exposed = {};

	add_peer(f, 2, DRBD_D_UP_TO_DATE, DRBD_R_ESTABLISHED);
	add_peer(f, 3, DRBD_D_UP_TO_DATE, DRBD_R_ESTABLISHED);	/* protocol A */
	add_peer(f, 4, DRBD_D_UNKNOWN, DRBD_R_OFF);
	f->env.peer[3].uuids = NULL;
	f->view[4].current_uuid = U;
	KUNIT_EXPECT_FALSE(test, drbd_diskless_must_hold(&exposed, false, 0));
	KUNIT_EXPECT_EQ(test,
			drbd_diskless_rotate_uuid(&f->ids, &f->env, &exposed, NEXT, 0xffffffff),
			0xeULL);
	KUNIT_EXPECT_EQ(test, f->ids.exposed, P(NEXT));
	KUNIT_EXPECT_EQ(test, exposed.predecessors[0], P(U));
	KUNIT_EXPECT_EQ(test, f->view[1].current_uuid, P(NEXT));
	KUNIT_EXPECT_EQ(test, f->view[4].current_uuid, U);
	KUNIT_EXPECT_EQ(test, exposed.marks, 0xeULL);
	KUNIT_EXPECT_TRUE(test, exposed.unconfirmed);
	KUNIT_EXPECT_FALSE(test, drbd_diskless_must_hold(&exposed, false, 0xfffffffe));
	KUNIT_EXPECT_TRUE(test, drbd_diskless_must_hold(&exposed, false, 0xffffffff));
	KUNIT_EXPECT_TRUE(test, drbd_diskless_must_hold(&exposed, false, 0));
	KUNIT_EXPECT_FALSE(test, drbd_diskless_must_hold(&exposed, true, 0));

	/* Earlier epochs and non-durable writes do not confirm it. */
	drbd_diskless_barrier_ack(&exposed, 1, 0xfffffffe, true);
	drbd_diskless_barrier_ack(&exposed, 1, 0xffffffff, false);
	KUNIT_EXPECT_EQ(test, exposed.marks, 0xeULL);
	drbd_diskless_barrier_ack(&exposed, 1, 0xffffffff, true);
	KUNIT_EXPECT_EQ(test, exposed.marks, 0xcULL);
	drbd_diskless_barrier_ack(&exposed, 3, 0, true);
	KUNIT_EXPECT_EQ(test, exposed.marks, 4ULL);
	KUNIT_EXPECT_FALSE(test, drbd_diskless_confirm(&exposed, &f->env, 6, true));
	/* Without node 2, no peer is left to wait for. */
	f->env.peer[2].repl = DRBD_R_OFF;
	KUNIT_EXPECT_FALSE(test, drbd_diskless_confirm(&exposed, &f->env, 6, false));
	KUNIT_EXPECT_TRUE(test, drbd_diskless_confirm(&exposed, &f->env, 6, true));
	KUNIT_EXPECT_FALSE(test, exposed.unconfirmed);
	KUNIT_EXPECT_FALSE(test, drbd_diskless_confirm(&exposed, &f->env, 6, true));
	KUNIT_EXPECT_FALSE(test, drbd_diskless_must_hold(&exposed, false, 1));
}

/* A sync target gets missed writes by resync, and need not confirm. */
static void diskless_sync_target_test(struct kunit *test)
{
	struct fixture *f = diskless_primary(test, P(U));
	struct drbd_exposed_uuid exposed = {};

	add_peer(f, 2, DRBD_D_INCONSISTENT, DRBD_R_ESTABLISHED);
	add_peer(f, 3, DRBD_D_UP_TO_DATE, DRBD_R_ESTABLISHED);
	KUNIT_EXPECT_EQ(test, drbd_diskless_rotate_uuid(&f->ids, &f->env, &exposed, NEXT, 5),
			0xeULL);
	f->env.peer[2].disk = DRBD_D_UP_TO_DATE;
	f->env.peer[3].disk = DRBD_D_INCONSISTENT;
	KUNIT_EXPECT_FALSE(test, drbd_diskless_confirm(&exposed, &f->env, 0xe, false));
	f->env.peer[3].disk = DRBD_D_UP_TO_DATE;
	KUNIT_EXPECT_FALSE(test, drbd_diskless_confirm(&exposed, &f->env, 0xe, true));
	drbd_diskless_barrier_ack(&exposed, 1, 5, true);
	KUNIT_EXPECT_TRUE(test, drbd_diskless_confirm(&exposed, &f->env, 0xe, true));
}

/* A generation without writes is still unconfirmed when the next begins. */
static void diskless_unconfirmed_test(struct kunit *test)
{
	struct fixture *f = diskless_primary(test, A);
	struct drbd_exposed_uuid exposed = {};
	int n;

	drbd_diskless_rotate_uuid(&f->ids, &f->env, &exposed, B, 5);
	drbd_diskless_rotate_uuid(&f->ids, &f->env, &exposed, C, 7);
	KUNIT_EXPECT_EQ(test, exposed.predecessors[0], P(B));
	KUNIT_EXPECT_EQ(test, exposed.predecessors[1], A);
	KUNIT_EXPECT_EQ(test, exposed.predecessors[2], 0);
	/* Writes of both are held, but only those of the last confirm it. */
	KUNIT_EXPECT_FALSE(test, drbd_diskless_must_hold(&exposed, false, 4));
	KUNIT_EXPECT_TRUE(test, drbd_diskless_must_hold(&exposed, false, 5));
	drbd_diskless_barrier_ack(&exposed, 1, 6, true);
	KUNIT_EXPECT_FALSE(test, drbd_diskless_confirm(&exposed, &f->env, 2, true));
	drbd_diskless_barrier_ack(&exposed, 1, 7, true);
	KUNIT_EXPECT_TRUE(test, drbd_diskless_confirm(&exposed, &f->env, 2, true));
	drbd_diskless_rotate_uuid(&f->ids, &f->env, &exposed, D, 9);
	KUNIT_EXPECT_EQ(test, exposed.predecessors[0], P(C));
	KUNIT_EXPECT_EQ(test, exposed.predecessors[1], 0);
	KUNIT_EXPECT_FALSE(test, drbd_diskless_must_hold(&exposed, false, 8));
	/* Earlier writes may complete, but confirm nothing. */
	drbd_diskless_rotate_uuid(&f->ids, &f->env, &exposed, E, 11);
	KUNIT_EXPECT_TRUE(test, drbd_diskless_must_hold(&exposed, false, 10));
	KUNIT_EXPECT_FALSE(test, drbd_diskless_release_held(&exposed, false, true));
	KUNIT_EXPECT_FALSE(test, drbd_diskless_release_held(&exposed, true, false));
	KUNIT_EXPECT_TRUE(test, drbd_diskless_release_held(&exposed, true, true));
	KUNIT_EXPECT_TRUE(test, exposed.unconfirmed);
	KUNIT_EXPECT_EQ(test, exposed.predecessors[0], 0);
	/* Neither the confirmation nor the release clears the ancestors. */
	KUNIT_EXPECT_EQ(test, exposed.ancestors[0], P(D));
	KUNIT_EXPECT_EQ(test, exposed.ancestors[3], A);
	KUNIT_EXPECT_FALSE(test, drbd_diskless_must_hold(&exposed, false, 10));
	KUNIT_EXPECT_TRUE(test, drbd_diskless_must_hold(&exposed, false, 11));
	KUNIT_EXPECT_FALSE(test, drbd_diskless_release_held(&exposed, true, true));
	drbd_diskless_confirm(&exposed, &f->env, 0, true);
	/* Only DRBD_MAX_PREDECESSORS are remembered. */
	drbd_diskless_rotate_uuid(&f->ids, &f->env, &exposed, D, 9);
	for (n = 0; n < DRBD_MAX_PREDECESSORS; n++)
		drbd_diskless_rotate_uuid(&f->ids, &f->env, &exposed, E + 2 * n, 10);
	KUNIT_EXPECT_EQ(test, exposed.predecessors[DRBD_MAX_PREDECESSORS - 1], P(D));
	KUNIT_EXPECT_TRUE(test, drbd_diskless_must_hold(&exposed, false, 9));
}

/**
 * struct compare_row - a diskless node that exposes U and meets node 1
 * @name: description
 * @exposed: what it exposes
 * @current_uuid: current UUID of node 1
 * @bitmap: slot 5 of node 1
 * @history: newest history UUID of node 1
 * @other_bitmap: slot 1 of node 2
 * @other_history: newest history UUID of node 2
 * @flags: P primary, U unconfirmed, R can replay, E io-error
 * @verdict: expected
 */
struct compare_row {
	const char *name;
	u64 exposed;
	u64 current_uuid;
	u64 bitmap;
	u64 history;
	u64 other_bitmap;
	u64 other_history;
	const char *flags;
	enum drbd_exposed_result verdict;
};

static const struct compare_row compares[] = {
	{ "same", U, P(U), 0, 0, 0, 0, "P", DRBD_EXPOSED_SAME },
	{ "nothing exposed", 0, A, 0, 0, 0, 0, "P", DRBD_EXPOSED_ADOPT },
	{ "newer by a slot, Primary", U, A, P(U), 0, 0, 0, "P", DRBD_EXPOSED_RETRY },
	{ "newer by its history, Primary", U, A, 0, U, 0, 0, "P", DRBD_EXPOSED_RETRY },
	{ "newer by a slot", U, A, U, 0, 0, 0, "", DRBD_EXPOSED_ADOPT },
	{ "newer by its history", U, A, 0, U, A, 0, "", DRBD_EXPOSED_ADOPT },
	{ "older by a slot of another", U, A, 0, 0, P(A), 0, "P", DRBD_EXPOSED_OUTDATED },
	{ "older by a history of another", U, A, 0, 0, 0, A, "P", DRBD_EXPOSED_OUTDATED },
	{ "predecessor, to be replayed", U, T, 0, 0, 0, 0, "PUR", DRBD_EXPOSED_RELABEL },
	{ "predecessor, but others are newer", U, T, 0, 0, T, 0, "PUR", DRBD_EXPOSED_OUTDATED },
	{ "predecessor, nothing to replay", U, T, 0, 0, 0, 0, "PU", DRBD_EXPOSED_OUTDATED },
	{ "predecessor, requests may fail", U, T, 0, 0, 0, 0, "PUE", DRBD_EXPOSED_DISCONNECT },
	{ "predecessor, confirmed", U, T, 0, 0, 0, 0, "PR", DRBD_EXPOSED_DISCONNECT },
	{ "something else, unconfirmed", U, A, 0, 0, 0, 0, "PUR", DRBD_EXPOSED_OUTDATED },
	{ "something else", U, A, 0, 0, 0, 0, "P", DRBD_EXPOSED_DISCONNECT },
	{ "unknown is no match", DRBD_UUID_UNKNOWN, A, DRBD_UUID_UNKNOWN, 0, 0, 0, "P",
		DRBD_EXPOSED_DISCONNECT },
};

KUNIT_ARRAY_PARAM_DESC(compare, compares, name);

static bool has(const char *flags, char flag)
{
	while (*flags && *flags != flag)
		flags++;
	return *flags;
}

static void diskless_compare_test(struct kunit *test)
{
	const struct compare_row *row = test->param_value;
	struct fixture *f = setup(test, 0, 0);
	struct drbd_exposed_uuid exposed = { .predecessors = { B, P(T) } };

	f->ids.exposed = row->exposed;
	f->env.role = has(row->flags, 'P') ? DRBD_ROLE_PRIMARY : DRBD_ROLE_SECONDARY;
	f->env.disk = DRBD_D_DISKLESS;
	add_peer(f, 1, DRBD_D_UP_TO_DATE, DRBD_R_OFF);
	add_peer(f, 2, DRBD_D_UP_TO_DATE, DRBD_R_ESTABLISHED);
	f->view[1].current_uuid = row->current_uuid;
	f->view[1].bitmap[5] = row->bitmap;
	f->view[1].history[0] = row->history;
	f->view[2].bitmap[1] = row->other_bitmap;
	f->view[2].history[0] = row->other_history;
	/* Not a peer, so it does not count. */
	f->view[3].history[0] = row->current_uuid;
	exposed.unconfirmed = has(row->flags, 'U');
	KUNIT_EXPECT_EQ(test, drbd_diskless_compare(&f->ids, &f->env, 1, &exposed,
						    has(row->flags, 'E'), has(row->flags, 'R')),
			row->verdict);
}

static void diskless_peer_disk_test(struct kunit *test)
{
	struct fixture *f = setup(test, 0, 0);

	f->ids.exposed = U;
	f->env.role = DRBD_ROLE_PRIMARY;
	f->env.disk = DRBD_D_DISKLESS;
	add_peer(f, 1, DRBD_D_UNKNOWN, DRBD_R_OFF);
	f->view[1].current_uuid = U;
	KUNIT_EXPECT_EQ(test, drbd_diskless_peer_disk(&f->ids, &f->env, 1, DRBD_D_OUTDATED),
			DRBD_D_UP_TO_DATE);
	KUNIT_EXPECT_EQ(test, drbd_diskless_peer_disk(&f->ids, &f->env, 1, DRBD_D_CONSISTENT),
			DRBD_D_UP_TO_DATE);
	KUNIT_EXPECT_EQ(test, drbd_diskless_peer_disk(&f->ids, &f->env, 1, DRBD_D_INCONSISTENT),
			DRBD_D_INCONSISTENT);
	f->env.disk = DRBD_D_FAILED;
	KUNIT_EXPECT_EQ(test, drbd_diskless_peer_disk(&f->ids, &f->env, 1, DRBD_D_OUTDATED),
			DRBD_D_UP_TO_DATE);
	/* A sync target keeps its reported disk state. */
	f->view[1].flags = DRBD_UUID_FLAG_SYNC_TARGET;
	KUNIT_EXPECT_EQ(test, drbd_diskless_peer_disk(&f->ids, &f->env, 1, DRBD_D_OUTDATED),
			DRBD_D_OUTDATED);
	f->view[1].flags = 0;
	f->view[1].current_uuid = A;
	KUNIT_EXPECT_EQ(test, drbd_diskless_peer_disk(&f->ids, &f->env, 1, DRBD_D_OUTDATED),
			DRBD_D_OUTDATED);
	f->view[1].current_uuid = U;
	f->env.role = DRBD_ROLE_SECONDARY;
	KUNIT_EXPECT_EQ(test, drbd_diskless_peer_disk(&f->ids, &f->env, 1, DRBD_D_OUTDATED),
			DRBD_D_OUTDATED);
}

static void diskless_must_compare_test(struct kunit *test)
{
	const enum drbd_node_role primary = DRBD_ROLE_PRIMARY, secondary = DRBD_ROLE_SECONDARY;
	const enum drbd_disk good = DRBD_D_UP_TO_DATE;

	KUNIT_EXPECT_TRUE(test, drbd_diskless_must_compare(secondary, DRBD_D_DISKLESS, good));
	KUNIT_EXPECT_FALSE(test, drbd_diskless_must_compare(secondary, DRBD_D_ATTACHING, good));
	KUNIT_EXPECT_TRUE(test, drbd_diskless_must_compare(primary, DRBD_D_FAILED, good));
	KUNIT_EXPECT_FALSE(test, drbd_diskless_must_compare(primary, DRBD_D_NEGOTIATING, good));
	KUNIT_EXPECT_FALSE(test,
			   drbd_diskless_must_compare(primary, DRBD_D_FAILED, DRBD_D_OUTDATED));
}

static void diskless_lags_test(struct kunit *test)
{
	struct drbd_exposed_uuid held = { .unconfirmed = true, .predecessors = { B } };
	struct drbd_exposed_uuid confirmed = {};
	struct fixture *f = setup(test, 0, A);
	struct drbd_peer_uuids *view = &f->view[1];

	f->ids.exposed = C;
	view->current_uuid = C;
	KUNIT_EXPECT_FALSE(test, drbd_diskless_peer_behind(&f->ids, view, &confirmed, false));
	view->current_uuid = B;
	KUNIT_EXPECT_TRUE(test, drbd_diskless_peer_behind(&f->ids, view, &confirmed, false));
	KUNIT_EXPECT_FALSE(test, drbd_diskless_peer_behind(&f->ids, view, &held, false));
	KUNIT_EXPECT_TRUE(test, drbd_diskless_peer_behind(&f->ids, view, &held, true));
	/* The local disk has C, by a resync or as a generation of its own. */
	f->ids.current_uuid = C;
	held.created = C;
	KUNIT_EXPECT_FALSE(test, drbd_diskless_peer_behind(&f->ids, view, &held, false));
	held.created = B;
	KUNIT_EXPECT_TRUE(test, drbd_diskless_peer_behind(&f->ids, view, &held, false));
	f->ids.current_uuid = A;
	view->current_uuid = A;
	KUNIT_EXPECT_TRUE(test, drbd_diskless_peer_behind(&f->ids, view, &held, false));
	/* The held writes of B complete, while C stays unconfirmed. */
	held.epoch = 1;
	KUNIT_EXPECT_TRUE(test, drbd_diskless_release_held(&held, true, true));
	KUNIT_EXPECT_TRUE(test, drbd_diskless_peer_behind(&f->ids, view, &held, false));
	view->current_uuid = B;
	KUNIT_EXPECT_FALSE(test, drbd_diskless_peer_behind(&f->ids, view, &held, false));
	/* A write of C completes without an ack. */
	drbd_exposed_release(&held, C);
	KUNIT_EXPECT_TRUE(test, drbd_diskless_peer_behind(&f->ids, view, &held, false));
	/* It is ahead. */
	view->history[0] = C;
	KUNIT_EXPECT_FALSE(test, drbd_diskless_peer_behind(&f->ids, view, &confirmed, false));
}

/* Peer 1 missed UUID B and can get the writes resent; don't send B before. */
static void diskless_offer_test(struct kunit *test)
{
	struct fixture *f = setup(test, 0, 0);
	struct drbd_exposed_uuid exposed = {};

	add_peer(f, 1, DRBD_D_UNKNOWN, DRBD_R_OFF);
	add_peer(f, 2, DRBD_D_UNKNOWN, DRBD_R_OFF);
	f->ids.exposed = P(B);
	KUNIT_EXPECT_TRUE(test, drbd_diskless_check_sent(&exposed, 1, false, A));
	KUNIT_EXPECT_EQ(test, drbd_diskless_uuid_to_send(&f->ids, &f->env, &exposed, 1), P(B));
	KUNIT_EXPECT_FALSE(test, drbd_diskless_check_sent(&exposed, 1, true, A));
	KUNIT_EXPECT_EQ(test, drbd_diskless_uuid_to_send(&f->ids, &f->env, &exposed, 1), A);
	KUNIT_EXPECT_EQ(test, drbd_diskless_uuid_to_send(&f->ids, &f->env, &exposed, 2), P(B));
	KUNIT_EXPECT_TRUE(test, drbd_diskless_check_sent(&exposed, 1, true, A));
	f->env.peer[1].repl = DRBD_R_ESTABLISHED;
	KUNIT_EXPECT_EQ(test, drbd_diskless_uuid_to_send(&f->ids, &f->env, &exposed, 1), P(B));

	/* Lost again, with no resend: A would make its disk UpToDate. */
	f->env.peer[1].repl = DRBD_R_OFF;
	KUNIT_EXPECT_FALSE(test, drbd_diskless_check_sent(&exposed, 1, false, A));
	KUNIT_EXPECT_EQ(test, drbd_diskless_uuid_to_send(&f->ids, &f->env, &exposed, 1), P(B));
}

static void diskless_views_test(struct kunit *test)
{
	struct fixture *f = setup(test, 0, 0);
	struct drbd_exposed_uuid exposed = {};

	add_peer(f, 1, DRBD_D_UP_TO_DATE, DRBD_R_ESTABLISHED);
	add_peer(f, 2, DRBD_D_CONSISTENT, DRBD_R_ESTABLISHED);
	add_peer(f, 3, DRBD_D_OUTDATED, DRBD_R_ESTABLISHED);
	f->env.role = DRBD_ROLE_PRIMARY;
	f->ids.exposed = P(B);
	f->view[1].current_uuid = B;
	f->view[2].current_uuid = A;
	f->view[3].current_uuid = A;
	KUNIT_EXPECT_EQ(test, drbd_diskless_rotate_uuid(&f->ids, &f->env, &exposed, C, 1), 0xe);
	KUNIT_EXPECT_EQ(test, f->view[1].current_uuid, P(C));
	KUNIT_EXPECT_EQ(test, f->view[1].history[0], B);
	KUNIT_EXPECT_EQ(test, f->view[2].current_uuid, A);
	KUNIT_EXPECT_EQ(test, f->view[3].current_uuid, A);

	/* A peer with B lacks nothing until a write succeeds. */
	f->view[4].current_uuid = B;
	drbd_diskless_rotate_uuid(&f->ids, &f->env, &exposed, D, 2);
	KUNIT_EXPECT_FALSE(test, drbd_diskless_peer_behind(&f->ids, &f->view[4], &exposed, true));
	KUNIT_EXPECT_TRUE(test, drbd_diskless_peer_behind(&f->ids, &f->view[2], &exposed, true));
	drbd_exposed_mark_used(&exposed);
	KUNIT_EXPECT_TRUE(test, drbd_diskless_peer_behind(&f->ids, &f->view[4], &exposed, true));
	drbd_diskless_rotate_uuid(&f->ids, &f->env, &exposed, E, 3);
	KUNIT_EXPECT_TRUE(test, drbd_diskless_peer_behind(&f->ids, &f->view[4], &exposed, true));
}

/* A Primary with a disk compares an attaching one by the UUIDs that it sent. */
static void diskless_attaching_peer_test(struct kunit *test)
{
	static const struct {
		enum drbd_disk disk;
		u64 view;
	} rows[] = {
		{ DRBD_D_DISKLESS, P(C) },
		{ DRBD_D_NEGOTIATING, P(C) },
		{ DRBD_D_INCONSISTENT, A },
		{ DRBD_D_OUTDATED, A },
	};
	unsigned int i;

	for (i = 0; i < ARRAY_SIZE(rows); i++) {
		struct fixture *f = diskless_primary(test, P(B));
		struct drbd_exposed_uuid exposed = {};
		u64 tell;

		add_peer(f, 2, DRBD_D_NEGOTIATING, DRBD_R_ESTABLISHED);
		f->env.disk = rows[i].disk;
		f->view[2].current_uuid = A;
		tell = drbd_diskless_rotate_uuid(&f->ids, &f->env, &exposed,
						 C, 1);
		KUNIT_EXPECT_EQ(test, tell, 6);
		KUNIT_EXPECT_EQ(test, f->view[1].current_uuid, P(C));
		KUNIT_EXPECT_EQ(test, f->view[2].current_uuid, rows[i].view);
	}
}

/* The detached disk has UUID B, which did not reach peer 1. */
static void diskless_revert_test(struct kunit *test)
{
	static const struct drbd_exposed_uuid unused = { .unused = C, .last_used = B };
	static const struct drbd_exposed_uuid used = { .last_used = B };
	const struct drbd_uuid_slot waits = { .confirmed = A };
	const struct drbd_uuid_slot behind = { .uuid = A };
	enum drbd_node_role role = DRBD_ROLE_PRIMARY;
	struct fixture *f = setup(test, 0, B);
	struct drbd_peer_uuids *view = &f->view[1];

	f->ids.exposed = C;
	view->current_uuid = A;
	KUNIT_EXPECT_TRUE(test, drbd_diskless_may_revert(&f->ids, view, &waits, &unused, role));
	KUNIT_EXPECT_FALSE(test, drbd_diskless_may_revert(&f->ids, view, &waits, &used, role));
	KUNIT_EXPECT_FALSE(test, drbd_diskless_may_revert(&f->ids, view, &behind, &unused, role));
	KUNIT_EXPECT_FALSE(test, drbd_diskless_may_revert(&f->ids, view, NULL, &unused, role));

	/* Only a Secondary follows a peer that has continued without B. */
	*view = (struct drbd_peer_uuids) { .current_uuid = D, .history = { A } };
	f->ids.exposed = B;
	KUNIT_EXPECT_FALSE(test, drbd_diskless_may_revert(&f->ids, view, &waits, &used, role));
	role = DRBD_ROLE_SECONDARY;
	KUNIT_EXPECT_TRUE(test, drbd_diskless_may_revert(&f->ids, view, &waits, &used, role));
	KUNIT_EXPECT_FALSE(test, drbd_diskless_may_revert(&f->ids, view, &behind, &used, role));
	view->history[1] = B;
	KUNIT_EXPECT_FALSE(test, drbd_diskless_may_revert(&f->ids, view, &waits, &used, role));
}

/* Our UUID A has crossed B from another Primary. Both were meant for node 1. */
static void diskless_followed_test(struct kunit *test)
{
	struct drbd_exposed_uuid exposed = { .fallback = A, .followed = B, .newest_nodes = BIT(1) };
	struct fixture *f = setup(test, 0, 0);
	struct drbd_peer_uuids *view = &f->view[1];

	f->ids.exposed = B;
	view->current_uuid = A;
	KUNIT_EXPECT_TRUE(test, drbd_diskless_must_revert_uuid(&f->ids, view, 1, &exposed));
	KUNIT_EXPECT_FALSE(test, drbd_diskless_must_revert_uuid(&f->ids, view, 2, &exposed));
	view->current_uuid = C;
	KUNIT_EXPECT_FALSE(test, drbd_diskless_must_revert_uuid(&f->ids, view, 1, &exposed));
	view->current_uuid = A;
	view->history[0] = B;
	KUNIT_EXPECT_FALSE(test, drbd_diskless_must_revert_uuid(&f->ids, view, 1, &exposed));
	/* A second disk may have B. */
	view->history[0] = 0;
	exposed.newest_nodes |= BIT(2);
	KUNIT_EXPECT_FALSE(test, drbd_diskless_must_revert_uuid(&f->ids, view, 1, &exposed));
}

/* Generations B, C and D follow A. The held writes of B are released, but retried. */
static void diskless_released_unused_test(struct kunit *test)
{
	const enum drbd_node_role role = DRBD_ROLE_PRIMARY;
	struct fixture *f = setup(test, 0, 0);
	struct drbd_peer_uuids *view = &f->view[1];
	struct drbd_exposed_uuid exposed = {};

	f->env.role = role;
	f->env.disk = DRBD_D_DISKLESS;
	f->ids.exposed = A;
	drbd_diskless_rotate_uuid(&f->ids, &f->env, &exposed, B, 1);
	drbd_diskless_rotate_uuid(&f->ids, &f->env, &exposed, C, 2);
	drbd_diskless_rotate_uuid(&f->ids, &f->env, &exposed, D, 3);
	KUNIT_ASSERT_TRUE(test, drbd_diskless_release_held(&exposed, true, true));
	*view = (struct drbd_peer_uuids) { .current_uuid = B, .history = { A } };
	KUNIT_EXPECT_EQ(test, drbd_diskless_compare(&f->ids, &f->env, 1, &exposed, false, true),
			DRBD_EXPOSED_OUTDATED);
	KUNIT_EXPECT_TRUE(test, drbd_diskless_may_revert(&f->ids, view, NULL, &exposed, role));
	drbd_exposed_mark_used(&exposed);
	KUNIT_EXPECT_FALSE(test, drbd_diskless_may_revert(&f->ids, view, NULL, &exposed, role));
}

/* Node 0 has followed from A to B. Nodes 1 and 2 have reported A since. */
static struct fixture *setup_lost_uuid(struct kunit *test)
{
	struct fixture *f = setup(test, 0, 0);
	int n;

	f->env.disk = DRBD_D_DISKLESS;
	f->ids.exposed = A;
	drbd_uuid_set_exposed(&f->ids, B, f->env.role);
	for (n = 1; n <= 2; n++) {
		add_peer(f, n, DRBD_D_UNKNOWN, DRBD_R_OFF);
		f->view[n].current_uuid = A;
		f->view[n].bitmap_mask = GENMASK(2, 0);
		f->ids.reported |= BIT(n);
	}
	return f;
}

static void diskless_lost_uuid_test(struct kunit *test)
{
	struct fixture *f = setup_lost_uuid(test);

	KUNIT_EXPECT_TRUE(test, drbd_diskless_uuid_is_lost(&f->ids, &f->env, 1));
	f->env.role = DRBD_ROLE_PRIMARY;
	KUNIT_EXPECT_FALSE(test, drbd_diskless_uuid_is_lost(&f->ids, &f->env, 1));

	/* An old report only counts while the peer is connected. */
	f = setup_lost_uuid(test);
	f->ids.reported = BIT(1);
	KUNIT_EXPECT_FALSE(test, drbd_diskless_uuid_is_lost(&f->ids, &f->env, 1));
	f->env.peer[2].repl = DRBD_R_ESTABLISHED;
	KUNIT_EXPECT_TRUE(test, drbd_diskless_uuid_is_lost(&f->ids, &f->env, 1));

	/* Node 2 is blank, then has newer data, then data that descends from B. */
	f->view[2].current_uuid = DRBD_UUID_JUST_CREATED;
	KUNIT_EXPECT_FALSE(test, drbd_diskless_uuid_is_lost(&f->ids, &f->env, 1));
	f->view[2].current_uuid = C;
	f->view[2].history[0] = A;
	KUNIT_EXPECT_FALSE(test, drbd_diskless_uuid_is_lost(&f->ids, &f->env, 1));
	KUNIT_EXPECT_TRUE(test, drbd_diskless_uuid_is_lost(&f->ids, &f->env, 2));
	f->view[2].history[1] = B;
	KUNIT_EXPECT_FALSE(test, drbd_diskless_uuid_is_lost(&f->ids, &f->env, 2));

	/* No disk has C either. They must agree on whether they have B. */
	f = setup_lost_uuid(test);
	drbd_uuid_set_exposed(&f->ids, C, f->env.role);
	f->ids.reported = GENMASK(2, 1);
	KUNIT_EXPECT_TRUE(test, drbd_diskless_uuid_is_lost(&f->ids, &f->env, 1));
	f->view[2].current_uuid = B;
	KUNIT_EXPECT_FALSE(test, drbd_diskless_uuid_is_lost(&f->ids, &f->env, 1));
	f->view[2].current_uuid = A;
	f->ids.last_exposed[1] = 0;
	KUNIT_EXPECT_FALSE(test, drbd_diskless_uuid_is_lost(&f->ids, &f->env, 1));

	/* Node 1 knows of a node 3, which matters unless that is diskless. */
	f = setup_lost_uuid(test);
	f->view[1].bitmap_mask |= BIT(3);
	KUNIT_EXPECT_FALSE(test, drbd_diskless_uuid_is_lost(&f->ids, &f->env, 1));
	add_peer(f, 3, DRBD_D_UNKNOWN, DRBD_R_OFF);
	f->env.peer[3].no_bitmap = true;
	KUNIT_EXPECT_TRUE(test, drbd_diskless_uuid_is_lost(&f->ids, &f->env, 1));
}

static struct kunit_case diskless_cases[] = {
	KUNIT_CASE(diskless_followed_test),
	KUNIT_CASE_PARAM(diskless_rotate_test, rotate_gen_params),
	KUNIT_CASE(diskless_rotate_unknown_test),
	KUNIT_CASE(diskless_rotate_two_primaries_test),
	KUNIT_CASE(diskless_rotate_disk_lost_test),
	KUNIT_CASE(diskless_rotate_once_test),
	KUNIT_CASE(diskless_rotate_failed_creator_test),
	KUNIT_CASE(diskless_overtaken_test),
	KUNIT_CASE(diskless_confirm_test),
	KUNIT_CASE(diskless_sync_target_test),
	KUNIT_CASE(diskless_unconfirmed_test),
	KUNIT_CASE_PARAM(diskless_compare_test, compare_gen_params),
	KUNIT_CASE(diskless_peer_disk_test),
	KUNIT_CASE(diskless_must_compare_test),
	KUNIT_CASE(diskless_lags_test),
	KUNIT_CASE(diskless_views_test),
	KUNIT_CASE(diskless_attaching_peer_test),
	KUNIT_CASE(diskless_revert_test),
	KUNIT_CASE(diskless_offer_test),
	KUNIT_CASE(diskless_released_unused_test),
	KUNIT_CASE(diskless_lost_uuid_test),
	{}
};

static struct kunit_suite diskless_suite = {
	.name = "drbd-uuid-diskless",
	.test_cases = diskless_cases,
};

kunit_test_suite(diskless_suite);
