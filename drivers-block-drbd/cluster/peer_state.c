// SPDX-License-Identifier: GPL-2.0-only
/*
 * The state that a peer reports
 *
 * P_STATE completes the handshake of a volume. While Connected, it updates our
 * view of the peer, and the UUIDs are compared again if it indicates that the
 * data on either side has changed.
 */

#include "../io/io.h"
#include "../io/route_rules.h"
#include "../meta/meta.h"
#include "../net/net.h"
#include "../resync/exchange_rules.h"
#include "../resync/resync.h"
#include "../resync/resync_rules.h"
#include "../state/log.h"
#include "cluster.h"

/* Derive the replication state from a P_STATE received while Connected. */
static enum drbd_repl
drbd_repl_from_peer_state(struct drbd_peer_device *pd, enum drbd_disk disk,
			  enum drbd_repl repl,
			  const struct drbd_wire_state *state, s8 *neg)
{
	bool established = repl == DRBD_R_ESTABLISHED;
	/* A P_STATE sent before our attach began is not the reply to it. */
	u8 reported = disk == DRBD_D_NEGOTIATING ? state->pdsk : state->disk;
	bool attach = established && reported == DRBD_D_NEGOTIATING;
	bool starting = established && (state->conn == DRBD_R_STARTING_SYNC_S ||
					state->conn == DRBD_R_STARTING_SYNC_T);
	/* DRBD 9.3 compares in this case, so such a peer may count on it. */
	bool crashed = established && state->conn == DRBD_R_WF_BITMAP_T &&
		       pd->uuids.flags & DRBD_UUID_FLAG_CRASHED_PRIMARY;
	struct drbd_handshake_result r;

	if (disk < DRBD_D_NEGOTIATING || state->disk < DRBD_D_NEGOTIATING ||
	    !(starting || attach || pd->consider_resync || crashed) ||
	    !pd->uuids_valid)
		return repl;
	if (starting)
		return state->conn == DRBD_R_STARTING_SYNC_S ?
		       DRBD_R_WF_BITMAP_T : DRBD_R_WF_BITMAP_S;
	pd->consider_resync = false;
	drbd_handshake_compare(pd, attach, &r);
	pd->attach_refused = attach && r.outcome != DRBD_OUTCOME_CONNECT;
	if (r.outcome != DRBD_OUTCOME_CONNECT) {
		*neg = DRBD_NEG_NO_RESULT;
		/* Unless only an attach fails, let a new handshake decide. */
		if (r.reconnect || (!attach && disk != DRBD_D_NEGOTIATING))
			drbd_reconnect(pd->conn, "cannot agree on a resync");
		else if (r.notices & DRBD_HS_MAYBE_UNUSED)
			pd->consider_resync = true; /* the attach may go on */
		return repl;
	}
	/* The source of a running resync has been promoted. */
	if (drbd_repl_is_target(repl) && r.repl == DRBD_R_WF_BITMAP_T &&
	    r.d.strategy != DRBD_TARGET_SET_BITMAP &&
	    r.bitmap.op == DRBD_BITMAP_KEEP)
		return repl;
	/* The promotion of our target has raised the disk of another volume. */
	if (!attach && drbd_repl_is_source(repl) &&
	    drbd_repl_is_target(state->conn) && r.repl == DRBD_R_WF_BITMAP_S)
		return repl;
	drbd_bm_apply_handshake(pd, &r);
	*neg = r.repl;	/* the result for a Negotiating local disk */
	return r.repl;
}

/*
 * The peer's disk state, corrected if it predates a resync's start or end. A
 * target still reports a good disk while it prepares, though we may have begun.
 */
static enum drbd_disk
drbd_effective_peer_disk(const struct drbd_peer_device *pd, int d, int c,
			 const struct drbd_wire_state *state, u8 before)
{
	u8 disk = drbd_uuid_negotiated_disk(state->disk, pd->uuids.flags);
	const struct drbd_state_vector *s = &pd->dev->res->st.s;
	const struct drbd_state_pd *sp = drbd_state_pd(s, d, c);
	bool was_target = before == DRBD_R_STARTING_SYNC_T ||
			  before == DRBD_R_WF_BITMAP_T ||
			  drbd_repl_is_target(before);

	if (was_target && sp->old.repl > DRBD_R_ESTABLISHED &&
	    (sp->old.disk == DRBD_D_INCONSISTENT ||
	     sp->old.disk == DRBD_D_CONSISTENT) &&
	    state->conn > DRBD_R_ESTABLISHED &&
	    state->conn < DRBD_R_SYNC_SOURCE)
		return DRBD_D_INCONSISTENT;
	if (drbd_state_report_is_stale(s, d, c, before, state->conn, disk))
		return DRBD_D_UP_TO_DATE;
	if (disk == DRBD_D_UP_TO_DATE && drbd_state_upgrade_is_stale(s, d, c))
		return DRBD_D_OUTDATED;
	return disk;
}

/*
 * A diskless Primary with another UUID only makes a disk Consistent, because
 * that generation may have no completed writes. If the Primary knows that it
 * has, it reports the disk as Outdated. That must outlast the connection.
 */
static bool drbd_outdated_by_primary(const struct drbd_peer_device *pd)
{
	return pd->state.role == DRBD_ROLE_PRIMARY &&
	       pd->state.disk == DRBD_D_DISKLESS &&
	       pd->state.pdsk == DRBD_D_OUTDATED && pd->uuids_valid &&
	       drbd_uuid_is_behind(&pd->dev->uuids, pd->uuids.current_uuid);
}

/*
 * On a diskless Secondary: is the peer's disk older than an UpToDate one? The
 * two may not reach each other. If there is a Primary, that one outdates it.
 */
static noinline_for_stack bool drbd_peer_superseded(struct drbd_peer_device *pd)
{
	struct drbd_device *dev = pd->dev;
	struct drbd_uuid_env env;

	drbd_volume_uuid_env(dev, &env);
	/* No UUIDs have arrived, or the volume is being deleted. */
	if (!env.peer[pd->conn->node_id].uuids)
		return false;
	return env.role == DRBD_ROLE_SECONDARY &&
	       !drbd_state_peer_is_primary(&dev->res->st.s) &&
	       drbd_uuid_data_accessible(&env) &&
	       !drbd_uuid_equal(pd->uuids.current_uuid, dev->uuids.exposed) &&
	       drbd_diskless_newer_peers(&dev->uuids, &env, pd->conn->node_id);
}

/*
 * Does @state bring the verdict of drbd_peer_superseded()? That of a handshake
 * is left to drbd_outdated_by_peer().
 */
static bool drbd_reported_superseded(const struct drbd_peer_device *pd,
				     const struct drbd_wire_state *state)
{
	return state->role == DRBD_ROLE_SECONDARY && pd->uuids_valid &&
	       state->disk == DRBD_D_DISKLESS &&
	       state->pdsk == DRBD_D_OUTDATED &&
	       pd->state.pdsk != DRBD_D_OUTDATED &&
	       pd->state.pdsk != DRBD_D_UNKNOWN;
}

/*
 * The peer's disk state went @from one @to another. If a Primary needs an
 * Outdated or Consistent disk, only a handshake can raise that.
 */
static void drbd_reconnect_to_raise_disk(struct drbd_peer_device *pd,
					 enum drbd_disk from, enum drbd_disk to)
{
	struct drbd_device *dev = pd->dev;

	if ((to != DRBD_D_CONSISTENT && to != DRBD_D_OUTDATED) ||
	    from > DRBD_D_NEGOTIATING || drbd_peer_repl(pd) == DRBD_R_OFF)
		return;
	guard(spinlock_irq)(&dev->res->st.lock);
	if (dev->res->st.s.old.role == DRBD_ROLE_PRIMARY &&
	    drbd_req_disk(dev) < DRBD_D_NEGOTIATING &&
	    drbd_data_worth_a_reconnect(dev) && pd->uuids_valid &&
	    drbd_uuid_equal(pd->uuids.current_uuid, dev->uuids.exposed)) {
		drbd_info(pd, "attached a disk with the exposed UUID %016llX; reconnecting\n",
			  dev->uuids.exposed);
		drbd_transport_abort(pd->conn->transport);
	}
}

/* What we knew when a P_STATE arrived, and what we derive from it. */
struct drbd_peer_report {
	enum drbd_disk own;	/* the local disk state on arrival */
	enum drbd_repl before;	/* the replication state on arrival */
	enum drbd_repl repl;	/* the replication state to change to */
	enum drbd_disk disk;	/* see drbd_effective_peer_disk() */
	unsigned int flags;	/* DRBD_CHG_* to begin the change with */
	u8 last, last_disk;	/* conn and disk of the previous P_STATE */
	s8 neg;			/* the result for a Negotiating local disk */
	bool stale;		/* see drbd_attached_disk_is_stale() */
	bool missed;		/* see drbd_uuid_comparison_missed() */
	bool both_source;	/* see drbd_resync_both_are_source() */
	bool superseded;	/* see drbd_reported_superseded() */
};

/* Record @state and start to fill in @rep. Return false if @pd is gone. */
static bool drbd_peer_state_record(struct drbd_peer_device *pd,
				   const struct drbd_wire_state *state,
				   struct drbd_peer_report *rep)
{
	struct drbd_state_pd *sp;

	guard(spinlock_irq)(&pd->conn->res->st.lock);
	sp = drbd_pd_state(pd);
	if (!sp)
		return false;
	rep->own = drbd_req_state(pd->dev)->old.disk;
	rep->before = sp->old.repl;
	rep->repl = rep->before;
	if (rep->repl == DRBD_R_OFF)
		rep->repl = DRBD_R_ESTABLISHED;
	/* Quorum depends on the peer's last P_STATE, which is not in st->s. */
	if ((rep->own < DRBD_D_NEGOTIATING && pd->quorate != state->quorum) ||
	    (rep->last < DRBD_R_ESTABLISHED &&
	     !drbd_req_state(pd->dev)->old.quorum))
		rep->flags = DRBD_CHG_HARD | DRBD_CHG_FORCE_RECALC;
	rep->superseded = drbd_reported_superseded(pd, state);
	if (rep->superseded)
		pd->dev->seen_by_peer = pd->uuids.current_uuid;
	drbd_flush_note_peer_disk(pd, state->disk);
	pd->state = *state;
	pd->quorate = state->quorum;
	pd->last_conn = state->conn;
	if (state->disk != DRBD_D_UP_TO_DATE)
		pd->target_until = 0;
	pd->disk_failing = false;
	if (state->disk > DRBD_D_FAILED)
		pd->failed_uuid = 0;
	drbd_io_state_invalidate(pd->dev);
	rep->missed = drbd_uuid_comparison_missed(pd, rep->before);
	rep->both_source = drbd_resync_both_are_source(rep->before,
						       pd->resync.rx_done,
						       state->conn);
	return true;
}

static bool drbd_attached_disk_is_stale(struct drbd_peer_device *pd,
					const struct drbd_wire_state *state,
					const struct drbd_peer_report *rep,
					int d, int c)
{
	const struct drbd_state_vector *s = &pd->conn->res->st.s;
	const struct drbd_state_pd *sp = drbd_state_pd(s, d, c);
	bool stale;

	/* Has it attached a disk that lacks writes of this diskless Primary? */
	stale = s->old.role == DRBD_ROLE_PRIMARY &&
		s->dev[d].old.disk < DRBD_D_NEGOTIATING && sp->lags &&
		sp->old.disk == DRBD_D_DISKLESS &&
		sp->new.disk == DRBD_D_CONSISTENT;
	stale |= rep->own == DRBD_D_DISKLESS &&
		 rep->last_disk < DRBD_D_INCONSISTENT &&
		 state->disk > DRBD_D_OUTDATED && drbd_peer_superseded(pd);
	return stale;
}

/* Set the new state of an open change, and return its DRBD_CHG_* flags. */
static unsigned int drbd_peer_state_set(struct drbd_peer_device *pd,
					const struct drbd_wire_state *state,
					struct drbd_peer_report *rep,
					int d, int c)
{
	struct drbd_states *st = &pd->conn->res->st;
	struct drbd_state_pd *sp = drbd_state_pd(&st->s, d, c);
	unsigned int flags = rep->flags;
	enum drbd_disk disk = rep->disk;

	/* This report may have crossed the UUIDs that skip the initial sync. */
	if (rep->last_disk == DRBD_D_INCONSISTENT && disk == rep->last_disk &&
	    sp->old.disk == DRBD_D_UP_TO_DATE)
		sp->old.replication_early = true;
	/*
	 * This one has crossed our promotion. The peer may have finished its
	 * resync since, without a flush round; see set_replication().
	 */
	if (st->s.old.role == DRBD_ROLE_PRIMARY &&
	    state->peer == DRBD_ROLE_SECONDARY && disk == DRBD_D_INCONSISTENT) {
		sp->old.replication_early = true;
		sp->new.replication_early = true;
	}
	if (st->s.dev[d].new.disk == DRBD_D_CONSISTENT &&
	    drbd_outdated_by_primary(pd)) {
		st->s.dev[d].new.disk = DRBD_D_OUTDATED;
		flags |= DRBD_CHG_HARD;
	}
	if (st->s.dev[d].old.disk == DRBD_D_NEGOTIATING &&
	    rep->before != DRBD_R_OFF) {
		if (rep->neg != DRBD_NEG_PENDING)
			sp->new.neg = rep->neg;
		flags |= DRBD_CHG_FORCE_RECALC;
	} else if (rep->repl != rep->before) {
		/* Don't revert a resync that started or ended meanwhile. */
		sp->new.repl = rep->repl;
	}
	st->s.conn[c].new.peer_role = state->role;
	if (state->disk != DRBD_D_NEGOTIATING)
		sp->new.disk = disk;
	rep->stale = drbd_attached_disk_is_stale(pd, state, rep, d, c);
	if (rep->stale)
		sp->new.disk = DRBD_D_OUTDATED;
	sp->new.resync_susp_peer = state->aftr_isp || state->user_isp;
	if (sp->old.repl < DRBD_R_ESTABLISHED &&
	    rep->repl >= DRBD_R_ESTABLISHED)
		flags = DRBD_CHG_HARD | (flags & DRBD_CHG_FORCE_RECALC);
	/* A degraded peer disk is a fact; it cannot be refused. */
	if (disk < sp->old.disk)
		flags |= DRBD_CHG_HARD;
	return flags;
}

/* Act on the state change that @state has caused, which ended with @rv. */
static void drbd_peer_state_applied(struct drbd_peer_device *pd,
				    const struct drbd_wire_state *state,
				    const struct drbd_peer_report *rep,
				    enum drbd_rv rv)
{
	struct drbd_states *st = &pd->conn->res->st;
	enum drbd_disk disk = rep->disk;

	if (rep->stale)
		drbd_send_current_state(pd);
	/* Even a repeated report can raise pdsk, and change the exposed UUID. */
	if (disk < DRBD_D_UP_TO_DATE)
		drbd_abort_weak_resyncs(pd->dev, 0);
	else if (rep->own < DRBD_D_NEGOTIATING && pd->uuids_valid)
		drbd_uuids_reevaluate_state(pd, false);
	/* A disk that still negotiates may become UpToDate by itself. */
	if (state->disk != DRBD_D_NEGOTIATING)
		drbd_reconnect_to_raise_disk(pd, rep->last_disk, disk);
	drbd_md_sync(pd->dev);
	if (rep->before == DRBD_R_BEHIND && drbd_repl_is_source(state->conn)) {
		spin_lock_irq(&st->lock);
		drbd_resync_start_direct(pd, true, 0);
		pd->resync.starting = true;
		spin_unlock_irq(&st->lock);
	}
	/* After a forced promotion, the peer has consider_resync set too. */
	if ((rep->repl == DRBD_R_WF_BITMAP_S ||
	     rep->repl == DRBD_R_WF_BITMAP_T) &&
	    rep->before != rep->repl && rv != DRBD_SS_NOTHING_TO_DO &&
	    rep->own != DRBD_D_NEGOTIATING &&
	    state->disk != DRBD_D_NEGOTIATING &&
	    state->conn == DRBD_R_ESTABLISHED) {
		drbd_send_uuids(pd, 0);
		drbd_send_current_state(pd);
	}
}

static int drbd_peer_state_apply(struct drbd_peer_device *pd,
				 const struct drbd_wire_state *state,
				 struct drbd_peer_report *rep)
{
	struct drbd_connection *conn = pd->conn;
	struct drbd_states *st = &conn->res->st;
	struct drbd_change chg;
	enum drbd_rv rv;
	int c, d;

	drbd_change_begin(&chg, st, rep->flags);
	chg.cause = "peer-state";
	c = drbd_states_conn(st, conn->node_id);
	d = drbd_states_dev(st, pd->dev->volume);
	if (c < 0 || d < 0 || st->s.conn[c].old.cstate != DRBD_C_CONNECTED) {
		drbd_change_cancel(&chg);
		return 0;
	}
	if (drbd_uuid_comparison_missed(pd, rep->before)) {
		drbd_change_cancel(&chg);
		drbd_warn(pd, "disks must be compared; reconnecting\n");
		return -EAGAIN;
	}
	rep->disk = drbd_effective_peer_disk(pd, d, c, state, rep->last);
	chg.flags = drbd_peer_state_set(pd, state, rep, d, c);
	rv = drbd_change_end(&chg);
	if (rv < DRBD_SS_SUCCESS) {
		drbd_err(pd, "peer state refused: %s%s%s\n", drbd_rv_text(rv),
			 chg.why.text[0] ? ": " : "", chg.why.text);
		return -ECONNREFUSED;
	}
	drbd_peer_state_applied(pd, state, rep, rv);
	return 0;
}

static bool drbd_refuse_lagging_disk(struct drbd_peer_device *pd,
				     const struct drbd_peer_report *rep)
{
	if (!drbd_peer_data_is_new(pd, rep->last_disk) || !drbd_check_peer_lag(pd))
		return false;
	drbd_warn(pd, "may lack completed writes; reconnecting\n");
	return true;
}

static int drbd_receive_state_connected(struct drbd_peer_device *pd,
					const struct drbd_wire_state *state)
{
	struct drbd_peer_report rep = {
		.flags = DRBD_CHG_LOCAL_ONLY,
		.last = pd->last_conn,
		.last_disk = pd->state.disk,
		.neg = DRBD_NEG_PENDING,
	};
	int err;

	if (!drbd_peer_state_record(pd, state, &rep))
		return 0;
	if (rep.superseded)
		drbd_outdate_if_behind(pd->dev);
	if (rep.missed)
		drbd_outdate_older_disk(pd);
	if (rep.missed || rep.both_source) {
		drbd_warn(pd, "disks must be compared; reconnecting\n");
		drbd_conn_lost(pd->conn, DRBD_C_NETWORK_FAILURE);
		return 0;
	}
	/* Our sync target may have got its data from another source. */
	if (rep.before > DRBD_R_ESTABLISHED &&
	    drbd_refuse_lagging_disk(pd, &rep))
		return -EAGAIN;
	if (rep.own >= DRBD_D_INCONSISTENT &&
	    drbd_resync_peer_reports_end(pd, rep.last, state, &err))
		return err;
	drbd_answer_new_volume(pd, rep.before, rep.last, state->conn);
	if (state->conn == DRBD_R_AHEAD)
		rep.repl = DRBD_R_BEHIND;
	else
		rep.repl = drbd_repl_from_peer_state(pd, rep.own, rep.repl,
						     state, &rep.neg);
	if (drbd_refuse_lagging_disk(pd, &rep))
		return -EAGAIN;
	/* The peer is not told of a refusal, and its bitmap would override it. */
	if (pd->attach_refused && rep.last_disk == DRBD_D_NEGOTIATING &&
	    state->conn == DRBD_R_WF_BITMAP_S &&
	    rep.repl == DRBD_R_ESTABLISHED) {
		drbd_warn(pd, "cannot resync from the attached disk; reconnecting\n");
		return -EAGAIN;
	}
	return drbd_peer_state_apply(pd, state, &rep);
}

/* Until we have sent the new disk's UUIDs, the two comparisons would differ. */
static bool drbd_attach_uuids_unsent(struct drbd_peer_device *pd)
{
	const struct drbd_twopc *tp = &pd->dev->res->cluster.tp;
	struct drbd_states *st = &pd->dev->res->st;
	int c, d;

	guard(spinlock_irq)(&st->lock);
	c = drbd_states_conn(st, pd->conn->node_id);
	d = drbd_states_dev(st, pd->dev->volume);
	if (c < 0 || d < 0 || st->s.conn[c].old.cstate != DRBD_C_CONNECTED)
		return false;
	/* Until we commit, an answer can only be to an earlier attach. */
	if (st->s.dev[d].old.disk == DRBD_D_ATTACHING)
		return tp->state == DRBD_TWOPC_APPLYING &&
		       tp->msg.volume == pd->dev->volume &&
		       tp->msg.mask & DRBD_STATE_DISK;
	return st->s.dev[d].old.disk == DRBD_D_NEGOTIATING &&
	       drbd_state_pd(&st->s, d, c)->old.repl >= DRBD_R_ESTABLISHED &&
	       READ_ONCE(pd->told_disk) != DRBD_D_NEGOTIATING;
}

/* Handle P_STATE. An error makes the receiver drop the connection. */
int drbd_got_state(struct drbd_peer_device *pd,
		   const struct drbd_wire_state *state)
{
	struct drbd_connection *conn = pd->conn;
	struct drbd_states *st = &conn->res->st;
	enum drbd_cstate cstate = DRBD_C_STANDALONE;
	bool bitmap = true;
	int c;

	spin_lock_irq(&st->lock);
	c = drbd_states_conn(st, conn->node_id);
	/* The volume may have been deleted since the packet was dispatched. */
	if (c >= 0 && drbd_states_dev(st, pd->dev->volume) >= 0) {
		cstate = st->s.conn[c].old.cstate;
		bitmap = drbd_pd_state(pd)->bitmap;
	}
	/* A Primary's UUID may be unused, so it does not prove us behind. */
	if (state->role == DRBD_ROLE_PRIMARY)
		pd->ahead_of = 0;
	spin_unlock_irq(&st->lock);
	if (cstate < DRBD_C_CONNECTING)
		return 0;
	/* "bitmap no" can be set while P_STATE of a detach is in transit. */
	if (state->disk > DRBD_D_FAILED && !bitmap) {
		drbd_err(pd, "has a disk, but is configured as diskless\n");
		return -ECONNREFUSED;
	}
	if (cstate == DRBD_C_CONNECTING) {
		if (drbd_conn_is_84(conn) ||
		    drbd_twopc_connects(&conn->res->cluster.tp, conn->node_id))
			return drbd_receive_state_handshake(pd, state);
		return 0;
	}
	if (drbd_conn_is_84(conn))
		return drbd_sizes_peer_state(pd, state) ?:
		       drbd_84_got_state(pd, state);
	/* The peer may answer our attach before we have applied the commit. */
	if (state->pdsk == DRBD_D_NEGOTIATING &&
	    wait_event_interruptible(st->wait, !drbd_attach_uuids_unsent(pd)))
		return -EINTR;
	return drbd_sizes_peer_state(pd, state) ?:
	       drbd_receive_state_connected(pd, state);
}
