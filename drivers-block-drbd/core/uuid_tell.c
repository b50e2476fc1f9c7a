// SPDX-License-Identifier: GPL-2.0-only
/*
 * Building the UUID packet for a peer
 *
 * The peer decides on these values, so they must hold when it does. A sync
 * target reports the generation that it is going to have, and flags that it
 * does not have it yet.
 */

#include <linux/bitfield.h>
#include <linux/export.h>
#include <linux/string.h>

#include "uuid_gen.h"
#include "uuid_tell.h"

/*
 * Are connected nodes comparing UUIDs for an attach? This stays true once this
 * node has its result, which may be before it sends its UUIDs. @reported is the
 * disk state that the peer last reported.
 */
bool drbd_uuid_either_attaches(enum drbd_disk disk, enum drbd_disk peer_disk,
			       enum drbd_disk reported)
{
	return disk == DRBD_D_NEGOTIATING ||
	       (disk > DRBD_D_INCONSISTENT && peer_disk >= DRBD_D_NEGOTIATING &&
		reported <= DRBD_D_NEGOTIATING);
}
EXPORT_SYMBOL_GPL(drbd_uuid_either_attaches);

/*
 * The basic DRBD_UUID_FLAG_* for a peer.
 *
 * If both nodes send RECONNECT, there is no resync and the bits are dropped. A
 * node whose bits stand for writes that a peer of the same generation lacks
 * therefore sends PRIMARY_LOST_QUORUM instead, which makes it the source. This
 * applies to:
 * - a Primary that lost quorum together with the peer and could not rotate its
 *   UUID, or whose peer got this generation from a third node;
 * - a Primary's neighbor, whose bits come from that Primary's peer acks;
 * - a survivor of a Primary that is back, or was lost together with others, so
 *   that no reconciliation takes place;
 * - a resynced node, whose source may have had more of a crashed or lost
 *   Primary's last writes than its peers;
 * - an attach, as a detached disk missed writes without a lost connection.
 */
u64 drbd_uuid_own_flags(const struct drbd_own_flags *own)
{
	bool owes = own->settled || (own->missing &&
				     (own->primary || own->lost_quorum || own->synced ||
				      own->unstable || own->orphaned || own->attach));
	u64 flags = 0;

	if (own->discard)
		flags |= DRBD_UUID_FLAG_DISCARD_MY_DATA;
	if (own->inconsistent)
		flags |= DRBD_UUID_FLAG_INCONSISTENT;
	if (own->crashed)
		flags |= DRBD_UUID_FLAG_CRASHED_PRIMARY;
	if (own->lost_quorum || owes)
		flags |= DRBD_UUID_FLAG_PRIMARY_LOST_QUORUM;
	if (own->was_connected && !own->crashed && !owes)
		flags |= DRBD_UUID_FLAG_RECONNECT;
	return flags;
}
EXPORT_SYMBOL_GPL(drbd_uuid_own_flags);

/*
 * On becoming stable, should this node claim to have more than peer @to
 * (drbd_own_flags.settled)? @bits is drbd_bm_has_writes() for it.
 *
 * If both have bits and both claim, the direction depends on the connection,
 * and three nodes could resync in a cycle with no good copy left. So the higher
 * node id defers, unless the other was already stable and did not claim.
 */
bool drbd_uuid_claims(const struct drbd_uuids *ids, const struct drbd_uuid_env *env, int to,
		      bool bits)
{
	const struct drbd_uuid_peer *peer = &env->peer[to];

	if (!bits || env->disk != DRBD_D_UP_TO_DATE || peer->disk != DRBD_D_UP_TO_DATE ||
	    !peer->uuids || !drbd_uuid_equal(peer->uuids->current_uuid, ids->current_uuid))
		return false;
	return ids->self < to || !peer->uuids->dirty_bits ||
	       (peer->uuids->flags & DRBD_UUID_FLAG_STABLE &&
		!(peer->uuids->flags & DRBD_UUID_FLAG_PRIMARY_LOST_QUORUM));
}
EXPORT_SYMBOL_GPL(drbd_uuid_claims);

/*
 * The current UUID to send to @to: that of this node's sync source, if it has
 * another one, with DRBD_UUID_FLAG_SYNC_TARGET set in @flags (may be NULL).
 * Using the local UUID would start a resync that the running one obsoletes.
 */
u64 drbd_uuid_resolved(const struct drbd_uuids *ids, const struct drbd_uuid_env *env, int to,
		       u64 *flags)
{
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		const struct drbd_uuid_peer *peer = &env->peer[n];

		if (n == to || !peer->configured || !peer->uuids ||
		    peer->repl != DRBD_R_SYNC_TARGET)
			continue;
		if (flags)
			*flags |= DRBD_UUID_FLAG_SYNC_TARGET;
		return peer->uuids->current_uuid;
	}
	return ids->current_uuid;
}
EXPORT_SYMBOL_GPL(drbd_uuid_resolved);

/*
 * Has the current UUID changed since it was sent to @to? Never on a diskless
 * Primary, which may send a predecessor on purpose, see drbd_diskless_offer().
 */
bool drbd_uuid_stale(const struct drbd_uuids *ids, const struct drbd_uuid_env *env, int to)
{
	u64 told = env->peer[to].told;

	if (env->disk >= DRBD_D_NEGOTIATING)
		return !drbd_uuid_equal(told, drbd_uuid_resolved(ids, env, to, NULL));
	return env->role == DRBD_ROLE_SECONDARY && !drbd_uuid_equal(told, ids->exposed);
}
EXPORT_SYMBOL_GPL(drbd_uuid_stale);

/*
 * The bitmap UUID to send for @node. 0 would claim that it has the same
 * generation, so send DRBD_UUID_UNKNOWN while still resyncing from it.
 */
u64 drbd_uuid_slot_as_sent(const struct drbd_uuids *ids, const struct drbd_uuid_env *env,
			   int node)
{
	const struct drbd_uuid_peer *peer = &env->peer[node];
	u64 uuid = ids->slots[node].uuid;

	if (node == ids->self)
		return 0;
	if (uuid || !peer->configured || !peer->uuids)
		return uuid;
	if (peer->repl != DRBD_R_SYNC_TARGET && peer->repl != DRBD_R_PAUSED_SYNC_T)
		return uuid;
	if (!peer->uuids->current_uuid ||
	    drbd_uuid_equal(peer->uuids->current_uuid, ids->current_uuid))
		return uuid;
	return DRBD_UUID_UNKNOWN;
}
EXPORT_SYMBOL_GPL(drbd_uuid_slot_as_sent);

/*
 * Mask of the node ids whose bitmap UUIDs are sent to @to. It includes the
 * local id, where peers look for a 0 after a resync, and one vacant slot that
 * represents the day-0 bitmap; @unalloc returns its id or -1.
 */
u64 drbd_uuid_sent_mask(const struct drbd_uuids *ids, int to, int proto, int *unalloc)
{
	bool may_unalloc = proto >= 116 && drbd_uuid_free_index(ids) >= 0;
	u64 mask = drbd_node_mask(ids->self);
	int n;

	*unalloc = -1;
	for (n = 0; n < DRBD_NODES; n++) {
		const struct drbd_uuid_slot *slot = &ids->slots[n];

		if (n == ids->self)
			continue;
		if (slot->flags & (DRBD_MDF_HAVE_BITMAP | DRBD_MDF_NODE_EXISTS)) {
			mask |= drbd_node_mask(n);
		} else if (may_unalloc && *unalloc < 0 && n != to && slot->uuid) {
			*unalloc = n;
			mask |= drbd_node_mask(n);
		}
	}
	return mask;
}
EXPORT_SYMBOL_GPL(drbd_uuid_sent_mask);

/* A node is stable if it is Primary or has no Primary neighbor. */
bool drbd_uuid_stable(const struct drbd_uuid_env *env)
{
	return env->role == DRBD_ROLE_PRIMARY || !drbd_uuid_authoritative(env);
}
EXPORT_SYMBOL_GPL(drbd_uuid_stable);

/* Mask of the connected Primaries */
u64 drbd_uuid_authoritative(const struct drbd_uuid_env *env)
{
	u64 mask = 0;
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		if (drbd_uuid_connected(&env->peer[n]) &&
		    env->peer[n].role == DRBD_ROLE_PRIMARY)
			mask |= drbd_node_mask(n);
	}
	return mask;
}
EXPORT_SYMBOL_GPL(drbd_uuid_authoritative);

/*
 * Mask of the nodes that do not get this node's writes: all but the reachable
 * ones with usable data. The bits of nonexistent node ids are set, up to 63.
 */
u64 drbd_uuid_weak_nodes(const struct drbd_uuid_env *env, int self)
{
	u64 strong = env->disk == DRBD_D_UP_TO_DATE ? drbd_node_mask(self) : 0;
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		if (!env->peer[n].configured)
			continue;
		switch (env->peer[n].disk) {
		case DRBD_D_INCONSISTENT:
			/* Disconnected peers keep this state, too. */
			if (drbd_uuid_connected(&env->peer[n]))
				strong |= drbd_node_mask(n);
			break;
		case DRBD_D_CONSISTENT:
			/*
			 * It may consider itself UpToDate, with unexposed data.
			 */
			if (env->role != DRBD_ROLE_PRIMARY || env->disk == DRBD_D_UP_TO_DATE)
				strong |= drbd_node_mask(n);
			break;
		case DRBD_D_NEGOTIATING:
		case DRBD_D_UP_TO_DATE:
			strong |= drbd_node_mask(n);
			break;
		default:
			break;
		}
	}
	return ~strong;
}
EXPORT_SYMBOL_GPL(drbd_uuid_weak_nodes);

/* Is the local disk or that of a readable peer UpToDate? */
bool drbd_uuid_data_accessible(const struct drbd_uuid_env *env)
{
	int n;

	if (env->disk == DRBD_D_UP_TO_DATE)
		return true;
	for (n = 0; n < DRBD_NODES; n++) {
		const struct drbd_uuid_peer *peer = &env->peer[n];

		if (peer->configured && peer->remote_read && peer->disk == DRBD_D_UP_TO_DATE)
			return true;
	}
	return false;
}
EXPORT_SYMBOL_GPL(drbd_uuid_data_accessible);

/*
 * Build the UUIDs for peer @to, adding to the given DRBD_UUID_FLAG_* @flags.
 * For protocols below 110, the caller only sends the peer's slot, two history
 * entries and DRBD_UUID_FLAGS_84.
 */
void drbd_uuid_tell(const struct drbd_uuids *ids, const struct drbd_uuid_env *env, int to,
		    u64 dirty_bits, u64 flags, struct drbd_peer_uuids *out)
{
	bool stable = drbd_uuid_stable(env);
	int unalloc, n;

	out->current_uuid = drbd_uuid_resolved(ids, env, to, &flags);
	out->dirty_bits = dirty_bits;
	if (stable)
		flags |= DRBD_UUID_FLAG_STABLE;
	out->node_mask = 0;
	if (!stable)
		out->node_mask = drbd_uuid_authoritative(env);
	/* Weak nodes are sent on connect and with a new generation. */
	if ((env->role == DRBD_ROLE_PRIMARY && !drbd_uuid_connected(&env->peer[to])) ||
	    (flags & DRBD_UUID_FLAG_NEW_DATAGEN))
		out->node_mask = drbd_uuid_weak_nodes(env, ids->self);
	out->bitmap_mask = drbd_uuid_sent_mask(ids, to, env->peer[to].proto, &unalloc);
	for (n = 0; n < DRBD_NODES; n++) {
		out->bitmap[n] = DRBD_UUID_UNKNOWN;
		if (out->bitmap_mask & drbd_node_mask(n))
			out->bitmap[n] = drbd_uuid_slot_as_sent(ids, env, n);
	}
	if (unalloc >= 0)
		flags |= DRBD_UUID_FLAG_HAS_UNALLOC |
			 FIELD_PREP(DRBD_UUID_UNALLOC_NODE, (u64)unalloc);
	out->flags = flags;
	memcpy(out->history, ids->history, sizeof(out->history));
}
EXPORT_SYMBOL_GPL(drbd_uuid_tell);
