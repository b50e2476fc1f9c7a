// SPDX-License-Identifier: GPL-2.0-only
/*
 * KUnit tests for when a pending UUID rotation is performed
 */

#include <kunit/test.h>

#include "../meta/uuid_rules.h"

struct consume_row {
	const char *name;
	enum drbd_rotation_event event;
	struct drbd_rotation_state state;
	unsigned int actions;
};

#define DUE .due = true
#define OK DUE, .quorum = true, .accessible = true
#define WRITES OK, .unfinished = true
#define CREATE (DRBD_ROT_CREATE | DRBD_ROT_CLEAR)

static const struct consume_row consumes[] = {
	{ "request", DRBD_ROT_EV_REQUEST, { OK }, DRBD_ROT_PING | CREATE },
	{ "request, not due", DRBD_ROT_EV_REQUEST, { .quorum = true, .accessible = true }, 0 },
	{ "request, no quorum", DRBD_ROT_EV_REQUEST, { DUE, .accessible = true }, 0 },
	{ "request, no data", DRBD_ROT_EV_REQUEST, { DUE, .quorum = true }, 0 },
	{ "request, suspended", DRBD_ROT_EV_REQUEST, { OK, .suspended = true }, 0 },
	{ "connection lost", DRBD_ROT_EV_CONN_LOST, { WRITES },
		DRBD_ROT_CLEAR_FIRST | DRBD_ROT_PING | DRBD_ROT_CREATE },
	{ "connection lost, idle", DRBD_ROT_EV_CONN_LOST, { OK }, 0 },
	{ "connection lost, suspended", DRBD_ROT_EV_CONN_LOST, { WRITES, .suspended = true }, 0 },
	{ "connection lost, no data", DRBD_ROT_EV_CONN_LOST,
		{ DUE, .quorum = true, .unfinished = true }, 0 },
	{ "connection lost, no quorum", DRBD_ROT_EV_CONN_LOST,
		{ DUE, .accessible = true, .unfinished = true }, 0 },
	{ "connection lost, quorum was lost", DRBD_ROT_EV_CONN_LOST,
		{ WRITES, .lost_quorum = true }, 0 },
	{ "end of suspension", DRBD_ROT_EV_UNSUSPEND, { OK, .suspended = true },
		DRBD_ROT_HOLD | CREATE },
	{ "disk failed", DRBD_ROT_EV_DISK_FAILED, { OK }, CREATE },
	{ "disk failed, suspended", DRBD_ROT_EV_DISK_FAILED, { OK, .suspended = true }, 0 },
	{ "fenced", DRBD_ROT_EV_FENCED, { OK, .suspended = true }, CREATE },
	{ "fenced, not due", DRBD_ROT_EV_FENCED, { .suspended = true }, 0 },
	{ "resume-io", DRBD_ROT_EV_RESUME_IO, { OK, .suspended = true }, CREATE },
	{ "peer rebooted", DRBD_ROT_EV_PEER_REBOOTED, { OK, .suspended = true }, CREATE },
	{ "peer back", DRBD_ROT_EV_PEER_BACK, { OK, .suspended = true }, DRBD_ROT_CLEAR },
	{ "demoted", DRBD_ROT_EV_DEMOTED, { OK }, DRBD_ROT_CLEAR },
	{ "no such event", (enum drbd_rotation_event)99, { OK }, 0 },
};

KUNIT_ARRAY_PARAM_DESC(consume, consumes, name);

static void need_consume_test(struct kunit *test)
{
	const struct consume_row *row = test->param_value;

	KUNIT_EXPECT_EQ(test, drbd_rotation_actions(row->event, &row->state), row->actions);
}

static struct kunit_case need_cases[] = {
	KUNIT_CASE_PARAM(need_consume_test, consume_gen_params),
	{}
};

static struct kunit_suite need_suite = {
	.name = "drbd-uuid-need",
	.test_cases = need_cases,
};

kunit_test_suite(need_suite);
