// SPDX-License-Identifier: GPL-2.0-only
/*
 * Reconciliation after the loss of a Primary
 *
 * The surviving nodes have the same current UUID, but each may have received a
 * different part of the last writes. They exchange their dagtags in
 * P_PEER_DAGTAG, and the node that is behind resyncs from the other.
 */

#include <linux/slab.h>

#include "../core/state_predicates.h"
#include "../core/uuid_source.h"
#include "../core/uuid_tell.h"
#include "handshake.h"
#include "packets.h"
#include "receiver.h"
#include "survivors.h"
#include "volume.h"

/* Returns true if the peer has a disk to reconcile with. */
static bool notify_volume(struct drbd_peer_device *pd, int lost, bool is_answer)
{
	struct drbd_resource *res = pd->dev->res;
	int node = pd->conn->node_id;
	struct drbd_uuid_env env;
	u64 current_uuid, weak;
	bool owed;

	spin_lock_irq(&res->st.lock);
	drbd_volume_uuid_env(pd->dev, &env);
	owed = drbd_survivors_owed(&env, lost) & drbd_node_mask(node);
	weak = drbd_uuid_weak_nodes(&env, res->node_id);
	current_uuid = pd->dev->uuids.current_uuid;
	/* We don't compare during a resync; nor must the peer afterwards. */
	if (is_answer)
		owed &= env.peer[node].repl == DRBD_R_ESTABLISHED;
	else if (owed)
		drbd_states_pd(&res->st, node, pd->dev->volume)->old.reconcile_owed = true;
	spin_unlock_irq(&res->st.lock);
	if (owed)
		drbd_send_current_uuid(pd, current_uuid, weak);
	return owed;
}

static void notify(struct drbd_connection *conn, struct drbd_connection *lost, bool is_answer)
{
	struct drbd_peer_device *pd;
	bool told = false;

	drbd_for_each_peer_device(conn, pd)
		told |= notify_volume(pd, lost->node_id, is_answer);
	if (told)
		drbd_send_peer_dagtag(conn, lost->node_id, READ_ONCE(lost->in.dagtag.last));
}

/* Returns true if disks were waiting for this notification. */
static bool notify_survivors(struct drbd_connection *lost)
{
	struct drbd_resource *res = lost->res;
	struct drbd_state_conn *sc;
	struct drbd_connection *conn;
	int c;

	spin_lock_irq(&res->st.lock);
	c = drbd_states_conn(&res->st, lost->node_id);
	sc = c < 0 ? NULL : &res->st.s.conn[c];
	if (!sc || !sc->old.lost_primary_notice) {
		spin_unlock_irq(&res->st.lock);
		return false;
	}
	spin_unlock_irq(&res->st.lock);

	drbd_for_each_connection(res, conn) {
		if (conn != lost)
			notify(conn, lost, false);
	}
	spin_lock_irq(&res->st.lock);
	c = drbd_states_conn(&res->st, lost->node_id);
	if (c >= 0)
		res->st.s.conn[c].old.lost_primary_notice = false;
	spin_unlock_irq(&res->st.lock);
	wake_up_all(&res->st.wait);
	return true;
}

/*
 * Stop waiting for reconciliation with a lost peer. If that, or @released, ends
 * the wait, let Consistent disks try to become UpToDate.
 */
static void settle_debts(struct drbd_connection *conn, bool released)
{
	struct drbd_resource *res = conn->res;
	struct drbd_state *s = &res->st.s;
	unsigned int d;
	int c;

	spin_lock_irq(&res->st.lock);
	c = drbd_states_conn(&res->st, conn->node_id);
	for (d = 0; c >= 0 && d < s->ndev; d++) {
		struct drbd_state_pd *pd = drbd_state_pd(s, d, c);

		released |= pd->old.reconcile_owed || pd->old.reconcile_running;
		pd->old.reconcile_owed = false;
		pd->old.reconcile_running = false;
		pd->predecessor_armed = false;
	}
	drbd_state_begin(s);
	for (d = 0; released && !drbd_state_hold_active(s) && d < s->ndev; d++) {
		if (s->dev[d].old.disk == DRBD_D_CONSISTENT)
			drbd_cluster_lost_peer(res);
	}
	spin_unlock_irq(&res->st.lock);
}

/*
 * Called by the receiver of a lost peer, which may have been a Primary or a
 * survivor, once all its writes are accounted for.
 */
void drbd_survivors_lost(struct drbd_connection *lost)
{
	settle_debts(lost, notify_survivors(lost));
}

/* Returns false if the volume is not connected. */
static bool compare_volume(struct drbd_peer_device *pd, struct drbd_handshake *h,
			   struct drbd_volume_compare *vc)
{
	struct drbd_states *st = &pd->dev->res->st;
	struct drbd_state_pd *sp = drbd_states_pd(st, pd->conn->node_id, pd->dev->volume);

	if (!sp || sp->old.repl < DRBD_R_ESTABLISHED || !pd->uuids_valid)
		return false;
	*vc = (struct drbd_volume_compare) {
		.strategy = drbd_handshake_strategy(pd, h), .repl = sp->old.repl,
		/* Both sides must come to the same result. */
		.disk = min(st->s.dev[drbd_states_dev(st, pd->dev->volume)].old.disk, sp->old.disk),
	};
	return true;
}

/*
 * Compute one result for all volumes, as the peer does. If one volume prevents
 * reconciliation, the others are marked to be compared once both of their disks
 * are UpToDate again.
 */
static enum drbd_survivor compare_volumes(struct drbd_connection *conn, struct drbd_handshake *h,
					  s64 offset)
{
	enum drbd_survivor what = DRBD_SURVIVOR_END;
	struct drbd_volume_compare vc[2];
	struct drbd_peer_device *pd;
	unsigned long i;
	int n = 0;

	xa_for_each(&conn->peer_devices, i, pd) {
		if (!compare_volume(pd, h, &vc[n]))
			continue;
		pd->unreconciled = drbd_survivor_compare(&vc[n], 1, offset) != DRBD_SURVIVOR_END;
		if (!n || what != DRBD_SURVIVOR_END)
			what = drbd_survivor_compare(vc, n + 1, offset);
		n = 1;
	}
	return what;
}

/* The peer has the writes of @lost up to @dagtag. */
static void reconcile(struct drbd_connection *conn, struct drbd_connection *lost, u64 dagtag)
{
	const struct drbd_handshake_result clear = { .bitmap = { .op = DRBD_BITMAP_CLEAR } };
	struct drbd_states *st = &conn->res->st;
	struct drbd_peer_device *pd;
	enum drbd_survivor what;
	struct drbd_state_pd *sp;
	struct drbd_handshake *h;
	struct drbd_change chg;
	unsigned long i;

	h = kmalloc_obj(*h, GFP_NOIO | __GFP_NOFAIL);
	drbd_change_begin(&chg, st, DRBD_CHG_LOCAL_ONLY);
	chg.cause = "reconcile";
	what = compare_volumes(conn, h, lost->in.dagtag.last - dagtag);
	if (what == DRBD_SURVIVOR_TARGET) {
		conn->survivor.lost = lost->node_id;
		conn->survivor.dagtag = dagtag;
	}
	xa_for_each(&conn->peer_devices, i, pd) {
		sp = drbd_states_pd(st, conn->node_id, pd->dev->volume);
		if (!sp)
			continue;
		sp->old.reconcile_owed = false;
		sp->new.reconcile_owed = false;
		if (what == DRBD_SURVIVOR_END || sp->old.repl != DRBD_R_ESTABLISHED)
			continue;
		pd->unreconciled = false;
		if (what == DRBD_SURVIVOR_CLEAR)
			continue;
		pd->catches_up |= what == DRBD_SURVIVOR_TARGET;
		sp->new.repl = what == DRBD_SURVIVOR_SOURCE ? DRBD_R_WF_BITMAP_S :
							      DRBD_R_WF_BITMAP_T;
		sp->new.reconcile_running = true;
	}
	drbd_change_end(&chg);
	kfree(h);
	if (what != DRBD_SURVIVOR_CLEAR)
		return;
	drbd_for_each_peer_device(conn, pd) {
		if (READ_ONCE(pd->uuids_valid))
			drbd_volume_apply_handshake(pd, &clear);
	}
}

/* Let Consistent disks become UpToDate if no reconciliation is pending. */
static void confirm(struct drbd_resource *res)
{
	struct drbd_states *st = &res->st;
	unsigned int d;

	spin_lock_irq(&st->lock);
	drbd_state_begin(&st->s);
	for (d = 0; d < st->s.ndev; d++) {
		if (st->s.dev[d].old.disk == DRBD_D_CONSISTENT && !drbd_state_hold_active(&st->s))
			drbd_cluster_lost_peer(res);
	}
	spin_unlock_irq(&st->lock);
}

enum whereabouts { STILL_THERE, GOES, GONE };

static enum whereabouts look_for(struct drbd_states *st, int node)
{
	enum whereabouts where = GONE;
	int c;

	spin_lock_irq(&st->lock);
	c = drbd_states_conn(st, node);
	if (c >= 0 && st->s.conn[c].old.cstate == DRBD_C_CONNECTED)
		where = STILL_THERE;
	else if (c >= 0 && (st->s.conn[c].old.lost_primary_notice ||
			    (st->s.conn[c].old.cstate >= DRBD_C_TIMEOUT &&
			     st->s.conn[c].old.cstate <= DRBD_C_TEAR_DOWN)))
		where = GOES;
	spin_unlock_irq(&st->lock);
	return where;
}

/*
 * Have we also lost the node that @teller has lost? Ping it to be sure: if only
 * one of two survivors thought so, it would wait for the other forever. Then
 * wait for the cleanup, which accounts for that node's writes.
 */
static bool is_gone(struct drbd_connection *lost, struct drbd_connection *teller)
{
	struct drbd_states *st = &lost->res->st;

	return drbd_ping_peer(lost) &&
	       !wait_event_interruptible(st->wait, look_for(st, lost->node_id) != GOES ||
					 look_for(st, teller->node_id) != STILL_THERE) &&
	       look_for(st, lost->node_id) == GONE;
}

/* The peer ignored our notice while it still had the Primary; repeat it. */
static void answer(struct drbd_connection *conn, struct drbd_connection *lost)
{
	u64 node = drbd_node_mask(lost->node_id);
	bool first;

	spin_lock_irq(&conn->res->st.lock);
	first = !(conn->survivor.answered & node);
	conn->survivor.answered |= node;
	spin_unlock_irq(&conn->res->st.lock);
	if (first)
		notify(conn, lost, true);
}

static void hear_of_lost(struct drbd_connection *conn, struct drbd_connection *from, u64 dagtag)
{
	struct drbd_states *st = &conn->res->st;
	u64 own = READ_ONCE(from->in.dagtag.last);
	struct drbd_peer_device *pd;
	unsigned long i;

	spin_lock_irq(&st->lock);
	xa_for_each(&conn->peer_devices, i, pd) {
		pd->lost.received = true;
		pd->lost.received_node = from->node_id;
		pd->lost.offset_known = own;
		pd->lost.offset = own - dagtag;
	}
	spin_unlock_irq(&st->lock);
}

/*
 * Handle P_PEER_DAGTAG: the peer has lost the Primary @lost, and has its writes
 * up to @dagtag.
 */
int drbd_got_peer_dagtag(struct drbd_connection *conn, int lost, u64 dagtag)
{
	struct drbd_connection *from;
	bool connecting;

	if (!drbd_handshake_listens(conn, &connecting))
		return 0;
	from = drbd_connection_find(conn->res, lost);
	if (!from || from == conn)
		goto out;
	if (connecting) {
		hear_of_lost(conn, from, dagtag);
	} else if (is_gone(from, conn)) {
		answer(conn, from);
		reconcile(conn, from, dagtag);
		confirm(conn->res);
	}
out:
	if (from)
		drbd_connection_put(from);
	return 0;
}

/*
 * After a reconciliation resync, we have the lost Primary's writes as far as
 * the source did. Record that, so as not to fall back to a third survivor's.
 */
void drbd_survivor_synced(struct drbd_peer_device *pd)
{
	struct drbd_connection *conn = pd->conn, *lost;
	struct drbd_states *st = &conn->res->st;
	int c = drbd_states_conn(st, conn->survivor.lost);
	struct drbd_peer_device *other;
	unsigned long i;

	lockdep_assert_held(&pd->dev->res->st.lock);

	if (!pd->catches_up)
		return;
	pd->catches_up = false;
	xa_for_each(&conn->peer_devices, i, other) {
		if (other->catches_up)
			return;
	}
	lost = xa_load(&conn->res->connections, conn->survivor.lost);
	if (lost && c >= 0 && st->s.conn[c].old.cstate != DRBD_C_CONNECTED)
		WRITE_ONCE(lost->in.dagtag.last, conn->survivor.dagtag);
}
