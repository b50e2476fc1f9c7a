/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Diagnostics: what an application request is waiting for
 */
#ifndef DRBD_CORE_REQUEST_WAIT_H
#define DRBD_CORE_REQUEST_WAIT_H

#include "request.h"

/**
 * struct drbd_request_wait - what a request waits for
 * @begin: activity log extents, or an overlapping request
 * @disk: the local disk
 * @resume: I/O to be resumed
 * @generation: a peer to confirm its data generation
 * @older: only older writes, since writes retire in order
 * @send: mask of the nodes for which it is still queued
 * @answer: mask of the nodes whose reply is outstanding
 * @stable: mask of the nodes whose barrier ack is outstanding; the application
 *	does not wait for those
 */
struct drbd_request_wait {
	bool begin;
	bool disk;
	bool resume;
	bool generation;
	bool older;
	u64 send;
	u64 answer;
	u64 stable;
};

void drbd_request_wait(const struct drbd_request *req, struct drbd_request_wait *wait);

#endif
