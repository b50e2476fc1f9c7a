/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Rules for open and close, including auto-promote and auto-demote
 */
#ifndef DRBD_CORE_OPEN_H
#define DRBD_CORE_OPEN_H

#include "types.h"

/**
 * struct drbd_read_open - what a read-only open depends on
 * @have_quorum: the volume has quorum
 * @primary: this node is Primary
 * @peer_primary: a peer is Primary, without allow-two-primaries
 * @allow_oos: debugging override: allow reading stale data
 * @up_to_date: the local disk or a peer's disk is UpToDate
 * @may_improve: drbd_conn_may_improve() for some connection
 */
struct drbd_read_open {
	bool have_quorum;
	bool primary;
	bool peer_primary;
	bool allow_oos;
	bool up_to_date;
	bool may_improve;
};

/**
 * enum drbd_open_step - what an open has to do next
 * @DRBD_OPEN_OK: succeed
 * @DRBD_OPEN_FAIL: fail
 * @DRBD_OPEN_WAIT_TWOPC: wait for the two-phase commit to end, at most for
 *	auto-promote-timeout
 * @DRBD_OPEN_COUNT: increment the open count
 * @DRBD_OPEN_PROMOTE: promote
 * @DRBD_OPEN_PING: ping all peers
 * @DRBD_OPEN_WAIT_CHANGE: wait for the result of drbd_read_open() to change, at
 *	most for auto-promote-timeout
 */
enum drbd_open_step {
	DRBD_OPEN_OK,
	DRBD_OPEN_FAIL,
	DRBD_OPEN_WAIT_TWOPC,
	DRBD_OPEN_COUNT,
	DRBD_OPEN_PROMOTE,
	DRBD_OPEN_PING,
	DRBD_OPEN_WAIT_CHANGE,
};

/**
 * struct drbd_open - state of an open in progress
 * @read: conditions for reading; role and override also apply to writers
 * @write: opened for writing
 * @nonblock: opened with O_NDELAY
 * @udev: the opener is systemd-udevd
 * @read_only: the block device is set read-only
 * @fail_io: I/O fails after a forced demotion
 * @going_down: the resource is being taken down
 * @unregistered: the device is being deleted
 * @twopc_active: a two-phase commit is in progress
 * @demoting: it demotes this node, provided that there is no writer
 * @first: the device is not open yet
 * @auto_promote: option auto-promote
 * @counted: DRBD_OPEN_COUNT is done
 * @promoted: DRBD_OPEN_PROMOTE is done, or failed
 * @interrupted: DRBD_OPEN_PROMOTE was interrupted by a signal
 * @pinged: DRBD_OPEN_PING is done
 * @expired: a wait timed out
 */
struct drbd_open {
	struct drbd_read_open read;
	bool write;
	bool nonblock;
	bool udev;
	bool read_only;
	bool fail_io;
	bool going_down;
	bool unregistered;
	bool twopc_active;
	bool demoting;
	bool first;
	bool auto_promote;
	bool counted;
	bool promoted;
	bool interrupted;
	bool pinged;
	bool expired;
};

/**
 * enum drbd_auto_promote_step - what to do after an auto-promote attempt
 * @DRBD_AUTO_PROMOTE_DONE: nothing, this node is Primary
 * @DRBD_AUTO_PROMOTE_GIVE_UP: the open fails
 * @DRBD_AUTO_PROMOTE_PAUSE: try again after 100 ms
 * @DRBD_AUTO_PROMOTE_WAIT_DEMOTE: try again when no peer is Primary and some
 *	disk is UpToDate
 * @DRBD_AUTO_PROMOTE_WAIT_DISK: try again when some disk is UpToDate
 *
 * All waits are bounded by auto-promote-timeout.
 */
enum drbd_auto_promote_step {
	DRBD_AUTO_PROMOTE_DONE,
	DRBD_AUTO_PROMOTE_GIVE_UP,
	DRBD_AUTO_PROMOTE_PAUSE,
	DRBD_AUTO_PROMOTE_WAIT_DEMOTE,
	DRBD_AUTO_PROMOTE_WAIT_DISK,
};

bool drbd_conn_may_improve(enum drbd_cstate conn);
int drbd_read_open(const struct drbd_read_open *read);
enum drbd_open_step drbd_open_next(const struct drbd_open *open, int *error);
enum drbd_auto_promote_step drbd_auto_promote_next(enum drbd_rv rv, bool nonblock,
						   bool may_improve);
bool drbd_auto_demote(bool auto_promote, bool primary, bool explicit_primary,
		      unsigned int writers);

#endif
