/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Send side of a connection
 */
#ifndef DRBD_SENDER_H
#define DRBD_SENDER_H

#include <linux/kthread.h>
#include <linux/list.h>
#include <linux/workqueue.h>

#include "../proto/packets.h"
#include "../state/connection.h"
#include "epoch_rules.h"

struct bio;

int drbd_outgoing_init(struct drbd_connection *conn);
void drbd_outgoing_destroy(struct drbd_connection *conn);
void drbd_outgoing_up(struct drbd_connection *conn);
void drbd_outgoing_stop(struct drbd_connection *conn);
void drbd_outgoing_lost(struct drbd_connection *conn);
bool drbd_sender_queue(struct drbd_connection *conn,
		       struct drbd_send_work *job);
bool drbd_acks_queue(struct drbd_connection *conn, struct drbd_send_work *job);
void drbd_acks_kick(struct drbd_connection *conn);
void drbd_acks_run_jobs(struct drbd_connection *conn);
void drbd_acks_throttle(struct drbd_connection *conn);
void drbd_sender_kick(struct drbd_connection *conn);
void drbd_senders_close_epoch(struct drbd_resource *res);
void drbd_senders_barrier(struct drbd_device *dev, unsigned long begun);
void drbd_senders_wake(struct drbd_resource *res, u64 nodes);
void drbd_senders_run(struct drbd_resource *res, u64 nodes);
int drbd_send_block(struct drbd_connection *conn, u32 number, int volume,
		    const union drbd_wire_body *body, struct bio *bio,
		    u32 bytes, unsigned int flags);
void drbd_ahead_check(struct drbd_connection *conn, struct drbd_device *dev);
void drbd_ahead_work(struct work_struct *work);
void drbd_ahead_check_drained(struct drbd_connection *conn);
void drbd_ahead_reset(struct drbd_connection *conn);

#endif
