// SPDX-License-Identifier: GPL-2.0-only
/*
 * Serving reads for peers (P_DATA_REQUEST)
 *
 * The receiver submits the read and the sender sends the reply. Only an
 * UpToDate disk serves reads; after P_NEG_DREPLY the peer tries another node.
 */

#include <linux/blkdev.h>
#include <linux/mempool.h>

#include "../meta/meta.h"
#include "../net/net.h"
#include "../state/log.h"
#include "../state/trace.h"
#include "io.h"

#define POOL_READS	32

/* The receiver waits at this many reads; far above the default max-io-depth. */
#define MAX_READS	65536

struct drbd_peer_read {
	struct drbd_send_work job;	/* also links &drbd_incoming.starved */
	struct work_struct work;	/* submits it after waiting there */
	refcount_t refs;		/* the connection, and @work */
	struct drbd_peer_device *pd;
	struct bio *bio;
	u64 id;				/* the peer's block_id */
	u64 sector;
	u32 bytes;
	bool failed;
};

static mempool_t *read_pool;
static struct workqueue_struct *read_wq;

int drbd_peer_read_init(void)
{
	read_pool = mempool_create_kmalloc_pool(POOL_READS,
						sizeof(struct drbd_peer_read));
	if (read_pool)
		read_wq = alloc_workqueue("drbd_read",
					  WQ_UNBOUND | WQ_MEM_RECLAIM, 0);
	if (read_wq)
		return 0;
	mempool_destroy(read_pool);
	return -ENOMEM;
}

void drbd_peer_read_exit(void)
{
	destroy_workqueue(read_wq);
	mempool_destroy(read_pool);
}

static void drbd_peer_read_put(struct drbd_peer_read *rd)
{
	if (refcount_dec_and_test(&rd->refs))
		mempool_free(rd, read_pool);
}

static void drbd_peer_read_done(struct drbd_peer_read *rd)
{
	struct drbd_peer_device *pd = rd->pd;
	struct drbd_incoming *in = &pd->conn->in;
	struct drbd_peer_read *next;

	pd->in.unacked--;
	in->read_pages -= DIV_ROUND_UP(rd->bytes, PAGE_SIZE);
	while (in->read_pages < pd->conn->conf.max_buffers &&
	       !list_empty(&in->starved)) {
		next = list_first_entry(&in->starved, struct drbd_peer_read,
					job.entry);
		list_del_init(&next->job.entry);
		in->read_pages += DIV_ROUND_UP(next->bytes, PAGE_SIZE);
		queue_work(read_wq, &next->work);
	}
	drbd_device_request_done(pd->dev);
}

static void drbd_peer_read_send_reply(struct drbd_peer_read *rd)
{
	struct drbd_connection *conn = rd->pd->conn;
	const union drbd_wire_body body = {
		.data = { .sector = rd->sector, .block_id = rd->id },
	};

	if (rd->failed)
		drbd_send_neg_ack(rd->pd, DRBD_P_NEG_DREPLY, rd->sector, rd->id,
				  rd->bytes);
	else
		drbd_send_block(conn, DRBD_P_DATA_REPLY, rd->pd->dev->volume,
				&body, rd->bio, rd->bytes,
				drbd_payload_send_flags(rd->bio));
}

static void drbd_peer_read_reply_job(struct drbd_connection *conn,
				     struct drbd_send_work *job, bool cancel)
{
	struct drbd_peer_read *rd =
		container_of(job, struct drbd_peer_read, job);

	if (!cancel) {
		trace_drbd_peer_request_ack(rd->pd, rd->id, rd->sector,
					    rd->bytes,
					    rd->failed ? DRBD_P_NEG_DREPLY :
					    DRBD_P_DATA_REPLY);
		drbd_peer_read_send_reply(rd);
	}
	if (rd->bio)
		drbd_payload_free(rd->bio);
	spin_lock_irq(&conn->res->st.lock);
	if (!cancel && !rd->failed)
		rd->pd->sent += rd->bytes >> SECTOR_SHIFT;
	drbd_peer_read_done(rd);
	spin_unlock_irq(&conn->res->st.lock);
	drbd_peer_read_put(rd);
}

/* A read that has a bio also holds a disk reference. */
static void drbd_peer_read_queue_reply(struct drbd_peer_read *rd)
{
	struct drbd_connection *conn = rd->pd->conn;
	struct drbd_device *dev = rd->pd->dev;
	struct bio *bio = rd->bio;
	unsigned long irq;
	bool queued;

	spin_lock_irqsave(&conn->res->st.lock, irq);
	if (!rd->failed)
		dev->sectors[READ] += rd->bytes >> SECTOR_SHIFT;
	if (bio)
		drbd_put_ldev(dev);
	queued = drbd_sender_queue(conn, &rd->job);
	if (!queued)
		drbd_peer_read_done(rd);
	if (!--conn->in.reads || conn->in.reads == MAX_READS - 1)
		wake_up_all(&conn->res->st.wait);
	spin_unlock_irqrestore(&conn->res->st.lock, irq);
	if (queued)
		return;
	if (bio)
		drbd_payload_free(bio);
	drbd_peer_read_put(rd);
}

static void drbd_peer_read_endio(struct bio *bio)
{
	struct drbd_peer_read *rd = bio->bi_private;
	struct drbd_peer_device *pd = rd->pd;
	struct drbd_device *dev = pd->dev;

	rd->failed = bio->bi_status;
	trace_drbd_peer_request_complete(pd, rd->id, rd->sector, rd->bytes,
					 blk_status_to_errno(bio->bi_status));
	if (rd->failed) {
		drbd_err_ratelimited(rd->pd, "peer read failed: %llus +%u: %d\n",
				     rd->sector, rd->bytes,
				     blk_status_to_errno(bio->bi_status));
		drbd_handle_io_error(dev);
		scoped_guard(spinlock_irqsave, &dev->res->st.lock)
			drbd_mark_unreadable(dev, rd->sector, rd->bytes);
	}
	drbd_peer_read_queue_reply(rd);
}

/* The caller's disk reference passes to the bio. */
static void drbd_peer_read_submit(struct drbd_peer_read *rd, bool async)
{
	struct bio *bio = drbd_payload_alloc(rd->bytes);
	struct drbd_peer_device *pd = rd->pd;

	rd->bio = bio;
	bio_set_dev(bio, drbd_data_bdev(pd->dev->backing));
	bio->bi_iter.bi_sector = rd->sector;
	bio->bi_opf = REQ_OP_READ;
	bio->bi_private = rd;
	bio->bi_end_io = drbd_peer_read_endio;
	trace_drbd_peer_request_submit(pd, REQ_OP_READ, rd->id, rd->sector,
				       rd->bytes);
	drbd_payload_submit(pd->dev, DRBD_FAULT_READ, bio, async);
}

/* Get a disk reference if the disk is UpToDate, and a reply can be sent. */
static bool drbd_peer_read_get_ldev(struct drbd_peer_device *pd)
{
	guard(spinlock_irq)(&pd->dev->res->st.lock);
	return pd->conn->out.up &&
	       drbd_req_disk(pd->dev) == DRBD_D_UP_TO_DATE &&
	       drbd_get_ldev(pd->dev);
}

static void drbd_peer_read_submit_work(struct work_struct *work)
{
	struct drbd_peer_read *rd =
		container_of(work, struct drbd_peer_read, work);

	/*
	 * If the disk hangs, @rd completes early. Keep its memory, or the next
	 * work item at that address would wait for this one to return.
	 */
	refcount_inc(&rd->refs);
	rd->failed = !drbd_peer_read_get_ldev(rd->pd);
	if (rd->failed)
		drbd_peer_read_queue_reply(rd);
	else
		drbd_peer_read_submit(rd, true);
	drbd_peer_read_put(rd);
}

/*
 * Consumes a disk reference. Beyond max-buffers, the read waits rather than the
 * receiver: two receivers waiting for each other's senders would deadlock.
 */
static void drbd_peer_read_start(struct drbd_peer_device *pd,
				 const struct drbd_wire_block *w)
{
	struct drbd_peer_read *rd = mempool_alloc(read_pool, GFP_NOIO);
	struct drbd_incoming *in = &pd->conn->in;
	bool starved;

	trace_drbd_peer_request_receive(pd, REQ_OP_READ, w->block_id, w->sector,
					w->blksize);
	*rd = (struct drbd_peer_read) {
		.job.run = drbd_peer_read_reply_job, .pd = pd,
		.id = w->block_id, .sector = w->sector, .bytes = w->blksize,
		.refs = REFCOUNT_INIT(1),
	};
	INIT_WORK(&rd->work, drbd_peer_read_submit_work);
	spin_lock_irq(&pd->conn->res->st.lock);
	pd->dev->requests++;
	pd->in.unacked++;
	in->reads++;
	starved = in->read_pages >= pd->conn->conf.max_buffers;
	if (starved)
		list_add_tail(&rd->job.entry, &in->starved);
	else
		in->read_pages += DIV_ROUND_UP(rd->bytes, PAGE_SIZE);
	spin_unlock_irq(&pd->conn->res->st.lock);
	if (starved)
		drbd_put_ldev(pd->dev);
	else
		drbd_peer_read_submit(rd, false);
}

/* Is a write that overlaps @w, and had arrived by @time, not on disk yet? */
static bool drbd_async_write_pending(struct drbd_device *dev,
				     const struct drbd_wire_block *w, u64 time)
{
	u64 end = w->sector + (w->blksize >> SECTOR_SHIFT);
	struct drbd_connection *conn;
	struct drbd_peer_req *req;
	unsigned long node;

	guard(spinlock_irq)(&dev->res->st.lock);
	xa_for_each(&dev->res->connections, node, conn) {
		if (conn->conf.wire_protocol == DRBD_PROTOCOL_C)
			continue;
		list_for_each_entry(req, &conn->in.order, order) {
			if (req->stage == DRBD_PEER_REQ_WAIT_PEER_ACK ||
			    req->pd->dev != dev ||
			    time_after64(req->begun, time))
				continue;
			if (req->sector < end &&
			    req->sector + (req->bytes >> SECTOR_SHIFT) > w->sector)
				return true;
		}
	}
	return false;
}

/*
 * With protocols A and B, a write completes before it is on our disk. A
 * Secondary that has lost the Primary can open the device right away, and must
 * not read past such a write. Returns false if it is still pending after
 * ping-timeout.
 */
static bool drbd_peer_read_await_writes(struct drbd_peer_device *pd,
					const struct drbd_wire_block *w)
{
	long timeout = READ_ONCE(pd->conn->conf.ping_timeo) * HZ / 10;
	struct drbd_device *dev = pd->dev;
	u64 now = get_jiffies_64();

	if (READ_ONCE(pd->state.role) == DRBD_ROLE_PRIMARY)
		return true;
	return wait_event_idle_timeout(dev->res->st.wait,
				       !drbd_async_write_pending(dev, w, now),
				       timeout);
}

/* Handle P_DATA_REQUEST. An error drops the connection. */
int drbd_got_data_request(struct drbd_connection *conn,
			  struct drbd_peer_device *pd, struct drbd_packet *p)
{
	const struct drbd_wire_block *w = &p->body.block;
	u64 end = w->sector + (w->blksize >> SECTOR_SHIFT);
	struct drbd_states *st = &conn->res->st;
	u64 size;

	/*
	 * Serve a read that has crossed a shrink, unless the backing device has
	 * shrunk too. After P_NEG_DREPLY, the peer might retry it forever.
	 */
	if (end > READ_ONCE(pd->dev->former_size) &&
	    drbd_check_packet_range(pd, p, w->sector, w->blksize))
		return -EPROTO;
	wait_event_idle(st->wait, READ_ONCE(conn->in.reads) < MAX_READS);
	if (drbd_conn_cstate(conn) == DRBD_C_CONNECTING ||
	    !drbd_peer_read_await_writes(pd, w) ||
	    !drbd_peer_read_get_ldev(pd))
		return drbd_send_neg_ack(pd, DRBD_P_NEG_DREPLY, w->sector,
					 w->block_id, w->blksize);
	size = bdev_nr_sectors(drbd_data_bdev(pd->dev->backing));
	/* If the disk lacks a part of the volume, that is a disk error. */
	if (end > size && end > get_capacity(pd->dev->disk)) {
		drbd_err(pd, "%s: bad range %llu +%u, backing device size is %llu\n",
			 p->kind->name, w->sector, w->blksize, size);
	} else if (!drbd_check_packet_aligned(pd, p, w->sector, w->blksize)) {
		drbd_peer_read_start(pd, w);
		return 0;
	}
	drbd_put_ldev(pd->dev);
	return -EPROTO;
}
