/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Types of resync/ that resources, devices and connections embed
 */
#ifndef DRBD_RESYNC_TYPES_H
#define DRBD_RESYNC_TYPES_H

#include "../proto/bitmap_rle.h"
#include "../proto/names.h"

/* The P_FLUSH_REQUESTS_ACKs that a sync target waits for, per volume */
struct drbd_flush {
	u64 sequence;	/* sequence number of its last P_FLUSH_REQUESTS */
	/* for each Primary, mask of the nodes that have yet to ack */
	u64 pending[DRBD_NODES];
};

/* A sync target's flush request to this Primary */
struct drbd_flush_round {
	/* sequence number of its newest P_FLUSH_REQUESTS, to be echoed */
	u64 sequence;
	u64 dagtag;	/* position that peer acks have to reach */
	/* mask of the nodes to which nothing was sent for this round yet */
	u64 owed;
	/* deferred, as this node is in WFBitMapS towards the target */
	bool held;
};

/* Flush requests of a resource, indexed by the node id of the sync target */
struct drbd_flush_primary {
	struct drbd_flush_round round[DRBD_NODES];
	u64 targets;	/* mask of the nodes that have asked */
};

/* Which node missed the end of a resync */
enum drbd_missed_end {
	DRBD_MISSED_NONE,
	DRBD_MISSED_SOURCE,	/* this node, which was the source */
	DRBD_MISSED_PEER,	/* the peer, which was the source */
};

/* How to send a bitmap */
enum drbd_bm_mode {
	DRBD_BM_PLAIN,	/* never compressed */
	/* each packet compressed if that makes it smaller */
	DRBD_BM_RLE_IF_SMALLER,
	DRBD_BM_RLE,	/* always compressed */
};

struct drbd_bitmap;
struct drbd_bm_range;

/* A bitmap being sent or received */
struct drbd_bm_xfer {
	u64 bits;		/* bits to transfer, of 4 KiB each */
	u64 words;		/* the same in 64-bit words */
	u64 pos;		/* the next bit */
	u64 word;		/* the next word, for a plain packet */
	unsigned int header;	/* packet header size, 8 or 16 bytes */
	unsigned int chunk;	/* words that fit into a plain packet */
	u8 shift;		/* log2 of the local bytes per bit */
	u8 unit;		/* the larger of @shift and the peer's */
	enum drbd_bm_mode mode;
	bool done;
	u64 packets[2]; /* number of plain and of compressed packets so far */
	u64 bytes[2];		/* bytes of these packets, headers included */
	/* drbd_bm_find(), or a variant that may sleep: runs can be very long */
	u64 (*find)(const struct drbd_bitmap *bm, int slot,
		    struct drbd_bm_range bits, bool set);
	/* the compressed packet being received */
	struct drbd_rle_reader reader;
};

/* A sync target's progress in announcing ranges */
struct drbd_in_sync_walk {
	u64 capacity;	/* device size in sectors */
	/* a step has completed requests that were not announced yet */
	bool open;
	u64 step;	/* number of that step */
};

/* Adjacent blocks to log in one line; empty if @sectors is 0 */
struct drbd_verify_range {
	u64 sector;
	u64 sectors;
};

/* State of an online verify, on either side */
struct drbd_verify {
	u64 capacity;			/* device size in sectors */
	u8 shift;			/* log2 of the block size */
	bool source;			/* this node is VerifyS */
	u64 start;			/* sector where it began */
	u64 stop; /* sector where it ends, or DRBD_VERIFY_NO_STOP */
	u64 position;			/* sector of the next request */
	u64 left; /* blocks without a result, up to the end of the device */
	u64 skipped;			/* sectors that were skipped */
	struct drbd_verify_range found;	/* out-of-sync range not logged yet */
	struct drbd_verify_range busy;	/* skipped range not logged yet */
};

#define DRBD_PROGRESS_MARKS		8

/* A sample: @left blocks remained at @time. */
struct drbd_progress_mark {
	u64 time;
	u64 left;
};

/* Progress of a running resync or online verify */
struct drbd_progress {
	u64 total;		/* blocks to do at the start */
	u64 failed;		/* blocks that could not be read or written */
	u64 start;
	u64 paused;		/* total time of the completed pauses */
	u64 pause_start;	/* start of the current pause */
	bool is_paused;
	u8 last;		/* index of the newest mark */
	/* ring of samples */
	struct drbd_progress_mark marks[DRBD_PROGRESS_MARKS];
};

/* Maximum of c-plan-ahead, in ticks */
#define DRBD_RESYNC_PLAN_MAX	300

/* Corrections planned for the coming ticks */
struct drbd_resync_plan {
	u16 nr;		/* number of ticks it spans */
	u16 head;	/* index of the next tick in @entry */
	s64 total;	/* sum of the first @nr of @entry */
	/* for each tick, sectors to request in addition to those answered */
	s32 entry[DRBD_RESYNC_PLAN_MAX];
};

/* Position of a resync in the bitmap */
struct drbd_resync_scan {
	/* first bit in [start, end) that equals @set; @end or more if none */
	u64 (*find)(void *bitmap, u64 start, u64 end, bool set);
	void *bitmap;	/* argument for @find */
	u64 capacity;	/* device size in sectors */
	u8 own_shift;	/* log2 of the local bytes per bit, 12 to 20 */
	u8 peer_shift;	/* log2 of the peer's bytes per bit, 12 to 20 */
	/*
	 * drbd_resync_discard_granularity() in bytes; 0 for a source without
	 * DRBD_FF_THIN_RESYNC
	 */
	u32 discard_granularity;
	/* largest request of the protocol, in bytes; at least one unit */
	u32 max_size;
	/* next bit to examine; equals the number of bits at the end */
	u64 cursor;
};

/* What this node last sent to a peer */
struct drbd_uuids_sent {
	u64 current_uuid;	/* ours, or that of our sync source */
	u64 bitmap_uuid;	/* bitmap UUID for the peer */
	u64 flags;		/* DRBD_UUID_FLAG_* */
	u64 bits;		/* number of out-of-sync bits for the peer */
	u64 primaries;		/* our Primary neighbors, if we were unstable */
	bool no_disk;		/* sent without a disk, so only @current_uuid */
};

#endif
