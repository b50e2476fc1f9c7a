/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Conversion between the state vector and P_STATE
 */
#ifndef DRBD_CORE_STATE_TELL_H
#define DRBD_CORE_STATE_TELL_H

#include "state.h"
#include "wire_state.h"

void drbd_state_tell(const struct drbd_state *s, unsigned int d, unsigned int c,
		     enum drbd_state_when when, struct drbd_wire_state *wire);
bool drbd_state_told_late(const struct drbd_state *s, unsigned int d, unsigned int c, u8 before,
			  u8 told, enum drbd_disk disk);

#endif
