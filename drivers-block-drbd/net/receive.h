/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Receiving packets
 */
#ifndef DRBD_RECEIVE_H
#define DRBD_RECEIVE_H

#include "../proto/header.h"
#include "../proto/packet_table.h"
#include "../proto/packets.h"
#include "../state/connection.h"
#include "../transport/transport.h"

/* A packet received on the data stream */
struct drbd_packet {
	struct drbd_wire_header head;
	const struct drbd_wire_packet *kind;
	union drbd_wire_body body;	/* fixed part */
	u8 *tail;	/* variable part; only valid in the handler */
	u32 tail_len;
	u32 data;	/* bytes of digest and payload left to receive */
};

/* Packet numbers from here on only occur while a connection is set up. */
#define DRBD_NR_HANDLERS	(DRBD_P_ENABLE_REPLICATION + 1)

/* Ignore the packet if we don't have its volume. */
#define DRBD_RX_VOLUME	BIT(0)
/* A protocol error unless the sender is running and we have the volume. */
#define DRBD_RX_IO	BIT(1)

/* Runs in the receiver thread; an error drops the connection. */
struct drbd_data_handler {
	int (*fn)(struct drbd_connection *conn, struct drbd_peer_device *pd,
		  struct drbd_packet *p);
	unsigned int flags;	/* DRBD_RX_* */
};

typedef int (*drbd_control_fn)(struct drbd_connection *conn, u32 number,
			       int volume, const union drbd_wire_body *body);

/**
 * struct drbd_net_ops - calls from net/ to the layers above
 * @data: handlers for the data stream, by packet number
 * @control: handlers for the control stream, by packet number; softirq context
 * @control_end: apply the acks that handlers have collected. Called when the
 *   received data is used up, and before any packet but an ack of a write.
 * @idle: the receiver is about to wait for data or memory; start the I/O that
 *   it has collected
 * @missed_write: did the node miss a write that is still in flight? Called
 *   under the state lock.
 * @waits_for_other_peer: might a slow third node be stalling this peer? Called
 *   under the state lock.
 */
struct drbd_net_ops {
	const struct drbd_data_handler *data;
	const drbd_control_fn *control;
	void (*control_end)(struct drbd_connection *conn);
	void (*idle)(struct drbd_connection *conn);
	bool (*missed_write)(struct drbd_device *dev, int node);
	bool (*waits_for_other_peer)(struct drbd_connection *conn);
};

extern const struct drbd_net_ops *drbd_net_ops;
extern const struct drbd_transport_owner_ops drbd_transport_callbacks;

int drbd_conn_negotiate(struct drbd_connection *conn);
void drbd_set_recv_timeout(struct drbd_connection *conn, unsigned int factor);
int drbd_recv_all(struct drbd_connection *conn, void *buf, size_t len);
int drbd_recv_iter(struct drbd_connection *conn, struct iov_iter *to);
int drbd_recv_discard(struct drbd_connection *conn, size_t len);
int drbd_receive_packet(struct drbd_connection *conn, struct drbd_packet *p);
int drbd_receive_expected(struct drbd_connection *conn, u32 number,
			  struct drbd_packet *p);
int drbd_dispatch_data_packet(struct drbd_connection *conn,
			      struct drbd_peer_device *pd,
			      struct drbd_packet *p);
int drbd_bad_packet(struct drbd_connection *conn,
		    const struct drbd_wire_error *err);
void drbd_conn_lost(struct drbd_connection *conn, enum drbd_cstate why);
void drbd_ping_work(struct work_struct *work);
void drbd_twopc_ping_work(struct work_struct *work);
void drbd_ping_ack_work(struct work_struct *work);
bool drbd_ping_peer(struct drbd_connection *conn);
bool drbd_ping_peers(struct drbd_resource *res);

#endif
