// SPDX-License-Identifier: GPL-2.0-only
/*
 * Reporting the state of the configured objects
 */

#include <linux/slab.h>

#include "../meta/meta.h"
#include "../proto/names.h"
#include "../resync/resync.h"
#include "commands.h"

void drbd_fill_resource_state(struct drbd_resource *res,
			      const struct drbd_state_vector *s,
			      enum drbd_state_when when,
			      struct drbd_resource_state *to)
{
	const struct drbd_res_vals *v = drbd_state_vals(s, when);

	strscpy(to->name, res->name);
	to->role = v->role;
	to->susp_user = v->susp_user;
	to->susp_no_data = v->susp_nod;
	to->susp_fencing = drbd_state_susp_fen(s, when);
	to->susp_quorum = v->susp_quorum || v->susp_uuid;
	to->fail_io = v->fail_io;
	to->is_84 = drbd_resource_is_84(res);
	to->write_ordering = res->write_order;
}

void drbd_fill_device_state(struct drbd_device *dev,
			    const struct drbd_state_vector *s, unsigned int d,
			    enum drbd_state_when when,
			    struct drbd_device_state *to)
{
	const struct drbd_dev_vals *v = drbd_state_vals(&s->dev[d], when);

	strscpy(to->resource, dev->res->name);
	to->volume = dev->volume;
	to->minor = dev->minor;
	to->disk = v->disk;
	to->intentional_diskless = dev->conf.intentional_diskless;
	to->has_quorum = v->have_quorum;
	to->is_open = dev->openers;
	to->size = get_capacity(dev->disk);
	to->exposed_data_uuid = dev->uuids.exposed;
	to->read = drbd_device_sectors(dev, READ);
	to->write = drbd_device_sectors(dev, WRITE);
	to->al_writes = dev->al_writes;
	to->upper_pending = drbd_device_in_flight(dev);
	to->lower_pending = drbd_device_lower_pending(dev);
	to->upper_blocked = !bio_list_empty(&dev->waiting) || dev->suspended ||
			    (drbd_state_suspended(s, when) &&
			     !drbd_state_vals(s, when)->fail_io);
	if (v->disk <= DRBD_D_FAILED)
		return;
	strscpy(to->backing_dev, dev->disk_conf.backing_dev);
	to->bm_writes = dev->backing ? dev->backing->bitmap_writes : 0;
	to->al_suspended = !dev->disk_conf.bitmap;
	to->current_uuid = dev->uuids.current_uuid;
	to->disk_flags = s->dev[d].md_flags;
	to->history_given = true;
	memcpy(to->history_uuids, dev->uuids.history,
	       sizeof(to->history_uuids));
}

static void drbd_fill_path_state(struct drbd_path *path,
				 struct drbd_path_state *to)
{
	to->ends.local.sa = path->my_addr;
	to->ends.local.len = path->my_len;
	to->ends.remote.sa = path->peer_addr;
	to->ends.remote.len = path->peer_len;
	to->established = test_bit(DRBD_PATH_ESTABLISHED, &path->flags);
}

void drbd_fill_connection_state(struct drbd_connection *conn,
				const struct drbd_state_vector *s,
				unsigned int c, enum drbd_state_when when,
				struct drbd_connection_state *to)
{
	const struct drbd_conn_vals *v = drbd_state_vals(&s->conn[c], when);
	struct drbd_peer_device *pd;
	struct drbd_path *path;
	unsigned long volume;

	strscpy(to->resource, conn->res->name);
	to->peer_node_id = conn->node_id;
	strscpy(to->name, conn->conf.name);
	to->cstate = v->cstate;
	to->role = v->peer_role;
	to->ap_in_flight = conn->out.in_flight;
	to->congested =
		test_bit(DRBD_TRANSPORT_CONGESTED, &conn->transport->flags);
	rcu_read_lock();
	xa_for_each(&conn->peer_devices, volume, pd) {
		/* On a resync target, in_flight counts requests, not data. */
		if (!list_empty(&pd->resync.sources))
			to->rs_in_flight += pd->resync.in_flight;
	}
	to->n_paths = 0;
	list_for_each_entry_rcu(path, &conn->transport->paths, list) {
		if (to->n_paths < DRBD_MAX_PATHS)
			drbd_fill_path_state(path, &to->paths[to->n_paths++]);
	}
	rcu_read_unlock();
}

void drbd_fill_peer_device_state(struct drbd_peer_device *pd,
				 const struct drbd_state_vector *s,
				 unsigned int d, unsigned int c,
				 enum drbd_state_when when,
				 struct drbd_peer_device_state *to)
{
	const struct drbd_state_pd *sp = drbd_state_pd(s, d, c);
	const struct drbd_pd_vals *v = drbd_state_vals(sp, when);
	int node = pd->conn->node_id;
	u64 bits;

	strscpy(to->resource, pd->dev->res->name);
	to->volume = pd->dev->volume;
	to->minor = pd->dev->minor;
	to->peer_node_id = node;
	strscpy(to->conn_name, pd->conn->conf.name);
	to->repl = v->repl;
	to->disk = v->disk;
	to->resync_susp_user = v->resync_susp_user;
	to->resync_susp_peer = v->resync_susp_peer;
	to->resync_susp_dependency = drbd_state_resync_susp_dep(s, d, c, when);
	to->resync_susp_max_parallel = v->resync_susp_max_parallel;
	to->intentional_diskless = !pd->conf.bitmap;
	/* A short resync may be over before its start event is sent. */
	if (when == DRBD_NEW && sp->old.repl != sp->new.repl &&
	    (drbd_repl_is_source(v->repl) || drbd_repl_is_target(v->repl)))
		bits = sp->oos_bits;
	else
		bits = drbd_volume_out_of_sync(pd->dev, node);
	to->out_of_sync = bits
			  << ((pd->dev->bm.layout.shift ?: DRBD_BM_SHIFT_MIN) -
			      SECTOR_SHIFT);
	to->sent = pd->sent;
	to->received = pd->received;
	to->pending = drbd_peer_device_pending(pd);
	to->bitmap_uuid = pd->dev->uuids.slots[node].uuid;
	to->unacked = drbd_peer_device_unacked(pd);
	to->flags = pd->dev->uuids.slots[node].flags;
	to->uuid_flags = pd->uuids_valid ? pd->uuids.flags : 0;
	drbd_resync_fill_stats(pd, to);
}

/*
 * Fill @snap from the @when side of @s, which is the current state or a
 * snapshot. @snap must be allocated for as many objects as @s has.
 */
void drbd_snapshot_fill(struct drbd_resource *res,
			const struct drbd_state_vector *s,
			enum drbd_state_when when, struct drbd_snapshot *snap)
{
	unsigned int c, d;

	lockdep_assert_held(&res->st.lock);

	rcu_read_lock();
	drbd_fill_resource_state(res, s, when, &snap->resource);
	for (c = 0; c < s->nconn; c++) {
		struct drbd_connection *conn =
			xa_load(&res->connections, s->conn[c].node_id);

		if (conn)
			drbd_fill_connection_state(conn, s, c, when,
						   &snap->connections[c]);
	}
	for (d = 0; d < s->ndev; d++) {
		struct drbd_device *dev =
			xa_load(&res->devices, s->dev[d].volume);

		if (dev)
			drbd_fill_device_state(dev, s, d, when,
					       &snap->devices[d]);
		for (c = 0; c < s->nconn; c++) {
			struct drbd_connection *conn =
				xa_load(&res->connections, s->conn[c].node_id);
			struct drbd_peer_device *pd =
				conn ? xa_load(&conn->peer_devices,
					       s->dev[d].volume) :
				       NULL;

			if (pd)
				drbd_fill_peer_device_state(pd, s, d, c, when,
							    &snap->peer_devices[d * s->nconn + c]);
		}
	}
	rcu_read_unlock();
}

/*
 * Do listeners know the device, the connection or both? DRBD_UNSET leaves one
 * out. An object has a state before its create event, which reports the latest,
 * and after its destroy event.
 */
static bool drbd_announced(struct drbd_resource *res, u32 volume, u32 node_id)
{
	struct drbd_connection *conn;
	struct drbd_device *dev;

	lockdep_assert_held(&res->notify);
	guard(rcu)();
	dev = xa_load(&res->devices, volume);
	conn = xa_load(&res->connections, node_id);
	return res->announced &&
	       (volume == DRBD_UNSET || (dev && dev->announced)) &&
	       (node_id == DRBD_UNSET || (conn && conn->announced));
}

/*
 * Report no change for objects that listeners do not know. Connections need no
 * such care, as they stay StandAlone while they are unknown.
 */
static void drbd_hide_unannounced(struct drbd_resource *res,
				  const struct drbd_state_vector *s,
				  struct drbd_snapshot *old,
				  const struct drbd_snapshot *new)
{
	unsigned int c, d, i = 0;

	for (d = 0; d < s->ndev; d++) {
		u32 volume = s->dev[d].volume;

		if (!drbd_announced(res, volume, DRBD_UNSET))
			old->devices[d] = new->devices[d];
		for (c = 0; c < s->nconn; c++, i++) {
			if (!drbd_announced(res, volume, s->conn[c].node_id))
				old->peer_devices[i] = new->peer_devices[i];
		}
	}
}

/* Send the events for a state change. Runs in the state worker. */
void drbd_notify_change(struct drbd_resource *res,
			const struct drbd_state_vector *snap)
{
	/* Must not fail: listeners could not detect the missing event. */
	const gfp_t gfp = GFP_NOIO | __GFP_NOFAIL;
	struct drbd_snapshot *old, *new;

	/* A later listener finds the change in its initial state. */
	if (!drbd_nl_has_listeners())
		return;
	old = drbd_snapshot_alloc(snap->nconn, snap->ndev, gfp);
	new = drbd_snapshot_alloc(snap->nconn, snap->ndev, gfp);
	guard(mutex)(&res->notify);
	spin_lock_irq(&res->st.lock);
	drbd_snapshot_fill(res, snap, DRBD_OLD, old);
	drbd_snapshot_fill(res, snap, DRBD_NEW, new);
	spin_unlock_irq(&res->st.lock);
	drbd_hide_unannounced(res, snap, old, new);
	if (drbd_announced(res, DRBD_UNSET, DRBD_UNSET))
		drbd_nl_notify_change(old, new);
	kvfree(old);
	kvfree(new);
}

/* For &drbd_event.dump_84; to be freed with kfree_sensitive(). */
static struct drbd_dump_84 *drbd_event_alloc_84(struct drbd_resource *res)
{
	if (!drbd_resource_is_84(res))
		return NULL;
	return kzalloc_obj(struct drbd_dump_84, GFP_NOIO | __GFP_NOFAIL);
}

/* Fill @dump, if any. No volume lies above DRBD_MAX_VOLUME. */
static void drbd_event_dump_84(struct drbd_resource *res,
			       struct drbd_device *dev,
			       struct drbd_dump_84 *dump)
{
	lockdep_assert_held(&res->st.lock);
	if (!dump)
		return;
	__drbd_compat84_dump(res, dev ? dev->volume - 1 : DRBD_MAX_VOLUME,
			     dump);
	if (dev && dump->device.state.volume != dev->volume)
		dump->has_device = false;
}

union drbd_object_state {
	struct drbd_resource_state resource;
	struct drbd_device_state device;
	struct drbd_connection_state connection;
	struct drbd_peer_device_state peer_device;
};

/*
 * Describe the current state of @dev, or else of @res. Returns false if the
 * object has been deleted.
 * With @conn, describe that connection instead.
 * With both @dev and @conn, describe their peer device.
 */
static bool drbd_fill_event(struct drbd_resource *res, struct drbd_device *dev,
			    struct drbd_connection *conn,
			    struct drbd_event *event,
			    union drbd_object_state *state)
{
	int c = conn ? drbd_states_conn(&res->st, conn->node_id) : 0;
	int d = dev ? drbd_states_dev(&res->st, dev->volume) : 0;
	const struct drbd_state_vector *s = &res->st.s;
	struct drbd_peer_device *pd;

	if (d < 0 || c < 0)
		return false;
	drbd_event_dump_84(res, dev, event->dump_84);
	if (dev && conn) {
		guard(rcu)();
		pd = xa_load(&conn->peer_devices, dev->volume);
		if (!pd)
			return false;
		event->object = DRBD_EVENT_PEER_DEVICE;
		event->peer_device = &state->peer_device;
		drbd_fill_peer_device_state(pd, s, d, c, DRBD_OLD,
					    &state->peer_device);
	} else if (conn) {
		event->object = DRBD_EVENT_CONNECTION;
		event->connection = &state->connection;
		drbd_fill_connection_state(conn, s, c, DRBD_OLD,
					   &state->connection);
	} else if (dev) {
		event->object = DRBD_EVENT_DEVICE;
		event->device = &state->device;
		drbd_fill_device_state(dev, s, d, DRBD_OLD, &state->device);
	} else {
		event->object = DRBD_EVENT_RESOURCE;
		event->resource = &state->resource;
		drbd_fill_resource_state(res, s, DRBD_OLD, &state->resource);
	}
	return true;
}

/* A change of a device or peer device that is not a state change */
struct single_event {
	struct kthread_work work;
	struct drbd_resource *res;
	struct drbd_event event;
	union drbd_object_state state;
};

static void drbd_single_event_free(struct single_event *single)
{
	kfree_sensitive(single->event.dump_84);
	kfree(single);
}

static void drbd_single_event_work(struct kthread_work *work)
{
	struct single_event *single =
		container_of(work, struct single_event, work);
	struct drbd_resource *res = single->res;
	struct drbd_peer_device_state *pd = &single->state.peer_device;
	struct drbd_device_state *dev = &single->state.device;
	bool known;

	mutex_lock(&res->notify);
	/* The resource may have been renamed since this was queued. */
	if (single->event.object == DRBD_EVENT_DEVICE) {
		strscpy(dev->resource, res->name);
		known = drbd_announced(res, dev->volume, DRBD_UNSET);
	} else {
		strscpy(pd->resource, res->name);
		known = drbd_announced(res, pd->volume, pd->peer_node_id);
	}
	if (known)
		drbd_nl_notify(&single->event, 1);
	mutex_unlock(&res->notify);
	drbd_states_work_done(&res->st);
	drbd_single_event_free(single);
}

static void drbd_notify_single(struct drbd_device *dev,
			       struct drbd_connection *conn)
{
	struct drbd_resource *res = dev->res;
	struct single_event *single;
	bool queued;

	single = kzalloc_obj(*single, GFP_NOIO | __GFP_NOFAIL);
	kthread_init_work(&single->work, drbd_single_event_work);
	single->res = res;
	single->event.action = DRBD_EVENT_CHANGE;
	single->event.dump_84 = drbd_event_alloc_84(res);
	spin_lock_irq(&res->st.lock);
	/* This is the current state; queue it behind earlier state changes. */
	queued = !dev->unregistered &&
		 drbd_fill_event(res, dev, conn, &single->event,
				 &single->state) &&
		 drbd_states_queue(&res->st, &single->work);
	spin_unlock_irq(&res->st.lock);
	if (!queued)
		drbd_single_event_free(single);
}

/* Events that listeners take as one change */
struct event_group {
	enum drbd_event_action action;
	unsigned int count;
	struct drbd_event *events;
	union drbd_object_state *states;
};

static void drbd_event_group_add(struct event_group *group,
				 struct drbd_resource *res,
				 struct drbd_device *dev,
				 struct drbd_connection *conn)
{
	struct drbd_event *event = &group->events[group->count];

	event->action = group->action;
	event->dump_84 = drbd_event_alloc_84(res);
	guard(spinlock_irq)(&res->st.lock);
	drbd_fill_event(res, dev, conn, event, &group->states[group->count++]);
}

/*
 * Send create or destroy events for @dev or @conn, or for the resource if both
 * are NULL. The object must exist. May sleep.
 * The peer devices of @dev or @conn get such events too.
 *
 * The caller holds the mutex under which it adds or removes the object, so that
 * the initial state of a new listener agrees with the events that follow.
 */
void drbd_notify_object(struct drbd_resource *res, struct drbd_device *dev,
			struct drbd_connection *conn,
			enum drbd_event_action action)
{
	unsigned int n = 1 + (conn ? res->st.s.ndev : res->st.s.nconn);
	const gfp_t gfp = GFP_NOIO | __GFP_NOFAIL;
	struct event_group group = { .action = action };
	struct drbd_connection *c;
	struct drbd_device *d;
	unsigned long i;

	group.events = kvmalloc_objs(*group.events, n, gfp | __GFP_ZERO);
	group.states = kvmalloc_objs(*group.states, n, gfp | __GFP_ZERO);
	guard(mutex)(&res->notify);
	if (action == DRBD_EVENT_CREATE)
		drbd_event_group_add(&group, res, dev, conn);
	if (conn) {
		conn->announced = action == DRBD_EVENT_CREATE;
		xa_for_each(&res->devices, i, d)
			drbd_event_group_add(&group, res, d, conn);
	} else if (dev) {
		dev->announced = action == DRBD_EVENT_CREATE;
		xa_for_each(&res->connections, i, c)
			drbd_event_group_add(&group, res, dev, c);
	} else {
		res->announced = action == DRBD_EVENT_CREATE;
	}
	if (action == DRBD_EVENT_DESTROY)
		drbd_event_group_add(&group, res, dev, conn);
	drbd_nl_notify(group.events, group.count);
	for (i = 0; i < group.count; i++)
		kfree_sensitive(group.events[i].dump_84);
	kvfree(group.events);
	kvfree(group.states);
}

void drbd_notify_peer_device(struct drbd_peer_device *pd)
{
	drbd_notify_single(pd->dev, pd->conn);
}

/* Report what is not part of the state, such as whether @dev is open. */
void drbd_notify_device(struct drbd_device *dev)
{
	drbd_notify_single(dev, NULL);
}

void drbd_notify_path_action(struct drbd_connection *conn,
			     struct drbd_path *path,
			     enum drbd_event_action action)
{
	struct drbd_path_state state;
	const struct drbd_path_event path_event = {
		.resource = conn->res->name,
		.peer_node_id = conn->node_id,
		.conn_name = conn->conf.name,
		.path = &state,
	};
	const struct drbd_event event = {
		.object = DRBD_EVENT_PATH, .action = action, .path = &path_event,
	};

	guard(mutex)(&conn->res->notify);
	drbd_fill_path_state(path, &state);
	drbd_nl_notify(&event, 1);
}

/* @action is DRBD_EVENT_CALL or DRBD_EVENT_RESPONSE, @status a wait status. */
void drbd_notify_helper(struct drbd_resource *res, struct drbd_device *dev,
			struct drbd_connection *conn, const char *name,
			enum drbd_event_action action, int status)
{
	const struct drbd_helper_event helper = {
		.name = name,
		.status = status,
		.resource = res->name,
		.minor = dev ? dev->minor : DRBD_UNSET,
		.volume = dev ? dev->volume : DRBD_UNSET,
		.peer_node_id = conn ? conn->node_id : DRBD_UNSET,
		.conn_name = conn ? conn->conf.name : NULL,
	};
	const struct drbd_event event = {
		.object = DRBD_EVENT_HELPER, .action = action, .helper = &helper,
		.dump_84 = drbd_event_alloc_84(res),
	};

	guard(mutex)(&res->notify);
	scoped_guard(spinlock_irq, &res->st.lock)
		drbd_event_dump_84(res, dev, event.dump_84);
	/* A helper can outlive the resource, whose name may be reused. */
	if (drbd_announced(res, DRBD_UNSET, DRBD_UNSET))
		drbd_nl_notify(&event, 1);
	kfree_sensitive(event.dump_84);
}

/* Dumps; see &struct drbd_commands for their arguments and results. */

bool drbd_dump_resource(struct drbd_resource *res,
			struct drbd_resource_dump *dump)
{
	memset(&dump->state, 0, sizeof(dump->state));
	guard(mutex)(&res->conf);
	strscpy(dump->state.name, res->name);
	if (!res->unlinked) {
		spin_lock_irq(&res->st.lock);
		drbd_fill_resource_state(res, &res->st.s, DRBD_OLD,
					 &dump->state);
		spin_unlock_irq(&res->st.lock);
		dump->opts = res->opts;
	}
	return !res->unlinked;
}

bool drbd_dump_device(struct drbd_resource *res, s32 after,
		      struct drbd_device_dump *dump)
{
	unsigned long v = after + 1;
	struct drbd_device *dev;
	int d;

	memset(&dump->state, 0, sizeof(dump->state));
	guard(mutex)(&res->conf);
	dev = xa_find(&res->devices, &v, ULONG_MAX, XA_PRESENT);
	if (!dev)
		return false;
	guard(spinlock_irq)(&res->st.lock);
	d = drbd_states_dev(&res->st, dev->volume);
	drbd_fill_device_state(dev, &res->st.s, d, DRBD_OLD, &dump->state);
	dump->has_disk = res->st.s.dev[d].old.disk >= DRBD_D_FAILED;
	dump->disk_conf = dev->disk_conf;
	dump->conf = dev->conf;
	return true;
}

bool drbd_dump_connection(struct drbd_resource *res, s32 after,
			  struct drbd_connection_dump *dump)
{
	unsigned long i = after + 1;
	struct drbd_connection *conn;
	int c;

	memset(&dump->state, 0, sizeof(dump->state));
	guard(mutex)(&res->conf);
	conn = xa_find(&res->connections, &i, ULONG_MAX, XA_PRESENT);
	if (!conn)
		return false;
	guard(spinlock_irq)(&res->st.lock);
	c = drbd_states_conn(&res->st, conn->node_id);
	drbd_fill_connection_state(conn, &res->st.s, c, DRBD_OLD, &dump->state);
	dump->conf = conn->conf;
	return true;
}

bool drbd_dump_peer_device(struct drbd_resource *res, s32 volume,
			   s32 peer_node_id, struct drbd_peer_device_dump *dump)
{
	struct drbd_connection *conn;
	struct drbd_peer_device *pd;
	struct drbd_device *dev;
	unsigned long v, i;

	memset(&dump->state, 0, sizeof(dump->state));
	guard(mutex)(&res->conf);
	xa_for_each_start(&res->devices, v, dev, max(volume, 0)) {
		xa_for_each(&res->connections, i, conn) {
			pd = xa_load(&conn->peer_devices, v);
			if (!pd || ((s32)v == volume && (s32)i <= peer_node_id))
				continue;
			guard(spinlock_irq)(&res->st.lock);
			drbd_fill_peer_device_state(pd, &res->st.s,
						    drbd_states_dev(&res->st, v),
						    drbd_states_conn(&res->st, i),
						    DRBD_OLD, &dump->state);
			dump->conf = pd->conf;
			return true;
		}
	}
	return false;
}

/* Allocate without locks: the caller's memory cgroup may throttle it. */
static int drbd_snapshot_resource(struct drbd_resource *res,
				  struct list_head *list)
{
	/* Unprivileged users can pin these until they read them. */
	const gfp_t gfp = GFP_NOIO | __GFP_ACCOUNT | __GFP_RETRY_MAYFAIL |
			  __GFP_NOWARN;
	const struct drbd_state_vector *s = &res->st.s;
	struct drbd_snapshot *snap;

	while ((snap = drbd_snapshot_alloc(READ_ONCE(s->nconn),
					   READ_ONCE(s->ndev), gfp))) {
		guard(mutex)(&res->conf);
		if (!res->unlinked && snap->n_connections == s->nconn &&
		    snap->n_devices == s->ndev) {
			spin_lock_irq(&res->st.lock);
			drbd_snapshot_fill(res, s, DRBD_OLD, snap);
			spin_unlock_irq(&res->st.lock);
			list_add_tail(&snap->list, list);
			return 0;
		}
		kvfree(snap);
		if (res->unlinked)
			return 0;
	}
	return -ENOMEM;
}

/* Add a snapshot of each resource and its objects to @list. */
int drbd_snapshot_all_resources(struct list_head *list)
{
	struct drbd_resource **all, *res;
	unsigned int i, n = 0;
	int err = 0;

	/* A walk by name could miss a resource that is being renamed. */
	scoped_guard(mutex, &drbd_resources_mutex) {
		all = kvmalloc_objs(*all, list_count_nodes(&drbd_resources),
				    GFP_NOIO);
		if (!all)
			return -ENOMEM;
		list_for_each_entry(res, &drbd_resources, link) {
			kref_get(&res->refs);
			all[n++] = res;
		}
	}
	for (i = 0; i < n; i++) {
		err = err ?: drbd_snapshot_resource(all[i], list);
		drbd_resource_put(all[i]);
	}
	kvfree(all);
	return err;
}
