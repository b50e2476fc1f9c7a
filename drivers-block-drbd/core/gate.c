// SPDX-License-Identifier: GPL-2.0-only
/*
 * Admission of application requests
 *
 * A request that is not admitted yet holds no resources and needs no attention
 * on a state change, so this is where new requests wait. Requests that are
 * going to fail skip most of the waiting.
 */

#include <linux/export.h>

#include "gate.h"

/**
 * drbd_gate() - may an application request proceed?
 * @gate: state of the device
 *
 * The current UUID is only rotated while I/O is not suspended, since the
 * rotation may turn out to be unnecessary on resume. Without quorum or data it
 * stays pending for the next successful write. A request admitted with
 * @gate->io_error set must be failed, whatever the state is by then.
 *
 * After counting the request as in flight and a full memory barrier, the caller
 * must recheck the suspend count and back out if it was raised.
 *
 * Return: what to do with the request.
 */
enum drbd_admission drbd_gate(const struct drbd_gate *gate)
{
	if (!gate->io_error && (gate->suspended || gate->suspend_count || gate->unstable))
		return DRBD_ADMIT_WAIT;
	if (!gate->io_error && gate->want_new_uuid)
		return DRBD_ADMIT_NEW_UUID;
	return gate->in_flight < gate->limit ? DRBD_ADMIT : DRBD_ADMIT_WAIT;
}
EXPORT_SYMBOL_GPL(drbd_gate);

/*
 * Must an admitted write go through admission again? It may have waited a long
 * time for the activity log or a conflicting write. If a replica was lost
 * meanwhile, the write must not happen under the old UUID.
 */
bool drbd_gate_sends_back(const struct drbd_gate *gate)
{
	return !gate->io_error && (gate->suspended || gate->want_new_uuid);
}
EXPORT_SYMBOL_GPL(drbd_gate_sends_back);
