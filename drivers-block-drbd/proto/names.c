// SPDX-License-Identifier: GPL-2.0-only
/*
 * State names and numbers for user space and for 8.4 peers
 *
 * The tools print and parse these strings, so they are ABI. The lookup
 * functions accept out-of-range values.
 */

#include <linux/array_size.h>

#include "names.h"

static const char unknown[] = "unknown";

static const char *const role_names[] = {
	[DRBD_ROLE_UNKNOWN] = "Unknown",
	[DRBD_ROLE_PRIMARY] = "Primary",
	[DRBD_ROLE_SECONDARY] = "Secondary",
};

static const char *const conn_names[] = {
	[DRBD_C_STANDALONE] = "StandAlone",
	[DRBD_C_DISCONNECTING] = "Disconnecting",
	[DRBD_C_UNCONNECTED] = "Unconnected",
	[DRBD_C_TIMEOUT] = "Timeout",
	[DRBD_C_BROKEN_PIPE] = "BrokenPipe",
	[DRBD_C_NETWORK_FAILURE] = "NetworkFailure",
	[DRBD_C_PROTOCOL_ERROR] = "ProtocolError",
	[DRBD_C_TEAR_DOWN] = "TearDown",
	[DRBD_C_CONNECTING] = "Connecting",
	[DRBD_C_CONNECTED] = "Connected",
};

static const char *const repl_names[] = {
	[DRBD_R_OFF] = "Off",
	[DRBD_R_ESTABLISHED] = "Established",
	[DRBD_R_STARTING_SYNC_S] = "StartingSyncS",
	[DRBD_R_STARTING_SYNC_T] = "StartingSyncT",
	[DRBD_R_WF_BITMAP_S] = "WFBitMapS",
	[DRBD_R_WF_BITMAP_T] = "WFBitMapT",
	[DRBD_R_WF_SYNC_UUID] = "WFSyncUUID",
	[DRBD_R_SYNC_SOURCE] = "SyncSource",
	[DRBD_R_SYNC_TARGET] = "SyncTarget",
	[DRBD_R_VERIFY_S] = "VerifyS",
	[DRBD_R_VERIFY_T] = "VerifyT",
	[DRBD_R_PAUSED_SYNC_S] = "PausedSyncS",
	[DRBD_R_PAUSED_SYNC_T] = "PausedSyncT",
	[DRBD_R_AHEAD] = "Ahead",
	[DRBD_R_BEHIND] = "Behind",
};

static const char *const disk_names[] = {
	[DRBD_D_DISKLESS] = "Diskless",
	[DRBD_D_ATTACHING] = "Attaching",
	[DRBD_D_DETACHING] = "Detaching",
	[DRBD_D_FAILED] = "Failed",
	[DRBD_D_NEGOTIATING] = "Negotiating",
	[DRBD_D_INCONSISTENT] = "Inconsistent",
	[DRBD_D_OUTDATED] = "Outdated",
	[DRBD_D_UNKNOWN] = "DUnknown",
	[DRBD_D_CONSISTENT] = "Consistent",
	[DRBD_D_UP_TO_DATE] = "UpToDate",
};

static const char *const rv_texts[] = {
	[-DRBD_SS_TWO_PRIMARIES] = "Multiple primaries not allowed by config",
	[-DRBD_SS_NO_UP_TO_DATE_DISK] = "Need access to UpToDate data",
	[-DRBD_SS_NO_LOCAL_DISK] = "Can not resync without local disk",
	[-DRBD_SS_NO_REMOTE_DISK] = "Can not resync without remote disk",
	[-DRBD_SS_CONNECTED_OUTDATES] = "Refusing to be Outdated while Connected",
	[-DRBD_SS_PRIMARY_NOP] = "Refusing to be Primary while peer is not outdated",
	[-DRBD_SS_RESYNC_RUNNING] = "Can not start OV/resync since it is already active",
	[-DRBD_SS_ALREADY_STANDALONE] = "Can not disconnect a StandAlone device",
	[-DRBD_SS_CW_FAILED_BY_PEER] = "State change was refused by peer node",
	[-DRBD_SS_IS_DISKLESS] = "Device is diskless, the requested operation requires a disk",
	[-DRBD_SS_DEVICE_IN_USE] = "Device is held open by someone",
	[-DRBD_SS_NO_NET_CONFIG] = "Have no net/connection configuration",
	[-DRBD_SS_NO_VERIFY_ALG] = "Need a verify algorithm to start online verify",
	[-DRBD_SS_NEED_CONNECTION] = "State change requires a connection",
	[-DRBD_SS_LOWER_THAN_OUTDATED] = "Disk state is lower than outdated",
	[-DRBD_SS_NOT_SUPPORTED] = "Peer does not support protocol",
	[-DRBD_SS_IN_TRANSIENT_STATE] = "In transient state, retry after next state change",
	[-DRBD_SS_CONCURRENT_ST_CHG] = "Concurrent state changes detected and aborted",
	[-DRBD_SS_O_VOL_PEER_PRI] = "Other vol primary on peer not allowed by config",
	[-DRBD_SS_INTERRUPTED] = "Interrupted state change",
	[-DRBD_SS_PRIMARY_READER] =
		"Peer may not become primary while device is opened read-only",
	[-DRBD_SS_TIMEOUT] = "Timeout in operation",
	[-DRBD_SS_WEAKLY_CONNECTED] =
		"Primary nodes must be strongly connected among each other",
	[-DRBD_SS_NO_QUORUM] = "No quorum",
	[-DRBD_SS_ATTACH_NO_BITMAP] = "Intentional diskless peer may not attach a disk",
	[-DRBD_SS_HANDSHAKE_DISCONNECT] = "Disconnect chosen in handshake",
	[-DRBD_SS_HANDSHAKE_RETRY] = "Retry chosen in handshake",
};

static const char *drbd_lookup_name(const char *const *names, size_t n,
				    unsigned int i)
{
	return i < n && names[i] ? names[i] : unknown;
}

const char *drbd_role_name(enum drbd_node_role role)
{
	return drbd_lookup_name(role_names, ARRAY_SIZE(role_names), role);
}

const char *drbd_conn_name(enum drbd_cstate conn)
{
	return drbd_lookup_name(conn_names, ARRAY_SIZE(conn_names), conn);
}

const char *drbd_repl_name(enum drbd_repl repl)
{
	return drbd_lookup_name(repl_names, ARRAY_SIZE(repl_names), repl);
}

/*
 * Before a resync, 8.4 lowers the disk of the target to Consistent, and this
 * driver to Outdated. A target that was Outdated before cannot be told apart.
 */
enum drbd_disk drbd_peer_disk_84(enum drbd_disk disk, enum drbd_repl repl)
{
	if (disk == DRBD_D_NEGOTIATING)
		return DRBD_D_DISKLESS;
	if (disk == DRBD_D_OUTDATED &&
	    (repl == DRBD_R_STARTING_SYNC_S || repl == DRBD_R_WF_BITMAP_S))
		return DRBD_D_CONSISTENT;
	return disk;
}

/* @conn is an enum drbd_cstate or an enum drbd_repl. */
const char *drbd_conn_name_84(unsigned int conn)
{
	switch (conn) {
	case DRBD_C_CONNECTING:
		return "WFConnection";
	case DRBD_C_CONNECTED:
		return "WFReportParams";
	case DRBD_R_ESTABLISHED:
		return "Connected";
	default:
		return conn < DRBD_C_CONNECTING ? drbd_conn_name(conn) :
						  drbd_repl_name(conn);
	}
}

const char *drbd_disk_name(enum drbd_disk disk)
{
	return drbd_lookup_name(disk_names, ARRAY_SIZE(disk_names), disk);
}

const char *drbd_rv_text(enum drbd_rv rv)
{
	if (rv >= DRBD_SS_SUCCESS)
		return "";
	if (rv > -(int)ARRAY_SIZE(rv_texts) && rv_texts[-rv])
		return rv_texts[-rv];
	return "unknown error";
}

/* Disk state for P_STATE: 8.4 has no Detaching and sees it as Failed. */
unsigned int drbd_disk_to_84(enum drbd_disk disk)
{
	return disk > DRBD_D_DETACHING ? disk - 1 : disk;
}

/* Values that are invalid in 8.4 stay out of range. */
enum drbd_disk drbd_disk_from_84(unsigned int disk)
{
	return disk >= 2 ? disk + 1 : disk;
}

/* In a request, 8.4's Failed means Detaching. 15, a full mask, is unchanged. */
enum drbd_disk drbd_request_disk_from_84(unsigned int disk)
{
	return disk >= 3 && disk != 15 ? disk + 1 : disk;
}
