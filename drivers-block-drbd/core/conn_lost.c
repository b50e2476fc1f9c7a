// SPDX-License-Identifier: GPL-2.0-only
/*
 * Detection of dead peers, and its effect on requests
 */

#include <linux/export.h>

#include "conn_lost.h"

/*
 * The receive timeout of the control stream expired. It serves as both idle and
 * ping timeout and may have been armed before the ping was sent, so @left gives
 * the time that remains for an outstanding ping.
 */
enum drbd_silence drbd_peer_silent(bool pinged, long left)
{
	if (!pinged)
		return DRBD_SILENCE_PING;
	return left > 0 ? DRBD_SILENCE_WAIT : DRBD_SILENCE_LOST;
}
EXPORT_SYMBOL_GPL(drbd_peer_silent);

/*
 * Sending timed out @times in a row. A slow peer disk is no reason to
 * disconnect as long as the peer answers pings, up to @ko_count times (0 for no
 * limit). The control stream never waits for a disk.
 */
enum drbd_silence drbd_peer_takes_nothing(bool control, unsigned int times,
					  unsigned int ko_count)
{
	return control || (ko_count && times >= ko_count) ? DRBD_SILENCE_LOST : DRBD_SILENCE_PING;
}
EXPORT_SYMBOL_GPL(drbd_peer_takes_nothing);

enum drbd_request_event drbd_lost_walk_event(bool suspended)
{
	return suspended ? DRBD_REQ_EV_CONN_LOST_SUSPENDED : DRBD_REQ_EV_CONN_LOST;
}
EXPORT_SYMBOL_GPL(drbd_lost_walk_event);
