/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Internal interfaces for peer writes and reads
 */
#ifndef DRBD_ENGINE_INCOMING_H
#define DRBD_ENGINE_INCOMING_H

#include "extents.h"
#include "interval.h"
#include "receiver.h"

/**
 * struct drbd_peer_req - a write received from a peer
 * @r: request state
 * @pd: peer device; pinned while &drbd_device.requests counts this write
 * @iv: its interval
 * @ex: its activity log extents
 * @order: entry in &drbd_incoming.order
 * @job: sends the ack
 * @work: submits it from process context
 * @bio: payload; NULL if there is none, or once it is acknowledged
 * @sector: start sector
 * @bytes: size
 * @opf: operation and flags for the backing device
 * @dagtag: position in the peer's write stream
 * @epoch: serial number of its epoch
 * @extents: number of activity log extents it touches
 * @begun: time of arrival, in jiffies
 * @superseded: a concurrent local write covers it; acknowledge it unwritten
 */
struct drbd_peer_req {
	struct drbd_peer_request r;
	struct drbd_peer_device *pd;
	struct drbd_interval iv;
	struct drbd_extents ex;
	struct list_head order;
	struct drbd_job job;
	struct work_struct work;
	struct bio *bio;
	u64 sector;
	u32 bytes;
	blk_opf_t opf;
	u64 dagtag;
	u32 epoch;
	u32 extents;
	u64 begun;
	bool superseded;
};

/**
 * struct drbd_peer_reply - a queued reply packet
 * @job: sends it
 * @pd: peer device, or NULL if the packet has no volume
 * @number: packet type
 * @numbered: the packet carries a sequence number
 * @body: packet contents
 */
struct drbd_peer_reply {
	struct drbd_job job;
	struct drbd_peer_device *pd;
	u32 number;
	bool numbered;
	union drbd_wire_body body;
};

/* incoming.c */
u32 drbd_conn_cstate(struct drbd_connection *conn);
bool drbd_incoming_wait(struct drbd_connection *conn, const u32 *count);
int drbd_incoming_range(struct drbd_connection *conn, struct drbd_peer_device *pd,
			const struct drbd_packet *p, u64 sector, u32 bytes);
void drbd_incoming_throttle(struct drbd_connection *conn, u32 bytes);
void drbd_incoming_pages_done(struct drbd_connection *conn, u32 bytes);
void drbd_device_request_done(struct drbd_device *dev);
int drbd_seq_wait(struct drbd_peer_device *pd, u32 seq);

/* peer_write.c */
void drbd_peer_req_release(struct drbd_peer_req *req, enum drbd_peer_request_event event);

/* peer_acks.c */
int drbd_reply_init(void);
void drbd_reply_exit(void);
struct drbd_peer_reply *drbd_reply_alloc(u32 number, struct drbd_peer_device *pd, gfp_t gfp);
void drbd_reply_free(struct drbd_peer_reply *reply);
void drbd_reply_queue(struct drbd_connection *conn, struct drbd_peer_reply *reply);
struct drbd_incoming_epoch *drbd_incoming_epoch(struct drbd_connection *conn, u32 serial);
bool drbd_epochs_finish(struct drbd_connection *conn);
void drbd_epochs_reset(struct drbd_connection *conn);
int drbd_got_barrier(struct drbd_connection *conn, u32 nr);
int drbd_incoming_room(struct drbd_connection *conn, struct drbd_device *dev, u32 extents);
int drbd_incoming_flush(struct drbd_connection *conn);
int drbd_got_peer_ack(struct drbd_connection *conn, u64 dagtag, u64 nodes);
void drbd_incoming_forget(struct drbd_connection *conn);

/* serve.c */
int drbd_serve_init(void);
void drbd_serve_exit(void);
int drbd_got_data_request(struct drbd_connection *conn, struct drbd_peer_device *pd,
			  const struct drbd_packet *p);

#endif
