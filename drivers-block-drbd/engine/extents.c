// SPDX-License-Identifier: GPL-2.0-only
/*
 * The activity log and the bitmap of a device at work
 *
 * A write goes to the disk only when its extents are in the activity log, and leaves
 * the log only when the bitmap says which peers may miss it. What cannot be had at
 * once is had by a work item, which writes a transaction for all that wait.
 *
 * Source: spec/metadata.md 8, spec/io.md 2.4.
 */

#include <linux/bitmap.h>
#include <linux/blkdev.h>
#include <linux/delay.h>
#include <linux/slab.h>

#include "extents.h"
#include "volume.h"

/* ---- activity log ---- */

/**
 * drbd_actlog_attach() - prepare the activity log of a disk
 * @dev: the device; its superblock and its backing disk are known
 * @conf: options of the disk
 *
 * Context: may sleep.
 *
 * Return: 0, or a negative errno.
 */
int drbd_actlog_attach(struct drbd_device *dev, const struct drbd_disk_conf *conf)
{
	const struct drbd_md_layout *layout = &dev->sb.layout;
	struct drbd_actlog *log = &dev->actlog;
	unsigned int slots;
	void *memory;
	int err;

	err = drbd_al_ring_init(&log->ring, layout->al_stripes, layout->al_stripe_size_4k);
	if (err)
		return err;
	slots = drbd_al_clamp_slots(conf->al_extents, log->ring.blocks);
	memory = kvzalloc(drbd_al_memory(slots), GFP_NOIO);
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

/**
 * drbd_actlog_detach() - let go of the activity log of a disk
 * @dev: the device; nobody has a reference to its disk any more
 *
 * Context: may sleep.
 */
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

static u32 count(const struct drbd_extents *ex)
{
	return ex->range.last - ex->range.first + 1;
}

/* Takes those that have their extents now from a list. */
static void take_ready(struct drbd_actlog *log, struct list_head *from, struct list_head *to)
{
	struct drbd_extents *ex, *next;

	list_for_each_entry_safe(ex, next, from, entry) {
		switch (drbd_al_get_range(&log->al, &ex->range)) {
		case DRBD_AL_HOT:
		case DRBD_AL_PENDING:
			ex->incarnation = log->incarnation;
			if (from == &log->own)
				log->wanted -= count(ex);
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

/* With &drbd_backing.io held. */
static int write_block(struct drbd_device *dev, const struct drbd_al_plan *plan)
{
	struct drbd_backing *backing = dev->backing;
	struct drbd_actlog *log = &dev->actlog;
	u64 sector = backing->area.al;
	int err;

	sector += (u64)drbd_al_ring_block(&log->ring, plan->head.number) *
		  (DRBD_MD_BLOCK_SIZE >> SECTOR_SHIFT);
	spin_lock_irq(&dev->res->st.lock);
	err = drbd_al_encode(&log->al, plan, backing->block);
	spin_unlock_irq(&dev->res->st.lock);
	return err ?: drbd_md_write(backing, sector);
}

static int write_transaction(struct drbd_device *dev, const struct drbd_al_plan *plan)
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
		err = drbd_flush_external(backing) ?:
		      drbd_bm_write(backing, &dev->bm, &dev->bm_lock, DRBD_BM_WRITE_HINTED);
	if (err)
		return err;
	mutex_lock(&backing->io);
	err = write_block(dev, plan);
	mutex_unlock(&backing->io);
	return err;
}

static int commit(struct drbd_device *dev)
{
	struct drbd_actlog *log = &dev->actlog;
	int err = 0;

	spin_lock_irq(&dev->res->st.lock);
	while (!err && drbd_al_begin(&log->al, &log->plan) > 0) {
		spin_unlock_irq(&dev->res->st.lock);
		if (log->plan.write)
			err = write_transaction(dev, &log->plan);
		spin_lock_irq(&dev->res->st.lock);
		drbd_al_end(&log->al, !err && log->plan.write);
		dev->al_writes += log->plan.write;
		log->stats.changed += log->plan.head.updates;
		if (log->plan.write)
			dev->al_histogram[log->plan.head.updates]++;
	}
	spin_unlock_irq(&dev->res->st.lock);
	if (err) {
		drbd_err(dev, "cannot write the activity log: %d\n", err);
		drbd_volume_disk_error(dev);
	}
	return err;
}

/**
 * drbd_actlog_work() - give extents to writes that wait for them
 * @work: that of the activity log
 */
void drbd_actlog_work(struct work_struct *work)
{
	struct drbd_device *dev = container_of(work, struct drbd_device, actlog.work);
	struct drbd_actlog *log = &dev->actlog;
	struct drbd_extents *ex, *next;
	LIST_HEAD(ready);
	int err;

	for (;;) {
		mutex_lock(&log->commit);
		spin_lock_irq(&dev->res->st.lock);
		take_ready(log, &log->peers, &ready);
		take_ready(log, &log->own, &ready);
		spin_unlock_irq(&dev->res->st.lock);
		err = list_empty(&ready) ? 0 : commit(dev);
		mutex_unlock(&log->commit);
		if (list_empty(&ready))
			return;
		list_for_each_entry_safe(ex, next, &ready, entry) {
			list_del_init(&ex->entry);
			ex->got(ex, !err);
		}
	}
}

/* Nobody uses an extent, or gets one; false if there always is one in use. */
static bool close_log(struct drbd_device *dev)
{
	unsigned int tries;
	bool closed;

	for (tries = 0; tries < 20; tries++) {
		spin_lock_irq(&dev->res->st.lock);
		closed = drbd_al_close(&dev->actlog.al);
		spin_unlock_irq(&dev->res->st.lock);
		if (closed)
			return true;
		/* Nobody tells of the end of a write. */
		fsleep(50000);
	}
	return false;
}

/**
 * drbd_actlog_resize() - change the number of extents in the activity log
 * @dev: the device, with a reference to its disk
 * @extents: option al-extents
 *
 * Context: may sleep.
 *
 * Return: 0, or a negative errno: -EBUSY if something is written all the time.
 */
int drbd_actlog_resize(struct drbd_device *dev, u32 extents)
{
	struct drbd_actlog *log = &dev->actlog;
	unsigned int slots = drbd_al_clamp_slots(extents, log->ring.blocks);
	void *memory;
	int err;

	if (slots == log->al.slots)
		return 0;
	memory = kvzalloc(drbd_al_memory(slots), GFP_NOIO);
	if (!memory)
		return -ENOMEM;
	if (!close_log(dev)) {
		kvfree(memory);
		return -EBUSY;
	}
	/* The new one does not know whose bits those are. */
	err = drbd_bm_write(dev->backing, &dev->bm, &dev->bm_lock, DRBD_BM_WRITE_CHANGED);
	spin_lock_irq(&dev->res->st.lock);
	if (!err) {
		bool disabled = log->al.disabled;

		err = drbd_al_init(&log->al, slots, log->ring.blocks, log->al.number, memory);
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
	drbd_volume_sync(dev);
	return err;
}

static void flag_disabled(struct drbd_device *dev, bool disabled)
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
	drbd_volume_sync(dev);
}

/**
 * drbd_actlog_switch() - begin or stop to write transactions
 * @dev: the device, with a reference to its disk
 * @updates: option al-updates
 *
 * The metadata say that the log does not count, as long as that may be so.
 *
 * Context: may sleep.
 */
void drbd_actlog_switch(struct drbd_device *dev, bool updates)
{
	struct drbd_actlog *log = &dev->actlog;
	int err;

	drbd_info(dev, "%s local AL-updates%s\n", updates ? "Enabling" : "Disabling",
		  updates ? "" : " (config)");
	if (!updates)
		flag_disabled(dev, true);
	mutex_lock(&log->commit);
	err = updates ? drbd_bm_write(dev->backing, &dev->bm, &dev->bm_lock,
				      DRBD_BM_WRITE_CHANGED) : 0;
	spin_lock_irq(&dev->res->st.lock);
	if (!updates)
		drbd_al_disable(&log->al);
	else if (!err)
		drbd_al_enable(&log->al);
	spin_unlock_irq(&dev->res->st.lock);
	/* No extent may leave the log in between, as its bits are not on disk. */
	if (updates && !err)
		err = commit(dev);
	mutex_unlock(&log->commit);
	if (updates && !err)
		flag_disabled(dev, false);
}

/**
 * drbd_actlog_hold() - let no extent into the activity log, or out of it
 * @dev: the device, with a reference to its disk
 *
 * Writes to extents that are in it go on.
 *
 * Context: may sleep. drbd_actlog_release() has to follow in any case.
 *
 * Return: 0, or a negative errno if the disk does not take what is to be written first.
 */
int drbd_actlog_hold(struct drbd_device *dev)
{
	mutex_lock(&dev->actlog.commit);
	return commit(dev);
}

/**
 * drbd_actlog_release() - undo drbd_actlog_hold()
 * @dev: the device
 */
void drbd_actlog_release(struct drbd_device *dev)
{
	mutex_unlock(&dev->actlog.commit);
}

/**
 * drbd_actlog_rewrite() - write the activity log to another place
 * @dev: the device, after drbd_actlog_hold(), with &drbd_backing.io held; its area is
 *	the new one
 * @ring: how the log is arranged there
 *
 * Each of its blocks is written, also while updates are off: tools refuse a log without.
 *
 * Context: may sleep.
 *
 * Return: 0, or a negative errno; -EINVAL if it is too small for what is in it.
 */
int drbd_actlog_rewrite(struct drbd_device *dev, const struct drbd_al_ring *ring)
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
		err = write_block(dev, &log->plan);
		spin_lock_irq(&st->lock);
		drbd_al_rewrite_end(&log->al, !err);
		spin_unlock_irq(&st->lock);
	}
	return err;
}

/**
 * drbd_extents_try() - get the extents of a write at once
 * @dev: the device, locked; the caller has a reference to its disk
 * @ex: gets them
 * @sector: start of the write
 * @bytes: size of it
 *
 * Context: any.
 *
 * Return: false if they cannot be had without a transaction.
 */
bool drbd_extents_try(struct drbd_device *dev, struct drbd_extents *ex, u64 sector, u32 bytes)
{
	struct drbd_actlog *log = &dev->actlog;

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

/**
 * drbd_extents_wait() - get the extents of a write later
 * @dev: the device, locked; the caller has a reference to its disk
 * @ex: for which drbd_extents_try() failed; its @got will be called
 * @peer: the write is that of a peer, who counts what it wants itself
 *
 * Context: any.
 */
void drbd_extents_wait(struct drbd_device *dev, struct drbd_extents *ex, bool peer)
{
	struct drbd_actlog *log = &dev->actlog;

	log->stats.misses++;
	if (!peer)
		log->wanted += count(ex);
	list_add_tail(&ex->entry, peer ? &log->peers : &log->own);
	queue_work(drbd_disk_wq, &log->work);
}

/**
 * drbd_extents_cancel() - do not wait for extents any more
 * @dev: the device, locked; the caller has a reference to its disk
 * @ex: extents of a peer's write, after drbd_extents_wait()
 *
 * Context: any.
 *
 * Return: false if it does not wait any more; then its @got is called.
 */
bool drbd_extents_cancel(struct drbd_device *dev, struct drbd_extents *ex)
{
	struct drbd_actlog *log = &dev->actlog;

	if (ex->range.next > ex->range.last)
		return false;
	list_del_init(&ex->entry);
	/* It may have some of them; and others wait behind it. */
	ex->incarnation = log->incarnation;
	drbd_extents_put(dev, ex);
	queue_work(drbd_disk_wq, &log->work);
	return true;
}

/**
 * drbd_extents_refuse() - tell own writes that wait for extents that they get none
 * @dev: the device, whose disk is given up
 *
 * Context: may sleep.
 */
void drbd_extents_refuse(struct drbd_device *dev)
{
	struct drbd_actlog *log = &dev->actlog;
	struct drbd_extents *ex, *next;
	LIST_HEAD(refused);

	spin_lock_irq(&dev->res->st.lock);
	list_for_each_entry(ex, &log->own, entry)
		log->wanted -= count(ex);
	list_splice_init(&log->own, &refused);
	spin_unlock_irq(&dev->res->st.lock);
	list_for_each_entry_safe(ex, next, &refused, entry) {
		list_del_init(&ex->entry);
		ex->got(ex, false);
	}
}

/**
 * drbd_extents_put() - a write does not need its extents any more
 * @dev: the device, locked
 * @ex: the extents; the bitmap already has what follows from the write
 *
 * Context: any.
 *
 * Return: true if an own write waits for what was put.
 */
bool drbd_extents_put(struct drbd_device *dev, struct drbd_extents *ex)
{
	struct drbd_actlog *log = &dev->actlog;

	if (!log->memory || ex->incarnation != log->incarnation ||
	    drbd_al_put_range(&log->al, &ex->range) <= 0)
		return false;
	if (list_empty(&log->own) && list_empty(&log->peers))
		return false;
	queue_work(drbd_disk_wq, &log->work);
	return !list_empty(&log->own);
}

/**
 * drbd_extents_active() - is anything written to a range of the device?
 * @dev: the device, locked
 * @sector: start of the range
 * @bytes: size of it
 *
 * Context: any.
 *
 * Return: whether an extent of the range is in use: its bits in the bitmap need not be
 * right.
 */
bool drbd_extents_active(struct drbd_device *dev, u64 sector, u32 bytes)
{
	struct drbd_actlog *log = &dev->actlog;
	struct drbd_al_range range;
	u32 extent;

	if (!log->memory || drbd_al_range_init(&range, sector, bytes))
		return false;
	for (extent = range.first; extent <= range.last; extent++) {
		if (drbd_al_in_use(&log->al, extent))
			return true;
	}
	return false;
}

/* ---- bitmap ---- */

/**
 * drbd_bits_nodes() - look up whose slots of the bitmap are whose
 * @dev: the device, locked
 * @slot_node: gets the node id of each slot, DRBD_NO_NODE for none; DRBD_NODES of them
 */
void drbd_bits_nodes(struct drbd_device *dev, s8 *slot_node)
{
	int node, slot;

	memset(slot_node, DRBD_NO_NODE, DRBD_NODES);
	for (node = 0; node < DRBD_NODES; node++) {
		slot = dev->uuids.slots[node].bitmap_index;
		if (node != dev->res->node_id && slot >= 0)
			slot_node[slot] = node;
	}
}

/* Locked. Slots that lost bits do not tell any more what their peers have missed. */
static void note_partial(struct drbd_device *dev, u32 cleared)
{
	int node;

	for (node = 0; cleared && node < DRBD_NODES; node++) {
		const struct drbd_uuid_slot *slot = &dev->uuids.slots[node];

		if (slot->bitmap_index >= 0 && cleared & BIT(slot->bitmap_index))
			dev->partial[node] = slot->uuid;
	}
}

/**
 * drbd_bits_change() - change bits of a range in several slots at once
 * @dev: the device, locked
 * @set: slots in which to set bits of blocks that the range touches
 * @clear: slots in which to clear bits of blocks that it covers
 * @sector: start of the range
 * @bytes: size of it
 *
 * Context: any.
 *
 * Return: slots in which a bit is set now, and was not before.
 */
u32 drbd_bits_change(struct drbd_device *dev, u32 set, u32 clear, u64 sector, u32 bytes)
{
	struct drbd_bm_changed changed = {};
	const struct drbd_bm_layout *layout = &dev->bm.layout;
	unsigned long irq;

	spin_lock_irqsave(&dev->bm_lock, irq);
	/* Whoever sends a slot relies on no bit of it being cleared meanwhile. */
	if (layout->pages)
		changed = drbd_bm_update(&dev->bm, set, drbd_bm_touched(layout, sector, bytes),
					 clear & ~dev->bm_sending,
					 drbd_bm_covered(layout, sector, bytes));
	spin_unlock_irqrestore(&dev->bm_lock, irq);
	note_partial(dev, changed.cleared);
	return changed.set;
}

/**
 * drbd_bits_clear() - clear bits of a range in several slots at once
 * @dev: the device, locked
 * @slots: slots in which to clear bits of blocks that the range covers
 * @sector: start of the range
 * @bytes: size of it
 *
 * Context: any.
 *
 * Return: whether any was set before.
 */
bool drbd_bits_clear(struct drbd_device *dev, u32 slots, u64 sector, u32 bytes)
{
	const struct drbd_bm_range none = {};
	struct drbd_bm_changed changed = {};
	unsigned long irq;

	spin_lock_irqsave(&dev->bm_lock, irq);
	if (dev->bm.layout.pages)
		changed = drbd_bm_update(&dev->bm, 0, none, slots & ~dev->bm_sending,
					 drbd_bm_covered(&dev->bm.layout, sector, bytes));
	spin_unlock_irqrestore(&dev->bm_lock, irq);
	note_partial(dev, changed.cleared);
	return changed.cleared;
}

/**
 * drbd_bits_peer() - change bits of a range towards one peer
 * @dev: the device, locked
 * @node: node id of the peer
 * @sector: start of the range
 * @bytes: size of it
 * @set: set them, else clear them
 *
 * Context: any.
 */
void drbd_bits_peer(struct drbd_device *dev, int node, u64 sector, u32 bytes, bool set)
{
	int slot = READ_ONCE(dev->uuids.slots[node].bitmap_index);

	if (slot >= 0)
		drbd_bits_change(dev, set ? BIT(slot) : 0, set ? 0 : BIT(slot), sector, bytes);
	/* Who has read the new count writes the new bits: see drbd_bitmap_write(). */
	if (set)
		atomic_inc_return_release(&dev->bits_set);
}

/**
 * drbd_bits_of_writes() - drbd_bm_has_writes() for a peer
 * @dev: the device
 * @node: node id of the peer
 *
 * Return: whether its bits may stand for writes that it lacks.
 */
bool drbd_bits_of_writes(struct drbd_device *dev, int node)
{
	lockdep_assert_held(&dev->res->st.lock);
	guard(spinlock)(&dev->bm_lock);
	return drbd_bm_has_writes(&dev->bm, dev->uuids.slots[node].bitmap_index);
}

/**
 * drbd_bits_verified() - mark a difference that online verify has found
 * @dev: the device
 * @node: node id of the peer
 * @sector: start of the range
 * @bytes: size of it
 */
void drbd_bits_verified(struct drbd_device *dev, int node, u64 sector, u32 bytes)
{
	bool writes = drbd_bits_of_writes(dev, node);

	drbd_bits_peer(dev, node, sector, bytes, true);
	guard(spinlock)(&dev->bm_lock);
	if (!writes)
		dev->bm.verified |= drbd_bm_slot_mask(dev->uuids.slots[node].bitmap_index);
}

/**
 * drbd_bits_unsaved() - has what a resync writes to be durable before it is acknowledged?
 * @dev: the device
 *
 * The source forgets that a block is out of sync when it is acknowledged. Should the cache
 * of the disk be lost, the bitmap there has to know, or the data be safe.
 *
 * Context: any.
 *
 * Return: true if bits were set that are not on stable storage.
 */
bool drbd_bits_unsaved(struct drbd_device *dev)
{
	return drbd_disk_flushes(&dev->disk_conf) &&
	       atomic_read(&dev->bits_set) != READ_ONCE(dev->bits_saved);
}

/**
 * drbd_bits_spared() - a write sets no bits towards some nodes, since they have got it
 * @dev: the device, locked
 * @nodes: mask of them
 *
 * Others of the generation in their slots may lack it: their bitmaps do not do for these.
 *
 * Context: any.
 */
void drbd_bits_spared(struct drbd_device *dev, u64 nodes)
{
	unsigned long mask = nodes;
	int node;

	for_each_set_bit(node, &mask, DRBD_NODES) {
		if (dev->uuids.slots[node].uuid)
			dev->partial[node] = dev->uuids.slots[node].uuid;
	}
}

/**
 * drbd_bits_any() - is any part of a range out of sync?
 * @dev: the device
 * @node: node id of the peer towards which, DRBD_NO_NODE for any
 * @sector: start of the range
 * @bytes: size of it
 *
 * Context: any.
 *
 * Return: whether there is a bit.
 */
bool drbd_bits_any(struct drbd_device *dev, int node, u64 sector, u32 bytes)
{
	u32 slots = ~0U;
	unsigned long irq;
	bool any = false;

	if (node != DRBD_NO_NODE) {
		int slot = READ_ONCE(dev->uuids.slots[node].bitmap_index);

		slots = slot < 0 ? 0 : BIT(slot);
	}
	spin_lock_irqsave(&dev->bm_lock, irq);
	if (dev->bm.layout.pages && slots)
		any = drbd_bm_dirty_slots(&dev->bm, slots,
					  drbd_bm_touched(&dev->bm.layout, sector, bytes));
	spin_unlock_irqrestore(&dev->bm_lock, irq);
	return any;
}
