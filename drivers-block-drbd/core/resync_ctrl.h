/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Resync and online verify rate control; the caller serializes access
 */
#ifndef DRBD_CORE_RESYNC_CTRL_H
#define DRBD_CORE_RESYNC_CTRL_H

#include "types.h"

/* Controller interval, called a turn */
#define DRBD_RESYNC_TURN_MS	100
#define DRBD_RESYNC_TURN_NS	100000000

/* Maximum of c-plan-ahead, in turns */
#define DRBD_RESYNC_PLAN_MAX	300

/**
 * struct drbd_resync_options - resync rate options of a peer device
 * @resync_rate: initial rate in KiB/s; the fixed rate if @c_plan_ahead is 0
 * @c_plan_ahead: turns to plan ahead, 0 for a fixed rate
 * @c_delay_target: target delay from request to reply, in 0.1 s
 * @c_fill_target: target sectors in flight, 0 to use @c_delay_target
 * @c_max_rate: in KiB/s, 0 for no limit
 * @c_min_rate: KiB/s left to the resync while applications are busy, 0 for no
 *	throttling
 * @max_buffers: maximum pages in flight
 */
struct drbd_resync_options {
	u32 resync_rate;
	u32 c_plan_ahead;
	u32 c_delay_target;
	u32 c_fill_target;
	u32 c_max_rate;
	u32 c_min_rate;
	u32 max_buffers;
};

/**
 * struct drbd_resync_plan - corrections planned for the coming turns
 * @nr: number of turns it spans
 * @head: index of the next turn in @entry
 * @total: sum of the first @nr of @entry
 * @entry: for each turn, sectors to request in addition to those answered
 */
struct drbd_resync_plan {
	u16 nr;
	u16 head;
	s64 total;
	s32 entry[DRBD_RESYNC_PLAN_MAX];
};

/**
 * struct drbd_resync_input - what happened since the last turn
 * @answered: sectors of the requests that were answered
 * @in_flight: sectors of the outstanding requests
 * @elapsed: nanoseconds since the last turn
 */
struct drbd_resync_input {
	u32 answered;
	u32 in_flight;
	u64 elapsed;
};

/**
 * struct drbd_resync_step - intermediate results of a turn, all in sectors
 * @answered: sectors answered, scaled to a whole turn if it was a short one
 * @want: sectors that should be in flight
 * @correction: the part of the shortfall that is not planned yet
 * @each: its share per turn
 * @now: correction applied in this turn
 * @request: result, sectors to request
 */
struct drbd_resync_step {
	s32 answered;
	s32 want;
	s32 correction;
	s32 each;
	s32 now;
	u32 request;
};

/* Page size in bytes; log2 of the local and the peer's bytes per bitmap bit */
struct drbd_resync_limits {
	u32 page_size;
	u8 own_shift;
	u8 peer_shift;
};

/**
 * struct drbd_resync_budget - amount to request in a turn
 * @blocks4k: in units of 4 KiB
 * @rate: the resulting rate in KiB/s, for user space
 * @blocks: in local bitmap blocks
 */
struct drbd_resync_budget {
	u32 blocks4k;
	u32 rate;
	u32 blocks;
};

/**
 * struct drbd_resync_early - input of drbd_resync_early_turn()
 * @target: a resync as target rather than an online verify
 * @unsuccessful: a request of the turn was cancelled or could not be made
 * @answered: sectors answered since the last turn
 * @in_flight: sectors that were in flight
 * @elapsed: clock ticks since the last turn
 * @hz: clock ticks per second
 * @c_max_rate: option c-max-rate, in KiB/s
 * @max_bio_size: largest request, in KiB
 * @fixed_rate: option resync-rate if the controller is off, else 0
 */
struct drbd_resync_early {
	bool target;
	bool unsuccessful;
	u32 answered;
	u32 in_flight;
	u32 elapsed;
	u32 hz;
	u32 c_max_rate;
	u32 max_bio_size;
	u32 fixed_rate;
};

/**
 * struct drbd_resync_load - application load on the backing device
 * @events: sectors read and written, excluding resync and verify
 * @al_active: the activity log has extents in use
 * @done: local bitmap blocks resynced since a recent mark; may be negative
 * @seconds: age of that mark
 * @shift: log2 of the local bytes per bit
 */
struct drbd_resync_load {
	s64 events;
	bool al_active;
	s64 done;
	u32 seconds;
	u8 shift;
};

void drbd_resync_plan_reset(struct drbd_resync_plan *plan, u32 turns);
void drbd_resync_plan_turn(struct drbd_resync_plan *plan,
			   const struct drbd_resync_options *options,
			   const struct drbd_resync_input *input, struct drbd_resync_step *step);
void drbd_resync_budget(u32 request, const struct drbd_resync_options *options, u32 in_flight,
			const struct drbd_resync_limits *limits,
			struct drbd_resync_budget *budget);
void drbd_resync_number(struct drbd_resync_plan *plan,
			const struct drbd_resync_options *options,
			const struct drbd_resync_input *input,
			const struct drbd_resync_limits *limits,
			struct drbd_resync_budget *budget);
u32 drbd_resync_next_turn(u32 turn, u32 done, u32 number, bool cut_short);
int drbd_resync_early_turn(const struct drbd_resync_early *early);
bool drbd_resync_throttle(u32 c_min_rate, const struct drbd_resync_load *load,
			  s64 *events_last);

#endif
