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

/* Life cycle of a received write */
enum drbd_peer_req_stage {
	DRBD_PEER_REQ_HELD,		/* waits for an earlier epoch */
	DRBD_PEER_REQ_WAIT_CONFLICT,	/* waits for an overlapping interval */
	DRBD_PEER_REQ_WAIT_AL,		/* waits for the activity log */
	DRBD_PEER_REQ_SUBMITTED,	/* not yet written and acknowledged */
	DRBD_PEER_REQ_WAIT_PEER_ACK,	/* waits for a peer ack */
};

/* A write received from a peer */
struct drbd_peer_req {
	enum drbd_peer_req_stage stage;
	u32 flags;			/* enum drbd_peer_request_flags */
	/* peer device; pinned while drbd_device.requests counts this write */
	struct drbd_peer_device *pd;
	struct drbd_interval iv;	/* its interval */
	struct drbd_al_ref ex;		/* its activity log extents */
	struct list_head order;		/* entry in drbd_incoming.order */
	struct list_head entry;		/* in its batch, held or ready */
	struct list_head recv_ack;	/* in its recv_acks, or empty */
	struct llist_node done;		/* in its done */
	struct work_struct work;	/* runs a discard */
	/* payload; NULL if there is none, or once it is written */
	struct bio *bio;
	u64 sector;
	u32 bytes;
	blk_opf_t opf; /* operation and flags for the backing device */
	u64 dagtag; /* position in the peer's write stream */
	u32 seq;			/* sequence number of the packet */
	u32 epoch;			/* serial number of its epoch */
	u32 extents; /* number of activity log extents it touches */
	u64 begun;			/* time of arrival, in jiffies */
	/* a concurrent local write covers it; acknowledge it unwritten */
	bool superseded;
	bool failed;
};

static inline struct drbd_incoming_epoch *
drbd_incoming_epoch(struct drbd_incoming *in, u32 serial)
{
	return &in->epochs[serial % DRBD_INCOMING_EPOCHS];
}

/* Wake the receiver if it waits for the progress of writes. */
static inline void drbd_incoming_wake(struct drbd_connection *conn)
{
	if (wq_has_sleeper(&conn->res->st.wait))
		wake_up_all(&conn->res->st.wait);
}

/* Wait in the receiver. Returns -ECONNRESET if the connection is lost first. */
#define drbd_incoming_wait(conn, condition)				\
({									\
	bool __lost = false;						\
									\
	wait_event_idle((conn)->res->st.wait, (condition) ||		\
			(__lost = drbd_conn_cstate(conn) < DRBD_C_CONNECTING)); \
	__lost ? -ECONNRESET : 0;					\
})

/* peer_request.c */
void drbd_volume_wait_size(struct drbd_peer_device *pd, u64 sector, u32 bytes);
void drbd_device_request_done(struct drbd_device *dev);
bool drbd_incoming_connected(struct drbd_connection *conn);
void drbd_incoming_kick(struct drbd_connection *conn);
void drbd_peer_writes_queue(struct drbd_connection *conn);
int drbd_peer_writes_start(struct drbd_connection *conn);
void drbd_peer_writes_submit(struct list_head *ready);
void drbd_peer_req_finish(struct drbd_peer_req *req, bool connected);
void drbd_peer_req_free(struct drbd_peer_req *req);
int drbd_check_packet_range(struct drbd_peer_device *pd,
			    const struct drbd_packet *p, u64 sector, u32 bytes);
int drbd_peer_pool_init(void);
void drbd_peer_pool_exit(void);
int drbd_incoming_init(struct drbd_connection *conn);
void drbd_incoming_destroy(struct drbd_connection *conn);
void drbd_incoming_up(struct drbd_connection *conn);
void drbd_incoming_down(struct drbd_connection *conn);
int drbd_peer_write_packet(struct drbd_connection *conn,
			   struct drbd_peer_device *pd, struct drbd_packet *p);
u32 drbd_next_seq(struct drbd_peer_device *pd);
void drbd_seq_update(struct drbd_peer_device *pd, u32 seq);
void drbd_seq_seen(struct drbd_connection *conn, int volume, u32 seq);

/* remote_read.c */
int drbd_peer_read_init(void);
void drbd_peer_read_exit(void);
int drbd_got_data_request(struct drbd_connection *conn,
			  struct drbd_peer_device *pd,
			  const struct drbd_packet *p);

/* epoch.c */
void drbd_incoming_work(struct work_struct *work);
void drbd_incoming_commit(struct drbd_connection *conn);
int drbd_incoming_settle(struct drbd_connection *conn);
int drbd_incoming_order_packet(struct drbd_connection *conn, u32 number);
int drbd_incoming_confirm(struct drbd_connection *conn);
void drbd_incoming_drain(struct drbd_connection *conn);
int drbd_got_barrier(struct drbd_connection *conn, u32 nr);
void drbd_acks_add(struct drbd_peer_req *req, u32 number);
void drbd_acks_send(struct drbd_connection *conn);
int drbd_send_neg_ack(struct drbd_peer_device *pd, u32 number, u64 sector,
		      u64 id, u32 bytes);
int drbd_out_of_sync_pool_init(void);
void drbd_out_of_sync_pool_exit(void);
struct drbd_out_of_sync_job *drbd_out_of_sync_alloc(gfp_t gfp);
void drbd_out_of_sync_queue(struct drbd_out_of_sync_job *oos,
			    struct drbd_peer_device *pd, u64 sector, u32 bytes);
int drbd_got_peer_ack(struct drbd_connection *conn, u32 number, int volume,
		      const union drbd_wire_body *body);
void drbd_peer_writes_set_oos(struct drbd_resource *res, int node, int volume);
void drbd_peer_writes_replaced(struct drbd_device *dev, u64 sector, u32 bytes);
void drbd_write_order_update(struct drbd_resource *res);

#endif
