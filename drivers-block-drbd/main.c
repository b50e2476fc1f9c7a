// SPDX-License-Identifier: GPL-2.0-only
/*
 * Module initialization
 */

#include <linux/blkdev.h>
#include <linux/major.h>
#include <linux/module.h>
#include <linux/workqueue.h>

#include "cluster/cluster.h"
#include "debugfs.h"
#include "io/io.h"
#include "net/net.h"
#include "netlink/commands.h"
#include "netlink/family.h"
#include "proc.h"
#include "resync/resync.h"
#include "state/resource.h"

unsigned int drbd_api_version = 1;
module_param_named(api_version, drbd_api_version, uint, 0444);
MODULE_PARM_DESC(api_version, "Version of the netlink family drbd: 1 (8.4 tools) or 2");

static const struct drbd_event_ops event_ops = {
	.state_change = drbd_notify_change,
	.device = drbd_notify_device,
	.peer_device = drbd_notify_peer_device,
	.path = drbd_notify_path_action,
	.helper = drbd_notify_helper,
};

static int check_api_version(void)
{
	if (drbd_api_version == 1 ||
	    (drbd_api_version == 2 && IS_ENABLED(CONFIG_DRBD_API_V2)))
		return 0;
	pr_err("drbd: api_version %u is not supported, only 1%s\n",
	       drbd_api_version,
	       IS_ENABLED(CONFIG_DRBD_API_V2) ? " and 2" : "");
	return -EINVAL;
}

static struct drbd_nl_dialect *drbd_api_dialect(void)
{
	if (IS_ENABLED(CONFIG_DRBD_API_V2) && drbd_api_version == 2)
		return &drbd_nl_drbd_v2;
	return &drbd_nl_drbd_v1;
}

static int __init drbd_init(void)
{
	int err;

	err = drbd_check_minor_count();
	if (err)
		return err;
	err = check_api_version();
	if (err)
		return err;
	drbd_event_ops = &event_ops;
	err = drbd_workqueues_init();
	if (err)
		return err;
	drbd_dispatch_init();
	err = drbd_payload_init();
	if (err)
		goto err_payload;
	err = drbd_request_pool_init();
	if (err)
		goto err_request_pool;
	err = drbd_submit_init();
	if (err)
		goto err_submit;
	err = drbd_peer_pool_init();
	if (err)
		goto err_peer_pool;
	err = drbd_resync_module_init();
	if (err)
		goto err_resync;
	err = drbd_netns_init();
	if (err)
		goto err_netns;
	err = register_blkdev(DRBD_MAJOR, "drbd");
	if (err)
		goto err_blkdev;
	drbd_debugfs_init();
	err = drbd_nl_register(drbd_api_dialect());
	if (err)
		goto err_family_drbd;
	err = drbd_nl_register(&drbd_nl_drbd2);
	if (err)
		goto err_family_drbd2;
	/* The tools take /proc/drbd as the sign that the families exist. */
	err = drbd_proc_init();
	if (err)
		goto err_proc;
	pr_info("drbd: initialized. Version: " DRBD_VERSION
		" (api:%u/proto:%u-%u)\n",
		drbd_api_version,
		drbd_api_version == 1 ? DRBD_PROTO_84_MIN : DRBD_PROTO_9_MIN,
		DRBD_PROTO_9_MAX);
	pr_info("drbd: registered as block device major %d\n", DRBD_MAJOR);
	return 0;

err_proc:
	drbd_nl_unregister(&drbd_nl_drbd2);
err_family_drbd2:
	drbd_nl_unregister(drbd_api_dialect());
err_family_drbd:
	drbd_debugfs_exit();
	unregister_blkdev(DRBD_MAJOR, "drbd");
err_blkdev:
	drbd_netns_exit();
err_netns:
	drbd_resync_module_exit();
err_resync:
	drbd_peer_pool_exit();
err_peer_pool:
	drbd_submit_exit();
err_submit:
	drbd_request_pool_exit();
err_request_pool:
	drbd_payload_exit();
err_payload:
	drbd_workqueues_exit();
	return err;
}

static void __exit drbd_exit(void)
{
	drbd_proc_exit();
	/* Helpers for deleted resources may still be running. */
	flush_workqueue(drbd_helper_wq);
	drbd_nl_unregister(&drbd_nl_drbd2);
	drbd_nl_unregister(drbd_api_dialect());
	drbd_debugfs_exit();
	unregister_blkdev(DRBD_MAJOR, "drbd");
	drbd_netns_exit();
	drbd_resync_module_exit();
	drbd_peer_pool_exit();
	drbd_submit_exit();
	drbd_request_pool_exit();
	drbd_payload_exit();
	drbd_workqueues_exit();
	rcu_barrier();
}

module_init(drbd_init);
module_exit(drbd_exit);

MODULE_DESCRIPTION("Distributed Replicated Block Device");
MODULE_LICENSE("GPL");
/* The tools go by this version while the module is not loaded. */
MODULE_VERSION(DRBD_VERSION_84);
MODULE_ALIAS_BLOCKDEV_MAJOR(DRBD_MAJOR);
MODULE_IMPORT_NS("DRBD_TRANSPORT");
