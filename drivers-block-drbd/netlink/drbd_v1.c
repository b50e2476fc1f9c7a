// SPDX-License-Identifier: GPL-2.0-only
/*
 * Family drbd version 1: the dialect of the DRBD 8.4 tools
 */

#include <linux/capability.h>
#include <net/net_namespace.h>

#include "../meta/uuid_rules.h"
#include "../state/resource.h"
#include "drbd_v1.h"
#include "family.h"

/*
 * The operations and their policies are the generated ones in drbd_nl_gen.c.
 * A request gets one reply with the result in its fixed header, or an errno if
 * it is malformed or its failure has no result code. Unlike in drbd2,
 * CAP_NET_ADMIN is enough for all commands, as it is in 8.4.
 */

#define COMMAND(cmd, object, op) \
	[DRBD_ADM_##cmd] = { DRBD_NL_NEED_##object, DRBD_NL_##op }

static const struct {
	enum drbd_nl_need need;
	enum drbd_nl_op op;
} commands[] = {
	COMMAND(GET_STATUS, MINOR, NONE),
	COMMAND(NEW_MINOR, RESOURCE, NEW_MINOR),
	COMMAND(DEL_MINOR, MINOR, DEL_MINOR),
	COMMAND(NEW_RESOURCE, NOTHING, NEW_RESOURCE),
	COMMAND(DEL_RESOURCE, RESOURCE, DEL_RESOURCE),
	COMMAND(RESOURCE_OPTS, RESOURCE, RESOURCE_OPTIONS),
	COMMAND(CONNECT, RESOURCE, CONNECT),
	COMMAND(DISCONNECT, CONNECTION, DISCONNECT),
	COMMAND(ATTACH, MINOR, ATTACH),
	COMMAND(RESIZE, MINOR, RESIZE),
	COMMAND(PRIMARY, MINOR, PRIMARY),
	COMMAND(SECONDARY, MINOR, SECONDARY),
	COMMAND(NEW_C_UUID, MINOR, NEW_CURRENT_UUID),
	COMMAND(START_OV, MINOR, START_VERIFY),
	COMMAND(DETACH, MINOR, DETACH),
	COMMAND(INVALIDATE, MINOR, INVALIDATE),
	COMMAND(INVAL_PEER, MINOR, INVALIDATE_PEER),
	COMMAND(PAUSE_SYNC, MINOR, PAUSE_SYNC),
	COMMAND(RESUME_SYNC, MINOR, RESUME_SYNC),
	COMMAND(SUSPEND_IO, MINOR, SUSPEND_IO),
	COMMAND(RESUME_IO, MINOR, RESUME_IO),
	COMMAND(OUTDATE, MINOR, OUTDATE),
	COMMAND(GET_TIMEOUT_TYPE, MINOR, TIMEOUT_TYPE),
	COMMAND(DOWN, RESOURCE, DOWN),
	COMMAND(CHG_DISK_OPTS, MINOR, DISK_OPTIONS),
	COMMAND(CHG_NET_OPTS, CONNECTION, NET_OPTIONS),
};

/* Map the results that the 8.4 tools do not know to the closest 8.4 ones. */
static int drbd_v1_ret_code(int rv)
{
	switch (rv) {
	case DRBD_SS_INTERRUPTED:
	case DRBD_SS_TIMEOUT:
	case DRBD_SS_HANDSHAKE_RETRY:
		return SS_IN_TRANSIENT_STATE;
	case DRBD_SS_PRIMARY_READER:
		return SS_DEVICE_IN_USE;
	case DRBD_SS_HANDSHAKE_DISCONNECT:
		return SS_CW_FAILED_BY_PEER;
	case DRBD_SS_WEAKLY_CONNECTED:
	case DRBD_SS_NO_QUORUM:
	case DRBD_SS_ATTACH_NO_BITMAP:
		return SS_UNKNOWN_ERROR;
	case DRBD_ERR_LOCAL_AND_PEER_ADDR:
	case DRBD_ERR_PATH_COLLISION:
		return ERR_LOCAL_ADDR;
	default:
		return rv < AFTER_LAST_ERR_CODE ? rv : ERR_INVALID_REQUEST;
	}
}

static int drbd_v1_read_context(struct drbd_v1_request *v1,
				struct genl_info *info)
{
	const struct nlattr *nest = v1->attrs[DRBD_NLA_CFG_CONTEXT];
	struct drbd_nl_request *req = v1->req;
	const struct nlattr *attr;
	bool valid = true;
	int rem;

	if (!nest)
		return 0;
	nla_for_each_nested(attr, nest, rem) {
		switch (nla_type(attr)) {
		case DRBD_A_DRBD_CFG_CONTEXT_CTX_VOLUME:
			req->cmd.volume = nla_get_u32(attr);
			break;
		case DRBD_A_DRBD_CFG_CONTEXT_CTX_RESOURCE_NAME:
			valid = nla_strscpy(req->name, attr,
					    sizeof(req->name)) >= 0;
			req->cmd.resource_name = req->name;
			break;
		case DRBD_A_DRBD_CFG_CONTEXT_CTX_MY_ADDR:
			valid = drbd_nl_get_address(attr, &v1->ends.local);
			break;
		case DRBD_A_DRBD_CFG_CONTEXT_CTX_PEER_ADDR:
			valid = drbd_nl_get_address(attr, &v1->ends.remote);
			break;
		}
		if (!valid) {
			NL_SET_ERR_MSG_ATTR(info->extack, attr,
					    "invalid name or address");
			return -EINVAL;
		}
	}
	return 0;
}

void drbd_post_doit(const struct genl_split_ops *ops, struct sk_buff *skb,
		    struct genl_info *info)
{
	struct drbd_v1_request *v1 = info->user_ptr[0];

	if (v1->req)
		drbd_nl_request_free(v1->req);
	kfree_sensitive(v1);
}

int drbd_pre_doit(const struct genl_split_ops *ops, struct sk_buff *skb,
		  struct genl_info *info)
{
	const struct drbd_genlmsghdr *header = genl_info_userhdr(info);
	struct drbd_v1_request *v1;
	int err = -ENOMEM;

	/* Tools of any version may take a resource down, for an upgrade. */
	if (info->genlhdr->version != DRBD_FAMILY_VERSION &&
	    ops->cmd != DRBD_ADM_DOWN) {
		GENL_SET_ERR_MSG(info, "wrong API version");
		return -EINVAL;
	}
	v1 = kzalloc_obj(*v1);
	if (!v1)
		return -ENOMEM;
	info->user_ptr[0] = v1;
	memcpy(v1->attrs, info->attrs, (ops->maxattr + 1) * sizeof(*v1->attrs));
	if (header->flags & DRBD_GENL_F_SET_DEFAULTS)
		v1->change = DRBD_V1_RESET;
	v1->exclusive = info->nlhdr->nlmsg_flags & NLM_F_EXCL;
	/* As in 8.4, the caller's network namespace does not matter. */
	v1->req = drbd_nl_request_new(DRBD_NL_NONE, &init_net);
	if (v1->req) {
		v1->req->cmd.minor = header->minor;
		err = drbd_v1_read_context(v1, info);
	}
	if (err)
		drbd_post_doit(ops, skb, info);
	return err;
}

static int drbd_v1_doit(struct sk_buff *skb, struct genl_info *info)
{
	struct drbd_v1_request *v1 = info->user_ptr[0];
	const struct nlattr *context = v1->attrs[DRBD_NLA_CFG_CONTEXT];
	u8 cmd = info->genlhdr->cmd;
	struct sk_buff *reply;
	int rv, err = 0;
	bool status;

	rv = drbd_v1_resolve(v1, commands[cmd].need);
	if (rv == DRBD_NO_ERROR && cmd != DRBD_ADM_GET_STATUS)
		rv = drbd_v1_run(v1, commands[cmd].op);
	/* Below the lowest enum drbd_rv, it is an errno. */
	if (rv < DRBD_SS_HANDSHAKE_RETRY)
		return rv;

	status = rv == DRBD_NO_ERROR && cmd == DRBD_ADM_GET_STATUS;
	reply = drbd_genl_reply_new(info, status ? NULL : context);
	if (!reply)
		return -ENOMEM;
	if (status)
		err = drbd_v1_put_status(reply, &v1->dump,
					 netlink_capable(skb, CAP_SYS_ADMIN));
	if (rv == DRBD_NO_ERROR && cmd == DRBD_ADM_GET_TIMEOUT_TYPE)
		err = timeout_parms_to_skb(reply, &(struct timeout_parms) {
			.timeout_type = v1->req->timeout_type });
	if (err) {
		nlmsg_free(reply);
		return err;
	}
	return drbd_genl_reply(reply, info, v1->req, drbd_v1_ret_code(rv));
}

/*
 * All these dumps iterate over volumes. Those of resources and connections send
 * a message only for the first volume of each resource.
 */
static int drbd_v1_dump_volume(struct sk_buff *skb, struct netlink_callback *cb,
			       struct drbd_nl_dump *dump)
{
	u8 cmd = genl_info_dump(cb)->genlhdr->cmd;
	bool per_resource = cmd == DRBD_ADM_GET_RESOURCES ||
			    cmd == DRBD_ADM_GET_CONNECTIONS;
	bool peer = cmd == DRBD_ADM_GET_CONNECTIONS ||
		    cmd == DRBD_ADM_GET_PEER_DEVICES;
	struct drbd_dump_84 *volume = &dump->volume_84;
	struct drbd_genlmsghdr *header;
	struct drbd_v1_view view;
	int err;

	drbd_v1_view_dump(volume, &view);
	if (per_resource && !dump->first)
		return 0;
	if (!per_resource && !view.device && cmd != DRBD_ADM_GET_STATUS)
		return 0;
	if (peer && !view.ends)
		return 0;
	header = drbd_genl_put_dump(skb, cb, view.device && !per_resource ?
				    view.device->minor : DRBD_UNSET);
	if (!header)
		return -EMSGSIZE;
	switch (cmd) {
	case DRBD_ADM_GET_RESOURCES:
		err = drbd_v1_put_object(skb, &view, DRBD_EVENT_RESOURCE, true) ?:
		      drbd_v1_put_res_opts(skb, &volume->resource.opts);
		break;
	case DRBD_ADM_GET_DEVICES:
		err = drbd_v1_put_object(skb, &view, DRBD_EVENT_DEVICE, true);
		if (!err && volume->device.has_disk)
			err = drbd_v1_put_disk_conf(skb, volume);
		break;
	case DRBD_ADM_GET_CONNECTIONS:
		err = drbd_v1_put_object(skb, &view, DRBD_EVENT_CONNECTION, true) ?:
		      drbd_v1_put_net_conf(skb, volume,
					   drbd_nl_may_dump_secrets(cb));
		break;
	case DRBD_ADM_GET_PEER_DEVICES:
		err = drbd_v1_put_object(skb, &view, DRBD_EVENT_PEER_DEVICE,
					 true);
		break;
	default:
		err = drbd_v1_put_status(skb, volume,
					 drbd_nl_may_dump_secrets(cb));
	}
	return drbd_nl_end_msg(skb, header, err);
}

/* Add the current object of the initial state, which looks like an event. */
static int drbd_v1_dump_initial_state(struct sk_buff *skb,
				      struct netlink_callback *cb,
				      struct drbd_nl_dump *dump)
{
	const struct drbd_snapshot *snapshot =
		list_first_entry(&dump->snapshots, struct drbd_snapshot, list);
	const struct drbd_event *event = &dump->event;
	struct drbd_v1_view view;
	bool more = dump->more;
	unsigned int d = 0;

	if (!snapshot->resource.is_84 || event->object == DRBD_EVENT_PATH)
		return 0;
	/* dump->more counts the paths, which are left out here. */
	if (event->object == DRBD_EVENT_CONNECTION)
		more = snapshot->n_devices;
	else if (event->object == DRBD_EVENT_DEVICE)
		d = event->device - snapshot->devices;
	else if (event->object == DRBD_EVENT_PEER_DEVICE)
		d = event->peer_device - snapshot->peer_devices;
	drbd_v1_view_snapshot(snapshot, d, &view);
	return drbd_v1_put_notification(skb, &view, event->object, cb->nlh->nlmsg_seq,
					NOTIFY_EXISTS | (more ? NOTIFY_CONTINUES : 0));
}

/* The end of the initial state, or the answer to an unknown resource name */
static int drbd_v1_dump_trailer(struct sk_buff *skb,
				struct netlink_callback *cb, bool state)
{
	struct drbd_notification_header nh = { .nh_type = NOTIFY_EXISTS };
	struct drbd_genlmsghdr *header;
	int err = 0;

	header = !state ? drbd_genl_put_dump(skb, cb, DRBD_UNSET) :
		 drbd_genl_put(skb, &drbd_v1_family, cb->nlh->nlmsg_seq,
			       DRBD_ADM_INITIAL_STATE_DONE, DRBD_UNSET);
	if (!header)
		return -EMSGSIZE;
	if (state)
		err = drbd_notification_header_to_skb(skb, &nh);
	else
		header->ret_code = ERR_RES_NOT_KNOWN;
	return drbd_nl_end_msg(skb, header, err);
}

static int drbd_v1_dumpit(struct sk_buff *skb, struct netlink_callback *cb)
{
	struct drbd_nl_dump *dump = (struct drbd_nl_dump *)cb->args[0];
	bool state = dump->kind == DRBD_NL_DUMP_STATE;
	int err;

	err = drbd_nl_dump_advance(skb, cb, dump,
				   state ? drbd_v1_dump_initial_state :
					   drbd_v1_dump_volume);
	if (!err && dump->trailer_due) {
		err = drbd_v1_dump_trailer(skb, cb, state);
		dump->trailer_due = err;
	}
	return skb->len ?: err;
}

static int drbd_v1_dump_start(struct netlink_callback *cb)
{
	const struct genl_info *info = genl_info_dump(cb);
	const struct nlattr *attr = info->attrs[DRBD_NLA_CFG_CONTEXT];
	u8 cmd = info->genlhdr->cmd;
	bool state = cmd == DRBD_ADM_GET_INITIAL_STATE;
	struct drbd_nl_dump *dump;

	dump = drbd_nl_dump_new(state ? DRBD_NL_DUMP_STATE : DRBD_NL_DUMP_84);
	if (!dump)
		return -ENOMEM;
	cb->args[0] = (long)dump;
	dump->trailer_due = state;
	if (!attr || state || cmd == DRBD_ADM_GET_RESOURCES)
		return 0;
	attr = nla_find_nested(attr, DRBD_A_DRBD_CFG_CONTEXT_CTX_RESOURCE_NAME);
	if (!attr || drbd_nl_dump_filter(dump, nla_data(attr)))
		return 0;
	dump->trailer_due = true;
	/* As in 8.4, only this dump reports an unknown name with an errno. */
	if (cmd != DRBD_ADM_GET_STATUS)
		return 0;
	drbd_nl_dump_free(dump);
	return -ENODEV;
}

static int drbd_v1_dump_done(struct netlink_callback *cb)
{
	drbd_nl_dump_free((struct drbd_nl_dump *)cb->args[0]);
	return 0;
}

/* The generated operations name one handler for each command. */
#define DOIT(name) \
	int drbd_nl_##name##_doit(struct sk_buff *skb, struct genl_info *info) \
		__alias(drbd_v1_doit)
#define DUMPIT(name) \
	int drbd_nl_##name##_dumpit(struct sk_buff *skb, struct netlink_callback *cb) \
		__alias(drbd_v1_dumpit)
#define DONE(name) \
	int drbd_adm_dump_##name##_done(struct netlink_callback *cb) \
		__alias(drbd_v1_dump_done)

DOIT(get_status);
DOIT(new_minor);
DOIT(del_minor);
DOIT(new_resource);
DOIT(del_resource);
DOIT(resource_opts);
DOIT(connect);
DOIT(disconnect);
DOIT(attach);
DOIT(resize);
DOIT(primary);
DOIT(secondary);
DOIT(new_c_uuid);
DOIT(start_ov);
DOIT(detach);
DOIT(invalidate);
DOIT(inval_peer);
DOIT(pause_sync);
DOIT(resume_sync);
DOIT(suspend_io);
DOIT(resume_io);
DOIT(outdate);
DOIT(get_timeout_type);
DOIT(down);
DOIT(chg_disk_opts);
DOIT(chg_net_opts);
DUMPIT(get_status);
DUMPIT(get_resources);
DUMPIT(get_devices);
DUMPIT(get_connections);
DUMPIT(get_peer_devices);
DUMPIT(get_initial_state);
DONE(devices);
DONE(connections);
DONE(peer_devices);

static struct genl_split_ops v1_ops[ARRAY_SIZE(drbd_nl_ops)];

/* Every dump needs our ->start() and ->done(); drbd_nl_ops[] has too few. */
static void drbd_v1_init(void)
{
	unsigned int i;

	for (i = 0; i < ARRAY_SIZE(v1_ops); i++) {
		v1_ops[i] = drbd_nl_ops[i];
		if (v1_ops[i].flags & GENL_CMD_CAP_DUMP) {
			v1_ops[i].start = drbd_v1_dump_start;
			v1_ops[i].done = drbd_v1_dump_done;
		}
	}
}

static const struct genl_multicast_group v1_groups[] = {
	[DRBD_NLGRP_EVENTS] = { DRBD_MCGRP_EVENTS },
};

struct genl_family drbd_v1_family = {
	.name = DRBD_FAMILY_NAME,
	.version = DRBD_FAMILY_VERSION,
	.hdrsize = sizeof(struct drbd_genlmsghdr),
	.netnsok = true,
	.parallel_ops = true,
	.module = THIS_MODULE,
	.split_ops = v1_ops,
	.n_split_ops = ARRAY_SIZE(v1_ops),
	.resv_start_op = DRBD_ADM_MAX + 1,
	.mcgrps = v1_groups,
	.n_mcgrps = ARRAY_SIZE(v1_groups),
};

struct drbd_nl_dialect drbd_nl_drbd_v1 = {
	.family = &drbd_v1_family,
	.init = drbd_v1_init,
	.notify = drbd_v1_notify,
	.notify_change = drbd_v1_notify_change,
};

/*
 * Family drbd version 1: commands
 *
 * In 8.4, a resource has its one connection from the start, and "connect" only
 * gives it addresses and options. It is the same here: the peer is added
 * together with the resource, so that fencing, resync options and a paused
 * resync have their place before there is a network configuration. A request
 * of version 1 thus becomes a short sequence of admin commands.
 *
 * Resources that are not in 8.4 mode are out of the reach of version 1.
 */

static int drbd_v1_run_op(struct drbd_v1_request *v1, enum drbd_nl_op op)
{
	/* After a fatal signal, the previous command may still be running. */
	if (v1->req->killed)
		return DRBD_ERR_INTR;
	v1->req->op = op;
	return drbd_nl_run(v1->req);
}

static int drbd_v1_read_nest(struct drbd_v1_request *v1,
			     const struct drbd_nl_nest *nest,
			     enum drbd_v1_read how)
{
	if (v1->req->killed)
		return DRBD_ERR_INTR;
	return drbd_v1_read_options(v1->req, v1->attrs, nest, how);
}

static int drbd_v1_read_and_run(struct drbd_v1_request *v1, enum drbd_nl_op op,
				const struct drbd_nl_nest *nest,
				enum drbd_v1_read how)
{
	int rv = drbd_v1_read_nest(v1, nest, how);

	return rv == DRBD_NO_ERROR ? drbd_v1_run_op(v1, op) : rv;
}

static bool same_address(const struct drbd_address *a,
			 const struct drbd_address *b)
{
	return a->len == b->len && !memcmp(&a->sa, &b->sa, a->len);
}

/* The configured addresses, or NULL if the connection is StandAlone */
static const struct drbd_path_addrs *drbd_v1_current_addresses(struct drbd_v1_request *v1)
{
	return drbd_v1_addresses(&v1->dump.connection.state);
}

static int find_by_addresses(struct drbd_v1_request *v1)
{
	const struct drbd_commands *commands = v1->req->commands;
	struct drbd_cmd *cmd = &v1->req->cmd;
	const struct drbd_path_addrs *ends;
	struct drbd_resource *res;
	char *name = v1->req->name;

	if (cmd->resource)
		return drbd_cmd_invalid(cmd, "no resource name expected");
	if (cmd->device)
		return drbd_cmd_invalid(cmd, "no minor number expected");
	for (*name = '\0'; (res = commands->resource_next(name));) {
		ends = commands->dump_84(res, -1, &v1->dump) ? drbd_v1_current_addresses(v1) :
							       NULL;
		if (ends && same_address(&ends->local, &v1->ends.local) &&
		    same_address(&ends->remote, &v1->ends.remote)) {
			cmd->resource = res;
			return DRBD_NO_ERROR;
		}
		commands->resource_put(res);
	}
	return drbd_cmd_invalid(cmd, "unknown connection");
}

/* Look up the objects that the request only implies, and refresh v1->dump. */
static int drbd_v1_find_objects(struct drbd_v1_request *v1)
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
		return drbd_cmd_invalid(cmd, "resource is not in 8.4 mode");
	if (!cmd->resource)
		cmd->resource =
			commands->resource_get(v1->dump.resource.state.name);
	if (cmd->device &&
	    (cmd->resource != res || !v1->dump.has_device ||
	     v1->dump.device.state.volume != volume))
		return DRBD_ERR_MINOR_INVALID;
	cmd->peer_node_id = !v1->dump.resource.opts.node_id;
	if (!cmd->connection)
		cmd->connection =
			commands->connection_get(res, cmd->peer_node_id);
	if (cmd->connection && cmd->device && !cmd->peer_device)
		cmd->peer_device =
			commands->peer_device_get(cmd->connection, volume);
	return DRBD_NO_ERROR;
}

/*
 * Find the objects of a request; DRBD_NL_NEED_CONNECTION looks one up by its
 * addresses. Returns DRBD_NO_ERROR, or the result of the request.
 */
int drbd_v1_resolve(struct drbd_v1_request *v1, enum drbd_nl_need need)
{
	bool by_addresses = need == DRBD_NL_NEED_CONNECTION;
	struct drbd_cmd *cmd = &v1->req->cmd;
	int rv;

	rv = drbd_nl_resolve_as(v1->req,
				by_addresses ? DRBD_NL_NEED_NOTHING : need);
	if (rv == DRBD_NO_ERROR && by_addresses)
		rv = find_by_addresses(v1);
	if (rv == DRBD_NO_ERROR && (cmd->resource || cmd->device))
		rv = drbd_v1_find_objects(v1);
	return rv;
}

/* The strictest fencing policy of all disks. Overwrites v1->dump. */
static u32 drbd_v1_strictest_fencing(struct drbd_v1_request *v1)
{
	struct drbd_nl_request *req = v1->req;
	struct drbd_dump_84 *dump = &v1->dump;
	u32 policy = DRBD_FENCING_DONT_CARE;
	s32 volume = -1;

	while (req->commands->dump_84(req->cmd.resource, volume, dump) &&
	       dump->has_device) {
		if (dump->device.state.disk != DRBD_D_DISKLESS)
			policy = max(policy, dump->fencing);
		volume = dump->device.state.volume;
	}
	return policy;
}

/* A resource has no peer if it is new, or if "down" has failed half way. */
static int drbd_v1_add_peer(struct drbd_v1_request *v1)
{
	struct drbd_net_conf *conf = &v1->req->conf.net_conf;
	struct drbd_cmd *cmd = &v1->req->cmd;
	int rv = DRBD_NO_ERROR;

	if (!cmd->connection) {
		drbd_options_default(&drbd_net_options, conf);
		strscpy(conf->name, "peer");
		conf->fencing_policy = drbd_v1_strictest_fencing(v1);
		rv = drbd_v1_run_op(v1, DRBD_NL_NEW_PEER);
		if (rv == DRBD_NO_ERROR)
			rv = drbd_v1_find_objects(v1);
	}
	if (rv == DRBD_NO_ERROR &&
	    (!cmd->connection || (cmd->device && !cmd->peer_device)))
		rv = drbd_cmd_invalid(cmd, "unknown connection");
	return rv;
}

static int drbd_v1_new_resource(struct drbd_v1_request *v1)
{
	struct drbd_nl_request *req = v1->req;
	struct drbd_cmd *cmd = &req->cmd;
	int rv;

	if (cmd->resource)
		return v1->exclusive ? drbd_cmd_invalid(cmd, "resource exists") :
				       DRBD_NO_ERROR;
	if (cmd->device)
		return drbd_cmd_invalid(cmd, "no minor number expected");
	rv = drbd_v1_read_nest(v1, &drbd_v1_res_opts, DRBD_V1_CREATE);
	if (rv != DRBD_NO_ERROR)
		return rv;
	req->conf.res_opts.drbd8_compat_mode = true;
	rv = drbd_v1_run_op(v1, DRBD_NL_NEW_RESOURCE);
	if (rv == DRBD_NO_ERROR)
		rv = drbd_v1_resolve(v1, DRBD_NL_NEED_RESOURCE);
	if (rv != DRBD_NO_ERROR)
		return rv;
	WRITE_ONCE(cmd->resource->tools_84, true);
	rv = drbd_v1_add_peer(v1);
	/* Undo, unless a concurrent request has added the peer for us. */
	if (rv != DRBD_NO_ERROR &&
	    drbd_v1_run_op(v1, DRBD_NL_DEL_RESOURCE) == DRBD_ERR_NET_CONFIGURED)
		rv = DRBD_NO_ERROR;
	return rv;
}

static int drbd_v1_del_resource(struct drbd_v1_request *v1)
{
	struct drbd_cmd *cmd = &v1->req->cmd;
	int rv;

	if (drbd_v1_current_addresses(v1))
		return DRBD_ERR_NET_CONFIGURED;
	if (v1->dump.has_device)
		return DRBD_ERR_RES_IN_USE;
	if (cmd->connection) {
		rv = drbd_v1_run_op(v1, DRBD_NL_DEL_PEER);
		if (!drbd_cmd_succeeded(rv))
			return rv;
		/* The next command would fail on the deleted connection. */
		v1->req->commands->connection_put(cmd->connection);
		cmd->connection = NULL;
	}
	return drbd_v1_run_op(v1, DRBD_NL_DEL_RESOURCE);
}

static int drbd_v1_new_minor(struct drbd_v1_request *v1)
{
	if (v1->req->cmd.device && v1->exclusive)
		return DRBD_ERR_MINOR_OR_VOLUME_EXISTS;
	drbd_options_default(&drbd_device_options, &v1->req->conf);
	return drbd_v1_run_op(v1, DRBD_NL_NEW_MINOR);
}

static int do_set_fencing(struct drbd_cmd *cmd, void *arg)
{
	struct drbd_nl_request *req = arg;

	return req->commands->set_fencing_84(cmd,
					     req->conf.net_conf.fencing_policy);
}

static int drbd_v1_set_fencing(struct drbd_v1_request *v1, u32 policy)
{
	struct drbd_nl_request *req = v1->req;

	if (req->killed)
		return DRBD_ERR_INTR;
	req->conf.net_conf.fencing_policy = policy;
	return drbd_cmd_run(&req->cmd, do_set_fencing, req);
}

/*
 * Fencing comes first, because it decides the state in which a disk attaches.
 * Resync options that have been validated are not refused. So they are set
 * before an attach, which may start a resync, but after a change of disk
 * options, which may be refused.
 *
 * The caller holds res->v1. set_fencing_84() only counts attached disks, so a
 * request for another volume could else lower the policy just before an attach.
 */
static int drbd_v1_configure_disk(struct drbd_v1_request *v1)
{
	bool attach = v1->req->op == DRBD_NL_ATTACH;
	enum drbd_v1_read how = attach ? DRBD_V1_CREATE : v1->change;
	u32 old = attach ? DRBD_FENCING_DONT_CARE : v1->dump.fencing;
	struct drbd_nl_request *req = v1->req;
	int rv;

	if (attach && v1->dump.device.state.disk != DRBD_D_DISKLESS)
		return DRBD_ERR_DISK_CONFIGURED;
	if (!attach && !v1->dump.device.has_disk)
		return DRBD_ERR_NO_DISK;
	rv = drbd_v1_read_nest(v1, &drbd_v1_disk_conf, how);
	if (rv == DRBD_NO_ERROR)
		rv = drbd_v1_read_nest(v1, &drbd_v1_resync_conf, how);
	if (rv == DRBD_NO_ERROR)
		rv = drbd_v1_read_nest(v1, &drbd_v1_fencing_conf, how);
	if (rv == DRBD_NO_ERROR && req->change.given)
		rv = drbd_v1_set_fencing(v1, req->conf.net_conf.fencing_policy);
	if (rv != DRBD_NO_ERROR)
		return rv;

	if (!attach)
		rv = drbd_v1_read_and_run(v1, DRBD_NL_DISK_OPTIONS,
					  &drbd_v1_disk_conf, how);
	if (rv == DRBD_NO_ERROR)
		rv = drbd_v1_read_and_run(v1, DRBD_NL_PEER_DEVICE_OPTIONS,
					  &drbd_v1_resync_conf, how);
	if (rv == DRBD_NO_ERROR && attach)
		rv = drbd_v1_read_and_run(v1, DRBD_NL_ATTACH,
					  &drbd_v1_disk_conf, how);
	/*
	 * Restore the fencing policy, unless an interrupted or concurrent
	 * attach may need the new one.
	 */
	if (!drbd_cmd_succeeded(rv) && rv != DRBD_ERR_INTR &&
	    rv != DRBD_ERR_DISK_CONFIGURED)
		drbd_v1_set_fencing(v1, old);
	return rv;
}

/* In 8.4, a StandAlone connection frees its addresses for other resources. */
static int drbd_v1_del_path(struct drbd_v1_request *v1)
{
	const struct drbd_connection_state *conn = &v1->dump.connection.state;
	unsigned int i;
	int rv;

	if (v1->req->killed)
		return DRBD_ERR_INTR;
	rv = drbd_v1_find_objects(v1);
	if (rv == DRBD_NO_ERROR && drbd_v1_current_addresses(v1))
		return DRBD_ERR_NET_CONFIGURED;
	for (i = 0; rv == DRBD_NO_ERROR && i < conn->n_paths; i++) {
		v1->req->parms.path = conn->paths[i].ends;
		rv = drbd_v1_run_op(v1, DRBD_NL_DEL_PATH);
	}
	return rv;
}

static int drbd_v1_net_options(struct drbd_v1_request *v1,
			       enum drbd_v1_read how)
{
	u32 watermark = v1->req->parms.unplug_watermark;
	int rv = drbd_v1_read_and_run(v1, DRBD_NL_NET_OPTIONS,
				      &drbd_v1_net_conf, how);

	if (rv == DRBD_NO_ERROR && (watermark || how == DRBD_V1_RESET))
		WRITE_ONCE(v1->req->cmd.resource->unplug_watermark, watermark);
	return rv;
}

static int drbd_v1_connect(struct drbd_v1_request *v1)
{
	const struct drbd_path_addrs *ends = drbd_v1_current_addresses(v1);
	int rv;

	if (!v1->ends.local.len || !v1->ends.remote.len)
		return drbd_cmd_invalid(&v1->req->cmd, "connection endpoint(s) missing");
	/* As in 8.4, these errors come before DRBD_ERR_NET_CONFIGURED. */
	if (ends && same_address(&ends->local, &v1->ends.local))
		return DRBD_ERR_LOCAL_ADDR;
	if (ends && same_address(&ends->remote, &v1->ends.remote))
		return DRBD_ERR_PEER_ADDR;
	rv = drbd_v1_del_path(v1);
	if (rv != DRBD_NO_ERROR)
		return rv;
	v1->req->parms.path = v1->ends;
	rv = drbd_v1_run_op(v1, DRBD_NL_NEW_PATH);
	if (rv == DRBD_NO_ERROR)
		rv = drbd_v1_net_options(v1, DRBD_V1_RESET);
	if (rv == DRBD_NO_ERROR)
		rv = drbd_v1_run_op(v1, DRBD_NL_CONNECT);
	if (!drbd_cmd_succeeded(rv))
		drbd_v1_del_path(v1);
	return rv;
}

/* Run a @sequence of admin commands under &drbd_resource.v1. */
static int drbd_v1_serialized(struct drbd_v1_request *v1,
			      int (*sequence)(struct drbd_v1_request *v1))
{
	struct mutex *lock = &v1->req->cmd.resource->v1;
	int rv;

	if (mutex_lock_interruptible(lock))
		return DRBD_ERR_INTR;
	rv = drbd_v1_find_objects(v1);
	if (rv == DRBD_NO_ERROR)
		rv = sequence(v1);
	mutex_unlock(lock);
	return rv;
}

static int drbd_v1_reset_net(struct drbd_v1_request *v1)
{
	int rv = drbd_v1_del_path(v1);

	if (rv != DRBD_NO_ERROR)
		return rv;
	return drbd_v1_net_options(v1, DRBD_V1_RESET);
}

static int drbd_v1_disconnect(struct drbd_v1_request *v1)
{
	int rv = drbd_v1_run_op(v1, DRBD_NL_DISCONNECT);

	if (drbd_cmd_succeeded(rv))
		drbd_v1_serialized(v1, drbd_v1_reset_net);
	return rv;
}

/* Unless connected, 8.4 only invalidates if it is StandAlone and has @role. */
static int drbd_v1_invalidate(struct drbd_v1_request *v1, enum drbd_nl_op op,
			      enum drbd_node_role role)
{
	const struct drbd_dump_84 *dump = &v1->dump;

	if (dump->device.has_disk &&
	    dump->peer_device.state.repl == DRBD_R_OFF &&
	    (drbd_v1_current_addresses(v1) ||
	     dump->resource.state.role != role))
		return DRBD_SS_NEED_CONNECTION;
	return drbd_v1_run_op(v1, op);
}

/*
 * In 8.4, a volume that is added to a Primary starts as Secondary, and a forced
 * promotion starts its initial resync. Here it is Primary already.
 */
static int drbd_v1_promote(struct drbd_v1_request *v1)
{
	const struct drbd_dump_84 *dump = &v1->dump;
	enum drbd_disk peer_disk = dump->peer_device.state.disk;

	if (dump->resource.state.role != DRBD_ROLE_PRIMARY ||
	    dump->device.state.disk != DRBD_D_INCONSISTENT ||
	    !drbd_uuid_unset(dump->device.state.current_uuid) ||
	    (peer_disk > DRBD_D_INCONSISTENT && peer_disk != DRBD_D_UNKNOWN))
		return drbd_v1_run_op(v1, DRBD_NL_PRIMARY);
	if (!v1->req->parms.force)
		return DRBD_SS_NO_UP_TO_DATE_DISK;
	v1->req->parms.new_uuid.force_resync = true;
	return drbd_v1_run_op(v1, DRBD_NL_NEW_CURRENT_UUID);
}

/* Unless connected, 8.4 only creates a UUID if it is StandAlone. */
static int drbd_v1_new_uuid(struct drbd_v1_request *v1)
{
	const struct drbd_dump_84 *dump = &v1->dump;

	if (dump->device.has_disk && drbd_v1_current_addresses(v1) &&
	    dump->peer_device.state.repl == DRBD_R_OFF)
		return DRBD_ERR_CONNECTED;
	return drbd_v1_run_op(v1, DRBD_NL_NEW_CURRENT_UUID);
}

/* Fencing handlers accept a peer without a disk only by this result. */
static int drbd_v1_outdate(struct drbd_v1_request *v1)
{
	int rv = drbd_v1_run_op(v1, DRBD_NL_OUTDATE);

	return rv == DRBD_SS_IS_DISKLESS ? DRBD_SS_LOWER_THAN_OUTDATED : rv;
}

/* Run a resolved request. Returns an enum drbd_ret or drbd_rv, or an errno. */
int drbd_v1_run(struct drbd_v1_request *v1, enum drbd_nl_op op)
{
	int rv = drbd_v1_read_parms(v1->req, v1->attrs);

	if (rv != DRBD_NO_ERROR)
		return rv;
	if (op == DRBD_NL_NEW_RESOURCE)
		return drbd_v1_new_resource(v1);
	if (op == DRBD_NL_DEL_RESOURCE)
		return drbd_v1_serialized(v1, drbd_v1_del_resource);
	/* A forced detach must get past a "down" that waits for the disk. */
	if (op != DRBD_NL_DOWN && op != DRBD_NL_DETACH)
		rv = v1->req->cmd.connection ? drbd_v1_add_peer(v1) :
		     drbd_v1_serialized(v1, drbd_v1_add_peer);
	if (rv != DRBD_NO_ERROR)
		return rv;
	switch (op) {
	case DRBD_NL_RESOURCE_OPTIONS:
		return drbd_v1_read_and_run(v1, op, &drbd_v1_res_opts,
					    v1->change);
	case DRBD_NL_NET_OPTIONS:
		return drbd_v1_net_options(v1, v1->change);
	case DRBD_NL_NEW_MINOR:
		return drbd_v1_new_minor(v1);
	case DRBD_NL_ATTACH:
	case DRBD_NL_DISK_OPTIONS:
		v1->req->op = op;
		return drbd_v1_serialized(v1, drbd_v1_configure_disk);
	case DRBD_NL_CONNECT:
		return drbd_v1_serialized(v1, drbd_v1_connect);
	case DRBD_NL_DISCONNECT:
		return drbd_v1_disconnect(v1);
	case DRBD_NL_PRIMARY:
		return drbd_v1_promote(v1);
	case DRBD_NL_NEW_CURRENT_UUID:
		return drbd_v1_new_uuid(v1);
	case DRBD_NL_OUTDATE:
		return drbd_v1_outdate(v1);
	case DRBD_NL_INVALIDATE:
		return drbd_v1_invalidate(v1, op, DRBD_ROLE_SECONDARY);
	case DRBD_NL_INVALIDATE_PEER:
		return drbd_v1_invalidate(v1, op, DRBD_ROLE_PRIMARY);
	default:
		return drbd_v1_run_op(v1, op);
	}
}

/*
 * Family drbd version 1: options and parameters
 *
 * Version 1 groups options differently than the driver. Its disk options
 * include those of the resync, which belong to the peer device, and fencing,
 * which belongs to the connection. Options that it cannot name are never
 * touched, not even by DRBD_GENL_F_SET_DEFAULTS.
 *
 * max_bio_bvecs and unplug_watermark have no effect. They are stored because
 * "drbdadm adjust" sets each option that does not read back as configured, and
 * detaches the disk to set max_bio_bvecs.
 */

#define RES(attr, kind, member) \
	DRBD_NL_FIELD(DRBD_A_RES_OPTS_##attr, kind, drbd_res_opts, member)
#define DISK(attr, kind, member) \
	DRBD_NL_FIELD(DRBD_A_DISK_CONF_##attr, kind, drbd_disk_conf, member)
#define RESYNC(attr, kind, member) \
	DRBD_NL_FIELD(DRBD_A_DISK_CONF_##attr, kind, drbd_peer_device_conf, member)
#define NET(attr, kind, member) \
	DRBD_NL_FIELD(DRBD_A_NET_CONF_##attr, kind, drbd_net_conf, member)
#define PARM(attr, kind, member) \
	DRBD_NL_FIELD(DRBD_A_##attr, kind, drbd_nl_parms, member)

static const struct drbd_nl_field res_opts_fields[] = {
	RES(CPU_MASK, STRING, cpu_mask),
	RES(ON_NO_DATA, U32, on_no_data),
};

static const struct drbd_nl_field disk_conf_fields[] = {
	DISK(BACKING_DEV, STRING, backing_dev),
	DISK(META_DEV, STRING, meta_dev),
	DISK(META_DEV_IDX, U32, meta_dev_idx),
	DISK(DISK_SIZE, U64, disk_size),
	DISK(MAX_BIO_BVECS, U32, max_bio_bvecs),
	DISK(ON_IO_ERROR, U32, on_io_error),
	DISK(RESYNC_AFTER, U32, resync_after),
	DISK(AL_EXTENTS, U32, al_extents),
	DISK(DISK_BARRIER, BOOL, disk_barrier),
	DISK(DISK_FLUSHES, BOOL, disk_flushes),
	DISK(DISK_DRAIN, BOOL, disk_drain),
	DISK(MD_FLUSHES, BOOL, md_flushes),
	DISK(DISK_TIMEOUT, U32, disk_timeout),
	DISK(READ_BALANCING, U32, read_balancing),
	DISK(AL_UPDATES, BOOL, al_updates),
	DISK(DISCARD_ZEROES_IF_ALIGNED, BOOL, discard_zeroes_if_aligned),
	DISK(RS_DISCARD_GRANULARITY, U32, rs_discard_granularity),
	DISK(DISABLE_WRITE_SAME, BOOL, disable_write_same),
};

static const struct drbd_nl_field resync_conf_fields[] = {
	RESYNC(RESYNC_RATE, U32, resync_rate),
	RESYNC(C_PLAN_AHEAD, U32, c_plan_ahead),
	RESYNC(C_DELAY_TARGET, U32, c_delay_target),
	RESYNC(C_FILL_TARGET, U32, c_fill_target),
	RESYNC(C_MAX_RATE, U32, c_max_rate),
	RESYNC(C_MIN_RATE, U32, c_min_rate),
};

static const struct drbd_nl_field fencing_conf_fields[] = {
	DRBD_NL_FIELD(DRBD_A_DISK_CONF_FENCING, U32, drbd_net_conf,
		      fencing_policy),
};

static const struct drbd_nl_field net_conf_fields[] = {
	NET(SHARED_SECRET, STRING, shared_secret),
	NET(CRAM_HMAC_ALG, STRING, cram_hmac_alg),
	NET(INTEGRITY_ALG, STRING, integrity_alg),
	NET(VERIFY_ALG, STRING, verify_alg),
	NET(CSUMS_ALG, STRING, csums_alg),
	NET(WIRE_PROTOCOL, U32, wire_protocol),
	NET(CONNECT_INT, U32, connect_int),
	NET(TIMEOUT, U32, timeout),
	NET(PING_INT, U32, ping_int),
	NET(PING_TIMEO, U32, ping_timeo),
	NET(SNDBUF_SIZE, U32, sndbuf_size),
	NET(RCVBUF_SIZE, U32, rcvbuf_size),
	NET(KO_COUNT, U32, ko_count),
	NET(MAX_BUFFERS, U32, max_buffers),
	NET(MAX_EPOCH_SIZE, U32, max_epoch_size),
	NET(AFTER_SB_0P, U32, after_sb_0p),
	NET(AFTER_SB_1P, U32, after_sb_1p),
	NET(AFTER_SB_2P, U32, after_sb_2p),
	NET(RR_CONFLICT, U32, rr_conflict),
	NET(ON_CONGESTION, U32, on_congestion),
	NET(CONG_FILL, U32, cong_fill),
	NET(CONG_EXTENTS, U32, cong_extents),
	NET(TWO_PRIMARIES, BOOL, two_primaries),
	NET(TCP_CORK, BOOL, tcp_cork),
	NET(ALWAYS_ASBP, BOOL, always_asbp),
	NET(USE_RLE, BOOL, use_rle),
	NET(CSUMS_AFTER_CRASH_ONLY, BOOL, csums_after_crash_only),
	NET(SOCK_CHECK_TIMEO, U32, sock_check_timeo),
};

#define FIELDS(nest, name) \
	.attr = DRBD_NLA_##nest, .fields = name##_fields, \
	.count = ARRAY_SIZE(name##_fields)
#define OPTIONS(name, nest, set) \
	const struct drbd_nl_nest drbd_v1_##name = { \
		FIELDS(nest, name), .options = &(set) }

OPTIONS(res_opts, RESOURCE_OPTS, drbd_res_options);
OPTIONS(disk_conf, DISK_CONF, drbd_disk_options);
OPTIONS(resync_conf, DISK_CONF, drbd_peer_device_options);
OPTIONS(fencing_conf, DISK_CONF, drbd_net_options);
OPTIONS(net_conf, NET_CONF, drbd_net_options);

static const struct drbd_nl_field connect_fields[] = {
	PARM(NET_CONF_DISCARD_MY_DATA, BOOL, connect.discard_my_data),
	PARM(NET_CONF_TENTATIVE, BOOL, connect.tentative),
	PARM(NET_CONF_UNPLUG_WATERMARK, U32, unplug_watermark),
};

static const struct drbd_nl_field set_role_fields[] = {
	PARM(SET_ROLE_PARMS_ASSUME_UPTODATE, BOOL, force),
};

static const struct drbd_nl_field resize_fields[] = {
	PARM(RESIZE_PARMS_RESIZE_SIZE, U64, resize.size),
	PARM(RESIZE_PARMS_RESIZE_FORCE, BOOL, resize.force),
	PARM(RESIZE_PARMS_NO_RESYNC, BOOL, resize.no_resync),
	PARM(RESIZE_PARMS_AL_STRIPES, U32, resize.al_stripes),
	PARM(RESIZE_PARMS_AL_STRIPE_SIZE, U32, resize.al_stripe_size),
};

static const struct drbd_nl_field start_ov_fields[] = {
	PARM(START_OV_PARMS_OV_START_SECTOR, U64, verify.start),
	PARM(START_OV_PARMS_OV_STOP_SECTOR, U64, verify.stop),
};

static const struct drbd_nl_field new_uuid_fields[] = {
	PARM(NEW_C_UUID_PARMS_CLEAR_BM, BOOL, new_uuid.clear_bitmap),
};

static const struct drbd_nl_field disconnect_fields[] = {
	PARM(DISCONNECT_PARMS_FORCE_DISCONNECT, BOOL, force),
};

static const struct drbd_nl_field detach_fields[] = {
	PARM(DETACH_PARMS_FORCE_DETACH, BOOL, detach.force),
};

static const struct drbd_nl_nest parms_nests[] = {
	{ FIELDS(NET_CONF, connect) },
	{ FIELDS(SET_ROLE_PARMS, set_role) },
	{ FIELDS(RESIZE_PARMS, resize) },
	{ FIELDS(START_OV_PARMS, start_ov) },
	{ FIELDS(NEW_C_UUID_PARMS, new_uuid) },
	{ FIELDS(DISCONNECT_PARMS, disconnect) },
	{ FIELDS(DETACH_PARMS, detach) },
};

static int drbd_v1_read_fields(struct drbd_nl_request *req,
			       struct nlattr **attrs,
			       const struct drbd_nl_nest *nest,
			       struct nlattr **tb, void *to)
{
	const struct drbd_nl_field *bad;

	memset(tb, 0, (DRBD_NL_ATTR_MAX + 1) * sizeof(*tb));
	if (!attrs[nest->attr])
		return DRBD_NO_ERROR;
	if (nla_parse_nested_deprecated(tb, DRBD_NL_ATTR_MAX, attrs[nest->attr],
					NULL, NULL))
		return drbd_nl_invalid_attr(req, "nest");
	bad = drbd_nl_get_fields(tb, nest, to);
	return bad ? drbd_nl_invalid_attr(req, bad->name) : DRBD_NO_ERROR;
}

/* Read the parameters that are not options into @req->parms. */
int drbd_v1_read_parms(struct drbd_nl_request *req, struct nlattr **attrs)
{
	struct nlattr *tb[DRBD_NL_ATTR_MAX + 1];
	int i, rv = DRBD_NO_ERROR;

	/* In 8.4, suspend-io only stops new requests. */
	req->parms.freeze = false;
	req->parms.flush_to_peers = false;
	for (i = 0; i < ARRAY_SIZE(parms_nests) && rv == DRBD_NO_ERROR; i++)
		rv = drbd_v1_read_fields(req, attrs, &parms_nests[i], tb,
					 &req->parms);
	return rv;
}

/*
 * Read and check the options of @nest into @req->conf and @req->change. Returns
 * DRBD_NO_ERROR, or DRBD_ERR_MANDATORY_TAG with a message for the user.
 */
int drbd_v1_read_options(struct drbd_nl_request *req, struct nlattr **attrs,
			 const struct drbd_nl_nest *nest, enum drbd_v1_read how)
{
	const struct drbd_option_set *set = nest->options;
	struct nlattr *tb[DRBD_NL_ATTR_MAX + 1];
	char text[DRBD_OPTION_TEXT_SIZE];
	unsigned int i;
	int rv;

	drbd_options_default(set, &req->conf);
	req->change = (struct drbd_option_change) { .values = &req->conf };
	rv = drbd_v1_read_fields(req, attrs, nest, tb, &req->conf);
	for (i = 0; i < nest->count && rv == DRBD_NO_ERROR; i++) {
		const struct drbd_nl_field *field = &nest->fields[i];
		const struct drbd_option *opt =
			drbd_option_by_offset(set, field->offset);
		bool invariant, given = tb[field->attr];

		if (!opt)
			continue;
		invariant = opt->flags & DRBD_OPTION_INVARIANT;
		if (!given && how == DRBD_V1_CREATE &&
		    opt->flags & DRBD_OPTION_REQUIRED)
			return drbd_nl_missing_attr(req, opt->name);
		if (given && invariant && how != DRBD_V1_CREATE) {
			drbd_cmd_text(&req->cmd,
				      "cannot change invariant setting");
			return DRBD_ERR_MANDATORY_TAG;
		}
		if (!drbd_option_check(opt, &req->conf, text, sizeof(text)))
			return drbd_nl_invalid_attr(req, text);
		if (given || (how != DRBD_V1_CHANGE && !invariant))
			req->change.given |= BIT_ULL(opt - set->options);
	}
	return rv;
}

int drbd_v1_put_res_opts(struct sk_buff *skb, const struct drbd_res_opts *opts)
{
	struct nlattr *nest = nla_nest_start(skb, DRBD_NLA_RESOURCE_OPTS);
	char mask[DRBD_CPU_MASK_SIZE];

	/* drbd2 can set a longer mask; the tools would reject the nest. */
	strscpy(mask, opts->cpu_mask);
	if (!nest || nla_put_string(skb, DRBD_A_RES_OPTS_CPU_MASK, mask) ||
	    nla_put_u32(skb, DRBD_A_RES_OPTS_ON_NO_DATA, opts->on_no_data))
		return -EMSGSIZE;
	nla_nest_end(skb, nest);
	return 0;
}

int drbd_v1_put_disk_conf(struct sk_buff *skb, const struct drbd_dump_84 *dump)
{
	struct nlattr *nest = nla_nest_start(skb, DRBD_NLA_DISK_CONF);

	if (!nest ||
	    drbd_nl_put_fields(skb, &drbd_v1_disk_conf, &dump->device.disk_conf, 0) ||
	    drbd_nl_put_fields(skb, &drbd_v1_resync_conf, &dump->peer_device.conf, 0) ||
	    nla_put_u32(skb, DRBD_A_DISK_CONF_FENCING, dump->fencing))
		return -EMSGSIZE;
	nla_nest_end(skb, nest);
	return 0;
}

/* Unless the reader is @admin, the shared secret is erased from @dump. */
int drbd_v1_put_net_conf(struct sk_buff *skb, struct drbd_dump_84 *dump,
			 bool admin)
{
	struct nlattr *nest = nla_nest_start(skb, DRBD_NLA_NET_CONF);
	struct drbd_net_conf *conf = &dump->connection.conf;

	if (!admin)
		memzero_explicit(conf->shared_secret,
				 sizeof(conf->shared_secret));
	if (!nest || drbd_nl_put_fields(skb, &drbd_v1_net_conf, conf, 0) ||
	    nla_put_u32(skb, DRBD_A_NET_CONF_UNPLUG_WATERMARK,
			dump->unplug_watermark ?: DRBD_UNPLUG_WATERMARK_DEF))
		return -EMSGSIZE;
	nla_nest_end(skb, nest);
	return 0;
}
