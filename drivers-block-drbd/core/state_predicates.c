// SPDX-License-Identifier: GPL-2.0-only
/*
 * Predicates on disk states, shared by the state rules
 *
 * UpToDate asserts that no node has a newer write. That is only safe if each
 * node that could have one is either connected or known not to have it; the
 * metadata records what was last seen of disconnected nodes. Conversely, a disk
 * must not be marked Outdated while a Primary writes to it.
 */

#include <linux/export.h>

#include "meta_flags.h"
#include "state_predicates.h"

#define CLAMP(_dmin, _dmax, _pmin, _pmax) {	\
	.disk_min = DRBD_D_##_dmin,		\
	.disk_max = DRBD_D_##_dmax,		\
	.pdsk_min = DRBD_D_##_pmin,		\
	.pdsk_max = DRBD_D_##_pmax,		\
}

static const struct drbd_state_clamp clamps[] = {
	[DRBD_R_OFF] = CLAMP(DISKLESS, UP_TO_DATE, INCONSISTENT, UNKNOWN),
	[DRBD_R_ESTABLISHED] = CLAMP(DISKLESS, UP_TO_DATE, DISKLESS, UP_TO_DATE),
	[DRBD_R_STARTING_SYNC_S] = CLAMP(INCONSISTENT, UP_TO_DATE, INCONSISTENT, CONSISTENT),
	[DRBD_R_STARTING_SYNC_T] = CLAMP(INCONSISTENT, OUTDATED, INCONSISTENT, UP_TO_DATE),
	[DRBD_R_WF_BITMAP_S] = CLAMP(INCONSISTENT, UP_TO_DATE, INCONSISTENT, CONSISTENT),
	[DRBD_R_WF_BITMAP_T] = CLAMP(INCONSISTENT, OUTDATED, INCONSISTENT, UP_TO_DATE),
	[DRBD_R_WF_SYNC_UUID] = CLAMP(INCONSISTENT, OUTDATED, INCONSISTENT, UP_TO_DATE),
	[DRBD_R_SYNC_SOURCE] = CLAMP(INCONSISTENT, UP_TO_DATE, INCONSISTENT, INCONSISTENT),
	[DRBD_R_SYNC_TARGET] = CLAMP(INCONSISTENT, INCONSISTENT, INCONSISTENT, UP_TO_DATE),
	[DRBD_R_VERIFY_S] = CLAMP(INCONSISTENT, UP_TO_DATE, INCONSISTENT, UP_TO_DATE),
	[DRBD_R_VERIFY_T] = CLAMP(INCONSISTENT, UP_TO_DATE, INCONSISTENT, UP_TO_DATE),
	[DRBD_R_PAUSED_SYNC_S] = CLAMP(INCONSISTENT, UP_TO_DATE, INCONSISTENT, CONSISTENT),
	[DRBD_R_PAUSED_SYNC_T] = CLAMP(INCONSISTENT, INCONSISTENT, INCONSISTENT, UP_TO_DATE),
	[DRBD_R_AHEAD] = CLAMP(INCONSISTENT, UP_TO_DATE, INCONSISTENT, CONSISTENT),
	[DRBD_R_BEHIND] = CLAMP(INCONSISTENT, OUTDATED, INCONSISTENT, UP_TO_DATE),
};

/* The disk states that are compatible with replication state @repl */
const struct drbd_state_clamp *drbd_state_clamp(enum drbd_repl repl)
{
	return &clamps[repl];
}
EXPORT_SYMBOL_GPL(drbd_state_clamp);

static struct drbd_state_conn *conn_of_node(const struct drbd_state *s, int node_id)
{
	unsigned int c;

	for (c = 0; c < s->nconn; c++) {
		if (s->conn[c].node_id == node_id)
			return &s->conn[c];
	}
	return NULL;
}

/*
 * Is there a connected diskless Primary with a different current UUID? It has
 * continued with the data of nodes that are not connected to this one. A
 * Primary that reported no UUID has seen no data yet and does not count.
 */
bool drbd_state_foreign_primary(const struct drbd_state *s, unsigned int d)
{
	unsigned int c;

	for (c = 0; c < s->nconn; c++) {
		const struct drbd_state_pd *pd = drbd_state_pd(s, d, c);

		if (s->conn[c].new.peer_role == DRBD_ROLE_PRIMARY &&
		    pd->new.disk < DRBD_D_NEGOTIATING && pd->current_uuid &&
		    !drbd_uuid_equal(pd->current_uuid, s->dev[d].current_uuid))
			return true;
	}
	return false;
}
EXPORT_SYMBOL_GPL(drbd_state_foreign_primary);

/* True if this node, subject to fencing, cannot have newer data unnoticed. */
static bool node_is_no_rival(const struct drbd_state *s, unsigned int d, int node_id)
{
	const struct drbd_state_conn *conn = conn_of_node(s, node_id);
	u32 slot = s->dev[d].slot_flags[node_id];
	enum drbd_disk pdsk = DRBD_D_UNKNOWN;
	bool bitmap = true;

	if (conn) {
		const struct drbd_state_pd *pd = drbd_state_pd(s, d, conn - s->conn);

		pdsk = pd->new.disk;
		bitmap = pd->bitmap;
	}
	switch (pdsk) {
	case DRBD_D_INCONSISTENT:
	case DRBD_D_OUTDATED:
	case DRBD_D_CONSISTENT:
	case DRBD_D_UP_TO_DATE:
		return true;
	case DRBD_D_DISKLESS:
		if (!(slot & DRBD_MDF_PEER_DEVICE_SEEN))
			return true;
		break;
	default:
		break;
	}
	return !bitmap || (slot & DRBD_MDF_PEER_OUTDATED);
}

/* May a Consistent disk become UpToDate? */
bool drbd_state_may_be_up_to_date(const struct drbd_state *s, unsigned int d)
{
	int node;

	if (drbd_state_hold_active(s) || drbd_state_foreign_primary(s, d))
		return false;
	for (node = 0; node < DRBD_NODES; node++) {
		u32 slot = s->dev[d].slot_flags[node];

		if (node == s->node_id || !(slot & DRBD_MDF_PEER_FENCING) ||
		    !(slot & (DRBD_MDF_HAVE_BITMAP | DRBD_MDF_NODE_EXISTS)))
			continue;
		if (!node_is_no_rival(s, d, node))
			return false;
	}
	return true;
}
EXPORT_SYMBOL_GPL(drbd_state_may_be_up_to_date);

static bool repl_outdates(enum drbd_repl repl)
{
	return repl == DRBD_R_WF_SYNC_UUID || repl == DRBD_R_WF_BITMAP_T ||
	       repl == DRBD_R_STARTING_SYNC_T || repl == DRBD_R_BEHIND ||
	       drbd_repl_is_target(repl);
}

/* A disk may not become Outdated while a Primary writes to it. */
bool drbd_state_may_be_outdated(const struct drbd_state *s, unsigned int d)
{
	bool primary = s->new.role == DRBD_ROLE_PRIMARY, neighbour = false, target = false;
	unsigned int c;

	for (c = 0; c < s->nconn; c++) {
		const struct drbd_state_pd *pd = drbd_state_pd(s, d, c);

		if (primary) {
			if (pd->new.disk == DRBD_D_UP_TO_DATE &&
			    pd->new.repl == DRBD_R_WF_BITMAP_T)
				return true;
			continue;
		}
		if (repl_outdates(pd->new.repl))
			target = true;
		if (pd->new.repl == DRBD_R_OFF || s->conn[c].new.peer_role != DRBD_ROLE_PRIMARY)
			continue;
		neighbour = true;
		if (pd->new.disk == DRBD_D_DISKLESS && pd->old.repl == DRBD_R_OFF &&
		    pd->new.repl == DRBD_R_ESTABLISHED)
			return true;
	}
	return !primary && (!neighbour || target);
}
EXPORT_SYMBOL_GPL(drbd_state_may_be_outdated);

/* Does this change lose a Primary other than by a graceful disconnect? */
bool drbd_state_lost_primary(const struct drbd_state_conn *conn, unsigned int flags)
{
	if (conn->old.peer_role != DRBD_ROLE_PRIMARY || conn->old.cstate != DRBD_C_CONNECTED)
		return false;
	return (conn->new.cstate >= DRBD_C_TIMEOUT && conn->new.cstate <= DRBD_C_PROTOCOL_ERROR) ||
	       (conn->new.cstate == DRBD_C_DISCONNECTING && (flags & DRBD_CHG_HARD));
}
EXPORT_SYMBOL_GPL(drbd_state_lost_primary);

/*
 * After the loss of a Primary, is the local data known to be the newest? It is
 * if the Primary had no good disk and no other peer can have received a write
 * that this node missed.
 */
bool drbd_state_sole_authority(const struct drbd_state *s, unsigned int d, unsigned int flags)
{
	bool lost = false;
	unsigned int c;

	for (c = 0; c < s->nconn; c++) {
		const struct drbd_state_pd *pd = drbd_state_pd(s, d, c);

		if (drbd_state_lost_primary(&s->conn[c], flags)) {
			if (pd->old.disk > DRBD_D_OUTDATED)
				return false;
			lost = true;
		} else if (pd->new.disk >= DRBD_D_CONSISTENT) {
			return false;
		}
	}
	return lost;
}
EXPORT_SYMBOL_GPL(drbd_state_sole_authority);

/*
 * Would a resync from peer @c roll back this Primary's writes?
 *
 * A disk attached to a Primary may be older than that of a peer which itself
 * lags. The resync from that peer must wait until it has caught up.
 */
bool drbd_state_goes_back(const struct drbd_state *s, unsigned int d, unsigned int c)
{
	return s->new.role == DRBD_ROLE_PRIMARY && drbd_state_pd(s, d, c)->lags &&
	       !drbd_uuid_equal(s->dev[d].current_uuid, s->dev[d].exposed_uuid);
}
EXPORT_SYMBOL_GPL(drbd_state_goes_back);

/*
 * Does an UpToDate peer have newer data than peer @c? Always false unless this
 * node is a diskless Secondary.
 */
bool drbd_state_superseded(const struct drbd_state *s, unsigned int d, unsigned int c)
{
	u64 newer = drbd_state_pd(s, d, c)->newer_peers;
	unsigned int other;

	for (other = 0; newer && other < s->nconn; other++) {
		if (newer & drbd_node_mask(s->conn[other].node_id) &&
		    drbd_state_pd(s, d, other)->new.disk == DRBD_D_UP_TO_DATE)
			return true;
	}
	return false;
}
EXPORT_SYMBOL_GPL(drbd_state_superseded);

/* Mask of the nodes that are not UpToDate peers in the committed state */
u64 drbd_state_stale_peers(const struct drbd_state *s, unsigned int d)
{
	u64 good = 0;
	unsigned int c;

	for (c = 0; c < s->nconn; c++) {
		if (drbd_state_pd(s, d, c)->old.disk == DRBD_D_UP_TO_DATE)
			good |= drbd_node_mask(s->conn[c].node_id);
	}
	return ~good;
}
EXPORT_SYMBOL_GPL(drbd_state_stale_peers);

/*
 * Mask of the peers whose UUIDs were compared after the last Primary went away,
 * according to the committed state. The P_PEER_ACK of a write that was held
 * until the demotion arrives after that comparison; if it omits one of these
 * peers, the comparison must be repeated.
 */
u64 drbd_state_compared(const struct drbd_state *s, unsigned int d)
{
	if (s->old.role == DRBD_ROLE_PRIMARY || s->dev[d].old.disk != DRBD_D_UP_TO_DATE ||
	    !drbd_state_device_stable(s, d, DRBD_OLD))
		return 0;
	return ~drbd_state_stale_peers(s, d);
}
EXPORT_SYMBOL_GPL(drbd_state_compared);

/* The disk state according to the metadata, when no peer determines it */
enum drbd_disk drbd_state_disk_from_md(const struct drbd_state *s, unsigned int d)
{
	return drbd_md_initial_disk(s->dev[d].md_flags, drbd_state_may_be_up_to_date(s, d));
}
EXPORT_SYMBOL_GPL(drbd_state_disk_from_md);
