// SPDX-License-Identifier: GPL-2.0-only
/*
 * The generic netlink family "drbd2"
 *
 * Generic netlink validates a request, including its nests, with the policies
 * that are generated from Documentation/netlink/specs/drbd2.yaml. The handlers
 * therefore parse nests without a policy.
 *
 * A command that cannot be carried out fails with an errno. The extack usually
 * has its first message, and often points at the offending attribute. Otherwise
 * the reply carries the result of the state change, even if it was refused;
 * clients must retry after some of these results.
 */

#include <linux/capability.h>
#include <linux/in.h>
#include <linux/in6.h>
#include <linux/string.h>
#include <net/genetlink.h>
#include <uapi/linux/drbd2.h>

#include "../proto/names.h"
#include "drbd2.h"
#include "family.h"

struct command {
	enum drbd_nl_op op;
	const struct drbd_nl_nest *nest;	/* its parameters, or NULL */
};

#define COMMAND(number, which)						\
	[DRBD2_CMD_##number] = { .op = DRBD_NL_##which }
#define COMMAND_WITH(number, which, parms)				\
	[DRBD2_CMD_##number] = { .op = DRBD_NL_##which,			\
				 .nest = &drbd2_##parms##_nest }

static const struct command commands[] = {
	COMMAND_WITH(RESOURCE_NEW, NEW_RESOURCE, resource_opts),
	COMMAND(RESOURCE_DEL, DEL_RESOURCE),
	COMMAND_WITH(RESOURCE_SET, RESOURCE_OPTIONS, resource_opts),
	COMMAND_WITH(RESOURCE_RENAME, RENAME_RESOURCE, rename),
	COMMAND(RESOURCE_DOWN, DOWN),
	COMMAND_WITH(RESOURCE_PRIMARY, PRIMARY, set_role),
	COMMAND_WITH(RESOURCE_SECONDARY, SECONDARY, set_role),
	COMMAND_WITH(RESOURCE_SUSPEND_IO, SUSPEND_IO, suspend_io),
	COMMAND(RESOURCE_RESUME_IO, RESUME_IO),
	COMMAND_WITH(DEVICE_NEW, NEW_MINOR, device_conf),
	COMMAND(DEVICE_DEL, DEL_MINOR),
	COMMAND_WITH(DEVICE_ATTACH, ATTACH, disk_conf),
	COMMAND_WITH(DEVICE_DETACH, DETACH, detach),
	COMMAND_WITH(DISK_SET, DISK_OPTIONS, disk_conf),
	COMMAND_WITH(DEVICE_RESIZE, RESIZE, resize),
	COMMAND(DEVICE_OUTDATE, OUTDATE),
	COMMAND_WITH(DEVICE_INVALIDATE, INVALIDATE, invalidate),
	COMMAND_WITH(DEVICE_NEW_CURRENT_UUID, NEW_CURRENT_UUID, new_uuid),
	COMMAND_WITH(CONNECTION_NEW, NEW_PEER, net_conf),
	COMMAND_WITH(CONNECTION_DEL, DEL_PEER, disconnect),
	COMMAND_WITH(CONNECTION_CONNECT, CONNECT, connect),
	COMMAND_WITH(CONNECTION_DISCONNECT, DISCONNECT, disconnect),
	COMMAND_WITH(CONNECTION_SET, NET_OPTIONS, net_conf),
	COMMAND(CONNECTION_FORGET, FORGET_PEER),
	COMMAND(PATH_NEW, NEW_PATH),
	COMMAND(PATH_DEL, DEL_PATH),
	COMMAND_WITH(PEER_DEVICE_SET, PEER_DEVICE_OPTIONS, peer_device_conf),
	COMMAND_WITH(PEER_DEVICE_INVALIDATE, INVALIDATE_PEER, invalidate_peer),
	COMMAND(PEER_DEVICE_PAUSE_SYNC, PAUSE_SYNC),
	COMMAND(PEER_DEVICE_RESUME_SYNC, RESUME_SYNC),
	COMMAND_WITH(PEER_DEVICE_START_OV, START_VERIFY, start_ov),
	COMMAND(TIMEOUT_TYPE_GET, TIMEOUT_TYPE),
};

/* The attribute that an error refers to, and its nest */
static const struct {
	u8 nest;
	u8 attr;
} error_attrs[] = {
	[DRBD_RET_ATTR_BACKING_DEV] = { DRBD2_A_DISK_CONF, DRBD2_A_DISK_CONF_BACKING_DEV },
	[DRBD_RET_ATTR_META_DEV] = { DRBD2_A_DISK_CONF, DRBD2_A_DISK_CONF_META_DEV },
	[DRBD_RET_ATTR_META_DEV_IDX] = { DRBD2_A_DISK_CONF, DRBD2_A_DISK_CONF_META_DEV_IDX },
	[DRBD_RET_ATTR_RESYNC_AFTER] = { DRBD2_A_DISK_CONF, DRBD2_A_DISK_CONF_RESYNC_AFTER },
	[DRBD_RET_ATTR_CRAM_HMAC_ALG] = { DRBD2_A_NET_CONF, DRBD2_A_NET_CONF_CRAM_HMAC_ALG },
	[DRBD_RET_ATTR_INTEGRITY_ALG] = { DRBD2_A_NET_CONF, DRBD2_A_NET_CONF_INTEGRITY_ALG },
	[DRBD_RET_ATTR_CSUMS_ALG] = { DRBD2_A_NET_CONF, DRBD2_A_NET_CONF_CSUMS_ALG },
	[DRBD_RET_ATTR_VERIFY_ALG] = { DRBD2_A_NET_CONF, DRBD2_A_NET_CONF_VERIFY_ALG },
	[DRBD_RET_ATTR_FENCING] = { DRBD2_A_NET_CONF, DRBD2_A_NET_CONF_FENCING },
	[DRBD_RET_ATTR_ON_CONGESTION] = { DRBD2_A_NET_CONF, DRBD2_A_NET_CONF_ON_CONGESTION },
	[DRBD_RET_ATTR_PEER_NODE_ID] = { DRBD2_A_CONTEXT, DRBD2_A_CONTEXT_PEER_NODE_ID },
};

static void drbd2_set_bad_attr(struct genl_info *info, enum drbd_ret_attr what)
{
	const struct drbd_nl_nest *parms = commands[info->genlhdr->cmd].nest;
	u8 nest = error_attrs[what].nest;

	/* Ignore attributes that this command does not have. */
	if (nest != DRBD2_A_CONTEXT && (!parms || nest != parms->attr))
		return;
	if (info->attrs[nest])
		NL_SET_BAD_ATTR(info->extack,
				nla_find_nested(info->attrs[nest],
						error_attrs[what].attr));
}

/* Print the objects named in the request, as the prefix of a message. */
static size_t drbd2_format_object(char *to, size_t size,
				  const struct drbd_cmd *cmd)
{
	size_t length = 0;

	if (cmd->resource_name)
		length += scnprintf(to, size, "%s ", cmd->resource_name);
	if (cmd->minor != DRBD_UNSET)
		length += scnprintf(to + length, size - length, "minor %u ",
				    cmd->minor);
	if (cmd->volume != DRBD_UNSET)
		length += scnprintf(to + length, size - length, "volume %u ",
				    cmd->volume);
	if (cmd->peer_node_id != DRBD_UNSET)
		length += scnprintf(to + length, size - length, "peer %u ",
				    cmd->peer_node_id);
	if (length)
		scnprintf(to + length - 1, size - length + 1, ": ");
	return length ? length + 1 : 0;
}

static void drbd2_set_extack_msg(struct drbd_nl_request *req,
				 struct genl_info *info, const char *text)
{
	char msg[NETLINK_MAX_FMTMSG_LEN];
	size_t length = drbd2_format_object(msg, sizeof(msg), &req->cmd);

	/* If space is short, drop the prefix rather than the message. */
	if (length + strlen(text) >= sizeof(msg))
		length = 0;
	if (strscpy(msg + length, text, sizeof(msg) - length) < 0)
		memcpy(msg + sizeof(msg) - 4, "...", 4);
	GENL_SET_ERR_MSG_FMT(info, "%s", strim(msg));
}

/* Convert a result to an errno and fill in the extack; 0 if it is no error. */
static int drbd2_to_errno(struct drbd_nl_request *req, struct genl_info *info,
			  int result)
{
	const char *text = drbd_nl_text_next(req, NULL);
	struct drbd_result description;

	if (result == DRBD_NO_ERROR ||
	    (result <= DRBD_SS_CW_NO_NEED && result >= DRBD_SS_HANDSHAKE_RETRY))
		return 0;
	if (drbd_result_describe(result, &description)) {
		drbd2_set_extack_msg(req, info, text ?: description.text);
		if (!info->extack->bad_attr)
			drbd2_set_bad_attr(info, description.attr);
		return description.error;
	}
	if (text)
		drbd2_set_extack_msg(req, info, text);
	return result < 0 ? result : -EINVAL;
}

/*
 * enum drbd2_state_result has no negative values. It has the refusals of enum
 * drbd_rv with their sign removed, and after them the successes.
 */
static u32 drbd2_state_result(int result)
{
	if (result == DRBD_NO_ERROR)
		return DRBD2_STATE_RESULT_SUCCESS;
	return result > 0 ? DRBD2_STATE_RESULT_SUCCESS - 1 + result : -result;
}

static int drbd2_get_context(struct drbd_nl_request *req,
			     struct genl_info *info)
{
	struct nlattr *tb[DRBD2_A_CONTEXT_MAX + 1], *name;
	int err;

	if (!info->attrs[DRBD2_A_CONTEXT])
		return DRBD_NO_ERROR;
	err = nla_parse_nested(tb, DRBD2_A_CONTEXT_MAX,
			       info->attrs[DRBD2_A_CONTEXT], NULL,
			       info->extack);
	if (err)
		return DRBD_ERR_MANDATORY_TAG;
	name = tb[DRBD2_A_CONTEXT_RESOURCE_NAME];
	if (name) {
		if (nla_strscpy(req->name, name, sizeof(req->name)) < 0) {
			NL_SET_BAD_ATTR(info->extack, name);
			return drbd_nl_invalid_attr(req, "resource-name");
		}
		req->cmd.resource_name = req->name;
	}
	req->cmd.minor =
		nla_get_u32_default(tb[DRBD2_A_CONTEXT_MINOR], DRBD_UNSET);
	req->cmd.volume =
		nla_get_u32_default(tb[DRBD2_A_CONTEXT_VOLUME], DRBD_UNSET);
	req->cmd.peer_node_id =
		nla_get_u32_default(tb[DRBD2_A_CONTEXT_PEER_NODE_ID], DRBD_UNSET);
	req->parms.forget = req->cmd.peer_node_id;
	return DRBD_NO_ERROR;
}

/* Unlike the family "drbd", don't let a minor make up for an unknown name. */
static int drbd2_resolve(struct drbd_nl_request *req)
{
	struct drbd_cmd *cmd = &req->cmd;
	int result = drbd_nl_resolve(req);

	if (result != DRBD_NO_ERROR || req->op == DRBD_NL_NEW_RESOURCE ||
	    !cmd->resource_name || cmd->resource)
		return result;
	drbd_cmd_text(cmd, "unknown resource");
	return DRBD_ERR_RES_NOT_KNOWN;
}

int drbd2_nl_pre_doit(const struct genl_split_ops *ops, struct sk_buff *skb,
		      struct genl_info *info)
{
	const struct command *command = &commands[ops->cmd];
	struct drbd_nl_request *req;
	int result;

	if (command->op != DRBD_NL_TIMEOUT_TYPE &&
	    !netlink_capable(skb, CAP_SYS_ADMIN)) {
		GENL_SET_ERR_MSG(info, "CAP_SYS_ADMIN required");
		return -EPERM;
	}
	req = drbd_nl_request_new(command->op, genl_info_net(info));
	if (!req)
		return -ENOMEM;
	result = drbd2_get_context(req, info);
	if (result == DRBD_NO_ERROR)
		result = drbd2_resolve(req);
	if (result == DRBD_NO_ERROR) {
		info->user_ptr[0] = req;
		return 0;
	}
	result = drbd2_to_errno(req, info, result);
	drbd_nl_request_free(req);
	return result;
}

void drbd2_nl_post_doit(const struct genl_split_ops *ops, struct sk_buff *skb,
			struct genl_info *info)
{
	drbd_nl_request_free(info->user_ptr[0]);
}

/* Add the messages, one per line, unless they don't fit. */
static void drbd2_put_message(struct sk_buff *skb,
			      const struct drbd_nl_request *req)
{
	const char *text = drbd_nl_text_next(req, NULL);
	struct nlattr *attr;
	char *to;

	if (!text)
		return;
	attr = nla_reserve(skb, DRBD2_A_MESSAGE, req->texts.used);
	if (!attr)
		return;
	to = nla_data(attr);
	memcpy(to, req->texts.buffer, req->texts.used);
	while ((text = drbd_nl_text_next(req, text)))
		to[text - req->texts.buffer - 1] = '\n';
}

static int drbd2_send_reply(struct drbd_nl_request *req, struct genl_info *info,
			    int result)
{
	struct sk_buff *skb = genlmsg_new(NLMSG_GOODSIZE, GFP_KERNEL);
	void *header;

	if (!skb)
		return -ENOMEM;
	/* The header and one u32 always fit. */
	header = genlmsg_iput(skb, info);
	if (req->op == DRBD_NL_TIMEOUT_TYPE) {
		nla_put_u32(skb, DRBD2_A_TIMEOUT_TYPE, req->timeout_type);
	} else {
		nla_put_u32(skb, DRBD2_A_STATE_RESULT,
			    drbd2_state_result(result));
		drbd2_put_message(skb, req);
	}
	genlmsg_end(skb, header);
	return genlmsg_reply(skb, info);
}

/* Returns NULL, or the name of the missing part for the error message. */
static const char *drbd2_get_address(struct nlattr *nest,
				     struct drbd_address *address,
				     struct netlink_ext_ack *extack)
{
	struct nlattr *tb[DRBD2_A_ADDRESS_MAX + 1];

	if (nla_parse_nested(tb, DRBD2_A_ADDRESS_MAX, nest, NULL, extack))
		return "invalid";
	memset(address, 0, sizeof(*address));
	if (NL_REQ_ATTR_CHECK(extack, nest, tb, DRBD2_A_ADDRESS_FAMILY))
		return "family";
	if (NL_REQ_ATTR_CHECK(extack, nest, tb, DRBD2_A_ADDRESS_PORT))
		return "port";
	if (nla_get_u16(tb[DRBD2_A_ADDRESS_FAMILY]) == AF_INET) {
		struct sockaddr_in *in = (struct sockaddr_in *)&address->sa;

		if (NL_REQ_ATTR_CHECK(extack, nest, tb, DRBD2_A_ADDRESS_IPV4))
			return "ipv4";
		in->sin_family = AF_INET;
		in->sin_port = nla_get_be16(tb[DRBD2_A_ADDRESS_PORT]);
		in->sin_addr.s_addr = nla_get_in_addr(tb[DRBD2_A_ADDRESS_IPV4]);
		address->len = sizeof(*in);
		return NULL;
	}
	if (nla_get_u16(tb[DRBD2_A_ADDRESS_FAMILY]) == AF_INET6) {
		struct sockaddr_in6 *in6 = (struct sockaddr_in6 *)&address->sa;

		if (NL_REQ_ATTR_CHECK(extack, nest, tb, DRBD2_A_ADDRESS_IPV6))
			return "ipv6";
		in6->sin6_family = AF_INET6;
		in6->sin6_port = nla_get_be16(tb[DRBD2_A_ADDRESS_PORT]);
		in6->sin6_addr = nla_get_in6_addr(tb[DRBD2_A_ADDRESS_IPV6]);
		address->len = sizeof(*in6);
		return NULL;
	}
	NL_SET_BAD_ATTR(extack, tb[DRBD2_A_ADDRESS_FAMILY]);
	return "AF_INET or AF_INET6 as family";
}

static int drbd2_get_path(struct drbd_nl_request *req, struct genl_info *info)
{
	static const struct {
		const char *name;
		u8 attr;
	} ends[] = {
		{ "my-address", DRBD2_A_CONTEXT_MY_ADDRESS },
		{ "peer-address", DRBD2_A_CONTEXT_PEER_ADDRESS },
	};
	struct drbd_path_addrs *path = &req->parms.path;
	struct nlattr *nest = info->attrs[DRBD2_A_CONTEXT], *attr;
	const char *missing;
	unsigned int i;

	for (i = 0; i < ARRAY_SIZE(ends); i++) {
		attr = nla_find_nested(nest, ends[i].attr);
		if (!attr) {
			NL_SET_ERR_ATTR_MISS(info->extack, nest, ends[i].attr);
			return drbd_nl_missing_attr(req, ends[i].name);
		}
		missing = drbd2_get_address(attr, i ? &path->remote : &path->local,
					    info->extack);
		if (missing) {
			drbd_cmd_text(&req->cmd,
				      "required attribute missing: %s of %s",
				      missing, ends[i].name);
			return DRBD_ERR_MANDATORY_TAG;
		}
	}
	return DRBD_NO_ERROR;
}

static int drbd2_get_parms(struct drbd_nl_request *req, struct genl_info *info,
			   const struct drbd_nl_nest *nest)
{
	struct nlattr *tb[DRBD_NL_ATTR_MAX + 1], *attr;
	bool defaults;

	if (req->op == DRBD_NL_NEW_PATH || req->op == DRBD_NL_DEL_PATH)
		return drbd2_get_path(req, info);
	if (!nest)
		return DRBD_NO_ERROR;
	attr = info->attrs[nest->attr];
	/* No option in it is required, but LINBIT's driver demands the nest. */
	if (!attr && req->op == DRBD_NL_NEW_PEER) {
		NL_SET_ERR_ATTR_MISS(info->extack, NULL, nest->attr);
		return drbd_nl_missing_attr(req, "net-conf");
	}
	if (attr && nla_parse_nested(tb, nest->max, attr, NULL, info->extack))
		return DRBD_ERR_MANDATORY_TAG;
	defaults = nla_get_flag(info->attrs[DRBD2_A_SET_DEFAULTS]);
	return drbd_nl_read_parms(req, nest, attr, tb, defaults, info->extack);
}

static int drbd2_doit(struct sk_buff *skb, struct genl_info *info)
{
	struct drbd_nl_request *req = info->user_ptr[0];
	int result, err;

	result = drbd2_get_parms(req, info, commands[info->genlhdr->cmd].nest);
	if (result == DRBD_NO_ERROR && req->op == DRBD_NL_ATTACH &&
	    info->attrs[DRBD2_A_ATTACH_PARMS])
		result = drbd2_get_parms(req, info, &drbd2_attach_nest);
	if (result == DRBD_NO_ERROR)
		result = drbd_nl_run(req);
	err = drbd2_to_errno(req, info, result);
	/* netlink_rcv_skb() sends no ack for -EINTR. */
	if (err == -EINTR)
		netlink_ack(skb, nlmsg_hdr(skb), err, info->extack);
	return err ?: drbd2_send_reply(req, info, result);
}

#define DOIT(name)							\
	int drbd2_nl_##name##_doit(struct sk_buff *skb, struct genl_info *info)	\
	{								\
		return drbd2_doit(skb, info);				\
	}

DOIT(resource_new)
DOIT(resource_del)
DOIT(resource_set)
DOIT(resource_rename)
DOIT(resource_down)
DOIT(resource_primary)
DOIT(resource_secondary)
DOIT(resource_suspend_io)
DOIT(resource_resume_io)
DOIT(device_new)
DOIT(device_del)
DOIT(device_attach)
DOIT(device_detach)
DOIT(disk_set)
DOIT(device_resize)
DOIT(device_outdate)
DOIT(device_invalidate)
DOIT(device_new_current_uuid)
DOIT(connection_new)
DOIT(connection_del)
DOIT(connection_connect)
DOIT(connection_disconnect)
DOIT(connection_set)
DOIT(connection_forget)
DOIT(path_new)
DOIT(path_del)
DOIT(peer_device_set)
DOIT(peer_device_invalidate)
DOIT(peer_device_pause_sync)
DOIT(peer_device_resume_sync)
DOIT(peer_device_start_ov)
DOIT(timeout_type_get)

/*
 * The family "drbd2": reporting objects
 *
 * An object is one nest with its identifiers, state and statistics. The dump of
 * one kind of object adds the options.
 */

#define NO_PAD	(-1)

/* Fits a connection with all its paths */
#define LARGEST_OBJECT	SZ_8K

/* Identifiers of an object. NULL and DRBD_UNSET members are omitted. */
struct context {
	const char *resource;
	u32 volume;
	u32 minor;
	u32 peer_node_id;
	const char *conn_name;
	const struct drbd_path_addrs *path;
};

#define NO_CONTEXT	{ .volume = DRBD_UNSET, .minor = DRBD_UNSET, .peer_node_id = DRBD_UNSET }

static int drbd2_put_address(struct sk_buff *skb, int attr,
			     const struct drbd_address *address)
{
	struct nlattr *nest = nla_nest_start(skb, attr);

	if (!nest ||
	    nla_put_u16(skb, DRBD2_A_ADDRESS_FAMILY, address->sa.ss_family))
		return -EMSGSIZE;
	if (address->sa.ss_family == AF_INET) {
		const struct sockaddr_in *in =
			(const struct sockaddr_in *)&address->sa;

		if (nla_put_be16(skb, DRBD2_A_ADDRESS_PORT, in->sin_port) ||
		    nla_put_in_addr(skb, DRBD2_A_ADDRESS_IPV4,
				    in->sin_addr.s_addr))
			return -EMSGSIZE;
	} else if (address->sa.ss_family == AF_INET6) {
		const struct sockaddr_in6 *in6 =
			(const struct sockaddr_in6 *)&address->sa;

		if (nla_put_be16(skb, DRBD2_A_ADDRESS_PORT, in6->sin6_port) ||
		    nla_put_in6_addr(skb, DRBD2_A_ADDRESS_IPV6,
				     &in6->sin6_addr))
			return -EMSGSIZE;
	}
	nla_nest_end(skb, nest);
	return 0;
}

static int drbd2_put_context(struct sk_buff *skb, int attr,
			     const struct context *context)
{
	struct nlattr *nest = nla_nest_start(skb, attr);

	if (!nest)
		return -EMSGSIZE;
	if (context->resource &&
	    nla_put_string(skb, DRBD2_A_CONTEXT_RESOURCE_NAME,
			   context->resource))
		return -EMSGSIZE;
	if (context->volume != DRBD_UNSET &&
	    nla_put_u32(skb, DRBD2_A_CONTEXT_VOLUME, context->volume))
		return -EMSGSIZE;
	if (context->minor != DRBD_UNSET &&
	    nla_put_u32(skb, DRBD2_A_CONTEXT_MINOR, context->minor))
		return -EMSGSIZE;
	if (context->peer_node_id != DRBD_UNSET &&
	    nla_put_u32(skb, DRBD2_A_CONTEXT_PEER_NODE_ID,
			context->peer_node_id))
		return -EMSGSIZE;
	if (context->conn_name &&
	    nla_put_string(skb, DRBD2_A_CONTEXT_CONNECTION_NAME,
			   context->conn_name))
		return -EMSGSIZE;
	if (context->path &&
	    (drbd2_put_address(skb, DRBD2_A_CONTEXT_MY_ADDRESS,
			       &context->path->local) ||
	     drbd2_put_address(skb, DRBD2_A_CONTEXT_PEER_ADDRESS,
			       &context->path->remote)))
		return -EMSGSIZE;
	nla_nest_end(skb, nest);
	return 0;
}

/* Takes @attr, as a nest of options has another number than in requests. */
static int put_nest(struct sk_buff *skb, int attr,
		    const struct drbd_nl_nest *nest, const void *from)
{
	struct nlattr *start = nla_nest_start(skb, attr);
	int err;

	if (!start)
		return -EMSGSIZE;
	err = nest->options ? drbd_nl_put_options(skb, nest, from, 0, NO_PAD) :
		drbd_nl_put_fields(skb, nest, from, NO_PAD);
	if (err)
		return err;
	nla_nest_end(skb, start);
	return 0;
}

static int put_state(struct sk_buff *skb, const struct drbd_nl_nest *nest,
		     const void *state)
{
	return put_nest(skb, nest->attr, nest, state);
}

static int drbd2_put_resource(struct sk_buff *skb, int attr,
			      const struct drbd_resource_state *state,
			      bool info, const char *new_name,
			      const struct drbd_res_opts *opts)
{
	struct context context = NO_CONTEXT;
	struct nlattr *nest = nla_nest_start(skb, attr);

	context.resource = state->name;
	if (!nest ||
	    drbd2_put_context(skb, DRBD2_A_RESOURCE_CONTEXT, &context) ||
	    (info && put_state(skb, &drbd2_resource_info_nest, state)) ||
	    put_state(skb, &drbd2_resource_statistics_nest, state) ||
	    (new_name &&
	     nla_put_string(skb, DRBD2_A_RESOURCE_NEW_NAME, new_name)) ||
	    (opts &&
	     put_nest(skb, DRBD2_A_RESOURCE_RESOURCE_OPTS,
		      &drbd2_resource_opts_nest, opts)))
		return -EMSGSIZE;
	nla_nest_end(skb, nest);
	return 0;
}

static int put_device_statistics(struct sk_buff *skb,
				 const struct drbd_device_state *state)
{
	struct nlattr *nest = nla_nest_start(skb, DRBD2_A_DEVICE_STATISTICS);

	if (!nest ||
	    drbd_nl_put_fields(skb, &drbd2_device_statistics_nest, state,
			       NO_PAD) ||
	    nla_put(skb, DRBD2_A_DEVICE_STATISTICS_HISTORY_UUIDS,
		    state->history_given ? sizeof(state->history_uuids) : 0,
		    state->history_uuids))
		return -EMSGSIZE;
	nla_nest_end(skb, nest);
	return 0;
}

static int put_device_nest(struct sk_buff *skb, int attr,
			   const struct drbd_device_state *state, bool info,
			   const struct drbd_device_dump *dump)
{
	struct context context = NO_CONTEXT;
	struct nlattr *nest = nla_nest_start(skb, attr);

	context.resource = state->resource;
	context.volume = state->volume;
	context.minor = state->minor;
	if (!nest || drbd2_put_context(skb, DRBD2_A_DEVICE_CONTEXT, &context) ||
	    (info && put_state(skb, &drbd2_device_info_nest, state)) ||
	    put_device_statistics(skb, state) ||
	    (dump && dump->has_disk &&
	     put_nest(skb, DRBD2_A_DEVICE_DISK_CONF, &drbd2_disk_conf_nest,
		      &dump->disk_conf)) ||
	    (dump &&
	     put_nest(skb, DRBD2_A_DEVICE_DEVICE_CONF,
		      &drbd2_device_conf_nest, &dump->conf)))
		return -EMSGSIZE;
	nla_nest_end(skb, nest);
	return 0;
}

static int drbd2_put_path(struct sk_buff *skb, int attr,
			  const struct context *context,
			  const struct drbd_path_state *state)
{
	struct nlattr *nest = nla_nest_start(skb, attr);

	if (!nest || drbd2_put_context(skb, DRBD2_A_PATH_CONTEXT, context) ||
	    put_state(skb, &drbd2_path_info_nest, state))
		return -EMSGSIZE;
	nla_nest_end(skb, nest);
	return 0;
}

static int put_path_event(struct sk_buff *skb, int attr,
			  const struct drbd_path_event *event)
{
	struct context context = NO_CONTEXT;

	context.resource = event->resource;
	context.peer_node_id = event->peer_node_id;
	context.conn_name = event->conn_name;
	context.path = &event->path->ends;
	return drbd2_put_path(skb, attr, &context, event->path);
}

static int drbd2_put_connection(struct sk_buff *skb, int attr,
				const struct drbd_connection_state *state,
				bool info, const struct drbd_net_conf *conf)
{
	struct context context = NO_CONTEXT, path = NO_CONTEXT;
	struct nlattr *nest = nla_nest_start(skb, attr);
	unsigned int i;

	context.resource = state->resource;
	context.peer_node_id = state->peer_node_id;
	context.conn_name = state->name;
	if (!nest ||
	    drbd2_put_context(skb, DRBD2_A_CONNECTION_CONTEXT, &context) ||
	    (info && put_state(skb, &drbd2_connection_info_nest, state)) ||
	    put_state(skb, &drbd2_connection_statistics_nest, state) ||
	    (conf &&
	     put_nest(skb, DRBD2_A_CONNECTION_NET_CONF,
		      &drbd2_net_conf_nest, conf)))
		return -EMSGSIZE;
	for (i = 0; i < state->n_paths; i++) {
		path.path = &state->paths[i].ends;
		if (drbd2_put_path(skb, DRBD2_A_CONNECTION_PATH, &path,
				   &state->paths[i]))
			return -EMSGSIZE;
	}
	nla_nest_end(skb, nest);
	return 0;
}

static int drbd2_put_peer_device(struct sk_buff *skb, int attr,
				 const struct drbd_peer_device_state *state,
				 bool info,
				 const struct drbd_peer_device_conf *conf)
{
	struct context context = NO_CONTEXT;
	struct nlattr *nest = nla_nest_start(skb, attr);

	context.resource = state->resource;
	context.volume = state->volume;
	context.minor = state->minor;
	context.peer_node_id = state->peer_node_id;
	context.conn_name = state->conn_name;
	if (!nest ||
	    drbd2_put_context(skb, DRBD2_A_PEER_DEVICE_CONTEXT, &context) ||
	    (info && put_state(skb, &drbd2_peer_device_info_nest, state)) ||
	    put_state(skb, &drbd2_peer_device_statistics_nest, state) ||
	    (conf &&
	     put_nest(skb, DRBD2_A_PEER_DEVICE_PEER_DEVICE_CONF,
		      &drbd2_peer_device_conf_nest, conf)))
		return -EMSGSIZE;
	nla_nest_end(skb, nest);
	return 0;
}

static int drbd2_put_event_object(struct sk_buff *skb,
				  const struct drbd_event *event)
{
	bool info = event->action != DRBD_EVENT_DESTROY &&
		    event->action != DRBD_EVENT_RENAME;

	switch (event->object) {
	case DRBD_EVENT_RESOURCE:
		return drbd2_put_resource(skb, DRBD2_A_STATE_CHANGE_RESOURCE,
					  event->resource, info,
					  event->new_name, NULL);
	case DRBD_EVENT_DEVICE:
		return put_device_nest(skb, DRBD2_A_STATE_CHANGE_DEVICE,
				       event->device, info, NULL);
	case DRBD_EVENT_CONNECTION:
		return drbd2_put_connection(skb,
					    DRBD2_A_STATE_CHANGE_CONNECTION,
					    event->connection, info, NULL);
	case DRBD_EVENT_PEER_DEVICE:
		return drbd2_put_peer_device(skb,
					     DRBD2_A_STATE_CHANGE_PEER_DEVICE,
					     event->peer_device, info, NULL);
	case DRBD_EVENT_PATH:
		return put_path_event(skb, DRBD2_A_STATE_CHANGE_PATH,
				      event->path);
	default:
		return -EINVAL;
	}
}

static int drbd2_put_state_change(struct sk_buff *skb,
				  const struct drbd_event *event, bool more)
{
	static const u8 actions[] = {
		[DRBD_EVENT_EXISTS] = DRBD2_STATE_CHANGE_ACTION_EXISTS,
		[DRBD_EVENT_CREATE] = DRBD2_STATE_CHANGE_ACTION_CREATE,
		[DRBD_EVENT_CHANGE] = DRBD2_STATE_CHANGE_ACTION_CHANGE,
		[DRBD_EVENT_DESTROY] = DRBD2_STATE_CHANGE_ACTION_DESTROY,
		[DRBD_EVENT_RENAME] = DRBD2_STATE_CHANGE_ACTION_RENAME,
	};

	if (nla_put_u32(skb, DRBD2_A_STATE_CHANGE_ACTION,
			actions[event->action]) ||
	    (more && nla_put_flag(skb, DRBD2_A_STATE_CHANGE_MORE)))
		return -EMSGSIZE;
	return drbd2_put_event_object(skb, event);
}

static int drbd2_put_helper(struct sk_buff *skb,
			    const struct drbd_helper_event *helper,
			    enum drbd_event_action action)
{
	struct context context = {
		.resource = helper->resource,
		.volume = helper->volume,
		.minor = helper->minor,
		.peer_node_id = helper->peer_node_id,
		.conn_name = helper->conn_name,
	};
	struct nlattr *nest;

	if (drbd2_put_context(skb, DRBD2_A_CONTEXT, &context))
		return -EMSGSIZE;
	nest = nla_nest_start(skb, DRBD2_A_HELPER);
	if (!nest || nla_put_string(skb, DRBD2_A_HELPER_INFO_NAME, helper->name) ||
	    (action == DRBD_EVENT_RESPONSE &&
	     nla_put_u32(skb, DRBD2_A_HELPER_INFO_STATUS, helper->status)) ||
	    nla_put_u32(skb, DRBD2_A_HELPER_INFO_PHASE, action == DRBD_EVENT_RESPONSE ?
			DRBD2_HELPER_PHASE_RESPONSE : DRBD2_HELPER_PHASE_CALL))
		return -EMSGSIZE;
	nla_nest_end(skb, nest);
	return 0;
}

static int drbd2_put_event(struct sk_buff *skb, const struct drbd_event *event,
			   u32 seq, bool more)
{
	bool helper = event->object == DRBD_EVENT_HELPER;
	void *header;
	int err;

	header = genlmsg_put(skb, 0, seq, &drbd2_nl_family, 0,
			     helper ? DRBD2_CMD_HELPER_NTF :
				      DRBD2_CMD_STATE_CHANGE_NTF);
	if (!header)
		return -EMSGSIZE;
	err = helper ? drbd2_put_helper(skb, event->helper, event->action) :
		drbd2_put_state_change(skb, event, more);
	return drbd_nl_end_msg(skb, header, err);
}

struct drbd_nl_dialect drbd_nl_drbd2 = {
	.family = &drbd2_nl_family,
	.put_event = drbd2_put_event,
};

static const enum drbd_nl_dump_kind dump_kinds[] = {
	[DRBD2_CMD_RESOURCE_GET] = DRBD_NL_DUMP_RESOURCES,
	[DRBD2_CMD_DEVICE_GET] = DRBD_NL_DUMP_DEVICES,
	[DRBD2_CMD_CONNECTION_GET] = DRBD_NL_DUMP_CONNECTIONS,
	[DRBD2_CMD_PEER_DEVICE_GET] = DRBD_NL_DUMP_PEER_DEVICES,
	[DRBD2_CMD_PATH_GET] = DRBD_NL_DUMP_PATHS,
	[DRBD2_CMD_STATE_GET] = DRBD_NL_DUMP_STATE,
};

static int drbd2_dump_filter(struct drbd_nl_dump *dump,
			     const struct genl_info *info,
			     struct netlink_ext_ack *extack)
{
	struct nlattr *attr = info->attrs ? info->attrs[DRBD2_A_CONTEXT] : NULL;
	char name[DRBD_NAME_SIZE];

	if (attr)
		attr = nla_find_nested(attr, DRBD2_A_CONTEXT_RESOURCE_NAME);
	if (!attr)
		return 0;
	if (nla_strscpy(name, attr, sizeof(name)) < 0 ||
	    !drbd_nl_dump_filter(dump, name)) {
		NL_SET_ERR_MSG_ATTR(extack, attr, "unknown resource");
		return -ENOENT;
	}
	return 0;
}

int drbd2_nl_dump_start(struct netlink_callback *cb)
{
	const struct genl_info *info = genl_info_dump(cb);
	struct drbd_nl_dump *dump =
		drbd_nl_dump_new(dump_kinds[info->genlhdr->cmd]);
	int err = 0;

	if (!dump)
		return -ENOMEM;
	if (dump->kind != DRBD_NL_DUMP_STATE)
		err = drbd2_dump_filter(dump, info, cb->extack);
	if (err) {
		drbd_nl_dump_free(dump);
		return err;
	}
	cb->min_dump_alloc = LARGEST_OBJECT;
	cb->args[0] = (long)dump;
	return 0;
}

int drbd2_nl_dump_done(struct netlink_callback *cb)
{
	drbd_nl_dump_free((struct drbd_nl_dump *)cb->args[0]);
	return 0;
}

static int drbd2_put_dump_object(struct sk_buff *skb,
				 struct netlink_callback *cb,
				 struct drbd_nl_dump *dump)
{
	switch (dump->kind) {
	case DRBD_NL_DUMP_RESOURCES:
		return drbd2_put_resource(skb, DRBD2_A_RESOURCE,
					  &dump->res.state, true, NULL,
					  &dump->res.opts);
	case DRBD_NL_DUMP_DEVICES:
		return put_device_nest(skb, DRBD2_A_DEVICE, &dump->device.state,
				       true, &dump->device);
	case DRBD_NL_DUMP_CONNECTIONS:
		if (!drbd_nl_may_dump_secrets(cb))
			memzero_explicit(dump->connection.conf.shared_secret,
					 sizeof(dump->connection.conf.shared_secret));
		return drbd2_put_connection(skb, DRBD2_A_CONNECTION,
					    &dump->connection.state, true,
					    &dump->connection.conf);
	case DRBD_NL_DUMP_PEER_DEVICES:
		return drbd2_put_peer_device(skb, DRBD2_A_PEER_DEVICE,
					     &dump->peer_device.state, true,
					     &dump->peer_device.conf);
	case DRBD_NL_DUMP_PATHS:
		return put_path_event(skb, DRBD2_A_PATH, &dump->path_event);
	case DRBD_NL_DUMP_STATE:
		return drbd2_put_state_change(skb, &dump->event, dump->more);
	default:
		return -EINVAL;
	}
}

static int drbd2_put_dump_msg(struct sk_buff *skb, struct netlink_callback *cb,
			      struct drbd_nl_dump *dump)
{
	const struct genl_info *info = genl_info_dump(cb);
	void *header = genlmsg_put(skb, NETLINK_CB(cb->skb).portid,
				   cb->nlh->nlmsg_seq, info->family,
				   NLM_F_MULTI, info->genlhdr->cmd);
	int err = header ? drbd2_put_dump_object(skb, cb, dump) : -EMSGSIZE;

	return drbd_nl_end_msg(skb, header, err);
}

static int drbd2_dumpit(struct sk_buff *skb, struct netlink_callback *cb)
{
	struct drbd_nl_dump *dump = (struct drbd_nl_dump *)cb->args[0];
	int err = drbd_nl_dump_advance(skb, cb, dump, drbd2_put_dump_msg);

	return skb->len ?: err;
}

#define DUMPIT(name)							\
	int drbd2_nl_##name##_get_dumpit(struct sk_buff *skb,		\
					 struct netlink_callback *cb)	\
	{								\
		return drbd2_dumpit(skb, cb);				\
	}

DUMPIT(resource)
DUMPIT(device)
DUMPIT(connection)
DUMPIT(peer_device)
DUMPIT(path)
DUMPIT(state)

/*
 * The family "drbd2": attribute tables
 *
 * The arrays of option attributes are in the order of the option tables, which
 * is not always that of the attribute numbers.
 */

static_assert(DRBD_NAME_SIZE == DRBD2_RESOURCE_NAME_MAX);
static_assert(DRBD_CONN_NAME_SIZE == DRBD2_CONNECTION_NAME_MAX);
static_assert(DRBD_DEV_PATH_SIZE == DRBD2_DEVICE_PATH_MAX);
static_assert(DRBD_CPU_MASK_LEN == DRBD2_CPU_MASK_SIZE);
static_assert(sizeof_field(struct drbd_device_state, history_uuids) == DRBD2_HISTORY_UUIDS_SIZE);

/* Option attributes, in the order of the tables in state/option_rules.c */
static const u8 resource_opts_attrs[] = {
	DRBD2_A_RESOURCE_OPTS_CPU_MASK,
	DRBD2_A_RESOURCE_OPTS_ON_NO_DATA_ACCESSIBLE,
	DRBD2_A_RESOURCE_OPTS_AUTO_PROMOTE,
	DRBD2_A_RESOURCE_OPTS_NODE_ID,
	DRBD2_A_RESOURCE_OPTS_PEER_ACK_WINDOW,
	DRBD2_A_RESOURCE_OPTS_TWOPC_TIMEOUT,
	DRBD2_A_RESOURCE_OPTS_TWOPC_RETRY_TIMEOUT,
	DRBD2_A_RESOURCE_OPTS_PEER_ACK_DELAY,
	DRBD2_A_RESOURCE_OPTS_AUTO_PROMOTE_TIMEOUT,
	DRBD2_A_RESOURCE_OPTS_MAX_IO_DEPTH,
	DRBD2_A_RESOURCE_OPTS_QUORUM,
	DRBD2_A_RESOURCE_OPTS_ON_NO_QUORUM,
	DRBD2_A_RESOURCE_OPTS_QUORUM_MIN_REDUNDANCY,
	DRBD2_A_RESOURCE_OPTS_ON_SUSPENDED_PRIMARY_OUTDATED,
	DRBD2_A_RESOURCE_OPTS_DRBD8_COMPAT_MODE,
	DRBD2_A_RESOURCE_OPTS_EXPLICIT_DRBD8_COMPAT,
};

static const u8 disk_conf_attrs[] = {
	DRBD2_A_DISK_CONF_BACKING_DEV,
	DRBD2_A_DISK_CONF_META_DEV,
	DRBD2_A_DISK_CONF_META_DEV_IDX,
	DRBD2_A_DISK_CONF_SIZE,
	DRBD2_A_DISK_CONF_ON_IO_ERROR,
	DRBD2_A_DISK_CONF_RESYNC_AFTER,
	DRBD2_A_DISK_CONF_AL_EXTENTS,
	DRBD2_A_DISK_CONF_DISK_BARRIER,
	DRBD2_A_DISK_CONF_DISK_FLUSHES,
	DRBD2_A_DISK_CONF_DISK_DRAIN,
	DRBD2_A_DISK_CONF_MD_FLUSHES,
	DRBD2_A_DISK_CONF_DISK_TIMEOUT,
	DRBD2_A_DISK_CONF_READ_BALANCING,
	DRBD2_A_DISK_CONF_UNPLUG_WATERMARK,
	DRBD2_A_DISK_CONF_AL_UPDATES,
	DRBD2_A_DISK_CONF_DISCARD_ZEROES_IF_ALIGNED,
	DRBD2_A_DISK_CONF_RS_DISCARD_GRANULARITY,
	DRBD2_A_DISK_CONF_DISABLE_WRITE_SAME,
	DRBD2_A_DISK_CONF_BITMAP,
};

static const u8 net_conf_attrs[] = {
	DRBD2_A_NET_CONF_SHARED_SECRET,
	DRBD2_A_NET_CONF_CRAM_HMAC_ALG,
	DRBD2_A_NET_CONF_INTEGRITY_ALG,
	DRBD2_A_NET_CONF_VERIFY_ALG,
	DRBD2_A_NET_CONF_CSUMS_ALG,
	DRBD2_A_NET_CONF_PROTOCOL,
	DRBD2_A_NET_CONF_CONNECT_INT,
	DRBD2_A_NET_CONF_TIMEOUT,
	DRBD2_A_NET_CONF_PING_INT,
	DRBD2_A_NET_CONF_PING_TIMEO,
	DRBD2_A_NET_CONF_SNDBUF_SIZE,
	DRBD2_A_NET_CONF_RCVBUF_SIZE,
	DRBD2_A_NET_CONF_KO_COUNT,
	DRBD2_A_NET_CONF_MAX_EPOCH_SIZE,
	DRBD2_A_NET_CONF_AFTER_SB_0PRI,
	DRBD2_A_NET_CONF_AFTER_SB_1PRI,
	DRBD2_A_NET_CONF_AFTER_SB_2PRI,
	DRBD2_A_NET_CONF_RR_CONFLICT,
	DRBD2_A_NET_CONF_ON_CONGESTION,
	DRBD2_A_NET_CONF_CONG_FILL,
	DRBD2_A_NET_CONF_CONG_EXTENTS,
	DRBD2_A_NET_CONF_TWO_PRIMARIES,
	DRBD2_A_NET_CONF_TCP_CORK,
	DRBD2_A_NET_CONF_ALWAYS_ASBP,
	DRBD2_A_NET_CONF_USE_RLE,
	DRBD2_A_NET_CONF_FENCING,
	DRBD2_A_NET_CONF_CONNECTION_NAME,
	DRBD2_A_NET_CONF_CSUMS_AFTER_CRASH_ONLY,
	DRBD2_A_NET_CONF_SOCK_CHECK_TIMEO,
	DRBD2_A_NET_CONF_TRANSPORT_NAME,
	DRBD2_A_NET_CONF_MAX_BUFFERS,
	DRBD2_A_NET_CONF_ALLOW_REMOTE_READ,
	DRBD2_A_NET_CONF_TLS,
	DRBD2_A_NET_CONF_TLS_PRIVKEY,
	DRBD2_A_NET_CONF_TLS_CERTIFICATE,
	DRBD2_A_NET_CONF_TLS_KEYRING,
	DRBD2_A_NET_CONF_LOAD_BALANCE_PATHS,
	DRBD2_A_NET_CONF_RDMA_CTRL_RCVBUF_SIZE,
	DRBD2_A_NET_CONF_RDMA_CTRL_SNDBUF_SIZE,
};

static const u8 device_conf_attrs[] = {
	DRBD2_A_DEVICE_CONF_MAX_BIO_SIZE,
	DRBD2_A_DEVICE_CONF_INTENTIONAL_DISKLESS,
	DRBD2_A_DEVICE_CONF_BLOCK_SIZE,
	DRBD2_A_DEVICE_CONF_DISCARD_GRANULARITY,
};

static const u8 peer_device_conf_attrs[] = {
	DRBD2_A_PEER_DEVICE_CONF_RESYNC_RATE,
	DRBD2_A_PEER_DEVICE_CONF_C_PLAN_AHEAD,
	DRBD2_A_PEER_DEVICE_CONF_C_DELAY_TARGET,
	DRBD2_A_PEER_DEVICE_CONF_C_FILL_TARGET,
	DRBD2_A_PEER_DEVICE_CONF_C_MAX_RATE,
	DRBD2_A_PEER_DEVICE_CONF_C_MIN_RATE,
	DRBD2_A_PEER_DEVICE_CONF_BITMAP,
	DRBD2_A_PEER_DEVICE_CONF_RESYNC_WITHOUT_REPLICATION,
	DRBD2_A_PEER_DEVICE_CONF_PEER_TIEBREAKER,
};

#define PARM(number, kind, member)					\
	DRBD_NL_FIELD(DRBD2_A_##number, kind, drbd_nl_parms, member)

static const struct drbd_nl_field set_role_fields[] = {
	PARM(SET_ROLE_PARMS_FORCE, FLAG, force),
};

static const struct drbd_nl_field resize_fields[] = {
	PARM(RESIZE_PARMS_SIZE, U64, resize.size),
	PARM(RESIZE_PARMS_ASSUME_PEER_HAS_SPACE, FLAG, resize.force),
	PARM(RESIZE_PARMS_ASSUME_CLEAN, FLAG, resize.no_resync),
	PARM(RESIZE_PARMS_AL_STRIPES, U32, resize.al_stripes),
	PARM(RESIZE_PARMS_AL_STRIPE_SIZE, U32, resize.al_stripe_size),
};

static const struct drbd_nl_field start_ov_fields[] = {
	PARM(START_OV_PARMS_START_SECTOR, U64, verify.start),
	PARM(START_OV_PARMS_STOP_SECTOR, U64, verify.stop),
};

static const struct drbd_nl_field new_uuid_fields[] = {
	PARM(NEW_CURRENT_UUID_PARMS_CLEAR_BM, FLAG, new_uuid.clear_bitmap),
	PARM(NEW_CURRENT_UUID_PARMS_FORCE_RESYNC, FLAG, new_uuid.force_resync),
};

static const struct drbd_nl_field disconnect_fields[] = {
	PARM(DISCONNECT_PARMS_FORCE, FLAG, force),
};

static const struct drbd_nl_field detach_fields[] = {
	PARM(DETACH_PARMS_FORCE, FLAG, detach.force),
	PARM(DETACH_PARMS_INTENTIONAL_DISKLESS_DETACH, FLAG, detach.intentional_diskless),
};

static const struct drbd_nl_field invalidate_fields[] = {
	PARM(INVALIDATE_PARMS_SYNC_FROM_PEER_NODE_ID, U32, invalidate.sync_from),
	PARM(INVALIDATE_PARMS_RESET_BITMAP, BOOL, invalidate.reset_bitmap),
};

static const struct drbd_nl_field connect_fields[] = {
	PARM(CONNECT_PARMS_TENTATIVE, FLAG, connect.tentative),
	PARM(CONNECT_PARMS_DISCARD_MY_DATA, FLAG, connect.discard_my_data),
};

static const struct drbd_nl_field rename_fields[] = {
	PARM(RENAME_PARMS_NEW_NAME, STRING, new_name),
};

static const struct drbd_nl_field invalidate_peer_fields[] = {
	PARM(INVALIDATE_PEER_PARMS_RESET_BITMAP, BOOL, reset_bitmap),
};

static const struct drbd_nl_field suspend_io_fields[] = {
	PARM(SUSPEND_IO_PARMS_BDEV_FREEZE, BOOL, freeze),
	PARM(SUSPEND_IO_PARMS_FLUSH_TO_PEERS, BOOL, flush_to_peers),
};

static const struct drbd_nl_field attach_fields[] = {
	PARM(ATTACH_PARMS_DISCARD_MY_DATA, FLAG, discard_my_data),
};

#define OPTIONS(name, number, set, count)				\
	static_assert(ARRAY_SIZE(name##_attrs) == (count));		\
	const struct drbd_nl_nest drbd2_##name##_nest = {		\
		.attr = DRBD2_A_##number, .max = DRBD2_A_##number##_MAX,	\
		.options = &(set), .attrs = name##_attrs }

OPTIONS(resource_opts, RESOURCE_OPTS, drbd_res_options, DRBD_NR_RES_OPTIONS);
OPTIONS(disk_conf, DISK_CONF, drbd_disk_options, DRBD_NR_DISK_OPTIONS);
OPTIONS(net_conf, NET_CONF, drbd_net_options, DRBD_NR_NET_OPTIONS);
OPTIONS(device_conf, DEVICE_CONF, drbd_device_options, DRBD_NR_DEVICE_OPTIONS);
OPTIONS(peer_device_conf, PEER_DEVICE_CONF, drbd_peer_device_options,
	DRBD_NR_PEER_DEVICE_OPTIONS);

#define PARMS(name, number)						\
	const struct drbd_nl_nest drbd2_##name##_nest = {		\
		.attr = DRBD2_A_##number, .max = DRBD2_A_##number##_MAX,	\
		.fields = name##_fields, .count = ARRAY_SIZE(name##_fields) }

PARMS(set_role, SET_ROLE_PARMS);
PARMS(resize, RESIZE_PARMS);
PARMS(start_ov, START_OV_PARMS);
PARMS(new_uuid, NEW_CURRENT_UUID_PARMS);
PARMS(disconnect, DISCONNECT_PARMS);
PARMS(detach, DETACH_PARMS);
PARMS(invalidate, INVALIDATE_PARMS);
PARMS(connect, CONNECT_PARMS);
PARMS(rename, RENAME_PARMS);
PARMS(invalidate_peer, INVALIDATE_PEER_PARMS);
PARMS(suspend_io, SUSPEND_IO_PARMS);
PARMS(attach, ATTACH_PARMS);

#define STATE(number, kind, structure, member)				\
	DRBD_NL_FIELD(DRBD2_A_##number, kind, structure, member)

static const struct drbd_nl_field resource_info_fields[] = {
	STATE(RESOURCE_INFO_ROLE, U32, drbd_resource_state, role),
	STATE(RESOURCE_INFO_SUSP, BOOL, drbd_resource_state, susp_user),
	STATE(RESOURCE_INFO_SUSP_NOD, BOOL, drbd_resource_state, susp_no_data),
	STATE(RESOURCE_INFO_SUSP_FEN, BOOL, drbd_resource_state, susp_fencing),
	STATE(RESOURCE_INFO_SUSP_QUORUM, BOOL, drbd_resource_state, susp_quorum),
	STATE(RESOURCE_INFO_FAIL_IO, BOOL, drbd_resource_state, fail_io),
};

static const struct drbd_nl_field resource_statistics_fields[] = {
	STATE(RESOURCE_STATISTICS_WRITE_ORDERING, U32, drbd_resource_state, write_ordering),
};

static const struct drbd_nl_field device_info_fields[] = {
	STATE(DEVICE_INFO_DISK_STATE, U32, drbd_device_state, disk),
	STATE(DEVICE_INFO_IS_INTENTIONAL_DISKLESS, BOOL, drbd_device_state,
	      intentional_diskless),
	STATE(DEVICE_INFO_HAS_QUORUM, BOOL, drbd_device_state, has_quorum),
	STATE(DEVICE_INFO_IS_OPEN, BOOL, drbd_device_state, is_open),
	STATE(DEVICE_INFO_BACKING_DEV_PATH, STRING, drbd_device_state, backing_dev),
};

static const struct drbd_nl_field device_statistics_fields[] = {
	STATE(DEVICE_STATISTICS_SIZE, U64, drbd_device_state, size),
	STATE(DEVICE_STATISTICS_READ, U64, drbd_device_state, read),
	STATE(DEVICE_STATISTICS_WRITE, U64, drbd_device_state, write),
	STATE(DEVICE_STATISTICS_AL_WRITES, U64, drbd_device_state, al_writes),
	STATE(DEVICE_STATISTICS_BM_WRITES, U64, drbd_device_state, bm_writes),
	STATE(DEVICE_STATISTICS_UPPER_PENDING, U32, drbd_device_state, upper_pending),
	STATE(DEVICE_STATISTICS_LOWER_PENDING, U32, drbd_device_state, lower_pending),
	STATE(DEVICE_STATISTICS_UPPER_BLOCKED, BOOL, drbd_device_state, upper_blocked),
	STATE(DEVICE_STATISTICS_LOWER_BLOCKED, BOOL, drbd_device_state, lower_blocked),
	STATE(DEVICE_STATISTICS_AL_SUSPENDED, BOOL, drbd_device_state, al_suspended),
	STATE(DEVICE_STATISTICS_EXPOSED_DATA_UUID, U64, drbd_device_state, exposed_data_uuid),
	STATE(DEVICE_STATISTICS_CURRENT_UUID, U64, drbd_device_state, current_uuid),
	STATE(DEVICE_STATISTICS_DISK_FLAGS, U32, drbd_device_state, disk_flags),
};

static const struct drbd_nl_field connection_info_fields[] = {
	STATE(CONNECTION_INFO_CONNECTION_STATE, U32, drbd_connection_state, cstate),
	STATE(CONNECTION_INFO_ROLE, U32, drbd_connection_state, role),
};

static const struct drbd_nl_field connection_statistics_fields[] = {
	STATE(CONNECTION_STATISTICS_CONGESTED, BOOL, drbd_connection_state, congested),
	STATE(CONNECTION_STATISTICS_AP_IN_FLIGHT, U64, drbd_connection_state, ap_in_flight),
	STATE(CONNECTION_STATISTICS_RS_IN_FLIGHT, U64, drbd_connection_state, rs_in_flight),
};

static const struct drbd_nl_field peer_device_info_fields[] = {
	STATE(PEER_DEVICE_INFO_REPL_STATE, U32, drbd_peer_device_state, repl),
	STATE(PEER_DEVICE_INFO_DISK_STATE, U32, drbd_peer_device_state, disk),
	STATE(PEER_DEVICE_INFO_RESYNC_SUSP_USER, BOOL, drbd_peer_device_state,
	      resync_susp_user),
	STATE(PEER_DEVICE_INFO_RESYNC_SUSP_PEER, BOOL, drbd_peer_device_state,
	      resync_susp_peer),
	STATE(PEER_DEVICE_INFO_RESYNC_SUSP_DEPENDENCY, BOOL, drbd_peer_device_state,
	      resync_susp_dependency),
	STATE(PEER_DEVICE_INFO_IS_INTENTIONAL_DISKLESS, BOOL, drbd_peer_device_state,
	      intentional_diskless),
	STATE(PEER_DEVICE_INFO_RESYNC_SUSP_MAX_PARALLEL, BOOL, drbd_peer_device_state,
	      resync_susp_max_parallel),
};

#define PEER(number, kind, member)					\
	STATE(PEER_DEVICE_STATISTICS_##number, kind, drbd_peer_device_state, member)

static const struct drbd_nl_field peer_device_statistics_fields[] = {
	PEER(RECEIVED, U64, received),
	PEER(SENT, U64, sent),
	PEER(PENDING, U32, pending),
	PEER(UNACKED, U32, unacked),
	PEER(OUT_OF_SYNC, U64, out_of_sync),
	PEER(RESYNC_FAILED, U64, resync_failed),
	PEER(BITMAP_UUID, U64, bitmap_uuid),
	PEER(FLAGS, U32, flags),
	PEER(RS_TOTAL, U64, rs_total),
	PEER(OV_START_SECTOR, U64, ov_start_sector),
	PEER(OV_STOP_SECTOR, U64, ov_stop_sector),
	PEER(OV_POSITION, U64, ov_position),
	PEER(OV_LEFT, U64, ov_left),
	PEER(OV_SKIPPED, U64, ov_skipped),
	PEER(RS_SAME_CSUM, U64, rs_same_csum),
	PEER(RS_DT_START_MS, U64, rs_dt_start_ms),
	PEER(RS_PAUSED_MS, U64, rs_paused_ms),
	PEER(RS_DT0_MS, U64, rs_dt0_ms),
	PEER(RS_DB0_SECTORS, U64, rs_db0_sectors),
	PEER(RS_DT1_MS, U64, rs_dt1_ms),
	PEER(RS_DB1_SECTORS, U64, rs_db1_sectors),
	PEER(RS_C_SYNC_RATE, U32, rs_c_sync_rate),
	PEER(UUID_FLAGS, U64, uuid_flags),
};

static const struct drbd_nl_field path_info_fields[] = {
	STATE(PATH_INFO_ESTABLISHED, BOOL, drbd_path_state, established),
};

/* The state and the statistics in an object's nest */
#define INFO(name, number)						\
	const struct drbd_nl_nest drbd2_##name##_info_nest = {		\
		.attr = DRBD2_A_##number##_INFO,			\
		.fields = name##_info_fields, .count = ARRAY_SIZE(name##_info_fields) }
#define STATISTICS(name, number)					\
	const struct drbd_nl_nest drbd2_##name##_statistics_nest = {	\
		.attr = DRBD2_A_##number##_STATISTICS,			\
		.fields = name##_statistics_fields,			\
		.count = ARRAY_SIZE(name##_statistics_fields) }

INFO(resource, RESOURCE);
INFO(device, DEVICE);
INFO(connection, CONNECTION);
INFO(peer_device, PEER_DEVICE);
INFO(path, PATH);
STATISTICS(resource, RESOURCE);
STATISTICS(device, DEVICE);
STATISTICS(connection, CONNECTION);
STATISTICS(peer_device, PEER_DEVICE);
