// SPDX-License-Identifier: GPL-2.0-only
/*
 * Per-connection receiver
 *
 * One thread per connection runs from Unconnected until StandAlone. It
 * connects, negotiates the protocol, receives the data stream and, after a
 * connection loss, cleans up before it reconnects, so these phases never
 * overlap. Other contexts end a connection by changing its state, which aborts
 * any transport call that the receiver sleeps in.
 */

#include <linux/blkdev.h>
#include <linux/delay.h>
#include <linux/kthread.h>
#include <linux/sched/signal.h>
#include <linux/unaligned.h>

#include "../core/conn_lost.h"
#include "../core/wire_compat.h"
#include "../core/wire_features.h"
#include "../core/wire_table.h"
#include "auth.h"
#include "cpus.h"
#include "digest.h"
#include "fence.h"
#include "handshake.h"
#include "helper.h"
#include "net_options.h"
#include "notify.h"
#include "packets.h"
#include "payload.h"
#include "receiver.h"
#include "request.h"
#include "resize.h"
#include "survivors.h"
#include "volume.h"

static enum drbd_cstate cstate_of(struct drbd_connection *conn)
{
	enum drbd_cstate cstate = DRBD_C_STANDALONE;
	unsigned long irq;
	int c;

	spin_lock_irqsave(&conn->res->st.lock, irq);
	c = drbd_states_conn(&conn->res->st, conn->node_id);
	if (c >= 0)
		cstate = conn->res->st.s.conn[c].old.cstate;
	spin_unlock_irqrestore(&conn->res->st.lock, irq);
	return cstate;
}

static enum drbd_rv set_cstate(struct drbd_connection *conn, enum drbd_cstate cstate,
			       unsigned int flags)
{
	struct drbd_change chg;
	int c;

	drbd_change_begin(&chg, &conn->res->st, flags);
	chg.cause = cstate == DRBD_C_CONNECTING ? "connecting" : "disconnected";
	c = drbd_states_conn(&conn->res->st, conn->node_id);
	if (c < 0) {
		drbd_change_cancel(&chg);
		return DRBD_SS_NEED_CONNECTION;
	}
	drbd_state_set_cstate(&conn->res->st.s, c, cstate);
	return drbd_change_end(&chg);
}

/*
 * Tear down the connection, changing to the state @why. Does nothing if it is
 * already going down: the first reason wins. Any context.
 */
void drbd_conn_lost(struct drbd_connection *conn, enum drbd_cstate why)
{
	struct drbd_change chg;
	int c;

	drbd_change_begin(&chg, &conn->res->st, DRBD_CHG_HARD);
	chg.cause = why == DRBD_C_DISCONNECTING ? "connection-dropped" : "connection-lost";
	c = drbd_states_conn(&conn->res->st, conn->node_id);
	if (c < 0 || conn->res->st.s.conn[c].old.cstate < DRBD_C_CONNECTING) {
		drbd_change_cancel(&chg);
		return;
	}
	drbd_state_set_cstate(&conn->res->st.s, c, why);
	drbd_change_end(&chg);
}

/* Returns -ECONNRESET if the peer has closed the stream. */
static int receive(struct drbd_connection *conn, void *buf, size_t len)
{
	int rv = drbd_transport_recv_buf(conn->transport, buf, len, true);

	if (rv < 0)
		return rv;
	return rv == len ? 0 : -ECONNRESET;
}

static int bad_packet(struct drbd_connection *conn, const struct drbd_wire_error *err)
{
	drbd_err(conn, "%s: bad %s 0x%llx\n", err->packet, err->field, err->value);
	return -EPROTO;
}

static void set_timeouts(struct drbd_connection *conn, unsigned int factor)
{
	long ping = msecs_to_jiffies(100 * READ_ONCE(conn->conf.ping_timeo));

	drbd_transport_set_rcvtimeo(conn->transport, DRBD_DATA_STREAM,
				    factor ? factor * ping : MAX_SCHEDULE_TIMEOUT);
}

/*
 * A peer may be idle between packets, except during the handshake. That may
 * have completed by the time its timeout expires.
 */
static int receive_magic(struct drbd_connection *conn, void *buf)
{
	int rv;

	while ((rv = receive(conn, buf, DRBD_WIRE_MAGIC_SIZE)) == -EAGAIN &&
	       cstate_of(conn) == DRBD_C_CONNECTED)
		set_timeouts(conn, 0);
	return rv;
}

static int receive_header(struct drbd_connection *conn, struct drbd_wire_header *head)
{
	u8 buf[DRBD_WIRE_MAX_HEADER];
	struct drbd_wire_error err;
	int size, rv;

	rv = receive_magic(conn, buf);
	if (rv)
		return rv;
	size = drbd_wire_header_size(buf);
	if (size < 0) {
		drbd_err(conn, "wrong magic value 0x%08x\n", get_unaligned_be32(buf));
		return -EPROTO;
	}
	rv = receive(conn, buf + DRBD_WIRE_MAGIC_SIZE, size - DRBD_WIRE_MAGIC_SIZE);
	if (rv)
		return rv;
	if (drbd_wire_header_decode(buf, size, conn->link.version, DRBD_WIRE_DATA, head,
				    &err) < 0)
		return bad_packet(conn, &err);
	return 0;
}

static int receive_packet(struct drbd_connection *conn, struct drbd_packet *p)
{
	struct drbd_wire_error err;
	u32 fixed, len;
	int rv;

	rv = receive_header(conn, &p->head);
	if (rv)
		return rv;
	p->kind = drbd_wire_accept(&conn->link, DRBD_WIRE_DATA, &p->head, &err);
	if (!p->kind)
		return bad_packet(conn, &err);
	fixed = drbd_wire_fixed_size(&conn->link, p->kind);
	p->data = p->kind->tail == DRBD_WIRE_TAIL_DATA ? p->head.len - fixed : 0;
	len = p->head.len - p->data;
	if (len > DRBD_WIRE_BUFFER) {
		drbd_wire_fail(&err, p->kind->name, "length", p->head.len);
		return bad_packet(conn, &err);
	}
	rv = len ? receive(conn, conn->buffer, len) : 0;
	if (rv)
		return rv;
	p->tail = conn->buffer + fixed;
	p->tail_len = len - fixed;
	if (drbd_wire_decode(&conn->link, p->kind, conn->buffer, fixed, &p->body, &err) < 0 ||
	    drbd_wire_check_tail(p->kind, &p->body, p->tail, p->tail_len, &err))
		return bad_packet(conn, &err);
	return 0;
}

static bool has_others(struct drbd_connection *conn)
{
	struct drbd_connection *other;
	unsigned long i;
	bool others = false;

	rcu_read_lock();
	xa_for_each(&conn->res->connections, i, other)
		others |= other != conn;
	rcu_read_unlock();
	return others;
}

static const char *verdict_text(enum drbd_wire_verdict verdict)
{
	switch (verdict) {
	case DRBD_WIRE_AGREED:
		return "agreed";
	case DRBD_WIRE_NO_COMMON_VERSION:
		return "incompatible DRBD dialects";
	case DRBD_WIRE_EARLY_NINE:
		return "the peer's DRBD 9 is too old";
	case DRBD_WIRE_EARLY_DAGTAG:
		return "the peer's resync is not compatible";
	case DRBD_WIRE_MULTIPLE:
		return "the peer can have only one connection, there are more here";
	case DRBD_WIRE_OTHER_PEER:
		return "peer presented an unexpected node id";
	case DRBD_WIRE_OTHER_SELF:
		return "peer expects another node id than mine";
	}
	return "not agreed";
}

static unsigned int protocol_version_min = DRBD_PROTO_84_MIN;
static unsigned int protocol_version_max = DRBD_PROTO_9_MAX;

static int set_version(const char *text, const struct kernel_param *kp)
{
	unsigned int version;
	int err = kstrtouint(text, 0, &version);

	if (err)
		return err;
	if (!drbd_wire_version_valid(version))
		return -ERANGE;
	WRITE_ONCE(*(unsigned int *)kp->arg, version);
	return 0;
}

static const struct kernel_param_ops version_ops = {
	.set = set_version,
	.get = param_get_uint,
};
module_param_cb(protocol_version_min, &version_ops, &protocol_version_min, 0644);
MODULE_PARM_DESC(protocol_version_min, "Do not connect to peers that only speak older versions");
module_param_cb(protocol_version_max, &version_ops, &protocol_version_max, 0644);
MODULE_PARM_DESC(protocol_version_max, "Do not offer newer versions to peers");

/* Offer no more than the releases that had protocol_version_max did. */
static void drbd_limit_offer(struct drbd_wire_offer *offer)
{
	const u32 v84 = DRBD_FF_TRIM | DRBD_FF_THIN_RESYNC | DRBD_FF_WSAME |
			DRBD_FF_WZEROES;
	u32 version = min(offer->version_max, READ_ONCE(protocol_version_max));

	offer->version_max = version;
	if (version < DRBD_PROTO_84_MAX)
		offer->features = 0;
	else if (version < 121)
		offer->features &= v84;
	else if (version == 121)
		offer->features &= v84 | DRBD_FF_2PC_V2 | DRBD_FF_RS_SKIP_UUID;
}

static int agree(struct drbd_connection *conn)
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

	/* v08 metadata has no room for what later versions keep track of. */
	if (drbd_resource_is_84(conn->res))
		own.version_max = DRBD_PROTO_84_MAX;
	drbd_limit_offer(&own);
	body.offer = own;
	conn->link = (struct drbd_wire_link) { .version = DRBD_WIRE_NO_VERSION };
	rv = drbd_send_packet(conn, DRBD_P_CONNECTION_FEATURES, DRBD_NO_VOLUME, &body, NULL, 0);
	if (rv)
		return rv;
	rv = receive_packet(conn, &p);
	if (rv)
		return rv;
	if (p.kind->number != DRBD_P_CONNECTION_FEATURES) {
		drbd_err(conn, "expected P_CONNECTION_FEATURES, not %s\n", p.kind->name);
		return -EPROTO;
	}
	verdict = drbd_wire_agree(&own, &p.body.offer, has_others(conn), &agreed);
	if (verdict == DRBD_WIRE_AGREED) {
		conn->link.version = agreed.version;
		conn->link.features = agreed.features;
		drbd_info(conn, "agreed on protocol %u, features 0x%x\n", agreed.version,
			  agreed.features);
		return 0;
	}
	drbd_err(conn, "%s (protocol %u to %u, node ids %u and %u)\n", verdict_text(verdict),
		 p.body.offer.version_min, p.body.offer.version_max, p.body.offer.sender_node_id,
		 p.body.offer.receiver_node_id);
	return drbd_wire_retry(verdict) ? -EAGAIN : -ECONNREFUSED;
}

static int authenticate(struct drbd_connection *conn)
{
	struct drbd_auth auth;
	struct drbd_packet p;
	int rv;

	rv = drbd_auth_begin(&auth, conn);
	if (rv <= 0)
		return rv;
	rv = drbd_auth_send_challenge(&auth, conn);
	if (rv)
		goto out;
	conn->link.auth_digest = auth.size;
	rv = receive_packet(conn, &p);
	if (rv)
		goto out;
	if (p.kind->number != DRBD_P_AUTH_CHALLENGE) {
		drbd_err(conn, "expected P_AUTH_CHALLENGE, not %s\n", p.kind->name);
		rv = -EPROTO;
		goto out;
	}
	rv = drbd_auth_respond(&auth, conn, p.tail, p.tail_len);
	if (rv)
		goto out;
	rv = receive_packet(conn, &p);
	if (rv)
		goto out;
	if (p.kind->number != DRBD_P_AUTH_RESPONSE ||
	    !drbd_auth_check(&auth, conn, p.tail, p.tail_len)) {
		drbd_err(conn, "authentication failed\n");
		rv = -EPROTO;
	}
out:
	drbd_auth_end(&auth);
	return rv;
}

/*
 * If a secret is required, an unauthenticated host must not be able to put us
 * into StandAlone.
 */
static int distrust(struct drbd_connection *conn, int err)
{
	return err == -ECONNREFUSED && READ_ONCE(conn->conf.cram_hmac_alg[0]) ? -EPROTO : err;
}

static int set_algs(struct drbd_connection *conn)
{
	int err;

	mutex_lock(&conn->res->conf);
	err = drbd_algs_set(conn);
	mutex_unlock(&conn->res->conf);
	return err ? -ECONNREFUSED : 0;
}

static void publish_agreement(struct drbd_connection *conn)
{
	struct drbd_state_conn *sc;
	int c;

	spin_lock_irq(&conn->res->st.lock);
	c = drbd_states_conn(&conn->res->st, conn->node_id);
	if (c >= 0) {
		sc = &conn->res->st.s.conn[c];
		sc->protocol = conn->link.version;
		sc->features = conn->link.features;
	}
	spin_unlock_irq(&conn->res->st.lock);
}

/* Negotiate and authenticate on a freshly connected transport. */
static int shake_hands(struct drbd_connection *conn)
{
	int rv;

	conn->control_len = 0;
	clear_bit(DRBD_CONN_PING_SENT, &conn->flags);
	clear_bit(DRBD_CONN_LEAVING, &conn->flags);
	clear_bit(DRBD_CONN_FORCED, &conn->flags);
	set_timeouts(conn, 4);
	drbd_transport_set_rcvtimeo(conn->transport, DRBD_CONTROL_STREAM,
				    READ_ONCE(conn->conf.ping_int) * HZ);
	drbd_transport_start(conn->transport);
	rv = distrust(conn, agree(conn));
	if (!rv)
		rv = authenticate(conn) ?: drbd_integrity_begin(conn) ?: set_algs(conn);
	if (rv)
		return rv;
	publish_agreement(conn);
	drbd_outgoing_up(conn);
	drbd_incoming_up(conn);
	set_timeouts(conn, 10);
	drbd_handshake_reset(conn);
	rv = drbd_send_protocol(conn);
	if (!rv && drbd_conn_is_84(conn))
		return drbd_84_start_handshake(conn);
	if (!rv && conn->res->node_id < conn->node_id)
		queue_delayed_work(drbd_wait_wq, &conn->connect_work, 0);
	return rv;
}

static bool same_alg(struct drbd_connection *conn, const char *own, const char *theirs,
		     const char *what)
{
	if (!strcmp(own, theirs))
		return true;
	drbd_err(conn, "incompatible %s settings\n", what);
	return false;
}

static bool same(struct drbd_connection *conn, u32 own, u32 theirs, const char *what)
{
	if (own == theirs)
		return true;
	drbd_err(conn, "incompatible %s settings\n", what);
	return false;
}

static int got_protocol(struct drbd_connection *conn, const struct drbd_packet *p)
{
	const struct drbd_wire_protocol *w = &p->body.protocol;
	const struct drbd_net_conf *conf = &conn->conf;
	bool ok;

	mutex_lock(&conn->res->conf);
	ok = same(conn, conf->wire_protocol, w->protocol, "protocol") &&
	     same(conn, conf->after_sb_0p, drbd_wire_after_sb_mirror(w->after_sb_0p),
		  "after-sb-0pri") &&
	     same(conn, conf->after_sb_1p, drbd_wire_after_sb_mirror(w->after_sb_1p),
		  "after-sb-1pri") &&
	     same(conn, conf->after_sb_2p, drbd_wire_after_sb_mirror(w->after_sb_2p),
		  "after-sb-2pri") &&
	     same(conn, conf->two_primaries, w->two_primaries, "allow-two-primaries") &&
	     same_alg(conn, conf->integrity_alg,
		      p->tail_len ? (char *)p->tail : "", "data-integrity-alg");
	mutex_unlock(&conn->res->conf);
	if (ok && w->conn_flags & 1 && test_bit(DRBD_CONN_DISCARD, &conn->flags)) {
		drbd_err(conn, "incompatible discard-my-data settings\n");
		ok = false;
	}
	if (w->conn_flags & 2)
		set_bit(DRBD_CONN_TENTATIVE, &conn->flags);
	return ok ? 0 : -ECONNREFUSED;
}

/* Adopt algorithms that the peer changed while Connected. */
static int adopt_algs(struct drbd_connection *conn, const struct drbd_wire_sync_param *w)
{
	lockdep_assert_held(&conn->res->conf);

	if (!strcmp(conn->conf.verify_alg, w->verify_alg) &&
	    !strcmp(conn->conf.csums_alg, w->csums_alg))
		return 0;
	spin_lock_irq(&conn->res->st.lock);
	strscpy(conn->conf.verify_alg, w->verify_alg);
	strscpy(conn->conf.csums_alg, w->csums_alg);
	spin_unlock_irq(&conn->res->st.lock);
	drbd_info_ratelimited(conn, "it uses verify-alg \"%s\" and csums-alg \"%s\" now\n",
			      w->verify_alg, w->csums_alg);
	return drbd_algs_set(conn) ? -ECONNREFUSED : 0;
}

static int got_sync_param(struct drbd_peer_device *pd, const struct drbd_packet *p)
{
	const struct drbd_wire_sync_param *w = &p->body.sync_param;
	struct drbd_connection *conn = pd->conn;
	int rv = 0;

	mutex_lock(&conn->res->conf);
	strscpy(conn->algs.theirs, w->verify_alg);
	if (drbd_resource_is_84(conn->res))
		drbd_84_adopt_rates(pd, w);
	if (cstate_of(conn) >= DRBD_C_CONNECTED)
		rv = adopt_algs(conn, w);
	else if (!same_alg(conn, conn->conf.csums_alg, w->csums_alg, "csums-alg"))
		rv = -ECONNREFUSED;
	else if (strcmp(conn->conf.verify_alg, w->verify_alg))
		drbd_warn_ratelimited(conn,
				      "verify-alg is \"%s\" here and \"%s\" there: online verify is not possible\n",
				      conn->conf.verify_alg, w->verify_alg);
	mutex_unlock(&conn->res->conf);
	return rv;
}

/* Before protocol 89 there is no csums-alg, and before 88 no verify-alg. */
static int got_sync_param_88(struct drbd_peer_device *pd, struct drbd_packet *p)
{
	struct drbd_wire_sync_param *w = &p->body.sync_param;

	strscpy(w->verify_alg, p->tail_len ? (char *)p->tail : "");
	scoped_guard(spinlock_irq, &pd->dev->res->st.lock)
		strscpy(w->csums_alg, pd->conn->conf.csums_alg);
	return got_sync_param(pd, p);
}

/* Notify user space: whether we may be promoted can depend on them. */
static int tell_uuids(struct drbd_peer_device *pd, int rv)
{
	if (!rv)
		drbd_notify_peer_device(pd);
	return rv;
}

static noinline_for_stack int got_uuids_84(struct drbd_peer_device *pd,
					   const struct drbd_wire_uuids *w)
{
	int self = pd->dev->res->node_id;
	struct drbd_peer_uuids uuids = {
		.current_uuid = w->current_uuid,
		.dirty_bits = w->dirty_bits,
		.flags = w->uuid_flags,
		.bitmap_mask = drbd_node_mask(self),
		.history = { w->history[0], w->history[1] },
	};

	memset64(uuids.bitmap, DRBD_UUID_UNKNOWN, DRBD_NODES);
	uuids.bitmap[self] = w->bitmap_uuid;
	return tell_uuids(pd, drbd_got_uuids(pd, &uuids));
}

static noinline_for_stack int got_uuids110(struct drbd_peer_device *pd,
					   const struct drbd_packet *p)
{
	const struct drbd_wire_uuids *w = &p->body.uuids;
	struct drbd_peer_uuids uuids = {
		.current_uuid = w->current_uuid,
		.dirty_bits = w->dirty_bits,
		.flags = w->uuid_flags,
		.node_mask = w->node_mask,
		.bitmap_mask = w->bitmap_uuids_mask,
	};
	unsigned int n = p->tail_len / sizeof(u64), i = 0, node;

	for (node = 0; node < DRBD_NODES; node++) {
		uuids.bitmap[node] = DRBD_UUID_UNKNOWN;
		if (w->bitmap_uuids_mask & drbd_node_mask(node) && i < n)
			uuids.bitmap[node] = get_unaligned_be64(p->tail + 8 * i++);
	}
	for (node = 0; node < DRBD_HISTORY_UUIDS && i < n; node++)
		uuids.history[node] = get_unaligned_be64(p->tail + 8 * i++);
	return tell_uuids(pd, drbd_got_uuids(pd, &uuids));
}

static int got_state(struct drbd_connection *conn, struct drbd_peer_device *pd,
		     const struct drbd_packet *p)
{
	struct drbd_wire_error err;
	struct drbd_wire_state state;
	struct drbd_change chg;
	int c;

	if (drbd_wire_state_decode(p->body.state, conn->link.version, &state, &err))
		return bad_packet(conn, &err);
	/* 8.4 has no quorum to lose. */
	state.quorum |= drbd_conn_is_84(conn);
	if (p->head.vnr != DRBD_NO_VOLUME)
		return pd ? drbd_got_state(pd, &state) : 0;
	if (state.role != DRBD_ROLE_SECONDARY)
		return 0;
	drbd_change_begin(&chg, &conn->res->st, DRBD_CHG_HARD);
	chg.cause = "peer-state";
	c = drbd_states_conn(&conn->res->st, conn->node_id);
	if (c >= 0 && conn->res->st.s.conn[c].old.cstate == DRBD_C_CONNECTED)
		conn->res->st.s.conn[c].new.peer_role = DRBD_ROLE_SECONDARY;
	drbd_change_end(&chg);
	return 0;
}

static int got_twopc(struct drbd_connection *conn, const struct drbd_packet *p)
{
	struct drbd_twopc_msg msg;
	bool resize = false;

	if (p->kind->number == DRBD_P_TWOPC_COMMIT || p->kind->number == DRBD_P_TWOPC_ABORT) {
		mutex_lock(&conn->res->cluster.mutex);
		resize = drbd_twopc_is_resize(&conn->res->cluster.tp,
					      p->body.twopc.initiator_node_id,
					      p->body.twopc.tid);
		mutex_unlock(&conn->res->cluster.mutex);
	}
	drbd_twopc_from_wire(p->kind->number, p->head.vnr, resize, &p->body, &msg);
	if (drbd_twopc_is_disconnect(&msg) && msg.cmd == DRBD_TWOPC_PREPARE &&
	    msg.target == conn->res->node_id && msg.initiator == conn->node_id)
		set_bit(DRBD_CONN_LEAVING, &conn->flags);
	drbd_cluster_packet(conn, &msg);
	return 0;
}

static int got_request_84(struct drbd_connection *conn,
			  struct drbd_peer_device *pd, const struct drbd_packet *p)
{
	int rv = drbd_cluster_request_84(conn, p, pd);

	/* The peer may be a diskless Primary now. */
	drbd_84_rotate_uuids(conn);
	return rv;
}

static int data_packet(struct drbd_connection *conn, struct drbd_peer_device *pd,
		       struct drbd_packet *p)
{
	int rv = -EOPNOTSUPP;

	if (conn->out.up && (pd || p->kind->scope == DRBD_WIRE_CONNECTION)) {
		rv = drbd_request_packet(conn, pd, p);
		if (rv == -EOPNOTSUPP)
			rv = drbd_peer_write_packet(conn, pd, p);
		if (rv == -EOPNOTSUPP)
			rv = drbd_resync_packet(conn, pd, p);
	}
	if (rv != -EOPNOTSUPP)
		return rv;
	drbd_err(conn, "%s is not expected now\n", p->kind->name);
	return -EPROTO;
}

static int dispatch(struct drbd_connection *conn, struct drbd_peer_device *pd,
		    struct drbd_packet *p)
{
	switch (p->kind->number) {
	case DRBD_P_PROTOCOL:
		return got_protocol(conn, p);
	case DRBD_P_PROTOCOL_UPDATE:
		return drbd_got_protocol_update(conn, p);
	case DRBD_P_SYNC_PARAM:
		return pd ? got_sync_param_88(pd, p) : 0;
	case DRBD_P_SYNC_PARAM89:
		return pd ? got_sync_param(pd, p) : 0;
	case DRBD_P_SIZES:
		return pd ? drbd_got_sizes(pd, &p->body.sizes) : 0;
	case DRBD_P_UUIDS:
		return pd ? got_uuids_84(pd, &p->body.uuids) : 0;
	case DRBD_P_UUIDS110:
		return pd ? got_uuids110(pd, p) : 0;
	case DRBD_P_CURRENT_UUID:
		return pd ? tell_uuids(pd, drbd_got_current_uuid(pd, p->body.uuids.current_uuid,
								 p->body.uuids.node_mask)) : 0;
	case DRBD_P_STATE:
		return got_state(conn, pd, p);
	case DRBD_P_TWOPC_PREPARE:
	case DRBD_P_TWOPC_PREP_RSZ:
	case DRBD_P_TWOPC_COMMIT:
	case DRBD_P_TWOPC_ABORT:
		return got_twopc(conn, p);
	case DRBD_P_STATE_CHG_REQ:
	case DRBD_P_CONN_ST_CHG_REQ:
		return got_request_84(conn, pd, p);
	case DRBD_P_DISCONNECT:
		drbd_conn_lost(conn, DRBD_C_DISCONNECTING);
		return 0;
	case DRBD_P_PEER_DAGTAG:
		return drbd_got_peer_dagtag(conn, p->body.dagtag.node_id, p->body.dagtag.dagtag);
	case DRBD_P_DELAY_PROBE:
	case DRBD_P_UNPLUG_REMOTE:
		return 0;
	case DRBD_P_ENABLE_REPLICATION_NEXT:
		return pd ? data_packet(conn, pd, p) : 0;
	default:
		return data_packet(conn, pd, p);
	}
}

static int take_packet(struct drbd_connection *conn)
{
	struct drbd_peer_device *pd = NULL;
	unsigned long changes;
	struct drbd_packet p;
	int rv;

	rv = receive_packet(conn, &p);
	if (rv)
		return rv;
	if (p.kind->scope != DRBD_WIRE_CONNECTION && p.head.vnr != DRBD_NO_VOLUME) {
		pd = drbd_peer_device_find(conn, p.head.vnr);
		if (!pd)
			drbd_info_ratelimited(conn, "%s for volume %d, which is not here\n",
					      p.kind->name, p.head.vnr);
	}
	drbd_cluster_wait_connected(conn);
	changes = READ_ONCE(conn->res->st.changes);
	/*
	 * An 8.4 peer that lacks some of our volumes has now sent all its
	 * initial packets.
	 */
	if (drbd_conn_is_84(conn) && pd && pd->hs_state && cstate_of(conn) == DRBD_C_CONNECTING)
		rv = drbd_handshake_commit_84(conn);
	rv = rv ?: dispatch(conn, pd, &p);
	if (pd)
		drbd_peer_device_put(pd);
	if (READ_ONCE(conn->res->st.changes) != changes)
		drbd_states_throttle(&conn->res->st);
	return rv;
}

static enum drbd_cstate reason(int err)
{
	switch (err) {
	case -ECONNREFUSED:
		return DRBD_C_DISCONNECTING;
	case -EPROTO:
		return DRBD_C_PROTOCOL_ERROR;
	case -EAGAIN:
		return DRBD_C_NETWORK_FAILURE;
	default:
		return DRBD_C_BROKEN_PIPE;
	}
}

/* The peer may close the stream before we have applied the disconnect. */
static void wait_for_leave(struct drbd_connection *conn)
{
	if (test_bit(DRBD_CONN_LEAVING, &conn->flags))
		wait_event_timeout(conn->res->st.wait, cstate_of(conn) < DRBD_C_CONNECTING,
				   msecs_to_jiffies(100 * READ_ONCE(conn->conf.ping_timeo)));
}

/* Keep writes plugged for as long as more data is already waiting. */
static void submit_if_last(struct drbd_connection *conn, struct blk_plug *plug)
{
	struct drbd_transport_stats stats;

	drbd_transport_stats(conn->transport, DRBD_DATA_STREAM, &stats);
	if (stats.unread_received)
		return;
	blk_finish_plug(plug);
	blk_start_plug(plug);
}

static void take_packets(struct drbd_connection *conn)
{
	struct blk_plug plug;
	int rv;

	blk_start_plug(&plug);
	do {
		submit_if_last(conn, &plug);
		drbd_acks_throttle(conn);
		rv = take_packet(conn);
	} while (!rv && cstate_of(conn) >= DRBD_C_CONNECTING);
	blk_finish_plug(&plug);
	if (rv == -EPIPE || rv == -ECONNRESET)
		wait_for_leave(conn);
	if (rv)
		drbd_conn_lost(conn, reason(rv));
}

/* Release everything tied to the connection, which is below Connected. */
static void clean_up(struct drbd_connection *conn)
{
	struct drbd_resource *res = conn->res;
	struct drbd_peer_device *pd;
	long linger = 0;

	/* On a graceful disconnect, let the data sent so far drain. */
	if (test_bit(DRBD_CONN_LEAVING, &conn->flags))
		linger = msecs_to_jiffies(100 * READ_ONCE(conn->conf.timeout));
	else if (cstate_of(conn) == DRBD_C_DISCONNECTING || cstate_of(conn) == DRBD_C_TEAR_DOWN)
		linger = msecs_to_jiffies(100 * READ_ONCE(conn->conf.ping_timeo));
	/* A forced disconnect must be quick: writes stall until it ends. */
	if (test_bit(DRBD_CONN_FORCED, &conn->flags))
		linger = min(linger, HZ / 4);
	drbd_transport_close(conn->transport, linger);
	/* Release two-phase commits that wait for this peer. */
	spin_lock_irq(&res->st.lock);
	drbd_cluster_lost(res, conn->node_id);
	spin_unlock_irq(&res->st.lock);
	flush_work(&res->cluster.work);
	cancel_delayed_work_sync(&conn->connect_work);
	cancel_delayed_work_sync(&conn->probe_work);
	flush_work(&conn->ping_work);
	flush_work(&conn->pong_work);
	drbd_outgoing_stop(conn);
	drbd_handshake_release(conn);
	drbd_for_each_peer_device(conn, pd)
		drbd_volume_need_event(pd->dev, DRBD_NEED_CONN_LOST);
	drbd_outgoing_lost(conn);
	/* Resync first: writes may wait for it, but not vice versa. */
	drbd_resync_down(conn);
	drbd_incoming_down(conn);
	drbd_integrity_end(conn);
	drbd_volumes_write_bitmap(res);
	drbd_for_each_peer_device(conn, pd) {
		spin_lock_irq(&res->st.lock);
		pd->sent = 0;
		pd->received = 0;
		spin_unlock_irq(&res->st.lock);
		drbd_volume_sync(pd->dev);
		drbd_sizes_forget(pd);
		drbd_volume_limits(pd->dev);
	}
	wake_up_all(&conn->wait);
}

/* Returns true to reconnect. @met: the transport had connected. */
static bool conclude(struct drbd_connection *conn, bool met)
{
	bool again = cstate_of(conn) != DRBD_C_DISCONNECTING;

	if (met)
		drbd_info(conn, "Connection closed\n");
	drbd_fence_lost(conn);
	if (met)
		drbd_helper(conn->res, NULL, conn, "disconnected");
	if (again)
		again = set_cstate(conn, DRBD_C_UNCONNECTED, DRBD_CHG_HARD) >= DRBD_SS_SUCCESS &&
			cstate_of(conn) == DRBD_C_UNCONNECTED;
	drbd_survivors_lost(conn);
	if (!again)
		set_cstate(conn, DRBD_C_STANDALONE, DRBD_CHG_HARD);
	return again;
}

/* Returns true if the transport is connected. */
static bool connect_transport(struct drbd_connection *conn)
{
	int rv = drbd_transport_connect(conn->transport);

	switch (rv) {
	case 0:
		return true;
	case -EAGAIN:
		drbd_conn_lost(conn, DRBD_C_NETWORK_FAILURE);
		return false;
	case -EADDRNOTAVAIL:
		drbd_warn(conn, "own address not found, retrying every %u s\n",
			  READ_ONCE(conn->conf.connect_int));
		/* There is no notification for a new address, so poll. */
		schedule_timeout_interruptible(READ_ONCE(conn->conf.connect_int) * HZ);
		drbd_conn_lost(conn, DRBD_C_NETWORK_FAILURE);
		return false;
	case -EDESTADDRREQ:
		drbd_err(conn, "no path\n");
		drbd_conn_lost(conn, DRBD_C_DISCONNECTING);
		return false;
	default:
		drbd_err(conn, "failed to connect: %d\n", rv);
		drbd_conn_lost(conn, DRBD_C_DISCONNECTING);
		return false;
	}
}

/* Pause for 1 to 4 seconds, in case the peer drops every connection. */
static void back_off(struct drbd_connection *conn, unsigned int failures)
{
	wait_event_idle_timeout(conn->res->st.wait, cstate_of(conn) != DRBD_C_UNCONNECTED,
				HZ << min(failures / 3, 2U));
}

static int run_receiver(void *arg)
{
	struct drbd_connection *conn = arg;
	unsigned int connects, failures = 0;
	bool met;
	int rv;

	WRITE_ONCE(conn->receiver_pid, task_pid_nr(current));
	WRITE_ONCE(conn->handshakes, 0);
	mutex_lock(&conn->res->conf);
	drbd_cpus_apply(conn->res, current);
	mutex_unlock(&conn->res->conf);
	while (set_cstate(conn, DRBD_C_CONNECTING, DRBD_CHG_LOCAL_ONLY) >= DRBD_SS_SUCCESS) {
		spin_lock_irq(&conn->res->st.lock);
		drbd_transport_rearm(conn->transport);
		connects = conn->connects;
		spin_unlock_irq(&conn->res->st.lock);
		if (cstate_of(conn) != DRBD_C_CONNECTING)
			drbd_transport_abort(conn->transport);
		met = connect_transport(conn);
		if (met) {
			rv = shake_hands(conn);
			if (rv)
				drbd_conn_lost(conn, reason(rv));
			else
				take_packets(conn);
		}
		clean_up(conn);
		if (!conclude(conn, met))
			break;
		flush_signals(current);
		failures = met && READ_ONCE(conn->connects) == connects ? failures + 1 : 0;
		back_off(conn, failures);
	}
	if (cstate_of(conn) != DRBD_C_STANDALONE) {
		clean_up(conn);
		conclude(conn, false);
	}
	WRITE_ONCE(conn->receiver_pid, 0);
	complete_all(&conn->receiver_done);
	return 0;
}

/* Start the receiver of an Unconnected connection. Runs in the state worker. */
int drbd_receiver_start(struct drbd_connection *conn)
{
	struct task_struct *task;

	drbd_receiver_stop(conn);
	task = kthread_create(run_receiver, conn, "drbd_r_%s_%d", conn->res->name, conn->node_id);
	if (IS_ERR(task)) {
		set_cstate(conn, DRBD_C_STANDALONE, DRBD_CHG_HARD);
		return PTR_ERR(task);
	}
	reinit_completion(&conn->receiver_done);
	spin_lock_irq(&conn->res->st.lock);
	conn->receiver = get_task_struct(task);
	spin_unlock_irq(&conn->res->st.lock);
	wake_up_process(task);
	return 0;
}

/*
 * Wait for the receiver of a connection that is, or is about to become,
 * StandAlone. Call from the state worker, or while that is idle.
 */
void drbd_receiver_stop(struct drbd_connection *conn)
{
	struct task_struct *task = conn->receiver;

	if (!task)
		return;
	wait_for_completion(&conn->receiver_done);
	spin_lock_irq(&conn->res->st.lock);
	conn->receiver = NULL;
	spin_unlock_irq(&conn->res->st.lock);
	/* Wait until the thread has really left the module's code. */
	kthread_stop_put(task);
}

static void got_ping_ack(struct drbd_connection *conn)
{
	clear_bit(DRBD_CONN_PING_SENT, &conn->flags);
	drbd_transport_set_rcvtimeo(conn->transport, DRBD_CONTROL_STREAM,
				    READ_ONCE(conn->conf.ping_int) * HZ);
	conn->pings++;
	wake_up_all(&conn->wait);
}

static int data_control(struct drbd_connection *conn, const struct drbd_wire_packet *kind,
			s32 volume, const union drbd_wire_body *body)
{
	int rv = -EOPNOTSUPP;

	if (READ_ONCE(conn->out.up)) {
		rv = drbd_request_control(conn, kind->number, volume, body);
		if (rv == -EOPNOTSUPP)
			rv = drbd_peer_write_control(conn, kind->number, volume, body);
		if (rv == -EOPNOTSUPP)
			rv = drbd_resync_control(conn, kind->number, volume, body);
		if (!rv)
			drbd_seq_seen(conn, kind->number, volume, body);
	}
	if (rv != -EOPNOTSUPP)
		return rv;
	drbd_err(conn, "%s is not expected now\n", kind->name);
	return -EPROTO;
}

static int control_packet(struct drbd_connection *conn, const struct drbd_wire_packet *kind,
			  s32 volume, const union drbd_wire_body *body)
{
	struct drbd_twopc_msg msg;

	switch (kind->number) {
	case DRBD_P_PING:
		queue_work(drbd_ping_wq, &conn->pong_work);
		return 0;
	case DRBD_P_PING_ACK:
		got_ping_ack(conn);
		return 0;
	case DRBD_P_DELAY_PROBE:
		return 0;
	case DRBD_P_STATE_CHG_REPLY:
	case DRBD_P_CONN_ST_CHG_REPLY:
		if (!READ_ONCE(conn->out.up))
			break;
		drbd_cluster_reply_84(conn, body->retcode);
		return 0;
	case DRBD_P_TWOPC_YES:
	case DRBD_P_TWOPC_NO:
	case DRBD_P_TWOPC_RETRY:
		/* Before authentication, accept nothing but pings. */
		if (!READ_ONCE(conn->out.up))
			break;
		drbd_twopc_from_wire(kind->number, volume, false, body, &msg);
		drbd_cluster_reply(conn, &msg);
		return 0;
	}
	return data_control(conn, kind, volume, body);
}

/* Number of bytes needed in conn->control for the next parsing step. */
static int control_need(struct drbd_connection *conn, struct drbd_wire_header *head,
			struct drbd_wire_error *err)
{
	int size;

	if (conn->control_len < DRBD_WIRE_MAGIC_SIZE)
		return DRBD_WIRE_MAGIC_SIZE;
	size = drbd_wire_header_size(conn->control);
	if (size < 0)
		return drbd_wire_fail(err, "header", "magic", get_unaligned_be32(conn->control));
	if (conn->control_len < size)
		return size;
	if (drbd_wire_header_decode(conn->control, size, conn->link.version, DRBD_WIRE_CONTROL,
				    head, err) < 0)
		return -EPROTO;
	if (!drbd_wire_accept(&conn->link, DRBD_WIRE_CONTROL, head, err))
		return -EPROTO;
	if (size + head->len > sizeof(conn->control))
		return drbd_wire_fail(err, "header", "length", head->len);
	return size + head->len;
}

static int control_complete(struct drbd_connection *conn, const struct drbd_wire_header *head,
			    struct drbd_wire_error *err)
{
	const struct drbd_wire_packet *kind = drbd_wire_packet(head->number);
	union drbd_wire_body body;

	if (drbd_wire_decode(&conn->link, kind, conn->control + conn->control_len - head->len,
			     head->len, &body, err) < 0)
		return -EPROTO;
	conn->control_len = 0;
	err->packet = NULL;
	return control_packet(conn, kind, head->vnr, &body);
}

static void control_data(struct drbd_transport *transport, const u8 *data, size_t len)
{
	struct drbd_connection *conn = transport->owner;
	struct drbd_wire_header head;
	struct drbd_wire_error err = {};
	int need, take, rv = 0;

	for (;;) {
		need = control_need(conn, &head, &err);
		if (need < 0) {
			rv = need;
			break;
		}
		if (need > conn->control_len) {
			if (!len)
				return;
			take = min_t(size_t, need - conn->control_len, len);
			memcpy(conn->control + conn->control_len, data, take);
			conn->control_len += take;
			data += take;
			len -= take;
			continue;
		}
		rv = control_complete(conn, &head, &err);
		if (rv)
			break;
	}
	if (err.packet)
		bad_packet(conn, &err);
	drbd_conn_lost(conn, DRBD_C_PROTOCOL_ERROR);
}

static void control_event(struct drbd_transport *transport, enum drbd_control_event event)
{
	struct drbd_connection *conn = transport->owner;
	bool pinged;

	if (cstate_of(conn) < DRBD_C_CONNECTING)
		return;
	if (event == DRBD_CONTROL_CLOSED) {
		/*
		 * Before Connected, the data stream may still bring a reason.
		 */
		if (cstate_of(conn) == DRBD_C_CONNECTED &&
		    !test_bit(DRBD_CONN_LEAVING, &conn->flags))
			drbd_conn_lost(conn, DRBD_C_NETWORK_FAILURE);
		return;
	}
	pinged = test_bit_acquire(DRBD_CONN_PING_SENT, &conn->flags);
	switch (drbd_peer_silent(pinged, READ_ONCE(conn->ping_until) - jiffies)) {
	case DRBD_SILENCE_PING:
		queue_work(drbd_ping_wq, &conn->ping_work);
		break;
	case DRBD_SILENCE_WAIT:
		drbd_transport_timer_rearm(transport);
		break;
	case DRBD_SILENCE_LOST:
		drbd_err(conn, "PingAck did not arrive in time.\n");
		drbd_conn_lost(conn, DRBD_C_NETWORK_FAILURE);
	}
}

static bool send_timed_out(struct drbd_transport *transport, enum drbd_stream stream,
			   unsigned int times)
{
	struct drbd_connection *conn = transport->owner;
	u32 ko_count = READ_ONCE(conn->conf.ko_count);

	spin_lock_irq(&conn->res->st.lock);
	if (drbd_waits_for_other_peer(conn))
		ko_count = 0;
	spin_unlock_irq(&conn->res->st.lock);
	if (cstate_of(conn) < DRBD_C_CONNECTING ||
	    drbd_peer_takes_nothing(stream == DRBD_CONTROL_STREAM, times,
				    ko_count) == DRBD_SILENCE_LOST)
		return true;
	drbd_info(conn, "takes no data for %u times %u.%u s\n", times, conn->conf.timeout / 10,
		  conn->conf.timeout % 10);
	queue_work(drbd_ping_wq, &conn->ping_work);
	return false;
}

const struct drbd_transport_engine drbd_transport_callbacks = {
	.control_data = control_data,
	.control_event = control_event,
	.path_event = drbd_notify_path,
	.send_timed_out = send_timed_out,
	.get_page = drbd_payload_get_page,
	.put_page = drbd_payload_put_page,
	.add_page = drbd_payload_add_page,
};

/* Send P_PING and start the ping-timeout. */
void drbd_ping_work(struct work_struct *work)
{
	struct drbd_connection *conn = container_of(work, struct drbd_connection, ping_work);
	unsigned long ticks = msecs_to_jiffies(100 * READ_ONCE(conn->conf.ping_timeo));
	const union drbd_wire_body body = {};

	if (cstate_of(conn) < DRBD_C_CONNECTING)
		return;
	/* Further pings don't extend the deadline of the first. */
	if (!test_bit(DRBD_CONN_PING_SENT, &conn->flags)) {
		WRITE_ONCE(conn->ping_until, jiffies + ticks);
		drbd_transport_set_rcvtimeo(conn->transport, DRBD_CONTROL_STREAM, ticks);
		/* Pairs with test_bit_acquire() in control_event(). */
		smp_mb__before_atomic();
		set_bit(DRBD_CONN_PING_SENT, &conn->flags);
	}
	drbd_send_packet(conn, DRBD_P_PING, DRBD_NO_VOLUME, &body, NULL, 0);
}

/* The peer is slow to answer a PREPARE; check that it is alive. */
void drbd_probe_work(struct work_struct *work)
{
	struct drbd_connection *conn = container_of(to_delayed_work(work), struct drbd_connection,
						    probe_work);

	queue_work(drbd_ping_wq, &conn->ping_work);
}

void drbd_pong_work(struct work_struct *work)
{
	struct drbd_connection *conn = container_of(work, struct drbd_connection, pong_work);
	const union drbd_wire_body body = {};

	if (cstate_of(conn) >= DRBD_C_CONNECTING)
		drbd_send_packet(conn, DRBD_P_PING_ACK, DRBD_NO_VOLUME, &body, NULL, 0);
}

static bool ping_answered(struct drbd_connection *conn, unsigned int before)
{
	return !wait_event_interruptible(conn->wait, READ_ONCE(conn->pings) != before ||
					 cstate_of(conn) != DRBD_C_CONNECTED);
}

/*
 * Wait until a connected peer answers a ping or is lost. Returns false if
 * interrupted by a signal.
 */
bool drbd_ping_peer(struct drbd_connection *conn)
{
	unsigned int before = READ_ONCE(conn->pings);

	if (cstate_of(conn) != DRBD_C_CONNECTED)
		return true;
	queue_work(drbd_ping_wq, &conn->ping_work);
	return ping_answered(conn, before);
}

/* Like drbd_ping_peer(), for all connected peers in parallel. */
bool drbd_ping_peers(struct drbd_resource *res)
{
	unsigned int before[DRBD_NODES];
	struct drbd_connection *conn;
	bool all = true;
	u64 asked = 0;

	drbd_for_each_connection(res, conn) {
		if (cstate_of(conn) != DRBD_C_CONNECTED)
			continue;
		before[conn->node_id] = READ_ONCE(conn->pings);
		asked |= drbd_node_mask(conn->node_id);
		queue_work(drbd_ping_wq, &conn->ping_work);
	}
	drbd_for_each_connection(res, conn) {
		if (asked & drbd_node_mask(conn->node_id))
			all = all && ping_answered(conn, before[conn->node_id]);
	}
	return all;
}
