/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Data generations of a diskless node
 */
#ifndef DRBD_CORE_UUID_DISKLESS_H
#define DRBD_CORE_UUID_DISKLESS_H

#include "uuid.h"

/* Number of unconfirmed generations that are remembered */
#define DRBD_PREDECESSORS	4

/**
 * struct drbd_exposed - the data generation that a diskless node exposes
 * @predecessors: previous generations, newest first, back to the last confirmed
 *	one
 * @epoch: first epoch of this generation
 * @held: first epoch of the oldest unconfirmed generation
 * @unconfirmed: not all relevant peers are known to have data of this
 *	generation; publish after @marks
 * @marks: mask of the peers that have not confirmed it
 * @unused: the generation started here, until a write in it succeeds
 * @last_used: the last generation before it that may contain writes
 * @newest: the UUID last created here; 0 once a node in @absent may have got it
 * @absent: mask of the peers that were left behind with an older UUID than
 *	@newest
 * @offers: by node id, a predecessor to send in the handshake instead, or 0
 */
struct drbd_exposed {
	u64 predecessors[DRBD_PREDECESSORS];
	u32 epoch;
	u32 held;
	bool unconfirmed;
	u64 marks;
	u64 unused;
	u64 last_used;
	u64 newest;
	u64 absent;
	u64 offers[DRBD_NODES];
};

/**
 * struct drbd_diskless_opts - options of a diskless node
 * @intentional: it is intentionally diskless
 * @io_error: without quorum, I/O fails rather than being suspended
 */
struct drbd_diskless_opts {
	bool intentional;
	bool io_error;
};

/**
 * enum drbd_exposed_verdict - how an UpToDate peer relates to the exposed data
 * @DRBD_EXPOSED_SAME: it has the exposed generation
 * @DRBD_EXPOSED_ADOPT: adopt its generation and announce it
 * @DRBD_EXPOSED_RETRY: it is newer than what this Primary exposes; possibly
 *	demote by force, then retry
 * @DRBD_EXPOSED_OUTDATED: it is older; treat it as Outdated at most
 * @DRBD_EXPOSED_RELABEL: it only lacks writes that can be resent; treat it as
 *	UpToDate and send it the new UUID after those
 * @DRBD_EXPOSED_DISCONNECT: it has other data
 */
enum drbd_exposed_verdict {
	DRBD_EXPOSED_SAME,
	DRBD_EXPOSED_ADOPT,
	DRBD_EXPOSED_RETRY,
	DRBD_EXPOSED_OUTDATED,
	DRBD_EXPOSED_RELABEL,
	DRBD_EXPOSED_DISCONNECT,
};

/* Call when a write completes successfully to the application. */
static inline void drbd_diskless_used(struct drbd_exposed *exposed)
{
	exposed->unused = 0;
}

/* Call when any two nodes connect, or another node is Primary. */
static inline void drbd_diskless_shared(struct drbd_exposed *exposed)
{
	exposed->newest = 0;
}

bool drbd_diskless_bump(const struct drbd_uuids *ids, const struct drbd_uuid_env *env,
			const struct drbd_exposed *exposed, const struct drbd_diskless_opts *opts);
u64 drbd_diskless_begin(struct drbd_uuids *ids, struct drbd_uuid_env *env,
			struct drbd_exposed *exposed, u64 uuid, u32 epoch);
void drbd_diskless_barrier_ack(struct drbd_exposed *exposed, int peer, u32 epoch,
			       bool all_durable);
bool drbd_diskless_confirm(struct drbd_exposed *exposed, const struct drbd_uuid_env *env,
			   u64 protocol_c, bool real_quorum);
bool drbd_diskless_written(struct drbd_exposed *exposed, bool durable, bool real_quorum);
bool drbd_diskless_hold(const struct drbd_exposed *exposed,
			const struct drbd_diskless_opts *opts, u32 epoch);
u64 drbd_diskless_newer_peers(const struct drbd_uuids *ids, const struct drbd_uuid_env *env,
			      int peer);
bool drbd_diskless_compares(enum drbd_node_role role, enum drbd_disk disk,
			    enum drbd_disk peer_disk);
enum drbd_exposed_verdict drbd_diskless_compare(const struct drbd_uuids *ids,
						const struct drbd_uuid_env *env, int peer,
						const struct drbd_exposed *exposed,
						const struct drbd_diskless_opts *opts,
						bool can_replay);
u64 drbd_diskless_tell(const struct drbd_uuids *ids, const struct drbd_uuid_env *env,
		       const struct drbd_exposed *exposed, int peer);
bool drbd_diskless_offer(struct drbd_exposed *exposed, int peer, bool relabel, u64 uuid);
bool drbd_diskless_lags(const struct drbd_uuids *ids, const struct drbd_peer_uuids *view,
			const struct drbd_exposed *exposed, bool io_error);
enum drbd_disk drbd_diskless_peer_disk(const struct drbd_uuids *ids,
				       const struct drbd_uuid_env *env, int peer,
				       enum drbd_disk disk);

#endif
