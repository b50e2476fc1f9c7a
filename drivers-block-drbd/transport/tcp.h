/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * TCP transport: internal definitions
 *
 * Socket ownership:
 * - An accepted socket is queued on a path until the connecting thread takes
 *   it, the path is removed, or connecting ends.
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
#ifndef DRBD_TRANSPORT_TCP_H
#define DRBD_TRANSPORT_TCP_H

#include <linux/jiffies.h>
#include <linux/net.h>
#include <linux/wait.h>
#include <linux/workqueue.h>
#include <net/sock.h>

#include "transport.h"

struct drbd_tcp;
struct drbd_tcp_listener;
struct drbd_tls;

/**
 * struct drbd_tcp_sock - a socket of a connection
 * @sock: the socket
 * @tcp: the transport that owns it
 * @tls: TLS state once the handshake has started, else NULL
 * @list: entry in &drbd_tcp_path.accepted
 * @deadline: for the first packet, in jiffies
 * @accepted: accepted rather than connected by us
 * @control: the callbacks deliver the control stream; written under the socket
 *   lock
 * @closed: the end of the control stream was reported; same lock
 * @data_ready: original socket callback
 * @state_change: original socket callback
 * @write_space: original socket callback
 */
struct drbd_tcp_sock {
	struct socket *sock;
	struct drbd_tcp *tcp;
	struct drbd_tls *tls;
	struct list_head list;
	unsigned long deadline;
	bool accepted;
	bool control;
	bool closed;
	void (*data_ready)(struct sock *sk);
	void (*state_change)(struct sock *sk);
	void (*write_space)(struct sock *sk);
};

/**
 * struct drbd_tcp_path - a TCP path
 * @path: generic part
 * @listener: NULL unless connecting with a usable local address; protected by
 *   path_lock
 * @waiter: entry in the paths of @listener; protected by its lock
 * @accepted: accepted sockets not yet examined, oldest first; protected by
 *   &drbd_tcp.lock
 * @nr_accepted: length of @accepted
 */
struct drbd_tcp_path {
	struct drbd_path path;
	struct drbd_tcp_listener *listener;
	struct list_head waiter;
	struct list_head accepted;
	unsigned int nr_accepted;
};

/* Bit numbers in &drbd_tcp.flags */
#define DRBD_TCP_EVENT	0

/**
 * struct drbd_tcp - a TCP transport
 * @transport: generic part
 * @wait: the connecting thread and senders sleep here
 * @flags: %DRBD_TCP_EVENT: the connecting thread has work to do
 * @connecting: the paths are listening; protected by path_lock
 * @path: the established path, referenced; protected by path_lock
 * @lock: see the top of this file
 * @sock_lock: see the top of this file
 * @stream: the sockets of the streams, or NULL
 * @abort_work: shuts down the streams
 */
struct drbd_tcp {
	struct drbd_transport transport;
	wait_queue_head_t wait;
	unsigned long flags;
	bool connecting;
	struct drbd_tcp_path *path;
	spinlock_t lock; /* short looks at the streams, accepted sockets */
	struct mutex sock_lock; /* streams, for sleeping users */
	struct drbd_tcp_sock *stream[DRBD_STREAMS];
	struct work_struct abort_work;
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
struct socket *drbd_tcp_socket(struct drbd_path *path, const char **step, int *err);
void drbd_tcp_buffers(struct socket *sock, u32 sndbuf, u32 rcvbuf);
struct drbd_tcp_sock *drbd_tcp_wrap(struct socket *sock);
void drbd_tcp_hook(struct drbd_tcp_sock *s, struct drbd_tcp *tcp);
void drbd_tcp_unhook(struct drbd_tcp_sock *s);
void drbd_tcp_drain(struct drbd_tcp_sock *s, long linger);
void drbd_tcp_free(struct drbd_tcp_sock *s);
void drbd_tcp_tune(struct drbd_tcp_sock *s, enum drbd_stream stream);
void drbd_tcp_start_control(struct drbd_tcp_sock *s);

/* tcp_listen.c */
int drbd_tcp_listen(struct drbd_tcp_path *path);
void drbd_tcp_unlisten(struct drbd_tcp_path *path);
struct drbd_tcp_sock *drbd_tcp_next_accepted(struct drbd_tcp_path *path);

/* tcp_connect.c */
int drbd_tcp_connect(struct drbd_transport *transport);

/* tcp_tls.c */
int drbd_tls_start(struct drbd_tcp_sock *s);
int drbd_tls_status(const struct drbd_tcp_sock *s);
int drbd_tls_recvmsg(struct drbd_tcp_sock *s, const struct iov_iter *to, int flags);
int drbd_tls_sendmsg(struct drbd_tcp_sock *s, struct msghdr *msg);
void drbd_tls_read_control(struct drbd_tcp_sock *s);
void drbd_tls_free(struct drbd_tcp_sock *s);

extern struct workqueue_struct *drbd_tcp_wq;

#endif
