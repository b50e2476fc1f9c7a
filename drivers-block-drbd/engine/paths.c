// SPDX-License-Identifier: GPL-2.0-only
/*
 * Lookup of network paths by their addresses
 */

#include "../transport/addr.h"
#include "commands.h"
#include "notify.h"

static bool same_end(const struct drbd_address *a, const struct sockaddr_storage *b, int len)
{
	return a->len == len && !memcmp(&a->sa, b, len);
}

/* They would share a listener, which cannot see the peer's configured port. */
static bool ambiguous(const struct drbd_path_ends *ends, const struct drbd_path *path)
{
	return drbd_addr_port_equal(&ends->local.sa, &path->my_addr) &&
	       drbd_addr_equal(&ends->remote.sa, &path->peer_addr);
}

static int clash(struct drbd_connection *conn, const struct drbd_path_ends *ends,
		 const struct drbd_connection *own)
{
	bool same_resource = conn->res == own->res;
	struct drbd_path *path;
	int rv = DRBD_NO_ERROR;

	rcu_read_lock();
	list_for_each_entry_rcu(path, &conn->transport->paths, list) {
		bool local = same_end(&ends->local, &path->my_addr, path->my_len);
		bool remote = same_end(&ends->remote, &path->peer_addr, path->peer_len);

		if (local && remote)
			rv = DRBD_ERR_LOCAL_AND_PEER_ADDR;
		else if (local && !same_resource)
			rv = DRBD_ERR_LOCAL_ADDR;
		else if (remote && !same_resource)
			rv = DRBD_ERR_PEER_ADDR;
		else if (conn != own && ambiguous(ends, path))
			rv = DRBD_ERR_PATH_COLLISION;
		if (rv != DRBD_NO_ERROR)
			break;
	}
	rcu_read_unlock();
	return rv;
}

/* Check a new path for conflicts with all existing ones. */
static int drbd_path_check(const struct drbd_path_ends *ends,
			   const struct drbd_connection *own)
{
	struct drbd_resource *other;
	struct drbd_connection *conn;
	unsigned long i;
	int rv = DRBD_NO_ERROR;

	lockdep_assert_held(&drbd_resources_mutex);

	rcu_read_lock();
	list_for_each_entry(other, &drbd_resources, link) {
		xa_for_each(&other->connections, i, conn) {
			if (rv == DRBD_NO_ERROR)
				rv = clash(conn, ends, own);
		}
	}
	rcu_read_unlock();
	return rv;
}

int drbd_path_add(struct drbd_cmd *cmd, struct drbd_connection *conn,
		  const struct drbd_path_ends *ends)
{
	struct drbd_path *path;
	int rv;

	if (conn->net && conn->net != cmd->net) {
		drbd_cmd_text(cmd, "connection already assigned to a different network namespace");
		return DRBD_ERR_INVALID_REQUEST;
	}
	guard(mutex)(&drbd_resources_mutex);
	rv = drbd_path_check(ends, conn);
	if (rv == DRBD_ERR_PATH_COLLISION)
		drbd_cmd_text(cmd, "path indistinguishable from path in another connection");
	if (rv != DRBD_NO_ERROR)
		return rv;
	path = drbd_path_create(conn->transport, cmd->net, &ends->local.sa,
				ends->local.len, &ends->remote.sa,
				ends->remote.len);
	if (path == ERR_PTR(-ENOMEM))
		return DRBD_ERR_NOMEM;
	if (IS_ERR(path) || drbd_transport_add_path(conn->transport, path)) {
		if (!IS_ERR(path))
			drbd_path_put(path);
		drbd_cmd_text(cmd, "add_path on transport failed");
		return DRBD_ERR_INVALID_REQUEST;
	}
	conn->net = cmd->net;
	drbd_notify_path_action(conn, path, DRBD_EVENT_CREATE);
	return DRBD_NO_ERROR;
}

struct drbd_path *drbd_path_find(struct drbd_connection *conn,
				 const struct drbd_path_ends *ends, unsigned int *count)
{
	struct drbd_path *path, *found = NULL;

	*count = 0;
	rcu_read_lock();
	list_for_each_entry_rcu(path, &conn->transport->paths, list) {
		++*count;
		if (!found && same_end(&ends->local, &path->my_addr, path->my_len) &&
		    same_end(&ends->remote, &path->peer_addr, path->peer_len) &&
		    kref_get_unless_zero(&path->kref))
			found = path;
	}
	rcu_read_unlock();
	return found;
}
