/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Devices: the volumes of a resource
 *
 * Devices are created and unregistered by admin commands. Each opener holds a
 * reference, and keeps the minor number from being reused.
 */
#ifndef DRBD_DEVICE_H
#define DRBD_DEVICE_H

#include <linux/blkdev.h>
#include <linux/percpu-refcount.h>
#include <linux/rwsem.h>

#include "meta_types.h"
#include "option_rules.h"
#include "resource.h"

/* Counters of an activity log since the attach */
struct drbd_actlog_stats {
	unsigned long hits;	/* writes to active extents; approximate */
	unsigned long misses;	/* writes that had to wait for the worker */
	unsigned long starving;	/* attempts that found all slots in use */
	unsigned long changed;	/* slots that were given another extent */
};

/* The activity log of a device */
struct drbd_actlog {
	struct drbd_al al;		/* the set of active extents */
	/* these two change under @lock and the state lock */
	void *memory;		/* storage of @al; NULL while diskless */
	u32 incarnation;	/* changes on attach and detach */
	/* extents that peer writes have yet to get; under the state lock */
	u32 wanted;

	spinlock_t lock;	/* protects @al and the following */
	bool closed;		/* @al is about to be replaced */
	bool dying;		/* no write may wait for a slot */
	struct list_head own;	/* local writes waiting for slots */
	struct list_head peers;	/* the same for peer writes; served first */
	struct list_head pending;	/* writes waiting for a transaction */
	struct list_head ready;		/* writes waiting for @start_work */
	u32 blocked;		/* number of writes on these four lists */
	struct drbd_actlog_stats stats;	/* for /proc/drbd */

	struct mutex commit;	/* serializes transactions; protects the rest */
	struct drbd_al_ring ring;	/* on-disk layout */
	struct drbd_al_plan plan;	/* the transaction being written */
	bool started;		/* there was a transaction since the attach */
	bool durable;		/* the ring is on stable storage */
	int error;		/* of a transaction; no other one follows */
	struct work_struct work;	/* writes transactions */
	struct work_struct start_work;	/* resumes the writes on @ready */
};

/* What the state means for the requests of a device; see drbd_io_state(). */
struct drbd_io_state {
	bool valid;
	bool error;		/* all requests fail */
	bool suspended;
	bool unstable;		/* new requests wait */
	bool accessible;	/* our disk or that of a peer is UpToDate */
	bool quorate;		/* it and all open volumes have quorum */
	enum drbd_disk disk;
	u64 stale;		/* all nodes except the UpToDate peers */
	u64 send_data;		/* peers that get the data of a write */
	u64 send_oos;		/* peers that get P_OUT_OF_SYNC instead */
	u64 unaware;		/* peers for whose P_STATE requests wait */
	u64 retry_until;	/* jiffies; see drbd_req_may_wait_for() */
};

/* Per-CPU counters of the reads that bypass the state lock */
struct drbd_read_counters {
	unsigned int started;
	unsigned int ended;
	u64 sectors;
};

/**
 * struct drbd_device - one volume of a resource
 * @refs: reference count
 * @rcu: for deferred freeing
 * @res: the resource, referenced
 * @minor: minor number of the block device
 * @volume: volume number within the resource
 * @unregistered: being deleted
 * @announced: between its create and destroy events; protected by
 *   &drbd_resource.notify
 * @disk: the DRBD block device
 * @conf: device options
 * @disk_conf: disk options; written under [S]
 * @fencing_84: fencing policy that 8.4 tools gave the disk
 * @backing: the attached disk, until Diskless; set under [S]
 * @attaching: the disk that an attach is still reading [S]
 * @local: references to the attached disk
 * @local_idle: completed when @local is killed and has dropped to zero
 * @release_work: releases @backing once it is unused
 * @releasing: @backing is NULL, but its block devices are still open [S]
 * @detached_orderly: the last detach was not forced, so the peers have voted
 * @was_attached: an attach has completed since the device was created [S]
 * @attached: time of the attach, in jiffies
 * @discard_my_data: parameter of that attach; applies only while Negotiating
 * @no_primary_data: no Primary had access to data at that attach [S]
 * @discarded: the generation that a connect with discard-my-data gave up [S]
 * @winner_uuid: the generation that it was given up for [S]
 * @discarded_for: mask of the peer that won. It is cleared by a promotion, by
 *	another connect command, once the disk is better than Outdated, and if
 *	that peer returns without @winner_uuid. [S]
 * @works: state changes whose deferred effects still need @backing [S]
 * @openers: open count; written under &drbd_resource.open and [S]
 * @has_written: a write to it has ever entered the transfer log [S]
 * @writable: opened for writing, or written to, since @openers was last zero;
 *   ->release() is not told the open mode [S]
 * @closing: drbd_wait_barrier_acks() is waiting
 * @block_size_fixed: open, so the logical block size must not change; protected
 *   by the queue limits lock
 * @block_size_stale: a change was put off by @block_size_fixed; same lock
 * @opened_by: list of &struct drbd_opener [S]
 * @frozen: bit 0: suspend-io has frozen the file system
 * @uuids: UUID set [S]
 * @exposed: data generation started while diskless [S]
 * @exposed_later: UUID to expose when the two-phase commit ends, or 0 [S]
 * @seen_by_peer: newer current UUID that a diskless peer has exposed, or 0 [S]
 * @generation: held during a rotation of the current UUID; also taken to keep
 *   that UUID from changing
 * @generating: a rotation is in progress [S]
 * @unannounced: new current UUID that is being stored, or 0 [S]
 * @reverted: an unused UUID that was given up while the disk was gone, or 0 [S]
 * @reverted_to: the current UUID before @reverted, or 0 [S]
 * @failing_creator: drbd_uuid_failing_creator() for the last adopted UUID [S]
 * @uuid_sender: mask of the Primary that has sent the current UUID, which may
 *   be this node, or 0; see drbd_write_uuid() [S]
 * @uuid_sent_at: when this node sent its last new UUID, in jiffies, or 0 once
 *   writes no longer wait for that; see drbd_new_uuid_awaits_peers() [S]
 * @confirm_work: stores changes of @uuids that were made in atomic context
 * @confirm_bios: writes whose completion waits for @confirm_work [S]
 * @confirm_begun: jiffies when the first began; used to account them all [S]
 * @sb: the rest of the superblock [S]
 * @md_dirty: the superblock needs writing [S]
 * @md_up_to_date: the superblock on disk may have DRBD_MDF_WAS_UP_TO_DATE;
 *   after the attach, changed under &drbd_backing.io
 * @md_consistent: likewise for DRBD_MDF_CONSISTENT
 * @md_uuid: the current UUID in the superblock on disk [S]
 * @md_unconfirmed: mask of the peers that the superblock on disk may still show
 *   as not having confirmed the current UUID [S]
 * @outdating_since: when drbd_md_store_outdated() began to wait, or 0 [S]
 * @md_changes: counts changes of the metadata flags [S]
 * @md_settled: @md_changes when the on-disk bitmap last covered everything in
 *   the activity log [S]
 * @ahead_writes: by range, the last logged write with a P_OUT_OF_SYNC of its
 *   own in Ahead mode [S]
 * @intervals: interval tree of in-flight I/O [S]
 * @interval_serial: serial number of the last interval inserted [S]
 * @out_of_sync_serial: @interval_serial at the last P_OUT_OF_SYNC or write
 *   error; local writes up to it clear no bits [S]
 * @intervals_waiting: number of blocked @intervals [S]
 * @verify_waiting: how many of those are verify requests [S]
 * @actlog: activity log
 * @io: cached from the state [S]
 * @direct_reads: reads may bypass the state lock; written under [S]
 * @reads: counts those reads, which @in_flight and @sectors do not include
 * @requests: application and peer requests not yet freed [S]
 * @in_flight: admitted application reads and writes [S]
 * @sectors: sectors read from and written to the backing device [S]
 * @resync_sectors: the same for resync and verify, not included in @sectors
 * @local_bios: application bios in flight on the backing device
 * @al_writes: activity log transactions written [S]
 * @ready: writes that no longer wait for a conflicting request [S]
 * @plugs: number of plug callbacks that refer to the device
 * @deferred: lockless stack of bios that are left to @ready_work
 * @gathering: batches for which unplugged writes still go to @deferred
 * @ready_work: starts the bios that could not be started at once
 * @unblock_work: starts the writes on @ready
 * @discards: requests whose submission sleeps, such as discards [S]
 * @discard_work: processes @discards
 * @pinned: aborted writes that keep their master bio from ending [S]
 * @unpin_work: lets those bios end, once the peers have left the disk behind
 * @waiting: bios waiting for admission [S]
 * @refused: bios that a peer refused while it counted as UpToDate [S]
 * @refused_work: moves @refused to @waiting, and has that checked again
 * @crash_owed: mask of peers that may differ because we crashed as Primary, or
 *   won a tie as a mirror [S]
 * @orphaned: peers that may lack writes of a lost Primary [S]
 * @lagged: by node id, the generation of which it may lack completed writes [S]
 * @unflushed: likewise, but only if it has lost its write cache [S]
 * @cache_lost: peers that have lost it, until they are UpToDate again [S]
 * @copies: peers that a lost peer may resync, until they are UpToDate [S]
 * @flushed_to: by node id, the dagtag up to which it has flushed our writes [S]
 * @write_failed: peers that may differ in a block that has failed here [S]
 * @synced: peers that need a resync from us despite an equal current UUID: they
 *   may lack data that we got by resync or wrote as Primary [S]
 *   Also those for which a &struct drbd_recheck has found a difference.
 * @relays: consecutive resyncs as target that added to @synced; limited, or a
 *   ring of nodes would pass on the same writes forever [S]
 * @sources: our first sync source since we were last UpToDate, and all that have
 *   finished since [S]
 * @unvouched: UpToDate peers that a sync source has left out of a
 *   P_PEERS_IN_SYNC since we were last UpToDate [S]
 * @stable_source: the source whose UUID we adopted last, as a mask; 0 if it had
 *   a Primary neighbor [S]
 * @left_out: in-sync peers that a P_PEER_ACK omitted since the last new current
 *   UUID [S]
 * @oos_unsent: peers for which a local write may yet send P_OUT_OF_SYNC [S]
 * @forgotten: nodes whose slot was released; their disk may have been replaced,
 *   so ignore them in peer acks until they resync from us or are in sync [S]
 * @leaving: forgotten nodes that have stayed members, through other nodes [S]
 * @doubted: disconnected nodes that a third node may have made UpToDate without
 *   our knowledge; quorum does not rely on them being Outdated, if they are
 *   configured peers [S]
 * @outlived: disconnected nodes that lack the generation in which this node has
 *   since used its disk as Primary; reset unless UpToDate with quorum [S]
 * @settled: peers to which our UUIDs claim newer data, so that a comparison
 *   starts a resync although the current UUIDs are equal [S]
 * @kept_primary: peers whose bitmap UUID is to get DRBD_UUID_PRIMARY [S]
 * @ask_work: requests a resync that neither side has started
 * @asked: attempts of @ask_work since the disk was last good [S]
 * @unfinished: mask of the sync sources since the disk became Inconsistent [S]
 * @outdated: the admin has asked for the disk to be Outdated
 * @was_up_to_date: the disk has been UpToDate since it was attached [S]
 * @last_good: current UUID when the disk fell below Consistent, or else 0 [S]
 * @unused_next: an unused successor of @last_good that a peer has, or 0 [S]
 * @included: nodes that no generation after @last_good has left behind, of
 *   those that this node may have voted for [S]
 * @tried_consistent: an empty transaction was tried to make the Consistent disk
 *   UpToDate; see drbd_stays_consistent() [S]
 * @rivals: this node, and those that drbd_disk_is_newest() compares it with;
 *   0 once one of them may have newer data than @last_good [S]
 * @blank: peers that have stayed connected with freshly created metadata since
 *   our disk was last Consistent or better [S]
 * @raised: peers last reported as Outdated that have since connected to a
 *   diskless Primary, which may have made them UpToDate [S]
 * @raised_until: until then, in jiffies, their P_STATE can be in transit [S]
 * @added_at: when new-minor told the connected peers of it, in jiffies
 * @partial: by node id, the bitmap UUID for which drbd_bm_mark_partial_nodes()
 *   has last marked its slot [S]
 * @uncompared: nodes that this disk has not been in sync with since it was last
 *   resynced [S]
 * @helpers: asynchronous helper calls for its peer devices
 * @suspended: nesting count of internal suspensions, which block admission [S]
 * @read_left: peers not yet used in this round of remote reads [S]
 * @read_toggle: alternates local and remote reads for round-robin [S]
 * @bm: bitmap
 * @bm_lock: protects @bm
 * @bm_size: held for reading to iterate over @bm, for writing to resize it
 * @resizing: serializes size changes; long hold times
 * @former_size: capacity before the last size change; written under @resizing
 * @resize_in_doubt: we agreed to a resize that others may have applied [S]
 * @query_work: asks all reachable nodes for the limits of their disks
 * @voted_size: size that @query_work has found them to allow, or 0 [S]
 * @bm_sending: mask of bitmap slots being sent to a peer, in which
 *   drbd_oos_update_by() clears no bits; protected by @bm_lock
 * @bits_set: counts updates that set bits which the activity log does not cover
 *   and which drbd_bitmap_write() has to flush
 * @bits_saved: @bits_set when the whole bitmap was last on stable storage
 * @busy_at: sum of @sectors when application I/O was last detected [S]
 * @resync_stable: our last resync as target ended stable, and nothing from an
 *   unstable source was written since [S]
 * @flush: P_FLUSH_REQUESTS that we wait for as resync target [S]
 * @in_sync: ranges to report in P_PEERS_IN_SYNC [S]
 * @in_sync_count: length of @in_sync [S]
 * @in_sync_work: reports @in_sync
 * @al_histogram: activity log transactions by number of updated extents
 * @debugfs: debugfs directory
 *
 * [S] stands for the state lock.
 */
struct drbd_device {
	struct kref refs;
	struct rcu_head rcu;
	struct drbd_resource *res;
	u32 minor;
	int volume;
	bool unregistered;
	bool announced;
	struct gendisk *disk;
	struct drbd_device_conf conf;
	struct drbd_disk_conf disk_conf;
	u32 fencing_84;
	struct drbd_backing *backing;
	struct drbd_backing *attaching;
	struct percpu_ref local;
	struct completion local_idle;
	struct work_struct release_work;
	bool releasing;
	bool detached_orderly;
	bool was_attached;
	u64 attached;
	bool discard_my_data;
	bool no_primary_data;
	u64 discarded;
	u64 winner_uuid;
	u64 discarded_for;
	unsigned int works;
	unsigned int openers;
	bool has_written;
	bool writable;
	bool closing;
	bool block_size_fixed;
	bool block_size_stale;
	struct list_head opened_by;
	unsigned long frozen;
	struct drbd_uuids uuids;
	struct drbd_exposed_uuid exposed;
	u64 exposed_later;
	u64 seen_by_peer;
	struct mutex generation; /* new current UUID */
	bool generating;
	u64 unannounced;
	u64 reverted;
	u64 reverted_to;
	u64 failing_creator;
	u64 uuid_sender;
	u64 uuid_sent_at;
	struct work_struct confirm_work;
	struct bio_list confirm_bios;
	unsigned long confirm_begun;
	struct drbd_sb sb;
	bool md_dirty;
	bool md_up_to_date;
	bool md_consistent;
	u64 md_uuid;
	u64 md_unconfirmed;
	u64 outdating_since;
	u32 md_changes;
	u32 md_settled;
	struct rb_root ahead_writes;
	struct rb_root_cached intervals;
	u64 interval_serial;
	u64 out_of_sync_serial;
	unsigned int intervals_waiting;
	unsigned int verify_waiting;
	struct drbd_actlog actlog;
	struct drbd_io_state io;
	bool direct_reads;
	struct drbd_read_counters __percpu *reads;
	unsigned int requests;
	unsigned int in_flight[2];
	u64 sectors[2];
	atomic64_t resync_sectors[2];
	atomic_t local_bios;
	u64 al_writes;
	struct list_head ready;
	atomic_t plugs;
	struct bio *deferred;
	unsigned int gathering;
	struct work_struct ready_work;
	struct work_struct unblock_work;
	struct list_head discards;
	struct work_struct discard_work;
	struct list_head pinned;
	struct work_struct unpin_work;
	struct bio_list waiting;
	struct bio_list refused;
	struct delayed_work refused_work;
	u64 crash_owed;
	u64 orphaned;
	u64 lagged[DRBD_NODES];
	u64 unflushed[DRBD_NODES];
	u64 cache_lost;
	u64 copies;
	u64 flushed_to[DRBD_NODES];
	u64 write_failed;
	u64 synced;
	unsigned int relays;
	u64 sources;
	u64 unvouched;
	u64 stable_source;
	u64 left_out;
	u64 oos_unsent;
	u64 forgotten;
	u64 leaving;
	u64 doubted;
	u64 outlived;
	u64 settled;
	u64 kept_primary;
	struct delayed_work ask_work;
	unsigned int asked;
	u64 unfinished;
	bool outdated;
	bool was_up_to_date;
	u64 last_good;
	u64 unused_next;
	u64 included;
	bool tried_consistent;
	u64 rivals;
	u64 blank;
	u64 raised;
	u64 raised_until;
	unsigned long added_at;
	u64 partial[DRBD_NODES];
	u64 uncompared;
	atomic_t helpers;
	unsigned int suspended;
	u64 read_left;
	bool read_toggle;
	struct drbd_bitmap bm;
	spinlock_t bm_lock; /* the bitmap */
	struct rw_semaphore bm_size;
	struct mutex resizing; /* changes of the size */
	u64 former_size;
	bool resize_in_doubt;
	struct delayed_work query_work;
	u64 voted_size;
	u32 bm_sending;
	atomic_t bits_set;
	u32 bits_saved;
	s64 busy_at;
	bool resync_stable;
	struct drbd_flush flush;
	struct list_head in_sync;
	unsigned int in_sync_count;
	struct delayed_work in_sync_work;
	u32 al_histogram[DRBD_AL_UPDATES + 1];
	struct dentry *debugfs;
};

struct drbd_device *drbd_device_find(struct drbd_resource *res, int volume);
int drbd_minor_insert(struct drbd_device *dev);
void drbd_minor_remove(struct drbd_device *dev);
struct drbd_device *drbd_minor_find(u32 minor);
struct drbd_device *drbd_minor_find_from(unsigned long *minor);
void drbd_device_free_rcu(struct rcu_head *rcu);
void drbd_device_put(struct drbd_device *dev);
struct drbd_device *drbd_device_next(struct drbd_resource *res,
				     struct drbd_device *prev);
void drbd_device_suspend(struct drbd_device *dev);
unsigned int drbd_device_direct_reads(struct drbd_device *dev);
u64 drbd_device_app_sectors(struct drbd_device *dev, int rw);
void drbd_device_reset_sectors(struct drbd_device *dev);

/* Admitted application requests that have not completed */
static inline unsigned int drbd_device_in_flight(struct drbd_device *dev)
{
	return dev->in_flight[READ] + dev->in_flight[WRITE] +
	       drbd_device_direct_reads(dev);
}

/* Sectors read from or written to the backing device since the attach. */
static inline u64 drbd_device_sectors(struct drbd_device *dev, int rw)
{
	return drbd_device_app_sectors(dev, rw) +
	       atomic64_read(&dev->resync_sectors[rw]);
}

/* The loop body may sleep. Drop the reference when breaking out early. */
#define drbd_for_each_device(res, dev)					\
	for (dev = drbd_device_next(res, NULL); dev;			\
	     dev = drbd_device_next(res, dev))

#endif
