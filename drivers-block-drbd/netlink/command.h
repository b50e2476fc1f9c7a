/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Interface between the netlink front ends and the admin commands
 *
 * The front ends ("dialects") only translate messages. They reach the driver
 * through &struct drbd_commands, whose operations know nothing about netlink.
 *
 * All operations are called in process context without genl_lock(), and may
 * run concurrently, even on the same object. A command's objects are referenced
 * until it returns. They may be deleted before it gets its locks, so it
 * must check again that they exist.
 */
#ifndef DRBD_COMMAND_H
#define DRBD_COMMAND_H

#include <linux/bits.h>
#include <linux/list.h>
#include <linux/socket.h>

#include "../proto/names.h"
#include "../state/admin.h"
#include "../state/meta_types.h"
#include "../state/observer.h"
#include "../state/option_rules.h"

int drbd_cmd_run(struct drbd_cmd *cmd,
		 int (*fn)(struct drbd_cmd *cmd, void *arg), void *arg);

/* Which timeout applies when waiting for a peer */
enum drbd_timeout_type {
	DRBD_TIMEOUT_DEFAULT,	/* wfc-timeout */
	DRBD_TIMEOUT_DEGRADED,	/* degr-wfc-timeout */
	DRBD_TIMEOUT_PEER_OUTDATED,	/* outdated-wfc-timeout */
};

/* A resource as reported to user space; susp_* say why I/O is suspended. */
struct drbd_resource_state {
	char name[DRBD_NAME_SIZE];
	u32 role;	/* enum drbd_node_role */
	bool susp_user;
	bool susp_no_data;
	bool susp_fencing;
	bool susp_quorum;	/* also while waiting for a new current UUID */
	bool fail_io;	/* I/O of current openers fails */
	bool is_84;	/* in 8.4 mode */
	u32 write_ordering;	/* 0: none, 1: drain, 2: flush */
};

/*
 * A device as reported to user space. "upper" is application I/O, "lower" is
 * I/O on the backing device.
 */
struct drbd_device_state {
	char resource[DRBD_NAME_SIZE];
	u32 volume;
	u32 minor;
	u32 disk;	/* enum drbd_disk */
	bool intentional_diskless;
	bool has_quorum;
	bool is_open;
	char backing_dev[DRBD_DEV_PATH_SIZE];	/* empty if diskless */
	u64 size;	/* in sectors, like the next two */
	u64 read;
	u64 write;
	u64 al_writes;	/* activity log transactions */
	u64 bm_writes;	/* bitmap pages */
	u32 upper_pending;
	u32 lower_pending;
	bool upper_blocked;
	bool lower_blocked;	/* always false; the ABI has it */
	bool al_suspended;
	u64 exposed_data_uuid;	/* of the data that applications have seen */
	u64 current_uuid;	/* 0 if diskless */
	u32 disk_flags;	/* flags in the metadata; 0 if diskless */
	bool history_given;	/* @history_uuids is valid */
	u64 history_uuids[DRBD_HISTORY_UUIDS]; /* newest first, padded with 0 */
};

struct drbd_path_state {
	struct drbd_path_addrs ends;
	bool established;	/* the transport is connected over it */
};

/* A connection as reported to user space */
struct drbd_connection_state {
	char resource[DRBD_NAME_SIZE];
	u32 peer_node_id;
	char name[DRBD_CONN_NAME_SIZE];	/* never empty */
	u32 cstate;	/* enum drbd_cstate */
	u32 role;	/* enum drbd_node_role of the peer */
	bool congested;	/* the send buffer is full */
	u64 ap_in_flight; /* unacknowledged application I/O, in sectors */
	u64 rs_in_flight;	/* unacknowledged resync data, in sectors */
	unsigned int n_paths;
	struct drbd_path_state paths[DRBD_MAX_PATHS]; /* in order of creation */
};

struct drbd_resource_dump {
	struct drbd_resource_state state;
	struct drbd_res_opts opts;
};

/* A device in a dump. @disk_conf is only valid with @has_disk. */
struct drbd_device_dump {
	struct drbd_device_state state;
	bool has_disk;
	struct drbd_disk_conf disk_conf;
	struct drbd_device_conf conf;
};

/* A connection in a dump. The dialects hide the secret if required. */
struct drbd_connection_dump {
	struct drbd_connection_state state;
	struct drbd_net_conf conf;
};

struct drbd_peer_device_dump {
	struct drbd_peer_device_state state;
	struct drbd_peer_device_conf conf;
};

/*
 * A resource in 8.4 mode with one volume. Without a peer, @connection is
 * StandAlone. @device and @peer_device are only valid with @has_device.
 */
struct drbd_dump_84 {
	struct drbd_resource_dump resource;
	struct drbd_connection_dump connection;
	struct drbd_device_dump device;
	struct drbd_peer_device_dump peer_device;
	u32 fencing; /* enum drbd_fencing of the disk, see set_fencing_84() */
	u32 unplug_watermark;
	bool has_device;
};

/* A consistent copy of a resource and its objects */
struct drbd_snapshot {
	struct list_head list;	/* for use by the owner */
	struct drbd_resource_state resource;
	unsigned int n_connections;
	unsigned int n_devices;
	struct drbd_device_state *devices;
	/* indexed by device * @n_connections + connection */
	struct drbd_peer_device_state *peer_devices;
	/* the other two arrays follow in the same allocation */
	struct drbd_connection_state connections[];
};

/* Returns a zeroed snapshot or NULL. Free it with kvfree(). */
struct drbd_snapshot *drbd_snapshot_alloc(unsigned int n_connections,
					  unsigned int n_devices, gfp_t gfp);

/*
 * Object lookup, admin commands and dumps
 *
 * The *_get() functions and resource_next() return a reference or NULL;
 * device_resource() and peer_device_device() take none.
 *
 * A command gets the objects that it needs in &struct drbd_cmd. It must itself
 * validate new names, minors and volume numbers, and the node id of
 * forget_peer(). A command returns an enum drbd_ret, an enum drbd_rv, or a
 * negative errno below -28 (others collide with enum drbd_rv).
 *
 * Options are within their limits unless marked DRBD_OPTION_COMMAND, and
 * invariant ones never appear in a change. A command applies a change with
 * drbd_options_change() to a copy of the current options, under its lock.
 *
 * The dumps of a resource's objects return the first one after the given
 * numbers, which may be -1, and false at the end.
 */
struct drbd_commands {
	struct drbd_resource *(*resource_get)(const char *name);
	void (*resource_put)(struct drbd_resource *resource);
	u32 (*resource_node_id)(struct drbd_resource *resource);
	struct drbd_device *(*device_get)(u32 minor);
	void (*device_put)(struct drbd_device *device);
	struct drbd_resource *(*device_resource)(struct drbd_device *device);
	u32 (*device_volume)(struct drbd_device *device);
	struct drbd_connection *(*connection_get)(struct drbd_resource *resource, int peer_node_id);
	void (*connection_put)(struct drbd_connection *connection);
	struct drbd_peer_device *(*peer_device_get)(struct drbd_connection *connection, int volume);
	void (*peer_device_put)(struct drbd_peer_device *peer_device);
	struct drbd_device *(*peer_device_device)(struct drbd_peer_device *peer_device);

	int (*new_resource)(struct drbd_cmd *cmd, const struct drbd_res_opts *opts);
	int (*del_resource)(struct drbd_cmd *cmd);
	int (*resource_options)(struct drbd_cmd *cmd, const struct drbd_option_change *change);
	int (*rename_resource)(struct drbd_cmd *cmd, const char *new_name);
	int (*down)(struct drbd_cmd *cmd);
	int (*primary)(struct drbd_cmd *cmd, bool force);
	int (*secondary)(struct drbd_cmd *cmd, bool force);
	int (*suspend_io)(struct drbd_cmd *cmd, bool freeze, bool flush_to_peers);
	int (*resume_io)(struct drbd_cmd *cmd);
	int (*new_minor)(struct drbd_cmd *cmd, const struct drbd_device_conf *conf);
	int (*del_minor)(struct drbd_cmd *cmd);
	int (*attach)(struct drbd_cmd *cmd, const struct drbd_disk_conf *conf,
		      bool discard_my_data);
	int (*detach)(struct drbd_cmd *cmd, const struct drbd_detach_parms *parms);
	int (*disk_options)(struct drbd_cmd *cmd, const struct drbd_option_change *change);
	int (*resize)(struct drbd_cmd *cmd, const struct drbd_resize_parms *parms);
	int (*outdate)(struct drbd_cmd *cmd);
	int (*invalidate)(struct drbd_cmd *cmd, const struct drbd_invalidate_parms *parms);
	int (*new_current_uuid)(struct drbd_cmd *cmd, const struct drbd_new_uuid_parms *parms);
	int (*new_peer)(struct drbd_cmd *cmd, const struct drbd_net_conf *conf);
	int (*del_peer)(struct drbd_cmd *cmd, bool force);
	int (*connect)(struct drbd_cmd *cmd, const struct drbd_connect_parms *parms);
	int (*disconnect)(struct drbd_cmd *cmd, bool force);
	int (*net_options)(struct drbd_cmd *cmd, const struct drbd_option_change *change);
	int (*forget_peer)(struct drbd_cmd *cmd, u32 peer_node_id);
	int (*new_path)(struct drbd_cmd *cmd, const struct drbd_path_addrs *path);
	int (*del_path)(struct drbd_cmd *cmd, const struct drbd_path_addrs *path);
	int (*peer_device_options)(struct drbd_cmd *cmd, const struct drbd_option_change *change);
	int (*invalidate_peer)(struct drbd_cmd *cmd, bool reset_bitmap);
	int (*pause_sync)(struct drbd_cmd *cmd);
	int (*resume_sync)(struct drbd_cmd *cmd);
	int (*start_verify)(struct drbd_cmd *cmd, const struct drbd_verify_parms *parms);
	/* sets the disk's policy; the connection gets the strictest of all */
	int (*set_fencing_84)(struct drbd_cmd *cmd, u32 policy);
	int (*timeout_type)(struct drbd_cmd *cmd, u32 *type);

	/* in strcmp() order; advances @cursor to the name of the result */
	struct drbd_resource *(*resource_next)(char *cursor);
	/* false if it was deleted */
	bool (*resource_dump)(struct drbd_resource *resource, struct drbd_resource_dump *dump);
	bool (*device_dump)(struct drbd_resource *resource, s32 after,
			    struct drbd_device_dump *dump);
	bool (*connection_dump)(struct drbd_resource *resource, s32 after,
				struct drbd_connection_dump *dump);
	/* ordered by volume, then by peer node id */
	bool (*peer_device_dump)(struct drbd_resource *resource, s32 volume, s32 peer_node_id,
				 struct drbd_peer_device_dump *dump);
	/* false if the resource is not in 8.4 mode, or has been deleted */
	bool (*dump_84)(struct drbd_resource *resource, s32 after,
			struct drbd_dump_84 *dump);
	/* adds a snapshot of each resource; returns 0 or an errno */
	int (*snapshots)(struct list_head *snapshots);
};

const struct drbd_commands *drbd_nl_commands(void);

/* Is @rv DRBD_NO_ERROR, or one of the successes in enum drbd_rv? */
static inline bool drbd_cmd_succeeded(int rv)
{
	return rv >= DRBD_SS_SUCCESS && rv <= DRBD_NO_ERROR;
}

enum drbd_event_object {
	DRBD_EVENT_RESOURCE,
	DRBD_EVENT_DEVICE,
	DRBD_EVENT_CONNECTION,
	DRBD_EVENT_PEER_DEVICE,
	DRBD_EVENT_PATH,
	DRBD_EVENT_HELPER,
};

struct drbd_path_event {
	const char *resource;
	u32 peer_node_id;
	const char *conn_name;
	const struct drbd_path_state *path;
};

/* A usermode helper call. Ids that do not apply are DRBD_UNSET or NULL. */
struct drbd_helper_event {
	const char *name;
	u32 status;	/* wait status; 0 for DRBD_EVENT_CALL */
	const char *resource;
	u32 minor;
	u32 volume;
	u32 peer_node_id;
	const char *conn_name;
};

/*
 * DRBD_EVENT_DESTROY and DRBD_EVENT_RENAME report the object's identifiers,
 * statistics and paths, but not the rest of its state. A path is always
 * reported in full.
 */
struct drbd_event {
	enum drbd_event_object object;	/* selects the union member */
	enum drbd_event_action action;
	union {
		const struct drbd_resource_state *resource;
		const struct drbd_device_state *device;
		const struct drbd_connection_state *connection;
		const struct drbd_peer_device_state *peer_device;
		const struct drbd_path_event *path;
		const struct drbd_helper_event *helper;
	};
	/* for DRBD_EVENT_RENAME; @resource has the old one */
	const char *new_name;
	/* only set in 8.4 mode, and never for a path or a rename */
	struct drbd_dump_84 *dump_84;
};

bool drbd_nl_has_listeners(void);

/*
 * Send events that listeners see as one change. May sleep, and allocates with
 * GFP_NOIO. If that fails, listeners get -ENOBUFS. The caller must send events
 * in the order in which the changes were committed.
 */
void drbd_nl_notify(const struct drbd_event *events, unsigned int count);

/*
 * Send the differences between two snapshots, which must have the same objects,
 * as one change. Statistics are not compared.
 */
void drbd_nl_notify_change(const struct drbd_snapshot *old,
			   const struct drbd_snapshot *new);

#endif
