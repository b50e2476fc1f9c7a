/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Log messages, prefixed with the object they refer to:
 *
 *   resource     "drbd r0: "
 *   device       "drbd r0/0 drbd1000: "
 *   connection   "drbd r0 node1: "
 *   peer device  "drbd r0/0 drbd1000 node1: "
 *
 * Admins and their tools filter the log by these prefixes.
 */
#ifndef DRBD_LOG_H
#define DRBD_LOG_H

#include <linux/printk.h>
#include <linux/ratelimit.h>

#include "../proto/names.h"

struct drbd_change;
struct drbd_connection;
struct drbd_device;
struct drbd_peer_device;
struct drbd_resource;
struct drbd_state_vector;

/* The object a message refers to */
struct drbd_log_object {
	const struct drbd_resource *res;
	const struct drbd_device *dev;	/* one of its devices, or NULL */
	/* one of its connections, or NULL; together with @dev, a peer device */
	const struct drbd_connection *conn;
};

struct drbd_log_object drbd_log_resource(const struct drbd_resource *res);
struct drbd_log_object drbd_log_device(const struct drbd_device *dev);
struct drbd_log_object drbd_log_connection(const struct drbd_connection *conn);
struct drbd_log_object drbd_log_peer_device(const struct drbd_peer_device *pd);
struct drbd_log_object drbd_log_minor(u32 minor);
__printf(3, 4) void drbd_log(const char *level, struct drbd_log_object obj,
			     const char *fmt, ...);

/* @obj points to one of the four objects, or is an existing device's minor. */
#define drbd_printk(level, obj, fmt, ...)				\
	drbd_log(level, _Generic(obj,					\
		struct drbd_resource * : drbd_log_resource,		\
		struct drbd_device * : drbd_log_device,			\
		const struct drbd_device * : drbd_log_device,		\
		struct drbd_connection * : drbd_log_connection,		\
		const struct drbd_connection * : drbd_log_connection,	\
		struct drbd_peer_device * : drbd_log_peer_device,	\
		const struct drbd_peer_device * : drbd_log_peer_device,	\
		u32 : drbd_log_minor)(obj), fmt, ##__VA_ARGS__)

#define drbd_printk_ratelimited(level, obj, fmt, ...)			\
do {									\
	static DEFINE_RATELIMIT_STATE(_rs, DEFAULT_RATELIMIT_INTERVAL,	\
				      DEFAULT_RATELIMIT_BURST);		\
									\
	if (__ratelimit(&_rs))						\
		drbd_printk(level, obj, fmt, ##__VA_ARGS__);		\
} while (0)

#define drbd_alert(obj, ...)	drbd_printk(KERN_ALERT, obj, __VA_ARGS__)
#define drbd_err(obj, ...)	drbd_printk(KERN_ERR, obj, __VA_ARGS__)
#define drbd_warn(obj, ...)	drbd_printk(KERN_WARNING, obj, __VA_ARGS__)
#define drbd_info(obj, ...)	drbd_printk(KERN_INFO, obj, __VA_ARGS__)

#define drbd_err_ratelimited(obj, ...) \
	drbd_printk_ratelimited(KERN_ERR, obj, __VA_ARGS__)
#define drbd_warn_ratelimited(obj, ...) \
	drbd_printk_ratelimited(KERN_WARNING, obj, __VA_ARGS__)
#define drbd_info_ratelimited(obj, ...) \
	drbd_printk_ratelimited(KERN_INFO, obj, __VA_ARGS__)

#define DRBD_TEXT_DECLINED "Declined by peer %s (id: %d), see the kernel log there"

void drbd_log_change(struct drbd_resource *res,
		     const struct drbd_state_vector *snap, const char *cause);
void drbd_log_change_failed(struct drbd_change *chg, enum drbd_rv rv,
			    int refused_by);
void drbd_log_auto_failed(struct drbd_resource *res, const char *what,
			  enum drbd_rv rv, int refused_by);

#endif
