// SPDX-License-Identifier: GPL-2.0-only
/*
 * Requests and attributes, common to all dialects
 */

#include <linux/array_size.h>
#include <linux/in.h>
#include <linux/in6.h>
#include <linux/kthread.h>
#include <linux/module.h>
#include <linux/sched/mm.h>
#include <linux/sched/signal.h>
#include <linux/slab.h>
#include <linux/sprintf.h>
#include <linux/string.h>
#include <net/genetlink.h>
#include <net/net_namespace.h>
#include <net/netlink.h>

#include "../proto/names.h"
#include "message.h"

/*
 * Converting between structure members and attributes
 *
 * Lengths are always checked here, because the family "drbd" must accept
 * unknown attributes and cannot use strict policies. Values that don't fit are
 * rejected, never truncated.
 */

/* Store the value of @attr. Returns false if its length is wrong. */
static bool drbd_nl_get_value(const struct nlattr *attr, enum drbd_nl_kind kind,
			      void *member, size_t size)
{
	size_t length = nla_len(attr), used;

	switch (kind) {
	case DRBD_NL_BOOL:
		if (length != sizeof(u8))
			return false;
		*(bool *)member = nla_get_u8(attr);
		return true;
	case DRBD_NL_FLAG:
		*(bool *)member = true;
		return length == 0;
	case DRBD_NL_U32:
		if (length != sizeof(u32))
			return false;
		*(u32 *)member = nla_get_u32(attr);
		return true;
	case DRBD_NL_U64:
		if (length != sizeof(u64))
			return false;
		*(u64 *)member = nla_get_u64(attr);
		return true;
	case DRBD_NL_STRING:
		used = strnlen(nla_data(attr), length);
		if (used == length || used >= size)
			return false;
		memcpy(member, nla_data(attr), used);
		memset(member + used, 0, size - used);
		return true;
	default:
		return false;
	}
}

static int drbd_nl_put_value(struct sk_buff *skb, int attr,
			     enum drbd_nl_kind kind, const void *member,
			     int pad)
{
	switch (kind) {
	case DRBD_NL_BOOL:
		return nla_put_u8(skb, attr, *(const bool *)member);
	case DRBD_NL_BOOL32:
		return nla_put_u32(skb, attr, *(const bool *)member);
	case DRBD_NL_U32:
		return nla_put_u32(skb, attr, *(const u32 *)member);
	case DRBD_NL_U64:
		return pad < 0 ? nla_put(skb, attr, sizeof(u64), member) :
			nla_put_u64_64bit(skb, attr, *(const u64 *)member, pad);
	case DRBD_NL_STRING:
		return nla_put_string(skb, attr, member);
	default:
		return -EINVAL;
	}
}

static enum drbd_nl_kind drbd_nl_option_kind(const struct drbd_option *option)
{
	switch (option->type) {
	case DRBD_OPTION_BOOL:
		return DRBD_NL_BOOL;
	case DRBD_OPTION_U64:
		return DRBD_NL_U64;
	case DRBD_OPTION_STRING:
		return DRBD_NL_STRING;
	default:
		return DRBD_NL_U32;
	}
}

/*
 * Read the attributes in @tb into @to, leaving other members unchanged. Returns
 * NULL, or the field whose attribute is invalid.
 */
const struct drbd_nl_field *
drbd_nl_get_fields(struct nlattr **tb, const struct drbd_nl_nest *nest,
		   void *to)
{
	unsigned int i;

	for (i = 0; i < nest->count; i++) {
		const struct drbd_nl_field *field = &nest->fields[i];
		const struct nlattr *attr = tb[field->attr];

		if (attr && !drbd_nl_get_value(attr, field->kind,
					       to + field->offset, field->size))
			return field;
	}
	return NULL;
}

/* Read a struct sockaddr_in or sockaddr_in6; false for anything else. */
bool drbd_nl_get_address(const struct nlattr *attr,
			 struct drbd_address *address)
{
	unsigned int length = nla_len(attr);
	sa_family_t family;

	memset(address, 0, sizeof(*address));
	if (length < sizeof(family) || length > sizeof(address->sa))
		return false;
	memcpy(&address->sa, nla_data(attr), length);
	address->len = length;
	family = address->sa.ss_family;
	return (family == AF_INET && length == sizeof(struct sockaddr_in)) ||
	       (family == AF_INET6 && length == sizeof(struct sockaddr_in6));
}

/* @pad is the padding attribute for 64-bit values, or negative for none. */
int drbd_nl_put_fields(struct sk_buff *skb, const struct drbd_nl_nest *nest,
		       const void *from, int pad)
{
	unsigned int i;
	int err;

	for (i = 0; i < nest->count; i++) {
		const struct drbd_nl_field *field = &nest->fields[i];

		err = drbd_nl_put_value(skb, field->attr, field->kind,
					from + field->offset, pad);
		if (err)
			return err;
	}
	return 0;
}

/* Put the options of @conf, except those with a DRBD_OPTION_* in @without. */
int drbd_nl_put_options(struct sk_buff *skb, const struct drbd_nl_nest *nest,
			const void *conf, u8 without, int pad)
{
	unsigned int i;
	int err;

	for (i = 0; i < nest->options->count; i++) {
		const struct drbd_option *option = &nest->options->options[i];

		if (option->flags & without)
			continue;
		err = drbd_nl_put_value(skb, nest->attrs[i],
					drbd_nl_option_kind(option),
					conf + option->offset, pad);
		if (err)
			return err;
	}
	return 0;
}

/*
 * Finish the message at @header, or remove it if building it has failed with
 * @err, in which case @header may be NULL. Returns @err.
 */
int drbd_nl_end_msg(struct sk_buff *skb, void *header, int err)
{
	if (err)
		genlmsg_cancel(skb, header);
	else
		genlmsg_end(skb, header);
	return err;
}

/*
 * Request handling, common to all dialects
 *
 * Objects are looked up and cross-checked before the command runs. The order of
 * the checks determines which error is reported, and scripts depend on it. The
 * command must check under its own locks that the objects still exist.
 */

struct op {
	enum drbd_nl_need need;
	const struct drbd_option_set *options;
	bool create;
	int (*run)(const struct drbd_commands *commands, struct drbd_nl_request *req);
};

#define RUN(name, call)							\
	static int run_##name(const struct drbd_commands *commands, struct drbd_nl_request *req) \
	{								\
		return call;						\
	}

RUN(new_resource, commands->new_resource(&req->cmd, &req->conf.res_opts))
RUN(del_resource, commands->del_resource(&req->cmd))
RUN(resource_options, commands->resource_options(&req->cmd, &req->change))
RUN(rename_resource, commands->rename_resource(&req->cmd, req->parms.new_name))
RUN(down, commands->down(&req->cmd))
RUN(primary, commands->primary(&req->cmd, req->parms.force))
RUN(secondary, commands->secondary(&req->cmd, req->parms.force))
RUN(suspend_io, commands->suspend_io(&req->cmd, req->parms.freeze,
				     req->parms.flush_to_peers))
RUN(resume_io, commands->resume_io(&req->cmd))
RUN(new_minor, commands->new_minor(&req->cmd, &req->conf.device_conf))
RUN(del_minor, commands->del_minor(&req->cmd))
RUN(attach, commands->attach(&req->cmd, &req->conf.disk_conf,
			     req->parms.discard_my_data))
RUN(detach, commands->detach(&req->cmd, &req->parms.detach))
RUN(disk_options, commands->disk_options(&req->cmd, &req->change))
RUN(resize, commands->resize(&req->cmd, &req->parms.resize))
RUN(outdate, commands->outdate(&req->cmd))
RUN(invalidate, commands->invalidate(&req->cmd, &req->parms.invalidate))
RUN(new_current_uuid, commands->new_current_uuid(&req->cmd, &req->parms.new_uuid))
RUN(new_peer, commands->new_peer(&req->cmd, &req->conf.net_conf))
RUN(del_peer, commands->del_peer(&req->cmd, req->parms.force))
RUN(connect, commands->connect(&req->cmd, &req->parms.connect))
RUN(disconnect, commands->disconnect(&req->cmd, req->parms.force))
RUN(net_options, commands->net_options(&req->cmd, &req->change))
RUN(forget_peer, commands->forget_peer(&req->cmd, req->parms.forget))
RUN(new_path, commands->new_path(&req->cmd, &req->parms.path))
RUN(del_path, commands->del_path(&req->cmd, &req->parms.path))
RUN(peer_device_options, commands->peer_device_options(&req->cmd, &req->change))
RUN(invalidate_peer, commands->invalidate_peer(&req->cmd, req->parms.reset_bitmap))
RUN(pause_sync, commands->pause_sync(&req->cmd))
RUN(resume_sync, commands->resume_sync(&req->cmd))
RUN(start_verify, commands->start_verify(&req->cmd, &req->parms.verify))
RUN(timeout_type, commands->timeout_type(&req->cmd, &req->timeout_type))

#define OP(number, what, name, ...)					\
	[DRBD_NL_##number] = { .need = DRBD_NL_NEED_##what, .run = run_##name, __VA_ARGS__ }

static const struct op ops[DRBD_NL_OPS] = {
	OP(NEW_RESOURCE, NOTHING, new_resource, .options = &drbd_res_options, .create = true),
	OP(DEL_RESOURCE, RESOURCE, del_resource),
	OP(RESOURCE_OPTIONS, RESOURCE, resource_options, .options = &drbd_res_options),
	OP(RENAME_RESOURCE, RESOURCE, rename_resource),
	OP(DOWN, RESOURCE, down),
	OP(PRIMARY, RESOURCE, primary),
	OP(SECONDARY, RESOURCE, secondary),
	OP(SUSPEND_IO, MINOR, suspend_io),
	OP(RESUME_IO, MINOR, resume_io),
	OP(NEW_MINOR, RESOURCE, new_minor, .options = &drbd_device_options, .create = true),
	OP(DEL_MINOR, MINOR, del_minor),
	OP(ATTACH, MINOR, attach, .options = &drbd_disk_options, .create = true),
	OP(DETACH, MINOR, detach),
	OP(DISK_OPTIONS, MINOR, disk_options, .options = &drbd_disk_options),
	OP(RESIZE, MINOR, resize),
	OP(OUTDATE, MINOR, outdate),
	OP(INVALIDATE, MINOR, invalidate),
	OP(NEW_CURRENT_UUID, MINOR, new_current_uuid),
	OP(NEW_PEER, PEER_NODE, new_peer, .options = &drbd_net_options, .create = true),
	OP(DEL_PEER, CONNECTION, del_peer),
	OP(CONNECT, CONNECTION, connect),
	OP(DISCONNECT, CONNECTION, disconnect),
	OP(NET_OPTIONS, CONNECTION, net_options, .options = &drbd_net_options),
	OP(FORGET_PEER, RESOURCE, forget_peer),
	OP(NEW_PATH, CONNECTION, new_path),
	OP(DEL_PATH, CONNECTION, del_path),
	OP(PEER_DEVICE_OPTIONS, PEER_DEVICE, peer_device_options,
	   .options = &drbd_peer_device_options),
	OP(INVALIDATE_PEER, PEER_DEVICE, invalidate_peer),
	OP(PAUSE_SYNC, PEER_DEVICE, pause_sync),
	OP(RESUME_SYNC, PEER_DEVICE, resume_sync),
	OP(START_VERIFY, PEER_DEVICE, start_verify),
	OP(TIMEOUT_TYPE, PEER_DEVICE, timeout_type),
};

/* Iterate over the messages of a reply; @text is NULL to start. */
const char *drbd_nl_text_next(const struct drbd_nl_request *req,
			      const char *text)
{
	if (req->killed)
		return NULL;
	text = text ? text + strlen(text) + 1 : req->texts.buffer;
	return text < req->texts.buffer + req->texts.used ? text : NULL;
}

struct drbd_nl_request *drbd_nl_request_new(enum drbd_nl_op op, struct net *net)
{
	struct drbd_nl_request *req = kzalloc(sizeof(*req), GFP_KERNEL);

	if (!req)
		return NULL;
	refcount_set(&req->refs, 1);
	req->op = op;
	req->commands = drbd_nl_commands();
	req->cmd.minor = DRBD_UNSET;
	req->cmd.volume = DRBD_UNSET;
	req->cmd.peer_node_id = DRBD_UNSET;
	req->cmd.net = net;
	req->cmd.texts = &req->texts;
	req->cmd.run = drbd_cmd_run;
	req->parms.freeze = true;
	req->parms.flush_to_peers = true;
	req->parms.reset_bitmap = true;
	req->parms.forget = DRBD_UNSET;
	req->parms.resize.al_stripes = DRBD_UNSET;
	req->parms.resize.al_stripe_size = DRBD_UNSET;
	req->parms.invalidate.sync_from = DRBD_UNSET;
	req->parms.invalidate.reset_bitmap = true;
	req->parms.verify.start = U64_MAX;
	req->parms.verify.stop = U64_MAX;
	if (ops[op].create)
		drbd_options_default(ops[op].options, &req->conf);
	return req;
}

/* Drop a reference; a command that is still running holds another. */
void drbd_nl_request_free(struct drbd_nl_request *req)
{
	const struct drbd_commands *commands = req->commands;

	if (!refcount_dec_and_test(&req->refs))
		return;
	if (req->cmd.peer_device)
		commands->peer_device_put(req->cmd.peer_device);
	if (req->cmd.connection)
		commands->connection_put(req->cmd.connection);
	if (req->cmd.device)
		commands->device_put(req->cmd.device);
	if (req->cmd.resource)
		commands->resource_put(req->cmd.resource);
	/* May hold a shared secret. */
	kfree_sensitive(req);
}

static int drbd_nl_resolve_peer(struct drbd_nl_request *req,
				enum drbd_nl_need need)
{
	const struct drbd_commands *commands = req->commands;
	struct drbd_cmd *cmd = &req->cmd;

	if (cmd->peer_node_id != DRBD_UNSET) {
		if (cmd->peer_node_id >= DRBD_NODES)
			return drbd_cmd_invalid(cmd, "peer node id out of range");
		if (!cmd->resource)
			return drbd_cmd_invalid(cmd, "peer node id given without a resource");
		if (cmd->peer_node_id ==
		    commands->resource_node_id(cmd->resource))
			return drbd_cmd_invalid(cmd, "peer node id cannot be my own node id");
		cmd->connection = commands->connection_get(cmd->resource,
							   cmd->peer_node_id);
	} else if (need >= DRBD_NL_NEED_PEER_NODE) {
		return drbd_cmd_invalid(cmd, "peer node id missing");
	}
	if (need >= DRBD_NL_NEED_CONNECTION && !cmd->connection)
		return drbd_cmd_invalid(cmd, "unknown connection");
	if (need < DRBD_NL_NEED_PEER_DEVICE)
		return DRBD_NO_ERROR;
	if (cmd->volume != DRBD_UNSET)
		cmd->peer_device =
			commands->peer_device_get(cmd->connection, cmd->volume);
	if (!cmd->peer_device)
		return drbd_cmd_invalid(cmd, "unknown volume");
	return DRBD_NO_ERROR;
}

/*
 * Look up the objects that a request names. Returns DRBD_NO_ERROR, or an
 * &enum drbd_ret error after adding a message.
 */
int drbd_nl_resolve(struct drbd_nl_request *req)
{
	return drbd_nl_resolve_as(req, ops[req->op].need);
}

/* Like drbd_nl_resolve(), for a dialect whose command names other objects. */
int drbd_nl_resolve_as(struct drbd_nl_request *req, enum drbd_nl_need need)
{
	const struct drbd_commands *commands = req->commands;
	struct drbd_cmd *cmd = &req->cmd;
	int result;

	if (cmd->minor != DRBD_UNSET)
		cmd->device = commands->device_get(cmd->minor);
	if (need == DRBD_NL_NEED_MINOR && !cmd->device) {
		drbd_cmd_text(cmd, "unknown minor");
		return DRBD_ERR_MINOR_INVALID;
	}
	if (cmd->resource_name)
		cmd->resource = commands->resource_get(cmd->resource_name);
	if (need >= DRBD_NL_NEED_RESOURCE && !cmd->resource) {
		drbd_cmd_text(cmd, "unknown resource");
		return cmd->resource_name ? DRBD_ERR_RES_NOT_KNOWN :
					    DRBD_ERR_INVALID_REQUEST;
	}
	result = drbd_nl_resolve_peer(req, need);
	if (result != DRBD_NO_ERROR)
		return result;
	/* As in 8.4, an unknown name is ignored unless a resource is needed. */
	if (cmd->device && cmd->resource &&
	    commands->device_resource(cmd->device) != cmd->resource)
		return drbd_cmd_invalid(cmd, "minor exists in different resource");
	if (cmd->device && cmd->volume != DRBD_UNSET &&
	    commands->device_volume(cmd->device) != cmd->volume)
		return drbd_cmd_invalid(cmd, "minor exists as different volume");
	if (cmd->device && cmd->peer_device &&
	    commands->peer_device_device(cmd->peer_device) != cmd->device)
		return drbd_cmd_invalid(cmd, "peer_device->device != device");
	return DRBD_NO_ERROR;
}

/* Reject a request that lacks the attribute @name. */
int drbd_nl_missing_attr(struct drbd_nl_request *req, const char *name)
{
	drbd_cmd_text(&req->cmd, "required attribute missing: %s", name);
	return DRBD_ERR_MANDATORY_TAG;
}

/* Reject a request whose attribute @name is invalid. */
int drbd_nl_invalid_attr(struct drbd_nl_request *req, const char *name)
{
	drbd_cmd_text(&req->cmd, "invalid attribute value: %s", name);
	return DRBD_ERR_MANDATORY_TAG;
}

static int drbd_nl_read_options(struct drbd_nl_request *req,
				const struct drbd_nl_nest *nest,
				struct nlattr *attr, struct nlattr **tb,
				struct netlink_ext_ack *extack)
{
	const struct drbd_option_set *set = nest->options;
	const struct drbd_option *option;
	char text[DRBD_OPTION_TEXT_SIZE];
	void *conf = &req->conf;
	unsigned int i;

	for (i = 0; i < set->count; i++) {
		const struct nlattr *value = tb[nest->attrs[i]];

		if (!value)
			continue;
		option = &set->options[i];
		if (!drbd_nl_get_value(value, drbd_nl_option_kind(option),
				       conf + option->offset, option->size)) {
			NL_SET_BAD_ATTR(extack, value);
			return drbd_nl_invalid_attr(req, option->name);
		}
		req->change.given |= BIT_ULL(i);
	}
	option = drbd_options_find_missing(set, req->change.given);
	if (option && ops[req->op].create) {
		NL_SET_ERR_ATTR_MISS(extack, attr,
				     nest->attrs[option - set->options]);
		return drbd_nl_missing_attr(req, option->name);
	}
	option = drbd_options_find_invariant(set, req->change.given);
	if (option && !ops[req->op].create) {
		NL_SET_BAD_ATTR(extack, tb[nest->attrs[option - set->options]]);
		drbd_cmd_text(&req->cmd, "can not change invariant setting: %s",
			      option->name);
		return DRBD_ERR_MANDATORY_TAG;
	}
	for (i = 0; i < set->count; i++) {
		if (!(req->change.given & BIT_ULL(i)) ||
		    drbd_option_check(&set->options[i], &req->conf, text,
				      sizeof(text)))
			continue;
		NL_SET_BAD_ATTR(extack, tb[nest->attrs[i]]);
		return drbd_nl_invalid_attr(req, text);
	}
	return DRBD_NO_ERROR;
}

/*
 * Read the parameters or options in the nest @attr, which is NULL if absent,
 * and otherwise has been parsed into @tb. @defaults resets the options that are
 * not given. An error adds a message, and names the attribute in @extack unless
 * that is NULL.
 */
int drbd_nl_read_parms(struct drbd_nl_request *req,
		       const struct drbd_nl_nest *nest, struct nlattr *attr,
		       struct nlattr **tb, bool defaults,
		       struct netlink_ext_ack *extack)
{
	const struct drbd_option_set *set = ops[req->op].options;
	const struct drbd_nl_field *invalid;

	req->change.defaults = defaults;
	req->change.values = &req->conf;
	if (!attr) {
		const struct drbd_option *option = NULL;

		if (ops[req->op].create)
			option = drbd_options_find_missing(set, 0);
		if (!option)
			return DRBD_NO_ERROR;
		NL_SET_ERR_ATTR_MISS(extack, NULL, nest->attr);
		return drbd_nl_missing_attr(req, option->name);
	}
	if (nest->options)
		return drbd_nl_read_options(req, nest, attr, tb, extack);
	invalid = drbd_nl_get_fields(tb, nest, &req->parms);
	if (!invalid)
		return DRBD_NO_ERROR;
	NL_SET_BAD_ATTR(extack, tb[invalid->attr]);
	return drbd_nl_invalid_attr(req, invalid->name);
}

/* Check for required parameters, and note if a new activity log is wanted. */
static int drbd_nl_complete_parms(struct drbd_nl_request *req)
{
	struct drbd_resize_parms *resize = &req->parms.resize;

	if (req->op == DRBD_NL_RENAME_RESOURCE && !*req->parms.new_name)
		return drbd_nl_missing_attr(req, "new_name");
	if (req->op == DRBD_NL_FORGET_PEER && req->parms.forget == DRBD_UNSET)
		return drbd_nl_missing_attr(req, "peer_node_id");
	if (req->op != DRBD_NL_RESIZE)
		return DRBD_NO_ERROR;
	resize->al_given = resize->al_stripes != DRBD_UNSET ||
			   resize->al_stripe_size != DRBD_UNSET;
	return DRBD_NO_ERROR;
}

/* Reclaim must not wait for I/O that only a command can resume. */
static int drbd_cmd_call(struct drbd_cmd *cmd,
			 int (*fn)(struct drbd_cmd *cmd, void *arg), void *arg)
{
	unsigned int noio = memalloc_noio_save();
	int result = fn(cmd, arg);

	memalloc_noio_restore(noio);
	return result;
}

static int drbd_cmd_thread(void *data)
{
	struct drbd_nl_request *req = data;

	allow_kernel_signal(SIGINT);
	complete(&req->started);
	req->result = drbd_cmd_call(&req->cmd, req->fn, req->arg);
	put_net(req->cmd.net);
	complete(&req->done);
	drbd_nl_request_free(req);
	module_put_and_kthread_exit(0);
}

/**
 * drbd_cmd_run() - run a command so that its caller can be killed
 * @cmd: the command; @fn may still be using it after DRBD_ERR_INTR
 * @fn: does the work
 * @arg: passed to @fn, which may outlive the caller
 *
 * A command may have to wait for a backing device, a file system or a socket at
 * a point where it cannot back out, so it runs in a kernel thread. A signal to
 * the caller is forwarded and ends the interruptible waits of @fn; a fatal one
 * also releases the caller.
 *
 * Context: the requesting process.
 * Return: the result of @fn, or DRBD_ERR_INTR if the caller was killed.
 */
int drbd_cmd_run(struct drbd_cmd *cmd,
		 int (*fn)(struct drbd_cmd *cmd, void *arg), void *arg)
{
	struct drbd_nl_request *req =
		container_of(cmd, struct drbd_nl_request, cmd);
	struct task_struct *task;

	/* genl_unregister_family() waits for the caller, not for a thread. */
	if (!try_module_get(THIS_MODULE))
		return fn(cmd, arg);
	task = kthread_create(drbd_cmd_thread, req, "drbd_cmd/%d",
			      task_pid_nr(current));
	/* Run it directly: the command may be what relieves memory pressure. */
	if (IS_ERR(task)) {
		module_put(THIS_MODULE);
		/* -EINTR means that the caller was killed. */
		/* Even then, @fn has to free an @arg other than the request. */
		if (PTR_ERR(task) == -EINTR && arg == req)
			return DRBD_ERR_INTR;
		return drbd_cmd_call(cmd, fn, arg);
	}
	req->fn = fn;
	req->arg = arg;
	init_completion(&req->started);
	init_completion(&req->done);
	refcount_inc(&req->refs);
	get_net(cmd->net);
	wake_up_process(get_task_struct(task));

	if (wait_for_completion_interruptible(&req->done)) {
		wait_for_completion(&req->started);
		send_sig(SIGINT, task, 1);
		if (wait_for_completion_killable(&req->done)) {
			req->killed = true;
			put_task_struct(task);
			return DRBD_ERR_INTR;
		}
	}
	kthread_stop_put(task);
	return req->result;
}

static int drbd_nl_run_op(struct drbd_cmd *cmd, void *arg)
{
	struct drbd_nl_request *req = arg;

	return ops[req->op].run(req->commands, req);
}

/* Run a fully parsed request, and return the command's result. */
int drbd_nl_run(struct drbd_nl_request *req)
{
	int result = drbd_nl_complete_parms(req);

	if (result != DRBD_NO_ERROR)
		return result;
	/* Open devices in the caller's mount namespace and device cgroup. */
	if (req->op == DRBD_NL_ATTACH)
		return drbd_nl_run_op(&req->cmd, req);
	/* This does not sleep, and any user may send it. */
	if (req->op == DRBD_NL_TIMEOUT_TYPE)
		return drbd_nl_run_op(&req->cmd, req);
	return drbd_cmd_run(&req->cmd, drbd_nl_run_op, req);
}
