/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Fencing: when to call the fence-peer helper, and what its exit code means
 */
#ifndef DRBD_CORE_FENCING_H
#define DRBD_CORE_FENCING_H

#include "types.h"

/**
 * struct drbd_fence_conn - input of the fencing rules, for one connection
 * @fencing: fencing policy
 * @conn: connection state
 * @primary: this node is Primary
 * @best_disk: best local disk state of all volumes
 * @best_pdsk: best peer disk state of all volumes
 * @intentional_diskless: this node is intentionally diskless on all volumes
 * @helper_disabled: helpers are turned off
 */
struct drbd_fence_conn {
	enum drbd_fencing fencing;
	enum drbd_cstate conn;
	bool primary;
	enum drbd_disk best_disk;
	enum drbd_disk best_pdsk;
	bool intentional_diskless;
	bool helper_disabled;
};

/**
 * enum drbd_fence_plan - how to fence a peer
 * @DRBD_FENCE_CONNECTED: not fenced, the peer is connected
 * @DRBD_FENCE_CANNOT: not fenced, this node has no data worth protecting;
 *	resume I/O
 * @DRBD_FENCE_NEEDLESS: counts as fenced without calling the helper
 * @DRBD_FENCE_RUN: call the fence-peer helper
 */
enum drbd_fence_plan {
	DRBD_FENCE_CONNECTED,
	DRBD_FENCE_CANNOT,
	DRBD_FENCE_NEEDLESS,
	DRBD_FENCE_RUN,
};

/**
 * struct drbd_fence_result - meaning of the helper's exit code
 * @pdsk: upper limit for the peer's disk states
 * @disk: upper limit for the local disk states
 * @broken: invalid exit code; the peer was not fenced
 * @against_policy: STONITH was used although the policy does not ask for it
 * @reason: for the log
 */
struct drbd_fence_result {
	enum drbd_disk pdsk;
	enum drbd_disk disk;
	bool broken;
	bool against_policy;
	const char *reason;
};

/**
 * struct drbd_up_to_date_volume - per-volume input of drbd_up_to_date_nodes()
 * @disk: local disk state
 * @peers: mask of peers whose disk is UpToDate
 * @clean: mask of existing nodes without a bitmap UUID, which missed no writes
 */
struct drbd_up_to_date_volume {
	enum drbd_disk disk;
	u64 peers;
	u64 clean;
};

bool drbd_fence_at_teardown(const struct drbd_fence_conn *c);
enum drbd_fence_plan drbd_fence_plan(const struct drbd_fence_conn *c);
void drbd_fence_result(int exit_code, enum drbd_fencing fencing, enum drbd_disk best_disk,
		       struct drbd_fence_result *result);
enum drbd_disk drbd_fence_disk(enum drbd_disk disk, enum drbd_disk limit);
bool drbd_fence_is_stale(enum drbd_cstate conn, bool handshake, u64 last_connected,
			 u64 last_connected_before);
bool drbd_fence_succeeded(enum drbd_disk best_pdsk);
u64 drbd_up_to_date_nodes(const struct drbd_up_to_date_volume *volumes, unsigned int count,
			  int node_id, bool primary_or_fence);

#endif
