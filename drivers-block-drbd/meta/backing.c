// SPDX-License-Identifier: GPL-2.0-only
/*
 * Backing device and metadata I/O
 *
 * Superblock and activity log are written one block at a time, and each block
 * is durable when its write returns, so that a new UUID or an activity log
 * transaction can precede the writes that it covers. That takes REQ_FUA, and
 * REQ_PREFLUSH if the block relies on earlier writes.
 *
 * Bitmap pages are copied and written in batches, one at a time, so that writes
 * of a page cannot overtake each other. The activity log gets its turn between
 * two batches. This is in the writeback path, so each disk has its own reserve;
 * a batch grows beyond it only while memory is readily available.
 *
 * If the disk stops responding, waiters get an error while their I/O is still
 * in flight. Its buffers are left alone and the disk stays open until that I/O
 * completes. Nothing can abort submit_bio(), so with a disk-timeout, a worker
 * calls that.
 */

#include <linux/bio.h>
#include <linux/blkdev.h>
#include <linux/file.h>
#include <linux/slab.h>
#include <linux/sort.h>

#include "../state/log.h"
#include "meta.h"
#include "size_rules.h"

/* Bitmap reads in flight, of BIO_MAX_VECS pages each */
#define BITMAP_READ_DEPTH	8
/* Limits of a batch of bitmap writes */
#define BITMAP_BATCH_PAGES	512
#define BITMAP_BATCH_BIOS	64
#define BITMAP_RESERVE_PAGES	4
/* Time spent queued counts for disk-timeout, so keep the queue short. */
#define DATA_QUEUE_DEPTH	32

/* Indexed metadata of several DRBD devices can share one block device. */
static const char shared_holder[] = "drbd metadata";
static LIST_HEAD(index_claims);
static DEFINE_SPINLOCK(index_claims_lock);

/* Bitmap pages that are written in parallel */
struct drbd_bm_batch {
	struct drbd_backing *backing;
	struct drbd_bitmap *bm;
	spinlock_t *lock;	/* protects @bm */
	struct bio_list bios;
	unsigned int nr_bios;
	unsigned int nr_pages;
	bool cleared;		/* bits were cleared in one of the pages */
};

static void drbd_bio_queue_work(struct work_struct *work)
{
	struct drbd_bio_queue *q =
		container_of(work, struct drbd_bio_queue, work);
	struct bio_list bios = BIO_EMPTY_LIST;
	struct blk_plug plug;
	struct bio *bio;
	bool full;

	spin_lock_irq(&q->backing->wait.lock);
	bio_list_merge_init(&bios, &q->list);
	full = q->nr >= DATA_QUEUE_DEPTH;
	WRITE_ONCE(q->nr, 0);
	if (full)
		wake_up_all_locked(&q->backing->wait);
	spin_unlock_irq(&q->backing->wait.lock);
	blk_start_plug(&plug);
	while ((bio = bio_list_pop(&bios)))
		submit_bio_noacct(bio);
	blk_finish_plug(&plug);
}

static void drbd_bio_queue_init(struct drbd_bio_queue *q,
				struct drbd_backing *backing)
{
	q->backing = backing;
	INIT_WORK(&q->work, drbd_bio_queue_work);
}

/* A hung data device must not hold up the I/O for external metadata. */
static void drbd_bio_queue_add(struct drbd_backing *backing, struct bio *bio)
{
	struct drbd_bio_queue *q = bio->bi_bdev == drbd_data_bdev(backing) ?
				   &backing->data_queue : &backing->md_queue;

	guard(spinlock_irq)(&backing->wait.lock);
	bio_list_add(&q->list, bio);
	WRITE_ONCE(q->nr, q->nr + 1);
	queue_work(drbd_bio_wq, &q->work);
}

/**
 * drbd_submit() - submit_bio_noacct() for the data device
 * @backing: the disk
 * @fault: the kind of fault to inject
 * @bio: the bio
 * @async: never block; for per-request work items, which could use up
 *   max_active
 *
 * With a disk-timeout, this only blocks until the disk is aborted.
 */
void drbd_submit(struct drbd_backing *backing, enum drbd_fault fault,
		 struct bio *bio, bool async)
{
	struct drbd_bio_queue *q = &backing->data_queue;

	if (fault != DRBD_FAULT_NONE && drbd_fault(backing->minor, fault)) {
		bio_io_error(bio);
	} else if (async) {
		drbd_bio_queue_add(backing, bio);
	} else if (READ_ONCE(backing->timeout)) {
		wait_event(backing->wait,
			   READ_ONCE(q->nr) < DATA_QUEUE_DEPTH ||
			   READ_ONCE(backing->aborted));
		drbd_bio_queue_add(backing, bio);
	} else {
		submit_bio_noacct(bio);
	}
}

static void drbd_md_submit(struct drbd_backing *backing, struct bio *bio)
{
	if (READ_ONCE(backing->timeout))
		drbd_bio_queue_add(backing, bio);
	else
		submit_bio(bio);
}

static void drbd_backing_count_io(struct drbd_backing *backing)
{
	lockdep_assert_held(&backing->wait.lock);

	if (backing->in_flight++)
		return;
	backing->progress = get_jiffies_64();
	if (!delayed_work_pending(backing->watchdog))
		queue_delayed_work(drbd_wq, backing->watchdog, HZ);
}

static void drbd_md_io_start(struct drbd_backing *backing,
			     unsigned int *pending)
{
	spin_lock_irq(&backing->wait.lock);
	++*pending;
	drbd_backing_count_io(backing);
	spin_unlock_irq(&backing->wait.lock);
}

/* @backing may be freed as soon as the lock is dropped. */
static void drbd_md_io_end(struct drbd_backing *backing, unsigned int *pending)
{
	unsigned long flags;

	spin_lock_irqsave(&backing->wait.lock, flags);
	/* Pairs with drbd_md_io_done(). */
	smp_store_release(pending, *pending - 1);
	backing->in_flight--;
	backing->progress = get_jiffies_64();
	wake_up_all_locked(&backing->wait);
	spin_unlock_irqrestore(&backing->wait.lock, flags);
}

/* Are at most @depth I/Os in flight? The results of the others are visible. */
static bool drbd_md_io_done(const unsigned int *pending, unsigned int depth)
{
	/* Pairs with drbd_md_io_end(). */
	return smp_load_acquire(pending) <= depth;
}

/*
 * Wait until at most @depth of the I/Os counted in @pending are left. On error
 * they are still in flight; don't touch their bios or buffers.
 */
static int drbd_md_io_wait(struct drbd_backing *backing,
			   struct block_device *bdev,
			   const unsigned int *pending, unsigned int depth)
{
	long limit = READ_ONCE(backing->timeout) ?: MAX_SCHEDULE_TIMEOUT;

	if (backing->interruptible)
		limit = wait_event_interruptible_timeout(backing->wait,
							 drbd_md_io_done(pending, depth) ||
							 READ_ONCE(backing->aborted),
							 limit);
	else
		limit = wait_event_timeout(backing->wait,
					   drbd_md_io_done(pending, depth) ||
					   READ_ONCE(backing->aborted), limit);
	if (drbd_md_io_done(pending, depth))
		return 0;
	if (!limit)
		drbd_err(backing->minor,
			 "meta-data IO operation timed out on %pg\n", bdev);
	drbd_backing_abort(backing);
	return -ETIMEDOUT;
}

static void drbd_md_endio(struct bio *bio)
{
	struct drbd_md_io *io = container_of(bio, struct drbd_md_io, bio);

	drbd_md_io_end(io->backing, &io->pending);
}

/*
 * A request with @opf has failed on @bdev with @error. @flushes is
 * @backing->flushes from before its submission. Any context.
 *
 * A flush that has lost the cache may complete after a later one that has
 * succeeded. That one may have let an extent leave the activity log, or a bit be
 * cleared, so the metadata no longer covers the lost writes.
 *
 * A full thin pool holds a write for up to a minute before it fails it, but
 * loses nothing else. A resync of the whole device would only fill it again.
 */
void drbd_note_io_error(struct drbd_backing *backing, struct block_device *bdev,
			blk_opf_t opf, int error, u32 flushes)
{
	if (!op_is_flush(opf) || !bdev_write_cache(bdev))
		return;
	guard(spinlock_irqsave)(&backing->wait.lock);
	if (flushes != backing->flushes && error != -ENOSPC &&
	    !backing->needs_full_sync) {
		WRITE_ONCE(backing->needs_full_sync, true);
		drbd_err(backing->minor, "a flush of %pg has failed after a later one succeeded; a full resync is needed\n",
			 bdev);
	}
	WRITE_ONCE(backing->writes_lost, true);
}

/* Once @backing->writes_lost is set, nothing relies on a flush any more. */
static void drbd_count_flush(struct drbd_backing *backing)
{
	guard(spinlock_irq)(&backing->wait.lock);
	if (!READ_ONCE(backing->writes_lost))
		WRITE_ONCE(backing->flushes, backing->flushes + 1);
}

/* Submit the initialized @io->bio and wait for it. */
static int drbd_md_io_submit_wait(struct drbd_backing *backing,
				  struct drbd_md_io *io)
{
	struct block_device *bdev = io->bio.bi_bdev;
	u32 flushes = READ_ONCE(backing->flushes);
	blk_opf_t opf = io->bio.bi_opf;
	bool empty = !io->bio.bi_iter.bi_size;
	int err;

	io->backing = backing;
	io->bio.bi_end_io = drbd_md_endio;
	drbd_md_io_start(backing, &io->pending);
	drbd_md_submit(backing, &io->bio);
	err = drbd_md_io_wait(backing, bdev, &io->pending, 0);
	if (err)
		return err;
	err = blk_status_to_errno(io->bio.bi_status);
	if (err && empty && !READ_ONCE(backing->writes_lost))
		drbd_err(backing->minor, "cannot flush %pg: %d\n", bdev, err);
	if (err)
		drbd_note_io_error(backing, bdev, opf, err, flushes);
	else if (opf & REQ_PREFLUSH)
		drbd_count_flush(backing);
	/* Data may be lost with the cache, so no cleared bit may be written. */
	if (err && op_is_flush(opf))
		WRITE_ONCE(backing->writes_lost, true);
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
		.flushes = READ_ONCE(backing->flushes),
	};
	spin_lock_irq(&backing->wait.lock);
	ok = !backing->fail_tracked;
	if (ok) {
		list_add_tail(&io->entry, &backing->tracked);
		drbd_backing_count_io(backing);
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
	backing->progress = get_jiffies_64();
	if (!--backing->in_flight)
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

/* When the disk became busy or last completed I/O, in jiffies; 0 if idle. */
u64 drbd_backing_progress(struct drbd_backing *backing)
{
	guard(spinlock_irqsave)(&backing->wait.lock);
	return backing->in_flight ? backing->progress : 0;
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

	guard(mutex)(&backing->flush_io);
	if (READ_ONCE(backing->aborted))
		return -EIO;
	bio_init(&io->bio, bdev, NULL, 0, REQ_OP_WRITE | REQ_PREFLUSH);
	return drbd_md_io_submit_wait(backing, io);
}

/* Flush the cache of the data device. */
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

static struct file *drbd_backing_open_bdev(const char *path, const void *holder)
{
	return bdev_file_open_by_path(path, BLK_OPEN_READ | BLK_OPEN_WRITE,
				      (void *)holder, NULL);
}

static void drbd_backing_free(struct drbd_backing *backing)
{
	mempool_exit(&backing->bitmap_copies);
	bioset_exit(&backing->bitmap_bios);
	free_page((unsigned long)backing->block);
	free_page((unsigned long)backing->spare);
	free_page((unsigned long)backing->lost);
	kfree(backing);
}

/*
 * Open the data and metadata devices; @meta_failed tells which one an ERR_PTR()
 * is about. The caller validates @idx with drbd_md_check_device(). It sets the
 * members minor, timeout, no_flush and flush_data before any I/O, and area
 * after reading the superblock.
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
	INIT_LIST_HEAD(&backing->claim);
	INIT_LIST_HEAD(&backing->tracked);
	INIT_WORK(&backing->fail_work, drbd_tracked_io_fail_work);
	drbd_bio_queue_init(&backing->md_queue, backing);
	drbd_bio_queue_init(&backing->data_queue, backing);
	backing->idx = idx;
	backing->interruptible = true;
	backing->block = (void *)__get_free_page(GFP_NOIO);
	backing->spare = (void *)__get_free_page(GFP_NOIO);
	if (!backing->block || !backing->spare)
		goto free;
	if (bioset_init(&backing->bitmap_bios, 1, 0, BIOSET_NEED_BVECS) ||
	    mempool_init_kmalloc_pool(&backing->bitmap_copies,
				      BITMAP_RESERVE_PAGES, DRBD_BM_PAGE_SIZE))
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

/*
 * The shared holder does not make an index exclusive. Claim that of a linked
 * disk until it is unlinked. Returns false if it is in use.
 */
bool drbd_backing_claim_index(struct drbd_backing *backing)
{
	struct drbd_backing *other;

	if (backing->idx < 0)
		return true;
	guard(spinlock)(&index_claims_lock);
	list_for_each_entry(other, &index_claims, claim) {
		if (other->idx == backing->idx &&
		    drbd_meta_bdev(other) == drbd_meta_bdev(backing))
			return false;
	}
	list_add(&backing->claim, &index_claims);
	return true;
}

/* Must be called before del_gendisk() of the holder. */
void drbd_backing_unlink(struct drbd_backing *backing)
{
	if (!backing->holder)
		return;
	scoped_guard(spinlock, &index_claims_lock)
		list_del_init(&backing->claim);
	bd_unlink_disk_holder(drbd_meta_bdev(backing), backing->holder);
	bd_unlink_disk_holder(drbd_data_bdev(backing), backing->holder);
	backing->holder = NULL;
}

/* Waits for all I/O, including aborted I/O, to complete. */
void drbd_backing_close(struct drbd_backing *backing)
{
	wait_event(backing->wait, !READ_ONCE(backing->in_flight));
	cancel_work_sync(&backing->fail_work);
	cancel_work_sync(&backing->md_queue.work);
	cancel_work_sync(&backing->data_queue.work);
	/* Wait for the last drbd_md_io_end() to drop the lock. */
	spin_lock_irq(&backing->wait.lock);
	spin_unlock_irq(&backing->wait.lock);
	/* Another opener would keep pages that our bios have made stale. */
	invalidate_bdev(drbd_data_bdev(backing));
	invalidate_bdev(drbd_meta_bdev(backing));
	/* fput() would leave them open until after the detach has returned. */
	__fput_sync(backing->meta);
	__fput_sync(backing->data);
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
	/* The disk still owns the buffer; later callers must not fill it. */
	if (!drbd_md_io_done(&io->pending, 0) && !backing->lost) {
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

/* Make completed metadata writes durable. */
int drbd_md_flush(struct drbd_backing *backing)
{
	if (backing->no_flush)
		return 0;
	return drbd_backing_flush(backing, drbd_meta_bdev(backing));
}

/*
 * Write @backing->block, with @backing->io held. @flush is REQ_PREFLUSH and/or
 * REQ_FUA, and is ignored if md-flushes is off.
 */
int drbd_md_write(struct drbd_backing *backing, u64 sector, blk_opf_t flush)
{
	blk_opf_t opf = REQ_OP_WRITE | REQ_META | REQ_SYNC | REQ_PRIO;

	if (drbd_fault(backing->minor, DRBD_FAULT_MD_WRITE))
		return -EIO;
	if (!backing->no_flush)
		opf |= flush;
	return drbd_md_block_io(backing, sector, opf);
}

static u64 drbd_bm_page_sector(const struct drbd_backing *backing,
			       unsigned int page)
{
	return backing->area.bitmap +
	       (u64)page * (DRBD_BM_PAGE_SIZE >> SECTOR_SHIFT);
}

static void drbd_bm_io_end(struct bio *bio)
{
	struct drbd_backing *backing = bio->bi_private;

	if (bio->bi_status) {
		/* The waiter logs it; the device may be gone after an abort. */
		if (!drbd_backing_stale(backing))
			WRITE_ONCE(backing->bitmap_error,
				   blk_status_to_errno(bio->bi_status));
		WRITE_ONCE(backing->writes_lost, true);
	}
	bio_put(bio);
	drbd_md_io_end(backing, &backing->bitmap_pending);
}

static void drbd_bm_read_endio(struct bio *bio)
{
	struct bio_vec *vec;
	int i;

	bio_for_each_bvec_all(vec, bio, i)
		put_page(vec->bv_page);
	drbd_bm_io_end(bio);
}

static void drbd_bm_write_endio(struct bio *bio)
{
	struct drbd_backing *backing = bio->bi_private;
	struct bio_vec *vec;
	int i;

	bio_for_each_bvec_all(vec, bio, i)
		mempool_free(bvec_virt(vec), &backing->bitmap_copies);
	drbd_bm_io_end(bio);
}

static struct bio *drbd_bm_bio_alloc(struct drbd_backing *backing,
				     unsigned int page, unsigned int nr,
				     blk_opf_t opf, gfp_t gfp)
{
	struct bio *bio;

	bio = bio_alloc_bioset(drbd_meta_bdev(backing), bio_max_segs(nr),
			       opf | REQ_META, gfp, &backing->bitmap_bios);
	if (!bio)
		return NULL;
	bio->bi_iter.bi_sector = drbd_bm_page_sector(backing, page);
	bio->bi_end_io = op_is_write(opf) ? drbd_bm_write_endio :
					    drbd_bm_read_endio;
	bio->bi_private = backing;
	return bio;
}

/* Wait until at most @depth bios are in flight. */
static int drbd_bm_io_wait(struct drbd_backing *backing, unsigned int depth,
			   const char *op)
{
	int err;

	drbd_md_io_wait(backing, drbd_meta_bdev(backing),
			&backing->bitmap_pending, depth);
	if (!drbd_backing_stale(backing))
		return 0;
	err = xchg(&backing->bitmap_error, 0);
	if (err)
		drbd_err(backing->minor, "cannot %s the bitmap: %d\n", op, err);
	return -EIO;
}

/*
 * Read @pages bitmap pages, from @first on, to the start of the unused @buffer.
 * The bios hold page references, so @buffer can be freed even after a timeout.
 * An earlier abort or bitmap error is only noticed after the first bio.
 */
int drbd_bm_load(struct drbd_backing *backing, struct drbd_bm_buffer *buffer,
		 unsigned int first, unsigned int pages)
{
	unsigned int page = 0;
	struct blk_plug plug;
	struct bio *bio;
	int err = 0;

	blk_start_plug(&plug);
	while (!err && page < pages) {
		bio = drbd_bm_bio_alloc(backing, first + page, pages - page,
					REQ_OP_READ, GFP_NOIO);
		while (page < pages && bio->bi_vcnt < bio->bi_max_vecs) {
			unsigned int nr = min(pages - page, DRBD_BM_SUBPAGES);
			struct page *mem = virt_to_page(buffer->pages[page]);

			get_page(mem);
			__bio_add_page(bio, mem, nr * DRBD_BM_PAGE_SIZE, 0);
			page += nr;
		}
		drbd_md_io_start(backing, &backing->bitmap_pending);
		drbd_md_submit(backing, bio);
		err = drbd_bm_io_wait(backing, BITMAP_READ_DEPTH - 1, "read");
		cond_resched();
	}
	blk_finish_plug(&plug);
	return err ?: drbd_bm_io_wait(backing, 0, "read");
}

/*
 * Add a copy of the first of @pages, so that its bits can change during the
 * write. Returns false if @batch is full, which an empty one never is.
 */
static bool drbd_bm_batch_add(struct drbd_bm_batch *batch,
			      const struct drbd_bm_range *pages)
{
	gfp_t gfp = batch->nr_pages ? GFP_NOWAIT : GFP_NOIO;
	struct drbd_bm_buffer *buffer = &batch->bm->buffer;
	struct drbd_backing *backing = batch->backing;
	struct bio *bio = batch->bios.tail;
	unsigned int page = pages->start;
	void *copy;

	if (batch->nr_pages == BITMAP_BATCH_PAGES ||
	    batch->nr_bios == BITMAP_BATCH_BIOS)
		return false;
	copy = mempool_alloc(&backing->bitmap_copies, gfp);
	if (!copy)
		return false;
	if (!bio || bio->bi_vcnt == bio->bi_max_vecs ||
	    bio_end_sector(bio) != drbd_bm_page_sector(backing, page)) {
		bio = drbd_bm_bio_alloc(backing, page, pages->end - page,
					REQ_OP_WRITE | REQ_SYNC | REQ_PRIO,
					gfp);
		if (!bio) {
			mempool_free(copy, &backing->bitmap_copies);
			return false;
		}
		bio_list_add(&batch->bios, bio);
		batch->nr_bios++;
	}
	spin_lock_irq(batch->lock);
	__clear_bit(page, buffer->dirty);
	batch->cleared |= __test_and_clear_bit(page, buffer->cleared);
	memcpy(copy, buffer->pages[page], DRBD_BM_PAGE_SIZE);
	spin_unlock_irq(batch->lock);
	bio_add_virt_nofail(bio, copy, DRBD_BM_PAGE_SIZE);
	batch->nr_pages++;
	return true;
}

/*
 * Move the dirty ones of @pages to @batch. Returns true if that is full; @pages
 * is then what remains.
 */
static bool drbd_bm_batch_fill(struct drbd_bm_batch *batch,
			       struct drbd_bm_range *pages)
{
	struct drbd_bitmap *bm = batch->bm;
	u64 end;

	lockdep_assert_held(&batch->backing->bitmap_io);
	while (pages->start < pages->end &&
	       !drbd_backing_stale(batch->backing)) {
		spin_lock_irq(batch->lock);
		pages->end = min_t(u64, pages->end, bm->layout.pages);
		end = min(pages->start + DRBD_BM_STEP_BITS, pages->end);
		pages->start = find_next_bit(bm->buffer.dirty, end,
					     pages->start);
		spin_unlock_irq(batch->lock);
		if (pages->start < end) {
			if (!drbd_bm_batch_add(batch, pages))
				return true;
			pages->start++;
		}
		cond_resched();
	}
	return false;
}

/* Write and empty @batch. The pages count as clean, so an error is final. */
static int drbd_bm_batch_write(struct drbd_bm_batch *batch)
{
	struct drbd_backing *backing = batch->backing;
	struct blk_plug plug;
	struct bio *bio;

	/* A cleared bit must not become durable before its data. */
	if (batch->cleared && READ_ONCE(backing->flush_data))
		drbd_data_flush(backing);
	blk_start_plug(&plug);
	while ((bio = bio_list_pop(&batch->bios))) {
		drbd_md_io_start(backing, &backing->bitmap_pending);
		if (drbd_backing_stale(backing) ||
		    drbd_fault(backing->minor, DRBD_FAULT_MD_WRITE))
			bio_io_error(bio);
		else
			drbd_md_submit(backing, bio);
	}
	blk_finish_plug(&plug);
	backing->bitmap_writes += batch->nr_pages;
	batch->nr_bios = 0;
	batch->nr_pages = 0;
	batch->cleared = false;
	return drbd_bm_io_wait(backing, 0, "write");
}

/* drbd_bm_write() for callers that hold @backing->bitmap_io. */
int drbd_bm_write_held(struct drbd_backing *backing, struct drbd_bitmap *bm,
		       spinlock_t *lock)
{
	struct drbd_bm_batch batch = { backing, bm, lock };
	struct drbd_bm_range pages = { 0, bm->layout.pages };

	while (drbd_bm_batch_fill(&batch, &pages))
		drbd_bm_batch_write(&batch);
	return drbd_bm_batch_write(&batch);
}

/*
 * Write all dirty bitmap pages; @lock protects @bm. Bits may change during the
 * write, which redirties the page. The pages are not flushed; the next metadata
 * write with REQ_PREFLUSH does that. On return, earlier writes are done too.
 */
int drbd_bm_write(struct drbd_backing *backing, struct drbd_bitmap *bm,
		  spinlock_t *lock)
{
	struct drbd_bm_batch batch = { backing, bm, lock };
	struct drbd_bm_range pages = { 0, DRBD_BM_PAGES_MAX };
	bool more;
	int err;

	do {
		mutex_lock(&backing->bitmap_io);
		more = drbd_bm_batch_fill(&batch, &pages);
		err = drbd_bm_batch_write(&batch);
		mutex_unlock(&backing->bitmap_io);
	} while (more);
	return err;
}

static int drbd_extent_cmp(const void *a, const void *b)
{
	return cmp_int(*(const u32 *)a, *(const u32 *)b);
}

/*
 * Like drbd_bm_write(), but only the pages of @nr activity log extents. Sorts
 * @extents, and ignores those beyond the device, such as DRBD_AL_FREE.
 */
int drbd_bm_write_extents(struct drbd_backing *backing, struct drbd_bitmap *bm,
			  spinlock_t *lock, u32 *extents, unsigned int nr)
{
	struct drbd_bm_batch batch = { backing, bm, lock };
	struct drbd_bm_range pages;
	unsigned int i;
	u64 done = 0;

	sort(extents, nr, sizeof(*extents), drbd_extent_cmp, NULL);
	guard(mutex)(&backing->bitmap_io);
	for (i = 0; i < nr; i++) {
		pages = drbd_bm_extent_pages(&bm->layout, extents[i]);
		/* A batch must not have two copies of a page. */
		pages.start = max(pages.start, done);
		done = pages.end;
		while (drbd_bm_batch_fill(&batch, &pages))
			drbd_bm_batch_write(&batch);
	}
	return drbd_bm_batch_write(&batch);
}

/*
 * If the granularity is not a power of two, blkdev_issue_discard() splits in
 * the middle of a chunk, which then keeps its data.
 */
static int drbd_discard_chunks(struct block_device *bdev,
			       const struct drbd_discard_range *range)
{
	struct bio bio;
	int err;

	bio_init(&bio, bdev, NULL, 0, REQ_OP_DISCARD);
	bio.bi_iter.bi_sector = range->sector;
	bio.bi_iter.bi_size = range->sectors << SECTOR_SHIFT;
	err = submit_bio_wait(&bio);
	bio_uninit(&bio);
	return err;
}

static int drbd_discard_piece(struct block_device *bdev,
			      const struct drbd_discard_range *piece,
			      enum drbd_discard_op op, bool exact)
{
	int err;

	if (op == DRBD_DISCARD) {
		err = drbd_discard_chunks(bdev, piece);
		if (!err || !exact)
			return err == -EOPNOTSUPP ? 0 : err;
	}
	return blkdev_issue_zeroout(bdev, piece->sector, piece->sectors,
				    GFP_NOIO, op == DRBD_DISCARD_ZERO_KEEP ?
				    BLKDEV_ZERO_NOUNMAP : 0);
}

/*
 * Synchronously discard or zero a range. @flags is DRBD_DISCARD_TRIM and/or
 * DRBD_DISCARD_ZERO_OUT. With @exact, zero what the device refuses to discard.
 * The caller decides whether an error fails the disk.
 */
int drbd_issue_discard(struct block_device *bdev, u64 sector, u32 bytes,
		       unsigned int flags, bool exact)
{
	struct drbd_discard_range left = { sector, bytes >> SECTOR_SHIFT };
	struct drbd_discard_geometry geometry;
	struct drbd_discard_range piece;
	enum drbd_discard_op op;
	int err = 0;

	drbd_discard_geometry(bdev_discard_granularity(bdev),
			      bdev_discard_alignment(bdev),
			      bdev_max_discard_sectors(bdev), &geometry);
	/* A full thin pool fails the zeroing, but needs the discards. */
	while (drbd_discard_next(&geometry, flags, &left, &piece, &op)) {
		int ret = drbd_discard_piece(bdev, &piece, op, exact);

		if (ret && op == DRBD_DISCARD)
			return ret;
		err = err ?: ret;
	}
	return err;
}
