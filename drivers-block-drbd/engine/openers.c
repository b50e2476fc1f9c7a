// SPDX-License-Identifier: GPL-2.0-only
/*
 * Tracking which processes have a device open
 *
 * This tells the admin why a state change was refused. The block layer does not
 * say which open a release belongs to, so they are matched by pid. If another
 * process closes the device, a stale entry remains until the last close.
 */

#include <linux/slab.h>
#include <linux/time.h>
#include <linux/timekeeping.h>

#include "../netlink/command.h"
#include "device.h"
#include "openers.h"

/* Limits on the openers tracked, and on those reported. */
#define MAX_OPENERS	100
#define MAX_TOLD	10

/* Record current as an opener. @promoted: its open auto-promoted us. */
void drbd_openers_add(struct drbd_device *dev, bool promoted)
{
	struct drbd_opener *opener;

	if (READ_ONCE(dev->openers) > MAX_OPENERS)
		return;
	opener = kmalloc_obj(*opener, GFP_NOIO);
	if (!opener)
		return;
	get_task_comm(opener->comm, current);
	opener->pid = task_pid_nr(current);
	opener->since = ktime_get_real();
	opener->promoted = promoted;
	spin_lock_irq(&dev->res->st.lock);
	list_add_tail(&opener->entry, &dev->opened_by);
	spin_unlock_irq(&dev->res->st.lock);
}

/* Remove current from the openers, after @dev->openers was decremented. */
void drbd_openers_del(struct drbd_device *dev)
{
	struct drbd_opener *opener, *next;
	LIST_HEAD(gone);

	spin_lock_irq(&dev->res->st.lock);
	list_for_each_entry_safe(opener, next, &dev->opened_by, entry) {
		if (dev->openers && (opener->pid != task_pid_nr(current) || !list_empty(&gone)))
			continue;
		list_move_tail(&opener->entry, &gone);
	}
	spin_unlock_irq(&dev->res->st.lock);
	list_for_each_entry_safe(opener, next, &gone, entry)
		kfree(opener);
}

static void tell_one(struct drbd_cmd *cmd, u32 minor, const struct drbd_opener *opener, bool last)
{
	time64_t seconds = ktime_divns(opener->since, NSEC_PER_SEC);
	struct tm tm;

	time64_to_tm(seconds, -sys_tz.tz_minuteswest * 60, &tm);
	drbd_cmd_text(cmd,
		      "%sdrbd%u opened by %s (pid %d) at %04ld-%02d-%02d %02d:%02d:%02d.%03lld",
		      last ? "[...]" : "", minor, opener->comm, opener->pid, tm.tm_year + 1900,
		      tm.tm_mon + 1, tm.tm_mday, tm.tm_hour, tm.tm_min, tm.tm_sec,
		      ktime_to_ms(opener->since) - 1000 * seconds);
}

static void tell_device(struct drbd_cmd *cmd, struct drbd_device *dev)
{
	struct drbd_opener *opener;
	unsigned int n = 0;

	spin_lock_irq(&dev->res->st.lock);
	if (dev->openers)
		drbd_cmd_text(cmd, "/dev/drbd%u open_cnt:%u, writable:%u; list of openers follows",
			      dev->minor, dev->openers, dev->writable);
	list_for_each_entry(opener, &dev->opened_by, entry) {
		if (n++ < MAX_TOLD)
			tell_one(cmd, dev->minor, opener, false);
	}
	if (n > MAX_TOLD) {
		opener = list_last_entry(&dev->opened_by, struct drbd_opener, entry);
		tell_one(cmd, dev->minor, opener, true);
	}
	spin_unlock_irq(&dev->res->st.lock);
}

/* Is any device open? The result may be stale on return. */
bool drbd_openers_any(struct drbd_resource *res)
{
	struct drbd_device *dev;
	unsigned long i;
	bool any = false;

	rcu_read_lock();
	xa_for_each(&res->devices, i, dev)
		any |= READ_ONCE(dev->openers);
	rcu_read_unlock();
	return any;
}

/* Add the list of openers to the reply of @cmd. */
void drbd_openers_tell(struct drbd_resource *res, struct drbd_cmd *cmd)
{
	struct drbd_device *dev;

	drbd_for_each_device(res, dev)
		tell_device(cmd, dev);
}
