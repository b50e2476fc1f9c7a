// SPDX-License-Identifier: GPL-2.0-only
/*
 * Simulated cluster for two-phase commit tests: clock, links and packets
 */

#include "twopc_sim.h"

u32 drbd_sim_rnd(struct sim *sim, u32 below)
{
	return sim->random ? prandom_u32_state(&sim->rnd) % below : 0;
}

u64 drbd_sim_soon(struct sim *sim, u32 below)
{
	return sim->now + drbd_sim_rnd(sim, below);
}

static const char *sim_mask(char *buf, size_t size, u64 mask)
{
	if (mask >> 63)
		scnprintf(buf, size, "~%llx", ~mask);
	else
		scnprintf(buf, size, "%llx", mask);
	return buf;
}

static void sim_log(struct sim *sim, int from, int to, const struct drbd_twopc_msg *msg)
{
	static const char *const names[] = { "PREP", "COMMIT", "ABORT", "YES", "NO", "RETRY" };
	char a[20], b[20];
	int left, n;
	char *at;

	/* when the log is full, drop its first half */
	if (sim->len > SIM_LOG - 100) {
		sim->len -= SIM_LOG / 2;
		memmove(sim->log, sim->log + SIM_LOG / 2, sim->len);
	}
	at = sim->log + sim->len;
	left = SIM_LOG - sim->len;
	n = scnprintf(at, left, "%d>%d T%d %s", from, to, msg->initiator, names[msg->cmd]);
	if (msg->cmd == DRBD_TWOPC_PREPARE)
		n += scnprintf(at + n, left - n, " %s",
			       sim_mask(a, sizeof(a), msg->nodes_to_reach));
	else if (msg->resize && msg->cmd == DRBD_TWOPC_COMMIT)
		n += scnprintf(at + n, left - n, " P%llx size %llu", msg->primary_nodes,
			       msg->size);
	else if (msg->resize && msg->cmd == DRBD_TWOPC_YES)
		n += scnprintf(at + n, left - n, " R%llx P%llx max %llu", msg->reachable_nodes,
			       msg->primary_nodes, msg->size);
	else if (msg->cmd == DRBD_TWOPC_COMMIT)
		n += scnprintf(at + n, left - n, " P%llx R%llx", msg->primary_nodes,
			       msg->reachable_nodes);
	else if (msg->cmd == DRBD_TWOPC_YES)
		n += scnprintf(at + n, left - n, " R%llx P%s W%s", msg->reachable_nodes,
			       sim_mask(a, sizeof(a), msg->primary_nodes),
			       sim_mask(b, sizeof(b), msg->weak_nodes));
	else if (msg->cmd == DRBD_TWOPC_ABORT && msg->nodes_to_reach == DRBD_TWOPC_ALL_NODES)
		n += scnprintf(at + n, left - n, " all");
	n += scnprintf(at + n, left - n, "\n");
	sim->len += n;
}

void drbd_sim_queue(struct sim *sim, int from, int to, const struct sim_packet *packet)
{
	u64 *last = &sim->last[from][to][packet->control], at;
	int i;

	at = sim->now + (sim->random ? 1 + drbd_sim_rnd(sim, 40) : 10) + sim->slow[from][to];
	*last = max(*last, at);
	if (sim->dead[from] & drbd_node_mask(to))
		return;
	for (i = 0; i < SIM_PACKETS && sim->packet[i].used; i++)
		;
	KUNIT_ASSERT_LT(sim->test, i, SIM_PACKETS);
	sim->packet[i] = *packet;
	sim->packet[i].used = true;
	sim->packet[i].from = from;
	sim->packet[i].to = to;
	sim->packet[i].at = *last;
	sim->packet[i].seq = ++sim->seq;
}

static void sim_note(struct sim *sim, int from, const struct drbd_twopc_msg *msg)
{
	struct sim_record *record = &sim->record[msg->tid];

	switch (msg->cmd) {
	case DRBD_TWOPC_COMMIT:
		if (msg->initiator == from)
			record->committed = true;
		break;
	case DRBD_TWOPC_ABORT:
		if (msg->initiator == from)
			record->aborted = true;
		break;
	case DRBD_TWOPC_YES:
		record->yes |= drbd_node_mask(from);
		record->refused &= ~drbd_node_mask(from);
		break;
	case DRBD_TWOPC_NO:
	case DRBD_TWOPC_RETRY:
		record->refused |= drbd_node_mask(from);
		break;
	default:
		break;
	}
}

void drbd_sim_send(struct sim *sim, int from, const struct drbd_twopc_action *action)
{
	struct sim_packet packet = {
		.control = action->msg.cmd >= DRBD_TWOPC_YES,
		.tid = action->msg.tid,
		.msg = action->msg,
	};
	int to;

	sim_note(sim, from, &action->msg);
	for (to = 0; to < sim->n; to++) {
		if (!(action->nodes & drbd_node_mask(to)))
			continue;
		sim_log(sim, from, to, &action->msg);
		if (packet.control)
			KUNIT_ASSERT_GE(sim->test, --sim->record[packet.tid].owed[from][to], 0);
		drbd_sim_queue(sim, from, to, &packet);
	}
}

/* From now on nothing more is sent; what is under way may or may not arrive. */
void drbd_sim_cut(struct sim *sim, int a, int b, u32 notice_after)
{
	u64 until[2] = { drbd_sim_soon(sim, 20), drbd_sim_soon(sim, 20) };
	int i, t;

	sim->dead[a] |= drbd_node_mask(b);
	sim->dead[b] |= drbd_node_mask(a);
	for (i = 0; i < SIM_PACKETS; i++) {
		struct sim_packet *packet = &sim->packet[i];

		if ((packet->from == a && packet->to == b) ||
		    (packet->from == b && packet->to == a))
			packet->used &= packet->at < until[packet->from == a];
	}
	for (t = 1; t <= sim->tids; t++) {
		sim->record[t].cut[a] |= drbd_node_mask(b);
		sim->record[t].cut[b] |= drbd_node_mask(a);
	}
	notice_after += 20 * sim->random;
	sim->node[a].detect_at[b] = drbd_sim_soon(sim, 50) + notice_after;
	sim->node[b].detect_at[a] = drbd_sim_soon(sim, 50) + notice_after;
}

struct sim_packet *drbd_sim_next_packet(struct sim *sim, u64 *at)
{
	struct sim_packet *next = NULL;
	int i;

	*at = SIM_NEVER;
	for (i = 0; i < SIM_PACKETS; i++) {
		struct sim_packet *packet = &sim->packet[i];
		u64 when = packet->at;

		if (!packet->used)
			continue;
		if (!packet->control)
			when = max(when, sim->node[packet->to].hold_until[packet->from]);
		if (!next || when < *at || (when == *at && packet->seq < next->seq)) {
			next = packet;
			*at = when;
		}
	}
	return next;
}

static void sim_link_end(struct sim *sim, int i, int peer, bool connected)
{
	struct drbd_twopc_env *env = &sim->node[i].env;

	env->configured |= drbd_node_mask(peer);
	if (connected)
		env->connected |= drbd_node_mask(peer);
	else
		env->connecting |= drbd_node_mask(peer);
	sim->dead[i] &= ~drbd_node_mask(peer);
}

void drbd_sim_link(struct sim *sim, int a, int b, bool connected)
{
	sim_link_end(sim, a, b, connected);
	sim_link_end(sim, b, a, connected);
}
