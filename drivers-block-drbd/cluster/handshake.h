/* SPDX-License-Identifier: GPL-2.0-only */
/* The handshake from Connecting to Connected, and later UUID comparisons */
#ifndef DRBD_HANDSHAKE_H
#define DRBD_HANDSHAKE_H

#include "../state/connection.h"
#include "handshake_rules.h"

/* handshake.c */
void drbd_handshake_reset(struct drbd_connection *conn);
void drbd_handshake_begin(struct drbd_connection *conn);
bool drbd_handshake_log_suppressed(struct drbd_connection *conn);
int drbd_send_volume(struct drbd_peer_device *pd);
void drbd_handshake_send(struct drbd_connection *conn);
void drbd_handshake_release(struct drbd_connection *conn);
void drbd_handshake_abort(struct drbd_connection *conn);
void drbd_handshake_prepare(struct drbd_resource *res, int node_id);
void drbd_handshake_arm_compare(struct drbd_connection *conn);
void drbd_connect_commit(struct drbd_connection *conn);
void drbd_handshake_note_attaches(struct drbd_resource *res);
enum drbd_strategy drbd_handshake_strategy(struct drbd_peer_device *pd,
					   struct drbd_handshake *h);
bool drbd_exposed_revert(struct drbd_peer_device *pd,
			 struct drbd_uuid_env *env);
void drbd_connect_work(struct work_struct *work);
int drbd_got_state(struct drbd_peer_device *pd,
		   const struct drbd_wire_state *state);
void drbd_handshake_compare(struct drbd_peer_device *pd, bool attach,
			    struct drbd_handshake_result *r);
bool drbd_handshake_refuses_attach(struct drbd_peer_device *pd);
void drbd_handshake_validate_state(struct drbd_connection *conn);
void drbd_find_sync_source(struct drbd_device *dev);
void drbd_compare_now(struct drbd_peer_device *pd, enum drbd_compare_kind kind);

/* uuid.c */
bool drbd_uuid_revise_claim(struct drbd_peer_device *pd);
void drbd_handshake_applied(struct drbd_resource *res);
bool drbd_peer_uuids_expected(struct drbd_connection *conn, bool *connecting);
void drbd_uuids_reevaluate_state(struct drbd_peer_device *pd, bool reverted);
void drbd_outdate_if_behind(struct drbd_device *dev);
int drbd_got_uuids(struct drbd_peer_device *pd,
		   const struct drbd_peer_uuids *uuids);
int drbd_got_current_uuid(struct drbd_peer_device *pd, u64 uuid, u64 weak);
void drbd_resync_request_schedule(struct drbd_device *dev);
void drbd_resync_request_recheck(struct drbd_device *dev);
void drbd_resync_request_work(struct work_struct *work);
int drbd_send_lost_primary(struct drbd_connection *conn);

/* handshake_84.c */
void drbd_84_rotate_uuid(struct drbd_device *dev, int node_id);
void drbd_84_rotate_uuids(struct drbd_connection *conn);
int drbd_handshake_commit_84(struct drbd_connection *conn);
int drbd_84_start_handshake(struct drbd_connection *conn);
void drbd_84_adopt_rates(struct drbd_peer_device *pd,
			 const struct drbd_wire_sync_param *param);
int drbd_84_got_state(struct drbd_peer_device *pd,
		      const struct drbd_wire_state *state);
void drbd_84_check_attach(struct drbd_connection *conn);
void drbd_84_request_resync(struct drbd_peer_device *pd);

#endif
