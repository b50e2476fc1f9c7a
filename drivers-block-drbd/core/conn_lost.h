/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Detection of dead peers, and its effect on requests
 */
#ifndef DRBD_CORE_CONN_LOST_H
#define DRBD_CORE_CONN_LOST_H

#include "request.h"

/**
 * enum drbd_silence - what to do about an unresponsive peer
 * @DRBD_SILENCE_PING: send P_PING
 * @DRBD_SILENCE_WAIT: keep waiting for P_PING_ACK
 * @DRBD_SILENCE_LOST: the connection is lost
 */
enum drbd_silence {
	DRBD_SILENCE_PING,
	DRBD_SILENCE_WAIT,
	DRBD_SILENCE_LOST,
};

enum drbd_silence drbd_peer_silent(bool pinged, long left);
enum drbd_silence drbd_peer_takes_nothing(bool control, unsigned int times,
					  unsigned int ko_count);
enum drbd_request_event drbd_lost_walk_event(bool suspended);

#endif
