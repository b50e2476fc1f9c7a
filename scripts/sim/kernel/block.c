// SPDX-License-Identifier: GPL-2.0-only
/*
 * Disks, opening them, and submitting bios to them
 */

#include <linux/major.h>

#include "blk.h"
#include "internal.h"

struct disk {
	struct gendisk gendisk;
	struct request_queue queue;
	struct block_device bdev;
	struct backing_dev_info bdi;
	struct list_head link;		/* in disks, while it is added */
	unsigned int refs;
	struct percpu_ref_data usage;	/* of the queue, by submitters */
	long accounted;			/* I/O started and not ended */
	struct sim_waiters freeze_waiters;
	/* of sim_disk_add() */
	char *path;
	struct block_device_operations ops;
};

struct file {
	struct block_device *bdev;
	bool claimed;
};

static LIST_HEAD(disks);

static struct disk *to_disk(struct gendisk *gendisk)
{
	return container_of(gendisk, struct disk, gendisk);
}

static void queue_unused(struct percpu_ref *ref)
{
	sim_wake_all(&container_of(ref, struct disk, queue.q_usage_counter)->freeze_waiters);
}

static int disk_init(struct disk *disk, const struct queue_limits *limits)
{
	/* Unlike the kernel's, it has no initial reference. */
	disk->usage = (struct percpu_ref_data) { .release = queue_unused };
	disk->queue.q_usage_counter = (struct percpu_ref) { __PERCPU_REF_ATOMIC, &disk->usage };
	disk->gendisk.queue = &disk->queue;
	disk->gendisk.part0 = &disk->bdev;
	disk->gendisk.bdi = &disk->bdi;
	disk->queue.disk = &disk->gendisk;
	disk->bdev.bd_disk = &disk->gendisk;
	disk->bdev.bd_queue = &disk->queue;
	disk->refs = 1;
	mutex_init(&disk->gendisk.open_mutex);
	mutex_init(&disk->queue.limits_lock);
	bioset_init(&disk->gendisk.bio_split, BIO_POOL_SIZE, 0, 0);
	if (limits)
		disk->queue.limits = *limits;
	return blk_set_default_limits(&disk->queue.limits);
}

struct block_device *sim_disk_add(const struct sim_disk_config *config)
{
	struct disk *disk = calloc(1, sizeof(*disk));
	static unsigned int minors;

	if (disk_init(disk, &config->limits))
		sim_fatal("the limits of %s are invalid", config->path);
	disk->path = strdup(config->path);
	disk->ops.submit_bio = config->submit;
	disk->gendisk.fops = &disk->ops;
	disk->gendisk.private_data = config->private;
	disk->gendisk.major = LOOP_MAJOR;
	disk->gendisk.first_minor = minors++;
	strscpy(disk->gendisk.disk_name, basename(config->path));
	set_capacity(&disk->gendisk, config->sectors);
	WARN_ON(add_disk(&disk->gendisk));
	return &disk->bdev;
}

struct gendisk *__blk_alloc_disk(struct queue_limits *limits, int node,
				 struct lock_class_key *key)
{
	struct disk *disk = kzalloc_obj(*disk);
	int err = disk ? disk_init(disk, limits) : -ENOMEM;

	if (err) {
		kfree(disk);
		return ERR_PTR(err);
	}
	return &disk->gendisk;
}

void put_disk(struct gendisk *gendisk)
{
	struct disk *disk = to_disk(gendisk);

	might_sleep();
	if (!gendisk || --disk->refs)
		return;
	if (disk->accounted)
		sim_fatal("%s is freed with I/O accounted as in flight",
			  gendisk->disk_name);
	if (test_bit(GD_ADDED, &gendisk->state) && gendisk->fops->free_disk)
		gendisk->fops->free_disk(gendisk);
	kfree(disk);
}

static struct disk *find_disk(dev_t dev)
{
	struct disk *disk;

	list_for_each_entry(disk, &disks, link)
		if (disk->bdev.bd_dev == dev)
			return disk;
	return NULL;
}

int device_add_disk(struct device *parent, struct gendisk *gendisk,
		    const struct attribute_group **groups)
{
	WARN_ON(find_disk(disk_devt(gendisk)));
	gendisk->part0->bd_dev = disk_devt(gendisk);
	set_bit(GD_ADDED, &gendisk->state);
	list_add(&to_disk(gendisk)->link, &disks);
	return 0;
}

/* Waits for submissions only: the bios of such a driver are not counted. */
unsigned int blk_mq_freeze_queue(struct request_queue *q)
{
	struct disk *disk = to_disk(q->disk);

	might_sleep();
	q->mq_freeze_depth++;
	while (disk->usage.count.counter)
		sim_wait_on(&disk->freeze_waiters, "submitters to leave", false);
	return memalloc_noio_save();
}

void blk_mq_unfreeze_queue(struct request_queue *q, unsigned int memflags)
{
	memalloc_noio_restore(memflags);
	q->mq_freeze_depth--;
	sim_wake_all(&to_disk(q->disk)->freeze_waiters);
}

void del_gendisk(struct gendisk *gendisk)
{
	scoped_guard(mutex, &gendisk->open_mutex) {
		list_del(&to_disk(gendisk)->link);
		set_bit(GD_DEAD, &gendisk->state);
	}
	set_capacity(gendisk, 0);
	blk_mq_unfreeze_queue(gendisk->queue, blk_mq_freeze_queue(gendisk->queue));
}

void set_capacity(struct gendisk *gendisk, sector_t sectors)
{
	gendisk->part0->bd_nr_sectors = sectors;
}

bool set_capacity_and_notify(struct gendisk *gendisk, sector_t sectors)
{
	might_sleep();
	set_capacity(gendisk, sectors);
	return true;
}

void set_disk_ro(struct gendisk *gendisk, bool read_only)
{
	assign_bit(GD_READ_ONLY, &gendisk->state, read_only);
}

int __register_blkdev(unsigned int major, const char *name,
		      void (*probe)(dev_t dev))
{
	return 0;
}

void unregister_blkdev(unsigned int major, const char *name)
{
}

static int disk_open(struct disk *disk, blk_mode_t mode)
{
	struct gendisk *gendisk = &disk->gendisk;
	int err = 0;

	disk->refs++;
	scoped_guard(mutex, &gendisk->open_mutex) {
		if (test_bit(GD_DEAD, &gendisk->state))
			err = -ENXIO;
		else if (gendisk->fops->open)
			err = gendisk->fops->open(gendisk, mode);
		if (!err)
			atomic_inc(&disk->bdev.bd_openers);
	}
	if (err)
		put_disk(gendisk);
	return err;
}

static void disk_release(struct gendisk *gendisk)
{
	scoped_guard(mutex, &gendisk->open_mutex) {
		atomic_dec(&gendisk->part0->bd_openers);
		if (gendisk->fops->release)
			gendisk->fops->release(gendisk);
	}
	put_disk(gendisk);
}

struct gendisk *sim_minor_disk(unsigned int minor)
{
	struct disk *disk = find_disk(MKDEV(DRBD_MAJOR, minor));

	return disk ? &disk->gendisk : NULL;
}

struct block_device *sim_minor_open(unsigned int minor, blk_mode_t mode)
{
	struct disk *disk = find_disk(MKDEV(DRBD_MAJOR, minor));
	int err = disk ? disk_open(disk, mode) : -ENXIO;

	return err ? ERR_PTR(err) : &disk->bdev;
}

void sim_minor_release(struct block_device *bdev)
{
	disk_release(bdev->bd_disk);
}

static struct file *open_file(struct disk *disk, blk_mode_t mode, void *holder)
{
	struct block_device *bdev = &disk->bdev;
	struct file *file = kmalloc_obj(*file);
	int err = file ? disk_open(disk, mode) : -ENOMEM;

	if (err) {
		kfree(file);
		return ERR_PTR(err);
	}
	*file = (struct file) { .bdev = bdev };
	if (!holder)
		return file;
	if (bdev->bd_holders && bdev->bd_holder != holder) {
		bdev_fput(file);
		return ERR_PTR(-EBUSY);
	}
	file->claimed = true;
	bdev->bd_holder = holder;
	bdev->bd_holders++;
	return file;
}

struct file *bdev_file_open_by_path(const char *path, blk_mode_t mode,
				    void *holder,
				    const struct blk_holder_ops *ops)
{
	struct disk *disk;

	list_for_each_entry(disk, &disks, link)
		if (disk->path && !strcmp(disk->path, path))
			return open_file(disk, mode, holder);
	return ERR_PTR(-ENOENT);
}

struct block_device *file_bdev(struct file *file)
{
	return file->bdev;
}

void bdev_fput(struct file *file)
{
	file->bdev->bd_holders -= file->claimed;
	disk_release(file->bdev->bd_disk);
	kfree(file);
}

int bd_link_disk_holder(struct block_device *bdev, struct gendisk *holder)
{
	return sim_alloc_fails(sizeof(struct list_head), GFP_KERNEL) ? -ENOMEM : 0;
}

void bd_unlink_disk_holder(struct block_device *bdev, struct gendisk *holder)
{
	might_sleep();
}

/* There is no file system. The flush stands in for its writeback. */
int bdev_freeze(struct block_device *bdev)
{
	blkdev_issue_flush(bdev);
	return 0;
}

int bdev_thaw(struct block_device *bdev)
{
	might_sleep();
	return 0;
}

unsigned long bdev_start_io_acct(struct block_device *bdev, enum req_op op,
				 unsigned long start)
{
	to_disk(bdev->bd_disk)->accounted++;
	return start;
}

void bdev_end_io_acct(struct block_device *bdev, enum req_op op,
		      unsigned int sectors, unsigned long start)
{
	WARN_ON(--to_disk(bdev->bd_disk)->accounted < 0);
}

unsigned long bio_start_io_acct(struct bio *bio)
{
	return bdev_start_io_acct(bio->bi_bdev, bio_op(bio), jiffies);
}

void bio_end_io_acct_remapped(struct bio *bio, unsigned long start,
			      struct block_device *bdev)
{
	bdev_end_io_acct(bdev, bio_op(bio), bio_sectors(bio), start);
}

/* Returns whether the device is to see @bio; if not, sets its status. */
static bool admit_bio(struct bio *bio)
{
	struct block_device *bdev = bio->bi_bdev;
	unsigned int sectors = bio_sectors(bio);
	enum req_op op = bio_op(bio);

	if (sectors && (sectors > bdev_nr_sectors(bdev) ||
			bio->bi_iter.bi_sector > bdev_nr_sectors(bdev) - sectors)) {
		pr_info("%pg: access beyond the end of the device\n", bdev);
		bio->bi_status = BLK_STS_IOERR;
		return false;
	}
	if (op_is_flush(bio->bi_opf)) {
		WARN_ON(op != REQ_OP_WRITE);
		if (!bdev_write_cache(bdev)) {
			bio->bi_opf &= ~(REQ_PREFLUSH | REQ_FUA);
			if (!sectors)
				return false;
		}
	}
	if (op == REQ_OP_READ || op == REQ_OP_WRITE ||
	    (op == REQ_OP_DISCARD && bdev_max_discard_sectors(bdev)) ||
	    (op == REQ_OP_WRITE_ZEROES && bdev_write_zeroes_sectors(bdev)))
		return true;
	bio->bi_status = BLK_STS_NOTSUPP;
	return false;
}

static bool is_misaligned(struct bio *bio)
{
	return (bio->bi_iter.bi_sector << SECTOR_SHIFT | bio->bi_iter.bi_size) &
	       (bdev_logical_block_size(bio->bi_bdev) - 1);
}

static void dispatch_bio(struct bio *bio)
{
	struct disk *disk = to_disk(bio->bi_bdev->bd_disk);

	while (disk->queue.mq_freeze_depth)
		sim_wait_on(&disk->freeze_waiters, "a frozen queue", false);
	/* blk-mq checks the alignment, for the disks below the driver. */
	if (test_bit(GD_DEAD, &disk->gendisk.state) ||
	    (disk->path && is_misaligned(bio))) {
		bio_io_error(bio);
		return;
	}
	disk->usage.count.counter++;
	disk->gendisk.fops->submit_bio(bio);
	if (!--disk->usage.count.counter)
		sim_wake_all(&disk->freeze_waiters);
}

/*
 * What a driver submits from its ->submit_bio() is held back until that has
 * returned. Bios for the disks below go before the rest of a split one.
 */
void submit_bio_noacct(struct bio *bio)
{
	struct bio_list later = BIO_EMPTY_LIST, nested = BIO_EMPTY_LIST;

	might_sleep();
	if (!admit_bio(bio)) {
		bio_endio(bio);
		return;
	}
	if (current->bio_list) {
		bio_list_add(current->bio_list, bio);
		return;
	}
	current->bio_list = &nested;
	do {
		struct bio_list lower = BIO_EMPTY_LIST, same = BIO_EMPTY_LIST;
		struct block_device *bdev = bio->bi_bdev;

		dispatch_bio(bio);
		while ((bio = bio_list_pop(&nested)))
			bio_list_add(bio->bi_bdev == bdev ? &same : &lower, bio);
		bio_list_merge_head(&later, &same);
		bio_list_merge_head(&later, &lower);
	} while ((bio = bio_list_pop(&later)));
	current->bio_list = NULL;
}

void submit_bio(struct bio *bio)
{
	submit_bio_noacct(bio);
}

/* A plug holds back callbacks only, not bios. */
void blk_start_plug(struct blk_plug *plug)
{
	if (current->plug)
		return;
	INIT_LIST_HEAD(&plug->cb_list);
	current->plug = plug;
}

struct blk_plug_cb *blk_check_plugged(blk_plug_cb_fn unplug, void *data, int size)
{
	struct blk_plug_cb *cb;

	if (!current->plug)
		return NULL;
	list_for_each_entry(cb, &current->plug->cb_list, list)
		if (cb->callback == unplug && cb->data == data)
			return cb;
	cb = kzalloc(size, GFP_ATOMIC);
	if (cb) {
		cb->callback = unplug;
		cb->data = data;
		list_add(&cb->list, &current->plug->cb_list);
	}
	return cb;
}

void __blk_flush_plug(struct blk_plug *plug, bool from_schedule)
{
	struct blk_plug_cb *cb;

	while ((cb = list_first_entry_or_null(&plug->cb_list, typeof(*cb), list))) {
		list_del(&cb->list);
		/* On the way to sleep it must not block. */
		current->atomic += from_schedule;
		cb->callback(cb, from_schedule);
		current->atomic -= from_schedule;
	}
}

void blk_finish_plug(struct blk_plug *plug)
{
	if (plug != current->plug)
		return;
	__blk_flush_plug(plug, false);
	current->plug = NULL;
}

void sim_block_init(void)
{
	bioset_init(&fs_bio_set, BIO_POOL_SIZE, 0, BIOSET_NEED_BVECS);
}
