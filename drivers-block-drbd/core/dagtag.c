// SPDX-License-Identifier: GPL-2.0-only
/*
 * Data generation tags (dagtags) and peer acks
 *
 * The Secondaries of a Primary are also replicas of each other, but cannot see
 * what the others received. The Primary tells them: each write has a dagtag,
 * and P_PEER_ACK says which nodes have the writes up to a dagtag. Until then
 * the receiver keeps the write's activity log extent active, because it may
 * differ from any other node there.
 *
 * Dagtags and sequence numbers wrap and are compared by signed difference.
 */

#include <linux/bits.h>
#include <linux/export.h>

#include "dagtag.h"

/* First protocol version with dagtags and peer acks */
#define PROTO_PEER_ACK	110

bool drbd_seq_newer(u32 a, u32 b)
{
	return (s32)(a - b) > 0;
}
EXPORT_SYMBOL_GPL(drbd_seq_newer);

/* Have all packets before @seq been seen? @seen is the last in sequence. */
bool drbd_seq_due(u32 seq, u32 seen)
{
	return !drbd_seq_newer(seq - 1, seen);
}
EXPORT_SYMBOL_GPL(drbd_seq_due);

bool drbd_dagtag_newer_or_equal(u64 a, u64 b)
{
	return (s64)(a - b) >= 0;
}
EXPORT_SYMBOL_GPL(drbd_dagtag_newer_or_equal);

/* Assign a dagtag to a request. @size is in bytes; 0 for reads and flushes. */
u64 drbd_dagtag_write(struct drbd_dagtag *dagtag, u32 size)
{
	dagtag->now += size >> DRBD_SECTOR_SHIFT;
	return dagtag->now;
}
EXPORT_SYMBOL_GPL(drbd_dagtag_write);

/* Continue from @stored, the highest dagtag of a bitmap UUID on disk. */
void drbd_dagtag_attach(struct drbd_dagtag *dagtag, u64 stored)
{
	if (drbd_dagtag_newer_or_equal(dagtag->now, stored))
		return;
	/* Several volumes may be attached before the first request. */
	dagtag->attach_from = drbd_dagtag_to_flush(dagtag);
	dagtag->attach_to = stored;
	dagtag->now = stored;
}
EXPORT_SYMBOL_GPL(drbd_dagtag_attach);

/*
 * The position that peer acks must reach to cover all writes so far. A jump
 * caused by an attach is ignored, as no request could be waited for in it.
 */
u64 drbd_dagtag_to_flush(const struct drbd_dagtag *dagtag)
{
	return dagtag->now == dagtag->attach_to ? dagtag->attach_from : dagtag->now;
}
EXPORT_SYMBOL_GPL(drbd_dagtag_to_flush);

/*
 * Record the initial P_DAGTAG for a peer. @from is the position before the
 * first write still to be sent to it, or @now; a higher value would make the
 * peer rely on writes that it lacks. It learns @now when the sender is idle.
 */
void drbd_dagtag_connected(struct drbd_dagtag_sent *sent, u64 from, u64 now)
{
	*sent = (struct drbd_dagtag_sent) { .known = true, .last = from, .newest = now };
}
EXPORT_SYMBOL_GPL(drbd_dagtag_connected);

/*
 * Account for a write of @size bytes that is about to be sent. Returns true if
 * P_DAGTAG with the position before the write must be sent first (protocol 110
 * and later).
 */
bool drbd_dagtag_sending(struct drbd_dagtag_sent *sent, u64 dagtag, u32 size)
{
	bool needed = !sent->known || sent->last != dagtag - (size >> DRBD_SECTOR_SHIFT);

	if (!sent->known || drbd_dagtag_newer_or_equal(dagtag, sent->newest))
		sent->newest = dagtag;
	sent->known = true;
	sent->last = dagtag;
	return needed;
}
EXPORT_SYMBOL_GPL(drbd_dagtag_sending);

/*
 * Called when the sender is idle; returns true if P_DAGTAG with @sent->last
 * must be sent. The last write sent may be followed by writes that this peer
 * does not get. Its position would lag until the next write, and resync
 * requests that depend on the later ones would stall.
 */
bool drbd_dagtag_resent(struct drbd_dagtag_sent *sent)
{
	if (!sent->known || sent->last == sent->newest)
		return false;
	sent->last = sent->newest;
	return true;
}
EXPORT_SYMBOL_GPL(drbd_dagtag_resent);

/*
 * Assign a dagtag to a P_DATA, P_TRIM or P_ZEROES of @size bytes. That includes
 * writes rejected for lack of a disk, as the peer counts them. The caller
 * publishes the position after inserting the write's interval.
 */
u64 drbd_dagtag_receive(struct drbd_dagtag_received *received, u32 size)
{
	received->last += size >> DRBD_SECTOR_SHIFT;
	received->fresh = true;
	return received->last;
}
EXPORT_SYMBOL_GPL(drbd_dagtag_receive);

void drbd_dagtag_receive_set(struct drbd_dagtag_received *received, u64 dagtag)
{
	received->last = dagtag;
	received->fresh = true;
}
EXPORT_SYMBOL_GPL(drbd_dagtag_receive_set);

/* After connection loss, the position is still used for reconciliation. */
void drbd_dagtag_lost(struct drbd_dagtag_received *received)
{
	received->fresh = false;
}
EXPORT_SYMBOL_GPL(drbd_dagtag_lost);

/**
 * drbd_peer_ack_write() - account for a write that leaves the transfer log
 * @ack: the resource's pending peer ack
 * @nodes: mask of the node ids that have the write
 * @dagtag: dagtag of the write
 * @al_wanted: the write held the last reference to an extent, and local writes
 *	are waiting for the activity log
 * @window: option peer-ack-window, in sectors
 *
 * Call in order, for non-empty writes only. One write is held back, so that a
 * single P_PEER_ACK covers consecutive writes with the same @nodes. The caller
 * rearms the peer-ack-delay timer each time.
 *
 * Return: true if the previously pending peer ack must be sent now.
 */
bool drbd_peer_ack_write(struct drbd_peer_ack *ack, u64 nodes, u64 dagtag,
			 bool al_wanted, u32 window)
{
	bool send = ack->pending &&
		    (ack->nodes != nodes || al_wanted ||
		     drbd_dagtag_newer_or_equal(dagtag, ack->last + window));

	if (send || !ack->pending)
		ack->last = dagtag;
	ack->pending = true;
	ack->nodes = nodes;
	ack->dagtag = dagtag;
	return send;
}
EXPORT_SYMBOL_GPL(drbd_peer_ack_write);

/*
 * Returns true if a pending peer ack must be sent now. Called when
 * peer-ack-delay expires, on demotion, P_CONFIRM_STABLE and P_FLUSH_REQUESTS,
 * and when the last writer closes the device.
 */
bool drbd_peer_ack_flush(struct drbd_peer_ack *ack)
{
	bool send = ack->pending;

	ack->pending = false;
	return send;
}
EXPORT_SYMBOL_GPL(drbd_peer_ack_flush);

/* Only peers that were sent the write, see drbd_request_sent_nodes(). */
enum drbd_peer_ack_to drbd_peer_ack_to(bool connected, unsigned int protocol,
				       u64 sent_nodes, int node)
{
	if (connected && protocol >= PROTO_PEER_ACK && sent_nodes & drbd_node_mask(node))
		return DRBD_PEER_ACK_SEND;
	return DRBD_PEER_ACK_COVER;
}
EXPORT_SYMBOL_GPL(drbd_peer_ack_to);

/*
 * @acked need not match a write exactly: DRBD 9.3 does not count the writes
 * that it rejects, so the positions may differ.
 */
bool drbd_peer_ack_covers(u64 acked, u64 dagtag)
{
	return drbd_dagtag_newer_or_equal(acked, dagtag);
}
EXPORT_SYMBOL_GPL(drbd_peer_ack_covers);

/**
 * drbd_peer_ack_plan() - apply P_PEER_ACK to a received write
 * @write: the write
 * @nodes: mask of the nodes that have the write, from the packet
 * @sync_targets: mask of the node ids towards which this node is SyncSource,
 *	PausedSyncS or WFBitMapS
 * @slot_node: node id of each bitmap slot, %DRBD_NO_NODE for vacant slots
 * @slots: number of slots, at most 64
 * @plan: result; update the bitmap atomically, then put the extents
 *
 * The sender's slot is left alone unless the sender itself lacks the write: a
 * disk that it had only briefly has no bit for it. Sync targets that missed the
 * write get P_OUT_OF_SYNC, as no other node tells them.
 *
 * Bits stay set if a resync has overwritten the write: a source that lost the
 * Primary may have supplied older data than the other nodes have.
 */
void drbd_peer_ack_plan(const struct drbd_received_write *write, u64 nodes,
			u64 sync_targets, const s8 *slot_node, unsigned int slots,
			struct drbd_peer_ack_plan *plan)
{
	unsigned int slot;

	plan->clear = 0;
	plan->set = 0;
	plan->tell = sync_targets & ~nodes & ~drbd_node_mask(write->sender);
	if (!write->has_disk)
		return;

	for (slot = 0; slot < slots; slot++) {
		int node = slot_node[slot];

		if (node == write->sender && (!nodes || nodes & drbd_node_mask(node)))
			continue;
		if (write->failed || node == DRBD_NO_NODE || !(nodes & drbd_node_mask(node)))
			plan->set |= BIT_ULL(slot);
		else if (!write->replaced)
			plan->clear |= BIT_ULL(slot);
	}
}
EXPORT_SYMBOL_GPL(drbd_peer_ack_plan);

/* The peer ack will never arrive: assume that no other node has the write. */
void drbd_peer_ack_lost_plan(const struct drbd_received_write *write,
			     u64 sync_targets, const s8 *slot_node,
			     unsigned int slots, struct drbd_peer_ack_plan *plan)
{
	drbd_peer_ack_plan(write, 0, sync_targets, slot_node, slots, plan);
}
EXPORT_SYMBOL_GPL(drbd_peer_ack_lost_plan);
