/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Activity log and bitmap updates for I/O
 */
#ifndef DRBD_ACTLOG_H
#define DRBD_ACTLOG_H

#include <linux/list.h>
#include <linux/mutex.h>
#include <linux/workqueue.h>

#include "actlog_rules.h"
#include "bitmap_rules.h"

struct drbd_device;
struct drbd_disk_conf;

/* The activity log extents of a write */
struct drbd_al_ref {
	struct list_head entry;	/* in a wait list of struct drbd_actlog */
	struct drbd_al_range range;
	u32 incarnation;	/* of the log, when it was referenced */
	bool boundary;		/* covers the start of an extent */
	bool queued;		/* waits for a slot */
	bool logged;		/* the argument for @got */
	/*
	 * called after waiting, once the transaction is on disk; with @ok false
	 * if the disk is failing or detaching. May sleep.
	 */
	void (*got)(struct drbd_al_ref *ex, bool ok);
};

void drbd_actlog_init(struct drbd_device *dev);
int drbd_actlog_attach(struct drbd_device *dev,
		       const struct drbd_disk_conf *conf);
int drbd_actlog_resize(struct drbd_device *dev, u32 extents);
int drbd_actlog_set_updates(struct drbd_device *dev, bool updates);
void drbd_actlog_detach(struct drbd_device *dev);
int drbd_actlog_lock(struct drbd_device *dev);
void drbd_actlog_unlock(struct drbd_device *dev);
int drbd_actlog_rewrite(struct drbd_device *dev,
			const struct drbd_al_ring *ring);

bool drbd_actlog_try_get(struct drbd_device *dev, struct drbd_al_ref *ex,
			 u64 sector, u32 bytes);
void drbd_actlog_get_async(struct drbd_device *dev, struct drbd_al_ref *ex,
			   bool peer);
bool drbd_actlog_cancel_get(struct drbd_device *dev, struct drbd_al_ref *ex);
void drbd_actlog_shutdown(struct drbd_device *dev);
bool drbd_actlog_put(struct drbd_device *dev, struct drbd_al_ref *ex);
bool drbd_actlog_in_use(struct drbd_device *dev, u64 sector, u32 bytes);

void drbd_bm_slot_to_node_map(struct drbd_device *dev, s8 *slot_node);
struct drbd_bm_changed drbd_oos_update(struct drbd_device *dev, u32 set,
				       u32 clear, u64 sector, u32 bytes);
void drbd_oos_update_peer(struct drbd_device *dev, int node, u64 sector,
			  u32 bytes, bool set);
void drbd_oos_set_by_verify(struct drbd_device *dev, int node, u64 sector,
			    u32 bytes);
bool drbd_oos_from_writes(struct drbd_device *dev, int node);
bool drbd_oos_unsaved(struct drbd_device *dev);
void drbd_bm_mark_partial_nodes(struct drbd_device *dev, u64 nodes);
bool drbd_oos_test_range(struct drbd_device *dev, int node, u64 sector,
			 u32 bytes);

#endif
