// SPDX-License-Identifier: GPL-2.0-only
/*
 * Start and end of a resync with an 8.4 peer
 *
 * The source starts. It creates a temporary UUID for the target's data, the
 * sync UUID, stores that as its bitmap UUID and sends it in P_SYNC_UUID. The
 * target waits for the packet in WFSyncUUID and makes it its current UUID, so
 * an interrupted resync continues from the bitmap. The target reports the end
 * with P_STATE alone; both nodes then update their UUIDs locally.
 */

#include <linux/random.h>

#include "../io/io.h"
#include "../meta/meta.h"
#include "../meta/uuid_rules.h"
#include "../net/net.h"
#include "../proto/packet_table.h"
#include "../state/flag_rules.h"
#include "../state/log.h"
#include "rate_rules.h"
#include "resync.h"

/* The first protocol in which a target reports the end of a resync */
#define PROTO_REPORTS_END	95

/* Store a new sync UUID, before becoming the source. May sleep. */
void drbd_sync_uuid_create(struct drbd_peer_device *pd)
{
	struct drbd_device *dev = pd->dev;

	/* After an initial invalidate, there is no generation to pass on. */
	if (drbd_uuid_unset(READ_ONCE(dev->uuids.current_uuid)))
		drbd_volume_new_uuid(dev, true);
	/* Wait until a new current UUID has been sent; it must come first. */
	guard(mutex)(&dev->generation);
	scoped_guard(spinlock_irq, &dev->res->st.lock) {
		drbd_uuid_start_source_84(&dev->uuids, pd->conn->node_id,
					  dev->res->dagtag.now,
					  get_random_u64());
		/*
		 * The target ends up with our current UUID, even if we have
		 * never sent it because it came from that node.
		 */
		pd->told.current_uuid = dev->uuids.current_uuid;
		/* The packet may leave before the state change stores this. */
		dev->uuids.slots[pd->conn->node_id].flags |=
			DRBD_MDF_PEER_OUTDATED;
		dev->md_dirty = true;
	}
	drbd_md_sync(dev);
}

/*
 * Have the sender send P_SYNC_UUID at this position. Called in the state change
 * that makes this node the source.
 *
 * The packet has to follow P_OUT_OF_SYNC of all earlier writes, because the
 * target walks its bitmap only once. It has to precede the data of later ones,
 * which must not reach a disk that is not marked Inconsistent yet.
 */
void drbd_sync_uuid_queue(struct drbd_peer_device *pd)
{
	lockdep_assert_held(&pd->dev->res->st.lock);
	pd->resync.sync_uuid_due = true;
	pd->resync.requested = false;
	pd->resync.sync_uuid_dagtag = pd->dev->res->dagtag.now;
	pd->conn->out.sync_uuid_due = true;
	drbd_sender_kick(pd->conn);
}

/* Send P_SYNC_UUID, unless the resync was aborted. */
int drbd_sync_uuid_send(struct drbd_connection *conn, int volume)
{
	struct drbd_peer_device *pd = drbd_peer_device_find(conn, volume);
	union drbd_wire_body body = {};
	bool source;
	int err = 0;

	if (!pd)
		return 0;
	/*
	 * The packet must not follow a P_STATE that ends the resync: the
	 * receiver of an 8.4 peer would wait for WFSyncUUID forever.
	 */
	mutex_lock(&pd->state_mutex);
	spin_lock_irq(&conn->res->st.lock);
	body.uuids.current_uuid = pd->dev->uuids.slots[conn->node_id].uuid;
	source = drbd_repl_is_source(drbd_pd_repl(pd));
	/* From here on, drbd_resync_poll_84() may end an empty resync. */
	pd->resync.sync_uuid_due = false;
	spin_unlock_irq(&conn->res->st.lock);
	if (source)
		err = drbd_send_packet(conn, DRBD_P_SYNC_UUID, volume, &body,
				       NULL, 0);
	mutex_unlock(&pd->state_mutex);
	drbd_peer_device_put(pd);
	return err;
}

/* Enter WFSyncUUID instead of starting as the target. */
void drbd_sync_uuid_await(struct drbd_peer_device *pd)
{
	struct drbd_states *st = &pd->dev->res->st;
	struct drbd_state_pd *sp;
	struct drbd_change chg;

	drbd_change_begin(&chg, st, DRBD_CHG_HARD);
	chg.cause = "start-resync";
	sp = drbd_pd_state(pd);
	if (sp &&
	    (sp->old.repl == DRBD_R_WF_BITMAP_T ||
	     sp->old.repl == DRBD_R_STARTING_SYNC_T ||
	     (sp->old.repl == DRBD_R_ESTABLISHED && pd->resync.start_direct))) {
		sp->new.repl = DRBD_R_WF_SYNC_UUID;
		sp->new.lacks_new_area =
			sp->old.repl == DRBD_R_ESTABLISHED &&
			drbd_req_disk(pd->dev) == DRBD_D_UP_TO_DATE;
	}
	pd->resync.start_direct = false;
	drbd_change_end(&chg);
}

/* Is the resync work about to enter WFSyncUUID? */
static bool drbd_sync_uuid_too_early(struct drbd_peer_device *pd)
{
	struct drbd_states *st = &pd->dev->res->st;
	const struct drbd_resync *r = &pd->resync;
	const struct drbd_state_pd *sp;

	guard(spinlock_irq)(&st->lock);
	sp = drbd_pd_state(pd);
	if (!sp)
		return false;
	return sp->old.repl == DRBD_R_STARTING_SYNC_T ||
	       (sp->old.repl == DRBD_R_WF_BITMAP_T && r->rx_done) ||
	       (sp->old.repl == DRBD_R_ESTABLISHED && r->start_direct &&
		r->start_target);
}

/* Returns 1 if @uuid was adopted, 0 if it is to be ignored, or -EPROTO. */
static noinline_for_stack int drbd_sync_uuid_adopt(struct drbd_peer_device *pd,
						   u64 uuid)
{
	struct drbd_device *dev = pd->dev;
	int node = pd->conn->node_id;
	struct drbd_uuid_env env;
	u64 exposed;

	guard(spinlock_irq)(&dev->res->st.lock);
	drbd_volume_uuid_env(dev, &env);
	/* The resync was aborted while the packet was on its way. */
	if (env.peer[node].repl == DRBD_R_OFF || env.disk < DRBD_D_INCONSISTENT)
		return 0;
	if (env.peer[node].repl != DRBD_R_WF_SYNC_UUID &&
	    env.peer[node].repl != DRBD_R_BEHIND)
		return -EPROTO;
	/* Record the old current UUID for nodes that were peers earlier. */
	drbd_uuid_save_in_slots(&dev->uuids, &env, 0, dev->res->dagtag.now,
				get_random_u64());
	/* The sync UUID is temporary, so it does not become the exposed one. */
	exposed = dev->uuids.exposed;
	drbd_uuid_got_sync_uuid(&dev->uuids, &env, node, uuid);
	dev->uuids.exposed = exposed;
	dev->md_dirty = true;
	pd->resync.start_target = true;
	pd->resync.overtaken = false;
	return 1;
}

/*
 * Handle P_SYNC_UUID: start as the target. This runs in the receiver, so that
 * no write gets ahead of before-resync-target. An error drops the connection.
 */
int drbd_got_sync_uuid(struct drbd_connection *conn,
		       struct drbd_peer_device *pd, struct drbd_packet *p)
{
	u64 uuid = p->body.uuids.current_uuid;
	struct drbd_resource *res = conn->res;
	int rv;

	/* It can overtake the reply to our request for a full resync. */
	if (wait_event_interruptible(res->cluster.wait,
				     !drbd_twopc_in_progress(res) ||
				     drbd_peer_repl(pd) != DRBD_R_ESTABLISHED))
		return -EINTR;
	if (wait_event_interruptible(res->st.wait,
				     !drbd_sync_uuid_too_early(pd)))
		return -EINTR;
	if (!drbd_get_ldev(pd->dev))
		return 0;
	rv = drbd_uuid_unset(uuid) ? -EPROTO : drbd_sync_uuid_adopt(pd, uuid);
	if (rv > 0)
		drbd_resync_start_target(pd);
	drbd_put_ldev(pd->dev);
	if (rv < 0)
		drbd_err(pd, "unexpected P_SYNC_UUID %016llX\n", uuid);
	return min(rv, 0);
}

/*
 * The receiver has updated @pd->state: end the resync as the source if the
 * target has. An error drops the connection.
 *
 * An 8.4 target does not report the start, so a P_STATE that says Established
 * may be older than the resync. Our bitmap tells the two apart.
 */
int drbd_resync_reported_84(struct drbd_peer_device *pd)
{
	struct drbd_states *st = &pd->dev->res->st;
	const struct drbd_resync *r = &pd->resync;
	bool up_to_date = pd->state.disk == DRBD_D_UP_TO_DATE;
	unsigned int ms = 100 * READ_ONCE(pd->conn->conf.ping_timeo);
	u64 left, total, failed;

	if (pd->state.conn != DRBD_R_ESTABLISHED ||
	    pd->state.disk < DRBD_D_INCONSISTENT ||
	    !drbd_repl_is_source(drbd_peer_repl(pd)))
		return 0;
	/* The last acks are on the control stream; wait for them. */
	if (!drbd_ping_peer(pd->conn))
		return -EINTR;
	wait_event_timeout(st->wait, !READ_ONCE(r->requests),
			   msecs_to_jiffies(ms));
	scoped_guard(spinlock_irq, &st->lock) {
		/* The target clears the bits of a write when it acks it. */
		drbd_req_clear_in_sync(pd);
		left = drbd_volume_out_of_sync(pd->dev, pd->conn->node_id);
		total = r->progress.total;
		failed = r->progress.failed;
	}
	if (failed ? left <= failed : !left && up_to_date)
		return drbd_resync_finish_source(pd);
	/* Nothing was resynced yet, so the report is older than the resync. */
	if (left >= total && !READ_ONCE(r->requested))
		return 0;
	drbd_warn(pd,
		  "peer ended the resync with %llu bits left; reconnecting\n",
		  left);
	return -EAGAIN;
}

/* In the resync work: end a resync whose target will not report the end. */
void drbd_resync_poll_84(struct drbd_peer_device *pd)
{
	const struct drbd_resync *r = &pd->resync;

	if (pd->conn->link.version >= PROTO_REPORTS_END ||
	    !drbd_repl_is_source(drbd_peer_repl(pd)))
		return;
	scoped_guard(spinlock_irq, &pd->dev->res->st.lock) {
		if (r->sync_uuid_due || r->progress.failed <
		    drbd_volume_out_of_sync(pd->dev, pd->conn->node_id)) {
			drbd_resync_kick(pd, DRBD_RESYNC_TICK_MS);
			return;
		}
		pd->state.disk = DRBD_D_UP_TO_DATE;
	}
	drbd_resync_finish_source(pd);
}
