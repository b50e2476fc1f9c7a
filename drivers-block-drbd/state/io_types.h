/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Types of io/ that are also available to the layers below it
 */
#ifndef DRBD_IO_TYPES_H
#define DRBD_IO_TYPES_H

#include <linux/types.h>

/*
 * Write ordering method of the receiver. The values are reported to user space
 * in statistics.
 */
enum drbd_write_order {
	DRBD_ORDER_NONE = 0,
	DRBD_ORDER_DRAIN = 1,	/* wait for the writes of an epoch */
	DRBD_ORDER_FLUSH = 2,	/* also flush the disks */
};

/* Position in this node's write stream */
struct drbd_dagtag {
	u64 now;		/* dagtag of the newest write */
	u64 promoted;		/* position at the last promotion */
	u64 attach_from;	/* position before an attach advanced it */
	/* position taken from the metadata; no write lies in between */
	u64 attach_to;
};

/* Current epoch of a resource; @nr wraps and is compared by difference. */
struct drbd_epoch {
	u32 nr;
	u32 writes;
	u64 bytes;	/* total size of @writes */
};

/* The newest write whose P_PEER_ACK is held back */
struct drbd_peer_ack {
	bool pending;	/* there is such a write */
	int volume;	/* its volume */
	u64 nodes;	/* mask of the node ids that have it */
	u64 sent;	/* mask of the peers that it was sent to */
	u64 dagtag;	/* its dagtag */
	u64 last;	/* start of the current peer-ack-window */
};

/* Position in a peer's write stream */
struct drbd_dagtag_received {
	u64 last; /* of the newest write received, or of the last P_DAGTAG */
	/* @last is of this connection; resync requests may depend on it */
	bool fresh;
};

/* Events of a request; drbd_request_event() depends on their order */
enum drbd_request_event {
	DRBD_REQ_EV_LOCAL_SUBMIT, /* the private bio is about to be submitted */
	DRBD_REQ_EV_LOCAL_OK,
	/* a write failed, on-io-error is applied */
	DRBD_REQ_EV_LOCAL_WRITE_ERROR,
	DRBD_REQ_EV_LOCAL_READ_ERROR,
	DRBD_REQ_EV_LOCAL_READ_AHEAD_ERROR, /* or a read that was invalid */
	DRBD_REQ_EV_LOCAL_DISCARD_ERROR, /* not for write-zeroes */
	DRBD_REQ_EV_LOCAL_ABORT,	/* forced detach or disk-timeout */
	DRBD_REQ_EV_NET_READ,		/* the peer is to serve the read */
	DRBD_REQ_EV_NET_WRITE_A, /* data goes to the peer with protocol A */
	DRBD_REQ_EV_NET_WRITE_B,
	DRBD_REQ_EV_NET_WRITE_C,
	DRBD_REQ_EV_NET_OUT_OF_SYNC,	/* the peer gets P_OUT_OF_SYNC */
	DRBD_REQ_EV_READY,		/* the sender may take it */
	/* an empty flush; this UpToDate peer flushes at the barrier anyway */
	DRBD_REQ_EV_FLUSH_COVERED,
	/* the peer knows already, nothing to send */
	DRBD_REQ_EV_OUT_OF_SYNC_SKIP,
	DRBD_REQ_EV_SENT_OK,
	DRBD_REQ_EV_SEND_FAIL,
	DRBD_REQ_EV_SEND_CANCEL,	/* the sender has exited */
	/* the sender dequeued an out-of-sync entry */
	DRBD_REQ_EV_OUT_OF_SYNC_SENT,
	DRBD_REQ_EV_RECV_ACK,
	DRBD_REQ_EV_WRITE_ACK,
	/* P_WRITE_ACK_IN_SYNC or its older equivalent */
	DRBD_REQ_EV_WRITE_ACK_IN_SYNC,
	/* P_RETRY_WRITE or P_SUPERSEDED, of an 8.4 peer */
	DRBD_REQ_EV_RETRY_WRITE,
	DRBD_REQ_EV_NEG_ACK,		/* P_NEG_ACK or P_NEG_DREPLY */
	DRBD_REQ_EV_DATA_RECEIVED, /* P_DATA_REPLY was received completely */
	/* covered by a valid P_BARRIER_ACK or P_CONFIRM_STABLE */
	DRBD_REQ_EV_BARRIER_ACK,
	DRBD_REQ_EV_CONN_LOST,
	/*
	 * likewise, but I/O is suspended, so unconfirmed writes may be resent
	 */
	DRBD_REQ_EV_CONN_LOST_SUSPENDED,
	/* a suspended request will not be resent to the peer */
	DRBD_REQ_EV_SUSPEND_CANCEL,
	/* the peer is back, has not rebooted and needs no resync */
	DRBD_REQ_EV_RESEND,
	DRBD_REQ_EV_COMPLETION_RESUME,	/* I/O is resumed */
	/*
	 * ends the hold that an ack began: no connected UpToDate peer with
	 * protocol C has yet to store the new UUID. Peers with protocol B are
	 * not waited for. Also if a further UUID has replaced that one and the
	 * held writes are stable on all peers: only a new write could confirm
	 * the further UUID, and the application may be waiting for these.
	 */
	DRBD_REQ_EV_GENERATION_CONFIRMED,
	/* retry as a new request, before it was submitted */
	DRBD_REQ_EV_POSTPONE,
	/* a resync or an 8.4 Primary may have overwritten it; repeat it */
	DRBD_REQ_EV_REPEAT,
	DRBD_REQ_EV_SUBMITTED,		/* handed to the disk and all peers */
	DRBD_REQ_EV_OLDER_SETTLED,	/* the previous write is settled */
	/* the previous write left the transfer log */
	DRBD_REQ_EV_OLDER_UNLOGGED,
};

/* This node's position as known to a peer */
struct drbd_dagtag_sent {
	/* dagtag of the last write that was sent, or of the last P_DAGTAG */
	u64 last;
	/* position that the peer is to reach; an idle sender sends it */
	u64 newest;
	bool known;	/* false until something was sent on this connection */
};

/* Epoch of a connection's newest out-of-sync entry, valid if @any */
struct drbd_epoch_mix {
	bool any;
	u32 nr;
};

/* Epoch state of a connection's sender */
struct drbd_epoch_sender {
	bool tracking;	/* false until the first write since connect */
	u32 nr;		/* the sender's current epoch */
	u32 writes;	/* writes sent in it */
};

#endif
