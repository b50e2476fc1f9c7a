// SPDX-License-Identifier: GPL-2.0-only
/*
 * Reconciliation after the loss of a Primary
 *
 * The surviving nodes have the same current UUID, but each may have received a
 * different part of the last writes. They exchange their dagtags in
 * P_PEER_DAGTAG, and the node that is behind resyncs from the other.
 */

#include <linux/sched/signal.h>
#include <linux/slab.h>

#include "../io/epoch_rules.h"
#include "../io/io.h"
#include "../meta/meta.h"
#include "../meta/uuid_rules.h"
#include "../net/net.h"
#include "../resync/exchange_rules.h"
#include "../resync/resync.h"
#include "../state/vector_rules.h"
#include "cluster.h"
#include "handshake_rules.h"

/* An Inconsistent peer can only be a source once its resync has finished. */
static bool drbd_reconcile_may_be_source(struct drbd_peer_device *pd,
					 const struct drbd_uuid_peer *peer)
{
	if (peer->disk == DRBD_D_INCONSISTENT)
		return peer->repl != DRBD_R_ESTABLISHED || pd->state.aftr_isp;
	return peer->disk != DRBD_D_OUTDATED;
}

/* Send P_CURRENT_UUID and return true if the peer has a disk to reconcile. */
static bool drbd_reconcile_notify_volume(struct drbd_peer_device *pd,
					 bool is_reply)
{
	struct drbd_resource *res = pd->dev->res;
	int node = pd->conn->node_id;
	const struct drbd_uuid_slot *slot = &pd->dev->uuids.slots[node];
	struct drbd_uuid_env env;
	struct drbd_state_pd *sp;
	u64 current_uuid, weak;
	bool owed, pass_on;

	spin_lock_irq(&res->st.lock);
	sp = drbd_pd_state(pd);
	drbd_volume_uuid_env(pd->dev, &env);
	owed = env.disk >= DRBD_D_INCONSISTENT &&
	       drbd_uuid_connected(&env.peer[node]) &&
	       env.peer[node].disk >= DRBD_D_INCONSISTENT;
	weak = drbd_uuid_weak_nodes(&env, res->node_id);
	current_uuid = pd->dev->uuids.current_uuid;
	/*
	 * Don't reply during a resync: we start no reconciliation then, but the
	 * peer would if the reply arrives after the end. Don't wait for a
	 * peer that cannot be a source: it may not have lost that Primary.
	 */
	if (is_reply)
		owed &= env.peer[node].repl == DRBD_R_ESTABLISHED;
	else if (owed && drbd_reconcile_may_be_source(pd, &env.peer[node]))
		sp->old.reconcile_owed = true;
	/*
	 * The last UUID of the lost node may not have reached the peer. If
	 * there is or was another Primary, no comparison makes up for that.
	 */
	pass_on = (env.role == DRBD_ROLE_PRIMARY ||
		   env.peer[node].role == DRBD_ROLE_PRIMARY ||
		   drbd_multi_primary(res)) &&
		  !pd->dev->generating && env.disk == DRBD_D_UP_TO_DATE &&
		  !slot->uuid && slot->confirmed;
	spin_unlock_irq(&res->st.lock);
	if (owed && pass_on && !is_reply) {
		drbd_send_uuids(pd, DRBD_UUID_FLAG_NEW_DATAGEN);
		/* The weak nodes in that would pass for our Primaries. */
		if (env.role != DRBD_ROLE_PRIMARY)
			drbd_send_uuids(pd, 0);
	}
	if (!owed)
		return false;
	/* Older UUIDs must not follow newer ones. */
	guard(mutex)(&pd->state_mutex);
	scoped_guard(spinlock_irq, &res->st.lock) {
		if (!drbd_uuid_equal(pd->dev->uuids.current_uuid, current_uuid))
			return true;
	}
	drbd_send_current_uuid(pd, current_uuid, weak);
	return true;
}

/*
 * How far we have the writes of @lost. It may have restarted and left again
 * while we waited for the P_PEER_DAGTAG of @conn, which goes by what we sent.
 */
static u64 drbd_reconcile_dagtag(struct drbd_connection *conn,
				 struct drbd_connection *lost)
{
	if (!lost->in.dagtag.last &&
	    conn->reconcile.awaited & drbd_node_mask(lost->node_id))
		return lost->reconcile.announced;
	return lost->in.dagtag.last;
}

static void drbd_reconcile_notify_peer(struct drbd_connection *conn,
				       struct drbd_connection *lost,
				       bool is_reply)
{
	struct drbd_peer_device *pd;
	bool told = false;
	u64 dagtag;

	drbd_for_each_peer_device(conn, pd)
		told |= drbd_reconcile_notify_volume(pd, is_reply);
	if (!told)
		return;
	scoped_guard(spinlock_irq, &conn->res->st.lock) {
		if (!is_reply) {
			lost->reconcile.announced = lost->in.dagtag.last;
			conn->reconcile.awaited |= drbd_node_mask(lost->node_id);
		}
		dagtag = drbd_reconcile_dagtag(conn, lost);
	}
	drbd_send_peer_dagtag(conn, lost->node_id, dagtag);
}

/* Returns true if disks were waiting for this notification. */
static bool drbd_reconcile_notify_peers(struct drbd_connection *lost)
{
	struct drbd_resource *res = lost->res;
	struct drbd_connection *conn;
	bool due;
	int c;

	spin_lock_irq(&res->st.lock);
	c = drbd_states_conn(&res->st, lost->node_id);
	due = c >= 0 && res->st.s.conn[c].old.lost_primary_notice;
	spin_unlock_irq(&res->st.lock);
	if (!due)
		return false;

	drbd_for_each_connection(res, conn) {
		if (conn != lost)
			drbd_reconcile_notify_peer(conn, lost, false);
	}
	spin_lock_irq(&res->st.lock);
	c = drbd_states_conn(&res->st, lost->node_id);
	if (c >= 0)
		res->st.s.conn[c].old.lost_primary_notice = false;
	spin_unlock_irq(&res->st.lock);
	wake_up_all(&res->st.wait);
	return true;
}

/* Let Consistent disks become UpToDate if no reconciliation is pending. */
static void drbd_reconcile_check_done(struct drbd_resource *res)
{
	struct drbd_state_vector *s = &res->st.s;
	unsigned int d;

	lockdep_assert_held(&res->st.lock);

	drbd_state_begin(s);
	for (d = 0; d < s->ndev; d++) {
		if (s->dev[d].old.disk == DRBD_D_CONSISTENT &&
		    !drbd_state_hold_active(s))
			drbd_cluster_queue_empty_twopc(res);
	}
}

/*
 * Called by the receiver of a lost peer, which may have been a Primary or a
 * node to reconcile with, once all its writes are accounted for. If that ends
 * the wait, Consistent disks may try to become UpToDate.
 */
void drbd_reconcile_peer_lost(struct drbd_connection *conn)
{
	bool released = drbd_reconcile_notify_peers(conn);
	struct drbd_resource *res = conn->res;
	struct drbd_state_vector *s = &res->st.s;
	unsigned int d;
	int c;

	spin_lock_irq(&res->st.lock);
	conn->reconcile.awaited = 0;
	c = drbd_states_conn(&res->st, conn->node_id);
	for (d = 0; c >= 0 && d < s->ndev; d++) {
		struct drbd_state_pd *pd = drbd_state_pd(s, d, c);

		released |= pd->old.reconcile_owed || pd->old.reconcile_running;
		pd->old.reconcile_owed = false;
		pd->old.reconcile_running = false;
		pd->predecessor_armed = false;
	}
	if (released)
		drbd_reconcile_check_done(res);
	spin_unlock_irq(&res->st.lock);
}

/* Would our lost Primary, back from a crash, be the source by disk states? */
static bool drbd_crashed_primary_wins(struct drbd_peer_device *pd)
{
	struct drbd_states *st = &pd->dev->res->st;
	int c = drbd_states_conn(st, pd->conn->node_id);

	return c >= 0 && st->s.conn[c].old.was_primary &&
	       pd->hs.d.rule == DRBD_RULE_LOST_QUORUM &&
	       pd->told_disk == DRBD_D_CONSISTENT &&
	       pd->state.disk == DRBD_D_UP_TO_DATE &&
	       pd->state.role == DRBD_ROLE_SECONDARY &&
	       pd->uuids.flags & DRBD_UUID_FLAG_CRASHED_PRIMARY &&
	       pd->uuids.flags & DRBD_UUID_FLAG_STABLE;
}

/*
 * A crashed Primary may have lost completed writes with its cache. It attaches
 * as UpToDate, while we are Consistent until the empty transaction has ended,
 * which a slow third node can delay. Returns true if the connect has to wait
 * for that. A P_PEER_DAGTAG may never come once the Primary is back, so stop
 * waiting for those, as the connect would; see stage_reconciliation(). Nor wait
 * for a resync from us to start: a helper or the target's disk may hang.
 */
bool drbd_survivor_waits(struct drbd_peer_device *pd)
{
	struct drbd_resource *res = pd->dev->res;
	struct drbd_state_vector *s = &res->st.s;
	bool released = false;
	unsigned int i;

	lockdep_assert_held(&res->st.lock);

	if (!drbd_crashed_primary_wins(pd))
		return false;
	for (i = 0; i < s->ndev * s->nconn; i++) {
		struct drbd_pd_vals *old = &s->pd[i].old;

		released |= old->reconcile_owed;
		old->reconcile_owed = false;
		if (old->repl == DRBD_R_WF_BITMAP_S) {
			released |= old->reconcile_running;
			old->reconcile_running = false;
		}
	}
	if (released)
		drbd_reconcile_check_done(res);
	return res->cluster.empty_due || res->cluster.empty_running ||
	       drbd_req_disk(pd->dev) == DRBD_D_UP_TO_DATE;
}

/* Returns false if the volume is not connected. */
static bool drbd_reconcile_compare_volume(struct drbd_peer_device *pd,
					  struct drbd_handshake *h,
					  struct drbd_volume_compare *vc)
{
	struct drbd_states *st = &pd->dev->res->st;
	struct drbd_state_pd *sp = drbd_pd_state(pd);
	int d = drbd_states_dev(st, pd->dev->volume);

	if (!sp || sp->old.repl < DRBD_R_ESTABLISHED || !pd->uuids_valid)
		return false;
	*vc = (struct drbd_volume_compare) {
		.strategy = drbd_handshake_strategy(pd, h),
		.repl = sp->old.repl,
		/* Both sides must come to the same result. */
		.disk = min(st->s.dev[d].old.disk, sp->old.disk),
	};
	return true;
}

/*
 * Compute one result for all volumes, as the peer does. If one volume prevents
 * reconciliation, the others are marked to be compared once both of their disks
 * are UpToDate again. Only the node that is ahead does that: all have bits, and
 * if all claimed newer data, they could resync in a cycle.
 */
static enum drbd_reconcile_dir
drbd_reconcile_compare(struct drbd_connection *conn, struct drbd_handshake *h,
		       s64 offset)
{
	enum drbd_reconcile_dir what = DRBD_RECONCILE_NONE;
	struct drbd_volume_compare vc[2]; /* the first and the current volume */
	struct drbd_peer_device *pd;
	unsigned long i;
	int n = 0;

	xa_for_each(&conn->peer_devices, i, pd) {
		if (!drbd_reconcile_compare_volume(pd, h, &vc[n]))
			continue;
		pd->unreconciled =
			drbd_reconcile_direction(&vc[n], 1, offset) ==
			DRBD_RECONCILE_SOURCE;
		if (!n || what != DRBD_RECONCILE_NONE)
			what = drbd_reconcile_direction(vc, n + 1, offset);
		/* Have a verify stop early if it is in the way, and compare then. */
		if (offset && drbd_repl_is_verify(vc[n].repl)) {
			pd->resync.verify.yield = true;
			pd->unreconciled = offset > 0;
		}
		n = 1;
	}
	return what;
}

/* Could the peer of @conn read from a disk that we have yet to reconcile? */
static bool drbd_reconcile_pending_for(struct drbd_connection *conn)
{
	struct drbd_states *st = &conn->res->st;
	struct drbd_peer_device *reader, *pd;
	const struct drbd_state_pd *sp;
	unsigned long volume;
	int node;

	guard(spinlock_irq)(&st->lock);
	xa_for_each(&conn->peer_devices, volume, reader) {
		sp = drbd_pd_state(reader);
		if (!sp || sp->old.disk >= DRBD_D_CONSISTENT)
			continue;
		for (node = 0; node < DRBD_NODES; node++) {
			pd = drbd_device_peer(reader->dev, node);
			sp = pd ? drbd_pd_state(pd) : NULL;
			if (sp && (pd->unreconciled || pd->reconciles_late) &&
			    sp->old.disk >= DRBD_D_CONSISTENT &&
			    drbd_oos_from_writes(pd->dev, node))
				return true;
		}
	}
	return false;
}

/*
 * While a reconciliation is put off, the disk that is behind is UpToDate, and a
 * Primary without a good disk would read blocks there that are about to change.
 * Delay our vote until that disk is Outdated. Give up after a second, as a
 * verify that DRBD 9.3 has started does not stop early.
 */
void drbd_reconcile_delay_promotion(struct drbd_connection *conn)
{
	wait_event_interruptible_timeout(conn->res->st.wait,
					 !drbd_reconcile_pending_for(conn), HZ);
}

/* May the peer differ from our UpToDate disk, and still pass for good? */
static bool drbd_recheck_pending(struct drbd_peer_device *pd)
{
	const struct drbd_state_pd *sp = drbd_pd_state(pd);

	if (!sp || pd->conn->link.version < DRBD_PROTO_KEEP_BITS)
		return false;
	if (sp->old.repl == DRBD_R_WF_BITMAP_S)
		return sp->old.disk >= DRBD_D_CONSISTENT;
	return drbd_recheck_allowed(pd) &&
	       (pd->uuids.dirty_bits ||
		drbd_volume_out_of_sync(pd->dev, pd->conn->node_id));
}

static bool drbd_any_recheck_pending(struct drbd_resource *res)
{
	struct drbd_connection *conn;
	struct drbd_peer_device *pd;
	unsigned long node, volume;

	guard(spinlock_irq)(&res->st.lock);
	if (drbd_state_peer_is_primary(&res->st.s))
		return false;
	xa_for_each(&res->connections, node, conn) {
		xa_for_each(&conn->peer_devices, volume, pd) {
			if (drbd_recheck_pending(pd))
				return true;
		}
	}
	return false;
}

/*
 * Nothing on disk says that the data of a new Primary prevails in blocks that
 * are marked between it and an UpToDate peer. If it loses its role or its disk
 * before their recheck, what its applications have read can change. So hold
 * those off until the blocks are found equal, or the peer is Outdated. Give up
 * after a second, as there may be gigabytes to compare.
 */
void drbd_reconcile_wait_recheck(struct drbd_resource *res)
{
	unsigned long end = jiffies + HZ;

	while (drbd_any_recheck_pending(res) && time_before(jiffies, end) &&
	       !signal_pending(current))
		/* Bits are cleared without a state change, so poll. */
		schedule_timeout_interruptible(HZ / 100);
}

/*
 * A connect gives @node the dagtag of @writer, but not the writes that it has
 * missed. Don't rely on that until a write after @dagtag has reached @node.
 */
void drbd_reconcile_note_gap(struct drbd_connection *writer, int node,
			     u64 dagtag)
{
	lockdep_assert_held(&writer->res->st.lock);

	writer->res->skipped[writer->node_id] |= drbd_node_mask(node);
	if (drbd_dagtag_newer_or_equal(dagtag, writer->reconcile.skipped_at))
		writer->reconcile.skipped_at = dagtag;
}

/*
 * The dagtags of @lost say nothing about the writes of another Primary. Have
 * those set bits for @pd, or may they do so while the bitmap is being cleared?
 */
static bool drbd_reconcile_other_writer(struct drbd_peer_device *pd,
					struct drbd_connection *lost)
{
	struct drbd_device *dev = pd->dev;
	int slot = dev->uuids.slots[pd->conn->node_id].bitmap_index;
	struct drbd_connection *conn;
	unsigned long node;

	lockdep_assert_held(&dev->res->st.lock);

	scoped_guard(spinlock, &dev->bm_lock) {
		if (drbd_bm_written_by_others(&dev->bm, lost->node_id) &
		    drbd_bm_slot_mask(slot))
			return true;
	}
	if (!drbd_multi_primary(dev->res))
		return false;
	xa_for_each(&dev->res->connections, node, conn) {
		if (conn->in.writes)
			return true;
	}
	return drbd_state_peer_is_primary(&dev->res->st.s);
}

/* The peer has the writes of @lost up to @dagtag. */
static void drbd_reconcile_start(struct drbd_connection *conn,
				 struct drbd_connection *lost, u64 dagtag)
{
	const struct drbd_handshake_result clear = {
		.bitmap.op = DRBD_BITMAP_CLEAR,
	};
	u64 peer = drbd_node_mask(conn->node_id);
	struct drbd_states *st = &conn->res->st;
	struct drbd_peer_device *pd;
	enum drbd_reconcile_dir what;
	struct drbd_state_pd *sp;
	struct drbd_handshake *h;
	struct drbd_change chg;
	unsigned long i;

	h = kmalloc_obj(*h, GFP_NOIO | __GFP_NOFAIL);
	drbd_change_begin(&chg, st, DRBD_CHG_LOCAL_ONLY);
	chg.cause = "reconcile";
	what = drbd_reconcile_compare(conn, h,
				      drbd_reconcile_dagtag(conn, lost) - dagtag);
	conn->reconcile.awaited &= ~drbd_node_mask(lost->node_id);
	if (what == DRBD_RECONCILE_TARGET) {
		conn->reconcile.lost = lost->node_id;
		conn->reconcile.dagtag = dagtag;
	}
	xa_for_each(&conn->peer_devices, i, pd) {
		sp = drbd_pd_state(pd);
		if (!sp)
			continue;
		sp->old.reconcile_owed = false;
		sp->new.reconcile_owed = false;
		if (what == DRBD_RECONCILE_NONE ||
		    sp->old.repl != DRBD_R_ESTABLISHED)
			continue;
		pd->unreconciled = false;
		if (what == DRBD_RECONCILE_CLEAR) {
			/*
			 * Keep the bits if the peer may have skipped writes, or
			 * if they may be for those of another Primary.
			 */
			if (conn->res->skipped[lost->node_id] & peer ||
			    drbd_reconcile_other_writer(pd, lost))
				pd->dev->synced |= peer;
			continue;
		}
		pd->catches_up |= what == DRBD_RECONCILE_TARGET;
		sp->new.repl = what == DRBD_RECONCILE_SOURCE ?
			       DRBD_R_WF_BITMAP_S : DRBD_R_WF_BITMAP_T;
		sp->new.reconcile_running = true;
	}
	if (what != DRBD_RECONCILE_NONE)
		conn->res->skipped[lost->node_id] &= ~peer;
	drbd_change_end(&chg);
	kfree(h);
	if (what != DRBD_RECONCILE_CLEAR ||
	    READ_ONCE(st->s.old.role) == DRBD_ROLE_PRIMARY)
		return;
	drbd_for_each_peer_device(conn, pd) {
		/*
		 * Equal dagtags don't rule out older differences, such as
		 * between this peer and a later source of our resync.
		 */
		if (READ_ONCE(pd->uuids_valid) &&
		    drbd_peer_repl(pd) == DRBD_R_ESTABLISHED &&
		    !(READ_ONCE(pd->dev->synced) & peer) &&
		    !(READ_ONCE(pd->dev->sources) & peer)) {
			drbd_bm_apply_handshake(pd, &clear);
			drbd_report_bits_cleared(pd);
		}
	}
}

enum node_status { NODE_CONNECTED, NODE_LEAVING, NODE_GONE };

static enum node_status drbd_node_status(struct drbd_connection *conn)
{
	struct drbd_states *st = &conn->res->st;
	enum drbd_cstate cstate;
	int c;

	guard(spinlock_irq)(&st->lock);
	c = drbd_states_conn(st, conn->node_id);
	if (c < 0 || test_bit(DRBD_CONN_CLEANED_UP, &conn->flags))
		return NODE_GONE;
	cstate = st->s.conn[c].old.cstate;
	if (cstate == DRBD_C_CONNECTED)
		return NODE_CONNECTED;
	if (st->s.conn[c].old.lost_primary_notice ||
	    (cstate >= DRBD_C_TIMEOUT && cstate <= DRBD_C_TEAR_DOWN))
		return NODE_LEAVING;
	return NODE_GONE;
}

/*
 * Have we also lost the node that @peer has lost? Ping it to be sure: if only
 * one of the two thought so, it would wait for the other forever. Then wait for
 * the cleanup, which accounts for that node's writes.
 */
static bool drbd_confirm_node_lost(struct drbd_connection *lost,
				   struct drbd_connection *peer)
{
	if (!drbd_ping_peer(lost))
		return false;
	if (wait_event_interruptible(lost->res->st.wait,
				     drbd_node_status(lost) != NODE_LEAVING ||
				     drbd_node_status(peer) != NODE_CONNECTED))
		return false;
	return drbd_node_status(lost) == NODE_GONE;
}

/* Repeat our P_PEER_DAGTAG: the peer ignores it while it has the Primary. */
static void drbd_reconcile_reply(struct drbd_connection *conn,
				 struct drbd_connection *lost)
{
	u64 node = drbd_node_mask(lost->node_id);
	bool first;

	spin_lock_irq(&conn->res->st.lock);
	first = !(conn->reconcile.answered & node);
	conn->reconcile.answered |= node;
	spin_unlock_irq(&conn->res->st.lock);
	if (first)
		drbd_reconcile_notify_peer(conn, lost, true);
}

/*
 * In the handshake, send P_PEER_DAGTAG if we have lost a Primary. Each side may
 * have writes from it that the other lacks, and this must be known before the
 * UUIDs are compared.
 */
int drbd_send_lost_primary(struct drbd_connection *conn)
{
	struct drbd_states *st = &conn->res->st;
	u64 others = 0, connected = 0, dagtags[DRBD_NODES] = {};
	struct drbd_peer_device *pd;
	unsigned long i;
	unsigned int c;
	int lost;

	if (!(conn->link.features & DRBD_FF_RECONCILE_RECONNECT))
		return 0;
	spin_lock_irq(&st->lock);
	for (c = 0; c < st->s.nconn; c++) {
		const struct drbd_state_conn *sc = &st->s.conn[c];
		struct drbd_connection *other =
			xa_load(&conn->res->connections, sc->node_id);

		if (!other || other == conn)
			continue;
		others |= drbd_node_mask(sc->node_id);
		if (sc->old.cstate == DRBD_C_CONNECTED)
			connected |= drbd_node_mask(sc->node_id);
		dagtags[sc->node_id] = other->in.dagtag.last;
	}
	lost = drbd_lost_primary(others, connected, dagtags);
	xa_for_each(&conn->peer_devices, i, pd) {
		pd->lost.sent = lost != DRBD_NO_NODE;
		pd->lost.sent_node = lost;
	}
	spin_unlock_irq(&st->lock);
	if (lost == DRBD_NO_NODE)
		return 0;
	return drbd_send_peer_dagtag(conn, lost, dagtags[lost]);
}

static void drbd_handshake_note_lost_primary(struct drbd_connection *conn,
					     struct drbd_connection *from,
					     u64 dagtag)
{
	struct drbd_states *st = &conn->res->st;
	struct drbd_peer_device *pd;
	unsigned long i;

	spin_lock_irq(&st->lock);
	xa_for_each(&conn->peer_devices, i, pd) {
		pd->lost.received = true;
		pd->lost.received_node = from->node_id;
		pd->lost.offset_known = from->in.dagtag.last;
		pd->lost.offset = from->in.dagtag.last - dagtag;
	}
	spin_unlock_irq(&st->lock);
}

/* The lost Primary has been deleted here, and its dagtag with it. */
static void drbd_reconcile_skip(struct drbd_connection *conn)
{
	struct drbd_states *st = &conn->res->st;
	unsigned int d;
	int c;

	guard(spinlock_irq)(&st->lock);
	c = drbd_states_conn(st, conn->node_id);
	for (d = 0; c >= 0 && d < st->s.ndev; d++)
		drbd_state_pd(&st->s, d, c)->old.reconcile_owed = false;
	drbd_reconcile_check_done(conn->res);
}

/* @lost is being deleted. Peers that have done so too will not answer. */
void drbd_reconcile_peer_deleted(struct drbd_connection *lost)
{
	struct drbd_states *st = &lost->res->st;
	struct drbd_connection *conn;

	scoped_guard(spinlock_irq, &st->lock) {
		int c = drbd_states_conn(st, lost->node_id);

		if (c < 0 || !st->s.conn[c].old.was_primary)
			return;
	}
	drbd_for_each_connection(lost->res, conn)
		drbd_reconcile_skip(conn);
}

/*
 * We are still connected to the Primary that the peer has lost, so we send no
 * P_PEER_DAGTAG. The peer stops waiting for it when we become stable after the
 * demotion. If that has happened already, it came too early: repeat it.
 */
static void drbd_reconcile_decline(struct drbd_peer_device *pd)
{
	struct drbd_states *st = &pd->dev->res->st;

	scoped_guard(spinlock_irq, &st->lock) {
		int d = drbd_states_dev(st, pd->dev->volume);

		if (d < 0 || st->s.old.role == DRBD_ROLE_PRIMARY ||
		    st->s.dev[d].old.disk != DRBD_D_UP_TO_DATE ||
		    drbd_pd_repl(pd) != DRBD_R_ESTABLISHED ||
		    !drbd_state_device_stable(&st->s, d, DRBD_OLD))
			return;
	}
	drbd_prepare_got_stable(pd);
	drbd_send_uuids(pd, DRBD_UUID_FLAG_GOT_STABLE);
}

/*
 * Handle P_PEER_DAGTAG: the peer has lost the Primary @lost, and has its writes
 * up to @dagtag.
 */
int drbd_got_peer_dagtag(struct drbd_connection *conn, int lost, u64 dagtag)
{
	struct drbd_connection *from;
	struct drbd_peer_device *pd;
	bool connecting;

	if (!drbd_peer_uuids_expected(conn, &connecting))
		return 0;
	from = drbd_connection_find(conn->res, lost);
	if (connecting && from && from != conn)
		drbd_handshake_note_lost_primary(conn, from, dagtag);
	if (connecting || from == conn)
		goto out;
	if (!from || (!from->connects &&
		      conn->reconcile.answered & drbd_node_mask(lost))) {
		drbd_reconcile_skip(conn);
	} else if (drbd_confirm_node_lost(from, conn)) {
		drbd_reconcile_reply(conn, from);
		drbd_reconcile_start(conn, from, dagtag);
		scoped_guard(spinlock_irq, &conn->res->st.lock)
			drbd_reconcile_check_done(conn->res);
	} else {
		scoped_guard(spinlock_irq, &conn->res->st.lock) {
			conn->reconcile.awaited &= ~drbd_node_mask(lost);
			drbd_reconcile_note_gap(from, conn->node_id, dagtag);
		}
		drbd_for_each_peer_device(conn, pd) {
			drbd_flush_source_lost_primary(pd, lost);
			drbd_reconcile_decline(pd);
		}
	}
out:
	if (from)
		drbd_connection_put(from);
	return 0;
}

/*
 * The Primary @conn has started a generation without the @weak nodes. If we
 * still follow one of them as a second Primary, we may have to choose a side.
 * So first find out whether that one has failed.
 */
void drbd_ping_weak_primaries(struct drbd_connection *conn, u64 weak)
{
	const struct drbd_state_vector *s = &conn->res->st.s;
	struct drbd_connection *other;
	u64 primaries = 0;
	unsigned int c;

	scoped_guard(spinlock_irq, &conn->res->st.lock) {
		for (c = 0; c < s->nconn; c++) {
			if (s->conn[c].old.peer_role == DRBD_ROLE_PRIMARY)
				primaries |= drbd_node_mask(s->conn[c].node_id);
		}
	}
	if (!(primaries & drbd_node_mask(conn->node_id)))
		return;
	drbd_for_each_connection(conn->res, other) {
		if (other != conn &&
		    primaries & weak & drbd_node_mask(other->node_id))
			drbd_ping_peer(other);
	}
}

/*
 * Two Primaries have rotated at once, and we keep our UUID instead of @uuid.
 * Tell our sync targets, or they would take @uuid at the end of their resync.
 */
void drbd_decline_crossed_uuid(struct drbd_device *dev, u64 uuid)
{
	int node;

	lockdep_assert_held(&dev->res->st.lock);

	dev->md_dirty |= drbd_uuid_push_history(&dev->uuids, uuid);
	for (node = 0; node < DRBD_NODES; node++) {
		struct drbd_peer_device *pd = drbd_device_peer(dev, node);

		if (pd && drbd_peer_is_sync_target(pd)) {
			pd->resync.todo |= DRBD_RESYNC_SEND_UUIDS;
			drbd_resync_kick(pd, 0);
		}
	}
}

/*
 * The diskless Primary @pd starts a generation without the @weak nodes. If these
 * have most of the disks, it may rely on the votes that they give us. One that
 * misses the new UUID could make up a quorum with a stale disk, so check that
 * the links to them work. Returns false if we have lost quorum meanwhile.
 */
bool drbd_ping_weak_voters(struct drbd_peer_device *pd, u64 weak)
{
	struct drbd_device *dev = pd->dev;
	struct drbd_states *st = &dev->res->st;
	u64 disks = drbd_node_mask(dev->res->node_id);
	const struct drbd_state_dev *sd;
	struct drbd_connection *conn;
	int n;

	scoped_guard(spinlock_irq, &st->lock) {
		sd = drbd_req_state(dev);
		if (!st->s.quorum_on || !sd || !sd->old.have_quorum)
			return true;
		for (n = 0; n < DRBD_NODES; n++) {
			if (sd->slot_flags[n] & DRBD_MDF_HAVE_BITMAP)
				disks |= drbd_node_mask(n);
		}
	}
	if (2 * hweight64(disks & weak) <= hweight64(disks))
		return true;
	drbd_for_each_connection(dev->res, conn) {
		if (conn != pd->conn &&
		    disks & weak & drbd_node_mask(conn->node_id))
			drbd_ping_peer(conn);
	}
	guard(spinlock_irq)(&st->lock);
	sd = drbd_req_state(dev);
	return !sd || sd->old.have_quorum;
}

/*
 * Connecting to a diskless Primary makes our Outdated disk UpToDate. But after
 * a reboot, marked blocks may have been lost with the write cache, and with
 * protocol A, completed writes may never have arrived. Returns true if one of
 * that Primary's disks must resync them first. The Primary cannot tell whether
 * one has, so drbd_check_peer_lag() admits any Outdated disk.
 */
bool drbd_must_meet_disk_first(struct drbd_peer_device *pd)
{
	struct drbd_device *dev = pd->dev;
	struct drbd_uuid_env env;
	bool lacks = false;
	int n;

	/* Before 119, the two disks may never agree on the source. */
	if (pd->conn->link.version < 119)
		return false;
	guard(spinlock_irq)(&dev->res->st.lock);
	drbd_volume_uuid_env(dev, &env);
	if (env.disk != DRBD_D_OUTDATED || !pd->uuids_valid ||
	    pd->state.role != DRBD_ROLE_PRIMARY ||
	    pd->state.disk != DRBD_D_DISKLESS ||
	    !drbd_uuid_equal(pd->uuids.current_uuid, dev->uuids.current_uuid))
		return false;
	for (n = 0; n < DRBD_NODES; n++) {
		struct drbd_peer_device *other = drbd_device_peer(dev, n);

		if (pd->uuids.node_mask & drbd_node_mask(n))
			continue;
		if (env.peer[n].disk == DRBD_D_UP_TO_DATE)
			return false;
		if (drbd_uuid_connected(&env.peer[n]))
			continue;
		/* We may have met the Primary before the disk was attached. */
		if (!pd->conn->connects || (other && !other->conn->connects))
			lacks |= drbd_oos_from_writes(dev, n);
		if (other && pd->conn->conf.wire_protocol == DRBD_PROTOCOL_A)
			lacks = true;
	}
	return lacks;
}

/*
 * With protocol A, an UpToDate disk of the diskless Primary @pd may have writes
 * of this generation that our Outdated one lacks, and need not have reported
 * bits for them. So stay Outdated until it has resynced us. Refusing @pd would
 * not do: that disk is no stable source before we are connected, and @pd may
 * need our vote to start a new generation.
 */
bool drbd_must_stay_outdated(struct drbd_peer_device *pd)
{
	struct drbd_device *dev = pd->dev;
	struct drbd_states *st = &dev->res->st;
	int n;

	lockdep_assert_held(&st->lock);

	if (pd->conn->conf.wire_protocol != DRBD_PROTOCOL_A ||
	    pd->conn->link.version < 119 || !pd->uuids_valid ||
	    drbd_req_disk(dev) != DRBD_D_OUTDATED)
		return false;
	for (n = 0; n < DRBD_NODES; n++) {
		const struct drbd_state_pd *sp =
			drbd_states_pd(st, n, dev->volume);

		if (sp && sp->old.disk == DRBD_D_UP_TO_DATE &&
		    !(pd->uuids.node_mask & drbd_node_mask(n)))
			return true;
	}
	return false;
}
