// SPDX-License-Identifier: GPL-2.0-only
/*
 * Receiving packets
 *
 * The data stream is read by one thread per connection, the receiver.
 * The control stream is parsed in the transport's callback, so its handlers
 * must not sleep.
 */

#include <linux/jiffies.h>
#include <linux/moduleparam.h>
#include <linux/unaligned.h>
#include <linux/workqueue.h>

#include "../state/log.h"
#include "net.h"

const struct drbd_net_ops *drbd_net_ops __ro_after_init;

/*
 * A sync source takes its target for Outdated or Inconsistent from the start.
 * Until the target has reported that, it may not have stored it, and could
 * restart as UpToDate. If it is lost then, it must be fenced or outvoted.
 *
 * So must a peer that we take for Outdated although it has reported UpToDate.
 * Its vote for our promotion can overtake that P_STATE, so assume that one is
 * on its way until the peer has sent UUIDs that list us as its Primary.
 */
static void drbd_doubt_lost_target(struct drbd_connection *conn, int c)
{
	struct drbd_state_vector *s = &conn->res->st.s;
	bool primary = s->old.role == DRBD_ROLE_PRIMARY &&
		       s->conn[c].old.peer_role == DRBD_ROLE_SECONDARY &&
		       !drbd_conn_is_84(conn);
	u64 self = drbd_node_mask(s->node_id);
	struct drbd_peer_device *pd;
	struct drbd_state_pd *sp;
	unsigned int d;

	for (d = 0; d < s->ndev; d++) {
		pd = xa_load(&conn->peer_devices, s->dev[d].volume);
		sp = drbd_state_pd(s, d, c);
		if (pd && sp->old.repl > DRBD_R_ESTABLISHED &&
		    pd->state.disk != DRBD_D_INCONSISTENT &&
		    pd->state.disk != DRBD_D_OUTDATED)
			sp->new.disk = DRBD_D_UNKNOWN;
		if (pd && drbd_repl_is_steady(sp->old.repl) &&
		    sp->old.disk == DRBD_D_OUTDATED &&
		    (pd->state.disk == DRBD_D_UP_TO_DATE ||
		     (primary && (pd->uuids.flags & DRBD_UUID_FLAG_STABLE ||
				  !(pd->uuids.node_mask & self)))))
			sp->new.disk = DRBD_D_UNKNOWN;
	}
}

/*
 * With fencing or quorum, a Primary that commits a graceful disconnect records
 * its Secondary peer as Outdated. Make that true if the connection ends before
 * the Secondary has applied the disconnect. Call this in each state change that
 * drops the connection without a transaction. It also takes back what we have
 * only assumed about the disks of the peer.
 *
 * The Primary cannot commit unless we have voted YES or, as the initiator, have
 * decided. Nor can it later, as this state change aborts the transport.
 */
void drbd_outdate_on_leave(struct drbd_connection *conn, int c)
{
	const struct drbd_twopc *tp = &conn->res->cluster.tp;
	struct drbd_state_vector *s = &conn->res->st.s;
	const struct drbd_state_conn *sc = &s->conn[c];
	unsigned int d;

	lockdep_assert_held(&conn->res->st.lock);

	/* The Primary may have either option although we do not. */
	if (sc->fencing == DRBD_FENCING_DONT_CARE && !s->quorum_on &&
	    !conn->res->cluster.leaving)
		return;
	drbd_doubt_lost_target(conn, c);
	if (!test_bit(DRBD_CONN_PEER_LEAVING, &conn->flags) ||
	    tp->state == DRBD_TWOPC_PREPARING ||
	    tp->state == DRBD_TWOPC_CHECKING ||
	    tp->state == DRBD_TWOPC_COLLECTING ||
	    (tp->state == DRBD_TWOPC_REPLIED && tp->answer != DRBD_TWOPC_YES))
		return;
	if (s->old.role == DRBD_ROLE_PRIMARY ||
	    sc->old.peer_role != DRBD_ROLE_PRIMARY)
		return;
	for (d = 0; d < s->ndev; d++) {
		if (s->dev[d].new.disk > DRBD_D_OUTDATED)
			s->dev[d].new.disk = DRBD_D_OUTDATED;
	}
}

/*
 * Tear down the connection, changing to the state @why. Does nothing if it is
 * already going down: the first reason wins. The caller logs it. Any context.
 */
void drbd_conn_lost(struct drbd_connection *conn, enum drbd_cstate why)
{
	struct drbd_change chg;
	int c;

	drbd_change_begin(&chg, &conn->res->st, DRBD_CHG_HARD);
	chg.cause = why == DRBD_C_DISCONNECTING ? "connection-dropped" :
						  "connection-lost";
	c = drbd_states_conn(&conn->res->st, conn->node_id);
	if (c < 0 || conn->res->st.s.conn[c].old.cstate < DRBD_C_CONNECTING) {
		drbd_change_cancel(&chg);
		return;
	}
	drbd_outdate_on_leave(conn, c);
	drbd_state_set_cstate(&conn->res->st.s, c, why);
	drbd_change_end(&chg);
}

/* Drop the connection, and log @reason unless it is already going down. */
void drbd_reconnect(struct drbd_connection *conn, const char *reason)
{
	if (drbd_conn_cstate(conn) >= DRBD_C_CONNECTING)
		drbd_warn(conn, "%s; reconnecting\n", reason);
	drbd_conn_lost(conn, DRBD_C_NETWORK_FAILURE);
}

/* Give the peer ping-timeout from now on. Returns that, in jiffies. */
static unsigned long drbd_ping_set_deadline(struct drbd_connection *conn)
{
	unsigned long ticks =
		msecs_to_jiffies(100 * READ_ONCE(conn->conf.ping_timeo));

	WRITE_ONCE(conn->ping_until, jiffies + ticks);
	return ticks;
}

/* With 8.4, data is a sign of life: P_PING_ACK may queue behind it. */
static void drbd_recv_progress(struct drbd_connection *conn)
{
	if (drbd_conn_is_84(conn))
		drbd_ping_set_deadline(conn);
}

/* Time out the data stream after @factor times ping-timeout; 0 for never. */
void drbd_set_recv_timeout(struct drbd_connection *conn, unsigned int factor)
{
	long ping = msecs_to_jiffies(100 * READ_ONCE(conn->conf.ping_timeo));

	drbd_transport_set_rcvtimeo(conn->transport, DRBD_DATA_STREAM,
				    factor ? factor * ping :
					     MAX_SCHEDULE_TIMEOUT);
}

/*
 * A Connected peer may be idle for any time, so the receive timeout of the
 * handshake is switched off when it expires in that state.
 */
static int drbd_recv_stream(struct drbd_connection *conn, struct iov_iter *to,
			    bool wait)
{
	int rv;

	for (;;) {
		rv = drbd_transport_recv(conn->transport, to, wait);
		if (rv != -EAGAIN || !wait)
			return rv;
		if (drbd_conn_cstate(conn) == DRBD_C_CONNECTED) {
			drbd_set_recv_timeout(conn, 0);
			continue;
		}
		/*
		 * Only the vote of the peer is missing. That may wait for a
		 * helper or a disk, and twopc-timeout limits it.
		 */
		if (READ_ONCE(conn->hs.complete))
			continue;
		drbd_warn(conn, "timed out waiting for a packet\n");
		return rv;
	}
}

/* Consume up to @len bytes of the read-ahead; returns where they are. */
static const u8 *drbd_read_ahead_take(struct drbd_read_ahead *ra, size_t *len)
{
	*len = min(*len, ra->len);
	ra->len -= *len;
	ra->pos += *len;
	return ra->buf + ra->pos - *len;
}

/* Log why the data stream has ended, and turn its EOF into an error. */
static int drbd_recv_error(struct drbd_connection *conn, int rv)
{
	if ((!rv || rv == -ECONNRESET) &&
	    !test_bit(DRBD_CONN_PEER_LEAVING, &conn->flags))
		drbd_info(conn, "sock was %s by peer\n",
			  rv ? "reset" : "shut down");
	else if (rv && rv != -ECONNRESET && rv != -ECANCELED && rv != -EAGAIN)
		drbd_warn(conn, "failed to receive: %d\n", rv);
	return rv ?: -ECONNRESET;
}

/*
 * Receive @len bytes from the data stream. Returns -ECONNRESET if the peer has
 * closed it.
 *
 * Each call into the transport asks for a little more than is needed. One call
 * thus gets a payload and the header after it, and a short read tells that the
 * next call would block.
 */
int drbd_recv_all(struct drbd_connection *conn, void *buf, size_t len)
{
	struct drbd_read_ahead *ra = &conn->read_ahead;
	size_t taken = len;
	const u8 *from = drbd_read_ahead_take(ra, &taken);
	struct kvec vec[] = {
		{ .iov_base = buf + taken, .iov_len = len - taken },
		{ .iov_base = ra->buf, .iov_len = sizeof(ra->buf) },
	};
	struct iov_iter to;
	int rv;

	memcpy(buf, from, taken);
	if (taken == len)
		return 0;
	iov_iter_kvec(&to, ITER_DEST, vec, ARRAY_SIZE(vec),
		      len - taken + sizeof(ra->buf));
	do {
		if (!ra->more)
			drbd_net_ops->idle(conn);
		rv = drbd_recv_stream(conn, &to, !ra->more);
		if (rv <= 0 && (rv != -EAGAIN || !ra->more))
			return drbd_recv_error(conn, rv);
		if (rv > 0)
			drbd_recv_progress(conn);
		ra->more = !iov_iter_count(&to);
	} while (iov_iter_count(&to) > sizeof(ra->buf));
	ra->pos = 0;
	ra->len = sizeof(ra->buf) - iov_iter_count(&to);
	return 0;
}

/* drbd_recv_all() into pages that may not be mapped. */
int drbd_recv_iter(struct drbd_connection *conn, struct iov_iter *to)
{
	size_t taken = iov_iter_count(to);
	const u8 *from = drbd_read_ahead_take(&conn->read_ahead, &taken);
	int rv;

	if (copy_to_iter(from, taken, to) != taken)
		return -EFAULT;
	while (iov_iter_count(to)) {
		rv = drbd_recv_stream(conn, to, true);
		if (rv <= 0)
			return drbd_recv_error(conn, rv);
		drbd_recv_progress(conn);
	}
	return 0;
}

/* Skip @len bytes. This overwrites &drbd_packet.tail. */
int drbd_recv_discard(struct drbd_connection *conn, size_t len)
{
	size_t part;
	int rv = 0;

	for (; len && !rv; len -= part) {
		part = min_t(size_t, len, DRBD_WIRE_BUFFER_SIZE);
		rv = drbd_recv_all(conn, conn->buffer, part);
	}
	return rv;
}

int drbd_bad_packet(struct drbd_connection *conn,
		    const struct drbd_wire_error *err)
{
	drbd_err(conn, "%s: bad %s 0x%llx\n", err->packet, err->field,
		 err->value);
	return -EPROTO;
}

static int drbd_recv_header(struct drbd_connection *conn,
			    struct drbd_wire_header *head)
{
	u8 buf[DRBD_WIRE_MAX_HEADER];
	struct drbd_wire_error err;
	int size, rv;

	rv = drbd_recv_all(conn, buf, DRBD_WIRE_MAGIC_SIZE);
	if (rv)
		return rv;
	size = drbd_wire_header_size(buf);
	if (size < 0) {
		drbd_err(conn, "Wrong magic value 0x%08x\n",
			 get_unaligned_be32(buf));
		return -EPROTO;
	}
	rv = drbd_recv_all(conn, buf + DRBD_WIRE_MAGIC_SIZE,
			   size - DRBD_WIRE_MAGIC_SIZE);
	if (rv)
		return rv;
	if (drbd_wire_header_decode(buf, size, conn->link.version,
				    DRBD_WIRE_DATA, head, &err) < 0)
		return drbd_bad_packet(conn, &err);
	drbd_recv_progress(conn);
	return 0;
}

int drbd_receive_packet(struct drbd_connection *conn, struct drbd_packet *p)
{
	struct drbd_wire_error err;
	u32 fixed, len;
	int rv;

	rv = drbd_recv_header(conn, &p->head);
	if (rv)
		return rv;
	p->kind = drbd_wire_check_header(&conn->link, DRBD_WIRE_DATA, &p->head,
					 &err);
	if (!p->kind)
		return drbd_bad_packet(conn, &err);
	fixed = drbd_wire_fixed_size(&conn->link, p->kind);
	p->data = p->kind->tail == DRBD_WIRE_TAIL_DATA ? p->head.len - fixed :
							 0;
	len = p->head.len - p->data;
	if (len > DRBD_WIRE_BUFFER_SIZE) {
		drbd_wire_fail(&err, p->kind->name, "length", p->head.len);
		return drbd_bad_packet(conn, &err);
	}
	rv = drbd_recv_all(conn, conn->buffer, len);
	if (rv)
		return rv;
	p->tail = conn->buffer + fixed;
	p->tail_len = len - fixed;
	if (drbd_wire_decode(&conn->link, p->kind, conn->buffer, fixed,
			     &p->body, &err) < 0 ||
	    drbd_wire_check_tail(p->kind, &p->body, p->tail, p->tail_len, &err))
		return drbd_bad_packet(conn, &err);
	return 0;
}

/* Receive a packet of the connection setup, which must be of type @number. */
int drbd_receive_expected(struct drbd_connection *conn, u32 number,
			  struct drbd_packet *p)
{
	int rv = drbd_receive_packet(conn, p);

	if (rv || p->kind->number == number)
		return rv;
	drbd_err(conn, "expected %s, not %s\n", drbd_wire_packet(number)->name,
		 p->kind->name);
	return -EPROTO;
}

static bool drbd_has_other_connections(struct drbd_connection *conn)
{
	struct drbd_connection *other;
	unsigned long i;

	guard(rcu)();
	xa_for_each(&conn->res->connections, i, other) {
		if (other != conn)
			return true;
	}
	return false;
}

static const char *const refusal_texts[] = {
	[DRBD_WIRE_NO_COMMON_VERSION] = "incompatible DRBD dialects",
	[DRBD_WIRE_PEER_9_TOO_OLD] = "the peer's DRBD 9 is too old",
	[DRBD_WIRE_BROKEN_DAGTAG] = "the peer's resync is not compatible",
	[DRBD_WIRE_84_MULTI_PEER] =
		"the peer can have only one connection, there are more here",
	[DRBD_WIRE_WRONG_PEER_ID] = "peer presented an unexpected node id",
	[DRBD_WIRE_WRONG_OWN_ID] = "peer expects a different local node id",
};

static unsigned int protocol_version_min = DRBD_PROTO_84_MIN;
static unsigned int protocol_version_max = DRBD_PROTO_9_MAX;

static int drbd_param_set_version(const char *text,
				  const struct kernel_param *kp)
{
	unsigned int proto;
	int err = kstrtouint(text, 0, &proto);

	if (err)
		return err;
	if (!drbd_wire_version_valid(proto))
		return -ERANGE;
	WRITE_ONCE(*(unsigned int *)kp->arg, proto);
	return 0;
}

static const struct kernel_param_ops version_ops = {
	.set = drbd_param_set_version,
	.get = param_get_uint,
};
module_param_cb(protocol_version_min, &version_ops, &protocol_version_min,
		0644);
MODULE_PARM_DESC(protocol_version_min,
		 "Do not connect to peers that only speak older versions");
module_param_cb(protocol_version_max, &version_ops, &protocol_version_max,
		0644);
MODULE_PARM_DESC(protocol_version_max, "Do not offer newer versions to peers");

/* The newest protocol version of DRBD 9.1 */
#define PROTO_91_MAX	121

/* Offer only the features that releases with protocol_version_max had. */
static void drbd_limit_offer(struct drbd_wire_offer *offer)
{
	const u32 v84 = DRBD_FF_TRIM | DRBD_FF_THIN_RESYNC | DRBD_FF_WSAME |
			DRBD_FF_WZEROES;
	u32 proto = min(offer->version_max, READ_ONCE(protocol_version_max));

	offer->version_max = proto;
	if (proto < DRBD_PROTO_84_MAX)
		offer->features = 0;
	else if (proto < PROTO_91_MAX)
		offer->features &= v84;
	else if (proto == PROTO_91_MAX)
		offer->features &= v84 | DRBD_FF_2PC_V2 | DRBD_FF_RS_SKIP_UUID;
}

static int drbd_negotiate_features(struct drbd_connection *conn)
{
	struct drbd_wire_offer own = {
		.version_min = READ_ONCE(protocol_version_min),
		.features = DRBD_FF_ALL,
		.version_max = DRBD_PROTO_9_MAX,
		.sender_node_id = conn->res->node_id,
		.receiver_node_id = conn->node_id,
	};
	union drbd_wire_body body = {};
	struct drbd_wire_agreement agreed;
	enum drbd_wire_verdict verdict;
	struct drbd_packet p;
	int rv;

	/* v08 metadata cannot store the dagtags and flags of later versions. */
	if (drbd_resource_is_84(conn->res))
		own.version_max = DRBD_PROTO_84_MAX;
	drbd_limit_offer(&own);
	body.offer = own;
	conn->link = (struct drbd_wire_link) {
		.version = DRBD_WIRE_NO_VERSION,
	};
	rv = drbd_send_packet(conn, DRBD_P_CONNECTION_FEATURES, DRBD_NO_VOLUME,
			      &body, NULL, 0) ?:
	     drbd_receive_expected(conn, DRBD_P_CONNECTION_FEATURES, &p);
	if (rv)
		return rv;
	verdict = drbd_wire_negotiate(&own, &p.body.offer,
				      drbd_has_other_connections(conn),
				      &agreed);
	if (verdict == DRBD_WIRE_AGREED) {
		conn->link.version = agreed.version;
		conn->link.features = agreed.features;
		drbd_info(conn, "agreed on protocol %u, features 0x%x\n",
			  agreed.version, agreed.features);
		return 0;
	}
	drbd_err(conn, "%s (protocol %u to %u, node ids %u and %u)\n",
		 refusal_texts[verdict], p.body.offer.version_min,
		 p.body.offer.version_max, p.body.offer.sender_node_id,
		 p.body.offer.receiver_node_id);
	return drbd_wire_verdict_retries(verdict) ? -EAGAIN : -ECONNREFUSED;
}

/*
 * If a secret is required, an unauthenticated host must not be able to put us
 * into StandAlone.
 */
static int drbd_unauthenticated_error(struct drbd_connection *conn, int err)
{
	if (err == -ECONNREFUSED && READ_ONCE(conn->conf.cram_hmac_alg[0]))
		return -EPROTO;
	return err;
}

static void drbd_conn_publish_features(struct drbd_connection *conn)
{
	struct drbd_states *st = &conn->res->st;
	int c;

	guard(spinlock_irq)(&st->lock);
	c = drbd_states_conn(st, conn->node_id);
	if (c < 0)
		return;
	st->s.conn[c].protocol = conn->link.version;
	st->s.conn[c].features = conn->link.features;
}

/* Negotiate and authenticate on a freshly connected transport. */
int drbd_conn_negotiate(struct drbd_connection *conn)
{
	int rv;

	conn->read_ahead.len = 0;
	conn->control_len = 0;
	clear_bit(DRBD_CONN_PING_SENT, &conn->flags);
	/* The loss of the last connection has settled all earlier requests. */
	WRITE_ONCE(conn->pings, atomic_read(&conn->pings_wanted));
	clear_bit(DRBD_CONN_PEER_LEAVING, &conn->flags);
	clear_bit(DRBD_CONN_FORCED, &conn->flags);
	clear_bit(DRBD_CONN_CONTROL_CLOSED, &conn->flags);
	drbd_set_recv_timeout(conn, 4);
	drbd_transport_set_rcvtimeo(conn->transport, DRBD_CONTROL_STREAM,
				    READ_ONCE(conn->conf.ping_int) * HZ);
	rv = drbd_unauthenticated_error(conn, drbd_negotiate_features(conn));
	if (rv)
		return rv;
	/*
	 * A ping can overtake the features of the peer. The reply must have the
	 * header of the agreed version, as 8.4 accepts no other.
	 */
	drbd_transport_start(conn->transport);
	rv = drbd_authenticate(conn);
	if (rv)
		return rv;
	drbd_conn_publish_features(conn);
	return 0;
}

static int drbd_unexpected_packet(struct drbd_connection *conn,
				  const struct drbd_wire_packet *kind)
{
	drbd_err(conn, "%s is not expected now\n", kind->name);
	return -EPROTO;
}

/* @pd is NULL if the packet names no volume, or one that we don't have. */
int drbd_dispatch_data_packet(struct drbd_connection *conn,
			      struct drbd_peer_device *pd,
			      struct drbd_packet *p)
{
	const struct drbd_data_handler *handler;
	u32 number = p->kind->number;
	int rv = -EOPNOTSUPP;

	if (number == DRBD_P_DELAY_PROBE || number == DRBD_P_UNPLUG_REMOTE)
		return 0;
	if (number >= DRBD_NR_HANDLERS || !drbd_net_ops->data[number].fn)
		return drbd_unexpected_packet(conn, p->kind);
	handler = &drbd_net_ops->data[number];
	if (handler->flags & DRBD_RX_VOLUME && !pd)
		return 0;
	if (!(handler->flags & DRBD_RX_IO))
		return handler->fn(conn, pd, p);
	if (conn->out.up && (pd || p->kind->scope == DRBD_WIRE_CONNECTION))
		rv = handler->fn(conn, pd, p);
	return rv == -EOPNOTSUPP ? drbd_unexpected_packet(conn, p->kind) : rv;
}

static void drbd_got_ping_ack(struct drbd_connection *conn)
{
	if (!test_bit_acquire(DRBD_CONN_PING_SENT, &conn->flags))
		return;
	drbd_transport_set_rcvtimeo(conn->transport, DRBD_CONTROL_STREAM,
				    READ_ONCE(conn->conf.ping_int) * HZ);
	WRITE_ONCE(conn->pings, conn->pings_sent);
	/*
	 * drbd_ping_work() skips a request while the bit is set. Clearing it is
	 * fully ordered, so we see such a request and queue the work again.
	 */
	if (test_and_clear_bit(DRBD_CONN_PING_SENT, &conn->flags) &&
	    atomic_read(&conn->pings_wanted) != conn->pings)
		queue_work(drbd_ping_wq, &conn->ping_work);
	wake_up_all(&conn->wait);
}

/* Ask for a new P_PING. Returns a ticket for drbd_wait_ping_ack(). */
static unsigned int drbd_request_ping(struct drbd_connection *conn)
{
	unsigned int request = atomic_inc_return(&conn->pings_wanted);

	queue_work(drbd_ping_wq, &conn->ping_work);
	return request;
}

static int drbd_dispatch_control_packet(struct drbd_connection *conn,
					const struct drbd_wire_packet *kind,
					s32 volume,
					const union drbd_wire_body *body)
{
	u32 number = kind->number;
	int rv = -EOPNOTSUPP;

	if (number != DRBD_P_WRITE_ACK && number != DRBD_P_RECV_ACK)
		drbd_net_ops->control_end(conn);
	switch (number) {
	case DRBD_P_PING:
		queue_work(drbd_ping_wq, &conn->ping_ack_work);
		return 0;
	case DRBD_P_PING_ACK:
		drbd_got_ping_ack(conn);
		return 0;
	case DRBD_P_DELAY_PROBE:
		return 0;
	}
	/* Before authentication, accept nothing but pings. */
	if (READ_ONCE(conn->out.up) && number < DRBD_NR_HANDLERS &&
	    drbd_net_ops->control[number])
		rv = drbd_net_ops->control[number](conn, number, volume, body);
	return rv == -EOPNOTSUPP ? drbd_unexpected_packet(conn, kind) : rv;
}

/* Number of bytes needed in conn->control for the next parsing step. */
static int drbd_control_bytes_needed(struct drbd_connection *conn,
				     struct drbd_wire_header *head,
				     struct drbd_wire_error *err)
{
	int size;

	if (conn->control_len < DRBD_WIRE_MAGIC_SIZE)
		return DRBD_WIRE_MAGIC_SIZE;
	size = drbd_wire_header_size(conn->control);
	if (size < 0)
		return drbd_wire_fail(err, "header", "magic",
				      get_unaligned_be32(conn->control));
	if (conn->control_len < size)
		return size;
	if (drbd_wire_header_decode(conn->control, size, conn->link.version,
				    DRBD_WIRE_CONTROL, head, err) < 0)
		return -EPROTO;
	if (!drbd_wire_check_header(&conn->link, DRBD_WIRE_CONTROL, head, err))
		return -EPROTO;
	if (size + head->len > sizeof(conn->control))
		return drbd_wire_fail(err, "header", "length", head->len);
	return size + head->len;
}

static int drbd_control_decode(struct drbd_connection *conn,
			       const struct drbd_wire_header *head,
			       struct drbd_wire_error *err)
{
	const struct drbd_wire_packet *kind = drbd_wire_packet(head->number);
	union drbd_wire_body body;

	if (drbd_wire_decode(&conn->link, kind,
			     conn->control + conn->control_len - head->len,
			     head->len, &body, err) < 0)
		return -EPROTO;
	conn->control_len = 0;
	/* The packet is well-formed, so @err must not be logged. */
	err->packet = NULL;
	return drbd_dispatch_control_packet(conn, kind, head->vnr, &body);
}

static void drbd_recv_control_data(struct drbd_transport *transport,
				   const u8 *data, size_t len)
{
	struct drbd_connection *conn = transport->owner;
	struct drbd_wire_header head;
	struct drbd_wire_error err = {};
	int need, take, rv = 0;

	while (!rv) {
		need = drbd_control_bytes_needed(conn, &head, &err);
		if (need < 0) {
			rv = need;
		} else if (need <= conn->control_len) {
			rv = drbd_control_decode(conn, &head, &err);
		} else if (len) {
			take = min_t(size_t, need - conn->control_len, len);
			memcpy(conn->control + conn->control_len, data, take);
			conn->control_len += take;
			data += take;
			len -= take;
		} else {
			break;
		}
	}
	drbd_net_ops->control_end(conn);
	if (!rv)
		return;
	if (err.packet)
		drbd_bad_packet(conn, &err);
	drbd_conn_lost(conn, DRBD_C_PROTOCOL_ERROR);
}

static void drbd_recv_control_event(struct drbd_transport *transport,
				    enum drbd_control_event event)
{
	struct drbd_connection *conn = transport->owner;

	if (drbd_conn_cstate(conn) < DRBD_C_CONNECTING)
		return;
	if (event == DRBD_CONTROL_CLOSED) {
		/* In the handshake, let the receiver find out the reason. */
		if (drbd_conn_cstate(conn) == DRBD_C_CONNECTED &&
		    !test_bit(DRBD_CONN_PEER_LEAVING, &conn->flags)) {
			drbd_warn(conn, "meta connection shut down by peer.\n");
			drbd_conn_lost(conn, DRBD_C_NETWORK_FAILURE);
		}
		set_bit(DRBD_CONN_CONTROL_CLOSED, &conn->flags);
		wake_up_all(&conn->wait);
		return;
	}
	/*
	 * The receive timeout serves as both idle and ping timeout, and may
	 * have been armed before the ping was sent.
	 */
	if (!test_bit_acquire(DRBD_CONN_PING_SENT, &conn->flags)) {
		drbd_request_ping(conn);
	} else if (time_after(READ_ONCE(conn->ping_until), jiffies)) {
		drbd_transport_timer_rearm(transport);
	} else {
		drbd_err(conn, "PingAck did not arrive in time.\n");
		drbd_conn_lost(conn, DRBD_C_NETWORK_FAILURE);
	}
}

/*
 * A slow peer disk is no reason to disconnect as long as the peer answers
 * pings, up to ko-count times. The control stream never waits for a disk.
 */
static bool drbd_send_timed_out(struct drbd_transport *transport,
				enum drbd_stream stream, unsigned int times)
{
	struct drbd_connection *conn = transport->owner;
	u32 ko_count = READ_ONCE(conn->conf.ko_count);

	spin_lock_irq(&conn->res->st.lock);
	if (drbd_net_ops->waits_for_other_peer(conn) ||
	    time_before64(get_jiffies_64(), conn->out.busy_until))
		ko_count = 0;
	spin_unlock_irq(&conn->res->st.lock);
	if (drbd_conn_cstate(conn) < DRBD_C_CONNECTING ||
	    stream == DRBD_CONTROL_STREAM)
		return true;
	if (ko_count && times >= ko_count) {
		drbd_warn(conn, "failed to accept data within %u.%u s x %u (timeout x ko-count)\n",
			  conn->conf.timeout / 10, conn->conf.timeout % 10,
			  times);
		return true;
	}
	drbd_info_ratelimited(conn, "sending time expired, %u x %u.%u s\n",
			      times, conn->conf.timeout / 10,
			      conn->conf.timeout % 10);
	drbd_request_ping(conn);
	return false;
}

/* Transport callback: the path became established, or ceased to be. */
static void drbd_path_changed(struct drbd_transport *transport,
			      struct drbd_path *path)
{
	drbd_event_ops->path(transport->owner, path, DRBD_EVENT_CHANGE);
}

const struct drbd_transport_owner_ops drbd_transport_callbacks = {
	.control_data = drbd_recv_control_data,
	.control_event = drbd_recv_control_event,
	.path_event = drbd_path_changed,
	.send_timed_out = drbd_send_timed_out,
};

/*
 * Send P_PING and start the ping-timeout. Pings carry no number, and a peer may
 * answer several with one P_PING_ACK, so only one is outstanding at a time.
 */
void drbd_ping_work(struct work_struct *work)
{
	struct drbd_connection *conn =
		container_of(work, struct drbd_connection, ping_work);

	if (drbd_conn_cstate(conn) < DRBD_C_CONNECTING ||
	    test_bit_acquire(DRBD_CONN_PING_SENT, &conn->flags))
		return;
	conn->pings_sent = atomic_read(&conn->pings_wanted);
	drbd_transport_set_rcvtimeo(conn->transport, DRBD_CONTROL_STREAM,
				    drbd_ping_set_deadline(conn));
	/* Pairs with test_bit_acquire() on the control stream. */
	smp_mb__before_atomic();
	set_bit(DRBD_CONN_PING_SENT, &conn->flags);
	/* The timer may have expired before DRBD_CONN_PING_SENT was set. */
	drbd_transport_timer_rearm(conn->transport);
	drbd_send_packet(conn, DRBD_P_PING, DRBD_NO_VOLUME, NULL, NULL, 0);
}

/* The peer is slow to answer a PREPARE; check that it is alive. */
void drbd_probe_work(struct work_struct *work)
{
	struct drbd_connection *conn =
		container_of(work, struct drbd_connection, probe_work.work);

	drbd_request_ping(conn);
}

void drbd_ping_ack_work(struct work_struct *work)
{
	struct drbd_connection *conn =
		container_of(work, struct drbd_connection, ping_ack_work);

	if (drbd_conn_cstate(conn) >= DRBD_C_CONNECTING)
		drbd_send_packet(conn, DRBD_P_PING_ACK, DRBD_NO_VOLUME, NULL,
				 NULL, 0);
}

static bool drbd_ping_done(struct drbd_connection *conn, unsigned int request)
{
	return (int)(READ_ONCE(conn->pings) - request) >= 0 ||
	       drbd_conn_cstate(conn) != DRBD_C_CONNECTED;
}

static bool drbd_wait_ping_ack(struct drbd_connection *conn,
			       unsigned int request)
{
	return !wait_event_interruptible(conn->wait,
					 drbd_ping_done(conn, request));
}

/*
 * Wait for what the peer has sent on the control stream. Unlike a plain ping,
 * this does not prove it alive: a leaving peer closes that stream, and stays
 * Connected until the receiver has read its COMMIT. Returns false on a signal.
 */
bool drbd_drain_control(struct drbd_connection *conn)
{
	unsigned int request;

	if (drbd_conn_cstate(conn) != DRBD_C_CONNECTED)
		return true;
	request = drbd_request_ping(conn);
	return !wait_event_interruptible(conn->wait,
					 drbd_ping_done(conn, request) ||
					 test_bit(DRBD_CONN_CONTROL_CLOSED,
						  &conn->flags));
}

/* Like drbd_ping_peers(), for one peer. */
bool drbd_ping_peer(struct drbd_connection *conn)
{
	if (drbd_conn_cstate(conn) != DRBD_C_CONNECTED)
		return true;
	return drbd_wait_ping_ack(conn, drbd_request_ping(conn));
}

/*
 * Wait until each connected peer has answered a new ping or is lost. Returns
 * false if interrupted by a signal.
 */
bool drbd_ping_peers(struct drbd_resource *res)
{
	unsigned int request[DRBD_NODES];
	struct drbd_connection *conn;
	bool all = true;
	u64 asked = 0;

	drbd_for_each_connection(res, conn) {
		if (drbd_conn_cstate(conn) != DRBD_C_CONNECTED)
			continue;
		request[conn->node_id] = drbd_request_ping(conn);
		asked |= drbd_node_mask(conn->node_id);
	}
	drbd_for_each_connection(res, conn) {
		if (asked & drbd_node_mask(conn->node_id))
			all = all &&
			      drbd_wait_ping_ack(conn, request[conn->node_id]);
	}
	return all;
}
