// SPDX-License-Identifier: GPL-2.0-only
/*
 * Activity log and bitmap updates for I/O
 *
 * A write is only submitted once its extents are in the activity log, and only
 * releases them once the bitmap records which peers may lack it.
 *
 * A write to an active extent normally takes no lock, and overtakes those that
 * wait for a transaction. Only when a write finds no slot do all later ones
 * queue behind it. They could otherwise keep all slots busy. On a Secondary
 * that would last forever: P_PEER_ACK releases extents in the order of the
 * writes, so those behind the waiting one never release theirs.
 *
 * A large write keeps its extents while it waits for more. Only the heads of
 * the queues for local and peer writes do so. Each needs up to
 * DRBD_AL_REQUEST_EXTENTS, so DRBD_AL_EXTENTS_MIN is more than twice that.
 */

#include <linux/bitmap.h>
#include <linux/blkdev.h>
#include <linux/delay.h>
#include <linux/rcupdate.h>
#include <linux/slab.h>

#include "../state/log.h"
#include "meta.h"

#define AL_SECTOR_SHIFT	(DRBD_AL_EXTENT_SHIFT - SECTOR_SHIFT)

/* Set up the activity log from dev->sb and the disk options. */
int drbd_actlog_attach(struct drbd_device *dev,
		       const struct drbd_disk_conf *conf)
{
	const struct drbd_md_layout *layout = &dev->sb.layout;
	struct drbd_actlog *log = &dev->actlog;
	unsigned int slots;
	struct drbd_al al;
	void *memory;
	int err;

	err = drbd_al_ring_init(&log->ring, layout->al_stripes,
				layout->al_stripe_size_4k);
	if (err)
		return err;
	slots = drbd_al_clamp_slots(conf->al_extents, log->ring.blocks);
	memory = kvmalloc(drbd_al_alloc_size(slots), GFP_NOIO);
	if (!memory)
		return -ENOMEM;
	/* Cannot fail: the number of slots is clamped. */
	drbd_al_init(&al, slots, log->ring.blocks, 0, memory);
	if (!conf->al_updates || !conf->bitmap)
		drbd_al_disable(&al);
	log->started = false;
	log->durable = false;
	log->error = 0;
	guard(spinlock_irq)(&dev->res->st.lock);
	guard(spinlock)(&log->lock);
	dev->sb.al_nr_extents = slots;
	log->al = al;
	log->memory = memory;
	log->dying = false;
	WRITE_ONCE(log->incarnation, log->incarnation + 1);
	memset(&log->stats, 0, sizeof(log->stats));
	return 0;
}

/* No references to the disk may be left, but writes may still hold extents. */
void drbd_actlog_detach(struct drbd_device *dev)
{
	struct drbd_actlog *log = &dev->actlog;
	void *memory = log->memory;

	spin_lock_irq(&dev->res->st.lock);
	spin_lock(&log->lock);
	log->memory = NULL;
	WRITE_ONCE(log->incarnation, log->incarnation + 1);
	spin_unlock(&log->lock);
	spin_unlock_irq(&dev->res->st.lock);
	/* Wait for drbd_actlog_put(). */
	synchronize_rcu();
	cancel_work_sync(&log->work);
	cancel_work_sync(&log->start_work);
	kvfree(memory);
}

/* Is a write waiting to be given a slot? */
static bool drbd_al_starving(const struct drbd_actlog *log)
{
	return !list_empty(&log->own) || !list_empty(&log->peers);
}

/* May a new write take extents? Stable only under @log->lock. */
static bool drbd_al_is_open(const struct drbd_actlog *log)
{
	/* Pairs with drbd_al_reopen(). */
	return !smp_load_acquire(&log->closed) && !drbd_al_starving(log);
}

static void drbd_al_prefetch_after(struct drbd_device *dev,
				   const struct drbd_al_ref *ref)
{
	struct drbd_actlog *log = &dev->actlog;

	if (!ref->boundary)
		return;
	drbd_al_prefetch(&log->al, ref->range.last,
			 get_capacity(dev->disk) >> AL_SECTOR_SHIFT);
	if (log->al.changes)
		queue_work(drbd_disk_wq, &log->work);
}

/* Give slots to the writes on @queue, in order. False if the log is full. */
static bool drbd_al_grant_waiters(struct drbd_actlog *log,
				  struct list_head *queue)
{
	struct drbd_al_ref *ref, *next;

	list_for_each_entry_safe(ref, next, queue, entry) {
		if (!drbd_al_get(&log->al, &ref->range)) {
			log->stats.starving++;
			return false;
		}
		ref->queued = false;
		list_move_tail(&ref->entry, &log->pending);
	}
	return true;
}

/* Resume the writes whose extents are on disk now, or never will be. */
static void drbd_al_wake_waiters(struct drbd_actlog *log)
{
	struct drbd_al_ref *ref, *next;

	lockdep_assert_held(&log->commit);
	lockdep_assert_held(&log->lock);

	if (!log->closed && drbd_al_grant_waiters(log, &log->peers))
		drbd_al_grant_waiters(log, &log->own);
	list_for_each_entry_safe(ref, next, &log->pending, entry) {
		ref->logged = !log->error;
		if (log->error || drbd_al_active(&log->al, &ref->range))
			list_move_tail(&ref->entry, &log->ready);
	}
	if (!list_empty(&log->ready))
		queue_work(drbd_disk_wq, &log->start_work);
}

/* A work item of its own, so that the next transaction need not wait for it. */
static void drbd_actlog_start_work(struct work_struct *work)
{
	struct drbd_actlog *log =
		container_of(work, struct drbd_actlog, start_work);
	struct drbd_al_ref *ref, *next;
	struct blk_plug plug;
	LIST_HEAD(ready);

	spin_lock_irq(&log->lock);
	list_splice_init(&log->ready, &ready);
	log->blocked -= list_count_nodes(&ready);
	spin_unlock_irq(&log->lock);
	blk_start_plug(&plug);
	list_for_each_entry_safe(ref, next, &ready, entry) {
		list_del_init(&ref->entry);
		ref->got(ref, ref->logged);
	}
	blk_finish_plug(&plug);
}

static int drbd_al_write_block(struct drbd_device *dev, blk_opf_t flush)
{
	struct drbd_backing *backing = dev->backing;
	struct drbd_actlog *log = &dev->actlog;
	const struct drbd_al_plan *plan = &log->plan;
	u64 sector = backing->area.al;

	lockdep_assert_held(&log->commit);
	lockdep_assert_held(&backing->io);

	sector += (u64)drbd_al_ring_block(&log->ring, plan->head.number) *
		  DRBD_MD_BLOCK_SECT;
	drbd_al_block_encode(backing->block, &plan->head, plan->change,
			     log->al.extent);
	return drbd_md_write(backing, sector, flush);
}

static int drbd_al_write_evicted(struct drbd_device *dev)
{
	const struct drbd_al_plan *plan = &dev->actlog.plan;
	u32 evicted[DRBD_AL_UPDATES];
	unsigned int i;

	for (i = 0; i < plan->head.updates; i++)
		evicted[i] = plan->change[i].evicted;
	return drbd_bm_write_extents(dev->backing, &dev->bm, &dev->bm_lock,
				     evicted, plan->head.updates);
}

/*
 * A block that only adds extents depends on nothing but the blocks before it,
 * and FUA has made those durable. That does not hold after md-flushes was off,
 * nor for the first block of a log, which supersedes all of the previous one.
 */
static int drbd_al_write_transaction(struct drbd_device *dev)
{
	struct drbd_backing *backing = dev->backing;
	struct drbd_actlog *log = &dev->actlog;
	bool no_flush = READ_ONCE(backing->no_flush);
	int err;

	if (log->plan.evicts || !log->durable) {
		err = drbd_flush_before_md(backing) ?:
		      drbd_al_write_evicted(dev) ?: drbd_md_flush(backing);
		if (err)
			return err;
		/* An earlier flush may have failed and dropped the cache. */
		if (READ_ONCE(backing->writes_lost))
			return -EIO;
	}
	guard(mutex)(&backing->io);
	err = drbd_al_write_block(dev, REQ_FUA);
	log->durable = !no_flush && !READ_ONCE(backing->no_flush);
	return err;
}

/*
 * Nothing is logged after an error: a later block would drop evicted extents
 * whose bits may never have been written.
 */
static int drbd_al_fail(struct drbd_device *dev, int err)
{
	lockdep_assert_held(&dev->actlog.commit);

	drbd_err(dev, "cannot write the activity log: %d\n", err);
	drbd_fail_disk(dev);
	dev->actlog.error = -EIO;
	return -EIO;
}

/* Write one transaction, or as many as the on-disk log needs to catch up. */
static int drbd_al_commit(struct drbd_device *dev)
{
	struct drbd_actlog *log = &dev->actlog;
	struct drbd_al_plan *plan = &log->plan;

	spin_lock_irq(&log->lock);
	drbd_al_wake_waiters(log);
	while (drbd_al_tr_begin(&log->al, plan)) {
		bool write = !log->al.disabled && !log->error;

		spin_unlock_irq(&log->lock);
		/*
		 * The state change that ends an attach sets
		 * DRBD_MDF_PRIMARY_IND only in memory, and admits writes. After
		 * a crash, the log is ignored unless that flag is on disk.
		 * After an error the disk is no longer usable, which ->got()
		 * has to check in any case.
		 */
		if (!log->started)
			drbd_md_sync(dev);
		log->started = true;
		if (write) {
			int err = drbd_al_write_transaction(dev);

			if (err)
				drbd_al_fail(dev, err);
			guard(spinlock_irq)(&dev->res->st.lock);
			dev->al_writes++;
			dev->al_histogram[plan->head.updates]++;
		}
		spin_lock_irq(&log->lock);
		drbd_al_tr_end(&log->al, plan, write && !log->error);
		log->stats.changed += plan->head.updates;
		drbd_al_wake_waiters(log);
		if (log->error || !drbd_al_needs_rewrite(&log->al))
			break;
	}
	if (log->al.changes)
		queue_work(drbd_disk_wq, &log->work);
	spin_unlock_irq(&log->lock);
	return log->error;
}

static void drbd_actlog_work(struct work_struct *work)
{
	struct drbd_device *dev =
		container_of(work, struct drbd_device, actlog.work);

	guard(mutex)(&dev->actlog.commit);
	drbd_al_commit(dev);
}

void drbd_actlog_init(struct drbd_device *dev)
{
	struct drbd_actlog *log = &dev->actlog;

	spin_lock_init(&log->lock);
	mutex_init(&log->commit);
	INIT_LIST_HEAD(&log->own);
	INIT_LIST_HEAD(&log->peers);
	INIT_LIST_HEAD(&log->pending);
	INIT_LIST_HEAD(&log->ready);
	INIT_WORK(&log->work, drbd_actlog_work);
	INIT_WORK(&log->start_work, drbd_actlog_start_work);
}

static void drbd_al_reopen(struct drbd_actlog *log)
{
	guard(spinlock_irq)(&log->lock);
	/* Publishes the new table to drbd_al_is_open(). */
	smp_store_release(&log->closed, false);
	queue_work(drbd_disk_wq, &log->work);
}

/* Hold back all writes that do not have all of their extents yet. */
static void drbd_al_close(struct drbd_device *dev)
{
	struct drbd_actlog *log = &dev->actlog;
	struct drbd_al_ref *ref;

	guard(spinlock_irq)(&dev->res->st.lock);
	guard(spinlock)(&log->lock);
	WRITE_ONCE(log->closed, true);
	list_for_each_entry(ref, &log->own, entry)
		drbd_al_put(&log->al, &ref->range);
	list_for_each_entry(ref, &log->peers, entry)
		drbd_al_put(&log->al, &ref->range);
}

/*
 * Close the log and wait until no extent is in use. The release of an extent
 * may depend on a peer write that is held back, so let those pass in between.
 */
static bool drbd_al_drain(struct drbd_device *dev)
{
	struct drbd_actlog *log = &dev->actlog;
	unsigned long timeout, end;

	for (timeout = HZ / 4; timeout <= 2 * HZ; timeout *= 2) {
		drbd_al_close(dev);
		/* Wait for the lockless drbd_al_try_get(). */
		synchronize_rcu();
		end = jiffies + timeout;
		while (drbd_al_used(&log->al) && time_before(jiffies, end)) {
			/* There is no wakeup when the last extent is put. */
			fsleep(10000);
		}
		if (!drbd_al_used(&log->al))
			return true;
		drbd_al_reopen(log);
		flush_work(&log->work);
	}
	return false;
}

/* The new log no longer covers the old extents, so save their bits first. */
static int drbd_al_write_bitmap(struct drbd_device *dev)
{
	int err = drbd_bm_write(dev->backing, &dev->bm, &dev->bm_lock);

	return err ? drbd_al_fail(dev, err) : 0;
}

/*
 * Apply a new al-extents; the caller holds a disk reference. Returns -EBUSY if
 * writes do not finish, and -EIO if the bitmap cannot be written.
 */
int drbd_actlog_resize(struct drbd_device *dev, u32 extents)
{
	struct drbd_actlog *log = &dev->actlog;
	unsigned int slots = drbd_al_clamp_slots(extents, log->ring.blocks);
	struct drbd_al al;
	void *memory;
	int err;

	if (slots == log->al.slots)
		return 0;
	memory = kvmalloc(drbd_al_alloc_size(slots), GFP_NOIO);
	if (!memory)
		return -ENOMEM;
	if (!drbd_al_drain(dev)) {
		kvfree(memory);
		return -EBUSY;
	}
	mutex_lock(&log->commit);
	err = drbd_al_write_bitmap(dev) ?:
	      drbd_al_init(&al, slots, log->ring.blocks, log->al.number,
			   memory);
	if (!err) {
		if (log->al.disabled)
			drbd_al_disable(&al);
		log->durable = false;
		guard(spinlock_irq)(&dev->res->st.lock);
		guard(spinlock)(&log->lock);
		log->al = al;
		swap(log->memory, memory);
		dev->sb.al_nr_extents = slots;
		dev->md_dirty = true;
	}
	drbd_al_reopen(log);
	mutex_unlock(&log->commit);
	kvfree(memory);
	drbd_md_sync(dev);
	return err;
}

/* Returns false if the disk has failed, and may lack the change. */
static bool drbd_al_set_disabled_flag(struct drbd_device *dev, bool disabled)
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
	guard(spinlock_irq)(&st->lock);
	d = drbd_states_dev(st, dev->volume);
	return st->s.dev[d].old.disk > DRBD_D_FAILED;
}

/*
 * Apply al-updates; the caller holds a disk reference. DRBD_MDF_AL_DISABLED is
 * set on disk whenever the log there may be incomplete. Returns -EIO if a disk
 * failure has prevented the switch.
 */
int drbd_actlog_set_updates(struct drbd_device *dev, bool updates)
{
	struct drbd_actlog *log = &dev->actlog;
	int err;

	drbd_info(dev, "%s local AL-updates%s\n",
		  updates ? "Enabling" : "Disabling",
		  updates ? "" : " (config)");
	if (!updates) {
		if (!drbd_al_set_disabled_flag(dev, true))
			return -EIO;
		guard(mutex)(&log->commit);
		drbd_al_disable(&log->al);
		return 0;
	}
	mutex_lock(&log->commit);
	err = drbd_al_write_bitmap(dev);
	if (!err) {
		scoped_guard(spinlock_irq, &log->lock)
			drbd_al_enable(&log->al);
		err = drbd_al_commit(dev);
	}
	mutex_unlock(&log->commit);
	if (!err)
		drbd_al_set_disabled_flag(dev, false);
	return err;
}

/*
 * Write the whole activity log to the new &drbd_backing.area, with layout
 * @ring. This is done even with al-updates off, because the tools reject
 * uninitialized blocks. The superblock that refers to the area flushes it. The
 * caller holds &drbd_actlog.commit and &drbd_backing.io.
 */
int drbd_actlog_rewrite(struct drbd_device *dev,
			const struct drbd_al_ring *ring)
{
	struct drbd_actlog *log = &dev->actlog;
	int err;

	spin_lock_irq(&log->lock);
	err = drbd_al_rewrite(&log->al, ring->blocks);
	if (!err)
		log->ring = *ring;
	while (!err && drbd_al_rewrite_begin(&log->al, &log->plan)) {
		spin_unlock_irq(&log->lock);
		err = drbd_al_write_block(dev, 0);
		spin_lock_irq(&log->lock);
		drbd_al_tr_end(&log->al, &log->plan, !err);
	}
	spin_unlock_irq(&log->lock);
	return err ? drbd_al_fail(dev, err) : 0;
}

/*
 * Fast path: get the extents of a write if that needs no transaction. The
 * caller holds a disk reference.
 */
bool drbd_actlog_try_get(struct drbd_device *dev, struct drbd_al_ref *ref,
			 u64 sector, u32 bytes)
{
	struct drbd_actlog *log = &dev->actlog;
	bool hit;

	INIT_LIST_HEAD(&ref->entry);
	drbd_al_range_init(&ref->range, sector, bytes);
	ref->incarnation = READ_ONCE(log->incarnation);
	ref->boundary = ref->range.first != ref->range.last ||
		       IS_ALIGNED(sector, BIT(AL_SECTOR_SHIFT));
	rcu_read_lock();
	hit = !ref->boundary && drbd_al_is_open(log) &&
	      drbd_al_try_get(&log->al, &ref->range);
	rcu_read_unlock();
	if (!hit) {
		guard(spinlock_irqsave)(&log->lock);
		if (!drbd_al_is_open(log) ||
		    !drbd_al_active(&log->al, &ref->range))
			return false;
		drbd_al_get(&log->al, &ref->range);
		drbd_al_prefetch_after(dev, ref);
	}
	/* Only for statistics, so a lost update is harmless. */
	data_race(log->stats.hits++);
	return true;
}

static void drbd_al_refuse_waiters(struct drbd_actlog *log)
{
	struct drbd_al_ref *ref;

	list_splice_init(&log->peers, &log->own);
	list_for_each_entry(ref, &log->own, entry) {
		drbd_al_put(&log->al, &ref->range);
		ref->queued = false;
		ref->logged = false;
	}
	list_splice_tail_init(&log->own, &log->ready);
	queue_work(drbd_disk_wq, &log->start_work);
}

/* Slow path, if drbd_actlog_try_get() fails; @ref->got() will be called. */
void drbd_actlog_get_async(struct drbd_device *dev, struct drbd_al_ref *ref,
			   bool peer)
{
	struct drbd_actlog *log = &dev->actlog;

	guard(spinlock_irqsave)(&log->lock);
	log->stats.misses++;
	log->blocked++;
	ref->queued = !drbd_al_is_open(log) ||
		     !drbd_al_get(&log->al, &ref->range);
	if (ref->queued) {
		list_add_tail(&ref->entry, peer ? &log->peers : &log->own);
		if (log->dying)
			drbd_al_refuse_waiters(log);
	} else {
		list_add_tail(&ref->entry, &log->pending);
		drbd_al_prefetch_after(dev, ref);
	}
	/* Also if queued: a racing drbd_actlog_put() may miss this waiter. */
	queue_work(drbd_disk_wq, &log->work);
}

/*
 * Cancel drbd_actlog_get_async() for a peer write. Returns false if it is too
 * late; @ref->got() is then still called.
 */
bool drbd_actlog_cancel_get(struct drbd_device *dev, struct drbd_al_ref *ref)
{
	struct drbd_actlog *log = &dev->actlog;

	guard(spinlock_irqsave)(&log->lock);
	if (!ref->queued)
		return false;
	list_del_init(&ref->entry);
	log->blocked--;
	/* Release any extents it already has, and unblock later waiters. */
	drbd_al_put(&log->al, &ref->range);
	queue_work(drbd_disk_wq, &log->work);
	return true;
}

/*
 * The disk is going away: fail the writes that wait for slots, now or later.
 * They hold disk references, and the slots may belong to suspended writes.
 */
void drbd_actlog_shutdown(struct drbd_device *dev)
{
	guard(spinlock_irq)(&dev->actlog.lock);
	dev->actlog.dying = true;
	drbd_al_refuse_waiters(&dev->actlog);
}

/*
 * Release the extents of a write, after updating the bitmap. Returns true if a
 * local write is waiting for a slot that this freed. Any context.
 */
bool drbd_actlog_put(struct drbd_device *dev, struct drbd_al_ref *ref)
{
	struct drbd_actlog *log = &dev->actlog;
	bool idle;

	guard(rcu)();
	if (ref->incarnation != READ_ONCE(log->incarnation))
		return false;
	if (ref->range.first == ref->range.last) {
		idle = drbd_al_put(&log->al, &ref->range);
	} else {
		guard(spinlock_irqsave)(&log->lock);
		idle = drbd_al_put(&log->al, &ref->range);
	}
	if (!idle || !drbd_al_starving(log))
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

	guard(spinlock_irqsave)(&log->lock);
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
 * Call drbd_bm_mark_partial_nodes() for the owners of the slots in @cleared.
 * Needs the state lock unless @cleared is 0.
 */
static void drbd_bm_mark_partial(struct drbd_device *dev, u32 cleared)
{
	u64 nodes = 0;
	int node;

	for (node = 0; cleared && node < DRBD_NODES; node++) {
		const struct drbd_uuid_slot *slot = &dev->uuids.slots[node];

		if (cleared & drbd_bm_slot_mask(slot->bitmap_index))
			nodes |= drbd_node_mask(node);
	}
	if (nodes)
		drbd_bm_mark_partial_nodes(dev, nodes);
}

/*
 * Set all bits that the range touches in the slots @set, and clear those it
 * fully covers in the slots @clear. Clearing needs the state lock.
 * @writer is the peer whose write this is for, or DRBD_NO_NODE.
 */
struct drbd_bm_changed drbd_oos_update_by(struct drbd_device *dev, int writer,
					  u32 set, u32 clear, u64 sector,
					  u32 bytes)
{
	struct drbd_bm_range outer, inner;
	struct drbd_bm_changed changed;
	unsigned long flags;

	spin_lock_irqsave(&dev->bm_lock, flags);
	outer = drbd_bm_range_outer(&dev->bm.layout, sector, bytes);
	inner = drbd_bm_range_inner(&dev->bm.layout, sector, bytes);
	/* The peer may have received the bits of a slot that is being sent. */
	changed = drbd_bm_update(&dev->bm, set, outer, clear & ~dev->bm_sending,
				 inner);
	if (set && writer != DRBD_NO_NODE)
		drbd_bm_note_writer(&dev->bm, set, writer);
	spin_unlock_irqrestore(&dev->bm_lock, flags);
	drbd_bm_mark_partial(dev, changed.cleared);
	return changed;
}

struct drbd_bm_changed drbd_oos_update(struct drbd_device *dev, u32 set,
				       u32 clear, u64 sector, u32 bytes)
{
	return drbd_oos_update_by(dev, DRBD_NO_NODE, set, clear, sector, bytes);
}

/* Set or clear the bits of a range for one peer, under the state lock. */
void drbd_oos_update_peer(struct drbd_device *dev, int node, u64 sector,
			  u32 bytes, bool set)
{
	int slot = READ_ONCE(dev->uuids.slots[node].bitmap_index);

	if (slot < 0)
		return;
	drbd_oos_update(dev, set ? BIT(slot) : 0, set ? 0 : BIT(slot), sector,
			bytes);
	/* Pairs with the acquire in drbd_bitmap_write(). */
	if (set) {
		atomic_inc_return_release(&dev->bits_set);
		drbd_device_bits_set(dev, drbd_bm_slot_mask(slot));
	}
}

/* drbd_bm_has_writes() for the slot of @node */
bool drbd_oos_from_writes(struct drbd_device *dev, int node)
{
	lockdep_assert_held(&dev->res->st.lock);
	guard(spinlock)(&dev->bm_lock);
	return drbd_bm_has_writes(&dev->bm,
				  dev->uuids.slots[node].bitmap_index);
}

/* drbd_oos_from_writes() for any volume */
bool drbd_any_oos_from_writes(struct drbd_resource *res, int node)
{
	struct drbd_device *dev;
	unsigned long volume;

	xa_for_each(&res->devices, volume, dev) {
		if (drbd_oos_from_writes(dev, node))
			return true;
	}
	return false;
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
 * Were bits set that are not on stable storage yet? If so, a sync target must
 * write the bitmap before it writes a block. The source clears its bit on the
 * acknowledgment, so after a crash no bitmap would show that the block may be
 * stale here, or that absent nodes lack it; see drbd_md_resync_peers().
 */
bool drbd_oos_unsaved(struct drbd_device *dev)
{
	return atomic_read(&dev->bits_set) != READ_ONCE(dev->bits_saved);
}

/*
 * Record that the slots of @nodes no longer have a bit for each block that has
 * changed since their bitmap UUID, because these nodes have got some of them.
 * Such a slot is still right for its owner. But it must not be used for another
 * node that has the data of that UUID, and lacks those blocks.
 *
 * A disk that is not UpToDate gets blocks that are newer than its current UUID.
 * So a slot without a UUID is marked too, in case it gets the current one.
 */
void drbd_bm_mark_partial_nodes(struct drbd_device *dev, u64 nodes)
{
	struct drbd_states *st = &dev->res->st;
	int d = drbd_states_dev(st, dev->volume);
	unsigned long mask = nodes;
	int node;

	lockdep_assert_held(&st->lock);

	for_each_set_bit(node, &mask, DRBD_NODES) {
		if (dev->uuids.slots[node].uuid)
			dev->partial[node] = dev->uuids.slots[node].uuid;
		else if (d >= 0 && st->s.dev[d].old.disk != DRBD_D_UP_TO_DATE)
			dev->partial[node] = dev->uuids.current_uuid;
		dev->uuids.slots[node].delivered =
			d >= 0 && st->s.dev[d].old.disk == DRBD_D_UP_TO_DATE ?
			dev->uuids.current_uuid : 0;
	}
}

/* Is any bit of the range set for @node? */
bool drbd_oos_test_range(struct drbd_device *dev, int node, u64 sector,
			 u32 bytes)
{
	int slot = READ_ONCE(dev->uuids.slots[node].bitmap_index);
	struct drbd_bm_range bits;

	guard(spinlock_irqsave)(&dev->bm_lock);
	bits = drbd_bm_range_outer(&dev->bm.layout, sector, bytes);
	return drbd_bm_find(&dev->bm, slot, bits, true) != DRBD_BM_NONE;
}
