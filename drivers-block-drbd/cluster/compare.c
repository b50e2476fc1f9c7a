// SPDX-License-Identifier: GPL-2.0-only
/* Comparing the UUIDs of a volume with those of a peer */

#include "../io/io.h"
#include "../meta/meta.h"
#include "../net/net.h"
#include "../resync/exchange_rules.h"
#include "../resync/resync.h"
#include "../resync/resync_rules.h"
#include "../state/log.h"
#include "cluster.h"

/* With the back-off, these take a few seconds. */
#define EARLY_HANDSHAKES	8

/* Add to @env the UUIDs that were last received from disconnected peers. */
void drbd_add_last_peer_uuids(struct drbd_device *dev,
			      struct drbd_uuid_env *env)
{
	struct drbd_peer_device *pd;
	int node;

	lockdep_assert_held(&dev->res->st.lock);
	for (node = 0; node < DRBD_NODES; node++) {
		pd = drbd_device_peer(dev, node);
		if (pd)
			env->peer[node].uuids = &pd->uuids;
	}
}

bool drbd_handshake_is_dry_run(const struct drbd_connection *conn)
{
	return test_bit(DRBD_CONN_TENTATIVE, &conn->flags) ||
	       test_bit(DRBD_CONN_PEER_TENTATIVE, &conn->flags);
}

/*
 * Does our application expect writes from another node? allow-two-primaries
 * alone does not say so, as it is often set just for live migration. Any other
 * node that is promoted in our absence is a successor.
 */
bool drbd_has_second_primary(const struct drbd_connection *conn)
{
	const struct drbd_state_vector *s = &conn->res->st.s;
	unsigned int c;

	lockdep_assert_held(&conn->res->st.lock);
	if (!drbd_two_primaries_allowed(conn->res) ||
	    !conn->res->cluster.had_two_primaries)
		return false;
	for (c = 0; c < s->nconn; c++) {
		if (s->conn[c].old.may_be_primary)
			return true;
	}
	return false;
}

/* Has a node that is to resync our disk left the disk of @pd behind? */
static bool drbd_behind_our_source(const struct drbd_peer_device *pd,
				   const struct drbd_uuid_env *env)
{
	u64 uuid = pd->uuids.current_uuid;
	int n;

	for (n = 0; !drbd_uuid_unset(uuid) && n < DRBD_NODES; n++) {
		const struct drbd_uuid_peer *peer = &env->peer[n];

		if ((peer->repl == DRBD_R_WF_BITMAP_T ||
		     drbd_repl_is_target(peer->repl)) && peer->uuids &&
		    !drbd_uuid_equal(peer->uuids->current_uuid, uuid) &&
		    drbd_uuid_equal(peer->uuids->bitmap[pd->conn->node_id], uuid))
			return true;
	}
	return false;
}

/* Could a third disk that was left behind make the disk of @pd UpToDate? */
static bool drbd_stale_source_exists(const struct drbd_peer_device *pd,
				     const struct drbd_uuid_env *env)
{
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		struct drbd_peer_device *other = drbd_device_peer(pd->dev, n);

		/* A handshake that was refused has told us its state, too. */
		if (!other || other == pd ||
		    other->state.disk == DRBD_D_OUTDATED ||
		    other->state.disk == DRBD_D_INCONSISTENT)
			continue;
		if (pd->dev->uuids.slots[n].stale_tag ||
		    drbd_uuid_left_behind(env, n, other->uuids.current_uuid))
			return true;
	}
	return false;
}

/* May an UpToDate peer have the generation @uuid, or a later one? */
static bool drbd_good_peer_has_uuid(const struct drbd_uuid_env *env, u64 uuid)
{
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		const struct drbd_uuid_peer *peer = &env->peer[n];

		if (peer->configured && peer->disk == DRBD_D_UP_TO_DATE &&
		    (!peer->uuids || drbd_peer_has_uuid(peer->uuids, uuid)))
			return true;
	}
	return false;
}

static void drbd_handshake_init_compare(struct drbd_peer_device *pd,
					struct drbd_handshake *h)
{
	struct drbd_device *dev = pd->dev;
	struct drbd_connection *conn = pd->conn;
	struct drbd_states *st = &dev->res->st;
	struct drbd_uuid_env env;
	int c = drbd_states_conn(st, conn->node_id);
	int d = drbd_states_dev(st, dev->volume);
	int i;

	memset(h, 0, sizeof(*h));
	drbd_volume_uuid_env(dev, &env);
	h->c = (struct drbd_uuid_compare_input) {
		.ids = &dev->uuids,
		.view = &pd->uuids,
		.peer = conn->node_id,
		.proto = conn->link.version,
		.wire_protocol = 'A' + conn->conf.wire_protocol - DRBD_PROTOCOL_A,
		.resolve_conflicts = test_bit(DRBD_TRANSPORT_TIEBREAKER,
					      &conn->transport->flags),
		.connecting = st->s.conn[c].old.cstate < DRBD_C_CONNECTED,
		.sent = pd->told_valid,
		.flags = d < 0 ? 0 : drbd_volume_uuid_flags(pd),
		.comm = pd->told,
		.missed = pd->missed,
	};
	h->c.self = drbd_uuid_to_send(&dev->uuids, &env, conn->node_id,
				      &h->c.flags);
	if (drbd_uuid_stable(&env))
		h->c.flags |= DRBD_UUID_FLAG_STABLE;
	h->c.flags |=
		pd->told.flags &
		(DRBD_UUID_FLAG_HAS_UNALLOC | DRBD_UUID_UNALLOC_NODE |
		 DRBD_UUID_FLAG_RESYNC | DRBD_UUID_FLAG_GOT_STABLE |
		 DRBD_UUID_FLAG_DISKLESS_PRIMARY | DRBD_UUID_FLAG_NEW_DATAGEN);
	h->sb = (struct drbd_split_brain) {
		.policy = { conn->conf.after_sb_0p, conn->conf.after_sb_1p,
			    conn->conf.after_sb_2p },
		.always = conn->conf.always_asbp,
		.quorum = st->s.quorum_on,
		.quorate = d >= 0 && st->s.dev[d].old.have_quorum,
		.peer_quorate = pd->state.quorum,
	};
	h->lost = pd->lost;
	h->rr_conflict = conn->conf.rr_conflict;
	h->role = st->s.old.role;
	h->peer_role = pd->state.role;
	/* Use the state we sent, so that both sides decide alike. */
	h->disk = drbd_uuid_negotiated_disk(pd->told_disk, pd->told.flags);
	/* Stays Negotiating: a Primary's attaching disk may become a target. */
	h->own_disk = pd->told_disk;
	h->peer_disk =
		drbd_uuid_negotiated_disk(pd->state.disk, pd->uuids.flags);
	h->stable = drbd_uuid_stable(&env);
	h->peer_lags = drbd_peer_lags_exposed(pd);
	h->peer_forks = drbd_uuid_peer_forks(&dev->uuids, &env, &pd->uuids,
					     h->peer_role == DRBD_ROLE_PRIMARY);
	h->has_data = drbd_uuid_data_accessible(&env);
	h->peers_lack_uuid = h->stable &&
			     !drbd_good_peer_has_uuid(&env, h->c.self);
	h->last_disk = drbd_uuid_last_disk(&env);
	h->early = READ_ONCE(conn->handshakes) <= EARLY_HANDSHAKES;
	h->dry_run = h->c.connecting && drbd_handshake_is_dry_run(conn);
	h->two_primaries = drbd_multi_primary(conn->res);
	h->second_primary = drbd_has_second_primary(conn);
	h->stonith = st->s.conn[c].fencing == DRBD_FENCING_RESOURCE_AND_STONITH;
	h->weak_quorum = d >= 0 && 2 * st->s.dev[d].quorum_computed.quorum_at <=
				   st->s.dev[d].quorum_computed.voters;
	h->other_source = DRBD_NO_NODE;
	for (i = 0; i < DRBD_NODES; i++) {
		if (i == conn->node_id || !env.peer[i].configured ||
		    !drbd_repl_is_target(env.peer[i].repl))
			continue;
		h->other_source = i;
		/* drbd_uuid_to_send() reports the UUID of the active source. */
		if (env.peer[i].repl == DRBD_R_SYNC_TARGET)
			break;
	}
	h->is_source = drbd_any_peer_in(dev, DRBD_R_WF_BITMAP_S) ||
		       drbd_any_peer_in(dev, DRBD_R_SYNC_SOURCE) ||
		       drbd_any_peer_in(dev, DRBD_R_PAUSED_SYNC_S);
	h->is_target = drbd_any_peer_in(dev, DRBD_R_WF_BITMAP_T) ||
		       h->other_source != DRBD_NO_NODE;
	h->partial = drbd_bm_partial_nodes(dev);
	h->csums = env.csums;
	h->two_disks = drbd_uuid_other_disks(&dev->uuids, &env) ==
		       drbd_node_mask(conn->node_id);
	h->peer_behind_source = drbd_behind_our_source(pd, &env);
	drbd_add_last_peer_uuids(dev, &env);
	h->peer_left_behind = drbd_uuid_left_behind(&env, conn->node_id,
						    pd->uuids.current_uuid);
	h->peer_left_behind |= drbd_peer_tagged_stale(pd);
	h->stale_source = drbd_stale_source_exists(pd, &env);
	h->left_behind = drbd_uuid_left_behind(&env, dev->res->node_id, h->c.self);
	h->uuid_in_transit = h->peer_role == DRBD_ROLE_SECONDARY &&
			     dev->uuid_sender & drbd_uuid_authoritative(&env) &
			     pd->uuids.node_mask;
	drbd_collect_revert_limits(pd, h);
}

/* Log the notices of a comparison and run their helpers. */
static void drbd_handshake_handle_notices(struct drbd_peer_device *pd,
					  unsigned int notices)
{
	if (notices & DRBD_HS_BAD_POLICY)
		drbd_err(pd, "after-sb policy is invalid for these roles\n");
	if (notices & DRBD_HS_REVERTING)
		drbd_warn(pd, "going back to older data\n");
	if (notices & DRBD_HS_NOT_REVERTING)
		drbd_warn(pd, "ignoring discard-my-data\n");
	if (notices & DRBD_HS_NO_SOURCE)
		drbd_err(pd, "a resync is needed, but both disks are Inconsistent\n");
	if (notices & DRBD_HS_MAYBE_UNUSED &&
	    !drbd_handshake_log_suppressed(pd->conn))
		drbd_warn(pd, "%s\n", notices & DRBD_HS_UNSTABLE_SPLIT ?
			  "split brain while a node follows another Primary; retrying" :
			  "one generation may be unused; waiting for all nodes to compare");
	if (notices & DRBD_HS_STALE_PEER &&
	    !drbd_handshake_log_suppressed(pd->conn))
		drbd_warn(pd, "an absent node has newer data; not making up a quorum\n");
	if (notices & DRBD_HS_PEER_IS_TARGET &&
	    !drbd_handshake_log_suppressed(pd->conn))
		drbd_info(pd, "peer is a sync target; waiting for a connection to its source\n");
	if (notices & DRBD_HS_SPLIT_BRAIN)
		drbd_err(pd, "split brain, not resolved: disconnecting\n");
	drbd_run_handshake_helpers(pd, notices);
}

static void drbd_log_uuid_decision(struct drbd_peer_device *pd,
				   const struct drbd_handshake *h,
				   const struct drbd_uuid_decision *d)
{
	if (drbd_handshake_log_suppressed(pd->conn) &&
	    d->strategy == pd->logged)
		return;
	pd->logged = d->strategy;
	drbd_info(pd, "%s by rule %s; self %016llX, peer %016llX\n",
		  drbd_strategy_name(d->strategy), drbd_rule_name(d->rule),
		  h->c.self, pd->uuids.current_uuid);
	if (h->dry_run)
		drbd_info(pd, "dry-run connect: not applying this, disconnecting\n");
}

/*
 * Compare UUIDs, log the result and call helpers; may sleep. @attach: a disk is
 * being attached while Connected.
 * It is also set when a connected 8.4 peer is compared again.
 */
void drbd_handshake_compare(struct drbd_peer_device *pd, bool attach,
			    struct drbd_handshake_result *r)
{
	struct drbd_device *dev = pd->dev;
	unsigned int notices = 0;
	struct drbd_handshake *h;
	bool demoted;
	u64 exposed;

	h = kmalloc_obj(*h, GFP_NOIO | __GFP_NOFAIL);
	spin_lock_irq(&dev->res->st.lock);
	drbd_handshake_init_compare(pd, h);
	h->attach = attach;
	/* The peer decides by what we sent, and an attach is not retried. */
	if ((attach || drbd_conn_is_84(pd->conn)) && pd->told_valid &&
	    !pd->attach_untold) {
		h->c.self = pd->told.current_uuid;
		h->c.flags = pd->told.flags;
	}
	/* Another volume has demoted us, but the peer does not know yet. */
	if (h->c.connecting && pd->conn->hs.demoted &&
	    h->role == DRBD_ROLE_SECONDARY)
		h->demotion = DRBD_DEMOTION_DONE;
	drbd_uuid_handshake(h, r);
	if (r->outcome == DRBD_OUTCOME_DEMOTE) {
		/* A split brain; the flags that a demotion changes are moot. */
		notices = r->notices;
		spin_unlock_irq(&dev->res->st.lock);
		demoted = h->dry_run ||
			  drbd_demote_local(dev->res, false) >= DRBD_SS_SUCCESS;
		spin_lock_irq(&dev->res->st.lock);
		/* A dry run only pretends to demote. */
		if (h->dry_run)
			h->role = DRBD_ROLE_SECONDARY;
		else
			drbd_handshake_init_compare(pd, h);
		h->attach = attach;
		h->demotion = demoted ? DRBD_DEMOTION_DONE :
					DRBD_DEMOTION_FAILED;
		pd->conn->hs.demoted = demoted && pd->hs_uuids;
		drbd_uuid_handshake(h, r);
	}
	exposed = dev->uuids.exposed;
	if (r->d.fix && !h->dry_run)
		drbd_uuid_compare_fix(&dev->uuids, &pd->uuids,
				      pd->conn->node_id, r->d.fix,
				      dev->res->dagtag.now);
	/* An attaching disk does not hold the data that this node exposes. */
	if (attach && r->d.fix == DRBD_FIX_REVERT_SELF) {
		dev->uuids.exposed = exposed;
		dev->md_dirty = true;
		drbd_warn(dev, "reverted an unused current UUID; attach again\n");
	}
	spin_unlock_irq(&dev->res->st.lock);
	drbd_log_uuid_decision(pd, h, &r->d);
	if (r->notices & DRBD_HS_INITIAL_SPLIT_BRAIN &&
	    r->outcome == DRBD_OUTCOME_CONNECT)
		drbd_warn(pd, "split brain, resolved: discarding the changes of %s\n",
			  drbd_strategy_is_target(r->d.strategy) ? "this node" :
								   "the peer");
	kfree(h);
	drbd_handshake_handle_notices(pd, notices | r->notices);
}

/*
 * Would connecting to @pd link a stale diskless Primary to newer disks? That
 * outdates them, and a resync from a stale disk could then give it quorum.
 */
static bool drbd_joins_replaced_primary(struct drbd_peer_device *pd)
{
	const struct drbd_state_vector *s = &pd->dev->res->st.s;
	struct drbd_peer_device *other;
	unsigned int c;

	if (pd->dev->res->cluster.had_two_primaries)
		return false;
	for (c = 0; c < s->nconn; c++) {
		other = drbd_device_peer(pd->dev, s->conn[c].node_id);
		if (!other || drbd_pd_repl(other) == DRBD_R_OFF)
			continue;
		if (s->conn[c].old.peer_role == DRBD_ROLE_PRIMARY &&
		    !other->state.susp_nod && drbd_has_replaced(pd, other))
			return true;
		if (pd->state.role == DRBD_ROLE_PRIMARY &&
		    !pd->state.susp_nod && drbd_has_replaced(other, pd))
			return true;
	}
	return false;
}

/* Is our sync source @pd known to have all completed writes of its Primary? */
static bool drbd_source_is_mirror(struct drbd_peer_device *pd)
{
	const struct drbd_state_dev *sd = drbd_req_state(pd->dev);
	enum drbd_repl repl = drbd_pd_repl(pd);

	if ((repl != DRBD_R_WF_BITMAP_T && !drbd_repl_is_target(repl)) ||
	    drbd_pd_state(pd)->old.disk != DRBD_D_UP_TO_DATE)
		return false;
	if (pd->conn->conf.wire_protocol != DRBD_PROTOCOL_C)
		return pd->uuids.flags & DRBD_UUID_FLAG_CRASHED_PRIMARY;
	return sd->old.crashed_primary || sd->md_flags & DRBD_MDF_SYNC_MIRROR;
}

/* Would @pd, which may lag, become a second source beside such a mirror? */
static bool drbd_rivals_mirror(struct drbd_peer_device *pd)
{
	bool async = pd->conn->conf.wire_protocol != DRBD_PROTOCOL_C;
	const struct drbd_state_vector *s = &pd->dev->res->st.s;
	struct drbd_peer_device *other;
	unsigned int c;

	if (!drbd_strategy_is_target(pd->hs.d.strategy) ||
	    pd->state.role == DRBD_ROLE_PRIMARY ||
	    !(pd->uuids.flags & DRBD_UUID_FLAG_STABLE) ||
	    pd->uuids.flags & DRBD_UUID_FLAG_CRASHED_PRIMARY)
		return false;
	for (c = 0; c < s->nconn; c++) {
		other = drbd_device_peer(pd->dev, s->conn[c].node_id);
		if (other && (async || s->conn[c].async) &&
		    drbd_source_is_mirror(other) &&
		    drbd_uuid_equal(other->uuids.current_uuid,
				    pd->uuids.current_uuid))
			return true;
	}
	return false;
}

/*
 * Has each peer that is configured with a disk sent us a current UUID, if only
 * in a handshake that failed? All but @pd must have had that disk attached. A
 * detached @pd sends no UUID if it has forgotten its votes too, and two such
 * nodes must not form a quorum; see &drbd_exposed_uuid.proven.
 */
static bool drbd_other_disks_seen(struct drbd_peer_device *pd)
{
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		struct drbd_peer_device *other = drbd_device_peer(pd->dev, n);
		struct drbd_state_pd *sp = other ? drbd_pd_state(other) : NULL;

		if (!sp || !sp->bitmap)
			continue;
		if (!other->uuids.current_uuid ||
		    (other != pd && other->state.disk < DRBD_D_INCONSISTENT))
			return false;
	}
	return true;
}

/* Are we connected to an UpToDate disk with quorum, if only by force? */
static bool drbd_has_quorate_disk_peer(struct drbd_device *dev)
{
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		struct drbd_peer_device *pd = drbd_device_peer(dev, n);
		struct drbd_state_pd *sp = pd ? drbd_pd_state(pd) : NULL;

		if (sp && sp->old.repl != DRBD_R_OFF &&
		    sp->old.disk == DRBD_D_UP_TO_DATE && pd->quorate)
			return true;
	}
	return false;
}

/*
 * A node that has restarted while detached does not know which writes it has
 * voted for, and any other disk may be the only one with them. Might it make up
 * a quorum with @pd that lacks these writes? Once it has seen all disks,
 * would_vote_for_stale_peer() can tell whether @pd is stale.
 */
bool drbd_vote_is_uninformed(struct drbd_peer_device *pd)
{
	struct drbd_device *dev = pd->dev;
	const struct drbd_state_dev *sd = drbd_req_state(dev);
	u64 uuid = dev->sb.current_uuid;
	struct drbd_uuid_env env;

	lockdep_assert_held(&dev->res->st.lock);

	if (!sd || sd->old.disk == DRBD_D_DISKLESS || dev->exposed.proven ||
	    !(dev->sb.flags & DRBD_MDF_DETACHED_VOTER) ||
	    sd->old.have_quorum || pd->state.quorum ||
	    drbd_has_quorate_disk_peer(dev))
		return false;
	if (!drbd_other_disks_seen(pd))
		return true;
	/* Our own disk may be stale too, and must not be the best of the two. */
	if (!(dev->sb.flags & DRBD_MDF_WAS_UP_TO_DATE) ||
	    (!drbd_uuid_equal(pd->uuids.current_uuid, uuid) &&
	     drbd_peer_has_uuid(&pd->uuids, uuid)))
		return false;
	drbd_volume_uuid_env(dev, &env);
	drbd_add_last_peer_uuids(dev, &env);
	return drbd_uuid_left_behind(&env, dev->res->node_id, uuid);
}

/*
 * While its @disk attaches or detaches, a Secondary compares no UUIDs. If it
 * connected to an older disk then, it would expose that one's UUID and give it
 * its vote. Returns true if the connect has to wait.
 */
bool drbd_compare_waits(struct drbd_peer_device *pd, enum drbd_disk disk)
{
	struct drbd_device *dev = pd->dev;
	const char *event;

	guard(spinlock_irq)(&dev->res->st.lock);
	if (dev->res->st.s.old.role == DRBD_ROLE_PRIMARY)
		return false;
	if (disk >= DRBD_D_NEGOTIATING && drbd_joins_replaced_primary(pd))
		event = "demotion of a replaced Primary";
	else if (disk >= DRBD_D_NEGOTIATING && drbd_rivals_mirror(pd))
		event = "running resync to end";
	else if (disk > DRBD_D_DISKLESS && disk < DRBD_D_NEGOTIATING &&
		 !drbd_conn_is_84(pd->conn) && pd->uuids_valid &&
		 pd->state.disk == DRBD_D_UP_TO_DATE &&
		 !drbd_uuid_unset(dev->uuids.exposed) &&
		 !drbd_peer_has_uuid(&pd->uuids, dev->uuids.exposed))
		event = "attach or detach to end";
	else if (drbd_vote_is_uninformed(pd))
		event = "other disks, as this node has restarted while detached";
	else if (drbd_survivor_waits(pd))
		event = "decision whether this disk is UpToDate";
	else
		return false;
	if (!drbd_handshake_log_suppressed(pd->conn))
		drbd_info(pd, "connect waits for the %s\n", event);
	return true;
}

/* Dry run of drbd_handshake_compare() for a Negotiating local disk */
bool drbd_handshake_refuses_attach(struct drbd_peer_device *pd)
{
	struct drbd_handshake *h __free(kfree) =
		kmalloc_obj(*h, GFP_NOIO | __GFP_NOFAIL);
	struct drbd_handshake_result r;

	guard(spinlock_irq)(&pd->dev->res->st.lock);
	if (!drbd_pd_state(pd))
		return false;
	drbd_handshake_init_compare(pd, h);
	h->attach = true;
	drbd_uuid_handshake(h, &r);
	return r.outcome == DRBD_OUTCOME_DISCONNECT;
}

/* Strategy by the UUIDs alone, which must be valid; @h is scratch space. */
enum drbd_strategy drbd_handshake_strategy(struct drbd_peer_device *pd,
					   struct drbd_handshake *h)
{
	struct drbd_uuid_decision d;

	lockdep_assert_held(&pd->dev->res->st.lock);

	drbd_handshake_init_compare(pd, h);
	drbd_uuid_compare(&h->c, &d);
	return d.strategy;
}

/* Did the peer send its UUIDs before it learned of a new current UUID? */
static noinline_for_stack bool drbd_uuids_crossed(struct drbd_peer_device *pd)
{
	const struct drbd_uuids *ids = &pd->dev->uuids;
	int node = pd->conn->node_id;
	struct drbd_uuid_env env;

	drbd_volume_uuid_env(pd->dev, &env);
	if (!env.peer[node].uuids)
		return false;
	/* The peer will adopt the new UUID that is on its way. */
	if ((pd->dev->generating || pd->uuids.flags & DRBD_UUID_FLAG_STABLE ||
	     pd->told.flags & DRBD_UUID_FLAG_NEW_DATAGEN) &&
	    env.disk == DRBD_D_UP_TO_DATE && env.peer[node].disk == env.disk &&
	    drbd_uuid_report_pending(ids, &env, node))
		return true;
	/* The peer has since acked a write under our current UUID. */
	if (env.disk == DRBD_D_UP_TO_DATE && env.peer[node].disk == env.disk &&
	    drbd_uuid_equal(pd->acked_uuid, ids->current_uuid) &&
	    !ids->slots[node].uuid &&
	    !drbd_peer_has_uuid(&pd->uuids, ids->current_uuid) &&
	    drbd_uuid_known(ids, pd->uuids.current_uuid))
		return true;
	return drbd_uuid_crossed_promotion(ids, &env, node);
}

static bool drbd_can_compare(struct drbd_peer_device *pd, int d, int c)
{
	struct drbd_states *st = &pd->dev->res->st;

	if (c < 0 || d < 0 || !pd->uuids_valid)
		return false;
	if (st->s.dev[d].old.disk < DRBD_D_INCONSISTENT)
		return false;
	if (st->s.conn[c].old.cstate != DRBD_C_CONNECTED)
		return false;
	if (drbd_state_pd(&st->s, d, c)->old.disk < DRBD_D_INCONSISTENT)
		return false;
	return !drbd_uuids_crossed(pd);
}

/*
 * In a split brain, the peer would wait or ask forever. Reconnect, so
 * that the handshake reports it. Next to a Primary, the handshake would
 * only be retried, so reconnect only if the peer waits for our bitmap.
 */
static bool drbd_split_brain_reconnects(struct drbd_peer_device *pd,
					const struct drbd_handshake *h)
{
	if (pd->last_conn == DRBD_R_WF_BITMAP_T)
		return true;
	return h->stable && h->role == DRBD_ROLE_SECONDARY &&
	       pd->uuids.flags & DRBD_UUID_FLAG_STABLE;
}

/* Would a handshake show that our generation is unused, and revert it? */
static bool drbd_connect_reverts(struct drbd_handshake *h)
{
	struct drbd_handshake_result r;

	h->c.connecting = true;
	drbd_uuid_handshake(h, &r);
	h->c.connecting = false;
	return r.d.fix == DRBD_FIX_REVERT_SELF;
}

/*
 * Call before asking @pd to compare UUIDs. An Inconsistent disk with an unused
 * UUID would become the source, and make the good disk Inconsistent too. Only a
 * handshake can revert that UUID, so reconnect instead and return true.
 */
bool drbd_reconnect_to_revert(struct drbd_peer_device *pd)
{
	struct drbd_handshake *h __free(kfree) =
		kmalloc_obj(*h, GFP_NOIO | __GFP_NOFAIL);
	struct drbd_device *dev = pd->dev;
	struct drbd_states *st = &dev->res->st;

	scoped_guard(spinlock_irq, &st->lock) {
		if (st->s.old.role != DRBD_ROLE_SECONDARY || !pd->uuids_valid ||
		    drbd_pd_repl(pd) != DRBD_R_ESTABLISHED ||
		    drbd_req_disk(dev) != DRBD_D_INCONSISTENT)
			return false;
		drbd_handshake_init_compare(pd, h);
		/* A handshake sends our UUIDs anew. */
		h->c.sent = false;
		if (!drbd_connect_reverts(h))
			return false;
	}
	drbd_reconnect(pd->conn, "our current UUID is unused");
	return true;
}

/*
 * Has our good disk followed a new Primary since it sent the UUIDs in @h, and
 * that of the peer has not? A resync by those UUIDs would undo its writes.
 */
static bool drbd_answer_overtaken(struct drbd_peer_device *pd,
				  const struct drbd_handshake *h)
{
	u64 uuid = pd->dev->uuids.current_uuid;

	return drbd_req_disk(pd->dev) == DRBD_D_UP_TO_DATE &&
	       h->peer_disk < DRBD_D_UP_TO_DATE &&
	       !drbd_uuid_equal(h->c.self, uuid) &&
	       !drbd_peer_has_uuid(&pd->uuids, uuid);
}

/* Fill in @h and @r. Returns false if the UUIDs cannot be compared now. */
static bool drbd_compare_decide(struct drbd_peer_device *pd,
				enum drbd_compare_kind kind,
				struct drbd_handshake *h,
				struct drbd_compare_now *r)
{
	struct drbd_states *st = &pd->dev->res->st;
	int c = drbd_states_conn(st, pd->conn->node_id);
	int d = drbd_states_dev(st, pd->dev->volume);
	struct drbd_state_pd *sp;

	if (!drbd_can_compare(pd, d, c))
		return false;
	sp = drbd_state_pd(&st->s, d, c);
	drbd_handshake_init_compare(pd, h);
	h->disk = st->s.dev[d].old.disk;
	drbd_uuid_rewind_to_sent(&pd->questions, kind, h);
	h->peer_disk = sp->old.disk;
	h->peer_role = st->s.conn[c].old.peer_role;
	drbd_uuid_compare_now(h, kind, r);
	/* Only an Outdated disk would ask the UpToDate peer for a resync. */
	if (h->peer_disk == DRBD_D_CONSISTENT &&
	    drbd_state_has_good_data(&st->s, d, DRBD_OLD))
		r->take_disk = false;
	if (kind == DRBD_COMPARE_REQUESTED &&
	    drbd_split_brain_reconnects(pd, h) &&
	    sp->old.repl == DRBD_R_ESTABLISHED &&
	    !drbd_strategy_determined(r->d.strategy))
		r->reconnect = true;
	if (kind == DRBD_COMPARE_DISKLESS_PRIMARY &&
	    h->role == DRBD_ROLE_SECONDARY && h->disk == DRBD_D_OUTDATED &&
	    sp->old.repl == DRBD_R_ESTABLISHED &&
	    !drbd_strategy_determined(r->d.strategy) && drbd_connect_reverts(h))
		r->reconnect = true;
	if (r->repl == DRBD_R_WF_BITMAP_T && drbd_answer_overtaken(pd, h)) {
		r->reconnect = true;
		r->repl = DRBD_R_OFF;
	}
	if (r->reconnect)
		drbd_warn(pd, "cannot agree on a resync; reconnecting\n");
	if (r->repl != DRBD_R_OFF && drbd_ov_can_abort(pd)) {
		drbd_warn(pd, "aborting online verify for a resync; reconnecting\n");
		r->reconnect = true;
		r->repl = DRBD_R_OFF;
	}
	/*
	 * Leave the bitmap alone in a resync, as the peer is only told of newly
	 * set bits, and while the peer's is coming in, which will start one.
	 */
	if (sp->old.repl != DRBD_R_ESTABLISHED &&
	    drbd_resync_must_repeat(sp->old.repl, r->repl))
		pd->resync.again = r->repl;
	if (sp->old.repl != DRBD_R_ESTABLISHED || READ_ONCE(pd->resync.rx_open))
		r->repl = DRBD_R_OFF;
	return true;
}

/* Take the peer's disk state or start the resync. Returns false if refused. */
static bool drbd_compare_change_state(struct drbd_peer_device *pd,
				      const struct drbd_handshake *h,
				      const struct drbd_compare_now *r)
{
	struct drbd_device *dev = pd->dev;
	struct drbd_states *st = &dev->res->st;
	struct drbd_state_pd *sp;
	struct drbd_change chg;
	enum drbd_rv rv;
	int d;

	drbd_change_begin(&chg, st, DRBD_CHG_LOCAL_ONLY);
	chg.cause = "compare-uuids";
	d = drbd_states_dev(st, dev->volume);
	sp = drbd_pd_state(pd);
	/* Don't undo fencing: the peer may be fenced too by now. */
	if (sp && r->take_disk && !dev->outdated &&
	    sp->old.disk == h->peer_disk && st->s.dev[d].old.disk == h->disk &&
	    !drbd_state_misses_primary(&st->s, d) &&
	    !drbd_state_needs_resync(&st->s, d))
		st->s.dev[d].new.disk = sp->old.disk;
	else if (sp && !r->take_disk && sp->old.repl == DRBD_R_ESTABLISHED)
		sp->new.repl = r->repl;
	rv = drbd_change_end(&chg);
	/* A reconnect would cost the quorum too. The target asks again. */
	if (rv != DRBD_SS_NO_QUORUM)
		drbd_resync_reconnect_if_refused(pd, rv);
	return rv >= DRBD_SS_SUCCESS;
}

/* Compare UUIDs with a connected peer, and start a resync if needed. */
void drbd_compare_now(struct drbd_peer_device *pd, enum drbd_compare_kind kind)
{
	struct drbd_device *dev = pd->dev;
	struct drbd_states *st = &dev->res->st;
	struct drbd_handshake_result todo;
	struct drbd_compare_now r = {};
	struct drbd_state_pd *sp;
	struct drbd_handshake *h __free(kfree) =
		kmalloc_obj(*h, GFP_NOIO | __GFP_NOFAIL);
	bool considered;

	guard(mutex)(&pd->compare);
	spin_lock_irq(&st->lock);
	if (!drbd_compare_decide(pd, kind, h, &r)) {
		spin_unlock_irq(&st->lock);
		return;
	}
	considered = pd->consider_resync && r.repl != DRBD_R_OFF;
	pd->consider_resync &= !considered;	/* compare only once */
	if (r.d.fix)
		drbd_uuid_compare_fix(&dev->uuids, &pd->uuids,
				      pd->conn->node_id, r.d.fix,
				      dev->res->dagtag.now);
	sp = drbd_pd_state(pd);
	if (r.discharge && sp->old.reconcile_owed) {
		sp->old.reconcile_owed = false;
		drbd_state_begin(&st->s);
		if (!drbd_state_hold_active(&st->s))
			drbd_cluster_queue_empty_twopc(dev->res);
	}
	spin_unlock_irq(&st->lock);
	if (r.reconnect)
		drbd_conn_lost(pd->conn, DRBD_C_NETWORK_FAILURE);
	if (!r.take_disk && r.repl == DRBD_R_OFF)
		return;
	drbd_log_uuid_decision(pd, h, &r.d);
	todo = (struct drbd_handshake_result) { .d = r.d, .bitmap = r.bitmap };
	if (!r.take_disk)
		drbd_bm_apply_handshake(pd, &todo);
	if (!drbd_compare_change_state(pd, h, &r) && considered) {
		guard(spinlock_irq)(&st->lock);
		pd->consider_resync = pd->uuids_valid;
	}
}

/* The disk lacks the generation of a diskless Primary: resync from a peer. */
void drbd_find_sync_source(struct drbd_device *dev)
{
	struct drbd_handshake *h __free(kfree) =
		kmalloc_obj(*h, GFP_NOIO | __GFP_NOFAIL);
	struct drbd_uuid_env *env __free(kfree) =
		kmalloc_obj(*env, GFP_NOIO | __GFP_NOFAIL);
	struct drbd_states *st = &dev->res->st;
	enum drbd_strategy best = DRBD_UNRELATED_DATA;
	struct drbd_peer_device *pd, *from = NULL;
	struct drbd_uuid_decision with;
	struct drbd_change chg;
	enum drbd_repl repl;
	bool may_upgrade;
	int d, n;

	spin_lock_irq(&st->lock);
	drbd_volume_uuid_env(dev, env);
	for (n = 0; env->disk >= DRBD_D_INCONSISTENT && n < DRBD_NODES; n++) {
		pd = drbd_device_peer(dev, n);
		if (!pd || !pd->uuids_valid ||
		    !drbd_uuid_connected(&env->peer[n]) ||
		    env->peer[n].disk != DRBD_D_UP_TO_DATE)
			continue;
		drbd_handshake_init_compare(pd, h);
		drbd_uuid_compare(&h->c, &with);
		drbd_uuid_disk_override(&h->c, env->disk, DRBD_D_UP_TO_DATE,
					&with);
		if (drbd_strategy_preference(with.strategy) >
		    drbd_strategy_preference(best) ||
		    (from && with.strategy == best &&
		     pd->uuids.dirty_bits < from->uuids.dirty_bits)) {
			best = with.strategy;
			from = pd;
		}
	}
	if (from && !kref_get_unless_zero(&from->refs))
		from = NULL;
	d = drbd_states_dev(st, dev->volume);
	if (d >= 0)
		st->s.dev[d].old.try_resync_from = DRBD_NO_NODE;
	may_upgrade = drbd_uuid_may_upgrade_disk(&dev->uuids, env);
	spin_unlock_irq(&st->lock);
	if (!from)
		return;
	repl = env->peer[from->conn->node_id].repl;
	if (best == DRBD_NO_SYNC && may_upgrade) {
		drbd_change_begin(&chg, st, DRBD_CHG_LOCAL_ONLY);
		chg.cause = "compare-uuids";
		d = drbd_states_dev(st, dev->volume);
		/* An Outdated disk may lack writes despite these UUIDs. */
		if (d >= 0 && st->s.dev[d].old.disk == DRBD_D_CONSISTENT)
			st->s.dev[d].new.disk = DRBD_D_UP_TO_DATE;
		drbd_change_end(&chg);
	} else if (best != DRBD_NO_SYNC && repl != DRBD_R_WF_BITMAP_T &&
		   (!drbd_repl_is_target(repl) ||
		    READ_ONCE(from->resync.unstable))) {
		drbd_resync_identify_target(from);
		drbd_send_uuids(from, DRBD_UUID_FLAG_RESYNC |
					      DRBD_UUID_FLAG_DISKLESS_PRIMARY);
		drbd_compare_now(from, DRBD_COMPARE_DISKLESS_PRIMARY);
	}
	drbd_peer_device_put(from);
}
