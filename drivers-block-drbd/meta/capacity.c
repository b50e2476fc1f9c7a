// SPDX-License-Identifier: GPL-2.0-only
/*
 * Device size and queue limits
 *
 * The bitmap is resized with the device. Internal metadata must move to the new
 * end of the disk before its old location becomes part of the device. I/O
 * continues meanwhile; only writes that need an activity log transaction wait.
 *
 * After a crash, there must be valid metadata in the old or the new location.
 * So activity log and bitmap are written first, and the superblock commits
 * them. If the two locations overlap, a superblock that disables the activity
 * log and demands a full resync of all peers is written first.
 */

#include <linux/bitmap.h>
#include <linux/blkdev.h>
#include <linux/lcm.h>
#include <linux/sizes.h>
#include <linux/slab.h>

#include "../state/log.h"
#include "meta.h"
#include "size_rules.h"

/* The geometry of a device after a resize */
struct drbd_resize_ctx {
	struct drbd_device *dev;
	struct drbd_backing *backing;
	u64 sectors;
	bool clean;		/* as in struct drbd_resize_args */
	struct drbd_md_layout layout;
	struct drbd_md_area area;
	struct drbd_al_ring ring;
	struct drbd_bm_layout bits;
	struct drbd_bm_buffer buffer;	/* empty once the bitmap has taken it */
	unsigned int pages;	/* of the old bitmap */
};

/* Compute the new metadata and bitmap layout. */
static int drbd_resize_plan_layout(struct drbd_resize_ctx *ctx,
				   const struct drbd_resize_args *to)
{
	u64 md_capacity = bdev_nr_sectors(drbd_meta_bdev(ctx->backing));
	u64 capacity = bdev_nr_sectors(drbd_data_bdev(ctx->backing));
	struct drbd_device *dev = ctx->dev;
	int err;

	ctx->layout = dev->sb.layout;
	if (to->al_stripes) {
		ctx->layout.al_stripes = to->al_stripes;
		ctx->layout.al_stripe_size_4k = to->al_stripe_size_4k;
	}
	err = drbd_md_calc_layout(ctx->backing->idx, md_capacity, &ctx->layout);
	if (err)
		return err;
	drbd_md_calc_area(ctx->backing->idx, md_capacity, &ctx->layout,
			  &ctx->area);
	if (ctx->sectors > drbd_md_calc_capacity(ctx->backing->idx, capacity,
						 md_capacity, &ctx->layout,
						 BITS_PER_LONG))
		return -ENOSPC;
	err = drbd_al_ring_init(&ctx->ring, ctx->layout.al_stripes,
				ctx->layout.al_stripe_size_4k);
	if (!err && dev->actlog.al.slots > drbd_al_max_slots(ctx->ring.blocks))
		err = -E2BIG;
	if (err || !dev->disk_conf.bitmap)
		return err;
	return drbd_bm_layout_init(&ctx->bits, ctx->sectors,
				   ctx->layout.bm_max_peers,
				   ilog2(ctx->layout.bm_bytes_per_bit));
}

static bool drbd_resize_moves_md(const struct drbd_resize_ctx *ctx)
{
	const struct drbd_md_area *from = &ctx->backing->area;
	const struct drbd_md_area *to = &ctx->area;

	return from->superblock != to->superblock || from->al != to->al ||
	       ctx->layout.al_stripes != ctx->dev->sb.layout.al_stripes ||
	       from->bitmap != to->bitmap;
}

static bool drbd_resize_md_overlaps(const struct drbd_resize_ctx *ctx)
{
	const struct drbd_md_area *from = &ctx->backing->area;
	const struct drbd_md_area *to = &ctx->area;

	return from->first <= to->last && to->first <= from->last;
}

/* Resize the in-memory bitmap; if @moving, all its pages become dirty. */
static void drbd_resize_swap_bitmap(struct drbd_resize_ctx *ctx, bool moving)
{
	struct drbd_device *dev = ctx->dev;
	struct drbd_bm_buffer *to = &ctx->buffer, from = dev->bm.buffer;
	unsigned int i, kept = min(ctx->pages, ctx->bits.pages);
	struct drbd_bm_walk walk;
	bool more = true;

	lockdep_assert_held(&ctx->backing->bitmap_io);

	memcpy(to->pages, from.pages,
	       round_up(kept, DRBD_BM_SUBPAGES) * sizeof(*to->pages));
	down_write(&dev->bm_size);
	/* Writes in flight must not set bits in a tail that is cut off. */
	scoped_guard(spinlock_irq, &dev->bm_lock)
		dev->bm.layout.capacity = min(dev->bm.layout.capacity,
					      ctx->bits.capacity);
	drbd_bm_clear_tail(dev, ctx->bits.bits);
	spin_lock_irq(&dev->bm_lock);
	drbd_bm_change_size(&dev->bm, &ctx->bits, to, !ctx->clean, &walk);
	spin_unlock_irq(&dev->bm_lock);
	/* Only writeout reads the page flags, and bitmap_io keeps it out. */
	for (i = 0; i < BITS_TO_LONGS(kept); i++) {
		spin_lock_irq(&dev->bm_lock);
		to->dirty[i] |= moving ? ~0UL : from.dirty[i];
		to->cleared[i] |= from.cleared[i];
		spin_unlock_irq(&dev->bm_lock);
		cond_resched();
	}
	while (more) {
		spin_lock_irq(&dev->bm_lock);
		more = drbd_bm_walk_step(&dev->bm, &walk);
		spin_unlock_irq(&dev->bm_lock);
		cond_resched();
	}
	up_write(&dev->bm_size);
	drbd_bitmap_free(&from, kept, ctx->pages);
	*to = (struct drbd_bm_buffer) {};
}

/* The old last bit may have covered a partial block, whose rest is new. */
static void drbd_resize_mark_last_block(struct drbd_resize_ctx *ctx, u64 before)
{
	unsigned int shift = ctx->bits.shift - SECTOR_SHIFT;
	struct drbd_bm_range last = { before >> shift, (before >> shift) + 1 };

	if (!ctx->clean && ctx->sectors > before &&
	    !IS_ALIGNED(before, BIT_ULL(shift)))
		drbd_bm_slots_set(ctx->dev, DRBD_BM_ALL_SLOTS, last);
}

static int drbd_resize_move_md(struct drbd_resize_ctx *ctx)
{
	struct drbd_backing *backing = ctx->backing;
	struct drbd_device *dev = ctx->dev;
	struct drbd_md_area from = backing->area;
	struct drbd_md_layout layout = dev->sb.layout;
	u64 sectors = dev->sb.effective_size;
	bool overlaps = drbd_resize_md_overlaps(ctx);
	int err = 0;

	lockdep_assert_held(&dev->actlog.commit);
	lockdep_assert_held(&backing->bitmap_io);

	mutex_lock(&backing->io);
	backing->area = ctx->area;
	if (overlaps) {
		dev->sb.layout = ctx->layout;
		err = drbd_md_write_superblock(dev, backing, true);
	}
	err = err ?: drbd_actlog_rewrite(dev, &ctx->ring);
	err = err ?: drbd_bm_write_held(backing, &dev->bm, &dev->bm_lock);
	dev->sb.layout = ctx->layout;
	dev->sb.effective_size = ctx->sectors;
	err = err ?: drbd_md_write_superblock(dev, backing, false);
	/*
	 * The caller fails the disk. The next attach may find the old location,
	 * so write no more bitmap pages or transactions: they could overwrite
	 * it, or rely on pages that only the new location has.
	 */
	if (err) {
		WRITE_ONCE(backing->writes_lost, true);
		dev->actlog.error = -EIO;
	}
	if (err && !overlaps) {
		backing->area = from;
		dev->sb.layout = layout;
		dev->sb.effective_size = sectors;
	}
	backing->torn = err && overlaps;
	mutex_unlock(&backing->io);
	return err;
}

static int drbd_resize_write_md(struct drbd_resize_ctx *ctx)
{
	struct drbd_device *dev = ctx->dev;
	int err;

	err = drbd_bm_write(ctx->backing, &dev->bm, &dev->bm_lock);
	if (err)
		return err;
	mutex_lock(&ctx->backing->io);
	dev->sb.layout = ctx->layout;
	dev->sb.effective_size = ctx->sectors;
	err = drbd_md_write_superblock(dev, ctx->backing, false);
	mutex_unlock(&ctx->backing->io);
	return err;
}

static int drbd_resize_update_md(struct drbd_resize_ctx *ctx)
{
	struct drbd_device *dev = ctx->dev;
	u64 before = dev->bm.layout.capacity;
	bool moving = drbd_resize_moves_md(ctx);
	int err;

	/* Block activity log transactions; writes to active extents go on. */
	mutex_lock(&dev->actlog.commit);
	err = dev->actlog.error;
	if (!err) {
		mutex_lock(&ctx->backing->bitmap_io);
		if (dev->disk_conf.bitmap) {
			drbd_resize_swap_bitmap(ctx, moving);
			drbd_resize_mark_last_block(ctx, before);
		}
		if (moving) {
			err = drbd_resize_move_md(ctx);
		} else {
			/* External metadata may have grown in place. */
			guard(mutex)(&ctx->backing->io);
			ctx->backing->area = ctx->area;
		}
		mutex_unlock(&ctx->backing->bitmap_io);
	}
	mutex_unlock(&dev->actlog.commit);
	if (!err && !moving)
		err = drbd_resize_write_md(ctx);
	if (err) {
		drbd_err(dev, "cannot write metadata for the new size: %d\n",
			 err);
		drbd_fail_disk(dev);
		/* To our callers, -ENOSPC means that nothing has changed. */
		err = -EIO;
	} else if (moving) {
		drbd_info(dev, "metadata moved to sector %lld\n",
			  ctx->area.first);
	}
	return err;
}

/* The caller holds a disk reference. */
static int drbd_resize_ldev(struct drbd_device *dev,
			    const struct drbd_resize_args *to)
{
	struct drbd_resize_ctx ctx = {
		.dev = dev,
		.backing = dev->backing,
		.sectors = to->sectors,
		.clean = to->clean,
	};
	int err;

	err = drbd_resize_plan_layout(&ctx, to);
	if (err)
		return err;
	if (!drbd_resize_moves_md(&ctx) &&
	    to->sectors == dev->sb.effective_size &&
	    to->sectors == dev->bm.layout.capacity)
		return 0;
	ctx.pages = dev->bm.layout.pages;
	err = drbd_bitmap_alloc(&ctx.buffer, ctx.pages, ctx.bits.pages);
	if (err)
		return err;
	/* When shrinking, first stop new I/O beyond the new end. */
	if (to->sectors < get_capacity(dev->disk))
		set_capacity_and_notify(dev->disk, to->sectors);
	err = drbd_resize_update_md(&ctx);
	drbd_bitmap_free(&ctx.buffer, ctx.pages, ctx.bits.pages);
	return err;
}

/*
 * Change the size of a device, which may be diskless. Waits for the metadata
 * writes, but not for in-flight requests. The size is unchanged after -ENOMEM,
 * -ENOSPC (disk too small), -E2BIG (activity log too small for al-extents),
 * -EINVAL and -EOVERFLOW (invalid layout); any other error has failed the disk.
 */
int drbd_volume_resize(struct drbd_device *dev,
		       const struct drbd_resize_args *to)
{
	u64 before = get_capacity(dev->disk);
	int err = 0;

	lockdep_assert_held(&dev->resizing);
	if (to->sectors != before)
		WRITE_ONCE(dev->former_size, before);
	if (drbd_get_ldev(dev)) {
		err = drbd_resize_ldev(dev, to);
		drbd_put_ldev(dev);
	}
	if (!err && to->sectors != get_capacity(dev->disk))
		set_capacity_and_notify(dev->disk, to->sectors);
	if (!err && to->sectors != before)
		drbd_info(dev, "size is %llu KiB\n", to->sectors / 2);
	return err;
}

/*
 * Queue limits
 */

static void drbd_limits_of_disk(struct drbd_device *dev,
				struct drbd_limits *disk)
{
	struct block_device *bdev = drbd_data_bdev(dev->backing);
	const struct queue_limits *lim = bdev_limits(bdev);
	u64 max_bytes = (u64)lim->max_hw_sectors << SECTOR_SHIFT;

	*disk = (struct drbd_limits) {
		.max_bio_size = min_t(u64, max_bytes, DRBD_MAX_BIO_SIZE),
		.logical_block_size = lim->logical_block_size,
		.physical_block_size = lim->physical_block_size,
		.io_min = lim->io_min,
		.max_discard = bdev_max_discard_sectors(bdev),
		.discard_granularity = bdev_discard_granularity(bdev),
		.rotational = bdev_rot(bdev),
	};
}

static void drbd_limits_of_peer(const struct drbd_peer_device *pd,
				struct drbd_limits_peer *peer)
{
	const struct drbd_connection *conn = pd->conn;
	struct drbd_states *st = &conn->res->st;
	int c = drbd_states_conn(st, conn->node_id);
	enum drbd_cstate cstate = c < 0 ? DRBD_C_STANDALONE :
					  st->s.conn[c].old.cstate;
	bool has_sizes = conn->out.up && pd->sizes_valid;
	u32 features = conn->link.features;

	lockdep_assert_held(&pd->conn->res->st.lock);

	*peer = (struct drbd_limits_peer) {
		.considered = has_sizes,
		.connected = has_sizes || cstate == DRBD_C_CONNECTED,
		.trim = features & DRBD_FF_TRIM,
		.wsame = features & DRBD_FF_WSAME,
		.wzeroes = features & DRBD_FF_WZEROES,
		.integrity = conn->conf.integrity_alg[0],
		.max_bio_size = min(pd->sizes.max_bio_size,
				    drbd_protocol_max_bio(conn->link.version)),
		.logical_block_size = pd->sizes.logical_block_size,
		.physical_block_size = pd->sizes.physical_block_size,
		.io_min = pd->sizes.io_min,
		.io_opt = pd->sizes.io_opt,
	};
}

static unsigned int drbd_limits_collect_peers(struct drbd_device *dev,
					      struct drbd_limits_peer *peers)
{
	struct drbd_resource *res = dev->res;
	struct drbd_connection *conn;
	struct drbd_peer_device *pd;
	unsigned int n = 0;
	unsigned long i;

	guard(rcu)();
	guard(spinlock_irq)(&res->st.lock);
	xa_for_each(&res->connections, i, conn) {
		pd = xa_load(&conn->peer_devices, dev->volume);
		if (pd)
			drbd_limits_of_peer(pd, &peers[n++]);
	}
	return n;
}

/*
 * The backing device gets clones of the application's bios, so its buffer
 * constraints apply. Take only these from the stacked limits: the rest would
 * enable zones, atomic writes and secure erase, and override sysfs settings.
 */
static void drbd_limits_stack_bdev(struct drbd_device *dev, bool has_disk,
				   struct queue_limits *lim)
{
	struct queue_limits stacked;

	blk_set_stacking_limits(&stacked);
	if (has_disk) {
		queue_limits_stack_bdev(&stacked, drbd_data_bdev(dev->backing),
					0, dev->disk->disk_name);
		lim->dma_alignment = stacked.dma_alignment;
	}
	lim->seg_boundary_mask = stacked.seg_boundary_mask;
	lim->virt_boundary_mask = stacked.virt_boundary_mask;
	lim->max_segments = stacked.max_segments;
	lim->max_segment_size = stacked.max_segment_size;
	lim->alignment_offset = stacked.alignment_offset;
	lim->discard_alignment = stacked.discard_alignment;
	lim->io_opt = stacked.io_opt;
	lim->flags = (lim->flags & ~BLK_FLAG_MISALIGNED) |
		     (stacked.flags & BLK_FLAG_MISALIGNED);
}

/* Readahead follows io_opt, so cap what a peer can make it. */
static void drbd_limits_stack_io_opt(struct queue_limits *lim,
				     const struct drbd_limits_peer *peers,
				     unsigned int n)
{
	unsigned long sectors;
	unsigned int i;

	for (i = 0; i < n; i++) {
		if (!peers[i].considered ||
		    max(lim->io_opt, peers[i].io_opt) >= SZ_32M)
			continue;
		sectors = lcm_not_zero(lim->io_opt >> SECTOR_SHIFT,
				       peers[i].io_opt >> SECTOR_SHIFT);
		if (sectors < SZ_32M >> SECTOR_SHIFT)
			lim->io_opt = sectors << SECTOR_SHIFT;
	}
}

static void drbd_limits_to_queue_limits(struct queue_limits *lim,
					const struct drbd_limits *to)
{
	lim->max_hw_sectors =
		max_t(u32, to->max_bio_size >> SECTOR_SHIFT, PAGE_SECTORS);
	lim->max_sectors = lim->max_hw_sectors;
	lim->logical_block_size = to->logical_block_size;
	lim->physical_block_size = to->physical_block_size;
	lim->io_min = to->io_min;
	lim->max_hw_discard_sectors = to->max_discard;
	/* Discards are split by these, and the disk may have smaller blocks. */
	lim->discard_granularity =
		round_up(to->discard_granularity, to->logical_block_size);
	lim->discard_alignment =
		round_down(lim->discard_alignment, to->logical_block_size);
	lim->max_write_zeroes_sectors = to->max_write_zeroes;
	lim->features &= ~BLK_FEAT_ROTATIONAL;
	/* P_SIZES does not tell whether a peer's disk has a write cache. */
	lim->features |= BLK_FEAT_WRITE_CACHE | BLK_FEAT_FUA;
	lim->features |= BLK_FEAT_STABLE_WRITES;
	if (to->rotational)
		lim->features |= BLK_FEAT_ROTATIONAL;
}

/* Reject impossible limits in a peer's P_SIZES with -EPROTO. */
int drbd_volume_check_limits(struct drbd_peer_device *pd,
			     const struct drbd_wire_sizes *sizes)
{
	const struct drbd_limits_peer peer = {
		.max_bio_size = sizes->max_bio_size,
		.logical_block_size = sizes->logical_block_size,
		.physical_block_size = sizes->physical_block_size,
	};

	if (drbd_peer_limits_valid(&peer))
		return 0;
	drbd_err(pd, "bad limits: blocks of %u/%u, bios of %u\n",
		 peer.logical_block_size, peer.physical_block_size,
		 peer.max_bio_size);
	return -EPROTO;
}

/*
 * Recompute the queue limits. The queue is not frozen: in-flight requests
 * follow the old limits, and fail if they violate a new logical block size.
 */
void drbd_update_limits(struct drbd_device *dev)
{
	const struct drbd_limits_options options = {
		.max_bio_size = dev->conf.max_bio_size,
		.block_size = dev->conf.block_size,
		.discard_granularity = dev->conf.discard_granularity,
	};
	struct drbd_limits disk;
	struct drbd_limits_peer *peers;
	struct drbd_limits limits;
	struct queue_limits lim;
	bool has_disk;
	unsigned int n;
	int err;

	peers = kzalloc_objs(*peers, DRBD_NODES, GFP_NOIO | __GFP_NOFAIL);
	/* @options never change. Read all other inputs under the lock. */
	lim = queue_limits_start_update(dev->disk->queue);
	has_disk = drbd_get_ldev(dev);
	drbd_limits_stack_bdev(dev, has_disk, &lim);
	if (has_disk) {
		drbd_limits_of_disk(dev, &disk);
		drbd_put_ldev(dev);
	}
	n = drbd_limits_collect_peers(dev, peers);
	drbd_limits_stack(&options, has_disk ? &disk : NULL, peers, n, &limits);
	dev->block_size_stale = dev->block_size_fixed &&
		limits.logical_block_size != lim.logical_block_size;
	if (dev->block_size_fixed)
		limits.logical_block_size = lim.logical_block_size;
	drbd_limits_to_queue_limits(&lim, &limits);
	drbd_limits_stack_io_opt(&lim, peers, n);
	/* Openers would not notice if a later attach raised the alignment. */
	if (!has_disk && !dev->block_size_fixed)
		lim.dma_alignment = lim.logical_block_size - 1;
	err = queue_limits_commit_update(dev->disk->queue, &lim);
	if (err)
		drbd_err(dev, "the block layer refuses limits (%u/%u/%u): %d\n",
			 limits.logical_block_size, limits.physical_block_size,
			 limits.max_bio_size, err);
	kfree(peers);
}

/*
 * Pin the logical block size while the device is open. A file system cannot
 * cope with a larger one than it was mounted with. It must not shrink either,
 * or a peer that has left could not reconnect.
 */
void drbd_volume_fix_block_size(struct drbd_device *dev, bool fixed)
{
	struct request_queue *q = dev->disk->queue;
	bool stale;

	scoped_guard(mutex, &q->limits_lock) {
		WRITE_ONCE(dev->block_size_fixed, fixed);
		stale = dev->block_size_stale;
	}
	if (stale && !fixed)
		drbd_update_limits(dev);
}

/* The max_bio_size to send in P_SIZES, in bytes. */
u32 drbd_volume_max_bio(struct drbd_device *dev, unsigned int protocol)
{
	struct drbd_limits disk;

	if (!drbd_get_ldev(dev))
		return drbd_protocol_max_bio(protocol);
	drbd_limits_of_disk(dev, &disk);
	drbd_put_ldev(dev);
	return min(disk.max_bio_size, drbd_protocol_max_bio(protocol));
}
