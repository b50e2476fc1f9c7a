// SPDX-License-Identifier: GPL-2.0-only
/*
 * Request timeouts: ko-count for peers, disk-timeout for the backing device
 */

#include <linux/math64.h>

#include "../core/admission.h"
#include "receiver.h"
#include "request.h"
#include "volume.h"

/* The oldest request that was sent to the peer and is not done yet. */
static struct drbd_req *oldest(struct drbd_connection *conn, bool pending)
{
	struct drbd_req *req;

	lockdep_assert_held(&conn->res->st.lock);

	list_for_each_entry(req, &conn->res->log, log) {
		u16 leg = req->r.leg[conn->node_id];

		if (leg & DRBD_LEG_SENT && !(leg & DRBD_LEG_DONE) &&
		    (!pending || leg & DRBD_LEG_PENDING))
			return req;
	}
	return NULL;
}

/*
 * Might the peer be stalled through no fault of its own? It keeps the activity
 * log extents of a write until P_PEER_ACK, which needs the barrier acks of all
 * peers, so one slow peer can fill the activity logs of the others. True if it
 * has confirmed the oldest write and another connected peer has not.
 */
bool drbd_waits_for_other_peer(struct drbd_connection *conn)
{
	const u16 mask = DRBD_LEG_EXPECT_BARRIER_ACK | DRBD_LEG_DONE | DRBD_LEG_LOST;
	struct drbd_req *req;
	int node;

	lockdep_assert_held(&conn->res->st.lock);
	req = list_first_entry_or_null(&conn->res->writes, struct drbd_req, writes);
	if (!req || !(req->r.leg[conn->node_id] & DRBD_LEG_DONE))
		return false;
	for (node = 0; node < DRBD_NODES; node++) {
		if ((req->r.leg[node] & mask) == DRBD_LEG_EXPECT_BARRIER_ACK)
			return true;
	}
	return false;
}

static enum drbd_timeout look(struct drbd_connection *conn, int *volume)
{
	struct drbd_req *req = oldest(conn, true);
	struct drbd_net_timeout t = {
		.now = get_jiffies_64(),
		.limit = div_u64((u64)conn->conf.timeout * conn->conf.ko_count * HZ, 10),
		.connected = conn->out.since,
		.barrier = conn->out.barrier_sent,
		.pending = req,
	};

	lockdep_assert_held(&conn->res->st.lock);

	if (!req)
		req = oldest(conn, false);
	if (!req)
		return DRBD_TIMEOUT_NOT;
	t.sent = req->sent;
	t.same_epoch = req->epoch == conn->out.epoch.nr;
	*volume = req->dev->volume;
	return drbd_net_timeout(&t);
}

static void check(struct drbd_connection *conn)
{
	enum drbd_timeout what = DRBD_TIMEOUT_NOT;
	int volume = 0;

	spin_lock_irq(&conn->res->st.lock);
	if (drbd_waits_for_other_peer(conn))
		conn->out.since = get_jiffies_64();
	if (conn->out.up)
		what = look(conn, &volume);
	spin_unlock_irq(&conn->res->st.lock);
	switch (what) {
	case DRBD_TIMEOUT_NOT:
		break;
	case DRBD_TIMEOUT_NO_BARRIER:
		drbd_warn(conn, "no barrier sent for long after a write to volume %d\n", volume);
		break;
	case DRBD_TIMEOUT_REQUEST:
	case DRBD_TIMEOUT_BARRIER:
		drbd_warn(conn, "failed to %s for volume %d within %u.%u s x %u\n",
			  what == DRBD_TIMEOUT_REQUEST ? "finish a request" : "answer a barrier",
			  volume, conn->conf.timeout / 10, conn->conf.timeout % 10,
			  conn->conf.ko_count);
		drbd_conn_lost(conn, DRBD_C_TIMEOUT);
		break;
	}
}

/*
 * Submission time of the oldest request on the disk, or 0. Discards are issued
 * one at a time, so those still queued don't count.
 */
static u64 oldest_at_disk(struct drbd_device *dev)
{
	struct drbd_req *req;
	u64 begun = 0;
	int bucket;

	lockdep_assert_held(&dev->res->st.lock);

	hash_for_each(dev->res->requests, bucket, req, hash) {
		if (req->dev == dev && req->r.state & DRBD_REQ_LOCAL_PENDING &&
		    !(req->r.state & DRBD_REQ_LOCAL_ABORTED) &&
		    !(req->r.state & DRBD_REQ_BATCH && !list_empty(&req->entry)) &&
		    (!begun || time_before64(req->at_disk, begun)))
			begun = req->at_disk;
	}
	return begun;
}

static bool timed_out(struct drbd_device *dev, u64 limit, u64 begun)
{
	return begun && drbd_disk_timeout(get_jiffies_64(), limit, begun, dev->attached);
}

/* Returns true if the disk needs to be checked again. */
static bool check_disk(struct drbd_device *dev)
{
	u64 limit = div_u64((u64)READ_ONCE(dev->disk_conf.disk_timeout) * HZ, 10);
	bool watch, expired;

	if (!limit)
		return false;
	spin_lock_irq(&dev->res->st.lock);
	/* Unlike aborted, fail_tracked is set after the disk state change. */
	watch = dev->backing && !READ_ONCE(dev->backing->fail_tracked);
	expired = watch && (timed_out(dev, limit, oldest_at_disk(dev)) ||
			    timed_out(dev, limit, drbd_tracked_io_oldest(dev->backing)));
	spin_unlock_irq(&dev->res->st.lock);
	if (expired) {
		drbd_err(dev, "Local backing device failed to meet the disk-timeout\n");
		drbd_volume_give_up(dev);
	}
	return watch;
}

/* Start watching the disk, after an attach or a change of disk options. */
void drbd_disk_timeout_start(struct drbd_device *dev)
{
	if (dev->disk_conf.disk_timeout)
		queue_delayed_work(drbd_wq, &dev->res->timeout_work, HZ);
}

/* Runs once a second for as long as there is anything to watch. */
void drbd_timeout_work(struct work_struct *work)
{
	struct drbd_resource *res = container_of(to_delayed_work(work), struct drbd_resource,
						 timeout_work);
	struct drbd_connection *conn;
	struct drbd_device *dev;
	bool more = false;

	drbd_for_each_connection(res, conn)
		check(conn);
	drbd_for_each_device(res, dev)
		more |= check_disk(dev);
	spin_lock_irq(&res->st.lock);
	more |= !list_empty(&res->log);
	spin_unlock_irq(&res->st.lock);
	if (more)
		queue_delayed_work(drbd_wq, &res->timeout_work, HZ);
}
