// SPDX-License-Identifier: GPL-2.0-only
/*
 * Path addresses
 *
 * Addresses are compared in three ways. An incoming connection has an unknown
 * source port, so it is matched to a path by address alone. Paths with the same
 * local address and port share a listener. And the two ends break ties by the
 * bytewise order of the addresses, which both know from their configuration.
 */

#include <linux/errno.h>
#include <linux/export.h>
#include <linux/in.h>
#include <linux/in6.h>
#include <linux/minmax.h>
#include <linux/string.h>
#include <net/ipv6.h>

#include "addr.h"

/* Check that @len fits the family of the socket address @addr. */
int drbd_addr_check(const void *addr, int len)
{
	sa_family_t family;

	if (len < (int)sizeof(family))
		return -EINVAL;
	memcpy(&family, addr, sizeof(family));
	if (family == AF_INET6)
		return len == sizeof(struct sockaddr_in6) ? 0 : -EINVAL;
	return len == sizeof(struct sockaddr_in) ? 0 : -EINVAL;
}
EXPORT_SYMBOL_GPL(drbd_addr_check);

/* Compare ignoring the port. The scope only matters for link-local IPv6. */
bool drbd_addr_equal(const struct sockaddr_storage *a, const struct sockaddr_storage *b)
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
bool drbd_addr_port_equal(const struct sockaddr_storage *a, const struct sockaddr_storage *b)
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
 * Bytewise comparison, so the port is more significant than the address. Never
 * true on both ends of a path.
 */
bool drbd_addr_greater(const void *my, int my_len, const void *peer, int peer_len)
{
	return memcmp(my, peer, min(my_len, peer_len)) > 0;
}
EXPORT_SYMBOL_GPL(drbd_addr_greater);

/* Clear the port, so that bind() picks one. */
void drbd_addr_any_port(struct sockaddr_storage *addr)
{
	if (addr->ss_family == AF_INET6)
		((struct sockaddr_in6 *)addr)->sin6_port = 0;
	else
		((struct sockaddr_in *)addr)->sin_port = 0;
}
EXPORT_SYMBOL_GPL(drbd_addr_any_port);
