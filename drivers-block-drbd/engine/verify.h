/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Online verify of a volume against a peer
 */
#ifndef DRBD_ENGINE_VERIFY_H
#define DRBD_ENGINE_VERIFY_H

#include <linux/list.h>

#include "../core/verify.h"
#include "../core/wire_packets.h"

struct drbd_cmd;
struct drbd_packet;
struct drbd_peer_device;
struct drbd_peer_device_state;
struct drbd_rs;
struct drbd_verify_parms;

/**
 * struct drbd_online_verify - online verify state of a peer device
 * @v: progress of the current or last run
 * @requests: our requests as source, or the peer's as target, in order
 * @outstanding: number of @requests
 * @stale: requests of an interrupted run
 * @from: start sector of the next run, unless the admin gives one
 * @to: stop sector
 * @running: a verify is in progress
 * @asking: we are the source and the peer knows it, so requests may be sent
 * @over: no more requests will follow
 *
 * Protected by the state lock.
 */
struct drbd_online_verify {
	struct drbd_verify v;
	struct list_head requests;
	unsigned int outstanding;
	struct list_head stale;
	u64 from;
	u64 to;
	bool running;
	bool asking;
	bool over;
};

/* verify.c */
int drbd_start_verify(struct drbd_cmd *cmd, const struct drbd_verify_parms *parms);
void drbd_ov_begin(struct drbd_peer_device *pd, bool source, u64 start);
void drbd_ov_end(struct drbd_peer_device *pd);
void drbd_ov_lost(struct drbd_peer_device *pd);
void drbd_ov_work(struct drbd_peer_device *pd, bool due);
void drbd_ov_done(struct drbd_peer_device *pd);
void drbd_ov_fill(struct drbd_peer_device *pd, struct drbd_peer_device_state *to);
void drbd_ov_report(struct drbd_peer_device *pd, const struct drbd_verify_report *report);

/* verify_io.c */
bool drbd_ov_ask(struct drbd_peer_device *pd, bool first);
void drbd_ov_settle(struct drbd_rs *rs, enum drbd_verify_result result);
void drbd_ov_unparked(struct drbd_rs *rs, bool lost);
int drbd_ov_packet(struct drbd_peer_device *pd, struct drbd_packet *p);
int drbd_ov_result(struct drbd_peer_device *pd, const struct drbd_wire_block *b);
bool drbd_ov_cancelled(struct drbd_peer_device *pd, const struct drbd_wire_block *b);

#endif
