// SPDX-License-Identifier: GPL-2.0-only
/*
 * Per-volume metadata: disk references, UUIDs, the superblock and disk errors
 *
 * UUIDs, flags and sizes are kept in memory under the state lock, and written
 * out by drbd_volume_sync(). That must be called before a peer is told about a
 * change.
 */

#include <linux/random.h>

#include "../core/bitmap_slots.h"
#include "../core/meta_convert.h"
#include "../core/meta_flags.h"
#include "../core/uuid_gen.h"
#include "../core/uuid_recv.h"
#include "../core/uuid_tell.h"
#include "handshake.h"
#include "packets.h"
#include "receiver.h"
#include "request.h"
#include "volume.h"

/* Take a reference to dev->backing; fails if diskless. Any context. */
bool drbd_volume_get_disk(struct drbd_device *dev)
{
	return percpu_ref_tryget_live(&dev->local);
}

void drbd_volume_put_disk(struct drbd_device *dev)
{
	percpu_ref_put(&dev->local);
}

/* Largest size the disk allows, in sectors. Needs a disk reference. */
u64 drbd_volume_max_size(struct drbd_device *dev)
{
	u64 md_capacity = bdev_nr_sectors(drbd_meta_bdev(dev->backing));
	struct drbd_backing *backing = dev->backing;
	struct drbd_md_layout layout = dev->sb.layout;
	struct drbd_md_capacity max;

	/* Assume that internal metadata has moved to the current end. */
	drbd_md_place(backing->idx, md_capacity, &layout);
	drbd_md_limit(backing->idx, bdev_nr_sectors(drbd_data_bdev(backing)), md_capacity, &layout,
		      BITS_PER_LONG, &max);
	return max.sectors;
}

/* Number of bits set for the peer. */
u64 drbd_volume_out_of_sync(struct drbd_device *dev, int node_id)
{
	unsigned long irq;
	u64 bits;

	spin_lock_irqsave(&dev->bm_lock, irq);
	bits = drbd_bm_weight(&dev->bm, dev->uuids.slots[node_id].bitmap_index);
	spin_unlock_irqrestore(&dev->bm_lock, irq);
	return bits;
}

/* Collect the state that the UUID rules depend on. */
void drbd_volume_uuid_env(struct drbd_device *dev, struct drbd_uuid_env *env)
{
	struct drbd_resource *res = dev->res;
	struct drbd_state *s = &res->st.s;
	int d = drbd_states_dev(&res->st, dev->volume);
	unsigned int c;

	lockdep_assert_held(&dev->res->st.lock);

	memset(env, 0, sizeof(*env));
	if (d < 0)
		return;
	env->role = s->old.role;
	env->disk = s->dev[d].old.disk;
	env->members = s->old.members;
	env->owed = dev->crash_owed | dev->orphaned | dev->synced;
	for (c = 0; c < s->nconn; c++) {
		const struct drbd_state_conn *sc = &s->conn[c];
		const struct drbd_state_pd *sp = drbd_state_pd(s, d, c);
		struct drbd_connection *conn = xa_load(&res->connections, sc->node_id);
		struct drbd_peer_device *pd = conn ? xa_load(&conn->peer_devices, dev->volume) :
						     NULL;

		env->peer[sc->node_id] = (struct drbd_uuid_peer) {
			.configured = true,
			.remote_read = sc->allow_remote_read,
			.no_bitmap = !sp->bitmap,
			.role = sc->old.peer_role,
			.disk = sp->old.disk,
			.repl = sp->old.repl,
			.proto = sc->protocol,
			.told = pd ? pd->told.current_uuid : 0,
			.uuids = pd && pd->uuids_valid ? &pd->uuids : NULL,
		};
	}
}

/* Not inlined, to keep the large struct off the caller's stack. */
static noinline_for_stack bool is_stable(struct drbd_device *dev)
{
	struct drbd_uuid_env env;

	drbd_volume_uuid_env(dev, &env);
	return drbd_uuid_stable(&env);
}

/*
 * Update the state rule inputs that depend on several UUID sets. @d is the
 * device's index in the state.
 */
void drbd_volume_refresh_uuids(struct drbd_device *dev, unsigned int d)
{
	struct drbd_state *s = &dev->res->st.s;
	bool client = s->old.role == DRBD_ROLE_SECONDARY && s->dev[d].old.disk == DRBD_D_DISKLESS;
	struct drbd_uuid_env env;
	unsigned int c;

	lockdep_assert_held(&dev->res->st.lock);
	drbd_volume_uuid_env(dev, &env);
	for (c = 0; c < s->nconn; c++) {
		struct drbd_state_pd *sp = drbd_state_pd(s, d, c);
		int node = s->conn[c].node_id;
		const struct drbd_peer_uuids *view = env.peer[node].uuids;

		sp->uuids_stale = view && drbd_uuid_stale(&dev->uuids, &env, node);
		sp->has_exposed = client && view && drbd_uuid_view_knows(view, dev->uuids.exposed);
		sp->newer_peers = client && view ?
				  drbd_diskless_newer_peers(&dev->uuids, &env, node) : 0;
	}
}

/*
 * The DRBD_UUID_FLAG_* for this peer that follow from the state, except STABLE
 * and SYNC_TARGET, which drbd_uuid_tell() adds.
 */
u64 drbd_volume_uuid_flags(struct drbd_peer_device *pd)
{
	struct drbd_states *st = &pd->dev->res->st;
	int d = drbd_states_dev(st, pd->dev->volume);
	int c = drbd_states_conn(st, pd->conn->node_id);
	const struct drbd_state_dev *sd = &st->s.dev[d];
	u64 peer = drbd_node_mask(pd->conn->node_id);
	/* Resyncs owed to a peer are only reported when it connects. */
	bool connecting = st->s.conn[c].old.cstate < DRBD_C_CONNECTED;
	bool attach = !connecting &&
		      drbd_uuid_either_attaches(sd->old.disk, drbd_state_pd(&st->s, d, c)->old.disk,
						pd->state.disk);
	const struct drbd_own_flags own = {
		.discard = test_bit(DRBD_CONN_DISCARD, &pd->conn->flags) ||
			   (attach && sd->old.disk == DRBD_D_NEGOTIATING &&
			    pd->dev->discard_my_data),
		.inconsistent = !(sd->md_flags & DRBD_MDF_CONSISTENT),
		.crashed = sd->old.crashed_primary ||
			   (connecting && pd->dev->crash_owed & peer),
		.lost_quorum = sd->old.primary_lost_quorum,
		.primary = st->s.old.role == DRBD_ROLE_PRIMARY,
		.unstable = !is_stable(pd->dev),
		.was_connected = test_bit(DRBD_CONN_RECONNECT, &pd->conn->flags),
		.missing = (connecting || attach) &&
			   (drbd_bits_of_writes(pd->dev, pd->conn->node_id) ||
			    drbd_req_missed(pd->dev, pd->conn->node_id)),
		.attach = attach,
		.orphaned = pd->dev->orphaned & peer && !pd->lost.sent,
		.synced = pd->dev->synced & peer,
		.settled = pd->dev->settled & peer,
	};
	u64 flags = drbd_uuid_own_flags(&own);

	lockdep_assert_held(&pd->dev->res->st.lock);

	if (!drbd_conn_is_84(pd->conn))
		return flags;
	/* The only way to get a resync from 8.4 within one data generation. */
	if (flags & DRBD_UUID_FLAG_PRIMARY_LOST_QUORUM)
		flags |= DRBD_UUID_FLAG_CRASHED_PRIMARY;
	return flags & DRBD_UUID_FLAGS_84;
}

/*
 * Predict the peer's disk state once Connected, after the UUID comparison. A
 * disk that becomes UpToDate by connecting reports that only later, but must
 * get writes from the start.
 */
void drbd_volume_foresee_disk(struct drbd_peer_device *pd)
{
	struct drbd_device *dev = pd->dev;
	struct drbd_uuid_env env;

	if (pd->state.disk != DRBD_D_OUTDATED && pd->state.disk != DRBD_D_CONSISTENT)
		return;
	spin_lock_irq(&dev->res->st.lock);
	drbd_volume_uuid_env(dev, &env);
	if (env.peer[pd->conn->node_id].uuids)
		pd->hs_disk = drbd_diskless_peer_disk(&dev->uuids, &env, pd->conn->node_id,
						      max(pd->hs_disk, pd->hs.peer_disk));
	spin_unlock_irq(&dev->res->st.lock);
}

/*
 * Mask of nodes whose bitmap is incomplete: they have received some of the
 * blocks that changed since their bitmap UUID.
 */
u64 drbd_volume_partial(const struct drbd_device *dev)
{
	u64 mask = 0;
	int i;

	lockdep_assert_held(&dev->res->st.lock);

	for (i = 0; i < DRBD_NODES; i++)
		if (dev->uuids.slots[i].uuid && dev->partial[i] == dev->uuids.slots[i].uuid)
			mask |= drbd_node_mask(i);
	return mask;
}

/*
 * Set the peer's bit in &drbd_device.settled, if applicable, before reporting
 * that we became stable; clear it after a comparison. See &struct
 * drbd_own_flags.
 */
void drbd_volume_settled(struct drbd_peer_device *pd, bool got_stable)
{
	struct drbd_device *dev = pd->dev;
	struct drbd_states *st = &dev->res->st;
	int node = pd->conn->node_id;
	struct drbd_uuid_env env;

	spin_lock_irq(&st->lock);
	if (!got_stable) {
		dev->settled &= ~drbd_node_mask(node);
	} else {
		drbd_volume_uuid_env(dev, &env);
		if (drbd_uuid_claims(&dev->uuids, &env, node, drbd_bits_of_writes(dev, node)))
			dev->settled |= drbd_node_mask(node);
	}
	spin_unlock_irq(&st->lock);
}

/* Update the device after a state change. */
void drbd_volume_published(struct drbd_device *dev)
{
	const struct drbd_state *s = &dev->res->st.s;
	int d = drbd_states_dev(&dev->res->st, dev->volume);
	unsigned int c;

	lockdep_assert_held(&dev->res->st.lock);

	drbd_ask_later(dev);
	if (d < 0 || s->dev[d].old.disk != DRBD_D_UP_TO_DATE)
		return;
	for (c = 0; c < s->nconn; c++) {
		const struct drbd_state_pd *sp = drbd_state_pd(s, d, c);

		if (sp->old.disk != DRBD_D_UP_TO_DATE || sp->old.repl != DRBD_R_ESTABLISHED)
			continue;
		dev->crash_owed &= ~drbd_node_mask(s->conn[c].node_id);
		dev->orphaned &= ~drbd_node_mask(s->conn[c].node_id);
		dev->synced &= ~drbd_node_mask(s->conn[c].node_id);
		drbd_resync_both_up_to_date(dev, s->conn[c].node_id);
	}
}

/* Is a handshake running, during which the UUIDs must not change? */
bool drbd_volume_uuids_held(struct drbd_device *dev)
{
	struct drbd_states *st = &dev->res->st;
	bool held = false;
	unsigned int c;
	int d;

	spin_lock_irq(&st->lock);
	d = drbd_states_dev(st, dev->volume);
	for (c = 0; d >= 0 && c < st->s.nconn; c++)
		held |= drbd_state_pd(&st->s, d, c)->handshake_running;
	spin_unlock_irq(&st->lock);
	return held;
}

/* Cancel a pending request for a new current UUID. */
void drbd_volume_not_due(struct drbd_device *dev)
{
	struct drbd_states *st = &dev->res->st;
	int d;

	spin_lock_irq(&st->lock);
	d = drbd_states_dev(st, dev->volume);
	if (d >= 0) {
		st->s.dev[d].old.want_new_uuid = false;
		st->s.dev[d].new.want_new_uuid = false;
	}
	spin_unlock_irq(&st->lock);
	wake_up_all(&st->wait);
}

/* Send our UUIDs to @nodes; if @exposed is set, only that and @weak. */
static void tell_connected(struct drbd_device *dev, u64 nodes, u64 flags, u64 exposed, u64 weak)
{
	struct drbd_peer_device *pd;
	struct drbd_connection *conn;
	int node;

	for (node = 0; node < DRBD_NODES; node++) {
		struct drbd_state_pd *sp;
		bool connected;

		if (!(nodes & drbd_node_mask(node)))
			continue;
		spin_lock_irq(&dev->res->st.lock);
		sp = drbd_states_pd(&dev->res->st, node, dev->volume);
		connected = sp && sp->old.repl >= DRBD_R_ESTABLISHED;
		spin_unlock_irq(&dev->res->st.lock);
		conn = connected ? drbd_connection_find(dev->res, node) : NULL;
		pd = conn ? drbd_peer_device_find(conn, dev->volume) : NULL;
		if (pd && exposed)
			drbd_send_current_uuid(pd, exposed, weak);
		else if (pd)
			drbd_send_uuids(pd, flags);
		if (pd)
			drbd_peer_device_put(pd);
		if (conn)
			drbd_connection_put(conn);
	}
}

static void new_uuid_diskless(struct drbd_device *dev)
{
	const struct drbd_diskless_opts opts = {
		.intentional = dev->conf.intentional_diskless,
		.io_error = dev->res->opts.on_no_quorum == DRBD_NO_DATA_IO_ERROR,
	};
	u64 tell = 0, exposed, weak;
	struct drbd_connection *conn;
	struct drbd_uuid_env env;
	unsigned long node;

	spin_lock_irq(&dev->res->st.lock);
	drbd_volume_uuid_env(dev, &env);
	if (drbd_diskless_bump(&dev->uuids, &env, &dev->exposed, &opts)) {
		drbd_epoch_close(&dev->res->epoch);
		tell = drbd_diskless_begin(&dev->uuids, &env, &dev->exposed, get_random_u64(),
					   dev->res->epoch.nr);
	}
	exposed = dev->uuids.exposed;
	/*
	 * Keep UUIDs still in flight from undoing this; see drbd_uuid_store().
	 */
	xa_for_each(&dev->res->connections, node, conn) {
		struct drbd_peer_device *pd = xa_load(&conn->peer_devices, dev->volume);

		if (pd && tell & drbd_node_mask(node))
			pd->told = (struct drbd_uuid_comm) { .current_uuid = exposed };
	}
	weak = drbd_uuid_weak_nodes(&env, dev->res->node_id);
	spin_unlock_irq(&dev->res->st.lock);
	tell_connected(dev, tell, 0, exposed, weak);
}

/*
 * A connected 8.4 peer does not adopt a new current UUID, so there must be
 * none unless the peer misses writes and no bitmap UUID records that yet.
 * Returns false if so; otherwise adds such a peer to @weak.
 */
static bool may_rotate_84(const struct drbd_uuids *ids,
			  const struct drbd_uuid_env *env, u64 *weak)
{
	int node;

	for (node = 0; node < DRBD_NODES; node++) {
		const struct drbd_uuid_peer *peer = &env->peer[node];

		if (!drbd_uuid_connected(peer) || peer->proto > DRBD_PROTO_84_MAX)
			continue;
		*weak |= drbd_node_mask(node);
		return drbd_uuid_unset(ids->current_uuid) ||
		       (!ids->slots[node].uuid && peer->disk != DRBD_D_UP_TO_DATE);
	}
	return true;
}

static void new_uuid_disk(struct drbd_device *dev, bool forced)
{
	struct drbd_states *st = &dev->res->st;
	u64 random[2] = { get_random_u64(), get_random_u64() };
	struct drbd_uuid_env env;
	bool made = false;
	u64 weak;

	spin_lock_irq(&st->lock);
	drbd_volume_uuid_env(dev, &env);
	weak = forced ? drbd_uuid_forced_mask(&env) : 0;
	if (may_rotate_84(&dev->uuids, &env, &weak))
		made = drbd_uuid_new_generation(&dev->uuids, &env, weak,
						dev->res->dagtag.now, random);
	else	/* for discard-younger-primary and discard-older-primary */
		drbd_uuid_set_primary(&dev->uuids, env.role);
	if (made) {
		drbd_uuid_set_exposed(&dev->uuids, dev->uuids.current_uuid, st->s.old.role);
		dev->md_dirty = true;
		drbd_epoch_close(&dev->res->epoch);
	}
	spin_unlock_irq(&st->lock);
	if (!made)
		return;
	drbd_volume_sync(dev);
	drbd_info(dev, "new current UUID %016llX\n", dev->uuids.current_uuid);
	tell_connected(dev, ~0ULL, forced ? 0 : DRBD_UUID_FLAG_NEW_DATAGEN, 0, 0);
}

/**
 * drbd_volume_new_uuid() - start a new data generation if one is due
 * @dev: the device
 * @forced: forced promotion; start one in any case
 *
 * Waits for a concurrent call to finish. If a peer or disk is lost in the
 * meantime, another generation becomes due. Without access to good data the
 * request stays pending, as no disk would store the new UUID.
 *
 * Return: false if interrupted while waiting for a handshake.
 */
bool drbd_volume_new_uuid(struct drbd_device *dev, bool forced)
{
	struct drbd_states *st = &dev->res->st;
	bool own_data;
	int d;

	if (wait_event_interruptible(st->wait, !drbd_volume_uuids_held(dev)))
		return false;
	guard(mutex)(&dev->generation);
	spin_lock_irq(&st->lock);
	d = drbd_states_dev(st, dev->volume);
	if (d < 0 || !(forced || st->s.dev[d].old.want_new_uuid) ||
	    !drbd_state_data_access(&st->s, d, DRBD_OLD)) {
		spin_unlock_irq(&st->lock);
		return true;
	}
	st->s.dev[d].old.want_new_uuid = false;
	dev->generating = true;
	own_data = st->s.dev[d].old.disk == DRBD_D_UP_TO_DATE;
	spin_unlock_irq(&st->lock);
	if (own_data)
		new_uuid_disk(dev, forced);
	else
		new_uuid_diskless(dev);
	spin_lock_irq(&st->lock);
	dev->generating = false;
	spin_unlock_irq(&st->lock);
	return true;
}

static noinline_for_stack unsigned int need(struct drbd_device *dev, enum drbd_need_event event)
{
	struct drbd_states *st = &dev->res->st;
	struct drbd_need_state state = {};
	struct drbd_uuid_env env;
	int d;

	spin_lock_irq(&st->lock);
	d = drbd_states_dev(st, dev->volume);
	if (d >= 0) {
		drbd_volume_uuid_env(dev, &env);
		state = (struct drbd_need_state) {
			.due = st->s.dev[d].old.want_new_uuid || dev->generating,
			.suspended = drbd_state_suspended(&st->s, DRBD_OLD),
			.quorum = st->s.dev[d].old.have_quorum,
			.accessible = drbd_uuid_data_accessible(&env),
			.lost_quorum = st->s.dev[d].old.primary_lost_quorum,
			.unfinished = drbd_req_unfinished(dev),
		};
	}
	spin_unlock_irq(&st->lock);
	return drbd_uuid_need_consume(event, &state);
}

/* Create or cancel a pending new current UUID, as @event requires. */
void drbd_volume_need_event(struct drbd_device *dev, enum drbd_need_event event)
{
	unsigned int todo = need(dev, event);

	if (todo & DRBD_NEED_PING) {
		drbd_ping_peers(dev->res);
		todo = need(dev, event);
	}
	if (todo & DRBD_NEED_CREATE)
		drbd_volume_new_uuid(dev, false);
	else if (todo & (DRBD_NEED_CLEAR | DRBD_NEED_CLEAR_FIRST))
		drbd_volume_not_due(dev);
}

/* The peer ran "new-current-uuid --clear-bitmap": both disks are in sync. */
void drbd_volume_skip_initial_sync(struct drbd_peer_device *pd)
{
	struct drbd_device *dev = pd->dev;
	struct drbd_states *st = &dev->res->st;
	struct drbd_uuid_env env;
	struct drbd_state_pd *sp;
	struct drbd_change chg;
	u64 diskless = 0;
	int d, node;

	if (drbd_volume_get_disk(dev)) {
		if (drbd_volume_clear_bitmap(dev))
			drbd_volume_disk_error(dev);
		drbd_volume_put_disk(dev);
	}
	drbd_change_begin(&chg, st, DRBD_CHG_LOCAL_ONLY);
	chg.cause = "skip-initial-sync";
	drbd_volume_uuid_env(dev, &env);
	drbd_uuid_skip_initial_sync(&dev->uuids, &env, pd->conn->node_id);
	dev->md_dirty = true;
	d = drbd_states_dev(st, dev->volume);
	sp = drbd_states_pd(st, pd->conn->node_id, dev->volume);
	if (sp) {
		st->s.dev[d].new.disk = DRBD_D_UP_TO_DATE;
		sp->new.disk = DRBD_D_UP_TO_DATE;
	}
	drbd_change_end(&chg);
	drbd_volume_sync(dev);

	/* A diskless peer only trusts our disk once it has the new UUID. */
	for (node = 0; node < DRBD_NODES; node++) {
		if (env.peer[node].configured && env.peer[node].disk == DRBD_D_DISKLESS)
			diskless |= drbd_node_mask(node);
	}
	tell_connected(dev, diskless, DRBD_UUID_FLAG_SKIP_INITIAL_SYNC, 0, 0);
}

/* The flags that may be written now; @all is false if some must wait. */
static u32 flags_to_store(struct drbd_device *dev, bool *all)
{
	struct drbd_states *st = &dev->res->st;
	int d = drbd_states_dev(st, dev->volume);
	u32 wanted = d < 0 ? dev->sb.flags : st->s.dev[d].md_flags;
	u32 flags = drbd_md_flags_to_store(dev->sb.flags, wanted,
					   dev->md_settled == dev->md_changes);

	lockdep_assert_held(&dev->res->st.lock);

	*all = flags == wanted;
	return flags;
}

/*
 * Before the superblock declares the bitmap sufficient on its own, the bitmap
 * on disk must cover the activity log, and what drbd_md_resync_peers() implies.
 */
static void settle_log(struct drbd_device *dev)
{
	struct drbd_states *st = &dev->res->st;
	u32 changes;
	bool all;

	if (!READ_ONCE(dev->md_dirty))
		return;
	spin_lock_irq(&st->lock);
	changes = dev->md_changes;
	flags_to_store(dev, &all);
	all = all && dev->sb.flags & DRBD_MDF_CONSISTENT;
	spin_unlock_irq(&st->lock);
	if (all || !drbd_bitmap_write(dev))
		return;
	spin_lock_irq(&st->lock);
	dev->md_settled = changes;
	spin_unlock_irq(&st->lock);
}

/* Copy the in-memory metadata into @sb. */
static void collect(struct drbd_device *dev, struct drbd_sb *sb)
{
	bool all;
	int i;

	lockdep_assert_held(&dev->res->st.lock);

	sb->current_uuid = dev->uuids.current_uuid;
	sb->members = dev->res->st.s.old.members;
	sb->node_id = dev->res->node_id;
	sb->flags = flags_to_store(dev, &all);
	dev->md_dirty |= !all;
	for (i = 0; i < DRBD_NODES; i++) {
		const struct drbd_uuid_slot *slot = &dev->uuids.slots[i];

		sb->peers[i] = (struct drbd_sb_peer) {
			.bitmap_uuid = slot->uuid,
			.bitmap_dagtag = slot->dagtag,
			.flags = slot->flags & ~DRBD_MDF_HAVE_BITMAP,
			.bitmap_index = slot->bitmap_index,
		};
	}
	memcpy(sb->history, dev->uuids.history, sizeof(sb->history));
}

/* Mark activity log and bitmap invalid: a crash then forces a full sync. */
static void mark_moving(struct drbd_sb *sb)
{
	int i;

	sb->flags |= DRBD_MDF_AL_DISABLED;
	sb->flags &= ~DRBD_MDF_PRIMARY_IND;
	for (i = 0; i < DRBD_NODES; i++)
		sb->peers[i].flags |= DRBD_MDF_PEER_FULL_SYNC;
}

/*
 * Write the superblock; the caller holds @backing->io. @moving: the activity
 * log and bitmap have not been written to their new location yet.
 */
int drbd_volume_put_sb(struct drbd_device *dev, struct drbd_backing *backing, bool moving)
{
	int err;

	moving |= backing->torn;
	spin_lock_irq(&dev->res->st.lock);
	dev->md_dirty = moving;
	collect(dev, &dev->sb);
	if (moving)
		mark_moving(&dev->sb);
	spin_unlock_irq(&dev->res->st.lock);
	if (dev->sb.flags & DRBD_MDF_CONSISTENT) {
		err = drbd_flush_external(backing);
		if (err)
			return err;
	}
	drbd_sb_encode(&dev->sb, dev->disk_conf.bitmap, backing->block);
	return drbd_md_write(backing, backing->area.superblock);
}

/* drbd_volume_sync() for callers that keep @backing alive otherwise. */
void drbd_volume_write_sb(struct drbd_device *dev, struct drbd_backing *backing)
{
	int err = 0;

	settle_log(dev);
	mutex_lock(&backing->io);
	if (READ_ONCE(dev->md_dirty))
		err = drbd_volume_put_sb(dev, backing, false);
	mutex_unlock(&backing->io);
	if (err) {
		drbd_err(dev, "cannot write metadata: %d\n", err);
		drbd_volume_disk_error(dev);
	}
}

/* Write the superblock if it is dirty. An error fails the disk. */
void drbd_volume_sync(struct drbd_device *dev)
{
	if (!drbd_volume_get_disk(dev))
		return;
	drbd_volume_write_sb(dev, dev->backing);
	drbd_volume_put_disk(dev);
}

void drbd_volumes_sync(struct drbd_resource *res)
{
	struct drbd_device *dev;

	drbd_for_each_device(res, dev)
		drbd_volume_sync(dev);
}

static void write_bitmap(struct drbd_device *dev)
{
	if (!drbd_volume_get_disk(dev))
		return;
	drbd_bitmap_write(dev);
	drbd_volume_put_disk(dev);
}

void drbd_volumes_write_bitmap(struct drbd_resource *res)
{
	struct drbd_device *dev;

	drbd_for_each_device(res, dev)
		write_bitmap(dev);
}

/* Apply the UUID changes that waited for a two-phase commit to end. */
void drbd_volumes_twopc_ended(struct drbd_resource *res)
{
	struct drbd_state *s = &res->st.s;
	struct drbd_device *dev;
	unsigned int d;

	drbd_for_each_device(res, dev)
		drbd_outdate_if_behind(dev);
	spin_lock_irq(&res->st.lock);
	for (d = 0; d < s->ndev; d++) {
		dev = xa_load(&res->devices, s->dev[d].volume);
		if (!dev || !dev->exposed_later)
			continue;
		if (s->dev[d].old.disk < DRBD_D_INCONSISTENT)
			drbd_uuid_set_exposed(&dev->uuids, dev->exposed_later, s->old.role);
		dev->exposed_later = 0;
	}
	spin_unlock_irq(&res->st.lock);
}

/* Fail the disk, regardless of on-io-error. Any context. */
void drbd_volume_disk_error(struct drbd_device *dev)
{
	struct drbd_states *st = &dev->res->st;
	struct drbd_change chg;
	bool aborted;
	int d;

	drbd_change_begin(&chg, st, DRBD_CHG_HARD);
	chg.cause = "local-io-error";
	d = drbd_states_dev(st, dev->volume);
	if (d >= 0 && st->s.dev[d].new.disk > DRBD_D_FAILED)
		st->s.dev[d].new.disk = DRBD_D_FAILED;
	aborted = dev->backing && READ_ONCE(dev->backing->aborted);
	drbd_change_end(&chg);
	if (aborted)
		drbd_req_abort(dev);
}

/*
 * Stop waiting for metadata I/O. Takes no disk reference, because a detach may
 * already have killed them. Returns false if there is no disk.
 */
bool drbd_volume_abort_disk(struct drbd_device *dev)
{
	bool is_there;

	spin_lock_irq(&dev->res->st.lock);
	is_there = dev->backing;
	if (is_there)
		drbd_backing_abort(dev->backing);
	spin_unlock_irq(&dev->res->st.lock);
	return is_there;
}

/*
 * Fail an unresponsive disk and let requests continue without it. It is closed
 * once all its I/O has completed.
 */
void drbd_volume_give_up(struct drbd_device *dev)
{
	if (drbd_volume_abort_disk(dev))
		drbd_volume_disk_error(dev);
}

/* Apply on-io-error after a data I/O error. Any context. */
void drbd_volume_io_error(struct drbd_device *dev)
{
	struct drbd_states *st = &dev->res->st;
	struct drbd_change chg;
	int d;

	if (READ_ONCE(dev->disk_conf.on_io_error) != DRBD_IO_ERROR_PASS_ON) {
		drbd_volume_disk_error(dev);
		return;
	}
	drbd_change_begin(&chg, st, DRBD_CHG_HARD);
	chg.cause = "local-io-error";
	d = drbd_states_dev(st, dev->volume);
	if (d >= 0 && st->s.dev[d].new.disk > DRBD_D_INCONSISTENT)
		st->s.dev[d].new.disk = DRBD_D_INCONSISTENT;
	drbd_change_end(&chg);
}
