/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Reader of the on-disk activity log, for tests
 */
#ifndef DRBD_TESTS_ACTLOG_REPLAY_H
#define DRBD_TESTS_ACTLOG_REPLAY_H

#include "../state/meta_types.h"

void drbd_al_block_init(void *block);
bool drbd_al_block_valid(const void *block);
int drbd_al_replay(const struct drbd_al_ring *ring, const void *area,
		   u32 *extent, unsigned int slots, u32 *newest);

#endif
