// SPDX-License-Identifier: GPL-2.0-only
/*
 * Fencing of unreachable peers (the fence-peer helper)
 *
 * The helper may query this resource, so it runs without the locks that a query
 * takes. If the peer connects in the meantime, even briefly, the result is
 * stale, and is ignored.
 */

#include "../io/io.h"
#include "../meta/meta.h"
#include "../net/net.h"
#include "../resync/exchange_rules.h"
#include "../state/change_rules.h"
#include "../state/log.h"
#include "cluster.h"
#include "role_rules.h"

/* Sample the fencing inputs. Returns false if @conn is being deleted. */
static bool drbd_fence_sample_state(struct drbd_connection *conn,
				    struct drbd_fence_conn *fc)
{
	struct drbd_resource *res = conn->res;
	const struct drbd_state_vector *s = &res->st.s;
	int c = drbd_states_conn(&res->st, conn->node_id);
	bool good = s->ndev, unproven = false;
	unsigned int d;

	lockdep_assert_held(&conn->res->st.lock);

	/* After del-peer, the node id may belong to a new connection. */
	if (c < 0 || READ_ONCE(conn->unregistered))
		return false;
	*fc = (struct drbd_fence_conn) {
		.fencing = conn->conf.fencing_policy,
		.conn = s->conn[c].old.cstate,
		.primary = s->old.role == DRBD_ROLE_PRIMARY,
		.intentional_diskless = s->ndev,
		.helper_disabled = drbd_helper_disabled(),
	};
	for (d = 0; d < s->ndev; d++) {
		struct drbd_device *dev =
			xa_load(&res->devices, s->dev[d].volume);

		fc->best_disk = max(fc->best_disk, s->dev[d].old.disk);
		good &= drbd_state_has_good_data(s, d, DRBD_OLD);
		unproven |= s->dev[d].old.disk == DRBD_D_CONSISTENT &&
			    !drbd_state_has_good_data(s, d, DRBD_OLD);
		fc->best_pdsk =
			max(fc->best_pdsk, drbd_state_pd(s, d, c)->old.disk);
		fc->intentional_diskless &= dev &&
					    dev->conf.intentional_diskless;
	}
	/* With a bad disk, a Primary goes on writing to a third one. */
	if (fc->primary && good && !fc->intentional_diskless)
		fc->best_disk = DRBD_D_UP_TO_DATE;
	/* An UpToDate volume says nothing about one that is only Consistent. */
	if (!fc->primary && unproven)
		fc->best_disk = DRBD_D_CONSISTENT;
	return true;
}

static bool drbd_conn_in_handshake(struct drbd_connection *conn)
{
	const struct drbd_state_vector *s = &conn->res->st.s;
	int c = drbd_states_conn(&conn->res->st, conn->node_id);
	unsigned int d;

	for (d = 0; c >= 0 && d < s->ndev; d++) {
		if (drbd_state_pd(s, d, c)->handshake_running)
			return true;
	}
	return false;
}

/*
 * A peer that fences us has closed its connection, but our end may still be
 * open. A connect or a resync that finishes there would make the disk UpToDate
 * after "outdate". So restart all handshakes, and then ping the other peers.
 * Returns false if interrupted by a signal.
 */
bool drbd_close_half_open(struct drbd_resource *res)
{
	struct drbd_connection *conn;
	bool fencing = false, restart;

	if (READ_ONCE(res->st.s.old.role) == DRBD_ROLE_PRIMARY)
		return true;
	drbd_for_each_connection(res, conn) {
		if (READ_ONCE(conn->conf.fencing_policy) == DRBD_FENCING_DONT_CARE)
			continue;
		fencing = true;
		spin_lock_irq(&res->st.lock);
		restart = drbd_conn_in_handshake(conn);
		spin_unlock_irq(&res->st.lock);
		if (restart)
			drbd_reconnect(conn, "outdate during the handshake");
	}
	/* A Primary may have a fencing policy although we do not. */
	scoped_guard(spinlock_irq, &res->st.lock)
		fencing |= drbd_state_peer_is_primary(&res->st.s);
	return !fencing || drbd_ping_peers(res);
}

/*
 * Resume I/O that was suspended for fencing the peer. With @anyway, do so even
 * if the peer is neither fenced nor reconnected.
 */
void drbd_fence_resume_io(struct drbd_connection *conn, bool anyway)
{
	struct drbd_states *st = &conn->res->st;
	struct drbd_change chg;
	int c;

	drbd_change_begin(&chg, st, DRBD_CHG_LOCAL_ONLY);
	chg.cause = "after-fencing";
	c = drbd_states_conn(st, conn->node_id);
	anyway |= c >= 0 && st->s.conn[c].old.unfenced;
	if (c >= 0 && (anyway || drbd_state_fencing_end(&st->s, c, DRBD_OLD) !=
					 DRBD_FENCING_PENDING))
		st->s.conn[c].new.susp_fen = false;
	drbd_change_end(&chg);
}

static unsigned int drbd_count_other_disks(const struct drbd_state_dev *dev)
{
	unsigned int n = 0;
	int node;

	for (node = 0; node < DRBD_NODES; node++) {
		if (dev->slot_flags[node] & DRBD_MDF_HAVE_BITMAP)
			n++;
	}
	return n;
}

/*
 * May a Consistent disk become UpToDate, now that the absent peer is fenced?
 * If a connected peer is UpToDate, the promotion succeeds without forcing this
 * disk, which would stay Consistent and miss the writes.
 */
static bool drbd_fence_settles_disk(const struct drbd_state_vector *s,
				    unsigned int d)
{
	unsigned int c;

	if (s->dev[d].new.disk != DRBD_D_CONSISTENT ||
	    s->old.role == DRBD_ROLE_PRIMARY || drbd_state_peer_is_primary(s))
		return false;
	for (c = 0; c < s->nconn; c++) {
		const struct drbd_state_pd *pd = drbd_state_pd(s, d, c);

		if (pd->new.disk == DRBD_D_UP_TO_DATE && pd->stable &&
		    drbd_repl_is_steady(pd->new.repl) && !pd->oos_bits &&
		    drbd_uuid_equal(pd->current_uuid, s->dev[d].current_uuid))
			return drbd_state_may_be_up_to_date(s, d);
	}
	return false;
}

/* Put the helper's result into the new state; returns the best peer disk. */
static enum drbd_disk
drbd_fence_propose_result(struct drbd_connection *conn,
			  const struct drbd_fence_result *result)
{
	struct drbd_state_vector *s = &conn->res->st.s;
	int c = drbd_states_conn(&conn->res->st, conn->node_id);
	enum drbd_disk best = DRBD_D_DISKLESS;
	unsigned int d;

	for (d = 0; d < s->ndev; d++) {
		struct drbd_state_pd *pd = drbd_state_pd(s, d, c);
		struct drbd_device *dev =
			xa_load(&conn->res->devices, s->dev[d].volume);
		unsigned int others = drbd_count_other_disks(&s->dev[d]);

		/*
		 * Absent disks can make each other UpToDate between two calls
		 * of the helper, so quorum must not rely on its result. Up to
		 * three nodes accept that, to let the last one go on alone.
		 */
		if (dev && others > 2)
			dev->doubted |= drbd_node_mask(conn->node_id);
		/* DUnknown sorts above Outdated, so it is limited as well. */
		pd->new.disk = min(pd->new.disk, result->pdsk);
		/* The only disk of a volume cannot miss a write. */
		if (others)
			s->dev[d].new.disk =
				min(s->dev[d].new.disk, result->disk);
		if (drbd_fence_settles_disk(s, d))
			s->dev[d].new.disk = DRBD_D_UP_TO_DATE;
		best = max(best, pd->new.disk);
	}
	return best;
}

/*
 * With resource-only, a second Primary does not wait until it has fenced us. If
 * we have lost quorum, and another node besides the peer of @conn, those may
 * have kept it and completed writes. Fencing them must not restore our quorum.
 * A peer that we have lost as a Secondary has to fence us before its promotion.
 */
static bool drbd_peers_may_be_quorate(struct drbd_connection *conn)
{
	const struct drbd_state_vector *s = &conn->res->st.s;
	bool second = false, unknown = false;
	unsigned int c, d;

	if (conn->conf.fencing_policy != DRBD_FENCING_RESOURCE_ONLY ||
	    !drbd_two_primaries_allowed(conn->res) ||
	    s->old.role != DRBD_ROLE_PRIMARY ||
	    drbd_state_all_quorate(s, DRBD_OLD))
		return false;
	for (c = 0; c < s->nconn; c++) {
		second |= s->conn[c].old.may_be_primary;
		for (d = 0; d < s->ndev; d++) {
			if (s->conn[c].node_id != conn->node_id &&
			    drbd_state_pd(s, d, c)->old.disk == DRBD_D_UNKNOWN)
				unknown = true;
		}
	}
	return second && unknown;
}

static bool drbd_fence_apply_exit_code(struct drbd_connection *conn, int code,
				       unsigned int connects)
{
	struct drbd_resource *res = conn->res;
	struct drbd_fence_result result;
	struct drbd_fence_conn fc;
	struct drbd_change chg;
	enum drbd_disk best;
	enum drbd_rv rv;

	drbd_change_begin(&chg, &res->st, DRBD_CHG_LOCAL_ONLY);
	chg.cause = "fence-peer";
	if (!drbd_fence_sample_state(conn, &fc) ||
	    fc.conn >= DRBD_C_CONNECTED || drbd_conn_in_handshake(conn) ||
	    conn->connects != connects) {
		/* Fence again if the handshake fails. */
		if (drbd_conn_in_handshake(conn))
			conn->fenced = conn->connects - 1;
		drbd_change_cancel(&chg);
		drbd_info(conn,
			  "ignoring the fence-peer exit code: peer reconnected\n");
		return false;
	}
	if (drbd_peers_may_be_quorate(conn)) {
		drbd_change_cancel(&chg);
		drbd_warn(conn,
			  "ignoring the fence-peer exit code: another Primary may have quorum\n");
		return false;
	}
	drbd_fence_result(code, fc.fencing, fc.best_disk, &result);
	best = drbd_fence_propose_result(conn, &result);
	res->cluster.known_lost |= drbd_node_mask(conn->node_id);
	rv = drbd_change_end(&chg);
	if (code == -EINTR)
		drbd_info(conn, "fencing was interrupted\n");
	else if (result.broken || result.against_policy)
		drbd_err(conn, "fence-peer helper returned %d (%s)\n", code,
			 result.reason);
	else
		drbd_info(conn, "fence-peer helper returned %d (%s)\n", code,
			  result.reason);
	return rv >= DRBD_SS_SUCCESS && drbd_fence_succeeded(best);
}

/*
 * Must the peer be fenced before promotion? With @unknown, only if it may have
 * newer data than we do.
 */
bool drbd_fence_wanted(struct drbd_connection *conn, bool unknown)
{
	struct drbd_fence_conn fc;

	guard(spinlock_irq)(&conn->res->st.lock);
	if (!drbd_fence_sample_state(conn, &fc) || fc.conn >= DRBD_C_CONNECTED)
		return false;
	if (unknown)
		return fc.best_pdsk == DRBD_D_UNKNOWN &&
		       fc.best_disk == DRBD_D_CONSISTENT;
	return !drbd_fence_succeeded(fc.best_pdsk);
}

/*
 * Must @conn be fenced too, because it may have been resynced from @lost? With
 * @again, only if it has an Inconsistent disk, which fencing cannot outdate.
 */
static bool drbd_peer_may_sync_from(struct drbd_connection *conn,
				    struct drbd_connection *lost, bool again)
{
	struct drbd_peer_device *pd;
	struct drbd_fence_conn fc;
	unsigned long volume;

	guard(spinlock_irq)(&conn->res->st.lock);
	if (conn == lost || !drbd_fence_sample_state(conn, &fc) ||
	    fc.fencing == DRBD_FENCING_DONT_CARE)
		return false;
	/* With resource-only, I/O only waits if fencing is to restore quorum. */
	if (fc.fencing != DRBD_FENCING_RESOURCE_AND_STONITH &&
	    drbd_state_all_quorate(&conn->res->st.s, DRBD_OLD))
		return false;
	if (fc.best_pdsk != DRBD_D_OUTDATED)
		return fc.best_pdsk == DRBD_D_INCONSISTENT;
	/* A helper may report an Inconsistent peer as Outdated. */
	xa_for_each(&conn->peer_devices, volume, pd) {
		if (pd->state.disk == DRBD_D_INCONSISTENT)
			return true;
	}
	return !again && lost->outdated_peers & drbd_node_mask(conn->node_id);
}

static bool drbd_fence_code_ok(int code, const struct drbd_fence_conn *fc)
{
	struct drbd_fence_result result;

	drbd_fence_result(code, fc->fencing, fc->best_disk, &result);
	return drbd_fence_succeeded(result.pdsk);
}

/*
 * Returns the exit code of fence-peer. If the peer is back and in sync by then,
 * unfence-peer may have come too early to undo it, so call that again.
 */
static int drbd_run_fence_helper(struct drbd_connection *conn)
{
	int code = drbd_helper(conn->res, NULL, conn, "fence-peer");
	struct drbd_peer_device *pd;
	unsigned long i;

	scoped_guard(spinlock_irq, &conn->res->st.lock) {
		xa_for_each(&conn->peer_devices, i, pd) {
			const struct drbd_state_pd *sp = drbd_pd_state(pd);

			if (!sp || sp->old.disk != DRBD_D_UP_TO_DATE ||
			    drbd_req_disk(pd->dev) != DRBD_D_UP_TO_DATE)
				return code;
		}
	}
	if (drbd_conn_cstate(conn) == DRBD_C_CONNECTED)
		drbd_helper(conn->res, NULL, conn, "unfence-peer");
	return code;
}

/*
 * An absent peer that is Inconsistent or Outdated cannot take over. But it may
 * have been resynced from @fenced, whose helper has just returned @code. Fence
 * it now, and return its exit code instead if that fails. Even a peer that has
 * left gracefully may have returned by now.
 *
 * Such peers can also resync each other, and the helper cannot outdate a disk
 * that is still Inconsistent. So repeat it for those. A round outdates each one
 * that has finished by then, hence as many rounds as peers are enough.
 */
static int drbd_fence_sync_targets(struct drbd_connection *fenced,
				   const struct drbd_fence_conn *fc, int code)
{
	unsigned int round, rounds = 0;
	struct drbd_connection *conn;
	int other;

	for (round = 0; !round || round < rounds; round++) {
		drbd_for_each_connection(fenced->res, conn) {
			if (!drbd_fence_code_ok(code, fc) ||
			    !drbd_peer_may_sync_from(conn, fenced, round))
				continue;
			if (!drbd_ping_peer(conn))
				code = -EINTR;
			if (code == -EINTR || drbd_conn_cstate(conn) == DRBD_C_CONNECTED)
				continue;
			rounds += !round;
			other = drbd_run_fence_helper(conn);
			if (!drbd_fence_code_ok(other, fc) &&
			    drbd_conn_cstate(conn) != DRBD_C_CONNECTED)
				code = other;
		}
	}
	return code;
}

/*
 * Run the fence-peer helper if needed, and wait for it. Returns true if the
 * peer is fenced or need not be.
 */
bool drbd_fence_peer(struct drbd_connection *conn)
{
	struct drbd_fence_conn fc;
	unsigned int connects;
	bool known;
	int code, c;

	drbd_helper_wait_queued(NULL, conn);
	/* The peers that have our data may be gone too. */
	if (READ_ONCE(conn->res->st.s.old.role) == DRBD_ROLE_PRIMARY &&
	    !drbd_count_up_to_date(conn->res))
		drbd_ping_peers(conn->res);
	spin_lock_irq(&conn->res->st.lock);
	known = drbd_fence_sample_state(conn, &fc);
	connects = conn->connects;
	/* A promotion fences one peer after the other, long after their loss. */
	if (known && !fc.primary)
		conn->outdated_peers |=
			drbd_outdated_peers(&conn->res->st.s, conn->node_id);
	c = drbd_states_conn(&conn->res->st, conn->node_id);
	if (known && drbd_fence_plan(&fc) == DRBD_FENCE_NO_DATA)
		conn->res->st.s.conn[c].old.unfenced = true;
	spin_unlock_irq(&conn->res->st.lock);
	if (!known)
		return false;
	switch (drbd_fence_plan(&fc)) {
	case DRBD_FENCE_CONNECTED:
		return false;
	case DRBD_FENCE_NO_DATA:
		drbd_warn(conn, "not fencing the peer: no Consistent local disk\n");
		drbd_fence_resume_io(conn, false);
		return false;
	case DRBD_FENCE_NOT_NEEDED:
		return true;
	case DRBD_FENCE_RUN:
		break;
	}
	code = drbd_run_fence_helper(conn);
	code = drbd_fence_sync_targets(conn, &fc, code);
	/* Do not resume with a new UUID that the other peers cannot get. */
	if (fc.primary && fc.fencing == DRBD_FENCING_RESOURCE_AND_STONITH)
		drbd_ping_peers(conn->res);
	return drbd_fence_apply_exit_code(conn, code, connects);
}

/* Are all peers connected, and all nodes Secondary? */
static bool drbd_all_secondary(struct drbd_resource *res)
{
	const struct drbd_state_vector *s = &res->st.s;
	unsigned int c;

	guard(spinlock_irq)(&res->st.lock);
	for (c = 0; c < s->nconn; c++) {
		if (s->conn[c].old.peer_role != DRBD_ROLE_SECONDARY)
			return false;
	}
	return s->old.role == DRBD_ROLE_SECONDARY;
}

/* Has the peer an Outdated disk that our UpToDate one does not resync? */
static bool drbd_peer_left_outdated(struct drbd_connection *conn)
{
	struct drbd_peer_device *pd;
	unsigned long i;

	guard(spinlock_irq)(&conn->res->st.lock);
	xa_for_each(&conn->peer_devices, i, pd) {
		const struct drbd_state_pd *sp = drbd_pd_state(pd);

		if (sp && sp->old.repl == DRBD_R_ESTABLISHED &&
		    sp->old.disk == DRBD_D_OUTDATED &&
		    drbd_req_disk(pd->dev) == DRBD_D_UP_TO_DATE)
			return true;
	}
	return false;
}

/*
 * A slow helper can outdate the peer after its return and our demotion. Only a
 * handshake undoes that, so reconnect if no I/O or quorum is at stake. The
 * peer's P_STATE may arrive after the helper has ended.
 */
static void drbd_undo_late_fencing(struct drbd_connection *conn)
{
	unsigned int ms = 100 * READ_ONCE(conn->conf.ping_timeo);
	struct drbd_resource *res = conn->res;

	wait_event_timeout(res->st.wait, !drbd_all_secondary(res) ||
			   drbd_peer_left_outdated(conn), msecs_to_jiffies(ms));
	/* A promotion that we have agreed to may rely on our disk. */
	guard(mutex)(&res->cluster.mutex);
	if (res->cluster.tp.state != DRBD_TWOPC_IDLE &&
	    drbd_twopc_role_value(&res->cluster.tp.msg) == DRBD_ROLE_PRIMARY)
		return;
	if (drbd_peer_left_outdated(conn) && drbd_all_secondary(res)) {
		drbd_info(conn, "peer was fenced after its return; reconnecting\n");
		drbd_conn_lost(conn, DRBD_C_NETWORK_FAILURE);
	}
}

/* The queued work owns a connection reference. */
void drbd_fence_work(struct work_struct *work)
{
	struct drbd_connection *conn =
		container_of(work, struct drbd_connection, fence_work);

	if (!drbd_fence_peer(conn))
		drbd_undo_late_fencing(conn);
	drbd_connection_put(conn);
}

void drbd_fence_queue(struct drbd_connection *conn)
{
	kref_get(&conn->refs);
	if (!queue_work(drbd_helper_wq, &conn->fence_work))
		drbd_connection_put(conn);
}

/*
 * Schedule fencing after a connection loss, if the policy requires it. Happens
 * once per established connection, not for failed reconnects.
 */
void drbd_fence_on_conn_loss(struct drbd_connection *conn)
{
	struct drbd_fence_conn fc;
	bool due;

	spin_lock_irq(&conn->res->st.lock);
	due = conn->connects != conn->fenced &&
	      drbd_fence_sample_state(conn, &fc) && drbd_fence_at_teardown(&fc);
	conn->fenced = conn->connects;
	spin_unlock_irq(&conn->res->st.lock);
	if (due)
		drbd_fence_queue(conn);
}
