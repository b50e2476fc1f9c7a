/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Rate control, request selection, ordering and progress of resyncs
 */
#ifndef DRBD_RATE_RULES_H
#define DRBD_RATE_RULES_H

#include "../proto/names.h"
#include "../state/resync_types.h"

/* Controller interval */
#define DRBD_RESYNC_TICK_MS	100
#define DRBD_RESYNC_TICK_NS	100000000

/* Resync rate options of a peer device */
struct drbd_resync_options {
	/* initial rate in KiB/s; the fixed rate if @c_plan_ahead is 0 */
	u32 resync_rate;
	u32 c_plan_ahead;	/* ticks to plan ahead, 0 for a fixed rate */
	u32 c_delay_target; /* target delay from request to reply, in 0.1 s */
	/* target sectors in flight, 0 to use @c_delay_target */
	u32 c_fill_target;
	u32 c_max_rate;		/* in KiB/s, 0 for no limit */
	/*
	 * KiB/s left to the resync while applications are busy, 0 for no
	 * throttling
	 */
	u32 c_min_rate;
	u32 max_buffers;	/* maximum pages in flight */
};

/* What happened since the last tick */
struct drbd_resync_input {
	u32 answered;	/* sectors of the requests that were answered */
	u32 in_flight;	/* sectors of the outstanding requests */
	u64 elapsed;	/* nanoseconds since the last tick */
};

/* Intermediate results of a tick, all in sectors */
struct drbd_resync_step {
	/* sectors answered, scaled to a whole tick if it was a short one */
	s32 answered;
	s32 want;	/* sectors that should be in flight */
	s32 correction;	/* the part of the shortfall that is not planned yet */
	s32 each;	/* its share per tick */
	s32 now;	/* correction applied in this tick */
	u32 request;	/* result, sectors to request */
};

/* Page size in bytes; log2 of the local and the peer's bytes per bitmap bit */
struct drbd_resync_limits {
	u32 page_size;
	u8 own_shift;
	u8 peer_shift;
};

/* Amount to request in a tick */
struct drbd_resync_budget {
	u32 blocks4k;	/* in units of 4 KiB */
	u32 rate;	/* the resulting rate in KiB/s, for user space */
	u32 blocks;	/* in local bitmap blocks */
	/*
	 * If max-buffers was the limit, the next tick need not wait for the
	 * timer: it is due once at most @refill_level sectors are in flight,
	 * and the rate allows it after @refill_ns. Otherwise both are 0.
	 */
	u32 refill_level;
	u32 refill_ns;
};

/* Input of drbd_resync_early_tick() */
struct drbd_resync_early_input {
	bool target; /* a resync as target rather than an online verify */
	/* a request of the tick was cancelled or could not be made */
	bool unsuccessful;
	u32 answered;		/* sectors answered since the last tick */
	u32 in_flight;		/* sectors that were in flight */
	u32 elapsed;		/* jiffies since the last tick */
	u32 hz;			/* jiffies per second */
	u32 c_max_rate;		/* option c-max-rate, in KiB/s */
	u32 max_bio_size;	/* largest request, in KiB */
	/* option resync-rate if the controller is off, else 0 */
	u32 fixed_rate;
};

/* Application load on the backing device */
struct drbd_resync_load {
	s64 events; /* sectors read and written, excluding resync and verify */
	bool al_active;	/* the activity log has extents in use */
	/* local bitmap blocks resynced since a recent mark; may be negative */
	s64 done;
	u32 seconds;	/* age of that mark */
	u8 shift;	/* log2 of the local bytes per bit */
};

void drbd_resync_plan_reset(struct drbd_resync_plan *plan, u32 ticks);
void drbd_resync_plan_tick(struct drbd_resync_plan *plan,
			   const struct drbd_resync_options *options,
			   const struct drbd_resync_input *input,
			   struct drbd_resync_step *step);
void drbd_resync_budget(u32 request, const struct drbd_resync_options *options,
			u32 in_flight, const struct drbd_resync_limits *limits,
			struct drbd_resync_budget *budget);
void drbd_resync_tick_budget(struct drbd_resync_plan *plan,
			     const struct drbd_resync_options *options,
			     const struct drbd_resync_input *input,
			     const struct drbd_resync_limits *limits,
			     struct drbd_resync_budget *budget);
u32 drbd_resync_next_tick(u32 tick, u32 done, u32 number, bool cut_short);
int drbd_resync_early_tick(const struct drbd_resync_early_input *early);
bool drbd_resync_throttle(u32 c_min_rate, const struct drbd_resync_load *load,
			  s64 *events_last);

/* Bits and blocks below are those of the local bitmap. */

/* Largest request: 1 MiB */
#define DRBD_RESYNC_MAX_SHIFT	20
#define DRBD_RESYNC_MAX_SIZE	(1024U << 10)

/* Remaining budget of a tick */
struct drbd_resync_tick {
	s64 left; /* blocks; negative if requests were larger than planned */
	u64 requested;	/* blocks requested in this tick */
	u64 end;	/* bit after the last request of this tick */
	/* size of that request in blocks, 0 if there was none */
	u32 last_blocks;
};

/* A resync request */
struct drbd_resync_range {
	u64 bit;	/* first block */
	u64 sector;	/* first sector */
	u32 size;	/* in bytes */
	bool thin;	/* the peer may reply that the range is deallocated */
};

/* Outcome of looking for the next request */
enum drbd_resync_next {
	DRBD_RESYNC_REQUEST,	/* a request was found */
	DRBD_RESYNC_TICK_DONE,	/* enough for this tick */
	DRBD_RESYNC_END,	/* no bits are set after the cursor */
};

/* Input of drbd_resync_ready() */
struct drbd_resync_ready {
	bool has_disk;		/* there is a local disk */
	/* the source cancelled requests because it is Ahead */
	bool source_ahead;
	bool send_buffer_full;	/* more than half of the send buffer is used */
	/* a request was cancelled or could not be made since the last tick */
	bool unsuccessful;
	bool outstanding;	/* there are unanswered requests */
};

/* What to do in a tick */
enum drbd_resync_tick_action {
	DRBD_RESYNC_GO, /* clear the unsuccessful flag and request blocks */
	DRBD_RESYNC_SKIP,	/* try again next tick */
	/* submit complete merged discards, try again next tick */
	DRBD_RESYNC_DRAIN,
	DRBD_RESYNC_STOP,	/* no more ticks until the state changes */
};

enum drbd_resync_tick_action
drbd_resync_ready(const struct drbd_resync_ready *ready);
u32 drbd_resync_align_limit(u64 step, unsigned int shift);
u64 drbd_resync_round_budget(u64 steps);
u32 drbd_resync_discard_granularity(u32 configured, u32 granularity,
				    u64 max_discard);
void drbd_resync_tick_start(struct drbd_resync_tick *tick, u32 number,
			    const struct drbd_resync_scan *scan);
enum drbd_resync_next drbd_resync_next_range(struct drbd_resync_scan *scan,
					     struct drbd_resync_tick *tick,
					     bool throttled,
					     struct drbd_resync_range *range);
void drbd_resync_undo_range(struct drbd_resync_scan *scan,
			    struct drbd_resync_tick *tick,
			    const struct drbd_resync_range *range);

/*
 * The scheduling functions work on a table of all devices that the caller
 * builds. No device may change in the meantime.
 */

/* Reasons for pausing a resync */
#define DRBD_PAUSE_USER		1	/* local pause-sync */
#define DRBD_PAUSE_PEER		2	/* paused by the peer */
#define DRBD_PAUSE_DEPENDENCY	4	/* option resync-after */
#define DRBD_PAUSE_OTHER	8	/* resync on another connection */
#define DRBD_PAUSE_PARALLEL	16	/* max_parallel_resyncs */

/* Option resync-after: no dependency */
#define DRBD_NO_MINOR		(-1)

/* A peer device; @pause is a mask of DRBD_PAUSE_* reasons. */
struct drbd_order_peer {
	enum drbd_repl repl;
	u8 pause;
};

/* A device in the table */
struct drbd_order_device {
	s32 minor;
	s32 after; /* option resync-after, a minor number or DRBD_NO_MINOR */
	bool has_disk;			/* it has a local disk */
	u32 resource; /* any number that identifies its resource */
	struct drbd_order_peer *peers;	/* its peer devices */
	u32 nr_peers;
};

/* Errors of pause-sync and resume-sync */
enum drbd_pause_error {
	DRBD_PAUSE_OK = 0,		/* no error */
	DRBD_PAUSE_IS_SET = 134,	/* it is paused already */
	DRBD_PAUSE_IS_CLEAR = 135,	/* it is not paused */
	/* it is resumed, but waits for another device */
	DRBD_PAUSE_AFTER_DEP = 156,
	/* it is resumed, but the peer has it paused */
	DRBD_PAUSE_PEER_DEP = 157,
};

bool drbd_pause_dependency_flag(enum drbd_repl repl, enum drbd_disk disk,
				unsigned int pause);
bool drbd_pause_suspended(enum drbd_repl repl, enum drbd_disk disk,
			  unsigned int pause);
enum drbd_repl drbd_pause_repl(enum drbd_repl repl, bool suspended);
enum drbd_pause_error drbd_pause_user(struct drbd_order_peer *peer, bool set);

int drbd_resync_after_check(const struct drbd_order_device *devices, u32 nr,
			    s32 minor, s32 after);
bool drbd_resync_may_run(const struct drbd_order_device *devices, u32 nr,
			 u32 device);
u32 drbd_resync_after_pause(struct drbd_order_device *devices, u32 nr);
u32 drbd_resync_after_resume(struct drbd_order_device *devices, u32 nr);

bool drbd_resync_admit(const struct drbd_order_device *devices, u32 nr,
		       u32 device, u32 limit);
u32 drbd_resync_parallel(struct drbd_order_device *devices, u32 nr, u32 limit);

/*
 * Progress: blocks are bitmap blocks of 1 << shift bytes, and times are
 * monotonic milliseconds. The caller serializes access.
 */

#define DRBD_PROGRESS_MARK_MS		3000
#define DRBD_PROGRESS_STALLED_MS	180000

/* ETA when there is no forward progress */
#define DRBD_PROGRESS_NEVER		U64_MAX

/* Buffer size of a progress bar, including the NUL */
#define DRBD_PROGRESS_BAR		24

/*
 * Progress as reported to user space. All members are 0 when nothing is left to
 * do.
 */
struct drbd_progress_report {
	u64 total;	/* sectors to do */
	u64 dt_start;	/* time since the start */
	u64 paused;	/* of that, time spent in pauses */
	u64 dt0;	/* time since an old mark */
	/* sectors done since then, negative if more went out of sync */
	s64 db0;
	u64 dt1;	/* time since the mark before the newest */
	s64 db1;	/* sectors done since then, likewise */
};

void drbd_progress_start(struct drbd_progress *p, u64 blocks, u64 now);
void drbd_progress_restart_marks(struct drbd_progress *p, u64 left, u64 now);
bool drbd_progress_add_mark(struct drbd_progress *p, u64 left, u64 now);
void drbd_progress_pause(struct drbd_progress *p, u64 now);
void drbd_progress_resume(struct drbd_progress *p, u64 left, u64 now);
u64 drbd_progress_left(const struct drbd_progress *p, u64 weight);
void drbd_progress_report(const struct drbd_progress *p, u64 left, u64 now,
			  unsigned int shift,
			  struct drbd_progress_report *report);
unsigned int drbd_progress_permille(const struct drbd_progress *p, u64 left);
s64 drbd_progress_speed(const struct drbd_progress *p, u64 left, u64 now,
			unsigned int shift);
s64 drbd_progress_average(const struct drbd_progress *p, u64 left, u64 now,
			  unsigned int shift);
u64 drbd_progress_eta(const struct drbd_progress *p, u64 left, u64 now);
bool drbd_progress_stalled(const struct drbd_progress *p, u64 now);
void drbd_progress_bar(unsigned int permille, char bar[DRBD_PROGRESS_BAR]);

#endif
