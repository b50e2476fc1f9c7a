// SPDX-License-Identifier: GPL-2.0-only
/*
 * Module initialization, parameters and shared workqueues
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
#include "../report/debugfs.h"
#include "../report/proc.h"

/* The mempools are sized for this many devices by default. */
#define MINORS		32U
#define MAX_MINORS	255

struct workqueue_struct *drbd_wq;
struct workqueue_struct *drbd_ping_wq;
struct workqueue_struct *drbd_ack_wq;
struct workqueue_struct *drbd_disk_wq;
struct workqueue_struct *drbd_twopc_wq;
struct workqueue_struct *drbd_wait_wq;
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
	{ &drbd_ack_wq, "drbd_ack", WQ_MEM_RECLAIM },
	/* the backing device */
	{ &drbd_disk_wq, "drbd_disk", WQ_MEM_RECLAIM },
	/* &drbd_cluster.mutex, held across sends and metadata writes */
	{ &drbd_twopc_wq, "drbd_twopc", WQ_MEM_RECLAIM },
	/* the end of a two-phase commit, or other work of a connection */
	{ &drbd_wait_wq, "drbd_wait", WQ_MEM_RECLAIM },
	/* all users of a backing device, whose I/O may never complete */
	{ &drbd_detach_wq, "drbd_detach", WQ_MEM_RECLAIM },
	/* a usermode helper, which may run any command */
	{ &drbd_helper_wq, "drbd_helper", 0 },
};

static unsigned int minor_count = MINORS;
module_param(minor_count, uint, 0444);
MODULE_PARM_DESC(minor_count, "Number of devices to keep memory in reserve for (1 to 255)");

unsigned int drbd_api_version = 1;
module_param_named(api_version, drbd_api_version, uint, 0444);
MODULE_PARM_DESC(api_version, "Version of the netlink family drbd: 1 (8.4 tools) or 2");

/* Scale the minimum size @n of a mempool with minor_count. */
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
	if (drbd_api_version == 1 ||
	    (drbd_api_version == 2 && IS_ENABLED(CONFIG_DRBD_API_V2)))
		return 0;
	pr_err("drbd: api_version %u is not supported, only 1%s\n", drbd_api_version,
	       IS_ENABLED(CONFIG_DRBD_API_V2) ? " and 2" : "");
	return -EINVAL;
}

static void destroy_workqueues(unsigned int count)
{
	while (count--)
		destroy_workqueue(*workqueues[count].wq);
}

static int __init alloc_workqueues(void)
{
	unsigned int i;

	for (i = 0; i < ARRAY_SIZE(workqueues); i++) {
		*workqueues[i].wq = alloc_workqueue("%s",
						    WQ_UNBOUND | WQ_SYSFS | workqueues[i].flags,
						    WQ_UNBOUND_MAX_ACTIVE, workqueues[i].name);
		if (!*workqueues[i].wq) {
			destroy_workqueues(i);
			return -ENOMEM;
		}
	}
	return 0;
}

static int __init drbd_init(void)
{
	int err;

	err = check_parameters();
	if (err)
		return err;
	err = alloc_workqueues();
	if (err)
		return err;
	err = drbd_payload_init();
	if (err)
		goto free_wq;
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
	err = drbd_nl_register(&drbd_engine_commands, DRBD_NL_DRBD2 |
			       (drbd_api_version == 2 ? DRBD_NL_DRBD_V2 : DRBD_NL_DRBD_V1));
	if (err)
		goto unregister;
	err = drbd_proc_init();
	if (err)
		goto nl_unregister;
	pr_info("drbd: initialized. Version: " DRBD_VERSION " (api:%u/proto:%u-%u)\n",
		drbd_api_version, DRBD_PROTO_9_MIN, DRBD_PROTO_9_MAX);
	pr_info("drbd: registered as block device major %d\n", DRBD_MAJOR);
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
free_wq:
	destroy_workqueues(ARRAY_SIZE(workqueues));
	return err;
}

static void __exit drbd_exit(void)
{
	drbd_proc_exit();
	/* Helpers for deleted resources may still be running. */
	flush_workqueue(drbd_helper_wq);
	drbd_nl_unregister();
	drbd_debugfs_exit();
	unregister_blkdev(DRBD_MAJOR, "drbd");
	drbd_netns_exit();
	drbd_resync_module_exit();
	drbd_peer_pool_exit();
	drbd_submit_exit();
	drbd_request_pool_exit();
	drbd_payload_exit();
	destroy_workqueues(ARRAY_SIZE(workqueues));
	rcu_barrier();
}

module_init(drbd_init);
module_exit(drbd_exit);

MODULE_DESCRIPTION("Distributed Replicated Block Device");
MODULE_LICENSE("GPL");
/* The tools go by this until the module is loaded; it fits the default API. */
MODULE_VERSION(DRBD_VERSION_84);
MODULE_ALIAS_BLOCKDEV_MAJOR(DRBD_MAJOR);
MODULE_IMPORT_NS("DRBD_CORE");
MODULE_IMPORT_NS("DRBD_NETLINK");
MODULE_IMPORT_NS("DRBD_TRANSPORT");
