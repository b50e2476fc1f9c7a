// SPDX-License-Identifier: GPL-2.0-only
/*
 * The metadata superblock, in versions 8 and 9
 *
 * The superblock records which data generation a node has, what it knew about
 * its peers, and where the other metadata is. It has no checksum and relies on
 * atomic 4 KiB writes, the magic and the checks in meta_check.c. It is always
 * encoded as a whole, never patched in place.
 *
 * After a crash, drbdmeta applies the activity log to the bitmap and marks the
 * superblock clean. The kernel must never write a clean superblock, or its next
 * crash would go unnoticed; the encoders enforce that.
 *
 * Entries of unconfigured peers are preserved; reserved fields are zeroed.
 */

#include <linux/bitops.h>
#include <linux/build_bug.h>
#include <linux/export.h>
#include <linux/minmax.h>
#include <linux/stddef.h>
#include <linux/string.h>
#include <asm/byteorder.h>

#include "meta_sb.h"

#define SB_MAGIC_07		0x8374026a
#define SB_MAGIC_08		0x8374026b
#define SB_MAGIC_84_UNCLEAN	0x8374026c
#define SB_MAGIC_09		0x8374026d

struct disk_layout {
	__be32 md_size_sect;
	__be32 al_offset;
	__be32 al_nr_extents;
	__be32 bm_offset;
	__be32 bm_bytes_per_bit;
	__be32 la_peer_max_bio_size;
} __packed;

struct disk_peer {
	__be64 bitmap_uuid;
	__be64 bitmap_dagtag;
	__be32 flags;
	__be32 bitmap_index;
	__be32 reserved[2];
} __packed;

struct disk_v09 {
	__be64 effective_size;
	__be64 current_uuid;
	__be64 members;
	__be64 reserved1[3];
	__be64 device_uuid;
	__be32 flags;
	__be32 magic;
	struct disk_layout layout;
	__be32 bm_max_peers;
	__be32 node_id;
	__be32 al_stripes;
	__be32 al_stripe_size_4k;
	__be32 reserved2[2];
	struct disk_peer peers[DRBD_NODES];
	__be64 history[DRBD_HISTORY_UUIDS];
	u8 padding[2704];
} __packed;

struct disk_v08 {
	__be64 effective_size;
	__be64 current_uuid;
	__be64 bitmap_uuid;
	__be64 history[DRBD_HISTORY_UUIDS_V08];
	__be64 device_uuid;
	__be64 reserved;
	__be32 flags;
	__be32 magic;
	struct disk_layout layout;
	__be32 al_stripes;
	__be32 al_stripe_size_4k;
	u8 padding[4000];
} __packed;

static_assert(offsetof(struct disk_v09, magic) == 0x3c);
static_assert(offsetof(struct disk_v09, bm_max_peers) == 0x58);
static_assert(offsetof(struct disk_v09, peers) == 0x70);
static_assert(offsetof(struct disk_v09, history) == 0x470);
static_assert(sizeof(struct disk_v09) == DRBD_MD_BLOCK_SIZE);
static_assert(offsetof(struct disk_v08, device_uuid) == 0x28);
static_assert(offsetof(struct disk_v08, magic) == 0x3c);
static_assert(sizeof(struct disk_v08) == DRBD_MD_BLOCK_SIZE);

/* Magic and flags are at the same offsets in all formats. */
u32 drbd_sb_peek_magic(const void *block)
{
	const struct disk_v09 *disk = block;

	return be32_to_cpu(disk->magic);
}
EXPORT_SYMBOL_GPL(drbd_sb_peek_magic);

enum drbd_sb_format drbd_sb_identify(const void *block)
{
	switch (drbd_sb_peek_magic(block)) {
	case SB_MAGIC_07:
		return DRBD_SB_V07;
	case SB_MAGIC_08:
		return DRBD_SB_V08;
	case SB_MAGIC_84_UNCLEAN:
		return DRBD_SB_V08_UNCLEAN;
	case SB_MAGIC_09:
		return DRBD_SB_V09;
	default:
		return DRBD_SB_NONE;
	}
}
EXPORT_SYMBOL_GPL(drbd_sb_identify);

u32 drbd_sb_peek_flags(const void *block)
{
	const struct disk_v09 *disk = block;

	return be32_to_cpu(disk->flags);
}
EXPORT_SYMBOL_GPL(drbd_sb_peek_flags);

static void decode_layout(const struct disk_layout *disk, u32 peers, u32 stripes,
			  u32 stripe_size_4k, struct drbd_md_layout *layout)
{
	layout->bm_bytes_per_bit = be32_to_cpu(disk->bm_bytes_per_bit);
	layout->bm_max_peers = peers;
	layout->al_stripes = stripes;
	layout->al_stripe_size_4k = stripe_size_4k;
	layout->md_size_sect = be32_to_cpu(disk->md_size_sect);
	layout->al_offset = be32_to_cpu(disk->al_offset);
	layout->bm_offset = be32_to_cpu(disk->bm_offset);
	/* Metadata that predates striping */
	if (!stripes && !stripe_size_4k) {
		layout->al_stripes = 1;
		layout->al_stripe_size_4k = DRBD_AL_BLOCKS_MIN;
	}
}

static void encode_layout(const struct drbd_md_layout *layout, u32 al_nr_extents,
			  u32 la_peer_max_bio_size, struct disk_layout *disk)
{
	disk->md_size_sect = cpu_to_be32(layout->md_size_sect);
	disk->al_offset = cpu_to_be32(layout->al_offset);
	disk->al_nr_extents = cpu_to_be32(al_nr_extents);
	disk->bm_offset = cpu_to_be32(layout->bm_offset);
	disk->bm_bytes_per_bit = cpu_to_be32(layout->bm_bytes_per_bit);
	disk->la_peer_max_bio_size = cpu_to_be32(la_peer_max_bio_size);
}

/* @block is DRBD_MD_BLOCK_SIZE bytes, 8-byte aligned. Does not validate. */
void drbd_sb_decode_v09(const void *block, struct drbd_sb *sb)
{
	const struct disk_v09 *disk = block;
	int i;

	sb->v08 = false;
	sb->effective_size = be64_to_cpu(disk->effective_size);
	sb->current_uuid = be64_to_cpu(disk->current_uuid);
	sb->members = be64_to_cpu(disk->members);
	sb->device_uuid = be64_to_cpu(disk->device_uuid);
	sb->flags = be32_to_cpu(disk->flags);
	sb->al_nr_extents = be32_to_cpu(disk->layout.al_nr_extents);
	sb->la_peer_max_bio_size = be32_to_cpu(disk->layout.la_peer_max_bio_size);
	sb->node_id = be32_to_cpu(disk->node_id);
	decode_layout(&disk->layout, be32_to_cpu(disk->bm_max_peers),
		      be32_to_cpu(disk->al_stripes), be32_to_cpu(disk->al_stripe_size_4k),
		      &sb->layout);
	for (i = 0; i < DRBD_NODES; i++) {
		const struct disk_peer *from = &disk->peers[i];
		struct drbd_sb_peer *peer = &sb->peers[i];

		peer->bitmap_uuid = be64_to_cpu(from->bitmap_uuid);
		peer->bitmap_dagtag = be64_to_cpu(from->bitmap_dagtag);
		peer->bitmap_index = be32_to_cpu(from->bitmap_index);
		peer->flags = be32_to_cpu(from->flags) & ~DRBD_MDF_HAVE_BITMAP;
		if (peer->bitmap_index != -1)
			peer->flags |= DRBD_MDF_HAVE_BITMAP;
	}
	for (i = 0; i < DRBD_HISTORY_UUIDS; i++)
		sb->history[i] = be64_to_cpu(disk->history[i]);
}
EXPORT_SYMBOL_GPL(drbd_sb_decode_v09);

/*
 * Without a bitmap (@have_bitmap), nothing tracks the writes that peers miss,
 * so they are marked for a full sync.
 */
void drbd_sb_encode_v09(const struct drbd_sb *sb, bool have_bitmap, void *block)
{
	struct disk_v09 *disk = block;
	int i;

	memset(disk, 0, sizeof(*disk));
	disk->effective_size = cpu_to_be64(sb->effective_size);
	disk->current_uuid = cpu_to_be64(sb->current_uuid);
	disk->members = cpu_to_be64(sb->members);
	disk->device_uuid = cpu_to_be64(sb->device_uuid);
	disk->flags = cpu_to_be32(sb->flags & ~DRBD_MDF_AL_CLEAN);
	disk->magic = cpu_to_be32(SB_MAGIC_09);
	encode_layout(&sb->layout, sb->al_nr_extents, sb->la_peer_max_bio_size, &disk->layout);
	disk->bm_max_peers = cpu_to_be32(sb->layout.bm_max_peers);
	disk->node_id = cpu_to_be32(sb->node_id);
	disk->al_stripes = cpu_to_be32(sb->layout.al_stripes);
	disk->al_stripe_size_4k = cpu_to_be32(sb->layout.al_stripe_size_4k);
	for (i = 0; i < DRBD_NODES; i++) {
		const struct drbd_sb_peer *peer = &sb->peers[i];
		struct disk_peer *to = &disk->peers[i];
		u32 flags = peer->flags & ~DRBD_MDF_HAVE_BITMAP;

		if (!have_bitmap)
			flags |= DRBD_MDF_PEER_FULL_SYNC;
		to->bitmap_uuid = cpu_to_be64(peer->bitmap_uuid);
		to->bitmap_dagtag = cpu_to_be64(peer->bitmap_dagtag);
		to->flags = cpu_to_be32(flags);
		to->bitmap_index = cpu_to_be32(peer->bitmap_index);
	}
	for (i = 0; i < DRBD_HISTORY_UUIDS; i++)
		disk->history[i] = cpu_to_be64(sb->history[i]);
}
EXPORT_SYMBOL_GPL(drbd_sb_encode_v09);

void drbd_sb_decode_v08(const void *block, struct drbd_sb_v08 *sb)
{
	const struct disk_v08 *disk = block;
	int i;

	sb->effective_size = be64_to_cpu(disk->effective_size);
	sb->current_uuid = be64_to_cpu(disk->current_uuid);
	sb->bitmap_uuid = be64_to_cpu(disk->bitmap_uuid);
	for (i = 0; i < DRBD_HISTORY_UUIDS_V08; i++)
		sb->history[i] = be64_to_cpu(disk->history[i]);
	sb->device_uuid = be64_to_cpu(disk->device_uuid);
	sb->flags = be32_to_cpu(disk->flags);
	sb->al_nr_extents = be32_to_cpu(disk->layout.al_nr_extents);
	sb->la_peer_max_bio_size = be32_to_cpu(disk->layout.la_peer_max_bio_size);
	decode_layout(&disk->layout, 1, be32_to_cpu(disk->al_stripes),
		      be32_to_cpu(disk->al_stripe_size_4k), &sb->layout);
}
EXPORT_SYMBOL_GPL(drbd_sb_decode_v08);

void drbd_sb_encode_v08(const struct drbd_sb_v08 *sb, void *block)
{
	struct disk_v08 *disk = block;
	int i;

	memset(disk, 0, sizeof(*disk));
	disk->effective_size = cpu_to_be64(sb->effective_size);
	disk->current_uuid = cpu_to_be64(sb->current_uuid);
	disk->bitmap_uuid = cpu_to_be64(sb->bitmap_uuid);
	for (i = 0; i < DRBD_HISTORY_UUIDS_V08; i++)
		disk->history[i] = cpu_to_be64(sb->history[i]);
	disk->device_uuid = cpu_to_be64(sb->device_uuid);
	disk->flags = cpu_to_be32(sb->flags & ~DRBD_MDF_AL_CLEAN);
	disk->magic = cpu_to_be32(SB_MAGIC_84_UNCLEAN);
	encode_layout(&sb->layout, sb->al_nr_extents, sb->la_peer_max_bio_size, &disk->layout);
	disk->al_stripes = cpu_to_be32(sb->layout.al_stripes);
	disk->al_stripe_size_4k = cpu_to_be32(sb->layout.al_stripe_size_4k);
}
EXPORT_SYMBOL_GPL(drbd_sb_encode_v08);

/* Mask of the assigned slots, ignoring invalid indexes */
static u64 used_slots(const struct drbd_sb *sb)
{
	u64 used = 0;
	int i;

	for (i = 0; i < DRBD_NODES; i++) {
		s32 index = sb->peers[i].bitmap_index;

		if (index >= 0 && index < DRBD_NODES)
			used |= BIT_ULL(index);
	}
	return used;
}

static u64 vacant_slots(const struct drbd_sb *sb)
{
	return ~used_slots(sb) & (BIT_ULL(sb->layout.bm_max_peers) - 1);
}

unsigned int drbd_sb_vacant_slots(const struct drbd_sb *sb)
{
	return hweight64(vacant_slots(sb));
}
EXPORT_SYMBOL_GPL(drbd_sb_vacant_slots);
