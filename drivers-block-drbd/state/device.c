// SPDX-License-Identifier: GPL-2.0-only
/*
 * Device lookup and references
 */

#include <linux/slab.h>

#include "connection.h"
#include "log.h"

/* Devices by minor number; an entry holds no reference. */
static DEFINE_XARRAY(minors);

void drbd_device_free_rcu(struct rcu_head *rcu)
{
	struct drbd_device *dev = container_of(rcu, struct drbd_device, rcu);

	percpu_ref_exit(&dev->local);
	free_percpu(dev->reads);
	drbd_resource_put(dev->res);
	kfree(dev);
}

/* Free the minor number of @dev for reuse. May be called more than once. */
void drbd_minor_remove(struct drbd_device *dev)
{
	if (xa_load(&minors, dev->minor) == dev)
		xa_erase(&minors, dev->minor);
}

static void drbd_device_release(struct kref *refs)
{
	struct drbd_device *dev = container_of(refs, struct drbd_device, refs);

	/* Not earlier: reference holders may read the size and limits. */
	put_disk(dev->disk);
	drbd_minor_remove(dev);
	call_rcu(&dev->rcu, drbd_device_free_rcu);
}

/* May sleep. */
void drbd_device_put(struct drbd_device *dev)
{
	kref_put(&dev->refs, drbd_device_release);
}

/* Returns a reference, or NULL. */
struct drbd_device *drbd_device_find(struct drbd_resource *res, int volume)
{
	struct drbd_device *dev;

	guard(rcu)();
	dev = xa_load(&res->devices, volume);
	return dev && kref_get_unless_zero(&dev->refs) ? dev : NULL;
}

/* Fails with -EEXIST if the minor is in use. See drbd_minor_remove(). */
int drbd_minor_insert(struct drbd_device *dev)
{
	int err = xa_insert(&minors, dev->minor, dev, GFP_NOIO);

	return err == -EBUSY ? -EEXIST : err;
}

/* Returns a reference, or NULL. The device may be unregistered. */
struct drbd_device *drbd_minor_find(u32 minor)
{
	struct drbd_device *dev;

	guard(rcu)();
	dev = xa_load(&minors, minor);
	return dev && kref_get_unless_zero(&dev->refs) ? dev : NULL;
}

/*
 * Returns a reference to the first device at or above *@minor, which is
 * updated, or NULL. The device may be unregistered.
 */
struct drbd_device *drbd_minor_find_from(unsigned long *minor)
{
	struct drbd_device *dev;

	guard(rcu)();
	xa_for_each_start(&minors, *minor, dev, *minor) {
		if (kref_get_unless_zero(&dev->refs))
			return dev;
	}
	return NULL;
}

/* For drbd_printk(); the caller keeps the device from being deleted. */
struct drbd_log_object drbd_log_minor(u32 minor)
{
	return drbd_log_device(xa_load(&minors, minor));
}

/*
 * Drops @prev (NULL to start) and returns a reference to the next device in
 * volume order, or NULL. May sleep.
 */
struct drbd_device *drbd_device_next(struct drbd_resource *res,
				     struct drbd_device *prev)
{
	unsigned long index, start = prev ? prev->volume + 1 : 0;
	struct drbd_device *dev;

	rcu_read_lock();
	xa_for_each_start(&res->devices, index, dev, start) {
		if (kref_get_unless_zero(&dev->refs))
			break;
	}
	rcu_read_unlock();
	if (prev)
		drbd_device_put(prev);
	return dev;
}

/* Hold back new requests until &drbd_device.suspended is decremented again. */
void drbd_device_suspend(struct drbd_device *dev)
{
	lockdep_assert_held(&dev->res->st.lock);

	dev->suspended++;
	WRITE_ONCE(dev->direct_reads, false);
}

/* Direct reads in flight. Never too low once @dev->direct_reads is clear. */
unsigned int drbd_device_direct_reads(struct drbd_device *dev)
{
	unsigned int n = 0;
	int cpu;

	/* Pairs with drbd_direct_read_get() and drbd_direct_read_put(). */
	smp_mb();
	for_each_possible_cpu(cpu)
		n -= READ_ONCE(per_cpu_ptr(dev->reads, cpu)->ended);
	/* If we saw a read end, we must see its start on another CPU too. */
	smp_rmb();
	for_each_possible_cpu(cpu)
		n += READ_ONCE(per_cpu_ptr(dev->reads, cpu)->started);
	return n;
}

/* The part of drbd_device_sectors() that is due to applications */
u64 drbd_device_app_sectors(struct drbd_device *dev, int rw)
{
	u64 sectors = dev->sectors[rw];
	int cpu;

	if (rw == READ) {
		for_each_possible_cpu(cpu)
			sectors += per_cpu_ptr(dev->reads, cpu)->sectors;
	}
	return sectors;
}

/* The backing device must be unused. */
void drbd_device_reset_sectors(struct drbd_device *dev)
{
	int cpu;

	for_each_possible_cpu(cpu)
		per_cpu_ptr(dev->reads, cpu)->sectors = 0;
	memset(dev->sectors, 0, sizeof(dev->sectors));
	dev->busy_at = 0;
}
