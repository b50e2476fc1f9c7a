/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Devices: the volumes of a resource
 *
 * Lifetime: a device is created and unregistered by commands; the block layer keeps
 * a reference as long as its disk is open. The number of its minor is free again
 * when the last reference is gone.
 */
#ifndef DRBD_ENGINE_DEVICE_H
#define DRBD_ENGINE_DEVICE_H

#include <linux/blkdev.h>
#include <linux/percpu-refcount.h>
#include <linux/rwsem.h>

#include "../core/meta_sb.h"
#include "../core/uuid_diskless.h"
#include "backing.h"
#include "extents.h"
#include "resource.h"

/**
 * struct drbd_device - a volume
 * @refs: references
 * @rcu: to free it
 * @res: its resource
 * @minor: number of the block device
 * @volume: number in the resource
 * @unregistered: it is being deleted
 * @disk: the block device
 * @conf: options
 * @disk_conf: options of the disk; with &drbd_resource.conf and the state lock
 * @fencing_84: fencing policy that 8.4 tools gave the disk
 * @backing: the disk; set with the state lock, until it is Diskless again
 * @local: references to @backing of those who use it
 * @local_idle: completed when @local is 0 for good
 * @release_work: lets go of @backing when nobody uses it any more
 * @attached: when the disk was attached, in jiffies
 * @discard_my_data: parameter of that attach; applies only while Negotiating
 * @works: changes whose consequences still need @backing; under the state lock
 * @openers: how often it is open; under &drbd_resource.open and the state lock
 * @writable: somebody opened it for writing or wrote, and it was not closed by all since:
 *	the block layer does not tell whether who closes it is a writer; under the state lock
 * @closing: drbd_wait_barrier_acks() is waiting
 * @block_size_fixed: it is open, so its logical block size stays; under the lock of the
 *	queue limits
 * @block_size_stale: the logical block size would have changed otherwise; likewise
 * @opened_by: &struct drbd_opener; under the state lock
 * @frozen: bit 0: its file system was frozen by suspend-io
 * @uuids: UUID set; under the state lock
 * @exposed: generation that a node without a disk began; under the state lock
 * @exposed_later: to be exposed when the two-phase commit ends, 0 for none; likewise
 * @seen_by_peer: UUID that a diskless peer has moved on to, 0 for none; likewise
 * @generation: held until a new generation is on disk and told, and by who relies on
 *	that none begins
 * @generating: one was due, and is not that far yet; under the state lock
 * @sb: the rest of the superblock; under the state lock
 * @md_dirty: what the superblock has is out of date; under the state lock
 * @md_changes: counts changes of its flags; likewise
 * @md_settled: what @md_changes was when all that the activity log stands for was in the
 *	bitmap on disk; likewise
 * @intervals: parts that are being worked on; under the state lock
 * @interval_serial: number of the last one that got into it; likewise
 * @actlog: activity log
 * @requests: requests of applications and peers that are not yet done with; under the
 *	state lock
 * @in_flight: of applications, those that were let in: reads and writes; likewise
 * @sectors: read from the disk, and written to it, likewise
 * @resync_sectors: the same for resyncs and verifies, which @sectors leaves out
 * @local_bios: bios of applications that the backing device has
 * @al_writes: writes of the activity log, likewise
 * @ready: requests that can go on, see request.c; likewise
 * @ready_work: goes on with them
 * @batches: discards and zeroes for the disk, likewise
 * @batch_work: deals with them
 * @waiting: bios that wait to be let in; likewise
 * @crash_owed: peers that may differ since this node crashed as a Primary; likewise
 * @orphaned: peers that may miss writes of a Primary that was lost; likewise
 * @synced: peers that may miss what this node got from its source, or wrote as Primary;
 *	likewise
 * @left_out: since the last new current UUID, a P_PEER_ACK left out a peer that was in sync;
 *	likewise
 * @settled: peers that this node told that it is settled, see &struct drbd_own_flags
 * @ask_work: asks for a resync that nobody started
 * @asked: how often it did, since the disk was good; under the state lock
 * @outdated: an administrator wants the disk to be Outdated
 * @partial: generation in whose slot the bitmap of a node is not complete; likewise
 * @suspended: number of short suspensions: nothing is let in; likewise
 * @read_left: peers that the next reads go to; likewise
 * @read_toggle: the next read goes to the other one; likewise
 * @bm: bitmap; under @bm_lock
 * @bm_lock: protects @bm
 * @bm_size: held by who goes through all of @bm; for writing by who changes its size
 * @resizing: one change of the size at a time; held for long
 * @bm_sending: slots that are being sent to a peer, no bits are cleared in them; under
 *	@bm_lock
 * @bits_set: counts how often bits were set towards one peer
 * @bits_saved: what @bits_set was when all of the bitmap was on stable storage
 * @busy_at: sum of @sectors when applications were last found busy; under the state lock
 * @resync_stable: a resync as target ended stable, and no data of an unstable source was
 *	written since; under the state lock
 * @in_sync: ranges that peers have to be told about, see in_sync.c; likewise
 * @in_sync_work: tells them
 * @al_histogram: transactions of the activity log by the number of their extents
 * @debugfs: its directory
 */
struct drbd_device {
	struct kref refs;
	struct rcu_head rcu;
	struct drbd_resource *res;
	u32 minor;
	int volume;
	bool unregistered;
	struct gendisk *disk;
	struct drbd_device_conf conf;
	struct drbd_disk_conf disk_conf;
	u32 fencing_84;
	struct drbd_backing *backing;
	struct percpu_ref local;
	struct completion local_idle;
	struct work_struct release_work;
	u64 attached;
	bool discard_my_data;
	unsigned int works;
	unsigned int openers;
	bool writable;
	bool closing;
	bool block_size_fixed;
	bool block_size_stale;
	struct list_head opened_by;
	unsigned long frozen;
	struct drbd_uuids uuids;
	struct drbd_exposed exposed;
	u64 exposed_later;
	u64 seen_by_peer;
	struct mutex generation; /* new generations */
	bool generating;
	struct drbd_sb sb;
	bool md_dirty;
	u32 md_changes;
	u32 md_settled;
	struct rb_root_cached intervals;
	u64 interval_serial;
	struct drbd_actlog actlog;
	unsigned int requests;
	unsigned int in_flight[2];
	u64 sectors[2];
	atomic64_t resync_sectors[2];
	atomic_t local_bios;
	u64 al_writes;
	struct list_head ready;
	struct work_struct ready_work;
	struct list_head batches;
	struct work_struct batch_work;
	struct bio_list waiting;
	u64 crash_owed;
	u64 orphaned;
	u64 synced;
	bool left_out;
	u64 settled;
	struct delayed_work ask_work;
	unsigned int asked;
	bool outdated;
	u64 partial[DRBD_NODES];
	unsigned int suspended;
	u64 read_left;
	bool read_toggle;
	struct drbd_bitmap bm;
	spinlock_t bm_lock; /* the bitmap */
	struct rw_semaphore bm_size;
	struct mutex resizing; /* changes of the size */
	u32 bm_sending;
	atomic_t bits_set;
	u32 bits_saved;
	s64 busy_at;
	bool resync_stable;
	struct list_head in_sync;
	struct delayed_work in_sync_work;
	u32 al_histogram[DRBD_AL_UPDATES + 1];
	struct dentry *debugfs;
};

struct drbd_device *drbd_device_create(struct drbd_resource *res, u32 minor, int volume,
				       const struct drbd_device_conf *conf);
void drbd_device_unregister(struct drbd_device *dev);
struct drbd_device *drbd_device_find(struct drbd_resource *res, int volume);
struct drbd_device *drbd_minor_find(u32 minor);
struct drbd_device *drbd_minor_find_from(unsigned long *minor);
void drbd_device_put(struct drbd_device *dev);
struct drbd_device *drbd_device_next(struct drbd_resource *res, struct drbd_device *prev);

/* Sectors read from or written to the backing device since it was attached */
static inline u64 drbd_device_sectors(struct drbd_device *dev, int rw)
{
	return dev->sectors[rw] + atomic64_read(&dev->resync_sectors[rw]);
}

/* I/O that the backing device has not completed yet */
static inline unsigned int drbd_device_lower_pending(struct drbd_device *dev)
{
	lockdep_assert_held(&dev->res->st.lock);
	return atomic_read(&dev->local_bios) + (dev->backing ? READ_ONCE(dev->backing->flying) : 0);
}

/* A walk that may sleep; who leaves it early has to drop the reference. */
#define drbd_for_each_device(res, dev)					\
	for (dev = drbd_device_next(res, NULL); dev; dev = drbd_device_next(res, dev))

#endif
