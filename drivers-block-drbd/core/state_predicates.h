/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Predicates on disk states, shared by the state rules
 */
#ifndef DRBD_CORE_STATE_PREDICATES_H
#define DRBD_CORE_STATE_PREDICATES_H

#include "state.h"

/* Inclusive limits of the local (disk) and the peer's (pdsk) disk state */
struct drbd_state_clamp {
	u8 disk_min;
	u8 disk_max;
	u8 pdsk_min;
	u8 pdsk_max;
};

const struct drbd_state_clamp *drbd_state_clamp(enum drbd_repl repl);
bool drbd_state_may_be_up_to_date(const struct drbd_state *s, unsigned int d);
bool drbd_state_foreign_primary(const struct drbd_state *s, unsigned int d);
bool drbd_state_may_be_outdated(const struct drbd_state *s, unsigned int d);
bool drbd_state_lost_primary(const struct drbd_state_conn *conn, unsigned int flags);
bool drbd_state_sole_authority(const struct drbd_state *s, unsigned int d, unsigned int flags);
bool drbd_state_goes_back(const struct drbd_state *s, unsigned int d, unsigned int c);
bool drbd_state_superseded(const struct drbd_state *s, unsigned int d, unsigned int c);
u64 drbd_state_stale_peers(const struct drbd_state *s, unsigned int d);
u64 drbd_state_compared(const struct drbd_state *s, unsigned int d);
enum drbd_disk drbd_state_disk_from_md(const struct drbd_state *s, unsigned int d);

#endif
