/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Fault injection
 */
#ifndef DRBD_ENGINE_FAULTS_H
#define DRBD_ENGINE_FAULTS_H

#include <linux/blkdev.h>

/**
 * enum drbd_fault - bit numbers in the module parameter enable_faults
 * @DRBD_FAULT_MD_WRITE: metadata writes, including the bitmap
 * @DRBD_FAULT_MD_READ: metadata reads
 * @DRBD_FAULT_RESYNC_WRITE: resync writes
 * @DRBD_FAULT_RESYNC_READ: resync reads
 * @DRBD_FAULT_WRITE: application writes, local and from peers
 * @DRBD_FAULT_READ: application reads, local and from peers
 * @DRBD_FAULT_READ_AHEAD: readahead
 * @DRBD_FAULT_BITMAP_ALLOC: bitmap allocation
 * @DRBD_FAULT_PEER_ALLOC: peer write allocation; drops the connection
 * @DRBD_FAULT_RECEIVE: corruption of received data
 */
enum drbd_fault {
	DRBD_FAULT_MD_WRITE = 0,
	DRBD_FAULT_MD_READ = 1,
	DRBD_FAULT_RESYNC_WRITE = 2,
	DRBD_FAULT_RESYNC_READ = 3,
	DRBD_FAULT_WRITE = 4,
	DRBD_FAULT_READ = 5,
	DRBD_FAULT_READ_AHEAD = 6,
	DRBD_FAULT_BITMAP_ALLOC = 7,
	DRBD_FAULT_PEER_ALLOC = 8,
	DRBD_FAULT_RECEIVE = 9,
};

#ifdef CONFIG_DRBD_FAULT_INJECTION
bool drbd_fault(u32 minor, enum drbd_fault fault);
void drbd_fault_receive(u32 minor, struct bio *bio);
#else
static inline bool drbd_fault(u32 minor, enum drbd_fault fault)
{
	return false;
}

static inline void drbd_fault_receive(u32 minor, struct bio *bio) {}
#endif

/* submit_bio_noacct() with fault injection. */
static inline void drbd_submit(u32 minor, enum drbd_fault fault, struct bio *bio)
{
	if (drbd_fault(minor, fault))
		bio_io_error(bio);
	else
		submit_bio_noacct(bio);
}

#endif
