// SPDX-License-Identifier: GPL-2.0-only
/*
 * Dump iteration, common to all dialects
 *
 * Objects come and go between the parts of a dump. So the cursor consists of
 * names and numbers rather than references, and the dump continues with
 * whatever follows them. Every object that exists throughout is listed exactly
 * once.
 *
 * The initial state for event listeners must be consistent with the events, so
 * it is recorded all at once.
 *
 * Unregistering a generic netlink family waits for requests, but not for dumps
 * in progress. So each part of a dump must check for the engine and pin it.
 */

#include <linux/overflow.h>
#include <linux/rwsem.h>
#include <linux/slab.h>
#include <linux/string.h>

#include "netlink.h"

const struct drbd_commands *drbd_nl_commands;

/* Held for reading by dumps that use the engine, for writing to change it. */
static DECLARE_RWSEM(engine_rwsem);

/* Each state dump pins a copy of all state: limit unprivileged users. */
#define MAX_USER_STATE_DUMPS	32
static atomic_t user_state_dumps;

/*
 * Set or clear the engine, waiting for dumps that use it. There are no
 * requests, as no dialect is registered.
 */
void drbd_nl_set_engine(const struct drbd_commands *commands)
{
	down_write(&engine_rwsem);
	drbd_nl_commands = commands;
	up_write(&engine_rwsem);
}

struct drbd_snapshot *drbd_snapshot_alloc(unsigned int n_connections, unsigned int n_devices,
					  gfp_t gfp)
{
	struct drbd_snapshot *snapshot = kzalloc(sizeof(*snapshot), gfp);
	size_t pairs;

	if (!snapshot)
		return NULL;
	INIT_LIST_HEAD(&snapshot->list);
	snapshot->n_connections = n_connections;
	snapshot->n_devices = n_devices;
	pairs = array_size(n_connections, n_devices);
	/* Allocate one more of each, to avoid zero-sized allocations. */
	snapshot->connections = kvcalloc(size_add(n_connections, 1),
					 sizeof(*snapshot->connections), gfp);
	snapshot->devices = kvcalloc(size_add(n_devices, 1), sizeof(*snapshot->devices), gfp);
	snapshot->peer_devices = kvcalloc(size_add(pairs, 1), sizeof(*snapshot->peer_devices),
					  gfp);
	if (snapshot->connections && snapshot->devices && snapshot->peer_devices)
		return snapshot;
	drbd_snapshot_free(snapshot);
	return NULL;
}
EXPORT_SYMBOL_GPL(drbd_snapshot_alloc);

/* @snapshot may be NULL, and must not be on a list. */
void drbd_snapshot_free(struct drbd_snapshot *snapshot)
{
	if (!snapshot)
		return;
	kvfree(snapshot->connections);
	kvfree(snapshot->devices);
	kvfree(snapshot->peer_devices);
	kfree(snapshot);
}
EXPORT_SYMBOL_GPL(drbd_snapshot_free);

/* Number of objects in a snapshot, including paths. */
unsigned int drbd_nl_snapshot_events(const struct drbd_snapshot *snapshot)
{
	unsigned int i, count = 1 + snapshot->n_connections + snapshot->n_devices +
		snapshot->n_connections * snapshot->n_devices;

	for (i = 0; i < snapshot->n_connections; i++)
		count += drbd_nl_paths(&snapshot->connections[i]);
	return count;
}

static bool path_event(const struct drbd_snapshot *snapshot, unsigned int *index,
		       struct drbd_event *event, struct drbd_path_event *path)
{
	unsigned int i;

	for (i = 0; i < snapshot->n_connections; i++) {
		const struct drbd_connection_state *connection = &snapshot->connections[i];

		if (*index < drbd_nl_paths(connection)) {
			path->resource = connection->resource;
			path->peer_node_id = connection->peer_node_id;
			path->conn_name = connection->name;
			path->path = &connection->paths[*index];
			event->object = DRBD_EVENT_PATH;
			event->path = path;
			return true;
		}
		*index -= drbd_nl_paths(connection);
	}
	return false;
}

/*
 * Describe object @index of a snapshot as a DRBD_EVENT_EXISTS. The order is
 * resource, connections, paths, devices, peer devices. @path is storage for a
 * path event.
 */
void drbd_nl_snapshot_event(const struct drbd_snapshot *snapshot, unsigned int index,
			    struct drbd_event *event, struct drbd_path_event *path)
{
	event->action = DRBD_EVENT_EXISTS;
	event->new_name = NULL;
	if (index == 0) {
		event->object = DRBD_EVENT_RESOURCE;
		event->resource = &snapshot->resource;
		return;
	}
	index--;
	if (index < snapshot->n_connections) {
		event->object = DRBD_EVENT_CONNECTION;
		event->connection = &snapshot->connections[index];
		return;
	}
	index -= snapshot->n_connections;
	if (path_event(snapshot, &index, event, path))
		return;
	if (index < snapshot->n_devices) {
		event->object = DRBD_EVENT_DEVICE;
		event->device = &snapshot->devices[index];
		return;
	}
	index -= snapshot->n_devices;
	event->object = DRBD_EVENT_PEER_DEVICE;
	event->peer_device = &snapshot->peer_devices[index];
}

struct drbd_nl_dump *drbd_nl_dump_new(enum drbd_nl_dump_kind kind)
{
	struct drbd_nl_dump *dump = kzalloc(sizeof(*dump), GFP_KERNEL_ACCOUNT);

	if (!dump)
		return NULL;
	dump->kind = kind;
	dump->volume = -1;
	dump->peer_node_id = -1;
	dump->path_node = DRBD_UNSET;
	INIT_LIST_HEAD(&dump->snapshots);
	return dump;
}

static void uncount(struct drbd_nl_dump *dump)
{
	if (dump->counted)
		atomic_dec(&user_state_dumps);
	dump->counted = false;
}

/* @dump may be NULL, and need not be at its end. */
void drbd_nl_dump_free(struct drbd_nl_dump *dump)
{
	struct drbd_snapshot *snapshot, *next;

	if (!dump)
		return;
	list_for_each_entry_safe(snapshot, next, &dump->snapshots, list)
		drbd_snapshot_free(snapshot);
	uncount(dump);
	/* May hold a shared secret. */
	kfree_sensitive(dump);
}

/*
 * Restrict a new dump to one resource; call from ->start(). Returns false,
 * leaving the dump empty, if there is no such resource.
 */
bool drbd_nl_dump_filter(struct drbd_nl_dump *dump, const char *resource)
{
	struct drbd_resource *found = drbd_nl_commands->resource_get(resource);

	dump->filter = true;
	dump->over = !found;
	if (!found)
		return false;
	drbd_nl_commands->resource_put(found);
	strscpy(dump->resource, resource, sizeof(dump->resource));
	dump->inside = true;
	return true;
}

/*
 * Record the snapshots for DRBD_NL_DUMP_STATE. @admin is the result of
 * drbd_nl_admin(). Returns -EBUSY if unprivileged users have too many pending.
 */
int drbd_nl_dump_state(struct drbd_nl_dump *dump, bool admin)
{
	int err = -ENODEV;

	if (!admin && !atomic_add_unless(&user_state_dumps, 1, MAX_USER_STATE_DUMPS))
		return -EBUSY;
	dump->counted = !admin;
	dump->recorded = true;
	down_read(&engine_rwsem);
	if (drbd_nl_commands)
		err = drbd_nl_commands->snapshots(&dump->snapshots);
	up_read(&engine_rwsem);
	return err;
}

/* Get the next path, iterating over the connections internally. */
static bool next_path(struct drbd_nl_dump *dump, struct drbd_resource *resource)
{
	struct drbd_connection_state *state = &dump->connection.state;

	/* Fetch the connection again, as its paths may have changed. */
	while (drbd_nl_commands->connection_dump(resource, dump->peer_node_id,
						 &dump->connection)) {
		if (dump->path_node != state->peer_node_id)
			dump->path = 0;
		dump->path_node = state->peer_node_id;
		if (dump->path < drbd_nl_paths(state)) {
			dump->path_event.resource = state->resource;
			dump->path_event.peer_node_id = state->peer_node_id;
			dump->path_event.conn_name = state->name;
			dump->path_event.path = &state->paths[dump->path++];
			return true;
		}
		dump->peer_node_id = state->peer_node_id;
	}
	return false;
}

/* Get the next object of a resource, and advance the cursor to it. */
static bool next_object(struct drbd_nl_dump *dump, struct drbd_resource *resource)
{
	const struct drbd_commands *commands = drbd_nl_commands;

	switch (dump->kind) {
	case DRBD_NL_DUMP_RESOURCES:
		/* Only with a filter; the resource is its own single object. */
		dump->inside = false;
		return commands->resource_dump(resource, &dump->parent);
	case DRBD_NL_DUMP_DEVICES:
		if (!commands->device_dump(resource, dump->volume, &dump->device))
			return false;
		dump->volume = dump->device.state.volume;
		return true;
	case DRBD_NL_DUMP_CONNECTIONS:
		if (!commands->connection_dump(resource, dump->peer_node_id, &dump->connection))
			return false;
		dump->peer_node_id = dump->connection.state.peer_node_id;
		return true;
	case DRBD_NL_DUMP_PEER_DEVICES:
		if (!commands->peer_device_dump(resource, dump->volume, dump->peer_node_id,
						&dump->peer_device))
			return false;
		dump->volume = dump->peer_device.state.volume;
		dump->peer_node_id = dump->peer_device.state.peer_node_id;
		return true;
	case DRBD_NL_DUMP_PATHS:
		return next_path(dump, resource);
	case DRBD_NL_DUMP_84:
		if (!commands->dump_84(resource, dump->volume, &dump->volume_84))
			return false;
		dump->first = dump->volume < 0;
		dump->volume = dump->volume_84.has_device ?
			       dump->volume_84.device.state.volume : DRBD_MAX_VOLUME;
		return dump->first || dump->volume_84.has_device;
	default:
		return false;
	}
}

/* Advance to the next resource by name, skipping deleted ones. */
static bool next_resource(struct drbd_nl_dump *dump)
{
	const struct drbd_commands *commands = drbd_nl_commands;
	struct drbd_resource *resource;
	bool found = false;

	while (!found && !dump->filter) {
		resource = commands->resource_next(dump->resource);
		if (!resource)
			break;
		found = commands->resource_dump(resource, &dump->parent);
		commands->resource_put(resource);
		strscpy(dump->resource, dump->parent.state.name, sizeof(dump->resource));
	}
	dump->volume = -1;
	dump->peer_node_id = -1;
	dump->path_node = DRBD_UNSET;
	return found;
}

static bool next_event(struct drbd_nl_dump *dump)
{
	struct drbd_snapshot *snapshot;
	unsigned int count;

	while (!list_empty(&dump->snapshots)) {
		snapshot = list_first_entry(&dump->snapshots, struct drbd_snapshot, list);
		count = drbd_nl_snapshot_events(snapshot);
		if (dump->event_index < count) {
			drbd_nl_snapshot_event(snapshot, dump->event_index++, &dump->event,
					       &dump->path_event);
			dump->more = dump->event_index < count;
			return true;
		}
		list_del(&snapshot->list);
		drbd_snapshot_free(snapshot);
		dump->event_index = 0;
	}
	uncount(dump);
	return false;
}

static bool next(struct drbd_nl_dump *dump)
{
	if (dump->kind == DRBD_NL_DUMP_RESOURCES && !dump->filter)
		return next_resource(dump);
	for (;;) {
		struct drbd_resource *resource;
		bool found = false;

		if (!dump->inside && !next_resource(dump))
			return false;
		dump->inside = true;
		resource = drbd_nl_commands->resource_get(dump->resource);
		if (resource) {
			found = next_object(dump, resource);
			drbd_nl_commands->resource_put(resource);
		}
		if (found)
			return true;
		dump->inside = false;
	}
}

/*
 * Get the next object, which stays current until drbd_nl_dump_advance().
 * Returns 1 if there is one, 0 at the end, or -ENODEV if the engine is gone.
 */
int drbd_nl_dump_peek(struct drbd_nl_dump *dump)
{
	int err = 0;

	if (dump->pending || dump->over)
		return dump->pending;
	if (dump->kind == DRBD_NL_DUMP_STATE) {
		dump->pending = next_event(dump);
	} else {
		down_read(&engine_rwsem);
		if (drbd_nl_commands)
			dump->pending = next(dump);
		else
			err = -ENODEV;
		up_read(&engine_rwsem);
	}
	dump->over = !dump->pending && !err;
	return err ?: dump->pending;
}

/* The current object has been sent. */
void drbd_nl_dump_advance(struct drbd_nl_dump *dump)
{
	dump->pending = false;
}
