/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Fault injection
 */
#ifndef DRBD_FAULTS_H
#define DRBD_FAULTS_H

#include <linux/blkdev.h>

/* Bit numbers in the module parameter enable_faults */
enum drbd_fault {
	DRBD_FAULT_MD_WRITE = 0,	/* including the bitmap */
	DRBD_FAULT_MD_READ = 1,
	DRBD_FAULT_RESYNC_WRITE = 2,
	DRBD_FAULT_RESYNC_READ = 3,
	DRBD_FAULT_WRITE = 4,
	DRBD_FAULT_READ = 5,
	DRBD_FAULT_READ_AHEAD = 6,
	DRBD_FAULT_BITMAP_ALLOC = 7,
	DRBD_FAULT_PEER_ALLOC = 8,	/* drops the connection */
	DRBD_FAULT_RECEIVE = 9,		/* corruption of received data */
};

#ifdef CONFIG_DRBD_FAULT_INJECTION
bool drbd_fault(u32 minor, enum drbd_fault fault);
void drbd_fault_corrupt_rx(u32 minor, struct bio *bio);
#else
static inline bool drbd_fault(u32 minor, enum drbd_fault fault)
{
	return false;
}

static inline void drbd_fault_corrupt_rx(u32 minor, struct bio *bio) {}
#endif

/* submit_bio_noacct() with fault injection. */
static inline void drbd_submit(u32 minor, enum drbd_fault fault,
			       struct bio *bio)
{
	if (drbd_fault(minor, fault))
		bio_io_error(bio);
	else
		submit_bio_noacct(bio);
}

#endif
