// SPDX-License-Identifier: GPL-2.0-only
/*
 * Registration of the dialects, and common code for reporting state
 */

#include <linux/capability.h>
#include <linux/cred.h>
#include <linux/mutex.h>
#include <linux/overflow.h>
#include <linux/sched/mm.h>
#include <linux/slab.h>
#include <linux/string.h>
#include <net/genetlink.h>
#include <net/sock.h>

#include "../state/resource.h"
#include "family.h"

/*
 * May this part of a dump contain secrets? Only if both the current task and
 * the opener of the socket have CAP_SYS_ADMIN in the initial user namespace.
 * The task is the sender of the request or, for later parts, a caller of
 * recvmsg(); it may be a setuid program that was handed the socket. Unlike
 * netlink_capable(), this does not trust a request with an explicit destination
 * either. A process that reads the message later is not checked.
 */
bool drbd_nl_may_dump_secrets(const struct netlink_callback *cb)
{
	return ns_capable_noaudit(&init_user_ns, CAP_SYS_ADMIN) &&
	       file_ns_capable(NETLINK_CB(cb->skb).sk->sk_socket->file,
			       &init_user_ns, CAP_SYS_ADMIN);
}

/*
 * Dump iteration, common to all dialects
 *
 * Objects come and go between the parts of a dump. So the cursor consists of
 * names and numbers rather than references, and the dump continues with
 * whatever follows them. Every object that exists throughout under one name is
 * listed exactly once.
 *
 * The initial state for event listeners is different: the first part of that
 * dump takes a snapshot of each resource.
 */

/*
 * Each state dump pins a copy of all state. Limit those of unprivileged users,
 * in total to bound the memory, and per UID to leave some for others. A user
 * with many UIDs can take them all, but cannot lock out the administrator.
 */
#define MAX_STATE_DUMPS_PER_USER	32
#define MAX_STATE_DUMPS			256
static DEFINE_MUTEX(user_dumps_mutex);
static LIST_HEAD(user_dumps);

struct drbd_snapshot *drbd_snapshot_alloc(unsigned int n_connections,
					  unsigned int n_devices, gfp_t gfp)
{
	struct drbd_snapshot *snapshot;
	size_t per_device = sizeof(*snapshot->devices) +
			    n_connections * sizeof(*snapshot->peer_devices);
	size_t head = struct_size(snapshot, connections, n_connections);

	snapshot = kvzalloc(size_add(head, size_mul(n_devices, per_device)),
			    gfp);
	if (!snapshot)
		return NULL;
	snapshot->n_connections = n_connections;
	snapshot->n_devices = n_devices;
	snapshot->devices = (void *)&snapshot->connections[n_connections];
	snapshot->peer_devices = (void *)&snapshot->devices[n_devices];
	return snapshot;
}

static bool drbd_nl_snapshot_path(const struct drbd_snapshot *snapshot,
				  unsigned int *index, struct drbd_event *event,
				  struct drbd_path_event *path)
{
	unsigned int i;

	for (i = 0; i < snapshot->n_connections; i++) {
		const struct drbd_connection_state *connection =
			&snapshot->connections[i];

		if (*index < connection->n_paths) {
			path->resource = connection->resource;
			path->peer_node_id = connection->peer_node_id;
			path->conn_name = connection->name;
			path->path = &connection->paths[*index];
			event->object = DRBD_EVENT_PATH;
			event->path = path;
			return true;
		}
		*index -= connection->n_paths;
	}
	return false;
}

/*
 * Describe object @index of a snapshot as a DRBD_EVENT_EXISTS. The order is
 * resource, connections, paths, devices, peer devices. @path is storage for a
 * path event, or NULL to skip the paths. Returns false past the last object.
 */
static bool drbd_nl_snapshot_event(const struct drbd_snapshot *snapshot,
				   unsigned int index, struct drbd_event *event,
				   struct drbd_path_event *path)
{
	*event = (struct drbd_event) { .action = DRBD_EVENT_EXISTS };
	if (index == 0) {
		event->object = DRBD_EVENT_RESOURCE;
		event->resource = &snapshot->resource;
		return true;
	}
	index--;
	if (index < snapshot->n_connections) {
		event->object = DRBD_EVENT_CONNECTION;
		event->connection = &snapshot->connections[index];
		return true;
	}
	index -= snapshot->n_connections;
	if (path && drbd_nl_snapshot_path(snapshot, &index, event, path))
		return true;
	if (index < snapshot->n_devices) {
		event->object = DRBD_EVENT_DEVICE;
		event->device = &snapshot->devices[index];
		return true;
	}
	index -= snapshot->n_devices;
	event->object = DRBD_EVENT_PEER_DEVICE;
	event->peer_device = &snapshot->peer_devices[index];
	return index < snapshot->n_devices * snapshot->n_connections;
}

struct drbd_nl_dump *drbd_nl_dump_new(enum drbd_nl_dump_kind kind)
{
	struct drbd_nl_dump *dump = kzalloc(sizeof(*dump), GFP_KERNEL_ACCOUNT);

	if (!dump)
		return NULL;
	dump->commands = drbd_nl_commands();
	dump->kind = kind;
	dump->volume = -1;
	dump->peer_node_id = -1;
	INIT_LIST_HEAD(&dump->snapshots);
	INIT_LIST_HEAD(&dump->user_entry);
	return dump;
}

static bool drbd_nl_dump_account(struct drbd_nl_dump *dump)
{
	unsigned int all = 0, own = 0;
	struct drbd_nl_dump *other;

	dump->uid = current_uid();
	guard(mutex)(&user_dumps_mutex);
	list_for_each_entry(other, &user_dumps, user_entry) {
		own += uid_eq(other->uid, dump->uid);
		all++;
	}
	if (own >= MAX_STATE_DUMPS_PER_USER || all >= MAX_STATE_DUMPS)
		return false;
	list_add(&dump->user_entry, &user_dumps);
	return true;
}

static void drbd_nl_dump_unaccount(struct drbd_nl_dump *dump)
{
	guard(mutex)(&user_dumps_mutex);
	list_del_init(&dump->user_entry);
}

/* @dump need not be at its end. */
void drbd_nl_dump_free(struct drbd_nl_dump *dump)
{
	struct drbd_snapshot *snapshot, *next;

	list_for_each_entry_safe(snapshot, next, &dump->snapshots, list)
		kvfree(snapshot);
	drbd_nl_dump_unaccount(dump);
	/* May hold a shared secret. */
	kfree_sensitive(dump);
}

/*
 * Restrict a new dump to one resource; call from ->start(). Returns false,
 * leaving the dump empty, if there is no such resource.
 */
bool drbd_nl_dump_filter(struct drbd_nl_dump *dump, const char *resource)
{
	struct drbd_resource *found = dump->commands->resource_get(resource);

	dump->filter = true;
	dump->done = !found;
	if (!found)
		return false;
	dump->commands->resource_put(found);
	strscpy(dump->resource, resource, sizeof(dump->resource));
	dump->in_resource = true;
	return true;
}

/* Returns -EBUSY if unprivileged users have too many state dumps pending. */
static int drbd_nl_dump_take_snapshots(struct drbd_nl_dump *dump, bool admin)
{
	if (!admin && !drbd_nl_dump_account(dump))
		return -EBUSY;
	dump->have_snapshots = true;
	return dump->commands->snapshots(&dump->snapshots);
}

/* Get the next path, iterating over the connections internally. */
static bool drbd_nl_next_path(struct drbd_nl_dump *dump,
			      struct drbd_resource *resource)
{
	struct drbd_connection_state *state = &dump->connection.state;

	/* List one copy of the paths, as deleting one renumbers the others. */
	while (dump->peer_node_id < 0 || dump->path >= state->n_paths) {
		if (!dump->commands->connection_dump(resource,
						     dump->peer_node_id,
						     &dump->connection))
			return false;
		dump->peer_node_id = state->peer_node_id;
		dump->path = 0;
	}
	dump->path_event.resource = state->resource;
	dump->path_event.peer_node_id = state->peer_node_id;
	dump->path_event.conn_name = state->name;
	dump->path_event.path = &state->paths[dump->path++];
	return true;
}

/* Get the next object of a resource, and advance the cursor to it. */
static bool drbd_nl_next_object(struct drbd_nl_dump *dump,
				struct drbd_resource *resource)
{
	const struct drbd_commands *commands = dump->commands;

	switch (dump->kind) {
	case DRBD_NL_DUMP_RESOURCES:
		/* Only with a filter; the resource is its own single object. */
		dump->in_resource = false;
		return commands->resource_dump(resource, &dump->res);
	case DRBD_NL_DUMP_DEVICES:
		if (!commands->device_dump(resource, dump->volume,
					   &dump->device))
			return false;
		dump->volume = dump->device.state.volume;
		return true;
	case DRBD_NL_DUMP_CONNECTIONS:
		if (!commands->connection_dump(resource, dump->peer_node_id,
					       &dump->connection))
			return false;
		dump->peer_node_id = dump->connection.state.peer_node_id;
		return true;
	case DRBD_NL_DUMP_PEER_DEVICES:
		if (!commands->peer_device_dump(resource, dump->volume,
						dump->peer_node_id,
						&dump->peer_device))
			return false;
		dump->volume = dump->peer_device.state.volume;
		dump->peer_node_id = dump->peer_device.state.peer_node_id;
		return true;
	case DRBD_NL_DUMP_PATHS:
		return drbd_nl_next_path(dump, resource);
	case DRBD_NL_DUMP_84:
		if (!commands->dump_84(resource, dump->volume,
				       &dump->volume_84))
			return false;
		dump->first = dump->volume < 0;
		dump->volume = dump->volume_84.has_device ?
				       dump->volume_84.device.state.volume :
				       DRBD_MAX_VOLUME;
		return dump->first || dump->volume_84.has_device;
	default:
		return false;
	}
}

/* Advance to the next resource by name, skipping deleted ones. */
static bool drbd_nl_next_resource(struct drbd_nl_dump *dump)
{
	const struct drbd_commands *commands = dump->commands;
	struct drbd_resource *resource;
	bool found = false;

	while (!found && !dump->filter) {
		resource = commands->resource_next(dump->resource);
		if (!resource)
			break;
		found = commands->resource_dump(resource, &dump->res);
		commands->resource_put(resource);
	}
	dump->volume = -1;
	dump->peer_node_id = -1;
	return found;
}

static bool drbd_nl_next_event(struct drbd_nl_dump *dump)
{
	struct drbd_snapshot *snapshot;
	struct drbd_path_event path;
	struct drbd_event next;

	while (!list_empty(&dump->snapshots)) {
		snapshot = list_first_entry(&dump->snapshots,
					    struct drbd_snapshot, list);
		if (drbd_nl_snapshot_event(snapshot, dump->event_index++,
					   &dump->event, &dump->path_event)) {
			dump->more = drbd_nl_snapshot_event(snapshot,
							    dump->event_index,
							    &next, &path);
			return true;
		}
		list_del(&snapshot->list);
		kvfree(snapshot);
		dump->event_index = 0;
	}
	drbd_nl_dump_unaccount(dump);
	return false;
}

static bool drbd_nl_dump_next(struct drbd_nl_dump *dump)
{
	if (dump->kind == DRBD_NL_DUMP_STATE)
		return drbd_nl_next_event(dump);
	if (dump->kind == DRBD_NL_DUMP_RESOURCES && !dump->filter)
		return drbd_nl_next_resource(dump);
	for (;;) {
		struct drbd_resource *resource;
		bool found = false;

		if (!dump->in_resource && !drbd_nl_next_resource(dump))
			return false;
		dump->in_resource = true;
		resource = dump->commands->resource_get(dump->resource);
		if (resource) {
			found = drbd_nl_next_object(dump, resource);
			dump->commands->resource_put(resource);
		}
		if (found)
			return true;
		dump->in_resource = false;
	}
}

/*
 * Add objects to @skb with @put, which formats the current one. Returns 0 at
 * the end of the dump. An object for which @put fails stays current, so that
 * it comes first in the next part.
 */
int drbd_nl_dump_advance(struct sk_buff *skb, struct netlink_callback *cb,
			 struct drbd_nl_dump *dump,
			 int (*put)(struct sk_buff *skb,
				    struct netlink_callback *cb,
				    struct drbd_nl_dump *dump))
{
	int err = 0;

	if (dump->kind == DRBD_NL_DUMP_STATE && !dump->have_snapshots)
		err = drbd_nl_dump_take_snapshots(dump,
						  drbd_nl_may_dump_secrets(cb));
	while (!err && !dump->done) {
		dump->done = !dump->pending && !drbd_nl_dump_next(dump);
		if (!dump->done)
			err = put(skb, cb, dump);
		dump->pending = err;
	}
	return err;
}

/*
 * Event delivery for all dialects
 *
 * Listeners mirror the state from events and must notice when they miss one, so
 * all events share one sequence counter. A number is used up even if the
 * message cannot be built.
 *
 * The events of one change form a group, in which all messages but the last
 * have a flag set. One mutex covers numbering and sending a group, so groups
 * never interleave.
 */

/* Held while sending events; protects the variables below. */
static DEFINE_MUTEX(notify_mutex);
static LIST_HEAD(dialects);
static u32 sequence = 2;	/* starts where the 8.4 engine does */

/* Requests can arrive as soon as the family is registered. */
int drbd_nl_register(struct drbd_nl_dialect *dialect)
{
	int err;

	if (dialect->init)
		dialect->init();
	err = genl_register_family(dialect->family);
	if (err)
		return err;
	mutex_lock(&notify_mutex);
	list_add_tail(&dialect->list, &dialects);
	mutex_unlock(&notify_mutex);
	return 0;
}

/* Waits for running requests. An unfinished dump pins the module instead. */
void drbd_nl_unregister(struct drbd_nl_dialect *dialect)
{
	mutex_lock(&notify_mutex);
	list_del(&dialect->list);
	mutex_unlock(&notify_mutex);
	genl_unregister_family(dialect->family);
}

/* The answer covers all network namespaces. */
bool drbd_nl_has_listeners(void)
{
	const struct drbd_nl_dialect *dialect;

	guard(mutex)(&notify_mutex);
	list_for_each_entry(dialect, &dialects, list)
		if (genl_has_listeners(dialect->family, &init_net, 0))
			return true;
	return false;
}

/*
 * Send @skb to the one multicast group of @family in all network namespaces,
 * and free it. With @err, the message could not be built and @skb may be NULL;
 * listeners then get -ENOBUFS, as a gap would only show with the next event.
 *
 * genlmsg_multicast_allns() stops at the first namespace that reports an error,
 * which any user can cause with NETLINK_BROADCAST_ERROR and a full socket.
 */
void drbd_nl_multicast(const struct genl_family *family, struct sk_buff *skb,
		       int err)
{
	struct net *net;

	rcu_read_lock();
	for_each_net_rcu(net) {
		if (err)
			genl_set_err(family, net, 0, 0, -ENOBUFS);
		else
			genlmsg_multicast_netns(family, net, skb_get(skb), 0, 0,
						GFP_ATOMIC);
	}
	rcu_read_unlock();
	consume_skb(skb);
}

static void drbd_nl_send_event(const struct drbd_nl_dialect *dialect,
			       const struct drbd_event *event, bool more)
{
	struct sk_buff *skb = nlmsg_new(NLMSG_GOODSIZE, GFP_NOIO);
	int err = -ENOMEM;

	if (skb)
		err = dialect->put_event(skb, event, sequence, more);
	drbd_nl_multicast(dialect->family, skb, err);
}

static void drbd_nl_notify_one(const struct drbd_event *event, bool more)
{
	const struct drbd_nl_dialect *dialect;

	lockdep_assert_held(&notify_mutex);

	sequence++;
	list_for_each_entry(dialect, &dialects, list)
		if (dialect->put_event)
			drbd_nl_send_event(dialect, event, more);
}

void drbd_nl_notify(const struct drbd_event *events, unsigned int count)
{
	const struct drbd_nl_dialect *dialect;
	unsigned int i, noio = memalloc_noio_save();

	mutex_lock(&notify_mutex);
	for (i = 0; i < count; i++) {
		drbd_nl_notify_one(&events[i], i + 1 < count);
		list_for_each_entry(dialect, &dialects, list)
			if (dialect->notify)
				dialect->notify(&events[i]);
	}
	mutex_unlock(&notify_mutex);
	memalloc_noio_restore(noio);
}

static bool resource_differs(const struct drbd_resource_state *a,
			     const struct drbd_resource_state *b)
{
	return a->role != b->role || a->susp_user != b->susp_user ||
	       a->susp_no_data != b->susp_no_data ||
	       a->susp_fencing != b->susp_fencing ||
	       a->susp_quorum != b->susp_quorum || a->fail_io != b->fail_io;
}

static bool connection_differs(const struct drbd_connection_state *a,
			       const struct drbd_connection_state *b)
{
	return a->cstate != b->cstate || a->role != b->role;
}

static bool device_differs(const struct drbd_device_state *a,
			   const struct drbd_device_state *b)
{
	return a->disk != b->disk || a->has_quorum != b->has_quorum;
}

static bool peer_device_differs(const struct drbd_peer_device_state *a,
				const struct drbd_peer_device_state *b)
{
	return a->disk != b->disk || a->repl != b->repl ||
	       a->resync_susp_user != b->resync_susp_user ||
	       a->resync_susp_peer != b->resync_susp_peer ||
	       a->resync_susp_dependency != b->resync_susp_dependency ||
	       a->resync_susp_max_parallel != b->resync_susp_max_parallel;
}

/* Does the object's state differ between the two events? */
static bool drbd_nl_event_differs(const struct drbd_event *a,
				  const struct drbd_event *b)
{
	switch (a->object) {
	case DRBD_EVENT_RESOURCE:
		return resource_differs(a->resource, b->resource);
	case DRBD_EVENT_CONNECTION:
		return connection_differs(a->connection, b->connection);
	case DRBD_EVENT_DEVICE:
		return device_differs(a->device, b->device);
	case DRBD_EVENT_PEER_DEVICE:
		return peer_device_differs(a->peer_device, b->peer_device);
	default:
		return false;
	}
}

void drbd_nl_notify_change(const struct drbd_snapshot *old,
			   const struct drbd_snapshot *new)
{
	const struct drbd_nl_dialect *dialect;
	struct drbd_event before, after, last = { };
	unsigned int i, noio = memalloc_noio_save();
	bool any = false;

	mutex_lock(&notify_mutex);
	/* Paths have events of their own. */
	for (i = 0; drbd_nl_snapshot_event(old, i, &before, NULL) &&
	     drbd_nl_snapshot_event(new, i, &after, NULL); i++) {
		if (!drbd_nl_event_differs(&before, &after))
			continue;
		if (any)
			drbd_nl_notify_one(&last, true);
		last = after;
		last.action = DRBD_EVENT_CHANGE;
		any = true;
	}
	if (any)
		drbd_nl_notify_one(&last, false);
	list_for_each_entry(dialect, &dialects, list)
		if (dialect->notify_change)
			dialect->notify_change(old, new);
	mutex_unlock(&notify_mutex);
	memalloc_noio_restore(noio);
}
