// SPDX-License-Identifier: GPL-2.0-only
/*
 * Per-connection sender
 *
 * A thread sends on the data stream: first queued jobs, then the transfer log
 * in order. A separate work item sends acks on the control stream. It must not
 * wait for the thread, because the peer may need acks before it accepts more
 * data.
 */

#include <linux/moduleparam.h>

#include "../core/admission.h"
#include "../core/conn_lost.h"
#include "../core/wire_compat.h"
#include "../report/trace.h"
#include "digest.h"
#include "packets.h"
#include "receiver.h"
#include "request.h"
#include "sender.h"

static bool disable_sendpage;
module_param(disable_sendpage, bool, 0644);
MODULE_PARM_DESC(disable_sendpage, "Copy all data to the socket instead of passing page references");

/**
 * drbd_send_block() - send a packet with a block payload
 * @conn: the connection
 * @number: packet type
 * @volume: volume number
 * @body: fixed part of the packet
 * @bio: the payload
 * @bytes: payload size
 * @flags: &enum drbd_send_flags; with DRBD_SEND_ZEROCOPY the payload must not
 *   change until it is acknowledged
 *
 * Return: 0, or a negative errno; the connection is then being torn down.
 */
int drbd_send_block(struct drbd_connection *conn, u32 number, int volume,
		    const union drbd_wire_body *body, struct bio *bio, u32 bytes,
		    unsigned int flags)
{
	const struct drbd_wire_packet *packet = drbd_wire_packet(number);
	u8 buf[DRBD_WIRE_MAX_HEADER + DRBD_WIRE_MAX_FIXED + DRBD_WIRE_MAX_DIGEST];
	struct crypto_shash *tfm = conn->out.integrity;
	u32 digest = tfm ? crypto_shash_digestsize(tfm) : 0;
	struct drbd_wire_link link = conn->link;
	struct drbd_transport *tr = conn->transport;
	struct drbd_wire_header head;
	struct drbd_wire_error err;
	int len, fixed, rv;

	/* The two directions may use different digest sizes. */
	link.data_digest = digest;
	if (drbd_wire_announce(&link, packet, volume, digest + bytes, &head, &err))
		goto bad;
	len = drbd_wire_header_encode(&head, buf, sizeof(buf));
	fixed = len < 0 ? len : drbd_wire_encode(&link, packet, body, buf + len,
						 sizeof(buf) - len, &err);
	if (fixed < 0)
		goto bad;
	len += fixed;
	if (READ_ONCE(disable_sendpage))
		flags &= ~DRBD_SEND_ZEROCOPY;
	/* Digested data must not change before it is sent: no zero copy. */
	if (digest && drbd_integrity_sending(conn, bio, buf + len))
		return -EIO;
	drbd_transport_send_begin(tr, DRBD_DATA_STREAM);
	rv = drbd_transport_send_buf(tr, DRBD_DATA_STREAM, buf, len + digest,
				     bytes ? DRBD_SEND_MORE : 0);
	if (!rv)
		rv = drbd_transport_send_bio(tr, bio, digest ? flags & ~DRBD_SEND_ZEROCOPY : flags);
	drbd_transport_send_end(tr, DRBD_DATA_STREAM);
	if (!rv && digest)
		drbd_integrity_sent(conn, bio, buf + len);
	if (rv)
		drbd_conn_lost(conn, rv == -EAGAIN ? DRBD_C_TIMEOUT : DRBD_C_NETWORK_FAILURE);
	return rv;
bad:
	drbd_err(conn, "cannot send %s: %s 0x%llx\n", err.packet, err.field, err.value);
	drbd_conn_lost(conn, DRBD_C_PROTOCOL_ERROR);
	return -EPROTO;
}

int drbd_send_out_of_sync(struct drbd_peer_device *pd, u64 sector, u32 bytes)
{
	const union drbd_wire_body body = {
		.block = { .sector = sector, .blksize = bytes },
	};

	return drbd_send_packet(pd->conn, DRBD_P_OUT_OF_SYNC, pd->dev->volume, &body, NULL, 0);
}

/* @more: a data packet follows immediately. */
static int send_barrier(struct drbd_connection *conn, u32 nr, bool more)
{
	const union drbd_wire_body body = { .barrier = { .barrier = nr } };

	spin_lock_irq(&conn->res->st.lock);
	conn->out.barrier_sent = get_jiffies_64();
	spin_unlock_irq(&conn->res->st.lock);
	return more ? drbd_send_packet_before(conn, DRBD_P_BARRIER, DRBD_NO_VOLUME, &body) :
		      drbd_send_packet(conn, DRBD_P_BARRIER, DRBD_NO_VOLUME, &body, NULL, 0);
}

static int send_dagtag(struct drbd_connection *conn, u64 dagtag)
{
	const union drbd_wire_body body = { .dagtag = { .dagtag = dagtag } };

	if (drbd_conn_is_84(conn))
		return 0;
	return drbd_send_packet(conn, DRBD_P_DAGTAG, DRBD_NO_VOLUME, &body, NULL, 0);
}

/* What to send for one request; sampled under the state lock. */
struct entry {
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
static struct drbd_wire_write describe_write(const struct drbd_req *req, u16 leg,
					     enum drbd_repl repl)
{
	return (struct drbd_wire_write) {
		.discard = (req->op & REQ_OP_MASK) == REQ_OP_DISCARD,
		.zeroes = (req->op & REQ_OP_MASK) == REQ_OP_WRITE_ZEROES,
		.no_unmap = req->op & REQ_NOUNMAP,
		.sync = req->op & REQ_SYNC,
		.fua = req->op & REQ_FUA,
		.preflush = req->op & REQ_PREFLUSH,
		.protocol = leg & DRBD_LEG_EXPECT_WRITE_ACK ? DRBD_PROTOCOL_C :
			    leg & DRBD_LEG_EXPECT_RECV_ACK ? DRBD_PROTOCOL_B : DRBD_PROTOCOL_A,
		.syncing = repl >= DRBD_R_SYNC_SOURCE && repl <= DRBD_R_PAUSED_SYNC_T,
	};
}

static struct drbd_req *next_queued(struct drbd_connection *conn)
{
	struct drbd_outgoing *out = &conn->out;

	while (out->next && !(out->next->r.leg[conn->node_id] & DRBD_LEG_QUEUED))
		out->next = list_is_last(&out->next->log, &conn->res->log) ?
			    NULL : list_next_entry(out->next, log);
	return out->next;
}

/* The dagtag at which the peer's write stream starts; reads have none. */
static u64 position(struct drbd_connection *conn)
{
	struct drbd_req *req = next_queued(conn);

	lockdep_assert_held(&conn->res->st.lock);

	if (!req)
		return conn->res->dagtag.now;
	list_for_each_entry_from(req, &conn->res->log, log) {
		if (req->r.state & DRBD_REQ_WRITE &&
		    req->r.leg[conn->node_id] & DRBD_LEG_QUEUED)
			return req->dagtag - (req->r.size >> SECTOR_SHIFT);
	}
	return conn->res->dagtag.now;
}

/* Is the next write ready too, so that both can be sent together? */
static bool has_more(struct drbd_connection *conn, const struct drbd_req *req)
{
	u16 ready = DRBD_LEG_QUEUED | DRBD_LEG_READY;

	lockdep_assert_held(&conn->res->st.lock);

	if (!conn->conf.tcp_cork || list_is_last(&req->log, &conn->res->log))
		return false;
	req = list_next_entry(req, log);
	return req->r.state & DRBD_REQ_WRITE && (req->r.leg[conn->node_id] & ready) == ready;
}

/* Get the next request to send. It stays queued until send_entry() is done. */
static bool take_entry(struct drbd_connection *conn, struct entry *e)
{
	struct drbd_req *req = next_queued(conn);
	struct drbd_outgoing *out = &conn->out;
	struct drbd_state_pd *sp;
	struct drbd_device *dev;
	u16 leg;
	int d;

	lockdep_assert_held(&conn->res->st.lock);

	if (!req || !(req->r.leg[conn->node_id] & DRBD_LEG_READY))
		return false;
	dev = req->dev;
	leg = req->r.leg[conn->node_id];
	*e = (struct entry) { .req = req, .kind = DRBD_EPOCH_READ };
	e->pd = xa_load(&conn->peer_devices, dev->volume);
	if (req->r.state & DRBD_REQ_WRITE)
		e->kind = leg & DRBD_LEG_EXPECT_BARRIER_ACK ? DRBD_EPOCH_WRITE :
							      DRBD_EPOCH_OUT_OF_SYNC;
	e->barrier = drbd_epoch_send(&out->epoch, e->kind, req->epoch, &e->barrier_nr);
	e->out_of_sync = leg & DRBD_LEG_OUT_OF_SYNC;
	e->state = e->pd && drbd_ahead_tell(e->pd, e->kind);
	if (e->kind != DRBD_EPOCH_WRITE)
		return true;
	sp = drbd_states_pd(&conn->res->st, conn->node_id, dev->volume);
	d = drbd_states_dev(&conn->res->st, dev->volume);
	/*
	 * A write submitted locally is in the activity log even if it failed.
	 */
	if (e->pd && d >= 0 &&
	    !(conn->res->st.s.dev[d].call_local_io_error &&
	      req->r.state & (DRBD_REQ_LOCAL_PENDING | DRBD_REQ_LOCAL_COMPLETED)))
		e->state |= drbd_state_before_data(e->pd->told_disk,
						   conn->res->st.s.dev[d].old.disk);
	e->dagtag = drbd_dagtag_sending(&out->sent, req->dagtag, req->r.size);
	e->dagtag_before = req->dagtag - (req->r.size >> SECTOR_SHIFT);
	e->write = describe_write(req, leg, sp ? sp->old.repl : DRBD_R_OFF);
	e->copy = !(leg & (DRBD_LEG_EXPECT_RECV_ACK | DRBD_LEG_EXPECT_WRITE_ACK));
	e->more = has_more(conn, req);
	return true;
}

static int send_data(struct drbd_connection *conn, const struct entry *e)
{
	struct drbd_req *req = e->req;
	union drbd_wire_body body = {
		.data = {
			.sector = req->sector, .block_id = req->iv.id,
			.seq_num = e->pd ? drbd_next_seq(e->pd) : 0,
			.dp_flags = drbd_wire_write_flags(&conn->link, &e->write),
			.size = req->r.size,
		},
	};
	u32 number = drbd_wire_write_number(&conn->link, &e->write);
	int volume = req->dev->volume, rv;

	trace_drbd_request_send(req, conn->node_id);
	if (number == DRBD_P_DATA)
		return drbd_send_block(conn, DRBD_P_DATA, volume, &body, req->master, req->r.size,
				       (e->copy ? 0 : DRBD_SEND_ZEROCOPY) |
				       (e->more ? DRBD_SEND_MORE : 0));
	/*
	 * A discard may have been queued before the peer's limits were known.
	 */
	rv = drbd_send_packet(conn, number, volume, &body, NULL, 0);
	if (rv)
		drbd_conn_lost(conn, DRBD_C_PROTOCOL_ERROR);
	return rv;
}

static int send_read(struct drbd_connection *conn, struct drbd_req *req)
{
	const union drbd_wire_body body = {
		.block = {
			.sector = req->sector, .block_id = req->iv.id, .blksize = req->r.size,
		},
	};

	trace_drbd_request_send(req, conn->node_id);
	return drbd_send_packet(conn, DRBD_P_DATA_REQUEST, req->dev->volume, &body, NULL, 0);
}

static int send_entry(struct drbd_connection *conn, struct entry *e)
{
	enum drbd_request_event event = DRBD_REQ_EV_SENT_OK;
	int rv = 0;

	if (e->barrier)
		rv = send_barrier(conn, e->barrier_nr, e->kind == DRBD_EPOCH_WRITE);
	if (!rv && e->state)
		rv = drbd_send_current_state(e->pd);
	if (!rv && e->dagtag)
		rv = send_dagtag(conn, e->dagtag_before);
	switch (e->kind) {
	case DRBD_EPOCH_WRITE:
		if (!rv)
			rv = send_data(conn, e);
		break;
	case DRBD_EPOCH_OUT_OF_SYNC:
		if (!rv && e->out_of_sync && e->pd)
			rv = drbd_send_out_of_sync(e->pd, e->req->sector, e->req->r.size);
		event = DRBD_REQ_EV_OUT_OF_SYNC_SENT;
		break;
	case DRBD_EPOCH_READ:
		if (!rv)
			rv = send_read(conn, e->req);
		break;
	}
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

static int tell_ended(struct drbd_connection *conn, int volume)
{
	struct drbd_peer_device *pd = drbd_peer_device_find(conn, volume);
	int rv;

	if (!pd)
		return 0;
	rv = drbd_send_current_state(pd);
	drbd_peer_device_put(pd);
	return rv ?: 1;
}

/* Returns 1 if there may be more to send, 0 if idle, or a negative errno. */
static int run_log(struct drbd_connection *conn)
{
	struct drbd_resource *res = conn->res;
	struct drbd_outgoing *out = &conn->out;
	struct drbd_epoch_idle idle = {};
	bool taken, first = false, up;
	struct entry e;
	int c, rv = 0, volume = DRBD_NO_VOLUME;
	u64 dagtag = 0;
	u32 nr = 0;

	spin_lock_irq(&res->st.lock);
	c = drbd_states_conn(&res->st, conn->node_id);
	up = out->up && c >= 0 && res->st.s.conn[c].old.cstate == DRBD_C_CONNECTED;
	if (up && out->sync_uuid_due)
		volume = drbd_sync_uuid_next(conn, position(conn));
	if (volume != DRBD_NO_VOLUME) {
		spin_unlock_irq(&res->st.lock);
		return drbd_sync_uuid_send(conn, volume) ?: 1;
	}
	if (up && out->want_dagtag) {
		out->want_dagtag = false;
		first = true;
		dagtag = position(conn);
		drbd_dagtag_connected(&out->sent, dagtag, res->dagtag.now);
	}
	taken = up && take_entry(conn, &e);
	if (up && !taken) {
		struct drbd_req *next = next_queued(conn);

		idle = (struct drbd_epoch_idle) {
			.nr = res->epoch.nr, .dagtag_seen = !next, .next_not_ready = next,
		};
		if (!next)
			volume = drbd_ahead_ended(conn);
		up = drbd_epoch_send_idle(&out->epoch, &idle, &nr);
		if (!next && drbd_dagtag_resent(&out->sent)) {
			first = true;
			dagtag = out->sent.last;
		}
	}
	spin_unlock_irq(&res->st.lock);
	if (first)
		rv = send_dagtag(conn, dagtag);
	if (taken)
		rv = send_entry(conn, &e) ?: rv;
	else if (up && !rv)
		rv = send_barrier(conn, nr, false);
	if (!rv && volume != DRBD_NO_VOLUME)
		return tell_ended(conn, volume);
	return rv ?: taken;
}

/* With this many acks queued, the receiver pauses until half are sent. */
#define MAX_ACKS	4096

static struct drbd_job *next_job(struct drbd_connection *conn, struct list_head *jobs)
{
	struct drbd_job *job;

	spin_lock_irq(&conn->res->st.lock);
	job = list_first_entry_or_null(jobs, struct drbd_job, entry);
	if (job)
		list_del_init(&job->entry);
	if (job && jobs == &conn->out.acks && --conn->out.nr_acks == MAX_ACKS / 2)
		wake_up_all(&conn->res->st.wait);
	spin_unlock_irq(&conn->res->st.lock);
	return job;
}

static void run_jobs(struct drbd_connection *conn, struct list_head *jobs, bool cancel)
{
	struct drbd_job *job;

	while ((job = next_job(conn, jobs)))
		job->run(conn, job, cancel);
}

static void hint(struct drbd_connection *conn, enum drbd_stream stream, enum drbd_hint hint)
{
	drbd_transport_send_begin(conn->transport, stream);
	drbd_transport_hint(conn->transport, stream, hint);
	drbd_transport_send_end(conn->transport, stream);
}

static void send_work(struct kthread_work *work)
{
	struct drbd_connection *conn = container_of(work, struct drbd_connection, out.work);
	int rv;

	do {
		run_jobs(conn, &conn->out.jobs, false);
		rv = run_log(conn);
	} while (rv > 0);
	if (!rv)
		hint(conn, DRBD_DATA_STREAM, DRBD_HINT_PUSH);
}

/* Send all queued acks as one batch. */
static void send_acks(struct drbd_connection *conn)
{
	bool cork;

	spin_lock_irq(&conn->res->st.lock);
	cork = conn->conf.tcp_cork && !list_empty(&conn->out.acks) &&
	       !list_is_singular(&conn->out.acks);
	spin_unlock_irq(&conn->res->st.lock);
	if (cork)
		hint(conn, DRBD_CONTROL_STREAM, DRBD_HINT_CORK);
	run_jobs(conn, &conn->out.acks, false);
	hint(conn, DRBD_CONTROL_STREAM, cork ? DRBD_HINT_UNCORK : DRBD_HINT_PUSH);
}

static void ack_work(struct work_struct *work)
{
	struct drbd_connection *conn = container_of(work, struct drbd_connection, out.ack_work);

	mutex_lock(&conn->out.acking);
	send_acks(conn);
	mutex_unlock(&conn->out.acking);
}

static void send_alone(struct timer_list *timer)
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
	send_acks(conn);
	mutex_unlock(&conn->out.acking);
}

static bool queue(struct drbd_connection *conn, struct drbd_job *job, struct list_head *jobs,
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
bool drbd_sender_queue(struct drbd_connection *conn, struct drbd_job *job)
{
	if (!queue(conn, job, &conn->out.jobs, NULL))
		return false;
	drbd_sender_kick(conn);
	return true;
}

/* Like drbd_sender_queue(), for the control stream. */
bool drbd_acks_queue(struct drbd_connection *conn, struct drbd_job *job)
{
	return queue(conn, job, &conn->out.acks, &conn->out.ack_work);
}

/*
 * Like drbd_acks_queue(), but the caller must trigger the sending, with
 * drbd_acks_send() or drbd_acks_kick().
 */
bool drbd_acks_add(struct drbd_connection *conn, struct drbd_job *job)
{
	return queue(conn, job, &conn->out.acks, NULL);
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
	unsigned long now = jiffies, i;
	struct drbd_connection *conn;

	lockdep_assert_held(&dev->res->st.lock);

	rcu_read_lock();
	drbd_for_each_connection_rcu(res, i, conn) {
		if (conn->out.up && conn->conf.tcp_cork && conn->out.closed == now &&
		    list_empty(&dev->actlog.own))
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
	kthread_init_work(&conn->out.work, send_work);
	INIT_WORK(&conn->out.ack_work, ack_work);
	timer_setup(&conn->out.soon, send_alone, 0);
	INIT_WORK(&conn->out.ahead_work, drbd_ahead_work);
	conn->out.sender = kthread_run_worker(0, "drbd_s_%s_%d", conn->res->name, conn->node_id);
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

static void cancel_entries(struct drbd_connection *conn)
{
	struct drbd_req *req;

	while ((req = next_queued(conn)))
		drbd_req_event(req, DRBD_REQ_EV_SEND_CANCEL, conn->node_id, false);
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
	run_jobs(conn, &conn->out.jobs, true);
	run_jobs(conn, &conn->out.acks, true);
}

/*
 * Let requests proceed without the peer, after drbd_outgoing_stop(). This
 * completes writes that the peer may lack, so the new current UUID for its loss
 * must have been generated first.
 */
void drbd_outgoing_lost(struct drbd_connection *conn)
{
	struct drbd_resource *res = conn->res;

	spin_lock_irq(&res->st.lock);
	drbd_peer_ack_lost(res, conn->node_id);
	cancel_entries(conn);
	drbd_req_walk(res, drbd_lost_walk_event(drbd_state_suspended(&res->st.s, DRBD_OLD)),
		      conn->node_id);
	spin_unlock_irq(&res->st.lock);
}
