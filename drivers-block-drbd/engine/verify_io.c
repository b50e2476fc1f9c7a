// SPDX-License-Identifier: GPL-2.0-only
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

#include "../core/wire_compat.h"
#include "packets.h"
#include "payload.h"
#include "receiver.h"
#include "resync_io.h"
#include "volume.h"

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

/* Has the request already ended, for example by a connection loss? */
static bool given_up(const struct drbd_rs *rs)
{
	return rs->over || list_empty(&rs->entry);
}

static void drop(struct drbd_rs *rs)
{
	list_del_init(&rs->entry);
	drbd_rs_put(rs);
}

/* Account results in request order, to report adjacent blocks as one range. */
static void account(struct drbd_peer_device *pd)
{
	struct drbd_online_verify *ov = &pd->resync.verify;
	struct drbd_verify_report lines;
	struct drbd_rs *rs;

	while ((rs = list_first_entry_or_null(&ov->requests, struct drbd_rs, entry)) && rs->over) {
		ov->over |= drbd_verify_result(&ov->v, rs->iv.first, rs->bytes, rs->result, &lines);
		ov->outstanding--;
		drbd_ov_report(pd, &lines);
		drop(rs);
	}
	drbd_resync_progress(pd, ov->v.left);
	if (!ov->outstanding && ov->over)
		drbd_resync_kick(pd, 0);
}

/* Record the result of @rs, which may drop its last reference. */
void drbd_ov_settle(struct drbd_rs *rs, enum drbd_verify_result result)
{
	struct drbd_peer_device *pd = rs->pd;

	lockdep_assert_held(&rs->pd->dev->res->st.lock);

	if (result == DRBD_VERIFY_OUT_OF_SYNC)
		drbd_bits_verified(pd->dev, pd->conn->node_id, rs->iv.first, rs->bytes);
	drbd_rs_uncount(rs);
	drbd_interval_remove(pd->dev, &rs->iv);
	list_del_init(&rs->parked);
	rs->result = result;
	rs->over = true;
	if (rs->stale)
		drop(rs);
	else
		account(pd);
}

static void compare(struct drbd_rs *rs, const u8 *digest, int size);
static void answer(struct drbd_rs *rs, const u8 *digest, int size);

/* Digest the block that was read, and drop a reference. */
static void compute(struct drbd_rs *rs)
{
	struct drbd_states *st = &rs->pd->dev->res->st;
	struct bio *bio = rs->bio;
	u8 digest[DRBD_WIRE_MAX_DIGEST] = {};
	int size = -EIO;

	if (!rs->failed) {
		drbd_payload_rewind(bio, rs->iv.first, rs->bytes);
		size = drbd_verify_digest(rs->pd->conn, bio, digest);
	}
	drbd_payload_free(bio);
	spin_lock_irq(&st->lock);
	rs->bio = NULL;
	drbd_rs_put_pages(rs);
	if (!given_up(rs) && rs->own)
		compare(rs, digest, size);
	else if (!given_up(rs))
		answer(rs, digest, size);
	drbd_rs_put(rs);
	spin_unlock_irq(&st->lock);
}

/*
 * Without dagtags the peer reads at once, so it may miss any local write that
 * it has not confirmed yet. Such a write is still in the tree.
 */
static void drbd_ov_watch(struct drbd_rs *rs)
{
	struct drbd_device *dev = rs->pd->dev;
	struct drbd_interval *iv = NULL;

	drbd_interval_watch(dev, &rs->iv);
	if (rs->pd->conn->link.features & DRBD_FF_RESYNC_DAGTAG)
		return;
	while ((iv = drbd_interval_next(dev, rs->iv.first, rs->bytes, iv)))
		rs->iv.marked |= iv->st.kind == DRBD_INTERVAL_LOCAL_WRITE;
}

static void drbd_ov_unblocked(struct drbd_interval *iv)
{
	drbd_rs_read(container_of(iv, struct drbd_rs, iv), compute);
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
static void read_when_due(struct drbd_rs *rs)
{
	struct drbd_resource *res = rs->pd->dev->res;

	lockdep_assert_held(&rs->pd->dev->res->st.lock);

	if (drbd_rs_dagtag_waits(res, &rs->want)) {
		list_add_tail(&rs->parked, &res->parked);
		return;
	}
	if (!rs->own && !drbd_conn_is_84(rs->pd->conn))
		drbd_ov_watch(rs);
	else if (!rs->own && !drbd_ov_reserve(rs))
		return;
	drbd_rs_read(rs, compute);
}

/* Verify source */

static int send_request(struct drbd_connection *conn, struct drbd_job *job, bool cancel)
{
	struct drbd_rs *rs = container_of(job, struct drbd_rs, job);
	struct drbd_resource *res = conn->res;
	bool dagtags = conn->link.features & DRBD_FF_RESYNC_DAGTAG, known = true, go;
	union drbd_wire_body body = {};
	int volume = rs->pd->dev->volume;

	spin_lock_irq(&res->st.lock);
	go = !cancel && !given_up(rs);
	if (go && dagtags)
		known = drbd_rs_take_dagtag(rs->pd, &rs->want);
	body.block = (struct drbd_wire_block) {
		.sector = rs->iv.first,
		.block_id = rs->iv.id,
		.blksize = rs->bytes,
		.dagtag = rs->want.dagtag,
		.dagtag_node_id = rs->want.dagtag ? rs->want.node : 0,
	};
	drbd_rs_put(rs);
	spin_unlock_irq(&res->st.lock);
	if (!known) {
		drbd_err(conn, "two Primaries write during a verify\n");
		drbd_conn_lost(conn, DRBD_C_DISCONNECTING);
		return -EPROTO;
	}
	return go ? drbd_send_packet(conn, drbd_wire_number_for(&conn->link, DRBD_P_OV_DAGTAG_REQ),
				     volume, &body, NULL, 0) : 0;
}

/*
 * Request the digest of the next block; @first for the first of the run.
 * Returns false if there is none, or it cannot be requested now.
 */
bool drbd_ov_ask(struct drbd_peer_device *pd, bool first)
{
	struct drbd_resync *r = &pd->resync;
	struct drbd_online_verify *ov = &r->verify;
	struct drbd_resource *res = pd->dev->res;
	struct drbd_rs *rs = drbd_rs_alloc(GFP_NOWAIT | __GFP_NOWARN);
	u64 sector;
	bool ok;
	u32 size;

	if (!rs)
		return false;
	spin_lock_irq(&res->st.lock);
	ok = pd->conn->out.up && !r->gone && repl_of(pd) == DRBD_R_VERIFY_S &&
	     list_empty(&r->starved) &&
	     drbd_verify_next(&ov->v, first, &sector, &size);
	if (ok) {
		drbd_rs_add(rs, pd, DRBD_INTERVAL_VERIFY, sector, size,
			    drbd_wire_resync_id(pd->conn->link.version, ++res->serial));
		rs->own = true;
		rs->counted = true;
		r->in_flight += size >> SECTOR_SHIFT;
		drbd_rs_set_pending(rs, true);
		ov->outstanding++;
		drbd_ov_watch(rs);
		rs->job.run = send_request;
		if (drbd_sender_queue(pd->conn, &rs->job))
			rs->refs++;
	}
	spin_unlock_irq(&res->st.lock);
	if (!ok)
		drbd_rs_discard(rs);
	return ok;
}

/* Settle only after sending, so that the result precedes the end of verify. */
static int send_result(struct drbd_connection *conn, struct drbd_job *job, bool cancel)
{
	struct drbd_rs *rs = container_of(job, struct drbd_rs, job);
	const union drbd_wire_body body = {
		.block = {
			.sector = rs->iv.first, .block_id = rs->iv.id, .blksize = rs->bytes,
			.seq_num = drbd_next_seq(rs->pd), .result = rs->result,
		},
	};
	int rv = 0;

	if (!cancel)
		rv = drbd_send_packet(conn, drbd_wire_number_for(&conn->link, DRBD_P_OV_RESULT_ID),
				      rs->pd->dev->volume, &body, NULL, 0);
	spin_lock_irq(&conn->res->st.lock);
	if (!given_up(rs))
		drbd_ov_settle(rs, rs->result);
	drbd_rs_put(rs);
	spin_unlock_irq(&conn->res->st.lock);
	return rv;
}

static void conclude(struct drbd_rs *rs, enum drbd_verify_result result)
{
	lockdep_assert_held(&rs->pd->dev->res->st.lock);

	rs->result = result;
	rs->job.run = send_result;
	if (drbd_acks_queue(rs->pd->conn, &rs->job))
		rs->refs++;
}

static void compare(struct drbd_rs *rs, const u8 *digest, int size)
{
	struct drbd_peer_device *pd = rs->pd;
	const u32 features = pd->conn->link.features;
	const struct drbd_verify_compare c = {
		.has_disk = own_disk(pd->dev) >= DRBD_D_INCONSISTENT,
		.conflict = rs->iv.marked,
		.dagtags = features & DRBD_FF_RESYNC_DAGTAG,
		.al_active = !(features & DRBD_FF_RESYNC_DAGTAG) &&
			     !drbd_conn_is_84(pd->conn) &&
			     drbd_extents_active(pd->dev, round_down(rs->iv.first,
								     (u64)SZ_128M >> SECTOR_SHIFT),
						 SZ_128M),
		.read_failed = size < 0,
		.digest_equal = size == rs->digest_size && !memcmp(digest, rs->digest, size),
	};

	conclude(rs, drbd_verify_compare(&c));
}

static int unexpected(struct drbd_peer_device *pd, const char *packet, u64 sector)
{
	drbd_err(pd, "%s for sector %llu, which was not asked for\n", packet, sector);
	return -EPROTO;
}

static struct drbd_rs *find(struct drbd_peer_device *pd, const struct drbd_wire_block *b, bool own)
{
	u64 id = drbd_wire_resync_id(pd->conn->link.version, b->block_id);
	struct drbd_rs *rs = drbd_rs_find(pd, DRBD_INTERVAL_VERIFY, b->sector, b->blksize, id);

	lockdep_assert_held(&pd->dev->res->st.lock);

	return rs && rs->own == own ? rs : NULL;
}

static int got_digest(struct drbd_peer_device *pd, const struct drbd_packet *p)
{
	const struct drbd_wire_block *b = &p->body.block;
	struct drbd_resource *res = pd->dev->res;
	struct drbd_rs *rs;

	spin_lock_irq(&res->st.lock);
	rs = find(pd, b, true);
	/* A request that is no longer counted has already had its reply. */
	if (!rs || !rs->counted || !list_empty(&rs->job.entry)) {
		spin_unlock_irq(&res->st.lock);
		return unexpected(pd, p->kind->name, b->sector);
	}
	drbd_rs_answered(rs);
	rs->digest_size = p->tail_len;
	memcpy(rs->digest, p->tail, p->tail_len);
	rs->want = (struct drbd_resync_dagtag) {
		.node = b->dagtag ? b->dagtag_node_id : DRBD_NO_NODE, .dagtag = b->dagtag,
	};
	if (own_disk(pd->dev) < DRBD_D_INCONSISTENT)
		conclude(rs, DRBD_VERIFY_SKIP);
	else
		read_when_due(rs);
	spin_unlock_irq(&res->st.lock);
	return 0;
}

/*
 * Handle P_RS_CANCEL[_AHEAD], under the state lock. Returns false if it does
 * not refer to a verify request.
 */
bool drbd_ov_cancelled(struct drbd_peer_device *pd, const struct drbd_wire_block *b)
{
	struct drbd_rs *rs = find(pd, b, true);

	if (!rs || !rs->counted)
		return false;
	drbd_rs_answered(rs);
	drbd_ov_settle(rs, DRBD_VERIFY_SKIP);
	return true;
}

/* Verify target */

static void skip(struct drbd_rs *rs, u16 number)
{
	drbd_rs_ack(rs, number);
	drbd_ov_settle(rs, DRBD_VERIFY_SKIP);
}

static int send_digest(struct drbd_connection *conn, struct drbd_job *job, bool cancel)
{
	struct drbd_rs *rs = container_of(job, struct drbd_rs, job);
	struct drbd_resource *res = conn->res;
	bool known = true, go;
	union drbd_wire_body body = {};
	int volume = rs->pd->dev->volume, rv = 0;

	spin_lock_irq(&res->st.lock);
	go = !cancel && !given_up(rs);
	if (go && conn->link.features & DRBD_FF_RESYNC_DAGTAG)
		known = drbd_rs_take_dagtag(rs->pd, &rs->want);
	body.block = (struct drbd_wire_block) {
		.sector = rs->iv.first,
		.block_id = rs->iv.id,
		.blksize = rs->bytes,
		.dagtag = rs->want.dagtag,
		.dagtag_node_id = rs->want.dagtag ? rs->want.node : 0,
	};
	spin_unlock_irq(&res->st.lock);
	if (!known) {
		drbd_err(conn, "two Primaries write during a verify\n");
		drbd_conn_lost(conn, DRBD_C_DISCONNECTING);
		rv = -EPROTO;
	} else if (go) {
		rv = drbd_send_packet(conn,
				      drbd_wire_number_for(&conn->link, DRBD_P_OV_DAGTAG_REPLY),
				      volume, &body, rs->digest, rs->digest_size);
	}
	spin_lock_irq(&res->st.lock);
	drbd_rs_put(rs);
	spin_unlock_irq(&res->st.lock);
	return rv;
}

/*
 * After a read error the digest is all zero, so the block counts as different.
 */
static void answer(struct drbd_rs *rs, const u8 *digest, int size)
{
	struct drbd_peer_device *pd = rs->pd;

	switch (drbd_verify_answer(own_disk(pd->dev), repl_of(pd), rs->iv.marked,
				   pd->conn->link.version)) {
	case DRBD_VERIFY_ANSWER_DIGEST:
		break;
	case DRBD_VERIFY_ANSWER_CANCEL:
		skip(rs, DRBD_P_RS_CANCEL);
		return;
	case DRBD_VERIFY_ANSWER_AHEAD:
		skip(rs, DRBD_P_RS_CANCEL_AHEAD);
		return;
	}
	rs->digest_size = size > 0 ? size : pd->conn->link.verify_digest;
	memcpy(rs->digest, digest, rs->digest_size);
	rs->job.run = send_digest;
	if (drbd_sender_queue(pd->conn, &rs->job))
		rs->refs++;
}

/* The first requests may overtake a COMMIT relayed by another node. */
static bool verify_runs(struct drbd_peer_device *pd)
{
	enum drbd_repl repl = repl_of(pd);

	if (own_disk(pd->dev) < DRBD_D_INCONSISTENT)
		return false;
	return repl == DRBD_R_VERIFY_T ||
	       (repl == DRBD_R_ESTABLISHED &&
		(pd->last_conn == DRBD_R_VERIFY_S || drbd_cluster_active(pd->dev->res)));
}

static int got_request(struct drbd_peer_device *pd, const struct drbd_packet *p)
{
	const struct drbd_wire_block *b = &p->body.block;
	struct drbd_online_verify *ov = &pd->resync.verify;
	struct drbd_device *dev = pd->dev;
	struct drbd_states *st = &dev->res->st;
	enum drbd_disk disk;
	struct drbd_rs *rs;

	if (drbd_rs_source_check(b->sector, b->blksize, get_capacity(dev->disk))) {
		drbd_err(pd, "%s: sector %llu, %u bytes: outside of the volume\n", p->kind->name,
			 b->sector, b->blksize);
		return -EPROTO;
	}
	rs = drbd_rs_alloc(GFP_NOIO);
	spin_lock_irq(&st->lock);
	disk = own_disk(dev);
	drbd_rs_add(rs, pd, DRBD_INTERVAL_VERIFY, b->sector, b->blksize,
		    drbd_wire_resync_id(pd->conn->link.version, b->block_id));
	rs->want = (struct drbd_resync_dagtag) {
		.node = b->dagtag ? b->dagtag_node_id : DRBD_NO_NODE, .dagtag = b->dagtag,
	};
	if (!verify_runs(pd) || drbd_rs_too_many(pd)) {
		/*
		 * Not part of the results, so need not wait for earlier ones.
		 */
		rs->stale = true;
		skip(rs, repl_of(pd) == DRBD_R_AHEAD ? DRBD_P_RS_CANCEL_AHEAD : DRBD_P_RS_CANCEL);
		spin_unlock_irq(&st->lock);
		return 0;
	}
	/* The first request tells us the start sector. */
	if (!ov->running)
		drbd_ov_begin(pd, false, b->sector);
	ov->outstanding++;
	/* We cannot reply without a verify-alg. */
	if (!pd->conn->link.verify_digest)
		disk = DRBD_D_DISKLESS;
	switch (drbd_verify_answer(disk, repl_of(pd), false, pd->conn->link.version)) {
	case DRBD_VERIFY_ANSWER_DIGEST:
		read_when_due(rs);
		break;
	case DRBD_VERIFY_ANSWER_CANCEL:
		skip(rs, DRBD_P_RS_CANCEL);
		break;
	case DRBD_VERIFY_ANSWER_AHEAD:
		skip(rs, DRBD_P_RS_CANCEL_AHEAD);
		break;
	}
	spin_unlock_irq(&st->lock);
	return 0;
}

/* Handle P_OV_RESULT[_ID], in softirq context under the state lock. */
int drbd_ov_result(struct drbd_peer_device *pd, const struct drbd_wire_block *b)
{
	struct drbd_rs *rs = find(pd, b, false);

	if (!rs || !rs->digest_size)
		return unexpected(pd, "result", b->sector);
	drbd_ov_settle(rs, b->result);
	return 0;
}

/* Handle a verify request or reply. An error drops the connection. */
int drbd_ov_packet(struct drbd_peer_device *pd, struct drbd_packet *p)
{
	switch (p->kind->number) {
	case DRBD_P_OV_REPLY:
	case DRBD_P_OV_DAGTAG_REPLY:
		return got_digest(pd, p);
	default:
		return got_request(pd, p);
	}
}

/*
 * The writes that @rs waited for have arrived, or their node is @lost. Called
 * under the state lock.
 */
void drbd_ov_unparked(struct drbd_rs *rs, bool lost)
{
	if (!lost)
		read_when_due(rs);
	else if (rs->own)
		conclude(rs, DRBD_VERIFY_SKIP);
	else
		skip(rs, DRBD_P_RS_CANCEL);
}
