// SPDX-License-Identifier: GPL-2.0-only
/*
 * Merging of resync discards
 *
 * A thin resync gets request-sized replies, but backing devices want large
 * discards and ignore small ones. So the requests are walked in order and
 * adjacent deallocated ones are merged. A range stays open while the following
 * request is unanswered, and must be closed when none will follow.
 */

#include <linux/export.h>
#include <linux/math64.h>
#include <linux/minmax.h>

#include "resync_merge.h"

/* 128 MiB in sectors */
#define MERGE_ALIGN	262144ULL

static bool is_aligned(u64 sector, u64 granularity)
{
	u64 rem;

	div64_u64_rem(sector, max(granularity, MERGE_ALIGN), &rem);
	return !rem;
}

/**
 * drbd_merge_offer() - process the next outstanding request
 * @merge: the range merged so far; the caller resets it by zeroing nr
 * @sector: first sector of the request
 * @size: size of the request in bytes
 * @answer: its reply
 * @last: no request follows: end of a pass, pause, abort or disconnect
 * @granularity: discard granularity of the backing device in sectors
 *
 * Requests that are still unsubmitted after a walk stay for the next one.
 *
 * Return: what to do.
 */
enum drbd_merge_verdict drbd_merge_offer(struct drbd_merge *merge, u64 sector, u32 size,
					 enum drbd_merge_answer answer, bool last,
					 u64 granularity)
{
	bool adjacent = merge->sector + merge->sectors == sector;

	if (merge->nr && (!adjacent || answer == DRBD_MERGE_DATA))
		return DRBD_MERGE_SUBMIT;
	if (answer != DRBD_MERGE_ZEROES)
		return merge->nr ? DRBD_MERGE_KEEP : DRBD_MERGE_GO_ON;
	if (!merge->nr) {
		merge->sector = sector;
		merge->sectors = 0;
	}
	merge->nr++;
	merge->sectors += size >> DRBD_SECTOR_SHIFT;
	if (last || is_aligned(merge->sector + merge->sectors, granularity))
		return DRBD_MERGE_SUBMIT_ALL;
	return DRBD_MERGE_GO_ON;
}
EXPORT_SYMBOL_GPL(drbd_merge_offer);
