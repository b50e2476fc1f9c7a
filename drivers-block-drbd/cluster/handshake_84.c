// SPDX-License-Identifier: GPL-2.0-only
/*
 * Handshake and state reports of an 8.4 peer
 *
 * There is no two-phase commit. Both nodes send sizes, UUIDs and state of all
 * volumes right after P_PROTOCOL, and each applies the result of its own UUID
 * comparison. This node does so for all volumes in one state change.
 *
 * While Connected, P_STATE triggers a UUID comparison: on an attach, and when
 * one of two Inconsistent disks is forced UpToDate. The node that decides first
 * sends its UUIDs and its new state, which makes the other one compare as well.
 */

#include "../io/io.h"
#include "../meta/meta.h"
#include "../net/net.h"
#include "../resync/resync.h"
#include "../state/log.h"
#include "../state/vector_rules.h"
#include "cluster.h"
#include "compare_rules.h"

/*
 * DRBD 9 defers a new current UUID to the first write. 8.4 creates it as soon
 * as a Primary is without the peer's disk, or, on a Secondary, as soon as the
 * Primary is diskless. Its UUID comparison relies on that. May sleep.
 */
void drbd_84_rotate_uuid(struct drbd_device *dev, int node_id)
{
	struct drbd_states *st = &dev->res->st;
	bool for_peer;

	scoped_guard(spinlock_irq, &st->lock) {
		int c = drbd_states_conn(st, node_id);
		int d = drbd_states_dev(st, dev->volume);
		const struct drbd_pd_vals *peer;

		if (c < 0 || d < 0 || dev->uuids.slots[node_id].uuid ||
		    st->s.dev[d].old.disk != DRBD_D_UP_TO_DATE)
			return;
		peer = &drbd_state_pd(&st->s, d, c)->old;
		for_peer = st->s.conn[c].old.peer_role == DRBD_ROLE_PRIMARY &&
			   peer->disk <= DRBD_D_FAILED;
		/* Suspending I/O here does not stop the writes of the peer. */
		if (!for_peer && (!st->s.dev[d].old.want_new_uuid ||
				  !st->s.dev[d].old.have_quorum ||
				  drbd_state_suspended(&st->s, DRBD_OLD)))
			return;
	}
	drbd_volume_new_uuid(dev, for_peer);
}

void drbd_84_rotate_uuids(struct drbd_connection *conn)
{
	struct drbd_peer_device *pd;

	drbd_for_each_peer_device(conn, pd)
		drbd_84_rotate_uuid(pd->dev, conn->node_id);
}

/*
 * Make an 8.4 peer Connected; volumes that it has not reported stay Off. Runs
 * in the receiver, which drops the connection on error.
 */
int drbd_handshake_commit_84(struct drbd_connection *conn)
{
	struct drbd_resource *res = conn->res;
	struct drbd_change chg;
	enum drbd_rv rv;

	scoped_guard(mutex, &res->cluster.mutex) {
		if (!conn->hs.retry && !conn->hs.disconnect)
			drbd_handshake_validate_state(conn);
		/* Only the node that asked for a dry run becomes StandAlone. */
		if (conn->hs.disconnect &&
		    !test_bit(DRBD_CONN_TENTATIVE, &conn->flags) &&
		    test_bit(DRBD_CONN_PEER_TENTATIVE, &conn->flags))
			return -EPROTO;
		if (conn->hs.retry || conn->hs.disconnect)
			return conn->hs.disconnect ? -ECONNREFUSED : -EAGAIN;
		drbd_handshake_prepare(res, conn->node_id);
		drbd_change_begin(&chg, &res->st, DRBD_CHG_HARD);
		chg.cause = "connected";
		drbd_connect_commit(conn);
		res->st.s.new.members |= drbd_node_mask(conn->node_id);
		rv = drbd_change_end(&chg);
	}
	if (rv < DRBD_SS_SUCCESS) {
		drbd_info(conn, "cannot connect: %s\n", drbd_rv_text(rv));
		return -EAGAIN;
	}
	drbd_84_rotate_uuids(conn);
	drbd_md_sync_all(res);
	return 0;
}

/* Send the initial packets of all volumes. An error drops the connection. */
int drbd_84_start_handshake(struct drbd_connection *conn)
{
	drbd_84_rotate_uuids(conn);
	drbd_handshake_begin(conn);
	drbd_handshake_send(conn);
	if (xa_empty(&conn->peer_devices))
		return drbd_handshake_commit_84(conn);
	return 0;
}

/*
 * With 8.4, the resync rate can be changed on either node. The initial
 * P_SYNC_PARAM is ignored, or the nodes would swap their settings with each
 * connect. Runs in the receiver, with res->conf held.
 */
void drbd_84_adopt_rates(struct drbd_peer_device *pd,
			 const struct drbd_wire_sync_param *param)
{
	const struct drbd_state_pd *sp;

	guard(spinlock_irq)(&pd->dev->res->st.lock);
	sp = drbd_pd_state(pd);
	if (!sp || sp->old.repl == DRBD_R_OFF)
		return;
	pd->conf.resync_rate = param->resync_rate;
	if (pd->conn->link.version < 95)
		return;
	pd->conf.c_plan_ahead = min(param->c_plan_ahead, DRBD_RESYNC_PLAN_MAX);
	pd->conf.c_delay_target = param->c_delay_target;
	pd->conf.c_fill_target = param->c_fill_target;
	pd->conf.c_max_rate = param->c_max_rate;
}

/* A consistent copy of the states that a P_STATE is evaluated against */
struct drbd_84_states {
	enum drbd_disk disk;
	enum drbd_disk peer_disk;
	enum drbd_repl repl;
	bool old_uuids;
};

static struct drbd_84_states drbd_84_read_states(struct drbd_peer_device *pd)
{
	struct drbd_84_states now = { .repl = DRBD_R_OFF };
	const struct drbd_state_pd *sp;

	guard(spinlock_irq)(&pd->dev->res->st.lock);
	sp = drbd_pd_state(pd);
	if (sp) {
		now.disk = drbd_req_state(pd->dev)->old.disk;
		now.peer_disk = sp->old.disk;
		now.repl = sp->old.repl;
		now.old_uuids = pd->uuids_before_attach;
	}
	return now;
}

/*
 * Make the peer's disk Negotiating. That state holds back new writes until the
 * UUIDs are compared, and entering it sends the reply to the peer.
 */
static void drbd_84_peer_attaches(struct drbd_peer_device *pd)
{
	struct drbd_state_pd *sp;
	struct drbd_change chg;

	drbd_change_begin(&chg, &pd->dev->res->st, DRBD_CHG_HARD);
	chg.cause = "peer-state";
	sp = drbd_pd_state(pd);
	if (sp && sp->old.repl == DRBD_R_ESTABLISHED)
		sp->new.disk = DRBD_D_NEGOTIATING;
	drbd_change_end(&chg);
}

/* Compare UUIDs. Returns the next replication state, or DRBD_NEG_NO_RESULT. */
static int drbd_84_compare(struct drbd_peer_device *pd, bool send_uuids)
{
	struct drbd_handshake_result r;

	if (send_uuids) {
		scoped_guard(mutex, &pd->dev->generation)
			drbd_send_uuids(pd, 0);
	}
	drbd_handshake_compare(pd, true, &r);
	if (r.outcome != DRBD_OUTCOME_CONNECT)
		return DRBD_NEG_NO_RESULT;
	drbd_bm_apply_handshake(pd, &r);
	return r.repl;
}

/*
 * Does the peer's @state call for a UUID comparison? It does if either node
 * attaches, if the peer has decided on a resync, or if the peer's disk was
 * forced UpToDate. @reported_before is the disk state in its previous P_STATE.
 */
static bool drbd_84_must_compare(const struct drbd_84_states *now,
				 const struct drbd_wire_state *state,
				 enum drbd_disk reported_before)
{
	if (now->repl != DRBD_R_ESTABLISHED || now->disk < DRBD_D_NEGOTIATING ||
	    state->disk < DRBD_D_NEGOTIATING)
		return false;
	/*
	 * Ignore a P_STATE that was sent before the peer saw our attach, or even
	 * our detach. The answer follows a P_UUIDS.
	 */
	if (now->disk == DRBD_D_NEGOTIATING)
		return state->pdsk >= DRBD_D_NEGOTIATING && !now->old_uuids;
	/* 8.4 does not report that an attach has ended in Inconsistent. */
	if (reported_before == DRBD_D_NEGOTIATING)
		reported_before = DRBD_D_INCONSISTENT;
	return now->peer_disk == DRBD_D_NEGOTIATING ||
	       state->conn == DRBD_R_WF_BITMAP_S ||
	       state->conn == DRBD_R_WF_BITMAP_T ||
	       (now->disk == DRBD_D_INCONSISTENT &&
		reported_before == DRBD_D_INCONSISTENT &&
		state->disk == DRBD_D_UP_TO_DATE);
}

/* Whether the peer waits for a bitmap exchange that we will not take part in */
static bool drbd_84_disagrees(enum drbd_repl repl, u8 peer_repl)
{
	if (peer_repl == DRBD_R_WF_BITMAP_T)
		return repl != DRBD_R_WF_BITMAP_S && !drbd_repl_is_source(repl);
	return peer_repl == DRBD_R_WF_BITMAP_S && repl != DRBD_R_WF_BITMAP_T &&
	       repl != DRBD_R_WF_SYNC_UUID && !drbd_repl_is_target(repl);
}

/* 8.4 has a role per volume. The peer counts as Primary if any volume is. */
static enum drbd_node_role drbd_84_peer_role(struct drbd_connection *conn)
{
	struct drbd_peer_device *pd;
	unsigned long volume;

	xa_for_each(&conn->peer_devices, volume, pd) {
		const struct drbd_state_pd *sp = drbd_pd_state(pd);

		if (sp && sp->new.repl != DRBD_R_OFF &&
		    pd->state.role == DRBD_ROLE_PRIMARY)
			return DRBD_ROLE_PRIMARY;
	}
	return DRBD_ROLE_SECONDARY;
}

/* @result is from drbd_84_compare(), or DRBD_NEG_PENDING if it was skipped. */
static int drbd_84_apply_state(struct drbd_peer_device *pd, int result)
{
	const struct drbd_wire_state *state = &pd->state;
	struct drbd_states *st = &pd->dev->res->st;
	struct drbd_state_pd *sp;
	struct drbd_change chg;
	enum drbd_disk own, disk;
	int c, d;

	drbd_change_begin(&chg, st, DRBD_CHG_HARD);
	chg.cause = "peer-state";
	c = drbd_states_conn(st, pd->conn->node_id);
	d = drbd_states_dev(st, pd->dev->volume);
	if (c < 0 || d < 0 || st->s.conn[c].old.cstate != DRBD_C_CONNECTED) {
		drbd_change_cancel(&chg);
		return 0;
	}
	sp = drbd_state_pd(&st->s, d, c);
	own = st->s.dev[d].old.disk;
	disk = drbd_uuid_negotiated_disk(state->disk, pd->uuids.flags);

	if (sp->old.repl == DRBD_R_OFF) {
		/* A new volume; two disks need a handshake to be compared. */
		if (own != DRBD_D_DISKLESS && disk >= DRBD_D_NEGOTIATING)
			goto reconnect;
		sp->new.repl = DRBD_R_ESTABLISHED;
	} else if (own == DRBD_D_NEGOTIATING) {
		if (result != DRBD_NEG_PENDING)
			sp->new.neg = result;
		chg.flags |= DRBD_CHG_FORCE_RECALC;
	} else if (result == DRBD_NEG_NO_RESULT) {
		/* If the peer attaches, it fails too, and drops its disk. */
		if (state->disk != DRBD_D_NEGOTIATING)
			goto reconnect;
		disk = DRBD_D_DISKLESS;
	} else if (state->conn == DRBD_R_AHEAD) {
		sp->new.repl = DRBD_R_BEHIND;
	} else if (own >= DRBD_D_INCONSISTENT) {
		if (result != DRBD_NEG_PENDING)
			sp->new.repl = result;
		if (drbd_84_disagrees(sp->new.repl, state->conn))
			goto reconnect;
	}
	/* The peer sent this before it learned that a resync began or ended. */
	if (drbd_repl_is_source(sp->new.repl))
		disk = min(disk, DRBD_D_INCONSISTENT);
	else if (drbd_state_report_is_stale(&st->s, d, c, 0, state->conn, disk))
		disk = DRBD_D_UP_TO_DATE;

	sp->new.disk = disk;
	sp->new.resync_susp_peer = state->aftr_isp || state->user_isp;
	st->s.conn[c].new.peer_role = drbd_84_peer_role(pd->conn);
	drbd_change_end(&chg);
	return 0;

reconnect:
	drbd_change_cancel(&chg);
	drbd_warn(pd, "no agreement on a resync; reconnecting\n");
	return -EAGAIN;
}

/* Handle P_STATE of a Connected 8.4 peer. An error drops the connection. */
int drbd_84_got_state(struct drbd_peer_device *pd,
		      const struct drbd_wire_state *state)
{
	struct drbd_84_states now = drbd_84_read_states(pd);
	enum drbd_disk reported_before = pd->state.disk;
	int result = DRBD_NEG_PENDING;
	u8 last_conn = pd->last_conn;
	int err = 0;

	scoped_guard(spinlock_irq, &pd->dev->res->st.lock) {
		pd->state = *state;
		pd->last_conn = state->conn;
		pd->quorate = state->quorum;
	}
	if (now.disk >= DRBD_D_INCONSISTENT)
		drbd_resync_peer_reports_end(pd, last_conn, state, &err);
	if (err)
		return err;
	drbd_answer_new_volume(pd, now.repl, last_conn, state->conn);
	if (now.peer_disk < DRBD_D_NEGOTIATING &&
	    state->disk >= DRBD_D_NEGOTIATING)
		drbd_84_peer_attaches(pd);

	scoped_guard(mutex, &pd->compare) {
		now = drbd_84_read_states(pd);
		if (drbd_84_must_compare(&now, state, reported_before)) {
			if (!pd->uuids_valid) {
				drbd_err(pd, "has a disk, but sent no UUIDs\n");
				return -EPROTO;
			}
			result = drbd_84_compare(pd, now.disk !=
						     DRBD_D_NEGOTIATING);
		}
		err = drbd_84_apply_state(pd, result);
	}
	if (err)
		return err;
	/* 8.4 leaves Behind when it ends a resync; repeat that we are Ahead. */
	if (now.repl == DRBD_R_AHEAD && state->conn == DRBD_R_ESTABLISHED)
		drbd_send_current_state(pd);
	/* The peer answers with its size if ours differs. */
	if (now.repl == DRBD_R_OFF)
		drbd_send_sizes(pd, 0);
	drbd_84_rotate_uuid(pd->dev, pd->conn->node_id);
	drbd_md_sync(pd->dev);
	return 0;
}

/*
 * Abort attaches that the 8.4 peer will refuse: it does not reply if its
 * comparison fails. The UUIDs that it sent last are enough to predict that.
 * May sleep, and call helpers.
 */
void drbd_84_check_attach(struct drbd_connection *conn)
{
	struct drbd_peer_device *pd;

	drbd_for_each_peer_device(conn, pd) {
		guard(mutex)(&pd->compare);
		if (drbd_84_read_states(pd).disk == DRBD_D_NEGOTIATING &&
		    READ_ONCE(pd->told_disk) == DRBD_D_NEGOTIATING &&
		    pd->uuids_valid && drbd_handshake_refuses_attach(pd))
			drbd_84_apply_state(pd, drbd_84_compare(pd, false));
	}
}

/*
 * Get a resync for a disk that an I/O error has left Inconsistent. The peer
 * compares when it sees WFBitMapT, and the disk states make it the source.
 */
void drbd_84_request_resync(struct drbd_peer_device *pd)
{
	struct drbd_state_pd *sp;
	struct drbd_change chg;

	guard(mutex)(&pd->compare);
	if (drbd_84_read_states(pd).repl != DRBD_R_ESTABLISHED ||
	    drbd_84_compare(pd, true) != DRBD_R_WF_BITMAP_T)
		return;
	drbd_change_begin(&chg, &pd->dev->res->st, DRBD_CHG_LOCAL_ONLY);
	chg.cause = "resync-request";
	sp = drbd_pd_state(pd);
	if (sp && sp->old.repl == DRBD_R_ESTABLISHED &&
	    sp->old.disk == DRBD_D_UP_TO_DATE &&
	    drbd_req_disk(pd->dev) == DRBD_D_INCONSISTENT)
		sp->new.repl = DRBD_R_WF_BITMAP_T;
	drbd_change_end(&chg);
}
