/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Routing of application reads
 */
#ifndef DRBD_CORE_READ_PATH_H
#define DRBD_CORE_READ_PATH_H

#include "types.h"

/* Values of the read-balancing option */
enum drbd_read_balancing {
	DRBD_READ_PREFER_LOCAL = 0,
	DRBD_READ_PREFER_REMOTE = 1,
	DRBD_READ_ROUND_ROBIN = 2,
	DRBD_READ_LEAST_PENDING = 3,
	DRBD_READ_WHEN_CONGESTED = 4,
	DRBD_READ_32K_STRIPING = 5,
	DRBD_READ_64K_STRIPING = 6,
	DRBD_READ_128K_STRIPING = 7,
	DRBD_READ_256K_STRIPING = 8,
	DRBD_READ_512K_STRIPING = 9,
	DRBD_READ_1M_STRIPING = 10,
};

/**
 * struct drbd_read_local - input of drbd_read_locally()
 * @disk: state of the local disk
 * @without_bitmap: it is attached without a bitmap
 * @slots: number of bitmap slots that are assigned to peers
 * @any_bit: one of them has a bit set for a block that the read overlaps
 */
struct drbd_read_local {
	enum drbd_disk disk;
	bool without_bitmap;
	unsigned int slots;
	bool any_bit;
};

/* Node masks of the UpToDate peers with allow-remote-read, by protocol */
struct drbd_read_peers {
	u64 c;
	u64 b;
	u64 a;
};

/**
 * struct drbd_read_choice - input of drbd_read_choose()
 * @local: the range is readable locally
 * @candidate: a peer can serve the read
 * @policy: option read-balancing
 * @sector: start of the read, in 512-byte sectors
 * @local_count: references on the local disk, including this read's
 * @remote_count: requests pending at that peer
 */
struct drbd_read_choice {
	bool local;
	bool candidate;
	enum drbd_read_balancing policy;
	u64 sector;
	u32 local_count;
	u32 remote_count;
};

enum drbd_read_from {
	DRBD_READ_FAIL,
	DRBD_READ_LOCAL,
	DRBD_READ_REMOTE,
};

bool drbd_read_locally(const struct drbd_read_local *local);
int drbd_read_candidate(const struct drbd_read_peers *peers, u64 *left);
bool drbd_read_stripe(enum drbd_read_balancing policy, u64 sector);
enum drbd_read_from drbd_read_choose(const struct drbd_read_choice *choice, bool *toggle);

#endif
