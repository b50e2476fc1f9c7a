// SPDX-License-Identifier: GPL-2.0-only
/*
 * Reader of the on-disk activity log, for tests
 *
 * Applying the context and the updates of all blocks, oldest first, gives the
 * slot table after the newest transaction. If a crash has torn the newest
 * block, the result is the table before it. That is enough, as no write that
 * waited for that block was submitted.
 *
 * The driver never reads the log: "drbdmeta apply-al" does, before each attach.
 * Tests use this reader to check what the driver writes. Unlike drbdmeta, it
 * orders the blocks by transaction number, not by position. That only matters
 * if the number wraps in a ring whose size is not a power of two; see
 * drbd_al_next_number().
 */

#include <linux/bug.h>
#include <linux/crc32c.h>
#include <linux/errno.h>
#include <linux/sort.h>
#include <linux/stddef.h>
#include <linux/string.h>

#include <asm/byteorder.h>

#include "../meta/actlog_rules.h"
#include "../meta/superblock_rules.h"
#include "actlog_replay.h"

/* The CRC of a block is computed with its CRC field set to 0. */
static u32 block_crc(const struct drbd_al_disk_block *disk)
{
	static const __be32 zero;
	u32 crc;

	crc = crc32c(0, disk, offsetof(struct drbd_al_disk_block, crc32c));
	crc = crc32c(crc, &zero, sizeof(zero));
	return crc32c(crc, &disk->type, sizeof(*disk) - offsetof(struct drbd_al_disk_block, type));
}

/**
 * drbd_al_block_init() - format a block as drbdmeta does for an empty log
 * @block: DRBD_MD_BLOCK_SIZE bytes, aligned to 4, to be filled
 */
void drbd_al_block_init(void *block)
{
	struct drbd_al_disk_block *disk = block;

	memset(disk, 0, sizeof(*disk));
	disk->magic = cpu_to_be32(DRBD_AL_MAGIC);
	disk->type = cpu_to_be16(DRBD_AL_TR_INITIALIZED);
	disk->crc32c = cpu_to_be32(block_crc(disk));
}

/**
 * drbd_al_block_decode() - validate a block and decode its header
 * @block: DRBD_MD_BLOCK_SIZE bytes, aligned to 4
 * @head: the header, even if the block is invalid
 * @bad: set to the invalid magic, CRC, type or update count, or to 0
 *
 * Slots of updates and contexts are not checked; see drbd_al_replay_block().
 *
 * Return: DRBD_AL_VALID, or the first error found.
 */
enum drbd_al_fault drbd_al_block_decode(const void *block, struct drbd_al_head *head,
					u32 *bad)
{
	const struct drbd_al_disk_block *disk = block;

	head->number = be32_to_cpu(disk->number);
	head->type = be16_to_cpu(disk->type);
	head->updates = be16_to_cpu(disk->updates);
	head->slots = be16_to_cpu(disk->slots);
	head->start = be16_to_cpu(disk->start);

	*bad = be32_to_cpu(disk->magic);
	if (*bad != DRBD_AL_MAGIC)
		return DRBD_AL_BAD_MAGIC;
	*bad = be32_to_cpu(disk->crc32c);
	if (*bad != block_crc(disk))
		return DRBD_AL_BAD_CRC;
	*bad = head->type;
	if (head->type != DRBD_AL_TR_UPDATE && head->type != DRBD_AL_TR_INITIALIZED)
		return DRBD_AL_BAD_TYPE;
	*bad = head->updates;
	if (head->updates > DRBD_AL_UPDATES)
		return DRBD_AL_BAD_UPDATES;
	*bad = 0;
	return DRBD_AL_VALID;
}

/**
 * drbd_al_block_update() - get an update from a block
 * @block: a valid block
 * @i: index of the update, less than DRBD_AL_UPDATES
 * @extent: set to the extent that the slot gets
 *
 * Return: the slot, or DRBD_AL_NO_SLOT if the update is not used.
 */
u16 drbd_al_block_update(const void *block, unsigned int i, u32 *extent)
{
	const struct drbd_al_disk_block *disk = block;

	*extent = be32_to_cpu(disk->update_extent[i]);
	return be16_to_cpu(disk->update_slot[i]);
}

/**
 * drbd_al_block_context() - get a context entry from a block
 * @block: a valid block
 * @i: index of the entry, below DRBD_AL_CONTEXT; describes slot start + @i
 *
 * Return: the extent that the slot had before the transaction, or DRBD_AL_FREE.
 */
u32 drbd_al_block_context(const void *block, unsigned int i)
{
	const struct drbd_al_disk_block *disk = block;

	return be32_to_cpu(disk->context[i]);
}

/**
 * drbd_al_scan_init() - start scanning a ring
 * @scan: to be filled
 * @blocks: size of the ring
 * @seen: @blocks entries, uninitialised
 */
void drbd_al_scan_init(struct drbd_al_scan *scan, u32 blocks, struct drbd_al_seen *seen)
{
	memset(scan, 0, sizeof(*scan));
	scan->blocks = blocks;
	scan->seen = seen;
}

static bool newer(const struct drbd_al_seen *a, const struct drbd_al_seen *b)
{
	return (s32)(a->number - b->number) > 0;
}

/**
 * drbd_al_scan_block() - scan the next block of a ring
 * @scan: the state so far
 * @block: content of block drbd_al_ring_block(ring, scan->next), aligned to 4
 * @bad: set to the value that is wrong; see drbd_al_block_decode()
 *
 * Return: DRBD_AL_VALID, or what is wrong with the block.
 */
enum drbd_al_fault drbd_al_scan_block(struct drbd_al_scan *scan, const void *block, u32 *bad)
{
	struct drbd_al_seen seen = { .index = scan->next };
	struct drbd_al_head head;
	enum drbd_al_fault fault;

	fault = drbd_al_block_decode(block, &head, bad);
	if (WARN_ON_ONCE(scan->next == scan->blocks))
		return fault;
	scan->next++;
	if (fault != DRBD_AL_VALID) {
		scan->corrupt++;
		if (!seen.index)
			scan->first_bad = true;
		if (scan->updates && seen.index == scan->newest.index + 1)
			scan->next_bad = true;
		return fault;
	}
	scan->valid++;
	if (head.type == DRBD_AL_TR_INITIALIZED)
		return fault;
	seen.number = head.number;
	if (!scan->updates || newer(&seen, &scan->newest)) {
		scan->newest = seen;
		scan->next_bad = false;
	}
	scan->seen[scan->updates++] = seen;
	return fault;
}

static int by_number(const void *a, const void *b)
{
	return (s32)(((const struct drbd_al_seen *)a)->number -
		     ((const struct drbd_al_seen *)b)->number);
}

/**
 * drbd_al_scan_end() - decide whether a ring can be used, and in which order
 * @scan: a complete scan; @scan->seen gets sorted, oldest first
 *
 * Return: the number of transactions to replay; 0 if the ring was initialised
 * and never used, or only its first transaction was lost; -ENODATA if there is no
 * valid block; -EBADMSG if there is no transaction, but corrupt blocks that may
 * have had some.
 */
int drbd_al_scan_end(struct drbd_al_scan *scan)
{
	/* the first transaction goes to the first block */
	if (!scan->updates || scan->newest.index + 1 == scan->blocks)
		scan->torn = scan->first_bad;
	else
		scan->torn = scan->next_bad;
	if (!scan->valid)
		return -ENODATA;
	if (!scan->updates)
		return scan->corrupt > scan->torn ? -EBADMSG : 0;
	sort(scan->seen, scan->updates, sizeof(*scan->seen), by_number, NULL);
	return scan->updates;
}

/**
 * drbd_al_map_init() - initialize a slot table with all slots free
 * @map: to be filled
 * @extent: @size entries, uninitialised
 * @size: number of slots
 */
void drbd_al_map_init(struct drbd_al_map *map, u32 *extent, unsigned int size)
{
	map->extent = extent;
	map->size = size;
	map->ignored = 0;
	memset(extent, 0xff, size * sizeof(*extent));
}

static void map_set(struct drbd_al_map *map, unsigned int slot, u32 extent)
{
	if (slot < map->size)
		map->extent[slot] = extent;
	else
		map->ignored++;
}

/**
 * drbd_al_replay_block() - apply the context and the updates of a block
 * @map: slots as of the transaction before
 * @block: the block, aligned to 4
 *
 * Return: DRBD_AL_VALID, or the error of a block that was not applied.
 */
enum drbd_al_fault drbd_al_replay_block(struct drbd_al_map *map, const void *block)
{
	struct drbd_al_head head;
	enum drbd_al_fault fault;
	u32 extent, bad;
	unsigned int i;

	fault = drbd_al_block_decode(block, &head, &bad);
	if (fault != DRBD_AL_VALID)
		return fault;
	for (i = 0; i < DRBD_AL_CONTEXT; i++) {
		unsigned int slot = head.start + i;

		extent = drbd_al_block_context(block, i);
		if (extent != DRBD_AL_FREE || slot < head.slots)
			map_set(map, slot, extent);
	}
	for (i = 0; i < DRBD_AL_UPDATES; i++) {
		u16 slot = drbd_al_block_update(block, i, &extent);

		if (i < head.updates || slot != DRBD_AL_NO_SLOT)
			map_set(map, slot, extent);
	}
	return fault;
}

/**
 * drbd_al_replay() - find the extents that a ring lists
 * @map: from drbd_al_map_init(); gets the slots as of the newest transaction
 * @scan: from drbd_al_scan_init(); gets the result of the scan
 * @ring: geometry of the ring
 * @area: all blocks, in the order that they have on disk, aligned to 4
 *
 * Return: as drbd_al_scan_end(); @map only has extents if it is positive.
 */
int drbd_al_replay(struct drbd_al_map *map, struct drbd_al_scan *scan,
		   const struct drbd_al_ring *ring, const void *area)
{
	u32 bad, i;
	int n;

	for (i = 0; i < ring->blocks; i++)
		drbd_al_scan_block(scan, area + (size_t)drbd_al_ring_block(ring, i) *
				   DRBD_MD_BLOCK_SIZE, &bad);
	n = drbd_al_scan_end(scan);
	for (i = 0; n > 0 && i < scan->updates; i++)
		drbd_al_replay_block(map, area +
				     (size_t)drbd_al_ring_block(ring, scan->seen[i].index) *
				     DRBD_MD_BLOCK_SIZE);
	return n;
}
