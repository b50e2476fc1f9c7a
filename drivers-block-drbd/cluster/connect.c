// SPDX-License-Identifier: GPL-2.0-only
/*
 * Life cycle of a connection
 *
 * One thread per connection runs from Unconnected until StandAlone. It
 * connects, negotiates the protocol, receives the data stream and, after a
 * connection loss, cleans up before it reconnects, so these phases never
 * overlap. Other contexts end a connection by changing its state, which aborts
 * any transport call that the receiver sleeps in.
 */

#include <linux/blkdev.h>
#include <linux/kthread.h>
#include <linux/sched/mm.h>
#include <linux/sched/task.h>

#include "../io/io.h"
#include "../meta/meta.h"
#include "../net/net.h"
#include "../resync/resync.h"
#include "../state/log.h"
#include "cluster.h"
#include "handshake_rules.h"

/* A hard change, as the receiver cannot go on if it is refused. */
static enum drbd_rv drbd_conn_set_cstate(struct drbd_connection *conn,
					 enum drbd_cstate cstate)
{
	struct drbd_change chg;
	int c;

	drbd_change_begin(&chg, &conn->res->st, DRBD_CHG_HARD);
	chg.cause = cstate == DRBD_C_CONNECTING ? "connecting" : "disconnected";
	c = drbd_states_conn(&conn->res->st, conn->node_id);
	if (c < 0) {
		drbd_change_cancel(&chg);
		return DRBD_SS_NEED_CONNECTION;
	}
	drbd_state_set_cstate(&conn->res->st.s, c, cstate);
	return drbd_change_end(&chg);
}

/* Set up the layers above net/ and start the handshake. */
static int drbd_conn_start_handshake(struct drbd_connection *conn)
{
	unsigned int peers;
	int rv;

	/* Later changes of the options follow in P_PROTOCOL_UPDATE. */
	mutex_lock(&conn->res->conf);
	/* new-peer is only refused once the connection to an 8.4 peer is up. */
	if (drbd_conn_is_84(conn) && conn->res->st.s.nconn > 1) {
		mutex_unlock(&conn->res->conf);
		drbd_warn(conn, "an 8.4 peer must be the only one\n");
		return -EAGAIN;
	}
	drbd_outgoing_up(conn);
	drbd_incoming_up(conn);
	/*
	 * The cluster runs one connect transaction at a time, and those of all
	 * other pairs of nodes may come before this one.
	 */
	peers = READ_ONCE(conn->res->st.s.nconn);
	drbd_set_recv_timeout(conn, 10 * max(1U, peers * peers / 4));
	drbd_handshake_reset(conn);
	rv = drbd_crypto_alloc(conn);
	rv = rv ?: drbd_integrity_begin(conn);
	rv = rv ?: drbd_send_protocol(conn);
	mutex_unlock(&conn->res->conf);
	if (!rv && drbd_conn_is_84(conn))
		return drbd_84_start_handshake(conn);
	if (!rv && conn->res->node_id < conn->node_id)
		queue_delayed_work(drbd_wait_wq, &conn->connect_work, 0);
	return rv;
}

/*
 * Run the helpers for the @notices of a UUID comparison. A helper may outlast
 * twopc-timeout, so further attempts to connect do not repeat it. A split brain
 * counts as a new one if either current UUID has changed. So it does after a
 * role change, as another after-sb policy may then choose the other victim.
 */
void drbd_run_handshake_helpers(struct drbd_peer_device *pd,
				unsigned int notices)
{
	struct drbd_connection *conn = pd->conn;
	struct drbd_resource *res = conn->res;

	if (drbd_conn_cstate(conn) < DRBD_C_CONNECTED) {
		u64 uuids = pd->told.current_uuid ^ pd->uuids.current_uuid;
		u8 roles = READ_ONCE(res->st.s.old.role) << 2 | pd->state.role;

		if (!drbd_uuid_equal(uuids, pd->notified_uuids) ||
		    roles != pd->notified_roles)
			pd->notified &= ~DRBD_HS_INITIAL_SPLIT_BRAIN;
		pd->notified_uuids = uuids;
		pd->notified_roles = roles;
		notices &= ~pd->notified;
		if (notices & DRBD_HS_MAYBE_UNUSED)
			pd->unused_since = jiffies;
		pd->notified |= notices;
	}
	if (notices & DRBD_HS_INITIAL_SPLIT_BRAIN)
		drbd_helper(res, pd->dev, conn, "initial-split-brain");
	if (notices & DRBD_HS_SPLIT_BRAIN)
		drbd_helper(res, pd->dev, conn, "split-brain");
	if (notices & DRBD_HS_PRI_LOST_AFTER_SB)
		drbd_helper(res, pd->dev, conn, "pri-lost-after-sb");
	if (notices & DRBD_HS_PRI_LOST)
		drbd_helper(res, pd->dev, conn, "pri-lost");
}

/* With default options, a peer that is up reconnects within this time. */
#define DEFER_RESYNC_TIMEOUT	(15 * HZ)
#define REVERT_TIMEOUT		(60 * HZ)
#define MAX_WAIT_RESTARTS	3

/*
 * A disk that has our UUID can turn Inconsistent without our knowledge, so only
 * one that is connected and UpToDate is ruled out.
 */
static bool drbd_may_be_sync_target(struct drbd_peer_device *pd,
				    const struct drbd_uuid_slot *slot)
{
	const struct drbd_state_pd *sp = drbd_pd_state(pd);

	if (!sp || !(slot->flags & DRBD_MDF_HAVE_BITMAP))
		return false;
	return sp->old.disk == DRBD_D_INCONSISTENT ||
	       (!slot->confirmed && sp->old.disk != DRBD_D_UP_TO_DATE);
}

/*
 * A node that has given up a UUID needs time to join the newer disks, before
 * @pd may resync it to that UUID again. It cannot join them as Primary, so the
 * wait in revert_comes_first() only starts once it is Secondary.
 */
static void drbd_restart_wait_after_revert(struct drbd_peer_device *pd,
					   const struct drbd_handshake *h)
{
	u64 abandoned = h->role == DRBD_ROLE_PRIMARY ? 0 : h->c.ids->abandoned;

	if (abandoned && abandoned != pd->seen_abandoned)
		pd->unused_since = jiffies;
	pd->seen_abandoned = abandoned;
}

/*
 * A node that was resynced to an unused generation cannot go back from it. So a
 * crashed Primary sets @h->defer_resync for a while, until it has met the peers
 * that have yet to confirm its UUID. If a sync target may have that UUID too,
 * it sets @h->uuid_pinned, as going back would make that disk the newest. An
 * Inconsistent disk defers too, as its targets would stay paused.
 *
 * A peer that is able to go back does so in its first handshake with us.
 * @h->revert_overdue ends the retries with one that is not.
 */
void drbd_collect_revert_limits(struct drbd_peer_device *pd,
				struct drbd_handshake *h)
{
	const struct drbd_state_dev *sd = drbd_req_state(pd->dev);
	unsigned long waited = 0;
	int node;

	lockdep_assert_held(&pd->dev->res->st.lock);
	drbd_restart_wait_after_revert(pd, h);
	if (pd->notified & DRBD_HS_MAYBE_UNUSED)
		waited = jiffies - pd->unused_since;
	h->revert_overdue = waited >= REVERT_TIMEOUT;
	h->defer_overdue = waited >= DEFER_RESYNC_TIMEOUT;
	h->peer_included = pd->dev->included & drbd_node_mask(h->c.peer);
	/* With protocols A and B, an Outdated disk does not send that flag. */
	h->crashed = h->c.flags & DRBD_UUID_FLAG_CRASHED_PRIMARY ||
		     (sd && sd->old.crashed_primary);
	if (h->role == DRBD_ROLE_PRIMARY)
		return;
	for (node = 0; node < DRBD_NODES; node++) {
		const struct drbd_uuid_slot *slot = &h->c.ids->slots[node];
		struct drbd_peer_device *other;

		other = drbd_device_peer(pd->dev, node);
		if (!other || other == pd || slot->uuid)
			continue;
		h->uuid_pinned |= drbd_may_be_sync_target(other, slot);
		/* Do not wait for a peer whose own connect is being retried. */
		if (!h->defer_overdue && slot->confirmed &&
		    drbd_pd_repl(other) == DRBD_R_OFF &&
		    !(other->notified & DRBD_HS_MAYBE_UNUSED))
			h->unconfirmed_absent = true;
	}
	if (h->crashed || (sd && sd->old.primary_lost_quorum) ||
	    (h->disk == DRBD_D_INCONSISTENT && !h->is_target))
		h->defer_resync = h->unconfirmed_absent;
}

static int drbd_receive_one_packet(struct drbd_connection *conn)
{
	struct drbd_peer_device *pd = NULL;
	unsigned long changes;
	unsigned int attempt;
	struct drbd_packet p;
	int rv;

	rv = drbd_receive_packet(conn, &p) ?:
	     drbd_incoming_order_packet(conn, p.kind->number);
	if (rv)
		return rv;
	if (p.kind->scope != DRBD_WIRE_CONNECTION &&
	    p.head.vnr != DRBD_NO_VOLUME) {
		pd = drbd_peer_device_find(conn, p.head.vnr);
		if (!pd)
			drbd_info_ratelimited(conn, "%s for unknown volume %d\n",
					      p.kind->name, p.head.vnr);
	}
	drbd_cluster_wait_connected(conn);
	changes = READ_ONCE(conn->res->st.changes);
	attempt = READ_ONCE(conn->handshakes);
	/*
	 * P_STATE is the last initial packet of a volume. If an 8.4 peer sends
	 * more for that volume, it has reported all the volumes that it has.
	 */
	if (drbd_conn_is_84(conn) && pd && pd->hs_state &&
	    drbd_conn_cstate(conn) == DRBD_C_CONNECTING)
		rv = drbd_handshake_commit_84(conn);
	rv = rv ?: drbd_dispatch_data_packet(conn, pd, &p);
	if (rv == -ENOMEM)
		drbd_err(conn, "no memory for %s\n", p.kind->name);
	if (pd)
		drbd_peer_device_put(pd);
	if (READ_ONCE(conn->res->st.changes) != changes)
		drbd_state_throttle_peer(&conn->res->st);
	/*
	 * A packet can wait for a helper or for the disk. If another attempt to
	 * connect has begun meanwhile, the peer's packets for the previous one
	 * are still queued, and would be taken for those of the new one.
	 */
	if (!rv && pd && READ_ONCE(conn->handshakes) > attempt) {
		drbd_info(conn, "handshake took too long; reconnecting\n");
		return -EAGAIN;
	}
	return rv;
}

static enum drbd_cstate drbd_errno_to_cstate(int err)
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
static void drbd_wait_graceful_disconnect(struct drbd_connection *conn)
{
	unsigned int ms = 100 * READ_ONCE(conn->conf.ping_timeo);

	if (test_bit(DRBD_CONN_PEER_LEAVING, &conn->flags) &&
	    !wait_event_timeout(conn->res->st.wait,
				drbd_conn_cstate(conn) < DRBD_C_CONNECTING,
				msecs_to_jiffies(ms)))
		drbd_info(conn, "peer left before the disconnect was done\n");
}

static void drbd_receive_loop(struct drbd_connection *conn)
{
	struct blk_plug plug;
	int rv;

	blk_start_plug(&plug);
	do {
		drbd_acks_throttle(conn);
		rv = drbd_receive_one_packet(conn);
	} while (!rv && !drbd_transport_aborted(conn->transport));
	drbd_incoming_commit(conn);
	blk_finish_plug(&plug);
	if (rv == -EPIPE || rv == -ECONNRESET)
		drbd_wait_graceful_disconnect(conn);
	/* The peer needs our side of the handshake to refuse it as well. */
	if ((rv == -ECONNREFUSED || rv == -EPROTO) &&
	    drbd_conn_cstate(conn) == DRBD_C_CONNECTING)
		drbd_backlog_wait(conn);
	drbd_conn_lost(conn, drbd_errno_to_cstate(rv));
}

/* Release everything tied to the connection, which is below Connected. */
static void drbd_conn_cleanup(struct drbd_connection *conn)
{
	u32 tenths = READ_ONCE(conn->conf.ping_timeo);
	enum drbd_cstate cstate = drbd_conn_cstate(conn);
	struct drbd_resource *res = conn->res;
	struct drbd_peer_device *pd;
	long linger = 0;
	bool rebooted;

	/* On a graceful disconnect, let the data sent so far drain. */
	if (test_bit(DRBD_CONN_PEER_LEAVING, &conn->flags))
		tenths = READ_ONCE(conn->conf.timeout);
	if (cstate == DRBD_C_DISCONNECTING || cstate == DRBD_C_TEAR_DOWN)
		linger = msecs_to_jiffies(100 * tenths);
	/* A forced disconnect must be quick: writes stall until it ends. */
	if (test_bit(DRBD_CONN_FORCED, &conn->flags))
		linger = min(linger, HZ / 4);
	drbd_transport_close(conn->transport, linger);
	spin_lock_irq(&res->st.lock);
	clear_bit(DRBD_CONN_TRANSPORT_OPEN, &conn->flags);
	/* Release two-phase commits that wait for this peer. */
	drbd_cluster_conn_lost(res, conn->node_id);
	spin_unlock_irq(&res->st.lock);
	wake_up_all(&conn->wait);
	flush_work(&res->cluster.work);
	cancel_delayed_work_sync(&conn->connect_work);
	cancel_delayed_work_sync(&conn->probe_work);
	atomic_long_set(&conn->vote_wait, 0);
	flush_work(&conn->ping_work);
	flush_work(&conn->ping_ack_work);
	drbd_outgoing_stop(conn);
	drbd_handshake_release(conn);
	rebooted = test_and_clear_bit(DRBD_CONN_PEER_REBOOTED, &conn->flags);
	drbd_for_each_peer_device(conn, pd)
		drbd_new_uuid_after_conn_loss(pd->dev, rebooted);
	drbd_outgoing_lost(conn);
	/* Peer writes may wait for resync requests, so end those first. */
	drbd_resync_down(conn);
	drbd_incoming_down(conn);
	drbd_integrity_end(conn);
	drbd_write_bitmaps(res);
	drbd_for_each_peer_device(conn, pd) {
		spin_lock_irq(&res->st.lock);
		pd->sent = 0;
		pd->received = 0;
		spin_unlock_irq(&res->st.lock);
		drbd_md_sync(pd->dev);
		drbd_sizes_reset(pd);
		drbd_update_limits(pd->dev);
	}
	wake_up_all(&conn->wait);
}

/* Returns true to reconnect. @was_up: the transport had connected. */
static bool drbd_conn_finish_disconnect(struct drbd_connection *conn,
					bool was_up)
{
	bool again = drbd_conn_cstate(conn) != DRBD_C_DISCONNECTING;
	enum drbd_rv rv;

	if (was_up)
		drbd_info(conn, "Connection closed\n");
	drbd_fence_on_conn_loss(conn);
	/* A failover waits for this, and the helper may take long. */
	drbd_reconcile_peer_lost(conn);
	set_bit(DRBD_CONN_CLEANED_UP, &conn->flags);
	wake_up_all(&conn->res->st.wait);
	if (was_up)
		drbd_helper(conn->res, NULL, conn, "disconnected");
	if (again) {
		rv = drbd_conn_set_cstate(conn, DRBD_C_UNCONNECTED);
		again = rv >= DRBD_SS_SUCCESS &&
			drbd_conn_cstate(conn) == DRBD_C_UNCONNECTED;
	}
	clear_bit(DRBD_CONN_CLEANED_UP, &conn->flags);
	if (!again)
		drbd_conn_set_cstate(conn, DRBD_C_STANDALONE);
	return again;
}

/* Wait for connect-int. Returns false if the state has changed. */
static bool drbd_conn_stays_connecting(struct drbd_connection *conn)
{
	return !wait_event_idle_timeout(conn->res->st.wait,
					drbd_conn_cstate(conn) != DRBD_C_CONNECTING,
					READ_ONCE(conn->conf.connect_int) * HZ);
}

/* Returns true if the transport is connected. */
static bool drbd_conn_connect_transport(struct drbd_connection *conn)
{
	int rv = drbd_transport_connect(conn->transport);
	enum drbd_cstate next = DRBD_C_NETWORK_FAILURE;

	if (rv == -EADDRNOTAVAIL)
		drbd_warn(conn, "Configured local address not found, retrying every %u sec, err=%d\n",
			  READ_ONCE(conn->conf.connect_int), rv);
	/* There is no notification for a new address, so poll. */
	while (rv == -EADDRNOTAVAIL && drbd_conn_stays_connecting(conn))
		rv = drbd_transport_connect(conn->transport);
	switch (rv) {
	case 0:
		return true;
	case -ENOMEM:
	case -ENOBUFS:
	case -ENFILE:	/* no memory for the inode of a socket */
		drbd_warn(conn, "failed to connect: %d; retrying\n", rv);
		break;
	case -EAGAIN:
	case -EADDRNOTAVAIL:
		break;
	case -EDESTADDRREQ:
		drbd_err(conn, "no path\n");
		next = DRBD_C_DISCONNECTING;
		break;
	case -EADDRINUSE:
		/*
		 * We do not listen while connected, so the port may have been
		 * taken meanwhile. bind() also fails this way without memory.
		 */
		if (READ_ONCE(conn->connects)) {
			drbd_warn(conn, "local port is in use, retrying\n");
			drbd_conn_stays_connecting(conn);
			break;
		}
		fallthrough;
	default:
		drbd_err(conn, "failed to connect: %d\n", rv);
		next = DRBD_C_DISCONNECTING;
	}
	drbd_conn_lost(conn, next);
	return false;
}

/* Pause for 1 to 4 seconds, in case the peer drops every connection. */
static void drbd_reconnect_backoff(struct drbd_connection *conn,
				   unsigned int failures)
{
	wait_event_idle_timeout(conn->res->st.wait,
				drbd_conn_cstate(conn) != DRBD_C_UNCONNECTED,
				HZ << min(failures / 3, 2U));
}

static int drbd_receiver_thread(void *arg)
{
	/* Writeback may be waiting for this thread, even while it connects. */
	unsigned int noio = memalloc_noio_save();
	struct drbd_connection *conn = arg;
	struct drbd_peer_device *pd;
	unsigned int failures = 0;
	unsigned int connects;
	bool was_up, left;
	int rv;

	WRITE_ONCE(conn->receiver_pid, task_pid_nr(current));
	WRITE_ONCE(conn->handshakes, 0);
	drbd_for_each_peer_device(conn, pd)
		pd->notified = 0;
	mutex_lock(&conn->res->conf);
	drbd_cpus_apply(conn->res, current);
	mutex_unlock(&conn->res->conf);
	while (drbd_conn_set_cstate(conn, DRBD_C_CONNECTING) >=
	       DRBD_SS_SUCCESS) {
		spin_lock_irq(&conn->res->st.lock);
		drbd_transport_clear_abort(conn->transport);
		set_bit(DRBD_CONN_TRANSPORT_OPEN, &conn->flags);
		connects = conn->connects;
		spin_unlock_irq(&conn->res->st.lock);
		/* If the namespace exits after this, it waits for the bit. */
		if (drbd_netns_gone(conn)) {
			drbd_warn(conn, "network namespace is gone\n");
			drbd_conn_lost(conn, DRBD_C_DISCONNECTING);
		}
		if (drbd_conn_cstate(conn) != DRBD_C_CONNECTING)
			drbd_transport_abort(conn->transport);
		was_up = drbd_conn_connect_transport(conn);
		if (was_up) {
			rv = drbd_conn_negotiate(conn) ?:
			     drbd_conn_start_handshake(conn);
			if (rv)
				drbd_conn_lost(conn, drbd_errno_to_cstate(rv));
			else
				drbd_receive_loop(conn);
		}
		/*
		 * drbd_collect_revert_limits() should not count an outage. But
		 * its waits must end even if a slow disk costs every link.
		 */
		if (failures < MAX_WAIT_RESTARTS) {
			drbd_for_each_peer_device(conn, pd)
				pd->notified &= ~DRBD_HS_MAYBE_UNUSED;
		}
		left = drbd_conn_cstate(conn) == DRBD_C_TEAR_DOWN;
		drbd_conn_cleanup(conn);
		if (!drbd_conn_finish_disconnect(conn, was_up))
			break;
		if (was_up && READ_ONCE(conn->connects) == connects)
			failures++;
		else
			failures = 0;
		/* A peer that disconnected gracefully may be back at once. */
		if (!left)
			drbd_reconnect_backoff(conn, failures);
	}
	if (drbd_conn_cstate(conn) != DRBD_C_STANDALONE) {
		drbd_conn_cleanup(conn);
		drbd_conn_finish_disconnect(conn, false);
	}
	memalloc_noio_restore(noio);
	WRITE_ONCE(conn->receiver_pid, 0);
	complete_all(&conn->receiver_done);
	return 0;
}

/* Start the receiver of an Unconnected connection. Runs in the state worker. */
int drbd_receiver_start(struct drbd_connection *conn)
{
	struct task_struct *task;

	drbd_receiver_stop(conn);
	task = kthread_create(drbd_receiver_thread, conn, "drbd_r_%s_%d",
			      conn->res->name, conn->node_id);
	if (IS_ERR(task)) {
		drbd_conn_set_cstate(conn, DRBD_C_STANDALONE);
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
