// SPDX-License-Identifier: GPL-2.0-only
/*
 * Role changes
 *
 * A role change is a series of attempts; role_rules.c decides what to do after
 * each. It may have to wait for peers, disks or fencing, and lets other
 * cluster-wide changes run meanwhile.
 */

#include <linux/blkdev.h>
#include <linux/delay.h>
#include <linux/random.h>
#include <linux/sched/signal.h>
#include <linux/slab.h>
#include <linux/time.h>
#include <linux/timekeeping.h>

#include "../io/io.h"
#include "../meta/meta.h"
#include "../net/net.h"
#include "../resync/exchange_rules.h"
#include "../state/change_rules.h"
#include "../state/log.h"
#include "cluster.h"
#include "role_rules.h"

static void drbd_role_modify(struct drbd_resource *res,
			     struct drbd_local_change *own, bool apply)
{
	struct drbd_role_change *role = own->arg;
	struct drbd_state_vector *s = &res->st.s;
	unsigned int c, d;

	role->raised = false;
	s->new.role = role->primary ? DRBD_ROLE_PRIMARY : DRBD_ROLE_SECONDARY;
	for (d = 0; role->primary && d < s->ndev; d++) {
		bool good = false;
		enum drbd_disk disk;

		for (c = 0; c < s->nconn; c++) {
			struct drbd_state_pd *pd = drbd_state_pd(s, d, c);

			good |= pd->new.disk == DRBD_D_UP_TO_DATE;
			pd->new.disk = drbd_promote_peer_disk(role->flags,
							      pd->new.disk);
			if (role->flags & DRBD_ROLE_OUTDATE_PEERS)
				pd->new.forced_out = pd->new.repl == DRBD_R_OFF;
		}
		/* Fencing proves nothing for a disk that is known to be bad. */
		if (!role->force && s->dev[d].new.disk != DRBD_D_CONSISTENT)
			continue;
		disk = drbd_promote_own_disk(role->flags, s->dev[d].new.disk,
					     good);
		if (disk == s->dev[d].new.disk)
			continue;
		s->dev[d].new.disk = disk;
		role->raised = true;
		for (c = 0; c < s->nconn; c++) {
			if (drbd_repl_is_target(drbd_state_pd(s, d, c)->new.repl))
				drbd_state_set_cstate(s, c, DRBD_C_TEAR_DOWN);
		}
	}
}

static bool drbd_promote_state_settled(struct drbd_resource *res)
{
	struct drbd_state_vector *s = &res->st.s;
	unsigned int c, d;

	/* 8.4 has only two nodes, so there are no survivors to reconcile. */
	if (drbd_resource_is_84(res))
		return true;
	guard(spinlock_irq)(&res->st.lock);
	for (d = 0; d < s->ndev; d++) {
		bool consistent = false, reconciling = false;

		for (c = 0; c < s->nconn; c++) {
			const struct drbd_state_pd *pd = drbd_state_pd(s, d, c);

			consistent |= pd->old.disk == DRBD_D_CONSISTENT;
			reconciling |= pd->old.reconcile_running;
		}
		if (res->try_up_to_date)
			return false;
		if (!drbd_promote_settled(s->dev[d].old.disk, consistent,
					  reconciling))
			return false;
	}
	return true;
}

static unsigned int drbd_max_ping_ms(struct drbd_resource *res)
{
	struct drbd_connection *conn;
	unsigned int longest = 0;
	unsigned long i;

	guard(rcu)();
	xa_for_each(&res->connections, i, conn)
		longest = max(longest, READ_ONCE(conn->conf.ping_timeo));
	return 100 * longest;
}

static unsigned long drbd_promote_timeout(struct drbd_resource *res)
{
	return msecs_to_jiffies(100 * READ_ONCE(res->opts.auto_promote_timeout) +
				drbd_max_ping_ms(res));
}

static void drbd_promote_wait_settled(struct drbd_resource *res)
{
	wait_event_interruptible_timeout(res->st.wait,
					 drbd_promote_state_settled(res),
					 drbd_promote_timeout(res));
}

unsigned int drbd_count_up_to_date(struct drbd_resource *res)
{
	unsigned int n = 0;
	unsigned int d;

	guard(spinlock_irq)(&res->st.lock);
	for (d = 0; d < res->st.s.ndev; d++)
		n += res->st.s.dev[d].old.disk == DRBD_D_UP_TO_DATE;
	return n;
}

static bool drbd_all_have_good_data(struct drbd_resource *res)
{
	unsigned int d;

	guard(spinlock_irq)(&res->st.lock);
	for (d = 0; d < res->st.s.ndev; d++) {
		if (!drbd_state_has_good_data(&res->st.s, d, DRBD_OLD))
			return false;
	}
	return true;
}

void drbd_role_send_to_peers(struct drbd_resource *res, bool consider_resync)
{
	struct drbd_connection *conn;
	struct drbd_peer_device *pd;

	drbd_for_each_connection(res, conn) {
		drbd_for_each_peer_device(conn, pd) {
			struct drbd_state_pd *sp;
			bool connected;

			spin_lock_irq(&res->st.lock);
			sp = drbd_pd_state(pd);
			connected = sp && sp->old.repl >= DRBD_R_ESTABLISHED;
			pd->consider_resync |= connected && consider_resync;
			spin_unlock_irq(&res->st.lock);
			if (!connected)
				continue;
			if (consider_resync)
				drbd_send_uuids(pd, 0);
			drbd_send_current_state(pd);
		}
	}
}

/* In 8.4 mode a Secondary is a read-only disk for lsblk, LVM and udev rules. */
static void drbd_set_disks_ro(struct drbd_resource *res, bool read_only)
{
	struct drbd_device *dev;

	if (!drbd_resource_is_84(res))
		return;
	drbd_for_each_device(res, dev)
		set_disk_ro(dev->disk, read_only);
}

static void drbd_after_promote(struct drbd_resource *res, bool forced)
{
	struct drbd_connection *conn;
	struct drbd_device *dev;

	drbd_set_disks_ro(res, false);
	drbd_for_each_connection(res, conn)
		clear_bit(DRBD_CONN_DISCARD_MY_DATA, &conn->flags);
	drbd_for_each_device(res, dev) {
		/* The role has changed, so a signal must not skip this. */
		while (forced && !drbd_volume_new_uuid(dev, true))
			wait_event(res->st.wait, !drbd_uuids_frozen(dev));
		drbd_drop_page_cache(dev);
	}
	drbd_role_send_to_peers(res, forced);
	drbd_md_sync_all(res);
	drbd_reconcile_wait_recheck(res);
	if (res->opts.auto_promote)
		return;
	drbd_for_each_device(res, dev)
		kobject_uevent(&disk_to_dev(dev->disk)->kobj, KOBJ_CHANGE);
}

static void drbd_after_demote(struct drbd_resource *res)
{
	struct drbd_device *dev;
	unsigned long i;

	spin_lock_irq(&res->st.lock);
	xa_for_each(&res->devices, i, dev) {
		u64 before = dev->uuids.current_uuid;

		drbd_uuid_set_primary(&dev->uuids, DRBD_ROLE_SECONDARY);
		dev->md_dirty |= dev->uuids.current_uuid != before;
	}
	spin_unlock_irq(&res->st.lock);
	drbd_md_sync_all(res);
	drbd_set_disks_ro(res, true);
}

/*
 * Become Secondary without a two-phase commit. With @force, do so even if
 * devices are open; their I/O then fails until the last close.
 */
enum drbd_rv drbd_demote_local(struct drbd_resource *res, bool force)
{
	struct drbd_change chg;
	enum drbd_rv rv;
	unsigned int d;

	drbd_change_begin(&chg, &res->st,
			  force ? DRBD_CHG_HARD | DRBD_CHG_IGN_OPENERS :
				  DRBD_CHG_LOCAL_ONLY);
	chg.cause = force ? "force-secondary" : "handshake";
	/*
	 * Readers too: they have seen outdated data, and would keep a Primary
	 * from connecting.
	 */
	for (d = 0; force && d < res->st.s.ndev; d++)
		res->st.s.new.fail_io |= res->st.s.dev[d].open;
	res->st.s.new.role = DRBD_ROLE_SECONDARY;
	rv = drbd_change_end(&chg);
	if (rv >= DRBD_SS_SUCCESS) {
		res->explicit_primary = false;
		drbd_after_demote(res);
	}
	return rv;
}

/*
 * A promotion without volumes checks neither data, quorum nor fencing, as when
 * it races with "drbdadm up". Unless peers have agreed to it, it must not give
 * access to a volume: another node may be Primary.
 */
void drbd_demote_before_first_volume(struct drbd_resource *res)
{
	struct drbd_state_vector *s = &res->st.s;
	struct drbd_change chg;
	bool keep;
	unsigned int c;

	drbd_change_begin(&chg, &res->st, DRBD_CHG_LOCAL_ONLY);
	chg.cause = "new-minor";
	keep = s->ndev || s->old.role != DRBD_ROLE_PRIMARY;
	for (c = 0; c < s->nconn; c++)
		keep |= s->conn[c].old.cstate == DRBD_C_CONNECTED;
	if (keep) {
		drbd_change_cancel(&chg);
		return;
	}
	s->new.role = DRBD_ROLE_SECONDARY;
	res->explicit_primary = false;
	drbd_change_end(&chg);
}

static void drbd_role_log_force(struct drbd_resource *res,
				const struct drbd_role_change *role)
{
	if (role->flags & DRBD_ROLE_LOCAL_UP_TO_DATE)
		drbd_warn(res, "Forced to consider local data as UpToDate!\n");
	if (role->flags & DRBD_ROLE_OUTDATE_PEERS)
		drbd_warn(res, "Forced to consider peers as Outdated!\n");
	if (role->flags & DRBD_ROLE_IGNORE_OPENERS)
		drbd_warn(res, "forced demotion\n");
}

/*
 * Writes of a lost Primary may still be on their way to our backing device. A
 * local read would overtake them, and the data would change afterwards. With
 * protocols A and B, these writes may even have completed.
 */
bool drbd_lost_peer_writes_pending(struct drbd_resource *res)
{
	const struct drbd_state_vector *s = &res->st.s;
	struct drbd_connection *conn;
	unsigned int c;

	lockdep_assert_held(&res->st.lock);
	for (c = 0; s->old.role != DRBD_ROLE_PRIMARY && c < s->nconn; c++) {
		conn = xa_load(&res->connections, s->conn[c].node_id);
		if (conn && s->conn[c].old.cstate != DRBD_C_CONNECTED &&
		    !list_empty(&conn->in.order))
			return true;
	}
	return false;
}

static enum drbd_rv drbd_try_set_role(struct drbd_resource *res,
				      struct drbd_role_change *role,
				      struct drbd_local_change *own)
{
	enum drbd_rv rv;

	*own = (struct drbd_local_change) {
		.modify = drbd_role_modify,
		.arg = role,
		.no_retry = role->primary,
		.cause = own->cause,
		.refused_by = DRBD_NO_NODE,
		/* The backoff grows with each attempt. */
		.req.attempt = own->req.attempt,
	};
	scoped_guard(spinlock_irq, &res->st.lock)
		if (role->primary && drbd_lost_peer_writes_pending(res))
			return DRBD_SS_IN_TRANSIENT_STATE;
	if (role->flags & DRBD_ROLE_LOCAL_UP_TO_DATE) {
		own->flags |= DRBD_CHG_FORCE_UP_TO_DATE;
		/* A queued P_STATE would revert the disk state of the COMMIT. */
		drbd_states_flush(&res->st);
	}
	if (role->flags & DRBD_ROLE_OUTDATE_PEERS)
		own->flags |= DRBD_CHG_FORCE_QUORUM;
	if (role->flags & DRBD_ROLE_IGNORE_OPENERS)
		own->flags |= DRBD_CHG_IGN_OPENERS;
	if (down_interruptible(&res->change))
		return DRBD_SS_INTERRUPTED;
	if (role->auto_demote && res->explicit_primary) {
		up(&res->change);
		return DRBD_SS_NOTHING_TO_DO;
	}
	/* The old Primary may have been lost while we waited. */
	if (role->unpinged && !drbd_promote_state_settled(res))
		rv = DRBD_SS_IN_TRANSIENT_STATE;
	else
		rv = drbd_change_cluster(res, own);
	if (rv >= DRBD_SS_SUCCESS && !role->primary)
		drbd_after_demote(res);
	up(&res->change);
	if (rv < DRBD_SS_SUCCESS || rv == DRBD_SS_NOTHING_TO_DO)
		return rv;
	if (role->force)
		drbd_role_log_force(res, role);
	if (role->primary) {
		/* Peers expect a forced new UUID only with a forced disk. */
		drbd_after_promote(res, role->raised);
	} else {
		/* Peers that missed the COMMIT learn the role from P_STATE. */
		drbd_states_flush(&res->st);
		drbd_role_send_to_peers(res, false);
	}
	return rv;
}

/* Are all writes done, or can they make no progress anyway? */
static bool drbd_demote_writes_drained(struct drbd_resource *res)
{
	struct drbd_device *dev;
	unsigned long volume;
	bool done;

	guard(spinlock_irq)(&res->st.lock);
	done = list_empty(&res->writes);
	/* While new writes are held back, wait for all admitted ones too. */
	xa_for_each(&res->devices, volume, dev)
		done &= !dev->suspended || !dev->in_flight[WRITE];
	return done || drbd_state_suspended(&res->st.s, DRBD_OLD);
}

/* Preparation for a fresh attempt. Returns false if interrupted. */
static bool drbd_role_prepare_attempt(struct drbd_resource *res, bool primary)
{
	if (!primary) {
		scoped_guard(spinlock_irq, &res->st.lock)
			drbd_senders_close_epoch(res);
		if (wait_event_interruptible(res->st.wait,
					     drbd_demote_writes_drained(res)))
			return false;
		/*
		 * A peer that sees the demotion before the last peer ack has to
		 * assume that the other nodes lack those writes. The demotion
		 * uses the data stream and could overtake it, so wait for the
		 * answer to a ping that follows it on the control stream.
		 */
		drbd_send_peer_ack(res);
		flush_delayed_work(&res->peer_ack_work);
		return drbd_ping_peers(res);
	}
	if (!drbd_ping_peers(res))
		return false;
	drbd_promote_wait_settled(res);
	return !signal_pending(current);
}

/* Handlers that were written for 8.4 can expect to be retried. */
static bool drbd_fence_for_promotion(struct drbd_connection *conn, bool force,
				     bool unknown)
{
	bool retry = drbd_resource_is_84(conn->res) && !force;
	int tries = retry ? DRBD_ROLE_TRIES : 1;

	do {
		if (signal_pending(current))
			break;
		if (drbd_fence_peer(conn))
			return true;
	} while (--tries && drbd_fence_wanted(conn, unknown));
	return false;
}

/*
 * May a third disk have made the absent, Outdated @pd UpToDate again? Not if
 * this node has seen it stay away, or if the UUIDs show that it is still left
 * behind in an older generation. Ours say nothing about what an absent disk has
 * done since we lost it.
 */
static bool drbd_peer_may_be_revived(struct drbd_peer_device *pd)
{
	struct drbd_states *st = &pd->dev->res->st;
	const struct drbd_uuids *ids = &pd->dev->uuids;
	const struct drbd_state_pd *sp;
	int node = pd->conn->node_id;
	int n;

	guard(spinlock_irq)(&st->lock);
	sp = drbd_pd_state(pd);
	if (!sp || sp->old.repl != DRBD_R_OFF || sp->old.forced_out ||
	    sp->old.disk > DRBD_D_OUTDATED ||
	    st->s.old.role == DRBD_ROLE_PRIMARY ||
	    pd->dev->res->cluster.known_lost & drbd_node_mask(node) ||
	    pd->conn->conf.fencing_policy == DRBD_FENCING_DONT_CARE)
		return false;
	/* Do not take away a quorum that relies on this state. */
	if (st->s.quorum_on && !(pd->dev->doubted & drbd_node_mask(node)))
		return false;
	for (n = 0; n < DRBD_NODES; n++) {
		struct drbd_peer_device *third = drbd_device_peer(pd->dev, n);
		bool behind = ids->slots[node].uuid;

		sp = third ? drbd_pd_state(third) : NULL;
		if (!sp || !sp->bitmap)
			continue;
		if (sp->old.repl == DRBD_R_OFF) {
			if (sp->old.disk > DRBD_D_OUTDATED)
				return true;
			continue;
		}
		if (third->uuids_valid && sp->old.disk >= DRBD_D_OUTDATED &&
		    (!behind ||
		     drbd_uuid_is_behind(ids, third->uuids.current_uuid)))
			behind = third->uuids.bitmap[node];
		if (!behind)
			return true;
	}
	return false;
}

/* Have the promotion fence such peers again; one may even be Primary by now. */
static void drbd_forget_revived_peers(struct drbd_resource *res)
{
	struct drbd_connection *conn;
	struct drbd_peer_device *pd;

	drbd_for_each_connection(res, conn) {
		u64 mask = drbd_node_mask(conn->node_id);

		drbd_for_each_peer_device(conn, pd) {
			if (drbd_peer_may_be_revived(pd))
				drbd_forget_outdated_peers(pd->dev, mask);
		}
	}
}

/* Only a node with a Consistent disk fences. Is a resync bringing us one? */
static bool drbd_fence_awaits_resync(struct drbd_resource *res)
{
	struct drbd_state_vector *s = &res->st.s;
	bool target = false;
	unsigned int c, d;

	guard(spinlock_irq)(&res->st.lock);
	for (d = 0; d < s->ndev; d++) {
		if (s->dev[d].old.disk >= DRBD_D_CONSISTENT)
			return false;
		for (c = 0; c < s->nconn; c++) {
			enum drbd_repl repl = drbd_state_pd(s, d, c)->old.repl;

			target |= repl == DRBD_R_WF_BITMAP_T ||
				  repl == DRBD_R_SYNC_TARGET;
		}
	}
	return target;
}

/*
 * A connected peer whose detached disk may be newer, or DRBD_NO_NODE. It is not
 * fenced, and its disk cannot be compared.
 */
static int drbd_find_detached_peer(const struct drbd_state_vector *s,
				   unsigned int d)
{
	unsigned int c;

	for (c = 0; c < s->nconn; c++) {
		const struct drbd_state_pd *pd = drbd_state_pd(s, d, c);
		u32 slot = s->dev[d].slot_flags[s->conn[c].node_id];

		if (pd->bitmap && pd->old.disk < DRBD_D_INCONSISTENT &&
		    slot & DRBD_MDF_PEER_FENCING &&
		    slot & DRBD_MDF_PEER_DEVICE_SEEN &&
		    !(slot & DRBD_MDF_PEER_OUTDATED))
			return s->conn[c].node_id;
	}
	return DRBD_NO_NODE;
}

/* Would each volume have good data if all absent peers were fenced? */
static bool drbd_fence_yields_data(struct drbd_resource *res,
				   struct drbd_cmd *cmd)
{
	const struct drbd_state_vector *s = &res->st.s;
	int node = DRBD_NO_NODE;
	bool unproven = false;
	unsigned int d;

	scoped_guard(spinlock_irq, &res->st.lock) {
		for (d = 0; d < s->ndev && node == DRBD_NO_NODE; d++) {
			if (drbd_state_has_good_data(s, d, DRBD_OLD))
				continue;
			if (s->dev[d].old.disk != DRBD_D_CONSISTENT)
				return false;
			node = drbd_find_detached_peer(s, d);
			/* A quorum may have written while it was detached. */
			unproven |= !s->dev[d].was_up_to_date &&
				    !s->dev[d].old.have_quorum &&
				    s->dev[d].quorum_computed.visible <
				    s->dev[d].quorum_computed.quorum_at;
		}
	}
	if (node != DRBD_NO_NODE && cmd)
		drbd_cmd_text(cmd, "the detached disk of node %d may be newer",
			      node);
	if (unproven && cmd)
		drbd_cmd_text(cmd, "no quorum; absent nodes may have newer data");
	return node == DRBD_NO_NODE && !unproven;
}

/* Fence unreachable peers, and return the next step. */
static enum drbd_role_step drbd_role_fence_peers(struct drbd_resource *res,
						 struct drbd_role_change *role,
						 bool unknown,
						 struct drbd_cmd *cmd)
{
	unsigned int tried = 0;
	unsigned int failed = 0;
	struct drbd_connection *conn;
	enum drbd_role_step step;

	if (unknown && !drbd_fence_yields_data(res, cmd))
		return DRBD_ROLE_FAIL;
	/* After the loss of a Primary, that resync is usually short. */
	if (!unknown)
		wait_event_interruptible_timeout(res->st.wait,
						 !drbd_fence_awaits_resync(res),
						 drbd_promote_timeout(res));
	drbd_for_each_connection(res, conn) {
		if (!drbd_fence_wanted(conn, unknown))
			continue;
		tried++;
		if (drbd_fence_for_promotion(conn, role->force, unknown))
			continue;
		failed++;
		if (cmd)
			drbd_cmd_text(cmd,
				      "peer %s (id: %d) could not be fenced",
				      conn->conf.name, conn->node_id);
	}
	/* A peer may have connected without its disk meanwhile. */
	if (unknown && !drbd_fence_yields_data(res, cmd))
		return DRBD_ROLE_FAIL;
	step = drbd_role_step_after_fence(role, tried, failed);
	if (role->split_brain)
		drbd_warn(res, "Forced into split brain situation!\n");
	return step;
}

static u64 drbd_peers_in_role(struct drbd_resource *res,
			      enum drbd_node_role role)
{
	const struct drbd_state_vector *s = &res->st.s;
	unsigned int c;
	u64 nodes = 0;

	guard(spinlock_irq)(&res->st.lock);
	for (c = 0; c < s->nconn; c++) {
		if (s->conn[c].old.peer_role == role)
			nodes |= drbd_node_mask(s->conn[c].node_id);
	}
	return nodes;
}

static bool drbd_peers_demoted(struct drbd_resource *res, u64 peers)
{
	return peers &&
	       !(peers & ~drbd_peers_in_role(res, DRBD_ROLE_SECONDARY));
}

/* Wait until @peers are demoted, or until a dead Primary has been detected. */
static void drbd_wait_other_primaries(struct drbd_resource *res, u64 peers)
{
	unsigned int ms = max(drbd_max_ping_ms(res), 10U);

	wait_event_interruptible_timeout(res->st.wait,
					 drbd_peers_demoted(res, peers),
					 msecs_to_jiffies(ms));
}

/* @own supplies the cause, and returns the details of a refusal. */
static enum drbd_rv __drbd_set_role(struct drbd_resource *res,
				    struct drbd_role_change *role,
				    struct drbd_local_change *own,
				    struct drbd_cmd *cmd)
{
	unsigned int quick = DRBD_QUICK_RETRIES;
	enum drbd_role_step step;
	enum drbd_rv rv;
	unsigned long changes;
	unsigned int before;
	u64 primaries;
	bool improved;
	bool unknown;

	/* Skip the ping at first: a successful vote proves the peers alive. */
	role->unpinged = role->primary && drbd_promote_state_settled(res);
	if (!role->unpinged && !drbd_role_prepare_attempt(res, role->primary))
		return DRBD_SS_INTERRUPTED;
	for (;;) {
		if (role->primary && !role->fenced)
			drbd_forget_revived_peers(res);
		before = drbd_count_up_to_date(res);
		changes = READ_ONCE(res->st.changes);
		primaries = drbd_peers_in_role(res, DRBD_ROLE_PRIMARY);
		rv = drbd_try_set_role(res, role, own);
		if (rv == DRBD_SS_CONCURRENT_ST_CHG && quick) {
			/* These retries do not count as tries. */
			own->req.attempt--;
			own->ms >>= quick--;
			step = DRBD_ROLE_BACK_OFF;
		} else {
			step = drbd_role_next_step(role, rv);
		}
		if (step == DRBD_ROLE_WAIT_DISK) {
			drbd_states_flush(&res->st);
			drbd_promote_wait_settled(res);
			improved = drbd_count_up_to_date(res) > before ||
				   drbd_all_have_good_data(res);
			step = drbd_role_step_after_wait(role, improved);
		}
		unknown = step == DRBD_ROLE_FENCE_UNKNOWN;
		if (step == DRBD_ROLE_FENCE || unknown) {
			step = drbd_role_fence_peers(res, role, unknown, cmd);
			if (signal_pending(current))
				return DRBD_SS_INTERRUPTED;
		}
		switch (step) {
		case DRBD_ROLE_DONE:
		case DRBD_ROLE_FAIL:
			if (rv < DRBD_SS_SUCCESS && cmd)
				drbd_change_refused(res, own, rv, cmd);
			return rv;
		case DRBD_ROLE_BACK_OFF:
			/* Random backoff, so that initiators don't collide. */
			msleep_interruptible(get_random_u32_below(own->ms + 1));
			if (!drbd_role_prepare_attempt(res, role->primary))
				return DRBD_SS_INTERRUPTED;
			break;
		case DRBD_ROLE_WAIT_PING:
			drbd_wait_other_primaries(res, primaries);
			if (!drbd_role_prepare_attempt(res, role->primary))
				return DRBD_SS_INTERRUPTED;
			break;
		case DRBD_ROLE_WAIT_CHANGE:
			wait_event_interruptible_timeout(res->st.wait,
							 READ_ONCE(res->st.changes) != changes,
							 HZ / 10);
			break;
		default:
			break;
		}
		if (signal_pending(current))
			return DRBD_SS_INTERRUPTED;
	}
}

/*
 * A promotion that fails after fencing leaves the disk Consistent, and the next
 * one finds no peer to fence. Let an empty transaction make it UpToDate.
 */
static enum drbd_rv drbd_change_role(struct drbd_resource *res,
				     struct drbd_role_change *role,
				     struct drbd_local_change *own,
				     struct drbd_cmd *cmd)
{
	enum drbd_rv rv = __drbd_set_role(res, role, own, cmd);

	if (rv < DRBD_SS_SUCCESS && role->fenced &&
	    role->flags & DRBD_ROLE_LOCAL_UP_TO_DATE) {
		guard(spinlock_irq)(&res->st.lock);
		drbd_cluster_queue_empty_twopc(res);
	}
	return rv;
}

/* A suspended read cannot be killed, and keeps the device open. */
void drbd_fail_suspended_readers(struct drbd_resource *res)
{
	struct drbd_state_vector *s = &res->st.s;
	struct drbd_change chg;
	unsigned int d;

	drbd_change_begin(&chg, &res->st, DRBD_CHG_LOCAL_ONLY);
	chg.cause = "force-secondary";
	if (s->old.role == DRBD_ROLE_SECONDARY &&
	    drbd_state_suspended(s, DRBD_OLD)) {
		for (d = 0; d < s->ndev; d++)
			s->new.fail_io |= s->dev[d].open;
	}
	drbd_change_end(&chg);
}

/*
 * Openers must not start writes during a forced demotion. Peers assume that no
 * write follows it, and would finish a resync without waiting for them.
 */
static void drbd_demote_hold_requests(struct drbd_resource *res, bool hold)
{
	struct drbd_device *dev;
	unsigned long volume;

	lockdep_assert_held(&res->admin);

	guard(spinlock_irq)(&res->st.lock);
	xa_for_each(&res->devices, volume, dev) {
		if (hold) {
			drbd_device_suspend(dev);
		} else {
			dev->suspended--;
			drbd_req_kick_waiting(dev);
		}
	}
}

/* Would an opener make the demotion in @own fail? */
static bool drbd_demote_in_use(struct drbd_resource *res,
			       struct drbd_local_change *own)
{
	struct drbd_change chg;
	enum drbd_rv rv;

	drbd_change_begin(&chg, &res->st, DRBD_CHG_PREPARE);
	drbd_role_modify(res, own, false);
	rv = drbd_change_check(&chg);
	drbd_change_cancel(&chg);
	return rv == DRBD_SS_DEVICE_IN_USE;
}

/* The primary and secondary commands. May sleep for a long time. */
enum drbd_rv drbd_set_role(struct drbd_resource *res, bool primary, bool force,
			   struct drbd_cmd *cmd)
{
	struct drbd_role_change role = { .primary = primary, .force = force };
	struct drbd_local_change own = {
		.modify = drbd_role_modify,
		.arg = &role,
		.cause = drbd_cmd_cause(res, primary ? "primary" : "secondary"),
		.refused_by = DRBD_NO_NODE,
	};
	enum drbd_rv rv;

	/* Refuse before waiting for its writes, which may never drain. */
	if (!primary && !force && drbd_demote_in_use(res, &own)) {
		drbd_change_refused(res, &own, DRBD_SS_DEVICE_IN_USE, cmd);
		return DRBD_SS_DEVICE_IN_USE;
	}
	if (primary || !force)
		return drbd_change_role(res, &role, &own, cmd);
	drbd_demote_hold_requests(res, true);
	rv = __drbd_set_role(res, &role, &own, cmd);
	drbd_demote_hold_requests(res, false);
	drbd_fail_suspended_readers(res);
	return rv;
}

static enum drbd_rv drbd_set_role_auto(struct drbd_resource *res,
				       struct drbd_role_change *role,
				       struct task_struct *task,
				       int *refused_by)
{
	char cause[DRBD_CAUSE_SIZE];
	struct drbd_local_change own = {
		.cause = cause,
		.refused_by = DRBD_NO_NODE,
	};
	enum drbd_rv rv;

	snprintf(cause, sizeof(cause), "%s:%d auto-%s", task->comm,
		 task_pid_nr(task), role->primary ? "promote" : "demote");
	rv = drbd_change_role(res, role, &own, NULL);
	*refused_by = own.refused_by;
	return rv;
}

/*
 * Auto-promote for an open by current. @refused_by is set to the peer that
 * declined, or DRBD_NO_NODE.
 */
enum drbd_rv drbd_promote_for_open(struct drbd_resource *res, int *refused_by)
{
	struct drbd_role_change role = { .primary = true };

	lockdep_assert_held(&res->open);

	return drbd_set_role_auto(res, &role, current, refused_by);
}

struct drbd_auto_demote {
	struct work_struct work;
	struct completion done;
	struct drbd_resource *res;
	struct task_struct *closer;
};

static void drbd_auto_demote_work(struct work_struct *work)
{
	struct drbd_auto_demote *ad =
		container_of(work, struct drbd_auto_demote, work);
	struct drbd_role_change role = { .auto_demote = true };
	enum drbd_rv rv;
	int refused_by;

	rv = drbd_set_role_auto(ad->res, &role, ad->closer, &refused_by);
	if (rv < DRBD_SS_SUCCESS)
		drbd_log_auto_failed(ad->res, "demote", rv, refused_by);
	complete(&ad->done);
}

/*
 * Auto-demote after the last opener has closed. A close is not restarted, so
 * leave this to a worker. Even with all signals blocked, current could be
 * interrupted by task work, the freezer, or a group stop or exit.
 */
void drbd_demote_after_close(struct drbd_resource *res)
{
	struct drbd_auto_demote ad = { .res = res, .closer = current };

	lockdep_assert_held(&res->open);

	init_completion(&ad.done);
	INIT_WORK_ONSTACK(&ad.work, drbd_auto_demote_work);
	queue_work(drbd_demote_wq, &ad.work);
	wait_for_completion_state(&ad.done, TASK_IDLE);
	destroy_work_on_stack(&ad.work);
}

/*
 * Tracking which processes have a device open
 *
 * This tells the admin why a state change was refused. The block layer does not
 * say which open a release belongs to, so they are matched by pid. If another
 * process closes the device, a stale entry remains until the last close.
 */

/* Limits on the openers tracked, and on those reported. */
#define MAX_OPENERS		100
#define MAX_OPENERS_SHOWN	10

/* Record current as an opener. @promoted: its open auto-promoted us. */
void drbd_openers_add(struct drbd_device *dev, bool promoted)
{
	struct drbd_opener *opener;

	/* Count stale entries too. disk->open_mutex keeps the list stable. */
	if (list_count_nodes(&dev->opened_by) >= MAX_OPENERS)
		return;
	opener = kmalloc_obj(*opener, GFP_NOIO);
	if (!opener)
		return;
	get_task_comm(opener->comm, current);
	opener->pid = task_pid_nr(current);
	opener->since = ktime_get_real();
	opener->promoted = promoted;
	spin_lock_irq(&dev->res->st.lock);
	list_add_tail(&opener->entry, &dev->opened_by);
	spin_unlock_irq(&dev->res->st.lock);
}

/* Remove current from the openers, after @dev->openers was decremented. */
void drbd_openers_del(struct drbd_device *dev)
{
	struct drbd_opener *opener, *next;

	guard(spinlock_irq)(&dev->res->st.lock);
	list_for_each_entry_safe(opener, next, &dev->opened_by, entry) {
		if (dev->openers && opener->pid != task_pid_nr(current))
			continue;
		list_del(&opener->entry);
		kfree(opener);
		if (dev->openers)
			break;
	}
}

static void drbd_opener_report(struct drbd_cmd *cmd, u32 minor,
			       const struct drbd_opener *opener, bool last)
{
	time64_t seconds = ktime_divns(opener->since, NSEC_PER_SEC);
	struct tm tm;

	time64_to_tm(seconds, -sys_tz.tz_minuteswest * 60, &tm);
	drbd_cmd_text(cmd,
		      "%sdrbd%u opened by %s (pid %d) at %04ld-%02d-%02d %02d:%02d:%02d.%03lld",
		      last ? "[...]" : "", minor, opener->comm, opener->pid,
		      tm.tm_year + 1900, tm.tm_mon + 1, tm.tm_mday,
		      tm.tm_hour, tm.tm_min, tm.tm_sec,
		      ktime_to_ms(opener->since) - 1000 * seconds);
}

static void drbd_openers_report_device(struct drbd_cmd *cmd,
				       struct drbd_device *dev)
{
	struct drbd_opener *opener;
	unsigned int n = 0;

	spin_lock_irq(&dev->res->st.lock);
	if (dev->openers)
		drbd_cmd_text(cmd, "/dev/drbd%u open_cnt:%u, writable:%u; list of openers follows",
			      dev->minor, dev->openers, dev->writable);
	list_for_each_entry(opener, &dev->opened_by, entry) {
		if (n++ < MAX_OPENERS_SHOWN)
			drbd_opener_report(cmd, dev->minor, opener, false);
	}
	if (n > MAX_OPENERS_SHOWN) {
		opener = list_last_entry(&dev->opened_by, struct drbd_opener,
					 entry);
		drbd_opener_report(cmd, dev->minor, opener, true);
	}
	spin_unlock_irq(&dev->res->st.lock);
}

/* Is any device open? The result may be stale on return. */
bool drbd_openers_any(struct drbd_resource *res)
{
	struct drbd_device *dev;
	unsigned long i;

	guard(rcu)();
	xa_for_each(&res->devices, i, dev) {
		if (READ_ONCE(dev->openers))
			return true;
	}
	return false;
}

/* Add the list of openers to the reply of @cmd. */
void drbd_openers_report(struct drbd_resource *res, struct drbd_cmd *cmd)
{
	struct drbd_device *dev;

	drbd_for_each_device(res, dev)
		drbd_openers_report_device(cmd, dev);
}

/*
 * Release the requests that were frozen when the peer was lost, before its
 * StandAlone connection is deleted. They would otherwise wait forever.
 */
void drbd_req_release_peer(struct drbd_connection *conn)
{
	struct drbd_resource *res = conn->res;

	drbd_fence_resume_io(conn, true);
	spin_lock_irq(&res->st.lock);
	drbd_req_walk(res, DRBD_REQ_EV_SUSPEND_CANCEL, conn->node_id);
	spin_unlock_irq(&res->st.lock);
}
