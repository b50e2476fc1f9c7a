// SPDX-License-Identifier: GPL-2.0-only
/*
 * The end of a resync, and what must precede it
 *
 * When the target finds no more bits set, it adopts the source's data
 * generation. It then sends its UUIDs followed by its state, from which the
 * source learns that the resync is over.
 */

#include <linux/blkdev.h>
#include <linux/completion.h>
#include <linux/sizes.h>

#include "../io/io.h"
#include "../meta/meta.h"
#include "../meta/uuid_rules.h"
#include "../net/net.h"
#include "../proto/names.h"
#include "../proto/packet_table.h"
#include "../state/log.h"
#include "../state/vector_rules.h"
#include "exchange_rules.h"
#include "resync.h"
#include "resync_rules.h"

/*
 * Once all volumes are reconciled, take over the source's dagtag of the lost
 * Primary. Otherwise a survivor with fewer writes could become our source.
 * A volume with @failed blocks is not reconciled until a later resync from the
 * same peer succeeds.
 */
static void drbd_reconcile_finished(struct drbd_peer_device *pd, bool failed)
{
	struct drbd_connection *conn = pd->conn;
	struct drbd_connection *lost;
	struct drbd_states *st = &conn->res->st;
	int c = drbd_states_conn(st, conn->reconcile.lost);
	struct drbd_peer_device *other;
	unsigned long i;

	lockdep_assert_held(&pd->dev->res->st.lock);

	if (!pd->catches_up || failed)
		return;
	pd->catches_up = false;
	xa_for_each(&conn->peer_devices, i, other) {
		if (other->catches_up)
			return;
	}
	lost = xa_load(&conn->res->connections, conn->reconcile.lost);
	if (lost && c >= 0 && st->s.conn[c].old.cstate != DRBD_C_CONNECTED)
		lost->in.dagtag.last = conn->reconcile.dagtag;
}

static noinline_for_stack bool drbd_source_lags(struct drbd_peer_device *pd)
{
	struct drbd_uuid_env env;

	lockdep_assert_held(&pd->dev->res->st.lock);

	drbd_volume_uuid_env(pd->dev, &env);
	return drbd_uuid_peer_lags(&env, pd->conn->node_id);
}

/*
 * Did the source last report a Primary neighbor that we do not see as Primary?
 * After a demotion, no flush round covers the last writes, and P_OUT_OF_SYNC
 * for them may be on its way. The source's next report follows those.
 */
static noinline_for_stack bool
drbd_source_report_stale(struct drbd_peer_device *pd)
{
	struct drbd_uuid_env env;

	if (!pd->uuids_valid || pd->uuids.flags & DRBD_UUID_FLAG_STABLE)
		return false;
	drbd_volume_uuid_env(pd->dev, &env);
	return env.peer[pd->conn->node_id].role != DRBD_ROLE_PRIMARY &&
	       pd->uuids.node_mask & ~drbd_uuid_authoritative(&env) &
	       ~drbd_node_mask(pd->dev->res->node_id);
}

/*
 * An earlier stable resync from another source may still count, but only for
 * its generation: a Primary may have started a later one because it lost us.
 */
static bool drbd_resync_is_stable(struct drbd_peer_device *pd)
{
	struct drbd_device *dev = pd->dev;
	u64 good = ~drbd_io_state(dev)->stale & ~drbd_node_mask(pd->conn->node_id);

	/* Old data and only some writes of the Primary are not consistent. */
	if (good && drbd_source_lags(pd))
		return false;
	if (!pd->resync.unstable && !drbd_source_report_stale(pd))
		return true;
	return dev->resync_stable &&
	       drbd_uuid_equal(dev->uuids.current_uuid, pd->uuids.current_uuid);
}

/*
 * A Primary source reports that it is stable even if it gets the writes of
 * another Primary. While we are weak, we miss those, and must not adopt the UUID
 * under which they are made. After the loss of a peer, it takes the empty
 * transaction to know whether we are weak.
 */
static bool drbd_other_primary_missed(struct drbd_peer_device *pd)
{
	struct drbd_resource *res = pd->dev->res;

	if (pd->state.role != DRBD_ROLE_PRIMARY)
		return false;
	return res->st.s.weak ||
	       (drbd_multi_primary(res) &&
		(res->cluster.empty_due || res->cluster.empty_running));
}

/* Are there writes that we still lack, or may lack? */
static bool drbd_resync_writes_missing(struct drbd_peer_device *pd)
{
	if (drbd_flush_pending(&pd->dev->flush))
		return true;
	if (pd->resync.progress.failed)
		return false;
	return drbd_volume_out_of_sync(pd->dev, pd->conn->node_id) ||
	       drbd_other_primary_missed(pd);
}

static bool drbd_resync_compute_result(struct drbd_peer_device *pd,
				       struct drbd_resync_finish_input *input,
				       struct drbd_resync_result *result)
{
	struct drbd_device *dev = pd->dev;
	struct drbd_states *st = &dev->res->st;
	struct drbd_resync *r = &pd->resync;
	const struct drbd_state_pd *sp = drbd_pd_state(pd);
	int d = drbd_states_dev(st, dev->volume);

	lockdep_assert_held(&pd->dev->res->st.lock);

	if (!sp || d < 0 || !pd->conn->out.up)
		return false;
	*input = (struct drbd_resync_finish_input) {
		.target = drbd_repl_is_target(sp->old.repl),
		.repl = sp->old.repl,
		.disk = st->s.dev[d].old.disk,
		.peer_disk = sp->old.disk,
		.failed = r->progress.failed,
		.stable = drbd_resync_is_stable(pd),
		.source_crashed = r->crashed_source,
		.source_lags = drbd_source_lags(pd) || st->s.weak,
		.has_uuids = pd->uuids_valid,
		.protocol = pd->conn->link.version,
		.flushing = drbd_resync_writes_missing(pd),
		.primary = st->s.old.role == DRBD_ROLE_PRIMARY,
	};
	/* The target's last P_STATE counts: it may have had other sources. */
	if (!input->target && !drbd_repl_is_verify(input->repl))
		input->peer_disk = pd->state.disk;
	/* distrust_peer() no longer applies once we have the source's UUID. */
	if (input->target && !input->primary &&
	    input->peer_disk == DRBD_D_CONSISTENT &&
	    pd->state.disk == DRBD_D_UP_TO_DATE)
		input->peer_disk = DRBD_D_UP_TO_DATE;
	drbd_resync_finish(input, result);
	return !(result->flags & DRBD_FINISH_IGNORE);
}

/* Node masks that result from adopting the source's UUIDs */
struct drbd_resync_findings {
	u64 outdated;	/* they are behind our new current UUID */
	u64 split;	/* we have a split brain with them */
};

/*
 * A Primary may end its resync with a UUID of its own, which is still on its
 * way to the source. Record that, so that it can revert if it never arrives.
 */
static void drbd_resync_keep_unconfirmed(struct drbd_device *dev,
					 const struct drbd_uuid_env *env)
{
	struct drbd_uuids *ids = &dev->uuids;
	int n;

	if (!drbd_uuid_equal(ids->current_uuid, dev->exposed.unused))
		return;
	for (n = 0; n < DRBD_NODES; n++) {
		const struct drbd_uuid_peer *peer = &env->peer[n];

		if (peer->disk == DRBD_D_UP_TO_DATE && peer->proto >= 124 &&
		    peer->uuids && !ids->slots[n].uuid)
			ids->slots[n].confirmed = peer->uuids->advanced_from;
	}
}

/*
 * May the source have the last UUID of a lost Primary that is fencing us? That
 * one does not know that we have missed it, and will not fence us again. The
 * source may have set a bitmap UUID for us since, for the sake of this resync.
 */
static bool drbd_source_follows_fencer(struct drbd_peer_device *pd)
{
	const struct drbd_state_vector *s = &pd->dev->res->st.s;
	unsigned int c;

	for (c = 0; c < s->nconn; c++) {
		if (drbd_state_may_fence_us(s, c))
			return !pd->uuids.bitmap[s->node_id] ||
			       drbd_uuid_equal(pd->uuids.current_uuid,
					       pd->untracked_uuid);
	}
	return false;
}

/*
 * Mask of the slots that lack changes since @start, our UUID when the resync
 * began. A node that got its last block in an earlier generation has all of
 * those marked.
 */
static u64 drbd_slots_partial_since(struct drbd_device *dev, u64 start)
{
	u64 partial = drbd_bm_partial_nodes(dev);
	int n;

	/* Another source may have brought a later one meanwhile. */
	if (!drbd_uuid_equal(start, dev->uuids.current_uuid))
		return partial;
	for (n = 0; n < DRBD_NODES; n++) {
		u64 delivered = dev->uuids.slots[n].delivered;

		if (delivered && !drbd_uuid_equal(delivered, start))
			partial &= ~drbd_node_mask(n);
	}
	return partial;
}

/*
 * An absent disk can differ from our source in the last writes of a lost
 * Primary, and the source's bits for those may be gone before the two meet. So
 * ours are no reason for a resync, but only a recheck may clear them. The same
 * goes for those that stay for an UpToDate peer: no dagtag accounts for them.
 */
static void drbd_mark_leftovers(struct drbd_device *dev, u64 obsolete)
{
	struct drbd_states *st = &dev->res->st;
	int node, slot, d = drbd_states_dev(st, dev->volume);
	unsigned long nodes =
		(obsolete & drbd_absent_disks(dev, DRBD_D_INCONSISTENT)) |
		(~obsolete & ~drbd_state_stale_peers(&st->s, d));

	scoped_guard(spinlock, &dev->bm_lock) {
		for_each_set_bit(node, &nodes, DRBD_NODES) {
			slot = dev->uuids.slots[node].bitmap_index;
			if (drbd_bm_weight(&dev->bm, slot))
				dev->bm.recheck_only |= drbd_bm_slot_mask(slot);
		}
	}
	drbd_bm_mark_obsolete(dev, obsolete);
}

/*
 * Mask of the nodes whose bits are cheap to recheck. The source's report on the
 * last extent, or on a busy one, can be too late for &drbd_device.unvouched.
 */
static u64 drbd_nodes_with_few_bits(struct drbd_device *dev)
{
	u64 few = SZ_2M >> dev->bm.layout.shift;
	u64 nodes = 0;
	int node;

	for (node = 0; node < DRBD_NODES; node++) {
		if (drbd_volume_out_of_sync(dev, node) <= few)
			nodes |= drbd_node_mask(node);
	}
	return nodes;
}

/*
 * A new disk may have adopted a UUID from another source after its handshake
 * with @pd. If @pd does not know it, it is no ancestor of the data from @pd.
 */
static void drbd_resync_drop_foreign_uuid(struct drbd_peer_device *pd)
{
	struct drbd_uuids *ids = &pd->dev->uuids;

	if (drbd_peer_is_unrelated(ids, &pd->uuids) &&
	    drbd_uuid_restart_initial_sync(ids))
		pd->resync.start_uuid = ids->current_uuid;
}

/*
 * The resync has replaced the last writes of a crashed Primary. With protocol A
 * or B, DRBD_UUID_FLAG_CRASHED_PRIMARY would still make us the source, even for
 * a disk that has completed writes which we lack.
 */
static void drbd_resync_forget_crash(struct drbd_device *dev)
{
	drbd_req_state(dev)->old.crashed_primary = false;
	dev->crash_owed = 0;
}

/*
 * DRBD_MDF_OVERWRITTEN dates from the start of a resync. It only stays if the
 * last source may lag too, and if no other Primary has taken over since.
 */
static void drbd_resync_settle_overwrite(struct drbd_peer_device *pd)
{
	struct drbd_device *dev = pd->dev;
	struct drbd_state_dev *sd = drbd_req_state(dev);

	if (pd->conn->conf.wire_protocol == DRBD_PROTOCOL_C ||
	    pd->resync.crashed_source ||
	    !drbd_uuid_equal(dev->uuids.current_uuid, pd->uuids.current_uuid))
		sd->md_flags &= ~DRBD_MDF_OVERWRITTEN;
	if (sd->md_flags & DRBD_MDF_OVERWRITTEN)
		drbd_resync_forget_crash(dev);
}

static void drbd_resync_adopt_uuids(struct drbd_peer_device *pd,
				    const struct drbd_resync_result *result,
				    struct drbd_resync_findings *found)
{
	struct drbd_device *dev = pd->dev;
	u64 partial = drbd_slots_partial_since(dev, pd->resync.start_uuid);
	u64 old = dev->uuids.current_uuid;
	struct drbd_uuid_env env;
	int n;

	lockdep_assert_held(&pd->dev->res->st.lock);

	drbd_volume_uuid_env(dev, &env);
	dev->md_dirty = true;
	dev->synced &= ~drbd_node_mask(pd->conn->node_id);
	dev->uncompared = ~drbd_node_mask(pd->conn->node_id);
	dev->stable_source = pd->uuids.flags & DRBD_UUID_FLAG_STABLE ?
			     drbd_node_mask(pd->conn->node_id) : 0;
	drbd_resync_settle_overwrite(pd);
	/* An outdate command and unacked writes concern the old generation. */
	if (!drbd_uuid_equal(dev->uuids.current_uuid, pd->uuids.current_uuid)) {
		dev->outdated &= drbd_source_follows_fencer(pd);
		dev->orphaned = 0;
		drbd_resync_forget_crash(dev);
	}
	found->outdated = drbd_uuid_resync_finished(&dev->uuids, &env,
						    pd->conn->node_id,
						    pd->resync.start_uuid,
						    dev->res->dagtag.now);
	drbd_resync_keep_unconfirmed(dev, &env);
	drbd_req_repeat_held(dev);
	/* If a new UUID arrives before the state change, this is repeated. */
	pd->resync.start_uuid = dev->uuids.current_uuid;
	/* A slot may have lost bits while it had no UUID yet. */
	for (n = 0; n < DRBD_NODES; n++) {
		if (dev->uuids.slots[n].uuid &&
		    drbd_uuid_equal(dev->partial[n], old))
			partial |= drbd_node_mask(n);
		/* Its disk could be back at our old UUID by a rollback. */
		if (partial & drbd_node_mask(n) &&
		    drbd_uuid_equal(dev->uuids.slots[n].fallback, old))
			dev->uuids.slots[n].fallback = 0;
	}
	drbd_bm_mark_partial_nodes(dev, partial);
	found->split = drbd_uuid_split_sources(&dev->uuids, &env);
	env.unvouched |= drbd_nodes_with_few_bits(dev);
	if (result->disk == DRBD_D_UP_TO_DATE &&
	    !(result->flags & DRBD_FINISH_INHERIT))
		drbd_mark_leftovers(dev, drbd_uuid_obsolete(&dev->uuids, &env));
}

/* May this source have writes that others of its generation lack? */
bool drbd_source_has_last_writes(struct drbd_peer_device *pd)
{
	return pd->resync.crashed_source || drbd_yields_to_mirror(pd) ||
	       (pd->state.role == DRBD_ROLE_PRIMARY && !pd->state.quorum);
}

/*
 * May a paused source have data that our finished resync did not bring: a later
 * generation, or the last writes of a Primary? All nodes must resync from such
 * a source, unless it is a sync target itself, possibly of this node.
 */
static bool drbd_source_has_more(struct drbd_peer_device *pd)
{
	u64 own = pd->dev->uuids.current_uuid;

	return drbd_pd_state(pd)->new.disk > DRBD_D_INCONSISTENT &&
	       (drbd_source_has_last_writes(pd) ||
		(!drbd_uuid_equal(pd->uuids.current_uuid, own) &&
		 drbd_peer_has_uuid(&pd->uuids, own)));
}

/*
 * A resync from an older generation would undo newer writes, and leave the
 * newer UUID in the history of the older data.
 */
bool drbd_source_is_older(struct drbd_peer_device *pd)
{
	const struct drbd_uuids *ids = &pd->dev->uuids;

	return !drbd_peer_has_uuid(&pd->uuids, ids->current_uuid) &&
	       drbd_uuid_known(ids, pd->uuids.current_uuid);
}

/*
 * A source sends no P_STATE at the end. Reset its last reported state, or the
 * next resync would assume that the source has already started.
 */
static void drbd_resync_forget_source(struct drbd_peer_device *pd)
{
	if (drbd_repl_is_source(pd->last_conn))
		pd->last_conn = DRBD_R_ESTABLISHED;
}

/*
 * Is a paused source Inconsistent, and of the generation just adopted? It has
 * nothing to add, but would keep this disk Inconsistent. And its own source may
 * in turn be waiting for this node.
 */
static bool drbd_source_is_redundant(struct drbd_peer_device *pd)
{
	return drbd_pd_state(pd)->new.disk == DRBD_D_INCONSISTENT &&
	       drbd_uuid_equal(pd->uuids.current_uuid,
			       pd->dev->uuids.current_uuid);
}

static void drbd_resync_end_paused(struct drbd_device *dev, int d, u32 flags)
{
	struct drbd_states *st = &dev->res->st;
	unsigned int c;

	lockdep_assert_held(&dev->res->st.lock);

	for (c = 0; c < st->s.nconn; c++) {
		struct drbd_state_pd *sp = drbd_state_pd(&st->s, d, c);
		struct drbd_peer_device *pd =
			drbd_device_peer(dev, st->s.conn[c].node_id);

		if (!pd || sp->new.repl != DRBD_R_PAUSED_SYNC_T)
			continue;
		if ((flags & DRBD_FINISH_TAKE_UUIDS &&
		     (drbd_source_is_older(pd) ||
		      drbd_source_is_redundant(pd))) ||
		    (flags & DRBD_FINISH_END_PAUSED &&
		     !drbd_source_has_more(pd))) {
			sp->new.repl = DRBD_R_ESTABLISHED;
			drbd_resync_forget_source(pd);
		}
	}
}

/*
 * Record where the finished resync has got its data from; @last_writes: it
 * includes those of a crashed Primary. A remote disk only stands in for the
 * mirror from now on: until here, it could have finished from a neighbor that
 * lags.
 */
static void drbd_resync_inherit(struct drbd_peer_device *pd, bool last_writes)
{
	bool async = pd->conn->conf.wire_protocol != DRBD_PROTOCOL_C;
	bool lags = pd->uuids.flags & DRBD_UUID_FLAG_MAY_LAG;
	struct drbd_state_dev *sd = drbd_req_state(pd->dev);

	if (last_writes && !lags) {
		pd->dev->crash_owed = ~drbd_node_mask(pd->conn->node_id);
		if (async)
			sd->md_flags |= DRBD_MDF_SYNC_MIRROR;
	} else if (lags || (!pd->resync.crashed_source &&
			    sd->md_flags & DRBD_MDF_REMOTE_COPY)) {
		pd->dev->crash_owed = 0;
		sd->md_flags &= ~DRBD_MDF_SYNC_MIRROR;
	}
	if (async || lags)
		sd->md_flags |= DRBD_MDF_REMOTE_COPY;
	else
		sd->md_flags &= ~DRBD_MDF_REMOTE_COPY;
}

/* Reassess the peers' disk states against our new data generation. */
static noinline_for_stack void
drbd_resync_reassess_peers(struct drbd_device *dev, int d, u64 outdated)
{
	struct drbd_states *st = &dev->res->st;
	struct drbd_uuid_env env;
	unsigned int c;

	lockdep_assert_held(&dev->res->st.lock);

	drbd_volume_uuid_env(dev, &env);
	for (c = 0; c < st->s.nconn; c++) {
		struct drbd_state_pd *sp = drbd_state_pd(&st->s, d, c);
		int node = st->s.conn[c].node_id;
		struct drbd_peer_device *pd = drbd_device_peer(dev, node);

		/*
		 * An UpToDate disk may have adopted our UUID since its last
		 * report. It must get our writes, also after a later promotion.
		 */
		if (sp->new.disk == DRBD_D_UP_TO_DATE)
			continue;
		/* This change may end a paused resync. */
		env.peer[node].repl = sp->new.repl;
		if (outdated & drbd_node_mask(node) &&
		    sp->new.disk > DRBD_D_OUTDATED)
			sp->new.disk = DRBD_D_OUTDATED;
		else if (pd && drbd_uuid_peer_is_current(&dev->uuids,
							 st->s.dev[d].new.disk,
							 &env.peer[node],
							 pd->state.disk))
			sp->new.disk = DRBD_D_UP_TO_DATE;
	}
}

static void drbd_resync_log_end(struct drbd_peer_device *pd,
				const struct drbd_resync_finish_input *input)
{
	struct drbd_resync *r = &pd->resync;
	u64 now = drbd_resync_now_ms();
	unsigned int shift = pd->dev->bm.layout.shift ?: DRBD_BM_SHIFT_MIN;

	drbd_info(pd, "resync done as %s%s (total %llu ms; paused %llu ms; %llu KB)\n",
		  input->target ? "target" : "source",
		  input->target && !input->stable ? ", unstable" : "",
		  now - r->progress.start, r->progress.paused,
		  r->progress.total << (shift - 10));
	if (input->failed)
		drbd_err(pd, "%llu blocks failed\n", input->failed);
}

/* End the resync in a single state change. */
static bool
drbd_resync_finish_state_change(struct drbd_peer_device *pd, u64 outdated,
				struct drbd_resync_finish_input *input)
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
	/* P_OUT_OF_SYNC or a new UUID may have come during drbd_md_sync(). */
	if (!drbd_resync_compute_result(pd, input, &result) ||
	    (result.flags & DRBD_FINISH_TAKE_UUIDS &&
	     !drbd_uuid_equal(dev->uuids.current_uuid,
			      pd->uuids.current_uuid))) {
		drbd_change_cancel(&chg);
		return false;
	}
	pd->questions.n = 0;
	/* Our claim to newer data must not start yet another resync. */
	if (!drbd_repl_is_verify(input->repl))
		dev->settled &= ~drbd_node_mask(pd->conn->node_id);
	sp = drbd_pd_state(pd);
	d = drbd_states_dev(st, dev->volume);
	sp->new.resync_active = false;
	sp->new.repl = result.repl;
	sp->new.disk = result.peer_disk;
	/* The P_STATE that reports the end is not otherwise processed. */
	sp->new.resync_susp_peer = pd->state.aftr_isp || pd->state.user_isp;
	st->s.dev[d].new.disk = result.disk;
	if (input->target)
		drbd_resync_inherit(pd, result.flags & DRBD_FINISH_INHERIT);
	if (result.flags & DRBD_FINISH_CRASHED)
		st->s.dev[d].new.crashed_primary = true;
	if (input->target) {
		dev->sources |= drbd_node_mask(pd->conn->node_id);
		sp->new.reconcile_running = false;
		drbd_reconcile_finished(pd, input->failed);
		drbd_resync_forget_source(pd);
		/* The source drops this flag now, but does not report that. */
		if (result.disk == DRBD_D_UP_TO_DATE &&
		    result.peer_disk == DRBD_D_UP_TO_DATE)
			pd->uuids.flags &= ~DRBD_UUID_FLAG_CRASHED_PRIMARY;
	}
	if (input->target && !input->failed && input->stable)
		dev->resync_stable = true;
	if (result.flags & DRBD_FINISH_CLEAR_SLOT) {
		drbd_uuid_replace_slot(&dev->uuids, pd->conn->node_id, 0, 0);
		dev->md_dirty = true;
		/* An 8.4 target does not send the UUID that it has now. */
		if (drbd_conn_is_84(pd->conn))
			drbd_peer_uuids_advance(&pd->uuids,
						dev->uuids.current_uuid);
	}
	drbd_resync_end_paused(dev, d, result.flags);
	if (result.flags & DRBD_FINISH_TAKE_UUIDS)
		drbd_resync_reassess_peers(dev, d, outdated);
	/* The target has finished; this cannot be refused, even for quorum. */
	if (!input->target)
		chg.flags |= DRBD_CHG_HARD;
	rv = drbd_change_end(&chg);
	if (rv < DRBD_SS_SUCCESS)
		drbd_err(pd, "cannot finish the resync: %s (%d)\n",
			 drbd_rv_text(rv), rv);
	return rv >= DRBD_SS_SUCCESS;
}

/* Is any peer device of @dev in the replication state @repl? */
bool drbd_any_peer_in(struct drbd_device *dev, enum drbd_repl repl)
{
	struct drbd_states *st = &dev->res->st;
	int d = drbd_states_dev(st, dev->volume);
	unsigned int c;

	lockdep_assert_held(&st->lock);

	for (c = 0; d >= 0 && c < st->s.nconn; c++) {
		if (drbd_state_pd(&st->s, d, c)->old.repl == repl)
			return true;
	}
	return false;
}

/* Mask of the Primary peers that have not reported @uuid as their current one */
static u64 drbd_primaries_without_uuid(struct drbd_device *dev, u64 uuid)
{
	const struct drbd_state_vector *s = &dev->res->st.s;
	unsigned int c;
	u64 nodes = 0;

	lockdep_assert_held(&dev->res->st.lock);

	for (c = 0; c < s->nconn; c++) {
		int node = s->conn[c].node_id;
		struct drbd_peer_device *pd = drbd_device_peer(dev, node);

		if (pd && s->conn[c].old.peer_role == DRBD_ROLE_PRIMARY &&
		    !drbd_uuid_equal(pd->uuids.current_uuid, uuid))
			nodes |= drbd_node_mask(node);
	}
	return nodes;
}

/*
 * A Primary that has lost us starts a new generation, which can reach us by way
 * of the source @pd while our end of that connection is still open. We would
 * adopt it without its writes. So ping each Primary that may be in that
 * position: either it answers, or its loss keeps us from adopting the UUID.
 *
 * @uuid is set to the UUID of the source that this has checked. Returns false
 * if interrupted.
 */
static bool drbd_resync_ping_primaries(struct drbd_peer_device *pd, u64 *uuid)
{
	struct drbd_resource *res = pd->dev->res;
	struct drbd_connection *conn;
	bool done = true;
	u64 nodes;

	spin_lock_irq(&res->st.lock);
	*uuid = pd->uuids.current_uuid;
	nodes = drbd_primaries_without_uuid(pd->dev, *uuid);
	spin_unlock_irq(&res->st.lock);
	drbd_for_each_connection(res, conn) {
		if (nodes & drbd_node_mask(conn->node_id))
			done = done && drbd_ping_peer(conn);
	}
	return done;
}

/*
 * Adopt the source's UUIDs, and write them out before any peer is told. @checked
 * is the result of drbd_resync_ping_primaries().
 */
static bool drbd_resync_finish_prepare(struct drbd_peer_device *pd, u64 checked,
				       struct drbd_resync_findings *found)
{
	struct drbd_device *dev = pd->dev;
	struct drbd_states *st = &dev->res->st;
	struct drbd_resync_result result;
	struct drbd_resync_finish_input input;
	bool go;

	drbd_bitmap_write(dev);
	spin_lock_irq(&st->lock);
	/*
	 * A resync from another source that is about to start would keep the
	 * disk from becoming UpToDate, and then run alone. Once it is paused,
	 * it ends with ours.
	 */
	go = drbd_resync_compute_result(pd, &input, &result) &&
	     input.target && !drbd_any_peer_in(dev, DRBD_R_WF_BITMAP_T);
	if (!drbd_uuid_equal(pd->uuids.current_uuid, checked) &&
	    drbd_primaries_without_uuid(dev, pd->uuids.current_uuid))
		go = false;
	if (go && result.flags & DRBD_FINISH_TAKE_UUIDS) {
		drbd_resync_drop_foreign_uuid(pd);
		drbd_resync_adopt_uuids(pd, &result, found);
	}
	spin_unlock_irq(&st->lock);
	if (go)
		drbd_md_sync(dev);
	return go;
}

/*
 * Try to finish as target, when no bits are left or a block has failed. If that
 * is not possible yet, the next tick retries. Runs in the resync work, with a
 * disk reference.
 */
void drbd_resync_finish_target(struct drbd_peer_device *pd)
{
	struct drbd_device *dev = pd->dev;
	struct drbd_resync_finish_input input;
	struct drbd_resync_findings found = {};
	struct drbd_in_sync_range range;
	struct drbd_connection *conn;
	u64 checked;

	/* Only a hint: with writes in flight, it is sent after the end. */
	scoped_guard(spinlock_irq, &dev->res->st.lock) {
		if (drbd_in_sync_end(&pd->resync.walk, &range))
			drbd_in_sync_report(dev, pd->conn->node_id, &range);
	}
	flush_delayed_work(&dev->in_sync_work);
	/*
	 * The ping must not overtake queued acks: an 8.4 source that still has
	 * bits when our P_STATE arrives stays SyncSource.
	 */
	drbd_acks_send(pd->conn);
	if (drbd_uuids_frozen(dev) || !drbd_ping_peer(pd->conn) ||
	    !drbd_resync_ping_primaries(pd, &checked) || drbd_uuids_frozen(dev))
		return;
	/* A UUID rotation in between would only reach the peers' disks. */
	scoped_guard(mutex, &dev->generation) {
		if (!drbd_resync_finish_prepare(pd, checked, &found) ||
		    !drbd_resync_finish_state_change(pd, found.outdated,
						     &input))
			return;
	}
	drbd_resync_log_end(pd, &input);
	/* Reconnect, so that the handshake reports the split brain. */
	drbd_for_each_connection(dev->res, conn) {
		if (found.split & drbd_node_mask(conn->node_id))
			drbd_reconnect(conn, "UUIDs have diverged");
	}
	drbd_bitmap_write(dev);
	drbd_md_sync(dev);
	/* It may remove a snapshot with the only good copy of a block. */
	if (!input.failed)
		drbd_helper_call_async(dev->res, dev, pd->conn,
				       "after-resync-target");
}

/*
 * Finish as source, after the target has reported the end. Runs in the receiver
 * or the resync work. An error drops the connection.
 */
int drbd_resync_finish_source(struct drbd_peer_device *pd)
{
	struct drbd_device *dev = pd->dev;
	struct drbd_resync_finish_input input;

	flush_delayed_work(&dev->in_sync_work);
	do {
		if (wait_event_interruptible(dev->res->st.wait,
					     !drbd_uuids_frozen(dev)) ||
		    !drbd_drain_control(pd->conn))
			return -EINTR;
	} while (drbd_uuids_frozen(dev));
	if (!drbd_resync_finish_state_change(pd, 0, &input))
		return 0;
	drbd_resync_log_end(pd, &input);
	drbd_resync_write_bitmap(dev);
	drbd_md_sync(dev);
	/*
	 * Without a bitmap exchange, bits can be left. The target must know, or
	 * it tells third nodes that we are in sync.
	 */
	if (!drbd_conn_is_84(pd->conn) &&
	    drbd_volume_out_of_sync(dev, pd->conn->node_id))
		drbd_send_uuids(pd, 0);
	return 0;
}

/* End an online verify. Returns true if the state was changed. */
bool drbd_verify_finish(struct drbd_peer_device *pd)
{
	struct drbd_state_pd *sp;
	struct drbd_change chg;

	drbd_change_begin(&chg, &pd->dev->res->st,
			  DRBD_CHG_LOCAL_ONLY | DRBD_CHG_HARD);
	chg.cause = "resync-finished";
	sp = drbd_pd_state(pd);
	/* The peer may have ended it, and a resync may have begun since. */
	if (!sp || !pd->conn->out.up || !drbd_repl_is_verify(sp->old.repl)) {
		drbd_change_cancel(&chg);
		return false;
	}
	pd->questions.n = 0;
	sp->new.resync_active = false;
	sp->new.repl = DRBD_R_ESTABLISHED;
	/* The P_STATE that reports the end is not otherwise processed. */
	sp->new.resync_susp_peer = pd->state.aftr_isp || pd->state.user_isp;
	return drbd_change_end(&chg) >= DRBD_SS_SUCCESS;
}

/*
 * The verify source has finished, which it may do at any position. If it has
 * lost its disk instead, the state change for that aborts the verify.
 */
static bool drbd_verify_peer_ended(struct drbd_peer_device *pd, u8 before,
				   const struct drbd_wire_state *state)
{
	bool ended;

	spin_lock_irq(&pd->dev->res->st.lock);
	ended = drbd_pd_repl(pd) == DRBD_R_VERIFY_T &&
		state->conn == DRBD_R_ESTABLISHED &&
		state->disk >= DRBD_D_INCONSISTENT &&
		(before == DRBD_R_VERIFY_S || pd->resync.verify.running);
	spin_unlock_irq(&pd->dev->res->st.lock);
	if (!ended || !drbd_verify_finish(pd))
		return false;
	drbd_resync_queue_task(pd, DRBD_RESYNC_VERIFIED);
	return true;
}

/*
 * The target has ended the resync before we started it. What it sends next
 * assumes Established, so don't wait for the before-resync-source helper.
 */
static void drbd_resync_start_ended(struct drbd_peer_device *pd)
{
	struct drbd_change chg;

	drbd_change_begin(&chg, &pd->dev->res->st, DRBD_CHG_LOCAL_ONLY);
	chg.cause = "start-resync";
	if (drbd_pd_repl(pd) == DRBD_R_WF_BITMAP_S)
		drbd_pd_state(pd)->new.repl = DRBD_R_SYNC_SOURCE;
	drbd_change_end(&chg);
}

/*
 * Does the peer's new @state, following the replication state @before, report
 * the end of a resync? If so, it is handled here and needs no further
 * processing, and @err is set if the connection must be dropped.
 */
bool drbd_resync_peer_reports_end(struct drbd_peer_device *pd, u8 before,
				  const struct drbd_wire_state *state, int *err)
{
	struct drbd_states *st = &pd->dev->res->st;
	enum drbd_target_report event = DRBD_REPORT_NONE;
	const struct drbd_resync *r = &pd->resync;
	struct drbd_state_pd *sp;

	*err = 0;
	if (drbd_verify_peer_ended(pd, before, state))
		return true;
	if (drbd_conn_is_84(pd->conn)) {
		/* Unless this fails, the state still has to be applied. */
		*err = drbd_resync_reported_84(pd);
		return *err;
	}
	spin_lock_irq(&st->lock);
	sp = drbd_pd_state(pd);
	if (sp &&
	    (before == DRBD_R_STARTING_SYNC_T || before == DRBD_R_WF_BITMAP_T ||
	     drbd_repl_is_target(before)))
		event = drbd_resync_target_reported(sp->old.repl, sp->old.disk,
						    state->conn,
						    r->start_direct &&
						    !r->start_target);
	/* Note a lost disk at once: the writes that follow must set bits. */
	if (event == DRBD_REPORT_FINISH_LATER &&
	    state->disk < DRBD_D_INCONSISTENT)
		event = DRBD_REPORT_NONE;
	if (event == DRBD_REPORT_FINISH_LATER && r->rx_done)
		event = DRBD_REPORT_FINISH;
	if (event == DRBD_REPORT_FINISH_LATER ||
	    event == DRBD_REPORT_SKIP_START)
		pd->resync.end_seen = true;
	if (event == DRBD_REPORT_FINISH || event == DRBD_REPORT_FINISH_LATER)
		sp->finished = true;
	if (r->start_direct)
		drbd_resync_kick(pd, 0);
	spin_unlock_irq(&st->lock);
	if (event == DRBD_REPORT_FINISH) {
		drbd_resync_start_ended(pd);
		*err = drbd_resync_finish_source(pd);
	}
	return event == DRBD_REPORT_FINISH || event == DRBD_REPORT_FINISH_LATER;
}

/*
 * P_FLUSH_REQUESTS
 *
 * Before a target finishes a resync, it must have learned of all writes that it
 * missed. It asks each Primary to flush its peer acks, and waits until every
 * peer concerned has confirmed that it has passed on the resulting
 * P_OUT_OF_SYNC.
 *
 * The packets cover the whole resource. Each volume waits separately, though,
 * as a peer that no longer matters for one may still be the source of another.
 */

#define FLUSH_UNSENT	U64_MAX

/*
 * A @source that has lost @primary gets no more P_FLUSH_FORWARD, so a resync
 * from it must not wait for P_FLUSH_REQUESTS_ACK. We normally learn that from
 * the weak nodes in the Primary's new UUID, but there is none if @source has
 * the only UpToDate disk.
 */
static void drbd_flush_skip_source(struct drbd_device *dev, int source,
				   int primary)
{
	struct drbd_peer_device *other = drbd_device_peer(dev, primary);
	struct drbd_peer_device *pd = drbd_device_peer(dev, source);
	u64 node = drbd_node_mask(source);
	enum drbd_repl repl;

	if (!pd || !(pd->lost_primaries & drbd_node_mask(primary)))
		return;
	repl = drbd_pd_repl(pd);
	if (!drbd_repl_is_target(repl) && repl != DRBD_R_WF_BITMAP_T)
		return;
	if (!other || ~drbd_io_state(dev)->stale & ~node)
		return;
	other->uuids.node_mask |= node;
	dev->flush.pending[primary] &= ~node;
}

/* Mask of the peers to which Primary @e->node_id sends no P_FLUSH_FORWARD */
static u64 drbd_flush_unreachable_peers(struct drbd_device *dev,
					const struct drbd_effect *e)
{
	struct drbd_uuid_env env;

	drbd_volume_uuid_env(dev, &env);
	return drbd_uuid_unreached_peers(&env, e->node_id);
}

static void drbd_flush_node_lost(struct drbd_resource *res, int node)
{
	struct drbd_device *dev;
	unsigned long v;

	xa_for_each(&res->devices, v, dev)
		drbd_flush_lost(&dev->flush, node, true);
}

void drbd_flush_effect(struct drbd_resource *res, const struct drbd_effect *e)
{
	struct drbd_device *dev = NULL;

	lockdep_assert_held(&res->st.lock);

	if (e->volume != DRBD_NO_VOLUME)
		dev = xa_load(&res->devices, e->volume);
	else if (e->kind == DRBD_DO_CANCEL_FLUSH_WAIT)
		drbd_flush_node_lost(res, e->node_id);
	if (!dev)
		return;

	switch (e->kind) {
	case DRBD_DO_FLUSH_ROUND:
		dev->flush.sequence = FLUSH_UNSENT;
		break;
	case DRBD_DO_EXPECT_FLUSH:
		/* The Primary's list of weak nodes may predate the loss. */
		if (hweight64(e->arg) == 1)
			drbd_flush_skip_source(dev, __ffs64(e->arg),
					       e->node_id);
		dev->flush.pending[e->node_id] |=
			e->arg & ~drbd_flush_unreachable_peers(dev, e);
		break;
	case DRBD_DO_CANCEL_FLUSH_WAIT:
		drbd_flush_lost(&dev->flush, e->node_id, false);
		break;
	default:
		break;
	}
}

/*
 * The peer reports the Primaries in @primaries as its neighbors. If the last
 * round left it out as unreachable, start another one and return true.
 */
bool drbd_flush_peer_reached(struct drbd_peer_device *pd,
			     const struct drbd_uuid_env *env,
			     unsigned long primaries)
{
	struct drbd_resource *res = pd->dev->res;
	const struct drbd_uuid_peer *peer = &env->peer[pd->conn->node_id];
	u64 node = drbd_node_mask(pd->conn->node_id);
	bool again = false;
	int n;

	lockdep_assert_held(&res->st.lock);

	if (!drbd_repl_is_target(peer->repl) ||
	    peer->disk != DRBD_D_UP_TO_DATE || peer->proto < DRBD_PROTO_FLUSH ||
	    !drbd_pd_state(pd)->old.peer_replication)
		return false;
	for_each_set_bit(n, &primaries, DRBD_NODES) {
		if (env->peer[n].role != DRBD_ROLE_PRIMARY ||
		    env->peer[n].proto < DRBD_PROTO_FLUSH ||
		    !(drbd_uuid_unreached_peers(env, n) & node))
			continue;
		pd->dev->flush.pending[n] |= node;
		again = true;
	}
	if (!again || pd->dev->flush.sequence == FLUSH_UNSENT)
		return false;
	pd->dev->flush.sequence = ++res->flush_sequence;
	return true;
}

/*
 * The peer reports @disk. If it leaves Outdated while it is stable, it was weak,
 * and has seen the Primary's demotion before us. A round that starts before we
 * do must not wait for it, as it gets no P_FLUSH_FORWARD.
 */
void drbd_flush_note_peer_disk(struct drbd_peer_device *pd, enum drbd_disk disk)
{
	struct drbd_peer_device *other;
	int node;

	lockdep_assert_held(&pd->dev->res->st.lock);

	if (pd->state.disk != DRBD_D_OUTDATED || disk != DRBD_D_UP_TO_DATE ||
	    pd->state.role != DRBD_ROLE_SECONDARY ||
	    !(pd->uuids.flags & DRBD_UUID_FLAG_STABLE))
		return;
	for (node = 0; node < DRBD_NODES; node++) {
		other = drbd_device_peer(pd->dev, node);
		if (other && other->state.role == DRBD_ROLE_PRIMARY)
			other->uuids.node_mask |= drbd_node_mask(pd->conn->node_id);
	}
}

/* @pd has lost @primary and accounted for its writes. */
void drbd_flush_source_lost_primary(struct drbd_peer_device *pd, int primary)
{
	guard(spinlock_irq)(&pd->dev->res->st.lock);
	pd->lost_primaries |= drbd_node_mask(primary);
	drbd_flush_skip_source(pd->dev, pd->conn->node_id, primary);
	/* The UUIDs of a Primary do not tell when it has reconnected. */
	if (pd->state.role == DRBD_ROLE_PRIMARY)
		pd->lost_primaries = 0;
}

static bool drbd_flush_awaited(struct drbd_resource *res, int primary)
{
	struct drbd_device *dev;
	unsigned long v;

	xa_for_each(&res->devices, v, dev) {
		if (dev->flush.pending[primary])
			return true;
	}
	return false;
}

/* Send P_FLUSH_REQUESTS for all rounds that have a number. */
void drbd_flush_send(struct drbd_resource *res)
{
	struct drbd_connection *conn;
	union drbd_wire_body body = {};
	bool ask;
	int c;

	drbd_for_each_connection(res, conn) {
		spin_lock_irq(&res->st.lock);
		c = drbd_states_conn(&res->st, conn->node_id);
		ask = c >= 0 && conn->out.up &&
		      conn->link.version >= DRBD_PROTO_FLUSH &&
		      res->st.s.conn[c].old.cstate == DRBD_C_CONNECTED &&
		      drbd_flush_awaited(res, conn->node_id);
		body.flush.flush_sequence = res->flush_sequence;
		spin_unlock_irq(&res->st.lock);
		if (ask)
			drbd_send_packet(conn, DRBD_P_FLUSH_REQUESTS,
					 DRBD_NO_VOLUME, &body, NULL, 0);
	}
}

/*
 * Send the round that a state change has begun. An answer also covers the
 * rounds with lower numbers. So this one only gets its number now, or the packet
 * for another could cover it ahead of its P_ENABLE_REPLICATION.
 */
void drbd_flush_send_round(struct drbd_device *dev)
{
	scoped_guard(spinlock_irq, &dev->res->st.lock)
		dev->flush.sequence = ++dev->res->flush_sequence;
	drbd_flush_send(dev->res);
}

/* Handle P_FLUSH_REQUESTS or P_FLUSH_REQUESTS_ACK. */
int drbd_got_flush_packet(struct drbd_connection *conn,
			  struct drbd_peer_device *pd, struct drbd_packet *p)
{
	const struct drbd_wire_flush *flush = &p->body.flush;
	struct drbd_resource *res = conn->res;
	struct drbd_connection *other;
	struct drbd_device *dev;
	unsigned long c, v;

	guard(spinlock_irq)(&res->st.lock);
	if (p->kind->number == DRBD_P_FLUSH_REQUESTS) {
		drbd_flush_got_request(conn, flush->flush_sequence);
		return 0;
	}
	guard(rcu)();
	xa_for_each(&res->devices, v, dev) {
		drbd_flush_ack(&dev->flush, flush->flush_sequence,
			       flush->node_id, conn->node_id);
		if (drbd_flush_pending(&dev->flush))
			continue;
		xa_for_each(&res->connections, c, other) {
			pd = xa_load(&other->peer_devices, v);
			if (pd)
				drbd_rs_schedule_if_idle(pd);
		}
	}
	return 0;
}

void drbd_flush_down(struct drbd_connection *conn)
{
	struct drbd_resource *res = conn->res;

	lockdep_assert_held(&conn->res->st.lock);

	drbd_flush_node_lost(res, conn->node_id);
	drbd_flush_peer_lost(&res->flush_rounds, conn->node_id);
	conn->flush.ack.due = 0;
	conn->flush.forward.due = 0;
	conn->flush.joined = false;
}
