/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Resync of a volume with a peer
 *
 * Everything that may sleep runs in a per-peer-device work item, "the resync
 * work": sending the bitmap, starting, and, as target, requesting blocks and
 * finishing. The target requests a batch of blocks in each controller interval,
 * called a tick. The work is only queued while the connection is up.
 */
#ifndef DRBD_RESYNC_H
#define DRBD_RESYNC_H

#include <linux/workqueue.h>

#include "../proto/packets.h"
#include "../state/change_rules.h"
#include "resync_rules.h"

struct drbd_connection;
struct drbd_device;
struct drbd_packet;
struct drbd_peer_device;
struct drbd_uuid_env;
struct drbd_peer_device_state;
struct drbd_resource;
struct drbd_states;

/* Pending tasks of the resync work, in &drbd_resync.todo */
#define DRBD_RESYNC_SEND_BITMAP	 BIT(0)	/* source: send the bitmap */
#define DRBD_RESYNC_REPLY_BITMAP BIT(1)	/* target: write, send, start */
#define DRBD_RESYNC_FULL_TARGET	 BIT(2)	/* fill all slots, start */
#define DRBD_RESYNC_FULL_SOURCE	 BIT(3)	/* fill peer's slot, start */
#define DRBD_RESYNC_START	 BIT(4)	/* start as start_target says */
#define DRBD_RESYNC_VERIFIED	 BIT(5)	/* report the verify result */
#define DRBD_RESYNC_COMPARE	 BIT(6)	/* see drbd_state_compared_peers() */
#define DRBD_RESYNC_OBSOLETE	 BIT(7)	/* clear an obsolete slot */
#define DRBD_RESYNC_SEND_UUIDS	 BIT(8)	/* on behalf of the receiver */

/* resync.c */
int drbd_resync_module_init(void);
void drbd_resync_module_exit(void);
void drbd_resync_init(struct drbd_peer_device *pd);
void drbd_resync_exit(struct drbd_peer_device *pd);
void drbd_resync_down(struct drbd_connection *conn);
void drbd_resync_effect(struct drbd_states *st, const struct drbd_effect *e);
void drbd_resync_effect_deferred(struct drbd_peer_device *pd,
				 const struct drbd_state_vector *snap,
				 const struct drbd_effect *e);
void drbd_resync_change_sent(struct drbd_resource *res,
			     const struct drbd_state_vector *snap);
void drbd_prepare_got_stable(struct drbd_peer_device *pd);
void drbd_resync_both_up_to_date(struct drbd_device *dev, int node);
bool drbd_resync_negotiate_replication(struct drbd_peer_device *pd);
void drbd_resync_progress(struct drbd_peer_device *pd, u64 left);
void drbd_resync_kick(struct drbd_peer_device *pd, unsigned int ms);
void drbd_resync_queue_task(struct drbd_peer_device *pd, u32 todo);
u64 drbd_resync_now_ms(void);
enum drbd_repl drbd_resync_repl(struct drbd_peer_device *pd);
u64 drbd_resync_bits_left(struct drbd_peer_device *pd);
void drbd_resync_write_bitmap(struct drbd_device *dev);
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
bool drbd_bitmap_give_up(struct drbd_peer_device *pd);
bool drbd_resync_request_yield(struct drbd_peer_device *pd);
int drbd_receive_bitmap(struct drbd_connection *conn,
			struct drbd_peer_device *pd, struct drbd_packet *p);
void drbd_resync_set_all_bits(struct drbd_peer_device *pd, bool target);
void drbd_resync_begin(struct drbd_peer_device *pd);
void drbd_resync_start_target(struct drbd_peer_device *pd);
bool drbd_resync_check_grow_source(struct drbd_peer_device *pd);
void drbd_resync_start_direct(struct drbd_peer_device *pd, bool target,
			      unsigned int ms);
void drbd_abort_weak_resyncs(struct drbd_device *dev, u64 weak);
int drbd_resync_after_begin(struct drbd_device *dev, s32 after);
void drbd_resync_after_end(void);
void drbd_resync_after_update(bool pause);
bool drbd_resync_admitted(struct drbd_device *dev);

/* finish.c */
bool drbd_any_peer_in(struct drbd_device *dev, enum drbd_repl repl);
bool drbd_verify_finish(struct drbd_peer_device *pd);
void drbd_resync_finish_target(struct drbd_peer_device *pd);
int drbd_resync_finish_source(struct drbd_peer_device *pd);
bool drbd_resync_peer_reports_end(struct drbd_peer_device *pd, u8 before,
				  const struct drbd_wire_state *state,
				  int *err);
void drbd_flush_effect(struct drbd_resource *res, const struct drbd_effect *e);
bool drbd_flush_peer_reached(struct drbd_peer_device *pd,
			     const struct drbd_uuid_env *env,
			     unsigned long primaries);
void drbd_flush_send(struct drbd_resource *res);
int drbd_got_flush_packet(struct drbd_connection *conn,
			  struct drbd_peer_device *pd, struct drbd_packet *p);
void drbd_flush_down(struct drbd_connection *conn);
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

#endif
