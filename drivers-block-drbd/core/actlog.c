// SPDX-License-Identifier: GPL-2.0-only
/*
 * The in-memory activity log
 *
 * An extent must be in the on-disk log before it is written to, and stay there
 * until the outcome of the write on all nodes is in the on-disk bitmap. A
 * transaction costs a flush, so unused extents stay in the log until their slot
 * is needed (LRU), and one transaction batches all changes that accumulated
 * while the previous one was written.
 *
 * When a request finds no slot, the log is "starving": no references are
 * granted, not even to active extents, until an extent is released. Otherwise a
 * stream of writes to a few extents could lock out the others forever. A large
 * request keeps its extents while it waits for more. At most two do so at a
 * time, the heads of the submitter's queues for local and peer writes. They
 * need up to 66 extents, hence the minimum of 67 slots.
 *
 * lib/lru_cache.c has the same policy but does not fit. It cannot drop a
 * reference before its transaction is committed, which happens when a
 * connection is lost; it does not know that the on-disk log may be behind; and
 * it allocates its elements, whereas this code is pure. Indexes instead of
 * pointers also make the table a third of the size, and contiguous.
 *
 * The on-disk log is behind if logging was disabled or a write failed. A hit in
 * memory must not permit a write then. drbd_al.unwritten counts the
 * transactions, empty or not, needed to rewrite all slots as context.
 */

#include <linux/errno.h>
#include <linux/export.h>
#include <linux/hashtable.h>
#include <linux/math.h>
#include <linux/minmax.h>
#include <linux/string.h>

#include "actlog.h"

/* List terminator, above any slot index */
#define NONE	0xffff

/* The hash key of a slot */
static u32 label(const struct drbd_al *al, u16 i)
{
	return al->slot[i].pending != DRBD_AL_FREE ? al->slot[i].pending : al->extent[i];
}

static u16 *bucket(const struct drbd_al *al, u32 extent)
{
	return &al->bucket[hash_32(extent, al->hash_bits)];
}

static u16 find(const struct drbd_al *al, u32 extent)
{
	u16 i;

	for (i = *bucket(al, extent); i != NONE; i = al->slot[i].chain)
		if (label(al, i) == extent)
			break;
	return i;
}

static void hash_insert(struct drbd_al *al, u16 i)
{
	u16 *head = bucket(al, label(al, i));

	al->slot[i].chain = *head;
	*head = i;
}

static void hash_remove(struct drbd_al *al, u16 i)
{
	u16 *link = bucket(al, label(al, i));

	while (*link != i)
		link = &al->slot[*link].chain;
	*link = al->slot[i].chain;
}

/* Idle slots have an extent but no references; most recently used first. */
static void idle_insert(struct drbd_al *al, u16 i)
{
	struct drbd_al_slot *head = &al->slot[al->slots];

	al->slot[i].prev = al->slots;
	al->slot[i].next = head->next;
	al->slot[head->next].prev = i;
	head->next = i;
}

static void idle_remove(struct drbd_al *al, u16 i)
{
	al->slot[al->slot[i].prev].next = al->slot[i].next;
	al->slot[al->slot[i].next].prev = al->slot[i].prev;
}

static bool idle_empty(const struct drbd_al *al)
{
	return al->slot[al->slots].next == al->slots;
}

static void release(struct drbd_al *al, u16 i)
{
	idle_insert(al, i);
	al->starving = false;
}

/* Use the highest slot first, as other DRBD versions do. */
static void collect_free(struct drbd_al *al)
{
	unsigned int i;

	al->free = NONE;
	for (i = 0; i < al->slots; i++) {
		if (al->extent[i] != DRBD_AL_FREE)
			continue;
		al->slot[i].next = al->free;
		al->free = i;
	}
}

static void clear(struct drbd_al *al)
{
	unsigned int i;

	memset(al->bucket, 0xff, sizeof(*al->bucket) << al->hash_bits);
	memset(al->extent, 0xff, sizeof(*al->extent) * al->slots);
	for (i = 0; i < al->slots; i++) {
		al->slot[i].pending = DRBD_AL_FREE;
		al->slot[i].refs = 0;
	}
	al->slot[al->slots].next = al->slots;
	al->slot[al->slots].prev = al->slots;
	collect_free(al);
	al->used = 0;
	al->changes = 0;
	al->start = 0;
	al->unwritten = 0;
	al->starving = false;
}

/* Must the on-disk log catch up before extents count as active? */
static bool behind(const struct drbd_al *al)
{
	return al->unwritten && !al->disabled;
}

static size_t slots_size(unsigned int slots)
{
	return (slots + 1) * sizeof(struct drbd_al_slot);
}

/* Bytes that the caller must allocate for drbd_al_init() */
size_t drbd_al_memory(unsigned int slots)
{
	return slots_size(slots) + slots * sizeof(u32) + (sizeof(u16) << fls(slots));
}
EXPORT_SYMBOL_GPL(drbd_al_memory);

/**
 * drbd_al_init() - initialize an empty activity log
 * @al: the log
 * @slots: number of slots, usually from drbd_al_clamp_slots()
 * @blocks: size of the ring buffer, at least DRBD_AL_BLOCKS_MIN
 * @number: number of the first transaction. Use 0 for a freshly initialized
 *	ring, so that only the loss of this transaction leaves the first block
 *	invalid; when replacing another log, continue its numbering.
 * @memory: drbd_al_memory() bytes, u32 aligned, used for the lifetime of @al
 *
 * Write all dirty bitmap pages before replacing a log: the new one does not
 * know which extents it overwrites in the ring.
 *
 * Return: 0, or -EINVAL if @slots is 0 or too large for the ring.
 */
int drbd_al_init(struct drbd_al *al, unsigned int slots, u32 blocks, u32 number, void *memory)
{
	if (!slots || slots > drbd_al_max_slots(blocks))
		return -EINVAL;
	memset(al, 0, sizeof(*al));
	al->slot = memory;
	al->extent = memory + slots_size(slots);
	al->bucket = (u16 *)(al->extent + slots);
	al->hash_bits = fls(slots);
	al->slots = slots;
	al->blocks = blocks;
	al->number = number;
	clear(al);
	return 0;
}
EXPORT_SYMBOL_GPL(drbd_al_init);

/*
 * Returns -E2BIG if the request spans more than DRBD_AL_REQUEST_EXTENTS, and
 * -ERANGE if an extent number does not fit.
 */
int drbd_al_range_init(struct drbd_al_range *range, u64 sector, u32 bytes)
{
	u64 first = sector >> (DRBD_AL_EXTENT_SHIFT - DRBD_SECTOR_SHIFT);
	unsigned int n = drbd_al_extents(sector, bytes);

	if (n > DRBD_AL_REQUEST_EXTENTS)
		return -E2BIG;
	if (first + n > DRBD_AL_FREE)
		return -ERANGE;
	range->first = first;
	range->last = first + n - 1;
	range->next = first;
	return 0;
}
EXPORT_SYMBOL_GPL(drbd_al_range_init);

static void take_ref(struct drbd_al *al, u16 i)
{
	if (!al->slot[i].refs++) {
		al->used++;
		if (al->slot[i].pending == DRBD_AL_FREE)
			idle_remove(al, i);
	}
}

/*
 * Fast path: reference @extent only if it is already active. Returns
 * DRBD_AL_HOT, DRBD_AL_COLD or DRBD_AL_STARVING.
 */
enum drbd_al_got drbd_al_try_get(struct drbd_al *al, u32 extent)
{
	u16 i;

	if (al->starving)
		return DRBD_AL_STARVING;
	i = find(al, extent);
	if (i == NONE || al->slot[i].pending != DRBD_AL_FREE || behind(al))
		return DRBD_AL_COLD;
	take_ref(al, i);
	return DRBD_AL_HOT;
}
EXPORT_SYMBOL_GPL(drbd_al_try_get);

/* Take a free slot, or else the least recently used idle one. */
static u16 take_slot(struct drbd_al *al)
{
	u16 i = al->free;

	if (i != NONE) {
		al->free = al->slot[i].next;
		return i;
	}
	i = al->slot[al->slots].prev;
	idle_remove(al, i);
	hash_remove(al, i);
	return i;
}

/* Reference @extent, activating it if needed. Never returns DRBD_AL_COLD. */
enum drbd_al_got drbd_al_get(struct drbd_al *al, u32 extent)
{
	u16 i;

	if (al->starving)
		return DRBD_AL_STARVING;
	i = find(al, extent);
	if (i != NONE) {
		take_ref(al, i);
		return al->slot[i].pending != DRBD_AL_FREE || behind(al) ?
			DRBD_AL_PENDING : DRBD_AL_HOT;
	}
	if (al->locked)
		return DRBD_AL_LOCKED;
	if (al->free == NONE && idle_empty(al)) {
		al->starving = true;
		return DRBD_AL_STARVING;
	}
	if (al->changes == DRBD_AL_UPDATES)
		return DRBD_AL_FULL;

	i = take_slot(al);
	al->slot[i].pending = extent;
	hash_insert(al, i);
	al->changing[al->changes++] = i;
	take_ref(al, i);
	return DRBD_AL_PENDING;
}
EXPORT_SYMBOL_GPL(drbd_al_get);

/*
 * Reference the remaining extents of @range. Returns DRBD_AL_HOT or
 * DRBD_AL_PENDING once it holds them all. Otherwise returns why @range->next
 * was refused; the references taken so far are kept.
 */
enum drbd_al_got drbd_al_get_range(struct drbd_al *al, struct drbd_al_range *range)
{
	for (; range->next <= range->last; range->next++) {
		enum drbd_al_got got = drbd_al_get(al, range->next);

		if (got != DRBD_AL_HOT && got != DRBD_AL_PENDING)
			return got;
	}
	/* Extents from an earlier call may still be pending, too. */
	return al->changes || behind(al) ? DRBD_AL_PENDING : DRBD_AL_HOT;
}
EXPORT_SYMBOL_GPL(drbd_al_get_range);

/**
 * drbd_al_put() - drop a reference to an extent
 * @al: the log
 * @extent: extent number; its transaction need not be committed yet
 *
 * Return: 1 for the last reference (wake waiters; a peer ack may be due), 0 if
 * others remain, -ENOENT if there was none.
 */
int drbd_al_put(struct drbd_al *al, u32 extent)
{
	u16 i = find(al, extent);

	if (i == NONE || !al->slot[i].refs)
		return -ENOENT;
	if (--al->slot[i].refs)
		return 0;
	al->used--;
	if (al->slot[i].pending == DRBD_AL_FREE)
		release(al, i);
	return 1;
}
EXPORT_SYMBOL_GPL(drbd_al_put);

bool drbd_al_in_use(const struct drbd_al *al, u32 extent)
{
	u16 i = find(al, extent);

	return i != NONE && al->slot[i].refs;
}
EXPORT_SYMBOL_GPL(drbd_al_in_use);

/*
 * Drop all references of @range. Returns the number of extents that became
 * unused, or -ENOENT if one was not referenced.
 */
int drbd_al_put_range(struct drbd_al *al, struct drbd_al_range *range)
{
	int released = 0;
	int err = 0;
	u32 extent;

	for (extent = range->first; extent < range->next; extent++) {
		int last = drbd_al_put(al, extent);

		if (last < 0)
			err = last;
		else
			released += last;
	}
	range->next = range->first;
	return err ?: released;
}
EXPORT_SYMBOL_GPL(drbd_al_put_range);

/* Number of transactions whose contexts together cover all slots */
static u32 windows(const struct drbd_al *al)
{
	return DIV_ROUND_UP(al->slots, DRBD_AL_CONTEXT);
}

static void plan_next(const struct drbd_al *al, struct drbd_al_plan *plan, bool write)
{
	unsigned int i;

	plan->head.number = al->number;
	plan->head.type = DRBD_AL_TR_UPDATE;
	plan->head.updates = al->changes;
	plan->head.slots = al->slots;
	plan->head.start = al->start;
	plan->write = write;
	for (i = 0; i < al->changes; i++) {
		u16 slot = al->changing[i];

		plan->change[i].slot = slot;
		plan->change[i].extent = al->slot[slot].pending;
		plan->change[i].evicted = al->extent[slot];
	}
}

/* Advance in the ring only if the block was written. */
static void advance(struct drbd_al *al, bool written)
{
	unsigned int start = al->start + DRBD_AL_CONTEXT;

	if (!written) {
		al->unwritten = max(al->unwritten, windows(al));
		return;
	}
	al->number = drbd_al_next_number(al->blocks, al->number);
	al->start = start < al->slots ? start : 0;
	if (al->unwritten)
		al->unwritten--;
}

/**
 * drbd_al_begin() - start a transaction
 * @al: the log; locked on success, no extent is added until drbd_al_end()
 * @plan: filled in on success
 *
 * Return: 1 on success, 0 if there is nothing to commit, -EBUSY if the log is
 * locked.
 */
int drbd_al_begin(struct drbd_al *al, struct drbd_al_plan *plan)
{
	if (al->locked)
		return -EBUSY;
	if (!al->changes && !behind(al))
		return 0;
	al->locked = true;
	plan_next(al, plan, !al->disabled);
	return 1;
}
EXPORT_SYMBOL_GPL(drbd_al_begin);

/*
 * Encode @plan into @block, see drbd_al_block_encode(). The log must be locked
 * by drbd_al_begin() or drbd_al_lock(), which keeps the input stable. This
 * takes microseconds, so call it without the spinlock.
 */
int drbd_al_encode(const struct drbd_al *al, const struct drbd_al_plan *plan, void *block)
{
	return drbd_al_block_encode(block, &plan->head, plan->change, al->extent);
}
EXPORT_SYMBOL_GPL(drbd_al_encode);

/**
 * drbd_al_end() - finish the transaction started by drbd_al_begin()
 * @al: the log
 * @written: the bitmap pages and the transaction are on disk
 *
 * If not @written, the caller has failed the disk or logging is disabled. The
 * requests proceed anyway, to the peers only if the disk failed. The
 * transaction number is reused, and all slots must be rewritten before an
 * extent counts as active again. The caller wakes the waiters.
 */
void drbd_al_end(struct drbd_al *al, bool written)
{
	unsigned int n;

	for (n = 0; n < al->changes; n++) {
		u16 i = al->changing[n];

		al->extent[i] = al->slot[i].pending;
		al->slot[i].pending = DRBD_AL_FREE;
		if (!al->slot[i].refs)
			release(al, i);
	}
	al->changes = 0;
	al->locked = false;
	advance(al, written);
}
EXPORT_SYMBOL_GPL(drbd_al_end);

/* Lock the log for maintenance. Active extents can still be referenced. */
bool drbd_al_lock(struct drbd_al *al)
{
	if (al->locked || al->starving || al->changes)
		return false;
	al->locked = true;
	return true;
}
EXPORT_SYMBOL_GPL(drbd_al_lock);

/* Like drbd_al_lock(), but fails if in use and refuses new references. */
bool drbd_al_close(struct drbd_al *al)
{
	if (al->used || !drbd_al_lock(al))
		return false;
	al->starving = true;
	return true;
}
EXPORT_SYMBOL_GPL(drbd_al_close);

/* The caller wakes the waiters. */
void drbd_al_unlock(struct drbd_al *al)
{
	al->locked = false;
	al->starving = false;
}
EXPORT_SYMBOL_GPL(drbd_al_unlock);

/*
 * Stop writing transactions; MDF_AL_DISABLED must be on disk already. The log
 * still limits the number of extents in use.
 */
void drbd_al_disable(struct drbd_al *al)
{
	al->disabled = true;
}
EXPORT_SYMBOL_GPL(drbd_al_disable);

/*
 * Resume writing transactions. Write the bitmap first, as extents were evicted
 * without that. MDF_AL_DISABLED may be cleared once drbd_al_begin() has nothing
 * left to write.
 */
void drbd_al_enable(struct drbd_al *al)
{
	al->disabled = false;
}
EXPORT_SYMBOL_GPL(drbd_al_enable);

/**
 * drbd_al_rewrite() - prepare to rewrite a moved or resized ring buffer
 * @al: the log, locked with drbd_al_lock()
 * @blocks: new size of the ring, at least DRBD_AL_BLOCKS_MIN
 *
 * Then loop over drbd_al_rewrite_begin() and drbd_al_rewrite_end(). The log
 * stays locked throughout: a submitter that began a transaction would wait for
 * the metadata buffer, which the caller holds.
 *
 * Return: 0, or -EINVAL if the ring is too small for all slots.
 */
int drbd_al_rewrite(struct drbd_al *al, u32 blocks)
{
	if (al->slots > drbd_al_max_slots(blocks))
		return -EINVAL;
	al->blocks = blocks;
	al->unwritten = blocks;
	return 0;
}
EXPORT_SYMBOL_GPL(drbd_al_rewrite);

/*
 * Plan an empty transaction for the next block; false when all are written.
 * This ignores al->disabled, as drbdmeta rejects a ring without valid blocks.
 */
bool drbd_al_rewrite_begin(struct drbd_al *al, struct drbd_al_plan *plan)
{
	if (!al->unwritten)
		return false;
	plan_next(al, plan, true);
	return true;
}
EXPORT_SYMBOL_GPL(drbd_al_rewrite_begin);

/* If not @written, the caller has failed the disk and must stop. */
void drbd_al_rewrite_end(struct drbd_al *al, bool written)
{
	advance(al, written);
}
EXPORT_SYMBOL_GPL(drbd_al_rewrite_end);
