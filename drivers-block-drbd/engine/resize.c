// SPDX-License-Identifier: GPL-2.0-only
/*
 * Which size a volume has: agreement with the peers, and changes on command
 *
 * A device is as large as all of its disks can be. It grows on command: all nodes agree
 * on the new size, change to it, and begin to resync what is new, each of them with those
 * peers that the transaction says. A node that was away meanwhile follows when it connects.
 *
 * Source: spec/resync.md 8.
 */

#include <linux/slab.h>

#include "../core/resize.h"
#include "commands.h"
#include "packets.h"
#include "request.h"
#include "resize.h"
#include "resync.h"
#include "volume.h"

/* ---- what is known ---- */

/* Locked. */
static void peer_sizes(struct drbd_device *dev, struct drbd_size_peer *peers)
{
	struct drbd_connection *conn;
	struct drbd_peer_device *pd;
	unsigned long i;

	for (i = 0; i < DRBD_NODES; i++)
		peers[i].seen = dev->uuids.slots[i].flags & DRBD_MDF_PEER_DEVICE_SEEN;
	xa_for_each(&dev->res->connections, i, conn) {
		pd = xa_load(&conn->peer_devices, dev->volume);
		if (!pd)
			continue;
		peers[i].max_size = pd->sizes.d_size;
		peers[i].known = pd->sizes_valid;
	}
}

/* Locked. Others may have grown without those who are not here: these miss what is new. */
static void note_growth(struct drbd_device *dev, int with)
{
	dev->synced |= with == DRBD_NO_NODE ? ~0ULL : ~drbd_node_mask(with);
}

static void tell_others(struct drbd_peer_device *pd)
{
	struct drbd_device *dev = pd->dev;
	struct drbd_connection *conn;
	struct drbd_peer_device *other;
	struct drbd_state_pd *sp;
	bool connected;

	drbd_for_each_connection(dev->res, conn) {
		spin_lock_irq(&dev->res->st.lock);
		sp = drbd_states_pd(&dev->res->st, conn->node_id, dev->volume);
		connected = sp && sp->old.repl >= DRBD_R_ESTABLISHED;
		spin_unlock_irq(&dev->res->st.lock);
		other = connected ? drbd_peer_device_find(conn, dev->volume) : NULL;
		if (!other)
			continue;
		drbd_send_sizes(other, 0);
		drbd_peer_device_put(other);
	}
}

/* ---- resync of what is new ---- */

/* Locked. Both nodes have set the same bits, so there is nothing to be exchanged. */
static void start_resync(struct drbd_peer_device *pd, bool target)
{
	const struct drbd_state *s = &pd->dev->res->st.s;
	int d = drbd_states_dev(&pd->dev->res->st, pd->dev->volume);
	struct drbd_state_pd *sp = drbd_states_pd(&pd->dev->res->st, pd->conn->node_id,
						  pd->dev->volume);

	if (!sp || sp->old.repl != DRBD_R_ESTABLISHED || sp->old.disk < DRBD_D_INCONSISTENT ||
	    s->dev[d].old.disk < DRBD_D_INCONSISTENT)
		return;
	drbd_resync_direct(pd, target, 0);
}

/* The peer has grown by itself, and this node after it. */
static void follow(struct drbd_peer_device *pd)
{
	struct drbd_states *st = &pd->dev->res->st;
	struct drbd_grow_peer peer = {
		.node_id = st->s.node_id, .peer_id = pd->conn->node_id,
		.protocol = pd->conn->link.version,
		.resolves = test_bit(DRBD_TRANSPORT_RESOLVE, &pd->conn->transport->flags),
	};
	int c;

	spin_lock_irq(&st->lock);
	c = drbd_states_conn(st, pd->conn->node_id);
	if (c >= 0) {
		peer.primary = st->s.old.role == DRBD_ROLE_PRIMARY;
		peer.peer_primary = st->s.conn[c].old.peer_role == DRBD_ROLE_PRIMARY;
		start_resync(pd, !drbd_grow_is_source(&peer));
	}
	spin_unlock_irq(&st->lock);
}

/* ---- sizes of a peer ---- */

static void take_size(struct drbd_peer_device *pd, const struct drbd_size_received *r,
		      const struct drbd_size_here *here)
{
	const struct drbd_new_size to = {
		.sectors = r->size, .clean = r->flags & DRBD_SIZE_NO_RESYNC,
	};
	struct drbd_device *dev = pd->dev;
	bool grows = r->size > here->current_size;

	if (drbd_volume_resize(dev, &to)) {
		drbd_err(pd, "cannot follow the peer to a size of %llu KiB\n", r->size / 2);
		drbd_volume_disk_error(dev);
		return;
	}
	if (grows && !to.clean) {
		spin_lock_irq(&dev->res->st.lock);
		note_growth(dev, pd->conn->node_id);
		spin_unlock_irq(&dev->res->st.lock);
		if (!here->handshake)
			follow(pd);
	}
	tell_others(pd);
}

/**
 * drbd_volume_peer_sizes() - work out what the sizes of a peer mean
 * @pd: which peer, of which volume
 * @sizes: the sizes
 * @r: gets the conclusion
 *
 * Context: may sleep.
 *
 * Return: 0, or a negative errno.
 */
int drbd_volume_peer_sizes(struct drbd_peer_device *pd, const struct drbd_wire_sizes *sizes,
			   struct drbd_size_received *r)
{
	struct drbd_device *dev = pd->dev;
	struct drbd_resource *res = dev->res;
	struct drbd_size_peer *peers;
	struct drbd_size_query query = { .node_id = res->node_id };
	const struct drbd_size_offer offer = {
		.d_size = sizes->d_size, .u_size = sizes->u_size, .c_size = sizes->c_size,
		.diskless = !sizes->d_size,
	};
	struct drbd_size_here here = {};
	struct drbd_state_pd *sp;
	int d;

	peers = kzalloc_objs(*peers, DRBD_NODES, GFP_NOIO);
	if (!peers)
		return -ENOMEM;
	if (drbd_volume_get_disk(dev)) {
		query.own_max = drbd_volume_max_size(dev);
		query.last_agreed = dev->sb.effective_size;
		query.user_size = dev->disk_conf.disk_size;
		drbd_volume_put_disk(dev);
	}
	spin_lock_irq(&res->st.lock);
	pd->sizes = *sizes;
	pd->sizes_valid = true;
	peer_sizes(dev, peers);
	d = drbd_states_dev(&res->st, dev->volume);
	sp = drbd_states_pd(&res->st, pd->conn->node_id, dev->volume);
	if (sp) {
		here.disk = res->st.s.dev[d].old.disk;
		here.repl = sp->old.repl;
		here.handshake = sp->old.repl == DRBD_R_OFF;
		here.primary = res->st.s.old.role == DRBD_ROLE_PRIMARY;
	}
	spin_unlock_irq(&res->st.lock);
	here.current_size = get_capacity(dev->disk);
	query.peers = peers;
	drbd_size_receive(&query, &offer, &here, r);
	kfree(peers);
	/* Somebody has to order it before a device grows. */
	if (r->verdict == DRBD_SIZE_APPLY && here.current_size && r->size > here.current_size &&
	    sizes->c_size <= here.current_size)
		r->verdict = DRBD_SIZE_IGNORE;
	if (r->verdict == DRBD_SIZE_APPLY && r->size && r->size != here.current_size)
		take_size(pd, r, &here);
	drbd_volume_limits(dev);
	return 0;
}

/**
 * drbd_volume_wait_size() - let the device get the size that a peer has already
 * @dev: the device
 * @sector: where something begins that the peer names
 * @bytes: size of that
 *
 * Who has changed to a new size goes on at once, and this node may be slower.
 *
 * Context: the receiver.
 */
void drbd_volume_wait_size(struct drbd_device *dev, u64 sector, u32 bytes)
{
	struct drbd_resource *res = dev->res;
	u64 end = sector + (bytes >> SECTOR_SHIFT);

	if (end <= get_capacity(dev->disk))
		return;
	wait_event_timeout(res->cluster.wait, end <= get_capacity(dev->disk) ||
			   !drbd_cluster_active(res),
			   msecs_to_jiffies(100 * READ_ONCE(res->opts.twopc_timeout)));
}

/* ---- two-phase commits ---- */

/**
 * drbd_resize_ask() - put another size to the cluster
 * @r: what is wanted
 * @req: gets it; the state lock is held
 */
void drbd_resize_ask(const struct drbd_resize_request *r, struct drbd_twopc_request *req)
{
	req->resize = true;
	req->volume = r->dev->volume;
	req->user_size = r->user_size;
	req->dds_flags = r->flags;
	req->max_size = r->own_max;
	req->diskful_primary = r->dev->res->st.s.old.role == DRBD_ROLE_PRIMARY;
}

/**
 * drbd_resize_answer() - tell how large a volume can be here
 * @res: the resource
 * @volume: its number
 * @local: gets the answer
 *
 * Context: may sleep.
 */
void drbd_resize_answer(struct drbd_resource *res, int volume, struct drbd_twopc_local *local)
{
	struct drbd_device *dev = drbd_device_find(res, volume);
	struct drbd_states *st = &res->st;
	enum drbd_disk disk = DRBD_D_DISKLESS;
	unsigned int c;
	u64 max = 0;
	int d;

	*local = (struct drbd_twopc_local) { .rv = DRBD_SS_SUCCESS };
	if (dev && drbd_volume_get_disk(dev)) {
		max = drbd_volume_max_size(dev);
		drbd_volume_put_disk(dev);
	}
	spin_lock_irq(&st->lock);
	d = drbd_states_dev(st, volume);
	if (dev && d >= 0 && max)
		disk = st->s.dev[d].old.disk;
	local->diskful_primary = st->s.old.role == DRBD_ROLE_PRIMARY &&
				 disk >= DRBD_D_INCONSISTENT;
	for (c = 0; d >= 0 && c < st->s.nconn; c++) {
		if (drbd_state_pd(&st->s, d, c)->old.repl > DRBD_R_ESTABLISHED)
			local->rv = DRBD_SS_RESYNC_RUNNING;
	}
	spin_unlock_irq(&st->lock);
	local->max_size = drbd_size_limit(disk, max);
	if (dev)
		drbd_device_put(dev);
}

/**
 * drbd_resize_decide() - choose a size that all can have
 * @r: what the administrator wants
 * @reply: what the others said
 * @size: gets the size
 *
 * Context: may sleep.
 *
 * Return: DRBD_SS_SUCCESS, DRBD_SS_NOTHING_TO_DO if the device has it; anything else, and
 * the reason is in @r->err.
 */
enum drbd_rv drbd_resize_decide(struct drbd_resize_request *r,
				const struct drbd_twopc_reply *reply, u64 *size)
{
	struct drbd_device *dev = r->dev;
	struct drbd_size_query query = {
		.node_id = dev->res->node_id, .own_max = r->own_max,
		.last_agreed = dev->sb.effective_size, .user_size = r->user_size,
		.flags = r->flags, .twopc_max = reply->max_size,
	};
	struct drbd_size_apply apply = {
		.current_size = get_capacity(dev->disk), .last_agreed = query.last_agreed,
		.user_size = r->user_size, .command = true,
	};
	struct drbd_size_answer answer;
	struct drbd_size_peer *peers;
	int i;

	peers = kzalloc_objs(*peers, DRBD_NODES, GFP_NOIO);
	if (!peers) {
		r->err = DRBD_ERR_NOMEM;
		return DRBD_SS_UNKNOWN_ERROR;
	}
	spin_lock_irq(&dev->res->st.lock);
	peer_sizes(dev, peers);
	spin_unlock_irq(&dev->res->st.lock);
	for (i = 0; i < DRBD_NODES; i++)
		peers[i].answered = reply->reachable_nodes & drbd_node_mask(i);
	query.peers = peers;
	drbd_size_agree(&query, &answer);
	kfree(peers);
	r->possible = answer.size;
	if (answer.assumed)
		drbd_warn(dev, "peers that are away are assumed to have space for %llu KiB\n",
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
	case DRBD_SIZE_ERR_NO_FIT:
		r->err = DRBD_ERR_MD_LAYOUT_NO_FIT;
		return DRBD_SS_UNKNOWN_ERROR;
	case DRBD_SIZE_ERR_IMPLICIT_SHRINK:
		r->err = DRBD_ERR_IMPLICIT_SHRINK;
		return DRBD_SS_UNKNOWN_ERROR;
	default:
		return DRBD_SS_SUCCESS;
	}
}

/* Locked. What the peers have now is known without their telling. */
static void note_sizes(struct drbd_device *dev, u64 size, u64 user_size)
{
	struct drbd_peer_device *pd;
	struct drbd_connection *conn;
	unsigned long i;

	dev->disk_conf.disk_size = user_size;
	xa_for_each(&dev->res->connections, i, conn) {
		pd = xa_load(&conn->peer_devices, dev->volume);
		if (!pd || !pd->sizes_valid)
			continue;
		pd->sizes.c_size = size;
		pd->sizes.u_size = user_size;
		if (pd->sizes.d_size)
			pd->sizes.d_size = max(pd->sizes.d_size, size);
	}
}

/* Locked. */
static void start_resyncs(struct drbd_device *dev, const struct drbd_twopc_apply *apply)
{
	struct drbd_peer_device *pd;
	struct drbd_connection *conn;
	enum drbd_twopc_resync with;
	unsigned long i;

	note_growth(dev, DRBD_NO_NODE);
	xa_for_each(&dev->res->connections, i, conn) {
		pd = xa_load(&conn->peer_devices, dev->volume);
		with = drbd_twopc_resize_resync(dev->res->node_id, i, apply->primary_nodes,
						apply->parents, apply->children);
		if (pd && with != DRBD_TWOPC_RESYNC_NONE)
			start_resync(pd, with == DRBD_TWOPC_RESYNC_TARGET);
	}
}

/**
 * drbd_resize_apply() - change to the size that the cluster agreed on
 * @res: the resource
 * @msg: PREPARE
 * @apply: the size, and who was asked by whom
 *
 * A disk that cannot follow is given up: nobody waits for one node.
 *
 * Context: may sleep.
 *
 * Return: DRBD_SS_SUCCESS.
 */
enum drbd_rv drbd_resize_apply(struct drbd_resource *res, const struct drbd_twopc_msg *msg,
			       const struct drbd_twopc_apply *apply)
{
	struct drbd_device *dev = drbd_device_find(res, msg->volume);
	const struct drbd_new_size to = {
		.sectors = apply->size, .clean = msg->dds_flags & DRBD_SIZE_NO_RESYNC,
	};
	bool grows;
	int err;

	if (!dev)
		return DRBD_SS_SUCCESS;
	grows = apply->size > get_capacity(dev->disk);
	err = drbd_volume_resize(dev, &to);
	if (err) {
		drbd_err(dev, "cannot follow the cluster to a size of %llu KiB: %d\n",
			 apply->size / 2, err);
		drbd_volume_disk_error(dev);
		set_capacity_and_notify(dev->disk, apply->size);
	}
	rcu_read_lock();
	spin_lock_irq(&res->st.lock);
	note_sizes(dev, apply->size, msg->size);
	if (!err && grows && !to.clean)
		start_resyncs(dev, apply);
	spin_unlock_irq(&res->st.lock);
	rcu_read_unlock();
	drbd_device_put(dev);
	return DRBD_SS_SUCCESS;
}

/* ---- the command ---- */

/* Locked. */
static unsigned int describe(struct drbd_device *dev, struct drbd_resize *resize,
			     struct drbd_resize_peer *peers)
{
	const struct drbd_state *s = &dev->res->st.s;
	int d = drbd_states_dev(&dev->res->st, dev->volume);
	unsigned int c;

	resize->disk = d < 0 ? DRBD_D_DISKLESS : s->dev[d].old.disk;
	resize->primary = s->old.role == DRBD_ROLE_PRIMARY;
	resize->peers = peers;
	for (c = 0; d >= 0 && c < s->nconn; c++)
		peers[c] = (struct drbd_resize_peer) {
			.conn = s->conn[c].old.cstate, .repl = drbd_state_pd(s, d, c)->old.repl,
			.protocol = s->conn[c].protocol,
			.primary = s->conn[c].old.peer_role == DRBD_ROLE_PRIMARY,
			.pdsk = drbd_state_pd(s, d, c)->old.disk,
		};
	return d < 0 ? 0 : s->nconn;
}

static int check(struct drbd_device *dev, const struct drbd_resize_parms *parms, u64 own_max)
{
	struct drbd_resize resize = {
		.size = parms->size, .no_resync = parms->no_resync, .change_al = parms->al_given,
		.al_stripes = parms->al_stripes, .al_stripe_kib = parms->al_stripe_size,
		.own_max = own_max,
	};
	struct drbd_resize_peer *peers;
	int rv;

	peers = kzalloc_objs(*peers, DRBD_NODES, GFP_NOIO);
	if (!peers)
		return DRBD_ERR_NOMEM;
	spin_lock_irq(&dev->res->st.lock);
	resize.count = describe(dev, &resize, peers);
	spin_unlock_irq(&dev->res->st.lock);
	rv = drbd_resize_check(&resize);
	kfree(peers);
	return rv ?: DRBD_NO_ERROR;
}

static bool is_idle(struct drbd_device *dev)
{
	struct drbd_resource *res = dev->res;
	struct drbd_connection *conn;
	unsigned long i;
	bool idle;

	rcu_read_lock();
	spin_lock_irq(&res->st.lock);
	idle = !dev->in_flight[READ] && !dev->in_flight[WRITE];
	xa_for_each(&res->connections, i, conn)
		idle &= !conn->in.active;
	spin_unlock_irq(&res->st.lock);
	rcu_read_unlock();
	return idle;
}

/* An activity log of another size, and metadata that have to follow the end of the disk. */
static int rearrange(struct drbd_device *dev, const struct drbd_resize_parms *parms)
{
	struct drbd_new_size to = { .sectors = get_capacity(dev->disk), .clean = true };
	struct drbd_states *st = &dev->res->st;
	int err = 0;

	if (!parms->al_given)
		return drbd_volume_resize(dev, &to);
	to.al_stripes = parms->al_stripes;
	to.al_stripe_size_4k = parms->al_stripe_size / 4;
	/* It may get to where the device was just cut off. */
	spin_lock_irq(&st->lock);
	dev->suspended++;
	spin_unlock_irq(&st->lock);
	err = wait_event_interruptible(st->wait, is_idle(dev));
	if (!err)
		err = drbd_volume_resize(dev, &to);
	spin_lock_irq(&st->lock);
	dev->suspended--;
	drbd_req_let_in(dev);
	spin_unlock_irq(&st->lock);
	return err;
}

static int result(struct drbd_cmd *cmd, int err)
{
	switch (err) {
	case 0:
		return DRBD_NO_ERROR;
	case -ERESTARTSYS:
		return DRBD_ERR_INTR;
	case -ENOMEM:
		return DRBD_ERR_NOMEM_BITMAP;
	case -E2BIG:
		drbd_cmd_text(cmd, "that activity log is too small for the option al-extents");
		return DRBD_ERR_MD_LAYOUT_NO_FIT;
	case -EINVAL:
	case -ENOSPC:
	case -EOVERFLOW:
		return DRBD_ERR_MD_LAYOUT_NO_FIT;
	default:
		return DRBD_ERR_IO_MD_DISK;
	}
}

static int put_to_cluster(struct drbd_cmd *cmd, struct drbd_resize_request *r)
{
	struct drbd_own_change own = { .resize = r, .cause = "resize" };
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
		drbd_cmd_text(cmd, "the peers' disks have space for %llu KiB", r->possible / 2);
	return r->err;
}

/**
 * drbd_resize() - change the size of a device
 * @cmd: the command, with the device
 * @parms: what to
 *
 * Context: may sleep; the mutex of the administrator is held.
 *
 * Return: &enum drbd_ret or &enum drbd_rv.
 */
int drbd_resize(struct drbd_cmd *cmd, const struct drbd_resize_parms *parms)
{
	struct drbd_device *dev = cmd->device;
	struct drbd_resize_request r = {
		.dev = dev, .user_size = parms->size,
		.flags = (parms->force ? DRBD_SIZE_ASSUME_SPACE : 0) |
			 (parms->no_resync ? DRBD_SIZE_NO_RESYNC : 0),
	};
	int rv;

	if (!drbd_volume_get_disk(dev))
		return DRBD_ERR_NO_DISK;
	r.own_max = drbd_volume_max_size(dev);
	rv = check(dev, parms, r.own_max);
	if (rv == DRBD_NO_ERROR)
		rv = put_to_cluster(cmd, &r);
	if (rv == DRBD_SS_NOTHING_TO_DO) {
		spin_lock_irq(&dev->res->st.lock);
		dev->disk_conf.disk_size = parms->size;
		spin_unlock_irq(&dev->res->st.lock);
	}
	if (rv == DRBD_SS_SUCCESS || rv == DRBD_SS_NOTHING_TO_DO)
		rv = result(cmd, rearrange(dev, parms));
	/* A device without a disk takes any size; this one had a disk. */
	if (rv == DRBD_NO_ERROR && percpu_ref_is_dying(&dev->local))
		rv = DRBD_ERR_IO_MD_DISK;
	drbd_volume_put_disk(dev);
	return rv;
}
