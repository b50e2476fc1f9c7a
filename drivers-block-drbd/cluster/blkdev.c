// SPDX-License-Identifier: GPL-2.0-only
/*
 * Block device operations: open and release
 *
 * An open may promote the node and the last close may demote it, so both are
 * serialized by res->open.
 * They are also coordinated with two-phase commits.
 */

#include <linux/blkdev.h>
#include <linux/mm.h>
#include <linux/module.h>
#include <linux/sched/signal.h>
#include <linux/signal.h>

#include "../io/io.h"
#include "../meta/meta.h"
#include "../net/net.h"
#include "../state/log.h"
#include "cluster.h"
#include "role_rules.h"

static bool allow_oos;
module_param(allow_oos, bool, 0);
MODULE_PARM_DESC(allow_oos, "Allow read-only opens on a Secondary, for debugging only");

/*
 * A reader may have kept pages cached, or even mapped, across a resync.
 * invalidate_inode_pages2() would wait for reads, which may be suspended.
 */
void drbd_drop_page_cache(struct drbd_device *dev)
{
	unmap_mapping_range(dev->disk->part0->bd_mapping, 0, 0, 0);
	invalidate_bdev(dev->disk->part0);
}

/* Transaction id of the pending two-phase commit, or 0. */
static u32 drbd_pending_twopc_tid(struct drbd_resource *res)
{
	const struct drbd_twopc *tp = &res->cluster.tp;

	return tp->state == DRBD_TWOPC_IDLE ? 0 : tp->msg.tid;
}

/* Sample the state that drbd_open_next_step() decides on. */
static void drbd_open_check_state(struct drbd_device *dev,
				  struct drbd_open_state *open, u32 *tid)
{
	const struct drbd_twopc *tp = &dev->res->cluster.tp;
	struct drbd_resource *res = dev->res;
	struct drbd_state_vector *s = &res->st.s;
	unsigned int c;
	bool pending;
	int d;

	spin_lock_irq(&res->st.lock);
	d = drbd_states_dev(&res->st, dev->volume);
	open->unregistered = dev->unregistered || d < 0;
	open->going_down = res->going_down;
	open->fail_io = s->old.fail_io;
	*tid = drbd_pending_twopc_tid(res);
	open->twopc_active = tp->state != DRBD_TWOPC_IDLE;
	open->changing_role =
		open->twopc_active && tp->msg.initiator == res->node_id &&
		drbd_twopc_role_value(&tp->msg) != DRBD_ROLE_UNKNOWN;
	open->first = !dev->openers;
	open->auto_promote = res->opts.auto_promote;
	open->read = (struct drbd_read_open_input) {
		.primary = s->old.role == DRBD_ROLE_PRIMARY,
		.allow_oos = allow_oos,
	};
	if (d >= 0) {
		open->read.have_quorum = s->dev[d].old.have_quorum;
		open->read.up_to_date = s->dev[d].old.disk == DRBD_D_UP_TO_DATE;
	}
	for (c = 0; d >= 0 && c < s->nconn; c++) {
		const struct drbd_state_conn *sc = &s->conn[c];

		if (sc->old.peer_role == DRBD_ROLE_PRIMARY)
			open->read.peer_primary |= !sc->two_primaries;
		open->read.up_to_date |= drbd_state_pd(s, d, c)->old.disk ==
					 DRBD_D_UP_TO_DATE;
		open->read.may_improve |= drbd_conn_may_connect(sc->old.cstate);
	}
	pending = drbd_lost_peer_writes_pending(res);
	spin_unlock_irq(&res->st.lock);
	if (pending || drbd_disk_overtaken(dev)) {
		open->read.up_to_date = false;
		open->read.may_improve = true;
	}
}

/*
 * Count an opener. Fails if the pending two-phase commit is no longer @tid, as
 * the open might conflict with the new one or with the outcome of the old one.
 */
static bool drbd_open_count_inc(struct drbd_device *dev, bool write, u32 tid)
{
	bool same;

	spin_lock_irq(&dev->res->st.lock);
	same = drbd_pending_twopc_tid(dev->res) == tid;
	if (same) {
		dev->openers++;
		dev->writable |= write;
		/* I/O on all volumes depends on the quorum of the open ones. */
		dev->res->st.ops->refresh(&dev->res->st);
	}
	spin_unlock_irq(&dev->res->st.lock);
	return same;
}

/* Returns true on the last close of a writable device. */
static bool drbd_open_count_dec(struct drbd_device *dev)
{
	bool last;

	guard(spinlock_irq)(&dev->res->st.lock);
	last = !--dev->openers && dev->writable;
	if (!dev->openers)
		dev->writable = false;
	return last;
}

static void drbd_release_clear_fail_io(struct drbd_resource *res)
{
	struct drbd_change chg;
	unsigned int d;
	bool open = false;

	drbd_change_begin(&chg, &res->st, DRBD_CHG_LOCAL_ONLY);
	chg.cause = "release";
	for (d = 0; d < res->st.s.ndev; d++)
		open |= res->st.s.dev[d].open;
	if (!open)
		res->st.s.new.fail_io = false;
	drbd_change_end(&chg);
}

/* Undo drbd_open_count_inc(). */
static void drbd_open_undo_count(struct drbd_device *dev, bool first_writer)
{
	spin_lock_irq(&dev->res->st.lock);
	if (!--dev->openers || first_writer)
		dev->writable = false;
	spin_unlock_irq(&dev->res->st.lock);
	/* A forced demotion may have taken us for an opener. */
	if (!dev->res->unlinked)
		drbd_release_clear_fail_io(dev->res);
	wake_up_all(&dev->res->st.wait);
	if (dev->unregistered)
		return;
	drbd_cluster_readers_closed(dev->res);
	/* Events during the attempt have shown the device as open. */
	if (!dev->openers)
		drbd_event_ops->device(dev);
}

static long drbd_open_timeout(struct drbd_resource *res)
{
	return msecs_to_jiffies(100 *
				READ_ONCE(res->opts.auto_promote_timeout));
}

static bool drbd_auto_promote(struct drbd_device *dev,
			      const struct drbd_open_state *open)
{
	unsigned long end = jiffies + drbd_open_timeout(dev->res);
	struct drbd_open_state now = *open;
	enum drbd_rv rv;
	int refused_by;
	u32 tid;

	do {
		rv = drbd_promote_for_open(dev->res, &refused_by);
		drbd_open_check_state(dev, &now, &tid);
		if (open->nonblock || now.going_down ||
		    !time_before(jiffies, end) ||
		    !drbd_auto_promote_may_retry(rv, now.read.may_improve))
			break;
		/* A peer may be refusing, and won't notify us: poll. */
	} while (!schedule_timeout_interruptible(HZ / 10));
	if (rv < DRBD_SS_SUCCESS)
		drbd_log_auto_failed(dev->res, "promote", rv, refused_by);
	return !signal_pending(current);
}

static int drbd_try_open(struct drbd_device *dev, struct drbd_open_state *open)
{
	struct drbd_resource *res = dev->res;
	long timeout = drbd_open_timeout(res);
	unsigned long changes;
	int error = 0;
	u32 tid;
	long left;

	for (;;) {
		changes = READ_ONCE(res->st.changes);
		drbd_open_check_state(dev, open, &tid);
		switch (drbd_open_next_step(open, &error)) {
		case DRBD_OPEN_OK:
			return 0;
		case DRBD_OPEN_FAIL:
			return error;
		case DRBD_OPEN_COUNT:
			open->counted =
				drbd_open_count_inc(dev, open->write, tid);
			break;
		case DRBD_OPEN_WAIT_TWOPC:
			left = wait_event_interruptible_timeout(res->cluster.wait,
								!drbd_twopc_in_progress(res),
								drbd_open_timeout(res));
			if (left < 0)
				return left;
			if (!left)
				open->expired = true;
			break;
		case DRBD_OPEN_PROMOTE:
			open->interrupted = !drbd_auto_promote(dev, open);
			open->promoted = true;
			break;
		case DRBD_OPEN_PING:
			if (!drbd_ping_peers(res))
				return -ERESTARTSYS;
			open->pinged = true;
			break;
		case DRBD_OPEN_WAIT_CHANGE:
			left = wait_event_interruptible_timeout(res->st.wait,
								READ_ONCE(res->st.changes) !=
								changes, timeout);
			/* A flapping connection must not restart the wait. */
			timeout = left;
			if (left < 0)
				return left;
			if (!left)
				open->expired = true;
			break;
		}
	}
}

/*
 * A restarted open starts its vote and its timeouts over, so with a periodic
 * signal it would never end. Only react to requests to stop or to terminate.
 */
static int drbd_try_open_masked(struct drbd_device *dev,
				struct drbd_open_state *open)
{
	sigset_t mask, old;
	int err;

	siginitsetinv(&mask, sigmask(SIGKILL) | sigmask(SIGTERM) |
		      sigmask(SIGINT) | sigmask(SIGQUIT) | sigmask(SIGHUP) |
		      sigmask(SIGSTOP) | sigmask(SIGTSTP));
	sigprocmask(SIG_BLOCK, &mask, &old);
	err = drbd_try_open(dev, open);
	sigprocmask(SIG_SETMASK, &old, NULL);
	/* sigprocmask() clears this if another thread has taken the signal. */
	if (err == -ERESTARTSYS)
		set_thread_flag(TIF_SIGPENDING);
	return err;
}

static int drbd_bdev_open(struct gendisk *disk, blk_mode_t mode)
{
	struct drbd_device *dev = disk->private_data;
	struct drbd_open_state open = {
		.write = mode & BLK_OPEN_WRITE,
		.nonblock = mode & BLK_OPEN_NDELAY,
		/* 8.4 lets udev find what is on a Primary. */
		.udev = !drbd_resource_is_84(dev->res) &&
			!strcmp(current->comm, "systemd-udevd"),
		.read_only = bdev_test_flag(disk->part0, BD_READ_ONLY),
	};
	bool first_writer = open.write && !READ_ONCE(dev->writable);
	int err;

	kref_get(&dev->refs);
	mutex_lock(&dev->res->open);
	err = drbd_try_open_masked(dev, &open);
	if (err && open.counted)
		drbd_open_undo_count(dev, first_writer);
	if (!err) {
		drbd_volume_fix_block_size(dev, true);
		drbd_openers_add(dev, open.promoted);
		if (dev->openers == 1)
			drbd_event_ops->device(dev);
	}
	mutex_unlock(&dev->res->open);
	if (!err && (first_writer || !open.read.primary))
		drbd_drop_page_cache(dev);
	if (err)
		drbd_device_put(dev);
	return err;
}

static bool drbd_should_auto_demote(struct drbd_resource *res)
{
	struct drbd_device *dev;
	unsigned long i;

	guard(spinlock_irq)(&res->st.lock);
	xa_for_each(&res->devices, i, dev) {
		if (dev->writable)
			return false;
	}
	return res->opts.auto_promote && !res->explicit_primary &&
	       res->st.s.old.role == DRBD_ROLE_PRIMARY;
}

static void drbd_bdev_release(struct gendisk *disk)
{
	struct drbd_device *dev = disk->private_data;
	struct drbd_resource *res = dev->res;

	/* Both are stable under disk->open_mutex. */
	if (dev->openers == 1 && dev->writable)
		drbd_wait_barrier_acks(dev);
	mutex_lock(&res->open);
	if (drbd_open_count_dec(dev) && !res->unlinked &&
	    drbd_should_auto_demote(res))
		drbd_demote_after_close(res);
	drbd_openers_del(dev);
	if (!dev->openers)
		wake_up_all(&res->st.wait);
	if (!res->unlinked)
		drbd_release_clear_fail_io(res);
	/* An unregistered device is no longer part of the state. */
	if (!dev->unregistered) {
		if (!dev->openers)
			drbd_volume_fix_block_size(dev, false);
		drbd_cluster_readers_closed(res);
		if (!dev->openers)
			drbd_event_ops->device(dev);
	}
	mutex_unlock(&res->open);
	drbd_device_put(dev);
}

const struct block_device_operations drbd_blkdev_ops = {
	.owner = THIS_MODULE,
	.submit_bio = drbd_submit_bio,
	.open = drbd_bdev_open,
	.release = drbd_bdev_release,
};
