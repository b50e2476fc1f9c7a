/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Application requests
 *
 * Requests are protected by the state lock. Bios are not completed under it:
 * after calling a function that may end a request, drop the lock and call
 * drbd_req_finish().
 */
#ifndef DRBD_ENGINE_REQUEST_H
#define DRBD_ENGINE_REQUEST_H

#include "../core/request.h"
#include "connection.h"
#include "extents.h"
#include "interval.h"

struct drbd_packet;

/**
 * struct drbd_req - an application request
 * @r: request state, local and per peer
 * @dev: the device
 * @master: the application's bio; NULL once completed
 * @local: bio for the backing device, holding a disk reference; or NULL
 * @table: private bvecs of @local, which may outlive @master if the request is
 *   aborted; NULL if there is no data or the allocation failed
 * @segments: number of entries in @table
 * @few: inline storage for a small @table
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
 * @held: we hold references to the pages in @table
 * @bounced: @local reads into bounce pages, and the copy to @master has not
 *   started
 * @dagtag: position in the write stream, for writes with data
 * @epoch: epoch number
 * @begun: time of admission, in jiffies
 * @sent: time it was last sent to any peer, in jiffies
 * @ack: peer ack to send before freeing: dagtag, nodes that have the write,
 *   nodes it was sent to
 */
struct drbd_req {
	struct drbd_request r;
	struct drbd_device *dev;
	struct bio *master;
	struct bio *local;
	struct bio_vec *table;
	unsigned int segments;
	struct bio_vec few[4];
	u64 at_disk;
	blk_opf_t op;
	u64 sector;
	struct drbd_interval iv;
	struct drbd_extents ex;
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
	struct {
		u64 dagtag;
		u64 nodes;
		u64 sent;
	} ack;
};

/* submit.c */
int drbd_submit_init(void);
void drbd_submit_exit(void);
void drbd_submit_kick(struct drbd_device *dev);
void drbd_submit_spare_disk(struct drbd_device *dev);
void drbd_release_flushes(struct drbd_resource *res);
void drbd_submit_bio(struct bio *bio);
void drbd_request_work(struct work_struct *work);
void drbd_batch_work(struct work_struct *work);

/* transfer_log.c */
struct drbd_req *drbd_log_write_behind(struct drbd_req *req);
struct drbd_req *drbd_log_next(struct drbd_req *req);
void drbd_log_append(struct drbd_req *req);
void drbd_log_remove(struct drbd_req *req);
struct drbd_req *drbd_req_find(struct drbd_device *dev, u64 sector, u64 id);
void drbd_req_mark_in_flight(struct drbd_peer_device *pd);
bool drbd_req_can_replay(struct drbd_device *dev, int node);
bool drbd_req_missed(struct drbd_device *dev, int node);
bool drbd_req_unfinished(struct drbd_device *dev);

/* request.c */
int drbd_request_pool_init(void);
void drbd_request_pool_exit(void);
struct drbd_req *drbd_req_alloc(void);
void drbd_req_free(struct drbd_req *req);
struct drbd_state_dev *drbd_req_state(struct drbd_device *dev);
bool drbd_req_error_io(struct drbd_device *dev);
bool drbd_req_suspended(struct drbd_device *dev);
enum drbd_disk drbd_req_disk(struct drbd_device *dev);
void drbd_req_let_in(struct drbd_device *dev);
void drbd_req_uncount(struct drbd_req *req);
void drbd_req_end_master(struct drbd_req *req, blk_status_t status);
void drbd_req_read_begin(struct drbd_req *req);
struct bio *drbd_req_read_end(struct drbd_req *req);
void drbd_req_hold_pages(struct drbd_req *req, bool hold);
void drbd_req_abort(struct drbd_device *dev);
void drbd_req_event(struct drbd_req *req, enum drbd_request_event event, int node, bool hold);
void drbd_req_forget(struct drbd_connection *conn);
void drbd_req_walk(struct drbd_resource *res, enum drbd_request_event event, int node);
void drbd_req_finish(struct drbd_resource *res);
void drbd_req_finish_work(struct work_struct *work);
bool drbd_req_held(struct drbd_device *dev, u32 epoch);
void drbd_req_published(struct drbd_resource *res);
void drbd_req_confirm(struct drbd_device *dev);

/* timeouts.c */
bool drbd_waits_for_other_peer(struct drbd_connection *conn);
void drbd_disk_timeout_start(struct drbd_device *dev);
void drbd_timeout_work(struct work_struct *work);

/* peer_ack.c */
void drbd_send_peer_ack(struct drbd_resource *res);
void drbd_peer_ack_held(struct drbd_resource *res);
void drbd_peer_ack_lost(struct drbd_resource *res, int node);
void drbd_delay_peer_ack(struct drbd_resource *res);
void drbd_peer_ack_work(struct work_struct *work);

/* answers.c */
bool drbd_barrier_ack_pending(struct drbd_device *dev);
void drbd_wait_barrier_acks(struct drbd_device *dev);
int drbd_request_packet(struct drbd_connection *conn, struct drbd_peer_device *pd,
			struct drbd_packet *p);
int drbd_request_control(struct drbd_connection *conn, u32 number, int volume,
			 const union drbd_wire_body *body);

#endif
