/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Online verify of a volume against a peer
 */
#ifndef DRBD_VERIFY_H
#define DRBD_VERIFY_H

#include "../proto/packets.h"

struct drbd_connection;
struct drbd_packet;
struct drbd_peer_device;
struct drbd_peer_device_state;
struct drbd_rs;

void drbd_ov_begin(struct drbd_peer_device *pd, bool source, u64 start);
void drbd_ov_end(struct drbd_peer_device *pd);
void drbd_ov_lost(struct drbd_peer_device *pd);
void drbd_ov_work(struct drbd_peer_device *pd, bool due);
void drbd_ov_done(struct drbd_peer_device *pd);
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
bool drbd_recheck_allowed(struct drbd_peer_device *pd);
void drbd_recheck_work(struct drbd_peer_device *pd);
void drbd_recheck_end_request(struct drbd_peer_device *pd);
int drbd_recheck_got_data(struct drbd_peer_device *pd, struct drbd_packet *p);
bool drbd_recheck_refused(struct drbd_peer_device *pd,
			  const struct drbd_wire_block *b);

#endif
