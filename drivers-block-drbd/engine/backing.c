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
#include <linux/slab.h>

#include "backing.h"
#include "faults.h"
#include "log.h"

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

/**
 * struct drbd_bm_batch - bitmap pages that are written in parallel
 * @backing: the disk
 * @done: all writes have completed
 * @pending: writes in flight, plus one until all are submitted
 * @n: number of pages
 * @io: the pages
 */
struct drbd_bm_batch {
	struct drbd_backing *backing;
	bool done;
	atomic_t pending;
	unsigned int n;
	struct drbd_bm_page_io io[BITMAP_BATCH];
};

static void free_batch(struct drbd_bm_batch *batch)
{
	unsigned int i;

	for (i = 0; batch && i < BITMAP_BATCH; i++)
		free_page((unsigned long)batch->io[i].data);
	kfree(batch);
}

static struct drbd_bm_batch *alloc_batch(void)
{
	struct drbd_bm_batch *batch = kzalloc_obj(*batch, GFP_NOIO);
	unsigned int i;

	if (!batch)
		return NULL;
	for (i = 0; i < BITMAP_BATCH; i++) {
		batch->io[i].data = (void *)__get_free_page(GFP_NOIO);
		if (!batch->io[i].data) {
			free_batch(batch);
			return NULL;
		}
	}
	return batch;
}

static void begin_io(struct drbd_backing *backing, bool *done)
{
	*done = false;
	spin_lock_irq(&backing->wait.lock);
	backing->flying++;
	spin_unlock_irq(&backing->wait.lock);
}

/* @backing may be freed as soon as the lock is dropped. */
static void end_io(struct drbd_backing *backing, bool *done)
{
	unsigned long irq;

	spin_lock_irqsave(&backing->wait.lock, irq);
	/* Pairs with is_over(). */
	smp_store_release(done, true);
	backing->flying--;
	wake_up_all_locked(&backing->wait);
	spin_unlock_irqrestore(&backing->wait.lock, irq);
}

/* If true, the data read by the I/O is visible. */
static bool is_over(const bool *done)
{
	/* Pairs with end_io(). */
	return smp_load_acquire(done);
}

/* On error the I/O is still in flight; don't touch its bio or buffer. */
static int wait_for_io(struct drbd_backing *backing, const bool *done)
{
	unsigned long limit = READ_ONCE(backing->timeout);

	wait_event_timeout(backing->wait, is_over(done) || READ_ONCE(backing->aborted),
			   limit ?: MAX_SCHEDULE_TIMEOUT);
	if (is_over(done))
		return 0;
	if (!READ_ONCE(backing->aborted))
		drbd_err(backing->minor, "meta-data IO operation timed out on %pg\n",
			 drbd_meta_bdev(backing));
	drbd_backing_abort(backing);
	return -ETIMEDOUT;
}

static void disk_io_done(struct bio *bio)
{
	struct drbd_disk_io *io = container_of(bio, struct drbd_disk_io, bio);

	end_io(io->backing, &io->done);
}

/* Submit the initialized @io->bio and wait for it. */
static int run_io(struct drbd_backing *backing, struct drbd_disk_io *io)
{
	int err;

	io->backing = backing;
	io->bio.bi_end_io = disk_io_done;
	begin_io(backing, &io->done);
	submit_bio(&io->bio);
	err = wait_for_io(backing, &io->done);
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
bool drbd_tracked_io_begin(struct drbd_backing *backing, struct drbd_tracked_io *io,
			   void (*fail)(void *arg), void *arg)
{
	bool ok;

	*io = (struct drbd_tracked_io) { .submitted = get_jiffies_64(), .fail = fail, .arg = arg };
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
bool drbd_tracked_io_end(struct drbd_backing *backing, struct drbd_tracked_io *io)
{
	unsigned long irq;
	bool pending;

	spin_lock_irqsave(&backing->wait.lock, irq);
	pending = !list_empty(&io->entry);
	list_del(&io->entry);
	if (!--backing->flying)
		wake_up_all_locked(&backing->wait);
	spin_unlock_irqrestore(&backing->wait.lock, irq);
	return pending;
}

/* Submission time of the oldest tracked I/O in jiffies, or 0 if none. */
u64 drbd_tracked_io_oldest(struct drbd_backing *backing)
{
	struct drbd_tracked_io *io;

	guard(spinlock_irqsave)(&backing->wait.lock);
	io = list_first_entry_or_null(&backing->tracked, struct drbd_tracked_io, entry);
	return io ? io->submitted : 0;
}

static void fail_tracked_io(struct work_struct *work)
{
	struct drbd_backing *backing = container_of(work, struct drbd_backing, fail_work);
	struct drbd_tracked_io *io, copy;

	spin_lock_irq(&backing->wait.lock);
	WRITE_ONCE(backing->fail_tracked, true);
	while ((io = list_first_entry_or_null(&backing->tracked, struct drbd_tracked_io, entry))) {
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

static int flush(struct drbd_backing *backing, struct block_device *bdev)
{
	struct drbd_disk_io *io = &backing->flush;
	int err = -EIO;

	mutex_lock(&backing->flush_io);
	if (!READ_ONCE(backing->aborted)) {
		bio_init(&io->bio, bdev, NULL, 0, REQ_OP_WRITE | REQ_PREFLUSH);
		err = run_io(backing, io);
	}
	mutex_unlock(&backing->flush_io);
	return err;
}

/* Flush the write cache of the data device. */
int drbd_data_flush(struct drbd_backing *backing)
{
	return flush(backing, drbd_data_bdev(backing));
}

/*
 * Flush the data before external metadata declares it stable: the REQ_PREFLUSH
 * of a metadata write only covers the disk that it goes to. May sleep.
 */
int drbd_flush_external(struct drbd_backing *backing)
{
	if (!READ_ONCE(backing->flush_data) ||
	    drbd_data_bdev(backing)->bd_disk == drbd_meta_bdev(backing)->bd_disk)
		return 0;
	return drbd_data_flush(backing);
}

static void put_batch(struct drbd_bm_batch *batch)
{
	if (atomic_dec_and_test(&batch->pending))
		end_io(batch->backing, &batch->done);
}

static void page_written(struct bio *bio)
{
	put_batch(bio->bi_private);
}

static struct file *open_disk(const char *path, const void *holder)
{
	return bdev_file_open_by_path(path, BLK_OPEN_READ | BLK_OPEN_WRITE, (void *)holder,
				      NULL);
}

static void free_memory(struct drbd_backing *backing)
{
	free_batch(backing->batch);
	free_page((unsigned long)backing->block);
	free_page((unsigned long)backing->spare);
	free_page((unsigned long)backing->lost);
	kfree(backing);
}

/**
 * drbd_backing_open() - open the block devices for data and metadata
 * @data: path of the data device
 * @meta: path of the metadata device
 * @idx: metadata location, DRBD_MD_IDX_* or an index
 * @meta_failed: set if @meta could not be opened
 *
 * The caller validates @idx with drbd_md_check_device(), and sets
 * &drbd_backing.area after reading the superblock.
 *
 * Return: the disk, or an ERR_PTR().
 */
struct drbd_backing *drbd_backing_open(const char *data, const char *meta, int idx,
				       bool *meta_failed)
{
	struct drbd_backing *backing;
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
	INIT_WORK(&backing->fail_work, fail_tracked_io);
	backing->idx = idx;
	backing->block = (void *)__get_free_page(GFP_NOIO);
	backing->spare = (void *)__get_free_page(GFP_NOIO);
	backing->batch = alloc_batch();
	if (!backing->block || !backing->spare || !backing->batch)
		goto free;
	backing->data = open_disk(data, backing);
	if (IS_ERR(backing->data)) {
		err = PTR_ERR(backing->data);
		goto free;
	}
	backing->meta = open_disk(meta, idx >= 0 ? (const void *)shared_holder : backing);
	if (IS_ERR(backing->meta)) {
		err = PTR_ERR(backing->meta);
		*meta_failed = true;
		goto close_data;
	}
	return backing;

close_data:
	bdev_fput(backing->data);
free:
	free_memory(backing);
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
	/* Wait for the last end_io() to drop the lock. */
	spin_lock_irq(&backing->wait.lock);
	spin_unlock_irq(&backing->wait.lock);
	bdev_fput(backing->meta);
	bdev_fput(backing->data);
	free_memory(backing);
}

static int block_io(struct drbd_backing *backing, u64 sector, blk_opf_t opf)
{
	struct drbd_disk_io *io = &backing->block_io;
	int err;

	lockdep_assert_held(&backing->io);
	if (READ_ONCE(backing->aborted))
		return -EIO;
	bio_init(&io->bio, drbd_meta_bdev(backing), &io->vec, 1, opf);
	io->bio.bi_iter.bi_sector = sector;
	bio_add_virt_nofail(&io->bio, backing->block, DRBD_MD_BLOCK_SIZE);
	err = run_io(backing, io);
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
	return block_io(backing, sector, REQ_OP_READ | REQ_META | REQ_PRIO);
}

/* Make completed bitmap writes durable. */
int drbd_md_flush(struct drbd_backing *backing)
{
	return backing->no_flush ? 0 : flush(backing, drbd_meta_bdev(backing));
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
	return block_io(backing, sector, opf);
}

static u64 bitmap_sector(const struct drbd_backing *backing, unsigned int page)
{
	return backing->area.bitmap + (u64)page * (DRBD_BM_PAGE_SIZE >> SECTOR_SHIFT);
}

/* Read the pages of @bm, which is not in use yet. Does not count the bits. */
int drbd_bm_load(struct drbd_backing *backing, struct drbd_bitmap *bm)
{
	unsigned int page;
	int err;

	for (page = 0; page < bm->layout.pages; page++) {
		err = bdev_rw_virt(drbd_meta_bdev(backing), bitmap_sector(backing, page),
				   bm->buffer.pages[page], DRBD_BM_PAGE_SIZE,
				   REQ_OP_READ | REQ_META);
		if (err)
			return err;
		cond_resched();
	}
	return 0;
}

/* Copy the next page, so that its bits can change during the write. */
static bool take_page(struct drbd_bm_batch *batch, struct drbd_bitmap *bm, spinlock_t *lock,
		      enum drbd_bm_class class, unsigned int *next, bool *cleared)
{
	struct drbd_bm_page_io *io = &batch->io[batch->n];

	spin_lock_irq(lock);
	io->page = drbd_bm_take_page(bm, class, *next, cleared);
	if (io->page < bm->layout.pages)
		memcpy(io->data, bm->buffer.pages[io->page], DRBD_BM_PAGE_SIZE);
	spin_unlock_irq(lock);
	if (io->page >= bm->layout.pages)
		return false;
	*next = io->page + 1;
	batch->n++;
	return true;
}

static void submit_batch(struct drbd_backing *backing, struct drbd_bm_batch *batch)
{
	struct blk_plug plug;
	unsigned int i;

	begin_io(backing, &batch->done);
	atomic_set(&batch->pending, batch->n + 1);
	backing->bitmap_writes += batch->n;
	blk_start_plug(&plug);
	for (i = 0; i < batch->n; i++) {
		struct drbd_bm_page_io *io = &batch->io[i];
		struct bio *bio = &io->bio;

		bio_init(bio, drbd_meta_bdev(backing), &io->vec, 1,
			 REQ_OP_WRITE | REQ_META | REQ_SYNC | REQ_PRIO);
		bio->bi_iter.bi_sector = bitmap_sector(backing, io->page);
		bio->bi_end_io = page_written;
		bio->bi_private = batch;
		bio_add_virt_nofail(bio, io->data, DRBD_BM_PAGE_SIZE);
		if (drbd_fault(backing->minor, DRBD_FAULT_MD_WRITE))
			bio_io_error(bio);
		else
			submit_bio(bio);
	}
	blk_finish_plug(&plug);
}

static void give_back_batch(struct drbd_bm_batch *batch, struct drbd_bitmap *bm, spinlock_t *lock)
{
	spin_lock_irq(lock);
	while (batch->n)
		drbd_bm_untake_page(bm, batch->io[--batch->n].page);
	spin_unlock_irq(lock);
}

/* Wait for a batch, and redirty the pages that failed. */
static int finish_batch(struct drbd_bm_batch *batch, struct drbd_bitmap *bm, spinlock_t *lock)
{
	int err;

	put_batch(batch);
	err = wait_for_io(batch->backing, &batch->done);
	if (err)
		return err;
	while (batch->n) {
		struct drbd_bm_page_io *io = &batch->io[--batch->n];

		if (io->bio.bi_status) {
			err = blk_status_to_errno(io->bio.bi_status);
			spin_lock_irq(lock);
			drbd_bm_untake_page(bm, io->page);
			spin_unlock_irq(lock);
		}
		bio_uninit(&io->bio);
	}
	return err;
}

/* drbd_bm_write() for callers that hold @backing->bitmap_io. */
int drbd_bm_write_held(struct drbd_backing *backing, struct drbd_bitmap *bm, spinlock_t *lock,
		       enum drbd_bm_class class)
{
	struct drbd_bm_batch *batch = backing->batch;
	bool more = true, cleared;
	unsigned int next = 0;
	int err = 0;

	lockdep_assert_held(&backing->bitmap_io);
	/* After a failed resize, the bitmap may not fit its on-disk area. */
	if (READ_ONCE(backing->aborted) ||
	    bitmap_sector(backing, bm->layout.pages) >
	    backing->area.bitmap + backing->area.bitmap_sectors)
		return -EIO;
	batch->backing = backing;
	while (more && !err) {
		cleared = false;
		while (more && batch->n < BITMAP_BATCH)
			more = take_page(batch, bm, lock, class, &next, &cleared);
		/* A cleared bit must not become durable before its data. */
		if (cleared && READ_ONCE(backing->flush_data))
			err = drbd_data_flush(backing);
		if (err) {
			give_back_batch(batch, bm, lock);
			break;
		}
		submit_batch(backing, batch);
		err = finish_batch(batch, bm, lock);
		cond_resched();
	}
	return err;
}

/**
 * drbd_bm_write() - write bitmap pages to the metadata device
 * @backing: the disk
 * @bm: the bitmap
 * @lock: protects @bm
 * @class: which pages to write
 *
 * Bits may change during the write, which redirties the page. The pages are not
 * flushed; the next metadata block write does that. On return, earlier writes
 * of these pages have completed too.
 *
 * Return: 0, or a negative errno; unwritten pages stay dirty.
 */
int drbd_bm_write(struct drbd_backing *backing, struct drbd_bitmap *bm, spinlock_t *lock,
		  enum drbd_bm_class class)
{
	int err;

	mutex_lock(&backing->bitmap_io);
	err = drbd_bm_write_held(backing, bm, lock, class);
	mutex_unlock(&backing->bitmap_io);
	return err;
}
