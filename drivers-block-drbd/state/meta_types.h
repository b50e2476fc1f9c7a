/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Metadata definitions that the objects and their reported state need
 */
#ifndef DRBD_META_TYPES_H
#define DRBD_META_TYPES_H

#include <linux/types.h>

#include "../proto/names.h"

/* Capacity of one transaction block */
#define DRBD_AL_UPDATES		64

/* The set of active extents */
struct drbd_al {
	struct drbd_al_slot *slot;
	/* committed extent of each slot; pending ones are in @slot */
	u32 *extent;
	u16 *bucket;	/* first slot of each hash bucket */
	unsigned int hash_bits; /* log2 of the number of buckets */
	u32 blocks;	/* size of the on-disk ring buffer, in 4 KiB blocks */
	u32 number;	/* number of the next transaction */
	/* transactions until the ring reflects all of @extent, normally 0 */
	u32 unwritten;
	u16 slots;
	u16 hand;	/* the slot last considered for eviction */
	u16 start;	/* first slot of the context of the next transaction */
	u16 changes;	/* number of pending slots */
	u16 oldest;	/* head of the queue of pending slots */
	u16 newest;	/* its tail */
	bool disabled;	/* transactions are not written */
	atomic_t used;	/* number of slots with references */
};

/* @slot changes from extent @evicted (or DRBD_AL_FREE) to @extent. */
struct drbd_al_change {
	u32 extent;
	u32 evicted;
	u16 slot;
};

/* Header of struct drbd_al_disk_block in CPU byte order; @number wraps. */
struct drbd_al_head {
	u32 number;
	u16 updates;
	u16 slots;
	u16 start;
};

struct drbd_al_plan {
	struct drbd_al_head head;
	bool evicts;	/* an extent may leave the on-disk log */
	struct drbd_al_change change[DRBD_AL_UPDATES];
};

/* Geometry of the on-disk ring buffer */
struct drbd_al_ring {
	u32 stripes;
	u32 stripe_blocks;	/* of 4 KiB */
	u32 blocks;		/* in all stripes */
};

#define DRBD_BM_SLOTS_MAX	32

/* Bitmap memory, provided by the caller */
struct drbd_bm_buffer {
	__le32 **pages;	/* 4 KiB pages, at least as many as the layout needs */
	/* per-page flag: changed since it was written */
	unsigned long *dirty;
	/* per-page flag: a bit was cleared since it was written */
	unsigned long *cleared;
};

struct drbd_bm_layout {
	u64 capacity;	/* size of the device, in sectors */
	u64 bits;	/* valid bits in each slot */
	u64 words;	/* 32-bit words in each slot, always an even number */
	unsigned int pages; /* 4 KiB pages of all slots together */
	u8 slots; /* number of interleaved slots, 1 to DRBD_BM_SLOTS_MAX */
	u8 shift;	/* log2 of the bytes per bit */
};

/*
 * The out-of-sync bitmap of a device. Setting a bit, even one that is already
 * set, removes its slot from @obsolete and @verified. Bits beyond the end are
 * undefined and are never counted, found or sent.
 *
 * Bits are obsolete if the UUIDs show that the peer has the same data anyway,
 * for example after a resync from a third node. @obsolete and @verified are not
 * persistent; losing them only causes a resync.
 */
struct drbd_bitmap {
	struct drbd_bm_layout layout;
	struct drbd_bm_buffer buffer;
	/* for each slot, the number of bits set */
	u64 weight[DRBD_BM_SLOTS_MAX];
	u32 obsolete; /* slots whose bits are known not to mark a difference */
	/* slots in which only online verify has marked differences */
	u32 verified;
	/* slots not emptied since the device grew; never cleared as obsolete */
	u32 grown;
	/* likewise, but since a resync that left bits for a recheck */
	u32 recheck_only;
	u32 rechecked;	/* slots in which nothing was set since a recheck began */
	/* per slot, the peers whose writes have set bits since it was empty */
	u32 writers[DRBD_BM_SLOTS_MAX];
};

/* Number of unconfirmed generations that are remembered */
#define DRBD_MAX_PREDECESSORS	4

/* The data generation that a diskless node exposes */
struct drbd_exposed_uuid {
	/* previous generations, newest first, to the last confirmed one */
	u64 predecessors[DRBD_MAX_PREDECESSORS];
	/* the UUIDs that our rotations replaced, newest first; never cleared */
	u64 ancestors[DRBD_MAX_PREDECESSORS];
	u64 released;	/* see drbd_exposed_release() */
	u32 epoch;	/* first epoch of this generation */
	u32 held;	/* first epoch of the oldest unconfirmed generation */
	bool unconfirmed;	/* see drbd_diskless_confirm() */
	u64 marks;	/* mask of the peers that have not confirmed it */
	/* the generation started here, until a write in it succeeds */
	u64 unused;
	/* a protocol A write has succeeded, but no disk is known to have it */
	bool unacked;
	/* the last generation before it that may contain writes */
	u64 last_used;
	/* the generations between @last_used and @unused, newest first */
	u64 also_unused[DRBD_MAX_PREDECESSORS];
	u64 created;	/* UUID last created here */
	/* the same, but 0 once a node in @absent may have it */
	u64 newest;
	/* mask of the peers that were left behind by @newest */
	u64 absent;
	/* UUID of a sync source that was ahead of this Primary, or 0 */
	u64 successor;
	/* UUID last exposed for another Primary */
	u64 followed;
	/* the nodes that @followed left behind, until they send UUIDs */
	u64 followed_weak;
	/* mask of the disks that were to get the UUID last created here */
	u64 newest_nodes;
	/*
	 * That UUID, to go back to. Cleared if two nodes connect while it is
	 * exposed, or if it is replaced by one that is meant for other disks.
	 */
	u64 fallback;
	/* by node id, a predecessor to send in the handshake instead, or 0 */
	u64 offers[DRBD_NODES];
	/*
	 * Since the device was created, it has had a disk that was at least
	 * Consistent and without DRBD_MDF_DETACHED_VOTER, or good data with
	 * quorum. Until then, the exposed UUID may be older than one that this
	 * node has voted for.
	 */
	bool proven;
};

#define DRBD_HISTORY_UUIDS	32

/* Metadata layout as stored in the superblock */
struct drbd_md_layout {
	/* a power of two from DRBD_BM_BLOCK_MIN to DRBD_BM_BLOCK_MAX */
	u32 bm_bytes_per_bit;
	u32 bm_max_peers;	/* bitmap slots, interleaved in one bitmap */
	u32 al_stripes;
	u32 al_stripe_size_4k;	/* size of each stripe, in blocks of 4 KiB */
	u32 md_size_sect;	/* size of all the metadata, in sectors */
	/* first sector of the activity log, relative to the superblock */
	s32 al_offset;
	/* first sector of the bitmap, relative to the superblock */
	s32 bm_offset;
};

struct drbd_sb_peer {
	u64 bitmap_uuid;
	u64 bitmap_dagtag;
	u32 flags;		/* DRBD_MDF_PEER_* and others */
	s32 bitmap_index;	/* slot of the bitmap, or -1 */
};

/*
 * In-memory superblock, independent of the on-disk format. Too large for the
 * stack. After the attach, the UUIDs, peers and flags in it are only a copy of
 * what was last written; the device has the current ones.
 */
struct drbd_sb {
	bool v08; /* the on-disk format is version 8 and must stay so */
	/* size that all nodes agreed on, in sectors; 0 if never */
	u64 effective_size;
	u64 current_uuid;
	u64 members;		/* nodes of the partition that had quorum */
	/*
	 * nodes with DRBD_MDF_PEER_COMPLETE on disk; only set in the superblock
	 * that a detach writes, and 0 while the disk is in use
	 */
	u64 complete;
	u64 device_uuid;	/* set by user space, not interpreted */
	u32 flags;		/* DRBD_MDF_* */
	u32 al_nr_extents;	/* number of activity log slots */
	/* last agreed maximum request size in bytes (8.4 only) */
	u32 la_peer_max_bio_size;
	s32 node_id;		/* local node id, or -1 if not yet known */
	struct drbd_md_layout layout;
	/* indexed by node id; for the local one, see drbd_sb_record_bitmap() */
	struct drbd_sb_peer peers[DRBD_NODES];
	/* previous UUIDs, newest first, padded with 0 */
	u64 history[DRBD_HISTORY_UUIDS];
};

/* What the local metadata records about another node */
struct drbd_uuid_slot {
	/*
	 * the bitmap UUID: 0 if that node has the current generation, otherwise
	 * the generation that it was last known to have
	 */
	u64 uuid;
	union {
		/* if @uuid is set: the resource's dagtag at that time */
		u64 dagtag;
		/*
		 * otherwise: 0, or until the node confirms that it has stored
		 * the current UUID, the last one that it did confirm. Other
		 * DRBD versions write 0 here, and ignore it on attach.
		 */
		u64 confirmed;
	};
	/*
	 * 0, or an older UUID that the node may still have, as it was lost
	 * during a rotation. The bitmap is good for that too. Not persistent.
	 */
	u64 fallback;
	/*
	 * if the bitmap is partial: 0, or the current UUID when the node last
	 * got a block; all later changes are marked. Not persistent.
	 */
	u64 delivered;
	/*
	 * per-peer metadata flags; only DRBD_MDF_HAVE_BITMAP and
	 * DRBD_MDF_NODE_EXISTS are interpreted
	 * (and DRBD_MDF_PEER_FULL_SYNC by uuid_copy_slot())
	 */
	u32 flags;
	int bitmap_index;	/* its slot in the on-disk bitmap, -1 if none */
	/*
	 * drbd_uuid_tag() of the generation in which a third node has left it
	 * behind, or 0; only kept while the local disk is not UpToDate
	 */
	u16 stale_tag;
};

/* Number of earlier generations that a late ack can still confirm */
#define DRBD_PREVIOUS_UUIDS	8

/* The UUID set of a device */
struct drbd_uuids {
	u64 current_uuid;	/* identifies the data on the local disk */
	/* identifies the data last exposed to applications; not persistent */
	u64 exposed;
	/*
	 * earlier values of @exposed, newest first, up to a 0; a completed
	 * write leaves one, or none if we started its generation without a disk
	 */
	u64 last_exposed[DRBD_PREVIOUS_UUIDS];
	/* the last UUID from a connected Primary; @exposed may lag behind it */
	u64 announced;
	/*
	 * mask of the peers that have sent their UUIDs since they could last
	 * have got @exposed; see drbd_diskless_uuid_is_lost()
	 */
	u64 reported;
	/*
	 * the last @current_uuid that an absent node may have although its slot
	 * says otherwise: after an attach, we may have missed the report of its
	 * resync, and a lost Primary has the UUID that a peer passed on for it
	 */
	u64 attached;
	/*
	 * an unused generation that was reverted, or 0; other nodes may still
	 * have it, so it enters the history with the next @current_uuid
	 */
	u64 abandoned;
	/* @current_uuid before each rotation, newest first; not persistent */
	u64 previous[DRBD_PREVIOUS_UUIDS];
	/*
	 * mask of the disconnected peers that count as unconfirmed until the
	 * first write arrives; see unreachable_follower(); not persistent
	 */
	u32 unreachable;
	/*
	 * invalidated while good, or after a crash as Primary; it has not met a
	 * disk or a Primary since, so it has no part in a later generation
	 */
	bool invalidated;
	/* node whose rotation led to @current_uuid, for ties; 0 if unknown */
	int creator;
	int self;		/* local node id */
	int max_peers;		/* number of slots in the on-disk bitmap */
	struct drbd_uuid_slot slots[DRBD_NODES]; /* indexed by node id */
	/* older generations, newest first, padded with 0 */
	u64 history[DRBD_HISTORY_UUIDS];
};

/* The UUIDs that a node sends to a peer */
struct drbd_peer_uuids {
	/*
	 * its current UUID. A sync target of a third node sends that of its
	 * source, which it is going to adopt, so as not to start a second
	 * resync. It says so in @flags, and its disk is Inconsistent.
	 */
	u64 current_uuid;
	u64 dirty_bits;	/* number of out-of-sync bits for the receiver */
	u64 flags;	/* DRBD_UUID_FLAG_* */
	/* the weak nodes, the Primary neighbors of an unstable sender, or 0 */
	u64 node_mask;
	u64 bitmap_mask; /* node ids for which @bitmap is valid */
	/* not sent: @current_uuid before drbd_peer_uuids_advance(), or 0 */
	u64 advanced_from;
	/* bitmap UUIDs by node id, DRBD_UUID_UNKNOWN where not known */
	u64 bitmap[DRBD_NODES];
	/* older generations, newest first, padded with 0 */
	u64 history[DRBD_HISTORY_UUIDS];
};

/*
 * Set in a UUID that became current on a Primary, and cleared from the current
 * UUID on demotion. The after-sb-0pri policies use it to order two Primaries.
 */
#define DRBD_UUID_PRIMARY	1ULL
/* Current UUID of freshly created metadata */
#define DRBD_UUID_JUST_CREATED	4ULL

/* Compare two UUIDs, ignoring the Primary bit. */
static inline bool drbd_uuid_equal(u64 a, u64 b)
{
	return !((a ^ b) & ~DRBD_UUID_PRIMARY);
}

#endif
