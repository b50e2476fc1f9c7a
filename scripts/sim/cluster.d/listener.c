// SPDX-License-Identifier: GPL-2.0-only
/*
 * A listener to the events. Like drbdsetup events2, it can only follow those about objects that it has heard of.
 */
#include "world.h"

#include "netlink/family.h"

struct known {
	struct list_head list;
	char name[DRBD_NAME_SIZE];
	u32 volumes, peers;
	u32 created;	/* volumes, since listener_join() last began */
};

static LIST_HEAD(resources);

static struct known *known(const char *name, int vol, int peer)
{
	struct known *k;

	list_for_each_entry(k, &resources, list)
		if (!strcmp(k->name, name) && (vol == NONE || k->volumes & BIT(vol)) && (peer == NONE || k->peers & BIT(peer)))
			return k;
	failure("an event about an unknown object", "%s, volume %d, peer %d", name, vol, peer);
}

static void on_event(const struct drbd_event *e)
{
	bool create = e->action == DRBD_EVENT_CREATE, toggle = create || e->action == DRBD_EVENT_DESTROY;
	struct known *k;

	switch (e->object) {
	case DRBD_EVENT_RESOURCE:
		if (create) {
			k = calloc(1, sizeof(*k));
			strscpy(k->name, e->resource->name);
			list_add(&k->list, &resources);
		}
		k = known(e->resource->name, NONE, NONE);
		if (e->action == DRBD_EVENT_RENAME)
			strscpy(k->name, e->new_name);
		if (e->action == DRBD_EVENT_DESTROY)
			list_del(&k->list);
		break;
	case DRBD_EVENT_DEVICE:
		k = known(e->device->resource, create ? NONE : e->device->volume, NONE);
		k->volumes ^= (u32)toggle << e->device->volume;
		k->created |= (u32)create << e->device->volume;
		break;
	case DRBD_EVENT_CONNECTION:
		k = known(e->connection->resource, NONE, create ? NONE : e->connection->peer_node_id);
		k->peers ^= (u32)toggle << e->connection->peer_node_id;
		break;
	case DRBD_EVENT_PEER_DEVICE:
		known(e->peer_device->resource, e->peer_device->volume, e->peer_device->peer_node_id);
		break;
	case DRBD_EVENT_PATH:
		known(e->path->resource, NONE, e->path->peer_node_id);
		break;
	case DRBD_EVENT_HELPER:
		known(e->helper->resource, NONE, NONE);
		break;
	}
}

static void on_change(const struct drbd_snapshot *old, const struct drbd_snapshot *new)
{
	const char *name = new->resource.name;

	known(name, NONE, NONE);
	for (int d = 0; d < new->n_devices; d++)
		if (old->devices[d].disk != new->devices[d].disk || old->devices[d].has_quorum != new->devices[d].has_quorum)
			known(name, new->devices[d].volume, NONE);
	for (int i = 0; i < new->n_devices * new->n_connections; i++)
		if (old->peer_devices[i].disk != new->peer_devices[i].disk || old->peer_devices[i].repl != new->peer_devices[i].repl)
			known(name, new->peer_devices[i].volume, new->peer_devices[i].peer_node_id);
}

/* A listener that starts now would keep a volume for good if its destroy event has been sent already. */
void listener_join(struct life *life)
{
	struct known *k = known(life->name, NONE, NONE);
	struct drbd_snapshot *snap, *next;
	u32 before = k->volumes;
	LIST_HEAD(all);

	k->created = 0;
	drbd_nl_commands()->snapshots(&all);
	list_for_each_entry_safe(snap, next, &all, list) {
		for (int d = 0; d < snap->n_devices && !strcmp(snap->resource.name, k->name); d++)
			if (!((before | k->created) & BIT(snap->devices[d].volume)))
				failure("the initial state has a destroyed volume", "%s/%u", k->name, snap->devices[d].volume);
		kvfree(snap);
	}
}

void listener_init(void)
{
	static struct drbd_nl_dialect listener = { .notify = on_event, .notify_change = on_change };

	drbd_nl_register(&listener);
}
