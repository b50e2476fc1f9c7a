/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * End of a resync: bitmap passes, flushes and the final state change
 *
 * The caller serializes access to these structures.
 */
#ifndef DRBD_CORE_RESYNC_FINISH_H
#define DRBD_CORE_RESYNC_FINISH_H

#include <linux/bits.h>

#include "types.h"

/**
 * struct drbd_resync_pass - state of the sync target's pass over its bitmap
 * @bits_ahead: bits are set at or after the cursor
 * @flushing: drbd_flush_pending()
 * @outstanding: requests are unanswered or still being written
 * @all_mirror: all peers replicate writes to this node
 * @failed: blocks that failed
 * @weight: number of bits that are set
 * @last_weight: @weight at the end of the previous pass, or at the start
 */
struct drbd_resync_pass {
	bool bits_ahead;
	bool flushing;
	bool outstanding;
	bool all_mirror;
	u64 failed;
	u64 weight;
	u64 last_weight;
};

/**
 * enum drbd_resync_pass_end - what comes after a pass
 * @DRBD_PASS_GOES_ON: the pass is not over
 * @DRBD_PASS_AGAIN: start another pass
 * @DRBD_PASS_MIRROR: have the peers replicate writes; check again next turn
 * @DRBD_PASS_FINISHED: the resync is finished
 */
enum drbd_resync_pass_end {
	DRBD_PASS_GOES_ON,
	DRBD_PASS_AGAIN,
	DRBD_PASS_MIRROR,
	DRBD_PASS_FINISHED,
};

/**
 * struct drbd_flush - the P_FLUSH_REQUESTS_ACKs that a sync target waits for
 * @sequence: sequence number of the last P_FLUSH_REQUESTS
 * @pending: for each Primary, mask of the nodes that have yet to ack
 */
struct drbd_flush {
	u64 sequence;
	u64 pending[DRBD_NODES];
};

/* Additional actions at the end of a resync */
#define DRBD_FINISH_IGNORE	BIT(0)	/* change nothing */
#define DRBD_FINISH_TAKE_UUIDS	BIT(1)	/* target: adopt the UUIDs */
#define DRBD_FINISH_CLEAR_SLOT	BIT(2)	/* source: retire bitmap UUID */
#define DRBD_FINISH_CRASHED	BIT(3)	/* target: set crashed_primary */
#define DRBD_FINISH_END_PAUSED	BIT(4)	/* drbd_resync_not_needed() */
#define DRBD_FINISH_INHERIT	BIT(5)	/* target: see drbd_own_flags.crashed */

/**
 * struct drbd_resync_over - input of drbd_resync_finish()
 * @target: this node was the target
 * @repl: replication state
 * @disk: local disk state
 * @peer_disk: the peer's disk state; on the source, as just reported
 * @failed: blocks that failed
 * @stable: target: see drbd_resync_ends_stable()
 * @source_crashed: target: the source was a crashed Primary
 * @has_uuids: target: the source's UUIDs were received
 * @protocol: agreed protocol version
 * @flushing: target: a Primary has connected since the last pass, and its
 *	earlier writes are not known yet; see drbd_flush_pending()
 * @primary: source: this node is Primary
 * @source_lags: target: see drbd_uuid_lags()
 */
struct drbd_resync_over {
	bool target;
	enum drbd_repl repl;
	enum drbd_disk disk;
	enum drbd_disk peer_disk;
	u64 failed;
	bool stable;
	bool source_crashed;
	bool has_uuids;
	unsigned int protocol;
	bool flushing;
	bool primary;
	bool source_lags;
};

/* State after a resync; @flags is a mask of DRBD_FINISH_*. */
struct drbd_resync_result {
	enum drbd_repl repl;
	enum drbd_disk disk;
	enum drbd_disk peer_disk;
	u32 flags;
};

/**
 * enum drbd_resync_learn - what the target's P_STATE means for the source
 * @DRBD_LEARN_NOTHING: the resync is not over
 * @DRBD_LEARN_FINISH: finish it, with the reported disk state
 * @DRBD_LEARN_REMEMBER: it finished during WFBitMapS; finish right after
 *	starting
 * @DRBD_LEARN_OVER: it finished before this node started; do not start
 */
enum drbd_resync_learn {
	DRBD_LEARN_NOTHING,
	DRBD_LEARN_FINISH,
	DRBD_LEARN_REMEMBER,
	DRBD_LEARN_OVER,
};

enum drbd_resync_pass_end drbd_resync_pass_end(struct drbd_resync_pass *pass);
void drbd_flush_ack(struct drbd_flush *flush, u64 sequence, int primary, int sender);
void drbd_flush_lost(struct drbd_flush *flush, int node, bool disconnected);
bool drbd_flush_pending(const struct drbd_flush *flush);
void drbd_resync_finish(const struct drbd_resync_over *over, struct drbd_resync_result *result);
bool drbd_resync_not_needed(enum drbd_repl repl, bool source_crashed, enum drbd_disk source_disk);
enum drbd_resync_learn drbd_resync_learn(enum drbd_repl repl, enum drbd_disk peer_disk,
					 enum drbd_repl reported, bool starting);

#endif
