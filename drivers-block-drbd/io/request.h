/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Application requests
 *
 * Requests are protected by the state lock. Bios are not completed under it:
 * after calling a function that may end a request, drop the lock with
 * drbd_req_unlock().
 */
#ifndef DRBD_REQUEST_H
#define DRBD_REQUEST_H

#include "../meta/actlog.h"
#include "../proto/packets.h"
#include "../state/connection.h"
#include "interval.h"
#include "request_rules.h"

struct drbd_packet;

/**
 * struct drbd_req - an application request
 * @r: request state, local and per peer
 * @dev: the device
 * @master: the application's bio; NULL once completed
 * @local: bio for the backing device, holding a disk reference; or NULL
 * @bvecs: private bvecs of @local, which may outlive @master if the request is
 *   aborted; NULL if there is no data or the allocation failed
 * @segments: number of entries in @bvecs
 * @inline_bvecs: storage for @bvecs if they are few
 * @at_disk: time of local submission, in jiffies
 * @op: operation and flags of @master
 * @sector: start sector
 * @iv: its interval; reads and empty flushes are not inserted in the tree.
 *   @iv.id is the block_id on the wire.
 * @ex: its activity log extents
 * @hash: entry in &drbd_resource.requests
 * @log: entry in the transfer log, or empty
 * @writes: entry in &drbd_resource.writes, or empty
 * @entry: entry in a device queue or in &drbd_resource.peer_acks
 * @counted: counted in &drbd_device.in_flight
 * @held: we hold references to the pages in @bvecs
 * @bounced: @local uses bounce pages, and its completion has not started
 * @dagtag: position in the write stream, for writes with data
 * @epoch: epoch number
 * @begun: time of admission, in jiffies
 * @sent: time it was last sent to any peer, in jiffies
 * @ack: peer ack to send before freeing
 */
struct drbd_req {
	struct drbd_request r;
	struct drbd_device *dev;
	struct bio *master;
	struct bio *local;
	struct bio_vec *bvecs;
	unsigned int segments;
	struct bio_vec inline_bvecs[4];
	u64 at_disk;
	blk_opf_t op;
	u64 sector;
	struct drbd_interval iv;
	struct drbd_al_ref ex;
	struct hlist_node hash;
	struct list_head log;
	struct list_head writes;
	struct list_head entry;
	bool counted;
	bool held;
	bool bounced;
	u64 dagtag;
	u32 epoch;
	u64 begun;
	u64 sent;
	struct drbd_peer_ack ack;
};

/**
 * struct drbd_io_ops - events of the I/O path that concern a resync
 * @dagtag_advanced: the write stream from @node has advanced, and resync
 *   requests are parked
 * @overwritten: the peer sent P_OUT_OF_SYNC for this range; takes the lock
 * @compare_uuids: a peer ack shows that the peer has missed a write
 * @start_resync: start a resync without a bitmap exchange, to leave Ahead mode
 * @send_sync_uuid: the sender has reached the position of P_SYNC_UUID; sleeps
 *
 * Set by resync/ at module load. Called under the state lock unless noted.
 */
struct drbd_io_ops {
	void (*dagtag_advanced)(struct drbd_resource *res, int node);
	void (*overwritten)(struct drbd_peer_device *pd, u64 sector, u32 bytes);
	void (*compare_uuids)(struct drbd_peer_device *pd);
	void (*start_resync)(struct drbd_peer_device *pd, bool target,
			     unsigned int ms);
	int (*send_sync_uuid)(struct drbd_connection *conn, int volume);
};

extern const struct drbd_io_ops *drbd_io_ops;

/* First protocol version with P_FLUSH_REQUESTS */
#define DRBD_PROTO_FLUSH	123

/* The state of @pd, or NULL if it has been removed. Needs the state lock. */
static inline struct drbd_state_pd *drbd_pd_state(struct drbd_peer_device *pd)
{
	return drbd_states_pd(&pd->dev->res->st, pd->conn->node_id,
			      pd->dev->volume);
}

static inline enum drbd_repl drbd_pd_repl(struct drbd_peer_device *pd)
{
	const struct drbd_state_pd *sp = drbd_pd_state(pd);

	return sp ? sp->old.repl : DRBD_R_OFF;
}

/* Takes no reference; the caller holds the state lock. */
static inline struct drbd_peer_device *drbd_device_peer(struct drbd_device *dev,
							int node)
{
	struct drbd_connection *conn = xa_load(&dev->res->connections, node);

	return conn ? xa_load(&conn->peer_devices, dev->volume) : NULL;
}

/* submit.c */
int drbd_submit_init(void);
void drbd_submit_exit(void);
void drbd_submit_kick(struct drbd_device *dev);
void drbd_req_retry_later(struct drbd_device *dev, struct bio *bio);
void drbd_req_refused_work(struct work_struct *work);
void drbd_submit_drop_disk_refs(struct drbd_device *dev);
void drbd_release_flushes(struct drbd_resource *res);
void drbd_submit_bio(struct bio *bio);
void drbd_request_work(struct work_struct *work);
void drbd_req_unblock_work(struct work_struct *work);
void drbd_req_discard_work(struct work_struct *work);

/* request.c */
struct drbd_req *drbd_log_next(struct drbd_req *req);
struct drbd_req *drbd_log_next_write(struct drbd_req *req);
struct drbd_req *drbd_log_oldest_unconfirmed(struct drbd_connection *conn,
					     bool protocol_c);
void drbd_log_append(struct drbd_req *req);
struct drbd_req *drbd_req_find(struct drbd_device *dev, u64 sector, u64 id);
void drbd_req_mark_in_flight(struct drbd_peer_device *pd);
bool drbd_req_can_replay(struct drbd_device *dev, int node);
bool drbd_req_acked_unstable(struct drbd_device *dev, int node);
bool drbd_req_missed_by_peer(struct drbd_device *dev, int node);
bool drbd_req_unfinished(struct drbd_device *dev);
int drbd_request_pool_init(void);
void drbd_request_pool_exit(void);
struct drbd_req *drbd_req_alloc(gfp_t gfp);
void drbd_req_free(struct drbd_req *req);
struct drbd_state_dev *drbd_req_state(struct drbd_device *dev);
const struct drbd_io_state *drbd_io_state(struct drbd_device *dev);
bool drbd_req_suspended(struct drbd_device *dev);
enum drbd_disk drbd_req_disk(struct drbd_device *dev);
void drbd_req_kick_waiting(struct drbd_device *dev);
void drbd_req_dec_in_flight(struct drbd_req *req);
void drbd_req_end_master(struct drbd_req *req, blk_status_t status);
void drbd_req_collect_local(struct drbd_req *req);
void drbd_req_hold_pages(struct drbd_req *req, bool hold);
void drbd_req_abort(struct drbd_device *dev);
void drbd_req_event(struct drbd_req *req, enum drbd_request_event event,
		    int node, bool hold);
void drbd_req_walk(struct drbd_resource *res, enum drbd_request_event event,
		   int node);
void drbd_req_unlock(struct drbd_resource *res, unsigned long irq);
void drbd_req_finish_work(struct work_struct *work);
bool drbd_req_awaits_uuid_ack(struct drbd_device *dev, u32 epoch);
void drbd_req_state_changed(struct drbd_resource *res);
void drbd_req_confirm_generation(struct drbd_device *dev);

/* reply.c */
bool drbd_waits_for_other_peer(struct drbd_connection *conn);
void drbd_disk_timeout_start(struct drbd_device *dev);
void drbd_timeout_work(struct work_struct *work);
void drbd_send_peer_ack(struct drbd_resource *res);
void drbd_peer_ack_kick_early(struct drbd_resource *res);
void drbd_peer_ack_lost(struct drbd_resource *res, int node);
void drbd_delay_peer_ack(struct drbd_resource *res);
void drbd_peer_ack_work(struct work_struct *work);
bool drbd_barrier_ack_pending(struct drbd_device *dev);
void drbd_wait_barrier_acks(struct drbd_device *dev);
int drbd_got_data_reply(struct drbd_connection *conn,
			struct drbd_peer_device *pd, struct drbd_packet *p);
bool drbd_req_batch_ack(struct drbd_connection *conn, u32 number, int volume,
			const struct drbd_wire_block *w);
void drbd_req_apply_acks(struct drbd_connection *conn);
int drbd_request_control(struct drbd_connection *conn, u32 number, int volume,
			 const union drbd_wire_body *body);

/* flush.c */
void drbd_flush_answer_rounds(struct drbd_resource *res);
void drbd_flush_state_changed(struct drbd_resource *res);
int drbd_got_flush_forward(struct drbd_connection *conn,
			   const struct drbd_wire_flush *flush);
void drbd_flush_got_request(struct drbd_connection *conn, u64 sequence);

#endif
