/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Numbers and names that all layers share
 *
 * The values are part of the wire protocol, the netlink ABI or the on-disk
 * format and must not change.
 */
#ifndef DRBD_NAMES_H
#define DRBD_NAMES_H

#include <linux/types.h>

/*
 * Node ids are 0 to DRBD_NODES - 1. Node masks are u64 with bit i for node i.
 * A complemented mask has bits set above the valid ids.
 */
#define DRBD_NODES		32
#define DRBD_MAX_PEERS		(DRBD_NODES - 1)
#define DRBD_NO_NODE		(-1)

/* Volume number in packets that do not refer to a volume */
#define DRBD_NO_VOLUME		(-1)
#define DRBD_MAX_VOLUME		65534

#define DRBD_SECTOR_SHIFT	9

/* Supported protocol versions of 8.4 and of 9; those between are not. */
#define DRBD_PROTO_84_MIN	86
#define DRBD_PROTO_84_MAX	101
#define DRBD_PROTO_9_MIN	118
#define DRBD_PROTO_9_MAX	124

/* First protocol version that can start a resync of only the marked blocks */
#define DRBD_PROTO_KEEP_BITS	120

/* The role of a disconnected peer is DRBD_ROLE_UNKNOWN. */
enum drbd_node_role {
	DRBD_ROLE_UNKNOWN = 0,
	DRBD_ROLE_PRIMARY = 1,
	DRBD_ROLE_SECONDARY = 2,
};

/*
 * State of a connection. The wire protocol has one field for this and for enum
 * drbd_repl, whose values therefore start at that of Connected.
 */
enum drbd_cstate {
	DRBD_C_STANDALONE = 0,		/* not trying to connect */
	DRBD_C_DISCONNECTING = 1,	/* only StandAlone may follow */
	DRBD_C_UNCONNECTED = 2,		/* about to connect */
	DRBD_C_TIMEOUT = 3,		/* lost: no answer in time */
	DRBD_C_BROKEN_PIPE = 4,		/* lost: send or receive failed */
	DRBD_C_NETWORK_FAILURE = 5,	/* lost: the link is dead */
	DRBD_C_PROTOCOL_ERROR = 6,	/* lost: protocol violation */
	DRBD_C_TEAR_DOWN = 7,	/* the peer is disconnecting gracefully */
	DRBD_C_CONNECTING = 8,		/* waiting, or in the handshake */
	DRBD_C_CONNECTED = 9,
};

/* Replication state of a peer device */
enum drbd_repl {
	DRBD_R_OFF = 9,			/* no connection, or no such volume */
	DRBD_R_ESTABLISHED = 10,	/* writes are replicated */
	DRBD_R_STARTING_SYNC_S = 11,	/* starting a full resync as source */
	DRBD_R_STARTING_SYNC_T = 12,	/* starting a full resync as target */
	DRBD_R_WF_BITMAP_S = 13,	/* bitmap exchange, as source */
	DRBD_R_WF_BITMAP_T = 14,	/* bitmap exchange, as target */
	DRBD_R_WF_SYNC_UUID = 15,	/* 8.4 only: waiting for P_SYNC_UUID */
	DRBD_R_SYNC_SOURCE = 16,	/* resync to the peer */
	DRBD_R_SYNC_TARGET = 17,	/* resync from the peer */
	DRBD_R_VERIFY_S = 18,		/* online verify, this node compares */
	DRBD_R_VERIFY_T = 19,		/* online verify, the peer compares */
	DRBD_R_PAUSED_SYNC_S = 20,	/* paused resync to the peer */
	DRBD_R_PAUSED_SYNC_T = 21,	/* paused resync from the peer */
	DRBD_R_AHEAD = 22,		/* congested: P_OUT_OF_SYNC, no data */
	DRBD_R_BEHIND = 23,		/* the peer is Ahead */
};

/* State of a local or peer disk; DRBD 8.4 numbers them differently. */
enum drbd_disk {
	DRBD_D_DISKLESS = 0,
	DRBD_D_ATTACHING = 1,	/* reading the metadata */
	DRBD_D_DETACHING = 2,	/* about to be Diskless on request */
	DRBD_D_FAILED = 3,	/* about to be Diskless after an error */
	DRBD_D_NEGOTIATING = 4,	/* attached, comparing UUIDs with peers */
	DRBD_D_INCONSISTENT = 5,	/* unusable, e.g. during a resync */
	DRBD_D_OUTDATED = 6,	/* consistent, but newer data exists */
	DRBD_D_UNKNOWN = 7,	/* disk of a disconnected peer */
	DRBD_D_CONSISTENT = 8,	/* UpToDate or Outdated, not yet known */
	DRBD_D_UP_TO_DATE = 9,	/* has the most recent data */
};

/* Values of the "fencing" option */
enum drbd_fencing {
	DRBD_FENCING_DONT_CARE = 0,
	DRBD_FENCING_RESOURCE_ONLY = 1,		/* outdate lost peers */
	DRBD_FENCING_RESOURCE_AND_STONITH = 2,	/* and suspend I/O until then */
};

/*
 * Result of a state change, also in netlink messages and replies to 8.4 peers.
 * Values below DRBD_SS_SUCCESS are errors. CW means cluster-wide.
 */
enum drbd_rv {
	DRBD_SS_CW_NO_NEED = 4,
	DRBD_SS_CW_SUCCESS = 3,
	DRBD_SS_NOTHING_TO_DO = 2,
	DRBD_SS_SUCCESS = 1,
	DRBD_SS_UNKNOWN_ERROR = 0,
	DRBD_SS_TWO_PRIMARIES = -1,
	DRBD_SS_NO_UP_TO_DATE_DISK = -2,
	DRBD_SS_NO_LOCAL_DISK = -4,
	DRBD_SS_NO_REMOTE_DISK = -5,
	DRBD_SS_CONNECTED_OUTDATES = -6,
	DRBD_SS_PRIMARY_NOP = -7,
	DRBD_SS_RESYNC_RUNNING = -8,
	DRBD_SS_ALREADY_STANDALONE = -9,
	DRBD_SS_CW_FAILED_BY_PEER = -10,
	DRBD_SS_IS_DISKLESS = -11,
	DRBD_SS_DEVICE_IN_USE = -12,
	DRBD_SS_NO_NET_CONFIG = -13,
	DRBD_SS_NO_VERIFY_ALG = -14,
	DRBD_SS_NEED_CONNECTION = -15,
	DRBD_SS_LOWER_THAN_OUTDATED = -16,
	DRBD_SS_NOT_SUPPORTED = -17,
	DRBD_SS_IN_TRANSIENT_STATE = -18,
	DRBD_SS_CONCURRENT_ST_CHG = -19,
	DRBD_SS_O_VOL_PEER_PRI = -20,
	DRBD_SS_INTERRUPTED = -21,	/* SS_OUTDATE_WO_CONN in 8.4 */
	DRBD_SS_PRIMARY_READER = -22,
	DRBD_SS_TIMEOUT = -23,
	DRBD_SS_WEAKLY_CONNECTED = -24,	/* two Primaries without a connection */
	DRBD_SS_NO_QUORUM = -25,
	DRBD_SS_ATTACH_NO_BITMAP = -26,
	DRBD_SS_HANDSHAKE_DISCONNECT = -27,
	DRBD_SS_HANDSHAKE_RETRY = -28,
};

static inline u64 drbd_node_mask(int node_id)
{
	return 1ULL << node_id;
}

const char *drbd_role_name(enum drbd_node_role role);
const char *drbd_conn_name(enum drbd_cstate conn);
const char *drbd_repl_name(enum drbd_repl repl);
const char *drbd_conn_name_84(unsigned int conn);
enum drbd_disk drbd_peer_disk_84(enum drbd_disk disk, enum drbd_repl repl);
const char *drbd_disk_name(enum drbd_disk disk);
const char *drbd_rv_text(enum drbd_rv rv);

unsigned int drbd_disk_to_84(enum drbd_disk disk);
enum drbd_disk drbd_disk_from_84(unsigned int disk);
enum drbd_disk drbd_request_disk_from_84(unsigned int disk);

#endif
