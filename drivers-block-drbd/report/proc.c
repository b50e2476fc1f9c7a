// SPDX-License-Identifier: GPL-2.0-only
/*
 * /proc/drbd
 *
 * The tools take this file as the sign that the module is loaded, and read its
 * version from it. Devices are listed only if their resource is in 8.4 mode.
 */

#include <linux/module.h>
#include <linux/proc_fs.h>
#include <linux/seq_file.h>

#include "../core/types.h"
#include "../engine/device.h"
#include "../transport/transport.h"
#include "proc.h"

static void drbd_proc_show_devices(struct seq_file *seq)
{
	unsigned long minor, expected = 0;
	struct drbd_device *dev;

	for (minor = 0; (dev = drbd_minor_find_from(&minor)); minor++) {
		if (drbd_resource_is_84(dev->res) && !dev->unregistered) {
			if (minor != expected)
				seq_putc(seq, '\n');
			expected = minor + 1;
			drbd_proc_show_device(seq, dev, !dev->res->node_id);
		}
		drbd_device_put(dev);
		cond_resched();
	}
}

static int show(struct seq_file *seq, void *unused)
{
	if (drbd_api_version == 1)
		seq_printf(seq, "version: %s (api:1/proto:%u-%u) (compat 8.4) core: %s\n",
			   DRBD_VERSION_84, DRBD_PROTO_84_MIN, DRBD_PROTO_9_MAX,
			   DRBD_VERSION);
	else
		seq_printf(seq, "version: %s (api:2/proto:%u-%u)\n",
			   DRBD_VERSION, DRBD_PROTO_9_MIN, DRBD_PROTO_9_MAX);
#ifdef MODULE
	if (THIS_MODULE->srcversion)
		seq_printf(seq, "srcversion: %-24s\n", THIS_MODULE->srcversion);
#else
	seq_puts(seq, "built-in\n");
#endif
	/* Parsers of the 8.4 format expect the first device on line three. */
	if (drbd_api_version != 1) {
		seq_puts(seq, "Transports (api:1):");
		drbd_transport_show_classes(seq);
		seq_putc(seq, '\n');
	}
	drbd_proc_show_devices(seq);
	return 0;
}

int drbd_proc_init(void)
{
	return proc_create_single("drbd", 0444, NULL, show) ? 0 : -ENOMEM;
}

void drbd_proc_exit(void)
{
	remove_proc_entry("drbd", NULL);
}
