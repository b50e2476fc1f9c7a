// SPDX-License-Identifier: GPL-2.0-only
/*
 * KUnit tests for the ordering of overlapping requests
 */

#include <kunit/test.h>

#include "../io/route_rules.h"

/*
 * @name encodes "new;old:flags". Intervals are LW (local write), PW (peer
 * write), RW (resync write), RR (resync read), OV (online verify) or PI (peers
 * in sync), followed by x or z for the peer, or - for none. Flags: s submitted,
 * b backing-completed, c completed, y ready-to-send, v received; a trailing "!"
 * asks with send_only.
 * The flag r stands for reserved.
 */
struct conflict_row {
	const char *name;
	enum drbd_conflict result;
};

#define NO	DRBD_CONFLICT_NONE
#define MARK	DRBD_CONFLICT_MARK
#define WAITS	DRBD_CONFLICT_WAIT

static const struct conflict_row conflicts[] = {
	{ "LW-;LW-:s", WAITS }, { "LW-;LW-:sb", WAITS }, { "LW-;LW-:sbc", NO },
	{ "LW-;LW-:", NO }, { "LW-;PWx:s", WAITS }, { "LW-;PWx:", NO },
	{ "PWx;LW-:s", WAITS }, { "PWx;LW-:sb", NO },
	{ "LW-;RWx:y", WAITS }, { "LW-;RRx:", WAITS },
	{ "PWx;RWx:y", NO }, { "PWx;RWz:y", WAITS }, { "PWx;RWx:yv", WAITS },
	{ "PWx;RRx:", NO }, { "PWx;RRz:", WAITS },
	{ "RWx;LW-:s", WAITS }, { "RWx;RWx:y", WAITS }, { "RWx;RWz:y", WAITS },
	{ "RWx;RWx:", NO }, { "RWx;RWz:", NO },
	{ "RRx;LW-:s", WAITS }, { "RRx;LW-:sb", NO }, { "RRx;RRx:s", NO },
	{ "LW-;OVx:s", MARK }, { "OVx;LW-:s", WAITS },
	{ "LW-;PI-:s", WAITS }, { "RRx;PI-:s", NO },
	{ "RWx;PWx:s!", NO }, { "RWx;PWz:s!", WAITS }, { "RWx;PWx:s", WAITS },
	{ "PWx;OVx:", MARK }, { "RWx;OVx:s", MARK }, { "PWx;PWx:s", WAITS },
	{ "OVx;OVx:s", NO }, { "PI-;RRx:s", NO }, { "PI-;PI-:s", NO },
	{ "PI-;PWx:s", WAITS }, { "OVx;RWx:s", WAITS }, { "OVx;RWx:y", NO },
	{ "PWz;RWx:y", WAITS }, { "RRx;RRz:s", NO },
	{ "RRx;PWx:s", WAITS }, { "RRx;PWz:s", WAITS }, { "RRx;PWx:", NO }, { "RRx;PWz:", NO },
	{ "PWx;OVx:s", MARK }, { "PWx;OVz:s", MARK }, { "RWx;OVz:s", MARK },
	{ "OVx;PWx:s", WAITS }, { "OVx;PWz:s", WAITS },
	{ "LW-;OVx:r", WAITS }, { "PWx;OVx:r", MARK },
	{ "LW-;PWx:r", WAITS }, { "PWx;PWx:r", NO }, { "RWx;PWx:r", NO },
};

KUNIT_ARRAY_PARAM_DESC(conflict, conflicts, name);

static struct drbd_interval_state parse_interval(const char *s)
{
	struct drbd_interval_state i = {
		.node = s[2] == '-' ? DRBD_NO_NODE : s[2] == 'x' ? 1 : 2,
	};

	if (!strncmp(s, "LW", 2))
		i.kind = DRBD_INTERVAL_LOCAL_WRITE;
	else if (!strncmp(s, "PW", 2))
		i.kind = DRBD_INTERVAL_PEER_WRITE;
	else if (!strncmp(s, "RW", 2))
		i.kind = DRBD_INTERVAL_RESYNC_WRITE;
	else if (!strncmp(s, "RR", 2))
		i.kind = DRBD_INTERVAL_RESYNC_READ;
	else if (!strncmp(s, "OV", 2))
		i.kind = DRBD_INTERVAL_VERIFY;
	else
		i.kind = DRBD_INTERVAL_PEERS_IN_SYNC;
	if (s[3] != ':')
		return i;
	for (s += 4; *s; s++) {
		switch (*s) {
		case 's':
			i.flags |= DRBD_INTERVAL_SUBMITTED;
			break;
		case 'b':
			i.flags |= DRBD_INTERVAL_BACKING_COMPLETED;
			break;
		case 'c':
			i.flags |= DRBD_INTERVAL_COMPLETED;
			break;
		case 'y':
			i.flags |= DRBD_INTERVAL_READY_TO_SEND;
			break;
		case 'r':
			i.flags |= DRBD_INTERVAL_RESERVED;
			break;
		case 'v':
			i.flags |= DRBD_INTERVAL_RECEIVED;
			break;
		}
	}
	return i;
}

static void conflict_row_test(struct kunit *test)
{
	const struct conflict_row *row = test->param_value;
	struct drbd_interval_state new = parse_interval(row->name);
	struct drbd_interval_state old = parse_interval(row->name + 4);

	KUNIT_EXPECT_EQ(test, drbd_interval_conflict(&new, &old, strchr(row->name, '!')),
			row->result);
}

/* Waiting writes keep their order if they are from the same peer. */
static void conflict_peer_writes_test(struct kunit *test)
{
	struct drbd_interval_state first = { .kind = DRBD_INTERVAL_PEER_WRITE, .node = 1 };
	struct drbd_interval_state second = first;

	first.serial = 5;
	second.serial = 6;
	KUNIT_EXPECT_EQ(test, drbd_interval_conflict(&second, &first, false), DRBD_CONFLICT_WAIT);
	KUNIT_EXPECT_EQ(test, drbd_interval_conflict(&first, &second, false), DRBD_CONFLICT_NONE);
	second.node = 2;
	KUNIT_EXPECT_EQ(test, drbd_interval_conflict(&second, &first, false), DRBD_CONFLICT_NONE);
}

/* Of a waiting peer write and a resync read, the older one goes first. */
static void conflict_order_test(struct kunit *test)
{
	struct drbd_interval_state write = { .kind = DRBD_INTERVAL_PEER_WRITE, .node = 1 };
	struct drbd_interval_state read = { .kind = DRBD_INTERVAL_RESYNC_READ, .node = 2 };

	write.serial = 5;
	KUNIT_EXPECT_EQ(test, drbd_interval_conflict(&read, &write, false), DRBD_CONFLICT_WAIT);
	read.serial = 6;
	KUNIT_EXPECT_EQ(test, drbd_interval_conflict(&read, &write, false), DRBD_CONFLICT_WAIT);
	KUNIT_EXPECT_EQ(test, drbd_interval_conflict(&write, &read, false), DRBD_CONFLICT_NONE);
	/* An older read goes first, or writes could starve it. */
	read.serial = 4;
	KUNIT_EXPECT_EQ(test, drbd_interval_conflict(&read, &write, false), DRBD_CONFLICT_NONE);
	KUNIT_EXPECT_EQ(test, drbd_interval_conflict(&write, &read, false), DRBD_CONFLICT_WAIT);
	write.serial = 0;
	KUNIT_EXPECT_EQ(test, drbd_interval_conflict(&write, &read, false), DRBD_CONFLICT_WAIT);
	/* A waiting local write has not been sent anywhere yet. */
	write.serial = 5;
	read.serial = 6;
	write.kind = DRBD_INTERVAL_LOCAL_WRITE;
	KUNIT_EXPECT_EQ(test, drbd_interval_conflict(&read, &write, false), DRBD_CONFLICT_NONE);
	KUNIT_EXPECT_EQ(test, drbd_interval_conflict(&write, &read, false), DRBD_CONFLICT_WAIT);
	write.kind = DRBD_INTERVAL_PEER_WRITE;
	/* A submitted read must finish before the data changes. */
	read.serial = 6;
	read.flags = DRBD_INTERVAL_SUBMITTED;
	write.serial = 5;
	KUNIT_EXPECT_EQ(test, drbd_interval_conflict(&write, &read, false), DRBD_CONFLICT_WAIT);
}

/* An unblocked write holds off resync reads and requests for its range. */
static void conflict_unblock_test(struct kunit *test)
{
	struct drbd_interval_state write = parse_interval("LW-:");
	struct drbd_interval_state own = parse_interval("RWx:y"), read = parse_interval("RRx:");

	KUNIT_EXPECT_EQ(test, drbd_interval_conflict(&read, &write, false), DRBD_CONFLICT_NONE);
	drbd_interval_unblock(&write);
	KUNIT_EXPECT_EQ(test, drbd_interval_conflict(&read, &write, false), DRBD_CONFLICT_WAIT);
	write = parse_interval("PWz:");
	drbd_interval_unblock(&write);
	KUNIT_EXPECT_EQ(test, drbd_interval_conflict(&own, &write, true), DRBD_CONFLICT_WAIT);
	/* A request that may be sent is not submitted; peer writes go first. */
	drbd_interval_unblock(&own);
	write = parse_interval("PWx:");
	KUNIT_EXPECT_EQ(test, drbd_interval_conflict(&write, &own, false), DRBD_CONFLICT_NONE);
}

static void conflict_two_primaries_test(struct kunit *test)
{
	static const struct {
		const char *old;
		bool collides;
	} rows[] = {
		{ "LW-:s", true }, { "LW-:sb", true }, { "LW-:sbc", false },
		{ "LW-:", false }, { "RWx:s", false }, { "PWx:s", false },
	};
	int i;

	for (i = 0; i < ARRAY_SIZE(rows); i++) {
		struct drbd_interval_state old = parse_interval(rows[i].old);

		KUNIT_EXPECT_EQ_MSG(test, drbd_conflict_two_primaries(&old), rows[i].collides,
				    "row %d", i);
	}
}

static void conflict_yield_test(struct kunit *test)
{
	struct drbd_interval_state peer = parse_interval("PWx:r");
	struct drbd_interval_state written = parse_interval("LW-:sb");
	struct drbd_interval_state completed = parse_interval("LW-:sbc");
	struct drbd_interval_state waiting = parse_interval("LW-:");

	KUNIT_EXPECT_EQ(test, drbd_interval_conflict(&peer, &written, false), NO);
	peer.flags |= DRBD_INTERVAL_YIELDS;
	KUNIT_EXPECT_EQ(test, drbd_interval_conflict(&peer, &written, false), WAITS);
	KUNIT_EXPECT_EQ(test, drbd_interval_conflict(&peer, &completed, false), NO);
	KUNIT_EXPECT_EQ(test, drbd_interval_conflict(&peer, &waiting, false), NO);
}

static void conflict_reserved_verify_test(struct kunit *test)
{
	struct drbd_interval_state verify = parse_interval("OVx:r");
	struct drbd_interval_state completed = parse_interval("LW-:sbc");
	struct drbd_interval_state waiting = parse_interval("LW-:");

	KUNIT_EXPECT_EQ(test, drbd_interval_conflict(&verify, &completed, false), WAITS);
	KUNIT_EXPECT_EQ(test, drbd_interval_conflict(&verify, &waiting, false), NO);
}

static struct kunit_case conflict_cases[] = {
	KUNIT_CASE_PARAM(conflict_row_test, conflict_gen_params),
	KUNIT_CASE(conflict_peer_writes_test),
	KUNIT_CASE(conflict_order_test),
	KUNIT_CASE(conflict_unblock_test),
	KUNIT_CASE(conflict_two_primaries_test),
	KUNIT_CASE(conflict_yield_test),
	KUNIT_CASE(conflict_reserved_verify_test),
	{}
};

static struct kunit_suite conflict_suite = {
	.name = "drbd-conflict",
	.test_cases = conflict_cases,
};

kunit_test_suite(conflict_suite);
