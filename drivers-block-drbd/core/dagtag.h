/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Data generation tags (dagtags) and peer acks
 *
 * A dagtag is a position in a Primary's stream of writes, counted in 512-byte
 * sectors. The dagtag of a write is the position just after it.
 */
#ifndef DRBD_CORE_DAGTAG_H
#define DRBD_CORE_DAGTAG_H

#include "types.h"

/**
 * struct drbd_dagtag - position in this node's write stream
 * @now: dagtag of the newest write
 * @attach_from: position before an attach advanced it
 * @attach_to: position taken from the metadata; no write lies in between
 */
struct drbd_dagtag {
	u64 now;
	u64 attach_from;
	u64 attach_to;
};

/**
 * struct drbd_dagtag_sent - this node's position as known to a peer
 * @last: dagtag of the last write that was sent, or of the last P_DAGTAG
 * @newest: the highest value sent; @last is lower while writes are resent
 * @known: false until something was sent on this connection
 */
struct drbd_dagtag_sent {
	u64 last;
	u64 newest;
	bool known;
};

/**
 * struct drbd_dagtag_received - position in a peer's write stream
 * @last: of the newest write received, or of the last P_DAGTAG
 * @fresh: @last is of the current connection; resync requests may depend on it
 */
struct drbd_dagtag_received {
	u64 last;
	bool fresh;
};

/**
 * struct drbd_peer_ack - the newest write whose P_PEER_ACK is held back
 * @pending: there is such a write
 * @nodes: mask of the node ids that have it
 * @dagtag: its dagtag
 * @last: start of the current peer-ack-window
 */
struct drbd_peer_ack {
	bool pending;
	u64 nodes;
	u64 dagtag;
	u64 last;
};

/**
 * enum drbd_peer_ack_to - how to handle a peer ack for one peer
 * @DRBD_PEER_ACK_SEND: send P_PEER_ACK
 * @DRBD_PEER_ACK_COVER: only record that the dagtag is covered
 */
enum drbd_peer_ack_to {
	DRBD_PEER_ACK_SEND,
	DRBD_PEER_ACK_COVER,
};

/**
 * struct drbd_peer_ack_plan - effect of P_PEER_ACK on one received write
 * @clear: bitmap slots in which to clear the range
 * @set: bitmap slots in which to set the range
 * @tell: mask of the node ids that get P_OUT_OF_SYNC for it
 */
struct drbd_peer_ack_plan {
	u64 clear;
	u64 set;
	u64 tell;
};

/**
 * struct drbd_received_write - a received write that waits for P_PEER_ACK
 * @sender: node id of the Primary that sent it
 * @has_disk: there is a bitmap to update
 * @failed: the local write failed
 * @replaced: a resync has overwritten the range since
 */
struct drbd_received_write {
	int sender;
	bool has_disk;
	bool failed;
	bool replaced;
};

bool drbd_seq_newer(u32 a, u32 b);
bool drbd_seq_due(u32 seq, u32 seen);
bool drbd_dagtag_newer_or_equal(u64 a, u64 b);

u64 drbd_dagtag_write(struct drbd_dagtag *dagtag, u32 size);
void drbd_dagtag_attach(struct drbd_dagtag *dagtag, u64 stored);
u64 drbd_dagtag_to_flush(const struct drbd_dagtag *dagtag);
bool drbd_dagtag_resent(struct drbd_dagtag_sent *sent);
void drbd_dagtag_connected(struct drbd_dagtag_sent *sent, u64 from, u64 now);
bool drbd_dagtag_sending(struct drbd_dagtag_sent *sent, u64 dagtag, u32 size);
u64 drbd_dagtag_receive(struct drbd_dagtag_received *received, u32 size);
void drbd_dagtag_receive_set(struct drbd_dagtag_received *received, u64 dagtag);
void drbd_dagtag_lost(struct drbd_dagtag_received *received);

bool drbd_peer_ack_write(struct drbd_peer_ack *ack, u64 nodes, u64 dagtag,
			 bool al_wanted, u32 window);
bool drbd_peer_ack_flush(struct drbd_peer_ack *ack);
enum drbd_peer_ack_to drbd_peer_ack_to(bool connected, unsigned int protocol,
				       u64 sent_nodes, int node);
bool drbd_peer_ack_covers(u64 acked, u64 dagtag);
void drbd_peer_ack_plan(const struct drbd_received_write *write, u64 nodes,
			u64 sync_targets, const s8 *slot_node, unsigned int slots,
			struct drbd_peer_ack_plan *plan);
void drbd_peer_ack_lost_plan(const struct drbd_received_write *write,
			     u64 sync_targets, const s8 *slot_node,
			     unsigned int slots, struct drbd_peer_ack_plan *plan);

#endif
