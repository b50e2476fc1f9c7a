// SPDX-License-Identifier: GPL-2.0-only
/*
 * State machine of a resync request, on the sync target and the sync source
 *
 * A bit may only be cleared when both copies are known to be equal, and a
 * failure may only leave too many bits set. So the target sets the bits for all
 * other peers before it writes, clears the source's bit when the data is on
 * disk, and the source clears its bit on the ack. An interruption leaves the
 * bit set on at least one side, and the next bitmap exchange merges them.
 *
 * Each request gets exactly one reply. One that cannot be served is cancelled
 * rather than retried; the next bitmap pass finds its bits again.
 *
 * The target's ack can arrive before the source's send call has returned, so
 * the request on the source ends with whichever comes last.
 */

#include <linux/bug.h>
#include <linux/errno.h>
#include <linux/export.h>

#include "dagtag.h"
#include "resync_flow.h"
#include "resync_request.h"
#include "state.h"

/* First protocol versions with P_RS_CANCEL_AHEAD and with checksums */
#define PROTO_CANCEL_AHEAD	115
#define PROTO_CSUMS		89

/*
 * Use a checksum-based resync? @configured: csums-alg is set. @crashed: this
 * node is a crashed Primary.
 */
bool drbd_resync_use_csums(unsigned int protocol, bool configured, bool after_crash_only,
			   bool crashed, bool reconciliation)
{
	return protocol >= PROTO_CSUMS && configured &&
	       (!after_crash_only || crashed || reconciliation);
}
EXPORT_SYMBOL_GPL(drbd_resync_use_csums);

/**
 * drbd_resync_take_dagtag() - determine the writes that a reply must include
 * @self: local node id
 * @primary: this node is Primary
 * @own: local dagtag
 * @primaries: mask of the peers that are Primary
 * @dagtags: by node id, the last dagtag received on the current connection, or
 *	0
 * @result: result
 *
 * Call after inserting the interval, so that later writes conflict with it.
 *
 * Return: 0, or -EPROTO if two Primaries write; the caller then disconnects.
 */
int drbd_resync_take_dagtag(int self, bool primary, u64 own, u64 primaries, const u64 *dagtags,
			    struct drbd_resync_dagtag *result)
{
	int node;

	result->node = primary ? self : DRBD_NO_NODE;
	result->dagtag = primary ? own : 0;
	if (primary)
		return 0;
	for (node = 0; node < DRBD_NODES; node++) {
		if (!(primaries & drbd_node_mask(node)) || !dagtags[node])
			continue;
		if (result->node != DRBD_NO_NODE)
			return -EPROTO;
		result->node = node;
		result->dagtag = dagtags[node];
	}
	return 0;
}
EXPORT_SYMBOL_GPL(drbd_resync_take_dagtag);

/*
 * Must the source wait for writes of @want->node, whose last dagtag here is
 * @last? Not if that node is not @connected; the target then notices that this
 * source does not get all writes.
 */
bool drbd_resync_wait_dagtag(const struct drbd_resync_dagtag *want, int self, bool connected,
			     u64 last)
{
	return want->dagtag && want->node != self && connected &&
	       !drbd_dagtag_newer_or_equal(last, want->dagtag);
}
EXPORT_SYMBOL_GPL(drbd_resync_wait_dagtag);

static int finish(struct drbd_rs_request *req, int actions)
{
	req->state = DRBD_RS_DONE;
	return actions | DRBD_RS_RELEASE;
}

static int go(struct drbd_rs_request *req, enum drbd_rs_state state, int actions)
{
	req->state = state;
	return actions;
}

static bool is_answer(enum drbd_rs_event event)
{
	return event >= DRBD_RS_GOT_DATA && event <= DRBD_RS_GOT_AHEAD;
}

static int target_answer(struct drbd_rs_request *req, enum drbd_rs_event event,
			 const struct drbd_rs_target *target)
{
	int actions = DRBD_RS_ANSWERED;

	switch (event) {
	case DRBD_RS_GOT_SAME:
		/* A newer write, announced on the other stream, overtook it. */
		if (req->overwritten)
			return finish(req, actions | DRBD_RS_UNSUCCESSFUL);
		return finish(req, actions | DRBD_RS_CLEAR | DRBD_RS_SAME | DRBD_RS_PROGRESS);
	case DRBD_RS_GOT_NEG:
		return finish(req, actions | DRBD_RS_FAILED);
	case DRBD_RS_GOT_AHEAD:
		actions |= DRBD_RS_STOP;
		fallthrough;
	case DRBD_RS_GOT_CANCEL:
		return finish(req, actions | DRBD_RS_UNSUCCESSFUL);
	default:
		break;
	}
	if (!target->has_disk) {
		if (event == DRBD_RS_GOT_DATA)
			actions |= DRBD_RS_DRAIN;
		return finish(req, actions | DRBD_RS_SEND_NEG);
	}
	if (!target->source_stable)
		actions |= DRBD_RS_UNSTABLE;
	actions |= DRBD_RS_SET_ALL | DRBD_RS_TELL_TARGETS | DRBD_RS_RELOCK;
	actions |= event == DRBD_RS_GOT_DATA ? DRBD_RS_RECEIVE : DRBD_RS_MERGE;
	return go(req, DRBD_RS_RECEIVED, actions);
}

static int target_lost(struct drbd_rs_request *req)
{
	switch (req->state) {
	case DRBD_RS_NEW:
	case DRBD_RS_WAITING:
	case DRBD_RS_RECEIVED:
		return finish(req, 0);
	case DRBD_RS_SENT:
		return finish(req, DRBD_RS_ANSWERED);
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
		return target_lost(req);
	if (event == DRBD_RS_OVERWRITTEN) {
		req->overwritten = true;
		return 0;
	}
	if (is_answer(event))
		return req->state == DRBD_RS_SENT ? target_answer(req, event, target) : -EPROTO;

	if (event == DRBD_RS_START && req->state == DRBD_RS_NEW)
		return target->csums ? go(req, DRBD_RS_READING, DRBD_RS_READ) :
				       go(req, DRBD_RS_WAITING, DRBD_RS_LOCK);
	if (event == DRBD_RS_READ_OK && req->state == DRBD_RS_READING)
		return req->lost ? finish(req, 0) : go(req, DRBD_RS_WAITING, DRBD_RS_LOCK);
	if (event == DRBD_RS_READ_FAILED && req->state == DRBD_RS_READING)
		return finish(req, 0);
	if (event == DRBD_RS_FREE && req->state == DRBD_RS_WAITING) {
		if (!target->dagtags && target->al_active)
			return finish(req, DRBD_RS_UNSUCCESSFUL);
		return go(req, DRBD_RS_SENT, DRBD_RS_SEND);
	}
	if (event == DRBD_RS_FREE && req->state == DRBD_RS_RECEIVED)
		return go(req, DRBD_RS_WRITING, DRBD_RS_WRITE);
	if (event == DRBD_RS_WRITE_OK && req->state == DRBD_RS_WRITING)
		return finish(req, DRBD_RS_CLEAR | DRBD_RS_SEND_ACK | DRBD_RS_PROGRESS);
	if (event == DRBD_RS_WRITE_FAILED && req->state == DRBD_RS_WRITING)
		return finish(req, DRBD_RS_SET | DRBD_RS_FAILED | DRBD_RS_SEND_NEG |
				   DRBD_RS_IO_ERROR);
	WARN_ON_ONCE(1);
	return 0;
}
EXPORT_SYMBOL_GPL(drbd_rs_target_event);

/* Validate a received request; an error is a protocol error. */
int drbd_rs_source_check(u64 sector, u32 size, u64 capacity)
{
	u32 sectors = size >> DRBD_SECTOR_SHIFT;

	if (!sectors || size & ((1U << DRBD_SECTOR_SHIFT) - 1) || size > DRBD_RESYNC_MAX_SIZE)
		return -EINVAL;
	if (sector >= capacity || sectors > capacity - sector)
		return -ERANGE;
	return 0;
}
EXPORT_SYMBOL_GPL(drbd_rs_source_check);

static int source_next(struct drbd_rs_request *req, const struct drbd_rs_source *source)
{
	if (source->wait_dagtag)
		return go(req, DRBD_RS_NEW, DRBD_RS_PARK);
	return go(req, DRBD_RS_WAITING, DRBD_RS_LOCK);
}

/* The target of a full resync may pick a source that stays Established. */
static bool resync_runs(const struct drbd_rs_source *source)
{
	return drbd_repl_is_source(source->repl) || source->repl == DRBD_R_AHEAD ||
	       (source->repl >= DRBD_R_ESTABLISHED && drbd_repl_is_target(source->told));
}

/*
 * Accept a new request on the source; returns a mask of enum drbd_rs_action.
 *
 * Requests are cancelled during the bitmap exchange, as data could overtake
 * P_OUT_OF_SYNC. So are requests outside a resync: they may have overtaken the
 * P_STATE that announces it, and the target will ask again.
 */
int drbd_rs_source_accept(struct drbd_rs_request *req, const struct drbd_rs_source *source)
{
	if (source->repl == DRBD_R_WF_BITMAP_S || source->repl == DRBD_R_STARTING_SYNC_S)
		return finish(req, DRBD_RS_DRAIN | DRBD_RS_SEND_CANCEL);
	if (source->disk < DRBD_D_OUTDATED)
		return finish(req, DRBD_RS_DRAIN | (source->repl == DRBD_R_PAUSED_SYNC_S ?
						    DRBD_RS_SEND_CANCEL : DRBD_RS_SEND_NEG));
	if (source->repl == DRBD_R_AHEAD && source->protocol >= PROTO_CANCEL_AHEAD)
		return finish(req, DRBD_RS_DRAIN | DRBD_RS_SEND_AHEAD);
	if (!resync_runs(source) || source->full)
		return finish(req, DRBD_RS_DRAIN | DRBD_RS_SEND_CANCEL);
	if (source->throttled)
		return go(req, DRBD_RS_NEW, DRBD_RS_RECEIVE | DRBD_RS_DELAY);
	return source_next(req, source) | DRBD_RS_RECEIVE;
}
EXPORT_SYMBOL_GPL(drbd_rs_source_accept);

static int source_cancel(const struct drbd_rs_source *source)
{
	if (source->repl == DRBD_R_AHEAD && source->protocol >= PROTO_CANCEL_AHEAD)
		return DRBD_RS_SEND_AHEAD;
	return DRBD_RS_SEND_CANCEL;
}

static int source_read(struct drbd_rs_request *req, bool ok, const struct drbd_rs_source *source)
{
	if (!source->connected)
		return finish(req, 0);
	if (source->repl == DRBD_R_AHEAD)
		return finish(req, source_cancel(source));
	if (source->peer_disk < DRBD_D_INCONSISTENT)
		return finish(req, source->dagtags ? DRBD_RS_SEND_CANCEL : 0);
	/* DRBD 9 peers without dagtags could deadlock on the activity log. */
	if (source->protocol >= DRBD_PROTO_9_MIN && !source->dagtags && source->al_active)
		return finish(req, DRBD_RS_SEND_CANCEL);
	if (!ok)
		return finish(req, DRBD_RS_SEND_NEG | DRBD_RS_FAILED);
	if (source->digest_equal)
		return finish(req, DRBD_RS_CLEAR | DRBD_RS_SAME | DRBD_RS_SEND_SAME);
	req->sending = true;
	req->unacked = true;
	return go(req, DRBD_RS_SENT, source->thin && source->zeroes ? DRBD_RS_SEND_ZEROES :
								      DRBD_RS_SEND);
}

/* Handle the ack, the end of the send call, or connection loss. */
static int source_sent(struct drbd_rs_request *req, enum drbd_rs_event event)
{
	int actions = 0;

	if (event == DRBD_RS_SENDING_OVER) {
		req->sending = false;
	} else if (req->unacked) {
		req->unacked = false;
		actions = DRBD_RS_ANSWERED;
		if (event == DRBD_RS_GOT_ACK)
			actions |= DRBD_RS_CLEAR;
		else if (event == DRBD_RS_GOT_NEG)
			actions |= DRBD_RS_FAILED;
	} else if (event != DRBD_RS_LOST) {
		return -EPROTO;
	}
	return req->sending || req->unacked ? actions : finish(req, actions);
}

/* Returns a mask of enum drbd_rs_action, or -EPROTO for an unexpected ack. */
int drbd_rs_source_event(struct drbd_rs_request *req, enum drbd_rs_event event,
			 const struct drbd_rs_source *source)
{
	bool ack = event == DRBD_RS_GOT_ACK || event == DRBD_RS_GOT_NEG;

	if (ack && req->state != DRBD_RS_SENT)
		return -EPROTO;
	if (req->state == DRBD_RS_SENT &&
	    (ack || event == DRBD_RS_SENDING_OVER || event == DRBD_RS_LOST))
		return source_sent(req, event);
	if (event == DRBD_RS_LOST)
		return req->state == DRBD_RS_NEW || req->state == DRBD_RS_WAITING ?
		       finish(req, 0) : 0;

	if (event == DRBD_RS_FREE && req->state == DRBD_RS_NEW)
		return source_next(req, source);
	if (event == DRBD_RS_DAGTAG_LOST && req->state == DRBD_RS_NEW)
		return finish(req, source_cancel(source));
	if (event == DRBD_RS_FREE && req->state == DRBD_RS_WAITING)
		return go(req, DRBD_RS_READING, DRBD_RS_READ);
	if ((event == DRBD_RS_READ_OK || event == DRBD_RS_READ_FAILED) &&
	    req->state == DRBD_RS_READING)
		return source_read(req, event == DRBD_RS_READ_OK, source);
	WARN_ON_ONCE(1);
	return 0;
}
EXPORT_SYMBOL_GPL(drbd_rs_source_event);
