/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Rules for the scheduling and the pace of resyncs
 */
#ifndef DRBD_RATE_RULES_H
#define DRBD_RATE_RULES_H

#include "../proto/names.h"
#include "../state/option_rules.h"
#include "../state/resync_types.h"

/* Controller interval */
#define DRBD_RESYNC_TICK_MS	100
#define DRBD_RESYNC_TICK_NS	100000000

/* What happened since the last tick, and the limits of the next one */
struct drbd_resync_input {
	u32 answered;	/* sectors of the requests that were answered */
	u32 in_flight;	/* sectors of the outstanding requests */
	u64 elapsed;	/* nanoseconds since the last tick */
	u64 max_in_flight;	/* max-buffers in sectors */
	u8 own_shift;	/* log2 of the local bytes per bit */
	u8 peer_shift;	/* log2 of the peer's bytes per bit */
};

/* Amount to request in a tick */
struct drbd_resync_budget {
	u32 blocks;	/* in local bitmap blocks */
	u32 rate;	/* the resulting rate in KiB/s, for user space */
	/*
	 * If max-buffers was the limit, the next tick need not wait for the
	 * timer: it is due once at most @refill_level sectors are in flight,
	 * and the rate allows it after @refill_ns. Otherwise both are 0.
	 */
	u32 refill_level;
	u32 refill_ns;
};

void drbd_resync_plan_reset(struct drbd_resync_plan *plan, u32 ticks);
u32 drbd_resync_plan_tick(struct drbd_resync_plan *plan,
			  const struct drbd_peer_device_conf *conf,
			  const struct drbd_resync_input *input, s32 *want);
void drbd_resync_tick_budget(struct drbd_resync_plan *plan,
			     const struct drbd_peer_device_conf *conf,
			     const struct drbd_resync_input *input,
			     struct drbd_resync_budget *budget);
u32 drbd_resync_next_tick(u32 done, u32 budget, bool cut_short);
int drbd_resync_early_tick(u32 answered, u32 elapsed, u32 hz, u32 rate,
			   u32 max_kib);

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

u32 drbd_resync_align_limit(u64 pos, unsigned int shift);
u64 drbd_resync_round_budget(u64 units);
u32 drbd_resync_discard_granularity(u32 configured, u32 granularity,
				    u64 max_discard);
bool drbd_resync_next_range(struct drbd_resync_scan *scan,
			    struct drbd_resync_tick *tick, bool throttled,
			    struct drbd_resync_range *range);

/*
 * The scheduling functions work on a table of all devices that the caller
 * builds. No device may change in the meantime.
 */

/* Reasons for pausing a resync */
#define DRBD_PAUSE_USER		1	/* local pause-sync */
#define DRBD_PAUSE_PEER		2	/* paused by the peer */
#define DRBD_PAUSE_DEPENDENCY	4	/* option resync-after */
#define DRBD_PAUSE_OTHER	8	/* resync on another connection */
#define DRBD_PAUSE_PARALLEL	16	/* limit on parallel resyncs */

/* A peer device; @pause is a mask of DRBD_PAUSE_* reasons. */
struct drbd_order_peer {
	enum drbd_repl repl;
	u8 pause;
	s8 node_id;
};

/* A device in the table, which is sorted by @minor */
struct drbd_order_device {
	s32 minor;
	s32 after; /* option resync-after, a minor number or -1 */
	bool has_disk;			/* it has a local disk */
	bool inconsistent;		/* that disk is Inconsistent */
	unsigned long resource; /* any number that identifies its resource */
	struct drbd_order_peer *peers;	/* its peer devices */
	u32 nr_peers;
	bool changed;			/* output: a pause flag has changed */
	bool unblocked;	/* internal to drbd_resync_after_apply(), else false */
};

int drbd_resync_after_check(const struct drbd_order_device *devices, u32 nr,
			    s32 minor, s32 after);
bool drbd_resync_may_run(const struct drbd_order_device *devices, u32 nr,
			 u32 device);
void drbd_resync_after_apply(struct drbd_order_device *devices, u32 nr,
			     bool set);

bool drbd_resync_admit(const struct drbd_order_device *devices, u32 nr,
		       u32 device, u32 limit);
void drbd_resync_parallel(struct drbd_order_device *devices, u32 nr, u32 limit);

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
