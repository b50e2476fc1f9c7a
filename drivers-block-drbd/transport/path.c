// SPDX-License-Identifier: GPL-2.0-only
/*
 * Helpers for transport classes
 */

#include <linux/errno.h>
#include <linux/export.h>
#include <linux/in.h>
#include <linux/in6.h>
#include <linux/minmax.h>
#include <linux/string.h>
#include <linux/unaligned.h>
#include <net/ipv6.h>

#include "path.h"

/*
 * Path addresses
 *
 * Addresses are compared in three ways. An incoming connection has an unknown
 * source port, so it is matched to a path by address alone. Paths with the same
 * local address and port share a listener. And the bytewise order of the
 * addresses decides which stream each end connects first.
 */

/* Compare ignoring the port. The scope only matters for link-local IPv6. */
bool drbd_addr_equal(const struct sockaddr_storage *a,
		     const struct sockaddr_storage *b)
{
	const struct sockaddr_in6 *a6 = (const void *)a, *b6 = (const void *)b;
	const struct sockaddr_in *a4 = (const void *)a, *b4 = (const void *)b;

	if (a->ss_family != b->ss_family)
		return false;
	if (a->ss_family != AF_INET6)
		return a4->sin_addr.s_addr == b4->sin_addr.s_addr;
	if (!ipv6_addr_equal(&a6->sin6_addr, &b6->sin6_addr))
		return false;
	return !(ipv6_addr_type(&a6->sin6_addr) & IPV6_ADDR_LINKLOCAL) ||
		a6->sin6_scope_id == b6->sin6_scope_id;
}
EXPORT_SYMBOL_GPL(drbd_addr_equal);

/* Compare address and port. */
bool drbd_addr_port_equal(const struct sockaddr_storage *a,
			  const struct sockaddr_storage *b)
{
	const struct sockaddr_in6 *a6 = (const void *)a, *b6 = (const void *)b;
	const struct sockaddr_in *a4 = (const void *)a, *b4 = (const void *)b;

	if (!drbd_addr_equal(a, b))
		return false;
	if (a->ss_family == AF_INET6)
		return a6->sin6_port == b6->sin6_port;
	return a4->sin_port == b4->sin_port;
}
EXPORT_SYMBOL_GPL(drbd_addr_port_equal);

/*
 * Bytewise comparison, so the port is more significant than the address. The
 * two ends of a path get opposite results, unless NAT or a proxy is in between.
 */
bool drbd_addr_greater(const void *my, int my_len, const void *peer,
		       int peer_len)
{
	return memcmp(my, peer, min(my_len, peer_len)) > 0;
}
EXPORT_SYMBOL_GPL(drbd_addr_greater);

/*
 * The end that connects a TCP socket says in a first packet which stream it is
 * for. That is a header of protocol 80 (magic, command, length) and no payload.
 */

#define DRBD_TCP_FIRST_MAGIC	0x83740267	/* DRBD_MAGIC */
#define DRBD_TCP_FIRST_CONTROL	0xfff1		/* P_INITIAL_META */
#define DRBD_TCP_FIRST_DATA	0xfff2		/* P_INITIAL_DATA */

/* Build the first packet of a socket, DRBD_TCP_FIRST_PKT_SIZE bytes. */
void drbd_tcp_first_pkt_encode(enum drbd_stream stream, u8 *buf)
{
	put_unaligned_be32(DRBD_TCP_FIRST_MAGIC, buf);
	put_unaligned_be16(stream == DRBD_DATA_STREAM ? DRBD_TCP_FIRST_DATA :
			   DRBD_TCP_FIRST_CONTROL, buf + 4);
	put_unaligned_be16(0, buf + 6);
}
EXPORT_SYMBOL_GPL(drbd_tcp_first_pkt_encode);

/*
 * Returns the &enum drbd_stream that a first packet names, -EINVAL for a bad
 * magic, or -EPROTO for another packet type. The length field is ignored.
 */
int drbd_tcp_first_pkt_decode(const u8 *buf)
{
	if (get_unaligned_be32(buf) != DRBD_TCP_FIRST_MAGIC)
		return -EINVAL;
	switch (get_unaligned_be16(buf + 4)) {
	case DRBD_TCP_FIRST_CONTROL:
		return DRBD_CONTROL_STREAM;
	case DRBD_TCP_FIRST_DATA:
		return DRBD_DATA_STREAM;
	}
	return -EPROTO;
}
EXPORT_SYMBOL_GPL(drbd_tcp_first_pkt_decode);
