// SPDX-License-Identifier: GPL-2.0-only
/*
 * The transport interface
 *
 * This holds what all transport classes share.
 *
 * A timer on the control stream detects a dead peer. The owner's callbacks may
 * rearm it while the connection is being closed. timer_lock keeps it from being
 * armed on a closed transport.
 */

#define pr_fmt(fmt) "drbd: " fmt

#include <linux/bio.h>
#include <linux/bvec.h>
#include <linux/err.h>
#include <linux/export.h>
#include <linux/kmod.h>
#include <linux/module.h>
#include <linux/net.h>
#include <linux/rculist.h>
#include <linux/sched/mm.h>
#include <linux/seq_file.h>
#include <linux/slab.h>
#include <linux/string.h>

#include "transport.h"

static LIST_HEAD(drbd_transport_classes);
static DEFINE_MUTEX(drbd_transport_classes_lock);

static struct drbd_transport_class *drbd_transport_find(const char *name)
{
	struct drbd_transport_class *class;

	lockdep_assert_held(&drbd_transport_classes_lock);
	list_for_each_entry(class, &drbd_transport_classes, list)
		if (!strcmp(class->name, name))
			return class;
	return NULL;
}

int drbd_transport_register(struct drbd_transport_class *class)
{
	guard(mutex)(&drbd_transport_classes_lock);
	if (drbd_transport_find(class->name)) {
		pr_err("transport class '%s' already registered\n",
		       class->name);
		return -EEXIST;
	}
	list_add_tail(&class->list, &drbd_transport_classes);
	pr_info("registered transport class '%s'\n", class->name);
	return 0;
}
EXPORT_SYMBOL_GPL(drbd_transport_register);

/* No instances are left, as each holds a module reference. */
void drbd_transport_unregister(struct drbd_transport_class *class)
{
	mutex_lock(&drbd_transport_classes_lock);
	list_del(&class->list);
	mutex_unlock(&drbd_transport_classes_lock);
}
EXPORT_SYMBOL_GPL(drbd_transport_unregister);

void drbd_transport_show_classes(struct seq_file *seq)
{
	const struct drbd_transport_class *class;

	mutex_lock(&drbd_transport_classes_lock);
	list_for_each_entry(class, &drbd_transport_classes, list)
		seq_printf(seq, " %s", class->name);
	mutex_unlock(&drbd_transport_classes_lock);
}
EXPORT_SYMBOL_GPL(drbd_transport_show_classes);

/* The class name that the option "transport" selects. */
const char *drbd_transport_class_name(const char *name)
{
	return *name ? name : "tcp";
}
EXPORT_SYMBOL_GPL(drbd_transport_class_name);

static struct drbd_transport_class *drbd_transport_try_get(const char *name)
{
	struct drbd_transport_class *class;

	guard(mutex)(&drbd_transport_classes_lock);
	class = drbd_transport_find(name);
	return class && try_module_get(class->owner) ? class : NULL;
}

static struct drbd_transport_class *drbd_transport_get(const char *name)
{
	struct drbd_transport_class *class = drbd_transport_try_get(name);

	if (!class) {
		request_module("drbd_transport_%s", name);
		class = drbd_transport_try_get(name);
	}
	return class;
}

static void drbd_transport_control_timeout(struct timer_list *timer)
{
	struct drbd_transport *t = timer_container_of(t, timer, control_timer);

	t->ops->control_event(t, DRBD_CONTROL_TIMEOUT);
}

/**
 * drbd_transport_create() - create the transport of a connection
 * @name_of_class: class name; its module is loaded if necessary
 * @ops: callbacks
 * @conf: initial options
 * @resource: resource name; must outlive the transport
 * @name: connection name; must outlive the transport
 * @owner: private data for the callbacks
 *
 * It has no paths yet, and is aborted until drbd_transport_clear_abort().
 *
 * Return: the transport or an ERR_PTR(); -ENOENT if there is no such class.
 */
struct drbd_transport *
drbd_transport_create(const char *name_of_class,
		      const struct drbd_transport_owner_ops *ops,
		      const struct drbd_transport_conf *conf,
		      const char *resource, const char *name, void *owner)
{
	struct drbd_transport_class *class = drbd_transport_get(name_of_class);
	struct drbd_transport *t;
	int i;

	if (!class)
		return ERR_PTR(-ENOENT);
	t = kzalloc(class->transport_size, GFP_NOIO);
	if (!t) {
		module_put(class->owner);
		return ERR_PTR(-ENOMEM);
	}

	t->class = class;
	t->ops = ops;
	t->owner = owner;
	t->resource = resource;
	t->name = name;
	t->conf = *conf;
	__set_bit(DRBD_TRANSPORT_ABORTED, &t->flags);
	mutex_init(&t->path_lock);
	INIT_LIST_HEAD(&t->paths);
	/* Not in the loop: they nest, so each needs its own lockdep class. */
	mutex_init(&t->send_lock[DRBD_DATA_STREAM]);
	mutex_init(&t->send_lock[DRBD_CONTROL_STREAM]);
	for (i = 0; i < DRBD_STREAMS; i++)
		t->rcvtimeo[i] = MAX_SCHEDULE_TIMEOUT;
	timer_setup(&t->control_timer, drbd_transport_control_timeout, 0);
	spin_lock_init(&t->timer_lock);

	class->init(t);
	return t;
}
EXPORT_SYMBOL_GPL(drbd_transport_create);

/* Remove the paths of a closed and unused transport, and free it. */
void drbd_transport_destroy(struct drbd_transport *t)
{
	struct module *owner = t->class->owner;
	struct drbd_path *path, *next;

	list_for_each_entry_safe(path, next, &t->paths, list)
		drbd_transport_remove_path(t, path);
	t->class->exit(t);
	timer_shutdown_sync(&t->control_timer);
	mutex_destroy(&t->send_lock[DRBD_CONTROL_STREAM]);
	mutex_destroy(&t->send_lock[DRBD_DATA_STREAM]);
	mutex_destroy(&t->path_lock);
	kfree(t);
	module_put(owner);
}
EXPORT_SYMBOL_GPL(drbd_transport_destroy);

/*
 * A holder of path_lock can delay a reconnect that writeback waits for, so it
 * must not start I/O to reclaim memory.
 */
static unsigned int drbd_transport_lock_paths(struct drbd_transport *t)
{
	unsigned int noio = memalloc_noio_save();

	mutex_lock(&t->path_lock);
	return noio;
}

static void drbd_transport_unlock_paths(struct drbd_transport *t,
					unsigned int noio)
{
	mutex_unlock(&t->path_lock);
	memalloc_noio_restore(noio);
}

/* Change the options. They stay unchanged if the class returns an error. */
int drbd_transport_set_conf(struct drbd_transport *t,
			    const struct drbd_transport_conf *conf)
{
	unsigned int noio = drbd_transport_lock_paths(t);
	int err;

	err = t->class->set_conf(t, conf);
	if (!err)
		t->conf = *conf;
	drbd_transport_unlock_paths(t, noio);
	return err;
}
EXPORT_SYMBOL_GPL(drbd_transport_set_conf);

/* Restart the control stream timeout. Interrupts must be enabled. */
void drbd_transport_timer_rearm(struct drbd_transport *t)
{
	long ticks;

	guard(spinlock_bh)(&t->timer_lock);
	if (!t->timer_on)
		return;
	/* Read under the lock, or we could rearm with an outdated timeout. */
	ticks = READ_ONCE(t->rcvtimeo[DRBD_CONTROL_STREAM]);
	if (ticks == MAX_SCHEDULE_TIMEOUT)
		timer_delete(&t->control_timer);
	else
		mod_timer(&t->control_timer, jiffies + ticks);
}
EXPORT_SYMBOL_GPL(drbd_transport_timer_rearm);

static void drbd_transport_timer_switch(struct drbd_transport *t, bool on)
{
	spin_lock_bh(&t->timer_lock);
	t->timer_on = on;
	spin_unlock_bh(&t->timer_lock);
}

/**
 * drbd_transport_connect() - wait until both streams are connected
 * @t: a closed transport
 *
 * On success, %DRBD_TRANSPORT_TIEBREAKER is valid and sending is possible. The
 * control stream is not delivered before drbd_transport_start().
 *
 * Context: The receiver. Sleeps until connected or aborted.
 * Return: 0; -EAGAIN after drbd_transport_abort(); -EADDRNOTAVAIL if no path's
 * local address exists on entry, or that of the only usable path goes away;
 * -EDESTADDRREQ if there is no path; or another local error, such as
 * -EADDRINUSE. Failures to reach the peer are retried, and so are several paths
 * that all lose their local address during the call.
 */
int drbd_transport_connect(struct drbd_transport *t)
{
	clear_bit(DRBD_TRANSPORT_CONGESTED, &t->flags);
	return t->class->connect(t);
}
EXPORT_SYMBOL_GPL(drbd_transport_connect);

/*
 * Start delivering the control stream, including what has already arrived, and
 * start its timer. Separate from connect, so that the owner can reset its
 * state in between.
 */
void drbd_transport_start(struct drbd_transport *t)
{
	drbd_transport_timer_switch(t, true);
	drbd_transport_timer_rearm(t);
	t->class->start(t);
}
EXPORT_SYMBOL_GPL(drbd_transport_start);

/**
 * drbd_transport_close() - close both streams
 * @t: the transport, connected or not
 * @linger: jiffies to wait while unsent data makes no progress
 *
 * Waiting senders get an error. Delivery of unsent data is best effort, and
 * @linger only applies to the data stream: the peer has to cope with missing
 * acks after any loss of the connection. On return, there are no more callbacks
 * and nothing is retransmitted.
 *
 * The peer may see %DRBD_CONTROL_CLOSED before the last data. It only gets that
 * data if it keeps reading the data stream instead of aborting.
 *
 * Context: The receiver. May sleep. No send lock may be held.
 */
void drbd_transport_close(struct drbd_transport *t, long linger)
{
	unsigned int noio;

	drbd_transport_abort(t);
	noio = drbd_transport_lock_paths(t);
	t->class->close(t, linger);
	drbd_transport_unlock_paths(t, noio);
	drbd_transport_timer_switch(t, false);
	timer_delete_sync(&t->control_timer);
}
EXPORT_SYMBOL_GPL(drbd_transport_close);

/*
 * Make connect, recv and send fail, including calls in progress, until
 * drbd_transport_clear_abort(). Does not wait. Any context.
 */
void drbd_transport_abort(struct drbd_transport *t)
{
	set_bit(DRBD_TRANSPORT_ABORTED, &t->flags);
	t->class->abort(t);
}
EXPORT_SYMBOL_GPL(drbd_transport_abort);

/* Allow a closed transport to connect again. Any context. */
void drbd_transport_clear_abort(struct drbd_transport *t)
{
	clear_bit(DRBD_TRANSPORT_ABORTED, &t->flags);
}
EXPORT_SYMBOL_GPL(drbd_transport_clear_abort);

/*
 * Allocate a path with one reference, or return NULL. The caller has validated
 * the addresses, and checked them for conflicts with other paths.
 */
struct drbd_path *drbd_path_create(struct drbd_transport *t, struct net *net,
				   const void *my_addr, int my_len,
				   const void *peer_addr, int peer_len)
{
	struct drbd_path *path;

	path = kzalloc(t->class->path_size, GFP_NOIO);
	if (!path)
		return NULL;
	kref_init(&path->kref);
	INIT_LIST_HEAD(&path->list);
	path->transport = t;
	path->net = net;
	memcpy(&path->my_addr, my_addr, my_len);
	memcpy(&path->peer_addr, peer_addr, peer_len);
	path->my_len = my_len;
	path->peer_len = peer_len;
	return path;
}
EXPORT_SYMBOL_GPL(drbd_path_create);

static void drbd_path_release(struct kref *kref)
{
	struct drbd_path *path = container_of(kref, struct drbd_path, kref);

	kfree_rcu(path, rcu);
}

void drbd_path_put(struct drbd_path *path)
{
	kref_put(&path->kref, drbd_path_release);
}
EXPORT_SYMBOL_GPL(drbd_path_put);

/* On success, the caller's reference passes to the transport. */
int drbd_transport_add_path(struct drbd_transport *t, struct drbd_path *path)
{
	unsigned int noio = drbd_transport_lock_paths(t);
	int err;

	err = t->class->add_path(t, path);
	if (!err)
		list_add_tail_rcu(&path->list, &t->paths);
	drbd_transport_unlock_paths(t, noio);
	return err;
}
EXPORT_SYMBOL_GPL(drbd_transport_add_path);

/* Drops the transport's reference. Fails with -EBUSY if the path is in use. */
int drbd_transport_remove_path(struct drbd_transport *t, struct drbd_path *path)
{
	unsigned int noio = drbd_transport_lock_paths(t);

	if (test_bit(DRBD_PATH_ESTABLISHED, &path->flags)) {
		drbd_transport_unlock_paths(t, noio);
		return -EBUSY;
	}
	set_bit(DRBD_PATH_REMOVED, &path->flags);
	list_del_rcu(&path->list);
	t->class->remove_path(t, path);
	drbd_transport_unlock_paths(t, noio);
	drbd_path_put(path);
	return 0;
}
EXPORT_SYMBOL_GPL(drbd_transport_remove_path);

/* Called by a transport when @path starts or stops carrying the streams. */
void drbd_transport_set_established(struct drbd_path *path, bool established)
{
	struct drbd_transport *t = path->transport;

	lockdep_assert_held(&t->path_lock);
	if (test_bit(DRBD_PATH_ESTABLISHED, &path->flags) == established)
		return;
	assign_bit(DRBD_PATH_ESTABLISHED, &path->flags, established);
	t->ops->path_event(t, path);
}
EXPORT_SYMBOL_GPL(drbd_transport_set_established);

/*
 * Set the receive timeout in jiffies, or MAX_SCHEDULE_TIMEOUT. On the data
 * stream it applies from the next recv; on the control stream it restarts now
 * and with each arrival. Allowed in callbacks. Interrupts must be enabled.
 */
void drbd_transport_set_rcvtimeo(struct drbd_transport *t,
				 enum drbd_stream stream, long ticks)
{
	WRITE_ONCE(t->rcvtimeo[stream], ticks);
	if (stream == DRBD_CONTROL_STREAM)
		drbd_transport_timer_rearm(t);
}
EXPORT_SYMBOL_GPL(drbd_transport_set_rcvtimeo);

/**
 * drbd_transport_recv() - receive from the data stream
 * @t: the transport
 * @to: destination; advanced by what has arrived, which may not fill it
 * @wait: wait for the first byte, up to the receive timeout
 *
 * Context: The receiver. May sleep.
 * Return: bytes received, 0 if the peer has closed the stream, -EAGAIN if
 * nothing arrived in time, or another negative errno if the stream is broken
 * or the transport was aborted.
 */
int drbd_transport_recv(struct drbd_transport *t, struct iov_iter *to,
			bool wait)
{
	return t->class->recv(t, to, wait);
}
EXPORT_SYMBOL_GPL(drbd_transport_recv);

/**
 * drbd_transport_send() - send on a stream
 * @t: the transport
 * @stream: the stream
 * @from: a buffer to copy, or pages
 * @flags: &enum drbd_send_flags
 *
 * Context: May sleep. The send lock of @stream is held.
 * Return: 0 if everything was queued. After an error the stream is unusable:
 * -ENOTCONN if there is none, -EAGAIN after a timeout, -ECANCELED after an
 * abort, or another negative errno.
 */
int drbd_transport_send(struct drbd_transport *t, enum drbd_stream stream,
			struct iov_iter *from, unsigned int flags)
{
	lockdep_assert_held(&t->send_lock[stream]);
	if (drbd_transport_aborted(t))
		return -ECANCELED;
	return t->class->send(t, stream, from, flags);
}
EXPORT_SYMBOL_GPL(drbd_transport_send);

/* drbd_transport_send() of a buffer, which is always copied. */
int drbd_transport_send_buf(struct drbd_transport *t, enum drbd_stream stream,
			    const void *buf, size_t len, unsigned int flags)
{
	struct kvec vec = { .iov_base = (void *)buf, .iov_len = len };
	struct iov_iter from;

	iov_iter_kvec(&from, ITER_SOURCE, &vec, 1, len);
	return drbd_transport_send(t, stream, &from,
				   flags & ~DRBD_SEND_ZEROCOPY);
}
EXPORT_SYMBOL_GPL(drbd_transport_send_buf);

static bool drbd_transport_may_splice(struct bio *bio)
{
	struct bvec_iter iter;
	struct bio_vec bv;

	bio_for_each_bvec(bv, bio, iter)
		if (!drbd_bvec_may_splice(&bv))
			return false;
	return true;
}

/*
 * drbd_transport_send() of the data of @bio, if any, on the data stream. The
 * bio is not modified. Pages that cannot be referenced are copied.
 */
int drbd_transport_send_bio(struct drbd_transport *t, struct bio *bio,
			    unsigned int flags)
{
	struct bvec_iter iter;
	struct iov_iter from;
	struct bio_vec bv;
	int segments = 0;

	if (!bio_has_data(bio))
		return 0;
	if ((flags & DRBD_SEND_ZEROCOPY) && !drbd_transport_may_splice(bio))
		flags &= ~DRBD_SEND_ZEROCOPY;
	bio_for_each_bvec(bv, bio, iter)
		segments++;
	iov_iter_bvec(&from, ITER_SOURCE,
		      __bvec_iter_bvec(bio->bi_io_vec, bio->bi_iter), segments,
		      bio->bi_iter.bi_size);
	from.iov_offset = bio->bi_iter.bi_offset;
	return drbd_transport_send(t, DRBD_DATA_STREAM, &from, flags);
}
EXPORT_SYMBOL_GPL(drbd_transport_send_bio);

/* May sleep. The caller holds the send lock of @stream. */
void drbd_transport_hint(struct drbd_transport *t, enum drbd_stream stream,
			 enum drbd_hint hint)
{
	t->class->hint(t, stream, hint);
}
EXPORT_SYMBOL_GPL(drbd_transport_hint);

/*
 * Get the buffer usage of a stream; all zero if it does not exist. Interrupts
 * must be enabled.
 */
void drbd_transport_stats(struct drbd_transport *t, enum drbd_stream stream,
			  struct drbd_transport_stats *stats)
{
	memset(stats, 0, sizeof(*stats));
	t->class->stats(t, stream, stats);
}
EXPORT_SYMBOL_GPL(drbd_transport_stats);

MODULE_DESCRIPTION("Transports of DRBD");
MODULE_LICENSE("GPL");
