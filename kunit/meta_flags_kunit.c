// SPDX-License-Identifier: GPL-2.0-only
/*
 * KUnit tests for the metadata flags
 */

#include <kunit/test.h>
#include <linux/bits.h>

#include "../meta/superblock_rules.h"

#define PRI	DRBD_ROLE_PRIMARY
#define SEC	DRBD_ROLE_SECONDARY

static void flags_initial_disk_test(struct kunit *test)
{
	const u32 both = DRBD_MDF_CONSISTENT | DRBD_MDF_WAS_UP_TO_DATE;

	KUNIT_EXPECT_EQ(test, drbd_md_initial_disk(0, true), DRBD_D_INCONSISTENT);
	KUNIT_EXPECT_EQ(test, drbd_md_initial_disk(DRBD_MDF_WAS_UP_TO_DATE, true),
			DRBD_D_INCONSISTENT);
	KUNIT_EXPECT_EQ(test, drbd_md_initial_disk(DRBD_MDF_CONSISTENT, true), DRBD_D_OUTDATED);
	KUNIT_EXPECT_EQ(test, drbd_md_initial_disk(DRBD_MDF_CONSISTENT, false), DRBD_D_OUTDATED);
	KUNIT_EXPECT_EQ(test, drbd_md_initial_disk(both, true), DRBD_D_UP_TO_DATE);
	KUNIT_EXPECT_EQ(test, drbd_md_initial_disk(both, false), DRBD_D_CONSISTENT);
	KUNIT_EXPECT_EQ(test, drbd_md_initial_disk(~both, true), DRBD_D_INCONSISTENT);
}

static void flags_degraded_test(struct kunit *test)
{
	KUNIT_EXPECT_TRUE(test, drbd_md_degraded(0x2, 0, SEC));
	KUNIT_EXPECT_TRUE(test, drbd_md_degraded(0x2, ~0x1, SEC));
	KUNIT_EXPECT_FALSE(test, drbd_md_degraded(0x2, 0x1, SEC));
	KUNIT_EXPECT_FALSE(test, drbd_md_degraded(0x2, 0, PRI));
	KUNIT_EXPECT_FALSE(test, drbd_md_degraded(~0x2, 0, SEC));
}

/* The parts of a state that determine the device flags */
struct md_state {
	enum drbd_disk disk;
	enum drbd_node_role role;
	bool peer_primary;
	bool peer_was_primary;
	bool async;
	bool established;
	bool peer_up_to_date;
	bool peer_request;
	bool graceful_detach;
	bool crashed_primary;
	bool lost_quorum;
	bool have_quorum;
	bool quorum_on;
	bool going_down;
	bool v08;
	bool unlogged_writes;
	bool other_writes;	/* to another volume */
};

static u32 device_flags(u32 flags, const struct md_state *state)
{
	struct drbd_state_conn conn = {
		.new.cstate = DRBD_C_CONNECTED,
		.new.peer_role = state->peer_primary ? PRI : SEC,
		.new.allow_remote_read = true,
		.old.peer_role = state->peer_was_primary ? PRI : SEC,
		.async = state->async,
	};
	struct drbd_state_pd pd = {
		.new.disk = state->peer_up_to_date ? DRBD_D_UP_TO_DATE : DRBD_D_DISKLESS,
		.new.repl = state->established ? DRBD_R_ESTABLISHED : DRBD_R_OFF,
	};
	struct drbd_state_dev dev = {
		.new = {
			.disk = state->disk,
			.have_quorum = state->have_quorum,
			.quorum = state->have_quorum,
			.primary_lost_quorum = state->lost_quorum,
			.crashed_primary = state->crashed_primary,
			.forced_detach = !state->graceful_detach,
		},
		.md_flags = flags,
		.md_v08 = state->v08,
		.going_down = state->going_down,
		.unlogged_writes = state->unlogged_writes,
	};
	struct drbd_state_vector s = {
		.nconn = 1, .ndev = 1, .conn = &conn, .dev = &dev, .pd = &pd,
		.new.role = state->role, .peer_requests = state->peer_request,
		.quorum_on = state->quorum_on,
		.own_writes = state->unlogged_writes || state->other_writes,
	};

	return drbd_md_device_flags(&s, 0);
}

/* Expected effect on a flag */
enum expect { SET, CLEAR, KEEP };

static void expect_flag(struct kunit *test, const struct md_state *state, u32 flag,
			enum expect expect)
{
	u32 from_none = device_flags(0, state);
	u32 from_all = device_flags(~0U, state);

	KUNIT_EXPECT_EQ(test, from_none & flag, expect == SET ? flag : 0);
	KUNIT_EXPECT_EQ(test, from_all & flag, expect == CLEAR ? 0 : flag);
}

struct primary_row {
	const char *what;
	struct md_state state;
	enum expect primary_ind;
};

#define PRIMARY(r, p, q, d, g) { .role = (r), .peer_primary = (p), .peer_request = (q), \
				 .disk = DRBD_D_##d, .graceful_detach = (g) }

static const struct primary_row primary_rows[] = {
	{ "Primary", PRIMARY(PRI, 0, 0, UP_TO_DATE, 0), SET },
	{ "peer Primary", PRIMARY(SEC, 1, 0, UP_TO_DATE, 0), SET },
	{ "Primary detaches", PRIMARY(PRI, 0, 0, DETACHING, 1), SET },
	{ "peer Primary, detaches", PRIMARY(SEC, 1, 0, DETACHING, 1), SET },
	{ "Primary fails", PRIMARY(PRI, 0, 0, FAILED, 0), SET },
	{ "Secondary", PRIMARY(SEC, 0, 0, UP_TO_DATE, 0), CLEAR },
	{ "Secondary, Inconsistent", PRIMARY(SEC, 0, 0, INCONSISTENT, 0), CLEAR },
	{ "Secondary, in flight", PRIMARY(SEC, 0, 1, UP_TO_DATE, 0), KEEP },
	{ "Secondary, Failed", PRIMARY(SEC, 0, 0, FAILED, 0), KEEP },
	{ "Secondary detaches", PRIMARY(SEC, 0, 0, DETACHING, 1), CLEAR },
	{ "Secondary detaches, in flight", PRIMARY(SEC, 0, 1, DETACHING, 1), KEEP },
	{ "Secondary is forced to detach", PRIMARY(SEC, 0, 0, DETACHING, 0), KEEP },
	{ "Negotiating", PRIMARY(PRI, 1, 0, NEGOTIATING, 0), KEEP },
	{ "Attaching", PRIMARY(PRI, 1, 0, ATTACHING, 0), KEEP },
	{ "Diskless", PRIMARY(SEC, 0, 0, DISKLESS, 0), KEEP },
	{ "v08, the peer logs its writes",
	  { DRBD_D_UP_TO_DATE, SEC, .peer_primary = true, .peer_up_to_date = true,
	    .peer_request = true, .v08 = true }, CLEAR },
	{ "v08, diskless Primary",
	  { DRBD_D_UP_TO_DATE, SEC, .peer_primary = true, .v08 = true }, SET },
};

KUNIT_ARRAY_PARAM_DESC(primary, primary_rows, what);

static void flags_primary_ind_test(struct kunit *test)
{
	const struct primary_row *row = test->param_value;

	expect_flag(test, &row->state, DRBD_MDF_PRIMARY_IND, row->primary_ind);
}

static void flags_crashed_primary_test(struct kunit *test)
{
	static const struct {
		bool crashed, primary, graceful;
		enum expect expect;
	} rows[] = {
		{ 0, 0, 0, CLEAR }, { 0, 1, 0, SET }, { 0, 1, 1, CLEAR }, { 0, 0, 1, CLEAR },
		{ 1, 0, 0, SET }, { 1, 1, 1, SET }, { 1, 0, 1, SET }, { 1, 1, 0, SET },
	};
	int i;

	for (i = 0; i < ARRAY_SIZE(rows); i++) {
		struct md_state state = {
			.disk = DRBD_D_DETACHING,
			.role = rows[i].primary ? PRI : SEC,
			/* a peer's role is of no concern */
			.peer_primary = i & 1,
			.graceful_detach = rows[i].graceful,
			.crashed_primary = rows[i].crashed,
		};

		expect_flag(test, &state, DRBD_MDF_CRASHED_PRIMARY, rows[i].expect);
	}
}

static void flags_detach_without_log_test(struct kunit *test)
{
	struct md_state state = { DRBD_D_DETACHING, PRI, .graceful_detach = true };
	u32 crashed = DRBD_MDF_CRASHED_PRIMARY;

	state.other_writes = true;
	KUNIT_EXPECT_FALSE(test, device_flags(DRBD_MDF_AL_DISABLED, &state) & crashed);
	state.unlogged_writes = true;
	KUNIT_EXPECT_TRUE(test, device_flags(DRBD_MDF_AL_DISABLED, &state) & crashed);
}

static void flags_outdated_mirror_test(struct kunit *test)
{
	struct md_state state = { DRBD_D_OUTDATED, SEC, .established = true };

	expect_flag(test, &state, DRBD_MDF_SYNC_MIRROR, KEEP);
	state.peer_primary = true;
	expect_flag(test, &state, DRBD_MDF_SYNC_MIRROR, CLEAR);
	state.peer_primary = false;
	state.disk = DRBD_D_UP_TO_DATE;
	expect_flag(test, &state, DRBD_MDF_SYNC_MIRROR, CLEAR);
}

static void flags_detached_voter_test(struct kunit *test)
{
	struct md_state state = { DRBD_D_DETACHING, SEC, .graceful_detach = true };
	u32 flag = DRBD_MDF_DETACHED_VOTER;

	expect_flag(test, &state, flag, KEEP);
	state.quorum_on = true;
	expect_flag(test, &state, flag, SET);
	state.going_down = true;
	expect_flag(test, &state, flag, KEEP);
	state.graceful_detach = false;
	expect_flag(test, &state, flag, SET);
	state.disk = DRBD_D_FAILED;
	expect_flag(test, &state, flag, SET);

	state.disk = DRBD_D_UP_TO_DATE;
	expect_flag(test, &state, flag, KEEP);
	state.have_quorum = true;
	expect_flag(test, &state, flag, CLEAR);
	state.disk = DRBD_D_OUTDATED;
	expect_flag(test, &state, flag, KEEP);
	state.peer_up_to_date = true;
	expect_flag(test, &state, flag, CLEAR);
}

static void flags_fenced_test(struct kunit *test)
{
	struct drbd_state_conn conn[2] = {};
	struct drbd_state_pd pd[2] = {};
	struct drbd_state_dev dev = { .new.disk = DRBD_D_OUTDATED, .outdated = true };
	struct drbd_state_vector s = { .nconn = 2, .ndev = 1, .conn = conn, .dev = &dev, .pd = pd };
	u32 flag = DRBD_MDF_FENCED;

	KUNIT_EXPECT_FALSE(test, drbd_md_device_flags(&s, 0) & flag);
	conn[0].fencing = DRBD_FENCING_RESOURCE_AND_STONITH;
	KUNIT_EXPECT_TRUE(test, drbd_md_device_flags(&s, 0) & flag);
	s.nconn = 1;
	KUNIT_EXPECT_FALSE(test, drbd_md_device_flags(&s, 0) & flag);

	s.nconn = 0;
	dev.md_flags = flag;
	KUNIT_EXPECT_TRUE(test, drbd_md_device_flags(&s, 0) & flag);
	dev.new.disk = DRBD_D_CONSISTENT;
	KUNIT_EXPECT_FALSE(test, drbd_md_device_flags(&s, 0) & flag);
	dev.new.disk = DRBD_D_OUTDATED;
	dev.outdated = false;
	KUNIT_EXPECT_FALSE(test, drbd_md_device_flags(&s, 0) & flag);
}

static void flags_still_fenced_test(struct kunit *test)
{
	struct drbd_state_conn conn[2] = { { .old.cstate = DRBD_C_CONNECTED } };
	struct drbd_state_vector s = { .conn = conn };
	u32 flag = DRBD_MDF_FENCED;

	KUNIT_EXPECT_TRUE(test, drbd_md_still_fenced(&s, flag));
	s.nconn = 1;
	KUNIT_EXPECT_FALSE(test, drbd_md_still_fenced(&s, flag));
	s.nconn = 2;
	KUNIT_EXPECT_TRUE(test, drbd_md_still_fenced(&s, flag));
	KUNIT_EXPECT_FALSE(test, drbd_md_still_fenced(&s, DRBD_MDF_CONSISTENT));
	KUNIT_EXPECT_FALSE(test, drbd_md_still_fenced(&s, flag | DRBD_MDF_WAS_UP_TO_DATE));
}

static void flags_resync_origin_test(struct kunit *test)
{
	u32 origin = DRBD_MDF_REMOTE_COPY | DRBD_MDF_OVERWRITTEN;
	struct md_state state = { DRBD_D_UP_TO_DATE, SEC, .peer_up_to_date = true };

	expect_flag(test, &state, origin, KEEP);
	expect_flag(test, &state, DRBD_MDF_OVERWRITTEN | DRBD_MDF_OVERWRITTEN_PRIMARY, KEEP);
	KUNIT_EXPECT_FALSE(test, device_flags(origin, &state) & DRBD_MDF_OVERWRITTEN_PRIMARY);
	state.crashed_primary = true;
	KUNIT_EXPECT_FALSE(test, device_flags(0, &state) & DRBD_MDF_OVERWRITTEN_PRIMARY);
	KUNIT_EXPECT_TRUE(test, device_flags(origin, &state) & DRBD_MDF_OVERWRITTEN_PRIMARY);
	state.crashed_primary = false;
	state.peer_primary = true;
	expect_flag(test, &state, DRBD_MDF_OVERWRITTEN | DRBD_MDF_OVERWRITTEN_PRIMARY, CLEAR);
	expect_flag(test, &state, origin, CLEAR);
	state.async = true;
	expect_flag(test, &state, DRBD_MDF_REMOTE_COPY, SET);
	state.peer_primary = false;
	state.peer_was_primary = true;
	expect_flag(test, &state, DRBD_MDF_REMOTE_COPY, CLEAR);
	state.peer_was_primary = false;
	state.role = PRI;
	expect_flag(test, &state, origin, CLEAR);
}

/* Of two Primaries, the one with protocol A or B decides, in either order. */
static void flags_two_primaries_test(struct kunit *test)
{
	const u32 both = DRBD_MDF_SYNC_MIRROR | DRBD_MDF_REMOTE_COPY;
	struct drbd_state_dev dev = { .new.disk = DRBD_D_UP_TO_DATE };
	struct drbd_state_conn conn[2] = {};
	struct drbd_state_pd pd[2] = {};
	struct drbd_state_vector s = {
		.nconn = 2, .ndev = 1, .conn = conn, .dev = &dev, .pd = pd, .new.role = SEC,
	};
	int async;

	for (async = 0; async < 2; async++) {
		conn[async].async = true;
		conn[!async].async = false;
		conn[0].new.peer_role = PRI;
		conn[1].new.peer_role = PRI;
		dev.md_flags = DRBD_MDF_SYNC_MIRROR;
		KUNIT_EXPECT_EQ(test, drbd_md_device_flags(&s, 0) & both, DRBD_MDF_REMOTE_COPY);
		conn[async].new.peer_role = SEC;
		dev.md_flags = DRBD_MDF_REMOTE_COPY;
		KUNIT_EXPECT_EQ(test, drbd_md_device_flags(&s, 0) & both, DRBD_MDF_SYNC_MIRROR);
	}
}

static void flags_quorum_test(struct kunit *test)
{
	struct md_state state = { .disk = DRBD_D_FAILED, .role = SEC };

	expect_flag(test, &state, DRBD_MDF_HAVE_QUORUM, CLEAR);
	expect_flag(test, &state, DRBD_MDF_PRIMARY_LOST_QUORUM, CLEAR);
	state.have_quorum = true;
	expect_flag(test, &state, DRBD_MDF_HAVE_QUORUM, SET);
	expect_flag(test, &state, DRBD_MDF_PRIMARY_LOST_QUORUM, CLEAR);
	state.lost_quorum = true;
	expect_flag(test, &state, DRBD_MDF_PRIMARY_LOST_QUORUM, SET);
	/* flags that are managed elsewhere or by user space */
	expect_flag(test, &state, DRBD_MDF_AL_DISABLED, KEEP);
	expect_flag(test, &state, 0xdffff82c, KEEP);
	expect_flag(test, &state, DRBD_MDF_AL_CLEAN, CLEAR);
	state.disk = DRBD_D_NEGOTIATING;
	expect_flag(test, &state, ~0, KEEP);
	state.disk = DRBD_D_ATTACHING;
	expect_flag(test, &state, ~0, KEEP);
}

struct data_row {
	const char *what;
	struct md_state state;
	enum expect consistent;
	enum expect up_to_date;
};

#define DATA(d, r, p, u) { .disk = DRBD_D_##d, .role = (r), .peer_primary = (p), \
			   .peer_up_to_date = (u) }

static const struct data_row data_rows[] = {
	{ "Diskless", DATA(DISKLESS, PRI, 1, 1), KEEP, KEEP },
	{ "Attaching", DATA(ATTACHING, PRI, 1, 1), KEEP, KEEP },
	{ "Negotiating", DATA(NEGOTIATING, PRI, 1, 1), KEEP, KEEP },
	{ "Inconsistent", DATA(INCONSISTENT, SEC, 0, 0), CLEAR, CLEAR },
	{ "Outdated", DATA(OUTDATED, SEC, 0, 0), SET, CLEAR },
	{ "Consistent", DATA(CONSISTENT, SEC, 0, 0), SET, SET },
	{ "UpToDate", DATA(UP_TO_DATE, SEC, 0, 0), SET, SET },
	{ "UpToDate, as is a peer", DATA(UP_TO_DATE, PRI, 1, 1), SET, SET },
	{ "Detaching", DATA(DETACHING, SEC, 0, 0), KEEP, KEEP },
	{ "Detaching, last data", DATA(DETACHING, PRI, 0, 0), KEEP, KEEP },
	{ "Detaching, no node writes", DATA(DETACHING, SEC, 0, 1), KEEP, KEEP },
	{ "Detaching, Primary uses a peer", DATA(DETACHING, PRI, 0, 1), KEEP, CLEAR },
	{ "Detaching, peer is Primary", DATA(DETACHING, SEC, 1, 1), KEEP, CLEAR },
	{ "Failed", DATA(FAILED, SEC, 1, 0), KEEP, KEEP },
	{ "Failed, peer is Primary", DATA(FAILED, SEC, 1, 1), KEEP, CLEAR },
};

KUNIT_ARRAY_PARAM_DESC(data, data_rows, what);

static void flags_data_test(struct kunit *test)
{
	const struct data_row *row = test->param_value;

	expect_flag(test, &row->state, DRBD_MDF_CONSISTENT, row->consistent);
	expect_flag(test, &row->state, DRBD_MDF_WAS_UP_TO_DATE, row->up_to_date);
}

/* The disk state survives a detach; Consistent is stored like UpToDate. */
static void flags_disk_round_trip_test(struct kunit *test)
{
	static const enum drbd_disk disks[] = {
		DRBD_D_INCONSISTENT, DRBD_D_OUTDATED, DRBD_D_CONSISTENT, DRBD_D_UP_TO_DATE,
	};
	struct md_state state = { .role = SEC };
	u32 flags = 0;
	int i, j;

	for (i = 0; i < ARRAY_SIZE(disks); i++) {
		for (j = 0; j < ARRAY_SIZE(disks); j++) {
			state.disk = disks[j];
			flags = device_flags(flags, &state);
			state.disk = DRBD_D_DETACHING;
			flags = device_flags(flags, &state);
			KUNIT_EXPECT_EQ(test, drbd_md_initial_disk(flags, true),
					disks[j] == DRBD_D_CONSISTENT ? DRBD_D_UP_TO_DATE :
									disks[j]);
		}
		state.disk = disks[i];
		flags = device_flags(flags, &state);
	}
}

/* Expected flags, starting from none and from all of the lowest five */
struct peer_row {
	const char *what;
	struct {
		enum drbd_repl repl;
		enum drbd_disk disk;
		bool fencing;
		bool no_bitmap;
	} state;
	u32 from_none;
	u32 from_all;
};

static const struct peer_row peer_rows[] = {
	{ "StandAlone", { DRBD_R_OFF, DRBD_D_UNKNOWN }, 0, 0x18 },
	{ "StandAlone, outdated", { DRBD_R_OFF, DRBD_D_OUTDATED }, 0x12, 0x1a },
	{ "Connected", { DRBD_R_ESTABLISHED, DRBD_D_UP_TO_DATE }, 0x11, 0x19 },
	{ "Consistent", { DRBD_R_ESTABLISHED, DRBD_D_CONSISTENT }, 0x11, 0x19 },
	{ "sync target", { DRBD_R_SYNC_SOURCE, DRBD_D_INCONSISTENT }, 0x13, 0x1b },
	{ "Behind", { DRBD_R_AHEAD, DRBD_D_OUTDATED }, 0x13, 0x1b },
	{ "fencing", { DRBD_R_OFF, DRBD_D_UNKNOWN, .fencing = true }, 0x4, 0x1c },
	{ "Negotiating", { DRBD_R_ESTABLISHED, DRBD_D_NEGOTIATING }, 0x1, 0x19 },
	{ "Failed", { DRBD_R_ESTABLISHED, DRBD_D_FAILED, .no_bitmap = true }, 0x1, 0x19 },
	{ "Diskless", { DRBD_R_ESTABLISHED, DRBD_D_DISKLESS }, 0x1, 0x19 },
	{ "intentionally Diskless", { DRBD_R_ESTABLISHED, DRBD_D_DISKLESS, .no_bitmap = true },
	  0x1, 0x09 },
	{ "no bitmap, not connected", { DRBD_R_OFF, DRBD_D_UNKNOWN, .no_bitmap = true },
	  0, 0x18 },
	{ "no bitmap, but a disk", { DRBD_R_ESTABLISHED, DRBD_D_UP_TO_DATE, .no_bitmap = true },
	  0x11, 0x19 },
};

KUNIT_ARRAY_PARAM_DESC(peer, peer_rows, what);

static void flags_peer_test(struct kunit *test)
{
	const struct peer_row *row = test->param_value;
	struct drbd_state_conn conn = { .fencing = row->state.fencing };
	struct drbd_state_pd pd = {
		.new = { row->state.disk, row->state.repl }, .bitmap = !row->state.no_bitmap,
	};
	struct drbd_state_dev dev = {};
	struct drbd_state_vector s = {
		.nconn = 1, .ndev = 1, .conn = &conn, .dev = &dev, .pd = &pd,
	};

	KUNIT_EXPECT_EQ(test, drbd_md_peer_flags(&s, 0, 0), 0);
	dev.slot_flags[0] = DRBD_MDF_HAVE_BITMAP;
	KUNIT_EXPECT_EQ(test, drbd_md_peer_flags(&s, 0, 0), DRBD_MDF_HAVE_BITMAP | row->from_none);
	dev.slot_flags[0] = ~0U;
	KUNIT_EXPECT_EQ(test, drbd_md_peer_flags(&s, 0, 0), 0xffffffe0 | row->from_all);
}

/* PRIMARY_IND is only cleared once the bitmap is written, but set at once. */
static void flags_to_store_test(struct kunit *test)
{
	KUNIT_EXPECT_EQ(test, drbd_md_flags_to_store(0x453, 0x411, false), 0x413);
	KUNIT_EXPECT_EQ(test, drbd_md_flags_to_store(0x453, 0x411, true), 0x411);
	KUNIT_EXPECT_EQ(test, drbd_md_flags_to_store(0x411, 0x453, false), 0x453);
	KUNIT_EXPECT_EQ(test, drbd_md_flags_to_store(0x411, 0x401, false), 0x401);
}

/* Whole slots are lost by a crash with the activity log disabled. */
static void flags_bits_lost_test(struct kunit *test)
{
	struct drbd_sb *sb = kunit_kzalloc(test, sizeof(*sb), GFP_KERNEL);
	int i;

	KUNIT_ASSERT_NOT_NULL(test, sb);
	for (i = 0; i < DRBD_NODES; i++)
		sb->peers[i].bitmap_index = -1;
	sb->peers[1].bitmap_index = 0;
	sb->peers[2].bitmap_index = 1;
	sb->peers[2].bitmap_uuid = 0x1000;
	sb->flags = 0x142;
	KUNIT_EXPECT_EQ(test, drbd_md_lost_slots(sb), U32_MAX);
	sb->flags = 0x140;
	KUNIT_EXPECT_EQ(test, drbd_md_lost_slots(sb), 0);
	sb->flags = 0x042;
	KUNIT_EXPECT_EQ(test, drbd_md_lost_slots(sb), 0);
	/* A Secondary spares the slot of a node without a bitmap UUID. */
	sb->flags = 0x102;
	KUNIT_EXPECT_EQ(test, drbd_md_lost_slots(sb), U32_MAX - 1);
}

/* Only on an Inconsistent disk, and only for peers that were connected. */
static void flags_resync_peers_test(struct kunit *test)
{
	struct drbd_sb *sb = kunit_kzalloc(test, sizeof(*sb), GFP_KERNEL);
	int i;

	KUNIT_ASSERT_NOT_NULL(test, sb);
	for (i = 0; i < DRBD_NODES; i++)
		sb->peers[i].bitmap_index = -1;
	sb->peers[1].bitmap_index = 0;
	sb->peers[2].bitmap_index = 1;
	sb->peers[2].flags = DRBD_MDF_PEER_CONNECTED;
	sb->peers[3].flags = DRBD_MDF_PEER_CONNECTED;
	KUNIT_EXPECT_EQ(test, drbd_md_resync_peers(sb), 0x4);
	sb->flags = DRBD_MDF_CONSISTENT;
	KUNIT_EXPECT_EQ(test, drbd_md_resync_peers(sb), 0);
}

static void flags_excess_nodes_test(struct kunit *test)
{
	struct drbd_sb *sb = kunit_kzalloc(test, sizeof(*sb), GFP_KERNEL);
	int i;

	KUNIT_ASSERT_NOT_NULL(test, sb);
	KUNIT_EXPECT_EQ(test, drbd_md_excess_nodes(sb, 0, 0x6), 0);
	for (i = 3; i < 32; i++)
		sb->peers[i].flags = DRBD_MDF_NODE_EXISTS;
	KUNIT_EXPECT_EQ(test, drbd_md_excess_nodes(sb, 0, 0x6), 0xfffffff8);
	/* the flags of configured peers do not matter */
	sb->peers[1].flags = DRBD_MDF_NODE_EXISTS;
	KUNIT_EXPECT_EQ(test, drbd_md_excess_nodes(sb, 0, 0x6), 0xfffffff8);
	KUNIT_EXPECT_EQ(test, drbd_md_excess_nodes(sb, 2, 0x3), 0xfffffff8);
	/* node 2 is not configured and lacks the flag, so there is no damage */
	KUNIT_EXPECT_EQ(test, drbd_md_excess_nodes(sb, 0, 0x2), 0);
	sb->peers[31].flags = 0xfffeffff;
	KUNIT_EXPECT_EQ(test, drbd_md_excess_nodes(sb, 0, 0x6), 0);
}

static struct kunit_case flags_cases[] = {
	KUNIT_CASE(flags_initial_disk_test),
	KUNIT_CASE(flags_degraded_test),
	KUNIT_CASE_PARAM(flags_primary_ind_test, primary_gen_params),
	KUNIT_CASE(flags_crashed_primary_test),
	KUNIT_CASE(flags_detach_without_log_test),
	KUNIT_CASE(flags_outdated_mirror_test),
	KUNIT_CASE(flags_detached_voter_test),
	KUNIT_CASE(flags_fenced_test),
	KUNIT_CASE(flags_still_fenced_test),
	KUNIT_CASE(flags_resync_origin_test),
	KUNIT_CASE(flags_two_primaries_test),
	KUNIT_CASE(flags_quorum_test),
	KUNIT_CASE_PARAM(flags_data_test, data_gen_params),
	KUNIT_CASE(flags_disk_round_trip_test),
	KUNIT_CASE_PARAM(flags_peer_test, peer_gen_params),
	KUNIT_CASE(flags_to_store_test),
	KUNIT_CASE(flags_bits_lost_test),
	KUNIT_CASE(flags_resync_peers_test),
	KUNIT_CASE(flags_excess_nodes_test),
	{}
};

static struct kunit_suite flags_suite = {
	.name = "drbd-meta-flags",
	.test_cases = flags_cases,
};

kunit_test_suite(flags_suite);
