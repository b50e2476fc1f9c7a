// SPDX-License-Identifier: GPL-2.0-only
/*
 * Admin commands
 *
 * The order of the checks is part of the ABI, as tools rely on which error they
 * get. Objects may be deleted while a command waits for its lock, so each
 * command checks for that first.
 */

#include <linux/delay.h>
#include <linux/moduleparam.h>
#include <linux/slab.h>
#include <net/net_namespace.h>

#include "../core/names.h"
#include "../core/promote.h"
#include "../core/state_predicates.h"
#include "commands.h"
#include "compat84.h"
#include "cpus.h"
#include "incoming.h"
#include "net_options.h"
#include "notify.h"
#include "openers.h"
#include "packets.h"
#include "receiver.h"
#include "request.h"
#include "resize.h"
#include "volume.h"

static bool strict_names = true;
module_param(strict_names, bool, 0644);
MODULE_PARM_DESC(strict_names, "Names have only letters, digits, and + . _ -");

#define TEXT_NAMESPACE "connection assigned to a different network namespace"

static int check_name(struct drbd_cmd *cmd, const char *name, bool is_84)
{
	const char *text = NULL;
	int rv = drbd_name_check(name, READ_ONCE(strict_names) && !is_84, &text);

	if (rv != DRBD_NO_ERROR && text)
		drbd_cmd_text(cmd, "%s", text);
	return rv;
}

static int refuse(struct drbd_cmd *cmd, const char *text)
{
	drbd_cmd_text(cmd, "%s", text);
	return DRBD_ERR_INVALID_REQUEST;
}

static void reason(struct drbd_cmd *cmd, const struct drbd_state_reason *why)
{
	if (why->text[0])
		drbd_cmd_text(cmd, "%s", why->text);
}

static enum drbd_cstate cstate_of(struct drbd_connection *conn)
{
	struct drbd_states *st = &conn->res->st;
	enum drbd_cstate cstate = DRBD_C_STANDALONE;
	int c;

	spin_lock_irq(&st->lock);
	c = drbd_states_conn(st, conn->node_id);
	if (c >= 0)
		cstate = st->s.conn[c].old.cstate;
	spin_unlock_irq(&st->lock);
	return cstate;
}

/* The objects were looked up before res->admin was taken; recheck them. */
static int still_there(struct drbd_cmd *cmd, const struct drbd_resource *res)
{
	const struct drbd_peer_device *pd = cmd->peer_device;
	const struct drbd_connection *conn = pd ? pd->conn : cmd->connection;
	const struct drbd_device *dev = pd ? pd->dev : cmd->device;

	if (res->unlinked)
		return DRBD_ERR_RES_NOT_KNOWN;
	if (dev && dev->unregistered)
		return DRBD_ERR_MINOR_INVALID;
	if (!conn || !conn->unregistered)
		return DRBD_NO_ERROR;
	drbd_cmd_text(cmd, "unknown connection");
	return DRBD_ERR_INVALID_REQUEST;
}

static int with_admin(struct drbd_cmd *cmd, struct drbd_resource *res,
		      int (*what)(struct drbd_cmd *cmd, struct drbd_resource *res, void *arg),
		      void *arg)
{
	int rv;

	if (mutex_lock_interruptible(&res->admin))
		return DRBD_ERR_INTR;
	rv = still_there(cmd, res);
	if (rv == DRBD_NO_ERROR)
		rv = what(cmd, res, arg);
	mutex_unlock(&res->admin);
	return rv;
}

static int check_res_opts(struct drbd_cmd *cmd, const struct drbd_res_opts *opts)
{
	if (!drbd_cpus_check(opts->cpu_mask)) {
		drbd_cmd_text(cmd, "cpu-mask: \"%s\" is not a CPU mask", opts->cpu_mask);
		return DRBD_ERR_INVALID_REQUEST;
	}
	return DRBD_NO_ERROR;
}

static int new_resource(struct drbd_cmd *cmd, const struct drbd_res_opts *opts)
{
	const char *name = cmd->resource_name ?: "";
	struct drbd_resource *res;
	int rv;

	res = drbd_resource_find(name);
	if (res) {
		drbd_resource_put(res);
		return DRBD_NO_ERROR;
	}
	rv = check_name(cmd, name, opts->drbd8_compat_mode);
	if (rv != DRBD_NO_ERROR)
		return rv;
	rv = check_res_opts(cmd, opts);
	if (rv != DRBD_NO_ERROR)
		return rv;
	if (!drbd_node_id_valid(opts)) {
		drbd_cmd_text(cmd, "node id %u out of range", opts->node_id);
		return DRBD_ERR_INVALID_REQUEST;
	}
	mutex_lock(&drbd_resources_mutex);
	res = drbd_resource_find(name);
	if (res) {
		drbd_resource_put(res);
	} else {
		res = drbd_resource_create(name, opts);
		if (!IS_ERR(res)) {
			mutex_lock(&res->conf);
			drbd_cpus_changed(res);
			mutex_unlock(&res->conf);
			drbd_notify_object(res, NULL, NULL, DRBD_EVENT_CREATE);
		}
	}
	mutex_unlock(&drbd_resources_mutex);
	if (!IS_ERR(res))
		return DRBD_NO_ERROR;
	return PTR_ERR(res) == -ENOMEM ? DRBD_ERR_NOMEM : DRBD_ERR_INVALID_REQUEST;
}

static int unlink_resource(struct drbd_resource *res)
{
	int rv = DRBD_NO_ERROR;

	/* May wait for a backing device, so don't hold the global mutex. */
	drbd_states_flush(&res->st);
	mutex_lock(&drbd_resources_mutex);
	/* The last close of a deleted device may be about to auto-demote. */
	mutex_lock(&res->open);
	mutex_lock(&res->conf);
	if (!xa_empty(&res->connections))
		rv = DRBD_ERR_NET_CONFIGURED;
	else if (!xa_empty(&res->devices))
		rv = DRBD_ERR_RES_IN_USE;
	if (rv == DRBD_NO_ERROR)
		res->unlinked = true;
	mutex_unlock(&res->conf);
	mutex_unlock(&res->open);
	if (rv == DRBD_NO_ERROR) {
		drbd_notify_object(res, NULL, NULL, DRBD_EVENT_DESTROY);
		drbd_resource_unlink(res);
	}
	mutex_unlock(&drbd_resources_mutex);
	return rv;
}

static int do_del_resource(struct drbd_cmd *cmd, struct drbd_resource *res, void *arg)
{
	return unlink_resource(res);
}

static int del_resource(struct drbd_cmd *cmd)
{
	return with_admin(cmd, cmd->resource, do_del_resource, NULL);
}

static int resource_options(struct drbd_cmd *cmd, const struct drbd_option_change *change)
{
	struct drbd_resource *res = cmd->resource;
	struct drbd_res_opts *opts;
	struct drbd_change chg;
	int rv;

	opts = kmalloc_obj(*opts, GFP_NOIO);
	if (!opts)
		return DRBD_ERR_NOMEM;
	mutex_lock(&res->conf);
	if (res->unlinked) {
		mutex_unlock(&res->conf);
		kfree(opts);
		return DRBD_ERR_RES_NOT_KNOWN;
	}
	*opts = res->opts;
	drbd_options_change(&drbd_res_options, opts, change);
	opts->node_id = res->node_id;
	rv = drbd_compat84_change_opts(cmd, res, opts, change);
	if (rv == DRBD_NO_ERROR)
		rv = check_res_opts(cmd, opts);
	if (rv != DRBD_NO_ERROR) {
		mutex_unlock(&res->conf);
		kfree(opts);
		return rv;
	}
	drbd_change_begin(&chg, &res->st, DRBD_CHG_LOCAL_ONLY | DRBD_CHG_FORCE_RECALC);
	res->opts = *opts;
	drbd_change_cancel(&chg);
	drbd_change_begin(&chg, &res->st, DRBD_CHG_HARD | DRBD_CHG_FORCE_RECALC);
	chg.cause = "resource-options";
	drbd_change_end(&chg);
	drbd_cpus_changed(res);
	mutex_unlock(&res->conf);
	kfree(opts);
	return DRBD_NO_ERROR;
}

static int do_rename(struct drbd_cmd *cmd, struct drbd_resource *res, void *arg)
{
	struct drbd_resource_state state = {};
	struct drbd_resource *other;
	const char *new_name = arg;
	const struct drbd_event event = {
		.object = DRBD_EVENT_RESOURCE, .action = DRBD_EVENT_RENAME,
		.resource = &state, .new_name = new_name,
	};
	struct drbd_device *dev;
	int rv = check_name(cmd, new_name, false);

	if (rv != DRBD_NO_ERROR)
		return rv;
	mutex_lock(&drbd_resources_mutex);
	other = drbd_resource_find(new_name);
	if (other) {
		drbd_resource_put(other);
		mutex_unlock(&drbd_resources_mutex);
		drbd_cmd_text(cmd, "Cannot rename to %s: a resource with that name already exists",
			      new_name);
		return DRBD_ERR_ALREADY_EXISTS;
	}
	drbd_info(res, "Renaming to %s\n", new_name);
	strscpy(state.name, res->name);
	drbd_nl_notify(&event, 1);
	mutex_lock(&res->conf);
	drbd_resource_rename(res, new_name);
	drbd_debugfs_rename_resource(res);
	mutex_unlock(&res->conf);
	drbd_for_each_device(res, dev)
		kobject_uevent(&disk_to_dev(dev->disk)->kobj, KOBJ_CHANGE);
	mutex_unlock(&drbd_resources_mutex);
	return DRBD_NO_ERROR;
}

static int rename_resource(struct drbd_cmd *cmd, const char *new_name)
{
	return with_admin(cmd, cmd->resource, do_rename, (void *)new_name);
}

static int do_role(struct drbd_cmd *cmd, struct drbd_resource *res, void *arg)
{
	const struct drbd_role_change *role = arg;
	enum drbd_rv rv;

	if (role->primary)
		res->explicit_primary = true;
	rv = drbd_set_role(res, role->primary, role->force, cmd);
	if (role->primary ? rv < DRBD_SS_SUCCESS : rv >= DRBD_SS_SUCCESS)
		res->explicit_primary = false;
	if (rv == DRBD_SS_DEVICE_IN_USE)
		drbd_openers_tell(res, cmd);
	return rv;
}

static int primary(struct drbd_cmd *cmd, bool force)
{
	struct drbd_role_change role = { .primary = true, .force = force };

	return with_admin(cmd, cmd->resource, do_role, &role);
}

static int secondary(struct drbd_cmd *cmd, bool force)
{
	struct drbd_role_change role = { .force = force };

	return with_admin(cmd, cmd->resource, do_role, &role);
}

static void thaw_devices(struct drbd_resource *res)
{
	struct drbd_device *dev;

	drbd_for_each_device(res, dev) {
		if (test_and_clear_bit(0, &dev->frozen))
			bdev_thaw(dev->disk->part0);
	}
}

/* Flush and freeze the file systems on all devices. */
static int freeze_devices(struct drbd_cmd *cmd, struct drbd_resource *res)
{
	struct drbd_device *dev;
	bool suspended;
	int err;

	/* With I/O already suspended, the flush would block. */
	spin_lock_irq(&res->st.lock);
	suspended = drbd_state_suspended(&res->st.s, DRBD_OLD);
	spin_unlock_irq(&res->st.lock);
	if (suspended)
		return DRBD_NO_ERROR;
	drbd_for_each_device(res, dev) {
		if (test_and_set_bit(0, &dev->frozen))
			continue;
		err = bdev_freeze(dev->disk->part0);
		if (!err)
			continue;
		clear_bit(0, &dev->frozen);
		drbd_cmd_text(cmd, "cannot freeze the file system on drbd%u: %d", dev->minor, err);
		drbd_device_put(dev);
		thaw_devices(res);
		return DRBD_ERR_INVALID_REQUEST;
	}
	return DRBD_NO_ERROR;
}

static int do_suspend(struct drbd_cmd *cmd, struct drbd_resource *res, void *arg)
{
	const bool *freeze = arg;
	struct drbd_change chg;
	int rv = DRBD_NO_ERROR;

	if (*freeze)
		rv = freeze_devices(cmd, res);
	if (rv != DRBD_NO_ERROR)
		return rv;
	drbd_change_begin(&chg, &res->st, DRBD_CHG_LOCAL_ONLY);
	chg.cause = "suspend-io";
	res->st.s.new.susp_user = true;
	rv = drbd_change_end(&chg);
	reason(cmd, &chg.why);
	if (rv < DRBD_SS_SUCCESS)
		thaw_devices(res);
	return rv;
}

/* Has application I/O drained, or is it suspended for another reason? */
static bool is_quiet(struct drbd_resource *res, bool flush_to_peers)
{
	const struct drbd_res_vals *v = &res->st.s.old;
	struct drbd_device *dev;
	unsigned long i;
	bool quiet = true;

	spin_lock_irq(&res->st.lock);
	xa_for_each(&res->devices, i, dev)
		quiet &= !dev->in_flight[READ] && !dev->in_flight[WRITE] &&
			 !(flush_to_peers && drbd_barrier_ack_pending(dev));
	quiet |= !v->susp_user || v->susp_nod || v->susp_quorum || v->susp_uuid ||
		 drbd_state_susp_fen(&res->st.s, DRBD_OLD);
	spin_unlock_irq(&res->st.lock);
	return quiet;
}

static int suspend_io(struct drbd_cmd *cmd, bool freeze, bool flush_to_peers)
{
	struct drbd_resource *res = cmd->device->res;
	int rv = with_admin(cmd, res, do_suspend, &freeze);

	/* Wait without res->admin, so that resume-io can end the wait. */
	if (rv >= DRBD_SS_SUCCESS && rv <= DRBD_NO_ERROR &&
	    wait_event_interruptible(res->st.wait, is_quiet(res, flush_to_peers)))
		return DRBD_ERR_INTR;
	return rv;
}

static int do_resume(struct drbd_cmd *cmd, struct drbd_resource *res, void *arg)
{
	struct drbd_device *dev;
	struct drbd_change chg;
	unsigned int c;
	enum drbd_rv rv;

	drbd_for_each_device(res, dev)
		drbd_volume_need_event(dev, DRBD_NEED_RESUME_IO);
	drbd_change_begin(&chg, &res->st, DRBD_CHG_LOCAL_ONLY);
	chg.cause = "resume-io";
	res->st.s.new.susp_user = false;
	res->st.s.new.susp_nod = false;
	res->st.s.new.susp_quorum = false;
	for (c = 0; c < res->st.s.nconn; c++)
		res->st.s.conn[c].new.susp_fen = false;
	rv = drbd_change_end(&chg);
	reason(cmd, &chg.why);
	return rv;
}

static int resume_io(struct drbd_cmd *cmd)
{
	struct drbd_resource *res = cmd->device->res;
	int rv = with_admin(cmd, res, do_resume, NULL);

	/* Not under res->admin: thawing writes, which may still block. */
	if (rv >= DRBD_SS_SUCCESS && rv <= DRBD_NO_ERROR)
		thaw_devices(res);
	return rv;
}

/* Connected peers did not learn of this volume in the handshake. */
static void tell_peers(struct drbd_device *dev)
{
	struct drbd_connection *conn;
	struct drbd_peer_device *pd;

	drbd_for_each_connection(dev->res, conn) {
		if (cstate_of(conn) != DRBD_C_CONNECTED)
			continue;
		pd = drbd_peer_device_find(conn, dev->volume);
		if (!pd)
			continue;
		if (!drbd_send_sync_param(pd))
			drbd_send_volume(pd);
		drbd_peer_device_put(pd);
	}
}

static int do_new_minor(struct drbd_cmd *cmd, struct drbd_resource *res, void *arg)
{
	const struct drbd_device_conf *conf = arg;
	const char *text = drbd_device_conf_check(conf);
	struct drbd_device *dev;

	if (cmd->minor > DRBD_MAX_MINOR)
		return refuse(cmd, "requested minor out of range");
	if (cmd->volume > DRBD_MAX_VOLUME)
		return refuse(cmd, "requested volume id out of range");
	if (text)
		return refuse(cmd, text);
	if (cmd->device && !cmd->device->unregistered)
		return DRBD_NO_ERROR;
	mutex_lock(&res->conf);
	dev = res->unlinked ? ERR_PTR(-ENOENT) :
			      drbd_device_create(res, cmd->minor, cmd->volume, conf);
	mutex_unlock(&res->conf);
	if (!IS_ERR(dev)) {
		drbd_notify_object(res, dev, NULL, DRBD_EVENT_CREATE);
		tell_peers(dev);
		return DRBD_NO_ERROR;
	}
	switch (PTR_ERR(dev)) {
	case -EEXIST:
		return DRBD_ERR_MINOR_OR_VOLUME_EXISTS;
	case -ENOENT:
		return DRBD_ERR_RES_NOT_KNOWN;
	default:
		return DRBD_ERR_NOMEM;
	}
}

static int new_minor(struct drbd_cmd *cmd, const struct drbd_device_conf *conf)
{
	return with_admin(cmd, cmd->resource, do_new_minor, (void *)conf);
}

static void modify_off(struct drbd_resource *res, struct drbd_own_change *own, bool apply)
{
	struct drbd_device *dev = own->arg;
	int d = drbd_states_dev(&res->st, dev->volume);
	unsigned int c;

	for (c = 0; d >= 0 && c < res->st.s.nconn; c++)
		drbd_state_pd(&res->st.s, d, c)->new.repl = DRBD_R_OFF;
}

static int delete_device(struct drbd_device *dev)
{
	struct drbd_resource *res = dev->res;
	struct drbd_own_change own = {
		.modify = modify_off, .arg = dev, .cause = drbd_cmd_cause(res, "del-minor"),
	};
	bool diskless, mine;
	int d;

	/* Let a concurrent close finish with the state before we remove it. */
	mutex_lock(&res->open);
	spin_lock_irq(&res->st.lock);
	d = drbd_states_dev(&res->st, dev->volume);
	diskless = d >= 0 && res->st.s.dev[d].old.disk == DRBD_D_DISKLESS && !dev->backing;
	mine = diskless && !dev->unregistered;
	if (mine)
		dev->unregistered = true;
	spin_unlock_irq(&res->st.lock);
	mutex_unlock(&res->open);
	if (d < 0 || (diskless && !mine))
		return DRBD_ERR_MINOR_INVALID;
	if (!diskless)
		return DRBD_ERR_MINOR_CONFIGURED;
	if (test_and_clear_bit(0, &dev->frozen))
		bdev_thaw(dev->disk->part0);
	down(&res->change);
	drbd_change_cluster(res, &own);
	up(&res->change);
	drbd_states_flush(&res->st);
	drbd_notify_object(res, dev, NULL, DRBD_EVENT_DESTROY);
	drbd_device_unregister(dev);
	return DRBD_NO_ERROR;
}

static int do_del_minor(struct drbd_cmd *cmd, struct drbd_resource *res, void *arg)
{
	return delete_device(cmd->device);
}

static int del_minor(struct drbd_cmd *cmd)
{
	return with_admin(cmd, cmd->device->res, do_del_minor, NULL);
}

static int do_detach(struct drbd_cmd *cmd, struct drbd_resource *res, void *arg)
{
	int rv = drbd_detach(cmd->device, arg, cmd);

	if (rv == DRBD_SS_NO_UP_TO_DATE_DISK)
		drbd_openers_tell(res, cmd);
	return rv;
}

static int detach(struct drbd_cmd *cmd, const struct drbd_detach_parms *parms)
{
	struct drbd_device *dev = cmd->device;
	struct drbd_resource *res = dev->res;
	bool at_once;
	int rv;

	/*
	 * The holder of res->admin may be waiting for this very backing device.
	 */
	spin_lock_irq(&res->st.lock);
	at_once = parms->force && drbd_req_disk(dev) > DRBD_D_ATTACHING;
	if (at_once)
		dev->requests++;	/* delays drbd_device_unregister() */
	spin_unlock_irq(&res->st.lock);
	if (!at_once)
		return with_admin(cmd, res, do_detach, (void *)parms);
	rv = drbd_detach(dev, parms, cmd);
	spin_lock_irq(&res->st.lock);
	drbd_device_request_done(dev);
	spin_unlock_irq(&res->st.lock);
	return rv;
}

static int change_disk_options(struct drbd_cmd *cmd, struct drbd_device *dev,
			       const struct drbd_disk_conf *conf)
{
	struct drbd_resource *res = dev->res;
	bool bitmap = dev->disk_conf.bitmap;
	int rv, err = 0;

	if (bitmap && !conf->bitmap)
		return refuse(cmd, "Online freeing of the bitmap not supported");
	rv = drbd_disk_conf_supported(cmd, conf);
	if (rv != DRBD_NO_ERROR)
		return rv;
	rv = drbd_resync_after_begin(dev, conf->resync_after);
	if (rv != DRBD_NO_ERROR) {
		drbd_cmd_text(cmd, "resync-after: minor %d cannot be waited for",
			      conf->resync_after);
		return rv;
	}
	if (conf->al_extents != dev->disk_conf.al_extents)
		err = drbd_actlog_resize(dev, conf->al_extents);
	if (err) {
		drbd_resync_after_end();
		drbd_cmd_text(cmd, "Try again without changing current al-extents setting");
		return DRBD_ERR_NOMEM;
	}
	if (bitmap && conf->al_updates != dev->disk_conf.al_updates)
		drbd_actlog_switch(dev, conf->al_updates);
	spin_lock_irq(&res->st.lock);
	dev->disk_conf = *conf;
	dev->disk_conf.bitmap = bitmap;
	spin_unlock_irq(&res->st.lock);
	drbd_resync_after_end();
	dev->backing->no_flush = !conf->md_flushes;
	dev->backing->flush_data = drbd_disk_flushes(conf);
	dev->backing->timeout = conf->disk_timeout * HZ / 10;
	drbd_disk_timeout_start(dev);
	if (bitmap || !conf->bitmap)
		return DRBD_NO_ERROR;
	err = drbd_bitmap_enable(dev);
	if (!err)
		return DRBD_NO_ERROR;
	drbd_cmd_text(cmd, "Failed to allocate bitmap: %pe", ERR_PTR(err));
	return err == -ENOMEM ? DRBD_ERR_NOMEM : DRBD_ERR_IO_MD_DISK;
}

static int do_disk_options(struct drbd_cmd *cmd, struct drbd_resource *res, void *arg)
{
	struct drbd_device *dev = cmd->device;
	struct drbd_disk_conf *conf;
	int rv = DRBD_ERR_NOMEM;

	if (!drbd_volume_get_disk(dev))
		return DRBD_ERR_NO_DISK;
	conf = kmalloc_obj(*conf, GFP_NOIO);
	if (conf) {
		mutex_lock(&res->conf);
		*conf = dev->disk_conf;
		drbd_options_change(&drbd_disk_options, conf, arg);
		rv = change_disk_options(cmd, dev, conf);
		mutex_unlock(&res->conf);
		drbd_write_order_update(res);
	}
	drbd_volume_put_disk(dev);
	kfree(conf);
	if (rv != DRBD_NO_ERROR)
		return rv;
	drbd_volume_limits(dev);
	drbd_resync_after(true);
	drbd_resync_after(false);
	return rv;
}

static int disk_options(struct drbd_cmd *cmd, const struct drbd_option_change *change)
{
	return with_admin(cmd, cmd->device->res, do_disk_options, (void *)change);
}

static int do_outdate(struct drbd_cmd *cmd, struct drbd_resource *res, void *arg)
{
	struct drbd_change chg;
	enum drbd_rv rv;
	int d;

	drbd_change_begin(&chg, &res->st, 0);
	chg.cause = "outdate";
	chg.verbose = true;
	d = drbd_states_dev(&res->st, cmd->device->volume);
	if (d < 0) {
		drbd_change_cancel(&chg);
		return DRBD_ERR_MINOR_INVALID;
	}
	res->st.s.dev[d].new.disk = DRBD_D_OUTDATED;
	rv = drbd_change_end(&chg);
	reason(cmd, &chg.why);
	if (rv >= DRBD_SS_SUCCESS)
		WRITE_ONCE(cmd->device->outdated, true);
	return rv;
}

static int outdate(struct drbd_cmd *cmd)
{
	return with_admin(cmd, cmd->device->res, do_outdate, NULL);
}

static int do_resize(struct drbd_cmd *cmd, struct drbd_resource *res, void *arg)
{
	return drbd_resize(cmd, arg);
}

static int resize(struct drbd_cmd *cmd, const struct drbd_resize_parms *parms)
{
	return with_admin(cmd, cmd->device->res, do_resize, (void *)parms);
}

static int do_invalidate(struct drbd_cmd *cmd, struct drbd_resource *res, void *arg)
{
	return drbd_invalidate(cmd, arg);
}

static int invalidate(struct drbd_cmd *cmd, const struct drbd_invalidate_parms *parms)
{
	return with_admin(cmd, cmd->device->res, do_invalidate, (void *)parms);
}

static int do_new_uuid(struct drbd_cmd *cmd, struct drbd_resource *res, void *arg)
{
	return drbd_admin_generation(cmd, arg);
}

static int new_current_uuid(struct drbd_cmd *cmd, const struct drbd_new_uuid_parms *parms)
{
	return with_admin(cmd, cmd->device->res, do_new_uuid, (void *)parms);
}

static int do_invalidate_peer(struct drbd_cmd *cmd, struct drbd_resource *res, void *arg)
{
	const bool *reset_bitmap = arg;

	return drbd_invalidate_peer(cmd, *reset_bitmap);
}

static int invalidate_peer(struct drbd_cmd *cmd, bool reset_bitmap)
{
	return with_admin(cmd, cmd->peer_device->dev->res, do_invalidate_peer, &reset_bitmap);
}

static int do_verify(struct drbd_cmd *cmd, struct drbd_resource *res, void *arg)
{
	return drbd_start_verify(cmd, arg);
}

static int start_verify(struct drbd_cmd *cmd, const struct drbd_verify_parms *parms)
{
	return with_admin(cmd, cmd->peer_device->dev->res, do_verify, (void *)parms);
}

static bool name_in_use(struct drbd_resource *res, const char *name, u32 but)
{
	struct drbd_connection *conn;
	unsigned long i;

	xa_for_each(&res->connections, i, conn) {
		if (i != but && !strcmp(conn->conf.name, name))
			return true;
	}
	return false;
}

static int do_new_peer(struct drbd_cmd *cmd, struct drbd_resource *res, void *arg)
{
	const struct drbd_net_conf *conf = arg;
	const struct drbd_net_link link = {};
	struct drbd_connection *conn;
	struct drbd_device *dev;
	bool no_bitmap = false, has_84 = false;
	int rv;

	if (cmd->connection) {
		drbd_cmd_text(cmd, "Connection for peer node id %u already exists",
			      cmd->peer_node_id);
		return DRBD_ERR_INVALID_REQUEST;
	}
	rv = drbd_compat84_new_peer(cmd, res);
	if (rv != DRBD_NO_ERROR)
		return rv;
	if (cmd->peer_node_id >= DRBD_NODES || cmd->peer_node_id == res->node_id)
		return refuse(cmd, "peer node id out of range, or my own");
	drbd_for_each_connection(res, conn)
		has_84 |= drbd_conn_is_84(conn) && READ_ONCE(conn->out.up);
	if (has_84)
		return refuse(cmd, "Cannot add a peer while connected to a DRBD 8.4 peer");
	rv = check_name(cmd, conf->name, false);
	if (rv == DRBD_NO_ERROR)
		rv = drbd_algs_check(cmd, conf);
	if (rv != DRBD_NO_ERROR)
		return rv;
	drbd_for_each_device(res, dev)
		no_bitmap |= READ_ONCE(dev->backing) && !dev->disk_conf.bitmap;
	if (no_bitmap)
		return refuse(cmd,
			      "Cannot add a peer while having a disk without an allocated bitmap");
	mutex_lock(&res->conf);
	if (name_in_use(res, conf->name, DRBD_UNSET)) {
		mutex_unlock(&res->conf);
		drbd_cmd_text(cmd, "name already exists");
		return DRBD_ERR_ALREADY_EXISTS;
	}
	rv = drbd_net_conf_check(conf, NULL, &link);
	if (rv != DRBD_NO_ERROR) {
		mutex_unlock(&res->conf);
		return rv;
	}
	conn = drbd_connection_create(res, cmd->peer_node_id, conf);
	if (!IS_ERR(conn))
		drbd_cpus_apply(res, conn->out.sender->task);
	mutex_unlock(&res->conf);
	if (!IS_ERR(conn)) {
		drbd_notify_object(res, NULL, conn, DRBD_EVENT_CREATE);
		return DRBD_NO_ERROR;
	}
	if (PTR_ERR(conn) == -ENOMEM)
		return DRBD_ERR_NOMEM;
	drbd_cmd_text(cmd, "transport \"%s\": %pe",
		      drbd_transport_choose(conf->transport_name, conf->load_balance_paths), conn);
	return DRBD_ERR_CREATE_TRANSPORT;
}

static int new_peer(struct drbd_cmd *cmd, const struct drbd_net_conf *conf)
{
	return with_admin(cmd, cmd->resource, do_new_peer, (void *)conf);
}

/*
 * With fencing or quorum, a graceful disconnect between a Primary and a
 * Secondary outdates the Secondary.
 */
static void modify_disconnect(struct drbd_resource *res, struct drbd_own_change *own, bool apply)
{
	struct drbd_connection *conn = own->arg;
	struct drbd_state *s = &res->st.s;
	int c = drbd_states_conn(&res->st, conn->node_id);
	struct drbd_state_conn *sc;
	unsigned int d;

	if (c < 0)
		return;
	sc = &s->conn[c];
	if (!(own->flags & DRBD_CHG_HARD) && sc->old.cstate == DRBD_C_CONNECTED &&
	    sc->old.peer_role != s->old.role &&
	    (sc->fencing != DRBD_FENCING_DONT_CARE || s->quorum_on)) {
		for (d = 0; d < s->ndev; d++) {
			struct drbd_state_pd *pd = drbd_state_pd(s, d, c);

			if (sc->old.peer_role == DRBD_ROLE_PRIMARY &&
			    s->dev[d].new.disk > DRBD_D_OUTDATED)
				s->dev[d].new.disk = DRBD_D_OUTDATED;
			else if (s->old.role == DRBD_ROLE_PRIMARY &&
				 pd->new.disk > DRBD_D_OUTDATED)
				pd->new.disk = DRBD_D_OUTDATED;
		}
	}
	drbd_state_set_cstate(s, c, DRBD_C_DISCONNECTING);
}

static int disconnect_once(struct drbd_connection *conn, bool force, const char *cause,
			   struct drbd_cmd *cmd)
{
	struct drbd_resource *res = conn->res;
	struct drbd_own_change own = {
		.modify = modify_disconnect, .arg = conn, .cause = cause,
		.flags = force ? DRBD_CHG_HARD : DRBD_CHG_IGN_OUTD,
	};
	struct drbd_change chg;
	enum drbd_rv rv;

	/* Skip res->change: its holder may be waiting for this very peer. */
	if (force) {
		set_bit(DRBD_CONN_FORCED, &conn->flags);
		drbd_change_begin(&chg, &res->st, own.flags);
		chg.cause = cause;
		modify_disconnect(res, &own, true);
		return drbd_change_end(&chg);
	}
	if (down_interruptible(&res->change))
		return DRBD_SS_INTERRUPTED;
	rv = drbd_change_cluster(res, &own);
	up(&res->change);
	/* do_disconnect() retries in the other cases. */
	if (rv < DRBD_SS_SUCCESS && rv != DRBD_SS_IS_DISKLESS &&
	    rv != DRBD_SS_LOWER_THAN_OUTDATED && cstate_of(conn) == DRBD_C_CONNECTED)
		drbd_change_refused(res, &own, rv, cmd);
	return rv;
}

static bool is_primary(struct drbd_resource *res)
{
	return READ_ONCE(res->st.s.old.role) == DRBD_ROLE_PRIMARY;
}

static int do_disconnect(struct drbd_connection *conn, bool force, const char *cause,
			 struct drbd_cmd *cmd)
{
	struct drbd_resource *res = conn->res;
	bool waited = false;
	int rv;

	for (;;) {
		rv = disconnect_once(conn, force, cause, cmd);
		switch (rv) {
		case DRBD_SS_CW_FAILED_BY_PEER:
		case DRBD_SS_NEED_CONNECTION:
		case DRBD_SS_IN_TRANSIENT_STATE:
			if (cstate_of(conn) == DRBD_C_CONNECTED || signal_pending(current))
				return rv;
			if (cstate_of(conn) == DRBD_C_STANDALONE)
				return DRBD_NO_ERROR;
			/* Let the connect or teardown in progress finish. */
			fsleep(10000);
			continue;
		case DRBD_SS_IS_DISKLESS:
		case DRBD_SS_LOWER_THAN_OUTDATED:
			force = true;
			continue;
		case DRBD_SS_NO_UP_TO_DATE_DISK:
			if (waited || is_primary(res)) {
				drbd_openers_tell(res, cmd);
				return rv;
			}
			/* The opener is most likely udev; give it a moment. */
			waited = true;
			wait_event_interruptible_timeout(res->st.wait, !drbd_openers_any(res), HZ);
			continue;
		case DRBD_SS_ALREADY_STANDALONE:
			return DRBD_NO_ERROR;
		}
		if (rv < DRBD_SS_SUCCESS)
			return rv;
		/* Scripts written for 8.4 connect again right away. */
		wait_event_interruptible_timeout(res->st.wait,
						 cstate_of(conn) == DRBD_C_STANDALONE,
						 drbd_resource_is_84(res) ? 30 * HZ : HZ);
		return DRBD_NO_ERROR;
	}
}

static int same_net(struct drbd_cmd *cmd)
{
	if (cmd->connection->net && cmd->connection->net != cmd->net)
		return refuse(cmd, TEXT_NAMESPACE);
	return DRBD_NO_ERROR;
}

static int disconnect_cmd(struct drbd_cmd *cmd, struct drbd_resource *res, void *arg)
{
	const bool *force = arg;
	int rv = same_net(cmd);

	return rv == DRBD_NO_ERROR ? do_disconnect(cmd->connection, *force, "disconnect", cmd) : rv;
}

static int disconnect(struct drbd_cmd *cmd, bool force)
{
	return with_admin(cmd, cmd->connection->res, disconnect_cmd, &force);
}

static int delete_connection(struct drbd_connection *conn, bool force, struct drbd_cmd *cmd)
{
	struct drbd_resource *res = conn->res;
	struct drbd_path *path;
	int rv;

	if (conn->unregistered)
		return DRBD_NO_ERROR;
	rv = do_disconnect(conn, force, drbd_cmd_cause(res, "del-peer"), cmd);
	if (rv < DRBD_SS_SUCCESS)
		return rv;
	/* The state worker may be about to start a receiver. */
	drbd_states_flush(&res->st);
	drbd_receiver_stop(conn);
	drbd_req_forget(conn);
	drbd_states_flush(&res->st);
	list_for_each_entry(path, &conn->transport->paths, list)
		drbd_notify_path_action(conn, path, DRBD_EVENT_DESTROY);
	drbd_notify_object(res, NULL, conn, DRBD_EVENT_DESTROY);
	mutex_lock(&res->conf);
	drbd_connection_unregister(conn);
	mutex_unlock(&res->conf);
	return DRBD_NO_ERROR;
}

static int del_peer_cmd(struct drbd_cmd *cmd, struct drbd_resource *res, void *arg)
{
	const bool *force = arg;
	int rv = same_net(cmd);

	return rv == DRBD_NO_ERROR ? delete_connection(cmd->connection, *force, cmd) : rv;
}

static int del_peer(struct drbd_cmd *cmd, bool force)
{
	return with_admin(cmd, cmd->connection->res, del_peer_cmd, &force);
}

static int do_connect(struct drbd_cmd *cmd, struct drbd_resource *res, void *arg)
{
	const struct drbd_connect_parms *parms = arg;
	struct drbd_connection *conn = cmd->connection;
	struct drbd_peer_device *pd;
	struct drbd_change chg;
	enum drbd_rv rv;
	int c;

	if (cstate_of(conn) != DRBD_C_STANDALONE)
		return DRBD_ERR_NET_CONFIGURED;
	if (list_empty(&conn->transport->paths))
		return refuse(cmd, "connection endpoint(s) missing");
	if (same_net(cmd) != DRBD_NO_ERROR)
		return DRBD_ERR_INVALID_REQUEST;
	drbd_for_each_peer_device(conn, pd) {
		if (pd->conf.bitmap && drbd_volume_assign_slot(pd->dev, conn->node_id)) {
			drbd_cmd_text(cmd,
				      "Not enough free bitmap slots: volume %d has none for node id %d",
				      pd->dev->volume, conn->node_id);
			drbd_peer_device_put(pd);
			return DRBD_ERR_INVALID_REQUEST;
		}
	}
	drbd_states_flush(&res->st);
	drbd_change_begin(&chg, &res->st, DRBD_CHG_LOCAL_ONLY);
	chg.cause = "connect";
	if (parms->discard_my_data && res->st.s.old.role == DRBD_ROLE_PRIMARY) {
		drbd_change_cancel(&chg);
		return DRBD_ERR_DISCARD_IMPOSSIBLE;
	}
	assign_bit(DRBD_CONN_DISCARD, &conn->flags, parms->discard_my_data);
	assign_bit(DRBD_CONN_TENTATIVE, &conn->flags, parms->tentative);
	c = drbd_states_conn(&res->st, conn->node_id);
	if (c >= 0)
		drbd_state_set_cstate(&res->st.s, c, DRBD_C_UNCONNECTED);
	rv = drbd_change_end(&chg);
	reason(cmd, &chg.why);
	return rv;
}

static int connect_peer(struct drbd_cmd *cmd, const struct drbd_connect_parms *parms)
{
	return with_admin(cmd, cmd->connection->res, do_connect, (void *)parms);
}

static int do_net_options(struct drbd_cmd *cmd, struct drbd_resource *res, void *arg)
{
	const struct drbd_option_change *change = arg;
	const struct drbd_net_conf *given = change->values;
	int rv;

	if (given->name[0] && strcmp(given->name, cmd->connection->conf.name)) {
		rv = check_name(cmd, given->name, false);
		if (rv != DRBD_NO_ERROR)
			return rv;
		if (name_in_use(res, given->name, DRBD_UNSET)) {
			drbd_cmd_text(cmd, "name already exists");
			return DRBD_ERR_ALREADY_EXISTS;
		}
	}
	return drbd_net_options_set(cmd, change);
}

static int net_options(struct drbd_cmd *cmd, const struct drbd_option_change *change)
{
	return with_admin(cmd, cmd->connection->res, do_net_options, (void *)change);
}

static int set_fencing_84(struct drbd_cmd *cmd, u32 policy)
{
	return with_admin(cmd, cmd->device->res, drbd_compat84_set_fencing, &policy);
}

static int do_forget_peer(struct drbd_cmd *cmd, struct drbd_resource *res, void *arg)
{
	struct drbd_connection *conn;
	struct drbd_device *dev;
	const u32 *node_id = arg;
	int err = 0;

	if (*node_id >= DRBD_NODES)
		return DRBD_ERR_INVALID_PEER_NODE_ID;
	conn = drbd_connection_find(res, *node_id);
	if (conn) {
		drbd_connection_put(conn);
		return DRBD_ERR_NET_CONFIGURED;
	}
	drbd_for_each_device(res, dev)
		err = err ?: drbd_volume_forget_peer(dev, *node_id, 0);
	if (err == -EINVAL)
		return DRBD_ERR_INVALID_PEER_NODE_ID;
	return err ? DRBD_ERR_IO_MD_DISK : DRBD_NO_ERROR;
}

static int forget_peer(struct drbd_cmd *cmd, u32 peer_node_id)
{
	return with_admin(cmd, cmd->resource, do_forget_peer, &peer_node_id);
}

static int do_new_path(struct drbd_cmd *cmd, struct drbd_resource *res, void *arg)
{
	return drbd_path_add(cmd, cmd->connection, arg);
}

static int new_path(struct drbd_cmd *cmd, const struct drbd_path_ends *path)
{
	return with_admin(cmd, cmd->connection->res, do_new_path, (void *)path);
}

static int do_del_path(struct drbd_cmd *cmd, struct drbd_resource *res, void *arg)
{
	struct drbd_connection *conn = cmd->connection;
	struct drbd_path *path;
	unsigned int count;
	int rv = same_net(cmd);

	if (rv != DRBD_NO_ERROR)
		return rv;
	/* Events of earlier state changes still name the path. */
	drbd_states_flush(&res->st);
	path = drbd_path_find(conn, arg, &count);
	if (count == 1 && cstate_of(conn) >= DRBD_C_CONNECTING)
		rv = refuse(cmd, "Can not delete last path, use disconnect first!");
	else if (!path)
		rv = refuse(cmd, "no such path");
	else if (drbd_transport_remove_path(conn->transport, path))
		rv = refuse(cmd, "del_path on transport failed");
	else
		drbd_notify_path_action(conn, path, DRBD_EVENT_DESTROY);
	if (path)
		drbd_path_put(path);
	if (rv == DRBD_NO_ERROR && count == 1)
		conn->net = NULL;
	return rv;
}

static int del_path(struct drbd_cmd *cmd, const struct drbd_path_ends *path)
{
	return with_admin(cmd, cmd->connection->res, do_del_path, (void *)path);
}

/* Allocate or free the peer's bitmap slot. */
static int change_bitmap(struct drbd_cmd *cmd, struct drbd_peer_device *pd, bool bitmap)
{
	struct drbd_states *st = &pd->dev->res->st;
	struct drbd_state_pd *sp;
	bool disks;
	int d;

	spin_lock_irq(&st->lock);
	sp = drbd_states_pd(st, pd->conn->node_id, pd->dev->volume);
	d = drbd_states_dev(st, pd->dev->volume);
	disks = sp && st->s.dev[d].old.disk > DRBD_D_DISKLESS &&
		sp->old.repl >= DRBD_R_ESTABLISHED && sp->old.disk > DRBD_D_DISKLESS;
	if (bitmap || !disks)
		pd->conf.bitmap = bitmap;
	spin_unlock_irq(&st->lock);
	if (!bitmap && disks)
		return refuse(cmd, "Can not drop the bitmap when both sides have a disk");
	if (!bitmap)
		return drbd_volume_forget_peer(pd->dev, pd->conn->node_id, DRBD_MDF_NODE_EXISTS) ?
		       DRBD_ERR_IO_MD_DISK : DRBD_NO_ERROR;
	if (!drbd_volume_assign_slot(pd->dev, pd->conn->node_id))
		return DRBD_NO_ERROR;
	spin_lock_irq(&st->lock);
	pd->conf.bitmap = false;
	spin_unlock_irq(&st->lock);
	return refuse(cmd, "No bitmap slot available in meta-data");
}

static int do_pd_options(struct drbd_cmd *cmd, struct drbd_resource *res, void *arg)
{
	struct drbd_peer_device *pd = cmd->peer_device;
	struct drbd_peer_device_conf conf;
	struct drbd_change chg;
	int rv = DRBD_NO_ERROR;
	bool bitmap;

	mutex_lock(&res->conf);
	conf = pd->conf;
	drbd_options_change(&drbd_peer_device_options, &conf, arg);
	bitmap = conf.bitmap != pd->conf.bitmap;
	if (bitmap)
		rv = change_bitmap(cmd, pd, conf.bitmap);
	if (rv == DRBD_NO_ERROR) {
		drbd_change_begin(&chg, &res->st, DRBD_CHG_HARD | DRBD_CHG_FORCE_RECALC);
		chg.cause = "peer-device-options";
		pd->conf = conf;
		drbd_change_end(&chg);
	}
	mutex_unlock(&res->conf);
	if (rv == DRBD_NO_ERROR && bitmap)
		drbd_notify_peer_device(pd);
	if (rv == DRBD_NO_ERROR && drbd_resource_is_84(res) &&
	    cstate_of(pd->conn) == DRBD_C_CONNECTED)
		drbd_send_sync_param(pd);
	return rv;
}

static int peer_device_options(struct drbd_cmd *cmd, const struct drbd_option_change *change)
{
	return with_admin(cmd, cmd->peer_device->dev->res, do_pd_options, (void *)change);
}

static int do_pause(struct drbd_cmd *cmd, struct drbd_resource *res, void *arg)
{
	const bool *pause = arg;

	return drbd_pause_sync(cmd, *pause);
}

static int pause_sync(struct drbd_cmd *cmd)
{
	bool pause = true;

	return with_admin(cmd, cmd->peer_device->dev->res, do_pause, &pause);
}

static int resume_sync(struct drbd_cmd *cmd)
{
	bool pause = false;

	return with_admin(cmd, cmd->peer_device->dev->res, do_pause, &pause);
}

static int timeout_type(struct drbd_cmd *cmd, u32 *type)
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

/*
 * A volume that is open for reading and would lose access to good data, or -1.
 */
static int volume_being_read(struct drbd_resource *res)
{
	const struct drbd_state *s = &res->st.s;
	struct drbd_device *dev;
	unsigned int d;

	guard(spinlock_irq)(&res->st.lock);
	for (d = 0; d < s->ndev; d++) {
		dev = xa_load(&res->devices, s->dev[d].volume);
		if (dev && dev->openers && !dev->writable && drbd_state_data_access(s, d, DRBD_OLD))
			return dev->volume;
	}
	return -1;
}

/*
 * Primary peers that may need this node, for quorum or as the only UpToDate
 * copy.
 */
static u64 dependent_primaries(struct drbd_resource *res)
{
	const struct drbd_state *s = &res->st.s;
	unsigned int c, d;
	u64 nodes = 0;
	bool needed;

	guard(spinlock_irq)(&res->st.lock);
	needed = s->quorum_on;
	for (d = 0; d < s->ndev; d++) {
		bool only = s->dev[d].old.disk == DRBD_D_UP_TO_DATE;

		for (c = 0; c < s->nconn; c++)
			only &= drbd_state_pd(s, d, c)->old.disk != DRBD_D_UP_TO_DATE;
		needed |= only;
	}
	for (c = 0; needed && c < s->nconn; c++) {
		if (s->conn[c].old.peer_role == DRBD_ROLE_PRIMARY)
			nodes |= drbd_node_mask(s->conn[c].node_id);
	}
	return nodes;
}

/* Reconnect the peers in @left, and wait for those in @connected. */
static void reconnect(struct drbd_resource *res, u64 left, u64 connected)
{
	struct drbd_connection *conn;
	struct drbd_change chg;
	long timeout;

	drbd_for_each_connection(res, conn) {
		timeout = READ_ONCE(conn->conf.timeout) * HZ / 10;
		if (!(left & drbd_node_mask(conn->node_id)))
			continue;
		/* The receiver may still be cleaning up. */
		wait_event_timeout(res->st.wait, cstate_of(conn) == DRBD_C_STANDALONE, timeout);
		drbd_states_flush(&res->st);
		drbd_change_begin(&chg, &res->st, DRBD_CHG_LOCAL_ONLY);
		chg.cause = "down-failed";
		drbd_state_set_cstate(&res->st.s, drbd_states_conn(&res->st, conn->node_id),
				      DRBD_C_UNCONNECTED);
		drbd_change_end(&chg);
	}
	drbd_for_each_connection(res, conn) {
		timeout = READ_ONCE(conn->conf.connect_int) * HZ;
		if (left & connected & drbd_node_mask(conn->node_id))
			wait_event_interruptible_timeout(res->st.wait,
							 cstate_of(conn) == DRBD_C_CONNECTED,
							 timeout);
	}
}

/*
 * Disconnect from all peers or from none. The protocol can only ask one peer at
 * a time, so ask those that are likely to refuse first. A later refusal
 * requires a reconnect.
 */
static int disconnect_all(struct drbd_cmd *cmd, struct drbd_resource *res)
{
	u64 first = dependent_primaries(res), left = 0, connected = 0;
	const u64 passes[] = { first, ~first };
	struct drbd_connection *conn;
	unsigned int i;
	int rv;

	for (i = 0; i < ARRAY_SIZE(passes); i++) {
		drbd_for_each_connection(res, conn) {
			enum drbd_cstate before = cstate_of(conn);
			u64 node = drbd_node_mask(conn->node_id);

			if (!(passes[i] & node) || before <= DRBD_C_DISCONNECTING)
				continue;
			rv = do_disconnect(conn, false, "down", cmd);
			if (rv != DRBD_NO_ERROR) {
				drbd_connection_put(conn);
				reconnect(res, left, connected);
				return rv;
			}
			left |= node;
			if (before == DRBD_C_CONNECTED)
				connected |= node;
		}
	}
	return DRBD_NO_ERROR;
}

static int take_down(struct drbd_cmd *cmd, struct drbd_resource *res)
{
	const struct drbd_detach_parms parms = {};
	struct drbd_connection *conn;
	struct drbd_device *dev;
	int rv, volume;

	rv = drbd_set_role(res, false, false, cmd);
	if (rv < DRBD_SS_SUCCESS) {
		drbd_cmd_text(cmd, "failed to demote");
		if (rv == DRBD_SS_DEVICE_IN_USE || rv == DRBD_SS_NO_UP_TO_DATE_DISK)
			drbd_openers_tell(res, cmd);
		return rv;
	}
	/* The reader is most likely udev. going_down keeps out new ones. */
	wait_event_interruptible_timeout(res->st.wait, volume_being_read(res) < 0, HZ);
	volume = volume_being_read(res);
	if (volume >= 0) {
		drbd_err(res, "State change failed: %s (%d)\n",
			 drbd_rv_text(DRBD_SS_NO_UP_TO_DATE_DISK), DRBD_SS_NO_UP_TO_DATE_DISK);
		drbd_cmd_text(cmd, "failed to detach: volume %d is open for reading", volume);
		drbd_openers_tell(res, cmd);
		return DRBD_SS_NO_UP_TO_DATE_DISK;
	}
	rv = disconnect_all(cmd, res);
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
		if (rv < DRBD_SS_SUCCESS || rv > DRBD_NO_ERROR) {
			drbd_cmd_text(cmd, "failed to detach");
			drbd_device_put(dev);
			return rv;
		}
		rv = delete_device(dev);
		if (rv != DRBD_NO_ERROR) {
			drbd_cmd_text(cmd, "failed to delete volume");
			drbd_device_put(dev);
			return rv;
		}
	}
	return unlink_resource(res);
}

static int do_down(struct drbd_cmd *cmd, struct drbd_resource *res, void *arg)
{
	int rv;

	spin_lock_irq(&res->st.lock);
	res->going_down = true;
	spin_unlock_irq(&res->st.lock);
	rv = take_down(cmd, res);
	spin_lock_irq(&res->st.lock);
	res->going_down = false;
	spin_unlock_irq(&res->st.lock);
	return rv;
}

static int down_resource(struct drbd_cmd *cmd)
{
	int rv = with_admin(cmd, cmd->resource, do_down, NULL);

	return rv == DRBD_ERR_RES_NOT_KNOWN ? DRBD_NO_ERROR : rv;
}

static u32 resource_node_id(struct drbd_resource *res)
{
	/* See drbd_compat84_new_peer(). */
	if (drbd_resource_is_84(res) && xa_empty(&res->connections))
		return DRBD_UNSET;
	return res->node_id;
}

static struct drbd_device *device_get(u32 minor)
{
	struct drbd_device *dev = drbd_minor_find(minor);

	if (dev && dev->unregistered) {
		drbd_device_put(dev);
		return NULL;
	}
	return dev;
}

static struct drbd_resource *device_resource(struct drbd_device *dev)
{
	return dev->res;
}

static u32 device_volume(struct drbd_device *dev)
{
	return dev->volume;
}

static struct drbd_connection *connection_get(struct drbd_resource *res, u32 peer_node_id)
{
	return drbd_connection_find(res, peer_node_id);
}

static struct drbd_peer_device *peer_device_get(struct drbd_connection *conn, u32 volume)
{
	return drbd_peer_device_find(conn, volume);
}

static struct drbd_device *peer_device_device(struct drbd_peer_device *pd)
{
	return pd->dev;
}

const struct drbd_commands drbd_engine_commands = {
	.resource_get = drbd_resource_find,
	.resource_put = drbd_resource_put,
	.resource_node_id = resource_node_id,
	.device_get = device_get,
	.device_put = drbd_device_put,
	.device_resource = device_resource,
	.device_volume = device_volume,
	.connection_get = connection_get,
	.connection_put = drbd_connection_put,
	.peer_device_get = peer_device_get,
	.peer_device_put = drbd_peer_device_put,
	.peer_device_device = peer_device_device,
	.new_resource = new_resource,
	.del_resource = del_resource,
	.resource_options = resource_options,
	.rename_resource = rename_resource,
	.down = down_resource,
	.primary = primary,
	.secondary = secondary,
	.suspend_io = suspend_io,
	.resume_io = resume_io,
	.new_minor = new_minor,
	.del_minor = del_minor,
	.attach = drbd_attach,
	.detach = detach,
	.disk_options = disk_options,
	.resize = resize,
	.outdate = outdate,
	.invalidate = invalidate,
	.new_current_uuid = new_current_uuid,
	.new_peer = new_peer,
	.del_peer = del_peer,
	.connect = connect_peer,
	.disconnect = disconnect,
	.net_options = net_options,
	.forget_peer = forget_peer,
	.new_path = new_path,
	.del_path = del_path,
	.peer_device_options = peer_device_options,
	.invalidate_peer = invalidate_peer,
	.pause_sync = pause_sync,
	.resume_sync = resume_sync,
	.start_verify = start_verify,
	.set_fencing_84 = set_fencing_84,
	.timeout_type = timeout_type,
	.resource_next = drbd_resource_next,
	.resource_dump = drbd_dump_resource,
	.device_dump = drbd_dump_device,
	.connection_dump = drbd_dump_connection,
	.peer_device_dump = drbd_dump_peer_device,
	.dump_84 = drbd_compat84_dump,
	.snapshots = drbd_dump_all,
};
