// SPDX-License-Identifier: GPL-2.0-only
/*
 * Device lifetime, open and release
 */

#include <linux/major.h>
#include <linux/moduleparam.h>
#include <linux/sched/signal.h>
#include <linux/slab.h>

#include "../core/limits.h"
#include "../core/open.h"
#include "../report/statelog.h"
#include "commands.h"
#include "connection.h"
#include "handshake.h"
#include "notify.h"
#include "openers.h"
#include "receiver.h"
#include "request.h"
#include "volume.h"

static bool allow_oos;
module_param(allow_oos, bool, 0);
MODULE_PARM_DESC(allow_oos, "Allow read-only opens on a Secondary, for debugging only");

/* Devices by minor number; an entry stays until the last reference drops. */
static DEFINE_XARRAY(minors);

static void free_device(struct rcu_head *rcu)
{
	struct drbd_device *dev = container_of(rcu, struct drbd_device, rcu);

	percpu_ref_exit(&dev->local);
	drbd_resource_put(dev->res);
	kfree(dev);
}

static void release_device(struct kref *refs)
{
	struct drbd_device *dev = container_of(refs, struct drbd_device, refs);

	/* Not earlier: reference holders may read the size and limits. */
	put_disk(dev->disk);
	xa_erase(&minors, dev->minor);
	call_rcu(&dev->rcu, free_device);
}

/* May sleep. */
void drbd_device_put(struct drbd_device *dev)
{
	kref_put(&dev->refs, release_device);
}

/* Returns a reference, or NULL. */
struct drbd_device *drbd_device_find(struct drbd_resource *res, int volume)
{
	struct drbd_device *dev;

	rcu_read_lock();
	dev = xa_load(&res->devices, volume);
	if (dev && !kref_get_unless_zero(&dev->refs))
		dev = NULL;
	rcu_read_unlock();
	return dev;
}

/* Returns a reference, or NULL. The device may be unregistered. */
struct drbd_device *drbd_minor_find(u32 minor)
{
	struct drbd_device *dev;

	rcu_read_lock();
	dev = xa_load(&minors, minor);
	if (dev && !kref_get_unless_zero(&dev->refs))
		dev = NULL;
	rcu_read_unlock();
	return dev;
}

/**
 * drbd_minor_find_from() - find the device with the next minor number
 * @minor: the lowest number to consider; set to that of the device
 *
 * Return: the device with a reference, or NULL; it may be unregistered.
 */
struct drbd_device *drbd_minor_find_from(unsigned long *minor)
{
	struct drbd_device *dev;

	guard(rcu)();
	xa_for_each_start(&minors, *minor, dev, *minor) {
		if (kref_get_unless_zero(&dev->refs))
			return dev;
	}
	return NULL;
}

/* For drbd_printk(); the caller keeps the device from being freed. */
struct drbd_log_object drbd_log_minor(u32 minor)
{
	return drbd_log_device(xa_load(&minors, minor));
}

/*
 * Drops @prev (NULL to start) and returns a reference to the next device in
 * volume order, or NULL. May sleep.
 */
struct drbd_device *drbd_device_next(struct drbd_resource *res, struct drbd_device *prev)
{
	unsigned long index = prev ? prev->volume + 1 : 0;
	struct drbd_device *dev;

	rcu_read_lock();
	dev = xa_find(&res->devices, &index, ULONG_MAX, XA_PRESENT);
	while (dev && !kref_get_unless_zero(&dev->refs))
		dev = xa_find_after(&res->devices, &index, ULONG_MAX, XA_PRESENT);
	rcu_read_unlock();
	if (prev)
		drbd_device_put(prev);
	return dev;
}

/* Transaction id of the pending two-phase commit, or 0. */
static u32 promise(struct drbd_resource *res)
{
	const struct drbd_twopc *tp = &res->cluster.tp;

	lockdep_assert_held(&res->st.lock);

	return tp->state == DRBD_TWOPC_IDLE ? 0 : tp->msg.tid;
}

/* Sample the state that drbd_open_next() decides on. */
static void look(struct drbd_device *dev, struct drbd_open *open, u32 *promised)
{
	const struct drbd_twopc *tp = &dev->res->cluster.tp;
	struct drbd_resource *res = dev->res;
	struct drbd_state *s = &res->st.s;
	unsigned int c;
	int d;

	spin_lock_irq(&res->st.lock);
	d = drbd_states_dev(&res->st, dev->volume);
	open->unregistered = dev->unregistered || d < 0;
	open->going_down = res->going_down;
	open->fail_io = s->old.fail_io;
	*promised = promise(res);
	open->twopc_active = tp->state != DRBD_TWOPC_IDLE;
	open->demoting = open->twopc_active && tp->msg.initiator == res->node_id &&
			 drbd_twopc_role_value(&tp->msg) == DRBD_ROLE_SECONDARY;
	open->first = !dev->openers;
	open->auto_promote = res->opts.auto_promote;
	open->read = (struct drbd_read_open) {
		.primary = s->old.role == DRBD_ROLE_PRIMARY,
		.allow_oos = allow_oos,
	};
	if (d >= 0) {
		open->read.have_quorum = s->dev[d].old.have_quorum;
		open->read.up_to_date = s->dev[d].old.disk == DRBD_D_UP_TO_DATE;
	}
	for (c = 0; d >= 0 && c < s->nconn; c++) {
		const struct drbd_state_conn *sc = &s->conn[c];

		open->read.peer_primary |= sc->old.peer_role == DRBD_ROLE_PRIMARY &&
					   !sc->two_primaries;
		open->read.up_to_date |= drbd_state_pd(s, d, c)->old.disk == DRBD_D_UP_TO_DATE;
		open->read.may_improve |= drbd_conn_may_improve(sc->old.cstate);
	}
	spin_unlock_irq(&res->st.lock);
}

/*
 * Count an opener. Fails if a two-phase commit was prepared or finished since
 * @promised was sampled, as the open might conflict with it.
 */
static bool opened(struct drbd_device *dev, bool write, u32 promised)
{
	bool same;

	spin_lock_irq(&dev->res->st.lock);
	same = promise(dev->res) == promised;
	if (same) {
		dev->openers++;
		dev->writable |= write;
	}
	spin_unlock_irq(&dev->res->st.lock);
	return same;
}

/* Returns true on the last close of a writable device. */
static bool closed(struct drbd_device *dev)
{
	bool last;

	spin_lock_irq(&dev->res->st.lock);
	last = !--dev->openers && dev->writable;
	if (!dev->openers)
		dev->writable = false;
	spin_unlock_irq(&dev->res->st.lock);
	return last;
}

/* Undo opened(). */
static void open_failed(struct drbd_device *dev, bool first_writer)
{
	spin_lock_irq(&dev->res->st.lock);
	if (!--dev->openers || first_writer)
		dev->writable = false;
	spin_unlock_irq(&dev->res->st.lock);
	wake_up_all(&dev->res->st.wait);
	if (!dev->unregistered)
		drbd_cluster_readers_left(dev->res);
}

static long open_timeout(struct drbd_resource *res)
{
	return msecs_to_jiffies(100 * READ_ONCE(res->opts.auto_promote_timeout));
}

static bool auto_promote(struct drbd_device *dev, const struct drbd_open *open)
{
	unsigned long end = jiffies + open_timeout(dev->res);
	struct drbd_open now = *open;
	enum drbd_rv rv;
	int refused_by;
	u32 promised;

	for (;;) {
		rv = drbd_promote_for_open(dev->res, &refused_by);
		look(dev, &now, &promised);
		switch (drbd_auto_promote_next(rv, open->nonblock, now.read.may_improve)) {
		case DRBD_AUTO_PROMOTE_DONE:
		case DRBD_AUTO_PROMOTE_GIVE_UP:
			break;
		default:
			/* A peer may be refusing, and won't notify us: poll. */
			if (time_before(jiffies, end) && !schedule_timeout_interruptible(HZ / 10))
				continue;
		}
		if (rv < DRBD_SS_SUCCESS)
			drbd_log_auto_failed(dev->res, "promote", rv, refused_by);
		return !signal_pending(current);
	}
}

static int try_open(struct drbd_device *dev, struct drbd_open *open)
{
	struct drbd_resource *res = dev->res;
	unsigned long changes;
	int error = 0;
	u32 promised;

	for (;;) {
		look(dev, open, &promised);
		changes = READ_ONCE(res->st.changes);
		switch (drbd_open_next(open, &error)) {
		case DRBD_OPEN_OK:
			return 0;
		case DRBD_OPEN_FAIL:
			return error;
		case DRBD_OPEN_COUNT:
			open->counted = opened(dev, open->write, promised);
			break;
		case DRBD_OPEN_WAIT_TWOPC:
			if (wait_event_interruptible_timeout(res->cluster.wait,
							     !drbd_cluster_active(res),
							     open_timeout(res)) <= 0)
				open->expired = true;
			break;
		case DRBD_OPEN_PROMOTE:
			open->interrupted = !auto_promote(dev, open);
			open->promoted = true;
			break;
		case DRBD_OPEN_PING:
			drbd_ping_peers(res);
			open->pinged = true;
			break;
		case DRBD_OPEN_WAIT_CHANGE:
			if (wait_event_interruptible_timeout(res->st.wait,
							     READ_ONCE(res->st.changes) != changes,
							     open_timeout(res)) <= 0)
				open->expired = true;
			break;
		}
	}
}

static int open_device(struct gendisk *disk, blk_mode_t mode)
{
	struct drbd_device *dev = disk->private_data;
	struct drbd_open open = {
		.write = mode & BLK_OPEN_WRITE,
		.nonblock = mode & BLK_OPEN_NDELAY,
		.udev = !strcmp(current->comm, "systemd-udevd"),
		.read_only = bdev_test_flag(disk->part0, BD_READ_ONLY),
	};
	bool first_writer = open.write && !READ_ONCE(dev->writable);
	int err;

	kref_get(&dev->refs);
	mutex_lock(&dev->res->open);
	err = try_open(dev, &open);
	if (err && open.counted)
		open_failed(dev, first_writer);
	if (!err) {
		drbd_volume_fix_block_size(dev, true);
		drbd_openers_add(dev, open.promoted);
		if (dev->openers == 1)
			drbd_notify_opened(dev);
	}
	mutex_unlock(&dev->res->open);
	if (err)
		drbd_device_put(dev);
	return err;
}

static void last_closed(struct drbd_resource *res)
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

static bool wants_demotion(struct drbd_resource *res)
{
	struct drbd_device *dev;
	unsigned int writers = 0;
	unsigned long i;
	bool primary;

	spin_lock_irq(&res->st.lock);
	primary = res->st.s.old.role == DRBD_ROLE_PRIMARY;
	xa_for_each(&res->devices, i, dev)
		writers += dev->writable;
	spin_unlock_irq(&res->st.lock);
	return drbd_auto_demote(res->opts.auto_promote, primary, res->explicit_primary, writers);
}

static void release_disk(struct gendisk *disk)
{
	struct drbd_device *dev = disk->private_data;
	struct drbd_resource *res = dev->res;

	/* Both are stable under disk->open_mutex. */
	if (dev->openers == 1 && dev->writable)
		drbd_wait_barrier_acks(dev);
	mutex_lock(&res->open);
	if (closed(dev) && !res->unlinked && wants_demotion(res))
		drbd_demote_unused(res);
	drbd_openers_del(dev);
	if (!dev->openers)
		wake_up_all(&res->st.wait);
	if (!res->unlinked)
		last_closed(res);
	/* An unregistered device is no longer part of the state. */
	if (!dev->unregistered) {
		if (!dev->openers)
			drbd_volume_fix_block_size(dev, false);
		drbd_cluster_readers_left(res);
		if (!dev->openers)
			drbd_notify_opened(dev);
	}
	mutex_unlock(&res->open);
	drbd_device_put(dev);
}

static const struct block_device_operations drbd_operations = {
	.owner = THIS_MODULE,
	.submit_bio = drbd_submit_bio,
	.open = open_device,
	.release = release_disk,
};

static void local_idle(struct percpu_ref *ref)
{
	complete_all(&container_of(ref, struct drbd_device, local)->local_idle);
}

static int alloc_disk(struct drbd_device *dev)
{
	struct queue_limits lim = {
		.logical_block_size = dev->conf.block_size,
		.max_hw_sectors = DRBD_MAX_BIO_SIZE >> SECTOR_SHIFT,
		.features = BLK_FEAT_STABLE_WRITES | BLK_FEAT_WRITE_CACHE | BLK_FEAT_FUA,
	};
	struct gendisk *disk = blk_alloc_disk(&lim, NUMA_NO_NODE);

	if (IS_ERR(disk))
		return PTR_ERR(disk);
	disk->major = DRBD_MAJOR;
	disk->first_minor = dev->minor;
	disk->minors = 1;
	if (drbd_resource_is_84(dev->res) &&
	    READ_ONCE(dev->res->st.s.old.role) != DRBD_ROLE_PRIMARY)
		set_bit(GD_READ_ONLY, &disk->state);
	disk->flags = GENHD_FL_NO_PART;
	disk->fops = &drbd_operations;
	disk->private_data = dev;
	snprintf(disk->disk_name, sizeof(disk->disk_name), "drbd%u", dev->minor);
	dev->disk = disk;
	return 0;
}

/*
 * The initial reference belongs to the resource. Fails with -EEXIST if @minor
 * or @volume is in use.
 */
struct drbd_device *drbd_device_create(struct drbd_resource *res, u32 minor, int volume,
				       const struct drbd_device_conf *conf)
{
	struct drbd_device *dev;
	int err, i;

	lockdep_assert_held(&res->conf);
	if (xa_load(&res->devices, volume))
		return ERR_PTR(-EEXIST);
	dev = kzalloc_obj(*dev, GFP_NOIO);
	if (!dev)
		return ERR_PTR(-ENOMEM);
	kref_init(&dev->refs);
	mutex_init(&dev->generation);
	kref_get(&res->refs);
	dev->res = res;
	dev->minor = minor;
	dev->volume = volume;
	dev->conf = *conf;
	dev->uuids.self = res->node_id;
	for (i = 0; i < DRBD_NODES; i++)
		dev->uuids.slots[i].bitmap_index = -1;
	spin_lock_init(&dev->bm_lock);
	init_rwsem(&dev->bm_size);
	mutex_init(&dev->resizing);
	dev->intervals = RB_ROOT_CACHED;
	mutex_init(&dev->actlog.commit);
	INIT_LIST_HEAD(&dev->actlog.own);
	INIT_LIST_HEAD(&dev->actlog.peers);
	INIT_WORK(&dev->actlog.work, drbd_actlog_work);
	INIT_LIST_HEAD(&dev->ready);
	INIT_WORK(&dev->ready_work, drbd_request_work);
	INIT_LIST_HEAD(&dev->in_sync);
	INIT_DELAYED_WORK(&dev->in_sync_work, drbd_in_sync_work);
	INIT_LIST_HEAD(&dev->batches);
	INIT_WORK(&dev->batch_work, drbd_batch_work);
	bio_list_init(&dev->waiting);
	INIT_LIST_HEAD(&dev->opened_by);
	init_completion(&dev->local_idle);
	INIT_DELAYED_WORK(&dev->ask_work, drbd_ask_work);
	INIT_WORK(&dev->release_work, drbd_volume_release_disk);
	err = percpu_ref_init(&dev->local, local_idle,
			      PERCPU_REF_INIT_DEAD | PERCPU_REF_ALLOW_REINIT, GFP_NOIO);
	if (err)
		goto free;
	err = xa_insert(&minors, minor, dev, GFP_NOIO);
	if (err) {
		err = err == -EBUSY ? -EEXIST : err;
		goto free;
	}
	err = drbd_states_add_dev(&res->st, volume);
	if (err)
		goto put;
	err = alloc_disk(dev);
	if (err)
		goto del_state;
	err = xa_err(xa_store(&res->devices, volume, dev, GFP_NOIO));
	if (err)
		goto del_state;
	err = drbd_peer_devices_add(res, NULL, dev);
	if (err)
		goto unlist;
	err = add_disk(dev->disk);
	if (err)
		goto unlist;
	drbd_debugfs_add_device(dev);
	return dev;

unlist:
	drbd_peer_devices_del(res, NULL, dev);
	xa_erase(&res->devices, volume);
del_state:
	drbd_states_del_dev(&res->st, volume);
put:
	/* Another command may have looked it up by minor. */
	dev->unregistered = true;
	drbd_device_put(dev);
	return ERR_PTR(err);
free:
	call_rcu(&dev->rcu, free_device);
	return ERR_PTR(err);
}

/*
 * @dev must be Diskless and marked unregistered, and the state worker flushed.
 * Drops the resource's reference; remaining openers keep theirs.
 */
void drbd_device_unregister(struct drbd_device *dev)
{
	struct drbd_resource *res = dev->res;
	struct drbd_connection *conn;
	struct drbd_peer_device *pd;

	/* drbd_backing_unlink() needs the gendisk in sysfs. */
	flush_work(&dev->release_work);
	del_gendisk(dev->disk);
	/* Wait for requests that still lack a barrier ack. */
	wait_event(res->st.wait, !READ_ONCE(dev->requests));
	flush_work(&dev->ready_work);
	flush_work(&dev->batch_work);
	/* A resync may wait for a helper, and the helper for res->conf. */
	drbd_for_each_connection(res, conn) {
		pd = drbd_peer_device_find(conn, dev->volume);
		if (!pd)
			continue;
		drbd_resync_exit(pd);
		drbd_peer_device_put(pd);
	}
	mutex_lock(&res->conf);
	drbd_debugfs_del_device(dev);
	drbd_peer_devices_del(res, NULL, dev);
	xa_erase(&res->devices, dev->volume);
	/* Let softirqs that found the device finish queueing work. */
	spin_lock_irq(&res->st.lock);
	spin_unlock_irq(&res->st.lock);
	flush_delayed_work(&dev->in_sync_work);
	cancel_delayed_work_sync(&dev->ask_work);
	drbd_states_del_dev(&res->st, dev->volume);
	mutex_unlock(&res->conf);
	drbd_device_put(dev);
}
