// SPDX-License-Identifier: GPL-2.0-only
/*
 * KUnit tests for the streams of the TCP transport
 */

#include <linux/bio.h>
#include <linux/bvec.h>
#include <linux/delay.h>
#include <linux/sched/signal.h>
#include <linux/slab.h>
#include <linux/socket.h>

#include "../transport/tcp.h"
#include "transport_pair.h"

#define BULK_PAGES	16

/* Set up a connected pair. */
static int stream_init(struct kunit *test)
{
	int err = drbd_pair_init(test);

	if (err)
		return err;
	drbd_pair_create(test);
	drbd_pair_connect(drbd_pair_node(test, 0), drbd_pair_node(test, 1));
	return 0;
}

static void bulk_free(struct bio *bio)
{
	int i;

	for (i = 0; i < bio->bi_vcnt; i++)
		put_page(bio->bi_io_vec[i].bv_page);
	bio_uninit(bio);
	kfree(bio);
}

/* Pages with the pattern of the node; the data begins at @skip of the first. */
static struct bio *bulk_alloc(struct test_node *node, u64 pos, unsigned int skip)
{
	struct bio *bio = bio_kmalloc(BULK_PAGES, GFP_KERNEL);
	int i;

	if (!bio)
		return NULL;
	bio_init_inline(bio, NULL, BULK_PAGES, REQ_OP_WRITE);
	for (i = 0; i < BULK_PAGES; i++) {
		struct page *page = alloc_page(GFP_KERNEL);

		if (!page) {
			bulk_free(bio);
			return NULL;
		}
		drbd_pair_fill(page_address(page), PAGE_SIZE, node->seed,
			       pos - skip + i * PAGE_SIZE);
		__bio_add_page(bio, page, PAGE_SIZE, 0);
	}
	bio_advance(bio, skip);
	return bio;
}

/* Send BULK_PAGES of data: @header bytes from a buffer, the rest from a bio. */
static int bulk_send(struct test_node *node, u64 pos, unsigned int header, unsigned int flags)
{
	struct bio *bio = bulk_alloc(node, pos + header, header);
	u8 buf[64];
	int err;

	if (!bio)
		return -ENOMEM;
	drbd_pair_fill(buf, header, node->seed, pos);
	err = drbd_transport_send_buf(node->t, DRBD_DATA_STREAM, buf, header,
				      flags | DRBD_SEND_MORE);
	if (!err)
		err = drbd_transport_send_bio(node->t, bio, flags);
	KUNIT_EXPECT_EQ(node->test, bio->bi_iter.bi_size, BULK_PAGES * PAGE_SIZE - header);
	bulk_free(bio);
	return err;
}

#define BULK		(BULK_PAGES * PAGE_SIZE)

static int bulk_send_fn(struct test_node *node)
{
	u64 pos;
	int err = 0;

	for (pos = 0; !err && pos < node->bytes; pos += BULK) {
		unsigned int turn = pos / BULK;

		drbd_transport_send_begin(node->t, DRBD_DATA_STREAM);
		drbd_transport_hint(node->t, DRBD_DATA_STREAM, DRBD_HINT_CORK);
		err = bulk_send(node, pos, 1 + turn % 63, turn & 1 ? DRBD_SEND_ZEROCOPY : 0);
		drbd_transport_hint(node->t, DRBD_DATA_STREAM,
				    turn & 2 ? DRBD_HINT_PUSH : DRBD_HINT_UNCORK);
		drbd_transport_hint(node->t, DRBD_DATA_STREAM, DRBD_HINT_UNCORK);
		drbd_transport_send_end(node->t, DRBD_DATA_STREAM);
		if (!err)
			err = drbd_pair_send(node, DRBD_CONTROL_STREAM, pos / BULK * 200, 200);
	}
	return err;
}

/* Receive what bulk_send_fn() sends. */
static int bulk_recv(struct test_node *node)
{
	u64 pos;

	for (pos = 0; pos < node->bytes; pos += BULK)
		if (drbd_pair_expect(node, pos, BULK) != BULK)
			return -ENODATA;
	return 0;
}

static int bulk_recv_a_fn(struct test_node *node)
{
	return bulk_recv(drbd_pair_node(node->test, 0));
}

/* Both streams in both directions at once. */
static void stream_bulk_test(struct kunit *test)
{
	struct test_node *a = drbd_pair_node(test, 0), *b = drbd_pair_node(test, 1);

	a->bytes = 64 * BULK;
	b->bytes = 64 * BULK;
	drbd_pair_start(a, bulk_send_fn);
	drbd_pair_start(b, bulk_send_fn);
	/* borrow the thread of a third node */
	drbd_pair_start(drbd_pair_node(test, 2), bulk_recv_a_fn);
	KUNIT_EXPECT_EQ(test, bulk_recv(b), 0);
	KUNIT_EXPECT_EQ(test, drbd_pair_join(drbd_pair_node(test, 2)), 0);
	KUNIT_EXPECT_EQ(test, drbd_pair_join(a), 0);
	KUNIT_EXPECT_EQ(test, drbd_pair_join(b), 0);
	test_wait(a, READ_ONCE(a->control_got) == 64 * 200);
	test_wait(b, READ_ONCE(b->control_got) == 64 * 200);
}

/* An absurdly small receive buffer must not stall the connection. */
static void stream_tiny_buffer_test(struct kunit *test)
{
	struct test_node *b = drbd_pair_node(test, 1);
	struct drbd_transport_conf conf = b->t->conf;

	conf.rcvbuf_size = 1;
	KUNIT_ASSERT_EQ(test, drbd_transport_set_conf(b->t, &conf), 0);
	stream_bulk_test(test);
}

/* Receive into the caller's pages, and without blocking. */
static void stream_recv_test(struct kunit *test)
{
	struct test_node *a = drbd_pair_node(test, 0), *b = drbd_pair_node(test, 1);
	struct drbd_transport_stats stats;
	struct page *page = alloc_page(GFP_KERNEL);
	struct bio_vec bv[2];
	struct iov_iter to;

	KUNIT_ASSERT_NOT_NULL(test, page);
	bvec_set_page(&bv[0], page, 100, 1001);
	bvec_set_page(&bv[1], page, 100, 3);
	iov_iter_bvec(&to, ITER_DEST, bv, 2, 200);
	KUNIT_EXPECT_EQ(test, drbd_transport_recv(b->t, &to, false), -EAGAIN);
	drbd_transport_set_rcvtimeo(b->t, DRBD_DATA_STREAM, HZ / 2);
	KUNIT_EXPECT_EQ(test, drbd_transport_get_rcvtimeo(b->t, DRBD_DATA_STREAM), HZ / 2);
	KUNIT_EXPECT_EQ(test, drbd_transport_recv(b->t, &to, true), -EAGAIN);

	KUNIT_EXPECT_EQ(test, drbd_pair_send(a, DRBD_DATA_STREAM, 0, 200), 0);
	KUNIT_EXPECT_EQ(test, drbd_pair_expect(b, 0, 30), 30);
	drbd_transport_stats(b->t, DRBD_DATA_STREAM, &stats);
	KUNIT_EXPECT_EQ(test, stats.unread_received, 170);
	/* it returns what there is */
	KUNIT_EXPECT_EQ(test, drbd_transport_recv(b->t, &to, true), 170);
	KUNIT_EXPECT_EQ(test, iov_iter_count(&to), 30);
	KUNIT_EXPECT_EQ(test, drbd_pair_bad(page_address(page) + 1001, 100, b->peer_seed, 30), 0);
	KUNIT_EXPECT_EQ(test, drbd_pair_bad(page_address(page) + 3, 70, b->peer_seed, 130), 0);
	KUNIT_EXPECT_EQ(test, drbd_pair_send(a, DRBD_DATA_STREAM, 200, 40), 0);
	KUNIT_EXPECT_EQ(test, drbd_transport_recv(b->t, &to, true), 30);
	KUNIT_EXPECT_EQ(test, drbd_pair_bad(page_address(page) + 73, 30, b->peer_seed, 200), 0);
	KUNIT_EXPECT_EQ(test, drbd_pair_expect(b, 230, 20), 10);
	put_page(page);
}

/* The peer closes in the middle of a packet. */
static void stream_short_test(struct kunit *test)
{
	struct test_node *a = drbd_pair_node(test, 0), *b = drbd_pair_node(test, 1);
	unsigned long limit = jiffies + TEST_LIMIT;

	KUNIT_EXPECT_EQ(test, drbd_pair_send(a, DRBD_DATA_STREAM, 0, 100), 0);
	/* corked, so the last bytes come in one segment with the end */
	drbd_transport_send_begin(a->t, DRBD_CONTROL_STREAM);
	drbd_transport_hint(a->t, DRBD_CONTROL_STREAM, DRBD_HINT_CORK);
	drbd_transport_send_end(a->t, DRBD_CONTROL_STREAM);
	KUNIT_EXPECT_EQ(test, drbd_pair_send(a, DRBD_CONTROL_STREAM, 0, 7), 0);
	drbd_pair_close(a);
	KUNIT_EXPECT_EQ(test, drbd_pair_expect(b, 0, 16), 16);
	KUNIT_EXPECT_EQ(test, drbd_pair_expect(b, 16, 100), 84);
	KUNIT_EXPECT_EQ(test, drbd_pair_expect(b, 100, 1), 0);
	test_wait(b, atomic_read(&b->closed) == 1);
	/* not before the last bytes were delivered */
	KUNIT_EXPECT_EQ(test, b->closed_at, 7);
	/* a send finds out, sooner or later */
	while (!drbd_pair_send(b, DRBD_DATA_STREAM, 0, 1)) {
		KUNIT_ASSERT_TRUE(test, time_before(jiffies, limit));
		schedule_timeout_idle(1); /* the reset has to come back */
	}
	KUNIT_EXPECT_EQ(test, atomic_read(&b->closed), 1);
}

/* Both sockets are reset, with no FIN before. */
static void stream_reset_test(struct kunit *test)
{
	struct test_node *a = drbd_pair_node(test, 0), *b = drbd_pair_node(test, 1);

	drbd_pair_reset(a, DRBD_DATA_STREAM);
	drbd_pair_reset(a, DRBD_CONTROL_STREAM);
	test_wait(b, atomic_read(&b->closed) == 1);
	KUNIT_EXPECT_EQ(test, drbd_pair_expect(b, 0, 1), -ECONNRESET);
	KUNIT_EXPECT_LT(test, drbd_pair_send(b, DRBD_CONTROL_STREAM, 0, 1), 0);
}

static int flood_fn(struct test_node *node)
{
	u64 pos;
	int err = 0;

	for (pos = 0; !err && pos < node->bytes; pos += 200)
		err = drbd_pair_send(node, DRBD_DATA_STREAM, pos, 200);
	return err;
}

static void small_buffers(struct test_node *node)
{
	struct drbd_transport_conf conf = node->t->conf;

	conf.sndbuf_size = SZ_16K;
	conf.rcvbuf_size = SZ_16K;
	KUNIT_EXPECT_EQ(node->test, drbd_transport_set_conf(node->t, &conf), 0);
}

/* The peer does not read; the caller decides how long to tolerate that. */
static void stream_timeout_test(struct kunit *test)
{
	struct test_node *a = drbd_pair_node(test, 0), *b = drbd_pair_node(test, 1);
	struct drbd_transport_stats stats;

	small_buffers(a);
	small_buffers(b);
	drbd_transport_stats(a->t, DRBD_DATA_STREAM, &stats);
	KUNIT_EXPECT_EQ(test, stats.send_buffer_size, SZ_16K);
	a->patience = 3;
	a->bytes = SZ_64M;
	drbd_pair_start(a, flood_fn);
	KUNIT_EXPECT_EQ(test, drbd_pair_join(a), -EAGAIN);
	KUNIT_EXPECT_EQ(test, atomic_read(&a->send_timeouts), 4);
	KUNIT_EXPECT_TRUE(test, test_bit(DRBD_TRANSPORT_CONGESTED, &a->t->flags));
	drbd_transport_stats(a->t, DRBD_DATA_STREAM, &stats);
	KUNIT_EXPECT_GT(test, stats.send_buffer_used, 0);
	KUNIT_EXPECT_GT(test, stats.unacked_send, 0);

	/* the other stream is not blocked */
	KUNIT_EXPECT_EQ(test, drbd_pair_send(a, DRBD_CONTROL_STREAM, 0, 16), 0);
	test_wait(b, READ_ONCE(b->control_got) == 16);
}

/* Nothing may follow a failed send, even if there is space again. */
static void stream_truncated_test(struct kunit *test)
{
	struct test_node *a = drbd_pair_node(test, 0), *b = drbd_pair_node(test, 1);
	struct drbd_transport_conf conf = a->t->conf;

	small_buffers(a);
	small_buffers(b);
	a->patience = 0;
	a->bytes = SZ_64M;
	KUNIT_ASSERT_EQ(test, flood_fn(a), -EAGAIN);
	conf.sndbuf_size = SZ_16M;
	KUNIT_ASSERT_EQ(test, drbd_transport_set_conf(a->t, &conf), 0);
	KUNIT_EXPECT_EQ(test, drbd_pair_send(a, DRBD_DATA_STREAM, 0, 16), -EAGAIN);
}

static int signalled_fn(struct test_node *node)
{
	allow_signal(SIGTERM);
	send_sig(SIGTERM, current, 1);
	KUNIT_EXPECT_TRUE(node->test, signal_pending(current));
	return flood_fn(node);
}

/* The peer reads again; nothing is lost, even with signals. */
static void stream_patience_test(struct kunit *test)
{
	struct test_node *a = drbd_pair_node(test, 0), *b = drbd_pair_node(test, 1);
	u64 pos;

	small_buffers(a);
	small_buffers(b);
	a->bytes = 200 * 5000;
	drbd_pair_start(a, signalled_fn);
	test_wait(a, atomic_read(&a->send_timeouts) >= 2);
	for (pos = 0; pos < a->bytes; pos += 250)
		KUNIT_EXPECT_EQ(test, drbd_pair_expect(b, pos, 250), 250);
	KUNIT_EXPECT_EQ(test, drbd_pair_join(a), 0);
	KUNIT_EXPECT_EQ(test, drbd_pair_send(a, DRBD_DATA_STREAM, a->bytes, 50), 0);
	KUNIT_EXPECT_FALSE(test, test_bit(DRBD_TRANSPORT_CONGESTED, &a->t->flags));
	KUNIT_EXPECT_EQ(test, drbd_pair_expect(b, a->bytes, 50), 50);
}

static int recv_fn(struct test_node *node)
{
	return drbd_pair_expect(node, 0, 1);
}

/* An abort wakes all waiters on the streams. */
static void stream_abort_test(struct kunit *test)
{
	struct test_node *a = drbd_pair_node(test, 0), *b = drbd_pair_node(test, 1);

	small_buffers(a);
	small_buffers(b);
	a->bytes = SZ_64M;
	drbd_pair_start(a, flood_fn);
	test_wait(a, atomic_read(&a->send_timeouts) >= 1);
	local_bh_disable();
	drbd_transport_abort(a->t);
	local_bh_enable();
	KUNIT_EXPECT_EQ(test, drbd_pair_join(a), -ECANCELED);
	KUNIT_EXPECT_EQ(test, drbd_pair_expect(a, 0, 1), -ECANCELED);
	/* a local abort is not reported as a close */
	KUNIT_EXPECT_EQ(test, atomic_read(&a->closed), 0);
	test_wait(b, atomic_read(&b->closed) == 1);

	drbd_pair_close(a);
	drbd_pair_close(b);
	drbd_pair_connect(a, b);
	drbd_pair_start(b, recv_fn);
	usleep_range(1000, 10000); /* best effort: let it sleep */
	drbd_transport_abort(b->t);
	KUNIT_EXPECT_EQ(test, drbd_pair_join(b), -ECANCELED);
}

static int connect_only_fn(struct test_node *node)
{
	return drbd_transport_connect(node->t);
}

/* Nothing is delivered before drbd_transport_start(), and nothing is lost. */
static void stream_start_test(struct kunit *test)
{
	struct test_node *a = drbd_pair_node(test, 0), *b = drbd_pair_node(test, 1);
	unsigned long limit = jiffies + TEST_LIMIT;
	struct drbd_transport_stats stats;

	drbd_pair_close(a);
	drbd_pair_close(b);
	drbd_pair_start(a, drbd_pair_connect_fn);
	drbd_pair_start(b, connect_only_fn);
	KUNIT_EXPECT_EQ(test, drbd_pair_join(a), 0);
	KUNIT_EXPECT_EQ(test, drbd_pair_join(b), 0);
	b->control_got = 0;
	KUNIT_EXPECT_EQ(test, drbd_pair_send(a, DRBD_CONTROL_STREAM, 0, 100), 0);
	drbd_pair_close(a);
	do {
		KUNIT_ASSERT_TRUE(test, time_before(jiffies, limit));
		schedule_timeout_idle(1); /* no callback before the start */
		drbd_transport_stats(b->t, DRBD_CONTROL_STREAM, &stats);
	} while (stats.unread_received < 101); /* the FIN counts as one */
	KUNIT_EXPECT_EQ(test, b->control_got, 0);
	KUNIT_EXPECT_EQ(test, atomic_read(&b->closed), 0);
	drbd_transport_start(b->t);
	KUNIT_EXPECT_EQ(test, b->control_got, 100);
	KUNIT_EXPECT_EQ(test, atomic_read(&b->closed), 1);
}

/* The control stream's timeout fires each time it is set, but not after close. */
static void stream_timer_test(struct kunit *test)
{
	struct test_node *a = drbd_pair_node(test, 0);

	drbd_transport_set_rcvtimeo(a->t, DRBD_CONTROL_STREAM, HZ / 20);
	test_wait(a, atomic_read(&a->timeouts) == 1);
	drbd_transport_set_rcvtimeo(a->t, DRBD_CONTROL_STREAM, HZ / 20);
	test_wait(a, atomic_read(&a->timeouts) == 2);

	drbd_transport_set_rcvtimeo(a->t, DRBD_CONTROL_STREAM, HZ / 20);
	drbd_transport_close(a->t, HZ);
	KUNIT_EXPECT_FALSE(test, timer_pending(&a->t->control_timer));
	drbd_transport_set_rcvtimeo(a->t, DRBD_CONTROL_STREAM, HZ / 20);
	KUNIT_EXPECT_FALSE(test, timer_pending(&a->t->control_timer));
	drbd_transport_set_rcvtimeo(a->t, DRBD_CONTROL_STREAM, MAX_SCHEDULE_TIMEOUT);
}

/* The sockets must be usable during memory reclaim. */
static void stream_options_test(struct kunit *test)
{
	struct test_node *a = drbd_pair_node(test, 0);
	int i;

	for (i = 0; i < DRBD_STREAMS; i++) {
		struct sock *sk = drbd_tcp(a->t)->stream[i]->sock->sk;

		KUNIT_EXPECT_TRUE(test, sock_flag(sk, SOCK_MEMALLOC));
		KUNIT_EXPECT_TRUE(test, sk->sk_allocation == (GFP_NOIO | __GFP_MEMALLOC));
		KUNIT_EXPECT_FALSE(test, sk->sk_use_task_frag);
		KUNIT_EXPECT_TRUE(test, sk->sk_reuse == SK_CAN_REUSE);
		KUNIT_EXPECT_EQ(test, sock_flag(sk, SOCK_KEEPOPEN), i == DRBD_DATA_STREAM);
		KUNIT_EXPECT_EQ(test, sk->sk_priority, i == DRBD_DATA_STREAM ? 4 : 6);
	}
}

/* Without SOCK_MEMALLOC, a late packet from the reserves would be a BUG(). */
static void stream_memalloc_close_test(struct kunit *test)
{
	struct test_node *a = drbd_pair_node(test, 0);
	struct sock *sk = drbd_tcp(a->t)->stream[DRBD_DATA_STREAM]->sock->sk;

	sock_hold(sk);
	drbd_pair_close(a);
	KUNIT_EXPECT_TRUE(test, sock_flag(sk, SOCK_MEMALLOC));
	sock_put(sk);
}

/* Data that the peer has not accepted is dropped on close. */
static void stream_drop_test(struct kunit *test)
{
	struct test_node *a = drbd_pair_node(test, 0), *b = drbd_pair_node(test, 1);
	struct drbd_transport_stats stats = {};
	u8 *page = kunit_kzalloc(test, PAGE_SIZE, GFP_KERNEL);
	struct kvec vec = { .iov_base = page, .iov_len = PAGE_SIZE };
	u64 sent = 0, got = 0;
	struct iov_iter to;
	u32 before;
	int err = 0, n;

	KUNIT_ASSERT_NOT_NULL(test, page);
	small_buffers(b);
	a->patience = 0;
	while (!err) {
		drbd_transport_send_begin(a->t, DRBD_DATA_STREAM);
		err = drbd_transport_send_buf(a->t, DRBD_DATA_STREAM, page, PAGE_SIZE, 0);
		drbd_transport_send_end(a->t, DRBD_DATA_STREAM);
		sent += PAGE_SIZE;
	}
	KUNIT_EXPECT_EQ(test, err, -EAGAIN);
	/* until the peer has no space for more */
	do {
		before = stats.unacked_send;
		/* TCP goes on in the background. */
		msleep(100);
		drbd_transport_stats(a->t, DRBD_DATA_STREAM, &stats);
	} while (stats.unacked_send != before);
	KUNIT_ASSERT_GT(test, stats.unacked_send, PAGE_SIZE);
	drbd_transport_close(a->t, 0);
	do {
		iov_iter_kvec(&to, ITER_DEST, &vec, 1, PAGE_SIZE);
		n = drbd_transport_recv(b->t, &to, true);
		got += max(n, 0);
	} while (n > 0);
	KUNIT_EXPECT_GT(test, got, 0);
	KUNIT_EXPECT_LT(test, got, sent - stats.unacked_send + PAGE_SIZE);
}

static struct kunit_case stream_cases[] = {
	KUNIT_CASE_SLOW(stream_bulk_test),
	KUNIT_CASE_SLOW(stream_tiny_buffer_test),
	KUNIT_CASE(stream_recv_test),
	KUNIT_CASE(stream_short_test),
	KUNIT_CASE(stream_reset_test),
	KUNIT_CASE_SLOW(stream_timeout_test),
	KUNIT_CASE_SLOW(stream_truncated_test),
	KUNIT_CASE_SLOW(stream_patience_test),
	KUNIT_CASE(stream_abort_test),
	KUNIT_CASE_SLOW(stream_drop_test),
	KUNIT_CASE(stream_start_test),
	KUNIT_CASE(stream_timer_test),
	KUNIT_CASE(stream_options_test),
	KUNIT_CASE(stream_memalloc_close_test),
	{}
};

static struct kunit_suite stream_suite = {
	.name = "drbd-transport-stream",
	.suite_init = drbd_pair_suite_init,
	.init = stream_init,
	.exit = drbd_pair_exit,
	.test_cases = stream_cases,
};

kunit_test_suite(stream_suite);
