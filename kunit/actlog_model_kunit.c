// SPDX-License-Identifier: GPL-2.0-only
/*
 * KUnit test of the activity log against a naive model, with crashes
 *
 * Random requests get and put extents, a submitter commits, writes fail, and
 * logging is disabled and enabled. Only idle extents may be evicted. After
 * each complete or torn write, the ring is replayed as after a crash. Unless it
 * is incomplete because logging was disabled, it must list:
 * - each extent that a request was allowed to write to,
 * - each extent whose bitmap changes are not on disk yet.
 */

#include <kunit/test.h>
#include <linux/minmax.h>
#include <linux/prandom.h>
#include <linux/string.h>

#include "../meta/actlog_rules.h"
#include "../meta/superblock_rules.h"
#include "actlog_replay.h"

#define REQUESTS 40

enum heat { COLD, PENDING, HOT };

enum phase { IDLE, WAITING, HELD, RUNNING };

/**
 * struct extent_model - model of an extent
 * @heat: COLD: not in the log
 * @refs: references of all requests
 * @running: references of requests that were allowed to write
 * @unstable: its bitmap changes are not on disk
 */
struct extent_model {
	enum heat heat;
	u32 refs;
	u32 running;
	bool unstable;
};

/* WAITING: holds some extents; HELD: holds all and waits for the commit */
struct request_model {
	enum phase phase;
	struct drbd_al_range range;
};

/*
 * @extents is the device size, @longest the largest request (at most half of
 * @slots), and @number the first transaction number.
 */
struct config_row {
	const char *name;
	u32 stripes;
	u32 size_4k;
	u32 slots;
	u32 extents;
	u32 longest;
	u32 steps;
	u32 number;
};

static const struct config_row configs[] = {
	{ "tiny", 1, 8, 5, 16, 2, 3000, 0 },
	{ "smallest", 1, 8, 67, 200, 33, 2000, 0xfffffff0 },
	{ "default", 1, 8, 1237, 1800, 33, 1500, 0 },
	{ "fullest", 1, 8, 6433, 7000, 33, 1500, 0xffffffb0 },
	{ "nine blocks", 3, 3, 7352, 8000, 33, 1500, 0xffffffc0 },
	{ "ten blocks", 5, 2, 2000, 2100, 33, 1500, 0xffffffe0 },
};

KUNIT_ARRAY_PARAM_DESC(config, configs, name);

/**
 * struct model - a device with an activity log
 * @test: the test
 * @row: its configuration
 * @rnd: random state
 * @al: the log under test
 * @memory: memory of @al
 * @plan: transaction that is being committed
 * @ring: geometry of the ring
 * @area: contents of the ring
 * @block: scratch block
 * @slot: slots as found by a replay
 * @hot: extents listed by the replay
 * @extent: the extents
 * @request: the requests
 * @key: the extent last seen in each slot of @al
 * @disabled: logging is disabled
 * @exempt: the ring has been incomplete since logging was disabled
 * @unwritten: expected value of @al.unwritten
 * @transactions: counts of written and torn transactions, and of crashes
 */
struct model {
	struct kunit *test;
	const struct config_row *row;
	struct rnd_state rnd;
	struct drbd_al al;
	void *memory;
	struct drbd_al_plan plan;
	struct drbd_al_ring ring;
	u8 *area;
	u8 *block;
	u32 *slot;
	u8 *hot;
	struct extent_model *extent;
	struct request_model request[REQUESTS];
	u32 *key;
	bool disabled;
	bool exempt;
	u32 unwritten;
	u32 transactions[3];
};

static u32 roll(struct model *m, u32 below)
{
	return prandom_u32_state(&m->rnd) % below;
}

static void *alloc(struct kunit *test, size_t size)
{
	void *p = kunit_kzalloc(test, size, GFP_KERNEL);

	KUNIT_ASSERT_NOT_NULL(test, p);
	return p;
}

static void encode(struct model *m, void *block)
{
	drbd_al_block_encode(block, &m->plan.head, m->plan.change, m->al.extent);
}

static struct model *new_model(struct kunit *test, u64 seed)
{
	const struct config_row *row = test->param_value;
	struct model *m = alloc(test, sizeof(*m));
	u32 i;

	m->test = test;
	m->row = row;
	prandom_seed_state(&m->rnd, seed);
	KUNIT_ASSERT_EQ(test, drbd_al_ring_init(&m->ring, row->stripes, row->size_4k), 0);
	m->memory = alloc(test, drbd_al_alloc_size(row->slots));
	m->area = alloc(test, m->ring.blocks * DRBD_MD_BLOCK_SIZE);
	m->block = alloc(test, DRBD_MD_BLOCK_SIZE);
	m->slot = alloc(test, DRBD_AL_EXTENTS_MAX * sizeof(u32));
	m->key = alloc(test, row->slots * sizeof(u32));
	memset(m->key, 0xff, row->slots * sizeof(u32));
	m->hot = alloc(test, row->extents);
	m->extent = alloc(test, row->extents * sizeof(*m->extent));
	for (i = 0; i < m->ring.blocks; i++)
		drbd_al_block_init(m->area + i * DRBD_MD_BLOCK_SIZE);
	KUNIT_ASSERT_EQ(test, drbd_al_init(&m->al, row->slots, m->ring.blocks, row->number,
					   m->memory), 0);
	/* Unless it starts at 0, prefill the ring with transactions. */
	if (!row->number)
		return m;
	KUNIT_ASSERT_EQ(test, drbd_al_rewrite(&m->al, m->ring.blocks), 0);
	while (drbd_al_rewrite_begin(&m->al, &m->plan)) {
		i = drbd_al_ring_block(&m->ring, m->plan.head.number);
		encode(m, m->area + i * DRBD_MD_BLOCK_SIZE);
		drbd_al_tr_end(&m->al, &m->plan, true);
	}
	return m;
}

/* Number of transactions whose contexts cover all slots */
static u32 model_windows(struct model *m)
{
	return (m->row->slots + 918) / 919;
}

/* Replay the ring, and return the number of transactions. */
static int replay(struct model *m, u32 *newest)
{
	u32 i;
	int n;

	memset(m->hot, 0, m->row->extents);
	n = drbd_al_replay(&m->ring, m->area, m->slot, DRBD_AL_EXTENTS_MAX, newest);
	KUNIT_EXPECT_GE(m->test, n, 0);
	/* Only the block of the next transaction may be torn. */
	for (i = 0; i < m->ring.blocks; i++) {
		if (!drbd_al_block_valid(m->area + i * DRBD_MD_BLOCK_SIZE))
			KUNIT_EXPECT_EQ(m->test, i, drbd_al_ring_block(&m->ring, m->al.number));
	}
	for (i = 0; i < DRBD_AL_EXTENTS_MAX; i++) {
		u32 extent = m->slot[i];

		if (extent == DRBD_AL_FREE)
			continue;
		KUNIT_ASSERT_LT(m->test, i, m->row->slots);
		KUNIT_ASSERT_LT(m->test, extent, m->row->extents);
		KUNIT_ASSERT_EQ(m->test, m->hot[extent], 0);
		m->hot[extent] = 1;
	}
	return n;
}

static void check_disk(struct model *m)
{
	u32 e, newest;

	if (m->exempt)
		return;
	replay(m, &newest);
	for (e = 0; e < m->row->extents; e++) {
		if (m->extent[e].running)
			KUNIT_ASSERT_EQ_MSG(m->test, m->hot[e], 1, "extent %u in use", e);
		if (m->extent[e].unstable)
			KUNIT_ASSERT_EQ_MSG(m->test, m->hot[e], 1, "extent %u dirty", e);
	}
}

static void check_set(struct model *m)
{
	u32 used = 0, pending = 0;
	u32 e;

	for (e = 0; e < m->row->extents; e++) {
		used += !!m->extent[e].refs;
		pending += m->extent[e].heat == PENDING;
	}
	KUNIT_ASSERT_EQ(m->test, drbd_al_used(&m->al), used);
	KUNIT_ASSERT_EQ(m->test, m->al.changes, pending);
	KUNIT_ASSERT_EQ(m->test, m->al.unwritten, m->unwritten);
}

/* Follow the choice of slots, which must not hit an extent that is needed. */
static void observe(struct model *m)
{
	u32 i, e;

	for (i = 0; i < m->row->slots; i++) {
		e = m->key[i];
		if (e == DRBD_AL_FREE || e == upper_32_bits(atomic64_read(&m->al.slot[i].state)))
			continue;
		KUNIT_ASSERT_EQ(m->test, m->extent[e].heat, HOT);
		KUNIT_ASSERT_EQ(m->test, m->extent[e].refs, 0);
		m->extent[e].heat = COLD;
	}
	for (i = 0; i < m->row->slots; i++) {
		e = upper_32_bits(atomic64_read(&m->al.slot[i].state));
		if (e == m->key[i])
			continue;
		KUNIT_ASSERT_LT(m->test, e, m->row->extents);
		KUNIT_ASSERT_EQ(m->test, m->extent[e].heat, COLD);
		m->extent[e].heat = PENDING;
		m->key[i] = e;
	}
}

static bool is_active(struct model *m, const struct drbd_al_range *range)
{
	u32 e;

	for (e = range->first; e <= range->last; e++) {
		if (m->extent[e].heat != HOT)
			return false;
	}
	return !m->unwritten || m->disabled;
}

static void set_running(struct model *m, struct request_model *r)
{
	u32 e;

	r->phase = RUNNING;
	for (e = r->range.first; e <= r->range.last; e++)
		m->extent[e].running++;
}

static void run_if_active(struct model *m, struct request_model *r)
{
	bool active = is_active(m, &r->range);

	KUNIT_ASSERT_EQ(m->test, drbd_al_active(&m->al, &r->range), active);
	if (active)
		set_running(m, r);
}

/* Get the remaining extents; that may only fail if no slot is idle. */
static void advance(struct model *m, struct request_model *r)
{
	u32 e = r->range.next;
	u32 busy = 0;

	r->phase = drbd_al_get(&m->al, &r->range) ? HELD : WAITING;
	observe(m);
	while (e < r->range.next)
		m->extent[e++].refs++;
	if (r->phase == HELD) {
		drbd_al_prefetch(&m->al, r->range.last, m->row->extents);
		observe(m);
		run_if_active(m, r);
		return;
	}
	for (e = 0; e < m->row->extents; e++)
		busy += m->extent[e].refs || m->extent[e].heat == PENDING;
	KUNIT_ASSERT_EQ(m->test, busy, m->row->slots);
}

static void step_get(struct model *m)
{
	struct request_model *r = &m->request[roll(m, REQUESTS)];
	u32 first, n, i, waiting = 0;

	for (i = 0; i < REQUESTS; i++)
		waiting += m->request[i].phase == WAITING;
	if (r->phase == WAITING) {
		advance(m, r);
		return;
	}
	/* Requests that wait for more slots must not hold all of them. */
	if (r->phase != IDLE || waiting == 2)
		return;
	n = roll(m, 2) ? 1 : 1 + roll(m, m->row->longest);
	/* prefers a quarter of the device */
	first = roll(m, (m->row->extents - n) / (roll(m, 2) ? 1 : 4) + 1);
	KUNIT_ASSERT_EQ(m->test, drbd_al_range_init(&r->range, (u64)first << 13, n << 22), 0);
	if (n > 1 || !is_active(m, &r->range)) {
		KUNIT_ASSERT_FALSE(m->test, drbd_al_try_get(&m->al, &r->range));
		advance(m, r);
		return;
	}
	KUNIT_ASSERT_TRUE(m->test, drbd_al_try_get(&m->al, &r->range));
	m->extent[first].refs++;
	set_running(m, r);
}

/* A request ends, or is cancelled while it waits. */
static void step_put(struct model *m)
{
	struct request_model *r = &m->request[roll(m, REQUESTS)];
	u32 e, released = 0;

	if (r->phase == IDLE || (r->phase != RUNNING && roll(m, 8)))
		return;
	for (e = r->range.first; e < r->range.next; e++) {
		struct extent_model *x = &m->extent[e];

		if (r->phase == RUNNING) {
			x->running--;
			x->unstable |= !roll(m, 2);
		}
		released += !--x->refs;
	}
	KUNIT_ASSERT_EQ(m->test, drbd_al_put(&m->al, &r->range), released > 0);
	r->phase = IDLE;
}

/* Write the evicted extents' bitmap pages, then the block, possibly torn. */
static bool write_transaction(struct model *m)
{
	u8 *at = m->area + (size_t)DRBD_MD_BLOCK_SIZE *
		 drbd_al_ring_block(&m->ring, m->plan.head.number);
	u32 i, torn = 8 * roll(m, DRBD_MD_BLOCK_SIZE / 8 + 1);
	bool fails = !roll(m, 10);

	for (i = 0; i < m->plan.head.updates; i++) {
		const struct drbd_al_change *change = &m->plan.change[i];

		KUNIT_EXPECT_EQ(m->test, m->extent[change->extent].heat, PENDING);
		if (change->evicted == DRBD_AL_FREE)
			continue;
		KUNIT_EXPECT_NE(m->test, m->extent[change->evicted].heat, HOT);
		KUNIT_EXPECT_TRUE(m->test, m->plan.evicts);
		m->extent[change->evicted].unstable = false;
	}
	encode(m, m->block);
	/* neither the old nor the new content */
	memcpy(at, m->block, torn);
	at[4] ^= 0x55;
	m->transactions[1]++;
	check_disk(m);
	if (fails)
		return false;
	memcpy(at, m->block, DRBD_MD_BLOCK_SIZE);
	m->transactions[0]++;
	check_disk(m);
	return true;
}

static void count(struct model *m, bool written)
{
	if (!written)
		m->unwritten = max(m->unwritten, model_windows(m));
	else if (m->unwritten)
		m->unwritten--;
}

static void end(struct model *m, bool written)
{
	u32 e;

	drbd_al_tr_end(&m->al, &m->plan, written);
	count(m, written);
	for (e = 0; e < m->plan.head.updates; e++) {
		struct extent_model *x = &m->extent[m->plan.change[e].extent];

		KUNIT_EXPECT_EQ(m->test, x->heat, PENDING);
		x->heat = HOT;
	}
	if (!m->disabled && !m->unwritten)
		m->exempt = false;
}

static void step_commit(struct model *m)
{
	bool written = true;
	u32 i;

	while (written && drbd_al_tr_begin(&m->al, &m->plan)) {
		/* other requests race with the commit */
		for (i = roll(m, 4); i; i--)
			step_get(m);
		written = !m->disabled && write_transaction(m);
		end(m, written);
		for (i = 0; i < REQUESTS; i++)
			if (m->request[i].phase == HELD)
				run_if_active(m, &m->request[i]);
	}
}

static void step_disable(struct model *m)
{
	u32 e;

	m->disabled = !m->disabled;
	if (m->disabled) {
		drbd_al_disable(&m->al);
		m->exempt = true;
		return;
	}
	for (e = 0; e < m->row->extents; e++)
		m->extent[e].unstable = false;
	drbd_al_enable(&m->al);
	if (!m->unwritten)
		m->exempt = false;
}

/* Rewrite in place; the ring must stay valid while requests continue. */
static void step_rewrite(struct model *m)
{
	bool written = true;
	u32 i;

	KUNIT_ASSERT_EQ(m->test, drbd_al_rewrite(&m->al, m->ring.blocks), 0);
	m->unwritten = m->ring.blocks;
	while (written && drbd_al_rewrite_begin(&m->al, &m->plan)) {
		KUNIT_ASSERT_EQ(m->test, m->plan.head.updates, 0);
		for (i = roll(m, 4); i; i--)
			step_get(m);
		written = write_transaction(m);
		end(m, written);
	}
}

/* A crash at this point would find the newest transaction in the ring. */
static void step_crash(struct model *m)
{
	u32 number, newest;
	int n;

	if (m->exempt)
		return;
	check_disk(m);
	n = replay(m, &newest);
	number = n ? drbd_al_next_number(m->ring.blocks, newest) : 0;
	KUNIT_ASSERT_EQ(m->test, number, m->al.number);
	m->transactions[2]++;
}

static void actlog_model_test(struct kunit *test)
{
	const struct config_row *row = test->param_value;
	struct model *m = new_model(test, 20261124 + row->slots);
	u32 step;

	for (step = 0; step < row->steps; step++) {
		u32 what = roll(m, 1000);

		if (what < 500)
			step_get(m);
		else if (what < 790)
			step_put(m);
		else if (what < 980)
			step_commit(m);
		else if (what < 985)
			step_disable(m);
		else if (what < 990)
			step_rewrite(m);
		else
			step_crash(m);
		check_set(m);
	}
	/* all cases were covered, with at least two rounds of the ring */
	KUNIT_EXPECT_GT(test, m->transactions[0], 2 * m->ring.blocks);
	KUNIT_EXPECT_GT(test, m->transactions[1], m->transactions[0]);
	KUNIT_EXPECT_GT(test, m->transactions[2], 1);
	KUNIT_EXPECT_TRUE(test, !row->number || m->al.number < row->number);
}

static struct kunit_case actlog_model_cases[] = {
	KUNIT_CASE_PARAM(actlog_model_test, config_gen_params),
	{}
};

static struct kunit_suite actlog_model_suite = {
	.name = "drbd-actlog-model",
	.test_cases = actlog_model_cases,
};

kunit_test_suite(actlog_model_suite);
