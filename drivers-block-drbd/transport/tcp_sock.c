// SPDX-License-Identifier: GPL-2.0-only
/*
 * TCP transport: sockets and their callbacks
 *
 * The sockets carry writeback, so they allocate with GFP_NOIO, may use the
 * memory reserves once established, and don't use the sending task's page
 * fragment.
 *
 * One set of callbacks serves all states of a socket. Depending on that, they
 * wake the connecting thread or a sender waiting for space, or deliver the
 * control stream. Delivery happens in the callback itself, under the socket
 * lock, which keeps it in order.
 * With TLS, the callbacks are removed for the handshake, and a work item
 * delivers the control stream; see tcp_tls.c.
 */

#include <linux/delay.h>
#include <linux/file.h>
#include <linux/lockdep.h>
#include <linux/module.h>
#include <linux/pkt_sched.h>
#include <linux/slab.h>
#include <linux/tcp.h>
#include <net/tcp.h>
#include <trace/events/sock.h>

#include "tcp.h"

/* Keepalive is for firewalls that drop idle connections; pings find faults. */
static unsigned int keepidle = 23;
module_param(keepidle, uint, 0644);
MODULE_PARM_DESC(keepidle,
		 "seconds until an idle data socket is probed, 0 for the system's value");

static unsigned int keepintvl = 23;
module_param(keepintvl, uint, 0644);
MODULE_PARM_DESC(keepintvl, "seconds between probes, 0 for the system's value");

static unsigned int keepcnt = 9;
module_param(keepcnt, uint, 0644);
MODULE_PARM_DESC(keepcnt, "probes without answer, 0 for the system's value");

#ifdef CONFIG_DEBUG_LOCK_ALLOC
static struct lock_class_key drbd_tcp_sk_key[2];
static struct lock_class_key drbd_tcp_slock_key[2];

/*
 * The holder of an ordinary socket's lock may allocate memory and so wait for
 * writeback, whereas writeback takes the locks of our sockets. Lockdep must
 * tell the two apart, so those that we create get their own classes.
 * Accepted ones keep the class of kernel sockets: they are already receiving,
 * so their locks cannot be reinitialized. False reports remain possible there.
 */
static void drbd_tcp_reclassify(struct sock *sk)
{
	if (WARN_ON_ONCE(!sock_allow_reclassification(sk)))
		return;
	if (sk->sk_family == AF_INET6)
		sock_lock_init_class_and_name(sk, "slock-AF_INET6-DRBD",
					      &drbd_tcp_slock_key[1],
					      "sk_lock-AF_INET6-DRBD",
					      &drbd_tcp_sk_key[1]);
	else
		sock_lock_init_class_and_name(sk, "slock-AF_INET-DRBD",
					      &drbd_tcp_slock_key[0],
					      "sk_lock-AF_INET-DRBD",
					      &drbd_tcp_sk_key[0]);
}
#else
static void drbd_tcp_reclassify(struct sock *sk)
{
}
#endif

/*
 * Set the socket buffer sizes in bytes; 0 means autotuning. The sysctl limits
 * for user space deliberately don't apply.
 */
void drbd_tcp_set_bufsizes(struct socket *sock, u32 sndbuf, u32 rcvbuf)
{
	const struct proto_ops *ops = READ_ONCE(sock->ops);
	struct sock *sk = sock->sk;

	lock_sock(sk);
	if (sndbuf) {
		WRITE_ONCE(sk->sk_sndbuf, max_t(u32, sndbuf, SOCK_MIN_SNDBUF));
		sk->sk_userlocks |= SOCK_SNDBUF_LOCK;
		sk->sk_write_space(sk);
	} else {
		sk->sk_userlocks &= ~SOCK_SNDBUF_LOCK;
	}
	if (rcvbuf) {
		/*
		 * If the window of a connection shrinks below its MSS, the peer
		 * only sends when its persist timer expires.
		 */
		rcvbuf = max(rcvbuf, 4U * tcp_sk(sk)->advmss);
		WRITE_ONCE(sk->sk_rcvbuf, max_t(u32, rcvbuf, SOCK_MIN_RCVBUF));
		sk->sk_userlocks |= SOCK_RCVBUF_LOCK;
		if (ops->set_rcvbuf)
			ops->set_rcvbuf(sk, sk->sk_rcvbuf);
	} else {
		sk->sk_userlocks &= ~SOCK_RCVBUF_LOCK;
	}
	release_sock(sk);
}

/* Create a socket for @path, with path_lock held; or return an ERR_PTR(). */
struct socket *drbd_tcp_create_socket(struct drbd_path *path)
{
	struct drbd_transport *t = path->transport;
	struct socket *sock;
	int err;

	err = sock_create_kern(path->net, path->my_addr.ss_family, SOCK_STREAM,
			       IPPROTO_TCP, &sock);
	if (err)
		return ERR_PTR(err);
	drbd_tcp_reclassify(sock->sk);
	sock->sk->sk_allocation = GFP_NOIO;
	sock->sk->sk_use_task_frag = false;
	sock_set_reuseaddr(sock->sk);
	drbd_tcp_set_bufsizes(sock, t->conf.sndbuf_size, t->conf.rcvbuf_size);
	return sock;
}

static struct drbd_tcp_sock *drbd_tcp_sock_from_sk(struct sock *sk)
{
	return __locked_read_sk_user_data_with_flags(sk, 0);
}

static int drbd_tcp_control_skb(read_descriptor_t *desc, struct sk_buff *skb,
				unsigned int offset, size_t len)
{
	struct drbd_transport *t = desc->arg.data;
	struct skb_seq_state seq;
	unsigned int done = 0, n;
	const u8 *data;

	skb_prepare_seq_read(skb, offset, offset + len, &seq);
	while ((n = skb_seq_read(done, &data, &seq))) {
		n = min_t(unsigned int, n, len - done);
		if (!drbd_transport_aborted(t))
			t->ops->control_data(t, data, n);
		done += n;
	}
	return len;
}

static void drbd_tcp_control_closed(struct drbd_tcp_sock *s)
{
	struct drbd_transport *t = &s->tcp->transport;

	if (s->closed || drbd_transport_aborted(t))
		return;
	s->closed = true;
	t->ops->control_event(t, DRBD_CONTROL_CLOSED);
}

/* Called with the socket locked. */
static void drbd_tcp_control_read(struct drbd_tcp_sock *s)
{
	struct drbd_transport *t = &s->tcp->transport;
	read_descriptor_t desc = { .count = 1, .arg.data = t };

	if (drbd_tcp_has_tls(s)) {
		/* Only the work item delivers, and owns s->closed. */
		s->data_ready(s->sock->sk);
		drbd_tls_read_control(s);
		return;
	}

	/*
	 * When a small segment is read, TCP acks it at once, in case its sender
	 * waits for that (Nagle). Peers use TCP_NODELAY, so delay the acks.
	 */
	inet_csk_enter_pingpong_mode(s->sock->sk);
	if (tcp_read_sock(s->sock->sk, &desc, drbd_tcp_control_skb) > 0)
		drbd_transport_timer_rearm(t);
	if (!drbd_tcp_alive(s))
		drbd_tcp_control_closed(s);
}

static void drbd_tcp_data_ready(struct sock *sk)
{
	struct drbd_tcp_sock *s;

	trace_sk_data_ready(sk);
	read_lock_bh(&sk->sk_callback_lock);
	s = drbd_tcp_sock_from_sk(sk);
	if (s && s->control) {
		drbd_tcp_control_read(s);
	} else if (s) {
		s->data_ready(sk);
		/* The connecting thread may be waiting for a first packet. */
		if (!READ_ONCE(s->tcp->stream[DRBD_DATA_STREAM]))
			drbd_tcp_event(s->tcp);
	}
	read_unlock_bh(&sk->sk_callback_lock);
}

/*
 * A segment may carry both the last bytes and the FIN. This then runs before
 * the bytes can be read, and the following data_ready handles the close. No
 * data_ready follows a reset.
 */
static void drbd_tcp_state_change(struct sock *sk)
{
	struct drbd_tcp_sock *s;

	read_lock_bh(&sk->sk_callback_lock);
	s = drbd_tcp_sock_from_sk(sk);
	if (s) {
		s->state_change(sk);
		drbd_tcp_event(s->tcp);
		if (s->control && drbd_tcp_has_tls(s))
			drbd_tls_read_control(s);
		else if (s->control &&
			 (sk->sk_state == TCP_CLOSE ||
			  (!drbd_tcp_alive(s) &&
			   skb_queue_empty(&sk->sk_receive_queue))))
			drbd_tcp_control_closed(s);
	}
	read_unlock_bh(&sk->sk_callback_lock);
}

static void drbd_tcp_write_space(struct sock *sk)
{
	struct drbd_tcp_sock *s;

	read_lock_bh(&sk->sk_callback_lock);
	s = drbd_tcp_sock_from_sk(sk);
	if (s) {
		s->write_space(sk);
		if (sk_stream_is_writeable(sk))
			wake_up(&s->tcp->wait);
	}
	read_unlock_bh(&sk->sk_callback_lock);
}

/* Take ownership of @sock, unless this fails and returns NULL. */
struct drbd_tcp_sock *drbd_tcp_sock_alloc(struct socket *sock)
{
	struct drbd_tcp_sock *s = kzalloc_obj(*s, GFP_NOIO);

	if (s)
		s->sock = sock;
	return s;
}

/* Install our socket callbacks. Does not sleep. */
void drbd_tcp_set_callbacks(struct drbd_tcp_sock *s, struct drbd_tcp *tcp)
{
	struct sock *sk = s->sock->sk;

	s->tcp = tcp;
	write_lock_bh(&sk->sk_callback_lock);
	s->data_ready = sk->sk_data_ready;
	s->state_change = sk->sk_state_change;
	s->write_space = sk->sk_write_space;
	__rcu_assign_sk_user_data_with_flags(sk, s, SK_USER_DATA_NOCOPY);
	WRITE_ONCE(sk->sk_data_ready, drbd_tcp_data_ready);
	sk->sk_state_change = drbd_tcp_state_change;
	sk->sk_write_space = drbd_tcp_write_space;
	write_unlock_bh(&sk->sk_callback_lock);
}

/* Restore the original callbacks; ours don't run afterwards. Does not sleep. */
void drbd_tcp_restore_callbacks(struct drbd_tcp_sock *s)
{
	struct sock *sk = s->sock->sk;

	if (!s->tcp)
		return;
	write_lock_bh(&sk->sk_callback_lock);
	WRITE_ONCE(sk->sk_data_ready, s->data_ready);
	sk->sk_state_change = s->state_change;
	sk->sk_write_space = s->write_space;
	rcu_assign_sk_user_data(sk, NULL);
	write_unlock_bh(&sk->sk_callback_lock);
	s->tcp = NULL;
}

static bool drbd_tcp_drained(struct sock *sk)
{
	const struct tcp_sock *tp = tcp_sk(sk);

	return READ_ONCE(sk->sk_state) == TCP_CLOSE ||
	       READ_ONCE(tp->write_seq) == READ_ONCE(tp->snd_una);
}

/*
 * Shut down @s, which may be NULL, and wait for the peer to ack all data. Give
 * up after @linger jiffies without progress, or if the peer sends more data,
 * which resets the connection. The rest is then discarded.
 */
void drbd_tcp_drain(struct drbd_tcp_sock *s, long linger)
{
	unsigned long since = jiffies;
	struct tcp_sock *tp;
	u32 acked = 0;

	if (!s)
		return;
	tp = tcp_sk(s->sock->sk);
	kernel_sock_shutdown(s->sock, SHUT_RDWR);
	while (!drbd_tcp_drained(s->sock->sk) &&
	       time_before(jiffies, since + linger)) {
		if (READ_ONCE(tp->snd_una) != acked)
			since = jiffies;
		acked = READ_ONCE(tp->snd_una);
		/* There is no callback for the last ack, so poll. */
		fsleep(USEC_PER_MSEC);
	}
	if (!drbd_tcp_drained(s->sock->sk))
		sock_no_linger(s->sock->sk);
}

/*
 * Close @s, which may be NULL, without waiting for the peer.
 *
 * No send lock or socket lock may be held: static_branch_dec() takes the CPU
 * hotplug lock. Its holder may wait for memory, and so for writeback that needs
 * those locks to send.
 *
 * After drbd_tls_start(), path_lock must not be held either. Closing the file
 * takes an inode lock, and lockdep has one class for those of all sockets. That
 * of a netlink socket nests outside the locks of admin commands.
 */
void drbd_tcp_sock_free(struct drbd_tcp_sock *s)
{
	if (!s)
		return;
	if (!s->sock)	/* see drbd_tls_start() */
		goto out;
	drbd_tcp_restore_callbacks(s);
	if (drbd_tcp_has_tls(s))
		drbd_tls_free(s);
	/*
	 * Releasing a kernel socket stops its timers, so it would wait forever
	 * if the FIN or its ack were lost. Let a reset follow the FIN instead.
	 */
	drbd_tcp_drain(s, 0);
	/*
	 * Unlike sk_clear_memalloc(), leave the flag set. Packets from the
	 * reserves may still be in the backlog, see __sk_backlog_rcv().
	 */
	if (sock_flag(s->sock->sk, SOCK_MEMALLOC))
		static_branch_dec(&memalloc_socks_key);
	/* A deferred close could run after the network namespace has exited. */
	if (s->sock->file)
		__fput_sync(s->sock->file);
	else
		sock_release(s->sock);
out:
	kfree(s);
}

/*
 * Set the socket options for @stream. TCP keepalive is only for middleboxes
 * that drop idle sessions; liveness is checked on the control stream.
 */
void drbd_tcp_set_sockopts(struct drbd_tcp_sock *s, enum drbd_stream stream)
{
	struct sock *sk = s->sock->sk;

	/*
	 * Open-code sk_set_memalloc(): the key must not be changed under the
	 * socket lock, but sk_allocation must, as kTLS swaps it in softirq.
	 */
	static_branch_inc(&memalloc_socks_key);
	lock_sock(sk);
	sock_set_flag(sk, SOCK_MEMALLOC);
	sk->sk_allocation = GFP_NOIO | __GFP_MEMALLOC;
	sk->sk_use_task_frag = false;
	/*
	 * With the tcp_notsent_lowat sysctl, a send could wait for the peer in
	 * spite of free buffer space; see struct drbd_transport_stats.
	 */
	WRITE_ONCE(tcp_sk(sk)->notsent_lowat, UINT_MAX);
	release_sock(sk);
	sock_set_reuseaddr(sk);
	tcp_sock_set_nodelay(sk);
	if (stream == DRBD_CONTROL_STREAM) {
		sock_set_priority(sk, TC_PRIO_INTERACTIVE);
		return;
	}
	sock_set_priority(sk, TC_PRIO_INTERACTIVE_BULK);
	sock_set_keepalive(sk);
	if (keepidle)
		tcp_sock_set_keepidle(sk, keepidle);
	if (keepintvl)
		tcp_sock_set_keepintvl(sk, keepintvl);
	if (keepcnt)
		tcp_sock_set_keepcnt(sk, keepcnt);
}

/* Start delivering the control stream, including what is already queued. */
void drbd_tcp_start_control(struct drbd_tcp_sock *s)
{
	struct sock *sk = s->sock->sk;

	lock_sock(sk);
	read_lock_bh(&sk->sk_callback_lock);
	s->control = true;
	drbd_tcp_control_read(s);
	read_unlock_bh(&sk->sk_callback_lock);
	release_sock(sk);
}
