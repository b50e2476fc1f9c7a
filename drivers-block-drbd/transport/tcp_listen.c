// SPDX-License-Identifier: GPL-2.0-only
/*
 * TCP transport: listening sockets
 *
 * All paths with the same local address and port share a listener, even across
 * connections, so one port can serve all peers. An incoming connection is
 * assigned to the path with its source address, else to one that accepts any
 * source, else closed. A listener only exists while one of its paths is
 * connecting.
 *
 * A work item accepts sockets and queues them on their path. It does not wait
 * for first packets, so a silent peer delays no other.
 */

#include <linux/err.h>
#include <linux/hashtable.h>
#include <linux/sched/mm.h>
#include <linux/slab.h>
#include <net/net_namespace.h>
#include <trace/events/sock.h>

#include "path.h"
#include "tcp.h"

#define DRBD_TCP_BACKLOG	64

/* Maximum number of sockets queued on one path */
#define DRBD_TCP_MAX_ACCEPTED	8

struct drbd_tcp_listener {
	struct hlist_node node;	/* in drbd_tcp_listeners */
	unsigned int users;	/* paths; under drbd_tcp_listeners_lock */
	struct net *net;
	struct sockaddr_storage addr;
	struct socket *sock;
	void (*data_ready)(struct sock *sk);	/* the original callback */
	struct delayed_work accept_work;
	spinlock_t lock;	/* protects paths */
	struct list_head paths;	/* by drbd_tcp_path.waiter */
};

/* By port: there may be one listener for each of thousands of resources. */
static DEFINE_HASHTABLE(drbd_tcp_listeners, 8);
static DEFINE_MUTEX(drbd_tcp_listeners_lock);

/*
 * Also runs on child sockets until they are accepted; those have no user data.
 */
static void drbd_tcp_listen_data_ready(struct sock *sk)
{
	struct drbd_tcp_listener *listener;

	trace_sk_data_ready(sk);
	read_lock_bh(&sk->sk_callback_lock);
	listener = __locked_read_sk_user_data_with_flags(sk, 0);
	if (listener && sk->sk_state == TCP_LISTEN)
		queue_delayed_work(drbd_tcp_wq, &listener->accept_work, 0);
	read_unlock_bh(&sk->sk_callback_lock);
}

static struct drbd_tcp_path *
drbd_tcp_find_path(struct drbd_tcp_listener *listener,
		   const struct sockaddr_storage *peer)
{
	struct drbd_tcp_path *path, *any = NULL;

	lockdep_assert_held(&listener->lock);
	list_for_each_entry(path, &listener->paths, waiter) {
		if (drbd_addr_equal(&path->path.peer_addr, peer))
			return path;
		if (READ_ONCE(path->path.transport->conf.any_source))
			any = path;
	}
	return any;
}

void drbd_tcp_purge(struct list_head *sockets)
{
	struct drbd_tcp_sock *s, *next;

	list_for_each_entry_safe(s, next, sockets, list)
		drbd_tcp_sock_free(s);
	INIT_LIST_HEAD(sockets);
}

/*
 * Queue an accepted socket on its path. If there are too many, the oldest goes
 * to @garbage, as freeing it sleeps. The listener lock pins the path and its
 * transport.
 */
static bool drbd_tcp_dispatch(struct drbd_tcp_listener *listener,
			      struct drbd_tcp_sock *s,
			      const struct sockaddr_storage *peer,
			      struct list_head *garbage)
{
	struct drbd_tcp_path *path;
	struct drbd_tcp *tcp;

	path = drbd_tcp_find_path(listener, peer);
	if (!path)
		return false;
	tcp = drbd_tcp(path->path.transport);
	drbd_tcp_set_callbacks(s, tcp);
	s->accepted = true;
	/* 8.4 also waits four ping timeouts for the first packet. */
	s->deadline = jiffies +
		      4 * READ_ONCE(tcp->transport.conf.ping_timeo) * HZ / 10;
	spin_lock_bh(&tcp->lock);
	list_add_tail(&s->list, &path->accepted);
	while (list_count_nodes(&path->accepted) > DRBD_TCP_MAX_ACCEPTED)
		list_move_tail(path->accepted.next, garbage);
	spin_unlock_bh(&tcp->lock);
	list_for_each_entry(s, garbage, list)
		drbd_tcp_restore_callbacks(s);
	drbd_tcp_event(tcp);
	return true;
}

static void drbd_tcp_accepted(struct drbd_tcp_listener *listener,
			      struct socket *sock)
{
	struct sockaddr_storage peer = {};
	struct drbd_tcp_sock *s = NULL;
	LIST_HEAD(garbage);
	bool queued;

	/* The socket has inherited the listener's callback. */
	write_lock_bh(&sock->sk->sk_callback_lock);
	WRITE_ONCE(sock->sk->sk_data_ready, listener->data_ready);
	write_unlock_bh(&sock->sk->sk_callback_lock);

	if (kernel_getpeername(sock, (struct sockaddr *)&peer) >= 0)
		s = drbd_tcp_sock_alloc(sock);
	if (!s) {
		sock_release(sock);
		return;
	}

	spin_lock(&listener->lock);
	queued = drbd_tcp_dispatch(listener, s, &peer, &garbage);
	spin_unlock(&listener->lock);
	if (!queued) {
		net_info_ratelimited("drbd: Closing unexpected connection from %pISc\n", &peer);
		drbd_tcp_sock_free(s);
	}
	drbd_tcp_purge(&garbage);
}

static void drbd_tcp_accept_work(struct work_struct *work)
{
	struct drbd_tcp_listener *listener =
		container_of(work, struct drbd_tcp_listener, accept_work.work);
	unsigned int noio = memalloc_noio_save();
	struct socket *sock;
	int err = 0;

	/*
	 * Events coalesce, so accept until the backlog is empty. A flood may
	 * never let it be, so also stop for drbd_tcp_listener_free().
	 */
	while (!err && READ_ONCE(listener->sock->sk->sk_user_data)) {
		err = kernel_accept(listener->sock, &sock, O_NONBLOCK);
		if (!err)
			drbd_tcp_accepted(listener, sock);
	}
	/* No further event comes for what is left in the backlog. */
	if (err == -ENOMEM)
		queue_delayed_work(drbd_tcp_wq, &listener->accept_work,
				   HZ / 10);
	memalloc_noio_restore(noio);
}

static void drbd_tcp_listener_free(struct drbd_tcp_listener *listener)
{
	struct sock *sk = listener->sock->sk;

	write_lock_bh(&sk->sk_callback_lock);
	WRITE_ONCE(sk->sk_data_ready, listener->data_ready);
	rcu_assign_sk_user_data(sk, NULL);
	write_unlock_bh(&sk->sk_callback_lock);
	cancel_delayed_work_sync(&listener->accept_work);
	sock_release(listener->sock);
	kfree(listener);
}

static struct drbd_tcp_listener *
drbd_tcp_listener_create(struct drbd_path *path)
{
	struct drbd_tcp_listener *listener;
	const char *step;
	struct sock *sk;
	int err;

	listener = kzalloc_obj(*listener, GFP_NOIO);
	if (!listener)
		return ERR_PTR(-ENOMEM);
	INIT_DELAYED_WORK(&listener->accept_work, drbd_tcp_accept_work);
	spin_lock_init(&listener->lock);
	INIT_LIST_HEAD(&listener->paths);
	listener->net = path->net;
	listener->addr = path->my_addr;

	step = "sock_create_kern";
	listener->sock = drbd_tcp_create_socket(path);
	err = PTR_ERR_OR_ZERO(listener->sock);
	if (err)
		goto fail;

	step = "bind before listen";
	err = kernel_bind(listener->sock,
			  (struct sockaddr_unsized *)&path->my_addr,
			  path->my_len);
	if (err)
		goto fail_sock;

	/*
	 * A fixed receive buffer would limit the window scale of accepted
	 * sockets for good, also of those whose transport has a larger one.
	 */
	sk = listener->sock->sk;
	sk->sk_userlocks &= ~SOCK_RCVBUF_LOCK;
	WRITE_ONCE(tcp_sk(sk)->window_clamp, 0);

	write_lock_bh(&sk->sk_callback_lock);
	listener->data_ready = sk->sk_data_ready;
	__rcu_assign_sk_user_data_with_flags(sk, listener, SK_USER_DATA_NOCOPY);
	WRITE_ONCE(sk->sk_data_ready, drbd_tcp_listen_data_ready);
	write_unlock_bh(&sk->sk_callback_lock);

	step = "listen";
	err = kernel_listen(listener->sock, DRBD_TCP_BACKLOG);
	if (!err)
		return listener;
	drbd_tcp_listener_free(listener);
	goto log;

fail_sock:
	sock_release(listener->sock);
fail:
	kfree(listener);
log:
	if (err != -EADDRINUSE && err != -EADDRNOTAVAIL)
		drbd_transport_err(path->transport, "%s failed, err = %d\n",
				   step, err);
	return ERR_PTR(err);
}

static struct drbd_tcp_listener *drbd_tcp_listener_get(struct drbd_path *path)
{
	/* The port is at the same offset in struct sockaddr_in6. */
	u16 port = ntohs(((struct sockaddr_in *)&path->my_addr)->sin_port);
	struct drbd_tcp_listener *listener;

	lockdep_assert_held(&drbd_tcp_listeners_lock);
	hash_for_each_possible(drbd_tcp_listeners, listener, node, port)
		if (net_eq(listener->net, path->net) &&
		    drbd_addr_port_equal(&listener->addr, &path->my_addr))
			return listener;
	listener = drbd_tcp_listener_create(path);
	if (!IS_ERR(listener))
		hash_add(drbd_tcp_listeners, &listener->node, port);
	return listener;
}

/* Start listening on @path, if it is not listening yet. */
int drbd_tcp_listen(struct drbd_tcp_path *path)
{
	struct drbd_tcp_listener *listener;

	lockdep_assert_held(&path->path.transport->path_lock);
	if (path->listener)
		return 0;

	guard(mutex)(&drbd_tcp_listeners_lock);
	listener = drbd_tcp_listener_get(&path->path);
	if (IS_ERR(listener))
		return PTR_ERR(listener);
	listener->users++;
	path->listener = listener;
	spin_lock(&listener->lock);
	list_add_tail(&path->waiter, &listener->paths);
	spin_unlock(&listener->lock);
	return 0;
}

/* Stop listening on @path, if it is, and close its unused sockets. */
void drbd_tcp_unlisten(struct drbd_tcp_path *path)
{
	struct drbd_tcp_listener *listener = path->listener;
	struct drbd_tcp *tcp = drbd_tcp(path->path.transport);
	LIST_HEAD(sockets);

	lockdep_assert_held(&path->path.transport->path_lock);
	if (!listener)
		return;

	mutex_lock(&drbd_tcp_listeners_lock);
	path->listener = NULL;
	spin_lock(&listener->lock);
	list_del_init(&path->waiter);
	spin_unlock(&listener->lock);
	if (!--listener->users) {
		hash_del(&listener->node);
		drbd_tcp_listener_free(listener);
	}
	mutex_unlock(&drbd_tcp_listeners_lock);

	spin_lock_bh(&tcp->lock);
	list_splice_init(&path->accepted, &sockets);
	spin_unlock_bh(&tcp->lock);
	drbd_tcp_purge(&sockets);
}

/* Is the first packet incomplete, with the rest still able to arrive? */
static bool drbd_tcp_first_pending(struct drbd_tcp_sock *s)
{
	u8 buf[DRBD_TCP_FIRST_PKT_SIZE];
	struct kvec vec = { .iov_base = buf, .iov_len = sizeof(buf) };
	struct msghdr msg = {};
	int n;

	n = kernel_recvmsg(s->sock, &msg, &vec, 1, sizeof(buf),
			   MSG_PEEK | MSG_DONTWAIT);
	return n == -EAGAIN ||
	       (n > 0 && n < (int)sizeof(buf) && drbd_tcp_alive(s));
}

/*
 * Dequeue an accepted socket whose first packet has arrived, or never will
 * because it was closed or timed out. Returns NULL if there is none. Called by
 * the connecting thread with path_lock held.
 */
struct drbd_tcp_sock *drbd_tcp_next_accepted(struct drbd_tcp_path *path)
{
	struct drbd_tcp *tcp = drbd_tcp(path->path.transport);
	struct drbd_tcp_sock *s, *next, *found = NULL;
	LIST_HEAD(sockets);

	spin_lock_bh(&tcp->lock);
	list_splice_init(&path->accepted, &sockets);
	spin_unlock_bh(&tcp->lock);

	list_for_each_entry_safe(s, next, &sockets, list) {
		if (drbd_tcp_first_pending(s) &&
		    time_before(jiffies, s->deadline))
			continue;
		list_del_init(&s->list);
		found = s;
		break;
	}

	spin_lock_bh(&tcp->lock);
	list_splice(&sockets, &path->accepted);
	spin_unlock_bh(&tcp->lock);
	return found;
}
