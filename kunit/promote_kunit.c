// SPDX-License-Identifier: GPL-2.0-only
/*
 * KUnit tests for the retry logic of role changes
 */

#include <kunit/test.h>
#include <linux/prandom.h>

#include "../cluster/role_rules.h"

/* The result of an attempt, of a wait, or of fencing */
enum script_event {
	TRY,
	WAITED,
	FENCED,
};

struct script_step {
	enum script_event event;
	int arg;		/* result, UpToDate, or failed */
	int tried;		/* peers to be fenced */
	enum drbd_role_step step;
	unsigned int flags;	/* expected after it */
};

/* A scripted role change; the last of @steps is DONE or FAIL. */
struct script_row {
	const char *name;
	bool primary;
	bool force;
	struct script_step steps[10];
};

#define LOCAL DRBD_ROLE_LOCAL_UP_TO_DATE
#define PEERS DRBD_ROLE_OUTDATE_PEERS
#define OPENERS DRBD_ROLE_IGNORE_OPENERS
#define RV(rv, step, flags) { TRY, DRBD_SS_##rv, 0, DRBD_ROLE_##step, flags }
#define WAIT(better, step, flags) { WAITED, better, 0, DRBD_ROLE_##step, flags }
#define FENCE(tried, failed, step, flags) { FENCED, failed, tried, DRBD_ROLE_##step, flags }

static const struct script_row script_rows[] = {
	{ "works", 1, 0, { RV(SUCCESS, DONE, 0) } },
	{ "works cluster-wide", 1, 0, { RV(CW_SUCCESS, DONE, 0) } },
	{ "already Primary", 1, 0, { RV(NOTHING_TO_DO, DONE, 0) } },
	{ "no cluster-wide change needed", 1, 0, { RV(CW_NO_NEED, DONE, 0) } },
	{ "collides", 1, 0, { RV(CONCURRENT_ST_CHG, BACK_OFF, 0), RV(TIMEOUT, BACK_OFF, 0),
			      RV(CW_SUCCESS, DONE, 0) } },
	{ "collides always", 1, 0, { RV(CONCURRENT_ST_CHG, BACK_OFF, 0),
				     RV(CONCURRENT_ST_CHG, BACK_OFF, 0),
				     RV(CONCURRENT_ST_CHG, BACK_OFF, 0),
				     RV(CONCURRENT_ST_CHG, FAIL, 0) } },
	{ "in a transient state", 1, 0, { RV(IN_TRANSIENT_STATE, WAIT_CHANGE, 0),
					  RV(IN_TRANSIENT_STATE, WAIT_CHANGE, 0),
					  RV(IN_TRANSIENT_STATE, WAIT_CHANGE, 0),
					  RV(IN_TRANSIENT_STATE, WAIT_CHANGE, 0),
					  RV(IN_TRANSIENT_STATE, WAIT_CHANGE, 0),
					  RV(SUCCESS, DONE, 0) } },
	{ "refused by a peer", 1, 0, { RV(CW_FAILED_BY_PEER, FAIL, 0) } },
	{ "refused by a peer, by force", 1, 1, { RV(CW_FAILED_BY_PEER, FAIL, 0) } },
	{ "disk found", 1, 0, { RV(NO_UP_TO_DATE_DISK, WAIT_DISK, 0), WAIT(1, RETRY, 0),
				RV(SUCCESS, DONE, 0) } },
	{ "peers fenced", 1, 0, { RV(NO_UP_TO_DATE_DISK, WAIT_DISK, 0),
				  WAIT(0, FENCE_UNKNOWN, 0), FENCE(2, 0, RETRY, LOCAL),
				  RV(SUCCESS, DONE, LOCAL) } },
	{ "peers fenced, one has newer data", 1, 0,
	  { RV(NO_UP_TO_DATE_DISK, WAIT_DISK, 0),
	    WAIT(0, FENCE_UNKNOWN, 0),
	    FENCE(1, 0, RETRY, LOCAL),
	    RV(CW_FAILED_BY_PEER, RETRY, 0),
	    RV(SUCCESS, DONE, 0) } },
	{ "fenced, refused twice", 1, 0,
	  { RV(NO_UP_TO_DATE_DISK, WAIT_DISK, 0),
	    WAIT(0, FENCE_UNKNOWN, 0), FENCE(1, 0, RETRY, LOCAL),
	    RV(CW_FAILED_BY_PEER, RETRY, 0), RV(CW_FAILED_BY_PEER, FAIL, 0) } },
	{ "peer not fenced", 1, 0, { RV(NO_UP_TO_DATE_DISK, WAIT_DISK, 0),
				     WAIT(0, FENCE_UNKNOWN, 0), FENCE(2, 1, FAIL, 0) } },
	{ "no node to fence", 1, 0, { RV(NO_UP_TO_DATE_DISK, WAIT_DISK, 0),
				     WAIT(0, FENCE_UNKNOWN, 0), FENCE(0, 0, FAIL, 0) } },
	{ "forced data", 1, 1, { RV(NO_UP_TO_DATE_DISK, RETRY, LOCAL), RV(SUCCESS, DONE, LOCAL) } },
	{ "no data at all", 1, 1, { RV(NO_UP_TO_DATE_DISK, RETRY, LOCAL),
				    RV(NO_UP_TO_DATE_DISK, WAIT_DISK, LOCAL),
				    WAIT(0, FENCE_UNKNOWN, LOCAL), FENCE(0, 0, FAIL, LOCAL) } },
	{ "forced, peer refuses", 1, 1, { RV(NO_UP_TO_DATE_DISK, RETRY, LOCAL),
					  RV(CW_FAILED_BY_PEER, FAIL, LOCAL) } },
	{ "fenced", 1, 0, { RV(PRIMARY_NOP, FENCE, 0), FENCE(1, 0, RETRY, 0),
			    RV(SUCCESS, DONE, 0) } },
	{ "not fenced", 1, 0, { RV(PRIMARY_NOP, FENCE, 0), FENCE(1, 1, RETRY, 0),
				RV(PRIMARY_NOP, FAIL, 0) } },
	{ "split brain by force", 1, 1, { RV(PRIMARY_NOP, FENCE, 0), FENCE(1, 1, RETRY, LOCAL),
					  RV(PRIMARY_NOP, RETRY, LOCAL | PEERS),
					  RV(SUCCESS, DONE, LOCAL | PEERS) } },
	{ "forced, refused", 1, 1,
	  { RV(PRIMARY_NOP, FENCE, 0), FENCE(1, 1, RETRY, LOCAL),
	    RV(PRIMARY_NOP, RETRY, LOCAL | PEERS),
	    RV(PRIMARY_NOP, FAIL, LOCAL | PEERS) } },
	{ "fencing first, also by force", 1, 1, { RV(NO_UP_TO_DATE_DISK, RETRY, LOCAL),
						  RV(PRIMARY_NOP, FENCE, LOCAL),
						  FENCE(1, 0, RETRY, LOCAL),
						  RV(SUCCESS, DONE, LOCAL) } },
	{ "fenced, but refused", 1, 1, { RV(PRIMARY_NOP, FENCE, 0), FENCE(1, 0, RETRY, 0),
					 RV(PRIMARY_NOP, FAIL, 0) } },
	{ "no quorum", 1, 0, { RV(NO_QUORUM, FAIL, 0) } },
	{ "no quorum, by force", 1, 1, { RV(NO_QUORUM, RETRY, PEERS), RV(SUCCESS, DONE, PEERS) } },
	{ "no quorum, forced", 1, 1, { RV(NO_QUORUM, RETRY, PEERS), RV(NO_QUORUM, FAIL, PEERS) } },
	{ "two Primaries", 1, 0, { RV(TWO_PRIMARIES, WAIT_PING, 0), RV(SUCCESS, DONE, 0) } },
	{ "two Primaries still", 1, 1, { RV(TWO_PRIMARIES, WAIT_PING, 0),
					 RV(TWO_PRIMARIES, FAIL, 0) } },
	{ "other error", 1, 1, { RV(WEAKLY_CONNECTED, FAIL, 0) } },
	{ "unknown error", 1, 0, { RV(UNKNOWN_ERROR, FAIL, 0) } },
	{ "interrupted", 1, 0, { RV(INTERRUPTED, FAIL, 0) } },
	{ "in use", 1, 1, { RV(DEVICE_IN_USE, FAIL, 0) } },
	{ "demoted", 0, 0, { RV(CW_SUCCESS, DONE, 0) } },
	{ "demotion, in use", 0, 0, { RV(DEVICE_IN_USE, FAIL, 0) } },
	{ "demotion by force", 0, 1, { RV(DEVICE_IN_USE, RETRY, OPENERS),
				       RV(SUCCESS, DONE, OPENERS) } },
	{ "demotion fails by force", 0, 1, { RV(DEVICE_IN_USE, RETRY, OPENERS),
					     RV(DEVICE_IN_USE, FAIL, OPENERS) } },
	{ "demotion collides", 0, 0, { RV(TIMEOUT, BACK_OFF, 0), RV(SUCCESS, DONE, 0) } },
	{ "demotion, no disk", 0, 1, { RV(NO_UP_TO_DATE_DISK, FAIL, 0) } },
};

KUNIT_ARRAY_PARAM_DESC(script, script_rows, name);

static void promote_script_test(struct kunit *test)
{
	const struct script_row *row = test->param_value;
	struct drbd_role_change change = { .primary = row->primary, .force = row->force };
	const struct script_step *s = row->steps;
	enum drbd_role_step step;

	do {
		switch (s->event) {
		case TRY:
			step = drbd_role_next_step(&change, s->arg);
			break;
		case WAITED:
			step = drbd_role_step_after_wait(&change, s->arg);
			break;
		default:
			step = drbd_role_step_after_fence(&change, s->tried, s->arg);
		}
		KUNIT_EXPECT_EQ_MSG(test, step, s->step, "step %d", (int)(s - row->steps));
		KUNIT_EXPECT_EQ_MSG(test, change.flags, s->flags, "step %d",
				    (int)(s - row->steps));
		s++;
	} while (step != DRBD_ROLE_DONE && step != DRBD_ROLE_FAIL);
	KUNIT_EXPECT_TRUE_MSG(test, !s->arg && !s->tried, "ended too early");
	KUNIT_EXPECT_EQ(test, change.split_brain,
			row->primary && row->force && change.flags & LOCAL && change.nop_seen &&
			!change.fenced);
}

/*
 * Random sequences of failures end, and without force, disks only become
 * UpToDate after fencing.
 */
static void promote_bounded_test(struct kunit *test)
{
	struct rnd_state rnd;
	int run;

	prandom_seed_state(&rnd, 42);
	for (run = 0; run < 5000; run++) {
		struct drbd_role_change change = {
			.primary = prandom_u32_state(&rnd) % 4,
			.force = prandom_u32_state(&rnd) % 2,
		};
		enum drbd_role_step step = DRBD_ROLE_RETRY;
		int tries = 0;

		while (step != DRBD_ROLE_DONE && step != DRBD_ROLE_FAIL && tries < 100) {
			if (step == DRBD_ROLE_WAIT_DISK) {
				step = drbd_role_step_after_wait(&change,
								 prandom_u32_state(&rnd) % 2);
			} else if (step == DRBD_ROLE_FENCE || step == DRBD_ROLE_FENCE_UNKNOWN) {
				step = drbd_role_step_after_fence(&change,
								  prandom_u32_state(&rnd) % 3,
								  prandom_u32_state(&rnd) % 2);
			} else {
				int rv = -(int)(prandom_u32_state(&rnd) % 29);

				step = drbd_role_next_step(&change, rv);
				if (rv != DRBD_SS_IN_TRANSIENT_STATE)
					tries++;
			}
			if (!change.force)
				KUNIT_EXPECT_TRUE(test, !change.flags || change.fenced);
		}
		KUNIT_EXPECT_LE(test, tries, 4 + change.two_primaries_seen);
		KUNIT_EXPECT_EQ(test, step, DRBD_ROLE_FAIL);
	}
}

struct settle_row {
	const char *name;
	enum drbd_disk disk;
	bool consistent_peer;
	bool reconciling;
	bool settled;
};

static const struct settle_row settle_rows[] = {
	{ "quiet", DRBD_D_UP_TO_DATE, 0, 0, true },
	{ "own disk Consistent", DRBD_D_CONSISTENT, 0, 0, false },
	{ "peer's disk Consistent", DRBD_D_UP_TO_DATE, 1, 0, false },
	{ "reconciles as source", DRBD_D_UP_TO_DATE, 0, 1, true },
	{ "reconciles as target", DRBD_D_INCONSISTENT, 0, 1, false },
	{ "reconciles, Outdated", DRBD_D_OUTDATED, 0, 1, false },
	{ "other resync", DRBD_D_INCONSISTENT, 0, 0, true },
	{ "Diskless", DRBD_D_DISKLESS, 0, 1, true },
};

KUNIT_ARRAY_PARAM_DESC(settle, settle_rows, name);

static void promote_settled_test(struct kunit *test)
{
	const struct settle_row *row = test->param_value;

	KUNIT_EXPECT_EQ(test, drbd_promote_settled(row->disk, row->consistent_peer,
						   row->reconciling), row->settled);
}

static void promote_own_disk_test(struct kunit *test)
{
	int disk;

	for (disk = 0; disk <= DRBD_D_UP_TO_DATE; disk++) {
		bool data = disk >= DRBD_D_INCONSISTENT;

		KUNIT_EXPECT_EQ(test, drbd_promote_own_disk(LOCAL, disk, false),
				data ? DRBD_D_UP_TO_DATE : disk);
		KUNIT_EXPECT_EQ(test, drbd_promote_own_disk(LOCAL, disk, true), disk);
		KUNIT_EXPECT_EQ(test, drbd_promote_own_disk(PEERS | OPENERS, disk, false), disk);
	}
}

static void promote_peer_disk_test(struct kunit *test)
{
	int disk;

	for (disk = 0; disk <= DRBD_D_UP_TO_DATE; disk++) {
		bool unknown = disk == DRBD_D_UNKNOWN;
		int outdated = unknown ? DRBD_D_OUTDATED : disk;

		KUNIT_EXPECT_EQ(test, drbd_promote_peer_disk(PEERS, disk), outdated);
		KUNIT_EXPECT_EQ(test, drbd_promote_peer_disk(LOCAL, disk), disk);
	}
}

/* Ping the peers before forcing, fencing or counting an attempt. */
static void promote_unpinged_test(struct kunit *test)
{
	static const enum drbd_rv doubtful[] = {
		DRBD_SS_NO_UP_TO_DATE_DISK, DRBD_SS_NO_QUORUM, DRBD_SS_PRIMARY_NOP,
		DRBD_SS_TWO_PRIMARIES, DRBD_SS_CONCURRENT_ST_CHG, DRBD_SS_IN_TRANSIENT_STATE,
	};
	const struct drbd_role_change first = { .primary = true, .force = true, .unpinged = true };
	struct drbd_role_change change;
	unsigned int i;

	for (i = 0; i < ARRAY_SIZE(doubtful); i++) {
		change = first;
		KUNIT_EXPECT_EQ(test, drbd_role_next_step(&change, doubtful[i]),
				DRBD_ROLE_BACK_OFF);
		KUNIT_EXPECT_EQ(test, change.flags, 0);
		KUNIT_EXPECT_EQ(test, change.tries, 0);
		KUNIT_EXPECT_EQ(test, drbd_role_next_step(&change, DRBD_SS_NO_QUORUM),
				DRBD_ROLE_RETRY);
	}
	change = first;
	KUNIT_EXPECT_EQ(test, drbd_role_next_step(&change, DRBD_SS_SUCCESS), DRBD_ROLE_DONE);
	change = first;
	KUNIT_EXPECT_EQ(test, drbd_role_next_step(&change, DRBD_SS_CW_FAILED_BY_PEER),
			DRBD_ROLE_FAIL);
}

static struct kunit_case promote_cases[] = {
	KUNIT_CASE_PARAM(promote_script_test, script_gen_params),
	KUNIT_CASE(promote_bounded_test),
	KUNIT_CASE(promote_unpinged_test),
	KUNIT_CASE_PARAM(promote_settled_test, settle_gen_params),
	KUNIT_CASE(promote_own_disk_test),
	KUNIT_CASE(promote_peer_disk_test),
	{}
};

static struct kunit_suite promote_suite = {
	.name = "drbd-promote",
	.test_cases = promote_cases,
};

kunit_test_suite(promote_suite);
