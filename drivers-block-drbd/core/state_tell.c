// SPDX-License-Identifier: GPL-2.0-only
/*
 * Conversion between the state vector and P_STATE
 *
 * The state word has fewer bits than there are reasons to suspend I/O or a
 * resync. The peer only needs to know that there is one, so several reasons
 * share a bit.
 */

#include <linux/export.h>

#include "state_tell.h"

/* Build the state word for device @d and the peer of connection @c. */
void drbd_state_tell(const struct drbd_state *s, unsigned int d, unsigned int c,
		     enum drbd_state_when when, struct drbd_wire_state *wire)
{
	const struct drbd_pd_vals *pd = drbd_state_pd_vals(drbd_state_pd(s, d, c), when);
	const struct drbd_conn_vals *conn = drbd_state_conn_vals(&s->conn[c], when);
	const struct drbd_dev_vals *dev = drbd_state_dev_vals(&s->dev[d], when);
	const struct drbd_res_vals *res = drbd_state_res_vals(s, when);

	*wire = (struct drbd_wire_state) {
		.role = res->role,
		.peer = conn->peer_role,
		.conn = drbd_wire_conn(conn->cstate, pd->repl),
		.disk = dev->disk,
		.pdsk = pd->disk,
		.susp = res->susp_user || res->susp_quorum || res->susp_uuid,
		.aftr_isp = drbd_state_dependency(s, d, c, when),
		.peer_isp = pd->resync_susp_peer,
		.user_isp = pd->resync_susp_user,
		.susp_nod = res->susp_nod,
		.susp_fen = drbd_state_susp_fen(s, when),
		.quorum = dev->have_quorum,
	};
}
EXPORT_SYMBOL_GPL(drbd_state_tell);

/**
 * drbd_state_told_late() - does a P_STATE refer to a finished resync?
 * @s: state vector
 * @d: index of the device
 * @c: index of the connection to the peer
 * @before: connection or replication state that the peer reported last
 * @told: the one that it reports now
 * @disk: the disk state that it reports now
 *
 * A source may finish while a P_STATE of its target is in flight. That must be
 * told apart from an invalidated peer, which becomes sync target of all
 * Established peers and announces this by P_STATE only. Such a peer has not
 * reported a resync before. 8.4 need not have reported one either, but has no
 * third node.
 *
 * Return: true if the peer's disk stays UpToDate.
 */
bool drbd_state_told_late(const struct drbd_state *s, unsigned int d, unsigned int c, u8 before,
			  u8 told, enum drbd_disk disk)
{
	const struct drbd_pd_vals *pd = &drbd_state_pd(s, d, c)->old;

	if (pd->disk != DRBD_D_UP_TO_DATE || pd->repl != DRBD_R_ESTABLISHED ||
	    disk != DRBD_D_INCONSISTENT || told <= DRBD_R_SYNC_SOURCE)
		return false;
	return s->conn[c].protocol <= DRBD_PROTO_84_MAX || before == DRBD_R_SYNC_TARGET ||
	       before == DRBD_R_PAUSED_SYNC_T;
}
EXPORT_SYMBOL_GPL(drbd_state_told_late);
