/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Blocks of the activity log, and where in its ring they are
 *
 * Everything here is a pure function that may be called in any context. On disk
 * all numbers are big-endian; 8.4 and 9 write the same blocks.
 */
#ifndef DRBD_CORE_ACTLOG_BLOCK_H
#define DRBD_CORE_ACTLOG_BLOCK_H

#include "meta_geometry.h"

#define DRBD_AL_MAGIC		0x69cb65a2

/* An extent is 4 MiB of storage, aligned: sector number >> 13. */
#define DRBD_AL_EXTENT_SHIFT	22

/* What one block has room for. */
#define DRBD_AL_UPDATES		64
#define DRBD_AL_CONTEXT		919

/* Bounds of the number of slots, the option al-extents. */
#define DRBD_AL_EXTENTS_MIN	67
#define DRBD_AL_EXTENTS_MAX	65534

/* The extent of a slot that has none, and the slot of an unused update. */
#define DRBD_AL_FREE		0xffffffffU
#define DRBD_AL_NO_SLOT		0xffff

/* A request of the largest size, 128 MiB, that is not aligned. */
#define DRBD_AL_REQUEST_EXTENTS	33

/**
 * struct drbd_al_ring - shape of the activity log on disk
 * @stripes: number of stripes, at least 1
 * @stripe_blocks: size of each stripe in blocks of 4 KiB, at least 1
 * @blocks: product of the two, DRBD_AL_BLOCKS_MIN to DRBD_AL_BLOCKS_MAX
 */
struct drbd_al_ring {
	u32 stripes;
	u32 stripe_blocks;
	u32 blocks;
};

/**
 * enum drbd_al_type - what a block is there for
 * @DRBD_AL_TR_UPDATE: records a transaction
 * @DRBD_AL_TR_INITIALIZED: makes the ring valid, records nothing
 */
enum drbd_al_type {
	DRBD_AL_TR_UPDATE = 0,
	DRBD_AL_TR_INITIALIZED = 0xffff,
};

/**
 * struct drbd_al_disk_block - a block as stored
 * @magic: DRBD_AL_MAGIC
 * @number: number of the transaction
 * @crc32c: of the whole block, seed 0, not inverted, with this field 0
 * @type: one of &enum drbd_al_type
 * @updates: number of updates
 * @slots: number of slots of the writer, "context size"
 * @start: slot of the first word of the context
 * @reserved: zero
 * @update_slot: slots that change, DRBD_AL_NO_SLOT if unused
 * @update_extent: the extents they get, DRBD_AL_FREE if unused
 * @context: extents that slots had before this transaction
 */
struct drbd_al_disk_block {
	__be32 magic;
	__be32 number;
	__be32 crc32c;
	__be16 type;
	__be16 updates;
	__be16 slots;
	__be16 start;
	__be32 reserved[4];
	__be16 update_slot[DRBD_AL_UPDATES];
	__be32 update_extent[DRBD_AL_UPDATES];
	__be32 context[DRBD_AL_CONTEXT];
};

/**
 * struct drbd_al_head - the head of a block, in host byte order
 * @number: number of the transaction, increments and wraps
 * @type: one of &enum drbd_al_type
 * @updates: number of slots that the transaction changes, up to DRBD_AL_UPDATES
 * @slots: number of slots that the writer has
 * @start: slot that the first word of the context is about
 */
struct drbd_al_head {
	u32 number;
	u16 type;
	u16 updates;
	u16 slots;
	u16 start;
};

/**
 * struct drbd_al_change - a slot that gets another extent
 * @extent: the extent it gets
 * @evicted: the extent that it had, or DRBD_AL_FREE; not stored in an update
 * @slot: number of the slot
 */
struct drbd_al_change {
	u32 extent;
	u32 evicted;
	u16 slot;
};

int drbd_al_ring_init(struct drbd_al_ring *ring, u32 stripes, u32 stripe_blocks);
u32 drbd_al_ring_block(const struct drbd_al_ring *ring, u32 number);
u32 drbd_al_next_number(u32 blocks, u32 number);

unsigned int drbd_al_max_slots(u32 blocks);
unsigned int drbd_al_clamp_slots(unsigned int wanted, u32 blocks);
unsigned int drbd_al_extents(u64 sector, u32 bytes);

int drbd_al_block_encode(void *block, const struct drbd_al_head *head,
			 const struct drbd_al_change *change, const u32 *extent);

#endif
