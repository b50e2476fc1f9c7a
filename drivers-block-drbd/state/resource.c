// SPDX-License-Identifier: GPL-2.0-only
/*
 * Resource lookup and references
 */

#include <linux/rwsem.h>
#include <linux/slab.h>
#include <linux/string.h>

#include "resource.h"

const struct drbd_event_ops *drbd_event_ops __ro_after_init;
const struct drbd_debugfs_ops *drbd_debugfs_ops __ro_after_init;

/* Sorted by name. Writers take the mutex and the rwsem, lookups the rwsem. */
DEFINE_MUTEX(drbd_resources_mutex);
LIST_HEAD(drbd_resources);
static DECLARE_RWSEM(drbd_names_sem);

static void drbd_resource_release(struct kref *refs)
{
	struct drbd_resource *res =
		container_of(refs, struct drbd_resource, refs);

	kfree_rcu(res, rcu);
}

void drbd_resource_put(struct drbd_resource *res)
{
	kref_put(&res->refs, drbd_resource_release);
}

static void drbd_resource_list_insert(struct drbd_resource *res)
{
	struct drbd_resource *next;

	list_for_each_entry(next, &drbd_resources, link) {
		if (strcmp(next->name, res->name) > 0)
			break;
	}
	list_add_tail(&res->link, &next->link);
}

void drbd_resource_list_add(struct drbd_resource *res)
{
	lockdep_assert_held(&drbd_resources_mutex);
	guard(rwsem_write)(&drbd_names_sem);
	drbd_resource_list_insert(res);
}

void drbd_resource_list_del(struct drbd_resource *res)
{
	lockdep_assert_held(&drbd_resources_mutex);
	guard(rwsem_write)(&drbd_names_sem);
	list_del(&res->link);
}

/* @name must be unused. The caller also holds @res->conf. */
void drbd_resource_rename(struct drbd_resource *res, const char *name)
{
	lockdep_assert_held(&drbd_resources_mutex);
	guard(rwsem_write)(&drbd_names_sem);
	list_del(&res->link);
	strscpy(res->name, name);
	drbd_resource_list_insert(res);
}

/* Returns a reference, or NULL. May sleep. */
struct drbd_resource *drbd_resource_find(const char *name)
{
	struct drbd_resource *res;

	guard(rwsem_read)(&drbd_names_sem);
	list_for_each_entry(res, &drbd_resources, link) {
		if (!strcmp(res->name, name)) {
			kref_get(&res->refs);
			return res;
		}
	}
	return NULL;
}

/*
 * Returns a reference to the first resource whose name sorts after @after (""
 * to start), or NULL. May sleep.
 */
struct drbd_resource *drbd_resource_next(const char *after)
{
	struct drbd_resource *res;

	guard(rwsem_read)(&drbd_names_sem);
	list_for_each_entry(res, &drbd_resources, link) {
		if (strcmp(res->name, after) > 0) {
			kref_get(&res->refs);
			return res;
		}
	}
	return NULL;
}

/* Is a two-phase commit in progress? Stable only under the state lock. */
bool drbd_twopc_in_progress(struct drbd_resource *res)
{
	return READ_ONCE(res->cluster.tp.state) != DRBD_TWOPC_IDLE;
}
