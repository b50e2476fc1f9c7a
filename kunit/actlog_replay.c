// SPDX-License-Identifier: GPL-2.0-only
/*
 * Reader of the on-disk activity log, for tests
 *
 * This does what "drbdmeta apply-al" does. Applying the context and the updates
 * of all blocks, oldest first, gives the slot table after the newest
 * transaction. If a crash has torn the newest block, the result is the table
 * before it. That is enough, as no write that waited for that block was
 * submitted.
 */

#include <linux/crc32c.h>
#include <linux/errno.h>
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

/* Format @block as drbdmeta does for an empty log. */
void drbd_al_block_init(void *block)
{
	struct drbd_al_disk_block *disk = block;

	memset(disk, 0, sizeof(*disk));
	disk->magic = cpu_to_be32(DRBD_AL_MAGIC);
	disk->type = cpu_to_be16(DRBD_AL_TR_INITIALIZED);
	disk->crc32c = cpu_to_be32(block_crc(disk));
}

bool drbd_al_block_valid(const void *block)
{
	const struct drbd_al_disk_block *disk = block;

	return be32_to_cpu(disk->magic) == DRBD_AL_MAGIC &&
	       be32_to_cpu(disk->crc32c) == block_crc(disk);
}

static const void *block_at(const struct drbd_al_ring *ring, const void *area,
			    u32 position)
{
	return area + drbd_al_ring_block(ring, position) * DRBD_MD_BLOCK_SIZE;
}

static void apply_block(const struct drbd_al_disk_block *disk, u32 *extent,
			unsigned int slots)
{
	unsigned int i, slot;

	if (be16_to_cpu(disk->type) != DRBD_AL_TR_UPDATE ||
	    !drbd_al_block_valid(disk))
		return;
	for (i = 0; i < DRBD_AL_CONTEXT; i++) {
		u32 context = be32_to_cpu(disk->context[i]);

		slot = be16_to_cpu(disk->start) + i;
		if (slot < slots &&
		    (slot < be16_to_cpu(disk->slots) || context != DRBD_AL_FREE))
			extent[slot] = context;
	}
	for (i = 0; i < DRBD_AL_UPDATES; i++) {
		slot = be16_to_cpu(disk->update_slot[i]);
		if (slot < slots)
			extent[slot] = be32_to_cpu(disk->update_extent[i]);
	}
}

/*
 * Fill @extent[@slots] from the ring in @area. Returns the number of intact
 * transactions, the last of which has the number @newest. If there is none,
 * only the first block may be torn, or else the result is -EBADMSG.
 */
int drbd_al_replay(const struct drbd_al_ring *ring, const void *area,
		   u32 *extent, unsigned int slots, u32 *newest)
{
	u32 i, number, oldest = 0, first = 0, last = 0;
	bool damaged = false;
	int found = 0;

	memset(extent, 0xff, slots * sizeof(*extent));
	for (i = 0; i < ring->blocks; i++) {
		const struct drbd_al_disk_block *disk = block_at(ring, area, i);

		if (!drbd_al_block_valid(disk)) {
			damaged = i > 0;
			continue;
		}
		if (be16_to_cpu(disk->type) != DRBD_AL_TR_UPDATE)
			continue;
		number = be32_to_cpu(disk->number);
		if (!found || (s32)(number - oldest) < 0) {
			oldest = number;
			first = i;
		}
		if (!found || (s32)(number - *newest) > 0) {
			*newest = number;
			last = i;
		}
		found++;
	}
	if (!found)
		return damaged ? -EBADMSG : 0;
	if (last < first)
		last += ring->blocks;
	for (i = first; i <= last; i++)
		apply_block(block_at(ring, area, i), extent, slots);
	return found;
}
