/* SPDX-License-Identifier: GPL-2.0-only */
/* Inputs and effects of state changes */
#ifndef DRBD_EFFECTS_H
#define DRBD_EFFECTS_H

#include "../state/change.h"

extern const struct drbd_states_ops drbd_resource_state_ops;

#endif
