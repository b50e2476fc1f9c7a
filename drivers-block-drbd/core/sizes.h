/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Negotiation and changes of the device size; all sizes are in sectors
 */
#ifndef DRBD_CORE_SIZES_H
#define DRBD_CORE_SIZES_H

#include <linux/bits.h>

#include "types.h"

/* Resize flags, as in P_SIZES and P_TWOPC_PREP_RSZ */
#define DRBD_SIZE_ASSUME_SPACE	1	/* absent peers have the space */
#define DRBD_SIZE_NO_RESYNC	2	/* do not resync the new area */
#define DRBD_SIZE_ASK_84	8	/* local: make an 8.4 peer resize and reply */

/* Size limit of a diskless node in a resize */
#define DRBD_SIZE_UNLIMITED	BIT_ULL(41)

/**
 * struct drbd_size_peer - what is known about the size of a peer's disk
 * @max_size: largest size that it announced, 0 if it never did
 * @known: it announced it on the current connection
 * @seen: it has been seen with a disk
 * @answered: it agreed to the resize in progress
 */
struct drbd_size_peer {
	u64 max_size;
	bool known;
	bool seen;
	bool answered;
};

/**
 * struct drbd_size_query - what the size of a device depends on
 * @node_id: local node id
 * @own_max: largest size that the local disk allows, 0 if diskless
 * @last_agreed: last agreed size, 0 if none
 * @user_size: configured size, 0 for the largest possible
 * @flags: DRBD_SIZE_*
 * @twopc_max: largest size that all participants of a resize allow
 * @peers: DRBD_NODES entries by node id; the local one is ignored
 */
struct drbd_size_query {
	int node_id;
	u64 own_max;
	u64 last_agreed;
	u64 user_size;
	unsigned int flags;
	u64 twopc_max;
	const struct drbd_size_peer *peers;
};

/**
 * struct drbd_size_answer - result of drbd_size_agree()
 * @size: the size, 0 if no node has a disk
 * @user_too_big: the configured size does not fit and is ignored; log an error
 * @assumed: grown on the assumption that absent peers have the space; warn
 */
struct drbd_size_answer {
	u64 size;
	bool user_too_big;
	bool assumed;
};

/**
 * struct drbd_size_offer - a peer's P_SIZES
 * @d_size: capacity of its disk, or of the disks that it knows of
 * @u_size: its configured size, 0 if none
 * @c_size: current size of its device
 * @diskless: it has no disk
 * @has_data: its disk is Outdated or better, or SyncTarget of such a disk
 */
struct drbd_size_offer {
	u64 d_size;
	u64 u_size;
	u64 c_size;
	bool diskless;
	bool has_data;
};

/**
 * struct drbd_size_here - local state when sizes are exchanged with a peer
 * @current_size: current size of the device
 * @own_max: largest size that the local disk allows, 0 if diskless
 * @user_size: configured size, 0 if none
 * @smallest_attached: smallest size announced by another connected peer with a
 *	disk, 0 if there is none
 * @handshake: the sizes are part of a connect
 * @has_data: the local disk is Outdated or better
 * @in_use: this node is Primary, or another connected peer is Primary or has
 *	data
 * @complete: the sizes of all disks of the cluster are known
 */
struct drbd_size_here {
	u64 current_size;
	u64 own_max;
	u64 user_size;
	u64 smallest_attached;
	bool handshake;
	bool has_data;
	bool in_use;
	bool complete;
};

/**
 * enum drbd_size_verdict - what to do about a peer's sizes
 * @DRBD_SIZE_APPLY: apply the size, if it differs
 * @DRBD_SIZE_BOGUS: drop the connection, the sizes are inconsistent
 * @DRBD_SIZE_TOO_SMALL: drop the connection, the device would shrink
 * @DRBD_SIZE_TOO_BIG: drop the connection, the peer's device does not fit here
 *
 * During a handshake, the errors end the connect with a disconnect.
 */
enum drbd_size_verdict {
	DRBD_SIZE_APPLY,
	DRBD_SIZE_BOGUS,
	DRBD_SIZE_TOO_SMALL,
	DRBD_SIZE_TOO_BIG,
};

/**
 * struct drbd_size_received - result of drbd_size_receive()
 * @verdict: what to do
 * @size: size to apply, or the one that is refused
 * @user_size: configured size from now on
 */
struct drbd_size_received {
	enum drbd_size_verdict verdict;
	u64 size;
	u64 user_size;
};

/**
 * enum drbd_size_change - classification of a size change
 * @DRBD_SIZE_UNCHANGED: same size
 * @DRBD_SIZE_SHRUNK: the device gets smaller
 * @DRBD_SIZE_GREW: it gets larger
 * @DRBD_SIZE_GREW_FROM_ZERO: it had no size yet
 * @DRBD_SIZE_ERR_NO_FIT: refused, the metadata leaves too little space
 * @DRBD_SIZE_ERR_IMPLICIT_SHRINK: refused, shrinking was not requested
 */
enum drbd_size_change {
	DRBD_SIZE_UNCHANGED,
	DRBD_SIZE_SHRUNK,
	DRBD_SIZE_GREW,
	DRBD_SIZE_GREW_FROM_ZERO,
	DRBD_SIZE_ERR_NO_FIT,
	DRBD_SIZE_ERR_IMPLICIT_SHRINK,
};

/**
 * struct drbd_size_apply - input of drbd_size_change()
 * @size: the new size
 * @current_size: current size of the device
 * @last_agreed: last agreed size, 0 if none
 * @user_size: configured size, 0 if none
 * @command: requested by the administrator rather than by a peer
 */
struct drbd_size_apply {
	u64 size;
	u64 current_size;
	u64 last_agreed;
	u64 user_size;
	bool command;
};

/**
 * struct drbd_attach_area - what is known about the area that an attach adds
 * @reads_zeroes: unwritten blocks read as zeroes (discard-zeroes-if-aligned)
 * @just_created: the current UUID is that of new metadata
 * @was_up_to_date: the disk was UpToDate
 * @rs_granularity: rs-discard-granularity is configured
 * @no_uuids: all bitmap and history UUIDs are 0
 */
struct drbd_attach_area {
	bool reads_zeroes;
	bool just_created;
	bool was_up_to_date;
	bool rs_granularity;
	bool no_uuids;
};

void drbd_size_agree(const struct drbd_size_query *query, struct drbd_size_answer *answer);
u64 drbd_size_to_announce(const struct drbd_size_here *here, unsigned int protocol);
u64 drbd_size_limit(enum drbd_disk disk, u64 own_max);
void drbd_size_receive(const struct drbd_size_offer *offer, const struct drbd_size_here *here,
		       struct drbd_size_received *result);
enum drbd_size_change drbd_size_change(const struct drbd_size_apply *apply);
bool drbd_attach_area_is_clean(const struct drbd_attach_area *area);

#endif
