// SPDX-License-Identifier: GPL-2.0-only
/*
 * Attaching and detaching a backing device
 *
 * A detach only changes the state; the disk is released by a work item, because
 * I/O on it may take arbitrarily long to drain.
 *
 * An attach reads and checks the metadata while the device is still Diskless,
 * loads bitmap and activity log while it is Attaching, and only then involves
 * the peers.
 */

#include <linux/bitfield.h>
#include <linux/blkdev.h>
#include <linux/log2.h>
#include <linux/sched/signal.h>
#include <linux/slab.h>

#include "../io/io.h"
#include "../meta/meta.h"
#include "../meta/size_rules.h"
#include "../resync/exchange_rules.h"
#include "../resync/resync.h"
#include "../state/log.h"
#include "../state/quorum_rules.h"
#include "cluster.h"

static void drbd_drop_bitmap(struct drbd_device *dev)
{
	struct drbd_bm_buffer buffer;
	unsigned int pages = dev->bm.layout.pages;

	spin_lock_irq(&dev->bm_lock);
	buffer = dev->bm.buffer;
	memset(&dev->bm, 0, sizeof(dev->bm));
	spin_unlock_irq(&dev->bm_lock);
	drbd_bitmap_free(&buffer, 0, pages);
}

static int drbd_attach_alloc_bitmap(struct drbd_device *dev, u64 sectors,
				    struct drbd_bitmap *bm,
				    struct drbd_bm_walk *walk)
{
	struct drbd_bm_buffer buffer;
	struct drbd_bm_layout layout;
	int err;

	err = drbd_bm_layout_init(&layout, sectors, dev->sb.layout.bm_max_peers,
				  ilog2(dev->sb.layout.bm_bytes_per_bit));
	if (err)
		return err;
	if (drbd_fault(dev->minor, DRBD_FAULT_BITMAP_ALLOC))
		return -ENOMEM;
	err = drbd_bitmap_alloc(&buffer, 0, layout.pages);
	if (!err)
		drbd_bm_setup(bm, &layout, &buffer, walk);
	return err;
}

/*
 * When drbdmeta 9.22 moves internal metadata after an offline grow, the bitmap
 * ends up at the end of its larger area instead of the start. Other tools and
 * apply-al use the start, so combine the bits from both positions.
 */
static int drbd_attach_merge_moved_bits(const struct drbd_sb *sb,
					struct drbd_backing *backing,
					struct drbd_bitmap *bm)
{
	u32 from = drbd_sb_bitmap_growth(sb) / DRBD_MD_BLOCK_SECT;
	u32 end = (u64)backing->area.bitmap_sectors / DRBD_MD_BLOCK_SECT;
	struct drbd_bm_buffer moved;
	unsigned int page = 0;
	int err;

	if (!from)
		return 0;
	end = min(end, from + bm->layout.pages);
	err = drbd_bitmap_alloc(&moved, 0, BIO_MAX_VECS);
	while (!err && from + page < end) {
		unsigned int nr = bio_max_segs(end - from - page), n, i;

		err = drbd_bm_load(backing, &moved, from + page, nr);
		for (n = 0; !err && n < nr; n++, page++) {
			for (i = 0; i < DRBD_BM_PAGE_WORDS; i++)
				bm->buffer.pages[page][i] |= moved.pages[n][i];
			__set_bit(page, bm->buffer.dirty);
		}
	}
	drbd_bitmap_free(&moved, 0, BIO_MAX_VECS);
	return err;
}

static noinline_for_stack int
drbd_attach_load_bitmap(struct drbd_device *dev, struct drbd_backing *backing,
			u64 sectors)
{
	struct drbd_bm_walk walk;
	struct drbd_bitmap bm;
	int err;

	err = drbd_attach_alloc_bitmap(dev, sectors, &bm, &walk);
	if (err)
		return err;
	err = drbd_bm_load(backing, &bm.buffer, 0, bm.layout.pages) ?:
	      drbd_attach_merge_moved_bits(&dev->sb, backing, &bm);
	if (err) {
		drbd_bitmap_free(&bm.buffer, 0, bm.layout.pages);
		return err;
	}
	while (drbd_bm_walk_step(&bm, &walk))
		cond_resched();
	guard(spinlock_irq)(&dev->bm_lock);
	dev->bm = bm;
	return 0;
}

/*
 * Add a bitmap to a disk that was attached without one and has no peers. Writes
 * were not tracked so far, so all bits are set. The superblock keeps
 * DRBD_MDF_PEER_FULL_SYNC until they are on disk.
 *
 * The caller holds a disk reference and res->admin.
 */
int drbd_bitmap_enable(struct drbd_device *dev)
{
	struct drbd_bm_walk walk;
	struct drbd_bitmap bm;
	int err;

	err = drbd_attach_alloc_bitmap(dev, dev->sb.effective_size, &bm, &walk);
	if (err)
		return err;
	walk = (struct drbd_bm_walk) { .set = true };
	while (drbd_bm_walk_step(&bm, &walk))
		cond_resched();
	err = drbd_bm_write(dev->backing, &bm, &dev->bm_lock);
	if (err) {
		drbd_bitmap_free(&bm.buffer, 0, bm.layout.pages);
		drbd_fail_disk(dev);
		return err;
	}
	spin_lock_irq(&dev->res->st.lock);
	spin_lock(&dev->bm_lock);
	dev->bm = bm;
	spin_unlock(&dev->bm_lock);
	dev->disk_conf.bitmap = true;
	dev->md_dirty = true;
	spin_unlock_irq(&dev->res->st.lock);
	if (dev->disk_conf.al_updates)
		err = drbd_actlog_set_updates(dev, true);
	drbd_md_sync(dev);
	return err;
}

/* An attach in progress; freed by drbd_attach_run() */
struct drbd_attach_ctx {
	struct drbd_cmd *cmd;
	struct drbd_device *dev;
	struct drbd_disk_conf conf;
	struct drbd_backing *opened;	/* or an ERR_PTR(); becomes @backing */
	bool discard_my_data;
	bool meta_failed;		/* the error is from the meta device */
	struct drbd_backing *backing;	/* NULL once the device owns it */
	unsigned int block_size;	/* logical block size of @backing */
	struct drbd_md_attach md;
	struct drbd_md_error_info why;
	bool attaching;			/* the disk state has left Diskless */
};

static int drbd_attach_refuse(struct drbd_attach_ctx *a)
{
	drbd_cmd_text(a->cmd, "%s", a->why.text);
	return a->why.err;
}

static int drbd_attach_check_block_size(struct drbd_attach_ctx *a)
{
	unsigned int own = queue_logical_block_size(a->dev->disk->queue);

	/* Peers reject larger blocks, and a resync may write only 4 KiB. */
	if (a->block_size > DRBD_BM_BLOCK_MIN) {
		drbd_cmd_text(a->cmd,
			      "%s has a logical block size of %u, but at most %u is supported",
			      a->conf.backing_dev, a->block_size,
			      DRBD_BM_BLOCK_MIN);
		return DRBD_ERR_INVALID_REQUEST;
	}
	if (!READ_ONCE(a->dev->block_size_fixed) || a->block_size <= own)
		return DRBD_NO_ERROR;
	drbd_cmd_text(a->cmd,
		      "%s has a logical block size of %u, but the device is open with %u",
		      a->conf.backing_dev, a->block_size, own);
	return DRBD_ERR_INVALID_REQUEST;
}

static int drbd_attach_open_backing(struct drbd_attach_ctx *a)
{
	const char *path = a->meta_failed ? a->conf.meta_dev :
					    a->conf.backing_dev;
	int err;

	swap(a->backing, a->opened);
	if (IS_ERR(a->backing)) {
		err = PTR_ERR(a->backing);
		drbd_cmd_text(a->cmd, "open(\"%s\") failed with %d", path, err);
		a->backing = NULL;
		return a->meta_failed ? DRBD_ERR_OPEN_MD_DISK :
					DRBD_ERR_OPEN_DISK;
	}
	scoped_guard(spinlock_irq, &a->dev->res->st.lock)
		a->dev->attaching = a->backing;
	a->backing->no_flush = !a->conf.md_flushes;
	a->backing->flush_data = drbd_disk_flushes(&a->conf);
	a->backing->minor = a->dev->minor;
	a->backing->watchdog = &a->dev->res->timeout_work;
	a->backing->timeout = a->conf.disk_timeout * HZ / 10;
	err = drbd_backing_link(a->backing, a->dev->disk);
	if (err) {
		drbd_cmd_text(a->cmd,
			      "bd_link_disk_holder(\"%s\") failed with %d",
			      a->conf.backing_dev, err);
		return DRBD_ERR_OPEN_DISK;
	}
	if (!drbd_backing_claim_index(a->backing)) {
		drbd_cmd_text(a->cmd, "meta-disk index %d of %s is in use",
			      a->conf.meta_dev_idx, a->conf.meta_dev);
		return DRBD_ERR_OPEN_MD_DISK;
	}
	if (bdev_is_zoned(drbd_data_bdev(a->backing)) ||
	    bdev_is_zoned(drbd_meta_bdev(a->backing))) {
		drbd_cmd_text(a->cmd, "%s: zoned devices are not supported",
			      bdev_is_zoned(drbd_data_bdev(a->backing)) ?
			      a->conf.backing_dev : a->conf.meta_dev);
		return DRBD_ERR_INVALID_REQUEST;
	}
	a->block_size = bdev_logical_block_size(drbd_data_bdev(a->backing));
	return drbd_attach_check_block_size(a);
}

static void drbd_attach_init_md_check(struct drbd_attach_ctx *a)
{
	struct drbd_resource *res = a->dev->res;
	struct drbd_peer_device *pd;
	struct drbd_connection *conn;
	unsigned long i;
	int d;

	a->md = (struct drbd_md_attach) {
		.idx = a->conf.meta_dev_idx,
		.backing_capacity = bdev_nr_sectors(drbd_data_bdev(a->backing)),
		.md_capacity = bdev_nr_sectors(drbd_meta_bdev(a->backing)),
		.bits_per_long = BITS_PER_LONG,
		.v08_allowed = res->opts.drbd8_compat_mode,
		.node_id = res->node_id,
		.bitmap = a->conf.bitmap,
		.disk_size = a->conf.disk_size,
		.virtual_size = get_capacity(a->dev->disk),
	};
	rcu_read_lock();
	xa_for_each(&res->connections, i, conn) {
		pd = xa_load(&conn->peer_devices, a->dev->volume);
		a->md.peers |= drbd_node_mask(i);
		if (pd && pd->conf.bitmap)
			a->md.bitmap_peers |= drbd_node_mask(i);
	}
	rcu_read_unlock();
	spin_lock_irq(&res->st.lock);
	a->md.primary = res->st.s.old.role == DRBD_ROLE_PRIMARY;
	a->md.exposed_uuid = a->dev->uuids.exposed;
	d = drbd_states_dev(&res->st, a->dev->volume);
	if (d >= 0)
		a->md.peer_up_to_date = ~drbd_state_stale_peers(&res->st.s, d);
	spin_unlock_irq(&res->st.lock);
}

/* Derive the flags that a v08 superblock implies, or has no room for. */
static void drbd_derive_v08_flags(struct drbd_resource *res, struct drbd_sb *sb)
{
	struct drbd_sb_peer *peer = &sb->peers[!res->node_id];
	struct drbd_connection *conn;

	if (sb->flags & DRBD_MDF_PRIMARY_IND)
		sb->flags |= DRBD_MDF_CRASHED_PRIMARY;
	/* The device must not grow beyond the size that the peer agreed to. */
	peer->flags |= DRBD_MDF_NODE_EXISTS | DRBD_MDF_PEER_DEVICE_SEEN;

	/*
	 * With fencing, the disk is only Consistent until the peer is known.
	 * That takes a connection that was configured before the attach.
	 */
	guard(spinlock_irq)(&res->st.lock);
	conn = xa_load(&res->connections, !res->node_id);
	if (conn && conn->conf.fencing_policy != DRBD_FENCING_DONT_CARE)
		peer->flags |= DRBD_MDF_PEER_FENCING;
}

/*
 * A write that has timed out may still have stored the UUID that
 * drbd_new_uuid_revert() gave up. No write has completed in that generation,
 * nor in one that drbd_exposed_go_back() gave up.
 */
static void drbd_attach_revert_uuid(struct drbd_device *dev, struct drbd_sb *sb)
{
	guard(spinlock_irq)(&dev->res->st.lock);
	if (!drbd_uuid_unset(dev->reverted_to) &&
	    drbd_uuid_equal(sb->current_uuid, dev->reverted) &&
	    !drbd_uuid_equal(dev->uuids.exposed, dev->reverted))
		sb->current_uuid = dev->reverted_to;
}

static int drbd_attach_read_md(struct drbd_attach_ctx *a, struct drbd_sb *sb)
{
	struct drbd_backing *backing = a->backing;
	bool same_bdev = drbd_data_bdev(backing) == drbd_meta_bdev(backing);
	u64 sector;
	int err;

	if (drbd_md_check_device(a->conf.meta_dev_idx, same_bdev, &a->why))
		return drbd_attach_refuse(a);
	drbd_attach_init_md_check(a);
	if (drbd_md_sb_sector(a->md.idx, a->md.md_capacity, &sector)) {
		drbd_cmd_text(a->cmd, "the device has no room for metadata");
		return DRBD_ERR_MD_DISK_TOO_SMALL;
	}
	mutex_lock(&backing->io);
	err = drbd_md_read(backing, sector);
	if (!err)
		err = drbd_md_decode_and_check(backing->block, &a->md, sb,
					       &a->why);
	mutex_unlock(&backing->io);
	if (err < 0) {
		drbd_err(a->dev, "cannot read metadata: %d\n", err);
		drbd_cmd_text(a->cmd, "Error while reading metadata.");
		return DRBD_ERR_IO_MD_DISK;
	}
	if (!err)
		drbd_attach_revert_uuid(a->dev, sb);
	if (err || drbd_md_check_attach(sb, &a->md, &a->why))
		return drbd_attach_refuse(a);
	if (sb->v08)
		drbd_derive_v08_flags(a->dev->res, sb);
	drbd_md_calc_area(a->md.idx, a->md.md_capacity, &sb->layout,
			  &backing->area);
	return DRBD_NO_ERROR;
}

/* The reason for a refusal goes to @cmd, which may be NULL. */
static int drbd_set_disk_state(struct drbd_device *dev, enum drbd_disk disk,
			       unsigned int flags, const char *cause,
			       struct drbd_cmd *cmd)
{
	struct drbd_states *st = &dev->res->st;
	struct drbd_change chg;
	enum drbd_rv rv;
	int d;

	drbd_change_begin(&chg, st, flags);
	chg.cause = cause;
	d = drbd_states_dev(st, dev->volume);
	if (d < 0) {
		drbd_change_cancel(&chg);
		return DRBD_ERR_MINOR_INVALID;
	}
	st->s.dev[d].new.disk = disk;
	rv = drbd_change_end(&chg);
	if (cmd && chg.why.text[0])
		drbd_cmd_text(cmd, "%s", chg.why.text);
	return rv;
}

static void drbd_attach_load_uuids(struct drbd_device *dev)
{
	struct drbd_uuids *ids = &dev->uuids;
	const struct drbd_sb *sb = &dev->sb;
	u64 primaries = 0;
	int i;

	lockdep_assert_held(&dev->res->st.lock);

	ids->current_uuid = sb->current_uuid;
	/* Any absent node may have been connected to others meanwhile. */
	dev->doubted = ~0ULL;
	ids->attached = sb->current_uuid;
	ids->abandoned = 0;
	memset(ids->previous, 0, sizeof(ids->previous));
	ids->max_peers = sb->layout.bm_max_peers;
	for (i = 0; i < DRBD_NODES; i++) {
		struct drbd_peer_device *pd = drbd_device_peer(dev, i);

		if (pd && !pd->discard_uuid)
			pd->discard_uuid = sb->current_uuid;
		ids->slots[i] = (struct drbd_uuid_slot) {
			.uuid = sb->peers[i].bitmap_uuid,
			.dagtag = i == sb->node_id ? 0 :
				  sb->peers[i].bitmap_dagtag,
			.flags = sb->peers[i].flags,
			.bitmap_index = sb->peers[i].bitmap_index,
		};
		if (sb->peers[i].bitmap_index >= 0)
			ids->slots[i].flags |= DRBD_MDF_HAVE_BITMAP;
		ids->slots[i].stale_tag =
			FIELD_GET(DRBD_MDF_PEER_STALE_TAG, sb->peers[i].flags);
		ids->slots[i].flags &= ~DRBD_MDF_PEER_STALE_TAG;
		if (sb->peers[i].flags & DRBD_MDF_PEER_LAST_PRIMARY)
			primaries |= drbd_node_mask(i);
		ids->slots[i].flags &= ~DRBD_MDF_PEER_LAST_PRIMARY;
	}
	if (!dev->res->cluster.last_primaries)
		dev->res->cluster.last_primaries = primaries;
	memcpy(ids->history, sb->history, sizeof(ids->history));
	drbd_uuid_set_primary(ids, dev->res->st.s.old.role);
}

/*
 * Continue from the dagtag on the disk, and send it to all peers that get
 * writes. If only a sync target knew it, the target would ask its source to
 * wait for that dagtag, and there may be no more writes.
 */
static void drbd_attach_advance_dagtag(struct drbd_device *dev)
{
	struct drbd_resource *res = dev->res;
	u64 before = res->dagtag.now, peers = res->data_peers;
	struct drbd_connection *conn;
	unsigned long i;

	drbd_dagtag_attach(&res->dagtag, drbd_uuid_max_dagtag(&dev->uuids));
	if (res->dagtag.now == before)
		return;
	xa_for_each(&res->connections, i, conn)
		conn->out.want_dagtag |= !!(peers & drbd_node_mask(i));
}

/* Note without which peers the device was in use before our restart. */
static void drbd_attach_note_degraded(struct drbd_device *dev)
{
	struct drbd_resource *res = dev->res;
	struct drbd_connection *conn;
	struct drbd_peer_device *pd;
	unsigned long i;

	lockdep_assert_held(&res->st.lock);

	xa_for_each(&res->connections, i, conn) {
		pd = xa_load(&conn->peer_devices, dev->volume);
		if (pd)
			pd->degraded = drbd_md_degraded(dev->sb.flags,
							dev->sb.peers[i].flags,
							res->st.s.old.role);
	}
}

static void drbd_attach_install_backing(struct drbd_attach_ctx *a)
{
	struct drbd_device *dev = a->dev;
	struct drbd_states *st = &dev->res->st;
	struct drbd_state_dev *sd;
	int d, i;

	reinit_completion(&dev->local_idle);
	spin_lock_irq(&st->lock);
	dev->backing = a->backing;
	dev->backing->interruptible = false;
	dev->attaching = NULL;
	dev->attached = get_jiffies_64();
	dev->discard_my_data = a->discard_my_data;
	dev->disk_conf = a->conf;
	dev->conf.intentional_diskless = false;
	drbd_device_reset_sectors(dev);
	dev->md_dirty = true;
	drbd_attach_load_uuids(dev);
	drbd_attach_advance_dagtag(dev);
	drbd_bm_mark_partial_nodes(dev, ~dev->sb.complete);
	for (i = 0; i < DRBD_NODES; i++) {
		/* An UpToDate disk had no blocks newer than its UUID. */
		if (dev->sb.flags & DRBD_MDF_CONSISTENT &&
		    dev->sb.flags & DRBD_MDF_WAS_UP_TO_DATE &&
		    !dev->uuids.slots[i].uuid)
			dev->partial[i] = 0;
		/* A disk without data has nothing that peers could lack. */
		if (!drbd_uuid_unset(dev->uuids.current_uuid) &&
		    dev->sb.flags & DRBD_MDF_CONSISTENT &&
		    drbd_volume_out_of_sync(dev, i))
			dev->synced |= drbd_node_mask(i);
	}
	drbd_attach_note_degraded(dev);
	d = drbd_states_dev(st, dev->volume);
	sd = &st->s.dev[d];
	dev->md_consistent = dev->sb.flags & DRBD_MDF_CONSISTENT;
	dev->md_up_to_date = dev->sb.flags & DRBD_MDF_WAS_UP_TO_DATE;
	dev->md_uuid = dev->sb.current_uuid;
	sd->md_flags = dev->sb.flags;
	sd->md_v08 = dev->sb.v08;
	if (!dev->was_attached && drbd_md_still_fenced(&st->s, dev->sb.flags))
		dev->outdated = true;
	for (i = 0; i < DRBD_NODES; i++)
		sd->slot_flags[i] = dev->uuids.slots[i].flags;
	sd->restore_quorum =
		drbd_quorum_may_restore(dev->sb.flags & DRBD_MDF_HAVE_QUORUM,
					dev->sb.flags & DRBD_MDF_WAS_UP_TO_DATE,
					dev->sb.members, dev->res->node_id);
	/*
	 * The flag says that the node has crashed, so that a peer that stayed
	 * up becomes the source of the resync. But it is also left on a disk
	 * that a running Primary has lost. So ignore it if this device has had
	 * a disk since it was created.
	 *
	 * del-minor and new-minor reset that. So also ignore it on a Primary,
	 * which is about to use this disk, and must not be made a sync target
	 * for a crash. If there really was one, the blocks are marked all the
	 * same, and are resynced from here.
	 */
	if (dev->sb.flags & DRBD_MDF_CRASHED_PRIMARY && !dev->was_attached &&
	    st->s.old.role != DRBD_ROLE_PRIMARY) {
		sd->old.crashed_primary = true;
		dev->crash_owed = ~0ULL;
		/*
		 * The crash alone causes a resync. Bits in dev->synced would
		 * make us its source, even if the peer has stayed up.
		 */
		dev->synced = 0;
	}
	if (dev->sb.flags & DRBD_MDF_PRIMARY_LOST_QUORUM &&
	    !sd->old.have_quorum)
		sd->old.primary_lost_quorum = true;
	spin_unlock_irq(&st->lock);
	percpu_ref_reinit(&dev->local);
	drbd_write_order_update(dev->res);
	drbd_disk_timeout_start(dev);
	a->backing = NULL;
}

/* Compute the device size that all known disks allow. */
static int drbd_attach_calc_size(struct drbd_attach_ctx *a, u64 *size)
{
	const struct drbd_sb *sb = &a->dev->sb;
	struct drbd_size_query query = {
		.node_id = a->md.node_id,
		/* Peers may have agreed on more while we were diskless. */
		.last_agreed = max(sb->effective_size, a->md.virtual_size),
		.user_size = a->conf.disk_size,
	};
	struct drbd_size_peer *peers =
		kzalloc_objs(*peers, DRBD_NODES, GFP_NOIO);
	struct drbd_size_result answer = {};
	struct drbd_peer_device *pd;
	struct drbd_connection *conn;
	unsigned long i;

	if (!peers)
		return -ENOMEM;
	query.own_max = drbd_md_calc_capacity(a->md.idx, a->md.backing_capacity,
					      a->md.md_capacity, &sb->layout,
					      BITS_PER_LONG);
	query.peers = peers;
	/* A node that is not configured here may have a disk too. */
	for (i = 0; i < DRBD_NODES; i++) {
		u32 flags = sb->peers[i].flags;

		peers[i].seen = flags & DRBD_MDF_PEER_DEVICE_SEEN ||
				(flags & DRBD_MDF_NODE_EXISTS &&
				 !(a->md.peers & drbd_node_mask(i)));
	}
	rcu_read_lock();
	xa_for_each(&a->dev->res->connections, i, conn) {
		pd = xa_load(&conn->peer_devices, a->dev->volume);
		if (!pd || !pd->sizes_valid)
			continue;
		if (pd->sizes.d_size)
			peers[i].max_size =
				max(pd->sizes.d_size, a->md.virtual_size);
		peers[i].known = true;
		/* Don't grow beyond the size shared with connected peers. */
		if (a->md.virtual_size)
			query.own_max = min(query.own_max, query.last_agreed);
	}
	rcu_read_unlock();
	drbd_size_agree(&query, &answer);
	kfree(peers);
	*size = answer.size;
	return 0;
}

/*
 * We crashed as resync target, so other peers may lack any block that we were
 * to receive. Our bit for the source tells which, unless it is on another page
 * than the bit for that peer: its page may be the only one that was written.
 */
static void drbd_attach_merge_resync_bits(struct drbd_device *dev)
{
	u64 peers = drbd_md_resync_peers(&dev->sb);
	struct drbd_bm_range bits;
	unsigned int page;
	u32 split, sources = 0;
	int i;

	for (i = 0; i < DRBD_NODES; i++) {
		if (!(peers & drbd_node_mask(i)))
			continue;
		sources |= BIT(dev->sb.peers[i].bitmap_index);
		drbd_bm_slot_merge(dev, dev->sb.peers[i].bitmap_index,
				   DRBD_BM_ALL_SLOTS);
	}
	for (page = 1; sources && page < dev->bm.layout.pages; page++) {
		split = drbd_bm_split_slots(&dev->bm.layout, page, sources,
					    &bits);
		drbd_bm_slots_set(dev, split, bits);
		cond_resched();
	}
}

/*
 * Set the bits for changes that the bitmap did not track: the area by which the
 * device has grown, and pending full syncs.
 */
static int drbd_attach_mark_new_blocks(struct drbd_attach_ctx *a, u64 size)
{
	struct drbd_device *dev = a->dev;
	u64 old = min_not_zero(dev->sb.effective_size,
			       (u64)get_capacity(dev->disk));
	unsigned int shift = drbd_md_bit_shift(dev->sb.layout.bm_bytes_per_bit);
	struct drbd_bm_range fresh = { old >> shift, dev->bm.layout.bits };
	u32 full = drbd_md_lost_slots(&dev->sb);
	int i;

	if (old < size && !drbd_attach_area_is_clean(&dev->sb, &a->conf))
		drbd_bm_slots_set(dev, DRBD_BM_ALL_SLOTS, fresh);
	drbd_attach_merge_resync_bits(dev);
	drbd_req_mark_diskless_writes(dev);
	for (i = 0; i < DRBD_NODES; i++) {
		struct drbd_sb_peer *peer = &dev->sb.peers[i];

		/* A node without a slot may get any vacant one: fill all. */
		if (peer->flags & DRBD_MDF_PEER_FULL_SYNC)
			full |= drbd_bm_slot_mask(peer->bitmap_index) ?:
				DRBD_BM_ALL_SLOTS;
		peer->flags &= ~DRBD_MDF_PEER_FULL_SYNC;
	}
	drbd_bm_slots_set(dev, full, DRBD_BM_ALL_BITS);
	return drbd_bm_write(a->backing, &dev->bm, &dev->bm_lock);
}

/* Old versions set MDF_NODE_EXISTS wrongly, which would skew quorum. */
static void drbd_clear_excess_nodes(struct drbd_attach_ctx *a)
{
	struct drbd_device *dev = a->dev;
	u64 excess = drbd_md_excess_nodes(&dev->sb, a->md.node_id, a->md.peers);
	int i;

	if (!excess)
		return;
	drbd_warn(dev, "Clearing excess MDF_NODE_EXISTS flags\n");
	for (i = 0; i < DRBD_NODES; i++) {
		if (excess & drbd_node_mask(i))
			dev->sb.peers[i].flags &= ~DRBD_MDF_NODE_EXISTS;
	}
}

/*
 * The device may have been shrunk while this disk was detached. Keep that size,
 * unless the disk could have data that the peers lack.
 */
static void drbd_attach_follow_shrink(struct drbd_attach_ctx *a)
{
	struct drbd_device *dev = a->dev;
	u64 size = a->md.virtual_size;
	int node;

	guard(spinlock_irq)(&dev->res->st.lock);
	for (node = 0; node < DRBD_NODES; node++) {
		struct drbd_peer_device *pd = drbd_device_peer(dev, node);

		if (size && size < dev->sb.effective_size && pd &&
		    pd->sizes_valid && pd->sizes.u_size == size &&
		    pd->uuids_valid && pd->state.disk == DRBD_D_UP_TO_DATE &&
		    drbd_peer_has_uuid(&pd->uuids, dev->sb.current_uuid))
			a->conf.disk_size = size;
	}
}

static int drbd_attach_setup_disk(struct drbd_attach_ctx *a)
{
	struct drbd_device *dev = a->dev;
	u32 vacated = drbd_sb_vacated_slots(&dev->sb);
	u32 day0 = drbd_sb_vacant_slots(&dev->sb) & ~vacated;
	u64 size;
	int err;

	lockdep_assert_held(&dev->resizing);

	/* The peers may have resized the device since the first check. */
	a->md.virtual_size = get_capacity(dev->disk);
	if (drbd_md_check_attach(&dev->sb, &a->md, &a->why))
		return drbd_attach_refuse(a);
	drbd_attach_follow_shrink(a);
	if (drbd_attach_calc_size(a, &size))
		return DRBD_ERR_NOMEM;
	if (drbd_md_check_shrink(&dev->sb, size, a->conf.disk_size, &a->why))
		return drbd_attach_refuse(a);
	drbd_clear_excess_nodes(a);
	drbd_bm_assign_slots(&dev->sb, a->md.bitmap_peers);
	/* With "bitmap no", dev->bm stays empty and ignores all changes. */
	err = a->conf.bitmap ? drbd_attach_load_bitmap(dev, a->backing,
						       size) : 0;
	if (!err && day0)
		drbd_bm_slot_merge(dev, __ffs(day0), vacated);
	else if (!err)
		drbd_bm_slots_set(dev, vacated, DRBD_BM_ALL_BITS);
	err = err ?: drbd_attach_mark_new_blocks(a, size);
	if (err) {
		drbd_drop_bitmap(dev);
		return err == -ENOMEM ? DRBD_ERR_NOMEM_BITMAP :
					DRBD_ERR_IO_MD_DISK;
	}
	err = drbd_actlog_attach(dev, &a->conf);
	if (err) {
		drbd_drop_bitmap(dev);
		return err == -ENOMEM ? DRBD_ERR_NOMEM : DRBD_ERR_MD_INVALID;
	}
	dev->sb.effective_size = size;
	dev->sb.flags &= ~DRBD_MDF_AL_DISABLED;
	if (dev->actlog.al.disabled)
		dev->sb.flags |= DRBD_MDF_AL_DISABLED;
	err = drbd_resync_after_begin(dev, a->conf.resync_after);
	if (err != DRBD_NO_ERROR) {
		drbd_actlog_detach(dev);
		drbd_drop_bitmap(dev);
		return err;
	}
	drbd_attach_install_backing(a);
	drbd_resync_after_end();
	/*
	 * DRBD_MDF_AL_DISABLED must be on disk before the first write that is
	 * not logged, and DRBD_MDF_PEER_COMPLETE gone before a bit is cleared.
	 */
	if ((dev->actlog.al.disabled || dev->sb.complete) && drbd_md_sync(dev))
		return DRBD_ERR_IO_MD_DISK;
	drbd_update_limits(dev);
	/* The device may have been opened since the first check. */
	err = drbd_attach_check_block_size(a);
	if (err != DRBD_NO_ERROR)
		return err;
	if (set_capacity_and_notify(dev->disk, size))
		drbd_info(dev, "size is %llu KiB\n", size / 2);
	return DRBD_NO_ERROR;
}

/*
 * Without its disk, this node may have voted for a generation that only absent
 * nodes have. The old disk must not make up a quorum with others that lack it.
 */
static noinline_for_stack bool drbd_attach_left_behind(struct drbd_device *dev)
{
	struct drbd_uuid_env env;

	drbd_volume_uuid_env(dev, &env);
	drbd_add_last_peer_uuids(dev, &env);
	return dev->res->st.s.quorum_on && env.role == DRBD_ROLE_SECONDARY &&
	       drbd_uuid_left_behind(&env, dev->res->node_id,
				     dev->uuids.current_uuid);
}

/*
 * Mask of the peers whose disks may be newer. The old disk must not keep quorum
 * if one of them is lost before the two are compared.
 */
static noinline_for_stack u64 drbd_attach_newer_peers(struct drbd_device *dev)
{
	struct drbd_uuid_env env;
	u64 newer = 0;
	int n;

	drbd_volume_uuid_env(dev, &env);
	if (!dev->res->st.s.quorum_on || env.role != DRBD_ROLE_SECONDARY)
		return 0;
	for (n = 0; n < DRBD_NODES; n++) {
		const struct drbd_uuid_peer *peer = &env.peer[n];

		if (!drbd_uuid_connected(peer) || !peer->uuids ||
		    peer->disk == DRBD_D_DISKLESS)
			continue;
		/* It may give up a UUID that was meant for this disk too. */
		if (peer->disk == DRBD_D_INCONSISTENT &&
		    !peer->uuids->bitmap[dev->res->node_id])
			continue;
		if (drbd_uuid_is_behind(&dev->uuids, peer->uuids->current_uuid))
			newer |= drbd_node_mask(n);
	}
	return newer;
}

/* Does the peer lack quorum, and maybe data that we have voted for? */
static noinline_for_stack bool
drbd_peer_is_outvoted(struct drbd_connection *conn, struct drbd_device *dev)
{
	struct drbd_peer_device *pd;
	struct drbd_uuid_env env;
	struct drbd_state_pd *sp;

	guard(spinlock_irq)(&dev->res->st.lock);
	pd = drbd_device_peer(dev, conn->node_id);
	sp = pd ? drbd_pd_state(pd) : NULL;
	if (!sp || dev->res->st.s.old.role != DRBD_ROLE_SECONDARY ||
	    sp->old.repl == DRBD_R_OFF || pd->state.quorum)
		return false;
	if (drbd_vote_is_uninformed(pd))
		return true;
	if (pd->state.disk < DRBD_D_INCONSISTENT)
		return false;
	if (pd->state.disk == DRBD_D_UP_TO_DATE)
		return sp->old.disk == DRBD_D_CONSISTENT;
	/* Another stale node may resync it. */
	drbd_volume_uuid_env(dev, &env);
	drbd_add_last_peer_uuids(dev, &env);
	return drbd_uuid_left_behind(&env, conn->node_id, pd->uuids.current_uuid);
}

/*
 * A stale peer without quorum would count our vote once it saw the old UUID of
 * our disk, and resume I/O if Primary. Reconnect, as a handshake refuses it.
 */
static void drbd_attach_drop_outvoted(struct drbd_device *dev)
{
	struct drbd_connection *conn;

	drbd_for_each_connection(dev->res, conn) {
		if (!drbd_peer_is_outvoted(conn, dev))
			continue;
		drbd_warn(conn, "peer may be stale and has no quorum; reconnecting\n");
		drbd_conn_lost(conn, DRBD_C_NETWORK_FAILURE);
	}
}

static void drbd_attach_modify(struct drbd_resource *res,
			       struct drbd_local_change *own, bool apply)
{
	struct drbd_device *dev = own->arg;
	int d = drbd_states_dev(&res->st, dev->volume);
	unsigned int c;

	if (d < 0)
		return;
	if (drbd_attach_left_behind(dev))
		res->st.s.dev[d].outdate_missed = true;
	res->st.s.dev[d].newer_at_attach = drbd_attach_newer_peers(dev);
	res->st.s.dev[d].new.disk = DRBD_D_NEGOTIATING;
	for (c = 0; c < res->st.s.nconn; c++) {
		struct drbd_peer_device *pd =
			drbd_device_peer(dev, res->st.s.conn[c].node_id);

		if (pd)
			pd->uuids_before_attach = true;
		/* The peer may have recovered while this disk was detached. */
		if (!drbd_state_pd(&res->st.s, d, c)->disk_seen)
			drbd_states_restore_outdated(&res->st, d, c);
	}
	/* Only a Primary with access to data reports weak nodes. */
	dev->no_primary_data = res->cluster.tp.state == DRBD_TWOPC_APPLYING &&
			       !res->cluster.tp.reply.weak_nodes;
}

static bool drbd_retry_if_transient(int rv)
{
	if (rv != DRBD_SS_IN_TRANSIENT_STATE)
		return false;
	/* Wait for a handshake or another transient state to end. */
	return !schedule_timeout_interruptible(HZ / 10);
}

static enum drbd_rv drbd_attach_negotiate(struct drbd_attach_ctx *a)
{
	struct drbd_resource *res = a->dev->res;
	struct drbd_local_change own = {
		.modify = drbd_attach_modify,
		.arg = a->dev,
		.cause = "attach",
	};
	enum drbd_rv rv;

	do {
		if (down_interruptible(&res->change))
			return DRBD_SS_INTERRUPTED;
		rv = drbd_change_cluster(res, &own);
		up(&res->change);
	} while (drbd_retry_if_transient(rv));
	if (rv < DRBD_SS_SUCCESS)
		drbd_change_refused(res, &own, rv, a->cmd);
	if (rv == DRBD_SS_CW_FAILED_BY_PEER)
		drbd_cmd_text(a->cmd,
			      "Probably this node is marked as intentional diskless on a peer");
	return rv;
}

/* Reject disk options that would have no effect. Returns &enum drbd_ret. */
int drbd_disk_conf_supported(struct drbd_cmd *cmd,
			     const struct drbd_disk_conf *conf)
{
	/* A configuration that worked with 8.4 must keep working. */
	if (conf->unplug_watermark == DRBD_UNPLUG_WATERMARK ||
	    drbd_resource_is_84(cmd->device->res))
		return DRBD_NO_ERROR;
	drbd_cmd_text(cmd,
		      "unplug-watermark: %u is not supported, only the default",
		      conf->unplug_watermark);
	return DRBD_ERR_INVALID_REQUEST;
}

static int drbd_attach_locked(struct drbd_attach_ctx *a)
{
	struct drbd_device *dev = a->dev;
	int rv;

	rv = drbd_disk_conf_supported(a->cmd, &a->conf);
	if (rv != DRBD_NO_ERROR)
		return rv;
	/* drbd_attach_setup_disk() repeats this check under the lock. */
	rv = drbd_resync_after_begin(dev, a->conf.resync_after);
	if (rv != DRBD_NO_ERROR) {
		drbd_cmd_text(a->cmd,
			      "resync-after: minor %d cannot be waited for",
			      a->conf.resync_after);
		return rv;
	}
	drbd_resync_after_end();
	rv = drbd_attach_open_backing(a);
	if (rv == DRBD_NO_ERROR)
		rv = drbd_attach_read_md(a, &dev->sb);
	if (rv != DRBD_NO_ERROR)
		return rv;
	do {
		rv = drbd_set_disk_state(dev, DRBD_D_ATTACHING,
					 DRBD_CHG_LOCAL_ONLY, "attach", a->cmd);
	} while (drbd_retry_if_transient(rv));
	if (rv < DRBD_SS_SUCCESS)
		return rv;
	a->attaching = true;
	drbd_attach_drop_outvoted(dev);
	mutex_lock(&dev->resizing);
	rv = drbd_attach_setup_disk(a);
	mutex_unlock(&dev->resizing);
	if (rv != DRBD_NO_ERROR)
		return rv;
	rv = drbd_attach_negotiate(a);
	if (rv < DRBD_SS_SUCCESS)
		return rv;
	drbd_md_sync(dev);
	drbd_resync_after_update(true);
	kobject_uevent(&disk_to_dev(dev->disk)->kobj, KOBJ_CHANGE);
	return DRBD_NO_ERROR;
}

/* Get the disk state and, optionally, the matching backing device. */
static enum drbd_disk drbd_get_disk_and_backing(struct drbd_device *dev,
						struct drbd_backing **backing)
{
	struct drbd_states *st = &dev->res->st;
	enum drbd_disk disk = DRBD_D_DISKLESS;
	int d;

	spin_lock_irq(&st->lock);
	d = drbd_states_dev(st, dev->volume);
	if (d >= 0)
		disk = st->s.dev[d].old.disk;
	if (backing)
		*backing = dev->backing;
	spin_unlock_irq(&st->lock);
	return disk;
}

static enum drbd_disk drbd_get_disk_state(struct drbd_device *dev)
{
	return drbd_get_disk_and_backing(dev, NULL);
}

static bool drbd_detach_done(struct drbd_device *dev)
{
	if (drbd_get_disk_state(dev) == DRBD_D_DETACHING)
		return false;
	guard(spinlock_irq)(&dev->res->st.lock);
	return !dev->backing && !dev->releasing;
}

static bool drbd_disk_is_transient(struct drbd_device *dev)
{
	enum drbd_disk disk = drbd_get_disk_state(dev);

	return disk == DRBD_D_ATTACHING || disk == DRBD_D_NEGOTIATING ||
	       disk == DRBD_D_DETACHING;
}

static void drbd_attach_ctx_free(struct drbd_attach_ctx *a)
{
	if (!IS_ERR_OR_NULL(a->opened))
		drbd_backing_close(a->opened);
	if (a->backing)
		drbd_backing_close(a->backing);
	kfree(a);
}

static bool drbd_peers_have_volume(struct drbd_device *dev)
{
	struct drbd_states *st = &dev->res->st;
	unsigned int c;
	int d;

	guard(spinlock_irq)(&st->lock);
	d = drbd_states_dev(st, dev->volume);
	for (c = 0; d >= 0 && c < st->s.nconn; c++) {
		if (st->s.conn[c].old.cstate == DRBD_C_CONNECTED &&
		    drbd_state_pd(&st->s, d, c)->old.repl == DRBD_R_OFF)
			return false;
	}
	return true;
}

/*
 * Wait for the answers to the announcement of a new volume. An attach that
 * overtakes them takes a reconnect, which interrupts all other volumes. But a
 * peer that does not have the volume yet never answers.
 */
static void drbd_attach_await_peers(struct drbd_device *dev)
{
	unsigned long age = jiffies - READ_ONCE(dev->added_at);

	if (age < HZ)
		wait_event_interruptible_timeout(dev->res->st.wait,
						 drbd_peers_have_volume(dev),
						 HZ - age);
}

static int drbd_attach_run(struct drbd_cmd *cmd, void *arg)
{
	struct drbd_device *dev = cmd->device;
	struct drbd_attach_ctx *a = arg;
	enum drbd_disk disk;
	bool intentional;
	int rv;

	/*
	 * Our bios bypass the page cache; late writeback would undo them.
	 * Ignore errors: they may be old, and failed pages are not retried.
	 */
	if (!IS_ERR(a->opened) && !fatal_signal_pending(current)) {
		sync_blockdev(drbd_data_bdev(a->opened));
		sync_blockdev(drbd_meta_bdev(a->opened));
	}
	/* cmd->run() calls this directly if killed while creating a thread. */
	if (fatal_signal_pending(current) ||
	    mutex_lock_interruptible(&dev->res->admin)) {
		drbd_attach_ctx_free(a);
		return DRBD_ERR_INTR;
	}
	intentional = dev->conf.intentional_diskless;
	rv = DRBD_ERR_DISK_CONFIGURED;
	if (dev->unregistered)
		rv = DRBD_ERR_MINOR_INVALID;
	else if (drbd_get_disk_state(dev) == DRBD_D_DISKLESS && !dev->backing)
		rv = drbd_attach_locked(a);
	scoped_guard(spinlock_irq, &dev->res->st.lock) {
		dev->attaching = NULL;
		if (rv != DRBD_NO_ERROR && intentional)
			dev->conf.intentional_diskless = true;
	}
	/* The gendisk can be deleted once the mutex is released. */
	if (a->backing)
		drbd_backing_unlink(a->backing);
	mutex_unlock(&dev->res->admin);
	/* Not Failed, which would call the local-io-error helper. */
	disk = a->backing ? DRBD_D_DISKLESS : DRBD_D_DETACHING;
	if (rv != DRBD_NO_ERROR && a->attaching)
		drbd_set_disk_state(dev, disk, DRBD_CHG_HARD, "attach", NULL);
	drbd_attach_ctx_free(a);
	if (rv != DRBD_NO_ERROR)
		return rv;
	if (wait_event_interruptible(dev->res->st.wait,
				     !drbd_disk_is_transient(dev)))
		return DRBD_ERR_INTR;
	disk = drbd_get_disk_state(dev);
	if (disk > DRBD_D_FAILED)
		return DRBD_NO_ERROR;
	drbd_cmd_text(cmd, "attach negotiation ended in unexpected state %s",
		      drbd_disk_name(disk));
	return disk == DRBD_D_FAILED ? DRBD_ERR_IO_MD_DISK :
				       DRBD_ERR_DATA_NOT_CURRENT;
}

static bool drbd_disk_is_detaching(struct drbd_device *dev)
{
	struct drbd_backing *backing;
	enum drbd_disk disk = drbd_get_disk_and_backing(dev, &backing);

	return backing && disk != DRBD_D_ATTACHING && disk <= DRBD_D_FAILED;
}

/*
 * Must run in the requesting process, which the paths are relative to. Returns
 * an &enum drbd_ret or &enum drbd_rv.
 * With @discard_my_data the disk loses a split brain with a connected peer.
 */
int drbd_attach(struct drbd_cmd *cmd, const struct drbd_disk_conf *conf,
		bool discard_my_data)
{
	struct drbd_attach_ctx *a = kzalloc_obj(*a, GFP_NOIO);

	if (!a)
		return DRBD_ERR_NOMEM;
	a->cmd = cmd;
	a->dev = cmd->device;
	a->conf = *conf;
	a->discard_my_data = discard_my_data;
	/* Let a detach finish, unless it hangs with its disk. */
	if (drbd_disk_is_detaching(a->dev) &&
	    wait_event_interruptible_timeout(a->dev->res->st.wait,
					     drbd_detach_done(a->dev),
					     5 * HZ) > 0)
		flush_work(&a->dev->release_work);
	drbd_attach_await_peers(a->dev);
	/* A failure is reported later; other errors take priority. */
	a->opened = drbd_backing_open(conf->backing_dev, conf->meta_dev,
				      conf->meta_dev_idx, &a->meta_failed);
	return cmd->run(cmd, drbd_attach_run, a);
}

/*
 * Finish a detach. Queued when the last state change effect that needs the disk
 * has run. This is the only place that waits for all I/O on the disk, which may
 * take arbitrarily long.
 */
void drbd_volume_release_disk(struct work_struct *work)
{
	struct drbd_device *dev =
		container_of(work, struct drbd_device, release_work);
	struct drbd_backing *backing;
	enum drbd_disk disk = drbd_get_disk_and_backing(dev, &backing);

	if (!backing)
		return;
	if (disk != DRBD_D_FAILED && disk != DRBD_D_DETACHING &&
	    disk != DRBD_D_DISKLESS)
		return;
	/* In-flight I/O may still change the bitmap. */
	if (!percpu_ref_is_dying(&dev->local))
		percpu_ref_kill(&dev->local);
	drbd_submit_drop_disk_refs(dev);
	wait_for_completion(&dev->local_idle);
	/* Prefetching extents holds no disk reference. */
	cancel_work_sync(&dev->actlog.work);
	/* It must not unpin the writes of the next disk. */
	cancel_work_sync(&dev->unpin_work);
	if (disk != DRBD_D_DISKLESS) {
		if (!drbd_bm_write(backing, &dev->bm, &dev->bm_lock) &&
		    disk == DRBD_D_DETACHING) {
			guard(spinlock_irq)(&dev->res->st.lock);
			backing->final = true;
			dev->md_dirty = true;
		}
		drbd_md_sync_backing(dev, backing);
		/* After a failed flush, the disk has to get a resync. */
		if (disk == DRBD_D_DETACHING && !READ_ONCE(backing->aborted) &&
		    READ_ONCE(backing->writes_lost))
			drbd_volume_new_uuid(dev, false);
		WRITE_ONCE(dev->detached_orderly,
			   disk == DRBD_D_DETACHING &&
			   !READ_ONCE(backing->fail_tracked));
		drbd_set_disk_state(dev, DRBD_D_DISKLESS, DRBD_CHG_HARD,
				    "go-diskless", NULL);
		return;
	}
	/* The next attach may start as soon as dev->backing is NULL. */
	drbd_actlog_detach(dev);
	drbd_drop_bitmap(dev);
	drbd_backing_unlink(backing);
	spin_lock_irq(&dev->res->st.lock);
	dev->backing = NULL;
	dev->releasing = true;
	drbd_device_reset_sectors(dev);
	atomic64_set(&dev->resync_sectors[READ], 0);
	atomic64_set(&dev->resync_sectors[WRITE], 0);
	dev->al_writes = 0;
	spin_unlock_irq(&dev->res->st.lock);
	drbd_write_order_update(dev->res);
	drbd_backing_close(backing);
	scoped_guard(spinlock_irq, &dev->res->st.lock)
		dev->releasing = false;
	drbd_update_limits(dev);
	wake_up_all(&dev->res->st.wait);
}

static void drbd_detach_modify(struct drbd_resource *res,
			       struct drbd_local_change *own, bool apply)
{
	struct drbd_device *dev = own->arg;
	int d = drbd_states_dev(&res->st, dev->volume);

	if (d < 0)
		return;
	res->st.s.dev[d].new.disk = DRBD_D_DETACHING;
	res->st.s.dev[d].going_down = res->going_down;
}

static int drbd_detach_forced(struct drbd_device *dev, struct drbd_cmd *cmd)
{
	int rv = DRBD_SS_SUCCESS;

	/* Abort first: the effects of the change must not wait for the disk. */
	if (!drbd_volume_abort_disk(dev))
		return DRBD_SS_NOTHING_TO_DO;
	drbd_info(dev, "forced detach, aborting local I/O\n");
	/* A detach may already be waiting for the disk. */
	if (drbd_get_disk_state(dev) > DRBD_D_FAILED)
		rv = drbd_set_disk_state(dev, DRBD_D_DETACHING, DRBD_CHG_HARD,
					 "detach", cmd);
	drbd_req_abort(dev);
	/* Unless it hangs, let the caller reuse the backing device at once. */
	wait_event_interruptible_timeout(dev->res->st.wait,
					 drbd_detach_done(dev), 2 * HZ);
	return rv == DRBD_SS_IS_DISKLESS ? DRBD_SS_NOTHING_TO_DO : rv;
}

static bool drbd_primary_needs_disk(struct drbd_device *dev)
{
	struct drbd_resource *res = dev->res;

	guard(spinlock_irq)(&res->st.lock);
	return res->st.s.old.role == DRBD_ROLE_PRIMARY &&
	       drbd_has_only_good_disk(res, dev->volume);
}

/*
 * Like drbd_change_cluster(), for a change after which the disk of @dev is no
 * longer UpToDate. A new current UUID must reach the peers first. Otherwise
 * this disk could be the only one with the newest generation.
 */
enum drbd_rv drbd_change_after_uuids(struct drbd_device *dev,
				     struct drbd_local_change *own)
{
	struct drbd_resource *res = dev->res;
	enum drbd_rv rv = DRBD_SS_INTERRUPTED;

	scoped_guard(spinlock_irq, &res->st.lock)
		drbd_device_suspend(dev);
	if (!mutex_lock_interruptible(&dev->generation)) {
		mutex_unlock(&dev->generation);
		rv = drbd_change_cluster(res, own);
	}
	guard(spinlock_irq)(&res->st.lock);
	dev->suspended--;
	drbd_req_kick_waiting(dev);
	return rv;
}

/*
 * The caller holds &drbd_resource.admin, unless the detach is forced. @cmd gets
 * error texts and may be NULL. Returns an &enum drbd_ret or &enum drbd_rv.
 */
int drbd_detach(struct drbd_device *dev, const struct drbd_detach_parms *parms,
		struct drbd_cmd *cmd)
{
	struct drbd_resource *res = dev->res;
	struct drbd_local_change own = {
		.modify = drbd_detach_modify,
		.arg = dev,
	};
	bool intentional = dev->conf.intentional_diskless;
	enum drbd_rv rv;

	if (parms->force) {
		dev->conf.intentional_diskless |= parms->intentional_diskless;
		rv = drbd_detach_forced(dev, cmd);
		if (rv < DRBD_SS_SUCCESS)
			dev->conf.intentional_diskless = intentional;
		else if (dev->conf.intentional_diskless != intentional)
			drbd_event_ops->device(dev);
		return rv;
	}
	own.cause = drbd_cmd_cause(res, "detach");
retry:
	if (down_interruptible(&res->change))
		return DRBD_ERR_INTR;
	dev->conf.intentional_diskless |= parms->intentional_diskless;
	if (drbd_primary_needs_disk(dev))
		rv = DRBD_SS_NO_UP_TO_DATE_DISK;
	else
		rv = drbd_change_after_uuids(dev, &own);
	up(&res->change);
	if (rv == DRBD_SS_IS_DISKLESS)
		rv = DRBD_SS_NOTHING_TO_DO;
	if (rv < DRBD_SS_SUCCESS) {
		dev->conf.intentional_diskless = intentional;
		if (drbd_retry_if_transient(rv))
			goto retry;
		drbd_change_refused(res, &own, rv, cmd);
		return rv;
	}
	/* No state change reports this if the disk was gone already. */
	if (dev->conf.intentional_diskless != intentional)
		drbd_event_ops->device(dev);
	if (wait_event_interruptible(res->st.wait, drbd_detach_done(dev)))
		return DRBD_ERR_INTR;
	return rv;
}
