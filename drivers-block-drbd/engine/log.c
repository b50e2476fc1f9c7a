// SPDX-License-Identifier: GPL-2.0-only
/*
 * Log messages, prefixed with the object they refer to
 */

#include "connection.h"
#include "log.h"

struct drbd_log_object drbd_log_resource(const struct drbd_resource *res)
{
	return (struct drbd_log_object) { .res = res };
}

struct drbd_log_object drbd_log_device(const struct drbd_device *dev)
{
	return (struct drbd_log_object) { .res = dev->res, .dev = dev };
}

struct drbd_log_object drbd_log_connection(const struct drbd_connection *conn)
{
	return (struct drbd_log_object) { .res = conn->res, .conn = conn };
}

struct drbd_log_object drbd_log_peer_device(const struct drbd_peer_device *pd)
{
	return (struct drbd_log_object) { .res = pd->dev->res, .dev = pd->dev, .conn = pd->conn };
}

void drbd_log(const char *level, struct drbd_log_object obj, const char *fmt, ...)
{
	char device[sizeof("/65535 drbd1048575")] = "";
	bool removed = obj.res->unlinked;
	struct va_format vaf;
	va_list args;

	if (obj.dev) {
		snprintf(device, sizeof(device), "/%d drbd%u", obj.dev->volume, obj.dev->minor);
		removed |= obj.dev->unregistered;
	}
	if (obj.conn)
		removed |= obj.conn->unregistered;
	va_start(args, fmt);
	vaf = (struct va_format) { .fmt = fmt, .va = &args };
	_printk("%sdrbd %s%s%s%s%s: %pV", level, removed ? "/unregistered/" : "", obj.res->name,
		device, obj.conn ? " " : "", obj.conn ? obj.conn->conf.name : "", &vaf);
	va_end(args);
}
