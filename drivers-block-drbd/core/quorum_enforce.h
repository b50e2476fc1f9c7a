/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Quorum enforcement
 */
#ifndef DRBD_CORE_QUORUM_ENFORCE_H
#define DRBD_CORE_QUORUM_ENFORCE_H

#include "types.h"

/* Buffer size for drbd_quorum_text() */
#define DRBD_QUORUM_TEXT_SIZE	96

/**
 * struct drbd_quorum_result - result of the quorum calculation
 * @voters: number of voting nodes
 * @quorum_at: how many of them must be reachable
 * @redundancy_at: how many of them must be UpToDate
 * @in_sight: how many are reachable
 * @up_to_date: how many of those are UpToDate
 * @real: there is quorum
 * @by_tiebreaker: quorum was preserved by tiebreakers
 * @by_peer: quorum was inherited from a quorate peer
 */
struct drbd_quorum_result {
	unsigned int voters;
	unsigned int quorum_at;
	unsigned int redundancy_at;
	unsigned int in_sight;
	unsigned int up_to_date;
	bool real;
	bool by_tiebreaker;
	bool by_peer;
};

bool drbd_quorum_enforced(bool configured, bool real, enum drbd_disk disk, bool *restore);
int drbd_quorum_text(char *text, size_t size, enum drbd_disk disk,
		     const struct drbd_quorum_result *result);

#endif
