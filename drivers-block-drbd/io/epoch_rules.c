// SPDX-License-Identifier: GPL-2.0-only
/*
 * Rules for the stream of writes from a Primary to its peers
 *
 * Concurrent writes may reach a disk in any order, but a write issued after
 * another one completed must not overtake it on any replica. The write stream
 * is therefore divided into epochs; completing a write closes its epoch.
 * P_BARRIER makes the peer keep two epochs apart, and P_BARRIER_ACK confirms
 * that the older one is on stable storage. Activity log extents stay active
 * until then.
 *
 * Epochs are per resource. Each sender derives from the epoch numbers in the
 * transfer log when a barrier is due on its connection. An "out-of-sync entry"
 * in that log is a write for which the peer gets P_OUT_OF_SYNC, not the data.
 */

#include <linux/bits.h>

#include "epoch_rules.h"
#include "request_rules.h"

/*
 * Older peers lack P_CONFIRM_STABLE, and keep the activity log extents of a
 * whole epoch. A discard can span many extents, so it ends the epoch for them.
 */
#define PROTO_CONFIRM_STABLE	114

/* Returns true if a new epoch began, so that a barrier is due. */
bool drbd_epoch_close(struct drbd_epoch *epoch)
{
	if (!epoch->writes)
		return false;
	epoch->nr++;
	epoch->writes = 0;
	epoch->bytes = 0;
	return true;
}

/* Add a write to the current epoch and return its number; @size may be 0. */
u32 drbd_epoch_add(struct drbd_epoch *epoch, u32 size)
{
	if (size)
		epoch->writes++;
	epoch->bytes += size;
	return epoch->nr;
}

/*
 * Close the epoch if the write just added filled it. @discard is also set for
 * write-zeroes; @protocol is that of a peer that gets the write.
 */
bool drbd_epoch_limit(struct drbd_epoch *epoch, u32 max_epoch_size,
		      bool discard, unsigned int protocol)
{
	if (discard && protocol < PROTO_CONFIRM_STABLE)
		max_epoch_size = 1;
	return epoch->writes >= max_epoch_size && drbd_epoch_close(epoch);
}

/* Completing a write of epoch @nr to the application closes that epoch. */
bool drbd_epoch_completed(struct drbd_epoch *epoch, u32 nr, u32 size)
{
	return size && nr == epoch->nr && drbd_epoch_close(epoch);
}

/*
 * Called before adding a write that sends data to the peer of @mix.
 *
 * An out-of-sync entry only becomes ready once all older writes are confirmed,
 * so the sender ends their epoch while it waits. Data of another volume queued
 * behind the entry must not join that epoch, as it would follow its barrier.
 */
bool drbd_epoch_close_before_data(struct drbd_epoch *epoch,
				  const struct drbd_epoch_mix *mix)
{
	return mix->any && mix->nr == epoch->nr && drbd_epoch_close(epoch);
}

/* Is epoch @nr the same as @since, or later? */
bool drbd_epoch_reached(u32 nr, u32 since)
{
	return (s32)(nr - since) >= 0;
}

static bool epoch_sender_advance(struct drbd_epoch_sender *sender, u32 nr,
				 u32 *barrier)
{
	bool due = sender->writes;

	*barrier = sender->nr;
	sender->nr = nr;
	sender->writes = 0;
	return due;
}

/*
 * Account for an entry of epoch @nr that is about to be sent. Returns true if
 * P_BARRIER with number @barrier must be sent first.
 */
bool drbd_epoch_send(struct drbd_epoch_sender *sender,
		     enum drbd_epoch_entry entry, u32 nr, u32 *barrier)
{
	bool due = false;

	if (!sender->tracking && entry == DRBD_EPOCH_WRITE) {
		sender->tracking = true;
		sender->nr = nr;
		sender->writes = 0;
	}
	if (sender->tracking && sender->nr != nr)
		due = epoch_sender_advance(sender, nr, barrier);
	if (entry == DRBD_EPOCH_WRITE)
		sender->writes++;
	return due;
}

/*
 * Must a sender that has nothing ready send P_BARRIER with number @barrier? @nr
 * is the current epoch. An out-of-sync entry that is not ready must not hold
 * the barrier back, as it waits for this very barrier's ack.
 */
bool drbd_epoch_send_idle(struct drbd_epoch_sender *sender, u32 nr,
			  u32 *barrier)
{
	if (!sender->tracking || sender->nr == nr)
		return false;
	return epoch_sender_advance(sender, nr, barrier);
}

/*
 * Validate P_BARRIER_ACK for epoch @nr with set size @n: continue with
 * drbd_barrier_check_entry() and drbd_barrier_check_end(). On success, apply
 * DRBD_REQ_EV_BARRIER_ACK to the same entries.
 */
void drbd_barrier_ack_begin(struct drbd_barrier_check *check, u32 nr, u32 n)
{
	*check = (struct drbd_barrier_check) { .nr = nr, .claimed = n };
}

/* Likewise for P_CONFIRM_STABLE, which names a range of block ids. */
void drbd_confirm_stable_begin(struct drbd_barrier_check *check, u64 oldest,
			       u64 youngest, u32 n)
{
	*check = (struct drbd_barrier_check) {
		.partial = true, .claimed = n,
		.oldest = oldest, .youngest = youngest,
	};
}

/*
 * Call for each transfer log entry in order, starting no later than the oldest
 * one that is not done for the peer. @net is the entry's state for that peer;
 * entries not meant for it are skipped, as it may lack some volumes. Returns
 * false when no more entries are needed.
 */
bool drbd_barrier_check_entry(struct drbd_barrier_check *check, u64 id,
			      u32 epoch, u16 net)
{
	if (!drbd_request_net_unconfirmed(net))
		return true;
	if (!check->found) {
		check->found = true;
		check->epoch = epoch;
		check->bad_oldest = check->partial && id != check->oldest;
	} else if (epoch != check->epoch) {
		return false;
	}
	if (drbd_request_net_unsent(net) || net & DRBD_REQ_NET_LOST)
		check->not_sent = true;
	check->count++;
	if (net & DRBD_REQ_NET_REFUSED)
		check->refused++;
	check->complete = check->partial && id == check->youngest;
	return !check->complete;
}

/* Anything but DRBD_BARRIER_OK is a protocol error. */
enum drbd_barrier_verdict
drbd_barrier_check_end(const struct drbd_barrier_check *check)
{
	if (check->bad_oldest || (check->partial && !check->found))
		return DRBD_BARRIER_BAD_OLDEST;
	if (check->partial && !check->complete)
		return DRBD_BARRIER_BAD_YOUNGEST;
	if (!check->partial && (!check->found || check->nr != check->epoch))
		return DRBD_BARRIER_BAD_NUMBER;
	if (check->claimed > check->count ||
	    check->claimed < check->count - check->refused)
		return DRBD_BARRIER_BAD_COUNT;
	return check->not_sent ? DRBD_BARRIER_NOT_SENT : DRBD_BARRIER_OK;
}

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

bool drbd_seq_newer(u32 a, u32 b)
{
	return (s32)(a - b) > 0;
}

/* Have all packets before @seq been seen? @seen is the last in sequence. */
bool drbd_seq_due(u32 seq, u32 seen)
{
	return !drbd_seq_newer(seq - 1, seen);
}

bool drbd_dagtag_newer_or_equal(u64 a, u64 b)
{
	return (s64)(a - b) >= 0;
}

/* Assign a dagtag to a write of @size bytes. */
u64 drbd_dagtag_write(struct drbd_dagtag *dagtag, u32 size)
{
	dagtag->now += size >> DRBD_SECTOR_SHIFT;
	return dagtag->now;
}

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

/*
 * The position that a peer must reach to have all writes so far. No write lies
 * in the range that an attach has skipped, so that range does not count.
 */
u64 drbd_dagtag_to_flush(const struct drbd_dagtag *dagtag)
{
	return dagtag->now == dagtag->attach_to ? dagtag->attach_from :
						  dagtag->now;
}

/*
 * Record the initial P_DAGTAG for a peer. @from is the position before the
 * first write still to be sent to it, or @now; a higher value would make the
 * peer rely on writes that it lacks. It learns @now when the sender is idle.
 */
void drbd_dagtag_connected(struct drbd_dagtag_sent *sent, u64 from, u64 now)
{
	sent->known = true;
	sent->last = from;
	sent->newest = now;
}

/*
 * Account for a write of @size bytes that is about to be sent. Returns true if
 * P_DAGTAG with the position before the write must be sent first (protocol 110
 * and later).
 */
bool drbd_dagtag_sending(struct drbd_dagtag_sent *sent, u64 dagtag, u32 size)
{
	bool needed = !sent->known ||
		      sent->last != dagtag - (size >> DRBD_SECTOR_SHIFT);

	if (!sent->known || drbd_dagtag_newer_or_equal(dagtag, sent->newest))
		sent->newest = dagtag;
	sent->known = true;
	sent->last = dagtag;
	return needed;
}

/*
 * Called when the sender is idle; returns true if P_DAGTAG with @sent->last
 * must be sent. @sent->newest is ahead after a connect, or if the caller has
 * raised it for a write that this peer does not get. The peer's position would
 * lag until the next write, and resync requests that wait for it would stall.
 */
bool drbd_dagtag_send_idle(struct drbd_dagtag_sent *sent)
{
	if (!sent->known || sent->last == sent->newest)
		return false;
	sent->last = sent->newest;
	return true;
}

/*
 * Assign a dagtag to a P_DATA, P_TRIM or P_ZEROES of @size bytes. That includes
 * writes rejected for lack of a disk, as the peer counts them.
 */
u64 drbd_dagtag_receive(struct drbd_dagtag_received *received, u32 size)
{
	received->last += size >> DRBD_SECTOR_SHIFT;
	received->fresh = true;
	return received->last;
}

/**
 * drbd_peer_ack_write() - account for a write that leaves the transfer log
 * @ack: the resource's pending peer ack
 * @nodes: mask of the node ids that have the write
 * @dagtag: dagtag of the write
 * @urgent: the pending ack must not wait, as when the activity log is full
 * @window: option peer-ack-window, in sectors
 *
 * Call in order, for non-empty writes only. The newest peer ack is held back,
 * so that a single P_PEER_ACK covers consecutive writes with the same @nodes.
 * The caller rearms the peer-ack-delay timer each time.
 *
 * Return: true if the previously pending peer ack must be sent now. @ack no
 * longer holds it, so the caller needs a copy.
 */
bool drbd_peer_ack_write(struct drbd_peer_ack *ack, u64 nodes, u64 dagtag,
			 bool urgent, u32 window)
{
	bool send = ack->pending &&
		    (ack->nodes != nodes || urgent ||
		     drbd_dagtag_newer_or_equal(dagtag, ack->last + window));

	if (send || !ack->pending)
		ack->last = dagtag;
	ack->pending = true;
	ack->nodes = nodes;
	ack->dagtag = dagtag;
	return send;
}

/**
 * drbd_peer_ack_plan() - apply P_PEER_ACK to a received write
 * @write: the write
 * @nodes: mask of the nodes that have the write; 0 if the peer ack is lost
 * @sync_targets: mask of the node ids that resync from this node, or are
 *	about to
 * @slot_node: node id of each bitmap slot, %DRBD_NO_NODE for vacant slots
 * @slots: number of slots, at most 64
 * @plan: result; update the bitmap atomically, then put the extents
 *
 * The sender's slot is left alone unless the sender itself lacks the write: if
 * it is diskless, a disk that it attaches later needs the block. Sync targets
 * that missed the write get P_OUT_OF_SYNC, as no other node tells them.
 *
 * Bits stay set if a resync has overwritten the write: a source that lost the
 * Primary may have supplied older data than the other nodes have.
 */
void drbd_peer_ack_plan(const struct drbd_received_write *write, u64 nodes,
			u64 sync_targets, const s8 *slot_node,
			unsigned int slots, struct drbd_peer_ack_plan *plan)
{
	unsigned int slot;

	plan->clear = 0;
	plan->set = 0;
	plan->tell = sync_targets & ~nodes & ~drbd_node_mask(write->sender);
	if (!write->has_disk)
		return;

	for (slot = 0; slot < slots; slot++) {
		int node = slot_node[slot];

		if (node == write->sender &&
		    (!nodes || nodes & drbd_node_mask(node)))
			continue;
		if (write->failed || node == DRBD_NO_NODE ||
		    !(nodes & drbd_node_mask(node)))
			plan->set |= BIT_ULL(slot);
		else if (!write->replaced)
			plan->clear |= BIT_ULL(slot);
	}
}

/*
 * P_FLUSH_REQUESTS handling on the Primary and on forwarding nodes
 *
 * A sync target must not finish before it knows of every block that it missed.
 * For a write that began before the resync it gets P_OUT_OF_SYNC instead of
 * data: from the Primary once the write has completed everywhere, or from
 * another Secondary once the Primary's peer ack shows that the target lacks it.
 * So the Primary acks the flush on the stream that carries its own
 * P_OUT_OF_SYNC packets, and has each Secondary do the same: P_FLUSH_FORWARD
 * follows the peer ack, and the Secondary's ack follows its P_OUT_OF_SYNC.
 *
 * A target may start a new round before it has all acks. The newest round
 * covers the older ones.
 */

/*
 * Handle P_FLUSH_REQUESTS from @target. @dagtag is drbd_dagtag_to_flush();
 * @connected is the mask of peers with protocol 123 or later, including
 * @target. The caller then queues the pending peer ack and calls
 * drbd_flush_due_rounds() for all connections, as there may be nothing to wait
 * for.
 */
void drbd_flush_requested(struct drbd_flush_primary *primary, int target,
			  u64 sequence, u64 dagtag, u64 connected)
{
	primary->targets |= drbd_node_mask(target);
	primary->round[target] = (struct drbd_flush_round) {
		.sequence = sequence, .dagtag = dagtag, .owed = connected,
	};
}

/*
 * @awaited says that this node is in WFBitMapS towards @node. No round may be
 * answered to @node then: it only gets P_OUT_OF_SYNC in that state, and might
 * finish before it sees them. Its round is therefore extended to the @dagtag at
 * which WFBitMapS ends. Until then it is not forwarded either, as @node may
 * resync from a third node, which has to report these writes too.
 */
void drbd_flush_hold(struct drbd_flush_primary *primary, int node, bool awaited,
		     u64 dagtag)
{
	struct drbd_flush_round *round = &primary->round[node];

	if (round->held && !awaited)
		round->dagtag = dagtag;
	round->held = awaited;
}

/*
 * Returns the mask of targets whose round is now due for @node, once each.
 * @node gets P_FLUSH_REQUESTS_ACK for its own round, and P_FLUSH_FORWARD for
 * others. @acked is the position up to which peer acks were sent to @node or
 * not needed. Call whenever it changes, after sending the peer ack, and after
 * drbd_flush_hold() for all nodes.
 */
u64 drbd_flush_due_rounds(struct drbd_flush_primary *primary, int node,
			  u64 acked)
{
	u64 due = 0;
	int target;

	for (target = 0; primary->targets >> target; target++) {
		struct drbd_flush_round *round = &primary->round[target];

		if (round->held || primary->round[node].held ||
		    !(round->owed & drbd_node_mask(node)) ||
		    !drbd_dagtag_newer_or_equal(acked, round->dagtag))
			continue;
		round->owed &= ~drbd_node_mask(node);
		due |= drbd_node_mask(target);
	}
	return due;
}

/*
 * Is a target waiting for peer acks beyond @acked? Those of suspended writes
 * must then be sent with drbd_request_early_peer_ack().
 */
bool drbd_flush_target_waiting(const struct drbd_flush_primary *primary,
			       u64 acked)
{
	int target;

	for (target = 0; primary->targets >> target; target++) {
		const struct drbd_flush_round *round = &primary->round[target];

		if (round->owed &&
		    !drbd_dagtag_newer_or_equal(acked, round->dagtag))
			return true;
	}
	return false;
}

/*
 * Rewind @acked before a write is resent. It may already have had an early peer
 * ack, but its new recipients need one too.
 */
u64 drbd_flush_rewind_acked(u64 acked, u64 dagtag)
{
	return drbd_dagtag_newer_or_equal(acked, dagtag) ? dagtag - 1 : acked;
}

/*
 * @node connected with protocol 123 or later. A target waits for all its
 * UpToDate peers, including those that were not connected to this node when it
 * asked. The caller then calls drbd_flush_due_rounds() for @node.
 */
void drbd_flush_peer_connected(struct drbd_flush_primary *primary, int node)
{
	int target;

	for (target = 0; primary->targets >> target; target++) {
		if (primary->round[target].sequence)
			primary->round[target].owed |= drbd_node_mask(node);
	}
}

/* @node disconnected; it will ask again if it needs to. */
void drbd_flush_peer_lost(struct drbd_flush_primary *primary, int node)
{
	int target;

	primary->targets &= ~drbd_node_mask(node);
	primary->round[node] = (struct drbd_flush_round) { };
	for (target = 0; target < DRBD_NODES; target++)
		primary->round[target].owed &= ~drbd_node_mask(node);
}

/*
 * Should a P_FLUSH_FORWARD for @target be answered? If so, the caller queues
 * P_FLUSH_REQUESTS_ACK to @target, with the packet's sequence number and
 * sender, behind all P_OUT_OF_SYNC that result from that sender's peer acks.
 *
 * @connected includes peers in the handshake: they may have committed already,
 * and are answered once this node has. A disconnected target does not wait for
 * this node.
 */
bool drbd_flush_should_forward(int target, int own_id, u64 connected)
{
	/* @target comes from the network. */
	return target >= 0 && target < DRBD_NODES && target != own_id &&
	       connected & drbd_node_mask(target);
}
