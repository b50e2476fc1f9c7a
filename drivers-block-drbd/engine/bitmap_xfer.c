// SPDX-License-Identifier: GPL-2.0-only
/*
 * Bitmap exchange at the start of a resync
 *
 * The source sends its bitmap. The target ORs it into its own and sends back
 * the result, which the source ORs in too, so both end up with the same bits.
 */

#include <linux/blkdev.h>

#include "../core/resync_start.h"
#include "packets.h"
#include "receiver.h"
#include "resync.h"
#include "volume.h"

#define HEADER_SIZE_100	16
#define PROTO_HEADER_100	100

/*
 * Write out changed bitmap pages; the caller holds a disk reference. On an I/O
 * error, fails the disk and returns false.
 */
bool drbd_bitmap_write(struct drbd_device *dev)
{
	u32 set = atomic_read_acquire(&dev->bits_set);

	if (drbd_bm_write(dev->backing, &dev->bm, &dev->bm_lock, DRBD_BM_WRITE_CHANGED) ||
	    (set != READ_ONCE(dev->bits_saved) && drbd_md_flush(dev->backing))) {
		drbd_volume_disk_error(dev);
		return false;
	}
	WRITE_ONCE(dev->bits_saved, set);
	return true;
}

static void set_sending(struct drbd_device *dev, int slot, bool sending)
{
	spin_lock_irq(&dev->bm_lock);
	if (sending)
		dev->bm_sending |= BIT(slot);
	else
		dev->bm_sending &= ~BIT(slot);
	spin_unlock_irq(&dev->bm_lock);
}

/* Finish setting all bits for a full sync, if that was interrupted. */
static void complete_full_sync(struct drbd_peer_device *pd, int slot)
{
	struct drbd_device *dev = pd->dev;
	struct drbd_states *st = &dev->res->st;
	int node = pd->conn->node_id, d;
	bool due;

	spin_lock_irq(&st->lock);
	due = dev->uuids.slots[node].flags & DRBD_MDF_PEER_FULL_SYNC;
	spin_unlock_irq(&st->lock);
	if (!due)
		return;
	drbd_slot_fill(dev, slot, true);
	drbd_bitmap_write(dev);
	spin_lock_irq(&st->lock);
	d = drbd_states_dev(st, dev->volume);
	dev->uuids.slots[node].flags &= ~DRBD_MDF_PEER_FULL_SYNC;
	if (d >= 0)
		st->s.dev[d].slot_flags[node] &= ~DRBD_MDF_PEER_FULL_SYNC;
	dev->md_dirty = true;
	spin_unlock_irq(&st->lock);
	drbd_volume_sync(dev);
}

static int send_part(struct drbd_peer_device *pd, enum drbd_bm_packet packet, const u8 *part,
		     unsigned int size)
{
	union drbd_wire_body body = {};

	if (packet == DRBD_BM_SEND_PLAIN)
		return drbd_send_packet_locked(pd->conn, DRBD_P_BITMAP, pd->dev->volume, &body,
					       part, size);
	body.encoding = part[0];
	return drbd_send_packet_locked(pd->conn, DRBD_P_COMPRESSED_BITMAP, pd->dev->volume, &body,
				       part + sizeof(body.encoding), size - sizeof(body.encoding));
}

/* DRBD 9.3 and 8.4 accept no other packet in the middle of a bitmap. */
static int send_parts(struct drbd_peer_device *pd, struct drbd_bm_xfer *tx, int slot, u8 *part)
{
	enum drbd_bm_packet packet;
	unsigned int size;
	int rv;

	rv = drbd_send_lock(pd->conn);
	if (rv)
		return rv;
	while (!rv) {
		packet = drbd_bm_tx_next(tx, &pd->dev->bm, slot, part, &size);
		if (packet == DRBD_BM_SEND_NOTHING)
			break;
		rv = send_part(pd, packet, part, size);
		cond_resched();
	}
	drbd_send_unlock(pd->conn);
	return rv;
}

static void log_sent(struct drbd_peer_device *pd, const struct drbd_bm_xfer *tx)
{
	drbd_info(pd, "sent bitmap [packets plain(bytes) %llu(%llu), RLE %llu(%llu)], compression %u%%\n",
		  tx->packets[DRBD_BM_SEND_PLAIN], tx->bytes[DRBD_BM_SEND_PLAIN],
		  tx->packets[DRBD_BM_SEND_RLE], tx->bytes[DRBD_BM_SEND_RLE],
		  drbd_bm_xfer_saved(tx) / 10);
}

/*
 * The caller holds a disk reference. Bits set during the transfer reach the
 * peer by other packets.
 */
static void send_slot(struct drbd_peer_device *pd, int slot)
{
	struct drbd_connection *conn = pd->conn;
	unsigned int peer_shift = DRBD_BM_SHIFT_MIN + pd->sizes.bm_block_shift;
	struct drbd_device *dev = pd->dev;
	struct drbd_bm_xfer tx;
	u8 *part;
	int rv;

	part = kmalloc(DRBD_BM_PACKET_MAX, GFP_NOIO | __GFP_NOFAIL);
	down_read(&dev->bm_size);
	drbd_bm_tx_start(&tx, &dev->bm.layout,
			 conn->link.version >= PROTO_HEADER_100 ? HEADER_SIZE_100 :
								  HEADER_SIZE_100 / 2,
			 drbd_bm_xfer_mode(READ_ONCE(conn->conf.use_rle), conn->link.version,
					   dev->bm.layout.shift, peer_shift), peer_shift);
	set_sending(dev, slot, true);
	rv = send_parts(pd, &tx, slot, part);
	set_sending(dev, slot, false);
	up_read(&dev->bm_size);
	kfree(part);
	if (!rv)
		log_sent(pd, &tx);
}

/*
 * Wait for a UUID comparison that may still be changing the peer's bitmap, and
 * would undo the start of the resync. No new one can do so, as the replication
 * state is already beyond Established.
 */
void drbd_bitmap_wait(struct drbd_peer_device *pd)
{
	mutex_lock(&pd->compare);
	mutex_unlock(&pd->compare);
}

void drbd_bitmap_send(struct drbd_peer_device *pd)
{
	struct drbd_device *dev = pd->dev;
	int slot;

	if (!drbd_volume_get_disk(dev))
		return;
	slot = READ_ONCE(dev->uuids.slots[pd->conn->node_id].bitmap_index);
	if (slot >= 0) {
		complete_full_sync(pd, slot);
		send_slot(pd, slot);
	}
	drbd_volume_put_disk(dev);
}

static int bad_part(struct drbd_peer_device *pd, struct drbd_packet *p,
		    const struct drbd_bm_fault *fault)
{
	drbd_err(pd, "%s: %s: %llu, and not %llu\n", p->kind->name,
		 drbd_bm_fault_text(fault->kind), fault->got, fault->want);
	return -EPROTO;
}

static int merge_rle(struct drbd_peer_device *pd, struct drbd_packet *p, int slot,
		     struct drbd_bm_fault *fault)
{
	const u32 fixed = sizeof(p->body.encoding);
	struct drbd_bm_xfer *rx = &pd->resync.rx;
	struct drbd_bm_range set;
	int rv;

	rv = drbd_bm_rx_rle(rx, p->tail - fixed, p->tail_len + fixed, fault);
	while (!rv) {
		rv = drbd_bm_rx_rle_next(rx, &set, fault);
		if (rv <= 0)
			break;
		drbd_slot_set(pd->dev, slot, set);
		rv = 0;
	}
	return rv;
}

static int merge_plain(struct drbd_peer_device *pd, struct drbd_packet *p, int slot,
		       struct drbd_bm_fault *fault)
{
	struct drbd_device *dev = pd->dev;
	int rv;

	spin_lock_irq(&dev->bm_lock);
	rv = drbd_bm_rx_plain(&pd->resync.rx, &dev->bm, slot, p->tail, p->tail_len, fault);
	spin_unlock_irq(&dev->bm_lock);
	return rv;
}

/* The caller holds a disk reference. */
static int merge(struct drbd_peer_device *pd, struct drbd_packet *p, int slot)
{
	struct drbd_resync *r = &pd->resync;
	struct drbd_bm_fault fault = {};
	int rv;

	if (!READ_ONCE(r->rx_open)) {
		drbd_bitmap_wait(pd);
		drbd_bm_rx_start(&r->rx, &pd->dev->bm.layout,
				 pd->conn->link.version >= PROTO_HEADER_100 ? HEADER_SIZE_100 :
									      HEADER_SIZE_100 / 2);
		WRITE_ONCE(r->rx_open, true);
	}
	rv = p->kind->number == DRBD_P_BITMAP ? merge_plain(pd, p, slot, &fault) :
						merge_rle(pd, p, slot, &fault);
	return rv < 0 ? bad_part(pd, p, &fault) : 0;
}

static bool may_take(struct drbd_peer_device *pd)
{
	struct drbd_resource *res = pd->dev->res;
	struct drbd_state_pd *sp;
	bool ready = true;
	int d;

	spin_lock_irq(&res->st.lock);
	sp = drbd_states_pd(&res->st, pd->conn->node_id, pd->dev->volume);
	d = drbd_states_dev(&res->st, pd->dev->volume);
	if (sp && pd->conn->out.up) {
		ready = res->st.s.dev[d].old.disk != DRBD_D_NEGOTIATING;
		ready |= res->st.s.conn[drbd_states_conn(&res->st, pd->conn->node_id)].old.cstate <
			 DRBD_C_CONNECTING;
	}
	spin_unlock_irq(&res->st.lock);
	return ready;
}

/* Even an unexpected source waits for our bitmap in reply. */
static void join(struct drbd_peer_device *pd)
{
	struct drbd_states *st = &pd->dev->res->st;
	struct drbd_state_pd *sp;
	struct drbd_change chg;
	bool refuse;
	int d;

	drbd_change_begin(&chg, st, DRBD_CHG_LOCAL_ONLY);
	chg.cause = "receive-bitmap";
	sp = drbd_states_pd(st, pd->conn->node_id, pd->dev->volume);
	d = drbd_states_dev(st, pd->dev->volume);
	if (sp && d >= 0 && drbd_resync_joins(sp->old.repl, st->s.old.role, st->s.dev[d].old.disk))
		sp->new.repl = DRBD_R_WF_BITMAP_T;
	refuse = sp && d >= 0 &&
		 drbd_resync_refuses(sp->old.repl, st->s.old.role, st->s.dev[d].old.disk);
	drbd_change_end(&chg);
	if (!refuse)
		return;
	drbd_warn(pd, "cannot be a source now; reconnecting\n");
	drbd_conn_lost(pd->conn, DRBD_C_NETWORK_FAILURE);
}

static void got_all(struct drbd_peer_device *pd)
{
	struct drbd_resource *res = pd->dev->res;
	struct drbd_resync *r = &pd->resync;
	struct drbd_state_pd *sp;
	enum drbd_repl repl;

	spin_lock_irq(&res->st.lock);
	r->rx_open = false;
	sp = drbd_states_pd(&res->st, pd->conn->node_id, pd->dev->volume);
	repl = sp ? sp->old.repl : DRBD_R_OFF;
	if (repl == DRBD_R_WF_BITMAP_T) {
		r->todo |= DRBD_RESYNC_ANSWER;
		r->start_target = true;
		r->rx_done = true;
	} else if (repl == DRBD_R_WF_BITMAP_S) {
		r->todo |= DRBD_RESYNC_START;
		r->start_target = false;
	}
	drbd_resync_kick(pd, 0);
	spin_unlock_irq(&res->st.lock);
	drbd_info_ratelimited(pd, "received bitmap, %llu bits are set now\n",
			      drbd_volume_out_of_sync(pd->dev, pd->conn->node_id));
}

/* Receive P_BITMAP or P_COMPRESSED_BITMAP. */
int drbd_bitmap_got(struct drbd_peer_device *pd, struct drbd_packet *p)
{
	struct drbd_cluster *cl = &pd->dev->res->cluster;
	struct drbd_device *dev = pd->dev;
	int rv = 0, slot;

	/*
	 * Let our own two-phase commit take effect. Don't wait for a peer's:
	 * its COMMIT may follow this packet in the stream.
	 */
	if (wait_event_interruptible(cl->wait, READ_ONCE(cl->tp.state) != DRBD_TWOPC_APPLYING) ||
	    wait_event_interruptible(dev->res->st.wait, may_take(pd)))
		return -EINTR;
	if (!drbd_volume_get_disk(dev))
		return 0;
	slot = READ_ONCE(dev->uuids.slots[pd->conn->node_id].bitmap_index);
	if (slot >= 0)
		rv = merge(pd, p, slot);
	if (!rv && slot >= 0 && pd->resync.rx.done) {
		join(pd);
		got_all(pd);
	}
	drbd_volume_put_disk(dev);
	return rv;
}
