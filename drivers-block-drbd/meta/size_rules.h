/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Device size, queue limits and discards
 */
#ifndef DRBD_SIZE_RULES_H
#define DRBD_SIZE_RULES_H

#include <linux/bits.h>

#include "../proto/names.h"
#include "../state/meta_types.h"
#include "../state/option_rules.h"

/* Resize flags, as in P_SIZES and P_TWOPC_PREP_RSZ */
#define DRBD_SIZE_ASSUME_SPACE	1	/* absent peers have the space */
#define DRBD_SIZE_NO_RESYNC	2	/* do not resync the new area */
#define DRBD_SIZE_ASK_84	8	/* local: ask an 8.4 peer to reply */

struct drbd_size_peer {
	u64 max_size;	/* largest size that it announced, 0 if it never did */
	bool known;	/* it announced it on the current connection */
	bool seen;	/* it has been seen with a disk */
	bool answered;	/* it takes part in the two-phase commit of a resize */
};

/* What the size of a device depends on; all sizes are in sectors */
struct drbd_size_query {
	int node_id;
	u64 own_max;		/* of the local disk, 0 if diskless */
	u64 last_agreed;	/* 0 if none */
	u64 user_size;		/* configured size, 0 for the maximum */
	unsigned int flags;	/* DRBD_SIZE_* */
	u64 twopc_max;		/* smallest limit of those that answered */
	const struct drbd_size_peer *peers;	/* by node id */
};

struct drbd_size_result {
	u64 size;		/* 0 if no node has a disk */
	bool user_too_big;	/* the configured size is ignored */
	bool assumed;		/* absent peers are assumed to have the space */
};

/* A peer's P_SIZES */
struct drbd_size_remote {
	/* capacity of its disk, or of the disks that it knows of */
	u64 d_size;
	u64 u_size;	/* its configured size, 0 if none */
	u64 c_size;	/* current size of its device */
	bool diskless;
	bool has_data;	/* Outdated or better, or SyncTarget of such */
};

/* Local state when sizes are exchanged with a peer */
struct drbd_size_local {
	u64 current_size;
	u64 own_max;	/* of the local disk, 0 if diskless */
	u64 user_size;	/* configured size, 0 if none */
	u64 smallest_attached;	/* among the other connected disks, or 0 */
	bool handshake;	/* the sizes are part of a connect */
	bool has_data;	/* the local disk is Outdated or better */
	bool in_use;	/* Primary, or another peer is Primary or has data */
	bool complete;	/* the sizes of all disks of the cluster are known */
};

/*
 * What to do about a peer's sizes. The errors drop the connection; during a
 * handshake, they end the connect with a disconnect.
 */
enum drbd_size_action {
	DRBD_SIZE_APPLY,
	DRBD_SIZE_BOGUS,	/* the sizes are inconsistent */
	DRBD_SIZE_TOO_SMALL,	/* the device would shrink */
	DRBD_SIZE_TOO_BIG,	/* the peer's device does not fit here */
};

struct drbd_size_received {
	enum drbd_size_action verdict;
	u64 size;	/* size to apply, or the one that is too small */
	u64 user_size;	/* configured size from now on */
};

enum drbd_size_change {
	DRBD_SIZE_UNCHANGED,
	DRBD_SIZE_CHANGED,
	DRBD_SIZE_ERR_IMPLICIT_SHRINK,	/* shrinking was not requested */
};

struct drbd_size_apply {
	u64 size;
	u64 current_size;
	u64 last_agreed;	/* 0 if none */
	u64 user_size;	/* configured size, 0 if none */
};

void drbd_size_agree(const struct drbd_size_query *query,
		     struct drbd_size_result *result);
u64 drbd_size_to_announce(const struct drbd_size_local *local,
			  unsigned int protocol);
void drbd_size_receive(const struct drbd_size_remote *remote,
		       const struct drbd_size_local *local,
		       struct drbd_size_received *result);
enum drbd_size_change drbd_size_change(const struct drbd_size_apply *apply);
bool drbd_attach_area_is_clean(const struct drbd_sb *sb,
			       const struct drbd_disk_conf *conf);

struct drbd_resize_peer {
	enum drbd_cstate conn;
	enum drbd_repl repl;
	unsigned int protocol;
	bool primary;
	enum drbd_disk pdsk;
};

/* A resize command */
struct drbd_resize {
	u64 size;		/* requested size, 0 for the largest possible */
	bool no_resync;		/* do not resync the new area */
	bool change_al;		/* apply @al_stripes and @al_stripe_kib */
	u32 al_stripes;
	u32 al_stripe_kib;
	enum drbd_disk disk;
	u64 own_max;		/* largest size that the local disk allows */
	bool primary;
	const struct drbd_resize_peer *peers;
	unsigned int count;	/* number of @peers */
};

struct drbd_grow_peer {
	int node_id;
	int peer_id;
	bool primary;
	bool peer_primary;
	unsigned int protocol;
	bool resolves;	/* this node resolves conflicts on the connection */
};

int drbd_al_layout_check(u32 stripes, u32 stripe_kib);
int drbd_resize_check(const struct drbd_resize *resize);
u64 drbd_grow_neighbors(u64 diskful, int node_id);
bool drbd_grow_is_source(const struct drbd_grow_peer *p);

/* Largest discard or write-zeroes in sectors; less for peers without WSAME */
#define DRBD_MAX_DISCARD	(128U << 11)
#define DRBD_MAX_DISCARD_OLD	(4U << 11)

/* Configured limits of a device, in bytes */
struct drbd_limits_options {
	u32 max_bio_size;
	u32 block_size;			/* smallest logical block size */
	u32 discard_granularity;	/* 0: off; or DRBD_GRANULARITY_UNSET */
};

/* Features and limits of a peer; sizes are in bytes, 0 if not reported */
struct drbd_limits_peer {
	bool considered;	/* it sent its sizes on this connection */
	bool connected;
	bool trim;
	bool wsame;		/* it supports large discards */
	bool wzeroes;
	bool integrity;		/* data sent to it carries a digest */
	u32 max_bio_size;
	u32 logical_block_size;
	u32 physical_block_size;
	u32 io_min;
	u32 io_opt;
};

/*
 * Queue limits of a DRBD device or its backing device, in bytes except
 * @max_discard and @max_write_zeroes, which are in sectors (0 if unsupported).
 * @max_write_zeroes of the backing device is not used.
 *
 * DRBD's other features are constant: stable writes are on; secure erase, zone
 * append, atomic writes, nowait and unmapping write-zeroes are off.
 */
struct drbd_limits {
	u32 max_bio_size;
	u32 logical_block_size;
	u32 physical_block_size;
	u32 io_min;
	u32 max_discard;
	u32 discard_granularity;
	u32 max_write_zeroes;
	bool rotational;
};

u32 drbd_protocol_max_bio(unsigned int protocol);
bool drbd_peer_limits_valid(const struct drbd_limits_peer *peer);
bool drbd_bio_within_limits(u32 logical_block_size, u64 sector, u32 bytes);
void drbd_limits_stack(const struct drbd_limits_options *options,
		       const struct drbd_limits *disk,
		       const struct drbd_limits_peer *peers, unsigned int count,
		       struct drbd_limits *limits);

/* Discard flags */
#define DRBD_DISCARD_TRIM	1	/* may deallocate */
#define DRBD_DISCARD_ZERO_OUT	2	/* must read back as zeroes */

/* Discard limits of a backing device, in sectors */
struct drbd_discard_geometry {
	u32 granularity;
	u32 offset;	/* alignment, below @granularity */
	u32 max;	/* a multiple of @granularity; 0 for no discards */
};

enum drbd_discard_op {
	DRBD_DISCARD,
	DRBD_DISCARD_ZERO,	/* zero it out, deallocating if possible */
	DRBD_DISCARD_ZERO_KEEP,	/* zero it out without deallocating */
};

struct drbd_discard_range {
	u64 sector;
	u32 sectors;
};

void drbd_discard_geometry(u32 granularity, u32 alignment, u32 max_sectors,
			   struct drbd_discard_geometry *geometry);
unsigned int drbd_discard_peer_flags(unsigned int flags, bool can_discard,
				     bool zeroes_if_aligned);
bool drbd_discard_next(const struct drbd_discard_geometry *geometry,
		       unsigned int flags, struct drbd_discard_range *left,
		       struct drbd_discard_range *piece,
		       enum drbd_discard_op *op);

#endif
