/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Quorum
 */
#ifndef DRBD_QUORUM_RULES_H
#define DRBD_QUORUM_RULES_H

#include "../proto/names.h"

struct drbd_quorum_result;

bool drbd_quorum_enforced(bool configured, bool real, enum drbd_disk disk,
			  bool *restore);
int drbd_quorum_text(char *text, size_t size, enum drbd_disk disk,
		     const struct drbd_quorum_result *result);

/* Values of quorum and quorum-minimum-redundancy, besides 1 to 32 nodes */
#define DRBD_QUORUM_OFF		0
#define DRBD_QUORUM_MAJORITY	1024
#define DRBD_QUORUM_ALL		1025

/* How a node counts for quorum */
enum drbd_vote {
	DRBD_VOTE_NONE,
	DRBD_VOTE_UP_TO_DATE,	/* reachable voter with an UpToDate disk */
	DRBD_VOTE_PRESENT,	/* other reachable voter */
	DRBD_VOTE_OUTDATED, /* unreachable voter that cannot become Primary */
	/* unreachable voter that could only take over along with others */
	DRBD_VOTE_QUORUMLESS,
	DRBD_VOTE_UNKNOWN,	/* voter that may side with another partition */
	DRBD_VOTE_DISKLESS,	/* reachable tiebreaker */
	DRBD_VOTE_MISSING,	/* unreachable tiebreaker */
	DRBD_VOTES,
};

struct drbd_quorum_options {
	/* voters that must be reachable: a number or DRBD_QUORUM_* */
	u32 quorum;
	u32 redundancy;	/* voters that must be UpToDate, likewise */
};

/* The local node's input to the quorum of a volume */
struct drbd_quorum_self {
	int node_id;
	enum drbd_disk disk;		/* local disk state after the change */
	enum drbd_disk old_disk;	/* local disk state before the change */
	bool intentional_diskless;	/* configured as a diskless client */
	bool had_quorum;		/* enforced quorum before the change */
	bool exposes_other;		/* a peer's unproven UUID, not ours */
	bool forced;			/* DRBD_CHG_FORCE_QUORUM */
	/* mask of nodes which were online at the last cluster-wide change */
	u64 members;
	unsigned int redundancy_of;	/* from the result before the change */
};

/* What is known about another node */
struct drbd_quorum_node {
	/* replication state of the volume towards it, after the change */
	enum drbd_repl repl;
	enum drbd_disk disk;	/* its disk, after the change */
	/* it is a configured peer; if not, only the metadata members apply */
	bool configured;
	/* option bitmap of the peer device; false if intentionally diskless */
	bool bitmap;
	bool tiebreaker;	/* option peer-tiebreaker of the peer device */
	bool remote_read;	/* option allow-remote-read of the connection */
	bool quorate;		/* it reported quorum in its last P_STATE */
	bool joining;		/* it has not reported Established yet */
	bool has_bitmap;	/* metadata: it has a bitmap slot */
	bool exists;		/* metadata: it is known to exist */
	bool seen;		/* metadata: it has been seen with a disk */
	bool outdated; /* metadata: its disk was Outdated when last seen */
	/* it has our current UUID, and may no longer be Outdated */
	bool doubted;
	bool forced_out;	/* see &struct drbd_pd_vals */
	/* it may have newer data, but one of us has no disk to compare with */
	bool maybe_newer;
	bool has_uuid;		/* it has reported a current UUID */
	bool left_behind;	/* metadata: it has a bitmap UUID */
};

struct drbd_quorum_counts {
	unsigned int votes[DRBD_VOTES];	/* number of nodes, by enum drbd_vote */
	/* on a diskless node, the UpToDate peers that have quorum */
	unsigned int quorate_peers;
	/* reachable voters that had quorum without us, and are still joining */
	unsigned int joining;
	unsigned int redundancy_of;	/* as before the change; 0 if diskless */
};

unsigned int drbd_quorum_votes_needed(u32 setting, unsigned int voters);
enum drbd_vote drbd_quorum_own_vote(const struct drbd_quorum_self *self);
enum drbd_vote drbd_quorum_vote(const struct drbd_quorum_self *self,
				int node_id,
				const struct drbd_quorum_node *node);
void drbd_quorum_count(const struct drbd_quorum_self *self,
		       const struct drbd_quorum_node nodes[DRBD_NODES],
		       struct drbd_quorum_counts *counts);
void drbd_quorum_decide(const struct drbd_quorum_options *options,
			const struct drbd_quorum_counts *counts,
			bool had_real_quorum,
			struct drbd_quorum_result *result);
bool drbd_quorum_may_restore(bool had_quorum, bool was_up_to_date, u64 members,
			     int node_id);

#endif
