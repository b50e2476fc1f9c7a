// SPDX-License-Identifier: GPL-2.0-only
/* Ways back to UpToDate that no handshake provides */

#include <linux/bitfield.h>
#include <linux/jiffies.h>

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
 * Recovery when no disk is UpToDate
 *
 * A disk is outdated as soon as other nodes may go on without it. They may fail
 * before they do, or have had no data on this volume. Once all other disks are
 * present and none has had newer data, the disk cannot have missed a write.
 *
 * The metadata alone does not prove that, because the newer disk may have been
 * replaced, invalidated or forgotten. So this node must have been running, and
 * tracking its peers' disks, ever since its own was at least Consistent.
 */

/* Does generation @uuid have the same completed writes as our last good one? */
static bool drbd_uuid_is_last_good(struct drbd_device *dev, u64 uuid)
{
	return drbd_uuid_equal(uuid, dev->last_good) ||
	       (dev->unused_next && drbd_uuid_equal(uuid, dev->unused_next));
}

/*
 * A peer has a later UUID that was meant for this disk too, but never arrived.
 * Writes in that generation would have had to wait for us, so it is unused.
 * An Outdated disk may resync us to it all the same.
 */
static void drbd_note_unused_next(struct drbd_device *dev, int node)
{
	struct drbd_peer_device *pd = drbd_device_peer(dev, node);

	if (!dev->unused_next && pd && pd->uuids_valid &&
	    pd->uuids.bitmap_mask && !pd->uuids.bitmap[dev->res->node_id] &&
	    drbd_uuid_is_behind(&dev->uuids, pd->uuids.current_uuid) &&
	    drbd_peer_has_uuid(&pd->uuids, dev->last_good))
		dev->unused_next = pd->uuids.current_uuid;
}

/* Has this Primary started only unused generations since its disk was good? */
static bool drbd_own_uuid_is_unused(struct drbd_device *dev)
{
	return drbd_diskless_unused_since(&dev->uuids, &dev->exposed,
					  dev->last_good);
}

/*
 * Does the peer show that newer data exists, or may have existed? It does if we
 * are its sync target, if its metadata was recreated since our disk was good,
 * or if its UUID is newer. A disk of our last good generation that is not
 * UpToDate does not, even as our sync source. Nor does an unused UUID of ours
 * that the peer is only expected to adopt.
 */
static bool drbd_peer_may_be_newer(struct drbd_device *dev, int node,
				   const struct drbd_pd_vals *sp)
{
	struct drbd_peer_device *pd = drbd_device_peer(dev, node);
	u64 uuid;

	if (sp->repl == DRBD_R_OFF || sp->disk < DRBD_D_INCONSISTENT)
		return false;
	if (!pd || !pd->uuids_valid)
		return true;
	uuid = pd->uuids.current_uuid;
	if (pd->uuids.advanced_from && drbd_own_uuid_is_unused(dev) &&
	    drbd_uuid_equal(uuid, dev->exposed.unused))
		uuid = pd->uuids.advanced_from;
	if (sp->disk < DRBD_D_UP_TO_DATE && drbd_uuid_is_last_good(dev, uuid))
		return false;
	return drbd_repl_disk_limits(sp->repl)->disk_max < DRBD_D_UP_TO_DATE ||
	       (drbd_uuid_unset(uuid) &&
		!(dev->blank & drbd_node_mask(node))) ||
	       drbd_uuid_is_behind(&dev->uuids, uuid);
}

static bool drbd_peer_is_blank(struct drbd_device *dev, int node,
			       const struct drbd_pd_vals *sp)
{
	struct drbd_peer_device *pd = drbd_device_peer(dev, node);

	return sp->repl != DRBD_R_OFF && sp->disk == DRBD_D_INCONSISTENT &&
	       pd && drbd_uuid_unset(pd->uuids.current_uuid);
}

/*
 * Would the attaching disk be at least Consistent if no peer were connected?
 * The comparison may outdate it, just as a later connect could.
 */
static bool drbd_attaches_good_disk(struct drbd_device *dev, unsigned int d)
{
	const struct drbd_state_vector *s = &dev->res->st.s;

	return s->dev[d].old.disk == DRBD_D_NEGOTIATING &&
	       drbd_state_disk_from_md(s, d) >= DRBD_D_CONSISTENT &&
	       !drbd_uuid_is_behind(&dev->uuids, dev->uuids.exposed);
}

/* Track in @dev->rivals which nodes have a disk that could get newer data. */
static void drbd_update_rivals(struct drbd_device *dev, unsigned int d)
{
	struct drbd_states *st = &dev->res->st;
	const struct drbd_state_dev *sd = &st->s.dev[d];
	bool attaches = drbd_attaches_good_disk(dev, d);
	bool good = attaches || sd->old.disk >= DRBD_D_CONSISTENT;
	int node;

	dev->last_good = good ? 0 : dev->last_good ?: dev->uuids.current_uuid;
	if (good) {
		dev->rivals = drbd_node_mask(st->s.node_id);
		dev->unused_next = 0;
	} else if (drbd_uuid_equal(dev->exposed.created, dev->uuids.exposed) &&
		   drbd_uuid_is_behind(&dev->uuids, dev->uuids.exposed) &&
		   !drbd_own_uuid_is_unused(dev)) {
		/* The ack of a write can overtake the UUIDs of its disk. */
		dev->rivals = 0;
	}
	for (node = 0; dev->rivals && node < DRBD_NODES; node++) {
		const struct drbd_state_pd *sp =
			drbd_states_pd(st, node, dev->volume);

		if (sp ? sp->bitmap :
			 st->s.old.members & drbd_node_mask(node) ||
			 sd->slot_flags[node] &
			 (DRBD_MDF_HAVE_BITMAP | DRBD_MDF_NODE_EXISTS))
			dev->rivals |= drbd_node_mask(node);
		if (!sp || !drbd_peer_is_blank(dev, node, &sp->old))
			dev->blank &= ~drbd_node_mask(node);
		else if (good && !attaches)
			dev->blank |= drbd_node_mask(node);
		if (!good)
			drbd_note_unused_next(dev, node);
		if (!good && sp && drbd_peer_may_be_newer(dev, node, &sp->old))
			dev->rivals = 0;
		if (!sp || sp->old.repl == DRBD_R_OFF ||
		    sp->old.disk != DRBD_D_OUTDATED)
			dev->raised &= ~drbd_node_mask(node);
	}
}

/*
 * A Primary sends each new UUID to all its peers, even to those that do not
 * adopt it. Only one with a good disk sends bitmap UUIDs along with it.
 */
static void drbd_update_included(struct drbd_device *dev)
{
	const struct drbd_uuids *ids = &dev->uuids;
	enum drbd_disk disk = drbd_req_disk(dev);
	int node, n;

	if (disk >= DRBD_D_CONSISTENT) {
		dev->included = ~0ULL;
		return;
	}
	if (disk < DRBD_D_INCONSISTENT ||
	    !drbd_uuid_equal(ids->current_uuid, dev->last_good) ||
	    (dev->res->st.s.old.role == DRBD_ROLE_PRIMARY &&
	     drbd_uuid_is_behind(ids, ids->exposed)))
		dev->included = 0;
	for (node = 0; dev->included && node < DRBD_NODES; node++) {
		struct drbd_peer_device *pd = drbd_device_peer(dev, node);

		if (!pd || !drbd_uuid_is_behind(ids, pd->uuids.current_uuid))
			continue;
		if (pd->state.disk != DRBD_D_UP_TO_DATE || pd->disk_failing)
			dev->included = 0;
		for (n = 0; n < DRBD_NODES; n++) {
			if (pd->uuids.bitmap[n])
				dev->included &= ~drbd_node_mask(n);
		}
	}
}

/*
 * The metadata has no room for another UUID per peer. A collision only keeps
 * would_vote_for_stale_peer() waiting for a third disk.
 */
static u16 drbd_uuid_tag(u64 uuid)
{
	return (uuid >> 1 & FIELD_MAX(DRBD_MDF_PEER_STALE_TAG)) ?: 1;
}

/* Put the nodes that the UpToDate @pd has left behind into @tags, by node id. */
static void drbd_collect_stale_tags(struct drbd_peer_device *pd, u16 *tags)
{
	const struct drbd_peer_uuids *view = &pd->uuids;
	int n;

	if (!drbd_uuid_is_behind(&pd->dev->uuids, view->current_uuid))
		return;
	for (n = 0; n < DRBD_NODES; n++) {
		if (drbd_uuid_is_valid(view->bitmap[n]) &&
		    !drbd_uuid_equal(view->bitmap[n], view->current_uuid))
			tags[n] = drbd_uuid_tag(view->bitmap[n]);
	}
}

/*
 * A disk that is not UpToDate still votes for the writes of a newer generation.
 * Store which nodes that has left behind. After a restart, this node could
 * otherwise make up a quorum with one of them, which lacks those writes too.
 * A tag is dropped once its node has our vote anyway, as after primary --force.
 */
static void drbd_update_stale_tags(struct drbd_device *dev)
{
	enum drbd_disk disk = drbd_req_disk(dev);
	bool keep = disk < DRBD_D_UP_TO_DATE && dev->res->st.s.quorum_on;
	u16 tags[DRBD_NODES] = {};
	u64 accepted = 0;
	int n;

	if (disk < DRBD_D_INCONSISTENT)
		return;
	for (n = 0; keep && n < DRBD_NODES; n++) {
		struct drbd_peer_device *pd = drbd_device_peer(dev, n);

		if (!pd || !pd->uuids_valid || drbd_pd_repl(pd) == DRBD_R_OFF ||
		    pd->state.disk != DRBD_D_UP_TO_DATE)
			continue;
		accepted |= drbd_node_mask(n);
		drbd_collect_stale_tags(pd, tags);
	}
	for (n = 0; n < DRBD_NODES; n++) {
		struct drbd_uuid_slot *slot = &dev->uuids.slots[n];

		if (!(slot->flags & DRBD_MDF_HAVE_BITMAP))
			tags[n] = 0;
		else if (keep && !tags[n] && !(accepted & drbd_node_mask(n)))
			continue;
		if (tags[n] == slot->stale_tag)
			continue;
		slot->stale_tag = tags[n];
		dev->md_dirty = true;
		queue_work(drbd_disk_wq, &dev->confirm_work);
	}
}

/*
 * Does the metadata say that a third node has left @pd behind? Another stale
 * node may have resynced it since, so any tag may match.
 */
bool drbd_peer_tagged_stale(struct drbd_peer_device *pd)
{
	const struct drbd_uuid_slot *slots = pd->dev->uuids.slots;
	int n;

	if (!slots[pd->conn->node_id].stale_tag)
		return false;
	for (n = 0; n < DRBD_NODES; n++) {
		if (slots[n].stale_tag == drbd_uuid_tag(pd->uuids.current_uuid))
			return true;
	}
	return false;
}

/*
 * The peer @node connects to @primary. If that one is diskless,
 * follow_diskless_primary() makes an Outdated disk of its generation UpToDate,
 * and writes can complete there before we learn of it.
 */
void drbd_note_raised_rival(struct drbd_device *dev, int node, int primary)
{
	struct drbd_states *st = &dev->res->st;
	const struct drbd_state_pd *sp;

	lockdep_assert_held(&st->lock);

	sp = drbd_states_pd(st, primary, dev->volume);
	if (sp && sp->old.repl != DRBD_R_OFF ?
	    sp->old.disk != DRBD_D_DISKLESS :
	    dev->rivals & drbd_node_mask(primary))
		return;
	sp = drbd_states_pd(st, node, dev->volume);
	if (!sp || sp->old.repl == DRBD_R_OFF ||
	    sp->old.disk != DRBD_D_OUTDATED ||
	    !drbd_uuid_equal(sp->current_uuid, dev->uuids.current_uuid))
		return;
	dev->raised |= drbd_node_mask(node);
	dev->raised_until = get_jiffies_64() + DRBD_STATE_MAX_DELAY;
}

/*
 * May a peer that we take for Outdated be UpToDate? An empty transaction does
 * not rule that out, as a vote can overtake the P_STATE. If the disk has stayed
 * Outdated, no P_STATE comes, so the wait has to be limited.
 */
bool drbd_rival_report_pending(struct drbd_device *dev)
{
	lockdep_assert_held(&dev->res->st.lock);

	return dev->raised &&
	       time_before64(get_jiffies_64(), dev->raised_until);
}

/* Are all other disks present, and neither better than Outdated nor newer? */
static bool drbd_no_better_disk(struct drbd_device *dev)
{
	struct drbd_states *st = &dev->res->st;
	const struct drbd_uuids *ids = &dev->uuids;
	int node;

	lockdep_assert_held(&st->lock);

	if (!dev->rivals || dev->outdated ||
	    (st->s.old.role == DRBD_ROLE_PRIMARY &&
	     !drbd_uuid_equal(ids->current_uuid, ids->exposed)))
		return false;
	for (node = 0; node < DRBD_NODES; node++) {
		const struct drbd_state_pd *sp =
			drbd_states_pd(st, node, dev->volume);

		if (node == ids->self || !(dev->rivals & drbd_node_mask(node)))
			continue;
		if (!sp || sp->old.repl == DRBD_R_OFF ||
		    sp->old.repl == DRBD_R_WF_BITMAP_T ||
		    sp->old.disk < DRBD_D_INCONSISTENT ||
		    sp->old.disk > DRBD_D_OUTDATED ||
		    drbd_uuid_is_behind(ids, sp->current_uuid) ||
		    drbd_peer_may_be_newer(dev, node, &sp->old))
			return false;
	}
	return true;
}

/*
 * May the Outdated disk become UpToDate? It takes an empty transaction to show
 * that the peers are still there, and that no Primary is out of reach.
 */
bool drbd_disk_is_newest(struct drbd_device *dev)
{
	return drbd_req_disk(dev) == DRBD_D_OUTDATED &&
	       drbd_uuid_is_last_good(dev, dev->uuids.current_uuid) &&
	       drbd_no_better_disk(dev);
}

/*
 * A resync from a Consistent disk leaves its target Consistent. It misses the
 * empty transaction of its source if that one is outdated first. So it needs
 * one of its own, unless a Primary or a newer disk will cause a resync. If that
 * does not raise it either, the disk waits for an absent node like any other.
 */
static bool drbd_stays_consistent(struct drbd_device *dev,
				  const struct drbd_uuid_env *env)
{
	int n;

	if (env->disk != DRBD_D_CONSISTENT || dev->tried_consistent ||
	    drbd_uuid_authoritative(env))
		return false;
	for (n = 0; n < DRBD_NODES; n++) {
		const struct drbd_uuid_peer *peer = &env->peer[n];

		if (peer->repl == DRBD_R_ESTABLISHED &&
		    peer->disk == DRBD_D_UP_TO_DATE && peer->uuids &&
		    drbd_uuid_equal(peer->uuids->current_uuid,
				    dev->uuids.current_uuid))
			return true;
	}
	return drbd_no_better_disk(dev);
}

static noinline_for_stack bool drbd_recovery_due(struct drbd_device *dev)
{
	struct drbd_uuid_env env;

	if (dev->res->st.s.weak)
		return false;
	drbd_volume_uuid_env(dev, &env);
	return (drbd_disk_is_newest(dev) || drbd_stays_consistent(dev, &env)) &&
	       drbd_uuid_may_upgrade_disk(&dev->uuids, &env);
}

/*
 * No write has completed between the exposed generation and @uuid, so a peer
 * that lags in one does in both. Call before exposing @uuid.
 */
static void drbd_move_lagged(struct drbd_device *dev, u64 uuid)
{
	u64 nodes;

	for (nodes = drbd_lagging_nodes(dev); nodes; nodes &= nodes - 1)
		dev->lagged[__ffs64(nodes)] = uuid;
}

/*
 * Expose the older @uuid. If the detached disk of a Primary has an unused
 * generation, it has to go back too, or the next one would diverge from it; see
 * drbd_attach_revert_uuid().
 */
void drbd_exposed_go_back(struct drbd_device *dev, u64 uuid)
{
	enum drbd_node_role role = dev->res->st.s.old.role;
	struct drbd_state_dev *sd = drbd_req_state(dev);
	struct drbd_uuids *ids = &dev->uuids;

	if (sd && role == DRBD_ROLE_PRIMARY && drbd_uuid_known(ids, uuid) &&
	    !drbd_uuid_equal(uuid, ids->current_uuid) &&
	    drbd_diskless_unused_since(ids, &dev->exposed, ids->current_uuid)) {
		dev->reverted = ids->current_uuid;
		dev->reverted_to = uuid;
		/* That disk must not pass for having the next write. */
		sd->old.want_new_uuid = true;
		sd->new.want_new_uuid = true;
	}
	drbd_move_lagged(dev, uuid);
	drbd_diskless_revert(ids, &dev->exposed, uuid, role);
}

/*
 * Undo drbd_exposed_go_back() for @pd, if this Primary has no data otherwise.
 * Returns true if it did, so that the handshake has to be repeated.
 */
bool drbd_exposed_resume(struct drbd_peer_device *pd)
{
	struct drbd_device *dev = pd->dev;
	struct drbd_states *st = &dev->res->st;

	scoped_guard(spinlock_irq, &st->lock) {
		if (st->s.old.role != DRBD_ROLE_PRIMARY || dev->reverted_to ||
		    drbd_req_disk(dev) != DRBD_D_DISKLESS ||
		    drbd_io_state(dev)->accessible || !pd->uuids_valid ||
		    pd->state.disk < DRBD_D_OUTDATED ||
		    !drbd_diskless_may_resume(&dev->uuids, &pd->uuids,
					      &dev->exposed))
			return false;
		drbd_move_lagged(dev, pd->uuids.current_uuid);
		drbd_uuid_set_exposed(&dev->uuids, pd->uuids.current_uuid,
				      DRBD_ROLE_PRIMARY);
		dev->exposed.unused = dev->uuids.exposed;
	}
	drbd_uuids_reevaluate_state(pd, true);
	return true;
}

/*
 * A Consistent disk is not compared with the exposed UUID, but connecting to a
 * diskless Secondary with an unknown one outdates it. So give up an unused UUID
 * first. Returns true if we did, so that the handshake has to be repeated.
 */
noinline_for_stack bool drbd_exposed_yield(struct drbd_peer_device *pd)
{
	struct drbd_device *dev = pd->dev;
	struct drbd_uuid_env env;

	scoped_guard(spinlock_irq, &dev->res->st.lock) {
		drbd_volume_uuid_env(dev, &env);
		if (env.role == DRBD_ROLE_PRIMARY ||
		    env.disk != DRBD_D_DISKLESS || !pd->uuids_valid ||
		    pd->state.disk != DRBD_D_CONSISTENT ||
		    !drbd_exposed_revert(pd, &env))
			return false;
	}
	drbd_uuids_reevaluate_state(pd, true);
	return true;
}

/*
 * The Inconsistent disk of @pd may have a UUID that its sync source has since
 * reverted as unused. It stays Inconsistent until it is connected to the
 * Primary, which does not know that UUID and would see a split brain. So if an
 * UpToDate peer with our current UUID has it in its history, add it to ours.
 * The next handshake then starts a full resync.
 */
void drbd_learn_superseded_uuid(struct drbd_peer_device *pd)
{
	struct drbd_device *dev = pd->dev;
	struct drbd_uuids *ids = &dev->uuids;
	struct drbd_uuid_env env;
	u64 uuid;
	int n;

	guard(spinlock_irq)(&dev->res->st.lock);
	drbd_volume_uuid_env(dev, &env);
	uuid = pd->uuids.current_uuid;
	if (env.disk != DRBD_D_UP_TO_DATE || !pd->uuids_valid ||
	    pd->state.disk != DRBD_D_INCONSISTENT ||
	    pd->uuids.flags & DRBD_UUID_FLAG_SYNC_TARGET ||
	    !drbd_uuid_is_behind(ids, uuid) ||
	    drbd_peer_has_uuid(&pd->uuids, ids->current_uuid))
		return;
	for (n = 0; n < DRBD_NODES; n++) {
		const struct drbd_uuid_peer *peer = &env.peer[n];

		if (!drbd_uuid_connected(peer) || !peer->uuids ||
		    peer->disk != DRBD_D_UP_TO_DATE ||
		    !drbd_uuid_equal(peer->uuids->current_uuid,
				     ids->current_uuid) ||
		    !drbd_uuid_in_history(peer->uuids->history, uuid))
			continue;
		/* Our bitmap does not cover the writes of that generation. */
		drbd_bm_mark_partial_nodes(dev,
					   drbd_node_mask(pd->conn->node_id));
		dev->md_dirty |= drbd_uuid_push_history(ids, uuid);
		return;
	}
}

/*
 * Is this volume without data, and may a connection be dropped to get it? Not
 * if that could fail the requests of another volume, which still works.
 */
bool drbd_data_worth_a_reconnect(struct drbd_device *dev)
{
	struct drbd_device *other;
	unsigned long volume;

	lockdep_assert_held(&dev->res->st.lock);

	if (drbd_req_suspended(dev))
		return !drbd_io_state(dev)->accessible;
	xa_for_each(&dev->res->devices, volume, other) {
		if (drbd_io_state(other)->accessible)
			return false;
	}
	return true;
}

/*
 * Requesting a resync that neither side started
 *
 * A resync normally starts in the handshake, or when a node reports that it has
 * become stable. A node can miss both: its source had no good data at the time,
 * or the two compared UUIDs at different moments and one now waits for the
 * other. So a node that stays without good data while a peer has it requests a
 * resync.
 */

/*
 * A resync from a weak or unstable source leaves this disk Inconsistent. If the
 * Primary had no data, there is no better source, and its demotion may start no
 * resync. Returns the old source then, or DRBD_NO_NODE.
 */
static int drbd_source_to_resume(struct drbd_device *dev,
				 const struct drbd_uuid_env *env)
{
	int node, found = DRBD_NO_NODE;

	if (!dev->rivals || dev->res->st.s.weak ||
	    env->role == DRBD_ROLE_PRIMARY || !drbd_uuid_stable(env))
		return DRBD_NO_NODE;
	for (node = 0; node < DRBD_NODES; node++) {
		const struct drbd_uuid_peer *peer = &env->peer[node];

		if (!drbd_uuid_connected(peer))
			continue;
		if (peer->repl != DRBD_R_ESTABLISHED ||
		    peer->disk > DRBD_D_OUTDATED)
			return DRBD_NO_NODE;
		if (dev->unfinished & drbd_node_mask(node) &&
		    peer->disk == DRBD_D_OUTDATED && peer->proto >= 119 &&
		    peer->uuids &&
		    drbd_peer_has_uuid(peer->uuids, dev->uuids.current_uuid))
			found = node;
	}
	return found;
}

/*
 * Does an outdate command rule out a resync from @peer within one generation?
 * Fencing ends at a Primary. If that one is lost before the resync has ended,
 * keep_disk_fenced() applies again.
 */
static bool drbd_stays_outdated(struct drbd_device *dev,
				const struct drbd_uuid_peer *peer)
{
	return dev->outdated && drbd_req_disk(dev) == DRBD_D_OUTDATED &&
	       !(drbd_req_state(dev)->md_flags & DRBD_MDF_FENCED &&
		 peer->role == DRBD_ROLE_PRIMARY);
}

/*
 * Pick the peer to ask, if any. @remind is set if we already wait for its
 * bitmap: connected nodes compare at different times, so it may know of no
 * resync.
 */
static noinline_for_stack struct drbd_peer_device *
drbd_resync_request_pick_source(struct drbd_device *dev, bool *remind)
{
	struct drbd_states *st = &dev->res->st;
	const struct drbd_state_pd *sp;
	struct drbd_peer_device *pd;
	struct drbd_uuid_env env;
	u64 two_primaries = 0;
	bool served;
	int node;

	lockdep_assert_held(&dev->res->st.lock);

	drbd_volume_uuid_env(dev, &env);
	/* An 8.4 peer, which is the only one, goes by disk states alone. */
	if (st->s.nconn == 1 && drbd_state_conn_is_84(&st->s.conn[0]) &&
	    (env.disk != DRBD_D_INCONSISTENT ||
	     env.peer[st->s.conn[0].node_id].repl != DRBD_R_ESTABLISHED))
		return NULL;
	for (node = 0; node < DRBD_NODES; node++) {
		pd = drbd_device_peer(dev, node);
		*remind = pd && env.peer[node].repl == DRBD_R_WF_BITMAP_T &&
			  !READ_ONCE(pd->resync.rx_open) && !pd->resync.rx_done;
		if (*remind)
			return pd;
		if (pd && drbd_multi_primary(dev->res))
			two_primaries |= drbd_node_mask(node);
		if (pd && drbd_ov_can_abort(pd))
			env.peer[node].repl = DRBD_R_ESTABLISHED;
	}
	/* We are or reach one of two Primaries, but miss the other's writes. */
	if (st->s.weak &&
	    (env.role == DRBD_ROLE_PRIMARY || drbd_uuid_authoritative(&env)))
		return NULL;
	node = drbd_uuid_pick_source(&dev->uuids, &env, two_primaries);
	if (node == DRBD_NO_NODE)
		node = drbd_source_to_resume(dev, &env);
	sp = drbd_states_pd(st, node, dev->volume);
	if (!sp || sp->old.reconcile_running)
		return NULL;
	/*
	 * Within one generation, the peer may be the one that lacks the last
	 * writes of a lost Primary, and a resync would undo "outdate". But a
	 * Primary with an unusable disk already serves the data of that peer,
	 * which may not have lost the other Primary and sends no dagtag then.
	 */
	served = env.role == DRBD_ROLE_PRIMARY && env.disk <= DRBD_D_OUTDATED;
	if (((sp->old.reconcile_owed && !served) ||
	     drbd_stays_outdated(dev, &env.peer[node])) &&
	    !drbd_uuid_is_behind(&dev->uuids,
				 env.peer[node].uuids->current_uuid))
		return NULL;
	return drbd_device_peer(dev, node);
}

/*
 * The last UUID of a lost second Primary may have reached only this one, whose
 * resync then waits for a source with that UUID. The next request would end the
 * wait with a new generation. That needs no request once all disks are back in
 * one generation, as none has data that it could diverge from.
 */
static bool drbd_resync_awaits_new_uuid(struct drbd_device *dev)
{
	const struct drbd_state_vector *s = &dev->res->st.s;
	int d = drbd_states_dev(&dev->res->st, dev->volume);
	const struct drbd_state_pd *sp;
	bool waits = false;
	u64 uuid = 0;

	if (d < 0 || s->old.role != DRBD_ROLE_PRIMARY ||
	    !dev->res->cluster.had_two_primaries ||
	    drbd_state_peer_is_primary(s) ||
	    !drbd_state_must_rotate_uuid(s, d) ||
	    drbd_absent_disks(dev, DRBD_D_CONSISTENT))
		return false;
	drbd_state_for_each_pd(s, d, sp) {
		if (!sp->bitmap)
			continue;
		if (uuid && !drbd_uuid_equal(sp->current_uuid, uuid))
			return false;
		uuid = sp->current_uuid;
		waits |= sp->old.repl == DRBD_R_PAUSED_SYNC_T && sp->lags;
	}
	return waits;
}

/*
 * Schedule a resync request if needed, after a state or UUID change. With
 * on-io-error pass_on, resyncs fail for as long as the disk does, so the delay
 * doubles after every fourth request, up to about an hour.
 */
void drbd_resync_request_schedule(struct drbd_device *dev)
{
	struct drbd_states *st = &dev->res->st;
	int d = drbd_states_dev(st, dev->volume);
	unsigned int ms = DRBD_RESYNC_REQUEST_MS << min(dev->asked / 4, 12);
	bool remind;

	lockdep_assert_held(&dev->res->st.lock);

	/* The caller may hold a reference to a deleted device. */
	if (d < 0 || xa_load(&dev->res->devices, dev->volume) != dev)
		return;
	drbd_update_rivals(dev, d);
	drbd_update_included(dev);
	drbd_update_stale_tags(dev);
	if (st->s.dev[d].old.disk != DRBD_D_INCONSISTENT)
		dev->unfinished = 0;
	if (st->s.dev[d].old.disk != DRBD_D_CONSISTENT)
		dev->tried_consistent = false;
	if (st->s.dev[d].old.disk == DRBD_D_UP_TO_DATE) {
		if (dev->asked)
			cancel_delayed_work(&dev->ask_work);
		dev->asked = 0;
		dev->outdated = false;
		return;
	}
	if (st->s.dev[d].old.disk >= DRBD_D_INCONSISTENT &&
	    !delayed_work_pending(&dev->ask_work) &&
	    (drbd_resync_request_pick_source(dev, &remind) ||
	     drbd_recovery_due(dev) || drbd_resync_awaits_new_uuid(dev)))
		queue_delayed_work(drbd_wait_wq, &dev->ask_work,
				   msecs_to_jiffies(ms));
}

/* drbd_resync_request_schedule() for callers that don't hold the state lock. */
void drbd_resync_request_recheck(struct drbd_device *dev)
{
	spin_lock_irq(&dev->res->st.lock);
	drbd_resync_request_schedule(dev);
	spin_unlock_irq(&dev->res->st.lock);
}

/*
 * With one node less, there may be quorum, and all peers may be connected,
 * which ends an outdate command. A peer that is merely deleted may still be a
 * Primary that relies on it.
 */
void drbd_peer_forgotten(struct drbd_resource *res)
{
	struct drbd_device *dev;
	unsigned long volume;

	spin_lock_irq(&res->st.lock);
	if (drbd_state_fencer_returns(&res->st.s)) {
		xa_for_each(&res->devices, volume, dev) {
			dev->outdated = false;
			drbd_resync_request_schedule(dev);
		}
	}
	spin_unlock_irq(&res->st.lock);
	drbd_states_recalc(&res->st, "forget-peer");
}

static struct drbd_peer_device *
drbd_resync_request_get_source(struct drbd_device *dev, bool *remind)
{
	struct drbd_peer_device *pd;

	guard(spinlock_irq)(&dev->res->st.lock);
	if (drbd_recovery_due(dev)) {
		if (drbd_req_disk(dev) == DRBD_D_CONSISTENT)
			dev->tried_consistent = true;
		else
			dev->asked++;
		drbd_cluster_queue_empty_twopc(dev->res);
	}
	pd = drbd_resync_request_pick_source(dev, remind);
	if (!pd || !kref_get_unless_zero(&pd->refs))
		return NULL;
	dev->asked++;
	/*
	 * Claim newer data, to get a resync despite equal UUIDs. The disk
	 * states then decide its direction.
	 * In protocol 118 they do not, and this disk would become the source.
	 */
	if (pd->conn->link.version >= 119)
		dev->settled |= drbd_node_mask(pd->conn->node_id);
	return pd;
}

/*
 * With equal UUIDs, protocol 118 only resyncs an Inconsistent disk. It takes a
 * resync even without bits: the peer does not answer the request with its
 * UUIDs, and the last ones may predate writes that this disk has missed. If we
 * are in WFBitMapT, a source that is beyond Established needs no help, and its
 * bitmap may be late because its disk is about to fail.
 *
 * Returns false if the change is refused; the Outdated disk might then be
 * chosen as the source.
 */
static bool drbd_resync_request_invalidate(struct drbd_peer_device *pd)
{
	struct drbd_device *dev = pd->dev;
	const struct drbd_state_pd *sp;
	struct drbd_change chg;

	/* Keep the disk Outdated if the peer has crashed. */
	drbd_ping_peer(pd->conn);
	drbd_change_begin(&chg, &dev->res->st, DRBD_CHG_LOCAL_ONLY);
	chg.cause = "resync-request";
	sp = drbd_pd_state(pd);
	if (sp && sp->old.disk == DRBD_D_UP_TO_DATE &&
	    (sp->old.repl == DRBD_R_ESTABLISHED ||
	     (sp->old.repl == DRBD_R_WF_BITMAP_T &&
	      pd->last_conn == DRBD_R_ESTABLISHED)) &&
	    drbd_req_disk(dev) == DRBD_D_OUTDATED &&
	    drbd_uuid_equal(pd->uuids.current_uuid, dev->uuids.current_uuid))
		drbd_req_state(dev)->new.disk = DRBD_D_INCONSISTENT;
	if (drbd_change_end(&chg) < DRBD_SS_SUCCESS)
		return false;
	drbd_md_sync(dev);
	drbd_send_current_state(pd);
	return true;
}

void drbd_resync_request_work(struct work_struct *work)
{
	struct drbd_device *dev = container_of(to_delayed_work(work),
					       struct drbd_device, ask_work);
	struct drbd_peer_device *pd = NULL;
	bool remind;
	bool rotate;

	scoped_guard(spinlock_irq, &dev->res->st.lock)
		rotate = drbd_resync_awaits_new_uuid(dev);
	if (rotate)
		drbd_volume_new_uuid(dev, false);
	drbd_resync_differing_peers(dev);
	if (!drbd_uuids_frozen(dev))
		pd = drbd_resync_request_get_source(dev, &remind);
	if (pd && !(remind && drbd_bitmap_give_up(pd)) &&
	    !drbd_reconnect_to_revert(pd) &&
	    !drbd_reconnect_as_outdated_mirror(pd)) {
		drbd_info(pd, "asking for a resync\n");
		if (drbd_conn_is_84(pd->conn)) {
			drbd_84_request_resync(pd);
		} else if (pd->conn->link.version >= 119 ||
			   drbd_resync_request_invalidate(pd) || remind) {
			/* The peer decides by the disk state that it knows. */
			if (READ_ONCE(pd->told_disk) == DRBD_D_UP_TO_DATE)
				drbd_send_current_state(pd);
			drbd_send_uuids(pd, DRBD_UUID_FLAG_RESYNC |
					    DRBD_UUID_FLAG_DISKLESS_PRIMARY);
			if (!remind)
				drbd_compare_now(pd,
						 DRBD_COMPARE_DISKLESS_PRIMARY);
		}
	}
	if (pd) {
		drbd_uuid_mark_settled(pd, false);
		drbd_peer_device_put(pd);
	}
	drbd_resync_request_recheck(dev);
}
