// SPDX-License-Identifier: GPL-2.0-only
/*
 * Online verify: position, results and reporting
 *
 * Verify compares digests while applications write. It must not delay them, so
 * blocks that overlap a write are skipped. Differences are marked in the bitmap
 * and repaired by a later resync.
 *
 * Each block gets exactly one result on each side, even if it is cancelled. The
 * number of blocks without a result tells both when the verify is finished and
 * where to resume after an interruption.
 *
 * Adjacent results are merged, so that a damaged area does not flood the log.
 */

#include <linux/errno.h>
#include <linux/export.h>
#include <linux/math.h>
#include <linux/minmax.h>
#include <linux/string.h>

#include "verify.h"

#define PROTO_VERIFY	88
#define PROTO_STOP	97
#define PROTO_NO_STOP	100
#define PROTO_CANCEL	110
#define PROTO_CANCEL_AHEAD 115

static u64 block_sectors(const struct drbd_verify *v)
{
	return 1ULL << (v->shift - DRBD_SECTOR_SHIFT);
}

static u64 to_blocks(const struct drbd_verify *v, u64 sectors)
{
	return (sectors + block_sectors(v) - 1) >> (v->shift - DRBD_SECTOR_SHIFT);
}

/* Returns 0, a negative enum drbd_rv, or -EINVAL if the algorithms differ. */
int drbd_verify_ready(const struct drbd_verify_ready *ready)
{
	if (ready->repl < DRBD_R_ESTABLISHED)
		return DRBD_SS_NEED_CONNECTION;
	if (!ready->algorithm)
		return DRBD_SS_NO_VERIFY_ALG;
	if (ready->algorithm_differs)
		return -EINVAL;
	if (ready->protocol < PROTO_VERIFY)
		return DRBD_SS_NOT_SUPPORTED;
	if (ready->repl != DRBD_R_ESTABLISHED)
		return DRBD_SS_RESYNC_RUNNING;
	if (ready->disk < DRBD_D_INCONSISTENT)
		return DRBD_SS_NO_LOCAL_DISK;
	if (ready->peer_disk < DRBD_D_INCONSISTENT || ready->peer_disk == DRBD_D_UNKNOWN)
		return DRBD_SS_NO_REMOTE_DISK;
	return 0;
}
EXPORT_SYMBOL_GPL(drbd_verify_ready);

/*
 * @capacity must not be 0. On VerifyT, @start is the sector of the first
 * request, or 0 before protocol 90.
 */
void drbd_verify_start(struct drbd_verify *v, u64 capacity, unsigned int shift, u64 start)
{
	memset(v, 0, sizeof(*v));
	v->capacity = capacity;
	v->shift = shift;
	v->start = round_down(min(start, capacity - 1), block_sectors(v));
	v->stop = DRBD_VERIFY_NO_STOP;
	v->position = v->start;
	v->left = to_blocks(v, capacity - v->start);
}
EXPORT_SYMBOL_GPL(drbd_verify_start);

/*
 * Make this side VerifyS. Peers with some protocol versions would wait for the
 * rest of the device, so @stop is ignored for them.
 */
void drbd_verify_start_source(struct drbd_verify *v, u64 stop, unsigned int protocol)
{
	v->source = true;
	if (protocol >= PROTO_STOP && protocol != PROTO_NO_STOP)
		v->stop = stop;
}
EXPORT_SYMBOL_GPL(drbd_verify_start_source);

/* Returns false when done. The @first request is made even beyond the stop. */
bool drbd_verify_next(struct drbd_verify *v, bool first, u64 *sector, u32 *size)
{
	u64 sectors;

	if (v->position >= v->capacity || (!first && v->position >= v->stop))
		return false;
	sectors = min(block_sectors(v), v->capacity - v->position);
	*sector = v->position;
	*size = sectors << DRBD_SECTOR_SHIFT;
	v->position += sectors;
	return true;
}
EXPORT_SYMBOL_GPL(drbd_verify_next);

/* Check when the request arrives and again after reading the block. */
enum drbd_verify_answer drbd_verify_answer(enum drbd_disk disk, enum drbd_repl repl,
					   bool conflict, unsigned int protocol)
{
	if (disk < DRBD_D_OUTDATED)
		return DRBD_VERIFY_ANSWER_CANCEL;
	if (repl == DRBD_R_AHEAD && protocol >= PROTO_CANCEL_AHEAD)
		return DRBD_VERIFY_ANSWER_AHEAD;
	/* An 8.4 peer would never finish after a cancel. */
	if (conflict && protocol >= PROTO_CANCEL)
		return DRBD_VERIFY_ANSWER_CANCEL;
	return DRBD_VERIFY_ANSWER_DIGEST;
}
EXPORT_SYMBOL_GPL(drbd_verify_answer);

enum drbd_verify_result drbd_verify_compare(const struct drbd_verify_compare *compare)
{
	if (!compare->has_disk || compare->conflict || (!compare->dagtags && compare->al_active))
		return DRBD_VERIFY_SKIP;
	if (compare->read_failed || !compare->digest_equal)
		return DRBD_VERIFY_OUT_OF_SYNC;
	return DRBD_VERIFY_IN_SYNC;
}
EXPORT_SYMBOL_GPL(drbd_verify_compare);

static void flush(struct drbd_verify_range *range, struct drbd_verify_range *report)
{
	*report = *range;
	range->sectors = 0;
}

static void collect(struct drbd_verify_range *range, u64 sector, u64 sectors,
		    struct drbd_verify_range *report)
{
	if (range->sectors && range->sector + range->sectors == sector) {
		range->sectors += sectors;
		return;
	}
	flush(range, report);
	range->sector = sector;
	range->sectors = sectors;
}

/*
 * Account for a block's result, on either side; cancelled counts as skipped.
 * @report returns what to log now. Returns true if the verify is finished.
 */
bool drbd_verify_result(struct drbd_verify *v, u64 sector, u32 size,
			enum drbd_verify_result result, struct drbd_verify_report *report)
{
	u64 sectors = size >> DRBD_SECTOR_SHIFT;

	memset(report, 0, sizeof(*report));
	if (v->left)
		v->left--;
	if (result == DRBD_VERIFY_OUT_OF_SYNC)
		collect(&v->found, sector, sectors, &report->found);
	else
		flush(&v->found, &report->found);
	if (result == DRBD_VERIFY_SKIP) {
		v->skipped += sectors;
		collect(&v->busy, sector, sectors, &report->busy);
	} else {
		flush(&v->busy, &report->busy);
	}
	return !v->left || (v->source && sector + sectors >= v->stop);
}
EXPORT_SYMBOL_GPL(drbd_verify_result);

/* Return the ranges that remain to be logged. */
void drbd_verify_end(struct drbd_verify *v, struct drbd_verify_report *report)
{
	flush(&v->found, &report->found);
	flush(&v->busy, &report->busy);
}
EXPORT_SYMBOL_GPL(drbd_verify_end);

/* Default start sector of the next verify; 0 if this one reached the end */
u64 drbd_verify_resume(const struct drbd_verify *v)
{
	u64 blocks = to_blocks(v, v->capacity) - v->left;

	return v->left ? blocks << (v->shift - DRBD_SECTOR_SHIFT) : 0;
}
EXPORT_SYMBOL_GPL(drbd_verify_resume);
