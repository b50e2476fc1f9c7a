// SPDX-License-Identifier: GPL-2.0-only
/*
 * Sending packets without a block payload
 *
 * The wire format is defined in proto/. A packet is built on the stack and
 * passed to the transport in one piece where possible.
 *
 * The receiver must not wait for room on the data stream, nor for a lock whose
 * holder does: the receiver of the peer may be doing the same. So a packet that
 * cannot be sent at once is copied to a backlog, which acts as an extension of
 * the socket buffer. drbd_send_begin() sends the backlog before any other
 * packet, usually in the sender thread.
 */

#include <linux/sizes.h>
#include <linux/slab.h>

#include "../meta/meta.h"
#include "../state/log.h"
#include "net.h"

/*
 * Fits all packets but bitmap parts. The largest is P_UUIDS110, with 32 bitmap
 * and 32 history UUIDs.
 */
#define PACKET_SIZE	640

/*
 * Limit on the packets in the backlog, as a peer can ask for replies without
 * reading them. A handshake takes five for each volume.
 */
#define BACKLOG_BASE		1024
#define BACKLOG_PER_VOLUME	16

struct drbd_backlog_packet {
	struct list_head entry;
	unsigned int len;
	u8 data[] __counted_by(len);
};

/* These packets are pushed out at once, even on a corked stream. */
static bool drbd_packet_is_urgent(u32 number)
{
	switch (number) {
	case DRBD_P_PING:
	case DRBD_P_PING_ACK:
	case DRBD_P_TWOPC_PREPARE:
	case DRBD_P_TWOPC_COMMIT:
	case DRBD_P_TWOPC_ABORT:
	case DRBD_P_TWOPC_YES:
	case DRBD_P_TWOPC_NO:
	case DRBD_P_TWOPC_RETRY:
	case DRBD_P_DISCONNECT:
	case DRBD_P_STATE_CHG_REQ:
	case DRBD_P_STATE_CHG_REPLY:
	case DRBD_P_CONN_ST_CHG_REQ:
	case DRBD_P_CONN_ST_CHG_REPLY:
		return true;
	default:
		return false;
	}
}

/*
 * Encode the header and the fixed part of a packet that @tail more bytes will
 * follow. Returns their length, or logs an error and returns a negative errno.
 */
int drbd_encode_packet(struct drbd_connection *conn,
		       const struct drbd_wire_link *link, u32 number,
		       int volume, const union drbd_wire_body *body, u32 tail,
		       u8 *buf)
{
	const struct drbd_wire_packet *packet = drbd_wire_packet(number);
	struct drbd_wire_header head;
	struct drbd_wire_error err;
	int len, fixed;

	if (drbd_wire_build_header(link, packet, volume, tail, &head, &err)) {
		drbd_err(conn, "cannot send %s: %s 0x%llx\n", err.packet,
			 err.field, err.value);
		return -EOPNOTSUPP;
	}
	len = drbd_wire_header_encode(&head, buf, DRBD_WIRE_MAX_HEADER);
	if (WARN_ON_ONCE(len < 0))
		return len;
	fixed = drbd_wire_encode(link, packet, body, buf + len,
				 DRBD_WIRE_MAX_FIXED, &err);
	if (fixed < 0) {
		drbd_err(conn, "cannot encode %s: %s 0x%llx\n", err.packet,
			 err.field, err.value);
		return -EINVAL;
	}
	return len + fixed;
}

/*
 * Drop the connection if the transport has returned an error @rv.
 *
 * A peer that disconnects gracefully closes its streams right after the COMMIT,
 * which we may not have read yet. So treat what we send then as lost on its
 * way. The receiver drops the connection at the end of the data stream.
 */
int drbd_send_result(struct drbd_connection *conn, int rv)
{
	if ((rv == -EPIPE || rv == -ECONNRESET) &&
	    test_bit(DRBD_CONN_PEER_LEAVING, &conn->flags) &&
	    drbd_conn_cstate(conn) == DRBD_C_CONNECTED &&
	    !drbd_transport_aborted(conn->transport))
		return 0;
	if (rv && !drbd_transport_aborted(conn->transport))
		drbd_warn(conn, "failed to send: %d\n", rv);
	if (rv)
		drbd_conn_lost(conn, rv == -EAGAIN ? DRBD_C_TIMEOUT :
						     DRBD_C_NETWORK_FAILURE);
	return rv;
}

/* Free space in the send buffer of the locked data stream */
u32 drbd_send_space(struct drbd_connection *conn)
{
	struct drbd_transport_stats stats;

	drbd_transport_stats(conn->transport, DRBD_DATA_STREAM, &stats);
	return stats.send_buffer_size -
	       min(stats.send_buffer_used, stats.send_buffer_size);
}

/* Returns false if the caller has to send the packet itself after all. */
static bool drbd_backlog_add(struct drbd_connection *conn, const u8 *buf,
			     unsigned int len)
{
	struct drbd_states *st = &conn->res->st;
	struct drbd_outgoing *out = &conn->out;
	struct drbd_backlog_packet *p;

	p = kmalloc_flex(*p, data, len,
			 GFP_NOIO | __GFP_NORETRY | __GFP_NOWARN);
	if (!p)
		return false;
	p->len = len;
	memcpy(p->data, buf, len);
	guard(spinlock_irq)(&st->lock);
	if (!out->up || drbd_transport_aborted(conn->transport) ||
	    out->nr_backlog >= BACKLOG_BASE + BACKLOG_PER_VOLUME * st->s.ndev) {
		kfree(p);
		return false;
	}
	list_add_tail(&p->entry, &out->backlog);
	WRITE_ONCE(out->nr_backlog, out->nr_backlog + 1);
	kthread_queue_work(out->sender, &out->work);
	return true;
}

/*
 * Lock the data stream, and send the backlog. After an error the stream is
 * unusable, so the remaining packets and those of the caller fail at once.
 */
void drbd_send_begin(struct drbd_connection *conn)
{
	struct drbd_transport *tr = conn->transport;
	struct drbd_states *st = &conn->res->st;
	struct drbd_outgoing *out = &conn->out;
	struct drbd_backlog_packet *p;
	int rv;

	drbd_transport_send_begin(tr, DRBD_DATA_STREAM);
	if (!READ_ONCE(out->nr_backlog))
		return;
	spin_lock_irq(&st->lock);
	while ((p = list_first_entry_or_null(&out->backlog, typeof(*p),
					     entry))) {
		spin_unlock_irq(&st->lock);
		rv = drbd_transport_send_buf(tr, DRBD_DATA_STREAM, p->data,
					     p->len, 0);
		if (!drbd_send_result(conn, rv))
			drbd_transport_hint(tr, DRBD_DATA_STREAM,
					    DRBD_HINT_PUSH);
		spin_lock_irq(&st->lock);
		list_del(&p->entry);
		WRITE_ONCE(out->nr_backlog, out->nr_backlog - 1);
		kfree(p);
	}
	spin_unlock_irq(&st->lock);
	wake_up_all(&conn->wait);
}

/* Send the backlog, or drop it if the transport is closed. */
void drbd_backlog_send(struct drbd_connection *conn)
{
	if (!READ_ONCE(conn->out.nr_backlog))
		return;
	drbd_send_begin(conn);
	drbd_transport_send_end(conn->transport, DRBD_DATA_STREAM);
}

/*
 * Closing the connection would drop the backlog, so give the peer some time to
 * take it. That time is limited because the peer's receiver may be waiting here
 * too, and then does not read.
 */
void drbd_backlog_wait(struct drbd_connection *conn)
{
	unsigned int ms = 100 * READ_ONCE(conn->conf.timeout);

	wait_event_idle_timeout(conn->wait, !READ_ONCE(conn->out.nr_backlog),
				msecs_to_jiffies(ms));
}

/* Lock the data stream if a packet can be sent without waiting for the peer. */
static bool drbd_send_try_begin(struct drbd_connection *conn)
{
	if (!drbd_transport_send_trylock(conn->transport, DRBD_DATA_STREAM))
		return false;
	/* The buffer is charged for its own overhead too. */
	if (!READ_ONCE(conn->out.nr_backlog) &&
	    drbd_send_space(conn) >= SZ_2K + PACKET_SIZE)
		return true;
	drbd_transport_send_end(conn->transport, DRBD_DATA_STREAM);
	return false;
}

static int __drbd_send_packet(struct drbd_connection *conn, u32 number,
			      int volume, const union drbd_wire_body *body,
			      const void *tail, u32 tail_len, bool locked)
{
	const struct drbd_wire_packet *packet = drbd_wire_packet(number);
	struct drbd_transport *tr = conn->transport;
	enum drbd_stream stream;
	u8 buf[PACKET_SIZE];
	int len, rv;

	lockdep_assert_held(&conn->transport_sem);
	if (READ_ONCE(conn->unregistered))
		return -ENOTCONN;
	len = drbd_encode_packet(conn, &conn->link, number, volume, body,
				 tail_len, buf);
	if (len < 0)
		return len;
	/* Only bitmap parts don't fit. */
	if (tail_len <= sizeof(buf) - len) {
		memcpy(buf + len, tail, tail_len);
		len += tail_len;
		tail_len = 0;
	}
	stream = packet->stream & DRBD_WIRE_DATA ? DRBD_DATA_STREAM :
						   DRBD_CONTROL_STREAM;
	if (stream == DRBD_CONTROL_STREAM) {
		drbd_transport_send_begin(tr, stream);
	} else if (!locked && !drbd_send_try_begin(conn)) {
		if (!tail_len && drbd_backlog_add(conn, buf, len))
			return 0;
		drbd_send_begin(conn);
	}
	rv = drbd_transport_send_buf(tr, stream, buf, len,
				     tail_len ? DRBD_SEND_MORE : 0);
	if (!rv && tail_len)
		rv = drbd_transport_send_buf(tr, stream, tail, tail_len, 0);
	if (!rv && drbd_packet_is_urgent(number))
		drbd_transport_hint(tr, stream, DRBD_HINT_PUSH);
	if (!locked)
		drbd_transport_send_end(tr, stream);
	return drbd_send_result(conn, rv);
}

/*
 * Send a packet with fixed part @body and variable part @tail, each NULL if it
 * has none. Returns -EOPNOTSUPP if the peer does not support it.
 */
int drbd_send_packet(struct drbd_connection *conn, u32 number, int volume,
		     const union drbd_wire_body *body, const void *tail,
		     u32 tail_len)
{
	guard(rwsem_read)(&conn->transport_sem);
	return __drbd_send_packet(conn, number, volume, body, tail, tail_len,
				  false);
}

/* Lock the data stream for a sequence of packets. Fails with -ENOTCONN. */
int drbd_send_lock(struct drbd_connection *conn)
{
	down_read(&conn->transport_sem);
	if (READ_ONCE(conn->unregistered)) {
		up_read(&conn->transport_sem);
		return -ENOTCONN;
	}
	drbd_send_begin(conn);
	return 0;
}

void drbd_send_unlock(struct drbd_connection *conn)
{
	drbd_transport_send_end(conn->transport, DRBD_DATA_STREAM);
	up_read(&conn->transport_sem);
}

/* drbd_send_packet() on the data stream, under drbd_send_lock(). */
int drbd_send_packet_locked(struct drbd_connection *conn, u32 number,
			    int volume, const union drbd_wire_body *body,
			    const void *tail, u32 tail_len)
{
	return __drbd_send_packet(conn, number, volume, body, tail, tail_len,
				  true);
}

static const u16 twopc_packet_numbers[] = {
	[DRBD_TWOPC_PREPARE] = DRBD_P_TWOPC_PREPARE,
	[DRBD_TWOPC_COMMIT] = DRBD_P_TWOPC_COMMIT,
	[DRBD_TWOPC_ABORT] = DRBD_P_TWOPC_ABORT,
	[DRBD_TWOPC_YES] = DRBD_P_TWOPC_YES,
	[DRBD_TWOPC_NO] = DRBD_P_TWOPC_NO,
	[DRBD_TWOPC_RETRY] = DRBD_P_TWOPC_RETRY,
};

int drbd_send_twopc(struct drbd_connection *conn,
		    const struct drbd_twopc_msg *msg)
{
	bool v2 = conn->link.features & DRBD_FF_2PC_V2;
	u32 number = twopc_packet_numbers[msg->cmd];
	union drbd_wire_body body = {};
	int rv;

	if (msg->cmd >= DRBD_TWOPC_YES) {
		body.reply = (struct drbd_wire_twopc_reply) {
			.tid = msg->tid, .initiator_node_id = msg->initiator,
			.reachable_nodes = msg->reachable_nodes,
			.primary_nodes = msg->primary_nodes,
			.weak_nodes = msg->resize ? msg->size : msg->weak_nodes,
		};
		return drbd_send_packet(conn, number, msg->volume, &body, NULL,
					0);
	}
	body.twopc = (struct drbd_wire_twopc) {
		.tid = msg->tid,
		.flags = v2 ? DRBD_WIRE_HAS_FLAGS | msg->flags : 0,
		.initiator_node_id = msg->initiator,
		.target_node_id = msg->target,
		.nodes_to_reach = msg->nodes_to_reach,
		.user_size = msg->size,
		.change = { .mask = msg->mask, .val = msg->value },
		.dds_flags = msg->dds_flags,
		.primary_nodes = msg->primary_nodes,
		.verdict = msg->resize ? msg->size : msg->reachable_nodes,
	};
	if (msg->cmd != DRBD_TWOPC_PREPARE && !msg->resize && !v2)
		body.twopc.verdict = drbd_wire_twopc_verdict(body.twopc.change);
	if (msg->cmd == DRBD_TWOPC_PREPARE && msg->resize)
		number = DRBD_P_TWOPC_PREP_RSZ;
	rv = drbd_send_packet(conn, number, msg->volume, &body, NULL, 0);
	if (msg->cmd == DRBD_TWOPC_COMMIT &&
	    test_bit(DRBD_CONN_PEER_LEAVING, &conn->flags))
		drbd_backlog_wait(conn);
	return rv;
}

/* Decode a two-phase commit packet. @resize: it commits or aborts a resize. */
void drbd_twopc_from_wire(u32 number, int volume, bool resize,
			  const union drbd_wire_body *body,
			  struct drbd_twopc_msg *msg)
{
	const struct drbd_wire_twopc_reply *reply = &body->reply;
	const struct drbd_wire_twopc *req = &body->twopc;

	*msg = (struct drbd_twopc_msg) { .volume = volume, .resize = resize };
	if (number == DRBD_P_TWOPC_PREP_RSZ) {
		number = DRBD_P_TWOPC_PREPARE;
		msg->resize = true;
	}
	while (msg->cmd < DRBD_TWOPC_RETRY &&
	       twopc_packet_numbers[msg->cmd] != number)
		msg->cmd++;
	if (msg->cmd >= DRBD_TWOPC_YES) {
		msg->tid = reply->tid;
		msg->initiator = reply->initiator_node_id;
		msg->target = DRBD_NO_NODE;
		msg->reachable_nodes = reply->reachable_nodes;
		msg->primary_nodes = reply->primary_nodes;
		msg->weak_nodes = reply->weak_nodes;
		return;
	}
	msg->tid = req->tid;
	msg->flags = req->flags &
		     (DRBD_TWOPC_HAS_REACHABLE | DRBD_TWOPC_PRI_INCAPABLE);
	msg->initiator = req->initiator_node_id;
	msg->target = req->target_node_id;
	msg->nodes_to_reach = req->nodes_to_reach;
	msg->dds_flags = req->dds_flags;
	if (msg->cmd == DRBD_TWOPC_PREPARE) {
		msg->size = req->user_size;
		msg->mask = req->change.mask;
		msg->value = req->change.val;
		return;
	}
	msg->primary_nodes = req->primary_nodes;
	if (resize)
		msg->size = req->verdict;
	else if (req->flags & DRBD_TWOPC_HAS_REACHABLE)
		msg->reachable_nodes = req->verdict;
}

int drbd_send_protocol(struct drbd_connection *conn)
{
	char integrity[DRBD_ALG_SIZE];
	union drbd_wire_body body = {};
	u32 len;

	spin_lock_irq(&conn->res->st.lock);
	body.protocol = (struct drbd_wire_protocol) {
		.protocol = conn->conf.wire_protocol,
		.after_sb_0p = conn->conf.after_sb_0p,
		.after_sb_1p = conn->conf.after_sb_1p,
		.after_sb_2p = conn->conf.after_sb_2p,
		.two_primaries = conn->conf.two_primaries,
	};
	if (test_bit(DRBD_CONN_DISCARD_MY_DATA, &conn->flags))
		body.protocol.conn_flags |= DRBD_CF_DISCARD_MY_DATA;
	if (test_bit(DRBD_CONN_TENTATIVE, &conn->flags))
		body.protocol.conn_flags |= DRBD_CF_DRY_RUN;
	strscpy_pad(integrity, conn->conf.integrity_alg);
	spin_unlock_irq(&conn->res->st.lock);
	/* Protocol 87 added the name of data-integrity-alg. */
	len = conn->link.version < 87 ? 0 : strlen(integrity) + 1;
	return drbd_send_packet(conn, DRBD_P_PROTOCOL, DRBD_NO_VOLUME, &body,
				integrity, len);
}

int drbd_send_sync_param(struct drbd_peer_device *pd)
{
	struct drbd_connection *conn = pd->conn;
	union drbd_wire_body body = {};
	const char *alg = body.sync_param.verify_alg;
	u32 number;

	spin_lock_irq(&conn->res->st.lock);
	body.sync_param = (struct drbd_wire_sync_param) {
		.resync_rate = pd->conf.resync_rate,
		.c_plan_ahead = pd->conf.c_plan_ahead,
		.c_delay_target = pd->conf.c_delay_target,
		.c_fill_target = pd->conf.c_fill_target,
		.c_max_rate = pd->conf.c_max_rate,
	};
	strscpy(body.sync_param.verify_alg, conn->conf.verify_alg);
	strscpy(body.sync_param.csums_alg, conn->conf.csums_alg);
	spin_unlock_irq(&conn->res->st.lock);
	number = drbd_wire_number_for(&conn->link, DRBD_P_SYNC_PARAM89);
	/* Only protocol 88 has verify-alg behind the fixed part. */
	return drbd_send_packet(conn, number, pd->dev->volume, &body, alg,
				conn->link.version == 88 ? strlen(alg) + 1 : 0);
}

/*
 * Would this peer, which gets none of our writes, take @uuid for its data? An
 * UpToDate disk of DRBD 9.3 adopts the UUID of a Primary even if it is weak.
 * Only in a handshake does another UUID make it Consistent instead.
 * We learn of a detach from its COMMIT, before the P_STATE.
 */
static bool drbd_weak_peer_would_adopt(struct drbd_peer_device *pd, u64 uuid)
{
	struct drbd_states *st = &pd->dev->res->st;
	const struct drbd_state_pd *sp;

	guard(spinlock_irq)(&st->lock);
	sp = drbd_states_pd(st, pd->conn->node_id, pd->dev->volume);
	return st->s.old.role == DRBD_ROLE_PRIMARY &&
	       sp && sp->old.repl >= DRBD_R_ESTABLISHED &&
	       pd->state.conn >= DRBD_R_ESTABLISHED &&
	       pd->state.disk == DRBD_D_UP_TO_DATE &&
	       sp->old.disk != DRBD_D_DETACHING &&
	       !drbd_uuid_equal(pd->uuids.current_uuid, uuid);
}

int drbd_send_current_uuid(struct drbd_peer_device *pd, u64 uuid, u64 weak)
{
	union drbd_wire_body body = {};

	if (weak & drbd_node_mask(pd->conn->node_id) &&
	    drbd_weak_peer_would_adopt(pd, uuid)) {
		drbd_warn(pd, "is UpToDate with other data; reconnecting\n");
		drbd_conn_lost(pd->conn, DRBD_C_NETWORK_FAILURE);
		return -ECONNRESET;
	}
	body.uuids.current_uuid = uuid;
	body.uuids.node_mask = weak;
	return drbd_send_packet(pd->conn, DRBD_P_CURRENT_UUID, pd->dev->volume,
				&body, NULL, 0);
}

/* Not inlined, to keep the large struct off the caller's stack. */
static noinline_for_stack bool drbd_device_is_stable(struct drbd_device *dev)
{
	struct drbd_uuid_env env;

	drbd_volume_uuid_env(dev, &env);
	return drbd_uuid_stable(&env);
}

/* Does CRASHED_PRIMARY make us the source whatever the disk states are? */
bool drbd_crash_outranks_disks(const struct drbd_connection *conn)
{
	return conn->conf.wire_protocol != DRBD_PROTOCOL_C &&
	       conn->link.version >= 121;
}

/* Has the crash of a Primary left us with blocks to send to this peer? */
bool drbd_owes_crash_resync(struct drbd_peer_device *pd, bool connecting)
{
	struct drbd_device *dev = pd->dev;
	struct drbd_states *st = &dev->res->st;
	int d = drbd_states_dev(st, dev->volume);
	int node = pd->conn->node_id;

	return st->s.dev[d].old.crashed_primary ||
	       (connecting &&
		(dev->crash_owed & drbd_node_mask(node) || pd->outlived) &&
		drbd_oos_from_writes(dev, node));
}

/*
 * A disk that we resync to our generation may meet an absent asynchronous peer
 * before we do. It inherits CRASHED_PRIMARY, and outranks that peer in turn.
 */
static bool drbd_mirror_delegates(struct drbd_peer_device *pd)
{
	const struct drbd_state_vector *s = &pd->dev->res->st.s;
	unsigned int c;

	if (pd->conn->link.version < 121 ||
	    !pd->dev->uuids.slots[pd->conn->node_id].uuid)
		return false;
	for (c = 0; c < s->nconn; c++) {
		if (s->conn[c].async && s->conn[c].old.cstate < DRBD_C_CONNECTED)
			return true;
	}
	return false;
}

/*
 * A mirror is outdated when it leaves the Primary. But the writes that it then
 * misses follow a new UUID, so an asynchronous peer that still has ours has not
 * got that far. See raise_outdated_mirror() for the disk states.
 */
static noinline_for_stack bool
drbd_outdated_mirror_is_ahead(struct drbd_peer_device *pd, bool awaited)
{
	bool peer_stable = pd->uuids.flags & DRBD_UUID_FLAG_STABLE;
	struct drbd_device *dev = pd->dev;
	struct drbd_uuid_env env;

	if (dev->outdated || !drbd_crash_outranks_disks(pd->conn) ||
	    pd->state.role == DRBD_ROLE_PRIMARY ||
	    pd->state.disk < DRBD_D_OUTDATED ||
	    !drbd_uuid_equal(pd->uuids.current_uuid, dev->uuids.current_uuid))
		return false;
	drbd_volume_uuid_env(dev, &env);
	/* Only a connect can wait for the peer to lose the Primary too. */
	if (drbd_uuid_connected(&env.peer[pd->conn->node_id]))
		return peer_stable && (awaited || drbd_uuid_stable(&env));
	/* A Primary without data does not count. */
	return drbd_uuid_stable(&env) ||
	       (peer_stable && !drbd_uuid_data_accessible(&env));
}

/*
 * We have all completed writes of a lost Primary; the peer may not. That still
 * holds if the Primary is back, but has no data until our disk is attached.
 */
bool drbd_mirror_outranks(struct drbd_peer_device *pd)
{
	struct drbd_device *dev = pd->dev;
	struct drbd_states *st = &dev->res->st;
	int d = drbd_states_dev(st, dev->volume);
	u32 md = st->s.dev[d].md_flags;
	bool awaited = st->s.dev[d].old.disk == DRBD_D_NEGOTIATING &&
		       dev->no_primary_data &&
		       pd->state.role != DRBD_ROLE_PRIMARY;

	if (!(md & DRBD_MDF_SYNC_MIRROR) || !(md & DRBD_MDF_CONSISTENT) ||
	    !drbd_oos_from_writes(dev, pd->conn->node_id))
		return false;
	if (!(md & DRBD_MDF_WAS_UP_TO_DATE))
		return drbd_outdated_mirror_is_ahead(pd, awaited);
	return (drbd_crash_outranks_disks(pd->conn) ||
		drbd_mirror_delegates(pd)) &&
	       (awaited || drbd_device_is_stable(dev));
}

/* A protocol C peer cannot tell that our data came with protocol A or B. */
static bool drbd_reports_lag(struct drbd_peer_device *pd)
{
	struct drbd_states *st = &pd->dev->res->st;
	u32 md = st->s.dev[drbd_states_dev(st, pd->dev->volume)].md_flags;

	return md & DRBD_MDF_REMOTE_COPY && !(md & DRBD_MDF_SYNC_MIRROR) &&
	       pd->conn->conf.wire_protocol == DRBD_PROTOCOL_C &&
	       pd->conn->link.version >= 124;
}

/*
 * May this peer have flushed writes that our disk never got, or that a resync
 * has undone? We then make no claim in a handshake, and are its target after a
 * recheck. While we follow a Primary, we may have later writes instead.
 */
bool drbd_yields_to_mirror(struct drbd_peer_device *pd)
{
	struct drbd_states *st = &pd->dev->res->st;
	int d = drbd_states_dev(st, pd->dev->volume);

	if (drbd_reports_lag(pd) && drbd_device_is_stable(pd->dev) &&
	    !(pd->uuids.flags & DRBD_UUID_FLAG_MAY_LAG))
		return true;
	return st->s.dev[d].md_flags & DRBD_MDF_OVERWRITTEN &&
	       pd->conn->conf.wire_protocol == DRBD_PROTOCOL_C;
}

/* Do we ask this peer to overwrite our data? */
static bool discards_own_data(struct drbd_peer_device *pd,
			      const struct drbd_state_dev *sd, bool connecting,
			      bool attach)
{
	struct drbd_connection *conn = pd->conn;
	struct drbd_device *dev = pd->dev;
	/* discard-my-data is not meant for data that has arrived since. */
	bool replaced = pd->discard_uuid &&
			sd->old.disk > DRBD_D_INCONSISTENT &&
			!drbd_uuid_equal(pd->discard_uuid,
					 dev->uuids.current_uuid);

	if (test_bit(DRBD_CONN_DISCARD_MY_DATA, &conn->flags) && !replaced)
		return true;
	if (connecting && dev->discarded_for & drbd_node_mask(conn->node_id) &&
	    drbd_uuid_equal(dev->discarded, dev->uuids.current_uuid))
		return true;
	return attach && sd->old.disk == DRBD_D_NEGOTIATING &&
	       dev->discard_my_data;
}

/*
 * An attaching Outdated disk may ask for a resync that undoes a failed write,
 * or the last ones of a lost Primary: an UpToDate peer wins by its disk state,
 * and becomes the source.
 */
static bool peer_can_undo_writes(struct drbd_peer_device *pd)
{
	u64 nodes = pd->dev->write_failed | pd->dev->orphaned;

	return nodes & drbd_node_mask(pd->conn->node_id) &&
	       pd->conn->link.version >= 119 &&
	       pd->state.disk == DRBD_D_UP_TO_DATE;
}

/*
 * With protocols A and B, CRASHED_PRIMARY makes us the source whatever the disk
 * states are. So a disk that was not UpToDate, or that comes too late, sends
 * PRIMARY_LOST_QUORUM instead, which a better disk state overrides. A @mirror
 * need not have been UpToDate.
 */
static bool crash_yields(struct drbd_peer_device *pd,
			 const struct drbd_state_dev *sd, bool handshake,
			 bool too_late, bool mirror)
{
	if (!handshake && pd->state.disk > DRBD_D_NEGOTIATING)
		return false;
	if (!too_late && (mirror || sd->md_flags & DRBD_MDF_WAS_UP_TO_DATE))
		return false;
	return drbd_crash_outranks_disks(pd->conn);
}

/* The flags for @own, adapted to the protocol version of the peer */
static u64 uuid_flags_for_version(struct drbd_peer_device *pd,
				  const struct drbd_uuid_flag_input *own)
{
	u64 flags = drbd_uuid_own_flags(own);

	/* In protocol 118, these flags win even against a better disk. */
	if (pd->conn->link.version == 118 && own->inconsistent)
		flags &= ~(DRBD_UUID_FLAG_PRIMARY_LOST_QUORUM |
			   DRBD_UUID_FLAG_RECONNECT);
	if (drbd_conn_is_84(pd->conn)) {
		/* The only way to get a resync from 8.4 in one generation. */
		if (flags & DRBD_UUID_FLAG_PRIMARY_LOST_QUORUM)
			flags |= DRBD_UUID_FLAG_CRASHED_PRIMARY;
		flags &= DRBD_UUID_FLAGS_84;
	}
	return flags;
}

/*
 * The DRBD_UUID_FLAG_* for this peer that follow from the state, except STABLE
 * and SYNC_TARGET, which drbd_uuid_build_packet() adds.
 */
u64 drbd_volume_uuid_flags(struct drbd_peer_device *pd)
{
	struct drbd_connection *conn = pd->conn;
	struct drbd_device *dev = pd->dev;
	int node = conn->node_id;
	struct drbd_states *st = &dev->res->st;
	int d = drbd_states_dev(st, dev->volume);
	int c = drbd_states_conn(st, node);
	const struct drbd_state_dev *sd = &st->s.dev[d];
	u64 peer = drbd_node_mask(node);
	bool connecting = st->s.conn[c].old.cstate < DRBD_C_CONNECTED;
	bool attach =
		!connecting &&
		drbd_uuid_either_attaches(sd->old.disk,
					  drbd_state_pd(&st->s, d, c)->old.disk,
					  pd->state.disk);
	/*
	 * The peer takes an attaching Outdated disk for Consistent, so that
	 * disk must not send flags that would make it the source.
	 */
	bool outdated = attach && sd->old.disk == DRBD_D_NEGOTIATING &&
			!(sd->md_flags & DRBD_MDF_WAS_UP_TO_DATE);
	bool may_claim = !outdated || peer_can_undo_writes(pd);
	bool mirror = (connecting || (attach && !(dev->write_failed & peer))) &&
		      !pd->mirror_yields && drbd_mirror_outranks(pd);
	bool crashed = mirror || drbd_owes_crash_resync(pd, connecting);
	/* We attach, and a Primary already relies on the data of this peer. */
	bool in_use = sd->old.disk == DRBD_D_NEGOTIATING &&
		      pd->state.disk == DRBD_D_UP_TO_DATE &&
		      (st->s.weak || (!mirror && !drbd_device_is_stable(dev)));
	bool yields = crashed && crash_yields(pd, sd, connecting || attach,
					      in_use, mirror);
	const struct drbd_uuid_flag_input own = {
		.discard = discards_own_data(pd, sd, connecting, attach),
		.inconsistent = !(sd->md_flags & DRBD_MDF_CONSISTENT),
		.crashed = crashed && !yields,
		.lost_quorum = sd->old.primary_lost_quorum,
		.primary = st->s.old.role == DRBD_ROLE_PRIMARY,
		.unstable = !drbd_device_is_stable(dev) && !pd->no_claim,
		.was_connected = !outdated &&
				 test_bit(DRBD_CONN_RECONNECT, &conn->flags),
		.missing = (connecting || attach) && may_claim &&
			   (drbd_oos_from_writes(dev, node) ||
			    drbd_net_ops->missed_write(dev, node)),
		.attach = attach,
		.orphaned = (dev->orphaned | dev->left_out) & peer &&
			    !pd->lost.sent && !pd->no_claim,
		.synced = dev->synced & peer && !pd->no_claim && !pd->outlived,
		.settled = dev->settled & peer || yields,
	};
	u64 flags = uuid_flags_for_version(pd, &own);

	lockdep_assert_held(&dev->res->st.lock);
	/* A restarted mirror yields to RECONNECT; see drbd_peer_outlived_us(). */
	if (drbd_yields_to_mirror(pd))
		flags &= ~(DRBD_UUID_FLAG_PRIMARY_LOST_QUORUM |
			   DRBD_UUID_FLAG_RECONNECT);
	if (drbd_reports_lag(pd))
		flags |= DRBD_UUID_FLAG_MAY_LAG;
	return flags;
}

/*
 * Mask of the disks that were lost while our new UUID was being stored, if that
 * has suspended I/O. No write completes before the next rotation, so they are
 * not announced as weak. The peer could otherwise not revert this generation.
 */
static u64 drbd_lost_since_rotation(struct drbd_device *dev,
				    const struct drbd_uuid_env *env)
{
	struct drbd_states *st = &dev->res->st;
	int d = drbd_states_dev(st, dev->volume);
	u64 nodes = 0;
	int n;

	if (!dev->generating || d < 0 || !st->s.dev[d].old.want_new_uuid ||
	    drbd_state_must_rotate_uuid(&st->s, d))
		return 0;
	for (n = 0; n < DRBD_NODES; n++) {
		const struct drbd_uuid_slot *slot = &dev->uuids.slots[n];

		if (env->peer[n].configured && !slot->uuid && slot->confirmed &&
		    !drbd_uuid_connected(&env->peer[n]))
			nodes |= drbd_node_mask(n);
	}
	return nodes;
}

/*
 * Compute the UUIDs to send and remember them, as the peer will decide by them.
 * Returns false if we are diskless.
 */
static noinline_for_stack bool
drbd_uuids_prepare_send(struct drbd_peer_device *pd, u64 flags,
			struct drbd_peer_uuids *out)
{
	struct drbd_device *dev = pd->dev;
	int node = pd->conn->node_id;
	struct drbd_uuid_env env;
	bool disk;
	u64 bits;

	spin_lock_irq(&dev->res->st.lock);
	drbd_volume_uuid_env(dev, &env);
	/* The connection may have been deleted since the caller checked. */
	disk = env.disk >= DRBD_D_NEGOTIATING && env.peer[node].configured;
	if (disk) {
		bits = drbd_volume_out_of_sync(dev, node);
		flags |= drbd_volume_uuid_flags(pd);
		/* The disk states are to decide; the worse disk must lose. */
		if (flags & DRBD_UUID_FLAG_DISKLESS_PRIMARY &&
		    flags & DRBD_UUID_FLAG_CRASHED_PRIMARY &&
		    env.disk < env.peer[node].disk &&
		    drbd_crash_outranks_disks(pd->conn)) {
			flags &= ~DRBD_UUID_FLAG_CRASHED_PRIMARY;
			flags |= DRBD_UUID_FLAG_PRIMARY_LOST_QUORUM;
		}
		drbd_uuid_build_packet(&dev->uuids, &env, node, bits, flags,
				       out);
		if (flags & DRBD_UUID_FLAG_NEW_DATAGEN)
			out->node_mask &= ~drbd_lost_since_rotation(dev, &env);
		/* 8.4 has no DRBD_UUID_UNKNOWN. */
		if (drbd_conn_is_84(pd->conn))
			out->bitmap[node] = dev->uuids.slots[node].uuid;
		pd->told = (struct drbd_uuids_sent) {
			.current_uuid = out->current_uuid,
			.bitmap_uuid = dev->uuids.slots[node].uuid,
			.flags = out->flags,
			.bits = bits,
		};
		if (!drbd_uuid_stable(&env))
			pd->told.primaries = drbd_uuid_authoritative(&env);
		if (flags & DRBD_UUID_FLAG_GOT_STABLE)
			drbd_uuid_record_got_stable(&pd->questions, &dev->uuids,
						    &env.peer[node], out,
						    pd->told_disk);
	} else {
		out->current_uuid = drbd_diskless_uuid_to_send(&dev->uuids,
							       &env,
							       &dev->exposed,
							       node);
		/*
		 * A voter that started without a good disk has only copied this
		 * UUID from a peer, which may be stale; see drbd_quorum_count().
		 */
		if (dev->res->st.s.quorum_on && !dev->exposed.proven &&
		    !dev->conf.intentional_diskless &&
		    env.role == DRBD_ROLE_SECONDARY)
			out->current_uuid = 0;
		out->node_mask = drbd_uuid_weak_nodes(&env, dev->res->node_id);
		pd->told = (struct drbd_uuids_sent) {
			.current_uuid = out->current_uuid,
			.no_disk = true,
		};
	}
	pd->told_valid = true;
	pd->attach_untold = false;
	spin_unlock_irq(&dev->res->st.lock);
	return disk;
}

/*
 * Returns the number of UUIDs in @tail, or -1 if we are diskless. Not inlined,
 * to limit stack usage.
 */
static noinline_for_stack int drbd_uuids_encode(struct drbd_peer_device *pd,
						u64 flags,
						struct drbd_wire_uuids *fixed,
						__be64 *tail)
{
	struct drbd_peer_uuids uuids;
	bool disk = drbd_uuids_prepare_send(pd, flags, &uuids);
	int n = 0, i;

	*fixed = (struct drbd_wire_uuids) {
		.current_uuid = uuids.current_uuid,
		.node_mask = uuids.node_mask,
	};
	if (!disk)
		return -1;
	fixed->dirty_bits = uuids.dirty_bits;
	fixed->uuid_flags = uuids.flags;
	if (drbd_conn_is_84(pd->conn)) {
		fixed->uuid_flags &= DRBD_UUID_FLAGS_84;
		fixed->bitmap_uuid = uuids.bitmap[pd->conn->node_id];
		memcpy(fixed->history, uuids.history, sizeof(fixed->history));
		return 0;
	}
	fixed->bitmap_uuids_mask = uuids.bitmap_mask;
	for (i = 0; i < DRBD_NODES; i++) {
		if (uuids.bitmap_mask & drbd_node_mask(i))
			tail[n++] = cpu_to_be64(uuids.bitmap[i]);
	}
	for (i = 0; i < DRBD_HISTORY_UUIDS; i++)
		tail[n++] = cpu_to_be64(uuids.history[i]);
	return n;
}

/*
 * A Primary that is a sync target shows its new UUID as that of its source. If
 * that overtook P_CURRENT_UUID, the peer would not take the latter for a new
 * generation; see peer_adopted_uuid(). So send that packet now, if it is due.
 */
static void drbd_announce_new_uuid(struct drbd_peer_device *pd,
				   const struct drbd_wire_uuids *next)
{
	struct drbd_device *dev = pd->dev;
	u64 uuid, weak;

	scoped_guard(spinlock_irq, &dev->res->st.lock) {
		uuid = dev->exposed.newest;
		weak = ~dev->exposed.newest_nodes;
		if (!dev->generating || !uuid ||
		    !(next->uuid_flags & DRBD_UUID_FLAG_SYNC_TARGET) ||
		    !drbd_uuid_equal(next->current_uuid, uuid) ||
		    weak & drbd_node_mask(pd->conn->node_id))
			return;
	}
	if (drbd_conn_cstate(pd->conn) == DRBD_C_CONNECTED)
		drbd_send_current_uuid(pd, uuid, weak);
}

/*
 * Send P_UUIDS110, or P_CURRENT_UUID if diskless. The DRBD_UUID_FLAG_* in
 * @flags are added to those derived from the state.
 */
int drbd_send_uuids(struct drbd_peer_device *pd, u64 flags)
{
	__be64 tail[DRBD_NODES + DRBD_HISTORY_UUIDS];
	union drbd_wire_body body = {};
	int n;

	/* Older UUIDs must not follow newer ones. */
	guard(mutex)(&pd->state_mutex);
	n = drbd_uuids_encode(pd, flags, &body.uuids, tail);
	if (drbd_conn_is_84(pd->conn))
		return n < 0 ? 0 : drbd_send_packet(pd->conn, DRBD_P_UUIDS,
						    pd->dev->volume, &body,
						    NULL, 0);
	if (n >= 0) {
		drbd_announce_new_uuid(pd, &body.uuids);
		if (drbd_md_store_current_uuid(pd->dev))
			n = drbd_uuids_encode(pd, flags, &body.uuids, tail);
	}
	if (n < 0)
		return drbd_send_current_uuid(pd, body.uuids.current_uuid,
					      body.uuids.node_mask);
	return drbd_send_packet(pd->conn, DRBD_P_UUIDS110, pd->dev->volume,
				&body, tail, n * sizeof(tail[0]));
}

/*
 * A peer only goes by the exposed UUID of a Primary that connects as Diskless.
 * So report that as soon as the disk is unusable: one that hangs can stay
 * Failed or Detaching for good. Later P_STATEs must not take it back.
 */
static bool drbd_reports_diskless(struct drbd_peer_device *pd,
				  const struct drbd_wire_state *state)
{
	if (state->role != DRBD_ROLE_PRIMARY ||
	    state->disk >= DRBD_D_NEGOTIATING || drbd_conn_is_84(pd->conn))
		return false;
	if (state->conn >= DRBD_R_ESTABLISHED)
		return pd->told_disk == DRBD_D_DISKLESS &&
		       state->disk != DRBD_D_ATTACHING;
	guard(spinlock_irq)(&pd->dev->res->st.lock);
	return pd->told.no_disk;
}

static int __drbd_send_state(struct drbd_peer_device *pd,
			     struct drbd_wire_state state)
{
	union drbd_wire_body body = {};
	int rv;

	lockdep_assert_held(&pd->state_mutex);
	/*
	 * DRBD 9.3 repeats the UUID comparison for each WFBitMapT of a crashed
	 * Primary, and goes StandAlone if it has our bitmap by then. Hold this
	 * P_STATE back until the next replication state.
	 */
	pd->resync.state_withheld = state.conn == DRBD_R_WF_BITMAP_T &&
				    pd->resync.bitmap_sent;
	if (drbd_conn_is_84(pd->conn)) {
		/*
		 * The peer would compare UUIDs if its own request is not
		 * applied yet.
		 */
		if (state.conn == DRBD_R_STARTING_SYNC_S ||
		    state.conn == DRBD_R_STARTING_SYNC_T)
			pd->resync.state_withheld = true;
		/*
		 * 8.4 sends its UUIDs and state when it sees our disk leave
		 * Diskless, and we need them once the disk is Negotiating.
		 */
		if (state.disk == DRBD_D_ATTACHING)
			state.disk = DRBD_D_DISKLESS;
	}
	if (pd->resync.state_withheld)
		return 0;
	if (drbd_reports_diskless(pd, &state))
		state.disk = DRBD_D_DISKLESS;
	/* This only fails if the disk is lost, so @state is out of date. */
	if ((state.disk == DRBD_D_INCONSISTENT ||
	     state.disk == DRBD_D_OUTDATED) && drbd_md_store_outdated(pd->dev))
		return -ESTALE;
	body.state = drbd_wire_state_encode(&state, pd->conn->link.version);
	WRITE_ONCE(pd->told_disk, state.disk);
	if (state.disk == DRBD_D_UP_TO_DATE)
		atomic64_set(&pd->up_to_date_until, S64_MAX);
	pd->told_primary = state.role == DRBD_ROLE_PRIMARY;
	if (state.disk == DRBD_D_NEGOTIATING)
		wake_up_all(&pd->dev->res->st.wait);
	rv = drbd_send_packet(pd->conn, DRBD_P_STATE, pd->dev->volume, &body,
			      NULL, 0);
	WRITE_ONCE(pd->sent_disk, state.disk);
	if (state.disk != DRBD_D_UP_TO_DATE &&
	    atomic64_read(&pd->up_to_date_until) == S64_MAX)
		atomic64_set(&pd->up_to_date_until,
			     get_jiffies_64() + DRBD_STATE_MAX_DELAY);
	return rv;
}

int drbd_send_state(struct drbd_peer_device *pd, struct drbd_wire_state state)
{
	guard(mutex)(&pd->state_mutex);
	return __drbd_send_state(pd, state);
}

static int __drbd_send_current_state(struct drbd_peer_device *pd)
{
	struct drbd_states *st = &pd->dev->res->st;
	struct drbd_wire_state state = {};
	int c, d, rv;

	guard(mutex)(&pd->state_mutex);
	/* After -ESTALE, the state is Failed or worse, which can be sent. */
	do {
		spin_lock_irq(&st->lock);
		c = drbd_states_conn(st, pd->conn->node_id);
		d = drbd_states_dev(st, pd->dev->volume);
		if (c >= 0 && d >= 0)
			drbd_state_to_wire(&st->s, d, c, DRBD_OLD, &state);
		spin_unlock_irq(&st->lock);
		rv = c >= 0 && d >= 0 ? __drbd_send_state(pd, state) : 0;
	} while (rv == -ESTALE);
	return rv;
}

/*
 * P_STATE must not revert the role that a two-phase COMMIT has conveyed, so
 * wait for a role change. The actions of a two-phase commit need not wait: no
 * role change but their own can be in progress.
 */
int drbd_send_current_state(struct drbd_peer_device *pd)
{
	struct drbd_cluster *cl = &pd->dev->res->cluster;

	if (READ_ONCE(cl->action_task) == current)
		return __drbd_send_current_state(pd);
	guard(mutex)(&cl->role_mutex);
	return __drbd_send_current_state(pd);
}

/* Tell the peer our role after a demotion. */
int drbd_send_role(struct drbd_connection *conn, enum drbd_node_role role)
{
	const struct drbd_wire_state state = { .role = role };
	union drbd_wire_body body = {};
	struct drbd_peer_device *pd;
	int rv = 0;

	/* In 8.4 the role belongs to the volume. */
	if (drbd_conn_is_84(conn)) {
		drbd_for_each_peer_device(conn, pd) {
			if (READ_ONCE(pd->resync.announced) >=
			    DRBD_R_ESTABLISHED)
				rv = rv ?: drbd_send_current_state(pd);
		}
		return rv;
	}
	/* Don't revert the COMMIT of a later role change. */
	guard(mutex)(&conn->res->cluster.role_mutex);
	if (READ_ONCE(conn->res->st.s.old.role) != role)
		return 0;
	/* The caller may be late, and a new handshake tells the role anyway. */
	if (drbd_conn_cstate(conn) != DRBD_C_CONNECTED)
		return 0;
	body.state = drbd_wire_state_encode(&state, conn->link.version);
	return drbd_send_packet(conn, DRBD_P_STATE, DRBD_NO_VOLUME, &body, NULL,
				0);
}

/* Report how far we received the write stream of the lost Primary @lost. */
int drbd_send_peer_dagtag(struct drbd_connection *conn, int lost, u64 dagtag)
{
	union drbd_wire_body body = {};

	body.dagtag.dagtag = dagtag;
	body.dagtag.node_id = lost;
	return drbd_send_packet(conn, DRBD_P_PEER_DAGTAG, DRBD_NO_VOLUME, &body,
				NULL, 0);
}
