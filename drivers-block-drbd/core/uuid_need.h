/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * When to perform a pending rotation of the current UUID
 */
#ifndef DRBD_CORE_UUID_NEED_H
#define DRBD_CORE_UUID_NEED_H

#include <linux/bits.h>
#include <linux/types.h>

/**
 * enum drbd_need_event - events that may trigger a pending rotation
 * @DRBD_NEED_REQUEST: an application request arrived
 * @DRBD_NEED_CONN_LOST: a connection went down
 * @DRBD_NEED_UNSUSPEND: a state change is about to end the suspension of I/O
 * @DRBD_NEED_DISK_FAILED: a peer's UpToDate disk, or a Primary's local one,
 *	failed
 * @DRBD_NEED_FENCED: all peers are known to be Outdated at most
 * @DRBD_NEED_RESUME_IO: the administrator resumes I/O
 * @DRBD_NEED_PEER_REBOOTED: a handshake ends because the peer lost writes that
 *	it was sent
 * @DRBD_NEED_PEER_BACK: the peer that was being fenced is fully connected again
 * @DRBD_NEED_DEMOTED: this node became Secondary
 */
enum drbd_need_event {
	DRBD_NEED_REQUEST,
	DRBD_NEED_CONN_LOST,
	DRBD_NEED_UNSUSPEND,
	DRBD_NEED_DISK_FAILED,
	DRBD_NEED_FENCED,
	DRBD_NEED_RESUME_IO,
	DRBD_NEED_PEER_REBOOTED,
	DRBD_NEED_PEER_BACK,
	DRBD_NEED_DEMOTED,
};

/**
 * struct drbd_need_state - input of drbd_uuid_need_consume()
 * @due: a rotation is pending
 * @suspended: I/O is suspended
 * @quorum: the device has quorum
 * @accessible: data is accessible
 * @lost_quorum: lost quorum as Primary, and has not regained it
 * @unfinished: there are incomplete writes
 */
struct drbd_need_state {
	bool due;
	bool suspended;
	bool quorum;
	bool accessible;
	bool lost_quorum;
	bool unfinished;
};

/* Actions returned by drbd_uuid_need_consume(), in this order */
#define DRBD_NEED_CLEAR_FIRST	BIT(0)	/* clear the pending flag */
#define DRBD_NEED_HOLD		BIT(1)	/* keep susp_uuid set */
#define DRBD_NEED_PING		BIT(2)	/* ping all peers and wait */
#define DRBD_NEED_CREATE	BIT(3)	/* rotate the UUID */
#define DRBD_NEED_CLEAR		BIT(4)	/* clear the flag, wake waiters */

unsigned int drbd_uuid_need_consume(enum drbd_need_event event,
				    const struct drbd_need_state *state);

#endif
