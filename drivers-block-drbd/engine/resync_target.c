// SPDX-License-Identifier: GPL-2.0-only
/*
 * Resync target: choosing blocks to request, and the life cycle of a request
 */

#include "../core/state_predicates.h"
#include "../core/wire_compat.h"
#include "digest.h"
#include "packets.h"
#include "payload.h"
#include "receiver.h"
#include "resync_io.h"
#include "volume.h"

#define PROTO_OWN_IDS	122

static int target_event(struct drbd_rs *rs, enum drbd_rs_event event);

static enum drbd_disk own_disk(struct drbd_device *dev)
{
	int d = drbd_states_dev(&dev->res->st, dev->volume);

	return d < 0 ? DRBD_D_DISKLESS : dev->res->st.s.dev[d].old.disk;
}

static enum drbd_repl repl_of(struct drbd_peer_device *pd)
{
	struct drbd_state_pd *sp = drbd_states_pd(&pd->dev->res->st, pd->conn->node_id,
						  pd->dev->volume);

	return sp ? sp->old.repl : DRBD_R_OFF;
}

static struct drbd_rs_target target_ctx(struct drbd_rs *rs)
{
	struct drbd_peer_device *pd = rs->pd;

	return (struct drbd_rs_target) {
		.csums = pd->resync.csums,
		.has_disk = own_disk(pd->dev) >= DRBD_D_INCONSISTENT,
		.dagtags = pd->conn->link.features & DRBD_FF_RESYNC_DAGTAG,
		.al_active = drbd_extents_active(pd->dev, rs->iv.first, rs->bytes),
		.source_stable = pd->uuids_valid && pd->uuids.flags & DRBD_UUID_FLAG_STABLE,
	};
}

static int send_request(struct drbd_connection *conn, struct drbd_job *job, bool cancel)
{
	struct drbd_rs *rs = container_of(job, struct drbd_rs, job);
	bool dagtags = conn->link.features & DRBD_FF_RESYNC_DAGTAG, known = true, go;
	struct drbd_resource *res = conn->res;
	u8 digest[DRBD_WIRE_MAX_DIGEST], digest_size = rs->digest_size;
	u32 number = DRBD_P_RS_DAGTAG_REQ;
	union drbd_wire_body body = {};
	int volume = rs->pd->dev->volume;
	int rv = 0;

	spin_lock_irq(&res->st.lock);
	go = !cancel && rs->r.state == DRBD_RS_SENT;
	if (go && dagtags)
		known = drbd_rs_take_dagtag(rs->pd, &rs->want);
	body.block = (struct drbd_wire_block) {
		.sector = rs->iv.first,
		.block_id = rs->iv.id,
		.blksize = rs->bytes,
		.dagtag = rs->want.dagtag,
		.dagtag_node_id = rs->want.dagtag ? rs->want.node : 0,
	};
	memcpy(digest, rs->digest, digest_size);
	if (digest_size)
		number = DRBD_P_RS_CSUM_DAGTAG_REQ;
	else if (rs->thin)
		number = DRBD_P_RS_THIN_DAGTAG_REQ;
	/* The reply may arrive before we return; don't use rs after this. */
	drbd_rs_put(rs);
	spin_unlock_irq(&res->st.lock);
	if (!known) {
		drbd_err(conn, "two Primaries write during a resync\n");
		drbd_conn_lost(conn, DRBD_C_DISCONNECTING);
	} else if (go) {
		rv = drbd_send_packet(conn, drbd_wire_number_for(&conn->link, number), volume,
				      &body, digest, digest_size);
	}
	return rv;
}

/* If our own block is unreadable, request it without a digest. */
static void has_read(struct drbd_rs *rs)
{
	struct drbd_states *st = &rs->pd->dev->res->st;
	struct bio *bio = rs->bio;
	int size = -EIO;

	if (!rs->failed) {
		drbd_payload_rewind(bio, rs->iv.first, rs->bytes);
		size = drbd_csums_digest(rs->pd->conn, bio, rs->digest);
	}
	drbd_payload_free(bio);
	spin_lock_irq(&st->lock);
	rs->bio = NULL;
	drbd_rs_put_pages(rs);
	rs->digest_size = max(size, 0);
	/* The resync may have ended in the meantime. */
	if (!drbd_repl_is_target(repl_of(rs->pd)))
		target_event(rs, DRBD_RS_LOST);
	target_event(rs, DRBD_RS_READ_OK);
	drbd_rs_put(rs);
	spin_unlock_irq(&st->lock);
}

static void target_read(struct drbd_rs *rs)
{
	drbd_rs_read(rs, has_read);
}

static void target_again(struct drbd_rs *rs)
{
	struct drbd_states *st = &rs->pd->dev->res->st;

	spin_lock_irq(&st->lock);
	/* The peer may no longer be our source. */
	if (rs->r.state == DRBD_RS_WAITING && !drbd_interval_blocked(rs->pd->dev, &rs->iv))
		target_event(rs, drbd_repl_is_target(repl_of(rs->pd)) ? DRBD_RS_FREE :
									 DRBD_RS_LOST);
	drbd_rs_put(rs);
	spin_unlock_irq(&st->lock);
}

/* Called during a tree walk, so it must not remove any interval. */
static void target_unblocked(struct drbd_interval *iv)
{
	struct drbd_rs *rs = container_of(iv, struct drbd_rs, iv);

	if (rs->r.state == DRBD_RS_WAITING &&
	    (!(rs->pd->conn->link.features & DRBD_FF_RESYNC_DAGTAG) ||
	     !drbd_repl_is_target(repl_of(rs->pd))))
		drbd_rs_work(rs, target_again);
	else
		target_event(rs, DRBD_RS_FREE);
}

static void target_lock(struct drbd_rs *rs)
{
	rs->iv.send_only = true;
	drbd_interval_insert(rs->pd->dev, &rs->iv);
	if (!drbd_interval_blocked(rs->pd->dev, &rs->iv))
		target_event(rs, DRBD_RS_FREE);
}

static void target_relock(struct drbd_rs *rs)
{
	rs->iv.send_only = false;
	drbd_interval_advance(rs->pd->dev, &rs->iv, DRBD_INTERVAL_RECEIVED);
	if (!drbd_interval_blocked(rs->pd->dev, &rs->iv))
		target_event(rs, DRBD_RS_FREE);
}

static void target_send(struct drbd_rs *rs)
{
	drbd_interval_advance(rs->pd->dev, &rs->iv, DRBD_INTERVAL_READY_TO_SEND);
	rs->job.run = send_request;
	if (drbd_sender_queue(rs->pd->conn, &rs->job))
		rs->refs++;
}

void drbd_rs_target_written(struct drbd_rs *rs, bool ok)
{
	target_event(rs, ok ? DRBD_RS_WRITE_OK : DRBD_RS_WRITE_FAILED);
}

static void written(struct drbd_rs *rs, bool ok)
{
	struct drbd_states *st = &rs->pd->dev->res->st;
	struct bio *bio = rs->bio;
	unsigned long irq;

	spin_lock_irqsave(&st->lock, irq);
	rs->bio = NULL;
	drbd_rs_target_written(rs, ok);
	drbd_rs_put(rs);
	spin_unlock_irqrestore(&st->lock, irq);
	drbd_payload_free(bio);
}

static void write_done(struct bio *bio)
{
	struct drbd_rs *rs = bio->bi_private;
	struct drbd_device *dev = rs->pd->dev;
	bool ok = !bio->bi_status;

	if (!ok)
		drbd_err_ratelimited(dev, "cannot write resync data at sector %llu: %d\n",
				     rs->iv.first, blk_status_to_errno(bio->bi_status));
	written(rs, ok);
	if (!ok)
		drbd_rs_disk_error(dev);
	drbd_volume_put_disk(dev);
}

static void submit_write(struct drbd_rs *rs)
{
	blk_opf_t opf = REQ_OP_WRITE;

	if (drbd_bits_unsaved(rs->pd->dev))
		opf |= REQ_FUA;
	if (!drbd_rs_submit(rs, opf, write_done))
		written(rs, false);
}

static void target_write(struct drbd_rs *rs)
{
	drbd_interval_advance(rs->pd->dev, &rs->iv, DRBD_INTERVAL_SUBMITTED);
	drbd_peer_writes_replaced(rs->pd->dev, rs->iv.first, rs->bytes);
	if (rs->zeroes) {
		rs->held = true;
		if (!rs->pd->resync.held++)
			rs->pd->resync.held_since = jiffies;
	} else {
		drbd_rs_work(rs, submit_write);
	}
	drbd_rs_merge(rs->pd);
}

/* No reply to @rs is expected any more. Called under the state lock. */
void drbd_rs_uncount(struct drbd_rs *rs)
{
	if (rs->counted)
		rs->pd->resync.in_flight -= rs->bytes >> SECTOR_SHIFT;
	drbd_rs_set_pending(rs, false);
	rs->counted = false;
}

/* Run the next turn within @ms milliseconds. */
void drbd_rs_schedule(struct drbd_peer_device *pd, unsigned int ms)
{
	struct drbd_resync *r = &pd->resync;
	unsigned long due = jiffies + msecs_to_jiffies(ms);

	lockdep_assert_held(&pd->dev->res->st.lock);

	if (time_before(due, r->turn_due))
		r->turn_due = due;
	drbd_resync_kick(pd, ms);
}

/*
 * Account for a reply. If nothing is in flight any more, the next turn may be
 * brought forward.
 */
void drbd_rs_answered(struct drbd_rs *rs)
{
	struct drbd_peer_device *pd = rs->pd;
	struct drbd_resync *r = &pd->resync;
	struct drbd_resync_early early;
	int delay;

	lockdep_assert_held(&rs->pd->dev->res->st.lock);

	drbd_rs_uncount(rs);
	r->answered += rs->bytes >> SECTOR_SHIFT;
	if (r->in_flight)
		return;
	early = (struct drbd_resync_early) {
		.target = rs->iv.st.kind == DRBD_INTERVAL_RESYNC_WRITE,
		.unsuccessful = r->unsuccessful,
		.answered = r->answered,
		.in_flight = r->in_flight,
		.elapsed = jiffies - r->turn_jiffies,
		.hz = HZ,
		.c_max_rate = READ_ONCE(pd->conf.c_max_rate),
		.max_bio_size = DRBD_RESYNC_MAX_SIZE >> 10,
		.fixed_rate = pd->conf.c_plan_ahead ? 0 : pd->conf.resync_rate,
	};
	delay = drbd_resync_early_turn(&early);
	if (delay >= 0)
		drbd_rs_schedule(pd, jiffies_to_msecs(delay));
}

/* Report finished requests to third nodes, in request order. */
static void progress(struct drbd_peer_device *pd)
{
	struct drbd_in_sync_range ranges[DRBD_IN_SYNC_RANGES];
	struct drbd_resync *r = &pd->resync;
	unsigned int i, n;
	struct drbd_rs *rs;

	while ((rs = list_first_entry_or_null(&r->targets, struct drbd_rs, entry)) && rs->over) {
		n = drbd_in_sync_done(&r->walk, rs->iv.first, rs->bytes, ranges);
		for (i = 0; i < n; i++)
			drbd_in_sync_tell(pd->dev, pd->conn->node_id, &ranges[i]);
		rs->over = false;
		list_del_init(&rs->entry);
		drbd_rs_put(rs);
	}
}

/*
 * The controller counts replies, not writes, so received data would pile up in
 * front of a slow disk.
 */
static bool backlogged(struct drbd_peer_device *pd)
{
	struct drbd_resync *r = &pd->resync;

	guard(spinlock_irq)(&pd->dev->res->st.lock);
	r->backlogged = r->unwritten >= pd->conn->conf.max_buffers;
	return r->backlogged;
}

static void unbacklog(struct drbd_rs *rs)
{
	struct drbd_resync *r = &rs->pd->resync;

	r->unwritten -= rs->unwritten;
	if (r->backlogged && r->unwritten < rs->pd->conn->conf.max_buffers) {
		r->backlogged = false;
		drbd_rs_schedule(rs->pd, 0);
	}
}

static void release(struct drbd_rs *rs, bool done)
{
	struct drbd_peer_device *pd = rs->pd;

	unbacklog(rs);
	drbd_rs_uncount(rs);
	drbd_interval_remove(pd->dev, &rs->iv);
	pd->resync.outstanding--;
	if (done)
		rs->over = true;
	else
		list_del_init(&rs->entry);
	if (!done)
		drbd_rs_put(rs);
	progress(pd);
	if (!pd->resync.outstanding && repl_of(pd) != DRBD_R_SYNC_TARGET)
		drbd_resync_kick(pd, 0);
}

static void change_bits(struct drbd_rs *rs, int actions)
{
	struct drbd_peer_device *pd = rs->pd;
	struct drbd_device *dev = pd->dev;
	int node = pd->conn->node_id;

	if (actions & DRBD_RS_SET_ALL)
		drbd_bits_change(dev, GENMASK(dev->bm.layout.slots - 1, 0), 0, rs->iv.first,
				 rs->bytes);
	if (actions & DRBD_RS_SET)
		drbd_bits_peer(dev, node, rs->iv.first, rs->bytes, true);
	if (actions & DRBD_RS_CLEAR)
		drbd_bits_peer(dev, node, rs->iv.first, rs->bytes, false);
	if (actions & DRBD_RS_FAILED)
		pd->resync.progress.failed += drbd_rs_bits(rs);
	if (actions & DRBD_RS_SAME)
		pd->resync.same += rs->bytes >> dev->bm.layout.shift;
}

/* At most one of the actions triggers another event, and it comes last. */
static void act(struct drbd_rs *rs, int actions)
{
	struct drbd_peer_device *pd = rs->pd;
	struct drbd_resync *r = &pd->resync;

	if (actions & DRBD_RS_ANSWERED)
		drbd_rs_answered(rs);
	change_bits(rs, actions);
	if (actions & DRBD_RS_UNSUCCESSFUL)
		r->unsuccessful = true;
	if (actions & DRBD_RS_STOP)
		r->stop = true;
	if (actions & DRBD_RS_UNSTABLE)
		pd->dev->resync_stable = false;
	if (actions & DRBD_RS_SEND_ACK)
		drbd_rs_ack(rs, DRBD_P_RS_WRITE_ACK);
	if (actions & DRBD_RS_SEND_NEG)
		drbd_rs_ack(rs, pd->conn->link.version >= PROTO_OWN_IDS ? DRBD_P_RS_NEG_ACK :
									 DRBD_P_NEG_ACK);
	if (actions & DRBD_RS_MERGE)
		rs->zeroes = true;
	if (actions & DRBD_RS_READ)
		target_read(rs);
	else if (actions & DRBD_RS_LOCK)
		target_lock(rs);
	else if (actions & DRBD_RS_SEND)
		target_send(rs);
	else if (actions & DRBD_RS_RELOCK)
		target_relock(rs);
	else if (actions & DRBD_RS_WRITE)
		target_write(rs);
	if (actions & DRBD_RS_RELEASE)
		release(rs, actions & DRBD_RS_PROGRESS);
}

/* If the result has DRBD_RS_RELEASE, @rs may have been freed. */
static int target_event(struct drbd_rs *rs, enum drbd_rs_event event)
{
	struct drbd_rs_target ctx = target_ctx(rs);
	int actions = drbd_rs_target_event(&rs->r, event, &ctx);

	lockdep_assert_held(&rs->pd->dev->res->st.lock);

	if (actions > 0)
		act(rs, actions);
	return actions;
}

void drbd_rs_target_lost(struct drbd_rs *rs)
{
	target_event(rs, DRBD_RS_LOST);
}

/*
 * An 8.4 source drops requests without an answer once it knows that our disk
 * is gone. So they are cancelled then, and answers that still come are ignored.
 */
static bool abandoned_84(struct drbd_peer_device *pd)
{
	lockdep_assert_held(&pd->dev->res->st.lock);
	return drbd_conn_is_84(pd->conn) &&
	       own_disk(pd->dev) < DRBD_D_INCONSISTENT;
}

/* Cancel the requests that have not been sent yet. */
void drbd_rs_cancel_waiting(struct drbd_peer_device *pd)
{
	struct drbd_rs *rs;
	LIST_HEAD(todo);

	lockdep_assert_held(&pd->dev->res->st.lock);

	list_splice_init(&pd->resync.targets, &todo);
	while ((rs = list_first_entry_or_null(&todo, struct drbd_rs, entry))) {
		list_move_tail(&rs->entry, &pd->resync.targets);
		if (!rs->over && (rs->r.state == DRBD_RS_WAITING ||
				  (rs->r.state == DRBD_RS_SENT && abandoned_84(pd))))
			target_event(rs, DRBD_RS_LOST);
	}
}

/* Drop finished requests that have not been reported to third nodes. */
void drbd_rs_forget(struct drbd_peer_device *pd)
{
	struct drbd_rs *rs, *next;

	lockdep_assert_held(&pd->dev->res->st.lock);

	list_for_each_entry_safe(rs, next, &pd->resync.targets, entry) {
		if (!rs->over)
			continue;
		rs->over = false;
		list_del_init(&rs->entry);
		drbd_rs_put(rs);
	}
}

/* The source has newer data for this range than our pending requests bring. */
void drbd_rs_overwritten(struct drbd_peer_device *pd, u64 sector, u32 bytes)
{
	struct drbd_states *st = &pd->dev->res->st;
	struct drbd_interval *iv = NULL;

	spin_lock_irq(&st->lock);
	while ((iv = drbd_interval_next(pd->dev, sector, bytes, iv))) {
		if (iv->st.kind == DRBD_INTERVAL_RESYNC_WRITE && iv->st.node == pd->conn->node_id)
			target_event(container_of(iv, struct drbd_rs, iv), DRBD_RS_OVERWRITTEN);
	}
	spin_unlock_irq(&st->lock);
}

static int unexpected(struct drbd_peer_device *pd, const char *packet, u64 sector)
{
	drbd_err(pd, "%s for sector %llu, which was not requested\n", packet, sector);
	return -EPROTO;
}

/*
 * Data that matches no request. The source keeps the range locked until it gets
 * an ack.
 */
static int refuse_data(struct drbd_peer_device *pd, struct drbd_packet *p,
		       u64 sector, u32 bytes)
{
	const union drbd_wire_body body = {
		.block = {
			.sector = sector, .block_id = DRBD_WIRE_ID_SYNCER, .blksize = bytes,
		},
	};

	scoped_guard(spinlock_irq, &pd->dev->res->st.lock) {
		if (!abandoned_84(pd))
			return unexpected(pd, p->kind->name, sector);
	}
	return drbd_send_packet(pd->conn, DRBD_P_NEG_ACK, pd->dev->volume, &body,
				NULL, 0);
}

/* While its job is still queued, the peer cannot know the request. */
static bool answerable(const struct drbd_rs *rs)
{
	return rs && rs->r.state == DRBD_RS_SENT && list_empty(&rs->job.entry);
}

static u64 id_of(struct drbd_peer_device *pd, u64 id)
{
	return pd->conn->link.version >= PROTO_OWN_IDS ? id : DRBD_WIRE_ID_SYNCER;
}

/* Handle P_RS_DATA_REPLY. An error drops the connection. */
int drbd_rs_got_data(struct drbd_peer_device *pd, struct drbd_packet *p)
{
	struct drbd_resource *res = pd->dev->res;
	const struct drbd_wire_data *d = &p->body.data;
	struct drbd_device *dev = pd->dev;
	u32 bytes = drbd_integrity_bytes(pd->conn, p);
	int actions = -EPROTO;
	struct drbd_rs *rs;
	struct bio *bio;

	if (bytes > DRBD_RESYNC_MAX_SIZE || bytes & (SECTOR_SIZE - 1))
		return unexpected(pd, p->kind->name, d->sector);
	bio = drbd_integrity_receive(pd->conn, p, d->sector);
	if (IS_ERR(bio))
		return PTR_ERR(bio);
	spin_lock_irq(&res->st.lock);
	rs = drbd_rs_find(pd, DRBD_INTERVAL_RESYNC_WRITE, d->sector, bytes,
			  id_of(pd, d->block_id));
	if (answerable(rs)) {
		pd->received += bytes >> SECTOR_SHIFT;
		if (own_disk(dev) >= DRBD_D_INCONSISTENT) {
			rs->unwritten = DIV_ROUND_UP(bytes, PAGE_SIZE);
			pd->resync.unwritten += rs->unwritten;
			rs->bio = bio;
			bio = NULL;
		}
		actions = target_event(rs, DRBD_RS_GOT_DATA);
	}
	spin_unlock_irq(&res->st.lock);
	if (bio)
		drbd_payload_free(bio);
	if (actions < 0)
		return refuse_data(pd, p, d->sector, bytes);
	if (actions & DRBD_RS_TELL_TARGETS)
		drbd_resync_tell_targets(pd, d->sector, bytes);
	return 0;
}

/* Handle P_RS_DEALLOCATED[_ID]. An error drops the connection. */
int drbd_rs_got_zeroes(struct drbd_peer_device *pd, struct drbd_packet *p)
{
	const struct drbd_wire_block *b = &p->body.block;
	struct drbd_resource *res = pd->dev->res;
	int actions = -EPROTO;
	struct drbd_rs *rs;

	spin_lock_irq(&res->st.lock);
	rs = drbd_rs_find(pd, DRBD_INTERVAL_RESYNC_WRITE, b->sector, b->blksize,
			  id_of(pd, b->block_id));
	if (answerable(rs) && rs->thin)
		actions = target_event(rs, DRBD_RS_GOT_ZEROES);
	spin_unlock_irq(&res->st.lock);
	if (actions < 0)
		return refuse_data(pd, p, b->sector, b->blksize);
	if (actions & DRBD_RS_TELL_TARGETS)
		drbd_resync_tell_targets(pd, b->sector, b->blksize);
	return 0;
}

/* Handle a reply without data, in softirq context. */
int drbd_rs_got_answer(struct drbd_peer_device *pd, enum drbd_rs_event event,
		       const struct drbd_wire_block *b)
{
	struct drbd_rs *rs = drbd_rs_find(pd, DRBD_INTERVAL_RESYNC_WRITE, b->sector, b->blksize,
					  id_of(pd, b->block_id));

	lockdep_assert_held(&pd->dev->res->st.lock);

	if (!answerable(rs) || target_event(rs, event) < 0)
		return abandoned_84(pd) ? 0 : unexpected(pd, "answer", b->sector);
	drbd_rs_merge(pd);
	return 0;
}

static u64 next_bit(void *bitmap, u64 bit)
{
	struct drbd_peer_device *pd = bitmap;
	struct drbd_device *dev = pd->dev;
	const struct drbd_bm_layout *layout = &dev->bm.layout;
	int slot = dev->uuids.slots[pd->conn->node_id].bitmap_index;
	struct drbd_bm_range range = { .start = bit };
	u64 found = DRBD_BM_NONE;

	while (range.start < layout->bits && found == DRBD_BM_NONE) {
		range.end = min(drbd_bm_page_end(layout, slot, range.start), layout->bits);
		spin_lock_irq(&dev->bm_lock);
		found = drbd_bm_find_set(&dev->bm, slot, range);
		spin_unlock_irq(&dev->bm_lock);
		range.start = range.end;
		cond_resched();
	}
	return found;
}

static bool all_mirror(struct drbd_device *dev)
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

static void mirror_all(struct drbd_device *dev)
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

/* Returns true if more blocks may be requested. */
static bool pass_goes_on(struct drbd_peer_device *pd, bool ahead)
{
	struct drbd_resource *res = pd->dev->res;
	struct drbd_resync *r = &pd->resync;
	enum drbd_resync_pass_end end;

	spin_lock_irq(&res->st.lock);
	r->pass.bits_ahead = ahead;
	r->pass.flushing = drbd_flush_pending(&res->flush);
	r->pass.outstanding = r->outstanding;
	r->pass.all_mirror = all_mirror(pd->dev);
	r->pass.failed = r->progress.failed;
	r->pass.weight = drbd_volume_out_of_sync(pd->dev, pd->conn->node_id);
	end = drbd_resync_pass_end(&r->pass);
	spin_unlock_irq(&res->st.lock);
	switch (end) {
	case DRBD_PASS_GOES_ON:
		return true;
	case DRBD_PASS_AGAIN:
		r->scan.cursor = 0;
		return true;
	case DRBD_PASS_MIRROR:
		mirror_all(pd->dev);
		return false;
	case DRBD_PASS_FINISHED:
		drbd_resync_target_over(pd);
		return false;
	}
	return false;
}

static bool make_request(struct drbd_peer_device *pd, const struct drbd_resync_piece *piece)
{
	struct drbd_resource *res = pd->dev->res;
	struct drbd_resync *r = &pd->resync;
	struct drbd_rs *rs = drbd_rs_alloc(GFP_NOWAIT | __GFP_NOWARN);
	bool ok;

	if (!rs) {
		WRITE_ONCE(r->unsuccessful, true);
		return false;
	}
	spin_lock_irq(&res->st.lock);
	ok = pd->conn->out.up && !r->gone && repl_of(pd) == DRBD_R_SYNC_TARGET;
	if (ok) {
		drbd_rs_add(rs, pd, DRBD_INTERVAL_RESYNC_WRITE, piece->sector, piece->size,
			    id_of(pd, ++res->serial));
		rs->iv.unblocked = target_unblocked;
		rs->counted = true;
		rs->thin = piece->thin;
		r->no_more = false;
		r->outstanding++;
		r->in_flight += piece->size >> SECTOR_SHIFT;
		drbd_rs_set_pending(rs, true);
		target_event(rs, DRBD_RS_START);
	}
	spin_unlock_irq(&res->st.lock);
	if (!ok)
		drbd_rs_discard(rs);
	return ok;
}

static u8 peer_shift(const struct drbd_peer_device *pd)
{
	return DRBD_BM_SHIFT_MIN + pd->sizes.bm_block_shift;
}

static void set_up_scan(struct drbd_peer_device *pd)
{
	struct drbd_resync_scan *scan = &pd->resync.scan;

	scan->next_bit = next_bit;
	scan->bitmap = pd;
	scan->capacity = get_capacity(pd->dev->disk);
	scan->own_shift = pd->dev->bm.layout.shift;
	scan->peer_shift = peer_shift(pd);
	scan->discard_granularity = drbd_rs_granularity(pd);
	pd->resync.granularity = bdev_discard_granularity(drbd_data_bdev(pd->dev->backing));
}

static void speed_options(struct drbd_peer_device *pd, struct drbd_resync_options *options)
{
	const struct drbd_peer_device_conf *conf = &pd->conf;

	*options = (struct drbd_resync_options) {
		.resync_rate = conf->resync_rate,
		.c_plan_ahead = conf->c_plan_ahead,
		.c_delay_target = conf->c_delay_target,
		.c_fill_target = conf->c_fill_target,
		.c_max_rate = conf->c_max_rate,
		.c_min_rate = conf->c_min_rate,
		.max_buffers = pd->conn->conf.max_buffers,
	};
}

/* Run the controller. Returns the number of bits to request in this turn. */
u32 drbd_rs_number(struct drbd_peer_device *pd)
{
	struct drbd_resync *r = &pd->resync;
	const struct drbd_resync_limits limits = {
		.page_size = PAGE_SIZE,
		.own_shift = pd->dev->bm.layout.shift,
		.peer_shift = peer_shift(pd),
	};
	struct drbd_resync_options options;
	struct drbd_resync_budget budget;
	struct drbd_resync_input input;
	u64 now = ktime_get_ns();

	spin_lock_irq(&pd->dev->res->st.lock);
	speed_options(pd, &options);
	if (r->plan.nr != options.c_plan_ahead)
		drbd_resync_plan_reset(&r->plan, options.c_plan_ahead);
	input = (struct drbd_resync_input) {
		.answered = r->answered, .in_flight = r->in_flight, .elapsed = now - r->turn,
	};
	drbd_resync_number(&r->plan, &options, &input, &limits, &budget);
	r->answered = 0;
	r->turn = now;
	r->turn_jiffies = jiffies;
	r->sync_rate = budget.rate;
	spin_unlock_irq(&pd->dev->res->st.lock);
	return budget.blocks;
}

static bool throttled(struct drbd_peer_device *pd)
{
	struct drbd_states *st = &pd->dev->res->st;
	bool is;

	spin_lock_irq(&st->lock);
	is = drbd_rs_throttled(pd);
	spin_unlock_irq(&st->lock);
	return is;
}

static void request_blocks(struct drbd_peer_device *pd, u32 blocks)
{
	struct drbd_resync *r = &pd->resync;
	struct drbd_resync_piece piece;
	struct drbd_resync_turn turn;
	bool cut_short = false;
	u32 delay;

	drbd_resync_turn_start(&turn, blocks, &r->scan);
	while (drbd_resync_next_piece(&r->scan, &turn, throttled(pd), &piece) ==
	       DRBD_RESYNC_REQUEST) {
		if (make_request(pd, &piece))
			continue;
		drbd_resync_undo_piece(&r->scan, &turn, &piece);
		cut_short = true;
		break;
	}
	delay = drbd_resync_next_turn(DRBD_RESYNC_TURN_MS, turn.requested, blocks, cut_short);
	spin_lock_irq(&pd->dev->res->st.lock);
	drbd_rs_schedule(pd, delay);
	spin_unlock_irq(&pd->dev->res->st.lock);
}

static void note_progress(struct drbd_peer_device *pd)
{
	struct drbd_resync *r = &pd->resync;
	struct drbd_resource *res = pd->dev->res;
	u64 left;

	spin_lock_irq(&res->st.lock);
	left = drbd_progress_left(&r->progress,
				  drbd_volume_out_of_sync(pd->dev, pd->conn->node_id));
	drbd_resync_progress(pd, left);
	spin_unlock_irq(&res->st.lock);
}

/* Is the bitmap still being filled for a full resync? */
static bool being_filled(struct drbd_device *dev)
{
	struct drbd_states *st = &dev->res->st;
	int d = drbd_states_dev(st, dev->volume);
	unsigned int c;

	lockdep_assert_held(&dev->res->st.lock);

	for (c = 0; d >= 0 && c < st->s.nconn; c++) {
		if (drbd_state_pd(&st->s, d, c)->old.repl == DRBD_R_STARTING_SYNC_T)
			return true;
	}
	return false;
}

/* The caller holds a disk reference. */
static void turn(struct drbd_peer_device *pd)
{
	struct drbd_resync *r = &pd->resync;
	struct drbd_transport_stats stats;
	struct drbd_resync_ready ready;
	enum drbd_resync_ready_turn now;
	bool wait, ahead;
	u32 blocks;

	set_up_scan(pd);
	drbd_transport_stats(pd->conn->transport, DRBD_DATA_STREAM, &stats);
	spin_lock_irq(&pd->dev->res->st.lock);
	/*
	 * The source was not ready for the first requests. Start over, as a gap
	 * would split a discard.
	 */
	if (r->unsuccessful && !r->outstanding && r->scan.discard_granularity &&
	    pd->conn->link.features & DRBD_FF_RESYNC_DAGTAG &&
	    drbd_volume_out_of_sync(pd->dev, pd->conn->node_id) == r->progress.total)
		r->restart = true;
	if (r->restart)
		r->scan.cursor = 0;
	r->restart = false;
	ready = (struct drbd_resync_ready) {
		.has_disk = own_disk(pd->dev) >= DRBD_D_INCONSISTENT,
		.source_ahead = r->stop,
		.send_buffer_full = stats.send_buffer_used > stats.send_buffer_size / 2,
		.unsuccessful = r->unsuccessful,
		.outstanding = r->outstanding,
	};
	r->turn_due = jiffies + msecs_to_jiffies(DRBD_RESYNC_TURN_MS);
	drbd_resync_kick(pd, DRBD_RESYNC_TURN_MS);
	wait = being_filled(pd->dev);
	spin_unlock_irq(&pd->dev->res->st.lock);
	if (wait)
		return;
	ahead = next_bit(pd, r->scan.cursor) != DRBD_BM_NONE;
	now = drbd_resync_ready(&ready);
	if (!ahead || now == DRBD_RESYNC_DRAIN)
		drbd_rs_discard_all(pd);
	else
		drbd_rs_discard_old(pd);
	if (!pass_goes_on(pd, ahead) || now != DRBD_RESYNC_GO || backlogged(pd))
		return;
	WRITE_ONCE(r->unsuccessful, false);
	blocks = drbd_rs_number(pd);
	if (blocks || r->scan.discard_granularity)
		request_blocks(pd, blocks);
}

/* Request more blocks, or finish the resync. Runs in the resync work. */
void drbd_rs_turn(struct drbd_peer_device *pd)
{
	struct drbd_device *dev = pd->dev;
	int slot = dev->uuids.slots[pd->conn->node_id].bitmap_index;

	if (slot < 0 || !drbd_volume_get_disk(dev))
		return;
	note_progress(pd);
	turn(pd);
	if (time_after(jiffies, pd->resync.written + 2 * HZ)) {
		pd->resync.written = jiffies;
		drbd_bitmap_write(dev);
	}
	drbd_volume_put_disk(dev);
}
