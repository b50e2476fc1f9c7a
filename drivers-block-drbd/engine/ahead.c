// SPDX-License-Identifier: GPL-2.0-only
/*
 * Ahead of a congested peer
 *
 * A link that is slower than the application makes it wait, unless it is allowed to go
 * ahead: then the peer only hears which blocks it misses, and gets them by a resync when
 * the link has carried what was on it.
 *
 * Source: spec/io.md 10, spec/resync.md 9.
 */

#include "../core/admission.h"
#include "../core/ahead.h"
#include "../core/names.h"
#include "receiver.h"
#include "request.h"
#include "sender.h"

/* Locked. */
static u32 in_flight(struct drbd_connection *conn)
{
	struct drbd_peer_device *pd;
	u32 sectors = conn->out.in_flight;
	unsigned long i;

	xa_for_each(&conn->peer_devices, i, pd)
		sectors += pd->resync.in_flight;
	return sectors;
}

/**
 * drbd_ahead_check() - a write is about to be sent to a peer
 * @conn: the peer; locked
 * @dev: the device
 *
 * This write still is; who notices that there are too many has the connection looked at.
 *
 * Context: any.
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

/* Locked. */
static bool take_congested(struct drbd_connection *conn)
{
	struct drbd_peer_device *pd;
	unsigned long i;
	bool any = false;

	xa_for_each(&conn->peer_devices, i, pd) {
		any |= pd->congested;
		pd->congested = false;
	}
	return any;
}

/**
 * drbd_ahead_reset() - forget what was before
 * @conn: the connection, locked; it is new
 */
void drbd_ahead_reset(struct drbd_connection *conn)
{
	struct drbd_peer_device *pd;
	unsigned long i;

	conn->out.congested = false;
	take_congested(conn);
	xa_for_each(&conn->peer_devices, i, pd)
		pd->ahead = false;
}

/**
 * drbd_ahead_work() - do something about a congested connection
 * @work: that of the connection
 */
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

/**
 * drbd_ahead_over() - there may be nothing left of what congested a connection
 * @conn: the connection, locked
 *
 * Context: any.
 */
void drbd_ahead_over(struct drbd_connection *conn)
{
	struct drbd_peer_device *pd;
	unsigned long i;

	xa_for_each(&conn->peer_devices, i, pd) {
		struct drbd_state_pd *sp = drbd_states_pd(&conn->res->st, conn->node_id, i);
		const struct drbd_ahead_exit at = {
			.repl = sp ? sp->old.repl : DRBD_R_OFF,
			/* What was not sent yet is not in flight, but will be. */
			.in_flight = conn->out.in_flight + conn->out.pending,
			.armed = pd->resync.start_direct,
		};

		if (!drbd_ahead_exit_arm(&at))
			continue;
		conn->out.congested = false;
		drbd_resync_direct(pd, false, DRBD_AHEAD_EXIT_MS);
	}
}

/**
 * drbd_ahead_tell() - does the peer have to hear the state first?
 * @pd: which peer, of which volume; locked
 * @entry: what is about to be sent to it
 *
 * Context: the sender.
 *
 * Return: whether it has.
 */
bool drbd_ahead_tell(struct drbd_peer_device *pd, enum drbd_epoch_entry entry)
{
	struct drbd_state_pd *sp = drbd_states_pd(&pd->dev->res->st, pd->conn->node_id,
						  pd->dev->volume);

	if (!pd->ahead && !(sp && sp->old.repl == DRBD_R_AHEAD))
		return false;
	return drbd_ahead_state_first(&pd->ahead, entry);
}

/**
 * drbd_ahead_ended() - find a volume that the peer still takes for Ahead
 * @conn: the peer, locked; there is nothing else to be sent to it
 *
 * Context: the sender.
 *
 * Return: number of the volume, whose state has to be sent; or DRBD_NO_VOLUME.
 */
int drbd_ahead_ended(struct drbd_connection *conn)
{
	struct drbd_peer_device *pd;
	unsigned long i;

	xa_for_each(&conn->peer_devices, i, pd) {
		struct drbd_state_pd *sp = drbd_states_pd(&conn->res->st, conn->node_id, i);

		if (!pd->ahead || (sp && sp->old.repl == DRBD_R_AHEAD))
			continue;
		pd->ahead = false;
		return i;
	}
	return DRBD_NO_VOLUME;
}
