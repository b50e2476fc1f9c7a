/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Backing device and metadata I/O
 */
#ifndef DRBD_BACKING_H
#define DRBD_BACKING_H

#include <linux/bio.h>
#include <linux/blkdev.h>
#include <linux/mempool.h>
#include <linux/mutex.h>
#include <linux/types.h>
#include <linux/wait.h>
#include <linux/workqueue.h>

#include "bitmap_rules.h"
#include "superblock_rules.h"

struct drbd_backing;

/* Metadata I/O whose waiter may give up early */
struct drbd_md_io {
	struct bio bio;
	struct bio_vec vec;
	struct drbd_backing *backing;
	unsigned int pending;
};

/* Peer or resync I/O that is subject to disk-timeout */
struct drbd_tracked_io {
	struct list_head entry;	/* in drbd_backing.tracked; empty once failed */
	u64 submitted;		/* jiffies */
	void (*fail)(void *arg);	/* ends it while still in flight */
	void *arg;
};

/* An attached disk */
struct drbd_backing {
	struct file *data;
	struct file *meta;	/* may be the same device as @data */
	struct gendisk *holder;	/* while linked in sysfs */
	u32 minor;		/* for logging and fault injection */
	int idx;		/* DRBD_MD_IDX_* or an index */
	bool no_flush;		/* md-flushes is off */
	bool flush_data;	/* disk-flushes is on */
	struct drbd_md_area area;	/* changed under @io and @bitmap_io */
	struct mutex io; /* superblock and activity log I/O, and @block */
	/* a move failed halfway; log and bitmap on disk are invalid */
	bool torn;
	void *block;		/* DRBD_MD_BLOCK_SIZE bytes */
	struct mutex bitmap_io;	/* one batch of bitmap writes */
	u64 bitmap_writes;	/* in pages */
	struct bio_set bitmap_bios;
	mempool_t bitmap_copies;	/* of the pages being written */
	unsigned int bitmap_pending;	/* bios in flight */
	bool bitmap_failed;	/* all further bitmap I/O fails */
	struct mutex flush_io;	/* protects flush */
	struct drbd_md_io flush;
	struct drbd_md_io block_io;
	void *spare;		/* replaces @block after a timeout */
	void *lost;		/* old @block of timed-out I/O */
	unsigned long timeout;	/* disk-timeout in jiffies; 0 for none */
	bool interruptible;	/* a signal aborts; during the attach */
	bool aborted;		/* all further metadata I/O fails */
	/* woken on completion; its lock protects the next three members */
	wait_queue_head_t wait;
	unsigned int in_flight;	/* metadata and tracked I/Os in flight */
	struct list_head tracked;	/* drbd_tracked_io, oldest first */
	bool fail_tracked;	/* refuse new tracked I/O */
	/* fails all of @tracked, after the disk state has changed */
	struct work_struct fail_work;
};

static inline struct block_device *
drbd_data_bdev(const struct drbd_backing *backing)
{
	return file_bdev(backing->data);
}

static inline struct block_device *
drbd_meta_bdev(const struct drbd_backing *backing)
{
	return file_bdev(backing->meta);
}

struct drbd_backing *drbd_backing_open(const char *data, const char *meta,
				       int idx, bool *meta_failed);
int drbd_backing_link(struct drbd_backing *backing, struct gendisk *holder);
void drbd_backing_unlink(struct drbd_backing *backing);
void drbd_backing_close(struct drbd_backing *backing);
void drbd_backing_abort(struct drbd_backing *backing);
int drbd_data_flush(struct drbd_backing *backing);
int drbd_flush_before_md(struct drbd_backing *backing);
bool drbd_tracked_io_begin(struct drbd_backing *backing,
			   struct drbd_tracked_io *io, void (*fail)(void *arg),
			   void *arg);
bool drbd_tracked_io_end(struct drbd_backing *backing,
			 struct drbd_tracked_io *io);
u64 drbd_tracked_io_oldest(struct drbd_backing *backing);

int drbd_md_read(struct drbd_backing *backing, u64 sector);
int drbd_md_flush(struct drbd_backing *backing);
int drbd_md_write(struct drbd_backing *backing, u64 sector, blk_opf_t flush);
int drbd_bm_load(struct drbd_backing *backing, struct drbd_bitmap *bm);
int drbd_bm_write_held(struct drbd_backing *backing, struct drbd_bitmap *bm,
		       spinlock_t *lock); /* protects @bm */
int drbd_bm_write(struct drbd_backing *backing, struct drbd_bitmap *bm,
		  spinlock_t *lock); /* protects @bm */
int drbd_bm_write_extents(struct drbd_backing *backing, struct drbd_bitmap *bm,
			  spinlock_t *lock, u32 *extents, unsigned int nr);

int drbd_issue_discard(struct block_device *bdev, u64 sector, u32 bytes,
		       unsigned int flags);

#endif
