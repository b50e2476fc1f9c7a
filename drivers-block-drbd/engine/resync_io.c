// SPDX-License-Identifier: GPL-2.0-only
/*
 * Requests of a resync or a verify: what both nodes have in common
 *
 * A request is changed by events, under the state lock. What has to sleep is done by a
 * work item or by a job of the sender, each of which has a reference; so the end of a
 * request need not wait for them, nor they for it.
 *
 * Source: spec/resync.md 4.
 */

#include <linux/mempool.h>

#include "faults.h"
#include "packets.h"
#include "payload.h"
#include "resync_io.h"
#include "volume.h"

#define POOL_MIN	256

/*
 * Requests that a peer may have here beyond what max-buffers lets it have in flight and
 * unwritten. A target acknowledges up to 128 MiB of deallocated blocks together.
 */
#define EXTRA_REQUESTS	(2 * SZ_128M / SZ_4K)

static struct workqueue_struct *wq;
static struct kmem_cache *cache;
static mempool_t *pool;

/**
 * drbd_rs_pool_init() - make the pool of requests
 *
 * Return: 0, or -ENOMEM.
 */
int drbd_rs_pool_init(void)
{
	wq = alloc_workqueue("drbd_resync", WQ_UNBOUND | WQ_MEM_RECLAIM, 0);
	cache = KMEM_CACHE(drbd_rs, 0);
	if (cache)
		pool = mempool_create_slab_pool(POOL_MIN, cache);
	if (wq && pool)
		return 0;
	drbd_rs_pool_exit();
	return -ENOMEM;
}

/**
 * drbd_rs_pool_exit() - undo drbd_rs_pool_init()
 */
void drbd_rs_pool_exit(void)
{
	mempool_destroy(pool);
	kmem_cache_destroy(cache);
	if (wq)
		destroy_workqueue(wq);
}

static void run_work(struct work_struct *work)
{
	struct drbd_rs *rs = container_of(work, struct drbd_rs, work);

	rs->run(rs);
}

/**
 * drbd_rs_alloc() - get memory for a request
 * @gfp: how
 *
 * Return: the request, not yet part of anything; NULL if @gfp does not allow to wait.
 */
struct drbd_rs *drbd_rs_alloc(gfp_t gfp)
{
	struct drbd_rs *rs = mempool_alloc(pool, gfp);

	if (!rs)
		return NULL;
	memset(rs, 0, sizeof(*rs));
	INIT_LIST_HEAD(&rs->parked);
	INIT_LIST_HEAD(&rs->group);
	INIT_LIST_HEAD(&rs->job.entry);
	INIT_WORK(&rs->work, run_work);
	return rs;
}

/**
 * drbd_rs_discard() - give back a request that was not used
 * @rs: the request
 */
void drbd_rs_discard(struct drbd_rs *rs)
{
	mempool_free(rs, pool);
}

static struct list_head *list_of(struct drbd_peer_device *pd, enum drbd_interval_kind kind)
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

/**
 * drbd_rs_add() - make a request part of a resync or a verify
 * @rs: the request
 * @pd: which peer, of which volume; locked
 * @kind: of a target, a source, or a verify
 * @sector: where it begins
 * @bytes: its size
 * @id: number that packets have
 */
void drbd_rs_add(struct drbd_rs *rs, struct drbd_peer_device *pd, enum drbd_interval_kind kind,
		 u64 sector, u32 bytes, u64 id)
{
	rs->pd = pd;
	rs->bytes = bytes;
	rs->refs = 1;
	drbd_interval_init(&rs->iv, sector, bytes, kind, pd->conn->node_id, NULL);
	rs->iv.id = id;
	list_add_tail(&rs->entry, list_of(pd, kind));
	pd->resync.requests++;
	pd->dev->requests++;
}

/**
 * drbd_rs_set_pending() - note whether a request waits for the peer, for the statistics
 * @rs: the request, locked
 * @pending: it does
 */
void drbd_rs_set_pending(struct drbd_rs *rs, bool pending)
{
	rs->pd->resync.pending += pending - rs->pending;
	rs->pending = pending;
}

/**
 * drbd_rs_put() - drop a reference to a request
 * @rs: the request, locked
 *
 * Context: any.
 */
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
	mempool_free(rs, pool);
	pd->resync.requests--;
	dev->requests--;
	if (!dev->requests || !pd->resync.requests)
		wake_up_all(&dev->res->st.wait);
}

/**
 * drbd_rs_find() - find the request that a packet is about
 * @pd: which peer, of which volume; locked
 * @kind: of a target, a source, or a verify
 * @sector: where it begins
 * @bytes: its size
 * @id: number of the packet
 *
 * Return: the request, or NULL.
 */
struct drbd_rs *drbd_rs_find(struct drbd_peer_device *pd, enum drbd_interval_kind kind,
			     u64 sector, u32 bytes, u64 id)
{
	struct drbd_interval *iv = NULL;
	struct drbd_rs *rs;

	while ((iv = drbd_interval_next(pd->dev, sector, SECTOR_SIZE, iv))) {
		if (iv->st.kind != kind || iv->first != sector || iv->id != id)
			continue;
		rs = container_of(iv, struct drbd_rs, iv);
		if (rs->pd == pd && rs->bytes == bytes)
			return rs;
	}
	return NULL;
}

/**
 * drbd_rs_work() - have something done for a request that may sleep
 * @rs: the request, locked
 * @run: does it, and drops a reference then
 *
 * Context: any.
 */
void drbd_rs_work(struct drbd_rs *rs, void (*run)(struct drbd_rs *rs))
{
	rs->refs++;
	rs->run = run;
	queue_work(wq, &rs->work);
}

static void feed_starved(struct drbd_peer_device *pd)
{
	struct drbd_resync *r = &pd->resync;
	struct drbd_rs *rs;

	lockdep_assert_held(&pd->dev->res->st.lock);
	while (r->pages < pd->conn->conf.max_buffers && !list_empty(&r->starved)) {
		rs = list_first_entry(&r->starved, struct drbd_rs, starved);
		list_del(&rs->starved);
		rs->pages = DIV_ROUND_UP(rs->bytes, PAGE_SIZE);
		r->pages += rs->pages;
		queue_work(wq, &rs->work);
	}
}

/**
 * drbd_rs_get_pages() - like drbd_rs_work(), once max-buffers allows pages for a request
 * @rs: the request, locked
 * @run: allocates them and reads the block
 *
 * The request waits, not the receiver: two receivers that wait for each other's senders would
 * deadlock. Pages come back when the disk and the sender are done, without help of the receiver.
 *
 * Context: any.
 */
void drbd_rs_get_pages(struct drbd_rs *rs, void (*run)(struct drbd_rs *rs))
{
	rs->refs++;
	rs->run = run;
	list_add_tail(&rs->starved, &rs->pd->resync.starved);
	feed_starved(rs->pd);
}

/**
 * drbd_rs_put_pages() - undo drbd_rs_get_pages(), unless that was done
 * @rs: the request, locked
 *
 * Context: any.
 */
void drbd_rs_put_pages(struct drbd_rs *rs)
{
	rs->pd->resync.pages -= rs->pages;
	rs->pages = 0;
	feed_starved(rs->pd);
}

/**
 * drbd_rs_too_many() - has a peer more requests here than a resync or a verify needs?
 * @pd: which peer, of which volume; locked
 *
 * Return: true if further ones have to be cancelled.
 */
bool drbd_rs_too_many(struct drbd_peer_device *pd)
{
	return pd->resync.requests >
	       EXTRA_REQUESTS + 2 * pd->conn->conf.max_buffers * (PAGE_SIZE / SZ_4K);
}

static int send_ack(struct drbd_connection *conn, struct drbd_job *job, bool cancel)
{
	struct drbd_rs *rs = container_of(job, struct drbd_rs, job);
	const union drbd_wire_body body = {
		.block = {
			.sector = rs->iv.first, .block_id = rs->iv.id, .blksize = rs->bytes,
		},
	};
	int rv = 0;

	if (!cancel)
		rv = drbd_send_packet(conn, rs->number, rs->pd->dev->volume, &body, NULL, 0);
	spin_lock_irq(&conn->res->st.lock);
	drbd_rs_put(rs);
	spin_unlock_irq(&conn->res->st.lock);
	return rv;
}

/**
 * drbd_rs_ack() - answer on the control stream
 * @rs: the request, locked
 * @number: of the packet
 *
 * Context: any.
 */
void drbd_rs_ack(struct drbd_rs *rs, u16 number)
{
	rs->number = number;
	rs->job.run = send_ack;
	if (drbd_acks_queue(rs->pd->conn, &rs->job))
		rs->refs++;
}

/**
 * drbd_rs_bits() - how many blocks of a request are out of sync?
 * @rs: the request
 *
 * Return: the number.
 */
u64 drbd_rs_bits(struct drbd_rs *rs)
{
	struct drbd_device *dev = rs->pd->dev;
	int slot = dev->uuids.slots[rs->pd->conn->node_id].bitmap_index;
	unsigned long irq;
	u64 bits = 0;

	spin_lock_irqsave(&dev->bm_lock, irq);
	if (dev->bm.layout.pages)
		bits = drbd_bm_count(&dev->bm, slot, drbd_bm_touched(&dev->bm.layout,
								     rs->iv.first, rs->bytes));
	spin_unlock_irqrestore(&dev->bm_lock, irq);
	return bits;
}

/**
 * drbd_rs_submit() - send the data of a request to the disk, or get it from there
 * @rs: the request, with a bio for its data
 * @opf: what to do
 * @done: called when it is done, with the request as private data; drops the reference
 *	to the disk
 *
 * Context: may sleep.
 *
 * Return: false if there is no disk any more, or the request is not for it.
 */
bool drbd_rs_submit(struct drbd_rs *rs, blk_opf_t opf, bio_end_io_t *done)
{
	struct drbd_device *dev = rs->pd->dev;
	struct bio *bio = rs->bio;

	if ((!op_is_write(opf) && !READ_ONCE(rs->pd->conn->out.up)) || !drbd_volume_get_disk(dev))
		return false;
	/* The error of a misaligned bio would be blamed on the disk. */
	if (!IS_ALIGNED(rs->iv.first << SECTOR_SHIFT | rs->bytes,
			bdev_logical_block_size(drbd_data_bdev(dev->backing)))) {
		drbd_volume_put_disk(dev);
		return false;
	}
	atomic64_add(rs->bytes >> SECTOR_SHIFT, &dev->resync_sectors[op_is_write(opf)]);
	bio_set_dev(bio, drbd_data_bdev(dev->backing));
	bio->bi_iter.bi_sector = rs->iv.first;
	bio->bi_opf = opf;
	bio->bi_end_io = done;
	bio->bi_private = rs;
	drbd_payload_submit(dev, op_is_write(opf) ? DRBD_FAULT_RESYNC_WRITE :
						    DRBD_FAULT_RESYNC_READ, bio);
	return true;
}

/**
 * drbd_rs_throttled() - has a request to wait, because applications are busy?
 * @pd: with which peer, of which volume; locked
 *
 * They are if they read or write the backing device, on this node or from a peer.
 *
 * Context: any.
 *
 * Return: whether it has to.
 */
bool drbd_rs_throttled(struct drbd_peer_device *pd)
{
	struct drbd_resync *r = &pd->resync;
	struct drbd_device *dev = pd->dev;
	struct drbd_progress_report report;
	struct drbd_resync_load load;
	bool verify = r->verify.running;
	u8 shift = dev->bm.layout.shift;
	u64 left;

	if (!pd->conf.c_min_rate || !shift)
		return false;
	left = verify ? r->verify.v.left :
			drbd_progress_left(&r->progress,
					   drbd_volume_out_of_sync(dev, pd->conn->node_id));
	drbd_progress_report(&r->progress, left, drbd_resync_now_ms(), shift, &report);
	load = (struct drbd_resync_load) {
		.events = dev->sectors[READ] + dev->sectors[WRITE],
		.al_active = dev->in_flight[WRITE],
		.done = report.db1 >> (shift - SECTOR_SHIFT),
		.seconds = div_u64(report.dt1, MSEC_PER_SEC),
		.shift = shift,
	};
	return drbd_resync_throttle(pd->conf.c_min_rate, &load, &dev->busy_at);
}

/* With a reference, that what follows gets. */
static void was_read(struct drbd_rs *rs, bool failed)
{
	struct drbd_states *st = &rs->pd->dev->res->st;
	unsigned long irq;

	spin_lock_irqsave(&st->lock, irq);
	rs->failed = failed;
	drbd_rs_work(rs, rs->then);
	drbd_rs_put(rs);
	spin_unlock_irqrestore(&st->lock, irq);
}

static void read_done(struct bio *bio)
{
	struct drbd_rs *rs = bio->bi_private;
	struct drbd_device *dev = rs->pd->dev;
	bool failed = bio->bi_status;

	if (failed) {
		drbd_err_ratelimited(dev, "cannot read a block to compare at sector %llu: %d\n",
				     rs->iv.first, blk_status_to_errno(bio->bi_status));
		drbd_rs_disk_error(dev);
	}
	was_read(rs, failed);
	drbd_volume_put_disk(dev);
}

static void read_block(struct drbd_rs *rs)
{
	rs->bio = drbd_payload_alloc(rs->bytes);
	if (!drbd_rs_submit(rs, REQ_OP_READ, read_done))
		was_read(rs, true);
}

/**
 * drbd_rs_read() - read the block of a request, to look at it
 * @rs: the request, locked
 * @then: called when &drbd_rs.bio has it, or &drbd_rs.failed is set; may sleep, frees the
 *	bio, calls drbd_rs_put_pages(), and drops a reference then
 *
 * Context: any.
 */
void drbd_rs_read(struct drbd_rs *rs, void (*then)(struct drbd_rs *rs))
{
	rs->then = then;
	drbd_rs_get_pages(rs, read_block);
}

/**
 * drbd_rs_disk_error() - the disk failed a request
 * @dev: the device, with a reference to its disk; not locked
 *
 * Context: any.
 */
void drbd_rs_disk_error(struct drbd_device *dev)
{
	if (READ_ONCE(dev->disk_conf.on_io_error) != DRBD_IO_ERROR_PASS_ON)
		drbd_volume_disk_error(dev);
}

/**
 * drbd_rs_take_dagtag() - up to which writes has a peer to wait with a request?
 * @pd: the peer device, its resource locked
 * @want: gets the answer
 *
 * Return: false if that cannot be told, since two Primaries write.
 */
bool drbd_rs_take_dagtag(struct drbd_peer_device *pd, struct drbd_resync_dagtag *want)
{
	struct drbd_resource *res = pd->dev->res;
	const struct drbd_state *s = &res->st.s;
	u64 dagtags[DRBD_NODES] = {}, primaries = 0, own = 0;
	int device = drbd_states_dev(&res->st, pd->dev->volume);
	int source = drbd_states_conn(&res->st, pd->conn->node_id);
	unsigned int c;

	if (device >= 0 && source >= 0 &&
	    drbd_state_source_follows(s, device, source, DRBD_OLD))
		own = drbd_dagtag_to_flush(&res->dagtag);

	for (c = 0; c < s->nconn; c++) {
		const struct drbd_state_conn *sc = &s->conn[c];
		struct drbd_connection *conn = xa_load(&res->connections, sc->node_id);

		if (!conn || sc->old.cstate != DRBD_C_CONNECTED)
			continue;
		if (sc->old.peer_role == DRBD_ROLE_PRIMARY)
			primaries |= drbd_node_mask(sc->node_id);
		if (conn->in.dagtag.fresh)
			dagtags[sc->node_id] = conn->in.dagtag.last;
	}
	return !drbd_resync_take_dagtag(res->node_id, s->old.role == DRBD_ROLE_PRIMARY, own,
					primaries, dagtags, want);
}

/**
 * drbd_rs_dagtag_waits() - has a request of a peer to wait for writes of a third node?
 * @res: the resource, locked
 * @want: for which ones
 *
 * Return: whether it has.
 */
bool drbd_rs_dagtag_waits(struct drbd_resource *res, const struct drbd_resync_dagtag *want)
{
	struct drbd_connection *conn = NULL;
	int c = drbd_states_conn(&res->st, want->node);

	if (c >= 0 && res->st.s.conn[c].old.cstate == DRBD_C_CONNECTED)
		conn = xa_load(&res->connections, want->node);
	return drbd_resync_wait_dagtag(want, res->node_id, conn, conn ? conn->in.dagtag.last : 0);
}
