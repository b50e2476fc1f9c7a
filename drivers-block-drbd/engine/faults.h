/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Simulated faults, to see what becomes of them
 */
#ifndef DRBD_ENGINE_FAULTS_H
#define DRBD_ENGINE_FAULTS_H

#include <linux/blkdev.h>

/**
 * enum drbd_fault - what can fail; bits of the module parameter enable_faults
 * @DRBD_FAULT_MD_WRITE: writes of metadata, the bitmap included
 * @DRBD_FAULT_MD_READ: reads of metadata
 * @DRBD_FAULT_RESYNC_WRITE: writes for a resync
 * @DRBD_FAULT_RESYNC_READ: reads for a resync
 * @DRBD_FAULT_WRITE: writes of applications, here and of peers
 * @DRBD_FAULT_READ: reads of applications, likewise
 * @DRBD_FAULT_READ_AHEAD: reads that nobody waits for
 * @DRBD_FAULT_BITMAP_ALLOC: memory for the bitmap
 * @DRBD_FAULT_PEER_ALLOC: memory for a write of a peer; ends the connection
 * @DRBD_FAULT_RECEIVE: data changes on its way from a peer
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

/**
 * drbd_submit() - submit a bio to the disk below a device, or have it fail
 * @minor: of the device
 * @fault: what it is
 * @bio: the bio
 *
 * Context: as for submit_bio_noacct().
 */
static inline void drbd_submit(u32 minor, enum drbd_fault fault, struct bio *bio)
{
	if (drbd_fault(minor, fault))
		bio_io_error(bio);
	else
		submit_bio_noacct(bio);
}

#endif
