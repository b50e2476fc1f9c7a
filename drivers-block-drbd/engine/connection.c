// SPDX-License-Identifier: GPL-2.0-only
/*
 * Connections and peer devices
 */

#include <linux/slab.h>

#include "../core/wire_packets.h"
#include "connection.h"
#include "fence.h"
#include "handshake.h"
#include "receiver.h"

static void free_connection(struct rcu_head *rcu)
{
	struct drbd_connection *conn = container_of(rcu, struct drbd_connection, rcu);

	kfree(conn->buffer);
	kfree(conn);
}

static void release_connection(struct kref *refs)
{
	struct drbd_connection *conn = container_of(refs, struct drbd_connection, refs);

	drbd_resource_put(conn->res);
	call_rcu(&conn->rcu, free_connection);
}

void drbd_connection_put(struct drbd_connection *conn)
{
	kref_put(&conn->refs, release_connection);
}

/* Returns a reference, or NULL. */
struct drbd_connection *drbd_connection_find(struct drbd_resource *res, int node_id)
{
	struct drbd_connection *conn;

	rcu_read_lock();
	conn = xa_load(&res->connections, node_id);
	if (conn && !kref_get_unless_zero(&conn->refs))
		conn = NULL;
	rcu_read_unlock();
	return conn;
}

static void free_peer_device(struct kref *refs)
{
	struct drbd_peer_device *pd = container_of(refs, struct drbd_peer_device, refs);

	drbd_connection_put(pd->conn);
	drbd_device_put(pd->dev);
	kfree_rcu(pd, rcu);
}

/* May sleep. */
void drbd_peer_device_put(struct drbd_peer_device *pd)
{
	kref_put(&pd->refs, free_peer_device);
}

/* Returns a reference, or NULL. */
struct drbd_peer_device *drbd_peer_device_find(struct drbd_connection *conn, int volume)
{
	struct drbd_peer_device *pd;

	rcu_read_lock();
	pd = xa_load(&conn->peer_devices, volume);
	if (pd && !kref_get_unless_zero(&pd->refs))
		pd = NULL;
	rcu_read_unlock();
	return pd;
}

/*
 * Drops @prev (NULL to start) and returns a reference to the next connection in
 * node id order, or NULL.
 */
struct drbd_connection *drbd_connection_next(struct drbd_resource *res,
					     struct drbd_connection *prev)
{
	unsigned long index = prev ? prev->node_id + 1 : 0;
	struct drbd_connection *conn;

	rcu_read_lock();
	conn = xa_find(&res->connections, &index, ULONG_MAX, XA_PRESENT);
	while (conn && !kref_get_unless_zero(&conn->refs))
		conn = xa_find_after(&res->connections, &index, ULONG_MAX, XA_PRESENT);
	rcu_read_unlock();
	if (prev)
		drbd_connection_put(prev);
	return conn;
}

/*
 * Drops @prev (NULL to start) and returns a reference to the next peer device
 * in volume order, or NULL. May sleep.
 */
struct drbd_peer_device *drbd_peer_device_next(struct drbd_connection *conn,
					       struct drbd_peer_device *prev)
{
	unsigned long index = prev ? prev->dev->volume + 1 : 0;
	struct drbd_peer_device *pd;

	rcu_read_lock();
	pd = xa_find(&conn->peer_devices, &index, ULONG_MAX, XA_PRESENT);
	while (pd && !kref_get_unless_zero(&pd->refs))
		pd = xa_find_after(&conn->peer_devices, &index, ULONG_MAX, XA_PRESENT);
	rcu_read_unlock();
	if (prev)
		drbd_peer_device_put(prev);
	return pd;
}

static int add_peer_device(struct drbd_connection *conn, struct drbd_device *dev)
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
	drbd_debugfs_add_peer_device(pd);
	return 0;
}

/*
 * Create the peer devices for a new @conn or a new @dev; the other is NULL. On
 * error, the caller cleans up with drbd_peer_devices_del().
 */
int drbd_peer_devices_add(struct drbd_resource *res, struct drbd_connection *conn,
			  struct drbd_device *dev)
{
	struct drbd_connection *c;
	struct drbd_device *d;
	unsigned long i;
	int err = 0;

	lockdep_assert_held(&res->conf);

	if (conn) {
		xa_for_each(&res->devices, i, d)
			err = err ?: add_peer_device(conn, d);
	} else {
		xa_for_each(&res->connections, i, c)
			err = err ?: add_peer_device(c, dev);
	}
	return err;
}

static void del_peer_device(struct drbd_connection *conn, unsigned long volume)
{
	struct drbd_peer_device *pd = xa_erase(&conn->peer_devices, volume);

	if (!pd)
		return;
	drbd_debugfs_del_peer_device(pd);
	drbd_resync_exit(pd);
	drbd_peer_device_put(pd);
}

/* Delete the peer devices of @conn or of @dev; the other is NULL. */
void drbd_peer_devices_del(struct drbd_resource *res, struct drbd_connection *conn,
			   struct drbd_device *dev)
{
	struct drbd_connection *c;
	struct drbd_peer_device *pd;
	unsigned long i;

	lockdep_assert_held(&res->conf);

	if (conn) {
		xa_for_each(&conn->peer_devices, i, pd)
			del_peer_device(conn, i);
	} else {
		xa_for_each(&res->connections, i, c)
			del_peer_device(c, dev->volume);
	}
}

static void to_transport_conf(const struct drbd_net_conf *conf, struct drbd_transport_conf *to)
{
	*to = (struct drbd_transport_conf) {
		.connect_int = conf->connect_int,
		.ping_timeo = conf->ping_timeo,
		.sock_check_timeo = conf->sock_check_timeo,
		.timeout = conf->timeout,
		.sndbuf_size = conf->sndbuf_size,
		.rcvbuf_size = conf->rcvbuf_size,
		.tls = conf->tls,
		.tls_keyring = conf->tls_keyring,
		.tls_certificate = conf->tls_certificate,
		.tls_privkey = conf->tls_privkey,
	};
	strscpy(to->tls_peer_name, conf->name);
}

static void warn_unused_secret(struct drbd_connection *conn, const struct drbd_net_conf *conf)
{
	if (conf->shared_secret[0] && !conf->cram_hmac_alg[0])
		drbd_warn(conn, "shared-secret without cram-hmac-alg: no authentication\n");
}

/* Pass the options to the transport, which may reject them. */
int drbd_connection_set_conf(struct drbd_connection *conn, const struct drbd_net_conf *conf)
{
	struct drbd_transport_conf tc;

	warn_unused_secret(conn, conf);
	to_transport_conf(conf, &tc);
	return drbd_transport_set_conf(conn->transport, &tc);
}

/*
 * @node_id must be unused. The initial reference belongs to the resource. Fails
 * with -EPROTONOSUPPORT if the transport does not exist.
 */
struct drbd_connection *drbd_connection_create(struct drbd_resource *res, int node_id,
					       const struct drbd_net_conf *conf)
{
	struct drbd_transport_conf tc;
	struct drbd_connection *conn;
	int err;

	lockdep_assert_held(&res->conf);
	conn = kzalloc_obj(*conn, GFP_NOIO);
	if (!conn)
		return ERR_PTR(-ENOMEM);
	kref_init(&conn->refs);
	conn->node_id = node_id;
	conn->conf = *conf;
	conn->buffer = kmalloc(DRBD_WIRE_BUFFER, GFP_NOIO);
	if (!conn->buffer) {
		kfree(conn);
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
	INIT_WORK(&conn->pong_work, drbd_pong_work);
	INIT_DELAYED_WORK(&conn->probe_work, drbd_probe_work);
	INIT_DELAYED_WORK(&conn->connect_work, drbd_connect_work);
	INIT_WORK(&conn->fence_work, drbd_fence_work);
	err = drbd_outgoing_init(conn);
	if (err)
		goto put;
	drbd_incoming_init(conn);
	INIT_LIST_HEAD(&conn->flush.ack.entry);
	INIT_LIST_HEAD(&conn->flush.forward.entry);
	warn_unused_secret(conn, conf);
	to_transport_conf(conf, &tc);
	conn->transport = drbd_transport_create(drbd_transport_choose(conf->transport_name,
								      conf->load_balance_paths),
						&drbd_transport_callbacks, &tc, res->name,
						conn->conf.name, conn);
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
	drbd_debugfs_add_connection(conn);
	err = drbd_peer_devices_add(res, conn, NULL);
	if (!err)
		return conn;
	drbd_peer_devices_del(res, conn, NULL);
	drbd_debugfs_del_connection(conn);
	xa_erase(&res->connections, node_id);
del_state:
	drbd_states_del_conn(&res->st, node_id);
destroy:
	drbd_transport_destroy(conn->transport);
stop_sender:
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

	lockdep_assert_held(&res->conf);
	down_write(&conn->transport_sem);
	conn->unregistered = true;
	up_write(&conn->transport_sem);
	drbd_peer_devices_del(res, conn, NULL);
	drbd_debugfs_del_connection(conn);
	xa_erase(&res->connections, conn->node_id);
	drbd_states_del_conn(&res->st, conn->node_id);
	cancel_delayed_work_sync(&conn->connect_work);
	disable_delayed_work_sync(&conn->probe_work);
	cancel_work_sync(&conn->ping_work);
	cancel_work_sync(&conn->pong_work);
	synchronize_rcu();
	drbd_outgoing_destroy(conn);
	drbd_transport_destroy(conn->transport);
	drbd_algs_free(conn);
	drbd_connection_put(conn);
}
