/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Inputs and effects of state changes
 */
#ifndef DRBD_ENGINE_RESOURCE_STATE_H
#define DRBD_ENGINE_RESOURCE_STATE_H

#include "states.h"

extern const struct drbd_states_ops drbd_resource_state_ops;

#endif
