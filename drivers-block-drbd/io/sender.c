// SPDX-License-Identifier: GPL-2.0-only
/*
 * Per-connection sender
 *
 * A thread sends on the data stream: first the backlog, then queued jobs and
 * the transfer log in turns. A separate work item sends acks on the control
 * stream. It must not wait for the thread, because the peer may need acks
 * before it accepts more data.
 *
 * Requests that fit into the socket buffer are sent in batches. As that does
 * not wait for the peer, a submitter may do it instead of waking the thread.
 */

#include <linux/moduleparam.h>
#include <linux/net.h>
#include <linux/sizes.h>
#include <linux/slab.h>

#include "../net/net.h"
#include "../proto/packet_table.h"
#include "../state/log.h"
#include "../state/trace.h"
#include "io.h"

/* Requests that are taken from the transfer log at once */
#define SEND_BATCH	32
/* How much socket buffer a submitter fills, and for how many peers */
#define INLINE_SPACE	SZ_512K
#define INLINE_PEERS	2
/* How much of the log is sent between two jobs: as much as the largest job */
#define LOG_TURN_BYTES	SZ_1M

static bool disable_sendpage;
module_param(disable_sendpage, bool, 0644);
MODULE_PARM_DESC(disable_sendpage,
		 "Copy block data to the socket instead of passing its pages");

/* What to send for one request; sampled under the state lock. */
struct drbd_send_entry {
	struct drbd_req *req;
	struct drbd_peer_device *pd;
	enum drbd_epoch_entry kind;
	bool barrier;	/* send P_BARRIER first */
	u32 barrier_nr;
	bool dagtag;	/* send P_DAGTAG first */
	bool state;	/* send P_STATE first */
	bool out_of_sync; /* for DRBD_EPOCH_OUT_OF_SYNC: do send the packet */
	bool more;	/* another packet follows at once */
	struct drbd_wire_write write;
	int error;
};

/*
 * TCP transmits all full segments at the end of each call, MSG_MORE or not. So
 * packets are gathered while the data stream is locked, and sent in one call.
 */
struct drbd_send_batch {
	/* protected by &drbd_outgoing.sending */
	struct drbd_send_entry entry[SEND_BATCH];
	struct bio_vec vec[3 * SEND_BATCH];
	unsigned int vecs;
	size_t bytes;
	unsigned int flags;	/* for all of @vec */
	struct page *headers;	/* append-only, as the socket may refer to it */
	unsigned int used;	/* bytes of @headers */
};

/* Returns false if the packet cannot be added to the batch. */
static bool drbd_gather_packet(struct drbd_send_batch *b, const void *header,
			       u32 len, struct bio *bio, unsigned int flags)
{
	unsigned int n = b->vecs + 1;
	struct bvec_iter iter;
	struct bio_vec bv;

	if (!b->vecs && (!b->headers || b->used + len > PAGE_SIZE)) {
		if (b->headers)
			put_page(b->headers);
		b->headers = alloc_page(GFP_NOWAIT);
		b->used = 0;
	}
	if (!b->headers || b->used + len > PAGE_SIZE || n > ARRAY_SIZE(b->vec))
		return false;
	if (bio) {
		bio_for_each_bvec(bv, bio, iter) {
			if (n == ARRAY_SIZE(b->vec))
				return false;
			if (!drbd_bvec_may_splice(&bv))
				flags &= ~DRBD_SEND_ZEROCOPY;
			b->vec[n++] = bv;
		}
		b->bytes += bio->bi_iter.bi_size;
	} else {
		flags |= DRBD_SEND_ZEROCOPY;
	}
	/* If one payload has to be copied, all are. */
	if (b->vecs && !(b->flags & DRBD_SEND_ZEROCOPY))
		flags &= ~DRBD_SEND_ZEROCOPY;
	memcpy(page_address(b->headers) + b->used, header, len);
	bvec_set_page(&b->vec[b->vecs], b->headers, len, b->used);
	b->used += len;
	b->bytes += len;
	b->vecs = n;
	b->flags = flags;
	return true;
}

static int drbd_send_gathered(struct drbd_connection *conn, unsigned int flags)
{
	struct drbd_send_batch *b = conn->out.batch;
	struct iov_iter from;

	if (!b->vecs)
		return 0;
	iov_iter_bvec(&from, ITER_SOURCE, b->vec, b->vecs, b->bytes);
	b->vecs = 0;
	b->bytes = 0;
	return drbd_transport_send(conn->transport, DRBD_DATA_STREAM, &from,
				   b->flags | flags);
}

/* Send the gathered packets, and unlock the data stream. */
static int drbd_send_flush_unlock(struct drbd_connection *conn)
{
	int rv = drbd_send_gathered(conn, 0);

	drbd_transport_send_end(conn->transport, DRBD_DATA_STREAM);
	return drbd_send_result(conn, rv);
}

/*
 * drbd_send_block() with the data stream locked. @bio may be NULL; otherwise it
 * is in use until drbd_send_flush_unlock().
 */
static int __drbd_send_block(struct drbd_connection *conn, u32 number,
			     int volume, const union drbd_wire_body *body,
			     struct bio *bio, u32 bytes, unsigned int flags)
{
	u8 buf[DRBD_WIRE_MAX_HEADER + DRBD_WIRE_MAX_FIXED +
	       DRBD_WIRE_MAX_DIGEST];
	struct crypto_shash *tfm = bio ? conn->out.integrity : NULL;
	u32 digest = tfm ? crypto_shash_digestsize(tfm) : 0;
	struct drbd_wire_link link = conn->link;
	struct drbd_transport *tr = conn->transport;
	int len, rv;

	/* The two directions may use different digest sizes. */
	link.data_digest = digest;
	len = drbd_encode_packet(conn, &link, number, volume, body,
				 digest + bytes, buf);
	if (len < 0) {
		drbd_conn_lost(conn, DRBD_C_PROTOCOL_ERROR);
		return -EPROTO;
	}
	/* Digested data must not change before it is sent: no zero copy. */
	if (digest || READ_ONCE(disable_sendpage))
		flags &= ~DRBD_SEND_ZEROCOPY;
	if (digest && drbd_integrity_digest_tx(conn, bio, buf + len))
		return -EIO;
	if (!digest &&
	    drbd_gather_packet(conn->out.batch, buf, len, bytes ? bio : NULL,
			       flags))
		return 0;
	rv = drbd_send_gathered(conn, DRBD_SEND_MORE) ?:
	     drbd_transport_send_buf(tr, DRBD_DATA_STREAM, buf, len + digest,
				     bytes ? DRBD_SEND_MORE : 0);
	if (!rv && bytes)
		rv = drbd_transport_send_bio(tr, bio, flags);
	if (!rv && digest)
		drbd_integrity_recheck_tx(conn, bio, buf + len);
	return drbd_send_result(conn, rv);
}

/*
 * Send a packet with @bio as payload. With DRBD_SEND_ZEROCOPY the payload must
 * not change until it is acknowledged. An error tears the connection down.
 */
int drbd_send_block(struct drbd_connection *conn, u32 number, int volume,
		    const union drbd_wire_body *body, struct bio *bio,
		    u32 bytes, unsigned int flags)
{
	int rv;

	drbd_send_begin(conn);
	rv = __drbd_send_block(conn, number, volume, body, bio, bytes, flags);
	return drbd_send_flush_unlock(conn) ?: rv;
}

static int drbd_send_barrier(struct drbd_connection *conn, u32 nr,
			     unsigned int flags)
{
	const union drbd_wire_body body = { .barrier = { .barrier = nr } };

	return __drbd_send_block(conn, DRBD_P_BARRIER, DRBD_NO_VOLUME, &body,
				 NULL, 0, flags);
}

static int drbd_send_dagtag(struct drbd_connection *conn, u64 dagtag,
			    unsigned int flags)
{
	const union drbd_wire_body body = { .dagtag = { .dagtag = dagtag } };

	if (drbd_conn_is_84(conn))
		return 0;
	return __drbd_send_block(conn, DRBD_P_DAGTAG, DRBD_NO_VOLUME, &body,
				 NULL, 0, flags);
}

/* Use the protocol that was in effect when the write was queued. */
static struct drbd_wire_write drbd_req_wire_write(const struct drbd_req *req,
						  u16 net, enum drbd_repl repl)
{
	return (struct drbd_wire_write) {
		.discard = (req->op & REQ_OP_MASK) == REQ_OP_DISCARD,
		.zeroes = (req->op & REQ_OP_MASK) == REQ_OP_WRITE_ZEROES,
		.no_unmap = req->op & REQ_NOUNMAP,
		.sync = req->op & REQ_SYNC,
		.fua = req->op & REQ_FUA,
		.preflush = req->op & REQ_PREFLUSH,
		.protocol = net & DRBD_REQ_EXP_WRITE_ACK ? DRBD_PROTOCOL_C :
			    net & DRBD_REQ_EXP_RECV_ACK ? DRBD_PROTOCOL_B :
			    DRBD_PROTOCOL_A,
		.syncing = drbd_repl_in_resync(repl),
	};
}

static struct drbd_req *drbd_sender_peek(struct drbd_connection *conn)
{
	struct drbd_outgoing *out = &conn->out;

	while (out->next &&
	       !(out->next->r.net[conn->node_id] & DRBD_REQ_NET_QUEUED))
		out->next = drbd_log_next(out->next);
	return out->next;
}

/*
 * The peer does not get the write that ends at @dagtag. If it gets those of
 * another volume, resync requests may wait there for that position, so have the
 * idle sender send P_DAGTAG.
 */
void drbd_sender_skip_write(struct drbd_connection *conn, u64 dagtag)
{
	u64 node = drbd_node_mask(conn->node_id);

	lockdep_assert_held(&conn->res->st.lock);

	if (conn->out.sent.known && conn->res->data_peers & node) {
		conn->out.sent.newest = dagtag;
		conn->res->senders_due |= node;
	}
}

static u64 drbd_req_dagtag_before(const struct drbd_req *req)
{
	return req->dagtag - (req->r.size >> SECTOR_SHIFT);
}

/* The dagtag before the next write to be sent to the peer; reads have none. */
static u64 drbd_sender_start_dagtag(struct drbd_connection *conn)
{
	struct drbd_req *req = drbd_sender_peek(conn);

	for (; req; req = drbd_log_next(req)) {
		if (req->r.state & DRBD_REQ_WRITE &&
		    req->r.net[conn->node_id] & DRBD_REQ_NET_QUEUED)
			return drbd_req_dagtag_before(req);
	}
	return conn->res->dagtag.now;
}

static bool drbd_sender_next_ready(struct drbd_connection *conn,
				   const struct drbd_req *req)
{
	u16 ready = DRBD_REQ_NET_QUEUED | DRBD_REQ_NET_READY;

	if (!conn->conf.tcp_cork || list_is_last(&req->log, &conn->res->log))
		return false;
	req = list_next_entry(req, log);
	return (req->r.net[conn->node_id] & ready) == ready;
}

/*
 * Must P_STATE precede this write? A peer marks writes from a diskless node as
 * out of sync towards that node, whose activity log does not cover them. It
 * must therefore learn of a lost disk before the first write that bypasses it.
 */
static bool drbd_write_needs_state(struct drbd_req *req,
				   struct drbd_peer_device *pd)
{
	struct drbd_state_dev *sd;

	/*
	 * The peer only knows that the disk is gone if that P_STATE is in the
	 * stream already (sent_disk), and is still the newest (told_disk).
	 */
	if ((READ_ONCE(pd->told_disk) < DRBD_D_NEGOTIATING &&
	     READ_ONCE(pd->sent_disk) < DRBD_D_NEGOTIATING) ||
	    drbd_req_disk(req->dev) >= DRBD_D_INCONSISTENT)
		return false;
	sd = drbd_req_state(req->dev);
	/*
	 * The local-io-error helper runs before the peers are told. A write
	 * that went to the disk is in the activity log, and need not tell them.
	 */
	return sd && !(sd->call_local_io_error && req->r.state &
		       (DRBD_REQ_LOCAL_PENDING | DRBD_REQ_LOCAL_COMPLETED));
}

/*
 * Prepare @e for sending @req, if that is ready; it stays queued until it has
 * been sent. With @batch, refuse P_OUT_OF_SYNC and whatever may need P_STATE.
 */
static bool drbd_sender_take(struct drbd_connection *conn, struct drbd_req *req,
			     struct drbd_send_entry *e, bool batch)
{
	u16 ready = DRBD_REQ_NET_QUEUED | DRBD_REQ_NET_READY;
	struct drbd_outgoing *out = &conn->out;
	u16 net = req->r.net[conn->node_id];
	enum drbd_repl repl = DRBD_R_OFF;
	bool ahead = false;

	lockdep_assert_held(&conn->res->st.lock);

	if ((net & ready) != ready)
		return false;
	*e = (struct drbd_send_entry) { .req = req, .kind = DRBD_EPOCH_READ };
	if (req->r.state & DRBD_REQ_WRITE)
		e->kind = net & DRBD_REQ_EXP_BARRIER_ACK ?
			  DRBD_EPOCH_WRITE : DRBD_EPOCH_OUT_OF_SYNC;
	e->pd = xa_load(&conn->peer_devices, req->dev->volume);
	if (e->pd) {
		repl = drbd_pd_repl(e->pd);
		ahead = e->pd->ahead || repl == DRBD_R_AHEAD;
		e->state = e->kind == DRBD_EPOCH_WRITE &&
			   drbd_write_needs_state(req, e->pd);
	}
	if (batch && (ahead || e->state || e->kind == DRBD_EPOCH_OUT_OF_SYNC))
		return false;
	req->r.net[conn->node_id] |= DRBD_REQ_NET_SENDING;
	e->barrier = drbd_epoch_send(&out->epoch, e->kind, req->epoch,
				     &e->barrier_nr);
	if (e->barrier)
		out->barrier_sent = get_jiffies_64();
	e->out_of_sync = net & DRBD_REQ_NET_OUT_OF_SYNC;
	if (ahead)
		e->state |= drbd_ahead_state_first(&e->pd->ahead, e->kind);
	e->more = drbd_sender_next_ready(conn, req);
	if (e->kind != DRBD_EPOCH_WRITE)
		return true;
	e->dagtag = drbd_dagtag_sending(&out->sent, req->dagtag, req->r.size);
	e->write = drbd_req_wire_write(req, net, repl);
	return true;
}

static int drbd_send_write(struct drbd_connection *conn,
			   const struct drbd_send_entry *e, unsigned int flags)
{
	struct drbd_req *req = e->req;
	union drbd_wire_body body = {
		.data = {
			.sector = req->sector, .block_id = req->iv.id,
			.seq_num = e->pd ? drbd_next_seq(e->pd) : 0,
			.dp_flags = drbd_wire_write_flags(&conn->link,
							  &e->write),
			.size = req->r.size,
		},
	};
	u32 number = drbd_wire_write_number(&conn->link, &e->write);
	int volume = req->dev->volume;

	trace_drbd_request_send(req, conn->node_id);
	if (number != DRBD_P_DATA)
		return __drbd_send_block(conn, number, volume, &body, NULL, 0,
					 flags);
	/* With protocol A, the bio completes before the peer has the data. */
	if (e->write.protocol != DRBD_PROTOCOL_A)
		flags |= DRBD_SEND_ZEROCOPY;
	return __drbd_send_block(conn, number, volume, &body, req->master,
				 req->r.size, flags);
}

/* Called with the data stream locked. */
static int drbd_sender_send_request(struct drbd_connection *conn,
				    const struct drbd_send_entry *e)
{
	unsigned int flags = e->more ? DRBD_SEND_MORE : 0;
	union drbd_wire_body body = {};
	u32 number = DRBD_P_OUT_OF_SYNC;
	struct drbd_req *req = e->req;
	int rv = 0;

	if (e->barrier)
		rv = drbd_send_barrier(conn, e->barrier_nr,
				       e->kind == DRBD_EPOCH_OUT_OF_SYNC ?
				       0 : DRBD_SEND_MORE);
	if (!rv && e->state) {
		rv = drbd_send_flush_unlock(conn) ?:
		     drbd_send_current_state(e->pd);
		drbd_send_begin(conn);
	}
	if (!rv && e->dagtag)
		rv = drbd_send_dagtag(conn, drbd_req_dagtag_before(req),
				      DRBD_SEND_MORE);
	if (rv)
		return rv;
	switch (e->kind) {
	case DRBD_EPOCH_WRITE:
		return drbd_send_write(conn, e, flags);
	case DRBD_EPOCH_OUT_OF_SYNC:
		if (!e->out_of_sync || !e->pd)
			return 0;
		break;
	case DRBD_EPOCH_READ:
		trace_drbd_request_send(req, conn->node_id);
		number = DRBD_P_DATA_REQUEST;
		body.block.block_id = req->iv.id;
		break;
	}
	body.block.sector = req->sector;
	body.block.blksize = req->r.size;
	return __drbd_send_block(conn, number, req->dev->volume, &body, NULL, 0,
				 flags);
}

static void drbd_sender_request_sent(struct drbd_connection *conn,
				     const struct drbd_send_entry *e)
{
	enum drbd_request_event event =
		e->error ? DRBD_REQ_EV_SEND_FAIL : DRBD_REQ_EV_SENT_OK;

	if (e->kind == DRBD_EPOCH_OUT_OF_SYNC)
		event = DRBD_REQ_EV_OUT_OF_SYNC_SENT;
	e->req->sent = get_jiffies_64();
	if (!e->error && e->pd && e->kind == DRBD_EPOCH_WRITE &&
	    !(e->req->r.state & DRBD_REQ_DISCARD))
		e->pd->sent += e->req->r.size >> SECTOR_SHIFT;
	drbd_req_event(e->req, event, conn->node_id, false);
}

static bool drbd_sender_has_work(struct drbd_connection *conn)
{
	struct drbd_outgoing *out = &conn->out;

	return drbd_sender_peek(conn) || out->sent.last != out->sent.newest ||
	       (out->epoch.tracking && out->epoch.nr != conn->res->epoch.nr);
}

/*
 * Send the first @n entries of &drbd_outgoing.batch and unlock the data stream.
 * Returns drbd_sender_has_work(), or a negative errno.
 */
static int drbd_sender_send_batch(struct drbd_connection *conn, unsigned int n)
{
	struct drbd_send_entry *e, *batch = conn->out.batch->entry;
	unsigned long irq;
	int rv = 0;

	for (e = batch; e < batch + n; e++) {
		rv = rv ?: drbd_sender_send_request(conn, e);
		e->error = rv;
	}
	/*
	 * If this fails, the peer may still have got all but the last request.
	 * So the others count as sent, like those left in the socket buffer.
	 */
	rv = drbd_send_flush_unlock(conn) ?: rv;
	batch[n - 1].error = rv;
	/* Failing to encode a P_STATE has not dropped the connection yet. */
	if (rv == -EOPNOTSUPP || rv == -EINVAL)
		drbd_conn_lost(conn, DRBD_C_PROTOCOL_ERROR);
	spin_lock_irqsave(&conn->res->st.lock, irq);
	for (e = batch; e < batch + n; e++)
		drbd_sender_request_sent(conn, e);
	rv = rv ?: drbd_sender_has_work(conn);
	drbd_req_unlock(conn->res, irq);
	return rv;
}

/*
 * Take as many requests as fit into @space bytes of send buffer. A batch must
 * not wait for the peer: its requests only complete once all of it is sent, and
 * the peer may need their P_PEER_ACK before it reads on.
 */
static unsigned int drbd_sender_fill_batch(struct drbd_connection *conn,
					   u32 space)
{
	struct drbd_req *req = drbd_sender_peek(conn);
	struct drbd_outgoing *out = &conn->out;
	unsigned int n;

	/* Only drbd_sender_work() sends these, between two requests. */
	if (!list_empty(&out->jobs) || out->want_dagtag || out->sync_uuid_due)
		return 0;
	for (n = 0; req && n < SEND_BATCH; n++, req = drbd_log_next(req)) {
		/* The buffer is charged for its own overhead too. */
		u32 cost = SZ_2K;

		if ((req->op & REQ_OP_MASK) == REQ_OP_WRITE)
			cost += 2 * req->r.size;
		if (cost > space ||
		    !drbd_sender_take(conn, req, &out->batch->entry[n], true))
			break;
		space -= cost;
	}
	return n;
}

/*
 * A request must not overtake a packet that has joined the backlog since the
 * stream was locked. drbd_backlog_add() has queued the sender again for that.
 */
static bool drbd_sender_may_send(struct drbd_connection *conn)
{
	lockdep_assert_held(&conn->res->st.lock);

	return conn->out.up && !conn->out.nr_backlog &&
	       drbd_incoming_connected(conn);
}

/*
 * Find a volume that has left Ahead mode without the peer having been told, or
 * return DRBD_NO_VOLUME. The idle sender then sends its state.
 */
static int drbd_ahead_find_ended_volume(struct drbd_connection *conn)
{
	struct drbd_peer_device *pd;
	unsigned long i;

	xa_for_each(&conn->peer_devices, i, pd) {
		if (!pd->ahead || drbd_pd_repl(pd) == DRBD_R_AHEAD)
			continue;
		pd->ahead = false;
		return i;
	}
	return DRBD_NO_VOLUME;
}

static int drbd_send_ahead_ended(struct drbd_connection *conn, int volume)
{
	struct drbd_peer_device *pd = drbd_peer_device_find(conn, volume);
	int rv;

	if (!pd)
		return 0;
	rv = drbd_send_current_state(pd);
	drbd_peer_device_put(pd);
	return rv ?: 1;
}

/* A volume whose P_SYNC_UUID is due at dagtag @position, or DRBD_NO_VOLUME */
static int drbd_sync_uuid_next(struct drbd_connection *conn, u64 position)
{
	struct drbd_peer_device *pd;
	unsigned long volume;
	bool waiting = false;

	lockdep_assert_held(&conn->res->st.lock);
	xa_for_each(&conn->peer_devices, volume, pd) {
		struct drbd_resync *r = &pd->resync;

		if (r->sync_uuid_due &&
		    drbd_dagtag_newer_or_equal(position, r->sync_uuid_dagtag))
			return volume;
		waiting |= r->sync_uuid_due;
	}
	conn->out.sync_uuid_due = waiting;
	return DRBD_NO_VOLUME;
}

/* Returns 1 if there may be more to send, 0 if idle, or a negative errno. */
static int drbd_sender_process_log(struct drbd_connection *conn)
{
	struct drbd_resource *res = conn->res;
	struct drbd_outgoing *out = &conn->out;
	int volume = DRBD_NO_VOLUME;
	bool barrier = false;
	struct drbd_req *next;
	bool send_dagtag = false;
	unsigned int n = 0;
	u64 dagtag = 0;
	u32 space, nr;
	int rv = 0;

	drbd_send_begin(conn);
	space = drbd_send_space(conn);
	spin_lock_irq(&res->st.lock);
	if (!drbd_sender_may_send(conn))
		goto unlock;
	if (out->sync_uuid_due)
		volume = drbd_sync_uuid_next(conn,
					     drbd_sender_start_dagtag(conn));
	if (volume != DRBD_NO_VOLUME) {
		spin_unlock_irq(&res->st.lock);
		drbd_transport_send_end(conn->transport, DRBD_DATA_STREAM);
		return drbd_io_ops->send_sync_uuid(conn, volume) ?: 1;
	}
	if (out->want_dagtag) {
		out->want_dagtag = false;
		send_dagtag = true;
		dagtag = drbd_sender_start_dagtag(conn);
		drbd_dagtag_connected(&out->sent, dagtag, res->dagtag.now);
	}
	next = drbd_sender_peek(conn);
	if (next)
		n = drbd_sender_fill_batch(conn, space) ?:
		    drbd_sender_take(conn, next, out->batch->entry, false);
	if (!n) {
		if (!next)
			volume = drbd_ahead_find_ended_volume(conn);
		barrier = drbd_epoch_send_idle(&out->epoch, res->epoch.nr, &nr);
		if (barrier)
			out->barrier_sent = get_jiffies_64();
		if (!next && drbd_dagtag_send_idle(&out->sent)) {
			send_dagtag = true;
			dagtag = out->sent.last;
		}
	}
unlock:
	spin_unlock_irq(&res->st.lock);
	if (send_dagtag)
		rv = drbd_send_dagtag(conn, dagtag, 0);
	if (n)
		return drbd_sender_send_batch(conn, n) < 0 ? -EIO : 1;
	if (barrier && !rv)
		rv = drbd_send_barrier(conn, nr, 0);
	if (!rv)
		drbd_transport_hint(conn->transport, DRBD_DATA_STREAM,
				    DRBD_HINT_PUSH);
	rv = drbd_send_flush_unlock(conn) ?: rv;
	if (!rv && volume != DRBD_NO_VOLUME)
		return drbd_send_ahead_ended(conn, volume);
	return rv;
}

/* With this many acks queued, the receiver pauses until half are sent. */
#define MAX_ACKS	4096

static struct drbd_send_work *drbd_dequeue_job(struct drbd_connection *conn,
					       struct list_head *jobs)
{
	struct drbd_send_work *job;

	spin_lock_irq(&conn->res->st.lock);
	job = list_first_entry_or_null(jobs, struct drbd_send_work, entry);
	if (job)
		list_del_init(&job->entry);
	if (job && jobs == &conn->out.acks &&
	    --conn->out.nr_acks == MAX_ACKS / 2)
		wake_up_all(&conn->res->st.wait);
	spin_unlock_irq(&conn->res->st.lock);
	return job;
}

/*
 * May the log go before the next job? A write must be the older of the two.
 * The request is charged to @budget.
 */
static bool drbd_sender_log_overdue(struct drbd_connection *conn, int *budget)
{
	struct drbd_send_work *job;
	struct drbd_req *req;

	guard(spinlock_irq)(&conn->res->st.lock);
	job = list_first_entry_or_null(&conn->out.jobs, struct drbd_send_work,
				       entry);
	if (!job || !drbd_sender_has_work(conn))
		return false;
	req = drbd_sender_peek(conn);
	if (req && (req->op & REQ_OP_MASK) == REQ_OP_WRITE &&
	    req->r.net[conn->node_id] & DRBD_REQ_EXP_BARRIER_ACK)
		*budget -= req->r.size;
	else
		*budget -= SECTOR_SIZE;
	return !req || !(req->r.state & DRBD_REQ_WRITE) ||
	       drbd_dagtag_newer_or_equal(job->dagtag, req->dagtag);
}

static void drbd_sender_log_turn(struct drbd_connection *conn)
{
	int budget = LOG_TURN_BYTES;

	while (budget > 0 && drbd_sender_log_overdue(conn, &budget)) {
		if (drbd_sender_process_log(conn) <= 0)
			break;
	}
}

static void drbd_run_jobs(struct drbd_connection *conn, struct list_head *jobs,
			  bool cancel)
{
	struct drbd_send_work *job;

	while ((job = drbd_dequeue_job(conn, jobs))) {
		job->run(conn, job, cancel);
		if (jobs != &conn->out.jobs)
			continue;
		/* Keep the jobs from filling the backlog; we may wait here. */
		drbd_backlog_send(conn);
		/* A resync may never let the list run empty, so take turns. */
		if (!cancel)
			drbd_sender_log_turn(conn);
	}
}

static void drbd_send_hint(struct drbd_connection *conn,
			   enum drbd_stream stream, enum drbd_hint hint)
{
	drbd_transport_send_begin(conn->transport, stream);
	drbd_transport_hint(conn->transport, stream, hint);
	drbd_transport_send_end(conn->transport, stream);
}

static void drbd_sender_work(struct kthread_work *work)
{
	struct drbd_connection *conn =
		container_of(work, struct drbd_connection, out.work);

	guard(mutex)(&conn->out.sending);
	do {
		if (!list_empty(&conn->out.jobs))
			drbd_run_jobs(conn, &conn->out.jobs, false);
	} while (drbd_sender_process_log(conn) > 0);
}

/* Send a batch that need not wait for the peer. Returns true if more is due. */
static bool drbd_sender_run_inline(struct drbd_connection *conn)
{
	unsigned int n = 0;
	u32 space;

	lockdep_assert_held(&conn->out.sending);

	/* Leave cryptography to the thread. */
	if (conn->out.integrity || READ_ONCE(conn->conf.tls) ||
	    !drbd_transport_send_trylock(conn->transport, DRBD_DATA_STREAM))
		return true;
	space = min(drbd_send_space(conn), INLINE_SPACE);
	spin_lock_irq(&conn->res->st.lock);
	if (drbd_sender_may_send(conn))
		n = drbd_sender_fill_batch(conn, space);
	spin_unlock_irq(&conn->res->st.lock);
	if (n)
		return drbd_sender_send_batch(conn, n);
	drbd_transport_send_end(conn->transport, DRBD_DATA_STREAM);
	return true;
}

/* Run the jobs of drbd_acks_queue() as one batch. */
void drbd_acks_run_jobs(struct drbd_connection *conn)
{
	unsigned int jobs = READ_ONCE(conn->out.nr_acks);
	bool cork = jobs > 1 && READ_ONCE(conn->conf.tcp_cork);

	lockdep_assert_held(&conn->out.acking);

	if (!jobs || !READ_ONCE(conn->out.up))
		return;
	if (cork)
		drbd_send_hint(conn, DRBD_CONTROL_STREAM, DRBD_HINT_CORK);
	drbd_run_jobs(conn, &conn->out.acks, false);
	drbd_send_hint(conn, DRBD_CONTROL_STREAM,
		       cork ? DRBD_HINT_UNCORK : DRBD_HINT_PUSH);
}

static void drbd_ack_work(struct work_struct *work)
{
	drbd_acks_send(container_of(work, struct drbd_connection,
				    out.ack_work));
}

static void drbd_sender_barrier_timer(struct timer_list *timer)
{
	struct drbd_connection *conn =
		timer_container_of(conn, timer, out.barrier_timer);

	guard(spinlock_irqsave)(&conn->res->st.lock);
	/* Usually P_BARRIER has already been sent with the next write. */
	if (conn->out.epoch.nr != conn->res->epoch.nr)
		drbd_sender_kick(conn);
}

/*
 * Queue @job for the data stream, under the state lock. Returns false if the
 * connection is down; the caller then still owns the job.
 */
bool drbd_sender_queue(struct drbd_connection *conn, struct drbd_send_work *job)
{
	lockdep_assert_held(&conn->res->st.lock);
	if (!conn->out.up)
		return false;
	job->dagtag = conn->res->dagtag.now;
	list_add_tail(&job->entry, &conn->out.jobs);
	drbd_sender_kick(conn);
	return true;
}

/* Like drbd_sender_queue(), for the control stream. */
bool drbd_acks_queue(struct drbd_connection *conn, struct drbd_send_work *job)
{
	lockdep_assert_held(&conn->res->st.lock);
	if (!conn->out.up)
		return false;
	list_add_tail(&job->entry, &conn->out.acks);
	conn->out.nr_acks++;
	drbd_acks_kick(conn);
	return true;
}

/* Any context. */
void drbd_acks_kick(struct drbd_connection *conn)
{
	queue_work(drbd_ack_wq, &conn->out.ack_work);
}

/*
 * Stall the receiver while the peer does not read its acks. This cannot
 * deadlock, as peers read the control stream regardless of the data stream. If
 * sending times out, the remaining jobs fail at once.
 */
void drbd_acks_throttle(struct drbd_connection *conn)
{
	struct drbd_states *st = &conn->res->st;

	if (READ_ONCE(conn->out.nr_acks) < MAX_ACKS)
		return;
	wait_event_idle(st->wait, READ_ONCE(conn->out.nr_acks) <= MAX_ACKS / 2);
}

void drbd_sender_kick(struct drbd_connection *conn)
{
	lockdep_assert_held(&conn->res->st.lock);

	if (conn->out.up)
		kthread_queue_work(conn->out.sender, &conn->out.work);
}

/* Close the current epoch, so that the peers flush all writes so far. */
void drbd_senders_close_epoch(struct drbd_resource *res)
{
	struct drbd_connection *conn;
	unsigned long i;

	lockdep_assert_held(&res->st.lock);

	drbd_epoch_close(&res->epoch);
	rcu_read_lock();
	drbd_for_each_connection_rcu(res, i, conn)
		drbd_sender_kick(conn);
	rcu_read_unlock();
}

/*
 * A write that was admitted at @begun (jiffies) has completed and closed an
 * epoch; drbd_req_unlock() must follow.
 *
 * Sending the barrier at once lets peers flush during the application's think
 * time. But if this write began within the jiffy of the previous completion,
 * the next one is likely to follow as quickly. With tcp-cork, the barrier then
 * waits up to a jiffy to share its segment, unless local writes are waiting for
 * the activity log extents that its ack would free.
 */
void drbd_senders_barrier(struct drbd_device *dev, unsigned long begun)
{
	struct drbd_resource *res = dev->res;
	unsigned long now = jiffies;
	unsigned long i;
	struct drbd_connection *conn;

	lockdep_assert_held(&dev->res->st.lock);

	rcu_read_lock();
	drbd_for_each_connection_rcu(res, i, conn) {
		if (conn->out.up && conn->conf.tcp_cork &&
		    time_before_eq(begun, conn->out.epoch_closed) &&
		    list_empty(&dev->actlog.own))
			timer_reduce(&conn->out.barrier_timer, now + 1);
		else
			res->senders_due |= drbd_node_mask(i);
		conn->out.epoch_closed = now;
	}
	rcu_read_unlock();
}

/* Wake the senders in the mask @nodes. Called without the state lock. */
void drbd_senders_wake(struct drbd_resource *res, u64 nodes)
{
	struct drbd_connection *conn;
	unsigned long i;

	if (!nodes)
		return;
	rcu_read_lock();
	drbd_for_each_connection_rcu(res, i, conn) {
		if (nodes & drbd_node_mask(i) && READ_ONCE(conn->out.up))
			kthread_queue_work(conn->out.sender, &conn->out.work);
	}
	rcu_read_unlock();
}

/* Like drbd_senders_wake(), but do the work of idle senders. May sleep. */
void drbd_senders_run(struct drbd_resource *res, u64 nodes)
{
	/* Memory reclaim has little stack left, and must not enter a socket. */
	if (hweight64(nodes) > INLINE_PEERS || current->flags & PF_MEMALLOC) {
		drbd_senders_wake(res, nodes);
		return;
	}
	rcu_read_lock();
	for (; nodes; nodes &= nodes - 1) {
		struct drbd_connection *conn =
			xa_load(&res->connections, __ffs64(nodes));
		bool more = true;

		if (!conn || !READ_ONCE(conn->out.up))
			continue;
		/* drbd_outgoing_stop() waits for the mutex, so it pins conn. */
		if (mutex_trylock(&conn->out.sending)) {
			rcu_read_unlock();
			more = drbd_sender_run_inline(conn);
			rcu_read_lock();
			mutex_unlock(&conn->out.sending);
		}
		if (more && READ_ONCE(conn->out.up))
			kthread_queue_work(conn->out.sender, &conn->out.work);
	}
	rcu_read_unlock();
}

int drbd_outgoing_init(struct drbd_connection *conn)
{
	INIT_LIST_HEAD(&conn->out.backlog);
	INIT_LIST_HEAD(&conn->out.jobs);
	INIT_LIST_HEAD(&conn->out.acks);
	mutex_init(&conn->out.sending);
	mutex_init(&conn->out.acking);
	kthread_init_work(&conn->out.work, drbd_sender_work);
	INIT_WORK(&conn->out.ack_work, drbd_ack_work);
	timer_setup(&conn->out.barrier_timer, drbd_sender_barrier_timer, 0);
	INIT_WORK(&conn->out.ahead_work, drbd_ahead_work);
	conn->out.batch = kzalloc_obj(*conn->out.batch, GFP_NOIO);
	if (!conn->out.batch)
		return -ENOMEM;
	conn->out.sender = kthread_run_worker(0, "drbd_s_%s_%d",
					      conn->res->name, conn->node_id);
	if (IS_ERR(conn->out.sender)) {
		kfree(conn->out.batch);
		return PTR_ERR(conn->out.sender);
	}
	/* A starting kthread resets its CPU affinity, so wait for that. */
	kthread_flush_worker(conn->out.sender);
	return 0;
}

void drbd_outgoing_destroy(struct drbd_connection *conn)
{
	kthread_destroy_worker(conn->out.sender);
	if (conn->out.batch->headers)
		put_page(conn->out.batch->headers);
	kfree(conn->out.batch);
}

/* Enable sending. Called by the receiver before P_PROTOCOL is sent. */
void drbd_outgoing_up(struct drbd_connection *conn)
{
	struct drbd_outgoing *out = &conn->out;

	spin_lock_irq(&conn->res->st.lock);
	out->epoch = (struct drbd_epoch_sender) {};
	out->mix = (struct drbd_epoch_mix) {};
	out->sent = (struct drbd_dagtag_sent) {};
	out->want_dagtag = false;
	out->since = get_jiffies_64();
	out->barrier_sent = out->since;
	drbd_ahead_reset(conn);
	WRITE_ONCE(out->up, true);
	spin_unlock_irq(&conn->res->st.lock);
}

/* Stop sending and cancel all jobs. The transport is already closed. */
void drbd_outgoing_stop(struct drbd_connection *conn)
{
	struct drbd_resource *res = conn->res;

	spin_lock_irq(&res->st.lock);
	WRITE_ONCE(conn->out.up, false);
	spin_unlock_irq(&res->st.lock);
	/* drbd_senders_wake() may still be about to queue the work. */
	synchronize_rcu();
	timer_delete_sync(&conn->out.barrier_timer);
	kthread_cancel_work_sync(&conn->out.work);
	/* Wait for drbd_senders_run(). */
	mutex_lock(&conn->out.sending);
	mutex_unlock(&conn->out.sending);
	cancel_work_sync(&conn->out.ahead_work);
	drbd_backlog_send(conn);
	drbd_run_jobs(conn, &conn->out.jobs, true);
	mutex_lock(&conn->out.acking);
	drbd_run_jobs(conn, &conn->out.acks, true);
	mutex_unlock(&conn->out.acking);
}

/* The lost @node may have acknowledged writes that are only in its cache. */
static void drbd_note_unflushed(struct drbd_resource *res, int node)
{
	struct drbd_req *req;

	list_for_each_entry(req, &res->writes, writes) {
		struct drbd_device *dev = req->dev;

		if (req->r.net[node] & DRBD_REQ_NET_OK &&
		    !(req->r.net[node] & DRBD_REQ_NET_DONE))
			dev->unflushed[node] = req->uuid ?: dev->uuids.exposed;
	}
}

/*
 * The lost @node has all writes before the oldest one that it has not flushed.
 * That includes those it got by a resync, which no barrier ack has covered.
 */
static void drbd_note_flushed(struct drbd_resource *res, int node)
{
	struct drbd_req *req;

	list_for_each_entry_reverse(req, &res->writes, writes) {
		if (req->r.size && req->r.net[node] & DRBD_REQ_NET_MASK &&
		    !(req->r.net[node] & DRBD_REQ_NET_DONE))
			req->dev->flushed_to[node] = req->dagtag - 1;
	}
}

/* Without @node, which was never sent it, @req can only fail or be retried. */
static bool drbd_req_reached_no_disk(const struct drbd_req *req, int node)
{
	return req->r.net[node] & DRBD_REQ_NET_PENDING &&
	       req->r.peers == drbd_node_mask(node) &&
	       !(req->r.state & (DRBD_REQ_LOCAL_PENDING | DRBD_REQ_LOCAL_OK |
				 DRBD_REQ_SUBMITTING));
}

/*
 * With protocol A, the lost @node may lack any write before its barrier ack,
 * and those cannot be resent.
 */
static void drbd_note_lagging_peer(struct drbd_resource *res, int node)
{
	const u16 mask = DRBD_REQ_EXP_RECV_ACK | DRBD_REQ_EXP_WRITE_ACK |
			 DRBD_REQ_EXP_BARRIER_ACK | DRBD_REQ_NET_DONE;
	struct drbd_req *req;

	list_for_each_entry(req, &res->writes, writes) {
		struct drbd_device *dev = req->dev;
		struct drbd_peer_device *pd = drbd_device_peer(dev, node);

		if (!pd || (req->r.net[node] & mask) != DRBD_REQ_EXP_BARRIER_ACK)
			continue;
		if (drbd_req_reached_no_disk(req, node))
			continue;
		/* Keep what drbd_note_copies() has set for another peer. */
		if (drbd_uuid_equal(dev->lagged[node], dev->uuids.exposed))
			continue;
		/* It may have got our UUID without having confirmed that. */
		if (req->uuid && drbd_uuid_equal(req->uuid, dev->uuids.exposed))
			dev->lagged[node] = req->uuid;
		else
			dev->lagged[node] = pd->uuids.current_uuid;
	}
}

/* Is the disk of @pd known to be of an older generation than we expose? */
static bool drbd_disk_is_older(struct drbd_peer_device *pd)
{
	const struct drbd_device *dev = pd->dev;

	if (pd->state.disk >= DRBD_D_OUTDATED)
		return !drbd_uuid_equal(pd->uuids.current_uuid,
					dev->uuids.exposed);
	return drbd_pd_repl(pd) == DRBD_R_OFF ||
	       (drbd_uuid_equal(dev->exposed.newest, dev->uuids.exposed) &&
		!(dev->exposed.newest_nodes & drbd_node_mask(pd->conn->node_id)));
}

/*
 * The lost @node may resync an older disk to our generation. That one would
 * lack the same writes, and not show whether @node has rebooted.
 */
static void drbd_note_copies(struct drbd_device *dev, int node)
{
	u64 uuid = dev->uuids.exposed;
	int n;

	for (n = 0; !drbd_uuid_unset(uuid) && n < DRBD_NODES; n++) {
		struct drbd_peer_device *pd = drbd_device_peer(dev, n);

		if (!pd || n == node || !drbd_disk_is_older(pd))
			continue;
		dev->copies |= drbd_node_mask(n);
		if (drbd_uuid_equal(dev->lagged[node], uuid))
			dev->lagged[n] = uuid;
		if (drbd_uuid_equal(dev->unflushed[node], uuid)) {
			dev->unflushed[n] = uuid;
			dev->cache_lost |= drbd_node_mask(n);
		}
	}
}

/*
 * Has the connected peer got its data from a disk that we do not see? It has
 * just attached, was resynced while we had no good peer, or has ceased to be
 * Outdated without a resync. @last is the disk state that it reported before.
 */
bool drbd_peer_data_is_new(struct drbd_peer_device *pd, enum drbd_disk last)
{
	u64 peer = drbd_node_mask(pd->conn->node_id);
	struct drbd_device *dev = pd->dev;
	struct drbd_states *st = &dev->res->st;
	int d;

	if (last <= DRBD_D_NEGOTIATING)
		return true;
	if (last > DRBD_D_OUTDATED || pd->state.disk <= DRBD_D_OUTDATED)
		return false;
	/* It may not know of our good peers; see drbd_must_stay_outdated(). */
	if (last == DRBD_D_OUTDATED &&
	    pd->conn->conf.wire_protocol == DRBD_PROTOCOL_A)
		return true;
	guard(spinlock_irq)(&st->lock);
	d = drbd_states_dev(st, dev->volume);
	return ((dev->copies | dev->cache_lost) & peer ||
		pd->conn->conf.wire_protocol == DRBD_PROTOCOL_A) &&
	       d >= 0 && !drbd_state_has_good_data(&st->s, d, DRBD_OLD);
}

/* Check all volumes, or two peers could each be refused for the other. */
static bool drbd_may_lack_writes(struct drbd_resource *res, int node)
{
	struct drbd_device *dev;
	unsigned long v;

	xa_for_each(&res->devices, v, dev) {
		if (drbd_uuid_unset(dev->uuids.exposed))
			continue;
		if (drbd_uuid_equal(dev->unflushed[node], dev->uuids.exposed) ||
		    drbd_uuid_equal(dev->lagged[node], dev->uuids.exposed))
			return true;
	}
	return false;
}

/* Was a peer lost with all exposed data flushed, and more of it than @node? */
bool drbd_flushed_disk_absent(struct drbd_device *dev, int node)
{
	u64 uuid = dev->uuids.exposed;
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		struct drbd_peer_device *pd = drbd_device_peer(dev, n);

		if (pd && drbd_pd_repl(pd) == DRBD_R_OFF &&
		    pd->state.disk >= DRBD_D_OUTDATED &&
		    drbd_uuid_equal(pd->uuids.current_uuid, uuid) &&
		    dev->flushed_to[n] > dev->flushed_to[node] &&
		    !drbd_may_lack_writes(dev->res, n))
			return true;
	}
	return false;
}

/* Call before the requests drop the lost @node; see drbd_check_peer_lag(). */
void drbd_note_lost_writes(struct drbd_resource *res, int node)
{
	struct drbd_device *dev;
	unsigned long v;

	drbd_note_unflushed(res, node);
	drbd_note_flushed(res, node);
	drbd_note_lagging_peer(res, node);
	xa_for_each(&res->devices, v, dev)
		drbd_note_copies(dev, node);
}

/* Has the peer rebooted with unflushed writes, and no new UUID tells so? */
bool drbd_peer_lost_cache(struct drbd_peer_device *pd)
{
	struct drbd_device *dev = pd->dev;
	int node = pd->conn->node_id;
	u64 uuid = dev->unflushed[node];

	if (!uuid || !drbd_uuid_equal(uuid, dev->uuids.exposed))
		return false;
	/* Only its first connection shows that, even one without the disk. */
	if (!(pd->uuids.flags & DRBD_UUID_FLAG_RECONNECT))
		dev->cache_lost |= drbd_node_mask(node);
	return dev->cache_lost & drbd_node_mask(node) &&
	       drbd_uuid_equal(uuid, pd->uuids.current_uuid);
}

/*
 * Let requests proceed without the peer, after drbd_outgoing_stop(). This
 * completes writes that the peer may lack, so the new current UUID for its loss
 * must have been generated first.
 */
void drbd_outgoing_lost(struct drbd_connection *conn)
{
	struct drbd_resource *res = conn->res;
	struct drbd_req *req;
	bool suspended;

	spin_lock_irq(&res->st.lock);
	drbd_peer_ack_lost(res, conn->node_id);
	drbd_note_lost_writes(res, conn->node_id);
	while ((req = drbd_sender_peek(conn)))
		drbd_req_event(req, DRBD_REQ_EV_SEND_CANCEL, conn->node_id,
			       false);
	suspended = drbd_state_suspended(&res->st.s, DRBD_OLD);
	drbd_req_walk(res, suspended ? DRBD_REQ_EV_CONN_LOST_SUSPENDED :
		      DRBD_REQ_EV_CONN_LOST, conn->node_id);
	spin_unlock_irq(&res->st.lock);
	/* A P_PEER_ACK for this connection must not go out on the next. */
	flush_work(&res->peer_ack_work.work);
}

/*
 * Ahead/Behind mode (on-congestion pull-ahead)
 *
 * A congested link normally slows down the application. In Ahead mode the peer
 * is only told which blocks are out of sync, and gets them by a resync once the
 * link has drained.
 */

/* First protocol version with Ahead/Behind */
#define PROTO_AHEAD	96

static bool drbd_congested(struct drbd_connection *conn,
			   struct drbd_device *dev)
{
	u32 extents = drbd_al_used(&dev->actlog.al);
	u32 sectors = conn->out.in_flight;
	struct drbd_peer_device *pd;
	unsigned long i;

	if (conn->link.version < PROTO_AHEAD)
		return false;
	xa_for_each(&conn->peer_devices, i, pd) {
		/* On a resync target, in_flight counts requests, not data. */
		if (!list_empty(&pd->resync.sources))
			sectors += pd->resync.in_flight;
	}
	if (conn->conf.cong_fill && sectors >= conn->conf.cong_fill) {
		drbd_info_ratelimited(conn, "Congestion-fill threshold reached (%u >= %u)\n",
				      sectors, conn->conf.cong_fill);
		return true;
	}
	if (extents >= conn->conf.cong_extents) {
		drbd_info_ratelimited(conn, "Congestion-extents threshold reached (%u >= %u)\n",
				      extents, conn->conf.cong_extents);
		return true;
	}
	return false;
}

/*
 * Called for each write queued for the peer. If a congestion threshold is
 * reached, schedule drbd_ahead_work(); this write is still replicated. While
 * &drbd_outgoing.congested is set, other UpToDate volumes follow into Ahead as
 * they are written to. But a busy link may never drain and clear that flag, so
 * it is no reason to drop a connection that was kept earlier.
 */
void drbd_ahead_check(struct drbd_connection *conn, struct drbd_device *dev)
{
	struct drbd_epoch *epoch = &conn->res->epoch;
	u32 fill = conn->conf.cong_fill;
	bool follow;

	lockdep_assert_held(&conn->res->st.lock);

	/* The peer may have switched to a synchronous protocol. */
	if (conn->conf.on_congestion == DRBD_CONGESTION_BLOCK ||
	    conn->conf.wire_protocol != DRBD_PROTOCOL_A)
		return;
	/*
	 * Data is in flight until the peer has acknowledged its epoch. Do not
	 * leave it to a write completion to close that, or a hung local disk
	 * would reach congestion-fill on an idle link.
	 */
	if (fill && epoch->bytes >> SECTOR_SHIFT >= fill / 2)
		drbd_epoch_close(epoch);
	/*
	 * Keep a needed peer until quorum is next computed, which takes a state
	 * change. Setting an option forces one.
	 */
	if (conn->conf.on_congestion == DRBD_CONGESTION_DISCONNECT &&
	    conn->out.needed_at == conn->res->st.changes)
		return;
	follow = conn->out.congested &&
		 conn->conf.on_congestion == DRBD_CONGESTION_PULL_AHEAD;
	if (drbd_req_disk(dev) != DRBD_D_UP_TO_DATE ||
	    !(follow || drbd_congested(conn, dev)))
		return;
	conn->out.congested = true;
	queue_work(drbd_wq, &conn->out.ahead_work);
}

void drbd_ahead_reset(struct drbd_connection *conn)
{
	struct drbd_peer_device *pd;
	unsigned long i;

	lockdep_assert_held(&conn->res->st.lock);

	conn->out.congested = false;
	xa_for_each(&conn->peer_devices, i, pd)
		pd->ahead = false;
}

/*
 * Drop a congested connection, unless that leaves a volume without quorum or
 * takes its last good disk. That would stop the I/O that the policy is to keep
 * going. The check and the change are one step, as other connections may be
 * congested too.
 */
static void drbd_congestion_disconnect(struct drbd_connection *conn)
{
	struct drbd_states *st = &conn->res->st;
	struct drbd_state_vector *s = &st->s;
	struct drbd_change chg;
	enum drbd_rv rv;
	unsigned int d;
	bool needed;
	int c;

	drbd_change_begin(&chg, st, DRBD_CHG_HARD);
	chg.cause = "connection-dropped";
	c = drbd_states_conn(st, conn->node_id);
	if (c < 0 || s->conn[c].old.cstate != DRBD_C_CONNECTED)
		goto cancel;
	drbd_outdate_on_leave(conn, c);
	drbd_state_set_cstate(s, c, DRBD_C_DISCONNECTING);
	rv = drbd_change_check(&chg);
	needed = !drbd_state_all_quorate(s, DRBD_NEW);
	for (d = 0; d < s->ndev; d++)
		needed |= drbd_state_has_good_data(s, d, DRBD_OLD) &&
			  !drbd_state_has_good_data(s, d, DRBD_NEW);
	if (!needed) {
		drbd_change_commit(&chg, rv);
		return;
	}
	conn->out.needed_at = st->changes;
cancel:
	drbd_change_cancel(&chg);
}

void drbd_ahead_work(struct work_struct *work)
{
	struct drbd_connection *conn =
		container_of(work, struct drbd_connection, out.ahead_work);
	struct drbd_states *st = &conn->res->st;
	enum drbd_congestion_policy action = DRBD_CONGESTION_BLOCK;
	struct drbd_peer_device *pd;
	struct drbd_change chg;
	enum drbd_rv rv;
	unsigned long i;

	drbd_change_begin(&chg, st, DRBD_CHG_LOCAL_ONLY);
	chg.cause = "congestion";
	/* The link may have drained in the meantime. */
	if (conn->out.up && conn->out.congested && conn->out.in_flight)
		action = conn->conf.on_congestion;
	/*
	 * Ahead outdates the peer's disk, on which a detach or invalidate that
	 * is being committed may rely.
	 */
	if (action == DRBD_CONGESTION_PULL_AHEAD &&
	    drbd_twopc_in_progress(conn->res) &&
	    (drbd_conn_is_84(conn) ||
	     READ_ONCE(conn->res->cluster.tp.msg.volume) != DRBD_NO_VOLUME))
		action = DRBD_CONGESTION_BLOCK;
	if (action != DRBD_CONGESTION_PULL_AHEAD) {
		drbd_change_cancel(&chg);
		if (action == DRBD_CONGESTION_DISCONNECT)
			drbd_congestion_disconnect(conn);
		return;
	}
	/* Take all volumes, to keep the order of writes across them. */
	xa_for_each(&conn->peer_devices, i, pd) {
		struct drbd_state_pd *sp = drbd_states_pd(st, conn->node_id, i);

		/*
		 * Only an UpToDate disk can do without the peer's. A source
		 * first has to finish the bitmap exchange.
		 */
		if (sp && drbd_state_replicates(&sp->old) &&
		    drbd_req_disk(pd->dev) == DRBD_D_UP_TO_DATE &&
		    sp->old.repl != DRBD_R_STARTING_SYNC_S &&
		    sp->old.repl != DRBD_R_WF_BITMAP_S) {
			sp->new.repl = DRBD_R_AHEAD;
			if (pd->state.disk == DRBD_D_UP_TO_DATE)
				pd->target_until = get_jiffies_64() +
						   DRBD_STATE_MAX_DELAY;
		}
	}
	rv = drbd_change_end(&chg);
	if (rv < DRBD_SS_SUCCESS)
		drbd_warn_ratelimited(conn, "cannot enter Ahead: %s\n",
				      drbd_rv_text(rv));
}

static int drbd_ahead_cmp(struct rb_node *new, const struct rb_node *old)
{
	const struct drbd_req *a = rb_entry(new, struct drbd_req, ahead);
	const struct drbd_req *b = rb_entry(old, struct drbd_req, ahead);

	if (a->sector != b->sector)
		return a->sector < b->sector ? -1 : 1;
	return (int)a->r.size - (int)b->r.size;
}

/* The peers that are Behind and have yet to be sent P_OUT_OF_SYNC for @req */
static u64 drbd_ahead_unsent(struct drbd_req *req)
{
	struct drbd_device *dev = req->dev;
	u64 nodes = 0;
	int i;

	drbd_request_for_each_peer(&req->r, i) {
		const struct drbd_state_pd *sp;

		if (!(req->r.net[i] & DRBD_REQ_NET_OUT_OF_SYNC) ||
		    req->r.net[i] & DRBD_REQ_NET_SENDING)
			continue;
		sp = drbd_states_pd(&dev->res->st, i, dev->volume);
		if (sp && sp->old.repl == DRBD_R_AHEAD)
			nodes |= drbd_node_mask(i);
	}
	return nodes;
}

/*
 * Keep rewrites from flooding a congested link. @req is done, so a
 * P_OUT_OF_SYNC for the same range that is still queued covers it too.
 * Returns the peers for which there is one.
 */
u64 drbd_ahead_merge(struct drbd_req *req)
{
	struct rb_root *root = &req->dev->ahead_writes;
	u64 merged, nodes = drbd_ahead_unsent(req);
	struct rb_node *old;

	lockdep_assert_held(&req->dev->res->st.lock);

	old = nodes ? rb_find_add(&req->ahead, root, drbd_ahead_cmp) : NULL;
	if (!old)
		return 0;
	merged = drbd_ahead_unsent(rb_entry(old, struct drbd_req, ahead));
	if (nodes & ~merged) {
		rb_replace_node(old, &req->ahead, root);
		RB_CLEAR_NODE(old);
	}
	return merged;
}

/* Delay before leaving Ahead, to avoid flapping with each burst */
#define AHEAD_EXIT_MS	1000

/*
 * The congestion is over once the link has drained.
 * Then schedule the resync that ends Ahead mode.
 */
void drbd_ahead_check_drained(struct drbd_connection *conn)
{
	struct drbd_peer_device *pd;
	unsigned long i;

	lockdep_assert_held(&conn->res->st.lock);

	/* Pending writes include those that are not yet sent. */
	if (conn->out.in_flight || conn->out.pending)
		return;
	conn->out.congested = false;
	xa_for_each(&conn->peer_devices, i, pd) {
		if (drbd_pd_repl(pd) == DRBD_R_AHEAD &&
		    !pd->resync.start_direct)
			drbd_io_ops->start_resync(pd, false, AHEAD_EXIT_MS);
	}
}
