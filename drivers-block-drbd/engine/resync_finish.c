// SPDX-License-Identifier: GPL-2.0-only
/*
 * Finishing a resync
 *
 * When the target finds no more bits set, it adopts the source's data
 * generation. It then sends its UUIDs followed by its state, from which the
 * source learns that the resync is over.
 */

#include <linux/blkdev.h>

#include "../core/names.h"
#include "../core/state_predicates.h"
#include "../core/resync_start.h"
#include "../core/uuid_finish.h"
#include "../core/uuid_recv.h"
#include "../core/uuid_source.h"
#include "helper.h"
#include "packets.h"
#include "receiver.h"
#include "resync_io.h"
#include "survivors.h"
#include "volume.h"

static struct drbd_state_pd *state_of(struct drbd_peer_device *pd)
{
	lockdep_assert_held(&pd->dev->res->st.lock);

	return drbd_states_pd(&pd->dev->res->st, pd->conn->node_id, pd->dev->volume);
}

static noinline_for_stack bool source_lags(struct drbd_peer_device *pd)
{
	struct drbd_uuid_env env;

	lockdep_assert_held(&pd->dev->res->st.lock);

	drbd_volume_uuid_env(pd->dev, &env);
	return drbd_uuid_lags(&env, pd->conn->node_id);
}

static bool outcome(struct drbd_peer_device *pd, bool flushing, struct drbd_resync_over *over,
		    struct drbd_resync_result *result)
{
	struct drbd_device *dev = pd->dev;
	struct drbd_states *st = &dev->res->st;
	struct drbd_resync *r = &pd->resync;
	const struct drbd_state_pd *sp = state_of(pd);
	int d = drbd_states_dev(st, dev->volume);

	lockdep_assert_held(&pd->dev->res->st.lock);

	if (!sp || d < 0 || !pd->conn->out.up)
		return false;
	*over = (struct drbd_resync_over) {
		.target = drbd_repl_is_target(sp->old.repl),
		.repl = sp->old.repl,
		.disk = st->s.dev[d].old.disk,
		.peer_disk = sp->old.disk,
		.failed = r->progress.failed,
		.stable = drbd_resync_ends_stable(r->unstable, dev->resync_stable),
		.source_crashed = r->crashed_source,
		.source_lags = source_lags(pd),
		.has_uuids = pd->uuids_valid,
		.protocol = pd->conn->link.version,
		.flushing = flushing,
		.primary = st->s.old.role == DRBD_ROLE_PRIMARY,
	};
	/* Use its latest report: another source may have updated it. */
	if (!over->target && !drbd_repl_is_verify(over->repl))
		over->peer_disk = pd->state.disk;
	drbd_resync_finish(over, result);
	return !(result->flags & DRBD_FINISH_IGNORE);
}

/**
 * struct found - what finishing as target reveals about other peers
 * @outdated: mask of peers that are Outdated
 * @split: mask of peers with which we have a split brain
 */
struct found {
	u64 outdated;
	u64 split;
};

static void take_uuids(struct drbd_peer_device *pd, const struct drbd_resync_result *result,
		       struct found *found)
{
	struct drbd_device *dev = pd->dev;
	struct drbd_uuid_env env;

	lockdep_assert_held(&pd->dev->res->st.lock);

	drbd_volume_uuid_env(dev, &env);
	dev->md_dirty = true;
	dev->synced &= ~drbd_node_mask(pd->conn->node_id);
	found->outdated = drbd_uuid_resync_finished(&dev->uuids, &env, pd->conn->node_id,
						    pd->resync.start_uuid, dev->res->dagtag.now);
	found->split = drbd_uuid_split_sources(&dev->uuids, &env);
	if (result->disk == DRBD_D_UP_TO_DATE && !(result->flags & DRBD_FINISH_INHERIT))
		drbd_slots_obsolete(dev, drbd_uuid_obsolete(&dev->uuids, &env));
}

static void end_paused(struct drbd_device *dev, int d)
{
	struct drbd_states *st = &dev->res->st;
	unsigned int c;

	lockdep_assert_held(&dev->res->st.lock);

	for (c = 0; c < st->s.nconn; c++) {
		struct drbd_state_pd *sp = drbd_state_pd(&st->s, d, c);
		struct drbd_connection *conn = xa_load(&dev->res->connections,
						       st->s.conn[c].node_id);
		struct drbd_peer_device *pd = conn ? xa_load(&conn->peer_devices, dev->volume) :
						     NULL;

		if (pd && drbd_resync_not_needed(sp->new.repl, pd->resync.crashed_source,
						 sp->new.disk))
			sp->new.repl = DRBD_R_ESTABLISHED;
	}
}

/* Reassess the peers' disk states against our new data generation. */
static noinline_for_stack void judge_peers(struct drbd_device *dev, int d, u64 outdated)
{
	struct drbd_states *st = &dev->res->st;
	struct drbd_uuid_env env;
	unsigned int c;

	lockdep_assert_held(&dev->res->st.lock);

	drbd_volume_uuid_env(dev, &env);
	for (c = 0; c < st->s.nconn; c++) {
		struct drbd_state_pd *sp = drbd_state_pd(&st->s, d, c);
		int node = st->s.conn[c].node_id;
		struct drbd_connection *conn = xa_load(&dev->res->connections, node);
		struct drbd_peer_device *pd = conn ? xa_load(&conn->peer_devices, dev->volume) :
						     NULL;

		if (outdated & drbd_node_mask(node) && sp->new.disk > DRBD_D_OUTDATED)
			sp->new.disk = DRBD_D_OUTDATED;
		else if (pd && drbd_uuid_is_good_again(&dev->uuids, st->s.dev[d].new.disk,
						       &env.peer[node], pd->state.disk))
			sp->new.disk = DRBD_D_UP_TO_DATE;
	}
}

static void log_end(struct drbd_peer_device *pd, const struct drbd_resync_over *over)
{
	struct drbd_resync *r = &pd->resync;
	u64 now = drbd_resync_now_ms();
	unsigned int shift = pd->dev->bm.layout.shift ?: DRBD_BM_SHIFT_MIN;

	drbd_info(pd, "resync done as %s%s (total %llu ms; paused %llu ms; %llu KB)\n",
		  over->target ? "target" : "source",
		  over->target && !over->stable ? ", unstable" : "", now - r->progress.start,
		  r->progress.paused, r->progress.total << (shift - 10));
	if (over->failed)
		drbd_err(pd, "%llu blocks failed\n", over->failed);
}

/* End the resync in a single state change. */
static bool change(struct drbd_peer_device *pd, u64 outdated, struct drbd_resync_over *over)
{
	struct drbd_device *dev = pd->dev;
	struct drbd_states *st = &dev->res->st;
	struct drbd_resync_result result;
	struct drbd_state_pd *sp;
	struct drbd_change chg;
	enum drbd_rv rv;
	int d;

	drbd_change_begin(&chg, st, DRBD_CHG_LOCAL_ONLY);
	chg.cause = "resync-finished";
	if (!outcome(pd, false, over, &result)) {
		drbd_change_cancel(&chg);
		return false;
	}
	pd->questions.n = 0;
	/* Otherwise both sides would keep requesting resyncs. */
	if (!drbd_repl_is_verify(over->repl))
		dev->settled &= ~drbd_node_mask(pd->conn->node_id);
	sp = state_of(pd);
	d = drbd_states_dev(st, dev->volume);
	sp->new.resync_active = false;
	sp->new.repl = result.repl;
	sp->new.disk = result.peer_disk;
	/* The P_STATE that reports the end is not otherwise processed. */
	sp->new.resync_susp_peer = pd->state.aftr_isp || pd->state.user_isp;
	st->s.dev[d].new.disk = result.disk;
	if (result.flags & DRBD_FINISH_INHERIT)
		dev->crash_owed = ~drbd_node_mask(pd->conn->node_id);
	if (result.flags & DRBD_FINISH_CRASHED)
		st->s.dev[d].new.crashed_primary = true;
	if (over->target) {
		sp->new.reconcile_running = false;
		drbd_survivor_synced(pd);
	}
	if (over->target && !over->failed && over->stable)
		dev->resync_stable = true;
	if (result.flags & DRBD_FINISH_CLEAR_SLOT) {
		drbd_uuid_replace_slot(&dev->uuids, pd->conn->node_id, 0, 0);
		dev->md_dirty = true;
		/* An 8.4 target does not send the UUID that it has now. */
		if (drbd_conn_is_84(pd->conn))
			drbd_uuid_view_advance(&pd->uuids, dev->uuids.current_uuid);
	}
	if (result.flags & DRBD_FINISH_END_PAUSED)
		end_paused(dev, d);
	if (result.flags & DRBD_FINISH_TAKE_UUIDS)
		judge_peers(dev, d, outdated);
	/*
	 * The target's report is a fact, even if a new voter costs us quorum.
	 */
	if (!over->target)
		chg.flags |= DRBD_CHG_HARD;
	rv = drbd_change_end(&chg);
	if (rv < DRBD_SS_SUCCESS)
		drbd_err(pd, "the end of a resync is refused: %s (%d)\n", drbd_rv_text(rv), rv);
	return rv >= DRBD_SS_SUCCESS;
}

/* Are there writes that we still lack, or may lack? */
static bool waits(struct drbd_peer_device *pd)
{
	lockdep_assert_held(&pd->dev->res->st.lock);

	return drbd_flush_pending(&pd->dev->res->flush) ||
	       (!pd->resync.progress.failed && drbd_volume_out_of_sync(pd->dev, pd->conn->node_id));
}

/* Adopt the source's UUIDs, and write them out before any peer is told. */
static bool prepare(struct drbd_peer_device *pd, struct found *found)
{
	struct drbd_device *dev = pd->dev;
	struct drbd_states *st = &dev->res->st;
	struct drbd_resync_result result;
	struct drbd_resync_over over;
	bool go;

	drbd_bitmap_write(dev);
	spin_lock_irq(&st->lock);
	go = outcome(pd, waits(pd), &over, &result) && over.target;
	if (go && result.flags & DRBD_FINISH_TAKE_UUIDS)
		take_uuids(pd, &result, found);
	spin_unlock_irq(&st->lock);
	if (go)
		drbd_volume_sync(dev);
	return go;
}

/* Reconnect, so that the handshake reports the split brain. */
static void leave(struct drbd_resource *res, u64 nodes)
{
	struct drbd_connection *conn;

	drbd_for_each_connection(res, conn) {
		if (nodes & drbd_node_mask(conn->node_id))
			drbd_conn_lost(conn, DRBD_C_NETWORK_FAILURE);
	}
}

static void tell_last(struct drbd_peer_device *pd)
{
	struct drbd_in_sync_range range;

	spin_lock_irq(&pd->dev->res->st.lock);
	if (drbd_in_sync_end(&pd->resync.walk, &range))
		drbd_in_sync_tell(pd->dev, pd->conn->node_id, &range);
	spin_unlock_irq(&pd->dev->res->st.lock);
}

/*
 * Try to finish as target, when all remaining bits, if any, have failed. If
 * that is not possible yet, the next turn retries. Runs in the resync work,
 * with a disk reference.
 */
void drbd_resync_target_over(struct drbd_peer_device *pd)
{
	struct drbd_device *dev = pd->dev;
	struct drbd_resync_over over;
	struct found found = {};

	/* The ping below ensures that the source has processed this. */
	tell_last(pd);
	flush_delayed_work(&dev->in_sync_work);
	if (drbd_volume_uuids_held(dev) || !drbd_ping_peer(pd->conn) ||
	    drbd_volume_uuids_held(dev) || !prepare(pd, &found))
		return;
	if (!change(pd, found.outdated, &over))
		return;
	log_end(pd, &over);
	leave(dev->res, found.split);
	drbd_bitmap_write(dev);
	drbd_volume_sync(dev);
	drbd_helper_later(dev->res, dev, pd->conn, "after-resync-target");
}

/*
 * Finish as source, after the target has reported the end. Runs in the receiver
 * or the resync work. An error drops the connection.
 */
int drbd_resync_source_over(struct drbd_peer_device *pd)
{
	struct drbd_device *dev = pd->dev;
	struct drbd_resync_over over;

	flush_delayed_work(&dev->in_sync_work);
	do {
		if (wait_event_interruptible(dev->res->st.wait, !drbd_volume_uuids_held(dev)) ||
		    !drbd_ping_peer(pd->conn))
			return -EINTR;
	} while (drbd_volume_uuids_held(dev));
	if (!change(pd, 0, &over))
		return 0;
	log_end(pd, &over);
	if (drbd_volume_get_disk(dev)) {
		drbd_bitmap_write(dev);
		drbd_volume_put_disk(dev);
	}
	drbd_volume_sync(dev);
	return 0;
}

/* End an online verify. Returns true if the state was changed. */
bool drbd_verify_over(struct drbd_peer_device *pd)
{
	struct drbd_resync_over over;

	return change(pd, 0, &over);
}

/* The verify source has finished, which it may do at any position. */
static bool learned_verify(struct drbd_peer_device *pd, u8 before,
			   const struct drbd_wire_state *state)
{
	struct drbd_states *st = &pd->dev->res->st;
	const struct drbd_state_pd *sp;
	bool over;

	spin_lock_irq(&st->lock);
	sp = state_of(pd);
	over = sp && sp->old.repl == DRBD_R_VERIFY_T && state->conn == DRBD_R_ESTABLISHED &&
	       (before == DRBD_R_VERIFY_S || pd->resync.verify.running);
	spin_unlock_irq(&st->lock);
	if (!over || !drbd_verify_over(pd))
		return false;
	spin_lock_irq(&st->lock);
	pd->resync.todo |= DRBD_RESYNC_VERIFIED;
	drbd_resync_kick(pd, 0);
	spin_unlock_irq(&st->lock);
	return true;
}

/*
 * Does the peer's new @state, following the replication state @before, report
 * the end of a resync? If so, it is handled here and needs no further
 * processing, and @err is set if the connection must be dropped.
 */
bool drbd_resync_learned(struct drbd_peer_device *pd, u8 before,
			 const struct drbd_wire_state *state, int *err)
{
	struct drbd_states *st = &pd->dev->res->st;
	enum drbd_resync_learn learn = DRBD_LEARN_NOTHING;
	const struct drbd_state_pd *sp;

	*err = 0;
	if (learned_verify(pd, before, state))
		return true;
	if (drbd_conn_is_84(pd->conn)) {
		*err = drbd_resync_reported_84(pd);
		return *err;
	}
	spin_lock_irq(&st->lock);
	sp = state_of(pd);
	if (sp && (before == DRBD_R_STARTING_SYNC_T || before == DRBD_R_WF_BITMAP_T ||
		   before == DRBD_R_SYNC_TARGET || before == DRBD_R_PAUSED_SYNC_T))
		learn = drbd_resync_learn(sp->old.repl, sp->old.disk, state->conn,
					  pd->resync.start_direct && !pd->resync.start_target);
	if (learn == DRBD_LEARN_REMEMBER || learn == DRBD_LEARN_OVER)
		pd->resync.remember = true;
	spin_unlock_irq(&st->lock);
	if (learn == DRBD_LEARN_FINISH)
		*err = drbd_resync_source_over(pd);
	return learn == DRBD_LEARN_FINISH || learn == DRBD_LEARN_REMEMBER;
}
