// SPDX-License-Identifier: GPL-2.0-only
/*
 * Resync and online verify rate control
 *
 * A resync should use the spare bandwidth of network and disks without filling
 * buffers that delay application I/O. The bandwidth is unknown, so the
 * controller regulates the amount in flight: each turn requests what was
 * answered in the previous one, plus a correction towards the configured fill
 * or delay target. Replies lag by a round trip, and correcting the whole
 * difference each turn would overshoot. So each correction is spread over the
 * turns of the plan, and planned corrections count as already made.
 *
 * Inputs are clamped to values beyond any real device, so that the sums cannot
 * overflow.
 */

#include <linux/export.h>
#include <linux/kernel.h>
#include <linux/limits.h>
#include <linux/math64.h>
#include <linux/minmax.h>
#include <linux/string.h>

#include "resync_ctrl.h"

/* Sectors per turn: 32 GiB in 100 ms */
#define MOST_SECTORS	(32U << 21)

#define SECOND_NS	1000000000ULL
#define TURNS_PER_SECOND (1000 / DRBD_RESYNC_TURN_MS)
#define SHIFT_4K	12

/* Up to this many application sectors still count as idle. */
#define IDLE_SECTORS	64

/* Call when a resync or verify starts and when c-plan-ahead changes. */
void drbd_resync_plan_reset(struct drbd_resync_plan *plan, u32 turns)
{
	memset(plan, 0, sizeof(*plan));
	plan->nr = min_t(u32, turns, DRBD_RESYNC_PLAN_MAX);
}
EXPORT_SYMBOL_GPL(drbd_resync_plan_reset);

/* Sectors that should be in flight */
static s32 wanted(const struct drbd_resync_plan *plan,
		  const struct drbd_resync_options *options, u32 answered, u32 in_flight,
		  u64 elapsed)
{
	u64 want;

	if (!answered && !in_flight)
		want = div_u64((u64)options->resync_rate * 2, TURNS_PER_SECOND) * plan->nr;
	else if (options->c_fill_target)
		want = options->c_fill_target;
	else
		want = div_u64((u64)answered * min(options->c_delay_target, 100U) *
			       (SECOND_NS / 10), (u32)elapsed);
	return min_t(u64, want, MOST_SECTORS);
}

/* Run the controller for one turn; @plan must span at least one. */
void drbd_resync_plan_turn(struct drbd_resync_plan *plan,
			   const struct drbd_resync_options *options,
			   const struct drbd_resync_input *input, struct drbd_resync_step *step)
{
	u32 elapsed = clamp(input->elapsed, 1ULL, SECOND_NS);
	u64 answered = min(input->answered, MOST_SECTORS);
	s32 in_flight = min(input->in_flight, MOST_SECTORS);
	s32 request;
	int i;

	if (elapsed < DRBD_RESYNC_TURN_NS)
		answered = div_u64(answered * DRBD_RESYNC_TURN_NS, elapsed);
	step->answered = min_t(u64, answered, MOST_SECTORS);
	step->want = wanted(plan, options, step->answered, in_flight, elapsed);
	step->correction = step->want - in_flight - plan->total;
	step->each = step->correction / plan->nr;
	for (i = 0; i < plan->nr; i++)
		plan->entry[i] += step->each;
	plan->total += (s64)step->each * plan->nr;

	step->now = plan->entry[plan->head];
	plan->entry[plan->head] = 0;
	plan->head = (plan->head + 1) % plan->nr;
	plan->total -= step->now;

	request = max(step->answered + step->now, 0);
	step->request = request;
	/* Convert KiB/s to sectors per turn. */
	if (options->c_max_rate)
		step->request = min(step->request,
				    (u32)div_u64((u64)options->c_max_rate * 2, TURNS_PER_SECOND));
}
EXPORT_SYMBOL_GPL(drbd_resync_plan_turn);

static u32 rate_of(u32 blocks4k)
{
	return blocks4k * 4 * TURNS_PER_SECOND;
}

static void set_budget(u32 blocks4k, const struct drbd_resync_options *options, u32 in_flight,
		       const struct drbd_resync_limits *limits,
		       struct drbd_resync_budget *budget)
{
	u64 sectors = (u64)options->max_buffers * (limits->page_size >> DRBD_SECTOR_SHIFT);
	u64 room = sectors > in_flight ? sectors - in_flight : 0;
	u32 unit = 1U << (max(limits->own_shift, limits->peer_shift) - SHIFT_4K);

	if (room < (u64)blocks4k * 8)
		blocks4k = room / 8;
	budget->blocks4k = round_up(blocks4k, unit);
	budget->rate = rate_of(budget->blocks4k);
	budget->blocks = budget->blocks4k >> (limits->own_shift - SHIFT_4K);
}

/*
 * Limit @request (sectors) by max-buffers and round it up to the larger of the
 * two bitmap block sizes, as less would never clear a bit in the coarser
 * bitmap. The rounding may exceed the limits by less than one block.
 */
void drbd_resync_budget(u32 request, const struct drbd_resync_options *options, u32 in_flight,
			const struct drbd_resync_limits *limits,
			struct drbd_resync_budget *budget)
{
	set_budget(request / 8, options, in_flight, limits, budget);
}
EXPORT_SYMBOL_GPL(drbd_resync_budget);

/* The budget of the next turn, from the controller or the fixed rate */
void drbd_resync_number(struct drbd_resync_plan *plan,
			const struct drbd_resync_options *options,
			const struct drbd_resync_input *input,
			const struct drbd_resync_limits *limits,
			struct drbd_resync_budget *budget)
{
	struct drbd_resync_step step;

	if (!plan->nr) {
		set_budget(options->resync_rate / (4 * TURNS_PER_SECOND), options,
			   input->in_flight, limits, budget);
		return;
	}
	drbd_resync_plan_turn(plan, options, input, &step);
	drbd_resync_budget(step.request, options, input->in_flight, limits, budget);
}
EXPORT_SYMBOL_GPL(drbd_resync_number);

/*
 * Ticks from the start of this turn to the next one. A turn that requested only
 * @done of @number blocks is shortened in proportion, unless it was @cut_short
 * by failed requests.
 */
u32 drbd_resync_next_turn(u32 turn, u32 done, u32 number, bool cut_short)
{
	if (!done || done >= number || cut_short)
		return turn;
	return div_u64((u64)turn * done, number);
}
EXPORT_SYMBOL_GPL(drbd_resync_next_turn);

/*
 * All requests were answered early. Returns the ticks until the next turn
 * should start, or -EAGAIN to leave the timer alone.
 *
 * Otherwise the disks would idle after a turn of a few small requests. Requests
 * below the maximum size are weighted up for their overhead. A fixed rate is a
 * limit too: each turn requests a tenth of it, so turns must not follow as fast
 * as the peer replies.
 */
int drbd_resync_early_turn(const struct drbd_resync_early *early)
{
	u32 rate = min_not_zero(early->c_max_rate, early->fixed_rate);
	u32 turn = early->hz / TURNS_PER_SECOND;
	/* Round up, so that a single sector counts. */
	u32 kib = DIV_ROUND_UP(min(early->answered, MOST_SECTORS), 2);
	u64 interval = 0;
	u32 cost;

	if (!kib || early->answered < early->in_flight)
		return -EAGAIN;
	if (early->target && early->unsuccessful)
		return -EAGAIN;
	if (kib < rate / TURNS_PER_SECOND / 2 && early->elapsed < turn / 2)
		return 0;
	cost = kib * max(1U, early->max_bio_size / kib);
	if (rate)
		interval = div_u64((u64)cost * early->hz, rate);
	if (interval <= early->elapsed)
		return 0;
	if (interval < turn)
		return interval - early->elapsed;
	return -EAGAIN;
}
EXPORT_SYMBOL_GPL(drbd_resync_early_turn);

/*
 * Must a resync request yield to application I/O? @events_last keeps
 * @load->events from the last time that applications were busy.
 */
bool drbd_resync_throttle(u32 c_min_rate, const struct drbd_resync_load *load,
			  s64 *events_last)
{
	s64 done;

	if (!c_min_rate)
		return false;
	if (!load->al_active && load->events - *events_last <= IDLE_SECTORS)
		return false;
	*events_last = load->events;
	/* Don't throttle a resync that is losing ground. */
	if (load->done <= 0)
		return false;
	done = min(load->done, S64_MAX >> 20) << (load->shift - 10);
	return div_u64(done, max(load->seconds, 1U)) > c_min_rate;
}
EXPORT_SYMBOL_GPL(drbd_resync_throttle);
