// SPDX-License-Identifier: GPL-2.0-only
/*
 * KUnit tests for epochs and barriers
 */

#include <kunit/test.h>
#include <linux/prandom.h>

#include "../io/epoch_rules.h"
#include "../io/request_rules.h"

static void epoch_close_test(struct kunit *test)
{
	struct drbd_epoch epoch = { .nr = 0xffffffff };

	KUNIT_EXPECT_FALSE(test, drbd_epoch_close(&epoch));
	KUNIT_EXPECT_EQ(test, drbd_epoch_add(&epoch, 0), 0xffffffff);
	KUNIT_EXPECT_FALSE(test, drbd_epoch_close(&epoch));
	KUNIT_EXPECT_EQ(test, drbd_epoch_add(&epoch, 512), 0xffffffff);
	KUNIT_EXPECT_EQ(test, epoch.bytes, 512);
	/* an empty flush closes nothing, nor does a write of an older epoch */
	KUNIT_EXPECT_FALSE(test, drbd_epoch_completed(&epoch, 0xffffffff, 0));
	KUNIT_EXPECT_FALSE(test, drbd_epoch_completed(&epoch, 0xfffffffe, 512));
	KUNIT_EXPECT_TRUE(test, drbd_epoch_completed(&epoch, 0xffffffff, 512));
	KUNIT_EXPECT_EQ(test, epoch.nr, 0);
	KUNIT_EXPECT_EQ(test, epoch.writes, 0);
	KUNIT_EXPECT_EQ(test, epoch.bytes, 0);

	KUNIT_EXPECT_TRUE(test, drbd_epoch_reached(0, 0xffffffff));
	KUNIT_EXPECT_TRUE(test, drbd_epoch_reached(7, 7));
	KUNIT_EXPECT_FALSE(test, drbd_epoch_reached(6, 7));
}

static void epoch_limit_test(struct kunit *test)
{
	struct drbd_epoch epoch = {};

	drbd_epoch_add(&epoch, 512);
	KUNIT_EXPECT_FALSE(test, drbd_epoch_limit(&epoch, 2, false, 118));
	KUNIT_EXPECT_FALSE(test, drbd_epoch_limit(&epoch, 2, false, 101));
	KUNIT_EXPECT_FALSE(test, drbd_epoch_limit(&epoch, 2, true, 114));
	KUNIT_EXPECT_TRUE(test, drbd_epoch_limit(&epoch, 2, true, 113));
	KUNIT_EXPECT_EQ(test, epoch.nr, 1);
	drbd_epoch_add(&epoch, 512);
	drbd_epoch_add(&epoch, 512);
	KUNIT_EXPECT_TRUE(test, drbd_epoch_limit(&epoch, 2, false, 118));
	KUNIT_EXPECT_EQ(test, epoch.nr, 2);
}

static void epoch_sender_test(struct kunit *test)
{
	struct drbd_epoch_sender sender = {};
	u32 nr = 77;

	/* no barrier before the first write */
	KUNIT_EXPECT_FALSE(test, drbd_epoch_send(&sender, DRBD_EPOCH_READ, 3, &nr));
	KUNIT_EXPECT_FALSE(test, drbd_epoch_send(&sender, DRBD_EPOCH_OUT_OF_SYNC, 4, &nr));
	KUNIT_EXPECT_FALSE(test, drbd_epoch_send(&sender, DRBD_EPOCH_WRITE, 5, &nr));
	KUNIT_EXPECT_FALSE(test, drbd_epoch_send(&sender, DRBD_EPOCH_WRITE, 5, &nr));
	KUNIT_EXPECT_EQ(test, nr, 77);
	/* any entry of a later epoch ends it */
	KUNIT_EXPECT_TRUE(test, drbd_epoch_send(&sender, DRBD_EPOCH_WRITE, 7, &nr));
	KUNIT_EXPECT_EQ(test, nr, 5);
	KUNIT_EXPECT_TRUE(test, drbd_epoch_send(&sender, DRBD_EPOCH_READ, 8, &nr));
	KUNIT_EXPECT_EQ(test, nr, 7);
	/* nothing was written in epoch 8 */
	KUNIT_EXPECT_FALSE(test, drbd_epoch_send(&sender, DRBD_EPOCH_WRITE, 9, &nr));
	KUNIT_EXPECT_TRUE(test, drbd_epoch_send(&sender, DRBD_EPOCH_OUT_OF_SYNC, 10, &nr));
	KUNIT_EXPECT_EQ(test, nr, 9);
	KUNIT_EXPECT_FALSE(test, drbd_epoch_send(&sender, DRBD_EPOCH_OUT_OF_SYNC, 11, &nr));
}

static void epoch_sender_idle_test(struct kunit *test)
{
	struct drbd_epoch_sender sender = {};
	u32 nr = 77;

	KUNIT_EXPECT_FALSE(test, drbd_epoch_send_idle(&sender, 6, &nr));
	drbd_epoch_send(&sender, DRBD_EPOCH_WRITE, 5, &nr);
	KUNIT_EXPECT_TRUE(test, drbd_epoch_send_idle(&sender, 6, &nr));
	KUNIT_EXPECT_EQ(test, nr, 5);
	/* once */
	KUNIT_EXPECT_FALSE(test, drbd_epoch_send_idle(&sender, 6, &nr));
	drbd_epoch_send(&sender, DRBD_EPOCH_WRITE, 6, &nr);
	/* the epoch is still open */
	KUNIT_EXPECT_FALSE(test, drbd_epoch_send_idle(&sender, 6, &nr));
	KUNIT_EXPECT_TRUE(test, drbd_epoch_send_idle(&sender, 7, &nr));
	KUNIT_EXPECT_EQ(test, nr, 6);
}

/*
 * @name encodes the transfer log, each entry followed by its epoch: D data, O
 * out-of-sync, N not for this peer, R read, F done, Q not sent, S superseded,
 * L superseded on an earlier connection. @nr and @n are the contents of the
 * packet.
 */
struct barrier_row {
	const char *name;
	u32 nr;
	u32 n;
	enum drbd_barrier_verdict verdict;
};

static const struct barrier_row barriers[] = {
	{ "D1D1D2", 1, 2, DRBD_BARRIER_OK },
	{ "D1D1D2", 1, 1, DRBD_BARRIER_BAD_COUNT },
	{ "D1D1D2", 2, 1, DRBD_BARRIER_BAD_NUMBER },
	{ "F1D2D2", 2, 2, DRBD_BARRIER_OK },
	{ "D1O1D1", 1, 2, DRBD_BARRIER_OK },
	{ "D1N1D1", 1, 2, DRBD_BARRIER_OK },
	{ "R1D1", 1, 1, DRBD_BARRIER_OK },
	{ "", 1, 1, DRBD_BARRIER_BAD_NUMBER },
	{ "O1", 1, 0, DRBD_BARRIER_BAD_NUMBER },
	{ "F5F5D5D5", 5, 2, DRBD_BARRIER_OK },
	{ "F5F5D5D5", 5, 4, DRBD_BARRIER_BAD_COUNT },
	{ "D1Q1", 1, 2, DRBD_BARRIER_NOT_SENT },
	{ "D1Q2", 1, 1, DRBD_BARRIER_OK },
	{ "D1D2D1", 1, 1, DRBD_BARRIER_OK },
	/* 8.4 peers may or may not count rejected writes */
	{ "D1S1D2", 1, 2, DRBD_BARRIER_OK },
	{ "D1S1D2", 1, 1, DRBD_BARRIER_OK },
	{ "D1S1D2", 1, 3, DRBD_BARRIER_BAD_COUNT },
	{ "D1S1D2", 1, 0, DRBD_BARRIER_BAD_COUNT },
	{ "S1D2", 1, 1, DRBD_BARRIER_OK },
	{ "S1D2", 2, 1, DRBD_BARRIER_BAD_NUMBER },
	{ "L1", 1, 1, DRBD_BARRIER_NOT_SENT },
};

KUNIT_ARRAY_PARAM_DESC(barrier, barriers, name);

static u16 net_of(char letter)
{
	u16 data = DRBD_REQ_EXP_BARRIER_ACK | DRBD_REQ_NET_READY;

	switch (letter) {
	case 'D': return data | DRBD_REQ_NET_SENT | DRBD_REQ_NET_OK;
	case 'F': return data | DRBD_REQ_NET_SENT | DRBD_REQ_NET_OK | DRBD_REQ_NET_DONE;
	case 'Q': return data | DRBD_REQ_NET_QUEUED | DRBD_REQ_NET_PENDING;
	case 'O': return DRBD_REQ_NET_OUT_OF_SYNC | DRBD_REQ_NET_QUEUED | DRBD_REQ_NET_DONE;
	case 'S': return data | DRBD_REQ_NET_SENT | DRBD_REQ_NET_OK | DRBD_REQ_NET_REFUSED;
	case 'L': return net_of('S') | DRBD_REQ_NET_LOST;
	case 'R': return DRBD_REQ_NET_PENDING | DRBD_REQ_NET_READY | DRBD_REQ_NET_SENT;
	default:
		return 0;
	}
}

/* The block id of an entry is its index in the log. */
static enum drbd_barrier_verdict feed(struct drbd_barrier_check *check, const char *log)
{
	u64 id;

	for (id = 0; *log; id++, log += 2) {
		if (!drbd_barrier_check_entry(check, id, log[1] - '0', net_of(log[0])))
			break;
	}
	return drbd_barrier_check_end(check);
}

static void epoch_barrier_ack_test(struct kunit *test)
{
	const struct barrier_row *row = test->param_value;
	struct drbd_barrier_check check;

	drbd_barrier_ack_begin(&check, row->nr, row->n);
	KUNIT_EXPECT_EQ(test, feed(&check, row->name), row->verdict);
}

static void epoch_barrier_expected_test(struct kunit *test)
{
	struct drbd_barrier_check check;

	drbd_barrier_ack_begin(&check, 9, 9);
	feed(&check, "F3D4D4O4D5");
	KUNIT_EXPECT_EQ(test, check.epoch, 4);
	KUNIT_EXPECT_EQ(test, check.count, 2);
}

static void epoch_confirm_stable_test(struct kunit *test)
{
	static const struct {
		const char *log;
		u64 oldest, youngest;
		u32 n;
		enum drbd_barrier_verdict verdict;
	} rows[] = {
		{ "D5D5D5D5", 0, 1, 2, DRBD_BARRIER_OK },
		{ "D5N5D5D5", 0, 2, 2, DRBD_BARRIER_OK },
		{ "F5F5D5D5", 2, 2, 1, DRBD_BARRIER_OK },
		{ "D5D5D5D5", 0, 3, 4, DRBD_BARRIER_OK },
		{ "D5D5D5D5", 1, 2, 2, DRBD_BARRIER_BAD_OLDEST },
		{ "F5D5", 0, 1, 2, DRBD_BARRIER_BAD_OLDEST },
		{ "", 0, 0, 1, DRBD_BARRIER_BAD_OLDEST },
		{ "D5D6", 0, 1, 2, DRBD_BARRIER_BAD_YOUNGEST },
		{ "D5D5", 0, 7, 2, DRBD_BARRIER_BAD_YOUNGEST },
		{ "D5O5", 0, 1, 1, DRBD_BARRIER_BAD_YOUNGEST },
		{ "D5D5D5D5", 0, 1, 3, DRBD_BARRIER_BAD_COUNT },
		{ "D5Q5", 0, 1, 2, DRBD_BARRIER_NOT_SENT },
	};
	struct drbd_barrier_check check;
	int i;

	for (i = 0; i < ARRAY_SIZE(rows); i++) {
		drbd_confirm_stable_begin(&check, rows[i].oldest, rows[i].youngest, rows[i].n);
		KUNIT_EXPECT_EQ_MSG(test, feed(&check, rows[i].log), rows[i].verdict,
				    "row %d", i);
	}
}

#define LOG_MAX	64

/* A transfer log of @n entries, its sender, and the receiver's epoch */
struct stream {
	u16 net[LOG_MAX];
	u32 epoch[LOG_MAX];
	int n;
	int next;
	struct drbd_epoch now;
	struct drbd_epoch_mix mix;
	struct drbd_epoch_sender sender;
	u32 unconfirmed;
};

static void confirm(struct kunit *test, struct stream *s, struct drbd_barrier_check *check)
{
	int i;

	for (i = 0; i < s->n; i++) {
		if (!drbd_barrier_check_entry(check, i, s->epoch[i], s->net[i]))
			break;
	}
	KUNIT_ASSERT_EQ(test, drbd_barrier_check_end(check), DRBD_BARRIER_OK);
	for (i = 0; i < s->next && check->count; i++) {
		if (s->net[i] & DRBD_REQ_EXP_BARRIER_ACK && !(s->net[i] & DRBD_REQ_NET_DONE)) {
			s->net[i] |= DRBD_REQ_NET_DONE;
			check->count--;
		}
	}
}

static void peer_counts(struct kunit *test, struct stream *s, u32 nr)
{
	struct drbd_barrier_check check;

	drbd_barrier_ack_begin(&check, nr, s->unconfirmed);
	confirm(test, s, &check);
	s->unconfirmed = 0;
}

static void stream_add(struct stream *s, u32 what)
{
	if (s->n == LOG_MAX)
		return;
	switch (what) {
	case 0:
		s->net[s->n] = net_of('N');
		break;
	case 1:
		s->net[s->n] = net_of('O');
		break;
	default:
		s->net[s->n] = net_of('Q');
		drbd_epoch_close_before_data(&s->now, &s->mix);
	}
	s->epoch[s->n] = drbd_epoch_add(&s->now, 512);
	if (what == 1)
		s->mix = (struct drbd_epoch_mix) { true, s->epoch[s->n] };
	s->n++;
}

/* An out-of-sync entry is ready when all older writes are confirmed. */
static bool stream_ready(const struct stream *s)
{
	int i;

	for (i = 0; i < s->next; i++) {
		if (s->net[i] & DRBD_REQ_EXP_BARRIER_ACK && !(s->net[i] & DRBD_REQ_NET_DONE))
			return false;
	}
	return true;
}

static bool stream_send(struct kunit *test, struct stream *s)
{
	bool oos;
	u32 nr;

	while (s->next < s->n && !s->net[s->next])
		s->next++;
	oos = s->next < s->n && s->net[s->next] & DRBD_REQ_NET_OUT_OF_SYNC;
	if (s->next == s->n || (oos && !stream_ready(s))) {
		if (!drbd_epoch_send_idle(&s->sender, s->now.nr, &nr))
			return false;
		peer_counts(test, s, nr);
		return true;
	}
	if (drbd_epoch_send(&s->sender, oos ? DRBD_EPOCH_OUT_OF_SYNC : DRBD_EPOCH_WRITE,
			    s->epoch[s->next], &nr))
		peer_counts(test, s, nr);
	if (!oos) {
		s->net[s->next] = net_of('D');
		s->unconfirmed++;
	}
	s->next++;
	return true;
}

/* Confirm all writes but the newest, as a receiver does. */
static void confirm_stable(struct kunit *test, struct stream *s)
{
	int oldest = -1, youngest = -1, newest = -1, i;
	struct drbd_barrier_check check;
	u32 n;

	for (i = 0; i < s->next; i++) {
		if ((s->net[i] & (DRBD_REQ_EXP_BARRIER_ACK | DRBD_REQ_NET_DONE)) !=
		    DRBD_REQ_EXP_BARRIER_ACK)
			continue;
		if (oldest < 0)
			oldest = i;
		youngest = newest;
		newest = i;
	}
	if (s->unconfirmed < 2)
		return;
	n = s->unconfirmed - 1;
	drbd_confirm_stable_begin(&check, oldest, youngest, n);
	confirm(test, s, &check);
	s->unconfirmed -= n;
}

/* The peer's counts match the expected ones, and nothing is left waiting. */
static void epoch_stream_test(struct kunit *test)
{
	struct stream *s = kunit_kzalloc(test, sizeof(*s), GFP_KERNEL);
	struct rnd_state rnd;
	int seed, i;

	KUNIT_ASSERT_NOT_NULL(test, s);
	for (seed = 1; seed <= 300; seed++) {
		prandom_seed_state(&rnd, seed);
		memset(s, 0, sizeof(*s));
		s->now.nr = 0 - 10U;
		for (i = 0; i < 300; i++) {
			u32 what = prandom_u32_state(&rnd) % 16;

			if (what < 4)
				stream_add(s, prandom_u32_state(&rnd) % 5);
			else if (what < 6)
				drbd_epoch_close(&s->now);
			else if (what == 6)
				confirm_stable(test, s);
			else
				stream_send(test, s);
		}
		drbd_epoch_close(&s->now);
		while (stream_send(test, s))
			;
		KUNIT_EXPECT_EQ(test, s->next, s->n);
		KUNIT_EXPECT_TRUE(test, stream_ready(s));
	}
}

static struct kunit_case epoch_cases[] = {
	KUNIT_CASE(epoch_close_test),
	KUNIT_CASE(epoch_limit_test),
	KUNIT_CASE(epoch_sender_test),
	KUNIT_CASE(epoch_sender_idle_test),
	KUNIT_CASE_PARAM(epoch_barrier_ack_test, barrier_gen_params),
	KUNIT_CASE(epoch_barrier_expected_test),
	KUNIT_CASE(epoch_confirm_stable_test),
	KUNIT_CASE(epoch_stream_test),
	{}
};

static struct kunit_suite epoch_suite = {
	.name = "drbd-epoch",
	.test_cases = epoch_cases,
};

kunit_test_suite(epoch_suite);
