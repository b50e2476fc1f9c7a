// SPDX-License-Identifier: GPL-2.0-only
/*
 * Processing a peer's UUIDs (P_UUIDS110 and P_CURRENT_UUID)
 */

#include "../core/names.h"
#include "../core/resync_finish.h"
#include "../core/resync_start.h"
#include "../core/state_predicates.h"
#include "../core/state_tell.h"
#include "../core/uuid_recv.h"
#include "../core/uuid_source.h"
#include "../core/uuid_tell.h"
#include "commands.h"
#include "handshake.h"
#include "helper.h"
#include "packets.h"
#include "request.h"
#include "receiver.h"
#include "volume.h"

/* Make the disk Outdated, unless its state is already worse. */
void drbd_outdate_disk(struct drbd_device *dev)
{
	struct drbd_states *st = &dev->res->st;
	struct drbd_change chg;
	int d;

	drbd_change_begin(&chg, st, DRBD_CHG_HARD);
	chg.cause = "peer-uuids";
	d = drbd_states_dev(st, dev->volume);
	if (d >= 0 && st->s.dev[d].new.disk > DRBD_D_OUTDATED)
		st->s.dev[d].new.disk = DRBD_D_OUTDATED;
	drbd_change_end(&chg);
}

/*
 * Outdate the disk if it lacks &drbd_device.seen_by_peer. Called again at the
 * end of a two-phase commit, as the UUID may have overtaken the COMMIT that
 * demotes a Primary.
 */
noinline_for_stack void drbd_outdate_if_behind(struct drbd_device *dev)
{
	struct drbd_states *st = &dev->res->st;
	struct drbd_uuid_env env;
	struct drbd_change chg;

	if (!READ_ONCE(dev->seen_by_peer))
		return;
	drbd_change_begin(&chg, st, DRBD_CHG_HARD);
	chg.cause = "peer-uuids";
	drbd_volume_uuid_env(dev, &env);
	if (drbd_uuid_outdated_by(&dev->uuids, &env, dev->seen_by_peer))
		st->s.dev[drbd_states_dev(st, dev->volume)].new.disk = DRBD_D_OUTDATED;
	if (dev->res->cluster.tp.state == DRBD_TWOPC_IDLE)
		dev->seen_by_peer = 0;
	drbd_change_end(&chg);
}

/*
 * Abort resyncs from weak nodes, which don't get a Primary's writes: those in
 * the mask @weak and those that Primaries reported earlier. Any context.
 */
void drbd_check_sources(struct drbd_device *dev, u64 weak)
{
	struct drbd_states *st = &dev->res->st;
	struct drbd_uuid_env env;
	struct drbd_change chg;
	unsigned int c;
	u64 nodes;
	int d;

	drbd_change_begin(&chg, st, DRBD_CHG_HARD);
	chg.cause = "unstable-source";
	drbd_volume_uuid_env(dev, &env);
	nodes = drbd_uuid_weak_sources(&env, weak | drbd_uuid_told_weak(&env));
	d = drbd_states_dev(st, dev->volume);
	for (c = 0; d >= 0 && c < st->s.nconn; c++) {
		struct drbd_state_pd *sp = drbd_state_pd(&st->s, d, c);

		if (!(nodes & drbd_node_mask(st->s.conn[c].node_id)))
			continue;
		sp->new.repl = DRBD_R_ESTABLISHED;
	}
	drbd_change_end(&chg);
}

/* Skips peers still in the handshake, which sends the UUIDs itself. */
static void tell_others(struct drbd_device *dev, u64 nodes)
{
	struct drbd_states *st = &dev->res->st;
	int node;

	for (node = 0; node < DRBD_NODES; node++) {
		struct drbd_connection *conn;
		struct drbd_peer_device *pd;
		struct drbd_state_pd *sp;
		bool connected;

		if (!(nodes & drbd_node_mask(node)))
			continue;
		spin_lock_irq(&st->lock);
		sp = drbd_states_pd(st, node, dev->volume);
		connected = sp && sp->old.repl >= DRBD_R_ESTABLISHED;
		spin_unlock_irq(&st->lock);
		conn = connected ? drbd_connection_find(dev->res, node) : NULL;
		pd = conn ? drbd_peer_device_find(conn, dev->volume) : NULL;
		if (pd) {
			drbd_send_uuids(pd, 0);
			drbd_peer_device_put(pd);
		}
		if (conn)
			drbd_connection_put(conn);
	}
}

static void new_current(struct drbd_peer_device *pd, u64 uuid, u64 weak)
{
	struct drbd_device *dev = pd->dev;
	struct drbd_states *st = &dev->res->st;
	struct drbd_new_current r;
	struct drbd_uuid_env env;

	spin_lock_irq(&st->lock);
	drbd_volume_uuid_env(dev, &env);
	drbd_uuid_received_new_current(&dev->uuids, &env, uuid, weak, pd->conn->in.dagtag.last,
				       get_random_u64(), &r);
	if (!r.views_only) {
		drbd_uuid_set_exposed(&dev->uuids, dev->uuids.current_uuid, st->s.old.role);
		dev->md_dirty = true;
		dev->left_out = false;
	}
	spin_unlock_irq(&st->lock);
	if (r.outdate)
		drbd_outdate_disk(dev);
	drbd_volume_sync(dev);
	tell_others(dev, r.tell);
}

static void set_exposed(struct drbd_device *dev, u64 uuid)
{
	struct drbd_states *st = &dev->res->st;

	spin_lock_irq(&st->lock);
	drbd_uuid_set_exposed(&dev->uuids, uuid, st->s.old.role);
	dev->exposed_later = 0;
	spin_unlock_irq(&st->lock);
}

static void raise_peer(struct drbd_peer_device *pd)
{
	struct drbd_states *st = &pd->dev->res->st;
	struct drbd_state_pd *sp;
	struct drbd_change chg;

	drbd_change_begin(&chg, st, DRBD_CHG_LOCAL_ONLY);
	chg.cause = "peer-uuids";
	sp = drbd_states_pd(st, pd->conn->node_id, pd->dev->volume);
	if (sp)
		sp->new.disk = DRBD_D_UP_TO_DATE;
	drbd_change_end(&chg);
}

/* The new UUIDs may let a waiting disk make progress. */
static void reconsider(struct drbd_peer_device *pd)
{
	struct drbd_change chg;

	drbd_change_begin(&chg, &pd->dev->res->st, DRBD_CHG_LOCAL_ONLY);
	chg.cause = "peer-uuids";
	drbd_change_end(&chg);
	drbd_ask_told(pd->dev);
}

/* Our UUIDs must not change during a handshake with another peer. */
static bool wait_for_uuids(struct drbd_peer_device *pd)
{
	struct drbd_states *st = &pd->dev->res->st;

	return !wait_event_interruptible(st->wait, !drbd_volume_uuids_held(pd->dev));
}

/*
 * Should the peer's UUIDs and dagtags be processed? Not if they are left over
 * from an aborted connect. Sets @connecting if it is not Connected yet.
 */
bool drbd_handshake_listens(struct drbd_connection *conn, bool *connecting)
{
	struct drbd_states *st = &conn->res->st;
	int c;

	spin_lock_irq(&st->lock);
	c = drbd_states_conn(st, conn->node_id);
	*connecting = c >= 0 && st->s.conn[c].old.cstate < DRBD_C_CONNECTED;
	spin_unlock_irq(&st->lock);
	if (!*connecting || drbd_conn_is_84(conn))
		return true;
	/*
	 * Wait for our own transaction step to finish, or the peer's reply
	 * could be checked against stale two-phase commit state.
	 */
	guard(mutex)(&conn->res->cluster.mutex);
	return drbd_twopc_connects(&conn->res->cluster.tp, conn->node_id);
}

/* Handle P_CURRENT_UUID. @weak is the mask of nodes without stable data. */
int drbd_got_current_uuid(struct drbd_peer_device *pd, u64 uuid, u64 weak)
{
	struct drbd_device *dev = pd->dev;
	struct drbd_states *st = &dev->res->st;
	struct drbd_uuid_env env;
	unsigned int todo;
	bool connecting;

	if (!drbd_handshake_listens(pd->conn, &connecting))
		return 0;
	if (!connecting && !wait_for_uuids(pd))
		return -EINTR;
	spin_lock_irq(&st->lock);
	if (!pd->uuids_valid) {
		/* Keep the old one, to see whether the peer has moved on. */
		u64 last = pd->uuids.current_uuid;

		memset(&pd->uuids, 0, sizeof(pd->uuids));
		pd->uuids.current_uuid = last;
		memset(pd->uuids.bitmap, 0xff, sizeof(pd->uuids.bitmap));
		pd->uuids_valid = true;
	}
	drbd_volume_uuid_env(dev, &env);
	todo = drbd_uuid_received_current(&dev->uuids, &env, pd->conn->node_id, uuid, &weak);
	pd->hs_uuids |= connecting || todo & DRBD_RECV_GOT_CURRENT;
	pd->hs_outdate |= !!(todo & DRBD_RECV_OUTDATE_CONNECT);
	if (todo & DRBD_RECV_OUTDATE)
		dev->seen_by_peer = uuid;
	spin_unlock_irq(&st->lock);
	if (todo & DRBD_RECV_ABORT_WEAK)
		drbd_check_sources(dev, weak);
	if (todo & DRBD_RECV_NEW_CURRENT)
		new_current(pd, uuid, weak);
	if (todo & DRBD_RECV_OUTDATE)
		drbd_outdate_if_behind(dev);
	if (todo & DRBD_RECV_EXPOSE)
		set_exposed(dev, uuid);
	return 0;
}

/*
 * In 8.4 the node with the disk starts new data generations, also on behalf of
 * a diskless Primary, which follows. That Primary accepts no other data.
 */
static unsigned int adjust_todo_84(struct drbd_peer_device *pd,
				   const struct drbd_uuid_env *env,
				   unsigned int todo)
{
	const struct drbd_uuid_peer *peer = &env->peer[pd->conn->node_id];
	struct drbd_device *dev = pd->dev;

	/* The end of a resync is not derived from UUIDs. */
	todo &= ~DRBD_RECV_DETECT;
	if (env->role != DRBD_ROLE_PRIMARY || !drbd_uuid_connected(peer) ||
	    drbd_uuid_equal(pd->uuids.current_uuid, dev->uuids.exposed))
		return todo;
	if (peer->disk != DRBD_D_UP_TO_DATE)
		return env->disk < DRBD_D_NEGOTIATING ? DRBD_RECV_DROP : todo;
	if (env->disk < DRBD_D_NEGOTIATING)
		return todo | DRBD_RECV_EXPOSE;
	/* The peer may be reacting to a detach that is not applied here yet. */
	if (drbd_cluster_active(dev->res))
		return todo | DRBD_RECV_EXPOSE_LATER;
	return todo;
}

static unsigned int store(struct drbd_peer_device *pd, const struct drbd_peer_uuids *got,
			  bool connecting)
{
	struct drbd_device *dev = pd->dev;
	struct drbd_states *st = &dev->res->st;
	int node = pd->conn->node_id, d = drbd_states_dev(st, dev->volume);
	struct drbd_recv_ctx ctx = {};
	struct drbd_uuid_env env;
	struct drbd_state_pd *sp;
	unsigned int todo;

	drbd_volume_uuid_env(dev, &env);
	env.peer[node].uuids = &pd->uuids;
	if (!pd->uuids_valid)
		memset(&pd->uuids, 0, sizeof(pd->uuids));
	pd->uuids_valid = true;
	if (drbd_uuid_store(&dev->uuids, &env, node, got, pd->told.current_uuid,
			    drbd_conn_is_84(pd->conn) ||
			    (connecting && dev->exposed.marks & drbd_node_mask(node))))
		dev->md_dirty = true;
	if (!(pd->uuids.flags & DRBD_UUID_FLAG_STABLE))
		pd->questions.n = 0;
	pd->hs_uuids = true;
	sp = drbd_states_pd(st, node, dev->volume);
	if (!sp || d < 0)
		return 0;
	ctx.due = st->s.dev[d].old.want_new_uuid;
	ctx.two_primaries = pd->conn->conf.two_primaries;
	ctx.twopc = dev->res->cluster.tp.state != DRBD_TWOPC_IDLE;
	ctx.stable_source = drbd_sync_stable_source(&env, dev->res->node_id, node,
						    pd->conn->conf.two_primaries ? ~0ULL : 0);
	ctx.reconcile = sp->old.reconcile_running;
	ctx.reported = pd->state.disk;
	if (pd->uuids.flags & DRBD_UUID_FLAG_GOT_STABLE && !pd->uuids.dirty_bits && !connecting)
		sp->old.got_stable = true;
	todo = drbd_uuid_received(&dev->uuids, &env, node, &ctx);
	return drbd_conn_is_84(pd->conn) ? adjust_todo_84(pd, &env, todo) : todo;
}

/* Disconnected peers were resynced by others: forget their disk states. */
static void forget_outdated(struct drbd_device *dev, u64 nodes)
{
	struct drbd_states *st = &dev->res->st;
	int d, c, node;
	struct drbd_change chg;

	drbd_change_begin(&chg, st, DRBD_CHG_HARD);
	chg.cause = "peer-uuids";
	d = drbd_states_dev(st, dev->volume);
	for (node = 0; d >= 0 && node < DRBD_NODES; node++) {
		struct drbd_state_pd *sp;

		if (!(nodes & drbd_node_mask(node)) || node == dev->res->node_id)
			continue;
		dev->uuids.slots[node].flags &= ~DRBD_MDF_PEER_OUTDATED;
		st->s.dev[d].slot_flags[node] &= ~DRBD_MDF_PEER_OUTDATED;
		c = drbd_states_conn(st, node);
		if (c < 0)
			continue;
		sp = drbd_state_pd(&st->s, d, c);
		if (sp->old.repl == DRBD_R_OFF && (sp->old.disk == DRBD_D_INCONSISTENT ||
						   sp->old.disk == DRBD_D_OUTDATED))
			sp->new.disk = DRBD_D_UNKNOWN;
	}
	drbd_change_end(&chg);
}

/* Detect resyncs between other nodes that finished without our knowledge. */
static void detect(struct drbd_peer_device *pd)
{
	struct drbd_device *dev = pd->dev;
	struct drbd_states *st = &dev->res->st;
	struct drbd_uuid_moves *moves;
	struct drbd_peer_device *other;
	struct drbd_connection *conn;
	int from = pd->conn->node_id;
	struct drbd_uuid_env env;
	unsigned long i;

	moves = kzalloc_obj(*moves, GFP_NOIO | __GFP_NOFAIL);
	spin_lock_irq(&st->lock);
	drbd_volume_uuid_env(dev, &env);
	if (env.peer[from].repl == DRBD_R_OFF) {
		pd->missed = drbd_uuid_detect_missed(&dev->uuids, &env, from, &pd->told);
		dev->md_dirty = true;
	}
	drbd_uuid_detect_finished(&dev->uuids, &env, from, drbd_volume_partial(dev), moves);
	dev->md_dirty |= moves->changed || moves->clear;
	drbd_slots_obsolete(dev, moves->obsolete);
	xa_for_each(&dev->res->connections, i, conn) {
		other = xa_load(&conn->peer_devices, dev->volume);
		/* Avoid restarting a handshake in progress. */
		if (other && other->told_valid && moves->changed & drbd_node_mask(i))
			other->told.bitmap_uuid = dev->uuids.slots[i].uuid;
	}
	spin_unlock_irq(&st->lock);
	drbd_volume_move_bitmaps(dev, moves);
	if (moves->clear)
		forget_outdated(dev, moves->clear);
	/* No need to echo this to the sender, unless slots were copied. */
	if (moves->changed || moves->clear || moves->nr_copies)
		tell_others(dev, moves->nr_copies ? ~0ULL : ~drbd_node_mask(from));
	kfree(moves);
}

static void detect_if_due(struct drbd_peer_device *pd)
{
	struct drbd_states *st = &pd->dev->res->st;
	struct drbd_state_pd *sp;
	bool connected, due = false;

	spin_lock_irq(&st->lock);
	sp = drbd_states_pd(st, pd->conn->node_id, pd->dev->volume);
	connected = sp && pd->detect_due;
	if (connected)
		due = pd->uuids_valid && sp->old.repl == DRBD_R_ESTABLISHED &&
		      st->s.dev[drbd_states_dev(st, pd->dev->volume)].old.disk >= DRBD_D_OUTDATED;
	pd->detect_due = false;
	spin_unlock_irq(&st->lock);
	if (due)
		detect(pd);
	if (connected)
		drbd_check_sources(pd->dev, 0);
}

/*
 * Run the checks deferred until a peer is Connected. The handshake only detects
 * missed resyncs with that peer, not those between other nodes.
 */
void drbd_handshake_applied(struct drbd_resource *res)
{
	struct drbd_connection *conn;
	struct drbd_peer_device *pd;

	drbd_for_each_connection(res, conn) {
		drbd_for_each_peer_device(conn, pd)
			detect_if_due(pd);
	}
}

/* Handle P_UUIDS110. An error drops the connection. */
int drbd_got_uuids(struct drbd_peer_device *pd, const struct drbd_peer_uuids *uuids)
{
	struct drbd_device *dev = pd->dev;
	unsigned int todo;
	bool connecting;

	if (!drbd_handshake_listens(pd->conn, &connecting))
		return 0;
	if (!connecting && !wait_for_uuids(pd))
		return -EINTR;
	spin_lock_irq(&dev->res->st.lock);
	todo = store(pd, uuids, connecting);
	if (todo & DRBD_RECV_EXPOSE_LATER)
		dev->exposed_later = uuids->current_uuid;
	spin_unlock_irq(&dev->res->st.lock);
	if (todo & DRBD_RECV_DROP) {
		drbd_err(pd, "Can only connect to data with current UUID=%016llX\n",
			 dev->uuids.exposed);
		return -ECONNREFUSED;
	}
	if (todo & DRBD_RECV_ABORT_WEAK)
		drbd_check_sources(dev, uuids->node_mask);
	if (todo & DRBD_RECV_UNSTABLE)
		WRITE_ONCE(pd->resync.unstable, true);
	if (todo & DRBD_RECV_SKIP_SYNC)
		drbd_volume_skip_initial_sync(pd);
	if (todo & DRBD_RECV_NEW_CURRENT)
		new_current(pd, uuids->current_uuid, uuids->node_mask);
	if (todo & DRBD_RECV_DETECT)
		detect(pd);
	drbd_volume_sync(dev);
	if (todo & DRBD_RECV_EXPOSE)
		set_exposed(dev, uuids->current_uuid);
	if (todo & DRBD_RECV_USE_NEED)
		drbd_volume_not_due(dev);
	if (todo & DRBD_RECV_RAISE_PEER && !connecting)
		raise_peer(pd);
	if (todo & DRBD_RECV_ANSWER)
		drbd_send_uuids(pd, DRBD_UUID_FLAG_RESYNC);
	if (todo & (DRBD_RECV_ANSWER | DRBD_RECV_COMPARE))
		drbd_compare_now(pd, DRBD_COMPARE_AFTER_UNSTABLE);
	if (todo & DRBD_RECV_ANSWER_DISKS) {
		drbd_send_uuids(pd, DRBD_UUID_FLAG_RESYNC | DRBD_UUID_FLAG_DISKLESS_PRIMARY);
		drbd_compare_now(pd, DRBD_COMPARE_DISKLESS_PRIMARY);
	}
	if (todo & DRBD_RECV_COMPARE)
		drbd_volume_settled(pd, false);
	if (todo & DRBD_RECV_COMPARE_DISKLESS && !drbd_ask_yields(pd))
		drbd_compare_now(pd, DRBD_COMPARE_ASKED);
	if (!connecting)
		reconsider(pd);
	return 0;
}
