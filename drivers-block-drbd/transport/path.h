/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Helpers for transport classes
 */
#ifndef DRBD_PATH_H
#define DRBD_PATH_H

#include <linux/socket.h>
#include <linux/types.h>

#include "transport.h"

/* The addresses are AF_INET or AF_INET6. */
bool drbd_addr_equal(const struct sockaddr_storage *a,
		     const struct sockaddr_storage *b);
bool drbd_addr_port_equal(const struct sockaddr_storage *a,
			  const struct sockaddr_storage *b);
bool drbd_addr_greater(const void *my, int my_len, const void *peer,
		       int peer_len);

/* Size of the first packet on a socket. */
#define DRBD_TCP_FIRST_PKT_SIZE	8

void drbd_tcp_first_pkt_encode(enum drbd_stream stream, u8 *buf);
int drbd_tcp_first_pkt_decode(const u8 *buf);

#endif
