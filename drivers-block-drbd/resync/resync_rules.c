// SPDX-License-Identifier: GPL-2.0-only
/*
 * Rules for the course of a resync
 *
 * A source with a Primary neighbor is called unstable. Unless its target gets
 * that Primary's writes too (drbd_sync_stable_source()), the resync reduces the
 * work for the next one, but does not yield a complete data generation.
 */

#include <linux/bug.h>
#include <linux/errno.h>
#include <linux/math.h>
#include <linux/math64.h>
#include <linux/minmax.h>
#include <linux/string.h>

#include "../state/vector_rules.h"
#include "resync_rules.h"

/*
 * Must an unexpected bitmap be refused? A Primary must not lose the data that
 * it exposes, an UpToDate disk must not become the target of an Outdated one,
 * and a running verify or resync as target cannot be restarted.
 * No packet can tell the peer, which would wait forever, so the caller
 * disconnects and lets the next handshake decide.
 */
bool drbd_resync_refuse_bitmap(enum drbd_repl repl, enum drbd_node_role role,
			       enum drbd_disk disk, enum drbd_disk peer_disk)
{
	if (repl != DRBD_R_ESTABLISHED)
		return drbd_repl_is_target(repl) || drbd_repl_is_verify(repl);
	return (role == DRBD_ROLE_PRIMARY && disk >= DRBD_D_CONSISTENT) ||
	       (disk == DRBD_D_UP_TO_DATE && peer_disk == DRBD_D_OUTDATED);
}

/*
 * Must @wanted, the result of a UUID comparison during resync state @repl, be
 * entered once the nodes are Established again?
 *
 * The running resync may not cover it. But a late duplicate of the same request
 * is dropped, and so is a request to become source of the current source: a
 * target has nothing that its source lacks.
 */
bool drbd_resync_must_repeat(enum drbd_repl repl, enum drbd_repl wanted)
{
	if (repl == DRBD_R_WF_BITMAP_T || drbd_repl_is_target(repl))
		return wanted == DRBD_R_WF_BITMAP_T && wanted != repl;
	return wanted != DRBD_R_OFF && wanted != repl;
}

/*
 * Both nodes compared UUIDs at different times, became source, and took each
 * other's bitmap for the reply. The caller disconnects. @told is the state that
 * the peer reports.
 *
 * The peer may start and finish before we start, so WFBitMapS counts once its
 * bitmap has arrived (@rx_done). Until then, @told may be of an earlier resync.
 */
bool drbd_resync_both_are_source(enum drbd_repl repl, bool rx_done, u8 told)
{
	if (repl == DRBD_R_WF_BITMAP_S && rx_done)
		repl = DRBD_R_SYNC_SOURCE;
	return drbd_repl_is_source(repl) && drbd_repl_is_source(told);
}

/*
 * State machine of a resync request, on the sync target and the sync source
 *
 * A bit may only be cleared when both copies are known to be equal, and a
 * failure may only leave too many bits set. So the target sets the bits in all
 * slots before it writes, and clears those for the source when the write has
 * completed. The source clears its bits for the target on the ack. An
 * interruption leaves them set on at least one side, and the next bitmap
 * exchange merges both. A write that leaves the data as it is needs no bits for
 * other nodes, unless it fails.
 *
 * Each request gets at most one reply. A failed read on the source or write on
 * the target fails it. One that cannot be served now is cancelled; the next
 * bitmap pass finds its bits again.
 *
 * The source must not set DRBD_INTERVAL_BACKING_COMPLETED for its read. Then
 * the interval blocks writes of peers too, until DRBD_RS_RELEASE.
 *
 * The target's ack can arrive before the source's send call has returned, so
 * the request on the source ends with whichever comes last.
 */

#define RS_MARK	(DRBD_RS_SET_ALL | DRBD_RS_FORWARD_OOS)

static int rs_req_finish(struct drbd_rs_request *req, int actions)
{
	req->state = DRBD_RS_DONE;
	return actions | DRBD_RS_RELEASE;
}

static int rs_req_set_state(struct drbd_rs_request *req,
			    enum drbd_rs_state state, int actions)
{
	req->state = state;
	return actions;
}

static int rs_target_got_reply(struct drbd_rs_request *req,
			       enum drbd_rs_event event,
			       const struct drbd_rs_target *target)
{
	int actions = DRBD_RS_DEC_PENDING;

	switch (event) {
	case DRBD_RS_GOT_SAME:
		/* P_OUT_OF_SYNC on the data stream overtook this reply. */
		if (req->overwritten)
			return rs_req_finish(req,
					     actions | DRBD_RS_UNSUCCESSFUL);
		return rs_req_finish(req, actions | DRBD_RS_CLEAR |
				     DRBD_RS_SAME | DRBD_RS_PROGRESS);
	case DRBD_RS_GOT_NEG:
		return rs_req_finish(req, actions | DRBD_RS_FAILED);
	case DRBD_RS_GOT_AHEAD:
		actions |= DRBD_RS_STOP;
		fallthrough;
	case DRBD_RS_GOT_CANCEL:
		return rs_req_finish(req, actions | DRBD_RS_UNSUCCESSFUL);
	default:
		break;
	}
	if (!target->has_disk)
		return rs_req_finish(req, actions | DRBD_RS_SEND_NEG);
	if (!target->source_stable)
		actions |= DRBD_RS_UNSTABLE;
	req->unmarked = target->compare;
	actions |= DRBD_RS_RELOCK | (req->unmarked ? 0 : RS_MARK);
	if (event == DRBD_RS_GOT_ZEROES)
		actions |= DRBD_RS_MERGE;
	return rs_req_set_state(req, DRBD_RS_RECEIVED, actions);
}

static int rs_target_conn_lost(struct drbd_rs_request *req)
{
	switch (req->state) {
	case DRBD_RS_NEW:
	case DRBD_RS_WAITING:
	case DRBD_RS_RECEIVED:
		return rs_req_finish(req, 0);
	case DRBD_RS_SENT:
		return rs_req_finish(req, DRBD_RS_DEC_PENDING);
	default:
		/* Under disk I/O; it ends on completion. */
		req->lost = true;
		return 0;
	}
}

/*
 * Returns a mask of enum drbd_rs_action, or -EPROTO for an unexpected reply.
 * After DRBD_RS_LOST, a request under disk I/O continues until completion, but
 * its ack cannot be sent.
 */
int drbd_rs_target_event(struct drbd_rs_request *req, enum drbd_rs_event event,
			 const struct drbd_rs_target *target)
{
	if (event == DRBD_RS_LOST)
		return rs_target_conn_lost(req);
	if (event >= DRBD_RS_GOT_DATA && event <= DRBD_RS_GOT_AHEAD) {
		if (req->state != DRBD_RS_SENT)
			return -EPROTO;
		return rs_target_got_reply(req, event, target);
	}

	if (event == DRBD_RS_START && req->state == DRBD_RS_NEW)
		return rs_req_set_state(req, DRBD_RS_WAITING, DRBD_RS_LOCK);
	if (event == DRBD_RS_READ_OK && req->state == DRBD_RS_READING) {
		if (req->lost)
			return rs_req_finish(req, 0);
		return rs_req_set_state(req, DRBD_RS_SENT, DRBD_RS_SEND);
	}
	if (event == DRBD_RS_FREE && req->state == DRBD_RS_WAITING) {
		/*
		 * An active extent may have a write that has not reached the
		 * source yet. Only a dagtag would make the source wait for it.
		 */
		if (!target->dagtags && target->al_active)
			return rs_req_finish(req, DRBD_RS_UNSUCCESSFUL);
		/* Read under the lock, or a write could outdate the digest. */
		if (target->csums)
			return rs_req_set_state(req, DRBD_RS_READING,
						DRBD_RS_READ);
		return rs_req_set_state(req, DRBD_RS_SENT, DRBD_RS_SEND);
	}
	if (event == DRBD_RS_FREE && req->state == DRBD_RS_RECEIVED) {
		if (req->unmarked)
			return rs_req_set_state(req, DRBD_RS_COMPARING,
						DRBD_RS_COMPARE);
		return rs_req_set_state(req, DRBD_RS_WRITING, DRBD_RS_WRITE);
	}
	/*
	 * Without bits for this block, a resync from another source may have
	 * made the disk UpToDate by now.
	 */
	if (req->state == DRBD_RS_COMPARING && target->aborted)
		return rs_req_finish(req, DRBD_RS_SEND_NEG);
	if (event == DRBD_RS_UNCHANGED && req->state == DRBD_RS_COMPARING)
		return rs_req_set_state(req, DRBD_RS_WRITING, DRBD_RS_WRITE);
	if (event == DRBD_RS_CHANGED && req->state == DRBD_RS_COMPARING) {
		req->unmarked = false;
		return rs_req_set_state(req, DRBD_RS_WRITING,
					RS_MARK | DRBD_RS_WRITE);
	}
	/* Ignore @overwritten: the source blocks writes here until the ack. */
	if (event == DRBD_RS_WRITE_OK && req->state == DRBD_RS_WRITING)
		return rs_req_finish(req, DRBD_RS_CLEAR | DRBD_RS_SEND_ACK |
				     DRBD_RS_PROGRESS);
	if (event == DRBD_RS_WRITE_FAILED && req->state == DRBD_RS_WRITING)
		return rs_req_finish(req, DRBD_RS_SET | DRBD_RS_FAILED |
				     DRBD_RS_SEND_NEG |
				     (req->unmarked ? RS_MARK : 0));
	WARN_ON_ONCE(1);
	return 0;
}

/* Is a received range made of whole sectors, and inside the device? */
bool drbd_rs_range_valid(u64 sector, u32 size, u64 capacity)
{
	u32 sectors = size >> DRBD_SECTOR_SHIFT;

	return sectors && !(size & ((1U << DRBD_SECTOR_SHIFT) - 1)) &&
	       sector < capacity && sectors <= capacity - sector;
}

static int rs_source_next_wait(struct drbd_rs_request *req,
			       const struct drbd_rs_source *source)
{
	if (source->wait_dagtag)
		return rs_req_set_state(req, DRBD_RS_NEW, DRBD_RS_PARK);
	return rs_req_set_state(req, DRBD_RS_WAITING, DRBD_RS_LOCK);
}

/* The target of a full resync may pick a source that stays Established. */
static bool rs_source_in_resync(const struct drbd_rs_source *source)
{
	return drbd_repl_is_source(source->repl) ||
	       source->repl == DRBD_R_AHEAD ||
	       (source->repl >= DRBD_R_ESTABLISHED &&
		drbd_repl_is_target(source->told));
}

/*
 * Accept a new request on the source; returns a mask of enum drbd_rs_action.
 *
 * Requests are cancelled during the bitmap exchange, as data could overtake
 * P_OUT_OF_SYNC. Otherwise they fail without good data, unless the resync is
 * paused. With good data, those outside a resync are cancelled: they may have
 * overtaken the P_STATE that announces it, and the target will ask again.
 */
int drbd_rs_source_accept(struct drbd_rs_request *req,
			  const struct drbd_rs_source *source)
{
	if (source->repl == DRBD_R_WF_BITMAP_S ||
	    source->repl == DRBD_R_STARTING_SYNC_S)
		return rs_req_finish(req, DRBD_RS_SEND_CANCEL);
	if (source->disk < DRBD_D_OUTDATED)
		return rs_req_finish(req, source->repl == DRBD_R_PAUSED_SYNC_S ?
				     DRBD_RS_SEND_CANCEL : DRBD_RS_SEND_NEG);
	if (source->repl == DRBD_R_AHEAD &&
	    source->protocol >= DRBD_PROTO_CANCEL_AHEAD)
		return rs_req_finish(req, DRBD_RS_SEND_AHEAD);
	if (!rs_source_in_resync(source) || source->full)
		return rs_req_finish(req, DRBD_RS_SEND_CANCEL);
	if (source->throttled)
		return rs_req_set_state(req, DRBD_RS_NEW, DRBD_RS_DELAY);
	return rs_source_next_wait(req, source);
}

static int rs_source_cancel(const struct drbd_rs_source *source)
{
	if (source->repl == DRBD_R_AHEAD &&
	    source->protocol >= DRBD_PROTO_CANCEL_AHEAD)
		return DRBD_RS_SEND_AHEAD;
	return DRBD_RS_SEND_CANCEL;
}

static int rs_source_read_done(struct drbd_rs_request *req, bool ok,
			       const struct drbd_rs_source *source)
{
	if (!source->connected)
		return rs_req_finish(req, 0);
	if (source->repl == DRBD_R_AHEAD)
		return rs_req_finish(req, rs_source_cancel(source));
	if (source->peer_disk < DRBD_D_INCONSISTENT)
		return rs_req_finish(req,
				     source->dagtags ? DRBD_RS_SEND_CANCEL : 0);
	/*
	 * A DRBD 9 target without dagtags locks 128 MiB against writes while it
	 * waits for the reply, and can deadlock with writes that we have begun.
	 */
	if (source->protocol >= DRBD_PROTO_9_MIN && !source->dagtags &&
	    source->al_active)
		return rs_req_finish(req, DRBD_RS_SEND_CANCEL);
	if (!ok)
		return rs_req_finish(req, DRBD_RS_SEND_NEG | DRBD_RS_FAILED);
	/*
	 * We have become a sync target while the request waited. Newer data for
	 * this block may be on its way, and the ack would clear its bit.
	 */
	if (source->disk < DRBD_D_OUTDATED)
		return rs_req_finish(req, DRBD_RS_SEND_CANCEL);
	if (source->digest_equal)
		return rs_req_finish(req, DRBD_RS_CLEAR | DRBD_RS_SAME |
				     DRBD_RS_SEND_SAME);
	req->sending = true;
	req->unacked = true;
	return rs_req_set_state(req, DRBD_RS_SENT, source->zeroes ?
				DRBD_RS_SEND_ZEROES : DRBD_RS_SEND);
}

/* Handle the ack, the end of the send call, or connection loss. */
static int rs_source_sent(struct drbd_rs_request *req, enum drbd_rs_event event)
{
	int actions = 0;

	if (event == DRBD_RS_SEND_DONE) {
		req->sending = false;
	} else if (req->unacked) {
		req->unacked = false;
		actions = DRBD_RS_DEC_PENDING;
		if (event == DRBD_RS_GOT_ACK)
			actions |= DRBD_RS_CLEAR;
		else if (event == DRBD_RS_GOT_NEG)
			actions |= DRBD_RS_FAILED;
	} else if (event != DRBD_RS_LOST) {
		return -EPROTO;
	}
	return req->sending || req->unacked ? actions :
					      rs_req_finish(req, actions);
}

/* Returns a mask of enum drbd_rs_action, or -EPROTO for an unexpected ack. */
int drbd_rs_source_event(struct drbd_rs_request *req, enum drbd_rs_event event,
			 const struct drbd_rs_source *source)
{
	bool ack = event == DRBD_RS_GOT_ACK || event == DRBD_RS_GOT_NEG;

	if (ack && req->state != DRBD_RS_SENT)
		return -EPROTO;
	if (req->state == DRBD_RS_SENT &&
	    (ack || event == DRBD_RS_SEND_DONE || event == DRBD_RS_LOST))
		return rs_source_sent(req, event);
	if (event == DRBD_RS_LOST) {
		if (req->state == DRBD_RS_NEW || req->state == DRBD_RS_WAITING)
			return rs_req_finish(req, 0);
		return 0;
	}

	if (event == DRBD_RS_FREE && req->state == DRBD_RS_NEW)
		return rs_source_next_wait(req, source);
	if (event == DRBD_RS_DAGTAG_LOST && req->state == DRBD_RS_NEW)
		return rs_req_finish(req, rs_source_cancel(source));
	if (event == DRBD_RS_FREE && req->state == DRBD_RS_WAITING)
		return rs_req_set_state(req, DRBD_RS_READING, DRBD_RS_READ);
	if ((event == DRBD_RS_READ_OK || event == DRBD_RS_READ_FAILED) &&
	    req->state == DRBD_RS_READING)
		return rs_source_read_done(req, event == DRBD_RS_READ_OK,
					   source);
	WARN_ON_ONCE(1);
	return 0;
}

/*
 * Merging of resync discards
 *
 * A thin resync gets request-sized replies, but backing devices want large
 * discards and ignore small ones. So the requests are walked in order and
 * adjacent deallocated ones are merged. A range stays open while the following
 * request is unanswered, and must be closed when none will follow.
 */

/* A range ends at a multiple of 128 MiB, or of a larger granularity. */
#define MERGE_ALIGN	262144ULL

static bool discard_merge_aligned(u64 sector, u64 granularity)
{
	u64 rem;

	div64_u64_rem(sector, max(granularity, MERGE_ALIGN), &rem);
	return !rem;
}

/**
 * drbd_resync_merge_discard() - process the next outstanding request
 * @merge: the range merged so far; the caller resets it by zeroing nr
 * @sector: first sector of the request
 * @size: size of the request in bytes
 * @answer: its reply
 * @last: no request follows: end of a pass, pause, abort or disconnect
 * @granularity: discard granularity of the backing device in sectors
 *
 * The caller stops after the first unanswered request. A range that is still
 * open then is submitted by a later walk.
 *
 * Return: what to do.
 */
enum drbd_merge_verdict
drbd_resync_merge_discard(struct drbd_discard_merge *merge, u64 sector,
			  u32 size, enum drbd_merge_reply answer, bool last,
			  u64 granularity)
{
	bool adjacent = merge->sector + merge->sectors == sector;

	if (merge->nr && (!adjacent || answer == DRBD_MERGE_DATA))
		return DRBD_MERGE_SUBMIT;
	if (answer != DRBD_MERGE_ZEROES)
		return DRBD_MERGE_CONTINUE;
	if (!merge->nr) {
		merge->sector = sector;
		merge->sectors = 0;
	}
	merge->nr++;
	merge->sectors += size >> DRBD_SECTOR_SHIFT;
	if (last ||
	    discard_merge_aligned(merge->sector + merge->sectors, granularity))
		return DRBD_MERGE_SUBMIT_ALL;
	return DRBD_MERGE_CONTINUE;
}

/*
 * End of a resync: bitmap passes, flushes and the final state change
 *
 * While the sync target walks its bitmap, bits get set behind the cursor: by
 * writes that are not replicated to it, by cancelled requests, and by reports
 * from third nodes. So it makes further passes until nothing is left. Without
 * replication this may never converge, so replication is enabled when a pass
 * fails to halve the remainder, and at the latest before the resync ends.
 *
 * Even then, P_OUT_OF_SYNC for earlier writes may still be in flight, possibly
 * via another node, and a short resync could finish before they arrive. So the
 * target sends P_FLUSH_REQUESTS to each Primary. A pass only ends once all
 * nodes that could report one of its writes have sent P_FLUSH_REQUESTS_ACK,
 * which follows those reports.
 */

/*
 * A pass has left @weight bits set, the previous one @last_weight. @replicated:
 * all peers replicate writes to this node.
 */
enum drbd_resync_pass_end drbd_resync_pass_end(bool replicated, u64 failed,
					       u64 weight, u64 last_weight)
{
	if (!failed && weight && (replicated || weight < last_weight / 2))
		return DRBD_PASS_AGAIN;
	return replicated ? DRBD_PASS_FINISHED : DRBD_PASS_REPLICATE;
}

/* Handle P_FLUSH_REQUESTS_ACK from @sender for the writes of @primary. */
void drbd_flush_ack(struct drbd_flush *flush, u64 sequence, int primary,
		    int sender)
{
	/* A later round, begun for another volume, counts for this one too. */
	if (sequence < flush->sequence || primary < 0 || primary >= DRBD_NODES)
		return;
	flush->pending[primary] &= ~drbd_node_mask(sender);
}

/* Stop waiting for @node, which is @disconnected or no longer UpToDate. */
void drbd_flush_lost(struct drbd_flush *flush, int node, bool disconnected)
{
	int i;

	if (disconnected)
		flush->pending[node] = 0;
	for (i = 0; i < DRBD_NODES; i++)
		flush->pending[i] &= ~drbd_node_mask(node);
}

bool drbd_flush_pending(const struct drbd_flush *flush)
{
	return memchr_inv(flush->pending, 0, sizeof(flush->pending));
}

static void resync_finish_target(const struct drbd_resync_finish_input *in,
				 struct drbd_resync_result *result)
{
	/* An unstable resync does not improve the disk state. */
	if (!in->stable)
		return;
	result->disk = in->source_lags ? DRBD_D_OUTDATED : in->peer_disk;
	if (in->source_crashed)
		result->flags |= DRBD_FINISH_INHERIT;
	/*
	 * The source had crashed as a Primary. Like it, this disk has yet to
	 * pass on the last writes from before that crash.
	 * With two UpToDate disks, the state change would clear the flag again.
	 */
	if (in->peer_disk < DRBD_D_UP_TO_DATE && in->source_crashed)
		result->flags |= DRBD_FINISH_CRASHED;
	if (result->disk == DRBD_D_UP_TO_DATE)
		result->flags |= DRBD_FINISH_END_PAUSED;
	if (in->has_uuids)
		result->flags |= DRBD_FINISH_TAKE_UUIDS;
}

/*
 * Is the target known to have this node's current UUID? A Primary has sent it
 * each new one. A Secondary may have got another from its Primary meanwhile,
 * and waits for the target's UUIDs, but an 8.4 target sends none.
 */
static bool resync_target_has_uuid(const struct drbd_resync_finish_input *in)
{
	return in->protocol <= DRBD_PROTO_84_MAX ||
	       (in->primary && in->peer_disk == DRBD_D_UP_TO_DATE);
}

/*
 * State after a resync. Call once the peer has answered a ping: it has then
 * processed the acks sent so far, and its own have arrived.
 */
void drbd_resync_finish(const struct drbd_resync_finish_input *in,
			struct drbd_resync_result *result)
{
	*result = (struct drbd_resync_result) {
		.repl = in->repl,
		.disk = in->disk,
		.peer_disk = in->peer_disk,
	};
	if (in->repl <= DRBD_R_ESTABLISHED || in->repl == DRBD_R_AHEAD ||
	    in->repl == DRBD_R_BEHIND) {
		result->flags = DRBD_FINISH_IGNORE;
		return;
	}
	/* Wait for writes that may be missing, or the source's own resync. */
	if (in->target &&
	    (in->flushing ||
	     (in->peer_disk < DRBD_D_OUTDATED && !in->failed))) {
		result->flags = DRBD_FINISH_IGNORE;
		return;
	}
	result->repl = DRBD_R_ESTABLISHED;
	/* Differences found by a verify are left to a later resync. */
	if (drbd_repl_is_verify(in->repl))
		return;
	if (in->failed) {
		/* Failed blocks leave the target Inconsistent at best. */
		result->disk = in->target ? DRBD_D_INCONSISTENT : in->disk;
		/* A DRBD 9 target may have got them from another source. */
		if (!in->target && in->peer_disk > DRBD_D_INCONSISTENT &&
		    in->protocol <= DRBD_PROTO_84_MAX)
			result->peer_disk = DRBD_D_INCONSISTENT;
	} else if (in->target) {
		resync_finish_target(in, result);
	} else if (resync_target_has_uuid(in)) {
		result->flags = DRBD_FINISH_CLEAR_SLOT;
	}
}

/*
 * The sync target reports replication state @reported. @peer_disk is its
 * previous disk state. @starting: this node is about to become source without a
 * bitmap exchange, because both nodes have set the same bits by themselves.
 */
enum drbd_target_report drbd_resync_target_reported(enum drbd_repl repl,
						    enum drbd_disk peer_disk,
						    enum drbd_repl reported,
						    bool starting)
{
	if (reported == DRBD_R_ESTABLISHED && repl == DRBD_R_ESTABLISHED &&
	    starting)
		return DRBD_REPORT_SKIP_START;
	if (reported != DRBD_R_ESTABLISHED ||
	    (peer_disk != DRBD_D_INCONSISTENT &&
	     peer_disk != DRBD_D_CONSISTENT))
		return DRBD_REPORT_NONE;
	if (drbd_repl_is_source(repl))
		return DRBD_REPORT_FINISH;
	if (repl == DRBD_R_STARTING_SYNC_S || repl == DRBD_R_WF_BITMAP_S)
		return DRBD_REPORT_FINISH_LATER;
	return DRBD_REPORT_NONE;
}

/*
 * P_PEERS_IN_SYNC: telling other nodes which blocks a resync brought in sync
 *
 * Several nodes may have out-of-sync bits for a node that was away. It resyncs
 * from one of them, and the others would later resync the same blocks again. So
 * a node that knows blocks to be equal on several nodes tells all of them. The
 * target begins. Its source, and each receiver that has cleared bits, then
 * announces the range in turn, from its own bitmap.
 *
 * The claim must still be true when it is received. While it checks and sends,
 * the caller holds an interval over the range, the marker. That blocks new
 * writes but not earlier ones, and a write that some node has acked need not be
 * in any bitmap yet. Such a write holds its activity log extent, so extents in
 * use are never announced. Announcing nothing is always safe.
 *
 * Clear bits imply equal data only within one generation: a node that is behind
 * has no bits for what it missed. So a receiver ignores a range in which it has
 * bits for the sender. A third node thus ignores the target, and clears its
 * bits for it when the source, for which it has none, announces the range.
 */

static u64 in_sync_step(u64 sector)
{
	return sector >> DRBD_IN_SYNC_STEP_SHIFT;
}

static void in_sync_set_range(const struct drbd_in_sync_walk *walk, u64 first,
			      u64 last, struct drbd_in_sync_range *range)
{
	/* The device may have grown since the start of the resync. */
	range->sector = min(first << DRBD_IN_SYNC_STEP_SHIFT, walk->capacity);
	range->sectors =
		min((last + 1) << DRBD_IN_SYNC_STEP_SHIFT, walk->capacity) -
		range->sector;
}

/*
 * The oldest outstanding resync request (@size bytes, not 0) is done. Call in
 * request order, before it leaves the outstanding list. Returns the number of
 * @ranges to announce, at most DRBD_IN_SYNC_RANGES. They consist of whole
 * steps; whether the rest of a step is in sync is left to drbd_in_sync_nodes().
 */
unsigned int drbd_in_sync_done(struct drbd_in_sync_walk *walk, u64 sector,
			       u32 size, struct drbd_in_sync_range *ranges)
{
	u64 end = sector + (size >> DRBD_SECTOR_SHIFT);
	u64 first = in_sync_step(sector);
	u64 last = in_sync_step(end - 1);
	bool border = end == walk->capacity ||
		      !(end & ((1ULL << DRBD_IN_SYNC_STEP_SHIFT) - 1));
	unsigned int n = 0;

	if (walk->open && walk->step != first)
		in_sync_set_range(walk, walk->step, walk->step, &ranges[n++]);
	if (border)
		in_sync_set_range(walk, first, last, &ranges[n++]);
	else if (first != last)
		in_sync_set_range(walk, first, last - 1, &ranges[n++]);
	walk->open = !border;
	walk->step = last;
	return n;
}

/* At the end of the resync; returns true if there is a last @range. */
bool drbd_in_sync_end(struct drbd_in_sync_walk *walk,
		      struct drbd_in_sync_range *range)
{
	if (!walk->open)
		return false;
	in_sync_set_range(walk, walk->step, walk->step, range);
	walk->open = false;
	return true;
}

/*
 * Split off the next @part within one extent; false if nothing is left. The
 * device may have shrunk to @capacity while the range was queued.
 */
bool drbd_in_sync_split(u64 *sector, u64 *sectors, u64 capacity,
			struct drbd_in_sync_range *part)
{
	u64 border = (in_sync_step(*sector) + 1) << DRBD_IN_SYNC_STEP_SHIFT;

	if (!*sectors || *sector >= capacity)
		return false;
	part->sector = *sector;
	part->sectors = min(*sectors, min(border, capacity) - *sector);
	*sector += part->sectors;
	*sectors -= part->sectors;
	return true;
}

/*
 * Do clear bits for a peer with @disk mean equal data? Not if that is below
 * both Consistent and our @own: an outdated third node may have overwritten it
 * in a resync, which sets no bits here. Nor if it is better than @own, as it
 * may have writes that this node has never heard of. During a resync with us,
 * the bitmaps were exchanged.
 */
static bool may_be_in_sync(enum drbd_repl repl, enum drbd_disk disk,
			   enum drbd_disk own)
{
	if (repl == DRBD_R_ESTABLISHED)
		return disk >= min(own, DRBD_D_CONSISTENT) && disk <= own;
	return drbd_repl_is_sync(repl);
}

/*
 * Mask of the nodes that have the same data in the range, 0 to announce
 * nothing. @peers is indexed by node id, with non-peers Off. @node is the sync
 * source that supplied the range, or the peer whose announcement is passed on.
 * Other generations are excluded, except for @node and the sync targets of an
 * UpToDate local @disk, whose bitmap is complete after the bitmap exchange.
 *
 * The caller holds the marker interval until it has sent the mask to each
 * connected node in it.
 */
u64 drbd_in_sync_nodes(enum drbd_disk disk,
		       const struct drbd_in_sync_peer peers[DRBD_NODES],
		       int node)
{
	u64 nodes = drbd_node_mask(node);
	int n;

	if (peers[node].bits || peers[node].disk < DRBD_D_INCONSISTENT)
		return 0;
	/*
	 * Writes can delay a report until the connection to @node is lost. An
	 * older disk may then undo its resync, which sets no bits here.
	 */
	if (peers[node].repl != DRBD_R_ESTABLISHED &&
	    !drbd_repl_is_sync(peers[node].repl))
		return 0;
	for (n = 0; n < DRBD_NODES; n++) {
		bool target = disk == DRBD_D_UP_TO_DATE &&
			      drbd_repl_is_source(peers[n].repl);

		if (may_be_in_sync(peers[n].repl, peers[n].disk, disk) &&
		    !peers[n].bits && (!peers[n].differs || target))
			nodes |= drbd_node_mask(n);
	}
	return nodes;
}

/*
 * Online verify: position, results and reporting
 *
 * Verify compares digests while applications write. So as not to delay them,
 * blocks that overlap a write are skipped. Differences are marked in the bitmap
 * and repaired by a later resync.
 *
 * Results are accounted in the order of the blocks. So the last one tells both
 * when the verify is finished and where to resume after an interruption.
 *
 * Adjacent results are merged, so that a damaged area does not flood the log.
 */

#define PROTO_STOP	97	/* first version that supports a stop sector */
#define PROTO_NO_STOP	100	/* except for this one */

static u64 verify_block_sectors(const struct drbd_verify *v)
{
	return 1ULL << (v->shift - DRBD_SECTOR_SHIFT);
}

static u64 verify_to_blocks(const struct drbd_verify *v, u64 sectors)
{
	return (sectors + verify_block_sectors(v) - 1) >>
	       (v->shift - DRBD_SECTOR_SHIFT);
}

/*
 * @capacity must not be 0. On VerifyT, @start is the sector of the first
 * request, or 0 before protocol 90.
 */
void drbd_verify_start(struct drbd_verify *v, u64 capacity, unsigned int shift,
		       u64 start)
{
	memset(v, 0, sizeof(*v));
	v->capacity = capacity;
	v->shift = shift;
	v->start = round_down(min(start, capacity - 1),
			      verify_block_sectors(v));
	v->stop = DRBD_VERIFY_NO_STOP;
	v->position = v->start;
	v->left = verify_to_blocks(v, capacity - v->start);
}

/*
 * Make this side VerifyS. Peers with some protocol versions would wait for the
 * rest of the device, so @stop is ignored for them.
 */
void drbd_verify_start_source(struct drbd_verify *v, u64 stop,
			      unsigned int protocol)
{
	v->source = true;
	if (protocol >= PROTO_STOP && protocol != PROTO_NO_STOP)
		v->stop = stop;
}

/* Returns false when done. The first request is made even beyond the stop. */
bool drbd_verify_next(struct drbd_verify *v, u64 *sector, u32 *size)
{
	bool first = v->position == v->start;
	u64 sectors;

	if (v->position >= v->capacity || (!first && v->position >= v->stop))
		return false;
	sectors = min(verify_block_sectors(v), v->capacity - v->position);
	*sector = v->position;
	*size = sectors << DRBD_SECTOR_SHIFT;
	v->position += sectors;
	return true;
}

static void verify_flush_range(struct drbd_verify_range *range,
			       struct drbd_verify_range *report)
{
	*report = *range;
	range->sectors = 0;
}

static void verify_merge_range(struct drbd_verify_range *range, u64 sector,
			       u64 sectors, struct drbd_verify_range *report)
{
	if (range->sectors && range->sector + range->sectors == sector) {
		range->sectors += sectors;
		return;
	}
	verify_flush_range(range, report);
	range->sector = sector;
	range->sectors = sectors;
}

/*
 * Account for a block's result, on either side and in request order; cancelled
 * counts as skipped. @report returns what to log now. Returns true if the
 * verify is finished.
 */
bool drbd_verify_result(struct drbd_verify *v, u64 sector, u32 size,
			enum drbd_verify_result result,
			struct drbd_verify_report *report)
{
	u64 sectors = size >> DRBD_SECTOR_SHIFT;

	memset(report, 0, sizeof(*report));
	/* The source's blocks may be smaller or larger than ours. */
	v->left = verify_to_blocks(v, v->capacity -
				   min(v->capacity, sector + sectors));
	if (result == DRBD_VERIFY_OUT_OF_SYNC)
		verify_merge_range(&v->found, sector, sectors, &report->found);
	else
		verify_flush_range(&v->found, &report->found);
	if (result == DRBD_VERIFY_SKIP) {
		v->skipped += sectors;
		verify_merge_range(&v->busy, sector, sectors, &report->busy);
	} else {
		verify_flush_range(&v->busy, &report->busy);
	}
	return !v->left || (v->source && sector + sectors >= v->stop);
}

/* Return the ranges that remain to be logged. */
void drbd_verify_end(struct drbd_verify *v, struct drbd_verify_report *report)
{
	verify_flush_range(&v->found, &report->found);
	verify_flush_range(&v->busy, &report->busy);
}

/* Default start sector of the next verify; 0 if this one reached the end */
u64 drbd_verify_resume(const struct drbd_verify *v)
{
	u64 blocks = verify_to_blocks(v, v->capacity) - v->left;

	return v->left ? blocks << (v->shift - DRBD_SECTOR_SHIFT) : 0;
}
