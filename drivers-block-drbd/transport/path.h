/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Addresses and connection rules for transports
 */
#ifndef DRBD_PATH_H
#define DRBD_PATH_H

#include <linux/socket.h>
#include <linux/types.h>

#include "transport.h"

/*
 * Path addresses
 *
 * They come from the configuration as opaque socket addresses. Families other
 * than AF_INET6 are assumed to have the layout of AF_INET. All functions are
 * pure.
 */

int drbd_addr_check(const void *addr, int len);
bool drbd_addr_equal(const struct sockaddr_storage *a,
		     const struct sockaddr_storage *b);
bool drbd_addr_port_equal(const struct sockaddr_storage *a,
			  const struct sockaddr_storage *b);
bool drbd_addr_greater(const void *my, int my_len, const void *peer,
		       int peer_len);
void drbd_addr_clear_port(struct sockaddr_storage *addr);

/*
 * Connection setup rules that both ends of a TCP path must agree on
 *
 * All functions are pure.
 */

/* Size of the first packet on a socket. */
#define DRBD_TCP_FIRST_PKT_SIZE	8

/* What to do with a new socket */
struct drbd_tcp_step {
	bool drop;	/* drop the held sockets of another path */
	bool replace;	/* drop the held socket of the same stream */
	enum drbd_stream stream;
};

void drbd_tcp_first_pkt_encode(enum drbd_stream stream, u8 *buf);
int drbd_tcp_first_pkt_decode(const u8 *buf);
int drbd_tcp_map_connect_err(int err);
struct drbd_tcp_step drbd_tcp_step_connected(bool data, bool control,
					     bool same_path, bool greater);
struct drbd_tcp_step drbd_tcp_step_accepted(bool data, bool control,
					    bool same_path,
					    enum drbd_stream stream);

/* Retry interval in jiffies: @connect_int seconds, plus or minus a seventh. */
static inline unsigned long
drbd_tcp_retry_jiffies(u32 connect_int, unsigned int hz, bool longer)
{
	unsigned long ticks = (unsigned long)connect_int * hz;

	return longer ? ticks + ticks / 7 : ticks - ticks / 7;
}

/* Timeout for the first packet in jiffies; @ping_timeo is in 0.1 s. */
static inline unsigned long
drbd_tcp_first_pkt_jiffies(u32 ping_timeo, unsigned int hz)
{
	return (unsigned long)ping_timeo * 4 * hz / 10;
}

/*
 * How long new sockets must survive before they are used, in jiffies. If the
 * peer has replaced one, its close shows after a round trip. The timeouts are
 * in 0.1 s.
 */
static inline unsigned long drbd_tcp_sock_check_jiffies(u32 sock_check_timeo,
							u32 ping_timeo,
							unsigned int hz)
{
	return (unsigned long)(sock_check_timeo ?: ping_timeo) * hz / 10;
}

#endif
