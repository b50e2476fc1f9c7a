// SPDX-License-Identifier: GPL-2.0-only
/*
 * Online verify
 *
 * Differences are marked in the bitmap on both nodes, for a later resync. The
 * source (VerifyS) compares the digests.
 *
 * Each side finishes at the end of the device; the target learns of an earlier
 * stop from the source's state.
 */

#include <linux/blkdev.h>
#include <linux/string.h>

#include "../io/io.h"
#include "../meta/meta.h"
#include "../meta/size_rules.h"
#include "../net/net.h"
#include "../proto/packet_table.h"
#include "../state/log.h"
#include "../state/vector_rules.h"
#include "rate_rules.h"
#include "resync.h"

static bool drbd_ov_send_next_request(struct drbd_peer_device *pd);
static void drbd_ov_request_done(struct drbd_rs *rs,
				 enum drbd_verify_result result);

/* Log the out-of-sync and skipped ranges in @report. */
static void drbd_ov_report(struct drbd_peer_device *pd,
			   const struct drbd_verify_report *report)
{
	if (report->found.sectors)
		drbd_err(pd, "Out of sync: start=%llu, size=%llu (sectors)\n",
			 report->found.sector, report->found.sectors);
	if (report->busy.sectors)
		drbd_warn(pd, "Skipped verify, too busy: start=%llu, size=%llu (sectors)\n",
			  report->busy.sector, report->busy.sectors);
}

/* Start a verify at sector @start, as @source or as target. */
void drbd_ov_begin(struct drbd_peer_device *pd, bool source, u64 start)
{
	struct drbd_online_verify *ov = &pd->resync.verify;
	int shift = pd->dev->bm.layout.shift;

	lockdep_assert_held(&pd->dev->res->st.lock);

	/* A peer may count each request as one of its own blocks. */
	if (source)
		shift = max_t(int, shift, drbd_peer_bm_shift(pd));
	drbd_verify_start(&ov->v, get_capacity(pd->dev->disk), shift, start);
	if (source)
		drbd_verify_start_source(&ov->v, ov->to,
					 pd->conn->link.version);
	ov->running = true;
	ov->yield = false;
	ov->over = false;
	drbd_progress_start(&pd->resync.progress, ov->v.left,
			    drbd_resync_now_ms());
}

/* Mark the requests in flight as stale. The caller holds the state lock. */
static void drbd_ov_mark_requests_stale(struct drbd_online_verify *ov)
{
	struct drbd_rs *rs;

	while ((rs = list_first_entry_or_null(&ov->requests, struct drbd_rs,
					      entry))) {
		rs->stale = true;
		list_move_tail(&rs->entry, &ov->stale);
		if (rs->finished)
			drbd_rs_remove(rs);
	}
	ov->outstanding = 0;
}

/* The verify has finished or was interrupted. */
void drbd_ov_end(struct drbd_peer_device *pd)
{
	struct drbd_online_verify *ov = &pd->resync.verify;
	struct drbd_verify_report report;

	lockdep_assert_held(&pd->dev->res->st.lock);

	if (ov->running) {
		drbd_verify_end(&ov->v, &report);
		drbd_ov_report(pd, &report);
		ov->from = drbd_verify_resume(&ov->v);
	}
	drbd_ov_mark_requests_stale(ov);
	ov->running = false;
	ov->over = false;
	ov->asking = false;
}

void drbd_ov_lost(struct drbd_peer_device *pd)
{
	struct drbd_online_verify *ov = &pd->resync.verify;
	struct drbd_rs *rs;

	lockdep_assert_held(&pd->dev->res->st.lock);

	/* A request may have begun the verify ahead of the state change. */
	drbd_ov_end(pd);
	while ((rs = list_first_entry_or_null(&ov->stale, struct drbd_rs,
					      entry)))
		drbd_ov_request_done(rs, DRBD_VERIFY_SKIP);
}

static void drbd_ov_make_requests(struct drbd_peer_device *pd)
{
	struct drbd_online_verify *ov = &pd->resync.verify;
	struct drbd_states *st = &pd->dev->res->st;
	u32 blocks = drbd_resync_controller_step(pd);
	u32 done = 0;
	u32 delay;

	spin_lock_irq(&st->lock);
	/* The budget is in local bitmap blocks; the peer's may be larger. */
	blocks >>= ov->v.shift - pd->dev->bm.layout.shift;
	pd->resync.tick_due = jiffies + msecs_to_jiffies(DRBD_RESYNC_TICK_MS);
	spin_unlock_irq(&st->lock);
	while (done < blocks && !drbd_rs_check_throttle(pd) &&
	       drbd_ov_send_next_request(pd))
		done++;
	spin_lock_irq(&st->lock);
	/* A DRBD 9.3 peer only notices the stop if both disks are UpToDate. */
	if (ov->running && ov->yield &&
	    drbd_req_disk(pd->dev) == DRBD_D_UP_TO_DATE &&
	    pd->state.disk == DRBD_D_UP_TO_DATE) {
		drbd_warn(pd, "stopping online verify at sector %llu for a resync\n",
			  ov->v.position);
		ov->v.stop = ov->v.position;
		ov->yield = false;
	}
	/* The stop sector may have been lowered to one that we have passed. */
	if (ov->running && !ov->outstanding &&
	    ov->v.position >= min(ov->v.stop, ov->v.capacity))
		ov->over = true;
	delay = drbd_resync_next_tick(done, blocks, false);
	drbd_rs_schedule(pd, ov->over ? 0 : delay);
	spin_unlock_irq(&st->lock);
}

/* Save and report the result, after the state change that ends the verify. */
void drbd_ov_done(struct drbd_peer_device *pd)
{
	struct drbd_resource *res = pd->dev->res;
	const struct drbd_verify *v = &pd->resync.verify.v;
	u64 bits = drbd_volume_out_of_sync(pd->dev, pd->conn->node_id);

	drbd_resync_write_bitmap(pd->dev);
	drbd_info(pd, "Online verify done (%llu ms; %llu KB skipped)\n",
		  drbd_resync_now_ms() - pd->resync.progress.start,
		  v->skipped / 2);
	if (!bits)
		return;
	drbd_alert(pd, "Online verify found %llu %uk blocks out of sync!\n",
		   bits, 1U << (pd->dev->bm.layout.shift - 10));
	drbd_helper_call_async(res, pd->dev, pd->conn, "out-of-sync");
}

/* Are there bits for the peer, and all from a verify? A reconnect drops those. */
static bool drbd_ov_has_findings(struct drbd_peer_device *pd)
{
	struct drbd_device *dev = pd->dev;
	int slot = dev->uuids.slots[pd->conn->node_id].bitmap_index;

	guard(spinlock)(&dev->bm_lock);
	return dev->bm.verified & drbd_bm_slot_mask(slot) &&
	       drbd_bm_weight(&dev->bm, slot);
}

/*
 * A verify can take hours, and no resync can start meanwhile. May we reconnect
 * to abort it? Not on a link of the Primary, or while there is none and the two
 * may have to take over: that could cost quorum, or get the peer fenced.
 */
bool drbd_ov_can_abort(struct drbd_peer_device *pd)
{
	struct drbd_states *st = &pd->dev->res->st;
	int c = drbd_states_conn(st, pd->conn->node_id);
	struct drbd_peer_device *other;
	unsigned long volume;

	lockdep_assert_held(&st->lock);

	if (!drbd_repl_is_verify(drbd_pd_repl(pd)) ||
	    st->s.old.role == DRBD_ROLE_PRIMARY ||
	    st->s.conn[c].old.peer_role == DRBD_ROLE_PRIMARY)
		return false;
	xa_for_each(&pd->conn->peer_devices, volume, other) {
		if (other != pd && drbd_ov_has_findings(other))
			return false;
	}
	return drbd_state_peer_is_primary(&st->s);
}

/* The verify part of the resync work. @due: it is time for more requests. */
void drbd_ov_work(struct drbd_peer_device *pd, bool due)
{
	struct drbd_online_verify *ov = &pd->resync.verify;
	struct drbd_states *st = &pd->dev->res->st;
	enum drbd_repl repl;
	bool over;

	spin_lock_irq(&st->lock);
	repl = drbd_resync_repl(pd);
	over = ov->over && !ov->outstanding;
	due = due && ov->asking;
	spin_unlock_irq(&st->lock);
	if (!drbd_repl_is_verify(repl))
		return;
	/* Ping first, so that our state does not overtake the results. */
	if (over && drbd_ping_peer(pd->conn) && drbd_verify_finish(pd))
		drbd_ov_done(pd);
	if (over || repl != DRBD_R_VERIFY_S || !due || !drbd_get_ldev(pd->dev))
		return;
	drbd_ov_make_requests(pd);
	drbd_put_ldev(pd->dev);
}

/*
 * Merging the source's bitmap has removed its slot from &drbd_bitmap.verified.
 * Undo that if it has added no bit.
 */
void drbd_ov_bitmap_received(struct drbd_peer_device *pd)
{
	struct drbd_device *dev = pd->dev;
	int slot = dev->uuids.slots[pd->conn->node_id].bitmap_index;
	u64 bits = pd->resync.repair_bits;

	lockdep_assert_held(&dev->res->st.lock);

	guard(spinlock)(&dev->bm_lock);
	if (bits && bits == drbd_bm_weight(&dev->bm, slot))
		dev->bm.verified |= drbd_bm_slot_mask(slot);
}

/*
 * The slots in which a resync from @pd need not mark what it writes. If it only
 * repairs what a verify has found, it brings nothing new for UpToDate peers.
 * Bits for them could make this disk their source, although it was just found
 * to be damaged.
 */
u32 drbd_ov_repair_skips(struct drbd_peer_device *pd)
{
	struct drbd_device *dev = pd->dev;
	const struct drbd_uuid_slot *slots = dev->uuids.slots;
	const struct drbd_state_vector *s = &dev->res->st.s;
	int d = drbd_states_dev(&dev->res->st, dev->volume);
	u32 skip = drbd_bm_slot_mask(slots[pd->conn->node_id].bitmap_index);
	unsigned int c;

	lockdep_assert_held(&dev->res->st.lock);

	if (!(READ_ONCE(dev->bm.verified) & skip))
		return 0;
	for (c = 0; c < s->nconn; c++) {
		int slot = slots[s->conn[c].node_id].bitmap_index;

		if (drbd_state_pd(s, d, c)->old.disk == DRBD_D_UP_TO_DATE)
			skip |= drbd_bm_slot_mask(slot);
	}
	return skip;
}

/* Fill in the verify progress for user space. */
void drbd_ov_fill_stats(struct drbd_peer_device *pd,
			struct drbd_peer_device_state *to)
{
	const struct drbd_online_verify *ov = &pd->resync.verify;
	const struct drbd_verify *v = &ov->v;

	lockdep_assert_held(&pd->dev->res->st.lock);

	if (!ov->running)
		return;
	to->ov_start_sector = v->start;
	to->ov_stop_sector = v->stop;
	to->ov_left = v->left << (v->shift - SECTOR_SHIFT);
	to->ov_position = v->source ? v->position :
			  v->capacity - min(v->capacity, to->ov_left);
	to->ov_skipped = v->skipped;
}

/*
 * Online verify: comparing one block
 *
 * The source requests the digest of a block, reads its own copy when the reply
 * arrives, and sends the result. Meanwhile each side has an interval in the
 * tree. It blocks nothing (but see drbd_ov_reserve()); an overlapping write
 * invalidates the result.
 *
 * A write that only one side had at the time of its read would look like a
 * difference. So with DRBD_FF_RESYNC_DAGTAG each packet carries its sender's
 * dagtag of the Primary, and the receiver does not read before it has reached
 * that dagtag too.
 */

/* Has the request already ended, for example by a connection loss? */
static bool drbd_ov_request_ended(const struct drbd_rs *rs)
{
	return rs->finished || list_empty(&rs->entry);
}

/* Account results in request order, to report adjacent blocks as one range. */
static void drbd_ov_account_results(struct drbd_peer_device *pd)
{
	struct drbd_online_verify *ov = &pd->resync.verify;
	struct drbd_verify_report report;
	struct drbd_rs *rs;

	while ((rs = list_first_entry_or_null(&ov->requests, struct drbd_rs,
					      entry)) &&
	       rs->finished) {
		ov->over |= drbd_verify_result(&ov->v, rs->iv.first, rs->bytes,
					       rs->result, &report);
		ov->outstanding--;
		drbd_ov_report(pd, &report);
		drbd_rs_remove(rs);
	}
	drbd_resync_progress(pd, ov->v.left);
	if (!ov->outstanding && ov->over)
		drbd_resync_kick(pd, 0);
}

/* Record the result of @rs, which may drop its last reference. */
static void drbd_ov_request_done(struct drbd_rs *rs,
				 enum drbd_verify_result result)
{
	struct drbd_peer_device *pd = rs->pd;

	lockdep_assert_held(&rs->pd->dev->res->st.lock);

	if (result == DRBD_VERIFY_OUT_OF_SYNC)
		drbd_oos_set_by_verify(pd->dev, pd->conn->node_id, rs->iv.first,
				       rs->bytes);
	drbd_rs_clear_in_flight(rs);
	drbd_interval_remove(pd->dev, &rs->iv);
	list_del_init(&rs->parked);
	rs->result = result;
	rs->finished = true;
	if (rs->stale)
		drbd_rs_remove(rs);
	else
		drbd_ov_account_results(pd);
}

static void drbd_ov_compare_digest(struct drbd_rs *rs, const u8 *digest,
				   int size);
static void drbd_ov_queue_digest(struct drbd_rs *rs, const u8 *digest,
				 int size);

/* Digest the block that was read, and drop a reference. */
static void drbd_ov_digest_block(struct drbd_rs *rs)
{
	struct drbd_states *st = &rs->pd->dev->res->st;
	struct bio *bio = rs->bio;
	u8 digest[DRBD_WIRE_MAX_DIGEST] = {};
	int size = -EIO;

	if (!rs->failed)
		size = drbd_verify_digest(rs->pd->conn, bio, digest);
	drbd_payload_free(bio);
	spin_lock_irq(&st->lock);
	rs->bio = NULL;
	drbd_rs_put_pages(rs);
	if (!drbd_ov_request_ended(rs) && rs->compares)
		drbd_ov_compare_digest(rs, digest, size);
	else if (!drbd_ov_request_ended(rs))
		drbd_ov_queue_digest(rs, digest, size);
	drbd_rs_put(rs);
	spin_unlock_irq(&st->lock);
}

/*
 * Insert the interval of @rs, which overlapping writes then mark. Without
 * dagtags the peer reads at once, so it may miss any local write that it has
 * not confirmed yet. Such a write is still in the tree.
 */
static void drbd_ov_watch(struct drbd_rs *rs)
{
	struct drbd_device *dev = rs->pd->dev;
	struct drbd_interval *iv = NULL;

	drbd_interval_insert_verify(dev, &rs->iv);
	/* A packet can only name the dagtag of one node. */
	rs->iv.marked |= hweight64(drbd_rs_writers(rs)) > 1;
	if (rs->pd->conn->link.features & DRBD_FF_RESYNC_DAGTAG)
		return;
	while ((iv = drbd_interval_next(dev, rs->iv.first, rs->bytes, iv)))
		rs->iv.marked |= iv->st.kind == DRBD_INTERVAL_LOCAL_WRITE;
}

static void drbd_ov_unblocked(struct drbd_interval *iv)
{
	drbd_rs_read(container_of(iv, struct drbd_rs, iv),
		     drbd_ov_digest_block);
}

/*
 * An 8.4 peer that compares cannot skip a block, and does not notice our
 * writes. Wait until it has confirmed those under way, and hold back new ones
 * until its result.
 */
static bool drbd_ov_reserve(struct drbd_rs *rs)
{
	rs->iv.st.flags |= DRBD_INTERVAL_RESERVED;
	rs->iv.unblocked = drbd_ov_unblocked;
	drbd_interval_insert(rs->pd->dev, &rs->iv);
	return !drbd_interval_blocked(rs->pd->dev, &rs->iv);
}

/* Read the block once we have all the writes that the peer had. */
static void drbd_ov_read_after_dagtag(struct drbd_rs *rs)
{
	lockdep_assert_held(&rs->pd->dev->res->st.lock);

	if (drbd_rs_dagtag_waits(rs)) {
		/* Only an UpToDate disk is sure to get them. */
		if (drbd_req_disk(rs->pd->dev) == DRBD_D_UP_TO_DATE)
			drbd_rs_park(rs);
		else
			drbd_ov_dagtag_reached(rs, true);
		return;
	}
	if (!rs->compares && !drbd_conn_is_84(rs->pd->conn))
		drbd_ov_watch(rs);
	else if (!rs->compares && !drbd_ov_reserve(rs))
		return;
	drbd_rs_read(rs, drbd_ov_digest_block);
}

/* Send the source's request, or the target's reply with its digest. */
static void drbd_ov_send_block(struct drbd_connection *conn,
			       struct drbd_send_work *job, bool cancel)
{
	struct drbd_rs *rs = container_of(job, struct drbd_rs, job);
	struct drbd_resource *res = conn->res;
	u32 nr = drbd_wire_number_for(&conn->link, rs->compares ?
				      DRBD_P_OV_DAGTAG_REQ :
				      DRBD_P_OV_DAGTAG_REPLY);
	union drbd_wire_body body = {};
	int volume = rs->pd->dev->volume;
	bool go;

	spin_lock_irq(&res->st.lock);
	go = !cancel && !drbd_ov_request_ended(rs);
	if (go && conn->link.features & DRBD_FF_RESYNC_DAGTAG)
		drbd_rs_take_dagtag(rs);
	body.block = drbd_rs_wire_block(rs);
	spin_unlock_irq(&res->st.lock);
	if (go)
		drbd_send_packet(conn, nr, volume, &body, rs->digest,
				 rs->compares ? 0 : rs->digest_size);
	spin_lock_irq(&res->st.lock);
	drbd_rs_put(rs);
	spin_unlock_irq(&res->st.lock);
}

/* Verify source */

/* Request the digest of the next block; false if that is not possible now. */
static bool drbd_ov_send_next_request(struct drbd_peer_device *pd)
{
	struct drbd_resync *r = &pd->resync;
	struct drbd_online_verify *ov = &r->verify;
	struct drbd_resource *res = pd->dev->res;
	struct drbd_rs *rs = drbd_rs_alloc();
	u64 sector;
	bool ok;
	u32 size;

	if (!rs)
		return false;
	spin_lock_irq(&res->st.lock);
	ok = pd->conn->out.up && !r->gone &&
	     drbd_pd_repl(pd) == DRBD_R_VERIFY_S &&
	     list_empty(&r->starved) &&
	     drbd_verify_next(&ov->v, &sector, &size);
	if (ok) {
		drbd_rs_add(rs, pd, DRBD_INTERVAL_VERIFY, sector, size,
			    ++res->serial);
		rs->compares = true;
		rs->in_flight = true;
		r->in_flight += size >> SECTOR_SHIFT;
		drbd_rs_set_pending(rs, true);
		ov->outstanding++;
		drbd_ov_watch(rs);
		drbd_rs_queue_send(rs, drbd_ov_send_block);
	}
	spin_unlock_irq(&res->st.lock);
	if (!ok)
		drbd_rs_free_unused(rs);
	return ok;
}

/* Account the result only after sending, or the verify could end first. */
static void drbd_ov_send_result(struct drbd_connection *conn,
				struct drbd_send_work *job, bool cancel)
{
	struct drbd_rs *rs = container_of(job, struct drbd_rs, job);

	if (!cancel)
		drbd_rs_send_block(rs, DRBD_P_OV_RESULT_ID,
				   drbd_next_seq(rs->pd));
	spin_lock_irq(&conn->res->st.lock);
	if (!drbd_ov_request_ended(rs))
		drbd_ov_request_done(rs, rs->result);
	drbd_rs_put(rs);
	spin_unlock_irq(&conn->res->st.lock);
}

static void drbd_ov_queue_result(struct drbd_rs *rs,
				 enum drbd_verify_result result)
{
	lockdep_assert_held(&rs->pd->dev->res->st.lock);

	rs->result = result;
	rs->job.run = drbd_ov_send_result;
	if (drbd_acks_queue(rs->pd->conn, &rs->job))
		rs->refs++;
}

static void drbd_ov_compare_digest(struct drbd_rs *rs, const u8 *digest,
				   int size)
{
	struct drbd_peer_device *pd = rs->pd;
	/* Without dagtags, a write of the peer may still be on its way here. */
	bool al_active = !(pd->conn->link.features & DRBD_FF_RESYNC_DAGTAG) &&
			 !drbd_conn_is_84(pd->conn) && drbd_rs_extent_in_al(rs);

	if (drbd_req_disk(pd->dev) < DRBD_D_INCONSISTENT || rs->iv.marked ||
	    al_active)
		drbd_ov_queue_result(rs, DRBD_VERIFY_SKIP);
	else if (size == rs->digest_size && !memcmp(digest, rs->digest, size))
		drbd_ov_queue_result(rs, DRBD_VERIFY_IN_SYNC);
	else
		drbd_ov_queue_result(rs, DRBD_VERIFY_OUT_OF_SYNC);
}

static struct drbd_rs *drbd_ov_find_request(struct drbd_peer_device *pd,
					    const struct drbd_wire_block *b,
					    bool compares)
{
	struct drbd_rs *rs = drbd_rs_find(pd, DRBD_INTERVAL_VERIFY, b->sector,
					  b->blksize, b->block_id);

	lockdep_assert_held(&pd->dev->res->st.lock);

	return rs && rs->compares == compares ? rs : NULL;
}

/* Handle P_OV_REPLY or P_OV_DAGTAG_REPLY. An error drops the connection. */
int drbd_ov_got_digest(struct drbd_connection *conn,
		       struct drbd_peer_device *pd, struct drbd_packet *p)
{
	const struct drbd_wire_block *b = &p->body.block;
	struct drbd_rs *rs;

	guard(spinlock_irq)(&conn->res->st.lock);
	rs = drbd_ov_find_request(pd, b, true);
	/* A request that is no longer in flight has already had its reply. */
	if (!rs || !rs->in_flight || !list_empty(&rs->job.entry))
		return drbd_rs_unexpected_reply(pd, p->kind->name, b->sector);
	drbd_rs_account_reply(rs);
	rs->digest_size = p->tail_len;
	memcpy(rs->digest, p->tail, p->tail_len);
	drbd_rs_want_dagtag(rs, b);
	if (drbd_req_disk(pd->dev) < DRBD_D_INCONSISTENT)
		drbd_ov_queue_result(rs, DRBD_VERIFY_SKIP);
	else
		drbd_ov_read_after_dagtag(rs);
	return 0;
}

/*
 * Handle P_RS_CANCEL[_AHEAD] or P_NEG_RS_DREPLY, under the state lock. Returns
 * false if it does not refer to a verify request.
 */
bool drbd_ov_cancelled(struct drbd_peer_device *pd,
		       const struct drbd_wire_block *b)
{
	struct drbd_rs *rs = drbd_ov_find_request(pd, b, true);

	if (!rs || !rs->in_flight)
		return false;
	drbd_rs_account_reply(rs);
	drbd_ov_request_done(rs, DRBD_VERIFY_SKIP);
	return true;
}

/* Verify target */

static void drbd_ov_cancel_request(struct drbd_rs *rs, u16 number)
{
	drbd_rs_ack(rs, number);
	drbd_ov_request_done(rs, DRBD_VERIFY_SKIP);
}

/*
 * Cancel @rs and return true, unless it can be answered with a digest. Checked
 * when the request arrives and again after reading the block.
 */
static bool drbd_ov_refuse_request(struct drbd_rs *rs, enum drbd_disk disk)
{
	u32 version = rs->pd->conn->link.version;

	if (disk >= DRBD_D_OUTDATED && drbd_pd_repl(rs->pd) == DRBD_R_AHEAD &&
	    version >= DRBD_PROTO_CANCEL_AHEAD) {
		drbd_ov_cancel_request(rs, DRBD_P_RS_CANCEL_AHEAD);
		return true;
	}
	/* An 8.4 peer would never finish after a cancel. */
	if (disk >= DRBD_D_OUTDATED &&
	    (!rs->iv.marked || version < DRBD_PROTO_9_MIN))
		return false;
	drbd_ov_cancel_request(rs, DRBD_P_RS_CANCEL);
	return true;
}

/* After a read error the digest is all zero, so the block differs. */
static void drbd_ov_queue_digest(struct drbd_rs *rs, const u8 *digest, int size)
{
	struct drbd_peer_device *pd = rs->pd;

	if (drbd_ov_refuse_request(rs, drbd_req_disk(pd->dev)))
		return;
	rs->digest_size = size > 0 ? size : pd->conn->link.verify_digest;
	memcpy(rs->digest, digest, rs->digest_size);
	drbd_rs_queue_send(rs, drbd_ov_send_block);
}

/* The first requests may overtake a COMMIT relayed by another node. */
static bool drbd_ov_running(struct drbd_peer_device *pd)
{
	enum drbd_repl repl = drbd_pd_repl(pd);

	if (drbd_req_disk(pd->dev) < DRBD_D_INCONSISTENT)
		return false;
	return repl == DRBD_R_VERIFY_T ||
	       (repl == DRBD_R_ESTABLISHED &&
		(pd->last_conn == DRBD_R_VERIFY_S ||
		 drbd_twopc_in_progress(pd->dev->res)));
}

/* Handle P_OV_REQUEST or P_OV_DAGTAG_REQ. An error drops the connection. */
int drbd_ov_got_request(struct drbd_connection *conn,
			struct drbd_peer_device *pd, struct drbd_packet *p)
{
	const struct drbd_wire_block *b = &p->body.block;
	struct drbd_online_verify *ov = &pd->resync.verify;
	enum drbd_disk disk;
	struct drbd_rs *rs;

	if (drbd_check_packet_range(pd, p, b->sector, b->blksize))
		return -EPROTO;
	rs = drbd_rs_alloc_or_cancel(pd, b);
	if (!rs)
		return 0;
	guard(spinlock_irq)(&conn->res->st.lock);
	/* The volume is being deleted, and nothing would wait for @rs. */
	if (pd->resync.gone) {
		drbd_rs_free_unused(rs);
		return 0;
	}
	disk = drbd_req_disk(pd->dev);
	drbd_rs_add(rs, pd, DRBD_INTERVAL_VERIFY, b->sector, b->blksize,
		    b->block_id);
	drbd_rs_want_dagtag(rs, b);
	if (!drbd_ov_running(pd) || drbd_rs_over_limit(pd)) {
		/* Not part of the results: need not wait for earlier ones. */
		rs->stale = true;
		drbd_ov_cancel_request(rs, drbd_pd_repl(pd) == DRBD_R_AHEAD ?
				       DRBD_P_RS_CANCEL_AHEAD :
				       DRBD_P_RS_CANCEL);
		return 0;
	}
	/* The first request tells us the start sector. */
	if (!ov->running)
		drbd_ov_begin(pd, false, b->sector);
	ov->outstanding++;
	/* We cannot reply without a verify-alg. */
	if (!conn->link.verify_digest)
		disk = DRBD_D_DISKLESS;
	if (!drbd_ov_refuse_request(rs, disk))
		drbd_ov_read_after_dagtag(rs);
	return 0;
}

/* Handle P_OV_RESULT[_ID], in softirq context under the state lock. */
int drbd_ov_result(struct drbd_peer_device *pd, const struct drbd_wire_block *b)
{
	struct drbd_rs *rs = drbd_ov_find_request(pd, b, false);

	if (!rs || !rs->digest_size)
		return drbd_rs_unexpected_reply(pd, "result", b->sector);
	drbd_ov_request_done(rs, b->result);
	return 0;
}

/*
 * The writes that @rs waited for have arrived, or their node is @lost. Called
 * under the state lock.
 */
void drbd_ov_dagtag_reached(struct drbd_rs *rs, bool lost)
{
	if (!lost)
		drbd_ov_read_after_dagtag(rs);
	else if (rs->compares)
		drbd_ov_queue_result(rs, DRBD_VERIFY_SKIP);
	else
		drbd_ov_cancel_request(rs, DRBD_P_RS_CANCEL);
}

/*
 * Rechecking the bits that are left between two UpToDate disks
 *
 * A bit only says that a block may differ, and after failures some remain that
 * no resync is going to clear. A resync just for them would make a good disk
 * Inconsistent, and leave bits for its other peers in turn. So each marked
 * block is read from both disks, which changes no state, and its bit is cleared
 * if they are equal.
 * For the others, see drbd_resync_differing_peers().
 *
 * A result only counts if no write overlapped the request, and if no disk has
 * changed its state and no bit was set since the pass began. If a crash undoes
 * a write that made the blocks equal, the activity log sets the bit again.
 */

/*
 * Delay before a pass, in jiffies. It leaves time for the resyncs and packets
 * that follow a state change. If either node is Primary, a failover may come at
 * any time, so the delay is short. Not after a resize: the peer may still be
 * growing, and a read beyond its end is a protocol error.
 *
 * Without a Primary, the first node to find a difference becomes the source.
 * One that has just been a sync target goes first, to pass on what it got, or
 * two versions of a block could be resynced around the cluster forever.
 */
static unsigned long drbd_recheck_delay(struct drbd_device *dev, int node)
{
	const struct drbd_state_vector *s = &dev->res->st.s;
	u32 slot = drbd_bm_slot_mask(dev->uuids.slots[node].bitmap_index);
	unsigned int c = drbd_states_conn(&dev->res->st, node);
	struct drbd_peer_device *pd;

	if ((s->old.role == DRBD_ROLE_PRIMARY ||
	     s->conn[c].old.peer_role == DRBD_ROLE_PRIMARY) &&
	    !(READ_ONCE(dev->bm.grown) & slot))
		return HZ / 10;
	for (c = 0; c < s->nconn; c++) {
		pd = drbd_device_peer(dev, s->conn[c].node_id);
		if (pd && jiffies - pd->resync.tick_jiffies < HZ)
			return HZ;
	}
	return 2 * HZ;
}

static u32 drbd_recheck_slot_mask(struct drbd_peer_device *pd)
{
	int slot = pd->dev->uuids.slots[pd->conn->node_id].bitmap_index;

	return drbd_bm_slot_mask(slot);
}

/* Discard all results so far, and begin a new pass if bits are set. */
void drbd_recheck_restart(struct drbd_peer_device *pd)
{
	struct drbd_device *dev = pd->dev;

	lockdep_assert_held(&dev->res->st.lock);

	pd->resync.recheck.differs = false;
	scoped_guard(spinlock, &dev->bm_lock)
		dev->bm.rechecked &= ~drbd_recheck_slot_mask(pd);
	if (drbd_volume_out_of_sync(dev, pd->conn->node_id))
		drbd_resync_kick(pd, 0);
	else
		pd->resync.lacks = false;
}

/*
 * What an online verify has found is left to the administrator, unless the slot
 * has other bits too. The metadata does not tell the two kinds apart, so that
 * only holds until the next attach.
 */
bool drbd_recheck_allowed(struct drbd_peer_device *pd)
{
	const struct drbd_state_pd *sp = drbd_pd_state(pd);

	lockdep_assert_held(&pd->dev->res->st.lock);

	return drbd_resync_repl(pd) == DRBD_R_ESTABLISHED && !pd->resync.gone &&
	       drbd_req_disk(pd->dev) == DRBD_D_UP_TO_DATE &&
	       sp->old.disk == DRBD_D_UP_TO_DATE && !sp->old.resync_susp_user &&
	       !(READ_ONCE(pd->dev->bm.verified) & drbd_recheck_slot_mask(pd));
}

/*
 * A state change that leaves the disks alone must not set a pass back, or a
 * node that keeps coming and going would starve it.
 * But a demotion may have cleared the way for the resync of what was found.
 */
void drbd_recheck_continue(struct drbd_peer_device *pd)
{
	struct drbd_recheck *rc = &pd->resync.recheck;

	if (rc->bit == DRBD_BM_NONE || !drbd_recheck_allowed(pd) ||
	    !(READ_ONCE(pd->dev->bm.rechecked) & drbd_recheck_slot_mask(pd)) ||
	    !drbd_volume_out_of_sync(pd->dev, pd->conn->node_id))
		drbd_recheck_restart(pd);
	else if (rc->differs)
		queue_delayed_work(drbd_wait_wq, &pd->dev->ask_work, 0);
}

/*
 * End the request, if any. The next one follows at c-max-rate or slower. Busy
 * applications slow that down to c-min-rate, but by at most a tick per request.
 */
void drbd_recheck_end_request(struct drbd_peer_device *pd)
{
	struct drbd_recheck *rc = &pd->resync.recheck;
	struct drbd_rs *rs = rc->rs;
	u32 ms;

	lockdep_assert_held(&pd->dev->res->st.lock);

	if (!rs)
		return;
	ms = pd->conf.c_max_rate ? rs->bytes / pd->conf.c_max_rate : 0;
	if (drbd_device_in_flight(pd->dev) && pd->conf.c_min_rate)
		ms = clamp(rs->bytes / pd->conf.c_min_rate, ms,
			   ms + DRBD_RESYNC_TICK_MS);
	rc->due = jiffies + msecs_to_jiffies(ms);
	rc->rs = NULL;
	drbd_interval_remove(pd->dev, &rs->iv);
	drbd_rs_put(rs);
	drbd_resync_kick(pd, ms);
}

static void drbd_recheck_send_request(struct drbd_connection *conn,
				      struct drbd_send_work *job, bool cancel)
{
	struct drbd_rs *rs = container_of(job, struct drbd_rs, job);
	const union drbd_wire_body body = { .block = drbd_rs_wire_block(rs) };
	int volume = rs->pd->dev->volume;

	spin_lock_irq(&conn->res->st.lock);
	drbd_rs_set_pending(rs, true);
	drbd_rs_put(rs);
	spin_unlock_irq(&conn->res->st.lock);
	if (!cancel)
		drbd_send_packet(conn, DRBD_P_DATA_REQUEST, volume, &body, NULL,
				 0);
}

static void drbd_recheck_read_done(struct drbd_rs *rs)
{
	struct drbd_peer_device *pd = rs->pd;
	/* Don't hold mempool pages that our reply to a peer's read may need. */
	bool reserve = drbd_payload_from_reserve(rs->bio);

	guard(spinlock_irq)(&pd->dev->res->st.lock);
	drbd_rs_put_pages(rs);
	pd->resync.recheck.again |= reserve;
	pd->resync.recheck.unsettled |= rs->failed;
	if (rs->failed || reserve || !drbd_recheck_allowed(pd) ||
	    !drbd_rs_queue_send(rs, drbd_recheck_send_request))
		drbd_recheck_end_request(pd);
	drbd_rs_put(rs);
}

/* Returns true if the reply is for our request. Needs the state lock. */
static bool drbd_recheck_take_reply(struct drbd_peer_device *pd, u64 sector,
				    u32 bytes, u64 id)
{
	struct drbd_rs *rs = pd->resync.recheck.rs;

	if (!rs || !rs->pending || rs->iv.id != id || rs->iv.first != sector ||
	    rs->bytes != bytes)
		return false;
	drbd_rs_set_pending(rs, false);
	return true;
}

/* Handle P_NEG_DREPLY, under the state lock. False if it is not for us. */
bool drbd_recheck_refused(struct drbd_peer_device *pd,
			  const struct drbd_wire_block *b)
{
	if (!drbd_recheck_take_reply(pd, b->sector, b->blksize, b->block_id))
		return false;
	pd->resync.recheck.unsettled = true;
	drbd_recheck_end_request(pd);
	return true;
}

static void drbd_recheck_apply_result(struct drbd_rs *rs, bool equal)
{
	struct drbd_peer_device *pd = rs->pd;
	u64 referee = pd->resync.recheck.referee;
	struct drbd_device *dev = pd->dev;
	int node = pd->conn->node_id;

	lockdep_assert_held(&dev->res->st.lock);

	if (rs->iv.marked ||
	    (!equal && drbd_actlog_in_use(dev, rs->iv.first, rs->bytes))) {
		pd->resync.recheck.again = true;
		return;
	}
	if (!equal && referee && !drbd_volume_out_of_sync(dev, __ffs64(referee)))
		pd->resync.recheck.peer_deviates = true;
	guard(spinlock)(&dev->bm_lock);
	if (!(dev->bm.rechecked & ~dev->bm_sending & drbd_recheck_slot_mask(pd)))
		return;
	pd->resync.recheck.differs |= !equal;
	pd->resync.recheck.unsettled |= !equal;
	/* Have the next handshake resync the peer, despite equal UUIDs. */
	if (!equal) {
		dev->synced |= drbd_node_mask(node);
		dev->bm.obsolete &= ~drbd_recheck_slot_mask(pd);
	}
	if (equal &&
	    drbd_bm_clear(&dev->bm, dev->uuids.slots[node].bitmap_index,
			  drbd_bm_range_inner(&dev->bm.layout, rs->iv.first,
					      rs->bytes)))
		drbd_bm_mark_partial_nodes(dev, drbd_node_mask(node));
}

/*
 * Is this disk about to become the peer's target without a bitmap exchange? In
 * state Established, the only one that allows a recheck, that is a grown area.
 */
static bool drbd_recheck_is_probe(struct drbd_peer_device *pd)
{
	return pd->resync.start_direct && pd->resync.start_target;
}

/* Handle P_DATA_REPLY. Returns -EOPNOTSUPP if it is not for us. */
int drbd_recheck_got_data(struct drbd_peer_device *pd, struct drbd_packet *p)
{
	const struct drbd_wire_data *d = &p->body.data;
	u32 bytes = drbd_integrity_bytes(pd->conn, p);
	struct drbd_states *st = &pd->dev->res->st;
	bool compare, equal;
	struct drbd_rs *rs;
	struct bio *bio;

	scoped_guard(spinlock_irq, &st->lock) {
		if (!drbd_recheck_take_reply(pd, d->sector, bytes, d->block_id))
			return -EOPNOTSUPP;
		rs = pd->resync.recheck.rs;
		rs->refs++;
	}
	bio = drbd_integrity_receive(pd->conn, p, d->sector);
	compare = !IS_ERR(bio) && rs->bio;
	equal = compare && drbd_payload_equal(rs->bio, bio, bytes);
	spin_lock_irq(&st->lock);
	if (compare && drbd_recheck_allowed(pd))
		drbd_recheck_apply_result(rs, equal);
	/* The source could still fail while before-resync-target runs. */
	if (!IS_ERR(bio) && drbd_recheck_is_probe(pd) &&
	    pd->resync.helper_done && !pd->resync.helper_busy) {
		pd->resync.recheck.served = true;
		pd->resync.start_due = jiffies;
	}
	drbd_recheck_end_request(pd);
	drbd_rs_put(rs);
	spin_unlock_irq(&st->lock);
	if (IS_ERR(bio))
		return PTR_ERR(bio);
	drbd_payload_free(bio);
	return 0;
}

/* Begin a pass if one is needed. Returns true if its next step is due. */
static bool drbd_recheck_due(struct drbd_peer_device *pd)
{
	struct drbd_recheck *rc = &pd->resync.recheck;
	struct drbd_device *dev = pd->dev;
	long wait;

	guard(spinlock_irq)(&dev->res->st.lock);
	if (rc->rs || !drbd_recheck_allowed(pd) || drbd_recheck_is_probe(pd))
		return false;
	if (!(READ_ONCE(dev->bm.rechecked) & drbd_recheck_slot_mask(pd))) {
		if (!drbd_volume_out_of_sync(dev, pd->conn->node_id))
			return false;
		*rc = (struct drbd_recheck) {
			.due = jiffies +
			       drbd_recheck_delay(dev, pd->conn->node_id),
		};
		rc->began = rc->due;
		scoped_guard(spinlock, &dev->bm_lock)
			dev->bm.rechecked |= drbd_recheck_slot_mask(pd);
	}
	wait = rc->due - jiffies;
	if (rc->bit != DRBD_BM_NONE && wait > 0)
		drbd_resync_kick(pd, jiffies_to_msecs(wait));
	return rc->bit != DRBD_BM_NONE && wait <= 0;
}

/* Read the marked blocks at the cursor; false if there are no more. */
static bool drbd_recheck_next_request(struct drbd_peer_device *pd)
{
	struct drbd_recheck *rc = &pd->resync.recheck;
	struct drbd_device *dev = pd->dev;
	int slot = dev->uuids.slots[pd->conn->node_id].bitmap_index;
	u32 max = drbd_protocol_max_bio(pd->conn->link.version);
	struct drbd_bm_range bits = { rc->bit, U64_MAX };
	unsigned int shift = dev->bm.layout.shift;
	struct drbd_rs *rs;
	u64 sector, end;

	rc->bit = drbd_bm_slot_find(&dev->bm, slot, bits, true);
	if (rc->bit == DRBD_BM_NONE)
		return false;
	bits = (struct drbd_bm_range) { rc->bit + 1, rc->bit + (max >> shift) };
	if (drbd_recheck_is_probe(pd))
		bits.end = bits.start;
	sector = rc->bit << (shift - SECTOR_SHIFT);
	rc->bit = min(drbd_bm_slot_find(&dev->bm, slot, bits, false), bits.end);
	end = min_t(u64, rc->bit << (shift - SECTOR_SHIFT),
		    get_capacity(dev->disk));
	if (end <= sector) {
		rc->bit = DRBD_BM_NONE;
		return false;
	}
	rs = drbd_rs_alloc();
	guard(spinlock_irq)(&dev->res->st.lock);
	if (!rs) {
		rc->bit = sector >> (shift - SECTOR_SHIFT);
		drbd_resync_kick(pd, DRBD_RESYNC_TICK_MS);
		return true;
	}
	drbd_rs_add(rs, pd, DRBD_INTERVAL_VERIFY, sector,
		    (end - sector) << SECTOR_SHIFT, 0);
	/* On the wire this is a remote read, which always has an id. */
	rs->iv.id = ++dev->res->serial;
	list_del_init(&rs->entry);
	rc->rs = rs;
	drbd_interval_insert_verify(dev, &rs->iv);
	/* A probe compares nothing, and our new area need not be readable. */
	if (drbd_recheck_is_probe(pd)) {
		if (!drbd_recheck_allowed(pd) ||
		    !drbd_rs_queue_send(rs, drbd_recheck_send_request))
			drbd_recheck_end_request(pd);
		return true;
	}
	drbd_rs_read(rs, drbd_recheck_read_done);
	return true;
}

/*
 * DRBD 9.3 reconnects on a P_DATA_REQUEST that arrives when it has gone Ahead.
 * A recheck takes that risk, but a probe is not worth it. The peer does not
 * tell its on-congestion policy, so assume it is ours.
 */
static bool drbd_peer_may_go_ahead(struct drbd_peer_device *pd)
{
	return pd->state.role == DRBD_ROLE_PRIMARY &&
	       pd->conn->conf.on_congestion == DRBD_CONGESTION_PULL_AHEAD;
}

/*
 * An UpToDate disk must not become the target of a source whose disk has
 * failed. The source only sends that P_STATE after its local-io-error handler,
 * so have it serve a read first. Returns false if the resync has to wait.
 */
bool drbd_probe_source(struct drbd_peer_device *pd)
{
	struct drbd_recheck *rc = &pd->resync.recheck;
	bool sent;

	scoped_guard(spinlock_irq, &pd->dev->res->st.lock) {
		/* A source that has started first may withhold writes. */
		if (rc->served || !drbd_recheck_allowed(pd) ||
		    drbd_peer_may_go_ahead(pd) ||
		    drbd_repl_is_source(pd->last_conn))
			return true;
		pd->resync.start_due = jiffies + HZ / 10;
		if (rc->rs)
			return false;
		drbd_recheck_restart(pd);
		rc->bit = 0;
	}
	if (!drbd_get_ldev(pd->dev))
		return true;
	sent = drbd_recheck_next_request(pd);
	drbd_put_ldev(pd->dev);
	return !sent;
}

/*
 * A read may succeed next time, and a difference may be a write that had only
 * reached one of the disks. The delay doubles, up to about an hour, as a bad
 * sector can stall a disk for seconds. Reads that fail at once, as without a
 * path to the disk, cost little. So if nothing differs and the pass was short,
 * the limit is 8 seconds, and the blocks are compared soon after a repair.
 */
static void drbd_recheck_repeat_later(struct drbd_peer_device *pd)
{
	struct drbd_recheck *rc = &pd->resync.recheck;
	bool cheap = !rc->differs && time_before(jiffies, rc->began + HZ);
	unsigned int ms = MSEC_PER_SEC << min(rc->repeats, cheap ? 3 : 12);

	rc->repeats = min(rc->repeats + 1, cheap ? 3 : 12);
	rc->unsettled = false;
	rc->again = false;
	rc->bit = 0;
	rc->due = jiffies + msecs_to_jiffies(ms);
	rc->began = rc->due;
	drbd_resync_kick(pd, ms);
}

/*
 * Call after clearing bits without a resync. As long as the last UUIDs that the
 * peer got report bits, it leaves this node out of P_PEERS_IN_SYNC. Its next
 * sync target would then keep its bits for this node, and resync it.
 */
void drbd_report_bits_cleared(struct drbd_peer_device *pd)
{
	scoped_guard(spinlock_irq, &pd->dev->res->st.lock) {
		if (!pd->told.bits || drbd_conn_is_84(pd->conn) ||
		    drbd_resync_repl(pd) != DRBD_R_ESTABLISHED ||
		    pd->dev->res->st.s.old.role == DRBD_ROLE_PRIMARY ||
		    drbd_volume_out_of_sync(pd->dev, pd->conn->node_id))
			return;
	}
	drbd_send_uuids(pd, 0);
}

/*
 * Two Secondaries still differ in a second pass, so one of them differs from
 * the disk of their Primary. No node may have bits for that. Mark these blocks
 * for the Primary too: that recheck repairs this disk, or shows that the peer's
 * is the one to resync. The caller holds a disk reference.
 */
static noinline_for_stack void
drbd_recheck_with_primary(struct drbd_peer_device *pd)
{
	struct drbd_recheck *rc = &pd->resync.recheck;
	struct drbd_device *dev = pd->dev;
	struct drbd_peer_device *primary;
	int node = pd->conn->node_id;
	struct drbd_uuid_env env;
	u64 primaries;
	u32 slot;

	scoped_guard(spinlock_irq, &dev->res->st.lock) {
		drbd_volume_uuid_env(dev, &env);
		primaries = drbd_uuid_authoritative(&env);
		if (!rc->differs || !rc->unsettled || !rc->repeats ||
		    env.role == DRBD_ROLE_PRIMARY ||
		    hweight64(primaries) != 1 || primaries == rc->referee)
			return;
		primary = drbd_device_peer(dev, __ffs64(primaries));
		if (!primary || primary == pd || !drbd_recheck_allowed(primary))
			return;
		slot = drbd_recheck_slot_mask(primary);
		rc->referee = primaries;
		rc->peer_deviates = false;
	}
	drbd_bm_slot_merge(dev, dev->uuids.slots[node].bitmap_index, slot);
	guard(spinlock_irq)(&dev->res->st.lock);
	drbd_device_bits_set(dev, slot);
}

/* The recheck part of the resync work */
void drbd_recheck_work(struct drbd_peer_device *pd)
{
	struct drbd_recheck *rc = &pd->resync.recheck;
	struct drbd_device *dev = pd->dev;
	bool more;

	if (!drbd_recheck_due(pd) || !drbd_get_ldev(dev))
		return;
	more = drbd_recheck_next_request(pd);
	if (!more)
		drbd_recheck_with_primary(pd);
	drbd_put_ldev(dev);
	if (more)
		return;
	drbd_resync_write_bitmap(dev);
	drbd_event_ops->peer_device(pd);
	drbd_report_bits_cleared(pd);
	guard(spinlock_irq)(&dev->res->st.lock);
	/* Forget an earlier difference after a pass that found all equal. */
	rc->differs &= rc->unsettled || rc->again;
	if (rc->differs) {
		drbd_warn(pd, "is UpToDate, but marked blocks differ\n");
		mod_delayed_work(drbd_wait_wq, &dev->ask_work, 0);
		/*
		 * That resync needs equal UUIDs. Ours changes with a resync
		 * from a third node, and we then offer a comparison by
		 * DRBD_UUID_FLAG_GOT_STABLE. A peer ignores that unless it is
		 * Established, as when it is about to be our source. Offer it
		 * again: it starts an ordinary resync from the newer disk.
		 *
		 * Before protocol 120, a comparison is also the only way to
		 * start a resync of just the marked blocks.
		 */
		if (!drbd_uuid_equal(pd->uuids.current_uuid,
				     dev->uuids.current_uuid) ||
		    (pd->conn->link.version < DRBD_PROTO_KEEP_BITS &&
		     !drbd_conn_is_84(pd->conn))) {
			pd->resync.todo |= DRBD_RESYNC_COMPARE;
			drbd_resync_kick(pd, 0);
		}
	}
	if (rc->unsettled || rc->differs)
		drbd_recheck_repeat_later(pd);
	else if (rc->again)
		drbd_recheck_restart(pd);
}
