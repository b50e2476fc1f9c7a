// SPDX-License-Identifier: GPL-2.0-only
/*
 * TCP transport: connection setup
 *
 * One thread waits for its sockets, path changes and an abort at once. Each of
 * these sets DRBD_TCP_EVENT, and the thread then checks all of them. No step
 * waits for the network. A path that drops packets does delay our next attempt,
 * by up to connect-int.
 *
 * Both sockets must be on the same path. Our attempts go to the paths in turn.
 * While we hold a socket, they stay on its path for twice connect-int. With
 * both sockets in hand, we wait a while to see whether the peer closes one.
 *
 * Losing a socket is in itself no reason to retry at once, because a peer that
 * is not expecting us closes every socket right away.
 *
 * Both ends listen and connect at the same time, as a firewall may allow only
 * one direction. Until we have both sockets, an accepted one replaces the one
 * held for its stream or on another path. If attempts cross, both ends do that
 * and both sockets are lost; a random delay keeps that from repeating.
 */

#include <linux/random.h>
#include <linux/sched/mm.h>
#include <linux/unaligned.h>

#include "path.h"
#include "tcp.h"

/* State of a connection setup; times are in jiffies */
struct drbd_tcp_setup {
	struct drbd_tcp *tcp;
	struct drbd_tcp_sock *held[DRBD_STREAMS];	/* candidates */
	struct list_head dropped;	/* see drbd_tcp_sock_free() */
	struct drbd_tcp_path *path;	/* of @held, referenced; or NULL */
	unsigned long path_until;	/* no other path is tried before */
	struct drbd_tcp_sock *attempt;	/* connect in progress, or NULL */
	/* of the latest attempt or held socket, referenced; or NULL */
	struct drbd_tcp_path *last;
	unsigned int tried;	/* number of paths tried in this round */
	unsigned long attempt_until;	/* timeout of @attempt */
	unsigned long attempt_at;	/* time of the next attempt */
	unsigned long check_at;	/* when to check that both @held are alive */
	bool accepted_last;	/* the peer connected last, so we are next */
	bool overtaken;	/* the peer has connected since @attempt began */
};

static const struct drbd_transport_conf *
tcp_setup_conf(struct drbd_tcp_setup *d)
{
	return &d->tcp->transport.conf;
}

static void tcp_setup_set_path(struct drbd_tcp_path **where,
			       struct drbd_tcp_path *path)
{
	if (path)
		kref_get(&path->path.kref);
	if (*where)
		drbd_path_put(&(*where)->path);
	*where = path;
}

static void tcp_setup_drop(struct drbd_tcp_setup *d, enum drbd_stream stream)
{
	/* Only held sockets can have TLS. Free them outside path_lock. */
	if (d->held[stream])
		list_add_tail(&d->held[stream]->list, &d->dropped);
	d->held[stream] = NULL;
	if (!d->held[DRBD_DATA_STREAM] && !d->held[DRBD_CONTROL_STREAM])
		tcp_setup_set_path(&d->path, NULL);
}

static void tcp_setup_drop_all(struct drbd_tcp_setup *d)
{
	tcp_setup_drop(d, DRBD_DATA_STREAM);
	tcp_setup_drop(d, DRBD_CONTROL_STREAM);
}

static void tcp_setup_drop_dead(struct drbd_tcp_setup *d)
{
	int i;

	for (i = 0; i < DRBD_STREAMS; i++)
		if (d->held[i] && !drbd_tcp_alive(d->held[i]))
			tcp_setup_drop(d, i);
}

static void tcp_setup_cancel_attempt(struct drbd_tcp_setup *d)
{
	drbd_tcp_sock_free(d->attempt);
	d->attempt = NULL;
}

static bool tcp_setup_complete(struct drbd_tcp_setup *d)
{
	return d->held[DRBD_DATA_STREAM] && d->held[DRBD_CONTROL_STREAM];
}

static void tcp_setup_attempt_later(struct drbd_tcp_setup *d)
{
	long ticks = tcp_setup_conf(d)->connect_int * HZ;
	long jitter = get_random_u32_below(2) ? ticks / 7 : -ticks / 7;

	d->tried = 0;
	d->attempt_at = jiffies + ticks + jitter;
}

/* Keep @s as the candidate for @stream. */
static void tcp_setup_hold(struct drbd_tcp_setup *d, struct drbd_tcp_path *path,
			   enum drbd_stream stream, struct drbd_tcp_sock *s)
{
	const struct drbd_transport_conf *conf = tcp_setup_conf(d);

	d->held[stream] = s;
	tcp_setup_set_path(&d->path, path);
	tcp_setup_set_path(&d->last, path);
	/* If only one end can connect, it does so again after connect-int. */
	d->path_until = jiffies + 2 * conf->connect_int * HZ;
	if (!tcp_setup_complete(d))
		return;
	tcp_setup_cancel_attempt(d);
	/* If the peer has replaced one, its close shows after a round trip. */
	d->check_at = jiffies +
		      (conf->sock_check_timeo ?: conf->ping_timeo) * HZ / 10;
}

static int tcp_setup_send_first(struct drbd_tcp_sock *s,
				enum drbd_stream stream)
{
	u8 buf[DRBD_TCP_FIRST_PKT_SIZE];
	struct kvec vec = { .iov_base = buf, .iov_len = sizeof(buf) };
	struct msghdr msg = { .msg_flags = MSG_DONTWAIT | MSG_NOSIGNAL };

	drbd_tcp_first_pkt_encode(stream, buf);
	if (kernel_sendmsg(s->sock, &msg, &vec, 1, sizeof(buf)) != sizeof(buf))
		return -EIO;
	return 0;
}

/* Read no more than the first packet: the rest belongs to the stream. */
static int tcp_setup_recv_first(struct drbd_tcp_sock *s)
{
	u8 buf[DRBD_TCP_FIRST_PKT_SIZE];
	struct kvec vec = { .iov_base = buf, .iov_len = sizeof(buf) };
	struct msghdr msg = {};
	int n;

	n = kernel_recvmsg(s->sock, &msg, &vec, 1, sizeof(buf), MSG_DONTWAIT);
	if (n < 0)
		return n;
	if (n < (int)sizeof(buf))
		return -EIO;
	n = drbd_tcp_first_pkt_decode(buf);
	if (n == -EINVAL)
		drbd_transport_err(&s->tcp->transport,
				   "Wrong magic value 0x%08x in the first packet\n",
				   get_unaligned_be32(buf));
	return n;
}

static void tcp_setup_connected(struct drbd_tcp_setup *d)
{
	struct drbd_tcp_path *path = d->last;
	struct drbd_tcp_sock *s = d->attempt;
	enum drbd_stream stream;
	bool data;

	d->attempt = NULL;
	d->accepted_last = false;
	tcp_setup_attempt_later(d);
	if (d->path && d->path != path) {
		drbd_transport_info(&d->tcp->transport,
				    "Reached the peer on another path\n");
		tcp_setup_drop_all(d);
	}
	/* If the ends begin with different streams, no socket is replaced. */
	if (d->path)
		data = !d->held[DRBD_DATA_STREAM];
	else
		data = drbd_addr_greater(&path->path.my_addr, path->path.my_len,
					 &path->path.peer_addr,
					 path->path.peer_len);
	stream = data ? DRBD_DATA_STREAM : DRBD_CONTROL_STREAM;
	if (tcp_setup_send_first(s, stream))
		drbd_tcp_sock_free(s);
	else
		tcp_setup_hold(d, path, stream, s);
}

static void tcp_setup_accepted(struct drbd_tcp_setup *d,
			       struct drbd_tcp_path *path,
			       struct drbd_tcp_sock *s)
{
	struct drbd_transport *t = &d->tcp->transport;
	int stream = tcp_setup_recv_first(s);
	bool crossed;

	if (stream < 0) {
		drbd_transport_info(t, "Error receiving initial packet: %d\n",
				    stream);
		drbd_tcp_sock_free(s);
		return;
	}

	/*
	 * As in 8.4, @s wins even if the peer has closed it by now. Both ends
	 * then start over, as they do when each replaces its own socket.
	 */
	crossed = d->path && (d->path != path || d->held[stream]);
	if (crossed && d->path != path) {
		drbd_transport_info(t, "The peer connected on another path\n");
		tcp_setup_drop_all(d);
	} else if (crossed) {
		drbd_transport_info(t, "Connection attempts crossed\n");
		drbd_tcp_sock_free(d->held[stream]);
		d->held[stream] = NULL;
	}
	/* The second socket must be on this path too. */
	if (d->last != path)
		tcp_setup_cancel_attempt(d);
	tcp_setup_hold(d, path, stream, s);
	d->accepted_last = true;
	d->overtaken = true;
	/* Back off at random, or the attempts would cross again. */
	if (crossed && get_random_u32_below(2))
		tcp_setup_attempt_later(d);
	else
		d->attempt_at = jiffies;
}

/*
 * A held socket keeps our attempts on its path, but not forever: it is idle, so
 * it looks alive even if the path has failed.
 */
static bool tcp_setup_stay(struct drbd_tcp_setup *d)
{
	return d->path && time_before(jiffies, d->path_until);
}

/* The path for the next attempt */
static struct drbd_tcp_path *tcp_setup_next_path(struct drbd_tcp_setup *d)
{
	struct list_head *paths = &d->tcp->transport.paths;
	struct drbd_path *path;

	if (tcp_setup_stay(d))
		return d->path;
	if (d->last && !list_is_last(&d->last->path.list, paths))
		path = list_next_entry(&d->last->path, list);
	else
		path = list_first_entry(paths, struct drbd_path, list);
	return drbd_tcp_path(path);
}

/* Is any path other than d->last listening? */
static bool tcp_setup_other_listener(struct drbd_tcp_setup *d)
{
	struct drbd_path *path;

	list_for_each_entry(path, &d->tcp->transport.paths, list)
		if (drbd_tcp_path(path) != d->last &&
		    drbd_tcp_path(path)->listener)
			return true;
	return false;
}

/* A path or the peer is down, or the peer has picked another socket. */
static bool tcp_setup_err_expected(int err)
{
	switch (err) {
	case -EADDRNOTAVAIL:
	case -ETIMEDOUT:
	case -ECONNREFUSED:
	case -ECONNRESET:
	case -EPIPE:	/* a reset that follows a FIN */
	case -ECONNABORTED:
	case -ENETUNREACH:
	case -ENETDOWN:
	case -EHOSTDOWN:
	case -EHOSTUNREACH:
		return true;
	}
	return false;
}

/*
 * An attempt has failed. The other paths are tried at once, and we wait only
 * after the last.
 *
 * Returns 0 whatever the error: ICMP messages and routes can cause many, and
 * the peer may still be able to connect to us.
 */
static int tcp_setup_failed(struct drbd_tcp_setup *d, const char *step, int err)
{
	struct drbd_transport *t = &d->tcp->transport;
	unsigned int tried = d->tried + 1;

	tcp_setup_cancel_attempt(d);
	if (!tcp_setup_err_expected(err))
		drbd_transport_err(t, "%s failed, err = %d\n", step, err);

	/* The peer listens by now, and waits for the attempt that is due. */
	if (d->overtaken)
		return 0;
	tcp_setup_attempt_later(d);
	if (!tcp_setup_stay(d) && tried < list_count_nodes(&t->paths)) {
		d->tried = tried;
		d->attempt_at = jiffies;
	}
	return 0;
}

/* Create and bind d->attempt. It stays NULL if that fails. */
static int tcp_setup_start_attempt(struct drbd_tcp_setup *d)
{
	struct sockaddr_storage my;
	struct drbd_path *path;
	struct socket *sock;
	int err;

	d->overtaken = false;
	tcp_setup_set_path(&d->last, tcp_setup_next_path(d));
	/* Skip a path on which the peer might reach another program. */
	err = drbd_tcp_listen(d->last);
	if (err)
		return tcp_setup_failed(d, "listen", err);
	path = &d->last->path;

	sock = drbd_tcp_create_socket(path);
	err = PTR_ERR_OR_ZERO(sock);
	if (err)
		return tcp_setup_failed(d, "sock_create_kern", err);
	d->attempt = drbd_tcp_sock_alloc(sock);
	if (!d->attempt) {
		sock_release(sock);
		return -ENOMEM;
	}
	drbd_tcp_set_callbacks(d->attempt, d->tcp);

	my = path->my_addr;
	if (my.ss_family == AF_INET6)
		((struct sockaddr_in6 *)&my)->sin6_port = 0;
	else
		((struct sockaddr_in *)&my)->sin_port = 0;
	err = kernel_bind(sock, (struct sockaddr_unsized *)&my, path->my_len);
	if (err == -EADDRNOTAVAIL && !d->path && !tcp_setup_other_listener(d)) {
		/* The only local address has gone since we began to listen. */
		tcp_setup_cancel_attempt(d);
		return err;
	}
	if (err)
		return tcp_setup_failed(d, "bind before connect", err);

	d->attempt_until = jiffies + tcp_setup_conf(d)->connect_int * HZ;
	return 0;
}

/* Start a non-blocking connect when one is due, or poll the current one. */
static int tcp_setup_attempt(struct drbd_tcp_setup *d)
{
	struct drbd_path *path;
	int err;

	if (!d->attempt) {
		if (time_before(jiffies, d->attempt_at))
			return 0;
		err = tcp_setup_start_attempt(d);
		if (!d->attempt)
			return err;
	}

	path = &d->last->path;
	err = kernel_connect(d->attempt->sock,
			     (struct sockaddr_unsized *)&path->peer_addr,
			     path->peer_len, O_NONBLOCK);
	if (!err) {
		tcp_setup_connected(d);
		return 0;
	}
	if (err == -EINPROGRESS)
		return 0;
	if (err == -EALREADY) {
		if (time_before(jiffies, d->attempt_until))
			return 0;
		err = -ETIMEDOUT;
	}
	return tcp_setup_failed(d, "connect", err);
}

static void tcp_setup_accept(struct drbd_tcp_setup *d)
{
	struct drbd_tcp_sock *s;
	struct drbd_path *path;

	list_for_each_entry(path, &d->tcp->transport.paths, list) {
		while (!tcp_setup_complete(d)) {
			s = drbd_tcp_next_accepted(drbd_tcp_path(path));
			if (!s)
				break;
			tcp_setup_accepted(d, drbd_tcp_path(path), s);
		}
	}
}

/*
 * React to paths being added or removed, and listen on all of them. Fails only
 * if none is listening, preferably with an error other than -EADDRNOTAVAIL.
 */
static int tcp_setup_paths(struct drbd_tcp_setup *d)
{
	struct drbd_path *path;
	int err = -EDESTADDRREQ;
	bool any = false;

	if (d->path && test_bit(DRBD_PATH_REMOVED, &d->path->path.flags))
		tcp_setup_drop_all(d);
	if (d->last && test_bit(DRBD_PATH_REMOVED, &d->last->path.flags)) {
		tcp_setup_cancel_attempt(d);
		tcp_setup_set_path(&d->last, NULL);
		d->attempt_at = jiffies;
	}
	list_for_each_entry(path, &d->tcp->transport.paths, list) {
		int e = drbd_tcp_listen(drbd_tcp_path(path));

		if (!e)
			any = true;
		else if (err == -EDESTADDRREQ || err == -EADDRNOTAVAIL)
			err = e;
	}
	return any ? 0 : err;
}

/* Exchange the published sockets with those in @s; either may be NULL. */
void drbd_tcp_swap_streams(struct drbd_tcp *tcp, struct drbd_tcp_sock **s)
{
	int i;

	drbd_transport_send_begin(&tcp->transport, DRBD_DATA_STREAM);
	drbd_transport_send_begin(&tcp->transport, DRBD_CONTROL_STREAM);
	mutex_lock(&tcp->sock_lock);
	spin_lock_bh(&tcp->lock);
	for (i = 0; i < DRBD_STREAMS; i++)
		s[i] = xchg(&tcp->stream[i], s[i]);
	spin_unlock_bh(&tcp->lock);
	mutex_unlock(&tcp->sock_lock);
	drbd_transport_send_end(&tcp->transport, DRBD_CONTROL_STREAM);
	drbd_transport_send_end(&tcp->transport, DRBD_DATA_STREAM);
}

/* Make the held sockets the streams. Returns 1, for tcp_setup_step(). */
static int tcp_setup_publish(struct drbd_tcp_setup *d)
{
	struct drbd_tcp *tcp = d->tcp;
	int i;

	assign_bit(DRBD_TRANSPORT_TIEBREAKER, &tcp->transport.flags,
		   d->held[DRBD_CONTROL_STREAM]->accepted);
	for (i = 0; i < DRBD_STREAMS; i++) {
		drbd_tcp_set_sockopts(d->held[i], i);
		/* The listener may have had other or older settings. */
		drbd_tcp_set_bufsizes(d->held[i]->sock,
				      tcp->transport.conf.sndbuf_size,
				      tcp->transport.conf.rcvbuf_size);
	}

	drbd_tcp_swap_streams(tcp, d->held);
	tcp_setup_set_path(&tcp->path, d->path);
	tcp_setup_set_path(&d->path, NULL);
	drbd_transport_set_established(&tcp->path->path, true);
	return 1;
}

static const char *tcp_setup_tls_reason(int err)
{
	switch (err) {
	case -ESRCH:
		return "tlshd is not running";
	case -ENOKEY:
		return "a certificate is missing or not usable";
	case -EAGAIN:
	case -ENFILE:
	case -ENOMEM:
		return "too many handshakes at once, or out of memory";
	case -ETIMEDOUT:
		return "no answer; the peer lacks tls or tlshd, or rejects our certificate";
	default:
		return "certificate rejected or peer without tls, see the log of tlshd";
	}
}

/* Never fatal: an unauthenticated host must not make us StandAlone. */
static int tcp_setup_tls_failed(struct drbd_tcp_setup *d, int err)
{
	drbd_transport_err(&d->tcp->transport,
			   "TLS handshake failed (%d): %s\n", err,
			   tcp_setup_tls_reason(err));
	tcp_setup_drop_all(d);
	d->accepted_last = false;
	tcp_setup_attempt_later(d);
	return 0;
}

static int tcp_setup_tls_start(struct drbd_tcp_setup *d)
{
	int err = drbd_tls_start(d->held[DRBD_CONTROL_STREAM]) ?:
		  drbd_tls_start(d->held[DRBD_DATA_STREAM]);

	/* From here on, check_at is the deadline of both handshakes. */
	d->check_at = jiffies + tcp_setup_conf(d)->timeout * HZ / 10;
	return err ? tcp_setup_tls_failed(d, err) : 0;
}

static int tcp_setup_tls_finish(struct drbd_tcp_setup *d)
{
	bool pending = false;
	int i, err;

	/* The option was switched off during the handshake. */
	if (!tcp_setup_conf(d)->tls) {
		tcp_setup_drop_all(d);
		return 0;
	}
	for (i = 0; i < DRBD_STREAMS; i++) {
		err = drbd_tls_status(d->held[i]);
		if (err == -EINPROGRESS)
			pending = true;
		else if (err)
			return tcp_setup_tls_failed(d, err);
	}
	if (pending && time_before(jiffies, d->check_at))
		return 0;
	if (pending)
		return tcp_setup_tls_failed(d, -ETIMEDOUT);

	for (i = 0; i < DRBD_STREAMS; i++)
		drbd_tcp_set_callbacks(d->held[i], d->tcp);
	return tcp_setup_publish(d);
}

/* Returns 1 when connected, 0 to continue later, or a negative errno. */
static int tcp_setup_step(struct drbd_tcp_setup *d)
{
	bool had_both = tcp_setup_complete(d);
	int err = tcp_setup_paths(d);

	if (err)
		return err;
	if (tcp_setup_complete(d) &&
	    drbd_tcp_has_tls(d->held[DRBD_DATA_STREAM]))
		return tcp_setup_tls_finish(d);
	tcp_setup_drop_dead(d);
	if (tcp_setup_complete(d) && IS_ENABLED(CONFIG_DRBD_TLS) &&
	    tcp_setup_conf(d)->tls)
		return time_before(jiffies, d->check_at) ? 0 :
							tcp_setup_tls_start(d);
	if (tcp_setup_complete(d))
		return time_before(jiffies, d->check_at) ? 0 :
							   tcp_setup_publish(d);
	/* We lost one of two. If the peer connected last, it waits for us. */
	if (had_both && d->accepted_last)
		d->attempt_at = jiffies;

	tcp_setup_accept(d);
	if (tcp_setup_complete(d))
		return 0;
	return tcp_setup_attempt(d);
}

static long tcp_setup_next_timeout(struct drbd_tcp_setup *d)
{
	struct drbd_tcp_sock *s;
	struct drbd_path *path;
	unsigned long when;

	when = d->attempt ? d->attempt_until : d->attempt_at;
	spin_lock_bh(&d->tcp->lock);
	list_for_each_entry(path, &d->tcp->transport.paths, list)
		list_for_each_entry(s, &drbd_tcp_path(path)->accepted, list)
			if (time_before(s->deadline, when))
				when = s->deadline;
	spin_unlock_bh(&d->tcp->lock);
	if (tcp_setup_complete(d))
		when = d->check_at;
	return time_after(when, jiffies) ? when - jiffies : 0;
}

static int tcp_setup_run(struct drbd_tcp_setup *d)
{
	struct drbd_transport *t = &d->tcp->transport;
	long sleep;
	int err;

	for (;;) {
		if (drbd_transport_aborted(t))
			return -EAGAIN;
		mutex_lock(&t->path_lock);
		err = tcp_setup_step(d);
		sleep = tcp_setup_next_timeout(d);
		mutex_unlock(&t->path_lock);
		drbd_tcp_purge(&d->dropped);
		if (err)
			return err;
		wait_event_idle_timeout(d->tcp->wait,
					test_and_clear_bit(DRBD_TCP_EVENT,
							   &d->tcp->flags),
					sleep);
	}
}

int drbd_tcp_connect(struct drbd_transport *t)
{
	struct drbd_tcp_setup d = { .tcp = drbd_tcp(t), .attempt_at = jiffies };
	unsigned int noio = memalloc_noio_save();
	struct drbd_path *path;
	int err;

	INIT_LIST_HEAD(&d.dropped);
	mutex_lock(&t->path_lock);
	d.tcp->connecting = true;
	mutex_unlock(&t->path_lock);

	err = tcp_setup_run(&d);

	mutex_lock(&t->path_lock);
	d.tcp->connecting = false;
	list_for_each_entry(path, &t->paths, list)
		drbd_tcp_unlisten(drbd_tcp_path(path));
	mutex_unlock(&t->path_lock);

	tcp_setup_cancel_attempt(&d);
	tcp_setup_drop_all(&d);
	drbd_tcp_purge(&d.dropped);
	tcp_setup_set_path(&d.last, NULL);
	memalloc_noio_restore(noio);
	return err > 0 ? 0 : err;
}
