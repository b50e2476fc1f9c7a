// SPDX-License-Identifier: GPL-2.0-only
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

#include <linux/export.h>

#include "dagtag.h"
#include "flush_request.h"

/*
 * Handle P_FLUSH_REQUESTS from @target. @dagtag is drbd_dagtag_to_flush();
 * @connected is the mask of peers with protocol 123 or later, including
 * @target. The caller then queues the pending peer ack and calls
 * drbd_flush_covered() for all connections, as there may be nothing to wait
 * for.
 */
void drbd_flush_requested(struct drbd_flush_primary *primary, int target, u64 sequence,
			  u64 dagtag, u64 connected)
{
	primary->round[target] = (struct drbd_flush_round) {
		.sequence = sequence, .dagtag = dagtag, .owed = connected,
	};
}
EXPORT_SYMBOL_GPL(drbd_flush_requested);

/*
 * Returns true if nothing may be sent to @node yet, because this node is
 * waiting for its bitmap (@awaited) to become its sync source. Until then @node
 * only gets P_OUT_OF_SYNC, and might finish before it sees them. The round is
 * therefore extended to the @dagtag at the end of the wait.
 */
bool drbd_flush_hold(struct drbd_flush_primary *primary, int node, bool awaited, u64 dagtag)
{
	struct drbd_flush_round *round = &primary->round[node];

	if (round->held && !awaited)
		round->dagtag = dagtag;
	round->held = awaited;
	return awaited;
}
EXPORT_SYMBOL_GPL(drbd_flush_hold);

/*
 * Returns the mask of targets whose round is now due for @node, once each; send
 * drbd_flush_packet() for them. @acked is the position up to which peer acks
 * were sent to @node or not needed. Call whenever it changes, after sending the
 * peer ack, unless drbd_flush_hold() returns true.
 */
u64 drbd_flush_covered(struct drbd_flush_primary *primary, int node, u64 acked)
{
	u64 due = 0;
	int target;

	for (target = 0; target < DRBD_NODES; target++) {
		struct drbd_flush_round *round = &primary->round[target];

		if (!(round->owed & drbd_node_mask(node)) ||
		    !drbd_dagtag_newer_or_equal(acked, round->dagtag))
			continue;
		round->owed &= ~drbd_node_mask(node);
		due |= drbd_node_mask(target);
	}
	return due;
}
EXPORT_SYMBOL_GPL(drbd_flush_covered);

/*
 * Is a target waiting for peer acks beyond @acked? Those of suspended writes
 * must then be sent with drbd_request_tell_held().
 */
bool drbd_flush_waits(const struct drbd_flush_primary *primary, u64 acked)
{
	int target;

	for (target = 0; target < DRBD_NODES; target++) {
		const struct drbd_flush_round *round = &primary->round[target];

		if (round->owed && !drbd_dagtag_newer_or_equal(acked, round->dagtag))
			return true;
	}
	return false;
}
EXPORT_SYMBOL_GPL(drbd_flush_waits);

/*
 * Rewind @acked before a write is resent. drbd_request_tell_held() may already
 * have sent a peer ack for it, but its new recipients need one too.
 */
u64 drbd_flush_uncover(u64 acked, u64 dagtag)
{
	return drbd_dagtag_newer_or_equal(acked, dagtag) ? dagtag - 1 : acked;
}
EXPORT_SYMBOL_GPL(drbd_flush_uncover);

enum drbd_flush_packet drbd_flush_packet(int target, int node)
{
	return target == node ? DRBD_FLUSH_ACK : DRBD_FLUSH_FORWARD;
}
EXPORT_SYMBOL_GPL(drbd_flush_packet);

/*
 * @node connected with protocol 123 or later. A target waits for all its
 * UpToDate peers, including those that were not connected to this node when it
 * asked. The caller then calls drbd_flush_covered() for @node.
 */
void drbd_flush_came(struct drbd_flush_primary *primary, int node)
{
	int target;

	for (target = 0; target < DRBD_NODES; target++) {
		if (primary->round[target].sequence)
			primary->round[target].owed |= drbd_node_mask(node);
	}
}
EXPORT_SYMBOL_GPL(drbd_flush_came);

/* @node disconnected; it will ask again if it needs to. */
void drbd_flush_gone(struct drbd_flush_primary *primary, int node)
{
	int target;

	primary->round[node] = (struct drbd_flush_round) { };
	for (target = 0; target < DRBD_NODES; target++)
		primary->round[target].owed &= ~drbd_node_mask(node);
}
EXPORT_SYMBOL_GPL(drbd_flush_gone);

/*
 * Should a P_FLUSH_FORWARD for @target be answered? If so, the caller queues
 * P_FLUSH_REQUESTS_ACK to @target, with the packet's sequence number and
 * sender, behind all P_OUT_OF_SYNC that result from that sender's peer acks.
 *
 * @connected includes peers in the handshake: they may have committed already,
 * and are answered once this node has. A disconnected target does not wait for
 * this node.
 */
bool drbd_flush_forwards(int target, int own_id, u64 connected)
{
	/* @target comes from the network. */
	return target >= 0 && target < DRBD_NODES && target != own_id &&
	       connected & drbd_node_mask(target);
}
EXPORT_SYMBOL_GPL(drbd_flush_forwards);
