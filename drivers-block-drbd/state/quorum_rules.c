// SPDX-License-Identifier: GPL-2.0-only
/*
 * Quorum calculation
 *
 * A partition may only write if no other one can. The basic rule is that a
 * majority of the nodes with a disk must be reachable. Two refinements keep a
 * cluster running while nodes leave one by one:
 * - Unreachable nodes that cannot take over do not vote: Outdated ones, and
 *   "quorumless" ones, which a two-phase commit has removed from the members
 *   while this node has quorum. This is how the last node standing keeps
 *   quorum. It only applies if no node is in an unknown state. Quorumless nodes
 *   could connect to each other, so they count as unknown if the unreachable
 *   nodes could form a quorum.
 * - With an even number of voters, diskless nodes break the tie. Both halves
 *   may see the same tiebreaker one after the other, so it can only preserve
 *   quorum, never restore it.
 *
 * A diskless node has no metadata about unconfigured nodes. It trusts UpToDate
 * peers that have quorum.
 *
 * The real quorum is the result of the vote; no votes are needed while the
 * option is off. I/O is subject to the enforced quorum, which is always true
 * while the option is off, and which the last node with quorum keeps across a
 * reboot.
 * The tiebreaker can only preserve the real one.
 */

#include <linux/kernel.h>
#include <linux/string.h>

#include "quorum_rules.h"
#include "vector_rules.h"

/*
 * Returns the enforced quorum. @restore is set on attach if this node was the
 * last one with quorum. It is cleared once there is real quorum or the disk is
 * no longer UpToDate.
 */
bool drbd_quorum_enforced(bool configured, bool real, enum drbd_disk disk,
			  bool *restore)
{
	if (real || !configured) {
		*restore = false;
		return true;
	}
	switch (disk) {
	case DRBD_D_UP_TO_DATE:
		return *restore;
	case DRBD_D_ATTACHING:
	case DRBD_D_NEGOTIATING:
		/* The attach has not finished yet. */
		return false;
	default:
		*restore = false;
		return false;
	}
}

/* Explain why quorum is missing. Returns the length, 0 for no message. */
int drbd_quorum_text(char *text, size_t size, enum drbd_disk disk,
		     const struct drbd_quorum_result *result)
{
	if (disk <= DRBD_D_ATTACHING)
		return scnprintf(text, size, "no UpToDate peer with quorum");
	if (result->visible < result->quorum_at)
		return scnprintf(text, size,
				 "%u of %u nodes visible, need %u for quorum",
				 result->visible, result->voters,
				 result->quorum_at);
	if (result->up_to_date < result->redundancy_at)
		return scnprintf(text, size,
				 "%u of %u nodes up_to_date, need %u for quorum-minimum-redundancy",
				 result->up_to_date, result->voters,
				 result->redundancy_at);
	if (size)
		text[0] = '\0';
	return 0;
}

/* Number of nodes that option value @setting requires; 0 if it is off */
unsigned int drbd_quorum_votes_needed(u32 setting, unsigned int voters)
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

/* Metadata is only available once Attaching has been committed. */
static bool quorum_without_metadata(const struct drbd_quorum_self *self)
{
	return self->disk <= DRBD_D_ATTACHING ||
	       self->old_disk < DRBD_D_ATTACHING;
}

enum drbd_vote drbd_quorum_own_vote(const struct drbd_quorum_self *self)
{
	if (quorum_without_metadata(self)) {
		if (self->disk != DRBD_D_DISKLESS)
			return DRBD_VOTE_NONE;
		return self->intentional_diskless ? DRBD_VOTE_DISKLESS :
						    DRBD_VOTE_UNKNOWN;
	}
	return self->disk == DRBD_D_UP_TO_DATE ? DRBD_VOTE_UP_TO_DATE :
						 DRBD_VOTE_PRESENT;
}

/*
 * @diskless: this node has no metadata. @intentional: @node is meant to have no
 * disk. A peer that must not be read from cannot serve I/O, and has no vote.
 */
static bool quorum_node_votes(const struct drbd_quorum_node *node,
			      bool diskless, bool intentional)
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

enum drbd_vote drbd_quorum_vote(const struct drbd_quorum_self *self,
				int node_id,
				const struct drbd_quorum_node *node)
{
	bool intentional = node->configured ? !node->bitmap : !node->seen;
	bool diskless = quorum_without_metadata(self);

	if (!quorum_node_votes(node, diskless, intentional))
		return DRBD_VOTE_NONE;
	if (node->configured && node->repl > DRBD_R_OFF) {
		if (node->disk == DRBD_D_DISKLESS && intentional)
			return DRBD_VOTE_DISKLESS;
		/* It may give its vote to nodes that we cannot reach. */
		if (node->disk == DRBD_D_DISKLESS && diskless)
			return DRBD_VOTE_UNKNOWN;
		return node->disk == DRBD_D_UP_TO_DATE ? DRBD_VOTE_UP_TO_DATE :
							 DRBD_VOTE_PRESENT;
	}
	if (intentional)
		return DRBD_VOTE_MISSING;
	if (node->configured && node->disk <= DRBD_D_OUTDATED) {
		/* Without a disk, we cannot tell if it was resynced since. */
		if ((node->doubted || diskless) && !node->forced_out)
			return DRBD_VOTE_QUORUMLESS;
		return DRBD_VOTE_OUTDATED;
	}
	if (!diskless && node->outdated)
		return DRBD_VOTE_OUTDATED;
	if (self->had_quorum && !(self->members & drbd_node_mask(node_id)))
		return DRBD_VOTE_QUORUMLESS;
	return DRBD_VOTE_UNKNOWN;
}

/* Are @n of the reachable voters a majority, if need be with a tiebreaker? */
static bool votes_are_majority(const struct drbd_quorum_counts *counts,
			       unsigned int n)
{
	const unsigned int *votes = counts->votes;
	bool tiebreaker = votes[DRBD_VOTE_DISKLESS] || votes[DRBD_VOTE_MISSING];

	return 2 * n + tiebreaker >
	       votes[DRBD_VOTE_UP_TO_DATE] + votes[DRBD_VOTE_PRESENT];
}

/*
 * Voters with &drbd_quorum_node.maybe_newer may have formed a quorum, with the
 * absent ones or by themselves, and no resync would bring us their writes. They
 * can only preserve quorum.
 */
static void discount_unproven_votes(const struct drbd_quorum_self *self,
				    const struct drbd_quorum_node *nodes,
				    struct drbd_quorum_counts *counts)
{
	bool diskless = quorum_without_metadata(self);
	unsigned int unproven = 0, behind = 0;
	bool absent = false, rival = false;
	int i;

	for (i = 0; i < DRBD_NODES; i++) {
		enum drbd_vote vote;

		if (i == self->node_id)
			continue;
		vote = drbd_quorum_vote(self, i, &nodes[i]);
		if (vote == DRBD_VOTE_PRESENT && nodes[i].maybe_newer)
			unproven++;
		else if (vote == DRBD_VOTE_PRESENT &&
			 nodes[i].disk <= DRBD_D_OUTDATED)
			behind++;
		if (vote >= DRBD_VOTE_OUTDATED && vote <= DRBD_VOTE_UNKNOWN)
			absent = true;
		/* The newer data that it has seen is on a detached disk. */
		if (!diskless && vote == DRBD_VOTE_PRESENT &&
		    nodes[i].maybe_newer && nodes[i].has_uuid)
			absent = true;
		if (vote == DRBD_VOTE_PRESENT && nodes[i].maybe_newer &&
		    !nodes[i].left_behind)
			rival = true;
	}
	/*
	 * A disk that is Outdated or worse may have voted for a generation that
	 * its UUIDs do not show. A diskless node must not add that vote to the
	 * one of an UpToDate peer, which may be stale.
	 */
	if (diskless && absent)
		unproven += behind;
	if (absent || diskless ||
	    (rival && votes_are_majority(counts, unproven))) {
		counts->votes[DRBD_VOTE_PRESENT] -= unproven;
		counts->votes[DRBD_VOTE_UNKNOWN] += unproven;
	}
}

static void move_votes(struct drbd_quorum_counts *counts, enum drbd_vote from,
		       enum drbd_vote to)
{
	counts->votes[to] += counts->votes[from];
	counts->votes[from] = 0;
}

/* @nodes is indexed by node id; the local entry is ignored. */
void drbd_quorum_count(const struct drbd_quorum_self *self,
		       const struct drbd_quorum_node nodes[DRBD_NODES],
		       struct drbd_quorum_counts *counts)
{
	bool diskless = quorum_without_metadata(self);
	int i;

	memset(counts, 0, sizeof(*counts));
	if (!diskless)
		counts->redundancy_of = self->redundancy_of;
	/*
	 * A failed attach ends in Detaching, and must not gain quorum. Nor must
	 * one that can still fail, and leave us with the older data of a peer.
	 */
	if (self->disk != DRBD_D_DISKLESS && !self->had_quorum &&
	    (self->disk <= DRBD_D_FAILED ||
	     (self->disk == DRBD_D_NEGOTIATING && self->exposes_other)))
		counts->votes[DRBD_VOTE_UNKNOWN]++;
	else
		counts->votes[drbd_quorum_own_vote(self)]++;
	for (i = 0; i < DRBD_NODES; i++) {
		enum drbd_vote vote;

		if (i == self->node_id)
			continue;
		vote = drbd_quorum_vote(self, i, &nodes[i]);
		counts->votes[vote]++;
		if (diskless && vote == DRBD_VOTE_UP_TO_DATE &&
		    nodes[i].quorate)
			counts->quorate_peers++;
		if (vote == DRBD_VOTE_UP_TO_DATE && nodes[i].quorate &&
		    nodes[i].joining)
			counts->joining++;
	}
	if (!self->had_quorum && !self->forced)
		discount_unproven_votes(self, nodes, counts);
	if (!diskless || counts->quorate_peers)
		return;
	/* Only a disk can tell that the absent ones have not taken over. */
	move_votes(counts, DRBD_VOTE_QUORUMLESS, DRBD_VOTE_UNKNOWN);
	/*
	 * Nor is a tie broken for disks that have no quorum themselves. The
	 * other half may no longer count them as voters, and keep quorum.
	 */
	if (counts->votes[DRBD_VOTE_UP_TO_DATE])
		move_votes(counts, DRBD_VOTE_DISKLESS, DRBD_VOTE_MISSING);
}

/*
 * Exactly half of the voters, one vote short, and most tiebreakers reachable.
 * Tiebreakers store nothing, so they cannot make up for missing redundancy.
 */
static bool quorum_kept_by_tiebreaker(const struct drbd_quorum_counts *counts,
				      const struct drbd_quorum_result *result)
{
	unsigned int diskless = counts->votes[DRBD_VOTE_DISKLESS];
	unsigned int all = diskless + counts->votes[DRBD_VOTE_MISSING];

	return result->voters && result->voters == 2 * result->visible &&
	       result->visible + 1 == result->quorum_at &&
	       result->up_to_date >= result->redundancy_at &&
	       diskless >= all / 2 + 1;
}

/*
 * A voter that has quorum without us keeps it if it misses the COMMIT of the
 * connect, or crashes before it has stored the new members. So it cannot give
 * us quorum yet if the tiebreakers would preserve that once it is lost.
 */
static bool quorum_premature(const struct drbd_quorum_counts *counts,
			     const struct drbd_quorum_result *result)
{
	struct drbd_quorum_result without = *result;

	without.visible -= counts->joining;
	return counts->joining && quorum_kept_by_tiebreaker(counts, &without);
}

static bool quorum_reached(const struct drbd_quorum_options *options,
			   const struct drbd_quorum_result *result,
			   unsigned int voters)
{
	return result->visible >=
		       drbd_quorum_votes_needed(options->quorum, voters) &&
	       result->up_to_date >=
		       drbd_quorum_votes_needed(options->redundancy, voters);
}

void drbd_quorum_decide(const struct drbd_quorum_options *options,
			const struct drbd_quorum_counts *counts,
			bool had_real_quorum, struct drbd_quorum_result *result)
{
	unsigned int quorumless = counts->votes[DRBD_VOTE_QUORUMLESS];
	unsigned int unknown = counts->votes[DRBD_VOTE_UNKNOWN];
	unsigned int unreachable, voters;

	memset(result, 0, sizeof(*result));
	result->up_to_date = counts->votes[DRBD_VOTE_UP_TO_DATE];
	result->visible =
		result->up_to_date + counts->votes[DRBD_VOTE_PRESENT];

	unreachable = counts->votes[DRBD_VOTE_OUTDATED] + quorumless + unknown;
	voters = unreachable + result->visible;
	/* Nodes that left without quorum may have regained it together. */
	if (unreachable >= drbd_quorum_votes_needed(options->quorum, voters))
		unknown += quorumless;
	result->voters = unknown ? voters : result->visible;

	result->quorum_at =
		drbd_quorum_votes_needed(options->quorum, result->voters);
	result->redundancy_of = result->voters;
	/*
	 * A stale voter that returns takes no copy away. It must not raise a
	 * relative redundancy beyond the UpToDate disks before its resync.
	 */
	if (had_real_quorum && !unknown && counts->redundancy_of &&
	    !quorum_reached(options, result, result->voters))
		result->redundancy_of = clamp(counts->redundancy_of,
					      result->up_to_date,
					      result->voters);
	result->redundancy_at = drbd_quorum_votes_needed(options->redundancy,
							 result->redundancy_of);
	result->real = result->visible >= result->quorum_at &&
		       result->up_to_date >= result->redundancy_at;
	result->outright = quorum_reached(options, result, voters);
	if (!result->real && counts->quorate_peers) {
		/*
		 * A diskless node follows its peers, whose reports may be
		 * stale. So hold_for_lost_voter() suspends I/O, unless the lost
		 * side cannot have quorum without this node. That takes a tie,
		 * at most one lost voter (two may form a majority with one of
		 * our peers), and at most two tiebreakers (of three, the other
		 * two suffice).
		 */
		result->borrowed = !quorum_kept_by_tiebreaker(counts, result) ||
				   counts->votes[DRBD_VOTE_UNKNOWN] > 1 ||
				   counts->votes[DRBD_VOTE_DISKLESS] +
				   counts->votes[DRBD_VOTE_MISSING] > 2;
		result->real = true;
	}
	if (!had_real_quorum && quorum_premature(counts, result)) {
		result->visible -= counts->joining;
		result->real = false;
	}
	if (!result->real && had_real_quorum &&
	    quorum_kept_by_tiebreaker(counts, result)) {
		result->by_tiebreaker = true;
		result->real = true;
	}
}

/*
 * May quorum be restored after a reboot? The first three arguments come from
 * the metadata. A node that had quorum as the only member did not depend on any
 * other node for it, so its own reboot changes nothing.
 */
bool drbd_quorum_may_restore(bool had_quorum, bool was_up_to_date, u64 members,
			     int node_id)
{
	return had_quorum && was_up_to_date &&
	       members == drbd_node_mask(node_id);
}
