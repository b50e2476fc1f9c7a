// SPDX-License-Identifier: GPL-2.0-only
/*
 * Rules that override the result of the UUID comparison
 *
 * Two disks of the same generation can differ: one may be Inconsistent, or a
 * lost Primary may not have sent the peer acks for its last writes. And the
 * rules about crashes are heuristics, which disk states outweigh.
 *
 * As in the comparison, both nodes decide on what they exchanged, not on what
 * one of them has learned since.
 */

#include <linux/export.h>

#include "uuid_override.h"

/* Missed end of a resync with no bits: protocols before 124 resync anyway. */
void drbd_uuid_missed_without_bits(const struct drbd_compare *c, enum drbd_node_role role,
				   struct drbd_decision *d)
{
	if (c->proto >= 124 || c->comm.bits || c->view->dirty_bits)
		return;
	if (d->strategy == DRBD_SOURCE_USE_BITMAP && d->rule == DRBD_RULE_SOURCE_MISSED_FINISH)
		d->strategy = DRBD_RETRY_CONNECT;
	else if (d->strategy == DRBD_TARGET_USE_BITMAP && role == DRBD_ROLE_PRIMARY &&
		 d->rule == DRBD_RULE_TARGET_PEER_MISSED_FINISH)
		d->strategy = DRBD_REQUIRES_PROTO_124;
}
EXPORT_SYMBOL_GPL(drbd_uuid_missed_without_bits);

/* Resolve Negotiating to the state in the metadata, from the UUID @flags. */
enum drbd_disk drbd_uuid_negotiated_disk(enum drbd_disk disk, u64 flags)
{
	if (disk != DRBD_D_NEGOTIATING)
		return disk;
	return flags & DRBD_UUID_FLAG_INCONSISTENT ? DRBD_D_INCONSISTENT : DRBD_D_CONSISTENT;
}
EXPORT_SYMBOL_GPL(drbd_uuid_negotiated_disk);

/*
 * A peer that is a sync target reports its source's UUID; its bitmap UUID for
 * this node identifies the data that it really has.
 */
static void prefer_source(const struct drbd_compare *c, struct drbd_decision *d)
{
	u64 bp = c->view->bitmap[c->ids->self], own = c->ids->current_uuid;

	d->strategy = DRBD_SOURCE_USE_BITMAP;
	if (!(c->view->flags & DRBD_UUID_FLAG_SYNC_TARGET))
		return;
	if (drbd_uuid_equal(bp, own) && drbd_uuid_equal(c->view->current_uuid, own))
		return;
	d->strategy = DRBD_SOURCE_SET_BITMAP;
	if (!drbd_uuid_real(bp))
		return;
	if (drbd_uuid_equal(c->ids->slots[c->peer].uuid, bp)) {
		d->strategy = DRBD_SOURCE_USE_BITMAP;
		return;
	}
	d->node = drbd_uuid_find_own_slot(c, bp);
	if (d->node != DRBD_NO_NODE)
		d->strategy = DRBD_SOURCE_COPY_BITMAP;
}

static void prefer_target(const struct drbd_compare *c, struct drbd_decision *d)
{
	u64 bs = c->comm.bitmap_uuid, peer = c->view->current_uuid;

	d->strategy = DRBD_TARGET_USE_BITMAP;
	if (!(c->comm.flags & DRBD_UUID_FLAG_SYNC_TARGET))
		return;
	if (drbd_uuid_equal(bs, peer) && drbd_uuid_equal(c->comm.current_uuid, peer))
		return;
	d->strategy = DRBD_TARGET_SET_BITMAP;
	if (!drbd_uuid_real(bs))
		return;
	if (drbd_uuid_equal(c->view->bitmap[c->ids->self], bs)) {
		d->strategy = DRBD_TARGET_USE_BITMAP;
		return;
	}
	d->node = drbd_uuid_find_peer_slot(c, bs);
	if (d->node != DRBD_NO_NODE)
		d->strategy = DRBD_TARGET_CLEAR_BITMAP;
}

static bool both_failed(const struct drbd_decision *d)
{
	return d->strategy == DRBD_SOURCE_IF_BOTH_FAILED ||
	       d->strategy == DRBD_TARGET_IF_BOTH_FAILED;
}

/*
 * Let the better disk be the source where the UUIDs are inconclusive. @own and
 * @peer are the states as exchanged, after drbd_uuid_negotiated_disk().
 */
void drbd_uuid_disk_override(const struct drbd_compare *c, enum drbd_disk own,
			     enum drbd_disk peer, struct drbd_decision *d)
{
	bool one_inconsistent = (own == DRBD_D_INCONSISTENT && peer > DRBD_D_INCONSISTENT) ||
				(peer == DRBD_D_INCONSISTENT && own > DRBD_D_INCONSISTENT);
	bool weak_rule = d->rule == DRBD_RULE_RECONNECTED || d->rule == DRBD_RULE_LOST_QUORUM ||
			 d->rule == DRBD_RULE_BOTH_OFF;
	bool no_sync = d->strategy == DRBD_NO_SYNC;

	if (c->proto < 119) {
		if (!one_inconsistent || !(no_sync || d->rule == DRBD_RULE_BOTH_OFF))
			return;
	} else {
		if (own == peer || own < DRBD_D_INCONSISTENT || peer < DRBD_D_INCONSISTENT ||
		    peer == DRBD_D_UNKNOWN)
			return;
		if (!(both_failed(d) && weak_rule) && !(no_sync && one_inconsistent))
			return;
	}
	if (own > peer)
		prefer_source(c, d);
	else
		prefer_target(c, d);
}
EXPORT_SYMBOL_GPL(drbd_uuid_disk_override);

/* Which node received more of the lost Primary's writes? */
static void reconcile_direction(const struct drbd_compare *c, const struct drbd_lost_primary *lost,
				struct drbd_decision *d)
{
	bool source = c->ids->self < c->peer;

	d->rule = DRBD_RULE_RECONCILE_BITMAP;
	if (!c->comm.bits || !c->view->dirty_bits) {
		source = c->comm.bits;
	} else if (lost->sent_node == lost->received_node && lost->offset_known && lost->offset) {
		source = lost->offset > 0;
		d->rule = DRBD_RULE_RECONCILE_DAGTAG;
	}
	d->strategy = source ? DRBD_SOURCE_USE_BITMAP : DRBD_TARGET_USE_BITMAP;
}

/*
 * Equal UUIDs, but a common Primary was lost: each node may have writes that
 * the other lacks. Without a lost Primary, bits are leftovers of resyncs.
 *
 * If both have bits, both must have reported a lost Primary, or they could not
 * reach the same result.
 */
void drbd_uuid_reconcile(const struct drbd_compare *c, enum drbd_disk own, enum drbd_disk peer,
			 const struct drbd_lost_primary *lost, struct drbd_decision *d)
{
	u64 crashed = DRBD_UUID_FLAG_CRASHED_PRIMARY | DRBD_UUID_FLAG_PRIMARY_LOST_QUORUM;

	if (d->strategy != DRBD_NO_SYNC || own != DRBD_D_UP_TO_DATE ||
	    peer != DRBD_D_UP_TO_DATE || !c->connecting ||
	    ((c->comm.flags | c->view->flags) & crashed))
		return;
	if (!c->comm.bits && !c->view->dirty_bits)
		return;
	if (c->comm.bits && c->view->dirty_bits) {
		if (!lost->sent || !lost->received)
			return;
	} else if (!lost->sent && !lost->received) {
		return;
	}
	d->reconcile = true;
	reconcile_direction(c, lost, d);
}
EXPORT_SYMBOL_GPL(drbd_uuid_reconcile);
