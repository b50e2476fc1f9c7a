// SPDX-License-Identifier: GPL-2.0-only
/*
 * Revising what a node reports in the handshake
 *
 * A node sends its UUIDs, flags and bit count before it has seen those of the
 * peer. If these show that the report would cause a needless resync, or one in
 * the wrong direction, it is corrected, and the handshake is repeated.
 */

#include "../io/io.h"
#include "../meta/meta.h"
#include "../meta/uuid_rules.h"
#include "../net/net.h"
#include "../resync/exchange_rules.h"
#include "../resync/resync.h"
#include "cluster.h"
#include "handshake_rules.h"

/* Do both nodes replicate one Primary, which has @disk and their generation? */
static bool drbd_follow_same_primary(const struct drbd_uuid_env *env, int node,
				     enum drbd_disk disk)
{
	const struct drbd_peer_uuids *view = env->peer[node].uuids;
	u64 primaries = drbd_uuid_authoritative(env);
	const struct drbd_uuid_peer *primary;

	if (env->role == DRBD_ROLE_PRIMARY || env->disk != DRBD_D_UP_TO_DATE ||
	    hweight64(primaries) != 1 || view->node_mask != primaries ||
	    view->flags & (DRBD_UUID_FLAG_STABLE | DRBD_UUID_FLAG_SYNC_TARGET))
		return false;
	primary = &env->peer[__ffs64(primaries)];
	return primary->disk == disk && primary->uuids &&
	       drbd_uuid_equal(primary->uuids->current_uuid,
			       view->current_uuid);
}

/*
 * A resync leaves bits for the nodes that were not connected during it. If both
 * nodes follow a Primary with a disk, drbd_uuid_revise_claim() takes them for
 * obsolete, but a diskless Primary has no bitmap to rely on. Unless the peer is
 * known to have missed a write, a recheck is enough, and keeps it UpToDate.
 * Nor does the bitmap of a Primary cover what we have from an earlier one. A
 * recheck shows whether that differs, and which of us agrees with the Primary.
 */
static bool drbd_recheck_suffices(struct drbd_peer_device *pd,
				  const struct drbd_uuid_env *env)
{
	struct drbd_device *dev = pd->dev;
	u64 missed = dev->crash_owed | dev->orphaned | dev->left_out;
	int node = pd->conn->node_id;
	u32 slot = drbd_bm_slot_mask(dev->uuids.slots[node].bitmap_index);
	u64 peer = drbd_node_mask(node);
	bool doubt;

	/* An area that this handshake has added is bound to differ. */
	if (pd->size_retries && READ_ONCE(dev->bm.grown) & slot)
		return false;
	if (drbd_follow_same_primary(env, node, DRBD_D_UP_TO_DATE))
		doubt = (dev->orphaned | dev->synced) & peer &&
			!dev->left_out && !(READ_ONCE(dev->bm.grown) & slot);
	else
		doubt = drbd_follow_same_primary(env, node, DRBD_D_DISKLESS) &&
			!(missed & peer);
	return doubt && pd->conn->link.version >= DRBD_PROTO_KEEP_BITS &&
	       !pd->resync.recheck.differs &&
	       pd->state.disk == DRBD_D_UP_TO_DATE &&
	       drbd_uuid_equal(pd->uuids.current_uuid,
			       dev->uuids.current_uuid) &&
	       !drbd_net_ops->missed_write(dev, node);
}

/*
 * Has the peer stayed up while this Secondary restarted, or while our last sync
 * source was overwritten? With protocol C, it then has all completed writes of
 * this generation, and must stay UpToDate.
 * DRBD_UUID_FLAG_CRASHED_PRIMARY makes such a peer the source. But both may be
 * at a remote site, where only this disk has been resynced from a mirror.
 */
static bool drbd_peer_outlived_us(struct drbd_peer_device *pd,
				  const struct drbd_uuid_env *env)
{
	if (drbd_req_state(pd->dev)->md_flags & DRBD_MDF_SYNC_MIRROR &&
	    pd->dev->uncompared & drbd_node_mask(pd->conn->node_id))
		return false;
	return pd->conn->conf.wire_protocol == DRBD_PROTOCOL_C &&
	       env->role == DRBD_ROLE_SECONDARY &&
	       pd->state.disk == DRBD_D_UP_TO_DATE &&
	       pd->uuids.flags & DRBD_UUID_FLAG_RECONNECT &&
	       (!test_bit(DRBD_CONN_RECONNECT, &pd->conn->flags) ||
		drbd_uuid_source_overwritten(&pd->dev->uuids, env)) &&
	       !drbd_req_state(pd->dev)->old.primary_lost_quorum;
}

/*
 * A sync target reports the current UUID of its source, and the peer can only
 * tell by our bitmap UUID for it what the disk really has. If the peer's bitmap
 * starts at our real generation, name that one instead of an older one that
 * the peer no longer tracks. Our bits stay.
 */
static bool drbd_name_real_generation(struct drbd_peer_device *pd)
{
	struct drbd_device *dev = pd->dev;
	u64 real = dev->uuids.current_uuid;
	int node = pd->conn->node_id;

	if (pd->hs.d.strategy != DRBD_TARGET_SET_BITMAP ||
	    !(pd->told.flags & DRBD_UUID_FLAG_SYNC_TARGET) ||
	    !drbd_uuid_equal(pd->told.current_uuid, pd->uuids.current_uuid) ||
	    drbd_uuid_unset(real) ||
	    !drbd_uuid_equal(pd->uuids.bitmap[dev->res->node_id], real) ||
	    drbd_uuid_equal(dev->uuids.slots[node].uuid, real))
		return false;
	drbd_uuid_replace_slot(&dev->uuids, node, real,
			       dev->uuids.slots[node].dagtag);
	drbd_bm_mark_partial_nodes(dev, drbd_node_mask(node));
	dev->md_dirty = true;
	return true;
}

/*
 * Did discard-zero-changes choose this disk only because we reported our bits
 * too early? A write gets them when it retires, or with its P_PEER_ACK.
 */
static bool drbd_changes_unreported(struct drbd_peer_device *pd)
{
	struct drbd_device *dev = pd->dev;
	int node = pd->conn->node_id;
	struct drbd_connection *conn;
	struct drbd_peer_req *req;
	unsigned long i;

	lockdep_assert_held(&dev->res->st.lock);

	if (!(pd->hs.notices & DRBD_HS_INITIAL_SPLIT_BRAIN) ||
	    pd->conn->conf.after_sb_0p != DRBD_ASB_DISCARD_ZERO ||
	    !drbd_strategy_is_target(pd->hs.d.strategy) || pd->told.bits)
		return false;
	xa_for_each(&dev->res->connections, i, conn) {
		list_for_each_entry(req, &conn->in.order, order) {
			/* A failed write may never get a P_PEER_ACK. */
			if (req->pd->dev == dev && !req->failed)
				return true;
		}
	}
	return drbd_req_missed_by_peer(dev, node) ||
	       drbd_volume_out_of_sync(dev, node);
}

/*
 * If both claim, the tie-breaker may choose us. After a restart, our
 * bits may just be the extents of our activity log, while the peer may
 * have lost quorum as Primary and hold completed writes that we lack.
 * So yield. If it has restarted too, neither is known to be better, and
 * only the winner of the tie gets here. This is for a peer that no
 * longer is or follows a Primary, so that its bits are final.
 */
static bool drbd_claim_yields_tie(struct drbd_peer_device *pd)
{
	if (pd->hs.d.strategy != DRBD_SOURCE_IF_BOTH_FAILED ||
	    !(pd->uuids.flags & DRBD_UUID_FLAG_PRIMARY_LOST_QUORUM))
		return false;
	if (!(pd->uuids.flags & DRBD_UUID_FLAG_STABLE) ||
	    pd->state.role == DRBD_ROLE_PRIMARY)
		return false;
	return !test_bit(DRBD_CONN_RECONNECT, &pd->conn->flags);
}

/*
 * A mirror must not yield to a restarted disk, which may lag. So it sends
 * DRBD_UUID_FLAG_CRASHED_PRIMARY in place of its claim. With protocol C, that
 * still loses if the peer has stayed up, or has lost quorum as Primary.
 */
static bool drbd_mirror_keeps_tie(struct drbd_peer_device *pd,
				  const struct drbd_uuid_env *env)
{
	return drbd_req_state(pd->dev)->md_flags & DRBD_MDF_SYNC_MIRROR &&
	       pd->conn->conf.wire_protocol == DRBD_PROTOCOL_C &&
	       env->disk == pd->state.disk;
}

/*
 * This disk has the last writes of a lost Primary, and its asynchronous peer has
 * marked blocks for it. A disk that lags may have overwritten those, even if the
 * two of us were in sync before. A peer that sends CRASHED_PRIMARY does not
 * count: it could win a handshake, even with a worse disk.
 */
static bool drbd_peer_may_pass_on_lag(struct drbd_peer_device *pd)
{
	const struct drbd_state_dev *sd = drbd_req_state(pd->dev);

	return (sd->md_flags & DRBD_MDF_SYNC_MIRROR || sd->old.crashed_primary) &&
	       drbd_crash_outranks_disks(pd->conn) && pd->uuids.dirty_bits &&
	       pd->uuids.flags & DRBD_UUID_FLAG_STABLE &&
	       !(pd->uuids.flags & DRBD_UUID_FLAG_CRASHED_PRIMARY) &&
	       pd->state.role != DRBD_ROLE_PRIMARY &&
	       pd->dev->res->st.s.old.role != DRBD_ROLE_PRIMARY &&
	       drbd_uuid_equal(pd->uuids.current_uuid,
			       pd->dev->uuids.current_uuid);
}

/*
 * Call with the UUIDs of a connected peer. If they end its resync from a third
 * node, a comparison or a recheck could make it our source. Only a handshake
 * lets a mirror prevail, so reconnect instead and return true.
 */
bool drbd_reconnect_as_mirror(struct drbd_peer_device *pd)
{
	scoped_guard(spinlock_irq, &pd->dev->res->st.lock) {
		if (drbd_pd_repl(pd) == DRBD_R_OFF ||
		    drbd_pd_state(pd)->old.disk != DRBD_D_INCONSISTENT ||
		    pd->uuids.flags & DRBD_UUID_FLAG_INCONSISTENT ||
		    !drbd_peer_may_pass_on_lag(pd))
			return false;
	}
	drbd_reconnect(pd->conn, "the source of the peer may have lacked writes");
	return true;
}

/*
 * Call before asking @pd for a resync. An Outdated mirror that may be ahead of
 * @pd only prevails in a handshake, so reconnect instead and return true.
 */
bool drbd_reconnect_as_outdated_mirror(struct drbd_peer_device *pd)
{
	scoped_guard(spinlock_irq, &pd->dev->res->st.lock) {
		if (drbd_pd_repl(pd) != DRBD_R_ESTABLISHED ||
		    drbd_req_disk(pd->dev) != DRBD_D_OUTDATED ||
		    !drbd_mirror_outranks(pd))
			return false;
	}
	drbd_reconnect(pd->conn, "the peer may lack writes");
	return true;
}

static void drbd_maybe_withdraw_claim(struct drbd_peer_device *pd,
				      const struct drbd_uuid_env *env)
{
	struct drbd_device *dev = pd->dev;
	int node = pd->conn->node_id;

	if (pd->hs.d.rule != DRBD_RULE_LOST_QUORUM)
		return;
	if (env->disk > pd->state.disk)
		return;
	/* From protocol 119 on, the better disk wins despite a claim. */
	if (env->disk < pd->state.disk && pd->conn->link.version >= 119)
		return;
	if (pd->uuids.flags & DRBD_UUID_FLAG_CRASHED_PRIMARY) {
		if (pd->uuids.dirty_bits)
			dev->synced &= ~drbd_node_mask(node);
	} else if (drbd_claim_yields_tie(pd)) {
		if (!pd->uuids.dirty_bits)
			return;
		dev->synced &= ~drbd_node_mask(node);
		if (drbd_mirror_keeps_tie(pd, env))
			dev->crash_owed |= drbd_node_mask(node);
	} else if (!pd->resync.recheck.differs &&
		   drbd_follow_same_primary(env, node, DRBD_D_UP_TO_DATE)) {
		if (!pd->no_claim)
			drbd_bm_mark_obsolete(dev, drbd_node_mask(node));
		/* Or the next write would set a bit before the retry. */
		if (!dev->left_out)
			dev->forgotten &= ~drbd_node_mask(node);
	} else if (dev->synced & drbd_node_mask(node) &&
		   drbd_uuid_stable(env) && drbd_peer_outlived_us(pd, env)) {
		pd->outlived = true;
	}
}

/*
 * The UUID flags are sent before those of the peer are known, which may show
 * that our bits are no reason to be the source (see drbd_uuid_own_flags()): a
 * crashed Primary brings its own resync, bits from before our start must not
 * win a tie or against a peer that stayed up, and two copies of the same
 * Primary's disk are equal. Or they show that a claim is missing. Returns true
 * if the handshake must be repeated with other flags, bits or UUIDs.
 */
bool drbd_uuid_revise_claim(struct drbd_peer_device *pd)
{
	struct drbd_device *dev = pd->dev;
	int node = pd->conn->node_id;
	struct drbd_uuid_env env;
	u64 flags;

	guard(spinlock_irq)(&dev->res->st.lock);
	if (drbd_name_real_generation(pd) || drbd_changes_unreported(pd))
		return true;
	drbd_volume_uuid_env(dev, &env);
	/*
	 * A diskless Primary has only just adopted its first UUID. The peer has
	 * to see that, or follow_diskless_primary() leaves its disk Consistent.
	 */
	if (env.role == DRBD_ROLE_PRIMARY && env.disk < DRBD_D_NEGOTIATING &&
	    pd->told_valid && !pd->told.current_uuid && dev->uuids.exposed)
		return true;
	/*
	 * The peer has lost a Primary that we still follow, so it must not be
	 * the source. Our bits may only come with the next peer ack: set one.
	 */
	if (pd->hs.d.reconcile && pd->hs.d.strategy == DRBD_TARGET_USE_BITMAP &&
	    pd->uuids.flags & DRBD_UUID_FLAG_STABLE &&
	    drbd_uuid_authoritative(&env) && !drbd_oos_from_writes(dev, node)) {
		drbd_oos_update_peer(dev, node, 0, SECTOR_SIZE, true);
		return drbd_oos_from_writes(dev, node);
	}
	if (!env.peer[node].uuids)
		return false;
	flags = drbd_volume_uuid_flags(pd);
	/*
	 * A mirror only asks to be the source if it has bits for the peer, or
	 * every connect would start a resync; see drbd_mirror_outranks(). Here
	 * the bits may all be on the peer, so set one. Any block will do, as
	 * the resync covers the bits of both nodes.
	 */
	if (!drbd_strategy_is_source(pd->hs.d.strategy) &&
	    env.disk == DRBD_D_UP_TO_DATE && drbd_peer_may_pass_on_lag(pd))
		drbd_oos_update_peer(dev, node, 0, SECTOR_SIZE, true);
	/*
	 * Bits alone must not make a disk that may lag our source. Our claim
	 * prevents that, but is only sent if we have bits, so set one here too.
	 */
	if (pd->hs.d.reconcile && pd->hs.d.strategy == DRBD_TARGET_USE_BITMAP &&
	    pd->uuids.flags & ~flags & DRBD_UUID_FLAG_MAY_LAG &&
	    pd->uuids.flags & DRBD_UUID_FLAG_STABLE) {
		drbd_oos_update_peer(dev, node, 0, SECTOR_SIZE, true);
		dev->synced |= drbd_node_mask(node);
	}
	/* Keep our data if the winner of a split brain has lost its own. */
	if (!drbd_peer_has_uuid(&pd->uuids, dev->winner_uuid))
		dev->discarded_for &= ~drbd_node_mask(node);
	/* We left it to the dagtags, but the peer has bits and sent none. */
	if (pd->hs.d.strategy == DRBD_NO_SYNC && pd->uuids.dirty_bits &&
	    pd->lost.sent && !pd->lost.received)
		dev->synced |= (dev->orphaned | dev->left_out) &
			       drbd_node_mask(node);
	/* The handshake is repeated if this changes the flags. */
	pd->no_claim = drbd_recheck_suffices(pd, &env);
	/* If blocks differ, trust the peer: our disk may be from a snapshot. */
	pd->resync.lacks |= pd->no_claim && drbd_peer_outlived_us(pd, &env) &&
			    !(dev->uncompared & drbd_node_mask(node));
	/* Against any other peer, CRASHED_PRIMARY would make us the source. */
	pd->outlived &= drbd_peer_outlived_us(pd, &env);
	drbd_maybe_withdraw_claim(pd, &env);
	return flags != drbd_volume_uuid_flags(pd);
}
