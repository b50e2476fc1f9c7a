/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * On-disk format of the activity log; big-endian, the same in 8.4 and 9
 */
#ifndef DRBD_CORE_ACTLOG_BLOCK_H
#define DRBD_CORE_ACTLOG_BLOCK_H

#include "meta_geometry.h"

#define DRBD_AL_MAGIC		0x69cb65a2

/* Extents are 4 MiB, naturally aligned. */
#define DRBD_AL_EXTENT_SHIFT	22

/* Capacity of one transaction block */
#define DRBD_AL_UPDATES		64
#define DRBD_AL_CONTEXT		919

/* Limits of the al-extents option, the number of slots */
#define DRBD_AL_EXTENTS_MIN	67
#define DRBD_AL_EXTENTS_MAX	65534

/* Extent number of an empty slot; slot number of an unused update */
#define DRBD_AL_FREE		0xffffffffU
#define DRBD_AL_NO_SLOT		0xffff

/* Extents spanned by an unaligned request of the maximum size, 128 MiB */
#define DRBD_AL_REQUEST_EXTENTS	33

/**
 * struct drbd_al_ring - geometry of the on-disk ring buffer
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
 * enum drbd_al_type - transaction type
 * @DRBD_AL_TR_UPDATE: a regular transaction
 * @DRBD_AL_TR_INITIALIZED: a valid block that records nothing
 */
enum drbd_al_type {
	DRBD_AL_TR_UPDATE = 0,
	DRBD_AL_TR_INITIALIZED = 0xffff,
};

/**
 * struct drbd_al_disk_block - on-disk transaction block
 * @magic: DRBD_AL_MAGIC
 * @number: number of the transaction
 * @crc32c: of the whole block, seed 0, not inverted, with this field 0
 * @type: one of &enum drbd_al_type
 * @updates: number of updates
 * @slots: number of slots of the writer, "context size"
 * @start: slot of the first word of the context
 * @reserved: zero
 * @update_slot: slots that change, DRBD_AL_NO_SLOT if unused
 * @update_extent: their new extents, DRBD_AL_FREE if unused
 * @context: extents of the slots from @start on, before this transaction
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

/* Header of struct drbd_al_disk_block in CPU byte order; @number wraps. */
struct drbd_al_head {
	u32 number;
	u16 type;
	u16 updates;
	u16 slots;
	u16 start;
};

/* @slot changes from extent @evicted (or DRBD_AL_FREE) to @extent. */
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
