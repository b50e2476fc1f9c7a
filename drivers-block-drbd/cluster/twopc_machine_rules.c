// SPDX-License-Identifier: GPL-2.0-only
/*
 * State machine of the two-phase commit
 *
 * A cluster-wide state change (role, connection, disk) must be valid on every
 * reachable node. The initiator asks them with PREPARE, and then tells them the
 * outcome with COMMIT or ABORT.
 *
 * Nothing here blocks. A slow step, such as applying the change, is an action
 * with a completion call, and the transaction stays active until then.
 *
 * The cluster need not be fully connected, so nodes forward PREPARE to
 * neighbors that have not been reached yet and collect their replies before
 * replying themselves. With redundant paths a node can get PREPARE from several
 * parents, and replies to all of them.
 *
 * A node that loses its last parent cannot learn the outcome. It drops the
 * transaction and sends an ABORT addressed to all nodes. Such an ABORT says
 * nothing about the initiator's decision, so other participants only count it
 * as the loss of its sender, if that is one of their parents. Treated as a real
 * ABORT, it could overtake a COMMIT on another path, and the nodes would
 * disagree. An initiator that gets it before it has decided aborts the attempt.
 * Nodes that are left as each other's parents wait for twopc-timeout.
 */

#include <linux/bitops.h>
#include <linux/bug.h>
#include <linux/minmax.h>
#include <linux/string.h>

#include "twopc_rules.h"

static struct drbd_twopc_action *
twopc_add_action(struct drbd_twopc_actions *acts, enum drbd_twopc_act act)
{
	struct drbd_twopc_action *action;

	if (WARN_ON_ONCE(acts->n == DRBD_TWOPC_MAX_ACTIONS))
		acts->n--;
	action = &acts->action[acts->n++];
	memset(action, 0, sizeof(*action));
	action->act = act;
	return action;
}

static void twopc_add_node(struct drbd_twopc_actions *acts,
			   enum drbd_twopc_act act, int node)
{
	twopc_add_action(acts, act)->node = node;
}

static void twopc_add_send(struct drbd_twopc_actions *acts, u64 nodes,
			   const struct drbd_twopc_msg *msg)
{
	struct drbd_twopc_action *action;

	if (!nodes)
		return;
	action = twopc_add_action(acts, DRBD_TWOPC_SEND);
	action->nodes = nodes;
	action->msg = *msg;
}

static void twopc_add_timer(struct drbd_twopc_actions *acts,
			    enum drbd_twopc_timer timer, unsigned int ms)
{
	struct drbd_twopc_action *action =
		twopc_add_action(acts, DRBD_TWOPC_START_TIMER);

	action->timer = timer;
	action->ms = ms;
}

/* Preserves the ring of finished transactions. */
static void twopc_begin(struct drbd_twopc *tp, enum drbd_twopc_state state,
			const struct drbd_twopc_msg *prepare)
{
	memset_startat(tp, 0, state);
	tp->state = state;
	tp->msg = *prepare;
}

/* Return to idle; the caller has already added any packets and results. */
static void twopc_end(struct drbd_twopc *tp, struct drbd_twopc_actions *acts)
{
	twopc_add_action(acts, DRBD_TWOPC_STOP_TIMER)->timer =
		DRBD_TWOPC_TIMER_MAIN;
	twopc_add_action(acts, DRBD_TWOPC_ENDED);
	tp->state = DRBD_TWOPC_IDLE;
}

/* Build a COMMIT or ABORT for the active transaction. */
static struct drbd_twopc_msg twopc_end_msg(const struct drbd_twopc *tp,
					   enum drbd_twopc_cmd cmd)
{
	struct drbd_twopc_msg end = tp->msg;

	end.cmd = cmd;
	end.flags = end.resize ? 0 : DRBD_TWOPC_HAS_REACHABLE;
	end.dds_flags = 0;
	end.primary_nodes = 0;
	end.reachable_nodes = 0;
	end.weak_nodes = 0;
	end.size = 0;
	return end;
}

static bool twopc_initiates(const struct drbd_twopc *tp)
{
	return tp->state != DRBD_TWOPC_IDLE && tp->msg.initiator == tp->me;
}

void drbd_twopc_init(struct drbd_twopc *tp, int me)
{
	memset(tp, 0, sizeof(*tp));
	tp->me = me;
}

/* The active transaction; its initiator is DRBD_NO_NODE if there is none. */
struct drbd_twopc_id drbd_twopc_active(const struct drbd_twopc *tp)
{
	struct drbd_twopc_id id = { .initiator = DRBD_NO_NODE };

	if (tp->state != DRBD_TWOPC_IDLE) {
		id.initiator = tp->msg.initiator;
		id.tid = tp->msg.tid;
	}
	return id;
}

static bool twopc_is_active(const struct drbd_twopc *tp, int initiator, u32 tid)
{
	return tp->state != DRBD_TWOPC_IDLE && tp->msg.initiator == initiator &&
	       tp->msg.tid == tid;
}

/* Needed to decode COMMIT, ABORT and replies, which do not carry the type. */
bool drbd_twopc_is_resize(const struct drbd_twopc *tp, int initiator, u32 tid)
{
	return twopc_is_active(tp, initiator, tid) && tp->msg.resize;
}

/*
 * Is the active transaction a connect with @peer? Otherwise its handshake
 * packets belong to an aborted attempt.
 */
bool drbd_twopc_connects(const struct drbd_twopc *tp, int peer)
{
	if (tp->state == DRBD_TWOPC_IDLE || !tp->votes.hs_needed)
		return false;
	return peer == (tp->msg.initiator == tp->me ? tp->msg.target :
						      tp->msg.initiator);
}

/*
 * The initiator
 *
 * An attempt fails as a whole if a node is busy. It is then retried with a new
 * tid after a random delay.
 *
 * Until all votes are in, a lost neighbor also fails the attempt, even one that
 * had agreed, as it could not be told the outcome.
 *
 * Handshake packets carry no tid. So a connect that fails before twopc-timeout
 * first waits, in DRBD_TWOPC_DRAINING, for the rest of the target's packets, or
 * the next attempt could take them for its own. But a busy target sends none,
 * and meanwhile no other transaction can run. With no_retry, the first attempts
 * thus wait only briefly, and if the packets have not come, DRBD_TWOPC_DONE
 * tells the caller to delay the next one by ping-timeout.
 */

#define DRAIN_MIN_MS	10U

static void twopc_finish(struct drbd_twopc *tp,
			 const struct drbd_twopc_env *env, enum drbd_rv rv,
			 struct drbd_twopc_actions *acts)
{
	bool again = rv == DRBD_SS_TIMEOUT || rv == DRBD_SS_CONCURRENT_ST_CHG;
	unsigned int connections = hweight64(env->connected | env->connecting);
	struct drbd_twopc_action *action;

	if (again && !tp->no_retry) {
		action = twopc_add_action(acts, DRBD_TWOPC_BACK_OFF);
	} else {
		action = twopc_add_action(acts, DRBD_TWOPC_DONE);
		action->node = tp->votes.no ? __ffs64(tp->votes.no) :
					      DRBD_NO_NODE;
		action->rv = rv;
	}
	if (again)
		action->ms = drbd_twopc_backoff_ms(env->retry_timeout,
						   connections, tp->attempt);
	if (again && tp->no_retry && tp->votes.hs_needed)
		action->ms = tp->votes.hs_complete ? 0 : env->ping_timeout * 100;
	twopc_end(tp, acts);
}

static u64 twopc_live_participants(const struct drbd_twopc *tp)
{
	return tp->votes.asked & ~tp->gone;
}

static void twopc_abort(struct drbd_twopc *tp, const struct drbd_twopc_env *env,
			enum drbd_rv rv, struct drbd_twopc_actions *acts)
{
	struct drbd_twopc_msg end = twopc_end_msg(tp, DRBD_TWOPC_ABORT);

	twopc_add_send(acts, twopc_live_participants(tp), &end);
	if (tp->votes.hs_needed)
		twopc_add_node(acts, DRBD_TWOPC_HS_RELEASE, tp->msg.target);
	twopc_finish(tp, env, rv, acts);
}

static void twopc_send_commit(struct drbd_twopc *tp,
			      struct drbd_twopc_actions *acts)
{
	u64 target = 0;

	if (tp->target_end.cmd == DRBD_TWOPC_COMMIT)
		target = drbd_node_mask(tp->msg.target) &
			 twopc_live_participants(tp);
	twopc_add_send(acts, target, &tp->target_end);
	twopc_add_send(acts, twopc_live_participants(tp) & ~target, &tp->end);
}

static bool twopc_becomes_primary(const struct drbd_twopc *tp,
				  const struct drbd_twopc_env *env)
{
	enum drbd_node_role role = drbd_twopc_role_value(&tp->msg);

	return role == DRBD_ROLE_UNKNOWN ? env->primary :
					   role == DRBD_ROLE_PRIMARY;
}

/* The directly connected nodes after a change of the connection to @peer */
static u64 twopc_neighbors(const struct drbd_twopc *tp,
			   const struct drbd_twopc_env *env, int peer)
{
	if (drbd_twopc_is_connect(&tp->msg))
		return env->connected | drbd_node_mask(peer);
	if (drbd_twopc_is_disconnect(&tp->msg))
		return env->connected & ~drbd_node_mask(peer);
	return env->connected;
}

/*
 * Would a disk that gets the writes of a Primary be resynced from one that does
 * not? Neither of the two may know yet that the Primary has lost the source.
 */
static bool twopc_resync_from_weak(const struct drbd_twopc *tp)
{
	u64 weak = tp->reply.weak_nodes;
	int source = tp->me, target = tp->msg.target;

	switch (drbd_twopc_conn_value(&tp->msg)) {
	case DRBD_R_STARTING_SYNC_T:
	case DRBD_R_WF_BITMAP_T:
		swap(source, target);
		fallthrough;
	case DRBD_R_STARTING_SYNC_S:
	case DRBD_R_WF_BITMAP_S:
		return weak & drbd_node_mask(source) &&
		       !(weak & drbd_node_mask(target));
	default:
		return false;
	}
}

/* Checks that need all replies, so only the initiator can make them */
static enum drbd_rv twopc_final_check(struct drbd_twopc *tp,
				      const struct drbd_twopc_env *env)
{
	bool connect = drbd_twopc_is_connect(&tp->msg);
	u64 me = drbd_node_mask(tp->me);
	const struct drbd_twopc_primaries p = {
		.primary_nodes = tp->reply.primary_nodes,
		.weak_nodes = tp->reply.weak_nodes,
		.me = tp->me,
		.have_disk = env->have_disk,
		.configured = env->configured,
		.two_primaries = env->two_primaries,
		.up_to_date = env->up_to_date,
		.far = tp->reply.primary_nodes & ~tp->reply.incapable & ~me &
		       ~twopc_neighbors(tp, env, tp->msg.target),
	};
	enum drbd_rv rv = DRBD_SS_SUCCESS;

	if (twopc_resync_from_weak(tp))
		return DRBD_SS_NO_UP_TO_DATE_DISK;
	if (drbd_twopc_votes_are_stale(tp, env))
		return DRBD_SS_CONCURRENT_ST_CHG;
	if (connect || drbd_twopc_role_value(&tp->msg) == DRBD_ROLE_PRIMARY)
		rv = drbd_twopc_check_primaries(&p);
	if (rv == DRBD_SS_SUCCESS && connect && env->reader &&
	    p.primary_nodes & ~me & env->configured & ~env->two_primaries)
		rv = DRBD_SS_PRIMARY_READER;
	return rv;
}

/* Nodes that are members after the commit, whether reachable or not */
static u64 twopc_kept_members(const struct drbd_twopc_env *env,
			      const struct drbd_twopc_msg *msg)
{
	if (drbd_twopc_is_connect(msg))
		return drbd_node_mask(msg->initiator) |
		       drbd_node_mask(msg->target);
	return drbd_twopc_is_disconnect(msg) ? env->members : 0;
}

static void twopc_initiator_apply(struct drbd_twopc *tp,
				  const struct drbd_twopc_env *env,
				  u64 reachable,
				  struct drbd_twopc_actions *acts)
{
	const struct drbd_twopc_msg *msg = &tp->msg;
	struct drbd_twopc_apply *apply = &acts->apply;
	u64 me = drbd_node_mask(tp->me);
	u64 near = twopc_neighbors(tp, env, msg->target) | me;
	u64 joining = twopc_kept_members(env, msg);
	u64 far;

	memset(apply, 0, sizeof(*apply));
	apply->initiator = true;
	apply->members = drbd_twopc_members(env->members, &reachable, joining);
	if (drbd_twopc_is_disconnect(msg) &&
	    !(reachable & drbd_node_mask(msg->target)))
		apply->departed = env->members & ~reachable;
	apply->primary_nodes = tp->end.primary_nodes | tp->reply.incapable;
	apply->recalc = drbd_twopc_is_empty(msg);
	if (msg->resize) {
		apply->size = tp->end.size;
		apply->children = tp->votes.asked;
	} else {
		far = tp->reply.weak_nodes ? tp->end.primary_nodes & ~near : 0;
		apply->confirm = drbd_twopc_is_empty(msg) &&
				 (!far || apply->primary_nodes & me);
		/*
		 * A Primary that was our neighbor when it voted, and was lost
		 * since, may have claimed access to data because of our disk.
		 */
		if (!drbd_twopc_is_disconnect(msg))
			far &= ~tp->votes.asked;
		apply->far_primary = far;
		apply->outdate = far && !(apply->primary_nodes & me);
	}
	/*
	 * The far nodes outdate themselves when they get the COMMIT. Do not
	 * rely on that if a neighbor that should forward it was lost. A link
	 * that fails farther away after the vote goes unnoticed.
	 */
	if (drbd_twopc_role_value(msg) == DRBD_ROLE_PRIMARY &&
	    !(tp->neighbors & ~near))
		apply->far_nodes = reachable & ~near;
	twopc_add_action(acts, DRBD_TWOPC_APPLY)->msg = *msg;
	tp->state = DRBD_TWOPC_APPLYING;
}

/*
 * Build COMMIT; a disconnect that splits the cluster needs one per side.
 *
 * A node outdates its disks if COMMIT names a Primary that is not its neighbor.
 * A Primary without data should not cause that. DRBD_TWOPC_PRI_INCAPABLE covers
 * all Primaries, so if others have data, omit it instead. The target of a
 * connect is still named, as the connect may give it data.
 */
static u64 twopc_build_commit(struct drbd_twopc *tp)
{
	u64 reachable = tp->reply.reachable_nodes;
	u64 target_reachable = tp->target_reachable;
	u64 omit = tp->reply.incapable;

	if (drbd_twopc_is_connect(&tp->msg))
		omit &= ~drbd_node_mask(tp->msg.target);
	tp->end = twopc_end_msg(tp, DRBD_TWOPC_COMMIT);
	tp->end.primary_nodes = tp->reply.primary_nodes;
	if (tp->reply.primary_nodes && !tp->reply.weak_nodes)
		tp->end.flags |= DRBD_TWOPC_PRI_INCAPABLE;
	else
		tp->end.primary_nodes &= ~omit;
	if (drbd_twopc_is_disconnect(&tp->msg) &&
	    !(reachable & target_reachable)) {
		tp->target_end = tp->end;
		tp->target_end.reachable_nodes = target_reachable;
	} else {
		reachable |= target_reachable;
	}
	tp->end.reachable_nodes = reachable;
	return reachable;
}

/* A promotion uses the proposed state, where a disk may be forced UpToDate. */
static bool twopc_has_data_access(const struct drbd_twopc *tp,
				  const struct drbd_twopc_env *env)
{
	if (drbd_twopc_role_value(&tp->msg) == DRBD_ROLE_PRIMARY)
		return tp->data_access;
	return env->data_access;
}

static void twopc_commit(struct drbd_twopc *tp,
			 const struct drbd_twopc_env *env,
			 struct drbd_twopc_actions *acts)
{
	u64 me = drbd_node_mask(tp->me);
	u64 reachable;
	enum drbd_rv rv;

	if (twopc_becomes_primary(tp, env)) {
		tp->reply.primary_nodes |= me;
		if (twopc_has_data_access(tp, env))
			tp->reply.weak_nodes |=
				~twopc_neighbors(tp, env, tp->msg.target) & ~me;
	}
	rv = twopc_final_check(tp, env);
	if (rv != DRBD_SS_SUCCESS) {
		twopc_abort(tp, env, rv, acts);
		return;
	}
	/* Another Primary has data and we do not; see twopc_build_commit(). */
	if (tp->reply.weak_nodes && !twopc_has_data_access(tp, env))
		tp->reply.primary_nodes &= ~me;
	reachable = twopc_build_commit(tp);
	/* A replaced Primary must not learn that we outdate our disks. */
	if (drbd_twopc_is_empty(&tp->msg) &&
	    tp->end.primary_nodes & env->overtaken)
		tp->end.flags |= DRBD_TWOPC_PRI_INCAPABLE;
	if (tp->verdict_first)
		twopc_send_commit(tp, acts);
	twopc_initiator_apply(tp, env, reachable, acts);
}

static void twopc_initiator_decide(struct drbd_twopc *tp,
				   const struct drbd_twopc_env *env,
				   enum drbd_rv rv,
				   struct drbd_twopc_actions *acts)
{
	if (rv != DRBD_SS_SUCCESS) {
		twopc_abort(tp, env, rv, acts);
	} else if (tp->msg.resize) {
		twopc_add_action(acts, DRBD_TWOPC_SIZE);
		tp->state = DRBD_TWOPC_SIZING;
	} else {
		twopc_commit(tp, env, acts);
	}
}

static void twopc_initiator_evaluate(struct drbd_twopc *tp,
				     const struct drbd_twopc_env *env,
				     struct drbd_twopc_actions *acts)
{
	bool more = tp->votes.hs_needed && !tp->votes.hs_complete &&
		    twopc_live_participants(tp) &
			    drbd_node_mask(tp->msg.target);
	unsigned int ms = env->ping_timeout * 100;

	if (!drbd_twopc_ready(&tp->votes))
		return;
	tp->rv = drbd_twopc_verdict(&tp->votes);
	if (more && ms) {
		tp->state = DRBD_TWOPC_DRAINING;
		if (tp->no_retry)
			ms = min(ms, DRAIN_MIN_MS << min(tp->attempt / 2, 12U));
		twopc_add_timer(acts, DRBD_TWOPC_TIMER_MAIN, ms);
		return;
	}
	twopc_initiator_decide(tp, env, tp->rv, acts);
}

/* Abort in favor of another transaction, unless already decided. */
static void twopc_initiator_yield(struct drbd_twopc *tp,
				  const struct drbd_twopc_env *env,
				  struct drbd_twopc_actions *acts)
{
	if (tp->state != DRBD_TWOPC_PREPARING)
		return;
	tp->votes.local_abort = true;
	twopc_initiator_evaluate(tp, env, acts);
}

static void twopc_initiator_lost(struct drbd_twopc *tp,
				 const struct drbd_twopc_env *env, int peer,
				 struct drbd_twopc_actions *acts)
{
	u64 node = drbd_node_mask(peer);

	if (!(twopc_live_participants(tp) & node))
		return;
	tp->gone |= node;
	switch (tp->state) {
	case DRBD_TWOPC_PREPARING:
		tp->votes.retry |= node;
		twopc_initiator_evaluate(tp, env, acts);
		break;
	case DRBD_TWOPC_PREPARING_84:
		/* The peer has applied it, or its state no longer matters. */
		twopc_initiator_apply(tp, env,
				      tp->reply.reachable_nodes & ~node, acts);
		break;
	case DRBD_TWOPC_DRAINING:
		if (peer == tp->msg.target)
			twopc_initiator_decide(tp, env, tp->rv, acts);
		break;
	default:
		break;
	}
}

static void twopc_fail_early(struct drbd_twopc_actions *acts, enum drbd_rv rv)
{
	struct drbd_twopc_action *action =
		twopc_add_action(acts, DRBD_TWOPC_DONE);

	action->node = DRBD_NO_NODE;
	action->rv = rv;
}

/* Set up the transaction from local knowledge only. */
static void twopc_init_transaction(struct drbd_twopc *tp,
				   const struct drbd_twopc_env *env,
				   struct drbd_twopc_request *req,
				   const struct drbd_twopc_msg *msg)
{
	u64 me = drbd_node_mask(tp->me);

	twopc_begin(tp, DRBD_TWOPC_PREPARING, msg);
	tp->data_access = env->data_access;
	tp->good_disks = env->good_disks;
	tp->no_retry = req->no_retry;
	tp->attempt = ++req->attempt;
	tp->verdict_first = drbd_twopc_is_empty(msg) ?
			    req->resume : drbd_twopc_commit_sent_first(msg);
	tp->neighbors = env->connected;
	tp->reply.reachable_nodes = env->connected | me;
	if (req->resize) {
		tp->reply.max_size = req->max_size;
		tp->reply.primary_nodes = req->diskful_primary ? me : 0;
	}
}

static void twopc_send_prepare(struct drbd_twopc *tp,
			       const struct drbd_twopc_env *env,
			       struct drbd_twopc_actions *acts)
{
	struct drbd_twopc_msg *msg = &tp->msg;
	u64 target = msg->target == DRBD_NO_NODE ? 0 :
						   drbd_node_mask(msg->target);
	u64 reach = env->connected;

	if (drbd_twopc_is_connect(msg)) {
		reach |= target;
		tp->reply.reachable_nodes |= target;
		tp->votes.hs_needed = true;
		tp->votes.hs_complete = env->no_volumes;
		twopc_add_node(acts, DRBD_TWOPC_HS_RESET, msg->target);
	}
	tp->target_reachable = tp->reply.reachable_nodes;
	if (drbd_twopc_is_disconnect(msg)) {
		tp->target_reachable = target;
		tp->reply.reachable_nodes &= ~target;
	}
	tp->votes.asked = reach;
	msg->nodes_to_reach = ~(reach | drbd_node_mask(tp->me));
	twopc_add_send(acts, reach, msg);
	if (tp->votes.hs_needed)
		twopc_add_node(acts, DRBD_TWOPC_HS_SEND, msg->target);
	twopc_add_timer(acts, DRBD_TWOPC_TIMER_MAIN, env->twopc_timeout * 100);
	twopc_initiator_evaluate(tp, env, acts);
}

static bool twopc_target_reachable(const struct drbd_twopc_env *env,
				   const struct drbd_twopc_msg *msg)
{
	u64 nodes = env->connected;

	if (msg->target == DRBD_NO_NODE)
		return !drbd_twopc_is_connect(msg) &&
		       !drbd_twopc_is_disconnect(msg);
	if (drbd_twopc_is_connect(msg))
		nodes |= env->connecting;
	return nodes & drbd_node_mask(msg->target);
}

/*
 * With 8.4 there are two nodes and no prepare phase: the peer validates and
 * applies the change and replies, then the requester applies it. A request
 * counts as the active transaction, so it never overlaps another change. It
 * has no timeout because it cannot be withdrawn; a dead peer is detected by
 * pings, and its state no longer matters then.
 *
 * 8.4 does not track reachability, so an empty transaction stays local.
 */
static void twopc_84_send_request(struct drbd_twopc *tp,
				  const struct drbd_twopc_env *env, int peer,
				  struct drbd_twopc_actions *acts)
{
	struct drbd_twopc_action *action;

	tp->verdict_first = true;	/* no COMMIT after the local change */
	if (drbd_twopc_is_empty(&tp->msg)) {
		twopc_initiator_apply(tp, env, tp->reply.reachable_nodes, acts);
		return;
	}
	tp->state = DRBD_TWOPC_PREPARING_84;
	tp->votes.asked = drbd_node_mask(peer);
	action = twopc_add_action(acts, DRBD_TWOPC_SEND_84);
	action->node = peer;
	action->msg = tp->msg;
}

/*
 * Handle the reply of an 8.4 peer. Only the sign of @rv and
 * DRBD_SS_CONCURRENT_ST_CHG mean the same in all versions.
 */
void drbd_twopc_84_replied(struct drbd_twopc *tp,
			   const struct drbd_twopc_env *env, int from,
			   enum drbd_rv rv, struct drbd_twopc_actions *acts)
{
	u64 node = drbd_node_mask(from);

	acts->n = 0;
	if (tp->state != DRBD_TWOPC_PREPARING_84 || !(tp->votes.asked & node))
		return;
	tp->gone = node;	/* send it no ABORT */
	if (rv >= DRBD_SS_SUCCESS) {
		twopc_initiator_apply(tp, env, tp->reply.reachable_nodes, acts);
	} else if (rv == DRBD_SS_CONCURRENT_ST_CHG) {
		twopc_abort(tp, env, rv, acts);
	} else {
		tp->votes.no = node;
		twopc_abort(tp, env, DRBD_SS_CW_FAILED_BY_PEER, acts);
	}
}

/*
 * Initiate @req. @rv is the result of checking it locally, under the same lock;
 * @tid is random and not 0.
 *
 * The attempt ends with DRBD_TWOPC_DONE, or with DRBD_TWOPC_WAIT or
 * DRBD_TWOPC_BACK_OFF, after which the caller revalidates and calls again with
 * a new @tid.
 */
void drbd_twopc_start(struct drbd_twopc *tp, const struct drbd_twopc_env *env,
		      struct drbd_twopc_request *req, enum drbd_rv rv, u32 tid,
		      struct drbd_twopc_actions *acts)
{
	const struct drbd_twopc_msg msg = {
		.cmd = DRBD_TWOPC_PREPARE,
		.resize = req->resize,
		.initiator = tp->me,
		.target = req->target,
		.dds_flags = req->dds_flags,
		.volume = req->volume,
		.tid = tid,
		.flags = req->resize ? 0 : DRBD_TWOPC_HAS_REACHABLE,
		.mask = req->mask,
		.value = req->value,
		.size = req->user_size,
	};
	u64 old = env->connected & env->peers_84;

	acts->n = 0;
	if (rv != DRBD_SS_SUCCESS) {
		twopc_fail_early(acts, rv);
	} else if (old && req->resize) {
		twopc_fail_early(acts, DRBD_SS_NOT_SUPPORTED);
	} else if (tp->state != DRBD_TWOPC_IDLE) {
		twopc_add_action(acts, DRBD_TWOPC_WAIT)->ms =
			env->twopc_timeout * 100;
	} else if (!twopc_target_reachable(env, &msg)) {
		twopc_fail_early(acts, DRBD_SS_NEED_CONNECTION);
	} else {
		twopc_init_transaction(tp, env, req, &msg);
		if (old)
			twopc_84_send_request(tp, env, __ffs64(old), acts);
		else
			twopc_send_prepare(tp, env, acts);
	}
}

/*
 * Completes DRBD_TWOPC_SIZE with the new @size in sectors. Any @rv other than
 * DRBD_SS_SUCCESS aborts; DRBD_SS_NOTHING_TO_DO means unchanged.
 */
void drbd_twopc_size_done(struct drbd_twopc *tp,
			  const struct drbd_twopc_env *env, enum drbd_rv rv,
			  u64 size, struct drbd_twopc_actions *acts)
{
	acts->n = 0;
	if (tp->state != DRBD_TWOPC_SIZING)
		return;
	if (rv != DRBD_SS_SUCCESS) {
		twopc_abort(tp, env, rv, acts);
		return;
	}
	twopc_build_commit(tp);
	tp->end.flags = 0;
	tp->end.size = size;
	twopc_send_commit(tp, acts);
	twopc_initiator_apply(tp, env, tp->end.reachable_nodes, acts);
}

/* The requester got a signal. No effect once the outcome is decided. */
void drbd_twopc_interrupt(struct drbd_twopc *tp,
			  const struct drbd_twopc_env *env,
			  struct drbd_twopc_actions *acts)
{
	acts->n = 0;
	if (tp->state == DRBD_TWOPC_PREPARING ||
	    tp->state == DRBD_TWOPC_DRAINING)
		twopc_initiator_decide(tp, env, DRBD_SS_INTERRUPTED, acts);
}

/*
 * The participant
 *
 * A participant validates the change, forwards PREPARE and replies for its
 * whole subtree. It then stays prepared and waits for the outcome.
 *
 * With redundant paths, a PREPARE can arrive after the outcome has come over
 * another path. Treated as new, it would block the node needlessly or apply the
 * change twice. So finished transactions are remembered. Likewise, the outcome
 * may come with another nodes_to_reach than the PREPARE did, so it also goes to
 * the nodes that the PREPARE was forwarded to.
 */

/* Timeout extension while the local check is still running */
#define CHECK_EXTEND_MS	100

static struct drbd_twopc_msg twopc_reply_msg(const struct drbd_twopc_msg *msg,
					     enum drbd_twopc_cmd cmd)
{
	return (struct drbd_twopc_msg) {
		.cmd = cmd,
		.resize = msg->resize,
		.initiator = msg->initiator,
		.target = msg->target,
		.volume = msg->volume,
		.tid = msg->tid,
	};
}

static void twopc_send_reply(struct drbd_twopc *tp, enum drbd_twopc_cmd cmd,
			     u64 nodes, struct drbd_twopc_actions *acts)
{
	struct drbd_twopc_msg reply = twopc_reply_msg(&tp->msg, cmd);

	if (cmd == DRBD_TWOPC_YES) {
		reply.reachable_nodes = tp->reply.reachable_nodes;
		reply.primary_nodes = tp->reply.primary_nodes;
		reply.weak_nodes = tp->reply.weak_nodes | tp->own_weak;
		reply.size = tp->reply.max_size;
		/* The initiator could not tell which Primary has no data. */
		if (reply.weak_nodes && drbd_twopc_is_empty(&tp->msg))
			reply.primary_nodes &= ~tp->reply.incapable;
	}
	twopc_add_send(acts, nodes, &reply);
}

static void twopc_reply_to_parents(struct drbd_twopc *tp,
				   enum drbd_twopc_cmd cmd,
				   struct drbd_twopc_actions *acts)
{
	tp->answer = cmd;
	tp->state = DRBD_TWOPC_REPLIED;
	twopc_send_reply(tp, cmd, tp->parents & ~tp->answered, acts);
}

static void twopc_participant_evaluate(struct drbd_twopc *tp,
				       struct drbd_twopc_actions *acts)
{
	enum drbd_twopc_cmd cmd;

	if (!drbd_twopc_ready(&tp->votes))
		return;
	cmd = drbd_twopc_reply_cmd(drbd_twopc_verdict(&tp->votes));
	twopc_reply_to_parents(tp, cmd, acts);
}

static void twopc_stop_reader_timer(struct drbd_twopc *tp,
				    struct drbd_twopc_actions *acts)
{
	if (tp->readers_waited)
		twopc_add_action(acts, DRBD_TWOPC_STOP_TIMER)->timer =
			DRBD_TWOPC_TIMER_READERS;
	tp->readers_waited = false;
}

static void twopc_record_done(struct drbd_twopc *tp,
			      const struct drbd_twopc_msg *msg,
			      enum drbd_twopc_cmd answer)
{
	struct drbd_twopc_done *done = &tp->done[tp->next_done];

	done->id.initiator = msg->initiator;
	done->id.tid = msg->tid;
	done->answer = answer;
	tp->next_done = (tp->next_done + 1) % DRBD_TWOPC_MAX_DONE;
}

static const struct drbd_twopc_done *
twopc_find_done(const struct drbd_twopc *tp, const struct drbd_twopc_msg *msg)
{
	int i;

	for (i = 0; i < DRBD_TWOPC_MAX_DONE; i++)
		if (tp->done[i].id.tid == msg->tid &&
		    tp->done[i].id.initiator == msg->initiator)
			return &tp->done[i];
	return NULL;
}

static void twopc_end_aborted(struct drbd_twopc *tp,
			      struct drbd_twopc_actions *acts)
{
	twopc_record_done(tp, &tp->msg, DRBD_TWOPC_RETRY);
	twopc_stop_reader_timer(tp, acts);
	if (tp->votes.hs_needed)
		twopc_add_node(acts, DRBD_TWOPC_HS_RELEASE, tp->msg.initiator);
	twopc_end(tp, acts);
}

/* The initiator's decision has not arrived. */
static void twopc_end_undecided(struct drbd_twopc *tp,
				struct drbd_twopc_actions *acts)
{
	int repl = drbd_twopc_conn_value(&tp->msg);

	if (tp->state == DRBD_TWOPC_REPLIED && tp->answer == DRBD_TWOPC_YES &&
	    (tp->msg.resize || drbd_twopc_outdates(&tp->msg, tp->me) ||
	     (tp->msg.target == tp->me &&
	      (repl == DRBD_R_STARTING_SYNC_S || repl == DRBD_R_STARTING_SYNC_T))))
		twopc_add_action(acts, DRBD_TWOPC_IN_DOUBT)->msg = tp->msg;
	twopc_end_aborted(tp, acts);
}

static void twopc_abort_orphaned(struct drbd_twopc *tp,
				 const struct drbd_twopc_env *env, u64 except,
				 struct drbd_twopc_actions *acts)
{
	struct drbd_twopc_msg end = twopc_end_msg(tp, DRBD_TWOPC_ABORT);

	end.nodes_to_reach = DRBD_TWOPC_ALL_NODES;
	twopc_add_send(acts, env->connected & ~except, &end);
	twopc_end_undecided(tp, acts);
}

/* A Primary's verdict on the promotion of a node that is not its neighbor */
static enum drbd_rv twopc_check_far_promotion(const struct drbd_twopc_env *env,
					      int from,
					      const struct drbd_twopc_msg *msg)
{
	if (!env->primary || drbd_twopc_role_value(msg) != DRBD_ROLE_PRIMARY)
		return DRBD_SS_SUCCESS;
	if (!(env->two_primaries & drbd_node_mask(from)))
		return DRBD_SS_TWO_PRIMARIES;
	return env->have_disk ? DRBD_SS_WEAKLY_CONNECTED : DRBD_SS_SUCCESS;
}

static void twopc_init_reply(struct drbd_twopc *tp,
			     const struct drbd_twopc_env *env,
			     const struct drbd_twopc_local *local)
{
	u64 me = drbd_node_mask(tp->me);
	struct drbd_twopc_reply *reply = &tp->reply;

	/*
	 * As in DRBD 9.3, every participant replies as if it were the target of
	 * a connect or disconnect. So no Primary reports the initiator of a
	 * connect as weak; drbd_twopc_check_primaries() allows for that.
	 */
	reply->reachable_nodes =
		twopc_neighbors(tp, env, tp->msg.initiator) | me;
	if (tp->msg.resize) {
		reply->primary_nodes = local->diskful_primary ? me : 0;
		reply->max_size = local->max_size;
	} else if (env->primary) {
		reply->primary_nodes = me;
		if (env->data_access)
			tp->own_weak = ~reply->reachable_nodes;
		else
			reply->incapable = me;
	}
}

static void twopc_forward_prepare(struct drbd_twopc *tp,
				  const struct drbd_twopc_env *env,
				  struct drbd_twopc_actions *acts)
{
	u64 *nodes_to_reach = &tp->msg.nodes_to_reach;
	u64 known = tp->parents | drbd_node_mask(tp->me) |
		    drbd_node_mask(tp->msg.initiator);

	tp->votes.asked = env->connected & *nodes_to_reach & ~known;
	*nodes_to_reach &= ~(known | tp->votes.asked);
	twopc_add_send(acts, tp->votes.asked, &tp->msg);
}

static void twopc_check_done(struct drbd_twopc *tp,
			     const struct drbd_twopc_env *env,
			     const struct drbd_twopc_local *local,
			     struct drbd_twopc_actions *acts)
{
	twopc_stop_reader_timer(tp, acts);
	if (local->rv == DRBD_SS_IN_TRANSIENT_STATE ||
	    drbd_twopc_vote_too_early(env, &tp->msg)) {
		twopc_reply_to_parents(tp, DRBD_TWOPC_RETRY, acts);
		return;
	}
	twopc_init_reply(tp, env, local);
	tp->votes.own_failed = local->rv < DRBD_SS_SUCCESS;
	if (tp->votes.hs_needed)
		twopc_add_node(acts, DRBD_TWOPC_HS_SEND, tp->msg.initiator);
	if (!tp->votes.own_failed)
		twopc_forward_prepare(tp, env, acts);
	tp->state = DRBD_TWOPC_COLLECTING;
	twopc_participant_evaluate(tp, acts);
}

/*
 * Completes DRBD_TWOPC_CHECK, unless transaction @tid has ended meanwhile.
 * If only readers prevent the change, wait for them to close the device; the
 * caller repeats the check after each close.
 */
void drbd_twopc_check_done(struct drbd_twopc *tp,
			   const struct drbd_twopc_env *env, u32 tid,
			   const struct drbd_twopc_local *local,
			   struct drbd_twopc_actions *acts)
{
	/*
	 * A Secondary needs good data for its readers. A full resync from a bad
	 * disk gets the same error, but its initiator normally refuses that.
	 */
	bool reader =
		local->rv == DRBD_SS_PRIMARY_READER ||
		(local->rv == DRBD_SS_NO_UP_TO_DATE_DISK && !env->primary);
	/* Vote in time, or the initiator would drop us as unresponsive. */
	u32 ms = 100 * min(env->auto_promote_timeout, env->twopc_timeout / 2);

	acts->n = 0;
	if (tp->state != DRBD_TWOPC_CHECKING || tp->msg.tid != tid)
		return;
	if (reader && ms) {
		tp->rv = local->rv;
		if (!tp->readers_waited)
			twopc_add_timer(acts, DRBD_TWOPC_TIMER_READERS, ms);
		tp->readers_waited = true;
		return;
	}
	twopc_check_done(tp, env, local, acts);
}

static void twopc_join(struct drbd_twopc *tp, const struct drbd_twopc_env *env,
		       int from, const struct drbd_twopc_msg *msg,
		       struct drbd_twopc_actions *acts)
{
	struct drbd_twopc_local local = {
		.rv = DRBD_SS_SUCCESS,
		.max_size = DRBD_TWOPC_SIZE_UNLIMITED,
	};

	twopc_begin(tp, DRBD_TWOPC_CHECKING, msg);
	tp->parents = drbd_node_mask(from);
	tp->awaited = tp->parents;
	tp->scope = drbd_twopc_scope(tp->me, msg, env->connected,
				     env->connecting, env->known_volume);
	twopc_add_timer(acts, DRBD_TWOPC_TIMER_MAIN,
			drbd_twopc_outdates(msg, tp->me) ? DRBD_TWOPC_OUTLAST_MS :
			env->twopc_timeout * 100);
	if (tp->scope == DRBD_TWOPC_NOT_LOCAL) {
		local.rv = twopc_check_far_promotion(env, from, msg);
		twopc_check_done(tp, env, &local, acts);
		return;
	}
	if (drbd_twopc_is_connect(msg)) {
		tp->votes.hs_needed = true;
		tp->votes.hs_complete = env->no_volumes;
		twopc_add_node(acts, DRBD_TWOPC_HS_RESET, msg->initiator);
	}
	twopc_add_action(acts, DRBD_TWOPC_CHECK)->msg = tp->msg;
}

/*
 * The same PREPARE crossed ours or came over a slower path. Its sender has
 * agreed, or it would not have forwarded it.
 *
 * If we have forwarded the PREPARE, but not to the sender, we may be waiting
 * for the sender by way of other nodes while it waits for us. So it gets YES at
 * once, unless it is the initiator. The complete result still reaches the
 * initiator through our first parent.
 */
static void twopc_duplicate_prepare(struct drbd_twopc *tp, int from,
				    struct drbd_twopc_actions *acts)
{
	u64 node = drbd_node_mask(from);

	tp->parents |= node;
	if (tp->state == DRBD_TWOPC_COLLECTING) {
		if (drbd_twopc_count_reply(&tp->votes, from, DRBD_TWOPC_YES)) {
			twopc_participant_evaluate(tp, acts);
		} else if (tp->votes.asked && from != tp->msg.initiator) {
			twopc_send_reply(tp, DRBD_TWOPC_YES, node, acts);
			tp->answered |= node;
		}
	} else if (tp->state != DRBD_TWOPC_CHECKING) {
		twopc_send_reply(tp, tp->answer, node, acts);
	}
}

/* Reply without joining the transaction. */
static void twopc_reject_prepare(int from, const struct drbd_twopc_msg *msg,
				 enum drbd_twopc_cmd cmd,
				 struct drbd_twopc_actions *acts)
{
	const struct drbd_twopc_msg reply = twopc_reply_msg(msg, cmd);

	twopc_add_send(acts, drbd_node_mask(from), &reply);
}

/* Hold the packet back once, for at most @ms; after that, reply RETRY. */
static void twopc_defer_prepare(int from, const struct drbd_twopc_msg *msg,
				bool waited, unsigned int ms,
				struct drbd_twopc_actions *acts)
{
	if (waited)
		twopc_reject_prepare(from, msg, DRBD_TWOPC_RETRY, acts);
	else
		twopc_add_action(acts, DRBD_TWOPC_DEFER)->ms = ms;
}

static void twopc_participant_prepare(struct drbd_twopc *tp,
				      const struct drbd_twopc_env *env,
				      int from,
				      const struct drbd_twopc_msg *msg,
				      bool waited,
				      struct drbd_twopc_actions *acts)
{
	const struct drbd_twopc_id new = {
		.initiator = msg->initiator,
		.tid = msg->tid,
	};
	const struct drbd_twopc_done *done = twopc_find_done(tp, msg);

	if (done) {
		twopc_reject_prepare(from, msg, done->answer, acts);
		return;
	}
	if (!twopc_is_active(tp, msg->initiator, msg->tid) &&
	    drbd_twopc_vote_too_early(env, msg)) {
		twopc_reject_prepare(from, msg, DRBD_TWOPC_RETRY, acts);
		return;
	}
	switch (drbd_twopc_arbitrate(tp->me, drbd_twopc_active(tp), tp->parents,
				     new, from)) {
	case DRBD_TWOPC_ORDER_ACCEPT:
		twopc_join(tp, env, from, msg, acts);
		break;
	case DRBD_TWOPC_ORDER_DUPLICATE:
		twopc_duplicate_prepare(tp, from, acts);
		break;
	case DRBD_TWOPC_ORDER_YIELD:
		twopc_initiator_yield(tp, env, acts);
		if (tp->state == DRBD_TWOPC_IDLE)
			twopc_join(tp, env, from, msg, acts);
		else	/* for 1.5 times ping-timeout */
			twopc_defer_prepare(from, msg, waited,
					    env->ping_timeout * 150, acts);
		break;
	case DRBD_TWOPC_ORDER_WAIT:	/* for 1/20 of twopc-timeout */
		twopc_defer_prepare(from, msg, waited, env->twopc_timeout * 5,
				    acts);
		break;
	case DRBD_TWOPC_ORDER_BUSY:
		twopc_reject_prepare(from, msg, DRBD_TWOPC_RETRY, acts);
		break;
	}
}

static u64 twopc_forward_targets(struct drbd_twopc_msg *end, int me, int from,
				 u64 asked, u64 connected)
{
	u64 known = drbd_node_mask(me) | drbd_node_mask(from) |
		    drbd_node_mask(end->initiator);
	u64 nodes = connected & (end->nodes_to_reach | asked) & ~known;

	end->nodes_to_reach &=
		~(nodes | drbd_node_mask(me) | drbd_node_mask(from));
	return nodes;
}

static void twopc_forward_commit(struct drbd_twopc *tp,
				 const struct drbd_twopc_env *env,
				 struct drbd_twopc_actions *acts)
{
	u64 nodes = twopc_forward_targets(&tp->end, tp->me, tp->end_from,
					  tp->votes.asked, env->connected);

	twopc_add_send(acts, nodes, &tp->end);
}

/* Can @nodes include both voters and tiebreakers? */
static bool twopc_may_break_tie(const struct drbd_twopc_env *env, u64 nodes)
{
	u64 unknown = ~env->configured;

	return hweight64(nodes) > 1 && nodes & (env->diskful | unknown) &&
	       nodes & (env->diskless | unknown);
}

/*
 * If a disconnect splits the cluster, at most one side may drop the other from
 * its members before it computes quorum, or both halves could have it. The
 * initiator's side does not, so with half of the voters it loses quorum unless
 * it has the tiebreakers. If it cannot have them, the target's side drops those
 * members at once and keeps quorum with the other half.
 */
static void twopc_split_members(const struct drbd_twopc *tp,
				const struct drbd_twopc_env *env,
				struct drbd_twopc_apply *apply)
{
	u64 side = tp->end.reachable_nodes;
	bool targets_side = side & drbd_node_mask(tp->msg.target);

	if (targets_side && side & drbd_node_mask(tp->msg.initiator))
		return;
	/* DRBD 9.3 sends the mask of the target's side to both sides. */
	if (!(side & drbd_node_mask(tp->me)))
		apply->departed = apply->members & side;
	else if (!targets_side || twopc_may_break_tie(env,
						      apply->members & ~side))
		apply->departed = apply->members & ~side;
	else
		apply->members &= side;
}

static void twopc_prepare_apply(const struct drbd_twopc *tp,
				const struct drbd_twopc_env *env,
				struct drbd_twopc_apply *apply)
{
	const struct drbd_twopc_msg *msg = &tp->msg, *end = &tp->end;
	bool bystander = tp->scope == DRBD_TWOPC_NOT_LOCAL;
	bool empty = drbd_twopc_is_empty(msg);
	bool incapable = end->flags & DRBD_TWOPC_PRI_INCAPABLE;
	/*
	 * Like DRBD 9.3, keep the members in a partition without quorum. That
	 * an initiator shrinks them gives it no quorum: voters that are not
	 * members are only discounted by a node that has quorum already.
	 */
	bool believe = end->flags & DRBD_TWOPC_HAS_REACHABLE &&
		       (env->quorate || env->peer_quorate);
	u64 near = bystander ? env->connected :
			       twopc_neighbors(tp, env, msg->initiator);
	const u64 *reachable = believe ? &end->reachable_nodes : NULL;
	u64 initiator = drbd_node_mask(msg->initiator);
	u64 joining = twopc_kept_members(env, msg);
	u64 me = drbd_node_mask(tp->me);
	u64 primaries;

	*apply = (struct drbd_twopc_apply) {
		.scope = tp->scope,
		.members = drbd_twopc_members(env->members, reachable, joining),
		.recalc = believe && !env->quorate,
		.primary_nodes = end->primary_nodes & DRBD_TWOPC_REAL_NODES,
	};
	if (believe && drbd_twopc_is_disconnect(msg))
		twopc_split_members(tp, env, apply);
	if (msg->resize) {
		apply->size = end->size;
		apply->parents = tp->parents;
		apply->children = tp->votes.asked;
		return;
	}
	/*
	 * A Primary that is not our neighbor outdates us. In two cases, only if
	 * it is the initiator. If our own empty transaction is due, we may have
	 * just lost that Primary, and it may have counted on our disk when it
	 * voted; that transaction will ask it again. And if we are Primary too,
	 * each runs one that outdates the other, unless the first has left the
	 * second without data. None follows a connect, so that outdates both.
	 */
	primaries = drbd_twopc_far_primaries(end, near | me);
	apply->far_primary = primaries;
	if (env->primary ? !drbd_twopc_is_connect(msg) : env->empty_pending)
		primaries &= initiator;
	apply->outdate = primaries;
	/* An initiator that asks a Primary through others outdates itself. */
	apply->peer_outdated = empty && env->primary &&
			       end->primary_nodes & me &&
			       !((tp->parents | env->connected) & initiator) &&
			       !incapable && !(end->primary_nodes & initiator);
}

static void twopc_participant_commit(struct drbd_twopc *tp,
				     const struct drbd_twopc_env *env, int from,
				     const struct drbd_twopc_msg *msg,
				     struct drbd_twopc_actions *acts)
{
	u64 initiator = drbd_node_mask(msg->initiator);

	if (!twopc_is_active(tp, msg->initiator, msg->tid))
		return;
	/* A COMMIT is only valid if this node agreed. */
	if (tp->state != DRBD_TWOPC_REPLIED || tp->answer != DRBD_TWOPC_YES)
		return;
	tp->end = *msg;
	tp->end.resize = tp->msg.resize;
	tp->end.mask = tp->msg.mask;
	tp->end.value = tp->msg.value;
	tp->end_from = from;
	tp->state = DRBD_TWOPC_EXECUTING;
	if (env->primary_peers & env->connected & initiator &&
	    drbd_twopc_role_value(&tp->msg) == DRBD_ROLE_SECONDARY)
		twopc_add_node(acts, DRBD_TWOPC_WRITE_BITMAP, msg->initiator);
	twopc_prepare_apply(tp, env, &acts->apply);
	/* Applying a new size is slow; don't make the others wait. */
	if (tp->msg.resize)
		twopc_forward_commit(tp, env, acts);
	twopc_add_action(acts, DRBD_TWOPC_APPLY)->msg = tp->msg;
}

static void twopc_lost_parent(struct drbd_twopc *tp,
			      const struct drbd_twopc_env *env, int peer,
			      struct drbd_twopc_actions *acts)
{
	tp->parents &= ~drbd_node_mask(peer);
	if (!tp->parents)
		twopc_abort_orphaned(tp, env, drbd_node_mask(peer), acts);
}

/* Forward even an unmatched ABORT: nodes beyond us may have been prepared. */
static void twopc_participant_abort(struct drbd_twopc *tp,
				    const struct drbd_twopc_env *env, int from,
				    const struct drbd_twopc_msg *msg,
				    struct drbd_twopc_actions *acts)
{
	bool active = twopc_is_active(tp, msg->initiator, msg->tid);
	struct drbd_twopc_msg end = *msg;
	u64 asked = 0;

	if (msg->initiator == tp->me) {
		/* A participant dropped this node's transaction. */
		if (active)
			twopc_initiator_yield(tp, env, acts);
		return;
	}
	if (active) {
		if (tp->state == DRBD_TWOPC_EXECUTING)
			return;
		if (msg->nodes_to_reach & drbd_node_mask(msg->initiator)) {
			if (tp->parents & drbd_node_mask(from))
				twopc_lost_parent(tp, env, from, acts);
			return;
		}
		asked = tp->votes.asked;
	} else if (!(msg->nodes_to_reach & drbd_node_mask(msg->initiator)) &&
		   !twopc_find_done(tp, msg)) {
		twopc_record_done(tp, msg, DRBD_TWOPC_RETRY);
	}
	twopc_add_send(acts,
		       twopc_forward_targets(&end, tp->me, from, asked,
					     env->connected),
		       &end);
	if (active)
		twopc_end_aborted(tp, acts);
}

static void twopc_participant_lost(struct drbd_twopc *tp,
				   const struct drbd_twopc_env *env, int peer,
				   struct drbd_twopc_actions *acts)
{
	u64 node = drbd_node_mask(peer);

	if (tp->state == DRBD_TWOPC_IDLE || tp->state == DRBD_TWOPC_EXECUTING)
		return;
	if (tp->parents & node) {
		twopc_lost_parent(tp, env, peer, acts);
		if (tp->state == DRBD_TWOPC_IDLE)
			return;
	}
	if (tp->state == DRBD_TWOPC_COLLECTING && tp->votes.asked & node) {
		tp->votes.retry |= node;
		twopc_participant_evaluate(tp, acts);
	}
}

static void twopc_participant_expired(struct drbd_twopc *tp,
				      const struct drbd_twopc_env *env,
				      enum drbd_twopc_timer timer,
				      struct drbd_twopc_actions *acts)
{
	const struct drbd_twopc_local local = { .rv = tp->rv };

	if (timer == DRBD_TWOPC_TIMER_READERS) {
		if (tp->state == DRBD_TWOPC_CHECKING && tp->readers_waited)
			twopc_check_done(tp, env, &local, acts);
	} else if (tp->state == DRBD_TWOPC_CHECKING) {
		twopc_add_timer(acts, DRBD_TWOPC_TIMER_MAIN, CHECK_EXTEND_MS);
	} else if (tp->state != DRBD_TWOPC_EXECUTING) {
		twopc_end_undecided(tp, acts);
	}
}

/* Events that are dispatched to the initiator or to the participant */

/*
 * The name of the field that makes a received request invalid, or NULL.
 * drbd_wire_decode() has checked the range of each field.
 */
const char *drbd_twopc_bad_field(int me, const struct drbd_twopc_msg *msg)
{
	if (msg->initiator == me && msg->cmd != DRBD_TWOPC_ABORT)
		return "initiator";
	if (msg->target == msg->initiator)
		return "target";
	if (msg->cmd != DRBD_TWOPC_PREPARE)
		return NULL;
	if (msg->target == DRBD_NO_NODE &&
	    (drbd_twopc_is_connect(msg) || drbd_twopc_is_disconnect(msg)))
		return "target";
	return msg->resize && msg->volume == DRBD_NO_VOLUME ? "volume" : NULL;
}

/* Does @msg commit a resize to 0, or to more than this node has agreed to? */
bool drbd_twopc_bad_size(const struct drbd_twopc *tp,
			 const struct drbd_twopc_msg *msg)
{
	return msg->cmd == DRBD_TWOPC_COMMIT &&
	       tp->state == DRBD_TWOPC_REPLIED &&
	       tp->answer == DRBD_TWOPC_YES &&
	       drbd_twopc_is_resize(tp, msg->initiator, msg->tid) &&
	       (!msg->size || msg->size > tp->reply.max_size);
}

static void twopc_got_reply(struct drbd_twopc *tp,
			    const struct drbd_twopc_env *env, int from,
			    const struct drbd_twopc_msg *msg,
			    struct drbd_twopc_actions *acts)
{
	if (tp->state != DRBD_TWOPC_PREPARING &&
	    tp->state != DRBD_TWOPC_COLLECTING)
		return;
	if (!twopc_is_active(tp, msg->initiator, msg->tid))
		return;
	if (!drbd_twopc_count_reply(&tp->votes, from, msg->cmd))
		return;
	if (msg->cmd == DRBD_TWOPC_YES) {
		u64 reachable = tp->reply.reachable_nodes;

		drbd_twopc_merge(&tp->reply, msg);
		if (twopc_initiates(tp) && from == tp->msg.target) {
			tp->target_reachable |= msg->reachable_nodes &
						DRBD_TWOPC_REAL_NODES;
			tp->reply.reachable_nodes = reachable;
		}
	}
	if (tp->state == DRBD_TWOPC_PREPARING)
		twopc_initiator_evaluate(tp, env, acts);
	else
		twopc_participant_evaluate(tp, acts);
}

/* Handle a valid packet. @waited: it was deferred before. */
void drbd_twopc_packet(struct drbd_twopc *tp, const struct drbd_twopc_env *env,
		       int from, const struct drbd_twopc_msg *msg, bool waited,
		       struct drbd_twopc_actions *acts)
{
	acts->n = 0;
	switch (msg->cmd) {
	case DRBD_TWOPC_PREPARE:
		twopc_participant_prepare(tp, env, from, msg, waited, acts);
		break;
	case DRBD_TWOPC_COMMIT:
		twopc_participant_commit(tp, env, from, msg, acts);
		break;
	case DRBD_TWOPC_ABORT:
		twopc_participant_abort(tp, env, from, msg, acts);
		break;
	default:
		twopc_got_reply(tp, env, from, msg, acts);
		break;
	}
}

/*
 * PREPARE could not be sent to @nodes. The attempt fails, or they would count
 * as reachable. It is retried, unless an initiator could not ask its target.
 */
void drbd_twopc_send_failed(struct drbd_twopc *tp,
			    const struct drbd_twopc_env *env, u64 nodes,
			    struct drbd_twopc_actions *acts)
{
	acts->n = 0;
	if (tp->state != DRBD_TWOPC_PREPARING &&
	    tp->state != DRBD_TWOPC_COLLECTING)
		return;
	tp->votes.asked &= ~nodes;
	tp->votes.retry |= nodes;
	if (tp->state == DRBD_TWOPC_COLLECTING)
		twopc_participant_evaluate(tp, acts);
	else if (tp->msg.target != DRBD_NO_NODE &&
		 nodes & drbd_node_mask(tp->msg.target))
		twopc_initiator_decide(tp, env, DRBD_SS_NEED_CONNECTION, acts);
	else
		twopc_initiator_evaluate(tp, env, acts);
}

/* The connect handshake with @peer has made progress. */
void drbd_twopc_handshake_progress(struct drbd_twopc *tp,
				   const struct drbd_twopc_env *env, int peer,
				   const struct drbd_twopc_handshake *hs,
				   struct drbd_twopc_actions *acts)
{
	acts->n = 0;
	if (!drbd_twopc_connects(tp, peer))
		return;
	tp->votes.hs_complete = hs->complete;
	tp->votes.hs_retry = hs->retry;
	tp->votes.hs_disconnect = hs->disconnect;
	tp->votes.hs_sizes_differ = hs->sizes_differ;
	if (tp->state == DRBD_TWOPC_PREPARING) {
		twopc_initiator_evaluate(tp, env, acts);
	} else if (tp->state == DRBD_TWOPC_DRAINING && hs->complete) {
		twopc_initiator_decide(tp, env, tp->rv, acts);
	} else if (tp->state == DRBD_TWOPC_COLLECTING) {
		/* The peer's UUIDs may have shown that our data is stale. */
		if (!env->data_access)
			tp->own_weak = 0;
		twopc_participant_evaluate(tp, acts);
	}
}

/*
 * Completes DRBD_TWOPC_APPLY; @env is the state afterwards. A failure @rv only
 * aborts if this is an initiator that has not sent COMMIT yet; otherwise it
 * means that this node now disagrees with the cluster.
 */
void drbd_twopc_applied(struct drbd_twopc *tp, const struct drbd_twopc_env *env,
			enum drbd_rv rv, struct drbd_twopc_actions *acts)
{
	acts->n = 0;
	if (tp->state == DRBD_TWOPC_EXECUTING) {
		if (!tp->msg.resize)
			twopc_forward_commit(tp, env, acts);
		twopc_record_done(tp, &tp->msg, DRBD_TWOPC_YES);
		twopc_end(tp, acts);
	}
	if (tp->state != DRBD_TWOPC_APPLYING)
		return;
	if (tp->verdict_first) {
		twopc_finish(tp, env, rv, acts);
	} else if (rv < DRBD_SS_SUCCESS) {
		twopc_abort(tp, env, rv, acts);
	} else {
		twopc_send_commit(tp, acts);
		twopc_finish(tp, env, rv, acts);
	}
}

/* The connection to @peer was lost; @env already reflects that. */
void drbd_twopc_lost(struct drbd_twopc *tp, const struct drbd_twopc_env *env,
		     int peer, struct drbd_twopc_actions *acts)
{
	acts->n = 0;
	if (twopc_initiates(tp))
		twopc_initiator_lost(tp, env, peer, acts);
	else
		twopc_participant_lost(tp, env, peer, acts);
}

/* @tid is the transaction that was active when @timer was started. */
void drbd_twopc_expired(struct drbd_twopc *tp, const struct drbd_twopc_env *env,
			u32 tid, enum drbd_twopc_timer timer,
			struct drbd_twopc_actions *acts)
{
	acts->n = 0;
	if (tp->state == DRBD_TWOPC_IDLE || tp->msg.tid != tid)
		return;
	if (!twopc_initiates(tp))
		twopc_participant_expired(tp, env, timer, acts);
	else if (tp->state == DRBD_TWOPC_PREPARING)
		twopc_initiator_decide(tp, env, DRBD_SS_TIMEOUT, acts);
	else if (tp->state == DRBD_TWOPC_DRAINING)
		twopc_initiator_decide(tp, env, tp->rv, acts);
}
