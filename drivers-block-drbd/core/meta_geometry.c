// SPDX-License-Identifier: GPL-2.0-only
/*
 * Location and size of the metadata
 *
 * Other kernels and drbdmeta must find the metadata again, and drbdmeta rejects
 * offsets that differ from its own calculation. The formulas here are therefore
 * part of the on-disk format.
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

#include <linux/align.h>
#include <linux/errno.h>
#include <linux/export.h>
#include <linux/limits.h>
#include <linux/math64.h>
#include <linux/minmax.h>

#include "meta_geometry.h"

/* Bits per slot for a device of @sectors, rounded up */
u64 drbd_md_bits(u64 sectors, u32 bytes_per_bit)
{
	unsigned int shift = drbd_md_bit_shift(bytes_per_bit);
	u64 bits = sectors >> shift;

	return IS_ALIGNED(sectors, 1ULL << shift) ? bits : bits + 1;
}
EXPORT_SYMBOL_GPL(drbd_md_bits);

/* On-disk size of all @peers slots in sectors, rounded up to 4 KiB */
u64 drbd_md_bitmap_sectors(u64 sectors, u32 peers, u32 bytes_per_bit)
{
	u64 bytes = ALIGN(drbd_md_bits(sectors, bytes_per_bit), 64) / 8 * peers;

	return ALIGN(bytes, DRBD_MD_BLOCK_SIZE) >> DRBD_SECTOR_SHIFT;
}
EXPORT_SYMBOL_GPL(drbd_md_bitmap_sectors);

/*
 * Bits per slot that fit into @bitmap_sectors (below 2^52). Slots are sized in
 * units of 64 bits; a finer unit could give a size that does not fit.
 */
u64 drbd_md_bits_per_slot(u64 bitmap_sectors, u32 peers)
{
	return div_u64(bitmap_sectors * 64, peers) * 64;
}
EXPORT_SYMBOL_GPL(drbd_md_bits_per_slot);

/* Largest supported device; bit numbers must fit an unsigned long. */
u64 drbd_md_max_sectors(u32 bytes_per_bit, unsigned int bits_per_long)
{
	if (bits_per_long > 32)
		return DRBD_MAX_SECTORS;
	return min((u64)DRBD_MAX_BIT_32 << drbd_md_bit_shift(bytes_per_bit), DRBD_MAX_SECTORS);
}
EXPORT_SYMBOL_GPL(drbd_md_max_sectors);

/* Minimum size of the metadata device */
u64 drbd_md_min_sectors(int idx)
{
	if (idx >= 0)
		return DRBD_MD_SLOT_SECT * ((u64)idx + 1);
	return DRBD_MD_MIN_SECT;
}
EXPORT_SYMBOL_GPL(drbd_md_min_sectors);

/*
 * Find the superblock. Returns -EINVAL for an invalid @idx, and -ENOSPC if the
 * device is too small.
 */
int drbd_md_find(int idx, u64 md_capacity, u64 *sector)
{
	u64 at;

	if (idx < DRBD_MD_IDX_FLEX_INT)
		return -EINVAL;
	if (md_capacity < DRBD_MD_BLOCK_SECT)
		return -ENOSPC;
	if (drbd_md_internal(idx))
		at = ALIGN_DOWN(md_capacity, DRBD_MD_BLOCK_SECT) - DRBD_MD_BLOCK_SECT;
	else if (idx == DRBD_MD_IDX_FLEX_EXT)
		at = 0;
	else
		at = DRBD_MD_SLOT_SECT * (u64)idx;
	if (at > md_capacity - DRBD_MD_BLOCK_SECT)
		return -ENOSPC;
	*sector = at;
	return 0;
}
EXPORT_SYMBOL_GPL(drbd_md_find);

static int place_internal(u64 capacity, u64 al_sectors, struct drbd_md_layout *layout)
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

static int place_flexible(u64 capacity, u64 al_sectors, struct drbd_md_layout *layout)
{
	if (capacity <= DRBD_MD_BLOCK_SECT + al_sectors)
		return -ENOSPC;
	/* 2 TiB is more than any bitmap needs. */
	layout->md_size_sect = min(capacity, U32_MAX);
	layout->al_offset = DRBD_MD_BLOCK_SECT;
	layout->bm_offset = DRBD_MD_BLOCK_SECT + al_sectors;
	return 0;
}

static int place_indexed(int idx, u64 capacity, struct drbd_md_layout *layout)
{
	if (layout->bm_bytes_per_bit != DRBD_BM_BLOCK_MIN ||
	    layout->al_stripes != 1 || layout->al_stripe_size_4k != DRBD_AL_BLOCKS_MIN)
		return -EINVAL;
	if (capacity < drbd_md_min_sectors(idx))
		return -ENOSPC;
	layout->md_size_sect = DRBD_MD_SLOT_SECT;
	layout->al_offset = DRBD_MD_SLOT_AL_OFFSET;
	layout->bm_offset = DRBD_MD_SLOT_BM_OFFSET;
	return 0;
}

/**
 * drbd_md_place() - compute the metadata layout for a device size
 * @idx: meta_dev_idx, valid
 * @md_capacity: size of the metadata device, in sectors
 * @layout: in: valid bytes per bit, peers and striping; out: size and offsets,
 *	unchanged on error
 *
 * Return: 0; -EINVAL if an indexed slot would deviate from its fixed layout;
 * -ENOSPC if the metadata does not fit or leaves no room for data or bitmap;
 * -EOVERFLOW if an offset does not fit into the superblock.
 */
int drbd_md_place(int idx, u64 md_capacity, struct drbd_md_layout *layout)
{
	u64 al_sectors = drbd_md_al_blocks(layout) * DRBD_MD_BLOCK_SECT;

	if (drbd_md_internal(idx))
		return place_internal(md_capacity, al_sectors, layout);
	if (idx == DRBD_MD_IDX_FLEX_EXT)
		return place_flexible(md_capacity, al_sectors, layout);
	return place_indexed(idx, md_capacity, layout);
}
EXPORT_SYMBOL_GPL(drbd_md_place);

/*
 * @md_capacity must be 8 to 2^62 sectors. @layout may be unchecked: the result
 * is then meaningless, but nothing overflows.
 */
void drbd_md_locate(int idx, u64 md_capacity, const struct drbd_md_layout *layout,
		    struct drbd_md_area *area)
{
	s64 at = 0;

	if (drbd_md_internal(idx))
		at = ALIGN_DOWN(md_capacity, DRBD_MD_BLOCK_SECT) - DRBD_MD_BLOCK_SECT;
	else if (idx >= 0)
		at = (s64)DRBD_MD_SLOT_SECT * idx;
	area->superblock = at;
	area->al = at + layout->al_offset;
	area->bitmap = at + layout->bm_offset;
	if (drbd_md_internal(idx)) {
		area->bitmap_sectors = (s64)layout->al_offset - layout->bm_offset;
		area->first = area->bitmap;
		area->last = at + DRBD_MD_BLOCK_SECT - 1;
	} else {
		area->bitmap_sectors = (s64)layout->md_size_sect - layout->bm_offset;
		area->first = at;
		area->last = at + layout->md_size_sect - 1;
	}
}
EXPORT_SYMBOL_GPL(drbd_md_locate);

/*
 * Maximum device size for a checked @layout. The bitmap limits it even if none
 * is in use, because the next attach checks the space on disk anyway.
 */
void drbd_md_limit(int idx, u64 backing_capacity, u64 md_capacity,
		   const struct drbd_md_layout *layout, unsigned int bits_per_long,
		   struct drbd_md_capacity *capacity)
{
	struct drbd_md_area area;

	drbd_md_locate(idx, md_capacity, layout, &area);
	capacity->remaining = drbd_md_internal(idx) ? area.first : backing_capacity;
	capacity->limit_drbd = drbd_md_max_sectors(layout->bm_bytes_per_bit, bits_per_long);
	capacity->limit_md = drbd_md_bits_per_slot(area.bitmap_sectors, layout->bm_max_peers) <<
		drbd_md_bit_shift(layout->bm_bytes_per_bit);
	capacity->sectors = min3(capacity->remaining, capacity->limit_drbd,
				 capacity->limit_md);
}
EXPORT_SYMBOL_GPL(drbd_md_limit);

/* Decoding has already replaced the 0/0 of old superblocks. */
bool drbd_md_striping_valid(u32 al_stripes, u32 al_stripe_size_4k)
{
	u64 blocks = (u64)al_stripes * al_stripe_size_4k;

	return blocks >= DRBD_AL_BLOCKS_MIN && blocks <= DRBD_AL_BLOCKS_MAX;
}
EXPORT_SYMBOL_GPL(drbd_md_striping_valid);
