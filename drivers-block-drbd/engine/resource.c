// SPDX-License-Identifier: GPL-2.0-only
/*
 * Resource creation, lookup and removal
 */

#include <linux/module.h>
#include <linux/rwsem.h>
#include <linux/slab.h>

#include "compat84.h"
#include "connection.h"
#include "resource.h"
#include "request.h"
#include "resource_state.h"

/* Sorted by name. Writers take the mutex and the rwsem, lookups the rwsem. */
DEFINE_MUTEX(drbd_resources_mutex);
LIST_HEAD(drbd_resources);
static DECLARE_RWSEM(names);

static void last_put(struct kref *refs)
{
	struct drbd_resource *res = container_of(refs, struct drbd_resource, refs);

	kfree_rcu(res, rcu);
}

void drbd_resource_put(struct drbd_resource *res)
{
	kref_put(&res->refs, last_put);
}

static void insert(struct drbd_resource *res)
{
	struct drbd_resource *next;

	list_for_each_entry(next, &drbd_resources, link) {
		if (strcmp(next->name, res->name) > 0)
			break;
	}
	list_add_tail(&res->link, &next->link);
}

/* @name must be unused. The initial reference belongs to drbd_resources. */
struct drbd_resource *drbd_resource_create(const char *name, const struct drbd_res_opts *opts)
{
	struct drbd_resource *res;
	int err;

	lockdep_assert_held(&drbd_resources_mutex);
	if (!try_module_get(THIS_MODULE))
		return ERR_PTR(-ENODEV);
	res = kzalloc_obj(*res, GFP_NOIO);
	if (!res) {
		module_put(THIS_MODULE);
		return ERR_PTR(-ENOMEM);
	}
	kref_init(&res->refs);
	strscpy(res->name, name);
	res->opts = *opts;
	drbd_compat84_init_opts(&res->opts);
	res->node_id = res->opts.node_id;
	mutex_init(&res->admin);
	mutex_init(&res->conf);
	mutex_init(&res->open);
	sema_init(&res->change, 1);
	xa_init(&res->devices);
	xa_init(&res->connections);
	res->write_order = DRBD_ORDER_FLUSH;
	INIT_LIST_HEAD(&res->log);
	INIT_LIST_HEAD(&res->writes);
	INIT_LIST_HEAD(&res->flushes);
	INIT_LIST_HEAD(&res->peer_acks);
	hash_init(res->requests);
	bio_list_init(&res->finished);
	INIT_WORK(&res->finish_work, drbd_req_finish_work);
	INIT_LIST_HEAD(&res->parked);
	INIT_DELAYED_WORK(&res->peer_ack_work, drbd_peer_ack_work);
	INIT_DELAYED_WORK(&res->timeout_work, drbd_timeout_work);
	err = drbd_states_init(&res->st, name, res->node_id, &drbd_resource_state_ops);
	if (err) {
		kfree(res);
		module_put(THIS_MODULE);
		return ERR_PTR(err);
	}
	drbd_cluster_init(res);
	drbd_debugfs_add_resource(res);
	down_write(&names);
	insert(res);
	up_write(&names);
	return res;
}

/* @name must be unused. The caller also holds @res->conf. */
void drbd_resource_rename(struct drbd_resource *res, const char *name)
{
	lockdep_assert_held(&drbd_resources_mutex);
	down_write(&names);
	list_del(&res->link);
	strscpy(res->name, name);
	insert(res);
	up_write(&names);
}

/*
 * @res must be marked unlinked and have no devices or connections. Drops the
 * list's reference and the module reference; module exit waits for the
 * remaining users, including the caller.
 */
void drbd_resource_unlink(struct drbd_resource *res)
{
	lockdep_assert_held(&drbd_resources_mutex);
	down_write(&names);
	list_del(&res->link);
	up_write(&names);
	drbd_debugfs_del_resource(res);
	drbd_cluster_stop(res);
	cancel_delayed_work_sync(&res->timeout_work);
	cancel_delayed_work_sync(&res->peer_ack_work);
	flush_work(&res->finish_work);
	drbd_states_flush(&res->st);
	drbd_states_destroy(&res->st);
	drbd_resource_put(res);
	module_put(THIS_MODULE);
}

/* Returns a reference, or NULL. May sleep. */
struct drbd_resource *drbd_resource_find(const char *name)
{
	struct drbd_resource *res, *found = NULL;

	down_read(&names);
	list_for_each_entry(res, &drbd_resources, link) {
		if (!strcmp(res->name, name) && kref_get_unless_zero(&res->refs)) {
			found = res;
			break;
		}
	}
	up_read(&names);
	return found;
}

/*
 * Returns a reference to the first resource whose name sorts after @after (""
 * to start), or NULL. May sleep.
 */
struct drbd_resource *drbd_resource_next(const char *after)
{
	struct drbd_resource *res, *found = NULL;

	down_read(&names);
	list_for_each_entry(res, &drbd_resources, link) {
		if (strcmp(res->name, after) > 0 && kref_get_unless_zero(&res->refs)) {
			found = res;
			break;
		}
	}
	up_read(&names);
	return found;
}
