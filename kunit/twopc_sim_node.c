// SPDX-License-Identifier: GPL-2.0-only
/*
 * Simulated cluster for two-phase commit tests: nodes
 */

#include "twopc_sim.h"

static void sim_wake(struct sim *sim, struct sim_node *node)
{
	int i;

	for (i = 0; i < sim->n; i++)
		if (node->hold_until[i])
			node->hold_until[i] = sim->now;
	if (node->waiting)
		node->start_at = drbd_sim_soon(sim, 5);
}

static void sim_ask_again(struct sim *sim, struct sim_node *node,
			  const struct drbd_twopc_action *action)
{
	node->waiting = action->act == DRBD_TWOPC_WAIT;
	if (node->waiting) {
		node->start_at = sim->now + action->ms;
		return;
	}
	KUNIT_ASSERT_EQ(sim->test, action->ms,
			hweight64(node->env.connected | node->env.connecting) * 100 *
			node->env.retry_timeout << min(node->req.attempt, 5U));
	/* without random numbers, lower ids wait for a shorter time */
	node->start_at = sim->now +
		(sim->random ? prandom_u32_state(&sim->rnd) % max(action->ms, 1U) :
			       100 + 100 * node->tp.me);
}

static void sim_act(struct sim *sim, int i, const struct drbd_twopc_action *action)
{
	struct sim_packet initial = { .initial = true, .tid = sim->node[i].tp.msg.tid };
	struct sim_node *node = &sim->node[i];

	switch (action->act) {
	case DRBD_TWOPC_SEND:
		drbd_sim_send(sim, i, action);
		break;
	case DRBD_TWOPC_CHECK:
		node->check_at = drbd_sim_soon(sim, 20);
		node->check_tid = action->msg.tid;
		node->check_msg = action->msg;
		break;
	case DRBD_TWOPC_HS_SEND:
		drbd_sim_queue(sim, i, action->node, &initial);
		break;
	case DRBD_TWOPC_SIZE:
		node->sized_at = drbd_sim_soon(sim, 20);
		break;
	case DRBD_TWOPC_APPLY:
		node->apply_at = drbd_sim_soon(sim, 20);
		node->apply_msg = action->msg;
		node->apply = sim->acts.apply;
		if (node->apply.initiator) {
			KUNIT_ASSERT_EQ(sim->test, sim->record[action->msg.tid].refused, 0);
			sim->record[action->msg.tid].committed = true;
		}
		break;
	case DRBD_TWOPC_START_TIMER:
		node->timer_at[action->timer] = sim->now + action->ms;
		node->timer_tid[action->timer] = node->tp.msg.tid;
		break;
	case DRBD_TWOPC_STOP_TIMER:
		node->timer_at[action->timer] = SIM_NEVER;
		break;
	case DRBD_TWOPC_DEFER:
		node->hold_until[sim->reply_to] = sim->now + action->ms;
		break;
	case DRBD_TWOPC_WAIT:
	case DRBD_TWOPC_BACK_OFF:
		sim_ask_again(sim, node, action);
		break;
	case DRBD_TWOPC_DONE:
		node->want = false;
		node->waiting = false;
		node->start_at = SIM_NEVER;
		node->result = action->rv;
		break;
	case DRBD_TWOPC_ENDED:
		sim_wake(sim, node);
		break;
	case DRBD_TWOPC_HS_RESET:
	case DRBD_TWOPC_HS_RELEASE:
	case DRBD_TWOPC_IN_DOUBT:
	case DRBD_TWOPC_WRITE_BITMAP:
		break;
	default:
		KUNIT_FAIL_AND_ABORT(sim->test, "node %d: unexpected action %d", i, action->act);
		break;
	}
}

static void sim_acts(struct sim *sim, int i)
{
	unsigned int k;

	for (k = 0; k < sim->acts.n; k++)
		sim_act(sim, i, &sim->acts.action[k]);
}

/* Validate a change against the minimal state of node @i. */
static enum drbd_rv sim_check(struct sim *sim, int i, const struct drbd_twopc_msg *msg)
{
	struct sim_node *node = &sim->node[i];

	if (msg->initiator != i && sim->now < node->refuse_until)
		return node->refuse;
	if (drbd_twopc_role_value(msg) == DRBD_ROLE_PRIMARY &&
	    (msg->initiator == i ? node->env.primary_peers : node->env.primary))
		return DRBD_SS_TWO_PRIMARIES;
	return DRBD_SS_SUCCESS;
}

static void sim_set_role(struct sim *sim, int i, int initiator, bool primary)
{
	struct sim_node *node = &sim->node[i];
	u64 bit = drbd_node_mask(initiator);

	if (i == initiator)
		node->env.primary = primary;
	else if (primary)
		node->env.primary_peers |= bit;
	else
		node->env.primary_peers &= ~bit;
}

static void sim_change(struct sim *sim, int i, int peer)
{
	struct sim_node *node = &sim->node[i];
	const struct drbd_twopc_msg *msg = &node->apply_msg;

	if (drbd_twopc_is_connect(msg) && node->env.connecting & drbd_node_mask(peer)) {
		node->env.connecting &= ~drbd_node_mask(peer);
		node->env.connected |= drbd_node_mask(peer);
		if (sim->node[peer].env.primary)
			node->env.primary_peers |= drbd_node_mask(peer);
	} else if (drbd_twopc_is_disconnect(msg)) {
		node->env.connected &= ~drbd_node_mask(peer);
		node->env.primary_peers &= ~drbd_node_mask(peer);
		sim->dead[i] |= drbd_node_mask(peer);
		/* the peer does not wait for a COMMIT any longer than ping-timeout */
		if (sim->node[peer].env.connected & drbd_node_mask(i))
			sim->node[peer].detect_at[i] = sim->now + 600;
	} else if (drbd_twopc_role_value(msg) != DRBD_ROLE_UNKNOWN) {
		sim_set_role(sim, i, msg->initiator,
			     drbd_twopc_role_value(msg) == DRBD_ROLE_PRIMARY);
	}
}

static void sim_applied(struct sim *sim, int i)
{
	struct sim_node *node = &sim->node[i];
	const struct drbd_twopc_apply *apply = &node->apply;
	const struct drbd_twopc_msg *msg = &node->apply_msg;
	struct sim_record *record = &sim->record[msg->tid];

	node->apply_at = SIM_NEVER;
	KUNIT_ASSERT_FALSE_MSG(sim->test, record->applied & drbd_node_mask(i),
			       "%u applied twice by %d", msg->tid, i);
	KUNIT_ASSERT_TRUE(sim->test, apply->initiator || record->yes & drbd_node_mask(i));
	record->applied |= drbd_node_mask(i);
	node->env.members = apply->members;
	if (msg->resize)
		node->size = apply->size;
	else if (apply->initiator || apply->scope != DRBD_TWOPC_NOT_LOCAL)
		sim_change(sim, i, apply->initiator ? msg->target : msg->initiator);
	if (apply->outdate && node->disk > DRBD_D_OUTDATED)
		node->disk = DRBD_D_OUTDATED;
	if (apply->confirm && !node->hold && node->disk == DRBD_D_CONSISTENT)
		node->disk = DRBD_D_UP_TO_DATE;
	node->outdated |= apply->far_nodes;
	if (apply->peer_outdated)
		node->outdated |= drbd_node_mask(msg->initiator);
	drbd_twopc_applied(&node->tp, &node->env, DRBD_SS_SUCCESS, &sim->acts);
	sim_acts(sim, i);
}

static void sim_start(struct sim *sim, int i)
{
	struct sim_node *node = &sim->node[i];
	const struct drbd_twopc_msg msg = {
		.resize = node->req.resize, .initiator = i, .target = node->req.target,
		.volume = node->req.volume, .mask = node->req.mask, .value = node->req.value,
	};

	node->waiting = false;
	node->start_at = SIM_NEVER;
	KUNIT_ASSERT_LT(sim->test, ++sim->tids, SIM_TIDS);
	sim->record[sim->tids].initiator = i;
	drbd_twopc_start(&node->tp, &node->env, &node->req, sim_check(sim, i, &msg),
			 sim->tids, &sim->acts);
	sim_acts(sim, i);
}

static void sim_deliver(struct sim *sim, struct sim_packet *packet)
{
	static const struct drbd_twopc_handshake complete = { .complete = true };
	int i = packet->to, from = packet->from;
	struct sim_node *node = &sim->node[i];
	u64 near = node->env.connected | node->env.connecting;
	bool waited = !packet->control && node->hold_until[from];
	unsigned int k;

	if (!packet->control)
		node->hold_until[from] = 0;
	if (!(near & drbd_node_mask(from))) {
		packet->used = false;
		return;
	}
	if (packet->initial) {
		if (drbd_twopc_connects(&node->tp, from))
			KUNIT_ASSERT_EQ(sim->test, packet->tid, node->tp.msg.tid);
		drbd_twopc_handshake_progress(&node->tp, &node->env, from,
					      sim->now < node->refuse_until ? &node->hs : &complete,
					      &sim->acts);
	} else {
		if (packet->msg.cmd == DRBD_TWOPC_PREPARE) {
			sim->record[packet->tid].asked_by[i] |= drbd_node_mask(from);
			sim->record[packet->tid].owed[i][from] += !waited;
		}
		sim->reply_to = from;
		drbd_twopc_packet(&node->tp, &node->env, from, &packet->msg, waited, &sim->acts);
	}
	packet->used = false;
	for (k = 0; k < sim->acts.n; k++)
		packet->used |= sim->acts.action[k].act == DRBD_TWOPC_DEFER;
	sim_acts(sim, i);
}

static void sim_lose(struct sim *sim, int i, int peer)
{
	struct sim_node *node = &sim->node[i];
	u64 bit = drbd_node_mask(peer);

	node->detect_at[peer] = SIM_NEVER;
	node->hold_until[peer] = 0;
	if (!((node->env.connected | node->env.connecting) & bit))
		return;
	if (node->env.primary_peers & bit && node->disk == DRBD_D_UP_TO_DATE)
		node->disk = DRBD_D_CONSISTENT;
	node->env.connected &= ~bit;
	node->env.connecting &= ~bit;
	node->env.primary_peers &= ~bit;
	drbd_twopc_lost(&node->tp, &node->env, peer, &sim->acts);
	sim_acts(sim, i);
}

static u64 sim_next_of(const struct sim *sim, const struct sim_node *node)
{
	u64 at = min(node->start_at, min(node->check_at, node->apply_at));
	int i;

	at = min(at, min(node->sized_at, min(node->timer_at[0], node->timer_at[1])));
	for (i = 0; i < sim->n; i++)
		at = min(at, node->detect_at[i]);
	return at;
}

static void sim_run_node(struct sim *sim, int i)
{
	struct sim_node *node = &sim->node[i];
	struct drbd_twopc_local local = {
		.max_size = node->req.max_size, .diskful_primary = node->env.primary,
	};
	int k;

	for (k = 0; k < sim->n; k++)
		if (node->detect_at[k] <= sim->now)
			return sim_lose(sim, i, k);
	if (node->check_at <= sim->now) {
		node->check_at = SIM_NEVER;
		local.rv = sim_check(sim, i, &node->check_msg);
		drbd_twopc_check_done(&node->tp, &node->env, node->check_tid, &local, &sim->acts);
		return sim_acts(sim, i);
	}
	if (node->apply_at <= sim->now)
		return sim_applied(sim, i);
	if (node->sized_at <= sim->now) {
		node->sized_at = SIM_NEVER;
		drbd_twopc_size_done(&node->tp, &node->env, DRBD_SS_SUCCESS,
				     node->tp.reply.max_size, &sim->acts);
		return sim_acts(sim, i);
	}
	for (k = 0; k < 2; k++) {
		if (node->timer_at[k] > sim->now)
			continue;
		node->timer_at[k] = SIM_NEVER;
		drbd_twopc_expired(&node->tp, &node->env, node->timer_tid[k], k, &sim->acts);
		return sim_acts(sim, i);
	}
	sim_start(sim, i);
}

/**
 * drbd_sim_step() - advance the clock to the next event and handle it
 * @sim: the nodes
 * @until: but not after this time
 *
 * Return: false if nothing more happens until then.
 */
bool drbd_sim_step(struct sim *sim, u64 until)
{
	struct sim_packet *packet;
	int i, who = -1;
	u64 at, t;

	packet = drbd_sim_next_packet(sim, &at);
	for (i = 0; i < sim->n; i++) {
		t = sim_next_of(sim, &sim->node[i]);
		if (t < at) {
			at = t;
			who = i;
		}
	}
	if (at == SIM_NEVER || at > until) {
		sim->now = until == SIM_NEVER ? sim->now : until;
		return false;
	}
	sim->now = max(sim->now, at);
	if (who >= 0)
		sim_run_node(sim, who);
	else
		sim_deliver(sim, packet);
	return true;
}

void drbd_sim_want(struct sim *sim, int i, u64 at, const struct drbd_twopc_request *req)
{
	struct sim_node *node = &sim->node[i];

	node->req = *req;
	node->want = true;
	node->start_at = at;
	node->result = DRBD_SS_UNKNOWN_ERROR;
}

void drbd_sim_init(struct sim *sim, struct kunit *test, int n)
{
	int i, k;

	memset(sim, 0, sizeof(*sim));
	sim->test = test;
	sim->n = n;
	sim->seed = -1;
	for (i = 0; i < n; i++) {
		struct sim_node *node = &sim->node[i];

		drbd_twopc_init(&node->tp, i);
		node->env = (struct drbd_twopc_env) {
			.have_disk = true, .data_access = true, .quorate = true,
			.known_volume = true, .twopc_timeout = 300, .retry_timeout = 1,
			.auto_promote_timeout = 20, .ping_timeout = 5,
		};
		node->disk = DRBD_D_UP_TO_DATE;
		node->hs.complete = true;
		node->start_at = SIM_NEVER;
		node->check_at = SIM_NEVER;
		node->apply_at = SIM_NEVER;
		node->sized_at = SIM_NEVER;
		node->timer_at[0] = SIM_NEVER;
		node->timer_at[1] = SIM_NEVER;
		for (k = 0; k < SIM_NODES; k++)
			node->detect_at[k] = SIM_NEVER;
	}
}
