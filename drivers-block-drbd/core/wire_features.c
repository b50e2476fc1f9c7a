// SPDX-License-Identifier: GPL-2.0-only
/*
 * Negotiation of the protocol version and features
 *
 * Both peers send P_CONNECTION_FEATURES without waiting, and each picks the
 * highest common version and the common features. There is no confirmation, so
 * a node can only refuse by closing the connection. It retries if the cause may
 * go away, like the node id of a peer that is being reconfigured, but not for a
 * version mismatch.
 *
 * Some versions are refused although they match: 110 to 117 can deadlock in the
 * handshake, and RESYNC_DAGTAG with version 121 sends acks that match no
 * request.
 */

#include <linux/export.h>
#include <linux/minmax.h>

#include "wire_features.h"
#include "wire_header.h"

/* First protocol version with node ids and multiple connections */
#define VERSION_NODES		110
/* RESYNC_DAGTAG is broken in this version. */
#define VERSION_EARLY_DAGTAG	121

bool drbd_wire_version_valid(u32 version)
{
	return (version >= DRBD_PROTO_84_MIN && version <= DRBD_PROTO_84_MAX) ||
	       (version >= DRBD_PROTO_9_MIN && version <= DRBD_PROTO_9_MAX);
}
EXPORT_SYMBOL_GPL(drbd_wire_version_valid);

/**
 * drbd_wire_agree() - negotiate the protocol version and features
 * @own: what this node sent; version_max must not be 0
 * @peer: what the peer sent
 * @multiple: the resource has other connections
 * @agreed: result; valid for DRBD_WIRE_AGREED, and for logging
 *	DRBD_WIRE_EARLY_DAGTAG and DRBD_WIRE_MULTIPLE
 *
 * Return: DRBD_WIRE_AGREED, or the first reason for refusing the peer.
 */
enum drbd_wire_verdict drbd_wire_agree(const struct drbd_wire_offer *own,
				       const struct drbd_wire_offer *peer, bool multiple,
				       struct drbd_wire_agreement *agreed)
{
	u32 peer_max = peer->version_max ?: peer->version_min;

	agreed->version = DRBD_WIRE_NO_VERSION;
	agreed->features = 0;
	if (own->version_max < peer->version_min || own->version_min > peer_max ||
	    peer->version_min > peer_max)
		return DRBD_WIRE_NO_COMMON_VERSION;
	if (peer_max > DRBD_PROTO_84_MAX && peer_max < DRBD_PROTO_9_MIN)
		return DRBD_WIRE_EARLY_NINE;

	agreed->version = min(own->version_max, peer_max);
	agreed->features = own->features & peer->features;
	if (!(agreed->features & DRBD_FF_WSAME))
		agreed->features &= ~DRBD_FF_BM_BLOCK_SHIFT;

	if (agreed->version == VERSION_EARLY_DAGTAG &&
	    agreed->features & DRBD_FF_RESYNC_DAGTAG)
		return DRBD_WIRE_EARLY_DAGTAG;
	if (agreed->version < VERSION_NODES)
		return multiple ? DRBD_WIRE_MULTIPLE : DRBD_WIRE_AGREED;
	if (peer->sender_node_id != own->receiver_node_id)
		return DRBD_WIRE_OTHER_PEER;
	if (peer->receiver_node_id != own->sender_node_id)
		return DRBD_WIRE_OTHER_SELF;
	return DRBD_WIRE_AGREED;
}
EXPORT_SYMBOL_GPL(drbd_wire_agree);

/* After a refusal: retry in a second (true), or become StandAlone? */
bool drbd_wire_retry(enum drbd_wire_verdict verdict)
{
	return verdict == DRBD_WIRE_OTHER_PEER || verdict == DRBD_WIRE_OTHER_SELF;
}
EXPORT_SYMBOL_GPL(drbd_wire_retry);
