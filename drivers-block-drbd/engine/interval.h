/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Interval tree of in-flight I/O
 *
 * Each device has one, protected by the state lock. drbd_conflict() in core/
 * decides which intervals wait for each other.
 */
#ifndef DRBD_ENGINE_INTERVAL_H
#define DRBD_ENGINE_INTERVAL_H

#include <linux/rbtree.h>

#include "../core/conflict.h"

struct drbd_device;

/**
 * struct drbd_interval - the sector range of an in-flight request
 * @rb: tree node; empty if not in the tree
 * @first: first sector
 * @last: last sector, inclusive
 * @subtree_last: private to the interval tree
 * @id: block_id on the wire
 * @st: inputs of drbd_conflict()
 * @waiting: blocked by an overlapping interval
 * @send_only: waits only for permission to send a resync request
 * @marked: verify: a write overlapped it, so the result is invalid
 * @unblocked: called when the wait ends; under the state lock, in any context
 */
struct drbd_interval {
	struct rb_node rb;
	u64 first;
	u64 last;
	u64 subtree_last;
	u64 id;
	struct drbd_interval_state st;
	bool waiting;
	bool send_only;
	bool marked;
	void (*unblocked)(struct drbd_interval *iv);
};

void drbd_interval_init(struct drbd_interval *iv, u64 sector, u32 bytes,
			enum drbd_interval_kind kind, int node,
			void (*unblocked)(struct drbd_interval *iv));
void drbd_interval_insert(struct drbd_device *dev, struct drbd_interval *iv);
void drbd_interval_remove(struct drbd_device *dev, struct drbd_interval *iv);
void drbd_interval_advance(struct drbd_device *dev, struct drbd_interval *iv, u32 flags);
bool drbd_interval_blocked(struct drbd_device *dev, struct drbd_interval *iv);
void drbd_interval_watch(struct drbd_device *dev, struct drbd_interval *iv);
struct drbd_interval *drbd_interval_next(struct drbd_device *dev, u64 sector, u32 bytes,
					 struct drbd_interval *prev);

#endif
