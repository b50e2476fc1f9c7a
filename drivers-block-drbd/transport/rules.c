// SPDX-License-Identifier: GPL-2.0-only
/*
 * Connection setup rules for TCP-based transports
 *
 * Both ends listen and connect at the same time, as a firewall may allow only
 * one direction. They must end up with the same two sockets. The connecting end
 * says in the first packet which stream a socket is for. The accepting end
 * always yields, so crossing sockets are all dropped, and a random delay keeps
 * that from repeating.
 */

#include <linux/errno.h>
#include <linux/export.h>
#include <linux/string.h>
#include <linux/unaligned.h>

#include "rules.h"

#define DRBD_TCP_FIRST_MAGIC	0x83740267
#define DRBD_TCP_FIRST_CONTROL	0xfff1
#define DRBD_TCP_FIRST_DATA	0xfff2

/* Build the first packet of a socket, DRBD_TCP_FIRST_SIZE bytes. */
void drbd_tcp_first_encode(enum drbd_stream stream, u8 *buf)
{
	put_unaligned_be32(DRBD_TCP_FIRST_MAGIC, buf);
	put_unaligned_be16(stream == DRBD_DATA_STREAM ? DRBD_TCP_FIRST_DATA :
			   DRBD_TCP_FIRST_CONTROL, buf + 4);
	put_unaligned_be16(0, buf + 6);
}
EXPORT_SYMBOL_GPL(drbd_tcp_first_encode);

/*
 * Returns the &enum drbd_stream that a first packet names, -EINVAL for a bad
 * magic, or -EPROTO for another packet type. The length field is ignored.
 */
int drbd_tcp_first_decode(const u8 *buf)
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
EXPORT_SYMBOL_GPL(drbd_tcp_first_decode);

/*
 * Map connect errors that are worth a retry to -EAGAIN. That includes an early
 * reset, as the peer may have picked another socket.
 */
int drbd_tcp_soften(int err)
{
	switch (err) {
	case -ETIMEDOUT:
	case -EINPROGRESS:
	case -EINTR:
	case -ERESTARTSYS:
	case -ECONNREFUSED:
	case -ECONNRESET:
	case -ECONNABORTED:
	case -ENETUNREACH:
	case -ENETDOWN:
	case -EHOSTDOWN:
	case -EHOSTUNREACH:
	case -EAGAIN:
		return -EAGAIN;
	case -EINVAL:
		return -EADDRNOTAVAIL;
	}
	return err;
}
EXPORT_SYMBOL_GPL(drbd_tcp_soften);

/**
 * drbd_tcp_step_connected() - decide what to do with a socket that we connected
 * @data: we hold a data socket
 * @control: we hold a control socket; never together with @data
 * @same_path: the held socket is on the same path as the new one
 * @greater: the path's local address is the greater one
 *
 * Return: the step to take; the new socket is always kept.
 */
struct drbd_tcp_step drbd_tcp_step_connected(bool data, bool control, bool same_path,
					     bool greater)
{
	struct drbd_tcp_step step = {};

	step.drop = (data || control) && !same_path;
	if (step.drop || !(data || control))
		step.stream = greater ? DRBD_DATA_STREAM : DRBD_CONTROL_STREAM;
	else
		step.stream = data ? DRBD_CONTROL_STREAM : DRBD_DATA_STREAM;
	return step;
}
EXPORT_SYMBOL_GPL(drbd_tcp_step_connected);

/**
 * drbd_tcp_step_accepted() - decide what to do with a socket that we accepted
 * @data: we hold a live data socket
 * @control: we hold a live control socket
 * @same_path: the held sockets are on the same path as the new one
 * @stream: the stream that the peer named for it
 *
 * Return: the step to take; the new socket is always kept.
 */
struct drbd_tcp_step drbd_tcp_step_accepted(bool data, bool control, bool same_path,
					    enum drbd_stream stream)
{
	struct drbd_tcp_step step = { .stream = stream };

	step.drop = (data || control) && !same_path;
	step.replace = !step.drop && (stream == DRBD_DATA_STREAM ? data : control);
	step.coin = step.replace;
	return step;
}
EXPORT_SYMBOL_GPL(drbd_tcp_step_accepted);

/* Retry interval in jiffies: @connect_int seconds, plus or minus a seventh. */
unsigned long drbd_tcp_wait_ticks(u32 connect_int, unsigned int hz, bool longer)
{
	unsigned long ticks = (unsigned long)connect_int * hz;

	return longer ? ticks + ticks / 7 : ticks - ticks / 7;
}
EXPORT_SYMBOL_GPL(drbd_tcp_wait_ticks);

/* Timeout for the first packet in jiffies; @ping_timeo is in 0.1 s. */
unsigned long drbd_tcp_first_ticks(u32 ping_timeo, unsigned int hz)
{
	return (unsigned long)ping_timeo * 4 * hz / 10;
}
EXPORT_SYMBOL_GPL(drbd_tcp_first_ticks);

/*
 * How long new sockets must survive before they are used, in jiffies. If the
 * peer has replaced one, its close shows after a round trip. The timeouts are
 * in 0.1 s.
 */
unsigned long drbd_tcp_check_ticks(u32 sock_check_timeo, u32 ping_timeo, unsigned int hz)
{
	return (unsigned long)(sock_check_timeo ?: ping_timeo) * hz / 10;
}
EXPORT_SYMBOL_GPL(drbd_tcp_check_ticks);
