// SPDX-License-Identifier: GPL-2.0-only
/*
 * Inputs and effects of state changes
 *
 * The rules in state/ list the effects of a state change. This file carries
 * them out in list order: the urgent ones under the state lock, the rest in the
 * state worker.
 */

#include "../io/io.h"
#include "../meta/meta.h"
#include "../net/net.h"
#include "../resync/exchange_rules.h"
#include "../resync/resync.h"
#include "../state/connection.h"
#include "../state/log.h"
#include "../state/quorum_rules.h"
#include "cluster.h"

/*
 * Must a Primary keep from going on with the data of @pd? It must if that may
 * lack completed writes. Nor may a resync take it back from a generation
 * without any, if another disk has that one: the next generation would be a
 * split brain with that disk. drbd_exposed_revert() has a similar condition.
 */
bool drbd_peer_lags_exposed(struct drbd_peer_device *pd)
{
	struct drbd_device *dev = pd->dev;
	const struct drbd_uuids *ids = &dev->uuids;
	struct drbd_states *st = &dev->res->st;
	const struct drbd_state_pd *sp = drbd_pd_state(pd);
	int d = drbd_states_dev(st, dev->volume);
	struct drbd_peer_device *other;
	unsigned int c;

	lockdep_assert_held(&st->lock);

	if (drbd_diskless_peer_behind(ids, &pd->uuids, &dev->exposed,
				      !st->s.suspend_on_no_quorum))
		return true;
	if (!sp || st->s.dev[d].old.disk < DRBD_D_NEGOTIATING ||
	    drbd_uuid_unset(ids->exposed) ||
	    drbd_uuid_equal(ids->exposed, ids->current_uuid) ||
	    drbd_peer_has_uuid(&pd->uuids, ids->exposed))
		return false;
	/* It may be about to adopt the UUID, and then has to get our writes. */
	if (drbd_state_has_good_data(&st->s, d, DRBD_OLD) &&
	    sp->old.disk != DRBD_D_OUTDATED &&
	    sp->old.disk != DRBD_D_CONSISTENT)
		return false;
	/* Diskless and Inconsistent peers get the UUID, but do not store it. */
	for (c = 0; c < st->s.nconn; c++) {
		other = drbd_device_peer(dev, st->s.conn[c].node_id);
		if (other && other->conf.bitmap &&
		    other->state.disk > DRBD_D_INCONSISTENT &&
		    drbd_peer_has_uuid(&other->uuids, ids->exposed))
			return true;
	}
	return false;
}

/*
 * This Primary lacks data or quorum. Is the connecting peer another Primary, or
 * next to one, in a different generation? Its UUIDs need not show that as a
 * successor: it may have no disk, or be waiting for a resync. But once
 * connected, that node would pass for a second Primary. @repl is the result of
 * the handshake.
 */
bool drbd_peer_has_other_primary(struct drbd_peer_device *pd,
				 enum drbd_repl repl)
{
	const struct drbd_peer_uuids *view = &pd->uuids;
	struct drbd_device *dev = pd->dev;
	struct drbd_states *st = &dev->res->st;
	int d = drbd_states_dev(st, dev->volume);

	lockdep_assert_held(&st->lock);

	if (d < 0 || st->s.old.role != DRBD_ROLE_PRIMARY)
		return false;
	if (st->s.dev[d].old.have_quorum &&
	    (st->s.dev[d].old.disk > DRBD_D_OUTDATED ||
	     drbd_state_has_good_data(&st->s, d, DRBD_OLD)))
		return false;
	if (!drbd_two_primaries_allowed(dev->res) ||
	    drbd_has_second_primary(pd->conn) || drbd_conn_is_84(pd->conn))
		return false;
	if (repl == DRBD_R_WF_BITMAP_S || drbd_uuid_unset(dev->uuids.exposed) ||
	    drbd_uuid_equal(view->current_uuid, dev->uuids.exposed))
		return false;
	return pd->state.role == DRBD_ROLE_PRIMARY ||
	       (view->bitmap_mask && !(view->flags & DRBD_UUID_FLAG_STABLE));
}

/*
 * This Primary has no good disk, and lacks data or quorum. Does @pd have the
 * data of a successor? It must then give us neither, whatever its disk state,
 * so the two stay apart until our demotion. @repl is the replication state
 * that they have or are about to get.
 */
bool drbd_primary_replaced(struct drbd_peer_device *pd, enum drbd_repl repl)
{
	struct drbd_device *dev = pd->dev;
	struct drbd_states *st = &dev->res->st;
	int d = drbd_states_dev(st, dev->volume);

	lockdep_assert_held(&st->lock);

	if (d < 0 || st->s.old.role != DRBD_ROLE_PRIMARY ||
	    st->s.dev[d].old.disk > DRBD_D_OUTDATED ||
	    drbd_has_second_primary(pd->conn) || drbd_conn_is_84(pd->conn))
		return false;
	/* We overwrite that data, as after discard-my-data. */
	if (st->s.dev[d].old.disk == DRBD_D_OUTDATED &&
	    (repl == DRBD_R_WF_BITMAP_S || drbd_repl_is_source(repl)))
		return false;
	if (st->s.dev[d].old.have_quorum &&
	    drbd_state_has_good_data(&st->s, d, DRBD_OLD))
		return false;
	/* Our sync source had that UUID too, but may lack its last writes. */
	if (pd->uuids.flags & DRBD_UUID_FLAG_CRASHED_PRIMARY &&
	    pd->uuids.dirty_bits && dev->exposed.successor &&
	    drbd_uuid_equal(pd->uuids.current_uuid, dev->exposed.successor))
		return true;
	/* A diskless peer lists no bitmap UUIDs. */
	return pd->uuids.bitmap_mask &&
	       drbd_diskless_peer_ahead(&dev->uuids, &pd->uuids, &dev->exposed);
}

static void drbd_state_refresh_peer(struct drbd_states *st,
				    struct drbd_device *dev, unsigned int d,
				    unsigned int c)
{
	struct drbd_state_pd *sp = drbd_state_pd(&st->s, d, c);
	int node = st->s.conn[c].node_id;
	struct drbd_peer_device *pd = drbd_device_peer(dev, node);

	sp->bitmap_uuid = dev->uuids.slots[node].uuid;
	sp->oos_bits = drbd_volume_out_of_sync(dev, node);
	if (st->s.dev[d].old.disk >= DRBD_D_DETACHING)
		sp->has_oos = sp->oos_bits;
	if (sp->old.repl == DRBD_R_OFF || sp->old.disk != DRBD_D_INCONSISTENT)
		sp->finishing = false;
	sp->raised = dev->raised & drbd_node_mask(node) &&
		     drbd_rival_report_pending(dev);
	if (!pd)
		return;
	sp->finished &= sp->old.repl > DRBD_R_ESTABLISHED &&
			pd->state.disk == DRBD_D_UP_TO_DATE;
	sp->distrusted = sp->old.repl == DRBD_R_ESTABLISHED &&
			 sp->old.disk == DRBD_D_CONSISTENT &&
			 pd->state.conn >= DRBD_R_ESTABLISHED &&
			 pd->state.disk == DRBD_D_UP_TO_DATE;
	sp->bitmap = pd->conf.bitmap;
	sp->uuids_received = pd->uuids_valid;
	/* Our sync source now has the data of a Primary that we do not follow. */
	if (drbd_repl_is_target(sp->old.repl) &&
	    !drbd_uuid_equal(sp->current_uuid, pd->uuids.current_uuid) &&
	    !drbd_state_peer_is_primary(&st->s))
		st->s.dev[d].md_flags &= ~DRBD_MDF_SYNC_MIRROR;
	sp->current_uuid = pd->uuids_valid ? pd->uuids.current_uuid : 0;
	sp->peer_oos_bits = pd->uuids_valid ? pd->uuids.dirty_bits : 0;
	sp->is_target = sp->old.repl == DRBD_R_ESTABLISHED &&
			drbd_repl_is_target(pd->state.conn) &&
			!drbd_conn_is_84(pd->conn);
	sp->lags = pd->uuids_valid && drbd_peer_lags_exposed(pd);
	sp->acked_exposed = drbd_uuid_equal(pd->acked_uuid, dev->uuids.exposed);
	sp->stable = pd->uuids_valid && pd->uuids.flags & DRBD_UUID_FLAG_STABLE;
	sp->other_disk = pd->uuids_valid &&
			 drbd_peer_has_other_disk(&pd->uuids, st->s.node_id);
	sp->stay_outdated = pd->hs.stay_outdated;
	/* The next loss of a Primary needs a wait of its own. */
	if (sp->old.repl != DRBD_R_OFF || drbd_state_peer_is_primary(&st->s)) {
		pd->mirror_yields = false;
		pd->mirror_until = 0;
	}
}

/*
 * @nodes may get writes of a new Primary before we do. Our bits remain a reason
 * for a resync, but no longer make us its source in any case.
 */
static void drbd_crash_superseded(struct drbd_device *dev, u64 nodes)
{
	dev->orphaned |= dev->crash_owed & nodes;
	dev->crash_owed &= ~nodes;
}

static void drbd_state_refresh_inputs(struct drbd_states *st)
{
	struct drbd_resource *res = drbd_states_resource(st);
	const struct drbd_twopc *tp = &res->cluster.tp;
	struct drbd_state_vector *s = &st->s;
	unsigned int c, d, i;

	s->quorum_on = res->opts.quorum != DRBD_QUORUM_OFF;
	s->quorum_alone = drbd_quorum_votes_needed(res->opts.quorum, 1) == 1 &&
		drbd_quorum_votes_needed(res->opts.quorum_min_redundancy,
					 1) < 2;
	s->suspend_on_no_quorum = res->opts.on_no_quorum ==
				  DRBD_NO_DATA_SUSPEND_IO;
	s->suspend_on_no_data = res->opts.on_no_data == DRBD_NO_DATA_SUSPEND_IO;
	s->own_writes = !list_empty(&res->writes);
	if (s->old.role != DRBD_ROLE_PRIMARY)
		res->dagtag.promoted = res->dagtag.now;
	s->unwritten = res->dagtag.promoted == res->dagtag.now;
	s->peer_requests = false;
	for (c = 0; c < s->nconn; c++) {
		struct drbd_state_conn *sc = &s->conn[c];
		struct drbd_connection *conn =
			xa_load(&res->connections, sc->node_id);

		if (!conn)
			continue;
		sc->fencing = conn->conf.fencing_policy;
		sc->two_primaries = conn->conf.two_primaries;
		sc->async = conn->conf.wire_protocol != DRBD_PROTOCOL_C;
		sc->verify_alg = conn->conf.verify_alg[0];
		sc->old.allow_remote_read = conn->conf.allow_remote_read;
		sc->unmet = !conn->connects;
		sc->owes_writes = conn->conf.wire_protocol == DRBD_PROTOCOL_B &&
				  (!list_empty(&conn->in.held) ||
				   conn->in.active) &&
				  drbd_state_conn_closing(s, sc->node_id);
		sc->voted = drbd_twopc_connects(tp, sc->node_id) &&
			    tp->state == DRBD_TWOPC_REPLIED &&
			    tp->answer == DRBD_TWOPC_YES;
		s->peer_requests |= !list_empty(&conn->in.order);
	}
	for (d = 0; d < s->ndev; d++) {
		struct drbd_state_dev *sd = &s->dev[d];
		struct drbd_device *dev = xa_load(&res->devices, sd->volume);

		if (!dev)
			continue;
		dev->io.valid = false;
		sd->current_uuid = dev->uuids.current_uuid;
		sd->exposed_uuid = dev->uuids.exposed;
		if (s->old.role != DRBD_ROLE_PRIMARY)
			dev->exposed.successor = 0;
		sd->open = dev->openers;
		sd->writable = dev->writable;
		/* In 8.4, a reader prevents a demotion just like a writer. */
		sd->writable |= dev->openers && drbd_resource_is_84(dev->res);
		sd->outdated = dev->outdated;
		sd->unregistered = dev->unregistered;
		sd->call_local_io_error =
			dev->disk_conf.on_io_error == DRBD_IO_ERROR_CALL_HELPER;
		for (i = 0; i < DRBD_NODES; i++)
			sd->slot_flags[i] = dev->uuids.slots[i].flags;
		for (c = 0; c < s->nconn; c++)
			drbd_state_refresh_peer(st, dev, d, c);
		drbd_crash_superseded(dev, drbd_state_may_overtake(s, d));
		sd->unwritten = !dev->has_written;
		sd->idle = list_empty(&res->writes);
		sd->unlogged_writes = sd->md_flags & DRBD_MDF_AL_DISABLED &&
				      drbd_req_unfinished(dev);
		drbd_volume_refresh_uuids(dev, d);
	}
}

/*
 * A node without a disk is represented by its exposed UUID. It sends no
 * history, so if we have no disk either, any other UUID may be newer.
 */
static bool drbd_voter_may_be_newer(const struct drbd_peer_device *pd,
				    const struct drbd_state_dev *sd,
				    const struct drbd_state_pd *sp)
{
	if (sd->new.disk <= DRBD_D_ATTACHING)
		return !drbd_uuid_equal(sp->current_uuid, sd->exposed_uuid) &&
		       (sp->new.disk <= DRBD_D_NEGOTIATING ||
			drbd_peer_has_uuid(&pd->uuids, sd->exposed_uuid));
	return sp->new.disk <= DRBD_D_NEGOTIATING &&
	       (!sp->current_uuid ||
		drbd_uuid_is_behind(&pd->dev->uuids, sp->current_uuid));
}

/*
 * A lost diskless Primary is no voter, but it can make the Outdated disks of
 * its generation UpToDate. Is there one that has no successor here? A promotion
 * alone does not make one. One in @outlived is of an older generation, unless
 * it has followed a second Primary.
 */
static bool drbd_diskless_primary_lost(const struct drbd_resource *res,
				       unsigned int d, u64 outlived)
{
	const struct drbd_state_vector *s = &res->st.s;
	bool lost = false;
	unsigned int c;

	for (c = 0; c < s->nconn; c++) {
		const struct drbd_state_conn *sc = &s->conn[c];
		u64 node = drbd_node_mask(sc->node_id);

		if (sc->new.peer_role == DRBD_ROLE_PRIMARY)
			return false;
		if (outlived & node &&
		    (!sc->two_primaries || s->old.role == DRBD_ROLE_PRIMARY))
			continue;
		if (sc->new.cstate < DRBD_C_CONNECTED &&
		    !drbd_state_pd(s, d, c)->bitmap)
			lost |= sc->old.peer_role == DRBD_ROLE_PRIMARY ||
				sc->old.was_primary ||
				res->cluster.unseen_primaries & node;
	}
	return lost;
}

/*
 * May the sync target of a third node have finished before our promotion? Its
 * vote can overtake the P_STATE that says so, and only a Primary is waited for.
 * It could then take over with the disks that we have outdated since.
 */
static bool drbd_target_may_have_finished(struct drbd_peer_device *pd)
{
	struct drbd_device *dev = pd->dev;

	return dev->res->st.s.old.role == DRBD_ROLE_PRIMARY &&
	       pd->state.peer == DRBD_ROLE_SECONDARY &&
	       pd->state.conn != DRBD_R_SYNC_TARGET &&
	       drbd_pd_state(pd)->new.disk == DRBD_D_INCONSISTENT &&
	       !(dev->outlived & drbd_node_mask(pd->conn->node_id));
}

/*
 * May another disk have missed the UUID that has left @node behind? It would not
 * know that @node is stale, and could form a quorum with it.
 */
static bool drbd_voter_shares_uuid(struct drbd_device *dev, int node)
{
	const struct drbd_uuid_slot *slots = dev->uuids.slots;
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		if (n != node && slots[n].flags & DRBD_MDF_HAVE_BITMAP &&
		    drbd_uuid_equal(drbd_uuid_fallback(&slots[n]),
				    slots[node].uuid))
			return true;
	}
	return false;
}

static void drbd_state_compute_quorum(struct drbd_states *st, unsigned int d,
				      unsigned int flags,
				      struct drbd_quorum_result *result)
{
	struct drbd_resource *res = drbd_states_resource(st);
	struct drbd_state_dev *sd = &st->s.dev[d];
	struct drbd_device *dev = xa_load(&res->devices, sd->volume);
	struct drbd_quorum_node nodes[DRBD_NODES] = {};
	const struct drbd_quorum_options options = {
		.quorum = res->opts.quorum,
		.redundancy = res->opts.quorum_min_redundancy,
	};
	struct drbd_quorum_counts counts;
	const struct drbd_quorum_self self = {
		.node_id = res->node_id,
		.disk = sd->new.disk,
		.old_disk = sd->old.disk,
		.intentional_diskless = dev && dev->conf.intentional_diskless,
		.had_quorum = sd->old.have_quorum,
		.exposes_other = dev && !dev->exposed.proven &&
			sd->exposed_uuid &&
			!drbd_uuid_equal(sd->exposed_uuid, sd->current_uuid),
		.forced = flags & DRBD_CHG_FORCE_QUORUM,
		.members = st->s.new.members,
		.redundancy_of = sd->old.redundancy_of,
	};
	bool doubt_all = dev &&
			 drbd_diskless_primary_lost(res, d, dev->outlived);
	unsigned int c, i;

	for (i = 0; i < DRBD_NODES; i++) {
		nodes[i].has_bitmap = sd->slot_flags[i] & DRBD_MDF_HAVE_BITMAP;
		nodes[i].exists = sd->slot_flags[i] & DRBD_MDF_NODE_EXISTS;
		nodes[i].seen = sd->slot_flags[i] & DRBD_MDF_PEER_DEVICE_SEEN;
		nodes[i].outdated = sd->slot_flags[i] & DRBD_MDF_PEER_OUTDATED;
	}
	for (c = 0; c < st->s.nconn; c++) {
		const struct drbd_state_pd *sp = drbd_state_pd(&st->s, d, c);
		int id = st->s.conn[c].node_id;
		struct drbd_quorum_node *node = &nodes[id];
		struct drbd_peer_device *pd =
			dev ? drbd_device_peer(dev, id) : NULL;

		node->configured = true;
		node->repl = sp->new.repl;
		node->disk = sp->new.disk;
		/* The flag of a peer that is just being lost is out of date. */
		node->outdated &= sp->old.repl == DRBD_R_OFF &&
				  sp->old.disk == sp->new.disk;
		node->bitmap = sp->bitmap;
		node->tiebreaker = !pd || pd->conf.peer_tiebreaker;
		node->remote_read = st->s.conn[c].new.allow_remote_read;
		/* It gets the writes of a Primary if that is the current UUID. */
		node->left_behind = pd && dev->uuids.slots[id].uuid &&
				    !drbd_uuid_equal(dev->uuids.slots[id].uuid,
						     dev->uuids.current_uuid);
		node->doubted = pd && (!node->left_behind ||
				       drbd_voter_shares_uuid(dev, id)) &&
				(doubt_all ||
				 dev->doubted & drbd_node_mask(id));
		node->doubted |= pd && drbd_target_may_have_finished(pd);
		node->quorate = pd && pd->quorate;
		node->joining = pd && pd->state.conn < DRBD_R_ESTABLISHED;
		node->forced_out = sp->new.forced_out;
		node->has_uuid = sp->current_uuid;
		node->maybe_newer = pd && drbd_voter_may_be_newer(pd, sd, sp);
	}
	drbd_quorum_count(&self, nodes, &counts);
	drbd_quorum_decide(&options, &counts, sd->old.quorum, result);
}

/*
 * Don't keep discard-my-data for an absent peer while a Primary replicates to
 * this node. Its writes need not change the current UUID, and that peer would
 * undo them whenever it returns.
 */
static void drbd_expire_discard_my_data(struct drbd_resource *res)
{
	const struct drbd_state_vector *s = &res->st.s;
	struct drbd_connection *conn;
	unsigned long node;
	unsigned int d;

	if (!drbd_state_peer_is_primary(s))
		return;
	for (d = 0; d < s->ndev; d++) {
		if (s->dev[d].old.disk != DRBD_D_UP_TO_DATE &&
		    s->dev[d].old.disk != DRBD_D_DISKLESS)
			return;
	}
	xa_for_each(&res->connections, node, conn) {
		if (test_and_clear_bit(DRBD_CONN_DISCARD_MY_DATA, &conn->flags))
			drbd_warn(conn, "dropping discard-my-data: another peer is Primary\n");
	}
}

/* Carry out what fence_with_regained_data() has decided. */
static void drbd_fence_due_peers(struct drbd_resource *res)
{
	struct drbd_connection *conn;
	unsigned int c;

	for (c = 0; c < res->st.s.nconn; c++) {
		struct drbd_state_conn *sc = &res->st.s.conn[c];

		if (!sc->old.fence_due)
			continue;
		sc->old.fence_due = false;
		conn = xa_load(&res->connections, sc->node_id);
		if (conn && !READ_ONCE(conn->unregistered))
			drbd_fence_queue(conn);
	}
}

static void drbd_state_published(struct drbd_states *st)
{
	struct drbd_resource *res = drbd_states_resource(st);
	unsigned int d, i;

	drbd_expire_discard_my_data(res);
	for (d = 0; d < st->s.ndev; d++) {
		struct drbd_state_dev *sd = &st->s.dev[d];
		struct drbd_device *dev = xa_load(&res->devices, sd->volume);

		if (!dev)
			continue;
		dev->io.valid = false;
		WRITE_ONCE(dev->direct_reads, false);
		dev->was_attached |= sd->old.disk >= DRBD_D_INCONSISTENT;
		if ((sd->old.disk >= DRBD_D_CONSISTENT &&
		     !(sd->md_flags & DRBD_MDF_DETACHED_VOTER)) ||
		    (st->s.quorum_on && sd->old.quorum &&
		     drbd_state_has_good_data(&st->s, d, DRBD_OLD)))
			dev->exposed.proven = true;
		if (sd->old.disk > DRBD_D_OUTDATED ||
		    st->s.old.role == DRBD_ROLE_PRIMARY)
			dev->discarded_for = 0;
		for (i = 0; i < DRBD_NODES; i++)
			dev->uuids.slots[i].flags = sd->slot_flags[i];
	}
	drbd_fence_due_peers(res);
	drbd_req_state_changed(res);
	drbd_flush_state_changed(res);
}

/*
 * The local-io-error helper may reset the node, and runs before the peers are
 * told of the failure. A write without the disk would tell them earlier, so
 * hold back new requests until drbd_call_io_error_helper().
 */
static void drbd_hold_io_for_helper(struct drbd_device *dev)
{
	const struct drbd_state_dev *sd = drbd_req_state(dev);

	if (sd->new.disk == DRBD_D_FAILED && sd->call_local_io_error)
		drbd_device_suspend(dev);
}

/*
 * Mask of the Outdated peers that the lost node @lost may make UpToDate. That
 * takes a disk, or the Primary role.
 */
u64 drbd_outdated_peers(const struct drbd_state_vector *s, int lost)
{
	bool able = false;
	unsigned int c, d;
	u64 nodes = 0;

	for (c = 0; c < s->nconn; c++) {
		for (d = 0; d < s->ndev; d++) {
			const struct drbd_state_pd *sp = drbd_state_pd(s, d, c);

			if (s->conn[c].node_id == lost)
				able |= sp->bitmap ||
					s->conn[c].old.may_be_primary;
			if (sp->old.disk == DRBD_D_OUTDATED &&
			    !sp->old.forced_out)
				nodes |= drbd_node_mask(s->conn[c].node_id);
		}
	}
	return able ? nodes : 0;
}

static void drbd_state_effect_atomic(struct drbd_states *st,
				     const struct drbd_effect *e)
{
	struct drbd_resource *res = drbd_states_resource(st);
	struct drbd_connection *conn = NULL;
	struct drbd_device *dev = NULL;
	struct drbd_state_dev *sd;
	unsigned long n;
	unsigned int i;

	if (e->node_id != DRBD_NO_NODE)
		conn = xa_load(&res->connections, e->node_id);
	if (e->volume != DRBD_NO_VOLUME)
		dev = xa_load(&res->devices, e->volume);
	switch (e->kind) {
	case DRBD_DO_MD_DIRTY:
		if (!dev)
			break;
		dev->md_dirty = true;
		dev->md_changes++;
		break;
	case DRBD_DO_SET_EXPOSED:
		if (!dev)
			break;
		drbd_uuid_set_exposed(&dev->uuids, e->arg, st->s.new.role);
		/* Another Primary's UUID can be on a disk that we have lost. */
		sd = drbd_req_state(dev);
		if (st->s.new.role == DRBD_ROLE_PRIMARY &&
		    drbd_state_peer_is_primary(&st->s) &&
		    sd->new.disk < DRBD_D_NEGOTIATING) {
			sd->old.want_new_uuid = true;
			sd->new.want_new_uuid = true;
		}
		break;
	case DRBD_DO_GET_DISK:
		if (!dev)
			break;
		dev->works++;
		drbd_hold_io_for_helper(dev);
		break;
	case DRBD_DO_STOP_RECEIVER:
	case DRBD_DO_RESTART_RECEIVER:
		if (!conn)
			break;
		/* The peer may have committed its connect, and need fencing. */
		if (st->s.conn[drbd_states_conn(st, e->node_id)].voted)
			conn->fenced = conn->connects - 1;
		drbd_transport_abort(conn->transport);
		/* The receiver may be waiting before it cleans up. */
		wake_up_all(&conn->wait);
		if (drbd_incoming_holds_reserve(conn))
			drbd_incoming_kick(conn);
		break;
	case DRBD_DO_TWOPC_LOST:
		if (conn) {
			set_bit(DRBD_CONN_RECONNECT, &conn->flags);
			res->cluster.known_lost = drbd_node_mask(e->node_id);
			conn->outdated_peers =
				drbd_outdated_peers(&st->s, e->node_id);
		}
		drbd_cluster_conn_lost(res, e->node_id);
		break;
	case DRBD_DO_LOST_PEER_TWOPC:
		drbd_cluster_queue_empty_twopc(res);
		break;
	case DRBD_DO_PRIMARY_RESUME_TWOPC:
		drbd_cluster_queue_resume(res);
		break;
	case DRBD_DO_BECOME_UP_TO_DATE:
		res->try_up_to_date = true;
		break;
	case DRBD_DO_RELEASE_UUIDS:
		/* Connects are serialized, so no other handshake is running. */
		for (i = 0; i < st->s.ndev * st->s.nconn; i++)
			st->s.pd[i].handshake_running = false;
		break;
	case DRBD_DO_SEND_DAGTAG:
		if (conn)
			conn->out.want_dagtag = true;
		break;
	case DRBD_DO_CLOSE_EPOCH:
		drbd_epoch_close(&res->epoch);
		break;
	case DRBD_DO_FLUSH_PEER_ACK:
		drbd_send_peer_ack(res);
		/* We demote, and the absent nodes may lack our writes. */
		xa_for_each(&res->devices, n, dev)
			dev->synced |= e->arg;
		break;
	case DRBD_DO_TL_RESEND:
		if (conn)
			conn->out.walk = DRBD_REQ_EV_RESEND;
		break;
	case DRBD_DO_TL_CANCEL:
		if (conn)
			conn->out.walk = DRBD_REQ_EV_SUSPEND_CANCEL;
		break;
	case DRBD_DO_TL_RESTART:
		res->restart_due = true;
		break;
	case DRBD_DO_PEER_WRITES_OOS:
		drbd_peer_writes_set_oos(res, e->node_id, e->volume);
		break;
	default:
		drbd_resync_effect(st, e);
		break;
	}
}

static bool drbd_same_generation(struct drbd_peer_device *pd)
{
	return drbd_pd_repl(pd) == DRBD_R_ESTABLISHED &&
	       drbd_uuid_equal(pd->uuids.current_uuid,
			       pd->dev->uuids.current_uuid);
}

static void drbd_effect_clear_bitmap(struct drbd_peer_device *pd)
{
	struct drbd_device *dev = pd->dev;
	struct drbd_states *st = &dev->res->st;
	int node = pd->conn->node_id;
	bool same;

	/* An 8.4 peer keeps its bits as well, for the next resync. */
	if (drbd_conn_is_84(pd->conn))
		return;
	if (!drbd_generation_lock(dev))
		return;
	spin_lock_irq(&st->lock);
	/* The peer may have missed a generation since the state change. */
	same = drbd_same_generation(pd);
	spin_unlock_irq(&st->lock);
	if (same && drbd_get_ldev(dev)) {
		/* Disks of one generation can differ, so some bits stay. */
		drbd_bm_clear_unless_written(dev, node);
		spin_lock_irq(&st->lock);
		/* A receiver may have adopted a new UUID meanwhile. */
		if (drbd_same_generation(pd))
			drbd_uuid_replace_slot(&dev->uuids, node, 0, 0);
		dev->md_dirty = true;
		spin_unlock_irq(&st->lock);
		drbd_md_sync(dev);
		drbd_put_ldev(dev);
	}
	mutex_unlock(&dev->generation);
}

/*
 * Send the UUIDs between that of the peer, @from, and the exposed one. A disk
 * that was left behind with one of them must find it in the peer's history.
 */
static noinline_for_stack void
drbd_send_skipped_uuids(struct drbd_peer_device *pd, u64 from)
{
	struct drbd_device *dev = pd->dev;
	u64 uuids[DRBD_MAX_PREDECESSORS], weak;
	struct drbd_uuid_env env;
	int n = 0;

	guard(mutex)(&pd->state_mutex);
	scoped_guard(spinlock_irq, &dev->res->st.lock) {
		/* Acks of resent writes may have cleared the predecessors. */
		memcpy(uuids, dev->exposed.ancestors, sizeof(uuids));
		drbd_volume_uuid_env(dev, &env);
		/* Replies to the older UUIDs must not reset pd->uuids. */
		pd->told.current_uuid = dev->uuids.exposed;
	}
	weak = drbd_uuid_weak_nodes(&env, dev->res->node_id);
	while (!drbd_uuid_equal(uuids[n], from)) {
		if (++n == DRBD_MAX_PREDECESSORS)
			return;
	}
	while (n--)
		drbd_send_current_uuid(pd, uuids[n], weak);
}

/* Let the peer catch up with the exposed UUID; see DRBD_EXPOSED_RELABEL. */
static void drbd_relabel_peer_generation(struct drbd_peer_device *pd)
{
	struct drbd_states *st = &pd->dev->res->st;
	struct drbd_state_pd *sp;
	bool armed;
	u64 from;

	spin_lock_irq(&st->lock);
	sp = drbd_pd_state(pd);
	armed = sp && sp->predecessor_armed;
	from = pd->uuids.current_uuid;
	if (armed) {
		sp->predecessor_armed = false;
		pd->dev->exposed.offers[pd->conn->node_id] = 0;
		drbd_peer_uuids_advance(&pd->uuids, pd->dev->uuids.exposed);
	}
	spin_unlock_irq(&st->lock);
	if (!armed)
		return;
	drbd_send_skipped_uuids(pd, from);
	drbd_send_uuids(pd, 0);
}

static void drbd_effect_clear_susp_uuid(struct drbd_states *st)
{
	struct drbd_change chg;
	unsigned int d;

	drbd_change_begin(&chg, st, DRBD_CHG_LOCAL_ONLY);
	chg.cause = "new-uuid";
	for (d = 0; d < st->s.ndev; d++) {
		/* A later change needs another UUID, and gets here again. */
		if (drbd_state_must_rotate_uuid(&st->s, d)) {
			drbd_change_cancel(&chg);
			return;
		}
	}
	st->s.new.susp_uuid = false;
	drbd_change_end(&chg);
}

static void drbd_state_put_disk(struct drbd_device *dev)
{
	bool last;

	spin_lock_irq(&dev->res->st.lock);
	last = !--dev->works;
	spin_unlock_irq(&dev->res->st.lock);
	if (last)
		queue_work(drbd_detach_wq, &dev->release_work);
}

static bool drbd_new_uuid_due(struct drbd_device *dev)
{
	const struct drbd_state_dev *sd;

	guard(spinlock_irq)(&dev->res->st.lock);
	sd = drbd_req_state(dev);
	return sd && (sd->old.want_new_uuid || dev->generating);
}

/*
 * A two-phase COMMIT also conveys our role. A P_STATE from an earlier change
 * must not revert that role, and a later role must not overtake the COMMIT.
 */
static void drbd_effect_send_state(struct drbd_peer_device *pd,
				   struct drbd_wire_state state)
{
	struct drbd_resource *res = pd->dev->res;

	guard(mutex)(&res->cluster.role_mutex);
	state.role = READ_ONCE(res->st.s.old.role);
	drbd_send_state(pd, state);
}

/*
 * Does @state show an attach on either node, and has our disk failed since?
 * drbd_send_uuids() has then sent the exposed UUID. After a P_STATE that still
 * reports the disk, the peer would take that for the UUID of the disk.
 */
static bool drbd_attach_has_failed(struct drbd_peer_device *pd,
				   const struct drbd_wire_state *state)
{
	if (state->disk < DRBD_D_NEGOTIATING ||
	    (state->disk > DRBD_D_NEGOTIATING &&
	     state->pdsk != DRBD_D_NEGOTIATING))
		return false;
	guard(spinlock_irq)(&pd->dev->res->st.lock);
	return drbd_req_disk(pd->dev) < DRBD_D_NEGOTIATING;
}

/*
 * Returns true if our bits for the peer are no reason to claim newer data,
 * because they come from a resync from @sources that has just ended. They are a
 * reason if a source was a crashed Primary, whose last writes they mark.
 *
 * Before protocol 120, what a recheck finds cannot be resynced once a node has
 * been promoted. So do not wait for it after the first resync that may have
 * brought such writes. Further ones mostly bring the same data again.
 */
static bool drbd_leave_bits_to_recheck(struct drbd_peer_device *pd, u32 sources)
{
	struct drbd_device *dev = pd->dev;
	struct drbd_peer_device *source;
	int node;

	guard(spinlock_irq)(&dev->res->st.lock);
	for (node = 0; node < DRBD_NODES; node++) {
		source = drbd_device_peer(dev, node);
		if (source && source->resync.crashed_source &&
		    sources & drbd_node_mask(node))
			return false;
	}
	return sources &&
	       (pd->conn->link.version >= DRBD_PROTO_KEEP_BITS ||
		dev->relays > 1);
}

/*
 * Don't ask the peer to compare if both disks have the crashed-Primary flag,
 * which a resync between disks that are not UpToDate passes on. A tie-breaker
 * would pick a target, and the end of its resync leads to the next comparison:
 * a node that loses against two peers would resync from them in turn, forever.
 * A recheck finds the differences once the disks are UpToDate.
 *
 * A disk with that flag also loses against all peers that have stayed up. So do
 * not ask those if it has just been @resynced from a disk without the flag.
 * Nor ask an UpToDate peer if a resync from @sources leaves this disk fenced.
 */
static bool drbd_crash_would_loop(struct drbd_peer_device *pd, bool resynced,
				  u32 sources)
{
	u64 winner = DRBD_UUID_FLAG_CRASHED_PRIMARY |
		     (resynced ? DRBD_UUID_FLAG_RECONNECT : 0);
	struct drbd_device *dev = pd->dev;
	const struct drbd_state_pd *sp;
	enum drbd_disk disk;

	guard(spinlock_irq)(&dev->res->st.lock);
	sp = drbd_pd_state(pd);
	disk = drbd_req_disk(dev);
	if (!sp || (disk != DRBD_D_CONSISTENT && disk != DRBD_D_OUTDATED) ||
	    !drbd_uuid_equal(pd->uuids.current_uuid, dev->uuids.current_uuid) ||
	    !(drbd_volume_uuid_flags(pd) & DRBD_UUID_FLAG_CRASHED_PRIMARY))
		return false;
	if (sp->old.disk == DRBD_D_UP_TO_DATE)
		return sources && dev->outdated;
	return sp->old.disk == disk && pd->uuids.flags & winner;
}

static bool drbd_wins_by_lost_quorum(struct drbd_peer_device *pd)
{
	return pd->uuids.flags & DRBD_UUID_FLAG_PRIMARY_LOST_QUORUM &&
	       drbd_uuid_equal(pd->uuids.current_uuid,
			       pd->dev->uuids.current_uuid);
}

/*
 * Likewise for two peers that have lost quorum as Primary, and are still
 * without it: do not ask one after a resync from the other, in @sources, unless
 * it has the better disk.
 */
static bool drbd_lost_quorum_would_loop(struct drbd_peer_device *pd,
					unsigned long sources)
{
	struct drbd_peer_device *source;
	int node;

	guard(spinlock_irq)(&pd->dev->res->st.lock);
	for_each_set_bit(node, &sources, DRBD_NODES) {
		source = drbd_device_peer(pd->dev, node);
		if (source && source->state.disk >= pd->state.disk &&
		    drbd_wins_by_lost_quorum(source))
			return drbd_wins_by_lost_quorum(pd);
	}
	return false;
}

static void drbd_peer_device_effect(struct drbd_peer_device *pd,
				    const struct drbd_effect *e)
{
	struct drbd_wire_state state;
	struct drbd_wire_error err;
	bool resynced;

	switch (e->kind) {
	case DRBD_DO_CLEAR_BITMAP:
		drbd_effect_clear_bitmap(pd);
		break;
	case DRBD_DO_SEND_UUIDS:
		resynced = e->arg == DRBD_EFFECT_GOT_STABLE &&
			   drbd_leave_bits_to_recheck(pd, e->detail);
		if (drbd_crash_would_loop(pd, resynced, e->detail) ||
		    drbd_lost_quorum_would_loop(pd, e->detail)) {
			drbd_send_uuids(pd, 0);
			break;
		}
		if (e->arg == DRBD_EFFECT_GOT_STABLE && !resynced)
			drbd_prepare_got_stable(pd);
		if (drbd_defer_uuids(pd, e->arg == DRBD_EFFECT_GOT_STABLE))
			break;
		drbd_send_uuids(pd, e->arg == DRBD_EFFECT_GOT_STABLE ?
				    DRBD_UUID_FLAG_GOT_STABLE : 0);
		break;
	case DRBD_DO_SEND_SIZES:
		drbd_send_sizes(pd, 0);
		break;
	case DRBD_DO_SEND_STATE:
		drbd_wire_state_decode(e->detail, DRBD_PROTO_9_MAX, &state,
				       &err);
		if (drbd_attach_has_failed(pd, &state))
			break;
		drbd_effect_send_state(pd, state);
		/* An 8.4 peer does not reply to an attach that it refuses. */
		if (drbd_conn_is_84(pd->conn) &&
		    READ_ONCE(pd->told_disk) == DRBD_D_NEGOTIATING)
			queue_delayed_work(drbd_wait_wq,
					   &pd->conn->connect_work, 0);
		break;
	case DRBD_DO_RELABEL_PREDECESSOR:
		drbd_relabel_peer_generation(pd);
		break;
	case DRBD_DO_HELPER_PRI_ON_INCON:
		drbd_helper_call_async(pd->dev->res, pd->dev, pd->conn,
				       "pri-on-incon-degr");
		break;
	default:
		drbd_resync_effect_deferred(pd, e);
		break;
	}
}

static void drbd_call_io_error_helper(struct drbd_device *dev)
{
	drbd_helper_call_bounded(dev, "local-io-error");
	spin_lock_irq(&dev->res->st.lock);
	dev->suspended--;
	drbd_req_kick_waiting(dev);
	spin_unlock_irq(&dev->res->st.lock);
}

static void drbd_device_effect(struct drbd_device *dev,
			       const struct drbd_effect *e)
{
	switch (e->kind) {
	case DRBD_DO_MD_SYNC:
		/* Follows each state change. The nodes have ids 0 and 1. */
		if (drbd_resource_is_84(dev->res))
			drbd_84_rotate_uuid(dev, !dev->res->node_id);
		drbd_md_sync(dev);
		break;
	case DRBD_DO_PUT_DISK:
		drbd_state_put_disk(dev);
		/* A chain of resync-after ends at a device without a disk. */
		drbd_resync_after_update(false);
		break;
	case DRBD_DO_WRITE_BITMAP:
		drbd_write_bitmaps(dev->res);
		break;
	case DRBD_DO_NEW_UUID:
		if (drbd_new_uuid_due(dev))
			drbd_volume_new_uuid(dev, false);
		break;
	case DRBD_DO_RESYNC_COMPARE:
		drbd_find_sync_source(dev);
		break;
	case DRBD_DO_HELPER_IO_ERROR:
		drbd_call_io_error_helper(dev);
		break;
	case DRBD_DO_HELPER_PRI_ON_INCON:
		/* There is no peer; only 8.4 calls the helper even so. */
		if (drbd_resource_is_84(dev->res))
			drbd_helper_call_async(dev->res, dev, NULL,
					       "pri-on-incon-degr");
		break;
	case DRBD_DO_HELPER_QUORUM_LOST:
		drbd_helper_call_async(dev->res, dev, NULL, "quorum-lost");
		break;
	case DRBD_DO_FLUSH_REQUESTS:
		drbd_flush_send_round(dev);
		break;
	default:
		break;
	}
}

static void drbd_connection_effect(struct drbd_connection *conn,
				   const struct drbd_effect *e)
{
	switch (e->kind) {
	case DRBD_DO_SEND_ROLE:
		drbd_send_role(conn, DRBD_ROLE_SECONDARY);
		break;
	case DRBD_DO_START_RECEIVER:
		drbd_receiver_start(conn);
		break;
	case DRBD_DO_CLEAR_SUSP_FEN:
		drbd_fence_resume_io(conn, false);
		break;
	case DRBD_DO_HELPER_UNFENCE:
		drbd_helper_call_async(conn->res, NULL, conn, "unfence-peer");
		break;
	default:
		break;
	}
}

static void drbd_resource_effect(struct drbd_resource *res,
				 const struct drbd_effect *e)
{
	switch (e->kind) {
	case DRBD_DO_CLEAR_SUSP_UUID:
		drbd_effect_clear_susp_uuid(&res->st);
		break;
	case DRBD_DO_LOST_PEER_TWOPC:
	case DRBD_DO_PRIMARY_RESUME_TWOPC:
		spin_lock_irq(&res->st.lock);
		drbd_state_effect_atomic(&res->st, e);
		spin_unlock_irq(&res->st.lock);
		break;
	case DRBD_DO_EXPIRE_TWOPC:
		drbd_cluster_expire(res);
		break;
	default:
		break;
	}
}

static void drbd_state_effect_deferred(struct drbd_states *st,
				       const struct drbd_effect *e)
{
	struct drbd_resource *res = drbd_states_resource(st);
	struct drbd_connection *conn = NULL;
	struct drbd_peer_device *pd = NULL;
	struct drbd_device *dev = NULL;
	int node_id = e->node_id;

	/* These affect other resources, and apply even if the peer is gone. */
	if (e->kind == DRBD_DO_SUSPEND_DEPENDANTS ||
	    e->kind == DRBD_DO_RESUME_NEXT) {
		drbd_resync_after_update(e->kind == DRBD_DO_SUSPEND_DEPENDANTS);
		return;
	}
	/* Needed even if the peer that it names has been deleted since. */
	if (e->kind == DRBD_DO_NEW_UUID)
		node_id = DRBD_NO_NODE;
	if (node_id != DRBD_NO_NODE)
		conn = drbd_connection_find(res, node_id);
	if (e->volume != DRBD_NO_VOLUME)
		dev = drbd_device_find(res, e->volume);
	if (conn && dev)
		pd = drbd_peer_device_find(conn, e->volume);
	if (pd && e->kind == DRBD_DO_COMPLETE)
		drbd_resync_state_sent(pd, e->detail);
	else if (pd && (e->kind == DRBD_DO_HELPER_PRI_ON_INCON ||
			drbd_peer_repl(pd) >= DRBD_R_ESTABLISHED))
		drbd_peer_device_effect(pd, e);
	if (conn && e->volume == DRBD_NO_VOLUME)
		drbd_connection_effect(conn, e);
	if (dev && node_id == DRBD_NO_NODE)
		drbd_device_effect(dev, e);
	if (node_id == DRBD_NO_NODE && e->volume == DRBD_NO_VOLUME)
		drbd_resource_effect(res, e);
	if (pd)
		drbd_peer_device_put(pd);
	if (dev)
		drbd_device_put(dev);
	if (conn)
		drbd_connection_put(conn);
}

static void drbd_state_change_announce(struct drbd_states *st,
				       const struct drbd_state_vector *snap,
				       unsigned int flags, const char *cause)
{
	struct drbd_resource *res = drbd_states_resource(st);

	drbd_log_change(res, snap, cause);
	drbd_event_ops->state_change(res, snap);
	/* Peers must see the COMMIT before any of its effects. */
	if (flags & DRBD_CHG_OWN_TWOPC) {
		mutex_lock(&res->cluster.mutex);
		mutex_unlock(&res->cluster.mutex);
	}
}

const struct drbd_states_ops drbd_resource_state_ops = {
	.refresh = drbd_state_refresh_inputs,
	.quorum = drbd_state_compute_quorum,
	.publish = drbd_state_published,
	.now = drbd_state_effect_atomic,
	.begin_later = drbd_state_change_announce,
	.later = drbd_state_effect_deferred,
};
