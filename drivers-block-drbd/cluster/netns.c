// SPDX-License-Identifier: GPL-2.0-only
/*
 * Network paths and namespaces
 *
 * Paths hold no reference to their namespace, or it could never be destroyed.
 * Instead, its connections are disconnected when it exits. They remain
 * configured, without paths, and can be given paths in another namespace.
 */

#include <net/net_namespace.h>

#include "../net/net.h"
#include "../transport/path.h"
#include "cluster.h"

static bool drbd_path_addr_equal(const struct drbd_address *a,
				 const struct sockaddr_storage *b, int len)
{
	return a->len == len && !memcmp(&a->sa, b, len);
}

/* They would share a listener, which cannot see the peer's configured port. */
static bool drbd_path_is_ambiguous(const struct drbd_path_addrs *ends,
				   const struct drbd_path *path)
{
	return drbd_addr_port_equal(&ends->local.sa, &path->my_addr) &&
	       drbd_addr_equal(&ends->remote.sa, &path->peer_addr);
}

static int drbd_path_check_conflict(struct drbd_connection *conn,
				    const struct drbd_path_addrs *ends,
				    const struct drbd_connection *own)
{
	bool same_resource = conn->res == own->res;
	struct drbd_path *path;

	list_for_each_entry_rcu(path, &conn->transport->paths, list,
				rcu_read_lock_held()) {
		bool local = drbd_path_addr_equal(&ends->local, &path->my_addr,
						  path->my_len);
		bool remote = drbd_path_addr_equal(&ends->remote,
						   &path->peer_addr,
						   path->peer_len);

		if (local && remote)
			return DRBD_ERR_LOCAL_AND_PEER_ADDR;
		if (local && !same_resource)
			return DRBD_ERR_LOCAL_ADDR;
		if (remote && !same_resource)
			return DRBD_ERR_PEER_ADDR;
		if (conn != own && drbd_path_is_ambiguous(ends, path))
			return DRBD_ERR_PATH_COLLISION;
	}
	return DRBD_NO_ERROR;
}

/* Check a new path for conflicts with existing ones in all namespaces. */
static int drbd_path_check(const struct drbd_path_addrs *ends,
			   const struct drbd_connection *own)
{
	struct drbd_resource *other;
	struct drbd_connection *conn;
	unsigned long i;
	int rv;

	lockdep_assert_held(&drbd_resources_mutex);

	guard(rcu)();
	list_for_each_entry(other, &drbd_resources, link) {
		xa_for_each(&other->connections, i, conn) {
			rv = drbd_path_check_conflict(conn, ends, own);
			if (rv != DRBD_NO_ERROR)
				return rv;
		}
	}
	return DRBD_NO_ERROR;
}

int drbd_path_add(struct drbd_cmd *cmd, struct drbd_connection *conn,
		  const struct drbd_path_addrs *ends)
{
	struct drbd_path *path;
	int rv;

	if (conn->net && conn->net != cmd->net)
		return drbd_cmd_invalid(cmd,
					"connection already assigned to a different network namespace");
	guard(mutex)(&drbd_resources_mutex);
	rv = drbd_path_check(ends, conn);
	if (rv == DRBD_ERR_PATH_COLLISION)
		drbd_cmd_text(cmd, "path indistinguishable from path in another connection");
	if (rv != DRBD_NO_ERROR)
		return rv;
	/* Any more would be missing from dumps and events. */
	if (list_count_nodes(&conn->transport->paths) >= DRBD_MAX_PATHS)
		return drbd_cmd_invalid(cmd, "too many paths");
	path = drbd_path_create(conn->transport, cmd->net, &ends->local.sa,
				ends->local.len, &ends->remote.sa,
				ends->remote.len);
	if (!path)
		return DRBD_ERR_NOMEM;
	if (drbd_transport_add_path(conn->transport, path)) {
		drbd_path_put(path);
		return drbd_cmd_invalid(cmd, "add_path on transport failed");
	}
	conn->net = cmd->net;
	drbd_event_ops->path(conn, path, DRBD_EVENT_CREATE);
	return DRBD_NO_ERROR;
}

struct drbd_path *drbd_path_find(struct drbd_connection *conn,
				 const struct drbd_path_addrs *ends,
				 unsigned int *count)
{
	struct drbd_path *found = NULL;
	struct drbd_path *path;

	*count = 0;
	rcu_read_lock();
	list_for_each_entry_rcu(path, &conn->transport->paths, list) {
		++*count;
		if (!found &&
		    drbd_path_addr_equal(&ends->local, &path->my_addr,
					 path->my_len) &&
		    drbd_path_addr_equal(&ends->remote, &path->peer_addr,
					 path->peer_len) &&
		    kref_get_unless_zero(&path->kref))
			found = path;
	}
	rcu_read_unlock();
	return found;
}

/* A forced disconnect, which does not wait for other state changes. */
static void drbd_netns_disconnect(struct drbd_connection *conn)
{
	struct drbd_states *st = &conn->res->st;
	struct drbd_change chg;
	int c;

	drbd_change_begin(&chg, st, DRBD_CHG_HARD);
	chg.cause = "netns-exit";
	c = drbd_states_conn(st, conn->node_id);
	if (c >= 0 && st->s.conn[c].old.cstate > DRBD_C_DISCONNECTING) {
		drbd_outdate_on_leave(conn, c);
		drbd_state_set_cstate(&st->s, c, DRBD_C_DISCONNECTING);
	}
	drbd_change_end(&chg);
}

/* Disconnect all connections in @net for good. Returns false if it has none. */
static bool drbd_netns_disconnect_all(struct net *net)
{
	struct drbd_connection *conn;
	struct drbd_resource *res;
	bool any = false;

	guard(mutex)(&drbd_resources_mutex);
	list_for_each_entry(res, &drbd_resources, link) {
		drbd_for_each_connection(res, conn) {
			if (READ_ONCE(conn->net) != net)
				continue;
			/* No command can change it, as none comes from @net. */
			WRITE_ONCE(conn->net, ERR_PTR(-ENXIO));
			drbd_netns_disconnect(conn);
			any = true;
		}
	}
	return any;
}

/* Has the network namespace of @conn begun to exit? */
bool drbd_netns_gone(struct drbd_connection *conn)
{
	return IS_ERR(READ_ONCE(conn->net));
}

/* May @conn still have sockets in a namespace that is exiting? */
static bool drbd_netns_busy(struct drbd_connection *conn)
{
	guard(spinlock_irq)(&conn->res->st.lock);
	return drbd_netns_gone(conn) &&
	       test_bit(DRBD_CONN_TRANSPORT_OPEN, &conn->flags);
}

/* Returns a reference to the first connection that matches, or NULL. */
static struct drbd_connection *
drbd_netns_find(bool (*match)(struct drbd_connection *conn))
{
	struct drbd_connection *conn;
	struct drbd_resource *res;

	guard(mutex)(&drbd_resources_mutex);
	list_for_each_entry(res, &drbd_resources, link) {
		drbd_for_each_connection(res, conn) {
			if (match(conn))
				return conn;
		}
	}
	return NULL;
}

static void drbd_netns_remove_paths(struct drbd_connection *conn)
{
	struct drbd_path *path;

	while ((path = list_first_entry_or_null(&conn->transport->paths,
						struct drbd_path, list))) {
		kref_get(&path->kref);
		/* The path is unused by now, so this cannot fail. */
		drbd_transport_remove_path(conn->transport, path);
		drbd_event_ops->path(conn, path, DRBD_EVENT_DESTROY);
		drbd_path_put(path);
	}
	conn->net = NULL;
}

static void drbd_netns_release_connection(struct drbd_connection *conn)
{
	struct drbd_resource *res = conn->res;

	/* Wait without res->admin, which a usermode helper may need. */
	wait_event(res->st.wait, READ_ONCE(conn->unregistered) ||
		   drbd_conn_cstate(conn) == DRBD_C_STANDALONE);
	mutex_lock(&res->admin);
	/* A failed "down" may have restarted it; the caller then retries. */
	if (!conn->unregistered &&
	    drbd_conn_cstate(conn) == DRBD_C_STANDALONE) {
		drbd_states_flush(&res->st);
		drbd_receiver_stop(conn);
		drbd_netns_remove_paths(conn);
	}
	mutex_unlock(&res->admin);
}

static void drbd_netns_release_work(struct work_struct *work)
{
	struct drbd_connection *conn;

	while ((conn = drbd_netns_find(drbd_netns_gone))) {
		drbd_netns_release_connection(conn);
		drbd_connection_put(conn);
	}
}

static struct work_struct drbd_netns_work;

/*
 * This holds pernet_ops_rwsem and delays the cleanup of all namespaces, so it
 * only waits until the receivers have closed their sockets. The rest of a
 * disconnect writes metadata and runs a helper, which may load a module.
 */
static void __net_exit drbd_netns_pernet_exit(struct net *net)
{
	struct drbd_connection *conn;

	if (!drbd_netns_disconnect_all(net))
		return;
	queue_work(system_dfl_long_wq, &drbd_netns_work);
	while ((conn = drbd_netns_find(drbd_netns_busy))) {
		wait_event(conn->wait, !drbd_netns_busy(conn));
		drbd_connection_put(conn);
	}
}

static struct pernet_operations drbd_pernet_ops = {
	.exit = drbd_netns_pernet_exit,
};

int drbd_netns_init(void)
{
	INIT_WORK(&drbd_netns_work, drbd_netns_release_work);
	/* Device operations exit before the subsystems that we use. */
	return register_pernet_device(&drbd_pernet_ops);
}

void drbd_netns_exit(void)
{
	unregister_pernet_device(&drbd_pernet_ops);
	flush_work(&drbd_netns_work);
}
