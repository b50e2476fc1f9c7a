/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Definitions shared by the netlink dialects
 */
#ifndef DRBD_FAMILY_H
#define DRBD_FAMILY_H

#include "command.h"

struct genl_family;
struct netlink_callback;
struct sk_buff;

/* A netlink front end */
struct drbd_nl_dialect {
	struct list_head list;
	struct genl_family *family;
	/* optional; completes @family before registration */
	void (*init)(void);
	/* builds the message for an event; returns 0 or -EMSGSIZE */
	int (*put_event)(struct sk_buff *skb, const struct drbd_event *event, u32 seq, bool more);
	/* instead of @put_event, these two send messages of their own */
	void (*notify)(const struct drbd_event *event);
	void (*notify_change)(const struct drbd_snapshot *old,
			      const struct drbd_snapshot *new);
};

extern struct drbd_nl_dialect drbd_nl_drbd2;
/* Only one version of the family "drbd" can be registered at a time. */
extern struct drbd_nl_dialect drbd_nl_drbd_v1;
extern struct drbd_nl_dialect drbd_nl_drbd_v2;

int drbd_nl_register(struct drbd_nl_dialect *dialect);
void drbd_nl_unregister(struct drbd_nl_dialect *dialect);
void drbd_nl_multicast(const struct genl_family *family, struct sk_buff *skb,
		       int err);

/*
 * What a dump lists. DRBD_NL_DUMP_STATE lists objects of all types, from one
 * snapshot per resource.
 *
 * DRBD_NL_DUMP_84 lists the volumes of resources in 8.4 mode, and such
 * resources without a volume.
 */
enum drbd_nl_dump_kind {
	DRBD_NL_DUMP_RESOURCES,
	DRBD_NL_DUMP_DEVICES,
	DRBD_NL_DUMP_CONNECTIONS,
	DRBD_NL_DUMP_PEER_DEVICES,
	DRBD_NL_DUMP_PATHS,
	DRBD_NL_DUMP_STATE,
	DRBD_NL_DUMP_84,
};

/* The cursor and the current object of a dump */
struct drbd_nl_dump {
	const struct drbd_commands *commands;
	enum drbd_nl_dump_kind kind;
	bool filter;	/* list only @resource */
	bool in_resource;	/* the objects of @resource come next */
	bool have_snapshots;	/* @snapshots have been taken */
	/* in user_dumps, if @uid is unprivileged */
	struct list_head user_entry;
	kuid_t uid;
	bool done;	/* the end has been reached */
	bool pending;	/* the current object has not been sent yet */
	bool trailer_due;	/* family "drbd": a last message must follow */
	/* the cursor: identifiers of the last object, "" or -1 at the start */
	char resource[DRBD_NAME_SIZE];
	s32 volume;
	s32 peer_node_id;
	unsigned int path;	/* index of the next path in @connection */
	unsigned int event_index; /* next event in the first of @snapshots */
	struct list_head snapshots;	/* resources not yet sent */
	struct drbd_path_event path_event;
	struct drbd_event event;
	bool more;	/* @event is not the last of its resource */
	struct drbd_resource_dump res;	/* the current resource */
	union {
		struct drbd_device_dump device;
		struct drbd_connection_dump connection;
		struct drbd_peer_device_dump peer_device;
		struct drbd_dump_84 volume_84;
	};
	bool first;	/* @volume_84 is the first of its resource */
};

struct drbd_nl_dump *drbd_nl_dump_new(enum drbd_nl_dump_kind kind);
void drbd_nl_dump_free(struct drbd_nl_dump *dump);
bool drbd_nl_dump_filter(struct drbd_nl_dump *dump, const char *resource);
int drbd_nl_dump_advance(struct sk_buff *skb, struct netlink_callback *cb,
			 struct drbd_nl_dump *dump,
			 int (*put)(struct sk_buff *skb,
				    struct netlink_callback *cb,
				    struct drbd_nl_dump *dump));

bool drbd_nl_may_dump_secrets(const struct netlink_callback *cb);

#endif
