// SPDX-License-Identifier: GPL-2.0-only
/*
 * Per-volume metadata: disk references, UUIDs, the superblock and disk errors
 *
 * UUIDs, flags and sizes are kept in memory under the state lock, and written
 * out by drbd_md_sync(). A UUID rotation of this disk is written before peers
 * are told. The flags of a state change are written after its P_STATE is sent,
 * except by drbd_md_store_outdated().
 */

#include <linux/bitfield.h>
#include <linux/blkdev.h>
#include <linux/percpu-refcount.h>

#include "../state/log.h"
#include "meta.h"

const struct drbd_meta_ops *drbd_meta_ops __ro_after_init;

/* Take a reference to dev->backing; fails if diskless. Any context. */
bool drbd_get_ldev(struct drbd_device *dev)
{
	if (!percpu_ref_tryget_live(&dev->local))
		return false;
	/*
	 * Pairs with percpu_ref_reinit() in an attach, which has set
	 * dev->backing before. A per-CPU reference implies no ordering.
	 */
	smp_rmb();
	return true;
}

void drbd_put_ldev(struct drbd_device *dev)
{
	percpu_ref_put(&dev->local);
}

/* Like drbd_volume_max_size(), if the metadata had @layout. */
u64 drbd_volume_max_size_with(struct drbd_device *dev,
			      struct drbd_md_layout layout)
{
	struct drbd_backing *backing = dev->backing;
	u64 md_capacity = bdev_nr_sectors(drbd_meta_bdev(backing));
	u64 capacity = bdev_nr_sectors(drbd_data_bdev(backing));

	/* A removed disk has no capacity, but only fails with its next I/O. */
	if (!md_capacity || !capacity)
		return dev->sb.effective_size;
	/* Assume that internal metadata has moved to the current end. */
	drbd_md_calc_layout(backing->idx, md_capacity, &layout);
	return drbd_md_calc_capacity(backing->idx, capacity, md_capacity,
				     &layout, BITS_PER_LONG);
}

/* Largest size the disk allows, in sectors. Needs a disk reference. */
u64 drbd_volume_max_size(struct drbd_device *dev)
{
	return drbd_volume_max_size_with(dev, dev->sb.layout);
}

/* Number of bits set for the peer. */
u64 drbd_volume_out_of_sync(struct drbd_device *dev, int node_id)
{
	guard(spinlock_irqsave)(&dev->bm_lock);
	return drbd_bm_weight(&dev->bm, dev->uuids.slots[node_id].bitmap_index);
}

/* Fill @env from the committed state. */
void drbd_volume_uuid_env(struct drbd_device *dev, struct drbd_uuid_env *env)
{
	struct drbd_resource *res = dev->res;
	struct drbd_state_vector *s = &res->st.s;
	int d = drbd_states_dev(&res->st, dev->volume);
	unsigned int c;

	lockdep_assert_held(&dev->res->st.lock);

	memset(env, 0, sizeof(*env));
	if (d < 0)
		return;
	env->role = s->old.role;
	env->disk = s->dev[d].old.disk;
	env->sources = dev->sources;
	env->unvouched = dev->unvouched;
	env->kept_primary = dev->kept_primary;
	env->stable_source = dev->stable_source;
	env->had_two_primaries = res->cluster.had_two_primaries;
	env->members = s->old.members;
	env->removed = dev->forgotten & (~s->old.members | dev->leaving);
	/* A peer that missed a write may resync any node to our UUID. */
	env->owed = dev->left_out ? ~0ULL :
		    dev->crash_owed | dev->orphaned | dev->synced;
	for (c = 0; c < s->nconn; c++) {
		const struct drbd_state_conn *sc = &s->conn[c];
		const struct drbd_state_pd *sp = drbd_state_pd(s, d, c);
		struct drbd_connection *conn =
			xa_load(&res->connections, sc->node_id);
		struct drbd_peer_device *pd =
			conn ? xa_load(&conn->peer_devices, dev->volume) : NULL;

		env->removed &= ~drbd_node_mask(sc->node_id);
		env->csums |= conn && conn->conf.csums_alg[0];
		env->peer[sc->node_id] = (struct drbd_uuid_peer) {
			.configured = true,
			.remote_read = sc->old.allow_remote_read,
			.no_bitmap = !sp->bitmap,
			.role = sc->old.peer_role,
			.disk = sp->old.disk,
			.repl = sp->old.repl,
			.proto = sc->protocol,
			.told = pd ? pd->told.current_uuid : 0,
			.told_stable = pd &&
				       (pd->told.flags & DRBD_UUID_FLAG_STABLE),
			.sees_inconsistent = pd && pd->state.pdsk ==
						   DRBD_D_INCONSISTENT,
			.uuids = pd && pd->uuids_valid ? &pd->uuids : NULL,
		};
		/* Left Inconsistent with our UUID, which thus proves nothing */
		if (pd && sp->old.repl == DRBD_R_OFF &&
		    sp->old.disk == DRBD_D_INCONSISTENT &&
		    !(pd->uuids.flags & DRBD_UUID_FLAG_SYNC_TARGET) &&
		    drbd_uuid_equal(pd->uuids.current_uuid,
				    dev->uuids.current_uuid))
			env->owed |= drbd_node_mask(sc->node_id);
	}
}

/*
 * Has a disk with the exposed UUID left that of @node behind with @uuid? It
 * may have been lost since.
 */
static bool drbd_exposed_left_behind(struct drbd_device *dev, int node, u64 uuid)
{
	struct drbd_connection *conn;
	struct drbd_peer_device *pd;
	unsigned long n;

	if (drbd_uuid_unset(uuid) || drbd_uuid_equal(uuid, dev->uuids.exposed))
		return false;
	xa_for_each(&dev->res->connections, n, conn) {
		pd = xa_load(&conn->peer_devices, dev->volume);
		if (pd && drbd_uuid_equal(pd->uuids.bitmap[node], uuid) &&
		    drbd_uuid_equal(pd->uuids.current_uuid, dev->uuids.exposed))
			return true;
	}
	return false;
}

/*
 * Update the state rule inputs that depend on several UUID sets. @d is the
 * device's index in the state.
 */
void drbd_volume_refresh_uuids(struct drbd_device *dev, unsigned int d)
{
	struct drbd_state_vector *s = &dev->res->st.s;
	bool client = s->old.role == DRBD_ROLE_SECONDARY &&
		      s->dev[d].old.disk < DRBD_D_NEGOTIATING;
	struct drbd_uuid_env env;
	unsigned int c;

	lockdep_assert_held(&dev->res->st.lock);
	drbd_volume_uuid_env(dev, &env);
	for (c = 0; c < s->nconn; c++) {
		struct drbd_state_pd *sp = drbd_state_pd(s, d, c);
		int node = s->conn[c].node_id;
		const struct drbd_peer_uuids *view = env.peer[node].uuids;
		struct drbd_connection *conn =
			xa_load(&dev->res->connections, node);
		struct drbd_peer_device *pd =
			conn ? xa_load(&conn->peer_devices, dev->volume) : NULL;

		sp->uuids_stale = view &&
				  drbd_uuid_stale(&dev->uuids, &env, node);
		/* One of two Primaries may be lost during a handshake. */
		if (pd && pd->told.primaries & ~drbd_uuid_authoritative(&env))
			sp->uuids_stale = true;
		sp->has_exposed = (client || env.disk == DRBD_D_UP_TO_DATE) &&
				  view &&
				  drbd_peer_has_uuid(view, dev->uuids.exposed);
		sp->newer_peers = client && view ?
			drbd_diskless_newer_peers(&dev->uuids, &env, node) : 0;
		sp->left_behind = client && view &&
			drbd_exposed_left_behind(dev, node, view->current_uuid);
	}
}

/*
 * Will the peer go by our exposed UUID in this handshake? Not if our disk was
 * lost only after its UUIDs were sent. 8.4 is never sent the exposed UUID.
 */
static bool drbd_meets_us_diskless(struct drbd_peer_device *pd)
{
	return !drbd_conn_is_84(pd->conn) &&
	       (!pd->told_valid || pd->told.no_disk);
}

/* Mask of the nodes that may lack completed writes of the exposed generation */
u64 drbd_lagging_nodes(const struct drbd_device *dev)
{
	u64 nodes = 0;
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		if (dev->lagged[n] &&
		    drbd_uuid_equal(dev->lagged[n], dev->uuids.exposed))
			nodes |= drbd_node_mask(n);
	}
	return nodes;
}

/*
 * A disk that lags with protocol A is to stay Outdated until it is resynced;
 * see drbd_must_stay_outdated(). If it does not, its P_STATE has to be checked.
 */
static bool drbd_peer_needs_resync(const struct drbd_peer_device *pd)
{
	return pd->conn->conf.wire_protocol == DRBD_PROTOCOL_A &&
	       pd->conn->link.version >= 119 &&
	       pd->state.disk == DRBD_D_OUTDATED &&
	       drbd_lagging_nodes(pd->dev) & drbd_node_mask(pd->conn->node_id);
}

/*
 * Predict the peer's disk state once Connected, after the UUID comparison. A
 * disk that becomes UpToDate by connecting reports that only later, but must
 * get writes from the start.
 */
void drbd_predict_peer_disk(struct drbd_peer_device *pd)
{
	struct drbd_device *dev = pd->dev;
	int node = pd->conn->node_id;
	struct drbd_uuid_env env;
	enum drbd_disk disk;

	if (pd->state.disk != DRBD_D_OUTDATED &&
	    pd->state.disk != DRBD_D_CONSISTENT)
		return;
	spin_lock_irq(&dev->res->st.lock);
	drbd_volume_uuid_env(dev, &env);
	if (env.peer[node].uuids) {
		disk = max(pd->hs_disk, pd->hs.peer_disk);
		/* Don't resume I/O on a disk that may stay Outdated. */
		if ((drbd_meets_us_diskless(pd) ||
		     drbd_uuid_data_accessible(&env)) &&
		    !drbd_peer_needs_resync(pd))
			disk = drbd_diskless_peer_disk(&dev->uuids, &env, node,
						       disk);
		pd->hs_disk = disk;
	}
	spin_unlock_irq(&dev->res->st.lock);
}

/*
 * Mask of nodes whose bitmap is incomplete: they have received some of the
 * blocks that changed since their bitmap UUID.
 */
u64 drbd_bm_partial_nodes(const struct drbd_device *dev)
{
	u64 mask = 0;
	int i;

	lockdep_assert_held(&dev->res->st.lock);

	for (i = 0; i < DRBD_NODES; i++)
		if (dev->uuids.slots[i].uuid &&
		    drbd_uuid_equal(dev->partial[i], dev->uuids.slots[i].uuid))
			mask |= drbd_node_mask(i);
	return mask;
}

/*
 * Is the resync of a new area about to make this disk Inconsistent? Its bits
 * for the other peers then cover that area, for which it has no data yet.
 */
static bool drbd_awaits_new_area(struct drbd_device *dev,
				 const struct drbd_uuid_env *env)
{
	struct drbd_connection *conn;
	struct drbd_peer_device *pd;
	unsigned long node;

	lockdep_assert_held(&dev->res->st.lock);

	xa_for_each(&dev->res->connections, node, conn) {
		pd = xa_load(&conn->peer_devices, dev->volume);
		if (pd && pd->resync.start_direct && pd->resync.start_target &&
		    env->peer[node].repl == DRBD_R_ESTABLISHED)
			return true;
	}
	return false;
}

/*
 * Update the peer's bit in &drbd_device.settled. Call with @got_stable before
 * sending DRBD_UUID_FLAG_GOT_STABLE, which sets the bit if we claim newer data
 * than the peer. Call without it once the UUIDs have been compared, which
 * clears the bit.
 */
void drbd_uuid_mark_settled(struct drbd_peer_device *pd, bool got_stable)
{
	struct drbd_device *dev = pd->dev;
	struct drbd_states *st = &dev->res->st;
	int node = pd->conn->node_id;
	struct drbd_uuid_env env;

	spin_lock_irq(&st->lock);
	if (!got_stable) {
		dev->settled &= ~drbd_node_mask(node);
	} else {
		bool bits = drbd_oos_from_writes(dev, node);

		drbd_volume_uuid_env(dev, &env);
		bits &= !drbd_awaits_new_area(dev, &env);
		pd->claim_later = false;
		if (drbd_uuid_claims_newer(&dev->uuids, &env, node, bits))
			dev->settled |= drbd_node_mask(node);
		else if (!(pd->uuids.flags & DRBD_UUID_FLAG_GOT_STABLE))
			pd->claim_later = bits && node < dev->res->node_id;
	}
	spin_unlock_irq(&st->lock);
}

static bool drbd_both_up_to_date(const struct drbd_state_vector *s,
				 unsigned int d, unsigned int c)
{
	const struct drbd_state_pd *sp = drbd_state_pd(s, d, c);

	return s->dev[d].old.disk == DRBD_D_UP_TO_DATE &&
	       sp->old.disk == DRBD_D_UP_TO_DATE &&
	       sp->old.repl == DRBD_R_ESTABLISHED;
}

/* Two after-sb-0pri policies need this, even after del-peer and new-peer. */
static void drbd_update_kept_primary(struct drbd_device *dev, int node,
				     const struct drbd_state_pd *sp)
{
	struct drbd_connection *conn = xa_load(&dev->res->connections, node);

	if (!conn || !conn->connects)
		return;
	dev->kept_primary &= ~drbd_node_mask(node);
	if (sp->primaries &&
	    (conn->conf.after_sb_0p == DRBD_ASB_DISCARD_YOUNGER ||
	     conn->conf.after_sb_0p == DRBD_ASB_DISCARD_OLDER))
		dev->kept_primary |= drbd_node_mask(node);
}

/* Forget why a peer might differ, once it is in sync. */
static void drbd_peer_device_state_changed(struct drbd_device *dev,
					   unsigned int d, unsigned int c)
{
	const struct drbd_state_vector *s = &dev->res->st.s;
	const struct drbd_state_pd *sp = drbd_state_pd(s, d, c);
	int node_id = s->conn[c].node_id;
	struct drbd_connection *conn = xa_load(&dev->res->connections, node_id);
	struct drbd_peer_device *pd =
		conn ? xa_load(&conn->peer_devices, dev->volume) : NULL;
	u64 peer = drbd_node_mask(node_id);

	drbd_update_kept_primary(dev, node_id, sp);
	if (pd)
		pd->lost_primaries &= sp->primaries;
	if (s->conn[c].old.peer_role == DRBD_ROLE_PRIMARY ||
	    (sp->old.repl != DRBD_R_OFF && sp->old.disk > DRBD_D_NEGOTIATING))
		dev->uuids.invalidated = false;
	if (sp->old.repl != DRBD_R_OFF) {
		dev->doubted &= ~peer;
		dev->outlived &= ~peer;
	}
	/* It has caught up, so drbd_check_peer_lag() need not refuse it again. */
	if (sp->old.disk == DRBD_D_UP_TO_DATE &&
	    (dev->cache_lost | dev->copies) & peer) {
		dev->cache_lost &= ~peer;
		dev->copies &= ~peer;
		dev->lagged[node_id] = 0;
	}
	/*
	 * The first source counts even if it never finishes. Later ones often
	 * run briefly between two passes of another, and would cost a new disk
	 * a recheck; see drbd_uuid_obsolete().
	 */
	if (sp->old.repl == DRBD_R_SYNC_TARGET && !dev->sources)
		dev->sources = peer;
	/*
	 * A member that we only reach through other nodes may get our current
	 * generation by a resync that we do not learn of.
	 */
	if (sp->old.repl == DRBD_R_OFF && s->old.role != DRBD_ROLE_PRIMARY &&
	    s->old.members & peer)
		dev->uuids.attached = dev->uuids.current_uuid;
	/* Such a resync may also end within that generation. */
	if (sp->old.repl == DRBD_R_OFF && sp->old.disk == DRBD_D_INCONSISTENT &&
	    s->old.role != DRBD_ROLE_PRIMARY)
		dev->doubted |= s->old.members & peer;
	/* Peer acks that name this node can be trusted again. */
	if (drbd_repl_is_source(sp->old.repl) || drbd_both_up_to_date(s, d, c))
		dev->forgotten &= ~peer;
	if (!drbd_both_up_to_date(s, d, c))
		return;
	dev->uncompared &= ~peer;
	dev->crash_owed &= ~peer;
	dev->write_failed &= ~peer;
	if (!drbd_oos_from_writes(dev, node_id)) {
		dev->orphaned &= ~peer;
		dev->synced &= ~peer;
	}
	drbd_meta_ops->both_up_to_date(dev, node_id, s->dev[d].disks_changed);
}

/* Update what @dev remembers about its own data and that of its peers. */
void drbd_device_state_changed(struct drbd_device *dev)
{
	const struct drbd_state_vector *s = &dev->res->st.s;
	int d = drbd_states_dev(&dev->res->st, dev->volume);
	unsigned int c, n;

	lockdep_assert_held(&dev->res->st.lock);

	drbd_meta_ops->schedule_resync_request(dev);
	dev->leaving &= s->old.members;
	if (d < 0)
		return;
	/* The disk matches its UUID again; see drbd_bm_mark_partial_nodes(). */
	for (n = 0; n < DRBD_NODES; n++) {
		if (s->dev[d].old.disk == DRBD_D_UP_TO_DATE &&
		    !dev->uuids.slots[n].uuid)
			dev->partial[n] = 0;
	}
	if (s->dev[d].old.disk == DRBD_D_UP_TO_DATE)
		dev->was_up_to_date = true;
	else if (s->dev[d].old.disk < DRBD_D_INCONSISTENT)
		dev->was_up_to_date = false;
	/* The disk has that generation after all, as by a resync. */
	if (s->dev[d].old.disk >= DRBD_D_INCONSISTENT &&
	    drbd_uuid_equal(dev->uuids.current_uuid, dev->reverted))
		dev->reverted_to = 0;
	if (s->dev[d].old.disk == DRBD_D_UP_TO_DATE) {
		dev->sources = 0;
		dev->unvouched = 0;
	}
	if (s->dev[d].old.disk != DRBD_D_INCONSISTENT)
		dev->uuids.invalidated = false;
	/* Others may go on without us, or we may give up our generation. */
	if (s->dev[d].old.disk != DRBD_D_UP_TO_DATE || !s->dev[d].old.quorum)
		dev->outlived = 0;
	for (c = 0; c < s->nconn; c++)
		drbd_peer_device_state_changed(dev, d, c);
}

/* Bits were set in @slots. Recheck them, even if no state change follows. */
void drbd_device_bits_set(struct drbd_device *dev, u32 slots)
{
	const struct drbd_state_vector *s = &dev->res->st.s;
	int d = slots ? drbd_states_dev(&dev->res->st, dev->volume) : -1;
	unsigned int c;

	lockdep_assert_held(&dev->res->st.lock);

	for (c = 0; d >= 0 && c < s->nconn; c++) {
		int node = s->conn[c].node_id;

		if (drbd_both_up_to_date(s, d, c) &&
		    slots & drbd_bm_slot_mask(dev->uuids.slots[node].bitmap_index))
			drbd_meta_ops->both_up_to_date(dev, node, true);
	}
}

/* As drbd_uuids_frozen(), but the caller holds the state lock. */
bool __drbd_uuids_frozen(struct drbd_device *dev)
{
	struct drbd_states *st = &dev->res->st;
	int d = drbd_states_dev(st, dev->volume);
	unsigned int c;

	for (c = 0; d >= 0 && c < st->s.nconn; c++) {
		if (drbd_state_pd(&st->s, d, c)->handshake_running)
			return true;
	}
	return false;
}

/* Is a handshake running, during which the UUIDs must not change? */
bool drbd_uuids_frozen(struct drbd_device *dev)
{
	guard(spinlock_irq)(&dev->res->st.lock);
	return __drbd_uuids_frozen(dev);
}

/*
 * Take @dev->generation while no handshake is running. One may start during the
 * wait for the mutex, whose holder writes metadata. Returns false, without the
 * mutex, if interrupted.
 */
bool drbd_generation_lock(struct drbd_device *dev)
{
	struct drbd_states *st = &dev->res->st;

	for (;;) {
		if (wait_event_interruptible(st->wait, !drbd_uuids_frozen(dev)))
			return false;
		mutex_lock(&dev->generation);
		if (!drbd_uuids_frozen(dev))
			break;
		mutex_unlock(&dev->generation);
	}
	return true;
}

/* A failed flush may have lost data or bits since the bitmap was written. */
static bool drbd_md_settled(struct drbd_device *dev)
{
	return dev->md_settled == dev->md_changes && dev->backing &&
	       !READ_ONCE(dev->backing->writes_lost);
}

/* The flags to write now; @all is false if some must wait for the bitmap. */
static u32 drbd_md_storable_flags(struct drbd_device *dev, bool *all)
{
	struct drbd_states *st = &dev->res->st;
	int d = drbd_states_dev(st, dev->volume);
	u32 wanted = d < 0 ? dev->sb.flags : st->s.dev[d].md_flags;
	u32 flags = drbd_md_flags_to_store(dev->sb.flags, wanted,
					   drbd_md_settled(dev));

	lockdep_assert_held(&dev->res->st.lock);

	*all = flags == wanted;
	if (dev->res->cluster.leaving)
		flags &= ~DRBD_MDF_WAS_UP_TO_DATE;
	return flags;
}

/*
 * Write the bitmap before DRBD_MDF_PRIMARY_IND or, on an Inconsistent disk,
 * DRBD_MDF_PEER_CONNECTED is cleared. An attach then no longer adds the bits of
 * the activity log, or those of drbd_md_resync_peers(), respectively. The log
 * also covers the writes in the cache of the data device, so flush that first.
 * If that fails, so does the bitmap write, and both flags stay set.
 *
 * DRBD_MDF_CONSISTENT is not held back like this. A resync target has to write
 * the bitmap itself before it makes the disk UpToDate.
 */
static void drbd_md_write_bitmap_before_flags(struct drbd_device *dev)
{
	struct drbd_states *st = &dev->res->st;
	bool all, consistent;
	u32 changes;

	/* Take the lock: a running state change may not have set md_dirty yet. */
	scoped_guard(spinlock_irq, &st->lock) {
		if (!dev->md_dirty)
			return;
		changes = dev->md_changes;
		drbd_md_storable_flags(dev, &all);
		consistent = dev->sb.flags & DRBD_MDF_CONSISTENT;
	}
	if (!all)
		drbd_flush_before_md(dev->backing);
	if ((all && consistent) || !drbd_bitmap_write(dev))
		return;
	spin_lock_irq(&st->lock);
	dev->md_settled = changes;
	spin_unlock_irq(&st->lock);
}

/* An Outdated disk needs these after a restart, and only with quorum. */
static void drbd_md_record_last_primaries(struct drbd_device *dev)
{
	struct drbd_sb *sb = &dev->sb;
	int i;

	if (!dev->res->st.s.quorum_on || sb->flags & DRBD_MDF_WAS_UP_TO_DATE)
		return;
	/* An entry without flags is unused, and has to stay so. */
	for (i = 0; i < DRBD_NODES; i++) {
		if (sb->peers[i].flags &&
		    dev->res->cluster.last_primaries & drbd_node_mask(i))
			sb->peers[i].flags |= DRBD_MDF_PEER_LAST_PRIMARY;
	}
}

/* Copy the UUIDs and flags that are in use to @dev->sb. */
static void drbd_md_fill_superblock(struct drbd_device *dev)
{
	struct drbd_sb *sb = &dev->sb;
	u32 keep = 0;
	bool all;
	int i;

	lockdep_assert_held(&dev->res->st.lock);

	/* Until the bitmap is written, drbd_md_resync_peers() needs this. */
	if (!(sb->flags & DRBD_MDF_CONSISTENT) && !drbd_md_settled(dev))
		keep = DRBD_MDF_PEER_CONNECTED;
	sb->current_uuid = dev->uuids.current_uuid;
	sb->members = dev->res->st.s.old.members;
	sb->node_id = dev->res->node_id;
	sb->flags = drbd_md_storable_flags(dev, &all);
	dev->md_dirty |= !all;
	for (i = 0; i < DRBD_NODES; i++) {
		const struct drbd_uuid_slot *slot = &dev->uuids.slots[i];
		u32 kept = sb->peers[i].flags & keep & ~slot->flags;

		if (kept)
			dev->md_dirty = true;
		sb->peers[i] = (struct drbd_sb_peer) {
			.bitmap_uuid = slot->uuid,
			.bitmap_dagtag = slot->dagtag,
			.flags = slot->flags | kept,
			.bitmap_index = slot->bitmap_index,
		};
		sb->peers[i].flags |=
			FIELD_PREP(DRBD_MDF_PEER_STALE_TAG, slot->stale_tag);
	}
	drbd_md_record_last_primaries(dev);
	memcpy(sb->history, dev->uuids.history, sizeof(sb->history));
	drbd_sb_record_bitmap(sb);
}

/*
 * Mask of the nodes whose slots have all changes since their bitmap UUIDs. An
 * empty slot stands for the current UUID. On an UpToDate disk, the attach takes
 * it for complete anyway.
 */
static u64 drbd_md_complete_nodes(struct drbd_device *dev)
{
	const struct drbd_uuid_slot *slots = dev->uuids.slots;
	bool up_to_date = dev->sb.flags & DRBD_MDF_WAS_UP_TO_DATE;
	u64 empty = up_to_date ? 0 : dev->uuids.current_uuid;
	u64 nodes = 0;
	int i;

	for (i = 0; i < DRBD_NODES; i++) {
		u64 since = slots[i].uuid ?: empty;

		if (since && slots[i].flags & DRBD_MDF_HAVE_BITMAP &&
		    !drbd_uuid_equal(dev->partial[i], since))
			nodes |= drbd_node_mask(i);
	}
	return nodes;
}

/* Have the next attach set all bits. */
static void drbd_md_mark_full_sync(struct drbd_sb *sb)
{
	int i;

	for (i = 0; i < DRBD_NODES; i++)
		sb->peers[i].flags |= DRBD_MDF_PEER_FULL_SYNC;
}

/* Mark activity log and bitmap invalid: a crash then forces a full sync. */
static void drbd_md_mark_moving(struct drbd_sb *sb)
{
	sb->flags |= DRBD_MDF_AL_DISABLED;
	sb->flags &= ~DRBD_MDF_PRIMARY_IND;
	drbd_md_mark_full_sync(sb);
}

/*
 * Write the superblock; the caller holds @backing->io. @moving: the activity
 * log and bitmap have not been written to their new location yet.
 */
int drbd_md_write_superblock(struct drbd_device *dev,
			     struct drbd_backing *backing, bool moving)
{
	bool lost = READ_ONCE(backing->writes_lost);
	bool up_to_date, consistent;
	unsigned long sources;
	u64 unconfirmed;
	u32 log_needed;
	int node, err = 0;

	moving |= backing->torn;
	spin_lock_irq(&dev->res->st.lock);
	log_needed = dev->sb.flags & DRBD_MDF_PRIMARY_IND;
	sources = drbd_md_resync_peers(&dev->sb);
	dev->md_dirty = moving;
	drbd_md_fill_superblock(dev);
	/* Until the detach, any write can make a slot incomplete. */
	dev->sb.complete = backing->final ? drbd_md_complete_nodes(dev) : 0;
	if (moving)
		drbd_md_mark_moving(&dev->sb);
	if (READ_ONCE(backing->needs_full_sync))
		drbd_md_mark_full_sync(&dev->sb);
	up_to_date = dev->sb.flags & DRBD_MDF_WAS_UP_TO_DATE;
	if (up_to_date)
		WRITE_ONCE(dev->md_up_to_date, true);
	consistent = dev->sb.flags & DRBD_MDF_CONSISTENT;
	if (consistent)
		WRITE_ONCE(dev->md_consistent, true);
	unconfirmed = drbd_uuid_unconfirmed_peers(&dev->uuids);
	WRITE_ONCE(dev->md_unconfirmed, dev->md_unconfirmed | unconfirmed);
	spin_unlock_irq(&dev->res->st.lock);
	if (dev->sb.flags & DRBD_MDF_CONSISTENT)
		err = drbd_flush_before_md(backing);
	drbd_sb_encode(&dev->sb, dev->disk_conf.bitmap, backing->block);
	err = err ?: drbd_md_write(backing, backing->area.superblock,
				   REQ_PREFLUSH | REQ_FUA);
	/*
	 * Until the disk is Failed, no other sync may report success. If a
	 * concurrent flush has failed, the next one has to set the flags again.
	 */
	if (err || lost != READ_ONCE(backing->writes_lost)) {
		guard(spinlock_irq)(&dev->res->st.lock);
		dev->md_dirty = true;
		dev->sb.flags |= log_needed;
		for_each_set_bit(node, &sources, DRBD_NODES)
			dev->sb.peers[node].flags |= DRBD_MDF_PEER_CONNECTED;
	}
	if (!err) {
		guard(spinlock_irq)(&dev->res->st.lock);
		WRITE_ONCE(dev->md_up_to_date, up_to_date);
		WRITE_ONCE(dev->md_consistent, consistent);
		dev->md_uuid = dev->sb.current_uuid;
		WRITE_ONCE(dev->md_unconfirmed, unconfirmed);
	}
	return err;
}

/*
 * drbd_md_sync() without a disk reference. @backing is @dev->backing, and the
 * caller keeps it from being released.
 */
int drbd_md_sync_backing(struct drbd_device *dev, struct drbd_backing *backing)
{
	int err = 0;

	drbd_md_write_bitmap_before_flags(dev);
	mutex_lock(&backing->io);
	if (READ_ONCE(dev->md_dirty) || READ_ONCE(backing->needs_full_sync))
		err = drbd_md_write_superblock(dev, backing, false);
	mutex_unlock(&backing->io);
	if (err) {
		drbd_err(dev, "cannot write metadata: %d\n", err);
		drbd_fail_disk(dev);
	}
	return err;
}

/* Write the superblock if it is dirty. An error fails the disk. */
int drbd_md_sync(struct drbd_device *dev)
{
	int err;

	if (!drbd_get_ldev(dev))
		return -ENODEV;
	err = drbd_md_sync_backing(dev, dev->backing);
	drbd_put_ldev(dev);
	return err;
}

/*
 * Apply md-flushes; the caller holds a disk reference. Later writes rely on the
 * metadata that was written while it was off, and may not cause another flush.
 * If flushing it fails, the disk fails, and -EIO is returned.
 */
int drbd_md_set_flushes(struct drbd_device *dev, bool flushes)
{
	struct drbd_backing *backing = dev->backing;
	bool was_off = backing->no_flush;

	WRITE_ONCE(backing->no_flush, !flushes);
	if (!flushes || !was_off)
		return 0;
	/* Wait for a block that is being written without REQ_FUA. */
	guard(mutex)(&backing->io);
	if (!drbd_md_flush(backing))
		return 0;
	drbd_fail_disk(dev);
	return -EIO;
}

/*
 * A node that loses an Outdated or Inconsistent peer neither fences it nor
 * counts it for quorum. So call this before a peer can take the disk for one of
 * these. It writes the superblock if that still says otherwise, and fails if
 * the disk is lost first. If the disk hangs, drbd_timeout_work() disconnects.
 */
int drbd_md_store_outdated(struct drbd_device *dev)
{
	struct drbd_resource *res = dev->res;
	int d, err;
	bool all;

	if (!READ_ONCE(dev->md_up_to_date))
		return 0;
	scoped_guard(spinlock_irq, &res->st.lock) {
		d = drbd_states_dev(&res->st, dev->volume);
		if (drbd_md_storable_flags(dev, &all) & DRBD_MDF_WAS_UP_TO_DATE)
			return 0;
		if (d < 0 || res->st.s.dev[d].old.disk < DRBD_D_INCONSISTENT)
			return -ENODEV;
		dev->outdating_since = dev->outdating_since ?: get_jiffies_64();
	}
	queue_delayed_work(drbd_wq, &res->timeout_work, HZ);
	err = drbd_md_sync(dev);
	guard(spinlock_irq)(&res->st.lock);
	dev->outdating_since = 0;
	return err;
}

/*
 * A peer takes P_UUIDS110 as confirmation that our current UUID is on disk. So
 * wait if another thread has changed that UUID, and is still storing it.
 * Fails if the disk is lost first.
 */
int drbd_md_store_current_uuid(struct drbd_device *dev)
{
	scoped_guard(spinlock_irq, &dev->res->st.lock) {
		if (drbd_uuid_equal(dev->uuids.current_uuid, dev->md_uuid))
			return 0;
	}
	return drbd_md_sync(dev);
}

void drbd_md_sync_all(struct drbd_resource *res)
{
	struct drbd_device *dev;

	drbd_for_each_device(res, dev)
		drbd_md_sync(dev);
}

void drbd_write_bitmaps(struct drbd_resource *res)
{
	struct drbd_device *dev;

	drbd_for_each_device(res, dev) {
		if (!drbd_get_ldev(dev))
			continue;
		drbd_bitmap_write(dev);
		drbd_put_ldev(dev);
	}
}

/* Lower the disk state to @disk. Returns true after drbd_backing_abort(). */
static bool drbd_degrade_disk(struct drbd_device *dev, enum drbd_disk disk)
{
	struct drbd_states *st = &dev->res->st;
	struct drbd_change chg;
	bool aborted;
	int d;

	drbd_change_begin(&chg, st, DRBD_CHG_HARD);
	chg.cause = "local-io-error";
	d = drbd_states_dev(st, dev->volume);
	if (d >= 0 && st->s.dev[d].new.disk > disk)
		st->s.dev[d].new.disk = disk;
	aborted = dev->backing && READ_ONCE(dev->backing->aborted);
	drbd_change_end(&chg);
	return aborted;
}

/*
 * Fail the disk, regardless of on-io-error. Any context. Aborting its requests
 * takes too long for an interrupt, so that is left to drbd_timeout_work().
 */
void drbd_fail_disk(struct drbd_device *dev)
{
	if (drbd_degrade_disk(dev, DRBD_D_FAILED))
		mod_delayed_work(drbd_wq, &dev->res->timeout_work, 0);
}

/*
 * Stop waiting for metadata I/O. Takes no disk reference, because a detach may
 * already have killed them. Returns false if there is no disk.
 */
bool drbd_volume_abort_disk(struct drbd_device *dev)
{
	guard(spinlock_irq)(&dev->res->st.lock);
	if (dev->backing)
		drbd_backing_abort(dev->backing);
	return dev->backing;
}

/*
 * Fail an unresponsive disk and let requests continue without it. It is closed
 * once all its I/O has completed.
 */
void drbd_fail_hung_disk(struct drbd_device *dev)
{
	if (drbd_volume_abort_disk(dev))
		drbd_fail_disk(dev);
}

/*
 * Apply on-io-error after a data I/O error. A disk that is about to fail keeps
 * its state for the next attach. Needs a disk reference. Any context.
 */
void drbd_handle_io_error(struct drbd_device *dev)
{
	if (READ_ONCE(dev->disk_conf.on_io_error) == DRBD_IO_ERROR_PASS_ON &&
	    !READ_ONCE(dev->backing->writes_lost))
		drbd_degrade_disk(dev, DRBD_D_INCONSISTENT);
	else
		drbd_fail_disk(dev);
}

/*
 * A flush has failed, so completed writes may be lost. The bits of resynced
 * blocks are already clear in memory, so do not write the bitmap again. Detach
 * regardless of on-io-error. The caller holds a disk reference. Any context.
 */
void drbd_handle_lost_cache(struct drbd_device *dev)
{
	WRITE_ONCE(dev->backing->writes_lost, true);
	drbd_fail_disk(dev);
}

/*
 * Handle the failure of a request with @opf. If it included a flush, which is
 * also how REQ_FUA may be implemented, other writes can be lost with the cache.
 * Only the activity log and the bitmap on disk cover those, so it takes an
 * attach to resync them. The caller holds a disk reference. Any context.
 */
void drbd_handle_request_error(struct drbd_device *dev, blk_opf_t opf)
{
	if (op_is_flush(opf) && bdev_write_cache(drbd_data_bdev(dev->backing)))
		drbd_handle_lost_cache(dev);
	else
		drbd_handle_io_error(dev);
}
