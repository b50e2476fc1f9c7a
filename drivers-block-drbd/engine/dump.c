// SPDX-License-Identifier: GPL-2.0-only
/*
 * Netlink dumps of the configured objects
 *
 * A dump resumes from the number of the previous object (-1 to start), which
 * may have been deleted since. The functions return false at the end.
 */

#include "commands.h"
#include "notify.h"
#include "volume.h"

/* Returns false if the resource has been deleted. */
bool drbd_dump_resource(struct drbd_resource *res, struct drbd_resource_dump *dump)
{
	memset(&dump->state, 0, sizeof(dump->state));
	mutex_lock(&res->conf);
	/* Even for a deleted resource, the name is the dump's cursor. */
	strscpy(dump->state.name, res->name);
	if (!res->unlinked) {
		spin_lock_irq(&res->st.lock);
		drbd_fill_resource(res, &res->st.s, DRBD_OLD, &dump->state);
		spin_unlock_irq(&res->st.lock);
		dump->opts = res->opts;
	}
	mutex_unlock(&res->conf);
	return !res->unlinked;
}

bool drbd_dump_device(struct drbd_resource *res, s32 after, struct drbd_device_dump *dump)
{
	unsigned long v = after + 1;
	struct drbd_device *dev;
	int d;

	memset(&dump->state, 0, sizeof(dump->state));
	mutex_lock(&res->conf);
	dev = res->unlinked ? NULL : xa_find(&res->devices, &v, ULONG_MAX, XA_PRESENT);
	if (dev) {
		spin_lock_irq(&res->st.lock);
		d = drbd_states_dev(&res->st, dev->volume);
		drbd_fill_device(dev, &res->st.s, d, DRBD_OLD, &dump->state);
		dump->has_disk = res->st.s.dev[d].old.disk >= DRBD_D_FAILED;
		spin_unlock_irq(&res->st.lock);
		dump->disk_conf = dev->disk_conf;
		dump->conf = dev->conf;
	}
	mutex_unlock(&res->conf);
	return dev;
}

bool drbd_dump_connection(struct drbd_resource *res, s32 after,
			  struct drbd_connection_dump *dump)
{
	unsigned long i = after + 1;
	struct drbd_connection *conn;
	int c;

	memset(&dump->state, 0, sizeof(dump->state));
	mutex_lock(&res->conf);
	conn = res->unlinked ? NULL : xa_find(&res->connections, &i, ULONG_MAX, XA_PRESENT);
	if (conn) {
		spin_lock_irq(&res->st.lock);
		c = drbd_states_conn(&res->st, conn->node_id);
		drbd_fill_connection(conn, &res->st.s, c, DRBD_OLD, &dump->state);
		spin_unlock_irq(&res->st.lock);
		dump->conf = conn->conf;
	}
	mutex_unlock(&res->conf);
	return conn;
}

static bool fill_pd(struct drbd_resource *res, struct drbd_peer_device *pd,
		    struct drbd_peer_device_dump *dump)
{
	int c, d;

	spin_lock_irq(&res->st.lock);
	d = drbd_states_dev(&res->st, pd->dev->volume);
	c = drbd_states_conn(&res->st, pd->conn->node_id);
	drbd_fill_peer_device(pd, &res->st.s, d, c, DRBD_OLD, &dump->state);
	spin_unlock_irq(&res->st.lock);
	dump->conf = pd->conf;
	return true;
}

bool drbd_dump_peer_device(struct drbd_resource *res, s32 volume, s32 peer_node_id,
			   struct drbd_peer_device_dump *dump)
{
	struct drbd_connection *conn;
	struct drbd_peer_device *pd;
	struct drbd_device *dev;
	unsigned long v, i;
	bool found = false;

	memset(&dump->state, 0, sizeof(dump->state));
	mutex_lock(&res->conf);
	xa_for_each_start(&res->devices, v, dev, max(volume, 0)) {
		xa_for_each(&res->connections, i, conn) {
			if (found || ((s32)v == volume && (s32)i <= peer_node_id))
				continue;
			pd = xa_load(&conn->peer_devices, v);
			if (pd)
				found = fill_pd(res, pd, dump);
		}
		if (found)
			break;
	}
	mutex_unlock(&res->conf);
	return found;
}

/* Add a snapshot of each resource and its objects to @list. */
int drbd_dump_all(struct list_head *list)
{
	/* Unprivileged users can pin these until they read them. */
	const gfp_t gfp = GFP_NOIO | __GFP_ACCOUNT | __GFP_RETRY_MAYFAIL | __GFP_NOWARN;
	struct drbd_snapshot *snap;
	struct drbd_resource *res;
	int err = 0;

	mutex_lock(&drbd_resources_mutex);
	list_for_each_entry(res, &drbd_resources, link) {
		mutex_lock(&res->conf);
		snap = drbd_snapshot_alloc(res->st.s.nconn, res->st.s.ndev, gfp);
		if (snap) {
			spin_lock_irq(&res->st.lock);
			drbd_snapshot_fill(res, &res->st.s, DRBD_OLD, snap);
			spin_unlock_irq(&res->st.lock);
		}
		mutex_unlock(&res->conf);
		if (!snap) {
			err = -ENOMEM;
			break;
		}
		list_add_tail(&snap->list, list);
	}
	mutex_unlock(&drbd_resources_mutex);
	return err;
}
