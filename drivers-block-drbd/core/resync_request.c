// SPDX-License-Identifier: GPL-2.0-only
/*
 * Choosing the next resync requests on the sync target
 *
 * Large requests are efficient, but small dirty areas should not cause large
 * transfers. So a request grows while its next unit has dirty bits, up to the
 * natural alignment of its position. This keeps requests aligned and within 1
 * MiB boundaries.
 *
 * The unit is the larger of the two nodes' bitmap blocks. With less, the
 * coarser bitmap would never clear a bit and the resync would restart forever.
 */

#include <linux/bitops.h>
#include <linux/bits.h>
#include <linux/export.h>
#include <linux/math.h>
#include <linux/minmax.h>

#include "resync_request.h"

/*
 * After a cancelled request, wait for those in flight. The source cancels
 * requests that conflict with writes, and would cancel an immediate retry too.
 */
enum drbd_resync_ready_turn drbd_resync_ready(const struct drbd_resync_ready *ready)
{
	if (ready->source_ahead || !ready->has_disk)
		return DRBD_RESYNC_STOP;
	if (ready->send_buffer_full)
		return DRBD_RESYNC_SKIP;
	if (ready->unsuccessful && ready->outstanding)
		return DRBD_RESYNC_DRAIN;
	return DRBD_RESYNC_GO;
}
EXPORT_SYMBOL_GPL(drbd_resync_ready);

/* Largest naturally aligned request at @step, both in units of 1 << @shift */
u32 drbd_resync_align_limit(u64 step, unsigned int shift)
{
	u32 most = 1U << (DRBD_RESYNC_MAX_SHIFT - shift);
	u32 within = step & (most - 1);

	return within ? within & -within : most;
}
EXPORT_SYMBOL_GPL(drbd_resync_align_limit);

/* Round @steps (below 2^62) to the nearest power of two; ties round up. */
u64 drbd_resync_round_budget(u64 steps)
{
	u64 below;

	if (!steps)
		return 0;
	below = 1ULL << (fls64(steps) - 1);
	return (steps - below) * 2 >= below ? below * 2 : below;
}
EXPORT_SYMBOL_GPL(drbd_resync_round_budget);

/*
 * Request size in bytes for a thin resync, or 0 for none. @configured is
 * rs-discard-granularity; the others are backing device limits in bytes.
 */
u32 drbd_resync_discard_granularity(u32 configured, u32 granularity, u64 max_discard)
{
	u32 size;

	if (!configured || !max_discard)
		return 0;
	granularity = max(granularity, 512U);
	size = min3((u64)DIV_ROUND_UP_ULL(configured, granularity) * granularity, max_discard,
		    (u64)DRBD_RESYNC_MAX_SIZE);
	if (size < granularity && granularity % size)
		return 0;
	return size;
}
EXPORT_SYMBOL_GPL(drbd_resync_discard_granularity);

static u64 nr_bits(const struct drbd_resync_scan *scan)
{
	unsigned int shift = scan->own_shift - DRBD_SECTOR_SHIFT;

	return (scan->capacity + BIT_ULL(shift) - 1) >> shift;
}

static unsigned int step_shift(const struct drbd_resync_scan *scan)
{
	return max(scan->own_shift, scan->peer_shift);
}

/* Local bitmap blocks per request unit */
static u32 blocks_per_step(const struct drbd_resync_scan *scan)
{
	return 1U << (step_shift(scan) - scan->own_shift);
}

static u32 granularity_blocks(const struct drbd_resync_scan *scan)
{
	return scan->discard_granularity >> scan->own_shift;
}

/*
 * Start a turn of @number blocks. The caller counts @turn->left as in flight
 * until the turn ends, so that early replies cannot start the next turn.
 */
void drbd_resync_turn_start(struct drbd_resync_turn *turn, u32 number,
			    const struct drbd_resync_scan *scan)
{
	turn->left = max(number, granularity_blocks(scan));
	turn->requested = 0;
	turn->end = 0;
	turn->last_blocks = 0;
}
EXPORT_SYMBOL_GPL(drbd_resync_turn_start);

/* Number of units from @bit on that form one request */
static u32 grow(const struct drbd_resync_scan *scan, u64 bit, u64 budget)
{
	unsigned int shift = step_shift(scan);
	u32 k = blocks_per_step(scan);
	u32 steps = 1;
	u32 limit;

	limit = drbd_resync_align_limit(bit >> (shift - scan->own_shift), shift);
	limit = min_t(u64, limit, drbd_resync_round_budget(DIV_ROUND_UP_ULL(budget, k)));
	while (steps < limit && steps << shift != scan->discard_granularity) {
		u64 from = bit + (u64)steps * k;

		if (scan->next_bit(scan->bitmap, from) >= min(from + k, nr_bits(scan)))
			break;
		steps++;
	}
	return steps;
}

static void make_piece(const struct drbd_resync_scan *scan, u64 bit, u32 blocks,
		       struct drbd_resync_piece *piece)
{
	u64 sector = bit << (scan->own_shift - DRBD_SECTOR_SHIFT);
	u64 sectors = (u64)blocks << (scan->own_shift - DRBD_SECTOR_SHIFT);

	sectors = min(sectors, scan->capacity - sector);
	piece->bit = bit;
	piece->sector = sector;
	piece->size = sectors << DRBD_SECTOR_SHIFT;
	piece->thin = piece->size == scan->discard_granularity;
}

/*
 * Find the next request and advance the cursor. If it cannot be made, the
 * caller calls drbd_resync_undo_piece() and ends the turn. It also ends the
 * turn when a request is cancelled, provided that it has requested anything.
 */
enum drbd_resync_next drbd_resync_next_piece(struct drbd_resync_scan *scan,
					     struct drbd_resync_turn *turn, bool throttled,
					     struct drbd_resync_piece *piece)
{
	u64 bits = nr_bits(scan);
	u32 blocks;
	u64 bit;

	if (turn->left <= 0 || turn->left < granularity_blocks(scan))
		return DRBD_RESYNC_TURN_OVER;
	bit = scan->cursor < bits ? scan->next_bit(scan->bitmap, scan->cursor) : bits;
	if (bit >= bits) {
		scan->cursor = bits;
		return DRBD_RESYNC_END;
	}
	bit = round_down(bit, (u64)blocks_per_step(scan));
	scan->cursor = bit;
	if (throttled)
		return DRBD_RESYNC_TURN_OVER;
	/* Don't let requests shrink with the budget within one dirty area. */
	if (bit == turn->end && turn->left < turn->last_blocks)
		return DRBD_RESYNC_TURN_OVER;

	blocks = grow(scan, bit, turn->left) * blocks_per_step(scan);
	make_piece(scan, bit, blocks, piece);
	scan->cursor = min(bit + blocks, bits);
	turn->left -= blocks;
	turn->requested += blocks;
	turn->end = bit + blocks;
	turn->last_blocks = blocks;
	return DRBD_RESYNC_REQUEST;
}
EXPORT_SYMBOL_GPL(drbd_resync_next_piece);

/* Roll back the last drbd_resync_next_piece(). */
void drbd_resync_undo_piece(struct drbd_resync_scan *scan, struct drbd_resync_turn *turn,
			    const struct drbd_resync_piece *piece)
{
	scan->cursor = piece->bit;
	turn->left += turn->last_blocks;
	turn->requested -= turn->last_blocks;
	turn->end = piece->bit;
}
EXPORT_SYMBOL_GPL(drbd_resync_undo_piece);
