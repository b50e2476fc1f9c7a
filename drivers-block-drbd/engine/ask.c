// SPDX-License-Identifier: GPL-2.0-only
/*
 * Requesting a resync that neither side started
 *
 * A resync normally starts in the handshake, or when a node reports that it has
 * become stable. A node can miss both: its source had no good data at the time,
 * or the two compared UUIDs at different moments and one now waits for the
 * other. So a node that stays without good data while a peer has it requests a
 * resync.
 */

#include "../core/uuid_source.h"
#include "handshake.h"
#include "packets.h"
#include "volume.h"

/*
 * Get the masks of peers whose bitmap has started to arrive, and of peers with
 * allow-two-primaries.
 */
static void look_at_peers(struct drbd_device *dev, u64 *begun, u64 *two_primaries)
{
	struct drbd_connection *conn;
	unsigned long node;

	lockdep_assert_held(&dev->res->st.lock);

	*begun = 0;
	*two_primaries = 0;
	xa_for_each(&dev->res->connections, node, conn) {
		struct drbd_peer_device *pd = xa_load(&conn->peer_devices, dev->volume);

		if (pd && (READ_ONCE(pd->resync.rx_open) || pd->resync.rx_done))
			*begun |= drbd_node_mask(node);
		if (conn->conf.two_primaries)
			*two_primaries |= drbd_node_mask(node);
	}
}

/*
 * Pick the node to ask, or DRBD_NO_NODE. @remind is set if we already wait for
 * that node as our source.
 */
static noinline_for_stack int whom_to_ask(struct drbd_device *dev, bool *remind)
{
	const struct drbd_state_pd *sp;
	struct drbd_uuid_env env;
	u64 begun, two_primaries;
	int node;

	lockdep_assert_held(&dev->res->st.lock);

	drbd_volume_uuid_env(dev, &env);
	look_at_peers(dev, &begun, &two_primaries);
	node = drbd_uuid_silent_source(&env, begun);
	*remind = node != DRBD_NO_NODE;
	/* An 8.4 peer cannot be asked, and it is the only peer. */
	if (dev->res->st.s.nconn == 1 &&
	    dev->res->st.s.conn[0].protocol <= DRBD_PROTO_84_MAX)
		return DRBD_NO_NODE;
	if (*remind || dev->outdated)
		return node;
	node = drbd_uuid_ask_source(&dev->uuids, &env, two_primaries);
	sp = node == DRBD_NO_NODE ? NULL : drbd_states_pd(&dev->res->st, node, dev->volume);
	return sp && !sp->old.reconcile_owed && !sp->old.reconcile_running ? node : DRBD_NO_NODE;
}

/* Schedule a resync request if needed, after a state or UUID change. */
void drbd_ask_later(struct drbd_device *dev)
{
	struct drbd_states *st = &dev->res->st;
	int d = drbd_states_dev(st, dev->volume);
	bool remind;

	lockdep_assert_held(&dev->res->st.lock);

	/* The caller may hold a reference to a deleted device. */
	if (d < 0 || xa_load(&dev->res->devices, dev->volume) != dev)
		return;
	if (st->s.dev[d].old.disk == DRBD_D_UP_TO_DATE) {
		dev->asked = 0;
		dev->outdated = false;
		return;
	}
	if (st->s.dev[d].old.disk >= DRBD_D_INCONSISTENT && dev->asked < DRBD_UUID_ASKS &&
	    !delayed_work_pending(&dev->ask_work) && whom_to_ask(dev, &remind) != DRBD_NO_NODE)
		queue_delayed_work(drbd_wait_wq, &dev->ask_work,
				   msecs_to_jiffies(DRBD_UUID_ASK_MS));
}

/* drbd_ask_later() for callers that don't hold the state lock. */
void drbd_ask_told(struct drbd_device *dev)
{
	spin_lock_irq(&dev->res->st.lock);
	drbd_ask_later(dev);
	spin_unlock_irq(&dev->res->st.lock);
}

/*
 * If we and the requesting peer each wait for the other to be the source, and
 * it falls to us, become the source. Returns true in that case.
 */
bool drbd_ask_yields(struct drbd_peer_device *pd)
{
	struct drbd_states *st = &pd->dev->res->st;
	int node = pd->conn->node_id;
	struct drbd_state_pd *sp;
	struct drbd_change chg;

	drbd_change_begin(&chg, st, DRBD_CHG_LOCAL_ONLY);
	chg.cause = "resync-request";
	sp = drbd_states_pd(st, node, pd->dev->volume);
	if (!sp || !drbd_uuid_yields(sp->old.repl, sp->old.disk, pd->dev->res->node_id, node)) {
		drbd_change_cancel(&chg);
		return false;
	}
	sp->new.repl = DRBD_R_WF_BITMAP_S;
	drbd_change_end(&chg);
	return true;
}

static struct drbd_peer_device *find(struct drbd_device *dev, bool *remind)
{
	struct drbd_peer_device *pd = NULL;
	struct drbd_connection *conn;
	int node;

	spin_lock_irq(&dev->res->st.lock);
	node = whom_to_ask(dev, remind);
	conn = node == DRBD_NO_NODE ? NULL : xa_load(&dev->res->connections, node);
	pd = conn ? xa_load(&conn->peer_devices, dev->volume) : NULL;
	if (pd && kref_get_unless_zero(&pd->refs)) {
		dev->asked++;
		/* Makes both sides take the disk states into account. */
		dev->settled |= drbd_node_mask(node);
	} else {
		pd = NULL;
	}
	spin_unlock_irq(&dev->res->st.lock);
	return pd;
}

void drbd_ask_work(struct work_struct *work)
{
	struct drbd_device *dev = container_of(to_delayed_work(work), struct drbd_device,
					       ask_work);
	struct drbd_peer_device *pd;
	bool remind;

	pd = drbd_volume_uuids_held(dev) ? NULL : find(dev, &remind);
	if (pd) {
		drbd_info(pd, "asking for a resync\n");
		drbd_send_uuids(pd, DRBD_UUID_FLAG_RESYNC | DRBD_UUID_FLAG_DISKLESS_PRIMARY);
		if (!remind)
			drbd_compare_now(pd, DRBD_COMPARE_DISKLESS_PRIMARY);
		drbd_volume_settled(pd, false);
		drbd_peer_device_put(pd);
	}
	spin_lock_irq(&dev->res->st.lock);
	drbd_ask_later(dev);
	spin_unlock_irq(&dev->res->st.lock);
}
