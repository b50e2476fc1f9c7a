/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Negotiation of the protocol version and features
 */
#ifndef DRBD_CORE_WIRE_FEATURES_H
#define DRBD_CORE_WIRE_FEATURES_H

#include "types.h"

/**
 * enum drbd_wire_feature - feature flags
 * @DRBD_FF_TRIM: discards are replicated
 * @DRBD_FF_THIN_RESYNC: resync may answer "all zero"
 * @DRBD_FF_WSAME: queue limits in P_SIZES, discards up to 128 MiB
 * @DRBD_FF_WZEROES: write-zeroes is replicated; P_TRIM never implies zeroing
 * @DRBD_FF_RESYNC_DAGTAG: resync requests name the writes they depend on
 * @DRBD_FF_2PC_V2: new layout of two-phase commit requests
 * @DRBD_FF_RS_SKIP_UUID: diskless peers learn of a skipped initial sync
 * @DRBD_FF_RESYNC_WITHOUT_REPLICATION: replication to a sync target can be off
 * @DRBD_FF_BM_BLOCK_SHIFT: bitmap blocks other than 4 KiB; needs the P_SIZES
 *	layout of @DRBD_FF_WSAME
 * @DRBD_FF_RECONCILE_RECONNECT: P_PEER_DAGTAG during the handshake
 * @DRBD_FF_ALL: all known features
 *
 * No feature is implied by another one or by the protocol version.
 */
enum drbd_wire_feature {
	DRBD_FF_TRIM = 0x001,
	DRBD_FF_THIN_RESYNC = 0x002,
	DRBD_FF_WSAME = 0x004,
	DRBD_FF_WZEROES = 0x008,
	DRBD_FF_RESYNC_DAGTAG = 0x010,
	DRBD_FF_2PC_V2 = 0x020,
	DRBD_FF_RS_SKIP_UUID = 0x040,
	DRBD_FF_RESYNC_WITHOUT_REPLICATION = 0x080,
	DRBD_FF_BM_BLOCK_SHIFT = 0x100,
	DRBD_FF_RECONCILE_RECONNECT = 0x200,
	DRBD_FF_ALL = 0x3ff,
};

/**
 * struct drbd_wire_offer - P_CONNECTION_FEATURES
 * @version_min: the oldest version that the sender supports
 * @features: &enum drbd_wire_feature; may include unknown bits
 * @version_max: the newest version, or 0 for the same as @version_min
 * @sender_node_id: node id of the sender; 0 from 8.4
 * @receiver_node_id: node id that the sender expects here; 0 from 8.4
 */
struct drbd_wire_offer {
	u32 version_min;
	u32 features;
	u32 version_max;
	u32 sender_node_id;
	u32 receiver_node_id;
};

/**
 * enum drbd_wire_verdict - result of the negotiation
 * @DRBD_WIRE_AGREED: success
 * @DRBD_WIRE_NO_COMMON_VERSION: the version ranges do not overlap
 * @DRBD_WIRE_EARLY_NINE: the peer's DRBD 9 is too old
 * @DRBD_WIRE_EARLY_DAGTAG: the peer's RESYNC_DAGTAG is broken
 * @DRBD_WIRE_MULTIPLE: an 8.4 peer, but the resource has other connections
 * @DRBD_WIRE_OTHER_PEER: the peer has an unexpected node id
 * @DRBD_WIRE_OTHER_SELF: the peer expects a different node id here
 */
enum drbd_wire_verdict {
	DRBD_WIRE_AGREED,
	DRBD_WIRE_NO_COMMON_VERSION,
	DRBD_WIRE_EARLY_NINE,
	DRBD_WIRE_EARLY_DAGTAG,
	DRBD_WIRE_MULTIPLE,
	DRBD_WIRE_OTHER_PEER,
	DRBD_WIRE_OTHER_SELF,
};

/* The agreed version (or DRBD_WIRE_NO_VERSION) and the common features */
struct drbd_wire_agreement {
	u32 version;
	u32 features;
};

enum drbd_wire_verdict drbd_wire_agree(const struct drbd_wire_offer *own,
				       const struct drbd_wire_offer *peer, bool multiple,
				       struct drbd_wire_agreement *agreed);
bool drbd_wire_retry(enum drbd_wire_verdict verdict);
bool drbd_wire_version_valid(u32 version);

#endif
