// SPDX-License-Identifier: GPL-2.0-only
/*
 * Application requests
 *
 * drbd_request_event() computes the effects of an event on a request; this file
 * carries them out.
 */

#include <linux/bio.h>
#include <linux/hashtable.h>
#include <linux/mempool.h>
#include <linux/sched.h>
#include <linux/slab.h>

#include "../meta/meta.h"
#include "../meta/uuid_rules.h"
#include "../net/net.h"
#include "../state/log.h"
#include "../state/trace.h"
#include "../state/vector_rules.h"
#include "io.h"

#define POOL_REQUESTS	128

static struct kmem_cache *req_cache;
static mempool_t *req_pool;

int drbd_request_pool_init(void)
{
	req_cache = KMEM_CACHE(drbd_req, 0);
	if (!req_cache)
		return -ENOMEM;
	req_pool = mempool_create_slab_pool(drbd_mempool_size(POOL_REQUESTS),
					    req_cache);
	if (req_pool)
		return 0;
	kmem_cache_destroy(req_cache);
	return -ENOMEM;
}

void drbd_request_pool_exit(void)
{
	mempool_destroy(req_pool);
	kmem_cache_destroy(req_cache);
}

/* Never fails if @gfp allows it to sleep until another request is freed. */
struct drbd_req *drbd_req_alloc(gfp_t gfp)
{
	struct drbd_req *req = mempool_alloc(req_pool, gfp);

	if (!req)
		return NULL;
	memset(req, 0, sizeof(*req));
	INIT_LIST_HEAD(&req->log);
	RB_CLEAR_NODE(&req->ahead);
	INIT_LIST_HEAD(&req->writes);
	INIT_LIST_HEAD(&req->entry);
	return req;
}

/* Returns NULL if the device has been removed from the state. */
struct drbd_state_dev *drbd_req_state(struct drbd_device *dev)
{
	int d = drbd_states_dev(&dev->res->st, dev->volume);

	lockdep_assert_held(&dev->res->st.lock);

	return d < 0 ? NULL : &dev->res->st.s.dev[d];
}

/* Does a Negotiating disk wait for this peer, and could we do without it? */
static bool drbd_negotiation_waits(struct drbd_device *dev, int node,
				   const struct drbd_pd_vals *peer)
{
	struct drbd_peer_device *pd = drbd_device_peer(dev, node);

	if (!pd || peer->repl == DRBD_R_OFF || peer->disk < DRBD_D_NEGOTIATING)
		return false;
	if (peer->disk > DRBD_D_NEGOTIATING &&
	    (dev->io.disk != DRBD_D_NEGOTIATING || peer->neg != DRBD_NEG_PENDING))
		return false;
	return !drbd_peer_is_essential(pd->conn);
}

/*
 * Could this sync target pass for UpToDate without a write that it misses now?
 * It could after a crash, if it has our current UUID and has not reported yet
 * that it knows of the resync. A peer that was Established may have adopted
 * that UUID since its last report. And one that lacks P_FLUSH_REQUESTS ends an
 * empty resync at once, before P_OUT_OF_SYNC gets there.
 */
static bool drbd_target_unaware(struct drbd_device *dev, int node,
				const struct drbd_state_pd *sp)
{
	struct drbd_peer_device *pd = drbd_device_peer(dev, node);
	enum drbd_repl repl = sp->old.repl;

	if (!pd || drbd_conn_is_84(pd->conn) ||
	    !(repl == DRBD_R_STARTING_SYNC_S || repl == DRBD_R_WF_BITMAP_S ||
	      drbd_repl_is_source(repl)))
		return false;
	if (pd->conn->link.version < DRBD_PROTO_FLUSH && !sp->oos_bits &&
	    (repl == DRBD_R_WF_BITMAP_S || repl == DRBD_R_SYNC_SOURCE))
		return true;
	return pd->state.disk >= DRBD_D_CONSISTENT &&
	       (!dev->uuids.slots[node].uuid ||
		pd->state.conn == DRBD_R_ESTABLISHED ||
		drbd_uuid_equal(pd->uuids.current_uuid,
				dev->uuids.current_uuid));
}

/*
 * Has our disk left this UpToDate peer behind? The peer stays UpToDate until it
 * notices that it has lost the Primary, but it may lack completed writes.
 */
static bool drbd_peer_is_left_behind(struct drbd_device *dev, int node,
				     const struct drbd_pd_vals *peer)
{
	struct drbd_peer_device *pd = drbd_device_peer(dev, node);

	return pd && peer->disk == DRBD_D_UP_TO_DATE &&
	       dev->uuids.slots[node].uuid &&
	       !drbd_peer_has_uuid(&pd->uuids, dev->uuids.current_uuid);
}

/*
 * Do volume @d and all open ones have quorum? No request can depend on a volume
 * that is not in use, such as one that is being added or removed.
 */
static bool drbd_io_quorate(const struct drbd_state_vector *s, int d)
{
	int i;

	for (i = 0; i < s->ndev; i++) {
		if (!s->dev[i].old.have_quorum && (i == d || s->dev[i].open))
			return false;
	}
	return true;
}

static void drbd_io_state_update(struct drbd_device *dev)
{
	const struct drbd_state_vector *s = &dev->res->st.s;
	int d = drbd_states_dev(&dev->res->st, dev->volume);
	struct drbd_io_state *io = &dev->io;
	unsigned int c;

	*io = (struct drbd_io_state) {
		.valid = d >= 0,
		.error = d < 0 || dev->unregistered ||
			 drbd_state_fails_io(s, d, DRBD_OLD),
		.suspended = drbd_state_suspended(s, DRBD_OLD),
		.quorate = drbd_io_quorate(s, d),
		.disk = DRBD_D_DISKLESS,
		.stale = ~0ULL,
	};
	if (d < 0)
		return;
	/*
	 * A Primary without UpToDate data that is not suspended must fail all
	 * I/O: it would wait forever for a new UUID that no disk can store.
	 */
	io->error |= s->old.role == DRBD_ROLE_PRIMARY && !io->suspended &&
		     !drbd_state_has_good_data(s, d, DRBD_OLD);
	io->unstable = drbd_state_blocks_new_io(s, d, DRBD_OLD);
	io->disk = s->dev[d].old.disk;
	io->stale = drbd_state_stale_peers(s, d);
	io->accessible = io->disk == DRBD_D_UP_TO_DATE || ~io->stale;
	for (c = 0; c < s->nconn; c++) {
		const struct drbd_state_pd *sp = drbd_state_pd(s, d, c);
		const struct drbd_pd_vals *pd = &sp->old;
		enum drbd_write_send_mode mode = drbd_route_write(pd);

		if (mode == DRBD_SEND_DATA)
			io->send_data |= drbd_node_mask(s->conn[c].node_id);
		else if (mode == DRBD_SEND_OUT_OF_SYNC)
			io->send_oos |= drbd_node_mask(s->conn[c].node_id);
		if (mode != DRBD_SEND_DATA &&
		    s->old.role == DRBD_ROLE_PRIMARY &&
		    drbd_target_unaware(dev, s->conn[c].node_id, sp))
			io->unaware |= drbd_node_mask(s->conn[c].node_id);
		if (s->old.role == DRBD_ROLE_PRIMARY &&
		    drbd_negotiation_waits(dev, s->conn[c].node_id, pd))
			io->unaware |= drbd_node_mask(s->conn[c].node_id);
		/* Reads go to the peers once the Primary is lost. */
		if (s->old.role == DRBD_ROLE_SECONDARY &&
		    io->disk == DRBD_D_CONSISTENT &&
		    drbd_peer_is_left_behind(dev, s->conn[c].node_id, pd))
			io->unstable = true;
	}
	if (io->unaware) {
		io->unstable = true;
		queue_delayed_work(drbd_wq, &dev->res->timeout_work, HZ);
	}
}

/*
 * Evaluating the state takes loops over all volumes and peers, so it is done
 * once after each change, not for each request.
 */
const struct drbd_io_state *drbd_io_state(struct drbd_device *dev)
{
	lockdep_assert_held(&dev->res->st.lock);

	if (unlikely(!dev->io.valid))
		drbd_io_state_update(dev);
	return &dev->io;
}

bool drbd_req_suspended(struct drbd_device *dev)
{
	return drbd_io_state(dev)->suspended;
}

enum drbd_disk drbd_req_disk(struct drbd_device *dev)
{
	return drbd_io_state(dev)->disk;
}

/* Must a write of @epoch wait until the exposed generation is confirmed? */
bool drbd_req_awaits_uuid_ack(struct drbd_device *dev, u32 epoch)
{
	bool io_error = dev->res->opts.on_no_quorum == DRBD_NO_DATA_IO_ERROR;

	lockdep_assert_held(&dev->res->st.lock);

	return drbd_diskless_must_hold(&dev->exposed, io_error, epoch);
}

/* Have the bios that wait for admission checked again. */
void drbd_req_kick_waiting(struct drbd_device *dev)
{
	lockdep_assert_held(&dev->res->st.lock);

	if (!bio_list_empty(&dev->waiting))
		drbd_submit_kick(dev);
}

/*
 * A peer has sent its state or UUIDs. Requests may wait for them although they
 * cause no state change; see drbd_target_unaware().
 */
void drbd_io_state_invalidate(struct drbd_device *dev)
{
	dev->io.valid = false;
	drbd_req_kick_waiting(dev);
}

void drbd_req_dec_in_flight(struct drbd_req *req)
{
	struct drbd_device *dev = req->dev;

	lockdep_assert_held(&req->dev->res->st.lock);

	dev->in_flight[op_is_write(req->op)]--;
	drbd_req_kick_waiting(dev);
	if (dev->suspended || dev->res->st.s.old.susp_user)
		wake_up_all(&dev->res->st.wait);
}

/* Mask of the peers that have acknowledged the write; none with protocol A */
static u64 drbd_req_acked_peers(struct drbd_req *req)
{
	u64 nodes = 0;
	int node;

	drbd_request_for_each_peer(&req->r, node) {
		u16 net = req->r.net[node];

		if (net & DRBD_REQ_NET_OK &&
		    net & (DRBD_REQ_EXP_RECV_ACK | DRBD_REQ_EXP_WRITE_ACK))
			nodes |= drbd_node_mask(node);
	}
	return nodes;
}

/* Queue the master bio for completion by drbd_req_unlock(). */
void drbd_req_end_master(struct drbd_req *req, blk_status_t status)
{
	struct drbd_device *dev = req->dev;

	lockdep_assert_held(&req->dev->res->st.lock);

	trace_drbd_request_complete(req, blk_status_to_errno(status));
	/* Keep the error of a part that was split off. */
	if (status)
		req->master->bi_status = status;
	if (likely(!dev->md_unconfirmed) || status ||
	    !drbd_new_uuid_hold_bio(dev, req->master, req->begun,
				    drbd_req_acked_peers(req))) {
		bio_end_io_acct(req->master, req->begun);
		bio_list_add(&dev->res->finished, req->master);
	}
	req->master = NULL;
}

/*
 * A completed write stays in the interval tree until the slowest peer has
 * confirmed it. Rewrites would pile up there. As writes retire in order, @req
 * can stand in for the older ones that it covers.
 */
static void drbd_req_replace_intervals(struct drbd_req *req)
{
	const u32 over = DRBD_INTERVAL_COMPLETED |
			 DRBD_INTERVAL_BACKING_COMPLETED;
	struct drbd_device *dev = req->dev;
	struct drbd_interval *iv, *next;

	for (iv = drbd_interval_next(dev, req->sector, req->r.size, NULL); iv;
	     iv = next) {
		next = drbd_interval_next(dev, req->sector, req->r.size, iv);
		if (iv->st.kind == DRBD_INTERVAL_LOCAL_WRITE &&
		    (iv->st.flags & over) == over &&
		    iv->first >= req->iv.first && iv->last <= req->iv.last)
			drbd_interval_remove(dev, iv);
	}
}

/*
 * May a request be retried, to wait for a packet that @node need not send? Only
 * for ping-timeout, and only once until the state changes.
 */
static bool drbd_req_may_wait_for(struct drbd_device *dev, int node)
{
	struct drbd_peer_device *pd = drbd_device_peer(dev, node);
	struct drbd_io_state *io = &dev->io;
	u64 now = get_jiffies_64();

	if (!pd || !(io->send_data & drbd_node_mask(node)))
		return false;
	if (!io->retry_until)
		io->retry_until = now + pd->conn->conf.ping_timeo * HZ / 10;
	return time_before64(now, io->retry_until);
}

/*
 * A disk that was lost may lack the writes that a flush covers. Until the peers
 * have stored a new UUID, it could be their sync source after a crash. No ack
 * tells when they have, as an empty flush is not sent.
 */
static bool drbd_flush_awaits_uuid(struct drbd_device *dev)
{
	u64 nodes = ~drbd_io_state(dev)->stale;

	for (; nodes; nodes &= nodes - 1) {
		int node = __ffs64(nodes);
		struct drbd_peer_device *pd = drbd_device_peer(dev, node);
		const struct drbd_uuid_slot *slot = &dev->uuids.slots[node];
		bool waits = pd && dev->exposed.unconfirmed &&
			     pd->uuids.advanced_from;

		if (pd && drbd_req_disk(dev) == DRBD_D_UP_TO_DATE)
			waits = !slot->uuid && slot->confirmed &&
				pd->conn->conf.wire_protocol == DRBD_PROTOCOL_C;
		if (waits && drbd_req_may_wait_for(dev, node))
			return true;
	}
	return false;
}

/* Is there no new UUID yet that records what a disk has missed? */
static bool drbd_new_uuid_outstanding(struct drbd_device *dev)
{
	struct drbd_state_dev *sd = drbd_req_state(dev);

	return sd && (sd->old.want_new_uuid || dev->generating ||
		      drbd_io_state(dev)->unstable);
}

/*
 * Could a resync still undo this write? It is restarted then. Mainly, a disk
 * has missed it while no new current UUID records that yet, and could be the
 * source after a crash. A discard promises nothing, so it only needs quorum.
 * See also drbd_req_retry_later() and drbd_target_unaware().
 *
 * The other peers must have the new UUID too, or they could form a quorum with
 * a lost peer. Only their ack of a write that follows that UUID proves this.
 */
static bool drbd_req_untracked(struct drbd_req *req,
			       const struct drbd_io_state *io)
{
	const u32 local = DRBD_REQ_LOCAL_COMPLETED | DRBD_REQ_LOCAL_ABORTED;
	const u16 mask = DRBD_REQ_EXP_BARRIER_ACK | DRBD_REQ_NET_OK;
	bool missed = req->r.state & local &&
		      !(req->r.state & DRBD_REQ_LOCAL_OK);
	int node;

	if (!req->r.size)
		return (missed && drbd_new_uuid_outstanding(req->dev)) ||
		       drbd_flush_awaits_uuid(req->dev);
	/*
	 * A volume that fails its I/O releases held requests of all volumes, so
	 * a discard can get here while I/O is suspended.
	 */
	if ((req->op & REQ_OP_MASK) == REQ_OP_DISCARD)
		return io->suspended && !io->quorate;
	/*
	 * The end of a suspension releases held writes too. But as long as
	 * their generation is unconfirmed, a disk without it passes for having
	 * all completed writes. The barrier of the retry confirms it.
	 */
	if (drbd_req_awaits_uuid_ack(req->dev, req->epoch) &&
	    drbd_req_acked_peers(req))
		return true;
	/* Only the retry can unpin it; see drbd_req_check_unpin(). */
	if (req->pinned)
		return true;
	/* Our disk was attached later; its sync source may lack the write. */
	if (io->disk == DRBD_D_UP_TO_DATE && !(req->r.state & local))
		return true;
	/* The nodes that have quorum now may lack this write, or undo it. */
	if (io->suspended && !io->quorate)
		return true;
	drbd_request_for_each_peer(&req->r, node) {
		if ((req->r.net[node] & mask) != DRBD_REQ_EXP_BARRIER_ACK)
			continue;
		/* Lost while others are UpToDate, or failed yet UpToDate? */
		if (req->r.net[node] & DRBD_REQ_NET_LOST ?
		    ~io->stale : ~io->stale & drbd_node_mask(node))
			return true;
		/* Its P_NEG_ACK may have overtaken the end of its resync. */
		if (!(req->r.net[node] & DRBD_REQ_NET_LOST) &&
		    drbd_req_may_wait_for(req->dev, node))
			return true;
		missed = true;
	}
	/* Only a newer UUID records the miss, and no disk may have that yet. */
	if (missed && req->dev->exposed.unconfirmed &&
	    !drbd_epoch_reached(req->epoch, req->dev->exposed.epoch))
		return true;
	/* If our own disk has that UUID, the peers may still lack it. */
	if (missed && ~io->stale &&
	    !drbd_uuid_equal(req->exposed, req->dev->uuids.exposed))
		return true;
	return missed && drbd_new_uuid_outstanding(req->dev);
}

static bool drbd_req_failed_on(struct drbd_req *req, u64 peers)
{
	int node;

	drbd_request_for_each_peer(&req->r, node) {
		if (peers & drbd_node_mask(node) &&
		    !(req->r.net[node] & DRBD_REQ_NET_OK))
			return true;
	}
	return false;
}

/* Was @req started after the loss of a disk that still pins aborted writes? */
static bool drbd_req_follows_pinned(struct drbd_req *req)
{
	struct drbd_req *aborted =
		list_first_entry_or_null(&req->dev->pinned, struct drbd_req,
					 pin);

	return aborted && req->iv.id > aborted->iv.id &&
	       !(req->r.state & (DRBD_REQ_LOCAL_PENDING |
				 DRBD_REQ_LOCAL_COMPLETED));
}

/*
 * A write has succeeded, so the node can no longer go back from the exposed
 * generation to last_used. While the former is unconfirmed, a late write that
 * belongs to last_used does not count.
 */
static void drbd_req_use_generation(struct drbd_req *req)
{
	struct drbd_exposed_uuid *exposed = &req->dev->exposed;
	u64 acked = drbd_req_acked_peers(req);

	drbd_new_uuid_used(req->dev, req->uuid, acked);
	req->unpins = drbd_req_follows_pinned(req);
	if (!(req->r.state & DRBD_REQ_LOCAL_OK))
		drbd_note_missed_write_84(req->dev);
	/*
	 * Do not hide the loss of our own writes by giving up their UUID. For a
	 * write that completes after a rotation, that is the previous one, or
	 * an earlier one. Test first, as every write reads this cache line.
	 */
	if (req->dev->uuids.last_exposed[1])
		req->dev->uuids.last_exposed[1] = 0;
	if (drbd_uuid_equal(exposed->created, req->dev->uuids.exposed) &&
	    drbd_epoch_reached(req->epoch, exposed->epoch))
		req->dev->uuids.last_exposed[0] = 0;
	if (exposed->unconfirmed && acked)
		drbd_exposed_use_earlier(exposed, req->uuid);
	/* Protocol A does not wait for the confirmation, and cannot resend. */
	if (!acked && drbd_req_awaits_uuid_ack(req->dev, req->epoch))
		drbd_exposed_release(exposed, req->dev->uuids.exposed);
	if (!(req->r.state & DRBD_REQ_LOCAL_OK) && !acked)
		exposed->unacked = true;
	else if (!exposed->unconfirmed ||
		 drbd_epoch_reached(req->epoch, exposed->epoch) ||
		 !(drbd_uuid_equal(req->uuid, exposed->last_used) ||
		   drbd_uuid_equal(exposed->predecessors[0],
				   exposed->last_used)))
		drbd_exposed_mark_used(exposed);
}

/*
 * With on-no-data-accessible suspend-io, a write on which the last disks have
 * failed waits like the next one. A P_NEG_ACK can overtake the peer's P_STATE.
 */
static bool drbd_req_awaits_disk(struct drbd_req *req,
				 const struct drbd_io_state *io)
{
	u64 good = ~io->stale;

	if (!req->dev->res->st.s.suspend_on_no_data ||
	    io->disk == DRBD_D_UP_TO_DATE || !(req->r.state & DRBD_REQ_WRITE) ||
	    drbd_error_is_request_fault(req->r.error))
		return false;
	return !good || (drbd_req_failed_on(req, good) &&
			 drbd_req_may_wait_for(req->dev, __ffs64(good)));
}

static u32 drbd_req_complete(struct drbd_req *req)
{
	struct drbd_device *dev = req->dev;
	struct drbd_resource *res = dev->res;
	const struct drbd_io_state *io = drbd_io_state(dev);
	struct drbd_request_verdict verdict = {
		.error_all = io->error,
		.no_quorum = !res->st.s.suspend_on_no_quorum && !io->quorate,
		.stale_here = io->disk != DRBD_D_UP_TO_DATE,
		.stale = io->stale,
		.untracked = drbd_req_untracked(req, io),
		.await_disk = drbd_req_awaits_disk(req, io),
	};
	u32 fx;

	fx = drbd_request_complete(&req->r, &verdict);
	drbd_req_dec_in_flight(req);
	if (req->r.state & DRBD_REQ_WRITE && req->r.state & DRBD_REQ_ON_LOG &&
	    drbd_epoch_completed(&res->epoch, req->epoch, req->r.size))
		drbd_senders_barrier(dev, req->begun);
	/* A peer may have this attempt, even if a retry is never sent. */
	if (req->r.state & DRBD_REQ_WRITE && req->r.size &&
	    (verdict.error || verdict.outcome == DRBD_REQ_RESTART))
		dev->write_failed = ~0ULL;
	if (verdict.outcome == DRBD_REQ_RESTART) {
		/* The sectors are accounted by the retry. */
		bdev_end_io_acct(req->master->bi_bdev, bio_op(req->master), 0,
				 req->begun);
		if (drbd_req_failed_on(req, ~io->stale | io->send_data) ||
		    (!req->r.size && verdict.untracked))
			drbd_req_retry_later(dev, req->master);
		else
			bio_list_add(&dev->waiting, req->master);
		req->master = NULL;
		drbd_req_kick_waiting(dev);
	} else {
		if (req->r.state & DRBD_REQ_WRITE && req->r.size &&
		    !verdict.error)
			drbd_req_use_generation(req);
		if (!list_empty(&req->writes))
			drbd_req_replace_intervals(req);
		drbd_interval_advance(dev, &req->iv, DRBD_INTERVAL_COMPLETED);
		drbd_req_end_master(req, errno_to_blk_status(verdict.error));
	}
	if (req->r.state & DRBD_REQ_POSTPONED)
		drbd_interval_remove(dev, &req->iv);
	return fx;
}

/* Queue P_OUT_OF_SYNC for the peers that did not get the write. */
static u32 drbd_req_queue_oos(struct drbd_req *req, u32 newly)
{
	struct drbd_resource *res = req->dev->res;
	u64 merged = drbd_ahead_merge(req);
	u32 fx = 0;
	int i;

	drbd_request_for_each_peer(&req->r, i) {
		int slot = req->dev->uuids.slots[i].bitmap_index;
		enum drbd_request_event event;
		struct drbd_state_pd *sp;

		if (!(req->r.net[i] & DRBD_REQ_NET_OUT_OF_SYNC) ||
		    req->r.net[i] & DRBD_REQ_NET_READY)
			continue;
		sp = drbd_states_pd(&res->st, i, req->dev->volume);
		event = drbd_request_oos_event(sp ? sp->old.repl : DRBD_R_OFF,
					       slot >= 0 && newly & BIT(slot));
		if (merged & drbd_node_mask(i))
			event = DRBD_REQ_EV_OUT_OF_SYNC_SKIP;
		fx |= drbd_request_event(&req->r, event, i, false);
		res->senders_due |= drbd_node_mask(i);
	}
	return fx;
}

/*
 * The sync targets in @nodes got the bit of @req while it was in flight. They
 * may have cleared it by a resync from a third node that had not got the write.
 */
static void drbd_req_remind_targets(struct drbd_req *req, u64 nodes)
{
	struct drbd_device *dev = req->dev;

	for (; nodes; nodes &= nodes - 1) {
		int node = __ffs64(nodes);
		struct drbd_state_pd *sp =
			drbd_states_pd(&dev->res->st, node, dev->volume);

		if (sp && req->r.peers & ~drbd_node_mask(node) &&
		    (sp->old.repl == DRBD_R_WF_BITMAP_S ||
		     drbd_repl_is_source(sp->old.repl)))
			drbd_out_of_sync_tell(dev, node, req->sector,
					      req->r.size);
	}
}

/* Set the bits for all nodes that lack @req. Returns the slots that changed. */
static u32 drbd_req_update_bitmap(struct drbd_req *req)
{
	struct drbd_device *dev = req->dev;
	struct drbd_request_bitmap plan;
	s8 slot_node[DRBD_NODES];
	int node;
	u32 set;

	/* A peer that the write was not sent to is like a vacant slot. */
	memset(slot_node, DRBD_NO_NODE, sizeof(slot_node));
	drbd_request_for_each_peer(&req->r, node) {
		if (dev->uuids.slots[node].bitmap_index >= 0)
			slot_node[dev->uuids.slots[node].bitmap_index] = node;
	}
	drbd_request_bitmap_plan(&req->r, drbd_req_disk(dev), slot_node,
				 dev->bm.layout.slots, &plan);
	/* The bits may stand for a newer write by now. */
	if (req->iv.st.serial <= dev->out_of_sync_serial)
		plan.clear = 0;
	if (!plan.set && !plan.clear)
		return 0;
	set = drbd_oos_update(dev, plan.set, plan.clear, req->sector,
			      req->r.size).set;
	drbd_device_bits_set(dev, set);
	return set;
}

/* @al_wanted: set if a local write waits for an AL slot that this frees. */
static u32 drbd_req_done(struct drbd_req *req, bool *al_wanted)
{
	struct drbd_device *dev = req->dev;
	u32 fx = 0;

	drbd_interval_remove(dev, &req->iv);
	if (req->r.state & DRBD_REQ_WRITE && req->r.size) {
		u32 newly = drbd_req_update_bitmap(req);

		if (!list_empty(&req->log)) {
			u64 ok = drbd_request_ok_nodes(&req->r,
						       dev->res->node_id);

			dev->res->nr_settled++;
			drbd_bm_mark_partial_nodes(dev, ok);
			fx |= drbd_req_queue_oos(req, newly);
			drbd_req_remind_targets(req, req->marked & ~ok);
		}
	}
	fx |= drbd_request_settle(&req->r);
	if (fx & DRBD_REQ_FX_AL_PUT)
		*al_wanted = drbd_actlog_put(dev, &req->ex);
	return fx;
}

/*
 * Make @req the newest write with a pending peer ack. Returns true if the one
 * that was pending before must be sent now; @req then carries that.
 */
static bool drbd_req_peer_ack_due(struct drbd_req *req, bool urgent)
{
	struct drbd_resource *res = req->dev->res;
	u64 nodes = drbd_request_ok_nodes(&req->r, res->node_id);
	struct drbd_device *dev;
	u64 missed;

	if (!(req->r.state & DRBD_REQ_WRITE))
		return false;
	req->ack = res->peer_ack;
	res->peer_ack.volume = req->dev->volume;
	res->peer_ack.sent = drbd_request_sent_nodes(&req->r);
	/*
	 * The ack of @req covers the pending one only for the peers that got
	 * @req. Send that now if one of its peers did not, unless that peer has
	 * lost the disk: DRBD 9.3 keeps no record of the writes that it
	 * rejects, and disconnects if a peer ack names one. That still happens
	 * if such an ack is due for another reason, as it does between two
	 * nodes that run 9.3. The peer then connects again.
	 */
	missed = req->ack.sent & ~res->peer_ack.sent;
	dev = missed ? xa_load(&res->devices, req->ack.volume) : NULL;
	if (dev) {
		const struct drbd_io_state *io = drbd_io_state(dev);

		if (missed & (io->send_data | io->send_oos))
			urgent = true;
	}
	drbd_delay_peer_ack(res);
	return drbd_peer_ack_write(&res->peer_ack, nodes, req->dagtag,
				   urgent, res->opts.peer_ack_window);
}

void drbd_req_free(struct drbd_req *req)
{
	struct drbd_device *dev = req->dev;

	lockdep_assert_held(&req->dev->res->st.lock);

	hash_del(&req->hash);
	/* If it was aborted, the disk may still have it. */
	req->released = req->r.state & DRBD_REQ_LOCAL_PENDING;
	if (req->released)
		return;
	if (req->saved)
		drbd_payload_free(req->saved);
	if (req->bvecs != req->inline_bvecs)
		kfree(req->bvecs);
	mempool_free(req, req_pool);
	drbd_device_request_done(dev);
}

/* The device may be freed as soon as the state lock is dropped. */
void drbd_device_request_done(struct drbd_device *dev)
{
	lockdep_assert_held(&dev->res->st.lock);

	if (!--dev->requests && wq_has_sleeper(&dev->res->st.wait))
		wake_up_all(&dev->res->st.wait);
}

/* Unlink @req, advancing all cursors that point to it. */
static void drbd_log_remove(struct drbd_req *req)
{
	struct drbd_resource *res = req->dev->res;
	struct drbd_req *next = drbd_log_next(req);
	struct drbd_connection *conn;
	struct drbd_device *dev;
	unsigned long i;

	if (res->walk == req)
		res->walk = next;
	rcu_read_lock();
	drbd_for_each_connection_rcu(res, i, conn) {
		if (conn->out.next == req)
			conn->out.next = next;
		if (conn->out.confirmed[false] == req)
			conn->out.confirmed[false] = NULL;
		if (conn->out.confirmed[true] == req)
			conn->out.confirmed[true] = NULL;
	}
	if (req->r.state & DRBD_REQ_WRITE && req->r.size &&
	    res->nr_settled-- == DRBD_MAX_SETTLED) {
		xa_for_each(&res->devices, i, dev)
			drbd_req_kick_waiting(dev);
	}
	rcu_read_unlock();
	if (unlikely(req->lacking))
		drbd_req_mark_lagged(req);
	if (!RB_EMPTY_NODE(&req->ahead))
		rb_erase(&req->ahead, &req->dev->ahead_writes);
	list_del_init(&req->log);
	list_del_init(&req->writes);
	if (req->r.state & DRBD_REQ_WRITE && list_empty(&res->writes))
		wake_up_all(&res->st.wait);
}

static void drbd_req_unlog(struct drbd_req *req, bool al_wanted)
{
	struct drbd_resource *res = req->dev->res;
	bool logged = !list_empty(&req->log);
	bool keep = false;

	if (logged) {
		drbd_log_remove(req);
		keep = drbd_req_peer_ack_due(req, al_wanted);
	}
	if (!keep) {
		drbd_req_free(req);
		return;
	}
	hash_del(&req->hash);
	list_add_tail(&req->log, &res->peer_acks);
	drbd_send_peer_ack(res);
}

static void drbd_req_count_pending(struct drbd_req *req,
				   struct drbd_connection *conn, int n)
{
	struct drbd_peer_device *pd =
		xa_load(&conn->peer_devices, req->dev->volume);

	conn->out.pending += n;
	if (pd)
		pd->pending += n;
}

static void drbd_req_account_peer(struct drbd_req *req, u32 fx,
				  struct drbd_connection *conn)
{
	if (fx & DRBD_REQ_FX_FLIGHT_ADD)
		conn->out.in_flight += drbd_request_payload(&req->r);
	if (fx & DRBD_REQ_FX_FLIGHT_SUB)
		conn->out.in_flight -= drbd_request_payload(&req->r);
	if (fx & DRBD_REQ_FX_PENDING_INC)
		drbd_req_count_pending(req, conn, 1);
	if (fx & DRBD_REQ_FX_PENDING_DEC)
		drbd_req_count_pending(req, conn, -1);
	if (fx & DRBD_REQ_FX_QUEUED_BEGIN && !conn->out.next)
		conn->out.next = req;
	if (fx & DRBD_REQ_FX_WAKE_SENDER)
		conn->res->senders_due |= drbd_node_mask(conn->node_id);
	if (fx & DRBD_REQ_FX_AHEAD_EXIT ||
	    (fx & (DRBD_REQ_FX_FLIGHT_SUB | DRBD_REQ_FX_PENDING_DEC) &&
	     conn->out.congested))
		drbd_ahead_check_drained(conn);
}

void drbd_log_local_error(struct drbd_device *dev, bool write, u64 sector,
			  u32 bytes, int error)
{
	drbd_err_ratelimited(dev, "local %s IO error sector %llu+%u: %d\n",
			     write ? "WRITE" : "READ", sector,
			     bytes >> SECTOR_SHIFT, error);
}

/*
 * Have a resync rewrite an unreadable range; call after applying on-io-error.
 * Not if this disk could be the source: that resync would fail, and leave the
 * disk that has a good copy Inconsistent.
 */
void drbd_mark_unreadable(struct drbd_device *dev, u64 sector, u32 bytes)
{
	if (~drbd_io_state(dev)->stale &&
	    !(drbd_req_state(dev)->md_flags & DRBD_MDF_WAS_UP_TO_DATE)) {
		drbd_oos_update(dev, DRBD_BM_ALL_SLOTS, 0, sector, bytes);
		/* Resync at the next attach, even without a new UUID. */
		dev->write_failed = ~0ULL;
	}
}

static void drbd_req_account_local(struct drbd_req *req, u32 fx, int node)
{
	struct drbd_device *dev = req->dev;

	if (WARN_ON_ONCE(fx & DRBD_REQ_FX_MISUSE))
		drbd_err(dev, "request in state 0x%x\n", req->r.state);
	if (fx & DRBD_REQ_FX_LOCAL_COUNT)
		dev->sectors[op_is_write(req->op)] += req->r.size >>
						      SECTOR_SHIFT;
	if (fx & (DRBD_REQ_FX_LOCAL_LOG | DRBD_REQ_FX_ALL_OUT_OF_SYNC))
		drbd_log_local_error(dev, op_is_write(req->op), req->sector,
				     req->r.size, req->r.error);
	if (fx & DRBD_REQ_FX_LOCAL_ADD) {
		req->at_disk = get_jiffies_64();
		if (op_is_flush(req->op))
			req->flushes = READ_ONCE(dev->backing->flushes);
	}
	if (fx & DRBD_REQ_FX_LOCAL_LATE)
		drbd_warn_ratelimited(dev, "delayed completion of aborted local request\n");
	if (fx & DRBD_REQ_FX_BARRIER_EARLY)
		drbd_warn(dev,
			  "barrier ack of node %d before its ack of a write\n",
			  node);
}

/*
 * @req has succeeded without the abandoned disk, so it follows the UUID that
 * leaves that disk behind. Once the UpToDate peers have written it, they have
 * stored that UUID. With protocols A and B, only the barrier ack shows this.
 */
static void drbd_req_check_unpin(struct drbd_req *req)
{
	const struct drbd_io_state *io = drbd_io_state(req->dev);
	bool written = false;
	int node;

	drbd_request_for_each_peer(&req->r, node) {
		u16 net = req->r.net[node];

		if (io->stale & drbd_node_mask(node) ||
		    !(net & DRBD_REQ_EXP_BARRIER_ACK))
			continue;
		if (!(net & (DRBD_REQ_EXP_WRITE_ACK | DRBD_REQ_NET_DONE)))
			return;
		written |= drbd_request_peer_confirmed(&req->r, node);
	}
	if (written && io->quorate && drbd_req_follows_pinned(req))
		queue_work(drbd_wq, &req->dev->unpin_work);
}

/* May free @req. Returns @fx and the effects that followed from it. */
static u32 drbd_req_apply_effects(struct drbd_req *req, u32 fx, int node)
{
	struct drbd_device *dev = req->dev;
	struct drbd_connection *conn;
	bool al_wanted = false;

	drbd_req_account_local(req, fx, node);
	if (fx & DRBD_REQ_FX_ALL_OUT_OF_SYNC)
		drbd_mark_unreadable(dev, req->sector, req->r.size);
	if (node != DRBD_NO_NODE) {
		rcu_read_lock();
		conn = xa_load(&dev->res->connections, node);
		if (conn)
			drbd_req_account_peer(req, fx, conn);
		rcu_read_unlock();
	}
	if (fx & DRBD_REQ_FX_COMPLETE)
		fx |= drbd_req_complete(req);
	if (unlikely(req->unpins))
		drbd_req_check_unpin(req);
	if (fx & DRBD_REQ_FX_DONE)
		fx |= drbd_req_done(req, &al_wanted);
	if (fx & DRBD_REQ_FX_UNLOG)
		drbd_req_unlog(req, al_wanted);
	else if (req->released)
		drbd_req_free(req);
	return fx;
}

static u32 __drbd_req_event(struct drbd_req *req, enum drbd_request_event event,
			    int node, bool hold)
{
	u32 fx = drbd_request_event(&req->r, event, node, hold);

	if (fx & DRBD_REQ_FX_PROTOCOL_ERROR) {
		req->dev->res->bad_answers |= drbd_node_mask(node);
		return 0;
	}
	return drbd_req_apply_effects(req, fx, node);
}

/**
 * drbd_req_event() - apply an event to a request
 * @req: the request; may be freed on return
 * @event: the event
 * @node: node id of the peer concerned, or DRBD_NO_NODE
 * @hold: see drbd_request_event()
 *
 * Writes settle and leave the transfer log in order, so the event can cascade
 * to thousands of later writes. These are handled iteratively.
 *
 * Context: State lock held. Drop it with drbd_req_unlock().
 */
void drbd_req_event(struct drbd_req *req, enum drbd_request_event event,
		    int node, bool hold)
{
	struct drbd_device *dev = req->dev;
	struct drbd_req *next = drbd_log_next_write(req);
	u32 fx, older;

	lockdep_assert_held(&dev->res->st.lock);
	trace_drbd_request_ack(req, event, node);
	/* Each event that can end the wait for an ack is in this range. */
	if (event >= DRBD_REQ_EV_RECV_ACK)
		drbd_req_collect_local(req);
	fx = __drbd_req_event(req, event, node, hold);
	while (next && fx & (DRBD_REQ_FX_DONE | DRBD_REQ_FX_UNLOG)) {
		req = next;
		next = drbd_log_next_write(req);
		older = fx;
		fx = 0;
		if (older & DRBD_REQ_FX_DONE)
			fx |= __drbd_req_event(req, DRBD_REQ_EV_OLDER_SETTLED,
					       DRBD_NO_NODE, false);
		if (older & DRBD_REQ_FX_UNLOG)
			fx |= __drbd_req_event(req, DRBD_REQ_EV_OLDER_UNLOGGED,
					       DRBD_NO_NODE, false);
	}
}

/*
 * Apply the completion that drbd_req_local_complete() has only noted in
 * @req->iv.lazy. This never frees @req, as it still waits for a peer.
 */
void drbd_req_collect_local(struct drbd_req *req)
{
	drbd_interval_end_lazy(&req->iv);
	if (req->iv.st.flags & DRBD_INTERVAL_BACKING_COMPLETED &&
	    req->r.state & DRBD_REQ_LOCAL_PENDING)
		drbd_req_event(req, DRBD_REQ_EV_LOCAL_OK, DRBD_NO_NODE, false);
}

/* Can we take references to all pages? Slab pages have no refcount. */
static bool drbd_req_pages_refcounted(const struct drbd_req *req,
				      struct bvec_iter all)
{
	struct bvec_iter iter;
	struct bio_vec bv;

	for_each_bvec(bv, req->bvecs, iter, all) {
		if (PageSlab(bv.bv_page) || !page_count(bv.bv_page))
			return false;
	}
	return true;
}

/*
 * Get or put the pages of an aborted request, so that they are not reused while
 * the backing device may still access them. This cannot keep the application
 * from modifying them.
 */
void drbd_req_hold_pages(struct drbd_req *req, bool hold)
{
	struct bvec_iter all = {}, iter;
	struct bio_vec bv;
	unsigned int i;

	lockdep_assert_held(&req->dev->res->st.lock);

	for (i = 0; i < req->segments; i++)
		all.bi_size += req->bvecs[i].bv_len;
	/* Decide once: the page type may change before the put. */
	if (hold)
		req->held = drbd_req_pages_refcounted(req, all);
	if (!req->held)
		return;
	for_each_bvec(bv, req->bvecs, iter, all) {
		if (hold)
			get_page(bv.bv_page);
		else
			put_page(bv.bv_page);
	}
}

/*
 * Once the master bio ends, the application may modify the pages of an aborted
 * write. The disk would store that, and could still become a sync source: its
 * metadata cannot be told from that of a crashed Primary. So whatever becomes
 * of the request and its retries, keep that bio from ending until the disk has
 * completed the write, or the peers have left the disk behind.
 */
static void drbd_req_pin_master(struct drbd_req *req)
{
	lockdep_assert_held(&req->dev->res->st.lock);

	bio_inc_remaining(req->master);
	req->pinned = req->master;
	list_add_tail(&req->pin, &req->dev->pinned);
}

/* Returns a bio for bio_endio() once the state lock is dropped, or NULL. */
struct bio *drbd_req_unpin_master(struct drbd_req *req)
{
	struct bio *bio = req->pinned;

	lockdep_assert_held(&req->dev->res->st.lock);

	if (bio)
		list_del(&req->pin);
	req->pinned = NULL;
	return bio;
}

static struct bio *drbd_req_unpin_next(struct drbd_device *dev)
{
	struct drbd_req *req;

	guard(spinlock_irq)(&dev->res->st.lock);
	req = list_first_entry_or_null(&dev->pinned, struct drbd_req, pin);
	return req ? drbd_req_unpin_master(req) : NULL;
}

/* A bio may be waiting for its retry, so it cannot go on another bio_list. */
void drbd_req_unpin_work(struct work_struct *work)
{
	struct drbd_device *dev =
		container_of(work, struct drbd_device, unpin_work);
	struct bio *bio;

	while ((bio = drbd_req_unpin_next(dev))) {
		bio_endio(bio);
		cond_resched();
	}
}

/*
 * A disk that was left behind can still be used, if its peers are lost. So keep
 * the data, unless memory is short, for drbd_req_repeat_aborted(). Only the
 * state lock keeps @req->master from completing during the copy.
 */
static void drbd_req_save_data(struct drbd_req *req)
{
	struct bio *saved = drbd_payload_alloc_nowait(req->r.size);

	lockdep_assert_held(&req->dev->res->st.lock);

	if (!saved)
		return;
	saved->bi_opf = REQ_OP_WRITE | REQ_SYNC | REQ_FUA;
	bio_copy_data(saved, req->master);
	WRITE_ONCE(req->saved, saved);
}

/*
 * A late write only affects a detached disk, but needs bvecs of its own. A late
 * read into the application's pages would corrupt memory.
 */
static bool drbd_req_can_abort(const struct drbd_req *req)
{
	if (req->bounced)
		return true;
	if (!(req->r.state & DRBD_REQ_WRITE))
		return false;
	return req->bvecs || !req->r.size || req->r.state & DRBD_REQ_DISCARD;
}

/* Find an abortable request that is pending on the backing device. */
static struct drbd_req *drbd_req_find_abortable(struct drbd_device *dev,
						unsigned int bucket)
{
	struct drbd_req *req;

	hlist_for_each_entry(req, &dev->res->requests[bucket], hash) {
		drbd_req_collect_local(req);
		if (req->dev == dev && req->r.state & DRBD_REQ_LOCAL_PENDING &&
		    !(req->r.state & DRBD_REQ_LOCAL_ABORTED) &&
		    drbd_req_can_abort(req))
			return req;
	}
	return NULL;
}

/* Is the disk on its way out, after drbd_backing_abort()? */
static bool drbd_disk_abandoned(struct drbd_device *dev)
{
	return dev->backing && READ_ONCE(dev->backing->aborted) &&
	       drbd_req_disk(dev) <= DRBD_D_FAILED;
}

/*
 * If the disk has been abandoned, let requests complete without it and return
 * true. This may copy all writes in flight, so it needs a context that can
 * sleep. The disk can be replaced whenever the state lock is dropped.
 */
bool drbd_req_abort(struct drbd_device *dev)
{
	struct drbd_resource *res = dev->res;
	unsigned int bucket = 0;
	struct drbd_req *req;
	bool abandoned;

	spin_lock_irq(&res->st.lock);
	while ((abandoned = drbd_disk_abandoned(dev)) &&
	       bucket < HASH_SIZE(res->requests)) {
		req = drbd_req_find_abortable(dev, bucket);
		if (!req) {
			bucket++;
			continue;
		}
		if (req->bvecs) {
			drbd_req_pin_master(req);
			drbd_req_save_data(req);
		}
		drbd_req_hold_pages(req, true);
		drbd_req_event(req, DRBD_REQ_EV_LOCAL_ABORT, DRBD_NO_NODE,
			       false);
		queue_work(drbd_wq, &res->finish_work);
		/* Don't hold the lock for more than one copy. */
		spin_unlock_irq(&res->st.lock);
		cond_resched();
		spin_lock_irq(&res->st.lock);
	}
	if (abandoned)
		queue_work(drbd_wq, &dev->backing->fail_work);
	spin_unlock_irq(&res->st.lock);
	return abandoned;
}

/*
 * Is the reconnected peer @node left to a resync, now or after its next attach?
 * A disk that has failed may lack even the writes that it has acknowledged.
 */
static bool drbd_peer_gets_resync(struct drbd_device *dev, int node)
{
	struct drbd_state_pd *sp =
		drbd_states_pd(&dev->res->st, node, dev->volume);

	return sp && (sp->old.disk <= DRBD_D_INCONSISTENT ||
		      sp->old.repl == DRBD_R_WF_BITMAP_S ||
		      drbd_repl_is_source(sp->old.repl));
}

/* Apply @event to the whole transfer log. Schedules drbd_req_finish_work(). */
void drbd_req_walk(struct drbd_resource *res, enum drbd_request_event event,
		   int node)
{
	struct drbd_req *req;

	lockdep_assert_held(&res->st.lock);

	res->walk = list_first_entry_or_null(&res->log, struct drbd_req, log);
	while ((req = res->walk)) {
		res->walk = drbd_log_next(req);
		/* Each volume has its own generations. */
		if (event == DRBD_REQ_EV_GENERATION_CONFIRMED &&
		    drbd_req_awaits_uuid_ack(req->dev, req->epoch))
			continue;
		if (event == DRBD_REQ_EV_RESEND &&
		    drbd_peer_gets_resync(req->dev, node)) {
			drbd_req_event(req, DRBD_REQ_EV_SUSPEND_CANCEL, node,
				       false);
			continue;
		}
		if (event == DRBD_REQ_EV_RESEND &&
		    req->r.state & DRBD_REQ_WRITE &&
		    req->r.net[node] & DRBD_REQ_NET_PENDING)
			res->covered = drbd_flush_rewind_acked(res->covered,
							       req->dagtag);
		drbd_req_event(req, event, node, false);
	}
	if (event == DRBD_REQ_EV_RESEND) {
		struct drbd_connection *conn;

		rcu_read_lock();
		conn = xa_load(&res->connections, node);
		if (conn && !list_empty(&res->log))
			conn->out.next = list_first_entry(&res->log,
							  struct drbd_req, log);
		rcu_read_unlock();
	}
	drbd_release_flushes(res);
	queue_work(drbd_wq, &res->finish_work);
}

/*
 * Drop the state lock, and only then complete finished bios and wake senders:
 * the woken tasks need it right away. Any context.
 */
void drbd_req_unlock(struct drbd_resource *res, unsigned long irq)
	__releases(&res->st.lock)
{
	struct bio_list done = res->finished;
	u64 senders = res->senders_due;
	u64 bad = res->bad_answers;
	struct bio *bio;

	bio_list_init(&res->finished);
	res->senders_due = 0;
	res->bad_answers = 0;
	spin_unlock_irqrestore(&res->st.lock, irq);
	drbd_senders_wake(res, senders);
	while ((bio = bio_list_pop(&done)))
		bio_endio(bio);
	for (; bad; bad &= bad - 1) {
		struct drbd_connection *conn;

		rcu_read_lock();
		conn = xa_load(&res->connections, __ffs64(bad));
		if (conn) {
			drbd_err(conn, "unexpected reply to a request\n");
			drbd_conn_lost(conn, DRBD_C_PROTOCOL_ERROR);
		}
		rcu_read_unlock();
	}
}

void drbd_req_finish_work(struct work_struct *work)
{
	struct drbd_resource *res =
		container_of(work, struct drbd_resource, finish_work);
	unsigned long irq;

	spin_lock_irqsave(&res->st.lock, irq);
	drbd_req_unlock(res, irq);
}

/*
 * Are all writes durable on the peers that must have them? After the first held
 * write, only lost peers count. A connected one may not get a later write until
 * the held one has retired, because the P_OUT_OF_SYNC for any volume waits for
 * that, and holds up the packets behind it.
 */
static bool drbd_writes_all_durable(struct drbd_device *dev)
{
	u64 ignore = drbd_io_state(dev)->stale;
	struct drbd_req *req;

	list_for_each_entry(req, &dev->res->writes, writes) {
		if (req->dev != dev)
			continue;
		if (!drbd_request_durable(&req->r, ignore))
			return false;
		if (req->r.state & DRBD_REQ_UNCONFIRMED)
			ignore = ~0ULL;
	}
	return true;
}

/* Release held writes once a diskless Primary's generation is confirmed. */
void drbd_req_confirm_generation(struct drbd_device *dev)
{
	struct drbd_state_dev *sd = drbd_req_state(dev);
	struct drbd_resource *res = dev->res;
	struct drbd_connection *conn;
	struct drbd_uuid_env env;
	unsigned long i;
	u64 peers = 0;
	bool quorum;

	lockdep_assert_held(&dev->res->st.lock);

	if (!dev->exposed.unconfirmed || !sd)
		return;
	rcu_read_lock();
	drbd_for_each_connection_rcu(res, i, conn) {
		if (conn->conf.wire_protocol == DRBD_PROTOCOL_C)
			peers |= drbd_node_mask(i);
	}
	rcu_read_unlock();
	drbd_volume_uuid_env(dev, &env);
	quorum = res->opts.on_no_quorum == DRBD_NO_DATA_IO_ERROR ||
		 (sd->old.quorum && (drbd_uuid_data_accessible(&env) ||
				     !res->st.s.old.susp_nod));
	if (drbd_diskless_confirm(&dev->exposed, &env, peers, quorum) ||
	    drbd_diskless_release_held(&dev->exposed,
				       drbd_writes_all_durable(dev), quorum))
		drbd_req_walk(res, DRBD_REQ_EV_GENERATION_CONFIRMED,
			      DRBD_NO_NODE);
}

static u64 drbd_data_peers(const struct drbd_state_vector *s)
{
	unsigned int c, d;
	u64 nodes = 0;

	for (d = 0; d < s->ndev; d++) {
		for (c = 0; c < s->nconn; c++) {
			if (drbd_state_replicates(&drbd_state_pd(s, d, c)->old))
				nodes |= drbd_node_mask(s->conn[c].node_id);
		}
	}
	return nodes;
}

/* Apply a just committed state change to the requests. */
void drbd_req_state_changed(struct drbd_resource *res)
{
	struct drbd_connection *conn;
	struct drbd_device *dev;
	unsigned long i;

	lockdep_assert_held(&res->st.lock);

	res->data_peers = drbd_data_peers(&res->st.s);
	rcu_read_lock();
	drbd_for_each_connection_rcu(res, i, conn) {
		/* Handshakes and I/O do not wait for drbd_outgoing_lost(). */
		if (conn->out.walk == DRBD_REQ_EV_SUSPEND_CANCEL ||
		    drbd_state_conn_closing(&res->st.s, i))
			drbd_note_lost_writes(res, i);
		if (conn->out.walk)
			drbd_req_walk(res, conn->out.walk, i);
		conn->out.walk = 0;
		drbd_sender_kick(conn);
	}
	if (res->restart_due)
		drbd_req_walk(res, DRBD_REQ_EV_COMPLETION_RESUME, DRBD_NO_NODE);
	res->restart_due = false;
	xa_for_each(&res->devices, i, dev) {
		drbd_device_state_changed(dev);
		drbd_req_confirm_generation(dev);
		drbd_req_kick_waiting(dev);
	}
	rcu_read_unlock();
	if (!list_empty(&res->flushes)) {
		drbd_release_flushes(res);
		queue_work(drbd_wq, &res->finish_work);
	}
	drbd_peer_ack_kick_early(res);
}
