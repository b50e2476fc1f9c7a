// SPDX-License-Identifier: GPL-2.0-only
/*
 * State change requests to and from a DRBD 8.4 peer
 *
 * With 8.4 there are two nodes and no prepare phase: the peer validates,
 * replies and applies the change, then the requester applies it. A request
 * occupies the transaction slot, so it never overlaps a two-phase commit. It
 * has no timeout because it cannot be withdrawn; a dead peer is detected by
 * pings, and its state no longer matters then.
 */

#include <linux/export.h>

#include "twopc_84.h"
#include "twopc_parts.h"

/* First protocol version with volumes and P_CONN_ST_CHG_REQ */
#define PROTO_VOLUMES		100
/* First protocol version with two-phase commit */
#define PROTO_TWOPC		110

/* True for P_CONN_ST_CHG_REQ, false for P_STATE_CHG_REQ */
bool drbd_twopc_84_of_connection(int protocol, s32 volume)
{
	return protocol >= PROTO_VOLUMES && volume == DRBD_NO_VOLUME;
}
EXPORT_SYMBOL_GPL(drbd_twopc_84_of_connection);

/* 8.4 does not track reachability, so an empty transaction stays local. */
void drbd_twopc_84_ask(struct drbd_twopc *tp, const struct drbd_twopc_env *env, int peer,
		       struct drbd_twopc_actions *acts)
{
	struct drbd_twopc_action *action;

	tp->verdict_first = true;
	if (drbd_twopc_is_empty(&tp->msg)) {
		drbd_twopc_i_apply(tp, env, tp->reply.reachable_nodes, acts);
		return;
	}
	tp->state = DRBD_TWOPC_ASKING_84;
	tp->votes.asked = drbd_node_mask(peer);
	action = drbd_twopc_add(acts, DRBD_TWOPC_SEND_84);
	action->node = peer;
	drbd_twopc_add_msg(acts, action, &tp->msg);
}

/*
 * Handle the reply of an 8.4 peer. Only the sign of @rv and
 * DRBD_SS_CONCURRENT_ST_CHG mean the same in all versions.
 */
void drbd_twopc_84_replied(struct drbd_twopc *tp, const struct drbd_twopc_env *env, int from,
			   enum drbd_rv rv, struct drbd_twopc_actions *acts)
{
	u64 node = drbd_node_mask(from);

	acts->n = 0;
	acts->nmsgs = 0;
	if (tp->state != DRBD_TWOPC_ASKING_84 || !(tp->votes.asked & node))
		return;
	tp->gone = node;
	if (rv >= DRBD_SS_SUCCESS) {
		drbd_twopc_i_apply(tp, env, tp->reply.reachable_nodes, acts);
	} else if (rv == DRBD_SS_CONCURRENT_ST_CHG) {
		drbd_twopc_i_decide(tp, env, DRBD_SS_CONCURRENT_ST_CHG, acts);
	} else {
		tp->votes.no = node;
		drbd_twopc_i_decide(tp, env, DRBD_SS_CW_FAILED_BY_PEER, acts);
	}
}
EXPORT_SYMBOL_GPL(drbd_twopc_84_replied);

struct drbd_twopc_84_next drbd_twopc_84_received(const struct drbd_twopc *tp,
						 const struct drbd_twopc_84_request *req)
{
	struct drbd_twopc_84_next next = { .step = DRBD_TWOPC_84_BAD };

	if (req->protocol >= PROTO_TWOPC)
		return next;
	if (!req->connection && !req->known_volume) {
		/* The peer removed a volume that does not exist here. */
		if (req->mask == DRBD_TWOPC_CONN_MASK &&
		    req->value == DRBD_R_OFF << DRBD_TWOPC_CONN_SHIFT) {
			next.step = DRBD_TWOPC_84_REPLY;
			next.rv = DRBD_SS_NOTHING_TO_DO;
		}
		return next;
	}
	if (tp->state != DRBD_TWOPC_IDLE) {
		next.step = DRBD_TWOPC_84_REPLY;
		next.rv = DRBD_SS_CONCURRENT_ST_CHG;
		return next;
	}
	next.step = DRBD_TWOPC_84_CHECK;
	next.ign_outd = req->connection;
	return next;
}
EXPORT_SYMBOL_GPL(drbd_twopc_84_received);
