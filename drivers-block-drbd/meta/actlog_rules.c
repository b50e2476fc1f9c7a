// SPDX-License-Identifier: GPL-2.0-only
/*
 * The activity log, in memory and on disk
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

#include <asm/byteorder.h>
#include <linux/atomic.h>
#include <linux/bits.h>
#include <linux/build_bug.h>
#include <linux/crc32c.h>
#include <linux/errno.h>
#include <linux/hashtable.h>
#include <linux/limits.h>
#include <linux/math.h>
#include <linux/minmax.h>
#include <linux/string.h>

#include "actlog_rules.h"
#include "superblock_rules.h"

int drbd_al_ring_init(struct drbd_al_ring *ring, u32 stripes, u32 stripe_blocks)
{
	if (!drbd_md_striping_valid(stripes, stripe_blocks))
		return -EINVAL;
	ring->stripes = stripes;
	ring->stripe_blocks = stripe_blocks;
	ring->blocks = stripes * stripe_blocks;
	return 0;
}

/*
 * Index of the 4 KiB block for transaction @number. Consecutive transactions go
 * to different stripes, and so to different members of a matching RAID.
 */
u32 drbd_al_ring_block(const struct drbd_al_ring *ring, u32 number)
{
	u32 t = number % ring->blocks;

	return t % ring->stripes * ring->stripe_blocks + t / ring->stripes;
}

/*
 * If the ring size is not a power of two, wrapping to 0 would jump within the
 * ring and overwrite blocks that are still needed, so skip to the number that
 * maps to the next position. drbdmeta tolerates the gap: it only compares the
 * numbers, by signed difference, to find the oldest and the newest block.
 */
u32 drbd_al_next_number(u32 blocks, u32 number)
{
	return number == U32_MAX ? (U32_MAX % blocks + 1) % blocks : number + 1;
}

/* The contexts of all blocks but one must cover all slots. */
unsigned int drbd_al_max_slots(u32 blocks)
{
	return min_t(u64, (u64)(blocks - 1) * DRBD_AL_CONTEXT,
		     DRBD_AL_EXTENTS_MAX);
}

unsigned int drbd_al_clamp_slots(unsigned int wanted, u32 blocks)
{
	return clamp_t(unsigned int, wanted, DRBD_AL_EXTENTS_MIN,
		       drbd_al_max_slots(blocks));
}

/* Number of extents that a request touches; 1 if @bytes is 0 */
unsigned int drbd_al_extents(u64 sector, u32 bytes)
{
	unsigned int shift = DRBD_AL_EXTENT_SHIFT - DRBD_SECTOR_SHIFT;
	u64 last = sector + ((bytes ? bytes - 1 : 0) >> DRBD_SECTOR_SHIFT);

	return (last >> shift) - (sector >> shift) + 1;
}

/*
 * Encode a transaction into @block (DRBD_MD_BLOCK_SIZE bytes, u32 aligned).
 * @extent has each slot's extent before the transaction.
 */
void drbd_al_block_encode(void *block, const struct drbd_al_head *head,
			  const struct drbd_al_change *change,
			  const u32 *extent)
{
	struct drbd_al_disk_block *disk = block;
	unsigned int i, n;

	BUILD_BUG_ON(sizeof(*disk) != DRBD_MD_BLOCK_SIZE);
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
		disk->update_slot[i] = cpu_to_be16(change[i].slot);
		disk->update_extent[i] = cpu_to_be32(change[i].extent);
	}
	n = min_t(unsigned int, head->slots - head->start, DRBD_AL_CONTEXT);
	for (i = 0; i < n; i++)
		disk->context[i] = cpu_to_be32(extent[head->start + i]);
	disk->crc32c = cpu_to_be32(crc32c(0, disk, sizeof(*disk)));
}

/*
 * The in-memory activity log
 *
 * An extent must be in the on-disk log before it is written to, and stay there
 * until the outcome of the write on all nodes is in the on-disk bitmap. A
 * transaction costs a flush, so idle extents stay in the log until their slot
 * is needed. A cold extent, one that is not in the log, gets its slot at once,
 * even while a transaction is being written, and is then pending until a later
 * one has recorded it.
 *
 * The extent, the flags and the reference count of a slot share one word, so
 * that a single cmpxchg both validates a hit and pins the slot. An LRU list
 * would need a lock for each hit, so eviction uses the clock algorithm instead.
 *
 * The on-disk log is behind if logging was disabled or a write failed. A hit in
 * memory must not permit a write then. drbd_al.unwritten counts the
 * transactions, empty or not, needed to rewrite all slots as context.
 */

/* drbd_al_slot.state; the upper half is the extent, or DRBD_AL_FREE. */
#define AL_PENDING	BIT_ULL(31)	/* not in the on-disk log yet */
#define AL_ACCESSED	BIT_ULL(30)	/* since the clock hand last passed */
#define AL_REFS		GENMASK_ULL(29, 0)

/* Maximum number of extents to activate ahead of a sequential writer */
#define AL_PREFETCH	8U

static u64 al_slot_state(const struct drbd_al *al, u16 i)
{
	return atomic64_read_acquire(&al->slot[i].state);
}

static u32 al_slot_extent(const struct drbd_al *al, u16 i)
{
	return upper_32_bits(al_slot_state(al, i));
}

u32 drbd_al_slot_refs(const struct drbd_al *al, u16 i)
{
	return al_slot_state(al, i) & AL_REFS;
}

static u16 *al_bucket(const struct drbd_al *al, u32 extent)
{
	return &al->bucket[hash_32(extent, al->hash_bits)];
}

/*
 * Without the lock, this may follow an evicted slot to another chain and miss.
 * It still ends, as al_hash_move() never makes a chain circular.
 */
static u16 al_find_slot(const struct drbd_al *al, u32 extent)
{
	u16 i = READ_ONCE(*al_bucket(al, extent));

	while (i != DRBD_AL_NO_SLOT && al_slot_extent(al, i) != extent)
		i = READ_ONCE(al->slot[i].chain);
	return i;
}

static void al_hash_move(struct drbd_al *al, u16 i, u32 from, u32 to)
{
	u16 *link;

	if (from != DRBD_AL_FREE) {
		link = al_bucket(al, from);
		while (*link != i)
			link = &al->slot[*link].chain;
		WRITE_ONCE(*link, al->slot[i].chain);
	}
	link = al_bucket(al, to);
	WRITE_ONCE(al->slot[i].chain, *link);
	WRITE_ONCE(*link, i);
}

/* Must the on-disk log catch up before extents count as active? */
bool drbd_al_needs_rewrite(const struct drbd_al *al)
{
	return READ_ONCE(al->unwritten) && !READ_ONCE(al->disabled);
}

/* Bytes that the caller must allocate for drbd_al_init() */
size_t drbd_al_alloc_size(unsigned int slots)
{
	return slots * (sizeof(struct drbd_al_slot) + sizeof(u32)) +
	       (sizeof(u16) << fls(slots));
}

/**
 * drbd_al_init() - initialize an empty activity log
 * @al: the log
 * @slots: number of slots, usually from drbd_al_clamp_slots()
 * @blocks: size of the ring buffer, at least DRBD_AL_BLOCKS_MIN
 * @number: number of the first transaction. When replacing another log,
 *	continue its numbering. Otherwise use 0: in a ring without transactions,
 *	drbdmeta tolerates a torn block only in the first position.
 * @memory: drbd_al_alloc_size() bytes, u64 aligned, kept as long as @al
 *
 * Write all dirty bitmap pages before replacing a log: the new one does not
 * know which extents it overwrites in the ring.
 *
 * Return: 0, or -EINVAL if @slots is 0 or too large for the ring.
 */
int drbd_al_init(struct drbd_al *al, unsigned int slots, u32 blocks, u32 number,
		 void *memory)
{
	unsigned int i;

	if (!slots || slots > drbd_al_max_slots(blocks))
		return -EINVAL;
	memset(al, 0, sizeof(*al));
	al->slot = memory;
	al->extent = (u32 *)(al->slot + slots);
	al->bucket = (u16 *)(al->extent + slots);
	al->hash_bits = fls(slots);
	al->slots = slots;
	al->blocks = blocks;
	al->number = number;
	/* DRBD_AL_NO_SLOT and DRBD_AL_FREE are all ones. */
	memset(memory, 0xff, drbd_al_alloc_size(slots));
	for (i = 0; i < slots; i++)
		atomic64_set(&al->slot[i].state, (u64)DRBD_AL_FREE << 32);
	return 0;
}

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

/*
 * Reference @range if it lies in one active extent. The caller holds the lock
 * or rcu_read_lock(). Before replacing the log, or relying on drbd_al_used()
 * being 0, stop new calls and wait for a grace period.
 */
bool drbd_al_try_get(struct drbd_al *al, struct drbd_al_range *range)
{
	u16 i = al_find_slot(al, range->first);
	s64 old;

	if (i == DRBD_AL_NO_SLOT || range->first != range->last)
		return false;
	do {
		old = al_slot_state(al, i);
		if (upper_32_bits(old) != range->first || old & AL_PENDING ||
		    drbd_al_needs_rewrite(al))
			return false;
	} while (!atomic64_try_cmpxchg(&al->slot[i].state, &old,
				       (old + 1) | AL_ACCESSED));
	if (!(old & AL_REFS))
		atomic_inc(&al->used);
	range->slot = i;
	range->next++;
	return true;
}

/*
 * Give @extent an idle slot and queue the change. The clock hand moves down, so
 * that the highest slot is used first, as with lib/lru_cache.c. Its second
 * round ignores AL_ACCESSED, which hits may keep setting.
 */
static u16 al_alloc_slot(struct drbd_al *al, u32 extent, u64 flags)
{
	unsigned int n;

	if (drbd_al_used(al) >= al->slots)
		return DRBD_AL_NO_SLOT;
	for (n = 0; n < 2 * al->slots; n++) {
		u16 i = (al->hand ?: al->slots) - 1;
		atomic64_t *state = &al->slot[i].state;
		s64 old = atomic64_read(state);

		al->hand = i;
		if (old & (AL_PENDING | AL_REFS))
			continue;
		if (old & AL_ACCESSED && n < al->slots) {
			atomic64_andnot(AL_ACCESSED, state);
			continue;
		}
		if (!atomic64_try_cmpxchg(state, &old,
					  (u64)extent << 32 | AL_PENDING | flags))
			continue;
		al_hash_move(al, i, upper_32_bits(old), extent);
		if (al->changes++)
			al->slot[al->newest].next = i;
		else
			al->oldest = i;
		al->newest = i;
		return i;
	}
	return DRBD_AL_NO_SLOT;
}

/*
 * Reference the remaining extents of @range, allocating slots as needed.
 * Returns false if the log is full. The references taken so far are kept, so
 * the caller must not let such incomplete ranges occupy all slots.
 */
bool drbd_al_get(struct drbd_al *al, struct drbd_al_range *range)
{
	for (; range->next <= range->last; range->next++) {
		u16 i = al_find_slot(al, range->next);

		if (i != DRBD_AL_NO_SLOT)
			atomic64_or(AL_ACCESSED, &al->slot[i].state);
		else
			i = al_alloc_slot(al, range->next, 0);
		if (i == DRBD_AL_NO_SLOT)
			return false;
		if (!(atomic64_fetch_inc(&al->slot[i].state) & AL_REFS))
			atomic_inc(&al->used);
		range->slot = i;
	}
	return true;
}

/* Are all extents of @range in the on-disk log? */
bool drbd_al_active(const struct drbd_al *al, const struct drbd_al_range *range)
{
	u32 extent;

	for (extent = range->first; extent <= range->last; extent++) {
		u16 i = al_find_slot(al, extent);

		if (i == DRBD_AL_NO_SLOT || al_slot_state(al, i) & AL_PENDING)
			return false;
	}
	return !drbd_al_needs_rewrite(al);
}

/*
 * Drop the references of @range, whose extents may still be pending. Returns
 * true if one became idle. Needs no lock if @range lies in one extent.
 */
bool drbd_al_put(struct drbd_al *al, struct drbd_al_range *range)
{
	bool idle = false;

	while (range->next > range->first) {
		u16 i = range->slot;

		if (!(atomic64_dec_return(&al->slot[i].state) & AL_REFS)) {
			/* Fully ordered: the caller looks for waiters next. */
			atomic_dec_return(&al->used);
			idle = true;
		}
		if (--range->next > range->first)
			range->slot = al_find_slot(al, range->next - 1);
	}
	return idle;
}

bool drbd_al_in_use(const struct drbd_al *al, u32 extent)
{
	u16 i = al_find_slot(al, extent);

	return i != DRBD_AL_NO_SLOT && drbd_al_slot_refs(al, i);
}

/*
 * A write has entered @extent at its start. If the extents before it are in the
 * log, the writer is probably sequential: activate some of the following ones,
 * below @end. Like readahead, the window grows with the length of the run, and
 * is refilled when half of it is left. The log itself is the only state, so
 * this works for any number of writers.
 */
void drbd_al_prefetch(struct drbd_al *al, u32 extent, u32 end)
{
	u32 limit = min3(extent, 2 * AL_PREFETCH, al->slots / 8U);
	u32 run = 0;
	u32 ahead;

	while (run < limit &&
	       al_find_slot(al, extent - run - 1) != DRBD_AL_NO_SLOT)
		run++;
	ahead = run / 2;
	if (drbd_al_used(al) + al->changes > al->slots / 2 ||
	    al_find_slot(al, extent + (ahead + 1) / 2) != DRBD_AL_NO_SLOT)
		return;
	/* AL_ACCESSED keeps them until the writer gets there. */
	while (ahead-- && ++extent < end) {
		if (al_find_slot(al, extent) == DRBD_AL_NO_SLOT)
			al_alloc_slot(al, extent, AL_ACCESSED);
	}
}

/* Number of transactions whose contexts together cover all slots */
static u32 al_context_windows(const struct drbd_al *al)
{
	return DIV_ROUND_UP(al->slots, DRBD_AL_CONTEXT);
}

static void al_plan_transaction(const struct drbd_al *al,
				struct drbd_al_plan *plan, u16 updates)
{
	u16 slot = al->oldest;
	unsigned int i;

	plan->head.number = al->number;
	plan->head.updates = updates;
	plan->head.slots = al->slots;
	plan->head.start = al->start;
	/* Catching up drops extents that were evicted but are still on disk. */
	plan->evicts = al->unwritten;
	for (i = 0; i < updates; i++, slot = al->slot[slot].next) {
		plan->change[i].slot = slot;
		plan->change[i].extent = al_slot_extent(al, slot);
		plan->change[i].evicted = al->extent[slot];
		plan->evicts |= al->extent[slot] != DRBD_AL_FREE;
	}
}

/* Plan a transaction of the oldest changes; false if there is nothing to do. */
bool drbd_al_tr_begin(const struct drbd_al *al, struct drbd_al_plan *plan)
{
	if (!al->changes && !drbd_al_needs_rewrite(al))
		return false;
	al_plan_transaction(al, plan, min_t(u16, al->changes, DRBD_AL_UPDATES));
	return true;
}

/*
 * Finish a transaction; the caller wakes the waiters.
 *
 * If not @written, the caller has failed the disk or logging is disabled. The
 * transaction number is reused, and all slots must be rewritten before an
 * extent counts as active again.
 */
void drbd_al_tr_end(struct drbd_al *al, const struct drbd_al_plan *plan,
		    bool written)
{
	unsigned int start = al->start + DRBD_AL_CONTEXT;
	unsigned int n;

	if (written) {
		al->number = drbd_al_next_number(al->blocks, al->number);
		al->start = start < al->slots ? start : 0;
		if (al->unwritten)
			WRITE_ONCE(al->unwritten, al->unwritten - 1);
	} else if (al->unwritten < al_context_windows(al)) {
		WRITE_ONCE(al->unwritten, al_context_windows(al));
	}
	for (n = 0; n < plan->head.updates; n++) {
		u16 i = plan->change[n].slot;

		al->extent[i] = plan->change[n].extent;
		al->oldest = al->slot[i].next;
		al->changes--;
		/* Publishes al->unwritten; pairs with al_slot_state(). */
		atomic64_fetch_andnot_release(AL_PENDING, &al->slot[i].state);
	}
}

/*
 * Stop writing transactions; DRBD_MDF_AL_DISABLED must be on disk already. The
 * log still limits the number of extents in use.
 */
void drbd_al_disable(struct drbd_al *al)
{
	WRITE_ONCE(al->disabled, true);
}

/*
 * Resume writing transactions. The caller writes the bitmap first, because the
 * pages of the extents evicted meanwhile were not written, and lets no
 * transaction end between that and this call. DRBD_MDF_AL_DISABLED may be
 * cleared once drbd_al_tr_begin() has nothing left to write.
 */
void drbd_al_enable(struct drbd_al *al)
{
	WRITE_ONCE(al->disabled, false);
}

/*
 * Prepare to rewrite a moved or resized ring of @blocks; -EINVAL if that is too
 * small. Then loop over drbd_al_rewrite_begin() and drbd_al_tr_end().
 */
int drbd_al_rewrite(struct drbd_al *al, u32 blocks)
{
	if (al->slots > drbd_al_max_slots(blocks))
		return -EINVAL;
	al->blocks = blocks;
	WRITE_ONCE(al->unwritten, blocks);
	return 0;
}

/*
 * Plan an empty transaction for the next block; false when all are written.
 * This ignores al->disabled, as drbdmeta rejects a ring without valid blocks.
 */
bool drbd_al_rewrite_begin(const struct drbd_al *al, struct drbd_al_plan *plan)
{
	if (!al->unwritten)
		return false;
	al_plan_transaction(al, plan, 0);
	return true;
}
