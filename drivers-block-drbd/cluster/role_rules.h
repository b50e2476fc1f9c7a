/* SPDX-License-Identifier: GPL-2.0-only */
/* Role changes, auto-promote and fencing */
#ifndef DRBD_ROLE_RULES_H
#define DRBD_ROLE_RULES_H

#include "../proto/names.h"

enum drbd_role_flags {
	DRBD_ROLE_LOCAL_UP_TO_DATE = 1 << 0,
	DRBD_ROLE_OUTDATE_PEERS = 1 << 1,	/* those that are DUnknown */
	DRBD_ROLE_IGNORE_OPENERS = 1 << 2,	/* they get I/O errors */
};

/* What to do after an attempt to change the role */
enum drbd_role_step {
	DRBD_ROLE_DONE,
	DRBD_ROLE_FAIL,
	DRBD_ROLE_RETRY,
	DRBD_ROLE_WAIT_CHANGE,	/* retry after the next state change */
	DRBD_ROLE_BACK_OFF,	/* random delay, ping peers, retry */
	DRBD_ROLE_WAIT_PING,	/* likewise, after ping-timeout */
	DRBD_ROLE_WAIT_DISK,	/* then drbd_role_step_after_wait() */
	DRBD_ROLE_FENCE,	/* then drbd_role_step_after_fence() */
	/* likewise, only DUnknown peers of a Consistent disk */
	DRBD_ROLE_FENCE_UNKNOWN,
};

/* Maximum failed attempts; see drbd_role_next_step() for those that count. */
#define DRBD_ROLE_TRIES		4

/* State of a role change; the caller sets the members above @flags */
struct drbd_role_change {
	bool primary;
	bool force;
	bool auto_demote;	/* skipped if promoted by a command */
	bool unpinged;		/* first attempt, made without a ping */
	unsigned int flags;	/* enum drbd_role_flags */
	unsigned int tries;	/* failed attempts */
	bool nop_seen;		/* got DRBD_SS_PRIMARY_NOP */
	bool two_primaries_seen;
	bool fenced;
	bool fencing_unknown;	/* in DRBD_ROLE_FENCE_UNKNOWN */
	bool split_brain;	/* forced although fencing failed */
	bool raised;		/* the change declares a disk UpToDate */
};

enum drbd_role_step drbd_role_next_step(struct drbd_role_change *change,
					enum drbd_rv rv);
enum drbd_role_step drbd_role_step_after_wait(struct drbd_role_change *change,
					      bool became_up_to_date);
enum drbd_role_step drbd_role_step_after_fence(struct drbd_role_change *change,
					       unsigned int tried,
					       unsigned int failed);
bool drbd_promote_settled(enum drbd_disk disk, bool consistent_peer,
			  bool reconciling);
enum drbd_disk drbd_promote_own_disk(unsigned int flags, enum drbd_disk disk,
				     bool up_to_date_peer);
enum drbd_disk drbd_promote_peer_disk(unsigned int flags, enum drbd_disk pdsk);

struct drbd_read_open_input {
	bool have_quorum;
	bool primary;
	bool peer_primary;	/* without allow-two-primaries */
	bool allow_oos;		/* module parameter */
	bool up_to_date;	/* the local disk or a peer's */
	bool may_improve;	/* see drbd_conn_may_connect() */
};

/* What an open does next; waits are bounded by auto-promote-timeout */
enum drbd_open_step {
	DRBD_OPEN_OK,
	DRBD_OPEN_FAIL,
	DRBD_OPEN_WAIT_TWOPC,
	DRBD_OPEN_COUNT,	/* increment the open count */
	DRBD_OPEN_PROMOTE,
	DRBD_OPEN_PING,
	DRBD_OPEN_WAIT_CHANGE,	/* until drbd_open_check_read() changes */
};

/* An open in progress; the members from @counted on record the steps done */
struct drbd_open_state {
	struct drbd_read_open_input read;
	bool write;
	bool nonblock;
	bool udev;	/* the opener is systemd-udevd */
	bool read_only;	/* the block device is */
	bool fail_io;	/* after a forced demotion */
	bool going_down;
	bool unregistered;
	bool twopc_active;
	bool changing_role;	/* by the active two-phase commit */
	bool first;	/* the device is not open yet */
	bool auto_promote;
	bool counted;
	bool promoted;	/* successfully or not */
	bool interrupted;
	bool pinged;
	bool expired;	/* a wait timed out */
};

bool drbd_conn_may_connect(enum drbd_cstate conn);
int drbd_open_check_read(const struct drbd_read_open_input *read);
enum drbd_open_step drbd_open_next_step(const struct drbd_open_state *open,
					int *error);
bool drbd_auto_promote_may_retry(enum drbd_rv rv, bool may_improve);

/* Input of the fencing rules, over all volumes of one connection */
struct drbd_fence_conn {
	enum drbd_fencing fencing;
	enum drbd_cstate conn;
	bool primary;
	enum drbd_disk best_disk;
	enum drbd_disk best_pdsk;
	bool intentional_diskless;
	bool helper_disabled;
};

enum drbd_fence_plan {
	DRBD_FENCE_CONNECTED,	/* not fenced */
	DRBD_FENCE_NO_DATA,	/* not fenced, nothing to protect; resume I/O */
	DRBD_FENCE_NOT_NEEDED,	/* counts as fenced */
	DRBD_FENCE_RUN,		/* call the fence-peer helper */
};

/* Meaning of the helper's exit code */
struct drbd_fence_result {
	enum drbd_disk pdsk;	/* upper limit for the peer's disks */
	enum drbd_disk disk;	/* upper limit for the local disks */
	bool broken;		/* invalid exit code */
	bool against_policy;	/* STONITH that was not asked for */
	const char *reason;
};

bool drbd_fence_at_teardown(const struct drbd_fence_conn *c);
enum drbd_fence_plan drbd_fence_plan(const struct drbd_fence_conn *c);
void drbd_fence_result(int exit_code, enum drbd_fencing fencing,
		       enum drbd_disk best_disk,
		       struct drbd_fence_result *result);
bool drbd_fence_succeeded(enum drbd_disk best_pdsk);

#endif
