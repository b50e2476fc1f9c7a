/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Definitions shared by the netlink dialects
 */
#ifndef DRBD_FAMILY_H
#define DRBD_FAMILY_H

#include <linux/minmax.h>

#include "command.h"

struct genl_family;
struct netlink_callback;
struct sk_buff;

/* Number of valid entries in @connection->paths. */
static inline unsigned int drbd_nl_path_count(const struct drbd_connection_state *connection)
{
	return min(connection->n_paths, DRBD_MAX_PATHS);
}

/**
 * struct drbd_nl_dialect - a netlink front end
 * @list: entry in the list of registered dialects
 * @family: its generic netlink family
 * @init: completes @family before it is registered, or NULL
 * @put_event: build the message for an event, with the given sequence number
 *   and "more follow" flag; returns 0 or -EMSGSIZE
 * @notify: instead of @put_event, sends what the dialect makes of an event
 * @notify_change: likewise for a state change
 */
struct drbd_nl_dialect {
	struct list_head list;
	struct genl_family *family;
	void (*init)(void);
	int (*put_event)(struct sk_buff *skb, const struct drbd_event *event, u32 seq, bool more);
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

/*
 * What a dump lists. DRBD_NL_DUMP_STATE is an atomic snapshot of all object
 * types. DRBD_NL_DUMP_84 lists the volumes of resources in 8.4 mode, and such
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

/**
 * struct drbd_nl_dump - cursor and buffers of a dump
 * @commands: provides the objects
 * @kind: what it lists
 * @filter: list only @resource
 * @inside: the objects of @resource come next
 * @recorded: @snapshots have been taken
 * @user_entry: in the list of unprivileged users' dumps, while it has them
 * @uid: that user
 * @over: the end has been reached
 * @pending: the current object has not been sent yet
 * @resource: name of the last resource
 * @volume: volume of the last object, or -1
 * @peer_node_id: peer node id of the last object, or -1
 * @path: index of the next path
 * @path_node: peer node id of its connection
 * @event_index: index of the next event in the first of @snapshots
 * @snapshots: resources not yet sent
 * @path_event: current path, for DRBD_NL_DUMP_PATHS and DRBD_NL_DUMP_STATE
 * @event: current event, for DRBD_NL_DUMP_STATE
 * @more: @event is not the last of its resource
 * @parent: current resource
 * @device: current device, for DRBD_NL_DUMP_DEVICES
 * @connection: current connection, for DRBD_NL_DUMP_CONNECTIONS
 * @peer_device: current peer device, for DRBD_NL_DUMP_PEER_DEVICES
 * @volume_84: of DRBD_NL_DUMP_84, to send
 * @first: of DRBD_NL_DUMP_84, it is the first one of its resource
 */
struct drbd_nl_dump {
	const struct drbd_commands *commands;
	enum drbd_nl_dump_kind kind;
	bool filter;
	bool inside;
	bool recorded;
	struct list_head user_entry;
	kuid_t uid;
	bool over;
	bool pending;
	char resource[DRBD_NAME_SIZE];
	s32 volume;
	s32 peer_node_id;
	unsigned int path;
	u32 path_node;
	unsigned int event_index;
	struct list_head snapshots;
	struct drbd_path_event path_event;
	struct drbd_event event;
	bool more;
	struct drbd_resource_dump parent;
	union {
		struct drbd_device_dump device;
		struct drbd_connection_dump connection;
		struct drbd_peer_device_dump peer_device;
		struct drbd_dump_84 volume_84;
	};
	bool first;
};

struct drbd_nl_dump *drbd_nl_dump_new(enum drbd_nl_dump_kind kind);
void drbd_nl_dump_free(struct drbd_nl_dump *dump);
bool drbd_nl_dump_filter(struct drbd_nl_dump *dump, const char *resource);
int drbd_nl_dump_take_snapshots(struct drbd_nl_dump *dump, bool admin);
bool drbd_nl_dump_peek(struct drbd_nl_dump *dump);
void drbd_nl_dump_advance(struct drbd_nl_dump *dump);

unsigned int drbd_nl_snapshot_count(const struct drbd_snapshot *snapshot);
void drbd_nl_snapshot_event(const struct drbd_snapshot *snapshot,
			    unsigned int index, struct drbd_event *event,
			    struct drbd_path_event *path);

bool drbd_nl_may_dump_secrets(const struct netlink_callback *cb);

#endif
