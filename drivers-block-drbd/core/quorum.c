// SPDX-License-Identifier: GPL-2.0-only
/*
 * Quorum calculation
 *
 * A partition may only write if no other one can. The basic rule is that a
 * majority of the nodes with a disk must be reachable. Two refinements keep a
 * cluster running while nodes leave one by one:
 * - Nodes that cannot take over do not vote: Outdated ones, and those that left
 *   a partition with quorum. This is how the last node standing keeps quorum.
 *   As the latter could connect to each other, this only applies if the
 *   unreachable nodes could not form a quorum and none of them is in an unknown
 *   state.
 * - With an even number of voters, diskless nodes break the tie. Both halves
 *   may see the same tiebreaker one after the other, so it can only preserve
 *   quorum, never restore it.
 *
 * A diskless node has no metadata about unconfigured nodes. It trusts UpToDate
 * peers that have quorum.
 *
 * This file computes the real quorum, even if the option is off; I/O is subject
 * to the enforced quorum. The tiebreaker must use the real one: the enforced
 * one is always true while the option is off, and enabling the option would let
 * a tiebreaker preserve that.
 */

#include <linux/export.h>
#include <linux/string.h>

#include "quorum.h"

/* Number of nodes that option value @setting requires; 0 if it is off */
unsigned int drbd_quorum_need(u32 setting, unsigned int voters)
{
	switch (setting) {
	case DRBD_QUORUM_MAJORITY:
		return voters / 2 + 1;
	case DRBD_QUORUM_ALL:
		return voters;
	default:
		return setting;
	}
}
EXPORT_SYMBOL_GPL(drbd_quorum_need);

/* Metadata is only available once Attaching has been committed. */
static bool diskless_view(const struct drbd_quorum_self *self)
{
	return self->disk <= DRBD_D_ATTACHING || self->old_disk < DRBD_D_ATTACHING;
}

enum drbd_vote drbd_quorum_own_vote(const struct drbd_quorum_self *self)
{
	if (diskless_view(self)) {
		if (self->disk != DRBD_D_DISKLESS)
			return DRBD_VOTE_NONE;
		return self->intentional_diskless ? DRBD_VOTE_DISKLESS : DRBD_VOTE_UNKNOWN;
	}
	return self->disk == DRBD_D_UP_TO_DATE ? DRBD_VOTE_UP_TO_DATE : DRBD_VOTE_PRESENT;
}
EXPORT_SYMBOL_GPL(drbd_quorum_own_vote);

static bool is_counted(const struct drbd_quorum_node *node, bool diskless, bool intentional)
{
	if (diskless)
		return node->configured && node->remote_read &&
		       (!intentional || node->tiebreaker);
	if (!node->has_bitmap && !node->exists && !node->seen)
		return false;
	if (!node->configured)
		return true;
	return node->remote_read && (!intentional || node->tiebreaker);
}

enum drbd_vote drbd_quorum_vote(const struct drbd_quorum_self *self, int node_id,
				const struct drbd_quorum_node *node)
{
	bool intentional = node->configured ? !node->bitmap : !node->seen;
	bool diskless = diskless_view(self);

	if (!is_counted(node, diskless, intentional))
		return DRBD_VOTE_NONE;
	if (node->configured && node->repl > DRBD_R_OFF) {
		if (node->disk == DRBD_D_DISKLESS)
			return intentional || diskless ? DRBD_VOTE_DISKLESS :
							 DRBD_VOTE_PRESENT;
		return node->disk == DRBD_D_UP_TO_DATE ? DRBD_VOTE_UP_TO_DATE :
							 DRBD_VOTE_PRESENT;
	}
	if (intentional)
		return DRBD_VOTE_MISSING;
	if (node->configured && node->disk <= DRBD_D_OUTDATED)
		return DRBD_VOTE_OUTDATED;
	if (!diskless && node->outdated)
		return DRBD_VOTE_OUTDATED;
	if (self->had_quorum && !(self->members & drbd_node_mask(node_id)))
		return DRBD_VOTE_QUORUMLESS;
	return DRBD_VOTE_UNKNOWN;
}
EXPORT_SYMBOL_GPL(drbd_quorum_vote);

/* @nodes is indexed by node id; the local entry is ignored. */
void drbd_quorum_count(const struct drbd_quorum_self *self,
		       const struct drbd_quorum_node nodes[DRBD_NODES],
		       struct drbd_quorum_counts *counts)
{
	bool diskless = diskless_view(self);
	int i;

	memset(counts, 0, sizeof(*counts));
	counts->votes[drbd_quorum_own_vote(self)]++;
	for (i = 0; i < DRBD_NODES; i++) {
		enum drbd_vote vote;

		if (i == self->node_id)
			continue;
		vote = drbd_quorum_vote(self, i, &nodes[i]);
		counts->votes[vote]++;
		if (diskless && vote == DRBD_VOTE_UP_TO_DATE && nodes[i].quorate)
			counts->quorate_peers++;
	}
}
EXPORT_SYMBOL_GPL(drbd_quorum_count);

/* Even number of voters, one vote short, and most tiebreakers reachable */
static bool tie_broken(const struct drbd_quorum_counts *counts,
		       const struct drbd_quorum_result *result)
{
	unsigned int diskless = counts->votes[DRBD_VOTE_DISKLESS];
	unsigned int all = diskless + counts->votes[DRBD_VOTE_MISSING];

	return result->voters && result->voters % 2 == 0 &&
	       result->in_sight + 1 == result->quorum_at && diskless >= all / 2 + 1;
}

void drbd_quorum_decide(const struct drbd_quorum_options *options,
			const struct drbd_quorum_counts *counts, bool had_real_quorum,
			struct drbd_quorum_result *result)
{
	unsigned int quorumless = counts->votes[DRBD_VOTE_QUORUMLESS];
	unsigned int unknown = counts->votes[DRBD_VOTE_UNKNOWN];
	unsigned int out_of_sight, voters;

	memset(result, 0, sizeof(*result));
	result->up_to_date = counts->votes[DRBD_VOTE_UP_TO_DATE];
	result->in_sight = result->up_to_date + counts->votes[DRBD_VOTE_PRESENT];

	out_of_sight = counts->votes[DRBD_VOTE_OUTDATED] + quorumless + unknown;
	voters = out_of_sight + result->in_sight;
	if (out_of_sight >= drbd_quorum_need(options->quorum, voters))
		unknown += quorumless;
	result->voters = unknown ? voters : result->in_sight;

	result->quorum_at = drbd_quorum_need(options->quorum, result->voters);
	result->redundancy_at = drbd_quorum_need(options->redundancy, result->voters);
	result->by_peer = counts->quorate_peers > 0;
	result->real = result->by_peer || (result->in_sight >= result->quorum_at &&
					   result->up_to_date >= result->redundancy_at);
	if (!result->real && had_real_quorum && tie_broken(counts, result)) {
		result->by_tiebreaker = true;
		result->real = true;
	}
}
EXPORT_SYMBOL_GPL(drbd_quorum_decide);

/*
 * May quorum be restored after a reboot? The first three arguments come from
 * the metadata. If this node was the only member and had quorum, no other node
 * can have gained quorum since.
 */
bool drbd_quorum_may_restore(bool had_quorum, bool was_up_to_date, u64 members, int node_id)
{
	return had_quorum && was_up_to_date && members == drbd_node_mask(node_id);
}
EXPORT_SYMBOL_GPL(drbd_quorum_may_restore);
