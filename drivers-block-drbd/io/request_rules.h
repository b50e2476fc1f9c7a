/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * State machine of an application request
 *
 * A request goes to the local disk and to any number of peers. The caller
 * serializes the events of a request and executes the returned effects.
 */
#ifndef DRBD_REQUEST_RULES_H
#define DRBD_REQUEST_RULES_H

#include <linux/bitops.h>
#include <linux/bits.h>

#include "../proto/names.h"
#include "../state/io_types.h"

/* Per-peer state of a request */
enum drbd_req_net_bits {
	/* waiting for the reply that the protocol requires */
	DRBD_REQ_NET_PENDING = BIT(0),
	/* only P_OUT_OF_SYNC is to be sent */
	DRBD_REQ_NET_OUT_OF_SYNC = BIT(1),
	DRBD_REQ_NET_QUEUED = BIT(2), /* not yet processed by the sender */
	DRBD_REQ_NET_READY = BIT(3),		/* the sender may process it */
	DRBD_REQ_NET_SENT = BIT(4),		/* handed to the network */
	DRBD_REQ_NET_DONE = BIT(5), /* nothing more is expected from the peer */
	/* the peer has it, as far as the protocol guarantees */
	DRBD_REQ_NET_OK = BIT(6),
	/* the peer has cleared its out-of-sync bits */
	DRBD_REQ_NET_IN_SYNC = BIT(7),
	DRBD_REQ_EXP_RECV_ACK = BIT(8),		/* protocol B */
	DRBD_REQ_EXP_WRITE_ACK = BIT(9),	/* protocol C */
	/* carries write data; every protocol confirms that by a barrier ack */
	DRBD_REQ_EXP_BARRIER_ACK = BIT(10),
	/*
	 * its connection was lost; replies on a later connection do not refer
	 * to it unless it is resent
	 */
	DRBD_REQ_NET_LOST = BIT(11),
	/*
	 * dropped by an 8.4 peer in favor of a concurrent write; the peer may
	 * or may not count it in its epoch
	 */
	DRBD_REQ_NET_REFUSED = BIT(12),
	/* read data is being received into the bio; must not complete */
	DRBD_REQ_NET_RECEIVING = BIT(13),
	/* still queued, but being sent; the peer may already confirm it */
	DRBD_REQ_NET_SENDING = BIT(14),
	/* lost, but the peer has come back and needed no resync */
	DRBD_REQ_NET_RETURNED = BIT(15),
	/* at least one of these is set if the request involves the peer */
	DRBD_REQ_NET_MASK = 0xff,
};

/* Local state of a request */
enum drbd_request_bits {
	DRBD_REQ_LOCAL_PENDING = BIT(0),	/* the local bio is in flight */
	DRBD_REQ_LOCAL_COMPLETED = BIT(1),
	DRBD_REQ_LOCAL_OK = BIT(2),
	DRBD_REQ_LOCAL_ABORTED = BIT(3),	/* forced detach or timeout */
	DRBD_REQ_WRITE = BIT(4),
	DRBD_REQ_DISCARD = BIT(5),		/* discard or write-zeroes */
	DRBD_REQ_NO_RETRY = BIT(6),		/* a read that may just fail */
	DRBD_REQ_IN_AL = BIT(7),		/* holds activity log extents */
	/* is or was in the transfer log, or is a local read that may retry */
	DRBD_REQ_ON_LOG = BIT(8),
	DRBD_REQ_POSTPONED = BIT(9),		/* retry as a new request */
	DRBD_REQ_HELD = BIT(10),		/* until I/O is resumed */
	DRBD_REQ_UNCONFIRMED = BIT(11),		/* held for a new UUID's ack */
	DRBD_REQ_SUBMITTING = BIT(12),		/* disk or peers still to add */
	DRBD_REQ_FINISHED = BIT(13),		/* master bio ended/retried */
	DRBD_REQ_SETTLED = BIT(14),		/* bitmap and AL are updated */
	DRBD_REQ_PREV_UNSETTLED = BIT(15),	/* older write is unsettled */
	DRBD_REQ_PREV_LOGGED = BIT(16),		/* older write still in log */
	DRBD_REQ_IN_DOUBT = BIT(17),		/* resync may have undone it */
};

/* What the caller has to do after an event */
enum drbd_request_effects {
	DRBD_REQ_FX_LOCAL_ADD = BIT(0),		/* disk-timeout starts now */
	DRBD_REQ_FX_LOCAL_COUNT = BIT(1),	/* add to the statistics */
	DRBD_REQ_FX_LOCAL_LOG = BIT(2),		/* log the write error */
	DRBD_REQ_FX_LOCAL_LATE = BIT(3),	/* log completion after abort */
	DRBD_REQ_FX_ALL_OUT_OF_SYNC = BIT(4),	/* the range is unreadable */
	DRBD_REQ_FX_PENDING_INC = BIT(5),	/* a reply is now awaited */
	DRBD_REQ_FX_PENDING_DEC = BIT(6),
	DRBD_REQ_FX_FLIGHT_ADD = BIT(7),	/* counts towards cong-fill */
	DRBD_REQ_FX_FLIGHT_SUB = BIT(8),
	DRBD_REQ_FX_WAKE_SENDER = BIT(9),
	DRBD_REQ_FX_AHEAD_EXIT = BIT(10),	/* Ahead mode may end */
	DRBD_REQ_FX_QUEUED_BEGIN = BIT(11),	/* an idle sender starts here */
	DRBD_REQ_FX_BARRIER_EARLY = BIT(12),	/* warn: it overtook the ack */
	DRBD_REQ_FX_PROTOCOL_ERROR = BIT(13),	/* drop the connection */
	DRBD_REQ_FX_MISUSE = BIT(14),		/* driver bug: invalid event */
	DRBD_REQ_FX_COMPLETE = BIT(15),		/* complete the master bio */
	DRBD_REQ_FX_DONE = BIT(16),		/* settle the request */
	DRBD_REQ_FX_UNLOG = BIT(17),		/* remove from transfer log */
	DRBD_REQ_FX_AL_PUT = BIT(18),		/* put activity log extents */
};

/*
 * State of one application request. It ends in three steps: the master bio
 * completes; the request "settles", that is, the bitmap is updated and its
 * activity log extents are released; and it leaves the transfer log.
 */
struct drbd_request {
	u32 state;		/* enum drbd_request_bits */
	u32 size;		/* in bytes; 0 for an empty flush */
	/* negative errno of a local failure or 0; set before the event */
	int error;
	u16 completion_refs;	/* at 0, the master bio completes */
	u16 done_refs;		/* at 0, it settles */
	u16 log_refs;		/* at 0, it leaves the transfer log */
	/* enum drbd_req_net_bits of each peer, by node id */
	u16 net[DRBD_NODES];
	u32 peers;	/* mask of the entries of @net that are in use */
	u32 forgotten;	/* mask of the peers whose disk is gone for good */
};

#define drbd_request_for_each_peer(req, node)				\
	for (u32 __m = (req)->peers; __m && (node = __ffs64(__m), true); \
	     __m &= __m - 1)

/* Complete the master bio, fail it, or retry it as a new request */
enum drbd_request_outcome {
	DRBD_REQ_SUCCESS,
	DRBD_REQ_ERROR,
	DRBD_REQ_RESTART,
};

/* Input and result of drbd_request_complete() */
struct drbd_request_verdict {
	bool error_all;	/* the device fails all I/O */
	/* on-no-quorum is io-error, and an open volume has none */
	bool no_quorum;
	bool stale_here; /* for a write: the local disk is not UpToDate */
	/* for a write: mask of all nodes except the UpToDate peers */
	u64 stale;
	/* a resync could still undo the write, so it must be restarted */
	bool untracked;
	/* if no disk has the write, it waits for one instead of failing */
	bool await_disk;
	enum drbd_request_outcome outcome; /* result: what to do with the bio */
	int error; /* result: negative errno, 0 unless @outcome is an error */
};

/* Bitmap update for a finished write */
struct drbd_request_bitmap {
	/* slots in which to clear the range (whole bitmap blocks only) */
	u64 clear;
	u64 set;	/* slots in which to set the range */
};

void drbd_request_init(struct drbd_request *req, u32 state, u32 size);
void drbd_request_mark_logged(struct drbd_request *req, bool unsettled,
			      bool logged);
u32 drbd_request_payload(const struct drbd_request *req);
bool drbd_request_receive(struct drbd_request *req, int node, bool begin);
u32 drbd_request_event(struct drbd_request *req, enum drbd_request_event event,
		       int node, bool hold);
bool drbd_request_peer_confirmed(const struct drbd_request *req, int node);
u64 drbd_request_ok_nodes(const struct drbd_request *req, int own_id);
u64 drbd_request_sent_nodes(const struct drbd_request *req);
bool drbd_request_in_progress(const struct drbd_request *req);
bool drbd_request_early_peer_ack(struct drbd_request *req, int own_id,
				 u64 *nodes, u64 *sent);
bool drbd_request_durable(const struct drbd_request *req, u64 stale);
bool drbd_error_is_request_fault(int error);
u32 drbd_request_complete(struct drbd_request *req,
			  struct drbd_request_verdict *verdict);
void drbd_request_bitmap_plan(const struct drbd_request *req,
			      enum drbd_disk disk, const s8 *slot_node,
			      unsigned int slots,
			      struct drbd_request_bitmap *plan);
enum drbd_request_event drbd_request_oos_event(enum drbd_repl repl, bool newly);
u32 drbd_request_settle(struct drbd_request *req);

/* Shorthands for the state transitions */
#define NET_PENDING	DRBD_REQ_NET_PENDING
#define NET_OOS		DRBD_REQ_NET_OUT_OF_SYNC
#define NET_QUEUED	DRBD_REQ_NET_QUEUED
#define NET_READY	DRBD_REQ_NET_READY
#define NET_SENT	DRBD_REQ_NET_SENT
#define NET_DONE	DRBD_REQ_NET_DONE
#define NET_OK		DRBD_REQ_NET_OK
#define NET_IN_SYNC	DRBD_REQ_NET_IN_SYNC
#define NET_EXP_RECV	DRBD_REQ_EXP_RECV_ACK
#define NET_EXP_WRITE	DRBD_REQ_EXP_WRITE_ACK
#define NET_EXP_BARRIER	DRBD_REQ_EXP_BARRIER_ACK

/* The result of an event, to be applied */
struct drbd_request_change {
	u32 state;	/* new request state */
	u16 net;	/* new state towards the peer */
	u32 fx;		/* effects that do not follow from the changed bits */
};

static inline bool drbd_request_writes(u32 state)
{
	return state & DRBD_REQ_WRITE;
}

/* Is data sent or requested? Not for P_OUT_OF_SYNC and empty flushes. */
static inline bool drbd_request_net_carries(u32 state, u16 net)
{
	return drbd_request_writes(state) ? net & NET_EXP_BARRIER :
					    net & DRBD_REQ_NET_MASK;
}

/* Is it a write for which the peer still owes a barrier ack? */
static inline bool drbd_request_net_unconfirmed(u16 net)
{
	return (net & (NET_EXP_BARRIER | NET_DONE)) == NET_EXP_BARRIER;
}

static inline bool drbd_request_net_unsent(u16 net)
{
	return (net & (NET_QUEUED | DRBD_REQ_NET_SENDING)) == NET_QUEUED;
}

u32 drbd_request_apply(struct drbd_request *req, int node,
		       const struct drbd_request_change *to);

/* What a request waits for */
struct drbd_request_wait {
	bool begin; /* activity log extents, or an overlapping request */
	bool barrier; /* an empty flush: barrier acks for earlier writes */
	bool disk;		/* the local disk */
	bool resume;		/* I/O to be resumed */
	bool generation;	/* a peer to confirm its data generation */
	bool older; /* only older writes, since writes retire in order */
	u64 send; /* mask of the nodes for which it is still queued */
	u64 answer; /* mask of the nodes whose reply is outstanding */
	/*
	 * mask of the nodes whose barrier ack is outstanding; that delays
	 * flushes, but not this request
	 */
	u64 stable;
};

void drbd_request_wait(const struct drbd_request *req,
		       struct drbd_request_wait *wait);

#endif
