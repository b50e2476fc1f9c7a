/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Merging of resync discards
 */
#ifndef DRBD_CORE_RESYNC_MERGE_H
#define DRBD_CORE_RESYNC_MERGE_H

#include "types.h"

/**
 * enum drbd_merge_answer - the reply to a resync request
 * @DRBD_MERGE_NONE: none yet
 * @DRBD_MERGE_DATA: data
 * @DRBD_MERGE_ZEROES: deallocated, and ready to be submitted
 */
enum drbd_merge_answer {
	DRBD_MERGE_NONE,
	DRBD_MERGE_DATA,
	DRBD_MERGE_ZEROES,
};

/* A discard being merged from @nr requests; empty if @nr is 0 */
struct drbd_merge {
	u64 sector;
	u64 sectors;
	u32 nr;
};

/**
 * enum drbd_merge_verdict - result of drbd_merge_offer()
 * @DRBD_MERGE_GO_ON: continue with the next request
 * @DRBD_MERGE_SUBMIT: submit the merged range, reset, offer this request again
 * @DRBD_MERGE_SUBMIT_ALL: submit the range, including this request, and reset
 * @DRBD_MERGE_KEEP: the range may still grow; keep its requests, and reset
 */
enum drbd_merge_verdict {
	DRBD_MERGE_GO_ON,
	DRBD_MERGE_SUBMIT,
	DRBD_MERGE_SUBMIT_ALL,
	DRBD_MERGE_KEEP,
};

enum drbd_merge_verdict drbd_merge_offer(struct drbd_merge *merge, u64 sector, u32 size,
					 enum drbd_merge_answer answer, bool last,
					 u64 granularity);

#endif
