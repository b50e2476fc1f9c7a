// SPDX-License-Identifier: GPL-2.0-only
/*
 * How a resync ends
 *
 * The target finds nothing that is out of sync any more, and takes over the data
 * generation of the source. It tells so by its UUIDs and, after these, its state; from
 * that the source learns it.
 *
 * Source: spec/resync.md 4.9.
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

/* Locked. */
static struct drbd_state_pd *state_of(struct drbd_peer_device *pd)
{
	return drbd_states_pd(&pd->dev->res->st, pd->conn->node_id, pd->dev->volume);
}

/* Locked. */
static noinline_for_stack bool source_lags(struct drbd_peer_device *pd)
{
	struct drbd_uuid_env env;

	drbd_volume_uuid_env(pd->dev, &env);
	return drbd_uuid_lags(&env, pd->conn->node_id);
}

/* Locked. */
static bool outcome(struct drbd_peer_device *pd, bool flushing, struct drbd_resync_over *over,
		    struct drbd_resync_result *result)
{
	struct drbd_device *dev = pd->dev;
	struct drbd_states *st = &dev->res->st;
	struct drbd_resync *r = &pd->resync;
	const struct drbd_state_pd *sp = state_of(pd);
	int d = drbd_states_dev(st, dev->volume);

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
	/* What the target told last: it may have got good by another source meanwhile. */
	if (!over->target && !drbd_repl_is_verify(over->repl))
		over->peer_disk = pd->state.disk;
	drbd_resync_finish(over, result);
	return !(result->flags & DRBD_FINISH_IGNORE);
}

/**
 * struct found - what the end of a resync as target tells about other peers
 * @outdated: mask of those that are Outdated
 * @split: mask of those that there is a split brain with
 */
struct found {
	u64 outdated;
	u64 split;
};

/* Locked. */
static void take_uuids(struct drbd_peer_device *pd, const struct drbd_resync_result *result,
		       struct found *found)
{
	struct drbd_device *dev = pd->dev;
	struct drbd_uuid_env env;

	drbd_volume_uuid_env(dev, &env);
	dev->md_dirty = true;
	dev->synced &= ~drbd_node_mask(pd->conn->node_id);
	found->outdated = drbd_uuid_resync_finished(&dev->uuids, &env, pd->conn->node_id,
						    pd->resync.start_uuid, dev->res->dagtag.now);
	found->split = drbd_uuid_split_sources(&dev->uuids, &env);
	if (result->disk == DRBD_D_UP_TO_DATE && !(result->flags & DRBD_FINISH_INHERIT))
		drbd_slots_obsolete(dev, drbd_uuid_obsolete(&dev->uuids, &env));
}

/* Locked. */
static void end_paused(struct drbd_device *dev, int d)
{
	struct drbd_states *st = &dev->res->st;
	unsigned int c;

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

/* Locked. With other data, this node sees the disks of its peers in another light. */
static noinline_for_stack void judge_peers(struct drbd_device *dev, int d, u64 outdated)
{
	struct drbd_states *st = &dev->res->st;
	struct drbd_uuid_env env;
	unsigned int c;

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

/* Makes one change of it, in which nothing else can come in between. */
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
	/* Else each of them would ask for another resync, for ever. */
	if (!drbd_repl_is_verify(over->repl))
		dev->settled &= ~drbd_node_mask(pd->conn->node_id);
	sp = state_of(pd);
	d = drbd_states_dev(st, dev->volume);
	sp->new.resync_active = false;
	sp->new.repl = result.repl;
	sp->new.disk = result.peer_disk;
	/* The P_STATE that reports the end is not looked at by anything else. */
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
	/* What a target reports is a fact, even if one more voter costs the quorum. */
	if (!over->target)
		chg.flags |= DRBD_CHG_HARD;
	rv = drbd_change_end(&chg);
	if (rv < DRBD_SS_SUCCESS)
		drbd_err(pd, "the end of a resync is refused: %s (%d)\n", drbd_rv_text(rv), rv);
	return rv >= DRBD_SS_SUCCESS;
}

/* Locked. There are writes that the node may miss, or does. */
static bool waits(struct drbd_peer_device *pd)
{
	return drbd_flush_pending(&pd->dev->res->flush) ||
	       (!pd->resync.progress.failed && drbd_volume_out_of_sync(pd->dev, pd->conn->node_id));
}

/* The UUIDs have to be on disk before anybody is told. */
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

/* The handshake tells that it is a split brain. */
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

/**
 * drbd_resync_target_over() - nothing is out of sync any more, or all that is has failed
 * @pd: from which peer, of which volume
 *
 * Does nothing if this is not the moment; the next turn tries again.
 *
 * Context: the work of the resync, with a reference to the disk.
 */
void drbd_resync_target_over(struct drbd_peer_device *pd)
{
	struct drbd_device *dev = pd->dev;
	struct drbd_resync_over over;
	struct found found = {};

	/* By the time that it answers the ping, the source has heard of it, and has told others. */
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

/**
 * drbd_resync_source_over() - the target has reported the end
 * @pd: which target, of which volume
 *
 * Context: the receiver, which takes nothing meanwhile, or the work of the resync.
 *
 * Return: 0, or a negative errno for the reason to drop the connection.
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

/**
 * drbd_verify_over() - there is nothing left to compare
 * @pd: with which peer, of which volume
 *
 * Context: may sleep.
 *
 * Return: whether that ended the verify.
 */
bool drbd_verify_over(struct drbd_peer_device *pd)
{
	struct drbd_resync_over over;

	return change(pd, 0, &over);
}

/* The node that compares has come to its end, which may be anywhere. */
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

/**
 * drbd_resync_learned() - does the state of a peer say that the resync is over?
 * @pd: which peer, of which volume
 * @before: connection or replication state that it told before
 * @state: its state
 * @err: gets 0, or a negative errno for the reason to drop the connection
 *
 * Context: the receiver.
 *
 * Return: true if it does: nothing else follows from this state.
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
