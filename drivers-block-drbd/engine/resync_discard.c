// SPDX-License-Identifier: GPL-2.0-only
/*
 * Resync target: blocks that are all zero on the source
 *
 * These are discarded rather than written, to keep a thin volume thin. Disks
 * prefer large discards, so adjacent blocks are merged: a block is held until
 * the reply for the next one arrives, or no more replies are expected.
 */

#include <linux/blkdev.h>

#include "../core/discard.h"
#include "../core/resync_merge.h"
#include "../core/resync_request.h"
#include "discard.h"
#include "resync_io.h"
#include "volume.h"

/* Time after which whole discard chunks, and then all blocks, are submitted. */
#define HOLD_CHUNKS	HZ
#define HOLD_ALL	(5 * HZ)

/*
 * Request size in bytes for thin resync, or 0 if that is not used. The caller
 * holds a disk reference.
 */
u32 drbd_rs_granularity(struct drbd_peer_device *pd)
{
	struct block_device *bdev = drbd_data_bdev(pd->dev->backing);
	u64 max_discard = (u64)bdev_max_discard_sectors(bdev) << SECTOR_SHIFT;

	/* Checksum-based resync takes precedence. */
	if (pd->resync.csums || !(pd->conn->link.features & DRBD_FF_THIN_RESYNC))
		return 0;
	return drbd_resync_discard_granularity(READ_ONCE(pd->dev->disk_conf.rs_discard_granularity),
					       bdev_discard_granularity(bdev), max_discard);
}

/* Drops the reference to @first. */
static void group_written(struct drbd_rs *first, bool ok)
{
	struct drbd_states *st = &first->pd->dev->res->st;
	struct drbd_rs *rs;
	LIST_HEAD(group);

	spin_lock_irq(&st->lock);
	list_splice_init(&first->group, &group);
	drbd_rs_target_written(first, ok);
	while ((rs = list_first_entry_or_null(&group, struct drbd_rs, group))) {
		list_del_init(&rs->group);
		drbd_rs_target_written(rs, ok);
	}
	drbd_rs_put(first);
	spin_unlock_irq(&st->lock);
}

static void fail_group(void *first)
{
	group_written(first, false);
}

/* The range must read back as zeroes afterwards. */
static int discard(struct drbd_device *dev, u64 sector, u32 bytes)
{
	struct block_device *bdev = drbd_data_bdev(dev->backing);
	unsigned int flags;

	flags = drbd_discard_peer_flags(DRBD_DISCARD_TRIM, drbd_can_discard(bdev),
					READ_ONCE(dev->disk_conf.discard_zeroes_if_aligned));
	atomic64_add(bytes >> SECTOR_SHIFT, &dev->resync_sectors[WRITE]);
	return drbd_discard(bdev, sector, bytes, flags);
}

/* Discard a merged group. Drops the reference to @first. */
static void run(struct drbd_rs *first)
{
	struct drbd_device *dev = first->pd->dev;
	u64 sector = first->iv.first;
	u32 bytes = first->bytes;
	struct drbd_tracked_io io;
	struct drbd_rs *rs;
	bool ok;

	list_for_each_entry(rs, &first->group, group)
		bytes += rs->bytes;
	if (!drbd_volume_get_disk(dev)) {
		fail_group(first);
		return;
	}
	if (drbd_tracked_io_begin(dev->backing, &io, fail_group, first)) {
		ok = !discard(dev, sector, bytes);
		if (ok && drbd_bits_unsaved(dev))
			ok = !drbd_data_flush(dev->backing);
		if (drbd_tracked_io_end(dev->backing, &io))
			group_written(first, ok);
	}
	drbd_volume_put_disk(dev);
}

/* Submit the consecutive requests of @merge, starting at @first. */
static void submit(struct drbd_resync *r, struct drbd_rs *first, const struct drbd_merge *merge)
{
	struct drbd_rs *rs = first;
	u32 n;

	lockdep_assert_held(&first->pd->dev->res->st.lock);

	for (n = 0; n < merge->nr; n++, rs = list_next_entry(rs, entry)) {
		rs->held = false;
		r->held--;
		if (rs != first)
			list_add_tail(&rs->group, &first->group);
	}
	r->held_since = jiffies;
	drbd_rs_work(first, run);
}

static enum drbd_merge_answer answer_of(const struct drbd_rs *rs)
{
	if (rs->held)
		return DRBD_MERGE_ZEROES;
	/* A zero block waiting for a conflicting write may still be merged. */
	if (rs->over || rs->r.state == DRBD_RS_WRITING ||
	    (rs->r.state == DRBD_RS_RECEIVED && !rs->zeroes))
		return DRBD_MERGE_DATA;
	return DRBD_MERGE_NONE;
}

/*
 * Merge held requests; a range also ends at @cut, if not NULL. Replies can
 * arrive in any order, so stop at the first missing one: a range after it could
 * still grow at its start.
 */
static void merge_up_to(struct drbd_peer_device *pd, const struct drbd_rs *cut)
{
	struct drbd_resync *r = &pd->resync;
	struct drbd_merge merge = {};
	struct drbd_rs *rs, *first = NULL;
	u64 granularity = r->granularity >> SECTOR_SHIFT;

	if (!r->held)
		return;
	rs = list_first_entry(&r->targets, struct drbd_rs, entry);
	while (!list_entry_is_head(rs, &r->targets, entry)) {
		enum drbd_merge_answer answer = answer_of(rs);
		bool last = rs == cut || (r->no_more && list_is_last(&rs->entry, &r->targets));

		if (!merge.nr)
			first = rs;
		switch (drbd_merge_offer(&merge, rs->iv.first, rs->bytes, answer, last,
					 granularity)) {
		case DRBD_MERGE_SUBMIT:
			submit(r, first, &merge);
			merge.nr = 0;
			continue;
		case DRBD_MERGE_SUBMIT_ALL:
			submit(r, first, &merge);
			merge.nr = 0;
			break;
		case DRBD_MERGE_KEEP:
		case DRBD_MERGE_GO_ON:
			break;
		}
		if (answer == DRBD_MERGE_NONE)
			return;
		rs = list_next_entry(rs, entry);
	}
}

/* Submit the held discards that cannot grow any further. */
void drbd_rs_merge(struct drbd_peer_device *pd)
{
	lockdep_assert_held(&pd->dev->res->st.lock);

	merge_up_to(pd, NULL);
}

/*
 * Submit discards that have been held for too long, as writes on both nodes
 * wait for them. Prefer ending on a chunk boundary: a partial chunk must be
 * zeroed, which allocates it on a thin volume.
 */
void drbd_rs_discard_old(struct drbd_peer_device *pd)
{
	struct drbd_resync *r = &pd->resync;
	u32 chunk = max(r->granularity >> SECTOR_SHIFT, 1U), within;
	struct drbd_rs *rs, *cut = NULL;
	bool all;

	guard(spinlock_irq)(&pd->dev->res->st.lock);
	if (!r->held || time_before(jiffies, r->held_since + HOLD_CHUNKS))
		return;
	all = time_after(jiffies, r->held_since + HOLD_ALL);
	list_for_each_entry(rs, &r->targets, entry) {
		if (answer_of(rs) == DRBD_MERGE_NONE)
			break;
		div_u64_rem(rs->iv.first + (rs->bytes >> SECTOR_SHIFT), chunk, &within);
		if (rs->held && (all || !within))
			cut = rs;
	}
	merge_up_to(pd, cut);
}

/* No more requests will follow: submit all held discards. */
void drbd_rs_discard_all(struct drbd_peer_device *pd)
{
	struct drbd_states *st = &pd->dev->res->st;

	spin_lock_irq(&st->lock);
	pd->resync.no_more = true;
	drbd_rs_merge(pd);
	spin_unlock_irq(&st->lock);
}
