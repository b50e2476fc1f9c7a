// SPDX-License-Identifier: GPL-2.0-only
/*
 * Splitting discards into discard and zero-out for the backing device
 *
 * Replicas must stay identical. A device only discards whole chunks, so the
 * partial chunks at both ends would differ between devices of different
 * geometry; they are zeroed instead. This is only used on devices whose whole
 * chunks read back as zeroes after a discard.
 */

#include <linux/export.h>
#include <linux/math64.h>
#include <linux/minmax.h>

#include "discard.h"

/* In sectors; keeps the byte count within 32 bits. */
#define LARGEST		4194304U

/* @granularity (0 if unknown) and @alignment are in bytes. */
void drbd_discard_geometry(u32 granularity, u32 alignment, u32 max_sectors,
			   struct drbd_discard_geometry *geometry)
{
	u32 largest = min(max_sectors, LARGEST);

	geometry->granularity = max(granularity >> DRBD_SECTOR_SHIFT, 1U);
	geometry->offset = (alignment >> DRBD_SECTOR_SHIFT) % geometry->granularity;
	geometry->max = largest - largest % geometry->granularity;
}
EXPORT_SYMBOL_GPL(drbd_discard_geometry);

/* Zero out a peer's discard unless discarding is known to yield zeroes. */
unsigned int drbd_discard_peer_flags(unsigned int flags, bool can_discard,
				     bool zeroes_if_aligned)
{
	return can_discard && zeroes_if_aligned ? flags : flags | DRBD_DISCARD_ZERO_OUT;
}
EXPORT_SYMBOL_GPL(drbd_discard_peer_flags);

static void take(struct drbd_discard_range *left, struct drbd_discard_range *piece, u32 sectors)
{
	piece->sector = left->sector;
	piece->sectors = sectors;
	left->sector += sectors;
	left->sectors -= sectors;
}

/*
 * Split the next @piece off @left; false if nothing is left. A failed piece
 * fails the request but is no reason to detach.
 */
bool drbd_discard_next(const struct drbd_discard_geometry *geometry, unsigned int flags,
		       struct drbd_discard_range *left, struct drbd_discard_range *piece,
		       enum drbd_discard_op *op)
{
	u32 chunk = geometry->granularity, in_chunk, whole;

	if (!left->sectors)
		return false;
	*op = DRBD_DISCARD_ZERO;
	if (!(flags & DRBD_DISCARD_TRIM))
		*op = DRBD_DISCARD_ZERO_KEEP;
	if (flags != DRBD_DISCARD_TRIM || !geometry->max || left->sectors < chunk) {
		take(left, piece, left->sectors);
		return true;
	}

	div_u64_rem(left->sector + chunk - geometry->offset, chunk, &in_chunk);
	if (in_chunk) {
		take(left, piece,
		     left->sectors / 2 < chunk ? left->sectors : chunk - in_chunk);
		return true;
	}
	whole = left->sectors - left->sectors % chunk;
	*op = DRBD_DISCARD;
	take(left, piece, min(whole, geometry->max));
	return true;
}
EXPORT_SYMBOL_GPL(drbd_discard_next);
