/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Splitting discards into discard and zero-out for the backing device
 */
#ifndef DRBD_CORE_DISCARD_H
#define DRBD_CORE_DISCARD_H

#include "types.h"

/* Discard flags */
#define DRBD_DISCARD_TRIM	1	/* may deallocate */
#define DRBD_DISCARD_ZERO_OUT	2	/* must read back as zeroes */

/**
 * struct drbd_discard_geometry - discard limits of a backing device
 * @granularity: smallest discard, in sectors
 * @offset: discard alignment in sectors, below @granularity
 * @max: largest discard in sectors, a multiple of @granularity; 0 for none
 */
struct drbd_discard_geometry {
	u32 granularity;
	u32 offset;
	u32 max;
};

/**
 * enum drbd_discard_op - what to do with a range
 * @DRBD_DISCARD: discard it
 * @DRBD_DISCARD_ZERO: zero it out, deallocating if possible
 * @DRBD_DISCARD_ZERO_KEEP: zero it out without deallocating
 */
enum drbd_discard_op {
	DRBD_DISCARD,
	DRBD_DISCARD_ZERO,
	DRBD_DISCARD_ZERO_KEEP,
};

struct drbd_discard_range {
	u64 sector;
	u32 sectors;
};

void drbd_discard_geometry(u32 granularity, u32 alignment, u32 max_sectors,
			   struct drbd_discard_geometry *geometry);
unsigned int drbd_discard_peer_flags(unsigned int flags, bool can_discard,
				     bool zeroes_if_aligned);
bool drbd_discard_next(const struct drbd_discard_geometry *geometry, unsigned int flags,
		       struct drbd_discard_range *left, struct drbd_discard_range *piece,
		       enum drbd_discard_op *op);

#endif
