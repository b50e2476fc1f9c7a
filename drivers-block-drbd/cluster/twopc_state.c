// SPDX-License-Identifier: GPL-2.0-only
/* How a two-phase commit reads and changes the state of this node */

#include <linux/bitfield.h>
#include <linux/jiffies.h>

#include "../io/io.h"
#include "../meta/meta.h"
#include "../net/net.h"
#include "../resync/exchange_rules.h"
#include "../resync/resync.h"
#include "../state/flag_rules.h"
#include "../state/log.h"
#include "../state/vector_rules.h"
#include "cluster.h"
#include "handshake_rules.h"
#include "twopc_rules.h"

/*
 * Has a diskless peer exposed newer data than the local disk has?
 * With @sure, only if &drbd_peer_device.ahead_of is our current generation.
 */
static bool drbd_device_behind_diskless_peer(struct drbd_device *dev, bool sure)
{
	struct drbd_states *st = &dev->res->st;
	struct drbd_connection *conn;
	unsigned long node;

	lockdep_assert_held(&dev->res->st.lock);

	xa_for_each(&dev->res->connections, node, conn) {
		struct drbd_peer_device *pd =
			xa_load(&conn->peer_devices, dev->volume);
		int c = drbd_states_conn(st, node);

		if (pd && c >= 0 &&
		    st->s.conn[c].old.cstate >= DRBD_C_CONNECTING &&
		    pd->uuids_valid && pd->state.disk == DRBD_D_DISKLESS &&
		    (!sure ||
		     drbd_uuid_equal(pd->ahead_of, dev->uuids.current_uuid)) &&
		    drbd_uuid_is_behind(&dev->uuids, pd->uuids.current_uuid))
			return true;
	}
	return false;
}

static bool drbd_twopc_has_data(struct drbd_resource *res, unsigned int d)
{
	const struct drbd_state_dev *sd = &res->st.s.dev[d];
	struct drbd_device *dev = xa_load(&res->devices, sd->volume);

	return drbd_state_has_good_data(&res->st.s, d, DRBD_OLD) &&
	       (sd->old.disk != DRBD_D_UP_TO_DATE || !dev ||
		!drbd_device_behind_diskless_peer(dev, false));
}

/*
 * Mask of the nodes that have been replaced if they turn out to be Primary: we
 * have left their disk behind, and no third one can have resynced it. Such a
 * node must go on counting us as a voter, or it would resume with old data.
 * We may have missed the end of our own resync of it, so this is no proof.
 */
static u64 drbd_overtaken_nodes(struct drbd_resource *res)
{
	const struct drbd_state_vector *s = &res->st.s;
	struct drbd_device *dev;
	unsigned long volume;
	u64 nodes = 0;
	unsigned int c;

	if (!s->quorum_on)
		return 0;
	xa_for_each(&res->devices, volume, dev) {
		const struct drbd_uuids *ids = &dev->uuids;
		u64 disks = 0;
		int n;

		for (n = 0; n < DRBD_NODES; n++) {
			u32 flags = DRBD_MDF_HAVE_BITMAP;

			/* A node that is not our peer may have a disk. */
			if (drbd_states_conn(&res->st, n) < 0)
				flags |= DRBD_MDF_NODE_EXISTS;
			if (n != ids->self && ids->slots[n].flags & flags)
				disks |= drbd_node_mask(n);
		}
		if (drbd_req_disk(dev) >= DRBD_D_OUTDATED &&
		    hweight64(disks) == 1 && ids->slots[__ffs64(disks)].uuid)
			nodes |= disks;
		/* Diskless nodes cannot tell which Primary is the later one. */
		if (drbd_req_disk(dev) == DRBD_D_OUTDATED &&
		    res->cluster.last_primaries &&
		    !drbd_state_has_good_data(s, drbd_states_dev(&res->st, volume),
					      DRBD_NEW))
			nodes = ~0ULL;
	}
	for (c = 0; c < s->nconn; c++) {
		if (s->conn[c].new.cstate == DRBD_C_CONNECTED)
			nodes &= ~drbd_node_mask(s->conn[c].node_id);
	}
	return nodes & ~res->cluster.last_primaries;
}

/*
 * Mask of the peers that our disk has left behind, but that still report a good
 * disk with quorum. Our UUIDs have yet to reach them.
 */
static u64 drbd_unaware_peers(struct drbd_resource *res)
{
	const struct drbd_state_vector *s = &res->st.s;
	struct drbd_device *dev;
	unsigned long volume;
	u64 nodes = 0;
	unsigned int c;

	if (!s->quorum_on || res->cluster.had_two_primaries)
		return 0;
	xa_for_each(&res->devices, volume, dev) {
		const struct drbd_uuids *ids = &dev->uuids;

		if (drbd_req_disk(dev) < DRBD_D_OUTDATED)
			continue;
		for (c = 0; c < s->nconn; c++) {
			int n = s->conn[c].node_id;
			struct drbd_peer_device *pd = drbd_device_peer(dev, n);

			if (!pd || !pd->uuids_valid || !ids->slots[n].uuid ||
			    drbd_pd_repl(pd) == DRBD_R_OFF)
				continue;
			if (pd->state.conn == DRBD_R_ESTABLISHED &&
			    pd->state.disk >= DRBD_D_CONSISTENT &&
			    pd->state.quorum &&
			    !drbd_peer_has_uuid(&pd->uuids,
						ids->current_uuid) &&
			    drbd_uuid_known(ids, pd->uuids.current_uuid))
				nodes |= drbd_node_mask(n);
		}
	}
	return nodes;
}

/*
 * Would our own transaction take the only good disk that we know of away from
 * the @primaries among our peers? They may agree, as they learn with a delay
 * that another disk has become a sync target. Or they know before us that its
 * resync has ended, but our P_OUT_OF_SYNC for their last writes would undo that.
 */
static bool drbd_twopc_takes_last_disk(struct drbd_resource *res, u64 primaries)
{
	const struct drbd_twopc_msg *msg = &res->cluster.tp.msg;

	if (res->cluster.tp.state != DRBD_TWOPC_PREPARING)
		return false;
	if (drbd_twopc_is_disconnect(msg))
		primaries &= drbd_node_mask(msg->target);
	else if (FIELD_GET(DRBD_STATE_DISK, msg->value) != DRBD_D_DETACHING)
		return false;
	return primaries && drbd_has_only_good_disk(res, msg->volume);
}

void drbd_twopc_fill_env(struct drbd_resource *res, struct drbd_twopc_env *env)
{
	const struct drbd_state_vector *s = &res->st.s;
	struct drbd_peer_device *pd;
	unsigned long volume;
	unsigned int c, d;

	*env = (struct drbd_twopc_env) {
		.members = s->old.members,
		.overtaken = drbd_overtaken_nodes(res),
		.unaware = drbd_unaware_peers(res),
		.primary = s->old.role == DRBD_ROLE_PRIMARY,
		.quorate = drbd_state_all_quorate(s, DRBD_OLD),
		.empty_pending = res->cluster.empty_due ||
				 res->cluster.empty_running,
		.effects_pending = atomic_read(&res->st.backlog),
		.known_volume = true,
		.no_volumes = !s->ndev,
		.twopc_timeout = res->opts.twopc_timeout,
		.retry_timeout = res->opts.twopc_retry_timeout,
		.auto_promote_timeout = res->opts.auto_promote_timeout,
	};
	for (d = 0; d < s->ndev; d++) {
		env->data_access |= drbd_twopc_has_data(res, d);
		env->have_disk |= s->dev[d].old.disk > DRBD_D_DISKLESS;
		env->good_disks += s->dev[d].old.disk == DRBD_D_UP_TO_DATE;
		env->reader |= s->dev[d].open && !s->dev[d].writable &&
			       !s->old.fail_io;
	}
	for (c = 0; c < s->nconn; c++) {
		const struct drbd_state_conn *sc = &s->conn[c];
		u64 node = drbd_node_mask(sc->node_id);
		struct drbd_connection *conn =
			xa_load(&res->connections, sc->node_id);
		bool quorate = s->ndev > 0;

		env->configured |= node;
		for (d = 0; d < s->ndev; d++) {
			if (drbd_state_pd(s, d, c)->bitmap)
				env->diskful |= node;
			else
				env->diskless |= node;
			env->good_disks += drbd_state_pd(s, d, c)->old.disk ==
					   DRBD_D_UP_TO_DATE;
		}
		if (!conn)
			continue;
		env->ping_timeout =
			max(env->ping_timeout, conn->conf.ping_timeo);
		if (sc->two_primaries)
			env->two_primaries |= node;
		xa_for_each(&conn->peer_devices, volume, pd) {
			if (sc->old.cstate >= DRBD_C_CONNECTING &&
			    pd->hs_state && pd->state.disk == DRBD_D_UP_TO_DATE)
				env->up_to_date |= node;
		}
		if (sc->old.cstate == DRBD_C_CONNECTING)
			env->connecting |= node;
		if (sc->old.cstate != DRBD_C_CONNECTED)
			continue;
		env->connected |= node;
		if (sc->protocol < DRBD_PROTO_9_MIN)
			env->peers_84 |= node;
		if (sc->old.peer_role == DRBD_ROLE_PRIMARY)
			env->primary_peers |= node;
		for (d = 0; d < s->ndev && quorate; d++) {
			pd = xa_load(&conn->peer_devices, s->dev[d].volume);
			quorate = pd && pd->quorate;
		}
		env->peer_quorate |= quorate;
	}
	env->takes_last_disk =
		drbd_twopc_takes_last_disk(res, env->primary_peers);
	env->own_ms = jiffies_to_msecs(jiffies - res->cluster.own_since);
}

/* Translate a peer's request into our new state. */
enum drbd_rv drbd_twopc_propose_remote(struct drbd_states *st,
				       const struct drbd_twopc_msg *msg)
{
	struct drbd_wire_change change = {
		.mask = msg->mask,
		.val = msg->value,
	};
	int c = drbd_states_conn(st, msg->initiator);
	bool disconnect = drbd_twopc_is_disconnect(msg);
	bool all = msg->volume == DRBD_NO_VOLUME;
	enum drbd_rv rv;
	unsigned int conn, d;

	if (c < 0)
		return DRBD_SS_NEED_CONNECTION;
	rv = drbd_wire_change_from_peer(&change, st->s.conn[c].protocol);
	if (rv != DRBD_SS_SUCCESS)
		return rv;
	conn = FIELD_GET(DRBD_STATE_CONN, change.val);
	for (d = 0; d < st->s.ndev; d++) {
		struct drbd_state_pd *pd = drbd_state_pd(&st->s, d, c);
		struct drbd_state_dev *dev = &st->s.dev[d];

		if (!all && msg->volume != dev->volume)
			continue;
		/*
		 * A promotion does not say which disks it raises. A wrong guess
		 * would raise our Outdated disk too, so wait for the P_STATE.
		 * It cannot raise a volume that has no disk.
		 */
		if (all && st->s.ndev > 1 &&
		    (pd->old.disk == DRBD_D_OUTDATED ||
		     pd->old.disk <= DRBD_D_FAILED) &&
		    drbd_twopc_role_value(msg) == DRBD_ROLE_PRIMARY)
			continue;
		/* Don't outdate a disk that is already in a worse state. */
		if (change.mask & DRBD_STATE_DISK &&
		    !(disconnect && dev->old.disk < DRBD_D_OUTDATED))
			dev->new.disk = FIELD_GET(DRBD_STATE_DISK, change.val);
		/* For an Inconsistent peer, see reset_lost_peer(). */
		if (change.mask & DRBD_STATE_PDSK &&
		    !(disconnect && pd->old.disk < DRBD_D_INCONSISTENT))
			pd->new.disk = FIELD_GET(DRBD_STATE_PDSK, change.val);
		if (change.mask & DRBD_STATE_CONN &&
		    (conn > DRBD_R_OFF || (!all && conn == DRBD_R_OFF)))
			pd->new.repl = conn;
	}
	/* An 8.4 peer asks to be promoted for each volume. */
	if (change.mask & DRBD_STATE_PEER &&
	    (all || drbd_state_conn_is_84(&st->s.conn[c])))
		st->s.conn[c].new.peer_role =
			FIELD_GET(DRBD_STATE_PEER, change.val);
	/* Set it in the old state, which outlasts the check of a PREPARE. */
	if (st->s.conn[c].new.peer_role == DRBD_ROLE_PRIMARY &&
	    st->s.conn[c].old.cstate == DRBD_C_CONNECTED)
		st->s.conn[c].old.may_be_primary = true;
	if (all && change.mask & DRBD_STATE_CONN && conn <= DRBD_C_CONNECTED)
		drbd_state_set_cstate(&st->s, c, conn);
	return rv;
}

static bool twopc_is_repeated_connect(struct drbd_resource *res,
				      const struct drbd_twopc_msg *msg)
{
	struct drbd_connection *conn;

	guard(rcu)();
	conn = xa_load(&res->connections, msg->initiator);
	return conn && drbd_twopc_is_connect(msg) &&
	       drbd_handshake_log_suppressed(conn);
}

/*
 * After the loss of a Primary, our disk is Consistent until an empty
 * transaction has ended, but the initiator may still take it for UpToDate: our
 * vote can overtake the P_STATE. If it has no good disk itself, it would become
 * Primary and write to ours, which would not adopt its new current UUID. Its
 * disk state here may be stale too, unless the PREPARE itself sets it.
 *
 * A disk that has stayed UpToDate may not have the last writes of that Primary
 * yet, and remote reads would overtake them.
 */
static bool twopc_promotion_too_early(struct drbd_resource *res,
				      const struct drbd_twopc_msg *msg)
{
	const struct drbd_state_vector *s = &res->st.s;
	int c = drbd_states_conn(&res->st, msg->initiator);
	unsigned int d;

	if (drbd_twopc_role_value(msg) != DRBD_ROLE_PRIMARY)
		return false;
	for (d = 0; d < s->ndev; d++) {
		bool reads = drbd_state_pd(s, d, c)->new.disk <
			     DRBD_D_UP_TO_DATE;
		enum drbd_disk disk = s->dev[d].old.disk;

		if (disk == DRBD_D_CONSISTENT && res->try_up_to_date &&
		    (reads || !(msg->mask & DRBD_STATE_DISK)))
			return true;
		if (disk == DRBD_D_UP_TO_DATE && reads &&
		    drbd_lost_peer_writes_pending(res))
			return true;
	}
	return false;
}

/* Could the initiator become Primary on older data than ours, or our source's? */
static noinline_for_stack bool
twopc_promotes_stale_data(struct drbd_resource *res,
			  const struct drbd_twopc_msg *msg)
{
	struct drbd_uuid_env env;
	struct drbd_device *dev;
	unsigned long volume;
	u64 stale;

	if (drbd_twopc_role_value(msg) != DRBD_ROLE_PRIMARY)
		return false;
	xa_for_each(&res->devices, volume, dev) {
		drbd_volume_uuid_env(dev, &env);
		stale = drbd_uuid_stale_peers(&dev->uuids, &env, DRBD_D_CONSISTENT) &
			drbd_node_mask(msg->initiator);
		if (env.peer[msg->initiator].disk != DRBD_D_UP_TO_DATE)
			stale |= drbd_uuid_stale_peers(&dev->uuids, &env,
						       DRBD_D_UP_TO_DATE);
		if ((stale || drbd_uuid_stale_for_source(&env, msg->initiator)) &&
		    drbd_uuid_stable(&env))
			return true;
	}
	return false;
}

/*
 * This Primary has no data, so the data that the initiator reaches may be that
 * of a successor. As a second Primary, it would lead us to that generation.
 */
static bool twopc_promotes_past_us(struct drbd_resource *res,
				   const struct drbd_twopc_msg *msg)
{
	const struct drbd_state_vector *s = &res->st.s;
	unsigned int d;

	if (s->old.role != DRBD_ROLE_PRIMARY || msg->mask & DRBD_STATE_DISK ||
	    drbd_twopc_role_value(msg) != DRBD_ROLE_PRIMARY)
		return false;
	for (d = 0; d < s->ndev; d++) {
		if (!drbd_state_has_good_data(s, d, DRBD_OLD))
			return true;
	}
	return false;
}

/*
 * After a resize, the replication state stays Established until the resync of
 * the new area starts. A verify would cancel that start.
 */
static bool twopc_verify_too_early(struct drbd_resource *res,
				   const struct drbd_twopc_msg *msg)
{
	struct drbd_connection *conn;
	struct drbd_peer_device *pd;
	unsigned long volume;

	guard(rcu)();
	conn = xa_load(&res->connections, msg->initiator);
	if (!conn)
		return false;
	xa_for_each(&conn->peer_devices, volume, pd) {
		const struct drbd_state_pd *sp = drbd_pd_state(pd);

		if (sp && pd->resync.start_direct &&
		    sp->old.repl == DRBD_R_ESTABLISHED &&
		    drbd_repl_is_verify(sp->new.repl))
			return true;
	}
	return false;
}

/*
 * @initiator may get promoted although no COMMIT reaches us. Its writes do not
 * wait for a node without a disk, so it need not notice that, and fence us.
 */
static void twopc_note_promotion(struct drbd_resource *res, int initiator)
{
	struct drbd_state_vector *s = &res->st.s;
	unsigned int d;

	res->cluster.unseen_primaries |= drbd_node_mask(initiator);
	for (d = 0; d < s->ndev; d++)
		s->dev[d].outdate_missed |= drbd_state_escapes_fencing(s, d);
}

enum drbd_rv drbd_twopc_check_remote(struct drbd_resource *res,
				     const struct drbd_twopc_msg *msg)
{
	static DEFINE_RATELIMIT_STATE(declined, DEFAULT_RATELIMIT_INTERVAL,
				      DEFAULT_RATELIMIT_BURST);
	struct drbd_change chg;
	enum drbd_rv rv;

	drbd_change_begin(&chg, &res->st, DRBD_CHG_PREPARE);
	chg.cause = "remote";
	rv = drbd_twopc_propose_remote(&res->st, msg);
	if (rv == DRBD_SS_SUCCESS)
		rv = drbd_change_check(&chg);
	if (rv == DRBD_SS_SUCCESS && twopc_promotion_too_early(res, msg))
		rv = DRBD_SS_IN_TRANSIENT_STATE;
	if (rv == DRBD_SS_SUCCESS && twopc_promotes_stale_data(res, msg))
		rv = DRBD_SS_IN_TRANSIENT_STATE;
	if (rv == DRBD_SS_SUCCESS && twopc_promotes_past_us(res, msg))
		rv = DRBD_SS_TWO_PRIMARIES;
	if (rv == DRBD_SS_SUCCESS && twopc_verify_too_early(res, msg))
		rv = DRBD_SS_RESYNC_RUNNING;
	if (rv < DRBD_SS_SUCCESS && !twopc_is_repeated_connect(res, msg) &&
	    __ratelimit(&declined))
		drbd_log_change_failed(&chg, rv, DRBD_NO_NODE);
	if (rv >= DRBD_SS_SUCCESS &&
	    drbd_twopc_role_value(msg) == DRBD_ROLE_PRIMARY)
		twopc_note_promotion(res, msg->initiator);
	drbd_change_cancel(&chg);
	return rv == DRBD_SS_NOTHING_TO_DO ? DRBD_SS_SUCCESS : rv;
}

/* Empty transaction: we are Primary, or no Primary is out of reach. */
void drbd_confirm_consistent_disks(struct drbd_resource *res)
{
	struct drbd_states *st = &res->st;
	unsigned int d;

	if (drbd_state_hold_active(&st->s))
		return;
	for (d = 0; d < st->s.ndev; d++) {
		struct drbd_device *dev =
			xa_load(&res->devices, st->s.dev[d].volume);

		/* A Primary may have written to its peers only. */
		if (st->s.old.role == DRBD_ROLE_PRIMARY &&
		    !drbd_uuid_equal(st->s.dev[d].current_uuid,
				     st->s.dev[d].exposed_uuid))
			continue;
		/* With fencing, an absent node may have gone on without us. */
		if (!st->s.dev[d].was_up_to_date &&
		    !drbd_state_may_be_up_to_date(&st->s, d))
			continue;
		/* A diskless peer has seen later writes of a lost Primary. */
		if (st->s.dev[d].new.disk == DRBD_D_CONSISTENT && dev &&
		    drbd_device_behind_diskless_peer(dev, true))
			continue;
		if ((st->s.dev[d].new.disk == DRBD_D_CONSISTENT ||
		     (dev && drbd_disk_is_newest(dev) &&
		      !drbd_rival_report_pending(dev))) &&
		    !drbd_state_foreign_primary(&st->s, d))
			st->s.dev[d].new.disk = DRBD_D_UP_TO_DATE;
	}
}

/* A far disk may be detached, and then cannot store that it is Outdated. */
static void drbd_assume_outdated(struct drbd_resource *res, unsigned int d,
				 unsigned int c)
{
	struct drbd_state_vector *s = &res->st.s;
	struct drbd_device *dev = xa_load(&res->devices, s->dev[d].volume);

	drbd_state_pd(s, d, c)->new.disk = DRBD_D_OUTDATED;
	if (dev)
		dev->doubted |= drbd_node_mask(s->conn[c].node_id);
}

/* Without a Primary, the disks of far @members can recover unnoticed. */
static void drbd_doubt_far_members(struct drbd_resource *res, u64 members)
{
	const struct drbd_state_vector *s = &res->st.s;
	struct drbd_device *dev;
	unsigned long i;

	for (i = 0; i < s->nconn; i++) {
		if (s->conn[i].old.cstate == DRBD_C_CONNECTED)
			members &= ~drbd_node_mask(s->conn[i].node_id);
	}
	xa_for_each(&res->devices, i, dev)
		dev->doubted |= members;
}

static void drbd_twopc_outdate_peer(struct drbd_resource *res, int peer)
{
	struct drbd_states *st = &res->st;
	int c = drbd_states_conn(st, peer);
	unsigned int d;

	for (d = 0; d < st->s.ndev; d++) {
		struct drbd_device *dev =
			xa_load(&res->devices, st->s.dev[d].volume);

		if (c >= 0) {
			struct drbd_state_pd *pd = drbd_state_pd(&st->s, d, c);

			if (pd->new.disk > DRBD_D_OUTDATED)
				drbd_assume_outdated(res, d, c);
		} else if (dev) {
			st->s.dev[d].slot_flags[peer] |= DRBD_MDF_PEER_OUTDATED;
			dev->md_dirty = true;
		}
	}
}

/* The nodes in @far learn of our promotion indirectly, and outdate. */
static void drbd_outdate_indirect_peers(struct drbd_resource *res, u64 far)
{
	struct drbd_states *st = &res->st;
	unsigned int c, d;

	for (c = 0; c < st->s.nconn; c++) {
		if (!(far & drbd_node_mask(st->s.conn[c].node_id)))
			continue;
		for (d = 0; d < st->s.ndev; d++) {
			struct drbd_state_pd *pd = drbd_state_pd(&st->s, d, c);

			if (pd->bitmap && pd->new.repl < DRBD_R_ESTABLISHED &&
			    pd->new.disk == DRBD_D_UNKNOWN)
				drbd_assume_outdated(res, d, c);
		}
	}
}

static bool drbd_relies_on_tiebreaker(struct drbd_states *st)
{
	struct drbd_quorum_result result;
	unsigned int d;

	for (d = 0; d < st->s.ndev; d++) {
		st->ops->quorum(st, d, 0, &result);
		if (result.by_tiebreaker)
			return true;
	}
	return false;
}

/*
 * A node in @far that misses the COMMIT of our promotion may keep quorum
 * through the same tiebreaker. So I/O waits, and that node stays a voter, until
 * its vote on "primary-resume" proves that it got the COMMIT.
 */
static void drbd_twopc_track_far_nodes(struct drbd_resource *res, u64 far)
{
	struct drbd_cluster *cl = &res->cluster;
	struct drbd_states *st = &res->st;

	if (st->s.new.role != st->s.old.role)
		cl->far_unconfirmed = 0;
	if (cl->own->resume) {
		far = cl->far_unconfirmed & cl->tp.reply.reachable_nodes;
		cl->far_unconfirmed = 0;
	} else if (far && drbd_relies_on_tiebreaker(st)) {
		cl->far_unconfirmed = far;
		st->s.new.resume_held = true;
		return;
	}
	drbd_outdate_indirect_peers(res, far);
}

/* Without volumes, the target of a connect tells its role only in its vote. */
static void drbd_twopc_set_peer_role(struct drbd_states *st, int peer,
				     u64 primary_nodes)
{
	int c = drbd_states_conn(st, peer);
	bool primary = primary_nodes & drbd_node_mask(peer);

	if (c >= 0)
		st->s.conn[c].new.peer_role = primary ? DRBD_ROLE_PRIMARY :
							DRBD_ROLE_SECONDARY;
}

/*
 * @node may lack the writes of @writer that still wait for P_PEER_ACK here, and
 * those that have set bits. The latter outlast our connection to @writer.
 */
static void drbd_twopc_note_joined(struct drbd_resource *res, int writer,
				   int node)
{
	struct drbd_connection *conn = xa_load(&res->connections, writer);

	if (conn && !list_empty(&conn->in.order))
		drbd_reconcile_note_gap(conn, node, conn->in.dagtag.last);
	else if (drbd_any_oos_from_writes(res, node))
		res->skipped[writer] |= drbd_node_mask(node);
}

/* Two other nodes connect, which can change their disks before they tell us. */
static void drbd_twopc_others_connect(struct drbd_resource *res,
				      const struct drbd_twopc_msg *msg,
				      const struct drbd_twopc_apply *apply)
{
	u64 primaries = apply->primary_nodes;
	struct drbd_twopc_env env;
	struct drbd_device *dev;
	unsigned long volume;

	drbd_twopc_fill_env(res, &env);
	drbd_twopc_note_joined(res, msg->initiator, msg->target);
	drbd_twopc_note_joined(res, msg->target, msg->initiator);
	xa_for_each(&res->devices, volume, dev) {
		/* One may resync the other. */
		if (res->st.s.old.role != DRBD_ROLE_PRIMARY)
			dev->uuids.attached = dev->uuids.current_uuid;
		if (primaries & drbd_node_mask(msg->target))
			drbd_note_raised_rival(dev, msg->initiator, msg->target);
		if (primaries & drbd_node_mask(msg->initiator))
			drbd_note_raised_rival(dev, msg->target, msg->initiator);
		drbd_forget_raised_peer(dev, msg->initiator, msg->target, &env,
					apply);
		drbd_forget_raised_peer(dev, msg->target, msg->initiator, &env,
					apply);
	}
}

/*
 * If @msg starts a resync, the P_STATE of the target can be long in coming. But
 * none comes if the target has missed the COMMIT, or has finished the resync
 * before we got ours, so the wait has to be limited.
 */
static void drbd_twopc_note_sync_target(struct drbd_resource *res,
					const struct drbd_twopc_msg *msg)
{
	struct drbd_peer_device *pd;
	struct drbd_device *dev;
	int node;

	switch (drbd_twopc_conn_value(msg)) {
	case DRBD_R_STARTING_SYNC_S:
	case DRBD_R_WF_BITMAP_S:
		node = msg->target;
		break;
	case DRBD_R_STARTING_SYNC_T:
	case DRBD_R_WF_BITMAP_T:
		node = msg->initiator;
		break;
	default:
		return;
	}
	dev = xa_load(&res->devices, msg->volume);
	pd = dev ? drbd_device_peer(dev, node) : NULL;
	if (pd && pd->state.disk == DRBD_D_UP_TO_DATE)
		pd->target_until = get_jiffies_64() + DRBD_STATE_MAX_DELAY;
}

/* Record what the transaction implies for the data of each volume. */
static void drbd_twopc_update_volumes(struct drbd_resource *res,
				      const struct drbd_twopc_msg *msg,
				      const struct drbd_twopc_apply *apply)
{
	struct drbd_device *dev;
	unsigned long volume;

	if (drbd_twopc_is_connect(msg) ||
	    apply->primary_nodes & ~drbd_node_mask(res->node_id)) {
		xa_for_each(&res->devices, volume, dev) {
			drbd_exposed_mark_shared(&dev->exposed);
			if (drbd_twopc_is_connect(msg) &&
			    drbd_uuid_equal(dev->exposed.fallback,
					    dev->uuids.exposed))
				dev->exposed.fallback = 0;
		}
	}
	if (drbd_twopc_is_connect(msg) && !apply->initiator &&
	    msg->target != DRBD_NO_NODE && msg->target != res->node_id)
		drbd_twopc_others_connect(res, msg, apply);
	/* Unlike a vote, a PREPARE follows the P_STATE on the data stream. */
	if (drbd_twopc_is_empty(msg))
		xa_for_each(&res->devices, volume, dev)
			dev->raised &= ~drbd_node_mask(msg->initiator);
	drbd_twopc_note_sync_target(res, msg);
}

/* Outdate or confirm disks, depending on which Primaries they can reach. */
static void drbd_twopc_propose_disks(struct drbd_resource *res,
				     const struct drbd_twopc_msg *msg,
				     const struct drbd_twopc_apply *apply)
{
	struct drbd_states *st = &res->st;

	if (apply->peer_outdated)
		drbd_twopc_outdate_peer(res, msg->initiator);
	st->s.weak = apply->outdate || (st->s.weak && apply->far_primary);
	/*
	 * The COMMIT of a disconnect also names a Primary that leaves with it.
	 * Ask again, or we would stay weak, and never resync from the other one.
	 */
	if (st->s.weak && st->s.old.role != DRBD_ROLE_PRIMARY &&
	    drbd_twopc_is_disconnect(msg) && !apply->initiator &&
	    msg->target != res->node_id && hweight64(apply->primary_nodes) > 1)
		drbd_cluster_queue_empty_twopc(res);
	/*
	 * Of two Primaries that disconnect, only the target is outdated. It may
	 * still write through a third node, so outdate the initiator too.
	 */
	if (apply->outdate && st->s.old.role == DRBD_ROLE_PRIMARY &&
	    drbd_twopc_is_disconnect(msg) && msg->target == res->node_id)
		drbd_cluster_queue_empty_twopc(res);
	if (apply->outdate)
		drbd_state_outdate_weak_disks(&st->s, apply->primary_nodes);
	else if (apply->confirm)
		drbd_confirm_consistent_disks(res);
}

/*
 * A commit tells the role of its initiator, and of each node that it has
 * reached. If it does not name those, we would not see a far Primary demoted.
 */
static void drbd_twopc_update_unseen(struct drbd_resource *res, int initiator,
				     u64 primaries)
{
	const struct drbd_state_vector *s = &res->st.s;
	struct drbd_cluster *cl = &res->cluster;
	u64 unseen = cl->unseen_primaries & ~drbd_node_mask(initiator);
	unsigned int c;

	if (cl->tp.end.flags & DRBD_TWOPC_HAS_REACHABLE)
		unseen = (unseen & ~cl->tp.end.reachable_nodes) | primaries;
	for (c = 0; c < s->nconn; c++) {
		if (s->conn[c].new.cstate == DRBD_C_CONNECTED &&
		    s->conn[c].new.peer_role == DRBD_ROLE_PRIMARY)
			unseen &= ~drbd_node_mask(s->conn[c].node_id);
	}
	cl->unseen_primaries = unseen;
}

static void drbd_twopc_propose(struct drbd_resource *res,
			       const struct drbd_twopc_msg *msg,
			       const struct drbd_twopc_apply *apply)
{
	struct drbd_cluster *cl = &res->cluster;
	struct drbd_states *st = &res->st;

	drbd_twopc_update_volumes(res, msg, apply);
	if (apply->initiator) {
		if (drbd_twopc_is_connect(msg))
			drbd_twopc_set_peer_role(st, msg->target,
						 apply->primary_nodes);
		if (cl->own->modify)
			cl->own->modify(res, cl->own, true);
		drbd_twopc_track_far_nodes(res, apply->far_nodes);
	} else if (apply->scope != DRBD_TWOPC_NOT_LOCAL) {
		struct drbd_connection *conn =
			xa_load(&res->connections, msg->initiator);

		drbd_twopc_propose_remote(st, msg);
		/* A forced promotion: the peer's data is now authoritative. */
		if (conn && drbd_twopc_role_value(msg) == DRBD_ROLE_PRIMARY &&
		    msg->mask & DRBD_STATE_DISK)
			drbd_handshake_arm_compare(conn);
		if (conn && drbd_twopc_is_connect(msg))
			drbd_connect_commit(conn);
	}
	/* Collisions that one initiator wins are no reason to back off more. */
	if (drbd_twopc_is_empty(msg))
		cl->attempt = 0;
	st->s.new.members = apply->members;
	st->s.reached = apply->members;
	cl->known_lost &= ~apply->members | apply->departed;
	if (drbd_twopc_is_connect(msg))
		cl->known_lost = 0;
	if (drbd_twopc_role_value(msg) == DRBD_ROLE_PRIMARY ||
	    apply->primary_nodes & ~drbd_overtaken_nodes(res))
		cl->last_primaries = apply->primary_nodes;
	drbd_twopc_update_unseen(res, msg->initiator, apply->primary_nodes);
	if (hweight64(apply->primary_nodes) != 1)
		cl->had_two_primaries = apply->primary_nodes;
	/* A node that goes down is far until its last disconnect. */
	if (!apply->primary_nodes && !drbd_twopc_is_disconnect(msg))
		drbd_doubt_far_members(res, apply->members);
	drbd_twopc_propose_disks(res, msg, apply);
}

/*
 * A disconnect has split the cluster. If we have kept quorum, the nodes on the
 * other side, @departed, cannot have it, and no longer count as members.
 */
static void drbd_twopc_drop_departed(struct drbd_states *st, u64 departed)
{
	struct drbd_change chg;

	drbd_change_begin(&chg, st, DRBD_CHG_HARD | DRBD_CHG_FORCE_RECALC);
	if (!st->s.quorum_on || !drbd_state_all_quorate(&st->s, DRBD_OLD)) {
		drbd_change_cancel(&chg);
		return;
	}
	chg.cause = "members";
	st->s.new.members &= ~departed;
	drbd_change_end(&chg);
}

/*
 * @msg may have changed the replication state of the peer @node, but not ours.
 * The peer would wait for us forever; only a reconnect undoes that. Or it may
 * take us for Outdated, which drbd_outdate_on_leave() then makes true.
 */
void drbd_twopc_drop_peer(struct drbd_resource *res, int node,
			  const struct drbd_twopc_msg *msg)
{
	struct drbd_connection *conn;

	if (drbd_twopc_conn_value(msg) <= DRBD_R_ESTABLISHED &&
	    !drbd_twopc_outdates(msg, res->node_id))
		return;
	conn = drbd_connection_find(res, node);
	if (!conn)
		return;
	drbd_reconnect(conn, "two-phase commit may be half applied");
	drbd_connection_put(conn);
}

static unsigned int
drbd_twopc_commit_flags(struct drbd_resource *res,
			const struct drbd_twopc_msg *msg,
			const struct drbd_twopc_apply *apply)
{
	unsigned int flags = DRBD_CHG_PREPARED;

	if (apply->initiator)
		flags = DRBD_CHG_OWN_TWOPC | res->cluster.own->flags;
	if (apply->recalc || drbd_twopc_is_empty(msg))
		flags |= DRBD_CHG_FORCE_RECALC;
	/*
	 * Once we have agreed we cannot refuse: the others commit anyway. Nor
	 * can the initiator of a connect, whose COMMIT has connected the peer.
	 * An empty transaction only finds facts, such as the loss of quorum.
	 */
	if (!apply->initiator || drbd_twopc_is_connect(msg) ||
	    drbd_twopc_is_empty(msg))
		flags |= DRBD_CHG_HARD;
	return flags;
}

/* A peer that has only left us can still be resynced by others. */
static void drbd_twopc_update_known_lost(struct drbd_resource *res,
					 const struct drbd_twopc_apply *apply)
{
	u64 far = apply->members & ~apply->departed;
	struct drbd_device *dev;
	unsigned long volume;

	guard(spinlock_irq)(&res->st.lock);
	xa_for_each(&res->devices, volume, dev)
		res->cluster.known_lost &= ~(far & dev->doubted);
}

static bool drbd_any_disk_recovers(const struct drbd_state_vector *s)
{
	unsigned int d;

	for (d = 0; d < s->ndev; d++) {
		if (s->dev[d].old.disk == DRBD_D_OUTDATED &&
		    s->dev[d].new.disk == DRBD_D_UP_TO_DATE)
			return true;
	}
	return false;
}

enum drbd_rv drbd_twopc_commit_local(struct drbd_resource *res,
				     const struct drbd_twopc_msg *msg,
				     const struct drbd_twopc_apply *apply)
{
	unsigned int flags = drbd_twopc_commit_flags(res, msg, apply);
	int peer = apply->initiator ? msg->target : msg->initiator;
	struct drbd_change chg;
	enum drbd_rv rv;
	bool recovers;

	if (drbd_twopc_is_connect(msg) &&
	    (apply->initiator || apply->scope != DRBD_TWOPC_NOT_LOCAL))
		drbd_handshake_prepare(res, peer);
	/*
	 * Only a node with quorum discounts those that leave. It may have lost
	 * that unnoticed, since drbd_twopc_feed() has added them.
	 */
	if (READ_ONCE(res->st.s.old.members) & ~apply->members)
		drbd_states_recalc(&res->st, "members");
	drbd_change_begin(&chg, &res->st, flags);
	if (apply->initiator)
		chg.cause = res->cluster.own->cause;
	else if (drbd_twopc_is_connect(msg) && msg->target == res->node_id)
		chg.cause = "connected";
	else
		chg.cause = "remote";
	drbd_twopc_propose(res, msg, apply);
	drbd_resync_refuse_older_source(&chg, msg->volume, peer);
	recovers = apply->confirm && drbd_any_disk_recovers(&res->st.s);
	/* On other nodes only the members change, which can affect quorum. */
	if (drbd_twopc_is_disconnect(msg) &&
	    res->st.s.new.members != res->st.s.old.members)
		chg.flags |= DRBD_CHG_FORCE_RECALC;
	drbd_handshake_note_attaches(res);
	rv = drbd_change_end(&chg);
	if (rv < DRBD_SS_SUCCESS)
		drbd_err_ratelimited(res,
				     "cannot apply a committed state change: %s%s%s\n",
				     drbd_rv_text(rv),
				     chg.why.text[0] ? ": " : "", chg.why.text);
	if (rv >= DRBD_SS_SUCCESS)
		drbd_handshake_applied(res);
	if (rv < DRBD_SS_SUCCESS && apply->initiator)
		drbd_twopc_drop_peer(res, msg->target, msg);
	if (rv >= DRBD_SS_SUCCESS && apply->departed)
		drbd_twopc_drop_departed(&res->st, apply->departed);
	if (!apply->primary_nodes)
		drbd_twopc_update_known_lost(res, apply);
	drbd_md_sync_all(res);
	/* The peers may have applied a change that has failed here. */
	/* Also report a recovered disk before COMMIT, or they recover too. */
	if (recovers || rv < DRBD_SS_SUCCESS)
		drbd_role_send_to_peers(res, false);
	return rv == DRBD_SS_NOTHING_TO_DO ? DRBD_SS_SUCCESS : rv;
}

/* Express the proposed state as the mask and value of a PREPARE. */
void drbd_twopc_fill_request(const struct drbd_states *st,
			     const struct drbd_state_cw *cw,
			     struct drbd_twopc_request *req)
{
	const struct drbd_state_vector *s = &st->s;
	int c = drbd_states_conn(st, cw->target);
	unsigned int conn = 0, d;

	req->volume = cw->volume;
	req->target = cw->target;
	for (d = 0; d < s->ndev; d++) {
		const struct drbd_state_dev *dev = &s->dev[d];
		const struct drbd_state_pd *pd =
			c >= 0 ? drbd_state_pd(s, d, c) : NULL;

		if (cw->volume != DRBD_NO_VOLUME && cw->volume != dev->volume)
			continue;
		if (dev->old.disk != dev->new.disk &&
		    cw->kind != DRBD_CW_DEMOTE) {
			req->mask |= DRBD_STATE_DISK;
			req->value |=
				FIELD_PREP(DRBD_STATE_DISK, dev->new.disk);
		}
		if (pd && cw->kind == DRBD_CW_DISCONNECT &&
		    pd->old.disk != pd->new.disk &&
		    pd->new.disk == DRBD_D_OUTDATED) {
			req->mask |= DRBD_STATE_PDSK;
			req->value |=
				FIELD_PREP(DRBD_STATE_PDSK, DRBD_D_OUTDATED);
		}
		if (pd && cw->volume != DRBD_NO_VOLUME)
			conn = pd->new.repl;
	}
	switch (cw->kind) {
	case DRBD_CW_PROMOTE:
	case DRBD_CW_DEMOTE:
		req->mask |= DRBD_STATE_ROLE;
		req->value |= s->new.role;
		break;
	case DRBD_CW_CONNECT:
		req->mask = DRBD_STATE_ROLE | DRBD_STATE_CONN;
		req->value = s->new.role |
			     FIELD_PREP(DRBD_STATE_CONN, DRBD_C_CONNECTED);
		break;
	case DRBD_CW_ATTACH:
	case DRBD_CW_DETACH:
		break;
	case DRBD_CW_DISCONNECT:
		conn = DRBD_C_DISCONNECTING;
		fallthrough;
	default:
		req->mask |= DRBD_STATE_CONN;
		req->value |= FIELD_PREP(DRBD_STATE_CONN, conn);
		break;
	}
}
