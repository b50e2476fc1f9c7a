// SPDX-License-Identifier: GPL-2.0-only
/*
 * Workqueues and memory reserves shared by all resources
 */

#include <linux/minmax.h>
#include <linux/moduleparam.h>
#include <linux/printk.h>
#include <linux/workqueue.h>

#include "resource.h"

/* The mempools are sized for this many devices by default. */
#define MINORS		32U
#define MAX_MINORS	255

struct workqueue_struct *drbd_wq;
struct workqueue_struct *drbd_ping_wq;
struct workqueue_struct *drbd_ack_wq;
struct workqueue_struct *drbd_bio_wq;
struct workqueue_struct *drbd_disk_wq;
struct workqueue_struct *drbd_twopc_wq;
struct workqueue_struct *drbd_wait_wq;
struct workqueue_struct *drbd_demote_wq;
struct workqueue_struct *drbd_detach_wq;
struct workqueue_struct *drbd_helper_wq;

/*
 * A workqueue runs a limited number of items at a time, and only one under
 * memory pressure. An item must therefore never wait for another item on its
 * own workqueue. Work is grouped by what it may sleep on, noted below, and may
 * only depend on workqueues earlier in this table.
 */
static const struct {
	struct workqueue_struct **wq;
	const char *name;
	unsigned int flags;
} workqueues[] = {
	/* nothing */
	{ &drbd_wq, "drbd", WQ_MEM_RECLAIM },
	/* the control socket; a late P_PING_ACK drops the connection */
	{ &drbd_ping_wq, "drbd_ping", WQ_MEM_RECLAIM | WQ_HIGHPRI },
	/* the control socket */
	{ &drbd_ack_wq, "drbd_ack", WQ_MEM_RECLAIM | WQ_PERCPU },
	/* submit_bio() */
	{ &drbd_bio_wq, "drbd_bio", WQ_MEM_RECLAIM },
	/* the backing device */
	{ &drbd_disk_wq, "drbd_disk", WQ_MEM_RECLAIM },
	/* &drbd_cluster.mutex, held across sends and metadata writes */
	{ &drbd_twopc_wq, "drbd_twopc", WQ_MEM_RECLAIM },
	/* the end of a two-phase commit, or other work of a connection */
	{ &drbd_wait_wq, "drbd_wait", WQ_MEM_RECLAIM },
	/* a demotion; the detach of a stacked device may wait for it */
	{ &drbd_demote_wq, "drbd_demote", WQ_MEM_RECLAIM },
	/* all users of a backing device, whose I/O may never complete */
	{ &drbd_detach_wq, "drbd_detach", WQ_MEM_RECLAIM },
	/* a usermode helper, which may run any command */
	{ &drbd_helper_wq, "drbd_helper", 0 },
};

static unsigned int minor_count = MINORS;
module_param(minor_count, uint, 0444);
MODULE_PARM_DESC(minor_count, "Number of devices to keep memory in reserve for (1 to 255)");

int __init drbd_check_minor_count(void)
{
	if (minor_count < 1 || minor_count > MAX_MINORS) {
		pr_err("drbd: invalid minor_count (%u)\n", minor_count);
#ifdef MODULE
		return -EINVAL;
#else
		minor_count = MINORS;
#endif
	}
	return 0;
}

/* Scale the minimum size @n of a mempool up with minor_count, never down. */
unsigned int drbd_mempool_size(unsigned int n)
{
	return n * max(minor_count, MINORS) / MINORS;
}

static void drbd_destroy_workqueues(unsigned int count)
{
	while (count--)
		destroy_workqueue(*workqueues[count].wq);
}

int __init drbd_workqueues_init(void)
{
	unsigned int i;

	for (i = 0; i < ARRAY_SIZE(workqueues); i++) {
		unsigned int wq_flags = workqueues[i].flags | WQ_SYSFS;

		if (!(wq_flags & WQ_PERCPU))
			wq_flags |= WQ_UNBOUND;
		*workqueues[i].wq = alloc_workqueue("%s", wq_flags,
						    WQ_UNBOUND_MAX_ACTIVE,
						    workqueues[i].name);
		if (!*workqueues[i].wq) {
			drbd_destroy_workqueues(i);
			return -ENOMEM;
		}
	}
	return 0;
}

void drbd_workqueues_exit(void)
{
	drbd_destroy_workqueues(ARRAY_SIZE(workqueues));
}
