// SPDX-License-Identifier: GPL-2.0-only
/*
 * KUnit tests for the conversion of version 8 metadata
 */

#include <kunit/test.h>
#include <linux/unaligned.h>

#include "../meta/superblock_rules.h"

/* Flags read from @disk, split into @device and @peer, and written @again */
struct flags_row {
	const char *what;
	u32 disk;
	u32 device;
	u32 peer;
	u32 again;
};

static const struct flags_row flags_rows[] = {
	{ "live", 0x57, 0x53, 0x1, 0x57 },
	{ "all of a peer", 0x3d, 0x11, 0xb, 0x3d },
	{ "all of the device", 0x1d3, 0x1d3, 0, 0x153 },
	{ "full sync", 0x08, 0, 0x8, 0x08 },
	{ "peer outdated", 0x20, 0, 0x2, 0x20 },
	{ "clean activity log", 0xbd, 0x91, 0xb, 0x3d },
	{ "unknown bits", 0xfffffe00, 0, 0, 0 },
	{ "none", 0, 0, 0, 0 },
};

KUNIT_ARRAY_PARAM_DESC(flags, flags_rows, what);

#define BITMAP_UUID_AT	0x10
#define FLAGS_AT	0x38
#define MAGIC_AT	0x3c

static u8 *new_block(struct kunit *test, u32 flags)
{
	u8 *block = kunit_kzalloc(test, 4096, GFP_KERNEL);

	KUNIT_ASSERT_NOT_NULL(test, block);
	put_unaligned_be64(0x2222222222222222, block + BITMAP_UUID_AT);
	put_unaligned_be32(flags, block + FLAGS_AT);
	return block;
}

static struct drbd_sb *decode(struct kunit *test, u32 flags, int node_id)
{
	struct drbd_sb *sb = kunit_kzalloc(test, sizeof(*sb), GFP_KERNEL);

	KUNIT_ASSERT_NOT_NULL(test, sb);
	memset(sb, 0x5a, sizeof(*sb));
	drbd_sb_decode_v08(new_block(test, flags), node_id, sb);
	return sb;
}

/* Encode @sb; returns its flags on disk. */
static u32 encode(struct kunit *test, const struct drbd_sb *sb, bool have_bitmap)
{
	u8 *block = new_block(test, 0);

	memset(block, 0xa5, 4096);
	drbd_sb_encode(sb, have_bitmap, block);
	KUNIT_EXPECT_EQ(test, get_unaligned_be32(block + MAGIC_AT), 0x8374026c);
	KUNIT_EXPECT_EQ(test, get_unaligned_be64(block + BITMAP_UUID_AT), 0x2222222222222222);
	return get_unaligned_be32(block + FLAGS_AT);
}

static void convert_flags_test(struct kunit *test)
{
	const struct flags_row *row = test->param_value;
	struct drbd_sb *sb = decode(test, row->disk, 0);

	KUNIT_EXPECT_EQ(test, sb->flags, row->device);
	KUNIT_EXPECT_EQ(test, sb->peers[1].flags, row->peer);
	KUNIT_EXPECT_EQ(test, encode(test, sb, true), row->again);
}

/* Flags that version 8 does not have are dropped. */
static void convert_flags_lost_test(struct kunit *test)
{
	struct drbd_sb *sb = decode(test, 0, 0);

	sb->flags = 0xffffffff;
	KUNIT_EXPECT_EQ(test, encode(test, sb, true), 0x153);
	sb->flags = 0;
	sb->peers[1].flags = 0xffffffff;
	KUNIT_EXPECT_EQ(test, encode(test, sb, true), 0x2c);
}

static void expect_no_peer(struct kunit *test, const struct drbd_sb_peer *peer)
{
	KUNIT_EXPECT_EQ(test, peer->bitmap_uuid, 0);
	KUNIT_EXPECT_EQ(test, peer->bitmap_dagtag, 0);
	KUNIT_EXPECT_EQ(test, peer->flags, 0);
	KUNIT_EXPECT_EQ(test, peer->bitmap_index, -1);
}

static void expect_peer(struct kunit *test, const struct drbd_sb *sb, int node_id)
{
	const struct drbd_sb_peer *peer = &sb->peers[node_id];
	int i;

	KUNIT_EXPECT_EQ(test, peer->bitmap_uuid, 0x2222222222222222);
	KUNIT_EXPECT_EQ(test, peer->bitmap_dagtag, 0);
	KUNIT_EXPECT_EQ(test, peer->flags, 0x1);
	KUNIT_EXPECT_EQ(test, peer->bitmap_index, 0);
	for (i = 0; i < 32; i++) {
		if (i != node_id)
			expect_no_peer(test, &sb->peers[i]);
	}
}

/* The peer is the other one of the nodes 0 and 1. */
static void convert_own_node_test(struct kunit *test)
{
	int i, node_id;

	for (node_id = 0; node_id <= 1; node_id++) {
		struct drbd_sb *sb = decode(test, 0xd7, node_id);

		KUNIT_EXPECT_TRUE(test, sb->v08);
		KUNIT_EXPECT_EQ(test, sb->node_id, node_id);
		KUNIT_EXPECT_EQ(test, sb->members, 0);
		for (i = 0; i < 32; i++)
			KUNIT_EXPECT_EQ(test, sb->history[i], 0);
		expect_peer(test, sb, 1 - node_id);
		KUNIT_EXPECT_EQ(test, encode(test, sb, true), 0x57);
	}
}

/* Without a bitmap, the peer is marked for a full sync. */
static void convert_no_bitmap_test(struct kunit *test)
{
	KUNIT_EXPECT_EQ(test, encode(test, decode(test, 0xd7, 0), false), 0x5f);
}

static struct kunit_case convert_cases[] = {
	KUNIT_CASE_PARAM(convert_flags_test, flags_gen_params),
	KUNIT_CASE(convert_flags_lost_test),
	KUNIT_CASE(convert_own_node_test),
	KUNIT_CASE(convert_no_bitmap_test),
	{}
};

static struct kunit_suite convert_suite = {
	.name = "drbd-meta-convert",
	.test_cases = convert_cases,
};

kunit_test_suite(convert_suite);
