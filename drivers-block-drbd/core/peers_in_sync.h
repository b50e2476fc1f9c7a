/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * P_PEERS_IN_SYNC: telling other nodes which blocks a resync brought in sync
 */
#ifndef DRBD_CORE_PEERS_IN_SYNC_H
#define DRBD_CORE_PEERS_IN_SYNC_H

#include "actlog_block.h"
#include "types.h"

/* Ranges are announced in steps of one activity log extent. */
#define DRBD_IN_SYNC_STEP_SHIFT	(DRBD_AL_EXTENT_SHIFT - DRBD_SECTOR_SHIFT)
/* Maximum number of ranges that one resync request can complete */
#define DRBD_IN_SYNC_RANGES	2

/**
 * struct drbd_in_sync_walk - a sync target's progress in announcing ranges
 * @capacity: device size in sectors
 * @open: a step has completed requests that were not announced yet
 * @step: number of that step
 */
struct drbd_in_sync_walk {
	u64 capacity;
	bool open;
	u64 step;
};

/* A range to announce; empty if @sectors is 0 */
struct drbd_in_sync_range {
	u64 sector;
	u64 sectors;
};

/**
 * struct drbd_in_sync_peer - local view of a peer for one range
 * @repl: replication state towards it
 * @disk: its disk state
 * @bits: blocks of the range are out of sync towards it
 * @differs: its last reported generation is neither the local one nor that of
 *	this node's sync source
 */
struct drbd_in_sync_peer {
	enum drbd_repl repl;
	enum drbd_disk disk;
	bool bits;
	bool differs;
};

/**
 * struct drbd_in_sync_now - local conditions for announcing a range
 * @conflict: the marker interval was not inserted because of an overlap
 * @al_active: an activity log extent of the range is in use
 * @disk: local disk state
 */
struct drbd_in_sync_now {
	bool conflict;
	bool al_active;
	enum drbd_disk disk;
};

unsigned int drbd_in_sync_done(struct drbd_in_sync_walk *walk, u64 sector, u32 size,
			       struct drbd_in_sync_range ranges[DRBD_IN_SYNC_RANGES]);
bool drbd_in_sync_end(struct drbd_in_sync_walk *walk, struct drbd_in_sync_range *range);
bool drbd_in_sync_split(u64 *sector, u64 *sectors, struct drbd_in_sync_range *part);
u64 drbd_in_sync_nodes(const struct drbd_in_sync_now *now,
		       const struct drbd_in_sync_peer peers[DRBD_NODES], int node);
int drbd_in_sync_check(u64 sector, u32 size, u64 capacity);
u64 drbd_in_sync_slots(u64 nodes, bool bits, const s8 *slot_node, unsigned int slots);
bool drbd_in_sync_later(const struct drbd_in_sync_now *now);
bool drbd_in_sync_repeat(bool source, bool changed);

#endif
