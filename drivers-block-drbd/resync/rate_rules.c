// SPDX-License-Identifier: GPL-2.0-only
/*
 * Rules for the scheduling and the pace of resyncs
 *
 * A resync should use the spare bandwidth of network and disks without filling
 * buffers that delay application I/O. The bandwidth is unknown, so the
 * controller regulates the amount in flight: each tick requests what was
 * answered in the previous one, plus a correction towards the configured fill
 * or delay target. Replies lag by a round trip, and correcting the whole
 * difference each tick would overshoot. So each correction is spread over the
 * ticks of the plan, and planned corrections count as already made.
 *
 * max-buffers limits what is in flight, not the rate: if it cuts a tick short,
 * the next one follows while the rest of the requests keep the link busy.
 *
 * Inputs are clamped to values beyond any real device, so that the sums cannot
 * overflow.
 */

#include <linux/bitops.h>
#include <linux/bsearch.h>
#include <linux/bits.h>
#include <linux/errno.h>
#include <linux/limits.h>
#include <linux/math.h>
#include <linux/math64.h>
#include <linux/minmax.h>
#include <linux/string.h>

#include "../state/vector_rules.h"
#include "rate_rules.h"

/* Sectors per tick: 32 GiB in 100 ms */
#define MAX_TICK_SECTORS	(32U << 21)

#define SECOND_NS	1000000000ULL
#define TICKS_PER_SECOND (1000 / DRBD_RESYNC_TICK_MS)
#define SHIFT_4K	12

/* Call when a resync or verify starts and when c-plan-ahead changes. */
void drbd_resync_plan_reset(struct drbd_resync_plan *plan, u32 ticks)
{
	memset(plan, 0, sizeof(*plan));
	plan->nr = min_t(u32, ticks, DRBD_RESYNC_PLAN_MAX);
}

/* Sectors that should be in flight */
static s32 resync_target_in_flight(const struct drbd_resync_plan *plan,
				   const struct drbd_peer_device_conf *conf,
				   u32 answered, u32 in_flight, u64 elapsed)
{
	u64 rate = (u64)conf->resync_rate * 2;
	u64 delay = min(conf->c_delay_target, 100U) * (SECOND_NS / 10);
	u64 want;

	if (!answered && !in_flight)
		want = div_u64(rate, TICKS_PER_SECOND) * plan->nr;
	else if (conf->c_fill_target)
		want = conf->c_fill_target;
	else
		want = div_u64(answered * delay, (u32)elapsed);
	return min_t(u64, want, MAX_TICK_SECTORS);
}

/*
 * Run the controller for one tick; @plan must span at least one. Returns the
 * sectors to request, and in @want those that should be in flight.
 */
u32 drbd_resync_plan_tick(struct drbd_resync_plan *plan,
			  const struct drbd_peer_device_conf *conf,
			  const struct drbd_resync_input *input, s32 *want)
{
	u32 elapsed = clamp(input->elapsed, 1ULL, SECOND_NS);
	u64 answered = min(input->answered, MAX_TICK_SECTORS);
	s32 in_flight = min(input->in_flight, MAX_TICK_SECTORS);
	s32 correction, now;
	u32 request;
	int i;

	if (elapsed < DRBD_RESYNC_TICK_NS) {
		answered = div_u64(answered * DRBD_RESYNC_TICK_NS, elapsed);
		elapsed = DRBD_RESYNC_TICK_NS;
	}
	answered = min_t(u64, answered, MAX_TICK_SECTORS);
	*want = resync_target_in_flight(plan, conf, answered, in_flight,
					elapsed);
	correction = (s32)(*want - in_flight - plan->total) / plan->nr;
	for (i = 0; i < plan->nr; i++)
		plan->entry[i] += correction;
	plan->total += (s64)correction * plan->nr;

	now = plan->entry[plan->head];
	plan->entry[plan->head] = 0;
	plan->head = (plan->head + 1) % plan->nr;
	plan->total -= now;

	request = max((s32)answered + now, 0);
	if (!conf->c_max_rate)
		return request;
	/* Convert KiB/s to sectors per tick. */
	return min(request, conf->c_max_rate / (TICKS_PER_SECOND / 2));
}

/*
 * The budget of the next tick, from the controller or the fixed rate. It is
 * limited by max-buffers and then rounded up to the larger of the two bitmap
 * block sizes, as less would never clear a bit in the coarser bitmap.
 */
void drbd_resync_tick_budget(struct drbd_resync_plan *plan,
			     const struct drbd_peer_device_conf *conf,
			     const struct drbd_resync_input *input,
			     struct drbd_resync_budget *budget)
{
	u32 rate = plan->nr ? conf->c_max_rate : conf->resync_rate;
	u8 shift = max(input->own_shift, input->peer_shift);
	u32 blocks4k = rate / (4 * TICKS_PER_SECOND);
	u64 limit = input->max_in_flight;
	u64 room = limit > input->in_flight ? limit - input->in_flight : 0;
	s32 want = S32_MAX;

	if (plan->nr)
		blocks4k = drbd_resync_plan_tick(plan, conf, input, &want) / 8;
	/* A rate below one block per tick must not stall. */
	if (!blocks4k && !input->in_flight)
		blocks4k = 1;
	*budget = (struct drbd_resync_budget) {};
	if (room < (u64)blocks4k * 8) {
		blocks4k = room / 8;
		/* Don't keep more in flight than the controller aims at. */
		budget->refill_level = min_t(u64, limit / 2, max(want, 1));
	}
	blocks4k = round_up(blocks4k, 1U << (shift - SHIFT_4K));
	budget->rate = blocks4k * 4 * TICKS_PER_SECOND;
	budget->blocks = blocks4k >> (input->own_shift - SHIFT_4K);
	if (budget->refill_level && rate)
		budget->refill_ns =
			min_t(u64, DRBD_RESYNC_TICK_NS,
			      div_u64(4 * SECOND_NS * blocks4k, rate));
}

/*
 * Milliseconds from the start of this tick to the next one. A tick that
 * requested @done instead of @budget blocks is scaled in proportion, unless it
 * was @cut_short by failed requests.
 */
u32 drbd_resync_next_tick(u32 done, u32 budget, bool cut_short)
{
	if (!done || !budget || cut_short)
		return DRBD_RESYNC_TICK_MS;
	return div_u64((u64)DRBD_RESYNC_TICK_MS * done, budget);
}

/*
 * All requests, of @answered sectors, were answered @elapsed jiffies into the
 * tick. Returns the jiffies until the next one should start, or -EAGAIN to
 * leave the timer alone. @rate is the limit in KiB/s, or 0. Not for a tick that
 * max-buffers has limited: &drbd_resync_budget.refill_ns applies to that.
 *
 * Without this, the disks would idle after a tick of a few small requests.
 * A total below the maximum request size, @max_kib, counts as about that much.
 */
int drbd_resync_early_tick(u32 answered, u32 elapsed, u32 hz, u32 rate,
			   u32 max_kib)
{
	u32 tick = hz / TICKS_PER_SECOND;
	/* Round up, so that a single sector counts. */
	u32 kib = DIV_ROUND_UP(min(answered, MAX_TICK_SECTORS), 2);
	u64 interval = 0;
	u32 cost;

	if (!kib)
		return -EAGAIN;
	/* Less than half of the rate's share, in less than half of the tick */
	if (kib < rate / TICKS_PER_SECOND / 2 && elapsed < tick / 2)
		return 0;
	cost = kib * max(1U, max_kib / kib);
	if (rate)
		interval = div_u64((u64)cost * hz, rate);
	if (interval <= elapsed)
		return 0;
	if (interval < tick)
		return interval - elapsed;
	return -EAGAIN;
}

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

/* Largest naturally aligned request at @pos, both in units of 1 << @shift */
u32 drbd_resync_align_limit(u64 pos, unsigned int shift)
{
	u32 most = 1U << (DRBD_RESYNC_MAX_SHIFT - shift);
	u32 within = pos & (most - 1);

	return within ? within & -within : most;
}

/* Round @units (below 2^62) to the nearest power of two; ties round up. */
u64 drbd_resync_round_budget(u64 units)
{
	u64 below;

	if (!units)
		return 0;
	below = 1ULL << (fls64(units) - 1);
	return (units - below) * 2 >= below ? below * 2 : below;
}

/*
 * Request size in bytes for a thin resync, or 0 for none. @configured is
 * rs-discard-granularity; the others are backing device limits in bytes.
 * Requests are naturally aligned, so the result is a power of two.
 */
u32 drbd_resync_discard_granularity(u32 configured, u32 granularity,
				    u64 max_discard)
{
	u32 size;

	if (!configured || !max_discard)
		return 0;
	granularity = max(granularity, 512U);
	size = min3((u64)DIV_ROUND_UP_ULL(configured, granularity) *
		    granularity, max_discard, (u64)DRBD_RESYNC_MAX_SIZE);
	if (size < granularity && granularity % size)
		return 0;
	return 1U << (fls(size) - 1);
}

static u64 scan_nr_bits(const struct drbd_resync_scan *scan)
{
	unsigned int shift = scan->own_shift - DRBD_SECTOR_SHIFT;

	return (scan->capacity + BIT_ULL(shift) - 1) >> shift;
}

static unsigned int scan_unit_shift(const struct drbd_resync_scan *scan)
{
	return max(scan->own_shift, scan->peer_shift);
}

/* Local bitmap blocks per request unit */
static u32 blocks_per_unit(const struct drbd_resync_scan *scan)
{
	return 1U << (scan_unit_shift(scan) - scan->own_shift);
}

/* Size of a thin request in bytes, at least one unit; 0 if there are none */
static u32 scan_granule(const struct drbd_resync_scan *scan)
{
	return round_up(scan->discard_granularity, 1U << scan_unit_shift(scan));
}

/* Number of units from @bit on that form one request */
static u32 resync_request_units(const struct drbd_resync_scan *scan, u64 bit,
				u64 budget)
{
	unsigned int shift = scan_unit_shift(scan);
	u32 k = blocks_per_unit(scan);
	u64 from, next, end;
	u32 limit;

	limit = drbd_resync_align_limit(bit >> (shift - scan->own_shift),
					shift);
	limit = min(limit, scan->max_size >> shift);
	limit = min_t(u64, limit,
		      drbd_resync_round_budget(DIV_ROUND_UP_ULL(budget, k)));
	limit = min_not_zero(limit, scan_granule(scan) >> shift);
	end = min(bit + (u64)limit * k, scan_nr_bits(scan));
	/* Skip the units that are all set; of the next, any bit will do. */
	for (from = bit + k; from < end; from += k) {
		from = min(scan->find(scan->bitmap, from, end, false), end);
		if (from == end)
			break;
		from = round_down(from, (u64)k);
		next = min(from + k, end);
		if (scan->find(scan->bitmap, from, next, true) >= next)
			break;
	}
	return DIV_ROUND_UP((u32)(from - bit), k);
}

/*
 * Find the next request and advance the cursor; false if the tick is over.
 * If @throttled by application I/O, the cursor only skips what is in sync.
 */
bool drbd_resync_next_range(struct drbd_resync_scan *scan,
			    struct drbd_resync_tick *tick, bool throttled,
			    struct drbd_resync_range *range)
{
	unsigned int shift = scan->own_shift - DRBD_SECTOR_SHIFT;
	u64 bits = scan_nr_bits(scan);
	u32 blocks;
	u64 bit;

	if (tick->left <= 0)
		return false;
	bit = scan->find(scan->bitmap, min(scan->cursor, bits), bits, true);
	if (bit >= bits) {
		scan->cursor = bits;
		return false;
	}
	bit = round_down(bit, (u64)blocks_per_unit(scan));
	scan->cursor = bit;
	if (throttled)
		return false;
	/* Don't let requests shrink with the budget within one dirty area. */
	if (bit == tick->end && tick->left < tick->last_blocks)
		return false;

	/* The budget does not cut a thin request short. */
	blocks = max_t(u32, tick->left, scan_granule(scan) >> scan->own_shift);
	blocks = resync_request_units(scan, bit, blocks) *
		 blocks_per_unit(scan);
	range->bit = bit;
	range->sector = bit << shift;
	range->size = min((u64)blocks << shift,
			  scan->capacity - range->sector) << DRBD_SECTOR_SHIFT;
	range->thin = range->size == scan_granule(scan);
	scan->cursor = min(bit + blocks, bits);
	tick->left -= blocks;
	tick->requested += blocks;
	tick->end = bit + blocks;
	tick->last_blocks = blocks;
	return true;
}

/*
 * Scheduling of resyncs across the devices of a node
 *
 * Volumes often share a disk or a link, where concurrent resyncs are slower
 * than sequential ones. The administrator can order them with resync-after or
 * limit their number.
 *
 * Dependencies form chains of minors, and a device waits for all its
 * predecessors. Pausing one device can pause others earlier in the table, so
 * passes repeat until nothing changes. A run only sets or only clears flags,
 * which bounds the passes by the number of devices.
 */

static int resync_cmp_minor(const void *minor, const void *entry)
{
	const struct drbd_order_device *device = entry;

	return *(const s32 *)minor - device->minor;
}

/* Index of @minor if it has a disk; otherwise @nr, which ends a chain */
static u32 resync_find_minor(const struct drbd_order_device *devices, u32 nr,
			     s32 minor)
{
	const struct drbd_order_device *device;

	if (minor == DRBD_RESYNC_AFTER_NONE || !nr)
		return nr;
	device = bsearch(&minor, devices, nr, sizeof(*devices),
			 resync_cmp_minor);
	return device && device->has_disk ? device - devices : nr;
}

/* May @minor resync after @after? Returns -ELOOP for a dependency cycle. */
int drbd_resync_after_check(const struct drbd_order_device *devices, u32 nr,
			    s32 minor, s32 after)
{
	u32 steps, at;

	if (after < DRBD_RESYNC_AFTER_NONE)
		return -EINVAL;
	/* More steps than devices means a cycle among the others. */
	for (steps = 0; steps <= nr; steps++) {
		if (after == minor)
			return -ELOOP;
		at = resync_find_minor(devices, nr, after);
		if (at == nr)
			return 0;
		after = devices[at].after;
	}
	return -ELOOP;
}

/* Does @device block the devices that depend on it? */
static bool resync_blocks_dependents(const struct drbd_order_device *device)
{
	u32 i;

	for (i = 0; i < device->nr_peers; i++) {
		const struct drbd_order_peer *peer = &device->peers[i];

		if (drbd_repl_in_resync(peer->repl) ||
		    peer->pause &
		    (DRBD_PAUSE_DEPENDENCY | DRBD_PAUSE_PEER | DRBD_PAUSE_USER))
			return true;
	}
	return false;
}

/* Is the device at index @device free of blocking predecessors? */
bool drbd_resync_may_run(const struct drbd_order_device *devices, u32 nr,
			 u32 device)
{
	s32 after = devices[device].after;
	u32 steps, at;

	for (steps = 0; steps < nr; steps++) {
		at = resync_find_minor(devices, nr, after);
		if (at == nr)
			return true;
		if (resync_blocks_dependents(&devices[at]))
			return false;
		if (devices[at].unblocked)
			return true;
		after = devices[at].after;
	}
	return true;
}

/*
 * The device at index @at may run, and so may its predecessors. Note that, or a
 * long chain would be walked once for each of its members. It stays true while
 * flags are cleared, or set only for devices that may not run.
 */
static void resync_note_unblocked(struct drbd_order_device *devices, u32 nr,
				  u32 at)
{
	while (at < nr && !devices[at].unblocked) {
		devices[at].unblocked = true;
		at = resync_find_minor(devices, nr, devices[at].after);
	}
}

/* Set or clear the pause @reason of @device; returns true if that is new. */
static bool resync_set_pause(struct drbd_order_device *device, u8 reason,
			     bool set)
{
	bool changed = false;
	u32 i;

	for (i = 0; i < device->nr_peers; i++) {
		struct drbd_order_peer *peer = &device->peers[i];
		bool applies = reason == DRBD_PAUSE_PARALLEL ?
			       drbd_repl_is_sync(peer->repl) :
			       peer->repl != DRBD_R_OFF;

		if (!!(peer->pause & reason) == set || (set && !applies))
			continue;
		peer->pause ^= reason;
		device->changed = true;
		changed = true;
	}
	return changed;
}

/*
 * With @set, set DRBD_PAUSE_DEPENDENCY where needed: after a resync started or
 * paused, or the configuration changed. Otherwise clear it where possible:
 * after one ended or resumed, or a device was removed.
 */
void drbd_resync_after_apply(struct drbd_order_device *devices, u32 nr,
			     bool set)
{
	bool changed;
	u32 i;

	do {
		changed = false;
		for (i = 0; i < nr; i++) {
			bool may_run = drbd_resync_may_run(devices, nr, i);

			if (may_run)
				resync_note_unblocked(devices, nr, i);
			if (may_run == set)
				continue;
			changed |= resync_set_pause(&devices[i],
						    DRBD_PAUSE_DEPENDENCY, set);
		}
	} while (changed);
	for (i = 0; i < nr; i++)
		devices[i].unblocked = false;
}

/*
 * Is the resync with @peer paused, but only by its flags? An Inconsistent
 * source waits for its own resync, and must leave its turn to others.
 */
static bool resync_paused_by_flags(const struct drbd_order_device *device,
				   const struct drbd_order_peer *peer)
{
	return peer->repl == DRBD_R_PAUSED_SYNC_T ||
	       (peer->repl == DRBD_R_PAUSED_SYNC_S && !device->inconsistent);
}

/*
 * Does @device count against the limit? A resume and DRBD_PAUSE_PARALLEL take
 * effect with the flags, any other pause only once the state shows it.
 */
static bool resync_counts_as_running(const struct drbd_order_device *device)
{
	u32 i;

	for (i = 0; i < device->nr_peers; i++) {
		const struct drbd_order_peer *peer = &device->peers[i];

		if (drbd_repl_is_verify(peer->repl) ||
		    (resync_paused_by_flags(device, peer) && !peer->pause))
			return true;
		if ((peer->repl == DRBD_R_SYNC_SOURCE ||
		     peer->repl == DRBD_R_SYNC_TARGET) &&
		    !(peer->pause & DRBD_PAUSE_PARALLEL))
			return true;
	}
	return false;
}

static bool resync_waits_for_limit(const struct drbd_order_device *device)
{
	u32 i;

	for (i = 0; i < device->nr_peers; i++)
		if (resync_paused_by_flags(device, &device->peers[i]) &&
		    device->peers[i].pause == DRBD_PAUSE_PARALLEL)
			return true;
	return false;
}

static bool device_has_repl(const struct drbd_order_device *device,
			    bool (*match)(enum drbd_repl repl))
{
	u32 i;

	for (i = 0; i < device->nr_peers; i++)
		if (match(device->peers[i].repl))
			return true;
	return false;
}

static u32 resync_count_running(const struct drbd_order_device *devices, u32 nr)
{
	u32 taken = 0;
	u32 i;

	for (i = 0; i < nr; i++)
		taken += resync_counts_as_running(&devices[i]);
	return taken;
}

/*
 * Does @limit (0 for none) allow the device at index @device to start a resync?
 * If not, it starts with DRBD_PAUSE_PARALLEL.
 */
bool drbd_resync_admit(const struct drbd_order_device *devices, u32 nr,
		       u32 device, u32 limit)
{
	return !limit || resync_counts_as_running(&devices[device]) ||
	       resync_count_running(devices, nr) < limit;
}

static bool resource_resyncs(const struct drbd_order_device *devices, u32 nr,
			     unsigned long resource)
{
	u32 i;

	for (i = 0; i < nr; i++)
		if (devices[i].resource == resource &&
		    resync_counts_as_running(&devices[i]))
			return true;
	return false;
}

/* Next device to resume, preferring resources that are already resyncing */
static u32 resync_next_waiting(const struct drbd_order_device *devices, u32 nr)
{
	u32 other = nr;
	u32 i;

	for (i = 0; i < nr; i++) {
		if (!resync_waits_for_limit(&devices[i]))
			continue;
		if (resource_resyncs(devices, nr, devices[i].resource))
			return i;
		if (other == nr)
			other = i;
	}
	return other;
}

/*
 * Enforce the @limit on parallel resyncs (0 for none) after it was changed, or
 * after a resync or verify ended or paused. Only devices that can actually run
 * are resumed; a verify cannot be paused.
 */
void drbd_resync_parallel(struct drbd_order_device *devices, u32 nr, u32 limit)
{
	u32 taken = resync_count_running(devices, nr);
	u32 i;

	for (i = 0; i < nr && limit && taken > limit; i++) {
		if (!resync_counts_as_running(&devices[i]) ||
		    device_has_repl(&devices[i], drbd_repl_is_verify))
			continue;
		resync_set_pause(&devices[i], DRBD_PAUSE_PARALLEL, true);
		taken--;
	}
	for (i = 0; i < nr; i++)
		if (!limit || resync_counts_as_running(&devices[i]) ||
		    !device_has_repl(&devices[i], drbd_repl_is_sync))
			resync_set_pause(&devices[i], DRBD_PAUSE_PARALLEL,
					 false);
	while (limit && taken < limit &&
	       (i = resync_next_waiting(devices, nr)) < nr) {
		resync_set_pause(&devices[i], DRBD_PAUSE_PARALLEL, false);
		taken++;
	}
}

/*
 * Progress of a resync or online verify
 *
 * A ring of marks covers roughly the last 20 seconds. User space and the resync
 * throttle compare against an old and a recent mark, which is more current than
 * the overall average and steadier than the last sample. Writes can add blocks
 * faster than the resync removes them, so differences are signed.
 */

/* Above any real device; keeps the products below within 64 bits. */
#define MAX_BLOCKS	BIT_ULL(40)
#define MAX_SECONDS	BIT_ULL(23)

#define BAR_CELLS	20

static const struct drbd_progress_mark *old_mark(const struct drbd_progress *p)
{
	return &p->marks[(p->last + 2) % DRBD_PROGRESS_MARKS];
}

static const struct drbd_progress_mark *
recent_mark(const struct drbd_progress *p)
{
	return &p->marks[(p->last + DRBD_PROGRESS_MARKS - 1) %
			 DRBD_PROGRESS_MARKS];
}

static u64 sub_or_zero(u64 now, u64 then)
{
	return now > then ? now - then : 0;
}

static s32 progress_seconds(u64 ms)
{
	return clamp(div_u64(ms, 1000), 1ULL, MAX_SECONDS);
}

static s64 progress_blocks_done(u64 before, u64 after)
{
	return (s64)min(before, MAX_BLOCKS) - (s64)min(after, MAX_BLOCKS);
}

/* Multiply, as left-shifting a negative number is undefined. */
static s64 to_sectors(s64 blocks, unsigned int shift)
{
	return blocks * (1LL << (shift - DRBD_SECTOR_SHIFT));
}

static u64 paused_until(const struct drbd_progress *p, u64 now)
{
	return p->paused +
	       (p->is_paused ? sub_or_zero(now, p->pause_start) : 0);
}

static void progress_restart_marks(struct drbd_progress *p, u64 left, u64 now)
{
	int i;

	for (i = 0; i < DRBD_PROGRESS_MARKS; i++) {
		p->marks[i].time = now;
		p->marks[i].left = left;
	}
	p->last = 0;
}

void drbd_progress_start(struct drbd_progress *p, u64 blocks, u64 now)
{
	memset(p, 0, sizeof(*p));
	p->total = blocks;
	p->start = now;
	progress_restart_marks(p, blocks, now);
}

/*
 * Add a mark if one is due, and return true so that user space is notified. No
 * marks are added without progress, so their age reveals a stall.
 */
bool drbd_progress_add_mark(struct drbd_progress *p, u64 left, u64 now)
{
	const struct drbd_progress_mark *newest = &p->marks[p->last];

	if (p->is_paused || newest->left == left ||
	    sub_or_zero(now, newest->time) < DRBD_PROGRESS_MARK_MS)
		return false;
	p->last = (p->last + 1) % DRBD_PROGRESS_MARKS;
	p->marks[p->last].time = now;
	p->marks[p->last].left = left;
	return true;
}

void drbd_progress_pause(struct drbd_progress *p, u64 now)
{
	if (p->is_paused)
		return;
	p->is_paused = true;
	p->pause_start = now;
}

void drbd_progress_resume(struct drbd_progress *p, u64 left, u64 now)
{
	if (!p->is_paused)
		return;
	p->paused = paused_until(p, now);
	p->is_paused = false;
	progress_restart_marks(p, left, now);
}

/*
 * Blocks left for bitmap weight @weight. Failed blocks stay out of sync but are
 * not retried; an application write may have cleared them since.
 */
u64 drbd_progress_left(const struct drbd_progress *p, u64 weight)
{
	return sub_or_zero(weight, p->failed);
}

void drbd_progress_report(const struct drbd_progress *p, u64 left, u64 now,
			  unsigned int shift,
			  struct drbd_progress_report *report)
{
	memset(report, 0, sizeof(*report));
	if (!left)
		return;
	report->total = to_sectors(min(p->total, MAX_BLOCKS), shift);
	report->dt_start = sub_or_zero(now, p->start);
	report->paused = paused_until(p, now);
	report->dt0 = sub_or_zero(now, old_mark(p)->time);
	report->db0 = to_sectors(progress_blocks_done(old_mark(p)->left, left),
				 shift);
	report->dt1 = sub_or_zero(now, recent_mark(p)->time);
	report->db1 = to_sectors(progress_blocks_done(recent_mark(p)->left,
						      left), shift);
}

/* Rounds down: 1000 only if nothing is left. */
unsigned int drbd_progress_permille(const struct drbd_progress *p, u64 left)
{
	u64 total = min(p->total, MAX_BLOCKS);

	if (!left)
		return 1000;
	if (left >= total)
		return 0;
	return 1000 - (u32)div64_u64(left * 1000 + total - 1, total);
}

/* In KiB/s */
static s64 progress_rate(s64 blocks, u64 ms, unsigned int shift)
{
	return div_s64(blocks * (1LL << (shift - 10)), progress_seconds(ms));
}

/* KiB/s since old_mark(); negative if the resync is losing ground */
s64 drbd_progress_speed(const struct drbd_progress *p, u64 left, u64 now,
			unsigned int shift)
{
	const struct drbd_progress_mark *mark = old_mark(p);

	return progress_rate(progress_blocks_done(mark->left, left),
			     sub_or_zero(now, mark->time), shift);
}

/* Average speed in KiB/s, excluding pauses; may be negative */
s64 drbd_progress_average(const struct drbd_progress *p, u64 left, u64 now,
			  unsigned int shift)
{
	u64 active =
		sub_or_zero(sub_or_zero(now, p->start), paused_until(p, now));

	return progress_rate(progress_blocks_done(p->total, left), active,
			     shift);
}

/* Seconds to finish at drbd_progress_speed(), or DRBD_PROGRESS_NEVER */
u64 drbd_progress_eta(const struct drbd_progress *p, u64 left, u64 now)
{
	const struct drbd_progress_mark *mark = old_mark(p);
	s64 done = progress_blocks_done(mark->left, left);

	if (!left)
		return 0;
	if (done <= 0)
		return DRBD_PROGRESS_NEVER;
	return div64_u64(min(left, MAX_BLOCKS) *
			 progress_seconds(sub_or_zero(now, mark->time)), done);
}

bool drbd_progress_stalled(const struct drbd_progress *p, u64 now)
{
	return sub_or_zero(now, old_mark(p)->time) > DRBD_PROGRESS_STALLED_MS;
}

void drbd_progress_bar(unsigned int permille, char bar[DRBD_PROGRESS_BAR])
{
	unsigned int done = min(permille, 1000U) / (1000 / BAR_CELLS);
	unsigned int filled = done ? done - 1 : 0;
	char *at = bar;

	*at++ = '[';
	memset(at, '=', filled);
	at += filled;
	*at++ = '>';
	memset(at, '.', BAR_CELLS - done);
	at += BAR_CELLS - done;
	*at++ = ']';
	*at = 0;
}
