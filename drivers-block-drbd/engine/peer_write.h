/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Receive side of a connection: peer writes and reads
 */
#ifndef DRBD_ENGINE_PEER_WRITE_H
#define DRBD_ENGINE_PEER_WRITE_H

#include <linux/atomic.h>

#include "../core/dagtag.h"
#include "../core/epoch_receive.h"
#include "../core/peer_request.h"
#include "../core/wire_packets.h"

struct drbd_connection;
struct drbd_device;
struct drbd_packet;
struct drbd_peer_device;
struct drbd_peer_reply;
struct drbd_resource;

/* Maximum number of a peer's epochs that can wait for the disks at once. */
#define DRBD_INCOMING_EPOCHS	16

/**
 * struct drbd_incoming_epoch - an epoch of a peer's writes
 * @e: epoch state
 * @reply: the P_BARRIER_ACK; allocated when P_BARRIER arrives
 */
struct drbd_incoming_epoch {
	struct drbd_epoch_received e;
	struct drbd_peer_reply *reply;
};

/**
 * struct drbd_incoming - receive side state of a connection
 * @dagtag: position in the peer's write stream
 * @order: the peer's writes, in arrival order
 * @epochs: ring buffer, indexed by serial number modulo its size
 * @first: serial number of the oldest epoch
 * @last: serial number of the current epoch
 * @active: writes not yet completed by the disk
 * @unsent: writes not yet acknowledged, including protocol A writes
 * @reads: reads in flight on the disk or in @starved
 * @starved: reads that wait until @read_pages is below max-buffers
 * @read_pages: pages held by reads
 * @pages: pages held by writes
 * @has_oldest: the current epoch has an unconfirmed write
 * @unflushed: a write was received after the last flush; used by the receiver
 *   only
 * @oldest: the peer's block_id of the first such write
 * @youngest: the peer's block_id of the last such write
 *
 * Protected by the state lock.
 */
struct drbd_incoming {
	struct drbd_dagtag_received dagtag;
	struct list_head order;
	struct drbd_incoming_epoch epochs[DRBD_INCOMING_EPOCHS];
	u32 first;
	u32 last;
	u32 active;
	u32 unsent;
	u32 reads;
	struct list_head starved;
	u32 read_pages;
	u32 pages;
	bool has_oldest;
	bool unflushed;
	u64 oldest;
	u64 youngest;
};

/**
 * struct drbd_incoming_device - receive side state of a peer device
 * @seq: sequence number of the last write or ack sent to the peer
 * @seen: highest sequence number received; protected by the state lock
 * @unacked: writes and reads we have yet to answer; protected by the state lock
 */
struct drbd_incoming_device {
	atomic_t seq;
	u32 seen;
	u32 unacked;
};

int drbd_peer_pool_init(void);
void drbd_peer_pool_exit(void);
void drbd_incoming_init(struct drbd_connection *conn);
void drbd_incoming_up(struct drbd_connection *conn);
void drbd_incoming_down(struct drbd_connection *conn);

int drbd_peer_write_packet(struct drbd_connection *conn, struct drbd_peer_device *pd,
			   struct drbd_packet *p);
int drbd_peer_write_control(struct drbd_connection *conn, u32 number, int volume,
			    const union drbd_wire_body *body);

u32 drbd_next_seq(struct drbd_peer_device *pd);
void drbd_seq_seen(struct drbd_connection *conn, u32 number, int volume,
		   const union drbd_wire_body *body);
void drbd_peer_writes_oos(struct drbd_resource *res, int node, int volume);
void drbd_peer_writes_replaced(struct drbd_device *dev, u64 sector, u32 bytes);
void drbd_write_order_update(struct drbd_resource *res);

#endif
