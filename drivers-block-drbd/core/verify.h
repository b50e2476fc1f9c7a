/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Online verify: position, results and reporting
 *
 * Blocks are those of the local bitmap. The caller serializes access.
 */
#ifndef DRBD_CORE_VERIFY_H
#define DRBD_CORE_VERIFY_H

#include "types.h"

/* Stop sector for verifying up to the end */
#define DRBD_VERIFY_NO_STOP	U64_MAX

/**
 * enum drbd_verify_result - result for one block
 * @DRBD_VERIFY_SKIP: it was written meanwhile, or could not be compared
 * @DRBD_VERIFY_IN_SYNC: equal
 * @DRBD_VERIFY_OUT_OF_SYNC: different, or not readable
 *
 * The values are those of P_OV_RESULT_ID.
 */
enum drbd_verify_result {
	DRBD_VERIFY_SKIP = 0,
	DRBD_VERIFY_IN_SYNC = 1,
	DRBD_VERIFY_OUT_OF_SYNC = 2,
};

/* Adjacent blocks to log in one line; empty if @sectors is 0 */
struct drbd_verify_range {
	u64 sector;
	u64 sectors;
};

/**
 * struct drbd_verify - state of an online verify, on either side
 * @capacity: device size in sectors
 * @shift: log2 of the block size
 * @source: this node is VerifyS
 * @start: sector where it began
 * @stop: sector where it ends, or %DRBD_VERIFY_NO_STOP
 * @position: sector of the next request
 * @left: blocks without a result, up to the end of the device
 * @skipped: sectors that were skipped
 * @found: out-of-sync range not logged yet
 * @busy: skipped range not logged yet
 */
struct drbd_verify {
	u64 capacity;
	u8 shift;
	bool source;
	u64 start;
	u64 stop;
	u64 position;
	u64 left;
	u64 skipped;
	struct drbd_verify_range found;
	struct drbd_verify_range busy;
};

/* Ranges to log as "Out of sync" and "Skipped verify, too busy" */
struct drbd_verify_report {
	struct drbd_verify_range found;
	struct drbd_verify_range busy;
};

/**
 * struct drbd_verify_ready - input of drbd_verify_ready()
 * @algorithm: verify-alg is set
 * @algorithm_differs: it differs from the peer's
 * @protocol: agreed protocol version
 * @repl: replication state
 * @disk: local disk state
 * @peer_disk: disk state of the peer
 */
struct drbd_verify_ready {
	bool algorithm;
	bool algorithm_differs;
	unsigned int protocol;
	enum drbd_repl repl;
	enum drbd_disk disk;
	enum drbd_disk peer_disk;
};

/**
 * enum drbd_verify_answer - how VerifyT handles a request
 * @DRBD_VERIFY_ANSWER_DIGEST: read, and send the digest
 * @DRBD_VERIFY_ANSWER_CANCEL: count it as skipped, and send P_RS_CANCEL
 * @DRBD_VERIFY_ANSWER_AHEAD: count it as skipped, and send P_RS_CANCEL_AHEAD
 */
enum drbd_verify_answer {
	DRBD_VERIFY_ANSWER_DIGEST,
	DRBD_VERIFY_ANSWER_CANCEL,
	DRBD_VERIFY_ANSWER_AHEAD,
};

/**
 * struct drbd_verify_compare - input of drbd_verify_compare()
 * @has_disk: there is a local disk
 * @conflict: a write overlaps it
 * @dagtags: DRBD_FF_RESYNC_DAGTAG was agreed
 * @al_active: an activity log extent of the surrounding 128 MiB is active
 * @read_failed: the local read failed
 * @digest_equal: both digests are equal
 */
struct drbd_verify_compare {
	bool has_disk;
	bool conflict;
	bool dagtags;
	bool al_active;
	bool read_failed;
	bool digest_equal;
};

int drbd_verify_ready(const struct drbd_verify_ready *ready);
void drbd_verify_start(struct drbd_verify *v, u64 capacity, unsigned int shift, u64 start);
void drbd_verify_start_source(struct drbd_verify *v, u64 stop, unsigned int protocol);
bool drbd_verify_next(struct drbd_verify *v, bool first, u64 *sector, u32 *size);
enum drbd_verify_answer drbd_verify_answer(enum drbd_disk disk, enum drbd_repl repl,
					   bool conflict, unsigned int protocol);
enum drbd_verify_result drbd_verify_compare(const struct drbd_verify_compare *compare);
bool drbd_verify_result(struct drbd_verify *v, u64 sector, u32 size,
			enum drbd_verify_result result, struct drbd_verify_report *report);
void drbd_verify_end(struct drbd_verify *v, struct drbd_verify_report *report);
u64 drbd_verify_resume(const struct drbd_verify *v);

#endif
