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
 * maps to the next position. Readers order transactions by signed difference
 * and tolerate the gap.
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
 * @extent has each slot's extent before the transaction. Returns -EINVAL if
 * there are too many updates or a slot number is out of range.
 */
int drbd_al_block_encode(void *block, const struct drbd_al_head *head,
			 const struct drbd_al_change *change, const u32 *extent)
{
	struct drbd_al_disk_block *disk = block;
	unsigned int i, n;

	BUILD_BUG_ON(sizeof(*disk) != DRBD_MD_BLOCK_SIZE);
	if (head->updates > DRBD_AL_UPDATES || head->start >= head->slots)
		return -EINVAL;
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
		if (change[i].slot >= head->slots)
			return -EINVAL;
		disk->update_slot[i] = cpu_to_be16(change[i].slot);
		disk->update_extent[i] = cpu_to_be32(change[i].extent);
	}
	n = min_t(unsigned int, head->slots - head->start, DRBD_AL_CONTEXT);
	for (i = 0; i < n; i++)
		disk->context[i] = cpu_to_be32(extent[head->start + i]);
	disk->crc32c = cpu_to_be32(crc32c(0, disk, sizeof(*disk)));
	return 0;
}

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

/* List terminator, above any slot index */
#define AL_LIST_END	0xffff

/* The hash key of a slot */
static u32 al_slot_key(const struct drbd_al *al, u16 i)
{
	return al->slot[i].pending != DRBD_AL_FREE ? al->slot[i].pending :
						     al->extent[i];
}

static u16 *al_bucket(const struct drbd_al *al, u32 extent)
{
	return &al->bucket[hash_32(extent, al->hash_bits)];
}

static u16 al_find_slot(const struct drbd_al *al, u32 extent)
{
	u16 i;

	for (i = *al_bucket(al, extent); i != AL_LIST_END;
	     i = al->slot[i].chain)
		if (al_slot_key(al, i) == extent)
			break;
	return i;
}

static void al_hash_insert(struct drbd_al *al, u16 i)
{
	u16 *head = al_bucket(al, al_slot_key(al, i));

	al->slot[i].chain = *head;
	*head = i;
}

static void al_hash_remove(struct drbd_al *al, u16 i)
{
	u16 *link = al_bucket(al, al_slot_key(al, i));

	while (*link != i)
		link = &al->slot[*link].chain;
	*link = al->slot[i].chain;
}

/* Idle slots have an extent but no references; most recently used first. */
static void al_lru_add(struct drbd_al *al, u16 i)
{
	struct drbd_al_slot *head = &al->slot[al->slots];

	al->slot[i].prev = al->slots;
	al->slot[i].next = head->next;
	al->slot[head->next].prev = i;
	head->next = i;
}

static void al_lru_del(struct drbd_al *al, u16 i)
{
	al->slot[al->slot[i].prev].next = al->slot[i].next;
	al->slot[al->slot[i].next].prev = al->slot[i].prev;
}

static bool al_lru_empty(const struct drbd_al *al)
{
	return al->slot[al->slots].next == al->slots;
}

static void al_release_slot(struct drbd_al *al, u16 i)
{
	al_lru_add(al, i);
	al->starving = false;
}

/* Use the highest slot first, as other DRBD versions do. */
static void al_build_free_list(struct drbd_al *al)
{
	unsigned int i;

	al->free = AL_LIST_END;
	for (i = 0; i < al->slots; i++) {
		if (al->extent[i] != DRBD_AL_FREE)
			continue;
		al->slot[i].next = al->free;
		al->free = i;
	}
}

static void al_reset(struct drbd_al *al)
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
	al_build_free_list(al);
	al->used = 0;
	al->changes = 0;
	al->start = 0;
	al->unwritten = 0;
	al->starving = false;
}

/* Must the on-disk log catch up before extents count as active? */
static bool al_needs_rewrite(const struct drbd_al *al)
{
	return al->unwritten && !al->disabled;
}

static size_t al_slot_table_size(unsigned int slots)
{
	return (slots + 1) * sizeof(struct drbd_al_slot);
}

/* Bytes that the caller must allocate for drbd_al_init() */
size_t drbd_al_alloc_size(unsigned int slots)
{
	return al_slot_table_size(slots) + slots * sizeof(u32) +
	       (sizeof(u16) << fls(slots));
}

/**
 * drbd_al_init() - initialize an empty activity log
 * @al: the log
 * @slots: number of slots, usually from drbd_al_clamp_slots()
 * @blocks: size of the ring buffer, at least DRBD_AL_BLOCKS_MIN
 * @number: number of the first transaction. Use 0 for a freshly initialized
 *	ring, so that only the loss of this transaction leaves the first block
 *	invalid; when replacing another log, continue its numbering.
 * @memory: drbd_al_alloc_size() bytes, u32 aligned, kept as long as @al
 *
 * Write all dirty bitmap pages before replacing a log: the new one does not
 * know which extents it overwrites in the ring.
 *
 * Return: 0, or -EINVAL if @slots is 0 or too large for the ring.
 */
int drbd_al_init(struct drbd_al *al, unsigned int slots, u32 blocks, u32 number,
		 void *memory)
{
	if (!slots || slots > drbd_al_max_slots(blocks))
		return -EINVAL;
	memset(al, 0, sizeof(*al));
	al->slot = memory;
	al->extent = memory + al_slot_table_size(slots);
	al->bucket = (u16 *)(al->extent + slots);
	al->hash_bits = fls(slots);
	al->slots = slots;
	al->blocks = blocks;
	al->number = number;
	al_reset(al);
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

static void al_get_slot(struct drbd_al *al, u16 i)
{
	if (!al->slot[i].refs++) {
		al->used++;
		if (al->slot[i].pending == DRBD_AL_FREE)
			al_lru_del(al, i);
	}
}

/*
 * Fast path: reference @extent only if it is already active. Returns
 * DRBD_AL_HOT, DRBD_AL_COLD or DRBD_AL_STARVING.
 */
enum drbd_al_get_result drbd_al_try_get(struct drbd_al *al, u32 extent)
{
	u16 i;

	if (al->starving)
		return DRBD_AL_STARVING;
	i = al_find_slot(al, extent);
	if (i == AL_LIST_END || al->slot[i].pending != DRBD_AL_FREE ||
	    al_needs_rewrite(al))
		return DRBD_AL_COLD;
	al_get_slot(al, i);
	return DRBD_AL_HOT;
}

/* Take a free slot, or else the least recently used idle one. */
static u16 al_alloc_slot(struct drbd_al *al)
{
	u16 i = al->free;

	if (i != AL_LIST_END) {
		al->free = al->slot[i].next;
		return i;
	}
	i = al->slot[al->slots].prev;
	al_lru_del(al, i);
	al_hash_remove(al, i);
	return i;
}

/* Reference @extent, activating it if needed. Never returns DRBD_AL_COLD. */
enum drbd_al_get_result drbd_al_get(struct drbd_al *al, u32 extent)
{
	u16 i;

	if (al->starving)
		return DRBD_AL_STARVING;
	i = al_find_slot(al, extent);
	if (i != AL_LIST_END) {
		al_get_slot(al, i);
		if (al->slot[i].pending != DRBD_AL_FREE || al_needs_rewrite(al))
			return DRBD_AL_PENDING;
		return DRBD_AL_HOT;
	}
	if (al->locked)
		return DRBD_AL_LOCKED;
	if (al->free == AL_LIST_END && al_lru_empty(al)) {
		al->starving = true;
		return DRBD_AL_STARVING;
	}
	if (al->changes == DRBD_AL_UPDATES)
		return DRBD_AL_FULL;

	i = al_alloc_slot(al);
	al->slot[i].pending = extent;
	al_hash_insert(al, i);
	al->changing[al->changes++] = i;
	al_get_slot(al, i);
	return DRBD_AL_PENDING;
}

/*
 * Reference the remaining extents of @range. Returns DRBD_AL_HOT or
 * DRBD_AL_PENDING once it holds them all. Otherwise returns why @range->next
 * was refused; the references taken so far are kept.
 */
enum drbd_al_get_result drbd_al_get_range(struct drbd_al *al,
					  struct drbd_al_range *range)
{
	for (; range->next <= range->last; range->next++) {
		enum drbd_al_get_result got = drbd_al_get(al, range->next);

		if (got != DRBD_AL_HOT && got != DRBD_AL_PENDING)
			return got;
	}
	/* Extents from an earlier call may still be pending, too. */
	return al->changes || al_needs_rewrite(al) ? DRBD_AL_PENDING :
						     DRBD_AL_HOT;
}

/*
 * Drop a reference to @extent, whose transaction need not be committed yet.
 * Returns 1 for the last one, 0 if others remain, -ENOENT if there was none.
 */
int drbd_al_put(struct drbd_al *al, u32 extent)
{
	u16 i = al_find_slot(al, extent);

	if (i == AL_LIST_END || !al->slot[i].refs)
		return -ENOENT;
	if (--al->slot[i].refs)
		return 0;
	al->used--;
	if (al->slot[i].pending == DRBD_AL_FREE)
		al_release_slot(al, i);
	return 1;
}

bool drbd_al_in_use(const struct drbd_al *al, u32 extent)
{
	u16 i = al_find_slot(al, extent);

	return i != AL_LIST_END && al->slot[i].refs;
}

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

/* Number of transactions whose contexts together cover all slots */
static u32 al_context_windows(const struct drbd_al *al)
{
	return DIV_ROUND_UP(al->slots, DRBD_AL_CONTEXT);
}

static void al_plan_transaction(const struct drbd_al *al,
				struct drbd_al_plan *plan, bool write)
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
static void al_advance_ring(struct drbd_al *al, bool written)
{
	unsigned int start = al->start + DRBD_AL_CONTEXT;

	if (!written) {
		al->unwritten = max(al->unwritten, al_context_windows(al));
		return;
	}
	al->number = drbd_al_next_number(al->blocks, al->number);
	al->start = start < al->slots ? start : 0;
	if (al->unwritten)
		al->unwritten--;
}

/*
 * Plan a transaction and lock the log until drbd_al_tr_end(). Returns 1 on
 * success, 0 if there is nothing to commit, -EBUSY if the log is locked.
 */
int drbd_al_tr_begin(struct drbd_al *al, struct drbd_al_plan *plan)
{
	if (al->locked)
		return -EBUSY;
	if (!al->changes && !al_needs_rewrite(al))
		return 0;
	al->locked = true;
	al_plan_transaction(al, plan, !al->disabled);
	return 1;
}

/*
 * Encode @plan into @block, see drbd_al_block_encode(). The log must be locked
 * by drbd_al_tr_begin() or drbd_al_lock(), which keeps the input stable. This
 * takes microseconds, so call it without the spinlock.
 */
int drbd_al_encode(const struct drbd_al *al, const struct drbd_al_plan *plan,
		   void *block)
{
	return drbd_al_block_encode(block, &plan->head, plan->change,
				    al->extent);
}

/*
 * Finish a transaction; the caller wakes the waiters.
 *
 * If not @written, the caller has failed the disk or logging is disabled. The
 * requests proceed anyway, to the peers only if the disk failed. The
 * transaction number is reused, and all slots must be rewritten before an
 * extent counts as active again.
 */
void drbd_al_tr_end(struct drbd_al *al, bool written)
{
	unsigned int n;

	for (n = 0; n < al->changes; n++) {
		u16 i = al->changing[n];

		al->extent[i] = al->slot[i].pending;
		al->slot[i].pending = DRBD_AL_FREE;
		if (!al->slot[i].refs)
			al_release_slot(al, i);
	}
	al->changes = 0;
	al->locked = false;
	al_advance_ring(al, written);
}

/* Lock the log for maintenance. Active extents can still be referenced. */
bool drbd_al_lock(struct drbd_al *al)
{
	if (al->locked || al->starving || al->changes)
		return false;
	al->locked = true;
	return true;
}

/* Like drbd_al_lock(), but fails if in use and refuses new references. */
bool drbd_al_close(struct drbd_al *al)
{
	if (al->used || !drbd_al_lock(al))
		return false;
	al->starving = true;
	return true;
}

/* The caller wakes the waiters. */
void drbd_al_unlock(struct drbd_al *al)
{
	al->locked = false;
	al->starving = false;
}

/*
 * Stop writing transactions; MDF_AL_DISABLED must be on disk already. The log
 * still limits the number of extents in use.
 */
void drbd_al_disable(struct drbd_al *al)
{
	al->disabled = true;
}

/*
 * Resume writing transactions. Write the bitmap first, as extents were evicted
 * without that. MDF_AL_DISABLED may be cleared once drbd_al_tr_begin() has
 * nothing left to write.
 */
void drbd_al_enable(struct drbd_al *al)
{
	al->disabled = false;
}

/*
 * Prepare to rewrite a moved or resized ring of @blocks; -EINVAL if that is too
 * small. Then loop over drbd_al_rewrite_begin() and drbd_al_rewrite_end(). Keep
 * the log locked throughout: a submitter that began a transaction would wait
 * for the metadata buffer, which the caller holds.
 */
int drbd_al_rewrite(struct drbd_al *al, u32 blocks)
{
	if (al->slots > drbd_al_max_slots(blocks))
		return -EINVAL;
	al->blocks = blocks;
	al->unwritten = blocks;
	return 0;
}

/*
 * Plan an empty transaction for the next block; false when all are written.
 * This ignores al->disabled, as drbdmeta rejects a ring without valid blocks.
 */
bool drbd_al_rewrite_begin(struct drbd_al *al, struct drbd_al_plan *plan)
{
	if (!al->unwritten)
		return false;
	al_plan_transaction(al, plan, true);
	return true;
}

/* If not @written, the caller has failed the disk and must stop. */
void drbd_al_rewrite_end(struct drbd_al *al, bool written)
{
	al_advance_ring(al, written);
}
