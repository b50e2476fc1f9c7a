/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Send side of a connection
 */
#ifndef DRBD_ENGINE_SENDER_H
#define DRBD_ENGINE_SENDER_H

#include <linux/kthread.h>
#include <linux/list.h>
#include <linux/workqueue.h>

#include "../core/dagtag.h"
#include "../core/epoch.h"
#include "../core/request.h"
#include "../core/wire_packets.h"

struct bio;
struct crypto_shash;
struct drbd_connection;
struct drbd_device;
struct drbd_peer_device;
struct drbd_req;
struct drbd_resource;

/**
 * struct drbd_job - a queued transmission
 * @entry: entry in a list of &struct drbd_outgoing, or empty
 * @run: sends the job; may sleep and may free it. With @cancel set, the
 *   connection is gone and it only releases the job's resources. Returns 0, or
 *   a negative errno once the connection is being torn down.
 */
struct drbd_job {
	struct list_head entry;
	int (*run)(struct drbd_connection *conn, struct drbd_job *job, bool cancel);
};

/**
 * struct drbd_outgoing - send side state of a connection
 * @incarnation: counts handshakes, to detect work for an earlier connection
 * @up: set from the end of the handshake until cleanup
 * @jobs: data stream jobs; sent ahead of the transfer log
 * @work: sends @jobs and the transfer log
 * @sender: thread that runs @work
 * @acks: control stream jobs
 * @nr_acks: length of @acks
 * @acking: held while sending @acks
 * @ack_work: sends @acks
 * @soon: sends packets that were held back for batching, if no other follows
 * @closed: when a write completion last closed an epoch, in jiffies
 * @epoch: epoch and barrier state
 * @mix: tracks out-of-sync entries in the current epoch
 * @sent: dagtag as known to the peer
 * @want_dagtag: send P_DAGTAG first
 * @sync_uuid_due: a volume may have &drbd_resync.sync_uuid_due set
 * @next: the sender's position in the transfer log; NULL at the end
 * @walk: event to apply to the transfer log when the state change is published
 * @walk_due: @walk is valid
 * @since: start of request timeouts, in jiffies: the end of the handshake, or
 *   the last time that drbd_waits_for_other_peer() was true
 * @barrier_sent: when the last barrier was sent, in jiffies
 * @pending: writes and reads awaiting a reply
 * @in_flight: sectors of writes in flight
 * @integrity: data-integrity-alg for sent data, or NULL; used only by @work
 * @congested: a congestion threshold was reached
 * @ahead_work: applies the on-congestion policy
 *
 * Protected by the state lock unless noted otherwise.
 */
struct drbd_outgoing {
	unsigned int incarnation;
	bool up;
	struct list_head jobs;
	struct kthread_work work;
	struct kthread_worker *sender;
	struct list_head acks;
	unsigned int nr_acks;
	struct mutex acking; /* held while sending acks */
	struct work_struct ack_work;
	struct timer_list soon;
	unsigned long closed;
	struct drbd_epoch_sender epoch;
	struct drbd_epoch_mix mix;
	struct drbd_dagtag_sent sent;
	bool want_dagtag;
	bool sync_uuid_due;
	struct drbd_req *next;
	enum drbd_request_event walk;
	bool walk_due;
	u64 since;
	u64 barrier_sent;
	u32 pending;
	u32 in_flight;
	struct crypto_shash *integrity;
	bool congested;
	struct work_struct ahead_work;
};

int drbd_outgoing_init(struct drbd_connection *conn);
void drbd_outgoing_destroy(struct drbd_connection *conn);
void drbd_outgoing_up(struct drbd_connection *conn);
void drbd_outgoing_stop(struct drbd_connection *conn);
void drbd_outgoing_lost(struct drbd_connection *conn);

bool drbd_sender_queue(struct drbd_connection *conn, struct drbd_job *job);
bool drbd_acks_queue(struct drbd_connection *conn, struct drbd_job *job);
bool drbd_acks_add(struct drbd_connection *conn, struct drbd_job *job);
void drbd_acks_kick(struct drbd_connection *conn);
void drbd_acks_send(struct drbd_connection *conn);
void drbd_acks_throttle(struct drbd_connection *conn);
void drbd_sender_kick(struct drbd_connection *conn);
void drbd_senders_kick(struct drbd_resource *res);
void drbd_senders_barrier(struct drbd_device *dev);
void drbd_senders_wake(struct drbd_resource *res, u64 nodes);

int drbd_send_block(struct drbd_connection *conn, u32 number, int volume,
		    const union drbd_wire_body *body, struct bio *bio, u32 bytes,
		    unsigned int flags);
int drbd_send_out_of_sync(struct drbd_peer_device *pd, u64 sector, u32 bytes);

/* ahead.c */
void drbd_ahead_check(struct drbd_connection *conn, struct drbd_device *dev);
void drbd_ahead_work(struct work_struct *work);
void drbd_ahead_over(struct drbd_connection *conn);
void drbd_ahead_reset(struct drbd_connection *conn);
bool drbd_ahead_tell(struct drbd_peer_device *pd, enum drbd_epoch_entry entry);
int drbd_ahead_ended(struct drbd_connection *conn);

#endif
