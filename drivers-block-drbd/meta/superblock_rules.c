// SPDX-License-Identifier: GPL-2.0-only
/*
 * Metadata geometry and the superblock
 *
 * drbdmeta, the tool that creates the metadata, rejects offsets that differ
 * from its own calculation. The formulas here are therefore part of the on-disk
 * format.
 *
 * Internal metadata is at the end of the device, where an existing file system
 * is least likely to have data; it moves when the device grows. The superblock
 * comes last, as only its position is known without reading anything, and the
 * other areas have negative offsets from it. The bitmap is sized for the whole
 * device including the metadata, so that its size does not depend on itself.
 *
 * On-disk offsets have 32 bits. Positions are computed as s64, which no
 * superblock value can overflow.
 */

#include <asm/byteorder.h>
#include <linux/align.h>
#include <linux/bitops.h>
#include <linux/build_bug.h>
#include <linux/errno.h>
#include <linux/kernel.h>
#include <linux/limits.h>
#include <linux/math64.h>
#include <linux/minmax.h>
#include <linux/stddef.h>
#include <linux/string.h>

#include "superblock_rules.h"

/* Bitmap bits per peer ("slot") for a device of @sectors, rounded up */
u64 drbd_md_bits(u64 sectors, u32 bytes_per_bit)
{
	unsigned int shift = drbd_md_bit_shift(bytes_per_bit);
	u64 bits = sectors >> shift;

	return IS_ALIGNED(sectors, 1ULL << shift) ? bits : bits + 1;
}

/* On-disk size of all @peers slots in sectors, rounded up to 4 KiB */
u64 drbd_md_bitmap_sectors(u64 sectors, u32 peers, u32 bytes_per_bit)
{
	u64 bytes = ALIGN(drbd_md_bits(sectors, bytes_per_bit), 64) / 8 * peers;

	return ALIGN(bytes, DRBD_MD_BLOCK_SIZE) >> DRBD_SECTOR_SHIFT;
}

/*
 * Bits per slot that fit into @bitmap_sectors (below 2^52). Slots are sized in
 * units of 64 bits; a finer unit could give a size that does not fit.
 */
u64 drbd_md_bits_per_slot(u64 bitmap_sectors, u32 peers)
{
	return div_u64(bitmap_sectors * 64, peers) * 64;
}

/* Largest supported device. 32-bit machines have as many bits as with 8.4. */
u64 drbd_md_max_sectors(u32 bytes_per_bit, unsigned int bits_per_long)
{
	if (bits_per_long > 32)
		return DRBD_MAX_SECTORS;
	return min((u64)DRBD_MAX_BIT_32 << drbd_md_bit_shift(bytes_per_bit),
		   DRBD_MAX_SECTORS);
}

/* Minimum size of the metadata device */
u64 drbd_md_min_sectors(int idx)
{
	if (idx >= 0)
		return DRBD_MD_SLOT_SECT * ((u64)idx + 1);
	return DRBD_MD_MIN_SECT;
}

/* @md_capacity is at least DRBD_MD_BLOCK_SECT. */
static u64 md_sb_position(int idx, u64 md_capacity)
{
	if (drbd_md_internal(idx))
		return ALIGN_DOWN(md_capacity, DRBD_MD_BLOCK_SECT) -
		       DRBD_MD_BLOCK_SECT;
	return idx < 0 ? 0 : DRBD_MD_SLOT_SECT * (u64)idx;
}

/*
 * Find the superblock. Returns -EINVAL for an invalid @idx, and -ENOSPC if the
 * device is too small.
 */
int drbd_md_sb_sector(int idx, u64 md_capacity, u64 *sector)
{
	if (idx < DRBD_MD_IDX_FLEX_INT)
		return -EINVAL;
	if (md_capacity < DRBD_MD_BLOCK_SECT ||
	    md_sb_position(idx, md_capacity) > md_capacity - DRBD_MD_BLOCK_SECT)
		return -ENOSPC;
	*sector = md_sb_position(idx, md_capacity);
	return 0;
}

static int md_layout_internal(u64 capacity, u64 al_sectors,
			      struct drbd_md_layout *layout)
{
	u64 size = drbd_md_bitmap_sectors(capacity, layout->bm_max_peers,
					  layout->bm_bytes_per_bit) +
		DRBD_MD_BLOCK_SECT + al_sectors;

	if (size - DRBD_MD_BLOCK_SECT > (u64)S32_MAX + 1)
		return -EOVERFLOW;
	if (size >= ALIGN_DOWN(capacity, DRBD_MD_BLOCK_SECT))
		return -ENOSPC;
	layout->md_size_sect = size;
	layout->al_offset = -(s64)al_sectors;
	layout->bm_offset = DRBD_MD_BLOCK_SECT - (s64)size;
	return 0;
}

static int md_layout_flexible(u64 capacity, u64 al_sectors,
			      struct drbd_md_layout *layout)
{
	if (capacity <= DRBD_MD_BLOCK_SECT + al_sectors)
		return -ENOSPC;
	/* 2 TiB is more than any bitmap needs. */
	layout->md_size_sect = min(capacity, U32_MAX);
	layout->al_offset = DRBD_MD_BLOCK_SECT;
	layout->bm_offset = DRBD_MD_BLOCK_SECT + al_sectors;
	return 0;
}

static int md_layout_indexed(int idx, u64 capacity,
			     struct drbd_md_layout *layout)
{
	if (layout->bm_bytes_per_bit != DRBD_BM_BLOCK_MIN ||
	    layout->al_stripes != 1 ||
	    layout->al_stripe_size_4k != DRBD_AL_BLOCKS_MIN)
		return -EINVAL;
	if (capacity < drbd_md_min_sectors(idx))
		return -ENOSPC;
	layout->md_size_sect = DRBD_MD_SLOT_SECT;
	layout->al_offset = DRBD_MD_SLOT_AL_OFFSET;
	layout->bm_offset = DRBD_MD_SLOT_BM_OFFSET;
	return 0;
}

/**
 * drbd_md_calc_layout() - compute the metadata layout for a device size
 * @idx: meta_dev_idx, valid
 * @md_capacity: size of the metadata device, in sectors
 * @layout: in: valid bytes per bit, peers and striping; out: size and offsets,
 *	unchanged on error
 *
 * Return: 0; -EINVAL if an indexed slot would deviate from its fixed layout;
 * -ENOSPC if the metadata does not fit or leaves no room for data or bitmap;
 * -EOVERFLOW if an offset does not fit into the superblock.
 */
int drbd_md_calc_layout(int idx, u64 md_capacity, struct drbd_md_layout *layout)
{
	u64 al_sectors = drbd_md_al_blocks(layout) * DRBD_MD_BLOCK_SECT;

	if (drbd_md_internal(idx))
		return md_layout_internal(md_capacity, al_sectors, layout);
	if (idx == DRBD_MD_IDX_FLEX_EXT)
		return md_layout_flexible(md_capacity, al_sectors, layout);
	return md_layout_indexed(idx, md_capacity, layout);
}

/*
 * Convert the offsets in @layout to sectors of the metadata device, whose size
 * @md_capacity must be 8 to 2^62 sectors. @layout may be unchecked: the result
 * is then meaningless, but nothing overflows.
 */
void drbd_md_calc_area(int idx, u64 md_capacity,
		       const struct drbd_md_layout *layout,
		       struct drbd_md_area *area)
{
	s64 sb_sector = md_sb_position(idx, md_capacity);

	area->superblock = sb_sector;
	area->al = sb_sector + layout->al_offset;
	area->bitmap = sb_sector + layout->bm_offset;
	if (drbd_md_internal(idx)) {
		area->bitmap_sectors =
			(s64)layout->al_offset - layout->bm_offset;
		area->first = area->bitmap;
		area->last = sb_sector + DRBD_MD_BLOCK_SECT - 1;
	} else {
		area->bitmap_sectors =
			(s64)layout->md_size_sect - layout->bm_offset;
		area->first = sb_sector;
		area->last = sb_sector + layout->md_size_sect - 1;
	}
}

/*
 * Maximum device size in sectors for a checked @layout. The bitmap limits it
 * even with the option "bitmap no", as the next attach checks the space on disk
 * anyway.
 */
u64 drbd_md_calc_capacity(int idx, u64 backing_capacity, u64 md_capacity,
			  const struct drbd_md_layout *layout,
			  unsigned int bits_per_long)
{
	u32 bytes_per_bit = layout->bm_bytes_per_bit;
	struct drbd_md_area area;
	u64 bitmap, bits;

	drbd_md_calc_area(idx, md_capacity, layout, &area);
	if (drbd_md_internal(idx))
		backing_capacity = area.first;
	/* An external device may end in a partial block, which is unusable. */
	bitmap = ALIGN_DOWN(area.bitmap_sectors, DRBD_MD_BLOCK_SECT);
	bits = drbd_md_bits_per_slot(bitmap, layout->bm_max_peers);
	return min3(backing_capacity, bits << drbd_md_bit_shift(bytes_per_bit),
		    drbd_md_max_sectors(bytes_per_bit, bits_per_long));
}

bool drbd_md_striping_valid(u32 al_stripes, u32 al_stripe_size_4k)
{
	u64 blocks = (u64)al_stripes * al_stripe_size_4k;

	return blocks >= DRBD_AL_BLOCKS_MIN && blocks <= DRBD_AL_BLOCKS_MAX;
}

/*
 * The metadata superblock
 *
 * The superblock records which data generation a node has, what it knew about
 * its peers, and where the other metadata is. The format has neither a checksum
 * nor a second copy, so a write that is torn between sectors goes undetected.
 *
 * Before each attach, drbdmeta applies the activity log to the bitmap if that
 * is needed, and sets DRBD_MDF_AL_CLEAN. The kernel never writes that flag, or
 * its next crash would go unnoticed.
 *
 * Entries of unconfigured peers are preserved; reserved fields are zeroed.
 */

#define SB_MAGIC_07		0x8374026a
#define SB_MAGIC_08		0x8374026b
#define SB_MAGIC_84_UNCLEAN	0x8374026c
#define SB_MAGIC_09		0x8374026d

#define DRBD_HISTORY_UUIDS_V08	2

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

static void sb_decode_layout(const struct disk_layout *disk, u32 peers,
			     u32 stripes, u32 stripe_size_4k,
			     struct drbd_sb *sb)
{
	struct drbd_md_layout *layout = &sb->layout;

	sb->al_nr_extents = be32_to_cpu(disk->al_nr_extents);
	sb->la_peer_max_bio_size = be32_to_cpu(disk->la_peer_max_bio_size);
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

static void sb_encode_layout(const struct drbd_sb *sb, struct disk_layout *disk)
{
	disk->md_size_sect = cpu_to_be32(sb->layout.md_size_sect);
	disk->al_offset = cpu_to_be32(sb->layout.al_offset);
	disk->al_nr_extents = cpu_to_be32(sb->al_nr_extents);
	disk->bm_offset = cpu_to_be32(sb->layout.bm_offset);
	disk->bm_bytes_per_bit = cpu_to_be32(sb->layout.bm_bytes_per_bit);
	disk->la_peer_max_bio_size = cpu_to_be32(sb->la_peer_max_bio_size);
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
	sb->complete = 0;
	sb->device_uuid = be64_to_cpu(disk->device_uuid);
	sb->flags = be32_to_cpu(disk->flags);
	sb->node_id = be32_to_cpu(disk->node_id);
	sb_decode_layout(&disk->layout, be32_to_cpu(disk->bm_max_peers),
			 be32_to_cpu(disk->al_stripes),
			 be32_to_cpu(disk->al_stripe_size_4k), sb);
	for (i = 0; i < DRBD_NODES; i++) {
		const struct disk_peer *from = &disk->peers[i];
		struct drbd_sb_peer *peer = &sb->peers[i];

		peer->bitmap_uuid = be64_to_cpu(from->bitmap_uuid);
		peer->bitmap_dagtag = be64_to_cpu(from->bitmap_dagtag);
		peer->bitmap_index = be32_to_cpu(from->bitmap_index);
		peer->flags = be32_to_cpu(from->flags) & ~DRBD_MDF_HAVE_BITMAP;
		if (be32_to_cpu(from->flags) & DRBD_MDF_PEER_COMPLETE)
			sb->complete |= drbd_node_mask(i);
	}
	for (i = 0; i < DRBD_HISTORY_UUIDS; i++)
		sb->history[i] = be64_to_cpu(disk->history[i]);
}

/*
 * @have_bitmap is false with the disk option "bitmap no", which is for a node
 * without peers. Writes are not tracked then, so future peers need a full sync.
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
	sb_encode_layout(sb, &disk->layout);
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
		if (sb->complete & drbd_node_mask(i))
			flags |= DRBD_MDF_PEER_COMPLETE;
		to->bitmap_uuid = cpu_to_be64(peer->bitmap_uuid);
		to->bitmap_dagtag = cpu_to_be64(peer->bitmap_dagtag);
		to->flags = cpu_to_be32(flags);
		to->bitmap_index = cpu_to_be32(peer->bitmap_index);
	}
	for (i = 0; i < DRBD_HISTORY_UUIDS; i++)
		disk->history[i] = cpu_to_be64(sb->history[i]);
}

/* Mask of the bitmap slots that no node has; bm_max_peers must be valid. */
u32 drbd_sb_vacant_slots(const struct drbd_sb *sb)
{
	u64 vacant = BIT_ULL(sb->layout.bm_max_peers) - 1;
	int i;

	for (i = 0; i < DRBD_NODES; i++) {
		s32 index = sb->peers[i].bitmap_index;

		if (index >= 0 && index < DRBD_NODES)
			vacant &= ~BIT_ULL(index);
	}
	return vacant;
}

/*
 * drbdmeta can change the bitmap layout without adapting the bits. To detect
 * that, record the layout in the unused dagtag of the local node, which
 * drbdmeta preserves. Version 8 has no such field.
 */
void drbd_sb_record_bitmap(struct drbd_sb *sb)
{
	/* Negative with external metadata, which never moves */
	u32 sectors = sb->layout.al_offset - sb->layout.bm_offset;
	u64 vacant = drbd_sb_vacant_slots(sb);

	if (sb->node_id >= 0 && sb->node_id < DRBD_NODES)
		sb->peers[sb->node_id].bitmap_dagtag = vacant << 32 | sectors;
}

static u64 sb_bitmap_record(const struct drbd_sb *sb)
{
	if (sb->node_id < 0 || sb->node_id >= DRBD_NODES)
		return 0;
	return sb->peers[sb->node_id].bitmap_dagtag;
}

/*
 * Mask of the slots that were freed or added while detached. drbdmeta does not
 * give them the changes since day 0, which a vacant slot must have.
 */
u32 drbd_sb_vacated_slots(const struct drbd_sb *sb)
{
	u64 record = sb_bitmap_record(sb);

	return record ? drbd_sb_vacant_slots(sb) & ~upper_32_bits(record) : 0;
}

/* Sectors by which an internal bitmap area has grown while detached */
u32 drbd_sb_bitmap_growth(const struct drbd_sb *sb)
{
	const struct drbd_md_layout *layout = &sb->layout;
	s64 now = (s64)layout->al_offset - layout->bm_offset;
	u32 old = lower_32_bits(sb_bitmap_record(sb));

	if (!old || old >= now || !IS_ALIGNED(old, DRBD_MD_BLOCK_SECT) ||
	    old < drbd_md_bitmap_sectors(sb->effective_size,
					 layout->bm_max_peers,
					 layout->bm_bytes_per_bit))
		return 0;
	return now - old;
}

/*
 * Version 8 metadata
 *
 * A disk in this format keeps it, so that it can return to the 8.4 driver at
 * any time. The bitmap and the activity log are those of version 9 with one
 * peer; only the superblock is converted. It has no node ids, so the peer gets
 * the id, 0 or 1, that this node does not have.
 *
 * Dagtags, history beyond two UUIDs, quorum information and some flags of the
 * peer cannot be stored in version 8, and are lost.
 */

#define V08_DEVICE_FLAGS \
	(DRBD_MDF_CONSISTENT | DRBD_MDF_PRIMARY_IND | \
	 DRBD_MDF_WAS_UP_TO_DATE | DRBD_MDF_CRASHED_PRIMARY | \
	 DRBD_MDF_AL_CLEAN | DRBD_MDF_AL_DISABLED)

/* Like drbd_sb_decode_v09(); the peer gets the node id that is not @node_id. */
void drbd_sb_decode_v08(const void *block, int node_id, struct drbd_sb *sb)
{
	struct drbd_sb_peer *peer = &sb->peers[!node_id];
	const struct disk_v08 *disk = block;
	u32 flags = be32_to_cpu(disk->flags);
	int i;

	memset(sb, 0, sizeof(*sb));
	sb->v08 = true;
	sb->effective_size = be64_to_cpu(disk->effective_size);
	sb->current_uuid = be64_to_cpu(disk->current_uuid);
	sb->device_uuid = be64_to_cpu(disk->device_uuid);
	sb->flags = flags & V08_DEVICE_FLAGS;
	sb->node_id = node_id;
	sb_decode_layout(&disk->layout, 1, be32_to_cpu(disk->al_stripes),
			 be32_to_cpu(disk->al_stripe_size_4k), sb);
	for (i = 0; i < DRBD_HISTORY_UUIDS_V08; i++)
		sb->history[i] = be64_to_cpu(disk->history[i]);
	for (i = 0; i < DRBD_NODES; i++)
		sb->peers[i].bitmap_index = -1;
	peer->bitmap_uuid = be64_to_cpu(disk->bitmap_uuid);
	peer->bitmap_index = 0;
	if (flags & DRBD_MDF_V08_CONNECTED_IND)
		peer->flags |= DRBD_MDF_PEER_CONNECTED;
	if (flags & DRBD_MDF_V08_FULL_SYNC)
		peer->flags |= DRBD_MDF_PEER_FULL_SYNC;
	if (flags & DRBD_MDF_V08_PEER_OUT_DATED)
		peer->flags |= DRBD_MDF_PEER_OUTDATED;
}

/* The flags word of version 8, from those of the device and of its peer */
u32 drbd_sb_flags_to_v08(u32 device_flags, u32 peer_flags)
{
	u32 flags = device_flags & V08_DEVICE_FLAGS;

	if (peer_flags & DRBD_MDF_PEER_CONNECTED)
		flags |= DRBD_MDF_V08_CONNECTED_IND;
	if (peer_flags & DRBD_MDF_PEER_FULL_SYNC)
		flags |= DRBD_MDF_V08_FULL_SYNC;
	if (peer_flags & DRBD_MDF_PEER_OUTDATED)
		flags |= DRBD_MDF_V08_PEER_OUT_DATED;
	return flags;
}

static void sb_encode_v08(const struct drbd_sb *sb, bool have_bitmap,
			  struct disk_v08 *disk)
{
	const struct drbd_sb_peer *peer = &sb->peers[!sb->node_id];
	u32 flags = drbd_sb_flags_to_v08(sb->flags, peer->flags);
	int i;

	flags &= ~DRBD_MDF_AL_CLEAN;
	if (!have_bitmap)
		flags |= DRBD_MDF_V08_FULL_SYNC;
	memset(disk, 0, sizeof(*disk));
	disk->effective_size = cpu_to_be64(sb->effective_size);
	disk->current_uuid = cpu_to_be64(sb->current_uuid);
	disk->bitmap_uuid = cpu_to_be64(peer->bitmap_uuid);
	for (i = 0; i < DRBD_HISTORY_UUIDS_V08; i++)
		disk->history[i] = cpu_to_be64(sb->history[i]);
	disk->device_uuid = cpu_to_be64(sb->device_uuid);
	disk->flags = cpu_to_be32(flags);
	disk->magic = cpu_to_be32(SB_MAGIC_84_UNCLEAN);
	sb_encode_layout(sb, &disk->layout);
	disk->al_stripes = cpu_to_be32(sb->layout.al_stripes);
	disk->al_stripe_size_4k = cpu_to_be32(sb->layout.al_stripe_size_4k);
}

/* Encode @sb in the format in which it was read. */
void drbd_sb_encode(const struct drbd_sb *sb, bool have_bitmap, void *block)
{
	if (sb->v08)
		sb_encode_v08(sb, have_bitmap, block);
	else
		drbd_sb_encode_v09(sb, have_bitmap, block);
}

/*
 * Validation of a backing device and its metadata on attach
 *
 * Bad metadata can make the driver overwrite data, so the first inconsistency
 * fails the attach, with a message that names one of the fields involved. Error
 * codes, their order and the messages follow what the tools expect.
 *
 * The superblock is untrusted input. Offsets, sizes and indexes are either
 * checked before use or only used in wider arithmetic.
 */

static __printf(3, 4)
int md_refuse(struct drbd_md_error_info *info, enum drbd_ret err,
	      const char *fmt, ...)
{
	va_list args;

	info->err = err;
	va_start(args, fmt);
	vscnprintf(info->text, sizeof(info->text), fmt, args);
	va_end(args);
	return err;
}

/* Check meta_dev_idx. @same_device: data and metadata share a block device. */
int drbd_md_check_device(int idx, bool same_device,
			 struct drbd_md_error_info *info)
{
	if (idx < DRBD_MD_IDX_FLEX_INT)
		return md_refuse(info, DRBD_ERR_MD_IDX_INVALID,
				 "invalid meta-disk index: %d", idx);
	if (drbd_md_internal(idx) && !same_device)
		return md_refuse(info, DRBD_ERR_MD_IDX_INVALID,
				 "internal meta-disk index %d needs one device for both",
				 idx);
	if (!drbd_md_internal(idx) && same_device)
		return md_refuse(info, DRBD_ERR_MD_IDX_INVALID,
				 "external meta-disk index %d needs a device of its own",
				 idx);
	return 0;
}

/* Magic and flags are at the same offsets in all formats. */
static int md_check_format(const struct disk_v09 *disk, bool v08_allowed,
			   struct drbd_md_error_info *info)
{
	u32 magic = be32_to_cpu(disk->magic);

	if (magic == SB_MAGIC_84_UNCLEAN ||
	    ((magic == SB_MAGIC_08 || magic == SB_MAGIC_09) &&
	     !(be32_to_cpu(disk->flags) & DRBD_MDF_AL_CLEAN)))
		return md_refuse(info, DRBD_ERR_MD_UNCLEAN,
				 "Found unclean meta data. Did you \"drbdadm apply-al\"?");
	if (magic == SB_MAGIC_07 || (magic == SB_MAGIC_08 && !v08_allowed))
		return md_refuse(info, DRBD_ERR_MD_INVALID,
				 "Found old meta data magic. Did you \"drbdadm create-md\"?");
	if (magic != SB_MAGIC_08 && magic != SB_MAGIC_09)
		return md_refuse(info, DRBD_ERR_MD_INVALID,
				 "Meta data magic not found. Did you \"drbdadm create-md\"?");
	return 0;
}

static int md_check_granularity(const struct drbd_sb *sb,
				struct drbd_md_error_info *info)
{
	u32 bytes = sb->layout.bm_bytes_per_bit;

	if (sb->v08 && bytes != DRBD_BM_BLOCK_MIN)
		return md_refuse(info, DRBD_ERR_MD_INVALID,
				 "unexpected bm_bytes_per_bit: %u (expected %u)",
				 bytes, DRBD_BM_BLOCK_MIN);
	if (!is_power_of_2(bytes) || bytes < DRBD_BM_BLOCK_MIN ||
	    bytes > DRBD_BM_BLOCK_MAX)
		return md_refuse(info, DRBD_ERR_MD_INVALID,
				 "unexpected bm_bytes_per_bit: %u (expected power of 2 in [%u..%u])",
				 bytes, DRBD_BM_BLOCK_MIN, DRBD_BM_BLOCK_MAX);
	return 0;
}

static int md_check_striping(const struct drbd_md_layout *layout,
			     struct drbd_md_error_info *info)
{
	if (drbd_md_striping_valid(layout->al_stripes,
				   layout->al_stripe_size_4k))
		return 0;
	return md_refuse(info, DRBD_ERR_MD_INVALID,
			 "invalid activity log striping: al_stripes=%u, al_stripe_size_4k=%u",
			 layout->al_stripes, layout->al_stripe_size_4k);
}

/* A superblock field that is invalid; none if @name is NULL */
struct md_field {
	const char *name;
	s64 value;
};

#define MD_FIELD(p, member)	((struct md_field) { #member, (*(p)).member })

/*
 * Find the first invalid offset or size. The sign of al_offset must match the
 * metadata type: on an external device, an activity log in front of the
 * superblock would overwrite unrelated data.
 */
static struct md_field md_find_bad_field(int idx, u64 md_capacity,
					 const struct drbd_sb *sb)
{
	const struct drbd_md_layout *layout = &sb->layout;
	s64 al_sectors = drbd_md_al_blocks(layout) * DRBD_MD_BLOCK_SECT;
	bool internal = drbd_md_internal(idx);
	struct drbd_md_area area;
	s64 al_area, need;

	if (internal) {
		if (layout->al_offset >= 0)
			return MD_FIELD(layout, al_offset);
		if (layout->bm_offset > layout->al_offset)
			return MD_FIELD(layout, bm_offset);
	} else {
		if (layout->al_offset != DRBD_MD_BLOCK_SECT)
			return MD_FIELD(layout, al_offset);
		if (layout->bm_offset < layout->al_offset + al_sectors)
			return MD_FIELD(layout, bm_offset);
	}
	if (idx >= 0) {
		if (layout->bm_bytes_per_bit != DRBD_BM_BLOCK_MIN)
			return MD_FIELD(layout, bm_bytes_per_bit);
		if (layout->md_size_sect != DRBD_MD_SLOT_SECT)
			return MD_FIELD(layout, md_size_sect);
		if (layout->bm_offset != DRBD_MD_SLOT_BM_OFFSET)
			return MD_FIELD(layout, bm_offset);
		if (layout->al_stripes != 1)
			return MD_FIELD(layout, al_stripes);
	}

	if (md_capacity < DRBD_MD_BLOCK_SECT ||
	    md_capacity < layout->md_size_sect)
		return MD_FIELD(layout, md_size_sect);
	drbd_md_calc_area(idx, md_capacity, layout, &area);
	if (area.first < 0)
		return MD_FIELD(layout, bm_offset);
	if (md_capacity - layout->md_size_sect < area.first)
		return MD_FIELD(layout, md_size_sect);

	al_area = internal ? -(s64)layout->al_offset :
			     layout->bm_offset - layout->al_offset;
	if (internal && al_area != al_sectors)
		return MD_FIELD(layout, al_offset);
	if (al_area != al_sectors ||
	    !IS_ALIGNED(layout->bm_offset, DRBD_MD_BLOCK_SECT))
		return MD_FIELD(layout, bm_offset);
	/* Otherwise a damaged bm_offset could put the bitmap into the data. */
	if (internal && layout->md_size_sect != area.last - area.first + 1)
		return MD_FIELD(layout, md_size_sect);
	need = drbd_md_bitmap_sectors(sb->effective_size, layout->bm_max_peers,
				      layout->bm_bytes_per_bit);
	if (area.bitmap_sectors < need)
		return MD_FIELD(sb, effective_size);
	return (struct md_field) {};
}

/* bm_bytes_per_bit and the striping of @sb must have been checked already. */
int drbd_md_check_layout(int idx, u64 md_capacity, const struct drbd_sb *sb,
			 struct drbd_md_error_info *info)
{
	const struct drbd_md_layout *layout = &sb->layout;
	u32 peers = layout->bm_max_peers;
	struct md_field bad;

	if (peers < 1 || peers > DRBD_NODES)
		return md_refuse(info, DRBD_ERR_MD_INVALID,
				 "bm_max_peers %s: %u (expected 1 to %u)",
				 peers ? "too high" : "too low", peers,
				 DRBD_NODES);
	bad = md_find_bad_field(idx, md_capacity, sb);
	if (!bad.name)
		return 0;
	return md_refuse(info, DRBD_ERR_MD_INVALID,
			 "meta data offsets don't make sense: idx=%d %s=%lld (al_offset=%d bm_offset=%d md_size_sect=%u al_blocks=%llu bm_max_peers=%u device=%llu)",
			 idx, bad.name, bad.value, layout->al_offset,
			 layout->bm_offset, layout->md_size_sect,
			 drbd_md_al_blocks(layout), peers, md_capacity);
}

/* Two nodes sharing a slot would clear each other's bits. */
static int md_check_slots(const struct drbd_sb *sb,
			  struct drbd_md_error_info *info)
{
	s8 owner[DRBD_NODES];
	int i;

	memset(owner, DRBD_NO_NODE, sizeof(owner));
	for (i = 0; i < DRBD_NODES; i++) {
		s32 index = sb->peers[i].bitmap_index;

		if (index < -1 || index >= (s32)sb->layout.bm_max_peers)
			return md_refuse(info, DRBD_ERR_MD_INVALID,
					 "peer node id %d: bitmap index (%d) exceeds allocated bitmap slots (%u)",
					 i, index, sb->layout.bm_max_peers);
		if (index == -1)
			continue;
		if (owner[index] != DRBD_NO_NODE)
			return md_refuse(info, DRBD_ERR_MD_INVALID,
					 "peer node id %d: bitmap index (%d) belongs to peer node id %d",
					 i, index, owner[index]);
		owner[index] = i;
	}
	return 0;
}

static int md_check_own_node(const struct drbd_sb *sb, int node_id,
			     struct drbd_md_error_info *info)
{
	if (node_id == DRBD_NO_NODE)
		return 0;
	if (sb->v08 && node_id > 1)
		return md_refuse(info, DRBD_ERR_MD_INVALID,
				 "node id %d does not exist for version 8 meta data",
				 node_id);
	if (sb->node_id != DRBD_NO_NODE && sb->node_id != node_id)
		return md_refuse(info, DRBD_ERR_MD_INVALID,
				 "ambiguous node id: meta-data: %d, config: %d",
				 sb->node_id, node_id);
	if (sb->peers[node_id].bitmap_index != -1)
		return md_refuse(info, DRBD_ERR_MD_INVALID,
				 "my own node id (%d) should not have a bitmap index (%d)",
				 node_id, sb->peers[node_id].bitmap_index);
	return 0;
}

/*
 * Decode @block (DRBD_MD_BLOCK_SIZE bytes, 8-byte aligned) into @sb and check
 * it against the metadata device and the node id in @attach.
 */
int drbd_md_decode_and_check(const void *block,
			     const struct drbd_md_attach *attach,
			     struct drbd_sb *sb,
			     struct drbd_md_error_info *info)
{
	const struct disk_v09 *disk = block;
	int err = md_check_format(disk, attach->v08_allowed, info);

	if (err)
		return err;
	if (be32_to_cpu(disk->magic) == SB_MAGIC_09)
		drbd_sb_decode_v09(block, sb);
	else
		drbd_sb_decode_v08(block, attach->node_id, sb);
	return md_check_granularity(sb, info) ?:
	       md_check_striping(&sb->layout, info) ?:
	       drbd_md_check_layout(attach->idx, attach->md_capacity, sb,
				    info) ?:
	       md_check_own_node(sb, attach->node_id, info) ?:
	       md_check_slots(sb, info);
}

/* Check a decoded superblock against the rest of the resource. */
int drbd_md_check_attach(const struct drbd_sb *sb,
			 const struct drbd_md_attach *attach,
			 struct drbd_md_error_info *info)
{
	unsigned int vacant = hweight32(drbd_sb_vacant_slots(sb));
	u64 md_min = drbd_md_min_sectors(attach->idx);
	unsigned int needed = 0;
	u64 capacity;
	int i;

	if (!attach->bitmap && attach->peers)
		return md_refuse(info, DRBD_ERR_INVALID_REQUEST,
				 "Disabling bitmap allocation with peers defined is not allowed");
	capacity = drbd_md_calc_capacity(attach->idx, attach->backing_capacity,
					 attach->md_capacity, &sb->layout,
					 attach->bits_per_long);
	if (capacity < attach->disk_size)
		return md_refuse(info, DRBD_ERR_DISK_TOO_SMALL,
				 "max capacity %llu smaller than disk size %llu",
				 capacity, attach->disk_size);
	if (attach->md_capacity < md_min)
		return md_refuse(info, DRBD_ERR_MD_DISK_TOO_SMALL,
				 "refusing attach: md-device too small, at least %llu sectors needed for this meta-disk type",
				 md_min);
	if (capacity < attach->virtual_size)
		return md_refuse(info, DRBD_ERR_DISK_TOO_SMALL,
				 "Current (diskless) capacity %llu, cannot attach smaller (%llu) disk",
				 attach->virtual_size, capacity);
	if (attach->disk_size && attach->disk_size < attach->virtual_size &&
	    (attach->primary || attach->peer_up_to_date))
		return md_refuse(info, DRBD_ERR_DISK_TOO_SMALL,
				 "size of %llu sectors is below the %llu that are in use; only resize can shrink the device",
				 attach->disk_size, attach->virtual_size);
	for (i = 0; i < DRBD_NODES; i++) {
		if (attach->bitmap_peers & drbd_node_mask(i) &&
		    sb->peers[i].bitmap_index == -1)
			needed++;
	}
	if (needed > vacant)
		return md_refuse(info, DRBD_ERR_INVALID_REQUEST,
				 "Not enough free bitmap slots (available=%u, needed=%u)",
				 vacant, needed);
	if (attach->primary && attach->exposed_uuid &&
	    !attach->peer_up_to_date &&
	    !drbd_uuid_equal(sb->current_uuid, attach->exposed_uuid))
		return md_refuse(info, DRBD_ERR_DATA_NOT_CURRENT,
				 "Can only attach to data with current UUID=%016llX",
				 attach->exposed_uuid);
	return 0;
}

/*
 * Refuse to truncate consistent data to @new_size sectors, unless that is the
 * configured @disk_size (0 if none).
 */
int drbd_md_check_shrink(const struct drbd_sb *sb, u64 new_size, u64 disk_size,
			 struct drbd_md_error_info *info)
{
	bool wanted = disk_size && new_size == disk_size;

	if (!(sb->flags & DRBD_MDF_CONSISTENT) ||
	    new_size >= sb->effective_size || wanted)
		return 0;
	return md_refuse(info, DRBD_ERR_IMPLICIT_SHRINK,
			 "To-be-attached device has last effective > current size, and is consistent\n"
			 "(%llu > %llu sectors). Refusing to attach.",
			 sb->effective_size, new_size);
}

/*
 * Was the device in use, here or on another node, without this peer before the
 * restart? At boot, drbdadm then waits for the peer for degr-wfc-timeout
 * instead of wfc-timeout. That does not apply if the current @role is Primary.
 */
bool drbd_md_degraded(u32 flags, u32 peer_flags, enum drbd_node_role role)
{
	return flags & DRBD_MDF_PRIMARY_IND &&
	       !(peer_flags & DRBD_MDF_PEER_CONNECTED) &&
	       role != DRBD_ROLE_PRIMARY;
}

/*
 * The flags to write in place of @stored, if @flags are wanted. drbdmeta only
 * applies the activity log if DRBD_MDF_PRIMARY_IND is set, so that flag stays
 * until the bits of all logged extents are on disk (@settled). If the result
 * differs from @flags, the caller writes the bitmap and the superblock again.
 */
u32 drbd_md_flags_to_store(u32 stored, u32 flags, bool settled)
{
	return settled ? flags : flags | (stored & DRBD_MDF_PRIMARY_IND);
}

/*
 * A crash with the activity log disabled loses the out-of-sync bits that were
 * only in memory. Returns the mask of the slots that must be set completely. On
 * a crashed Primary, those are all. A Secondary spares the slots of the nodes
 * without a bitmap UUID, which were getting the same writes from the Primary,
 * so that its reboot takes no full resync. That leaves the writes in flight to
 * the Primary. If that is diskless and crashes too, nothing records them.
 * DRBD_MDF_CRASHED_PRIMARY without DRBD_MDF_PRIMARY_IND is left over from an
 * earlier crash, and says nothing about the bitmap.
 */
u32 drbd_md_lost_slots(const struct drbd_sb *sb)
{
	u32 slots = U32_MAX;
	int i;

	if (!(sb->flags & DRBD_MDF_PRIMARY_IND) ||
	    !(sb->flags & DRBD_MDF_AL_DISABLED))
		return 0;
	if (sb->flags & DRBD_MDF_CRASHED_PRIMARY)
		return slots;
	for (i = 0; i < DRBD_NODES; i++) {
		if (sb->peers[i].bitmap_index >= 0 && !sb->peers[i].bitmap_uuid)
			slots &= ~BIT(sb->peers[i].bitmap_index);
	}
	return slots;
}

/*
 * Mask of the peers that may have been resync source when this node crashed.
 * The attach merges their bits into all other slots. To include a source that
 * was lost just before, the superblock of an Inconsistent disk must keep
 * DRBD_MDF_PEER_CONNECTED set until the bitmap has been written.
 *
 * A block that is resynced from peer A also gets its bit set for any peer B
 * that lacks it, but a crash loses that bit unless the page was written. The
 * bit for A is on disk before the block is written, and is only cleared by the
 * same page write, so it can stand in for the lost one. Where the two bits are
 * on different pages, the attach has to assume that the one for B was lost.
 */
u64 drbd_md_resync_peers(const struct drbd_sb *sb)
{
	u64 mask = 0;
	int i;

	if (sb->flags & DRBD_MDF_CONSISTENT)
		return 0;
	for (i = 0; i < DRBD_NODES; i++) {
		if (sb->peers[i].flags & DRBD_MDF_PEER_CONNECTED &&
		    sb->peers[i].bitmap_index >= 0)
			mask |= drbd_node_mask(i);
	}
	return mask;
}

/*
 * The out-of-tree DRBD 9.1.7 to 9.1.12 set DRBD_MDF_NODE_EXISTS for all node
 * ids. If every unconfigured node has the flag, return their mask so that it
 * can be cleared.
 */
u64 drbd_md_excess_nodes(const struct drbd_sb *sb, int own_node_id,
			 u64 configured)
{
	u64 others = GENMASK_ULL(DRBD_NODES - 1, 0) & ~configured &
		     ~drbd_node_mask(own_node_id);
	int i;

	for (i = 0; i < DRBD_NODES; i++) {
		if (others & drbd_node_mask(i) &&
		    !(sb->peers[i].flags & DRBD_MDF_NODE_EXISTS))
			return 0;
	}
	return others;
}
