/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Interface of the resync layer
 */
#ifndef DRBD_RESYNC_H
#define DRBD_RESYNC_H

#include <linux/workqueue.h>

#include "../io/io.h"
#include "../net/net.h"
#include "../proto/packets.h"
#include "../state/change_rules.h"
#include "../state/connection.h"
#include "resync_rules.h"

struct drbd_peer_device_state;
struct drbd_uuid_env;

/*
 * Resync of a volume with a peer
 *
 * The steps of a resync that may sleep and concern no single request run in a
 * per-peer-device work item, "the resync work". It is only queued while the
 * connection is up.
 */

/* Pending tasks of the resync work, in &drbd_resync.todo */
#define DRBD_RESYNC_SEND_BITMAP	 BIT(0)	/* source: send the bitmap */
#define DRBD_RESYNC_REPLY_BITMAP BIT(1)	/* target: send the bitmap, start */
#define DRBD_RESYNC_FULL_TARGET	 BIT(2)	/* set bits for all peers, start */
#define DRBD_RESYNC_FULL_SOURCE	 BIT(3)	/* set bits for the peer, start */
#define DRBD_RESYNC_START	 BIT(4)	/* start as start_target says */
#define DRBD_RESYNC_VERIFIED	 BIT(5)	/* report the verify result */
#define DRBD_RESYNC_COMPARE	 BIT(6)	/* see drbd_state_compared_peers() */
#define DRBD_RESYNC_OBSOLETE	 BIT(7)	/* see drbd_uuid_obsolete() */
#define DRBD_RESYNC_SEND_UUIDS	 BIT(8)	/* on behalf of the receiver */

/* resync.c */
int drbd_resync_module_init(void);
void drbd_resync_module_exit(void);
void drbd_resync_init(struct drbd_peer_device *pd);
void drbd_resync_exit(struct drbd_peer_device *pd);
void drbd_resync_down(struct drbd_connection *conn);
void drbd_resync_effect(struct drbd_states *st, const struct drbd_effect *e);
void drbd_resync_effect_deferred(struct drbd_peer_device *pd,
				 const struct drbd_effect *e);
void drbd_resync_state_sent(struct drbd_peer_device *pd, enum drbd_repl repl);
void drbd_prepare_got_stable(struct drbd_peer_device *pd);
void drbd_resync_compare_again(struct drbd_device *dev, u64 nodes);
void drbd_resync_both_up_to_date(struct drbd_device *dev, int node, bool anew);
void drbd_resync_identify_target(struct drbd_peer_device *pd);
bool drbd_resync_negotiate_replication(struct drbd_peer_device *pd);
void drbd_resync_progress(struct drbd_peer_device *pd, u64 left);
void drbd_resync_kick(struct drbd_peer_device *pd, unsigned int ms);
void drbd_resync_queue_task(struct drbd_peer_device *pd, u32 todo);
u64 drbd_resync_now_ms(void);
enum drbd_repl drbd_resync_repl(struct drbd_peer_device *pd);
u64 drbd_resync_bits_left(struct drbd_peer_device *pd);
bool drbd_resync_write_bitmap(struct drbd_device *dev);
void drbd_resync_fill_stats(struct drbd_peer_device *pd,
			    struct drbd_peer_device_state *to);
int drbd_got_enable_replication(struct drbd_connection *conn,
				struct drbd_peer_device *pd,
				struct drbd_packet *p);
int drbd_resync_control(struct drbd_connection *conn, u32 number, int volume,
			const union drbd_wire_body *body);

/* start.c */
void drbd_wait_uuid_compare(struct drbd_peer_device *pd);
void drbd_bitmap_send(struct drbd_peer_device *pd);
void drbd_resync_refuse_older_source(struct drbd_change *chg, int volume,
				     int node);
bool drbd_resync_reconnect_if_refused(struct drbd_peer_device *pd,
				      enum drbd_rv rv);
bool drbd_bitmap_give_up(struct drbd_peer_device *pd);
bool drbd_resync_request_yield(struct drbd_peer_device *pd);
int drbd_receive_bitmap(struct drbd_connection *conn,
			struct drbd_peer_device *pd, struct drbd_packet *p);
void drbd_resync_fill_bitmap(struct drbd_device *dev, int node);
void drbd_resync_set_all_bits(struct drbd_peer_device *pd, bool target);
void drbd_resync_stop_being_source(struct drbd_peer_device *pd);
void drbd_resync_helper_work(struct work_struct *work);
void drbd_resync_begin(struct drbd_peer_device *pd);
int drbd_resync_early_write(struct drbd_peer_device *pd, u32 dp_flags);
void drbd_resync_start_target(struct drbd_peer_device *pd);
bool drbd_resync_uuid_is_late(struct drbd_peer_device *pd);
bool drbd_resync_check_grow_source(struct drbd_peer_device *pd);
void drbd_resync_start_direct(struct drbd_peer_device *pd, bool target,
			      unsigned int ms);
bool drbd_has_replaced(const struct drbd_peer_device *new,
		       const struct drbd_peer_device *old);
void drbd_abort_weak_resyncs(struct drbd_device *dev, u64 weak);
int drbd_resync_after_begin(struct drbd_device *dev, s32 after);
void drbd_resync_after_end(void);
void drbd_resync_after_update(bool pause);
bool drbd_resync_admitted(struct drbd_device *dev);

/* finish.c */
bool drbd_any_peer_in(struct drbd_device *dev, enum drbd_repl repl);
bool drbd_verify_finish(struct drbd_peer_device *pd);
void drbd_resync_finish_target(struct drbd_peer_device *pd);
bool drbd_source_has_last_writes(struct drbd_peer_device *pd);
bool drbd_source_is_older(struct drbd_peer_device *pd);
int drbd_resync_finish_source(struct drbd_peer_device *pd);
bool drbd_resync_peer_reports_end(struct drbd_peer_device *pd, u8 before,
				  const struct drbd_wire_state *state,
				  int *err);
void drbd_flush_effect(struct drbd_resource *res, const struct drbd_effect *e);
bool drbd_flush_peer_reached(struct drbd_peer_device *pd,
			     const struct drbd_uuid_env *env,
			     unsigned long primaries);
void drbd_flush_note_peer_disk(struct drbd_peer_device *pd, enum drbd_disk disk);
void drbd_flush_source_lost_primary(struct drbd_peer_device *pd, int primary);
void drbd_flush_send(struct drbd_resource *res);
void drbd_flush_send_round(struct drbd_device *dev);
int drbd_got_flush_packet(struct drbd_connection *conn,
			  struct drbd_peer_device *pd, struct drbd_packet *p);
void drbd_flush_down(struct drbd_connection *conn);

/* in_sync.c */
void drbd_resync_forward_out_of_sync(struct drbd_peer_device *pd, u64 sector,
				     u32 bytes);
void drbd_in_sync_work(struct work_struct *work);
void drbd_in_sync_report(struct drbd_device *dev, int node,
			 const struct drbd_in_sync_range *range);
int drbd_got_peers_in_sync(struct drbd_connection *conn, int volume,
			   const struct drbd_wire_in_sync *body);

/* resync_84.c */
void drbd_sync_uuid_create(struct drbd_peer_device *pd);
void drbd_sync_uuid_queue(struct drbd_peer_device *pd);
int drbd_sync_uuid_send(struct drbd_connection *conn, int volume);
void drbd_sync_uuid_await(struct drbd_peer_device *pd);
int drbd_got_sync_uuid(struct drbd_connection *conn,
		       struct drbd_peer_device *pd, struct drbd_packet *p);
int drbd_resync_reported_84(struct drbd_peer_device *pd);
void drbd_resync_poll_84(struct drbd_peer_device *pd);

/**
 * struct drbd_rs - a resync or verify request
 * @r: request state; resync only
 * @pd: peer device; pinned while it has requests
 * @entry: entry in a list of &struct drbd_resync
 * @parked: entry in &drbd_resync.delayed while throttled, or empty
 *   (or in &drbd_resource.parked while waiting for a dagtag)
 * @parked_until: when to give up waiting for the dagtag, in jiffies
 * @starved: entry in &drbd_resync.starved while waiting for max-buffers
 *   (or in another list of &drbd_resync while waiting to be written)
 * @pages: its share of &drbd_resync.pages
 * @unwritten: its share of &drbd_resync.unwritten
 * @iv: its interval, which also holds the sectors and the block_id
 * @job: sends a packet
 * @work: runs @run in process context
 * @run: see drbd_rs_work()
 * @read_done: see drbd_rs_read()
 * @bio: payload, or NULL
 * @reply: target: the received payload, while @bio has the old data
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
 * @pins: references to the memory alone: one for all of @refs together, and
 *   one while @work runs
 * @in_flight: our own request, counted in &drbd_resync.in_flight
 * @pending: counted in &drbd_resync.pending
 * @finished: done, but stays on its list until earlier requests finish
 * @compares: verify: this node is VerifyS, and compares the digests
 * @failed: the read of drbd_rs_read() failed
 * @stale: verify: its result does not count for the current run
 * @lost_primary: target: @dagtag_node is a Primary that this node has lost
 *
 * Protected by the state lock.
 */
struct drbd_rs {
	struct drbd_rs_request r;
	struct drbd_peer_device *pd;
	struct list_head entry;
	struct list_head parked;
	unsigned long parked_until;
	struct list_head starved;
	u32 pages;
	u32 unwritten;
	struct drbd_interval iv;
	struct drbd_send_work job;
	struct work_struct work;
	void (*run)(struct drbd_rs *rs);
	void (*read_done)(struct drbd_rs *rs);
	struct bio *bio;
	struct bio *reply;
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
	refcount_t pins;
	bool in_flight;
	bool pending;
	bool finished;
	bool compares;
	bool failed;
	bool stale;
	bool lost_primary;
};

/* resync_io.c */
int drbd_rs_pool_init(void);
void drbd_rs_pool_exit(void);
struct drbd_rs *drbd_rs_alloc(void);
struct drbd_rs *drbd_rs_alloc_or_cancel(struct drbd_peer_device *pd,
					const struct drbd_wire_block *b);
void drbd_rs_free_unused(struct drbd_rs *rs);
void drbd_rs_add(struct drbd_rs *rs, struct drbd_peer_device *pd,
		 enum drbd_interval_kind kind, u64 sector, u32 bytes, u64 id);
void drbd_rs_set_pending(struct drbd_rs *rs, bool pending);
void drbd_rs_timeout_check(struct drbd_peer_device *pd);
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
			void (*run)(struct drbd_connection *conn,
				    struct drbd_send_work *job, bool cancel));
int drbd_rs_unexpected_reply(struct drbd_peer_device *pd, const char *packet,
			     u64 sector);
u64 drbd_rs_count_oos_bits(struct drbd_rs *rs);
void drbd_rs_read(struct drbd_rs *rs, void (*done)(struct drbd_rs *rs));
void drbd_rs_try_read(struct drbd_rs *rs, void (*done)(struct drbd_rs *rs));
bool drbd_rs_submit(struct drbd_rs *rs, blk_opf_t opf, bio_end_io_t *done);
bool drbd_rs_throttled(struct drbd_peer_device *pd);
bool drbd_rs_check_throttle(struct drbd_peer_device *pd);
bool drbd_rs_extent_in_al(struct drbd_rs *rs);
bool drbd_rs_writes_at_rest(struct drbd_rs *rs);
struct drbd_wire_block drbd_rs_wire_block(const struct drbd_rs *rs);
void drbd_rs_want_dagtag(struct drbd_rs *rs, const struct drbd_wire_block *b);
void drbd_rs_disk_error(struct drbd_device *dev);
u64 drbd_lost_primaries(struct drbd_resource *res);
u64 drbd_rs_writers(struct drbd_rs *rs);
void drbd_rs_take_dagtag(struct drbd_rs *rs);
bool drbd_rs_dagtag_waits(const struct drbd_rs *rs);

/* target.c */
void drbd_resync_target_tick(struct drbd_peer_device *pd);
u8 drbd_peer_bm_shift(const struct drbd_peer_device *pd);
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
bool drbd_bio_all_zero(struct bio *bio);
void drbd_rs_release_delayed(struct drbd_peer_device *pd);
int drbd_source_event(struct drbd_rs *rs, enum drbd_rs_event event);
int drbd_rs_got_request(struct drbd_connection *conn,
			struct drbd_peer_device *pd, struct drbd_packet *p);
int drbd_rs_got_ack(struct drbd_peer_device *pd, enum drbd_rs_event event,
		    const struct drbd_wire_block *b);
void drbd_resync_dagtag(struct drbd_resource *res, int node);
void drbd_rs_park(struct drbd_rs *rs);
void drbd_rs_expire_parked(struct drbd_peer_device *pd);
void drbd_rs_unpark(struct drbd_resource *res, int node, bool lost);

/* verify.c */
void drbd_ov_begin(struct drbd_peer_device *pd, bool source, u64 start);
bool drbd_ov_can_abort(struct drbd_peer_device *pd);
void drbd_ov_end(struct drbd_peer_device *pd);
void drbd_ov_lost(struct drbd_peer_device *pd);
void drbd_ov_work(struct drbd_peer_device *pd, bool due);
void drbd_ov_done(struct drbd_peer_device *pd);
void drbd_ov_bitmap_received(struct drbd_peer_device *pd);
u32 drbd_ov_repair_skips(struct drbd_peer_device *pd);
void drbd_ov_fill_stats(struct drbd_peer_device *pd,
			struct drbd_peer_device_state *to);
void drbd_ov_dagtag_reached(struct drbd_rs *rs, bool lost);
int drbd_ov_got_request(struct drbd_connection *conn,
			struct drbd_peer_device *pd, struct drbd_packet *p);
int drbd_ov_got_digest(struct drbd_connection *conn,
		       struct drbd_peer_device *pd, struct drbd_packet *p);
int drbd_ov_result(struct drbd_peer_device *pd,
		   const struct drbd_wire_block *b);
bool drbd_ov_cancelled(struct drbd_peer_device *pd,
		       const struct drbd_wire_block *b);
void drbd_recheck_restart(struct drbd_peer_device *pd);
void drbd_recheck_continue(struct drbd_peer_device *pd);
bool drbd_recheck_allowed(struct drbd_peer_device *pd);
void drbd_report_bits_cleared(struct drbd_peer_device *pd);
bool drbd_probe_source(struct drbd_peer_device *pd);
void drbd_recheck_work(struct drbd_peer_device *pd);
void drbd_recheck_end_request(struct drbd_peer_device *pd);
int drbd_recheck_got_data(struct drbd_peer_device *pd, struct drbd_packet *p);
bool drbd_recheck_refused(struct drbd_peer_device *pd,
			  const struct drbd_wire_block *b);

#endif
