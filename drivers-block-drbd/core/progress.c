// SPDX-License-Identifier: GPL-2.0-only
/*
 * Progress of a resync or online verify: marks, speed and time to finish
 *
 * A ring of marks covers roughly the last half minute. User space and the
 * resync throttle compare against an old and a recent mark, which is more
 * current than the overall average and steadier than the last sample. Writes
 * can add blocks faster than the resync removes them, so differences are
 * signed.
 */

#include <linux/bits.h>
#include <linux/export.h>
#include <linux/math64.h>
#include <linux/minmax.h>
#include <linux/string.h>

#include "progress.h"

/* Above any real device; keeps the products below within 64 bits. */
#define MOST_BLOCKS	BIT_ULL(40)
#define MOST_SECONDS	(12ULL * 24 * 3600)

#define BAR_CELLS	20

static const struct drbd_progress_mark *old_mark(const struct drbd_progress *p)
{
	return &p->marks[(p->last + 2) % DRBD_PROGRESS_MARKS];
}

static const struct drbd_progress_mark *recent_mark(const struct drbd_progress *p)
{
	return &p->marks[(p->last + 7) % DRBD_PROGRESS_MARKS];
}

static u64 since(u64 now, u64 then)
{
	return now > then ? now - then : 0;
}

static s32 seconds(u64 ms)
{
	return clamp(div_u64(ms, 1000), 1ULL, MOST_SECONDS);
}

static s64 difference(u64 before, u64 after)
{
	return (s64)min(before, MOST_BLOCKS) - (s64)min(after, MOST_BLOCKS);
}

/* Multiply, as left-shifting a negative number is undefined. */
static s64 to_sectors(s64 blocks, unsigned int shift)
{
	return blocks * (1LL << (shift - DRBD_SECTOR_SHIFT));
}

static u64 paused_until(const struct drbd_progress *p, u64 now)
{
	return p->paused + (p->is_paused ? since(now, p->pause_start) : 0);
}

void drbd_progress_start(struct drbd_progress *p, u64 blocks, u64 now)
{
	memset(p, 0, sizeof(*p));
	p->total = blocks;
	p->start = now;
	drbd_progress_restart_marks(p, blocks, now);
}
EXPORT_SYMBOL_GPL(drbd_progress_start);

void drbd_progress_restart_marks(struct drbd_progress *p, u64 left, u64 now)
{
	int i;

	for (i = 0; i < DRBD_PROGRESS_MARKS; i++) {
		p->marks[i].time = now;
		p->marks[i].left = left;
	}
	p->last = 0;
}
EXPORT_SYMBOL_GPL(drbd_progress_restart_marks);

/*
 * Add a mark if one is due, and return true so that user space is notified. No
 * marks are added without progress, so their age reveals a stall.
 */
bool drbd_progress_note(struct drbd_progress *p, u64 left, u64 now)
{
	const struct drbd_progress_mark *newest = &p->marks[p->last];

	if (p->is_paused || newest->left == left ||
	    since(now, newest->time) < DRBD_PROGRESS_MARK_MS)
		return false;
	p->last = (p->last + 1) % DRBD_PROGRESS_MARKS;
	p->marks[p->last].time = now;
	p->marks[p->last].left = left;
	return true;
}
EXPORT_SYMBOL_GPL(drbd_progress_note);

void drbd_progress_pause(struct drbd_progress *p, u64 now)
{
	if (p->is_paused)
		return;
	p->is_paused = true;
	p->pause_start = now;
}
EXPORT_SYMBOL_GPL(drbd_progress_pause);

void drbd_progress_resume(struct drbd_progress *p, u64 left, u64 now)
{
	if (!p->is_paused)
		return;
	p->paused = paused_until(p, now);
	p->is_paused = false;
	drbd_progress_restart_marks(p, left, now);
}
EXPORT_SYMBOL_GPL(drbd_progress_resume);

/*
 * Blocks left for bitmap weight @weight. Failed blocks stay out of sync but are
 * not retried; an application write may have cleared them since.
 */
u64 drbd_progress_left(const struct drbd_progress *p, u64 weight)
{
	return since(weight, p->failed);
}
EXPORT_SYMBOL_GPL(drbd_progress_left);

void drbd_progress_report(const struct drbd_progress *p, u64 left, u64 now, unsigned int shift,
			  struct drbd_progress_report *report)
{
	memset(report, 0, sizeof(*report));
	if (!left)
		return;
	report->total = to_sectors(min(p->total, MOST_BLOCKS), shift);
	report->dt_start = since(now, p->start);
	report->paused = paused_until(p, now);
	report->dt0 = since(now, old_mark(p)->time);
	report->db0 = to_sectors(difference(old_mark(p)->left, left), shift);
	report->dt1 = since(now, recent_mark(p)->time);
	report->db1 = to_sectors(difference(recent_mark(p)->left, left), shift);
}
EXPORT_SYMBOL_GPL(drbd_progress_report);

/* Rounds down: 1000 only if nothing is left. */
unsigned int drbd_progress_permille(const struct drbd_progress *p, u64 left)
{
	u64 total = min(p->total, MOST_BLOCKS);

	if (!left)
		return 1000;
	if (left >= total)
		return 0;
	return 1000 - (u32)div64_u64(left * 1000 + total - 1, total);
}
EXPORT_SYMBOL_GPL(drbd_progress_permille);

/* In KiB/s */
static s64 speed(s64 blocks, u64 ms, unsigned int shift)
{
	return div_s64(blocks * (1LL << (shift - 10)), seconds(ms));
}

/* Recent speed in KiB/s; negative if the resync is losing ground */
s64 drbd_progress_speed(const struct drbd_progress *p, u64 left, u64 now, unsigned int shift)
{
	const struct drbd_progress_mark *mark = old_mark(p);

	return speed(difference(mark->left, left), since(now, mark->time), shift);
}
EXPORT_SYMBOL_GPL(drbd_progress_speed);

/* Average speed in KiB/s, excluding pauses; may be negative */
s64 drbd_progress_average(const struct drbd_progress *p, u64 left, u64 now, unsigned int shift)
{
	u64 active = since(since(now, p->start), paused_until(p, now));

	return speed(difference(p->total, left), active, shift);
}
EXPORT_SYMBOL_GPL(drbd_progress_average);

/* Seconds to finish at the recent speed, or DRBD_PROGRESS_NEVER */
u64 drbd_progress_eta(const struct drbd_progress *p, u64 left, u64 now)
{
	const struct drbd_progress_mark *mark = old_mark(p);
	s64 done = difference(mark->left, left);

	if (!left)
		return 0;
	if (done <= 0)
		return DRBD_PROGRESS_NEVER;
	return div64_u64(min(left, MOST_BLOCKS) * seconds(since(now, mark->time)), done);
}
EXPORT_SYMBOL_GPL(drbd_progress_eta);

bool drbd_progress_stalled(const struct drbd_progress *p, u64 now)
{
	return since(now, old_mark(p)->time) > DRBD_PROGRESS_STALLED_MS;
}
EXPORT_SYMBOL_GPL(drbd_progress_stalled);

void drbd_progress_bar(unsigned int permille, char bar[DRBD_PROGRESS_BAR])
{
	unsigned int done = min(permille, 1000U) / (1000 / BAR_CELLS);
	unsigned int shafts = done ? done - 1 : 0;
	char *at = bar;

	*at++ = '[';
	memset(at, '=', shafts);
	at += shafts;
	*at++ = '>';
	memset(at, '.', BAR_CELLS - done);
	at += BAR_CELLS - done;
	*at++ = ']';
	*at = 0;
}
EXPORT_SYMBOL_GPL(drbd_progress_bar);
