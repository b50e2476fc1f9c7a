/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Quorum calculation
 */
#ifndef DRBD_CORE_QUORUM_H
#define DRBD_CORE_QUORUM_H

#include "quorum_enforce.h"

/* Values of quorum and quorum-minimum-redundancy, besides 1 to 32 nodes */
#define DRBD_QUORUM_OFF		0
#define DRBD_QUORUM_MAJORITY	1024
#define DRBD_QUORUM_ALL		1025

/**
 * enum drbd_vote - how a node counts for quorum
 * @DRBD_VOTE_NONE: not at all
 * @DRBD_VOTE_UP_TO_DATE: reachable voter with an UpToDate disk
 * @DRBD_VOTE_PRESENT: other reachable voter
 * @DRBD_VOTE_OUTDATED: unreachable voter that cannot become Primary
 * @DRBD_VOTE_QUORUMLESS: unreachable voter that left a partition with quorum
 * @DRBD_VOTE_UNKNOWN: unreachable voter in an unknown state
 * @DRBD_VOTE_DISKLESS: reachable tiebreaker
 * @DRBD_VOTE_MISSING: unreachable tiebreaker
 * @DRBD_VOTES: number of values
 */
enum drbd_vote {
	DRBD_VOTE_NONE,
	DRBD_VOTE_UP_TO_DATE,
	DRBD_VOTE_PRESENT,
	DRBD_VOTE_OUTDATED,
	DRBD_VOTE_QUORUMLESS,
	DRBD_VOTE_UNKNOWN,
	DRBD_VOTE_DISKLESS,
	DRBD_VOTE_MISSING,
	DRBD_VOTES,
};

/**
 * struct drbd_quorum_options - quorum options of a resource
 * @quorum: voters that must be reachable: a number or DRBD_QUORUM_*
 * @redundancy: voters that must be UpToDate, likewise
 */
struct drbd_quorum_options {
	u32 quorum;
	u32 redundancy;
};

/**
 * struct drbd_quorum_self - the local node's input to the quorum of a volume
 * @node_id: local node id
 * @disk: local disk state after the change
 * @old_disk: local disk state before the change
 * @intentional_diskless: configured as a diskless client
 * @had_quorum: enforced quorum before the change
 * @members: mask of nodes which were online at the last cluster-wide change
 */
struct drbd_quorum_self {
	int node_id;
	enum drbd_disk disk;
	enum drbd_disk old_disk;
	bool intentional_diskless;
	bool had_quorum;
	u64 members;
};

/**
 * struct drbd_quorum_node - what is known about another node
 * @repl: replication state of the volume towards it, after the change
 * @disk: its disk, after the change
 * @configured: it is a configured peer; if not, only the metadata members apply
 * @bitmap: option bitmap of the peer device; false if intentionally diskless
 * @tiebreaker: option peer-tiebreaker of the peer device
 * @remote_read: option allow-remote-read of the connection
 * @quorate: it reported quorum in its last P_STATE
 * @has_bitmap: metadata: it has a bitmap slot
 * @exists: metadata: it is known to exist
 * @seen: metadata: it has been seen with a disk
 * @outdated: metadata: its disk was Outdated when last seen
 */
struct drbd_quorum_node {
	enum drbd_repl repl;
	enum drbd_disk disk;
	bool configured;
	bool bitmap;
	bool tiebreaker;
	bool remote_read;
	bool quorate;
	bool has_bitmap;
	bool exists;
	bool seen;
	bool outdated;
};

/**
 * struct drbd_quorum_counts - result of counting the votes
 * @votes: number of nodes, by &enum drbd_vote
 * @quorate_peers: on a diskless node, the UpToDate peers that have quorum
 */
struct drbd_quorum_counts {
	unsigned int votes[DRBD_VOTES];
	unsigned int quorate_peers;
};

unsigned int drbd_quorum_need(u32 setting, unsigned int voters);
enum drbd_vote drbd_quorum_own_vote(const struct drbd_quorum_self *self);
enum drbd_vote drbd_quorum_vote(const struct drbd_quorum_self *self, int node_id,
				const struct drbd_quorum_node *node);
void drbd_quorum_count(const struct drbd_quorum_self *self,
		       const struct drbd_quorum_node nodes[DRBD_NODES],
		       struct drbd_quorum_counts *counts);
void drbd_quorum_decide(const struct drbd_quorum_options *options,
			const struct drbd_quorum_counts *counts, bool had_real_quorum,
			struct drbd_quorum_result *result);
bool drbd_quorum_may_restore(bool had_quorum, bool was_up_to_date, u64 members, int node_id);

#endif
