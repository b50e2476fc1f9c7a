/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * The disk below a device: its block devices, and the blocks of its metadata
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
 * struct drbd_disk_io - I/O that nobody has to wait for to the end
 * @bio: the I/O
 * @vec: its data
 * @backing: its disk
 * @done: it is over
 */
struct drbd_disk_io {
	struct bio bio;
	struct bio_vec vec;
	struct drbd_backing *backing;
	bool done;
};

/**
 * struct drbd_tracked_io - I/O for a peer or a resync, subject to disk-timeout
 * @entry: in &drbd_backing.tracked; empty once it was failed
 * @submitted: when, in jiffies
 * @fail: completes it with an error while the backing device still has it
 * @arg: for @fail
 */
struct drbd_tracked_io {
	struct list_head entry;
	u64 submitted;
	void (*fail)(void *arg);
	void *arg;
};

/**
 * struct drbd_backing - the disk below a device
 * @data: opened device for the data
 * @meta: opened device for the metadata; may be the same block device
 * @holder: the DRBD device, while sysfs links it with @data and @meta
 * @minor: of the device, for simulated faults
 * @idx: where the metadata is, DRBD_MD_IDX_* or the number of a slot
 * @no_flush: the option md-flushes is off: neither flush nor FUA
 * @flush_data: the option disk-flushes
 * @area: sectors of the metadata; changes with @io and @bitmap_io held
 * @io: serialises writes of superblock and activity log, protects @block
 * @torn: activity log and bitmap were not all written to where they are looked for
 * @block: a block of metadata on its way, of DRBD_MD_BLOCK_SIZE bytes
 * @bitmap_io: serialises writes of the bitmap
 * @bitmap_writes: pages of the bitmap written so far
 * @batch: pages of the bitmap on their way
 * @flush_io: serialises flushes of the data
 * @flush: a flush on its way
 * @block_io: @block on its way
 * @spare: takes the place of @block when that cannot be used any more
 * @lost: that, since then
 * @timeout: how long the disk may take, in jiffies; 0 for as long as it likes
 * @aborted: the disk is given up: nothing is read or written any more
 * @wait: woken when I/O is over; its lock protects @flying
 * @flying: number of those that are not
 * @tracked: &struct drbd_tracked_io, oldest first; under the lock of @wait
 * @fail_tracked: @fail_work has run, no more is accepted; likewise
 * @fail_work: fails all of @tracked, once the disk state says that the disk is gone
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
	struct mutex io; /* writes of superblock and activity log */
	bool torn;
	void *block;
	struct mutex bitmap_io; /* writes of the bitmap */
	u64 bitmap_writes;
	struct drbd_bm_batch *batch;
	struct mutex flush_io; /* flushes of the data */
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

/**
 * drbd_data_bdev() - get the block device that has the data
 * @backing: the disk
 *
 * Return: the block device.
 */
static inline struct block_device *drbd_data_bdev(const struct drbd_backing *backing)
{
	return file_bdev(backing->data);
}

/**
 * drbd_meta_bdev() - get the block device that has the metadata
 * @backing: the disk
 *
 * Return: the block device.
 */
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
