// SPDX-License-Identifier: GPL-2.0-only
/*
 * The module: block device major, netlink, what all resources share
 */

#include <linux/blkdev.h>
#include <linux/major.h>
#include <linux/module.h>
#include <linux/workqueue.h>

#include "commands.h"
#include "netns.h"
#include "payload.h"
#include "peer_write.h"
#include "request.h"
#include "resync.h"
#include "sender.h"
#include "../report/debugfs.h"
#include "../report/proc.h"

/* Devices that there is memory for when no other can be had; more share it. */
#define MINORS		32U
#define MAX_MINORS	255

struct workqueue_struct *drbd_wq;

static unsigned int minor_count = MINORS;
module_param(minor_count, uint, 0444);
MODULE_PARM_DESC(minor_count, "Number of devices to keep memory in reserve for (1 to 255)");

static unsigned int api_version = DRBD_API_VERSION;
module_param(api_version, uint, 0444);
MODULE_PARM_DESC(api_version, "Version of the netlink family drbd: 2 for drbd-utils 9");

/**
 * drbd_reserve() - find out how large a pool has to be
 * @n: what it has to have at least
 *
 * Return: the same, or more if there are to be more devices than usual.
 */
unsigned int drbd_reserve(unsigned int n)
{
	return n * max(minor_count, MINORS) / MINORS;
}

static int check_parameters(void)
{
	if (minor_count < 1 || minor_count > MAX_MINORS) {
		pr_err("drbd: invalid minor_count (%u)\n", minor_count);
#ifdef MODULE
		return -EINVAL;
#else
		minor_count = MINORS;
#endif
	}
	if (api_version == DRBD_API_VERSION)
		return 0;
	pr_err("drbd: api_version %u is not supported, only %u is\n", api_version,
	       DRBD_API_VERSION);
	return -EINVAL;
}

static int __init drbd_init(void)
{
	int err;

	err = check_parameters();
	if (err)
		return err;
	drbd_wq = alloc_workqueue("drbd", WQ_UNBOUND | WQ_MEM_RECLAIM, 0);
	if (!drbd_wq)
		return -ENOMEM;
	err = drbd_sender_init();
	if (err)
		goto free_wq;
	err = drbd_payload_init();
	if (err)
		goto sender_exit;
	err = drbd_request_pool_init();
	if (err)
		goto payload_exit;
	err = drbd_submit_init();
	if (err)
		goto pool_exit;
	err = drbd_peer_pool_init();
	if (err)
		goto submit_exit;
	err = drbd_resync_module_init();
	if (err)
		goto peer_exit;
	err = drbd_netns_init();
	if (err)
		goto resync_exit;
	err = register_blkdev(DRBD_MAJOR, "drbd");
	if (err)
		goto netns_exit;
	drbd_debugfs_init();
	err = drbd_nl_register(&drbd_engine_commands, DRBD_NL_DRBD2 | DRBD_NL_DRBD_V2);
	if (err)
		goto unregister;
	err = drbd_proc_init();
	if (err)
		goto nl_unregister;
	pr_info("drbd: initialized. Version: " DRBD_VERSION " (api:2/proto:%u-%u)\n",
		DRBD_PROTO_9_MIN, DRBD_PROTO_9_MAX);
	return 0;

nl_unregister:
	drbd_nl_unregister();
unregister:
	drbd_debugfs_exit();
	unregister_blkdev(DRBD_MAJOR, "drbd");
netns_exit:
	drbd_netns_exit();
resync_exit:
	drbd_resync_module_exit();
peer_exit:
	drbd_peer_pool_exit();
submit_exit:
	drbd_submit_exit();
pool_exit:
	drbd_request_pool_exit();
payload_exit:
	drbd_payload_exit();
sender_exit:
	drbd_sender_exit();
free_wq:
	destroy_workqueue(drbd_wq);
	return err;
}

static void __exit drbd_exit(void)
{
	drbd_proc_exit();
	/* Helpers for what is gone may still be running. */
	flush_workqueue(drbd_wq);
	drbd_nl_unregister();
	drbd_debugfs_exit();
	unregister_blkdev(DRBD_MAJOR, "drbd");
	drbd_netns_exit();
	drbd_resync_module_exit();
	drbd_peer_pool_exit();
	drbd_submit_exit();
	drbd_request_pool_exit();
	drbd_payload_exit();
	drbd_sender_exit();
	destroy_workqueue(drbd_wq);
	rcu_barrier();
}

module_init(drbd_init);
module_exit(drbd_exit);

MODULE_DESCRIPTION("Distributed Replicated Block Device");
MODULE_LICENSE("GPL");
MODULE_VERSION(DRBD_VERSION);
MODULE_ALIAS_BLOCKDEV_MAJOR(DRBD_MAJOR);
MODULE_IMPORT_NS("DRBD_CORE");
MODULE_IMPORT_NS("DRBD_NETLINK");
MODULE_IMPORT_NS("DRBD_TRANSPORT");
