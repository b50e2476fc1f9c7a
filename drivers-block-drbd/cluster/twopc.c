// SPDX-License-Identifier: GPL-2.0-only
/*
 * Cluster-wide state changes (two-phase commit)
 *
 * The state machine handles one event at a time under the state lock, so it
 * sees a consistent state, and returns a list of actions. These may sleep and
 * run under &drbd_cluster.mutex, so lists do not interleave. Replies and lost
 * connections are reported in atomic context, and deferred to a work item. The
 * receiver handles requests itself, as later packets depend on the outcome.
 */

#include <linux/bitfield.h>
#include <linux/delay.h>
#include <linux/random.h>
#include <linux/sched/signal.h>
#include <linux/slab.h>

#include "../io/io.h"
#include "../meta/meta.h"
#include "../net/net.h"
#include "../state/flag_rules.h"
#include "../state/log.h"
#include "../state/trace.h"
#include "../state/vector_rules.h"
#include "cluster.h"
#include "twopc_rules.h"

/* Ping a peer that has not replied to a PREPARE within this time. */
#define PROBE_MS	20

/* Limit on unprocessed replies per peer; each PREPARE gets only one. */
#define MAX_REPLIES	256

struct twopc_queued_reply {
	struct llist_node node;
	int from;
	enum drbd_rv rv_84;	/* of P_STATE_CHG_REPLY; 0 if @msg is a vote */
	struct drbd_twopc_msg msg;
};

/* Results of an action list, to be fed back into the state machine. */
struct twopc_followup {
	u64 unsent;
	bool checked;
	u32 check_tid;
	struct drbd_twopc_local local;
	bool sized;
	u64 size;
	bool applied;
	enum drbd_rv rv;
	bool defer;
	unsigned int defer_ms;
};

/* Returns the mask of nodes to which a PREPARE could not be sent. */
static u64 drbd_twopc_send_to_nodes(struct drbd_resource *res, u64 nodes,
				    const struct drbd_twopc_msg *msg)
{
	u64 unsent = 0;
	int node;

	trace_drbd_twopc_send(res, nodes, msg);
	for (node = 0; node < DRBD_NODES; node++) {
		struct drbd_connection *conn;

		if (!(nodes & drbd_node_mask(node)))
			continue;
		conn = drbd_connection_find(res, node);
		if (!conn || drbd_send_twopc(conn, msg))
			unsent |= drbd_node_mask(node);
		else if (msg->cmd == DRBD_TWOPC_PREPARE)
			queue_delayed_work(drbd_wq, &conn->probe_work,
					   msecs_to_jiffies(PROBE_MS));
		if (conn)
			drbd_connection_put(conn);
	}
	return msg->cmd == DRBD_TWOPC_PREPARE ? unsent : 0;
}

/*
 * On a graceful disconnect, the peer closes its streams as soon as it has the
 * COMMIT, possibly before we have applied it. That is not a network failure.
 */
static void drbd_twopc_peer_leaves(struct drbd_connection *conn)
{
	set_bit(DRBD_CONN_PEER_LEAVING, &conn->flags);
}

/* A peer that is still Connected at the end of a transaction is staying. */
static void drbd_twopc_clear_leaving(struct drbd_resource *res)
{
	struct drbd_connection *conn;

	drbd_for_each_connection(res, conn) {
		if (drbd_conn_cstate(conn) == DRBD_C_CONNECTED)
			clear_bit(DRBD_CONN_PEER_LEAVING, &conn->flags);
	}
}

static void drbd_twopc_finish_own(struct drbd_resource *res, enum drbd_rv rv,
				  bool again, unsigned int ms)
{
	struct drbd_cluster *cl = &res->cluster;
	struct drbd_local_change *own = cl->own;

	if (!own)
		return;
	trace_drbd_twopc_end(res, rv, again);
	cl->own = NULL;
	own->rv = rv;
	own->again = again;
	own->ms = ms;
	complete(&own->done);
}

static void twopc_call_on_conn(struct drbd_resource *res, int node,
			       void (*what)(struct drbd_connection *conn))
{
	struct drbd_connection *conn = drbd_connection_find(res, node);

	if (!conn)
		return;
	what(conn);
	drbd_connection_put(conn);
}

/* If this fails the connection is lost, which ends the wait for a reply. */
static void drbd_send_request_84(struct drbd_resource *res, int node,
				 const struct drbd_twopc_msg *msg)
{
	struct drbd_connection *conn = drbd_connection_find(res, node);
	union drbd_wire_body body = {
		.change = { .mask = msg->mask, .val = msg->value },
	};
	u32 number = DRBD_P_STATE_CHG_REQ;

	if (!conn)
		return;
	body.change = drbd_wire_change_to_peer(body.change, conn->link.version);
	if (msg->volume == DRBD_NO_VOLUME)
		number = drbd_wire_number_for(&conn->link,
					      DRBD_P_CONN_ST_CHG_REQ);
	if (drbd_send_packet(conn, number, max(msg->volume, 0), &body, NULL, 0))
		drbd_conn_lost(conn, DRBD_C_PROTOCOL_ERROR);
	else
		queue_delayed_work(drbd_wq, &conn->probe_work,
				   msecs_to_jiffies(PROBE_MS));
	drbd_connection_put(conn);
}

/* Apply the UUID changes that waited for a two-phase commit to end. */
static void drbd_volumes_twopc_ended(struct drbd_resource *res)
{
	struct drbd_state_vector *s = &res->st.s;
	struct drbd_device *dev;
	unsigned int d;

	drbd_for_each_device(res, dev) {
		drbd_outdate_if_behind(dev);
		drbd_resync_request_recheck(dev);
	}
	guard(spinlock_irq)(&res->st.lock);
	for (d = 0; d < s->ndev; d++) {
		dev = xa_load(&res->devices, s->dev[d].volume);
		if (!dev || !dev->exposed_later)
			continue;
		if (s->dev[d].old.disk < DRBD_D_INCONSISTENT)
			drbd_uuid_set_exposed(&dev->uuids, dev->exposed_later,
					      s->old.role);
		dev->exposed_later = 0;
	}
}

/*
 * The silent peer may be waiting for a node that we have lost, and DRBD 9.3
 * never drops that one. A Primary must not risk its quorum on a guess. The
 * nodes in @agreed have voted YES, so they cannot be the cause.
 */
static bool drbd_primary_lacks_peer(const struct drbd_state_vector *s,
				    u64 agreed)
{
	unsigned int c;

	for (c = 0; c < s->nconn; c++) {
		if (s->conn[c].old.cstate != DRBD_C_CONNECTED &&
		    !(agreed & drbd_node_mask(s->conn[c].node_id)))
			return s->old.role == DRBD_ROLE_PRIMARY;
	}
	return false;
}

/*
 * A peer that answers pings but never votes would block all transactions. At
 * the end of one, add up how long each peer has kept us waiting since its last
 * reply. It may be waiting for another node itself, so an initiator leaves it
 * one more round to drop that one.
 */
static void drbd_twopc_drop_silent(struct drbd_resource *res)
{
	const struct drbd_twopc *tp = &res->cluster.tp;
	const struct drbd_twopc_votes *v = &tp->votes;
	u64 silent = v->asked & ~(v->yes | v->no | v->retry);
	struct drbd_connection *conn;

	drbd_for_each_connection(res, conn) {
		u64 limit = drbd_net_timeout(conn);
		unsigned long waited;
		bool essential;

		if (!limit || !(silent & drbd_node_mask(conn->node_id)) ||
		    drbd_conn_is_84(conn) ||
		    drbd_conn_cstate(conn) != DRBD_C_CONNECTED)
			continue;
		if (tp->msg.initiator == tp->me)
			limit += READ_ONCE(res->opts.twopc_timeout) * HZ / 10;
		waited = atomic_long_add_return(jiffies - res->cluster.asked_at,
						&conn->vote_wait);
		scoped_guard(spinlock_irq, &res->st.lock)
			essential = drbd_peer_is_essential(conn) ||
				    drbd_primary_lacks_peer(&res->st.s, v->yes);
		if (waited <= limit || essential)
			continue;
		drbd_warn(conn, "failed to vote in a two-phase commit for %lu s\n",
			  waited / HZ);
		drbd_conn_lost(conn, DRBD_C_TIMEOUT);
	}
}

static void drbd_twopc_run_action(struct drbd_resource *res,
				  const struct drbd_twopc_action *a,
				  struct twopc_followup *f)
{
	struct drbd_cluster *cl = &res->cluster;

	switch (a->act) {
	case DRBD_TWOPC_SEND:
		if (a->msg.cmd == DRBD_TWOPC_PREPARE)
			cl->asked_at = jiffies;
		f->unsent |= drbd_twopc_send_to_nodes(res, a->nodes, &a->msg);
		break;
	case DRBD_TWOPC_CHECK:
		f->checked = true;
		f->check_tid = a->msg.tid;
		if (drbd_twopc_is_disconnect(&a->msg) &&
		    a->msg.target == res->node_id)
			twopc_call_on_conn(res, a->msg.initiator,
					   drbd_twopc_peer_leaves);
		if (a->msg.resize)
			drbd_resize_prepare_reply(res, a->msg.volume,
						  a->msg.size, &f->local);
		else
			f->local.rv = drbd_twopc_check_remote(res, &a->msg);
		break;
	case DRBD_TWOPC_HS_RESET:
		twopc_call_on_conn(res, a->node, drbd_handshake_begin);
		break;
	case DRBD_TWOPC_HS_SEND:
		twopc_call_on_conn(res, a->node, drbd_handshake_send);
		break;
	case DRBD_TWOPC_HS_RELEASE:
		twopc_call_on_conn(res, a->node, drbd_handshake_release);
		break;
	case DRBD_TWOPC_WRITE_BITMAP:
		drbd_write_bitmaps(res);
		break;
	case DRBD_TWOPC_APPLY:
		f->applied = true;
		drbd_sizes_expire_votes(res, &a->msg);
		if (a->msg.resize)
			f->rv = drbd_resize_apply(res, &a->msg,
						  &cl->acts.apply);
		else
			f->rv = drbd_twopc_commit_local(res, &a->msg,
							&cl->acts.apply);
		break;
	case DRBD_TWOPC_START_TIMER:
		cl->timer_tid[a->timer] = drbd_twopc_active(&cl->tp).tid;
		mod_delayed_work(drbd_twopc_wq, &cl->timer[a->timer],
				 msecs_to_jiffies(a->ms));
		break;
	case DRBD_TWOPC_STOP_TIMER:
		cancel_delayed_work(&cl->timer[a->timer]);
		break;
	case DRBD_TWOPC_DEFER:
		f->defer = true;
		f->defer_ms = a->ms;
		break;
	case DRBD_TWOPC_WAIT:
		drbd_twopc_finish_own(res, DRBD_SS_CONCURRENT_ST_CHG, true,
				      a->ms);
		break;
	case DRBD_TWOPC_BACK_OFF:
		drbd_twopc_finish_own(res, DRBD_SS_TIMEOUT, true, a->ms);
		break;
	case DRBD_TWOPC_DONE:
		if (cl->own)
			cl->own->refused_by =
				a->rv == DRBD_SS_CW_FAILED_BY_PEER ?
				a->node : DRBD_NO_NODE;
		drbd_twopc_finish_own(res, a->rv, false, a->ms);
		break;
	case DRBD_TWOPC_ENDED:
		drbd_twopc_drop_silent(res);
		drbd_twopc_clear_leaving(res);
		drbd_volumes_twopc_ended(res);
		wake_up_all(&cl->wait);
		break;
	case DRBD_TWOPC_SIZE:
		f->sized = true;
		f->rv = drbd_resize_decide(cl->own->resize, &cl->tp.reply,
					   &f->size);
		break;
	case DRBD_TWOPC_IN_DOUBT:
		if (a->msg.resize)
			drbd_resize_in_doubt(res, a->msg.volume, a->msg.size);
		else
			drbd_twopc_drop_peer(res, a->msg.initiator, &a->msg);
		break;
	case DRBD_TWOPC_SEND_84:
		drbd_send_request_84(res, a->node, &a->msg);
		break;
	}
}

static bool drbd_twopc_next_actions(struct drbd_resource *res,
				    struct twopc_followup *f)
{
	struct drbd_cluster *cl = &res->cluster;
	struct drbd_twopc_env env;

	if (!f->unsent && !f->checked && !f->sized && !f->applied)
		return false;
	guard(spinlock_irq)(&res->st.lock);
	drbd_twopc_fill_env(res, &env);
	if (f->unsent) {
		drbd_twopc_send_failed(&cl->tp, &env, f->unsent, &cl->acts);
		f->unsent = 0;
	} else if (f->checked) {
		f->checked = false;
		drbd_twopc_check_done(&cl->tp, &env, f->check_tid, &f->local,
				      &cl->acts);
	} else if (f->sized) {
		f->sized = false;
		drbd_twopc_size_done(&cl->tp, &env, f->rv, f->size, &cl->acts);
	} else {
		f->applied = false;
		drbd_twopc_applied(&cl->tp, &env, f->rv, &cl->acts);
	}
	return true;
}

/* Run the pending actions, and those that follow from their results. */
static void drbd_twopc_run_actions(struct drbd_resource *res,
				   struct twopc_followup *f)
{
	struct drbd_cluster *cl = &res->cluster;
	u32 mask = cl->own ? cl->own->req.mask : 0;
	bool role = mask & DRBD_STATE_ROLE && !(mask & DRBD_STATE_CONN);
	unsigned int i;

	lockdep_assert_held(&cl->mutex);
	if (role)
		mutex_lock(&cl->role_mutex);
	WRITE_ONCE(cl->action_task, current);
	do {
		/* Keep Outdated on disk until DRBD_TWOPC_IN_DOUBT has run. */
		if (!cl->leaving)
			drbd_outdate_early(res, NULL);
		for (i = 0; i < cl->acts.n; i++)
			drbd_twopc_run_action(res, &cl->acts.action[i], f);
		drbd_outdate_early(res, NULL);
	} while (drbd_twopc_next_actions(res, f));
	WRITE_ONCE(cl->action_task, NULL);
	if (role)
		mutex_unlock(&cl->role_mutex);
}

/* Bracket a call into the state machine; the end runs its actions. */
static void drbd_twopc_event_begin(struct drbd_resource *res,
				   struct drbd_twopc_env *env)
	__acquires(&res->st.lock)
{
	spin_lock_irq(&res->st.lock);
	drbd_twopc_fill_env(res, env);
}

static void drbd_twopc_event_end(struct drbd_resource *res)
	__releases(&res->st.lock)
{
	struct twopc_followup f = {};

	spin_unlock_irq(&res->st.lock);
	drbd_twopc_run_actions(res, &f);
}

static bool drbd_primary_depends_on_peers(struct drbd_resource *res)
{
	const struct drbd_state_vector *s = &res->st.s;
	unsigned int d;

	guard(spinlock_irq)(&res->st.lock);
	for (d = 0; d < s->ndev; d++) {
		if (s->dev[d].old.disk != DRBD_D_UP_TO_DATE)
			return s->old.role == DRBD_ROLE_PRIMARY;
	}
	return false;
}

/*
 * An initiator asks each of its neighbors directly. If it commits without
 * having done so, our connection to it is half open. Drop that first, or we
 * would consider ourselves connected to a Primary whose writes we miss.
 */
static void drbd_twopc_drop_half_open(struct drbd_resource *res,
				      const struct drbd_twopc_msg *commit)
{
	const struct drbd_twopc *tp = &res->cluster.tp;
	struct drbd_connection *conn;

	lockdep_assert_held(&res->cluster.mutex);

	if (tp->state != DRBD_TWOPC_REPLIED || tp->msg.tid != commit->tid ||
	    tp->parents & drbd_node_mask(tp->msg.initiator))
		return;
	conn = drbd_connection_find(res, tp->msg.initiator);
	if (!conn)
		return;
	if (drbd_conn_cstate(conn) == DRBD_C_CONNECTED)
		drbd_reconnect(conn, "peer has committed without asking us");
	drbd_connection_put(conn);
}

/*
 * Catch up if @commit comes after we have given up on it. An attach waits for
 * our UUIDs until we reconnect. An empty transaction outdates the far disks.
 */
static void drbd_twopc_late_commit(struct drbd_connection *conn,
				   const struct drbd_twopc_msg *commit)
{
	struct drbd_resource *res = conn->res;
	struct drbd_twopc *tp = &res->cluster.tp;
	bool attach = commit->tid == tp->forgotten_attach.tid;
	struct drbd_twopc_msg *msg =
		attach ? &tp->forgotten_attach : &tp->forgotten;

	if (!msg->tid || msg->tid != commit->tid ||
	    msg->initiator != commit->initiator)
		return;
	msg->tid = 0;
	if (attach && msg->initiator == conn->node_id)
		drbd_reconnect(conn, "attach was committed too late");
	guard(spinlock_irq)(&res->st.lock);
	drbd_cluster_queue_empty_twopc(res);
}

/* Is @msg part of a connect that we vote on, in a cluster with tiebreakers? */
static bool drbd_twopc_may_join(const struct drbd_resource *res,
				const struct drbd_twopc_env *env,
				const struct drbd_twopc_msg *msg)
{
	const struct drbd_twopc *tp = &res->cluster.tp;

	return res->st.s.quorum_on && env->diskless &&
	       tp->state != DRBD_TWOPC_IDLE && tp->msg.tid == msg->tid &&
	       tp->msg.initiator == msg->initiator &&
	       tp->msg.initiator != tp->me && drbd_twopc_is_connect(&tp->msg);
}

/*
 * Pass @msg to the state machine.
 *
 * A node that has left without quorum can get it back by connecting to any
 * member, and keep it with a tiebreaker after it has lost us. So it is a member
 * again from the PREPARE on, as the COMMIT may not reach us. Only the ABORT of
 * the initiator undoes that. The COMMIT adds the nodes behind it, which may be
 * those tiebreakers.
 */
static void drbd_twopc_feed(struct drbd_connection *conn,
			    struct drbd_twopc_env *env,
			    const struct drbd_twopc_msg *msg, bool waited)
{
	struct drbd_resource *res = conn->res;
	bool active = drbd_twopc_may_join(res, env, msg);
	u64 initiator = drbd_node_mask(msg->initiator);
	struct drbd_cluster *cl = &res->cluster;
	bool withdrawn = msg->cmd == DRBD_TWOPC_ABORT &&
			 !(msg->nodes_to_reach & initiator);

	if (active && msg->cmd == DRBD_TWOPC_COMMIT &&
	    msg->flags & DRBD_TWOPC_HAS_REACHABLE)
		env->members |= msg->reachable_nodes & DRBD_TWOPC_REAL_NODES;
	if (active && withdrawn)
		env->members &= ~cl->joining;
	if (withdrawn && cl->tp.msg.initiator == msg->initiator &&
	    cl->tp.msg.tid == msg->tid &&
	    drbd_twopc_role_value(&cl->tp.msg) == DRBD_ROLE_PRIMARY)
		cl->unseen_primaries &= ~initiator;
	drbd_twopc_packet(&cl->tp, env, conn->node_id, msg, waited, &cl->acts);
	if (!active && drbd_twopc_may_join(res, env, msg)) {
		u64 both = initiator | drbd_node_mask(msg->target);

		/* For the target itself, see quorum_premature(). */
		cl->joining = msg->target == res->node_id ? 0 :
							    both & ~env->members;
		env->members |= cl->joining;
	}
	res->st.s.old.members = env->members;
}

/*
 * Handle PREPARE, COMMIT or ABORT. Called by the receiver, which may have to
 * wait here for another transaction to end.
 */
void drbd_cluster_packet(struct drbd_connection *conn,
			 const struct drbd_twopc_msg *msg)
{
	struct drbd_resource *res = conn->res;
	const char *bad = drbd_twopc_bad_field(res->node_id, msg);
	struct drbd_cluster *cl = &res->cluster;
	struct drbd_twopc_env env;
	bool waited = false;
	struct twopc_followup f;

	trace_drbd_twopc_receive(res, drbd_node_mask(conn->node_id), msg);
	if (bad) {
		drbd_err(conn, "two-phase commit with bad %s\n", bad);
		drbd_conn_lost(conn, DRBD_C_PROTOCOL_ERROR);
		return;
	}
	/*
	 * Nodes that have lost us outdate their disks if our reply says that we
	 * have access to UpToDate data. That data may be on those very disks if
	 * we have not noticed the loss yet, so ping first.
	 */
	if (msg->cmd == DRBD_TWOPC_PREPARE && !msg->resize &&
	    drbd_primary_depends_on_peers(res))
		drbd_ping_peers(res);
	if (msg->cmd == DRBD_TWOPC_PREPARE && msg->initiator == conn->node_id &&
	    drbd_twopc_role_value(msg) == DRBD_ROLE_PRIMARY)
		drbd_reconcile_delay_promotion(conn);
	do {
		f = (struct twopc_followup) {};
		mutex_lock(&cl->mutex);
		if (drbd_twopc_bad_size(&cl->tp, msg)) {
			mutex_unlock(&cl->mutex);
			drbd_err(conn, "two-phase commit with bad size\n");
			drbd_conn_lost(conn, DRBD_C_PROTOCOL_ERROR);
			return;
		}
		if (msg->cmd == DRBD_TWOPC_COMMIT) {
			drbd_twopc_drop_half_open(res, msg);
			drbd_twopc_late_commit(conn, msg);
		}
		spin_lock_irq(&res->st.lock);
		drbd_twopc_fill_env(res, &env);
		env.known_volume = msg->volume == DRBD_NO_VOLUME ||
				   drbd_states_dev(&res->st, msg->volume) >= 0;
		drbd_twopc_feed(conn, &env, msg, waited);
		spin_unlock_irq(&res->st.lock);
		drbd_twopc_run_actions(res, &f);
		mutex_unlock(&cl->mutex);
		if (f.defer)
			wait_event_timeout(cl->wait,
					   !drbd_twopc_in_progress(res),
					   msecs_to_jiffies(f.defer_ms));
		waited = true;
	} while (f.defer);
}

/*
 * Validate a request. The sanitize_state() of 8.4 turns a connected Outdated
 * disk into UpToDate, so a diskless peer may ask for a promotion without data.
 */
static enum drbd_rv drbd_check_request_84(struct drbd_connection *conn,
					  const struct drbd_twopc_msg *msg)
{
	struct drbd_states *st = &conn->res->st;

	scoped_guard(spinlock_irq, &st->lock) {
		int c = drbd_states_conn(st, conn->node_id);
		int d = drbd_states_dev(st, msg->volume);

		if (c < 0 || st->s.conn[c].old.cstate != DRBD_C_CONNECTED)
			return DRBD_SS_IN_TRANSIENT_STATE;
		if (drbd_twopc_role_value(msg) == DRBD_ROLE_PRIMARY && d >= 0 &&
		    st->s.dev[d].old.disk == DRBD_D_OUTDATED &&
		    drbd_state_pd(&st->s, d, c)->old.disk <= DRBD_D_FAILED)
			return DRBD_SS_NO_UP_TO_DATE_DISK;
	}
	return drbd_twopc_check_remote(conn->res, msg);
}

/* With @ign_outd, a disk that cannot become Outdated is no error. */
static void drbd_apply_request_84(struct drbd_connection *conn,
				  const struct drbd_twopc_msg *msg,
				  bool ign_outd)
{
	struct drbd_resource *res = conn->res;
	struct drbd_peer_device *pd;
	struct drbd_change chg;
	unsigned long volume;

	drbd_change_begin(&chg, &res->st, DRBD_CHG_PREPARED | DRBD_CHG_HARD |
			  (ign_outd ? DRBD_CHG_IGN_OUTD : 0));
	chg.cause = "remote";
	drbd_twopc_propose_remote(&res->st, msg);
	xa_for_each(&conn->peer_devices, volume, pd) {
		if (drbd_twopc_role_value(msg) != DRBD_ROLE_UNKNOWN &&
		    (msg->volume == DRBD_NO_VOLUME || msg->volume == volume))
			pd->state.role = drbd_twopc_role_value(msg);
	}
	drbd_change_end(&chg);
	drbd_md_sync_all(res);
}

/* If we closed the control stream first, that could discard our reply. */
static void drbd_wait_peer_closes(struct drbd_connection *conn)
{
	unsigned int ms = 100 * READ_ONCE(conn->conf.ping_timeo);

	wait_event_timeout(conn->wait,
			   test_bit(DRBD_CONN_CONTROL_CLOSED, &conn->flags) ||
			   drbd_conn_cstate(conn) != DRBD_C_CONNECTED,
			   msecs_to_jiffies(ms));
}

/*
 * Handle P_STATE_CHG_REQ or P_CONN_ST_CHG_REQ in the receiver. The reply is
 * sent before the change, which may close the connection. An error drops it.
 */
int drbd_cluster_request_84(struct drbd_connection *conn,
			    const struct drbd_packet *p, bool known_volume)
{
	bool connection = p->kind->number == DRBD_P_CONN_ST_CHG_REQ;
	struct drbd_twopc_msg msg = {
		.cmd = DRBD_TWOPC_PREPARE,
		.initiator = conn->node_id,
		.target = conn->res->node_id,
		.volume = p->head.vnr,
		.mask = p->body.change.mask,
		.value = p->body.change.val & p->body.change.mask,
	};
	union drbd_wire_body reply = {};
	bool agreed = false;
	int err;

	/* Before protocol 100 a disconnect is requested for volume 0. */
	if (connection || drbd_twopc_conn_value(&msg) == DRBD_C_DISCONNECTING)
		msg.volume = DRBD_NO_VOLUME;

	guard(mutex)(&conn->res->cluster.mutex);
	if (!connection && !known_volume) {
		/* The peer may remove a volume that does not exist here. */
		if (msg.mask != DRBD_STATE_CONN ||
		    drbd_twopc_conn_value(&msg) != DRBD_R_OFF) {
			drbd_err(conn, "state change request for unknown volume %d\n",
				 p->head.vnr);
			return -EPROTO;
		}
		reply.retcode = DRBD_SS_NOTHING_TO_DO;
	} else if (conn->res->cluster.tp.state != DRBD_TWOPC_IDLE) {
		reply.retcode = DRBD_SS_CONCURRENT_ST_CHG;
	} else {
		reply.retcode = drbd_check_request_84(conn, &msg);
		agreed = reply.retcode >= DRBD_SS_SUCCESS;
	}
	if (agreed && drbd_twopc_is_disconnect(&msg))
		set_bit(DRBD_CONN_PEER_LEAVING, &conn->flags);
	drbd_outdate_early(conn->res, agreed ? &msg : NULL);
	err = drbd_send_packet(conn, connection ? DRBD_P_CONN_ST_CHG_REPLY :
						  DRBD_P_STATE_CHG_REPLY,
			       p->head.vnr, &reply, NULL, 0);
	if (!err && agreed && drbd_twopc_is_disconnect(&msg))
		drbd_wait_peer_closes(conn);
	if (!err && agreed)
		drbd_apply_request_84(conn, &msg, connection);
	drbd_outdate_early(conn->res, NULL);
	return err;
}

/* Are we applying our own transaction to connect this peer? */
static bool drbd_twopc_applying_connect(struct drbd_connection *conn)
{
	const struct drbd_twopc *tp = &conn->res->cluster.tp;

	guard(spinlock_irq)(&conn->res->st.lock);
	return tp->state == DRBD_TWOPC_APPLYING &&
	       drbd_twopc_connects(tp, conn->node_id);
}

/*
 * Wait until our commit that connects the peer has taken effect. The peer may
 * be done already, and what it sends next is not part of the handshake.
 */
void drbd_cluster_wait_connected(struct drbd_connection *conn)
{
	struct drbd_cluster *cl = &conn->res->cluster;

	wait_event_interruptible(cl->wait,
				 READ_ONCE(cl->tp.state) != DRBD_TWOPC_APPLYING ||
				 !drbd_twopc_applying_connect(conn));
}

/*
 * Queue the YES, NO or RETRY in @msg for processing. Any context.
 * Unless @rv_84 is 0, it is the result from an 8.4 peer, and replaces @msg.
 */
void drbd_cluster_reply(struct drbd_connection *conn,
			const struct drbd_twopc_msg *msg, enum drbd_rv rv_84)
{
	atomic_t *queued = &conn->res->cluster.queued[conn->node_id];
	struct twopc_queued_reply *reply = NULL;

	if (atomic_inc_return(queued) <= MAX_REPLIES)
		reply = kmalloc_obj(*reply, GFP_ATOMIC);
	if (!reply) {
		atomic_dec(queued);
		drbd_reconnect(conn, "cannot queue a two-phase commit reply");
		return;
	}
	cancel_delayed_work(&conn->probe_work);
	atomic_long_set(&conn->vote_wait, 0);
	reply->from = conn->node_id;
	reply->rv_84 = rv_84;
	reply->msg = *msg;
	llist_add(&reply->node, &conn->res->cluster.replies);
	queue_work(drbd_twopc_wq, &conn->res->cluster.work);
}

static void drbd_twopc_process_reply(struct drbd_resource *res,
				     struct twopc_queued_reply *reply)
{
	struct drbd_cluster *cl = &res->cluster;
	struct drbd_twopc_msg *msg = &reply->msg;
	struct drbd_twopc_env env;

	if (reply->rv_84) {
		drbd_twopc_event_begin(res, &env);
		drbd_twopc_84_replied(&cl->tp, &env, reply->from, reply->rv_84,
				      &cl->acts);
		drbd_twopc_event_end(res);
		return;
	}
	/* In a resize, the wire field of weak_nodes carries the size. */
	msg->resize = drbd_twopc_is_resize(&cl->tp, msg->initiator, msg->tid);
	if (msg->resize)
		swap(msg->size, msg->weak_nodes);
	trace_drbd_twopc_receive(res, drbd_node_mask(reply->from), msg);
	drbd_twopc_event_begin(res, &env);
	drbd_twopc_packet(&cl->tp, &env, reply->from, msg, false, &cl->acts);
	drbd_twopc_event_end(res);
}

/* Handle replies first: they arrived before the connection was lost. */
static void drbd_twopc_work(struct work_struct *work)
{
	struct drbd_resource *res =
		container_of(work, struct drbd_resource, cluster.work);
	struct drbd_cluster *cl = &res->cluster;
	struct twopc_queued_reply *reply, *next;
	struct drbd_twopc_env env;
	struct llist_node *list;
	u64 lost;
	int node;

	guard(mutex)(&cl->mutex);
	spin_lock_irq(&res->st.lock);
	lost = cl->lost;
	cl->lost = 0;
	spin_unlock_irq(&res->st.lock);
	list = llist_reverse_order(llist_del_all(&cl->replies));
	llist_for_each_entry_safe(reply, next, list, node) {
		drbd_twopc_process_reply(res, reply);
		atomic_dec(&cl->queued[reply->from]);
		kfree(reply);
	}
	for (node = 0; node < DRBD_NODES; node++) {
		if (!(lost & drbd_node_mask(node)))
			continue;
		drbd_twopc_event_begin(res, &env);
		drbd_twopc_lost(&cl->tp, &env, node, &cl->acts);
		drbd_twopc_event_end(res);
	}
}

void drbd_cluster_conn_lost(struct drbd_resource *res, int node_id)
{
	lockdep_assert_held(&res->st.lock);

	res->cluster.lost |= drbd_node_mask(node_id);
	queue_work(drbd_twopc_wq, &res->cluster.work);
}

/* Feed the handshake progress in @conn->hs to the state machine. */
void drbd_cluster_handshake_progress(struct drbd_connection *conn)
{
	struct drbd_resource *res = conn->res;
	struct drbd_twopc_env env;

	/* The peer must not preserve a quorum that rests on half-open links. */
	if (READ_ONCE(conn->hs.complete) && READ_ONCE(res->opts.quorum) &&
	    !drbd_ping_peers(res))
		return;
	guard(mutex)(&res->cluster.mutex);
	drbd_twopc_event_begin(res, &env);
	drbd_twopc_handshake_progress(&res->cluster.tp, &env, conn->node_id,
				      &conn->hs, &res->cluster.acts);
	drbd_twopc_event_end(res);
}

/* After a close, recheck a PREPARE that waits for read-only openers. */
void drbd_cluster_readers_closed(struct drbd_resource *res)
{
	struct drbd_cluster *cl = &res->cluster;
	struct twopc_followup f = {};

	guard(mutex)(&cl->mutex);
	if (cl->tp.state == DRBD_TWOPC_CHECKING && cl->tp.readers_waited) {
		cl->acts.n = 0;
		f.checked = true;
		f.check_tid = cl->tp.msg.tid;
		f.local.rv = drbd_twopc_check_remote(res, &cl->tp.msg);
		drbd_twopc_run_actions(res, &f);
	}
}

/*
 * The initiator may have a longer twopc-timeout, or may have got the last vote
 * just in time. So after a YES to a new role or size, wait once more if the
 * first parent can still bring the outcome. Others may be waiting for us.
 */
static bool drbd_twopc_extend_wait(struct drbd_resource *res)
{
	struct drbd_twopc *tp = &res->cluster.tp;
	u32 mask = tp->msg.mask & (DRBD_STATE_ROLE | DRBD_STATE_CONN);

	guard(spinlock_irq)(&res->st.lock);
	if (tp->state != DRBD_TWOPC_REPLIED || tp->answer != DRBD_TWOPC_YES)
		return false;
	if (!(tp->parents & tp->awaited) ||
	    (!tp->msg.resize && mask != DRBD_STATE_ROLE)) {
		if (FIELD_GET(DRBD_STATE_DISK, tp->msg.value) ==
		    DRBD_D_NEGOTIATING)
			tp->forgotten_attach = tp->msg;
		else
			tp->forgotten = tp->msg;
		return false;
	}
	tp->awaited = 0;
	queue_delayed_work(drbd_twopc_wq,
			   &res->cluster.timer[DRBD_TWOPC_TIMER_MAIN],
			   msecs_to_jiffies(DRBD_TWOPC_OUTLAST_MS));
	return true;
}

static void drbd_twopc_timer_expired(struct drbd_resource *res,
				     enum drbd_twopc_timer timer)
{
	struct drbd_cluster *cl = &res->cluster;
	struct drbd_twopc_env env;

	guard(mutex)(&cl->mutex);
	/* Restarted while we waited, maybe for another transaction? */
	if (delayed_work_pending(&cl->timer[timer]))
		return;
	if (timer == DRBD_TWOPC_TIMER_MAIN && drbd_twopc_extend_wait(res))
		return;
	drbd_twopc_event_begin(res, &env);
	drbd_twopc_expired(&cl->tp, &env, cl->timer_tid[timer], timer,
			   &cl->acts);
	drbd_twopc_event_end(res);
}

static void drbd_twopc_timeout_work(struct work_struct *work)
{
	struct drbd_resource *res = container_of(work, struct drbd_resource,
						 cluster.timer[DRBD_TWOPC_TIMER_MAIN].work);

	drbd_twopc_timer_expired(res, DRBD_TWOPC_TIMER_MAIN);
}

static void drbd_twopc_readers_work(struct work_struct *work)
{
	struct drbd_resource *res = container_of(work, struct drbd_resource,
						 cluster.timer[DRBD_TWOPC_TIMER_READERS].work);

	drbd_twopc_timer_expired(res, DRBD_TWOPC_TIMER_READERS);
}

/* End the active transaction early if there is no peer left to wait for. */
void drbd_cluster_expire(struct drbd_resource *res)
{
	struct drbd_twopc_env env;

	guard(spinlock_irq)(&res->st.lock);
	drbd_twopc_fill_env(res, &env);
	/* Recheck: the state change that triggered this may be stale. */
	if (drbd_twopc_in_progress(res) && !env.connected && !env.connecting)
		mod_delayed_work(drbd_twopc_wq,
				 &res->cluster.timer[DRBD_TWOPC_TIMER_MAIN], 0);
}

/* Complete an empty transaction when no peer is connected. */
static enum drbd_rv drbd_twopc_commit_alone(struct drbd_resource *res,
					    struct drbd_local_change *own,
					    struct drbd_change *chg)
{
	res->st.s.new.members = drbd_node_mask(res->node_id);
	own->modify(res, own, true);
	drbd_confirm_consistent_disks(res);
	chg->flags |= DRBD_CHG_FORCE_RECALC;
	return drbd_change_end(chg);
}

/*
 * Start one attempt. Returns false if it has already ended, with the result in
 * @own->rv.
 */
static bool drbd_twopc_start_attempt(struct drbd_resource *res,
				     struct drbd_local_change *own)
{
	struct drbd_cluster *cl = &res->cluster;
	struct drbd_state_cw cw = { .kind = DRBD_CW_NONE };
	struct drbd_state_vector *s = &res->st.s;
	unsigned int attempt = own->req.attempt, d;
	struct drbd_twopc_env env;
	struct drbd_change chg;
	struct twopc_followup f = {};
	enum drbd_rv rv = DRBD_SS_SUCCESS;
	u32 tid = get_random_u32() ?: 1;

	own->again = false;
	own->ms = 0;
	reinit_completion(&own->done);
	own->req = (struct drbd_twopc_request) {
		.volume = DRBD_NO_VOLUME,
		.target = DRBD_NO_NODE,
		.resume = own->resume,
		.no_retry = own->no_retry,
		.attempt = attempt,
	};
	drbd_change_begin(&chg, &res->st, own->flags);
	chg.cause = own->cause;
	if (!attempt)
		cl->own_since = jiffies;
	drbd_twopc_fill_env(res, &env);
	if (own->resize) {
		drbd_resize_fill_request(own->resize, &own->req);
	} else if (own->empty) {
		if (!env.connected) {
			own->rv = drbd_twopc_commit_alone(res, own, &chg);
			return false;
		}
	} else {
		own->modify(res, own, false);
		drbd_state_cluster_wide(s, own->flags, &cw);
		/* An 8.4 peer learns of a demotion from P_STATE alone. */
		if (cw.kind == DRBD_CW_NONE ||
		    (cw.kind == DRBD_CW_DEMOTE && env.peers_84)) {
			own->rv = drbd_change_end(&chg);
			own->why = chg.why;
			return false;
		}
		drbd_twopc_fill_request(&res->st, &cw, &own->req);
		if (cw.kind == DRBD_CW_PROMOTE) {
			env.data_access = false;
			for (d = 0; d < s->ndev; d++)
				env.data_access |=
					drbd_state_has_good_data(s, d,
								 DRBD_NEW);
		}
		rv = drbd_change_check(&chg);
		own->why = chg.why;
		drbd_state_begin(s);
	}
	cl->own = own;
	trace_drbd_twopc_begin(res, tid, &own->req);
	drbd_twopc_start(&cl->tp, &env, &own->req, rv, tid, &cl->acts);
	drbd_change_cancel(&chg);
	/* Not earlier: the end of another transaction would clear the flag. */
	if (cw.kind == DRBD_CW_DISCONNECT &&
	    drbd_twopc_active(&cl->tp).initiator == res->node_id)
		twopc_call_on_conn(res, cw.target, drbd_twopc_peer_leaves);
	drbd_twopc_run_actions(res, &f);
	return true;
}

static void drbd_twopc_abort_own(struct drbd_resource *res)
{
	struct drbd_cluster *cl = &res->cluster;
	struct drbd_twopc_env env;

	guard(mutex)(&cl->mutex);
	if (!cl->own)
		return;
	drbd_twopc_event_begin(res, &env);
	drbd_twopc_interrupt(&cl->tp, &env, &cl->acts);
	drbd_twopc_event_end(res);
}

/*
 * Change the state, by two-phase commit if necessary. May sleep for a long
 * time. The caller holds @res->change or otherwise excludes concurrent callers.
 */
enum drbd_rv drbd_change_cluster(struct drbd_resource *res,
				 struct drbd_local_change *own)
{
	struct drbd_cluster *cl = &res->cluster;
	bool waits;

	init_completion(&own->done);
	own->refused_by = DRBD_NO_NODE;
	do {
		mutex_lock(&cl->mutex);
		waits = drbd_twopc_start_attempt(res, own);
		mutex_unlock(&cl->mutex);
		if (waits && wait_for_completion_interruptible(&own->done)) {
			drbd_twopc_abort_own(res);
			wait_for_completion(&own->done);
			break;
		}
		if (!own->again)
			break;
		if (own->rv == DRBD_SS_TIMEOUT)
			/* Random, so that initiators don't collide again. */
			msleep_interruptible(get_random_u32_below(own->ms + 1));
		else
			wait_event_interruptible_timeout(cl->wait,
							 !drbd_twopc_in_progress(res),
							 msecs_to_jiffies(own->ms));
	} while (!signal_pending(current));
	return own->again ? DRBD_SS_INTERRUPTED : own->rv;
}

/*
 * Log why drbd_change_cluster() failed with @rv, and add the reason to @cmd, if
 * not NULL.
 */
void drbd_change_refused(struct drbd_resource *res,
			 struct drbd_local_change *own, enum drbd_rv rv,
			 struct drbd_cmd *cmd)
{
	struct drbd_connection *conn;
	struct drbd_change chg;

	/* Propose it again, so that the log shows what was requested. */
	drbd_change_begin(&chg, &res->st, own->flags);
	chg.cause = own->cause;
	chg.why = own->why;
	if (own->modify)
		own->modify(res, own, false);
	drbd_log_change_failed(&chg, rv, own->refused_by);
	drbd_change_cancel(&chg);
	if (!cmd)
		return;
	if (own->why.text[0])
		drbd_cmd_text(cmd, "%s", own->why.text);
	if (rv != DRBD_SS_CW_FAILED_BY_PEER || own->refused_by == DRBD_NO_NODE)
		return;
	conn = drbd_connection_find(res, own->refused_by);
	if (conn) {
		drbd_cmd_text(cmd, DRBD_TEXT_DECLINED, conn->conf.name,
			      conn->node_id);
		drbd_connection_put(conn);
	}
}

static void drbd_twopc_empty_modify(struct drbd_resource *res,
				    struct drbd_local_change *own, bool apply)
{
	if (own->resume)
		res->st.s.new.resume_held = false;
}

static void drbd_twopc_empty_work(struct work_struct *work)
{
	struct drbd_resource *res =
		container_of(work, struct drbd_resource,
			     cluster.empty_work.work);
	struct drbd_cluster *cl = &res->cluster;
	struct drbd_local_change own = {
		.modify = drbd_twopc_empty_modify,
		.empty = true,
		.no_retry = true,
	};
	unsigned int delay = 0;
	enum drbd_rv rv;
	bool again;

	/* Another change is in progress; try again shortly. */
	if (down_trylock(&res->change)) {
		queue_delayed_work(drbd_wait_wq, &cl->empty_work,
				   msecs_to_jiffies(20));
		return;
	}
	spin_lock_irq(&res->st.lock);
	own.resume = !cl->empty_due && cl->resume_due &&
		     res->st.s.old.resume_held;
	if (!cl->empty_due)
		cl->resume_due = false;
	if (!cl->empty_due && !own.resume) {
		cl->attempt = 0;
		spin_unlock_irq(&res->st.lock);
		up(&res->change);
		return;
	}
	cl->empty_due = false;
	cl->empty_running = true;
	spin_unlock_irq(&res->st.lock);
	own.cause = own.resume ? "primary-resume" : "lost-peer";
	/* I/O may be held for this one, so limit the backoff. */
	own.req.attempt = min(cl->attempt, 1U);
	rv = drbd_change_cluster(res, &own);
	up(&res->change);
	spin_lock_irq(&res->st.lock);
	cl->empty_running = false;
	/*
	 * Requeue rather than loop, to let in other changes that may not need
	 * the unresponsive peer.
	 */
	if (rv == DRBD_SS_TIMEOUT || rv == DRBD_SS_CONCURRENT_ST_CHG) {
		cl->empty_due |= !own.resume;
		cl->resume_due |= own.resume;
		delay = get_random_u32_below(own.ms + 1);
		if (cl->attempt < DRBD_QUICK_RETRIES) {
			if (rv == DRBD_SS_CONCURRENT_ST_CHG)
				delay >>= DRBD_QUICK_RETRIES - cl->attempt;
			cl->attempt++;
		}
	} else {
		cl->attempt = 0;
		if (!own.resume && !cl->empty_due)
			res->try_up_to_date = false;
	}
	again = cl->empty_due || cl->resume_due;
	spin_unlock_irq(&res->st.lock);
	wake_up_all(&res->st.wait);
	if (again)
		queue_delayed_work(drbd_wait_wq, &cl->empty_work,
				   msecs_to_jiffies(delay));
}

/* Schedule an empty transaction to learn which nodes are still reachable. */
void drbd_cluster_queue_empty_twopc(struct drbd_resource *res)
{
	lockdep_assert_held(&res->st.lock);

	res->cluster.empty_due = true;
	mod_delayed_work(drbd_wait_wq, &res->cluster.empty_work, 0);
}

/* Schedule the empty transaction of a Primary that has regained data access. */
void drbd_cluster_queue_resume(struct drbd_resource *res)
{
	lockdep_assert_held(&res->st.lock);

	res->cluster.resume_due = true;
	mod_delayed_work(drbd_wait_wq, &res->cluster.empty_work, 0);
}

void drbd_cluster_init(struct drbd_resource *res)
{
	struct drbd_cluster *cl = &res->cluster;

	mutex_init(&cl->mutex);
	mutex_init(&cl->role_mutex);
	drbd_twopc_init(&cl->tp, res->node_id);
	INIT_DELAYED_WORK(&cl->timer[DRBD_TWOPC_TIMER_MAIN],
			  drbd_twopc_timeout_work);
	INIT_DELAYED_WORK(&cl->timer[DRBD_TWOPC_TIMER_READERS],
			  drbd_twopc_readers_work);
	INIT_DELAYED_WORK(&cl->empty_work, drbd_twopc_empty_work);
	INIT_WORK(&cl->work, drbd_twopc_work);
	init_llist_head(&cl->replies);
	init_waitqueue_head(&cl->wait);
}

/* @res has no connections left, but its state worker may still queue work. */
void drbd_cluster_stop(struct drbd_resource *res)
{
	struct drbd_cluster *cl = &res->cluster;
	struct twopc_queued_reply *reply, *next;

	disable_delayed_work_sync(&cl->empty_work);
	disable_delayed_work_sync(&cl->timer[DRBD_TWOPC_TIMER_MAIN]);
	disable_delayed_work_sync(&cl->timer[DRBD_TWOPC_TIMER_READERS]);
	cancel_work_sync(&cl->work);
	llist_for_each_entry_safe(reply, next, llist_del_all(&cl->replies), node)
		kfree(reply);
}
