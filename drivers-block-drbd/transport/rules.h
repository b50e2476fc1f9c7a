/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Connection setup rules that both ends of a TCP path must agree on
 *
 * All functions are pure.
 */
#ifndef DRBD_TRANSPORT_RULES_H
#define DRBD_TRANSPORT_RULES_H

#include <linux/types.h>

#include "transport.h"

/* Size of the first packet on a socket. */
#define DRBD_TCP_FIRST_SIZE	8

/**
 * struct drbd_tcp_step - what to do with a new socket
 * @drop: drop the held sockets, which are on another path
 * @replace: drop the held socket of the same stream
 * @coin: decide randomly whether to connect again at once
 * @stream: the stream of the new socket
 */
struct drbd_tcp_step {
	bool drop;
	bool replace;
	bool coin;
	enum drbd_stream stream;
};

void drbd_tcp_first_encode(enum drbd_stream stream, u8 *buf);
int drbd_tcp_first_decode(const u8 *buf);
int drbd_tcp_soften(int err);
struct drbd_tcp_step drbd_tcp_step_connected(bool data, bool control, bool same_path,
					     bool greater);
struct drbd_tcp_step drbd_tcp_step_accepted(bool data, bool control, bool same_path,
					    enum drbd_stream stream);
unsigned long drbd_tcp_wait_ticks(u32 connect_int, unsigned int hz, bool longer);
unsigned long drbd_tcp_first_ticks(u32 ping_timeo, unsigned int hz);
unsigned long drbd_tcp_check_ticks(u32 sock_check_timeo, u32 ping_timeo, unsigned int hz);

#endif
