// SPDX-License-Identifier: GPL-2.0-only
/*
 * Rules for open and close, including auto-promote and auto-demote
 *
 * With auto-promote, opening a device for writing makes the node Primary, and
 * the last writer's close demotes it. An open can arrive during a two-phase
 * commit that relies on the device being closed, right after the Primary died,
 * or during boot before the peers have connected. A short wait is then better
 * than a failed mount. If the open does fail, the errno tells why.
 *
 * The state can change during a wait, so the caller reevaluates after each
 * step.
 */

#include <linux/errno.h>
#include <linux/export.h>

#include "open.h"

/* May this connection become Connected without administrator action? */
bool drbd_conn_may_improve(enum drbd_cstate conn)
{
	return conn > DRBD_C_DISCONNECTING && conn < DRBD_C_CONNECTED;
}
EXPORT_SYMBOL_GPL(drbd_conn_may_improve);

/* May the device be opened read-only? -EAGAIN means possibly soon. */
int drbd_read_open(const struct drbd_read_open *read)
{
	if (!read->have_quorum)
		return -ENODATA;
	if (!read->primary && read->peer_primary && !read->allow_oos)
		return -EMEDIUMTYPE;
	if (read->up_to_date)
		return 0;
	return read->may_improve ? -EAGAIN : -ENODATA;
}
EXPORT_SYMBOL_GPL(drbd_read_open);

/* Errors that do not depend on the state of the data */
static int refusal(const struct drbd_open *open)
{
	if (!open->write && open->udev && !open->read.allow_oos)
		return -EACCES;
	if (open->write && open->read_only)
		return -EACCES;
	if (open->fail_io)
		return -ENOTRECOVERABLE;
	return open->going_down || open->unregistered ? -EAGAIN : 0;
}

static enum drbd_open_step admit(const struct drbd_open *open, int *error)
{
	*error = refusal(open);
	if (*error)
		return DRBD_OPEN_FAIL;
	if (!open->twopc_active || (open->read.primary && !(open->demoting && open->write)) ||
	    (!open->first && !open->write))
		return DRBD_OPEN_COUNT;
	if (!open->nonblock && !open->expired)
		return DRBD_OPEN_WAIT_TWOPC;
	*error = -EAGAIN;
	return DRBD_OPEN_FAIL;
}

static enum drbd_open_step open_for_writing(const struct drbd_open *open, int *error)
{
	if (open->read.primary)
		return DRBD_OPEN_OK;
	if (open->auto_promote && !open->promoted)
		return DRBD_OPEN_PROMOTE;
	*error = open->interrupted ? -ERESTARTSYS : -EROFS;
	return DRBD_OPEN_FAIL;
}

static enum drbd_open_step open_for_reading(const struct drbd_open *open, int *error)
{
	int condition = drbd_read_open(&open->read);

	if (!open->auto_promote && !open->read.primary && !open->read.allow_oos) {
		*error = -EMEDIUMTYPE;
		return DRBD_OPEN_FAIL;
	}
	if (open->auto_promote && !open->nonblock) {
		/* That Primary may be dead. */
		if (condition == -EMEDIUMTYPE && !open->pinged)
			return DRBD_OPEN_PING;
		if (condition == -EAGAIN && !open->expired)
			return DRBD_OPEN_WAIT_CHANGE;
	}
	if (!condition)
		return DRBD_OPEN_OK;
	if (condition == -EAGAIN && !open->nonblock)
		condition = -EMEDIUMTYPE;
	*error = condition;
	return DRBD_OPEN_FAIL;
}

/*
 * The next step of an open; @error is set with DRBD_OPEN_FAIL. The caller
 * records each completed step in @open, and undoes DRBD_OPEN_COUNT by a close
 * if the open fails.
 *
 * Counting waits for a two-phase commit, in which this node may have promised
 * that it has no readers or no writers.
 */
enum drbd_open_step drbd_open_next(const struct drbd_open *open, int *error)
{
	*error = 0;
	if (!open->counted)
		return admit(open, error);
	if (open->unregistered) {
		*error = -ENODEV;
		return DRBD_OPEN_FAIL;
	}
	return open->write ? open_for_writing(open, error) : open_for_reading(open, error);
}
EXPORT_SYMBOL_GPL(drbd_open_next);

enum drbd_auto_promote_step drbd_auto_promote_next(enum drbd_rv rv, bool nonblock,
						   bool may_improve)
{
	if (rv >= DRBD_SS_SUCCESS)
		return DRBD_AUTO_PROMOTE_DONE;
	if (nonblock)
		return DRBD_AUTO_PROMOTE_GIVE_UP;
	switch (rv) {
	case DRBD_SS_CW_FAILED_BY_PEER:
		return DRBD_AUTO_PROMOTE_PAUSE;
	case DRBD_SS_TWO_PRIMARIES:
		return DRBD_AUTO_PROMOTE_WAIT_DEMOTE;
	case DRBD_SS_NO_UP_TO_DATE_DISK:
		return may_improve ? DRBD_AUTO_PROMOTE_WAIT_DISK : DRBD_AUTO_PROMOTE_GIVE_UP;
	default:
		return DRBD_AUTO_PROMOTE_GIVE_UP;
	}
}
EXPORT_SYMBOL_GPL(drbd_auto_promote_next);

/* @writers counts the remaining writable opens of the whole resource. */
bool drbd_auto_demote(bool auto_promote, bool primary, bool explicit_primary,
		      unsigned int writers)
{
	return auto_promote && primary && !explicit_primary && !writers;
}
EXPORT_SYMBOL_GPL(drbd_auto_demote);
