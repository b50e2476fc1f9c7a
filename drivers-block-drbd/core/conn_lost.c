// SPDX-License-Identifier: GPL-2.0-only
/*
 * When a connection is lost, and what has to be cleaned up then, in which order
 *
 * Most of the order follows from what waits for what. Nothing new may come in before
 * anything is drained. What is not at a disk yet is cancelled before one waits for the
 * disk, or the wait need not end, as a write may wait for a conflict with a resync
 * request whose answer will never come. And as there is work of the sender that others
 * queue while they finish, it has to be waited for more than once.
 *
 * Two rules are about data. A write that misses the peer may not be completed before the
 * generation has a new name, or both nodes go on with different data under the same one.
 * And survivors of a Primary compare positions only after what they received is in their
 * bitmaps, but promise to compare before anybody may take the cleanup for complete.
 */

#include <linux/array_size.h>
#include <linux/export.h>

#include "conn_lost.h"

/**
 * drbd_peer_silent() - the time is over that the control stream may be idle
 * @pinged: the peer was asked whether it is there, and has not answered
 * @left: if so, how much time it has left for that, in any unit
 *
 * There is one timer for both times. The one that is over may have been set before the
 * peer was asked.
 *
 * Return: what to do.
 * Source: spec/transport.md 4.2
 */
enum drbd_silence drbd_peer_silent(bool pinged, long left)
{
	if (!pinged)
		return DRBD_SILENCE_PING;
	return left > 0 ? DRBD_SILENCE_WAIT : DRBD_SILENCE_LOST;
}
EXPORT_SYMBOL_GPL(drbd_peer_silent);

/**
 * drbd_peer_takes_nothing() - a peer has taken nothing of what is sent for the time-out
 * @control: it is the control stream
 * @times: how often that has happened in a row
 * @ko_count: option; 0 for no limit
 *
 * Its disk may be slow, which is no reason to lose it, if it is there. But one that only
 * answers pings is of no use either. The control stream waits for no disk.
 *
 * Return: what to do: ask whether it is there, or give it up.
 * Source: spec/transport.md 6.8
 */
enum drbd_silence drbd_peer_takes_nothing(bool control, unsigned int times,
					  unsigned int ko_count)
{
	return control || (ko_count && times >= ko_count) ? DRBD_SILENCE_LOST : DRBD_SILENCE_PING;
}
EXPORT_SYMBOL_GPL(drbd_peer_takes_nothing);

static const enum drbd_lost_step lost_steps[] = {
	DRBD_LOST_STATE,
	DRBD_LOST_STOP_ACKS,
	DRBD_LOST_STOP_SENDER,
	DRBD_LOST_CLOSE,

	DRBD_LOST_RS_PARKED,
	DRBD_LOST_FLUSH_SENDER,
	DRBD_LOST_RS_MERGED,
	DRBD_LOST_RS_CONFLICTS,
	DRBD_LOST_RS_DRAIN,
	DRBD_LOST_FLUSH_SENDER,
	DRBD_LOST_DONE_LIST,
	DRBD_LOST_RS_UNANSWERED,
	DRBD_LOST_RS_DEPENDENT,
	DRBD_LOST_RS_COUNTERS,

	DRBD_LOST_WRITES_CANCEL,
	DRBD_LOST_WRITES_DRAIN,
	DRBD_LOST_FLUSH_SENDER,
	DRBD_LOST_DONE_LIST,
	DRBD_LOST_FLUSH_SENDER,

	DRBD_LOST_NEW_UUID,
	DRBD_LOST_WRITE_META,
	DRBD_LOST_LIMITS,
	DRBD_LOST_WALK,
	DRBD_LOST_FORGET,
	DRBD_LOST_PEER_ACKS,
	DRBD_LOST_RESET,
	DRBD_LOST_OWE,
	DRBD_LOST_DRAINED,
	DRBD_LOST_DAGTAG,
	DRBD_LOST_RECONNECT,
};

/**
 * drbd_lost_steps() - what to do when a connection is lost
 * @peer_primary: the peer was Primary when it was lost
 * @steps: result
 *
 * Return: number of steps.
 * Source: spec/io.md 4.8, 6.9, 9.7; spec/resync.md 4.10
 */
unsigned int drbd_lost_steps(bool peer_primary, enum drbd_lost_step steps[DRBD_LOST_STEPS])
{
	unsigned int i, n = 0;

	for (i = 0; i < ARRAY_SIZE(lost_steps); i++) {
		if (!peer_primary && (lost_steps[i] == DRBD_LOST_OWE ||
				      lost_steps[i] == DRBD_LOST_DAGTAG))
			continue;
		steps[n++] = lost_steps[i];
	}
	return n;
}
EXPORT_SYMBOL_GPL(drbd_lost_steps);

/**
 * drbd_lost_walk_event() - what requests are told in %DRBD_LOST_WALK
 * @suspended: I/O is suspended at this moment
 *
 * Return: the event.
 * Source: spec/io.md 6.9 (8)
 */
enum drbd_request_event drbd_lost_walk_event(bool suspended)
{
	return suspended ? DRBD_REQ_EV_CONN_LOST_SUSPENDED : DRBD_REQ_EV_CONN_LOST;
}
EXPORT_SYMBOL_GPL(drbd_lost_walk_event);
