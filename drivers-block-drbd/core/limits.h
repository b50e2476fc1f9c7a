/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Queue limits, stacked from the backing device and the peers
 */
#ifndef DRBD_CORE_LIMITS_H
#define DRBD_CORE_LIMITS_H

#include "types.h"

/* Largest request that carries data, in bytes */
#define DRBD_MAX_BIO_SIZE	(1024U << 10)

/* Largest discard or write-zeroes in sectors; less for peers without WSAME */
#define DRBD_MAX_DISCARD	(128U << 11)
#define DRBD_MAX_DISCARD_OLD	(4U << 11)

/* Default of the discard-granularity option: use that of the disk */
#define DRBD_GRANULARITY_UNSET	U32_MAX

/**
 * struct drbd_limits_options - configured limits of a device
 * @max_bio_size: largest request in bytes
 * @block_size: smallest logical block size in bytes
 * @discard_granularity: in bytes; 0 disables discards; or
 *	DRBD_GRANULARITY_UNSET
 */
struct drbd_limits_options {
	u32 max_bio_size;
	u32 block_size;
	u32 discard_granularity;
};

/*
 * Limits of the backing device, in bytes except @max_discard, which is in
 * sectors and 0 if discard is unsupported
 */
struct drbd_limits_disk {
	u32 max_bio_size;
	u32 logical_block_size;
	u32 physical_block_size;
	u32 io_min;
	u32 max_discard;
	u32 discard_granularity;
	bool rotational;
};

/**
 * struct drbd_limits_peer - limits of a peer
 * @considered: it sent its sizes on this connection, or is Established
 * @connected: the connection is Connected
 * @trim: it supports discards
 * @wsame: it supports large discards
 * @wzeroes: it supports write-zeroes
 * @integrity: data sent to it carries a digest
 * @max_bio_size: drbd_peer_max_bio(), in bytes
 * @logical_block_size: in bytes, 0 if not reported
 * @physical_block_size: in bytes, 0 if not reported
 * @io_min: in bytes, 0 if not reported
 * @io_opt: in bytes, 0 if it has none
 */
struct drbd_limits_peer {
	bool considered;
	bool connected;
	bool trim;
	bool wsame;
	bool wzeroes;
	bool integrity;
	u32 max_bio_size;
	u32 logical_block_size;
	u32 physical_block_size;
	u32 io_min;
	u32 io_opt;
};

/*
 * The resulting queue limits, in bytes except @max_discard and
 * @max_write_zeroes, which are in sectors (0 if unsupported).
 *
 * Other limits are constant: stable writes are on; secure erase, zone append,
 * atomic writes, nowait and unmapping write-zeroes are off. The caller must set
 * these after stacking the disk's limits, which enables some of them.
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

/**
 * enum drbd_limits_fault - which limit announced by a peer is invalid
 * @DRBD_LIMITS_OK: none
 * @DRBD_LIMITS_MAX_BIO: max_bio_size is not a multiple of 512, or less than one
 *	logical block
 * @DRBD_LIMITS_LOGICAL: logical_block_size is not a power of 2 from 512 to 4096
 * @DRBD_LIMITS_PHYSICAL: physical_block_size is not a power of 2
 */
enum drbd_limits_fault {
	DRBD_LIMITS_OK,
	DRBD_LIMITS_MAX_BIO,
	DRBD_LIMITS_LOGICAL,
	DRBD_LIMITS_PHYSICAL,
};

u32 drbd_protocol_max_bio(unsigned int protocol);
u32 drbd_peer_max_bio(u32 announced, unsigned int protocol);
u32 drbd_max_bio_to_announce(const struct drbd_limits_disk *disk, unsigned int protocol);
enum drbd_limits_fault drbd_peer_limits_check(const struct drbd_limits_peer *peer);
bool drbd_bio_is_good(u32 logical_block_size, u64 sector, u32 bytes);
void drbd_limits_agree(const struct drbd_limits_options *options,
		       const struct drbd_limits_disk *disk,
		       const struct drbd_limits_peer *peers, unsigned int count,
		       struct drbd_limits *limits);

#endif
