// SPDX-License-Identifier: GPL-2.0-only
/*
 * The disk below a device
 *
 * Metadata are written one block at a time, each of them durable before whatever
 * it allows: the superblock before a peer hears of it, a block of the activity log
 * before the writes that it is about. That takes a flush in front of the block, for
 * the data and the bitmap that the block relies on, and FUA for the block itself.
 *
 * Nothing here allocates memory once the disk is open: it is on the way of writes
 * that free memory.
 *
 * A disk may stop to answer. Then whoever waits is told that it has failed, but it still
 * has the memory: that is left alone until the I/O is over, and so the disk stays open.
 */

#include <linux/bio.h>
#include <linux/slab.h>

#include "backing.h"
#include "faults.h"
#include "log.h"

/* Pages of the bitmap that are written at the same time */
#define BITMAP_BATCH	16

/* Slots on one device may belong to several devices of DRBD. */
static const char shared_holder[] = "drbd metadata";

/* A page of the bitmap on its way. */
struct drbd_bm_page_io {
	struct bio bio;
	struct bio_vec vec;
	unsigned int page;
	void *data;
};

/**
 * struct drbd_bm_batch - pages of the bitmap that are written at the same time
 * @backing: the disk
 * @done: all of them are through
 * @pending: number of those that are not, and one more until all are submitted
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

/* ---- waiting ---- */

static void begin_io(struct drbd_backing *backing, bool *done)
{
	*done = false;
	spin_lock_irq(&backing->wait.lock);
	backing->flying++;
	spin_unlock_irq(&backing->wait.lock);
}

/* The disk may be closed when the lock is released. */
static void end_io(struct drbd_backing *backing, bool *done)
{
	unsigned long irq;

	spin_lock_irqsave(&backing->wait.lock, irq);
	/* pairs with is_over() */
	smp_store_release(done, true);
	backing->flying--;
	wake_up_all_locked(&backing->wait);
	spin_unlock_irqrestore(&backing->wait.lock, irq);
}

/* What the I/O has read can be looked at then. */
static bool is_over(const bool *done)
{
	/* pairs with end_io() */
	return smp_load_acquire(done);
}

/* Returns an error if it is not over: then nobody may touch what it has. */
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

/* With a bio that was initialised. */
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

/**
 * drbd_backing_abort() - do not wait for a disk any more
 * @backing: the disk
 *
 * Whatever is to be read or written from now on fails at once.
 *
 * Context: any.
 */
void drbd_backing_abort(struct drbd_backing *backing)
{
	WRITE_ONCE(backing->aborted, true);
	wake_up_all(&backing->wait);
}

/**
 * drbd_tracked_io_begin() - account for I/O that is about to be submitted
 * @backing: the disk; stays open until drbd_tracked_io_end()
 * @io: the I/O
 * @fail: called with @arg if the disk is aborted before that, at any time from now on
 * @arg: for @fail
 *
 * Context: process context.
 *
 * Return: false if the disk was aborted already; @fail has been called then.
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

/**
 * drbd_tracked_io_end() - the backing device has completed tracked I/O
 * @backing: the disk
 * @io: the I/O
 *
 * Context: any.
 *
 * Return: true if the caller has to complete it, false if &drbd_tracked_io.fail does.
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

/**
 * drbd_tracked_io_oldest() - when was the oldest tracked I/O submitted?
 * @backing: the disk
 *
 * Context: any.
 *
 * Return: jiffies, 0 if there is none.
 */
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

/**
 * drbd_data_flush() - make durable what was written to the disk
 * @backing: the disk
 *
 * Context: may sleep.
 *
 * Return: 0, or a negative errno.
 */
int drbd_data_flush(struct drbd_backing *backing)
{
	return flush(backing, drbd_data_bdev(backing));
}

/**
 * drbd_flush_external() - flush the data before external metadata vouches for it
 * @backing: the backing devices
 *
 * The REQ_PREFLUSH of a metadata write only covers the disk that it goes to.
 *
 * Context: may sleep.
 * Return: 0, or a negative errno.
 */
int drbd_flush_external(struct drbd_backing *backing)
{
	if (!READ_ONCE(backing->flush_data) ||
	    drbd_data_bdev(backing)->bd_disk == drbd_meta_bdev(backing)->bd_disk)
		return 0;
	return drbd_data_flush(backing);
}

/* ---- life ---- */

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
 * drbd_backing_open() - open the block devices of a disk
 * @data: path of the device that has the data
 * @meta: path of the device that has the metadata
 * @idx: where the metadata is
 * @meta_failed: set if it was @meta that could not be opened
 *
 * Whether @idx goes with the devices is up to drbd_md_check_device(); @area is not
 * known before the superblock is read. Source: spec/metadata.md 2.1.
 *
 * Context: may sleep.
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

/**
 * drbd_backing_link() - create the links in "slaves" and "holders" in sysfs
 * @backing: the disk
 * @holder: the DRBD device
 *
 * Return: 0, or a negative errno.
 */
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

/**
 * drbd_backing_unlink() - undo drbd_backing_link(), before del_gendisk() of the holder
 * @backing: the disk
 */
void drbd_backing_unlink(struct drbd_backing *backing)
{
	if (!backing->holder)
		return;
	bd_unlink_disk_holder(drbd_meta_bdev(backing), backing->holder);
	bd_unlink_disk_holder(drbd_data_bdev(backing), backing->holder);
	backing->holder = NULL;
}

/**
 * drbd_backing_close() - close the block devices of a disk
 * @backing: the disk, which nobody uses any more
 *
 * Context: may sleep, until the disk has given back what it has.
 */
void drbd_backing_close(struct drbd_backing *backing)
{
	wait_event(backing->wait, !READ_ONCE(backing->flying));
	cancel_work_sync(&backing->fail_work);
	/* Who ended the last one may still be at it. */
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
	/* What comes next must not get into what the disk is still writing. */
	if (err == -ETIMEDOUT && !backing->lost) {
		backing->lost = backing->block;
		backing->block = backing->spare;
		backing->spare = NULL;
	}
	return err;
}

/**
 * drbd_md_read() - read a block of metadata into @backing->block
 * @backing: the disk, with @io held
 * @sector: first sector of the block
 *
 * Return: 0, or a negative errno.
 */
int drbd_md_read(struct drbd_backing *backing, u64 sector)
{
	if (drbd_fault(backing->minor, DRBD_FAULT_MD_READ))
		return -EIO;
	return block_io(backing, sector, REQ_OP_READ | REQ_META | REQ_PRIO);
}

/**
 * drbd_md_flush() - make durable what was written of the bitmap
 * @backing: the disk
 *
 * Context: may sleep.
 *
 * Return: 0, or a negative errno.
 */
int drbd_md_flush(struct drbd_backing *backing)
{
	return backing->no_flush ? 0 : flush(backing, drbd_meta_bdev(backing));
}

/**
 * drbd_md_write() - write @backing->block, durably, after all that was written before
 * @backing: the disk, with @io held
 * @sector: first sector of the block
 *
 * Source: spec/metadata.md 7.
 *
 * Return: 0, or a negative errno.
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

/**
 * drbd_bm_load() - read a bitmap
 * @backing: the disk
 * @bm: bitmap with pages that nobody else uses; bits are not counted
 *
 * Context: may sleep.
 *
 * Return: 0, or a negative errno.
 */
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

/* Copies the next page, so that its bits can change while it is written. */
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

/* Waits for the pages of a batch; those that failed are to be written again. */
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

/**
 * drbd_bm_write_held() - write pages of a bitmap that nobody else writes
 * @backing: the disk, with @bitmap_io held
 * @bm: the bitmap
 * @lock: protects @bm
 * @class: which pages
 *
 * See drbd_bm_write().
 *
 * Context: may sleep.
 *
 * Return: 0, or a negative errno; pages that were not written stay marked.
 */
int drbd_bm_write_held(struct drbd_backing *backing, struct drbd_bitmap *bm, spinlock_t *lock,
		       enum drbd_bm_class class)
{
	struct drbd_bm_batch *batch = backing->batch;
	bool more = true, cleared;
	unsigned int next = 0;
	int err = 0;

	lockdep_assert_held(&backing->bitmap_io);
	/* It may have outgrown its place on a disk that failed to make room for it. */
	if (READ_ONCE(backing->aborted) ||
	    bitmap_sector(backing, bm->layout.pages) >
	    backing->area.bitmap + backing->area.bitmap_sectors)
		return -EIO;
	batch->backing = backing;
	while (more && !err) {
		cleared = false;
		while (more && batch->n < BITMAP_BATCH)
			more = take_page(batch, bm, lock, class, &next, &cleared);
		/* A cleared bit must not survive a crash that the data does not survive. */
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
 * drbd_bm_write() - write pages of a bitmap
 * @backing: the disk
 * @bm: the bitmap
 * @lock: protects @bm
 * @class: which pages
 *
 * Pages are copied: bits may change meanwhile, which marks the page anew. Nothing
 * is flushed; the next block of metadata sees to that. When this returns, earlier
 * writes of these pages are over as well. Source: spec/metadata.md 9.8.
 *
 * Context: may sleep.
 *
 * Return: 0, or a negative errno; pages that were not written stay marked.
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
