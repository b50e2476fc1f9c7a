// SPDX-License-Identifier: GPL-2.0-only
/*
 * The generic netlink family "drbd", version 2, used by drbd-utils 9
 *
 * A command is answered with its result in the fixed header, also if one of its
 * parameters is invalid. It gets an errno if it is not permitted, if its
 * header, top level or context is malformed, or if it fails for a reason that
 * has no DRBD result code. Unknown attributes within a nest are ignored, for
 * tools that are newer than the kernel. The policy therefore ends at the nests,
 * whose attributes are validated as they are read.
 */

#include <linux/array_size.h>
#include <linux/capability.h>
#include <net/genetlink.h>

#include "../proto/names.h"
#include "drbd_header.h"
#include "drbd_v2.h"
#include "family.h"
#include "message.h"

/*
 * Attribute tables
 */

/*
 * Option attributes, in the order of the tables in state/option_rules.c. The
 * missing numbers are those of options that were moved or removed.
 */
static const u8 disk_conf_attrs[] = {
	1, 2, 3, 4, 6, 9, 10, 16, 17, 18, 19, 20, 21, 22, 23, 24, 25, 26, 27,
};

static const u8 res_opts_attrs[] = {
	1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16,
};

static const u8 net_conf_attrs[] = {
	1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 15, 17, 18, 19, 20, 21, 22, 23,
	24, 26, 27, 29, 30, 31, 33, 34, 35, 36, 37, 38, 39, 40, 41, 42, 43, 44,
};

static const u8 device_conf_attrs[] = {
	1, 2, 3, 4,
};

static const u8 peer_device_opts_attrs[] = {
	1, 2, 3, 4, 5, 6, 7, 8, 9,
};

#define OPTIONS(name, number, set, count)				\
	static_assert(ARRAY_SIZE(name##_attrs) == (count));		\
	static const struct drbd_nl_nest drbd_v2_##name##_nest = {	\
		.attr = DRBD_V2_##number, .max = DRBD_NL_ATTR_MAX,	\
		.options = &(set), .attrs = name##_attrs }

OPTIONS(disk_conf, DISK_CONF, drbd_disk_options, DRBD_NR_DISK_OPTIONS);
OPTIONS(res_opts, RES_OPTS, drbd_res_options, DRBD_NR_RES_OPTIONS);
OPTIONS(net_conf, NET_CONF, drbd_net_options, DRBD_NR_NET_OPTIONS);
OPTIONS(device_conf, DEVICE_CONF, drbd_device_options, DRBD_NR_DEVICE_OPTIONS);
OPTIONS(peer_device_opts, PEER_DEVICE_OPTS, drbd_peer_device_options,
	DRBD_NR_PEER_DEVICE_OPTIONS);

#define PARM(number, kind, member)	DRBD_NL_FIELD(number, kind, drbd_nl_parms, member)

static const struct drbd_nl_field set_role_fields[] = {
	PARM(1, BOOL, force),
};

static const struct drbd_nl_field resize_fields[] = {
	PARM(1, U64, resize.size),
	PARM(2, BOOL, resize.force),
	PARM(3, BOOL, resize.no_resync),
	PARM(4, U32, resize.al_stripes),
	PARM(5, U32, resize.al_stripe_size),
};

static const struct drbd_nl_field start_ov_fields[] = {
	PARM(1, U64, verify.start),
	PARM(2, U64, verify.stop),
};

static const struct drbd_nl_field new_uuid_fields[] = {
	PARM(1, BOOL, new_uuid.clear_bitmap),
	PARM(2, BOOL, new_uuid.force_resync),
};

static const struct drbd_nl_field disconnect_fields[] = {
	PARM(1, BOOL, force),
};

static const struct drbd_nl_field detach_fields[] = {
	PARM(1, BOOL, detach.force),
	PARM(2, BOOL, detach.intentional_diskless),
};

static const struct drbd_nl_field invalidate_fields[] = {
	PARM(1, U32, invalidate.sync_from),
	PARM(2, BOOL, invalidate.reset_bitmap),
};

static const struct drbd_nl_field forget_peer_fields[] = {
	PARM(1, U32, forget),
};

static const struct drbd_nl_field connect_fields[] = {
	PARM(1, BOOL, connect.tentative),
	PARM(2, BOOL, connect.discard_my_data),
};

static const struct drbd_nl_field rename_fields[] = {
	PARM(1, STRING, new_name),
};

static const struct drbd_nl_field inval_peer_fields[] = {
	PARM(1, BOOL, reset_bitmap),
};

static const struct drbd_nl_field suspend_io_fields[] = {
	PARM(1, BOOL, freeze),
};

#define STATE(object, number, kind, member)				\
	DRBD_NL_FIELD(number, kind, drbd_##object##_state, member)

static const struct drbd_nl_field resource_info_fields[] = {
	STATE(resource, 1, U32, role),
	STATE(resource, 2, BOOL, susp_user),
	STATE(resource, 3, BOOL, susp_no_data),
	STATE(resource, 4, BOOL, susp_fencing),
	STATE(resource, 5, BOOL, susp_quorum),
	STATE(resource, 6, BOOL, fail_io),
};

static const struct drbd_nl_field device_info_fields[] = {
	STATE(device, 1, U32, disk),
	STATE(device, 2, BOOL, intentional_diskless),
	STATE(device, 3, BOOL, has_quorum),
	STATE(device, 5, BOOL, is_open),
	STATE(device, 4, STRING, backing_dev),
};

static const struct drbd_nl_field connection_info_fields[] = {
	STATE(connection, 1, U32, cstate),
	STATE(connection, 2, U32, role),
};

static const struct drbd_nl_field peer_device_info_fields[] = {
	STATE(peer_device, 1, U32, repl),
	STATE(peer_device, 2, U32, disk),
	STATE(peer_device, 3, BOOL32, resync_susp_user),
	STATE(peer_device, 4, BOOL32, resync_susp_peer),
	STATE(peer_device, 5, BOOL32, resync_susp_dependency),
	STATE(peer_device, 6, BOOL, intentional_diskless),
	STATE(peer_device, 7, BOOL32, resync_susp_max_parallel),
};

static const struct drbd_nl_field path_info_fields[] = {
	STATE(path, 1, BOOL, established),
};

static const struct drbd_nl_field resource_statistics_fields[] = {
	STATE(resource, 1, U32, write_ordering),
};

static const struct drbd_nl_field device_statistics_fields[] = {
	STATE(device, 1, U64, size),
	STATE(device, 2, U64, read),
	STATE(device, 3, U64, write),
	STATE(device, 4, U64, al_writes),
	STATE(device, 5, U64, bm_writes),
	STATE(device, 6, U32, upper_pending),
	STATE(device, 7, U32, lower_pending),
	STATE(device, 8, BOOL, upper_blocked),
	STATE(device, 9, BOOL, lower_blocked),
	STATE(device, 10, BOOL, al_suspended),
	STATE(device, 11, U64, exposed_data_uuid),
	STATE(device, 12, U64, current_uuid),
	STATE(device, 13, U32, disk_flags),
};

static const struct drbd_nl_field connection_statistics_fields[] = {
	STATE(connection, 1, BOOL, congested),
	STATE(connection, 2, U64, ap_in_flight),
	STATE(connection, 3, U64, rs_in_flight),
};

static const struct drbd_nl_field peer_device_statistics_fields[] = {
	STATE(peer_device, 1, U64, received),
	STATE(peer_device, 2, U64, sent),
	STATE(peer_device, 3, U32, pending),
	STATE(peer_device, 4, U32, unacked),
	STATE(peer_device, 5, U64, out_of_sync),
	STATE(peer_device, 6, U64, resync_failed),
	STATE(peer_device, 7, U64, bitmap_uuid),
	STATE(peer_device, 9, U32, flags),
	STATE(peer_device, 10, U64, rs_total),
	STATE(peer_device, 11, U64, ov_start_sector),
	STATE(peer_device, 12, U64, ov_stop_sector),
	STATE(peer_device, 13, U64, ov_position),
	STATE(peer_device, 14, U64, ov_left),
	STATE(peer_device, 15, U64, ov_skipped),
	STATE(peer_device, 16, U64, rs_same_csum),
	STATE(peer_device, 17, U64, rs_dt_start_ms),
	STATE(peer_device, 18, U64, rs_paused_ms),
	STATE(peer_device, 19, U64, rs_dt0_ms),
	STATE(peer_device, 20, U64, rs_db0_sectors),
	STATE(peer_device, 21, U64, rs_dt1_ms),
	STATE(peer_device, 22, U64, rs_db1_sectors),
	STATE(peer_device, 23, U32, rs_c_sync_rate),
	STATE(peer_device, 24, U64, uuid_flags),
};

#define NEST(name, number)						\
	static const struct drbd_nl_nest drbd_v2_##name##_nest = {	\
		.attr = DRBD_V2_##number, .max = DRBD_NL_ATTR_MAX,	\
		.fields = name##_fields, .count = ARRAY_SIZE(name##_fields) }

NEST(set_role, SET_ROLE_PARMS);
NEST(resize, RESIZE_PARMS);
NEST(start_ov, START_OV_PARMS);
NEST(new_uuid, NEW_C_UUID_PARMS);
NEST(disconnect, DISCONNECT_PARMS);
NEST(detach, DETACH_PARMS);
NEST(invalidate, INVALIDATE_PARMS);
NEST(forget_peer, FORGET_PEER_PARMS);
NEST(connect, CONNECT_PARMS);
NEST(rename, RENAME_RESOURCE_PARMS);
NEST(inval_peer, INVAL_PEER_PARMS);
NEST(suspend_io, SUSPEND_IO_PARMS);
NEST(resource_info, RESOURCE_INFO);
NEST(device_info, DEVICE_INFO);
NEST(connection_info, CONNECTION_INFO);
NEST(peer_device_info, PEER_DEVICE_INFO);
NEST(path_info, PATH_INFO);
NEST(resource_statistics, RESOURCE_STATISTICS);
NEST(device_statistics, DEVICE_STATISTICS);
NEST(connection_statistics, CONNECTION_STATISTICS);
NEST(peer_device_statistics, PEER_DEVICE_STATISTICS);

struct command {
	enum drbd_nl_op op;
	const struct drbd_nl_nest *nest;	/* its parameters, or NULL */
};

#define COMMAND(number, which)						\
	[DRBD_V2_##number] = { .op = DRBD_NL_##which }
#define COMMAND_WITH(number, which, parms)				\
	[DRBD_V2_##number] = { .op = DRBD_NL_##which, .nest = &drbd_v2_##parms##_nest }

static const struct command commands[] = {
	COMMAND_WITH(NEW_MINOR, NEW_MINOR, device_conf),
	COMMAND(DEL_MINOR, DEL_MINOR),
	COMMAND_WITH(NEW_RESOURCE, NEW_RESOURCE, res_opts),
	COMMAND(DEL_RESOURCE, DEL_RESOURCE),
	COMMAND_WITH(RESOURCE_OPTS, RESOURCE_OPTIONS, res_opts),
	COMMAND_WITH(CONNECT, CONNECT, connect),
	COMMAND_WITH(DISCONNECT, DISCONNECT, disconnect),
	COMMAND_WITH(ATTACH, ATTACH, disk_conf),
	COMMAND_WITH(RESIZE, RESIZE, resize),
	COMMAND_WITH(PRIMARY, PRIMARY, set_role),
	COMMAND_WITH(SECONDARY, SECONDARY, set_role),
	COMMAND_WITH(NEW_C_UUID, NEW_CURRENT_UUID, new_uuid),
	COMMAND_WITH(START_OV, START_VERIFY, start_ov),
	COMMAND_WITH(DETACH, DETACH, detach),
	COMMAND_WITH(INVALIDATE, INVALIDATE, invalidate),
	COMMAND_WITH(INVAL_PEER, INVALIDATE_PEER, inval_peer),
	COMMAND(PAUSE_SYNC, PAUSE_SYNC),
	COMMAND(RESUME_SYNC, RESUME_SYNC),
	COMMAND_WITH(SUSPEND_IO, SUSPEND_IO, suspend_io),
	COMMAND(RESUME_IO, RESUME_IO),
	COMMAND(OUTDATE, OUTDATE),
	COMMAND(GET_TIMEOUT_TYPE, TIMEOUT_TYPE),
	COMMAND(DOWN, DOWN),
	COMMAND_WITH(CHG_DISK_OPTS, DISK_OPTIONS, disk_conf),
	COMMAND_WITH(CHG_NET_OPTS, NET_OPTIONS, net_conf),
	COMMAND_WITH(FORGET_PEER, FORGET_PEER, forget_peer),
	COMMAND_WITH(CHG_PEER_DEVICE_OPTS, PEER_DEVICE_OPTIONS, peer_device_opts),
	COMMAND_WITH(NEW_PEER, NEW_PEER, net_conf),
	COMMAND(NEW_PATH, NEW_PATH),
	COMMAND_WITH(DEL_PEER, DEL_PEER, disconnect),
	COMMAND(DEL_PATH, DEL_PATH),
	COMMAND_WITH(RENAME_RESOURCE, RENAME_RESOURCE, rename),
};

/* Nest 8 only exists in version 1. */
static const struct nla_policy policy[DRBD_V2_NEST_MAX + 1] = {
	[DRBD_V2_CFG_REPLY ... DRBD_V2_RESIZE_PARMS] = { .type = NLA_NESTED },
	[DRBD_V2_START_OV_PARMS ... DRBD_V2_NEST_MAX] = { .type = NLA_NESTED },
};

/* Read an optional u32. Returns false if its length is wrong. */
static bool get_u32(const struct nlattr *attr, u32 *value)
{
	if (!attr)
		return true;
	if (nla_len(attr) != sizeof(u32))
		return false;
	*value = nla_get_u32(attr);
	return true;
}

/* A malformed context is answered with an errno. */
static int drbd_v2_get_context(struct drbd_nl_request *req,
			       struct genl_info *info)
{
	const struct drbd_genlmsghdr *header = genl_info_userhdr(info);
	struct nlattr *tb[DRBD_V2_CTX_MAX + 1], *name;
	int err;

	req->cmd.minor = header->minor;
	if (!info->attrs[DRBD_V2_CFG_CONTEXT])
		return 0;
	err = nla_parse_nested_deprecated(tb, DRBD_V2_CTX_MAX,
					  info->attrs[DRBD_V2_CFG_CONTEXT],
					  NULL, info->extack);
	if (err)
		return err;
	name = tb[DRBD_V2_CTX_RESOURCE_NAME];
	if (name) {
		if (strnlen(nla_data(name), nla_len(name)) == nla_len(name) ||
		    nla_strscpy(req->name, name, sizeof(req->name)) < 0) {
			NL_SET_ERR_MSG_ATTR(info->extack, name,
					    "invalid ctx_resource_name");
			return -EINVAL;
		}
		req->cmd.resource_name = req->name;
	}
	if (!get_u32(tb[DRBD_V2_CTX_VOLUME], &req->cmd.volume) ||
	    !get_u32(tb[DRBD_V2_CTX_PEER_NODE_ID], &req->cmd.peer_node_id)) {
		NL_SET_ERR_MSG_ATTR(info->extack,
				    info->attrs[DRBD_V2_CFG_CONTEXT],
				    "invalid ctx_volume or ctx_peer_node_id");
		return -EINVAL;
	}
	return 0;
}

static int drbd_v2_get_path(struct drbd_nl_request *req,
			    const struct nlattr *nest)
{
	static const char *const names[] = { "my_addr", "peer_addr" };
	struct drbd_path_addrs *path = &req->parms.path;
	struct nlattr *tb[DRBD_V2_PEER_ADDR + 1];
	unsigned int i;

	if (!nest)
		return drbd_nl_missing_attr(req, names[0]);
	if (nla_parse_nested_deprecated(tb, DRBD_V2_PEER_ADDR, nest, NULL,
					NULL))
		return drbd_nl_invalid_attr(req, "nest");
	for (i = 0; i < ARRAY_SIZE(names); i++) {
		if (!tb[DRBD_V2_MY_ADDR + i])
			return drbd_nl_missing_attr(req, names[i]);
		if (!drbd_nl_get_address(tb[DRBD_V2_MY_ADDR + i],
					 i ? &path->remote : &path->local))
			return drbd_nl_invalid_attr(req, names[i]);
	}
	return DRBD_NO_ERROR;
}

static int drbd_v2_get_parms(struct drbd_nl_request *req,
			     struct genl_info *info)
{
	const struct drbd_nl_nest *nest = commands[info->genlhdr->cmd].nest;
	const struct drbd_genlmsghdr *header = genl_info_userhdr(info);
	struct nlattr *tb[DRBD_NL_ATTR_MAX + 1], *attr;
	bool defaults = header->flags & DRBD_GENL_F_SET_DEFAULTS;

	if (req->op == DRBD_NL_NEW_PATH || req->op == DRBD_NL_DEL_PATH)
		return drbd_v2_get_path(req, info->attrs[DRBD_V2_PATH_PARMS]);
	if (!nest)
		return DRBD_NO_ERROR;
	attr = info->attrs[nest->attr];
	if (!attr && req->op == DRBD_NL_NEW_PEER)
		return drbd_nl_missing_attr(req, "net_conf");
	if (attr &&
	    nla_parse_nested_deprecated(tb, nest->max, attr, NULL, NULL))
		return drbd_nl_invalid_attr(req, "nest");
	return drbd_nl_read_parms(req, nest, attr, tb, defaults, NULL);
}

static int drbd_v2_pre_doit(const struct genl_split_ops *ops,
			    struct sk_buff *skb, struct genl_info *info)
{
	struct drbd_nl_request *req;
	int err;

	/* During an upgrade, tools of any version may take a resource down. */
	if (info->genlhdr->version != DRBD_V2_VERSION &&
	    ops->cmd != DRBD_V2_DOWN) {
		GENL_SET_ERR_MSG(info, "wrong API version");
		return -EINVAL;
	}
	if (!netlink_capable(skb, CAP_SYS_ADMIN)) {
		GENL_SET_ERR_MSG(info, "CAP_SYS_ADMIN required");
		return -EPERM;
	}
	req = drbd_nl_request_new(commands[ops->cmd].op, genl_info_net(info));
	if (!req)
		return -ENOMEM;
	err = drbd_v2_get_context(req, info);
	if (err) {
		drbd_nl_request_free(req);
		return err;
	}
	info->user_ptr[0] = req;
	return 0;
}

static void drbd_v2_post_doit(const struct genl_split_ops *ops,
			      struct sk_buff *skb, struct genl_info *info)
{
	drbd_nl_request_free(info->user_ptr[0]);
}

static int put_timeout_type(struct sk_buff *skb, u32 type)
{
	struct nlattr *nest = nla_nest_start_noflag(skb, DRBD_V2_TIMEOUT_PARMS);

	if (!nest || nla_put_u32(skb, DRBD_V2_TIMEOUT_TYPE, type))
		return -EMSGSIZE;
	nla_nest_end(skb, nest);
	return 0;
}

static int drbd_v2_doit(struct sk_buff *skb, struct genl_info *info)
{
	struct drbd_nl_request *req = info->user_ptr[0];
	int result = drbd_nl_resolve(req);
	struct sk_buff *reply;

	if (result == DRBD_NO_ERROR)
		result = drbd_v2_get_parms(req, info);
	if (result == DRBD_NO_ERROR)
		result = drbd_nl_run(req);
	/* Below the lowest enum drbd_rv, it is an errno. */
	if (result < DRBD_SS_HANDSHAKE_RETRY)
		return result;

	reply = drbd_genl_reply_new(info, info->attrs[DRBD_V2_CFG_CONTEXT]);
	if (!reply)
		return -ENOMEM;
	if (req->op == DRBD_NL_TIMEOUT_TYPE && result == DRBD_NO_ERROR &&
	    put_timeout_type(reply, req->timeout_type)) {
		nlmsg_free(reply);
		return -EMSGSIZE;
	}
	return drbd_genl_reply(reply, info, req, result);
}

/*
 * Dumps and events
 *
 * The initial state dump consists of messages that look like events: they come
 * from port 0 and lack NLM_F_MULTI.
 */

static struct genl_family drbd_v2_family;

static int put_addresses(struct sk_buff *skb, int local, int remote,
			 const struct drbd_path_addrs *ends)
{
	if (nla_put(skb, local, ends->local.len, &ends->local.sa) ||
	    nla_put(skb, remote, ends->remote.len, &ends->remote.sa))
		return -EMSGSIZE;
	return 0;
}

/* Put an object's identifiers, omitting those that are DRBD_UNSET or NULL. */
static int drbd_v2_put_context(struct sk_buff *skb, const char *resource,
			       u32 volume, u32 peer_node_id,
			       const char *conn_name,
			       const struct drbd_path_addrs *path)
{
	struct nlattr *nest = nla_nest_start_noflag(skb, DRBD_V2_CFG_CONTEXT);

	if (!nest)
		return -EMSGSIZE;
	if (peer_node_id != DRBD_UNSET &&
	    nla_put_u32(skb, DRBD_V2_CTX_PEER_NODE_ID, peer_node_id))
		return -EMSGSIZE;
	if (volume != DRBD_UNSET &&
	    nla_put_u32(skb, DRBD_V2_CTX_VOLUME, volume))
		return -EMSGSIZE;
	if (nla_put_string(skb, DRBD_V2_CTX_RESOURCE_NAME, resource))
		return -EMSGSIZE;
	if (path && put_addresses(skb, DRBD_V2_CTX_MY_ADDR,
				  DRBD_V2_CTX_PEER_ADDR, path))
		return -EMSGSIZE;
	if (conn_name && nla_put_string(skb, DRBD_V2_CTX_CONN_NAME, conn_name))
		return -EMSGSIZE;
	nla_nest_end(skb, nest);
	return 0;
}

static int put_notification_header(struct sk_buff *skb, u32 type)
{
	struct nlattr *nest =
		nla_nest_start_noflag(skb, DRBD_V2_NOTIFICATION_HEADER);

	if (!nest || nla_put_u32(skb, DRBD_V2_NH_TYPE, type))
		return -EMSGSIZE;
	nla_nest_end(skb, nest);
	return 0;
}

static int put_nest(struct sk_buff *skb, const struct drbd_nl_nest *nest,
		    const void *from)
{
	struct nlattr *start = nla_nest_start_noflag(skb, nest->attr);

	if (!start || drbd_nl_put_fields(skb, nest, from, DRBD_V2_PAD))
		return -EMSGSIZE;
	nla_nest_end(skb, start);
	return 0;
}

static int put_device_statistics(struct sk_buff *skb,
				 const struct drbd_device_state *state)
{
	struct nlattr *nest =
		nla_nest_start_noflag(skb, DRBD_V2_DEVICE_STATISTICS);

	if (!nest ||
	    drbd_nl_put_fields(skb, &drbd_v2_device_statistics_nest, state,
			       DRBD_V2_PAD) ||
	    nla_put(skb, DRBD_V2_HISTORY_UUIDS,
		    state->history_given ? sizeof(state->history_uuids) : 0,
		    state->history_uuids))
		return -EMSGSIZE;
	nla_nest_end(skb, nest);
	return 0;
}

static int drbd_v2_put_paths(struct sk_buff *skb,
			     const struct drbd_connection_state *state)
{
	struct nlattr *nest = nla_nest_start_noflag(skb, DRBD_V2_PATH_PARMS);
	unsigned int i;

	if (!nest)
		return -EMSGSIZE;
	for (i = 0; i < state->n_paths; i++)
		if (put_addresses(skb, DRBD_V2_MY_ADDR | DRBD_V2_PATH_BIT,
				  DRBD_V2_PEER_ADDR | DRBD_V2_PATH_BIT,
				  &state->paths[i].ends))
			return -EMSGSIZE;
	nla_nest_end(skb, nest);
	return 0;
}

static int put_new_name(struct sk_buff *skb, const char *name)
{
	struct nlattr *nest =
		nla_nest_start_noflag(skb, DRBD_V2_RENAME_RESOURCE_INFO);

	if (!nest || nla_put_string(skb, DRBD_V2_RES_NEW_NAME, name))
		return -EMSGSIZE;
	nla_nest_end(skb, nest);
	return 0;
}

static int drbd_v2_put_helper(struct sk_buff *skb,
			      const struct drbd_helper_event *helper)
{
	struct nlattr *nest = nla_nest_start_noflag(skb, DRBD_V2_HELPER_INFO);

	if (!nest || nla_put_string(skb, DRBD_V2_HELPER_NAME, helper->name) ||
	    nla_put_u32(skb, DRBD_V2_HELPER_STATUS, helper->status))
		return -EMSGSIZE;
	nla_nest_end(skb, nest);
	return 0;
}

static int drbd_v2_put_resource_event(struct sk_buff *skb,
				      const struct drbd_event *event, u32 type)
{
	const struct drbd_resource_state *state = event->resource;
	bool info = event->action != DRBD_EVENT_DESTROY &&
		    event->action != DRBD_EVENT_RENAME;

	if (drbd_v2_put_context(skb, state->name, DRBD_UNSET, DRBD_UNSET, NULL,
				NULL) ||
	    put_notification_header(skb, type) ||
	    (info && put_nest(skb, &drbd_v2_resource_info_nest, state)) ||
	    put_nest(skb, &drbd_v2_resource_statistics_nest, state) ||
	    (event->new_name && put_new_name(skb, event->new_name)))
		return -EMSGSIZE;
	return 0;
}

static int drbd_v2_put_device_event(struct sk_buff *skb,
				    const struct drbd_event *event, u32 type)
{
	const struct drbd_device_state *state = event->device;

	if (drbd_v2_put_context(skb, state->resource, state->volume, DRBD_UNSET,
				NULL, NULL) ||
	    put_notification_header(skb, type) ||
	    (event->action != DRBD_EVENT_DESTROY &&
	     put_nest(skb, &drbd_v2_device_info_nest, state)) ||
	    put_device_statistics(skb, state))
		return -EMSGSIZE;
	return 0;
}

static int drbd_v2_put_connection_event(struct sk_buff *skb,
					const struct drbd_event *event,
					u32 type)
{
	const struct drbd_connection_state *state = event->connection;

	if (drbd_v2_put_context(skb, state->resource, DRBD_UNSET,
				state->peer_node_id, state->name, NULL) ||
	    put_notification_header(skb, type) ||
	    (event->action != DRBD_EVENT_DESTROY &&
	     put_nest(skb, &drbd_v2_connection_info_nest, state)) ||
	    drbd_v2_put_paths(skb, state) ||
	    put_nest(skb, &drbd_v2_connection_statistics_nest, state))
		return -EMSGSIZE;
	return 0;
}

static int drbd_v2_put_peer_device_event(struct sk_buff *skb,
					 const struct drbd_event *event,
					 u32 type)
{
	const struct drbd_peer_device_state *state = event->peer_device;

	if (drbd_v2_put_context(skb, state->resource, state->volume,
				state->peer_node_id, state->conn_name, NULL) ||
	    put_notification_header(skb, type) ||
	    (event->action != DRBD_EVENT_DESTROY &&
	     put_nest(skb, &drbd_v2_peer_device_info_nest, state)) ||
	    put_nest(skb, &drbd_v2_peer_device_statistics_nest, state))
		return -EMSGSIZE;
	return 0;
}

static int drbd_v2_put_path_event(struct sk_buff *skb,
				  const struct drbd_event *event, u32 type)
{
	const struct drbd_path_event *path = event->path;

	if (drbd_v2_put_context(skb, path->resource, DRBD_UNSET,
				path->peer_node_id, path->conn_name,
				&path->path->ends) ||
	    put_notification_header(skb, type) ||
	    put_nest(skb, &drbd_v2_path_info_nest, path->path))
		return -EMSGSIZE;
	return 0;
}

static int drbd_v2_put_helper_event(struct sk_buff *skb,
				    const struct drbd_event *event, u32 type)
{
	const struct drbd_helper_event *helper = event->helper;

	if (drbd_v2_put_context(skb, helper->resource, helper->volume,
				helper->peer_node_id, helper->conn_name,
				NULL) ||
	    put_notification_header(skb, type) ||
	    drbd_v2_put_helper(skb, helper))
		return -EMSGSIZE;
	return 0;
}

static const struct {
	u8 cmd;
	int (*put)(struct sk_buff *skb, const struct drbd_event *event, u32 type);
} events[] = {
	[DRBD_EVENT_RESOURCE] = { DRBD_V2_RESOURCE_STATE,
				  drbd_v2_put_resource_event },
	[DRBD_EVENT_DEVICE] = { DRBD_V2_DEVICE_STATE,
				drbd_v2_put_device_event },
	[DRBD_EVENT_CONNECTION] = { DRBD_V2_CONNECTION_STATE,
				    drbd_v2_put_connection_event },
	[DRBD_EVENT_PEER_DEVICE] = { DRBD_V2_PEER_DEVICE_STATE,
				     drbd_v2_put_peer_device_event },
	[DRBD_EVENT_PATH] = { DRBD_V2_PATH_STATE, drbd_v2_put_path_event },
	[DRBD_EVENT_HELPER] = { DRBD_V2_HELPER, drbd_v2_put_helper_event },
};

static u32 drbd_v2_event_minor(const struct drbd_event *event)
{
	if (event->object == DRBD_EVENT_DEVICE)
		return event->device->minor;
	return event->object == DRBD_EVENT_HELPER ? event->helper->minor :
						    DRBD_UNSET;
}

static int drbd_v2_put_event(struct sk_buff *skb,
			     const struct drbd_event *event, u32 seq, bool more)
{
	u32 type = event->action | (more ? DRBD_V2_CONTINUES : 0);
	struct drbd_genlmsghdr *header;

	header = drbd_genl_put(skb, &drbd_v2_family, seq,
			       events[event->object].cmd,
			       drbd_v2_event_minor(event));
	if (!header)
		return -EMSGSIZE;
	return drbd_nl_end_msg(skb, header,
			       events[event->object].put(skb, event, type));
}

static const enum drbd_nl_dump_kind dump_kinds[] = {
	[DRBD_V2_GET_RESOURCES] = DRBD_NL_DUMP_RESOURCES,
	[DRBD_V2_GET_DEVICES] = DRBD_NL_DUMP_DEVICES,
	[DRBD_V2_GET_CONNECTIONS] = DRBD_NL_DUMP_CONNECTIONS,
	[DRBD_V2_GET_PEER_DEVICES] = DRBD_NL_DUMP_PEER_DEVICES,
	[DRBD_V2_GET_PATHS] = DRBD_NL_DUMP_PATHS,
	[DRBD_V2_GET_INITIAL_STATE] = DRBD_NL_DUMP_STATE,
};

/* A dump of devices, connections, peer devices or paths may name a resource. */
static int drbd_v2_dump_filter(struct drbd_nl_dump *dump,
			       const struct genl_info *info,
			       struct netlink_ext_ack *extack)
{
	struct nlattr *tb[DRBD_V2_CTX_MAX + 1], *attr;
	char name[DRBD_NAME_SIZE];
	int err;

	attr = info->attrs[DRBD_V2_CFG_CONTEXT];
	if (!attr || dump->kind == DRBD_NL_DUMP_RESOURCES)
		return 0;
	err = nla_parse_nested_deprecated(tb, DRBD_V2_CTX_MAX, attr, NULL,
					  extack);
	if (err)
		return err;
	attr = tb[DRBD_V2_CTX_RESOURCE_NAME];
	if (!attr)
		return 0;
	if (nla_strscpy(name, attr, sizeof(name)) < 0 ||
	    !drbd_nl_dump_filter(dump, name)) {
		/* The trailer will report the unknown resource. */
		dump->done = true;
		dump->trailer_due = true;
	}
	return 0;
}

static int drbd_v2_dump_start(struct netlink_callback *cb)
{
	const struct genl_info *info = genl_info_dump(cb);
	struct drbd_nl_dump *dump;
	int err = 0;

	if (info->genlhdr->version != DRBD_V2_VERSION) {
		NL_SET_ERR_MSG(cb->extack, "wrong API version");
		return -EINVAL;
	}
	dump = drbd_nl_dump_new(dump_kinds[info->genlhdr->cmd]);
	if (!dump)
		return -ENOMEM;
	cb->args[0] = (long)dump;
	if (dump->kind == DRBD_NL_DUMP_STATE)
		dump->trailer_due = true;
	else
		err = drbd_v2_dump_filter(dump, info, cb->extack);
	if (err)
		drbd_nl_dump_free(dump);
	return err;
}

static int drbd_v2_dump_done(struct netlink_callback *cb)
{
	drbd_nl_dump_free((struct drbd_nl_dump *)cb->args[0]);
	return 0;
}

static int put_options(struct sk_buff *skb, const struct drbd_nl_nest *nest,
		       const void *conf, u8 without)
{
	struct nlattr *start = nla_nest_start_noflag(skb, nest->attr);

	if (!start ||
	    drbd_nl_put_options(skb, nest, conf, without, DRBD_V2_PAD))
		return -EMSGSIZE;
	nla_nest_end(skb, start);
	return 0;
}

static int drbd_v2_put_object(struct sk_buff *skb, struct netlink_callback *cb,
			      struct drbd_nl_dump *dump)
{
	const struct drbd_peer_device_state *pd = &dump->peer_device.state;
	const struct drbd_connection_state *conn = &dump->connection.state;
	const struct drbd_resource_state *res = &dump->res.state;
	const struct drbd_device_state *dev = &dump->device.state;
	const struct drbd_path_event *path = &dump->path_event;

	switch (dump->kind) {
	case DRBD_NL_DUMP_RESOURCES:
		return drbd_v2_put_context(skb, res->name, DRBD_UNSET,
					   DRBD_UNSET, NULL, NULL) ?:
		       put_options(skb, &drbd_v2_res_opts_nest,
				   &dump->res.opts, 0) ?:
		       put_nest(skb, &drbd_v2_resource_info_nest, res) ?:
		       put_nest(skb, &drbd_v2_resource_statistics_nest, res);
	case DRBD_NL_DUMP_DEVICES:
		if (drbd_v2_put_context(skb, dev->resource, dev->volume,
					DRBD_UNSET, NULL, NULL))
			return -EMSGSIZE;
		if (dump->device.has_disk &&
		    put_options(skb, &drbd_v2_disk_conf_nest,
				&dump->device.disk_conf, 0))
			return -EMSGSIZE;
		return put_options(skb, &drbd_v2_device_conf_nest,
				   &dump->device.conf, 0) ?:
		       put_nest(skb, &drbd_v2_device_info_nest, dev) ?:
		       put_device_statistics(skb, dev);
	case DRBD_NL_DUMP_CONNECTIONS:
		return drbd_v2_put_context(skb, conn->resource, DRBD_UNSET,
					   conn->peer_node_id, conn->name,
					   NULL) ?:
		       put_options(skb, &drbd_v2_net_conf_nest,
				   &dump->connection.conf,
				   drbd_nl_may_dump_secrets(cb) ?
				   0 : DRBD_OPTION_SECRET) ?:
		       drbd_v2_put_paths(skb, conn) ?:
		       put_nest(skb, &drbd_v2_connection_info_nest, conn) ?:
		       put_nest(skb, &drbd_v2_connection_statistics_nest, conn);
	case DRBD_NL_DUMP_PEER_DEVICES:
		return drbd_v2_put_context(skb, pd->resource, pd->volume,
					   pd->peer_node_id, pd->conn_name,
					   NULL) ?:
		       put_nest(skb, &drbd_v2_peer_device_info_nest, pd) ?:
		       put_nest(skb, &drbd_v2_peer_device_statistics_nest,
				pd) ?:
		       put_options(skb, &drbd_v2_peer_device_opts_nest,
				   &dump->peer_device.conf, 0);
	case DRBD_NL_DUMP_PATHS:
		return drbd_v2_put_context(skb, path->resource, DRBD_UNSET,
					   path->peer_node_id, path->conn_name,
					   &path->path->ends) ?:
		       put_nest(skb, &drbd_v2_path_info_nest, path->path);
	default:
		return -EINVAL;
	}
}

/* The ABI has the volume as minor in a filtered dump of peer devices. */
static u32 drbd_v2_dump_minor(const struct drbd_nl_dump *dump)
{
	if (dump->kind == DRBD_NL_DUMP_DEVICES)
		return dump->device.state.minor;
	if (dump->kind != DRBD_NL_DUMP_PEER_DEVICES)
		return DRBD_UNSET;
	return dump->filter ? dump->peer_device.state.volume :
			      dump->peer_device.state.minor;
}

static int drbd_v2_put_dump_msg(struct sk_buff *skb,
				struct netlink_callback *cb,
				struct drbd_nl_dump *dump)
{
	struct drbd_genlmsghdr *header;

	if (dump->kind == DRBD_NL_DUMP_STATE)
		return drbd_v2_put_event(skb, &dump->event, cb->nlh->nlmsg_seq,
					 dump->more);
	header = drbd_genl_put_dump(skb, cb, drbd_v2_dump_minor(dump));
	if (!header)
		return -EMSGSIZE;
	return drbd_nl_end_msg(skb, header, drbd_v2_put_object(skb, cb, dump));
}

/* Mark the end of the initial state, or report an unknown resource. */
static int drbd_v2_put_trailer(struct sk_buff *skb, struct netlink_callback *cb,
			       bool state)
{
	struct drbd_genlmsghdr *header;
	int err = 0;

	if (state)
		header = drbd_genl_put(skb, &drbd_v2_family, cb->nlh->nlmsg_seq,
				       DRBD_V2_INITIAL_STATE_DONE, DRBD_UNSET);
	else
		header = drbd_genl_put_dump(skb, cb, DRBD_UNSET);
	if (!header)
		return -EMSGSIZE;
	if (state)
		err = put_notification_header(skb, DRBD_EVENT_EXISTS);
	else
		header->ret_code = DRBD_ERR_RES_NOT_KNOWN;
	return drbd_nl_end_msg(skb, header, err);
}

static int drbd_v2_dumpit(struct sk_buff *skb, struct netlink_callback *cb)
{
	struct drbd_nl_dump *dump = (struct drbd_nl_dump *)cb->args[0];
	bool state = dump->kind == DRBD_NL_DUMP_STATE;
	int err;

	err = drbd_nl_dump_advance(skb, cb, dump, drbd_v2_put_dump_msg);
	if (!err && dump->trailer_due) {
		err = drbd_v2_put_trailer(skb, cb, state);
		dump->trailer_due = err;
	}
	return skb->len ?: err;
}

#define DO(number)							\
	{								\
		.cmd = DRBD_V2_##number,				\
		.pre_doit = drbd_v2_pre_doit,				\
		.doit = drbd_v2_doit,					\
		.post_doit = drbd_v2_post_doit,				\
		.policy = policy,					\
		.maxattr = DRBD_V2_NEST_MAX,				\
		.flags = GENL_ADMIN_PERM | GENL_CMD_CAP_DO,		\
	}
#define DUMP(number)							\
	{								\
		.cmd = DRBD_V2_##number,				\
		.start = drbd_v2_dump_start,				\
		.dumpit = drbd_v2_dumpit,				\
		.done = drbd_v2_dump_done,				\
		.policy = policy,					\
		.maxattr = DRBD_V2_NEST_MAX,				\
		.flags = GENL_CMD_CAP_DUMP,				\
	}

static const struct genl_split_ops split_ops[] = {
	DO(NEW_MINOR),
	DO(DEL_MINOR),
	DO(NEW_RESOURCE),
	DO(DEL_RESOURCE),
	DO(RESOURCE_OPTS),
	DO(CONNECT),
	DO(DISCONNECT),
	DO(ATTACH),
	DO(RESIZE),
	DO(PRIMARY),
	DO(SECONDARY),
	DO(NEW_C_UUID),
	DO(START_OV),
	DO(DETACH),
	DO(INVALIDATE),
	DO(INVAL_PEER),
	DO(PAUSE_SYNC),
	DO(RESUME_SYNC),
	DO(SUSPEND_IO),
	DO(RESUME_IO),
	DO(OUTDATE),
	DO(GET_TIMEOUT_TYPE),
	DO(DOWN),
	DO(CHG_DISK_OPTS),
	DO(CHG_NET_OPTS),
	DUMP(GET_RESOURCES),
	DUMP(GET_DEVICES),
	DUMP(GET_CONNECTIONS),
	DUMP(GET_PEER_DEVICES),
	DUMP(GET_INITIAL_STATE),
	DO(FORGET_PEER),
	DO(CHG_PEER_DEVICE_OPTS),
	DO(NEW_PEER),
	DO(NEW_PATH),
	DO(DEL_PEER),
	DO(DEL_PATH),
	DO(RENAME_RESOURCE),
	DUMP(GET_PATHS),
};

static const struct genl_multicast_group groups[] = {
	{ "events", },
};

static struct genl_family drbd_v2_family = {
	.hdrsize = sizeof(struct drbd_genlmsghdr),
	.name = "drbd",
	.version = DRBD_V2_VERSION,
	.netnsok = true,
	.parallel_ops = true,
	.module = THIS_MODULE,
	.split_ops = split_ops,
	.n_split_ops = ARRAY_SIZE(split_ops),
	.resv_start_op = DRBD_V2_GET_PATHS + 1,
	.mcgrps = groups,
	.n_mcgrps = ARRAY_SIZE(groups),
};

struct drbd_nl_dialect drbd_nl_drbd_v2 = {
	.family = &drbd_v2_family,
	.put_event = drbd_v2_put_event,
};
