/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * State machine of an application request
 *
 * A request goes to the local disk and to any number of peers; its state
 * towards one peer is called a leg. The caller serializes the events of a
 * request and executes the returned effects.
 */
#ifndef DRBD_CORE_REQUEST_H
#define DRBD_CORE_REQUEST_H

#include <linux/bits.h>

#include "types.h"

/**
 * enum drbd_leg_bits - per-peer state of a request
 * @DRBD_LEG_PENDING: waiting for the reply that the protocol requires
 * @DRBD_LEG_OUT_OF_SYNC: only P_OUT_OF_SYNC is to be sent
 * @DRBD_LEG_QUEUED: not yet processed by the sender
 * @DRBD_LEG_READY: the sender may process it
 * @DRBD_LEG_SENT: handed to the network
 * @DRBD_LEG_DONE: nothing more is expected from the peer
 * @DRBD_LEG_OK: the peer has it, as far as the protocol guarantees
 * @DRBD_LEG_IN_SYNC: the peer has cleared its out-of-sync bits
 * @DRBD_LEG_EXPECT_RECV_ACK: protocol B
 * @DRBD_LEG_EXPECT_WRITE_ACK: protocol C
 * @DRBD_LEG_EXPECT_BARRIER_ACK: carries write data, in any protocol
 * @DRBD_LEG_LOST: its connection was lost; replies on a later connection do not
 *	refer to it unless it is resent
 * @DRBD_LEG_REFUSED: dropped by an 8.4 peer in favor of a concurrent write; the
 *	peer may or may not count it in its epoch
 * @DRBD_LEG_RECEIVING: read data is being received into the bio; must not
 *	complete
 * @DRBD_LEG_NET: at least one of these is set if the request involves the peer
 */
enum drbd_leg_bits {
	DRBD_LEG_PENDING = BIT(0),
	DRBD_LEG_OUT_OF_SYNC = BIT(1),
	DRBD_LEG_QUEUED = BIT(2),
	DRBD_LEG_READY = BIT(3),
	DRBD_LEG_SENT = BIT(4),
	DRBD_LEG_DONE = BIT(5),
	DRBD_LEG_OK = BIT(6),
	DRBD_LEG_IN_SYNC = BIT(7),
	DRBD_LEG_EXPECT_RECV_ACK = BIT(8),
	DRBD_LEG_EXPECT_WRITE_ACK = BIT(9),
	DRBD_LEG_EXPECT_BARRIER_ACK = BIT(10),
	DRBD_LEG_LOST = BIT(11),
	DRBD_LEG_REFUSED = BIT(12),
	DRBD_LEG_RECEIVING = BIT(13),
	DRBD_LEG_NET = 0xff,
};

/**
 * enum drbd_request_bits - local state of a request
 * @DRBD_REQ_LOCAL_PENDING: the private bio is in flight
 * @DRBD_REQ_LOCAL_COMPLETED: the private bio has completed
 * @DRBD_REQ_LOCAL_OK: it completed successfully
 * @DRBD_REQ_LOCAL_ABORTED: no longer waited for after a forced detach
 * @DRBD_REQ_WRITE: modifies data; a read otherwise
 * @DRBD_REQ_BATCH: a discard or write-zeroes, without payload
 * @DRBD_REQ_READ_AHEAD: a readahead
 * @DRBD_REQ_IN_AL: has references on activity log extents
 * @DRBD_REQ_ON_LOG: is, or was, on the transfer log
 * @DRBD_REQ_POSTPONED: to be retried as a new request
 * @DRBD_REQ_HELD: must not complete before I/O is resumed
 * @DRBD_REQ_UNCONFIRMED: held until a peer confirms the new generation
 * @DRBD_REQ_SUBMITTING: not yet handed to the disk and all peers
 * @DRBD_REQ_FINISHED: the master bio is completed, or handed to a new request
 * @DRBD_REQ_SETTLED: bitmap and activity log have been updated
 * @DRBD_REQ_BEHIND_UNSETTLED: an older write is not settled
 * @DRBD_REQ_BEHIND_LOGGED: an older write is still on the transfer log
 * @DRBD_REQ_IN_DOUBT: a resync may have undone it on a disk that has
 *	acknowledged it
 */
enum drbd_request_bits {
	DRBD_REQ_LOCAL_PENDING = BIT(0),
	DRBD_REQ_LOCAL_COMPLETED = BIT(1),
	DRBD_REQ_LOCAL_OK = BIT(2),
	DRBD_REQ_LOCAL_ABORTED = BIT(3),
	DRBD_REQ_WRITE = BIT(4),
	DRBD_REQ_BATCH = BIT(5),
	DRBD_REQ_READ_AHEAD = BIT(6),
	DRBD_REQ_IN_AL = BIT(7),
	DRBD_REQ_ON_LOG = BIT(8),
	DRBD_REQ_POSTPONED = BIT(9),
	DRBD_REQ_HELD = BIT(10),
	DRBD_REQ_UNCONFIRMED = BIT(11),
	DRBD_REQ_SUBMITTING = BIT(12),
	DRBD_REQ_FINISHED = BIT(13),
	DRBD_REQ_SETTLED = BIT(14),
	DRBD_REQ_BEHIND_UNSETTLED = BIT(15),
	DRBD_REQ_BEHIND_LOGGED = BIT(16),
	DRBD_REQ_IN_DOUBT = BIT(17),
};

/**
 * enum drbd_request_event - events of a request
 * @DRBD_REQ_EV_LOCAL_SUBMIT: the private bio is about to be submitted
 * @DRBD_REQ_EV_LOCAL_OK: the private bio completed successfully
 * @DRBD_REQ_EV_LOCAL_WRITE_ERROR: a write failed, on-io-error is applied
 * @DRBD_REQ_EV_LOCAL_READ_ERROR: a read failed
 * @DRBD_REQ_EV_LOCAL_READ_AHEAD_ERROR: a read-ahead failed
 * @DRBD_REQ_EV_LOCAL_BATCH_ERROR: a discard or write-zeroes failed
 * @DRBD_REQ_EV_LOCAL_ABORT: forced detach or disk-timeout
 * @DRBD_REQ_EV_NET_READ: the peer is to serve the read
 * @DRBD_REQ_EV_NET_WRITE_A: data goes to the peer with protocol A
 * @DRBD_REQ_EV_NET_WRITE_B: data goes to the peer with protocol B
 * @DRBD_REQ_EV_NET_WRITE_C: data goes to the peer with protocol C
 * @DRBD_REQ_EV_NET_OUT_OF_SYNC: the peer gets P_OUT_OF_SYNC
 * @DRBD_REQ_EV_READY: the sender may take it
 * @DRBD_REQ_EV_FLUSH_COVERED: an empty flush that an UpToDate peer covers
 * @DRBD_REQ_EV_OUT_OF_SYNC_SKIP: the peer knows already, nothing to send
 * @DRBD_REQ_EV_SENT_OK: the sender has sent the packet
 * @DRBD_REQ_EV_SEND_FAIL: the sender could not send it
 * @DRBD_REQ_EV_SEND_CANCEL: the sender has exited
 * @DRBD_REQ_EV_OUT_OF_SYNC_SENT: the sender dequeued an out-of-sync entry
 * @DRBD_REQ_EV_RECV_ACK: P_RECV_ACK
 * @DRBD_REQ_EV_WRITE_ACK: P_WRITE_ACK
 * @DRBD_REQ_EV_WRITE_ACK_IN_SYNC: P_WRITE_ACK_IN_SYNC or its older equivalent
 * @DRBD_REQ_EV_RETRY_WRITE: P_RETRY_WRITE or P_SUPERSEDED, of an 8.4 peer
 * @DRBD_REQ_EV_NEG_ACK: P_NEG_ACK or P_NEG_DREPLY
 * @DRBD_REQ_EV_DATA_RECEIVED: P_DATA_REPLY was received completely
 * @DRBD_REQ_EV_BARRIER_ACK: covered by a valid P_BARRIER_ACK or
 *	P_CONFIRM_STABLE
 * @DRBD_REQ_EV_CONN_LOST: the connection was lost
 * @DRBD_REQ_EV_CONN_LOST_SUSPENDED: likewise, while I/O is suspended
 * @DRBD_REQ_EV_SUSPEND_CANCEL: a suspended request will not be resent to the
 *	peer
 * @DRBD_REQ_EV_RESEND: the same peer instance is back and needs no resync
 * @DRBD_REQ_EV_COMPLETION_RESUME: I/O is resumed
 * @DRBD_REQ_EV_GENERATION_CONFIRMED: a peer confirmed the new data generation
 * @DRBD_REQ_EV_POSTPONE: retry as a new request, before it was submitted
 * @DRBD_REQ_EV_REPEAT: a write of the peer overwrites it: to be started over
 * @DRBD_REQ_EV_SUBMITTED: handed to the disk and all peers
 * @DRBD_REQ_EV_OLDER_SETTLED: the previous write is settled
 * @DRBD_REQ_EV_OLDER_UNLOGGED: the previous write left the transfer log
 */
enum drbd_request_event {
	DRBD_REQ_EV_LOCAL_SUBMIT,
	DRBD_REQ_EV_LOCAL_OK,
	DRBD_REQ_EV_LOCAL_WRITE_ERROR,
	DRBD_REQ_EV_LOCAL_READ_ERROR,
	DRBD_REQ_EV_LOCAL_READ_AHEAD_ERROR,
	DRBD_REQ_EV_LOCAL_BATCH_ERROR,
	DRBD_REQ_EV_LOCAL_ABORT,
	DRBD_REQ_EV_NET_READ,
	DRBD_REQ_EV_NET_WRITE_A,
	DRBD_REQ_EV_NET_WRITE_B,
	DRBD_REQ_EV_NET_WRITE_C,
	DRBD_REQ_EV_NET_OUT_OF_SYNC,
	DRBD_REQ_EV_READY,
	DRBD_REQ_EV_FLUSH_COVERED,
	DRBD_REQ_EV_OUT_OF_SYNC_SKIP,
	DRBD_REQ_EV_SENT_OK,
	DRBD_REQ_EV_SEND_FAIL,
	DRBD_REQ_EV_SEND_CANCEL,
	DRBD_REQ_EV_OUT_OF_SYNC_SENT,
	DRBD_REQ_EV_RECV_ACK,
	DRBD_REQ_EV_WRITE_ACK,
	DRBD_REQ_EV_WRITE_ACK_IN_SYNC,
	DRBD_REQ_EV_RETRY_WRITE,
	DRBD_REQ_EV_NEG_ACK,
	DRBD_REQ_EV_DATA_RECEIVED,
	DRBD_REQ_EV_BARRIER_ACK,
	DRBD_REQ_EV_CONN_LOST,
	DRBD_REQ_EV_CONN_LOST_SUSPENDED,
	DRBD_REQ_EV_SUSPEND_CANCEL,
	DRBD_REQ_EV_RESEND,
	DRBD_REQ_EV_COMPLETION_RESUME,
	DRBD_REQ_EV_GENERATION_CONFIRMED,
	DRBD_REQ_EV_POSTPONE,
	DRBD_REQ_EV_REPEAT,
	DRBD_REQ_EV_SUBMITTED,
	DRBD_REQ_EV_OLDER_SETTLED,
	DRBD_REQ_EV_OLDER_UNLOGGED,
};

/**
 * enum drbd_request_effects - what the caller has to do after an event
 * @DRBD_REQ_FX_LOCAL_ADD: put it on the device's local pending list
 * @DRBD_REQ_FX_LOCAL_DEL: take it off that list
 * @DRBD_REQ_FX_LOCAL_COUNT: add its sectors to the read or write statistics
 * @DRBD_REQ_FX_LOCAL_LOG: log the failed local write
 * @DRBD_REQ_FX_LOCAL_LATE: log the delayed completion of an aborted request
 * @DRBD_REQ_FX_ALL_OUT_OF_SYNC: set the range's bits in all slots
 * @DRBD_REQ_FX_PENDING_INC: increment the peer device's pending count
 * @DRBD_REQ_FX_PENDING_DEC: decrement it
 * @DRBD_REQ_FX_FLIGHT_ADD: add drbd_request_payload() to the sectors in flight
 * @DRBD_REQ_FX_FLIGHT_SUB: subtract it
 * @DRBD_REQ_FX_REMOTE_READ_ADD: insert it into the tree of remote reads
 * @DRBD_REQ_FX_REMOTE_READ_DEL: remove it from there
 * @DRBD_REQ_FX_ACKED: note the time of the (assumed) acknowledgment
 * @DRBD_REQ_FX_WAKE_SENDER: wake the sender of this connection
 * @DRBD_REQ_FX_AHEAD_EXIT: check drbd_ahead_exit_arm()
 * @DRBD_REQ_FX_ACK_WAIT_BEGIN: became sent and pending
 * @DRBD_REQ_FX_ACK_WAIT_END: no longer sent and pending
 * @DRBD_REQ_FX_NOT_DONE_BEGIN: became ready and not done
 * @DRBD_REQ_FX_NOT_DONE_END: no longer ready and not done
 * @DRBD_REQ_FX_QUEUED_BEGIN: became queued
 * @DRBD_REQ_FX_QUEUED_END: no longer queued
 * @DRBD_REQ_FX_BARRIER_EARLY: log that the barrier ack overtook a write ack
 * @DRBD_REQ_FX_PROTOCOL_ERROR: the peer violated the protocol; nothing changed
 * @DRBD_REQ_FX_MISUSE: driver bug: the event is invalid; nothing changed
 * @DRBD_REQ_FX_COMPLETE: call drbd_request_complete()
 * @DRBD_REQ_FX_DONE: call drbd_request_settle()
 * @DRBD_REQ_FX_UNLOG: remove it from the transfer log, if it is on it, and
 *	deliver DRBD_REQ_EV_OLDER_UNLOGGED to the next write
 * @DRBD_REQ_FX_AL_PUT: put its activity log references
 */
enum drbd_request_effects {
	DRBD_REQ_FX_LOCAL_ADD = BIT(0),
	DRBD_REQ_FX_LOCAL_DEL = BIT(1),
	DRBD_REQ_FX_LOCAL_COUNT = BIT(2),
	DRBD_REQ_FX_LOCAL_LOG = BIT(3),
	DRBD_REQ_FX_LOCAL_LATE = BIT(4),
	DRBD_REQ_FX_ALL_OUT_OF_SYNC = BIT(5),
	DRBD_REQ_FX_PENDING_INC = BIT(6),
	DRBD_REQ_FX_PENDING_DEC = BIT(7),
	DRBD_REQ_FX_FLIGHT_ADD = BIT(8),
	DRBD_REQ_FX_FLIGHT_SUB = BIT(9),
	DRBD_REQ_FX_REMOTE_READ_ADD = BIT(10),
	DRBD_REQ_FX_REMOTE_READ_DEL = BIT(11),
	DRBD_REQ_FX_ACKED = BIT(12),
	DRBD_REQ_FX_WAKE_SENDER = BIT(13),
	DRBD_REQ_FX_AHEAD_EXIT = BIT(14),
	DRBD_REQ_FX_ACK_WAIT_BEGIN = BIT(15),
	DRBD_REQ_FX_ACK_WAIT_END = BIT(16),
	DRBD_REQ_FX_NOT_DONE_BEGIN = BIT(17),
	DRBD_REQ_FX_NOT_DONE_END = BIT(18),
	DRBD_REQ_FX_QUEUED_BEGIN = BIT(19),
	DRBD_REQ_FX_QUEUED_END = BIT(20),
	DRBD_REQ_FX_BARRIER_EARLY = BIT(21),
	DRBD_REQ_FX_PROTOCOL_ERROR = BIT(22),
	DRBD_REQ_FX_MISUSE = BIT(23),
	DRBD_REQ_FX_COMPLETE = BIT(24),
	DRBD_REQ_FX_DONE = BIT(25),
	DRBD_REQ_FX_UNLOG = BIT(26),
	DRBD_REQ_FX_AL_PUT = BIT(27),
};

/**
 * struct drbd_request - state of one application request
 * @state: &enum drbd_request_bits
 * @size: in bytes; 0 for an empty flush
 * @error: negative errno of a local failure or 0; set before the event
 * @completion_refs: the master bio completes when this becomes 0
 * @done_refs: bitmap and activity log are updated when this becomes 0
 * @log_refs: it leaves the transfer log when this becomes 0
 * @leg: &enum drbd_leg_bits of each peer, by node id
 */
struct drbd_request {
	u32 state;
	u32 size;
	int error;
	u16 completion_refs;
	u16 done_refs;
	u16 log_refs;
	u16 leg[DRBD_NODES];
};

/* Complete the master bio, fail it, or retry it as a new request */
enum drbd_request_outcome {
	DRBD_REQ_SUCCESS,
	DRBD_REQ_ERROR,
	DRBD_REQ_RESTART,
};

/**
 * struct drbd_request_verdict - input and result of drbd_request_complete()
 * @error_all: the device fails all I/O
 * @no_quorum: on-no-quorum is io-error, and a device of the resource has none
 * @stale_here: for a write: the local disk is not UpToDate
 * @stale: for a write: mask of all nodes except the UpToDate peers
 * @outcome: result: what to do with the bio
 * @error: result: negative errno, 0 unless @outcome is an error
 */
struct drbd_request_verdict {
	bool error_all;
	bool no_quorum;
	bool stale_here;
	u64 stale;
	enum drbd_request_outcome outcome;
	int error;
};

/**
 * struct drbd_request_bitmap - bitmap update for a finished write
 * @clear: slots in which to clear the range (whole bitmap blocks only)
 * @set: slots in which to set the range
 */
struct drbd_request_bitmap {
	u64 clear;
	u64 set;
};

void drbd_request_init(struct drbd_request *req, u32 state, u32 size);
u32 drbd_request_read_here(struct drbd_request *req);
bool drbd_request_read_is_over(const struct drbd_request *req,
			       const struct drbd_request_verdict *verdict);
void drbd_request_log(struct drbd_request *req, bool unsettled, bool logged);
u32 drbd_request_payload(const struct drbd_request *req);
bool drbd_request_receive(struct drbd_request *req, int node, bool begin);
u32 drbd_request_event(struct drbd_request *req, enum drbd_request_event event,
		       int node, bool hold);
u64 drbd_request_ok_nodes(const struct drbd_request *req, int own_id);
u64 drbd_request_sent_nodes(const struct drbd_request *req);
bool drbd_request_tell_held(struct drbd_request *req, int own_id, u64 *nodes, u64 *sent);
bool drbd_request_durable(const struct drbd_request *req, u64 stale);
bool drbd_request_at_fault(int error);
u32 drbd_request_complete(struct drbd_request *req,
			  struct drbd_request_verdict *verdict);
void drbd_request_bitmap_plan(const struct drbd_request *req, enum drbd_disk disk,
			      const s8 *slot_node, unsigned int slots,
			      struct drbd_request_bitmap *plan);
enum drbd_request_event drbd_request_announce(enum drbd_repl repl, bool newly);
u32 drbd_request_settle(struct drbd_request *req);

#endif
