// SPDX-License-Identifier: GPL-2.0-only
/*
 * Resync and verify requests: code common to both sides
 *
 * A request is driven by events under the state lock. Steps that sleep run in a
 * work item or a sender job, which holds its own reference, so a request can
 * end independently of them.
 */

#include <linux/blkdev.h>
#include <linux/delay.h>
#include <linux/mempool.h>
#include <linux/sizes.h>
#include <linux/slab.h>

#include "../io/io.h"
#include "../meta/meta.h"
#include "../net/net.h"
#include "../proto/packet_table.h"
#include "../state/log.h"
#include "rate_rules.h"
#include "resync.h"

#define POOL_MIN	256

/* Up to this many application sectors still count as idle. */
#define IDLE_SECTORS	64

/*
 * Requests that a peer may have here beyond what max-buffers allows in flight
 * and unwritten. A target acknowledges up to 128 MiB of deallocated blocks at
 * once.
 */
#define EXTRA_REQUESTS	(2 * SZ_128M / SZ_4K)

static struct workqueue_struct *rs_wq;
/* For the steps that wait for pages, which work on rs_wq has to free */
static struct workqueue_struct *rs_read_wq;
static struct kmem_cache *rs_cache;
static mempool_t *rs_pool;

int drbd_rs_pool_init(void)
{
	rs_wq = alloc_workqueue("drbd_resync_io", WQ_UNBOUND | WQ_MEM_RECLAIM, 0);
	rs_read_wq = alloc_workqueue("drbd_resync_read",
				     WQ_UNBOUND | WQ_MEM_RECLAIM, 0);
	rs_cache = KMEM_CACHE(drbd_rs, 0);
	if (rs_cache)
		rs_pool = mempool_create_slab_pool(POOL_MIN, rs_cache);
	return rs_wq && rs_read_wq && rs_pool ? 0 : -ENOMEM;
}

void drbd_rs_pool_exit(void)
{
	if (rs_read_wq)
		destroy_workqueue(rs_read_wq);
	if (rs_wq)
		destroy_workqueue(rs_wq);
	mempool_destroy(rs_pool);
	kmem_cache_destroy(rs_cache);
}

static void drbd_rs_unpin(struct drbd_rs *rs)
{
	if (refcount_dec_and_test(&rs->pins))
		mempool_free(rs, rs_pool);
}

static void drbd_rs_work_fn(struct work_struct *work)
{
	struct drbd_rs *rs = container_of(work, struct drbd_rs, work);

	/*
	 * @rs may end while @run is blocked on a hung disk. Keep its memory, or
	 * the next work item at that address would wait for this one to return.
	 */
	refcount_inc(&rs->pins);
	rs->run(rs);
	drbd_rs_unpin(rs);
}

/*
 * Does not wait for rs_pool, and returns NULL instead. The callers are the
 * receiver and the resync work, which have to run to refill that mempool.
 */
struct drbd_rs *drbd_rs_alloc(void)
{
	const gfp_t gfp = GFP_NOIO | __GFP_NORETRY | __GFP_NOWARN;
	struct drbd_rs *rs = kmem_cache_alloc(rs_cache, gfp) ?:
			     mempool_alloc(rs_pool, GFP_NOWAIT);

	if (!rs)
		return NULL;
	memset(rs, 0, sizeof(*rs));
	refcount_set(&rs->pins, 1);
	INIT_LIST_HEAD(&rs->parked);
	INIT_LIST_HEAD(&rs->group);
	INIT_LIST_HEAD(&rs->job.entry);
	INIT_WORK(&rs->work, drbd_rs_work_fn);
	return rs;
}

/*
 * Allocate a request for the peer's packet @b, or cancel that and return NULL.
 * An 8.4 peer would not ask again, so keep trying while it is connected.
 */
struct drbd_rs *drbd_rs_alloc_or_cancel(struct drbd_peer_device *pd,
					const struct drbd_wire_block *b)
{
	struct drbd_connection *conn = pd->conn;
	u64 id = drbd_wire_resync_id(conn->link.version, b->block_id);
	struct drbd_rs *rs;

	while (!(rs = drbd_rs_alloc()) && drbd_conn_is_84(conn)) {
		if (drbd_conn_cstate(conn) < DRBD_C_CONNECTING)
			return NULL;
		/* There is no notification for free memory, so poll. */
		msleep(DRBD_RESYNC_TICK_MS);
	}
	if (!rs)
		drbd_send_neg_ack(pd, DRBD_P_RS_CANCEL, b->sector, id,
				  b->blksize);
	return rs;
}

/* Free a request that was never passed to drbd_rs_add(). */
void drbd_rs_free_unused(struct drbd_rs *rs)
{
	mempool_free(rs, rs_pool);
}

static struct list_head *drbd_rs_list(struct drbd_peer_device *pd,
				      enum drbd_interval_kind kind)
{
	switch (kind) {
	case DRBD_INTERVAL_RESYNC_WRITE:
		return &pd->resync.targets;
	case DRBD_INTERVAL_RESYNC_READ:
		return &pd->resync.sources;
	default:
		return &pd->resync.verify.requests;
	}
}

/*
 * Initialize @rs and add it to the list for @kind. @id is its block_id, if the
 * protocol has such ids for resync and verify.
 */
void drbd_rs_add(struct drbd_rs *rs, struct drbd_peer_device *pd,
		 enum drbd_interval_kind kind, u64 sector, u32 bytes, u64 id)
{
	lockdep_assert_held(&pd->dev->res->st.lock);

	rs->pd = pd;
	rs->bytes = bytes;
	rs->refs = 1;
	drbd_interval_init(&rs->iv, sector, bytes, kind, pd->conn->node_id,
			   NULL);
	rs->iv.id = drbd_wire_resync_id(pd->conn->link.version, id);
	list_add_tail(&rs->entry, drbd_rs_list(pd, kind));
	pd->resync.requests++;
	pd->dev->requests++;
}

/* Account whether @rs waits for the peer. */
void drbd_rs_set_pending(struct drbd_rs *rs, bool pending)
{
	lockdep_assert_held(&rs->pd->dev->res->st.lock);

	if (pending ? !rs->pd->resync.pending : rs->pending) {
		rs->pd->resync.stalled_since = get_jiffies_64();
		drbd_resync_kick(rs->pd, MSEC_PER_SEC);
	}
	rs->pd->resync.pending += pending - rs->pending;
	rs->pending = pending;
}

/* Does a write wait for one of @requests, and that for the peer? */
static bool drbd_rs_blocks_write(struct list_head *requests)
{
	struct drbd_interval *iv = NULL;
	struct drbd_rs *rs;

	list_for_each_entry(rs, requests, entry) {
		if (!rs->pending || rs->iv.waiting)
			continue;
		while ((iv = drbd_interval_next(rs->pd->dev, rs->iv.first,
						rs->bytes, iv))) {
			if (iv->waiting && drbd_iv_is_app_write(&iv->st) &&
			    drbd_interval_conflict(&iv->st, &rs->iv.st, false) ==
			    DRBD_CONFLICT_WAIT)
				return true;
		}
	}
	return false;
}

/* Would writes make progress if the peer were disconnected? */
static bool drbd_rs_peer_blocks_writes(struct drbd_peer_device *pd)
{
	struct drbd_resync *r = &pd->resync;

	if (!pd->dev->intervals_waiting || drbd_req_suspended(pd->dev) ||
	    drbd_peer_is_essential(pd->conn) ||
	    drbd_waits_for_other_peer(pd->conn))
		return false;
	return drbd_rs_blocks_write(&r->sources) ||
	       drbd_rs_blocks_write(&r->targets) ||
	       drbd_rs_blocks_write(&r->verify.requests);
}

/*
 * Drop a peer that has stopped answering resync requests which block a write.
 * A Secondary does so in half the time, before the Primary blames it for the
 * delay. Runs in the resync work.
 */
void drbd_rs_timeout_check(struct drbd_peer_device *pd)
{
	struct drbd_states *st = &pd->dev->res->st;
	u64 limit = drbd_net_timeout(pd->conn);
	struct drbd_resync *r = &pd->resync;

	scoped_guard(spinlock_irq, &st->lock) {
		u64 now = get_jiffies_64();

		if (!r->pending || !pd->conn->out.up)
			return;
		drbd_resync_kick(pd, MSEC_PER_SEC);
		if (now - r->stalled_since < HZ)
			return;
		if (!limit || !drbd_rs_peer_blocks_writes(pd))
			r->stalled_since = now;
		if (st->s.old.role == DRBD_ROLE_SECONDARY)
			limit /= 2;
		if (now - r->stalled_since <= limit)
			return;
	}
	drbd_warn(pd, "failed to finish a resync request within %llu ms, which blocks a write\n",
		  jiffies64_to_msecs(limit));
	drbd_conn_lost(pd->conn, DRBD_C_TIMEOUT);
}

void drbd_rs_put(struct drbd_rs *rs)
{
	struct drbd_peer_device *pd = rs->pd;
	struct drbd_device *dev = pd->dev;

	lockdep_assert_held(&dev->res->st.lock);
	if (--rs->refs)
		return;
	drbd_rs_set_pending(rs, false);
	list_del(&rs->entry);
	list_del_init(&rs->parked);
	if (rs->bio)
		drbd_payload_free(rs->bio);
	drbd_rs_put_pages(rs);
	drbd_rs_unpin(rs);
	pd->resync.requests--;
	dev->requests--;
	if (!dev->requests || !pd->resync.requests)
		wake_up_all(&dev->res->st.wait);
}

/* Take @rs off its list, and drop the reference of the list. */
void drbd_rs_remove(struct drbd_rs *rs)
{
	list_del_init(&rs->entry);
	drbd_rs_put(rs);
}

/* Look up the request that a packet refers to, under the state lock. */
struct drbd_rs *drbd_rs_find(struct drbd_peer_device *pd,
			     enum drbd_interval_kind kind, u64 sector,
			     u32 bytes, u64 id)
{
	struct drbd_interval *iv = NULL;
	struct drbd_rs *rs;

	id = drbd_wire_resync_id(pd->conn->link.version, id);
	while ((iv = drbd_interval_next(pd->dev, sector, SECTOR_SIZE, iv))) {
		if (iv->st.kind != kind || iv->first != sector || iv->id != id)
			continue;
		rs = container_of(iv, struct drbd_rs, iv);
		if (rs->pd == pd && rs->bytes == bytes)
			return rs;
	}
	return NULL;
}

/* Call @run from a workqueue, with a reference that it must drop. */
void drbd_rs_work(struct drbd_rs *rs, void (*run)(struct drbd_rs *rs))
{
	lockdep_assert_held(&rs->pd->dev->res->st.lock);

	rs->refs++;
	rs->run = run;
	queue_work(rs_wq, &rs->work);
}

static void drbd_rs_grant_pages(struct drbd_peer_device *pd)
{
	struct drbd_resync *r = &pd->resync;
	struct drbd_rs *rs;

	lockdep_assert_held(&pd->dev->res->st.lock);
	while (r->pages < pd->conn->conf.max_buffers &&
	       !list_empty(&r->starved)) {
		rs = list_first_entry(&r->starved, struct drbd_rs, starved);
		list_del(&rs->starved);
		rs->pages = DIV_ROUND_UP(rs->bytes, PAGE_SIZE);
		r->pages += rs->pages;
		queue_work(rs_read_wq, &rs->work);
	}
}

/*
 * Like drbd_rs_work(), but only once max-buffers allows @run to allocate the
 * pages. The request waits rather than the receiver, as two receivers waiting
 * for each other's senders would deadlock. Pages are freed by the disk, the
 * sender and drbd_rs_work(), without the receiver's help.
 */
void drbd_rs_get_pages(struct drbd_rs *rs, void (*run)(struct drbd_rs *rs))
{
	lockdep_assert_held(&rs->pd->dev->res->st.lock);

	rs->refs++;
	rs->run = run;
	list_add_tail(&rs->starved, &rs->pd->resync.starved);
	drbd_rs_grant_pages(rs->pd);
}

/* Undo drbd_rs_get_pages(), under the state lock. May be called repeatedly. */
void drbd_rs_put_pages(struct drbd_rs *rs)
{
	rs->pd->resync.pages -= rs->pages;
	rs->pages = 0;
	drbd_rs_grant_pages(rs->pd);
}

/* Does the peer have more requests here than any resync or verify needs? */
bool drbd_rs_over_limit(struct drbd_peer_device *pd)
{
	lockdep_assert_held(&pd->dev->res->st.lock);

	return pd->resync.requests > EXTRA_REQUESTS +
	       2 * pd->conn->conf.max_buffers * (PAGE_SIZE / SZ_4K);
}

/* Send a packet without payload about @rs, in the form that the peer knows. */
int drbd_rs_send_block(struct drbd_rs *rs, u32 number, u32 seq)
{
	struct drbd_connection *conn = rs->pd->conn;
	const union drbd_wire_body body = {
		.block.sector = rs->iv.first,
		.block.block_id = rs->iv.id,
		.block.blksize = rs->bytes,
		.block.seq_num = seq,
		.block.result = rs->result,
	};

	return drbd_send_packet(conn, drbd_wire_number_for(&conn->link, number),
				rs->pd->dev->volume, &body, NULL, 0);
}

static void drbd_rs_send_ack(struct drbd_connection *conn,
			     struct drbd_send_work *job, bool cancel)
{
	struct drbd_rs *rs = container_of(job, struct drbd_rs, job);
	int rv = 0;

	if (!cancel)
		rv = drbd_rs_send_block(rs, rs->number, drbd_next_seq(rs->pd));
	/* If the peer lacks this packet, only a reconnect ends its wait. */
	if (rv == -EOPNOTSUPP)
		drbd_conn_lost(conn, DRBD_C_PROTOCOL_ERROR);
	spin_lock_irq(&conn->res->st.lock);
	drbd_rs_put(rs);
	spin_unlock_irq(&conn->res->st.lock);
}

/* Queue the control stream reply @number for @rs. */
void drbd_rs_ack(struct drbd_rs *rs, u16 number)
{
	lockdep_assert_held(&rs->pd->dev->res->st.lock);

	rs->number = number;
	rs->job.run = drbd_rs_send_ack;
	if (drbd_acks_queue(rs->pd->conn, &rs->job))
		rs->refs++;
}

/* Have the sender call @run, with a reference that it must drop. */
bool drbd_rs_queue_send(struct drbd_rs *rs,
			void (*run)(struct drbd_connection *conn,
				    struct drbd_send_work *job, bool cancel))
{
	rs->job.run = run;
	if (!drbd_sender_queue(rs->pd->conn, &rs->job))
		return false;
	rs->refs++;
	return true;
}

int drbd_rs_unexpected_reply(struct drbd_peer_device *pd, const char *packet,
			     u64 sector)
{
	drbd_err(pd, "%s for sector %llu, which was not requested\n", packet,
		 sector);
	return -EPROTO;
}

/* Number of out-of-sync bits in the range of @rs. */
u64 drbd_rs_count_oos_bits(struct drbd_rs *rs)
{
	struct drbd_device *dev = rs->pd->dev;
	int slot = dev->uuids.slots[rs->pd->conn->node_id].bitmap_index;
	unsigned long irq;
	u64 bits = 0;

	spin_lock_irqsave(&dev->bm_lock, irq);
	if (dev->bm.layout.pages)
		bits = drbd_bm_count(&dev->bm, slot,
				     drbd_bm_range_outer(&dev->bm.layout,
							 rs->iv.first,
							 rs->bytes));
	spin_unlock_irqrestore(&dev->bm_lock, irq);
	return bits;
}

/*
 * Submit @rs->bio. @done finds @rs in bi_private, and must drop the disk
 * reference. Returns false, without calling @done, if there is no disk, the
 * request is misaligned, or a read has lost its connection.
 */
bool drbd_rs_submit(struct drbd_rs *rs, blk_opf_t opf, bio_end_io_t *done)
{
	struct drbd_device *dev = rs->pd->dev;
	struct bio *bio = rs->bio;

	if ((!op_is_write(opf) && !READ_ONCE(rs->pd->conn->out.up)) ||
	    !drbd_get_ldev(dev))
		return false;
	/* A misaligned bio would fail, and look like a disk error. */
	if (!IS_ALIGNED(rs->iv.first << SECTOR_SHIFT | rs->bytes,
			bdev_logical_block_size(drbd_data_bdev(dev->backing)))) {
		drbd_err_ratelimited(rs->pd, "resync or verify request %llus +%u is misaligned\n",
				     rs->iv.first, rs->bytes);
		drbd_put_ldev(dev);
		return false;
	}
	atomic64_add(rs->bytes >> SECTOR_SHIFT,
		     &dev->resync_sectors[op_is_write(opf)]);
	bio_set_dev(bio, drbd_data_bdev(dev->backing));
	bio->bi_iter.bi_sector = rs->iv.first;
	bio->bi_opf = opf;
	bio->bi_end_io = done;
	bio->bi_private = rs;
	drbd_payload_submit(dev,
			    op_is_write(opf) ? DRBD_FAULT_RESYNC_WRITE :
			    DRBD_FAULT_RESYNC_READ,
			    bio, true);
	return true;
}

/* Must resync yield to application I/O, local or from a peer (c-min-rate)? */
bool drbd_rs_throttled(struct drbd_peer_device *pd)
{
	struct drbd_resync *r = &pd->resync;
	struct drbd_device *dev = pd->dev;
	struct drbd_progress_report report;
	bool verify = r->verify.running;
	u8 shift = verify ? r->verify.v.shift : dev->bm.layout.shift;
	s64 events;
	u64 left;

	lockdep_assert_held(&pd->dev->res->st.lock);

	if (!pd->conf.c_min_rate || !shift)
		return false;
	left = verify ? r->verify.v.left : drbd_resync_bits_left(pd);
	events = drbd_device_app_sectors(dev, READ) +
		 drbd_device_app_sectors(dev, WRITE);
	if (!dev->in_flight[WRITE] && events - dev->busy_at <= IDLE_SECTORS)
		return false;
	dev->busy_at = events;
	drbd_progress_report(&r->progress, left, drbd_resync_now_ms(), shift,
			     &report);
	/* Don't throttle a resync that is losing ground. */
	return report.db1 > 0 &&
	       div_u64(report.db1 / 2, div_u64(report.dt1, MSEC_PER_SEC) ?: 1) >
	       pd->conf.c_min_rate;
}

/* Like drbd_rs_throttled(), but takes the state lock. */
bool drbd_rs_check_throttle(struct drbd_peer_device *pd)
{
	guard(spinlock_irq)(&pd->dev->res->st.lock);
	return drbd_rs_throttled(pd);
}

/*
 * Is the activity log active in the 128 MiB around @rs? Peers without
 * DRBD_FF_RESYNC_DAGTAG keep resync and writes apart in extents of that size.
 */
bool drbd_rs_extent_in_al(struct drbd_rs *rs)
{
	u64 sector = round_down(rs->iv.first, (u64)SZ_128M >> SECTOR_SHIFT);

	return drbd_actlog_in_use(rs->pd->dev, sector, SZ_128M);
}

/*
 * Is this a suspended Primary with no write on its way to the peer of @rs? Its
 * writes keep their activity log extents until I/O resumes, which may take this
 * very resync. But they can neither block that peer nor reach it too late.
 */
bool drbd_rs_writes_at_rest(struct drbd_rs *rs)
{
	struct drbd_device *dev = rs->pd->dev;

	lockdep_assert_held(&dev->res->st.lock);

	return dev->res->st.s.old.role == DRBD_ROLE_PRIMARY &&
	       drbd_req_suspended(dev) &&
	       !drbd_log_oldest_unconfirmed(rs->pd->conn, false) &&
	       !drbd_rs_writers(rs);
}

/* The body of a packet that describes @rs and the dagtag it depends on */
struct drbd_wire_block drbd_rs_wire_block(const struct drbd_rs *rs)
{
	return (struct drbd_wire_block) {
		.sector = rs->iv.first,
		.block_id = rs->iv.id,
		.blksize = rs->bytes,
		.dagtag = rs->dagtag,
		.dagtag_node_id = rs->dagtag ? rs->dagtag_node : 0,
	};
}

/* Record the dagtag that the peer's packet @b depends on. */
void drbd_rs_want_dagtag(struct drbd_rs *rs, const struct drbd_wire_block *b)
{
	rs->dagtag_node = b->dagtag ? b->dagtag_node_id : DRBD_NO_NODE;
	rs->dagtag = b->dagtag;
}

/* Hand the caller's reference on to @rs->read_done. */
static void drbd_rs_read_complete(struct drbd_rs *rs, bool failed)
{
	struct drbd_states *st = &rs->pd->dev->res->st;
	unsigned long irq;

	spin_lock_irqsave(&st->lock, irq);
	rs->failed = failed;
	drbd_rs_work(rs, rs->read_done);
	drbd_rs_put(rs);
	spin_unlock_irqrestore(&st->lock, irq);
}

static void drbd_rs_read_endio(struct bio *bio)
{
	struct drbd_rs *rs = bio->bi_private;
	struct drbd_device *dev = rs->pd->dev;
	bool failed = bio->bi_status;

	if (failed) {
		drbd_err_ratelimited(dev, "cannot read a block to compare at sector %llu: %d\n",
				     rs->iv.first,
				     blk_status_to_errno(bio->bi_status));
		/* A sync target overwrites the block, which may repair it. */
		if (rs->iv.st.kind != DRBD_INTERVAL_RESYNC_WRITE)
			drbd_rs_disk_error(dev);
	}
	/* A verify that is aborted by the detach marks nothing. */
	if (failed && rs->iv.st.kind == DRBD_INTERVAL_VERIFY) {
		guard(spinlock_irqsave)(&dev->res->st.lock);
		drbd_mark_unreadable(dev, rs->iv.first, rs->bytes);
	}
	drbd_rs_read_complete(rs, failed);
	drbd_put_ldev(dev);
}

static void drbd_rs_read_submit(struct drbd_rs *rs)
{
	rs->bio = drbd_payload_alloc(rs->bytes);
	if (!drbd_rs_submit(rs, REQ_OP_READ, drbd_rs_read_endio))
		drbd_rs_read_complete(rs, true);
}

/*
 * Read the block of @rs, under the state lock. @done is called from a workqueue
 * with @rs->bio or @rs->failed set. It must free the bio, call
 * drbd_rs_put_pages() and drop a reference.
 */
void drbd_rs_read(struct drbd_rs *rs, void (*done)(struct drbd_rs *rs))
{
	rs->read_done = done;
	drbd_rs_get_pages(rs, drbd_rs_read_submit);
}

static void drbd_rs_try_read_submit(struct drbd_rs *rs)
{
	rs->bio = drbd_payload_alloc_nowait(rs->bytes);
	if (!rs->bio || !drbd_rs_submit(rs, REQ_OP_READ, drbd_rs_read_endio))
		drbd_rs_read_complete(rs, true);
}

/*
 * Like drbd_rs_read(), for a request that holds pages already. It fails rather
 * than wait for more, and takes none from max-buffers.
 */
void drbd_rs_try_read(struct drbd_rs *rs, void (*done)(struct drbd_rs *rs))
{
	rs->read_done = done;
	drbd_rs_work(rs, drbd_rs_try_read_submit);
}

/*
 * Apply on-io-error to a failed resync I/O. The caller holds a disk reference,
 * but not the state lock.
 */
void drbd_rs_disk_error(struct drbd_device *dev)
{
	if (READ_ONCE(dev->disk_conf.on_io_error) != DRBD_IO_ERROR_PASS_ON)
		drbd_fail_disk(dev);
}

/*
 * Mask of the peers that were lost as Primary within the last ping-int. One that
 * was lost earlier may have restarted, and never reach its last dagtag again.
 */
u64 drbd_lost_primaries(struct drbd_resource *res)
{
	const struct drbd_state_vector *s = &res->st.s;
	unsigned int c;
	u64 nodes = 0;

	for (c = 0; c < s->nconn; c++) {
		struct drbd_connection *conn =
			xa_load(&res->connections, s->conn[c].node_id);

		if (conn && s->conn[c].old.was_primary &&
		    (conn->in.dagtag.fresh ||
		     time_before64(get_jiffies_64(), conn->in.dagtag_until)))
			nodes |= drbd_node_mask(s->conn[c].node_id);
	}
	return nodes;
}

/* Mask of the connected Primaries that have written */
static u64 drbd_writing_primaries(struct drbd_resource *res)
{
	const struct drbd_state_vector *s = &res->st.s;
	unsigned int c;
	u64 nodes = 0;

	for (c = 0; c < s->nconn; c++) {
		const struct drbd_state_conn *sc = &s->conn[c];
		struct drbd_connection *conn =
			xa_load(&res->connections, sc->node_id);

		if (conn && sc->old.cstate == DRBD_C_CONNECTED &&
		    sc->old.peer_role == DRBD_ROLE_PRIMARY &&
		    conn->in.dagtag.fresh && conn->in.dagtag.last)
			nodes |= drbd_node_mask(sc->node_id);
	}
	return nodes;
}

/*
 * On a Primary, or with two Primaries besides the peer: the nodes with recent
 * writes in the range of @rs that the peer may not have yet. Returns 0 unless a
 * third node is among them.
 */
u64 drbd_rs_writers(struct drbd_rs *rs)
{
	u64 peer = drbd_node_mask(rs->pd->conn->node_id);
	struct drbd_device *dev = rs->pd->dev;
	struct drbd_interval *iv = NULL;
	u64 nodes;

	lockdep_assert_held(&dev->res->st.lock);

	if (dev->res->st.s.old.role != DRBD_ROLE_PRIMARY &&
	    hweight64(drbd_writing_primaries(dev->res) & ~peer) <= 1)
		return 0;
	nodes = drbd_peer_writes_in_range(dev, rs->iv.first, rs->bytes) & ~peer;
	while (nodes &&
	       (iv = drbd_interval_next(dev, rs->iv.first, rs->bytes, iv))) {
		if (iv->st.kind == DRBD_INTERVAL_LOCAL_WRITE)
			return nodes | drbd_node_mask(dev->res->node_id);
	}
	return nodes;
}

/*
 * Determine the dagtag that the peer must have reached before it answers @rs.
 * Call after inserting the interval, so that later writes conflict with it.
 */
void drbd_rs_take_dagtag(struct drbd_rs *rs)
{
	struct drbd_resource *res = rs->pd->dev->res;
	const struct drbd_state_vector *s = &res->st.s;
	int device = drbd_states_dev(&res->st, rs->pd->dev->volume);
	int source = drbd_states_conn(&res->st, rs->pd->conn->node_id);
	u64 others = drbd_rs_writers(rs) & ~drbd_node_mask(res->node_id);
	struct drbd_connection *conn;

	lockdep_assert_held(&res->st.lock);

	rs->dagtag = 0;
	if (!others && s->old.role == DRBD_ROLE_PRIMARY) {
		rs->dagtag_node = res->node_id;
		if (device >= 0 && source >= 0 &&
		    drbd_state_source_follows(s, device, source, DRBD_OLD))
			rs->dagtag = drbd_dagtag_to_flush(&res->dagtag);
		return;
	}
	others = others ?: drbd_writing_primaries(res);
	/* The last writes of a lost Primary may be on their way to the source. */
	if (rs->iv.st.kind == DRBD_INTERVAL_RESYNC_WRITE) {
		u64 lost = drbd_lost_primaries(res);

		rs->pd->resync.caught_up &= lost;
		rs->lost_primary = !others && lost & ~rs->pd->resync.caught_up;
		if (rs->lost_primary)
			others = lost & ~rs->pd->resync.caught_up;
	}
	/* The peer need not wait for its own writes. */
	if (hweight64(others) > 1)
		others &= ~drbd_node_mask(rs->pd->conn->node_id);
	if (!others)
		return;
	conn = xa_load(&res->connections, __ffs64(others));
	rs->dagtag_node = conn->node_id;
	rs->dagtag = conn->in.dagtag.last;
}

/*
 * Must a peer's request still wait for writes? Not if their node is not
 * connected; the target then notices that this source does not get all writes.
 */
bool drbd_rs_dagtag_waits(const struct drbd_rs *rs)
{
	struct drbd_resource *res = rs->pd->dev->res;
	int c = drbd_states_conn(&res->st, rs->dagtag_node);
	struct drbd_connection *conn;

	lockdep_assert_held(&res->st.lock);

	conn = xa_load(&res->connections, rs->dagtag_node);
	if (!rs->dagtag || c < 0 || !conn)
		return false;
	/* That node may have committed the connect already, and be writing. */
	if (res->st.s.conn[c].old.cstate == DRBD_C_CONNECTING)
		return conn->out.up && drbd_twopc_in_progress(res);
	return res->st.s.conn[c].old.cstate == DRBD_C_CONNECTED &&
	       !drbd_dagtag_newer_or_equal(conn->in.dagtag.last, rs->dagtag);
}
