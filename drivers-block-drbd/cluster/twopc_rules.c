// SPDX-License-Identifier: GPL-2.0-only
/*
 * Stateless rules of the two-phase commit
 *
 * A node takes part in one transaction at a time, and only its initiator
 * decides the outcome. Priority (the lower node id) therefore only applies when
 * a node's own attempt meets another one. Otherwise, another initiator's later
 * transaction gets RETRY, and randomized exponential backoff separates them.
 *
 * Data only flows between neighbors. A node that reaches a Primary only
 * indirectly is "weak" and gets none of its writes, so two Primaries that are
 * not neighbors would diverge. The exception is diskless Primaries with common
 * neighbors ("servers"), which order the writes.
 */

#include <linux/bitops.h>
#include <linux/minmax.h>

#include "twopc_rules.h"

/*
 * Handle a PREPARE for @new from @from while @active may be running; @parents
 * are the nodes that sent us the PREPARE of @active.
 *
 * The next transaction of the same initiator can overtake the COMMIT or ABORT
 * of @active on another path, and then waits for it. It must not wait if it
 * comes from a parent: that stops the stream on which the outcome would come.
 */
enum drbd_twopc_order drbd_twopc_arbitrate(int me, struct drbd_twopc_id active,
					   u64 parents,
					   struct drbd_twopc_id new, int from)
{
	if (active.initiator == DRBD_NO_NODE)
		return DRBD_TWOPC_ORDER_ACCEPT;
	if (active.initiator == new.initiator) {
		if (active.tid == new.tid)
			return DRBD_TWOPC_ORDER_DUPLICATE;
		return parents & drbd_node_mask(from) ? DRBD_TWOPC_ORDER_BUSY :
							DRBD_TWOPC_ORDER_WAIT;
	}
	if (active.initiator == me && new.initiator < me)
		return DRBD_TWOPC_ORDER_YIELD;
	return DRBD_TWOPC_ORDER_BUSY;
}

/*
 * A volume that does not exist here must not block the nodes that have it. A
 * resize affects every node that has the volume.
 */
enum drbd_twopc_scope drbd_twopc_scope(int me, const struct drbd_twopc_msg *msg,
				       u64 connected, u64 connecting,
				       bool known_volume)
{
	u64 near = connected;

	if (msg->resize)
		return known_volume ? DRBD_TWOPC_VOLUME : DRBD_TWOPC_NOT_LOCAL;
	if (msg->target != DRBD_NO_NODE && msg->target != me)
		return DRBD_TWOPC_NOT_LOCAL;
	if (drbd_twopc_conn_value(msg) >= 0)
		near |= connecting;
	if (!(near & drbd_node_mask(msg->initiator)))
		return DRBD_TWOPC_NOT_LOCAL;
	if (msg->volume == DRBD_NO_VOLUME)
		return DRBD_TWOPC_CONNECTION;
	return known_volume ? DRBD_TWOPC_VOLUME : DRBD_TWOPC_NOT_LOCAL;
}

/*
 * Does the initiator send COMMIT before it applies the change? It does for a
 * demotion, attach, detach, resize, and as the source of a verify or bitmap
 * exchange, so that the peers know first; and for a connect or disconnect,
 * where COMMIT uses that connection. Not valid for empty transactions.
 */
bool drbd_twopc_commit_sent_first(const struct drbd_twopc_msg *msg)
{
	if (msg->resize)
		return true;
	switch (drbd_twopc_conn_value(msg)) {
	case DRBD_C_CONNECTED:
		return msg->volume == DRBD_NO_VOLUME;
	case DRBD_C_DISCONNECTING:
	case DRBD_R_VERIFY_S:
	case DRBD_R_WF_BITMAP_S:
		return true;
	case -1:
		break;
	default:
		return false;
	}
	if (drbd_twopc_role_value(msg) != DRBD_ROLE_UNKNOWN)
		return drbd_twopc_role_value(msg) == DRBD_ROLE_SECONDARY;
	return msg->mask & DRBD_STATE_DISK;
}

/* May these nodes be Primary together? Checked on promote and connect. */
enum drbd_rv drbd_twopc_check_primaries(const struct drbd_twopc_primaries *p)
{
	u64 servers = ~p->weak_nodes;

	if (hweight64(p->primary_nodes) <= 1)
		return DRBD_SS_SUCCESS;
	/* Other Primaries that are neighbors have checked their own option. */
	if (!(p->two_primaries & p->configured) &&
	    p->primary_nodes & (p->weak_nodes | drbd_node_mask(p->me)))
		return DRBD_SS_TWO_PRIMARIES;
	if (!(p->primary_nodes & p->weak_nodes))
		return DRBD_SS_SUCCESS;
	/* The weak nodes never include the initiator of a connect. */
	if (!servers || (p->far && servers == drbd_node_mask(p->me)))
		return DRBD_SS_WEAKLY_CONNECTED;
	if ((p->primary_nodes & drbd_node_mask(p->me) && p->have_disk) ||
	    p->primary_nodes & p->up_to_date)
		return DRBD_SS_WEAKLY_CONNECTED;
	if (servers & p->configured & ~p->two_primaries)
		return DRBD_SS_TWO_PRIMARIES;
	return DRBD_SS_SUCCESS;
}

/* Both are minimums: the random backoff can be close to zero. */
#define LAST_DISK_ATTEMPTS	4
#define LAST_DISK_MS		2000

/* All nodes have agreed. Must the initiator ask them again? */
bool drbd_twopc_votes_are_stale(const struct drbd_twopc *tp,
				const struct drbd_twopc_env *env)
{
	u64 known = env->connected | (env->diskless & ~env->diskful) |
		    drbd_node_mask(tp->me);

	/*
	 * A Primary that expects to keep its data names the weak nodes. If we
	 * know all the others, one of us has yet to get a P_STATE.
	 */
	if (env->takes_last_disk && !(~tp->reply.weak_nodes & ~known) &&
	    (tp->attempt < LAST_DISK_ATTEMPTS || env->own_ms < LAST_DISK_MS))
		return true;
	/*
	 * The votes may have counted on a disk that has failed since. Ask
	 * again, or the COMMIT could outdate the last good one. Nor commit if
	 * the target was lost since its vote: with the connection already gone,
	 * the caller would not apply a disk=Outdated that the request has.
	 */
	return drbd_twopc_is_disconnect(&tp->msg) &&
	       (env->good_disks < tp->good_disks ||
		!(env->connected & drbd_node_mask(tp->msg.target)));
}

/*
 * Exclusive upper bound for the random delay after failed @attempt (from 1).
 * @retry_timeout is in 0.1 s; @connections counts Connecting and Connected.
 */
unsigned int drbd_twopc_backoff_ms(unsigned int retry_timeout,
				   unsigned int connections,
				   unsigned int attempt)
{
	return retry_timeout * 100 * connections << min(attempt, 5U);
}

/*
 * The members after a commit. @reachable is NULL if the commit has no
 * trustworthy mask; @joining is always included. The result may include dead
 * nodes but must include all live ones.
 */
u64 drbd_twopc_members(u64 members, const u64 *reachable, u64 joining)
{
	return ((reachable ? *reachable : members) | joining) &
	       DRBD_TWOPC_REAL_NODES;
}

#define CONNECT_AGAIN_MS	50
#define CONNECT_READERS_MS	100
#define CONNECT_CONFLICT_MS	1000

/* Capped: a Connecting peer may drop the link after 10 * ping-timeout idle. */
static unsigned int connect_delay_ms(unsigned int first_ms,
				     unsigned int failures)
{
	return min(first_ms << min(failures / 2, 5U), CONNECT_CONFLICT_MS);
}

/*
 * The initiator's next step after a failed connect attempt.
 * A Primary is only demoted as a result if its I/O is suspended.
 */
struct drbd_twopc_connect_next
drbd_twopc_after_connect(const struct drbd_twopc_connect_try *attempt)
{
	struct drbd_twopc_connect_next next = {
		.step = DRBD_TWOPC_CONNECT_AGAIN,
	};

	switch (attempt->rv) {
	case DRBD_SS_TIMEOUT:
	case DRBD_SS_CONCURRENT_ST_CHG:
	case DRBD_SS_IN_TRANSIENT_STATE:
		next.delay_ms =
			connect_delay_ms(CONNECT_AGAIN_MS, attempt->failures);
		return next;
	case DRBD_SS_PRIMARY_READER:
		next.delay_ms =
			connect_delay_ms(CONNECT_READERS_MS, attempt->failures);
		return next;
	case DRBD_SS_CW_FAILED_BY_PEER:
	case DRBD_SS_TWO_PRIMARIES:
		/*
		 * With force-secondary, the other Primary may yet step down.
		 * We only know our own option, and assume that it has the same.
		 */
		if (!attempt->retry_connect &&
		    !(attempt->force_secondary &&
		      (attempt->primary ||
		       attempt->rv == DRBD_SS_TWO_PRIMARIES)))
			next.step = DRBD_TWOPC_CONNECT_GIVE_UP;
		next.demote = attempt->primary && attempt->suspended &&
			      attempt->force_secondary;
		break;
	case DRBD_SS_HANDSHAKE_RETRY:
		break;
	case DRBD_SS_HANDSHAKE_DISCONNECT:
		next.step = DRBD_TWOPC_CONNECT_GIVE_UP;
		break;
	default:
		next.step = DRBD_TWOPC_CONNECT_LOST;
		break;
	}
	if (next.step == DRBD_TWOPC_CONNECT_AGAIN)
		next.delay_ms = CONNECT_CONFLICT_MS;
	return next;
}

/*
 * Resync direction for the area that a resize added. Without a diskful Primary,
 * the data spreads from the initiator along the paths of the PREPARE (@parents,
 * @children). On a tie the lower node id is the source.
 */
enum drbd_twopc_resync drbd_twopc_resize_resync(int me, int peer,
						u64 diskful_primaries,
						u64 parents, u64 children)
{
	u64 peer_mask = drbd_node_mask(peer);
	bool source, target;

	if (diskful_primaries) {
		source = diskful_primaries & drbd_node_mask(me);
		target = diskful_primaries & peer_mask;
	} else {
		source = children & peer_mask;
		target = parents & peer_mask;
	}
	if (source && (!target || me < peer))
		return DRBD_TWOPC_RESYNC_SOURCE;
	return target ? DRBD_TWOPC_RESYNC_TARGET : DRBD_TWOPC_RESYNC_NONE;
}

/*
 * Collecting and evaluating the replies to a PREPARE
 *
 * The initiator and each forwarding node wait for replies in the same way.
 * RETRY ends the wait at once: the transaction will be repeated and should make
 * way for the one that it collided with. A refusal, however, waits for a
 * connect handshake in progress: if that asks for a retry or a disconnect, both
 * ends of the new connection must act on it, whatever other nodes have replied.
 */

/* Is the outcome decided? */
bool drbd_twopc_ready(const struct drbd_twopc_votes *votes)
{
	if (votes->local_abort || votes->retry)
		return true;
	if (votes->hs_needed && !votes->hs_complete)
		return false;
	return votes->own_failed || votes->no || votes->yes == votes->asked;
}

/* The outcome, once drbd_twopc_ready() */
enum drbd_rv drbd_twopc_verdict(const struct drbd_twopc_votes *votes)
{
	if (votes->local_abort || votes->retry)
		return DRBD_SS_CONCURRENT_ST_CHG;
	if (votes->hs_needed && votes->hs_retry)
		return DRBD_SS_HANDSHAKE_RETRY;
	if (votes->hs_needed && votes->hs_disconnect)
		return DRBD_SS_HANDSHAKE_DISCONNECT;
	if (votes->no || votes->own_failed)
		return DRBD_SS_CW_FAILED_BY_PEER;
	/* Retry soon; the next attempt offers the sizes as adjusted by now. */
	if (votes->hs_needed && votes->hs_sizes_differ)
		return DRBD_SS_CONCURRENT_ST_CHG;
	return DRBD_SS_SUCCESS;
}

/* The reply to the parents for a drbd_twopc_verdict() */
enum drbd_twopc_cmd drbd_twopc_reply_cmd(enum drbd_rv verdict)
{
	switch (verdict) {
	case DRBD_SS_SUCCESS:
		return DRBD_TWOPC_YES;
	case DRBD_SS_CONCURRENT_ST_CHG:
	case DRBD_SS_HANDSHAKE_RETRY:
		return DRBD_TWOPC_RETRY;
	default:
		return DRBD_TWOPC_NO;
	}
}

/* Returns false if @from was not asked or has already replied. */
bool drbd_twopc_count_reply(struct drbd_twopc_votes *votes, int from,
			    enum drbd_twopc_cmd answer)
{
	u64 node = drbd_node_mask(from);

	if (!(node & votes->asked & ~(votes->yes | votes->no | votes->retry)))
		return false;
	if (answer == DRBD_TWOPC_YES)
		votes->yes |= node;
	else if (answer == DRBD_TWOPC_NO)
		votes->no |= node;
	else
		votes->retry |= node;
	return true;
}

/* Merge a YES. weak_nodes is a complement, so it keeps its unused bits. */
void drbd_twopc_merge(struct drbd_twopc_reply *sum,
		      const struct drbd_twopc_msg *yes)
{
	sum->reachable_nodes |= yes->reachable_nodes & DRBD_TWOPC_REAL_NODES;
	sum->primary_nodes |= yes->primary_nodes & DRBD_TWOPC_REAL_NODES;
	sum->weak_nodes |= yes->weak_nodes;
	/* A Primary with data would have set at least those unused bits. */
	if (!yes->weak_nodes)
		sum->incapable |= yes->primary_nodes & DRBD_TWOPC_REAL_NODES;
	sum->max_size = min(sum->max_size, yes->size);
}

/*
 * The Primaries outside @near, whose writes this node misses. Those without
 * access to data do not count: our disk may be the last good copy.
 */
u64 drbd_twopc_far_primaries(const struct drbd_twopc_msg *commit, u64 near)
{
	if (commit->flags & DRBD_TWOPC_PRI_INCAPABLE)
		return 0;
	return commit->primary_nodes & DRBD_TWOPC_REAL_NODES & ~near;
}

/* Does @msg disconnect the initiator from @node, and outdate that node? */
bool drbd_twopc_outdates(const struct drbd_twopc_msg *msg, int node)
{
	return drbd_twopc_is_disconnect(msg) && msg->target == node &&
	       msg->mask & DRBD_STATE_PDSK;
}

/*
 * A diskless @client that has restarted does not know that it has left the disk
 * of @node behind. Until that node knows, the two must not connect: the client
 * would preserve its quorum if we were lost.
 */
static bool breaks_tie_for_stale(const struct drbd_twopc_env *env, int client,
				 int node)
{
	return env->diskless & drbd_node_mask(client) &&
	       env->unaware & drbd_node_mask(node);
}

/*
 * A diskless Primary relies on our quorum, and resumes I/O when its empty
 * transaction commits. If we have just lost quorum, our YES on the control
 * stream could overtake the P_STATE that says so. The state worker sends that
 * packet (effects_pending) and then schedules our own empty transaction
 * (empty_pending), which follows it on the data stream. Wait for both. A peer
 * that is lost after we have forwarded the PREPARE has to vote all the same.
 */
bool drbd_twopc_vote_too_early(const struct drbd_twopc_env *env,
			       const struct drbd_twopc_msg *msg)
{
	if (drbd_twopc_is_connect(msg) && msg->target != DRBD_NO_NODE)
		return breaks_tie_for_stale(env, msg->initiator, msg->target) ||
		       breaks_tie_for_stale(env, msg->target, msg->initiator);
	return (env->empty_pending || env->effects_pending) &&
	       !env->quorate && env->have_disk && !env->primary &&
	       drbd_twopc_is_empty(msg) &&
	       env->primary_peers & drbd_node_mask(msg->initiator);
}
