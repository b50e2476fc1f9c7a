/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Interface between the netlink front ends and the admin commands
 *
 * The front ends ("dialects") only translate messages. They reach the driver
 * through &struct drbd_commands, whose operations know nothing about netlink.
 *
 * All operations are called in process context without netlink locks, and may
 * run concurrently, even on the same object. A command's objects are referenced
 * until its reply is sent. They may be deleted before it gets its locks, so it
 * must recheck them.
 */
#ifndef DRBD_COMMAND_H
#define DRBD_COMMAND_H

#include <linux/bits.h>
#include <linux/list.h>
#include <linux/socket.h>

#include "../state/admin.h"
#include "../state/observer.h"
#include "../state/option_rules.h"

#define DRBD_HISTORY_UUIDS	32
#define DRBD_HELPER_NAME_SIZE	32

/* All commands run through this; attach does so by &drbd_cmd.run. */
int drbd_cmd_run(struct drbd_cmd *cmd,
		 int (*fn)(struct drbd_cmd *cmd, void *arg), void *arg);

/**
 * enum drbd_timeout_type - which timeout applies when waiting for a peer
 * @DRBD_TIMEOUT_DEFAULT: wfc-timeout
 * @DRBD_TIMEOUT_DEGRADED: degr-wfc-timeout; the peer was lost before our
 *   restart
 * @DRBD_TIMEOUT_PEER_OUTDATED: outdated-wfc-timeout
 */
enum drbd_timeout_type {
	DRBD_TIMEOUT_DEFAULT,
	DRBD_TIMEOUT_DEGRADED,
	DRBD_TIMEOUT_PEER_OUTDATED,
};

/**
 * struct drbd_resource_state - a resource as reported to user space
 * @name: resource name
 * @role: &enum drbd_node_role
 * @susp_user: I/O is suspended by the admin
 * @susp_no_data: I/O is suspended for lack of UpToDate data
 * @susp_fencing: I/O is suspended for fencing
 * @susp_quorum: I/O is suspended for lack of quorum, or for a new current UUID
 * @fail_io: I/O of current openers fails
 * @is_84: it is in 8.4 mode
 * @write_ordering: 0 none, 1 drain, 2 flush, 3 barrier
 */
struct drbd_resource_state {
	char name[DRBD_NAME_SIZE];
	u32 role;
	bool susp_user;
	bool susp_no_data;
	bool susp_fencing;
	bool susp_quorum;
	bool fail_io;
	bool is_84;
	u32 write_ordering;
};

/**
 * struct drbd_device_state - a device as reported to user space
 * @resource: resource name
 * @volume: volume number
 * @minor: minor number
 * @disk: &enum drbd_disk
 * @intentional_diskless: configured to have no disk
 * @has_quorum: the device has quorum
 * @is_open: the device is open
 * @backing_dev: path of the backing device; empty if diskless
 * @size: in sectors
 * @read: sectors read from the disk
 * @write: sectors written to the disk
 * @al_writes: activity log transactions written
 * @bm_writes: bitmap pages written
 * @upper_pending: application requests in flight
 * @lower_pending: I/O in flight on the backing device
 * @upper_blocked: application I/O is blocked
 * @lower_blocked: the backing device is congested
 * @al_suspended: the activity log is suspended
 * @exposed_data_uuid: data generation that applications have seen
 * @current_uuid: 0 if diskless
 * @disk_flags: metadata flags; 0 if diskless
 * @history_given: @history_uuids is valid
 * @history_uuids: most recent first; unused entries are 0
 */
struct drbd_device_state {
	char resource[DRBD_NAME_SIZE];
	u32 volume;
	u32 minor;
	u32 disk;
	bool intentional_diskless;
	bool has_quorum;
	bool is_open;
	char backing_dev[DRBD_DEV_PATH_SIZE];
	u64 size;
	u64 read;
	u64 write;
	u64 al_writes;
	u64 bm_writes;
	u32 upper_pending;
	u32 lower_pending;
	bool upper_blocked;
	bool lower_blocked;
	bool al_suspended;
	u64 exposed_data_uuid;
	u64 current_uuid;
	u32 disk_flags;
	bool history_given;
	u64 history_uuids[DRBD_HISTORY_UUIDS];
};

/**
 * struct drbd_path_state - a path as reported to user space
 * @ends: its addresses
 * @established: it is or could be in use
 */
struct drbd_path_state {
	struct drbd_path_addrs ends;
	bool established;
};

/**
 * struct drbd_connection_state - a connection as reported to user space
 * @resource: resource name
 * @peer_node_id: peer node id
 * @name: connection name; never empty
 * @cstate: &enum drbd_cstate
 * @role: &enum drbd_node_role of the peer
 * @congested: the send buffer is full
 * @ap_in_flight: sectors of application writes sent but not acknowledged
 * @rs_in_flight: sectors of resync data sent but not acknowledged
 * @n_paths: number of @paths
 * @paths: in order of creation
 */
struct drbd_connection_state {
	char resource[DRBD_NAME_SIZE];
	u32 peer_node_id;
	char name[DRBD_CONN_NAME_SIZE];
	u32 cstate;
	u32 role;
	bool congested;
	u64 ap_in_flight;
	u64 rs_in_flight;
	unsigned int n_paths;
	struct drbd_path_state paths[DRBD_MAX_PATHS];
};

/* A resource in a dump. */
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

/* A peer device in a dump. */
struct drbd_peer_device_dump {
	struct drbd_peer_device_state state;
	struct drbd_peer_device_conf conf;
};

/**
 * struct drbd_dump_84 - one volume of a resource in 8.4 mode, at one time
 * @resource: the resource
 * @connection: its connection; StandAlone if @has_peer is false
 * @device: the volume, if @has_device
 * @peer_device: the volume at the peer, if @has_device
 * @fencing: &enum drbd_fencing of the disk, see &drbd_commands.set_fencing_84
 * @has_peer: the connection exists
 * @has_device: there is such a volume
 */
struct drbd_dump_84 {
	struct drbd_resource_dump resource;
	struct drbd_connection_dump connection;
	struct drbd_device_dump device;
	struct drbd_peer_device_dump peer_device;
	u32 fencing;
	bool has_peer;
	bool has_device;
};

/**
 * struct drbd_snapshot - a consistent copy of a resource and its objects
 * @list: for use by the owner
 * @resource: the resource
 * @n_connections: number of @connections
 * @connections: the connections
 * @n_devices: number of @devices
 * @devices: the devices
 * @peer_devices: indexed by device * @n_connections + connection
 */
struct drbd_snapshot {
	struct list_head list;
	struct drbd_resource_state resource;
	unsigned int n_connections;
	struct drbd_connection_state *connections;
	unsigned int n_devices;
	struct drbd_device_state *devices;
	struct drbd_peer_device_state *peer_devices;
};

/* Returns a zeroed snapshot or NULL. Freeing it may sleep. */
struct drbd_snapshot *drbd_snapshot_alloc(unsigned int n_connections,
					  unsigned int n_devices, gfp_t gfp);
void drbd_snapshot_free(struct drbd_snapshot *snapshot);

/**
 * struct drbd_commands - admin commands, object lookup and dumps
 * @resource_get: look up by name; returns a reference or NULL
 * @resource_put: drops the reference
 * @resource_node_id: our node id
 * @device_get: look up by minor; returns a reference or NULL
 * @device_put: drops the reference
 * @device_resource: its resource, without a new reference
 * @device_volume: its volume number
 * @connection_get: look up by peer node id; returns a reference or NULL
 * @connection_put: drops the reference
 * @peer_device_get: look up by volume; returns a reference or NULL
 * @peer_device_put: drops the reference
 * @peer_device_device: its device, without a new reference
 *
 * @new_resource: gets no object; the name in &struct drbd_cmd is not validated
 * @del_resource: needs a resource
 * @resource_options: needs a resource
 * @rename_resource: needs a resource; the name is non-empty, but not validated
 * @down: needs a resource
 * @primary: needs a resource
 * @secondary: needs a resource
 * @suspend_io: needs a device, acts on its resource; freeze file systems or not
 * @resume_io: needs a device, acts on its resource
 * @new_minor: needs a resource; minor and volume in &struct drbd_cmd are not
 *   validated; gets a device if the minor is in use
 * @del_minor: needs a device
 * @attach: needs a device
 * @detach: needs a device
 * @disk_options: needs a device
 * @resize: needs a device
 * @outdate: needs a device
 * @invalidate: needs a device
 * @new_current_uuid: needs a device
 * @new_peer: needs a resource and a peer node id; gets a connection if one
 *   exists
 * @del_peer: needs a connection
 * @connect: needs a connection
 * @disconnect: needs a connection
 * @net_options: needs a connection
 * @forget_peer: needs a resource; the node id is not validated
 * @new_path: needs a connection
 * @del_path: needs a connection
 * @peer_device_options: needs a peer device
 * @invalidate_peer: needs a peer device
 * @pause_sync: needs a peer device
 * @resume_sync: needs a peer device
 * @start_verify: needs a peer device
 * @set_fencing_84: needs a device and a connection; sets the fencing policy of
 *   the disk, and that of the connection to the strictest one of all disks
 * @timeout_type: needs a peer device, sets &enum drbd_timeout_type
 *
 * @resource_next: the next resource in strcmp() order; returns a reference or
 *   NULL
 * @resource_dump: returns false, with only the name set, if it was deleted
 * @device_dump: the first device with a volume above @after, which may be -1;
 *   returns false at the end
 * @connection_dump: the first connection with a peer node id above @after
 * @peer_device_dump: the first peer device after (@volume, @peer_node_id),
 *   which may be -1; ordered by volume, then by peer node id
 * @dump_84: the resource with the smallest volume > @after, if there is one;
 *   false if the resource is not in 8.4 mode
 * @snapshots: add a snapshot of each resource to a list; returns 0 or an errno
 *
 * The members from @new_resource to @timeout_type are commands. They return an
 * &enum drbd_ret, an &enum drbd_rv, or a negative errno below -29 (others
 * collide with &enum drbd_rv), and may add messages to the reply.
 *
 * Options have been checked against the limits in &struct drbd_option, unless
 * they are marked DRBD_OPTION_COMMAND. Create-only options never appear in a
 * change. To apply a change, a command calls drbd_options_change() on a copy of
 * the current options, under its lock.
 */
struct drbd_commands {
	struct drbd_resource *(*resource_get)(const char *name);
	void (*resource_put)(struct drbd_resource *resource);
	u32 (*resource_node_id)(struct drbd_resource *resource);
	struct drbd_device *(*device_get)(u32 minor);
	void (*device_put)(struct drbd_device *device);
	struct drbd_resource *(*device_resource)(struct drbd_device *device);
	u32 (*device_volume)(struct drbd_device *device);
	struct drbd_connection *(*connection_get)(struct drbd_resource *resource, u32 peer_node_id);
	void (*connection_put)(struct drbd_connection *connection);
	struct drbd_peer_device *(*peer_device_get)(struct drbd_connection *connection, u32 volume);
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
	int (*set_fencing_84)(struct drbd_cmd *cmd, u32 policy);
	int (*timeout_type)(struct drbd_cmd *cmd, u32 *type);

	struct drbd_resource *(*resource_next)(const char *after);
	bool (*resource_dump)(struct drbd_resource *resource, struct drbd_resource_dump *dump);
	bool (*device_dump)(struct drbd_resource *resource, s32 after,
			    struct drbd_device_dump *dump);
	bool (*connection_dump)(struct drbd_resource *resource, s32 after,
				struct drbd_connection_dump *dump);
	bool (*peer_device_dump)(struct drbd_resource *resource, s32 volume, s32 peer_node_id,
				 struct drbd_peer_device_dump *dump);
	bool (*dump_84)(struct drbd_resource *resource, s32 after,
			struct drbd_dump_84 *dump);
	int (*snapshots)(struct list_head *snapshots);
};

const struct drbd_commands *drbd_nl_commands(void);

/**
 * enum drbd_event_object - the type of object in an event
 * @DRBD_EVENT_RESOURCE: &struct drbd_resource_state
 * @DRBD_EVENT_DEVICE: &struct drbd_device_state
 * @DRBD_EVENT_CONNECTION: &struct drbd_connection_state
 * @DRBD_EVENT_PEER_DEVICE: &struct drbd_peer_device_state
 * @DRBD_EVENT_PATH: &struct drbd_path_event
 * @DRBD_EVENT_HELPER: &struct drbd_helper_event
 */
enum drbd_event_object {
	DRBD_EVENT_RESOURCE,
	DRBD_EVENT_DEVICE,
	DRBD_EVENT_CONNECTION,
	DRBD_EVENT_PEER_DEVICE,
	DRBD_EVENT_PATH,
	DRBD_EVENT_HELPER,
};

/* A path in an event. */
struct drbd_path_event {
	const char *resource;
	u32 peer_node_id;
	const char *conn_name;
	const struct drbd_path_state *path;
};

/**
 * struct drbd_helper_event - a usermode helper call in an event
 * @name: handler name
 * @status: wait status; 0 for DRBD_EVENT_CALL
 * @resource: resource name
 * @minor: device minor, or DRBD_UNSET
 * @volume: volume number, or DRBD_UNSET
 * @peer_node_id: peer node id, or DRBD_UNSET
 * @conn_name: connection name, or NULL
 */
struct drbd_helper_event {
	const char *name;
	u32 status;
	const char *resource;
	u32 minor;
	u32 volume;
	u32 peer_node_id;
	const char *conn_name;
};

/**
 * struct drbd_event - an event for listeners
 * @object: selects the union member
 * @action: the type of event
 * @resource: for DRBD_EVENT_RESOURCE
 * @device: for DRBD_EVENT_DEVICE
 * @connection: for DRBD_EVENT_CONNECTION
 * @peer_device: for DRBD_EVENT_PEER_DEVICE
 * @path: for DRBD_EVENT_PATH
 * @helper: for DRBD_EVENT_HELPER
 * @new_name: for DRBD_EVENT_RENAME; @resource has the old one
 * @dump_84: in 8.4 mode, the resource and the volume that it is about; NULL
 *   otherwise, and for paths and renames
 *
 * The object's state is ignored for DRBD_EVENT_DESTROY and DRBD_EVENT_RENAME.
 */
struct drbd_event {
	enum drbd_event_object object;
	enum drbd_event_action action;
	union {
		const struct drbd_resource_state *resource;
		const struct drbd_device_state *device;
		const struct drbd_connection_state *connection;
		const struct drbd_peer_device_state *peer_device;
		const struct drbd_path_event *path;
		const struct drbd_helper_event *helper;
	};
	const char *new_name;
	const struct drbd_dump_84 *dump_84;
};

/*
 * Send events that listeners see as one change. May sleep, and allocates with
 * GFP_NOIO. If that fails, listeners see a gap in the sequence numbers. The
 * caller must send events in the order in which the changes were committed.
 */
void drbd_nl_notify(const struct drbd_event *events, unsigned int count);

/*
 * Send the differences between two snapshots, which must have the same objects,
 * as one change. Statistics are not compared.
 */
void drbd_nl_notify_change(const struct drbd_snapshot *old,
			   const struct drbd_snapshot *new);

#endif
