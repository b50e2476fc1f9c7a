// SPDX-License-Identifier: GPL-2.0-only
/*
 * The transfer log: requests in submission order
 *
 * A request stays in the log until no more replies are expected for it, so the
 * log holds everything that a peer might not have yet.
 */

#include "request.h"

/* The write that follows @req in the transfer log, or NULL. */
struct drbd_req *drbd_log_write_behind(struct drbd_req *req)
{
	struct drbd_resource *res = req->dev->res;

	lockdep_assert_held(&req->dev->res->st.lock);

	if (list_empty(&req->writes) || list_is_last(&req->writes, &res->writes))
		return NULL;
	return list_next_entry(req, writes);
}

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
	if (!delayed_work_pending(&res->timeout_work))
		queue_delayed_work(drbd_wq, &res->timeout_work, HZ);
	drbd_request_log(&req->r, last && !(last->r.state & DRBD_REQ_SETTLED), last);
}

struct drbd_req *drbd_log_next(struct drbd_req *req)
{
	lockdep_assert_held(&req->dev->res->st.lock);

	return list_is_last(&req->log, &req->dev->res->log) ? NULL : list_next_entry(req, log);
}

/* Unlink @req, advancing all cursors that point to it. */
void drbd_log_remove(struct drbd_req *req)
{
	struct drbd_resource *res = req->dev->res;
	struct drbd_req *next = drbd_log_next(req);
	struct drbd_connection *conn;
	unsigned long i;

	lockdep_assert_held(&req->dev->res->st.lock);

	if (res->walk == req)
		res->walk = next;
	rcu_read_lock();
	drbd_for_each_connection_rcu(res, i, conn) {
		if (conn->out.next == req)
			conn->out.next = next;
	}
	rcu_read_unlock();
	list_del_init(&req->log);
	list_del_init(&req->writes);
	if (req->r.state & DRBD_REQ_WRITE && list_empty(&res->writes))
		wake_up_all(&res->st.wait);
}

/* Look up the request that a peer's reply refers to. */
struct drbd_req *drbd_req_find(struct drbd_device *dev, u64 sector, u64 id)
{
	struct drbd_req *req;

	lockdep_assert_held(&dev->res->st.lock);

	hash_for_each_possible(dev->res->requests, req, hash, id) {
		if (req->iv.id == id && req->dev == dev && req->sector == sector)
			return req;
	}
	return NULL;
}

/* Before sending the bitmap, set the bits of writes the peer may lack. */
void drbd_req_mark_in_flight(struct drbd_peer_device *pd)
{
	struct drbd_device *dev = pd->dev;
	int node = pd->conn->node_id;
	struct drbd_req *req;

	lockdep_assert_held(&pd->dev->res->st.lock);

	list_for_each_entry(req, &dev->res->writes, writes) {
		if (req->dev == dev && req->r.size && !(req->r.leg[node] & DRBD_LEG_OK))
			drbd_bits_peer(dev, node, req->sector, req->r.size, true);
	}
}

/* Did the lost peer @node miss writes, and can all of them be resent? */
bool drbd_req_can_replay(struct drbd_device *dev, int node)
{
	struct drbd_req *req;
	bool any = false;

	lockdep_assert_held(&dev->res->st.lock);

	list_for_each_entry(req, &dev->res->writes, writes) {
		u16 leg = req->r.leg[node];

		if (req->dev != dev || !(leg & DRBD_LEG_EXPECT_BARRIER_ACK))
			continue;
		if (leg & DRBD_LEG_DONE && !(leg & DRBD_LEG_OK))
			return false;
		any = any || (leg & DRBD_LEG_LOST && leg & DRBD_LEG_PENDING);
	}
	return any;
}

/*
 * Did the lost peer @node miss an in-flight write that cannot be resent? Its
 * bits are only set when it is done, which may be after the reconnect.
 */
bool drbd_req_missed(struct drbd_device *dev, int node)
{
	struct drbd_req *req;

	lockdep_assert_held(&dev->res->st.lock);

	list_for_each_entry(req, &dev->res->writes, writes) {
		u16 leg = req->r.leg[node];
		bool resend = leg & (DRBD_LEG_EXPECT_RECV_ACK | DRBD_LEG_EXPECT_WRITE_ACK) &&
			      !(leg & DRBD_LEG_DONE);

		if (req->dev == dev && req->r.size && !(leg & DRBD_LEG_OK) && !resend)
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
