// SPDX-License-Identifier: GPL-2.0-only
/*
 * Admin commands
 *
 * The order of the checks is ABI, as tools rely on which error they get.
 */

#include <kunit/static_stub.h>
#include <linux/moduleparam.h>
#include <linux/sched/signal.h>
#include <linux/slab.h>
#include <net/net_namespace.h>

#include "../cluster/cluster.h"
#include "../io/io.h"
#include "../meta/meta.h"
#include "../net/net.h"
#include "../proto/names.h"
#include "../resync/resync.h"
#include "../state/log.h"
#include "../state/quorum_rules.h"
#include "../state/vector_rules.h"
#include "commands.h"

static bool strict_names = true;

static bool drbd_name_is_strict(const char *name)
{
	const char *text;

	return drbd_name_check(name, true, &text) == DRBD_NO_ERROR;
}

/* Existing objects keep their names, so tell which ones break the rule. */
static int drbd_set_strict_names(const char *val, const struct kernel_param *kp)
{
	char name[DRBD_NAME_SIZE] = "";
	struct drbd_connection *conn;
	struct drbd_resource *res;
	unsigned int count = 0;
	int err = param_set_bool(val, kp);

	if (err || !strict_names)
		return err;
	while ((res = drbd_resource_next(name))) {
		if (!drbd_name_is_strict(name)) {
			drbd_info(res, "non-strict name still in use\n");
			count++;
		}
		drbd_for_each_connection(res, conn) {
			if (drbd_name_is_strict(conn->conf.name))
				continue;
			drbd_info(conn, "non-strict name still in use\n");
			count++;
		}
		drbd_resource_put(res);
	}
	if (count)
		pr_info("drbd: %u non-strict names still in use\n", count);
	return 0;
}

static const struct kernel_param_ops strict_names_ops = {
	.flags = KERNEL_PARAM_OPS_FL_NOARG,
	.set = drbd_set_strict_names, .get = param_get_bool,
};

module_param_cb(strict_names, &strict_names_ops, &strict_names, 0644);
MODULE_PARM_DESC(strict_names, "Names have only letters, digits, and + . _ -");

static int drbd_adm_check_name(struct drbd_cmd *cmd, const char *name,
			       bool is_84)
{
	const char *text;
	int rv;

	rv = drbd_name_check(name, READ_ONCE(strict_names) && !is_84, &text);
	if (rv != DRBD_NO_ERROR)
		drbd_cmd_text(cmd, "%s", text);
	return rv;
}

/* drbd_change_end(), with the reason for a refusal added to the reply */
static int drbd_cmd_change_end(struct drbd_cmd *cmd, struct drbd_change *chg)
{
	enum drbd_rv rv = drbd_change_end(chg);

	if (chg->why.text[0])
		drbd_cmd_text(cmd, "%s", chg->why.text);
	return rv;
}

static bool drbd_cmd_device_deleted(const struct drbd_cmd *cmd)
{
	const struct drbd_peer_device *pd = cmd->peer_device;
	const struct drbd_device *dev = pd ? pd->dev : cmd->device;

	return dev && dev->unregistered;
}

static bool drbd_cmd_connection_deleted(const struct drbd_cmd *cmd)
{
	const struct drbd_peer_device *pd = cmd->peer_device;
	const struct drbd_connection *conn = pd ? pd->conn : cmd->connection;

	return conn && conn->unregistered;
}

/*
 * The objects were looked up before res->admin was taken, and may be gone. A
 * rename in between is ignored: the command follows the resource.
 */
static int drbd_cmd_check_objects(struct drbd_cmd *cmd,
				  const struct drbd_resource *res)
{
	if (res->unlinked)
		return DRBD_ERR_RES_NOT_KNOWN;
	if (drbd_cmd_device_deleted(cmd))
		return DRBD_ERR_MINOR_INVALID;
	if (drbd_cmd_connection_deleted(cmd))
		return drbd_cmd_invalid(cmd, "unknown connection");
	return 0;
}

struct drbd_admin_lock {
	struct mutex *held;	/* &res->admin, or NULL if interrupted */
	int err;		/* 0, or the result of the command */
};

static struct drbd_admin_lock drbd_cmd_lock(struct drbd_cmd *cmd,
					    struct drbd_resource *res)
{
	struct drbd_admin_lock lock = { .err = DRBD_ERR_INTR };

	if (!mutex_lock_interruptible(&res->admin)) {
		lock.held = &res->admin;
		lock.err = drbd_cmd_check_objects(cmd, res);
	}
	return lock;
}

static void drbd_cmd_unlock(struct drbd_admin_lock lock)
{
	if (lock.held)
		mutex_unlock(lock.held);
}

/* Holds res->admin until the end of the scope. */
DEFINE_CLASS(drbd_admin, struct drbd_admin_lock, drbd_cmd_unlock(_T),
	     drbd_cmd_lock(cmd, res), struct drbd_cmd *cmd,
	     struct drbd_resource *res)

static int drbd_adm_check_res_opts(struct drbd_cmd *cmd,
				   const struct drbd_res_opts *opts)
{
	if (!drbd_cpus_check(opts->cpu_mask))
		return drbd_cmd_invalid(cmd, "cpu-mask: \"%s\" is not a CPU mask",
					opts->cpu_mask);
	return DRBD_NO_ERROR;
}

static bool drbd_resource_exists(const char *name)
{
	struct drbd_resource *res = drbd_resource_find(name);

	if (res)
		drbd_resource_put(res);
	return res;
}

static int drbd_adm_new_resource(struct drbd_cmd *cmd,
				 const struct drbd_res_opts *opts)
{
	const char *name = cmd->resource_name ?: "";
	struct drbd_resource *res;
	int rv;

	if (drbd_resource_exists(name))
		return DRBD_NO_ERROR;
	rv = drbd_adm_check_name(cmd, name, drbd_opts_are_84(opts));
	if (rv != DRBD_NO_ERROR)
		return rv;
	rv = drbd_adm_check_res_opts(cmd, opts);
	if (rv != DRBD_NO_ERROR)
		return rv;
	if (!drbd_node_id_valid(opts)) {
		drbd_cmd_text(cmd, "node id %u out of range", opts->node_id);
		return DRBD_ERR_INVALID_REQUEST;
	}
	guard(mutex)(&drbd_resources_mutex);
	if (drbd_resource_exists(name))
		return DRBD_NO_ERROR;
	res = drbd_resource_create(name, opts);
	if (IS_ERR(res))
		return PTR_ERR(res) == -ENOMEM ? DRBD_ERR_NOMEM :
						 DRBD_ERR_INVALID_REQUEST;
	/* Keep commands from adding objects before the event below is sent. */
	mutex_lock(&res->conf);
	drbd_cpus_changed(res);
	drbd_resource_list_add(res);
	drbd_notify_object(res, NULL, NULL, DRBD_EVENT_CREATE);
	mutex_unlock(&res->conf);
	return DRBD_NO_ERROR;
}

static int unlink_resource(struct drbd_resource *res)
{
	lockdep_assert_held(&res->admin);

	if (!xa_empty(&res->connections))
		return DRBD_ERR_NET_CONFIGURED;
	if (!xa_empty(&res->devices))
		return DRBD_ERR_RES_IN_USE;
	/* May wait for a backing device, so don't hold the global mutex. */
	drbd_states_flush(&res->st);
	mutex_lock(&drbd_resources_mutex);
	/* The last close of a deleted device may be about to auto-demote. */
	mutex_lock(&res->open);
	mutex_lock(&res->conf);
	res->unlinked = true;
	mutex_unlock(&res->conf);
	mutex_unlock(&res->open);
	drbd_notify_object(res, NULL, NULL, DRBD_EVENT_DESTROY);
	drbd_resource_unlink(res);
	mutex_unlock(&drbd_resources_mutex);
	return DRBD_NO_ERROR;
}

static int drbd_adm_del_resource(struct drbd_cmd *cmd)
{
	CLASS(drbd_admin, admin)(cmd, cmd->resource);

	return admin.err ?: unlink_resource(cmd->resource);
}

/*
 * Does not take res->admin: its holder may wait for suspended I/O, which new
 * options can resume or fail.
 */
static int drbd_adm_resource_options(struct drbd_cmd *cmd,
				     const struct drbd_option_change *change)
{
	struct drbd_resource *res = cmd->resource;
	struct drbd_res_opts *opts __free(kfree) = kmalloc_obj(*opts, GFP_NOIO);
	int rv;

	if (!opts)
		return DRBD_ERR_NOMEM;
	guard(mutex)(&res->conf);
	if (res->unlinked)
		return DRBD_ERR_RES_NOT_KNOWN;
	*opts = res->opts;
	drbd_options_change(&drbd_res_options, opts, change);
	opts->node_id = res->node_id;
	rv = drbd_compat84_change_opts(cmd, res, opts, change);
	if (rv == DRBD_NO_ERROR)
		rv = drbd_adm_check_res_opts(cmd, opts);
	if (rv != DRBD_NO_ERROR)
		return rv;
	scoped_guard(spinlock_irq, &res->st.lock)
		res->opts = *opts;
	drbd_states_recalc(&res->st, "resource-options");
	drbd_cpus_changed(res);
	return DRBD_NO_ERROR;
}

static int drbd_adm_rename(struct drbd_cmd *cmd, const char *new_name)
{
	struct drbd_resource *res = cmd->resource;
	struct drbd_resource_state state = {};
	const struct drbd_event event = {
		.object = DRBD_EVENT_RESOURCE, .action = DRBD_EVENT_RENAME,
		.resource = &state, .new_name = new_name,
	};
	struct drbd_device *dev;
	int rv;

	CLASS(drbd_admin, admin)(cmd, res);
	if (admin.err)
		return admin.err;
	rv = drbd_adm_check_name(cmd, new_name, false);
	if (rv != DRBD_NO_ERROR)
		return rv;
	guard(mutex)(&drbd_resources_mutex);
	if (drbd_resource_exists(new_name)) {
		drbd_cmd_text(cmd, "Cannot rename to %s: a resource with that name already exists",
			      new_name);
		return DRBD_ERR_ALREADY_EXISTS;
	}
	drbd_info(res, "Renaming to %s\n", new_name);
	strscpy(state.name, res->name);
	state.write_ordering = res->write_order;
	mutex_lock(&res->conf);
	mutex_lock(&res->notify);
	drbd_nl_notify(&event, 1);
	drbd_resource_rename(res, new_name);
	mutex_unlock(&res->notify);
	drbd_debugfs_call(rename_resource(res));
	mutex_unlock(&res->conf);
	drbd_for_each_device(res, dev)
		kobject_uevent(&disk_to_dev(dev->disk)->kobj, KOBJ_CHANGE);
	return DRBD_NO_ERROR;
}

static int do_set_role(struct drbd_cmd *cmd, bool primary, bool force)
{
	struct drbd_resource *res = cmd->resource;
	bool was_explicit = res->explicit_primary;
	enum drbd_rv rv;

	if (primary)
		res->explicit_primary = true;
	rv = drbd_set_role(res, primary, force, cmd);
	if (primary ? rv < DRBD_SS_SUCCESS && !was_explicit :
		      rv >= DRBD_SS_SUCCESS)
		res->explicit_primary = false;
	if (rv == DRBD_SS_DEVICE_IN_USE)
		drbd_openers_report(res, cmd);
	return rv;
}

static int drbd_adm_primary(struct drbd_cmd *cmd, bool force)
{
	CLASS(drbd_admin, admin)(cmd, cmd->resource);

	return admin.err ?: do_set_role(cmd, true, force);
}

static int do_secondary(struct drbd_cmd *cmd, bool force)
{
	CLASS(drbd_admin, admin)(cmd, cmd->resource);

	return admin.err ?: do_set_role(cmd, false, force);
}

/* Thaw the file systems, unless suspend-io would block their I/O. */
static void thaw_devices(struct drbd_resource *res)
{
	struct drbd_device *dev;

	lockdep_assert_held(&res->freeze);
	scoped_guard(spinlock_irq, &res->st.lock) {
		if (res->st.s.old.susp_user && !res->st.s.old.fail_io)
			return;
	}
	drbd_for_each_device(res, dev) {
		if (test_and_clear_bit(0, &dev->frozen) &&
		    bdev_thaw(dev->disk->part0) &&
		    atomic_read(&dev->disk->part0->bd_fsfreeze_count) > 0)
			set_bit(0, &dev->frozen);	/* still counted */
	}
}

/*
 * Flush and freeze the file systems on all devices. If the disk fails during
 * the flush, I/O may get suspended until an attach or a resume-io. Those need
 * res->admin, so the caller must not hold it.
 */
static int freeze_devices(struct drbd_cmd *cmd, struct drbd_resource *res)
{
	struct drbd_device *dev;
	int err;

	/* With I/O already suspended, the flush would block. */
	scoped_guard(spinlock_irq, &res->st.lock) {
		if (drbd_state_suspended(&res->st.s, DRBD_OLD))
			return DRBD_NO_ERROR;
	}
	drbd_for_each_device(res, dev) {
		if (test_bit(0, &dev->frozen))
			continue;
		err = bdev_freeze(dev->disk->part0);
		if (!err) {
			set_bit(0, &dev->frozen);
			/* Pairs with test_and_clear_bit() in delete_device(). */
			smp_mb__after_atomic();
			if (READ_ONCE(dev->unregistered) &&
			    test_and_clear_bit(0, &dev->frozen))
				bdev_thaw(dev->disk->part0);
			continue;
		}
		drbd_cmd_text(cmd,
			      "cannot freeze the file system on drbd%u: %d",
			      dev->minor, err);
		drbd_device_put(dev);
		return DRBD_ERR_INVALID_REQUEST;
	}
	/* A command that was killed must not suspend I/O after a resume-io. */
	return signal_pending(current) ? DRBD_ERR_INTR : DRBD_NO_ERROR;
}

static int do_suspend_io(struct drbd_cmd *cmd, struct drbd_resource *res)
{
	struct drbd_change chg;

	CLASS(drbd_admin, admin)(cmd, res);
	if (admin.err)
		return admin.err;
	drbd_change_begin(&chg, &res->st, DRBD_CHG_LOCAL_ONLY);
	chg.cause = "suspend-io";
	res->st.s.new.susp_user = true;
	return drbd_cmd_change_end(cmd, &chg);
}

/* Has application I/O drained, or is it suspended for another reason? */
static bool drbd_app_io_drained(struct drbd_resource *res, bool flush_to_peers)
{
	const struct drbd_res_vals *v = &res->st.s.old;
	struct drbd_device *dev;
	unsigned long i;
	bool drained = true;

	guard(spinlock_irq)(&res->st.lock);
	xa_for_each(&res->devices, i, dev)
		drained &= !drbd_device_in_flight(dev) &&
			 !(flush_to_peers && drbd_barrier_ack_pending(dev));
	return drained || !v->susp_user || v->susp_nod || v->susp_quorum ||
	       v->susp_uuid || drbd_state_susp_fen(&res->st.s, DRBD_OLD);
}

static int drbd_adm_suspend_io(struct drbd_cmd *cmd, bool freeze,
			       bool flush_to_peers)
{
	struct drbd_resource *res = cmd->device->res;
	int rv;

	if (mutex_lock_interruptible(&res->freeze))
		return DRBD_ERR_INTR;
	rv = freeze ? freeze_devices(cmd, res) : DRBD_NO_ERROR;
	if (rv == DRBD_NO_ERROR)
		rv = do_suspend_io(cmd, res);
	if (!drbd_cmd_succeeded(rv))
		thaw_devices(res);
	mutex_unlock(&res->freeze);
	/* Wait without res->admin, so that resume-io can end the wait. */
	if (drbd_cmd_succeeded(rv) &&
	    wait_event_interruptible(res->st.wait,
				     drbd_app_io_drained(res, flush_to_peers)))
		return DRBD_ERR_INTR;
	return rv;
}

static int do_resume_io(struct drbd_cmd *cmd, struct drbd_resource *res)
{
	struct drbd_change chg;
	unsigned int c;

	CLASS(drbd_admin, admin)(cmd, res);
	if (admin.err)
		return admin.err;
	drbd_change_begin(&chg, &res->st, DRBD_CHG_LOCAL_ONLY);
	chg.cause = "resume-io";
	res->st.s.new.susp_user = false;
	res->st.s.new.susp_nod = false;
	res->st.s.new.susp_quorum = false;
	for (c = 0; c < res->st.s.nconn; c++)
		res->st.s.conn[c].new.susp_fen = false;
	return drbd_cmd_change_end(cmd, &chg);
}

/* Not under res->admin: thawing writes, which may still block. */
static int thaw_on_success(struct drbd_resource *res, int rv)
{
	if (!drbd_cmd_succeeded(rv))
		return rv;
	if (mutex_lock_interruptible(&res->freeze))
		return DRBD_ERR_INTR;
	thaw_devices(res);
	mutex_unlock(&res->freeze);
	return rv;
}

static int drbd_adm_resume_io(struct drbd_cmd *cmd)
{
	return thaw_on_success(cmd->device->res,
			       do_resume_io(cmd, cmd->device->res));
}

static int drbd_adm_secondary(struct drbd_cmd *cmd, bool force)
{
	int rv = do_secondary(cmd, force);

	return force ? thaw_on_success(cmd->resource, rv) : rv;
}

/* Connected peers did not learn of this volume in the handshake. */
static void drbd_announce_new_volume(struct drbd_device *dev)
{
	struct drbd_connection *conn;
	struct drbd_peer_device *pd;

	drbd_for_each_connection(dev->res, conn) {
		if (drbd_conn_cstate(conn) != DRBD_C_CONNECTED)
			continue;
		pd = drbd_peer_device_find(conn, dev->volume);
		if (!pd)
			continue;
		if (!drbd_send_sync_param(pd))
			drbd_send_volume(pd);
		WRITE_ONCE(dev->added_at, jiffies);
		drbd_peer_device_put(pd);
	}
}

static int drbd_adm_new_device(struct drbd_cmd *cmd,
			       const struct drbd_device_conf *conf)
{
	struct drbd_resource *res = cmd->resource;
	const char *text = drbd_device_conf_check(conf);
	struct drbd_device *dev;

	CLASS(drbd_admin, admin)(cmd, res);
	if (admin.err)
		return admin.err;
	if (cmd->minor > DRBD_MAX_MINOR)
		return drbd_cmd_invalid(cmd, "requested minor out of range");
	if (cmd->volume > DRBD_MAX_VOLUME)
		return drbd_cmd_invalid(cmd, "requested volume id out of range");
	if (text)
		return drbd_cmd_invalid(cmd, "%s", text);
	if (cmd->device && !cmd->device->unregistered)
		return DRBD_NO_ERROR;
	drbd_demote_before_first_volume(res);
	mutex_lock(&res->conf);
	dev = drbd_device_create(res, cmd->minor, cmd->volume, conf);
	if (!IS_ERR(dev))
		drbd_notify_object(res, dev, NULL, DRBD_EVENT_CREATE);
	mutex_unlock(&res->conf);
	if (!IS_ERR(dev)) {
		drbd_announce_new_volume(dev);
		return DRBD_NO_ERROR;
	}
	return PTR_ERR(dev) == -EEXIST ? DRBD_ERR_MINOR_OR_VOLUME_EXISTS :
					 DRBD_ERR_NOMEM;
}

static void drbd_modify_repl_off(struct drbd_resource *res,
				 struct drbd_local_change *own, bool apply)
{
	struct drbd_device *dev = own->arg;
	int d = drbd_states_dev(&res->st, dev->volume);
	unsigned int c;

	for (c = 0; d >= 0 && c < res->st.s.nconn; c++)
		drbd_state_pd(&res->st.s, d, c)->new.repl = DRBD_R_OFF;
}

/* May requests of @dev be waiting for I/O to resume? Needs the state lock. */
static bool drbd_requests_frozen(struct drbd_device *dev)
{
	return dev->requests && drbd_req_suspended(dev) &&
	       !list_empty(&dev->res->log);
}

static bool drbd_requests_settled(struct drbd_device *dev)
{
	guard(spinlock_irq)(&dev->res->st.lock);
	return !dev->requests || drbd_requests_frozen(dev);
}

/* The backing device is released only after the disk has become Diskless. */
static bool drbd_disk_is_releasing(struct drbd_device *dev)
{
	guard(spinlock_irq)(&dev->res->st.lock);
	return drbd_req_disk(dev) == DRBD_D_DISKLESS &&
	       (dev->backing || dev->releasing);
}

/*
 * Mark a diskless device as unregistered, once its requests have ended. That
 * cannot be undone, so refuse if requests are suspended: waiting for them would
 * block resume-io, which needs res->admin.
 */
static int drbd_begin_delete_device(struct drbd_cmd *cmd,
				    struct drbd_device *dev)
{
	struct drbd_resource *res = dev->res;
	int rv = DRBD_NO_ERROR;

	if (wait_event_interruptible(res->st.wait,
				     !drbd_disk_is_releasing(dev)))
		return DRBD_ERR_INTR;
	scoped_guard(spinlock_irq, &res->st.lock) {
		if (drbd_req_disk(dev) != DRBD_D_DISKLESS || dev->backing)
			return DRBD_ERR_MINOR_CONFIGURED;
		/* 8.4 wants the volume demoted, which needs it closed. */
		if (drbd_resource_is_84(res) && dev->openers &&
		    res->st.s.old.role == DRBD_ROLE_PRIMARY) {
			drbd_cmd_text(cmd, "volume %d is open", dev->volume);
			return DRBD_ERR_MINOR_CONFIGURED;
		}
		drbd_device_suspend(dev);
		drbd_peer_writes_forget(dev);
	}
	if (wait_event_interruptible(res->st.wait, drbd_requests_settled(dev)))
		rv = DRBD_ERR_INTR;
	/* Let a concurrent close finish with the state before we remove it. */
	guard(mutex)(&res->open);
	guard(spinlock_irq)(&res->st.lock);
	if (rv == DRBD_NO_ERROR && drbd_requests_frozen(dev)) {
		drbd_cmd_text(cmd, "volume %d has suspended requests",
			      dev->volume);
		rv = DRBD_SS_DEVICE_IN_USE;
	}
	dev->unregistered = rv == DRBD_NO_ERROR;
	dev->suspended--;
	/* Fail suspended bios: no state change will resume them. */
	dev->io.valid = false;
	drbd_req_kick_waiting(dev);
	return rv;
}

static int delete_device(struct drbd_cmd *cmd, struct drbd_device *dev)
{
	struct drbd_resource *res = dev->res;
	struct drbd_local_change own = {
		.modify = drbd_modify_repl_off, .arg = dev,
		.cause = drbd_cmd_cause(res, "del-minor"),
	};
	int rv = drbd_begin_delete_device(cmd, dev);

	if (rv != DRBD_NO_ERROR)
		return rv;
	if (test_and_clear_bit(0, &dev->frozen))
		bdev_thaw(dev->disk->part0);
	down(&res->change);
	/* Too late to back out, so ignore the signal from drbd_cmd_run(). */
	while (drbd_change_cluster(res, &own) == DRBD_SS_INTERRUPTED &&
	       current->flags & PF_KTHREAD) {
		flush_signals(current);
		own.no_retry = true;	/* a peer may never vote */
	}
	up(&res->change);
	drbd_states_flush(&res->st);
	drbd_device_stop(dev);
	guard(mutex)(&res->conf);
	drbd_notify_object(res, dev, NULL, DRBD_EVENT_DESTROY);
	drbd_device_unregister(dev);
	/* I/O may have been suspended for this volume alone. */
	if (!xa_empty(&res->devices))
		drbd_states_recalc(&res->st, own.cause);
	return DRBD_NO_ERROR;
}

static int drbd_adm_del_minor(struct drbd_cmd *cmd)
{
	CLASS(drbd_admin, admin)(cmd, cmd->device->res);

	return admin.err ?: delete_device(cmd, cmd->device);
}

static int do_detach(struct drbd_cmd *cmd, struct drbd_resource *res,
		     const struct drbd_detach_parms *parms)
{
	int rv;

	CLASS(drbd_admin, admin)(cmd, res);
	if (admin.err)
		return admin.err;
	rv = drbd_detach(cmd->device, parms, cmd);
	if (rv == DRBD_SS_NO_UP_TO_DATE_DISK)
		drbd_openers_report(res, cmd);
	return rv;
}

static int drbd_adm_detach(struct drbd_cmd *cmd,
			   const struct drbd_detach_parms *parms)
{
	struct drbd_device *dev = cmd->device;
	struct drbd_resource *res = dev->res;
	bool skip_lock;
	int rv;

	/* The holder of res->admin may wait for this very backing device. */
	spin_lock_irq(&res->st.lock);
	if (parms->force && dev->attaching)
		drbd_backing_abort(dev->attaching);
	else if (parms->force && dev->backing)	/* may still be Attaching */
		drbd_backing_abort(dev->backing);
	skip_lock = parms->force && drbd_req_disk(dev) > DRBD_D_ATTACHING;
	if (skip_lock)
		dev->requests++;	/* delays drbd_device_stop() */
	spin_unlock_irq(&res->st.lock);
	if (!skip_lock)
		return do_detach(cmd, res, parms);
	rv = drbd_detach(dev, parms, cmd);
	spin_lock_irq(&res->st.lock);
	drbd_device_request_done(dev);
	spin_unlock_irq(&res->st.lock);
	return rv;
}

/* Waits for the disk, so must hold no lock that other resources need. */
static int prepare_disk_options(struct drbd_cmd *cmd, struct drbd_device *dev,
				const struct drbd_disk_conf *conf)
{
	bool bitmap = dev->disk_conf.bitmap;
	int rv, err = 0;

	if (bitmap && !conf->bitmap)
		return drbd_cmd_invalid(cmd, "Online freeing of the bitmap not supported");
	rv = drbd_disk_conf_supported(cmd, conf);
	if (rv != DRBD_NO_ERROR)
		return rv;
	rv = drbd_resync_after_begin(dev, conf->resync_after);
	if (rv != DRBD_NO_ERROR) {
		drbd_cmd_text(cmd,
			      "resync-after: minor %d cannot be waited for",
			      conf->resync_after);
		return rv;
	}
	drbd_resync_after_end();
	if (conf->al_extents != dev->disk_conf.al_extents)
		err = drbd_actlog_resize(dev, conf->al_extents);
	if (!err && bitmap && conf->al_updates != dev->disk_conf.al_updates)
		err = drbd_actlog_set_updates(dev, conf->al_updates);
	if (!err)
		return DRBD_NO_ERROR;
	if (err == -EIO)
		return DRBD_ERR_IO_MD_DISK;
	drbd_cmd_text(cmd, "Try again without changing current al-extents setting");
	return DRBD_ERR_NOMEM;
}

/*
 * If resync-after has become invalid since it was checked, the other options
 * still apply: the activity log follows them already.
 */
static int commit_disk_options(struct drbd_device *dev,
			       struct drbd_disk_conf *conf,
			       const struct drbd_option_change *change)
{
	int rv;

	guard(mutex)(&dev->res->conf);
	rv = drbd_resync_after_begin(dev, conf->resync_after);
	spin_lock_irq(&dev->res->st.lock);
	/* A peer may have changed the size meanwhile. */
	*conf = dev->disk_conf;
	drbd_options_change(&drbd_disk_options, conf, change);
	if (rv != DRBD_NO_ERROR)
		conf->resync_after = dev->disk_conf.resync_after;
	conf->bitmap = dev->disk_conf.bitmap;
	dev->disk_conf = *conf;
	spin_unlock_irq(&dev->res->st.lock);
	if (rv == DRBD_NO_ERROR)
		drbd_resync_after_end();
	dev->backing->flush_data = drbd_disk_flushes(conf);
	dev->backing->timeout = conf->disk_timeout * HZ / 10;
	drbd_disk_timeout_start(dev);
	return rv;
}

static int change_disk_options(struct drbd_cmd *cmd, struct drbd_device *dev,
			       const struct drbd_option_change *change)
{
	struct drbd_disk_conf *conf __free(kfree) =
		kmalloc_obj(*conf, GFP_NOIO);
	bool add_bitmap;
	int rv, err;

	if (!conf)
		return DRBD_ERR_NOMEM;
	spin_lock_irq(&dev->res->st.lock);
	*conf = dev->disk_conf;
	spin_unlock_irq(&dev->res->st.lock);
	drbd_options_change(&drbd_disk_options, conf, change);
	add_bitmap = conf->bitmap && !dev->disk_conf.bitmap;
	rv = prepare_disk_options(cmd, dev, conf);
	if (rv == DRBD_NO_ERROR)
		rv = commit_disk_options(dev, conf, change);
	if (rv != DRBD_NO_ERROR || !add_bitmap)
		return rv;
	err = drbd_bitmap_enable(dev);
	if (!err)
		return DRBD_NO_ERROR;
	drbd_cmd_text(cmd, "Failed to allocate bitmap: %pe", ERR_PTR(err));
	return err == -ENOMEM ? DRBD_ERR_NOMEM : DRBD_ERR_IO_MD_DISK;
}

static int drbd_adm_disk_opts(struct drbd_cmd *cmd,
			      const struct drbd_option_change *change)
{
	struct drbd_device *dev = cmd->device;
	struct drbd_resource *res = dev->res;
	int rv;

	CLASS(drbd_admin, admin)(cmd, res);
	if (admin.err)
		return admin.err;
	if (!drbd_get_ldev(dev))
		return DRBD_ERR_NO_DISK;
	rv = change_disk_options(cmd, dev, change);
	if (drbd_md_set_flushes(dev, dev->disk_conf.md_flushes))
		rv = DRBD_ERR_IO_MD_DISK;
	drbd_write_order_update(res);
	drbd_put_ldev(dev);
	if (rv != DRBD_NO_ERROR)
		return rv;
	drbd_update_limits(dev);
	/* resync-after may have changed: first pause, then resume resyncs. */
	drbd_resync_after_update(true);
	drbd_resync_after_update(false);
	return rv;
}

static int drbd_outdate_change(struct drbd_cmd *cmd)
{
	struct drbd_device *dev = cmd->device;
	struct drbd_resource *res = dev->res;
	struct drbd_change chg;
	enum drbd_rv rv;
	unsigned int c;
	bool was_outdated;
	int d;

	CLASS(drbd_admin, admin)(cmd, res);
	if (admin.err)
		return admin.err;
	if (!drbd_close_half_open(res))
		return DRBD_ERR_INTR;
	drbd_change_begin(&chg, &res->st, 0);
	chg.cause = "outdate";
	chg.verbose = true;
	d = drbd_states_dev(&res->st, dev->volume);
	if (d < 0) {
		drbd_change_cancel(&chg);
		return DRBD_ERR_MINOR_INVALID;
	}
	/* It would end the attach without a look at metadata or peers. */
	if (res->st.s.dev[d].old.disk == DRBD_D_ATTACHING ||
	    res->st.s.dev[d].old.disk == DRBD_D_NEGOTIATING) {
		drbd_change_cancel(&chg);
		return DRBD_SS_IN_TRANSIENT_STATE;
	}
	res->st.s.dev[d].new.disk = DRBD_D_OUTDATED;
	/* A peer that has just become stable must not undo this. */
	for (c = 0; c < res->st.s.nconn; c++)
		drbd_state_pd(&res->st.s, d, c)->old.got_stable = false;
	was_outdated = dev->outdated;
	dev->outdated = true;
	rv = drbd_cmd_change_end(cmd, &chg);
	/* Undo the mark, unless a fence-peer handler sees this as success. */
	if (rv < DRBD_SS_SUCCESS && rv != DRBD_SS_LOWER_THAN_OUTDATED &&
	    !was_outdated)
		WRITE_ONCE(dev->outdated, false);
	drbd_states_recalc(&res->st, "outdate"); /* for DRBD_MDF_FENCED */
	return rv;
}

/* A disk that has failed meanwhile may not have stored a successful change. */
static int drbd_check_stored(struct drbd_device *dev, int rv)
{
	guard(spinlock_irq)(&dev->res->st.lock);
	if (rv >= DRBD_SS_SUCCESS && rv < DRBD_NO_ERROR &&
	    drbd_req_disk(dev) <= DRBD_D_FAILED)
		return DRBD_ERR_IO_MD_DISK;
	return rv;
}

static int drbd_adm_outdate(struct drbd_cmd *cmd)
{
	int rv = drbd_outdate_change(cmd);

	/*
	 * A fence-peer handler relies on the state surviving a crash. Other
	 * commands need not wait for the disk, so res->admin is not held.
	 */
	drbd_md_sync(cmd->device);
	return drbd_check_stored(cmd->device, rv);
}

static int drbd_adm_resize(struct drbd_cmd *cmd,
			   const struct drbd_resize_parms *parms)
{
	CLASS(drbd_admin, admin)(cmd, cmd->device->res);

	return admin.err ?: drbd_resize(cmd, parms);
}

static int drbd_adm_invalidate(struct drbd_cmd *cmd,
			       const struct drbd_invalidate_parms *parms)
{
	CLASS(drbd_admin, admin)(cmd, cmd->device->res);

	return admin.err ?:
	       drbd_check_stored(cmd->device, drbd_invalidate(cmd, parms));
}

static int drbd_adm_new_current_uuid(struct drbd_cmd *cmd,
				     const struct drbd_new_uuid_parms *parms)
{
	CLASS(drbd_admin, admin)(cmd, cmd->device->res);

	return admin.err ?: drbd_force_new_current_uuid(cmd, parms);
}

static int drbd_adm_invalidate_peer(struct drbd_cmd *cmd, bool reset_bitmap)
{
	CLASS(drbd_admin, admin)(cmd, cmd->peer_device->dev->res);

	return admin.err ?:
	       drbd_check_stored(cmd->peer_device->dev,
				 drbd_invalidate_peer(cmd, reset_bitmap));
}

static int drbd_adm_start_verify(struct drbd_cmd *cmd,
				 const struct drbd_verify_parms *parms)
{
	CLASS(drbd_admin, admin)(cmd, cmd->peer_device->dev->res);

	return admin.err ?: drbd_start_verify(cmd, parms);
}

static bool drbd_conn_name_in_use(struct drbd_resource *res, const char *name)
{
	struct drbd_connection *conn;
	unsigned long i;

	xa_for_each(&res->connections, i, conn) {
		if (!strcmp(conn->conf.name, name))
			return true;
	}
	return false;
}

static int drbd_adm_new_connection(struct drbd_cmd *cmd,
				   const struct drbd_net_conf *conf)
{
	struct drbd_resource *res = cmd->resource;
	const struct drbd_net_conf_context link = {};
	struct drbd_connection *conn;
	struct drbd_device *dev;
	bool no_bitmap = false, has_84 = false;
	int rv;

	CLASS(drbd_admin, admin)(cmd, res);
	if (admin.err)
		return admin.err;
	/* It may have been created since cmd->connection was looked up. */
	if (xa_load(&res->connections, cmd->peer_node_id))
		return drbd_cmd_invalid(cmd, "Connection for peer node id %u already exists",
					cmd->peer_node_id);
	rv = drbd_compat84_new_peer(cmd, res);
	if (rv != DRBD_NO_ERROR)
		return rv;
	if (cmd->peer_node_id >= DRBD_NODES ||
	    cmd->peer_node_id == res->node_id)
		return drbd_cmd_invalid(cmd, "peer node id out of range, or my own");
	rv = drbd_adm_check_name(cmd, conf->name, false);
	if (rv == DRBD_NO_ERROR)
		rv = drbd_crypto_check_conf(cmd, conf);
	if (rv != DRBD_NO_ERROR)
		return rv;
	drbd_for_each_device(res, dev)
		no_bitmap |= READ_ONCE(dev->backing) && !dev->disk_conf.bitmap;
	if (no_bitmap)
		return drbd_cmd_invalid(cmd,
					"Cannot add a peer while having a disk without an allocated bitmap");
	if (drbd_conn_name_in_use(res, conf->name)) {
		drbd_cmd_text(cmd, "name already exists");
		return DRBD_ERR_ALREADY_EXISTS;
	}
	rv = drbd_net_conf_check(conf, NULL, &link);
	if (rv != DRBD_NO_ERROR)
		return rv;
	mutex_lock(&res->conf);
	drbd_for_each_connection(res, conn)
		has_84 |= drbd_conn_is_84(conn) && READ_ONCE(conn->out.up);
	if (has_84) {
		mutex_unlock(&res->conf);
		return drbd_cmd_invalid(cmd,
					"Cannot add a peer while connected to a DRBD 8.4 peer");
	}
	conn = drbd_connection_create(res, cmd->peer_node_id, conf);
	if (!IS_ERR(conn)) {
		drbd_cpus_apply(res, conn->out.sender->task);
		drbd_notify_object(res, NULL, conn, DRBD_EVENT_CREATE);
	}
	mutex_unlock(&res->conf);
	if (!IS_ERR(conn))
		return DRBD_NO_ERROR;
	if (PTR_ERR(conn) == -ENOMEM)
		return DRBD_ERR_NOMEM;
	drbd_cmd_text(cmd, "transport \"%s\": %pe",
		      drbd_transport_class_name(conf->transport_name), conn);
	return DRBD_ERR_CREATE_TRANSPORT;
}

static int drbd_cmd_check_netns(struct drbd_cmd *cmd)
{
	if (cmd->connection->net && cmd->connection->net != cmd->net)
		return drbd_cmd_invalid(cmd,
					"connection assigned to a different network namespace");
	return 0;
}

static int drbd_adm_disconnect(struct drbd_cmd *cmd, bool force)
{
	struct drbd_connection *conn = cmd->connection;

	/* The holder of res->admin may wait for this very peer. */
	if (force)
		return drbd_cmd_check_netns(cmd) ?:
		       drbd_conn_disconnect(conn, true, "disconnect", cmd);

	CLASS(drbd_admin, admin)(cmd, cmd->resource);
	return admin.err ?: drbd_cmd_check_netns(cmd) ?:
	       drbd_conn_disconnect(conn, false, "disconnect", cmd);
}

static int delete_connection(struct drbd_connection *conn, bool force,
			     struct drbd_cmd *cmd)
{
	struct drbd_resource *res = conn->res;
	struct drbd_path *path;
	int rv;

	rv = drbd_conn_disconnect(conn, force, drbd_cmd_cause(res, "del-peer"),
				  cmd);
	if (rv < DRBD_SS_SUCCESS)
		return rv;
	/* The teardown can wait for a helper, or for a hung disk. */
	if (wait_event_interruptible(res->st.wait,
				     drbd_conn_cstate(conn) == DRBD_C_STANDALONE))
		return DRBD_SS_INTERRUPTED;
	/* The state worker may be about to start a receiver. */
	drbd_states_flush(&res->st);
	drbd_receiver_stop(conn);
	drbd_req_release_peer(conn);
	drbd_reconcile_peer_deleted(conn);
	drbd_states_flush(&res->st);
	mutex_lock(&res->conf);
	list_for_each_entry(path, &conn->transport->paths, list)
		drbd_notify_path_action(conn, path, DRBD_EVENT_DESTROY);
	drbd_notify_object(res, NULL, conn, DRBD_EVENT_DESTROY);
	drbd_connection_unregister(conn);
	mutex_unlock(&res->conf);
	/* A peer that never connected no longer counts as a voter. */
	if (!res->going_down)
		drbd_states_recalc(&res->st, "del-peer");
	/* Other resyncs may have waited for a paused one with this peer. */
	drbd_resync_after_update(false);
	return DRBD_NO_ERROR;
}

static int drbd_adm_del_peer(struct drbd_cmd *cmd, bool force)
{
	CLASS(drbd_admin, admin)(cmd, cmd->resource);

	return admin.err ?: drbd_cmd_check_netns(cmd) ?:
	       delete_connection(cmd->connection, force, cmd);
}

static int drbd_adm_connect_peer(struct drbd_cmd *cmd,
				 const struct drbd_connect_parms *parms)
{
	struct drbd_resource *res = cmd->resource;
	struct drbd_connection *conn = cmd->connection;
	struct drbd_peer_device *pd;
	struct drbd_change chg;
	unsigned long i;
	int c;

	/* "disconnect" may return before the teardown has ended. */
	wait_event_interruptible_timeout(res->st.wait,
					 drbd_conn_cstate(conn) != DRBD_C_DISCONNECTING,
					 READ_ONCE(conn->conf.timeout) * HZ / 10);
	CLASS(drbd_admin, admin)(cmd, res);
	if (admin.err)
		return admin.err;
	if (drbd_conn_cstate(conn) != DRBD_C_STANDALONE)
		return DRBD_ERR_NET_CONFIGURED;
	if (list_empty(&conn->transport->paths))
		return drbd_cmd_invalid(cmd, "connection endpoint(s) missing");
	if (drbd_cmd_check_netns(cmd))
		return DRBD_ERR_INVALID_REQUEST;
	drbd_for_each_peer_device(conn, pd) {
		if (pd->conf.bitmap &&
		    drbd_volume_assign_slot(pd->dev, conn->node_id)) {
			drbd_cmd_text(cmd,
				      "Not enough free bitmap slots: volume %d has none for node id %d",
				      pd->dev->volume, conn->node_id);
			drbd_peer_device_put(pd);
			return DRBD_ERR_INVALID_REQUEST;
		}
	}
	drbd_states_flush(&res->st);
	/* Hard: a new peer counts as a voter, which may cost us quorum. */
	drbd_change_begin(&chg, &res->st, DRBD_CHG_HARD);
	chg.cause = "connect";
	if (parms->discard_my_data && res->st.s.old.role == DRBD_ROLE_PRIMARY) {
		drbd_change_cancel(&chg);
		return DRBD_ERR_DISCARD_IMPOSSIBLE;
	}
	assign_bit(DRBD_CONN_DISCARD_MY_DATA, &conn->flags,
		   parms->discard_my_data);
	xa_for_each(&conn->peer_devices, i, pd) {
		pd->dev->discarded_for &= ~drbd_node_mask(conn->node_id);
		pd->discard_uuid = drbd_req_disk(pd->dev) >= DRBD_D_NEGOTIATING ?
				   pd->dev->uuids.current_uuid : 0;
	}
	assign_bit(DRBD_CONN_TENTATIVE, &conn->flags, parms->tentative);
	c = drbd_states_conn(&res->st, conn->node_id);
	if (c >= 0)
		drbd_state_set_cstate(&res->st.s, c, DRBD_C_UNCONNECTED);
	return drbd_cmd_change_end(cmd, &chg);
}

static int drbd_adm_net_options(struct drbd_cmd *cmd,
				const struct drbd_option_change *change)
{
	struct drbd_resource *res = cmd->resource;
	const struct drbd_net_conf *given = change->values;
	int rv;

	CLASS(drbd_admin, admin)(cmd, res);
	if (admin.err)
		return admin.err;
	if (given->name[0] && strcmp(given->name, cmd->connection->conf.name)) {
		rv = drbd_adm_check_name(cmd, given->name, false);
		if (rv != DRBD_NO_ERROR)
			return rv;
		if (drbd_conn_name_in_use(res, given->name)) {
			drbd_cmd_text(cmd, "name already exists");
			return DRBD_ERR_ALREADY_EXISTS;
		}
	}
	return drbd_net_options_set(cmd, change);
}

static int drbd_adm_set_fencing_84(struct drbd_cmd *cmd, u32 policy)
{
	CLASS(drbd_admin, admin)(cmd, cmd->device->res);

	return admin.err ?: drbd_compat84_set_fencing(cmd, policy);
}

static int drbd_adm_forget_peer(struct drbd_cmd *cmd, u32 peer_node_id)
{
	struct drbd_resource *res = cmd->resource;
	struct drbd_device *dev;
	int err = 0;

	CLASS(drbd_admin, admin)(cmd, res);
	if (admin.err)
		return admin.err;
	if (peer_node_id >= DRBD_NODES)
		return DRBD_ERR_INVALID_PEER_NODE_ID;
	if (xa_load(&res->connections, peer_node_id))
		return DRBD_ERR_NET_CONFIGURED;
	drbd_for_each_device(res, dev)
		err = err ?: drbd_volume_forget_peer(dev, peer_node_id, 0);
	if (err == -EINVAL)
		return DRBD_ERR_INVALID_PEER_NODE_ID;
	drbd_peer_forgotten(res);
	return err ? DRBD_ERR_IO_MD_DISK : DRBD_NO_ERROR;
}

static int drbd_adm_new_path(struct drbd_cmd *cmd,
			     const struct drbd_path_addrs *path)
{
	CLASS(drbd_admin, admin)(cmd, cmd->resource);

	return admin.err ?: drbd_path_add(cmd, cmd->connection, path);
}

static int drbd_adm_del_path(struct drbd_cmd *cmd,
			     const struct drbd_path_addrs *ends)
{
	struct drbd_connection *conn = cmd->connection;
	struct drbd_path *path;
	unsigned int count;
	int rv = DRBD_NO_ERROR;

	CLASS(drbd_admin, admin)(cmd, conn->res);
	if (admin.err)
		return admin.err;
	if (drbd_cmd_check_netns(cmd))
		return DRBD_ERR_INVALID_REQUEST;
	/* Events of earlier state changes still name the path. */
	drbd_states_flush(&conn->res->st);
	path = drbd_path_find(conn, ends, &count);
	if (count == 1 && drbd_conn_cstate(conn) >= DRBD_C_CONNECTING)
		rv = drbd_cmd_invalid(cmd, "Can not delete last path, use disconnect first!");
	else if (!path)
		rv = drbd_cmd_invalid(cmd, "no such path");
	else if (drbd_transport_remove_path(conn->transport, path))
		rv = drbd_cmd_invalid(cmd, "del_path on transport failed");
	else
		drbd_notify_path_action(conn, path, DRBD_EVENT_DESTROY);
	if (path)
		drbd_path_put(path);
	if (rv == DRBD_NO_ERROR && count == 1)
		conn->net = NULL;
	return rv;
}

/* Allocate or free the peer's bitmap slot. */
static int drbd_change_bitmap_slot(struct drbd_cmd *cmd,
				   struct drbd_peer_device *pd, bool bitmap)
{
	struct drbd_states *st = &pd->dev->res->st;
	struct drbd_state_pd *sp;
	bool disks;
	int d, err;

	spin_lock_irq(&st->lock);
	sp = drbd_states_pd(st, pd->conn->node_id, pd->dev->volume);
	d = drbd_states_dev(st, pd->dev->volume);
	disks = sp && st->s.dev[d].old.disk > DRBD_D_DISKLESS &&
		sp->old.repl >= DRBD_R_ESTABLISHED &&
		sp->old.disk > DRBD_D_DISKLESS;
	if (bitmap || !disks)
		pd->conf.bitmap = bitmap;
	spin_unlock_irq(&st->lock);
	if (!bitmap && disks)
		return drbd_cmd_invalid(cmd, "Can not drop the bitmap when both sides have a disk");
	if (bitmap)
		err = drbd_volume_assign_slot(pd->dev, pd->conn->node_id);
	else
		err = drbd_volume_forget_peer(pd->dev, pd->conn->node_id,
					      DRBD_MDF_NODE_EXISTS);
	if (!err)
		return DRBD_NO_ERROR;
	spin_lock_irq(&st->lock);
	pd->conf.bitmap = !bitmap;
	spin_unlock_irq(&st->lock);
	if (!bitmap)
		return DRBD_ERR_IO_MD_DISK;
	return drbd_cmd_invalid(cmd, "No bitmap slot available in meta-data");
}

static int drbd_adm_peer_device_options(struct drbd_cmd *cmd,
					const struct drbd_option_change *change)
{
	struct drbd_peer_device *pd = cmd->peer_device;
	struct drbd_resource *res = pd->dev->res;
	struct drbd_peer_device_conf conf;
	struct drbd_change chg;
	bool bitmap;
	int rv;

	CLASS(drbd_admin, admin)(cmd, res);
	if (admin.err)
		return admin.err;
	conf = pd->conf;
	drbd_options_change(&drbd_peer_device_options, &conf, change);
	bitmap = conf.bitmap != pd->conf.bitmap;
	/* This waits for the disk, so not under res->conf, which dumps need. */
	if (bitmap) {
		rv = drbd_change_bitmap_slot(cmd, pd, conf.bitmap);
		if (rv != DRBD_NO_ERROR)
			return rv;
	}
	mutex_lock(&res->conf);
	drbd_change_begin(&chg, &res->st,
			  DRBD_CHG_HARD | DRBD_CHG_FORCE_RECALC);
	chg.cause = "peer-device-options";
	/* An 8.4 peer may have changed the rates meanwhile. */
	conf = pd->conf;
	drbd_options_change(&drbd_peer_device_options, &conf, change);
	pd->conf = conf;
	drbd_change_end(&chg);
	mutex_unlock(&res->conf);
	if (bitmap)
		drbd_notify_peer_device(pd);
	if (drbd_resource_is_84(res) &&
	    drbd_conn_cstate(pd->conn) == DRBD_C_CONNECTED)
		drbd_send_sync_param(pd);
	return DRBD_NO_ERROR;
}

static int drbd_adm_pause_sync(struct drbd_cmd *cmd)
{
	CLASS(drbd_admin, admin)(cmd, cmd->peer_device->dev->res);

	return admin.err ?: drbd_pause_sync(cmd, true);
}

static int drbd_adm_resume_sync(struct drbd_cmd *cmd)
{
	CLASS(drbd_admin, admin)(cmd, cmd->peer_device->dev->res);

	return admin.err ?: drbd_pause_sync(cmd, false);
}

static int drbd_adm_timeout_type(struct drbd_cmd *cmd, u32 *type)
{
	struct drbd_peer_device *pd = cmd->peer_device;
	struct drbd_states *st = &pd->dev->res->st;
	struct drbd_state_pd *sp;

	spin_lock_irq(&st->lock);
	sp = drbd_states_pd(st, pd->conn->node_id, pd->dev->volume);
	*type = pd->degraded ? DRBD_TIMEOUT_DEGRADED : DRBD_TIMEOUT_DEFAULT;
	if (sp && sp->old.disk == DRBD_D_OUTDATED)
		*type = DRBD_TIMEOUT_PEER_OUTDATED;
	spin_unlock_irq(&st->lock);
	return DRBD_NO_ERROR;
}

/* A volume that is open for reading and would lose its good data, or -1 */
static int drbd_find_dependent_reader(struct drbd_resource *res)
{
	const struct drbd_state_vector *s = &res->st.s;
	struct drbd_device *dev;
	unsigned int d;

	guard(spinlock_irq)(&res->st.lock);
	for (d = 0; d < s->ndev; d++) {
		dev = xa_load(&res->devices, s->dev[d].volume);
		if (dev && dev->openers && !dev->writable &&
		    drbd_state_has_good_data(s, d, DRBD_OLD))
			return dev->volume;
	}
	return -1;
}

static int drbd_resource_down(struct drbd_cmd *cmd, struct drbd_resource *res)
{
	const struct drbd_detach_parms parms = {};
	struct drbd_connection *conn;
	struct drbd_device *dev;
	int rv, volume;

	/*
	 * Wait for an open that began before going_down was set. Its promotion
	 * could otherwise succeed halfway, and leave a Primary without peers.
	 */
	if (mutex_lock_interruptible(&res->open))
		return DRBD_ERR_INTR;
	mutex_unlock(&res->open);
	rv = drbd_set_role(res, false, false, cmd);
	if (rv < DRBD_SS_SUCCESS) {
		drbd_cmd_text(cmd, "failed to demote");
		if (rv == DRBD_SS_DEVICE_IN_USE ||
		    rv == DRBD_SS_NO_UP_TO_DATE_DISK)
			drbd_openers_report(res, cmd);
		return rv;
	}
	res->explicit_primary = false;
	/*
	 * The reader is most likely a probe that a udev rule has started.
	 * going_down keeps out new ones.
	 */
	wait_event_interruptible_timeout(res->st.wait,
					 drbd_find_dependent_reader(res) < 0, HZ);
	volume = drbd_find_dependent_reader(res);
	if (volume >= 0) {
		drbd_err(res, "State change failed: %s (%d)\n",
			 drbd_rv_text(DRBD_SS_NO_UP_TO_DATE_DISK),
			 DRBD_SS_NO_UP_TO_DATE_DISK);
		drbd_cmd_text(cmd,
			      "failed to detach: volume %d is open for reading",
			      volume);
		drbd_openers_report(res, cmd);
		return DRBD_SS_NO_UP_TO_DATE_DISK;
	}
	rv = drbd_down_disconnect_all(cmd, res);
	if (rv != DRBD_NO_ERROR)
		return rv;
	drbd_for_each_connection(res, conn) {
		rv = delete_connection(conn, false, cmd);
		if (rv != DRBD_NO_ERROR) {
			drbd_connection_put(conn);
			return rv;
		}
	}
	drbd_for_each_device(res, dev) {
		rv = drbd_detach(dev, &parms, cmd);
		if (!drbd_cmd_succeeded(rv)) {
			drbd_cmd_text(cmd, "failed to detach");
			drbd_device_put(dev);
			return rv;
		}
		rv = delete_device(cmd, dev);
		if (rv != DRBD_NO_ERROR) {
			drbd_cmd_text(cmd, "failed to delete volume");
			drbd_device_put(dev);
			return rv;
		}
	}
	return unlink_resource(res);
}

static int drbd_adm_down(struct drbd_cmd *cmd)
{
	struct drbd_resource *res = cmd->resource;
	int rv;

	CLASS(drbd_admin, admin)(cmd, res);
	if (admin.err)
		return admin.err == DRBD_ERR_RES_NOT_KNOWN ? DRBD_NO_ERROR :
							     admin.err;
	spin_lock_irq(&res->st.lock);
	res->going_down = true;
	spin_unlock_irq(&res->st.lock);
	rv = drbd_resource_down(cmd, res);
	spin_lock_irq(&res->st.lock);
	res->going_down = false;
	spin_unlock_irq(&res->st.lock);
	return rv;
}

static u32 drbd_adm_resource_node_id(struct drbd_resource *res)
{
	/* See drbd_compat84_new_peer(). */
	if (drbd_resource_is_84(res) && xa_empty(&res->connections))
		return DRBD_UNSET;
	return res->node_id;
}

static struct drbd_device *drbd_adm_device_get(u32 minor)
{
	struct drbd_device *dev = drbd_minor_find(minor);

	if (dev && dev->unregistered) {
		drbd_device_put(dev);
		return NULL;
	}
	return dev;
}

static struct drbd_resource *drbd_adm_device_resource(struct drbd_device *dev)
{
	return dev->res;
}

static u32 drbd_adm_device_volume(struct drbd_device *dev)
{
	return dev->volume;
}

static struct drbd_device *drbd_adm_peer_device_device(struct drbd_peer_device *pd)
{
	return pd->dev;
}

static const struct drbd_commands drbd_adm_commands = {
	.resource_get = drbd_resource_find,
	.resource_put = drbd_resource_put,
	.resource_node_id = drbd_adm_resource_node_id,
	.device_get = drbd_adm_device_get,
	.device_put = drbd_device_put,
	.device_resource = drbd_adm_device_resource,
	.device_volume = drbd_adm_device_volume,
	.connection_get = drbd_connection_find,
	.connection_put = drbd_connection_put,
	.peer_device_get = drbd_peer_device_find,
	.peer_device_put = drbd_peer_device_put,
	.peer_device_device = drbd_adm_peer_device_device,
	.new_resource = drbd_adm_new_resource,
	.del_resource = drbd_adm_del_resource,
	.resource_options = drbd_adm_resource_options,
	.rename_resource = drbd_adm_rename,
	.down = drbd_adm_down,
	.primary = drbd_adm_primary,
	.secondary = drbd_adm_secondary,
	.suspend_io = drbd_adm_suspend_io,
	.resume_io = drbd_adm_resume_io,
	.new_minor = drbd_adm_new_device,
	.del_minor = drbd_adm_del_minor,
	.attach = drbd_attach,
	.detach = drbd_adm_detach,
	.disk_options = drbd_adm_disk_opts,
	.resize = drbd_adm_resize,
	.outdate = drbd_adm_outdate,
	.invalidate = drbd_adm_invalidate,
	.new_current_uuid = drbd_adm_new_current_uuid,
	.new_peer = drbd_adm_new_connection,
	.del_peer = drbd_adm_del_peer,
	.connect = drbd_adm_connect_peer,
	.disconnect = drbd_adm_disconnect,
	.net_options = drbd_adm_net_options,
	.forget_peer = drbd_adm_forget_peer,
	.new_path = drbd_adm_new_path,
	.del_path = drbd_adm_del_path,
	.peer_device_options = drbd_adm_peer_device_options,
	.invalidate_peer = drbd_adm_invalidate_peer,
	.pause_sync = drbd_adm_pause_sync,
	.resume_sync = drbd_adm_resume_sync,
	.start_verify = drbd_adm_start_verify,
	.set_fencing_84 = drbd_adm_set_fencing_84,
	.timeout_type = drbd_adm_timeout_type,
	.resource_next = drbd_resource_next,
	.resource_dump = drbd_dump_resource,
	.device_dump = drbd_dump_device,
	.connection_dump = drbd_dump_connection,
	.peer_device_dump = drbd_dump_peer_device,
	.dump_84 = drbd_compat84_dump,
	.snapshots = drbd_snapshot_all_resources,
};

const struct drbd_commands *drbd_nl_commands(void)
{
	KUNIT_STATIC_STUB_REDIRECT(drbd_nl_commands);
	return &drbd_adm_commands;
}
