/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Writes and reads on behalf of a peer
 */
#ifndef DRBD_PEER_REQUEST_H
#define DRBD_PEER_REQUEST_H

#include <linux/atomic.h>

#include "../meta/actlog.h"
#include "../proto/packets.h"
#include "../state/connection.h"
#include "interval.h"
#include "peer_request_rules.h"

struct drbd_packet;

/* A write received from a peer */
struct drbd_peer_req {
	struct drbd_peer_request r;
	/* peer device; pinned while drbd_device.requests counts this write */
	struct drbd_peer_device *pd;
	struct drbd_interval iv;	/* its interval */
	struct drbd_al_ref ex;		/* its activity log extents */
	struct list_head order;		/* entry in drbd_incoming.order */
	struct drbd_send_work job;	/* sends the ack */
	struct work_struct work;	/* submits it from process context */
	/* payload; NULL if there is none, or once it is acknowledged */
	struct bio *bio;
	u64 sector;
	u32 bytes;
	blk_opf_t opf; /* operation and flags for the backing device */
	u64 dagtag; /* position in the peer's write stream */
	u32 epoch;			/* serial number of its epoch */
	u32 extents; /* number of activity log extents it touches */
	u64 begun;			/* time of arrival, in jiffies */
	/* a concurrent local write covers it; acknowledge it unwritten */
	bool superseded;
};

/* A queued reply packet */
struct drbd_peer_reply {
	struct drbd_send_work job;	/* sends it */
	/* peer device, or NULL if the packet has no volume */
	struct drbd_peer_device *pd;
	u32 number;
	bool numbered; /* the packet carries a sequence number */
	union drbd_wire_body body;
};

/* peer_request.c */
bool drbd_incoming_wait(struct drbd_connection *conn, const u32 *count);
void drbd_volume_wait_size(struct drbd_device *dev, u64 sector, u32 bytes);
void drbd_device_request_done(struct drbd_device *dev);
void drbd_peer_req_release(struct drbd_peer_req *req,
			   enum drbd_peer_request_event event);
int drbd_check_packet_range(struct drbd_peer_device *pd,
			    const struct drbd_packet *p, u64 sector, u32 bytes);
int drbd_peer_pool_init(void);
void drbd_peer_pool_exit(void);
void drbd_incoming_init(struct drbd_connection *conn);
void drbd_incoming_up(struct drbd_connection *conn);
void drbd_incoming_down(struct drbd_connection *conn);
int drbd_peer_write_packet(struct drbd_connection *conn,
			   struct drbd_peer_device *pd, struct drbd_packet *p);
int drbd_peer_write_control(struct drbd_connection *conn, u32 number,
			    int volume, const union drbd_wire_body *body);
u32 drbd_next_seq(struct drbd_peer_device *pd);
void drbd_seq_seen(struct drbd_connection *conn, u32 number, int volume,
		   const union drbd_wire_body *body);

/* remote_read.c */
int drbd_peer_read_init(void);
void drbd_peer_read_exit(void);
int drbd_got_data_request(struct drbd_connection *conn,
			  struct drbd_peer_device *pd,
			  const struct drbd_packet *p);

/* epoch.c */
int drbd_reply_init(void);
void drbd_reply_exit(void);
struct drbd_peer_reply *drbd_reply_alloc(u32 number,
					 struct drbd_peer_device *pd,
					 gfp_t gfp);
struct drbd_peer_reply *
drbd_block_reply_alloc(u32 number, struct drbd_peer_device *pd, u64 sector,
		       u64 id, u32 bytes);
void drbd_reply_free(struct drbd_peer_reply *reply);
void drbd_reply_queue(struct drbd_connection *conn,
		      struct drbd_peer_reply *reply);
struct drbd_incoming_epoch *drbd_incoming_epoch(struct drbd_connection *conn,
						u32 serial);
bool drbd_epochs_finish(struct drbd_connection *conn);
void drbd_epochs_reset(struct drbd_connection *conn);
int drbd_got_barrier(struct drbd_connection *conn, u32 nr);
int drbd_peer_write_ensure_al_room(struct drbd_connection *conn,
				   struct drbd_device *dev, u32 extents);
int drbd_incoming_flush(struct drbd_connection *conn);
int drbd_got_peer_ack(struct drbd_connection *conn, u64 dagtag, u64 nodes);
void drbd_peer_writes_release_unacked(struct drbd_connection *conn);
void drbd_peer_writes_set_oos(struct drbd_resource *res, int node, int volume);
void drbd_peer_writes_replaced(struct drbd_device *dev, u64 sector, u32 bytes);
void drbd_write_order_update(struct drbd_resource *res);

#endif
