// SPDX-License-Identifier: GPL-2.0-only
/*
 * Role changes
 *
 * core/ decides what to do after each attempt. A role change may have to wait
 * for peers, disks or fencing, and lets other cluster-wide changes run
 * meanwhile.
 */

#include <linux/delay.h>
#include <linux/random.h>

#include "../core/promote.h"
#include "../report/statelog.h"
#include "commands.h"
#include "fence.h"
#include "handshake.h"
#include "packets.h"
#include "receiver.h"
#include "volume.h"

static void modify_role(struct drbd_resource *res, struct drbd_own_change *own, bool apply)
{
	const struct drbd_role_change *role = own->arg;
	struct drbd_state *s = &res->st.s;
	unsigned int c, d;

	s->new.role = role->primary ? DRBD_ROLE_PRIMARY : DRBD_ROLE_SECONDARY;
	for (d = 0; role->primary && d < s->ndev; d++) {
		bool good = false;
		enum drbd_disk disk;

		for (c = 0; c < s->nconn; c++) {
			struct drbd_state_pd *pd = drbd_state_pd(s, d, c);

			good |= pd->new.disk == DRBD_D_UP_TO_DATE;
			pd->new.disk = drbd_promote_peer_disk(role->flags, pd->new.disk, false);
		}
		disk = drbd_promote_own_disk(role->flags, s->dev[d].new.disk, good);
		if (disk == s->dev[d].new.disk)
			continue;
		s->dev[d].new.disk = disk;
		for (c = 0; c < s->nconn; c++) {
			if (drbd_repl_is_target(drbd_state_pd(s, d, c)->new.repl))
				drbd_state_set_cstate(s, c, DRBD_C_TEAR_DOWN);
		}
	}
}

static bool settled(struct drbd_resource *res)
{
	struct drbd_state *s = &res->st.s;
	unsigned int c, d;
	bool all = true;

	spin_lock_irq(&res->st.lock);
	for (d = 0; d < s->ndev; d++) {
		struct drbd_promote_settle one = {
			.try_up_to_date_pending = res->try_up_to_date,
			.disk = s->dev[d].old.disk,
		};

		for (c = 0; c < s->nconn; c++) {
			const struct drbd_state_pd *pd = drbd_state_pd(s, d, c);

			one.consistent_peer |= pd->old.disk == DRBD_D_CONSISTENT;
			one.reconciling |= pd->old.reconcile_running;
		}
		all &= drbd_promote_settled(&one, 1);
	}
	spin_unlock_irq(&res->st.lock);
	return all;
}

static unsigned int longest_ping(struct drbd_resource *res)
{
	struct drbd_connection *conn;
	unsigned int longest = 0;
	unsigned long i;

	rcu_read_lock();
	xa_for_each(&res->connections, i, conn)
		longest = max(longest, READ_ONCE(conn->conf.ping_timeo));
	rcu_read_unlock();
	return 100 * longest;
}

static void wait_until_settled(struct drbd_resource *res)
{
	unsigned int ms = 100 * READ_ONCE(res->opts.auto_promote_timeout) + longest_ping(res);

	wait_event_interruptible_timeout(res->st.wait, settled(res), msecs_to_jiffies(ms));
}

static unsigned int up_to_date_disks(struct drbd_resource *res)
{
	unsigned int d, n = 0;

	spin_lock_irq(&res->st.lock);
	for (d = 0; d < res->st.s.ndev; d++)
		n += res->st.s.dev[d].old.disk == DRBD_D_UP_TO_DATE;
	spin_unlock_irq(&res->st.lock);
	return n;
}

static void tell_peers(struct drbd_resource *res, bool consider_resync)
{
	struct drbd_connection *conn;
	struct drbd_peer_device *pd;

	drbd_for_each_connection(res, conn) {
		drbd_for_each_peer_device(conn, pd) {
			struct drbd_state_pd *sp;
			bool connected;

			spin_lock_irq(&res->st.lock);
			sp = drbd_states_pd(&res->st, conn->node_id, pd->dev->volume);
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

static void promoted(struct drbd_resource *res, bool forced)
{
	struct drbd_connection *conn;
	struct drbd_device *dev;

	drbd_set_disks_ro(res, false);
	drbd_for_each_connection(res, conn)
		clear_bit(DRBD_CONN_DISCARD, &conn->flags);
	if (forced) {
		drbd_for_each_device(res, dev)
			drbd_volume_new_uuid(dev, true);
	}
	tell_peers(res, forced);
	drbd_volumes_sync(res);
	if (res->opts.auto_promote)
		return;
	drbd_for_each_device(res, dev)
		kobject_uevent(&disk_to_dev(dev->disk)->kobj, KOBJ_CHANGE);
}

static void demoted(struct drbd_resource *res)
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
	drbd_volumes_sync(res);
	drbd_set_disks_ro(res, true);
}

/*
 * Become Secondary without a two-phase commit. With @force, do so even if
 * devices are open; their I/O then fails until the last close.
 */
enum drbd_rv drbd_demote_here(struct drbd_resource *res, bool force)
{
	struct drbd_change chg;
	enum drbd_rv rv;
	unsigned int d;

	drbd_change_begin(&chg, &res->st,
			  force ? DRBD_CHG_HARD | DRBD_CHG_IGN_OPENERS : DRBD_CHG_LOCAL_ONLY);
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
		demoted(res);
	}
	return rv;
}

static unsigned int change_flags(const struct drbd_role_change *role)
{
	unsigned int flags = 0;

	if (role->flags & DRBD_ROLE_LOCAL_UP_TO_DATE)
		flags |= DRBD_CHG_FP_LOCAL_UP_TO_DATE;
	if (role->flags & DRBD_ROLE_IGNORE_OPENERS)
		flags |= DRBD_CHG_IGN_OPENERS;
	return flags;
}

static void log_force(struct drbd_resource *res, const struct drbd_role_change *role)
{
	if (!role->force)
		return;
	if (role->flags & DRBD_ROLE_LOCAL_UP_TO_DATE)
		drbd_warn(res, "Forced to consider local data as UpToDate!\n");
	if (role->flags & DRBD_ROLE_OUTDATE_PEERS)
		drbd_warn(res, "Forced to consider peers as Outdated!\n");
	if (role->flags & DRBD_ROLE_IGNORE_OPENERS)
		drbd_warn(res, "forced demotion\n");
}

static enum drbd_rv try_role(struct drbd_resource *res, struct drbd_role_change *role,
			     struct drbd_own_change *own)
{
	enum drbd_rv rv;

	*own = (struct drbd_own_change) {
		.modify = modify_role, .arg = role, .flags = change_flags(role),
		.no_retry = role->primary, .cause = own->cause, .refused_by = DRBD_NO_NODE,
	};
	if (down_interruptible(&res->change))
		return DRBD_SS_INTERRUPTED;
	if (role->unused && res->explicit_primary) {
		up(&res->change);
		return DRBD_SS_NOTHING_TO_DO;
	}
	rv = drbd_change_cluster(res, own);
	if (rv >= DRBD_SS_SUCCESS && !role->primary)
		demoted(res);
	up(&res->change);
	if (rv >= DRBD_SS_SUCCESS && rv != DRBD_SS_NOTHING_TO_DO)
		log_force(res, role);
	if (rv < DRBD_SS_SUCCESS || rv == DRBD_SS_NOTHING_TO_DO)
		return rv;
	if (role->primary) {
		promoted(res, role->flags & DRBD_ROLE_LOCAL_UP_TO_DATE);
	} else {
		/* Peers that missed the COMMIT learn the role from P_STATE. */
		drbd_states_flush(&res->st);
		tell_peers(res, false);
	}
	return rv;
}

/* Are all writes done, or can they make no progress anyway? */
static bool drained(struct drbd_resource *res)
{
	bool done;

	spin_lock_irq(&res->st.lock);
	done = list_empty(&res->writes) || drbd_state_suspended(&res->st.s, DRBD_OLD);
	spin_unlock_irq(&res->st.lock);
	return done;
}

/* Make the peers flush all writes so far. */
static void close_epoch(struct drbd_resource *res)
{
	spin_lock_irq(&res->st.lock);
	drbd_epoch_close(&res->epoch);
	drbd_senders_kick(res);
	spin_unlock_irq(&res->st.lock);
}

/* Preparation for a fresh attempt. Returns false if interrupted. */
static bool prepare(struct drbd_resource *res, bool primary)
{
	if (!primary) {
		close_epoch(res);
		return !wait_event_interruptible(res->st.wait, drained(res));
	}
	if (!drbd_ping_peers(res))
		return false;
	wait_until_settled(res);
	return !signal_pending(current);
}

/* Fence unreachable peers, and return the next step. */
static enum drbd_role_step fence_peers(struct drbd_resource *res, struct drbd_role_change *role,
				       bool unknown, struct drbd_cmd *cmd)
{
	unsigned int tried = 0, failed = 0;
	struct drbd_connection *conn;
	enum drbd_role_step step;

	drbd_for_each_connection(res, conn) {
		if (!drbd_fence_wanted(conn, unknown))
			continue;
		tried++;
		if (drbd_fence_peer(conn))
			continue;
		failed++;
		if (cmd)
			drbd_cmd_text(cmd, "peer %s (id: %d) could not be fenced", conn->conf.name,
				      conn->node_id);
	}
	step = drbd_role_fenced(role, tried, failed);
	if (role->split_brain)
		drbd_warn(res, "Forced into split brain situation!\n");
	return step;
}

/* @own supplies the cause, and returns the details of a refusal. */
static enum drbd_rv set_role(struct drbd_resource *res, struct drbd_role_change *role,
			     struct drbd_own_change *own, struct drbd_cmd *cmd)
{
	enum drbd_role_step step = DRBD_ROLE_BACK_OFF;
	enum drbd_rv rv = DRBD_SS_INTERRUPTED;
	unsigned long changes;
	unsigned int before;

	/* Skip the ping at first: a successful vote proves the peers alive. */
	role->unpinged = role->primary && settled(res);
	if (!role->unpinged && !prepare(res, role->primary))
		return rv;
	for (;;) {
		before = up_to_date_disks(res);
		changes = READ_ONCE(res->st.changes);
		rv = try_role(res, role, own);
		step = drbd_role_next(role, rv);
		if (step == DRBD_ROLE_WAIT_DISK) {
			drbd_states_flush(&res->st);
			wait_until_settled(res);
			step = drbd_role_waited(role, up_to_date_disks(res) > before);
		}
		if (step == DRBD_ROLE_FENCE || step == DRBD_ROLE_FENCE_UNKNOWN)
			step = fence_peers(res, role, step == DRBD_ROLE_FENCE_UNKNOWN, cmd);
		switch (step) {
		case DRBD_ROLE_DONE:
		case DRBD_ROLE_FAIL:
			if (rv < DRBD_SS_SUCCESS && cmd)
				drbd_change_refused(res, own, rv, cmd);
			return rv;
		case DRBD_ROLE_BACK_OFF:
			/* Random backoff, so that initiators don't collide. */
			fsleep(1000UL * get_random_u32_below(own->ms + 1));
			if (!prepare(res, role->primary))
				return DRBD_SS_INTERRUPTED;
			break;
		case DRBD_ROLE_WAIT_PING:
			/* By then, a dead peer has been detected. */
			fsleep(1000UL * max(longest_ping(res), 10U));
			if (!prepare(res, role->primary))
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

/* The primary and secondary commands. May sleep for a long time. */
enum drbd_rv drbd_set_role(struct drbd_resource *res, bool primary, bool force,
			   struct drbd_cmd *cmd)
{
	struct drbd_role_change role = { .primary = primary, .force = force };
	struct drbd_own_change own = {
		.cause = drbd_cmd_cause(res, primary ? "primary" : "secondary"),
	};

	return set_role(res, &role, &own, cmd);
}

static enum drbd_rv set_role_auto(struct drbd_resource *res, struct drbd_role_change *role,
				  int *refused_by)
{
	char cause[DRBD_CAUSE_SIZE];
	struct drbd_own_change own = { .cause = cause, .refused_by = DRBD_NO_NODE };
	enum drbd_rv rv;

	snprintf(cause, sizeof(cause), "%s:%d auto-%s", current->comm, task_pid_nr(current),
		 role->primary ? "promote" : "demote");
	rv = set_role(res, role, &own, NULL);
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

	return set_role_auto(res, &role, refused_by);
}

/*
 * Auto-demote after the last writer has closed. Signals are blocked: that
 * writer may just have been killed, which must not abort the demotion.
 */
void drbd_demote_unused(struct drbd_resource *res)
{
	struct drbd_role_change role = { .unused = true };
	sigset_t all, old;
	enum drbd_rv rv;
	int refused_by;

	lockdep_assert_held(&res->open);

	sigfillset(&all);
	sigprocmask(SIG_SETMASK, &all, &old);
	rv = set_role_auto(res, &role, &refused_by);
	sigprocmask(SIG_SETMASK, &old, NULL);
	if (rv < DRBD_SS_SUCCESS)
		drbd_log_auto_failed(res, "demote", rv, refused_by);
}
