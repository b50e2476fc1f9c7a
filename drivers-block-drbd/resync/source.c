// SPDX-License-Identifier: GPL-2.0-only
/*
 * Resync source
 *
 * Each requested block is read and sent, and stays locked against writes until
 * the target has written it.
 */

#include <linux/bio.h>
#include <linux/highmem.h>
#include <linux/string.h>

#include "../io/io.h"
#include "../meta/meta.h"
#include "../net/net.h"
#include "../proto/packet_table.h"
#include "../state/log.h"
#include "rate_rules.h"
#include "resync.h"

/* A throttled tick serves at least 1/THROTTLE_TICKS of the delayed requests. */
#define THROTTLE_TICKS	64

static struct drbd_rs_source drbd_source_context(struct drbd_rs *rs)
{
	struct drbd_peer_device *pd = rs->pd;
	const struct drbd_state_pd *sp = drbd_pd_state(pd);
	struct drbd_states *st = &pd->dev->res->st;
	int c = drbd_states_conn(st, pd->conn->node_id);
	bool dagtags = pd->conn->link.features & DRBD_FF_RESYNC_DAGTAG;

	if (!sp)
		return (struct drbd_rs_source) { .repl = DRBD_R_OFF };
	return (struct drbd_rs_source) {
		.protocol = pd->conn->link.version,
		.repl = sp->old.repl,
		.told = pd->last_conn,
		.disk = drbd_req_disk(pd->dev),
		.peer_disk = sp->old.disk,
		.connected = pd->conn->out.up &&
			     st->s.conn[c].old.cstate == DRBD_C_CONNECTED,
		.dagtags = dagtags,
		.al_active = !dagtags && drbd_rs_extent_in_al(rs) &&
			     !drbd_rs_writes_at_rest(rs),
		.wait_dagtag = drbd_rs_dagtag_waits(rs),
		.digest_equal = rs->equal,
		.zeroes = rs->zeroes,
	};
}

static void drbd_rs_source_unblocked(struct drbd_interval *iv)
{
	drbd_source_event(container_of(iv, struct drbd_rs, iv), DRBD_RS_FREE);
}

static void drbd_rs_source_lock(struct drbd_rs *rs)
{
	drbd_interval_insert(rs->pd->dev, &rs->iv);
	if (!drbd_interval_blocked(rs->pd->dev, &rs->iv))
		drbd_source_event(rs, DRBD_RS_FREE);
}

static void drbd_rs_source_read_complete(struct drbd_rs *rs, bool ok)
{
	struct drbd_states *st = &rs->pd->dev->res->st;
	struct bio *bio = NULL;
	unsigned long irq;
	int actions;

	spin_lock_irqsave(&st->lock, irq);
	actions = drbd_source_event(rs,
				    ok ? DRBD_RS_READ_OK : DRBD_RS_READ_FAILED);
	if (!(actions & DRBD_RS_SEND)) {
		swap(bio, rs->bio);
		drbd_rs_put_pages(rs);
	}
	drbd_rs_put(rs);
	spin_unlock_irqrestore(&st->lock, irq);
	if (bio)
		drbd_payload_free(bio);
}

static void drbd_rs_source_read_endio(struct bio *bio)
{
	struct drbd_rs *rs = bio->bi_private;
	struct drbd_device *dev = rs->pd->dev;
	bool ok = !bio->bi_status;

	if (!ok)
		drbd_err_ratelimited(dev, "cannot read for a resync at sector %llu: %d\n",
				     rs->iv.first,
				     blk_status_to_errno(bio->bi_status));
	drbd_rs_source_read_complete(rs, ok);
	if (!ok)
		drbd_rs_disk_error(dev);
	drbd_put_ldev(dev);
}

bool drbd_bio_all_zero(struct bio *bio)
{
	struct bvec_iter iter;
	struct bio_vec bv;
	bool zero = true;

	bio_for_each_segment(bv, bio, iter) {
		void *data = bvec_kmap_local(&bv);

		zero = !memchr_inv(data, 0, bv.bv_len);
		kunmap_local(data);
		if (!zero)
			break;
	}
	return zero;
}

/* The target sent a digest, or wants no data if the block is all zero. */
static void drbd_rs_source_check_block(struct drbd_rs *rs)
{
	u8 digest[DRBD_WIRE_MAX_DIGEST];
	int size;

	rs->zeroes = !rs->failed && rs->thin && drbd_bio_all_zero(rs->bio);
	if (!rs->failed && rs->digest_size) {
		size = drbd_csums_digest(rs->pd->conn, rs->bio, digest);
		rs->equal = size == rs->digest_size &&
			    !memcmp(digest, rs->digest, size);
	}
	drbd_rs_source_read_complete(rs, !rs->failed);
}

static void drbd_rs_source_submit_read(struct drbd_rs *rs)
{
	rs->bio = drbd_payload_alloc(rs->bytes);
	if (!drbd_rs_submit(rs, REQ_OP_READ, drbd_rs_source_read_endio))
		drbd_rs_source_read_complete(rs, false);
}

static void drbd_rs_source_read(struct drbd_rs *rs)
{
	drbd_interval_advance(rs->pd->dev, &rs->iv, DRBD_INTERVAL_SUBMITTED);
	if (rs->digest_size || rs->thin)
		drbd_rs_read(rs, drbd_rs_source_check_block);
	else
		drbd_rs_get_pages(rs, drbd_rs_source_submit_read);
}

static void drbd_rs_source_send_data(struct drbd_connection *conn,
				     struct drbd_send_work *job, bool cancel)
{
	struct drbd_rs *rs = container_of(job, struct drbd_rs, job);
	const union drbd_wire_body body = {
		.data = { .sector = rs->iv.first, .block_id = rs->iv.id },
	};
	struct bio *bio = rs->bio;
	int rv = 0;

	if (!cancel)
		rv = drbd_send_block(conn, DRBD_P_RS_DATA_REPLY,
				     rs->pd->dev->volume, &body, bio, rs->bytes,
				     drbd_payload_send_flags(bio));
	rs->bio = NULL;
	drbd_payload_free(bio);
	spin_lock_irq(&conn->res->st.lock);
	drbd_rs_put_pages(rs);
	if (!cancel && !rv)
		rs->pd->sent += rs->bytes >> SECTOR_SHIFT;
	drbd_source_event(rs, DRBD_RS_SEND_DONE);
	drbd_rs_put(rs);
	spin_unlock_irq(&conn->res->st.lock);
}

static void drbd_rs_source_send_zeroes(struct drbd_connection *conn,
				       struct drbd_send_work *job, bool cancel)
{
	struct drbd_rs *rs = container_of(job, struct drbd_rs, job);

	if (!cancel)
		drbd_rs_send_block(rs, DRBD_P_RS_DEALLOCATED_ID, 0);
	spin_lock_irq(&conn->res->st.lock);
	drbd_source_event(rs, DRBD_RS_SEND_DONE);
	drbd_rs_put(rs);
	spin_unlock_irq(&conn->res->st.lock);
}

static void drbd_rs_source_send(struct drbd_rs *rs, bool data)
{
	rs->pd->resync.in_flight += rs->bytes >> SECTOR_SHIFT;
	drbd_rs_set_pending(rs, true);
	if (!drbd_rs_queue_send(rs, data ? drbd_rs_source_send_data :
					   drbd_rs_source_send_zeroes))
		drbd_source_event(rs, DRBD_RS_SEND_DONE);
}

/* Delay the request by one tick, to let application I/O through. */
static void drbd_rs_source_delay(struct drbd_rs *rs)
{
	struct drbd_resync *r = &rs->pd->resync;

	if (list_empty(&r->delayed)) {
		r->delayed_due = jiffies;
		/* No extra delay if it waits for our P_STATE to be sent. */
		if (r->announced == DRBD_R_SYNC_SOURCE)
			r->delayed_due += msecs_to_jiffies(DRBD_RESYNC_TICK_MS);
	}
	list_add_tail(&rs->parked, &r->delayed);
	drbd_resync_kick(rs->pd, DRBD_RESYNC_TICK_MS);
}

/*
 * A Primary target needs the data for its own I/O: don't delay it. Nor a target
 * that gets the writes of a third node, which wait there for our replies. Those
 * writes make it throttle itself.
 */
static bool drbd_rs_source_throttled(struct drbd_peer_device *pd)
{
	struct drbd_states *st = &pd->dev->res->st;
	int c = drbd_states_conn(st, pd->conn->node_id);
	const struct drbd_state_pd *sp = drbd_pd_state(pd);
	struct drbd_connection *conn;
	unsigned long node;

	if (c >= 0 && st->s.conn[c].old.peer_role == DRBD_ROLE_PRIMARY)
		return false;
	xa_for_each(&pd->dev->res->connections, node, conn) {
		if (sp && sp->old.replication && !list_empty(&conn->in.order))
			return false;
	}
	return drbd_rs_throttled(pd);
}

/*
 * How many delayed requests may proceed in this tick. While applications are
 * busy, normally one: delaying all equally would not slow down a target that
 * keeps many in flight. A long queue gets more, because writes on the target
 * may be waiting for these requests.
 */
static size_t drbd_rs_source_release_count(struct drbd_peer_device *pd)
{
	size_t n = list_count_nodes(&pd->resync.delayed);

	if (!n || drbd_pd_repl(pd) != DRBD_R_SYNC_SOURCE)
		return n;
	if (pd->resync.announced != DRBD_R_SYNC_SOURCE)
		return 0;
	if (drbd_rs_source_throttled(pd))
		return DIV_ROUND_UP(n, THROTTLE_TICKS);
	return n;
}

/* Release delayed requests. Runs in the resync work. */
void drbd_rs_release_delayed(struct drbd_peer_device *pd)
{
	struct drbd_states *st = &pd->dev->res->st;
	struct drbd_resync *r = &pd->resync;
	struct drbd_rs *rs;
	size_t n = 0;

	spin_lock_irq(&st->lock);
	if (time_after_eq(jiffies, r->delayed_due))
		n = drbd_rs_source_release_count(pd);
	if (n)
		r->delayed_due =
			jiffies + msecs_to_jiffies(DRBD_RESYNC_TICK_MS);
	while (n-- && (rs = list_first_entry_or_null(&r->delayed,
						     struct drbd_rs, parked))) {
		list_del_init(&rs->parked);
		drbd_source_event(rs, DRBD_RS_FREE);
	}
	if (!list_empty(&r->delayed)) {
		u32 ms = jiffies_delta_to_msecs(r->delayed_due - jiffies);

		drbd_resync_kick(pd, ms ?: DRBD_RESYNC_TICK_MS);
	}
	spin_unlock_irq(&st->lock);
}

static void drbd_rs_source_update_bitmap(struct drbd_rs *rs, int actions)
{
	struct drbd_peer_device *pd = rs->pd;
	struct drbd_resync *r = &pd->resync;
	u32 sectors = rs->bytes >> SECTOR_SHIFT;

	if (actions & DRBD_RS_CLEAR)
		drbd_oos_update_peer(pd->dev, pd->conn->node_id, rs->iv.first,
				     rs->bytes, false);
	if (actions & DRBD_RS_FAILED)
		r->progress.failed += drbd_rs_count_oos_bits(rs);
	if (actions & DRBD_RS_SAME)
		r->same += rs->bytes >> pd->dev->bm.layout.shift;
	if (actions & DRBD_RS_DEC_PENDING) {
		r->in_flight -= min(r->in_flight, sectors);
		drbd_resync_progress(pd, drbd_resync_bits_left(pd));
		if (time_after(jiffies, r->written + 2 * HZ))
			drbd_resync_kick(pd, 0);
	}
}

/* At most one of the actions triggers another event. */
static void drbd_rs_source_run_actions(struct drbd_rs *rs, int actions)
{
	drbd_rs_source_update_bitmap(rs, actions);
	if (actions & DRBD_RS_SEND_NEG)
		drbd_rs_ack(rs, DRBD_P_NEG_RS_DREPLY);
	if (actions & DRBD_RS_SEND_CANCEL)
		drbd_rs_ack(rs, DRBD_P_RS_CANCEL);
	if (actions & DRBD_RS_SEND_AHEAD)
		drbd_rs_ack(rs, DRBD_P_RS_CANCEL_AHEAD);
	if (actions & DRBD_RS_DELAY)
		drbd_rs_source_delay(rs);
	if (actions & DRBD_RS_SEND_SAME)
		drbd_rs_ack(rs, DRBD_P_RS_IS_IN_SYNC);
	if (actions & DRBD_RS_PARK && list_empty(&rs->parked))
		drbd_rs_park(rs);
	if (actions & DRBD_RS_LOCK)
		drbd_rs_source_lock(rs);
	else if (actions & DRBD_RS_READ)
		drbd_rs_source_read(rs);
	else if (actions & (DRBD_RS_SEND | DRBD_RS_SEND_ZEROES))
		drbd_rs_source_send(rs, actions & DRBD_RS_SEND);
	if (actions & DRBD_RS_RELEASE) {
		drbd_interval_remove(rs->pd->dev, &rs->iv);
		list_del_init(&rs->parked);
		drbd_rs_remove(rs);
	}
}

/* If the result has DRBD_RS_RELEASE, @rs may have been freed. */
int drbd_source_event(struct drbd_rs *rs, enum drbd_rs_event event)
{
	struct drbd_rs_source ctx = drbd_source_context(rs);
	int actions = drbd_rs_source_event(&rs->r, event, &ctx);

	lockdep_assert_held(&rs->pd->dev->res->st.lock);

	if (actions > 0)
		drbd_rs_source_run_actions(rs, actions);
	return actions;
}

/*
 * A target without flush rounds could finish ahead of the P_OUT_OF_SYNC for a
 * write during the bitmap exchange. Is such a packet yet to be sent?
 */
static bool drbd_out_of_sync_unsent(struct drbd_peer_device *pd)
{
	struct drbd_device *dev = pd->dev;
	int node = pd->conn->node_id;
	struct drbd_req *req;

	if (pd->conn->link.version >= DRBD_PROTO_FLUSH ||
	    drbd_conn_is_84(pd->conn) || drbd_req_suspended(dev) ||
	    !(dev->oos_unsent & drbd_node_mask(node)))
		return false;
	list_for_each_entry(req, &dev->res->writes, writes) {
		if (req->dev == dev &&
		    req->r.net[node] & DRBD_REQ_NET_OUT_OF_SYNC)
			return true;
	}
	dev->oos_unsent &= ~drbd_node_mask(node);
	return false;
}

/* Handle a resync request. An error drops the connection. */
int drbd_rs_got_request(struct drbd_connection *conn,
			struct drbd_peer_device *pd, struct drbd_packet *p)
{
	const struct drbd_wire_block *b = &p->body.block;
	struct drbd_resource *res = pd->dev->res;
	struct drbd_rs_source ctx;
	struct drbd_rs *rs;

	if (drbd_check_packet_range(pd, p, b->sector, b->blksize))
		return -EPROTO;
	rs = drbd_rs_alloc_or_cancel(pd, b);
	if (!rs)
		return 0;
	spin_lock_irq(&res->st.lock);
	/* The volume is being deleted, and nothing would wait for @rs. */
	if (pd->resync.gone) {
		spin_unlock_irq(&res->st.lock);
		drbd_rs_free_unused(rs);
		return 0;
	}
	drbd_rs_add(rs, pd, DRBD_INTERVAL_RESYNC_READ, b->sector, b->blksize,
		    b->block_id);
	pd->resync.requested = true;
	rs->iv.unblocked = drbd_rs_source_unblocked;
	drbd_rs_want_dagtag(rs, b);
	rs->thin = p->kind->number == DRBD_P_RS_THIN_REQ ||
		   p->kind->number == DRBD_P_RS_THIN_DAGTAG_REQ;
	rs->digest_size = p->tail_len;
	memcpy(rs->digest, p->tail, p->tail_len);
	ctx = drbd_source_context(rs);
	ctx.full = drbd_rs_over_limit(pd) || drbd_out_of_sync_unsent(pd);
	/* Don't overtake earlier requests, or the P_STATE with SyncSource. */
	ctx.throttled = !list_empty(&pd->resync.delayed) ||
			drbd_rs_source_throttled(pd) ||
			(ctx.repl == DRBD_R_SYNC_SOURCE &&
			 pd->resync.announced != ctx.repl);
	if (ctx.disk > DRBD_D_INCONSISTENT)
		pd->resync.was_source = true;
	drbd_rs_source_run_actions(rs, drbd_rs_source_accept(&rs->r, &ctx));
	spin_unlock_irq(&res->st.lock);
	return 0;
}

/* Handle the target's ack for a block, in softirq context. */
int drbd_rs_got_ack(struct drbd_peer_device *pd, enum drbd_rs_event event,
		    const struct drbd_wire_block *b)
{
	struct drbd_rs *rs = drbd_rs_find(pd, DRBD_INTERVAL_RESYNC_READ,
					  b->sector, b->blksize, b->block_id);

	lockdep_assert_held(&pd->dev->res->st.lock);

	if (rs && drbd_source_event(rs, event) >= 0)
		return 0;
	drbd_err(pd, "ack for sector %llu, which was not sent\n", b->sector);
	return -EPROTO;
}

static void drbd_rs_dagtag_reached(struct drbd_rs *rs, bool lost)
{
	lockdep_assert_held(&rs->pd->dev->res->st.lock);

	list_del_init(&rs->parked);
	if (rs->iv.st.kind == DRBD_INTERVAL_VERIFY)
		drbd_ov_dagtag_reached(rs, lost);
	else
		drbd_source_event(rs,
				  lost ? DRBD_RS_DAGTAG_LOST : DRBD_RS_FREE);
}

/*
 * Wait for the dagtag of @rs, but not for ever: its node may have restarted,
 * and count from a lower value. A peer notices that after about ping-int.
 */
void drbd_rs_park(struct drbd_rs *rs)
{
	unsigned int ms = READ_ONCE(rs->pd->conn->conf.ping_int) * MSEC_PER_SEC;

	rs->parked_until = jiffies + msecs_to_jiffies(ms);
	list_add_tail(&rs->parked, &rs->pd->dev->res->parked);
	drbd_resync_kick(rs->pd, ms);
}

/* Cancel requests that were parked for too long. Runs in the resync work. */
void drbd_rs_expire_parked(struct drbd_peer_device *pd)
{
	struct drbd_resource *res = pd->dev->res;
	struct drbd_rs *rs, *next;
	LIST_HEAD(due);

	guard(spinlock_irq)(&res->st.lock);
	list_for_each_entry_safe(rs, next, &res->parked, parked) {
		long left = rs->parked_until - jiffies;

		if (rs->pd != pd)
			continue;
		/* The deadlines are not in order if ping-int was lowered. */
		if (left > 0)
			drbd_resync_kick(pd, jiffies_to_msecs(left));
		else
			list_move_tail(&rs->parked, &due);
	}
	while ((rs = list_first_entry_or_null(&due, struct drbd_rs, parked)))
		drbd_rs_dagtag_reached(rs, true);
}

/* Release the requests that have got the writes of @node, or all if @lost. */
void drbd_rs_unpark(struct drbd_resource *res, int node, bool lost)
{
	struct drbd_rs *rs, *next;
	LIST_HEAD(due);

	lockdep_assert_held(&res->st.lock);

	list_for_each_entry_safe(rs, next, &res->parked, parked) {
		if (rs->dagtag_node == node &&
		    (lost || !drbd_rs_dagtag_waits(rs)))
			list_move_tail(&rs->parked, &due);
	}
	while ((rs = list_first_entry_or_null(&due, struct drbd_rs, parked)))
		drbd_rs_dagtag_reached(rs, lost);
}

/* @node has a new write, whose interval must already be in the tree. */
void drbd_resync_dagtag(struct drbd_resource *res, int node)
{
	drbd_rs_unpark(res, node, false);
}
