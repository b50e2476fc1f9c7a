// SPDX-License-Identifier: GPL-2.0-only
/*
 * debugfs files of a device
 */

#include <linux/slab.h>
#include <linux/string_choices.h>

#include "../core/uuid.h"
#include "../engine/interval.h"
#include "../engine/openers.h"
#include "../engine/request.h"
#include "../engine/volume.h"
#include "show.h"

/* Entries copied at a time under the state lock */
#define SLOTS		256
#define INTERVALS	100

static int oldest_requests_show(struct seq_file *m, void *unused)
{
	struct drbd_device *dev = m->private;

	seq_puts(m, "v: 0\n\n");
	return drbd_show_requests(m, dev->res, dev, DRBD_NO_NODE);
}

struct slot {
	u16 nr;
	u32 extent;
	u32 refs;
};

/* Copy the used slots from @first on; returns their number. @all: the total. */
static unsigned int copy_slots(struct drbd_device *dev, unsigned int first, struct slot *slots,
			       unsigned int *all)
{
	const struct drbd_al *al = &dev->actlog.al;
	unsigned int i, n = 0;

	spin_lock_irq(&dev->res->st.lock);
	*all = dev->actlog.memory ? al->slots : 0;
	for (i = first; i < *all && i < first + SLOTS; i++) {
		if (al->extent[i] == DRBD_AL_FREE && !al->slot[i].refs)
			continue;
		slots[n++] = (struct slot) {
			.nr = i, .extent = al->extent[i], .refs = al->slot[i].refs,
		};
	}
	spin_unlock_irq(&dev->res->st.lock);
	return n;
}

static int act_log_extents_show(struct seq_file *m, void *unused)
{
	struct drbd_device *dev = m->private;
	struct slot *slots = kmalloc_objs(*slots, SLOTS, GFP_NOIO);
	unsigned int first = 0, all, i, n;

	if (!slots)
		return -ENOMEM;
	seq_puts(m, "v: 0\n\nslot\textent\treferences\n");
	do {
		n = copy_slots(dev, first, slots, &all);
		for (i = 0; i < n; i++) {
			if (slots[i].extent == DRBD_AL_FREE)
				seq_printf(m, "%u\t-\t%u\n", slots[i].nr, slots[i].refs);
			else
				seq_printf(m, "%u\t%u\t%u\n", slots[i].nr, slots[i].extent,
					   slots[i].refs);
		}
		first += SLOTS;
	} while (first < all);
	kfree(slots);
	return 0;
}

static int act_log_histogram_show(struct seq_file *m, void *unused)
{
	struct drbd_device *dev = m->private;
	unsigned int i;

	seq_puts(m, "v: 0\n\nextents\ttransactions\n");
	for (i = 0; i < ARRAY_SIZE(dev->al_histogram); i++)
		seq_printf(m, "%u\t%u\n", i, READ_ONCE(dev->al_histogram[i]));
	return 0;
}

static int al_updates_show(struct seq_file *m, void *unused)
{
	struct drbd_device *dev = m->private;

	seq_puts(m, READ_ONCE(dev->actlog.al.disabled) ? "no\n" : "yes\n");
	return 0;
}

static int data_gen_id_show(struct seq_file *m, void *unused)
{
	struct drbd_device *dev = m->private;
	struct drbd_uuids *uuids = kmalloc_obj(*uuids, GFP_NOIO);
	int i;

	if (!uuids)
		return -ENOMEM;
	spin_lock_irq(&dev->res->st.lock);
	*uuids = dev->uuids;
	spin_unlock_irq(&dev->res->st.lock);
	seq_printf(m, "0x%016llX\n", uuids->current_uuid);
	for (i = 0; i < DRBD_NODES; i++) {
		if (i != uuids->self && (uuids->slots[i].uuid || uuids->slots[i].bitmap_index >= 0))
			seq_printf(m, "[%d]0x%016llX\n", i, uuids->slots[i].uuid);
	}
	for (i = 0; i < DRBD_HISTORY_UUIDS && uuids->history[i]; i++)
		seq_printf(m, "0x%016llX\n", uuids->history[i]);
	kfree(uuids);
	return 0;
}

static int ed_gen_id_show(struct seq_file *m, void *unused)
{
	struct drbd_device *dev = m->private;

	seq_printf(m, "0x%016llX\n", READ_ONCE(dev->uuids.exposed));
	return 0;
}

static int io_frozen_show(struct seq_file *m, void *unused)
{
	struct drbd_device *dev = m->private;
	unsigned int suspensions, in_flight;
	bool suspended, waiting;

	spin_lock_irq(&dev->res->st.lock);
	suspended = drbd_req_suspended(dev);
	suspensions = dev->suspended;
	in_flight = dev->in_flight[READ] + dev->in_flight[WRITE];
	waiting = !bio_list_empty(&dev->waiting);
	spin_unlock_irq(&dev->res->st.lock);
	seq_printf(m, "v: 0\n\nsuspended: %s\nshort suspensions: %u\nin flight: %u\n",
		   str_yes_no(suspended), suspensions, in_flight);
	seq_printf(m, "held back: %s\n", str_yes_no(waiting));
	return 0;
}

/* A "+" marks the opener that auto-promoted the resource. */
static int openers_show(struct seq_file *m, void *unused)
{
	struct drbd_device *dev = m->private;
	const struct drbd_opener *opener;
	ktime_t now = ktime_get_real();

	spin_lock_irq(&dev->res->st.lock);
	list_for_each_entry(opener, &dev->opened_by, entry)
		seq_printf(m, "%s%s\t%d\t%lld\n", opener->promoted ? "+" : "", opener->comm,
			   opener->pid, ktime_ms_delta(now, opener->since));
	spin_unlock_irq(&dev->res->st.lock);
	return 0;
}

static const char *const kinds[] = {
	[DRBD_INTERVAL_LOCAL_WRITE] = "write",
	[DRBD_INTERVAL_PEER_WRITE] = "peer-write",
	[DRBD_INTERVAL_RESYNC_WRITE] = "resync-write",
	[DRBD_INTERVAL_RESYNC_READ] = "resync-read",
	[DRBD_INTERVAL_VERIFY] = "verify",
	[DRBD_INTERVAL_PEERS_IN_SYNC] = "peers-in-sync",
};

/* Shows only the first INTERVALS entries. */
static int interval_tree_show(struct seq_file *m, void *unused)
{
	struct drbd_device *dev = m->private;
	struct drbd_interval *seen = kmalloc_objs(*seen, INTERVALS, GFP_NOIO);
	struct rb_node *node;
	unsigned int i, n = 0;

	if (!seen)
		return -ENOMEM;
	spin_lock_irq(&dev->res->st.lock);
	for (node = rb_first_cached(&dev->intervals); node && n < INTERVALS; node = rb_next(node))
		seen[n++] = *rb_entry(node, struct drbd_interval, rb);
	spin_unlock_irq(&dev->res->st.lock);
	seq_puts(m, "v: 0\n\nsector\tsectors\tkind\tpeer\tstate\n");
	for (i = 0; i < n; i++) {
		const struct drbd_interval *iv = &seen[i];

		seq_printf(m, "%llu\t%llu\t%s\t%d\t%s\n", iv->first, iv->last + 1 - iv->first,
			   kinds[iv->st.kind], iv->st.node, iv->waiting ? "waits" : "goes on");
	}
	if (node)
		seq_puts(m, "...\n");
	kfree(seen);
	return 0;
}

static int md_io_show(struct seq_file *m, void *unused)
{
	struct drbd_device *dev = m->private;

	if (!drbd_volume_get_disk(dev)) {
		seq_puts(m, "no disk\n");
		return 0;
	}
	seq_printf(m, "v: 0\n\nsuperblock or activity log: %s\nbitmap: %s\n",
		   mutex_is_locked(&dev->backing->io) ? "in use" : "idle",
		   mutex_is_locked(&dev->backing->bitmap_io) ? "in use" : "idle");
	seq_printf(m, "transactions: %llu\nbitmap pages: %llu\n", dev->al_writes,
		   dev->backing->bitmap_writes);
	drbd_volume_put_disk(dev);
	return 0;
}

const struct drbd_file drbd_device_files[] = {
	{ "oldest_requests", oldest_requests_show },
	{ "act_log_extents", act_log_extents_show },
	{ "act_log_histogram", act_log_histogram_show },
	{ "al_updates", al_updates_show },
	{ "data_gen_id", data_gen_id_show },
	{ "ed_gen_id", ed_gen_id_show },
	{ "io_frozen", io_frozen_show },
	{ "openers", openers_show },
	{ "interval_tree", interval_tree_show },
	{ "md_io", md_io_show },
	{}
};
