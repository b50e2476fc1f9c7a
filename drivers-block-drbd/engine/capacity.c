// SPDX-License-Identifier: GPL-2.0-only
/*
 * Changing the size of a device and its metadata
 *
 * The bitmap is resized with the device. Internal metadata must move to the new
 * end of the disk before its old location becomes part of the device. I/O
 * continues meanwhile; only writes that need an activity log transaction wait.
 *
 * After a crash, there must be valid metadata in the old or the new location.
 * So activity log and bitmap are written first, and the superblock commits
 * them. If the two locations overlap, a superblock that marks both as invalid
 * is written first.
 */

#include <linux/bitmap.h>
#include <linux/slab.h>

#include "volume.h"

/* Context of a resize in progress. */
struct resizing {
	struct drbd_device *dev;
	struct drbd_backing *backing;
	u64 sectors;
	bool clean;
	struct drbd_md_layout layout;
	struct drbd_md_area area;
	struct drbd_al_ring ring;
	struct drbd_bm_layout bits;
	struct drbd_bm_buffer buffer;
	unsigned int pages;	/* of the old bitmap */
};

/* Compute the new metadata and bitmap layout. */
static int plan(struct resizing *z, const struct drbd_new_size *to)
{
	u64 md_capacity = bdev_nr_sectors(drbd_meta_bdev(z->backing));
	struct drbd_device *dev = z->dev;
	struct drbd_md_capacity max;
	int err;

	z->layout = dev->sb.layout;
	if (to->al_stripes) {
		z->layout.al_stripes = to->al_stripes;
		z->layout.al_stripe_size_4k = to->al_stripe_size_4k;
	}
	err = drbd_md_place(z->backing->idx, md_capacity, &z->layout);
	if (err)
		return err;
	drbd_md_locate(z->backing->idx, md_capacity, &z->layout, &z->area);
	drbd_md_limit(z->backing->idx, bdev_nr_sectors(drbd_data_bdev(z->backing)), md_capacity,
		      &z->layout, BITS_PER_LONG, &max);
	if (z->sectors > max.sectors)
		return -ENOSPC;
	err = drbd_al_ring_init(&z->ring, z->layout.al_stripes, z->layout.al_stripe_size_4k);
	if (!err && dev->actlog.al.slots > drbd_al_max_slots(z->ring.blocks))
		err = -E2BIG;
	if (err || !dev->disk_conf.bitmap)
		return err;
	return drbd_bm_layout_init(&z->bits, z->sectors, z->layout.bm_max_peers,
				   ilog2(z->layout.bm_bytes_per_bit));
}

static bool moves(const struct resizing *z)
{
	const struct drbd_md_area *from = &z->backing->area, *to = &z->area;

	return from->superblock != to->superblock || from->al != to->al ||
	       from->bitmap != to->bitmap;
}

static bool overlaps(const struct resizing *z)
{
	const struct drbd_md_area *from = &z->backing->area, *to = &z->area;

	return from->first <= to->last && to->first <= from->last;
}

/* Clear the bits beyond the new end, to keep the bit counts right. */
static void clear_tail(struct resizing *z)
{
	struct drbd_device *dev = z->dev;
	const struct drbd_bm_layout *layout = &dev->bm.layout;
	struct drbd_bm_range range = { .start = z->bits.bits };
	int slot;

	for (slot = 0; slot < layout->slots; slot++) {
		for (range.start = z->bits.bits; range.start < layout->bits;
		     range.start = range.end) {
			range.end = drbd_bm_page_end(layout, slot, range.start);
			spin_lock_irq(&dev->bm_lock);
			drbd_bm_clear(&dev->bm, slot, range);
			spin_unlock_irq(&dev->bm_lock);
			cond_resched();
		}
	}
}

static void exchange_bitmap(struct resizing *z)
{
	struct drbd_device *dev = z->dev;
	unsigned int kept = min(z->pages, z->bits.pages);
	struct drbd_bm_buffer *to = &z->buffer, from;
	struct drbd_bm_walk walk;
	bool more = true;

	lockdep_assert_held(&z->backing->bitmap_io);

	down_write(&dev->bm_size);
	clear_tail(z);
	spin_lock_irq(&dev->bm_lock);
	from = dev->bm.buffer;
	memcpy(to->pages, from.pages, kept * sizeof(*to->pages));
	bitmap_copy_clear_tail(to->need, from.need, kept);
	bitmap_copy_clear_tail(to->lazy, from.lazy, kept);
	bitmap_copy_clear_tail(to->hint, from.hint, kept);
	drbd_bm_change_size(&dev->bm, &z->bits, to, !z->clean, &walk);
	spin_unlock_irq(&dev->bm_lock);
	while (more) {
		spin_lock_irq(&dev->bm_lock);
		more = drbd_bm_walk_page(&dev->bm, &walk);
		spin_unlock_irq(&dev->bm_lock);
		cond_resched();
	}
	up_write(&dev->bm_size);
	drbd_bitmap_free(&from, kept, z->pages);
	*to = (struct drbd_bm_buffer) {};
}

/* The old last bit may have covered a partial block, whose rest is new. */
static void mark_last_block(struct resizing *z, u64 before)
{
	unsigned int shift = z->bits.shift - SECTOR_SHIFT, slot;
	struct drbd_bm_range last = { before >> shift, (before >> shift) + 1 };

	if (z->clean || z->sectors <= before || !(before & (BIT_ULL(shift) - 1)))
		return;
	for (slot = 0; slot < z->bits.slots; slot++)
		drbd_slot_set(z->dev, slot, last);
}

static int move_metadata(struct resizing *z)
{
	struct drbd_backing *backing = z->backing;
	struct drbd_device *dev = z->dev;
	struct drbd_md_area from = backing->area;
	struct drbd_md_layout layout = dev->sb.layout;
	u64 sectors = dev->sb.effective_size;
	bool blind = overlaps(z);
	int err = 0;

	lockdep_assert_held(&z->backing->bitmap_io);

	mutex_lock(&backing->io);
	backing->area = z->area;
	if (blind) {
		dev->sb.layout = z->layout;
		err = drbd_volume_put_sb(dev, backing, true);
	}
	err = err ?: drbd_actlog_rewrite(dev, &z->ring);
	err = err ?: drbd_bm_write_held(backing, &dev->bm, &dev->bm_lock, DRBD_BM_WRITE_ALL);
	dev->sb.layout = z->layout;
	dev->sb.effective_size = z->sectors;
	err = err ?: drbd_volume_put_sb(dev, backing, false);
	/* The disk fails; the old location is still the valid one. */
	if (err && !blind) {
		backing->area = from;
		dev->sb.layout = layout;
		dev->sb.effective_size = sectors;
	}
	backing->torn = err && blind;
	mutex_unlock(&backing->io);
	return err;
}

static int write_in_place(struct resizing *z)
{
	struct drbd_device *dev = z->dev;
	int err;

	err = drbd_bm_write(z->backing, &dev->bm, &dev->bm_lock, DRBD_BM_WRITE_CHANGED);
	if (err)
		return err;
	mutex_lock(&z->backing->io);
	dev->sb.layout = z->layout;
	dev->sb.effective_size = z->sectors;
	err = drbd_volume_put_sb(dev, z->backing, false);
	mutex_unlock(&z->backing->io);
	return err;
}

static int change_disk(struct resizing *z)
{
	struct drbd_device *dev = z->dev;
	u64 before = dev->bm.layout.capacity;
	bool moving = moves(z);
	int err;

	err = drbd_actlog_hold(dev);
	if (!err) {
		mutex_lock(&z->backing->bitmap_io);
		if (dev->disk_conf.bitmap) {
			exchange_bitmap(z);
			mark_last_block(z, before);
		}
		if (moving)
			err = move_metadata(z);
		mutex_unlock(&z->backing->bitmap_io);
		if (!moving)
			err = write_in_place(z);
	}
	drbd_actlog_release(dev);
	if (err) {
		drbd_err(dev, "cannot write metadata for the new size: %d\n", err);
		drbd_volume_disk_error(dev);
	} else if (moving) {
		drbd_info(dev, "metadata moved to sector %lld\n", z->area.first);
	}
	return err;
}

/* The caller holds a disk reference. */
static int resize_disk(struct drbd_device *dev, const struct drbd_new_size *to)
{
	struct resizing *z = kzalloc_obj(*z, GFP_NOIO);
	int err = -ENOMEM;

	if (!z)
		return err;
	z->dev = dev;
	z->backing = dev->backing;
	z->sectors = to->sectors;
	z->clean = to->clean;
	err = plan(z, to);
	if (err || (!moves(z) && to->sectors == dev->sb.effective_size &&
		    to->sectors == dev->bm.layout.capacity))
		goto out;
	z->pages = dev->bm.layout.pages;
	err = drbd_bitmap_alloc(&z->buffer, z->pages, z->bits.pages);
	if (err)
		goto out;
	/* When shrinking, first stop new I/O beyond the new end. */
	if (to->sectors < get_capacity(dev->disk))
		set_capacity_and_notify(dev->disk, to->sectors);
	err = change_disk(z);
	drbd_bitmap_free(&z->buffer, z->pages, z->bits.pages);
out:
	kfree(z);
	return err;
}

/**
 * drbd_volume_resize() - change the size of a device
 * @dev: the device, which may be diskless
 * @to: the new size
 *
 * Waits for the metadata writes, but not for in-flight requests.
 *
 * Context: &drbd_device.resizing held.
 * Return: 0; -ENOMEM, -ENOSPC (disk too small) or -E2BIG (activity log too
 * small for al-extents) with the size unchanged; or another negative errno if
 * the disk has failed.
 */
int drbd_volume_resize(struct drbd_device *dev, const struct drbd_new_size *to)
{
	u64 before = get_capacity(dev->disk);
	int err = 0;

	lockdep_assert_held(&dev->resizing);
	if (drbd_volume_get_disk(dev)) {
		err = resize_disk(dev, to);
		drbd_volume_put_disk(dev);
	}
	if (!err && to->sectors != get_capacity(dev->disk))
		set_capacity_and_notify(dev->disk, to->sectors);
	if (!err && to->sectors != before)
		drbd_info(dev, "size is %llu KiB\n", to->sectors / 2);
	return err;
}
