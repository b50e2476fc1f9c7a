// SPDX-License-Identifier: GPL-2.0-only
/*
 * Queue limits, stacked from the backing device and all peers
 */

#include <linux/lcm.h>
#include <linux/sizes.h>
#include <linux/slab.h>

#include "../core/limits.h"
#include "connection.h"
#include "volume.h"

static void limits_of_disk(struct drbd_device *dev, struct drbd_limits_disk *disk)
{
	struct block_device *bdev = drbd_data_bdev(dev->backing);
	const struct queue_limits *lim = bdev_limits(bdev);

	*disk = (struct drbd_limits_disk) {
		.max_bio_size = min_t(u64, (u64)lim->max_hw_sectors << SECTOR_SHIFT,
				      DRBD_MAX_BIO_SIZE),
		.logical_block_size = lim->logical_block_size,
		.physical_block_size = lim->physical_block_size,
		.io_min = lim->io_min,
		.max_discard = bdev_max_discard_sectors(bdev),
		.discard_granularity = bdev_discard_granularity(bdev),
		.rotational = bdev_rot(bdev),
	};
}

static void limits_of_peer(const struct drbd_peer_device *pd, struct drbd_limits_peer *peer)
{
	const struct drbd_connection *conn = pd->conn;
	struct drbd_states *st = &conn->res->st;
	int c = drbd_states_conn(st, conn->node_id);
	enum drbd_cstate cstate = c < 0 ? DRBD_C_STANDALONE : st->s.conn[c].old.cstate;
	bool told = conn->out.up && pd->sizes_valid;
	u32 features = conn->link.features;

	lockdep_assert_held(&pd->conn->res->st.lock);

	*peer = (struct drbd_limits_peer) {
		.considered = told,
		.connected = told || cstate == DRBD_C_CONNECTED,
		.trim = features & DRBD_FF_TRIM,
		.wsame = features & DRBD_FF_WSAME,
		.wzeroes = features & DRBD_FF_WZEROES,
		.integrity = conn->conf.integrity_alg[0],
		.max_bio_size = drbd_peer_max_bio(pd->sizes.max_bio_size, conn->link.version),
		.logical_block_size = pd->sizes.logical_block_size,
		.physical_block_size = pd->sizes.physical_block_size,
		.io_min = pd->sizes.io_min,
		.io_opt = pd->sizes.io_opt,
	};
}

static unsigned int collect(struct drbd_device *dev, struct drbd_limits_peer *peers)
{
	struct drbd_resource *res = dev->res;
	struct drbd_connection *conn;
	struct drbd_peer_device *pd;
	unsigned int n = 0;
	unsigned long i;

	rcu_read_lock();
	spin_lock_irq(&res->st.lock);
	xa_for_each(&res->connections, i, conn) {
		pd = xa_load(&conn->peer_devices, dev->volume);
		if (pd)
			limits_of_peer(pd, &peers[n++]);
	}
	spin_unlock_irq(&res->st.lock);
	rcu_read_unlock();
	return n;
}

/*
 * The backing device gets clones of the application's bios, so its buffer
 * constraints apply. Take only these from the stacked limits: the rest would
 * enable zones, atomic writes and secure erase, and override sysfs settings.
 */
static void stack_backing(struct drbd_device *dev, struct block_device *bdev,
			  struct queue_limits *lim)
{
	struct queue_limits stacked;

	blk_set_stacking_limits(&stacked);
	if (bdev)
		queue_limits_stack_bdev(&stacked, bdev, 0, dev->disk->disk_name);
	lim->dma_alignment = stacked.dma_alignment;
	lim->seg_boundary_mask = stacked.seg_boundary_mask;
	lim->virt_boundary_mask = stacked.virt_boundary_mask;
	lim->max_segments = stacked.max_segments;
	lim->max_segment_size = stacked.max_segment_size;
	lim->alignment_offset = stacked.alignment_offset;
	lim->discard_alignment = stacked.discard_alignment;
	lim->io_opt = stacked.io_opt;
	lim->flags = (lim->flags & ~BLK_FLAG_MISALIGNED) | (stacked.flags & BLK_FLAG_MISALIGNED);
}

/* Readahead follows io_opt, so cap what a peer can make it. */
static void stack_io_opt(struct queue_limits *lim, const struct drbd_limits_peer *peers,
			 unsigned int n)
{
	unsigned long sectors;

	for (; n--; peers++) {
		if (!peers->considered || max(lim->io_opt, peers->io_opt) >= SZ_32M)
			continue;
		sectors = lcm_not_zero(lim->io_opt >> SECTOR_SHIFT, peers->io_opt >> SECTOR_SHIFT);
		if (sectors < SZ_32M >> SECTOR_SHIFT)
			lim->io_opt = sectors << SECTOR_SHIFT;
	}
}

static void apply(struct queue_limits *lim, const struct drbd_limits *to)
{
	lim->max_hw_sectors = max_t(u32, to->max_bio_size >> SECTOR_SHIFT, PAGE_SECTORS);
	lim->max_sectors = lim->max_hw_sectors;
	lim->logical_block_size = to->logical_block_size;
	lim->physical_block_size = to->physical_block_size;
	lim->io_min = to->io_min;
	lim->max_hw_discard_sectors = to->max_discard;
	lim->discard_granularity = to->discard_granularity;
	lim->max_write_zeroes_sectors = to->max_write_zeroes;
	lim->features &= ~BLK_FEAT_ROTATIONAL;
	/* P_SIZES does not tell whether a peer's disk has a write cache. */
	lim->features |= BLK_FEAT_WRITE_CACHE | BLK_FEAT_FUA;
	lim->features |= BLK_FEAT_STABLE_WRITES;
	if (to->rotational)
		lim->features |= BLK_FEAT_ROTATIONAL;
}

/* Reject impossible limits in a peer's P_SIZES with -EPROTO. */
int drbd_volume_check_limits(struct drbd_peer_device *pd, const struct drbd_wire_sizes *sizes)
{
	const struct drbd_limits_peer peer = {
		.max_bio_size = sizes->max_bio_size,
		.logical_block_size = sizes->logical_block_size,
		.physical_block_size = sizes->physical_block_size,
	};

	if (drbd_peer_limits_check(&peer) == DRBD_LIMITS_OK)
		return 0;
	drbd_err(pd, "bad limits: blocks of %u/%u, bios of %u\n", peer.logical_block_size,
		 peer.physical_block_size, peer.max_bio_size);
	return -EPROTO;
}

/*
 * Recompute the queue limits. The queue is not frozen: in-flight requests
 * follow the old limits, and fail if they violate the new ones.
 */
void drbd_volume_limits(struct drbd_device *dev)
{
	const struct drbd_limits_options options = {
		.max_bio_size = dev->conf.max_bio_size,
		.block_size = dev->conf.block_size,
		.discard_granularity = dev->conf.discard_granularity,
	};
	struct drbd_limits_disk disk;
	struct drbd_limits_peer *peers;
	struct drbd_limits limits;
	struct queue_limits lim;
	bool has_disk;
	unsigned int n;
	int err;

	peers = kzalloc_objs(*peers, DRBD_NODES, GFP_NOIO | __GFP_NOFAIL);
	/* Lock first, so that the last updater also has the newest inputs. */
	lim = queue_limits_start_update(dev->disk->queue);
	has_disk = drbd_volume_get_disk(dev);
	stack_backing(dev, has_disk ? drbd_data_bdev(dev->backing) : NULL, &lim);
	if (has_disk) {
		limits_of_disk(dev, &disk);
		drbd_volume_put_disk(dev);
	}
	n = collect(dev, peers);
	drbd_limits_agree(&options, has_disk ? &disk : NULL, peers, n, &limits);
	dev->block_size_stale = dev->block_size_fixed &&
				limits.logical_block_size != lim.logical_block_size;
	if (dev->block_size_fixed)
		limits.logical_block_size = lim.logical_block_size;
	apply(&lim, &limits);
	stack_io_opt(&lim, peers, n);
	err = queue_limits_commit_update(dev->disk->queue, &lim);
	if (err)
		drbd_err(dev, "the block layer refuses limits (%u/%u/%u): %d\n",
			 limits.logical_block_size, limits.physical_block_size, limits.max_bio_size,
			 err);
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
		drbd_volume_limits(dev);
}

/* The max_bio_size to send in P_SIZES, in bytes. */
u32 drbd_volume_max_bio(struct drbd_device *dev, unsigned int protocol)
{
	struct drbd_limits_disk disk;

	if (!drbd_volume_get_disk(dev))
		return drbd_max_bio_to_announce(NULL, protocol);
	limits_of_disk(dev, &disk);
	drbd_volume_put_disk(dev);
	return drbd_max_bio_to_announce(&disk, protocol);
}
