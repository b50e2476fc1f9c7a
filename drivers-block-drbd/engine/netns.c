// SPDX-License-Identifier: GPL-2.0-only
/*
 * Network namespace teardown
 *
 * Paths hold no reference to their namespace, or it could never be destroyed.
 * Instead, its connections are disconnected when it exits. They remain
 * configured, without paths, and can be given paths in another namespace.
 */

#include <net/net_namespace.h>

#include "incoming.h"
#include "netns.h"
#include "notify.h"
#include "receiver.h"

/* A forced disconnect, which does not wait for other state changes. */
static void disconnect(struct drbd_connection *conn)
{
	struct drbd_states *st = &conn->res->st;
	struct drbd_change chg;
	int c;

	drbd_change_begin(&chg, st, DRBD_CHG_HARD);
	chg.cause = "netns-exit";
	c = drbd_states_conn(st, conn->node_id);
	if (c >= 0 && st->s.conn[c].old.cstate > DRBD_C_DISCONNECTING)
		drbd_state_set_cstate(&st->s, c, DRBD_C_DISCONNECTING);
	drbd_change_end(&chg);
}

/* Disconnect all connections in @net; return a reference to one, or NULL. */
static struct drbd_connection *next_connection(struct net *net)
{
	struct drbd_connection *conn, *found = NULL;
	struct drbd_resource *res;

	mutex_lock(&drbd_resources_mutex);
	list_for_each_entry(res, &drbd_resources, link) {
		drbd_for_each_connection(res, conn) {
			if (READ_ONCE(conn->net) != net)
				continue;
			disconnect(conn);
			if (found)
				continue;
			kref_get(&conn->refs);
			found = conn;
		}
	}
	mutex_unlock(&drbd_resources_mutex);
	return found;
}

static void remove_paths(struct drbd_connection *conn)
{
	struct drbd_path *path;

	while ((path = list_first_entry_or_null(&conn->transport->paths, struct drbd_path, list))) {
		kref_get(&path->kref);
		/* The path is unused by now, so this cannot fail. */
		drbd_transport_remove_path(conn->transport, path);
		drbd_notify_path_action(conn, path, DRBD_EVENT_DESTROY);
		drbd_path_put(path);
	}
	conn->net = NULL;
}

static void leave(struct drbd_connection *conn)
{
	struct drbd_resource *res = conn->res;

	/* Wait without res->admin, which a usermode helper may need. */
	wait_event(res->st.wait, drbd_conn_cstate(conn) == DRBD_C_STANDALONE);
	mutex_lock(&res->admin);
	if (!conn->unregistered) {
		drbd_states_flush(&res->st);
		drbd_receiver_stop(conn);
		remove_paths(conn);
	}
	mutex_unlock(&res->admin);
}

static void __net_exit net_exit(struct net *net)
{
	struct drbd_connection *conn;

	while ((conn = next_connection(net))) {
		leave(conn);
		drbd_connection_put(conn);
	}
}

static struct pernet_operations operations = {
	.exit = net_exit,
};

int drbd_netns_init(void)
{
	/* Device operations exit before the subsystems that we use. */
	return register_pernet_device(&operations);
}

void drbd_netns_exit(void)
{
	unregister_pernet_device(&operations);
}
