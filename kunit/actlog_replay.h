/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Reader of the on-disk activity log, for tests
 *
 * drbd_al_replay() passes all blocks to drbd_al_scan_block() in ring order,
 * sorts the transactions with drbd_al_scan_end(), and applies them with
 * drbd_al_replay_block().
 */
#ifndef DRBD_TESTS_ACTLOG_REPLAY_H
#define DRBD_TESTS_ACTLOG_REPLAY_H

#include "../state/meta_types.h"

/**
 * enum drbd_al_fault - result of validating a block
 * @DRBD_AL_VALID: the block is valid
 * @DRBD_AL_BAD_MAGIC: wrong magic number
 * @DRBD_AL_BAD_CRC: the checksum does not match: torn or damaged
 * @DRBD_AL_BAD_TYPE: none of &enum drbd_al_type
 * @DRBD_AL_BAD_UPDATES: more updates than a block has room for
 */
enum drbd_al_fault {
	DRBD_AL_VALID,
	DRBD_AL_BAD_MAGIC,
	DRBD_AL_BAD_CRC,
	DRBD_AL_BAD_TYPE,
	DRBD_AL_BAD_UPDATES,
};

/**
 * struct drbd_al_seen - a block with a transaction
 * @number: number of the transaction
 * @index: which block in the order of the ring; for drbd_al_ring_block()
 */
struct drbd_al_seen {
	u32 number;
	u32 index;
};

/**
 * struct drbd_al_scan - result of scanning a ring
 * @seen: room for one entry for each block of the ring
 * @blocks: size of the ring
 * @next: index of the next block to scan, in the order of the ring
 * @valid: number of valid blocks
 * @updates: number of transactions among them, and of entries in @seen
 * @corrupt: number of the other blocks
 * @newest: the newest of @seen
 * @first_bad: the first block is corrupt
 * @next_bad: the block that follows the newest one, and is not the first one, is
 *	corrupt
 * @torn: one corrupt block is explained by a crash while it was written; set by
 *	drbd_al_scan_end()
 *
 * Any other corrupt block means that the disk has lost data. drbdmeta then uses
 * the remaining blocks, which may lack extents.
 */
struct drbd_al_scan {
	struct drbd_al_seen *seen;
	u32 blocks;
	u32 next;
	u32 valid;
	u32 updates;
	u32 corrupt;
	struct drbd_al_seen newest;
	bool first_bad;
	bool next_bad;
	bool torn;
};

/**
 * struct drbd_al_map - the slots of the activity log on disk
 * @extent: for each slot its extent, or DRBD_AL_FREE
 * @size: number of slots there is room for; DRBD_AL_EXTENTS_MAX for all
 * @ignored: number of block entries for slots beyond @size
 */
struct drbd_al_map {
	u32 *extent;
	unsigned int size;
	unsigned int ignored;
};

void drbd_al_block_init(void *block);
enum drbd_al_fault drbd_al_block_decode(const void *block, struct drbd_al_head *head,
					u32 *bad);
u16 drbd_al_block_update(const void *block, unsigned int i, u32 *extent);
u32 drbd_al_block_context(const void *block, unsigned int i);

void drbd_al_scan_init(struct drbd_al_scan *scan, u32 blocks, struct drbd_al_seen *seen);
enum drbd_al_fault drbd_al_scan_block(struct drbd_al_scan *scan, const void *block, u32 *bad);
int drbd_al_scan_end(struct drbd_al_scan *scan);

void drbd_al_map_init(struct drbd_al_map *map, u32 *extent, unsigned int size);
enum drbd_al_fault drbd_al_replay_block(struct drbd_al_map *map, const void *block);
int drbd_al_replay(struct drbd_al_map *map, struct drbd_al_scan *scan,
		   const struct drbd_al_ring *ring, const void *area);

#endif
