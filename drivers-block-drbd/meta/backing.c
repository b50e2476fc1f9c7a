// SPDX-License-Identifier: GPL-2.0-only
/*
 * Backing device and metadata I/O
 *
 * Metadata is written one block at a time, and each block is durable before
 * anything that depends on it: the superblock before peers are told, an
 * activity log transaction before the writes it covers. That takes
 * REQ_PREFLUSH, for the data and bitmap the block relies on, and REQ_FUA.
 *
 * Nothing here allocates memory after the open, as this is in the writeback
 * path.
 *
 * If the disk stops responding, waiters get an error while their I/O is still
 * in flight. Its buffers are left alone and the disk stays open until that I/O
 * completes.
 */

#include <linux/bio.h>
#include <linux/blkdev.h>
#include <linux/slab.h>

#include "../state/log.h"
#include "backing.h"
#include "faults.h"
#include "size_rules.h"

/* Bitmap pages written in parallel */
#define BITMAP_BATCH	16

/* Indexed metadata of several DRBD devices can share one block device. */
static const char shared_holder[] = "drbd metadata";

/* A bitmap page under I/O. */
struct drbd_bm_page_io {
	struct bio bio;
	struct bio_vec vec;
	unsigned int page;
	void *data;
};

/* Bitmap pages that are written in parallel */
struct drbd_bm_batch {
	struct drbd_backing *backing;
	bool done;
	/* in flight, plus one until all are submitted */
	atomic_t pending;
	unsigned int n;
	struct drbd_bm_page_io io[BITMAP_BATCH];
};

static void drbd_bm_batch_free(struct drbd_bm_batch *batch)
{
	unsigned int i;

	for (i = 0; batch && i < BITMAP_BATCH; i++)
		free_page((unsigned long)batch->io[i].data);
	kfree(batch);
}

static struct drbd_bm_batch *drbd_bm_batch_alloc(void)
{
	struct drbd_bm_batch *batch = kzalloc_obj(*batch, GFP_NOIO);
	unsigned int i;

	if (!batch)
		return NULL;
	for (i = 0; i < BITMAP_BATCH; i++) {
		batch->io[i].data = (void *)__get_free_page(GFP_NOIO);
		if (!batch->io[i].data) {
			drbd_bm_batch_free(batch);
			return NULL;
		}
	}
	return batch;
}

static void drbd_md_io_start(struct drbd_backing *backing, bool *done)
{
	*done = false;
	spin_lock_irq(&backing->wait.lock);
	backing->flying++;
	spin_unlock_irq(&backing->wait.lock);
}

/* @backing may be freed as soon as the lock is dropped. */
static void drbd_md_io_end(struct drbd_backing *backing, bool *done)
{
	unsigned long flags;

	spin_lock_irqsave(&backing->wait.lock, flags);
	/* Pairs with drbd_md_io_done(). */
	smp_store_release(done, true);
	backing->flying--;
	wake_up_all_locked(&backing->wait);
	spin_unlock_irqrestore(&backing->wait.lock, flags);
}

/* If true, the data read by the I/O is visible. */
static bool drbd_md_io_done(const bool *done)
{
	/* Pairs with drbd_md_io_end(). */
	return smp_load_acquire(done);
}

/* On error the I/O is still in flight; don't touch its bio or buffer. */
static int drbd_md_io_wait(struct drbd_backing *backing, const bool *done)
{
	unsigned long limit = READ_ONCE(backing->timeout);

	wait_event_timeout(backing->wait,
			   drbd_md_io_done(done) || READ_ONCE(backing->aborted),
			   limit ?: MAX_SCHEDULE_TIMEOUT);
	if (drbd_md_io_done(done))
		return 0;
	if (!READ_ONCE(backing->aborted))
		drbd_err(backing->minor,
			 "meta-data IO operation timed out on %pg\n",
			 drbd_meta_bdev(backing));
	drbd_backing_abort(backing);
	return -ETIMEDOUT;
}

static void drbd_md_endio(struct bio *bio)
{
	struct drbd_md_io *io = container_of(bio, struct drbd_md_io, bio);

	drbd_md_io_end(io->backing, &io->done);
}

/* Submit the initialized @io->bio and wait for it. */
static int drbd_md_io_submit_wait(struct drbd_backing *backing,
				  struct drbd_md_io *io)
{
	int err;

	io->backing = backing;
	io->bio.bi_end_io = drbd_md_endio;
	drbd_md_io_start(backing, &io->done);
	submit_bio(&io->bio);
	err = drbd_md_io_wait(backing, &io->done);
	if (err)
		return err;
	err = blk_status_to_errno(io->bio.bi_status);
	bio_uninit(&io->bio);
	return err;
}

/* Stop waiting for metadata I/O, and fail any new one. Any context. */
void drbd_backing_abort(struct drbd_backing *backing)
{
	WRITE_ONCE(backing->aborted, true);
	wake_up_all(&backing->wait);
}

/*
 * Track I/O that is about to be submitted. If the disk is aborted before
 * drbd_tracked_io_end(), @fail(@arg) is called, possibly before this returns.
 * Returns false if the disk was already aborted; @fail has then been called.
 */
bool drbd_tracked_io_begin(struct drbd_backing *backing,
			   struct drbd_tracked_io *io, void (*fail)(void *arg),
			   void *arg)
{
	bool ok;

	*io = (struct drbd_tracked_io) {
		.submitted = get_jiffies_64(), .fail = fail, .arg = arg,
	};
	spin_lock_irq(&backing->wait.lock);
	ok = !backing->fail_tracked;
	if (ok) {
		list_add_tail(&io->entry, &backing->tracked);
		backing->flying++;
	}
	spin_unlock_irq(&backing->wait.lock);
	if (!ok)
		fail(arg);
	return ok;
}

/*
 * The backing device has completed @io. Returns true if the caller must
 * complete it, false if the fail callback does. Any context.
 */
bool drbd_tracked_io_end(struct drbd_backing *backing,
			 struct drbd_tracked_io *io)
{
	unsigned long flags;
	bool pending;

	spin_lock_irqsave(&backing->wait.lock, flags);
	pending = !list_empty(&io->entry);
	list_del(&io->entry);
	if (!--backing->flying)
		wake_up_all_locked(&backing->wait);
	spin_unlock_irqrestore(&backing->wait.lock, flags);
	return pending;
}

/* Submission time of the oldest tracked I/O in jiffies, or 0 if none. */
u64 drbd_tracked_io_oldest(struct drbd_backing *backing)
{
	struct drbd_tracked_io *io;

	guard(spinlock_irqsave)(&backing->wait.lock);
	io = list_first_entry_or_null(&backing->tracked, struct drbd_tracked_io,
				      entry);
	return io ? io->submitted : 0;
}

static void drbd_tracked_io_fail_work(struct work_struct *work)
{
	struct drbd_backing *backing =
		container_of(work, struct drbd_backing, fail_work);
	struct drbd_tracked_io *io, copy;

	spin_lock_irq(&backing->wait.lock);
	WRITE_ONCE(backing->fail_tracked, true);
	while ((io = list_first_entry_or_null(&backing->tracked,
					      struct drbd_tracked_io, entry))) {
		list_del_init(&io->entry);
		/* @io may be freed as soon as the lock is dropped. */
		copy = *io;
		spin_unlock_irq(&backing->wait.lock);
		copy.fail(copy.arg);
		cond_resched();
		spin_lock_irq(&backing->wait.lock);
	}
	spin_unlock_irq(&backing->wait.lock);
}

static int drbd_backing_flush(struct drbd_backing *backing,
			      struct block_device *bdev)
{
	struct drbd_md_io *io = &backing->flush;
	int err = -EIO;

	mutex_lock(&backing->flush_io);
	if (!READ_ONCE(backing->aborted)) {
		bio_init(&io->bio, bdev, NULL, 0, REQ_OP_WRITE | REQ_PREFLUSH);
		err = drbd_md_io_submit_wait(backing, io);
	}
	mutex_unlock(&backing->flush_io);
	return err;
}

/* Flush the write cache of the data device. */
int drbd_data_flush(struct drbd_backing *backing)
{
	return drbd_backing_flush(backing, drbd_data_bdev(backing));
}

/*
 * Flush the data before external metadata declares it stable: the REQ_PREFLUSH
 * of a metadata write only covers the disk that it goes to. May sleep.
 */
int drbd_flush_before_md(struct drbd_backing *backing)
{
	if (!READ_ONCE(backing->flush_data) ||
	    drbd_data_bdev(backing)->bd_disk ==
		    drbd_meta_bdev(backing)->bd_disk)
		return 0;
	return drbd_data_flush(backing);
}

static void drbd_bm_batch_put(struct drbd_bm_batch *batch)
{
	if (atomic_dec_and_test(&batch->pending))
		drbd_md_io_end(batch->backing, &batch->done);
}

static void drbd_bm_page_endio(struct bio *bio)
{
	drbd_bm_batch_put(bio->bi_private);
}

static struct file *drbd_backing_open_bdev(const char *path, const void *holder)
{
	return bdev_file_open_by_path(path, BLK_OPEN_READ | BLK_OPEN_WRITE,
				      (void *)holder, NULL);
}

static void drbd_backing_free(struct drbd_backing *backing)
{
	drbd_bm_batch_free(backing->batch);
	free_page((unsigned long)backing->block);
	free_page((unsigned long)backing->spare);
	free_page((unsigned long)backing->lost);
	kfree(backing);
}

/*
 * Open the data and metadata devices; @meta_failed tells which one an ERR_PTR()
 * is about. The caller validates @idx with drbd_md_check_device(), and sets
 * &drbd_backing.area after reading the superblock.
 */
struct drbd_backing *drbd_backing_open(const char *data, const char *meta,
				       int idx, bool *meta_failed)
{
	struct drbd_backing *backing;
	const void *holder;
	int err = -ENOMEM;

	*meta_failed = false;
	backing = kzalloc_obj(*backing, GFP_NOIO);
	if (!backing)
		return ERR_PTR(-ENOMEM);
	mutex_init(&backing->io);
	mutex_init(&backing->bitmap_io);
	mutex_init(&backing->flush_io);
	init_waitqueue_head(&backing->wait);
	INIT_LIST_HEAD(&backing->tracked);
	INIT_WORK(&backing->fail_work, drbd_tracked_io_fail_work);
	backing->idx = idx;
	backing->block = (void *)__get_free_page(GFP_NOIO);
	backing->spare = (void *)__get_free_page(GFP_NOIO);
	backing->batch = drbd_bm_batch_alloc();
	if (!backing->block || !backing->spare || !backing->batch)
		goto free;
	backing->data = drbd_backing_open_bdev(data, backing);
	if (IS_ERR(backing->data)) {
		err = PTR_ERR(backing->data);
		goto free;
	}
	holder = idx >= 0 ? (const void *)shared_holder : backing;
	backing->meta = drbd_backing_open_bdev(meta, holder);
	if (IS_ERR(backing->meta)) {
		err = PTR_ERR(backing->meta);
		*meta_failed = true;
		goto close_data;
	}
	return backing;

close_data:
	bdev_fput(backing->data);
free:
	drbd_backing_free(backing);
	return ERR_PTR(err);
}

int drbd_backing_link(struct drbd_backing *backing, struct gendisk *holder)
{
	int err = bd_link_disk_holder(drbd_data_bdev(backing), holder);

	if (err)
		return err;
	err = bd_link_disk_holder(drbd_meta_bdev(backing), holder);
	if (err)
		bd_unlink_disk_holder(drbd_data_bdev(backing), holder);
	else
		backing->holder = holder;
	return err;
}

/* Must be called before del_gendisk() of the holder. */
void drbd_backing_unlink(struct drbd_backing *backing)
{
	if (!backing->holder)
		return;
	bd_unlink_disk_holder(drbd_meta_bdev(backing), backing->holder);
	bd_unlink_disk_holder(drbd_data_bdev(backing), backing->holder);
	backing->holder = NULL;
}

/* Waits for all I/O, including aborted I/O, to complete. */
void drbd_backing_close(struct drbd_backing *backing)
{
	wait_event(backing->wait, !READ_ONCE(backing->flying));
	cancel_work_sync(&backing->fail_work);
	/* Wait for the last drbd_md_io_end() to drop the lock. */
	spin_lock_irq(&backing->wait.lock);
	spin_unlock_irq(&backing->wait.lock);
	bdev_fput(backing->meta);
	bdev_fput(backing->data);
	drbd_backing_free(backing);
}

static int drbd_md_block_io(struct drbd_backing *backing, u64 sector,
			    blk_opf_t opf)
{
	struct drbd_md_io *io = &backing->block_io;
	int err;

	lockdep_assert_held(&backing->io);
	if (READ_ONCE(backing->aborted))
		return -EIO;
	bio_init(&io->bio, drbd_meta_bdev(backing), &io->vec, 1, opf);
	io->bio.bi_iter.bi_sector = sector;
	bio_add_virt_nofail(&io->bio, backing->block, DRBD_MD_BLOCK_SIZE);
	err = drbd_md_io_submit_wait(backing, io);
	/* The disk still owns the buffer; switch to the spare. */
	if (err == -ETIMEDOUT && !backing->lost) {
		backing->lost = backing->block;
		backing->block = backing->spare;
		backing->spare = NULL;
	}
	return err;
}

/* Read a metadata block into @backing->block, with @backing->io held. */
int drbd_md_read(struct drbd_backing *backing, u64 sector)
{
	if (drbd_fault(backing->minor, DRBD_FAULT_MD_READ))
		return -EIO;
	return drbd_md_block_io(backing, sector,
				REQ_OP_READ | REQ_META | REQ_PRIO);
}

/* Make completed bitmap writes durable. */
int drbd_md_flush(struct drbd_backing *backing)
{
	if (backing->no_flush)
		return 0;
	return drbd_backing_flush(backing, drbd_meta_bdev(backing));
}

/*
 * Write @backing->block with preflush and FUA, unless md-flushes is off. The
 * caller holds @backing->io.
 */
int drbd_md_write(struct drbd_backing *backing, u64 sector)
{
	blk_opf_t opf = REQ_OP_WRITE | REQ_META | REQ_SYNC | REQ_PRIO;

	if (drbd_fault(backing->minor, DRBD_FAULT_MD_WRITE))
		return -EIO;
	if (!backing->no_flush)
		opf |= REQ_PREFLUSH | REQ_FUA;
	return drbd_md_block_io(backing, sector, opf);
}

static u64 drbd_bm_page_sector(const struct drbd_backing *backing,
			       unsigned int page)
{
	return backing->area.bitmap +
	       (u64)page * (DRBD_BM_PAGE_SIZE >> SECTOR_SHIFT);
}

/* Read the pages of @bm, which is not in use yet. Does not count the bits. */
int drbd_bm_load(struct drbd_backing *backing, struct drbd_bitmap *bm)
{
	unsigned int page;
	int err;

	for (page = 0; page < bm->layout.pages; page++) {
		err = bdev_rw_virt(drbd_meta_bdev(backing),
				   drbd_bm_page_sector(backing, page),
				   bm->buffer.pages[page], DRBD_BM_PAGE_SIZE,
				   REQ_OP_READ | REQ_META);
		if (err)
			return err;
		cond_resched();
	}
	return 0;
}

/* Copy the next page, so that its bits can change during the write. */
static bool drbd_bm_batch_add_page(struct drbd_bm_batch *batch,
				   struct drbd_bitmap *bm, spinlock_t *lock,
				   enum drbd_bm_class class, unsigned int *next,
				   bool *cleared)
{
	struct drbd_bm_page_io *io = &batch->io[batch->n];

	spin_lock_irq(lock);
	io->page = drbd_bm_next_dirty_page(bm, class, *next, cleared);
	if (io->page < bm->layout.pages)
		memcpy(io->data, bm->buffer.pages[io->page], DRBD_BM_PAGE_SIZE);
	spin_unlock_irq(lock);
	if (io->page >= bm->layout.pages)
		return false;
	*next = io->page + 1;
	batch->n++;
	return true;
}

static void drbd_bm_batch_submit(struct drbd_backing *backing,
				 struct drbd_bm_batch *batch)
{
	struct blk_plug plug;
	unsigned int i;

	drbd_md_io_start(backing, &batch->done);
	atomic_set(&batch->pending, batch->n + 1);
	backing->bitmap_writes += batch->n;
	blk_start_plug(&plug);
	for (i = 0; i < batch->n; i++) {
		struct drbd_bm_page_io *io = &batch->io[i];
		struct bio *bio = &io->bio;

		bio_init(bio, drbd_meta_bdev(backing), &io->vec, 1,
			 REQ_OP_WRITE | REQ_META | REQ_SYNC | REQ_PRIO);
		bio->bi_iter.bi_sector = drbd_bm_page_sector(backing, io->page);
		bio->bi_end_io = drbd_bm_page_endio;
		bio->bi_private = batch;
		bio_add_virt_nofail(bio, io->data, DRBD_BM_PAGE_SIZE);
		if (drbd_fault(backing->minor, DRBD_FAULT_MD_WRITE))
			bio_io_error(bio);
		else
			submit_bio(bio);
	}
	blk_finish_plug(&plug);
}

static void drbd_bm_batch_redirty(struct drbd_bm_batch *batch,
				  struct drbd_bitmap *bm, spinlock_t *lock)
{
	spin_lock_irq(lock);
	while (batch->n)
		drbd_bm_redirty_page(bm, batch->io[--batch->n].page);
	spin_unlock_irq(lock);
}

/* Wait for a batch, and redirty the pages that failed. */
static int drbd_bm_batch_wait(struct drbd_bm_batch *batch,
			      struct drbd_bitmap *bm, spinlock_t *lock)
{
	int err;

	drbd_bm_batch_put(batch);
	err = drbd_md_io_wait(batch->backing, &batch->done);
	if (err)
		return err;
	while (batch->n) {
		struct drbd_bm_page_io *io = &batch->io[--batch->n];

		if (io->bio.bi_status) {
			err = blk_status_to_errno(io->bio.bi_status);
			spin_lock_irq(lock);
			drbd_bm_redirty_page(bm, io->page);
			spin_unlock_irq(lock);
		}
		bio_uninit(&io->bio);
	}
	return err;
}

/* drbd_bm_write() for callers that hold @backing->bitmap_io. */
int drbd_bm_write_held(struct drbd_backing *backing, struct drbd_bitmap *bm,
		       spinlock_t *lock, enum drbd_bm_class class)
{
	struct drbd_bm_batch *batch = backing->batch;
	bool more = true, cleared;
	unsigned int next = 0;
	int err = 0;

	lockdep_assert_held(&backing->bitmap_io);
	/* After a failed resize, the bitmap may not fit its on-disk area. */
	if (READ_ONCE(backing->aborted) ||
	    drbd_bm_page_sector(backing, bm->layout.pages) >
	    backing->area.bitmap + backing->area.bitmap_sectors)
		return -EIO;
	batch->backing = backing;
	while (more && !err) {
		cleared = false;
		while (more && batch->n < BITMAP_BATCH)
			more = drbd_bm_batch_add_page(batch, bm, lock, class,
						      &next, &cleared);
		/* A cleared bit must not become durable before its data. */
		if (cleared && READ_ONCE(backing->flush_data))
			err = drbd_data_flush(backing);
		if (err) {
			drbd_bm_batch_redirty(batch, bm, lock);
			break;
		}
		drbd_bm_batch_submit(backing, batch);
		err = drbd_bm_batch_wait(batch, bm, lock);
		cond_resched();
	}
	return err;
}

/*
 * Write bitmap pages; @lock protects @bm. Bits may change during the write,
 * which redirties the page, as does an error. The pages are not flushed; the
 * next metadata block write does that. On return, earlier writes of these pages
 * have completed too.
 */
int drbd_bm_write(struct drbd_backing *backing, struct drbd_bitmap *bm,
		  spinlock_t *lock, enum drbd_bm_class class)
{
	int err;

	mutex_lock(&backing->bitmap_io);
	err = drbd_bm_write_held(backing, bm, lock, class);
	mutex_unlock(&backing->bitmap_io);
	return err;
}

bool drbd_can_discard(struct block_device *bdev)
{
	return bdev_max_discard_sectors(bdev);
}

static int drbd_discard_issue_range(struct block_device *bdev,
				    const struct drbd_discard_range *piece,
				    enum drbd_discard_op op)
{
	switch (op) {
	case DRBD_DISCARD:
		return blkdev_issue_discard(bdev, piece->sector, piece->sectors,
					    GFP_NOIO);
	case DRBD_DISCARD_ZERO:
		return blkdev_issue_zeroout(bdev, piece->sector, piece->sectors,
					    GFP_NOIO, 0);
	case DRBD_DISCARD_ZERO_KEEP:
		break;
	}
	return blkdev_issue_zeroout(bdev, piece->sector, piece->sectors,
				    GFP_NOIO, BLKDEV_ZERO_NOUNMAP);
}

/*
 * Synchronously discard or zero a range. @flags is DRBD_DISCARD_TRIM and/or
 * DRBD_DISCARD_ZERO_OUT. The caller decides whether an error fails the disk.
 */
int drbd_issue_discard(struct block_device *bdev, u64 sector, u32 bytes,
		       unsigned int flags)
{
	struct drbd_discard_range left = { sector, bytes >> SECTOR_SHIFT };
	struct drbd_discard_geometry geometry;
	struct drbd_discard_range piece;
	enum drbd_discard_op op;
	int err = 0;

	drbd_discard_geometry(bdev_discard_granularity(bdev),
			      bdev_discard_alignment(bdev),
			      bdev_max_discard_sectors(bdev), &geometry);
	while (!err && drbd_discard_next(&geometry, flags, &left, &piece, &op))
		err = drbd_discard_issue_range(bdev, &piece, op);
	return err;
}
