/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Admission of application requests
 */
#ifndef DRBD_CORE_GATE_H
#define DRBD_CORE_GATE_H

#include "types.h"

/**
 * enum drbd_admission - what happens to an application request
 * @DRBD_ADMIT: proceed
 * @DRBD_ADMIT_WAIT: wait
 * @DRBD_ADMIT_NEW_UUID: trigger a rotation of the current UUID, once, and wait
 */
enum drbd_admission {
	DRBD_ADMIT,
	DRBD_ADMIT_WAIT,
	DRBD_ADMIT_NEW_UUID,
};

/**
 * struct drbd_gate - input of the admission check
 * @io_error: I/O on this volume is being failed
 * @suspended: the resource is suspended
 * @suspend_count: number of short internal suspensions of the device
 * @unstable: see drbd_state_unstable()
 * @want_new_uuid: the current UUID must be rotated first
 * @in_flight: number of admitted requests
 * @limit: maximum for @in_flight
 */
struct drbd_gate {
	bool io_error;
	bool suspended;
	unsigned int suspend_count;
	bool unstable;
	bool want_new_uuid;
	unsigned int in_flight;
	unsigned int limit;
};

enum drbd_admission drbd_gate(const struct drbd_gate *gate);
bool drbd_gate_sends_back(const struct drbd_gate *gate);

#endif
