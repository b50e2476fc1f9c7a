// SPDX-License-Identifier: GPL-2.0-only
/*
 * When and how a resync starts
 *
 * The source sends its bitmap. The target ORs it into its own and sends back
 * the result, which the source ORs in too, so both end up with the same bits.
 *
 * Each node starts independently; for a full resync, once it has set all bits.
 * While a cluster-wide state change is in progress, the start is retried, so
 * that the resync work can go on with its other tasks.
 */

#include <linux/blkdev.h>
#include <linux/moduleparam.h>
#include <linux/random.h>
#include <linux/slab.h>

#include "../io/io.h"
#include "../meta/meta.h"
#include "../meta/uuid_rules.h"
#include "../net/net.h"
#include "../proto/names.h"
#include "../proto/packet_table.h"
#include "../state/log.h"
#include "../state/option_rules.h"
#include "../state/vector_rules.h"
#include "../transport/transport.h"
#include "exchange_rules.h"
#include "rate_rules.h"
#include "resync.h"
#include "resync_rules.h"

/* Retry interval if a resync cannot start yet */
#define POSTPONE_MS	100
/* Retry interval while a cluster-wide state change is in progress */
#define START_BUSY_MS	20

/* Size of a packet header; it was doubled in protocol 100. */
static unsigned int drbd_bitmap_header_size(struct drbd_connection *conn)
{
	return conn->link.version >= 100 ? 16 : 8;
}

static int drbd_bitmap_send_packet(struct drbd_peer_device *pd,
				   enum drbd_bm_packet packet, const u8 *buf,
				   unsigned int size)
{
	union drbd_wire_body body = {};

	if (packet == DRBD_BM_SEND_PLAIN)
		return drbd_send_packet_locked(pd->conn, DRBD_P_BITMAP,
					       pd->dev->volume, &body, buf,
					       size);
	body.encoding = buf[0];
	return drbd_send_packet_locked(pd->conn, DRBD_P_COMPRESSED_BITMAP,
				       pd->dev->volume, &body,
				       buf + sizeof(body.encoding),
				       size - sizeof(body.encoding));
}

/* DRBD 9.3 and 8.4 accept no other packet in the middle of a bitmap. */
static int drbd_bitmap_send_packets(struct drbd_peer_device *pd,
				    struct drbd_bm_xfer *tx, int slot, u8 *buf)
{
	enum drbd_bm_packet packet;
	unsigned int size;
	int rv;

	rv = drbd_send_lock(pd->conn);
	if (rv)
		return rv;
	while (!rv) {
		/* A resize must not wait for the peer to receive. */
		down_read(&pd->dev->bm_size);
		packet = drbd_bm_tx_next(tx, &pd->dev->bm, slot, buf, &size);
		up_read(&pd->dev->bm_size);
		if (packet == DRBD_BM_SEND_NOTHING)
			break;
		rv = drbd_bitmap_send_packet(pd, packet, buf, size);
		cond_resched();
	}
	drbd_send_unlock(pd->conn);
	return rv;
}

/*
 * The caller holds a disk reference. Bits set during the transfer reach the
 * peer by other packets.
 */
static void drbd_bitmap_send_slot(struct drbd_peer_device *pd, int slot)
{
	struct drbd_connection *conn = pd->conn;
	unsigned int peer_shift = drbd_peer_bm_shift(pd);
	struct drbd_device *dev = pd->dev;
	struct drbd_bm_xfer tx;
	enum drbd_bm_mode mode;
	u8 *buf;
	int rv;

	buf = kmalloc(DRBD_BM_PACKET_MAX, GFP_NOIO);
	if (!buf) {
		drbd_reconnect(conn, "no memory to send the bitmap");
		return;
	}
	down_read(&dev->bm_size);
	mode = drbd_bm_xfer_mode(READ_ONCE(conn->conf.use_rle),
				 conn->link.version, dev->bm.layout.shift,
				 peer_shift);
	drbd_bm_tx_start(&tx, &dev->bm.layout, drbd_bitmap_header_size(conn),
			 mode, peer_shift);
	up_read(&dev->bm_size);
	tx.find = drbd_bm_slot_find;
	scoped_guard(spinlock_irq, &dev->bm_lock)
		dev->bm_sending |= BIT(slot);
	rv = drbd_bitmap_send_packets(pd, &tx, slot, buf);
	scoped_guard(spinlock_irq, &dev->bm_lock)
		dev->bm_sending &= ~BIT(slot);
	kfree(buf);
	if (rv)
		return;
	drbd_info(pd, "sent bitmap [packets plain(bytes) %llu(%llu), RLE %llu(%llu)], compression %u%%\n",
		  tx.packets[DRBD_BM_SEND_PLAIN], tx.bytes[DRBD_BM_SEND_PLAIN],
		  tx.packets[DRBD_BM_SEND_RLE], tx.bytes[DRBD_BM_SEND_RLE],
		  drbd_bm_xfer_saved(&tx) / 10);
}

/*
 * Wait for a UUID comparison that may still be changing the peer's bitmap, and
 * would undo the start of the resync. A new one leaves the bitmap alone once
 * the replication state is beyond Established.
 */
void drbd_wait_uuid_compare(struct drbd_peer_device *pd)
{
	mutex_lock(&pd->compare);
	mutex_unlock(&pd->compare);
}

void drbd_bitmap_send(struct drbd_peer_device *pd)
{
	struct drbd_device *dev = pd->dev;
	int slot;

	if (!drbd_get_ldev(dev))
		return;
	slot = READ_ONCE(dev->uuids.slots[pd->conn->node_id].bitmap_index);
	if (slot >= 0)
		drbd_bitmap_send_slot(pd, slot);
	drbd_put_ldev(dev);
}

static int drbd_bitmap_merge_rle(struct drbd_peer_device *pd,
				 struct drbd_packet *p, int slot,
				 struct drbd_bm_fault *fault)
{
	const u32 fixed = sizeof(p->body.encoding);
	struct drbd_bm_xfer *rx = &pd->resync.rx;
	struct drbd_bm_range set;
	int rv;

	rv = drbd_bm_rx_rle(rx, p->tail - fixed, p->tail_len + fixed, fault);
	if (rv)
		return rv;
	while ((rv = drbd_bm_rx_rle_next(rx, &set, fault)) > 0)
		drbd_bm_slots_set(pd->dev, BIT(slot), set);
	return rv;
}

/* The caller holds a disk reference. */
static int drbd_bitmap_merge_packet(struct drbd_peer_device *pd,
				    struct drbd_packet *p, int slot)
{
	struct drbd_resync *r = &pd->resync;
	struct drbd_bm_fault fault = {};
	int rv;

	if (!READ_ONCE(r->rx_open)) {
		/* Wait for a UUID comparison; later ones see @rx_open. */
		guard(mutex)(&pd->compare);
		drbd_bm_rx_start(&r->rx, &pd->dev->bm.layout,
				 drbd_bitmap_header_size(pd->conn));
		WRITE_ONCE(r->rx_open, true);
	}
	if (p->kind->number == DRBD_P_BITMAP) {
		guard(rwsem_read)(&pd->dev->bm_size);
		guard(spinlock_irq)(&pd->dev->bm_lock);
		rv = drbd_bm_rx_plain(&r->rx, &pd->dev->bm, slot, p->tail,
				      p->tail_len, &fault);
	} else {
		rv = drbd_bitmap_merge_rle(pd, p, slot, &fault);
	}
	if (rv)
		drbd_err(pd, "%s: %s: got %llu, expected %llu\n", p->kind->name,
			 fault.text, fault.got, fault.want);
	return rv;
}

/*
 * A peer answers our attach with P_STATE before it sends a bitmap for the new
 * disk. An earlier bitmap was meant for a disk that has been detached since.
 */
static bool drbd_bitmap_is_stale(struct drbd_peer_device *pd)
{
	const struct drbd_state_pd *sp = drbd_pd_state(pd);
	enum drbd_disk disk = drbd_req_disk(pd->dev);

	lockdep_assert_held(&pd->dev->res->st.lock);

	return disk == DRBD_D_ATTACHING ||
	       (disk == DRBD_D_NEGOTIATING && sp &&
		sp->old.disk >= DRBD_D_NEGOTIATING &&
		sp->old.repl != DRBD_R_OFF && sp->old.neg == DRBD_NEG_PENDING);
}

static bool drbd_bitmap_may_receive(struct drbd_peer_device *pd)
{
	struct drbd_resource *res = pd->dev->res;
	int c;

	guard(spinlock_irq)(&res->st.lock);
	/* A stale bitmap would hold up the P_STATE that ends Negotiating. */
	if (!drbd_pd_state(pd) || !pd->conn->out.up || drbd_bitmap_is_stale(pd))
		return true;
	c = drbd_states_conn(&res->st, pd->conn->node_id);
	return drbd_req_disk(pd->dev) != DRBD_D_NEGOTIATING ||
	       res->st.s.conn[c].old.cstate < DRBD_C_CONNECTING;
}

/*
 * A resync may have been chosen while the UUIDs were equal, and we have adopted
 * a new one since. It would undo the writes of that generation, which may be on
 * no other disk. So if @chg makes us the target of an older disk, let it drop
 * the connection instead. The next handshake makes us the source.
 */
void drbd_resync_refuse_older_source(struct drbd_change *chg, int volume,
				     int node)
{
	struct drbd_states *st = chg->st;
	struct drbd_device *dev =
		xa_load(&drbd_states_resource(st)->devices, volume);
	struct drbd_peer_device *pd = dev ? drbd_device_peer(dev, node) : NULL;
	const struct drbd_state_pd *sp = pd ? drbd_pd_state(pd) : NULL;

	lockdep_assert_held(&st->lock);

	if (!sp || sp->old.repl != DRBD_R_ESTABLISHED ||
	    (sp->new.repl != DRBD_R_WF_BITMAP_T &&
	     sp->new.repl != DRBD_R_STARTING_SYNC_T) ||
	    drbd_req_disk(dev) <= DRBD_D_INCONSISTENT || !pd->uuids_valid ||
	    drbd_conn_is_84(pd->conn) || !drbd_source_is_older(pd))
		return;
	drbd_warn(pd, "cannot resync from older data; reconnecting\n");
	drbd_state_set_cstate(&st->s, drbd_states_conn(st, node),
			      DRBD_C_NETWORK_FAILURE);
	chg->flags |= DRBD_CHG_HARD;
}

/*
 * Was a state change on the way to a resync refused with @rv? No packet can
 * tell the waiting peer, so reconnect and let the next handshake decide.
 */
bool drbd_resync_reconnect_if_refused(struct drbd_peer_device *pd,
				      enum drbd_rv rv)
{
	if (rv >= DRBD_SS_SUCCESS)
		return false;
	drbd_warn(pd, "resync cannot start: %s (%d); reconnecting\n",
		  drbd_rv_text(rv), rv);
	drbd_conn_lost(pd->conn, DRBD_C_NETWORK_FAILURE);
	return true;
}

/*
 * Even an unexpected source waits for our bitmap in reply. Connected nodes
 * decide on a resync from the same UUIDs, but at different times. After losing
 * a Primary, one may decide against it because it is about to resync from a
 * third node, while the other has already started.
 */
static void drbd_bitmap_join_resync(struct drbd_peer_device *pd)
{
	struct drbd_states *st = &pd->dev->res->st;
	struct drbd_state_pd *sp;
	struct drbd_change chg;
	enum drbd_disk disk;
	bool refuse;

	drbd_change_begin(&chg, st, DRBD_CHG_LOCAL_ONLY);
	chg.cause = "receive-bitmap";
	sp = drbd_pd_state(pd);
	/* The peer sent this for a resync that its detach has ended. */
	if (sp && sp->old.disk == DRBD_D_DETACHING) {
		drbd_change_cancel(&chg);
		return;
	}
	disk = drbd_req_disk(pd->dev);
	refuse = sp && drbd_resync_refuse_bitmap(sp->old.repl, st->s.old.role,
						 disk, sp->old.disk);
	if (sp && !refuse && sp->old.repl == DRBD_R_ESTABLISHED &&
	    disk >= DRBD_D_INCONSISTENT)
		sp->new.repl = DRBD_R_WF_BITMAP_T;
	drbd_resync_refuse_older_source(&chg, pd->dev->volume,
					pd->conn->node_id);
	drbd_resync_reconnect_if_refused(pd, drbd_change_end(&chg));
	if (!refuse)
		return;
	drbd_warn(pd, "cannot accept a bitmap now; reconnecting\n");
	drbd_conn_lost(pd->conn, DRBD_C_NETWORK_FAILURE);
}

/*
 * Returns true if we are the SyncTarget of another peer. That resync cannot
 * finish while @pd is WFBitMapT, so leave that state unless the bitmap is on
 * its way. Asking @pd again is no use, as we report our source's UUID.
 */
bool drbd_bitmap_give_up(struct drbd_peer_device *pd)
{
	struct drbd_states *st = &pd->dev->res->st;
	struct drbd_state_pd *sp;
	struct drbd_change chg;
	bool syncing;

	drbd_change_begin(&chg, st, DRBD_CHG_LOCAL_ONLY);
	chg.cause = "resync-request";
	syncing = drbd_any_peer_in(pd->dev, DRBD_R_SYNC_TARGET);
	sp = drbd_pd_state(pd);
	if (syncing && sp && sp->old.repl == DRBD_R_WF_BITMAP_T &&
	    !pd->resync.rx_open && !pd->resync.rx_done)
		sp->new.repl = DRBD_R_ESTABLISHED;
	drbd_change_end(&chg);
	return syncing;
}

/* Within one generation, the better disk goes first, else the lower node id. */
static bool drbd_source_before_peer(struct drbd_peer_device *pd,
				    enum drbd_disk peer_disk)
{
	enum drbd_disk disk = drbd_req_disk(pd->dev);

	if (disk != peer_disk &&
	    drbd_uuid_equal(pd->dev->uuids.current_uuid, pd->uuids.current_uuid))
		return disk > peer_disk;
	return pd->dev->res->node_id < pd->conn->node_id;
}

/*
 * The peer asks for a resync while we wait for its bitmap. Unless its disk is
 * better than Outdated, it waits for ours too, so one of the two has to become
 * the source. Returns true if that is this node. A request that follows the
 * peer's bitmap is obsolete: the peer has become the source, and sends no other.
 */
bool drbd_resync_request_yield(struct drbd_peer_device *pd)
{
	struct drbd_states *st = &pd->dev->res->st;
	struct drbd_state_pd *sp;
	struct drbd_change chg;

	drbd_change_begin(&chg, st, DRBD_CHG_LOCAL_ONLY);
	chg.cause = "resync-request";
	sp = drbd_pd_state(pd);
	if (!sp || sp->old.repl != DRBD_R_WF_BITMAP_T ||
	    pd->resync.rx_open || pd->resync.rx_done ||
	    sp->old.disk > DRBD_D_OUTDATED ||
	    !drbd_source_before_peer(pd, sp->old.disk)) {
		drbd_change_cancel(&chg);
		return false;
	}
	sp->new.repl = DRBD_R_WF_BITMAP_S;
	drbd_change_end(&chg);
	return true;
}

static void drbd_bitmap_received(struct drbd_peer_device *pd)
{
	struct drbd_resource *res = pd->dev->res;
	struct drbd_resync *r = &pd->resync;
	enum drbd_repl repl;

	spin_lock_irq(&res->st.lock);
	r->rx_open = false;
	repl = drbd_pd_repl(pd);
	if (repl == DRBD_R_WF_BITMAP_T) {
		r->todo |= DRBD_RESYNC_REPLY_BITMAP;
		r->start_target = true;
		r->rx_time = jiffies;
		r->wait_logged = false;
		r->rx_done = true;
		drbd_ov_bitmap_received(pd);
	} else if (repl == DRBD_R_WF_BITMAP_S) {
		r->todo |= DRBD_RESYNC_START;
		r->start_target = false;
		r->rx_done = true;
	}
	drbd_resync_kick(pd, 0);
	spin_unlock_irq(&res->st.lock);
	drbd_info_ratelimited(pd, "received bitmap, %llu bits are set now\n",
			      drbd_volume_out_of_sync(pd->dev,
						      pd->conn->node_id));
}

/* Receive P_BITMAP or P_COMPRESSED_BITMAP. */
int drbd_receive_bitmap(struct drbd_connection *conn,
			struct drbd_peer_device *pd, struct drbd_packet *p)
{
	struct drbd_cluster *cl = &pd->dev->res->cluster;
	struct drbd_device *dev = pd->dev;
	int rv = 0;
	int slot;

	/*
	 * Let our own two-phase commit take effect. Don't wait for a peer's:
	 * its COMMIT may follow this packet in the stream.
	 */
	if (wait_event_interruptible(cl->wait, READ_ONCE(cl->tp.state) !=
				     DRBD_TWOPC_APPLYING) ||
	    wait_event_interruptible(dev->res->st.wait,
				     drbd_bitmap_may_receive(pd)))
		return -EINTR;
	if (!drbd_get_ldev(dev)) {
		WRITE_ONCE(pd->resync.rx_open, false);
		return 0;
	}
	slot = READ_ONCE(dev->uuids.slots[pd->conn->node_id].bitmap_index);
	scoped_guard(spinlock_irq, &dev->res->st.lock) {
		if (drbd_bitmap_is_stale(pd)) {
			WRITE_ONCE(pd->resync.rx_open, false);
			slot = -1;
		}
	}
	if (slot >= 0)
		rv = drbd_bitmap_merge_packet(pd, p, slot);
	if (!rv && slot >= 0 && pd->resync.rx.done) {
		drbd_bitmap_join_resync(pd);
		drbd_bitmap_received(pd);
	}
	drbd_put_ldev(dev);
	return rv;
}

/* Set and write all bits for @node, or for all peers with DRBD_NO_NODE. */
void drbd_resync_fill_bitmap(struct drbd_device *dev, int node)
{
	struct drbd_uuid_slot *slots = dev->uuids.slots;

	if (node == DRBD_NO_NODE)
		drbd_bm_slots_set(dev, DRBD_BM_ALL_SLOTS, DRBD_BM_ALL_BITS);
	else
		drbd_bm_slot_fill(dev, READ_ONCE(slots[node].bitmap_index),
				  true);
	/* Request a flush; the superblock may have been written already. */
	atomic_inc_return_release(&dev->bits_set);
	if (!drbd_bitmap_write(dev))
		drbd_bm_fill_at_attach(dev, node);
}

/*
 * Set all bits for a full resync. A target sets them for every peer, as its
 * data is about to be replaced. Runs in the resync work.
 */
void drbd_resync_set_all_bits(struct drbd_peer_device *pd, bool target)
{
	struct drbd_device *dev = pd->dev;
	struct drbd_states *st = &dev->res->st;

	if (drbd_peer_repl(pd) !=
	    (target ? DRBD_R_STARTING_SYNC_T : DRBD_R_STARTING_SYNC_S) ||
	    !drbd_get_ldev(dev))
		return;
	drbd_resync_fill_bitmap(dev, target ? DRBD_NO_NODE : pd->conn->node_id);
	drbd_put_ldev(dev);
	spin_lock_irq(&st->lock);
	pd->resync.todo |= DRBD_RESYNC_START;
	pd->resync.start_target = target;
	drbd_resync_kick(pd, 0);
	spin_unlock_irq(&st->lock);
}

/* Is this node the sync target of a peer other than @pd? */
static bool drbd_other_target(struct drbd_peer_device *pd)
{
	struct drbd_states *st = &pd->dev->res->st;
	int d = drbd_states_dev(st, pd->dev->volume);
	unsigned int c;

	lockdep_assert_held(&pd->dev->res->st.lock);

	for (c = 0; d >= 0 && c < st->s.nconn; c++) {
		if (st->s.conn[c].node_id != pd->conn->node_id &&
		    drbd_repl_is_target(drbd_state_pd(&st->s, d, c)->old.repl))
			return true;
	}
	return false;
}

static u8 drbd_pause_reasons(const struct drbd_pd_vals *v)
{
	return (v->resync_susp_user ? DRBD_PAUSE_USER : 0) |
	       (v->resync_susp_peer ? DRBD_PAUSE_PEER : 0) |
	       (v->resync_susp_dependency ? DRBD_PAUSE_DEPENDENCY : 0) |
	       (v->resync_susp_other_c ? DRBD_PAUSE_OTHER : 0) |
	       (v->resync_susp_max_parallel ? DRBD_PAUSE_PARALLEL : 0);
}

/* Does the source, or another peer in its place, bring all writes? */
static bool drbd_source_is_stable(struct drbd_peer_device *pd)
{
	u64 two_primaries = drbd_multi_primary(pd->dev->res) ? ~0ULL : 0;
	struct drbd_uuid_env env;

	drbd_volume_uuid_env(pd->dev, &env);
	return pd->uuids.flags & DRBD_UUID_FLAG_STABLE ||
	       drbd_sync_stable_source(&env, pd->dev->res->node_id,
				       pd->conn->node_id, two_primaries);
}

/* Set the new state; drbd_state_sanitize() chooses among several sources. */
static void drbd_resync_propose_start(struct drbd_peer_device *pd, bool target,
				      bool admitted)
{
	struct drbd_states *st = &pd->dev->res->st;
	int c = drbd_states_conn(st, pd->conn->node_id);
	int d = drbd_states_dev(st, pd->dev->volume);
	struct drbd_pd_vals *new = &drbd_state_pd(&st->s, d, c)->new;

	new->repl = target ? DRBD_R_SYNC_TARGET : DRBD_R_SYNC_SOURCE;
	/* A source that is itself a target starts paused. */
	if (!target && drbd_other_target(pd))
		new->resync_susp_other_c = true;
	if (!admitted)
		new->resync_susp_max_parallel = true;
	if (drbd_state_resync_suspended(&st->s, d, c, DRBD_NEW))
		new->repl = target ? DRBD_R_PAUSED_SYNC_T :
				     DRBD_R_PAUSED_SYNC_S;
}

/* Does the diskless @old lack quorum, and is @new ahead of it? */
bool drbd_has_replaced(const struct drbd_peer_device *new,
		       const struct drbd_peer_device *old)
{
	return old->state.disk == DRBD_D_DISKLESS && !old->state.quorum &&
	       new->state.disk >= DRBD_D_INCONSISTENT &&
	       new->uuids_valid && old->uuids_valid &&
	       !drbd_uuid_equal(new->uuids.current_uuid,
				old->uuids.current_uuid) &&
	       drbd_peer_has_uuid(&new->uuids, old->uuids.current_uuid);
}

/*
 * Has the source @pd replaced a Primary neighbor? Without its newer data, this
 * disk could give quorum back to that one.
 */
static bool drbd_source_is_successor(struct drbd_peer_device *pd,
				     const struct drbd_uuid_env *env)
{
	u64 primaries = drbd_uuid_authoritative(env);
	struct drbd_peer_device *primary;

	if (!pd || hweight64(primaries) != 1)
		return false;
	primary = drbd_device_peer(pd->dev, __ffs64(primaries));
	return primary && drbd_has_replaced(pd, primary);
}

/*
 * Abort resyncs from weak nodes, which don't get a Primary's writes: those in
 * the mask @weak and those that Primaries reported earlier. Any context.
 */
void drbd_abort_weak_resyncs(struct drbd_device *dev, u64 weak)
{
	struct drbd_states *st = &dev->res->st;
	struct drbd_uuid_env env;
	struct drbd_change chg;
	unsigned int c;
	u64 nodes;
	int d;

	drbd_change_begin(&chg, st, DRBD_CHG_HARD);
	chg.cause = "weak-source";
	drbd_volume_uuid_env(dev, &env);
	nodes = drbd_uuid_weak_sources(&env,
				       weak | drbd_uuid_reported_weak(&env));
	d = drbd_states_dev(st, dev->volume);
	for (c = 0; d >= 0 && c < st->s.nconn; c++) {
		int node = st->s.conn[c].node_id;

		if (nodes & drbd_node_mask(node) &&
		    !drbd_source_is_successor(drbd_device_peer(dev, node), &env))
			drbd_state_pd(&st->s, d, c)->new.repl =
				DRBD_R_ESTABLISHED;
	}
	drbd_change_end(&chg);
}

/*
 * Note who shares the data that @pd replaces; see drbd_in_sync_credible().
 * That includes a crashed Primary that was our source. If @pd has not noticed
 * the crash, it has no bits for that node although their last writes differ,
 * and would have us clear those that its resync sets. Without a crash, @pd
 * normally learns from the peer acks which writes differ.
 */
void drbd_resync_stop_being_source(struct drbd_peer_device *pd)
{
	struct drbd_device *dev = pd->dev;
	struct drbd_states *st = &dev->res->st;
	struct drbd_peer_device *other;
	unsigned int i;

	for (i = 0; i < st->s.nconn; i++) {
		other = drbd_device_peer(dev, st->s.conn[i].node_id);
		if (!other)
			continue;
		if (other != pd &&
		    (other->resync.was_source || other->resync.crashed_source))
			other->resync.copied_old_data = true;
		other->resync.was_source = false;
	}
}

/* Set up the target side, once the replication state has changed. */
static void drbd_resync_init_target(struct drbd_peer_device *pd)
{
	struct drbd_device *dev = pd->dev;
	struct drbd_states *st = &dev->res->st;
	struct drbd_resync *r = &pd->resync;
	int d = drbd_states_dev(st, dev->volume);
	int c = drbd_states_conn(st, pd->conn->node_id);
	struct drbd_uuid_env env;
	bool crossed;

	lockdep_assert_held(&pd->dev->res->st.lock);

	dev->unfinished |= drbd_node_mask(pd->conn->node_id);
	drbd_resync_stop_being_source(pd);
	/* A late peer ack would set bits on the source that we have synced. */
	drbd_send_peer_ack(dev->res);
	r->start_uuid = dev->uuids.current_uuid;
	if (!pd->uuids_valid)
		return;
	drbd_volume_uuid_env(dev, &env);
	/* The source's answer to our attach may have crossed our new UUID. */
	crossed = pd->attach_uuid &&
		  drbd_uuid_equal(pd->attach_uuid, dev->uuids.exposed) &&
		  pd->state.disk == DRBD_D_UP_TO_DATE &&
		  !drbd_peer_has_uuid(&pd->uuids, pd->attach_uuid);
	if (!crossed && !drbd_state_resync_rolls_back(&st->s, d, c))
		drbd_uuid_set_exposed(&dev->uuids, pd->uuids.current_uuid,
				      st->s.old.role);
	drbd_uuid_start_target(&dev->uuids, &env, pd->conn->node_id,
			       dev->res->dagtag.now, get_random_u64());
	r->start_uuid = dev->uuids.current_uuid;
	dev->md_dirty = true;
}

/*
 * Has the start become pointless? Without a bitmap exchange, the target does
 * not wait for its source, which serves it anyway. It may thus have finished.
 * A source that has gone Ahead meanwhile starts the resync again later; an 8.4
 * source, though, sends no P_STATE when it leaves Ahead.
 */
static bool drbd_resync_start_obsolete(struct drbd_peer_device *pd)
{
	enum drbd_repl repl = drbd_resync_repl(pd);
	const struct drbd_resync *r = &pd->resync;

	return r->overtaken || repl < DRBD_R_ESTABLISHED ||
	       drbd_repl_in_resync(repl) ||
	       (repl == DRBD_R_BEHIND && pd->state.conn == DRBD_R_AHEAD &&
		!drbd_conn_is_84(pd->conn)) ||
	       drbd_pd_state(pd)->old.disk < DRBD_D_INCONSISTENT ||
	       drbd_req_disk(pd->dev) < DRBD_D_INCONSISTENT ||
	       (!r->start_target && repl == DRBD_R_ESTABLISHED && r->end_seen);
}

#define LATE_UUID_TIMEOUT	(2 * HZ)

/*
 * Is one of the two disks merely late in adopting, or reporting, the new UUID of
 * a Primary? The other one has no bitmap UUID for it then.
 */
bool drbd_resync_uuid_is_late(struct drbd_peer_device *pd)
{
	const struct drbd_uuids *ids = &pd->dev->uuids;

	lockdep_assert_held(&pd->dev->res->st.lock);

	if (drbd_conn_is_84(pd->conn) ||
	    drbd_req_disk(pd->dev) != DRBD_D_UP_TO_DATE ||
	    drbd_pd_state(pd)->old.disk != DRBD_D_UP_TO_DATE ||
	    drbd_uuid_equal(ids->current_uuid, pd->uuids.current_uuid))
		return false;
	return !ids->slots[pd->conn->node_id].uuid &&
	       !drbd_uuid_is_valid(pd->uuids.bitmap[ids->self]);
}

/*
 * The resync after a resize only copies the new area, but the target takes over
 * the source's disk state and UUIDs. So they have to be equal already. If not,
 * drop the connection and return false; the next handshake decides.
 */
bool drbd_resync_check_grow_source(struct drbd_peer_device *pd)
{
	enum drbd_disk peer_disk = drbd_pd_state(pd)->old.disk;
	enum drbd_disk disk = drbd_req_disk(pd->dev);
	u64 peer_uuid = pd->uuids.current_uuid;
	u64 uuid = pd->dev->uuids.current_uuid;
	struct drbd_states *st = &pd->dev->res->st;
	int d = drbd_states_dev(st, pd->dev->volume);
	const struct drbd_state_pd *sp;

	lockdep_assert_held(&st->lock);

	/* An unstable resync takes over neither, and another one follows. */
	if (disk <= DRBD_D_OUTDATED && peer_disk == DRBD_D_UP_TO_DATE &&
	    pd->uuids_valid && !drbd_source_is_stable(pd) &&
	    (drbd_uuid_unset(uuid) || drbd_peer_has_uuid(&pd->uuids, uuid)))
		return true;
	/*
	 * The new area can have two sources, such as two Primaries, and the
	 * first has made us Inconsistent. If the other resync is instead an
	 * initial one or brings a newer generation, the UUIDs still differ.
	 */
	if (drbd_other_target(pd))
		disk = DRBD_D_UP_TO_DATE;
	/* Likewise if the resync from the first source is about to start. */
	drbd_state_for_each_pd(&st->s, d, sp) {
		if (sp->old.repl == DRBD_R_WF_BITMAP_T &&
		    disk == DRBD_D_OUTDATED && peer_disk == DRBD_D_UP_TO_DATE &&
		    drbd_uuid_equal(sp->current_uuid, uuid))
			disk = DRBD_D_UP_TO_DATE;
	}
	if (drbd_conn_is_84(pd->conn) ||
	    (disk == peer_disk &&
	     (drbd_uuid_unset(peer_uuid) || drbd_uuid_equal(uuid, peer_uuid))))
		return true;
	drbd_warn(pd, "cannot resync the new area (%s %016llX here, %s %016llX there); reconnecting\n",
		  drbd_disk_name(disk), uuid, drbd_disk_name(peer_disk),
		  peer_uuid);
	drbd_transport_abort(pd->conn->transport);
	return false;
}

/* Is this disk the source of a resync that began with a bitmap exchange? */
static bool drbd_serves_bitmap_resync(struct drbd_device *dev)
{
	int node;

	for (node = 0; node < DRBD_NODES; node++) {
		struct drbd_peer_device *pd = drbd_device_peer(dev, node);

		if (pd && pd->resync.exchanged &&
		    drbd_pd_repl(pd) == DRBD_R_SYNC_SOURCE)
			return true;
	}
	return drbd_any_peer_in(dev, DRBD_R_WF_BITMAP_S);
}

/* Must a resync without a bitmap exchange (Ahead/Behind, resize) wait? */
static bool drbd_resync_start_must_wait(struct drbd_peer_device *pd)
{
	const struct drbd_resync *r = &pd->resync;

	/*
	 * Starting makes our disk Inconsistent, which pauses the resyncs that
	 * we serve. If we are the source of B, B that of C, and C ours, all
	 * three would be paused for good. So wait while our source is
	 * Inconsistent, until its own resync or the connection ends. The
	 * resyncs of one resize form no such cycle, but one that a handshake
	 * has started can close it: finish serving that first, unless it is
	 * paused anyway or our source has already started.
	 */
	if (r->start_target && drbd_req_disk(pd->dev) == DRBD_D_UP_TO_DATE &&
	    (pd->state.disk == DRBD_D_INCONSISTENT ||
	     (drbd_pd_repl(pd) == DRBD_R_ESTABLISHED &&
	      !drbd_repl_is_source(pd->last_conn) &&
	      drbd_serves_bitmap_resync(pd->dev))))
		return true;
	/* Let the delay pass, and the earlier requests end. */
	return r->start_direct &&
	       (time_before(jiffies, r->start_due) || r->outstanding ||
		(drbd_pd_repl(pd) == DRBD_R_AHEAD &&
		 (r->requests || pd->in.unacked)));
}

/*
 * Must the target of a new area wait after all? It has slept for a ping since
 * drbd_resync_start_due(), and a handshake may have made it a source.
 */
static bool drbd_grow_target_must_wait(struct drbd_peer_device *pd)
{
	if (drbd_conn_is_84(pd->conn))
		return false;
	return pd->dev->res->cluster.tp.state != DRBD_TWOPC_IDLE ||
	       drbd_resync_start_must_wait(pd) ||
	       (drbd_resync_uuid_is_late(pd) &&
		time_before(jiffies, pd->resync.start_due + LATE_UUID_TIMEOUT));
}

/* Returns false if the start is postponed or dropped. Needs the state lock. */
static bool drbd_resync_may_start(struct drbd_peer_device *pd, bool target)
{
	bool grow = target && drbd_pd_repl(pd) == DRBD_R_ESTABLISHED;
	struct drbd_resync *r = &pd->resync;

	if (grow && r->start_direct && drbd_grow_target_must_wait(pd)) {
		/* Another probe would move the deadline. */
		r->recheck.served = true;
		r->todo |= DRBD_RESYNC_START;
		drbd_resync_kick(pd, START_BUSY_MS);
		return false;
	}
	if (drbd_resync_start_obsolete(pd))
		return false;
	/* The source's P_STATE is late; our disk may be the last good one. */
	if (grow && pd->disk_failing &&
	    drbd_req_disk(pd->dev) == DRBD_D_UP_TO_DATE)
		return false;
	return !grow || drbd_resync_check_grow_source(pd);
}

/*
 * Will this disk have all flushed writes of a lost Primary after the resync
 * from @pd? DRBD_MDF_SYNC_MIRROR then keeps an asynchronous peer from undoing
 * them, even after a restart. A source that is @crashed has them. So has one
 * with protocol C in our generation, if we were that Primary or its mirror, but
 * not if we are at a remote site; see drbd_resync_inherit(). An asynchronous
 * source may undo them instead, which DRBD_MDF_OVERWRITTEN records.
 */
static void drbd_resync_update_mirror(struct drbd_peer_device *pd, bool crashed)
{
	const struct drbd_state_vector *s = &pd->dev->res->st.s;
	struct drbd_state_dev *sd = drbd_req_state(pd->dev);
	bool async = pd->conn->conf.wire_protocol != DRBD_PROTOCOL_C;
	bool local = !(sd->md_flags & DRBD_MDF_REMOTE_COPY) &&
		     drbd_uuid_equal(pd->uuids.current_uuid,
				     pd->dev->uuids.current_uuid);
	bool mirror = crashed && !async;
	unsigned int c;

	if (local && !crashed && drbd_crash_outranks_disks(pd->conn) &&
	    (sd->old.crashed_primary || sd->md_flags & DRBD_MDF_SYNC_MIRROR))
		sd->md_flags |= DRBD_MDF_OVERWRITTEN;
	if (local && !async)
		mirror |= sd->old.crashed_primary;
	else
		sd->md_flags &= ~DRBD_MDF_SYNC_MIRROR;
	for (c = 0; mirror && c < s->nconn; c++) {
		if (s->conn[c].async)
			sd->md_flags |= DRBD_MDF_SYNC_MIRROR;
	}
}

/* The caller holds a disk reference. */
static void drbd_resync_start_state_change(struct drbd_peer_device *pd,
					   bool target)
{
	struct drbd_device *dev = pd->dev;
	struct drbd_states *st = &dev->res->st;
	bool first, unstable, crashed, finished;
	struct drbd_resync *r = &pd->resync;
	struct drbd_change chg;
	enum drbd_rv rv;
	u64 bits;
	bool source_84 = !target && drbd_conn_is_84(pd->conn);
	bool admitted = drbd_resync_admitted(dev);

	/* A resync that depends on another device must start paused. */
	if (READ_ONCE(dev->disk_conf.resync_after) != DRBD_RESYNC_AFTER_NONE)
		drbd_resync_after_update(true);
	if (source_84)
		drbd_sync_uuid_create(pd);
	drbd_change_begin(&chg, st, DRBD_CHG_LOCAL_ONLY);
	chg.cause = "start-resync";
	/* As source, we may have served the whole resync in the meantime. */
	if (!drbd_resync_may_start(pd, target)) {
		drbd_change_cancel(&chg);
		return;
	}
	/*
	 * The device has already grown. A Primary that this leaves without
	 * enough UpToDate disks loses quorum, as it would as the source.
	 */
	if (target && drbd_pd_repl(pd) == DRBD_R_ESTABLISHED &&
	    drbd_pd_state(pd)->old.disk == DRBD_D_UP_TO_DATE)
		chg.flags |= DRBD_CHG_HARD;
	first = target && !drbd_other_target(pd);
	unstable = target && !drbd_source_is_stable(pd);
	crashed = target && pd->uuids.flags & DRBD_UUID_FLAG_CRASHED_PRIMARY;
	finished = !target && r->end_seen;
	if (target)
		drbd_resync_update_mirror(pd, crashed);
	drbd_resync_propose_start(pd, target, admitted);
	if (source_84) {
		/* An 8.4 target does not report its new disk state. */
		drbd_pd_state(pd)->new.disk = DRBD_D_INCONSISTENT;
		drbd_sync_uuid_queue(pd);
	}
	rv = drbd_change_end(&chg);
	/* Far nodes have joined since the last count. The target is waiting. */
	if (rv == DRBD_SS_NO_QUORUM && !target) {
		drbd_states_recalc(st, "members");
		guard(spinlock_irq)(&st->lock);
		r->todo |= DRBD_RESYNC_START;
		drbd_resync_kick(pd, POSTPONE_MS);
		return;
	}
	if (drbd_resync_reconnect_if_refused(pd, rv))
		return;
	spin_lock_irq(&st->lock);
	if (first)
		dev->resync_stable = false;
	if (drbd_repl_is_target(drbd_pd_repl(pd))) {
		r->unstable |= unstable;
		r->crashed_source = crashed;
		drbd_resync_init_target(pd);
	}
	finished = finished && drbd_repl_is_source(drbd_pd_repl(pd));
	if (finished)
		r->end_seen = false;
	spin_unlock_irq(&st->lock);
	drbd_md_sync(dev);
	bits = drbd_volume_out_of_sync(dev, pd->conn->node_id);
	drbd_info(pd, "began resync as %s (will sync %llu KB [%llu bits set])\n",
		  target ? "target" : "source",
		  bits << (dev->bm.layout.shift - 10), bits);
	if (target)
		drbd_abort_weak_resyncs(dev, 0);
	drbd_resync_after_update(true);
	if (finished)
		drbd_resync_finish_source(pd);
}

/* Run the before-resync helper. Returns false if it vetoes the resync. */
static bool drbd_before_resync_helper(struct drbd_peer_device *pd, bool target)
{
	int code;

	if (target)
		drbd_helper_wait_queued(pd->dev, pd->conn);
	code = drbd_helper(pd->dev->res, pd->dev, pd->conn,
			   target ? "before-resync-target" :
			   "before-resync-source");
	/* As in 8.4, 3 is no veto: old tools do not know this helper. */
	if (!code || (!target && code == 3))
		return true;
	drbd_err(pd,
		 "before-resync-%s handler returned %d, dropping connection\n",
		 target ? "target" : "source", code);
	drbd_conn_lost(pd->conn, DRBD_C_DISCONNECTING);
	return false;
}

/*
 * The helper needs memory and may take any time. In the resync work, it would
 * hold up that of all devices while the workqueue only has its rescuer.
 */
void drbd_resync_helper_work(struct work_struct *work)
{
	struct drbd_peer_device *pd =
		container_of(work, struct drbd_peer_device, resync.helper_work);

	drbd_before_resync_helper(pd, READ_ONCE(pd->resync.start_target));
	guard(spinlock_irq)(&pd->dev->res->st.lock);
	pd->resync.helper_busy = false;
	drbd_resync_kick(pd, 0);
}

/* Start at once as the target of an 8.4 peer; needs a disk reference. */
void drbd_resync_start_target(struct drbd_peer_device *pd)
{
	if (drbd_before_resync_helper(pd, true))
		drbd_resync_start_state_change(pd, true);
}

/*
 * Start a resync in @ms milliseconds, without a bitmap exchange: both nodes
 * have set the same bits.
 */
void drbd_resync_start_direct(struct drbd_peer_device *pd, bool target,
			      unsigned int ms)
{
	struct drbd_resync *r = &pd->resync;

	lockdep_assert_held(&pd->dev->res->st.lock);

	r->todo |= DRBD_RESYNC_START;
	r->start_target = target;
	r->start_direct = true;
	r->start_due = jiffies + msecs_to_jiffies(ms);
	r->end_seen = false;
	r->recheck.served = false;
	drbd_resync_kick(pd, ms);
}

/*
 * A resync that starts before we are connected to the source's Primary cannot
 * make the disk UpToDate, and another source may then repeat all of it. So give
 * that connection one connect-int to come up. Only an Inconsistent disk waits:
 * a better one would hold up writes in drbd_resync_early_write(). Nor does a
 * Primary wait, as WFBitMapT blocks its own I/O.
 */
static bool drbd_target_awaits_primary(struct drbd_peer_device *pd)
{
	const struct drbd_state_vector *s = &pd->dev->res->st.s;
	unsigned int c;

	if (drbd_pd_repl(pd) != DRBD_R_WF_BITMAP_T ||
	    drbd_req_disk(pd->dev) != DRBD_D_INCONSISTENT ||
	    s->old.role == DRBD_ROLE_PRIMARY || drbd_other_target(pd) ||
	    pd->uuids.flags & DRBD_UUID_FLAG_STABLE)
		return false;
	for (c = 0; c < s->nconn; c++) {
		int node = s->conn[c].node_id;
		struct drbd_peer_device *peer = drbd_device_peer(pd->dev, node);

		if (peer && pd->uuids.node_mask & drbd_node_mask(node) &&
		    s->conn[c].old.cstate != DRBD_C_STANDALONE &&
		    s->conn[c].old.cstate != DRBD_C_CONNECTED &&
		    time_before(jiffies, pd->resync.rx_time +
					 peer->conn->conf.connect_int * HZ)) {
			if (!pd->resync.wait_logged)
				drbd_info(pd, "resync waits up to %u s for the connection to node %d, the source's Primary\n",
					  peer->conn->conf.connect_int, node);
			pd->resync.wait_logged = true;
			return true;
		}
	}
	return false;
}

/* A disabled helper must not make the start depend on a new worker thread. */
static void drbd_resync_queue_helper(struct drbd_peer_device *pd)
{
	struct drbd_resync *r = &pd->resync;

	r->helper_done = true;
	r->helper_busy = !drbd_helper_disabled();
	if (r->helper_busy)
		queue_work(drbd_helper_wq, &r->helper_work);
	else
		drbd_resync_kick(pd, 0);
}

/* Is the next step of the start due? Reschedules it if it has to wait. */
static bool drbd_resync_start_due(struct drbd_peer_device *pd)
{
	struct drbd_resync *r = &pd->resync;
	bool ready = r->helper_done && !drbd_conn_is_84(pd->conn);

	if (drbd_resync_start_obsolete(pd))
		return false;
	/*
	 * The peer may have chosen another source for a grown area, and never
	 * tell us. Stop waiting once the bits are cleared, which does not rerun
	 * the work. If it starts after all, drbd_grow_join_resync() follows.
	 */
	if (ready && !r->helper_busy && !r->start_target && pd->grown &&
	    drbd_pd_repl(pd) == DRBD_R_ESTABLISHED) {
		if (!drbd_volume_out_of_sync(pd->dev, pd->conn->node_id))
			return false;
		drbd_resync_kick(pd, MSEC_PER_SEC);
	}
	/*
	 * After a resize, replicate until the target is Inconsistent, or it
	 * could take over without completed writes. Its P_STATE reruns the
	 * work, and so does the end of the helper.
	 */
	if (r->helper_busy ||
	    (ready && !r->start_target &&
	     drbd_pd_repl(pd) == DRBD_R_ESTABLISHED &&
	     !drbd_repl_is_target(pd->last_conn))) {
		r->todo |= DRBD_RESYNC_START;
		return false;
	}
	if (drbd_resync_start_must_wait(pd) || drbd_target_awaits_primary(pd))
		drbd_resync_kick(pd, POSTPONE_MS);
	else if (!r->helper_done)
		drbd_resync_queue_helper(pd);
	else if (ready && pd->dev->res->cluster.tp.state != DRBD_TWOPC_IDLE)
		drbd_resync_kick(pd, START_BUSY_MS);
	else
		return true;
	r->todo |= DRBD_RESYNC_START;
	return false;
}

/*
 * Once the resync from @pd is paused, P_PEERS_IN_SYNC of another source clears
 * its bits. Such a packet must not predate a write in the bitmap of @pd, so
 * receive those that are in flight first.
 */
static void drbd_resync_drain_sources(struct drbd_peer_device *pd)
{
	struct drbd_device *dev = pd->dev;
	struct drbd_peer_device *source;
	struct drbd_connection *conn;
	bool target;

	drbd_for_each_connection(dev->res, conn) {
		spin_lock_irq(&dev->res->st.lock);
		source = drbd_device_peer(dev, conn->node_id);
		target = source && drbd_repl_is_target(drbd_pd_repl(source));
		spin_unlock_irq(&dev->res->st.lock);
		if (target)
			drbd_drain_control(conn);
	}
}

/* Start the resync, once the bitmap is complete. Runs in the resync work. */
void drbd_resync_begin(struct drbd_peer_device *pd)
{
	struct drbd_states *st = &pd->dev->res->st;
	bool go, target;

	if (drbd_conn_is_84(pd->conn) && READ_ONCE(pd->resync.start_target)) {
		drbd_sync_uuid_await(pd);
		wake_up_all(&st->wait);
		return;
	}
	spin_lock_irq(&st->lock);
	go = drbd_resync_start_due(pd);
	target = pd->resync.start_target;
	spin_unlock_irq(&st->lock);
	/* Don't make an UpToDate disk Inconsistent if the source has failed. */
	if (go && target && drbd_peer_repl(pd) == DRBD_R_ESTABLISHED) {
		if (!drbd_probe_source(pd)) {
			drbd_resync_queue_task(pd, DRBD_RESYNC_START);
			return;
		}
		drbd_ping_peer(pd->conn);
	}
	if (go && target)
		drbd_resync_drain_sources(pd);
	if (go && drbd_get_ldev(pd->dev)) {
		drbd_resync_start_state_change(pd, target);
		drbd_put_ldev(pd->dev);
	}
	spin_lock_irq(&st->lock);
	/* Unless the start was postponed, or another one is now pending. */
	if (!(pd->resync.todo & DRBD_RESYNC_START)) {
		pd->resync.start_direct = false;
		pd->resync.helper_done = false;
		pd->resync.starting = false;
		pd->resync.end_seen = false;
	}
	spin_unlock_irq(&st->lock);
	wake_up_all(&st->wait);
}

static bool drbd_target_has_old_data(struct drbd_peer_device *pd)
{
	enum drbd_repl repl = drbd_pd_repl(pd);

	return pd->resync.starting &&
	       (repl == DRBD_R_WF_BITMAP_T || repl == DRBD_R_BEHIND ||
		repl == DRBD_R_STARTING_SYNC_T) &&
	       drbd_req_disk(pd->dev) > DRBD_D_INCONSISTENT;
}

static bool drbd_target_awaits_helper(struct drbd_peer_device *pd)
{
	guard(spinlock_irq)(&pd->dev->res->st.lock);
	return drbd_target_has_old_data(pd) &&
	       (!pd->resync.helper_done || pd->resync.helper_busy);
}

/*
 * The source has started first, and replicates a write. That would spoil our
 * old data, which is consistent. So wait for before-resync-target, which may
 * take a snapshot, and mark the disk Inconsistent. The receiver cannot wait for
 * the start itself, as that may need a COMMIT from further down the stream.
 */
int drbd_resync_early_write(struct drbd_peer_device *pd, u32 dp_flags)
{
	struct drbd_change chg;

	/* It was sent before the source learned of our invalidate command. */
	if (drbd_peer_repl(pd) == DRBD_R_STARTING_SYNC_T &&
	    !(dp_flags & DRBD_DP_MAY_SET_IN_SYNC))
		return 0;
	drbd_incoming_commit(pd->conn);
	if (wait_event_interruptible(pd->dev->res->st.wait,
				     !drbd_target_awaits_helper(pd)))
		return -EINTR;
	drbd_change_begin(&chg, &pd->dev->res->st, DRBD_CHG_HARD);
	chg.cause = "start-resync";
	if (drbd_target_has_old_data(pd))
		drbd_req_state(pd->dev)->new.disk = DRBD_D_INCONSISTENT;
	pd->resync.starting = false;
	drbd_change_end(&chg);
	drbd_md_sync(pd->dev);
	/* The helper may have vetoed the resync. */
	return drbd_conn_cstate(pd->conn) == DRBD_C_CONNECTED ? 0 : -ECONNRESET;
}

/*
 * Ordering resyncs across devices (resync-after, max_parallel_resyncs)
 *
 * resync-after chains devices, possibly of different resources, and the number
 * of devices that resync or verify at once can be limited. We snapshot all
 * devices, compute which must pause, and update their pause flags. A state
 * change in the meantime triggers another evaluation.
 */

/* A snapshot of all devices, each referenced */
struct drbd_order_table {
	struct drbd_order_device *devices;
	struct drbd_order_peer *peers;
	struct drbd_device **devs;
	u32 nr;
	u32 max;
};

/* Serializes evaluations, and changes of resync-after. */
static DEFINE_MUTEX(resync_order_mutex);

/* Has resync-after or a limit ever been set? If not, nothing has to pause. */
static bool resync_order_used;

static unsigned int max_parallel_resyncs;

static int drbd_set_max_parallel(const char *val, const struct kernel_param *kp)
{
	int err = param_set_uint(val, kp);

	if (err)
		return err;
	WRITE_ONCE(resync_order_used, true);
	if (drbd_wq)
		drbd_resync_after_update(false);
	return 0;
}

static const struct kernel_param_ops max_parallel_ops = {
	.set = drbd_set_max_parallel, .get = param_get_uint,
};

module_param_cb(max_parallel_resyncs, &max_parallel_ops, &max_parallel_resyncs,
		0644);
MODULE_PARM_DESC(max_parallel_resyncs,
		 "Volumes that may resync or verify at the same time, 0 for all");

static void drbd_resync_order_add_device(struct drbd_order_table *t,
					 struct drbd_device *dev)
{
	struct drbd_order_device *to = &t->devices[t->nr];
	struct drbd_states *st = &dev->res->st;
	unsigned int c;
	int d;

	to->minor = dev->minor;
	to->resource = (unsigned long)dev->res;
	to->after = DRBD_RESYNC_AFTER_NONE;
	to->peers = &t->peers[t->nr * DRBD_NODES];
	spin_lock_irq(&st->lock);
	d = drbd_states_dev(st, dev->volume);
	to->has_disk = d >= 0 && st->s.dev[d].old.disk > DRBD_D_FAILED;
	if (to->has_disk) {
		to->after = dev->disk_conf.resync_after;
		to->inconsistent = st->s.dev[d].old.disk == DRBD_D_INCONSISTENT;
	}
	for (c = 0; d >= 0 && c < st->s.nconn; c++) {
		const struct drbd_pd_vals *v =
			&drbd_state_pd(&st->s, d, c)->old;
		struct drbd_order_peer *peer = &to->peers[to->nr_peers++];

		peer->node_id = st->s.conn[c].node_id;
		peer->repl = v->repl;
		peer->pause = drbd_pause_reasons(v);
	}
	spin_unlock_irq(&st->lock);
	kref_get(&dev->refs);
	t->devs[t->nr++] = dev;
}

static void drbd_resync_order_set_pause(const struct drbd_order_table *t, u32 i)
{
	const struct drbd_order_device *order = &t->devices[i];
	struct drbd_device *dev = t->devs[i];
	struct drbd_states *st = &dev->res->st;
	struct drbd_state_pd *sp;
	struct drbd_change chg;
	u32 p;

	drbd_change_begin(&chg, st, DRBD_CHG_HARD);
	chg.cause = "resync-after";
	for (p = 0; p < order->nr_peers; p++) {
		sp = drbd_states_pd(st, order->peers[p].node_id, dev->volume);
		if (!sp)
			continue;
		sp->new.resync_susp_dependency =
			order->peers[p].pause & DRBD_PAUSE_DEPENDENCY;
		sp->new.resync_susp_max_parallel =
			order->peers[p].pause & DRBD_PAUSE_PARALLEL;
	}
	drbd_change_end(&chg);
}

static void drbd_resync_order_snapshot(struct drbd_order_table *t)
{
	struct drbd_device *dev;
	unsigned long minor;

	lockdep_assert_held(&resync_order_mutex);
	*t = (struct drbd_order_table) {};
	if (!READ_ONCE(resync_order_used))
		return;
	for (minor = 0; (dev = drbd_minor_find_from(&minor)); minor++) {
		t->max++;
		drbd_device_put(dev);
	}
	t->devices =
		kvcalloc(t->max, sizeof(*t->devices), GFP_NOIO | __GFP_NOFAIL);
	t->peers = kvcalloc(t->max, DRBD_NODES * sizeof(*t->peers),
			    GFP_NOIO | __GFP_NOFAIL);
	t->devs = kvcalloc(t->max, sizeof(*t->devs), GFP_NOIO | __GFP_NOFAIL);
	for (minor = 0; (dev = drbd_minor_find_from(&minor)); minor++) {
		if (t->nr < t->max && !READ_ONCE(dev->unregistered))
			drbd_resync_order_add_device(t, dev);
		drbd_device_put(dev);
	}
}

static void drbd_resync_order_free(struct drbd_order_table *t)
{
	u32 i;

	for (i = 0; i < t->nr; i++)
		drbd_device_put(t->devs[i]);
	kvfree(t->devs);
	kvfree(t->peers);
	kvfree(t->devices);
}

/* Does max_parallel_resyncs allow @dev to start a resync now? */
bool drbd_resync_admitted(struct drbd_device *dev)
{
	u32 limit = READ_ONCE(max_parallel_resyncs);
	struct drbd_order_table t;
	bool may = true;
	u32 i;

	if (!limit)
		return true;
	mutex_lock(&resync_order_mutex);
	drbd_resync_order_snapshot(&t);
	for (i = 0; i < t.nr; i++) {
		if (t.devs[i] == dev)
			may = drbd_resync_admit(t.devices, t.nr, i, limit);
	}
	drbd_resync_order_free(&t);
	mutex_unlock(&resync_order_mutex);
	return may;
}

/*
 * Check that @dev may be made to wait for the minor @after. On success
 * (DRBD_NO_ERROR), a mutex is held until drbd_resync_after_end(), so that
 * concurrent changes cannot form a cycle.
 */
int drbd_resync_after_begin(struct drbd_device *dev, s32 after)
{
	struct drbd_order_table t;
	int err = 0;

	mutex_lock(&resync_order_mutex);
	if (after != DRBD_RESYNC_AFTER_NONE) {
		WRITE_ONCE(resync_order_used, true);
		drbd_resync_order_snapshot(&t);
		err = drbd_resync_after_check(t.devices, t.nr, dev->minor,
					      after);
		drbd_resync_order_free(&t);
	}
	if (err) {
		mutex_unlock(&resync_order_mutex);
		return err == -ELOOP ? DRBD_ERR_RESYNC_AFTER_CYCLE :
				       DRBD_ERR_RESYNC_AFTER;
	}
	return DRBD_NO_ERROR;
}

void drbd_resync_after_end(void)
{
	mutex_unlock(&resync_order_mutex);
}

/* Reevaluate which resyncs must @pause, or else may resume. May sleep. */
void drbd_resync_after_update(bool pause)
{
	struct drbd_order_table t;
	u32 i;

	if (!READ_ONCE(resync_order_used))
		return;
	mutex_lock(&resync_order_mutex);
	drbd_resync_order_snapshot(&t);
	drbd_resync_after_apply(t.devices, t.nr, pause);
	drbd_resync_parallel(t.devices, t.nr, READ_ONCE(max_parallel_resyncs));
	for (i = 0; i < t.nr; i++) {
		if (t.devices[i].changed)
			drbd_resync_order_set_pause(&t, i);
	}
	drbd_resync_order_free(&t);
	mutex_unlock(&resync_order_mutex);
}
