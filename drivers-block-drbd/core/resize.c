// SPDX-License-Identifier: GPL-2.0-only
/*
 * The resize command and the resync of the new area
 *
 * The new area differs between nodes, so each pair must agree on a source
 * without negotiating. A Primary is the source, as it may write there at once;
 * otherwise the node ids decide. With peers that lack two-phase commit for
 * resizing, the new size spreads through P_SIZES, and each node only resyncs
 * with its neighbors in node id order. That reaches all nodes without a resync
 * between every pair.
 *
 * The rules for resizing by two-phase commit are with the twopc code.
 */

#include <linux/bits.h>
#include <linux/bitops.h>
#include <linux/export.h>

#include "resize.h"

#define AL_KIB_MIN		32
#define AL_KIB_MAX		(16 * 1024 * 1024)
#define AL_STRIPES_MAX		1024
#define AL_STRIPE_KIB_MIN	4

enum drbd_resize_error drbd_al_layout_check(u32 stripes, u32 stripe_kib)
{
	u64 kib = (u64)stripes * stripe_kib;

	if (stripes > AL_STRIPES_MAX || kib > AL_KIB_MAX)
		return DRBD_RESIZE_AL_TOO_BIG;
	if (stripe_kib < AL_STRIPE_KIB_MIN || kib < AL_KIB_MIN)
		return DRBD_RESIZE_AL_TOO_SMALL;
	return stripe_kib % 4 ? DRBD_RESIZE_INVALID : DRBD_RESIZE_OK;
}
EXPORT_SYMBOL_GPL(drbd_al_layout_check);

static bool is_old(const struct drbd_resize_peer *peer)
{
	return peer->repl == DRBD_R_ESTABLISHED && peer->protocol < 111;
}

static bool lacks_primary(const struct drbd_resize *resize)
{
	bool old = false;
	unsigned int i;

	if (resize->primary && resize->disk == DRBD_D_UP_TO_DATE)
		return false;
	for (i = 0; i < resize->count; i++) {
		const struct drbd_resize_peer *peer = &resize->peers[i];

		if (!is_old(peer))
			continue;
		if (peer->primary && peer->pdsk == DRBD_D_UP_TO_DATE)
			return false;
		old = true;
	}
	return old;
}

enum drbd_resize_error drbd_resize_check(const struct drbd_resize *resize)
{
	unsigned int i;

	if (resize->disk < DRBD_D_NEGOTIATING)
		return DRBD_RESIZE_NO_DISK;
	for (i = 0; i < resize->count; i++) {
		if (resize->peers[i].repl > DRBD_R_ESTABLISHED)
			return DRBD_RESIZE_RESYNC;
	}
	if (resize->size > resize->own_max)
		return DRBD_RESIZE_DISK_TOO_SMALL;
	if (lacks_primary(resize))
		return DRBD_RESIZE_NO_PRIMARY;
	for (i = 0; resize->no_resync && i < resize->count; i++) {
		if (resize->peers[i].conn == DRBD_C_CONNECTED && resize->peers[i].protocol < 93)
			return DRBD_RESIZE_NEED_APV_93;
	}
	if (resize->change_al)
		return drbd_al_layout_check(resize->al_stripes, resize->al_stripe_kib);
	return DRBD_RESIZE_OK;
}
EXPORT_SYMBOL_GPL(drbd_resize_check);

/* Resize by P_SIZES: the next lower and next higher node id in @diskful */
u64 drbd_grow_neighbours(u64 diskful, int node_id)
{
	u64 lower = diskful & (drbd_node_mask(node_id) - 1);
	u64 higher = diskful & ~(drbd_node_mask(node_id) - 1) & ~drbd_node_mask(node_id);
	u64 mask = 0;

	if (lower)
		mask |= BIT_ULL(fls64(lower) - 1);
	if (higher)
		mask |= BIT_ULL(__ffs64(higher));
	return mask;
}
EXPORT_SYMBOL_GPL(drbd_grow_neighbours);

/* Resize by P_SIZES: is this node the sync source for the new area? */
bool drbd_grow_is_source(const struct drbd_grow_peer *p)
{
	if (p->primary != p->peer_primary)
		return p->primary;
	return p->protocol >= 111 ? p->node_id < p->peer_id : p->resolves;
}
EXPORT_SYMBOL_GPL(drbd_grow_is_source);
