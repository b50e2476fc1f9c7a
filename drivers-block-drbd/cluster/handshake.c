// SPDX-License-Identifier: GPL-2.0-only
/*
 * The handshake from Connecting to Connected
 *
 * Both nodes send the sizes, UUIDs and state of each volume. Each then decides
 * independently on the resync direction, or that they must not connect. The
 * two-phase commit that makes them Connected applies these results on both
 * sides in the same state change. Until then, the UUIDs that were sent must not
 * change. 8.4 peers have no two-phase commit.
 */

#include <linux/log2.h>
#include <linux/random.h>

#include "../io/io.h"
#include "../io/route_rules.h"
#include "../meta/meta.h"
#include "../net/net.h"
#include "../resync/exchange_rules.h"
#include "../resync/resync.h"
#include "../resync/resync_rules.h"
#include "../state/log.h"
#include "cluster.h"

static void drbd_handshake_reset_volume(struct drbd_peer_device *pd)
{
	pd->hs_state = false;
	pd->hs_uuids = false;
	pd->hs_outdate = false;
	pd->uuids_valid = false;
	pd->told_valid = false;
	atomic64_set(&pd->up_to_date_until, 0);
	pd->target_until = 0;
	pd->attach_uuid = 0;
	pd->acked_uuid = 0;
	pd->disk_failing = false;
	pd->failed_uuid = 0;
	pd->sizes_valid = false;
	pd->consider_resync = false;
	pd->attach_refused = false;
	pd->catches_up = false;
	pd->unreconciled = false;
	pd->reconciles_late = false;
	pd->missed = DRBD_MISSED_NONE;
	pd->hs = (struct drbd_handshake_result) {};
	pd->lost = (struct drbd_lost_primary) {};
	pd->questions.n = 0;
	pd->claim_later = false;
	pd->dev->settled &= ~drbd_node_mask(pd->conn->node_id);
}

void drbd_handshake_reset(struct drbd_connection *conn)
{
	struct drbd_peer_device *pd;
	unsigned long i;

	guard(spinlock_irq)(&conn->res->st.lock);
	xa_for_each(&conn->peer_devices, i, pd)
		drbd_handshake_reset_volume(pd);
	conn->hs = (struct drbd_twopc_handshake) {};
	conn->reconcile.answered = 0;
}

/* Start a handshake, as initiator or target of the connect transaction. */
void drbd_handshake_begin(struct drbd_connection *conn)
{
	struct drbd_peer_device *pd;

	WRITE_ONCE(conn->handshakes, conn->handshakes + 1);
	drbd_for_each_peer_device(conn, pd)
		pd->hs_superseded = false;
	drbd_handshake_reset(conn);
}

/*
 * Should the messages of a repeatedly failing handshake be suppressed? They are
 * logged for attempts 1 to 4, 8, 16, ... and while Connected.
 */
bool drbd_handshake_log_suppressed(struct drbd_connection *conn)
{
	unsigned int n = READ_ONCE(conn->handshakes);

	return n > 4 && !is_power_of_2(n);
}

static void drbd_handshake_hold_uuids(struct drbd_connection *conn, bool hold)
{
	struct drbd_states *st = &conn->res->st;
	unsigned int d;
	int c;

	spin_lock_irq(&st->lock);
	c = drbd_states_conn(st, conn->node_id);
	for (d = 0; c >= 0 && d < st->s.ndev; d++)
		drbd_state_pd(&st->s, d, c)->handshake_running = hold;
	spin_unlock_irq(&st->lock);
	if (!hold)
		wake_up_all(&st->wait);
}

/* Forget the handshake, and allow the UUIDs to change again. */
void drbd_handshake_release(struct drbd_connection *conn)
{
	drbd_handshake_hold_uuids(conn, false);
	drbd_handshake_reset(conn);
}

/* Send the sizes, UUIDs and state of a volume. */
int drbd_send_volume(struct drbd_peer_device *pd)
{
	const union drbd_wire_body next = {
		.enable = drbd_resync_negotiate_replication(pd),
	};
	int rv = 0;

	if (pd->conn->link.features & DRBD_FF_RESYNC_WITHOUT_REPLICATION)
		rv = drbd_send_packet(pd->conn, DRBD_P_ENABLE_REPLICATION_NEXT,
				      pd->dev->volume, &next, NULL, 0);
	return rv ?: drbd_send_sizes(pd, 0) ?: drbd_send_uuids(pd, 0) ?:
	       drbd_send_current_state(pd);
}

/*
 * A peer that has just created the volume reports it as Off, and has ignored
 * our earlier packets, so send them again. If it had deleted the volume before,
 * our @repl can still be Established. @last and @now are from its previous and
 * its current P_STATE. Once Established, answer a second Off in a row only if
 * P_SYNC_PARAM came in between, which shows that it was created once more.
 */
void drbd_answer_new_volume(struct drbd_peer_device *pd, enum drbd_repl repl,
			    u8 last, u8 now)
{
	bool answered = repl != DRBD_R_OFF && last <= DRBD_R_OFF &&
			!pd->reannounced;

	pd->reannounced = false;
	if (now != DRBD_R_OFF || answered)
		return;
	drbd_seq_reset(pd);
	drbd_send_volume(pd);
}

/* Send our side of the handshake. A send error tears down the connection. */
void drbd_handshake_send(struct drbd_connection *conn)
{
	struct drbd_peer_device *pd;
	int rv;

	drbd_handshake_hold_uuids(conn, true);
	rv = drbd_send_lost_primary(conn);
	drbd_for_each_peer_device(conn, pd) {
		/*
		 * Store a new UUID before sending it. A diskless peer that has
		 * seen it would reject this disk if a crash lost the UUID.
		 */
		if (READ_ONCE(pd->dev->generating))
			drbd_md_sync(pd->dev);
		drbd_resync_identify_target(pd);
		rv = rv ?: drbd_send_sync_param(pd) ?: drbd_send_volume(pd);
	}
}

/* Does @node lose a split brain along with the peer, whose data it has? */
static bool drbd_loses_with_peer(struct drbd_peer_device *pd, int node)
{
	/* It may have fenced our disk, possibly before the attach. */
	if (pd->dev->outdated || !pd->dev->was_up_to_date)
		return false;
	/* With quorum, it may have completed more writes with our vote. */
	return pd->hs.notices & DRBD_HS_INITIAL_SPLIT_BRAIN &&
	       !pd->dev->res->st.s.quorum_on &&
	       !pd->uuids.bitmap[node] && pd->dev->uuids.slots[node].uuid;
}

/*
 * Does our Outdated disk have the newest data after all? It does if it becomes
 * the sync source of an UpToDate peer of an older generation, and all other
 * disks are connected. The resync would otherwise leave every disk Outdated. A
 * peer without DRBD_MDF_PEER_DEVICE_SEEN proves nothing: its disk may have
 * replaced the one with the newer data.
 */
static bool drbd_outdated_in_vain(struct drbd_peer_device *pd, unsigned int d)
{
	struct drbd_states *st = &pd->dev->res->st;
	int node;

	if (pd->hs.repl != DRBD_R_WF_BITMAP_S ||
	    pd->state.disk != DRBD_D_UP_TO_DATE ||
	    !(pd->uuids.flags & DRBD_UUID_FLAG_STABLE) ||
	    !(st->s.dev[d].slot_flags[pd->conn->node_id] &
	      DRBD_MDF_PEER_DEVICE_SEEN) ||
	    drbd_uuid_equal(pd->uuids.current_uuid, pd->told.current_uuid) ||
	    drbd_state_peer_is_primary(&st->s))
		return false;
	for (node = 0; node < DRBD_NODES; node++) {
		u32 slot = st->s.dev[d].slot_flags[node];
		const struct drbd_state_pd *sp;

		if (node == st->s.node_id || drbd_loses_with_peer(pd, node) ||
		    !(slot & (DRBD_MDF_HAVE_BITMAP | DRBD_MDF_NODE_EXISTS)))
			continue;
		sp = drbd_states_pd(st, node, pd->dev->volume);
		if (!sp || (sp->bitmap && sp->new.repl == DRBD_R_OFF) ||
		    (slot & DRBD_MDF_PEER_DEVICE_SEEN &&
		     sp->new.disk < DRBD_D_INCONSISTENT))
			return false;
	}
	return true;
}

/* Propose Connected and, with @apply, the results of the handshake. */
static void drbd_connect_propose(struct drbd_connection *conn, bool apply)
{
	struct drbd_states *st = &conn->res->st;
	struct drbd_peer_device *pd;
	int c = drbd_states_conn(st, conn->node_id);
	unsigned int d;

	if (c < 0)
		return;
	drbd_state_set_cstate(&st->s, c, DRBD_C_CONNECTED);
	if (!apply)
		return;
	for (d = 0; d < st->s.ndev; d++) {
		struct drbd_state_dev *dev = &st->s.dev[d];
		struct drbd_state_pd *sp = drbd_state_pd(&st->s, d, c);

		pd = xa_load(&conn->peer_devices, dev->volume);
		if (!pd || !pd->hs_state)
			continue;
		if (!drbd_conn_is_84(conn) ||
		    st->s.conn[c].new.peer_role != DRBD_ROLE_PRIMARY)
			st->s.conn[c].new.peer_role = pd->state.role;
		pd->quorate = pd->state.quorum;
		sp->new.replication = true;
		sp->new.peer_replication = true;
		sp->new.repl = pd->hs.repl;
		/* This is the comparison that Negotiating waits for. */
		if (dev->old.disk == DRBD_D_NEGOTIATING) {
			sp->new.repl = DRBD_R_ESTABLISHED;
			sp->new.neg = pd->hs.repl;
		}
		sp->new.disk = pd->hs_disk;
		sp->new.resync_susp_peer = pd->state.aftr_isp ||
					   pd->state.user_isp;
		sp->new.reconcile_running = pd->hs.d.reconcile;
		if (pd->hs_outdate && dev->new.disk > DRBD_D_OUTDATED)
			dev->new.disk = DRBD_D_OUTDATED;
		else if (dev->new.disk == DRBD_D_OUTDATED &&
			 drbd_outdated_in_vain(pd, d))
			dev->new.disk = DRBD_D_UP_TO_DATE;
	}
}

/* Called on both nodes, within the state change that commits the connect. */
void drbd_connect_commit(struct drbd_connection *conn)
{
	struct drbd_states *st = &conn->res->st;
	int c = drbd_states_conn(st, conn->node_id);
	struct drbd_connection *other;
	struct drbd_peer_device *pd;
	unsigned long i;
	bool unfence;

	lockdep_assert_held(&conn->res->st.lock);
	drbd_connect_propose(conn, true);
	unfence = drbd_state_fencer_returns(&st->s);
	conn->connects++;
	/* After a restart, the peer may count from a lower dagtag. */
	conn->reconcile.skipped_at = 0;
	WRITE_ONCE(conn->handshakes, 0);
	/* Keep it for the next connection if this one has failed meanwhile. */
	if (c >= 0 && st->s.conn[c].old.cstate == DRBD_C_CONNECTING)
		clear_bit(DRBD_CONN_DISCARD_MY_DATA, &conn->flags);
	clear_bit(DRBD_CONN_TENTATIVE, &conn->flags);
	xa_for_each(&conn->peer_devices, i, pd) {
		pd->notified = 0;
		pd->detect_due = pd->hs_state && !drbd_conn_is_84(conn);
		pd->dev->outdated &= !unfence;
		/* A split brain lasts until the resync has finished. */
		if (pd->told.flags & DRBD_UUID_FLAG_DISCARD_MY_DATA &&
		    pd->hs.notices & DRBD_HS_INITIAL_SPLIT_BRAIN &&
		    pd->hs.repl == DRBD_R_WF_BITMAP_T) {
			pd->dev->discarded = pd->dev->uuids.current_uuid;
			pd->dev->winner_uuid = pd->uuids.current_uuid;
			pd->dev->discarded_for = drbd_node_mask(conn->node_id);
		}
		drbd_doubt_absent_nodes(pd);
		/*
		 * A suspended Primary may now resend writes. A node that it has
		 * connected to meanwhile has their dagtag, but not their data.
		 */
		if (pd->hs_state && pd->state.role == DRBD_ROLE_PRIMARY &&
		    (pd->state.susp || pd->state.susp_nod || pd->state.susp_fen))
			conn->res->skipped[conn->node_id] = U64_MAX;
	}
	xa_for_each(&conn->res->connections, i, other)
		other->reconcile.answered &= ~drbd_node_mask(conn->node_id);
}

/* Compare UUIDs with the peer when its next P_STATE arrives. */
void drbd_handshake_arm_compare(struct drbd_connection *conn)
{
	struct drbd_peer_device *pd;
	unsigned long i;

	lockdep_assert_held(&conn->res->st.lock);
	xa_for_each(&conn->peer_devices, i, pd)
		pd->consider_resync = true;
}

/* Mark the peers that begin an attach: they must be sent our UUIDs again. */
void drbd_handshake_note_attaches(struct drbd_resource *res)
{
	struct drbd_connection *conn;
	struct drbd_peer_device *pd;
	unsigned long node, volume;

	lockdep_assert_held(&res->st.lock);

	xa_for_each(&res->connections, node, conn) {
		xa_for_each(&conn->peer_devices, volume, pd) {
			const struct drbd_state_pd *sp = drbd_pd_state(pd);

			/* For a local attach, drbd_got_state() waits. */
			if (sp && sp->new.disk == DRBD_D_NEGOTIATING &&
			    sp->old.disk != sp->new.disk)
				pd->attach_untold = true;
		}
	}
}

/* The part of committing a connect that may sleep, before the state change. */
void drbd_handshake_prepare(struct drbd_resource *res, int node_id)
{
	struct drbd_connection *conn = drbd_connection_find(res, node_id);
	struct drbd_peer_device *pd;

	if (!conn)
		return;
	drbd_for_each_peer_device(conn, pd) {
		if (pd->hs_state)
			drbd_bm_apply_handshake(pd, &pd->hs);
	}
	/*
	 * End the receive timeout. This need not be the receiver of @conn, as
	 * the COMMIT may have come through another peer, so pin the transport.
	 */
	down_read(&conn->transport_sem);
	if (!conn->unregistered)
		drbd_transport_set_rcvtimeo(conn->transport, DRBD_DATA_STREAM,
					    MAX_SCHEDULE_TIMEOUT);
	up_read(&conn->transport_sem);
	drbd_connection_put(conn);
}

static void drbd_connect_modify(struct drbd_resource *res,
				struct drbd_local_change *own, bool apply)
{
	if (apply)
		drbd_connect_commit(own->arg);
	else
		drbd_connect_propose(own->arg, false);
}

static void drbd_outdate_sync_targets(struct drbd_connection *conn)
{
	struct drbd_states *st = &conn->res->st;
	struct drbd_peer_device *pd;
	struct drbd_change chg;
	unsigned int d;

	drbd_change_begin(&chg, st, DRBD_CHG_HARD);
	chg.cause = "connect-failed";
	for (d = 0; d < st->s.ndev; d++) {
		struct drbd_state_dev *dev = &st->s.dev[d];

		pd = xa_load(&conn->peer_devices, dev->volume);
		if (!pd || dev->new.disk <= DRBD_D_OUTDATED)
			continue;
		if (pd->hs_superseded || pd->hs.repl == DRBD_R_WF_BITMAP_T)
			dev->new.disk = DRBD_D_OUTDATED;
	}
	drbd_change_end(&chg);
}

static void drbd_force_secondary(struct drbd_connection *conn)
{
	drbd_warn(conn, "forced demotion (on-suspended-primary-outdated)\n");
	drbd_demote_local(conn->res, true);
}

/* Abandon the connect, and make both sides StandAlone. */
void drbd_handshake_abort(struct drbd_connection *conn)
{
	set_bit(DRBD_CONN_PEER_LEAVING, &conn->flags);
	if (!drbd_conn_is_84(conn))
		drbd_send_packet(conn, DRBD_P_DISCONNECT, DRBD_NO_VOLUME, NULL,
				 NULL, 0);
	drbd_backlog_wait(conn);
	drbd_conn_lost(conn, DRBD_C_DISCONNECTING);
}

/*
 * Readers keep this node from connecting while there is a Primary, or if that
 * would leave them without UpToDate data. If they wait for quorum or for data,
 * which takes that connection, they would never close.
 * After suspend-io, though, it is for the admin to end the wait.
 */
static void drbd_connect_blocked_by_readers(struct drbd_resource *res)
{
	if (!READ_ONCE(res->st.s.old.susp_user))
		drbd_fail_suspended_readers(res);
}

#define CONNECT_SLOT_MS	20

/*
 * All nodes of a cluster may want to connect at once, but only one transaction
 * can run at a time, and two that collide may both fail. So add a random delay
 * to @ms, which grows with the number of connections and of failed attempts.
 */
static void drbd_connect_later(struct drbd_connection *conn, unsigned int ms)
{
	unsigned int links = 0, connecting = 0, window;
	struct drbd_connection *other;

	drbd_for_each_connection(conn->res, other) {
		if (!READ_ONCE(other->out.up))
			continue;
		links++;
		connecting += drbd_conn_cstate(other) == DRBD_C_CONNECTING;
	}
	window = CONNECT_SLOT_MS * links * connecting;
	window <<= min(READ_ONCE(conn->handshakes) / 2, 3U);
	ms += get_random_u32_below(window + 1);
	queue_delayed_work(drbd_wait_wq, &conn->connect_work,
			   msecs_to_jiffies(ms));
}

/*
 * Do not retry within @min_ms, or late packets of the failed attempt could be
 * taken for those of the next; see twopc_finish().
 */
static void drbd_connect_handle_result(struct drbd_connection *conn,
				       enum drbd_rv rv, unsigned int min_ms)
{
	struct drbd_resource *res = conn->res;
	struct drbd_twopc_connect_try attempt = {
		.rv = rv,
		.failures = max(READ_ONCE(conn->handshakes), 1U) - 1,
		.retry_connect = conn->conf.rr_conflict == DRBD_ASB_RETRY_CONNECT,
		.force_secondary = res->opts.on_susp_primary_outdated ==
				   DRBD_SUSPENDED_PRIMARY_SECONDARY,
	};
	struct drbd_twopc_connect_next next;

	spin_lock_irq(&res->st.lock);
	attempt.primary = res->st.s.old.role == DRBD_ROLE_PRIMARY;
	attempt.suspended = drbd_state_suspended(&res->st.s, DRBD_OLD);
	spin_unlock_irq(&res->st.lock);
	next = drbd_twopc_after_connect(&attempt);
	if (next.demote)
		drbd_force_secondary(conn);
	if (rv == DRBD_SS_PRIMARY_READER)
		drbd_connect_blocked_by_readers(res);
	switch (next.step) {
	case DRBD_TWOPC_CONNECT_AGAIN:
		drbd_connect_later(conn, max(next.delay_ms, min_ms));
		break;
	case DRBD_TWOPC_CONNECT_GIVE_UP:
		if (!drbd_handshake_is_dry_run(conn))
			drbd_warn(conn, "failure to connect: %s; giving up\n",
				  drbd_rv_text(rv));
		drbd_handshake_abort(conn);
		break;
	case DRBD_TWOPC_CONNECT_LOST:
		drbd_info(conn, "failure to connect: %s; retrying\n",
			  drbd_rv_text(rv));
		drbd_conn_lost(conn, DRBD_C_NETWORK_FAILURE);
		break;
	}
}

/* Initiate the two-phase commit that makes the peer Connected. */
void drbd_connect_work(struct work_struct *work)
{
	struct drbd_connection *conn =
		container_of(work, struct drbd_connection, connect_work.work);
	struct drbd_resource *res = conn->res;
	struct drbd_local_change own = {
		.modify = drbd_connect_modify,
		.arg = conn,
		.no_retry = true,
		.req.attempt = READ_ONCE(conn->handshakes),
		.cause = "connected",
	};
	enum drbd_rv rv = DRBD_SS_SUCCESS;

	if (drbd_conn_is_84(conn)) {
		drbd_84_check_attach(conn);
		return;
	}
	/* Don't block: all waiters would start at once, and collide. */
	if (drbd_twopc_in_progress(res) || down_trylock(&res->change)) {
		drbd_connect_later(conn, CONNECT_SLOT_MS);
		return;
	}
	if (drbd_conn_cstate(conn) == DRBD_C_CONNECTING)
		rv = drbd_change_cluster(res, &own);
	up(&res->change);
	if (rv < DRBD_SS_SUCCESS)
		drbd_connect_handle_result(conn, rv, own.ms);
}

/*
 * The slot of @pd, if a missing confirmation in it allows us to give up the last
 * UUID of our detached disk. Otherwise NULL.
 */
static const struct drbd_uuid_slot *
drbd_slot_for_revert(struct drbd_peer_device *pd)
{
	struct drbd_device *dev = pd->dev;
	const struct drbd_uuid_slot *slot = &dev->uuids.slots[pd->conn->node_id];
	bool async = pd->conn->conf.wire_protocol == DRBD_PROTOCOL_A;

	/* The peer has not advanced. With protocol A, it may lack writes. */
	if (drbd_uuid_equal(pd->uuids.current_uuid, slot->confirmed))
		return async ? NULL : slot;
	/* Follow a successor only if our disk can too; see revert_allowed(). */
	if (dev->res->st.s.quorum_on)
		return slot;
	return async || drbd_multi_primary(dev->res) ? NULL : slot;
}

/*
 * Diskless: if the exposed UUID is unused or lost, and no disk has it, revert
 * to this peer's UUID, or another's newer one. Returns true if reverted.
 */
bool drbd_exposed_revert(struct drbd_peer_device *pd, struct drbd_uuid_env *env)
{
	const struct drbd_uuid_slot *slot = drbd_slot_for_revert(pd);
	struct drbd_device *dev = pd->dev;
	u64 uuid = pd->uuids.current_uuid;
	int n;

	drbd_add_last_peer_uuids(dev, env);
	/* A connected, UpToDate disk may be about to report the UUID. */
	if (env->peer[pd->conn->node_id].disk != DRBD_D_UP_TO_DATE &&
	    drbd_diskless_must_revert_uuid(&dev->uuids, &pd->uuids,
					   pd->conn->node_id, &dev->exposed))
		uuid = dev->exposed.fallback;
	else if (dev->conf.intentional_diskless &&
		 drbd_diskless_uuid_is_lost(&dev->uuids, env, pd->conn->node_id))
		drbd_warn_ratelimited(pd, "no disk has exposed UUID %016llX; using %016llX\n",
				      dev->uuids.exposed, uuid);
	else if (!drbd_diskless_may_revert(&dev->uuids, &pd->uuids, slot,
					   &dev->exposed, env->role))
		return false;
	for (n = 0; n < DRBD_NODES; n++) {
		const struct drbd_uuid_peer *peer = &env->peer[n];

		if (!peer->uuids || peer->no_bitmap)
			continue;
		if (drbd_diskless_peer_pins(&dev->uuids, peer, &dev->exposed))
			return false;
		/* Of several unused generations, keep the newest on a disk. */
		if (drbd_uuid_connected(peer) &&
		    peer->disk >= DRBD_D_OUTDATED &&
		    drbd_peer_has_uuid(peer->uuids, uuid) &&
		    drbd_diskless_may_revert(&dev->uuids, peer->uuids, NULL,
					     &dev->exposed, env->role))
			uuid = peer->uuids->current_uuid;
	}
	drbd_exposed_go_back(dev, uuid);
	return true;
}

/*
 * We are diskless: compare our exposed UUID with the peer's current UUID.
 * Returns true if the peer only lacks writes that can be resent, and is to get
 * our UUID from drbd_relabel_peer_generation().
 */
static noinline_for_stack bool drbd_compare_exposed(struct drbd_peer_device *pd)
{
	struct drbd_device *dev = pd->dev;
	struct drbd_states *st = &dev->res->st;
	bool io_error = dev->res->opts.on_no_quorum == DRBD_NO_DATA_IO_ERROR;
	enum drbd_exposed_result result;
	bool can_replay, reverted;
	struct drbd_uuid_env env;

	spin_lock_irq(&st->lock);
	drbd_volume_uuid_env(dev, &env);
	/* The connect was aborted meanwhile, or the volume deleted. */
	if (!env.peer[pd->conn->node_id].uuids) {
		spin_unlock_irq(&st->lock);
		return false;
	}
	/* We cannot resend what the peer has missed from another Primary. */
	can_replay = !drbd_two_primaries_allowed(dev->res) &&
		     drbd_state_suspended(&st->s, DRBD_OLD) &&
		     drbd_req_can_replay(dev, pd->conn->node_id);
	result = drbd_diskless_compare(&dev->uuids, &env, pd->conn->node_id,
				       &dev->exposed, io_error, can_replay);
	/* discard-my-data: our exposed UUID has lost a split brain. */
	if (result == DRBD_EXPOSED_DISCONNECT &&
	    test_bit(DRBD_CONN_DISCARD_MY_DATA, &pd->conn->flags) &&
	    env.role == DRBD_ROLE_SECONDARY && !drbd_uuid_data_accessible(&env))
		result = DRBD_EXPOSED_ADOPT;
	reverted = (result == DRBD_EXPOSED_OUTDATED ||
		    result == DRBD_EXPOSED_DISCONNECT) &&
		   drbd_exposed_revert(pd, &env);
	switch (reverted ? DRBD_EXPOSED_RETRY : result) {
	case DRBD_EXPOSED_SAME:
	case DRBD_EXPOSED_RELABEL:
		break;
	case DRBD_EXPOSED_ADOPT:
		if (drbd_diskless_adopt(&dev->uuids, &pd->uuids, env.role))
			pd->conn->hs.retry = true;
		break;
	case DRBD_EXPOSED_RETRY:
		pd->conn->hs.retry = true;
		break;
	case DRBD_EXPOSED_OUTDATED:
		/* See drbd_outdated_by_primary(). */
		pd->hs_disk = DRBD_D_OUTDATED;
		if (env.role == DRBD_ROLE_PRIMARY &&
		    !drbd_diskless_peer_behind(&dev->uuids, &pd->uuids,
					       &dev->exposed, io_error))
			pd->hs_disk = DRBD_D_CONSISTENT;
		break;
	case DRBD_EXPOSED_DISCONNECT:
		/* The UUIDs of other peers may show that it is merely older. */
		drbd_add_last_peer_uuids(dev, &env);
		if (drbd_diskless_newer_peers(&dev->uuids, &env,
					      pd->conn->node_id)) {
			pd->hs_disk = DRBD_D_OUTDATED;
			break;
		}
		if (!drbd_handshake_log_suppressed(pd->conn))
			drbd_err(pd, "has current UUID %016llX, but we need %016llX\n",
				 pd->uuids.current_uuid, dev->uuids.exposed);
		/* A peer without quorum may yet revert an unused UUID. */
		pd->conn->hs.retry |= st->s.quorum_on && !pd->state.quorum &&
				      drbd_req_state(dev)->old.have_quorum;
		/* Our disk can resync the peer once it is attached again. */
		pd->conn->hs.retry |=
			drbd_uuid_equal(dev->uuids.current_uuid,
					dev->uuids.exposed) &&
			drbd_uuid_known(&dev->uuids, pd->uuids.current_uuid);
		pd->conn->hs.disconnect = true;
		break;
	}
	spin_unlock_irq(&st->lock);
	if (reverted || result == DRBD_EXPOSED_ADOPT)
		drbd_uuids_reevaluate_state(pd, true);
	return result == DRBD_EXPOSED_RELABEL;
}

/*
 * Two disks with protocol A cannot tell which has more writes once one has
 * restarted. So a lagging disk may have overwritten that of @pd in our absence.
 */
static bool drbd_lag_may_have_spread(struct drbd_peer_device *pd)
{
	return pd->conn->conf.wire_protocol == DRBD_PROTOCOL_A &&
	       drbd_lagging_nodes(pd->dev);
}

/*
 * A Primary without a good disk must not use one that lacks completed writes.
 * Wait until another disk has outdated that one, or for the demotion.
 */
noinline_for_stack bool drbd_check_peer_lag(struct drbd_peer_device *pd)
{
	struct drbd_device *dev = pd->dev;
	u64 *lagged = &dev->lagged[pd->conn->node_id];
	struct drbd_uuid_env env;
	struct drbd_req *req;
	bool suspect;

	guard(spinlock_irq)(&dev->res->st.lock);
	drbd_volume_uuid_env(dev, &env);
	if (env.disk < DRBD_D_OUTDATED && pd->state.disk >= DRBD_D_OUTDATED) {
		list_for_each_entry(req, &dev->res->writes, writes)
			drbd_req_mark_lagged(req);
	}
	suspect = !drbd_uuid_data_accessible(&env) &&
		  drbd_lag_may_have_spread(pd);
	if (env.role != DRBD_ROLE_PRIMARY) {
		/* Going on with this disk gives up what it may lack. */
		if (suspect && pd->state.disk >= DRBD_D_OUTDATED)
			memset(dev->lagged, 0, sizeof(dev->lagged));
		*lagged = 0;
		dev->unflushed[pd->conn->node_id] = 0;
	}
	if (env.disk > DRBD_D_OUTDATED || !pd->uuids_valid)
		return false;
	/* Our Outdated disk would become the target of a better one. */
	if (env.disk == DRBD_D_OUTDATED && pd->state.disk <= DRBD_D_OUTDATED)
		return false;
	if (drbd_peer_lost_cache(pd)) {
		/* Remember that there is a better disk, as we may lose that. */
		if (drbd_uuid_data_accessible(&env))
			*lagged = dev->uuids.exposed;
		else if (drbd_flushed_disk_absent(dev, pd->conn->node_id))
			return pd->state.disk >= DRBD_D_OUTDATED;
	}
	if (env.role == DRBD_ROLE_PRIMARY && suspect)
		*lagged = dev->uuids.exposed;
	if (!*lagged || !drbd_uuid_equal(*lagged, dev->uuids.exposed) ||
	    !drbd_uuid_equal(*lagged, pd->uuids.current_uuid))
		return false;
	return pd->state.disk > DRBD_D_OUTDATED ||
	       (pd->state.disk == DRBD_D_OUTDATED &&
		!drbd_uuid_data_accessible(&env));
}

/* Will connecting to this diskless peer outdate our disk? */
noinline_for_stack bool drbd_outdated_by_peer(struct drbd_peer_device *pd)
{
	struct drbd_uuid_env env;

	guard(spinlock_irq)(&pd->dev->res->st.lock);
	drbd_volume_uuid_env(pd->dev, &env);
	return pd->state.disk == DRBD_D_DISKLESS &&
	       env.peer[pd->conn->node_id].uuids &&
	       drbd_uuid_outdated_at_connect(&pd->dev->uuids, &env,
					     pd->conn->node_id, pd->state.role,
					     pd->told_disk, pd->hs_outdate);
}

/*
 * Record the result of drbd_compare_exposed() for DRBD_DO_RELABEL_PREDECESSOR.
 * Returns false if it contradicts the UUID that we have already sent.
 */
static bool drbd_handshake_arm_relabel(struct drbd_peer_device *pd,
				       bool relabel)
{
	struct drbd_state_pd *sp;

	guard(spinlock_irq)(&pd->dev->res->st.lock);
	sp = drbd_pd_state(pd);
	if (sp)
		sp->predecessor_armed = relabel;
	return drbd_diskless_check_sent(&pd->dev->exposed, pd->conn->node_id,
					relabel, pd->uuids.current_uuid);
}

static bool drbd_handshake_complete(struct drbd_connection *conn)
{
	struct drbd_peer_device *pd;
	unsigned long i;

	guard(rcu)();
	xa_for_each(&conn->peer_devices, i, pd) {
		if (!pd->hs_state)
			return false;
	}
	return !xa_empty(&conn->peer_devices);
}

/* Validate the resulting state now, as the commit cannot be refused. */
void drbd_handshake_validate_state(struct drbd_connection *conn)
{
	struct drbd_change chg;
	enum drbd_rv rv;
	bool primary;

	drbd_change_begin(&chg, &conn->res->st, DRBD_CHG_PREPARE);
	primary = conn->res->st.s.old.role == DRBD_ROLE_PRIMARY;
	conn->hs.retry |= conn->hs.overtaken;
	drbd_connect_propose(conn, true);
	rv = drbd_change_check(&chg);
	drbd_change_cancel(&chg);
	if (rv >= DRBD_SS_SUCCESS)
		return;
	if (!drbd_handshake_log_suppressed(conn))
		drbd_info(conn, "cannot connect: %s%s%s\n", drbd_rv_text(rv),
			  chg.why.text[0] ? ": " : "", chg.why.text);
	/* A Secondary only needs good data for its readers. */
	if (rv == DRBD_SS_NO_UP_TO_DATE_DISK && !primary)
		rv = DRBD_SS_PRIMARY_READER;
	if (rv == DRBD_SS_PRIMARY_READER)
		drbd_connect_blocked_by_readers(conn->res);
	/* Other reasons are transient, such as a resync with a third node. */
	if ((rv == DRBD_SS_NO_UP_TO_DATE_DISK || rv == DRBD_SS_TWO_PRIMARIES) &&
	    conn->conf.rr_conflict != DRBD_ASB_RETRY_CONNECT)
		conn->hs.disconnect = true;
	else
		conn->hs.retry = true;
}

/* Is the peer a working Primary, or connected to one? */
static bool drbd_peer_took_over(const struct drbd_peer_device *pd)
{
	const struct drbd_wire_state *state = &pd->state;

	if (drbd_has_second_primary(pd->conn) || !state->quorum ||
	    state->susp_nod || state->susp_fen)
		return false;
	return state->role == DRBD_ROLE_PRIMARY ||
	       (state->disk == DRBD_D_UP_TO_DATE &&
		!(pd->uuids.flags & DRBD_UUID_FLAG_STABLE));
}

/*
 * on-suspended-primary-outdated force-secondary. This is decided before the
 * vote, as the target of a connect is not told why it fails, and a NO would end
 * in StandAlone. Returns true if we were demoted and must repeat the handshake.
 */
static bool drbd_handshake_force_secondary(struct drbd_peer_device *pd,
					   enum drbd_disk disk)
{
	struct drbd_connection *conn = pd->conn;
	struct drbd_resource *res = conn->res;
	const struct drbd_state_vector *s = &res->st.s;
	bool demote;

	if (drbd_handshake_is_dry_run(conn))
		return false;
	spin_lock_irq(&res->st.lock);
	pd->hs_superseded = pd->state.disk >= DRBD_D_NEGOTIATING &&
			    drbd_uuid_superseded(&pd->dev->uuids, disk,
						 &pd->uuids, pd->hs.d.strategy);
	demote = res->opts.on_susp_primary_outdated ==
		 DRBD_SUSPENDED_PRIMARY_SECONDARY &&
		 s->old.role == DRBD_ROLE_PRIMARY &&
		 drbd_state_suspended(s, DRBD_OLD) &&
		 (pd->hs_superseded || drbd_primary_replaced(pd, pd->hs.repl) ||
		  ((s->old.susp_quorum || s->old.susp_nod) &&
		   drbd_peer_took_over(pd)));
	spin_unlock_irq(&res->st.lock);
	if (!demote)
		return false;
	drbd_force_secondary(conn);
	drbd_outdate_sync_targets(conn);
	return true;
}

/*
 * DRBD_MDF_SYNC_MIRROR must not make us the source for a peer that is Primary
 * or connected to one. That connection may be dead already, so wait for a ping
 * timeout before ignoring the flag. Returns true to repeat the handshake.
 */
static bool drbd_handshake_mirror_waits(struct drbd_peer_device *pd)
{
	struct drbd_connection *conn = pd->conn;
	bool primary = pd->state.role == DRBD_ROLE_PRIMARY;
	bool follows, yielded;

	guard(spinlock_irq)(&conn->res->st.lock);
	if (!drbd_pd_state(pd) || !pd->uuids_valid ||
	    pd->state.disk < DRBD_D_INCONSISTENT ||
	    !drbd_uuid_equal(pd->uuids.current_uuid, pd->dev->uuids.current_uuid))
		return false;
	follows = primary || !(pd->uuids.flags & DRBD_UUID_FLAG_STABLE);
	/* Beside a Primary without data, both disks would end up Outdated. */
	follows |= drbd_req_disk(pd->dev) == DRBD_D_OUTDATED &&
		   drbd_state_peer_is_primary(&conn->res->st.s);
	yielded = pd->mirror_yields;
	if (!follows || !drbd_mirror_outranks(pd) ||
	    drbd_owes_crash_resync(pd, true)) {
		pd->mirror_yields = false;
		pd->mirror_until = 0;
		return yielded;
	}
	if (!pd->mirror_until)
		pd->mirror_until = (jiffies + 2 * conn->conf.ping_int * HZ +
				    conn->conf.ping_timeo * HZ / 10) | 1;
	pd->mirror_yields = primary || time_after(jiffies, pd->mirror_until);
	return !yielded;
}

/*
 * Only unacknowledged writes are resent after a suspension. A peer that has
 * rebooted may have lost the others with its cache, and needs a resync instead.
 * Returns true if that takes a reconnect.
 */
static bool drbd_handshake_peer_rebooted(struct drbd_peer_device *pd)
{
	struct drbd_connection *conn = pd->conn;

	guard(spinlock_irq)(&conn->res->st.lock);
	if (pd->hs.outcome != DRBD_OUTCOME_CONNECT ||
	    pd->hs.repl != DRBD_R_ESTABLISHED ||
	    pd->state.disk < DRBD_D_OUTDATED ||
	    (drbd_conn_is_84(conn) ? pd->state.disk == DRBD_D_UP_TO_DATE :
				pd->uuids.flags & DRBD_UUID_FLAG_RECONNECT) ||
	    !drbd_req_acked_unstable(pd->dev, conn->node_id))
		return false;
	drbd_req_walk(conn->res, DRBD_REQ_EV_SUSPEND_CANCEL, conn->node_id);
	set_bit(DRBD_CONN_PEER_REBOOTED, &conn->flags);
	return true;
}

#define IN_TRANSIT_ATTEMPTS	5

/*
 * Has the new UUID of a Primary that both disks are connected to only reached
 * one of them? That one keeps no bitmap UUID for the other, so connecting now
 * would take a full resync.
 */
static noinline_for_stack bool
drbd_new_uuid_in_transit(struct drbd_peer_device *pd)
{
	struct drbd_uuid_env env;

	guard(spinlock_irq)(&pd->dev->res->st.lock);
	drbd_volume_uuid_env(pd->dev, &env);
	return (pd->hs.d.rule == DRBD_RULE_HISTORY_SELF ||
		pd->hs.d.rule == DRBD_RULE_HISTORY_PEER) &&
	       env.disk == DRBD_D_UP_TO_DATE && pd->state.disk == env.disk &&
	       !(pd->uuids.flags & DRBD_UUID_FLAG_STABLE) &&
	       pd->uuids.node_mask & drbd_uuid_authoritative(&env) &&
	       READ_ONCE(pd->conn->handshakes) <= IN_TRANSIT_ATTEMPTS;
}

/* Connected peers still have the abandoned generation, and must compare. */
static void drbd_handshake_reverted(struct drbd_peer_device *pd)
{
	struct drbd_device *dev = pd->dev;
	struct drbd_connection *conn;

	drbd_info(dev, "no write has completed since UUID %016llX; reverting to it\n",
		  dev->uuids.current_uuid);
	drbd_for_each_connection(dev->res, conn) {
		if (drbd_conn_cstate(conn) == DRBD_C_CONNECTED)
			drbd_conn_lost(conn, DRBD_C_NETWORK_FAILURE);
	}
	scoped_guard(spinlock_irq, &dev->res->st.lock)
		dev->md_dirty = true;
	drbd_md_sync(dev);
}

/* Record the peer's @state, and return the state of the local disk. */
static enum drbd_disk drbd_handshake_record(struct drbd_peer_device *pd,
					    const struct drbd_wire_state *state)
{
	const struct drbd_state_dev *sd;

	guard(spinlock_irq)(&pd->conn->res->st.lock);
	sd = drbd_req_state(pd->dev);
	pd->state = *state;
	pd->last_conn = state->conn;
	pd->hs_disk = state->disk;
	return sd ? sd->old.disk : DRBD_D_DISKLESS;
}

/* Store @r in pd->hs, as a retry if the nodes must not connect yet. */
static void drbd_handshake_store_result(struct drbd_peer_device *pd,
					struct drbd_handshake_result *r)
{
	struct drbd_connection *conn = pd->conn;
	struct drbd_device *dev = pd->dev;

	spin_lock_irq(&conn->res->st.lock);
	if ((r->outcome == DRBD_OUTCOME_CONNECT ||
	     r->outcome == DRBD_OUTCOME_RETRY) &&
	    (drbd_primary_replaced(pd, r->repl) ||
	     drbd_peer_has_other_primary(pd, r->repl))) {
		if (!drbd_handshake_log_suppressed(conn))
			drbd_warn(pd, "peer has the data of another Primary; demote this node to connect\n");
		r->outcome = DRBD_OUTCOME_RETRY;
	}
	if (r->outcome == DRBD_OUTCOME_CONNECT &&
	    r->repl == DRBD_R_WF_BITMAP_T &&
	    drbd_diskless_peer_ahead(&dev->uuids, &pd->uuids, &dev->exposed))
		dev->exposed.successor = pd->uuids.current_uuid;
	r->stay_outdated = drbd_must_stay_outdated(pd);
	if (pd->hs_uuids)
		pd->hs = *r;
	spin_unlock_irq(&conn->res->st.lock);
	if (r->outcome == DRBD_OUTCOME_CONNECT && drbd_new_uuid_in_transit(pd))
		pd->hs.outcome = DRBD_OUTCOME_RETRY;
	if (r->outcome != DRBD_OUTCOME_CONNECT)
		return;
	if (drbd_check_peer_lag(pd)) {
		if (!drbd_handshake_log_suppressed(conn))
			drbd_warn(pd, "may lack completed writes; unless a better disk resyncs it, demote this node to connect\n");
		pd->hs.outcome = DRBD_OUTCOME_RETRY;
	} else if (drbd_must_meet_disk_first(pd)) {
		if (!drbd_handshake_log_suppressed(conn))
			drbd_warn(pd, "our disk may lack completed writes; unless a better disk resyncs it, demote the peer to connect\n");
		pd->hs.outcome = DRBD_OUTCOME_RETRY;
	}
}

/* Merge the outcome for this volume into that of the connection. */
static int drbd_handshake_volume_done(struct drbd_peer_device *pd)
{
	struct drbd_connection *conn = pd->conn;
	struct drbd_resource *res = conn->res;

	mutex_lock(&res->cluster.mutex);
	/* If the connect was aborted, the next one must not use this result. */
	if (!pd->hs_uuids) {
		mutex_unlock(&res->cluster.mutex);
		return 0;
	}
	pd->hs_state = true;
	conn->hs.retry |= pd->hs.outcome == DRBD_OUTCOME_RETRY;
	conn->hs.disconnect |= pd->hs.outcome == DRBD_OUTCOME_DISCONNECT;
	conn->hs.complete = drbd_handshake_complete(conn);
	if (conn->hs.complete && !conn->hs.retry && !conn->hs.disconnect)
		drbd_handshake_validate_state(conn);
	mutex_unlock(&res->cluster.mutex);
	if (drbd_conn_is_84(conn))
		return conn->hs.complete ? drbd_handshake_commit_84(conn) : 0;
	drbd_cluster_handshake_progress(conn);
	return 0;
}

/* Handle the peer's first P_STATE of this handshake. */
int drbd_receive_state_handshake(struct drbd_peer_device *pd,
				 const struct drbd_wire_state *state)
{
	struct drbd_connection *conn = pd->conn;
	struct drbd_handshake_result r = {
		.outcome = DRBD_OUTCOME_CONNECT,
		.repl = DRBD_R_ESTABLISHED,
	};
	enum drbd_disk disk;
	bool relabel = false;
	int err;

	/* A diskless 8.4 peer sends no UUIDs. */
	if (drbd_conn_is_84(conn) && state->disk < DRBD_D_NEGOTIATING)
		pd->hs_uuids = true;
	if (pd->hs_state || !pd->hs_uuids)
		return 0;
	err = drbd_sizes_handshake(pd, state);
	if (err)
		return err;
	disk = drbd_handshake_record(pd, state);
	if (disk >= DRBD_D_NEGOTIATING && state->disk >= DRBD_D_NEGOTIATING)
		drbd_handshake_compare(pd, false, &r);
	else if (drbd_handshake_is_dry_run(conn))
		r.outcome = DRBD_OUTCOME_DISCONNECT;
	else if (drbd_exposed_resume(pd) || drbd_exposed_yield(pd))
		r.outcome = DRBD_OUTCOME_RETRY;
	else if (!drbd_conn_is_84(conn) &&
		 drbd_diskless_must_compare(READ_ONCE(conn->res->st.s.old.role),
					    disk, state->disk))
		relabel = drbd_compare_exposed(pd);
	/* Even after an abort, go on: the UUID fix in @r has been applied. */
	drbd_handshake_store_result(pd, &r);
	pd->hs_outdate = drbd_outdated_by_peer(pd);
	if (r.outdate)
		drbd_outdate_disk(pd->dev, "peer-uuids");
	if (drbd_handshake_peer_rebooted(pd)) {
		drbd_info(pd, "may have lost acknowledged writes; reconnecting\n");
		return -EAGAIN;
	}
	if (r.d.fix == DRBD_FIX_REVERT_SELF)
		drbd_handshake_reverted(pd);
	else if (r.outcome == DRBD_OUTCOME_RETRY)
		drbd_learn_superseded_uuid(pd);
	if (!drbd_handshake_arm_relabel(pd, relabel)) {
		drbd_info(pd, "must be sent a different UUID; reconnecting\n");
		drbd_conn_lost(conn, DRBD_C_NETWORK_FAILURE);
		return 0;
	}
	if (drbd_handshake_force_secondary(pd, disk) ||
	    (pd->hs.outcome == DRBD_OUTCOME_CONNECT &&
	     (drbd_handshake_mirror_waits(pd) || drbd_uuid_revise_claim(pd))))
		pd->hs.outcome = DRBD_OUTCOME_RETRY;
	if (r.outcome == DRBD_OUTCOME_CONNECT &&
	    (drbd_peer_primary_overtaken(pd) || drbd_compare_waits(pd, disk)))
		pd->hs.outcome = DRBD_OUTCOME_RETRY;
	drbd_predict_peer_disk(pd);
	pd->missed = DRBD_MISSED_NONE;
	return drbd_handshake_volume_done(pd);
}
