/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * A kernel in user space, with cooperative threads and virtual time
 *
 * The driver sees the usual kernel interfaces (kernel.h), and so does the
 * program around it, which may use the C library as well. This file adds what
 * it takes to control the kernel. A process boots once, and all that follows
 * depends on struct sim_config alone.
 */
#ifndef SIM_H
#define SIM_H

#include "kernel.h"

/**
 * struct sim_config - the machine and its hooks; each hook may be NULL
 * @seed: decides scheduling, preemption and get_random_*()
 * @printk: gets each line of the log, without the newline
 * @loglevel: lines of this level and above (less urgent) are dropped
 * @helper: call_usermodehelper(); runs in the calling thread, may sleep, and
 *   returns a wait status (exit code << 8)
 * @fail_alloc: whether an allocation that may fail does; a mempool then falls
 *   back on its reserve
 * @fatal: a WARN, a broken rule of the kernel, a deadlock, a livelock, a signal
 *   or a sanitizer report; the process exits with SIM_EXIT_FATAL afterwards
 * @quiet: do not print that message and the threads to stderr
 * @rescuer_until: until then, a WQ_MEM_RECLAIM workqueue runs one item at a
 *   time, as when there is no memory for workers
 */
struct sim_config {
	u64 seed;
	void (*printk)(int level, const char *line);
	int loglevel;
	int (*helper)(char **argv, char **envp);
	bool (*fail_alloc)(size_t size, gfp_t gfp);
	void (*fatal)(const char *message);
	bool quiet;
	u64 rescuer_until;
};

extern struct sim_config sim_config;

#define SIM_EXIT_FATAL	3

/* Call @fn, which may boot, in a process of its own; returns the wait status. */
int sim_run_process(void (*fn)(const void *arg), const void *arg);

/* What such a process takes from these ends with it. */
void *sim_malloc(size_t size);
void *sim_calloc(size_t count, size_t size);
void *sim_realloc(void *p, size_t size);
void sim_free(void *p);

#define malloc(size)			sim_malloc(size)
#define calloc(count, size)		sim_calloc(count, size)
#define realloc(p, size)		sim_realloc(p, size)
#define reallocarray(p, count, size)	sim_realloc(p, (count) * (size))
#define free(p)				sim_free(p)

/* The caller becomes the first thread: it may sleep, and so call the driver. */
void sim_boot(const struct sim_config *config);
/* module_init() and module_exit() of the driver */
int sim_load_driver(void);
void sim_unload_driver(void);
/* Set a module parameter as sysfs would, before or after loading. */
int sim_set_param(const char *name, const char *value);
/* Use instead of _exit(): flushes stdio and the coverage counters. */
void __noreturn sim_exit(int status);

/* No workqueue starts more threads than this, whatever its max_active. */
extern u64 sim_max_workers;

/* Independent random streams; usable before sim_boot(). */
struct sim_rng {
	u64 state;
};

void sim_rng_seed(struct sim_rng *rng, u64 seed);
u64 sim_rng_next(struct sim_rng *rng);
u64 sim_rng_below(struct sim_rng *rng, u64 limit);

/* A thread that ends when @fn returns. The pointer stays valid for good. */
struct task_struct *__printf(3, 4)
sim_thread(void (*fn)(void *arg), void *arg, const char *name, ...);
bool sim_thread_done(const struct task_struct *task);
/* Interrupt the interruptible and killable sleeps of @task. */
void sim_thread_kill(struct task_struct *task);
/* Every thread, what it waits for, and its stack (slow: runs addr2line). */
void sim_dump_threads(FILE *to);

/*
 * Time, in nanoseconds since boot. It advances only while no thread can run,
 * to the next event or timeout; if there is none, that is a deadlock. A thread
 * that is preempted may be held up for as much as two milliseconds, so that it
 * races with events; it counts as running for the functions below.
 */
u64 sim_now(void);
void sim_sleep(u64 ns);
/*
 * Sleep until @done, which is asked whenever nothing can run at the present
 * time, or for @timeout_ns; returns whether it was done. @done must not sleep
 * or take locks: no spinlock is held then. One thread at a time may call this.
 */
bool sim_run_until(bool (*done)(void *arg), void *arg, u64 timeout_ns);
/* Sleep until nothing else can run at the present time. */
void sim_run_until_idle(void);
/* The threads have done useful work, so they are in no livelock even if they never all rest at once. */
void sim_note_progress(void);

/*
 * A callback in (soft) interrupt context: it must not sleep, but may take
 * spinlocks. Callbacks start in the order of their times, then of their
 * arming, and each ends before the next starts; threads run meanwhile.
 *
 * Set event->fn and arm it, or move it if pending. The callback may free or arm
 * its event.
 */
void sim_event_after(struct sim_event *event, u64 delay_ns);
/* Returns whether it was pending. Does not wait for a running callback. */
bool sim_event_cancel(struct sim_event *event);

static inline bool sim_event_pending(const struct sim_event *event)
{
	return event->slot;
}

/**
 * struct sim_disk_config - a block device for bdev_file_open_by_path()
 * @path: its name
 * @sectors: capacity; change it with set_capacity(bdev->bd_disk, ...)
 * @limits: zero fields get the block layer's defaults. Without
 *   BLK_FEAT_WRITE_CACHE in .features, REQ_PREFLUSH and REQ_FUA are dropped
 *   on the way; with it, both arrive, with or without BLK_FEAT_FUA.
 * @submit: gets each bio, checked against the capacity and not split, in the
 *   submitting thread; ends it with bio_endio(), at once or in a sim_event
 * @private: becomes bio->bi_bdev->bd_disk->private_data
 */
struct sim_disk_config {
	const char *path;
	sector_t sectors;
	struct queue_limits limits;
	void (*submit)(struct bio *bio);
	void *private;
};

struct block_device *sim_disk_add(const struct sim_disk_config *config);
/* Copy bio->bi_iter.bi_size bytes, without advancing the bio. */
void sim_bio_to_buffer(struct bio *bio, void *buffer);
void sim_bio_from_buffer(struct bio *bio, const void *buffer);

/*
 * The driver's devices. Submit with bio_alloc(bdev, ...), bio_add_page() and
 * submit_bio(), from a thread. sim_minor_open() returns an ERR_PTR on failure;
 * @mode is BLK_OPEN_READ, BLK_OPEN_WRITE and so on.
 */
struct gendisk *sim_minor_disk(unsigned int minor);
struct block_device *sim_minor_open(unsigned int minor, blk_mode_t mode);
void sim_minor_release(struct block_device *bdev);

/*
 * Print what kmalloc(), the caches and the page allocator have handed out and
 * not got back, and by whom; returns how many. @to may be NULL. Waits for RCU
 * callbacks first. Zero after sim_unload_driver(). malloc() is not counted.
 */
unsigned long sim_leaks(FILE *to);
size_t sim_allocated_bytes(void);

#endif
