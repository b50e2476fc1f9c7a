// SPDX-License-Identifier: GPL-2.0-only
/*
 * Fault injection
 */

#include <linux/bio.h>
#include <linux/highmem.h>
#include <linux/moduleparam.h>
#include <linux/random.h>

#include "meta.h"

static int enable_faults;
module_param(enable_faults, int, 0664);
MODULE_PARM_DESC(enable_faults, "Mask of the fault types to inject");

static int fault_rate;
module_param(fault_rate, int, 0664);
MODULE_PARM_DESC(fault_rate, "Fault probability in percent");

static int fault_count;
module_param(fault_count, int, 0664);
MODULE_PARM_DESC(fault_count, "Number of faults injected");

static int fault_devs;
module_param(fault_devs, int, 0644);
MODULE_PARM_DESC(fault_devs, "Mask of the affected minors; 0 for all");

static const char *const fault_names[] = {
	[DRBD_FAULT_MD_WRITE] = "write of metadata",
	[DRBD_FAULT_MD_READ] = "read of metadata",
	[DRBD_FAULT_RESYNC_WRITE] = "write of a resync",
	[DRBD_FAULT_RESYNC_READ] = "read of a resync",
	[DRBD_FAULT_WRITE] = "write",
	[DRBD_FAULT_READ] = "read",
	[DRBD_FAULT_READ_AHEAD] = "read-ahead",
	[DRBD_FAULT_BITMAP_ALLOC] = "allocation of the bitmap",
	[DRBD_FAULT_PEER_ALLOC] = "allocation for a peer",
	[DRBD_FAULT_RECEIVE] = "transmission of data",
};

/* Should a fault be injected now? Any context. */
bool drbd_fault(u32 minor, enum drbd_fault fault)
{
	int devs = READ_ONCE(fault_devs);

	if (!(READ_ONCE(enable_faults) & BIT(fault)) ||
	    (devs && (minor >= 32 || !(devs & BIT(minor)))) ||
	    (int)get_random_u32_below(100) >= READ_ONCE(fault_rate))
		return false;
	WRITE_ONCE(fault_count, READ_ONCE(fault_count) + 1);
	/* Not drbd_warn(): the device may have been deleted meanwhile. */
	pr_warn_ratelimited("drbd: minor %u: simulated fault: %s\n", minor,
			    fault_names[fault]);
	return true;
}

/* Corrupt a received payload, if that fault is enabled. */
void drbd_fault_corrupt_rx(u32 minor, struct bio *bio)
{
	struct bio_vec bv;
	u8 *data;

	if (!bio->bi_iter.bi_size || !drbd_fault(minor, DRBD_FAULT_RECEIVE))
		return;
	bv = bio_iovec(bio);
	data = bvec_kmap_local(&bv);
	data[0] = ~data[0];
	kunmap_local(data);
}
