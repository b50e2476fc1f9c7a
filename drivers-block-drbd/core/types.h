/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Node ids, roles, states and state change results
 *
 * The values are part of the wire protocol, the netlink ABI or the on-disk
 * format and must not change.
 */
#ifndef DRBD_CORE_TYPES_H
#define DRBD_CORE_TYPES_H

#include <linux/types.h>

/*
 * Node ids are 0 to DRBD_NODES - 1. Node masks are u64 with bit i for node i,
 * so a complemented mask has bits set above the valid ids.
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

/* The role of a disconnected peer is DRBD_ROLE_UNKNOWN. */
enum drbd_node_role {
	DRBD_ROLE_UNKNOWN = 0,
	DRBD_ROLE_PRIMARY = 1,
	DRBD_ROLE_SECONDARY = 2,
};

/**
 * enum drbd_cstate - connection state
 * @DRBD_C_STANDALONE: not configured, or no longer trying to connect
 * @DRBD_C_DISCONNECTING: transient; only StandAlone may follow
 * @DRBD_C_UNCONNECTED: about to connect
 * @DRBD_C_TIMEOUT: lost, the peer did not answer in time
 * @DRBD_C_BROKEN_PIPE: lost, sending or receiving failed
 * @DRBD_C_NETWORK_FAILURE: lost, the link is dead
 * @DRBD_C_PROTOCOL_ERROR: lost, the peer violated the protocol
 * @DRBD_C_TEAR_DOWN: the peer is disconnecting gracefully
 * @DRBD_C_CONNECTING: waiting for the peer, or in the handshake
 * @DRBD_C_CONNECTED: connected; each volume has a replication state
 *
 * Shares its number space with &enum drbd_repl: Connected equals Off.
 */
enum drbd_cstate {
	DRBD_C_STANDALONE = 0,
	DRBD_C_DISCONNECTING = 1,
	DRBD_C_UNCONNECTED = 2,
	DRBD_C_TIMEOUT = 3,
	DRBD_C_BROKEN_PIPE = 4,
	DRBD_C_NETWORK_FAILURE = 5,
	DRBD_C_PROTOCOL_ERROR = 6,
	DRBD_C_TEAR_DOWN = 7,
	DRBD_C_CONNECTING = 8,
	DRBD_C_CONNECTED = 9,
};

/**
 * enum drbd_repl - replication state of a peer device
 * @DRBD_R_OFF: not connected, or the peer does not have this volume
 * @DRBD_R_ESTABLISHED: writes are replicated
 * @DRBD_R_STARTING_SYNC_S: starting a full resync as source
 * @DRBD_R_STARTING_SYNC_T: starting a full resync as target
 * @DRBD_R_WF_BITMAP_S: bitmap exchange, as source
 * @DRBD_R_WF_BITMAP_T: bitmap exchange, as target
 * @DRBD_R_WF_SYNC_UUID: target, waiting for P_SYNC_UUID (8.4 peers only)
 * @DRBD_R_SYNC_SOURCE: resync to the peer
 * @DRBD_R_SYNC_TARGET: resync from the peer
 * @DRBD_R_VERIFY_S: online verify, this node compares
 * @DRBD_R_VERIFY_T: online verify, the peer compares
 * @DRBD_R_PAUSED_SYNC_S: paused resync to the peer
 * @DRBD_R_PAUSED_SYNC_T: paused resync from the peer
 * @DRBD_R_AHEAD: congested, P_OUT_OF_SYNC is sent instead of data
 * @DRBD_R_BEHIND: the peer is Ahead
 */
enum drbd_repl {
	DRBD_R_OFF = 9,
	DRBD_R_ESTABLISHED = 10,
	DRBD_R_STARTING_SYNC_S = 11,
	DRBD_R_STARTING_SYNC_T = 12,
	DRBD_R_WF_BITMAP_S = 13,
	DRBD_R_WF_BITMAP_T = 14,
	DRBD_R_WF_SYNC_UUID = 15,
	DRBD_R_SYNC_SOURCE = 16,
	DRBD_R_SYNC_TARGET = 17,
	DRBD_R_VERIFY_S = 18,
	DRBD_R_VERIFY_T = 19,
	DRBD_R_PAUSED_SYNC_S = 20,
	DRBD_R_PAUSED_SYNC_T = 21,
	DRBD_R_AHEAD = 22,
	DRBD_R_BEHIND = 23,
};

/**
 * enum drbd_disk - state of the local disk or of a peer's disk
 * @DRBD_D_DISKLESS: no backing device
 * @DRBD_D_ATTACHING: reading the metadata
 * @DRBD_D_DETACHING: about to be Diskless on request
 * @DRBD_D_FAILED: about to be Diskless after an I/O error
 * @DRBD_D_NEGOTIATING: attached while connected, comparing UUIDs with the peers
 * @DRBD_D_INCONSISTENT: data is not usable, e.g. during a resync
 * @DRBD_D_OUTDATED: consistent, but newer data is known to exist
 * @DRBD_D_UNKNOWN: disk of a disconnected peer
 * @DRBD_D_CONSISTENT: UpToDate or Outdated, not yet known
 * @DRBD_D_UP_TO_DATE: has the most recent data
 *
 * These are the DRBD 9 values; drbd_disk_to_84() converts them for 8.4.
 */
enum drbd_disk {
	DRBD_D_DISKLESS = 0,
	DRBD_D_ATTACHING = 1,
	DRBD_D_DETACHING = 2,
	DRBD_D_FAILED = 3,
	DRBD_D_NEGOTIATING = 4,
	DRBD_D_INCONSISTENT = 5,
	DRBD_D_OUTDATED = 6,
	DRBD_D_UNKNOWN = 7,
	DRBD_D_CONSISTENT = 8,
	DRBD_D_UP_TO_DATE = 9,
};

/**
 * enum drbd_fencing - values of the "fencing" option
 * @DRBD_FENCING_DONT_CARE: no fencing
 * @DRBD_FENCING_RESOURCE_ONLY: a Primary must outdate lost peers
 * @DRBD_FENCING_RESOURCE_AND_STONITH: and suspends I/O until it has done so
 */
enum drbd_fencing {
	DRBD_FENCING_DONT_CARE = 0,
	DRBD_FENCING_RESOURCE_ONLY = 1,
	DRBD_FENCING_RESOURCE_AND_STONITH = 2,
};

/**
 * enum drbd_rv - result of a state change
 * @DRBD_SS_CW_NO_NEED: no cluster-wide state change is needed
 * @DRBD_SS_CW_SUCCESS: the cluster agreed
 * @DRBD_SS_NOTHING_TO_DO: the state is already as requested
 * @DRBD_SS_SUCCESS: done; all smaller values are errors
 * @DRBD_SS_UNKNOWN_ERROR: unspecified error
 * @DRBD_SS_TWO_PRIMARIES: there is a Primary already
 * @DRBD_SS_NO_UP_TO_DATE_DISK: a Primary needs UpToDate data
 * @DRBD_SS_NO_LOCAL_DISK: a resync needs a local disk
 * @DRBD_SS_NO_REMOTE_DISK: a resync needs a disk at the peer
 * @DRBD_SS_CONNECTED_OUTDATES: cannot outdate a disk that is being replicated
 *	to
 * @DRBD_SS_PRIMARY_NOP: the fencing policy requires outdating the peer first
 * @DRBD_SS_RESYNC_RUNNING: a resync or online verify is running
 * @DRBD_SS_ALREADY_STANDALONE: there is nothing to disconnect
 * @DRBD_SS_CW_FAILED_BY_PEER: a peer refused
 * @DRBD_SS_IS_DISKLESS: needs a disk
 * @DRBD_SS_DEVICE_IN_USE: the device is open
 * @DRBD_SS_NO_NET_CONFIG: needs a configured connection
 * @DRBD_SS_NO_VERIFY_ALG: needs a verify algorithm
 * @DRBD_SS_NEED_CONNECTION: needs a connection
 * @DRBD_SS_LOWER_THAN_OUTDATED: the disk is worse than Outdated already
 * @DRBD_SS_NOT_SUPPORTED: not supported by the peer's protocol version
 * @DRBD_SS_IN_TRANSIENT_STATE: retry after the next state change
 * @DRBD_SS_CONCURRENT_ST_CHG: collided with another state change
 * @DRBD_SS_O_VOL_PEER_PRI: the peer is Primary of another volume (8.4 only)
 * @DRBD_SS_INTERRUPTED: interrupted by a signal (8.4: cannot outdate without a
 *	connection)
 * @DRBD_SS_PRIMARY_READER: the device is open read-only on this node
 * @DRBD_SS_TIMEOUT: no reply in time
 * @DRBD_SS_WEAKLY_CONNECTED: Primaries must be directly connected
 * @DRBD_SS_NO_QUORUM: the partition has no quorum
 * @DRBD_SS_ATTACH_NO_BITMAP: there is no bitmap for that disk
 * @DRBD_SS_HANDSHAKE_DISCONNECT: the handshake decided to disconnect
 * @DRBD_SS_HANDSHAKE_RETRY: the handshake decided to retry
 *
 * The values appear in netlink messages and in replies to 8.4 peers.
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
	DRBD_SS_INTERRUPTED = -21,
	DRBD_SS_PRIMARY_READER = -22,
	DRBD_SS_TIMEOUT = -23,
	DRBD_SS_WEAKLY_CONNECTED = -24,
	DRBD_SS_NO_QUORUM = -25,
	DRBD_SS_ATTACH_NO_BITMAP = -26,
	DRBD_SS_HANDSHAKE_DISCONNECT = -27,
	DRBD_SS_HANDSHAKE_RETRY = -28,
};

static inline u64 drbd_node_mask(int node_id)
{
	return 1ULL << node_id;
}

#endif
