// SPDX-License-Identifier: GPL-2.0-only
/*
 * When a connection counts as lost, and what that means for its requests
 */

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

/**
 * drbd_lost_walk_event() - the event for requests whose peer was lost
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
