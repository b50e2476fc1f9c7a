// SPDX-License-Identifier: GPL-2.0-only
/*
 * Starting a resync
 *
 * Each node starts independently, after the bitmaps have been exchanged or all
 * bits have been set.
 */

#include <linux/random.h>

#include "../core/ahead.h"
#include "../core/names.h"
#include "../core/resync_flow.h"
#include "../core/resync_order.h"
#include "../core/resync_start.h"
#include "../core/state_predicates.h"
#include "../core/uuid_gen.h"
#include "../core/uuid_source.h"
#include "handshake.h"
#include "helper.h"
#include "receiver.h"
#include "resync.h"
#include "volume.h"

static void set_all_slots(struct drbd_device *dev)
{
	unsigned int slot;

	for (slot = 0; slot < dev->bm.layout.slots; slot++)
		drbd_slot_fill(dev, slot, true);
}

static bool is_in(struct drbd_peer_device *pd, enum drbd_repl repl)
{
	struct drbd_states *st = &pd->dev->res->st;
	struct drbd_state_pd *sp;
	bool is;

	spin_lock_irq(&st->lock);
	sp = drbd_states_pd(st, pd->conn->node_id, pd->dev->volume);
	is = sp && sp->old.repl == repl;
	spin_unlock_irq(&st->lock);
	return is;
}

/*
 * Set all bits for a full resync. A target sets them for every peer, as its
 * data is about to be replaced. Runs in the resync work.
 */
void drbd_resync_full(struct drbd_peer_device *pd, bool target)
{
	struct drbd_device *dev = pd->dev;
	struct drbd_states *st = &dev->res->st;

	if (!is_in(pd, target ? DRBD_R_STARTING_SYNC_T : DRBD_R_STARTING_SYNC_S) ||
	    !drbd_volume_get_disk(dev))
		return;
	if (target)
		set_all_slots(dev);
	else
		drbd_slot_fill(dev, READ_ONCE(dev->uuids.slots[pd->conn->node_id].bitmap_index),
			       true);
	drbd_bitmap_write(dev);
	drbd_volume_put_disk(dev);
	spin_lock_irq(&st->lock);
	pd->resync.todo |= DRBD_RESYNC_START;
	pd->resync.start_target = target;
	drbd_resync_kick(pd, 0);
	spin_unlock_irq(&st->lock);
}

static bool other_target(struct drbd_peer_device *pd)
{
	struct drbd_states *st = &pd->dev->res->st;
	int d = drbd_states_dev(st, pd->dev->volume);
	unsigned int c;

	lockdep_assert_held(&pd->dev->res->st.lock);

	for (c = 0; d >= 0 && c < st->s.nconn; c++) {
		if (st->s.conn[c].node_id != pd->conn->node_id &&
		    drbd_repl_is_target(drbd_state_pd(&st->s, d, c)->old.repl))
			return true;
	}
	return false;
}

static u8 pause_reasons(const struct drbd_pd_vals *v)
{
	return (v->resync_susp_user ? DRBD_PAUSE_USER : 0) |
	       (v->resync_susp_peer ? DRBD_PAUSE_PEER : 0) |
	       (v->resync_susp_dependency ? DRBD_PAUSE_DEPENDENCY : 0) |
	       (v->resync_susp_other_c ? DRBD_PAUSE_OTHER : 0) |
	       (v->resync_susp_max_parallel ? DRBD_PAUSE_PARALLEL : 0);
}

static enum drbd_repl first_state(struct drbd_peer_device *pd, bool target, bool admitted,
				  u32 *flags)
{
	struct drbd_device *dev = pd->dev;
	struct drbd_states *st = &dev->res->st;
	int node = pd->conn->node_id, self = dev->res->node_id;
	const struct drbd_state_pd *sp = drbd_states_pd(st, node, dev->volume);
	const struct drbd_peer_uuids *view = &pd->uuids;
	u64 two = pd->conn->conf.two_primaries ? ~0ULL : 0;
	struct drbd_resync_first first;
	struct drbd_uuid_env env;

	lockdep_assert_held(&pd->dev->res->st.lock);

	drbd_volume_uuid_env(dev, &env);
	first = (struct drbd_resync_first) {
		.target = target,
		.pause = pause_reasons(&sp->old) | (admitted ? 0 : DRBD_PAUSE_PARALLEL),
		.disk = env.disk,
		.other_target = other_target(pd),
		.source_stable = view->flags & DRBD_UUID_FLAG_STABLE,
		.stable_source = drbd_sync_stable_source(&env, self, node, two),
		.source_crashed = view->flags & DRBD_UUID_FLAG_CRASHED_PRIMARY,
		.reported = pd->resync.remember,
	};
	return drbd_resync_start(&first, flags);
}

static bool use_csums(struct drbd_peer_device *pd)
{
	struct drbd_states *st = &pd->dev->res->st;
	const struct drbd_net_conf *conf = &pd->conn->conf;
	const struct drbd_state_pd *sp = drbd_states_pd(st, pd->conn->node_id, pd->dev->volume);
	int d = drbd_states_dev(st, pd->dev->volume);

	lockdep_assert_held(&pd->dev->res->st.lock);

	return drbd_resync_use_csums(pd->conn->link.version, conf->csums_alg[0],
				     conf->csums_after_crash_only,
				     st->s.dev[d].old.crashed_primary,
				     sp->old.reconcile_running);
}

/*
 * Clear was_source on becoming a target. Otherwise a cycle of sources would
 * relay P_PEERS_IN_SYNC forever.
 */
static void forget_targets(struct drbd_device *dev)
{
	struct drbd_connection *conn;
	struct drbd_peer_device *pd;
	unsigned long i;

	lockdep_assert_held(&dev->res->st.lock);

	rcu_read_lock();
	xa_for_each(&dev->res->connections, i, conn) {
		pd = xa_load(&conn->peer_devices, dev->volume);
		if (pd)
			pd->resync.was_source = false;
	}
	rcu_read_unlock();
}

/* Set up the target side, once the replication state has changed. */
static void became_target(struct drbd_peer_device *pd, u32 flags)
{
	struct drbd_device *dev = pd->dev;
	struct drbd_states *st = &dev->res->st;
	struct drbd_resync *r = &pd->resync;
	struct drbd_uuid_env env;

	lockdep_assert_held(&pd->dev->res->st.lock);

	forget_targets(dev);
	r->unstable |= !!(flags & DRBD_START_UNSTABLE);
	r->crashed_source = flags & DRBD_START_NOTE_CRASHED;
	r->csums = use_csums(pd);
	r->start_uuid = dev->uuids.current_uuid;
	if (!pd->uuids_valid)
		return;
	drbd_volume_uuid_env(dev, &env);
	if (!drbd_state_goes_back(&st->s, drbd_states_dev(st, dev->volume),
				  drbd_states_conn(st, pd->conn->node_id)))
		drbd_uuid_set_exposed(&dev->uuids, pd->uuids.current_uuid, st->s.old.role);
	drbd_uuid_start_target(&dev->uuids, &env, pd->conn->node_id, dev->res->dagtag.now,
			       get_random_u64());
	r->start_uuid = dev->uuids.current_uuid;
	dev->md_dirty = true;
}

static void log_start(struct drbd_peer_device *pd, bool target)
{
	u64 bits = drbd_volume_out_of_sync(pd->dev, pd->conn->node_id);

	drbd_info(pd, "began resync as %s (will sync %llu KB [%llu bits set])\n",
		  target ? "target" : "source", bits << (pd->dev->bm.layout.shift - 10), bits);
}

static enum drbd_resync_start_step next_step(struct drbd_peer_device *pd)
{
	struct drbd_resource *res = pd->dev->res;
	struct drbd_resync *r = &pd->resync;
	struct drbd_state_pd *sp = drbd_states_pd(&res->st, pd->conn->node_id, pd->dev->volume);
	int d = drbd_states_dev(&res->st, pd->dev->volume);
	const struct drbd_resync_starting at = {
		.target = r->start_target,
		.repl = sp && pd->conn->out.up ? sp->old.repl : DRBD_R_OFF,
		.helper_done = r->helper_done,
		.state_busy = res->cluster.tp.state != DRBD_TWOPC_IDLE &&
			      !drbd_conn_is_84(pd->conn),
		.over = r->remember,
		.no_disk = !sp ||
			   min(res->st.s.dev[d].old.disk, sp->old.disk) < DRBD_D_INCONSISTENT,
	};

	lockdep_assert_held(&pd->dev->res->st.lock);

	return drbd_resync_start_step(&at);
}

/* The caller holds a disk reference. */
static void begin(struct drbd_peer_device *pd, bool target)
{
	struct drbd_device *dev = pd->dev;
	struct drbd_states *st = &dev->res->st;
	struct drbd_state_pd *sp;
	struct drbd_change chg;
	bool over = false;
	enum drbd_rv rv;
	u32 flags = 0;
	bool source_84 = !target && drbd_conn_is_84(pd->conn);
	bool admitted = drbd_resync_admitted(dev);

	/* A resync that depends on another device must start paused. */
	if (READ_ONCE(dev->disk_conf.resync_after) != DRBD_NO_MINOR)
		drbd_resync_after(true);
	if (source_84)
		drbd_sync_uuid_create(pd);
	drbd_change_begin(&chg, st, DRBD_CHG_LOCAL_ONLY);
	chg.cause = "start-resync";
	/* As source, we may have served the whole resync in the meantime. */
	if (next_step(pd) == DRBD_START_IGNORE) {
		drbd_change_cancel(&chg);
		return;
	}
	sp = drbd_states_pd(st, pd->conn->node_id, dev->volume);
	sp->new.repl = first_state(pd, target, admitted, &flags);
	/* Otherwise it would not stay paused. */
	if (!target && other_target(pd))
		sp->new.resync_susp_other_c = true;
	if (!admitted)
		sp->new.resync_susp_max_parallel = true;
	if (source_84) {
		/* It will not report that, not even if the resync is paused. */
		sp->new.disk = DRBD_D_INCONSISTENT;
		drbd_sync_uuid_queue(pd);
	}
	rv = drbd_change_end(&chg);
	if (rv < DRBD_SS_SUCCESS) {
		drbd_warn(pd, "resync cannot start: %s (%d)\n", drbd_rv_text(rv), rv);
		return;
	}
	spin_lock_irq(&st->lock);
	if (flags & DRBD_START_CLEAR_STABLE)
		dev->resync_stable = false;
	sp = drbd_states_pd(st, pd->conn->node_id, dev->volume);
	if (sp && drbd_repl_is_target(sp->old.repl))
		became_target(pd, flags);
	if (sp && drbd_repl_is_source(sp->old.repl))
		pd->resync.was_source = true;
	if (sp && drbd_repl_is_source(sp->old.repl) && flags & DRBD_START_FINISH) {
		over = true;
		pd->resync.remember = false;
	}
	spin_unlock_irq(&st->lock);
	drbd_volume_sync(dev);
	log_start(pd, target);
	if (target)
		drbd_check_sources(dev, 0);
	drbd_resync_after(true);
	if (over)
		drbd_resync_source_over(pd);
}

/* Run the before-resync helper. Returns false if it vetoes the resync. */
static bool call_helper(struct drbd_peer_device *pd, bool target)
{
	int code = drbd_helper(pd->dev->res, pd->dev, pd->conn,
			       target ? "before-resync-target" : "before-resync-source");

	if (drbd_resync_helper_agrees(target, code))
		return true;
	drbd_err(pd, "before-resync-%s handler returned %d, dropping connection\n",
		 target ? "target" : "source", code);
	drbd_conn_lost(pd->conn, DRBD_C_DISCONNECTING);
	return false;
}

/**
 * drbd_resync_start_target() - start as the target of an 8.4 peer, at once
 * @pd: the peer device; the caller holds a reference to the disk
 *
 * Context: may sleep.
 */
void drbd_resync_start_target(struct drbd_peer_device *pd)
{
	if (call_helper(pd, true))
		begin(pd, true);
}

/*
 * Start a resync in @ms milliseconds, without a bitmap exchange: both nodes
 * have set the same bits.
 */
void drbd_resync_direct(struct drbd_peer_device *pd, bool target, unsigned int ms)
{
	struct drbd_resync *r = &pd->resync;

	lockdep_assert_held(&pd->dev->res->st.lock);

	r->todo |= DRBD_RESYNC_START;
	r->start_target = target;
	r->start_direct = true;
	r->start_due = jiffies + msecs_to_jiffies(ms);
	r->remember = false;
	drbd_resync_kick(pd, ms);
}

static bool postponed(struct drbd_peer_device *pd, enum drbd_repl repl)
{
	lockdep_assert_held(&pd->dev->res->st.lock);

	/* A peer that has already started need not wait for us. */
	const struct drbd_resync_due due = {
		.from_ahead = repl == DRBD_R_AHEAD,
		.rs_pending = repl == DRBD_R_AHEAD ? pd->resync.requests : 0,
		.target_active = pd->resync.outstanding,
		.unacked = pd->in.unacked,
	};

	return pd->resync.start_direct &&
	       (time_before(jiffies, pd->resync.start_due) || drbd_resync_postponed(&due));
}

/* Like next_step(), but reschedules the start if it has to wait. */
static enum drbd_resync_start_step due_step(struct drbd_peer_device *pd)
{
	const struct drbd_states *st = &pd->dev->res->st;
	enum drbd_resync_start_step step = next_step(pd);
	struct drbd_resync *r = &pd->resync;
	const struct drbd_state_pd *sp;

	lockdep_assert_held(&pd->dev->res->st.lock);

	if (step == DRBD_START_IGNORE)
		return step;
	sp = drbd_states_pd(st, pd->conn->node_id, pd->dev->volume);
	if (postponed(pd, sp->old.repl)) {
		r->todo |= DRBD_RESYNC_START;
		drbd_resync_kick(pd, DRBD_RESYNC_POSTPONE_MS);
		return DRBD_START_LATER;
	}
	if (step == DRBD_START_LATER) {
		r->todo |= DRBD_RESYNC_START;
		drbd_resync_kick(pd, DRBD_RESYNC_START_BUSY_MS);
	}
	return step;
}

/* Start the resync, once the bitmap is complete. Runs in the resync work. */
void drbd_resync_begin(struct drbd_peer_device *pd)
{
	struct drbd_states *st = &pd->dev->res->st;
	enum drbd_resync_start_step step;
	bool target;

	if (drbd_conn_is_84(pd->conn) && READ_ONCE(pd->resync.start_target)) {
		drbd_sync_uuid_await(pd);
		wake_up_all(&st->wait);
		return;
	}
	do {
		spin_lock_irq(&st->lock);
		step = due_step(pd);
		target = pd->resync.start_target;
		if (step == DRBD_START_HELPER)
			pd->resync.helper_done = true;
		spin_unlock_irq(&st->lock);
		if (step == DRBD_START_HELPER && !call_helper(pd, target))
			return;
	} while (step == DRBD_START_HELPER);
	if (step == DRBD_START_GO && drbd_volume_get_disk(pd->dev)) {
		begin(pd, target);
		drbd_volume_put_disk(pd->dev);
	}
	spin_lock_irq(&st->lock);
	/* Unless the start was postponed, or another one is now pending. */
	if (!(pd->resync.todo & DRBD_RESYNC_START)) {
		pd->resync.start_direct = false;
		pd->resync.remember = false;
	}
	spin_unlock_irq(&st->lock);
	wake_up_all(&st->wait);
}
