// SPDX-License-Identifier: GPL-2.0-only
/*
 * Family drbd version 1: commands
 *
 * In 8.4, a resource has its one connection from the start, and "connect" only
 * gives it addresses and options. It is the same here: the peer is added
 * together with the resource, so that fencing, resync options and a paused
 * resync have their place before there is a network configuration. A request
 * of version 1 thus becomes a short sequence of commands of the engine.
 *
 * Resources that are not in 8.4 mode are out of the reach of version 1.
 */

#include "drbd_v1.h"

static int run(struct drbd_v1_request *v1, enum drbd_nl_op op)
{
	/* The previous command may still be running. */
	if (v1->req->killed)
		return DRBD_ERR_INTR;
	v1->req->op = op;
	return drbd_nl_run(v1->req);
}

static bool succeeded(int rv)
{
	return rv >= DRBD_SS_SUCCESS && rv <= DRBD_NO_ERROR;
}

static int read_options(struct drbd_v1_request *v1,
			const struct drbd_nl_nest *nest, enum drbd_v1_read how)
{
	if (v1->req->killed)
		return DRBD_ERR_INTR;
	return drbd_v1_read_options(v1->req, v1->attrs, nest, how);
}

static int run_with(struct drbd_v1_request *v1, enum drbd_nl_op op,
		    const struct drbd_nl_nest *nest, enum drbd_v1_read how)
{
	int rv = read_options(v1, nest, how);

	return rv == DRBD_NO_ERROR ? run(v1, op) : rv;
}

static int refuse(struct drbd_v1_request *v1, const char *text)
{
	drbd_cmd_text(&v1->req->cmd, "%s", text);
	return DRBD_ERR_INVALID_REQUEST;
}

static bool same_address(const struct drbd_address *a,
			 const struct drbd_address *b)
{
	return a->len == b->len && !memcmp(&a->sa, &b->sa, a->len);
}

/* The addresses that v1->dump has, or NULL if it is StandAlone */
static const struct drbd_path_ends *addresses(struct drbd_v1_request *v1)
{
	return drbd_v1_addresses(&v1->dump.connection.state);
}

static int find_by_addresses(struct drbd_v1_request *v1)
{
	const struct drbd_commands *commands = v1->req->commands;
	struct drbd_cmd *cmd = &v1->req->cmd;
	const struct drbd_path_ends *ends;
	struct drbd_resource *res;
	char *name = v1->req->name;

	if (cmd->resource)
		return refuse(v1, "no resource name expected");
	if (cmd->device)
		return refuse(v1, "no minor number expected");
	for (*name = '\0'; (res = commands->resource_next(name));) {
		ends = commands->dump_84(res, -1, &v1->dump) ? addresses(v1) : NULL;
		if (ends && same_address(&ends->local, &v1->ends.local) &&
		    same_address(&ends->remote, &v1->ends.remote)) {
			cmd->resource = res;
			return DRBD_NO_ERROR;
		}
		commands->resource_dump(res, &v1->dump.resource);
		commands->resource_put(res);
		strscpy(v1->req->name, v1->dump.resource.state.name);
	}
	return refuse(v1, "unknown connection");
}

/* Complete the objects of the request, and describe them in v1->dump. */
static int find_objects(struct drbd_v1_request *v1)
{
	const struct drbd_commands *commands = v1->req->commands;
	struct drbd_cmd *cmd = &v1->req->cmd;
	struct drbd_resource *res = cmd->resource;
	s32 volume = 0;

	if (cmd->device) {
		res = commands->device_resource(cmd->device);
		volume = commands->device_volume(cmd->device);
	}
	if (!commands->dump_84(res, volume - 1, &v1->dump))
		return refuse(v1, "resource is not in 8.4 mode");
	if (!cmd->resource)
		cmd->resource = commands->resource_get(v1->dump.resource.state.name);
	if (cmd->device &&
	    (cmd->resource != res || !v1->dump.has_device ||
	     v1->dump.device.state.volume != volume))
		return DRBD_ERR_MINOR_INVALID;
	cmd->peer_node_id = !v1->dump.resource.opts.node_id;
	if (!cmd->connection)
		cmd->connection = commands->connection_get(res, cmd->peer_node_id);
	if (cmd->connection && cmd->device && !cmd->peer_device)
		cmd->peer_device = commands->peer_device_get(cmd->connection, volume);
	return DRBD_NO_ERROR;
}

/**
 * drbd_v1_resolve() - find the objects of a request
 * @v1: the request, with its context
 * @need: DRBD_NL_NEED_NOTHING, _MINOR, _RESOURCE, or _CONNECTION for one that
 *	is named by its addresses
 *
 * Return: DRBD_NO_ERROR, or the result of the request.
 */
int drbd_v1_resolve(struct drbd_v1_request *v1, enum drbd_nl_need need)
{
	bool by_addresses = need == DRBD_NL_NEED_CONNECTION;
	struct drbd_cmd *cmd = &v1->req->cmd;
	int rv;

	rv = drbd_nl_resolve_as(v1->req, by_addresses ? DRBD_NL_NEED_NOTHING : need);
	if (rv == DRBD_NO_ERROR && by_addresses)
		rv = find_by_addresses(v1);
	if (rv == DRBD_NO_ERROR && (cmd->resource || cmd->device))
		rv = find_objects(v1);
	return rv;
}

/* A resource has no peer if it is new, or if "down" has failed half way. */
static int add_peer(struct drbd_v1_request *v1)
{
	struct drbd_net_conf *conf = &v1->req->conf.net_conf;
	struct drbd_cmd *cmd = &v1->req->cmd;
	int rv = DRBD_NO_ERROR;

	if (!cmd->connection) {
		drbd_options_default(&drbd_net_options, conf);
		strscpy(conf->name, "peer");
		conf->fencing_policy = v1->dump.fencing;
		rv = run(v1, DRBD_NL_NEW_PEER);
		if (rv == DRBD_NO_ERROR)
			rv = find_objects(v1);
	}
	if (rv == DRBD_NO_ERROR &&
	    (!cmd->connection || (cmd->device && !cmd->peer_device)))
		rv = refuse(v1, "unknown connection");
	return rv;
}

static int new_resource(struct drbd_v1_request *v1)
{
	struct drbd_nl_request *req = v1->req;
	struct drbd_cmd *cmd = &req->cmd;
	int rv;

	if (cmd->resource)
		return v1->exclusive ? refuse(v1, "resource exists") : DRBD_NO_ERROR;
	if (cmd->device)
		return refuse(v1, "no minor number expected");
	rv = read_options(v1, &drbd_v1_res_opts, DRBD_V1_CREATE);
	if (rv != DRBD_NO_ERROR)
		return rv;
	req->conf.res_opts.drbd8_compat_mode = true;
	rv = run(v1, DRBD_NL_NEW_RESOURCE);
	if (rv == DRBD_NO_ERROR)
		rv = drbd_v1_resolve(v1, DRBD_NL_NEED_RESOURCE);
	if (rv != DRBD_NO_ERROR)
		return rv;
	rv = add_peer(v1);
	/* This is refused if a concurrent request has added the peer. */
	if (rv != DRBD_NO_ERROR &&
	    run(v1, DRBD_NL_DEL_RESOURCE) == DRBD_ERR_NET_CONFIGURED)
		rv = DRBD_NO_ERROR;
	return rv;
}

static int del_resource(struct drbd_v1_request *v1)
{
	struct drbd_cmd *cmd = &v1->req->cmd;
	int rv;

	if (addresses(v1))
		return DRBD_ERR_NET_CONFIGURED;
	if (v1->dump.has_device)
		return DRBD_ERR_RES_IN_USE;
	if (cmd->connection) {
		rv = run(v1, DRBD_NL_DEL_PEER);
		if (!succeeded(rv))
			return rv;
		/* The next command would find that it is gone, and fail. */
		v1->req->commands->connection_put(cmd->connection);
		cmd->connection = NULL;
	}
	return run(v1, DRBD_NL_DEL_RESOURCE);
}

static int new_minor(struct drbd_v1_request *v1)
{
	if (v1->req->cmd.device && v1->exclusive)
		return DRBD_ERR_MINOR_OR_VOLUME_EXISTS;
	drbd_options_default(&drbd_device_options, &v1->req->conf);
	return run(v1, DRBD_NL_NEW_MINOR);
}

static int do_set_fencing(struct drbd_cmd *cmd, void *arg)
{
	struct drbd_nl_request *req = arg;

	return req->commands->set_fencing_84(cmd, req->conf.net_conf.fencing_policy);
}

static int set_fencing(struct drbd_v1_request *v1, u32 policy)
{
	struct drbd_nl_request *req = v1->req;

	if (req->killed)
		return DRBD_ERR_INTR;
	req->conf.net_conf.fencing_policy = policy;
	return drbd_cmd_run(&req->cmd, do_set_fencing, req);
}

/*
 * Fencing comes first, because it decides the state in which a disk attaches.
 * The resync options cannot fail once they are read: they precede an attach,
 * which may start a resync, and follow a change, which may be refused.
 */
static int configure_disk(struct drbd_v1_request *v1, bool attach)
{
	enum drbd_v1_read how = attach ? DRBD_V1_CREATE : v1->change;
	u32 old = attach ? DRBD_FENCING_DONT_CARE : v1->dump.fencing;
	struct drbd_nl_request *req = v1->req;
	int rv;

	if (attach && v1->dump.device.state.disk != DRBD_D_DISKLESS)
		return DRBD_ERR_DISK_CONFIGURED;
	if (!attach && !v1->dump.device.has_disk)
		return DRBD_ERR_NO_DISK;
	rv = read_options(v1, &drbd_v1_disk_conf, how);
	if (rv == DRBD_NO_ERROR)
		rv = read_options(v1, &drbd_v1_resync_conf, how);
	if (rv == DRBD_NO_ERROR)
		rv = read_options(v1, &drbd_v1_fencing_conf, how);
	if (rv == DRBD_NO_ERROR && req->change.given)
		rv = set_fencing(v1, req->conf.net_conf.fencing_policy);
	if (rv != DRBD_NO_ERROR)
		return rv;

	if (!attach)
		rv = run_with(v1, DRBD_NL_DISK_OPTIONS, &drbd_v1_disk_conf, how);
	if (rv == DRBD_NO_ERROR)
		rv = run_with(v1, DRBD_NL_PEER_DEVICE_OPTIONS, &drbd_v1_resync_conf, how);
	if (rv == DRBD_NO_ERROR && attach)
		rv = run_with(v1, DRBD_NL_ATTACH, &drbd_v1_disk_conf, how);
	/* An attach that was interrupted may still succeed. */
	if (!succeeded(rv) && rv != DRBD_ERR_INTR)
		set_fencing(v1, old);
	return rv;
}

/* A StandAlone connection has no addresses in 8.4; others may use them. */
static int forget_addresses(struct drbd_v1_request *v1)
{
	const struct drbd_connection_state *conn = &v1->dump.connection.state;
	unsigned int i;
	int rv;

	if (v1->req->killed)
		return DRBD_ERR_INTR;
	rv = find_objects(v1);
	if (rv == DRBD_NO_ERROR && addresses(v1))
		return DRBD_ERR_NET_CONFIGURED;
	for (i = 0; rv == DRBD_NO_ERROR && i < drbd_nl_paths(conn); i++) {
		v1->req->parms.path = conn->paths[i].ends;
		rv = run(v1, DRBD_NL_DEL_PATH);
	}
	return rv;
}

static int connect_peer(struct drbd_v1_request *v1)
{
	const struct drbd_path_ends *ends = addresses(v1);
	int rv;

	if (!v1->ends.local.len || !v1->ends.remote.len)
		return refuse(v1, "connection endpoint(s) missing");
	if (ends && same_address(&ends->local, &v1->ends.local))
		return DRBD_ERR_LOCAL_ADDR;
	if (ends && same_address(&ends->remote, &v1->ends.remote))
		return DRBD_ERR_PEER_ADDR;
	rv = forget_addresses(v1);
	if (rv != DRBD_NO_ERROR)
		return rv;
	v1->req->parms.path = v1->ends;
	rv = run(v1, DRBD_NL_NEW_PATH);
	if (rv == DRBD_NO_ERROR)
		rv = run_with(v1, DRBD_NL_NET_OPTIONS, &drbd_v1_net_conf, DRBD_V1_RESET);
	if (rv == DRBD_NO_ERROR)
		rv = run(v1, DRBD_NL_CONNECT);
	if (!succeeded(rv))
		forget_addresses(v1);
	return rv;
}

static int disconnect_peer(struct drbd_v1_request *v1)
{
	int rv = run(v1, DRBD_NL_DISCONNECT);

	if (succeeded(rv) && forget_addresses(v1) == DRBD_NO_ERROR)
		run_with(v1, DRBD_NL_NET_OPTIONS, &drbd_v1_net_conf, DRBD_V1_RESET);
	return rv;
}

/**
 * drbd_v1_run() - carry out a request
 * @v1: the request, resolved
 * @op: the command of the engine that it corresponds to
 *
 * Return: &enum drbd_ret, &enum drbd_rv or a negative errno, like a command.
 */
int drbd_v1_run(struct drbd_v1_request *v1, enum drbd_nl_op op)
{
	int rv = drbd_v1_read_parms(v1->req, v1->attrs);

	if (rv != DRBD_NO_ERROR)
		return rv;
	if (op == DRBD_NL_NEW_RESOURCE)
		return new_resource(v1);
	if (op == DRBD_NL_DEL_RESOURCE)
		return del_resource(v1);
	if (op != DRBD_NL_DOWN)
		rv = add_peer(v1);
	if (rv != DRBD_NO_ERROR)
		return rv;
	switch (op) {
	case DRBD_NL_RESOURCE_OPTIONS:
		return run_with(v1, op, &drbd_v1_res_opts, v1->change);
	case DRBD_NL_NET_OPTIONS:
		return run_with(v1, op, &drbd_v1_net_conf, v1->change);
	case DRBD_NL_NEW_MINOR:
		return new_minor(v1);
	case DRBD_NL_ATTACH:
	case DRBD_NL_DISK_OPTIONS:
		return configure_disk(v1, op == DRBD_NL_ATTACH);
	case DRBD_NL_CONNECT:
		return connect_peer(v1);
	case DRBD_NL_DISCONNECT:
		return disconnect_peer(v1);
	default:
		return run(v1, op);
	}
}
