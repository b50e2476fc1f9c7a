// SPDX-License-Identifier: GPL-2.0-only
/*
 * Rotation of the current UUID
 *
 * Before the first write that a node misses, a Primary starts a new data
 * generation.
 *
 * A state change only marks the rotation as due; the next request triggers it
 * and waits for it. That way, peers lost at the same time are left behind with
 * the same UUID, and an idle Primary does not rotate at all. While I/O is
 * suspended, the rotation waits, since the peer may return and get the writes
 * resent. It then happens before I/O resumes.
 */

#include <linux/delay.h>
#include <linux/random.h>
#include <linux/workqueue.h>

#include "../meta/meta.h"
#include "../net/net.h"
#include "../state/log.h"
#include "io.h"

/*
 * A due rotation may be dropped because of the UUID that is exposed now. That
 * says nothing of our last one, so drbd_expose_later_uuid() must not use it.
 */
static void drbd_forget_own_uuid(struct drbd_device *dev)
{
	if (!drbd_uuid_equal(dev->exposed.newest, dev->uuids.exposed))
		dev->exposed.newest = 0;
}

/*
 * Cancel a pending rotation, as another Primary has left the @weak nodes
 * behind. It stays due if another disk has been lost since that was decided.
 */
void drbd_cancel_new_uuid(struct drbd_device *dev, u64 weak)
{
	struct drbd_states *st = &dev->res->st;
	struct drbd_state_dev *sd;

	spin_lock_irq(&st->lock);
	sd = drbd_req_state(dev);
	if (sd && !(drbd_absent_disks(dev, DRBD_D_DISKLESS) & ~weak)) {
		sd->old.want_new_uuid = false;
		sd->new.want_new_uuid = false;
	}
	drbd_forget_own_uuid(dev);
	spin_unlock_irq(&st->lock);
	wake_up_all(&st->wait);
}

/* Send our UUIDs to @nodes, or with @exposed, P_CURRENT_UUID with @weak. */
void drbd_send_uuids_to_connected(struct drbd_device *dev, u64 nodes, u64 flags,
				  u64 exposed, u64 weak)
{
	struct drbd_peer_device *pd;
	struct drbd_connection *conn;

	drbd_for_each_connection(dev->res, conn) {
		if (!(nodes & drbd_node_mask(conn->node_id)))
			continue;
		pd = drbd_peer_device_find(conn, dev->volume);
		if (!pd)
			continue;
		if (drbd_peer_repl(pd) >= DRBD_R_ESTABLISHED) {
			if (exposed) {
				/* UUIDs sampled earlier must go first. */
				guard(mutex)(&pd->state_mutex);
				drbd_send_current_uuid(pd, exposed, weak);
			} else {
				drbd_send_uuids(pd, flags);
			}
		}
		drbd_peer_device_put(pd);
	}
}

/* Make the disk Outdated, unless its state is already worse. */
void drbd_outdate_disk(struct drbd_device *dev, const char *cause)
{
	struct drbd_state_dev *sd;
	struct drbd_change chg;

	drbd_change_begin(&chg, &dev->res->st, DRBD_CHG_HARD);
	chg.cause = cause;
	sd = drbd_req_state(dev);
	if (sd && sd->new.disk > DRBD_D_OUTDATED)
		sd->new.disk = DRBD_D_OUTDATED;
	drbd_change_end(&chg);
}

static bool drbd_may_start_generation(struct drbd_device *dev, bool forced)
{
	struct drbd_states *st = &dev->res->st;
	int d = drbd_states_dev(st, dev->volume);

	lockdep_assert_held(&st->lock);

	return d >= 0 &&
	       (forced ? drbd_state_has_good_data(&st->s, d, DRBD_OLD) :
			 drbd_state_must_rotate_uuid(&st->s, d));
}

/*
 * Check again, and keep the lock until the UUID is rotated. Otherwise, it could
 * leave behind the very peers whose loss has just cost us quorum. @own_data
 * must still hold too: a disk that has just failed has to be left behind. And a
 * handshake that has just begun may have sent the old UUID.
 */
static bool drbd_claim_rotation(struct drbd_device *dev, bool forced,
				bool own_data)
{
	if (!drbd_may_start_generation(dev, forced) ||
	    __drbd_uuids_frozen(dev) ||
	    own_data != (drbd_req_disk(dev) == DRBD_D_UP_TO_DATE))
		return false;
	drbd_req_state(dev)->old.want_new_uuid = false;
	return true;
}

/*
 * If most disks are out of reach, our quorum may rest on their votes for a
 * peer. Such a voter could make up a quorum with a stale disk until that peer
 * has passed on the new UUID. So suspend I/O until the "primary-resume"
 * two-phase commit, which follows the UUID on each data stream.
 */
static void drbd_hold_for_far_voters(struct drbd_device *dev)
{
	struct drbd_states *st = &dev->res->st;
	struct drbd_state_dev *sd;
	struct drbd_change chg;

	drbd_change_begin(&chg, st, DRBD_CHG_HARD | DRBD_CHG_FORCE_RECALC);
	chg.cause = "new-uuid";
	sd = drbd_req_state(dev);
	if (!sd || !st->s.quorum_on || !sd->quorum_computed.borrowed ||
	    2 * sd->quorum_computed.visible >= sd->quorum_computed.voters ||
	    !(drbd_absent_disks(dev, DRBD_D_DISKLESS) & st->s.old.members)) {
		drbd_change_cancel(&chg);
		return;
	}
	st->s.new.resume_held = true;
	drbd_change_end(&chg);
}

/* Returns false if drbd_claim_rotation() fails. */
static bool drbd_new_uuid_diskless(struct drbd_device *dev, bool forced)
{
	u64 tell = 0;
	u64 exposed, weak;
	struct drbd_connection *conn;
	struct drbd_uuid_env env;
	unsigned long node;

	/*
	 * Peers adopt the UUID only between the COMMITs of our promotion and
	 * demotion. From a Secondary, it would outdate all of their disks.
	 */
	guard(mutex)(&dev->res->cluster.role_mutex);
	spin_lock_irq(&dev->res->st.lock);
	if (!drbd_claim_rotation(dev, forced, false)) {
		spin_unlock_irq(&dev->res->st.lock);
		return false;
	}
	drbd_volume_uuid_env(dev, &env);
	drbd_forget_own_uuid(dev);
	if (env.role == DRBD_ROLE_PRIMARY &&
	    drbd_diskless_must_rotate(&dev->uuids, &env, &dev->exposed,
				      dev->conf.intentional_diskless)) {
		drbd_senders_close_epoch(dev->res);
		tell = drbd_diskless_rotate_uuid(&dev->uuids, &env,
						 &dev->exposed,
						 get_random_u64(),
						 dev->res->epoch.nr);
	}
	exposed = dev->uuids.exposed;
	/*
	 * Keep UUIDs in flight from undoing this; see drbd_uuid_store(). But an
	 * attaching disk must be compared by the UUIDs that were sent for it.
	 */
	xa_for_each(&dev->res->connections, node, conn) {
		struct drbd_peer_device *pd =
			xa_load(&conn->peer_devices, dev->volume);

		if (!pd || !(tell & drbd_node_mask(node)))
			continue;
		if (env.disk != DRBD_D_NEGOTIATING)
			pd->told = (struct drbd_uuids_sent) {
				.current_uuid = exposed,
			};
		else if (env.peer[node].disk == DRBD_D_UP_TO_DATE)
			pd->attach_uuid = exposed;
	}
	weak = drbd_uuid_weak_nodes(&env, dev->res->node_id);
	if (tell) {
		dev->exposed.newest_nodes = ~weak;
		dev->exposed.fallback = exposed;
		dev->uuid_sent_at = get_jiffies_64();
	}
	spin_unlock_irq(&dev->res->st.lock);
	/* A Consistent disk of our own does not get the new UUID. */
	if (tell)
		drbd_outdate_disk(dev, "new-uuid");
	drbd_send_uuids_to_connected(dev, tell, 0, exposed, weak);
	if (tell)
		drbd_hold_for_far_voters(dev);
	return true;
}

/*
 * A connected 8.4 peer does not adopt a new current UUID. So allow one only if
 * there is none yet, or if that peer misses writes and no bitmap UUID records
 * that. The peer is added to @weak, as it is left behind.
 */
static bool drbd_may_rotate_uuid_84(const struct drbd_uuids *ids,
				    const struct drbd_uuid_env *env, u64 *weak)
{
	int node;

	for (node = 0; node < DRBD_NODES; node++) {
		const struct drbd_uuid_peer *peer = &env->peer[node];

		if (!drbd_uuid_connected(peer) ||
		    peer->proto > DRBD_PROTO_84_MAX)
			continue;
		*weak |= drbd_node_mask(node);
		return drbd_uuid_unset(ids->current_uuid) ||
		       (!ids->slots[node].uuid &&
			peer->disk != DRBD_D_UP_TO_DATE);
	}
	return true;
}

/*
 * If the disk has failed meanwhile, it is unknown which UUID it holds. An
 * UpToDate peer must then get the new one, to recognize the disk either way.
 * Without such a peer, or after a demotion, when none would adopt it, go back
 * to @old, so that the disk can be attached again.
 *
 * The slots and the history may keep @old, which is harmless: equal current
 * UUIDs are tested for first. The attach still needs a demotion if @old is
 * DRBD_UUID_JUST_CREATED, which is never exposed.
 */
static bool drbd_new_uuid_revert(struct drbd_device *dev, u64 old)
{
	struct drbd_states *st = &dev->res->st;
	int d;

	guard(spinlock_irq)(&st->lock);
	d = drbd_states_dev(st, dev->volume);
	if (d < 0 || st->s.dev[d].old.disk > DRBD_D_FAILED ||
	    (st->s.old.role == DRBD_ROLE_PRIMARY &&
	     drbd_state_has_good_data(&st->s, d, DRBD_OLD)))
		return false;
	dev->reverted = dev->uuids.current_uuid;
	dev->reverted_to = old;
	drbd_uuid_set_current(&dev->uuids, old, st->s.old.role);
	dev->md_dirty = true;
	return true;
}

/*
 * The UUID that a peer confirms by acknowledging the write that node @writer
 * starts here now, or 0. With two Primaries, only the one that has sent the
 * UUID is known to send it ahead of its writes.
 */
u64 drbd_write_uuid(struct drbd_device *dev, int writer)
{
	lockdep_assert_held(&dev->res->st.lock);

	if (dev->generating || (dev->res->cluster.had_two_primaries &&
				dev->uuid_sender != drbd_node_mask(writer)))
		return 0;
	return dev->uuids.exposed;
}

/*
 * A write with @uuid from drbd_write_uuid() has completed, and the peers in
 * @acked have received it. This counts as their confirmation. The real one
 * takes the data stream, which acks can overtake, and may never arrive. If the
 * disk of such a peer were then replaced, revert_unused_generation() would give
 * up this write.
 */
void drbd_new_uuid_used(struct drbd_device *dev, u64 uuid, u64 acked)
{
	int node;

	lockdep_assert_held(&dev->res->st.lock);

	if (!drbd_uuid_confirm(&dev->uuids, uuid, acked))
		return;
	for (node = 0; node < DRBD_NODES; node++) {
		struct drbd_peer_device *pd = drbd_device_peer(dev, node);

		if (pd && acked & drbd_node_mask(node))
			pd->acked_uuid = uuid;
	}
	dev->md_dirty = true;
	queue_work(drbd_disk_wq, &dev->confirm_work);
}

/* Mask of the peers with protocol B or C, whether connected or not */
u64 drbd_acking_peers(struct drbd_device *dev)
{
	u64 nodes = 0;
	int node;

	for (node = 0; node < DRBD_NODES; node++) {
		struct drbd_peer_device *pd = drbd_device_peer(dev, node);

		if (pd && pd->conn->conf.wire_protocol != DRBD_PROTOCOL_A)
			nodes |= drbd_node_mask(node);
	}
	return nodes;
}

/* Mask of the Secondaries that take a write for each other's confirmation */
static u64 drbd_followers(struct drbd_device *dev)
{
	const struct drbd_io_state *io = drbd_io_state(dev);
	u64 nodes = drbd_acking_peers(dev);

	/* An Inconsistent peer may be UpToDate by the time it gets the UUID. */
	if (hweight64(nodes & (~io->stale | io->send_data)) < 2)
		return 0;
	/* One that has restarted does not know of a former second Primary. */
	if (hweight64(dev->res->cluster.last_primaries) > 1)
		return 0;
	return nodes & ~io->stale;
}

/* Is the UpToDate peer @pd expected to confirm our last UUID soon? */
static bool drbd_confirmation_due(struct drbd_peer_device *pd)
{
	struct drbd_device *dev = pd->dev;
	struct drbd_connection *conn = pd->conn;
	u64 limit = conn->conf.ping_int * HZ + conn->conf.timeout * HZ / 10;

	/* DRBD 9.3 does not confirm during an online verify. */
	if (drbd_repl_is_verify(drbd_pd_repl(pd)))
		limit = min_t(u64, limit, conn->conf.ping_timeo * HZ / 10);
	if (conn->link.version < 124 ||
	    !time_before64(get_jiffies_64(), dev->uuid_sent_at + limit))
		return false;
	if (drbd_req_disk(dev) != DRBD_D_UP_TO_DATE)
		return dev->exposed.unconfirmed && pd->uuids.advanced_from;
	return drbd_uuid_unconfirmed_peers(&dev->uuids) &
	       drbd_node_mask(conn->node_id);
}

/*
 * Must writes wait for peers to confirm our last UUID? A Secondary that gets a
 * write assumes that the others have that UUID too, and no longer reverts it.
 * If it is wrong, a takeover ends in a split brain, but no write is lost. So
 * the wait can be limited; it only has to outlast the detection of a dead link.
 */
bool drbd_new_uuid_awaits_peers(struct drbd_device *dev)
{
	u64 nodes;

	lockdep_assert_held(&dev->res->st.lock);

	for (nodes = drbd_followers(dev); nodes; nodes &= nodes - 1) {
		int node = __ffs64(nodes);

		if (drbd_confirmation_due(drbd_device_peer(dev, node)))
			return true;
	}
	dev->uuid_sent_at = 0;
	return false;
}

/*
 * A write has completed without the local disk. An 8.4 peer starts the new
 * generation for us, and its ack can overtake that UUID. So the exposed UUID
 * does not show that the disk is stale.
 */
void drbd_note_missed_write_84(struct drbd_device *dev)
{
	struct drbd_states *st = &dev->res->st;
	struct drbd_state_dev *sd = drbd_req_state(dev);

	lockdep_assert_held(&st->lock);

	if (sd && st->s.nconn == 1 && drbd_state_conn_is_84(&st->s.conn[0]))
		sd->missed_write = true;
}

/*
 * After a crash, a generation that a peer has not confirmed may be reverted. So
 * if the superblock still lacks the confirmation of a peer in @acked, defer the
 * completion of @bio and return true. drbd_new_uuid_confirm_work() ends it once
 * the superblock has been written, or the disk has failed. That includes its
 * I/O accounting, which was started at @begun.
 */
bool drbd_new_uuid_hold_bio(struct drbd_device *dev, struct bio *bio,
			    unsigned long begun, u64 acked)
{
	lockdep_assert_held(&dev->res->st.lock);

	acked &= dev->md_unconfirmed;
	if (!acked || drbd_req_disk(dev) != DRBD_D_UP_TO_DATE ||
	    !(acked & ~drbd_uuid_unconfirmed_peers(&dev->uuids)))
		return false;
	if (bio_list_empty(&dev->confirm_bios))
		dev->confirm_begun = begun;
	bio_list_add(&dev->confirm_bios, bio);
	queue_work(drbd_disk_wq, &dev->confirm_work);
	return true;
}

void drbd_new_uuid_confirm_work(struct work_struct *work)
{
	struct drbd_device *dev =
		container_of(work, struct drbd_device, confirm_work);
	struct bio_list bios = BIO_EMPTY_LIST;
	unsigned long begun;
	struct bio *bio;

	spin_lock_irq(&dev->res->st.lock);
	bio_list_merge_init(&bios, &dev->confirm_bios);
	begun = dev->confirm_begun;
	spin_unlock_irq(&dev->res->st.lock);
	drbd_md_sync(dev);
	scoped_guard(spinlock_irq, &dev->res->st.lock) {
		const struct drbd_io_state *io = drbd_io_state(dev);

		/* Quorum may be lost by now; see drbd_req_complete(). */
		if (io->error) {
			bio_list_for_each(bio, &bios)
				bio->bi_status = BLK_STS_IOERR;
		} else if (!io->quorate) {
			/* The sectors are accounted by the retry. */
			bio_list_for_each(bio, &bios)
				bdev_end_io_acct(bio->bi_bdev, bio_op(bio), 0,
						 begun);
			bio_list_merge_init(&dev->waiting, &bios);
			drbd_req_kick_waiting(dev);
		}
	}
	while ((bio = bio_list_pop(&bios))) {
		bio_end_io_acct(bio, begun);
		bio_endio(bio);
	}
}

/*
 * Another Primary sends a new UUID. Can ours, which is still being stored, be
 * its successor? If we dropped ours, and the disk failed, it could be left with
 * a UUID that no peer knows. Ours must leave behind all the @weak disks too.
 */
bool drbd_new_uuid_succeeds(struct drbd_device *dev, u64 weak)
{
	const struct drbd_uuids *ids = &dev->uuids;
	int node;

	lockdep_assert_held(&dev->res->st.lock);

	for (node = 0; node < DRBD_NODES; node++) {
		if (weak & drbd_node_mask(node) && !ids->slots[node].uuid &&
		    ids->slots[node].flags & DRBD_MDF_HAVE_BITMAP)
			return false;
	}
	return dev->unannounced && dev->unannounced == ids->current_uuid &&
	       drbd_req_disk(dev) == DRBD_D_UP_TO_DATE &&
	       !(weak & drbd_node_mask(ids->self));
}

static bool drbd_new_uuid_must_wait(struct drbd_peer_device *pd, u64 weak)
{
	struct drbd_device *dev = pd->dev;

	guard(spinlock_irq)(&dev->res->st.lock);
	return pd->state.role == DRBD_ROLE_PRIMARY && dev->unannounced &&
	       !drbd_new_uuid_succeeds(dev, weak);
}

/*
 * The Primary @pd sends a new UUID while ours is still being stored. Unless
 * drbd_new_uuid_succeeds(), wait for that write: if ours were replaced first
 * and the disk failed, it could be left with a UUID that no peer knows. Storing
 * the UUID of @pd would block on the same disk anyway.
 */
void drbd_new_uuid_wait_stored(struct drbd_peer_device *pd, u64 weak)
{
	wait_event(pd->dev->res->st.wait, !drbd_new_uuid_must_wait(pd, weak));
}

/*
 * Mask of the peers that are meant to have a disk, but are not connected or
 * have a disk state below @least.
 */
u64 drbd_absent_disks(struct drbd_device *dev, enum drbd_disk least)
{
	const struct drbd_state_vector *s = &dev->res->st.s;
	int d = drbd_states_dev(&dev->res->st, dev->volume);
	unsigned int c;
	u64 nodes = 0;

	lockdep_assert_held(&dev->res->st.lock);

	for (c = 0; d >= 0 && c < s->nconn; c++) {
		const struct drbd_state_pd *sp = drbd_state_pd(s, d, c);

		if (sp->bitmap &&
		    (sp->old.repl < DRBD_R_ESTABLISHED || sp->old.disk < least))
			nodes |= drbd_node_mask(s->conn[c].node_id);
	}
	return nodes;
}

/*
 * If the new UUIDs of two diskless Primaries cross, the disks may order them
 * differently than this node did. Expose the one that all UpToDate disks have
 * as the later one. Unless that is our own, it must have left all other disks
 * behind, or one of them could have it and lack our writes. The Primary that
 * sent it has said which ones it did; otherwise, the bitmap UUIDs tell.
 *
 * If that Primary is lost, its last UUID may never reach the disks. Go back to
 * theirs then. If its own disk has that UUID, it takes quorum to make that one
 * go back too.
 */
void drbd_expose_later_uuid(struct drbd_device *dev)
{
	const struct drbd_exposed_uuid *exposed = &dev->exposed;
	u64 uuid = 0, others, left = ~0ULL, targets = 0;
	struct drbd_uuid_env env;
	bool orphaned;
	int node, n;

	guard(spinlock_irq)(&dev->res->st.lock);
	drbd_volume_uuid_env(dev, &env);
	if (env.role != DRBD_ROLE_PRIMARY || env.disk >= DRBD_D_NEGOTIATING)
		return;
	if (dev->res->st.s.quorum_on)
		orphaned = !drbd_uuid_equal(dev->uuids.exposed, exposed->created);
	else
		orphaned = drbd_uuid_equal(dev->uuids.exposed, exposed->followed);
	orphaned &= env.had_two_primaries && !drbd_uuid_authoritative(&env);
	for (node = 0; node < DRBD_NODES; node++) {
		const struct drbd_uuid_peer *peer = &env.peer[node];
		const struct drbd_peer_uuids *view = peer->uuids;

		if (!drbd_uuid_connected(peer))
			continue;
		/* It only gets a UUID by a resync, together with our writes. */
		if (peer->disk == DRBD_D_INCONSISTENT)
			targets |= drbd_node_mask(node);
		if (peer->disk != DRBD_D_UP_TO_DATE)
			continue;
		if (!view || (uuid && !drbd_uuid_equal(view->current_uuid, uuid)))
			return;
		if (!orphaned && !drbd_peer_has_uuid(view, dev->uuids.exposed))
			return;
		uuid = view->current_uuid;
		for (n = 0; n < DRBD_NODES; n++) {
			if (!drbd_uuid_is_valid(view->bitmap[n]) ||
			    drbd_uuid_equal(view->bitmap[n], uuid))
				left &= ~drbd_node_mask(n);
		}
	}
	if (drbd_uuid_unset(uuid) ||
	    drbd_uuid_equal(uuid, dev->uuids.current_uuid))
		return;
	others = drbd_absent_disks(dev, DRBD_D_UP_TO_DATE) & ~targets;
	if (drbd_uuid_equal(uuid, exposed->followed))
		left = exposed->followed_weak;
	if (drbd_uuid_equal(uuid, exposed->newest) || !(others & ~left))
		drbd_uuid_set_exposed(&dev->uuids, uuid, env.role);
}

/*
 * Mask of the peers that have to adopt even the UUID of a forced promotion. It
 * has not left them behind, so no resync will bring it.
 */
static u64 drbd_uuid_good_followers(const struct drbd_uuids *ids,
				    const struct drbd_uuid_env *env)
{
	u64 nodes = 0;
	int node;

	for (node = 0; node < DRBD_NODES; node++) {
		if (env->peer[node].disk == DRBD_D_UP_TO_DATE &&
		    !ids->slots[node].uuid)
			nodes |= drbd_node_mask(node);
	}
	return nodes;
}

/* Returns false if drbd_claim_rotation() fails. */
static bool drbd_new_uuid_on_disk(struct drbd_device *dev, bool forced)
{
	struct drbd_states *st = &dev->res->st;
	u64 random[2] = { get_random_u64(), get_random_u64() };
	struct drbd_uuid_env env;
	u64 unconfirmed = 0, adopt = ~0ULL;
	bool made = false;
	u64 old, weak;
	int node;

	spin_lock_irq(&st->lock);
	if (!drbd_claim_rotation(dev, forced, true)) {
		spin_unlock_irq(&st->lock);
		return false;
	}
	old = dev->uuids.current_uuid;
	drbd_volume_uuid_env(dev, &env);
	weak = drbd_uuid_weak_nodes(&env, dev->res->node_id);
	if (drbd_may_rotate_uuid_84(&dev->uuids, &env, &weak)) {
		made = drbd_uuid_rotate(&dev->uuids, &env, weak,
					dev->res->dagtag.now, random);
	} else {
		/* The after-sb-0pri policies read the role from the UUID. */
		drbd_uuid_set_primary(&dev->uuids, env.role);
	}
	/*
	 * No disconnected node has the current UUID now: either it is new, or
	 * drbd_uuid_rotate() has kept it for that very reason. Record them, so
	 * that quorum can ignore a lost diskless Primary among them; see
	 * drbd_diskless_primary_lost().
	 */
	for (node = 0; node < DRBD_NODES; node++) {
		if (env.peer[node].configured &&
		    !drbd_uuid_connected(&env.peer[node]))
			dev->outlived |= drbd_node_mask(node);
	}
	if (made) {
		drbd_uuid_set_exposed(&dev->uuids, dev->uuids.current_uuid,
				      st->s.old.role);
		if (forced)
			adopt = drbd_uuid_good_followers(&dev->uuids, &env);
		dev->md_dirty = true;
		dev->unannounced = forced ? 0 : dev->uuids.current_uuid;
		dev->uuid_sender = drbd_node_mask(dev->res->node_id);
		drbd_senders_close_epoch(dev->res);
	}
	/*
	 * The current UUID may be one that we adopted from another Primary.
	 * Peers that have not confirmed it must get it before our writes, or
	 * they would store those under the old UUID, and pass for equal to the
	 * disk that has missed them.
	 */
	if (!made && drbd_uuid_authoritative(&env))
		unconfirmed = drbd_uuid_unconfirmed_peers(&dev->uuids);
	spin_unlock_irq(&st->lock);
	drbd_send_uuids_to_connected(dev, unconfirmed,
				     DRBD_UUID_FLAG_NEW_DATAGEN, 0, 0);
	if (!made)
		return true;
	drbd_md_sync(dev);
	scoped_guard(spinlock_irq, &st->lock) {
		dev->unannounced = 0;
		dev->uuid_sent_at = get_jiffies_64();
	}
	wake_up_all(&st->wait);
	if (drbd_new_uuid_revert(dev, old))
		return true;
	drbd_info(dev, "new current UUID %016llX\n", dev->uuids.current_uuid);
	drbd_send_uuids_to_connected(dev, adopt, DRBD_UUID_FLAG_NEW_DATAGEN,
				     0, 0);
	drbd_send_uuids_to_connected(dev, ~adopt, 0, 0, 0);
	return true;
}

/**
 * drbd_volume_new_uuid() - start a new data generation if one is due
 * @dev: the device
 * @forced: forced promotion; try even if none is due, given UpToDate data
 *
 * Waits for a concurrent call to finish. If a peer or disk is lost in the
 * meantime, another generation becomes due. Without quorum or access to
 * UpToDate data, or while a peer is yet to be fenced, it stays due. Even with
 * @forced, drbd_uuid_rotate() keeps a UUID that no other node can be left with.
 *
 * Return: false if interrupted while waiting for a handshake.
 */
bool drbd_volume_new_uuid(struct drbd_device *dev, bool forced)
{
	struct drbd_states *st = &dev->res->st;
	bool done, own_data;

	do {
		if (!drbd_generation_lock(dev))
			return false;
		spin_lock_irq(&st->lock);
		own_data = drbd_req_disk(dev) == DRBD_D_UP_TO_DATE;
		done = !drbd_may_start_generation(dev, forced);
		dev->generating = !done;
		spin_unlock_irq(&st->lock);
		if (!done && own_data)
			done = drbd_new_uuid_on_disk(dev, forced);
		else if (!done)
			done = drbd_new_uuid_diskless(dev, forced);
		scoped_guard(spinlock_irq, &st->lock)
			dev->generating = false;
		mutex_unlock(&dev->generation);
	} while (!done);
	return true;
}

/* Is a write queued for a follower? Gives up at ping-timeout after @since. */
static bool drbd_uuid_would_overtake(struct drbd_device *dev, u64 since)
{
	u64 nodes;

	guard(spinlock_irq)(&dev->res->st.lock);
	for (nodes = drbd_followers(dev); nodes; nodes &= nodes - 1) {
		int node = __ffs64(nodes);
		struct drbd_connection *conn = drbd_device_peer(dev, node)->conn;
		struct drbd_req *req;

		if (!time_before64(get_jiffies_64(),
				   since + conn->conf.ping_timeo * HZ / 10))
			continue;
		for (req = conn->out.next; req; req = drbd_log_next(req)) {
			if (req->dev == dev && req->r.state & DRBD_REQ_WRITE &&
			    req->r.net[node] & DRBD_REQ_NET_QUEUED)
				return true;
		}
	}
	return false;
}

/*
 * Call when a rotation is due. A follower would take a write that the new UUID
 * overtakes for the first one of that generation, so let the queued ones go
 * first. The wait is limited, as that peer may in turn wait for a peer ack.
 * Then ping: peers that are lost together are detected one by one, and the next
 * loss may cost us quorum. Returns false if a peer has not answered.
 */
bool drbd_new_uuid_prepare(struct drbd_device *dev)
{
	u64 since = get_jiffies_64();

	while (drbd_uuid_would_overtake(dev, since)) {
		/* Poll, so that the senders need not wake us for each write. */
		fsleep(USEC_PER_MSEC);
	}
	return drbd_ping_peers(dev->res);
}

/* A rotation that is under way counts too, so that the caller waits for it. */
static bool drbd_new_uuid_urgent(struct drbd_device *dev, bool even_suspended)
{
	struct drbd_states *st = &dev->res->st;
	int d;

	guard(spinlock_irq)(&st->lock);
	d = drbd_states_dev(st, dev->volume);
	if (d < 0 ||
	    !(drbd_state_must_rotate_uuid(&st->s, d) || dev->generating))
		return false;
	return even_suspended || (!drbd_state_suspended(&st->s, DRBD_OLD) &&
				  drbd_req_unfinished(dev));
}

/*
 * A connection was lost: start the new generation before the writes in flight
 * complete without that peer. If it has @rebooted, resending cannot make up for
 * them, so do that even while I/O is suspended, by suspend-io for example.
 * Without quorum or good data, or while a DRBD 9 peer is yet to be fenced, no
 * generation can start. It then stays due until I/O resumes.
 */
void drbd_new_uuid_after_conn_loss(struct drbd_device *dev, bool rebooted)
{
	if (drbd_multi_primary(dev->res))
		drbd_expose_later_uuid(dev);
	if (!drbd_new_uuid_urgent(dev, rebooted))
		return;
	/* If other peers are gone too, I/O may get suspended instead. */
	drbd_new_uuid_prepare(dev);
	if (drbd_new_uuid_urgent(dev, rebooted))
		drbd_volume_new_uuid(dev, false);
}
