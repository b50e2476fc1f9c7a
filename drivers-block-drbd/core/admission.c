// SPDX-License-Identifier: GPL-2.0-only
/*
 * Per-peer routing of application writes, congestion and request timeouts
 *
 * Each write is routed atomically with respect to state changes. For every
 * peer, the write is then either replicated, announced with P_OUT_OF_SYNC, or
 * recorded in the bitmap.
 */

#include <linux/export.h>

#include "admission.h"

/* First protocol version with Ahead/Behind */
#define PROTO_AHEAD	96

/*
 * @replicate is false during a resync without replication. The caller closes
 * the epoch when the result changes for a peer.
 */
enum drbd_send drbd_send_decision(enum drbd_disk peer_disk, enum drbd_repl repl,
				  bool replicate)
{
	bool resyncs = repl >= DRBD_R_WF_BITMAP_T && repl < DRBD_R_AHEAD;

	if (peer_disk == DRBD_D_UP_TO_DATE)
		return DRBD_SEND_DATA;
	if (peer_disk == DRBD_D_INCONSISTENT && replicate &&
	    (repl == DRBD_R_ESTABLISHED || resyncs))
		return DRBD_SEND_DATA;

	/* A paused source may not know yet that its target is Inconsistent. */
	if (repl == DRBD_R_AHEAD || repl == DRBD_R_WF_BITMAP_S ||
	    (repl == DRBD_R_PAUSED_SYNC_S && peer_disk == DRBD_D_CONSISTENT))
		return DRBD_SEND_OUT_OF_SYNC;
	if (repl >= DRBD_R_ESTABLISHED &&
	    (peer_disk == DRBD_D_OUTDATED ||
	     (peer_disk == DRBD_D_INCONSISTENT && !replicate)))
		return DRBD_SEND_OUT_OF_SYNC;
	return DRBD_SEND_NOTHING;
}
EXPORT_SYMBOL_GPL(drbd_send_decision);

/**
 * drbd_state_before_data() - must P_STATE precede the next write?
 * @told: local disk state last reported to the peer
 * @disk: current local disk state
 *
 * A peer marks writes from a diskless node as out of sync towards that node,
 * whose activity log does not cover them. It must therefore learn of the lost
 * disk before the first write that the disk missed. The sender checks this for
 * each P_DATA, P_TRIM and P_ZEROES.
 *
 * Return: true if P_STATE must be sent first, on the same stream.
 */
bool drbd_state_before_data(enum drbd_disk told, enum drbd_disk disk)
{
	return told >= DRBD_D_INCONSISTENT && disk < DRBD_D_INCONSISTENT;
}
EXPORT_SYMBOL_GPL(drbd_state_before_data);

enum drbd_congested drbd_congested(const struct drbd_congestion *congestion)
{
	if (congestion->policy == DRBD_CONGESTION_BLOCK ||
	    congestion->protocol < PROTO_AHEAD || !congestion->sends_data ||
	    !congestion->up_to_date)
		return DRBD_CONGESTED_NOT;
	if (congestion->fill && congestion->in_flight >= congestion->fill)
		return DRBD_CONGESTED_FILL;
	if (congestion->hot_extents >= congestion->extents)
		return DRBD_CONGESTED_EXTENTS;
	return DRBD_CONGESTED_NOT;
}
EXPORT_SYMBOL_GPL(drbd_congested);

/* Rechecked by the worker; DRBD_CONGESTION_BLOCK means do nothing. */
enum drbd_on_congestion drbd_congestion_action(enum drbd_on_congestion policy,
					       u32 in_flight)
{
	return in_flight ? policy : DRBD_CONGESTION_BLOCK;
}
EXPORT_SYMBOL_GPL(drbd_congestion_action);

static bool after(u64 now, u64 since, u64 limit)
{
	return (s64)(now - since - limit) > 0;
}

/*
 * @t describes the oldest sent request that is pending or, failing that, not
 * done. The peer is not to blame for a barrier that this node has not sent.
 */
enum drbd_timeout drbd_net_timeout(const struct drbd_net_timeout *t)
{
	if (!t->limit || !after(t->now, t->sent, t->limit) ||
	    !after(t->now, t->connected, t->limit))
		return DRBD_TIMEOUT_NOT;
	if (t->pending)
		return DRBD_TIMEOUT_REQUEST;
	if (t->same_epoch)
		return DRBD_TIMEOUT_NO_BARRIER;
	return after(t->now, t->barrier, t->limit) ? DRBD_TIMEOUT_BARRIER : DRBD_TIMEOUT_NOT;
}
EXPORT_SYMBOL_GPL(drbd_net_timeout);

/*
 * Has disk-timeout (@limit, 0 for none) expired for the oldest local request?
 * All times are in one unit that wraps at 64 bits.
 */
bool drbd_disk_timeout(u64 now, u64 limit, u64 submitted, u64 attached)
{
	return limit && after(now, submitted, limit) && after(now, attached, limit);
}
EXPORT_SYMBOL_GPL(drbd_disk_timeout);
