// SPDX-License-Identifier: GPL-2.0-only
/*
 * KUnit tests for finishing application requests
 */

#include <kunit/test.h>

#include "../io/request_rules.h"
#include "request_paths.h"

#define EV(x)	DRBD_REQ_EV_##x
#define FX(x)	DRBD_REQ_FX_##x
#define OWN	0
#define N1	1
#define N2	2
#define WR	DRBD_REQ_WRITE
#define RA	DRBD_REQ_NO_RETRY

static u32 ev(struct drbd_request *req, int node, enum drbd_request_event event)
{
	return drbd_request_event(req, event, node, false);
}

static u32 local(struct drbd_request *req, enum drbd_request_event event)
{
	return drbd_request_event(req, event, DRBD_NO_NODE, false);
}

/*
 * @kind is 0 for a read, or WR or RA. Without @local_ok the local disk failed;
 * without @peer_ok no peer was asked.
 */
struct outcome_row {
	const char *name;
	u32 kind;
	bool postponed;
	bool local_ok;
	bool peer_ok;
	bool error_all;
	bool no_quorum;
	bool log;
	enum drbd_request_outcome outcome;
	int error;
};

static const struct outcome_row outcomes[] = {
	{ "write, local", WR, 0, 1, 0, 0, 0, 1, DRBD_REQ_SUCCESS, 0 },
	{ "write, both", WR, 0, 1, 1, 0, 0, 1, DRBD_REQ_SUCCESS, 0 },
	{ "write, peer", WR, 0, 0, 1, 0, 0, 1, DRBD_REQ_SUCCESS, 0 },
	{ "write, none", WR, 0, 0, 0, 0, 0, 1, DRBD_REQ_ERROR, -ENOSPC },
	{ "write, none, no quorum", WR, 0, 0, 0, 0, 1, 1, DRBD_REQ_ERROR, -ENOSPC },
	{ "write, error all", WR, 0, 1, 1, 1, 0, 1, DRBD_REQ_ERROR, -EIO },
	{ "write, error all, no quorum", WR, 0, 1, 1, 1, 1, 1, DRBD_REQ_ERROR, -EIO },
	{ "write, no quorum", WR, 0, 1, 1, 0, 1, 1, DRBD_REQ_ERROR, -EIO },
	{ "write, postponed", WR, 1, 0, 0, 0, 0, 0, DRBD_REQ_RESTART, 0 },
	{ "write, postponed, no quorum", WR, 1, 0, 0, 0, 1, 0, DRBD_REQ_RESTART, 0 },
	{ "write, postponed, error all", WR, 1, 0, 0, 1, 0, 0, DRBD_REQ_ERROR, -EIO },
	{ "read, local", 0, 0, 1, 0, 0, 0, 1, DRBD_REQ_SUCCESS, 0 },
	{ "read, peer", 0, 0, 0, 1, 0, 0, 1, DRBD_REQ_SUCCESS, 0 },
	{ "read, none", 0, 0, 0, 0, 0, 0, 1, DRBD_REQ_RESTART, 0 },
	{ "read, none, no quorum", 0, 0, 0, 0, 0, 1, 1, DRBD_REQ_RESTART, 0 },
	{ "read, no quorum", 0, 0, 1, 0, 0, 1, 1, DRBD_REQ_ERROR, -EIO },
	{ "read-ahead, none", RA, 0, 0, 0, 0, 0, 1, DRBD_REQ_ERROR, -ENOSPC },
	{ "read, no path", 0, 0, 0, 0, 0, 0, 0, DRBD_REQ_ERROR, -ENOSPC },
	{ "read, error all", 0, 0, 0, 0, 1, 0, 1, DRBD_REQ_ERROR, -ENOSPC },
	{ "read ok, error all", 0, 0, 1, 0, 1, 0, 1, DRBD_REQ_ERROR, -EIO },
	{ "read, postponed", 0, 1, 0, 0, 0, 0, 0, DRBD_REQ_RESTART, 0 },
};

KUNIT_ARRAY_PARAM_DESC(outcome, outcomes, name);

static void request_outcome_test(struct kunit *test)
{
	const struct outcome_row *row = test->param_value;
	struct drbd_request_verdict verdict = {
		.error_all = row->error_all,
		.no_quorum = row->no_quorum,
	};
	struct drbd_request req;
	u32 fx;

	drbd_request_init(&req, row->kind, 4096);
	if (row->postponed) {
		fx = local(&req, EV(POSTPONE));
	} else {
		if (row->log)
			drbd_request_mark_logged(&req, false, false);
		if (row->peer_ok && row->kind & WR) {
			ev(&req, N1, EV(NET_WRITE_C));
			ev(&req, N1, EV(READY));
			ev(&req, N1, EV(SENT_OK));
			ev(&req, N1, EV(WRITE_ACK));
		} else if (row->peer_ok) {
			ev(&req, N1, EV(NET_READ));
			ev(&req, N1, EV(READY));
			ev(&req, N1, EV(SENT_OK));
			ev(&req, N1, EV(DATA_RECEIVED));
		}
		if (row->local_ok || !row->peer_ok || row->kind & WR) {
			local(&req, EV(LOCAL_SUBMIT));
			req.error = row->local_ok ? 0 : -ENOSPC;
			local(&req, row->local_ok ? EV(LOCAL_OK) : EV(LOCAL_DISCARD_ERROR));
		}
		fx = local(&req, EV(SUBMITTED));
	}
	KUNIT_ASSERT_EQ(test, fx, FX(COMPLETE));

	fx = drbd_request_complete(&req, &verdict);
	KUNIT_EXPECT_EQ(test, verdict.outcome, row->outcome);
	KUNIT_EXPECT_EQ(test, verdict.error, row->error);
	KUNIT_EXPECT_EQ(test, !!(req.state & DRBD_REQ_POSTPONED),
			row->outcome == DRBD_REQ_RESTART);
	/* never twice */
	KUNIT_EXPECT_EQ(test, drbd_request_complete(&req, &verdict), FX(MISUSE));
}

/* -EIO by default: a diskless node loses its only peer, with io-error. */
static void request_eio_test(struct kunit *test)
{
	struct drbd_request_verdict verdict = { .error_all = true };
	struct drbd_request req;

	drbd_request_init(&req, WR, 4096);
	drbd_request_mark_logged(&req, false, false);
	ev(&req, N1, EV(NET_WRITE_A));
	ev(&req, N1, EV(READY));
	local(&req, EV(SUBMITTED));
	KUNIT_EXPECT_EQ(test, drbd_request_complete(&req, &verdict), FX(MISUSE));
	ev(&req, N1, EV(SEND_CANCEL));
	KUNIT_EXPECT_TRUE(test, ev(&req, N1, EV(CONN_LOST)) & FX(COMPLETE));
	KUNIT_EXPECT_EQ(test, drbd_request_complete(&req, &verdict), FX(DONE));
	KUNIT_EXPECT_EQ(test, verdict.outcome, DRBD_REQ_ERROR);
	KUNIT_EXPECT_EQ(test, verdict.error, -EIO);
}

/* A read that the disk rejects would fare no better on another replica. */
static void request_rejected_test(struct kunit *test)
{
	static const struct {
		int error;
		enum drbd_request_outcome outcome;
	} rows[] = {
		{ -EINVAL, DRBD_REQ_ERROR },
		{ -EOPNOTSUPP, DRBD_REQ_ERROR },
		{ -EIO, DRBD_REQ_RESTART },
	};
	unsigned int i;

	for (i = 0; i < ARRAY_SIZE(rows); i++) {
		struct drbd_request_verdict verdict = {};
		struct drbd_request req;

		drbd_request_init(&req, 0, 4096);
		drbd_request_mark_logged(&req, false, false);
		local(&req, EV(LOCAL_SUBMIT));
		req.error = rows[i].error;
		local(&req, EV(LOCAL_DISCARD_ERROR));
		local(&req, EV(SUBMITTED));
		drbd_request_complete(&req, &verdict);
		KUNIT_EXPECT_EQ(test, verdict.outcome, rows[i].outcome);
		if (verdict.outcome == DRBD_REQ_ERROR)
			KUNIT_EXPECT_EQ(test, verdict.error, rows[i].error);
	}
}

/* A write that completed locally and is in flight to a peer */
static void write_to_both(struct drbd_request *req)
{
	drbd_request_init(req, WR, 4096);
	drbd_request_mark_logged(req, false, false);
	ev(req, N1, EV(NET_WRITE_C));
	ev(req, N1, EV(READY));
	ev(req, N1, EV(SENT_OK));
	local(req, EV(LOCAL_SUBMIT));
	local(req, EV(LOCAL_OK));
	local(req, EV(SUBMITTED));
}

/* A write that only reached future sync targets has not succeeded. */
static void request_stale_test(struct kunit *test)
{
	static const struct {
		bool stale_here;
		u64 good;
		enum drbd_request_event answer;
		enum drbd_request_outcome outcome;
	} rows[] = {
		{ false, 0, EV(CONN_LOST), DRBD_REQ_SUCCESS },
		{ true, BIT(N1), EV(WRITE_ACK), DRBD_REQ_SUCCESS },
		{ true, 0, EV(WRITE_ACK), DRBD_REQ_RESTART },
		{ true, 0, EV(NEG_ACK), DRBD_REQ_RESTART },
		/* The peer is back by now, or another one has come. */
		{ true, BIT(N1), EV(CONN_LOST), DRBD_REQ_RESTART },
		{ true, BIT(N1) | BIT(N2), EV(WRITE_ACK), DRBD_REQ_RESTART },
		/* A retry would fail the same way. */
		{ true, BIT(N1), EV(NEG_ACK), DRBD_REQ_ERROR },
	};
	struct drbd_request req;
	int i;

	for (i = 0; i < ARRAY_SIZE(rows); i++) {
		struct drbd_request_verdict verdict = {
			.stale_here = rows[i].stale_here, .stale = ~rows[i].good,
		};

		write_to_both(&req);
		KUNIT_ASSERT_TRUE(test, ev(&req, N1, rows[i].answer) & FX(COMPLETE));
		drbd_request_complete(&req, &verdict);
		KUNIT_EXPECT_EQ_MSG(test, verdict.outcome, rows[i].outcome, "row %d", i);
	}
}

/* A peer may be resynced between its ack and the end of the suspension. */
static void request_resent_test(struct kunit *test)
{
	struct drbd_request req;
	int stale_here;

	for (stale_here = 0; stale_here < 2; stale_here++) {
		struct drbd_request_verdict verdict = {
			.stale_here = stale_here, .stale = ~BIT_ULL(N1),
		};

		write_to_both(&req);
		ev(&req, N1, EV(CONN_LOST_SUSPENDED));
		ev(&req, N1, EV(RESEND));
		ev(&req, N1, EV(SENT_OK));
		ev(&req, N1, EV(WRITE_ACK));
		KUNIT_ASSERT_TRUE(test, local(&req, EV(COMPLETION_RESUME)) & FX(COMPLETE));
		drbd_request_complete(&req, &verdict);
		KUNIT_EXPECT_EQ(test, verdict.outcome, DRBD_REQ_RESTART);
	}
}

static void request_durable_test(struct kunit *test)
{
	struct drbd_request req;

	write_to_both(&req);
	ev(&req, N1, EV(WRITE_ACK));
	KUNIT_EXPECT_FALSE(test, drbd_request_durable(&req, 0));
	KUNIT_EXPECT_TRUE(test, drbd_request_durable(&req, BIT(N1)));
	ev(&req, N1, EV(BARRIER_ACK));
	KUNIT_EXPECT_TRUE(test, drbd_request_durable(&req, 0));

	/* It may be sent again. */
	write_to_both(&req);
	ev(&req, N1, EV(CONN_LOST_SUSPENDED));
	KUNIT_EXPECT_FALSE(test, drbd_request_durable(&req, BIT(N1)));
}

enum { WAIT, OK, EIO_ERROR, AGAIN };

/*
 * What a completion waits for. @local is the local event, NO_DISK or OUT
 * (pending); @peer has the peer's events as in request_paths.h.
 */
struct wait_row {
	const char *name;
	u8 local;
	const char *peer;
	bool hold;
	int result;
};

#define DONE	EV(LOCAL_OK)
#define OUT	EV(LOCAL_SUBMIT)
#define NO_DISK	0xff

static const struct wait_row waits[] = {
	{ "local done, A sent", DONE, "A+s", 0, OK },
	{ "local done, A queued", DONE, "A+", 0, WAIT },
	{ "local done, B sent", DONE, "B+s", 0, WAIT },
	{ "local done, B acked but queued", DONE, "B+r", 0, WAIT },
	{ "local done, B acked, sent", DONE, "B+rs", 0, OK },
	{ "local pending, C acked", OUT, "C+sw", 0, WAIT },
	{ "local error, C acked", EV(LOCAL_WRITE_ERROR),
	  "C+sw", 0, OK },
	{ "local error, C refused", EV(LOCAL_WRITE_ERROR),
	  "C+sn", 0, EIO_ERROR },
	{ "no disk, A lost", NO_DISK, "A+xl", 0, AGAIN },
	{ "local done, C frozen", DONE,
	  "C+sz", 0, WAIT },
	{ "local aborted, C acked", EV(LOCAL_ABORT),
	  "C+sw", 0, OK },
	{ "local done, C acked, hold", DONE, "C+sw", 1, WAIT },
};

KUNIT_ARRAY_PARAM_DESC(waits, waits, name);

static void request_wait_test(struct kunit *test)
{
	const struct wait_row *row = test->param_value;
	struct drbd_request_verdict verdict = {};
	struct drbd_request req;
	const char *letter;

	drbd_request_init(&req, WR, 4096);
	drbd_request_mark_logged(&req, false, false);
	for (letter = row->peer; *letter; letter++)
		drbd_request_event(&req, request_path_event(*letter), N1, row->hold);
	if (row->local != NO_DISK)
		local(&req, EV(LOCAL_SUBMIT));
	if (row->local != NO_DISK && row->local != OUT)
		local(&req, row->local);
	KUNIT_EXPECT_EQ(test, !!(local(&req, EV(SUBMITTED)) & FX(COMPLETE)),
			row->result != WAIT);
	if (row->result == WAIT)
		return;
	drbd_request_complete(&req, &verdict);
	KUNIT_EXPECT_EQ(test, verdict.error, row->result == EIO_ERROR ? -EIO : 0);
	KUNIT_EXPECT_EQ(test, verdict.outcome == DRBD_REQ_RESTART, row->result == AGAIN);
}

/*
 * Bitmap update for a finished write. @n1 and @n2 are the events of the peers
 * in slots 0 and 1, as in request_paths.h; slot 2 is vacant.
 */
struct bitmap_row {
	const char *name;
	u32 size;
	enum drbd_disk disk;
	const char *n1;
	const char *n2;
	u64 clear;
	u64 set;
	bool failed;
};

#define UTD	DRBD_D_UP_TO_DATE

static const struct bitmap_row bitmaps[] = {
	{ "n1 ok in sync, n2 ok", 4096, UTD,
	  "C+si", "C+sw", 1, 4 },
	{ "both ok", 4096, UTD, "C+sw", "C+sw", 0, 4 },
	{ "n2 lost", 4096, UTD, "C+sw", "C+swl", 0, 6 },
	{ "none ok", 4096, UTD, "C+sl", "", 0, 7 },
	{ "n1 refused after ok", 4096, UTD, "A+sn",
	  "C+sw", 0, 5 },
	{ "in sync, then lost", 4096, UTD,
	  "C+sil",
	  "C+sw", 0, 5 },
	{ "in sync and stable", 4096, UTD, "C+sib", "C+sw", 1, 4 },
	{ "in sync and stable, then lost", 4096, UTD, "C+sibl", "C+sw", 0, 4 },
	{ "in sync, suspended, back", 4096, UTD, "C+sizy", "C+sw", 0, 4 },
	{ "out-of-sync entry", 4096, UTD, "C+sw", "O", 0, 6 },
	{ "own disk failed", 4096, DRBD_D_INCONSISTENT, "C+sw", "C+si", 0, 7, true },
	{ "empty flush", 0, UTD, "E", "", 0, 0 },
	{ "Detaching", 4096, DRBD_D_DETACHING, "C+sw", "", 0, 6 },
	{ "Attaching", 4096, DRBD_D_ATTACHING, "C+sw", "", 0, 0 },
	{ "Diskless", 4096, DRBD_D_DISKLESS, "C+sw", "", 0, 0 },
};

KUNIT_ARRAY_PARAM_DESC(bitmap, bitmaps, name);

static const s8 slot_node[] = { N1, N2, DRBD_NO_NODE };

static void request_bitmap_test(struct kunit *test)
{
	const struct bitmap_row *row = test->param_value;
	struct drbd_request_bitmap plan;
	struct drbd_request req;
	const char *letter;

	drbd_request_init(&req, WR, row->size);
	drbd_request_mark_logged(&req, false, false);
	local(&req, EV(LOCAL_SUBMIT));
	local(&req, row->failed ? EV(LOCAL_WRITE_ERROR) : EV(LOCAL_OK));
	for (letter = row->n1; *letter; letter++)
		ev(&req, N1, request_path_event(*letter));
	for (letter = row->n2; *letter; letter++)
		ev(&req, N2, request_path_event(*letter));
	drbd_request_bitmap_plan(&req, row->disk, slot_node, ARRAY_SIZE(slot_node), &plan);
	KUNIT_EXPECT_EQ(test, plan.clear, row->clear);
	KUNIT_EXPECT_EQ(test, plan.set, row->set);
}

static void request_no_bitmap_test(struct kunit *test)
{
	struct drbd_request_bitmap plan = { .clear = 1, .set = 1 };
	static const s8 many[33] = { [0 ... 31] = DRBD_NO_NODE, [32] = N1 };
	struct drbd_request req;

	/* postponed before submission: no peer and no disk has seen it */
	drbd_request_init(&req, WR, 4096);
	local(&req, EV(POSTPONE));
	drbd_request_bitmap_plan(&req, UTD, slot_node, 3, &plan);
	KUNIT_EXPECT_EQ(test, plan.clear | plan.set, 0);

	/* a read changes nothing */
	drbd_request_init(&req, 0, 4096);
	drbd_request_mark_logged(&req, false, false);
	drbd_request_bitmap_plan(&req, UTD, slot_node, 3, &plan);
	KUNIT_EXPECT_EQ(test, plan.clear | plan.set, 0);

	/* a peer without slot has no effect; slots above 31 count */
	drbd_request_init(&req, WR, 4096);
	drbd_request_mark_logged(&req, false, false);
	ev(&req, 9, EV(NET_WRITE_A));
	ev(&req, 9, EV(READY));
	ev(&req, 9, EV(SENT_OK));
	drbd_request_bitmap_plan(&req, UTD, many, 33, &plan);
	KUNIT_EXPECT_EQ(test, plan.clear, 0);
	KUNIT_EXPECT_EQ(test, plan.set, 0x1ffffffffULL);
}

static void request_oos_event_test(struct kunit *test)
{
	KUNIT_EXPECT_EQ(test, drbd_request_oos_event(DRBD_R_OFF, true), EV(READY));
	KUNIT_EXPECT_EQ(test, drbd_request_oos_event(DRBD_R_OFF, false), EV(OUT_OF_SYNC_SKIP));

	/* the target's bit may be gone while this node still has its own */
	KUNIT_EXPECT_EQ(test, drbd_request_oos_event(DRBD_R_AHEAD, false), EV(READY));
	KUNIT_EXPECT_EQ(test, drbd_request_oos_event(DRBD_R_ESTABLISHED, false), EV(READY));
	KUNIT_EXPECT_EQ(test, drbd_request_oos_event(DRBD_R_WF_BITMAP_S, false), EV(READY));
	KUNIT_EXPECT_EQ(test, drbd_request_oos_event(DRBD_R_SYNC_SOURCE, false), EV(READY));
	KUNIT_EXPECT_EQ(test, drbd_request_oos_event(DRBD_R_PAUSED_SYNC_S, false), EV(READY));
	KUNIT_EXPECT_EQ(test, drbd_request_oos_event(DRBD_R_PAUSED_SYNC_T, false), EV(READY));
}

/* Writes settle and leave the transfer log in order. */
static void request_order_test(struct kunit *test)
{
	struct drbd_request_verdict verdict = {};
	struct drbd_request older, younger, read;

	drbd_request_init(&older, WR | DRBD_REQ_IN_AL, 4096);
	drbd_request_mark_logged(&older, false, false);
	drbd_request_init(&read, 0, 4096);
	drbd_request_mark_logged(&read, true, true);
	drbd_request_init(&younger, WR, 4096);
	drbd_request_mark_logged(&younger, true, true);

	ev(&older, N1, EV(NET_OUT_OF_SYNC));
	local(&older, EV(LOCAL_SUBMIT));
	local(&older, EV(SUBMITTED));
	local(&younger, EV(LOCAL_SUBMIT));
	local(&younger, EV(SUBMITTED));
	local(&read, EV(LOCAL_SUBMIT));
	local(&read, EV(SUBMITTED));

	/* completes, but is not done: an older one is not */
	KUNIT_EXPECT_TRUE(test, local(&younger, EV(LOCAL_OK)) & FX(COMPLETE));
	KUNIT_EXPECT_EQ(test, drbd_request_complete(&younger, &verdict), 0);
	KUNIT_EXPECT_EQ(test, drbd_request_settle(&younger), FX(MISUSE));
	/* reads are not ordered */
	KUNIT_EXPECT_TRUE(test, local(&read, EV(LOCAL_OK)) & FX(COMPLETE));
	KUNIT_EXPECT_EQ(test, drbd_request_complete(&read, &verdict), FX(DONE));
	KUNIT_EXPECT_EQ(test, drbd_request_settle(&read), FX(UNLOG));

	KUNIT_EXPECT_TRUE(test, local(&older, EV(LOCAL_OK)) & FX(COMPLETE));
	KUNIT_EXPECT_EQ(test, drbd_request_complete(&older, &verdict), FX(DONE));
	KUNIT_EXPECT_EQ(test, drbd_request_settle(&older), FX(AL_PUT));
	KUNIT_EXPECT_EQ(test, drbd_request_settle(&older), FX(MISUSE));
	KUNIT_EXPECT_EQ(test, local(&younger, EV(OLDER_SETTLED)), FX(DONE));
	KUNIT_EXPECT_EQ(test, drbd_request_settle(&younger), 0);
	/* a sender still needs the older one */
	ev(&older, N1, EV(READY));
	KUNIT_EXPECT_EQ(test, ev(&older, N1, EV(OUT_OF_SYNC_SENT)),
			FX(AHEAD_EXIT) | FX(UNLOG));
	KUNIT_EXPECT_EQ(test, local(&younger, EV(OLDER_UNLOGGED)), FX(UNLOG));
}

/*
 * N1 has the write; N2 was lost while I/O was suspended and may still get it.
 * The peer ack is sent early, once, and again to N2 when it has the write.
 */
static void request_early_peer_ack_test(struct kunit *test)
{
	struct drbd_request req;
	u64 nodes, sent;

	drbd_request_init(&req, WR, 4096);
	drbd_request_mark_logged(&req, false, false);
	ev(&req, N1, EV(NET_WRITE_C));
	ev(&req, N2, EV(NET_WRITE_C));
	ev(&req, N1, EV(READY));
	ev(&req, N2, EV(READY));
	local(&req, EV(LOCAL_SUBMIT));
	local(&req, EV(SUBMITTED));
	ev(&req, N1, EV(SENT_OK));
	ev(&req, N2, EV(SENT_OK));
	ev(&req, N2, EV(CONN_LOST_SUSPENDED));
	ev(&req, N1, EV(WRITE_ACK));
	KUNIT_EXPECT_FALSE(test, drbd_request_early_peer_ack(&req, OWN, &nodes, &sent));
	local(&req, EV(LOCAL_OK));
	KUNIT_EXPECT_FALSE(test, drbd_request_early_peer_ack(&req, OWN, &nodes, &sent));
	KUNIT_EXPECT_TRUE(test, drbd_request_in_progress(&req));
	ev(&req, N1, EV(BARRIER_ACK));
	KUNIT_EXPECT_FALSE(test, drbd_request_in_progress(&req));
	KUNIT_EXPECT_TRUE(test, drbd_request_early_peer_ack(&req, OWN, &nodes, &sent));
	KUNIT_EXPECT_EQ(test, nodes, BIT_ULL(OWN) | BIT_ULL(N1));
	KUNIT_EXPECT_EQ(test, sent, BIT_ULL(N1));
	KUNIT_EXPECT_EQ(test, drbd_request_sent_nodes(&req), 0);

	ev(&req, N2, EV(RESEND));
	KUNIT_EXPECT_FALSE(test, drbd_request_early_peer_ack(&req, OWN, &nodes, &sent));
	ev(&req, N2, EV(SENT_OK));
	ev(&req, N2, EV(WRITE_ACK));
	ev(&req, N2, EV(BARRIER_ACK));
	KUNIT_EXPECT_EQ(test, drbd_request_ok_nodes(&req, OWN),
			BIT_ULL(OWN) | BIT_ULL(N1) | BIT_ULL(N2));
	KUNIT_EXPECT_EQ(test, drbd_request_sent_nodes(&req), BIT_ULL(N2));
}

/*
 * N1 has the write, and may be synced from N2, which was lost before it got it.
 */
static enum drbd_request_outcome outcome_after_resume(bool early_ack, bool resent)
{
	struct drbd_request_verdict verdict = { .stale_here = true, .stale = ~BIT_ULL(N1) };
	struct drbd_request req;
	u64 nodes, sent;

	drbd_request_init(&req, WR, 4096);
	drbd_request_mark_logged(&req, false, false);
	ev(&req, N1, EV(NET_WRITE_C));
	ev(&req, N2, EV(NET_WRITE_C));
	ev(&req, N1, EV(READY));
	ev(&req, N2, EV(READY));
	local(&req, EV(SUBMITTED));
	ev(&req, N1, EV(SENT_OK));
	ev(&req, N2, EV(SENT_OK));
	ev(&req, N2, EV(CONN_LOST_SUSPENDED));
	ev(&req, N1, EV(WRITE_ACK));
	ev(&req, N1, EV(BARRIER_ACK));
	if (early_ack)
		drbd_request_early_peer_ack(&req, OWN, &nodes, &sent);
	if (resent) {
		ev(&req, N2, EV(RESEND));
		ev(&req, N2, EV(SENT_OK));
		ev(&req, N2, EV(WRITE_ACK));
	} else {
		ev(&req, N2, EV(SUSPEND_CANCEL));
	}
	local(&req, EV(COMPLETION_RESUME));
	drbd_request_complete(&req, &verdict);
	return verdict.outcome;
}

/* Both peers are lost, and only N1 got the write. Who has it in the end? */
static u64 holders(bool resent)
{
	struct drbd_request req;

	drbd_request_init(&req, WR, 4096);
	drbd_request_mark_logged(&req, false, false);
	ev(&req, N1, EV(NET_WRITE_C));
	ev(&req, N2, EV(NET_WRITE_C));
	ev(&req, N1, EV(READY));
	ev(&req, N2, EV(READY));
	local(&req, EV(SUBMITTED));
	ev(&req, N1, EV(SENT_OK));
	ev(&req, N2, EV(SENT_OK));
	ev(&req, N1, EV(WRITE_ACK));
	ev(&req, N1, EV(BARRIER_ACK));
	ev(&req, N1, EV(CONN_LOST_SUSPENDED));
	ev(&req, N2, EV(CONN_LOST_SUSPENDED));
	if (resent) {
		ev(&req, N2, EV(RESEND));
		ev(&req, N2, EV(SENT_OK));
		ev(&req, N2, EV(WRITE_ACK));
	} else {
		ev(&req, N2, EV(SUSPEND_CANCEL));
	}
	return drbd_request_ok_nodes(&req, OWN);
}

static void request_doubt_test(struct kunit *test)
{
	/* N1 may have been resynced from N2 meanwhile. */
	KUNIT_EXPECT_EQ(test, holders(false), 0);
	KUNIT_EXPECT_EQ(test, holders(true), BIT_ULL(N2));
	KUNIT_EXPECT_EQ(test, outcome_after_resume(false, false), DRBD_REQ_SUCCESS);
	KUNIT_EXPECT_EQ(test, outcome_after_resume(true, false), DRBD_REQ_RESTART);
	KUNIT_EXPECT_EQ(test, outcome_after_resume(false, true), DRBD_REQ_RESTART);
}

/* A complete write with protocols A and C, step by step */
static void request_life_cycle_test(struct kunit *test)
{
	struct drbd_request_verdict verdict = {};
	struct drbd_request_bitmap plan;
	struct drbd_request req;

	drbd_request_init(&req, WR | DRBD_REQ_IN_AL, 4096);
	drbd_request_mark_logged(&req, false, false);
	ev(&req, N1, EV(NET_WRITE_A));
	ev(&req, N2, EV(NET_WRITE_C));
	ev(&req, N1, EV(READY));
	ev(&req, N2, EV(READY));
	local(&req, EV(LOCAL_SUBMIT));
	KUNIT_EXPECT_EQ(test, local(&req, EV(SUBMITTED)), 0);
	KUNIT_EXPECT_FALSE(test, ev(&req, N1, EV(SENT_OK)) & FX(COMPLETE));
	KUNIT_EXPECT_FALSE(test, ev(&req, N2, EV(SENT_OK)) & FX(COMPLETE));
	KUNIT_EXPECT_FALSE(test, local(&req, EV(LOCAL_OK)) & FX(COMPLETE));
	KUNIT_EXPECT_TRUE(test, ev(&req, N2, EV(WRITE_ACK)) & FX(COMPLETE));
	KUNIT_EXPECT_EQ(test, drbd_request_complete(&req, &verdict), 0);
	KUNIT_EXPECT_EQ(test, verdict.outcome, DRBD_REQ_SUCCESS);
	KUNIT_EXPECT_FALSE(test, ev(&req, N1, EV(BARRIER_ACK)) & FX(DONE));
	KUNIT_EXPECT_TRUE(test, ev(&req, N2, EV(BARRIER_ACK)) & FX(DONE));
	drbd_request_bitmap_plan(&req, UTD, slot_node, 2, &plan);
	KUNIT_EXPECT_EQ(test, plan.set | plan.clear, 0);
	KUNIT_EXPECT_EQ(test, drbd_request_settle(&req), FX(AL_PUT) | FX(UNLOG));
	KUNIT_EXPECT_EQ(test, drbd_request_ok_nodes(&req, OWN), 7);
	KUNIT_EXPECT_EQ(test, drbd_request_sent_nodes(&req), 6);

	/* Its dagtag is unknown to N1 once that connection is gone. */
	ev(&req, N1, EV(CONN_LOST));
	KUNIT_EXPECT_EQ(test, drbd_request_sent_nodes(&req), 4);
	KUNIT_EXPECT_EQ(test, drbd_request_ok_nodes(&req, OWN), 7);

	/* The ack of a disk that is gone does not count for the next one. */
	req.forgotten = drbd_node_mask(N2);
	KUNIT_EXPECT_EQ(test, drbd_request_ok_nodes(&req, OWN), 3);
	drbd_request_bitmap_plan(&req, UTD, slot_node, 2, &plan);
	KUNIT_EXPECT_EQ(test, hweight64(plan.set), 1);
}

/*
 * The loss of N1 as seen by the Primary. @n1 has the events of N1 as in
 * request_paths.h. @early: the write completes before N1 is lost. @nodes: the
 * nodes that have it in the end.
 */
struct crash_row {
	const char *name;
	const char *n1;
	bool early;
	u64 nodes;
};

static const struct crash_row crashes[] = {
	{ "A, not sent", "A+xl", 0, 5 },
	{ "B, not sent", "B+xl", 0, 5 },
	{ "C, not sent", "C+xl", 0, 5 },
	{ "A, sent", "A+sl", 1, 5 },
	{ "B, sent", "B+sl", 0, 5 },
	{ "C, sent", "C+sl", 0, 5 },
	{ "B, received", "B+srl", 1, 5 },
	{ "C, written", "C+swl", 1, 5 },
	{ "C, stable", "C+swbl", 1, 7 },
	{ "A, stable", "A+sbl", 1, 7 },
};

KUNIT_ARRAY_PARAM_DESC(crash, crashes, name);

static void request_crash_test(struct kunit *test)
{
	const struct crash_row *row = test->param_value;
	struct drbd_request_verdict verdict = {};
	struct drbd_request_bitmap plan;
	bool completed = false;
	struct drbd_request req;
	const char *letter;

	drbd_request_init(&req, WR, 4096);
	drbd_request_mark_logged(&req, false, false);
	ev(&req, N2, EV(NET_WRITE_C));
	ev(&req, N2, EV(READY));
	ev(&req, N2, EV(SENT_OK));
	ev(&req, N2, EV(WRITE_ACK));
	ev(&req, N2, EV(BARRIER_ACK));
	local(&req, EV(LOCAL_SUBMIT));
	local(&req, EV(LOCAL_OK));
	ev(&req, N1, request_path_event(row->n1[0]));
	local(&req, EV(SUBMITTED));
	for (letter = row->n1 + 1; *letter; letter++) {
		if (*letter == 'l')
			KUNIT_EXPECT_EQ(test, completed, row->early);
		if (ev(&req, N1, request_path_event(*letter)) & FX(COMPLETE)) {
			KUNIT_EXPECT_FALSE(test, completed);
			completed = true;
			drbd_request_complete(&req, &verdict);
			KUNIT_EXPECT_EQ(test, verdict.outcome, DRBD_REQ_SUCCESS);
		}
	}
	KUNIT_EXPECT_TRUE(test, completed);
	KUNIT_EXPECT_EQ(test, req.done_refs, 0);
	KUNIT_EXPECT_EQ(test, drbd_request_ok_nodes(&req, OWN), row->nodes);
	drbd_request_bitmap_plan(&req, UTD, slot_node, 2, &plan);
	KUNIT_EXPECT_EQ(test, plan.clear, 0);
	KUNIT_EXPECT_EQ(test, plan.set, row->nodes & 2 ? 0 : 1);
}

static struct kunit_case request_end_cases[] = {
	KUNIT_CASE_PARAM(request_outcome_test, outcome_gen_params),
	KUNIT_CASE(request_eio_test),
	KUNIT_CASE(request_rejected_test),
	KUNIT_CASE(request_stale_test),
	KUNIT_CASE(request_resent_test),
	KUNIT_CASE(request_durable_test),
	KUNIT_CASE_PARAM(request_wait_test, waits_gen_params),
	KUNIT_CASE_PARAM(request_bitmap_test, bitmap_gen_params),
	KUNIT_CASE(request_no_bitmap_test),
	KUNIT_CASE(request_oos_event_test),
	KUNIT_CASE(request_order_test),
	KUNIT_CASE(request_early_peer_ack_test),
	KUNIT_CASE(request_doubt_test),
	KUNIT_CASE(request_life_cycle_test),
	KUNIT_CASE_PARAM(request_crash_test, crash_gen_params),
	{}
};

static struct kunit_suite request_end_suite = {
	.name = "drbd-request-end",
	.test_cases = request_end_cases,
};

kunit_test_suite(request_end_suite);
