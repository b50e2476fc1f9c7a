/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Interval tree of in-flight I/O
 *
 * Each device has one, protected by the state lock. drbd_interval_conflict()
 * decides which intervals wait for each other.
 */
#ifndef DRBD_INTERVAL_H
#define DRBD_INTERVAL_H

#include <linux/atomic.h>
#include <linux/rbtree.h>

#include "route_rules.h"

struct drbd_device;

/* Lockless completion of a local write; see drbd_req_local_complete(). */
enum drbd_lazy_completion {
	DRBD_LAZY_OFF,
	DRBD_LAZY_ALLOWED,
	DRBD_LAZY_COMPLETED,
};

/* The sector range of an in-flight request */
struct drbd_interval {
	struct rb_node rb; /* tree node; empty if not in the tree */
	u64 first;			/* first sector */
	u64 last;			/* last sector, inclusive */
	u64 subtree_last;		/* private to the interval tree */
	u64 id;				/* block_id on the wire */
	struct drbd_interval_state st;	/* inputs of drbd_interval_conflict() */
	atomic_t lazy;			/* enum drbd_lazy_completion */
	bool waiting;			/* blocked by an overlapping interval */
	bool send_only; /* waits only for permission to send a resync request */
	/* verify: a write overlapped it, so the result is invalid */
	bool marked;
	/* called when the wait ends; under the state lock, in any context */
	void (*unblocked)(struct drbd_interval *iv);
};

void drbd_interval_init(struct drbd_interval *iv, u64 sector, u32 bytes,
			enum drbd_interval_kind kind, int node,
			void (*unblocked)(struct drbd_interval *iv));
void drbd_interval_insert(struct drbd_device *dev, struct drbd_interval *iv);
void drbd_interval_remove(struct drbd_device *dev, struct drbd_interval *iv);
void drbd_interval_advance(struct drbd_device *dev, struct drbd_interval *iv,
			   u32 flags);
void drbd_interval_set_waiting(struct drbd_device *dev,
			       struct drbd_interval *iv, bool waiting);
void drbd_interval_end_lazy(struct drbd_interval *iv);
bool drbd_interval_blocked(struct drbd_device *dev, struct drbd_interval *iv);
void drbd_interval_insert_verify(struct drbd_device *dev,
				 struct drbd_interval *iv);
struct drbd_interval *drbd_interval_next(struct drbd_device *dev, u64 sector,
					 u32 bytes, struct drbd_interval *prev);

#endif
