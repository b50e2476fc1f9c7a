/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * The context and the parameters of an admin command
 */
#ifndef DRBD_ADMIN_H
#define DRBD_ADMIN_H

#include <linux/limits.h>
#include <linux/socket.h>
#include <linux/types.h>

#include "option_rules.h"

struct net;
struct drbd_resource;
struct drbd_device;
struct drbd_connection;
struct drbd_peer_device;

/* A minor, volume or peer node id that was not given */
#define DRBD_UNSET		U32_MAX

#define DRBD_MAX_MINOR		((1U << 20) - 1)

/* Maximum number of paths per connection */
#define DRBD_MAX_PATHS		16

/* One end of a path */
struct drbd_address {
	struct sockaddr_storage sa; /* an AF_INET or AF_INET6 socket address */
	unsigned int len;	/* used size of @sa */
};

/* The addresses that identify a path */
struct drbd_path_addrs {
	struct drbd_address local;
	struct drbd_address remote;
};

/* Size limits for all messages of a reply, and for each */
#define DRBD_NL_TEXT_BUF_SIZE		2800
#define DRBD_NL_TEXT_SIZE		256

/* Human-readable messages of a reply */
struct drbd_texts {
	unsigned int used;
	/* consecutive NUL-terminated strings */
	char buffer[DRBD_NL_TEXT_BUF_SIZE];
};

/*
 * The context of a running command. It holds a reference on each of the four
 * objects; those that it does not need can be NULL, even if the request has
 * named them. The objects that are not NULL belong together.
 */
struct drbd_cmd {
	struct drbd_resource *resource;
	struct drbd_device *device;
	struct drbd_connection *connection;
	struct drbd_peer_device *peer_device;
	/* as given, even if there is no such resource; or NULL */
	const char *resource_name;
	u32 minor;		/* as given, or DRBD_UNSET */
	u32 volume;		/* as given, or DRBD_UNSET */
	u32 peer_node_id;	/* as given, or DRBD_UNSET */
	/* the caller's network namespace; valid until the command ends */
	struct net *net;
	/* messages for the reply, see drbd_cmd_text() */
	struct drbd_texts *texts;
	/* drbd_cmd_run(), for the layers below netlink/ */
	int (*run)(struct drbd_cmd *cmd,
		   int (*fn)(struct drbd_cmd *cmd, void *arg), void *arg);
};

/*
 * Add a human-readable message to the reply, truncated to 255 characters. Put
 * the most important one first: an extended ack only has room for that.
 */
__printf(2, 3)
void drbd_cmd_text(struct drbd_cmd *cmd, const char *format, ...);

/* Add a message, and evaluate to the result of a refused command. */
#define drbd_cmd_invalid(cmd, format...) \
	({ drbd_cmd_text(cmd, format); DRBD_ERR_INVALID_REQUEST; })

struct drbd_resize_parms {
	u64 size;	/* in sectors; 0 for the largest possible */
	bool force;	/* assume that disconnected peers have enough space */
	bool no_resync;	/* assume that the new area is in sync */
	u32 al_stripes;	/* DRBD_UNSET to keep the number */
	u32 al_stripe_size; /* in KiB; DRBD_UNSET to keep it */
	bool al_given;	/* @al_stripes or @al_stripe_size was given */
};

struct drbd_detach_parms {
	bool force;	/* don't wait for I/O in flight on the disk */
	bool intentional_diskless; /* the device is meant to stay diskless */
};

struct drbd_invalidate_parms {
	/* node id of the source, or DRBD_UNSET for any; not validated */
	u32 sync_from;
	/* resync all blocks rather than those marked in the bitmap */
	bool reset_bitmap;
};

struct drbd_new_uuid_parms {
	bool clear_bitmap;	/* declare all data to be in sync */
	bool force_resync; /* declare our data UpToDate and resync the peers */
};

/* Parameters of connect, for the next handshake */
struct drbd_connect_parms {
	bool tentative;	/* dry run */
	/* resolve a split brain by discarding our changes */
	bool discard_my_data;
};

struct drbd_verify_parms {
	/* first sector; U64_MAX to resume where the last run stopped */
	u64 start;
	u64 stop; /* end sector, exclusive; U64_MAX for the end of the device */
};

/* A peer device as reported to user space */
struct drbd_peer_device_state {
	char resource[DRBD_NAME_SIZE];
	u32 volume;
	u32 minor;
	u32 peer_node_id;
	char conn_name[DRBD_CONN_NAME_SIZE];
	u32 repl;		/* enum drbd_repl */
	u32 disk;		/* enum drbd_disk of the peer */
	bool resync_susp_user;
	bool resync_susp_peer;
	bool resync_susp_dependency;
	bool resync_susp_max_parallel;
	bool intentional_diskless; /* the peer is configured without a bitmap */
	u64 received;		/* sectors */
	u64 sent;		/* sectors */
	u32 pending; /* our requests that the peer has not answered */
	u32 unacked; /* the peer's requests that we have not answered */
	u64 out_of_sync;	/* sectors */
	u64 resync_failed;	/* sectors */
	/* data generation since which the bitmap tracks changes */
	u64 bitmap_uuid;
	u32 flags;		/* the peer's metadata flags */
	/* size of the running resync or verify in sectors, or 0 */
	u64 rs_total;
	u64 ov_start_sector;
	u64 ov_stop_sector;
	u64 ov_position;
	u64 ov_left;		/* sectors left to verify */
	u64 ov_skipped;		/* sectors skipped by the verify */
	u64 rs_same_csum;	/* sectors found equal by checksum */
	u64 rs_dt_start_ms;	/* time since the start */
	u64 rs_paused_ms;	/* time spent paused */
	u64 rs_dt0_ms;		/* time since the oldest progress mark */
	u64 rs_db0_sectors;	/* progress since the oldest mark */
	u64 rs_dt1_ms;		/* time since the newest mark */
	u64 rs_db1_sectors;	/* progress since the newest mark */
	u32 rs_c_sync_rate;	/* rate chosen by the controller, in KiB/s */
	u64 uuid_flags;		/* flags that the peer sent with its UUIDs */
};

#endif
