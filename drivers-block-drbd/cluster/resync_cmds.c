// SPDX-License-Identifier: GPL-2.0-only
/*
 * Commands that start and pause resyncs
 *
 * Starting a resync with a connected peer is a cluster-wide state change.
 * Otherwise, invalidation prepares a full resync for the next connect.
 * Starting an online verify is a cluster-wide state change too.
 */

#include <linux/random.h>

#include "../io/io.h"
#include "../meta/meta.h"
#include "../net/net.h"
#include "../resync/resync.h"
#include "../resync/resync_rules.h"
#include "../state/vector_rules.h"
#include "cluster.h"

struct repl_change {
	struct drbd_peer_device *pd;
	enum drbd_repl repl;
};

static void drbd_repl_modify(struct drbd_resource *res,
			     struct drbd_local_change *own, bool apply)
{
	const struct repl_change *to = own->arg;
	struct drbd_state_pd *sp = drbd_pd_state(to->pd);

	if (sp)
		sp->new.repl = to->repl;
}

static bool drbd_peer_has_disk(struct drbd_peer_device *pd)
{
	struct drbd_state_pd *sp;

	guard(spinlock_irq)(&pd->dev->res->st.lock);
	sp = drbd_pd_state(pd);
	return sp && sp->old.disk > DRBD_D_FAILED;
}

/*
 * Is the peer's disk older than our Inconsistent one? A resync from it would
 * undo writes, but leave their UUID in the history of the older generation.
 * For a better disk, see drbd_resync_refuse_older_source().
 */
static bool drbd_source_is_stale(struct drbd_peer_device *pd)
{
	guard(spinlock_irq)(&pd->dev->res->st.lock);
	return pd->uuids_valid && !drbd_conn_is_84(pd->conn) &&
	       drbd_req_disk(pd->dev) == DRBD_D_INCONSISTENT &&
	       drbd_source_is_older(pd);
}

static bool drbd_resync_is_starting(struct drbd_peer_device *pd)
{
	enum drbd_repl repl = drbd_peer_repl(pd);

	return repl == DRBD_R_STARTING_SYNC_S || repl == DRBD_R_STARTING_SYNC_T;
}

/* Start a resync as @target or source, of @all blocks or the marked ones. */
static int drbd_invalidate_start_resync(struct drbd_cmd *cmd,
					struct drbd_peer_device *pd,
					bool target, bool all)
{
	struct drbd_resource *res = pd->dev->res;
	struct repl_change begin = { .pd = pd };
	struct drbd_local_change own = {
		.modify = drbd_repl_modify,
		.arg = &begin,
		/* StartingSyncS and StartingSyncT are cluster-wide anyway. */
		.flags = all ? 0 : DRBD_CHG_CLUSTER_WIDE,
		.cause = target ? "invalidate" : "invalidate-remote",
	};
	unsigned int connects;
	enum drbd_rv rv;

	if (all)
		begin.repl = target ? DRBD_R_STARTING_SYNC_T :
				      DRBD_R_STARTING_SYNC_S;
	else
		begin.repl = target ? DRBD_R_WF_BITMAP_T : DRBD_R_WF_BITMAP_S;
	if (drbd_peer_repl(pd) < DRBD_R_ESTABLISHED)
		return DRBD_SS_NEED_CONNECTION;
	/* After a resize, the peer may be our target before we know it. */
	if (drbd_peer_repl(pd) > DRBD_R_ESTABLISHED ||
	    READ_ONCE(pd->resync.start_direct))
		return DRBD_SS_RESYNC_RUNNING;
	/* The state rules would silently drop such a resync. */
	if (!drbd_peer_has_disk(pd))
		return DRBD_SS_NO_REMOTE_DISK;
	if (target && drbd_source_is_stale(pd))
		return DRBD_SS_NO_UP_TO_DATE_DISK;
	if (!all && pd->conn->link.version < DRBD_PROTO_KEEP_BITS) {
		drbd_cmd_text(cmd, "Need protocol level 120 to initiate bitmap based resync");
		return DRBD_ERR_APV_TOO_LOW;
	}
	if (down_interruptible(&res->change))
		return DRBD_ERR_INTR;
	connects = READ_ONCE(pd->conn->connects);
	rv = target ? drbd_change_after_uuids(pd->dev, &own) :
		      drbd_change_cluster(res, &own);
	up(&res->change);
	if (rv < DRBD_SS_SUCCESS) {
		drbd_change_refused(res, &own, rv, cmd);
		return rv;
	}
	wait_event_interruptible(res->st.wait, !drbd_resync_is_starting(pd));
	/* A start that was interrupted by a connection loss is not resumed. */
	if (drbd_peer_repl(pd) < DRBD_R_ESTABLISHED ||
	    READ_ONCE(pd->conn->connects) != connects)
		return DRBD_SS_NEED_CONNECTION;
	return rv;
}

/*
 * Direction of the resync after a recheck has found a difference. The source is
 * a Primary peer with a disk, or a peer that has sent us P_OUT_OF_SYNC, or else
 * this node, which has the bits. Returns Established for no resync: if that is
 * a third node, a Primary would be the target, or the current UUIDs differ.
 * Only a Primary source may be in a later generation, as the UUIDs are not
 * compared again before its demotion.
 *
 * Two Primaries that differ do not resync each other, and a resync from one
 * leaves bits for the other. To end that, follow the one with the lower node
 * id, unless the other has announced writes that this disk lacks.
 */
static enum drbd_repl drbd_resync_differing_repl(struct drbd_peer_device *pd)
{
	struct drbd_device *dev = pd->dev;
	const struct drbd_state_vector *s = &dev->res->st.s;
	int d = drbd_states_dev(&dev->res->st, dev->volume);
	u64 peer = drbd_node_mask(pd->conn->node_id);
	u64 uuid = dev->uuids.current_uuid;
	u64 primaries = 0, newer = 0;
	bool outranked = false;
	unsigned int c;

	if (!pd->resync.recheck.differs || !drbd_recheck_allowed(pd))
		return DRBD_R_ESTABLISHED;
	for (c = 0; c < s->nconn; c++) {
		int node = s->conn[c].node_id;
		struct drbd_peer_device *other = drbd_device_peer(dev, node);

		if (s->conn[c].old.peer_role == DRBD_ROLE_PRIMARY &&
		    drbd_state_pd(s, d, c)->old.disk != DRBD_D_DISKLESS)
			primaries |= drbd_node_mask(node);
		if (other && other->resync.lacks &&
		    drbd_volume_out_of_sync(dev, node))
			newer |= drbd_node_mask(node);
		if (primaries & drbd_node_mask(node) &&
		    node < pd->conn->node_id && !pd->resync.lacks &&
		    other && drbd_recheck_allowed(other))
			outranked = true;
	}
	/* Our disk stands in for that of the Primary if they agree. */
	if (pd->resync.recheck.peer_deviates &&
	    primaries == pd->resync.recheck.referee &&
	    drbd_uuid_equal(pd->uuids.current_uuid, uuid))
		return DRBD_R_WF_BITMAP_S;
	if (outranked)
		return DRBD_R_ESTABLISHED;
	if (!drbd_uuid_equal(pd->uuids.current_uuid, uuid) &&
	    !(primaries & peer && drbd_peer_has_uuid(&pd->uuids, uuid)))
		return DRBD_R_ESTABLISHED;
	/* Applications already see the data of the only Primary. */
	if (s->old.role == DRBD_ROLE_PRIMARY &&
	    !dev->res->cluster.had_two_primaries)
		newer = 0;
	/* Its minimum redundancy may refuse the resync until its demotion. */
	if (primaries & peer && s->old.role != DRBD_ROLE_PRIMARY)
		pd->resync.recheck.follows = true;
	if (!primaries && !newer)
		return pd->resync.recheck.follows ? DRBD_R_WF_BITMAP_T :
						    DRBD_R_WF_BITMAP_S;
	return (primaries ?: newer) & peer && s->old.role != DRBD_ROLE_PRIMARY ?
	       DRBD_R_WF_BITMAP_T : DRBD_R_ESTABLISHED;
}

static void drbd_resync_differing_modify(struct drbd_resource *res,
					 struct drbd_local_change *own,
					 bool apply)
{
	struct repl_change *to = own->arg;

	if (!apply)
		to->repl = drbd_resync_differing_repl(to->pd);
	if (to->repl != DRBD_R_ESTABLISHED)
		drbd_repl_modify(res, own, apply);
}

/*
 * Resync with the peers for which a recheck has found a difference. Two-phase
 * commits run one at a time, and this one requires two UpToDate disks, so such
 * resyncs cannot form a cycle. Runs in &drbd_device.ask_work.
 */
void drbd_resync_differing_peers(struct drbd_device *dev)
{
	struct drbd_resource *res = dev->res;
	struct drbd_connection *conn;

	drbd_for_each_connection(res, conn) {
		struct repl_change to = {
			.pd = drbd_peer_device_find(conn, dev->volume),
		};
		struct drbd_local_change own = {
			.modify = drbd_resync_differing_modify,
			.arg = &to,
			.flags = DRBD_CHG_CLUSTER_WIDE,
			.no_retry = true,
			.cause = "recheck",
		};
		enum drbd_rv rv = DRBD_SS_CONCURRENT_ST_CHG;

		if (!to.pd)
			continue;
		if (!READ_ONCE(to.pd->resync.recheck.differs) ||
		    conn->link.version < DRBD_PROTO_KEEP_BITS) {
			rv = DRBD_SS_NOTHING_TO_DO;
		} else if (!down_trylock(&res->change)) {
			rv = drbd_change_cluster(res, &own);
			up(&res->change);
		}
		/* Other nodes find the same difference at the same time. */
		if (rv == DRBD_SS_CONCURRENT_ST_CHG || rv == DRBD_SS_TIMEOUT)
			queue_delayed_work(drbd_wait_wq, &dev->ask_work,
					   1 + get_random_u32_below(HZ / 5));
		drbd_peer_device_put(to.pd);
	}
}

/*
 * Begin a local state change that a running handshake must not miss: it decides
 * by the disk states that were sent, and could make an invalid disk the source.
 * Have it repeated, or wait for its end if it is too late for that. Returns
 * false, without a state change, if interrupted.
 */
static bool drbd_invalidate_begin(struct drbd_device *dev,
				  struct drbd_change *chg, unsigned int flags)
{
	struct drbd_resource *res = dev->res;
	struct drbd_connection *conn;
	unsigned long node;
	bool decided;

	do {
		decided = false;
		drbd_change_begin(chg, &res->st, flags);
		xa_for_each(&res->connections, node, conn) {
			const struct drbd_state_pd *sp =
				drbd_states_pd(&res->st, node, dev->volume);

			if (!sp || !sp->handshake_running)
				continue;
			if (READ_ONCE(conn->hs.complete))
				decided = true;
			else
				conn->hs.overtaken = true;
		}
		if (!decided)
			return true;
		drbd_change_cancel(chg);
	} while (!wait_event_interruptible(res->st.wait,
					   !drbd_uuids_frozen(dev)));
	return false;
}

/* Invalidate the local disk while no peer is connected. */
static int drbd_invalidate_disconnected(struct drbd_cmd *cmd,
					struct drbd_device *dev)
{
	struct drbd_states *st = &dev->res->st;
	struct drbd_change chg;
	enum drbd_rv rv;
	unsigned int c;
	int d;

	if (!drbd_invalidate_begin(dev, &chg, 0))
		return DRBD_ERR_INTR;
	chg.cause = "invalidate";
	chg.verbose = true;
	d = drbd_states_dev(st, dev->volume);
	/* A peer that has connected since would become our source unasked. */
	for (c = 0; d >= 0 && c < st->s.nconn; c++) {
		if (drbd_state_pd(&st->s, d, c)->old.repl >=
		    DRBD_R_ESTABLISHED) {
			drbd_change_cancel(&chg);
			return DRBD_SS_NEED_CONNECTION;
		}
	}
	if (d >= 0) {
		st->s.dev[d].new.disk = DRBD_D_INCONSISTENT;
		/*
		 * An Inconsistent disk may have missed later UUIDs already, and
		 * so may an Outdated one that did not create the last. A
		 * Primary keeps its disk, as the change is refused.
		 */
		if (st->s.dev[d].old.disk > DRBD_D_INCONSISTENT &&
		    st->s.old.role != DRBD_ROLE_PRIMARY)
			dev->uuids.invalidated =
				st->s.dev[d].old.crashed_primary ||
				st->s.dev[d].old.disk > DRBD_D_OUTDATED;
		/* With protocol A or B, the flag would make us the source. */
		st->s.dev[d].new.crashed_primary = false;
	}
	rv = drbd_change_end(&chg);
	if (rv < DRBD_SS_SUCCESS) {
		if (chg.why.text[0])
			drbd_cmd_text(cmd, "%s", chg.why.text);
		return rv;
	}
	scoped_guard(spinlock_irq, &st->lock)
		dev->crash_owed = 0;
	drbd_resync_fill_bitmap(dev, DRBD_NO_NODE);
	drbd_md_sync(dev);
	return rv;
}

static int drbd_invalidate_from_any_peer(struct drbd_cmd *cmd,
					 struct drbd_device *dev, bool all)
{
	int rv = DRBD_SS_NEED_CONNECTION;
	struct drbd_connection *conn;
	struct drbd_peer_device *pd;
	int one;

	drbd_for_each_connection(dev->res, conn) {
		pd = drbd_peer_device_find(conn, dev->volume);
		if (!pd)
			continue;
		one = drbd_invalidate_start_resync(cmd, pd, true, all);
		drbd_peer_device_put(pd);
		if (one != DRBD_SS_NEED_CONNECTION)
			rv = one;
		/* Values above DRBD_NO_ERROR are errors too. */
		if (one >= DRBD_SS_SUCCESS && one <= DRBD_NO_ERROR) {
			drbd_connection_put(conn);
			break;
		}
	}
	return rv;
}

static int drbd_invalidate_from_peer(struct drbd_cmd *cmd,
				     struct drbd_device *dev, int node,
				     bool all)
{
	struct drbd_connection *conn = drbd_connection_find(dev->res, node);
	struct drbd_peer_device *pd =
		conn ? drbd_peer_device_find(conn, dev->volume) : NULL;
	int rv = DRBD_ERR_INVALID_REQUEST;

	if (pd) {
		rv = drbd_invalidate_start_resync(cmd, pd, true, all);
		drbd_peer_device_put(pd);
	} else {
		drbd_cmd_text(cmd, "no peer with node id %d has volume %d",
			      node, dev->volume);
	}
	if (conn)
		drbd_connection_put(conn);
	return rv;
}

/* The caller holds res->admin. Returns an enum drbd_ret or drbd_rv. */
int drbd_invalidate(struct drbd_cmd *cmd,
		    const struct drbd_invalidate_parms *parms)
{
	struct drbd_device *dev = cmd->device;
	int rv;

	if (!drbd_get_ldev(dev))
		return DRBD_ERR_NO_DISK;
	if (parms->sync_from != DRBD_UNSET)
		rv = drbd_invalidate_from_peer(cmd, dev, parms->sync_from,
					       parms->reset_bitmap);
	else
		rv = drbd_invalidate_from_any_peer(cmd, dev,
						   parms->reset_bitmap);
	/* It is an error if an explicitly named source is not connected. */
	if (rv == DRBD_SS_NEED_CONNECTION && parms->reset_bitmap &&
	    parms->sync_from == DRBD_UNSET) {
		rv = drbd_invalidate_disconnected(cmd, dev);
		/* A peer has connected meanwhile. */
		if (rv == DRBD_SS_NEED_CONNECTION)
			rv = drbd_invalidate_from_any_peer(cmd, dev, true);
	}
	drbd_put_ldev(dev);
	return rv;
}

/* Make a disconnected peer get a full resync when it reconnects. */
static int drbd_invalidate_disconnected_peer(struct drbd_cmd *cmd,
					     struct drbd_peer_device *pd)
{
	struct drbd_states *st = &pd->dev->res->st;
	struct drbd_state_pd *sp;
	struct drbd_change chg;
	enum drbd_rv rv;

	if (!drbd_invalidate_begin(pd->dev, &chg, DRBD_CHG_LOCAL_ONLY))
		return DRBD_ERR_INTR;
	chg.cause = "invalidate-remote";
	chg.verbose = true;
	sp = drbd_pd_state(pd);
	/* If the peer has reconnected meanwhile, no resync would start. */
	if (!sp || sp->old.repl >= DRBD_R_ESTABLISHED ||
	    st->s.old.role != DRBD_ROLE_PRIMARY) {
		drbd_change_cancel(&chg);
		return DRBD_SS_NEED_CONNECTION;
	}
	/* The peer does not know, so fencing and quorum must not discount it. */
	if (sp->old.disk != DRBD_D_UNKNOWN ||
	    (pd->conn->conf.fencing_policy == DRBD_FENCING_DONT_CARE &&
	     !st->s.quorum_on))
		sp->new.disk = DRBD_D_INCONSISTENT;
	rv = drbd_change_end(&chg);
	if (rv < DRBD_SS_SUCCESS) {
		if (chg.why.text[0])
			drbd_cmd_text(cmd, "%s", chg.why.text);
		return rv;
	}
	drbd_resync_fill_bitmap(pd->dev, pd->conn->node_id);
	/* With equal UUIDs, the bits would not tell which disk is the bad one. */
	if (!drbd_ping_peers(pd->dev->res) ||
	    !drbd_volume_new_uuid(pd->dev, false))
		return DRBD_ERR_INTR;
	return rv;
}

/* The caller holds res->admin. Returns an enum drbd_ret or drbd_rv. */
int drbd_invalidate_peer(struct drbd_cmd *cmd, bool reset_bitmap)
{
	struct drbd_peer_device *pd = cmd->peer_device;
	int rv;

	if (!drbd_get_ldev(pd->dev))
		return DRBD_ERR_NO_DISK;
	rv = drbd_invalidate_start_resync(cmd, pd, false, reset_bitmap);
	if (rv == DRBD_SS_NEED_CONNECTION && reset_bitmap) {
		/* An auto-demote would cancel the new UUID. */
		rv = DRBD_ERR_INTR;
		if (!mutex_lock_interruptible(&pd->dev->res->open)) {
			rv = drbd_invalidate_disconnected_peer(cmd, pd);
			mutex_unlock(&pd->dev->res->open);
		}
		if (rv == DRBD_SS_NEED_CONNECTION)
			rv = drbd_invalidate_start_resync(cmd, pd, false, true);
	}
	drbd_put_ldev(pd->dev);
	return rv;
}

/* resume-sync has found no flag to clear: say what else pauses the resync. */
static int drbd_resume_sync_error(const struct drbd_state_pd *sp)
{
	if (!sp || (sp->old.repl != DRBD_R_PAUSED_SYNC_S &&
		    sp->old.repl != DRBD_R_PAUSED_SYNC_T))
		return DRBD_ERR_PAUSE_IS_CLEAR;
	if (sp->old.resync_susp_dependency)
		return DRBD_ERR_PIC_AFTER_DEP;
	return sp->old.resync_susp_peer ? DRBD_ERR_PIC_PEER_DEP :
					  DRBD_ERR_PAUSE_IS_CLEAR;
}

/* Returns an &enum drbd_ret or &enum drbd_rv. */
int drbd_pause_sync(struct drbd_cmd *cmd, bool pause)
{
	struct drbd_peer_device *pd = cmd->peer_device;
	struct drbd_states *st = &pd->dev->res->st;
	struct drbd_state_pd *sp;
	struct drbd_change chg;
	enum drbd_rv rv;

	drbd_change_begin(&chg, st, DRBD_CHG_LOCAL_ONLY);
	chg.cause = pause ? "pause-sync" : "resume-sync";
	sp = drbd_pd_state(pd);
	if (!sp || sp->old.resync_susp_user == pause) {
		int err = pause ? DRBD_ERR_PAUSE_IS_SET :
				  drbd_resume_sync_error(sp);

		drbd_change_cancel(&chg);
		return err;
	}
	sp->new.resync_susp_user = pause;
	rv = drbd_change_end(&chg);
	if (rv < DRBD_SS_SUCCESS && chg.why.text[0])
		drbd_cmd_text(cmd, "%s", chg.why.text);
	return rv;
}

/* Returns 0, a negative &enum drbd_rv, or DRBD_ERR_VERIFY_ALG. */
static int drbd_ov_check_start(struct drbd_peer_device *pd)
{
	const struct drbd_state_pd *sp = drbd_pd_state(pd);
	struct drbd_connection *conn = pd->conn;
	bool has_alg = conn->conf.verify_alg[0];

	/* 8.4 checks the connection first, DRBD 9 the algorithm. */
	if (!sp || sp->old.repl < DRBD_R_ESTABLISHED)
		return has_alg || drbd_resource_is_84(conn->res) ?
		       DRBD_SS_NEED_CONNECTION : DRBD_SS_NO_VERIFY_ALG;
	if (has_alg && strcmp(conn->conf.verify_alg, conn->algs.theirs))
		return DRBD_ERR_VERIFY_ALG;
	if (drbd_req_disk(pd->dev) < DRBD_D_INCONSISTENT)
		return DRBD_SS_NO_LOCAL_DISK;
	if (sp->old.disk < DRBD_D_INCONSISTENT ||
	    sp->old.disk == DRBD_D_UNKNOWN)
		return DRBD_SS_NO_REMOTE_DISK;
	if (!has_alg)
		return DRBD_SS_NO_VERIFY_ALG;
	if (conn->link.version < 88)
		return DRBD_SS_NOT_SUPPORTED;
	/* A verify would cancel the pending resync of a grown area. */
	if (sp->old.repl != DRBD_R_ESTABLISHED || pd->resync.start_direct)
		return DRBD_SS_RESYNC_RUNNING;
	return 0;
}

/*
 * Returns the result of drbd_ov_check_start(), or DRBD_SS_NOTHING_TO_DO after
 * changing the stop sector of a running verify.
 */
static int drbd_ov_set_range(struct drbd_peer_device *pd,
			     const struct drbd_verify_parms *parms)
{
	struct drbd_online_verify *ov = &pd->resync.verify;
	u32 version = pd->conn->link.version;
	int rv;

	guard(spinlock_irq)(&pd->dev->res->st.lock);
	if (drbd_pd_repl(pd) == DRBD_R_VERIFY_S && ov->running &&
	    parms->stop != U64_MAX) {
		drbd_verify_start_source(&ov->v, parms->stop, version);
		return DRBD_SS_NOTHING_TO_DO;
	}
	rv = drbd_ov_check_start(pd);
	if (rv)
		return rv;
	ov->to = parms->stop;
	if (parms->start != U64_MAX)
		ov->from = parms->start;
	/* Before protocol 90, the peer assumes a start at sector 0. */
	if (version < 90)
		ov->from = 0;
	return 0;
}

static int drbd_ov_start(struct drbd_cmd *cmd, struct drbd_peer_device *pd,
			 const struct drbd_verify_parms *parms)
{
	struct drbd_connection *conn = pd->conn;
	struct drbd_resource *res = conn->res;
	struct repl_change to = { .pd = pd, .repl = DRBD_R_VERIFY_S };
	struct drbd_local_change own = {
		.modify = drbd_repl_modify,
		.arg = &to,
		.cause = "verify",
	};
	int rv;

	mutex_lock(&res->conf);
	rv = drbd_ov_set_range(pd, parms);
	if (rv == DRBD_ERR_VERIFY_ALG)
		drbd_cmd_text(cmd,
			      "Online verify refused: local verify-alg \"%s\" differs from peer verify-alg \"%s\"",
			      conn->conf.verify_alg, conn->algs.theirs);
	mutex_unlock(&res->conf);
	if (rv)
		return rv;
	if (down_interruptible(&res->change))
		return DRBD_ERR_INTR;
	rv = drbd_change_cluster(res, &own);
	up(&res->change);
	if (rv < DRBD_SS_SUCCESS)
		drbd_change_refused(res, &own, rv, cmd);
	return rv;
}

/*
 * Start a verify, or change the stop sector of a running one. The caller holds
 * &drbd_resource.admin. Returns an &enum drbd_ret or &enum drbd_rv.
 */
int drbd_start_verify(struct drbd_cmd *cmd,
		      const struct drbd_verify_parms *parms)
{
	struct drbd_peer_device *pd = cmd->peer_device;
	int rv;

	if (!drbd_get_ldev(pd->dev))
		return DRBD_ERR_NO_DISK;
	rv = drbd_ov_start(cmd, pd, parms);
	drbd_put_ldev(pd->dev);
	return rv;
}
