// SPDX-License-Identifier: GPL-2.0-only
/*
 * Fencing of unreachable peers (the fence-peer helper)
 *
 * core/ decides when to fence and how to interpret the exit code. No lock is
 * held while the helper runs, as it may query this resource. If the peer
 * reconnects in the meantime, the result is ignored.
 */

#include "../core/fencing.h"
#include "../core/state_effects.h"
#include "fence.h"
#include "helper.h"

/* Sample the fencing inputs. Returns false if @conn is being deleted. */
static bool look(struct drbd_connection *conn, struct drbd_fence_conn *fc)
{
	struct drbd_resource *res = conn->res;
	const struct drbd_state *s = &res->st.s;
	int c = drbd_states_conn(&res->st, conn->node_id);
	unsigned int d;

	lockdep_assert_held(&conn->res->st.lock);

	if (c < 0)
		return false;
	*fc = (struct drbd_fence_conn) {
		.fencing = conn->conf.fencing_policy,
		.conn = s->conn[c].old.cstate,
		.primary = s->old.role == DRBD_ROLE_PRIMARY,
		.intentional_diskless = s->ndev,
		.helper_disabled = drbd_helper_disabled(),
	};
	for (d = 0; d < s->ndev; d++) {
		struct drbd_device *dev = xa_load(&res->devices, s->dev[d].volume);

		fc->best_disk = max(fc->best_disk, s->dev[d].old.disk);
		fc->best_pdsk = max(fc->best_pdsk, drbd_state_pd(s, d, c)->old.disk);
		fc->intentional_diskless &= dev && dev->conf.intentional_diskless;
	}
	return true;
}

static bool shaking_hands(struct drbd_connection *conn)
{
	const struct drbd_state *s = &conn->res->st.s;
	int c = drbd_states_conn(&conn->res->st, conn->node_id);
	unsigned int d;

	lockdep_assert_held(&conn->res->st.lock);

	for (d = 0; c >= 0 && d < s->ndev; d++) {
		if (drbd_state_pd(s, d, c)->handshake_running)
			return true;
	}
	return false;
}

/*
 * Resume I/O that was suspended for fencing the peer. With @anyway, do so even
 * if the peer is neither fenced nor reconnected.
 */
void drbd_fence_thaw(struct drbd_connection *conn, bool anyway)
{
	struct drbd_states *st = &conn->res->st;
	struct drbd_change chg;
	int c;

	drbd_change_begin(&chg, st, DRBD_CHG_LOCAL_ONLY);
	chg.cause = "after-fencing";
	c = drbd_states_conn(st, conn->node_id);
	if (c >= 0 && (anyway ||
		       drbd_state_fencing_end(&st->s, c, DRBD_OLD) != DRBD_FENCING_GOES_ON))
		st->s.conn[c].new.susp_fen = false;
	drbd_change_end(&chg);
}

/* Put the helper's result into the new state; returns the best peer disk. */
static enum drbd_disk propose(struct drbd_connection *conn, const struct drbd_fence_result *result)
{
	struct drbd_state *s = &conn->res->st.s;
	int c = drbd_states_conn(&conn->res->st, conn->node_id);
	enum drbd_disk best = DRBD_D_DISKLESS;
	unsigned int d;

	lockdep_assert_held(&conn->res->st.lock);

	for (d = 0; d < s->ndev; d++) {
		struct drbd_state_pd *pd = drbd_state_pd(s, d, c);

		pd->new.disk = drbd_fence_disk(pd->new.disk, result->pdsk);
		s->dev[d].new.disk = drbd_fence_disk(s->dev[d].new.disk, result->disk);
		best = max(best, pd->new.disk);
	}
	return best;
}

static bool take_answer(struct drbd_connection *conn, int code, unsigned int connects)
{
	struct drbd_resource *res = conn->res;
	struct drbd_fence_result result;
	struct drbd_fence_conn fc;
	struct drbd_change chg;
	enum drbd_disk best;
	enum drbd_rv rv;

	drbd_change_begin(&chg, &res->st, DRBD_CHG_LOCAL_ONLY);
	chg.cause = "fence-peer";
	if (!look(conn, &fc) || drbd_fence_is_stale(fc.conn, shaking_hands(conn), conn->connects,
						    connects)) {
		drbd_change_cancel(&chg);
		drbd_info(conn, "ignoring the fence-peer exit code, it came back\n");
		return false;
	}
	drbd_fence_result(code, fc.fencing, fc.best_disk, &result);
	best = propose(conn, &result);
	rv = drbd_change_end(&chg);
	if (result.broken || result.against_policy)
		drbd_err(conn, "fence-peer helper returned %d (%s)\n", code, result.reason);
	else
		drbd_info(conn, "fence-peer helper returned %d (%s)\n", code, result.reason);
	return rv >= DRBD_SS_SUCCESS && drbd_fence_succeeded(best);
}

/*
 * Must the peer be fenced before promotion? With @unknown, only if it may have
 * newer data than we do.
 */
bool drbd_fence_wanted(struct drbd_connection *conn, bool unknown)
{
	struct drbd_fence_conn fc;
	bool known;

	spin_lock_irq(&conn->res->st.lock);
	known = look(conn, &fc);
	spin_unlock_irq(&conn->res->st.lock);
	if (!known || fc.conn >= DRBD_C_CONNECTED)
		return false;
	if (unknown)
		return fc.best_pdsk == DRBD_D_UNKNOWN && fc.best_disk == DRBD_D_CONSISTENT;
	return !drbd_fence_succeeded(fc.best_pdsk);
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

	spin_lock_irq(&conn->res->st.lock);
	known = look(conn, &fc);
	connects = conn->connects;
	spin_unlock_irq(&conn->res->st.lock);
	if (!known)
		return false;
	switch (drbd_fence_plan(&fc)) {
	case DRBD_FENCE_CONNECTED:
		return false;
	case DRBD_FENCE_CANNOT:
		drbd_warn(conn, "not fenced, there is no good data here\n");
		drbd_fence_thaw(conn, true);
		return false;
	case DRBD_FENCE_NEEDLESS:
		return true;
	case DRBD_FENCE_RUN:
		break;
	}
	return take_answer(conn, drbd_helper(conn->res, NULL, conn, "fence-peer"), connects);
}

/* The queued work owns a connection reference. */
void drbd_fence_work(struct work_struct *work)
{
	struct drbd_connection *conn = container_of(work, struct drbd_connection, fence_work);

	drbd_fence_peer(conn);
	drbd_connection_put(conn);
}

/*
 * Schedule fencing after a connection loss, if the policy requires it. Happens
 * once per established connection, not for failed reconnects.
 */
void drbd_fence_lost(struct drbd_connection *conn)
{
	struct drbd_fence_conn fc;
	bool due;

	spin_lock_irq(&conn->res->st.lock);
	due = conn->connects != conn->fenced && look(conn, &fc) && drbd_fence_at_teardown(&fc);
	conn->fenced = conn->connects;
	spin_unlock_irq(&conn->res->st.lock);
	if (!due)
		return;
	kref_get(&conn->refs);
	if (!queue_work(drbd_helper_wq, &conn->fence_work))
		drbd_connection_put(conn);
}
