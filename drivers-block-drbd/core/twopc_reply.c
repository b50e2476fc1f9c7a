// SPDX-License-Identifier: GPL-2.0-only
/*
 * Collecting and evaluating the replies to a PREPARE
 *
 * The initiator and each forwarding node wait for replies in the same way.
 * RETRY ends the wait at once: the transaction will be repeated and should make
 * way for the one that it collided with. A refusal, however, waits for a
 * connect handshake in progress. Its result is more useful than the refusal,
 * and both endpoints must reach the same conclusion.
 */

#include <linux/export.h>
#include <linux/minmax.h>

#include "twopc_reply.h"

/* Is the outcome decided? */
bool drbd_twopc_ready(const struct drbd_twopc_votes *votes)
{
	if (votes->local_abort || votes->retry)
		return true;
	if (votes->hs_needed && !votes->hs_complete)
		return false;
	return votes->own_failed || votes->no || votes->yes == votes->asked;
}
EXPORT_SYMBOL_GPL(drbd_twopc_ready);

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
	/* Unlike DRBD_SS_HANDSHAKE_RETRY, this neither outdates nor demotes. */
	if (votes->hs_needed && votes->hs_sizes_differ)
		return DRBD_SS_CONCURRENT_ST_CHG;
	return DRBD_SS_SUCCESS;
}
EXPORT_SYMBOL_GPL(drbd_twopc_verdict);

/* The reply to the parents for a drbd_twopc_verdict() */
enum drbd_twopc_cmd drbd_twopc_answer(enum drbd_rv verdict)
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
EXPORT_SYMBOL_GPL(drbd_twopc_answer);

/* Returns false if @from was not asked or has already replied. */
bool drbd_twopc_count(struct drbd_twopc_votes *votes, int from, enum drbd_twopc_cmd answer)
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
EXPORT_SYMBOL_GPL(drbd_twopc_count);

/* Merge a YES. Weak nodes are a complement, so unknown node ids are weak. */
void drbd_twopc_merge(struct drbd_twopc_reply *sum, const struct drbd_twopc_msg *yes)
{
	sum->reachable_nodes |= yes->reachable_nodes & DRBD_TWOPC_REAL_NODES;
	sum->primary_nodes |= yes->primary_nodes & DRBD_TWOPC_REAL_NODES;
	sum->weak_nodes |= yes->weak_nodes;
	sum->max_size = min(sum->max_size, yes->size);
}
EXPORT_SYMBOL_GPL(drbd_twopc_merge);
