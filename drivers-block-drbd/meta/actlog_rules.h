/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * The activity log, in memory and on disk
 */
#ifndef DRBD_ACTLOG_RULES_H
#define DRBD_ACTLOG_RULES_H

#include <linux/atomic.h>

#include "../state/meta_types.h"

#define DRBD_AL_MAGIC		0x69cb65a2

/* Extents are 4 MiB, naturally aligned. */
#define DRBD_AL_EXTENT_SHIFT	22
/* Slots whose contents each transaction block repeats */
#define DRBD_AL_CONTEXT		919

/*
 * Limits of the al-extents option, which is the number of slots.
 *
 * A request that waits for a slot keeps those that it has. The minimum lets two
 * requests of DRBD_AL_REQUEST_EXTENTS do so without a deadlock.
 */
#define DRBD_AL_EXTENTS_MIN	67
#define DRBD_AL_EXTENTS_MAX	65534

/* Extent number of an empty slot; slot number of an unused update */
#define DRBD_AL_FREE		0xffffffffU
#define DRBD_AL_NO_SLOT		0xffff

/* Extents spanned by an unaligned request of the maximum size, 128 MiB */
#define DRBD_AL_REQUEST_EXTENTS	33

enum drbd_al_type {
	DRBD_AL_TR_UPDATE = 0,
	/* a valid block that records nothing */
	DRBD_AL_TR_INITIALIZED = 0xffff,
};

/* On-disk transaction block */
struct drbd_al_disk_block {
	__be32 magic;
	__be32 number;
	/* of the block with this field 0; seed 0, not inverted */
	__be32 crc32c;
	__be16 type;				/* enum drbd_al_type */
	__be16 updates;
	__be16 slots;	/* number of slots of the writer, "context size" */
	__be16 start;		/* slot of the first word of the context */
	__be32 reserved[4];			/* zero */
	__be16 update_slot[DRBD_AL_UPDATES];	/* DRBD_AL_NO_SLOT if unused */
	__be32 update_extent[DRBD_AL_UPDATES];	/* DRBD_AL_FREE if unused */
	/* extents from slot @start on, before this transaction */
	__be32 context[DRBD_AL_CONTEXT];
};

int drbd_al_ring_init(struct drbd_al_ring *ring, u32 stripes,
		      u32 stripe_blocks);
u32 drbd_al_ring_block(const struct drbd_al_ring *ring, u32 number);
u32 drbd_al_next_number(u32 blocks, u32 number);

unsigned int drbd_al_max_slots(u32 blocks);
unsigned int drbd_al_clamp_slots(unsigned int wanted, u32 blocks);
unsigned int drbd_al_extents(u64 sector, u32 bytes);

void drbd_al_block_encode(void *block, const struct drbd_al_head *head,
			  const struct drbd_al_change *change,
			  const u32 *extent);

/*
 * The in-memory activity log
 *
 * There is one struct drbd_al per device. Callers serialize access with a
 * spinlock, except where a function says that it needs none.
 *
 * A write may be submitted once drbd_al_try_get() succeeds, or else once
 * drbd_al_get() has succeeded and drbd_al_active() is true. When its outcome is
 * known on all nodes, update the bitmap first and call drbd_al_put() second.
 *
 * Transactions are written one at a time:
 * 1. drbd_al_tr_begin() plans it.
 * 2. Make the data and the bitmap pages of all evicted extents durable.
 * 3. drbd_al_block_encode(); write the block to drbd_al_ring_block() with FUA.
 * 4. drbd_al_tr_end(), which is the only one to change drbd_al.extent.
 */

struct drbd_al_slot {
	atomic64_t state;	/* extent, flags and reference count */
	u16 next;		/* next slot in the queue of changes */
	u16 chain;		/* next slot in the hash bucket */
};

/* Extents @first to @last of a request; those below @next are referenced. */
struct drbd_al_range {
	u32 first;
	u32 last;
	u32 next;
	u16 slot;	/* of extent @next - 1 */
};

/* Number of slots with references. Needs no lock. */
static inline unsigned int drbd_al_used(const struct drbd_al *al)
{
	return atomic_read(&al->used);
}

size_t drbd_al_alloc_size(unsigned int slots);
int drbd_al_init(struct drbd_al *al, unsigned int slots, u32 blocks, u32 number,
		 void *memory);

int drbd_al_range_init(struct drbd_al_range *range, u64 sector, u32 bytes);
bool drbd_al_try_get(struct drbd_al *al, struct drbd_al_range *range);
bool drbd_al_get(struct drbd_al *al, struct drbd_al_range *range);
bool drbd_al_active(const struct drbd_al *al,
		    const struct drbd_al_range *range);
bool drbd_al_put(struct drbd_al *al, struct drbd_al_range *range);
bool drbd_al_in_use(const struct drbd_al *al, u32 extent);
u32 drbd_al_slot_refs(const struct drbd_al *al, u16 i);
void drbd_al_prefetch(struct drbd_al *al, u32 extent, u32 end);

bool drbd_al_needs_rewrite(const struct drbd_al *al);
bool drbd_al_tr_begin(const struct drbd_al *al, struct drbd_al_plan *plan);
void drbd_al_tr_end(struct drbd_al *al, const struct drbd_al_plan *plan,
		    bool written);

void drbd_al_disable(struct drbd_al *al);
void drbd_al_enable(struct drbd_al *al);
int drbd_al_rewrite(struct drbd_al *al, u32 blocks);
bool drbd_al_rewrite_begin(const struct drbd_al *al, struct drbd_al_plan *plan);

#endif
