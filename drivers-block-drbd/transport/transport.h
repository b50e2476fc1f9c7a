/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Transports: two ordered byte streams to one peer
 *
 * Each connection owns one transport. It has any number of paths (pairs of
 * local and remote address) and, once connected, two streams. The receiver
 * thread pulls the data stream. The control stream is pushed into the owner
 * from the network's receive context, so that an ack costs no wakeup. There is
 * no ordering between the streams.
 *
 * Life cycle:
 *
 *   create
 *     clear_abort > connect > start > (send, recv, ...) > close  (repeatedly)
 *   destroy
 *
 * Paths may be added at any time after create, and removed unless in use.
 *
 * Contexts and locks:
 * - Only the receiver calls connect, start, recv and close. They sleep.
 * - send and hint are called with the stream's send lock held, by any task that
 *   may sleep, and are not interrupted by signals.
 * - abort may be called in any context. It makes connect, recv and send fail
 *   until clear_abort. Neither sleeps, so the owner can order the two by
 *   calling both under its state lock.
 * - set_rcvtimeo, get_rcvtimeo and stats work in softirq context.
 * - Lock order: path_lock > data send lock > control send lock. The owner's
 *   locks nest outside, except those taken by its callbacks (see &struct
 *   drbd_transport_owner_ops).
 *
 * A TLS handshake is part of connect, after the first packets and before the
 * streams are published, as net/handshake needs an unused socket. With TLS, a
 * work item delivers the control stream.
 */
#ifndef DRBD_TRANSPORT_H
#define DRBD_TRANSPORT_H

#include <linux/bvec.h>
#include <linux/kref.h>
#include <linux/list.h>
#include <linux/mutex.h>
#include <linux/net.h>
#include <linux/printk.h>
#include <linux/ratelimit.h>
#include <linux/rcupdate.h>
#include <linux/sched.h>
#include <linux/socket.h>
#include <linux/spinlock.h>
#include <linux/timer.h>
#include <linux/types.h>
#include <linux/uio.h>

struct bio;
struct module;
struct net;
struct seq_file;
struct drbd_transport;

#define DRBD_TLS_NAME_SIZE	64

enum drbd_stream {
	DRBD_DATA_STREAM,	/* pulled by the receiver */
	DRBD_CONTROL_STREAM,	/* pushed into the owner */
	DRBD_STREAMS,
};

enum drbd_control_event {
	DRBD_CONTROL_CLOSED,	/* or broken; at most once per connect */
	DRBD_CONTROL_TIMEOUT,	/* nothing arrived within the receive timeout */
};

enum drbd_send_flags {
	DRBD_SEND_MORE = 1,	/* more data follows immediately */
	DRBD_SEND_ZEROCOPY = 2,	/* the pages may stay referenced */
};

enum drbd_hint {
	DRBD_HINT_CORK,		/* batch what is sent */
	DRBD_HINT_UNCORK,	/* send the batch and stop batching */
	DRBD_HINT_PUSH,		/* send the batch, but stay corked */
};

/**
 * struct drbd_transport_conf - transport options
 * @connect_int: interval and timeout of connect attempts, in seconds
 * @ping_timeo: time in which a live peer replies, in 0.1 s
 * @sock_check_timeo: time a new socket must survive to count as established, in
 *   0.1 s; 0 for @ping_timeo
 * @timeout: time without send progress until
 *   &drbd_transport_owner_ops.send_timed_out is called, in 0.1 s
 * @sndbuf_size: in bytes; 0 for autotuning
 * @rcvbuf_size: in bytes, raised to hold four segments; 0 for autotuning
 * @any_source: also take the connections to our local address whose source is
 *   not the peer of any path that is listening there at the moment
 * @tls: encrypt both streams
 * @tls_keyring: serial of the keyring that holds the following two keys, or 0
 * @tls_certificate: serial of the certificate, 0 for that of tlshd.conf
 * @tls_privkey: serial of the private key, 0 for that of tlshd.conf
 * @tls_peer_name: name expected in the peer's certificate; only checked on a
 *   socket for which this node is the TLS client
 */
struct drbd_transport_conf {
	u32 connect_int;
	u32 ping_timeo;
	u32 sock_check_timeo;
	u32 timeout;
	u32 sndbuf_size;
	u32 rcvbuf_size;
	bool any_source;
	bool tls;
	s32 tls_keyring;
	s32 tls_certificate;
	s32 tls_privkey;
	char tls_peer_name[DRBD_TLS_NAME_SIZE];
};

/*
 * Buffer usage of a stream, in bytes. A send that fits into the unused part of
 * the send buffer, with its overhead, must not wait for the peer to read unless
 * memory is short. The receiver checks this before it sends a reply itself: if
 * the receivers of both nodes waited in a send, neither would read, and the
 * connection would time out.
 */
struct drbd_transport_stats {
	u32 unread_received;
	u32 unacked_send;
	u32 send_buffer_size;
	u32 send_buffer_used;
};

/* Bit numbers in &drbd_path.flags */
#define DRBD_PATH_ESTABLISHED	0 /* carries the streams */
#define DRBD_PATH_REMOVED	1 /* no longer in drbd_transport.paths */

/*
 * A pair of local and remote address, embedded by each transport class. Only
 * @flags changes after creation.
 */
struct drbd_path {
	struct list_head list;	/* entry in drbd_transport.paths */
	struct kref kref;	/* the list holds one reference */
	struct rcu_head rcu;
	/* may dangle once the class's remove_path has returned */
	struct drbd_transport *transport;
	/*
	 * network namespace, not referenced. Its exit must wait until the owner
	 * has aborted and closed the transport. The owner then removes the path
	 * before it connects again.
	 */
	struct net *net;
	unsigned long flags;	/* DRBD_PATH_* */
	struct sockaddr_storage my_addr;
	struct sockaddr_storage peer_addr;
	int my_len;
	int peer_len;
};

/**
 * struct drbd_transport_owner_ops - callbacks from a transport into the owner
 * @control_data: deliver the next chunk of the control stream, of any size.
 *   Calls are serialized and have bottom halves disabled. The buffer belongs to
 *   the transport. May call set_rcvtimeo and abort, but not send.
 * @control_event: report an event. Bottom halves are disabled; a timeout may
 *   be reported while @control_data runs.
 * @path_event: %DRBD_PATH_ESTABLISHED changed. Called under path_lock; may
 *   sleep.
 * @send_timed_out: a send has made no progress for the given number of
 *   timeouts; returns true to give up. Called under the send lock; may sleep.
 */
struct drbd_transport_owner_ops {
	void (*control_data)(struct drbd_transport *t, const u8 *data,
			     size_t len);
	void (*control_event)(struct drbd_transport *t,
			      enum drbd_control_event event);
	void (*path_event)(struct drbd_transport *t, struct drbd_path *path);
	bool (*send_timed_out)(struct drbd_transport *t,
			       enum drbd_stream stream, unsigned int times);
};

/*
 * A transport implementation, in the module drbd_transport_<name>. Its
 * instances and paths are zeroed structures of the given sizes that begin with
 * struct drbd_transport and struct drbd_path. init sets up the rest of a new
 * instance. exit undoes that, once the instance is closed and has no paths.
 * show prints details for debugfs, and may only take spinlocks.
 * Any other operation foo has the rules of drbd_transport_foo(). In addition:
 *
 * - close, add_path, remove_path and set_conf are called under path_lock.
 *   add_path and set_conf come before the change and may refuse it. remove_path
 *   comes after it; a class that keeps the path needs its own reference.
 * - close takes both send locks to detach the streams from the senders. It may
 *   drop path_lock while it waits for unsent data.
 * - abort wakes all sleepers, after the abort flag was set.
 */
struct drbd_transport_class {
	const char *name;
	struct module *owner;
	size_t transport_size;
	size_t path_size;
	struct list_head list;

	void (*init)(struct drbd_transport *t);
	void (*exit)(struct drbd_transport *t);
	int (*connect)(struct drbd_transport *t);
	void (*start)(struct drbd_transport *t);
	void (*close)(struct drbd_transport *t, long linger);
	void (*abort)(struct drbd_transport *t);
	int (*add_path)(struct drbd_transport *t, struct drbd_path *path);
	void (*remove_path)(struct drbd_transport *t, struct drbd_path *path);
	int (*set_conf)(struct drbd_transport *t,
			const struct drbd_transport_conf *conf);
	int (*recv)(struct drbd_transport *t, struct iov_iter *to, bool wait);
	int (*send)(struct drbd_transport *t, enum drbd_stream stream,
		    struct iov_iter *from, unsigned int flags);
	void (*hint)(struct drbd_transport *t, enum drbd_stream stream,
		     enum drbd_hint hint);
	void (*stats)(struct drbd_transport *t, enum drbd_stream stream,
		      struct drbd_transport_stats *stats);
	void (*show)(struct drbd_transport *t, struct seq_file *m);
};

/* Bit numbers in &drbd_transport.flags */
#define DRBD_TRANSPORT_ABORTED		0
#define DRBD_TRANSPORT_CONGESTED	1 /* a data send found little space */
/* Set at exactly one end of a connected transport, to break symmetry */
#define DRBD_TRANSPORT_TIEBREAKER	2

/* The transport instance of a connection */
struct drbd_transport {
	const struct drbd_transport_class *class;
	const struct drbd_transport_owner_ops *ops;
	void *owner;
	const char *resource;			/* for the log */
	const char *name;			/* of the connection */
	unsigned long flags;
	struct mutex path_lock;			/* protects paths and conf */
	struct list_head paths;			/* also readable under RCU */
	struct drbd_transport_conf conf;	/* also read without the lock */
	struct mutex send_lock[DRBD_STREAMS];	/* orders sends */
	long rcvtimeo[DRBD_STREAMS];		/* in jiffies */
	struct timer_list control_timer;	/* control stream timeout */
	spinlock_t timer_lock;			/* protects timer_on */
	bool timer_on;				/* control_timer may be armed */
};

#define drbd_transport_info(transport, fmt, ...) \
	pr_info_ratelimited("drbd %s %s: " fmt, (transport)->resource, \
			    (transport)->name, ##__VA_ARGS__)
#define drbd_transport_err(transport, fmt, ...) \
	pr_err_ratelimited("drbd %s %s: " fmt, (transport)->resource, \
			   (transport)->name, ##__VA_ARGS__)

int drbd_transport_register(struct drbd_transport_class *class);
void drbd_transport_unregister(struct drbd_transport_class *class);
void drbd_transport_show_classes(struct seq_file *seq);
const char *drbd_transport_class_name(const char *name);

struct drbd_transport *
drbd_transport_create(const char *name_of_class,
		      const struct drbd_transport_owner_ops *ops,
		      const struct drbd_transport_conf *conf,
		      const char *resource, const char *name, void *owner);
void drbd_transport_destroy(struct drbd_transport *t);
int drbd_transport_set_conf(struct drbd_transport *t,
			    const struct drbd_transport_conf *conf);

int drbd_transport_connect(struct drbd_transport *t);
void drbd_transport_start(struct drbd_transport *t);
void drbd_transport_close(struct drbd_transport *t, long linger);
void drbd_transport_abort(struct drbd_transport *t);
void drbd_transport_clear_abort(struct drbd_transport *t);

struct drbd_path *drbd_path_create(struct drbd_transport *t, struct net *net,
				   const void *my_addr, int my_len,
				   const void *peer_addr, int peer_len);
void drbd_path_put(struct drbd_path *path);
int drbd_transport_add_path(struct drbd_transport *t, struct drbd_path *path);
int drbd_transport_remove_path(struct drbd_transport *t,
			       struct drbd_path *path);
void drbd_transport_set_established(struct drbd_path *path, bool established);

void drbd_transport_set_rcvtimeo(struct drbd_transport *t,
				 enum drbd_stream stream, long ticks);
void drbd_transport_timer_rearm(struct drbd_transport *t);

int drbd_transport_recv(struct drbd_transport *t, struct iov_iter *to,
			bool wait);
int drbd_transport_send(struct drbd_transport *t, enum drbd_stream stream,
			struct iov_iter *from, unsigned int flags);
int drbd_transport_send_buf(struct drbd_transport *t, enum drbd_stream stream,
			    const void *buf, size_t len, unsigned int flags);
int drbd_transport_send_bio(struct drbd_transport *t, struct bio *bio,
			    unsigned int flags);
void drbd_transport_hint(struct drbd_transport *t, enum drbd_stream stream,
			 enum drbd_hint hint);
void drbd_transport_stats(struct drbd_transport *t, enum drbd_stream stream,
			  struct drbd_transport_stats *stats);

/* sendpages_ok() counts the length from the start of the first page. */
static inline bool drbd_bvec_may_splice(const struct bio_vec *bv)
{
	return sendpages_ok(bv->bv_page,
			    offset_in_page(bv->bv_offset) + bv->bv_len,
			    bv->bv_offset);
}

/* Take the send lock. Hold it across all pieces of a packet. */
static inline void drbd_transport_send_begin(struct drbd_transport *t,
					     enum drbd_stream stream)
{
	mutex_lock(&t->send_lock[stream]);
}

static inline bool drbd_transport_send_trylock(struct drbd_transport *t,
					       enum drbd_stream stream)
{
	return mutex_trylock(&t->send_lock[stream]);
}

static inline void drbd_transport_send_end(struct drbd_transport *t,
					   enum drbd_stream stream)
{
	mutex_unlock(&t->send_lock[stream]);
}

static inline long drbd_transport_get_rcvtimeo(struct drbd_transport *t,
					       enum drbd_stream stream)
{
	return READ_ONCE(t->rcvtimeo[stream]);
}

/* True between drbd_transport_abort() and drbd_transport_clear_abort(). */
static inline bool drbd_transport_aborted(struct drbd_transport *t)
{
	return test_bit(DRBD_TRANSPORT_ABORTED, &t->flags);
}

#endif
