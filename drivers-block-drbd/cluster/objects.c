// SPDX-License-Identifier: GPL-2.0-only
/*
 * Creation and removal of resources, connections, devices and peer devices
 *
 * The objects are defined in state/. They are set up here because they embed
 * work items of all the layers in between.
 */

#include <linux/blkdev.h>
#include <linux/major.h>
#include <linux/module.h>
#include <linux/slab.h>
#include <linux/wait_bit.h>

#include "../io/io.h"
#include "../meta/meta.h"
#include "../net/net.h"
#include "../proto/packets.h"
#include "../resync/resync.h"
#include "../state/connection.h"
#include "../state/log.h"
#include "../state/resource.h"
#include "cluster.h"

static void drbd_compat84_init_opts(struct drbd_res_opts *opts)
{
	if (!drbd_opts_are_84(opts))
		return;
	opts->drbd8_compat_mode = true;
	opts->auto_promote = false;
	if (opts->node_id == DRBD_UNSET)
		opts->node_id = 0;
}

/*
 * @name must be unused. The caller adds the resource to drbd_resources, which
 * gets the initial reference.
 */
struct drbd_resource *drbd_resource_create(const char *name,
					   const struct drbd_res_opts *opts)
{
	struct drbd_resource *res;
	int err;

	lockdep_assert_held(&drbd_resources_mutex);
	if (!try_module_get(THIS_MODULE))
		return ERR_PTR(-ENODEV);
	res = kzalloc_obj(*res, GFP_NOIO);
	if (!res) {
		module_put(THIS_MODULE);
		return ERR_PTR(-ENOMEM);
	}
	kref_init(&res->refs);
	strscpy(res->name, name);
	res->opts = *opts;
	drbd_compat84_init_opts(&res->opts);
	res->node_id = res->opts.node_id;
	mutex_init(&res->v1);
	mutex_init(&res->freeze);
	mutex_init(&res->admin);
	mutex_init(&res->conf);
	mutex_init(&res->open);
	mutex_init(&res->notify);
	sema_init(&res->change, 1);
	xa_init(&res->devices);
	xa_init(&res->connections);
	res->write_order = DRBD_ORDER_FLUSH;
	INIT_LIST_HEAD(&res->log);
	INIT_LIST_HEAD(&res->writes);
	INIT_LIST_HEAD(&res->flushes);
	INIT_LIST_HEAD(&res->peer_acks);
	hash_init(res->requests);
	bio_list_init(&res->finished);
	INIT_WORK(&res->finish_work, drbd_req_finish_work);
	INIT_LIST_HEAD(&res->parked);
	INIT_DELAYED_WORK(&res->peer_ack_work, drbd_peer_ack_work);
	INIT_DELAYED_WORK(&res->timeout_work, drbd_timeout_work);
	err = drbd_states_init(&res->st, name, res->node_id,
			       &drbd_resource_state_ops);
	if (err) {
		kfree(res);
		module_put(THIS_MODULE);
		return ERR_PTR(err);
	}
	drbd_cluster_init(res);
	drbd_debugfs_call(add_resource(res));
	return res;
}

/*
 * @res must be marked unlinked and have no devices or connections. Drops the
 * list's reference and the module reference, so the caller must keep the module
 * loaded by other means.
 */
void drbd_resource_unlink(struct drbd_resource *res)
{
	lockdep_assert_held(&drbd_resources_mutex);
	drbd_resource_list_del(res);
	drbd_debugfs_call(del_resource(res));
	drbd_cluster_stop(res);
	cancel_delayed_work_sync(&res->timeout_work);
	cancel_delayed_work_sync(&res->peer_ack_work);
	flush_work(&res->finish_work);
	drbd_states_flush(&res->st);
	drbd_states_destroy(&res->st);
	drbd_resource_put(res);
	module_put(THIS_MODULE);
}

static int drbd_peer_device_add(struct drbd_connection *conn,
				struct drbd_device *dev)
{
	struct drbd_peer_device *pd = kzalloc_obj(*pd, GFP_NOIO);
	int err;

	if (!pd)
		return -ENOMEM;
	kref_init(&pd->refs);
	drbd_options_default(&drbd_peer_device_options, &pd->conf);
	pd->conn = conn;
	pd->dev = dev;
	mutex_init(&pd->compare);
	mutex_init(&pd->state_mutex);
	drbd_resync_init(pd);
	err = xa_err(xa_store(&conn->peer_devices, dev->volume, pd, GFP_NOIO));
	if (err) {
		kfree(pd);
		return err;
	}
	kref_get(&conn->refs);
	kref_get(&dev->refs);
	drbd_debugfs_call(add_peer_device(pd));
	return 0;
}

static void drbd_peer_device_del(struct drbd_connection *conn,
				 unsigned long volume)
{
	struct drbd_peer_device *pd = xa_erase(&conn->peer_devices, volume);

	if (!pd)
		return;
	drbd_debugfs_call(del_peer_device(pd));
	drbd_resync_exit(pd);
	drbd_peer_device_put(pd);
}

static void drbd_peer_devices_del(struct drbd_device *dev)
{
	struct drbd_connection *conn;
	unsigned long node;

	lockdep_assert_held(&dev->res->conf);

	xa_for_each(&dev->res->connections, node, conn)
		drbd_peer_device_del(conn, dev->volume);
}

static void drbd_fill_transport_conf(const struct drbd_resource *res,
				     const struct drbd_net_conf *conf,
				     struct drbd_transport_conf *to)
{
	*to = (struct drbd_transport_conf) {
		.connect_int = conf->connect_int,
		.ping_timeo = conf->ping_timeo,
		.sock_check_timeo = conf->sock_check_timeo,
		.timeout = conf->timeout,
		.sndbuf_size = conf->sndbuf_size,
		.rcvbuf_size = conf->rcvbuf_size,
		/* 8.4 does not check the source, so it works behind NAT. */
		.any_source = drbd_resource_is_84(res),
		.tls = conf->tls,
		.tls_keyring = conf->tls_keyring,
		.tls_certificate = conf->tls_certificate,
		.tls_privkey = conf->tls_privkey,
	};
	strscpy(to->tls_peer_name, conf->name);
}

static void drbd_warn_unused_secret(struct drbd_connection *conn,
				    const struct drbd_net_conf *conf)
{
	if (conf->shared_secret[0] && !conf->cram_hmac_alg[0])
		drbd_warn(conn, "shared-secret without cram-hmac-alg: no authentication\n");
}

/* Pass the options to the transport, which may reject them. */
int drbd_connection_set_conf(struct drbd_connection *conn,
			     const struct drbd_net_conf *conf)
{
	struct drbd_transport_conf tc;

	drbd_warn_unused_secret(conn, conf);
	drbd_fill_transport_conf(conn->res, conf, &tc);
	return drbd_transport_set_conf(conn->transport, &tc);
}

/*
 * @node_id must be unused. The initial reference belongs to the resource. Fails
 * with -ENOENT if the transport does not exist.
 */
struct drbd_connection *drbd_connection_create(struct drbd_resource *res,
					       int node_id,
					       const struct drbd_net_conf *conf)
{
	struct drbd_transport_conf tc;
	struct drbd_connection *conn;
	struct drbd_device *dev;
	unsigned long volume;
	const char *class;
	int err;

	lockdep_assert_held(&res->conf);
	conn = kzalloc_obj(*conn, GFP_NOIO);
	if (!conn)
		return ERR_PTR(-ENOMEM);
	kref_init(&conn->refs);
	conn->node_id = node_id;
	conn->conf = *conf;
	conn->buffer = kmalloc(DRBD_WIRE_BUFFER_SIZE, GFP_NOIO);
	if (!conn->buffer) {
		kfree_sensitive(conn);
		return ERR_PTR(-ENOMEM);
	}
	kref_get(&res->refs);
	conn->res = res;
	xa_init(&conn->peer_devices);
	init_waitqueue_head(&conn->wait);
	init_rwsem(&conn->algs.lock);
	init_rwsem(&conn->transport_sem);
	init_completion(&conn->receiver_done);
	complete_all(&conn->receiver_done);
	INIT_WORK(&conn->ping_work, drbd_ping_work);
	INIT_WORK(&conn->ping_ack_work, drbd_ping_ack_work);
	INIT_DELAYED_WORK(&conn->probe_work, drbd_probe_work);
	INIT_DELAYED_WORK(&conn->connect_work, drbd_connect_work);
	INIT_WORK(&conn->fence_work, drbd_fence_work);
	err = drbd_outgoing_init(conn);
	if (err)
		goto put;
	err = drbd_incoming_init(conn);
	if (err)
		goto stop_sender;
	INIT_LIST_HEAD(&conn->flush.ack.job.entry);
	INIT_LIST_HEAD(&conn->flush.forward.job.entry);
	drbd_warn_unused_secret(conn, conf);
	drbd_fill_transport_conf(res, conf, &tc);
	class = drbd_transport_class_name(conf->transport_name);
	conn->transport = drbd_transport_create(class,
						&drbd_transport_callbacks, &tc,
						res->name, conn->conf.name,
						conn);
	if (IS_ERR(conn->transport)) {
		err = PTR_ERR(conn->transport);
		goto stop_sender;
	}
	err = drbd_states_add_conn(&res->st, node_id);
	if (err)
		goto destroy;
	WRITE_ONCE(res->last_peer, max(res->last_peer, node_id));
	err = xa_err(xa_store(&res->connections, node_id, conn, GFP_NOIO));
	if (err)
		goto del_state;
	drbd_debugfs_call(add_connection(conn));
	xa_for_each(&res->devices, volume, dev)
		err = err ?: drbd_peer_device_add(conn, dev);
	if (!err)
		return conn;
	/* Lockless lookups may have found it already. */
	drbd_connection_unregister(conn);
	return ERR_PTR(err);

del_state:
	drbd_states_del_conn(&res->st, node_id);
destroy:
	drbd_transport_destroy(conn->transport);
stop_sender:
	drbd_incoming_destroy(conn);
	drbd_outgoing_destroy(conn);
put:
	drbd_connection_put(conn);
	return ERR_PTR(err);
}

/*
 * @conn must be StandAlone, its receiver stopped and the state worker flushed.
 * Drops the resource's reference.
 */
void drbd_connection_unregister(struct drbd_connection *conn)
{
	struct drbd_resource *res = conn->res;
	struct drbd_connection *other;
	unsigned long node;
	struct drbd_peer_device *pd;
	unsigned long volume;

	lockdep_assert_held(&res->conf);
	/* Should the node be added again, we have no dagtag to report. */
	spin_lock_irq(&res->st.lock);
	xa_for_each(&res->connections, node, other)
		other->reconcile.answered |= drbd_node_mask(conn->node_id);
	/* It may have passed the exposed UUID on to the other peers. */
	xa_for_each(&conn->peer_devices, volume, pd)
		pd->dev->uuids.reported = 0;
	/* The id may go to a node that has never been Primary. */
	res->cluster.unseen_primaries &= ~drbd_node_mask(conn->node_id);
	spin_unlock_irq(&res->st.lock);
	down_write(&conn->transport_sem);
	conn->unregistered = true;
	up_write(&conn->transport_sem);
	xa_for_each(&conn->peer_devices, volume, pd)
		drbd_peer_device_del(conn, volume);
	drbd_debugfs_call(del_connection(conn));
	xa_erase(&res->connections, conn->node_id);
	drbd_states_del_conn(&res->st, conn->node_id);
	cancel_delayed_work_sync(&conn->connect_work);
	disable_delayed_work_sync(&conn->probe_work);
	disable_work_sync(&conn->ping_work);
	cancel_work_sync(&conn->ping_ack_work);
	synchronize_rcu();
	drbd_incoming_destroy(conn);
	drbd_outgoing_destroy(conn);
	drbd_transport_destroy(conn->transport);
	drbd_crypto_free(conn);
	drbd_connection_put(conn);
}

static void drbd_backing_ref_release(struct percpu_ref *ref)
{
	complete_all(&container_of(ref, struct drbd_device, local)->local_idle);
}

static int drbd_alloc_gendisk(struct drbd_device *dev)
{
	struct queue_limits lim = {
		.logical_block_size = dev->conf.block_size,
		.max_hw_sectors = DRBD_MAX_BIO_SIZE >> SECTOR_SHIFT,
		.features = BLK_FEAT_STABLE_WRITES | BLK_FEAT_WRITE_CACHE |
			    BLK_FEAT_FUA,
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
	disk->fops = &drbd_blkdev_ops;
	disk->private_data = dev;
	snprintf(disk->disk_name, sizeof(disk->disk_name), "drbd%u",
		 dev->minor);
	dev->disk = disk;
	return 0;
}

/*
 * The initial reference belongs to the resource. Fails with -EEXIST if @minor
 * or @volume is in use.
 */
struct drbd_device *drbd_device_create(struct drbd_resource *res, u32 minor,
				       int volume,
				       const struct drbd_device_conf *conf)
{
	struct drbd_connection *conn;
	struct drbd_device *dev;
	unsigned long node;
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
	INIT_DELAYED_WORK(&dev->query_work, drbd_sizes_query_work);
	dev->intervals = RB_ROOT_CACHED;
	dev->ahead_writes = RB_ROOT;
	drbd_actlog_init(dev);
	INIT_LIST_HEAD(&dev->ready);
	INIT_WORK(&dev->ready_work, drbd_request_work);
	INIT_WORK(&dev->unblock_work, drbd_req_unblock_work);
	INIT_LIST_HEAD(&dev->in_sync);
	INIT_DELAYED_WORK(&dev->in_sync_work, drbd_in_sync_work);
	INIT_LIST_HEAD(&dev->discards);
	INIT_LIST_HEAD(&dev->pinned);
	INIT_WORK(&dev->discard_work, drbd_req_discard_work);
	INIT_WORK(&dev->unpin_work, drbd_req_unpin_work);
	bio_list_init(&dev->waiting);
	bio_list_init(&dev->refused);
	INIT_DELAYED_WORK(&dev->refused_work, drbd_req_refused_work);
	INIT_LIST_HEAD(&dev->opened_by);
	init_completion(&dev->local_idle);
	INIT_DELAYED_WORK(&dev->ask_work, drbd_resync_request_work);
	INIT_WORK(&dev->confirm_work, drbd_new_uuid_confirm_work);
	bio_list_init(&dev->confirm_bios);
	INIT_WORK(&dev->release_work, drbd_volume_release_disk);
	err = -ENOMEM;
	dev->reads = alloc_percpu_gfp(struct drbd_read_counters, GFP_NOIO);
	if (!dev->reads)
		goto free;
	err = percpu_ref_init(&dev->local, drbd_backing_ref_release,
			      PERCPU_REF_INIT_DEAD | PERCPU_REF_ALLOW_REINIT,
			      GFP_NOIO);
	if (err)
		goto free;
	err = drbd_minor_insert(dev);
	if (err)
		goto free;
	err = drbd_states_add_dev(&res->st, volume);
	if (err)
		goto put;
	err = drbd_alloc_gendisk(dev);
	if (err)
		goto del_state;
	err = xa_err(xa_store(&res->devices, volume, dev, GFP_NOIO));
	if (err)
		goto del_state;
	xa_for_each(&res->connections, node, conn)
		err = err ?: drbd_peer_device_add(conn, dev);
	if (err)
		goto unlist;
	err = add_disk(dev->disk);
	if (err)
		goto unlist;
	drbd_debugfs_call(add_device(dev));
	return dev;

unlist:
	drbd_peer_devices_del(dev);
	xa_erase(&res->devices, volume);
del_state:
	drbd_states_del_dev(&res->st, volume);
put:
	/* Another command may have looked it up by minor. */
	dev->unregistered = true;
	drbd_device_put(dev);
	return ERR_PTR(err);
free:
	call_rcu(&dev->rcu, drbd_device_free_rcu);
	return ERR_PTR(err);
}

/*
 * @dev must be Diskless and marked unregistered, and the state worker flushed.
 * Removes the block device, and waits for all that may still use @dev.
 */
void drbd_device_stop(struct drbd_device *dev)
{
	struct drbd_resource *res = dev->res;
	struct drbd_connection *conn;
	struct drbd_peer_device *pd;

	/* It sends the capacity, which del_gendisk() resets. */
	disable_delayed_work_sync(&dev->query_work);
	/* drbd_backing_unlink() needs the gendisk in sysfs. */
	flush_work(&dev->release_work);
	del_gendisk(dev->disk);
	wait_var_event(&dev->plugs, !atomic_read_acquire(&dev->plugs));
	/* Peers could start requests until replication was turned off. */
	wait_event(res->st.wait, !READ_ONCE(dev->requests));
	flush_delayed_work(&dev->refused_work);
	/* It queues itself again when it fails a bio while others wait. */
	while (flush_work(&dev->ready_work))
		;
	flush_work(&dev->unblock_work);
	flush_work(&dev->discard_work);
	/* Cancelling it would leave &drbd_device.confirm_bios uncompleted. */
	flush_work(&dev->confirm_work);
	disable_work_sync(&dev->confirm_work);
	/* Not under res->conf, which a before-resync helper may wait for. */
	drbd_for_each_connection(res, conn) {
		pd = drbd_peer_device_find(conn, dev->volume);
		if (!pd)
			continue;
		drbd_resync_exit(pd);
		drbd_peer_device_put(pd);
	}
	disable_delayed_work_sync(&dev->ask_work);
}

/*
 * Follows drbd_device_stop(). Drops the resource's reference; remaining openers
 * keep theirs.
 */
void drbd_device_unregister(struct drbd_device *dev)
{
	struct drbd_resource *res = dev->res;

	lockdep_assert_held(&res->conf);
	drbd_debugfs_call(del_device(dev));
	drbd_peer_devices_del(dev);
	xa_erase(&res->devices, dev->volume);
	/* Let softirqs that found the device finish queueing work. */
	spin_lock_irq(&res->st.lock);
	spin_unlock_irq(&res->st.lock);
	flush_delayed_work(&dev->in_sync_work);
	drbd_states_del_dev(&res->st, dev->volume);
	/* Only openers keep the minor in use, not a helper or /proc/drbd. */
	if (!READ_ONCE(dev->openers))
		drbd_minor_remove(dev);
	drbd_device_put(dev);
}
