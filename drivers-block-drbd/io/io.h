/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Interface of the I/O layer
 */
#ifndef DRBD_IO_H
#define DRBD_IO_H

#include <linux/atomic.h>
#include <linux/list.h>
#include <linux/rbtree.h>
#include <linux/workqueue.h>

#include "../meta/meta.h"
#include "../meta/uuid_rules.h"
#include "../proto/packets.h"
#include "../state/connection.h"
#include "../state/device.h"
#include "epoch_rules.h"
#include "peer_request_rules.h"
#include "request_rules.h"
#include "route_rules.h"

struct drbd_device;
struct drbd_packet;

/*
 * Interval tree of in-flight I/O
 *
 * Each device has one, protected by the state lock. drbd_interval_conflict()
 * decides which intervals wait for each other.
 */

/* Lockless completion of a local write; see drbd_req_local_complete(). */
enum drbd_lazy_completion {
	DRBD_LAZY_OFF,		/* the completion has to take the state lock */
	DRBD_LAZY_ALLOWED,
	DRBD_LAZY_COMPLETED,	/* succeeded; not yet applied to the request */
};

/* The sector range of an in-flight request */
struct drbd_interval {
	struct rb_node rb; /* tree node; empty if not in the tree */
	u64 first;			/* first sector */
	u64 last;			/* last sector, inclusive */
	u64 subtree_last;		/* private to the interval tree */
	u64 id;				/* block_id on the wire */
	struct drbd_interval_state st;	/* inputs of drbd_interval_conflict() */
	atomic_t lazy;			/* enum drbd_lazy_completion */
	bool waiting;			/* blocked by an overlapping interval */
	bool send_only; /* waits only for permission to send a resync request */
	/* verify: a write overlapped it, so the result is invalid */
	bool marked;
	/* called when the wait ends; under the state lock, in any context */
	void (*unblocked)(struct drbd_interval *iv);
};

void drbd_interval_init(struct drbd_interval *iv, u64 sector, u32 bytes,
			enum drbd_interval_kind kind, int node,
			void (*unblocked)(struct drbd_interval *iv));
void drbd_interval_insert(struct drbd_device *dev, struct drbd_interval *iv);
void drbd_interval_remove(struct drbd_device *dev, struct drbd_interval *iv);
void drbd_interval_advance(struct drbd_device *dev, struct drbd_interval *iv,
			   u32 flags);
void drbd_interval_set_waiting(struct drbd_device *dev,
			       struct drbd_interval *iv, bool waiting);
void drbd_interval_end_lazy(struct drbd_interval *iv);
bool drbd_interval_blocked(struct drbd_device *dev, struct drbd_interval *iv);
void drbd_interval_insert_verify(struct drbd_device *dev,
				 struct drbd_interval *iv);
struct drbd_interval *drbd_interval_next(struct drbd_device *dev, u64 sector,
					 u32 bytes, struct drbd_interval *prev);

/*
 * Application requests
 *
 * Requests are protected by the state lock. Bios are not completed under it:
 * after calling a function that may end a request, drop the lock with
 * drbd_req_unlock().
 */

/*
 * A write completes before its P_OUT_OF_SYNC is sent. New writes wait while
 * this many stay in the transfer log for that reason.
 */
#define DRBD_MAX_SETTLED	65536

/**
 * struct drbd_req - an application request
 * @r: request state, local and per peer
 * @dev: the device
 * @master: the application's bio; NULL once completed
 * @local: bio for the backing device, holding a disk reference; or NULL
 * @bvecs: private bvecs of @local, which may outlive @master if the request is
 *   aborted; NULL if there is no data or the allocation failed
 * @segments: number of entries in @bvecs
 * @inline_bvecs: storage for @bvecs if they are few
 * @saved: copy of the data of an aborted write, or NULL
 * @pinned: @master of an aborted write, while it must not end; or NULL
 * @pin: entry in &drbd_device.pinned, while @pinned is set
 * @at_disk: time of local submission, in jiffies
 * @flushes: &drbd_backing.flushes before the local submission of a flush or FUA
 * @op: operation and flags of @master
 * @sector: start sector
 * @iv: its interval; reads and empty flushes are not inserted in the tree.
 *   @iv.id is the block_id on the wire.
 * @ex: its activity log extents
 * @hash: entry in the hash table of all requests of the resource
 * @log: entry in the transfer log, or empty
 *   Afterwards in &drbd_resource.peer_acks, as @entry may still be in use.
 * @writes: entry in &drbd_resource.writes, or empty
 * @ahead: node in &drbd_device.ahead_writes, or empty
 * @entry: entry in the list on which the request is waiting, if any
 * @released: aborted and finished with; freed when the disk completes it
 * @held: we hold references to the pages in @bvecs
 * @bounced: @local uses bounce pages, and its completion has not started
 * @unpins: has succeeded without a disk that still has aborted writes
 * @dagtag: position in the write stream, for writes with data
 * @uuid: from drbd_write_uuid(), likewise
 * @exposed: the exposed UUID when it was sent, or 0 during a rotation, likewise
 * @epoch: epoch number
 * @marked: mask of the peers that only know of it from our bitmap
 * @lacking: mask of the peers that have failed it after its completion
 * @begun: time of allocation, in jiffies
 * @sent: time it was last sent to any peer, or else logged, in jiffies
 * @ack: the peer ack of older writes; see drbd_req_peer_ack_due()
 */
struct drbd_req {
	struct drbd_request r;
	struct drbd_device *dev;
	struct bio *master;
	struct bio *local;
	struct bio_vec *bvecs;
	unsigned int segments;
	struct bio_vec inline_bvecs[4];
	struct bio *saved;
	struct bio *pinned;
	struct list_head pin;
	u64 at_disk;
	u32 flushes;
	blk_opf_t op;
	u64 sector;
	struct drbd_interval iv;
	struct drbd_al_ref ex;
	struct hlist_node hash;
	struct list_head log;
	struct list_head writes;
	struct rb_node ahead;
	struct list_head entry;
	bool released;
	bool held;
	bool bounced;
	bool unpins;
	u64 dagtag;
	u64 uuid;
	u64 exposed;
	u32 epoch;
	u32 marked;
	u32 lacking;
	u64 begun;
	u64 sent;
	struct drbd_peer_ack ack;
};

/**
 * struct drbd_io_ops - events of the I/O path that concern a resync
 * @dagtag_advanced: the write stream from @node has advanced, and resync
 *   requests are parked
 * @overwritten: our disk has missed a write of the peer to this range
 * @compare_uuids: a peer ack shows that the peer has missed a write
 * @start_resync: start a resync without a bitmap exchange, to leave Ahead mode
 * @send_sync_uuid: the sender has reached the position of P_SYNC_UUID; sleeps
 *
 * Set by resync/ at module load. Called under the state lock unless noted.
 */
struct drbd_io_ops {
	void (*dagtag_advanced)(struct drbd_resource *res, int node);
	void (*overwritten)(struct drbd_peer_device *pd, u64 sector, u32 bytes);
	void (*compare_uuids)(struct drbd_peer_device *pd);
	void (*start_resync)(struct drbd_peer_device *pd, bool target,
			     unsigned int ms);
	int (*send_sync_uuid)(struct drbd_connection *conn, int volume);
};

extern const struct drbd_io_ops *drbd_io_ops;

/* First protocol version with P_FLUSH_REQUESTS */
#define DRBD_PROTO_FLUSH	123

/* The state of @pd, or NULL if it has been removed. Needs the state lock. */
static inline struct drbd_state_pd *drbd_pd_state(struct drbd_peer_device *pd)
{
	return drbd_states_pd(&pd->dev->res->st, pd->conn->node_id,
			      pd->dev->volume);
}

static inline enum drbd_repl drbd_pd_repl(struct drbd_peer_device *pd)
{
	const struct drbd_state_pd *sp = drbd_pd_state(pd);

	return sp ? sp->old.repl : DRBD_R_OFF;
}

/* Takes no reference; the caller holds the state lock. */
static inline struct drbd_peer_device *drbd_device_peer(struct drbd_device *dev,
							int node)
{
	struct drbd_connection *conn = xa_load(&dev->res->connections, node);

	return conn ? xa_load(&conn->peer_devices, dev->volume) : NULL;
}

/* submit.c */
int drbd_submit_init(void);
void drbd_submit_exit(void);
void drbd_submit_kick(struct drbd_device *dev);
void drbd_req_retry_later(struct drbd_device *dev, struct bio *bio);
void drbd_req_refused_work(struct work_struct *work);
void drbd_submit_drop_disk_refs(struct drbd_device *dev);
void drbd_release_flushes(struct drbd_resource *res);
void drbd_submit_bio(struct bio *bio);
void drbd_request_work(struct work_struct *work);
void drbd_req_unblock_work(struct work_struct *work);
void drbd_req_discard_work(struct work_struct *work);

/* transfer_log.c */
struct drbd_req *drbd_log_next(struct drbd_req *req);
struct drbd_req *drbd_log_next_write(struct drbd_req *req);
struct drbd_req *drbd_log_oldest_unconfirmed(struct drbd_connection *conn,
					     bool protocol_c);
void drbd_log_append(struct drbd_req *req);
struct drbd_req *drbd_req_find(struct drbd_device *dev, u64 sector, u64 id);
void drbd_req_forget_peer(struct drbd_device *dev, int node);
void drbd_req_mark_diskless_writes(struct drbd_device *dev);
void drbd_req_mark_in_flight(struct drbd_peer_device *pd);
bool drbd_req_can_replay(struct drbd_device *dev, int node);
bool drbd_req_acked_unstable(struct drbd_device *dev, int node);
void drbd_req_clear_in_sync(struct drbd_peer_device *pd);
bool drbd_req_missed_by_peer(struct drbd_device *dev, int node);
bool drbd_req_unfinished(struct drbd_device *dev);

/* request.c */
int drbd_request_pool_init(void);
void drbd_request_pool_exit(void);
struct drbd_req *drbd_req_alloc(gfp_t gfp);
void drbd_log_local_error(struct drbd_device *dev, bool write, u64 sector,
			  u32 bytes, int error);
void drbd_mark_unwritten(struct drbd_device *dev, u64 sector, u32 bytes);
void drbd_mark_unreadable(struct drbd_device *dev, u64 sector, u32 bytes);
void drbd_req_free(struct drbd_req *req);
void drbd_device_request_done(struct drbd_device *dev);
struct drbd_state_dev *drbd_req_state(struct drbd_device *dev);
const struct drbd_io_state *drbd_io_state(struct drbd_device *dev);
bool drbd_req_suspended(struct drbd_device *dev);
enum drbd_disk drbd_req_disk(struct drbd_device *dev);
void drbd_req_kick_waiting(struct drbd_device *dev);
void drbd_io_state_invalidate(struct drbd_device *dev);
void drbd_req_dec_in_flight(struct drbd_req *req);
void drbd_req_end_master(struct drbd_req *req, blk_status_t status);
void drbd_req_collect_local(struct drbd_req *req);
void drbd_req_hold_pages(struct drbd_req *req, bool hold);
struct bio *drbd_req_unpin_master(struct drbd_req *req);
void drbd_req_unpin_work(struct work_struct *work);
bool drbd_req_abort(struct drbd_device *dev);
void drbd_req_event(struct drbd_req *req, enum drbd_request_event event,
		    int node, bool hold);
void drbd_req_walk(struct drbd_resource *res, enum drbd_request_event event,
		   int node);
void drbd_req_unlock(struct drbd_resource *res, unsigned long irq);
void drbd_req_finish_work(struct work_struct *work);
bool drbd_req_awaits_uuid_ack(struct drbd_device *dev, u32 epoch);
void drbd_req_state_changed(struct drbd_resource *res);
void drbd_req_confirm_generation(struct drbd_device *dev);

/* reply.c */
void drbd_req_mark_lagged(struct drbd_req *req);
bool drbd_waits_for_other_peer(struct drbd_connection *conn);
void drbd_req_repeat_held(struct drbd_device *dev);
bool drbd_peer_is_essential(struct drbd_connection *conn);
u64 drbd_net_timeout(struct drbd_connection *conn);
void drbd_disk_timeout_start(struct drbd_device *dev);
void drbd_timeout_work(struct work_struct *work);
void drbd_send_peer_ack(struct drbd_resource *res);
void drbd_peer_ack_kick_early(struct drbd_resource *res);
void drbd_peer_ack_lost(struct drbd_resource *res, int node);
void drbd_delay_peer_ack(struct drbd_resource *res);
void drbd_peer_ack_work(struct work_struct *work);
bool drbd_barrier_ack_pending(struct drbd_device *dev);
void drbd_wait_barrier_acks(struct drbd_device *dev);
int drbd_got_data_reply(struct drbd_connection *conn,
			struct drbd_peer_device *pd, struct drbd_packet *p);
bool drbd_req_batch_ack(struct drbd_connection *conn, u32 number, int volume,
			const struct drbd_wire_block *w);
void drbd_req_apply_acks(struct drbd_connection *conn);
int drbd_request_control(struct drbd_connection *conn, u32 number, int volume,
			 const union drbd_wire_body *body);

/* flush.c */
void drbd_flush_answer_rounds(struct drbd_resource *res);
void drbd_flush_state_changed(struct drbd_resource *res);
int drbd_got_flush_forward(struct drbd_connection *conn,
			   const struct drbd_wire_flush *flush);
void drbd_flush_got_request(struct drbd_connection *conn, u64 sequence);

/* new_uuid.c */
bool drbd_new_uuid_prepare(struct drbd_device *dev);
bool drbd_volume_new_uuid(struct drbd_device *dev, bool forced);
void drbd_new_uuid_after_conn_loss(struct drbd_device *dev, bool rebooted);
void drbd_outdate_disk(struct drbd_device *dev, const char *cause);
void drbd_cancel_new_uuid(struct drbd_device *dev, u64 weak);
bool drbd_new_uuid_succeeds(struct drbd_device *dev, u64 weak);
void drbd_new_uuid_wait_stored(struct drbd_peer_device *pd, u64 weak);
u64 drbd_write_uuid(struct drbd_device *dev, int writer);
u64 drbd_acking_peers(struct drbd_device *dev);
bool drbd_new_uuid_awaits_peers(struct drbd_device *dev);
void drbd_new_uuid_used(struct drbd_device *dev, u64 uuid, u64 acked);
void drbd_note_missed_write_84(struct drbd_device *dev);
bool drbd_new_uuid_hold_bio(struct drbd_device *dev, struct bio *bio,
			    unsigned long begun, u64 acked);
void drbd_new_uuid_confirm_work(struct work_struct *work);
u64 drbd_absent_disks(struct drbd_device *dev, enum drbd_disk least);
void drbd_expose_later_uuid(struct drbd_device *dev);
void drbd_send_uuids_to_connected(struct drbd_device *dev, u64 nodes, u64 flags,
				  u64 exposed, u64 weak);

/* sender.c */
int drbd_outgoing_init(struct drbd_connection *conn);
void drbd_outgoing_destroy(struct drbd_connection *conn);
void drbd_outgoing_up(struct drbd_connection *conn);
void drbd_outgoing_stop(struct drbd_connection *conn);
bool drbd_peer_data_is_new(struct drbd_peer_device *pd, enum drbd_disk last);
bool drbd_flushed_disk_absent(struct drbd_device *dev, int node);
void drbd_note_lost_writes(struct drbd_resource *res, int node);
bool drbd_peer_lost_cache(struct drbd_peer_device *pd);
void drbd_outgoing_lost(struct drbd_connection *conn);
bool drbd_sender_queue(struct drbd_connection *conn,
		       struct drbd_send_work *job);
bool drbd_acks_queue(struct drbd_connection *conn, struct drbd_send_work *job);
void drbd_acks_kick(struct drbd_connection *conn);
void drbd_acks_run_jobs(struct drbd_connection *conn);
void drbd_acks_throttle(struct drbd_connection *conn);
void drbd_sender_kick(struct drbd_connection *conn);
void drbd_senders_close_epoch(struct drbd_resource *res);
void drbd_senders_barrier(struct drbd_device *dev, unsigned long begun);
void drbd_sender_skip_write(struct drbd_connection *conn, u64 dagtag);
void drbd_senders_wake(struct drbd_resource *res, u64 nodes);
void drbd_senders_run(struct drbd_resource *res, u64 nodes);
int drbd_send_block(struct drbd_connection *conn, u32 number, int volume,
		    const union drbd_wire_body *body, struct bio *bio,
		    u32 bytes, unsigned int flags);
void drbd_ahead_check(struct drbd_connection *conn, struct drbd_device *dev);
void drbd_ahead_work(struct work_struct *work);
u64 drbd_ahead_merge(struct drbd_req *req);
void drbd_ahead_check_drained(struct drbd_connection *conn);
void drbd_ahead_reset(struct drbd_connection *conn);

/* Writes and reads on behalf of a peer */

/* Life cycle of a received write */
enum drbd_peer_req_stage {
	DRBD_PEER_REQ_HELD,		/* may not be started yet */
	DRBD_PEER_REQ_WAIT_CONFLICT,	/* waits for an overlapping interval */
	DRBD_PEER_REQ_WAIT_AL,		/* waits for the activity log */
	DRBD_PEER_REQ_SUBMITTED,	/* not yet written and acknowledged */
	DRBD_PEER_REQ_WAIT_PEER_ACK,	/* acknowledged; waits for P_PEER_ACK */
};

/*
 * Discards that one user, such as a connection, runs at a time. Each occupies a
 * worker until it completes, and the workqueues are shared by all resources.
 * Without a limit, one hung disk could take all their workers.
 */
#define DRBD_MAX_DISCARDS	16

/* A write received from a peer */
struct drbd_peer_req {
	enum drbd_peer_req_stage stage;
	u32 flags;			/* enum drbd_peer_request_flags */
	/* peer device; pinned while drbd_device.requests counts this write */
	struct drbd_peer_device *pd;
	struct drbd_interval iv;	/* its interval */
	struct drbd_al_ref ex;		/* its activity log extents */
	struct list_head order;		/* entry in drbd_incoming.order */
	/* in conn->in.batch, held, ready or discards */
	struct list_head entry;
	struct list_head recv_ack;	/* in conn->in.recv_acks, or empty */
	struct llist_node done;		/* in conn->in.done */
	struct work_struct work;	/* runs a discard */
	refcount_t refs;		/* the connection, and @work */
	/* payload; NULL if there is none, or once it is written */
	struct bio *bio;
	u64 sector;
	u32 bytes;
	blk_opf_t opf; /* operation and flags for the backing device */
	u64 dagtag; /* position in the peer's write stream */
	u64 uuid;			/* from drbd_write_uuid() */
	u32 seq;			/* sequence number of the packet */
	u32 epoch;			/* serial number of its epoch */
	u32 extents; /* number of activity log extents it touches */
	u64 begun;			/* time of arrival, in jiffies */
	/* a concurrent local write covers it; acknowledge it unwritten */
	bool superseded;
	/* later epochs may overtake it; see drbd_peer_req_set_cold() */
	bool cold;
	bool failed;
};

static inline struct drbd_incoming_epoch *
drbd_incoming_epoch(struct drbd_incoming *in, u32 serial)
{
	return &in->epochs[serial % DRBD_INCOMING_EPOCHS];
}

/* Wake the receiver if it waits for the progress of writes. */
static inline void drbd_incoming_wake(struct drbd_connection *conn)
{
	if (wq_has_sleeper(&conn->res->st.wait))
		wake_up_all(&conn->res->st.wait);
}

/* Wait in the receiver. Returns -ECONNRESET if the connection is lost first. */
#define drbd_incoming_wait(conn, condition)				\
({									\
	bool __lost = false;						\
									\
	wait_event_idle((conn)->res->st.wait, (condition) ||		\
			(__lost = drbd_conn_cstate(conn) < DRBD_C_CONNECTING)); \
	__lost ? -ECONNRESET : 0;					\
})

/* peer_request.c */
bool drbd_incoming_connected(struct drbd_connection *conn);
void drbd_incoming_kick(struct drbd_connection *conn);
void drbd_peer_writes_queue(struct drbd_connection *conn);
int drbd_peer_writes_start(struct drbd_connection *conn);
void drbd_peer_writes_submit(struct list_head *ready);
void drbd_peer_req_finish(struct drbd_peer_req *req, bool connected);
void drbd_peer_req_free(struct drbd_peer_req *req);
int drbd_check_packet_range(struct drbd_peer_device *pd,
			    const struct drbd_packet *p, u64 sector, u32 bytes);
int drbd_check_packet_aligned(struct drbd_peer_device *pd,
			      const struct drbd_packet *p, u64 sector,
			      u32 bytes);
int drbd_peer_pool_init(void);
void drbd_peer_pool_exit(void);
int drbd_incoming_init(struct drbd_connection *conn);
void drbd_incoming_destroy(struct drbd_connection *conn);
void drbd_incoming_up(struct drbd_connection *conn);
void drbd_incoming_down(struct drbd_connection *conn);
int drbd_got_write(struct drbd_connection *conn, struct drbd_peer_device *pd,
		   struct drbd_packet *p);
int drbd_got_out_of_sync(struct drbd_connection *conn,
			 struct drbd_peer_device *pd, struct drbd_packet *p);
int drbd_got_dagtag(struct drbd_connection *conn, struct drbd_peer_device *pd,
		    struct drbd_packet *p);
u32 drbd_next_seq(struct drbd_peer_device *pd);
void drbd_seq_reset(struct drbd_peer_device *pd);
void drbd_seq_update(struct drbd_peer_device *pd, u32 seq);
void drbd_seq_seen(struct drbd_connection *conn, int volume, u32 seq);

/* remote_read.c */
int drbd_peer_read_init(void);
void drbd_peer_read_exit(void);
int drbd_got_data_request(struct drbd_connection *conn,
			  struct drbd_peer_device *pd, struct drbd_packet *p);

/* epoch.c */
void drbd_incoming_work(struct work_struct *work);
void drbd_incoming_commit(struct drbd_connection *conn);
int drbd_incoming_settle(struct drbd_connection *conn);
int drbd_incoming_order_packet(struct drbd_connection *conn, u32 number);
int drbd_incoming_confirm(struct drbd_connection *conn);
bool drbd_incoming_holds_reserve(struct drbd_connection *conn);
void drbd_incoming_drain(struct drbd_connection *conn);
int drbd_got_barrier(struct drbd_connection *conn, u32 nr);
void drbd_acks_add(struct drbd_peer_req *req, u32 number);
void drbd_acks_send(struct drbd_connection *conn);
int drbd_send_neg_ack(struct drbd_peer_device *pd, u32 number, u64 sector,
		      u64 id, u32 bytes);
int drbd_out_of_sync_pool_init(void);
void drbd_out_of_sync_pool_exit(void);
bool drbd_peer_is_sync_target(struct drbd_peer_device *pd);
void drbd_out_of_sync_tell(struct drbd_device *dev, int node, u64 sector,
			   u32 bytes);
bool drbd_defer_uuids(struct drbd_peer_device *pd, bool got_stable);
int drbd_got_peer_ack(struct drbd_connection *conn, u32 number, int volume,
		      const union drbd_wire_body *body);
void drbd_peer_writes_forget(struct drbd_device *dev);
void drbd_peer_writes_set_oos(struct drbd_resource *res, int node, int volume);
u64 drbd_peer_writes_in_range(struct drbd_device *dev, u64 sector, u32 bytes);
void drbd_peer_writes_mark_replaced(struct drbd_device *dev, u64 sector,
				    u32 bytes);
void drbd_write_order_update(struct drbd_resource *res);

#endif
