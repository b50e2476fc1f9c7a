/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Connections and peer devices
 *
 * Connections are created and unregistered by admin commands. A peer device
 * exists for each pair of connection and device, for as long as both do.
 */
#ifndef DRBD_CONNECTION_H
#define DRBD_CONNECTION_H

#include <linux/atomic.h>
#include <linux/completion.h>
#include <linux/kthread.h>
#include <linux/mempool.h>
#include <linux/rwsem.h>
#include <linux/timer.h>
#include <linux/workqueue.h>

#include "../proto/packets.h"
#include "../transport/transport.h"
#include "device.h"
#include "meta_types.h"
#include "resource.h"

struct crypto_shash;
struct drbd_connection;
struct drbd_send_batch;

/* Upper bound for a control stream packet, including its header */
#define DRBD_CONTROL_PACKET_MAX	128

/* Bit numbers in &drbd_connection.flags */
#define DRBD_CONN_PING_SENT		0 /* P_PING_ACK is outstanding */
#define DRBD_CONN_DISCARD_MY_DATA	1 /* next handshake: discard-my-data */
#define DRBD_CONN_TENTATIVE		2 /* next handshake: dry run */
/* was Connected before, and we have lost no write that we acknowledged */
#define DRBD_CONN_RECONNECT		3
#define DRBD_CONN_PEER_LEAVING		4 /* peer disconnects gracefully */
#define DRBD_CONN_FORCED		5 /* forced disconnect by the admin */
#define DRBD_CONN_PEER_REBOOTED		6 /* it may have lost acked writes */
#define DRBD_CONN_PEER_TENTATIVE	7 /* the peer asked for a dry run */
#define DRBD_CONN_TRANSPORT_OPEN	8 /* the transport may have sockets */
#define DRBD_CONN_CLEANED_UP		9 /* lost; only its helper is left */
#define DRBD_CONN_CONTROL_CLOSED	10 /* by the peer */

/* Reconciliation state after losing a Primary */
struct drbd_reconcile_peer {
	/* mask of lost nodes for which we have answered the peer */
	u64 answered;
	/* only a P_PEER_ACK beyond this clears &drbd_resource.skipped */
	u64 skipped_at;
	/* the dagtag that we sent to the others when we lost this Primary */
	u64 announced;
	/* mask of lost nodes for which the peer has yet to answer that */
	u64 awaited;
	/* last lost node of which the peer has more writes than we do */
	int lost;
	u64 dagtag;	/* the peer's position in the write stream of @lost */
};

/* Block digest algorithms of a connection */
struct drbd_algs {
	/* held for reading to use them, for writing to replace them */
	struct rw_semaphore lock;
	struct crypto_shash *verify;	/* verify-alg, or NULL */
	struct crypto_shash *csums;	/* csums-alg, or NULL */
	/* the peer's verify-alg; protected by &drbd_resource.conf */
	char theirs[DRBD_ALG_SIZE];
};

/* A queued transmission */
struct drbd_send_work {
	/* entry in a list of struct drbd_outgoing, or empty */
	struct list_head entry;
	u64 dagtag;	/* ours, when it was queued for the data stream */
	/*
	 * sends the job; may sleep and may free it. With @cancel set, the
	 * connection is gone and it only releases the job's resources.
	 */
	void (*run)(struct drbd_connection *conn, struct drbd_send_work *job,
		    bool cancel);
};

/* The P_FLUSH_REQUESTS_ACK or P_FLUSH_FORWARD packets that are due */
struct drbd_flush_job {
	struct drbd_send_work job;
	u64 due;			/* mask of the nodes to name in them */
	u64 sequence[DRBD_NODES];	/* sequence number to send for each */
};

/* Pending replies to P_FLUSH_REQUESTS. Protected by the state lock. */
struct drbd_flush_replies {
	struct drbd_flush_job ack;	/* by node id of the Primary */
	struct drbd_flush_job forward;	/* by node id of the sync target */
	/* drbd_flush_peer_connected() has been called for this connection */
	bool joined;
};

/* Bytes of the data stream that were received before they were needed */
struct drbd_read_ahead {
	size_t pos;
	size_t len;
	bool more;	/* the transport probably has more */
	u8 buf[256];
};

/* Maximum number of a peer's epochs that can wait for the disks at once. */
#define DRBD_INCOMING_EPOCHS	256

/* An epoch of a peer's writes */
struct drbd_incoming_epoch {
	u32 nr;		/* number in its P_BARRIER, to be echoed */
	u32 size;	/* writes started or rejected, and not yet confirmed */
	u32 active;	/* writes started and not yet acknowledged */
};

/* Progress of a P_CONFIRM_STABLE */
enum drbd_confirm {
	DRBD_CONFIRM_NONE,
	DRBD_CONFIRM_WANTED,	/* no write starts until it is sent */
	DRBD_CONFIRM_DUE,	/* all started writes are stable */
};

/*
 * Receive side state of a connection. Protected by the state lock unless noted
 * otherwise.
 */
struct drbd_incoming {
	/* position of the last started write in the peer's write stream */
	struct drbd_dagtag_received dagtag;
	u64 dagtag_until;	/* jiffies; see drbd_lost_primaries() */
	struct list_head order; /* the peer's writes, in arrival order */
	u32 writes;		/* their number */
	u32 pages;		/* pages held by them */
	u32 active;		/* those started and not yet acknowledged */
	u32 cold;		/* those of @active with drbd_peer_req.cold */
	struct list_head held;	/* writes that may not be started yet */
	struct list_head ready;	/* writes to be submitted */
	u32 discarding;		/* discards that have a work item */
	struct list_head discards; /* queued beyond DRBD_MAX_DISCARDS */
	struct list_head recv_acks; /* writes that are owed a P_RECV_ACK */
	struct llist_head done;	/* completed by the disk; lockless */
	mempool_t pool;		/* of struct drbd_peer_req */
	/* starts writes and flushes on behalf of contexts that cannot */
	struct work_struct work;
	struct timer_list ack_timer;	/* limits the delay of a barrier ack */
	u64 hold_until;		/* jiffies; see drbd_epoch_disk_gone() */

	/* ring buffer, indexed by serial number modulo its size */
	struct drbd_incoming_epoch epochs[DRBD_INCOMING_EPOCHS];
	u32 first;	/* oldest epoch without a barrier ack */
	u32 writing;	/* epoch whose writes may be started */
	u32 last;	/* epoch that is being received */
	bool unflushed;	/* drbd_incoming_device.unflushed of any volume */
	bool al_full;	/* activity log may be full; wait until @active is 0 */
	bool serial;	/* the epoch before @writing had a single write */
	bool unwritten;	/* a write was dropped or failed after P_RECV_ACK */
	/* number in flight, plus FLUSH_AWAITED; no write starts meanwhile */
	atomic_t flushes;
	enum drbd_confirm confirm;
	u64 oldest;	/* the peer's block_id of the first unconfirmed write */
	u64 youngest;	/* and of the last one */

	u32 reads;	/* reads in flight on the disk or in @starved */
	/* reads that wait until @read_pages is below max-buffers */
	struct list_head starved;
	u32 read_pages;	/* pages held by reads */

	/* Private to the receiver */
	struct list_head batch;	/* writes received and not yet in @order */
	u32 batch_bytes;
	bool epoch_open;	/* a write came after the last P_BARRIER */
	bool connected;		/* the connection has reached Connected */
	/* a write of protocol A or B was received; @work reads this too */
	bool async;

	/* acks to be sent in one piece; protected by &drbd_outgoing.acking */
	u32 acks_len;
	u8 acks[2048];
};

/* Successful acks of our writes that were received but not yet applied */
struct drbd_ack_batch {
	unsigned int n;
	struct drbd_batched_ack {
		u64 sector;
		u64 id;
		u32 seq;
		int volume;
		enum drbd_request_event event;
	} ack[32];
};

/*
 * Send side state of a connection. What the I/O path uses of it is protected by
 * the state lock unless noted otherwise.
 */
struct drbd_outgoing {
	/* set after authentication, until cleanup; also read locklessly */
	bool up;
	/*
	 * encoded packets that precede anything else on the data stream; only
	 * removed under the data stream lock
	 */
	struct list_head backlog;
	unsigned int nr_backlog;
	/* data stream jobs; @work runs them first */
	struct list_head jobs;
	struct kthread_work work;	/* sends on the data stream */
	struct kthread_worker *sender;	/* thread that runs @work */
	/* held by @work, or by a submitter that sends in its place */
	struct mutex sending;
	struct drbd_send_batch *batch;	/* protected by the data stream lock */
	struct drbd_ack_batch received;	/* owned by the control stream */
	struct list_head acks;		/* control stream jobs */
	unsigned int nr_acks;
	struct mutex acking;		/* held while sending @acks */
	struct work_struct ack_work;	/* sends @acks */
	/* sends a deferred P_BARRIER if no write follows */
	struct timer_list barrier_timer;
	/* when a write completion last closed an epoch, in jiffies */
	unsigned long epoch_closed;
	struct drbd_epoch_sender epoch;
	/* tracks out-of-sync entries in the current epoch */
	struct drbd_epoch_mix mix;
	struct drbd_dagtag_sent sent;	/* dagtag as known to the peer */
	bool want_dagtag;		/* send P_DAGTAG first */
	/* a volume may have &drbd_resync.sync_uuid_due set */
	bool sync_uuid_due;
	/* the sender's position in the transfer log; NULL at the end */
	struct drbd_req *next;
	/* cursors of drbd_log_oldest_unconfirmed(): any protocol, and C only */
	struct drbd_req *confirmed[2];
	/* transfer log event to apply when the state change is published */
	enum drbd_request_event walk;	/* 0 (never a walk) for none */
	/*
	 * start of request timeouts, in jiffies: when @up was set, or the last
	 * time that a delay was found not to be the peer's fault
	 */
	u64 since;
	u64 busy_id;	/* see drbd_note_peer_progress() */
	u64 busy_until;	/* sending does not time out before; in jiffies */
	u64 unaware_since; /* see drbd_target_timeout_check(); 0 if no wait */
	u64 barrier_sent; /* when the last barrier was sent, in jiffies */
	u32 pending;			/* writes and reads awaiting a reply */
	u32 in_flight; /* sectors of writes and reads in flight */
	/* data-integrity-alg for sent data, or NULL; the sender changes it */
	struct crypto_shash *integrity;
	bool congested;	/* a congestion threshold has been reached */
	/* &drbd_states.changes when drbd_congestion_disconnect() kept the peer */
	unsigned long needed_at;
	struct work_struct ahead_work;	/* applies the on-congestion policy */
};

/* Receive side state of a peer device */
struct drbd_incoming_device {
	/* sequence number of the last write or ack sent to the peer */
	atomic_t seq;
	u32 seen;	/* highest one received; under the state lock */
	u32 unacked;	/* requests to answer; under the state lock */
	/*
	 * the cache of the disk may hold writes of the peer; set under the
	 * state lock, and cleared without it while no write can start
	 */
	bool unflushed;
};

/* Online verify state of a peer device. Protected by the state lock. */
struct drbd_online_verify {
	struct drbd_verify v;	/* progress of the current or last run */
	/* our requests as source, or the peer's as target, in order */
	struct list_head requests;
	unsigned int outstanding; /* number of @requests */
	struct list_head stale;	/* requests of an interrupted run */
	u64 from; /* start sector of the next run, unless the admin gives one */
	u64 to;			/* stop sector */
	bool running;		/* a verify is in progress */
	/* we are the source and the peer knows it, so requests may be sent */
	bool asking;
	bool yield;		/* a resync waits for the end */
	bool over;		/* no more requests will follow */
};

/*
 * A recheck compares the blocks that are still marked out of sync between two
 * UpToDate disks, and clears the bits of equal ones; see resync/verify.c.
 */
struct drbd_recheck {
	struct drbd_rs *rs;	/* the request in progress, or NULL */
	u64 bit;		/* next bit; DRBD_BM_NONE after the end */
	unsigned long due;	/* time of the next request, in jiffies */
	unsigned long began;	/* @due for the first request of this pass */
	bool again;		/* a block was skipped: busy, or no memory */
	bool differs;		/* a marked block was found to differ */
	bool follows;		/* the peer was to be the source as Primary */
	u64 referee;		/* mask of the Primary that we compare with too */
	bool peer_deviates;	/* a block differs, and we agree with @referee */
	bool unsettled;		/* a read has failed or differed in this pass */
	u8 repeats;		/* passes repeated because of @unsettled */
	bool served;		/* the read of drbd_probe_source() succeeded */
};

/*
 * Resync state of a peer device. Protected by the state lock unless noted
 * otherwise.
 */
struct drbd_resync {
	struct delayed_work work;
	unsigned long due;	/* when @work will run if queued, in jiffies */
	bool gone;		/* the peer device is being deleted */
	u32 todo;		/* DRBD_RESYNC_* */
	/* replication state of the last change that was fully sent */
	enum drbd_repl announced;
	/*
	 * target: we sent our bitmap and are still WFBitMapT; protected by
	 * &drbd_peer_device.state_mutex
	 */
	bool bitmap_sent;
	/* __drbd_send_state() has held back a P_STATE; same lock */
	bool state_withheld;
	bool overtaken; /* another resync began since the work took @todo */
	bool start_target;	/* start as target rather than as source */
	/* start without a bitmap exchange, once earlier I/O has drained */
	bool start_direct;
	/* earliest time for @start_direct, in jiffies */
	unsigned long start_due;
	/* target: the source may replicate, but our own start is pending */
	bool starting;
	/* the before-resync helper has been called for this start */
	bool helper_done;
	struct work_struct helper_work;	/* runs that helper */
	bool helper_busy;		/* @helper_work is queued or running */
	bool sync_uuid_due; /* P_SYNC_UUID has to be sent to an 8.4 target */
	/* the position in the stream of writes to send it at */
	u64 sync_uuid_dagtag;
	bool requested;		/* the 8.4 target has sent a resync request */
	struct list_head targets; /* our requests as target, retired in order */
	struct list_head sources; /* the peer's requests */
	/* the peer's requests, delayed in favor of application I/O */
	struct list_head delayed;
	/* when @delayed is next processed, in jiffies */
	unsigned long delayed_due;
	/* requests that wait to be read until @pages is below max-buffers */
	struct list_head starved;
	/* pages held by requests that are being read, compared or sent */
	u32 pages;
	/* target: received requests that wait for a write of the bitmap */
	struct list_head unsaved;
	u32 unwritten;		/* target: pages received but not yet written */
	bool backlogged;	/* target: skipped a tick for @unwritten */
	/* number of all requests, including those on no list */
	unsigned int requests;
	unsigned int outstanding; /* number of unfinished @targets */
	/* number of requests that wait for a reply or ack from the peer */
	unsigned int pending;
	u64 stalled_since;	/* see drbd_rs_timeout_check(); in jiffies */
	/* sectors requested (target) or sent (source), and not yet answered */
	u32 in_flight;
	u32 answered;		/* sectors answered since the last tick */
	u64 recent;		/* those of earlier ticks, decaying */
	u64 thin_bytes;		/* thin: data received ahead of the rate */
	u64 thin_rate;		/* that rate, in bytes per second */
	u64 tick;		/* time of the last tick, in nanoseconds */
	u32 refill_level;	/* see &struct drbd_resync_budget */
	u64 refill_time;	/* the rate allows no refill before, in ns */
	unsigned long tick_jiffies; /* time of the last tick, in jiffies */
	unsigned long tick_due;	/* time of the next tick, in jiffies */
	u32 sync_rate;		/* rate chosen by the controller, in KiB/s */
	struct drbd_resync_plan plan; /* controller state */
	/* the target's position in the bitmap; owned by @work */
	struct drbd_resync_scan scan;
	u64 last_weight; /* bits set after the last pass, or at the start */
	bool restart;		/* restart the scan at the first bit */
	/* ranges reported in P_PEERS_IN_SYNC so far */
	struct drbd_in_sync_walk walk;
	struct drbd_progress progress;
	bool news;		/* a progress event for user space is due */
	u64 same;		/* blocks found equal by checksum */
	/* target: number of requests held back for merging into one discard */
	u32 held;
	/* when the first was held or the last discard started, in jiffies */
	unsigned long held_since;
	u32 discarding;		/* target: discards that have a work item */
	struct list_head discards; /* queued beyond DRBD_MAX_DISCARDS */
	/* the held requests of the range that can still grow, if known */
	struct drbd_rs *open_first, *open_last;
	u32 open_nr;
	bool no_more; /* target: no further request will follow soon */
	u32 granularity;	/* discard granularity of our disk, in bytes */
	bool stop; /* request nothing more until the state changes */
	/* a request was canceled or could not be allocated */
	bool unsuccessful;
	bool csums;		/* target: this is a checksum-based resync */
	/* target: the source has had a Primary whose writes we may not get */
	bool unstable;
	bool crashed_source;	/* target: the source is a crashed Primary */
	/* source: the target reported the end before we had started */
	bool end_seen;
	/* we have been the source of the peer, and no target since */
	bool was_source;
	/*
	 * the peer was our target, or our source after its crash as Primary,
	 * and we have since become the target of another node
	 */
	bool copied_old_data;
	/* replication state that starts another resync after this one, or 0 */
	enum drbd_repl again;
	u64 start_uuid;		/* our current UUID at the start */
	/* time of the last bitmap writeout, in jiffies */
	unsigned long written;
	/* position in the peer's bitmap; the receiver resets it if !@rx_open */
	struct drbd_bm_xfer rx;
	bool rx_open; /* part of the peer's bitmap has been received */
	/* all of it has been received, the resync has not started */
	bool rx_done;
	unsigned long rx_time;	/* target: when that was, in jiffies */
	bool wait_logged;	/* by drbd_target_awaits_primary() */
	bool exchanged;		/* we became the source from WFBitMapS */
	struct drbd_online_verify verify;
	/* bits set on entering WFBitMapT, if all are from an online verify */
	u64 repair_bits;
	struct drbd_recheck recheck;
	/* where bits are set, we lack the peer's data, e.g. by P_OUT_OF_SYNC */
	bool lacks;
	/* target: lost Primaries whose last writes the source has waited for */
	u64 caught_up;
	u32 oos_queued;		/* source: P_OUT_OF_SYNC not yet sent */
	bool uuids_due;		/* our UUIDs are to follow the last of those */
	u64 uuids_due_flags;	/* with these DRBD_UUID_FLAG_* */
};

/**
 * struct drbd_connection - the connection to one peer of a resource
 * @refs: reference count
 * @rcu: for deferred freeing
 * @res: the resource, referenced
 * @node_id: peer node id
 * @unregistered: being deleted; protected by &drbd_resource.conf
 * @announced: between its create and destroy events; protected by
 *   &drbd_resource.notify
 * @flags: DRBD_CONN_*
 * @conf: options; written with &drbd_resource.conf and the state lock held
 * @transport: transport instance
 * @transport_sem: held for reading while sending. A connection reference does
 *   not pin @transport, which is freed once @unregistered is set.
 * @net: network namespace of the paths, or NULL if there are none; written
 *   under &drbd_resource.admin, but set to an ERR_PTR() when it exits
 * @receiver: thread that connects and receives, or NULL; set under the state
 *   lock
 * @receiver_done: completed when @receiver exits
 * @link: negotiated protocol parameters.
 *   Version and features are set before the peer is authenticated.
 * @ping_work: sends P_PING
 * @ping_ack_work: sends P_PING_ACK
 * @probe_work: pings the peer unless it replies to a PREPARE first
 * @vote_wait: jiffies spent waiting for its votes since the last one
 * @pings_wanted: number of the last request for a ping
 * @pings_sent: @pings_wanted when the last P_PING was sent
 * @pings: @pings_sent when the last P_PING_ACK was received
 * @ping_until: deadline for the outstanding P_PING_ACK, in jiffies
 * @wait: for events of this connection, such as a change of @pings or the loss
 *   of the peer
 * @buffer: receive buffer of the data stream, DRBD_WIRE_BUFFER_SIZE bytes
 * @read_ahead: of the data stream; private to the receiver
 * @control: partially received control stream packet
 * @control_len: valid bytes in @control
 * @reconcile: written under the state lock
 * @hs: handshake result; written under &drbd_cluster.mutex or the state lock
 * @handshakes: handshake attempts since the last Connected or "connect"
 * @connect_work: initiates the connect transaction with a DRBD 9 peer
 * @fence_work: fences the peer after it was lost
 * @connects: number of committed connects; protected by the state lock
 * @fenced: @connects when fencing was last considered; protected by the state
 *   lock
 * @outdated_peers: peers to fence again after this one, as they were Outdated
 *   when it was lost or a promotion fenced it; protected by the state lock
 * @out: send side state
 * @in: receive side state
 * @integrity: data-integrity-alg for received data, or NULL; valid from the
 *   handshake until cleanup
 * @algs: csums-alg and verify-alg
 * @flush: jobs that answer the peer's P_FLUSH_REQUESTS, and forward those of
 *   other targets to it
 * @peer_devices: &struct drbd_peer_device by volume number
 * @receiver_pid: pid of @receiver, or 0
 * @debugfs: debugfs directory
 */
struct drbd_connection {
	struct kref refs;
	struct rcu_head rcu;
	struct drbd_resource *res;
	int node_id;
	bool unregistered;
	bool announced;
	unsigned long flags;
	struct drbd_net_conf conf;
	struct drbd_transport *transport;
	struct rw_semaphore transport_sem;
	struct net *net;
	struct task_struct *receiver;
	struct completion receiver_done;
	struct drbd_wire_link link;
	struct work_struct ping_work;
	struct work_struct ping_ack_work;
	struct delayed_work probe_work;
	atomic_long_t vote_wait;
	atomic_t pings_wanted;
	unsigned int pings_sent;
	unsigned int pings;
	unsigned long ping_until;
	wait_queue_head_t wait;
	u8 *buffer;
	struct drbd_read_ahead read_ahead;
	u8 control[DRBD_CONTROL_PACKET_MAX];
	unsigned int control_len;
	struct drbd_reconcile_peer reconcile;
	struct drbd_twopc_handshake hs;
	unsigned int handshakes;
	struct delayed_work connect_work;
	struct work_struct fence_work;
	unsigned int connects;
	unsigned int fenced;
	u64 outdated_peers;
	struct drbd_outgoing out;
	struct drbd_incoming in;
	struct crypto_shash *integrity;
	struct drbd_algs algs;
	struct drbd_flush_replies flush;
	struct xarray peer_devices;
	pid_t receiver_pid;
	struct dentry *debugfs;
};

/**
 * struct drbd_peer_device - our view of one volume on one peer
 * @refs: reference count
 * @rcu: for deferred freeing
 * @conn: the connection, referenced
 * @dev: the device, referenced
 * @conf: options; written with &drbd_resource.conf and the state lock held
 *   (for "bitmap", &drbd_resource.admin may replace the former)
 * @debugfs: debugfs directory
 * @compare: held from a UUID comparison while Connected to its state change
 * @state_mutex: orders P_STATE with the UUID, size and resync state packets
 *
 * The remaining members are protected by the state lock.
 *
 * @uuids: UUIDs last received from the peer
 * @uuids_valid: @uuids is valid
 * @told: UUIDs last sent to the peer
 * @told_valid: @told is valid
 * @attach_refused: our comparison has refused the disk that the peer attaches
 * @attach_untold: the peer began to attach since @told was sent
 * @told_disk: our disk state in the last P_STATE, set before that is sent;
 *   written under @state_mutex instead
 * @sent_disk: the same, but set once no write can overtake the P_STATE
 * @up_to_date_until: until then, in jiffies, the peer may take our disk for
 *   UpToDate, as a later P_STATE can be in transit; set under @state_mutex
 *   instead
 * @attach_uuid: a new UUID that the peer is to adopt, but that was sent while
 *   our disk was Negotiating; or 0 [S]
 * @untracked_uuid: the last current UUID that the peer has reported without a
 *	bitmap UUID for this node [S]
 * @acked_uuid: the last new current UUID under which the peer has acked a write
 * @target_until: until then, in jiffies, the P_STATE can be in transit that
 *   shows that a transaction has made the peer a sync target, or that it is
 *   Behind; 0 if none is due
 * @failed_uuid: the first new UUID that the peer has sent as a Primary without
 *   a working disk, or 0; its disk cannot have a later one
 * @disk_failing: since its last P_STATE, the peer has sent P_CURRENT_UUID as a
 *   Primary that lists itself as weak
 * @told_primary: the last P_STATE sent said that we are Primary; under
 *   @state_mutex instead
 * @sizes_primary: @told_primary when the last P_SIZES was sent
 * @questions: unanswered UUID packets with DRBD_UUID_FLAG_GOT_STABLE
 * @quorate: the peer reported that it has quorum
 * @state: state last received from the peer
 * @last_conn: connection or replication state in the last P_STATE received
 * @reannounced: P_SYNC_PARAM came since that P_STATE, while not Off
 * @sizes: last P_SIZES received from the peer
 * @sizes_valid: @sizes was received on this connection; an attach reads both
 *   without the lock
 * @sizes_asked: drbd_resize_ask_84() waits for the reply to its P_SIZES
 * @told_d_size: d_size of the last P_SIZES sent
 * @told_c_size: c_size of the last P_SIZES sent
 * @size_retries: handshakes repeated on this connection because of sizes
 * @size_pinned: send the current size as d_size, so that the peer shrinks to it
 * @grown: the peer may still start the resync of a grown area, which we then
 *   join: P_SIZES grew the device, or we were to be the source of that area
 * @claim_later: ask drbd_uuid_claims_newer() again once the peer is stable
 * @discard_uuid: our current UUID at the connect command or the next attach
 * @no_claim: handshake: our bits for the peer are left to a recheck
 * @outlived: handshake: we yield to the peer; see drbd_peer_outlived_us()
 * @mirror_yields: handshake: DRBD_MDF_SYNC_MIRROR does not count for this peer
 * @mirror_until: when that begins, in jiffies, or 0
 * @lost_primaries: our Primaries that the peer has reported as lost [S]
 * @catches_up: the resync from the peer is a reconciliation resync
 * @unreconciled: we would have been the source of a reconciliation, but another
 *   volume prevented it
 * @reconciles_late: follows @unreconciled, until our bits for the peer are gone
 * @detect_due: check for resyncs that finished while the peer was disconnected
 * @consider_resync: compare UUIDs when the peer's state arrives
 * @degraded: the device was in use without this peer before our restart
 * @ahead_of: our current UUID when the peer's last P_CURRENT_UUID arrived, if
 *   that had an unknown UUID and no P_STATE has said Primary since; else 0
 * @missed: handshake: which side missed the end of a resync
 * @hs_state: handshake: the peer's state is evaluated, and @hs is valid
 * @hs_uuids: handshake: the peer's UUIDs have arrived
 * @uuids_before_attach: no UUIDs have arrived since our disk began Negotiating
 * @hs_outdate: handshake: our disk becomes Outdated on commit
 * @hs_superseded: handshake: the peer has newer data; valid until the next
 *   handshake
 * @notified: handshake: the DRBD_HS_* notices whose helpers have run since the
 *   connection was last Connected or StandAlone
 * @notified_uuids: handshake: XOR of the current UUIDs that were last compared
 * @notified_roles: handshake: the roles of both nodes in that comparison
 * @unused_since: handshake: jiffies when @notified got DRBD_HS_MAYBE_UNUSED
 * @seen_abandoned: handshake: the abandoned UUID that has last restarted
 *   @unused_since, or 0 [S]
 * @logged: resync strategy last logged
 * @hs_disk: handshake: the peer's disk state to apply on commit
 * @hs: handshake: result of the UUID comparison
 * @lost: handshake: the Primaries that either side has lost
 * @ahead: the last write was sent as P_OUT_OF_SYNC in Ahead mode
 * @sent: sectors sent on this connection
 * @received: sectors received on this connection
 * @pending: application requests awaiting the peer's reply
 * @in: receive side state
 * @resync: resync and online verify state
 */
struct drbd_peer_device {
	struct kref refs;
	struct rcu_head rcu;
	struct drbd_connection *conn;
	struct drbd_device *dev;
	struct drbd_peer_device_conf conf;
	struct dentry *debugfs;
	struct mutex compare; /* UUID comparison while Connected */
	struct mutex state_mutex; /* orders the packets about our volume */
	struct drbd_peer_uuids uuids;
	bool uuids_valid;
	struct drbd_uuids_sent told;
	bool told_valid;
	bool attach_untold;
	bool attach_refused;
	enum drbd_disk told_disk;
	enum drbd_disk sent_disk;
	atomic64_t up_to_date_until;
	u64 attach_uuid;
	u64 untracked_uuid;
	u64 acked_uuid;
	u64 target_until;
	u64 failed_uuid;
	bool disk_failing;
	bool told_primary;
	bool sizes_primary;
	struct drbd_got_stable_queue questions;
	bool quorate;
	struct drbd_wire_state state;
	u8 last_conn;
	bool reannounced;
	struct drbd_wire_sizes sizes;
	bool sizes_valid;
	bool sizes_asked;
	u64 told_d_size;
	u64 told_c_size;
	unsigned int size_retries;
	bool size_pinned;
	bool grown;
	bool claim_later;
	u64 discard_uuid;
	bool no_claim;
	bool outlived;
	bool mirror_yields;
	unsigned long mirror_until;
	u64 lost_primaries;
	bool catches_up;
	bool unreconciled;
	bool reconciles_late;
	bool detect_due;
	bool consider_resync;
	bool degraded;
	u64 ahead_of;
	enum drbd_missed_end missed;
	bool hs_state;
	bool hs_uuids;
	bool uuids_before_attach;
	bool hs_outdate;
	bool hs_superseded;
	unsigned int notified;
	u64 notified_uuids;
	u8 notified_roles;
	unsigned long unused_since;
	u64 seen_abandoned;
	enum drbd_strategy logged;
	enum drbd_disk hs_disk;
	struct drbd_handshake_result hs;
	struct drbd_lost_primary lost;
	bool ahead;
	u64 sent;
	u64 received;
	unsigned int pending;
	struct drbd_incoming_device in;
	struct drbd_resync resync;
};

struct drbd_connection *drbd_connection_find(struct drbd_resource *res,
					     int node_id);
void drbd_connection_put(struct drbd_connection *conn);
bool drbd_two_primaries_allowed(struct drbd_resource *res);
bool drbd_multi_primary(struct drbd_resource *res);
u32 drbd_conn_cstate(struct drbd_connection *conn);
enum drbd_repl drbd_peer_repl(struct drbd_peer_device *pd);

struct drbd_peer_device *drbd_peer_device_find(struct drbd_connection *conn,
					       int volume);
struct drbd_connection *drbd_connection_next(struct drbd_resource *res,
					     struct drbd_connection *prev);
struct drbd_peer_device *drbd_peer_device_next(struct drbd_connection *conn,
					       struct drbd_peer_device *prev);
void drbd_peer_device_put(struct drbd_peer_device *pd);

/* Whether the protocol that was agreed on is one of DRBD 8.4 or older */
static inline bool drbd_conn_is_84(const struct drbd_connection *conn)
{
	return conn->link.version != DRBD_WIRE_NO_VERSION &&
	       conn->link.version <= DRBD_PROTO_84_MAX;
}

/* Replies we expect from the peer. */
static inline unsigned int
drbd_peer_device_pending(const struct drbd_peer_device *pd)
{
	return pd->pending + pd->resync.pending;
}

/* Replies the peer expects from us. */
static inline unsigned int
drbd_peer_device_unacked(const struct drbd_peer_device *pd)
{
	return pd->in.unacked + pd->resync.requests - pd->resync.pending;
}

/* For the I/O path: xa_for_each() would scan 64 slots to find the end. */
static inline struct drbd_connection *
drbd_connection_from(struct drbd_resource *res, unsigned long *node)
{
	return xa_find(&res->connections, node, READ_ONCE(res->last_peer),
		       XA_PRESENT);
}

#define drbd_for_each_connection_rcu(res, node, conn)			\
	for (node = 0; (conn = drbd_connection_from(res, &node)); node++)

/* The loop body may sleep. Drop the reference when breaking out early. */
#define drbd_for_each_connection(res, conn)				\
	for (conn = drbd_connection_next(res, NULL); conn;		\
	     conn = drbd_connection_next(res, conn))

#define drbd_for_each_peer_device(conn, pd)				\
	for (pd = drbd_peer_device_next(conn, NULL); pd;		\
	     pd = drbd_peer_device_next(conn, pd))

#endif
