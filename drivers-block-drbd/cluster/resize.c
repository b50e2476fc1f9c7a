// SPDX-License-Identifier: GPL-2.0-only
/*
 * Size negotiation and resizing
 *
 * A device is as large as its smallest backing device allows.
 * A node that has missed a resize follows when it reconnects. A device also
 * grows if a handshake finds that all disks of the cluster have more space.
 *
 * The resize command agrees on a new size by two-phase commit; each node then
 * resizes and resyncs the new area with the peers that the transaction assigns
 * to it.
 */

#include <linux/blkdev.h>
#include <linux/slab.h>

#include "../io/io.h"
#include "../meta/meta.h"
#include "../meta/size_rules.h"
#include "../net/net.h"
#include "../proto/packet_table.h"
#include "../resync/resync.h"
#include "../state/log.h"
#include "../transport/transport.h"
#include "cluster.h"
#include "compare_rules.h"

/*
 * Refuse a peer only after several handshakes: the d_size of third nodes may be
 * stale, and udev opens a device briefly. If the peer neither refuses nor
 * changes its size, drop the connection and retry later.
 */
#define RETRIES_TO_QUERY	3
#define RETRIES_TO_REFUSE	5
#define RETRIES_TO_DROP		10

static void drbd_sizes_sample_peers(struct drbd_device *dev,
				    struct drbd_size_peer *peers)
{
	struct drbd_peer_device *pd;
	int i;

	lockdep_assert_held(&dev->res->st.lock);

	for (i = 0; i < DRBD_NODES; i++) {
		peers[i].seen = dev->uuids.slots[i].flags &
				DRBD_MDF_PEER_DEVICE_SEEN;
		pd = drbd_device_peer(dev, i);
		if (!pd)
			continue;
		if (pd->sizes.d_size)
			peers[i].max_size =
				max(pd->sizes.d_size, get_capacity(dev->disk));
		peers[i].known = pd->sizes_valid;
	}
}

/* Peers other than node @with may lack the data in the new area. */
static void drbd_resize_note_growth(struct drbd_device *dev, int with)
{
	struct drbd_peer_device *pd;
	int node;

	lockdep_assert_held(&dev->res->st.lock);

	/* A finished resync has not copied the new area. */
	for (node = 0; node < DRBD_NODES; node++) {
		pd = drbd_device_peer(dev, node);
		if (!pd || drbd_pd_repl(pd) != DRBD_R_ESTABLISHED ||
		    drbd_pd_state(pd)->old.disk != DRBD_D_UP_TO_DATE ||
		    pd->resync.crashed_source ||
		    dev->synced & drbd_node_mask(node))
			continue;
		pd->resync.was_source = false;
		pd->resync.copied_old_data = false;
	}
	dev->synced |= with == DRBD_NO_NODE ? ~0ULL : ~drbd_node_mask(with);
}

static void drbd_send_sizes_to_peers(struct drbd_device *dev,
				     unsigned int flags)
{
	struct drbd_connection *conn;
	struct drbd_peer_device *pd;

	drbd_for_each_connection(dev->res, conn) {
		pd = drbd_peer_device_find(conn, dev->volume);
		if (!pd)
			continue;
		if (drbd_peer_repl(pd) >= DRBD_R_ESTABLISHED)
			drbd_send_sizes(pd, flags);
		drbd_peer_device_put(pd);
	}
}

/* Both nodes have set the same bits, so skip the bitmap exchange. */
static void drbd_grow_start_resync(struct drbd_peer_device *pd, bool target)
{
	const struct drbd_state_pd *sp = drbd_pd_state(pd);

	if (!sp || sp->old.repl != DRBD_R_ESTABLISHED ||
	    sp->old.disk < DRBD_D_INCONSISTENT ||
	    drbd_req_disk(pd->dev) < DRBD_D_INCONSISTENT)
		return;
	/* A source may give up waiting for its target, and then has to join. */
	pd->grown = !target && !drbd_repl_is_target(pd->last_conn) &&
		    !drbd_conn_is_84(pd->conn);
	if (!target || drbd_resync_uuid_is_late(pd) ||
	    drbd_resync_check_grow_source(pd))
		drbd_resync_start_direct(pd, target, 0);
}

/* The device grew without a two-phase commit, and P_SIZES has been sent. */
static void drbd_grow_resync_neighbors(struct drbd_device *dev)
{
	struct drbd_states *st = &dev->res->st;
	const struct drbd_state_vector *s = &st->s;
	u64 diskful = 0;
	u64 neighbors;
	unsigned int c;
	int d;

	guard(rcu)();
	guard(spinlock_irq)(&st->lock);
	d = drbd_states_dev(st, dev->volume);
	for (c = 0; d >= 0 && c < s->nconn; c++) {
		const struct drbd_state_pd *sp = drbd_state_pd(s, d, c);

		if (sp->old.repl >= DRBD_R_ESTABLISHED &&
		    sp->old.disk >= DRBD_D_INCONSISTENT)
			diskful |= drbd_node_mask(s->conn[c].node_id);
	}
	neighbors = drbd_grow_neighbors(diskful, s->node_id);
	for (c = 0; neighbors && c < s->nconn; c++) {
		const struct drbd_state_conn *sc = &s->conn[c];
		struct drbd_peer_device *pd =
			drbd_device_peer(dev, sc->node_id);
		struct drbd_grow_peer peer = {
			.node_id = s->node_id,
			.peer_id = sc->node_id,
			.protocol = sc->protocol,
			.primary = s->old.role == DRBD_ROLE_PRIMARY,
			.peer_primary = sc->old.peer_role == DRBD_ROLE_PRIMARY,
		};

		/* Node ids must not make the better disk a SyncTarget. */
		if (!pd || !pd->grown ||
		    !(neighbors & drbd_node_mask(sc->node_id)) ||
		    (!drbd_state_conn_is_84(sc) &&
		     drbd_state_pd(s, d, c)->old.disk != s->dev[d].old.disk))
			continue;
		peer.resolves = test_bit(DRBD_TRANSPORT_TIEBREAKER,
					 &pd->conn->transport->flags);
		/* An 8.4 peer decides before it learns of a later demotion. */
		if (drbd_state_conn_is_84(sc))
			peer.primary |= READ_ONCE(pd->sizes_primary);
		drbd_grow_start_resync(pd, !drbd_grow_is_source(&peer));
	}
}

/*
 * Without a full mesh, a peer may choose us as its neighbor when we did not
 * choose it. Or it starts as the target after drbd_resync_start_due() has
 * stopped waiting for it. Join the resync that it started.
 */
static void drbd_grow_join_resync(struct drbd_peer_device *pd,
				  enum drbd_repl peer_repl)
{
	guard(spinlock_irq)(&pd->dev->res->st.lock);
	if (!pd->grown || peer_repl <= DRBD_R_ESTABLISHED)
		return;
	/* If we are to be the source, any other report predates the growth. */
	if (pd->resync.start_direct && !drbd_repl_is_target(peer_repl))
		return;
	if (drbd_repl_is_sync(peer_repl) &&
	    (drbd_repl_is_target(peer_repl) ||
	     drbd_volume_out_of_sync(pd->dev, pd->conn->node_id)))
		drbd_grow_start_resync(pd, drbd_repl_is_source(peer_repl));
	pd->grown = false;
}

static bool disk_is_attached(enum drbd_disk disk)
{
	return disk >= DRBD_D_NEGOTIATING && disk != DRBD_D_UNKNOWN;
}

static bool disk_has_data(enum drbd_disk disk)
{
	return disk >= DRBD_D_OUTDATED && disk != DRBD_D_UNKNOWN;
}

/* Fill in @here from the state and the sizes of peers other than @pd. */
static void drbd_sizes_sample_local(struct drbd_peer_device *pd, u64 own_max,
				    struct drbd_size_local *here)
{
	struct drbd_device *dev = pd->dev;
	struct drbd_states *st = &dev->res->st;
	int d = drbd_states_dev(st, dev->volume);
	enum drbd_disk disk = d < 0 ? DRBD_D_DISKLESS : st->s.dev[d].old.disk;
	bool attaching = disk == DRBD_D_ATTACHING || disk == DRBD_D_NEGOTIATING;
	int node;

	lockdep_assert_held(&st->lock);
	*here = (struct drbd_size_local) {
		.current_size = get_capacity(dev->disk),
		.own_max = attaching || disk_is_attached(disk) ? own_max : 0,
		.user_size = dev->disk_conf.disk_size,
		.has_data = attaching ? dev->sb.flags & DRBD_MDF_CONSISTENT :
					disk_has_data(disk),
		.in_use = st->s.old.role == DRBD_ROLE_PRIMARY,
		.complete = true,
	};
	guard(rcu)();
	for (node = 0; d >= 0 && node < DRBD_NODES; node++) {
		struct drbd_peer_device *other = drbd_device_peer(dev, node);
		const struct drbd_state_pd *sp;
		int c = drbd_states_conn(st, node);

		if (node == dev->res->node_id || node == pd->conn->node_id)
			continue;
		if (!other || c < 0) {
			if (dev->uuids.slots[node].flags &
			    (DRBD_MDF_NODE_EXISTS | DRBD_MDF_PEER_DEVICE_SEEN))
				here->complete = false;
			continue;
		}
		sp = drbd_state_pd(&st->s, d, c);
		if (sp->bitmap && (sp->old.repl != DRBD_R_ESTABLISHED ||
				   sp->old.disk != DRBD_D_UP_TO_DATE))
			here->complete = false;
		if (sp->old.repl < DRBD_R_ESTABLISHED)
			continue;
		if (disk_has_data(sp->old.disk) ||
		    st->s.conn[c].old.peer_role == DRBD_ROLE_PRIMARY)
			here->in_use = true;
		/* A connected disk holds at least the current size. */
		if (disk_is_attached(sp->old.disk) && other->sizes.d_size)
			here->smallest_attached =
				min_not_zero(here->smallest_attached,
					     max(other->sizes.d_size,
						 here->current_size));
	}
}

/* Fill in d_size, u_size and c_size. @own_max is 0 without a disk. */
static void drbd_sizes_to_send(struct drbd_peer_device *pd, u64 own_max,
			       struct drbd_wire_sizes *sizes)
{
	struct drbd_size_local here;
	bool established;

	lockdep_assert_held(&pd->state_mutex);

	guard(spinlock_irq)(&pd->dev->res->st.lock);
	established = drbd_pd_repl(pd) >= DRBD_R_ESTABLISHED;
	drbd_sizes_sample_local(pd, own_max, &here);
	sizes->c_size = here.current_size;
	sizes->d_size = drbd_size_to_announce(&here, pd->conn->link.version);
	if (pd->size_pinned && !established)
		sizes->d_size = here.current_size;
	/* Even when diskless, pass it on: 0 would reset the peer's setting. */
	if (here.user_size && (here.own_max || established))
		sizes->u_size = max(here.user_size, here.current_size);
	pd->told_d_size = sizes->d_size;
	pd->told_c_size = sizes->c_size;
	if (sizes->dds_flags & DRBD_SIZE_ASK_84) {
		sizes->dds_flags &= ~DRBD_SIZE_ASK_84;
		sizes->u_size = here.user_size;
		sizes->c_size = 0;
	}
}

static void drbd_sizes_put_limits(struct drbd_wire_sizes *sizes,
				  const struct queue_limits *lim)
{
	sizes->physical_block_size = lim->physical_block_size;
	sizes->logical_block_size = lim->logical_block_size;
	sizes->io_min = lim->io_min;
	sizes->io_opt = lim->io_opt;
}

/* @flags is a set of DRBD_SIZE_*. */
int drbd_send_sizes(struct drbd_peer_device *pd, unsigned int flags)
{
	struct drbd_device *dev = pd->dev;
	union drbd_wire_body body = {};
	struct drbd_wire_sizes *sizes = &body.sizes;
	u64 own_max = 0;

	/* Older sizes must not follow newer ones. */
	guard(mutex)(&pd->state_mutex);
	sizes->max_bio_size = drbd_volume_max_bio(dev, pd->conn->link.version);
	sizes->dds_flags = flags;
	if (drbd_get_ldev(dev)) {
		struct block_device *bdev = drbd_data_bdev(dev->backing);

		/* Not the stacked limits: nodes would echo stale ones. */
		drbd_sizes_put_limits(sizes, bdev_limits(bdev));
		sizes->alignment_offset = max(bdev_alignment_offset(bdev), 0);
		own_max = drbd_volume_max_size(dev);
		sizes->discard_enabled = !!bdev_max_discard_sectors(bdev);
		sizes->bm_block_shift = ilog2(dev->sb.layout.bm_bytes_per_bit) -
					DRBD_BM_SHIFT_MIN;
		drbd_put_ldev(dev);
	} else {
		drbd_sizes_put_limits(sizes, &dev->disk->queue->limits);
	}
	drbd_sizes_to_send(pd, own_max, sizes);
	/* An 8.4 peer picks the source of a new area by the role it knows. */
	WRITE_ONCE(pd->sizes_primary, pd->told_primary);
	return drbd_send_packet(pd->conn, DRBD_P_SIZES, dev->volume, &body,
				NULL, 0);
}

/* Reset the size negotiation after a connection loss. */
void drbd_sizes_reset(struct drbd_peer_device *pd)
{
	guard(spinlock_irq)(&pd->dev->res->st.lock);
	pd->told_d_size = 0;
	pd->told_c_size = 0;
	pd->size_retries = 0;
	pd->size_pinned = false;
	pd->grown = false;
}

/* Inputs and result of evaluating a peer's sizes. */
struct size_exchange {
	struct drbd_size_remote offer;
	struct drbd_size_local here;
	struct drbd_size_received r;
	u16 dds_flags;
};

/* Note the peers with which the area that was added has to be resynced. */
static void drbd_sizes_note_new_area(struct drbd_peer_device *pd,
				     const struct size_exchange *x)
{
	struct drbd_device *dev = pd->dev;
	struct drbd_peer_device *other;
	int node;
	/*
	 * With equal UUIDs, only the node that grows first can request the
	 * resync of the new area. It must not compete with a peer that has
	 * changes.
	 */
	bool first = x->here.handshake && x->r.size > x->offer.c_size &&
		     !pd->uuids.dirty_bits &&
		     !(pd->uuids.flags & DRBD_UUID_FLAG_CRASHED_PRIMARY);

	guard(rcu)();
	guard(spinlock_irq)(&dev->res->st.lock);
	drbd_resize_note_growth(dev, first ? DRBD_NO_NODE : pd->conn->node_id);
	for (node = 0; node < DRBD_NODES; node++) {
		other = drbd_device_peer(dev, node);
		if (other && drbd_pd_repl(other) == DRBD_R_ESTABLISHED)
			other->grown = true;
	}
}

/*
 * Memory for a larger bitmap may be short on all nodes at once, so that must
 * not fail the disk. The node disconnects instead, and grows in a handshake.
 */
static bool drbd_resize_can_retry(struct drbd_device *dev, u64 size, int err)
{
	return err == -ENOMEM && size > get_capacity(dev->disk);
}

/*
 * Resize, and disconnect from peers in a bitmap exchange. A transfer ends at
 * the device size, so its receiver could wait forever for the new bits.
 */
static int drbd_resize_connected(struct drbd_device *dev,
				 const struct drbd_resize_args *to)
{
	u64 before = get_capacity(dev->disk);
	int node, err = drbd_volume_resize(dev, to);

	if (err || to->sectors == before)
		return err;
	guard(rcu)();
	guard(spinlock_irq)(&dev->res->st.lock);
	for (node = 0; node < DRBD_NODES; node++) {
		struct drbd_peer_device *pd = drbd_device_peer(dev, node);

		if (!pd || (drbd_pd_repl(pd) != DRBD_R_WF_BITMAP_S &&
			    drbd_pd_repl(pd) != DRBD_R_WF_BITMAP_T))
			continue;
		drbd_warn(pd, "resized during the bitmap exchange; reconnecting\n");
		drbd_transport_abort(pd->conn->transport);
	}
	return 0;
}

static int drbd_sizes_follow_peer(struct drbd_peer_device *pd,
				  const struct size_exchange *x)
{
	const struct drbd_resize_args to = {
		.sectors = x->r.size,
		.clean = x->dds_flags & DRBD_SIZE_NO_RESYNC,
	};
	struct drbd_device *dev = pd->dev;
	int err = drbd_resize_connected(dev, &to);

	if (err) {
		drbd_err(pd,
			 "cannot follow the peer to a size of %llu KiB: %d\n",
			 to.sectors / 2, err);
		/* Keep the disk if the next handshake can try again. */
		if (!x->here.handshake &&
		    !drbd_resize_can_retry(dev, to.sectors, err))
			drbd_fail_disk(dev);
		return err;
	}
	scoped_guard(spinlock_irq, &dev->res->st.lock)
		dev->resize_in_doubt = false;
	if (x->here.own_max && to.sectors > x->here.current_size && !to.clean)
		drbd_sizes_note_new_area(pd, x);
	return 0;
}

/*
 * Protocols up to 101 have no transaction for a resize. On each P_SIZES both
 * nodes change to the largest size that the two disks and u_size allow, and a
 * node without a disk follows the other. Treat that size as the peer's c_size.
 * A c_size of 0 only asks for a reply; like the offer of a diskless peer, it
 * must not change the size of a node without a disk.
 */
static void drbd_size_offer_84(struct size_exchange *x)
{
	struct drbd_size_remote *offer = &x->offer;

	if (x->here.own_max && !offer->diskless)
		offer->c_size =
			min_not_zero(min(x->here.own_max, offer->d_size),
				     offer->u_size);
	else if (!offer->c_size)
		offer->diskless = true;
}

static void drbd_sizes_sample_peer(struct drbd_peer_device *pd,
				   const struct drbd_wire_state *state,
				   bool handshake, struct size_exchange *x)
{
	const struct drbd_state_pd *sp = drbd_pd_state(pd);
	enum drbd_disk disk = DRBD_D_DISKLESS;

	if (state)
		disk = drbd_uuid_negotiated_disk(state->disk, pd->uuids.flags);
	else if (sp)
		disk = sp->old.disk;
	x->offer = (struct drbd_size_remote) {
		.d_size = pd->sizes.d_size,
		.u_size = pd->sizes.u_size,
		.c_size = pd->sizes.c_size,
		.diskless = !disk_is_attached(disk),
		.has_data = disk_has_data(disk) ||
			    (handshake && disk_is_attached(disk) &&
			     pd->uuids.flags & DRBD_UUID_FLAG_SYNC_TARGET),
	};
	x->dds_flags = pd->sizes.dds_flags;
}

/* Compute @x->r from both samples. Called under the state lock. */
static void drbd_sizes_decide(struct drbd_peer_device *pd,
			      struct size_exchange *x)
{
	const struct drbd_state_pd *sp = drbd_pd_state(pd);

	/*
	 * If the peer has committed a resize that we have missed, the others
	 * have agreed to it too. They may still be echoing each other's old
	 * d_size. Likewise if a query has found the space.
	 */
	if ((pd->dev->resize_in_doubt ||
	     x->offer.c_size <= pd->dev->voted_size) &&
	    x->here.smallest_attached &&
	    (x->offer.has_data || x->offer.diskless))
		x->here.smallest_attached =
			max(x->here.smallest_attached, x->offer.c_size);
	/* A diskless peer may be the only one that has applied that resize. */
	if (x->here.handshake && pd->dev->resize_in_doubt && !x->offer.d_size &&
	    x->offer.c_size > x->here.current_size)
		x->offer.d_size = x->offer.c_size;
	if (x->offer.diskless && sp && sp->bitmap)
		x->here.complete = false;
	if (sp && sp->old.repl == DRBD_R_ESTABLISHED &&
	    drbd_conn_is_84(pd->conn))
		drbd_size_offer_84(x);
	drbd_size_receive(&x->offer, &x->here, &x->r);
	/* An 8.4 peer takes this size at once, without another handshake. */
	if (x->here.handshake && drbd_conn_is_84(pd->conn) && x->here.own_max &&
	    !x->offer.diskless)
		x->r.size = min_not_zero(min_not_zero(x->here.own_max,
						      x->offer.d_size),
					 x->r.user_size);
}

/* Resize as @pd->sizes demand. @state is NULL if they came without P_STATE. */
static int drbd_sizes_evaluate(struct drbd_peer_device *pd,
			       const struct drbd_wire_state *state,
			       bool handshake, struct size_exchange *x)
{
	struct drbd_device *dev = pd->dev;
	struct drbd_states *st = &dev->res->st;
	u64 own_max = 0;
	int err = 0;

	mutex_lock(&dev->resizing);
	if (drbd_get_ldev(dev)) {
		own_max = drbd_volume_max_size(dev);
		drbd_put_ldev(dev);
	}
	spin_lock_irq(&st->lock);
	drbd_sizes_sample_peer(pd, state, handshake, x);
	drbd_sizes_sample_local(pd, own_max, &x->here);
	x->here.handshake = handshake;
	drbd_sizes_decide(pd, x);
	if (x->r.verdict == DRBD_SIZE_APPLY && x->here.own_max)
		dev->disk_conf.disk_size = x->r.user_size;
	else if (x->r.verdict == DRBD_SIZE_APPLY && !x->offer.diskless)
		dev->disk_conf.disk_size = x->offer.u_size;
	spin_unlock_irq(&st->lock);
	if (x->r.verdict == DRBD_SIZE_APPLY &&
	    x->r.size != x->here.current_size)
		err = drbd_sizes_follow_peer(pd, x);
	mutex_unlock(&dev->resizing);
	if (!err && x->r.verdict == DRBD_SIZE_APPLY &&
	    x->r.size != x->here.current_size) {
		drbd_send_sizes_to_peers(dev, x->dds_flags);
		drbd_grow_resync_neighbors(dev);
	}
	return err;
}

/* Block sizes only conflict if the device is open; see drbd_update_limits(). */
static bool drbd_sizes_unacceptable(struct drbd_peer_device *pd,
				    const struct size_exchange *x)
{
	return x->r.verdict != DRBD_SIZE_APPLY ||
	       (!x->offer.diskless &&
		pd->sizes.logical_block_size >
			queue_logical_block_size(pd->dev->disk->queue));
}

static void drbd_sizes_log_refusal(struct drbd_peer_device *pd,
				   const struct size_exchange *x)
{
	switch (x->r.verdict) {
	case DRBD_SIZE_BOGUS:
		drbd_err_ratelimited(pd,
				     "Peer sent bogus sizes, disconnecting\n");
		break;
	case DRBD_SIZE_TOO_SMALL:
		drbd_err_ratelimited(pd,
				     "The peer's disk size is too small! (%llu < %llu sectors)\n",
				     x->r.size, x->here.current_size);
		break;
	case DRBD_SIZE_TOO_BIG:
		drbd_err_ratelimited(pd, "Peer's size does not fit here (%llu > %llu sectors)\n",
				     x->offer.c_size, x->here.own_max);
		break;
	case DRBD_SIZE_APPLY:
		drbd_err_ratelimited(pd,
				     "refused: its logical block size is %u, but the device is open with %u\n",
				     pd->sizes.logical_block_size,
				     queue_logical_block_size(pd->dev->disk->queue));
		break;
	}
}

/* Might the two sides end up with different sizes after this exchange? */
static bool drbd_sizes_differ(struct drbd_peer_device *pd,
			      const struct size_exchange *x)
{
	const struct drbd_size_remote *offer = &x->offer;
	u64 size = x->r.size;
	u64 told = pd->told_c_size;
	u64 possible;

	if (x->here.own_max &&
	    (size != x->here.current_size || (told && told != size)))
		return true;
	if (offer->diskless || !offer->c_size)
		return false;
	/*
	 * DRBD 9.3 grows silently in a handshake; only a second one shows
	 * whether it did.
	 */
	possible = drbd_size_to_announce(&x->here, pd->conn->link.version);
	possible = min_not_zero(min(offer->d_size, possible), x->r.user_size);
	return offer->c_size != size ||
	       (x->here.own_max && possible > size && !pd->size_retries);
}

/*
 * An 8.4 handshake cannot be repeated, and our UUID flags were sent before the
 * device grew. Is there no other cause for a resync?
 */
static bool drbd_sizes_must_reconnect_84(struct drbd_peer_device *pd,
					 const struct drbd_wire_state *state,
					 const struct size_exchange *x)
{
	u64 peer = drbd_node_mask(pd->conn->node_id);
	struct drbd_device *dev = pd->dev;

	guard(spinlock_irq)(&dev->res->st.lock);
	if (x->r.size <= x->here.current_size || !x->offer.has_data ||
	    drbd_req_disk(dev) < state->disk ||
	    !drbd_uuid_equal(dev->uuids.current_uuid, pd->uuids.current_uuid))
		return false;
	/* A peer that grew first as our target is Outdated and won't ask. */
	if (state->disk == DRBD_D_OUTDATED &&
	    state->role != DRBD_ROLE_PRIMARY &&
	    !(pd->uuids.flags & DRBD_UUID_FLAG_CRASHED_PRIMARY))
		dev->synced |= peer;
	return dev->synced & peer;
}

/*
 * Connected disks without data keep each other at their common size: none
 * follows the growth of another. If a peer with data needs a larger size, leave
 * them. They adopt that size in their next handshake, or are refused.
 */
static void drbd_sizes_leave_dataless(struct drbd_device *dev,
				      const struct size_exchange *x)
{
	int node;

	if (x->here.has_data || x->here.in_use || !x->offer.has_data ||
	    x->offer.c_size <= x->here.current_size ||
	    x->offer.c_size > x->here.own_max)
		return;
	guard(rcu)();
	guard(spinlock_irq)(&dev->res->st.lock);
	for (node = 0; node < DRBD_NODES; node++) {
		struct drbd_peer_device *pd = drbd_device_peer(dev, node);

		if (!pd || drbd_pd_repl(pd) < DRBD_R_ESTABLISHED ||
		    drbd_pd_state(pd)->old.disk != DRBD_D_INCONSISTENT)
			continue;
		drbd_info(pd, "reconnecting to grow to the size of another peer\n");
		drbd_transport_abort(pd->conn->transport);
	}
}

/*
 * A diskless node only follows the growth of its peers once all have grown.
 * Catch up on that if the last one was lost before it could report.
 */
static void drbd_sizes_catch_up(struct drbd_device *dev)
{
	struct drbd_connection *conn;
	struct drbd_peer_device *pd;
	struct size_exchange x;

	drbd_for_each_connection(dev->res, conn) {
		pd = drbd_peer_device_find(conn, dev->volume);
		if (!pd)
			continue;
		if (drbd_peer_repl(pd) >= DRBD_R_ESTABLISHED &&
		    pd->sizes.c_size > get_capacity(dev->disk))
			drbd_sizes_evaluate(pd, NULL, false, &x);
		drbd_peer_device_put(pd);
	}
}

/*
 * A d_size includes those that its sender has received, so in a cycle of
 * connections an old value outlives the growth of all disks. The votes on a
 * resize are first-hand. Prepare one to the current size, to collect them.
 */
void drbd_sizes_query_work(struct work_struct *work)
{
	struct drbd_device *dev = container_of(to_delayed_work(work),
					       struct drbd_device, query_work);
	struct drbd_resize_request r = {
		.dev = dev,
		.user_size = get_capacity(dev->disk),
		.own_max = DRBD_TWOPC_SIZE_UNLIMITED,
		.query = true,
	};
	struct drbd_local_change own = {
		.resize = &r,
		.cause = "size-query",
		.no_retry = true,
	};
	enum drbd_rv rv;

	if (down_trylock(&dev->res->change)) {
		queue_delayed_work(drbd_wait_wq, &dev->query_work,
				   msecs_to_jiffies(20));
		return;
	}
	rv = drbd_change_cluster(dev->res, &own);
	up(&dev->res->change);
	/* After a collision, the next handshake tries again. */
	if (rv < DRBD_SS_SUCCESS && rv != DRBD_SS_TIMEOUT &&
	    rv != DRBD_SS_CONCURRENT_ST_CHG) {
		guard(spinlock_irq)(&dev->res->st.lock);
		dev->voted_size = r.user_size;
	}
}

/* Forget the votes if the commit of @msg changes the disks, or the size. */
void drbd_sizes_expire_votes(struct drbd_resource *res,
			     const struct drbd_twopc_msg *msg)
{
	struct drbd_device *dev;
	unsigned long i;

	if (!msg->resize && !drbd_twopc_is_connect(msg) &&
	    !(msg->mask & DRBD_STATE_DISK))
		return;
	guard(rcu)();
	guard(spinlock_irq)(&res->st.lock);
	xa_for_each(&res->devices, i, dev)
		dev->voted_size = 0;
}

/*
 * Start a query if only the d_size of third nodes keeps us from following the
 * peer. If that has not helped, let the peer refuse us, and ask again next
 * time. Forget the result one handshake later, when all volumes have theirs.
 */
static bool drbd_sizes_start_query(struct drbd_peer_device *pd,
				   const struct size_exchange *x)
{
	struct drbd_size_local alone = x->here;
	struct drbd_device *dev = pd->dev;
	struct drbd_size_received r;

	alone.smallest_attached = 0;
	alone.complete = false;
	drbd_size_receive(&x->offer, &alone, &r);
	if (r.size <= x->r.size)
		return false;
	guard(spinlock_irq)(&dev->res->st.lock);
	if (pd->size_retries > RETRIES_TO_QUERY)
		dev->voted_size = 0;
	if (pd->size_retries != RETRIES_TO_QUERY || dev->voted_size)
		return false;
	queue_delayed_work(drbd_wait_wq, &dev->query_work, 0);
	return true;
}

/*
 * Agree on size and logical block size with a connecting peer, whose first
 * @state says how much its sizes count. Bitmaps and writes need the same size
 * on both sides, so the handshake is repeated until both announce the same. An
 * error drops the connection.
 */
int drbd_sizes_handshake(struct drbd_peer_device *pd,
			 const struct drbd_wire_state *state)
{
	struct drbd_connection *conn = pd->conn;
	struct drbd_resource *res = conn->res;
	bool refused, differ, smaller;
	struct size_exchange x;
	int err;

	if (!pd->sizes_valid)
		return 0;
	err = drbd_sizes_evaluate(pd, state, true, &x);
	if (err)
		return err;
	refused = drbd_sizes_unacceptable(pd, &x);
	if (drbd_conn_is_84(conn)) {
		if (refused) {
			drbd_sizes_log_refusal(pd, &x);
			return -ECONNREFUSED;
		}
		if (!drbd_sizes_must_reconnect_84(pd, state, &x))
			return 0;
		drbd_info(pd, "reconnecting to resync the new area\n");
		return -EAGAIN;
	}
	smaller = x.r.size < x.offer.c_size;

	spin_lock_irq(&res->st.lock);
	differ = refused || drbd_sizes_differ(pd, &x);
	pd->size_retries += differ;
	pd->size_pinned |= smaller && !x.offer.has_data && !x.offer.diskless;
	spin_unlock_irq(&res->st.lock);
	if (!differ)
		return 0;

	if (refused && pd->size_retries >= RETRIES_TO_REFUSE) {
		drbd_sizes_log_refusal(pd, &x);
		drbd_handshake_abort(conn);
		return -ECONNREFUSED;
	}
	if (pd->size_retries >= RETRIES_TO_DROP) {
		drbd_err_ratelimited(pd, "no common size (%llu sectors here, %llu there)\n",
				     x.here.current_size, x.offer.c_size);
		return -EPROTO;
	}
	if (drbd_sizes_start_query(pd, &x)) {
		drbd_info(pd, "reconnecting after asking the other nodes for space\n");
		return -EAGAIN;
	}
	drbd_sizes_leave_dataless(pd->dev, &x);
	if (smaller && !x.here.own_max)
		drbd_sizes_catch_up(pd->dev);
	/* Other peers reply with P_SIZES if their disks have grown. */
	if (smaller && x.here.smallest_attached &&
	    (x.offer.has_data || READ_ONCE(pd->dev->resize_in_doubt)))
		drbd_send_sizes_to_peers(pd->dev, 0);
	mutex_lock(&res->cluster.mutex);
	conn->hs.sizes_differ = true;
	mutex_unlock(&res->cluster.mutex);
	return 0;
}

static int drbd_sizes_evaluate_connected(struct drbd_peer_device *pd,
					 const struct drbd_wire_state *state)
{
	struct size_exchange x;
	bool send;
	int err;

	err = drbd_sizes_evaluate(pd, state, false, &x);
	if (drbd_resize_can_retry(pd->dev, x.r.size, err))
		return err;
	if (err)
		return 0;	/* the disk failed; the peer gets our state */
	if (drbd_sizes_unacceptable(pd, &x)) {
		drbd_sizes_log_refusal(pd, &x);
		return -EPROTO;	/* let the next handshake decide */
	}
	if (x.r.size != x.here.current_size)
		return 0;
	/* An 8.4 peer asks for a reply with a c_size of 0. */
	if (!state && !pd->sizes.c_size && pd->sizes.d_size &&
	    drbd_conn_is_84(pd->conn)) {
		drbd_send_sizes(pd, pd->sizes.dds_flags);
		return 0;
	}
	/* A peer without data must shrink; tell others if our disks grew. */
	if (x.offer.c_size > x.r.size)
		send = !x.offer.has_data && !x.offer.diskless;
	else
		send = !state && x.here.own_max &&
		       (x.offer.has_data || x.offer.diskless) &&
		       drbd_size_to_announce(&x.here, pd->conn->link.version) >
		       READ_ONCE(pd->told_d_size);
	if (send)
		drbd_send_sizes(pd, 0);
	return 0;
}

/* Act on a connected peer's sizes before its new @state is applied. */
int drbd_sizes_peer_state(struct drbd_peer_device *pd,
			  const struct drbd_wire_state *state)
{
	drbd_grow_join_resync(pd, state->conn);
	/* Only now do we know whether a new volume or disk has data. */
	if (pd->sizes_valid &&
	    (state->disk == DRBD_D_NEGOTIATING ||
	     drbd_peer_repl(pd) == DRBD_R_OFF))
		return drbd_sizes_evaluate_connected(pd, state);
	return 0;
}

/* Handle P_SIZES. An error drops the connection. */
int drbd_got_sizes(struct drbd_peer_device *pd,
		   const struct drbd_wire_sizes *sizes)
{
	struct drbd_resource *res = pd->dev->res;
	int err = drbd_volume_check_limits(pd, sizes);
	bool asked, crossed;

	if (err)
		return err;
	spin_lock_irq(&res->st.lock);
	pd->sizes = *sizes;
	pd->sizes.dds_flags &= ~DRBD_SIZE_ASK_84;
	asked = pd->sizes_asked;
	crossed = asked && sizes->d_size &&
		  disk_has_data(drbd_req_disk(pd->dev)) &&
		  sizes->u_size != pd->dev->disk_conf.disk_size;
	pd->sizes_valid = true;
	spin_unlock_irq(&res->st.lock);
	drbd_update_limits(pd->dev);
	if (drbd_peer_repl(pd) == DRBD_R_OFF)
		return 0;
	/*
	 * The reply to drbd_resize_ask_84() repeats its u_size. If two values
	 * cross, the nodes would keep adopting each other's, and resizing.
	 */
	if (crossed) {
		drbd_warn(pd, "concurrent resize on the peer; reconnecting\n");
		return -EAGAIN;
	}
	err = drbd_sizes_evaluate_connected(pd, NULL);
	if (asked) {
		WRITE_ONCE(pd->sizes_asked, false);
		wake_up_all(&res->st.wait);
	}
	return err;
}

void drbd_resize_fill_request(const struct drbd_resize_request *r,
			      struct drbd_twopc_request *req)
{
	lockdep_assert_held(&r->dev->res->st.lock);

	req->resize = true;
	req->volume = r->dev->volume;
	req->user_size = r->user_size;
	req->dds_flags = r->flags;
	req->max_size = r->own_max;
	req->diskful_primary = r->dev->res->st.s.old.role == DRBD_ROLE_PRIMARY;
}

static bool drbd_resize_keeps_size(struct drbd_device *dev, u64 user_size)
{
	return user_size && user_size == get_capacity(dev->disk);
}

/* Answer a resize PREPARE with the largest size possible here. */
void drbd_resize_prepare_reply(struct drbd_resource *res, int volume,
			       u64 user_size, struct drbd_twopc_local *local)
{
	struct drbd_device *dev = drbd_device_find(res, volume);
	bool keeps = dev && drbd_resize_keeps_size(dev, user_size);
	struct drbd_states *st = &res->st;
	enum drbd_disk disk = DRBD_D_DISKLESS;
	unsigned int c;
	u64 max = 0;
	int d;

	*local = (struct drbd_twopc_local) { .rv = DRBD_SS_SUCCESS };
	if (dev && drbd_get_ldev(dev)) {
		max = drbd_volume_max_size(dev);
		drbd_put_ldev(dev);
	}
	spin_lock_irq(&st->lock);
	d = drbd_states_dev(st, volume);
	if (dev && d >= 0 && max)
		disk = st->s.dev[d].old.disk;
	local->diskful_primary = st->s.old.role == DRBD_ROLE_PRIMARY &&
				 disk >= DRBD_D_INCONSISTENT;
	for (c = 0; d >= 0 && !keeps && c < st->s.nconn; c++) {
		if (drbd_state_pd(&st->s, d, c)->old.repl > DRBD_R_ESTABLISHED)
			local->rv = DRBD_SS_RESYNC_RUNNING;
	}
	spin_unlock_irq(&st->lock);
	if (local->rv == DRBD_SS_RESYNC_RUNNING)
		drbd_warn_ratelimited(res, "refusing to resize volume %d during a resync or verify\n",
				      volume);
	local->max_size = disk >= DRBD_D_NEGOTIATING ? max :
			  DRBD_TWOPC_SIZE_UNLIMITED;
	if (dev)
		drbd_device_put(dev);
}

/*
 * Other nodes may have grown, and cannot go back. So raise the configured size
 * as the PREPARE asked, to be able to follow them. If the resize was aborted,
 * the next handshake with its initiator restores the smaller one.
 */
void drbd_resize_in_doubt(struct drbd_resource *res, int volume, u64 user_size)
{
	struct drbd_device *dev = drbd_device_find(res, volume);

	if (!dev)
		return;
	scoped_guard(spinlock_irq, &res->st.lock) {
		u64 limit = dev->disk_conf.disk_size;

		if (limit && (!user_size || user_size > limit))
			dev->disk_conf.disk_size = user_size;
		if (!drbd_resize_keeps_size(dev, user_size))
			dev->resize_in_doubt = true;
	}
	drbd_device_put(dev);
}

/*
 * As the initiator, choose the new @size from the replies. Returns
 * DRBD_SS_SUCCESS, DRBD_SS_NOTHING_TO_DO if the size is unchanged, or an error
 * with the reason in @r->err.
 */
enum drbd_rv drbd_resize_decide(struct drbd_resize_request *r,
				const struct drbd_twopc_reply *reply, u64 *size)
{
	struct drbd_device *dev = r->dev;
	struct drbd_size_query query = {
		.node_id = dev->res->node_id,
		.own_max = r->own_max,
		.last_agreed = dev->sb.effective_size,
		.user_size = r->user_size,
		.flags = r->flags,
		.twopc_max = reply->max_size,
	};
	struct drbd_size_apply apply = {
		.current_size = get_capacity(dev->disk),
		.last_agreed = query.last_agreed,
		.user_size = r->user_size,
	};
	struct drbd_size_result answer;
	struct drbd_size_peer *peers;
	int i;

	if (r->query) {
		guard(spinlock_irq)(&dev->res->st.lock);
		dev->voted_size = reply->max_size;
		return DRBD_SS_NOTHING_TO_DO;
	}
	peers = kzalloc_objs(*peers, DRBD_NODES, GFP_NOIO);
	if (!peers) {
		r->err = DRBD_ERR_NOMEM;
		return DRBD_SS_UNKNOWN_ERROR;
	}
	spin_lock_irq(&dev->res->st.lock);
	drbd_sizes_sample_peers(dev, peers);
	spin_unlock_irq(&dev->res->st.lock);
	for (i = 0; i < DRBD_NODES; i++)
		peers[i].answered = reply->reachable_nodes & drbd_node_mask(i);
	query.peers = peers;
	drbd_size_agree(&query, &answer);
	kfree(peers);
	r->possible = answer.size;
	if (answer.assumed)
		drbd_warn(dev, "disconnected peers are assumed to have space for %llu KiB\n",
			  answer.size / 2);
	apply.size = answer.size;
	*size = answer.size;
	if (answer.user_too_big) {
		r->err = DRBD_ERR_DISK_TOO_SMALL;
		return DRBD_SS_UNKNOWN_ERROR;
	}
	switch (drbd_size_change(&apply)) {
	case DRBD_SIZE_UNCHANGED:
		return DRBD_SS_NOTHING_TO_DO;
	case DRBD_SIZE_ERR_IMPLICIT_SHRINK:
		r->err = DRBD_ERR_IMPLICIT_SHRINK;
		return DRBD_SS_UNKNOWN_ERROR;
	default:
		return DRBD_SS_SUCCESS;
	}
}

/* After the commit, we know the peers' sizes without a P_SIZES. */
static void drbd_resize_note_sizes(struct drbd_device *dev, u64 size,
				   u64 user_size)
{
	struct drbd_peer_device *pd;
	int node;

	lockdep_assert_held(&dev->res->st.lock);

	dev->disk_conf.disk_size = user_size;
	for (node = 0; node < DRBD_NODES; node++) {
		pd = drbd_device_peer(dev, node);
		if (!pd || !pd->sizes_valid)
			continue;
		/* Answer its next P_SIZES, as it may have missed the COMMIT. */
		if (size > pd->sizes.c_size)
			pd->told_d_size = 0;
		pd->sizes.c_size = size;
		pd->sizes.u_size = user_size;
		if (pd->sizes.d_size)
			pd->sizes.d_size = max(pd->sizes.d_size, size);
	}
}

static void drbd_resize_start_resyncs(struct drbd_device *dev,
				      const struct drbd_twopc_apply *apply)
{
	struct drbd_peer_device *pd;
	struct drbd_connection *conn;
	enum drbd_twopc_resync with;
	unsigned long i;

	lockdep_assert_held(&dev->res->st.lock);

	drbd_resize_note_growth(dev, DRBD_NO_NODE);
	xa_for_each(&dev->res->connections, i, conn) {
		pd = xa_load(&conn->peer_devices, dev->volume);
		with = drbd_twopc_resize_resync(dev->res->node_id, i,
						apply->primary_nodes,
						apply->parents,
						apply->children);
		if (pd && with != DRBD_TWOPC_RESYNC_NONE)
			drbd_grow_start_resync(pd,
					       with == DRBD_TWOPC_RESYNC_TARGET);
	}
}

/*
 * Commit a resize; @msg is its PREPARE. This cannot be refused, so a node that
 * cannot follow disconnects, or fails its disk.
 */
enum drbd_rv drbd_resize_apply(struct drbd_resource *res,
			       const struct drbd_twopc_msg *msg,
			       const struct drbd_twopc_apply *apply)
{
	struct drbd_device *dev = drbd_device_find(res, msg->volume);
	const struct drbd_resize_args to = {
		.sectors = apply->size,
		.clean = msg->dds_flags & DRBD_SIZE_NO_RESYNC,
	};
	struct drbd_connection *conn;
	bool grows;
	int err;

	if (!dev)
		return DRBD_SS_SUCCESS;
	mutex_lock(&dev->resizing);
	grows = apply->size > get_capacity(dev->disk);
	err = drbd_resize_connected(dev, &to);
	if (err)
		drbd_err(dev, "cannot follow the cluster to a size of %llu KiB: %d\n",
			 apply->size / 2, err);
	if (drbd_resize_can_retry(dev, apply->size, err)) {
		drbd_for_each_connection(res, conn)
			drbd_conn_lost(conn, DRBD_C_NETWORK_FAILURE);
		if (apply->initiator)
			res->cluster.own->resize->err = DRBD_ERR_NOMEM_BITMAP;
	} else if (err) {
		drbd_fail_disk(dev);
		set_capacity_and_notify(dev->disk, apply->size);
	}
	rcu_read_lock();
	spin_lock_irq(&res->st.lock);
	drbd_resize_note_sizes(dev, apply->size, msg->size);
	dev->resize_in_doubt = apply->size > get_capacity(dev->disk);
	if (!err && grows && !to.clean)
		drbd_resize_start_resyncs(dev, apply);
	spin_unlock_irq(&res->st.lock);
	rcu_read_unlock();
	mutex_unlock(&dev->resizing);
	drbd_device_put(dev);
	return DRBD_SS_SUCCESS;
}

static unsigned int drbd_resize_sample_state(struct drbd_device *dev,
					     struct drbd_resize *resize,
					     struct drbd_resize_peer *peers)
{
	const struct drbd_state_vector *s = &dev->res->st.s;
	int d = drbd_states_dev(&dev->res->st, dev->volume);
	unsigned int c;

	lockdep_assert_held(&dev->res->st.lock);

	resize->disk = d < 0 ? DRBD_D_DISKLESS : s->dev[d].old.disk;
	resize->primary = s->old.role == DRBD_ROLE_PRIMARY;
	resize->peers = peers;
	for (c = 0; d >= 0 && c < s->nconn; c++)
		peers[c] = (struct drbd_resize_peer) {
			.conn = s->conn[c].old.cstate,
			.repl = drbd_state_pd(s, d, c)->old.repl,
			.protocol = s->conn[c].protocol,
			.primary = s->conn[c].old.peer_role == DRBD_ROLE_PRIMARY,
			.pdsk = drbd_state_pd(s, d, c)->old.disk,
		};
	return d < 0 ? 0 : s->nconn;
}

static int drbd_resize_check_parms(struct drbd_device *dev,
				   const struct drbd_resize_parms *parms,
				   u64 own_max)
{
	struct drbd_resize resize = {
		.size = parms->size,
		.no_resync = parms->no_resync,
		.change_al = parms->al_given,
		.al_stripes = parms->al_stripes,
		.al_stripe_kib = parms->al_stripe_size,
		.own_max = own_max,
	};
	struct drbd_resize_peer *peers;
	bool stale;
	int rv;

	peers = kzalloc_objs(*peers, DRBD_NODES, GFP_NOIO);
	if (!peers)
		return DRBD_ERR_NOMEM;
	spin_lock_irq(&dev->res->st.lock);
	resize.count = drbd_resize_sample_state(dev, &resize, peers);
	stale = drbd_req_disk(dev) != DRBD_D_UP_TO_DATE &&
		~drbd_state_stale_peers(&dev->res->st.s,
					drbd_states_dev(&dev->res->st,
							dev->volume));
	spin_unlock_irq(&dev->res->st.lock);
	rv = drbd_resize_check(&resize);
	kfree(peers);
	/* We may become the source of an UpToDate peer for the new area. */
	if (!rv && stale)
		return DRBD_SS_NO_UP_TO_DATE_DISK;
	return rv ?: DRBD_NO_ERROR;
}

static bool drbd_device_io_idle(struct drbd_device *dev)
{
	struct drbd_connection *conn;
	unsigned long i;

	guard(spinlock_irq)(&dev->res->st.lock);
	xa_for_each(&dev->res->connections, i, conn) {
		if (conn->in.active)
			return false;
	}
	return !drbd_device_in_flight(dev);
}

static int drbd_resize_md_only(struct drbd_device *dev,
			       struct drbd_resize_args *to)
{
	guard(mutex)(&dev->resizing);
	to->sectors = get_capacity(dev->disk);
	return drbd_volume_resize(dev, to);
}

/* Move the metadata to the end of the disk, or change its activity log size. */
static int drbd_resize_relayout_md(struct drbd_device *dev,
				   const struct drbd_resize_parms *parms)
{
	struct drbd_resize_args to = { .clean = true };
	struct drbd_states *st = &dev->res->st;
	int err;

	if (!parms->al_given)
		return drbd_resize_md_only(dev, &to);
	to.al_stripes = parms->al_stripes;
	to.al_stripe_size_4k = parms->al_stripe_size / 4;
	/* Drain I/O: the log may grow into an area that was just cut off. */
	spin_lock_irq(&st->lock);
	drbd_device_suspend(dev);
	spin_unlock_irq(&st->lock);
	err = wait_event_interruptible(st->wait, drbd_device_io_idle(dev));
	if (!err)
		err = drbd_resize_md_only(dev, &to);
	spin_lock_irq(&st->lock);
	dev->suspended--;
	drbd_req_kick_waiting(dev);
	spin_unlock_irq(&st->lock);
	return err;
}

/* Convert an error of drbd_volume_resize() to an &enum drbd_ret. */
static int drbd_resize_ret(struct drbd_cmd *cmd, int err)
{
	switch (err) {
	case 0:
		return DRBD_NO_ERROR;
	case -ERESTARTSYS:
		return DRBD_ERR_INTR;
	case -ENOMEM:
		return DRBD_ERR_NOMEM_BITMAP;
	case -E2BIG:
		drbd_cmd_text(cmd, "the new activity log is too small for al-extents");
		return DRBD_ERR_MD_LAYOUT_NO_FIT;
	case -EINVAL:
	case -ENOSPC:
	case -EOVERFLOW:
		return DRBD_ERR_MD_LAYOUT_NO_FIT;
	default:
		return DRBD_ERR_IO_MD_DISK;
	}
}

static int drbd_resize_twopc(struct drbd_cmd *cmd,
			     struct drbd_resize_request *r)
{
	struct drbd_local_change own = { .resize = r, .cause = "resize" };
	struct drbd_resource *res = r->dev->res;
	enum drbd_rv rv;

	if (down_interruptible(&res->change))
		return DRBD_ERR_INTR;
	rv = drbd_change_cluster(res, &own);
	up(&res->change);
	if (rv < DRBD_SS_SUCCESS && !r->err)
		drbd_change_refused(res, &own, rv, cmd);
	if (!r->err)
		return rv;
	if (r->err == DRBD_ERR_DISK_TOO_SMALL)
		drbd_cmd_text(cmd, "the peers' disks have space for %llu KiB",
			      r->possible / 2);
	return r->err;
}

/*
 * Send P_SIZES with a c_size of 0, and wait until drbd_got_sizes() has applied
 * the reply. The peer resizes before it replies. If it loses its disk over
 * that, it sends P_STATE instead.
 */
static int drbd_resize_ask_84(struct drbd_peer_device *pd, u64 user_size,
			      unsigned int flags)
{
	struct drbd_states *st = &pd->dev->res->st;
	int rv = DRBD_SS_SUCCESS;

	scoped_guard(spinlock_irq, &st->lock) {
		pd->dev->disk_conf.disk_size = user_size;
		pd->sizes_asked = true;
	}
	if (drbd_send_sizes(pd, flags | DRBD_SIZE_ASK_84))
		rv = DRBD_SS_NEED_CONNECTION;
	else if (wait_event_interruptible(st->wait,
					  !READ_ONCE(pd->sizes_asked) ||
					  drbd_peer_repl(pd) == DRBD_R_OFF ||
					  !disk_is_attached(pd->state.disk)))
		rv = DRBD_ERR_INTR;
	else if (drbd_peer_repl(pd) == DRBD_R_OFF)
		rv = DRBD_SS_NEED_CONNECTION;
	else if (READ_ONCE(pd->sizes_asked))
		rv = DRBD_SS_CW_FAILED_BY_PEER;
	WRITE_ONCE(pd->sizes_asked, false);
	return rv;
}

static int drbd_resize_with_84(struct drbd_cmd *cmd,
			       struct drbd_peer_device *pd,
			       struct drbd_resize_request *r)
{
	const struct drbd_twopc_reply no_replies = {};
	struct drbd_device *dev = r->dev;
	u64 old_user_size = dev->disk_conf.disk_size;
	struct drbd_resize_args to = {
		.clean = r->flags & DRBD_SIZE_NO_RESYNC,
	};
	int rv;

	if (disk_is_attached(pd->state.disk)) {
		rv = drbd_resize_ask_84(pd, r->user_size, r->flags);
		if (rv != DRBD_SS_SUCCESS) {
			guard(spinlock_irq)(&dev->res->st.lock);
			dev->disk_conf.disk_size = old_user_size;
			return rv;
		}
		if (r->user_size <= get_capacity(dev->disk))
			return rv;
		drbd_cmd_text(cmd,
			      "the peer's disk has space for %llu KiB; the device may have grown to that",
			      (u64)get_capacity(dev->disk) / 2);
		/* Try to restore the configured size on both nodes. */
		drbd_resize_ask_84(pd, old_user_size, r->flags);
		return DRBD_ERR_DISK_TOO_SMALL;
	}
	rv = drbd_resize_decide(r, &no_replies, &to.sectors);
	if (rv != DRBD_SS_SUCCESS)
		return r->err ?: rv;
	scoped_guard(mutex, &dev->resizing)
		rv = drbd_resize_ret(cmd, drbd_volume_resize(dev, &to));
	if (rv != DRBD_NO_ERROR)
		return rv;
	scoped_guard(spinlock_irq, &dev->res->st.lock) {
		dev->disk_conf.disk_size = r->user_size;
		drbd_resize_note_growth(dev, DRBD_NO_NODE);
	}
	drbd_send_sizes_to_peers(dev, r->flags);
	return DRBD_SS_SUCCESS;
}

static int drbd_resize_with_peers(struct drbd_cmd *cmd,
				  struct drbd_resize_request *r)
{
	struct drbd_peer_device *pd = NULL;
	struct drbd_connection *conn;
	int rv;

	/* With an 8.4 peer, there is no other connection. */
	conn = drbd_connection_next(r->dev->res, NULL);
	if (conn) {
		pd = drbd_peer_device_find(conn, r->dev->volume);
		drbd_connection_put(conn);
	}
	if (pd && drbd_peer_repl(pd) != DRBD_R_OFF &&
	    drbd_conn_is_84(pd->conn))
		rv = drbd_resize_with_84(cmd, pd, r);
	else
		rv = drbd_resize_twopc(cmd, r);
	if (pd)
		drbd_peer_device_put(pd);
	return rv;
}

/* The caller holds res->admin. Returns an enum drbd_ret or drbd_rv. */
int drbd_resize(struct drbd_cmd *cmd, const struct drbd_resize_parms *given)
{
	struct drbd_resize_parms full = *given, *parms = &full;
	struct drbd_device *dev = cmd->device;
	struct drbd_resize_request r = {
		.dev = dev,
		.user_size = parms->size,
		.flags = (parms->force ? DRBD_SIZE_ASSUME_SPACE : 0) |
			 (parms->no_resync ? DRBD_SIZE_NO_RESYNC : 0),
	};
	struct drbd_md_layout layout;
	int rv;

	if (!drbd_get_ldev(dev))
		return DRBD_ERR_NO_DISK;
	layout = dev->sb.layout;
	if (parms->al_given) {
		if (parms->al_stripes == DRBD_UNSET)
			parms->al_stripes = layout.al_stripes;
		if (parms->al_stripe_size == DRBD_UNSET)
			parms->al_stripe_size = layout.al_stripe_size_4k * 4;
		layout.al_stripes = parms->al_stripes;
		layout.al_stripe_size_4k = parms->al_stripe_size / 4;
	}
	r.own_max = drbd_volume_max_size_with(dev, layout);
	rv = drbd_resize_check_parms(dev, parms, r.own_max);
	/*
	 * The new log comes first, unless a shrink has to make room for it. It
	 * fits the old size too, and stays if the peers refuse.
	 */
	if (rv == DRBD_NO_ERROR && parms->al_given &&
	    (!parms->size || r.own_max >= get_capacity(dev->disk)))
		rv = drbd_resize_ret(cmd, drbd_resize_relayout_md(dev, parms));
	if (rv == DRBD_NO_ERROR)
		rv = drbd_resize_with_peers(cmd, &r);
	if (rv == DRBD_SS_NOTHING_TO_DO) {
		guard(spinlock_irq)(&dev->res->st.lock);
		dev->disk_conf.disk_size = parms->size;
	}
	if (rv == DRBD_SS_SUCCESS || rv == DRBD_SS_NOTHING_TO_DO)
		rv = drbd_resize_ret(cmd, drbd_resize_relayout_md(dev, parms));
	/* The resize also "succeeds" if the disk failed along the way. */
	if (rv == DRBD_NO_ERROR && percpu_ref_is_dying(&dev->local))
		rv = DRBD_ERR_IO_MD_DISK;
	drbd_put_ldev(dev);
	return rv;
}
