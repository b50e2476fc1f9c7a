/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Requests and attributes, common to all dialects
 */
#ifndef DRBD_MESSAGE_H
#define DRBD_MESSAGE_H

#include <linux/completion.h>
#include <linux/refcount.h>
#include <linux/stddef.h>
#include <linux/types.h>

#include "../state/option_rules.h"
#include "command.h"

/*
 * Converting between structure members and attributes
 *
 * The dialects share the structures, and map them to their own attribute
 * numbers with tables.
 */

struct drbd_address;
struct netlink_ext_ack;
struct nlattr;
struct sk_buff;

/* The type of an attribute and of the matching member */
enum drbd_nl_kind {
	DRBD_NL_BOOL,	/* u8 attribute, bool member */
	DRBD_NL_FLAG,	/* flag attribute, bool member; only received */
	DRBD_NL_BOOL32,	/* u32 attribute, bool member; only sent */
	DRBD_NL_U32,
	DRBD_NL_U64,
	DRBD_NL_STRING,	/* NUL-terminated; char array member */
};

/* Maps an attribute to a structure member */
struct drbd_nl_field {
	const char *name;	/* for error messages */
	u16 attr;
	u8 kind;	/* enum drbd_nl_kind */
	u16 offset;
	u16 size;
};

#define DRBD_NL_FIELD(number, what, type, member...)			\
	{ .name = #member, .attr = number, .kind = DRBD_NL_##what,	\
	  .offset = offsetof(struct type, member),			\
	  .size = sizeof_field(struct type, member) }

/* A nest holds either @count @fields, in sending order, or @options. */
struct drbd_nl_nest {
	u16 attr;
	u16 max;	/* highest attribute number in it */
	const struct drbd_nl_field *fields;
	unsigned int count;
	const struct drbd_option_set *options;
	const u8 *attrs; /* attribute numbers of @options, in their order */
};

/* Upper bound for the attribute numbers in the nests of all dialects */
#define DRBD_NL_ATTR_MAX	44

const struct drbd_nl_field *
drbd_nl_get_fields(struct nlattr **tb, const struct drbd_nl_nest *nest,
		   void *to);
bool drbd_nl_get_address(const struct nlattr *attr,
			 struct drbd_address *address);
int drbd_nl_put_fields(struct sk_buff *skb, const struct drbd_nl_nest *nest,
		       const void *from, int pad);
int drbd_nl_put_options(struct sk_buff *skb, const struct drbd_nl_nest *nest,
			const void *conf, u8 without, int pad);
int drbd_nl_end_msg(struct sk_buff *skb, void *header, int err);

/*
 * Request handling, common to all dialects
 *
 * A dialect fills in a &struct drbd_nl_request in this order: the object
 * identifiers, drbd_nl_resolve(), the parameters. Then it runs the request.
 */

/* Commands, named after the members of &struct drbd_commands. */
enum drbd_nl_op {
	DRBD_NL_NONE,
	DRBD_NL_NEW_RESOURCE,
	DRBD_NL_DEL_RESOURCE,
	DRBD_NL_RESOURCE_OPTIONS,
	DRBD_NL_RENAME_RESOURCE,
	DRBD_NL_DOWN,
	DRBD_NL_PRIMARY,
	DRBD_NL_SECONDARY,
	DRBD_NL_SUSPEND_IO,
	DRBD_NL_RESUME_IO,
	DRBD_NL_NEW_MINOR,
	DRBD_NL_DEL_MINOR,
	DRBD_NL_ATTACH,
	DRBD_NL_DETACH,
	DRBD_NL_DISK_OPTIONS,
	DRBD_NL_RESIZE,
	DRBD_NL_OUTDATE,
	DRBD_NL_INVALIDATE,
	DRBD_NL_NEW_CURRENT_UUID,
	DRBD_NL_NEW_PEER,
	DRBD_NL_DEL_PEER,
	DRBD_NL_CONNECT,
	DRBD_NL_DISCONNECT,
	DRBD_NL_NET_OPTIONS,
	DRBD_NL_FORGET_PEER,
	DRBD_NL_NEW_PATH,
	DRBD_NL_DEL_PATH,
	DRBD_NL_PEER_DEVICE_OPTIONS,
	DRBD_NL_INVALIDATE_PEER,
	DRBD_NL_PAUSE_SYNC,
	DRBD_NL_RESUME_SYNC,
	DRBD_NL_START_VERIFY,
	DRBD_NL_TIMEOUT_TYPE,
	DRBD_NL_OPS,
};

/* The objects that a command requires; from RESOURCE on they accumulate. */
enum drbd_nl_need {
	DRBD_NL_NEED_NOTHING,
	DRBD_NL_NEED_MINOR,	/* only a device, named by its minor */
	DRBD_NL_NEED_RESOURCE,
	DRBD_NL_NEED_PEER_NODE,	/* a node id, with or without a connection */
	DRBD_NL_NEED_CONNECTION,
	DRBD_NL_NEED_PEER_DEVICE,
};

/* Command parameters other than options; RUN() in message.c passes them on. */
struct drbd_nl_parms {
	bool force;
	bool freeze;
	bool flush_to_peers;
	bool discard_my_data;
	bool reset_bitmap;
	u32 forget;	/* node id; DRBD_UNSET if not given */
	u32 unplug_watermark;	/* net option of version 1; 0 if not given */
	char new_name[DRBD_NAME_SIZE];	/* empty if not given */
	struct drbd_detach_parms detach;
	struct drbd_resize_parms resize;
	struct drbd_invalidate_parms invalidate;
	struct drbd_new_uuid_parms new_uuid;
	struct drbd_connect_parms connect;
	struct drbd_verify_parms verify;
	struct drbd_path_addrs path;
};

struct drbd_nl_request {
	enum drbd_nl_op op;
	const struct drbd_commands *commands;
	struct drbd_cmd cmd;
	char name[DRBD_NAME_SIZE];	/* resource name, as given */
	struct drbd_texts texts;
	struct drbd_nl_parms parms;
	/* which of the values in @conf were given */
	struct drbd_option_change change;
	union {
		struct drbd_res_opts res_opts;
		struct drbd_disk_conf disk_conf;
		struct drbd_net_conf net_conf;
		struct drbd_device_conf device_conf;
		struct drbd_peer_device_conf peer_device_conf;
	} conf;
	u32 timeout_type;	/* result of DRBD_NL_TIMEOUT_TYPE */
	/* held by the caller, and by the thread of drbd_cmd_run() */
	refcount_t refs;
	/* run by that thread */
	int (*fn)(struct drbd_cmd *cmd, void *arg);
	void *arg;
	int result;
	struct completion started;	/* the thread accepts signals */
	struct completion done;	/* @fn has returned @result */
	bool killed;	/* the caller gave up; @texts may still change */
};

struct drbd_nl_request *drbd_nl_request_new(enum drbd_nl_op op,
					    struct net *net);
void drbd_nl_request_free(struct drbd_nl_request *req);
const char *drbd_nl_text_next(const struct drbd_nl_request *req,
			      const char *text);

int drbd_nl_resolve(struct drbd_nl_request *req);
int drbd_nl_resolve_as(struct drbd_nl_request *req, enum drbd_nl_need need);
int drbd_nl_read_parms(struct drbd_nl_request *req,
		       const struct drbd_nl_nest *nest, struct nlattr *attr,
		       struct nlattr **tb, bool defaults,
		       struct netlink_ext_ack *extack);
int drbd_nl_run(struct drbd_nl_request *req);

int drbd_nl_missing_attr(struct drbd_nl_request *req, const char *name);
int drbd_nl_invalid_attr(struct drbd_nl_request *req, const char *name);

#endif
