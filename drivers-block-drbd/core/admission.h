/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Per-peer routing of application writes, congestion and request timeouts
 */
#ifndef DRBD_CORE_ADMISSION_H
#define DRBD_CORE_ADMISSION_H

#include "request.h"

/**
 * enum drbd_send - what to send to a peer for a write
 * @DRBD_SEND_NOTHING: nothing; the bitmap records the write
 * @DRBD_SEND_DATA: the data
 * @DRBD_SEND_OUT_OF_SYNC: only P_OUT_OF_SYNC
 */
enum drbd_send {
	DRBD_SEND_NOTHING,
	DRBD_SEND_DATA,
	DRBD_SEND_OUT_OF_SYNC,
};

/* Values of the on-congestion option */
enum drbd_on_congestion {
	DRBD_CONGESTION_BLOCK = 0,
	DRBD_CONGESTION_PULL_AHEAD = 1,
	DRBD_CONGESTION_DISCONNECT = 2,
};

/**
 * struct drbd_congestion - input of drbd_congested()
 * @policy: option on-congestion
 * @protocol: agreed protocol version
 * @sends_data: writes of this device are replicated to the peer
 * @up_to_date: the local disk is UpToDate
 * @fill: option congestion-fill, in sectors; 0 for no limit
 * @in_flight: application and resync sectors in flight
 * @extents: option congestion-extents
 * @hot_extents: activity log extents in use
 */
struct drbd_congestion {
	enum drbd_on_congestion policy;
	unsigned int protocol;
	bool sends_data;
	bool up_to_date;
	u32 fill;
	u32 in_flight;
	u32 extents;
	u32 hot_extents;
};

/* Which limit was reached: congestion-fill or congestion-extents */
enum drbd_congested {
	DRBD_CONGESTED_NOT,
	DRBD_CONGESTED_FILL,
	DRBD_CONGESTED_EXTENTS,
};

/**
 * struct drbd_net_timeout - the oldest request that waits for a peer
 * @now: time, in any unit that wraps at 64 bits
 * @limit: timeout times ko-count, in that unit; 0 for no limit
 * @sent: when it was sent
 * @connected: when the connection was established
 * @barrier: when the last barrier was sent
 * @pending: it waits for its own ack, not just for a barrier ack
 * @same_epoch: it belongs to the sender's current epoch
 */
struct drbd_net_timeout {
	u64 now;
	u64 limit;
	u64 sent;
	u64 connected;
	u64 barrier;
	bool pending;
	bool same_epoch;
};

/**
 * enum drbd_timeout - result of drbd_net_timeout()
 * @DRBD_TIMEOUT_NOT: nothing to do
 * @DRBD_TIMEOUT_NO_BARRIER: this node has not sent the barrier yet; only warn
 * @DRBD_TIMEOUT_REQUEST: the peer did not ack a request in time
 * @DRBD_TIMEOUT_BARRIER: the peer did not ack a barrier in time
 */
enum drbd_timeout {
	DRBD_TIMEOUT_NOT,
	DRBD_TIMEOUT_NO_BARRIER,
	DRBD_TIMEOUT_REQUEST,
	DRBD_TIMEOUT_BARRIER,
};

enum drbd_send drbd_send_decision(enum drbd_disk peer_disk, enum drbd_repl repl,
				  bool replicate);
enum drbd_congested drbd_congested(const struct drbd_congestion *congestion);
enum drbd_on_congestion drbd_congestion_action(enum drbd_on_congestion policy,
					       u32 in_flight);
enum drbd_timeout drbd_net_timeout(const struct drbd_net_timeout *t);
bool drbd_state_before_data(enum drbd_disk told, enum drbd_disk disk);
bool drbd_disk_timeout(u64 now, u64 limit, u64 submitted, u64 attached);

#endif
