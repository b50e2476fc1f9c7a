// SPDX-License-Identifier: GPL-2.0-only
/*
 * Choosing a sync source: stability, reconciliation and resync requests
 *
 * A source with a Primary neighbor gets writes that its target does not. A
 * resync from it only yields current data if another peer closes that gap.
 */

#include <linux/export.h>

#include "uuid_source.h"

static bool is_target(enum drbd_repl repl)
{
	return repl == DRBD_R_SYNC_TARGET || repl == DRBD_R_PAUSED_SYNC_T;
}

/* Does this node get the peer's writes or resync data? */
static bool is_in_touch(enum drbd_repl repl)
{
	return repl == DRBD_R_ESTABLISHED || repl == DRBD_R_WF_BITMAP_S ||
	       (repl >= DRBD_R_SYNC_SOURCE && repl <= DRBD_R_PAUSED_SYNC_T);
}

/*
 * A peer that is itself being resynced cannot close the gap: the resync from it
 * is dropped when the one from the unstable source ends.
 */
static bool closes_gap(const struct drbd_uuid_peer *peer, u64 authoritative, u64 two_primaries,
		       int n)
{
	if (!peer->configured || !is_in_touch(peer->repl))
		return false;
	if (authoritative & drbd_node_mask(n))
		return true;
	if (peer->role == DRBD_ROLE_PRIMARY && !(two_primaries & drbd_node_mask(n)))
		return true;
	return is_target(peer->repl) && peer->disk == DRBD_D_UP_TO_DATE && peer->uuids &&
	       (peer->uuids->flags & DRBD_UUID_FLAG_STABLE);
}

/*
 * Does another peer close the gap of unstable @source? Its UUIDs must have been
 * received. @two_primaries is the mask of peers with allow-two-primaries.
 */
bool drbd_sync_stable_source(const struct drbd_uuid_env *env, int self, int source,
			     u64 two_primaries)
{
	const struct drbd_peer_uuids *view = env->peer[source].uuids;
	u64 authoritative = view->flags & DRBD_UUID_FLAG_STABLE ? 0 : view->node_mask;
	int n;

	if (authoritative & drbd_node_mask(self))
		return true;
	for (n = 0; n < DRBD_NODES; n++) {
		if (n != source && closes_gap(&env->peer[n], authoritative, two_primaries, n))
			return true;
	}
	return false;
}
EXPORT_SYMBOL_GPL(drbd_sync_stable_source);

static bool gets_data(enum drbd_repl repl)
{
	return is_target(repl) || repl == DRBD_R_WF_BITMAP_T || repl == DRBD_R_WF_SYNC_UUID ||
	       repl == DRBD_R_STARTING_SYNC_T || repl == DRBD_R_BEHIND;
}

/* The source is a target itself, and may indirectly wait for this node. */
static bool gets_nothing(const struct drbd_uuid_peer *peer)
{
	return peer->repl == DRBD_R_PAUSED_SYNC_T && peer->disk < DRBD_D_UP_TO_DATE;
}

/*
 * May this disk become UpToDate because an UpToDate peer has the same UUID?
 *
 * The peer's UUIDs may predate the last generation of a diskless Primary. If a
 * connected Primary has another UUID, a resync is needed, even if that Primary
 * has got a good disk since.
 */
bool drbd_uuid_may_follow(const struct drbd_uuids *ids, const struct drbd_uuid_env *env)
{
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		const struct drbd_uuid_peer *peer = &env->peer[n];

		if (peer->configured && drbd_uuid_connected(peer) &&
		    peer->role == DRBD_ROLE_PRIMARY &&
		    (peer->disk == DRBD_D_DISKLESS || peer->disk == DRBD_D_UP_TO_DATE) &&
		    peer->uuids && peer->uuids->current_uuid &&
		    !drbd_uuid_equal(peer->uuids->current_uuid, ids->current_uuid))
			return false;
	}
	return true;
}
EXPORT_SYMBOL_GPL(drbd_uuid_may_follow);

/*
 * Does peer @node lack the generation that a diskless Primary neighbor exposes?
 * It may consider itself UpToDate, but its sync target must not, or it would
 * adopt the next UUID without the data of this one.
 */
bool drbd_uuid_lags(const struct drbd_uuid_env *env, int node)
{
	const struct drbd_peer_uuids *view = env->peer[node].uuids;
	int n;

	for (n = 0; view && n < DRBD_NODES; n++) {
		const struct drbd_uuid_peer *peer = &env->peer[n];

		if (drbd_uuid_connected(peer) && peer->role == DRBD_ROLE_PRIMARY &&
		    peer->disk == DRBD_D_DISKLESS && peer->uuids &&
		    !drbd_uuid_unset(peer->uuids->current_uuid) &&
		    !drbd_uuid_view_knows(view, peer->uuids->current_uuid))
			return true;
	}
	return false;
}
EXPORT_SYMBOL_GPL(drbd_uuid_lags);

static bool can_be_asked(const struct drbd_uuid_env *env, int self, int n, u64 two_primaries)
{
	const struct drbd_uuid_peer *peer = &env->peer[n];

	if (!peer->configured || peer->repl != DRBD_R_ESTABLISHED ||
	    peer->disk != DRBD_D_UP_TO_DATE || !peer->uuids ||
	    (peer->uuids->flags & DRBD_UUID_FLAG_SYNC_TARGET) || drbd_uuid_lags(env, n))
		return false;
	return (peer->uuids->flags & DRBD_UUID_FLAG_STABLE) ||
	       drbd_sync_stable_source(env, self, n, two_primaries);
}

/**
 * drbd_uuid_ask_source() - find a peer to ask for a resync
 * @ids: the UUID set
 * @env: local and peer states
 * @two_primaries: mask of the peers with allow-two-primaries
 *
 * Resyncs are started by handshakes and by nodes becoming stable. Neither
 * happens for a target whose source was Outdated, unstable or weak while its
 * good peers stayed connected, nor for a Consistent disk whose peer did not yet
 * know a diskless Primary's newer data when they compared.
 *
 * After %DRBD_UUID_ASK_MS in that state, the caller sends P_UUIDS110 with
 * DRBD_UUID_FLAG_RESYNC and DRBD_UUID_FLAG_DISKLESS_PRIMARY and compares with
 * %DRBD_COMPARE_DISKLESS_PRIMARY. It sets &drbd_own_flags.settled, which makes
 * both nodes consider disk states if the UUIDs are equal. It does not ask if
 * the administrator outdated the disk or if reconciliation is pending.
 *
 * Return: the node id, or DRBD_NO_NODE.
 */
int drbd_uuid_ask_source(const struct drbd_uuids *ids, const struct drbd_uuid_env *env,
			 u64 two_primaries)
{
	int found = DRBD_NO_NODE, n;

	if (env->disk != DRBD_D_INCONSISTENT && env->disk != DRBD_D_OUTDATED &&
	    (env->disk != DRBD_D_CONSISTENT || drbd_uuid_may_follow(ids, env)))
		return DRBD_NO_NODE;
	for (n = 0; n < DRBD_NODES; n++) {
		const struct drbd_uuid_peer *peer = &env->peer[n];

		if (!peer->configured)
			continue;
		if (gets_data(peer->repl) && !gets_nothing(peer))
			return DRBD_NO_NODE;
		if (!can_be_asked(env, ids->self, n, two_primaries))
			continue;
		if (found == DRBD_NO_NODE ||
		    (peer->role == DRBD_ROLE_PRIMARY &&
		     env->peer[found].role != DRBD_ROLE_PRIMARY))
			found = n;
	}
	return found;
}
EXPORT_SYMBOL_GPL(drbd_uuid_ask_source);

/*
 * Find a source whose bitmap has not @begun to arrive, or DRBD_NO_NODE.
 *
 * Connected nodes compare at different times, so one may wait for a source that
 * knows of no resync. After DRBD_UUID_ASK_MS the caller asks as for
 * drbd_uuid_ask_source(), but does not compare again.
 */
int drbd_uuid_silent_source(const struct drbd_uuid_env *env, u64 begun)
{
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		if (env->peer[n].configured && env->peer[n].repl == DRBD_R_WF_BITMAP_T &&
		    !(begun & drbd_node_mask(n)))
			return n;
	}
	return DRBD_NO_NODE;
}
EXPORT_SYMBOL_GPL(drbd_uuid_silent_source);

/*
 * The peer asks for a resync while both wait for each other's bitmap. Returns
 * true if this node must become the source; a peer with a good disk already is.
 */
bool drbd_uuid_yields(enum drbd_repl repl, enum drbd_disk peer_disk, int self, int peer)
{
	return repl == DRBD_R_WF_BITMAP_T && peer_disk <= DRBD_D_OUTDATED && self < peer;
}
EXPORT_SYMBOL_GPL(drbd_uuid_yields);

/*
 * The lost Primary to report to a connecting peer; DRBD_NO_NODE unless there is
 * exactly one. @others are the configured peers except the connecting one, and
 * @dagtags the last dagtags received, by node id.
 */
int drbd_lost_primary(u64 others, u64 connected, const u64 *dagtags)
{
	int found = DRBD_NO_NODE, n;

	for (n = 0; n < DRBD_NODES; n++) {
		if (!(others & ~connected & drbd_node_mask(n)) || !dagtags[n])
			continue;
		if (found != DRBD_NO_NODE)
			return DRBD_NO_NODE;
		found = n;
	}
	return found;
}
EXPORT_SYMBOL_GPL(drbd_lost_primary);

/*
 * Mask of the peers to reconcile with after losing Primary @lost. Each has some
 * of its last writes; none may be UpToDate until they have compared.
 */
u64 drbd_survivors_owed(const struct drbd_uuid_env *env, int lost)
{
	u64 mask = 0;
	int n;

	if (env->disk < DRBD_D_INCONSISTENT)
		return 0;
	for (n = 0; n < DRBD_NODES; n++) {
		if (n != lost && drbd_uuid_connected(&env->peer[n]) &&
		    env->peer[n].disk >= DRBD_D_INCONSISTENT)
			mask |= drbd_node_mask(n);
	}
	return mask;
}
EXPORT_SYMBOL_GPL(drbd_survivors_owed);

/*
 * Direction of the reconciliation; @offset is the last local dagtag of the lost
 * Primary minus the peer's. Dagtags count the writes of all volumes, so there
 * is one result for all. After the resync, the target takes over the peer's
 * dagtag if the Primary is still away.
 */
enum drbd_survivor drbd_survivor_compare(const struct drbd_volume_compare *volumes, int nr,
					 s64 offset)
{
	int i;

	for (i = 0; i < nr; i++) {
		if (volumes[i].repl > DRBD_R_ESTABLISHED || volumes[i].disk < DRBD_D_CONSISTENT ||
		    volumes[i].strategy != volumes[0].strategy)
			return DRBD_SURVIVOR_END;
	}
	if (!nr)
		return DRBD_SURVIVOR_END;
	switch (volumes[0].strategy) {
	case DRBD_SOURCE_USE_BITMAP:
		return DRBD_SURVIVOR_SOURCE;
	case DRBD_TARGET_USE_BITMAP:
		return DRBD_SURVIVOR_TARGET;
	case DRBD_NO_SYNC:
		if (offset)
			return offset > 0 ? DRBD_SURVIVOR_SOURCE : DRBD_SURVIVOR_TARGET;
		return DRBD_SURVIVOR_CLEAR;
	default:
		return DRBD_SURVIVOR_END;
	}
}
EXPORT_SYMBOL_GPL(drbd_survivor_compare);
