// SPDX-License-Identifier: GPL-2.0-only
/*
 * Lookup and references of the objects that represent a peer
 */

#include <linux/rcupdate.h>
#include <linux/slab.h>
#include <linux/xarray.h>

#include "connection.h"

static void drbd_connection_free_rcu(struct rcu_head *rcu)
{
	struct drbd_connection *conn =
		container_of(rcu, struct drbd_connection, rcu);

	kfree(conn->buffer);
	kfree_sensitive(conn);
}

static void drbd_connection_release(struct kref *refs)
{
	struct drbd_connection *conn =
		container_of(refs, struct drbd_connection, refs);

	drbd_resource_put(conn->res);
	call_rcu(&conn->rcu, drbd_connection_free_rcu);
}

void drbd_connection_put(struct drbd_connection *conn)
{
	kref_put(&conn->refs, drbd_connection_release);
}

/* Returns a reference, or NULL. */
struct drbd_connection *drbd_connection_find(struct drbd_resource *res,
					     int node_id)
{
	struct drbd_connection *conn;

	guard(rcu)();
	conn = xa_load(&res->connections, node_id);
	return conn && kref_get_unless_zero(&conn->refs) ? conn : NULL;
}

static void drbd_peer_device_release(struct kref *refs)
{
	struct drbd_peer_device *pd =
		container_of(refs, struct drbd_peer_device, refs);

	drbd_connection_put(pd->conn);
	drbd_device_put(pd->dev);
	kfree_rcu(pd, rcu);
}

/* May sleep. */
void drbd_peer_device_put(struct drbd_peer_device *pd)
{
	kref_put(&pd->refs, drbd_peer_device_release);
}

/* Returns a reference, or NULL. */
struct drbd_peer_device *drbd_peer_device_find(struct drbd_connection *conn,
					       int volume)
{
	struct drbd_peer_device *pd;

	guard(rcu)();
	pd = xa_load(&conn->peer_devices, volume);
	return pd && kref_get_unless_zero(&pd->refs) ? pd : NULL;
}

/*
 * Drops @prev (NULL to start) and returns a reference to the next connection in
 * node id order, or NULL.
 */
struct drbd_connection *drbd_connection_next(struct drbd_resource *res,
					     struct drbd_connection *prev)
{
	unsigned long index, start = prev ? prev->node_id + 1 : 0;
	struct drbd_connection *conn;

	rcu_read_lock();
	xa_for_each_start(&res->connections, index, conn, start) {
		if (kref_get_unless_zero(&conn->refs))
			break;
	}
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
	unsigned long index, start = prev ? prev->dev->volume + 1 : 0;
	struct drbd_peer_device *pd;

	rcu_read_lock();
	xa_for_each_start(&conn->peer_devices, index, pd, start) {
		if (kref_get_unless_zero(&pd->refs))
			break;
	}
	rcu_read_unlock();
	if (prev)
		drbd_peer_device_put(prev);
	return pd;
}

/* Does any connection have allow-two-primaries? Any context. */
bool drbd_two_primaries_allowed(struct drbd_resource *res)
{
	struct drbd_connection *conn;
	unsigned long node;

	guard(rcu)();
	drbd_for_each_connection_rcu(res, node, conn) {
		if (READ_ONCE(conn->conf.two_primaries))
			return true;
	}
	return false;
}

/*
 * May writes and UUIDs come from two Primaries? Only the connection between
 * those needs allow-two-primaries, so our own options do not rule that out.
 */
bool drbd_multi_primary(struct drbd_resource *res)
{
	return READ_ONCE(res->cluster.had_two_primaries) ||
	       drbd_two_primaries_allowed(res);
}

/* Current &enum drbd_cstate. Any context; takes the state lock. */
u32 drbd_conn_cstate(struct drbd_connection *conn)
{
	struct drbd_states *st = &conn->res->st;
	int c;

	guard(spinlock_irqsave)(&st->lock);
	c = drbd_states_conn(st, conn->node_id);
	return c < 0 ? DRBD_C_STANDALONE : st->s.conn[c].old.cstate;
}

/* Current replication state. Takes the state lock. */
enum drbd_repl drbd_peer_repl(struct drbd_peer_device *pd)
{
	struct drbd_states *st = &pd->dev->res->st;
	const struct drbd_state_pd *sp;

	guard(spinlock_irq)(&st->lock);
	sp = drbd_states_pd(st, pd->conn->node_id, pd->dev->volume);
	return sp ? sp->old.repl : DRBD_R_OFF;
}
