// SPDX-License-Identifier: GPL-2.0-only
/*
 * Packet handlers, and the tables through which net/ and meta/ call upward
 *
 * Handlers of the data stream run in the receiver thread and may sleep. Those
 * of the control stream may run in softirq context.
 */

#include <linux/unaligned.h>

#include "../io/io.h"
#include "../meta/meta.h"
#include "../net/net.h"
#include "../resync/resync.h"
#include "../state/log.h"
#include "cluster.h"

static bool drbd_opt_matches(struct drbd_connection *conn, bool equal,
			     const char *what)
{
	if (!equal)
		drbd_err(conn, "incompatible %s settings\n", what);
	return equal;
}

static int drbd_rx_protocol(struct drbd_connection *conn,
			    struct drbd_peer_device *pd, struct drbd_packet *p)
{
	const struct drbd_wire_protocol *w = &p->body.protocol;
	const char *alg = p->tail_len ? (char *)p->tail : "";
	const struct drbd_net_conf *conf = &conn->conf;
	u32 sb_0p = drbd_wire_after_sb_mirror(w->after_sb_0p);
	u32 sb_1p = drbd_wire_after_sb_mirror(w->after_sb_1p);
	u32 sb_2p = drbd_wire_after_sb_mirror(w->after_sb_2p);
	bool ok;

	mutex_lock(&conn->res->conf);
	ok = drbd_opt_matches(conn, conf->wire_protocol == w->protocol, "protocol") &&
	     drbd_opt_matches(conn, conf->after_sb_0p == sb_0p, "after-sb-0pri") &&
	     drbd_opt_matches(conn, conf->after_sb_1p == sb_1p, "after-sb-1pri") &&
	     drbd_opt_matches(conn, conf->after_sb_2p == sb_2p, "after-sb-2pri") &&
	     drbd_opt_matches(conn, conf->two_primaries == w->two_primaries,
			      "allow-two-primaries") &&
	     drbd_opt_matches(conn, !strcmp(conf->integrity_alg, alg),
			      "data-integrity-alg");
	mutex_unlock(&conn->res->conf);
	if (ok && w->conn_flags & DRBD_CF_DISCARD_MY_DATA &&
	    test_bit(DRBD_CONN_DISCARD_MY_DATA, &conn->flags)) {
		drbd_err(conn, "incompatible discard-my-data settings\n");
		ok = false;
	}
	assign_bit(DRBD_CONN_PEER_TENTATIVE, &conn->flags,
		   w->conn_flags & DRBD_CF_DRY_RUN);
	return ok ? 0 : -ECONNREFUSED;
}

/* Adopt algorithms that the peer changed while Connected. */
static int drbd_adopt_peer_algs(struct drbd_connection *conn,
				const struct drbd_wire_sync_param *w)
{
	char verify[DRBD_ALG_SIZE], csums[DRBD_ALG_SIZE];
	int err;

	lockdep_assert_held(&conn->res->conf);

	if (!strcmp(conn->conf.verify_alg, w->verify_alg) &&
	    !strcmp(conn->conf.csums_alg, w->csums_alg))
		return 0;
	strscpy(verify, conn->conf.verify_alg);
	strscpy(csums, conn->conf.csums_alg);
	spin_lock_irq(&conn->res->st.lock);
	strscpy(conn->conf.verify_alg, w->verify_alg);
	strscpy(conn->conf.csums_alg, w->csums_alg);
	spin_unlock_irq(&conn->res->st.lock);
	drbd_info_ratelimited(conn, "peer switched to verify-alg \"%s\" and csums-alg \"%s\"\n",
			      w->verify_alg, w->csums_alg);
	err = drbd_crypto_alloc(conn);
	if (!err)
		return 0;
	/* A name that is unusable here would make every later connect fail. */
	spin_lock_irq(&conn->res->st.lock);
	strscpy(conn->conf.verify_alg, verify);
	strscpy(conn->conf.csums_alg, csums);
	spin_unlock_irq(&conn->res->st.lock);
	return err;
}

static int drbd_rx_sync_param(struct drbd_connection *conn,
			      struct drbd_peer_device *pd,
			      struct drbd_packet *p)
{
	struct drbd_wire_sync_param *w = &p->body.sync_param;
	int rv = 0;

	scoped_guard(spinlock_irq, &conn->res->st.lock)
		pd->reannounced = drbd_pd_repl(pd) != DRBD_R_OFF;
	mutex_lock(&conn->res->conf);
	strscpy(conn->algs.theirs, w->verify_alg);
	if (drbd_resource_is_84(conn->res))
		drbd_84_adopt_rates(pd, w);
	/* For a volume that is Off, the packet does not signal a change. */
	if (drbd_peer_repl(pd) == DRBD_R_OFF &&
	    strcmp(conn->conf.verify_alg, w->verify_alg)) {
		drbd_warn_ratelimited(conn,
				      "verify-alg is \"%s\" here and \"%s\" there: online verify is not possible\n",
				      conn->conf.verify_alg, w->verify_alg);
		strscpy(w->verify_alg, conn->conf.verify_alg);
	}
	if (drbd_conn_cstate(conn) >= DRBD_C_CONNECTED)
		rv = drbd_adopt_peer_algs(conn, w);
	else if (!drbd_opt_matches(conn,
				   !strcmp(conn->conf.csums_alg, w->csums_alg),
				   "csums-alg"))
		rv = -ECONNREFUSED;
	mutex_unlock(&conn->res->conf);
	return rv;
}

/* Before protocol 89 there is no csums-alg, and before 88 no verify-alg. */
static int drbd_rx_sync_param_88(struct drbd_connection *conn,
				 struct drbd_peer_device *pd,
				 struct drbd_packet *p)
{
	struct drbd_wire_sync_param *w = &p->body.sync_param;

	strscpy(w->verify_alg, p->tail_len ? (char *)p->tail : "");
	scoped_guard(spinlock_irq, &pd->dev->res->st.lock)
		strscpy(w->csums_alg, pd->conn->conf.csums_alg);
	return drbd_rx_sync_param(conn, pd, p);
}

/*
 * A write from @pd may complete as soon as we acknowledge it, and we may never
 * learn that. So it counts as the confirmation of all peers that it has to
 * reach. Returns true if the superblock has to be written first. The receiver
 * for another Primary may be doing that.
 */
static bool drbd_write_confirms_uuid(struct drbd_peer_device *pd)
{
	struct drbd_device *dev = pd->dev;
	u64 followers = 0, unconfirmed;

	guard(spinlock_irq)(&dev->res->st.lock);
	if (pd->conn->conf.wire_protocol != DRBD_PROTOCOL_A &&
	    drbd_req_disk(dev) == DRBD_D_UP_TO_DATE &&
	    !dev->res->cluster.had_two_primaries)
		followers = drbd_acking_peers(dev);
	unconfirmed = dev->md_unconfirmed | dev->uuids.unreachable;
	if (followers || dev->uuids.unreachable)
		drbd_uuid_first_write(&dev->uuids, followers,
				      pd->conn->in.dagtag.last);
	if (!(unconfirmed & ~drbd_uuid_unconfirmed_peers(&dev->uuids)))
		return false;
	dev->md_dirty = true;
	return true;
}

static int drbd_rx_write(struct drbd_connection *conn,
			 struct drbd_peer_device *pd, struct drbd_packet *p)
{
	int rv = 0;

	if (READ_ONCE(pd->resync.starting))
		rv = drbd_resync_early_write(pd, p->body.data.dp_flags);
	if (!rv && (READ_ONCE(pd->dev->uuids.unreachable) ||
		    READ_ONCE(pd->dev->md_unconfirmed)) &&
	    drbd_write_confirms_uuid(pd)) {
		drbd_incoming_commit(conn);
		drbd_md_sync(pd->dev);
	}
	/* A peer can learn that we are Inconsistent before that is stored. */
	if (!rv && !READ_ONCE(pd->dev->md_up_to_date) &&
	    READ_ONCE(pd->dev->md_consistent)) {
		drbd_incoming_commit(conn);
		drbd_md_sync(pd->dev);
	}
	return rv ?: drbd_got_write(conn, pd, p);
}

/* Notify user space: whether we may be promoted depends on the peer's UUIDs. */
static int drbd_notify_uuids_received(struct drbd_peer_device *pd, int rv)
{
	if (rv == -EAGAIN)
		drbd_warn(pd, "cannot adopt the new UUID; reconnecting\n");
	if (!rv)
		drbd_event_ops->peer_device(pd);
	return rv;
}

static int drbd_rx_uuids_84(struct drbd_connection *conn,
			    struct drbd_peer_device *pd, struct drbd_packet *p)
{
	const struct drbd_wire_uuids *w = &p->body.uuids;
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
	return drbd_notify_uuids_received(pd, drbd_got_uuids(pd, &uuids));
}

static int drbd_rx_uuids110(struct drbd_connection *conn,
			    struct drbd_peer_device *pd, struct drbd_packet *p)
{
	const struct drbd_wire_uuids *w = &p->body.uuids;
	struct drbd_peer_uuids uuids = {
		.current_uuid = w->current_uuid,
		.dirty_bits = w->dirty_bits,
		.flags = w->uuid_flags,
		.node_mask = w->node_mask,
		.bitmap_mask = w->bitmap_uuids_mask,
	};
	unsigned int n = p->tail_len / sizeof(u64);
	unsigned int i = 0;
	unsigned int node;

	for (node = 0; node < DRBD_NODES; node++) {
		uuids.bitmap[node] = DRBD_UUID_UNKNOWN;
		if (w->bitmap_uuids_mask & drbd_node_mask(node) && i < n)
			uuids.bitmap[node] =
				get_unaligned_be64(p->tail + 8 * i++);
	}
	for (node = 0; node < DRBD_HISTORY_UUIDS && i < n; node++)
		uuids.history[node] = get_unaligned_be64(p->tail + 8 * i++);
	return drbd_notify_uuids_received(pd, drbd_got_uuids(pd, &uuids));
}

static int drbd_rx_state(struct drbd_connection *conn,
			 struct drbd_peer_device *pd, struct drbd_packet *p)
{
	struct drbd_wire_error err;
	struct drbd_wire_state state;
	struct drbd_change chg;
	unsigned long volume;
	int c;

	if (drbd_wire_state_decode(p->body.state, conn->link.version, &state,
				   &err))
		return drbd_bad_packet(conn, &err);
	/* 8.4 has no quorum to lose. */
	state.quorum |= drbd_conn_is_84(conn);
	/*
	 * This state may result from our request, whose reply is on the other
	 * stream. Apply our side of the change first. Just waiting for the
	 * reply could deadlock if the peer has sent a request too. The ping
	 * only flushes a reply that has been sent; the 8.4 driver can, rarely,
	 * send the state first, which is then evaluated before our change.
	 */
	if (drbd_conn_is_84(conn) && drbd_twopc_in_progress(conn->res)) {
		if (!drbd_ping_peer(conn))
			return -EINTR;
		flush_work(&conn->res->cluster.work);
	}
	if (p->head.vnr != DRBD_NO_VOLUME)
		return pd ? drbd_got_state(pd, &state) : 0;
	/* A promotion takes a two-phase commit. */
	if (state.role != DRBD_ROLE_SECONDARY)
		return 0;
	drbd_change_begin(&chg, &conn->res->st, DRBD_CHG_HARD);
	chg.cause = "peer-state";
	c = drbd_states_conn(&conn->res->st, conn->node_id);
	if (c >= 0 && conn->res->st.s.conn[c].old.cstate == DRBD_C_CONNECTED) {
		conn->res->st.s.conn[c].new.peer_role = DRBD_ROLE_SECONDARY;
		xa_for_each(&conn->peer_devices, volume, pd)
			pd->state.role = DRBD_ROLE_SECONDARY;
	}
	drbd_change_end(&chg);
	return 0;
}

static int drbd_rx_twopc(struct drbd_connection *conn,
			 struct drbd_peer_device *pd, struct drbd_packet *p)
{
	struct drbd_twopc_msg msg;
	bool resize = false;

	if (p->kind->number == DRBD_P_TWOPC_COMMIT ||
	    p->kind->number == DRBD_P_TWOPC_ABORT) {
		mutex_lock(&conn->res->cluster.mutex);
		resize = drbd_twopc_is_resize(&conn->res->cluster.tp,
					      p->body.twopc.initiator_node_id,
					      p->body.twopc.tid);
		mutex_unlock(&conn->res->cluster.mutex);
	}
	drbd_twopc_from_wire(p->kind->number, p->head.vnr, resize, &p->body,
			     &msg);
	drbd_cluster_packet(conn, &msg);
	return 0;
}

static int drbd_rx_request_84(struct drbd_connection *conn,
			      struct drbd_peer_device *pd,
			      struct drbd_packet *p)
{
	int rv = drbd_cluster_request_84(conn, p, pd);

	/* The peer may be a diskless Primary now. */
	drbd_84_rotate_uuids(conn);
	return rv;
}

static int drbd_rx_sizes(struct drbd_connection *conn,
			 struct drbd_peer_device *pd, struct drbd_packet *p)
{
	return drbd_got_sizes(pd, &p->body.sizes);
}

static int drbd_rx_current_uuid(struct drbd_connection *conn,
				struct drbd_peer_device *pd,
				struct drbd_packet *p)
{
	const struct drbd_wire_uuids *w = &p->body.uuids;
	int rv = drbd_got_current_uuid(pd, w->current_uuid, w->node_mask);

	return drbd_notify_uuids_received(pd, rv);
}

static int drbd_rx_peer_dagtag(struct drbd_connection *conn,
			       struct drbd_peer_device *pd,
			       struct drbd_packet *p)
{
	return drbd_got_peer_dagtag(conn, p->body.dagtag.node_id,
				    p->body.dagtag.dagtag);
}

static int drbd_rx_barrier(struct drbd_connection *conn,
			   struct drbd_peer_device *pd, struct drbd_packet *p)
{
	return drbd_got_barrier(conn, p->body.barrier.barrier);
}

static int drbd_rx_disconnect(struct drbd_connection *conn,
			      struct drbd_peer_device *pd,
			      struct drbd_packet *p)
{
	if (!drbd_handshake_is_dry_run(conn))
		drbd_warn(conn, "peer refuses to connect, see the kernel log there\n");
	drbd_conn_lost(conn, DRBD_C_DISCONNECTING);
	return 0;
}

static int drbd_rx_reply_84(struct drbd_connection *conn, u32 number,
			    int volume, const union drbd_wire_body *body)
{
	const struct drbd_twopc_msg none = {};

	drbd_cluster_reply(conn, &none,
			   body->retcode ?: DRBD_SS_CW_FAILED_BY_PEER);
	return 0;
}

static int drbd_rx_twopc_reply(struct drbd_connection *conn, u32 number,
			       int volume, const union drbd_wire_body *body)
{
	struct drbd_twopc_msg msg;

	drbd_twopc_from_wire(number, volume, false, body, &msg);
	drbd_cluster_reply(conn, &msg, 0);
	return 0;
}

/* Some acks are used by both application requests and resync. */
static int drbd_rx_block_ack(struct drbd_connection *conn, u32 number,
			     int volume, const union drbd_wire_body *body)
{
	int rv;

	if (drbd_req_batch_ack(conn, number, volume, &body->block))
		return 0;
	drbd_req_apply_acks(conn);
	rv = drbd_request_control(conn, number, volume, body);
	if (rv == -EOPNOTSUPP)
		rv = drbd_resync_control(conn, number, volume, body);
	if (!rv)
		drbd_seq_seen(conn, volume, body->block.seq_num);
	return rv;
}

/* The reply belongs to a recheck, or else to a read of an application. */
static int drbd_rx_data_reply(struct drbd_connection *conn,
			      struct drbd_peer_device *pd,
			      struct drbd_packet *p)
{
	int rv = drbd_recheck_got_data(pd, p);

	return rv == -EOPNOTSUPP ? drbd_got_data_reply(conn, pd, p) : rv;
}

static int drbd_rx_neg_dreply(struct drbd_connection *conn, u32 number,
			      int volume, const union drbd_wire_body *body)
{
	if (drbd_resync_control(conn, number, volume, body))
		return drbd_rx_block_ack(conn, number, volume, body);
	drbd_req_apply_acks(conn);
	drbd_seq_seen(conn, volume, body->block.seq_num);
	return 0;
}

static const struct drbd_data_handler data_handlers[DRBD_NR_HANDLERS] = {
	[DRBD_P_PROTOCOL] = { drbd_rx_protocol },
	[DRBD_P_PROTOCOL_UPDATE] = { drbd_got_protocol_update },
	[DRBD_P_SYNC_PARAM] = { drbd_rx_sync_param_88, DRBD_RX_VOLUME },
	[DRBD_P_SYNC_PARAM89] = { drbd_rx_sync_param, DRBD_RX_VOLUME },
	[DRBD_P_SIZES] = { drbd_rx_sizes, DRBD_RX_VOLUME },
	[DRBD_P_UUIDS] = { drbd_rx_uuids_84, DRBD_RX_VOLUME },
	[DRBD_P_UUIDS110] = { drbd_rx_uuids110, DRBD_RX_VOLUME },
	[DRBD_P_CURRENT_UUID] = { drbd_rx_current_uuid, DRBD_RX_VOLUME },
	[DRBD_P_STATE] = { drbd_rx_state },
	[DRBD_P_TWOPC_PREPARE] = { drbd_rx_twopc },
	[DRBD_P_TWOPC_PREP_RSZ] = { drbd_rx_twopc },
	[DRBD_P_TWOPC_COMMIT] = { drbd_rx_twopc },
	[DRBD_P_TWOPC_ABORT] = { drbd_rx_twopc },
	[DRBD_P_STATE_CHG_REQ] = { drbd_rx_request_84 },
	[DRBD_P_CONN_ST_CHG_REQ] = { drbd_rx_request_84 },
	[DRBD_P_DISCONNECT] = { drbd_rx_disconnect },
	[DRBD_P_PEER_DAGTAG] = { drbd_rx_peer_dagtag },

	[DRBD_P_BARRIER] = { drbd_rx_barrier, DRBD_RX_IO },
	[DRBD_P_DAGTAG] = { drbd_got_dagtag, DRBD_RX_IO },
	[DRBD_P_DATA] = { drbd_rx_write, DRBD_RX_IO },
	[DRBD_P_TRIM] = { drbd_rx_write, DRBD_RX_IO },
	[DRBD_P_ZEROES] = { drbd_rx_write, DRBD_RX_IO },
	[DRBD_P_OUT_OF_SYNC] = { drbd_got_out_of_sync, DRBD_RX_IO },
	[DRBD_P_DATA_REQUEST] = { drbd_got_data_request, DRBD_RX_IO },
	[DRBD_P_DATA_REPLY] = { drbd_rx_data_reply, DRBD_RX_IO },

	[DRBD_P_BITMAP] = { drbd_receive_bitmap, DRBD_RX_IO },
	[DRBD_P_COMPRESSED_BITMAP] = { drbd_receive_bitmap, DRBD_RX_IO },
	[DRBD_P_SYNC_UUID] = { drbd_got_sync_uuid, DRBD_RX_IO },
	[DRBD_P_RS_DATA_REQUEST] = { drbd_rs_got_request, DRBD_RX_IO },
	[DRBD_P_RS_DAGTAG_REQ] = { drbd_rs_got_request, DRBD_RX_IO },
	[DRBD_P_RS_THIN_REQ] = { drbd_rs_got_request, DRBD_RX_IO },
	[DRBD_P_RS_THIN_DAGTAG_REQ] = { drbd_rs_got_request, DRBD_RX_IO },
	[DRBD_P_CSUM_RS_REQUEST] = { drbd_rs_got_request, DRBD_RX_IO },
	[DRBD_P_RS_CSUM_DAGTAG_REQ] = { drbd_rs_got_request, DRBD_RX_IO },
	[DRBD_P_RS_DATA_REPLY] = { drbd_rs_got_data, DRBD_RX_IO },
	[DRBD_P_RS_DEALLOCATED] = { drbd_rs_got_zeroes, DRBD_RX_IO },
	[DRBD_P_RS_DEALLOCATED_ID] = { drbd_rs_got_zeroes, DRBD_RX_IO },
	[DRBD_P_OV_REQUEST] = { drbd_ov_got_request, DRBD_RX_IO },
	[DRBD_P_OV_DAGTAG_REQ] = { drbd_ov_got_request, DRBD_RX_IO },
	[DRBD_P_OV_REPLY] = { drbd_ov_got_digest, DRBD_RX_IO },
	[DRBD_P_OV_DAGTAG_REPLY] = { drbd_ov_got_digest, DRBD_RX_IO },
	[DRBD_P_ENABLE_REPLICATION] = { drbd_got_enable_replication,
					DRBD_RX_VOLUME | DRBD_RX_IO },
	[DRBD_P_ENABLE_REPLICATION_NEXT] = { drbd_got_enable_replication,
					     DRBD_RX_VOLUME | DRBD_RX_IO },
	[DRBD_P_FLUSH_REQUESTS] = { drbd_got_flush_packet, DRBD_RX_IO },
	[DRBD_P_FLUSH_REQUESTS_ACK] = { drbd_got_flush_packet, DRBD_RX_IO },
};

static const drbd_control_fn control_handlers[DRBD_NR_HANDLERS] = {
	[DRBD_P_TWOPC_YES] = drbd_rx_twopc_reply,
	[DRBD_P_TWOPC_NO] = drbd_rx_twopc_reply,
	[DRBD_P_TWOPC_RETRY] = drbd_rx_twopc_reply,
	[DRBD_P_STATE_CHG_REPLY] = drbd_rx_reply_84,
	[DRBD_P_CONN_ST_CHG_REPLY] = drbd_rx_reply_84,

	[DRBD_P_RECV_ACK] = drbd_rx_block_ack,
	[DRBD_P_WRITE_ACK] = drbd_rx_block_ack,
	[DRBD_P_WRITE_ACK_IN_SYNC] = drbd_rx_block_ack,
	[DRBD_P_NEG_ACK] = drbd_rx_block_ack,
	[DRBD_P_SUPERSEDED] = drbd_rx_block_ack,
	[DRBD_P_RETRY_WRITE] = drbd_rx_block_ack,
	[DRBD_P_NEG_DREPLY] = drbd_rx_neg_dreply,
	[DRBD_P_BARRIER_ACK] = drbd_request_control,
	[DRBD_P_CONFIRM_STABLE] = drbd_request_control,
	[DRBD_P_PEER_ACK] = drbd_got_peer_ack,

	[DRBD_P_RS_WRITE_ACK] = drbd_rx_block_ack,
	[DRBD_P_RS_NEG_ACK] = drbd_rx_block_ack,
	[DRBD_P_RS_IS_IN_SYNC] = drbd_rx_block_ack,
	[DRBD_P_NEG_RS_DREPLY] = drbd_rx_block_ack,
	[DRBD_P_RS_CANCEL] = drbd_rx_block_ack,
	[DRBD_P_RS_CANCEL_AHEAD] = drbd_rx_block_ack,
	[DRBD_P_OV_RESULT] = drbd_rx_block_ack,
	[DRBD_P_OV_RESULT_ID] = drbd_rx_block_ack,
	[DRBD_P_FLUSH_FORWARD] = drbd_resync_control,
	[DRBD_P_PEERS_IN_SYNC] = drbd_resync_control,
};

static const struct drbd_net_ops net_ops = {
	.data = data_handlers,
	.control = control_handlers,
	.control_end = drbd_req_apply_acks,
	.idle = drbd_incoming_commit,
	.missed_write = drbd_req_missed_by_peer,
	.waits_for_other_peer = drbd_waits_for_other_peer,
};

static const struct drbd_meta_ops meta_ops = {
	.forget_acks = drbd_req_forget_peer,
	.schedule_resync_request = drbd_resync_request_schedule,
	.both_up_to_date = drbd_resync_both_up_to_date,
};

void __init drbd_dispatch_init(void)
{
	drbd_meta_ops = &meta_ops;
	drbd_net_ops = &net_ops;
}
