// SPDX-License-Identifier: GPL-2.0-only
/*
 * KUnit tests for the diagnosis of what a request waits for
 */

#include <kunit/test.h>

#include "../io/request_rules.h"
#include "request_paths.h"

/*
 * After the events in @path (see request_paths.h) and with @bits set, the
 * request waits for @wait. There is a single peer.
 */
struct row {
	const char *name;
	u32 state;
	const char *path;
	u32 bits;
	struct drbd_request_wait wait;
};

#define PEER		3
#define NODE		BIT_ULL(PEER)
#define W		DRBD_REQ_WRITE

static const struct row rows[] = {
	{ "not started", W, "", 0, { .begin = true } },
	{ "disk only", W, "1", 0, { .disk = true } },
	{ "to be sent", W, "12C+", 0, { .send = NODE } },
	{ "disk and answer", W, "1C+s", 0, { .disk = true, .answer = NODE } },
	{ "answer of a read", 0, "R+s", 0, { .answer = NODE } },
	{ "barrier ack", W, "12C+sw", 0, { .stable = NODE } },
	{ "barrier ack with protocol A", W, "12A+s", 0, { .stable = NODE } },
	{ "out of sync, to be sent", W, "12O+", 0, { .send = NODE } },
	{ "I/O to be resumed", W, "12C+swb", DRBD_REQ_HELD, { .resume = true } },
	{ "held, but completed before", W, "12C+swb", DRBD_REQ_HELD | DRBD_REQ_FINISHED,
	  { .older = true } },
	{ "unconfirmed generation", W, "12C+swb", DRBD_REQ_UNCONFIRMED, { .generation = true } },
	{ "older writes", W, "12C+swb", DRBD_REQ_FINISHED, { .older = true } },
};

static void wait_test(struct kunit *test)
{
	struct drbd_request_wait wait;
	struct drbd_request req;
	const char *letter;
	unsigned int i;

	for (i = 0; i < ARRAY_SIZE(rows); i++) {
		const struct row *row = &rows[i];

		drbd_request_init(&req, row->state, 4096);
		for (letter = row->path; *letter; letter++)
			KUNIT_EXPECT_FALSE_MSG(test,
					       drbd_request_event(&req, request_path_event(*letter),
								  PEER, false) &
					       (DRBD_REQ_FX_MISUSE | DRBD_REQ_FX_PROTOCOL_ERROR),
					       "%s: %c", row->name, *letter);
		req.state |= row->bits;
		drbd_request_wait(&req, &wait);
		KUNIT_EXPECT_EQ_MSG(test, wait.begin, row->wait.begin, "%s", row->name);
		KUNIT_EXPECT_EQ_MSG(test, wait.disk, row->wait.disk, "%s", row->name);
		KUNIT_EXPECT_EQ_MSG(test, wait.resume, row->wait.resume, "%s", row->name);
		KUNIT_EXPECT_EQ_MSG(test, wait.generation, row->wait.generation, "%s", row->name);
		KUNIT_EXPECT_EQ_MSG(test, wait.older, row->wait.older, "%s", row->name);
		KUNIT_EXPECT_EQ_MSG(test, wait.send, row->wait.send, "%s", row->name);
		KUNIT_EXPECT_EQ_MSG(test, wait.answer, row->wait.answer, "%s", row->name);
		KUNIT_EXPECT_EQ_MSG(test, wait.stable, row->wait.stable, "%s", row->name);
	}
}

/* An empty flush needs neither the activity log nor an interval. */
static void wait_flush_test(struct kunit *test)
{
	struct drbd_request_wait wait;
	struct drbd_request req;

	drbd_request_init(&req, W, 0);
	drbd_request_wait(&req, &wait);
	KUNIT_EXPECT_FALSE(test, wait.begin);
	KUNIT_EXPECT_TRUE(test, wait.barrier);
}

static struct kunit_case request_wait_cases[] = {
	KUNIT_CASE(wait_test),
	KUNIT_CASE(wait_flush_test),
	{}
};

static struct kunit_suite request_wait_suite = {
	.name = "drbd-request-wait",
	.test_cases = request_wait_cases,
};

kunit_test_suite(request_wait_suite);
