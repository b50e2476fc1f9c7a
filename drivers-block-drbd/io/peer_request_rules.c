// SPDX-License-Identifier: GPL-2.0-only
/*
 * State machine of a write received from a peer
 *
 * A peer write leaves the backing device, the interval tree and its epoch at
 * different times, and holds its activity log extents until P_PEER_ACK. The
 * connection can be lost at any point, and one wrong counter would hang all
 * that waits for writes to drain. So each step is a state transition that
 * returns which counters to update.
 *
 * A write that was not submitted before the connection was lost is treated as
 * lost on the wire. A submitted one is always finished.
 */

#include "../proto/packets.h"
#include "peer_request_rules.h"

#define SIZE_MAX_DATA	(1024 * 1024)
#define SIZE_MAX_BATCH	(128 * SIZE_MAX_DATA)

/* Older peers do not flag which acks they want. */
#define PROTO_ACK_FLAGS	100
/* Older peers do not send peer acks. */
#define PROTO_PEER_ACK	110

#define WIRE_B		2
#define WIRE_C		3

static bool peer_write_invalid(struct drbd_peer_fault *fault, const char *field,
			       u64 value, u64 limit)
{
	fault->field = field;
	fault->value = value;
	fault->limit = limit;
	return false;
}

/* Validate a write before allocating for it; failure is a protocol error. */
bool drbd_peer_write_check(const struct drbd_peer_write *write,
			   struct drbd_peer_fault *fault)
{
	u32 most = write->packet == DRBD_PEER_DATA ? SIZE_MAX_DATA :
						     SIZE_MAX_BATCH;
	u64 sectors = write->size >> DRBD_SECTOR_SHIFT;

	if (write->dp_flags & DRBD_DP_WSAME)
		return peer_write_invalid(fault, "dp_flags", write->dp_flags,
					  DRBD_DP_WSAME);
	if (!write->size || write->size & 511)
		return peer_write_invalid(fault, "size", write->size, 512);
	if (write->size > most)
		return peer_write_invalid(fault, "size", write->size, most);
	if (write->sector > write->capacity ||
	    sectors > write->capacity - write->sector)
		return peer_write_invalid(fault, "sector", write->sector,
					  write->capacity);
	fault->field = NULL;
	return true;
}

/* Without feature WZEROES, a discard may be meant to zero the range. */
static u32 peer_write_type_flags(const struct drbd_peer_write *write)
{
	switch (write->packet) {
	case DRBD_PEER_TRIM:
		return DRBD_PEER_REQ_TRIM |
		       (write->wzeroes ? 0 : DRBD_PEER_REQ_ZERO_OUT);
	case DRBD_PEER_ZEROES:
		return DRBD_PEER_REQ_ZERO_OUT |
		       (write->dp_flags & DRBD_DP_DISCARD ?
			DRBD_PEER_REQ_TRIM : 0);
	case DRBD_PEER_DATA:
		break;
	}
	return 0;
}

/* The sender expects P_RECV_ACK in protocol B. */
bool drbd_peer_write_wants_recv_ack(const struct drbd_peer_write *write)
{
	if (write->protocol < PROTO_ACK_FLAGS)
		return write->wire_protocol == WIRE_B;
	return write->dp_flags & DRBD_DP_SEND_RECEIVE_ACK;
}

/*
 * Initialize @req for a validated write and return the effects. Without a disk
 * the write is rejected with DRBD_PEER_FX_DRAIN and @req is untouched, but it
 * still counts in its epoch, as it does on the sender. The caller advances the
 * connection's dagtag in either case.
 */
u32 drbd_peer_request_accept(struct drbd_peer_request *req,
			     const struct drbd_peer_write *write)
{
	u32 fx = DRBD_PEER_FX_EPOCH_SIZE | DRBD_PEER_FX_EPOCH_ACTIVE |
		 DRBD_PEER_FX_ACTIVE_INC | DRBD_PEER_FX_WANT_EXTENTS |
		 DRBD_PEER_FX_ORDER;
	bool recv_ack = drbd_peer_write_wants_recv_ack(write);
	bool write_ack = write->dp_flags & DRBD_DP_SEND_WRITE_ACK;

	if (!write->has_disk)
		return DRBD_PEER_FX_DRAIN | DRBD_PEER_FX_EPOCH_SIZE |
		       DRBD_PEER_FX_NEG_ACK;

	if (write->protocol < PROTO_ACK_FLAGS)
		write_ack = write->wire_protocol == WIRE_C;
	req->flags = peer_write_type_flags(write);
	if (recv_ack) {
		req->flags |= DRBD_PEER_REQ_RECV_ACKED;
		fx |= DRBD_PEER_FX_RECV_ACK;
	}
	if (write_ack) {
		req->flags |= DRBD_PEER_REQ_WRITE_ACK;
		fx |= DRBD_PEER_FX_UNACKED_INC;
	}
	if (write->protocol >= PROTO_PEER_ACK)
		req->flags |= DRBD_PEER_REQ_PEER_ACKED;
	if (write->peer_disk < DRBD_D_INCONSISTENT)
		req->flags |= DRBD_PEER_REQ_MARK_OUT_OF_SYNC;
	else if (write->dp_flags & DRBD_DP_MAY_SET_IN_SYNC)
		req->flags |= DRBD_PEER_REQ_MAY_SET_IN_SYNC;

	req->stage = DRBD_PEER_REQ_WAIT_CONFLICT;
	if (!write->blocked) {
		req->stage = DRBD_PEER_REQ_WAIT_AL;
		fx |= DRBD_PEER_FX_QUEUE_AL;
	}
	return fx;
}

static u32 peer_req_submit(struct drbd_peer_request *req)
{
	u32 fx = DRBD_PEER_FX_GOT_EXTENTS | DRBD_PEER_FX_SUBMIT;

	req->stage = DRBD_PEER_REQ_SUBMITTED;
	if (req->flags & DRBD_PEER_REQ_MARK_OUT_OF_SYNC)
		fx |= DRBD_PEER_FX_OUT_OF_SYNC;
	return fx;
}

/* Send P_NEG_ACK in any protocol: the sender takes silence for success. */
static u32 peer_req_fail(struct drbd_peer_request *req)
{
	u32 fx = DRBD_PEER_FX_OUT_OF_SYNC | DRBD_PEER_FX_IO_ERROR |
		 DRBD_PEER_FX_QUEUE_ACK | DRBD_PEER_FX_PUT_DISK;

	if (!(req->flags & DRBD_PEER_REQ_WRITE_ACK))
		fx |= DRBD_PEER_FX_UNACKED_INC;
	req->flags |= DRBD_PEER_REQ_FAILED | DRBD_PEER_REQ_WRITE_ACK;
	req->stage = DRBD_PEER_REQ_DONE;
	return fx;
}

/* Never submitted: treat it as never received. */
static u32 peer_req_drop_unsubmitted(struct drbd_peer_request *req)
{
	u32 fx = DRBD_PEER_FX_GOT_EXTENTS | DRBD_PEER_FX_ACTIVE_DEC |
		 DRBD_PEER_FX_PUT_DISK | DRBD_PEER_FX_REMOVE |
		 DRBD_PEER_FX_FREE_PAGES | DRBD_PEER_FX_FREE |
		 DRBD_PEER_FX_EPOCH_DONE;

	if (req->flags & DRBD_PEER_REQ_WRITE_ACK)
		fx |= DRBD_PEER_FX_UNACKED_DEC;
	req->stage = DRBD_PEER_REQ_GONE;
	return fx;
}

static u32 peer_req_cancel(struct drbd_peer_request *req)
{
	switch (req->stage) {
	case DRBD_PEER_REQ_WAIT_CONFLICT:
	case DRBD_PEER_REQ_WAIT_AL:
		return peer_req_drop_unsubmitted(req);
	default: /* in flight; its owner finishes it */
		return 0;
	}
}

static u32 peer_req_release(struct drbd_peer_request *req)
{
	u32 fx = DRBD_PEER_FX_FREE;

	if (req->flags & DRBD_PEER_REQ_IN_AL)
		fx |= DRBD_PEER_FX_AL_PUT;
	req->flags &= ~DRBD_PEER_REQ_IN_AL;
	req->stage = DRBD_PEER_REQ_GONE;
	return fx;
}

static bool peer_req_event_valid(enum drbd_peer_request_stage stage,
				 enum drbd_peer_request_event event)
{
	static const u8 stages[] = {
		[DRBD_PEER_REQ_EV_UNBLOCKED] = DRBD_PEER_REQ_WAIT_CONFLICT,
		[DRBD_PEER_REQ_EV_AL_OBTAINED] = DRBD_PEER_REQ_WAIT_AL,
		[DRBD_PEER_REQ_EV_NO_AL] = DRBD_PEER_REQ_WAIT_AL,
		[DRBD_PEER_REQ_EV_OK] = DRBD_PEER_REQ_SUBMITTED,
		[DRBD_PEER_REQ_EV_ERROR] = DRBD_PEER_REQ_SUBMITTED,
		[DRBD_PEER_REQ_EV_PEER_ACK] = DRBD_PEER_REQ_WAIT_PEER_ACK,
		[DRBD_PEER_REQ_EV_FORGET] = DRBD_PEER_REQ_WAIT_PEER_ACK,
	};

	return event == DRBD_PEER_REQ_EV_CANCEL || stages[event] == stage;
}

/*
 * Apply @event and return the effects. The caller serializes the events of one
 * request. Before DRBD_PEER_REQ_EV_PEER_ACK or DRBD_PEER_REQ_EV_FORGET it
 * executes drbd_peer_ack_plan() or drbd_peer_ack_lost_plan(), respectively.
 */
u32 drbd_peer_request_event(struct drbd_peer_request *req,
			    enum drbd_peer_request_event event)
{
	if (!peer_req_event_valid(req->stage, event))
		return event == DRBD_PEER_REQ_EV_PEER_ACK ?
		       DRBD_PEER_FX_PROTOCOL_ERROR : DRBD_PEER_FX_MISUSE;
	switch (event) {
	case DRBD_PEER_REQ_EV_UNBLOCKED:
		req->stage = DRBD_PEER_REQ_WAIT_AL;
		return DRBD_PEER_FX_QUEUE_AL;
	case DRBD_PEER_REQ_EV_AL_OBTAINED:
		req->flags |= DRBD_PEER_REQ_IN_AL;
		return peer_req_submit(req);
	case DRBD_PEER_REQ_EV_NO_AL:
		return peer_req_submit(req);
	case DRBD_PEER_REQ_EV_OK:
		req->stage = DRBD_PEER_REQ_DONE;
		return DRBD_PEER_FX_QUEUE_ACK | DRBD_PEER_FX_ACTIVE_DEC |
		       DRBD_PEER_FX_PUT_DISK;
	case DRBD_PEER_REQ_EV_ERROR:
		return peer_req_fail(req) | DRBD_PEER_FX_ACTIVE_DEC;
	case DRBD_PEER_REQ_EV_CANCEL:
		return peer_req_cancel(req);
	default: /* PEER_ACK or FORGET */
		return peer_req_release(req);
	}
}

/*
 * Acknowledge the next write on the done list and return the effects. Nothing
 * is sent if @repl is below Established.
 */
u32 drbd_peer_request_ack(struct drbd_peer_request *req, enum drbd_repl repl)
{
	u32 fx = DRBD_PEER_FX_REMOVE | DRBD_PEER_FX_FREE_PAGES |
		 DRBD_PEER_FX_EPOCH_DONE;
	bool resyncs = repl >= DRBD_R_SYNC_SOURCE &&
		       repl <= DRBD_R_PAUSED_SYNC_T;

	if (req->stage != DRBD_PEER_REQ_DONE)
		return DRBD_PEER_FX_MISUSE;
	if (req->flags & DRBD_PEER_REQ_WRITE_ACK)
		fx |= DRBD_PEER_FX_UNACKED_DEC;
	if (req->flags & DRBD_PEER_REQ_WRITE_ACK &&
	    repl >= DRBD_R_ESTABLISHED) {
		if (req->flags & DRBD_PEER_REQ_FAILED)
			fx |= DRBD_PEER_FX_NEG_ACK;
		else if (resyncs && req->flags & DRBD_PEER_REQ_MAY_SET_IN_SYNC)
			fx |= DRBD_PEER_FX_SET_IN_SYNC |
			      DRBD_PEER_FX_WRITE_ACK_IN_SYNC;
		else
			fx |= DRBD_PEER_FX_WRITE_ACK;
	}
	if (!(req->flags & DRBD_PEER_REQ_PEER_ACKED))
		return fx | peer_req_release(req);
	req->stage = DRBD_PEER_REQ_WAIT_PEER_ACK;
	return fx;
}
