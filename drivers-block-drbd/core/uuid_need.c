// SPDX-License-Identifier: GPL-2.0-only
/*
 * When to perform a pending rotation of the current UUID
 *
 * A state change only marks the rotation as pending; the next request triggers
 * it and waits for it. That way, peers lost at the same time are left behind
 * with the same UUID, and an idle Primary does not rotate at all. If writes
 * were in flight when a peer was lost, the rotation precedes their completion.
 *
 * Nothing is rotated while I/O is suspended, since the peer may return and get
 * the writes resent. The rotation must then happen before I/O resumes.
 */

#include <linux/export.h>

#include "uuid_need.h"

/* Returns DRBD_NEED_* actions. The caller serializes them per device. */
unsigned int drbd_uuid_need_consume(enum drbd_need_event event,
				    const struct drbd_need_state *state)
{
	bool may_create = state->quorum && state->accessible;

	if (!state->due)
		return 0;
	switch (event) {
	case DRBD_NEED_REQUEST:
		/*
		 * Without quorum or data, stay pending: the peer will miss what
		 * is written once they are back.
		 */
		if (state->suspended || !may_create)
			return 0;
		return DRBD_NEED_PING | DRBD_NEED_CREATE | DRBD_NEED_CLEAR;
	case DRBD_NEED_CONN_LOST:
		if (state->suspended || !may_create || state->lost_quorum || !state->unfinished)
			return 0;
		/*
		 * Clear first, so as not to miss a second loss during the ping.
		 */
		return DRBD_NEED_CLEAR_FIRST | DRBD_NEED_PING | DRBD_NEED_CREATE;
	case DRBD_NEED_UNSUSPEND:
		return DRBD_NEED_HOLD | DRBD_NEED_CREATE | DRBD_NEED_CLEAR;
	case DRBD_NEED_DISK_FAILED:
		if (state->suspended)
			return 0;
		return DRBD_NEED_CREATE | DRBD_NEED_CLEAR;
	case DRBD_NEED_FENCED:
	case DRBD_NEED_RESUME_IO:
	case DRBD_NEED_PEER_REBOOTED:
		/* These resume I/O right afterwards. */
		return DRBD_NEED_CREATE | DRBD_NEED_CLEAR;
	case DRBD_NEED_PEER_BACK:
	case DRBD_NEED_DEMOTED:
		return DRBD_NEED_CLEAR;
	}
	return 0;
}
EXPORT_SYMBOL_GPL(drbd_uuid_need_consume);
