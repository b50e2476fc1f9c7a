// SPDX-License-Identifier: GPL-2.0-only
/*
 * The transfer log
 *
 * A request stays in the transfer log, in submission order, until no more
 * replies are expected for it, so the log holds everything that a peer might
 * not have yet.
 */

#include <linux/hashtable.h>

#include "../meta/meta.h"
#include "../net/net.h"
#include "../state/vector_rules.h"
#include "io.h"

void drbd_log_append(struct drbd_req *req)
{
	struct drbd_resource *res = req->dev->res;
	struct drbd_req *last = NULL;

	lockdep_assert_held(&req->dev->res->st.lock);

	if (!list_empty(&res->writes))
		last = list_last_entry(&res->writes, struct drbd_req, writes);
	list_add_tail(&req->log, &res->log);
	if (req->r.state & DRBD_REQ_WRITE)
		list_add_tail(&req->writes, &res->writes);
	req->sent = get_jiffies_64();
	if (!delayed_work_pending(&res->timeout_work))
		queue_delayed_work(drbd_wq, &res->timeout_work, HZ);
	drbd_request_mark_logged(&req->r,
				 last && !(last->r.state & DRBD_REQ_SETTLED),
				 last);
}

struct drbd_req *drbd_log_next(struct drbd_req *req)
{
	lockdep_assert_held(&req->dev->res->st.lock);

	if (list_is_last(&req->log, &req->dev->res->log))
		return NULL;
	return list_next_entry(req, log);
}

struct drbd_req *drbd_log_next_write(struct drbd_req *req)
{
	struct drbd_resource *res = req->dev->res;

	lockdep_assert_held(&res->st.lock);

	if (list_empty(&req->writes) ||
	    list_is_last(&req->writes, &res->writes))
		return NULL;
	return list_next_entry(req, writes);
}

/*
 * The oldest write that the peer has yet to confirm as stable, or NULL. With
 * @protocol_c, only writes of that protocol count. The log grows with the lag
 * of the slowest peer, so the search resumes at &drbd_outgoing.confirmed.
 */
struct drbd_req *drbd_log_oldest_unconfirmed(struct drbd_connection *conn,
					     bool protocol_c)
{
	u16 bit = protocol_c ? DRBD_REQ_EXP_WRITE_ACK : DRBD_REQ_EXP_BARRIER_ACK;
	struct drbd_req **passed = &conn->out.confirmed[protocol_c];
	struct drbd_req *req;

	lockdep_assert_held(&conn->res->st.lock);

	req = list_prepare_entry(*passed, &conn->res->writes, writes);
	list_for_each_entry_continue(req, &conn->res->writes, writes) {
		u16 net = req->r.net[conn->node_id];

		if (net & bit && !(net & DRBD_REQ_NET_DONE))
			return req;
		*passed = req;
	}
	return NULL;
}

/* Look up the request that a peer's reply refers to. */
struct drbd_req *drbd_req_find(struct drbd_device *dev, u64 sector, u64 id)
{
	struct drbd_req *req;

	lockdep_assert_held(&dev->res->st.lock);

	hash_for_each_possible(dev->res->requests, req, hash, id) {
		if (req->iv.id == id && req->dev == dev &&
		    req->sector == sector)
			return req;
	}
	return NULL;
}

/* A new disk on @node will lack the writes in flight, even the acked ones. */
void drbd_req_forget_peer(struct drbd_device *dev, int node)
{
	struct drbd_req *req;

	guard(spinlock_irq)(&dev->res->st.lock);
	list_for_each_entry(req, &dev->res->writes, writes) {
		if (req->dev == dev)
			req->r.forgotten |= drbd_node_mask(node);
	}
}

/*
 * A disk is being attached: set the bits of the writes that began without it.
 * Its activity log does not cover them, and a peer only marks them if they
 * arrive before the new disk state does.
 */
void drbd_req_mark_diskless_writes(struct drbd_device *dev)
{
	struct drbd_req *req;

	guard(spinlock_irq)(&dev->res->st.lock);
	list_for_each_entry(req, &dev->res->writes, writes) {
		if (req->dev == dev && !(req->r.state & DRBD_REQ_LOCAL_OK))
			drbd_oos_update(dev, DRBD_BM_ALL_SLOTS, 0, req->sector,
					req->r.size);
	}
}

/* Before sending the bitmap, set the bits of writes the peer may lack. */
void drbd_req_mark_in_flight(struct drbd_peer_device *pd)
{
	struct drbd_device *dev = pd->dev;
	int node = pd->conn->node_id;
	struct drbd_req *req;

	lockdep_assert_held(&pd->dev->res->st.lock);

	list_for_each_entry(req, &dev->res->writes, writes) {
		if (req->dev != dev || !req->r.size ||
		    drbd_request_peer_confirmed(&req->r, node))
			continue;
		drbd_oos_update_peer(dev, node, req->sector, req->r.size, true);
		if (!(req->r.net[node] & DRBD_REQ_NET_QUEUED))
			req->marked |= drbd_node_mask(node);
	}
}

/* Did the lost peer @node miss writes, and can all of them be resent? */
bool drbd_req_can_replay(struct drbd_device *dev, int node)
{
	struct drbd_req *req;
	bool any = false;

	lockdep_assert_held(&dev->res->st.lock);

	list_for_each_entry(req, &dev->res->writes, writes) {
		u16 net = req->r.net[node];

		if (req->dev != dev || !(net & DRBD_REQ_EXP_BARRIER_ACK))
			continue;
		if (net & DRBD_REQ_NET_DONE && !(net & DRBD_REQ_NET_OK))
			return false;
		any = any ||
		      (net & DRBD_REQ_NET_LOST && net & DRBD_REQ_NET_PENDING);
	}
	return any;
}

/* Did the lost peer @node ack writes that it has not confirmed as stable? */
bool drbd_req_acked_unstable(struct drbd_device *dev, int node)
{
	const u16 acked = DRBD_REQ_NET_LOST | DRBD_REQ_NET_OK;
	struct drbd_req *req;

	lockdep_assert_held(&dev->res->st.lock);

	list_for_each_entry(req, &dev->res->writes, writes) {
		if (req->dev == dev &&
		    (req->r.net[node] & (acked | DRBD_REQ_NET_DONE)) == acked)
			return true;
	}
	return false;
}

/*
 * Clear the bits of the writes that the peer has acknowledged as in sync,
 * without waiting until they are done. The activity log covers them until then,
 * and the bits are set again if they fail on either side.
 */
void drbd_req_clear_in_sync(struct drbd_peer_device *pd)
{
	struct drbd_device *dev = pd->dev;
	int node = pd->conn->node_id;
	struct drbd_req *req;

	lockdep_assert_held(&dev->res->st.lock);

	list_for_each_entry(req, &dev->res->writes, writes) {
		if (req->dev == dev && req->r.net[node] & DRBD_REQ_NET_IN_SYNC &&
		    req->iv.st.serial > dev->out_of_sync_serial)
			drbd_oos_update_peer(dev, node, req->sector,
					     req->r.size, false);
	}
}

/*
 * Did the lost peer @node miss an in-flight write that cannot be resent? Its
 * bits are only set when it is done, which may be after the reconnect.
 */
bool drbd_req_missed_by_peer(struct drbd_device *dev, int node)
{
	struct drbd_req *req;

	lockdep_assert_held(&dev->res->st.lock);

	list_for_each_entry(req, &dev->res->writes, writes) {
		u16 net = req->r.net[node];
		bool resend = net & (DRBD_REQ_EXP_RECV_ACK |
				     DRBD_REQ_EXP_WRITE_ACK) &&
			      !(net & DRBD_REQ_NET_DONE);

		if (req->dev == dev && req->r.size &&
		    !(net & DRBD_REQ_NET_OK) && !resend)
			return true;
	}
	return false;
}

/*
 * Does the device have writes in the transfer log? Even completed ones may be
 * missing on a lost peer until their barrier is acknowledged.
 */
bool drbd_req_unfinished(struct drbd_device *dev)
{
	struct drbd_req *req;

	lockdep_assert_held(&dev->res->st.lock);

	list_for_each_entry(req, &dev->res->writes, writes) {
		if (req->dev == dev)
			return true;
	}
	return false;
}
