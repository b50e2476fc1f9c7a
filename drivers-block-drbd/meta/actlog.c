// SPDX-License-Identifier: GPL-2.0-only
/*
 * Activity log and bitmap updates for I/O
 *
 * A write is only submitted once its extents are in the activity log, and only
 * releases them once the bitmap records which peers may lack it. Writes to cold
 * extents wait for a work item, which writes one transaction for all of them.
 */

#include <linux/bitmap.h>
#include <linux/blkdev.h>
#include <linux/delay.h>
#include <linux/slab.h>

#include "../state/log.h"
#include "actlog.h"
#include "backing.h"
#include "metadata.h"

/* Set up the activity log from dev->sb and the disk options. */
int drbd_actlog_attach(struct drbd_device *dev,
		       const struct drbd_disk_conf *conf)
{
	const struct drbd_md_layout *layout = &dev->sb.layout;
	struct drbd_actlog *log = &dev->actlog;
	unsigned int slots;
	void *memory;
	int err;

	err = drbd_al_ring_init(&log->ring, layout->al_stripes,
				layout->al_stripe_size_4k);
	if (err)
		return err;
	slots = drbd_al_clamp_slots(conf->al_extents, log->ring.blocks);
	memory = kvzalloc(drbd_al_alloc_size(slots), GFP_NOIO);
	if (!memory)
		return -ENOMEM;
	spin_lock_irq(&dev->res->st.lock);
	err = drbd_al_init(&log->al, slots, log->ring.blocks, 0, memory);
	if (!err && (!conf->al_updates || !conf->bitmap))
		drbd_al_disable(&log->al);
	if (!err) {
		dev->sb.al_nr_extents = slots;
		log->memory = memory;
		log->incarnation++;
		memset(&log->stats, 0, sizeof(log->stats));
	}
	spin_unlock_irq(&dev->res->st.lock);
	if (err)
		kvfree(memory);
	return err;
}

/* No references to the disk may be left. */
void drbd_actlog_detach(struct drbd_device *dev)
{
	struct drbd_actlog *log = &dev->actlog;
	void *memory;

	cancel_work_sync(&log->work);
	spin_lock_irq(&dev->res->st.lock);
	memory = log->memory;
	log->memory = NULL;
	log->incarnation++;
	spin_unlock_irq(&dev->res->st.lock);
	kvfree(memory);
}

static u32 drbd_al_ref_extents(const struct drbd_al_ref *ex)
{
	return ex->range.last - ex->range.first + 1;
}

/* Move the waiters that got their extents from @from to @to, in order. */
static void drbd_al_grant_waiters(struct drbd_actlog *log,
				  struct list_head *from, struct list_head *to)
{
	struct drbd_al_ref *ex, *next;

	list_for_each_entry_safe(ex, next, from, entry) {
		switch (drbd_al_get_range(&log->al, &ex->range)) {
		case DRBD_AL_HOT:
		case DRBD_AL_PENDING:
			ex->incarnation = log->incarnation;
			if (from == &log->own)
				log->wanted -= drbd_al_ref_extents(ex);
			list_move_tail(&ex->entry, to);
			break;
		case DRBD_AL_STARVING:
			log->stats.starving++;
			return;
		case DRBD_AL_LOCKED:
			log->stats.locked++;
			return;
		default:
			return;
		}
	}
}

static int drbd_al_write_block(struct drbd_device *dev,
			       const struct drbd_al_plan *plan)
{
	struct drbd_backing *backing = dev->backing;
	struct drbd_actlog *log = &dev->actlog;
	u64 sector = backing->area.al;
	int err;

	lockdep_assert_held(&dev->backing->io);

	sector += (u64)drbd_al_ring_block(&log->ring, plan->head.number) *
		  (DRBD_MD_BLOCK_SIZE >> SECTOR_SHIFT);
	spin_lock_irq(&dev->res->st.lock);
	err = drbd_al_encode(&log->al, plan, backing->block);
	spin_unlock_irq(&dev->res->st.lock);
	return err ?: drbd_md_write(backing, sector);
}

static int drbd_al_write_transaction(struct drbd_device *dev,
				     const struct drbd_al_plan *plan)
{
	struct drbd_backing *backing = dev->backing;
	bool hinted = false;
	unsigned int i;
	int err = 0;

	spin_lock_irq(&dev->bm_lock);
	for (i = 0; i < plan->head.updates; i++) {
		if (plan->change[i].evicted == DRBD_AL_FREE)
			continue;
		drbd_bm_hint_extent(&dev->bm, plan->change[i].evicted);
		hinted = true;
	}
	spin_unlock_irq(&dev->bm_lock);
	if (hinted)
		err = drbd_flush_before_md(backing) ?:
		      drbd_bm_write(backing, &dev->bm, &dev->bm_lock,
				    DRBD_BM_WRITE_HINTED);
	if (err)
		return err;
	mutex_lock(&backing->io);
	err = drbd_al_write_block(dev, plan);
	mutex_unlock(&backing->io);
	return err;
}

static int drbd_al_commit(struct drbd_device *dev)
{
	struct drbd_actlog *log = &dev->actlog;
	int err = 0;

	spin_lock_irq(&dev->res->st.lock);
	while (!err && drbd_al_tr_begin(&log->al, &log->plan) > 0) {
		spin_unlock_irq(&dev->res->st.lock);
		if (log->plan.write)
			err = drbd_al_write_transaction(dev, &log->plan);
		spin_lock_irq(&dev->res->st.lock);
		drbd_al_tr_end(&log->al, !err && log->plan.write);
		dev->al_writes += log->plan.write;
		log->stats.changed += log->plan.head.updates;
		if (log->plan.write)
			dev->al_histogram[log->plan.head.updates]++;
	}
	spin_unlock_irq(&dev->res->st.lock);
	if (err) {
		drbd_err(dev, "cannot write the activity log: %d\n", err);
		drbd_fail_disk(dev);
	}
	return err;
}

/* Activate the extents of waiting writes. */
void drbd_actlog_work(struct work_struct *work)
{
	struct drbd_device *dev =
		container_of(work, struct drbd_device, actlog.work);
	struct drbd_actlog *log = &dev->actlog;
	struct drbd_al_ref *ex, *next;
	LIST_HEAD(ready);
	int err;

	for (;;) {
		mutex_lock(&log->commit);
		spin_lock_irq(&dev->res->st.lock);
		drbd_al_grant_waiters(log, &log->peers, &ready);
		drbd_al_grant_waiters(log, &log->own, &ready);
		spin_unlock_irq(&dev->res->st.lock);
		err = list_empty(&ready) ? 0 : drbd_al_commit(dev);
		mutex_unlock(&log->commit);
		if (list_empty(&ready))
			return;
		list_for_each_entry_safe(ex, next, &ready, entry) {
			list_del_init(&ex->entry);
			ex->got(ex, !err);
		}
	}
}

/* Lock the activity log once no extent is in use. False on timeout. */
static bool drbd_al_lock_when_idle(struct drbd_device *dev)
{
	unsigned int tries;
	bool locked;

	for (tries = 0; tries < 20; tries++) {
		spin_lock_irq(&dev->res->st.lock);
		locked = drbd_al_close(&dev->actlog.al);
		spin_unlock_irq(&dev->res->st.lock);
		if (locked)
			return true;
		/* There is no wakeup when the last extent is put. */
		fsleep(50000);
	}
	return false;
}

/*
 * Apply a new al-extents; the caller holds a disk reference. Returns -EBUSY if
 * writes never pause.
 */
int drbd_actlog_resize(struct drbd_device *dev, u32 extents)
{
	struct drbd_actlog *log = &dev->actlog;
	unsigned int slots = drbd_al_clamp_slots(extents, log->ring.blocks);
	void *memory;
	int err;

	if (slots == log->al.slots)
		return 0;
	memory = kvzalloc(drbd_al_alloc_size(slots), GFP_NOIO);
	if (!memory)
		return -ENOMEM;
	if (!drbd_al_lock_when_idle(dev)) {
		kvfree(memory);
		return -EBUSY;
	}
	/* The new log no longer covers the old extents: save their bits. */
	err = drbd_bm_write(dev->backing, &dev->bm, &dev->bm_lock,
			    DRBD_BM_WRITE_CHANGED);
	spin_lock_irq(&dev->res->st.lock);
	if (!err) {
		bool disabled = log->al.disabled;

		err = drbd_al_init(&log->al, slots, log->ring.blocks,
				   log->al.number, memory);
		swap(log->memory, memory);
		dev->sb.al_nr_extents = slots;
		dev->md_dirty = true;
		if (disabled)
			drbd_al_disable(&log->al);
	} else {
		drbd_al_unlock(&log->al);
	}
	spin_unlock_irq(&dev->res->st.lock);
	queue_work(drbd_disk_wq, &log->work);
	kvfree(memory);
	drbd_md_sync(dev);
	return err;
}

static void drbd_al_set_disabled_flag(struct drbd_device *dev, bool disabled)
{
	struct drbd_states *st = &dev->res->st;
	int d;

	spin_lock_irq(&st->lock);
	d = drbd_states_dev(st, dev->volume);
	if (disabled)
		st->s.dev[d].md_flags |= DRBD_MDF_AL_DISABLED;
	else
		st->s.dev[d].md_flags &= ~DRBD_MDF_AL_DISABLED;
	dev->md_dirty = true;
	spin_unlock_irq(&st->lock);
	drbd_md_sync(dev);
}

/*
 * Apply al-updates; the caller holds a disk reference. DRBD_MDF_AL_DISABLED is
 * set on disk whenever the log there may be incomplete.
 */
void drbd_actlog_set_updates(struct drbd_device *dev, bool updates)
{
	struct drbd_actlog *log = &dev->actlog;
	int err;

	drbd_info(dev, "%s local AL-updates%s\n",
		  updates ? "Enabling" : "Disabling",
		  updates ? "" : " (config)");
	if (!updates)
		drbd_al_set_disabled_flag(dev, true);
	mutex_lock(&log->commit);
	err = updates ? drbd_bm_write(dev->backing, &dev->bm, &dev->bm_lock,
				      DRBD_BM_WRITE_CHANGED) : 0;
	spin_lock_irq(&dev->res->st.lock);
	if (!updates)
		drbd_al_disable(&log->al);
	else if (!err)
		drbd_al_enable(&log->al);
	spin_unlock_irq(&dev->res->st.lock);
	/* Keep the mutex: no extent may be evicted before this commit. */
	if (updates && !err)
		err = drbd_al_commit(dev);
	mutex_unlock(&log->commit);
	if (updates && !err)
		drbd_al_set_disabled_flag(dev, false);
}

/*
 * Commit pending changes and block further transactions; writes to active
 * extents continue. The caller holds a disk reference, and must call
 * drbd_actlog_unlock() even on error.
 */
int drbd_actlog_lock(struct drbd_device *dev)
{
	mutex_lock(&dev->actlog.commit);
	return drbd_al_commit(dev);
}

void drbd_actlog_unlock(struct drbd_device *dev)
{
	mutex_unlock(&dev->actlog.commit);
}

/*
 * Write the whole activity log to the new &drbd_backing.area, with layout
 * @ring. This is done even with al-updates off, because the tools reject
 * uninitialized blocks. Call after drbd_actlog_lock(), with &drbd_backing.io
 * held.
 */
int drbd_actlog_rewrite(struct drbd_device *dev,
			const struct drbd_al_ring *ring)
{
	struct drbd_states *st = &dev->res->st;
	struct drbd_actlog *log = &dev->actlog;
	bool more = true;
	int err;

	spin_lock_irq(&st->lock);
	err = drbd_al_rewrite(&log->al, ring->blocks);
	if (!err)
		log->ring = *ring;
	spin_unlock_irq(&st->lock);
	while (!err && more) {
		spin_lock_irq(&st->lock);
		more = drbd_al_rewrite_begin(&log->al, &log->plan);
		spin_unlock_irq(&st->lock);
		if (!more)
			break;
		err = drbd_al_write_block(dev, &log->plan);
		spin_lock_irq(&st->lock);
		drbd_al_rewrite_end(&log->al, !err);
		spin_unlock_irq(&st->lock);
	}
	return err;
}

/*
 * Fast path: get the extents of a write if that needs no transaction. The
 * caller holds a disk reference.
 */
bool drbd_actlog_try_get(struct drbd_device *dev, struct drbd_al_ref *ex,
			 u64 sector, u32 bytes)
{
	struct drbd_actlog *log = &dev->actlog;

	lockdep_assert_held(&dev->res->st.lock);

	INIT_LIST_HEAD(&ex->entry);
	drbd_al_range_init(&ex->range, sector, bytes);
	if (!list_empty(&log->own) || ex->range.first != ex->range.last ||
	    drbd_al_try_get(&log->al, ex->range.first) != DRBD_AL_HOT)
		return false;
	ex->range.next = ex->range.last + 1;
	ex->incarnation = log->incarnation;
	log->stats.hits++;
	return true;
}

/*
 * Slow path, after drbd_actlog_try_get() failed; @ex->got() will be called. For
 * a @peer write, the caller accounts for &drbd_actlog.wanted.
 */
void drbd_actlog_get_async(struct drbd_device *dev, struct drbd_al_ref *ex,
			   bool peer)
{
	struct drbd_actlog *log = &dev->actlog;

	lockdep_assert_held(&dev->res->st.lock);

	log->stats.misses++;
	if (!peer)
		log->wanted += drbd_al_ref_extents(ex);
	list_add_tail(&ex->entry, peer ? &log->peers : &log->own);
	queue_work(drbd_disk_wq, &log->work);
}

/*
 * Cancel drbd_actlog_get_async() for a peer write. Returns false if it is too
 * late; @ex->got() is then still called.
 */
bool drbd_actlog_cancel_get(struct drbd_device *dev, struct drbd_al_ref *ex)
{
	struct drbd_actlog *log = &dev->actlog;

	lockdep_assert_held(&dev->res->st.lock);

	if (ex->range.next > ex->range.last)
		return false;
	list_del_init(&ex->entry);
	/* Release any extents it already has, and unblock later waiters. */
	ex->incarnation = log->incarnation;
	drbd_actlog_put(dev, ex);
	queue_work(drbd_disk_wq, &log->work);
	return true;
}

/* Fail the local writes that wait for extents: the disk is going away. */
void drbd_al_fail_local_waiters(struct drbd_device *dev)
{
	struct drbd_actlog *log = &dev->actlog;
	struct drbd_al_ref *ex, *next;
	LIST_HEAD(refused);

	spin_lock_irq(&dev->res->st.lock);
	list_for_each_entry(ex, &log->own, entry)
		log->wanted -= drbd_al_ref_extents(ex);
	list_splice_init(&log->own, &refused);
	spin_unlock_irq(&dev->res->st.lock);
	list_for_each_entry_safe(ex, next, &refused, entry) {
		list_del_init(&ex->entry);
		ex->got(ex, false);
	}
}

/*
 * Release the extents of a write, after updating the bitmap. Returns true if a
 * local write is waiting for a slot that this freed.
 */
bool drbd_actlog_put(struct drbd_device *dev, struct drbd_al_ref *ex)
{
	struct drbd_actlog *log = &dev->actlog;

	lockdep_assert_held(&dev->res->st.lock);

	if (!log->memory || ex->incarnation != log->incarnation ||
	    drbd_al_put_range(&log->al, &ex->range) <= 0)
		return false;
	if (list_empty(&log->own) && list_empty(&log->peers))
		return false;
	queue_work(drbd_disk_wq, &log->work);
	return !list_empty(&log->own);
}

/* Is an extent of the range in use? Its bits may then be out of date. */
bool drbd_actlog_in_use(struct drbd_device *dev, u64 sector, u32 bytes)
{
	struct drbd_actlog *log = &dev->actlog;
	struct drbd_al_range range;
	u32 extent;

	lockdep_assert_held(&dev->res->st.lock);

	if (!log->memory || drbd_al_range_init(&range, sector, bytes))
		return false;
	for (extent = range.first; extent <= range.last; extent++) {
		if (drbd_al_in_use(&log->al, extent))
			return true;
	}
	return false;
}

/* Fill @slot_node[DRBD_NODES] with each slot's node id, or DRBD_NO_NODE. */
void drbd_bm_slot_to_node_map(struct drbd_device *dev, s8 *slot_node)
{
	int node, slot;

	lockdep_assert_held(&dev->res->st.lock);

	memset(slot_node, DRBD_NO_NODE, DRBD_NODES);
	for (node = 0; node < DRBD_NODES; node++) {
		slot = dev->uuids.slots[node].bitmap_index;
		if (node != dev->res->node_id && slot >= 0)
			slot_node[slot] = node;
	}
}

/*
 * A slot with cleared bits no longer has all changes since its bitmap UUID.
 * Needs the state lock unless @cleared is 0.
 */
static void drbd_bm_mark_partial(struct drbd_device *dev, u32 cleared)
{
	int node;

	for (node = 0; cleared && node < DRBD_NODES; node++) {
		const struct drbd_uuid_slot *slot = &dev->uuids.slots[node];

		if (slot->bitmap_index >= 0 &&
		    cleared & BIT(slot->bitmap_index))
			dev->partial[node] = slot->uuid;
	}
}

/*
 * Set all bits that the range touches in the slots @set, and clear those it
 * fully covers in the slots @clear. Returns the slots with newly set bits.
 * Clearing needs the state lock.
 */
u32 drbd_oos_update(struct drbd_device *dev, u32 set, u32 clear, u64 sector,
		    u32 bytes)
{
	const struct drbd_bm_layout *layout = &dev->bm.layout;
	struct drbd_bm_changed changed = {};
	struct drbd_bm_range outer, inner;
	unsigned long flags;

	spin_lock_irqsave(&dev->bm_lock, flags);
	if (layout->pages) {
		outer = drbd_bm_range_outer(layout, sector, bytes);
		inner = drbd_bm_range_inner(layout, sector, bytes);
		/* No bits may be cleared in a slot while it is being sent. */
		changed = drbd_bm_update(&dev->bm, set, outer,
					 clear & ~dev->bm_sending, inner);
	}
	spin_unlock_irqrestore(&dev->bm_lock, flags);
	drbd_bm_mark_partial(dev, changed.cleared);
	return changed.set;
}

/* Clear the bits that the range fully covers; returns true if any was set. */
bool drbd_oos_clear(struct drbd_device *dev, u32 slots, u64 sector, u32 bytes)
{
	struct drbd_bm_range none = {};
	struct drbd_bm_range inner;
	struct drbd_bm_changed changed = {};
	unsigned long flags;

	lockdep_assert_held(&dev->res->st.lock);

	spin_lock_irqsave(&dev->bm_lock, flags);
	if (dev->bm.layout.pages) {
		inner = drbd_bm_range_inner(&dev->bm.layout, sector, bytes);
		changed = drbd_bm_update(&dev->bm, 0, none,
					 slots & ~dev->bm_sending, inner);
	}
	spin_unlock_irqrestore(&dev->bm_lock, flags);
	drbd_bm_mark_partial(dev, changed.cleared);
	return changed.cleared;
}

/* Set or clear the bits of a range for one peer, under the state lock. */
void drbd_oos_update_peer(struct drbd_device *dev, int node, u64 sector,
			  u32 bytes, bool set)
{
	int slot = READ_ONCE(dev->uuids.slots[node].bitmap_index);

	if (slot >= 0)
		drbd_oos_update(dev, set ? BIT(slot) : 0, set ? 0 : BIT(slot),
				sector, bytes);
	/* Pairs with the acquire in drbd_bitmap_write(). */
	if (set)
		atomic_inc_return_release(&dev->bits_set);
}

/* May the peer's bits stand for missed writes, not just verify results? */
bool drbd_oos_from_writes(struct drbd_device *dev, int node)
{
	lockdep_assert_held(&dev->res->st.lock);
	guard(spinlock)(&dev->bm_lock);
	return drbd_bm_has_writes(&dev->bm,
				  dev->uuids.slots[node].bitmap_index);
}

/* Mark a difference found by online verify, under the state lock. */
void drbd_oos_set_by_verify(struct drbd_device *dev, int node, u64 sector,
			    u32 bytes)
{
	bool writes = drbd_oos_from_writes(dev, node);

	drbd_oos_update_peer(dev, node, sector, bytes, true);
	guard(spinlock)(&dev->bm_lock);
	if (!writes)
		dev->bm.verified |=
			drbd_bm_slot_mask(dev->uuids.slots[node].bitmap_index);
}

/*
 * Were bits set that are not on stable storage yet? If so, a resync write must
 * be durable before it is acknowledged: the source then clears its bit, and
 * after a power loss neither bitmap would know that the block is stale.
 */
bool drbd_oos_unsaved(struct drbd_device *dev)
{
	return drbd_disk_flushes(&dev->disk_conf) &&
	       atomic_read(&dev->bits_set) != READ_ONCE(dev->bits_saved);
}

/*
 * A write set no bits for @nodes, because they got it. Another node of the same
 * generation may lack it, so their bitmaps cannot be used for that node.
 */
void drbd_bm_mark_partial_nodes(struct drbd_device *dev, u64 nodes)
{
	unsigned long mask = nodes;
	int node;

	lockdep_assert_held(&dev->res->st.lock);

	for_each_set_bit(node, &mask, DRBD_NODES) {
		if (dev->uuids.slots[node].uuid)
			dev->partial[node] = dev->uuids.slots[node].uuid;
	}
}

/* Is any bit of the range set for @node (DRBD_NO_NODE: for any peer)? */
bool drbd_oos_test_range(struct drbd_device *dev, int node, u64 sector,
			 u32 bytes)
{
	u32 slots = ~0U;
	unsigned long flags;
	bool any = false;

	if (node != DRBD_NO_NODE) {
		int slot = READ_ONCE(dev->uuids.slots[node].bitmap_index);

		slots = slot < 0 ? 0 : BIT(slot);
	}
	spin_lock_irqsave(&dev->bm_lock, flags);
	if (dev->bm.layout.pages && slots)
		any = drbd_bm_dirty_slots(&dev->bm, slots,
					  drbd_bm_range_outer(&dev->bm.layout,
							      sector, bytes));
	spin_unlock_irqrestore(&dev->bm_lock, flags);
	return any;
}
