/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Resync of a volume with a peer
 *
 * Everything that may sleep runs in a per-peer-device work item, "the resync
 * work": sending the bitmap, starting, and, as target, requesting blocks and
 * finishing. The target requests a batch of blocks in each controller interval,
 * called a turn. The work is only queued while the connection is up.
 */
#ifndef DRBD_ENGINE_RESYNC_H
#define DRBD_ENGINE_RESYNC_H

#include <linux/workqueue.h>

#include "../core/bitmap_xfer.h"
#include "../core/peers_in_sync.h"
#include "../core/progress.h"
#include "../core/resync_ctrl.h"
#include "../core/resync_finish.h"
#include "../core/resync_request.h"
#include "../core/state_effects.h"
#include "../core/wire_packets.h"
#include "sender.h"
#include "verify.h"

struct drbd_connection;
struct drbd_device;
struct drbd_packet;
struct drbd_peer_device;
struct drbd_peer_device_state;
struct drbd_resource;
struct drbd_states;

/* Pending tasks of the resync work, in &drbd_resync.todo */
#define DRBD_RESYNC_SEND_BITMAP	BIT(0)	/* source: send the bitmap */
#define DRBD_RESYNC_ANSWER	BIT(1)	/* target: write, send, start */
#define DRBD_RESYNC_FULL_TARGET	BIT(2)	/* fill all slots, start */
#define DRBD_RESYNC_FULL_SOURCE	BIT(3)	/* fill peer's slot, start */
#define DRBD_RESYNC_START	BIT(4)	/* start as start_target says */
#define DRBD_RESYNC_VERIFIED	BIT(5)	/* report the verify result */
#define DRBD_RESYNC_COMPARE	BIT(6)	/* see drbd_state_compared() */
#define DRBD_RESYNC_OBSOLETE	BIT(7)	/* clear an obsolete slot */

/**
 * struct drbd_resync - resync state of a peer device
 * @work: the resync work
 * @due: when @work will run if queued, in jiffies
 * @gone: the peer device is being deleted
 * @todo: DRBD_RESYNC_*
 * @announced: replication state after the last change whose packets have all
 *   been sent
 * @bitmap_sent: target: we sent our bitmap and are still WFBitMapT; protected
 *   by &drbd_peer_device.state_mutex
 * @state_withheld: a P_STATE was held back because of @bitmap_sent; same lock
 * @start_target: start as target rather than as source
 * @start_direct: start without a bitmap exchange, once earlier I/O has drained
 * @start_due: earliest time for @start_direct, in jiffies
 * @helper_done: the before-resync helper has run for this start
 * @sync_uuid_due: P_SYNC_UUID has to be sent to an 8.4 target
 * @sync_uuid_dagtag: the position in the stream of writes to send it at
 * @targets: our requests as target, in order; finished ones stay until those
 *   before them are finished
 * @sources: the peer's requests
 * @delayed: the peer's requests, delayed in favor of application I/O
 * @delayed_due: when @delayed is next processed, in jiffies
 * @starved: requests that wait to be read until @pages is below max-buffers
 * @pages: pages held by requests that are being read, compared or sent
 * @unwritten: target: pages received but not yet written
 * @backlogged: target: a turn was skipped because of @unwritten
 * @requests: number of all requests, including those on no list
 * @outstanding: number of unfinished @targets
 * @pending: number of requests that wait for a reply or ack from the peer
 * @in_flight: sectors requested (target) or sent (source), and not yet answered
 * @answered: sectors answered since the last turn
 * @turn: time of the last turn, in nanoseconds
 * @turn_jiffies: time of the last turn, in jiffies
 * @turn_due: time of the next turn, in jiffies
 * @sync_rate: rate chosen by the controller, in KiB/s
 * @plan: controller state; owned by @work
 * @scan: the target's position in the bitmap; owned by @work
 * @pass: the target's passes over the bitmap; owned by @work
 * @restart: restart the scan at the first bit
 * @walk: ranges reported in P_PEERS_IN_SYNC so far
 * @progress: progress statistics
 * @news: a progress event for user space is due
 * @same: blocks found equal by checksum
 * @held: target: number of requests held back for merging into one discard
 * @held_since: when the first was held or the last discard started, in jiffies
 * @no_more: target: no further request will follow soon
 * @granularity: discard granularity of our disk, in bytes
 * @stop: request nothing more until the state changes
 * @unsuccessful: a request was canceled or could not be allocated
 * @csums: target: this is a checksum-based resync
 * @unstable: target: the source does not get all writes of a Primary
 * @crashed_source: target: the source is a crashed Primary
 * @remember: source: the target reported the end before we had started
 * @was_source: we were the source of the last resync on this connection, and
 *   have not been a target since
 * @again: replication state that starts another resync after this one, or 0
 * @start_uuid: our current UUID at the start
 * @written: time of the last bitmap writeout, in jiffies
 * @rx: state of receiving the peer's bitmap; owned by the receiver
 * @rx_open: part of the peer's bitmap has been received
 * @rx_done: target: all of it has been received, and the resync has not started
 * @verify: online verify state
 *
 * Protected by the state lock unless noted otherwise.
 */
struct drbd_resync {
	struct delayed_work work;
	unsigned long due;
	bool gone;
	u32 todo;
	enum drbd_repl announced;
	bool bitmap_sent;
	bool state_withheld;
	bool start_target;
	bool start_direct;
	unsigned long start_due;
	bool helper_done;
	bool sync_uuid_due;
	u64 sync_uuid_dagtag;
	struct list_head targets;
	struct list_head sources;
	struct list_head delayed;
	unsigned long delayed_due;
	struct list_head starved;
	u32 pages;
	u32 unwritten;
	bool backlogged;
	unsigned int requests;
	unsigned int outstanding;
	unsigned int pending;
	u32 in_flight;
	u32 answered;
	u64 turn;
	unsigned long turn_jiffies;
	unsigned long turn_due;
	u32 sync_rate;
	struct drbd_resync_plan plan;
	struct drbd_resync_scan scan;
	struct drbd_resync_pass pass;
	bool restart;
	struct drbd_in_sync_walk walk;
	struct drbd_progress progress;
	bool news;
	u64 same;
	u32 held;
	unsigned long held_since;
	bool no_more;
	u32 granularity;
	bool stop;
	bool unsuccessful;
	bool csums;
	bool unstable;
	bool crashed_source;
	bool remember;
	bool was_source;
	enum drbd_repl again;
	u64 start_uuid;
	unsigned long written;
	struct drbd_bm_xfer rx;
	bool rx_open;
	bool rx_done;
	struct drbd_online_verify verify;
};

/**
 * struct drbd_flush_out - pending replies to P_FLUSH_REQUESTS
 * @ack: sends P_FLUSH_REQUESTS_ACK
 * @forward: sends P_FLUSH_FORWARD
 * @ack_due: mask of Primaries for which an ack is due
 * @forward_due: mask of targets for which a forward is due
 * @ack_sequence: sequence number to send, per Primary
 * @forward_sequence: sequence number to send, per target
 * @came: drbd_flush_came() has been called for this connection
 *
 * Protected by the state lock.
 */
struct drbd_flush_out {
	struct drbd_job ack;
	struct drbd_job forward;
	u64 ack_due;
	u64 forward_due;
	u64 ack_sequence[DRBD_NODES];
	u64 forward_sequence[DRBD_NODES];
	bool came;
};

/* resync.c */
int drbd_resync_module_init(void);
void drbd_resync_module_exit(void);
void drbd_resync_init(struct drbd_peer_device *pd);
void drbd_resync_exit(struct drbd_peer_device *pd);
void drbd_resync_down(struct drbd_connection *conn);
void drbd_resync_covered(struct drbd_resource *res);
void drbd_resync_published(struct drbd_resource *res);
void drbd_resync_now(struct drbd_states *st, const struct drbd_effect *e);
void drbd_resync_later(struct drbd_peer_device *pd, const struct drbd_state *snap,
		       const struct drbd_effect *e);
void drbd_resync_device_later(struct drbd_device *dev, const struct drbd_effect *e);
void drbd_resync_announced(struct drbd_resource *res, const struct drbd_state *snap);
void drbd_resync_both_up_to_date(struct drbd_device *dev, int node);
bool drbd_resync_next(struct drbd_peer_device *pd);
void drbd_resync_progress(struct drbd_peer_device *pd, u64 left);
void drbd_resync_kick(struct drbd_peer_device *pd, unsigned int ms);
u64 drbd_resync_now_ms(void);
void drbd_resync_fill(struct drbd_peer_device *pd, struct drbd_peer_device_state *to);

int drbd_resync_packet(struct drbd_connection *conn, struct drbd_peer_device *pd,
		       struct drbd_packet *p);
int drbd_resync_control(struct drbd_connection *conn, u32 number, int volume,
			const union drbd_wire_body *body);

/* bitmap_xfer.c */
void drbd_bitmap_wait(struct drbd_peer_device *pd);
void drbd_bitmap_send(struct drbd_peer_device *pd);
int drbd_bitmap_got(struct drbd_peer_device *pd, struct drbd_packet *p);
bool drbd_bitmap_write(struct drbd_device *dev);

/* resync_start.c */
void drbd_resync_full(struct drbd_peer_device *pd, bool target);
void drbd_resync_begin(struct drbd_peer_device *pd);
void drbd_resync_start_target(struct drbd_peer_device *pd);
void drbd_resync_direct(struct drbd_peer_device *pd, bool target, unsigned int ms);

/* resync_finish.c */
bool drbd_verify_over(struct drbd_peer_device *pd);
void drbd_resync_target_over(struct drbd_peer_device *pd);
int drbd_resync_source_over(struct drbd_peer_device *pd);
bool drbd_resync_learned(struct drbd_peer_device *pd, u8 before,
			 const struct drbd_wire_state *state, int *err);

/* resync_84.c */
void drbd_sync_uuid_create(struct drbd_peer_device *pd);
void drbd_sync_uuid_queue(struct drbd_peer_device *pd);
int drbd_sync_uuid_next(struct drbd_connection *conn, u64 position);
int drbd_sync_uuid_send(struct drbd_connection *conn, int volume);
void drbd_sync_uuid_await(struct drbd_peer_device *pd);
int drbd_got_sync_uuid(struct drbd_peer_device *pd, u64 uuid);
int drbd_resync_reported_84(struct drbd_peer_device *pd);
void drbd_resync_poll_84(struct drbd_peer_device *pd);

/* resync_flush.c */
void drbd_flush_effect(struct drbd_resource *res, const struct drbd_effect *e);
void drbd_flush_send(struct drbd_resource *res);
int drbd_flush_packet_got(struct drbd_connection *conn, struct drbd_packet *p);
int drbd_flush_forward_got(struct drbd_connection *conn, const struct drbd_wire_flush *flush);
void drbd_flush_down(struct drbd_connection *conn);

/* resync_after.c */
int drbd_resync_after_begin(struct drbd_device *dev, s32 after);
void drbd_resync_after_end(void);
void drbd_resync_after(bool pause);
bool drbd_resync_admitted(struct drbd_device *dev);

/* in_sync.c */
int drbd_in_sync_init(void);
void drbd_in_sync_exit(void);
void drbd_resync_tell_targets(struct drbd_peer_device *pd, u64 sector, u32 bytes);
void drbd_in_sync_work(struct work_struct *work);
void drbd_in_sync_tell(struct drbd_device *dev, int node, const struct drbd_in_sync_range *range);
int drbd_in_sync_got(struct drbd_connection *conn, int volume,
		     const struct drbd_wire_in_sync *body);

#endif
