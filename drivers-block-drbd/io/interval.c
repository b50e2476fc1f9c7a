// SPDX-License-Identifier: GPL-2.0-only
/*
 * Interval tree of in-flight I/O
 *
 * Overlapping requests must be applied in the same order on all replicas. A
 * blocked request does not sleep; it stays in the tree and gets a callback.
 */

#include <linux/interval_tree_generic.h>

#include "../state/device.h"
#include "io.h"

#define FIRST(iv)	((iv)->first)
#define LAST(iv)	((iv)->last)

INTERVAL_TREE_DEFINE(struct drbd_interval, rb, u64, subtree_last, FIRST, LAST,
		     static, itree)

/* @bytes must be at least one sector. @node is DRBD_NO_NODE for local I/O. */
void drbd_interval_init(struct drbd_interval *iv, u64 sector, u32 bytes,
			enum drbd_interval_kind kind, int node,
			void (*unblocked)(struct drbd_interval *iv))
{
	*iv = (struct drbd_interval) {
		.first = sector,
		.last = sector + (bytes >> SECTOR_SHIFT) - 1,
		.st = { .kind = kind, .node = node },
		.unblocked = unblocked,
	};
	RB_CLEAR_NODE(&iv->rb);
}

/* Does nothing if @iv is already in the tree. */
void drbd_interval_insert(struct drbd_device *dev, struct drbd_interval *iv)
{
	lockdep_assert_held(&dev->res->st.lock);
	if (!RB_EMPTY_NODE(&iv->rb))
		return;
	iv->st.serial = ++dev->interval_serial;
	itree_insert(iv, &dev->intervals);
}

/* Set whether @iv is checked again when an overlapping interval changes. */
void drbd_interval_set_waiting(struct drbd_device *dev,
			       struct drbd_interval *iv, bool waiting)
{
	dev->intervals_waiting += waiting - iv->waiting;
	if (iv->st.kind == DRBD_INTERVAL_VERIFY)
		dev->verify_waiting += waiting - iv->waiting;
	iv->waiting = waiting;
}

/*
 * Bring DRBD_INTERVAL_BACKING_COMPLETED up to date, and make a completion that
 * is still to come take the state lock.
 */
void drbd_interval_end_lazy(struct drbd_interval *iv)
{
	if (atomic_read(&iv->lazy) != DRBD_LAZY_OFF &&
	    atomic_xchg(&iv->lazy, DRBD_LAZY_OFF) == DRBD_LAZY_COMPLETED)
		iv->st.flags |= DRBD_INTERVAL_BACKING_COMPLETED;
}

/* Like drbd_interval_blocked(), but returns the first blocker, or NULL. */
static struct drbd_interval *drbd_interval_check(struct drbd_device *dev,
						 struct drbd_interval *iv)
{
	struct drbd_interval *old, *blocker = NULL;

	lockdep_assert_held(&dev->res->st.lock);

	for (old = itree_iter_first(&dev->intervals, iv->first, iv->last); old;
	     old = itree_iter_next(old, iv->first, iv->last)) {
		if (old == iv)
			continue;
		drbd_interval_end_lazy(old);
		switch (drbd_interval_conflict(&iv->st, &old->st,
					       iv->send_only)) {
		case DRBD_CONFLICT_NONE:
			break;
		case DRBD_CONFLICT_MARK:
			old->marked = true;
			break;
		case DRBD_CONFLICT_WAIT:
			blocker = blocker ?: old;
			break;
		}
	}
	drbd_interval_set_waiting(dev, iv, blocker);
	if (!blocker)
		drbd_interval_unblock(&iv->st);
	return blocker;
}

/*
 * Must @iv, which is in the tree, wait for an overlapping interval? If so,
 * @iv->unblocked() is called later, during a walk of the tree, which it must
 * not change. Also marks overlapping verify requests.
 */
bool drbd_interval_blocked(struct drbd_device *dev, struct drbd_interval *iv)
{
	return drbd_interval_check(dev, iv);
}

/*
 * Insert a verify request. It never waits; instead, it is marked if it overlaps
 * an earlier or later write.
 */
void drbd_interval_insert_verify(struct drbd_device *dev,
				 struct drbd_interval *iv)
{
	struct drbd_interval *old;

	lockdep_assert_held(&dev->res->st.lock);

	iv->st.flags |= DRBD_INTERVAL_SUBMITTED;
	for (old = itree_iter_first(&dev->intervals, iv->first, iv->last); old;
	     old = itree_iter_next(old, iv->first, iv->last)) {
		drbd_interval_end_lazy(old);
		if (drbd_interval_conflict(&iv->st, &old->st, false) ==
		    DRBD_CONFLICT_WAIT)
			iv->marked = true;
	}
	drbd_interval_insert(dev, iv);
}

static bool drbd_interval_waits_for(const struct drbd_interval *iv,
				    const struct drbd_interval *old)
{
	return old != iv && old->first <= iv->last && iv->first <= old->last &&
	       drbd_interval_conflict(&iv->st, &old->st, iv->send_only) ==
	       DRBD_CONFLICT_WAIT;
}

/*
 * Recheck the intervals that wait in this range. Thousands of writes may wait
 * for one block, so try the last blocker before searching through all of them.
 */
static void drbd_interval_wake_waiters(struct drbd_device *dev, u64 first,
				       u64 last)
{
	struct drbd_interval *iv, *blocker = NULL;

	if (!dev->intervals_waiting)
		return;
	for (iv = itree_iter_first(&dev->intervals, first, last); iv;
	     iv = itree_iter_next(iv, first, last)) {
		if (!iv->waiting ||
		    (blocker && drbd_interval_waits_for(iv, blocker)))
			continue;
		blocker = drbd_interval_check(dev, iv);
		if (!blocker)
			iv->unblocked(iv);
	}
}

/* Does nothing if @iv is not in the tree. */
void drbd_interval_remove(struct drbd_device *dev, struct drbd_interval *iv)
{
	lockdep_assert_held(&dev->res->st.lock);
	if (RB_EMPTY_NODE(&iv->rb))
		return;
	itree_remove(iv, &dev->intervals);
	RB_CLEAR_NODE(&iv->rb);
	drbd_interval_set_waiting(dev, iv, false);
	/* Thousands may retire at once, and only a verify waits for that. */
	if (iv->st.kind == DRBD_INTERVAL_LOCAL_WRITE && !dev->verify_waiting &&
	    iv->st.flags & DRBD_INTERVAL_COMPLETED &&
	    iv->st.flags & DRBD_INTERVAL_BACKING_COMPLETED)
		return;
	drbd_interval_wake_waiters(dev, iv->first, iv->last);
}

/* Add &enum drbd_interval_flags to @iv, which may unblock others. */
void drbd_interval_advance(struct drbd_device *dev, struct drbd_interval *iv,
			   u32 flags)
{
	lockdep_assert_held(&dev->res->st.lock);
	iv->st.flags |= flags;
	if (flags & (DRBD_INTERVAL_BACKING_COMPLETED | DRBD_INTERVAL_COMPLETED))
		drbd_interval_wake_waiters(dev, iv->first, iv->last);
}

/* Iterate over the intervals that overlap a range; @prev is NULL to start. */
struct drbd_interval *drbd_interval_next(struct drbd_device *dev, u64 sector,
					 u32 bytes, struct drbd_interval *prev)
{
	u64 last = sector + (bytes >> SECTOR_SHIFT) - 1;

	lockdep_assert_held(&dev->res->st.lock);
	return prev ? itree_iter_next(prev, sector, last) :
		      itree_iter_first(&dev->intervals, sector, last);
}
