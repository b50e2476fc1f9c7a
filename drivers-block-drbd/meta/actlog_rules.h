/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * The activity log, in memory and on disk
 */
#ifndef DRBD_ACTLOG_RULES_H
#define DRBD_ACTLOG_RULES_H

#include "../state/meta_types.h"

#define DRBD_AL_MAGIC		0x69cb65a2

/* Extents are 4 MiB, naturally aligned. */
#define DRBD_AL_EXTENT_SHIFT	22
#define DRBD_AL_CONTEXT		919

/* Limits of the al-extents option, the number of slots */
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
	__be32 number;				/* number of the transaction */
	/* of the block with this field 0; seed 0, not inverted */
	__be32 crc32c;
	__be16 type;				/* one of enum drbd_al_type */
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

int drbd_al_block_encode(void *block, const struct drbd_al_head *head,
			 const struct drbd_al_change *change,
			 const u32 *extent);

/*
 * The in-memory activity log
 *
 * There is one struct drbd_al per device. Callers serialize access with an
 * irq-safe spinlock, because references are dropped from I/O completion.
 *
 * A write calls drbd_al_range_init(), then drbd_al_try_get() if it lies in one
 * extent. Otherwise, or if that fails, the submitter calls drbd_al_get_range()
 * until it holds all extents, and then commits:
 * 1. drbd_al_tr_begin() plans a transaction and locks the log.
 * 2. Write the dirty bitmap pages of all evicted extents and wait for them.
 * 3. drbd_al_encode(); write the block to drbd_al_ring_block() with PREFLUSH
 *    and FUA.
 * 4. drbd_al_tr_end() unlocks the log.
 *
 * This repeats until there is nothing to write or a step fails. Only then may
 * the requests be submitted; after a failure, their local part must be failed.
 * Once a request's outcome is known on all nodes, update the bitmap first and
 * call drbd_al_put_range() second.
 *
 * Lock order: drbd_al_tr_begin() or drbd_al_lock(), then the metadata buffer.
 */

struct drbd_al_slot {
	u32 pending;	/* extent after the next transaction, or DRBD_AL_FREE */
	u32 refs;	/* references to the current or pending extent */
	u16 next;	/* next slot on the idle or free list */
	u16 prev;	/* previous slot on the idle list */
	u16 chain;	/* next slot in the hash bucket */
};

/* Only DRBD_AL_HOT and DRBD_AL_PENDING take a reference. */
enum drbd_al_get_result {
	DRBD_AL_HOT,		/* may be written to */
	DRBD_AL_PENDING,	/* commit a transaction first */
	DRBD_AL_COLD,		/* leave it to the submitter */
	DRBD_AL_STARVING,	/* retry, in order, after a release */
	DRBD_AL_LOCKED,		/* retry once the log is unlocked */
	DRBD_AL_FULL,		/* commit the transaction and retry */
};

/* Extents @first to @last of a request; those below @next are referenced. */
struct drbd_al_range {
	u32 first;
	u32 last;
	u32 next;
};

size_t drbd_al_alloc_size(unsigned int slots);
int drbd_al_init(struct drbd_al *al, unsigned int slots, u32 blocks, u32 number,
		 void *memory);

int drbd_al_range_init(struct drbd_al_range *range, u64 sector, u32 bytes);
enum drbd_al_get_result drbd_al_try_get(struct drbd_al *al, u32 extent);
enum drbd_al_get_result drbd_al_get(struct drbd_al *al, u32 extent);
enum drbd_al_get_result drbd_al_get_range(struct drbd_al *al,
					  struct drbd_al_range *range);
int drbd_al_put(struct drbd_al *al, u32 extent);
bool drbd_al_in_use(const struct drbd_al *al, u32 extent);
int drbd_al_put_range(struct drbd_al *al, struct drbd_al_range *range);

int drbd_al_tr_begin(struct drbd_al *al, struct drbd_al_plan *plan);
int drbd_al_encode(const struct drbd_al *al, const struct drbd_al_plan *plan,
		   void *block);
void drbd_al_tr_end(struct drbd_al *al, bool written);

bool drbd_al_lock(struct drbd_al *al);
bool drbd_al_close(struct drbd_al *al);
void drbd_al_unlock(struct drbd_al *al);
void drbd_al_disable(struct drbd_al *al);
void drbd_al_enable(struct drbd_al *al);
int drbd_al_rewrite(struct drbd_al *al, u32 blocks);
bool drbd_al_rewrite_begin(struct drbd_al *al, struct drbd_al_plan *plan);
void drbd_al_rewrite_end(struct drbd_al *al, bool written);

#endif
