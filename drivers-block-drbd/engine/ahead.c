// SPDX-License-Identifier: GPL-2.0-only
/*
 * Ahead/Behind mode (on-congestion pull-ahead)
 *
 * A congested link normally slows down the application. In Ahead mode the peer
 * is only told which blocks are out of sync, and gets them by a resync once the
 * link has drained.
 */

#include "../core/admission.h"
#include "../core/ahead.h"
#include "../core/names.h"
#include "receiver.h"
#include "request.h"
#include "sender.h"

static u32 in_flight(struct drbd_connection *conn)
{
	struct drbd_peer_device *pd;
	u32 sectors = conn->out.in_flight;
	unsigned long i;

	lockdep_assert_held(&conn->res->st.lock);

	xa_for_each(&conn->peer_devices, i, pd)
		sectors += pd->resync.in_flight;
	return sectors;
}

/*
 * Called for each write queued for the peer. If a congestion threshold is
 * reached, schedule drbd_ahead_work(); this write is still replicated.
 */
void drbd_ahead_check(struct drbd_connection *conn, struct drbd_device *dev)
{
	struct drbd_congestion now = {
		.policy = conn->conf.on_congestion,
		.protocol = conn->link.version,
		.sends_data = true,
		.up_to_date = drbd_req_disk(dev) == DRBD_D_UP_TO_DATE,
		.fill = conn->conf.cong_fill,
		.extents = conn->conf.cong_extents,
		.hot_extents = dev->actlog.al.used,
	};
	struct drbd_peer_device *pd = xa_load(&conn->peer_devices, dev->volume);
	enum drbd_congested why;

	lockdep_assert_held(&conn->res->st.lock);

	if (now.policy == DRBD_CONGESTION_BLOCK || !pd || pd->congested)
		return;
	now.in_flight = in_flight(conn);
	why = drbd_congested(&now);
	if (why == DRBD_CONGESTED_NOT && !conn->out.congested)
		return;
	if (why == DRBD_CONGESTED_FILL)
		drbd_info(conn, "Congestion-fill threshold reached (%u >= %u)\n", now.in_flight,
			  now.fill);
	else if (why == DRBD_CONGESTED_EXTENTS)
		drbd_info(conn, "Congestion-extents threshold reached (%u >= %u)\n",
			  now.hot_extents, now.extents);
	conn->out.congested = true;
	pd->congested = true;
	queue_work(drbd_wq, &conn->out.ahead_work);
}

static bool take_congested(struct drbd_connection *conn)
{
	struct drbd_peer_device *pd;
	unsigned long i;
	bool any = false;

	lockdep_assert_held(&conn->res->st.lock);

	xa_for_each(&conn->peer_devices, i, pd) {
		any |= pd->congested;
		pd->congested = false;
	}
	return any;
}

void drbd_ahead_reset(struct drbd_connection *conn)
{
	struct drbd_peer_device *pd;
	unsigned long i;

	lockdep_assert_held(&conn->res->st.lock);

	conn->out.congested = false;
	take_congested(conn);
	xa_for_each(&conn->peer_devices, i, pd)
		pd->ahead = false;
}

/* Apply the on-congestion policy. */
void drbd_ahead_work(struct work_struct *work)
{
	struct drbd_connection *conn = container_of(work, struct drbd_connection, out.ahead_work);
	struct drbd_states *st = &conn->res->st;
	enum drbd_on_congestion action;
	struct drbd_peer_device *pd;
	struct drbd_change chg;
	enum drbd_rv rv;
	unsigned long i;

	drbd_change_begin(&chg, st, DRBD_CHG_LOCAL_ONLY);
	chg.cause = "congestion";
	action = drbd_congestion_action(conn->conf.on_congestion, conn->out.in_flight);
	if (!conn->out.up || action != DRBD_CONGESTION_PULL_AHEAD) {
		conn->out.congested = false;
		action = take_congested(conn) && conn->out.up ? action : DRBD_CONGESTION_BLOCK;
		drbd_change_cancel(&chg);
		if (action == DRBD_CONGESTION_DISCONNECT)
			drbd_conn_lost(conn, DRBD_C_DISCONNECTING);
		return;
	}
	xa_for_each(&conn->peer_devices, i, pd) {
		struct drbd_state_pd *sp = drbd_states_pd(st, conn->node_id, i);

		if (!pd->congested || !sp || drbd_send_decision(sp->old.disk, sp->old.repl,
								sp->old.replication) !=
					     DRBD_SEND_DATA)
			continue;
		sp->new.repl = DRBD_R_AHEAD;
	}
	conn->out.congested = true;
	take_congested(conn);
	rv = drbd_change_end(&chg);
	if (rv < DRBD_SS_SUCCESS)
		drbd_warn_ratelimited(conn, "cannot go ahead: %s\n", drbd_rv_text(rv));
}

/* Schedule the resync that ends Ahead mode, if the link has drained. */
void drbd_ahead_over(struct drbd_connection *conn)
{
	struct drbd_peer_device *pd;
	unsigned long i;

	lockdep_assert_held(&conn->res->st.lock);

	xa_for_each(&conn->peer_devices, i, pd) {
		struct drbd_state_pd *sp = drbd_states_pd(&conn->res->st, conn->node_id, i);
		const struct drbd_ahead_exit at = {
			.repl = sp ? sp->old.repl : DRBD_R_OFF,
			/* Count writes that are queued but not yet sent. */
			.in_flight = conn->out.in_flight + conn->out.pending,
			.armed = pd->resync.start_direct,
		};

		if (!drbd_ahead_exit_arm(&at))
			continue;
		conn->out.congested = false;
		drbd_resync_direct(pd, false, DRBD_AHEAD_EXIT_MS);
	}
}

/* Must a P_STATE precede @entry, because we entered or left Ahead mode? */
bool drbd_ahead_tell(struct drbd_peer_device *pd, enum drbd_epoch_entry entry)
{
	struct drbd_state_pd *sp = drbd_states_pd(&pd->dev->res->st, pd->conn->node_id,
						  pd->dev->volume);

	lockdep_assert_held(&pd->dev->res->st.lock);

	if (!pd->ahead && !(sp && sp->old.repl == DRBD_R_AHEAD))
		return false;
	return drbd_ahead_state_first(&pd->ahead, entry);
}

/*
 * Find a volume that has left Ahead mode without the peer having been told, or
 * return DRBD_NO_VOLUME. The idle sender then sends its state.
 */
int drbd_ahead_ended(struct drbd_connection *conn)
{
	struct drbd_peer_device *pd;
	unsigned long i;

	lockdep_assert_held(&conn->res->st.lock);

	xa_for_each(&conn->peer_devices, i, pd) {
		struct drbd_state_pd *sp = drbd_states_pd(&conn->res->st, conn->node_id, i);

		if (!pd->ahead || (sp && sp->old.repl == DRBD_R_AHEAD))
			continue;
		pd->ahead = false;
		return i;
	}
	return DRBD_NO_VOLUME;
}
