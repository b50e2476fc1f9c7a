/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Per-connection receiver
 */
#ifndef DRBD_ENGINE_RECEIVER_H
#define DRBD_ENGINE_RECEIVER_H

#include "../core/wire_header.h"
#include "../core/wire_table.h"
#include "connection.h"

/**
 * struct drbd_packet - a packet received on the data stream
 * @head: header
 * @kind: description of the packet type
 * @body: fixed part
 * @tail: variable part, unless it is a block payload; valid only in the handler
 * @tail_len: size of @tail in bytes
 * @data: bytes of payload, including any digest, that the handler must receive
 */
struct drbd_packet {
	struct drbd_wire_header head;
	const struct drbd_wire_packet *kind;
	union drbd_wire_body body;
	u8 *tail;
	u32 tail_len;
	u32 data;
};

extern const struct drbd_transport_engine drbd_transport_callbacks;

int drbd_receiver_start(struct drbd_connection *conn);
void drbd_receiver_stop(struct drbd_connection *conn);
void drbd_conn_lost(struct drbd_connection *conn, enum drbd_cstate why);
void drbd_ping_work(struct work_struct *work);
void drbd_probe_work(struct work_struct *work);
void drbd_pong_work(struct work_struct *work);
bool drbd_ping_peer(struct drbd_connection *conn);
bool drbd_ping_peers(struct drbd_resource *res);

#endif
