// SPDX-License-Identifier: GPL-2.0-only
/*
 * Data side of a simulated node: turns and the end of resyncs
 */

#include "state/change_rules.h"
#include "resync/exchange_rules.h"
#include "cluster/handshake_rules.h"
#include "sim_data.h"

#define TURN_MS	20

static void poke(struct sim_node *n)
{
	if (n->timer[SIM_T_DATA] == SIM_NEVER)
		sim_timer_set(n, SIM_T_DATA, 1 + sim_rand(n->sim, TURN_MS));
}

static u64 next_bit(void *bitmap, u64 bit)
{
	struct sim_sync *s = bitmap;
	struct sim_data *d = s->n->data;

	return drbd_bm_find_set(&d->bm, sim_slot_of(s->n, s->peer),
				(struct drbd_bm_range) { bit, d->bm.layout.bits });
}

static bool all_mirror(struct sim_node *n)
{
	unsigned int c;

	for (c = 0; c < n->s.nconn; c++)
		if (!drbd_state_pd(&n->s, 0, c)->new.peer_replication)
			return false;
	return true;
}

static void mirror_all(struct sim_node *n)
{
	unsigned int c;

	sim_change_begin(n);
	for (c = 0; c < n->s.nconn; c++)
		drbd_state_pd(&n->s, 0, c)->new.peer_replication = true;
	sim_change_end(n, DRBD_CHG_LOCAL_ONLY);
}

/**
 * sim_begin_finish() - a resync or verify is over
 * @n: the node
 * @peer: the peer
 */
void sim_begin_finish(struct sim_node *n, int peer)
{
	struct sim_sync *s = sim_sync_of(n, peer);

	if (s->finishing || n->data->peer[peer].down)
		return;
	s->finishing = true;
	s->pinged = false;
	n->data->again = true;
}

static void ping(struct sim_node *n, int peer)
{
	struct sim_sync *s = sim_sync_of(n, peer);
	struct sim_msg *msg = sim_msg(n, DRBD_P_PING, DRBD_NO_VOLUME);

	s->pinged = true;
	s->ponged = false;
	sim_send(n, peer, SIM_CONTROL, msg);
}

static void finish(struct sim_node *n, int peer);

/* The answer has to be recent when UUIDs change, so it is asked for when they may. */
static void run_finish(struct sim_node *n, int peer)
{
	struct sim_sync *s = sim_sync_of(n, peer);

	if (n->data->peer[peer].down)
		return;
	if (!s->pinged) {
		if (!sim_uuid_held(n, 0))
			ping(n, peer);
	} else if (s->ponged) {
		s->pinged = false;
		if (!sim_uuid_held(n, 0))
			finish(n, peer);
		n->data->again = true;
	}
}

/* Returns whether requests may be made. */
static bool pass_goes_on(struct sim_node *n, int peer)
{
	struct sim_data *d = n->data;
	struct sim_sync *s = sim_sync_of(n, peer);

	s->pass.bits_ahead = next_bit(s, s->scan.cursor) != DRBD_BM_NONE;
	s->pass.flushing = drbd_flush_pending(&d->flush);
	s->pass.outstanding = sim_rs_outstanding(n, peer);
	s->pass.all_mirror = all_mirror(n);
	s->pass.failed = s->failed;
	s->pass.weight = drbd_bm_weight(&d->bm, sim_slot_of(n, peer));
	switch (drbd_resync_pass_end(&s->pass)) {
	case DRBD_PASS_CONTINUE:
		return true;
	case DRBD_PASS_AGAIN:
		s->scan.cursor = 0;
		return true;
	case DRBD_PASS_MIRROR:
		mirror_all(n);
		return false;
	case DRBD_PASS_FINISHED:
		sim_begin_finish(n, peer);
		return false;
	}
	return false;
}

static void turn(struct sim_node *n, int peer)
{
	struct sim_data *d = n->data;
	struct sim_sync *s = sim_sync_of(n, peer);
	struct drbd_resync_ready ready = {
		.has_disk = d->attached,
		.source_ahead = s->stop,
		.unsuccessful = s->unsuccessful,
		.outstanding = sim_rs_outstanding(n, peer),
	};
	struct drbd_resync_range piece;
	struct drbd_resync_tick t;

	if (s->finishing || !d->attached || sim_slot_of(n, peer) < 0)
		return;
	s->scan.next_bit = next_bit;
	s->scan.bitmap = s;
	s->scan.capacity = SIM_CAPACITY;
	s->scan.own_shift = SIM_BLOCK_SHIFT;
	s->scan.peer_shift = SIM_BLOCK_SHIFT;
	s->scan.max_size = DRBD_RESYNC_MAX_SIZE;
	if (!pass_goes_on(n, peer) || drbd_resync_ready(&ready) != DRBD_RESYNC_GO)
		return;
	s->unsuccessful = false;
	drbd_resync_tick_start(&t, 1 + sim_rand(n->sim, 4), &s->scan);
	while (drbd_resync_next_range(&s->scan, &t, false, &piece) == DRBD_RESYNC_REQUEST) {
		if (sim_repl(n, peer) != DRBD_R_SYNC_TARGET || d->peer[peer].down)
			break;
		sim_rs_request(n, peer, piece.bit);
	}
}

static void end_paused(struct sim_node *n)
{
	int peer;

	for (peer = -1; sim_next_peer(n, &peer);)
		if (drbd_resync_not_needed(sim_pd(n, 0, peer)->new.repl,
					   sim_sync_of(n, peer)->crashed_source,
					   sim_pd(n, 0, peer)->new.disk))
			sim_pd(n, 0, peer)->new.repl = DRBD_R_ESTABLISHED;
}

static void judge_peers(struct sim_node *n)
{
	struct drbd_uuid_env env;
	int peer;

	sim_uuid_env(n, 0, &env);
	for (peer = -1; sim_next_peer(n, &peer);) {
		struct drbd_state_pd *pd = sim_pd(n, 0, peer);

		if (n->vol[0].outdated_peers & drbd_node_mask(peer) &&
		    pd->new.disk > DRBD_D_OUTDATED)
			pd->new.disk = DRBD_D_OUTDATED;
		else if (drbd_uuid_peer_is_current(&n->vol[0].ids, n->dev[0].new.disk,
						 &env.peer[peer], n->peer[peer].state.disk))
			pd->new.disk = DRBD_D_UP_TO_DATE;
	}
	n->vol[0].outdated_peers = 0;
}

/* The handshake tells that it is a split brain. */
static void leave_split_peers(struct sim_node *n)
{
	int peer;

	for (peer = -1; sim_next_peer(n, &peer);)
		if (n->vol[0].split_peers & drbd_node_mask(peer))
			sim_conn_lose(n, peer, DRBD_C_NETWORK_FAILURE);
	n->vol[0].split_peers = 0;
}

static bool source_lags(struct sim_node *n, int peer)
{
	struct drbd_uuid_env env;

	sim_uuid_env(n, 0, &env);
	return drbd_uuid_peer_lags(&env, peer);
}

static noinline_for_stack void mark_obsolete(struct sim_node *n)
{
	struct drbd_uuid_env env;

	sim_uuid_env(n, 0, &env);
	sim_data_obsolete(n, drbd_uuid_obsolete(&n->vol[0].ids, &env));
}

static void inherit(struct sim_node *n, int peer)
{
	const struct drbd_pd_vals *pd = &sim_pd(n, 0, peer)->new;

	if (pd->repl == DRBD_R_WF_BITMAP_T &&
	    drbd_uuid_inherits_writes(&n->vol[0].ids, &n->peer[peer].uuids,
			       sim_conn(n, peer)->new.peer_role, pd->disk,
			       n->data->bm.verified & drbd_bm_slot_mask(sim_slot_of(n, peer))))
		n->data->synced |= ~drbd_node_mask(peer);
}

/* The peer has answered the ping. */
static void finish(struct sim_node *n, int peer)
{
	struct sim_data *d = n->data;
	struct sim_sync *s = sim_sync_of(n, peer);
	struct drbd_state_pd *pd = sim_pd(n, 0, peer);
	struct drbd_resync_finish_input over = {
		.target = drbd_repl_is_target(pd->old.repl),
		.repl = pd->old.repl,
		.disk = n->dev[0].old.disk,
		.peer_disk = pd->old.disk,
		.failed = s->failed,
		.stable = drbd_resync_ends_stable(s->unstable, d->stable),
		.source_crashed = s->crashed_source,
		.source_lags = source_lags(n, peer),
		.has_uuids = n->peer[peer].uuids_valid,
		.protocol = SIM_PROTOCOL,
		.flushing = drbd_flush_pending(&d->flush),
		.primary = n->s.old.role == DRBD_ROLE_PRIMARY,
	};
	struct drbd_resync_result result;
	enum drbd_rv rv;

	s->finishing = false;
	if (!over.target && over.repl != DRBD_R_VERIFY_S)
		over.peer_disk = n->peer[peer].state.disk;
	drbd_resync_finish(&over, &result);
	if (result.flags & DRBD_FINISH_IGNORE)
		return;
	n->peer[peer].questions.n = 0;
	if (!drbd_repl_is_verify(over.repl))
		n->peer[peer].settled = false;
	sim_trace(n->sim, "node %d: resync with %d ends as %s%s", n->id, peer,
		  over.target ? "target" : "source", over.stable ? "" : ", unstable");
	if (result.flags & DRBD_FINISH_TAKE_UUIDS) {
		sim_uuid_resync_finished(n, 0, peer);
		d->synced &= ~drbd_node_mask(peer);
		if (result.disk == DRBD_D_UP_TO_DATE && !over.source_crashed)
			mark_obsolete(n);
	}
	if (result.flags & DRBD_FINISH_INHERIT)
		d->crash_owed = ~drbd_node_mask(peer);
	if (result.flags & DRBD_FINISH_CLEAR_SLOT)
		sim_uuid_clear_slot(n, 0, peer);
	sim_change_begin(n);
	pd->new.resync_active = false;
	pd->new.repl = result.repl;
	pd->new.disk = result.peer_disk;
	n->dev[0].new.disk = result.disk;
	if (result.flags & DRBD_FINISH_CRASHED)
		n->dev[0].new.crashed_primary = true;
	if (result.flags & DRBD_FINISH_END_PAUSED)
		end_paused(n);
	if (result.flags & DRBD_FINISH_TAKE_UUIDS)
		judge_peers(n);
	if (over.target)
		sim_survivor_synced(n, peer);
	rv = sim_change_end(n, DRBD_CHG_LOCAL_ONLY | (over.target ? 0 : DRBD_CHG_HARD));
	if (rv < DRBD_SS_SUCCESS)
		sim_fail(n->sim, "node %d: end of the resync with %d refused: %d", n->id, peer, rv);
	if (over.target && !over.failed && over.stable)
		d->stable = true;
	if (over.target)
		sim_in_sync_end(n, peer);
	if (result.flags & DRBD_FINISH_TAKE_UUIDS)
		leave_split_peers(n);
}

/* An ex-target has drained. */
static void drained(struct sim_node *n, int peer)
{
	struct drbd_state_pd *pd = sim_pd(n, 0, peer);

	if (!pd->new.resync_active || pd->new.repl == DRBD_R_SYNC_TARGET ||
	    sim_rs_outstanding(n, peer))
		return;
	sim_change_begin(n);
	pd->new.resync_active = false;
	sim_change_end(n, DRBD_CHG_LOCAL_ONLY);
}

/**
 * sim_resync_run() - do what can be done for resyncs
 * @n: the node
 */
void sim_resync_run(struct sim_node *n)
{
	struct sim_data *d = n->data;
	u64 waiting = 0;
	int peer;

	for (peer = -1; sim_next_peer(n, &peer);) {
		struct sim_sync *s = sim_sync_of(n, peer);

		if (s->send_bitmap) {
			s->send_bitmap = false;
			if (sim_repl(n, peer) == DRBD_R_WF_BITMAP_S && d->attached) {
				sim_mark_in_flight(n, peer);
				sim_send_bitmap(n, peer);
			}
			d->again = true;
		}
		if (s->full_sync && !d->in_flight[0]) {
			sim_full_sync(n, peer);
			d->again = true;
		}
		if (s->start_side && sim_start_resync(n, peer))
			d->again = true;
		if (s->finishing)
			run_finish(n, peer);
		drained(n, peer);
		if (sim_repl(n, peer) == DRBD_R_SYNC_TARGET ||
		    sim_repl(n, peer) == DRBD_R_VERIFY_S || s->start_side ||
		    (s->finishing && !s->pinged))
			poke(n);
		if (sim_repl(n, peer) == DRBD_R_WF_BITMAP_S)
			waiting |= drbd_node_mask(peer);
	}
	if (d->unanswered & ~waiting)
		sim_flush_answer(n);
	d->unanswered = waiting;
}

/**
 * sim_resync_timer() - time for a turn
 * @n: the node
 */
void sim_resync_timer(struct sim_node *n)
{
	int peer;

	for (peer = -1; sim_next_peer(n, &peer);) {
		if (sim_repl(n, peer) == DRBD_R_SYNC_TARGET && !n->data->peer[peer].down)
			turn(n, peer);
		if (sim_repl(n, peer) == DRBD_R_VERIFY_S)
			sim_ov_turn(n, peer);
	}
}

/**
 * sim_resync_stage() - do what belongs to a state change
 * @n: the node
 * @e: what to do
 */
void sim_resync_stage(struct sim_node *n, const struct drbd_effect *e)
{
	struct sim_data *d = n->data;
	struct sim_sync *s = e->node_id == DRBD_NO_NODE ? NULL : sim_sync_of(n, e->node_id);
	struct drbd_uuid_env env;

	switch (e->kind) {
	case DRBD_DO_CLEAR_SYNC_MARKS:
		inherit(n, e->node_id);
		s->remember = false;
		s->rx_open = false;
		s->start_side = 0;
		break;
	case DRBD_DO_RESYNC_INIT:
		s->scan.cursor = 0;
		s->pass.last_weight = sim_data_oos(n, 0, e->node_id);
		s->failed = 0;
		s->stop = false;
		s->unsuccessful = false;
		s->unstable = false;
		s->finishing = false;
		s->walk.open = false;
		sim_rs_forget(n, e->node_id);
		break;
	case DRBD_DO_RESYNC_RESUMED:
		s->scan.cursor = 0;
		s->stop = false;
		break;
	case DRBD_DO_RESYNC_UNSTABLE:
		s->unstable = true;
		break;
	case DRBD_DO_VERIFY_ENDED:
		sim_ov_end(n, e->node_id);
		break;
	case DRBD_DO_FLUSH_ROUND:
		d->flush = (struct drbd_flush) { .sequence = d->flush.sequence + 1 };
		break;
	case DRBD_DO_EXPECT_FLUSH:
		sim_uuid_env(n, e->volume, &env);
		d->flush.pending[e->node_id] = e->arg & ~drbd_uuid_unreached_peers(&env, e->node_id);
		break;
	case DRBD_DO_CANCEL_FLUSH_WAIT:
		drbd_flush_lost(&d->flush, e->node_id, e->volume == DRBD_NO_VOLUME);
		break;
	default:
		break;
	}
}

static void send_flush_requests(struct sim_node *n)
{
	struct sim_data *d = n->data;
	int peer;

	for (peer = -1; sim_next_peer(n, &peer);) {
		struct sim_msg *msg;

		if (!sim_connected(n, peer) || d->peer[peer].down || !d->flush.pending[peer])
			continue;
		msg = sim_msg(n, DRBD_P_FLUSH_REQUESTS, DRBD_NO_VOLUME);
		msg->body.flush.flush_sequence = d->flush.sequence;
		sim_send(n, peer, SIM_DATA, msg);
	}
}

/**
 * sim_resync_effect() - do what the worker has to do after a state change
 * @n: the node
 * @e: what
 */
void sim_resync_effect(struct sim_node *n, const struct drbd_effect *e)
{
	struct sim_data *d = n->data;
	struct sim_sync *s = e->node_id == DRBD_NO_NODE ? NULL : sim_sync_of(n, e->node_id);
	struct sim_msg *msg;

	switch (e->kind) {
	case DRBD_DO_VERIFY_START:
		if (sim_repl(n, e->node_id) == DRBD_R_VERIFY_S)
			sim_ov_start(n, e->node_id, true);
		break;
	case DRBD_DO_SEND_BITMAP:
		s->send_bitmap = true;
		break;
	case DRBD_DO_FULL_SYNC_TARGET:
		s->full_sync = 1;
		break;
	case DRBD_DO_FULL_SYNC_SOURCE:
		s->full_sync = 2;
		break;
	case DRBD_DO_RESYNC_DRAIN:
		sim_rs_cancel_waiting(n, e->node_id);
		break;
	case DRBD_DO_SEND_ENABLE_REPLICATION:
		if (!sim_connected(n, e->node_id) || d->peer[e->node_id].down)
			break;
		msg = sim_msg(n, DRBD_P_ENABLE_REPLICATION, 0);
		msg->body.enable = 1;
		sim_send(n, e->node_id, SIM_DATA, msg);
		break;
	case DRBD_DO_FLUSH_REQUESTS:
		send_flush_requests(n);
		break;
	default:
		break;
	}
	d->again = true;
}

/**
 * sim_flush_acks() - answer what Primaries have forwarded
 * @n: the node
 * @target: for whom
 */
void sim_flush_acks(struct sim_node *n, int target)
{
	u64 *due = n->data->peer[target].flush_ack;
	struct sim_msg *out;
	int from;

	for (from = 0; from < SIM_NODES; from++) {
		if (!due[from])
			continue;
		out = sim_msg(n, DRBD_P_FLUSH_REQUESTS_ACK, DRBD_NO_VOLUME);
		out->body.flush.flush_sequence = due[from];
		out->body.flush.node_id = from;
		due[from] = 0;
		sim_send(n, target, SIM_DATA, out);
	}
}

static void forward_flush(struct sim_node *n, int from, const struct sim_msg *msg)
{
	u64 connected = sim_data_connected(n), shaking = 0;
	int to = msg->body.flush.node_id, peer;

	for (peer = -1; sim_next_peer(n, &peer);)
		if (sim_pd(n, 0, peer)->handshake_running && !n->peer[peer].teardown)
			shaking |= drbd_node_mask(peer);
	if (!drbd_flush_should_forward(to, n->id, connected | shaking))
		return;
	n->data->peer[to].flush_ack[from] = msg->body.flush.flush_sequence;
	if (connected & drbd_node_mask(to))
		sim_flush_acks(n, to);
}

static void enable_replication(struct sim_node *n, int from, bool enable)
{
	sim_change_begin(n);
	drbd_state_want_replication(sim_pd(n, 0, from), enable);
	sim_change_end(n, DRBD_CHG_LOCAL_ONLY);
}

/**
 * sim_resync_deliver() - a packet of a resync
 * @n: the node
 * @from: the sender
 * @msg: the packet
 * @taken: result: it is one
 *
 * Return: false if it has to be presented again.
 */
bool sim_resync_deliver(struct sim_node *n, int from, struct sim_msg *msg, bool *taken)
{
	struct sim_data *d = n->data;

	*taken = true;
	switch (msg->cmd) {
	case DRBD_P_COMPRESSED_BITMAP:
		return sim_got_bitmap(n, from, msg);
	case DRBD_P_RS_DAGTAG_REQ:
		return sim_rs_got_request(n, from, msg);
	case DRBD_P_RS_DATA_REPLY:
		sim_rs_got_answer(n, from, msg, DRBD_RS_GOT_DATA, true);
		return true;
	case DRBD_P_NEG_RS_DREPLY:
		sim_rs_got_answer(n, from, msg, DRBD_RS_GOT_NEG, false);
		return true;
	case DRBD_P_RS_CANCEL:
		if (sim_ov_cancelled(n, from, msg))
			return true;
		sim_rs_got_answer(n, from, msg, DRBD_RS_GOT_CANCEL, false);
		return true;
	case DRBD_P_RS_CANCEL_AHEAD:
		sim_rs_got_answer(n, from, msg, DRBD_RS_GOT_AHEAD, false);
		return true;
	case DRBD_P_RS_WRITE_ACK:
		sim_rs_got_ack(n, from, msg, DRBD_RS_GOT_ACK);
		return true;
	case DRBD_P_RS_NEG_ACK:
		sim_rs_got_ack(n, from, msg, DRBD_RS_GOT_NEG);
		return true;
	case DRBD_P_PEERS_IN_SYNC:
		sim_got_peers_in_sync(n, from, msg);
		return true;
	case DRBD_P_PING_ACK:
		d->peer[from].sync.ponged = true;
		sim_peer_answered(n, from);
		return true;
	case DRBD_P_FLUSH_FORWARD:
		forward_flush(n, from, msg);
		return true;
	case DRBD_P_FLUSH_REQUESTS_ACK:
		drbd_flush_ack(&d->flush, msg->body.flush.flush_sequence, msg->body.flush.node_id,
			       from);
		return true;
	case DRBD_P_ENABLE_REPLICATION:
		enable_replication(n, from, msg->body.enable);
		return true;
	case DRBD_P_ENABLE_REPLICATION_NEXT:
		sim_pd(n, 0, from)->replicate_next = msg->body.enable;
		return true;
	default:
		*taken = false;
		return true;
	}
}

/**
 * sim_data_source_over() - the target has reported the end
 * @n: the node
 * @v: the volume
 * @peer: the target
 */
void sim_data_source_over(struct sim_node *n, int v, int peer)
{
	sim_begin_finish(n, peer);
	sim_data_run(n);
}

/**
 * sim_data_finishing() - the end of a resync is being worked on
 * @n: the node
 * @peer: the other one
 *
 * Return: whether it is; the receiver waits for that, and takes nothing meanwhile.
 */
bool sim_data_finishing(struct sim_node *n, int peer)
{
	return sim_sync_of(n, peer)->finishing;
}

/**
 * sim_data_source_remember() - it has reported the end before this node began
 * @n: the node
 * @v: the volume
 * @peer: the target
 */
void sim_data_source_remember(struct sim_node *n, int v, int peer)
{
	sim_sync_of(n, peer)->remember = true;
}

/**
 * sim_data_state_seen() - P_STATE was handled
 * @n: the node
 * @v: the volume
 * @peer: the sender
 * @state: its state
 */
void sim_data_state_seen(struct sim_node *n, int v, int peer, const struct drbd_wire_state *state)
{
	n->data->busy++;
	sim_ov_state(n, peer, state->conn);
	n->data->busy--;
	sim_data_run(n);
}

/**
 * sim_data_resync_unstable() - resyncs as target that are not stable
 * @n: the node
 * @v: the volume
 *
 * Return: mask of the sources.
 */
u64 sim_data_resync_unstable(struct sim_node *n, int v)
{
	u64 mask = 0;
	int peer;

	for (peer = -1; sim_next_peer(n, &peer);)
		if (drbd_repl_is_target(sim_repl(n, peer)) && n->data->peer[peer].sync.unstable)
			mask |= drbd_node_mask(peer);
	return mask;
}

/**
 * sim_data_mark_unstable() - a source turned out not to be stable
 * @n: the node
 * @v: the volume
 * @peer: the source
 */
void sim_data_mark_unstable(struct sim_node *n, int v, int peer)
{
	n->data->peer[peer].sync.unstable = true;
}
