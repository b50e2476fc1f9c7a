/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Rules for the course of a resync. The caller serializes all access.
 */
#ifndef DRBD_RESYNC_RULES_H
#define DRBD_RESYNC_RULES_H

#include <linux/bits.h>

#include "../meta/actlog_rules.h"
#include "../proto/names.h"
#include "../state/resync_types.h"

bool drbd_resync_refuse_bitmap(enum drbd_repl repl, enum drbd_node_role role,
			       enum drbd_disk disk, enum drbd_disk peer_disk);
bool drbd_resync_must_repeat(enum drbd_repl repl, enum drbd_repl wanted);
bool drbd_resync_both_are_source(enum drbd_repl repl, bool rx_done, u8 told);

/* First protocol version with P_RS_CANCEL_AHEAD */
#define DRBD_PROTO_CANCEL_AHEAD	115

/* Actions for a resync request */
enum drbd_rs_action {
	DRBD_RS_DEC_PENDING = BIT(0),	/* one reply or ack less to wait for */
	DRBD_RS_SET_ALL = BIT(1),	/* set its bits in all slots */
	DRBD_RS_SET = BIT(2),		/* set its bits for the peer */
	DRBD_RS_CLEAR = BIT(3),		/* clear its bits for the peer */
	DRBD_RS_FAILED = BIT(4),	/* count its set bits as failed */
	DRBD_RS_SAME = BIT(5),		/* count it as equal by checksum */
	DRBD_RS_UNSUCCESSFUL = BIT(6),	/* drain requests before next tick */
	DRBD_RS_STOP = BIT(7),		/* no requests until a state change */
	DRBD_RS_UNSTABLE = BIT(8),	/* data from an unstable source */
	DRBD_RS_FORWARD_OOS = BIT(9),	/* P_OUT_OF_SYNC to our own targets */
	DRBD_RS_READ = BIT(10),		/* read, and digest if needed */
	DRBD_RS_LOCK = BIT(11),		/* insert the interval and wait */
	DRBD_RS_SEND = BIT(12),		/* target: the request; source: data */
	DRBD_RS_RELOCK = BIT(13),	/* wait until it may be written */
	DRBD_RS_MERGE = BIT(14),	/* a discard; merge with neighbors */
	DRBD_RS_WRITE = BIT(15),	/* write or discard */
	DRBD_RS_DELAY = BIT(16),	/* wait one tick */
	DRBD_RS_PARK = BIT(17),		/* wait for the dagtag */
	DRBD_RS_SEND_ACK = BIT(18),	/* P_RS_WRITE_ACK */
	DRBD_RS_SEND_NEG = BIT(19),	/* P_RS_NEG_ACK or P_NEG_RS_DREPLY */
	DRBD_RS_SEND_CANCEL = BIT(20),	/* P_RS_CANCEL */
	DRBD_RS_SEND_AHEAD = BIT(21),	/* P_RS_CANCEL_AHEAD */
	DRBD_RS_SEND_ZEROES = BIT(22),	/* P_RS_DEALLOCATED[_ID] */
	DRBD_RS_SEND_SAME = BIT(23),	/* P_RS_IS_IN_SYNC */
	DRBD_RS_PROGRESS = BIT(24),	/* note it for P_PEERS_IN_SYNC */
	DRBD_RS_RELEASE = BIT(25),	/* release interval and request */
	DRBD_RS_COMPARE = BIT(26),	/* compare the reply with our block */
};

/* Life cycle of a resync request */
enum drbd_rs_state {
	DRBD_RS_NEW,		/* target: registered; source: not started */
	DRBD_RS_READING,	/* being read */
	DRBD_RS_WAITING,	/* waits for conflicting requests */
	DRBD_RS_SENT, /* target: waits for the reply; source: for the ack */
	DRBD_RS_RECEIVED,	/* target: waits until it may be written */
	DRBD_RS_COMPARING,	/* target: the old data is being read */
	DRBD_RS_WRITING,	/* target: being written */
	DRBD_RS_DONE,		/* released */
};

/* Events of a resync request */
enum drbd_rs_event {
	DRBD_RS_START,		/* target: it was registered */
	/* the conflict, dagtag or delay that it waited for is resolved */
	DRBD_RS_FREE,
	/* it was read; target: also if that failed, it then sends no digest */
	DRBD_RS_READ_OK,
	DRBD_RS_READ_FAILED,	/* source: reading failed */
	DRBD_RS_GOT_DATA,	/* target: P_RS_DATA_REPLY */
	/* target: P_RS_DEALLOCATED or P_RS_DEALLOCATED_ID */
	DRBD_RS_GOT_ZEROES,
	DRBD_RS_GOT_SAME,	/* target: P_RS_IS_IN_SYNC */
	DRBD_RS_GOT_NEG, /* target: P_NEG_RS_DREPLY; source: P_RS_NEG_ACK */
	DRBD_RS_GOT_CANCEL,	/* target: P_RS_CANCEL */
	DRBD_RS_GOT_AHEAD,	/* target: P_RS_CANCEL_AHEAD */
	DRBD_RS_GOT_ACK,	/* source: P_RS_WRITE_ACK */
	DRBD_RS_UNCHANGED,	/* target: the reply equals the old data */
	DRBD_RS_CHANGED,	/* target: it does not, or that is unknown */
	DRBD_RS_WRITE_OK,	/* target: it was written */
	DRBD_RS_WRITE_FAILED,	/* target: writing failed */
	DRBD_RS_SEND_DONE,	/* source: the send call has returned */
	/* source: the node of its dagtag disconnected, or the wait timed out */
	DRBD_RS_DAGTAG_LOST,
	DRBD_RS_LOST,		/* the connection is lost, or we give up */
};

/* A resync request, on either side */
struct drbd_rs_request {
	enum drbd_rs_state state;	/* its stage */
	bool sending; /* source: the send call has not returned yet */
	bool unacked;			/* source: the ack is outstanding */
	bool lost; /* target: the connection was lost during disk I/O */
	bool overwritten; /* target: P_OUT_OF_SYNC came for its range */
	bool unmarked; /* target: has data, but has set no bits for others */
};

/* Context of an event on the sync target */
struct drbd_rs_target {
	bool csums;	/* the resync is checksum-based */
	bool has_disk;	/* there is a local disk */
	bool dagtags;	/* the request can name a dagtag to wait for */
	bool al_active;	/* an activity log extent of the range is active */
	bool source_stable;
	bool compare;	/* only set bits for other nodes if the data changes */
	bool aborted;	/* the peer is no longer our sync source */
};

/* Context of an event on the sync source */
struct drbd_rs_source {
	unsigned int protocol;
	enum drbd_repl repl;
	/* connection or replication state last reported by the target */
	u8 told;
	enum drbd_disk disk;
	enum drbd_disk peer_disk;	/* disk state of the target */
	bool connected;			/* the connection is up */
	bool dagtags;			/* DRBD_FF_RESYNC_DAGTAG was agreed */
	/* an activity log extent of the surrounding 128 MiB is active */
	bool al_active;
	bool full; /* cannot take more requests now; the target asks again */
	/* it has to wait, for application I/O or behind earlier requests */
	bool throttled;
	bool wait_dagtag; /* writes that it depends on have yet to arrive */
	/* the request has a digest, and it matches the local data */
	bool digest_equal;
	bool zeroes; /* the data is all zero, and the target would discard it */
};

int drbd_rs_target_event(struct drbd_rs_request *req, enum drbd_rs_event event,
			 const struct drbd_rs_target *target);
bool drbd_rs_range_valid(u64 sector, u32 size, u64 capacity);
int drbd_rs_source_accept(struct drbd_rs_request *req,
			  const struct drbd_rs_source *source);
int drbd_rs_source_event(struct drbd_rs_request *req, enum drbd_rs_event event,
			 const struct drbd_rs_source *source);

/* The reply to a resync request */
enum drbd_merge_reply {
	DRBD_MERGE_NONE,	/* none yet */
	DRBD_MERGE_DATA,
	DRBD_MERGE_ZEROES,	/* deallocated, and ready to be submitted */
};

/* A discard being merged from @nr requests; empty if @nr is 0 */
struct drbd_discard_merge {
	u64 sector;
	u64 sectors;
	u32 nr;
};

/* Result of drbd_resync_merge_discard() */
enum drbd_merge_verdict {
	DRBD_MERGE_CONTINUE,	/* continue with the next request */
	/* submit the merged range, reset, offer this request again */
	DRBD_MERGE_SUBMIT,
	/* submit the range, including this request, and reset */
	DRBD_MERGE_SUBMIT_ALL,
};

enum drbd_merge_verdict
drbd_resync_merge_discard(struct drbd_discard_merge *merge, u64 sector,
			  u32 size, enum drbd_merge_reply answer, bool last,
			  u64 granularity);

/* What comes after a pass */
enum drbd_resync_pass_end {
	DRBD_PASS_AGAIN,	/* start another pass */
	/* have the peers replicate writes; check again next tick */
	DRBD_PASS_REPLICATE,
	DRBD_PASS_FINISHED,	/* the resync is finished */
};

/* Additional actions at the end of a resync */
#define DRBD_FINISH_IGNORE	BIT(0)	/* change nothing */
#define DRBD_FINISH_TAKE_UUIDS	BIT(1)	/* target: adopt the UUIDs */
#define DRBD_FINISH_CLEAR_SLOT	BIT(2)	/* source: retire bitmap UUID */
#define DRBD_FINISH_CRASHED	BIT(3)	/* target: set crashed_primary */
#define DRBD_FINISH_END_PAUSED	BIT(4)	/* target: end paused resyncs */
/*
 * target: it got a crashed Primary's last writes. Add all nodes but the source
 * to &drbd_uuid_env.owed, and skip drbd_uuid_obsolete(). Unlike
 * drbd_uuid_inherits_writes(), this also covers a resync without WFBitMapT.
 */
#define DRBD_FINISH_INHERIT	BIT(5)

/* Input of drbd_resync_finish() */
struct drbd_resync_finish_input {
	bool target;		/* this node was the target */
	enum drbd_repl repl;
	enum drbd_disk disk;
	/* the peer's disk state; on the source, as just reported */
	enum drbd_disk peer_disk;
	u64 failed;		/* blocks that failed */
	bool stable;		/* target: it has missed no writes */
	bool source_crashed;	/* target: the source was a crashed Primary */
	bool has_uuids;		/* target: the source's UUIDs were received */
	unsigned int protocol;
	/* target: see drbd_resync_writes_missing() */
	bool flushing;
	bool primary;		/* source: this node is Primary */
	bool source_lags; /* target: drbd_uuid_peer_lags(), or we are weak */
};

/* State after a resync; @flags is a mask of DRBD_FINISH_*. */
struct drbd_resync_result {
	enum drbd_repl repl;
	enum drbd_disk disk;
	enum drbd_disk peer_disk;
	u32 flags;
};

/* What the target's P_STATE means for the source */
enum drbd_target_report {
	DRBD_REPORT_NONE,	/* the resync is not over */
	DRBD_REPORT_FINISH,	/* finish it, with the reported disk state */
	/* it finished during WFBitMapS; finish right after starting */
	DRBD_REPORT_FINISH_LATER,
	/* it finished before this node started; do not start */
	DRBD_REPORT_SKIP_START,
};

enum drbd_resync_pass_end drbd_resync_pass_end(bool replicated, u64 failed,
					       u64 weight, u64 last_weight);
void drbd_flush_ack(struct drbd_flush *flush, u64 sequence, int primary,
		    int sender);
void drbd_flush_lost(struct drbd_flush *flush, int node, bool disconnected);
bool drbd_flush_pending(const struct drbd_flush *flush);
void drbd_resync_finish(const struct drbd_resync_finish_input *in,
			struct drbd_resync_result *result);
enum drbd_target_report drbd_resync_target_reported(enum drbd_repl repl,
						    enum drbd_disk peer_disk,
						    enum drbd_repl reported,
						    bool starting);

/* Ranges are announced in whole activity log extents, called steps here. */
#define DRBD_IN_SYNC_STEP_SHIFT	(DRBD_AL_EXTENT_SHIFT - DRBD_SECTOR_SHIFT)
/* Maximum number of ranges that one resync request can complete */
#define DRBD_IN_SYNC_RANGES	2

/* A range to announce; empty if @sectors is 0 */
struct drbd_in_sync_range {
	u64 sector;
	u64 sectors;
};

/* Local view of a peer for one range */
struct drbd_in_sync_peer {
	enum drbd_repl repl;	/* replication state towards it */
	enum drbd_disk disk;
	bool bits; /* blocks of the range are out of sync towards it */
	/*
	 * its last reported generation is neither the local one nor that of
	 * this node's sync source
	 */
	bool differs;
};

unsigned int drbd_in_sync_done(struct drbd_in_sync_walk *walk, u64 sector,
			       u32 size, struct drbd_in_sync_range *ranges);
bool drbd_in_sync_end(struct drbd_in_sync_walk *walk,
		      struct drbd_in_sync_range *range);
bool drbd_in_sync_split(u64 *sector, u64 *sectors, u64 capacity,
			struct drbd_in_sync_range *part);
u64 drbd_in_sync_nodes(enum drbd_disk disk,
		       const struct drbd_in_sync_peer peers[DRBD_NODES],
		       int node);

/* Stop sector for verifying up to the end */
#define DRBD_VERIFY_NO_STOP	U64_MAX

/* Result for one block. The values are those of P_OV_RESULT_ID. */
enum drbd_verify_result {
	/* it was written meanwhile, or could not be compared */
	DRBD_VERIFY_SKIP = 0,
	DRBD_VERIFY_IN_SYNC = 1,	/* equal */
	DRBD_VERIFY_OUT_OF_SYNC = 2,	/* different, or not readable */
};

/* Ranges to log as "Out of sync" and "Skipped verify, too busy" */
struct drbd_verify_report {
	struct drbd_verify_range found;
	struct drbd_verify_range busy;
};

void drbd_verify_start(struct drbd_verify *v, u64 capacity, unsigned int shift,
		       u64 start);
void drbd_verify_start_source(struct drbd_verify *v, u64 stop,
			      unsigned int protocol);
bool drbd_verify_next(struct drbd_verify *v, u64 *sector, u32 *size);
bool drbd_verify_result(struct drbd_verify *v, u64 sector, u32 size,
			enum drbd_verify_result result,
			struct drbd_verify_report *report);
void drbd_verify_end(struct drbd_verify *v, struct drbd_verify_report *report);
u64 drbd_verify_resume(const struct drbd_verify *v);

#endif
