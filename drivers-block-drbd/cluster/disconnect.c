// SPDX-License-Identifier: GPL-2.0-only
/*
 * Disconnecting at the request of the admin
 *
 * A graceful disconnect is a two-phase commit, which a peer that depends on
 * this node may refuse. A forced one is local.
 */

#include <linux/delay.h>
#include <linux/sched/signal.h>

#include "../io/io.h"
#include "../meta/meta.h"
#include "../net/net.h"
#include "../state/log.h"
#include "cluster.h"
#include "twopc_rules.h"

/*
 * Ask for it even if @disk is Inconsistent, as its resync may end before the
 * commit. If it does not, the state rules leave the disk Inconsistent.
 */
static bool drbd_must_outdate(const struct drbd_state_conn *sc,
			      enum drbd_disk disk)
{
	return disk > DRBD_D_OUTDATED ||
	       (disk == DRBD_D_INCONSISTENT && !drbd_state_conn_is_84(sc));
}

/*
 * With fencing or quorum, a graceful disconnect between a Primary and a
 * Secondary outdates the Secondary. If its disk has become UpToDate only after
 * our request, it may not have been asked to, and must not count as Outdated.
 */
static void drbd_disconnect_modify(struct drbd_resource *res,
				   struct drbd_local_change *own, bool apply)
{
	struct drbd_connection *conn = own->arg;
	struct drbd_state_vector *s = &res->st.s;
	int c = drbd_states_conn(&res->st, conn->node_id);
	bool asked = !apply || own->req.mask & DRBD_STATE_PDSK;
	struct drbd_state_conn *sc;
	unsigned int d;

	if (c < 0)
		return;
	sc = &s->conn[c];
	if (own->flags & DRBD_CHG_HARD) {
		drbd_outdate_on_leave(conn, c);
	} else if (sc->old.cstate == DRBD_C_CONNECTED &&
		   sc->old.peer_role != s->old.role &&
		   (sc->fencing != DRBD_FENCING_DONT_CARE || s->quorum_on)) {
		for (d = 0; d < s->ndev; d++) {
			struct drbd_state_pd *pd = drbd_state_pd(s, d, c);

			if (sc->old.peer_role == DRBD_ROLE_PRIMARY &&
			    drbd_must_outdate(sc, s->dev[d].new.disk))
				s->dev[d].new.disk = DRBD_D_OUTDATED;
			else if (s->old.role == DRBD_ROLE_PRIMARY && asked &&
				 drbd_must_outdate(sc, pd->new.disk))
				pd->new.disk = DRBD_D_OUTDATED;
		}
	}
	drbd_state_set_cstate(s, c, DRBD_C_DISCONNECTING);
}

static bool drbd_peer_stays_up_to_date(struct drbd_peer_device *pd)
{
	const struct drbd_state_pd *sp = pd ? drbd_pd_state(pd) : NULL;

	/* Right after a resize, our sync targets still show as UpToDate. */
	return sp && sp->old.disk == DRBD_D_UP_TO_DATE &&
	       !drbd_peer_is_sync_target(pd);
}

/*
 * Does @volume, or any with DRBD_NO_VOLUME, have an UpToDate disk here, but on
 * none of the peers?
 */
bool drbd_has_only_good_disk(struct drbd_resource *res, int volume)
{
	const struct drbd_state_vector *s = &res->st.s;
	unsigned int d;
	int node;

	lockdep_assert_held(&res->st.lock);

	for (d = 0; d < s->ndev; d++) {
		struct drbd_device *dev =
			xa_load(&res->devices, s->dev[d].volume);
		bool only = dev && s->dev[d].old.disk == DRBD_D_UP_TO_DATE &&
			    (volume == DRBD_NO_VOLUME || volume == dev->volume);

		for (node = 0; only && node < DRBD_NODES; node++)
			only = !drbd_peer_stays_up_to_date(drbd_device_peer(dev, node));
		if (only)
			return true;
	}
	return false;
}

/*
 * The disconnect in progress, if we have requested it or voted for it. With the
 * only good disk, a request is likely to be refused, and a crash meanwhile
 * would leave all disks Outdated. So it only counts once we have decided.
 */
static const struct drbd_twopc_msg *drbd_agreed_msg(struct drbd_resource *res)
{
	const struct drbd_twopc *tp = &res->cluster.tp;

	if (tp->state == DRBD_TWOPC_IDLE ||
	    !drbd_twopc_is_disconnect(&tp->msg) ||
	    (tp->msg.initiator != res->node_id && tp->answer != DRBD_TWOPC_YES))
		return NULL;
	guard(spinlock_irq)(&res->st.lock);
	if (tp->state == DRBD_TWOPC_PREPARING &&
	    drbd_has_only_good_disk(res, DRBD_NO_VOLUME))
		return NULL;
	return &tp->msg;
}

/* The peer from which @msg disconnects us as Outdated, or DRBD_NO_NODE */
static int drbd_outdating_peer(int me, const struct drbd_twopc_msg *msg)
{
	if (!msg || !drbd_twopc_is_disconnect(msg))
		return DRBD_NO_NODE;
	if (msg->initiator == me && msg->mask & DRBD_STATE_DISK)
		return msg->target;
	if (drbd_twopc_outdates(msg, me))
		return msg->initiator;
	return DRBD_NO_NODE;
}

/*
 * A Primary takes us for Outdated as soon as it commits a disconnect, and the
 * protocol does not let it wait until we have stored that. So store it before
 * we send our request or our consent, without changing the state. A call after
 * an abort undoes this. If the last disk is gone, the Primary has yet to get
 * that P_STATE, and nothing would keep us from a promotion after a restart.
 *
 * @granted_84 is a request of an 8.4 peer that we are about to grant, or NULL.
 */
void drbd_outdate_early(struct drbd_resource *res,
			const struct drbd_twopc_msg *granted_84)
{
	int peer = drbd_outdating_peer(res->node_id,
				       granted_84 ?: drbd_agreed_msg(res));
	bool leaving = peer != DRBD_NO_NODE, failed = false;
	bool attached = false, unstored = false;
	struct drbd_connection *conn;
	struct drbd_device *dev;
	enum drbd_disk disk;

	lockdep_assert_held(&res->cluster.mutex);

	if (leaving == res->cluster.leaving)
		return;
	scoped_guard(spinlock_irq, &res->st.lock)
		res->cluster.leaving = leaving;
	drbd_for_each_device(res, dev) {
		spin_lock_irq(&res->st.lock);
		disk = drbd_req_disk(dev);
		dev->md_dirty |= disk > DRBD_D_OUTDATED;
		spin_unlock_irq(&res->st.lock);
		attached |= disk >= DRBD_D_INCONSISTENT;
		if (leaving && disk >= DRBD_D_INCONSISTENT)
			failed |= drbd_md_store_outdated(dev) != 0;
		else if (leaving)
			unstored |= READ_ONCE(dev->md_up_to_date);
		else if (disk > DRBD_D_OUTDATED)
			drbd_md_sync(dev);
	}
	failed |= unstored && !attached;
	/* The Primary then knows that it cannot tell the state of our disks. */
	conn = failed ? drbd_connection_find(res, peer) : NULL;
	if (conn) {
		drbd_reconnect(conn, "cannot store the Outdated state");
		drbd_connection_put(conn);
	}
}

static int drbd_try_disconnect(struct drbd_connection *conn, bool force,
			       const char *cause, struct drbd_cmd *cmd)
{
	struct drbd_resource *res = conn->res;
	struct drbd_local_change own = {
		.modify = drbd_disconnect_modify,
		.arg = conn,
		.cause = cause,
		.flags = force ? DRBD_CHG_HARD : DRBD_CHG_IGN_OUTD,
	};
	struct drbd_change chg;
	enum drbd_rv rv;

	/* Skip res->change: its holder may be waiting for this very peer. */
	if (force) {
		set_bit(DRBD_CONN_FORCED, &conn->flags);
		drbd_change_begin(&chg, &res->st, own.flags);
		/* Without res->admin, its node id may have been reused. */
		if (READ_ONCE(conn->unregistered)) {
			drbd_change_cancel(&chg);
			return DRBD_SS_ALREADY_STANDALONE;
		}
		chg.cause = cause;
		drbd_disconnect_modify(res, &own, true);
		return drbd_change_end(&chg);
	}
	if (down_interruptible(&res->change))
		return DRBD_SS_INTERRUPTED;
	rv = drbd_change_cluster(res, &own);
	up(&res->change);
	/* drbd_conn_disconnect() retries in the other states. */
	if (rv < DRBD_SS_SUCCESS && drbd_conn_cstate(conn) == DRBD_C_CONNECTED)
		drbd_change_refused(res, &own, rv, cmd);
	return rv;
}

int drbd_conn_disconnect(struct drbd_connection *conn, bool force,
			 const char *cause, struct drbd_cmd *cmd)
{
	struct drbd_resource *res = conn->res;
	bool waited = false;
	int rv;

	for (;;) {
		rv = drbd_try_disconnect(conn, force, cause, cmd);
		switch (rv) {
		case DRBD_SS_CW_FAILED_BY_PEER:
		case DRBD_SS_NEED_CONNECTION:
		case DRBD_SS_IN_TRANSIENT_STATE:
			if (drbd_conn_cstate(conn) == DRBD_C_CONNECTED ||
			    signal_pending(current))
				return rv;
			if (drbd_conn_cstate(conn) == DRBD_C_STANDALONE)
				return DRBD_NO_ERROR;
			/* Let the connect or teardown in progress finish. */
			fsleep(10000);
			continue;
		case DRBD_SS_NO_UP_TO_DATE_DISK:
			if (waited ||
			    READ_ONCE(res->st.s.old.role) == DRBD_ROLE_PRIMARY) {
				drbd_openers_report(res, cmd);
				return rv;
			}
			/* The opener is most likely udev; give it a moment. */
			waited = true;
			wait_event_interruptible_timeout(res->st.wait,
							 !drbd_openers_any(res), HZ);
			continue;
		case DRBD_SS_ALREADY_STANDALONE:
			return DRBD_NO_ERROR;
		}
		if (rv < DRBD_SS_SUCCESS)
			return rv;
		/* "connect" needs StandAlone; 8.4 scripts run it right away. */
		wait_event_interruptible_timeout(res->st.wait,
						 drbd_conn_cstate(conn) == DRBD_C_STANDALONE,
						 drbd_resource_is_84(res) ? 30 * HZ : HZ);
		return DRBD_NO_ERROR;
	}
}

/*
 * Primary peers that may need this node, for quorum or as the only UpToDate
 * copy.
 */
static u64 drbd_dependent_primaries(struct drbd_resource *res)
{
	const struct drbd_state_vector *s = &res->st.s;
	unsigned int c;
	u64 nodes = 0;
	bool needed;

	guard(spinlock_irq)(&res->st.lock);
	needed = s->quorum_on || drbd_has_only_good_disk(res, DRBD_NO_VOLUME);
	for (c = 0; needed && c < s->nconn; c++) {
		if (s->conn[c].old.peer_role == DRBD_ROLE_PRIMARY)
			nodes |= drbd_node_mask(s->conn[c].node_id);
	}
	return nodes;
}

/* Reconnect the peers in @left, and wait for those in @connected. */
static void drbd_down_undo_disconnects(struct drbd_cmd *cmd,
				       struct drbd_resource *res, u64 left,
				       u64 connected)
{
	struct drbd_connection *conn;
	struct drbd_change chg;
	long timeout;

	drbd_for_each_connection(res, conn) {
		timeout = READ_ONCE(conn->conf.timeout) * HZ / 10;
		if (!(left & drbd_node_mask(conn->node_id)))
			continue;
		/*
		 * The receiver may still be cleaning up, or run a helper. After
		 * a signal, only wait for a limited time.
		 */
		wait_event_interruptible(res->st.wait,
					 drbd_conn_cstate(conn) == DRBD_C_STANDALONE);
		wait_event_timeout(res->st.wait,
				   drbd_conn_cstate(conn) == DRBD_C_STANDALONE,
				   timeout);
		drbd_states_flush(&res->st);
		drbd_change_begin(&chg, &res->st, DRBD_CHG_LOCAL_ONLY);
		chg.cause = "down-failed";
		drbd_state_set_cstate(&res->st.s,
				      drbd_states_conn(&res->st, conn->node_id),
				      DRBD_C_UNCONNECTED);
		if (drbd_change_end(&chg) < DRBD_SS_SUCCESS) {
			drbd_warn(conn, "stays disconnected after a failed down\n");
			drbd_cmd_text(cmd, "node %d stays disconnected",
				      conn->node_id);
		}
	}
	drbd_for_each_connection(res, conn) {
		timeout = READ_ONCE(conn->conf.connect_int) * HZ;
		if (left & connected & drbd_node_mask(conn->node_id))
			wait_event_interruptible_timeout(res->st.wait,
							 drbd_conn_cstate(conn) == DRBD_C_CONNECTED,
							 timeout);
	}
}

/*
 * Disconnect from all peers or from none. The protocol can only ask one peer at
 * a time, so ask those that are likely to refuse first. A later refusal
 * requires a reconnect.
 */
int drbd_down_disconnect_all(struct drbd_cmd *cmd, struct drbd_resource *res)
{
	u64 first = drbd_dependent_primaries(res);
	const u64 passes[] = { first, ~first };
	u64 connected = 0;
	u64 left = 0;
	struct drbd_connection *conn;
	unsigned int i;
	int rv;

	for (i = 0; i < ARRAY_SIZE(passes); i++) {
		drbd_for_each_connection(res, conn) {
			enum drbd_cstate before = drbd_conn_cstate(conn);
			u64 node = drbd_node_mask(conn->node_id);

			if (!(passes[i] & node) ||
			    before <= DRBD_C_DISCONNECTING)
				continue;
			rv = drbd_conn_disconnect(conn, false, "down", cmd);
			if (rv != DRBD_NO_ERROR) {
				drbd_connection_put(conn);
				drbd_down_undo_disconnects(cmd, res, left,
							   connected);
				return rv;
			}
			left |= node;
			if (before == DRBD_C_CONNECTED)
				connected |= node;
		}
	}
	return DRBD_NO_ERROR;
}
