// SPDX-License-Identifier: GPL-2.0-only
/*
 * Family drbd version 1: the dialect of the DRBD 8.4 tools
 *
 * The operations and their policies are the generated ones in drbd_nl_gen.c.
 * Each request gets exactly one reply, with the result in its fixed header;
 * only malformed requests get an errno.
 */

#include <linux/capability.h>

#include "drbd_v1.h"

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

/* The results that 8.4 does not have, as the nearest ones that it has */
static int ret_code(int rv)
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

static int read_context(struct drbd_v1_request *v1, struct genl_info *info)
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
			valid = nla_strscpy(req->name, attr, sizeof(req->name)) >= 0;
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
			NL_SET_ERR_MSG_ATTR(info->extack, attr, "invalid name or address");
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

	if (info->genlhdr->version != DRBD_FAMILY_VERSION &&
	    ops->cmd != DRBD_ADM_DOWN) {
		GENL_SET_ERR_MSG(info, "wrong API version");
		return -EINVAL;
	}
	if (ops->flags & GENL_ADMIN_PERM && !netlink_capable(skb, CAP_SYS_ADMIN)) {
		GENL_SET_ERR_MSG(info, "CAP_SYS_ADMIN required");
		return -EPERM;
	}
	v1 = kzalloc_obj(*v1);
	if (!v1)
		return -ENOMEM;
	info->user_ptr[0] = v1;
	memcpy(v1->attrs, info->attrs, (ops->maxattr + 1) * sizeof(*v1->attrs));
	if (header->flags & DRBD_GENL_F_SET_DEFAULTS)
		v1->change = DRBD_V1_RESET;
	v1->exclusive = info->nlhdr->nlmsg_flags & NLM_F_EXCL;
	v1->req = drbd_nl_request_new(DRBD_NL_NONE, genl_info_net(info));
	if (v1->req) {
		v1->req->cmd.minor = header->minor;
		err = read_context(v1, info);
	}
	if (err)
		drbd_post_doit(ops, skb, info);
	return err;
}

/* The tools only look at the last nest, so all texts go into one. */
static void put_texts(struct sk_buff *skb, const struct drbd_nl_request *req)
{
	const char *text = drbd_nl_text_next(req, NULL);
	struct nlattr *nest;

	nest = text ? nla_nest_start_noflag(skb, DRBD_NLA_CFG_REPLY) : NULL;
	if (!nest)
		return;
	while (text && !nla_put_string(skb, DRBD_A_DRBD_CFG_REPLY_INFO_TEXT, text))
		text = drbd_nl_text_next(req, text);
	nla_nest_end(skb, nest);
}

static int v1_doit(struct sk_buff *skb, struct genl_info *info)
{
	struct drbd_v1_request *v1 = info->user_ptr[0];
	const struct nlattr *context = v1->attrs[DRBD_NLA_CFG_CONTEXT];
	struct drbd_genlmsghdr *header;
	u8 cmd = info->genlhdr->cmd;
	struct sk_buff *reply;
	int rv, err = 0;

	rv = drbd_v1_resolve(v1, commands[cmd].need);
	if (rv == DRBD_NO_ERROR && cmd != DRBD_ADM_GET_STATUS)
		rv = drbd_v1_run(v1, commands[cmd].op);
	if (rv < DRBD_SS_HANDSHAKE_RETRY)
		return rv;

	reply = genlmsg_new(GENLMSG_DEFAULT_SIZE, GFP_KERNEL);
	if (!reply)
		return -ENOMEM;
	header = drbd_v1_put_header(reply, info->snd_portid, info->snd_seq, 0,
				    cmd, v1->req->cmd.minor);
	if (!header)
		err = -EMSGSIZE;
	else if (rv == DRBD_NO_ERROR && cmd == DRBD_ADM_GET_STATUS)
		err = drbd_v1_put_status(reply, &v1->dump,
					 netlink_capable(skb, CAP_SYS_ADMIN));
	else if (context)
		err = nla_put(reply, context->nla_type, nla_len(context),
			      nla_data(context));
	if (!err && rv == DRBD_NO_ERROR && cmd == DRBD_ADM_GET_TIMEOUT_TYPE)
		err = timeout_parms_to_skb(reply, &(struct timeout_parms) {
			.timeout_type = v1->req->timeout_type });
	if (err) {
		nlmsg_free(reply);
		return err;
	}
	header->ret_code = ret_code(rv);
	put_texts(reply, v1->req);
	genlmsg_end(reply, header);
	return genlmsg_reply(reply, info);
}

static struct drbd_genlmsghdr *put_dump_header(struct sk_buff *skb,
					       struct netlink_callback *cb, u32 minor)
{
	return drbd_v1_put_header(skb, NETLINK_CB(cb->skb).portid,
				  cb->nlh->nlmsg_seq, NLM_F_MULTI,
				  genl_info_dump(cb)->genlhdr->cmd, minor);
}

/* Add what the dump lists of the current volume, which may be nothing. */
static int dump_volume(struct sk_buff *skb, struct netlink_callback *cb,
		       struct drbd_nl_dump *list)
{
	u8 cmd = genl_info_dump(cb)->genlhdr->cmd;
	bool once = cmd == DRBD_ADM_GET_RESOURCES || cmd == DRBD_ADM_GET_CONNECTIONS;
	bool peer = cmd == DRBD_ADM_GET_CONNECTIONS || cmd == DRBD_ADM_GET_PEER_DEVICES;
	struct drbd_dump_84 *dump = &list->volume_84;
	struct drbd_genlmsghdr *header;
	struct drbd_v1_view view;
	int err;

	drbd_v1_view_dump(dump, &view);
	if (once ? !list->first : !view.device && cmd != DRBD_ADM_GET_STATUS)
		return 0;
	if (peer && !view.ends)
		return 0;
	header = put_dump_header(skb, cb, view.device && !once ?
				 view.device->minor : DRBD_UNSET);
	if (!header)
		return -EMSGSIZE;
	switch (cmd) {
	case DRBD_ADM_GET_RESOURCES:
		err = drbd_v1_put_object(skb, &view, DRBD_EVENT_RESOURCE, true) ?:
		      drbd_v1_put_res_opts(skb, &dump->resource.opts);
		break;
	case DRBD_ADM_GET_DEVICES:
		err = drbd_v1_put_object(skb, &view, DRBD_EVENT_DEVICE, true);
		if (!err && dump->device.has_disk)
			err = drbd_v1_put_disk_conf(skb, dump);
		break;
	case DRBD_ADM_GET_CONNECTIONS:
		err = drbd_v1_put_object(skb, &view, DRBD_EVENT_CONNECTION, true) ?:
		      drbd_v1_put_net_conf(skb, &dump->connection.conf,
					   drbd_nl_admin(cb));
		break;
	case DRBD_ADM_GET_PEER_DEVICES:
		err = drbd_v1_put_object(skb, &view, DRBD_EVENT_PEER_DEVICE, true);
		break;
	default:
		err = drbd_v1_put_status(skb, dump, drbd_nl_admin(cb));
	}
	if (err)
		genlmsg_cancel(skb, header);
	else
		genlmsg_end(skb, header);
	return err;
}

/* Add the current object of the initial state, which looks like an event. */
static int dump_existing(struct sk_buff *skb, struct netlink_callback *cb,
			 struct drbd_nl_dump *list)
{
	const struct drbd_snapshot *snapshot =
		list_first_entry(&list->snapshots, struct drbd_snapshot, list);
	const struct drbd_event *event = &list->event;
	struct drbd_v1_view view;
	bool more = list->more;
	unsigned int d = 0;

	if (!snapshot->resource.is_84 || event->object == DRBD_EVENT_PATH)
		return 0;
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

/* The state of a dump, in &netlink_callback.ctx */
struct dump_ctx {
	struct drbd_nl_dump *list;
	bool trailer_due;
};

/* The end of the initial state, or the answer to an unknown resource name */
static int dump_trailer(struct sk_buff *skb, struct netlink_callback *cb, bool state)
{
	struct drbd_notification_header nh = { .nh_type = NOTIFY_EXISTS };
	struct drbd_genlmsghdr *header;

	header = !state ? put_dump_header(skb, cb, DRBD_UNSET) :
		 drbd_v1_put_header(skb, 0, cb->nlh->nlmsg_seq, 0,
				    DRBD_ADM_INITIAL_STATE_DONE, DRBD_UNSET);
	if (!header || (state && drbd_notification_header_to_skb(skb, &nh))) {
		genlmsg_cancel(skb, header);
		return -EMSGSIZE;
	}
	if (!state)
		header->ret_code = ERR_RES_NOT_KNOWN;
	genlmsg_end(skb, header);
	return 0;
}

static int v1_dumpit(struct sk_buff *skb, struct netlink_callback *cb)
{
	struct dump_ctx *ctx = (void *)cb->ctx;
	struct drbd_nl_dump *list = ctx->list;
	bool state = list->kind == DRBD_NL_DUMP_STATE;
	int err;

	if (state && !list->recorded) {
		err = drbd_nl_dump_state(list, drbd_nl_admin(cb));
		if (err)
			return err;
	}
	while ((err = drbd_nl_dump_peek(list)) > 0) {
		err = state ? dump_existing(skb, cb, list) : dump_volume(skb, cb, list);
		if (err)
			break;
		drbd_nl_dump_advance(list);
	}
	if (!err && ctx->trailer_due) {
		err = dump_trailer(skb, cb, state);
		ctx->trailer_due = err;
	}
	return skb->len ?: err;
}

static int v1_dump_start(struct netlink_callback *cb)
{
	const struct genl_info *info = genl_info_dump(cb);
	const struct nlattr *attr = info->attrs[DRBD_NLA_CFG_CONTEXT];
	struct dump_ctx *ctx = (void *)cb->ctx;
	u8 cmd = info->genlhdr->cmd;
	bool state = cmd == DRBD_ADM_GET_INITIAL_STATE;

	NL_ASSERT_CTX_FITS(struct dump_ctx);
	ctx->list = drbd_nl_dump_new(state ? DRBD_NL_DUMP_STATE : DRBD_NL_DUMP_84);
	if (!ctx->list)
		return -ENOMEM;
	ctx->trailer_due = state;
	if (!attr || state || cmd == DRBD_ADM_GET_RESOURCES)
		return 0;
	attr = nla_find_nested(attr, DRBD_A_DRBD_CFG_CONTEXT_CTX_RESOURCE_NAME);
	if (!attr || drbd_nl_dump_filter(ctx->list, nla_data(attr)))
		return 0;
	ctx->trailer_due = true;
	if (cmd != DRBD_ADM_GET_STATUS)
		return 0;
	drbd_nl_dump_free(ctx->list);
	return -ENODEV;
}

static int v1_dump_done(struct netlink_callback *cb)
{
	struct dump_ctx *ctx = (void *)cb->ctx;

	drbd_nl_dump_free(ctx->list);
	return 0;
}

/* The generated operations name one handler for each command. */
#define DOIT(name) \
	int drbd_nl_##name##_doit(struct sk_buff *skb, struct genl_info *info) \
		__alias(v1_doit)
#define DUMPIT(name) \
	int drbd_nl_##name##_dumpit(struct sk_buff *skb, struct netlink_callback *cb) \
		__alias(v1_dumpit)
#define DONE(name) \
	int drbd_adm_dump_##name##_done(struct netlink_callback *cb) \
		__alias(v1_dump_done)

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

/* Here every dump has state, which the generated operations do not expect. */
static void v1_init(void)
{
	unsigned int i;

	for (i = 0; i < ARRAY_SIZE(v1_ops); i++) {
		v1_ops[i] = drbd_nl_ops[i];
		if (v1_ops[i].flags & GENL_CMD_CAP_DUMP) {
			v1_ops[i].start = v1_dump_start;
			v1_ops[i].done = v1_dump_done;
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

const struct drbd_nl_dialect drbd_nl_drbd_v1 = {
	.bit = DRBD_NL_DRBD_V1,
	.family = &drbd_v1_family,
	.init = v1_init,
	.notify = drbd_v1_notify,
	.notify_change = drbd_v1_notify_change,
};
