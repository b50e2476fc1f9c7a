/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Interface of the metadata layer
 */
#ifndef DRBD_META_H
#define DRBD_META_H

#include <linux/bio.h>
#include <linux/blkdev.h>
#include <linux/list.h>
#include <linux/mempool.h>
#include <linux/mutex.h>
#include <linux/types.h>
#include <linux/wait.h>
#include <linux/workqueue.h>

#include "../state/connection.h"
#include "../state/device.h"
#include "actlog_rules.h"
#include "bitmap_rules.h"
#include "superblock_rules.h"
#include "uuid_rules.h"

struct drbd_backing;

/* Fault injection */

/* Bit numbers in the module parameter enable_faults */
enum drbd_fault {
	DRBD_FAULT_NONE = -1,		/* for drbd_submit() */
	DRBD_FAULT_MD_WRITE = 0,	/* including the bitmap */
	DRBD_FAULT_MD_READ = 1,
	DRBD_FAULT_RESYNC_WRITE = 2,
	DRBD_FAULT_RESYNC_READ = 3,
	DRBD_FAULT_WRITE = 4,
	DRBD_FAULT_READ = 5,
	DRBD_FAULT_READ_AHEAD = 6,
	DRBD_FAULT_BITMAP_ALLOC = 7,
	DRBD_FAULT_PEER_ALLOC = 8,	/* drops the connection */
	DRBD_FAULT_RECEIVE = 9,		/* corruption of received data */
};

#ifdef CONFIG_DRBD_FAULT_INJECTION
bool drbd_fault(u32 minor, enum drbd_fault fault);
void drbd_fault_corrupt_rx(u32 minor, struct bio *bio);
#else
static inline bool drbd_fault(u32 minor, enum drbd_fault fault)
{
	return false;
}

static inline void drbd_fault_corrupt_rx(u32 minor, struct bio *bio) {}
#endif

/* Backing device and metadata I/O */

/* Metadata I/O whose waiter may give up early */
struct drbd_md_io {
	struct bio bio;
	struct bio_vec vec;
	struct drbd_backing *backing;
	unsigned int pending;	/* 1 while @bio is in flight */
};

/* I/O for a peer, which is failed early if the disk stops responding */
struct drbd_tracked_io {
	struct list_head entry;	/* in drbd_backing.tracked; empty once failed */
	u64 submitted;		/* jiffies */
	u32 flushes;		/* drbd_backing.flushes at that time */
	void (*fail)(void *arg);	/* ends it while still in flight */
	void *arg;
};

/* Bios that a worker submits, as submit_bio() can block on a hung disk */
struct drbd_bio_queue {
	struct drbd_backing *backing;
	struct bio_list list;	/* protected by drbd_backing.wait.lock */
	unsigned int nr;	/* length of @list */
	struct work_struct work;
};

/* An attached disk */
struct drbd_backing {
	struct file *data;
	struct file *meta;	/* may be the same device as @data */
	struct gendisk *holder;	/* while linked in sysfs */
	struct list_head claim;	/* see drbd_backing_claim_index() */
	u32 minor;		/* for logging */
	int idx;		/* DRBD_MD_IDX_* or an index */
	bool no_flush;		/* md-flushes is off */
	bool flush_data;	/* disk-flushes is on */
	struct drbd_md_area area;	/* changed under @io and @bitmap_io */
	struct mutex io; /* superblock and activity log I/O, and @block */
	/* a resize failed halfway; log and bitmap on disk are invalid */
	bool torn;
	bool final;	/* a detach has written the bitmap for the last time */
	void *block;		/* DRBD_MD_BLOCK_SIZE bytes */
	struct mutex bitmap_io;	/* one batch of bitmap writes */
	u64 bitmap_writes;	/* in pages */
	struct bio_set bitmap_bios;
	mempool_t bitmap_copies;	/* of the pages being written */
	unsigned int bitmap_pending;	/* bios in flight */
	bool writes_lost;	/* a flush or bitmap I/O has failed */
	int bitmap_error;	/* of the first failed bio, until logged */
	struct mutex flush_io;	/* protects flush */
	struct drbd_md_io flush;
	struct drbd_md_io block_io;
	void *spare;		/* replaces @block after a timeout */
	void *lost;		/* old @block, still owned by timed-out I/O */
	unsigned long timeout;	/* disk-timeout in jiffies; 0 for none */
	struct delayed_work *watchdog;	/* queued when the disk becomes busy */
	bool interruptible;	/* a signal aborts; during the attach */
	bool aborted;		/* all further metadata I/O fails */
	/* woken on completion; its lock protects the next six members */
	wait_queue_head_t wait;
	u32 flushes;		/* successful ones that metadata may rely on */
	bool needs_full_sync;	/* see drbd_note_io_error() */
	unsigned int in_flight;	/* metadata and tracked I/Os in flight */
	u64 progress;		/* jiffies when one ended, or the first began */
	struct list_head tracked;	/* drbd_tracked_io, oldest first */
	bool fail_tracked;	/* refuse new tracked I/O */
	/* fails all of @tracked, after the disk state has changed */
	struct work_struct fail_work;
	struct drbd_bio_queue md_queue;
	struct drbd_bio_queue data_queue;
};

static inline struct block_device *
drbd_data_bdev(const struct drbd_backing *backing)
{
	return file_bdev(backing->data);
}

static inline struct block_device *
drbd_meta_bdev(const struct drbd_backing *backing)
{
	return file_bdev(backing->meta);
}

/* May the disk lack completed writes? Reads and bitmap I/O must then fail. */
static inline bool drbd_backing_stale(const struct drbd_backing *backing)
{
	return READ_ONCE(backing->writes_lost) || READ_ONCE(backing->aborted);
}

struct drbd_backing *drbd_backing_open(const char *data, const char *meta,
				       int idx, bool *meta_failed);
int drbd_backing_link(struct drbd_backing *backing, struct gendisk *holder);
bool drbd_backing_claim_index(struct drbd_backing *backing);
void drbd_backing_unlink(struct drbd_backing *backing);
void drbd_backing_close(struct drbd_backing *backing);
void drbd_backing_abort(struct drbd_backing *backing);
void drbd_submit(struct drbd_backing *backing, enum drbd_fault fault,
		 struct bio *bio, bool async);
void drbd_note_io_error(struct drbd_backing *backing, struct block_device *bdev,
			blk_opf_t opf, int error, u32 flushes);
int drbd_data_flush(struct drbd_backing *backing);
int drbd_flush_before_md(struct drbd_backing *backing);
bool drbd_tracked_io_begin(struct drbd_backing *backing,
			   struct drbd_tracked_io *io, void (*fail)(void *arg),
			   void *arg);
bool drbd_tracked_io_end(struct drbd_backing *backing,
			 struct drbd_tracked_io *io);
u64 drbd_tracked_io_oldest(struct drbd_backing *backing);
u64 drbd_backing_progress(struct drbd_backing *backing);

int drbd_md_read(struct drbd_backing *backing, u64 sector);
int drbd_md_flush(struct drbd_backing *backing);
int drbd_md_write(struct drbd_backing *backing, u64 sector, blk_opf_t flush);
int drbd_bm_load(struct drbd_backing *backing, struct drbd_bm_buffer *buffer,
		 unsigned int first, unsigned int pages);
int drbd_bm_write_held(struct drbd_backing *backing, struct drbd_bitmap *bm,
		       spinlock_t *lock); /* protects @bm */
int drbd_bm_write(struct drbd_backing *backing, struct drbd_bitmap *bm,
		  spinlock_t *lock); /* protects @bm */
int drbd_bm_write_extents(struct drbd_backing *backing, struct drbd_bitmap *bm,
			  spinlock_t *lock, u32 *extents, unsigned int nr);

int drbd_issue_discard(struct block_device *bdev, u64 sector, u32 bytes,
		       unsigned int flags, bool exact);

/* Disk references, UUIDs, the superblock and disk errors */

/**
 * struct drbd_meta_ops - calls from meta/ to the layers above
 * @forget_acks: the node's disk is gone for good, so its acks for the writes in
 *   flight no longer count. Takes the state lock.
 * @schedule_resync_request: the state changed; ask a peer for a resync if the
 *   disk needs one. Called under the state lock.
 * @both_up_to_date: our disk and that of the node are UpToDate and Established,
 *   so deal with any bits that are left. Called under the state lock.
 *   If anew is set, a recheck of these bits must start over.
 */
struct drbd_meta_ops {
	void (*forget_acks)(struct drbd_device *dev, int node);
	void (*schedule_resync_request)(struct drbd_device *dev);
	void (*both_up_to_date)(struct drbd_device *dev, int node, bool anew);
};

extern const struct drbd_meta_ops *drbd_meta_ops;

bool drbd_get_ldev(struct drbd_device *dev);
void drbd_put_ldev(struct drbd_device *dev);
u64 drbd_volume_max_size_with(struct drbd_device *dev,
			      struct drbd_md_layout layout);
u64 drbd_volume_max_size(struct drbd_device *dev);
u64 drbd_volume_out_of_sync(struct drbd_device *dev, int node_id);

void drbd_volume_uuid_env(struct drbd_device *dev, struct drbd_uuid_env *env);
void drbd_volume_refresh_uuids(struct drbd_device *dev, unsigned int d);
u64 drbd_lagging_nodes(const struct drbd_device *dev);
void drbd_predict_peer_disk(struct drbd_peer_device *pd);
u64 drbd_bm_partial_nodes(const struct drbd_device *dev);
void drbd_uuid_mark_settled(struct drbd_peer_device *pd, bool got_stable);
void drbd_device_state_changed(struct drbd_device *dev);
void drbd_device_bits_set(struct drbd_device *dev, u32 slots);
bool __drbd_uuids_frozen(struct drbd_device *dev);
bool drbd_uuids_frozen(struct drbd_device *dev);
bool drbd_generation_lock(struct drbd_device *dev);

int drbd_md_write_superblock(struct drbd_device *dev,
			     struct drbd_backing *backing, bool moving);
int drbd_md_sync_backing(struct drbd_device *dev, struct drbd_backing *backing);
int drbd_md_sync(struct drbd_device *dev);
int drbd_md_set_flushes(struct drbd_device *dev, bool flushes);
int drbd_md_store_outdated(struct drbd_device *dev);
int drbd_md_store_current_uuid(struct drbd_device *dev);
void drbd_md_sync_all(struct drbd_resource *res);
void drbd_write_bitmaps(struct drbd_resource *res);
void drbd_fail_disk(struct drbd_device *dev);
void drbd_handle_io_error(struct drbd_device *dev);
void drbd_handle_lost_cache(struct drbd_device *dev);
void drbd_handle_request_error(struct drbd_device *dev, blk_opf_t opf);
bool drbd_volume_abort_disk(struct drbd_device *dev);
void drbd_fail_hung_disk(struct drbd_device *dev);

/* I/O in flight on the backing device. */
static inline unsigned int drbd_device_lower_pending(struct drbd_device *dev)
{
	lockdep_assert_held(&dev->res->st.lock);
	return atomic_read(&dev->local_bios) + drbd_device_direct_reads(dev) +
	       (dev->backing ? READ_ONCE(dev->backing->in_flight) : 0);
}

/* Bitmap allocation, write-out and slots */

#define DRBD_BM_ALL_SLOTS	U32_MAX
#define DRBD_BM_ALL_BITS	((struct drbd_bm_range) { 0, U64_MAX })

/* Bitmap pages that share one page of memory */
#define DRBD_BM_SUBPAGES	((unsigned int)PAGE_SIZE / DRBD_BM_PAGE_SIZE)

int drbd_bitmap_alloc(struct drbd_bm_buffer *buffer, unsigned int from,
		      unsigned int pages);
void drbd_bitmap_free(struct drbd_bm_buffer *buffer, unsigned int from,
		      unsigned int pages);
bool drbd_bitmap_write(struct drbd_device *dev);

void drbd_bm_slot_fill(struct drbd_device *dev, int slot, bool set);
void drbd_bm_clear_obsolete(struct drbd_device *dev, int slot);
void drbd_bm_mark_obsolete(struct drbd_device *dev, u64 nodes);
void drbd_bm_slots_set(struct drbd_device *dev, u32 slots,
		       struct drbd_bm_range bits);
void drbd_bm_clear_tail(struct drbd_device *dev, u64 start);
u64 drbd_bm_slot_find(const struct drbd_bitmap *bm, int slot,
		      struct drbd_bm_range bits, bool set);
void drbd_bm_slot_merge(struct drbd_device *dev, int from, u32 slots);

int drbd_volume_assign_slot(struct drbd_device *dev, int node);
int drbd_volume_forget_peer(struct drbd_device *dev, int node, u32 keep);
void drbd_bm_fill_at_attach(struct drbd_device *dev, int node);
void drbd_bm_mark_copies(struct drbd_device *dev,
			 const struct drbd_bitmap_moves *moves, bool pending);
void drbd_volume_move_bitmaps(struct drbd_device *dev,
			      const struct drbd_bitmap_moves *moves);
int drbd_volume_clear_bitmap(struct drbd_device *dev);
void drbd_bm_clear_unless_written(struct drbd_device *dev, int node);
void drbd_bm_apply_handshake(struct drbd_peer_device *pd,
			     const struct drbd_handshake_result *r);

/* Activity log and bitmap updates for I/O */

/* The activity log extents of a write */
struct drbd_al_ref {
	struct list_head entry;	/* in a wait list of struct drbd_actlog */
	struct drbd_al_range range;
	u32 incarnation;	/* of the log, when it was referenced */
	bool boundary;		/* covers the start of an extent: prefetch */
	bool queued;		/* waits for a slot */
	bool logged;		/* the @ok to pass to @got */
	/*
	 * called after waiting, once the transaction is on disk or the log is
	 * off; with @ok false after an error. Even with @ok, the write must not
	 * go to a disk that has failed or is detaching by now. May sleep.
	 */
	void (*got)(struct drbd_al_ref *ref, bool ok);
};

void drbd_actlog_init(struct drbd_device *dev);
int drbd_actlog_attach(struct drbd_device *dev,
		       const struct drbd_disk_conf *conf);
int drbd_actlog_resize(struct drbd_device *dev, u32 extents);
int drbd_actlog_set_updates(struct drbd_device *dev, bool updates);
void drbd_actlog_detach(struct drbd_device *dev);
int drbd_actlog_rewrite(struct drbd_device *dev,
			const struct drbd_al_ring *ring);

bool drbd_actlog_try_get(struct drbd_device *dev, struct drbd_al_ref *ref,
			 u64 sector, u32 bytes);
void drbd_actlog_get_async(struct drbd_device *dev, struct drbd_al_ref *ref,
			   bool peer);
bool drbd_actlog_cancel_get(struct drbd_device *dev, struct drbd_al_ref *ref);
void drbd_actlog_shutdown(struct drbd_device *dev);
bool drbd_actlog_put(struct drbd_device *dev, struct drbd_al_ref *ref);
bool drbd_actlog_in_use(struct drbd_device *dev, u64 sector, u32 bytes);

void drbd_bm_slot_to_node_map(struct drbd_device *dev, s8 *slot_node);
struct drbd_bm_changed drbd_oos_update_by(struct drbd_device *dev, int writer,
					  u32 set, u32 clear, u64 sector,
					  u32 bytes);
struct drbd_bm_changed drbd_oos_update(struct drbd_device *dev, u32 set,
				       u32 clear, u64 sector, u32 bytes);
void drbd_oos_update_peer(struct drbd_device *dev, int node, u64 sector,
			  u32 bytes, bool set);
void drbd_oos_set_by_verify(struct drbd_device *dev, int node, u64 sector,
			    u32 bytes);
bool drbd_oos_from_writes(struct drbd_device *dev, int node);
bool drbd_any_oos_from_writes(struct drbd_resource *res, int node);
bool drbd_oos_unsaved(struct drbd_device *dev);
void drbd_bm_mark_partial_nodes(struct drbd_device *dev, u64 nodes);
bool drbd_oos_test_range(struct drbd_device *dev, int node, u64 sector,
			 u32 bytes);

/* Device size and queue limits */

struct drbd_resize_args {
	u64 sectors;
	bool clean;	/* the added area is identical on all nodes */
	u32 al_stripes;	/* 0 keeps the activity log layout */
	u32 al_stripe_size_4k;
};

int drbd_volume_resize(struct drbd_device *dev,
		       const struct drbd_resize_args *to);
int drbd_volume_check_limits(struct drbd_peer_device *pd,
			     const struct drbd_wire_sizes *sizes);
void drbd_update_limits(struct drbd_device *dev);
void drbd_volume_fix_block_size(struct drbd_device *dev, bool fixed);
u32 drbd_volume_max_bio(struct drbd_device *dev, unsigned int protocol);

/* Usermode helper calls */

bool drbd_helper_disabled(void);
int drbd_helper(struct drbd_resource *res, struct drbd_device *dev,
		struct drbd_connection *conn, const char *name);
void drbd_helper_wait_queued(struct drbd_device *dev,
			     struct drbd_connection *conn);
void drbd_helper_call_async(struct drbd_resource *res, struct drbd_device *dev,
			    struct drbd_connection *conn, const char *name);
void drbd_helper_call_bounded(struct drbd_device *dev, const char *name);

#endif
