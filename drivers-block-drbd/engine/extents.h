/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Activity log and bitmap updates for I/O
 */
#ifndef DRBD_ENGINE_EXTENTS_H
#define DRBD_ENGINE_EXTENTS_H

#include <linux/list.h>
#include <linux/mutex.h>
#include <linux/workqueue.h>

#include "../core/actlog.h"
#include "../core/bitmap.h"

struct drbd_device;
struct drbd_disk_conf;

/**
 * struct drbd_actlog_stats - counters of an activity log since the attach
 * @hits: writes that found their extent active
 * @misses: writes that had to wait for the worker
 * @starving: attempts that found all slots in use
 * @locked: attempts during a transaction
 * @changed: slots that were given another extent
 */
struct drbd_actlog_stats {
	unsigned long hits;
	unsigned long misses;
	unsigned long starving;
	unsigned long locked;
	unsigned long changed;
};

/**
 * struct drbd_actlog - the activity log of a device
 * @commit: serializes transactions; nests outside the state lock
 * @al: the set of active extents
 * @memory: storage of @al; NULL while diskless
 * @ring: on-disk layout
 * @incarnation: changes on attach and detach, invalidating extent references
 * @own: local writes waiting for extents
 * @peers: peer writes waiting for extents; served first
 * @wanted: number of extents that writes are waiting for
 * @work: activates extents and writes transactions
 * @plan: the transaction being written; protected by @commit
 * @stats: for /proc/drbd
 *
 * Protected by the state lock unless noted otherwise.
 */
struct drbd_actlog {
	struct mutex commit; /* serializes transactions */
	struct drbd_al al;
	void *memory;
	struct drbd_al_ring ring;
	u32 incarnation;
	struct list_head own;
	struct list_head peers;
	u32 wanted;
	struct work_struct work;
	struct drbd_al_plan plan;
	struct drbd_actlog_stats stats;
};

/**
 * struct drbd_extents - the activity log extents of a write
 * @entry: entry in a wait list of &struct drbd_actlog
 * @range: the extents
 * @incarnation: &drbd_actlog.incarnation when the references were taken
 * @got: called after waiting, once the transaction is on disk; with @ok false
 *   if the disk is failing or detaching. May sleep.
 */
struct drbd_extents {
	struct list_head entry;
	struct drbd_al_range range;
	u32 incarnation;
	void (*got)(struct drbd_extents *ex, bool ok);
};

int drbd_actlog_attach(struct drbd_device *dev, const struct drbd_disk_conf *conf);
int drbd_actlog_resize(struct drbd_device *dev, u32 extents);
void drbd_actlog_switch(struct drbd_device *dev, bool updates);
void drbd_actlog_detach(struct drbd_device *dev);
void drbd_actlog_work(struct work_struct *work);
int drbd_actlog_hold(struct drbd_device *dev);
void drbd_actlog_release(struct drbd_device *dev);
int drbd_actlog_rewrite(struct drbd_device *dev, const struct drbd_al_ring *ring);

bool drbd_extents_try(struct drbd_device *dev, struct drbd_extents *ex, u64 sector, u32 bytes);
void drbd_extents_wait(struct drbd_device *dev, struct drbd_extents *ex, bool peer);
bool drbd_extents_cancel(struct drbd_device *dev, struct drbd_extents *ex);
void drbd_extents_refuse(struct drbd_device *dev);
bool drbd_extents_put(struct drbd_device *dev, struct drbd_extents *ex);
bool drbd_extents_active(struct drbd_device *dev, u64 sector, u32 bytes);

void drbd_bits_nodes(struct drbd_device *dev, s8 *slot_node);
u32 drbd_bits_change(struct drbd_device *dev, u32 set, u32 clear, u64 sector, u32 bytes);
bool drbd_bits_clear(struct drbd_device *dev, u32 slots, u64 sector, u32 bytes);
void drbd_bits_peer(struct drbd_device *dev, int node, u64 sector, u32 bytes, bool set);
void drbd_bits_verified(struct drbd_device *dev, int node, u64 sector, u32 bytes);
bool drbd_bits_of_writes(struct drbd_device *dev, int node);
bool drbd_bits_unsaved(struct drbd_device *dev);
void drbd_bits_spared(struct drbd_device *dev, u64 nodes);
bool drbd_bits_any(struct drbd_device *dev, int node, u64 sector, u32 bytes);

#endif
