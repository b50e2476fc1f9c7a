/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * The in-memory activity log
 *
 * There is one struct drbd_al per device. Callers serialize access with an
 * irq-safe spinlock, because references are dropped from I/O completion.
 *
 * A write calls drbd_al_range_init(), then drbd_al_try_get() if it lies in one
 * extent. Otherwise, or if that fails, the submitter calls drbd_al_get_range()
 * until it holds all extents, and then commits:
 * 1. drbd_al_begin() plans a transaction and locks the log.
 * 2. Write the dirty bitmap pages of all evicted extents and wait for them.
 * 3. drbd_al_encode(); write the block to drbd_al_ring_block() with PREFLUSH
 *    and FUA.
 * 4. drbd_al_end() unlocks the log.
 *
 * This repeats until drbd_al_begin() has nothing to write or a step fails. Only
 * then may the requests be submitted; after a failure, their local part must be
 * failed. Once a request's outcome is known on all nodes, update the bitmap
 * first and call drbd_al_put_range() second.
 *
 * Lock order: drbd_al_begin() or drbd_al_lock(), then the metadata buffer.
 */
#ifndef DRBD_CORE_ACTLOG_H
#define DRBD_CORE_ACTLOG_H

#include "actlog_block.h"

/**
 * struct drbd_al_slot - an activity log slot, private to actlog.c
 * @pending: extent assigned by the next transaction, or DRBD_AL_FREE
 * @refs: references to the current or pending extent
 * @next: next slot on the idle or free list
 * @prev: previous slot on the idle list
 * @chain: next slot in the hash bucket
 */
struct drbd_al_slot {
	u32 pending;
	u32 refs;
	u16 next;
	u16 prev;
	u16 chain;
};

/**
 * struct drbd_al - the set of active extents
 * @slot: @slots slots, followed by the head of the idle list
 * @extent: committed extent of each slot; pending ones are in @slot
 * @bucket: first slot of each hash bucket
 * @hash_bits: log2 of the number of buckets
 * @blocks: size of the on-disk ring buffer, in 4 KiB blocks
 * @number: number of the next transaction
 * @unwritten: transactions needed until the ring reflects all of @extent;
 *	normally 0
 * @slots: number of slots
 * @used: number of slots with references
 * @free: head of the list of slots without an extent
 * @start: first slot of the context of the next transaction
 * @changes: number of slots that the next transaction changes
 * @locked: a transaction is being written, or the set is under maintenance
 * @starving: a request found no slot; no new references until one is released
 * @disabled: transactions are not written
 * @changing: the slots that change, in order; placed last to keep the hot
 *	members in one cache line
 */
struct drbd_al {
	struct drbd_al_slot *slot;
	u32 *extent;
	u16 *bucket;
	unsigned int hash_bits;
	u32 blocks;
	u32 number;
	u32 unwritten;
	u16 slots;
	u16 used;
	u16 free;
	u16 start;
	u16 changes;
	bool locked;
	bool starving;
	bool disabled;
	u16 changing[DRBD_AL_UPDATES];
};

/**
 * enum drbd_al_got - result of trying to reference an extent
 * @DRBD_AL_HOT: referenced, the extent may be written to
 * @DRBD_AL_PENDING: referenced, but a transaction must be committed first
 * @DRBD_AL_COLD: not referenced; leave it to the submitter
 * @DRBD_AL_STARVING: not referenced; retry, in order, once an extent is
 *	released
 * @DRBD_AL_LOCKED: not referenced; retry after drbd_al_end() or
 *	drbd_al_unlock()
 * @DRBD_AL_FULL: not referenced; the transaction is full, commit it and retry
 */
enum drbd_al_got {
	DRBD_AL_HOT,
	DRBD_AL_PENDING,
	DRBD_AL_COLD,
	DRBD_AL_STARVING,
	DRBD_AL_LOCKED,
	DRBD_AL_FULL,
};

/* Extents @first to @last of a request; those below @next are referenced. */
struct drbd_al_range {
	u32 first;
	u32 last;
	u32 next;
};

/**
 * struct drbd_al_plan - a planned transaction
 * @head: for drbd_al_encode()
 * @write: false if there is nothing to write: drbd_al_end() can follow at once
 * @change: the head.updates slots that change; the bitmap pages of each evicted
 *	extent must be written before the transaction
 */
struct drbd_al_plan {
	struct drbd_al_head head;
	bool write;
	struct drbd_al_change change[DRBD_AL_UPDATES];
};

size_t drbd_al_memory(unsigned int slots);
int drbd_al_init(struct drbd_al *al, unsigned int slots, u32 blocks, u32 number, void *memory);

int drbd_al_range_init(struct drbd_al_range *range, u64 sector, u32 bytes);
enum drbd_al_got drbd_al_try_get(struct drbd_al *al, u32 extent);
enum drbd_al_got drbd_al_get(struct drbd_al *al, u32 extent);
enum drbd_al_got drbd_al_get_range(struct drbd_al *al, struct drbd_al_range *range);
int drbd_al_put(struct drbd_al *al, u32 extent);
bool drbd_al_in_use(const struct drbd_al *al, u32 extent);
int drbd_al_put_range(struct drbd_al *al, struct drbd_al_range *range);

int drbd_al_begin(struct drbd_al *al, struct drbd_al_plan *plan);
int drbd_al_encode(const struct drbd_al *al, const struct drbd_al_plan *plan, void *block);
void drbd_al_end(struct drbd_al *al, bool written);

bool drbd_al_lock(struct drbd_al *al);
bool drbd_al_close(struct drbd_al *al);
void drbd_al_unlock(struct drbd_al *al);
void drbd_al_disable(struct drbd_al *al);
void drbd_al_enable(struct drbd_al *al);
int drbd_al_rewrite(struct drbd_al *al, u32 blocks);
bool drbd_al_rewrite_begin(struct drbd_al *al, struct drbd_al_plan *plan);
void drbd_al_rewrite_end(struct drbd_al *al, bool written);

#endif
