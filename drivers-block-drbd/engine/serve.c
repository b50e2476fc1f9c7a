// SPDX-License-Identifier: GPL-2.0-only
/*
 * Serving reads for peers (P_DATA_REQUEST)
 */

#include <linux/mempool.h>

#include "../report/trace.h"
#include "faults.h"
#include "incoming.h"
#include "packets.h"
#include "payload.h"
#include "request.h"
#include "volume.h"

/* Reserved read requests */
#define POOL_READS	32

/* The receiver waits at this many reads; far above the default max-io-depth. */
#define MAX_READS	65536

/**
 * struct serve - a read request from a peer
 * @job: sends the reply; before that, its entry may be in
 *   &drbd_incoming.starved
 * @work: submits it after it has waited there
 * @pd: peer device
 * @bio: the data
 * @id: the peer's block_id
 * @sector: start sector
 * @bytes: size
 * @failed: the read failed
 */
struct serve {
	struct drbd_job job;
	struct work_struct work;
	struct drbd_peer_device *pd;
	struct bio *bio;
	u64 id;
	u64 sector;
	u32 bytes;
	bool failed;
};

static struct kmem_cache *cache;
static mempool_t *pool;
static struct workqueue_struct *wq;

int drbd_serve_init(void)
{
	cache = KMEM_CACHE(serve, 0);
	if (!cache)
		return -ENOMEM;
	pool = mempool_create_slab_pool(POOL_READS, cache);
	if (pool)
		wq = alloc_workqueue("drbd_read", WQ_UNBOUND | WQ_MEM_RECLAIM, 0);
	if (wq)
		return 0;
	mempool_destroy(pool);
	kmem_cache_destroy(cache);
	return -ENOMEM;
}

void drbd_serve_exit(void)
{
	destroy_workqueue(wq);
	mempool_destroy(pool);
	kmem_cache_destroy(cache);
}

static void served(struct serve *s)
{
	struct drbd_peer_device *pd = s->pd;
	struct drbd_incoming *in = &pd->conn->in;
	struct serve *next;

	lockdep_assert_held(&s->pd->dev->res->st.lock);

	pd->in.unacked--;
	in->read_pages -= DIV_ROUND_UP(s->bytes, PAGE_SIZE);
	while (in->read_pages < pd->conn->conf.max_buffers && !list_empty(&in->starved)) {
		next = list_first_entry(&in->starved, struct serve, job.entry);
		list_del_init(&next->job.entry);
		in->read_pages += DIV_ROUND_UP(next->bytes, PAGE_SIZE);
		queue_work(wq, &next->work);
	}
	drbd_device_request_done(pd->dev);
}

static int send_answer(struct serve *s)
{
	struct drbd_connection *conn = s->pd->conn;
	union drbd_wire_body body = {};

	if (!s->failed) {
		body.data.sector = s->sector;
		body.data.block_id = s->id;
		drbd_payload_rewind(s->bio, s->sector, s->bytes);
		return drbd_send_block(conn, DRBD_P_DATA_REPLY, s->pd->dev->volume, &body, s->bio,
				       s->bytes, DRBD_SEND_ZEROCOPY);
	}
	body.block.sector = s->sector;
	body.block.block_id = s->id;
	body.block.blksize = s->bytes;
	body.block.seq_num = drbd_next_seq(s->pd);
	return drbd_send_packet(conn, DRBD_P_NEG_DREPLY, s->pd->dev->volume, &body, NULL, 0);
}

static int answer(struct drbd_connection *conn, struct drbd_job *job, bool cancel)
{
	struct serve *s = container_of(job, struct serve, job);
	int rv = 0;

	if (!cancel) {
		trace_drbd_peer_request_ack(s->pd, s->id, s->sector, s->bytes,
					    s->failed ? DRBD_P_NEG_DREPLY : DRBD_P_DATA_REPLY);
		rv = send_answer(s);
	}
	if (s->bio)
		drbd_payload_free(s->bio);
	spin_lock_irq(&conn->res->st.lock);
	if (!cancel && !s->failed)
		s->pd->sent += s->bytes >> SECTOR_SHIFT;
	served(s);
	spin_unlock_irq(&conn->res->st.lock);
	mempool_free(s, pool);
	return rv;
}

/* A read that has a bio also holds a disk reference. */
static void queue_answer(struct serve *s)
{
	struct drbd_connection *conn = s->pd->conn;
	struct drbd_device *dev = s->pd->dev;
	struct bio *bio = s->bio;
	unsigned long irq;
	bool queued;

	spin_lock_irqsave(&conn->res->st.lock, irq);
	if (!s->failed)
		dev->sectors[READ] += s->bytes >> SECTOR_SHIFT;
	if (bio)
		drbd_volume_put_disk(dev);
	queued = drbd_sender_queue(conn, &s->job);
	if (!queued)
		served(s);
	if (!--conn->in.reads || conn->in.reads == MAX_READS - 1)
		wake_up_all(&conn->res->st.wait);
	spin_unlock_irqrestore(&conn->res->st.lock, irq);
	if (queued)
		return;
	if (bio)
		drbd_payload_free(bio);
	mempool_free(s, pool);
}

static void read_done(struct bio *bio)
{
	struct serve *s = bio->bi_private;
	struct drbd_peer_device *pd = s->pd;
	struct drbd_device *dev = pd->dev;

	s->failed = bio->bi_status;
	trace_drbd_peer_request_complete(pd, s->id, s->sector, s->bytes,
					 blk_status_to_errno(bio->bi_status));
	if (s->failed) {
		drbd_err_ratelimited(s->pd, "read for the peer failed: %llus +%u: %d\n",
				     s->sector, s->bytes, blk_status_to_errno(bio->bi_status));
		/* If the disk stays attached, only the bitmap records this. */
		drbd_bits_change(dev, U32_MAX, 0, s->sector, s->bytes);
		drbd_volume_io_error(dev);
	}
	queue_answer(s);
}

static void refuse(struct drbd_peer_device *pd, const struct drbd_wire_block *w)
{
	struct drbd_peer_reply *reply = drbd_reply_alloc(DRBD_P_NEG_DREPLY, pd, GFP_NOIO);

	reply->numbered = true;
	reply->body.block.sector = w->sector;
	reply->body.block.block_id = w->block_id;
	reply->body.block.blksize = w->blksize;
	spin_lock_irq(&pd->conn->res->st.lock);
	drbd_reply_queue(pd->conn, reply);
	spin_unlock_irq(&pd->conn->res->st.lock);
}

/* The caller's disk reference passes to the bio. */
static void submit(struct serve *s)
{
	struct bio *bio = drbd_payload_alloc(s->bytes);
	struct drbd_peer_device *pd = s->pd;

	s->bio = bio;
	bio_set_dev(bio, drbd_data_bdev(pd->dev->backing));
	bio->bi_iter.bi_sector = s->sector;
	bio->bi_opf = REQ_OP_READ;
	bio->bi_private = s;
	bio->bi_end_io = read_done;
	trace_drbd_peer_request_submit(pd, REQ_OP_READ, s->id, s->sector, s->bytes);
	drbd_payload_submit(pd->dev, DRBD_FAULT_READ, bio);
}

static void submit_starved(struct work_struct *work)
{
	struct serve *s = container_of(work, struct serve, work);
	struct drbd_device *dev = s->pd->dev;
	bool disk = drbd_volume_get_disk(dev);

	spin_lock_irq(&dev->res->st.lock);
	s->failed = !disk || !s->pd->conn->out.up || drbd_req_disk(dev) != DRBD_D_UP_TO_DATE;
	spin_unlock_irq(&dev->res->st.lock);
	if (!s->failed) {
		submit(s);
		return;
	}
	if (disk)
		drbd_volume_put_disk(dev);
	queue_answer(s);
}

/*
 * Consumes a disk reference. Beyond max-buffers, the read waits rather than the
 * receiver: two receivers waiting for each other's senders would deadlock.
 */
static void admit(struct drbd_peer_device *pd, const struct drbd_wire_block *w)
{
	struct serve *s = mempool_alloc(pool, GFP_NOIO);
	struct drbd_incoming *in = &pd->conn->in;
	bool starved;

	trace_drbd_peer_request_receive(pd, REQ_OP_READ, w->block_id, w->sector, w->blksize);
	*s = (struct serve) {
		.job = { .run = answer }, .pd = pd, .id = w->block_id,
		.sector = w->sector, .bytes = w->blksize,
	};
	INIT_WORK(&s->work, submit_starved);
	spin_lock_irq(&pd->conn->res->st.lock);
	pd->dev->requests++;
	pd->in.unacked++;
	in->reads++;
	starved = in->read_pages >= pd->conn->conf.max_buffers;
	if (starved)
		list_add_tail(&s->job.entry, &in->starved);
	else
		in->read_pages += DIV_ROUND_UP(s->bytes, PAGE_SIZE);
	spin_unlock_irq(&pd->conn->res->st.lock);
	if (starved)
		drbd_volume_put_disk(pd->dev);
	else
		submit(s);
}

/* Handle P_DATA_REQUEST. An error drops the connection. */
int drbd_got_data_request(struct drbd_connection *conn, struct drbd_peer_device *pd,
			  const struct drbd_packet *p)
{
	const struct drbd_wire_block *w = &p->body.block;
	struct drbd_device *dev = pd->dev;
	struct drbd_states *st = &dev->res->st;
	enum drbd_repl repl = DRBD_R_OFF;
	struct drbd_state_pd *sp;
	bool disk, usable = false;

	if (drbd_incoming_range(conn, pd, p, w->sector, w->blksize))
		return -EPROTO;
	wait_event_idle(st->wait, READ_ONCE(conn->in.reads) < MAX_READS);
	disk = drbd_conn_cstate(conn) != DRBD_C_CONNECTING && drbd_volume_get_disk(dev);
	spin_lock_irq(&st->lock);
	sp = drbd_states_pd(st, conn->node_id, dev->volume);
	if (sp) {
		repl = sp->old.repl;
		usable = disk &&
			 st->s.dev[drbd_states_dev(st, dev->volume)].old.disk == DRBD_D_UP_TO_DATE;
	}
	spin_unlock_irq(&st->lock);
	if (disk && (!usable || repl == DRBD_R_AHEAD))
		drbd_volume_put_disk(dev);
	if (repl == DRBD_R_AHEAD) {
		drbd_err(pd, "%s while this node is Ahead\n", p->kind->name);
		return -EPROTO;
	}
	if (usable)
		admit(pd, w);
	else
		refuse(pd, w);
	return 0;
}
