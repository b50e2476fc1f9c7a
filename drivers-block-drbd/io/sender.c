// SPDX-License-Identifier: GPL-2.0-only
/*
 * Per-connection sender, and Ahead/Behind mode
 *
 * A thread sends on the data stream: first queued jobs, then the transfer log
 * in order. A separate work item sends acks on the control stream. It must not
 * wait for the thread, because the peer may need acks before it accepts more
 * data.
 */

#include <linux/moduleparam.h>

#include "../net/crypto.h"
#include "../net/receive.h"
#include "../net/send.h"
#include "../proto/names.h"
#include "../proto/packet_table.h"
#include "../state/device.h"
#include "../state/log.h"
#include "../state/trace.h"
#include "peer_request.h"
#include "request.h"
#include "request_rules.h"
#include "route_rules.h"
#include "sender.h"

static bool disable_sendpage;
module_param(disable_sendpage, bool, 0644);
MODULE_PARM_DESC(disable_sendpage,
		 "Copy all data to the socket instead of passing page references");

/*
 * Send a packet with @bio as payload. With DRBD_SEND_ZEROCOPY the payload must
 * not change until it is acknowledged. An error tears the connection down.
 */
int drbd_send_block(struct drbd_connection *conn, u32 number, int volume,
		    const union drbd_wire_body *body, struct bio *bio,
		    u32 bytes, unsigned int flags)
{
	const struct drbd_wire_packet *packet = drbd_wire_packet(number);
	u8 buf[DRBD_WIRE_MAX_HEADER + DRBD_WIRE_MAX_FIXED +
	       DRBD_WIRE_MAX_DIGEST];
	struct crypto_shash *tfm = conn->out.integrity;
	u32 digest = tfm ? crypto_shash_digestsize(tfm) : 0;
	struct drbd_wire_link link = conn->link;
	struct drbd_transport *tr = conn->transport;
	struct drbd_wire_header head;
	struct drbd_wire_error err;
	int len, fixed, rv;

	/* The two directions may use different digest sizes. */
	link.data_digest = digest;
	if (drbd_wire_build_header(&link, packet, volume, digest + bytes, &head,
				   &err))
		goto bad;
	len = drbd_wire_header_encode(&head, buf, sizeof(buf));
	fixed = len < 0 ? len : drbd_wire_encode(&link, packet, body, buf + len,
						 sizeof(buf) - len, &err);
	if (fixed < 0)
		goto bad;
	len += fixed;
	/* Digested data must not change before it is sent: no zero copy. */
	if (digest || READ_ONCE(disable_sendpage))
		flags &= ~DRBD_SEND_ZEROCOPY;
	if (digest && drbd_integrity_digest_tx(conn, bio, buf + len))
		return -EIO;
	drbd_transport_send_begin(tr, DRBD_DATA_STREAM);
	rv = drbd_transport_send_buf(tr, DRBD_DATA_STREAM, buf, len + digest,
				     bytes ? DRBD_SEND_MORE : 0);
	if (!rv)
		rv = drbd_transport_send_bio(tr, bio, flags);
	drbd_transport_send_end(tr, DRBD_DATA_STREAM);
	if (!rv && digest)
		drbd_integrity_recheck_tx(conn, bio, buf + len);
	if (rv)
		drbd_conn_lost(conn, rv == -EAGAIN ? DRBD_C_TIMEOUT :
			       DRBD_C_NETWORK_FAILURE);
	return rv;
bad:
	drbd_err(conn, "cannot send %s: %s 0x%llx\n", err.packet, err.field,
		 err.value);
	drbd_conn_lost(conn, DRBD_C_PROTOCOL_ERROR);
	return -EPROTO;
}

int drbd_send_out_of_sync(struct drbd_peer_device *pd, u64 sector, u32 bytes)
{
	const union drbd_wire_body body = {
		.block = { .sector = sector, .blksize = bytes },
	};

	return drbd_send_packet(pd->conn, DRBD_P_OUT_OF_SYNC, pd->dev->volume,
				&body, NULL, 0);
}

/* @more: a data packet follows immediately. */
static int drbd_send_barrier(struct drbd_connection *conn, u32 nr, bool more)
{
	const union drbd_wire_body body = { .barrier = { .barrier = nr } };

	spin_lock_irq(&conn->res->st.lock);
	conn->out.barrier_sent = get_jiffies_64();
	spin_unlock_irq(&conn->res->st.lock);
	if (more)
		return drbd_send_packet_more(conn, DRBD_P_BARRIER,
					     DRBD_NO_VOLUME, &body);
	return drbd_send_packet(conn, DRBD_P_BARRIER, DRBD_NO_VOLUME, &body,
				NULL, 0);
}

static int drbd_send_dagtag(struct drbd_connection *conn, u64 dagtag)
{
	const union drbd_wire_body body = { .dagtag = { .dagtag = dagtag } };

	if (drbd_conn_is_84(conn))
		return 0;
	return drbd_send_packet(conn, DRBD_P_DAGTAG, DRBD_NO_VOLUME, &body,
				NULL, 0);
}

/* Must a P_STATE precede @entry, because we entered or left Ahead mode? */
static bool drbd_ahead_needs_state(struct drbd_peer_device *pd,
				   enum drbd_epoch_entry entry)
{
	lockdep_assert_held(&pd->dev->res->st.lock);

	if (!pd->ahead && drbd_pd_repl(pd) != DRBD_R_AHEAD)
		return false;
	return drbd_ahead_state_first(&pd->ahead, entry);
}

/* What to send for one request; sampled under the state lock. */
struct drbd_send_entry {
	struct drbd_req *req;
	struct drbd_peer_device *pd;
	enum drbd_epoch_entry kind;
	bool barrier;
	u32 barrier_nr;
	bool dagtag;
	u64 dagtag_before;
	bool state;
	bool out_of_sync;
	bool copy;
	bool more;
	struct drbd_wire_write write;
};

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
		.syncing = repl >= DRBD_R_SYNC_SOURCE &&
			   repl <= DRBD_R_PAUSED_SYNC_T,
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

/* The dagtag at which the peer's write stream starts; reads have none. */
static u64 drbd_sender_start_dagtag(struct drbd_connection *conn)
{
	struct drbd_req *req = drbd_sender_peek(conn);

	lockdep_assert_held(&conn->res->st.lock);

	if (!req)
		return conn->res->dagtag.now;
	list_for_each_entry_from(req, &conn->res->log, log) {
		if (req->r.state & DRBD_REQ_WRITE &&
		    req->r.net[conn->node_id] & DRBD_REQ_NET_QUEUED)
			return req->dagtag - (req->r.size >> SECTOR_SHIFT);
	}
	return conn->res->dagtag.now;
}

/* Is the next write ready too, so that both can be sent together? */
static bool drbd_sender_next_write_ready(struct drbd_connection *conn,
					 const struct drbd_req *req)
{
	u16 ready = DRBD_REQ_NET_QUEUED | DRBD_REQ_NET_READY;

	lockdep_assert_held(&conn->res->st.lock);

	if (!conn->conf.tcp_cork || list_is_last(&req->log, &conn->res->log))
		return false;
	req = list_next_entry(req, log);
	return req->r.state & DRBD_REQ_WRITE &&
	       (req->r.net[conn->node_id] & ready) == ready;
}

/* Get the next request to send. It stays queued until it has been sent. */
static bool drbd_sender_next_request(struct drbd_connection *conn,
				     struct drbd_send_entry *e)
{
	struct drbd_req *req = drbd_sender_peek(conn);
	struct drbd_outgoing *out = &conn->out;
	struct drbd_state_dev *sd;
	struct drbd_state_pd *sp;
	struct drbd_device *dev;
	u16 net;

	lockdep_assert_held(&conn->res->st.lock);

	if (!req || !(req->r.net[conn->node_id] & DRBD_REQ_NET_READY))
		return false;
	dev = req->dev;
	net = req->r.net[conn->node_id];
	*e = (struct drbd_send_entry) { .req = req, .kind = DRBD_EPOCH_READ };
	e->pd = xa_load(&conn->peer_devices, dev->volume);
	if (req->r.state & DRBD_REQ_WRITE)
		e->kind = net & DRBD_REQ_EXP_BARRIER_ACK ?
			  DRBD_EPOCH_WRITE : DRBD_EPOCH_OUT_OF_SYNC;
	e->barrier = drbd_epoch_send(&out->epoch, e->kind, req->epoch,
				     &e->barrier_nr);
	e->out_of_sync = net & DRBD_REQ_NET_OUT_OF_SYNC;
	e->state = e->pd && drbd_ahead_needs_state(e->pd, e->kind);
	if (e->kind != DRBD_EPOCH_WRITE)
		return true;
	sp = drbd_states_pd(&conn->res->st, conn->node_id, dev->volume);
	sd = drbd_req_state(dev);
	/* A write submitted locally is in the activity log, even if failed. */
	if (e->pd && sd &&
	    !(sd->call_local_io_error && req->r.state &
	      (DRBD_REQ_LOCAL_PENDING | DRBD_REQ_LOCAL_COMPLETED)))
		e->state |= drbd_state_before_data(e->pd->told_disk,
						   sd->old.disk);
	e->dagtag = drbd_dagtag_sending(&out->sent, req->dagtag, req->r.size);
	e->dagtag_before = req->dagtag - (req->r.size >> SECTOR_SHIFT);
	e->write = drbd_req_wire_write(req, net,
				       sp ? sp->old.repl : DRBD_R_OFF);
	e->copy = !(net & (DRBD_REQ_EXP_RECV_ACK | DRBD_REQ_EXP_WRITE_ACK));
	e->more = drbd_sender_next_write_ready(conn, req);
	return true;
}

static int drbd_send_write(struct drbd_connection *conn,
			   const struct drbd_send_entry *e)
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
	if (number == DRBD_P_DATA)
		return drbd_send_block(conn, DRBD_P_DATA, volume, &body,
				       req->master, req->r.size,
				       (e->copy ? 0 : DRBD_SEND_ZEROCOPY) |
				       (e->more ? DRBD_SEND_MORE : 0));
	return drbd_send_packet(conn, number, volume, &body, NULL, 0);
}

static int drbd_send_read(struct drbd_connection *conn, struct drbd_req *req)
{
	const union drbd_wire_body body = {
		.block.sector = req->sector,
		.block.block_id = req->iv.id,
		.block.blksize = req->r.size,
	};

	trace_drbd_request_send(req, conn->node_id);
	return drbd_send_packet(conn, DRBD_P_DATA_REQUEST, req->dev->volume,
				&body, NULL, 0);
}

static int drbd_sender_send_request(struct drbd_connection *conn,
				    struct drbd_send_entry *e)
{
	enum drbd_request_event event = DRBD_REQ_EV_SENT_OK;
	int rv = 0;

	if (e->barrier)
		rv = drbd_send_barrier(conn, e->barrier_nr,
				       e->kind == DRBD_EPOCH_WRITE);
	if (!rv && e->state)
		rv = drbd_send_current_state(e->pd);
	if (!rv && e->dagtag)
		rv = drbd_send_dagtag(conn, e->dagtag_before);
	switch (e->kind) {
	case DRBD_EPOCH_WRITE:
		if (!rv)
			rv = drbd_send_write(conn, e);
		break;
	case DRBD_EPOCH_OUT_OF_SYNC:
		if (!rv && e->out_of_sync && e->pd)
			rv = drbd_send_out_of_sync(e->pd, e->req->sector,
						   e->req->r.size);
		event = DRBD_REQ_EV_OUT_OF_SYNC_SENT;
		break;
	case DRBD_EPOCH_READ:
		if (!rv)
			rv = drbd_send_read(conn, e->req);
		break;
	}
	/* The peer's protocol lacks the packet; resync after a reconnect. */
	if (rv == -EOPNOTSUPP || rv == -EINVAL)
		drbd_conn_lost(conn, DRBD_C_PROTOCOL_ERROR);
	if (rv && e->kind != DRBD_EPOCH_OUT_OF_SYNC)
		event = DRBD_REQ_EV_SEND_FAIL;
	spin_lock_irq(&conn->res->st.lock);
	e->req->sent = get_jiffies_64();
	if (!rv && e->pd)
		e->pd->sent += drbd_request_payload(&e->req->r);
	drbd_req_event(e->req, event, conn->node_id, false);
	spin_unlock_irq(&conn->res->st.lock);
	drbd_req_finish(conn->res);
	return rv;
}

/*
 * Find a volume that has left Ahead mode without the peer having been told, or
 * return DRBD_NO_VOLUME. The idle sender then sends its state.
 */
static int drbd_ahead_find_ended_volume(struct drbd_connection *conn)
{
	struct drbd_peer_device *pd;
	unsigned long i;

	lockdep_assert_held(&conn->res->st.lock);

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
		    drbd_dagtag_newer_or_equal(position, r->sync_uuid_dagtag)) {
			r->sync_uuid_due = false;
			return volume;
		}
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
	struct drbd_epoch_idle idle = {};
	bool first = false;
	bool taken, up;
	struct drbd_send_entry e;
	int rv = 0;
	int volume = DRBD_NO_VOLUME;
	int c;
	u64 dagtag = 0;
	u32 nr = 0;

	spin_lock_irq(&res->st.lock);
	c = drbd_states_conn(&res->st, conn->node_id);
	up = out->up && c >= 0 &&
	     res->st.s.conn[c].old.cstate == DRBD_C_CONNECTED;
	if (up && out->sync_uuid_due)
		volume = drbd_sync_uuid_next(conn,
					     drbd_sender_start_dagtag(conn));
	if (volume != DRBD_NO_VOLUME) {
		spin_unlock_irq(&res->st.lock);
		return drbd_io_ops->send_sync_uuid(conn, volume) ?: 1;
	}
	if (up && out->want_dagtag) {
		out->want_dagtag = false;
		first = true;
		dagtag = drbd_sender_start_dagtag(conn);
		drbd_dagtag_connected(&out->sent, dagtag, res->dagtag.now);
	}
	taken = up && drbd_sender_next_request(conn, &e);
	if (up && !taken) {
		struct drbd_req *next = drbd_sender_peek(conn);

		idle = (struct drbd_epoch_idle) {
			.nr = res->epoch.nr,
			.dagtag_seen = !next,
			.next_not_ready = next,
		};
		if (!next)
			volume = drbd_ahead_find_ended_volume(conn);
		up = drbd_epoch_send_idle(&out->epoch, &idle, &nr);
		if (!next && drbd_dagtag_send_idle(&out->sent)) {
			first = true;
			dagtag = out->sent.last;
		}
	}
	spin_unlock_irq(&res->st.lock);
	if (first)
		rv = drbd_send_dagtag(conn, dagtag);
	if (taken)
		rv = drbd_sender_send_request(conn, &e) ?: rv;
	else if (up && !rv)
		rv = drbd_send_barrier(conn, nr, false);
	if (!rv && volume != DRBD_NO_VOLUME)
		return drbd_send_ahead_ended(conn, volume);
	return rv ?: taken;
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

static void drbd_run_jobs(struct drbd_connection *conn, struct list_head *jobs,
			  bool cancel)
{
	struct drbd_send_work *job;

	while ((job = drbd_dequeue_job(conn, jobs)))
		job->run(conn, job, cancel);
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
	int rv;

	do {
		drbd_run_jobs(conn, &conn->out.jobs, false);
		rv = drbd_sender_process_log(conn);
	} while (rv > 0);
	if (!rv)
		drbd_send_hint(conn, DRBD_DATA_STREAM, DRBD_HINT_PUSH);
}

/* Send all queued acks as one batch. */
static void drbd_acks_send_batch(struct drbd_connection *conn)
{
	bool cork;

	spin_lock_irq(&conn->res->st.lock);
	cork = conn->conf.tcp_cork && !list_empty(&conn->out.acks) &&
	       !list_is_singular(&conn->out.acks);
	spin_unlock_irq(&conn->res->st.lock);
	if (cork)
		drbd_send_hint(conn, DRBD_CONTROL_STREAM, DRBD_HINT_CORK);
	drbd_run_jobs(conn, &conn->out.acks, false);
	drbd_send_hint(conn, DRBD_CONTROL_STREAM,
		       cork ? DRBD_HINT_UNCORK : DRBD_HINT_PUSH);
}

static void drbd_ack_work(struct work_struct *work)
{
	struct drbd_connection *conn =
		container_of(work, struct drbd_connection, out.ack_work);

	mutex_lock(&conn->out.acking);
	drbd_acks_send_batch(conn);
	mutex_unlock(&conn->out.acking);
}

static void drbd_sender_batch_timer(struct timer_list *timer)
{
	struct drbd_outgoing *out = timer_container_of(out, timer, soon);

	queue_work(drbd_ack_wq, &out->ack_work);
	kthread_queue_work(out->sender, &out->work);
}

/* Send the jobs queued by drbd_acks_add(). Called by the receiver. */
void drbd_acks_send(struct drbd_connection *conn)
{
	struct drbd_transport_stats stats;

	/* More data has arrived: batch the barrier ack with its ack. */
	drbd_transport_stats(conn->transport, DRBD_DATA_STREAM, &stats);
	if (stats.unread_received && READ_ONCE(conn->conf.tcp_cork) &&
	    READ_ONCE(conn->conf.wire_protocol) != DRBD_PROTOCOL_A) {
		timer_reduce(&conn->out.soon, jiffies + 1);
		return;
	}
	/* The mutex holder may already have seen an empty list. */
	if (!mutex_trylock(&conn->out.acking)) {
		queue_work(drbd_ack_wq, &conn->out.ack_work);
		return;
	}
	drbd_acks_send_batch(conn);
	mutex_unlock(&conn->out.acking);
}

static bool drbd_queue_job(struct drbd_connection *conn,
			   struct drbd_send_work *job, struct list_head *jobs,
			   struct work_struct *work)
{
	lockdep_assert_held(&conn->res->st.lock);
	if (!conn->out.up)
		return false;
	list_add_tail(&job->entry, jobs);
	if (jobs == &conn->out.acks)
		conn->out.nr_acks++;
	if (work)
		queue_work(drbd_ack_wq, work);
	return true;
}

/*
 * Queue @job for the data stream, under the state lock. Returns false if the
 * connection is down; the caller then still owns the job.
 */
bool drbd_sender_queue(struct drbd_connection *conn, struct drbd_send_work *job)
{
	if (!drbd_queue_job(conn, job, &conn->out.jobs, NULL))
		return false;
	drbd_sender_kick(conn);
	return true;
}

/* Like drbd_sender_queue(), for the control stream. */
bool drbd_acks_queue(struct drbd_connection *conn, struct drbd_send_work *job)
{
	return drbd_queue_job(conn, job, &conn->out.acks, &conn->out.ack_work);
}

/*
 * Like drbd_acks_queue(), but the caller must trigger the sending, with
 * drbd_acks_send() or drbd_acks_kick().
 */
bool drbd_acks_add(struct drbd_connection *conn, struct drbd_send_work *job)
{
	return drbd_queue_job(conn, job, &conn->out.acks, NULL);
}

void drbd_acks_kick(struct drbd_connection *conn)
{
	lockdep_assert_held(&conn->res->st.lock);

	if (conn->out.up && !list_empty(&conn->out.acks))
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
	spin_lock_irq(&st->lock);
	drbd_acks_kick(conn);
	spin_unlock_irq(&st->lock);
	wait_event_idle(st->wait, READ_ONCE(conn->out.nr_acks) <= MAX_ACKS / 2);
}

void drbd_sender_kick(struct drbd_connection *conn)
{
	lockdep_assert_held(&conn->res->st.lock);

	if (conn->out.up)
		kthread_queue_work(conn->out.sender, &conn->out.work);
}

void drbd_senders_kick(struct drbd_resource *res)
{
	struct drbd_connection *conn;
	unsigned long i;

	lockdep_assert_held(&res->st.lock);

	rcu_read_lock();
	drbd_for_each_connection_rcu(res, i, conn)
		drbd_sender_kick(conn);
	rcu_read_unlock();
}

/*
 * A write completion has closed an epoch; drbd_req_finish() must follow.
 *
 * Sending the barrier at once lets peers flush during the application's think
 * time. If epochs close within the same jiffy, a separate packet costs more
 * than it gains, so the barrier goes out with the next write, unless that write
 * may be waiting for the barrier to free activity log extents.
 */
void drbd_senders_barrier(struct drbd_device *dev)
{
	struct drbd_resource *res = dev->res;
	unsigned long now = jiffies;
	unsigned long i;
	struct drbd_connection *conn;

	lockdep_assert_held(&dev->res->st.lock);

	rcu_read_lock();
	drbd_for_each_connection_rcu(res, i, conn) {
		if (conn->out.up && conn->conf.tcp_cork &&
		    conn->out.closed == now && list_empty(&dev->actlog.own))
			timer_reduce(&conn->out.soon, now + 1);
		else
			res->senders_due |= drbd_node_mask(i);
		conn->out.closed = now;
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

int drbd_outgoing_init(struct drbd_connection *conn)
{
	INIT_LIST_HEAD(&conn->out.jobs);
	INIT_LIST_HEAD(&conn->out.acks);
	mutex_init(&conn->out.acking);
	kthread_init_work(&conn->out.work, drbd_sender_work);
	INIT_WORK(&conn->out.ack_work, drbd_ack_work);
	timer_setup(&conn->out.soon, drbd_sender_batch_timer, 0);
	INIT_WORK(&conn->out.ahead_work, drbd_ahead_work);
	conn->out.sender = kthread_run_worker(0, "drbd_s_%s_%d",
					      conn->res->name, conn->node_id);
	if (IS_ERR(conn->out.sender))
		return PTR_ERR(conn->out.sender);
	/* A starting kthread resets its CPU affinity, so wait for that. */
	kthread_flush_worker(conn->out.sender);
	return 0;
}

void drbd_outgoing_destroy(struct drbd_connection *conn)
{
	kthread_destroy_worker(conn->out.sender);
}

/* Enable sending. Called by the receiver after the handshake. */
void drbd_outgoing_up(struct drbd_connection *conn)
{
	struct drbd_outgoing *out = &conn->out;

	spin_lock_irq(&conn->res->st.lock);
	out->epoch = (struct drbd_epoch_sender) {};
	out->mix = (struct drbd_epoch_mix) {};
	out->sent = (struct drbd_dagtag_sent) {};
	out->want_dagtag = false;
	out->incarnation++;
	out->since = get_jiffies_64();
	out->barrier_sent = out->since;
	drbd_ahead_reset(conn);
	out->up = true;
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
	timer_delete_sync(&conn->out.soon);
	kthread_cancel_work_sync(&conn->out.work);
	cancel_work_sync(&conn->out.ack_work);
	cancel_work_sync(&conn->out.ahead_work);
	/* A P_PEER_ACK for this connection must not go out on the next. */
	flush_work(&res->peer_ack_work.work);
	drbd_run_jobs(conn, &conn->out.jobs, true);
	drbd_run_jobs(conn, &conn->out.acks, true);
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
	while ((req = drbd_sender_peek(conn)))
		drbd_req_event(req, DRBD_REQ_EV_SEND_CANCEL, conn->node_id,
			       false);
	suspended = drbd_state_suspended(&res->st.s, DRBD_OLD);
	drbd_req_walk(res, drbd_lost_walk_event(suspended), conn->node_id);
	spin_unlock_irq(&res->st.lock);
}

/*
 * Ahead/Behind mode (on-congestion pull-ahead)
 *
 * A congested link normally slows down the application. In Ahead mode the peer
 * is only told which blocks are out of sync, and gets them by a resync once the
 * link has drained.
 */

static u32 drbd_conn_sectors_in_flight(struct drbd_connection *conn)
{
	struct drbd_peer_device *pd;
	u32 sectors = conn->out.in_flight;
	unsigned long i;

	lockdep_assert_held(&conn->res->st.lock);

	xa_for_each(&conn->peer_devices, i, pd)
		sectors += pd->resync.in_flight;
	return sectors;
}

/*
 * Called for each write queued for the peer. If a congestion threshold is
 * reached, schedule drbd_ahead_work(); this write is still replicated.
 */
void drbd_ahead_check(struct drbd_connection *conn, struct drbd_device *dev)
{
	struct drbd_congestion now = {
		.policy = conn->conf.on_congestion,
		.protocol = conn->link.version,
		.sends_data = true,
		.up_to_date = drbd_req_disk(dev) == DRBD_D_UP_TO_DATE,
		.fill = conn->conf.cong_fill,
		.extents = conn->conf.cong_extents,
		.hot_extents = dev->actlog.al.used,
	};
	struct drbd_peer_device *pd = xa_load(&conn->peer_devices, dev->volume);
	enum drbd_congested why;

	lockdep_assert_held(&conn->res->st.lock);

	if (now.policy == DRBD_CONGESTION_BLOCK || !pd || pd->congested)
		return;
	now.in_flight = drbd_conn_sectors_in_flight(conn);
	why = drbd_congested(&now);
	if (why == DRBD_CONGESTED_NONE && !conn->out.congested)
		return;
	if (why == DRBD_CONGESTED_FILL)
		drbd_info(conn,
			  "Congestion-fill threshold reached (%u >= %u)\n",
			  now.in_flight, now.fill);
	else if (why == DRBD_CONGESTED_EXTENTS)
		drbd_info(conn,
			  "Congestion-extents threshold reached (%u >= %u)\n",
			  now.hot_extents, now.extents);
	conn->out.congested = true;
	pd->congested = true;
	queue_work(drbd_wq, &conn->out.ahead_work);
}

static bool drbd_ahead_test_and_clear_congested(struct drbd_connection *conn)
{
	struct drbd_peer_device *pd;
	unsigned long i;
	bool any = false;

	lockdep_assert_held(&conn->res->st.lock);

	xa_for_each(&conn->peer_devices, i, pd) {
		any |= pd->congested;
		pd->congested = false;
	}
	return any;
}

void drbd_ahead_reset(struct drbd_connection *conn)
{
	struct drbd_peer_device *pd;
	unsigned long i;

	lockdep_assert_held(&conn->res->st.lock);

	conn->out.congested = false;
	drbd_ahead_test_and_clear_congested(conn);
	xa_for_each(&conn->peer_devices, i, pd)
		pd->ahead = false;
}

/* Apply the on-congestion policy. */
void drbd_ahead_work(struct work_struct *work)
{
	struct drbd_connection *conn =
		container_of(work, struct drbd_connection, out.ahead_work);
	struct drbd_states *st = &conn->res->st;
	enum drbd_congestion_policy action;
	struct drbd_peer_device *pd;
	struct drbd_change chg;
	enum drbd_rv rv;
	unsigned long i;

	drbd_change_begin(&chg, st, DRBD_CHG_LOCAL_ONLY);
	chg.cause = "congestion";
	/* The link may have drained in the meantime. */
	action = conn->out.in_flight ? conn->conf.on_congestion :
				       DRBD_CONGESTION_BLOCK;
	if (!conn->out.up || action != DRBD_CONGESTION_PULL_AHEAD) {
		conn->out.congested = false;
		if (!drbd_ahead_test_and_clear_congested(conn) || !conn->out.up)
			action = DRBD_CONGESTION_BLOCK;
		drbd_change_cancel(&chg);
		if (action == DRBD_CONGESTION_DISCONNECT)
			drbd_conn_lost(conn, DRBD_C_DISCONNECTING);
		return;
	}
	xa_for_each(&conn->peer_devices, i, pd) {
		struct drbd_state_pd *sp = drbd_states_pd(st, conn->node_id, i);

		if (!pd->congested || !sp ||
		    drbd_route_write(sp->old.disk, sp->old.repl,
				     sp->old.replication) != DRBD_SEND_DATA)
			continue;
		sp->new.repl = DRBD_R_AHEAD;
	}
	conn->out.congested = true;
	drbd_ahead_test_and_clear_congested(conn);
	rv = drbd_change_end(&chg);
	if (rv < DRBD_SS_SUCCESS)
		drbd_warn_ratelimited(conn, "cannot go ahead: %s\n",
				      drbd_rv_text(rv));
}

/* Delay before leaving Ahead, to avoid flapping with each burst */
#define AHEAD_EXIT_MS	1000

/* Schedule the resync that ends Ahead mode, if the link has drained. */
void drbd_ahead_check_drained(struct drbd_connection *conn)
{
	struct drbd_peer_device *pd;
	unsigned long i;

	lockdep_assert_held(&conn->res->st.lock);

	xa_for_each(&conn->peer_devices, i, pd) {
		/* Pending writes include those that are not yet sent. */
		if (drbd_pd_repl(pd) != DRBD_R_AHEAD || conn->out.in_flight ||
		    conn->out.pending || pd->resync.start_direct)
			continue;
		conn->out.congested = false;
		drbd_io_ops->start_resync(pd, false, AHEAD_EXIT_MS);
	}
}
