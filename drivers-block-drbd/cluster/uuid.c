// SPDX-License-Identifier: GPL-2.0-only
/*
 * UUID updates
 *
 * The rules decide under the state lock and return a list of actions, which are
 * carried out here because they may sleep. Updates wait while a handshake is
 * running, since that peer decides on the UUIDs that it was sent.
 */

#include <linux/jiffies.h>
#include <linux/random.h>
#include <linux/slab.h>

#include "../io/io.h"
#include "../meta/meta.h"
#include "../meta/uuid_rules.h"
#include "../net/net.h"
#include "../resync/exchange_rules.h"
#include "../resync/resync.h"
#include "../state/flag_rules.h"
#include "../state/log.h"
#include "../state/vector_rules.h"
#include "cluster.h"
#include "handshake_rules.h"

/*
 * Has a peer followed a Primary that we do not reach to a later generation? Our
 * disk is then about to become Outdated, and must not serve a new reader.
 */
bool drbd_disk_overtaken(struct drbd_device *dev)
{
	const struct drbd_state_vector *s = &dev->res->st.s;
	struct drbd_peer_device *pd;
	unsigned int c;

	guard(spinlock_irq)(&dev->res->st.lock);
	if (s->old.role == DRBD_ROLE_PRIMARY || drbd_state_peer_is_primary(s) ||
	    drbd_req_disk(dev) != DRBD_D_UP_TO_DATE)
		return false;
	for (c = 0; c < s->nconn; c++) {
		pd = drbd_device_peer(dev, s->conn[c].node_id);
		if (pd && s->conn[c].old.cstate == DRBD_C_CONNECTED &&
		    pd->uuids_valid && pd->state.disk >= DRBD_D_CONSISTENT &&
		    drbd_peer_has_uuid(&pd->uuids, dev->uuids.current_uuid) &&
		    drbd_uuid_is_behind(&dev->uuids, pd->uuids.current_uuid))
			return true;
	}
	return false;
}

/*
 * Outdate the disk if it lacks &drbd_device.seen_by_peer. Called again at the
 * end of a two-phase commit, as the UUID may have overtaken the COMMIT that
 * demotes a Primary.
 */
noinline_for_stack void drbd_outdate_if_behind(struct drbd_device *dev)
{
	struct drbd_states *st = &dev->res->st;
	struct drbd_uuid_env env;
	struct drbd_change chg;

	if (!READ_ONCE(dev->seen_by_peer))
		return;
	drbd_change_begin(&chg, st, DRBD_CHG_HARD);
	chg.cause = "peer-uuids";
	drbd_volume_uuid_env(dev, &env);
	if (drbd_uuid_outdated_by(&dev->uuids, &env, dev->seen_by_peer))
		drbd_req_state(dev)->new.disk = DRBD_D_OUTDATED;
	if (dev->res->cluster.tp.state == DRBD_TWOPC_IDLE)
		dev->seen_by_peer = 0;
	drbd_change_end(&chg);
}

/* Skips peers still in the handshake, which sends the UUIDs itself. */
static void drbd_send_uuids_to_nodes(struct drbd_device *dev, u64 nodes)
{
	drbd_send_uuids_to_connected(dev, nodes, 0, 0, 0);
}

/* Has a successor of @uuid, from another Primary, arrived here first? */
static bool drbd_uuid_overtaken(const struct drbd_uuids *ids,
				const struct drbd_uuid_env *env, u64 uuid)
{
	return env->had_two_primaries && env->disk == DRBD_D_UP_TO_DATE &&
	       !drbd_uuid_equal(uuid, ids->current_uuid) &&
	       drbd_uuid_known(ids, uuid);
}

/*
 * If the disk of a Primary fails while it stores a new UUID, that node sends it
 * like a diskless one, and lists itself as weak. Its disk may have the UUID all
 * the same, but no later one. Returns the mask of @pd if its disk may have the
 * UUID that it has just sent, and else 0.
 */
static u64 drbd_uuid_failing_creator(struct drbd_peer_device *pd,
				     const struct drbd_uuid_env *env)
{
	int node = pd->conn->node_id;
	enum drbd_disk disk = env->peer[node].disk;

	if (pd->failed_uuid &&
	    !drbd_uuid_equal(pd->failed_uuid, pd->uuids.current_uuid))
		return 0;
	return disk == DRBD_D_UP_TO_DATE || disk == DRBD_D_FAILED ||
	       disk == DRBD_D_DETACHING ? drbd_node_mask(node) : 0;
}

/*
 * Mask of such a creator of our UUID, if @pd has left it behind too. @pd may
 * not list it as weak yet, but its disk has failed before the next UUID.
 */
static u64 drbd_uuid_failed_creator(struct drbd_peer_device *pd)
{
	const struct drbd_uuids *ids = &pd->dev->uuids;

	if (!ids->slots[ids->creator].uuid ||
	    !drbd_uuid_is_valid(pd->uuids.bitmap[ids->creator]))
		return 0;
	return pd->dev->failing_creator & drbd_node_mask(ids->creator);
}

/*
 * The new UUID from @pd may have crossed our current one, which is from another
 * Primary. Each can be on disks that miss the writes of the other's creator.
 * Returns the mask of the disks that lack writes of our generation, but may
 * have the new one. @theirs returns the stale disks that may have ours.
 */
static u64 drbd_uuid_left_by_one(struct drbd_peer_device *pd,
				 const struct drbd_uuid_env *env, u64 weak,
				 u64 *theirs)
{
	const struct drbd_uuids *ids = &pd->dev->uuids;
	int from = pd->conn->node_id;
	u64 disks = 0, left = 0;
	int n;

	lockdep_assert_held(&pd->dev->res->st.lock);

	*theirs = 0;
	if (!pd->dev->res->cluster.had_two_primaries ||
	    env->disk != DRBD_D_UP_TO_DATE ||
	    weak & drbd_node_mask(ids->self) || ids->creator == from ||
	    drbd_peer_has_uuid(&pd->uuids, ids->current_uuid))
		return 0;
	for (n = 0; n < DRBD_NODES; n++) {
		const struct drbd_uuid_slot *slot = &ids->slots[n];

		/* An Inconsistent disk adopts no UUID. */
		if (n == ids->self || !(slot->flags & DRBD_MDF_HAVE_BITMAP) ||
		    (drbd_uuid_connected(&env->peer[n]) &&
		     env->peer[n].disk == DRBD_D_INCONSISTENT))
			continue;
		disks |= drbd_node_mask(n);
		if (slot->uuid &&
		    !drbd_uuid_equal(slot->uuid, ids->current_uuid))
			left |= drbd_node_mask(n);
	}
	/* A failed disk misses writes even if the peer does not know yet. */
	*theirs = (disks & weak & ~left) |
		  (left & pd->dev->failing_creator &
		   drbd_node_mask(ids->creator));
	return (left & ~weak) |
	       (disks & weak & drbd_uuid_failing_creator(pd, env));
}

/* No Primary announces a sum, so take it from a peer. Returns whom to tell. */
static noinline_for_stack u64 drbd_adopt_merged_uuid(struct drbd_device *dev)
{
	struct drbd_new_current_result r;
	struct drbd_uuid_env env;
	u64 weak;
	int n;

	guard(spinlock_irq)(&dev->res->st.lock);
	drbd_volume_uuid_env(dev, &env);
	for (n = 0; n < DRBD_NODES; n++) {
		if (drbd_uuid_merged_by(&dev->uuids, &env, n, &weak))
			break;
	}
	if (n == DRBD_NODES || __drbd_uuids_frozen(dev))
		return 0;
	drbd_uuid_received_new_current(&dev->uuids, &env,
				       env.peer[n].uuids->current_uuid, weak,
				       drbd_device_peer(dev, n)->conn->in.dagtag.last,
				       get_random_u64(), &r);
	if (r.views_only)
		return 0;
	/* We do not know which absent nodes have got it. */
	dev->uuids.attached = dev->uuids.current_uuid;
	dev->uuids.creator = dev->uuids.self;
	dev->uuid_sender = 0;
	dev->md_dirty = true;
	return r.tell;
}

/* The successor of two UUIDs that cross, whichever of them came first */
static u64 drbd_uuid_sum(u64 own, u64 received)
{
	return own + (received & ~DRBD_UUID_PRIMARY);
}

/*
 * Ignore @uuid, as our current UUID succeeds it. If they have @crossed, a disk
 * that still has our previous UUID may take the sum. Add that to the history
 * too, in case that disk fails before it gets our current UUID.
 */
static void drbd_keep_current_uuid(struct drbd_device *dev, u64 uuid,
				   bool crossed)
{
	struct drbd_uuids *ids = &dev->uuids;
	u64 sum = drbd_uuid_sum(ids->previous[0], uuid);

	if (crossed)
		dev->md_dirty |= drbd_uuid_push_history(ids, sum);
	dev->md_dirty |= drbd_uuid_push_history(ids, uuid);
}

/* @last is the UUID that the peer had sent before P_CURRENT_UUID, or 0. */
static void drbd_adopt_new_current_uuid(struct drbd_peer_device *pd, u64 uuid,
					u64 weak, u64 last)
{
	struct drbd_device *dev = pd->dev;
	struct drbd_states *st = &dev->res->st;
	struct drbd_new_current_result r = { .views_only = true };
	struct drbd_uuid_env env;
	u64 behind, ours, theirs, next = uuid;

	spin_lock_irq(&st->lock);
	drbd_volume_uuid_env(dev, &env);
	/*
	 * The Primary took this disk for Inconsistent, and so not for weak. It
	 * stops sending writes when it learns that the disk is Outdated.
	 */
	if (env.disk == DRBD_D_OUTDATED &&
	    pd->state.pdsk == DRBD_D_INCONSISTENT)
		weak |= drbd_node_mask(dev->res->node_id);
	weak |= drbd_uuid_failed_creator(pd);
	/* If disks are @behind, take a successor of @uuid to stay ahead. */
	behind = drbd_uuid_false_equals(&dev->uuids, &env, weak);
	/*
	 * Never share a UUID with a disk that has been left behind. If that
	 * rules out @uuid, keep ours. If it rules out both, take their sum.
	 */
	ours = drbd_uuid_left_by_one(pd, &env, weak, &theirs);
	/*
	 * A peer that had our UUID has not crossed it. If its disk has failed,
	 * that may have ours, and @uuid is what leaves it behind.
	 */
	if (drbd_multi_primary(dev->res) && last &&
	    drbd_uuid_equal(last, dev->uuids.current_uuid))
		ours &= ~drbd_node_mask(pd->conn->node_id);
	if (behind)
		next = get_random_u64();
	else if (ours)
		next = drbd_uuid_sum(dev->uuids.current_uuid, uuid);
	if (drbd_uuid_overtaken(&dev->uuids, &env, uuid) ||
	    drbd_new_uuid_succeeds(dev, weak)) {
		drbd_keep_current_uuid(dev, uuid, ours);
	} else if (ours && !theirs && !behind) {
		drbd_keep_current_uuid(dev, uuid, true);
		r.tell = ~0ULL;
	} else {
		drbd_uuid_received_new_current(&dev->uuids, &env, next,
					       weak | behind | ours,
					       pd->conn->in.dagtag.last,
					       get_random_u64(), &r);
	}
	if (!r.views_only) {
		drbd_uuid_push_history(&dev->uuids, uuid);
		dev->uuids.creator = ours ? dev->uuids.self : pd->conn->node_id;
		dev->failing_creator = drbd_uuid_failing_creator(pd, &env);
		dev->md_dirty = true;
		/*
		 * A diskless Primary does not track the writes that failed. A
		 * disk that lacks one may adopt the UUID, and resync the others.
		 */
		if (!drbd_uuid_good_primaries(&env) && dev->left_out & ~weak)
			dev->synced |= dev->left_out;
		dev->left_out = 0;
		if (drbd_uuid_passed_on(&dev->uuids,
					&env.peer[pd->conn->node_id]))
			dev->uuids.attached = dev->uuids.current_uuid;
		/* A Primary passes the UUID on until it is really confirmed. */
		if (next == uuid && env.role != DRBD_ROLE_PRIMARY)
			dev->uuid_sender = drbd_node_mask(pd->conn->node_id);
		else
			dev->uuid_sender = 0;
	}
	dev->md_dirty |= drbd_uuid_learn_ancestors(&dev->uuids, &env);
	spin_unlock_irq(&st->lock);
	if (r.outdate)
		drbd_outdate_disk(dev, "peer-uuids");
	r.tell |= drbd_adopt_merged_uuid(dev);
	/* Peers take our UUIDs as proof that the new one is on disk. */
	drbd_md_sync(dev);
	/*
	 * Two Primaries rotate at the same time, and may have filled both data
	 * streams. If the backlogs are full too, or memory is short, their
	 * receivers would wait for each other to answer.
	 */
	if (env.role == DRBD_ROLE_PRIMARY &&
	    r.tell & drbd_node_mask(pd->conn->node_id)) {
		r.tell &= ~drbd_node_mask(pd->conn->node_id);
		spin_lock_irq(&st->lock);
		pd->resync.todo |= DRBD_RESYNC_SEND_UUIDS;
		drbd_resync_kick(pd, 0);
		spin_unlock_irq(&st->lock);
	}
	drbd_send_uuids_to_nodes(dev, r.tell);
	/* A forced demotion, and the comparison after it, can precede @uuid. */
	if (!r.views_only &&
	    env.peer[pd->conn->node_id].role != DRBD_ROLE_PRIMARY)
		drbd_resync_compare_again(dev, weak);
}

/* Does this Primary write without a disk that is not among the @weak ones? */
static bool drbd_misses_disk(struct drbd_device *dev, u64 weak)
{
	return dev->res->st.s.old.role == DRBD_ROLE_PRIMARY &&
	       drbd_absent_disks(dev, DRBD_D_DISKLESS) & ~weak;
}

/* Only a Primary tells which nodes its current UUID has left behind. */
static u64 drbd_peer_weak_nodes(struct drbd_peer_device *pd)
{
	return pd->state.role == DRBD_ROLE_PRIMARY ? pd->uuids.node_mask : 0;
}

/* Expose a peer's @uuid, which all but the @weak nodes may have too. */
static void drbd_set_exposed_uuid(struct drbd_device *dev, u64 uuid, u64 weak)
{
	struct drbd_exposed_uuid *exposed = &dev->exposed;

	guard(spinlock_irq)(&dev->res->st.lock);
	if (drbd_misses_disk(dev, weak))
		drbd_req_state(dev)->old.want_new_uuid = true;
	if (!drbd_uuid_equal(uuid, dev->uuids.exposed) &&
	    (!drbd_uuid_equal(dev->uuids.exposed, exposed->fallback) ||
	     exposed->newest_nodes != ~weak))
		exposed->fallback = 0;
	drbd_uuid_set_exposed(&dev->uuids, uuid, dev->res->st.s.old.role);
	dev->exposed_later = 0;
}

static void drbd_set_peer_up_to_date(struct drbd_peer_device *pd)
{
	struct drbd_state_pd *sp;
	struct drbd_change chg;

	drbd_change_begin(&chg, &pd->dev->res->st, DRBD_CHG_LOCAL_ONLY);
	chg.cause = "peer-uuids";
	sp = drbd_pd_state(pd);
	if (sp)
		sp->new.disk = DRBD_D_UP_TO_DATE;
	drbd_change_end(&chg);
}

/* @pd may be older, but the last to show that it lacks the exposed UUID. */
static bool drbd_exposed_revert_any(struct drbd_peer_device *pd,
				    struct drbd_uuid_env *env)
{
	struct drbd_device *dev = pd->dev;
	unsigned int n;

	if (drbd_exposed_revert(pd, env))
		return true;
	if (env->role != DRBD_ROLE_PRIMARY)
		return false;
	for (n = 0; n < DRBD_NODES; n++) {
		pd = drbd_device_peer(dev, n);
		if (pd && drbd_uuid_connected(&env->peer[n]) &&
		    env->peer[n].disk >= DRBD_D_OUTDATED &&
		    drbd_exposed_revert(pd, env))
			return true;
	}
	return false;
}

/*
 * A disk that is not UpToDate ignores the new UUID of a diskless Primary. If
 * all did, distrust_peer() would keep them Consistent on that node for good.
 * So revert the exposed UUID, unless the caller has changed it (@exposed), and
 * accept the reported disk states. A Secondary that has nothing to revert still
 * accepts those of the peers whose current UUID is its exposed one. Returns the
 * mask of the peers that may be waiting for a source with the abandoned UUID.
 */
static noinline_for_stack u64
drbd_trust_peers_again(struct drbd_peer_device *pd, bool exposed)
{
	struct drbd_device *dev = pd->dev;
	struct drbd_states *st = &dev->res->st;
	struct drbd_connection *conn;
	struct drbd_uuid_env env;
	u64 same = 0, stale = 0;
	enum drbd_disk disk;
	unsigned long n;

	drbd_volume_uuid_env(dev, &env);
	if (env.disk >= DRBD_D_NEGOTIATING ||
	    (env.role == DRBD_ROLE_PRIMARY && drbd_io_state(dev)->accessible))
		return 0;
	exposed = exposed || drbd_exposed_revert_any(pd, &env);
	if (!exposed && env.role == DRBD_ROLE_PRIMARY)
		return 0;
	st->ops->refresh(st);
	xa_for_each(&dev->res->connections, n, conn) {
		pd = xa_load(&conn->peer_devices, dev->volume);
		if (!pd || !drbd_uuid_connected(&env.peer[n]))
			continue;
		if (drbd_uuid_equal(pd->uuids.current_uuid, dev->uuids.exposed))
			same |= drbd_node_mask(n);
		else if (pd->conf.bitmap && pd->state.disk < DRBD_D_UP_TO_DATE &&
			 pd->state.role == DRBD_ROLE_SECONDARY)
			stale |= drbd_node_mask(n);
		/* The connect may have changed what it last reported. */
		disk = pd->state.conn < DRBD_R_ESTABLISHED &&
		       env.role == DRBD_ROLE_PRIMARY ? env.peer[n].disk :
						       pd->state.disk;
		/* Reconnect: only a handshake with us makes it UpToDate. */
		if (same & drbd_node_mask(n) && env.role == DRBD_ROLE_PRIMARY &&
		    (disk == DRBD_D_CONSISTENT || disk == DRBD_D_OUTDATED)) {
			drbd_info(pd, "has the exposed UUID %016llX, but is not UpToDate; reconnecting\n",
				  dev->uuids.exposed);
			drbd_transport_abort(conn->transport);
		}
		if ((exposed || same & drbd_node_mask(n)) &&
		    env.peer[n].disk == DRBD_D_CONSISTENT &&
		    disk == DRBD_D_UP_TO_DATE)
			drbd_states_pd(st, n, dev->volume)->new.disk =
				DRBD_D_UP_TO_DATE;
	}
	if (!exposed || drbd_io_state(dev)->accessible)
		return 0;
	return env.role == DRBD_ROLE_PRIMARY ? same | stale : same;
}

/* Let waiting disks progress. @exposed: the caller has changed that UUID. */
void drbd_uuids_reevaluate_state(struct drbd_peer_device *pd, bool exposed)
{
	unsigned int flags = DRBD_CHG_LOCAL_ONLY;
	struct drbd_change chg;
	u64 tell;

	/* The resync may wait for this; see drbd_state_resync_rolls_back(). */
	if (drbd_peer_repl(pd) == DRBD_R_PAUSED_SYNC_T)
		flags |= DRBD_CHG_FORCE_RECALC;
	drbd_change_begin(&chg, &pd->dev->res->st, flags);
	chg.cause = "peer-uuids";
	tell = drbd_trust_peers_again(pd, exposed);
	drbd_io_state_invalidate(pd->dev);
	drbd_change_end(&chg);
	drbd_send_uuids_to_nodes(pd->dev, tell);
	drbd_resync_request_recheck(pd->dev);
}

/* Are both disks newly created, or is it clear that they have the same data? */
static bool drbd_nothing_to_compare(struct drbd_peer_device *pd)
{
	u64 own = pd->dev->uuids.current_uuid;

	if (drbd_uuid_unset(own) && drbd_uuid_unset(pd->uuids.current_uuid))
		return true;
	return pd->uuids_valid && pd->state.disk == drbd_req_disk(pd->dev) &&
	       drbd_uuid_equal(pd->uuids.current_uuid, own) &&
	       !pd->uuids.dirty_bits &&
	       !drbd_volume_out_of_sync(pd->dev, pd->conn->node_id);
}

/*
 * Has a new volume gone ahead without the peer's disk, by an attach or by a
 * generation that a diskless Primary has started? @repl is our replication
 * state before the peer's latest P_STATE.
 *
 * An Established volume has too if both nodes attach at once, each taking the
 * other for Diskless. That is common when a volume is added on all nodes, and
 * must not interrupt the other volumes without need.
 */
bool drbd_uuid_comparison_missed(struct drbd_peer_device *pd,
				 enum drbd_repl repl)
{
	struct drbd_device *dev = pd->dev;

	lockdep_assert_held(&dev->res->st.lock);

	if (repl != DRBD_R_OFF)
		return drbd_pd_state(pd)->old.disk <= DRBD_D_ATTACHING &&
		       pd->state.disk > DRBD_D_NEGOTIATING &&
		       drbd_req_disk(dev) > DRBD_D_NEGOTIATING &&
		       !drbd_nothing_to_compare(pd);
	if (drbd_req_disk(dev) >= DRBD_D_NEGOTIATING)
		return pd->state.disk >= DRBD_D_NEGOTIATING;
	return dev->res->st.s.old.role == DRBD_ROLE_PRIMARY &&
	       pd->state.disk == DRBD_D_UP_TO_DATE && pd->uuids_valid &&
	       !drbd_uuid_unset(dev->uuids.exposed) &&
	       !drbd_uuid_equal(pd->uuids.current_uuid, dev->uuids.exposed);
}

/*
 * A Secondary with older data must not be promoted while we reconnect to
 * compare the disks. If that is this node, outdate the disk. If it is the peer,
 * give it ping-timeout to read our P_STATE, do the same and drop the
 * connection. DRBD 9.3 does neither.
 */
void drbd_outdate_older_disk(struct drbd_peer_device *pd)
{
	struct drbd_connection *conn = pd->conn;
	unsigned int ms = 100 * READ_ONCE(conn->conf.ping_timeo);
	const struct drbd_uuids *ids = &pd->dev->uuids;
	struct drbd_states *st = &conn->res->st;
	bool older, newer;

	scoped_guard(spinlock_irq, &st->lock) {
		u64 peer = pd->uuids.current_uuid;

		if (!pd->uuids_valid || drbd_uuid_unset(peer))
			return;
		older = st->s.old.role == DRBD_ROLE_SECONDARY &&
			pd->state.disk == DRBD_D_UP_TO_DATE &&
			drbd_uuid_is_behind(ids, peer) &&
			drbd_peer_has_uuid(&pd->uuids, ids->current_uuid);
		newer = pd->state.role == DRBD_ROLE_SECONDARY &&
			drbd_req_disk(pd->dev) == DRBD_D_UP_TO_DATE &&
			!drbd_uuid_is_behind(ids, peer) &&
			!drbd_peer_has_uuid(&pd->uuids, ids->current_uuid);
	}
	if (older)
		drbd_outdate_disk(pd->dev, "peer-uuids");
	else if (newer)
		wait_event_timeout(st->wait,
				   drbd_conn_cstate(conn) != DRBD_C_CONNECTED,
				   msecs_to_jiffies(ms));
}

/*
 * Our UUIDs must not change during a handshake with another peer. That peer
 * decides by those that it was sent, and our result has to mirror its own.
 */
static bool drbd_wait_uuids_unfrozen(struct drbd_peer_device *pd)
{
	return !wait_event_interruptible(pd->dev->res->st.wait,
					 !drbd_uuids_frozen(pd->dev));
}

/*
 * Should a handshake packet of the peer be processed? Not if it is left over
 * from an aborted connect. Sets @connecting if the peer is not Connected yet.
 */
bool drbd_peer_uuids_expected(struct drbd_connection *conn, bool *connecting)
{
	*connecting = drbd_conn_cstate(conn) < DRBD_C_CONNECTED;
	if (!*connecting || drbd_conn_is_84(conn))
		return true;
	/*
	 * Wait for our own transaction step to finish, or the peer's reply
	 * could be checked against stale two-phase commit state.
	 */
	guard(mutex)(&conn->res->cluster.mutex);
	return drbd_twopc_connects(&conn->res->cluster.tp, conn->node_id);
}

/*
 * A diskless peer does not announce each UUID that it follows, and our history
 * is finite. So an unknown UUID is only newer than the generation that we had
 * when it arrived. If the peer reverts to a known UUID, an empty two-phase
 * commit may make a Consistent @disk UpToDate. This includes a Primary, which
 * may write to other disks in its new generation without sending us P_STATE.
 */
static void drbd_note_peer_ahead(struct drbd_peer_device *pd,
				 enum drbd_disk disk, u64 last)
{
	const struct drbd_uuids *ids = &pd->dev->uuids;
	bool ahead = drbd_uuid_is_behind(ids, pd->uuids.current_uuid);
	/* The P_STATE of a Primary clears ahead_of. */
	bool was_ahead = pd->ahead_of || (pd->state.role == DRBD_ROLE_PRIMARY &&
					  pd->state.disk == DRBD_D_DISKLESS &&
					  drbd_uuid_is_behind(ids, last));

	if (was_ahead && !ahead && disk == DRBD_D_CONSISTENT)
		drbd_cluster_queue_empty_twopc(pd->dev->res);
	pd->ahead_of = ahead ? ids->current_uuid : 0;
}

/*
 * Is a node other than @conn's peer being promoted? It starts to write when it
 * has sent the COMMIT, so that peer may pass on its first UUID before we see
 * it as Primary. drbd_outdate_if_behind() is called when the transaction ends.
 */
static bool drbd_third_node_promotes(struct drbd_connection *conn)
{
	const struct drbd_twopc *tp = &conn->res->cluster.tp;

	guard(mutex)(&conn->res->cluster.mutex);
	return tp->state != DRBD_TWOPC_IDLE &&
	       drbd_twopc_role_value(&tp->msg) == DRBD_ROLE_PRIMARY &&
	       tp->msg.initiator != tp->me &&
	       tp->msg.initiator != conn->node_id;
}

/* Mask of the peers that have yet to report that they are sync targets */
static u64 drbd_unreported_targets(struct drbd_device *dev)
{
	u64 mask = 0;
	int node;

	for (node = 0; node < DRBD_NODES; node++) {
		struct drbd_peer_device *pd = drbd_device_peer(dev, node);

		if (pd && pd->target_until &&
		    time_before64(get_jiffies_64(), pd->target_until))
			mask |= drbd_node_mask(node);
	}
	return mask;
}

/*
 * A Primary whose disk fails while it stores a new UUID sends that UUID ahead
 * of its P_STATE. The other Primary may get both first, and start a generation
 * without that disk. This must not pass for a lost link between the two.
 */
static void drbd_anticipate_failed_disks(struct drbd_device *dev,
					 struct drbd_uuid_env *env)
{
	int node;

	for (node = 0; node < DRBD_NODES; node++) {
		struct drbd_peer_device *pd = drbd_device_peer(dev, node);

		if (pd && pd->disk_failing &&
		    env->peer[node].disk == DRBD_D_UP_TO_DATE)
			env->peer[node].disk = DRBD_D_FAILED;
	}
}

/* Handle P_CURRENT_UUID. @weak is the mask of nodes that miss the writes. */
int drbd_got_current_uuid(struct drbd_peer_device *pd, u64 uuid, u64 weak)
{
	struct drbd_device *dev = pd->dev;
	struct drbd_states *st = &dev->res->st;
	int node = pd->conn->node_id;
	struct drbd_uuid_env env;
	unsigned int todo;
	bool connecting, was_good;
	u64 left_out = weak, until, last;

	if (!drbd_peer_uuids_expected(pd->conn, &connecting))
		return 0;
	if (READ_ONCE(pd->conf.bitmap))	/* see new_current_forks() */
		drbd_ping_weak_primaries(pd->conn, weak);
	drbd_new_uuid_wait_stored(pd, weak);
	if (!connecting && !drbd_wait_uuids_unfrozen(pd))
		return -EINTR;
	spin_lock_irq(&st->lock);
	last = pd->uuids.current_uuid;
	if (!pd->uuids_valid) {
		memset(&pd->uuids, 0, sizeof(pd->uuids));
		/* Keep the old one, to see whether the peer has moved on. */
		pd->uuids.current_uuid = last;
		memset(pd->uuids.bitmap, 0xff, sizeof(pd->uuids.bitmap));
		pd->uuids_valid = true;
	}
	drbd_volume_uuid_env(dev, &env);
	/* Not set if the volume has been deleted meanwhile. */
	env.peer[node].uuids = &pd->uuids;
	drbd_anticipate_failed_disks(dev, &env);
	drbd_uuid_announced(&dev->uuids, &env, node, uuid);
	pd->disk_failing = env.peer[node].role == DRBD_ROLE_PRIMARY &&
			   weak & drbd_node_mask(node);
	if (pd->disk_failing && !pd->failed_uuid &&
	    drbd_uuid_is_behind(&dev->uuids, uuid))
		pd->failed_uuid = uuid;
	until = atomic64_read(&pd->up_to_date_until);
	was_good = time_before64(get_jiffies_64(), until);
	/* Like a weak node, a sync target does not adopt the UUID. */
	if (was_good)
		left_out |= drbd_unreported_targets(dev);
	if (drbd_uuid_no_disk_adopts(&dev->uuids, &env, node, uuid, left_out,
				     was_good))
		todo = DRBD_RECV_FORK;
	else
		todo = drbd_uuid_received_current(&dev->uuids, &env, node, uuid,
						  &weak);
	pd->hs_uuids |= connecting || todo & DRBD_RECV_GOT_CURRENT;
	pd->hs_outdate |= !!(todo & DRBD_RECV_OUTDATE_CONNECT);
	if (todo & DRBD_RECV_OUTDATE)
		dev->seen_by_peer = uuid;
	if (todo & DRBD_RECV_CROSSED)
		drbd_decline_crossed_uuid(dev, uuid);
	if (todo & DRBD_RECV_EXPOSE &&
	    !drbd_uuid_equal(uuid, dev->uuids.exposed)) {
		dev->exposed.followed = uuid;
		dev->exposed.followed_weak =
			weak & ~drbd_uuid_failing_creator(pd, &env);
	}
	drbd_note_peer_ahead(pd, env.disk, last);
	spin_unlock_irq(&st->lock);
	if (todo & DRBD_RECV_FORK)
		return -EAGAIN;
	if (todo & DRBD_RECV_ABORT_WEAK)
		drbd_abort_weak_resyncs(dev, weak);
	if (todo & DRBD_RECV_NEW_CURRENT) {
		/* Do not store a UUID that is bound to stay unused. */
		if (!drbd_ping_weak_voters(pd, weak))
			return -EAGAIN;
		drbd_adopt_new_current_uuid(pd, uuid, weak, last);
		if (!drbd_ping_weak_voters(pd, weak))
			return -EAGAIN;
	}
	if (todo & DRBD_RECV_OUTDATE && !drbd_third_node_promotes(pd->conn))
		drbd_outdate_if_behind(dev);
	if (todo & DRBD_RECV_EXPOSE) {
		drbd_set_exposed_uuid(dev, uuid, weak);
		drbd_expose_later_uuid(dev);
	}
	if (todo & DRBD_RECV_DECLINE)
		drbd_send_uuids(pd, 0);
	scoped_guard(spinlock_irq, &st->lock)
		drbd_io_state_invalidate(dev);
	drbd_resync_request_recheck(dev);
	return 0;
}

/*
 * Adjust the DRBD_RECV_* actions in @todo for P_UUIDS of an 8.4 peer. That peer
 * starts new data generations on behalf of a diskless Primary, so expose its
 * UUID. Disconnect if it has another UUID on a disk that is not UpToDate.
 */
static unsigned int drbd_84_uuid_actions(struct drbd_peer_device *pd,
					 const struct drbd_uuid_env *env,
					 unsigned int todo)
{
	const struct drbd_uuid_peer *peer = &env->peer[pd->conn->node_id];
	struct drbd_device *dev = pd->dev;

	/* The end of a resync is not derived from UUIDs. */
	todo &= ~DRBD_RECV_DETECT;
	if (env->role != DRBD_ROLE_PRIMARY || !drbd_uuid_connected(peer) ||
	    drbd_uuid_equal(pd->uuids.current_uuid, dev->uuids.exposed))
		return todo;
	if (peer->disk != DRBD_D_UP_TO_DATE)
		return env->disk < DRBD_D_NEGOTIATING ? DRBD_RECV_DROP : todo;
	if (env->disk < DRBD_D_NEGOTIATING)
		return todo | DRBD_RECV_EXPOSE;
	/* The peer may be reacting to a detach that is not applied here yet. */
	if (drbd_twopc_in_progress(dev->res))
		return todo | DRBD_RECV_EXPOSE_LATER;
	return todo;
}

static void drbd_fill_uuid_recv_ctx(struct drbd_peer_device *pd,
				    const struct drbd_state_pd *sp,
				    const struct drbd_uuid_env *env,
				    struct drbd_uuid_recv_ctx *ctx)
{
	struct drbd_device *dev = pd->dev;
	struct drbd_state_dev *sd = drbd_req_state(dev);
	int node = pd->conn->node_id;

	/*
	 * The peer has yet to get the UUID of a running rotation. And if the
	 * other Primary has lost its disk, its new UUID may be on that disk.
	 */
	ctx->due = sd->old.want_new_uuid && !dev->generating &&
		   !(drbd_absent_disks(dev, DRBD_D_NEGOTIATING) &
		     drbd_uuid_authoritative(env));
	ctx->two_primaries = drbd_multi_primary(dev->res);
	ctx->had_two_primaries = dev->res->cluster.had_two_primaries;
	ctx->twopc = dev->res->cluster.tp.state != DRBD_TWOPC_IDLE;
	ctx->stable_source =
		drbd_sync_stable_source(env, dev->res->node_id, node,
					ctx->two_primaries ? ~0ULL : 0);
	ctx->reconcile = sp->old.reconcile_running;
	ctx->reported = pd->state.disk;
	ctx->crashed = sd->old.crashed_primary || sd->old.primary_lost_quorum;
}

/* Apply the exceptions to @todo, the result of drbd_uuid_received(). */
static unsigned int drbd_adjust_uuid_actions(struct drbd_peer_device *pd,
					     const struct drbd_uuid_env *env,
					     const struct drbd_peer_uuids *got,
					     unsigned int todo)
{
	struct drbd_device *dev = pd->dev;
	int node = pd->conn->node_id;
	u64 weak = got->node_mask | drbd_uuid_failed_creator(pd);
	u64 theirs;

	/* The peer's last P_STATE says UpToDate, but the next one will not. */
	if (drbd_unreported_targets(dev) & drbd_node_mask(node))
		todo &= ~DRBD_RECV_RAISE_PEER;
	/* A disk that the peer did not know of still needs its initial sync. */
	if (env->disk < DRBD_D_INCONSISTENT &&
	    pd->state.pdsk == DRBD_D_DISKLESS)
		todo &= ~DRBD_RECV_SKIP_SYNC;
	/*
	 * A disk that only we have lost still takes a rotation of our own. That
	 * includes our own disk, if the peer's UUID predates its failure.
	 */
	if (todo & DRBD_RECV_CANCEL_ROTATE &&
	    (drbd_misses_disk(dev, drbd_peer_weak_nodes(pd)) ||
	     (dev->uuids.current_uuid && !got->bitmap[dev->res->node_id])))
		todo &= ~(DRBD_RECV_CANCEL_ROTATE | DRBD_RECV_EXPOSE_LATER);
	/* The choice is only free if both UUIDs leave the same disks behind. */
	if (todo & DRBD_RECV_NEW_CURRENT &&
	    !drbd_uuid_left_by_one(pd, env, weak, &theirs) &&
	    !theirs && drbd_uuid_rotation_crossed(&dev->uuids, env, node)) {
		todo &= ~DRBD_RECV_NEW_CURRENT;
		drbd_decline_crossed_uuid(dev, got->current_uuid);
	}
	if (drbd_conn_is_84(pd->conn))
		todo = drbd_84_uuid_actions(pd, env, todo);
	return todo;
}

static unsigned int drbd_store_peer_uuids(struct drbd_peer_device *pd,
					  const struct drbd_peer_uuids *got,
					  bool connecting, bool *flush)
{
	struct drbd_device *dev = pd->dev;
	struct drbd_state_dev *sd = drbd_req_state(dev);
	int node = pd->conn->node_id;
	struct drbd_uuid_recv_ctx ctx = { .last = pd->uuids.current_uuid };
	struct drbd_uuid_env env;
	struct drbd_state_pd *sp;
	enum drbd_repl repl;
	unsigned int todo;
	bool unconfirmed;
	int missed;

	drbd_volume_uuid_env(dev, &env);
	*flush = !(got->flags & DRBD_UUID_FLAG_STABLE) &&
		 drbd_flush_peer_reached(pd, &env, got->node_mask);
	pd->lost_primaries &= ~got->node_mask;
	if (connecting || pd->state.role == DRBD_ROLE_PRIMARY)
		pd->lost_primaries = 0;
	env.peer[node].uuids = &pd->uuids;
	/* A disk that may have had an exposed UUID may have passed it on. */
	missed = drbd_diskless_uuids_missed(&dev->uuids, &pd->uuids);
	if (!pd->uuids.bitmap_mask || !missed ||
	    missed < drbd_diskless_uuids_missed(&dev->uuids, got))
		dev->uuids.reported = 0;
	dev->uuids.reported |= drbd_node_mask(node);
	if (!pd->uuids_valid)
		memset(&pd->uuids, 0, sizeof(pd->uuids));
	pd->uuids_valid = true;
	pd->uuids_before_attach = false;
	if (!got->bitmap[dev->res->node_id])
		pd->untracked_uuid = got->current_uuid;
	unconfirmed = drbd_conn_is_84(pd->conn) ||
		      (connecting && dev->exposed.marks & drbd_node_mask(node));
	if (drbd_uuid_store(&dev->uuids, &env, node, got, pd->told.current_uuid,
			    unconfirmed))
		dev->md_dirty = true;
	if (!(pd->uuids.flags & DRBD_UUID_FLAG_STABLE) ||
	    got->flags & DRBD_UUID_FLAG_NEW_DATAGEN)
		pd->questions.n = 0;
	pd->hs_uuids = true;
	dev->exposed.followed_weak &= ~drbd_node_mask(node);
	sp = drbd_pd_state(pd);
	if (!sp)
		return 0;
	if (got->flags & DRBD_UUID_FLAG_NEW_DATAGEN)
		drbd_uuid_announced(&dev->uuids, &env, node, got->current_uuid);
	/* A target whose UUID changes has found another source. */
	repl = drbd_uuid_equal(ctx.last, got->current_uuid) ?
	       sp->old.repl : DRBD_R_ESTABLISHED;
	if (!connecting && drbd_primary_replaced(pd, repl))
		return DRBD_RECV_FORK;
	/*
	 * The peer may have got our current UUID from a third node. It misses
	 * writes until it is Connected, so the next one must rotate the UUID.
	 */
	if (connecting && env.role == DRBD_ROLE_PRIMARY &&
	    drbd_uuid_equal(got->current_uuid, dev->uuids.exposed))
		sd->old.want_new_uuid = true;
	drbd_fill_uuid_recv_ctx(pd, sp, &env, &ctx);
	if (pd->uuids.flags & DRBD_UUID_FLAG_GOT_STABLE &&
	    !pd->uuids.dirty_bits && !connecting && !dev->outdated)
		sp->old.got_stable = true;
	todo = drbd_uuid_received(&dev->uuids, &env, node, &ctx);
	if (!connecting)
		dev->md_dirty |= drbd_uuid_learn_ancestors(&dev->uuids, &env);
	return drbd_adjust_uuid_actions(pd, &env, got, todo);
}

/* The caller has begun a state change. */
static void __drbd_forget_outdated_peers(struct drbd_device *dev, u64 nodes)
{
	struct drbd_states *st = &dev->res->st;
	int d = drbd_states_dev(st, dev->volume);
	int node;

	for (node = 0; d >= 0 && node < DRBD_NODES; node++) {
		struct drbd_state_pd *sp =
			drbd_states_pd(st, node, dev->volume);

		if (!(nodes & drbd_node_mask(node)) ||
		    node == dev->res->node_id)
			continue;
		dev->uuids.slots[node].flags &= ~DRBD_MDF_PEER_OUTDATED;
		st->s.dev[d].slot_flags[node] &= ~DRBD_MDF_PEER_OUTDATED;
		if (sp && sp->old.repl == DRBD_R_OFF &&
		    (sp->old.disk == DRBD_D_INCONSISTENT ||
		     sp->old.disk == DRBD_D_OUTDATED))
			sp->new.disk = DRBD_D_UNKNOWN;
	}
}

/*
 * Called in the state change for a connect of two other nodes. If the absent
 * @node has our generation, @peer can make it UpToDate without a resync, and
 * no UUIDs would tell us. It could then take over without our vote.
 */
void drbd_forget_raised_peer(struct drbd_device *dev, int node, int peer,
			     const struct drbd_twopc_env *env,
			     const struct drbd_twopc_apply *apply)
{
	struct drbd_states *st = &dev->res->st;
	const struct drbd_state_pd *sp = drbd_states_pd(st, node, dev->volume);

	if (st->s.old.role == DRBD_ROLE_PRIMARY || dev->uuids.slots[node].uuid ||
	    !sp || sp->old.repl != DRBD_R_OFF || sp->old.disk != DRBD_D_OUTDATED)
		return;
	sp = drbd_states_pd(st, peer, dev->volume);
	/* A diskless Primary needs our quorum until half of the disks are back. */
	if (sp && sp->old.disk == DRBD_D_DISKLESS &&
	    2 * hweight64(env->diskful & apply->members) <=
	    hweight64(env->diskful))
		return;
	if (apply->primary_nodes ? apply->primary_nodes & drbd_node_mask(peer) :
				   sp && sp->old.disk == DRBD_D_UP_TO_DATE)
		__drbd_forget_outdated_peers(dev, drbd_node_mask(node));
}

/* Disconnected peers were resynced by others: forget their disk states. */
void drbd_forget_outdated_peers(struct drbd_device *dev, u64 nodes)
{
	struct drbd_change chg;

	drbd_change_begin(&chg, &dev->res->st, DRBD_CHG_HARD);
	chg.cause = "peer-uuids";
	__drbd_forget_outdated_peers(dev, nodes);
	drbd_change_end(&chg);
}

static bool drbd_told_discard(const struct drbd_peer_device *pd)
{
	return pd->told_valid &&
	       pd->told.flags & DRBD_UUID_FLAG_DISCARD_MY_DATA;
}

/* Detect resyncs between other nodes that finished without our knowledge. */
static void drbd_detect_finished_resyncs(struct drbd_peer_device *pd)
{
	struct drbd_device *dev = pd->dev;
	struct drbd_bitmap_moves *moves __free(kfree) =
		kzalloc_obj(*moves, GFP_NOIO | __GFP_NOFAIL);
	struct drbd_peer_device *other;
	int from = pd->conn->node_id, i;
	struct drbd_uuid_env env;
	u64 resynced = 0;

	spin_lock_irq(&dev->res->st.lock);
	drbd_volume_uuid_env(dev, &env);
	/* The connect was aborted meanwhile, or the volume deleted. */
	if (!env.peer[from].uuids) {
		spin_unlock_irq(&dev->res->st.lock);
		return;
	}
	if (env.peer[from].repl == DRBD_R_OFF) {
		pd->missed = drbd_uuid_detect_missed(&dev->uuids, &env, from,
						     &pd->told);
		dev->md_dirty = true;
	}
	/*
	 * Whether discard-my-data can reverse a resync depends on the slot that
	 * has the peer's UUID. The peer goes by the slots that it was sent.
	 */
	if (!drbd_told_discard(pd) ||
	    (env.peer[from].repl != DRBD_R_OFF &&
	     env.disk != DRBD_D_NEGOTIATING))
		drbd_uuid_detect_finished(&dev->uuids, &env, from,
					  drbd_bm_partial_nodes(dev), moves);
	/* Nodes in sync with the sender lack what we have marked for it too. */
	if (drbd_oos_from_writes(dev, from)) {
		moves->clear = 0;
		moves->obsolete &= drbd_node_mask(from);
	}
	dev->md_dirty |= moves->changed || moves->clear;
	drbd_bm_mark_obsolete(dev, moves->obsolete | moves->clear);
	/*
	 * A node with newer data may have cleared bits in a resync to the disk
	 * that ours has replaced. Only our bits still cover those blocks.
	 */
	moves->clear &= ~dev->uncompared;
	drbd_bm_mark_copies(dev, moves, true);
	for (i = 0; i < DRBD_NODES; i++) {
		if (!(moves->changed & drbd_node_mask(i)))
			continue;
		other = drbd_device_peer(dev, i);
		/* A handshake restarts if our UUIDs differ from those sent. */
		if (other && other->told_valid && !drbd_told_discard(other))
			other->told.bitmap_uuid = dev->uuids.slots[i].uuid;
		/* It was resynced, so it may be promoted without us now. */
		if (i != from && !dev->uuids.slots[i].uuid &&
		    env.role != DRBD_ROLE_PRIMARY)
			resynced |= drbd_node_mask(i);
	}
	spin_unlock_irq(&dev->res->st.lock);
	if (resynced)
		drbd_forget_outdated_peers(dev, resynced);
	drbd_volume_move_bitmaps(dev, moves);
	/* No need to echo this to the sender, unless slots were copied. */
	if (moves->changed)
		drbd_send_uuids_to_nodes(dev, moves->nr_copies ?
					 ~0ULL : ~drbd_node_mask(from));
}

/*
 * Mask of the absent peers that our UUIDs show as left behind, but those of the
 * connecting @pd do not. drbd_detect_finished_resyncs() misses them if @pd
 * becomes our resync target, and that resync then overwrites the evidence.
 * With fencing and a stale disk, the UUIDs of @pd alone can decide.
 */
static u64 drbd_peers_caught_up(struct drbd_peer_device *pd)
{
	struct drbd_device *dev = pd->dev;
	struct drbd_states *st = &dev->res->st;
	u64 nodes = 0;
	unsigned int c;

	if (drbd_req_state(dev)->old.disk < DRBD_D_INCONSISTENT ||
	    !pd->uuids_valid || drbd_uuid_unset(pd->uuids.current_uuid))
		return 0;
	for (c = 0; c < st->s.nconn; c++) {
		int n = st->s.conn[c].node_id;
		const struct drbd_state_pd *sp =
			drbd_states_pd(st, n, dev->volume);
		bool fencing = st->s.conn[c].fencing != DRBD_FENCING_DONT_CARE;
		/* Others go on without fencing a stale disk. */
		bool stale = fencing && drbd_req_disk(dev) <=
			     (pd->state.disk == DRBD_D_CONSISTENT ?
			      DRBD_D_OUTDATED : DRBD_D_INCONSISTENT);

		/* A Primary only fences a peer at the moment of its loss. */
		if (st->s.old.role == DRBD_ROLE_PRIMARY && fencing)
			continue;
		/* A day-0 disk cannot have revived a later generation. */
		if (!stale && !pd->uuids.history[0] &&
		    !drbd_uuid_equal(pd->uuids.current_uuid,
				     dev->uuids.slots[n].uuid))
			continue;
		if (n != pd->conn->node_id && sp->old.repl == DRBD_R_OFF &&
		    !sp->old.forced_out && (stale || dev->uuids.slots[n].uuid) &&
		    !pd->uuids.bitmap[n])
			nodes |= drbd_node_mask(n);
	}
	return nodes;
}

/*
 * The peer connects. Unless we knew its disk to be no better than Outdated, it
 * may have resynced absent nodes that quorum and fencing take as Outdated.
 * A disk without a UUID may have missed the initial sync of all the others.
 */
void drbd_doubt_absent_nodes(struct drbd_peer_device *pd)
{
	const struct drbd_state_pd *sp = drbd_pd_state(pd);

	if (!sp || !sp->bitmap ||
	    (sp->old.disk != DRBD_D_UNKNOWN && !sp->old.forced_out &&
	     !drbd_uuid_unset(pd->dev->uuids.current_uuid)))
		return;
	/* They may have this generation, so a write must start a new one. */
	pd->dev->uuids.attached = pd->dev->uuids.current_uuid;
	pd->dev->doubted = ~0ULL;
	__drbd_forget_outdated_peers(pd->dev, drbd_peers_caught_up(pd));
}

/*
 * Connecting to a diskless Primary of the same generation makes our Outdated
 * disk UpToDate. But if another node was promoted meanwhile, that one no longer
 * counts us as a voter, and both would have quorum. Nor does a second Primary
 * that we were outdated for. Returns true if the connect has to wait.
 */
bool drbd_peer_primary_overtaken(struct drbd_peer_device *pd)
{
	struct drbd_device *dev = pd->dev;
	u64 others = ~drbd_node_mask(pd->conn->node_id);
	struct drbd_resource *res = dev->res;
	const struct drbd_cluster *cl = &res->cluster;

	guard(spinlock_irq)(&res->st.lock);
	if (!res->st.s.quorum_on || pd->state.quorum ||
	    pd->state.role != DRBD_ROLE_PRIMARY ||
	    pd->state.disk != DRBD_D_DISKLESS ||
	    drbd_req_disk(dev) != DRBD_D_OUTDATED ||
	    !drbd_uuid_equal(pd->uuids.current_uuid, dev->uuids.current_uuid) ||
	    !cl->last_primaries)
		return false;
	if (cl->last_primaries & ~others &&
	    !(cl->had_two_primaries && cl->unseen_primaries & others))
		return false;
	if (!drbd_handshake_log_suppressed(pd->conn))
		drbd_warn(pd, "is a Primary without quorum that has been overtaken; demote it\n");
	return true;
}

static void drbd_check_after_connect(struct drbd_peer_device *pd)
{
	struct drbd_states *st = &pd->dev->res->st;
	struct drbd_state_pd *sp;
	bool connected, due;

	spin_lock_irq(&st->lock);
	sp = drbd_pd_state(pd);
	connected = sp && pd->detect_due;
	due = connected && pd->uuids_valid &&
	      sp->old.repl == DRBD_R_ESTABLISHED &&
	      drbd_req_state(pd->dev)->old.disk >= DRBD_D_OUTDATED;
	pd->detect_due = false;
	pd->no_claim &= !connected;
	pd->outlived &= !connected;
	spin_unlock_irq(&st->lock);
	if (due)
		drbd_detect_finished_resyncs(pd);
	if (connected)
		drbd_abort_weak_resyncs(pd->dev, 0);
}

/*
 * After a two-phase commit, run the checks that wait for a peer to be
 * Connected. If both have the same generation, the handshake only detects
 * missed resyncs with that peer, not those between other nodes.
 */
void drbd_handshake_applied(struct drbd_resource *res)
{
	struct drbd_connection *conn;
	struct drbd_peer_device *pd;

	drbd_for_each_connection(res, conn) {
		drbd_for_each_peer_device(conn, pd)
			drbd_check_after_connect(pd);
	}
}

/*
 * All peers skip the initial sync, but their P_STATE may only arrive after the
 * first write. Replicate to them although they still count as Inconsistent.
 */
static void drbd_replicate_to_all_peers(struct drbd_device *dev)
{
	struct drbd_states *st = &dev->res->st;
	struct drbd_change chg;
	unsigned int c;
	int d;

	drbd_change_begin(&chg, st, DRBD_CHG_LOCAL_ONLY);
	chg.cause = "skip-initial-sync";
	d = drbd_states_dev(st, dev->volume);
	for (c = 0; d >= 0 && c < st->s.nconn; c++) {
		if (drbd_state_pd(&st->s, d, c)->old.repl == DRBD_R_ESTABLISHED)
			drbd_state_pd(&st->s, d, c)->new.replication = true;
	}
	drbd_change_end(&chg);
}

/* The peer ran "new-current-uuid --clear-bitmap": both disks are in sync. */
static void drbd_volume_skip_initial_sync(struct drbd_peer_device *pd)
{
	struct drbd_device *dev = pd->dev;
	struct drbd_states *st = &dev->res->st;
	struct drbd_uuid_env env;
	struct drbd_state_pd *sp;
	struct drbd_change chg;
	u64 diskless = 0;
	int node;

	if (drbd_get_ldev(dev)) {
		if (drbd_volume_clear_bitmap(dev))
			drbd_fail_disk(dev);
		drbd_put_ldev(dev);
	}
	spin_lock_irq(&st->lock);
	drbd_volume_uuid_env(dev, &env);
	drbd_uuid_set_current(&dev->uuids, pd->uuids.current_uuid, env.role);
	drbd_uuid_set_slot(&dev->uuids, pd->conn->node_id, 0, 0);
	dev->md_dirty = true;
	spin_unlock_irq(&st->lock);

	/* A diskless peer only trusts our disk once it has the new UUID. */
	for (node = 0; node < DRBD_NODES; node++) {
		if (env.peer[node].configured &&
		    env.peer[node].disk == DRBD_D_DISKLESS)
			diskless |= drbd_node_mask(node);
	}
	drbd_send_uuids_to_connected(dev, diskless,
				     DRBD_UUID_FLAG_SKIP_INITIAL_SYNC, 0, 0);
	drbd_change_begin(&chg, st, DRBD_CHG_LOCAL_ONLY);
	chg.cause = "skip-initial-sync";
	sp = drbd_pd_state(pd);
	if (sp) {
		drbd_req_state(dev)->new.disk = DRBD_D_UP_TO_DATE;
		sp->new.disk = DRBD_D_UP_TO_DATE;
	}
	drbd_change_end(&chg);
	drbd_md_sync(dev);
	drbd_send_uuids_to_nodes(dev, ~drbd_node_mask(pd->conn->node_id));
}

/*
 * Of two tied UUIDs, that of an UpToDate disk wins, or else the greater one.
 * Returns the mask of the peers to tell.
 */
static noinline_for_stack u64 drbd_break_uuid_tie(struct drbd_peer_device *pd)
{
	struct drbd_device *dev = pd->dev;
	struct drbd_uuid_env env;
	u64 own;

	guard(spinlock_irq)(&dev->res->st.lock);
	drbd_volume_uuid_env(dev, &env);
	own = dev->uuids.current_uuid;
	if (!drbd_uuid_generations_tied(&dev->uuids, &env, pd->conn->node_id))
		return 0;
	/* A resync from a third node may have replaced the data on either. */
	if (env.disk != DRBD_D_UP_TO_DATE &&
	    (pd->uuids.dirty_bits ||
	     drbd_volume_out_of_sync(dev, pd->conn->node_id)))
		return 0;
	if (env.disk == DRBD_D_UP_TO_DATE && own > pd->uuids.current_uuid)
		return drbd_node_mask(pd->conn->node_id);
	drbd_uuid_set_current(&dev->uuids, pd->uuids.current_uuid, env.role);
	drbd_uuid_push_history(&dev->uuids, own);
	dev->md_dirty = true;
	return ~0ULL;
}

/* Handle P_UUIDS110. An error drops the connection. */
int drbd_got_uuids(struct drbd_peer_device *pd,
		   const struct drbd_peer_uuids *uuids)
{
	struct drbd_device *dev = pd->dev;
	bool connecting, flush;
	unsigned int todo;
	u64 tell;

	if (!drbd_peer_uuids_expected(pd->conn, &connecting))
		return 0;
	if (uuids->flags & DRBD_UUID_FLAG_NEW_DATAGEN) {
		drbd_ping_weak_primaries(pd->conn, uuids->node_mask);
		drbd_new_uuid_wait_stored(pd, uuids->node_mask);
	}
	if (!connecting && !drbd_wait_uuids_unfrozen(pd))
		return -EINTR;
	spin_lock_irq(&dev->res->st.lock);
	todo = drbd_store_peer_uuids(pd, uuids, connecting, &flush);
	if (todo & DRBD_RECV_EXPOSE_LATER)
		dev->exposed_later = uuids->current_uuid;
	if (dev->uuid_sent_at)
		drbd_req_kick_waiting(dev);
	spin_unlock_irq(&dev->res->st.lock);
	if (todo & DRBD_RECV_DROP) {
		drbd_err(pd,
			 "Can only connect to data with current UUID=%016llX\n",
			 dev->uuids.exposed);
		return -ECONNREFUSED;
	}
	if (todo & DRBD_RECV_FORK)
		return -EAGAIN;
	if (drbd_reconnect_as_mirror(pd))
		return 0;
	if (flush)
		drbd_flush_send(dev->res);
	if (todo & DRBD_RECV_ABORT_WEAK)
		drbd_abort_weak_resyncs(dev, uuids->node_mask);
	if (todo & DRBD_RECV_UNSTABLE)
		WRITE_ONCE(pd->resync.unstable, true);
	if (uuids->flags & DRBD_UUID_FLAG_SKIP_INITIAL_SYNC)
		drbd_replicate_to_all_peers(dev);
	if (todo & DRBD_RECV_SKIP_SYNC)
		drbd_volume_skip_initial_sync(pd);
	if (todo & DRBD_RECV_NEW_CURRENT)
		drbd_adopt_new_current_uuid(pd, uuids->current_uuid,
					    uuids->node_mask, 0);
	if (todo & DRBD_RECV_OUTDATE)
		drbd_outdate_disk(dev, "peer-uuids");
	if (todo & DRBD_RECV_DETECT)
		drbd_detect_finished_resyncs(pd);
	tell = drbd_multi_primary(dev->res) ? drbd_break_uuid_tie(pd) : 0;
	tell |= drbd_adopt_merged_uuid(dev);
	drbd_md_sync(dev);
	drbd_send_uuids_to_nodes(dev, tell);
	if (todo & DRBD_RECV_EXPOSE)
		drbd_set_exposed_uuid(dev, uuids->current_uuid,
				      drbd_peer_weak_nodes(pd));
	if (todo & DRBD_RECV_CANCEL_ROTATE)
		drbd_cancel_new_uuid(dev, drbd_peer_weak_nodes(pd));
	if (drbd_multi_primary(dev->res) && !connecting)
		drbd_expose_later_uuid(dev);
	if (todo & DRBD_RECV_RAISE_PEER && !connecting)
		drbd_set_peer_up_to_date(pd);
	if (todo & (DRBD_RECV_REPLY | DRBD_RECV_REPLY_DISKS) &&
	    drbd_reconnect_to_revert(pd))
		return 0;
	if (todo & DRBD_RECV_REPLY && READ_ONCE(pd->claim_later))
		drbd_prepare_got_stable(pd);
	if (todo & DRBD_RECV_REPLY)
		drbd_send_uuids(pd, DRBD_UUID_FLAG_RESYNC);
	if (todo & (DRBD_RECV_REPLY | DRBD_RECV_COMPARE))
		drbd_compare_now(pd, DRBD_COMPARE_AFTER_UNSTABLE);
	if (todo & DRBD_RECV_REPLY_DISKS) {
		drbd_send_uuids(pd, DRBD_UUID_FLAG_RESYNC |
					    DRBD_UUID_FLAG_DISKLESS_PRIMARY);
		drbd_compare_now(pd, DRBD_COMPARE_DISKLESS_PRIMARY);
	}
	if (todo & DRBD_RECV_COMPARE)
		drbd_uuid_mark_settled(pd, false);
	if (todo & DRBD_RECV_COMPARE_DISKLESS && !drbd_resync_request_yield(pd))
		drbd_compare_now(pd, DRBD_COMPARE_REQUESTED);
	if (!connecting)
		drbd_uuids_reevaluate_state(pd, false);
	return 0;
}
