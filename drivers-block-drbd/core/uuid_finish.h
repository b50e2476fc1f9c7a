/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * UUID updates at the end of a resync, local or between other nodes
 */
#ifndef DRBD_CORE_UUID_FINISH_H
#define DRBD_CORE_UUID_FINISH_H

#include "uuid.h"

/**
 * enum drbd_missed_end - which node missed the end of a resync
 * @DRBD_MISSED_NONE: neither
 * @DRBD_MISSED_SOURCE: this node, which was the source
 * @DRBD_MISSED_PEER: the peer, which was the source
 */
enum drbd_missed_end {
	DRBD_MISSED_NONE,
	DRBD_MISSED_SOURCE,
	DRBD_MISSED_PEER,
};

/* Overwrite the bitmap of node @to with that of node @from. */
struct drbd_uuid_copy {
	s8 from;
	s8 to;
};

/**
 * struct drbd_uuid_moves - bitmap updates that follow from changed bitmap UUIDs
 * @changed: mask of nodes whose UUIDs changed
 * @clear: mask of nodes whose bitmaps have to be cleared
 * @obsolete: mask of nodes whose bits may be cleared once both disks are
 *	UpToDate
 * @nr_copies: number of valid @copies
 * @copies: bitmaps to copy, in this order
 */
struct drbd_uuid_moves {
	u64 changed;
	u64 clear;
	u64 obsolete;
	int nr_copies;
	struct drbd_uuid_copy copies[2 * DRBD_NODES];
};

/**
 * struct drbd_uuid_comm - what this node last sent to a peer
 * @current_uuid: resolved current UUID
 * @bitmap_uuid: bitmap UUID for the peer
 * @flags: DRBD_UUID_FLAG_*
 * @bits: number of out-of-sync bits for the peer
 */
struct drbd_uuid_comm {
	u64 current_uuid;
	u64 bitmap_uuid;
	u64 flags;
	u64 bits;
};

u64 drbd_uuid_resync_finished(struct drbd_uuids *ids, const struct drbd_uuid_env *env,
			      int source, u64 start, u64 dagtag);
bool drbd_uuid_inherits(const struct drbd_uuids *ids, const struct drbd_peer_uuids *source,
			enum drbd_node_role role, enum drbd_disk disk, bool verified);
u64 drbd_uuid_obsolete(const struct drbd_uuids *ids, const struct drbd_uuid_env *env);
u64 drbd_uuid_split_sources(const struct drbd_uuids *ids, const struct drbd_uuid_env *env);
enum drbd_missed_end drbd_uuid_detect_missed(struct drbd_uuids *ids,
					     const struct drbd_uuid_env *env, int from,
					     struct drbd_uuid_comm *comm);
void drbd_uuid_detect_finished(struct drbd_uuids *ids, const struct drbd_uuid_env *env,
			       int from, u64 partial, struct drbd_uuid_moves *moves);

#endif
