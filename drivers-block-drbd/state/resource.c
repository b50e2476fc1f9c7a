// SPDX-License-Identifier: GPL-2.0-only
/*
 * Resource lookup and references
 */

#include <linux/rbtree.h>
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
/* The same resources, for lookups: a netlink dump does several per object. */
static struct rb_root drbd_names = RB_ROOT;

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

static struct drbd_resource *drbd_name_resource(const struct rb_node *node)
{
	return rb_entry(node, struct drbd_resource, name_node);
}

static int drbd_name_cmp(const void *name, const struct rb_node *node)
{
	return strcmp(name, drbd_name_resource(node)->name);
}

/* Matches every resource that sorts after @name. */
static int drbd_name_cmp_after(const void *name, const struct rb_node *node)
{
	return drbd_name_cmp(name, node) < 0 ? 0 : 1;
}

static bool drbd_name_less(struct rb_node *a, const struct rb_node *b)
{
	return drbd_name_cmp(drbd_name_resource(a)->name, b) < 0;
}

static void drbd_resource_list_insert(struct drbd_resource *res)
{
	struct rb_node *next;

	rb_add(&res->name_node, &drbd_names, drbd_name_less);
	next = rb_next(&res->name_node);
	list_add_tail(&res->link,
		      next ? &drbd_name_resource(next)->link : &drbd_resources);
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
	rb_erase(&res->name_node, &drbd_names);
}

/* @name must be unused. The caller also holds @res->conf and @res->notify. */
void drbd_resource_rename(struct drbd_resource *res, const char *name)
{
	lockdep_assert_held(&drbd_resources_mutex);
	guard(rwsem_write)(&drbd_names_sem);
	list_del(&res->link);
	rb_erase(&res->name_node, &drbd_names);
	strscpy(res->name, name);
	drbd_resource_list_insert(res);
}

static struct drbd_resource *drbd_name_get_resource(struct rb_node *node)
{
	if (!node)
		return NULL;
	kref_get(&drbd_name_resource(node)->refs);
	return drbd_name_resource(node);
}

/* Returns a reference, or NULL. May sleep. */
struct drbd_resource *drbd_resource_find(const char *name)
{
	guard(rwsem_read)(&drbd_names_sem);
	return drbd_name_get_resource(rb_find(name, &drbd_names,
					      drbd_name_cmp));
}

/*
 * Returns a reference to the first resource whose name sorts after @cursor (""
 * to start), or NULL. Sets @cursor, of DRBD_NAME_SIZE bytes, to that name under
 * the lock: continuing from a later name could skip others. May sleep.
 */
struct drbd_resource *drbd_resource_next(char *cursor)
{
	struct rb_node *node;

	guard(rwsem_read)(&drbd_names_sem);
	node = rb_find_first(cursor, &drbd_names, drbd_name_cmp_after);
	if (node)
		strscpy(cursor, drbd_name_resource(node)->name, DRBD_NAME_SIZE);
	return drbd_name_get_resource(node);
}

/* Is a two-phase commit in progress? Stable only under the state lock. */
bool drbd_twopc_in_progress(struct drbd_resource *res)
{
	return READ_ONCE(res->cluster.tp.state) != DRBD_TWOPC_IDLE;
}
