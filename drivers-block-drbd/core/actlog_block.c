// SPDX-License-Identifier: GPL-2.0-only
/*
 * On-disk format of the activity log
 *
 * The activity log lists the 4 MiB extents that may have writes in flight, so
 * that only those need a resync after a crash. In memory it is a table of slots
 * with one extent each. On disk it is a ring buffer of blocks, each recording
 * one transaction of up to 64 slot changes. To allow overwriting old blocks,
 * each one also repeats the contents of 919 slots, the context. That window
 * advances with each transaction. The ring needs one block per window, plus one
 * that may be lost while it is being written.
 *
 * drbdmeta reads the ring before each attach, so the format, placement and
 * numbering of the blocks are ABI.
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

/*
 * Index of the 4 KiB block for transaction @number. Consecutive transactions go
 * to different stripes, and so to different members of a matching RAID.
 */
u32 drbd_al_ring_block(const struct drbd_al_ring *ring, u32 number)
{
	u32 t = number % ring->blocks;

	return t % ring->stripes * ring->stripe_blocks + t / ring->stripes;
}
EXPORT_SYMBOL_GPL(drbd_al_ring_block);

/*
 * If the ring size is not a power of two, wrapping to 0 would jump within the
 * ring and overwrite blocks that are still needed, so skip to the number that
 * maps to the next position. Readers order transactions by signed difference
 * and tolerate the gap.
 */
u32 drbd_al_next_number(u32 blocks, u32 number)
{
	return number == U32_MAX ? (U32_MAX % blocks + 1) % blocks : number + 1;
}
EXPORT_SYMBOL_GPL(drbd_al_next_number);

/* The contexts of all blocks but one must cover all slots. */
unsigned int drbd_al_max_slots(u32 blocks)
{
	return min_t(u64, (u64)(blocks - 1) * DRBD_AL_CONTEXT, DRBD_AL_EXTENTS_MAX);
}
EXPORT_SYMBOL_GPL(drbd_al_max_slots);

unsigned int drbd_al_clamp_slots(unsigned int wanted, u32 blocks)
{
	return clamp_t(unsigned int, wanted, DRBD_AL_EXTENTS_MIN, drbd_al_max_slots(blocks));
}
EXPORT_SYMBOL_GPL(drbd_al_clamp_slots);

/* Number of extents that a request touches; 1 if @bytes is 0 */
unsigned int drbd_al_extents(u64 sector, u32 bytes)
{
	unsigned int shift = DRBD_AL_EXTENT_SHIFT - DRBD_SECTOR_SHIFT;
	u64 last = sector + ((bytes ? bytes - 1 : 0) >> DRBD_SECTOR_SHIFT);

	return (last >> shift) - (sector >> shift) + 1;
}
EXPORT_SYMBOL_GPL(drbd_al_extents);

/**
 * drbd_al_block_encode() - encode a transaction
 * @block: output, DRBD_MD_BLOCK_SIZE bytes, u32 aligned
 * @head: number, updates, slots and start; the type is DRBD_AL_TR_UPDATE
 * @change: the updates, head->updates of them
 * @extent: the extent of each slot before this transaction, or DRBD_AL_FREE
 *
 * Return: 0, or -EINVAL, with @block undefined, if there are too many updates
 * or a slot number is out of range.
 */
int drbd_al_block_encode(void *block, const struct drbd_al_head *head,
			 const struct drbd_al_change *change, const u32 *extent)
{
	struct drbd_al_disk_block *disk = block;
	unsigned int i, n;

	BUILD_BUG_ON(sizeof(*disk) != DRBD_MD_BLOCK_SIZE);
	if (head->updates > DRBD_AL_UPDATES || head->start >= head->slots)
		return -EINVAL;
	/* DRBD_AL_NO_SLOT and DRBD_AL_FREE are all ones. */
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
