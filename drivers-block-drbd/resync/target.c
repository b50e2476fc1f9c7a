// SPDX-License-Identifier: GPL-2.0-only
/*
 * The SyncTarget side of a resync
 *
 * The target drives the resync: in each tick it requests as many out-of-sync
 * blocks as the controller allows. A request stays in the interval tree until
 * its data is written, which orders it against application writes.
 */

#include <linux/bitops.h>
#include <linux/blkdev.h>

#include "../io/io.h"
#include "../meta/meta.h"
#include "../meta/size_rules.h"
#include "../net/net.h"
#include "../proto/packet_table.h"
#include "../state/log.h"
#include "../state/vector_rules.h"
#include "rate_rules.h"
#include "resync.h"
#include "resync_rules.h"

/* A request can only name the dagtag of one node. */
static bool drbd_rs_dagtag_suffices(struct drbd_rs *rs)
{
	return rs->pd->conn->link.features & DRBD_FF_RESYNC_DAGTAG &&
	       hweight64(drbd_rs_writers(rs)) <= 1;
}

/*
 * A resync within one generation mostly brings data that the disk has already.
 * If it set bits for third nodes all the same, each of them would be resynced
 * in turn, and pass those blocks on again. So read the old data first, unless
 * the bits are set anyway, and there is no target to send P_OUT_OF_SYNC to.
 *
 * Not while the source is or follows a Primary. That may change a block and
 * change it back, and a third node can have the version from in between.
 * Nor without an activity log: after a crash, disks then differ where neither
 * has bits, and only those from the source's full resync make up for that.
 */
static bool drbd_rs_should_compare(struct drbd_rs *rs)
{
	struct drbd_peer_device *pd = rs->pd;
	struct drbd_device *dev = pd->dev;
	int node;

	if (pd->resync.csums || !dev->disk_conf.al_updates ||
	    !pd->uuids_valid || !(pd->uuids.flags & DRBD_UUID_FLAG_STABLE) ||
	    pd->state.role != DRBD_ROLE_SECONDARY ||
	    !drbd_uuid_equal(pd->uuids.current_uuid, dev->uuids.current_uuid))
		return false;
	for (node = 0; node < DRBD_NODES; node++) {
		struct drbd_peer_device *other = drbd_device_peer(dev, node);

		if (!other || other == pd ||
		    dev->uuids.slots[node].bitmap_index < 0)
			continue;
		if (drbd_peer_is_sync_target(other) ||
		    !drbd_oos_test_range(dev, node, rs->iv.first, rs->bytes))
			return true;
	}
	return false;
}

static struct drbd_rs_target drbd_target_context(struct drbd_rs *rs)
{
	struct drbd_peer_device *pd = rs->pd;

	return (struct drbd_rs_target) {
		.csums = pd->resync.csums,
		.has_disk = drbd_req_disk(pd->dev) >= DRBD_D_INCONSISTENT,
		.dagtags = rs->r.state == DRBD_RS_WAITING &&
			   drbd_rs_dagtag_suffices(rs),
		.al_active = drbd_actlog_in_use(pd->dev, rs->iv.first,
						rs->bytes) &&
			     !drbd_rs_writes_at_rest(rs),
		.source_stable = pd->uuids_valid &&
				 pd->uuids.flags & DRBD_UUID_FLAG_STABLE,
		.compare = rs->r.state == DRBD_RS_SENT &&
			   drbd_rs_should_compare(rs),
		.aborted = !drbd_repl_is_target(drbd_pd_repl(pd)),
	};
}

static void drbd_rs_send_request(struct drbd_connection *conn,
				 struct drbd_send_work *job, bool cancel)
{
	struct drbd_rs *rs = container_of(job, struct drbd_rs, job);
	bool dagtags = conn->link.features & DRBD_FF_RESYNC_DAGTAG;
	struct drbd_resource *res = conn->res;
	u8 digest_size = rs->digest_size;
	u8 digest[DRBD_WIRE_MAX_DIGEST];
	u32 number = DRBD_P_RS_DAGTAG_REQ;
	union drbd_wire_body body = {};
	int volume = rs->pd->dev->volume;
	bool go;

	spin_lock_irq(&res->st.lock);
	go = !cancel && rs->r.state == DRBD_RS_SENT;
	if (go && dagtags)
		drbd_rs_take_dagtag(rs);
	body.block = drbd_rs_wire_block(rs);
	memcpy(digest, rs->digest, digest_size);
	if (digest_size)
		number = DRBD_P_RS_CSUM_DAGTAG_REQ;
	else if (rs->thin)
		number = DRBD_P_RS_THIN_DAGTAG_REQ;
	/* The reply may arrive before we return; don't use rs after this. */
	drbd_rs_put(rs);
	spin_unlock_irq(&res->st.lock);
	if (go)
		drbd_send_packet(conn,
				 drbd_wire_number_for(&conn->link, number),
				 volume, &body, digest, digest_size);
}

/* If our own block is unreadable, request it without a digest. */
static void drbd_rs_target_csum_read_done(struct drbd_rs *rs)
{
	struct drbd_states *st = &rs->pd->dev->res->st;
	struct bio *bio = rs->bio;
	int size = -EIO;

	if (!rs->failed)
		size = drbd_csums_digest(rs->pd->conn, bio, rs->digest);
	drbd_payload_free(bio);
	spin_lock_irq(&st->lock);
	rs->bio = NULL;
	drbd_rs_put_pages(rs);
	rs->digest_size = max(size, 0);
	/* The resync may have ended in the meantime. */
	if (!drbd_repl_is_target(drbd_pd_repl(rs->pd)))
		drbd_target_event(rs, DRBD_RS_LOST);
	drbd_target_event(rs, DRBD_RS_READ_OK);
	drbd_rs_put(rs);
	spin_unlock_irq(&st->lock);
}

static void drbd_rs_target_unblocked_work(struct drbd_rs *rs)
{
	struct drbd_states *st = &rs->pd->dev->res->st;

	spin_lock_irq(&st->lock);
	/* The peer may no longer be our source. */
	if (rs->r.state == DRBD_RS_WAITING &&
	    !drbd_interval_blocked(rs->pd->dev, &rs->iv))
		drbd_target_event(rs,
				  drbd_repl_is_target(drbd_pd_repl(rs->pd)) ?
				  DRBD_RS_FREE : DRBD_RS_LOST);
	drbd_rs_put(rs);
	spin_unlock_irq(&st->lock);
}

/* Called during a tree walk: defer events that may remove the interval. */
static void drbd_rs_target_unblocked(struct drbd_interval *iv)
{
	struct drbd_rs *rs = container_of(iv, struct drbd_rs, iv);

	if (rs->r.state == DRBD_RS_WAITING &&
	    (!drbd_rs_dagtag_suffices(rs) ||
	     !drbd_repl_is_target(drbd_pd_repl(rs->pd))))
		drbd_rs_work(rs, drbd_rs_target_unblocked_work);
	else
		drbd_target_event(rs, DRBD_RS_FREE);
}

static void drbd_rs_target_lock(struct drbd_rs *rs)
{
	rs->iv.send_only = true;
	drbd_interval_insert(rs->pd->dev, &rs->iv);
	if (!drbd_interval_blocked(rs->pd->dev, &rs->iv))
		drbd_target_event(rs, DRBD_RS_FREE);
}

static void drbd_rs_target_relock(struct drbd_rs *rs)
{
	rs->iv.send_only = false;
	drbd_interval_advance(rs->pd->dev, &rs->iv, DRBD_INTERVAL_RECEIVED);
	if (!drbd_interval_blocked(rs->pd->dev, &rs->iv))
		drbd_target_event(rs, DRBD_RS_FREE);
}

static void drbd_rs_target_read(struct drbd_rs *rs)
{
	drbd_interval_advance(rs->pd->dev, &rs->iv,
			      DRBD_INTERVAL_READY_TO_SEND);
	drbd_rs_read(rs, drbd_rs_target_csum_read_done);
}

static void drbd_rs_target_send(struct drbd_rs *rs)
{
	drbd_interval_advance(rs->pd->dev, &rs->iv,
			      DRBD_INTERVAL_READY_TO_SEND);
	drbd_rs_set_pending(rs, true);
	drbd_rs_queue_send(rs, drbd_rs_send_request);
}

/* Count @bytes of @rs against max-buffers; see drbd_rs_backlogged(). */
static void drbd_rs_set_unwritten(struct drbd_rs *rs, u32 bytes)
{
	struct drbd_peer_device *pd = rs->pd;
	struct drbd_resync *r = &pd->resync;

	r->unwritten -= rs->unwritten;
	rs->unwritten = DIV_ROUND_UP(bytes, PAGE_SIZE);
	r->unwritten += rs->unwritten;
	if (r->backlogged && r->unwritten < pd->conn->conf.max_buffers) {
		r->backlogged = false;
		drbd_rs_schedule(pd, 0);
	}
}

static void drbd_rs_target_compare_done(struct drbd_rs *rs)
{
	struct drbd_states *st = &rs->pd->dev->res->st;
	struct bio *old = rs->bio;
	bool same = !rs->failed &&
		    (rs->zeroes ? drbd_bio_all_zero(old) :
		     drbd_payload_equal(old, rs->reply, rs->bytes));

	if (old)
		drbd_payload_free(old);
	guard(spinlock_irq)(&st->lock);
	rs->bio = rs->reply;
	/* A held discard has no pages, and waits for further requests. */
	if (rs->zeroes)
		drbd_rs_set_unwritten(rs, 0);
	drbd_target_event(rs, same ? DRBD_RS_UNCHANGED : DRBD_RS_CHANGED);
	/* If it was dropped, held discards no longer have to wait for it. */
	drbd_rs_merge(rs->pd);
	drbd_rs_put(rs);
}

static void drbd_rs_target_compare(struct drbd_rs *rs)
{
	drbd_interval_advance(rs->pd->dev, &rs->iv, DRBD_INTERVAL_SUBMITTED);
	rs->reply = rs->bio;
	drbd_rs_set_unwritten(rs, rs->bytes);
	drbd_rs_try_read(rs, drbd_rs_target_compare_done);
}

static void drbd_rs_target_write_complete(struct drbd_rs *rs, bool ok)
{
	struct drbd_states *st = &rs->pd->dev->res->st;
	struct bio *bio = rs->bio;
	unsigned long irq;

	spin_lock_irqsave(&st->lock, irq);
	rs->bio = NULL;
	drbd_target_event(rs, ok ? DRBD_RS_WRITE_OK : DRBD_RS_WRITE_FAILED);
	drbd_rs_put(rs);
	spin_unlock_irqrestore(&st->lock, irq);
	drbd_payload_free(bio);
}

static void drbd_rs_target_write_endio(struct bio *bio)
{
	struct drbd_rs *rs = bio->bi_private;
	struct drbd_device *dev = rs->pd->dev;
	bool ok = !bio->bi_status;

	if (!ok)
		drbd_err_ratelimited(dev, "cannot write resync data at sector %llu: %d\n",
				     rs->iv.first,
				     blk_status_to_errno(bio->bi_status));
	drbd_rs_target_write_complete(rs, ok);
	if (!ok)
		drbd_rs_disk_error(dev);
	drbd_put_ldev(dev);
}

static void drbd_rs_submit_write(struct drbd_rs *rs)
{
	if (!drbd_rs_submit(rs, REQ_OP_WRITE, drbd_rs_target_write_endio))
		drbd_rs_target_write_complete(rs, false);
}

static void drbd_rs_fail_write(struct drbd_rs *rs)
{
	drbd_rs_target_write_complete(rs, false);
}

/*
 * Write the bitmap once for all requests in &drbd_resync.unsaved, of which
 * @first is the first, and let them go on. Those that arrive meanwhile share
 * the next bitmap write.
 */
static void drbd_rs_save_bits_work(struct drbd_rs *first)
{
	struct list_head *unsaved = &first->pd->resync.unsaved;
	struct drbd_device *dev = first->pd->dev;
	struct drbd_rs *rs, *last;
	bool ok;

	scoped_guard(spinlock_irq, &dev->res->st.lock)
		last = list_last_entry(unsaved, struct drbd_rs, starved);
	ok = drbd_resync_write_bitmap(dev);

	guard(spinlock_irq)(&dev->res->st.lock);
	do {
		rs = list_first_entry(unsaved, struct drbd_rs, starved);
		list_del(&rs->starved);
		drbd_rs_work(rs,
			     ok ? drbd_rs_submit_write : drbd_rs_fail_write);
	} while (rs != last);
	rs = list_first_entry_or_null(unsaved, struct drbd_rs, starved);
	if (rs)
		drbd_rs_work(rs, drbd_rs_save_bits_work);
	drbd_rs_put(first);
}

static void drbd_rs_queue_write(struct drbd_rs *rs)
{
	struct list_head *unsaved = &rs->pd->resync.unsaved;

	if (!drbd_oos_unsaved(rs->pd->dev)) {
		drbd_rs_work(rs, drbd_rs_submit_write);
		return;
	}
	if (list_empty(unsaved))
		drbd_rs_work(rs, drbd_rs_save_bits_work);
	list_add_tail(&rs->starved, unsaved);
}

static void drbd_rs_target_write(struct drbd_rs *rs)
{
	drbd_interval_advance(rs->pd->dev, &rs->iv, DRBD_INTERVAL_SUBMITTED);
	drbd_peer_writes_mark_replaced(rs->pd->dev, rs->iv.first, rs->bytes);
	if (rs->zeroes) {
		rs->held = true;
		if (!rs->pd->resync.held++)
			rs->pd->resync.held_since = jiffies;
	} else {
		drbd_rs_queue_write(rs);
	}
	drbd_rs_merge(rs->pd);
}

/* No reply to @rs is expected any more. Called under the state lock. */
void drbd_rs_clear_in_flight(struct drbd_rs *rs)
{
	if (rs->in_flight)
		rs->pd->resync.in_flight -= rs->bytes >> SECTOR_SHIFT;
	drbd_rs_set_pending(rs, false);
	rs->in_flight = false;
}

/* Run the next tick within @ms milliseconds. */
void drbd_rs_schedule(struct drbd_peer_device *pd, unsigned int ms)
{
	struct drbd_resync *r = &pd->resync;
	unsigned long due = jiffies + msecs_to_jiffies(ms);

	lockdep_assert_held(&pd->dev->res->st.lock);

	if (time_before(due, r->tick_due))
		r->tick_due = due;
	drbd_resync_kick(pd, ms);
}

/*
 * Bring the next tick forward if no request is outstanding, and either no bits
 * are left, or the source has cancelled the first requests because it had not
 * started yet. In that case the delay doubles with each attempt.
 */
void drbd_rs_schedule_if_idle(struct drbd_peer_device *pd)
{
	struct drbd_resync *r = &pd->resync;
	u64 age = drbd_resync_now_ms() - r->progress.start;

	lockdep_assert_held(&pd->dev->res->st.lock);

	if (r->outstanding || drbd_pd_repl(pd) != DRBD_R_SYNC_TARGET)
		return;
	if (!drbd_resync_bits_left(pd))
		drbd_rs_schedule(pd, 0);
	else if (r->unsuccessful && age < DRBD_RESYNC_TICK_MS &&
		 drbd_resync_bits_left(pd) == r->progress.total)
		drbd_rs_schedule(pd, age + 1);
}

/* Account for a reply, which may bring the next tick forward. */
void drbd_rs_account_reply(struct drbd_rs *rs)
{
	struct drbd_peer_device *pd = rs->pd;
	struct drbd_resync *r = &pd->resync;
	u32 max_kib = drbd_protocol_max_bio(pd->conn->link.version) >> 10;
	u32 rate;
	int delay;

	lockdep_assert_held(&rs->pd->dev->res->st.lock);

	drbd_rs_clear_in_flight(rs);
	r->answered += rs->bytes >> SECTOR_SHIFT;
	if (r->in_flight > r->refill_level)
		return;
	if (r->refill_level && !r->unsuccessful) {
		delay = max_t(s64, r->refill_time - ktime_get_ns(), 0);
		drbd_rs_schedule(pd, DIV_ROUND_UP(delay, NSEC_PER_MSEC));
		return;
	}
	if (r->in_flight)
		return;
	/* Without the controller, early ticks must not exceed resync-rate. */
	rate = READ_ONCE(pd->conf.c_max_rate);
	if (!pd->conf.c_plan_ahead)
		rate = min_not_zero(rate, pd->conf.resync_rate);
	if (r->unsuccessful && rs->iv.st.kind == DRBD_INTERVAL_RESYNC_WRITE)
		return;
	delay = drbd_resync_early_tick(r->answered, jiffies - r->tick_jiffies,
				       HZ, rate, max_kib);
	if (delay >= 0)
		drbd_rs_schedule(pd, jiffies_to_msecs(delay));
}

/* Retire finished requests, in request order. */
static void drbd_rs_target_report_done(struct drbd_peer_device *pd)
{
	struct drbd_in_sync_range ranges[DRBD_IN_SYNC_RANGES];
	struct drbd_resync *r = &pd->resync;
	struct drbd_rs *rs;
	unsigned int i, n;

	while ((rs = list_first_entry_or_null(&r->targets, struct drbd_rs,
					      entry)) &&
	       rs->finished) {
		n = drbd_in_sync_done(&r->walk, rs->iv.first, rs->bytes,
				      ranges);
		for (i = 0; i < n; i++)
			drbd_in_sync_report(pd->dev, pd->conn->node_id,
					    &ranges[i]);
		drbd_rs_remove(rs);
	}
}

/*
 * The controller counts replies, not writes, so received data would pile up in
 * front of a slow disk.
 */
static bool drbd_rs_backlogged(struct drbd_peer_device *pd)
{
	struct drbd_resync *r = &pd->resync;

	guard(spinlock_irq)(&pd->dev->res->st.lock);
	r->backlogged = r->unwritten >= pd->conn->conf.max_buffers;
	return r->backlogged;
}

static void drbd_rs_target_release(struct drbd_rs *rs, bool done)
{
	struct drbd_peer_device *pd = rs->pd;
	struct drbd_resync *r = &pd->resync;

	drbd_rs_set_unwritten(rs, 0);
	drbd_rs_clear_in_flight(rs);
	drbd_interval_remove(pd->dev, &rs->iv);
	r->outstanding--;
	if (done)
		rs->finished = true;
	else
		drbd_rs_remove(rs);
	drbd_rs_target_report_done(pd);
	if (!r->outstanding && drbd_pd_repl(pd) != DRBD_R_SYNC_TARGET)
		drbd_resync_kick(pd, 0);
	drbd_rs_schedule_if_idle(pd);
}

static void drbd_rs_target_update_bitmap(struct drbd_rs *rs, int actions)
{
	struct drbd_peer_device *pd = rs->pd;
	struct drbd_device *dev = pd->dev;
	int node = pd->conn->node_id;

	if (actions & DRBD_RS_SET_ALL)
		drbd_oos_update(dev, ~drbd_ov_repair_skips(pd), 0, rs->iv.first,
				rs->bytes);
	/*
	 * With the source disconnected, drbd_md_resync_peers() cannot recover
	 * these bits after a crash. Have them written before the data.
	 */
	if (actions & DRBD_RS_SET_ALL && drbd_pd_repl(pd) == DRBD_R_OFF)
		atomic_inc_return_release(&dev->bits_set);
	if (actions & DRBD_RS_SET)
		drbd_oos_update_peer(dev, node, rs->iv.first, rs->bytes, true);
	if (actions & DRBD_RS_CLEAR)
		drbd_oos_update_peer(dev, node, rs->iv.first, rs->bytes, false);
	if (actions & DRBD_RS_FAILED)
		pd->resync.progress.failed += drbd_rs_count_oos_bits(rs);
	if (actions & DRBD_RS_SAME)
		pd->resync.same += rs->bytes >> dev->bm.layout.shift;
}

/* At most one of the actions triggers another event, and it comes last. */
static void drbd_rs_target_run_actions(struct drbd_rs *rs, int actions)
{
	struct drbd_peer_device *pd = rs->pd;
	struct drbd_resync *r = &pd->resync;

	/* Before the accounting, which would schedule a retry at once. */
	if (actions & DRBD_RS_UNSUCCESSFUL)
		r->unsuccessful = true;
	/*
	 * A source with dagtags mostly cancels requests because it can serve
	 * none yet. Taking that for throughput would flood the link later.
	 */
	if (actions & DRBD_RS_DEC_PENDING &&
	    !(actions & DRBD_RS_UNSUCCESSFUL &&
	      pd->conn->link.features & DRBD_FF_RESYNC_DAGTAG))
		drbd_rs_account_reply(rs);
	drbd_rs_target_update_bitmap(rs, actions);
	if (actions & DRBD_RS_FORWARD_OOS)
		drbd_resync_forward_out_of_sync(pd, rs->iv.first, rs->bytes);
	if (actions & (DRBD_RS_RELOCK | DRBD_RS_SAME) && rs->lost_primary)
		r->caught_up |= drbd_node_mask(rs->dagtag_node);
	if (actions & DRBD_RS_STOP)
		r->stop = true;
	if (actions & DRBD_RS_UNSTABLE)
		pd->dev->resync_stable = false;
	if (actions & DRBD_RS_SEND_ACK)
		drbd_rs_ack(rs, DRBD_P_RS_WRITE_ACK);
	if (actions & DRBD_RS_SEND_NEG)
		drbd_rs_ack(rs, DRBD_P_RS_NEG_ACK);
	if (actions & DRBD_RS_MERGE)
		rs->zeroes = true;
	if (actions & DRBD_RS_READ)
		drbd_rs_target_read(rs);
	else if (actions & DRBD_RS_LOCK)
		drbd_rs_target_lock(rs);
	else if (actions & DRBD_RS_SEND)
		drbd_rs_target_send(rs);
	else if (actions & DRBD_RS_RELOCK)
		drbd_rs_target_relock(rs);
	else if (actions & DRBD_RS_COMPARE)
		drbd_rs_target_compare(rs);
	else if (actions & DRBD_RS_WRITE)
		drbd_rs_target_write(rs);
	if (actions & DRBD_RS_RELEASE)
		drbd_rs_target_release(rs, actions & DRBD_RS_PROGRESS);
}

/* If the result has DRBD_RS_RELEASE, @rs may have been freed. */
int drbd_target_event(struct drbd_rs *rs, enum drbd_rs_event event)
{
	struct drbd_rs_target ctx = drbd_target_context(rs);
	int actions = drbd_rs_target_event(&rs->r, event, &ctx);

	lockdep_assert_held(&rs->pd->dev->res->st.lock);

	if (actions > 0)
		drbd_rs_target_run_actions(rs, actions);
	return actions;
}

/*
 * A source without dagtags drops requests without an answer once it knows that
 * our disk is gone. So they are cancelled then, and answers that still come are
 * ignored.
 */
static bool drbd_rs_abandoned(struct drbd_peer_device *pd)
{
	lockdep_assert_held(&pd->dev->res->st.lock);
	return !(pd->conn->link.features & DRBD_FF_RESYNC_DAGTAG) &&
	       drbd_req_disk(pd->dev) < DRBD_D_INCONSISTENT;
}

/* Cancel the requests that are not sent yet, or will get no answer. */
void drbd_rs_cancel_waiting(struct drbd_peer_device *pd)
{
	struct drbd_rs *rs;
	LIST_HEAD(todo);

	lockdep_assert_held(&pd->dev->res->st.lock);

	pd->resync.open_nr = 0;
	list_splice_init(&pd->resync.targets, &todo);
	while ((rs = list_first_entry_or_null(&todo, struct drbd_rs, entry))) {
		list_move_tail(&rs->entry, &pd->resync.targets);
		if (!rs->finished &&
		    (rs->r.state == DRBD_RS_WAITING ||
		     (rs->r.state == DRBD_RS_SENT && drbd_rs_abandoned(pd))))
			drbd_target_event(rs, DRBD_RS_LOST);
	}
}

/* Drop finished requests that wait for an earlier one. */
void drbd_rs_drop_finished(struct drbd_peer_device *pd)
{
	struct drbd_rs *rs, *next;

	lockdep_assert_held(&pd->dev->res->st.lock);

	list_for_each_entry_safe(rs, next, &pd->resync.targets, entry) {
		if (rs->finished)
			drbd_rs_remove(rs);
	}
}

/* The source has written this range: a pending P_RS_IS_IN_SYNC is stale. */
void drbd_rs_overwritten(struct drbd_peer_device *pd, u64 sector, u32 bytes)
{
	struct drbd_interval *iv = NULL;

	while ((iv = drbd_interval_next(pd->dev, sector, bytes, iv))) {
		if (iv->st.kind == DRBD_INTERVAL_RESYNC_WRITE &&
		    iv->st.node == pd->conn->node_id)
			container_of(iv, struct drbd_rs, iv)->r.overwritten =
				true;
	}
}

/*
 * Data that matches no request. The source keeps the range locked until it gets
 * an ack.
 */
static int drbd_rs_refuse_data(struct drbd_peer_device *pd,
			       struct drbd_packet *p, u64 sector, u32 bytes)
{
	scoped_guard(spinlock_irq, &pd->dev->res->st.lock) {
		if (!drbd_rs_abandoned(pd))
			return drbd_rs_unexpected_reply(pd, p->kind->name,
							sector);
	}
	return drbd_send_neg_ack(pd, DRBD_P_NEG_ACK, sector,
				 DRBD_WIRE_ID_SYNCER, bytes);
}

/* While its job is still queued, the peer cannot know the request. */
static bool drbd_rs_awaits_reply(const struct drbd_rs *rs)
{
	return rs && rs->r.state == DRBD_RS_SENT && list_empty(&rs->job.entry);
}

/* Handle P_RS_DATA_REPLY. An error drops the connection. */
int drbd_rs_got_data(struct drbd_connection *conn,
		     struct drbd_peer_device *pd, struct drbd_packet *p)
{
	struct drbd_resource *res = pd->dev->res;
	const struct drbd_wire_data *d = &p->body.data;
	struct drbd_device *dev = pd->dev;
	u32 bytes = drbd_integrity_bytes(pd->conn, p);
	int actions = -EPROTO;
	struct drbd_rs *rs;
	struct bio *bio;

	if (bytes > DRBD_RESYNC_MAX_SIZE || bytes & (SECTOR_SIZE - 1))
		return drbd_rs_unexpected_reply(pd, p->kind->name, d->sector);
	bio = drbd_integrity_receive(pd->conn, p, d->sector);
	if (IS_ERR(bio))
		return PTR_ERR(bio);
	spin_lock_irq(&res->st.lock);
	rs = drbd_rs_find(pd, DRBD_INTERVAL_RESYNC_WRITE, d->sector, bytes,
			  d->block_id);
	if (drbd_rs_awaits_reply(rs)) {
		pd->received += bytes >> SECTOR_SHIFT;
		if (pd->resync.scan.discard_granularity)
			pd->resync.thin_bytes += bytes;
		if (drbd_req_disk(dev) >= DRBD_D_INCONSISTENT) {
			drbd_rs_set_unwritten(rs, bytes);
			rs->bio = bio;
			bio = NULL;
		}
		actions = drbd_target_event(rs, DRBD_RS_GOT_DATA);
	}
	spin_unlock_irq(&res->st.lock);
	if (bio)
		drbd_payload_free(bio);
	if (actions < 0)
		return drbd_rs_refuse_data(pd, p, d->sector, bytes);
	return 0;
}

/* Handle P_RS_DEALLOCATED[_ID]. An error drops the connection. */
int drbd_rs_got_zeroes(struct drbd_connection *conn,
		       struct drbd_peer_device *pd, struct drbd_packet *p)
{
	const struct drbd_wire_block *b = &p->body.block;
	struct drbd_resource *res = pd->dev->res;
	int actions = -EPROTO;
	struct drbd_rs *rs;

	spin_lock_irq(&res->st.lock);
	rs = drbd_rs_find(pd, DRBD_INTERVAL_RESYNC_WRITE, b->sector, b->blksize,
			  b->block_id);
	if (drbd_rs_awaits_reply(rs) && rs->thin)
		actions = drbd_target_event(rs, DRBD_RS_GOT_ZEROES);
	spin_unlock_irq(&res->st.lock);
	if (actions < 0)
		return drbd_rs_refuse_data(pd, p, b->sector, b->blksize);
	return 0;
}

/* Handle a reply without data, in softirq context. */
int drbd_rs_got_reply(struct drbd_peer_device *pd, enum drbd_rs_event event,
		      const struct drbd_wire_block *b)
{
	struct drbd_rs *rs = drbd_rs_find(pd, DRBD_INTERVAL_RESYNC_WRITE,
					  b->sector, b->blksize, b->block_id);

	lockdep_assert_held(&pd->dev->res->st.lock);

	if (drbd_rs_awaits_reply(rs) && drbd_target_event(rs, event) >= 0)
		drbd_rs_merge(pd);
	else if (!drbd_rs_abandoned(pd))
		return drbd_rs_unexpected_reply(pd, "reply", b->sector);
	return 0;
}

static u64 drbd_rs_find_bit(void *bitmap, u64 start, u64 end, bool set)
{
	struct drbd_peer_device *pd = bitmap;
	struct drbd_device *dev = pd->dev;
	int slot = dev->uuids.slots[pd->conn->node_id].bitmap_index;
	struct drbd_bm_range range = { start, end };

	return drbd_bm_slot_find(&dev->bm, slot, range, set);
}

static bool drbd_all_peers_replicate(struct drbd_device *dev)
{
	struct drbd_states *st = &dev->res->st;
	int d = drbd_states_dev(st, dev->volume);
	unsigned int c;

	for (c = 0; d >= 0 && c < st->s.nconn; c++) {
		if (!drbd_state_pd(&st->s, d, c)->old.peer_replication)
			return false;
	}
	return true;
}

/* How long to wait for sources that may stay Established */
#define SOURCE_START_MS	300

/*
 * A DRBD 9.3 source turns replication off when it starts, even if it has
 * already been asked to turn it on. Until then it may cancel requests.
 */
static bool drbd_sources_have_started(struct drbd_peer_device *pd)
{
	struct drbd_states *st = &pd->dev->res->st;
	struct drbd_resync *r = &pd->resync;
	struct drbd_peer_device *other;
	unsigned int c;

	lockdep_assert_held(&st->lock);

	if (!r->unsuccessful &&
	    drbd_resync_now_ms() - r->progress.start >= SOURCE_START_MS)
		return true;
	for (c = 0; c < st->s.nconn; c++) {
		other = drbd_device_peer(pd->dev, st->s.conn[c].node_id);
		if (other && drbd_repl_is_target(drbd_pd_repl(other)) &&
		    !drbd_repl_is_source(other->last_conn))
			return false;
	}
	return true;
}

static void drbd_enable_all_replication(struct drbd_device *dev)
{
	struct drbd_states *st = &dev->res->st;
	struct drbd_change chg;
	unsigned int c;
	int d;

	drbd_change_begin(&chg, st, DRBD_CHG_LOCAL_ONLY);
	chg.cause = "enable-replication";
	d = drbd_states_dev(st, dev->volume);
	for (c = 0; d >= 0 && c < st->s.nconn; c++)
		drbd_state_pd(&st->s, d, c)->new.peer_replication = true;
	drbd_change_end(&chg);
}

/*
 * End the pass, unless bits are set @ahead of the cursor or replies are due.
 * Returns true if more blocks may be requested.
 */
static bool drbd_resync_pass_continue(struct drbd_peer_device *pd, bool ahead)
{
	struct drbd_resource *res = pd->dev->res;
	struct drbd_resync *r = &pd->resync;
	enum drbd_resync_pass_end end;
	u64 weight;

	spin_lock_irq(&res->st.lock);
	weight = drbd_volume_out_of_sync(pd->dev, pd->conn->node_id);
	if (ahead || r->outstanding || drbd_flush_pending(&pd->dev->flush)) {
		spin_unlock_irq(&res->st.lock);
		return true;
	}
	end = drbd_resync_pass_end(drbd_all_peers_replicate(pd->dev),
				   r->progress.failed, weight, r->last_weight);
	r->last_weight = weight;
	/* A source whose disk has failed may never start. */
	if (end == DRBD_PASS_REPLICATE && !r->progress.failed &&
	    !drbd_sources_have_started(pd))
		end = DRBD_PASS_AGAIN;
	spin_unlock_irq(&res->st.lock);
	switch (end) {
	case DRBD_PASS_AGAIN:
		r->scan.cursor = 0;
		return true;
	case DRBD_PASS_REPLICATE:
		drbd_enable_all_replication(pd->dev);
		scoped_guard(spinlock_irq, &res->st.lock) {
			if (drbd_all_peers_replicate(pd->dev))
				drbd_rs_schedule_if_idle(pd);
		}
		break;
	case DRBD_PASS_FINISHED:
		drbd_resync_finish_target(pd);
		break;
	}
	return false;
}

static bool drbd_rs_make_request(struct drbd_peer_device *pd,
				 const struct drbd_resync_range *range)
{
	struct drbd_resource *res = pd->dev->res;
	struct drbd_resync *r = &pd->resync;
	struct drbd_rs *rs = drbd_rs_alloc();
	bool ok;

	if (!rs) {
		WRITE_ONCE(r->unsuccessful, true);
		return false;
	}
	spin_lock_irq(&res->st.lock);
	ok = pd->conn->out.up && !r->gone &&
	     drbd_pd_repl(pd) == DRBD_R_SYNC_TARGET;
	if (ok) {
		drbd_rs_add(rs, pd, DRBD_INTERVAL_RESYNC_WRITE, range->sector,
			    range->size, ++res->serial);
		rs->iv.unblocked = drbd_rs_target_unblocked;
		rs->in_flight = true;
		rs->thin = range->thin;
		r->no_more = false;
		r->outstanding++;
		r->in_flight += range->size >> SECTOR_SHIFT;
		drbd_target_event(rs, DRBD_RS_START);
	}
	spin_unlock_irq(&res->st.lock);
	if (!ok)
		drbd_rs_free_unused(rs);
	return ok;
}

/* log2 of the bytes per bit in the peer's bitmap */
u8 drbd_peer_bm_shift(const struct drbd_peer_device *pd)
{
	return DRBD_BM_SHIFT_MIN + pd->sizes.bm_block_shift;
}

/*
 * Request size in bytes for thin resync, or 0 if that is not used. The caller
 * holds a disk reference.
 */
static u32 drbd_rs_granularity(struct drbd_peer_device *pd)
{
	struct block_device *bdev = drbd_data_bdev(pd->dev->backing);
	u64 max_discard = (u64)bdev_max_discard_sectors(bdev) << SECTOR_SHIFT;
	u32 size = READ_ONCE(pd->dev->disk_conf.rs_discard_granularity);

	/* Checksum-based resync takes precedence. */
	if (pd->resync.csums ||
	    !(pd->conn->link.features & DRBD_FF_THIN_RESYNC))
		return 0;
	return drbd_resync_discard_granularity(size,
					       bdev_discard_granularity(bdev),
					       max_discard);
}

static void drbd_resync_init_scan(struct drbd_peer_device *pd)
{
	struct drbd_resync_scan *scan = &pd->resync.scan;

	scan->find = drbd_rs_find_bit;
	scan->bitmap = pd;
	scan->capacity = get_capacity(pd->dev->disk);
	scan->own_shift = pd->dev->bm.layout.shift;
	scan->peer_shift = drbd_peer_bm_shift(pd);
	scan->discard_granularity = drbd_rs_granularity(pd);
	scan->max_size = drbd_protocol_max_bio(pd->conn->link.version);
	pd->resync.granularity =
		bdev_discard_granularity(drbd_data_bdev(pd->dev->backing));
}

/* Sectors that may be in flight before anything is known about the link */
#define MIN_WINDOW	(DRBD_RESYNC_MAX_SIZE >> SECTOR_SHIFT)
#define WINDOW_MS	4000ULL

/*
 * Sectors that a resync at a fixed rate may have in flight: MIN_WINDOW, plus
 * those answered in about the last WINDOW_MS. On a slower link, it would
 * otherwise fill max-buffers, and state changes time out behind the replies.
 */
static u64 drbd_resync_window(struct drbd_resync *r, u64 elapsed)
{
	u32 ms = min(div_u64(elapsed, NSEC_PER_MSEC), WINDOW_MS);

	r->recent -= div_u64(r->recent * ms, WINDOW_MS);
	r->recent += r->answered;
	return MIN_WINDOW + r->recent;
}

/* Run the controller. Returns the number of bits to request in this tick. */
u32 drbd_resync_controller_step(struct drbd_peer_device *pd)
{
	struct drbd_resync *r = &pd->resync;
	struct drbd_resync_input input = {
		.own_shift = pd->dev->bm.layout.shift,
		.peer_shift = drbd_peer_bm_shift(pd),
	};
	struct drbd_resync_budget budget;
	u64 now = ktime_get_ns();

	spin_lock_irq(&pd->dev->res->st.lock);
	if (r->plan.nr != pd->conf.c_plan_ahead)
		drbd_resync_plan_reset(&r->plan, pd->conf.c_plan_ahead);
	input.answered = r->answered;
	input.in_flight = r->in_flight;
	input.elapsed = now - r->tick;
	input.max_in_flight = (u64)pd->conn->conf.max_buffers * PAGE_SECTORS;
	if (!r->plan.nr)
		input.max_in_flight = min(input.max_in_flight,
					  drbd_resync_window(r, input.elapsed));
	drbd_resync_tick_budget(&r->plan, &pd->conf, &input, &budget);
	r->answered = 0;
	r->tick = now;
	r->tick_jiffies = jiffies;
	r->sync_rate = budget.rate;
	r->refill_level = budget.refill_level;
	/* Timers are coarse: carry over what this one was early or late. */
	r->refill_time = budget.refill_ns +
			 clamp_t(u64, r->refill_time, now - NSEC_PER_SEC / HZ,
				 now + DRBD_RESYNC_TICK_NS);
	spin_unlock_irq(&pd->dev->res->st.lock);
	return budget.blocks;
}

/*
 * A tick that finds few blocks is followed by the next one sooner. Not with
 * @cut_short: a source that cancels all requests would be flooded with them.
 * @due is the time for which the caller has scheduled the next tick.
 */
static void drbd_resync_request_blocks(struct drbd_peer_device *pd, u32 blocks,
				       bool cut_short, unsigned long due)
{
	struct drbd_resync_tick tick = { .left = blocks };
	struct drbd_resync *r = &pd->resync;
	struct drbd_resync_range range;
	u32 delay;

	while (drbd_resync_next_range(&r->scan, &tick,
				      drbd_rs_check_throttle(pd), &range)) {
		if (drbd_rs_make_request(pd, &range))
			continue;
		r->scan.cursor = range.bit;
		cut_short = true;
		break;
	}
	delay = drbd_resync_next_tick(tick.requested, blocks, cut_short);
	spin_lock_irq(&pd->dev->res->st.lock);
	/*
	 * Make up for a request that was rounded up beyond the budget, unless
	 * it is thin, or the next tick has been brought forward meanwhile.
	 */
	if (r->tick_due == due && !r->scan.discard_granularity)
		r->tick_due = r->tick_jiffies + msecs_to_jiffies(delay);
	drbd_rs_schedule(pd, delay);
	spin_unlock_irq(&pd->dev->res->st.lock);
}

/*
 * A thin resync requests at least one granule per tick while little is in
 * flight. That is free for zeroes, but data must keep to the configured rate.
 * Returns whether it is over a second ahead, @elapsed ns after the last call.
 */
static bool drbd_thin_rate_exceeded(struct drbd_peer_device *pd, u64 elapsed)
{
	struct drbd_resync *r = &pd->resync;
	u64 rate, allowed;

	guard(spinlock_irq)(&pd->dev->res->st.lock);
	rate = r->plan.nr ? pd->conf.c_max_rate : pd->conf.resync_rate;
	rate *= SZ_1K;
	/* What a higher rate has allowed could take minutes to make up for. */
	if (rate != r->thin_rate)
		r->thin_bytes = 0;
	r->thin_rate = rate;
	allowed = div_u64(rate * min_t(u64, elapsed, NSEC_PER_SEC),
			  NSEC_PER_SEC);
	r->thin_bytes -= rate ? min(allowed, r->thin_bytes) : r->thin_bytes;
	return r->thin_bytes > rate;
}

/* A request for less than a bitmap block would never clear its bit. */
static bool drbd_resync_check_request_size(struct drbd_peer_device *pd)
{
	const struct drbd_resync *r = &pd->resync;

	if (r->scan.max_size >> r->scan.own_shift)
		return true;
	drbd_err(pd, "protocol %u cannot resync bitmap blocks of %u KiB\n",
		 pd->conn->link.version, 1U << (r->scan.own_shift - 10));
	drbd_conn_lost(pd->conn, DRBD_C_DISCONNECTING);
	return false;
}

/* The caller holds a disk reference. */
static void drbd_resync_make_requests(struct drbd_peer_device *pd)
{
	struct drbd_resync *r = &pd->resync;
	struct drbd_transport_stats stats;
	bool wait, ahead, refused, skip, drain, unsuccessful;
	u64 last_tick = r->tick;
	unsigned long due;
	u32 blocks;
	u64 next;

	drbd_resync_init_scan(pd);
	if (!drbd_resync_check_request_size(pd))
		return;
	drbd_transport_stats(pd->conn->transport, DRBD_DATA_STREAM, &stats);
	spin_lock_irq(&pd->dev->res->st.lock);
	/*
	 * The source was not ready for the first requests: start over. A gap
	 * would split a discard, so a thin resync tries with a single request.
	 */
	refused = r->unsuccessful && !r->outstanding &&
		  pd->conn->link.features & DRBD_FF_RESYNC_DAGTAG &&
		  drbd_volume_out_of_sync(pd->dev, pd->conn->node_id) ==
		  r->progress.total;
	if (r->restart || refused)
		r->scan.cursor = 0;
	r->restart = false;
	skip = r->stop || drbd_req_disk(pd->dev) < DRBD_D_INCONSISTENT ||
	       stats.send_buffer_used > stats.send_buffer_size / 2;
	/*
	 * After a cancelled request, wait for those in flight. A source without
	 * dagtags cancels requests that conflict with writes, and would cancel
	 * an immediate retry too.
	 */
	unsuccessful = r->unsuccessful;
	drain = !skip && unsuccessful && r->outstanding;
	due = jiffies + msecs_to_jiffies(DRBD_RESYNC_TICK_MS);
	r->tick_due = due;
	drbd_resync_kick(pd, DRBD_RESYNC_TICK_MS);
	/* Wait until the bitmap has been filled for a full resync. */
	wait = drbd_any_peer_in(pd->dev, DRBD_R_STARTING_SYNC_T);
	spin_unlock_irq(&pd->dev->res->st.lock);
	if (wait)
		return;
	next = drbd_rs_find_bit(pd, r->scan.cursor, U64_MAX, true);
	ahead = next != DRBD_BM_NONE;
	/* Don't search the same clean area in each tick. */
	r->scan.cursor = ahead ? next : pd->dev->bm.layout.bits;
	if (!ahead || drain)
		drbd_rs_discard_all(pd);
	/* A reply may depend on a write that waits for a held discard. */
	drbd_rs_discard_old(pd);
	if (!drbd_resync_pass_continue(pd, ahead) || skip || drain ||
	    drbd_rs_backlogged(pd))
		return;
	WRITE_ONCE(r->unsuccessful, false);
	blocks = drbd_resync_controller_step(pd);
	if (r->scan.discard_granularity &&
	    drbd_thin_rate_exceeded(pd, r->tick - last_tick))
		return;
	if (r->scan.discard_granularity &&
	    (refused || (!blocks && READ_ONCE(r->in_flight) < MIN_WINDOW)))
		blocks = 1;
	if (blocks)
		drbd_resync_request_blocks(pd, blocks, unsuccessful, due);
}

/* Request more blocks, or finish the resync. Runs in the resync work. */
void drbd_resync_target_tick(struct drbd_peer_device *pd)
{
	struct drbd_device *dev = pd->dev;
	int slot = dev->uuids.slots[pd->conn->node_id].bitmap_index;

	if (slot < 0 || !drbd_get_ldev(dev))
		return;
	scoped_guard(spinlock_irq, &dev->res->st.lock)
		drbd_resync_progress(pd, drbd_resync_bits_left(pd));
	drbd_resync_make_requests(pd);
	drbd_put_ldev(dev);
}

/*
 * Resync target: blocks that are all zero on the source
 *
 * These are discarded rather than written, to keep a thin volume thin. Disks
 * prefer large discards, so adjacent blocks are merged: a block is held until
 * the reply for the next one arrives, or no more replies are expected.
 */

/* Time after which whole discard chunks, and then all blocks, are submitted. */
#define HOLD_CHUNKS	HZ
#define HOLD_ALL	(5 * HZ)

static void drbd_rs_discard_work(struct drbd_rs *first);

static void drbd_rs_start_discards(struct drbd_resync *r)
{
	struct drbd_rs *rs;

	while (r->discarding < DRBD_MAX_DISCARDS && !list_empty(&r->discards)) {
		rs = list_first_entry(&r->discards, struct drbd_rs, starved);
		list_del(&rs->starved);
		r->discarding++;
		drbd_rs_work(rs, drbd_rs_discard_work);
	}
}

/* Complete all requests of a merged discard. Drops the reference to @first. */
static void drbd_rs_group_written(struct drbd_rs *first, bool ok)
{
	enum drbd_rs_event event = ok ? DRBD_RS_WRITE_OK : DRBD_RS_WRITE_FAILED;
	struct drbd_states *st = &first->pd->dev->res->st;
	struct drbd_rs *rs;
	LIST_HEAD(group);

	spin_lock_irq(&st->lock);
	list_splice_init(&first->group, &group);
	drbd_target_event(first, event);
	while ((rs = list_first_entry_or_null(&group, struct drbd_rs, group))) {
		list_del_init(&rs->group);
		drbd_target_event(rs, event);
	}
	first->pd->resync.discarding--;
	drbd_rs_start_discards(&first->pd->resync);
	drbd_rs_put(first);
	spin_unlock_irq(&st->lock);
}

/* The disk is abandoned, and must be able to detach without the discard. */
static void drbd_rs_discard_timeout(void *arg)
{
	struct drbd_rs *first = arg;
	struct drbd_device *dev = first->pd->dev;

	drbd_rs_group_written(first, false);
	drbd_put_ldev(dev);
}

/*
 * Discard a merged group. The range must read back as zeroes afterwards. Drops
 * the reference to @first.
 */
static void drbd_rs_discard_work(struct drbd_rs *first)
{
	struct drbd_device *dev = first->pd->dev;
	bool aligned = READ_ONCE(dev->disk_conf.discard_zeroes_if_aligned);
	struct drbd_backing *backing;
	u64 sector = first->iv.first;
	struct block_device *bdev;
	u32 bytes = first->bytes;
	struct drbd_tracked_io io;
	struct drbd_rs *rs;
	unsigned int flags;
	int err;

	list_for_each_entry(rs, &first->group, group)
		bytes += rs->bytes;
	if ((drbd_oos_unsaved(dev) && !drbd_resync_write_bitmap(dev)) ||
	    !drbd_get_ldev(dev)) {
		drbd_rs_group_written(first, false);
		return;
	}
	backing = dev->backing;
	bdev = drbd_data_bdev(backing);
	flags = drbd_discard_peer_flags(DRBD_DISCARD_TRIM,
					bdev_max_discard_sectors(bdev),
					aligned);
	atomic64_add(bytes >> SECTOR_SHIFT, &dev->resync_sectors[WRITE]);
	if (!drbd_tracked_io_begin(backing, &io, drbd_rs_discard_timeout,
				   first))
		return;
	err = drbd_issue_discard(bdev, sector, bytes, flags, true);
	/* After a timeout, @dev may be gone. */
	if (!drbd_tracked_io_end(backing, &io))
		return;
	if (err)
		drbd_err_ratelimited(dev, "cannot discard for a resync at sector %llu: %d\n",
				     sector, err);
	drbd_rs_group_written(first, !err);
	if (err)
		drbd_rs_disk_error(dev);
	drbd_put_ldev(dev);
}

/* Submit the consecutive requests of @merge, starting at @first. */
static void drbd_rs_discard_submit(struct drbd_resync *r, struct drbd_rs *first,
				   const struct drbd_discard_merge *merge)
{
	struct drbd_rs *rs = first;
	u32 n;

	lockdep_assert_held(&first->pd->dev->res->st.lock);

	for (n = 0; n < merge->nr; n++, rs = list_next_entry(rs, entry)) {
		rs->held = false;
		r->held--;
		if (rs != first)
			list_add_tail(&rs->group, &first->group);
	}
	r->held_since = jiffies;
	list_add_tail(&first->starved, &r->discards);
	drbd_rs_start_discards(r);
}

static enum drbd_merge_reply drbd_rs_merge_class(const struct drbd_rs *rs)
{
	if (rs->held)
		return DRBD_MERGE_ZEROES;
	/* A zero block waiting for a conflicting write may still be merged. */
	if (rs->finished || rs->r.state == DRBD_RS_WRITING ||
	    (rs->r.state == DRBD_RS_RECEIVED && !rs->zeroes))
		return DRBD_MERGE_DATA;
	return DRBD_MERGE_NONE;
}

/*
 * Merge held requests. If @cut is not NULL, all up to that one are submitted.
 * Replies can arrive in any order, so otherwise stop at the first missing one:
 * a range after it could still grow at its start.
 */
static void drbd_rs_merge_up_to(struct drbd_peer_device *pd,
				const struct drbd_rs *cut)
{
	struct drbd_resync *r = &pd->resync;
	struct drbd_discard_merge merge = {};
	enum drbd_merge_verdict verdict;
	struct drbd_rs *first = NULL;
	struct drbd_rs *rs;
	u64 granularity = r->granularity >> SECTOR_SHIFT;

	if (!r->held)
		return;
	rs = list_first_entry(&r->targets, struct drbd_rs, entry);
	/* The open range can be very long, so go on where it ended. */
	if (r->open_nr && !cut &&
	    !list_is_last(&r->open_last->entry, &r->targets)) {
		first = r->open_first;
		merge.nr = r->open_nr;
		merge.sector = first->iv.first;
		merge.sectors = r->open_last->iv.last + 1 - merge.sector;
		rs = list_next_entry(r->open_last, entry);
	}
	while (!list_entry_is_head(rs, &r->targets, entry)) {
		enum drbd_merge_reply answer = drbd_rs_merge_class(rs);
		bool last =
			rs == cut ||
			(r->no_more && list_is_last(&rs->entry, &r->targets));

		if (cut && answer == DRBD_MERGE_NONE)
			answer = DRBD_MERGE_DATA;
		if (!merge.nr)
			first = rs;
		verdict = drbd_resync_merge_discard(&merge, rs->iv.first,
						    rs->bytes, answer, last,
						    granularity);
		if (verdict != DRBD_MERGE_CONTINUE) {
			drbd_rs_discard_submit(r, first, &merge);
			merge.nr = 0;
		}
		if (verdict == DRBD_MERGE_SUBMIT)
			continue;
		if (answer == DRBD_MERGE_NONE)
			break;
		if (rs == cut)
			cut = NULL;
		rs = list_next_entry(rs, entry);
	}
	r->open_first = first;
	r->open_last = list_prev_entry(rs, entry);
	r->open_nr = merge.nr;
}

/* Submit the held discards that cannot grow any further. */
void drbd_rs_merge(struct drbd_peer_device *pd)
{
	lockdep_assert_held(&pd->dev->res->st.lock);

	drbd_rs_merge_up_to(pd, NULL);
}

/*
 * Submit discards that have been held for too long, as writes on both nodes
 * wait for them. Prefer ending on a chunk boundary: a partial chunk must be
 * zeroed, which allocates it on a thin volume.
 *
 * HOLD_ALL also applies behind an unanswered request. On the source, that one
 * may wait for a write that spans both ranges, and so waits for the held one.
 */
void drbd_rs_discard_old(struct drbd_peer_device *pd)
{
	struct drbd_resync *r = &pd->resync;
	u32 chunk = max(r->granularity >> SECTOR_SHIFT, 1U);
	u32 within;
	struct drbd_rs *cut = NULL;
	struct drbd_rs *rs;
	bool all;

	guard(spinlock_irq)(&pd->dev->res->st.lock);
	if (!r->held || time_before(jiffies, r->held_since + HOLD_CHUNKS))
		return;
	all = time_after(jiffies, r->held_since + HOLD_ALL);
	list_for_each_entry(rs, &r->targets, entry) {
		if (!all && drbd_rs_merge_class(rs) == DRBD_MERGE_NONE)
			break;
		div_u64_rem(rs->iv.first + (rs->bytes >> SECTOR_SHIFT), chunk,
			    &within);
		if (rs->held && (all || !within))
			cut = rs;
	}
	drbd_rs_merge_up_to(pd, cut);
}

/*
 * No more requests will follow: submit the held discards after the last reply.
 * The time limits still apply, because the source may delay that reply for a
 * write that in turn waits for a held block.
 */
void drbd_rs_discard_all(struct drbd_peer_device *pd)
{
	drbd_rs_discard_old(pd);
	guard(spinlock_irq)(&pd->dev->res->st.lock);
	pd->resync.no_more = true;
	drbd_rs_merge(pd);
	if (pd->resync.outstanding)
		drbd_resync_kick(pd, DRBD_RESYNC_TICK_MS);
}
