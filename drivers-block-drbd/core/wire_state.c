// SPDX-License-Identifier: GPL-2.0-only
/*
 * The 32-bit state word
 *
 * A state word is either an announcement (P_STATE) or the mask or value of a
 * request. Two conversions apply. 8.4 numbers the disk states differently,
 * because DRBD 9 inserted Detaching. And a word is written from the sender's
 * point of view, so a request must be mirrored before it is applied; an
 * announcement is read as it is.
 *
 * Released versions of DRBD 9 do not renumber requests, so 8.4 reads their
 * Outdated as DUnknown. Here requests are renumbered like announcements, except
 * for 2, with which 8.4 announces a detach.
 */

#include <linux/array_size.h>
#include <linux/bitfield.h>
#include <linux/export.h>

#include "names.h"
#include "wire_state.h"

#define CONN_MASK	31
/* First protocol version with the disk state numbers of DRBD 9 */
#define VERSION_NINE	110

static bool is_84(u32 version)
{
	return version < VERSION_NINE;
}

u32 drbd_wire_state_encode(const struct drbd_wire_state *state, u32 version)
{
	u32 disk = state->disk, pdsk = state->pdsk;

	if (is_84(version)) {
		disk = drbd_disk_to_84(state->disk);
		pdsk = drbd_disk_to_84(state->pdsk);
	}
	return FIELD_PREP(DRBD_STATE_ROLE, (u32)state->role) |
	       FIELD_PREP(DRBD_STATE_PEER, (u32)state->peer) |
	       FIELD_PREP(DRBD_STATE_CONN, (u32)state->conn) |
	       FIELD_PREP(DRBD_STATE_DISK, disk) |
	       FIELD_PREP(DRBD_STATE_PDSK, pdsk) |
	       (state->susp ? DRBD_STATE_SUSP : 0) |
	       (state->aftr_isp ? DRBD_STATE_AFTR_ISP : 0) |
	       (state->peer_isp ? DRBD_STATE_PEER_ISP : 0) |
	       (state->user_isp ? DRBD_STATE_USER_ISP : 0) |
	       (state->susp_nod ? DRBD_STATE_SUSP_NOD : 0) |
	       (state->susp_fen ? DRBD_STATE_SUSP_FEN : 0) |
	       (state->quorum && !is_84(version) ? DRBD_STATE_QUORUM : 0);
}
EXPORT_SYMBOL_GPL(drbd_wire_state_encode);

/* Name of the first field with an undefined value, or NULL */
static const char *undefined_field(const struct drbd_wire_state *state, u64 *value)
{
	*value = state->role;
	if (state->role > DRBD_ROLE_SECONDARY)
		return "role";
	*value = state->peer;
	if (state->peer > DRBD_ROLE_SECONDARY)
		return "peer";
	*value = state->conn;
	if (state->conn > DRBD_R_BEHIND)
		return "conn";
	*value = state->disk;
	if (state->disk > DRBD_D_UP_TO_DATE)
		return "disk";
	*value = state->pdsk;
	if (state->pdsk > DRBD_D_UP_TO_DATE)
		return "pdsk";
	return NULL;
}

/*
 * Decode P_STATE, ignoring unknown bits. Returns -EPROTO for an undefined
 * value; @err then has disk states in DRBD 9 numbering.
 */
int drbd_wire_state_decode(u32 word, u32 version, struct drbd_wire_state *state,
			   struct drbd_wire_error *err)
{
	const char *field;
	u64 value;

	*state = (struct drbd_wire_state) {
		.role = FIELD_GET(DRBD_STATE_ROLE, word),
		.peer = FIELD_GET(DRBD_STATE_PEER, word),
		.conn = FIELD_GET(DRBD_STATE_CONN, word),
		.disk = FIELD_GET(DRBD_STATE_DISK, word),
		.pdsk = FIELD_GET(DRBD_STATE_PDSK, word),
		.susp = word & DRBD_STATE_SUSP,
		.aftr_isp = word & DRBD_STATE_AFTR_ISP,
		.peer_isp = word & DRBD_STATE_PEER_ISP,
		.user_isp = word & DRBD_STATE_USER_ISP,
		.susp_nod = word & DRBD_STATE_SUSP_NOD,
		.susp_fen = word & DRBD_STATE_SUSP_FEN,
		.quorum = word & DRBD_STATE_QUORUM && !is_84(version),
	};
	if (is_84(version)) {
		state->disk = drbd_disk_from_84(state->disk);
		state->pdsk = drbd_disk_from_84(state->pdsk);
	}
	field = undefined_field(state, &value);
	if (field)
		return drbd_wire_fail(err, "P_STATE", field, value);
	return 0;
}
EXPORT_SYMBOL_GPL(drbd_wire_state_decode);

/* A requested conn value as the other node sees it; 0 if not requestable */
static const u8 mirrored_conn[CONN_MASK + 1] = {
	[DRBD_C_DISCONNECTING] = DRBD_C_TEAR_DOWN,
	[DRBD_C_CONNECTING] = DRBD_C_CONNECTING,
	[DRBD_C_CONNECTED] = DRBD_C_CONNECTED,
	[DRBD_R_ESTABLISHED] = DRBD_R_ESTABLISHED,
	[DRBD_R_STARTING_SYNC_S] = DRBD_R_STARTING_SYNC_T,
	[DRBD_R_STARTING_SYNC_T] = DRBD_R_STARTING_SYNC_S,
	[DRBD_R_WF_BITMAP_S] = DRBD_R_WF_BITMAP_T,
	[DRBD_R_WF_BITMAP_T] = DRBD_R_WF_BITMAP_S,
	[DRBD_R_VERIFY_S] = DRBD_R_VERIFY_T,
	[CONN_MASK] = CONN_MASK,
};

/* Mirror a request's mask or value; unrequestable fields become zero. */
u32 drbd_wire_state_mirror(u32 word)
{
	return FIELD_PREP(DRBD_STATE_ROLE, FIELD_GET(DRBD_STATE_PEER, word)) |
	       FIELD_PREP(DRBD_STATE_PEER, FIELD_GET(DRBD_STATE_ROLE, word)) |
	       FIELD_PREP(DRBD_STATE_CONN,
			  (u32)mirrored_conn[FIELD_GET(DRBD_STATE_CONN, word)]) |
	       FIELD_PREP(DRBD_STATE_DISK, FIELD_GET(DRBD_STATE_PDSK, word)) |
	       FIELD_PREP(DRBD_STATE_PDSK, FIELD_GET(DRBD_STATE_DISK, word)) |
	       (word & (DRBD_STATE_AFTR_ISP | DRBD_STATE_USER_ISP) ?
		DRBD_STATE_PEER_ISP : 0);
}
EXPORT_SYMBOL_GPL(drbd_wire_state_mirror);

/*
 * Convert a local request for P_STATE_CHG_REQ, P_CONN_ST_CHG_REQ or
 * P_TWOPC_PREPARE. It stays in this node's point of view.
 */
struct drbd_wire_change drbd_wire_change_to_peer(struct drbd_wire_change change,
						 u32 version)
{
	u32 disk = FIELD_GET(DRBD_STATE_DISK, change.val);
	u32 pdsk = FIELD_GET(DRBD_STATE_PDSK, change.val);

	change.val &= change.mask;
	if (!is_84(version))
		return change;
	if (change.mask & DRBD_STATE_DISK) {
		change.val &= ~DRBD_STATE_DISK;
		change.val |= FIELD_PREP(DRBD_STATE_DISK, drbd_request_disk_to_84(disk));
	}
	if (change.mask & DRBD_STATE_PDSK) {
		change.val &= ~DRBD_STATE_PDSK;
		change.val |= FIELD_PREP(DRBD_STATE_PDSK, drbd_request_disk_to_84(pdsk));
	}
	return change;
}
EXPORT_SYMBOL_GPL(drbd_wire_change_to_peer);

static bool mask_complete(u32 mask)
{
	static const u32 fields[] = {
		DRBD_STATE_ROLE, DRBD_STATE_PEER, DRBD_STATE_CONN, DRBD_STATE_DISK,
		DRBD_STATE_PDSK,
	};
	int i;

	for (i = 0; i < ARRAY_SIZE(fields); i++) {
		if (mask & fields[i] && (mask & fields[i]) != fields[i])
			return false;
	}
	return true;
}

/* Does each field that is to change have a valid value? */
static bool values_defined(struct drbd_wire_change change)
{
	u32 conn = FIELD_GET(DRBD_STATE_CONN, change.val);

	if (change.mask & DRBD_STATE_ROLE)	/* a peer cannot set our role */
		return false;
	if (FIELD_GET(DRBD_STATE_PEER, change.val) > DRBD_ROLE_SECONDARY)
		return false;
	if (change.mask & DRBD_STATE_CONN && (!conn || conn == CONN_MASK))
		return false;
	return FIELD_GET(DRBD_STATE_DISK, change.val) <= DRBD_D_UP_TO_DATE &&
	       FIELD_GET(DRBD_STATE_PDSK, change.val) <= DRBD_D_UP_TO_DATE;
}

/*
 * Convert a peer's request in place to the local point of view and DRBD 9
 * numbering. Returns DRBD_SS_NOT_SUPPORTED if the mask covers part of a field
 * or the local role, or if a value cannot be requested.
 */
enum drbd_rv drbd_wire_change_from_peer(struct drbd_wire_change *change, u32 version)
{
	u32 val = change->val & change->mask;
	u32 disk = FIELD_GET(DRBD_STATE_DISK, val);
	u32 pdsk = FIELD_GET(DRBD_STATE_PDSK, val);

	if (!mask_complete(change->mask))
		return DRBD_SS_NOT_SUPPORTED;
	if (is_84(version)) {
		disk = drbd_request_disk_from_84(disk);
		pdsk = drbd_request_disk_from_84(pdsk);
		val &= ~(DRBD_STATE_DISK | DRBD_STATE_PDSK);
		val |= FIELD_PREP(DRBD_STATE_DISK, disk) |
		       FIELD_PREP(DRBD_STATE_PDSK, pdsk);
	}
	change->mask = drbd_wire_state_mirror(change->mask);
	change->val = drbd_wire_state_mirror(val);
	if (!values_defined(*change))
		return DRBD_SS_NOT_SUPPORTED;
	return DRBD_SS_SUCCESS;
}
EXPORT_SYMBOL_GPL(drbd_wire_change_from_peer);
