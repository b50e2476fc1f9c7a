// SPDX-License-Identifier: GPL-2.0-only
/*
 * Bitmap allocation, write-out and slots
 *
 * A peer keeps its slot until the forget-peer command. A new peer gets a vacant
 * slot, which has tracked all changes since the metadata was created; that is
 * exactly what a peer with the day-0 UUID needs.
 *
 * Operations on whole slots may sleep, and ignore negative slot numbers. They
 * hold &drbd_device.bm_lock for DRBD_BM_STEP_BITS at a time.
 */

#include <linux/bitmap.h>
#include <linux/slab.h>

#include "meta.h"

/* Free pages @from to @pages - 1 and the arrays. @buffer may be empty. */
void drbd_bitmap_free(struct drbd_bm_buffer *buffer, unsigned int from,
		      unsigned int pages)
{
	unsigned int i;

	for (i = round_up(from, DRBD_BM_SUBPAGES); buffer->pages && i < pages;
	     i += DRBD_BM_SUBPAGES) {
		free_page((unsigned long)buffer->pages[i]);
		cond_resched();
	}
	kvfree(buffer->pages);
	kvfree(buffer->dirty);
	kvfree(buffer->cleared);
	*buffer = (struct drbd_bm_buffer) {};
}

/*
 * Allocate the arrays for a bitmap of @pages pages, and the pages from index
 * @from on. The caller supplies those below @from, rounded up to
 * DRBD_BM_SUBPAGES.
 */
int drbd_bitmap_alloc(struct drbd_bm_buffer *buffer, unsigned int from,
		      unsigned int pages)
{
	gfp_t gfp = GFP_NOIO | __GFP_ZERO | __GFP_RETRY_MAYFAIL | __GFP_NOWARN;
	unsigned int i, longs = BITS_TO_LONGS(pages);
	void *data = NULL;

	pages = round_up(pages, DRBD_BM_SUBPAGES);
	*buffer = (struct drbd_bm_buffer) {
		.pages = kvcalloc(pages, sizeof(*buffer->pages), GFP_NOIO),
		.dirty = kvcalloc(longs, sizeof(long), GFP_NOIO),
		.cleared = kvcalloc(longs, sizeof(long), GFP_NOIO),
	};
	if (!buffer->pages || !buffer->dirty || !buffer->cleared)
		goto fail;
	for (i = round_up(from, DRBD_BM_SUBPAGES); i < pages; i++) {
		if (i % DRBD_BM_SUBPAGES)
			data += DRBD_BM_PAGE_SIZE;
		else
			data = (void *)__get_free_page(gfp);
		if (!data)
			goto fail;
		buffer->pages[i] = data;
		cond_resched();
	}
	return 0;
fail:
	drbd_bitmap_free(buffer, from, pages);
	return -ENOMEM;
}

/*
 * Write out changed bitmap pages; the caller holds a disk reference. On an
 * error, fails the disk and returns false.
 *
 * The pages are also flushed if &drbd_device.bits_set has changed. Operations
 * on whole slots do not change it, so their callers must flush if they need to.
 */
bool drbd_bitmap_write(struct drbd_device *dev)
{
	u32 set = atomic_read_acquire(&dev->bits_set);

	if (drbd_bm_write(dev->backing, &dev->bm, &dev->bm_lock) ||
	    (set != READ_ONCE(dev->bits_saved) &&
	     drbd_md_flush(dev->backing))) {
		drbd_fail_disk(dev);
		return false;
	}
	WRITE_ONCE(dev->bits_saved, set);
	return true;
}

enum drbd_bm_op {
	DRBD_BM_OP_SET,
	DRBD_BM_OP_CLEAR,
	DRBD_BM_OP_CLEAR_OBSOLETE,
	DRBD_BM_OP_COPY,
	DRBD_BM_OP_MERGE,
};

/* Apply @op to @bits in the mask @slots; @from is its source slot, if any. */
static void drbd_bm_apply(struct drbd_device *dev, enum drbd_bm_op op,
			  unsigned long slots, struct drbd_bm_range bits,
			  int from)
{
	struct drbd_bitmap *bm = &dev->bm;
	struct drbd_bm_range step;
	unsigned int slot;

	lockdep_assert_held(&dev->bm_size);
	bits.end = min(bits.end, bm->layout.bits);
	for (step.start = bits.start; slots && step.start < bits.end;
	     step.start = step.end) {
		step.end = min(step.start + DRBD_BM_STEP_BITS, bits.end);
		spin_lock_irq(&dev->bm_lock);
		if (op == DRBD_BM_OP_CLEAR_OBSOLETE)
			slots &= bm->obsolete & ~(bm->grown | bm->recheck_only);
		for_each_set_bit(slot, &slots, bm->layout.slots) {
			if (op == DRBD_BM_OP_SET)
				drbd_bm_set(bm, slot, step);
			else if (op == DRBD_BM_OP_CLEAR ||
				 op == DRBD_BM_OP_CLEAR_OBSOLETE)
				drbd_bm_clear(bm, slot, step);
			else
				drbd_bm_copy(bm, from, slot, step,
					     op == DRBD_BM_OP_MERGE);
		}
		spin_unlock_irq(&dev->bm_lock);
		cond_resched();
	}
}

void drbd_bm_slots_set(struct drbd_device *dev, u32 slots,
		       struct drbd_bm_range bits)
{
	guard(rwsem_read)(&dev->bm_size);
	drbd_bm_apply(dev, DRBD_BM_OP_SET, slots, bits, DRBD_BM_NO_SLOT);
}

/* Clear all slots from bit @start on, with &drbd_device.bm_size held. */
void drbd_bm_clear_tail(struct drbd_device *dev, u64 start)
{
	struct drbd_bm_range bits = { start, U64_MAX };

	drbd_bm_apply(dev, DRBD_BM_OP_CLEAR, DRBD_BM_ALL_SLOTS, bits,
		      DRBD_BM_NO_SLOT);
}

/*
 * Set or clear all bits of a slot; the caller holds a disk reference. I/O is
 * not suspended, so clearing may stop early; see drbd_bm_clear_obsolete().
 */
void drbd_bm_slot_fill(struct drbd_device *dev, int slot, bool set)
{
	if (set) {
		drbd_bm_slots_set(dev, drbd_bm_slot_mask(slot),
				  DRBD_BM_ALL_BITS);
		return;
	}
	scoped_guard(spinlock_irq, &dev->bm_lock)
		dev->bm.obsolete |= drbd_bm_slot_mask(slot);
	drbd_bm_clear_obsolete(dev, slot);
}

/*
 * Clear a slot for as long as it is in &drbd_bitmap.obsolete. A write that sets
 * a bit removes it from there, so that bit is not lost. A slot in
 * &drbd_bitmap.grown or &drbd_bitmap.recheck_only is left alone. The caller
 * holds a disk reference.
 */
void drbd_bm_clear_obsolete(struct drbd_device *dev, int slot)
{
	guard(rwsem_read)(&dev->bm_size);
	drbd_bm_apply(dev, DRBD_BM_OP_CLEAR_OBSOLETE, drbd_bm_slot_mask(slot),
		      DRBD_BM_ALL_BITS, DRBD_BM_NO_SLOT);
}

/*
 * Record that the bits for @nodes mark no real difference. They are kept until
 * that node is connected and both disks are at least Outdated. If a Primary has
 * lost a node and its new current UUID has yet to arrive
 * (&drbd_device.left_out), conclusions from UUIDs may be stale, so nothing is
 * marked.
 */
void drbd_bm_mark_obsolete(struct drbd_device *dev, u64 nodes)
{
	unsigned long mask = dev->left_out ? 0 : nodes;
	int node;

	lockdep_assert_held(&dev->res->st.lock);
	guard(spinlock)(&dev->bm_lock);
	for_each_set_bit(node, &mask, DRBD_NODES)
		dev->bm.obsolete |=
			drbd_bm_slot_mask(dev->uuids.slots[node].bitmap_index);
}

/* drbd_bm_find() for a range of any length in &drbd_device.bm */
u64 drbd_bm_slot_find(const struct drbd_bitmap *bm, int slot,
		      struct drbd_bm_range bits, bool set)
{
	struct drbd_device *dev = container_of(bm, struct drbd_device, bm);
	struct drbd_bm_range step = { .end = bits.start };
	u64 found = DRBD_BM_NONE;

	while (found == DRBD_BM_NONE && step.end < bits.end) {
		step.start = step.end;
		spin_lock_irq(&dev->bm_lock);
		bits.end = min(bits.end, bm->layout.bits);
		step.end = min(step.start + DRBD_BM_STEP_BITS, bits.end);
		found = drbd_bm_find(bm, slot, step, set);
		spin_unlock_irq(&dev->bm_lock);
		cond_resched();
	}
	return found;
}

/* Overwrite slot @to with slot @from; the caller holds a disk reference. */
static void drbd_bm_slot_copy(struct drbd_device *dev, int from, int to)
{
	guard(rwsem_read)(&dev->bm_size);
	drbd_bm_apply(dev, DRBD_BM_OP_COPY, drbd_bm_slot_mask(to),
		      DRBD_BM_ALL_BITS, from);
}

/* OR slot @from into the slots in the mask @slots. */
void drbd_bm_slot_merge(struct drbd_device *dev, int from, u32 slots)
{
	guard(rwsem_read)(&dev->bm_size);
	drbd_bm_apply(dev, DRBD_BM_OP_MERGE, slots, DRBD_BM_ALL_BITS, from);
}

/* Clear all slots and write the bitmap; the caller holds a disk reference. */
int drbd_volume_clear_bitmap(struct drbd_device *dev)
{
	scoped_guard(rwsem_read, &dev->bm_size)
		drbd_bm_clear_tail(dev, 0);
	return drbd_bm_write(dev->backing, &dev->bm, &dev->bm_lock);
}

/*
 * Clear the slot of @node, unless it has bits from writes. The check and the
 * mark are atomic, so that a bit which a write sets meanwhile is kept.
 */
void drbd_bm_clear_unless_written(struct drbd_device *dev, int node)
{
	bool clear;
	int slot;

	if (!drbd_get_ldev(dev))
		return;
	slot = dev->uuids.slots[node].bitmap_index;
	spin_lock_irq(&dev->bm_lock);
	clear = !drbd_bm_has_writes(&dev->bm, slot);
	if (clear)
		dev->bm.obsolete |= drbd_bm_slot_mask(slot);
	spin_unlock_irq(&dev->bm_lock);
	if (clear) {
		drbd_bm_clear_obsolete(dev, slot);
		drbd_bitmap_write(dev);
	}
	drbd_put_ldev(dev);
}

/*
 * Call after copying the slot of node @todo->from to slot @to. If that node has
 * been partly resynced meanwhile, bits are missing, so set all of them.
 */
static void drbd_bm_slot_copy_recheck(struct drbd_device *dev,
				      struct drbd_bitmap_todo *todo, int to)
{
	spin_lock_irq(&dev->res->st.lock);
	drbd_bitmap_op_recheck(todo, &dev->uuids, drbd_bm_partial_nodes(dev));
	spin_unlock_irq(&dev->res->st.lock);
	if (todo->op == DRBD_BITMAP_SET)
		drbd_bm_slot_fill(dev, to, true);
}

/*
 * Clear and copy bitmap slots to match a change of the bitmap UUIDs. The caller
 * has marked those to clear as obsolete, and the copies as pending.
 *
 * A third node may be wrong about the generation of a peer. After a crash, that
 * peer would match the old bitmap UUID and get the wrong blocks. So bits are
 * added before the superblock is written, and only removed after that.
 *
 * A copy only adds bits. Two disks of one generation can differ in the last
 * writes of a lost Primary, and we do not know which of them was the source.
 *
 * Writes go on meanwhile. One that misses both nodes of a copy sets its bit in
 * both slots. One that reaches the node whose slot is copied makes that slot
 * partial, which drbd_bm_slot_copy_recheck() notices.
 */
void drbd_volume_move_bitmaps(struct drbd_device *dev,
			      const struct drbd_bitmap_moves *moves)
{
	const struct drbd_uuid_slot *slots = dev->uuids.slots;
	int i;

	if ((!moves->clear && !moves->nr_copies) || !drbd_get_ldev(dev))
		return;
	for (i = 0; i < moves->nr_copies; i++) {
		/* Both slots have the same UUID by now. */
		const struct drbd_uuid_slot *to = &slots[moves->copies[i].to];
		struct drbd_bitmap_todo todo = {
			.op = DRBD_BITMAP_COPY, .from = moves->copies[i].from,
			.from_uuid = to->uuid,
		};

		drbd_bm_slot_merge(dev, slots[todo.from].bitmap_index,
				   drbd_bm_slot_mask(to->bitmap_index));
		drbd_bm_slot_copy_recheck(dev, &todo, to->bitmap_index);
	}
	if (!drbd_bitmap_write(dev))
		goto out;
	scoped_guard(spinlock_irq, &dev->res->st.lock)
		drbd_bm_mark_copies(dev, moves, false);
	if (drbd_md_sync(dev))
		goto out;
	for (i = 0; i < DRBD_NODES; i++) {
		if (moves->clear & drbd_node_mask(i))
			drbd_bm_clear_obsolete(dev, slots[i].bitmap_index);
	}
	drbd_bitmap_write(dev);
out:
	drbd_put_ldev(dev);
}

/* Update the peer's bitmap slot as a UUID comparison has decided. */
void drbd_bm_apply_handshake(struct drbd_peer_device *pd,
			     const struct drbd_handshake_result *r)
{
	struct drbd_device *dev = pd->dev;
	const struct drbd_uuid_slot *slots = dev->uuids.slots;
	struct drbd_bitmap_todo todo = r->bitmap;
	int node = pd->conn->node_id;
	int slot, from;

	if (!drbd_get_ldev(dev))
		return;
	slot = slots[node].bitmap_index;
	spin_lock_irq(&dev->res->st.lock);
	drbd_bitmap_op_recheck(&todo, &dev->uuids, drbd_bm_partial_nodes(dev));
	spin_unlock_irq(&dev->res->st.lock);
	switch (todo.op) {
	case DRBD_BITMAP_KEEP:
		break;
	case DRBD_BITMAP_COPY:
		drbd_bm_slot_merge(dev, slots[todo.from].bitmap_index,
				   drbd_bm_slot_mask(slot));
		drbd_bm_slot_copy_recheck(dev, &todo, slot);
		break;
	case DRBD_BITMAP_COPY_FREE:
		drbd_bm_slot_merge(dev, todo.from, drbd_bm_slot_mask(slot));
		break;
	case DRBD_BITMAP_CLEAR:
		scoped_guard(spinlock_irq, &dev->res->st.lock)
			drbd_bm_mark_partial_nodes(dev, drbd_node_mask(node));
		drbd_bm_slot_fill(dev, slot, false);
		break;
	case DRBD_BITMAP_SET:
		drbd_bm_slot_fill(dev, slot, true);
		break;
	case DRBD_BITMAP_SET_ALL:
		drbd_bm_slots_set(dev, DRBD_BM_ALL_SLOTS, DRBD_BM_ALL_BITS);
		break;
	}
	for (from = 0; from < DRBD_NODES; from++) {
		if (todo.merge & drbd_node_mask(from))
			drbd_bm_slot_merge(dev, slots[from].bitmap_index,
					   drbd_bm_slot_mask(slot));
	}
	/*
	 * The new bitmap UUID must not reach the disk without its bits. After a
	 * crash, a resync by that UUID would skip blocks that differ.
	 */
	if ((todo.op != DRBD_BITMAP_KEEP || todo.merge) &&
	    !drbd_bitmap_write(dev))
		todo.slot_uuid = 0;
	spin_lock_irq(&dev->res->st.lock);
	if (r->clear_slot)
		drbd_uuid_replace_slot(&dev->uuids, node, 0, 0);
	if (todo.slot_uuid)
		drbd_uuid_replace_slot(&dev->uuids, node, todo.slot_uuid,
				       dev->res->dagtag.now);
	/* The peer has shown which UUID its disk has, unless it is detached. */
	if (r->d.rule != DRBD_RULE_NONE)
		dev->uuids.slots[node].fallback = 0;
	/* The bits need not cover all changes since that UUID. */
	if (todo.slot_uuid && todo.op == DRBD_BITMAP_KEEP)
		drbd_bm_mark_partial_nodes(dev, drbd_node_mask(node));
	dev->md_dirty |= r->clear_slot || todo.slot_uuid;
	if (r->d.rule == DRBD_RULE_JUST_CREATED_SELF)
		dev->md_dirty |= drbd_uuid_restart_initial_sync(&dev->uuids);
	spin_unlock_irq(&dev->res->st.lock);
	drbd_md_sync(dev);
	drbd_put_ldev(dev);
}

/* Also updates the copy of the flags in the state. */
static void drbd_set_peer_flags(struct drbd_device *dev, int node, u32 flags)
{
	int d = drbd_states_dev(&dev->res->st, dev->volume);

	lockdep_assert_held(&dev->res->st.lock);

	dev->uuids.slots[node].flags = flags;
	if (d >= 0)
		dev->res->st.s.dev[d].slot_flags[node] = flags;
	dev->md_dirty = true;
}

/*
 * Have the next attach set all bits for @node, or for all with DRBD_NO_NODE.
 * The caller holds a reference to the failed disk, whose release stores this.
 */
void drbd_bm_fill_at_attach(struct drbd_device *dev, int node)
{
	int i;

	guard(spinlock_irq)(&dev->res->st.lock);
	for (i = 0; i < DRBD_NODES; i++) {
		if (node == DRBD_NO_NODE || node == i)
			drbd_set_peer_flags(dev, i, dev->uuids.slots[i].flags |
						    DRBD_MDF_PEER_FULL_SYNC);
	}
}

/*
 * A superblock can be written at any time, also by a detach. So a slot that has
 * got the UUID of another one has DRBD_MDF_PEER_FULL_SYNC while its bits are
 * @pending. An attach that finds this flag sets all bits.
 */
void drbd_bm_mark_copies(struct drbd_device *dev,
			 const struct drbd_bitmap_moves *moves, bool pending)
{
	int i;

	for (i = 0; i < moves->nr_copies; i++) {
		int node = moves->copies[i].to;
		u32 flags = dev->uuids.slots[node].flags;

		drbd_set_peer_flags(dev, node,
				    pending ? flags | DRBD_MDF_PEER_FULL_SYNC :
					      flags & ~DRBD_MDF_PEER_FULL_SYNC);
	}
}

/*
 * Allocate a bitmap slot for @node if it has none. Peers can be configured
 * without one as long as they stay StandAlone. Does nothing if diskless.
 * Returns -ENOSPC if no slot is free, or if the disk has no bitmap.
 */
int drbd_volume_assign_slot(struct drbd_device *dev, int node)
{
	struct drbd_uuid_slot *slot = &dev->uuids.slots[node];
	const struct drbd_state_pd *sp;
	bool bitmap;
	int err;

	if (!drbd_get_ldev(dev))
		return 0;
	spin_lock_irq(&dev->res->st.lock);
	bitmap = dev->bm.layout.slots;
	if (bitmap && slot->bitmap_index < 0) {
		slot->bitmap_index = drbd_uuid_free_index(&dev->uuids);
		if (slot->bitmap_index >= 0)
			drbd_set_peer_flags(dev, node,
					    slot->flags | DRBD_MDF_HAVE_BITMAP);
		/*
		 * It takes a bitmap UUID to resume the initial resync of a new
		 * disk, and to resync a thin one if no vacant slot is left.
		 */
		sp = drbd_states_pd(&dev->res->st, node, dev->volume);
		if (slot->bitmap_index >= 0 &&
		    ((sp && sp->old.disk == DRBD_D_DISKLESS) ||
		     drbd_uuid_free_index(&dev->uuids) < 0)) {
			/* A write must still leave that node behind. */
			dev->uuids.attached = dev->uuids.current_uuid;
			drbd_uuid_replace_slot(&dev->uuids, node, 0, 0);
			drbd_uuid_track_day0(&dev->uuids, node);
		}
	}
	err = bitmap && slot->bitmap_index >= 0 ? 0 : -ENOSPC;
	spin_unlock_irq(&dev->res->st.lock);
	drbd_md_sync(dev);
	drbd_put_ldev(dev);
	return err;
}

/*
 * Release the bitmap slot of @node, keeping only the DRBD_MDF_* flags in @keep.
 * To forget the node, pass 0; it must then have no connection. If diskless,
 * this only affects the writes in flight.
 */
int drbd_volume_forget_peer(struct drbd_device *dev, int node, u32 keep)
{
	int slot, vacant, err = -EINVAL;

	drbd_meta_ops->forget_acks(dev, node);
	if (!drbd_get_ldev(dev))
		return 0;
	if (node == dev->res->node_id)
		goto out;
	spin_lock_irq(&dev->res->st.lock);
	/* A peer ack that arrives during the copy must already set its bits. */
	dev->forgotten |= drbd_node_mask(node);
	if (!keep)
		dev->leaving |= drbd_node_mask(node) & dev->res->st.s.old.members;
	slot = dev->uuids.slots[node].bitmap_index;
	vacant = drbd_uuid_free_index(&dev->uuids);
	spin_unlock_irq(&dev->res->st.lock);
	err = 0;
	if (slot >= 0 && dev->bm.layout.slots) {
		/* Vacant slots have all changes since day 0. */
		if (vacant >= 0)
			drbd_bm_slot_copy(dev, vacant, slot);
		else
			drbd_bm_slots_set(dev, drbd_bm_slot_mask(slot),
					  DRBD_BM_ALL_BITS);
		/*
		 * Bitmap first, or a crash could leave a vacant slot without
		 * some of those changes. This way, @node may keep a slot that
		 * has lost other bits, but its disk has been given up anyway.
		 */
		err = drbd_bm_write(dev->backing, &dev->bm, &dev->bm_lock);
		if (err) {
			drbd_fail_disk(dev);
			goto out;
		}
	}
	spin_lock_irq(&dev->res->st.lock);
	drbd_uuid_forget_peer(&dev->uuids, node, keep);
	/* @node may have had newer data than our Outdated disk. */
	if (dev->last_good)
		dev->rivals = 0;
	drbd_set_peer_flags(dev, node, dev->uuids.slots[node].flags);
	spin_unlock_irq(&dev->res->st.lock);
	if (drbd_md_sync(dev))
		err = -EIO;
out:
	drbd_put_ldev(dev);
	return err;
}
