/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * TCP transport: internal definitions
 *
 * Socket ownership:
 * - An accepted socket is queued on a path until the connecting thread takes
 *   it, newer ones displace it, or the path stops listening.
 * - While connecting, the sockets belong to the connecting thread.
 * - Once published in &drbd_tcp.stream, they are only freed by close. That
 *   pointer changes under the stream's send lock, &drbd_tcp.sock_lock and
 *   &drbd_tcp.lock. Any one of them pins the socket: the first for sending, the
 *   second for other sleeping operations, the last for short accesses. The
 *   receiver needs none, as it is the one that closes.
 * - Socket callbacks hold sk_callback_lock for reading, and find &struct
 *   drbd_tcp_sock in sk_user_data. They are removed under the write lock, so
 *   none runs afterwards.
 *
 * Lock order:
 *   path_lock > send locks > &drbd_tcp.sock_lock > socket > &drbd_tcp.lock
 *   path_lock > drbd_tcp_listeners_lock > listener lock > &drbd_tcp.lock
 */
#ifndef DRBD_TCP_H
#define DRBD_TCP_H

#include <linux/atomic.h>
#include <linux/jiffies.h>
#include <linux/net.h>
#include <linux/wait.h>
#include <linux/workqueue.h>
#include <net/sock.h>

#include "transport.h"

struct drbd_tcp;
struct drbd_tcp_listener;
struct drbd_tls;

struct drbd_tcp_sock {
	struct socket *sock;
	struct drbd_tcp *tcp;
	struct drbd_tls *tls;	/* once the handshake has started */
	struct list_head list;	/* in drbd_tcp_path.accepted, or to be freed */
	unsigned long deadline;	/* for the first packet, in jiffies */
	bool accepted;		/* accepted rather than connected by us */
	bool control;	/* deliver the control stream; under socket lock */
	bool closed;	/* DRBD_CONTROL_CLOSED was reported; reader only */
	int send_err;	/* of the first failed send; under the send lock */
	/* the original callbacks of the socket */
	void (*data_ready)(struct sock *sk);
	void (*state_change)(struct sock *sk);
	void (*write_space)(struct sock *sk);
};

struct drbd_tcp_path {
	struct drbd_path path;
	/* only while connecting; under path_lock */
	struct drbd_tcp_listener *listener;
	/* in the listener's paths; under its lock */
	struct list_head waiter;
	/* sockets not yet examined, oldest first; under drbd_tcp.lock */
	struct list_head accepted;
};

/* Bit numbers in &drbd_tcp.flags */
#define DRBD_TCP_EVENT	0	/* the connecting thread must run */

struct drbd_tcp {
	struct drbd_transport transport;
	wait_queue_head_t wait;		/* connecting thread and senders */
	unsigned long flags;
	bool connecting;		/* paths listen; under path_lock */
	/* established, referenced; under path_lock */
	struct drbd_tcp_path *path;
	spinlock_t lock;		/* for accepted sockets and @stream */
	struct mutex sock_lock;		/* for sleeping users of @stream */
	struct drbd_tcp_sock *stream[DRBD_STREAMS];
	struct work_struct abort_work;	/* shuts down the streams */
};

static inline struct drbd_tcp *drbd_tcp(struct drbd_transport *transport)
{
	return container_of(transport, struct drbd_tcp, transport);
}

static inline struct drbd_tcp_path *drbd_tcp_path(struct drbd_path *path)
{
	return container_of(path, struct drbd_tcp_path, path);
}

/* Wake the connecting thread. Any context. */
static inline void drbd_tcp_event(struct drbd_tcp *tcp)
{
	/* Order prior stores before the bit that tcp_setup_run() clears. */
	smp_mb__before_atomic();
	set_bit(DRBD_TCP_EVENT, &tcp->flags);
	wake_up(&tcp->wait);
}

static inline bool drbd_tcp_alive(const struct drbd_tcp_sock *s)
{
	return READ_ONCE(s->sock->sk->sk_state) == TCP_ESTABLISHED;
}

static inline bool drbd_tcp_has_tls(const struct drbd_tcp_sock *s)
{
	return IS_ENABLED(CONFIG_DRBD_TLS) && s->tls;
}

/* tcp_sock.c */
struct socket *drbd_tcp_create_socket(struct drbd_path *path);
void drbd_tcp_set_bufsizes(struct socket *sock, u32 sndbuf, u32 rcvbuf);
struct drbd_tcp_sock *drbd_tcp_sock_alloc(struct socket *sock);
void drbd_tcp_set_callbacks(struct drbd_tcp_sock *s, struct drbd_tcp *tcp);
void drbd_tcp_restore_callbacks(struct drbd_tcp_sock *s);
void drbd_tcp_drain(struct drbd_tcp_sock *s, long linger);
void drbd_tcp_sock_free(struct drbd_tcp_sock *s);
void drbd_tcp_set_sockopts(struct drbd_tcp_sock *s, enum drbd_stream stream);
void drbd_tcp_start_control(struct drbd_tcp_sock *s);

/* tcp_listen.c */
void drbd_tcp_purge(struct list_head *sockets);
int drbd_tcp_listen(struct drbd_tcp_path *path);
void drbd_tcp_unlisten(struct drbd_tcp_path *path);
struct drbd_tcp_sock *drbd_tcp_next_accepted(struct drbd_tcp_path *path);

/* tcp_connect.c */
void drbd_tcp_swap_streams(struct drbd_tcp *tcp, struct drbd_tcp_sock **s);
int drbd_tcp_connect(struct drbd_transport *transport);

/* tcp_tls.c */
int drbd_tls_start(struct drbd_tcp_sock *s);
int drbd_tls_status(const struct drbd_tcp_sock *s);
int drbd_tls_recvmsg(struct drbd_tcp_sock *s, const struct iov_iter *to,
		     int flags);
int drbd_tls_sendmsg(struct drbd_tcp_sock *s, struct msghdr *msg);
void drbd_tls_read_control(struct drbd_tcp_sock *s);
void drbd_tls_free(struct drbd_tcp_sock *s);

extern struct workqueue_struct *drbd_tcp_wq;

#endif
