/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Resync and verify requests
 */
#ifndef DRBD_RESYNC_IO_H
#define DRBD_RESYNC_IO_H

#include "../io/interval.h"
#include "../net/receive.h"
#include "../proto/packets.h"
#include "../state/connection.h"
#include "resync_rules.h"

struct bio;

/**
 * struct drbd_rs - a resync or verify request
 * @r: request state; resync only
 * @pd: peer device; pinned while it has requests
 * @entry: entry in a list of &struct drbd_resync
 * @parked: entry in &drbd_resource.parked while waiting for a dagtag, or in
 *   &drbd_resync.delayed while throttled; else empty
 * @starved: entry in &drbd_resync.starved
 * @pages: its share of &drbd_resync.pages
 * @unwritten: its share of &drbd_resync.unwritten
 * @iv: its interval, which also holds the sectors and the block_id
 * @job: sends a packet
 * @work: runs @run in process context
 * @run: see drbd_rs_work()
 * @then: see drbd_rs_read()
 * @bio: payload, or NULL
 * @bytes: size
 * @number: type of the packet that @job sends
 * @dagtag: the last write that the reply must include, or 0
 * @dagtag_node: the node that made it
 * @digest: the peer's digest, or the one to send
 * @digest_size: size of @digest in bytes
 * @group: requests merged into one discard
 * @thin: an all-zero block may be answered without data
 * @zeroes: the data is all zero
 * @held: target: held back for merging into a discard
 * @equal: source: @digest matches our data
 * @result: verify: the result to send
 * @refs: references held by the list, @job, @work and the disk
 * @counted: our own request, counted in &drbd_resync.in_flight
 * @pending: counted in &drbd_resync.pending
 * @over: target, verify: finished, but an earlier request may not be
 * @own: verify: we do the comparison
 * @failed: the read of drbd_rs_read() failed
 * @stale: belongs to a verify that has ended
 *
 * Protected by the state lock.
 */
struct drbd_rs {
	struct drbd_rs_request r;
	struct drbd_peer_device *pd;
	struct list_head entry;
	struct list_head parked;
	struct list_head starved;
	u32 pages;
	u32 unwritten;
	struct drbd_interval iv;
	struct drbd_send_work job;
	struct work_struct work;
	void (*run)(struct drbd_rs *rs);
	void (*then)(struct drbd_rs *rs);
	struct bio *bio;
	u32 bytes;
	u16 number;
	u64 dagtag;
	int dagtag_node;
	u8 digest[DRBD_WIRE_MAX_DIGEST];
	u8 digest_size;
	struct list_head group;
	bool thin;
	bool zeroes;
	bool held;
	bool equal;
	u8 result;
	unsigned int refs;
	bool counted;
	bool pending;
	bool over;
	bool own;
	bool failed;
	bool stale;
};

/* resync_io.c */
int drbd_rs_pool_init(void);
void drbd_rs_pool_exit(void);
struct drbd_rs *drbd_rs_alloc(gfp_t gfp);
void drbd_rs_free_unused(struct drbd_rs *rs);
void drbd_rs_add(struct drbd_rs *rs, struct drbd_peer_device *pd,
		 enum drbd_interval_kind kind, u64 sector, u32 bytes, u64 id);
void drbd_rs_set_pending(struct drbd_rs *rs, bool pending);
void drbd_rs_put(struct drbd_rs *rs);
void drbd_rs_remove(struct drbd_rs *rs);
struct drbd_rs *drbd_rs_find(struct drbd_peer_device *pd,
			     enum drbd_interval_kind kind, u64 sector,
			     u32 bytes, u64 id);
void drbd_rs_work(struct drbd_rs *rs, void (*run)(struct drbd_rs *rs));
void drbd_rs_get_pages(struct drbd_rs *rs, void (*run)(struct drbd_rs *rs));
void drbd_rs_put_pages(struct drbd_rs *rs);
bool drbd_rs_over_limit(struct drbd_peer_device *pd);
int drbd_rs_send_block(struct drbd_rs *rs, u32 number, u32 seq);
void drbd_rs_ack(struct drbd_rs *rs, u16 number);
bool drbd_rs_queue_send(struct drbd_rs *rs,
			int (*run)(struct drbd_connection *conn,
				   struct drbd_send_work *job, bool cancel));
bool drbd_rs_request_valid(struct drbd_peer_device *pd,
			   const struct drbd_packet *p);
int drbd_rs_unexpected_reply(struct drbd_peer_device *pd, const char *packet,
			     u64 sector);
u64 drbd_rs_count_oos_bits(struct drbd_rs *rs);
void drbd_rs_read(struct drbd_rs *rs, void (*then)(struct drbd_rs *rs));
bool drbd_rs_submit(struct drbd_rs *rs, blk_opf_t opf, bio_end_io_t *done);
bool drbd_rs_throttled(struct drbd_peer_device *pd);
bool drbd_rs_check_throttle(struct drbd_peer_device *pd);
bool drbd_rs_extent_in_al(struct drbd_rs *rs);
struct drbd_wire_block drbd_rs_wire_block(const struct drbd_rs *rs);
void drbd_rs_want_dagtag(struct drbd_rs *rs, const struct drbd_wire_block *b);
void drbd_rs_disk_error(struct drbd_device *dev);
bool drbd_rs_take_dagtag(struct drbd_rs *rs);
bool drbd_rs_dagtag_waits(const struct drbd_rs *rs);

/* target.c */
void drbd_resync_target_tick(struct drbd_peer_device *pd);
u32 drbd_resync_controller_step(struct drbd_peer_device *pd);
void drbd_rs_schedule(struct drbd_peer_device *pd, unsigned int ms);
void drbd_rs_schedule_if_idle(struct drbd_peer_device *pd);
void drbd_rs_clear_in_flight(struct drbd_rs *rs);
void drbd_rs_account_reply(struct drbd_rs *rs);
int drbd_target_event(struct drbd_rs *rs, enum drbd_rs_event event);
void drbd_rs_cancel_waiting(struct drbd_peer_device *pd);
void drbd_rs_drop_finished(struct drbd_peer_device *pd);
void drbd_rs_overwritten(struct drbd_peer_device *pd, u64 sector, u32 bytes);
int drbd_rs_got_zeroes(struct drbd_connection *conn,
		       struct drbd_peer_device *pd, struct drbd_packet *p);
int drbd_rs_got_data(struct drbd_connection *conn,
		     struct drbd_peer_device *pd, struct drbd_packet *p);
int drbd_rs_got_reply(struct drbd_peer_device *pd, enum drbd_rs_event event,
		      const struct drbd_wire_block *b);
void drbd_rs_merge(struct drbd_peer_device *pd);
void drbd_rs_discard_old(struct drbd_peer_device *pd);
void drbd_rs_discard_all(struct drbd_peer_device *pd);

/* source.c */
void drbd_rs_release_delayed(struct drbd_peer_device *pd);
int drbd_source_event(struct drbd_rs *rs, enum drbd_rs_event event);
int drbd_rs_got_request(struct drbd_connection *conn,
			struct drbd_peer_device *pd, struct drbd_packet *p);
int drbd_rs_got_ack(struct drbd_peer_device *pd, enum drbd_rs_event event,
		    const struct drbd_wire_block *b);
void drbd_resync_dagtag(struct drbd_resource *res, int node);
void drbd_rs_unpark(struct drbd_resource *res, int node, bool lost);

#endif
