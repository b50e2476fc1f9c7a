/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Implied state changes
 *
 * Call drbd_state_sanitize(), compute quorum from the new state into
 * quorum_computed of each device, then call drbd_state_sanitize_io(). Both only
 * modify the new copies.
 */
#ifndef DRBD_CORE_STATE_SANITIZE_H
#define DRBD_CORE_STATE_SANITIZE_H

#include "state.h"

void drbd_state_want_replication(struct drbd_state_pd *pd, bool enable);
void drbd_state_sanitize(struct drbd_state *s, unsigned int flags);
void drbd_state_sanitize_io(struct drbd_state *s, unsigned int flags);

#endif
