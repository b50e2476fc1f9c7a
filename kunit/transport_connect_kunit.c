// SPDX-License-Identifier: GPL-2.0-only
/*
 * KUnit tests for establishing TCP connections
 *
 * Both ends are transports on loopback addresses, or one end is a raw socket.
 */

#include <linux/delay.h>
#include <linux/random.h>

#include "../transport/tcp.h"
#include "transport_pair.h"

static const u8 first_data[] = { 0x83, 0x74, 0x02, 0x67, 0xff, 0xf2, 0, 0 };
static const u8 first_control[] = { 0x83, 0x74, 0x02, 0x67, 0xff, 0xf1, 0, 0 };

static bool established(struct test_node *node, int path)
{
	return test_bit(DRBD_PATH_ESTABLISHED, &node->path[path]->flags);
}

static bool has_stream(struct test_node *node, enum drbd_stream stream)
{
	struct drbd_transport_stats stats;

	drbd_transport_stats(node->t, stream, &stats);
	return stats.send_buffer_size;
}

static bool listening(struct test_node *node, int path)
{
	return drbd_tcp_path(node->path[path])->listener;
}

/*
 * The node with the greater address connects to raw sockets and sends its
 * initial packet.
 */
static struct test_node *first_attempt(struct kunit *test, struct socket **listener,
				       struct socket **sock, u8 *buf)
{
	struct test_node *node;

	drbd_pair_create(test);
	node = drbd_pair_node(test, 1);
	*listener = drbd_pair_raw_listen(test, 1);
	drbd_pair_start(node, drbd_pair_connect_fn);
	*sock = drbd_pair_raw_accept(test, *listener);
	KUNIT_EXPECT_EQ(test, drbd_pair_raw_recv(*sock, buf, 8), 8);
	return node;
}

/* Wait for the other end to close or reset @sock. False after TEST_LIMIT. */
static bool raw_closed(struct socket *sock)
{
	u8 byte;
	int n = drbd_pair_raw_recv(sock, &byte, 1);

	return n <= 0 && n != -EAGAIN;
}

static void close_both(struct test_node *a, struct test_node *b)
{
	drbd_pair_close(a);
	drbd_pair_close(b);
}

/* With this connect-int, a test fails if the node waits for its next attempt. */
static void never_retry(struct test_node *node)
{
	struct drbd_transport_conf conf = node->t->conf;

	conf.connect_int = 2 * TEST_LIMIT / HZ;
	KUNIT_EXPECT_EQ(node->test, drbd_transport_set_conf(node->t, &conf), 0);
}

static void connect_test(struct kunit *test)
{
	struct test_node *a, *b;

	drbd_pair_create(test);
	a = drbd_pair_node(test, 0);
	b = drbd_pair_node(test, 1);
	KUNIT_EXPECT_FALSE(test, has_stream(a, DRBD_DATA_STREAM));
	never_retry(a);
	never_retry(b);
	drbd_pair_connect(a, b);
	/* b has the greater address, so it accepted the control stream */
	KUNIT_EXPECT_TRUE(test, test_bit(DRBD_TRANSPORT_TIEBREAKER, &b->t->flags));
	KUNIT_EXPECT_TRUE(test, established(a, 0));
	KUNIT_EXPECT_TRUE(test, established(b, 0));
	KUNIT_EXPECT_FALSE(test, listening(a, 0));
	KUNIT_EXPECT_EQ(test, atomic_read(&a->path_events), 1);
	KUNIT_EXPECT_TRUE(test, has_stream(a, DRBD_DATA_STREAM));
	KUNIT_EXPECT_TRUE(test, has_stream(a, DRBD_CONTROL_STREAM));
	drbd_pair_exchange(a, b);

	/* not while it is in use */
	KUNIT_EXPECT_EQ(test, drbd_pair_unpath(a, 0), -EBUSY);
	drbd_pair_close(a);
	KUNIT_EXPECT_FALSE(test, established(a, 0));
	KUNIT_EXPECT_EQ(test, atomic_read(&a->path_events), 2);
	KUNIT_EXPECT_FALSE(test, has_stream(a, DRBD_CONTROL_STREAM));
	KUNIT_EXPECT_EQ(test, drbd_pair_unpath(a, 0), 0);
	test_wait(b, atomic_read(&b->closed) == 1);
	KUNIT_EXPECT_EQ(test, drbd_pair_send(a, DRBD_DATA_STREAM, 0, 1), -ENOTCONN);
	KUNIT_EXPECT_EQ(test, drbd_pair_expect(a, 0, 1), -ENOTCONN);
}

/* Both ends connect at nearly the same time, repeatedly. */
static void connect_race_test(struct kunit *test)
{
	struct test_node *a, *b;
	int round;

	drbd_pair_create(test);
	a = drbd_pair_node(test, 0);
	b = drbd_pair_node(test, 1);
	for (round = 0; round < 30; round++) {
		drbd_pair_start(round & 1 ? a : b, drbd_pair_connect_fn);
		if (round % 3)
			usleep_range(1, 2 + get_random_u32_below(2000)); /* vary the race */
		drbd_pair_start(round & 1 ? b : a, drbd_pair_connect_fn);
		KUNIT_EXPECT_EQ(test, drbd_pair_join(a), 0);
		KUNIT_EXPECT_EQ(test, drbd_pair_join(b), 0);
		KUNIT_EXPECT_NE(test, test_bit(DRBD_TRANSPORT_TIEBREAKER, &a->t->flags),
				test_bit(DRBD_TRANSPORT_TIEBREAKER, &b->t->flags));
		drbd_pair_exchange(a, b);
		close_both(round & 1 ? a : b, round & 1 ? b : a);
	}
}

static void connect_ipv6_test(struct kunit *test)
{
	struct test_node *a = drbd_pair_node_create(test, 0), *b = drbd_pair_node_create(test, 1);
	struct sockaddr_storage one, two;
	int len = drbd_pair_v6(&one, TEST_PORT);

	if (!IS_ENABLED(CONFIG_IPV6))
		kunit_skip(test, "no IPv6");
	drbd_pair_v6(&two, TEST_PORT + 1);
	KUNIT_ASSERT_EQ(test, drbd_pair_path_addr(a, &one, len, &two, len), 0);
	KUNIT_ASSERT_EQ(test, drbd_pair_path_addr(b, &two, len, &one, len), 0);
	drbd_pair_connect(a, b);
	drbd_pair_exchange(a, b);
}

/* Three nodes, of which one has a single port. */
static void connect_shared_test(struct kunit *test)
{
	struct test_node *ab, *ba, *ac, *ca;

	drbd_pair_create(test);
	ab = drbd_pair_node(test, 0);
	ba = drbd_pair_node(test, 1);
	ac = drbd_pair_node_create(test, 2);
	ca = drbd_pair_node_create(test, 3);
	KUNIT_ASSERT_EQ(test, drbd_pair_path(ac, 0, 1, 0, 3), 0);
	KUNIT_ASSERT_EQ(test, drbd_pair_path(ca, 0, 3, 0, 1), 0);

	drbd_pair_start(ca, drbd_pair_connect_fn);
	drbd_pair_start(ba, drbd_pair_connect_fn);
	drbd_pair_start(ac, drbd_pair_connect_fn);
	drbd_pair_start(ab, drbd_pair_connect_fn);
	KUNIT_EXPECT_EQ(test, drbd_pair_join(ab), 0);
	KUNIT_EXPECT_EQ(test, drbd_pair_join(ba), 0);
	KUNIT_EXPECT_EQ(test, drbd_pair_join(ac), 0);
	KUNIT_EXPECT_EQ(test, drbd_pair_join(ca), 0);
	drbd_pair_exchange(ab, ba);
	drbd_pair_exchange(ac, ca);

	/* reconnect one of them while the other stays up */
	close_both(ac, ca);
	drbd_pair_connect(ac, ca);
	drbd_pair_exchange(ac, ca);
	KUNIT_EXPECT_EQ(test, atomic_read(&ab->closed), 0);
	KUNIT_EXPECT_EQ(test, drbd_pair_send(ab, DRBD_DATA_STREAM, 0, 10), 0);
	KUNIT_EXPECT_EQ(test, drbd_pair_expect(ba, 0, 10), 10);
}

/* Connections from unknown addresses are rejected. */
static void connect_stranger_test(struct kunit *test)
{
	struct test_node *a, *b;
	struct socket *raw;

	drbd_pair_create(test);
	a = drbd_pair_node(test, 0);
	b = drbd_pair_node(test, 1);
	drbd_pair_start(a, drbd_pair_connect_fn);
	raw = drbd_pair_raw_connect(test, 9, 1);
	drbd_pair_raw_send(raw, first_data, sizeof(first_data));
	KUNIT_EXPECT_TRUE(test, raw_closed(raw));
	sock_release(raw);

	drbd_pair_start(b, drbd_pair_connect_fn);
	KUNIT_EXPECT_EQ(test, drbd_pair_join(a), 0);
	KUNIT_EXPECT_EQ(test, drbd_pair_join(b), 0);
	drbd_pair_exchange(a, b);
}

/* Invalid sockets from the peer's address do not block valid ones. */
static void connect_garbage_test(struct kunit *test)
{
	static const u8 magic[] = { 0, 0, 0, 0, 0, 0, 0, 8 };
	static const u8 command[] = { 0x83, 0x74, 0x02, 0x67, 0xff, 0xfe, 0, 0x48 };
	struct socket *wrong, *other, *part, *mute, *many[12];
	struct drbd_transport_conf conf;
	struct test_node *a, *b;
	int i;

	drbd_pair_create(test);
	a = drbd_pair_node(test, 0);
	b = drbd_pair_node(test, 1);
	drbd_pair_start(a, drbd_pair_connect_fn);
	wrong = drbd_pair_raw_connect(test, 2, 1);
	other = drbd_pair_raw_connect(test, 2, 1);
	part = drbd_pair_raw_connect(test, 2, 1);
	mute = drbd_pair_raw_connect(test, 2, 1);
	drbd_pair_raw_send(part, first_data, 5);
	drbd_pair_raw_send(wrong, magic, sizeof(magic));
	drbd_pair_raw_send(other, command, sizeof(command));
	KUNIT_EXPECT_TRUE(test, raw_closed(wrong));
	KUNIT_EXPECT_TRUE(test, raw_closed(other));
	/* these wait for the rest of a packet that never arrives */
	KUNIT_EXPECT_TRUE(test, raw_closed(part));
	KUNIT_EXPECT_TRUE(test, raw_closed(mute));
	sock_release(wrong);
	sock_release(other);
	sock_release(part);
	sock_release(mute);

	/* with too many, the oldest is dropped long before its deadline */
	conf = a->t->conf;
	conf.ping_timeo = 10 * TEST_LIMIT / HZ;
	KUNIT_EXPECT_EQ(test, drbd_transport_set_conf(a->t, &conf), 0);
	for (i = 0; i < ARRAY_SIZE(many); i++) {
		many[i] = drbd_pair_raw_connect(test, 2, 1);
		msleep(20); /* those being examined do not count */
	}
	KUNIT_EXPECT_TRUE(test, raw_closed(many[0]));
	drbd_pair_start(b, drbd_pair_connect_fn);
	KUNIT_EXPECT_EQ(test, drbd_pair_join(a), 0);
	KUNIT_EXPECT_EQ(test, drbd_pair_join(b), 0);
	drbd_pair_exchange(a, b);
	for (i = 0; i < ARRAY_SIZE(many); i++)
		sock_release(many[i]);
}

/*
 * An 8.4 peer always starts with the data socket. It crosses that of the node
 * with the greater address, which must then use the peer's.
 */
static void connect_crossed_test(struct kunit *test)
{
	struct socket *listener, *mine, *data, *control;
	struct test_node *b;
	u8 buf[8];

	b = first_attempt(test, &listener, &mine, buf);
	KUNIT_EXPECT_MEMEQ(test, buf, first_data, 8);
	sock_release(listener);

	data = drbd_pair_raw_connect(test, 1, 2);
	drbd_pair_raw_send(data, first_data, sizeof(first_data));
	KUNIT_EXPECT_TRUE(test, raw_closed(mine));
	control = drbd_pair_raw_connect(test, 1, 2);
	drbd_pair_raw_send(control, first_control, sizeof(first_control));
	KUNIT_EXPECT_EQ(test, drbd_pair_join(b), 0);
	KUNIT_EXPECT_TRUE(test, test_bit(DRBD_TRANSPORT_TIEBREAKER, &b->t->flags));

	KUNIT_EXPECT_EQ(test, drbd_pair_send(b, DRBD_DATA_STREAM, 0, 8), 0);
	KUNIT_EXPECT_EQ(test, drbd_pair_raw_recv(data, buf, 8), 8);
	KUNIT_EXPECT_EQ(test, drbd_pair_bad(buf, 8, b->seed, 0), 0);
	KUNIT_EXPECT_EQ(test, drbd_pair_send(b, DRBD_CONTROL_STREAM, 8, 8), 0);
	KUNIT_EXPECT_EQ(test, drbd_pair_raw_recv(control, buf, 8), 8);
	KUNIT_EXPECT_EQ(test, drbd_pair_bad(buf, 8, b->seed, 8), 0);
	sock_release(mine);
	sock_release(data);
	sock_release(control);
}

/* The outgoing socket dies before the second one arrives, and is replaced. */
static void connect_half_test(struct kunit *test)
{
	struct socket *listener, *mine, *control, *again;
	struct test_node *b;
	u8 buf[8];

	b = first_attempt(test, &listener, &mine, buf);
	sock_release(mine);
	control = drbd_pair_raw_connect(test, 1, 2);
	drbd_pair_raw_send(control, first_control, sizeof(first_control));

	again = drbd_pair_raw_accept(test, listener);
	KUNIT_EXPECT_EQ(test, drbd_pair_raw_recv(again, buf, 8), 8);
	KUNIT_EXPECT_MEMEQ(test, buf, first_data, 8);
	KUNIT_EXPECT_EQ(test, drbd_pair_join(b), 0);
	KUNIT_EXPECT_TRUE(test, test_bit(DRBD_TRANSPORT_TIEBREAKER, &b->t->flags));
	sock_release(again);
	sock_release(control);
	sock_release(listener);
}

/* An attempt that fails after the peer has connected is repeated at once. */
static void connect_overtaken_test(struct kunit *test)
{
	struct socket *listener, *filler, *control, *mine;
	struct test_node *b;

	drbd_pair_create(test);
	b = drbd_pair_node(test, 1);
	never_retry(b);
	/* a full accept queue keeps the attempt pending */
	listener = drbd_pair_raw_listen(test, 1);
	KUNIT_EXPECT_EQ(test, kernel_listen(listener, 0), 0);
	filler = drbd_pair_raw_connect(test, 9, 1);
	drbd_pair_start(b, drbd_pair_connect_fn);
	control = drbd_pair_raw_connect(test, 1, 2);
	drbd_pair_raw_send(control, first_control, sizeof(first_control));

	/* reset the attempt before the node sees it succeed */
	scoped_guard(mutex, &b->t->path_lock) {
		sock_release(drbd_pair_raw_accept(test, listener));
		mine = drbd_pair_raw_accept(test, listener);
		sock_no_linger(mine->sk);
		sock_release(mine);
	}
	KUNIT_EXPECT_EQ(test, drbd_pair_join(b), 0);
	sock_release(filler);
	sock_release(control);
	sock_release(listener);
}

/* A peer that accepts and closes each socket does not starve the next path. */
static void connect_closing_test(struct kunit *test)
{
	unsigned long limit = jiffies + TEST_LIMIT;
	struct socket *closing, *other, *sock;
	bool reached = false;
	struct test_node *b;
	int closed = 0;

	b = drbd_pair_node_create(test, 1);
	KUNIT_ASSERT_EQ(test, drbd_pair_path(b, 0, 2, 0, 1), 0);
	KUNIT_ASSERT_EQ(test, drbd_pair_path(b, 0, 2, 0, 3), 0);
	closing = drbd_pair_raw_listen(test, 1);
	other = drbd_pair_raw_listen(test, 3);
	drbd_pair_start(b, drbd_pair_connect_fn);
	while (!reached && closed < 5 && time_before(jiffies, limit)) {
		if (!kernel_accept(closing, &sock, O_NONBLOCK)) {
			sock_release(sock);
			closed++;
		}
		if (!kernel_accept(other, &sock, O_NONBLOCK)) {
			sock_release(sock);
			reached = true;
		}
		msleep(20); /* poll */
	}
	KUNIT_EXPECT_TRUE(test, reached);
	sock_release(other);
	sock_release(closing);
}

/* Options change while connecting; a listener keeps its old buffer sizes. */
static void connect_options_test(struct kunit *test)
{
	unsigned long limit = jiffies + TEST_LIMIT;
	struct drbd_transport_stats stats;
	struct drbd_transport_conf conf;
	struct test_node *a, *b;
	int i;

	drbd_pair_create(test);
	a = drbd_pair_node(test, 0);
	b = drbd_pair_node(test, 1);
	conf = a->t->conf;
	conf.rcvbuf_size = SZ_16K;
	KUNIT_EXPECT_EQ(test, drbd_transport_set_conf(a->t, &conf), 0);
	conf.rcvbuf_size = SZ_1M;
	conf.sndbuf_size = SZ_16K;
	drbd_pair_start(a, drbd_pair_connect_fn);
	while (!listening(a, 0) && time_before(jiffies, limit))
		usleep_range(100, 1000); /* poll */
	KUNIT_EXPECT_EQ(test, drbd_transport_set_conf(a->t, &conf), 0);
	drbd_pair_start(b, drbd_pair_connect_fn);
	KUNIT_EXPECT_EQ(test, drbd_pair_join(a), 0);
	KUNIT_EXPECT_EQ(test, drbd_pair_join(b), 0);
	for (i = 0; i < DRBD_STREAMS; i++) {
		drbd_transport_stats(a->t, i, &stats);
		KUNIT_EXPECT_EQ(test, stats.send_buffer_size, SZ_16K);
	}
	drbd_pair_exchange(a, b);
}

static void connect_abort_test(struct kunit *test)
{
	struct test_node *a, *b;

	drbd_pair_create(test);
	a = drbd_pair_node(test, 0);
	b = drbd_pair_node(test, 1);
	drbd_pair_start(a, drbd_pair_connect_fn);
	usleep_range(1000, 20000); /* best effort: let it sleep */
	drbd_transport_abort(a->t);
	KUNIT_EXPECT_EQ(test, drbd_pair_join(a), -EAGAIN);
	KUNIT_EXPECT_FALSE(test, listening(a, 0));

	/* an abort holds until it is undone */
	drbd_pair_start(a, drbd_pair_connect_fn);
	KUNIT_EXPECT_EQ(test, drbd_pair_join(a), -EAGAIN);
	drbd_transport_clear_abort(a->t);
	drbd_pair_connect(a, b);
	drbd_pair_exchange(a, b);
}

static void connect_errors_test(struct kunit *test)
{
	struct test_node *a = drbd_pair_node_create(test, 0), *b = drbd_pair_node_create(test, 1);
	struct sockaddr_storage nowhere, my, peer, six;
	int len = drbd_pair_v4(&peer, 0, 2, TEST_PORT);
	int six_len = drbd_pair_v6(&six, TEST_PORT);
	unsigned long limit;
	struct socket *taken;

	KUNIT_EXPECT_TRUE(test,
			  IS_ERR(drbd_transport_create("none", NULL, &a->t->conf, "", "", NULL)));
	drbd_pair_start(a, drbd_pair_connect_fn);
	KUNIT_EXPECT_EQ(test, drbd_pair_join(a), -EDESTADDRREQ);

	/* 192.0.2.1 is not a local address */
	drbd_pair_v4(&nowhere, 0, 1, TEST_PORT);
	((struct sockaddr_in *)&nowhere)->sin_addr.s_addr = htonl(0xc0000201);
	KUNIT_ASSERT_EQ(test, drbd_pair_path_addr(a, &nowhere, len, &peer, len), 0);
	drbd_pair_start(a, drbd_pair_connect_fn);
	KUNIT_EXPECT_EQ(test, drbd_pair_join(a), -EADDRNOTAVAIL);

	/* an IPv6 peer makes connect() fail with an unusual error */
	drbd_pair_v4(&my, 0, 1, TEST_PORT);
	KUNIT_ASSERT_EQ(test, drbd_pair_path_addr(a, &my, len, &six, six_len), 0);

	/* neither affects another path */
	KUNIT_ASSERT_EQ(test, drbd_pair_path(a, 0, 1, 0, 2), 0);
	KUNIT_ASSERT_EQ(test, drbd_pair_path(b, 0, 2, 0, 1), 0);
	drbd_pair_connect(a, b);
	KUNIT_EXPECT_FALSE(test, established(a, 0));
	KUNIT_EXPECT_TRUE(test, established(a, 2));
	close_both(a, b);

	taken = drbd_pair_raw_listen(test, 2);
	drbd_pair_start(b, drbd_pair_connect_fn);
	KUNIT_EXPECT_EQ(test, drbd_pair_join(b), -EADDRINUSE);

	/* if another path listens, the first is skipped until its port is free */
	KUNIT_EXPECT_EQ(test, drbd_pair_path(b, 1, 2, 1, 8), 0);
	drbd_pair_start(b, drbd_pair_connect_fn);
	limit = jiffies + TEST_LIMIT;
	while (!listening(b, b->paths - 1) && time_before(jiffies, limit))
		usleep_range(100, 1000); /* poll */
	KUNIT_EXPECT_FALSE(test, listening(b, 0));
	sock_release(taken);
	drbd_pair_start(a, drbd_pair_connect_fn);
	KUNIT_EXPECT_EQ(test, drbd_pair_join(a), 0);
	KUNIT_EXPECT_EQ(test, drbd_pair_join(b), 0);
	KUNIT_EXPECT_TRUE(test, established(b, 0));
}

/* Paths come and go while both ends try to connect. */
static void connect_paths_test(struct kunit *test)
{
	struct test_node *a = drbd_pair_node_create(test, 0), *b = drbd_pair_node_create(test, 1);
	int round;

	for (round = 0; round < 5; round++) {
		/* these do not match */
		KUNIT_ASSERT_EQ(test, drbd_pair_path(a, 1, 1, 1, 8), 0);
		KUNIT_ASSERT_EQ(test, drbd_pair_path(b, 1, 2, 1, 9), 0);
		drbd_pair_start(a, drbd_pair_connect_fn);
		drbd_pair_start(b, drbd_pair_connect_fn);
		usleep_range(1, 2 + get_random_u32_below(5000)); /* vary the race */
		KUNIT_ASSERT_EQ(test, drbd_pair_path(a, 2, 1, 2, 2), 0);
		usleep_range(1, 2 + get_random_u32_below(5000)); /* vary the race */
		if (round & 1)
			KUNIT_EXPECT_EQ(test, drbd_pair_unpath(a, 0), 0);
		KUNIT_ASSERT_EQ(test, drbd_pair_path(b, 2, 2, 2, 1), 0);
		if (round & 2)
			KUNIT_EXPECT_EQ(test, drbd_pair_unpath(b, 0), 0);
		KUNIT_EXPECT_EQ(test, drbd_pair_join(a), 0);
		KUNIT_EXPECT_EQ(test, drbd_pair_join(b), 0);
		KUNIT_EXPECT_TRUE(test, established(a, a->paths - 1));
		drbd_pair_exchange(a, b);
		close_both(a, b);
		while (a->paths)
			KUNIT_EXPECT_EQ(test, drbd_pair_unpath(a, 0), 0);
		while (b->paths)
			KUNIT_EXPECT_EQ(test, drbd_pair_unpath(b, 0), 0);
	}
}

/* The path of a pending socket, or every path, is removed. */
static void connect_remove_test(struct kunit *test)
{
	struct socket *listener, *mine;
	struct test_node *b;
	u8 buf[8];

	b = first_attempt(test, &listener, &mine, buf);
	KUNIT_ASSERT_EQ(test, drbd_pair_path(b, 3, 2, 3, 1), 0);
	KUNIT_EXPECT_EQ(test, drbd_pair_unpath(b, 0), 0);
	KUNIT_EXPECT_TRUE(test, raw_closed(mine));
	KUNIT_EXPECT_EQ(test, drbd_pair_unpath(b, 0), 0);
	KUNIT_EXPECT_EQ(test, drbd_pair_join(b), -EDESTADDRREQ);
	sock_release(mine);
	sock_release(listener);
}

/* The streams fail over to another path. */
static void connect_failover_test(struct kunit *test)
{
	struct test_node *a, *b;
	int round;

	drbd_pair_create(test);
	a = drbd_pair_node(test, 0);
	b = drbd_pair_node(test, 1);
	KUNIT_ASSERT_EQ(test, drbd_pair_path(a, 1, 1, 1, 2), 0);
	KUNIT_ASSERT_EQ(test, drbd_pair_path(b, 1, 2, 1, 1), 0);
	drbd_pair_connect(a, b);

	for (round = 0; round < 4; round++) {
		int used = established(a, 0) ? 0 : 1;
		struct drbd_path *path = a->path[!used];

		KUNIT_EXPECT_EQ(test, established(b, used), 1);
		KUNIT_EXPECT_EQ(test, established(a, !used), 0);
		if (round & 1) /* reset instead of a graceful close */
			drbd_pair_reset(b, DRBD_CONTROL_STREAM);
		drbd_pair_close(b);
		test_wait(a, atomic_read(&a->closed) == 1);
		KUNIT_EXPECT_LE(test, drbd_pair_expect(a, 0, 1), 0);
		KUNIT_EXPECT_EQ(test, drbd_pair_unpath(b, used), 0);
		drbd_pair_close(a);
		drbd_pair_connect(a, b);
		KUNIT_EXPECT_TRUE(test, test_bit(DRBD_PATH_ESTABLISHED, &path->flags));
		drbd_pair_exchange(a, b);
		/* restore the removed path for the next round */
		KUNIT_ASSERT_EQ(test, drbd_pair_path(b, used, 2, used, 1), 0);
		if (!used)
			swap(b->path[0], b->path[1]);
	}
}

/* Tear down at a random point while connecting. */
static void connect_teardown_test(struct kunit *test)
{
	int round, i;

	for (round = 0; round < 40; round++) {
		struct test_node *node[4];

		drbd_pair_create(test);
		node[2] = drbd_pair_node_create(test, 2);
		node[3] = drbd_pair_node_create(test, 3);
		KUNIT_ASSERT_EQ(test, drbd_pair_path(node[2], 0, 1, 0, 3), 0);
		KUNIT_ASSERT_EQ(test, drbd_pair_path(node[3], 0, 3, 0, 1), 0);
		for (i = 0; i < 4; i++) {
			node[i] = drbd_pair_node(test, i);
			drbd_pair_start(node[i], drbd_pair_connect_fn);
		}
		/* at any moment */
		usleep_range(1, 2 + get_random_u32_below(round & 3 ? 1500 : 150000));
		for (i = 0; i < 4; i++) {
			struct test_node *n = node[(i + round) % 4];
			int err;

			drbd_transport_abort(n->t);
			err = drbd_pair_join(n);
			KUNIT_EXPECT_TRUE(test, !err || err == -EAGAIN);
			KUNIT_EXPECT_FALSE(test, listening(n, 0));
			drbd_transport_close(n->t, HZ);
			KUNIT_EXPECT_EQ(test, drbd_pair_unpath(n, 0), 0);
			drbd_transport_destroy(n->t);
			n->t = NULL;
		}
	}
}

static struct kunit_case connect_cases[] = {
	KUNIT_CASE(connect_test),
	KUNIT_CASE_SLOW(connect_race_test),
	KUNIT_CASE(connect_ipv6_test),
	KUNIT_CASE(connect_shared_test),
	KUNIT_CASE(connect_stranger_test),
	KUNIT_CASE_SLOW(connect_garbage_test),
	KUNIT_CASE(connect_crossed_test),
	KUNIT_CASE(connect_half_test),
	KUNIT_CASE_SLOW(connect_overtaken_test),
	KUNIT_CASE_SLOW(connect_closing_test),
	KUNIT_CASE(connect_options_test),
	KUNIT_CASE(connect_abort_test),
	KUNIT_CASE(connect_errors_test),
	KUNIT_CASE_SLOW(connect_paths_test),
	KUNIT_CASE(connect_remove_test),
	KUNIT_CASE_SLOW(connect_failover_test),
	KUNIT_CASE_SLOW(connect_teardown_test),
	{}
};

static struct kunit_suite connect_suite = {
	.name = "drbd-transport-connect",
	.suite_init = drbd_pair_suite_init,
	.init = drbd_pair_init,
	.exit = drbd_pair_exit,
	.test_cases = connect_cases,
};

kunit_test_suite(connect_suite);
