/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Data generation UUIDs of a device
 */
#ifndef DRBD_CORE_UUID_H
#define DRBD_CORE_UUID_H

#include <linux/bits.h>
#include <linux/types.h>

#include "meta_sb.h"

/* Current UUID of freshly created metadata */
#define DRBD_UUID_JUST_CREATED	4ULL
/* Set if the node was Primary when the UUID became current; not compared. */
#define DRBD_UUID_PRIMARY	1ULL
/* In a peer's UUIDs: it does not track that node, or cannot tell. */
#define DRBD_UUID_UNKNOWN	(~0ULL)
/* Added to a bitmap UUID to form the sync UUID for an 8.4 peer */
#define DRBD_UUID_SYNC_OFFSET	0x0001000000000000ULL

/* Flags of P_UUIDS and P_UUIDS110 */
#define DRBD_UUID_FLAG_DISCARD_MY_DATA		BIT_ULL(0)
#define DRBD_UUID_FLAG_CRASHED_PRIMARY		BIT_ULL(1)
#define DRBD_UUID_FLAG_INCONSISTENT		BIT_ULL(2)
#define DRBD_UUID_FLAG_SKIP_INITIAL_SYNC	BIT_ULL(3)
#define DRBD_UUID_FLAG_NEW_DATAGEN		BIT_ULL(4)
#define DRBD_UUID_FLAG_STABLE			BIT_ULL(5)
#define DRBD_UUID_FLAG_GOT_STABLE		BIT_ULL(6)
#define DRBD_UUID_FLAG_RESYNC			BIT_ULL(7)
#define DRBD_UUID_FLAG_RECONNECT		BIT_ULL(8)
#define DRBD_UUID_FLAG_DISKLESS_PRIMARY		BIT_ULL(9)
#define DRBD_UUID_FLAG_PRIMARY_LOST_QUORUM	BIT_ULL(10)
#define DRBD_UUID_FLAG_SYNC_TARGET		BIT_ULL(11)
#define DRBD_UUID_FLAG_HAS_UNALLOC		BIT_ULL(12)
/* With HAS_UNALLOC: the node id of the unallocated slot */
#define DRBD_UUID_UNALLOC_NODE			GENMASK_ULL(63, 56)
/* The flags that 8.4 knows */
#define DRBD_UUID_FLAGS_84			GENMASK_ULL(3, 0)

/**
 * struct drbd_uuid_slot - what the local metadata records about another node
 * @uuid: the bitmap UUID: 0 if that node has the current generation, otherwise
 *	the generation that it was last known to have
 * @dagtag: the resource's dagtag when @uuid was set; 0 if @uuid is 0
 * @flags: per-peer metadata flags; only DRBD_MDF_HAVE_BITMAP and
 *	DRBD_MDF_NODE_EXISTS are interpreted
 * @bitmap_index: its slot in the on-disk bitmap, -1 if none
 */
struct drbd_uuid_slot {
	u64 uuid;
	u64 dagtag;
	u32 flags;
	int bitmap_index;
};

/**
 * struct drbd_uuids - the UUID set of a device
 * @current_uuid: identifies the data on the local disk
 * @exposed: identifies the data last exposed to applications; not persistent
 * @self: local node id
 * @max_peers: number of slots in the on-disk bitmap
 * @slots: indexed by node id
 * @history: older generations, newest first, padded with 0
 */
struct drbd_uuids {
	u64 current_uuid;
	u64 exposed;
	int self;
	int max_peers;
	struct drbd_uuid_slot slots[DRBD_NODES];
	u64 history[DRBD_HISTORY_UUIDS];
};

/**
 * struct drbd_peer_uuids - the UUIDs that a node sends to a peer
 * @current_uuid: its current UUID, or that of its sync source
 * @dirty_bits: number of out-of-sync bits for the receiver
 * @flags: DRBD_UUID_FLAG_*
 * @node_mask: weak nodes, or, from an unstable node, the authoritative ones
 * @bitmap_mask: node ids for which @bitmap is valid
 * @bitmap: bitmap UUIDs by node id, DRBD_UUID_UNKNOWN where not known
 * @history: older generations, newest first, padded with 0
 */
struct drbd_peer_uuids {
	u64 current_uuid;
	u64 dirty_bits;
	u64 flags;
	u64 node_mask;
	u64 bitmap_mask;
	u64 bitmap[DRBD_NODES];
	u64 history[DRBD_HISTORY_UUIDS];
};

/**
 * struct drbd_uuid_peer - state of a device towards one peer
 * @configured: the peer exists; the other members are only valid if so
 * @remote_read: reads may go to this peer
 * @no_bitmap: it is intentionally diskless
 * @role: role of the peer, &enum drbd_node_role
 * @disk: disk state of the peer, &enum drbd_disk
 * @repl: replication state, &enum drbd_repl
 * @proto: agreed protocol version
 * @told: the current UUID last sent to it, 0 if none
 * @uuids: the UUIDs last received from it (its "view"), NULL if none
 *
 * Keep this small: &struct drbd_uuid_env has 32 of them and lives on the stack.
 */
struct drbd_uuid_peer {
	bool configured:1;
	bool remote_read:1;
	bool no_bitmap:1;
	u8 role;
	u8 disk;
	u8 repl;
	u16 proto;
	u64 told;
	struct drbd_peer_uuids *uuids;
};

/**
 * struct drbd_uuid_env - the states that the UUID rules depend on
 * @role: local role
 * @disk: local disk state
 * @owed: mask of the nodes that may lack the last writes of a crashed Primary,
 *	this one or another, and have not been found in sync since; see &struct
 *	drbd_own_flags
 * @members: mask of the nodes that may be online
 * @peer: indexed by node id
 */
struct drbd_uuid_env {
	enum drbd_node_role role;
	enum drbd_disk disk;
	u64 owed;
	u64 members;
	struct drbd_uuid_peer peer[DRBD_NODES];
};

/* Compare two UUIDs, ignoring the Primary bit. */
static inline bool drbd_uuid_equal(u64 a, u64 b)
{
	return !((a ^ b) & ~DRBD_UUID_PRIMARY);
}

/* True for a current UUID that identifies no data */
static inline bool drbd_uuid_unset(u64 uuid)
{
	return drbd_uuid_equal(uuid, 0) || drbd_uuid_equal(uuid, DRBD_UUID_JUST_CREATED);
}

/* True for a bitmap UUID that identifies a generation */
static inline bool drbd_uuid_real(u64 uuid)
{
	return uuid && uuid != DRBD_UUID_UNKNOWN;
}

static inline bool drbd_uuid_connected(const struct drbd_uuid_peer *peer)
{
	return peer->configured && peer->repl >= DRBD_R_ESTABLISHED;
}

bool drbd_uuid_push_history(struct drbd_uuids *ids, u64 uuid);
bool drbd_uuid_in_history(const u64 *history, u64 uuid);
bool drbd_uuid_view_knows(const struct drbd_peer_uuids *view, u64 uuid);
void drbd_uuid_view_advance(struct drbd_peer_uuids *view, u64 uuid);
void drbd_uuid_set_slot(struct drbd_uuids *ids, int node, u64 uuid, u64 dagtag);
void drbd_uuid_replace_slot(struct drbd_uuids *ids, int node, u64 uuid, u64 dagtag);
void drbd_uuid_set_current(struct drbd_uuids *ids, u64 uuid, enum drbd_node_role role);
void drbd_uuid_set_exposed(struct drbd_uuids *ids, u64 uuid, enum drbd_node_role role);
void drbd_uuid_set_primary(struct drbd_uuids *ids, enum drbd_node_role role);
u64 drbd_uuid_max_dagtag(const struct drbd_uuids *ids);

#endif
