// SPDX-License-Identifier: GPL-2.0-only
/*
 * TCP transport: established streams
 *
 * Sends never block in the socket. They wait here for space, an abort or the
 * send timeout. So a signal to the sending task, which can be any task that
 * writes, cannot cut a packet in two, and the timeout counts from the last
 * progress.
 *
 * The receiver is a kthread that gets no signals, and does block in the socket.
 * It is woken by shutting the socket down. That takes the socket lock, so an
 * abort defers it to a work item.
 */

#include <linux/module.h>
#include <linux/sched/mm.h>
#include <linux/seq_file.h>
#include <linux/tcp.h>
#include <net/tcp.h>

#include "tcp.h"

struct workqueue_struct *drbd_tcp_wq;

/* This may run only after the next connect, so check the abort flag again. */
static void drbd_tcp_abort_work(struct work_struct *work)
{
	struct drbd_tcp *tcp = container_of(work, struct drbd_tcp, abort_work);
	int i;

	mutex_lock(&tcp->sock_lock);
	for (i = 0; i < DRBD_STREAMS; i++)
		if (tcp->stream[i] && drbd_transport_aborted(&tcp->transport))
			kernel_sock_shutdown(tcp->stream[i]->sock, SHUT_RDWR);
	mutex_unlock(&tcp->sock_lock);
}

static void drbd_tcp_abort(struct drbd_transport *t)
{
	struct drbd_tcp *tcp = drbd_tcp(t);

	queue_work(drbd_tcp_wq, &tcp->abort_work);
	drbd_tcp_event(tcp);
}

/*
 * Closing a socket does not recall the packets that a qdisc or NIC has queued.
 * They refer to the pages of writes, which the caller is about to complete, and
 * the peer would store whatever those hold by then. So wait for these packets,
 * unless the NIC is stuck.
 */
static void drbd_tcp_free_data_sock(struct drbd_tcp_sock *s)
{
	struct sock *sk = s->sock->sk;
	struct tcp_sock *tp = tcp_sk(sk);
	/* The FIN counts as one byte. */
	bool unacked = READ_ONCE(tp->write_seq) - READ_ONCE(tp->snd_una) > 1;
	unsigned long end = jiffies + HZ;

	sock_hold(sk);
	drbd_tcp_sock_free(s);
	while (unacked && sk_wmem_alloc_get(sk) && time_before(jiffies, end)) {
		/* A closed socket has no wait queue, so poll. */
		fsleep(USEC_PER_MSEC);
	}
	sock_put(sk);
}

static void drbd_tcp_close(struct drbd_transport *t, long linger)
{
	struct drbd_tcp_sock *s[DRBD_STREAMS] = {};
	struct drbd_tcp *tcp = drbd_tcp(t);

	drbd_tcp_swap_streams(tcp, s);
	/*
	 * drbd_tcp_drain() waits for the peer, which must not hold up changes
	 * of paths and options. tcp->path cannot be removed while established.
	 */
	mutex_unlock(&t->path_lock);
	drbd_tcp_drain(s[DRBD_DATA_STREAM], linger);
	if (s[DRBD_DATA_STREAM])
		drbd_tcp_free_data_sock(s[DRBD_DATA_STREAM]);
	drbd_tcp_sock_free(s[DRBD_CONTROL_STREAM]);
	mutex_lock(&t->path_lock);
	if (tcp->path) {
		drbd_transport_set_established(&tcp->path->path, false);
		drbd_path_put(&tcp->path->path);
		tcp->path = NULL;
	}
}

static void drbd_tcp_start(struct drbd_transport *t)
{
	struct drbd_tcp_sock *s = drbd_tcp(t)->stream[DRBD_CONTROL_STREAM];

	if (s)
		drbd_tcp_start_control(s);
}

/* A missing local address is no error: it may appear later. */
static int drbd_tcp_add_path(struct drbd_transport *t, struct drbd_path *path)
{
	struct drbd_tcp_path *p = drbd_tcp_path(path);
	struct drbd_tcp *tcp = drbd_tcp(t);
	int err;

	INIT_LIST_HEAD(&p->waiter);
	INIT_LIST_HEAD(&p->accepted);
	if (!tcp->connecting)
		return 0;
	err = drbd_tcp_listen(p);
	if (err && err != -EADDRNOTAVAIL)
		return err;
	drbd_tcp_event(tcp);
	return 0;
}

static void drbd_tcp_remove_path(struct drbd_transport *t,
				 struct drbd_path *path)
{
	drbd_tcp_unlisten(drbd_tcp_path(path));
	drbd_tcp_event(drbd_tcp(t));
}

static int drbd_tcp_set_conf(struct drbd_transport *t,
			     const struct drbd_transport_conf *conf)
{
	struct drbd_tcp *tcp = drbd_tcp(t);
	int i;

	if (conf->tls != t->conf.tls &&
	    READ_ONCE(tcp->stream[DRBD_DATA_STREAM]))
		return -EISCONN;
	if (conf->sndbuf_size == t->conf.sndbuf_size &&
	    conf->rcvbuf_size == t->conf.rcvbuf_size)
		return 0;
	mutex_lock(&tcp->sock_lock);
	for (i = 0; i < DRBD_STREAMS; i++)
		if (tcp->stream[i])
			drbd_tcp_set_bufsizes(tcp->stream[i]->sock,
					      conf->sndbuf_size,
					      conf->rcvbuf_size);
	mutex_unlock(&tcp->sock_lock);
	return 0;
}

/*
 * TCP reports a timeout as the last ICMP error that it has seen. To the rest of
 * the driver, -ECONNREFUSED means that it must not reconnect.
 */
static int drbd_tcp_result(int n)
{
	return n == -ECONNREFUSED ? -ETIMEDOUT : n;
}

static int drbd_tcp_recv(struct drbd_transport *t, struct iov_iter *to,
			 bool wait)
{
	struct drbd_tcp_sock *s = drbd_tcp(t)->stream[DRBD_DATA_STREAM];
	int flags = MSG_NOSIGNAL | (wait ? 0 : MSG_DONTWAIT);
	struct msghdr msg = { .msg_iter = *to };
	int n;

	if (drbd_transport_aborted(t))
		return -ECANCELED;
	if (!s)
		return -ENOTCONN;
	WRITE_ONCE(s->sock->sk->sk_rcvtimeo,
		   drbd_transport_get_rcvtimeo(t, DRBD_DATA_STREAM));
	if (drbd_tcp_has_tls(s))
		n = drbd_tls_recvmsg(s, to, flags);
	else
		n = sock_recvmsg(s->sock, &msg, flags);
	if (n > 0)
		iov_iter_advance(to, n);
	else if (drbd_transport_aborted(t))
		n = -ECANCELED;
	return drbd_tcp_result(n);
}

static bool drbd_tcp_send_broken(struct drbd_tcp_sock *s)
{
	struct sock *sk = s->sock->sk;

	return READ_ONCE(sk->sk_err) ||
	       (READ_ONCE(sk->sk_shutdown) & SEND_SHUTDOWN) ||
	       drbd_transport_aborted(&s->tcp->transport);
}

/*
 * sk_write_space() is only called with SOCK_NOSPACE, and clears it. So set the
 * flag each time before sleeping, like tcp_poll().
 * kTLS may use up the space again before the woken sender runs.
 */
static bool drbd_tcp_poll_space(struct socket *sock)
{
	if (sk_stream_is_writeable(sock->sk))
		return true;
	set_bit(SOCK_NOSPACE, &sock->flags);
	smp_mb__after_atomic();	/* pairs with tcp_check_space() */
	return sk_stream_is_writeable(sock->sk);
}

/*
 * Wait for send space, which an ack may have freed already. If the send has
 * failed @again although there is space, the socket is short of memory; there
 * is no wakeup for that, so poll. @since is the start of the current timeout,
 * and @expired counts the timeouts since the last progress.
 */
static int drbd_tcp_wait_space(struct drbd_tcp_sock *s, enum drbd_stream stream,
			       unsigned long *since, unsigned int *expired,
			       bool again)
{
	struct drbd_transport *t = &s->tcp->transport;
	unsigned long limit = READ_ONCE(t->conf.timeout) * HZ / 10;
	unsigned long passed = jiffies - *since;

	if (passed >= limit) {
		if (t->ops->send_timed_out(t, stream, ++*expired))
			return -EAGAIN;
		*since = jiffies;
		passed = 0;
	}
	if (again && sk_stream_is_writeable(s->sock->sk))
		wait_event_idle_timeout(s->tcp->wait, drbd_tcp_send_broken(s),
					min(limit - passed, 1UL + HZ / 50));
	else
		wait_event_idle_timeout(s->tcp->wait,
					drbd_tcp_poll_space(s->sock) ||
					drbd_tcp_send_broken(s),
					limit - passed);
	return drbd_transport_aborted(t) ? -ECANCELED : 0;
}

static void drbd_tcp_check_congested(struct drbd_tcp_sock *s,
				     enum drbd_stream stream)
{
	struct sock *sk = s->sock->sk;

	if (stream == DRBD_DATA_STREAM &&
	    READ_ONCE(sk->sk_wmem_queued) > READ_ONCE(sk->sk_sndbuf) / 5 * 4)
		set_bit(DRBD_TRANSPORT_CONGESTED, &s->tcp->transport.flags);
}

/*
 * Memory reclaim may be waiting for this send. As in nbd, let all allocations
 * in the network stack use the reserves instead of entering reclaim, including
 * those that do not follow sk_allocation.
 */
static int drbd_tcp_send_some(struct drbd_tcp_sock *s, struct msghdr *msg)
{
	unsigned int noreclaim = memalloc_noreclaim_save();
	int n = drbd_tcp_has_tls(s) ? drbd_tls_sendmsg(s, msg) :
				      sock_sendmsg(s->sock, msg);

	memalloc_noreclaim_restore(noreclaim);
	return drbd_tcp_result(n);
}

static int drbd_tcp_send(struct drbd_transport *t, enum drbd_stream stream,
			 struct iov_iter *from, unsigned int flags)
{
	struct drbd_tcp_sock *s = drbd_tcp(t)->stream[stream];
	struct msghdr msg = {
		.msg_flags = MSG_NOSIGNAL | MSG_DONTWAIT |
			     (flags & DRBD_SEND_MORE ? MSG_MORE : 0) |
			     (flags & DRBD_SEND_ZEROCOPY ? MSG_SPLICE_PAGES : 0),
		.msg_iter = *from,
	};
	unsigned long since = jiffies;
	unsigned int expired = 0;
	bool again = false;
	int n = 0;

	if (!s)
		return -ENOTCONN;
	/* The peer would mistake new data for the rest of a partial packet. */
	if (s->send_err)
		return s->send_err;
	drbd_tcp_check_congested(s, stream);
	while (msg_data_left(&msg)) {
		n = drbd_tcp_send_some(s, &msg);
		if (n > 0) {
			since = jiffies;
			expired = 0;
			again = false;
			continue;
		}
		if (!n)
			n = -EPIPE;
		if (n != -EAGAIN)
			break;
		drbd_tcp_check_congested(s, stream);
		n = drbd_tcp_wait_space(s, stream, &since, &expired, again);
		if (n)
			break;
		again = true;
	}
	if (n >= 0 && stream == DRBD_DATA_STREAM)
		clear_bit(DRBD_TRANSPORT_CONGESTED, &t->flags);
	s->send_err = min(n, 0);
	return s->send_err;
}

static void drbd_tcp_hint(struct drbd_transport *t, enum drbd_stream stream,
			  enum drbd_hint hint)
{
	struct drbd_tcp_sock *s = drbd_tcp(t)->stream[stream];
	struct sock *sk;

	if (!s)
		return;
	sk = s->sock->sk;
	switch (hint) {
	case DRBD_HINT_CORK:
		tcp_sock_set_cork(sk, true);
		break;
	case DRBD_HINT_UNCORK:
		tcp_sock_set_cork(sk, false);
		break;
	case DRBD_HINT_PUSH:
		/* Setting TCP_NODELAY again flushes even a corked socket. */
		if (READ_ONCE(tcp_sk(sk)->write_seq) !=
		    READ_ONCE(tcp_sk(sk)->snd_nxt))
			tcp_sock_set_nodelay(sk);
		break;
	}
}

static void drbd_tcp_stats(struct drbd_transport *t, enum drbd_stream stream,
			   struct drbd_transport_stats *stats)
{
	struct drbd_tcp *tcp = drbd_tcp(t);
	struct tcp_sock *tp;
	struct sock *sk;

	guard(spinlock_bh)(&tcp->lock);
	if (!tcp->stream[stream])
		return;
	sk = tcp->stream[stream]->sock->sk;
	tp = tcp_sk(sk);
	stats->unread_received =
		READ_ONCE(tp->rcv_nxt) - READ_ONCE(tp->copied_seq);
	stats->unacked_send = READ_ONCE(tp->write_seq) - READ_ONCE(tp->snd_una);
	stats->send_buffer_size = READ_ONCE(sk->sk_sndbuf);
	stats->send_buffer_used = READ_ONCE(sk->sk_wmem_queued);
}

static void drbd_tcp_show(struct drbd_transport *t, struct seq_file *m)
{
	static const char *const names[DRBD_STREAMS] = {
		"data stream", "control stream",
	};
	struct drbd_transport_stats stats;
	int i;

	for (i = 0; i < DRBD_STREAMS; i++) {
		drbd_transport_stats(t, i, &stats);
		if (!stats.send_buffer_size)
			continue;
		seq_printf(m, "%s\n", names[i]);
		seq_printf(m, "unread receive buffer: %u Byte\n",
			   stats.unread_received);
		seq_printf(m, "unacked send buffer: %u Byte\n",
			   stats.unacked_send);
		seq_printf(m, "send buffer size: %u Byte\n",
			   stats.send_buffer_size);
		seq_printf(m, "send buffer used: %u Byte\n",
			   stats.send_buffer_used);
	}
}

static void drbd_tcp_init(struct drbd_transport *t)
{
	struct drbd_tcp *tcp = drbd_tcp(t);

	init_waitqueue_head(&tcp->wait);
	spin_lock_init(&tcp->lock);
	mutex_init(&tcp->sock_lock);
	INIT_WORK(&tcp->abort_work, drbd_tcp_abort_work);
}

static void drbd_tcp_exit(struct drbd_transport *t)
{
	struct drbd_tcp *tcp = drbd_tcp(t);

	cancel_work_sync(&tcp->abort_work);
	mutex_destroy(&tcp->sock_lock);
}

static struct drbd_transport_class drbd_tcp_class = {
	.name = "tcp",
	.owner = THIS_MODULE,
	.transport_size = sizeof(struct drbd_tcp),
	.path_size = sizeof(struct drbd_tcp_path),
	.init = drbd_tcp_init,
	.exit = drbd_tcp_exit,
	.connect = drbd_tcp_connect,
	.start = drbd_tcp_start,
	.close = drbd_tcp_close,
	.abort = drbd_tcp_abort,
	.add_path = drbd_tcp_add_path,
	.remove_path = drbd_tcp_remove_path,
	.set_conf = drbd_tcp_set_conf,
	.recv = drbd_tcp_recv,
	.send = drbd_tcp_send,
	.hint = drbd_tcp_hint,
	.stats = drbd_tcp_stats,
	.show = drbd_tcp_show,
};

static int __init drbd_tcp_module_init(void)
{
	int err;

	drbd_tcp_wq =
		alloc_workqueue("drbd_tcp", WQ_UNBOUND | WQ_MEM_RECLAIM, 0);
	if (!drbd_tcp_wq)
		return -ENOMEM;
	err = drbd_transport_register(&drbd_tcp_class);
	if (err)
		destroy_workqueue(drbd_tcp_wq);
	return err;
}

static void __exit drbd_tcp_module_exit(void)
{
	drbd_transport_unregister(&drbd_tcp_class);
	destroy_workqueue(drbd_tcp_wq);
}

module_init(drbd_tcp_module_init);
module_exit(drbd_tcp_module_exit);

MODULE_DESCRIPTION("TCP transport of DRBD");
MODULE_LICENSE("GPL");
MODULE_IMPORT_NS("DRBD_TRANSPORT");
