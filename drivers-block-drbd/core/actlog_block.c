// SPDX-License-Identifier: GPL-2.0-only
/*
 * Blocks of the activity log, and where in its ring they are
 *
 * The activity log lists the extents of 4 MiB that writes may be in flight to,
 * so that after a crash only these need a resync. It is a table of slots, each
 * with an extent, that lives in memory. On disk there is a ring of blocks, each
 * the record of one transaction, that is of up to 64 slots that got another
 * extent. So that old records can be overwritten, each block also repeats the
 * present content of 919 slots, its context; a window that moves on with each
 * transaction. As many blocks as there are windows therefore have the complete
 * table, and one more may be lost because it is being written.
 *
 * drbdmeta reads the ring before each attach: the form of the blocks, their
 * places and the order of their numbers are interface.
 */

#include <linux/build_bug.h>
#include <linux/crc32c.h>
#include <linux/errno.h>
#include <linux/export.h>
#include <linux/limits.h>
#include <linux/math.h>
#include <linux/minmax.h>
#include <linux/string.h>

#include <asm/byteorder.h>

#include "actlog_block.h"

/**
 * drbd_al_ring_init() - take the shape of the ring from the superblock
 * @ring: to be filled
 * @stripes: al_stripes of the superblock, decoded
 * @stripe_blocks: al_stripe_size_4k of the superblock, decoded
 *
 * Return: 0, or -EINVAL if drbd_md_striping_valid() refuses it.
 *
 * Source: spec/metadata.md 4.2, 8.3.
 */
int drbd_al_ring_init(struct drbd_al_ring *ring, u32 stripes, u32 stripe_blocks)
{
	if (!drbd_md_striping_valid(stripes, stripe_blocks))
		return -EINVAL;
	ring->stripes = stripes;
	ring->stripe_blocks = stripe_blocks;
	ring->blocks = stripes * stripe_blocks;
	return 0;
}
EXPORT_SYMBOL_GPL(drbd_al_ring_init);

/**
 * drbd_al_ring_block() - find the place of a transaction
 * @ring: shape of the ring
 * @number: number of the transaction
 *
 * Consecutive transactions go to different stripes, which are on different
 * disks if whoever chose the striping knows the RAID below.
 *
 * Return: index of the block; its first sector is that of the log plus 8 times
 * this.
 *
 * Source: spec/metadata.md 8.3.
 */
u32 drbd_al_ring_block(const struct drbd_al_ring *ring, u32 number)
{
	u32 t = number % ring->blocks;

	return t % ring->stripes * ring->stripe_blocks + t / ring->stripes;
}
EXPORT_SYMBOL_GPL(drbd_al_ring_block);

/**
 * drbd_al_next_number() - number the transaction that follows another one
 * @blocks: size of the ring
 * @number: number of the other one
 *
 * If the size of the ring is no power of two, zero after the largest number
 * would jump in the ring, over blocks that are needed still. Some small numbers
 * are left out then, so that the next place is used. Readers order by the
 * signed difference of numbers, and do not miss any.
 *
 * Return: the number.
 *
 * Source: spec/metadata.md 8.3, 8.10, pitfall 23.
 */
u32 drbd_al_next_number(u32 blocks, u32 number)
{
	return number == U32_MAX ? (U32_MAX % blocks + 1) % blocks : number + 1;
}
EXPORT_SYMBOL_GPL(drbd_al_next_number);

/**
 * drbd_al_max_slots() - how many slots a ring can keep
 * @blocks: size of the ring, at least DRBD_AL_BLOCKS_MIN
 *
 * Return: the largest number of slots so that all contexts but one have them
 * all.
 *
 * Source: spec/metadata.md 8.4.
 */
unsigned int drbd_al_max_slots(u32 blocks)
{
	return min_t(u64, (u64)(blocks - 1) * DRBD_AL_CONTEXT, DRBD_AL_EXTENTS_MAX);
}
EXPORT_SYMBOL_GPL(drbd_al_max_slots);

/**
 * drbd_al_clamp_slots() - number of slots for a configured one
 * @wanted: the option al-extents
 * @blocks: size of the ring, at least DRBD_AL_BLOCKS_MIN
 *
 * Return: what is nearest to it and possible.
 *
 * Source: spec/metadata.md 8.4.
 */
unsigned int drbd_al_clamp_slots(unsigned int wanted, u32 blocks)
{
	return clamp_t(unsigned int, wanted, DRBD_AL_EXTENTS_MIN, drbd_al_max_slots(blocks));
}
EXPORT_SYMBOL_GPL(drbd_al_clamp_slots);

/**
 * drbd_al_extents() - how many extents a request touches
 * @sector: its first sector
 * @bytes: its size
 *
 * Return: their number, one for a request without data.
 *
 * Source: spec/metadata.md 8.7, io.md F3.
 */
unsigned int drbd_al_extents(u64 sector, u32 bytes)
{
	unsigned int shift = DRBD_AL_EXTENT_SHIFT - DRBD_SECTOR_SHIFT;
	u64 last = sector + ((bytes ? bytes - 1 : 0) >> DRBD_SECTOR_SHIFT);

	return (last >> shift) - (sector >> shift) + 1;
}
EXPORT_SYMBOL_GPL(drbd_al_extents);

/**
 * drbd_al_block_encode() - make the block of a transaction
 * @block: DRBD_MD_BLOCK_SIZE bytes, aligned to 4, to be filled
 * @head: number, updates, slots and start; the type is DRBD_AL_TR_UPDATE
 * @change: the updates, head->updates of them
 * @extent: for each of head->slots slots the extent that it has without this
 *	transaction, or DRBD_AL_FREE
 *
 * Return: 0; -EINVAL if there are too many updates, the window starts behind the
 * last slot, or an update is of a slot that does not exist: @block is undefined
 * then.
 *
 * Source: spec/metadata.md 8.2, 13.5.
 */
int drbd_al_block_encode(void *block, const struct drbd_al_head *head,
			 const struct drbd_al_change *change, const u32 *extent)
{
	struct drbd_al_disk_block *disk = block;
	unsigned int i, n;

	BUILD_BUG_ON(sizeof(*disk) != DRBD_MD_BLOCK_SIZE);
	if (head->updates > DRBD_AL_UPDATES || head->start >= head->slots)
		return -EINVAL;
	/* a byte of 0xff is part of DRBD_AL_NO_SLOT and of DRBD_AL_FREE */
	memset(disk, 0xff, sizeof(*disk));
	disk->magic = cpu_to_be32(DRBD_AL_MAGIC);
	disk->number = cpu_to_be32(head->number);
	disk->crc32c = 0;
	disk->type = cpu_to_be16(DRBD_AL_TR_UPDATE);
	disk->updates = cpu_to_be16(head->updates);
	disk->slots = cpu_to_be16(head->slots);
	disk->start = cpu_to_be16(head->start);
	memset(disk->reserved, 0, sizeof(disk->reserved));
	for (i = 0; i < head->updates; i++) {
		if (change[i].slot >= head->slots)
			return -EINVAL;
		disk->update_slot[i] = cpu_to_be16(change[i].slot);
		disk->update_extent[i] = cpu_to_be32(change[i].extent);
	}
	n = min_t(unsigned int, head->slots - head->start, DRBD_AL_CONTEXT);
	for (i = 0; i < n; i++)
		disk->context[i] = cpu_to_be32(extent[head->start + i]);
	disk->crc32c = cpu_to_be32(crc32c(0, disk, sizeof(*disk)));
	return 0;
}
EXPORT_SYMBOL_GPL(drbd_al_block_encode);
