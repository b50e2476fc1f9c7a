/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Rules for the stream of writes from a Primary to its peers
 */
#ifndef DRBD_EPOCH_RULES_H
#define DRBD_EPOCH_RULES_H

#include <linux/bits.h>

#include "../state/io_types.h"
#include "../state/resync_types.h"

/* Type of a transfer log entry */
enum drbd_epoch_entry {
	DRBD_EPOCH_WRITE,	/* data of a write */
	/* P_OUT_OF_SYNC, or nothing if it is to be skipped */
	DRBD_EPOCH_OUT_OF_SYNC,
	DRBD_EPOCH_READ,	/* P_DATA_REQUEST */
};

/* Result of validating a barrier ack */
enum drbd_barrier_verdict {
	DRBD_BARRIER_OK,		/* valid */
	/* not the oldest epoch, or nothing to confirm at all */
	DRBD_BARRIER_BAD_NUMBER,
	/* the set size does not match the writes sent */
	DRBD_BARRIER_BAD_COUNT,
	DRBD_BARRIER_NOT_SENT, /* covers writes that have not been sent yet */
	/* P_CONFIRM_STABLE does not begin with the oldest write */
	DRBD_BARRIER_BAD_OLDEST,
	DRBD_BARRIER_BAD_YOUNGEST, /* its last write is not in the same epoch */
};

/* State for validating a barrier ack */
struct drbd_barrier_check {
	bool partial;		/* it is a P_CONFIRM_STABLE */
	u32 nr;			/* epoch number in a P_BARRIER_ACK */
	u64 oldest;		/* block id in a P_CONFIRM_STABLE */
	u64 youngest;		/* block id in a P_CONFIRM_STABLE */
	u32 claimed;		/* number of writes in the packet */
	bool found;		/* the oldest write was seen */
	u32 epoch;		/* its epoch, the expected value of @nr */
	u32 count; /* writes counted, the expected value of @claimed */
	/* of these, writes with DRBD_REQ_NET_REFUSED; the peer may omit them */
	u32 refused;
	bool complete;		/* the last write that it covers was seen */
	bool not_sent;		/* one was not sent on this connection */
	bool bad_oldest;	/* @oldest does not match the oldest write */
};

bool drbd_epoch_close(struct drbd_epoch *epoch);
u32 drbd_epoch_add(struct drbd_epoch *epoch, u32 size);
bool drbd_epoch_limit(struct drbd_epoch *epoch, u32 max_epoch_size,
		      bool discard, unsigned int protocol);
bool drbd_epoch_completed(struct drbd_epoch *epoch, u32 nr, u32 size);
bool drbd_epoch_close_before_data(struct drbd_epoch *epoch,
				  const struct drbd_epoch_mix *mix);
bool drbd_epoch_reached(u32 nr, u32 since);

bool drbd_epoch_send(struct drbd_epoch_sender *sender,
		     enum drbd_epoch_entry entry, u32 nr, u32 *barrier);
bool drbd_epoch_send_idle(struct drbd_epoch_sender *sender, u32 nr,
			  u32 *barrier);

void drbd_barrier_ack_begin(struct drbd_barrier_check *check, u32 nr, u32 n);
void drbd_confirm_stable_begin(struct drbd_barrier_check *check, u64 oldest,
			       u64 youngest, u32 n);
bool drbd_barrier_check_entry(struct drbd_barrier_check *check, u64 id,
			      u32 epoch, u16 net);
enum drbd_barrier_verdict
drbd_barrier_check_end(const struct drbd_barrier_check *check);

/*
 * A dagtag is a position in a Primary's stream of writes, counted in 512-byte
 * sectors. The dagtag of a write is the position just after it.
 */

/* Effect of P_PEER_ACK on one received write */
struct drbd_peer_ack_plan {
	u64 clear;	/* bitmap slots in which to clear the range */
	u64 set;	/* bitmap slots in which to set the range */
	u64 tell;	/* mask of the node ids that get P_OUT_OF_SYNC for it */
};

/* A received write that waits for P_PEER_ACK */
struct drbd_received_write {
	int sender;	/* node id of the Primary that sent it */
	bool has_disk;	/* there is a bitmap to update */
	bool failed;	/* the local write failed */
	bool replaced;	/* a resync has overwritten the range since */
};

bool drbd_seq_newer(u32 a, u32 b);
bool drbd_seq_due(u32 seq, u32 seen);
bool drbd_dagtag_newer_or_equal(u64 a, u64 b);

u64 drbd_dagtag_write(struct drbd_dagtag *dagtag, u32 size);
void drbd_dagtag_attach(struct drbd_dagtag *dagtag, u64 stored);
u64 drbd_dagtag_to_flush(const struct drbd_dagtag *dagtag);
bool drbd_dagtag_send_idle(struct drbd_dagtag_sent *sent);
void drbd_dagtag_connected(struct drbd_dagtag_sent *sent, u64 from, u64 now);
bool drbd_dagtag_sending(struct drbd_dagtag_sent *sent, u64 dagtag, u32 size);
u64 drbd_dagtag_receive(struct drbd_dagtag_received *received, u32 size);

bool drbd_peer_ack_write(struct drbd_peer_ack *ack, u64 nodes, u64 dagtag,
			 bool urgent, u32 window);
void drbd_peer_ack_plan(const struct drbd_received_write *write, u64 nodes,
			u64 sync_targets, const s8 *slot_node,
			unsigned int slots, struct drbd_peer_ack_plan *plan);

void drbd_flush_requested(struct drbd_flush_primary *primary, int target,
			  u64 sequence, u64 dagtag, u64 connected);
void drbd_flush_hold(struct drbd_flush_primary *primary, int node, bool awaited,
		     u64 dagtag);
u64 drbd_flush_due_rounds(struct drbd_flush_primary *primary, int node,
			  u64 acked);
bool drbd_flush_target_waiting(const struct drbd_flush_primary *primary,
			       u64 acked);
u64 drbd_flush_rewind_acked(u64 acked, u64 dagtag);
void drbd_flush_peer_connected(struct drbd_flush_primary *primary, int node);
void drbd_flush_peer_lost(struct drbd_flush_primary *primary, int node);
bool drbd_flush_should_forward(int target, int own_id, u64 connected);

#endif
