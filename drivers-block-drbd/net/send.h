/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Sending packets
 *
 * These functions sleep, and return 0 or a negative errno. A transport error
 * also tears down the connection. Packets are never interleaved on a stream.
 */
#ifndef DRBD_SEND_H
#define DRBD_SEND_H

#include "../proto/packets.h"
#include "../state/connection.h"
#include "../state/vector_rules.h"

int drbd_send_packet(struct drbd_connection *conn, u32 number, int volume,
		     const union drbd_wire_body *body, const void *tail,
		     u32 tail_len);
int drbd_send_lock(struct drbd_connection *conn);
void drbd_send_unlock(struct drbd_connection *conn);
int drbd_send_packet_locked(struct drbd_connection *conn, u32 number,
			    int volume, const union drbd_wire_body *body,
			    const void *tail, u32 tail_len);
int drbd_send_twopc(struct drbd_connection *conn,
		    const struct drbd_twopc_msg *msg);
int drbd_send_protocol(struct drbd_connection *conn);
int drbd_send_sync_param(struct drbd_peer_device *pd);
u64 drbd_volume_uuid_flags(struct drbd_peer_device *pd);
int drbd_send_uuids(struct drbd_peer_device *pd, u64 flags);
int drbd_send_state(struct drbd_peer_device *pd,
		    const struct drbd_state_vector *s,
		    enum drbd_state_when when, enum drbd_node_role role);
int drbd_send_current_state(struct drbd_peer_device *pd);
int drbd_send_role(struct drbd_connection *conn, enum drbd_node_role role);
int drbd_send_current_uuid(struct drbd_peer_device *pd, u64 uuid, u64 weak);
int drbd_send_peer_dagtag(struct drbd_connection *conn, int lost, u64 dagtag);

void drbd_twopc_from_wire(u32 number, int volume, bool resize,
			  const union drbd_wire_body *body,
			  struct drbd_twopc_msg *msg);

#endif
