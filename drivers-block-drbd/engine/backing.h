/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Backing device and metadata I/O
 */
#ifndef DRBD_ENGINE_BACKING_H
#define DRBD_ENGINE_BACKING_H

#include <linux/bio.h>
#include <linux/blkdev.h>
#include <linux/mutex.h>
#include <linux/wait.h>
#include <linux/workqueue.h>

#include "../core/bitmap.h"
#include "../core/meta_check.h"

struct drbd_backing;
struct drbd_bm_batch;

/**
 * struct drbd_disk_io - metadata I/O whose waiter may give up early
 * @bio: the bio
 * @vec: its only segment
 * @backing: the disk
 * @done: the bio has completed
 */
struct drbd_disk_io {
	struct bio bio;
	struct bio_vec vec;
	struct drbd_backing *backing;
	bool done;
};

/**
 * struct drbd_tracked_io - peer or resync I/O that is subject to disk-timeout
 * @entry: entry in &drbd_backing.tracked; empty once failed
 * @submitted: submission time, in jiffies
 * @fail: completes it with an error while it is still in flight
 * @arg: argument of @fail
 */
struct drbd_tracked_io {
	struct list_head entry;
	u64 submitted;
	void (*fail)(void *arg);
	void *arg;
};

/**
 * struct drbd_backing - an attached disk
 * @data: data device
 * @meta: metadata device; may be the same block device
 * @holder: the DRBD device, while it is linked in sysfs as holder
 * @minor: minor of the DRBD device, for logging and fault injection
 * @idx: metadata location, DRBD_MD_IDX_* or an index
 * @no_flush: md-flushes is off: use neither flush nor FUA for metadata
 * @flush_data: disk-flushes is on
 * @area: metadata sectors; changed with @io and @bitmap_io held
 * @io: serializes superblock and activity log I/O, protects @block
 * @torn: moving the metadata failed halfway; activity log and bitmap on disk
 *   are invalid
 * @block: buffer for one metadata block of DRBD_MD_BLOCK_SIZE bytes
 * @bitmap_io: serializes bitmap writes
 * @bitmap_writes: number of bitmap pages written
 * @batch: buffers for bitmap writes
 * @flush_io: serializes use of @flush
 * @flush: flush request
 * @block_io: I/O on @block
 * @spare: replaces @block after a timeout
 * @lost: the former @block, which timed-out I/O may still access
 * @timeout: disk-timeout in jiffies; 0 for none
 * @aborted: all further metadata I/O fails
 * @wait: woken on I/O completion; its lock protects @flying, @tracked and
 *   @fail_tracked
 * @flying: number of metadata and tracked I/Os in flight
 * @tracked: list of &struct drbd_tracked_io, oldest first
 * @fail_tracked: @fail_work has run; no more tracked I/O is accepted
 * @fail_work: fails all of @tracked, after the disk state has changed
 */
struct drbd_backing {
	struct file *data;
	struct file *meta;
	struct gendisk *holder;
	u32 minor;
	int idx;
	bool no_flush;
	bool flush_data;
	struct drbd_md_area area;
	struct mutex io; /* superblock and activity log I/O */
	bool torn;
	void *block;
	struct mutex bitmap_io; /* bitmap writes */
	u64 bitmap_writes;
	struct drbd_bm_batch *batch;
	struct mutex flush_io; /* protects flush */
	struct drbd_disk_io flush;
	struct drbd_disk_io block_io;
	void *spare;
	void *lost;
	unsigned long timeout;
	bool aborted;
	wait_queue_head_t wait;
	unsigned int flying;
	struct list_head tracked;
	bool fail_tracked;
	struct work_struct fail_work;
};

static inline struct block_device *drbd_data_bdev(const struct drbd_backing *backing)
{
	return file_bdev(backing->data);
}

static inline struct block_device *drbd_meta_bdev(const struct drbd_backing *backing)
{
	return file_bdev(backing->meta);
}

struct drbd_backing *drbd_backing_open(const char *data, const char *meta, int idx,
				       bool *meta_failed);
int drbd_backing_link(struct drbd_backing *backing, struct gendisk *holder);
void drbd_backing_unlink(struct drbd_backing *backing);
void drbd_backing_close(struct drbd_backing *backing);
void drbd_backing_abort(struct drbd_backing *backing);
int drbd_data_flush(struct drbd_backing *backing);
int drbd_flush_external(struct drbd_backing *backing);
bool drbd_tracked_io_begin(struct drbd_backing *backing, struct drbd_tracked_io *io,
			   void (*fail)(void *arg), void *arg);
bool drbd_tracked_io_end(struct drbd_backing *backing, struct drbd_tracked_io *io);
u64 drbd_tracked_io_oldest(struct drbd_backing *backing);

int drbd_md_read(struct drbd_backing *backing, u64 sector);
int drbd_md_flush(struct drbd_backing *backing);
int drbd_md_write(struct drbd_backing *backing, u64 sector);
int drbd_bm_load(struct drbd_backing *backing, struct drbd_bitmap *bm);
int drbd_bm_write_held(struct drbd_backing *backing, struct drbd_bitmap *bm, spinlock_t *lock,
		       enum drbd_bm_class class);
int drbd_bm_write(struct drbd_backing *backing, struct drbd_bitmap *bm, spinlock_t *lock,
		  enum drbd_bm_class class);

#endif
