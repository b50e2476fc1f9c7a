// SPDX-License-Identifier: GPL-2.0-only
/*
 * Effects of a state change
 *
 * Some effects cannot be left to the worker, because a write could slip in
 * first. After losing a peer, for example, the current UUID must be rotated
 * before the next write is admitted. The stage_*() functions derive these
 * immediate effects under the state lock, once the change is certain. They
 * update auxiliary state and metadata flags, and list the rest for the caller.
 * The second half of this file lists the deferred effects.
 */

#include <linux/array_size.h>
#include <linux/bug.h>

#include "change_rules.h"
#include "flag_rules.h"
#include "meta_types.h"
#include "quorum_rules.h"

/* @volume may be DRBD_NO_VOLUME, @node_id may be DRBD_NO_NODE. */
static void effect_append(struct drbd_effects *list, enum drbd_effect_kind kind,
			  int volume, int node_id, u64 arg)
{
	if (WARN_ON_ONCE(list->n >= list->max))
		return;
	list->e[list->n++] = (struct drbd_effect) {
		.kind = kind, .volume = volume, .node_id = node_id, .arg = arg,
	};
}

static void effect_add(struct drbd_effects *list, enum drbd_effect_kind kind)
{
	effect_append(list, kind, DRBD_NO_VOLUME, DRBD_NO_NODE, 0);
}

static void effect_add_conn(struct drbd_effects *list,
			    enum drbd_effect_kind kind,
			    const struct drbd_state_conn *conn)
{
	effect_append(list, kind, DRBD_NO_VOLUME, conn->node_id, 0);
}

static void effect_add_dev(struct drbd_effects *list,
			   enum drbd_effect_kind kind,
			   const struct drbd_state_dev *dev)
{
	effect_append(list, kind, dev->volume, DRBD_NO_NODE, 0);
}

static bool state_demotes(const struct drbd_state_vector *s)
{
	return s->old.role == DRBD_ROLE_PRIMARY &&
	       s->new.role == DRBD_ROLE_SECONDARY;
}

/* Disconnected peers may have missed writes, and have a handshake to come. */
static u64 disconnected_nodes(const struct drbd_state_vector *s)
{
	u64 nodes = 0;
	unsigned int c;

	for (c = 0; c < s->nconn; c++) {
		if (s->conn[c].new.cstate < DRBD_C_CONNECTED)
			nodes |= drbd_node_mask(s->conn[c].node_id);
	}
	return nodes;
}

static void stage_metadata(struct drbd_state_vector *s, unsigned int d,
			   unsigned int flags, struct drbd_effects *list)
{
	struct drbd_state_dev *dev = &s->dev[d];
	bool dirty = s->old.members != s->new.members;
	unsigned int c;
	u32 md;

	/*
	 * Only the change that starts a detach tells whether it is forced. A
	 * failed attach may count as such, although the disk got no write. That
	 * errs on the safe side: the disk may become Outdated, or be resynced.
	 */
	if (dev->new.disk != DRBD_D_DETACHING)
		dev->new.forced_detach = false;
	else if (dev->old.disk != DRBD_D_DETACHING)
		dev->new.forced_detach = flags & DRBD_CHG_HARD;
	if (dev->new.disk < DRBD_D_DETACHING ||
	    dev->new.disk == DRBD_D_NEGOTIATING)
		return;
	for (c = 0; c < s->nconn; c++) {
		u32 *slot = &dev->slot_flags[s->conn[c].node_id];
		u32 new = drbd_md_peer_flags(s, d, c);

		dirty = dirty || new != *slot;
		*slot = new;
	}
	md = drbd_md_device_flags(s, d);
	dirty = dirty || md != dev->md_flags;
	dev->md_flags = md;
	if (dirty)
		effect_add_dev(list, DRBD_DO_MD_DIRTY, dev);
}

static bool lost_peer_data(const struct drbd_state_pd *pd)
{
	return (pd->old.disk == DRBD_D_INCONSISTENT ||
		pd->old.disk == DRBD_D_CONSISTENT ||
		pd->old.disk == DRBD_D_UP_TO_DATE) &&
	       (pd->new.disk < DRBD_D_INCONSISTENT ||
		pd->new.disk == DRBD_D_OUTDATED ||
		pd->new.disk == DRBD_D_UNKNOWN);
}

/* No bitmap UUID: a peer connects without good data or a disk is fenced. */
static bool returns_without_data(const struct drbd_state_pd *pd)
{
	return pd->old.disk == DRBD_D_UNKNOWN && !pd->bitmap_uuid &&
	       (pd->new.disk == DRBD_D_DISKLESS ||
		pd->new.disk == DRBD_D_FAILED ||
		(pd->new.disk == DRBD_D_OUTDATED &&
		 (pd->bitmap || pd->new.repl != DRBD_R_OFF)));
}

static bool own_disk_fails(const struct drbd_state_dev *dev)
{
	return (dev->old.disk > DRBD_D_FAILED &&
		dev->new.disk == DRBD_D_FAILED) ||
	       (dev->old.disk >= DRBD_D_INCONSISTENT &&
		dev->new.disk < DRBD_D_INCONSISTENT);
}

/*
 * The peer may have finished its resync without this node learning of it. It
 * then has good data, which the next write makes stale. Without the flush
 * rounds of @protocol 123, even its attach can have gone unnoticed.
 */
static bool lost_sync_target(const struct drbd_state_pd *pd, int protocol)
{
	if (pd->old.repl == DRBD_R_OFF || pd->new.repl != DRBD_R_OFF)
		return false;
	if (pd->old.disk <= DRBD_D_NEGOTIATING)
		return pd->bitmap && protocol >= 110 && protocol < 123;
	return pd->old.disk == DRBD_D_INCONSISTENT &&
	       pd->new.disk == DRBD_D_INCONSISTENT;
}

/*
 * With on-io-error pass_on, the peer may fail to record that its disk has
 * become Inconsistent. This is not such an error if the peer is our sync
 * target, or that of a third node, which it reports as a paused resync.
 */
static bool peer_passed_on_error(const struct drbd_state_pd *pd)
{
	return drbd_repl_is_steady(pd->old.repl) && !pd->is_target &&
	       drbd_repl_is_steady(pd->new.repl) &&
	       pd->old.disk == DRBD_D_UP_TO_DATE &&
	       pd->new.disk == DRBD_D_INCONSISTENT && !pd->new.resync_susp_peer;
}

static bool peer_wants_new_uuid(const struct drbd_state_vector *s,
				unsigned int d, unsigned int c)
{
	const struct drbd_state_pd *pd = drbd_state_pd(s, d, c);
	bool primary = s->new.role == DRBD_ROLE_PRIMARY;
	bool good = s->dev[d].new.disk == DRBD_D_UP_TO_DATE;

	if (pd->new.repl == DRBD_R_AHEAD && pd->old.repl != DRBD_R_AHEAD)
		return true;
	if (primary && !s->dev[d].unregistered &&
	    (lost_peer_data(pd) || lost_sync_target(pd, s->conn[c].protocol)) &&
	    (drbd_state_has_good_data(s, d, DRBD_OLD) ||
	     drbd_state_has_good_data(s, d, DRBD_NEW)))
		return true;
	if (primary && !drbd_state_conn_is_84(&s->conn[c]) &&
	    (peer_passed_on_error(pd) ||
	     drbd_state_peer_distrusted(&s->dev[d], pd)) &&
	    drbd_state_has_good_data(s, d, DRBD_NEW))
		return true;
	/* An 8.4 peer stays UpToDate until we acknowledge its invalidate. */
	if (primary && drbd_state_conn_is_84(&s->conn[c]) &&
	    pd->old.repl == DRBD_R_ESTABLISHED &&
	    pd->new.repl == DRBD_R_STARTING_SYNC_S)
		return true;
	/* A Secondary rotates it for an 8.4 Primary that lost its disk. */
	if (drbd_state_conn_is_84(&s->conn[c]) &&
	    s->conn[c].new.peer_role == DRBD_ROLE_PRIMARY &&
	    lost_peer_data(pd) && good)
		return true;
	return primary && good && returns_without_data(pd);
}

/*
 * A disk that becomes UpToDate may share its UUID with an absent node: it may
 * have resynced from another Primary, or the last rotation reached no disk.
 */
static bool own_disk_recovers(const struct drbd_state_vector *s, unsigned int d)
{
	return s->dev[d].old.disk != DRBD_D_UP_TO_DATE &&
	       s->dev[d].new.disk == DRBD_D_UP_TO_DATE && disconnected_nodes(s);
}

/*
 * The local disk has become Inconsistent through on-io-error pass_on. Writing
 * that to the metadata may fail too. Without a new UUID on the peers, this disk
 * would then be the sync source after a crash.
 */
static bool own_disk_passed_on_error(const struct drbd_state_vector *s,
				     unsigned int d)
{
	const struct drbd_state_pd *pd;

	drbd_state_for_each_pd(s, d, pd) {
		if (pd->new.repl == DRBD_R_STARTING_SYNC_T ||
		    drbd_repl_is_target(pd->new.repl))
			return false;
	}
	return s->dev[d].old.disk == DRBD_D_UP_TO_DATE &&
	       s->dev[d].new.disk == DRBD_D_INCONSISTENT &&
	       drbd_state_has_good_data(s, d, DRBD_NEW);
}

/* Will the next write make replicas diverge? Assume so on losing access. */
static bool wants_new_uuid(const struct drbd_state_vector *s, unsigned int d)
{
	bool good = drbd_state_has_good_data(s, d, DRBD_NEW);
	unsigned int c;

	if (s->new.role == DRBD_ROLE_PRIMARY &&
	    (s->old.role != DRBD_ROLE_PRIMARY || own_disk_recovers(s, d) ||
	     own_disk_passed_on_error(s, d) || drbd_state_uuid_declined(s, d) ||
	     (good && own_disk_fails(&s->dev[d])) ||
	     (!good && drbd_state_has_good_data(s, d, DRBD_OLD))))
		return true;
	for (c = 0; c < s->nconn; c++) {
		if (peer_wants_new_uuid(s, d, c))
			return true;
	}
	return false;
}

static bool both_up_to_date(const struct drbd_state_vector *s, unsigned int d)
{
	const struct drbd_state_pd *pd;

	if (s->dev[d].new.disk != DRBD_D_UP_TO_DATE)
		return false;
	drbd_state_for_each_pd(s, d, pd) {
		if (pd->new.disk == DRBD_D_UP_TO_DATE)
			return true;
	}
	return false;
}

static void stage_dev(struct drbd_state_vector *s, unsigned int d,
		      struct drbd_effects *list)
{
	struct drbd_state_dev *dev = &s->dev[d];
	enum drbd_disk old = dev->old.disk, new = dev->new.disk;

	/* Not while sanitizing, which also runs for refused changes. */
	drbd_quorum_enforced(s->quorum_on, dev->new.quorum, new,
			     &dev->restore_quorum);
	if (dev->new.have_quorum && !dev->old.have_quorum)
		dev->new.primary_lost_quorum = false;
	else if (s->new.role == DRBD_ROLE_PRIMARY && !dev->new.have_quorum)
		dev->new.primary_lost_quorum = true;
	if (both_up_to_date(s, d) || drbd_state_may_overtake(s, d))
		dev->new.crashed_primary = false;
	if (state_demotes(s))
		dev->new.want_new_uuid = false;
	else if (wants_new_uuid(s, d))
		dev->new.want_new_uuid = true;
	if (old != new && (new == DRBD_D_DISKLESS || new == DRBD_D_FAILED ||
			   new == DRBD_D_DETACHING))
		effect_add_dev(list, DRBD_DO_GET_DISK, dev);
	if (old == DRBD_D_UP_TO_DATE && new == DRBD_D_CONSISTENT &&
	    !drbd_state_foreign_primary(s, d))
		effect_add_dev(list, DRBD_DO_BECOME_UP_TO_DATE, dev);
}

/*
 * A node that stays Primary created the latest data generation itself. The UUID
 * last reported by a peer that stayed connected may predate it. With a second
 * Primary, that UUID may also be newer, unless the peer lacks the exposed UUID
 * (@pd->lags), and the local disk has that or the peer's. In any role, the ack
 * of a write can overtake the peer's report of the UUID.
 */
static bool peer_uuid_may_be_stale(const struct drbd_state_vector *s,
				   unsigned int d, unsigned int c)
{
	const struct drbd_state_pd *pd = drbd_state_pd(s, d, c);
	const struct drbd_state_dev *dev = &s->dev[d];
	bool lacks_own = pd->lags &&
			 (drbd_uuid_equal(dev->current_uuid, dev->exposed_uuid) ||
			  drbd_uuid_equal(dev->current_uuid, pd->current_uuid));

	if (pd->lags && pd->acked_exposed)
		return true;
	return s->old.role == DRBD_ROLE_PRIMARY &&
	       s->new.role == DRBD_ROLE_PRIMARY && dev->exposed_uuid &&
	       (!drbd_state_peer_is_primary(s) || lacks_own) &&
	       pd->old.repl >= DRBD_R_ESTABLISHED &&
	       drbd_state_has_good_data(s, d, DRBD_OLD);
}

/* The UUID to expose; 0 if no UpToDate disk has one that may be adopted */
static u64 exposable_uuid(const struct drbd_state_vector *s, unsigned int d)
{
	unsigned int c;

	if (s->dev[d].new.disk == DRBD_D_UP_TO_DATE)
		return s->dev[d].current_uuid;
	for (c = 0; c < s->nconn; c++) {
		const struct drbd_state_pd *pd = drbd_state_pd(s, d, c);

		if (s->conn[c].new.allow_remote_read &&
		    pd->new.disk == DRBD_D_UP_TO_DATE &&
		    !pd->predecessor_armed &&
		    !peer_uuid_may_be_stale(s, d, c) &&
		    !drbd_state_peer_superseded(s, d, c))
			return pd->current_uuid;
	}
	return 0;
}

static void stage_exposed(const struct drbd_state_vector *s, unsigned int d,
			  struct drbd_effects *list)
{
	const struct drbd_state_dev *dev = &s->dev[d];
	u64 uuid = exposable_uuid(s, d);

	if (!uuid && dev->old.disk < DRBD_D_CONSISTENT &&
	    dev->new.disk >= DRBD_D_CONSISTENT)
		uuid = dev->current_uuid;
	if (uuid && !drbd_uuid_equal(uuid, dev->exposed_uuid))
		effect_append(list, DRBD_DO_SET_EXPOSED, dev->volume,
			      DRBD_NO_NODE, uuid);
}

static bool conn_lost(const struct drbd_state_conn *conn)
{
	return conn->old.cstate == DRBD_C_CONNECTED &&
	       conn->new.cstate < DRBD_C_CONNECTED;
}

static bool becomes_target(const struct drbd_state_pd *pd)
{
	return drbd_repl_is_target(pd->new.repl) &&
	       !drbd_repl_is_target(pd->old.repl);
}

/* It gets writes from now on, but earlier flush rounds have left it out. */
static bool sync_source_becomes_up_to_date(const struct drbd_state_pd *pd)
{
	return drbd_repl_is_target(pd->new.repl) &&
	       pd->old.disk != DRBD_D_UP_TO_DATE &&
	       pd->new.disk == DRBD_D_UP_TO_DATE;
}

static bool becomes_source(const struct drbd_state_pd *pd)
{
	return drbd_repl_is_source(pd->new.repl) &&
	       !drbd_repl_is_source(pd->old.repl);
}

/*
 * Must a resync as target first wait for a flush round? True if the device
 * becomes a sync target while all peers replicate to it, or is one when the
 * last peer starts replicating, a source becomes UpToDate, or a Primary
 * connects or is promoted.
 */
bool drbd_state_starts_flush_round(const struct drbd_state_vector *s,
				   unsigned int d)
{
	bool starts = false, target = false, primary_comes = false;
	bool all_before = true;
	unsigned int c;

	for (c = 0; c < s->nconn; c++) {
		const struct drbd_state_pd *pd = drbd_state_pd(s, d, c);

		if (!pd->new.peer_replication)
			return false;
		all_before = all_before && pd->old.peer_replication;
		target = target || drbd_repl_is_target(pd->new.repl);
		starts = starts || becomes_target(pd) ||
			 sync_source_becomes_up_to_date(pd);
		/* The Primary may already have written to the source. */
		if (s->conn[c].old.peer_role != DRBD_ROLE_PRIMARY &&
		    s->conn[c].new.peer_role == DRBD_ROLE_PRIMARY)
			primary_comes = true;
	}
	return starts || (target && (!all_before || primary_comes));
}

/* Close the epoch when the set of peers that receive data changes. */
static void stage_replication(const struct drbd_state_vector *s,
			      struct drbd_effects *list)
{
	bool close = false;
	unsigned int c, d;

	for (c = 0; c < s->nconn; c++) {
		bool dagtag = false;

		for (d = 0; d < s->ndev; d++) {
			const struct drbd_state_pd *pd = drbd_state_pd(s, d, c);
			bool before = drbd_state_replicates(&pd->old);
			bool after = drbd_state_replicates(&pd->new);

			dagtag = dagtag || (after && !before);
			close = close || after != before;
		}
		if (dagtag)
			effect_add_conn(list, DRBD_DO_SEND_DAGTAG, &s->conn[c]);
	}
	if (close)
		effect_add(list, DRBD_DO_CLOSE_EPOCH);
}

/* Start a flush round and list the acks that it has to wait for. */
static void stage_flush_round(const struct drbd_state_vector *s, unsigned int d,
			      struct drbd_effects *list)
{
	u64 acks = 0;
	unsigned int c;

	if (!drbd_state_starts_flush_round(s, d))
		return;
	effect_add_dev(list, DRBD_DO_FLUSH_ROUND, &s->dev[d]);
	for (c = 0; c < s->nconn; c++) {
		if (s->conn[c].protocol >= 123 &&
		    drbd_state_pd(s, d, c)->new.disk == DRBD_D_UP_TO_DATE)
			acks |= drbd_node_mask(s->conn[c].node_id);
	}
	for (c = 0; c < s->nconn; c++) {
		if (s->conn[c].protocol >= 123 &&
		    s->conn[c].new.peer_role == DRBD_ROLE_PRIMARY)
			effect_append(list, DRBD_DO_EXPECT_FLUSH,
				      s->dev[d].volume, s->conn[c].node_id,
				      acks);
	}
}

static bool repl_serves_resync(enum drbd_repl repl)
{
	return repl == DRBD_R_WF_BITMAP_S || drbd_repl_is_source(repl);
}

/*
 * On becoming a sync source, the data may lack writes for which a Primary has
 * not sent P_PEER_ACK yet, so their bits must be set before the bitmap is sent.
 * The cleanup after a lost Primary may run too late for that, and a demotion
 * may overtake its last P_PEER_ACK. For that reason, a running resync needs the
 * bits too when the Primary is demoted or lost: this node reports being stable
 * then, and the target expects no more.
 */
static void stage_new_source(const struct drbd_state_vector *s, unsigned int d,
			     struct drbd_effects *list)
{
	bool source = false, begins = false;
	const struct drbd_state_pd *pd;
	unsigned int c;

	drbd_state_for_each_pd(s, d, pd) {
		source |= repl_serves_resync(pd->new.repl);
		begins |= repl_serves_resync(pd->new.repl) &&
			  !repl_serves_resync(pd->old.repl);
	}
	for (c = 0; source && c < s->nconn; c++) {
		const struct drbd_state_conn *conn = &s->conn[c];
		bool writes = conn->new.peer_role == DRBD_ROLE_PRIMARY ||
			      conn->new.lost_primary_notice || s->peer_requests;
		bool gone = conn->old.peer_role == DRBD_ROLE_PRIMARY &&
			    conn->new.peer_role != DRBD_ROLE_PRIMARY;

		if ((begins && writes) || gone)
			effect_append(list, DRBD_DO_PEER_WRITES_OOS,
				      s->dev[d].volume, conn->node_id, 0);
	}
}

static bool has_stable_source(const struct drbd_state_vector *s, unsigned int d)
{
	const struct drbd_state_pd *pd;

	drbd_state_for_each_pd(s, d, pd) {
		if (drbd_repl_is_target(pd->new.repl) && pd->stable)
			return true;
	}
	return false;
}

/*
 * A source may have got writes of the lost Primary that this node has not heard
 * of. Unless one is stable, the resync cannot make the disk UpToDate.
 */
static void stage_unstable(const struct drbd_state_vector *s, unsigned int d,
			   struct drbd_effects *list)
{
	bool lost = false;
	unsigned int c;

	for (c = 0; c < s->nconn; c++)
		lost = lost || (conn_lost(&s->conn[c]) &&
				s->conn[c].old.peer_role == DRBD_ROLE_PRIMARY);
	if (!lost || has_stable_source(s, d))
		return;
	for (c = 0; c < s->nconn; c++) {
		if (drbd_repl_is_target(drbd_state_pd(s, d, c)->new.repl))
			effect_append(list, DRBD_DO_RESYNC_UNSTABLE,
				      s->dev[d].volume, s->conn[c].node_id, 0);
	}
}

static void stage_pd(const struct drbd_state_vector *s, unsigned int d,
		     unsigned int c, struct drbd_effects *list)
{
	const struct drbd_state_pd *pd = drbd_state_pd(s, d, c);
	enum drbd_repl old = pd->old.repl, new = pd->new.repl;
	int volume = s->dev[d].volume, node = s->conn[c].node_id;

	if (pd->old.disk == DRBD_D_UP_TO_DATE &&
	    pd->new.disk != DRBD_D_UP_TO_DATE)
		effect_append(list, DRBD_DO_CANCEL_FLUSH_WAIT, volume, node, 0);
	if (old == new)
		return;
	/*
	 * The steps belong to one attempt to start a resync. Forget them when
	 * an attempt begins, and when it has succeeded and needs them no more.
	 */
	if (new == DRBD_R_WF_BITMAP_S || new == DRBD_R_WF_BITMAP_T ||
	    new == DRBD_R_STARTING_SYNC_S || new == DRBD_R_STARTING_SYNC_T ||
	    (old == DRBD_R_ESTABLISHED &&
	     (new == DRBD_R_AHEAD || new == DRBD_R_BEHIND)) ||
	    (drbd_repl_is_sync(new) && !drbd_repl_is_sync(old)))
		effect_append(list, DRBD_DO_CLEAR_SYNC_MARKS, volume, node, 0);
	if (drbd_repl_is_verify(old) && !drbd_repl_is_verify(new))
		effect_append(list, DRBD_DO_VERIFY_ENDED, volume, node, 0);
	if (drbd_repl_in_resync(new) && !drbd_repl_in_resync(old))
		effect_append(list, DRBD_DO_RESYNC_INIT, volume, node, 0);
	if ((old == DRBD_R_PAUSED_SYNC_S && new == DRBD_R_SYNC_SOURCE) ||
	    (old == DRBD_R_PAUSED_SYNC_T && new == DRBD_R_SYNC_TARGET))
		effect_append(list, DRBD_DO_RESYNC_RESUMED, volume, node, 0);
	if ((old == DRBD_R_SYNC_SOURCE && new == DRBD_R_PAUSED_SYNC_S) ||
	    (old == DRBD_R_SYNC_TARGET && new == DRBD_R_PAUSED_SYNC_T))
		effect_append(list, DRBD_DO_RESYNC_PAUSED, volume, node, 0);
}

/*
 * No reconciliation is needed once a Primary connects, or the lost Primary in
 * any role: the remaining nodes resync with that one.
 */
static bool primary_returns(const struct drbd_state_vector *s)
{
	unsigned int c;

	for (c = 0; c < s->nconn; c++) {
		if (s->conn[c].old.cstate < DRBD_C_CONNECTED &&
		    s->conn[c].new.cstate == DRBD_C_CONNECTED &&
		    (s->conn[c].new.peer_role == DRBD_ROLE_PRIMARY ||
		     s->conn[c].old.was_primary))
			return true;
	}
	return false;
}

/*
 * Once the last reconciliation resync has ended or become unnecessary, a
 * "lost-peer" two-phase commit can make the Consistent disks UpToDate. The
 * source has all the writes, so it only waits for the resync to start.
 */
static void stage_reconciliation(struct drbd_state_vector *s,
				 struct drbd_effects *list)
{
	bool finished = false, consistent = false;
	bool back = primary_returns(s);
	unsigned int i;

	for (i = 0; i < s->ndev * s->nconn; i++) {
		struct drbd_state_pd *pd = &s->pd[i];
		bool ended = pd->old.repl > DRBD_R_ESTABLISHED &&
			     pd->new.repl <= DRBD_R_ESTABLISHED;
		/* No P_PEER_DAGTAG is sent unless both nodes have a disk. */
		bool diskless = pd->new.disk < DRBD_D_INCONSISTENT ||
				s->dev[i / s->nconn].new.disk <
				DRBD_D_INCONSISTENT;

		if ((back || diskless) && pd->new.reconcile_owed) {
			pd->new.reconcile_owed = false;
			finished = true;
		}
		if (!ended && !becomes_source(pd))
			continue;
		/* drbd_state_sanitize() may have cleared the new copy. */
		if (pd->new.reconcile_owed || pd->old.reconcile_running)
			finished = true;
		pd->new.reconcile_owed = false;
		pd->new.reconcile_running = false;
	}
	for (i = 0; i < s->ndev; i++)
		consistent = consistent ||
			     s->dev[i].new.disk == DRBD_D_CONSISTENT;
	if (finished && consistent && !drbd_state_hold_active(s))
		effect_add(list, DRBD_DO_LOST_PEER_TWOPC);
}

static void stage_conn(struct drbd_state_conn *conn, struct drbd_effects *list)
{
	enum drbd_cstate old = conn->old.cstate, new = conn->new.cstate;

	if (old == new)
		return;
	if (conn_lost(conn) && conn->old.peer_role == DRBD_ROLE_PRIMARY) {
		conn->new.lost_primary_notice = true;
		conn->new.was_primary = true;
		effect_add_conn(list, DRBD_DO_CANCEL_FLUSH_WAIT, conn);
	}
	if (new == DRBD_C_CONNECTED)
		conn->new.was_primary = false;
	if (new == DRBD_C_DISCONNECTING || new == DRBD_C_STANDALONE)
		effect_add_conn(list, DRBD_DO_STOP_RECEIVER, conn);
	if (old >= DRBD_C_CONNECTING &&
	    new >= DRBD_C_TIMEOUT && new <= DRBD_C_TEAR_DOWN)
		effect_add_conn(list, DRBD_DO_RESTART_RECEIVER, conn);
	if (conn_lost(conn))
		effect_add_conn(list, DRBD_DO_TWOPC_LOST, conn);
}

/* Must held ("frozen") requests fail even though I/O stays suspended? */
static bool frozen_io_fails(const struct drbd_state_vector *s)
{
	unsigned int d;

	if (s->new.fail_io && !s->old.fail_io)
		return true;
	for (d = 0; !s->suspend_on_no_data && d < s->ndev; d++) {
		if (drbd_state_has_good_data(s, d, DRBD_OLD) &&
		    !drbd_state_has_good_data(s, d, DRBD_NEW))
			return true;
	}
	return false;
}

/* Decide what happens to frozen requests. */
static void stage_frozen_requests(const struct drbd_state_vector *s,
				  struct drbd_effects *list)
{
	bool thaw = !drbd_state_suspended(s, DRBD_NEW) || frozen_io_fails(s);
	unsigned int c;

	if (!drbd_state_suspended(s, DRBD_OLD))
		return;
	for (c = 0; c < s->nconn; c++) {
		const struct drbd_state_conn *conn = &s->conn[c];

		if (conn->new.cstate < DRBD_C_CONNECTED) {
			if (thaw)
				effect_add_conn(list, DRBD_DO_TL_CANCEL, conn);
		} else if (conn->old.cstate < DRBD_C_CONNECTED) {
			effect_add_conn(list, DRBD_DO_TL_RESEND, conn);
		}
	}
	if (thaw)
		effect_add(list, DRBD_DO_TL_RESTART);
}

/* Losing a member outside a two-phase commit needs one to tell the rest. */
static void stage_membership(const struct drbd_state_vector *s,
			     unsigned int flags, struct drbd_effects *list)
{
	bool lost = false, connected = false;
	unsigned int c;

	for (c = 0; c < s->nconn; c++) {
		const struct drbd_state_conn *conn = &s->conn[c];

		if (conn->old.cstate < DRBD_C_CONNECTED &&
		    conn->new.cstate == DRBD_C_CONNECTED)
			connected = true;
		if (conn_lost(conn) &&
		    (s->new.members & drbd_node_mask(conn->node_id)) &&
		    (conn->new.cstate != DRBD_C_TEAR_DOWN ||
		     !(conn->features & DRBD_STATE_FF_2PC_V2)))
			lost = true;
	}
	if (lost && !(flags & DRBD_CHG_OWN_TWOPC))
		effect_add(list, DRBD_DO_LOST_PEER_TWOPC);
	if (connected)
		effect_add(list, DRBD_DO_RELEASE_UUIDS);
}

/*
 * Append the immediate effects of the validated change in @s to @list. The
 * state lock must be held until they have been executed and the change is
 * published.
 */
void drbd_state_immediate_effects(struct drbd_state_vector *s,
				  unsigned int flags, struct drbd_effects *list)
{
	unsigned int c, d;

	stage_replication(s, list);
	if (state_demotes(s))
		effect_append(list, DRBD_DO_FLUSH_PEER_ACK, DRBD_NO_VOLUME,
			      DRBD_NO_NODE, disconnected_nodes(s));
	for (d = 0; d < s->ndev; d++) {
		for (c = 0; c < s->nconn; c++)
			stage_pd(s, d, c, list);
		stage_flush_round(s, d, list);
		stage_dev(s, d, list);
		stage_new_source(s, d, list);
		stage_unstable(s, d, list);
		stage_metadata(s, d, flags, list);
		stage_exposed(s, d, list);
	}
	for (c = 0; c < s->nconn; c++)
		stage_conn(&s->conn[c], list);
	stage_reconciliation(s, list);
	stage_frozen_requests(s, list);
	stage_membership(s, flags, list);
}

/*
 * Deferred effects of a state change
 *
 * Most effects may sleep: sending packets, writing metadata, calling helpers.
 * They are derived change by change, so rapid changes lose nothing. The worker
 * checks the current state before anything that needs a connection or a disk.
 *
 * Order matters. UUIDs are sent before the state that relies on them, or a
 * diskless peer would distrust it. A bitmap slot is cleared before anything is
 * sent about it.
 */

/* Iteration context; dev, conn and pd are NULL where they do not apply. */
struct after_ctx {
	const struct drbd_state_vector *s;
	const struct drbd_state_dev *dev;
	const struct drbd_state_conn *conn;
	const struct drbd_state_pd *pd;
	struct drbd_effects *list;
	unsigned int d;
	unsigned int c;
	unsigned int flags;
};

static void after_add_detail(const struct after_ctx *at,
			     enum drbd_effect_kind kind, u64 arg, u32 detail)
{
	effect_append(at->list, kind,
		      at->dev ? at->dev->volume : DRBD_NO_VOLUME,
		      at->conn ? at->conn->node_id : DRBD_NO_NODE, arg);
	at->list->e[at->list->n - 1].detail = detail;
}

static void after_add(const struct after_ctx *at, enum drbd_effect_kind kind)
{
	after_add_detail(at, kind, 0, 0);
}

static void after_add_state(const struct after_ctx *at)
{
	struct drbd_wire_state state;

	drbd_state_to_wire(at->s, at->d, at->c, DRBD_NEW, &state);
	after_add_detail(at, DRBD_DO_SEND_STATE, 0,
			 drbd_wire_state_encode(&state, DRBD_PROTO_9_MAX));
}

static bool repl_enters(const struct after_ctx *at, enum drbd_repl repl)
{
	return at->pd->old.repl != repl && at->pd->new.repl == repl;
}

static bool disk_enters(const struct after_ctx *at, enum drbd_disk disk)
{
	return at->dev->old.disk != disk && at->dev->new.disk == disk;
}

static bool peer_established(const struct drbd_state_pd *pd)
{
	return pd->new.repl >= DRBD_R_ESTABLISHED;
}

/*
 * The UUIDs are equal, and the comparison has started no resync. LINBIT's
 * driver then clears the slot. This one keeps bits that may mark writes, as a
 * reconciliation may yet need them, and only drops two kinds:
 * - Those for a peer whose UUIDs have shown that it was resynced from a third
 *   node. They mark no difference, and would only inflate the next resync.
 * - The findings of an online verify. They do not tell which disk is right, so
 *   the next resync could copy the bad block over the good one.
 * The code that carries out the effect knows the kind of bits in each slot.
 *
 * This is done on connect, and if the peer has attached without a two-phase
 * commit, as when both nodes attach at once. Its disk is then never Negotiating
 * here, but goes from Diskless to the result. Other attaches keep the slot.
 */
static void after_clear_bitmap(const struct after_ctx *at)
{
	const struct drbd_state_pd *pd = at->pd;

	if (at->dev->new.disk >= DRBD_D_OUTDATED &&
	    pd->new.repl == DRBD_R_ESTABLISHED &&
	    pd->new.disk >= DRBD_D_OUTDATED &&
	    (pd->old.repl == DRBD_R_OFF || pd->old.disk == DRBD_D_DISKLESS) &&
	    drbd_uuid_equal(at->dev->current_uuid, pd->current_uuid))
		after_add(at, DRBD_DO_CLEAR_BITMAP);
}

/* Does this device return from @repl to Established with any peer? */
static bool any_repl_ends(const struct after_ctx *at, enum drbd_repl repl)
{
	const struct drbd_state_pd *pd;

	drbd_state_for_each_pd(at->s, at->d, pd) {
		if (pd->old.repl == repl && pd->new.repl == DRBD_R_ESTABLISHED)
			return true;
	}
	return false;
}

static bool any_ends_as_target(const struct after_ctx *at)
{
	return any_repl_ends(at, DRBD_R_SYNC_TARGET) ||
	       any_repl_ends(at, DRBD_R_PAUSED_SYNC_T);
}

/*
 * Has the exposed UUID of this diskless Secondary advanced? A peer with older
 * data outdates itself when it receives the new one.
 */
static bool exposes_newer(const struct after_ctx *at)
{
	const struct drbd_state_pd *pd;

	if (at->dev->new.disk != DRBD_D_DISKLESS ||
	    at->s->new.role != DRBD_ROLE_SECONDARY)
		return false;
	if (at->pd->old.disk == DRBD_D_UP_TO_DATE &&
	    at->pd->new.disk == DRBD_D_CONSISTENT &&
	    drbd_state_peer_superseded(at->s, at->d, at->c))
		return true;
	drbd_state_for_each_pd(at->s, at->d, pd) {
		if (at->pd->uuids_stale && pd->old.repl == DRBD_R_OFF &&
		    pd->new.disk == DRBD_D_UP_TO_DATE &&
		    !drbd_uuid_equal(pd->current_uuid, at->pd->current_uuid))
			return true;
	}
	return false;
}

/* The UUID packet of a Secondary lists its Primary peers; is one gone? */
static bool primary_neighbor_gone(const struct drbd_state_vector *s)
{
	unsigned int c;

	for (c = 0; c < s->nconn; c++) {
		if (s->conn[c].old.peer_role == DRBD_ROLE_PRIMARY &&
		    s->conn[c].new.peer_role != DRBD_ROLE_PRIMARY)
			return s->new.role == DRBD_ROLE_SECONDARY;
	}
	return false;
}

/* Send UUIDs ahead of the P_STATE that relies on them. */
static void after_send_uuids(const struct after_ctx *at)
{
	bool flips = drbd_state_device_stable(at->s, at->d, DRBD_OLD) !=
		     drbd_state_device_stable(at->s, at->d, DRBD_NEW);
	/* As Primary, we may have sent a UUID that our Outdated disk lacks. */
	bool raised = at->dev->old.disk == DRBD_D_OUTDATED &&
		      at->dev->new.disk == DRBD_D_UP_TO_DATE;
	bool stale = at->pd->uuids_stale &&
		     (at->pd->old.repl == DRBD_R_OFF || raised);

	stale |= at->dev->new.disk >= DRBD_D_INCONSISTENT &&
		 (primary_neighbor_gone(at->s) ||
		  drbd_state_adds_disk(at->s, at->d));
	if (peer_established(at->pd) &&
	    (any_ends_as_target(at) || stale || flips || exposes_newer(at)))
		after_add(at, DRBD_DO_SEND_UUIDS);
}

/*
 * A Primary has no UpToDate data now, but had it or was not Primary. As in DRBD
 * 9, the helper is called once for each peer.
 */
static void after_data_lost(const struct after_ctx *at)
{
	const struct drbd_state_vector *s = at->s;

	if (s->new.role == DRBD_ROLE_PRIMARY &&
	    !drbd_state_has_good_data(s, at->d, DRBD_NEW) &&
	    (s->old.role != DRBD_ROLE_PRIMARY ||
	     drbd_state_has_good_data(s, at->d, DRBD_OLD)))
		after_add(at, DRBD_DO_HELPER_PRI_ON_INCON);
}

static void after_attach_or_bitmap_exchange(const struct after_ctx *at)
{
	const struct drbd_dev_vals *old = &at->dev->old, *new = &at->dev->new;
	/* An 8.4 peer compares UUIDs when it sees one of these states. */
	bool tell_84 = drbd_state_conn_is_84(at->conn) &&
		       at->pd->old.repl == DRBD_R_ESTABLISHED &&
		       (repl_enters(at, DRBD_R_WF_BITMAP_S) ||
			repl_enters(at, DRBD_R_WF_BITMAP_T));

	if (tell_84 || (at->pd->old.disk != DRBD_D_NEGOTIATING &&
			at->pd->new.disk == DRBD_D_NEGOTIATING)) {
		after_add(at, DRBD_DO_SEND_UUIDS);
		after_add_state(at);
	}
	if (repl_enters(at, DRBD_R_WF_BITMAP_S))
		after_add(at, DRBD_DO_SEND_BITMAP);
	if (old->disk == DRBD_D_ATTACHING && new->disk >= DRBD_D_NEGOTIATING &&
	    peer_established(at->pd)) {
		after_add(at, DRBD_DO_SEND_SIZES);
		after_add(at, DRBD_DO_SEND_UUIDS);
		after_add_state(at);
	}
}

static unsigned int resync_reasons(const struct drbd_pd_vals *pd)
{
	return pd->resync_susp_user | pd->resync_susp_peer << 1 |
	       pd->resync_susp_dependency << 2 | pd->resync_susp_other_c << 3 |
	       pd->resync_susp_max_parallel << 4;
}

/* Pause or resume the resyncs that are ordered after this one. */
static void after_resync_dependents(const struct after_ctx *at)
{
	unsigned int old = resync_reasons(&at->pd->old);
	unsigned int new = resync_reasons(&at->pd->new);
	bool ends = drbd_repl_in_resync(at->pd->old.repl) &&
		    !drbd_repl_in_resync(at->pd->new.repl);
	/* An Inconsistent source does not count for max_parallel_resyncs. */
	bool recount = drbd_repl_is_source(at->pd->old.repl) &&
		       (at->dev->old.disk == DRBD_D_INCONSISTENT) !=
		       (at->dev->new.disk == DRBD_D_INCONSISTENT);

	if (new & ~old)
		after_add(at, DRBD_DO_SUSPEND_DEPENDANTS);
	if ((old & ~new) || ends || recount)
		after_add(at, DRBD_DO_RESUME_NEXT);
}

static void after_bitmap_io(const struct after_ctx *at)
{
	bool ended = drbd_repl_is_sync(at->pd->old.repl) ||
		     at->pd->old.repl == DRBD_R_AHEAD ||
		     at->pd->old.repl == DRBD_R_BEHIND;

	if (repl_enters(at, DRBD_R_STARTING_SYNC_T))
		after_add(at, DRBD_DO_FULL_SYNC_TARGET);
	if (repl_enters(at, DRBD_R_STARTING_SYNC_S))
		after_add(at, DRBD_DO_FULL_SYNC_SOURCE);
	if ((ended && at->pd->new.repl == DRBD_R_ESTABLISHED) ||
	    repl_enters(at, DRBD_R_AHEAD) || repl_enters(at, DRBD_R_BEHIND))
		after_add(at, DRBD_DO_WRITE_BITMAP_SLOT);
}

static bool suspension_changed(const struct after_ctx *at)
{
	const struct drbd_pd_vals *old = &at->pd->old, *new = &at->pd->new;

	return drbd_state_resync_susp_dep(at->s, at->d, at->c, DRBD_OLD) !=
	       drbd_state_resync_susp_dep(at->s, at->d, at->c, DRBD_NEW) ||
	       old->resync_susp_user != new->resync_susp_user ||
	       old->resync_susp_max_parallel != new->resync_susp_max_parallel;
}

static bool must_send_state(const struct after_ctx *at)
{
	const struct drbd_pd_vals *old = &at->pd->old, *new = &at->pd->new;
	const struct drbd_state_dev *dev = at->dev;

	/*
	 * After a forced promotion, the peer compares UUIDs on our next P_STATE.
	 * That has to follow the new UUID; see drbd_role_send_to_peers().
	 */
	if (at->flags & DRBD_CHG_FORCE_UP_TO_DATE)
		return false;
	/*
	 * After online growth no bitmaps are exchanged. The source must not see
	 * us as Outdated before it starts, or it would stop replicating.
	 */
	if (old->repl == DRBD_R_ESTABLISHED && new->repl == DRBD_R_WF_SYNC_UUID)
		return false;
	/* 8.4 would compare UUIDs if this overtook the reply to its request. */
	if (drbd_state_conn_is_84(at->conn) &&
	    repl_enters(at, DRBD_R_STARTING_SYNC_S) &&
	    disk_enters(at, DRBD_D_UP_TO_DATE))
		return false;
	if ((drbd_repl_in_resync(new->repl) && !drbd_repl_in_resync(old->repl)) ||
	    suspension_changed(at) || old->repl == DRBD_R_OFF ||
	    repl_enters(at, DRBD_R_AHEAD))
		return true;
	/* A source that has lost its disk may take ours for Inconsistent. */
	if ((old->repl == DRBD_R_WF_BITMAP_T || old->repl == DRBD_R_BEHIND) &&
	    new->disk < DRBD_D_INCONSISTENT && dev->new.disk == DRBD_D_OUTDATED)
		return true;
	/* The VerifyT side does not know where the verify stops. */
	if (any_ends_as_target(at) || any_repl_ends(at, DRBD_R_VERIFY_S))
		return true;
	/* Attaching is not announced. */
	if (dev->old.disk != dev->new.disk && dev->new.disk != DRBD_D_ATTACHING)
		return true;
	return dev->old.have_quorum != dev->new.have_quorum &&
	       dev->new.disk >= DRBD_D_INCONSISTENT;
}

/* after_disk_failed() and after_diskless() decide on P_STATE in these cases. */
static bool state_sent_by_disk_step(const struct after_ctx *at)
{
	return disk_enters(at, DRBD_D_FAILED) ||
	       disk_enters(at, DRBD_D_DETACHING) ||
	       disk_enters(at, DRBD_D_DISKLESS) ||
	       (at->dev->old.disk == DRBD_D_UP_TO_DATE &&
		at->dev->new.disk == DRBD_D_INCONSISTENT);
}

/* This step sends one P_STATE, however many reasons there are. */
static void after_send_state(const struct after_ctx *at)
{
	if (peer_established(at->pd) && !state_sent_by_disk_step(at) &&
	    must_send_state(at))
		after_add_state(at);
}

/*
 * A Primary without a good disk assumes that a sync target ends up with its new
 * UUID, and ignores the UUIDs that the target reports while Inconsistent.
 * If the resync only ends in Outdated, tell it the actual UUID.
 */
static void after_missed_new_uuid(const struct after_ctx *at)
{
	if (at->conn->new.peer_role == DRBD_ROLE_PRIMARY &&
	    at->pd->new.disk != DRBD_D_UP_TO_DATE && peer_established(at->pd) &&
	    any_ends_as_target(at) && disk_enters(at, DRBD_D_OUTDATED))
		after_add(at, DRBD_DO_SEND_UUIDS);
}

/*
 * Neither disk is UpToDate, and both have the same current UUID. The comparison
 * that DRBD_EFFECT_GOT_STABLE prompts would make a crashed Primary the source,
 * whatever its disk state. Without bits, that starts one empty resync after the
 * other. With bits and unequal disk states, an Outdated disk could overwrite
 * the last Consistent one. The bits stay until one of the two is UpToDate.
 */
static bool comparison_is_futile(const struct after_ctx *at)
{
	return at->dev->new.disk < DRBD_D_UP_TO_DATE &&
	       at->pd->new.disk < DRBD_D_UP_TO_DATE &&
	       drbd_uuid_equal(at->dev->current_uuid, at->pd->current_uuid) &&
	       (!at->pd->oos_bits ||
		(at->dev->new.disk != at->pd->new.disk &&
		 at->pd->new.disk >= DRBD_D_OUTDATED));
}

/*
 * A former sync source need not be told that this node is stable. The exception
 * is an abandoned paused resync, on a Primary or from another generation: that
 * source may differ from the data here, so the UUIDs must be compared again.
 */
static bool peer_was_sync_source(const struct after_ctx *at)
{
	const struct drbd_state_pd *pd = at->pd;
	bool abandoned = pd->old.repl == DRBD_R_PAUSED_SYNC_T &&
			 pd->new.repl == DRBD_R_ESTABLISHED;

	if (abandoned &&
	    (at->s->new.role == DRBD_ROLE_PRIMARY ||
	     !drbd_uuid_equal(at->dev->current_uuid, pd->current_uuid)))
		return false;
	return drbd_repl_is_target(pd->old.repl);
}

/*
 * A former Primary has our data, unless we have followed a second Primary into
 * a generation that it has missed.
 */
static bool peer_was_current_primary(const struct after_ctx *at)
{
	const struct drbd_state_pd *pd = at->pd;

	return at->conn->old.peer_role == DRBD_ROLE_PRIMARY &&
	       !(pd->new.disk == DRBD_D_UP_TO_DATE && pd->bitmap_uuid &&
		 drbd_uuid_equal(pd->bitmap_uuid, pd->current_uuid) &&
		 !drbd_uuid_equal(at->dev->current_uuid, pd->current_uuid));
}

/* A node that has become stable prompts its peers to compare UUIDs again. */
static void after_got_stable(const struct after_ctx *at)
{
	bool was_stable = drbd_state_device_stable(at->s, at->d, DRBD_OLD);
	const struct drbd_state_pd *pd;
	u32 sources = 0, remain = 0;
	unsigned int c;

	if (!peer_established(at->pd) || peer_was_current_primary(at) ||
	    peer_was_sync_source(at) || at->dev->new.disk < DRBD_D_OUTDATED ||
	    !drbd_state_device_stable(at->s, at->d, DRBD_NEW))
		return;
	for (c = 0; c < at->s->nconn; c++) {
		pd = drbd_state_pd(at->s, at->d, c);
		if (drbd_repl_is_target(pd->old.repl))
			sources |= drbd_node_mask(at->s->conn[c].node_id);
		if (drbd_repl_is_target(pd->new.repl))
			remain |= drbd_node_mask(at->s->conn[c].node_id);
	}
	if (was_stable && !(sources & ~remain))
		return;
	after_add_detail(at, DRBD_DO_SEND_UUIDS,
			 comparison_is_futile(at) ? 0 : DRBD_EFFECT_GOT_STABLE,
			 was_stable ? sources : 0);
}

static void after_resync_start_or_end(const struct after_ctx *at)
{
	const struct drbd_pd_vals *old = &at->pd->old, *new = &at->pd->new;

	if (at->pd->predecessor_armed &&
	    at->dev->new.disk < DRBD_D_NEGOTIATING &&
	    old->disk != DRBD_D_UP_TO_DATE && new->disk == DRBD_D_UP_TO_DATE)
		after_add(at, DRBD_DO_RELABEL_PREDECESSOR);
	if (repl_enters(at, DRBD_R_VERIFY_S))
		after_add(at, DRBD_DO_VERIFY_START);
	if (repl_enters(at, DRBD_R_SYNC_SOURCE) ||
	    repl_enters(at, DRBD_R_SYNC_TARGET))
		after_add(at, DRBD_DO_RESYNC_START);
	if (drbd_repl_is_sync(old->repl) && !drbd_repl_is_sync(new->repl))
		after_add(at, DRBD_DO_RESYNC_DRAIN);
	/* A newly connected peer replicates anyway. */
	if (!old->peer_replication && new->peer_replication &&
	    old->repl != DRBD_R_OFF && peer_established(at->pd))
		after_add(at, DRBD_DO_SEND_ENABLE_REPLICATION);
}

static bool any_demoted(const struct drbd_state_vector *s)
{
	unsigned int c;

	if (state_demotes(s))
		return true;
	for (c = 0; c < s->nconn; c++) {
		if (s->conn[c].old.peer_role == DRBD_ROLE_PRIMARY &&
		    s->conn[c].new.peer_role == DRBD_ROLE_SECONDARY)
			return true;
	}
	return false;
}

static void after_demotion(const struct after_ctx *at)
{
	if (any_demoted(at->s) && at->dev->new.disk >= DRBD_D_INCONSISTENT)
		after_add(at, DRBD_DO_WRITE_BITMAP);
}

static void after_broadcast_state(const struct after_ctx *top)
{
	struct after_ctx at = *top;

	for (at.c = 0; at.c < at.s->nconn; at.c++) {
		at.conn = &at.s->conn[at.c];
		if (peer_established(drbd_state_pd(at.s, at.d, at.c)))
			after_add_state(&at);
	}
}

/*
 * The local-io-error helper runs first: it may reset the node, which the peers
 * should see as a crash.
 */
static void after_disk_failed(const struct after_ctx *at)
{
	bool fails = disk_enters(at, DRBD_D_FAILED);

	if (!fails && !disk_enters(at, DRBD_D_DETACHING))
		return;
	if (fails && at->dev->call_local_io_error)
		after_add(at, DRBD_DO_HELPER_IO_ERROR);
	/* Peers know of no Attaching disk, and might disconnect over it. */
	if (at->dev->old.disk != DRBD_D_ATTACHING)
		after_broadcast_state(at);
	after_add(at, DRBD_DO_WRITE_BITMAP);
	after_add(at, DRBD_DO_MD_SYNC);
	after_add(at, DRBD_DO_PUT_DISK);
}

/* The disk is gone, has passed on an I/O error, or needs a sync source. */
static void after_diskless(const struct after_ctx *at)
{
	if (disk_enters(at, DRBD_D_DISKLESS)) {
		after_broadcast_state(at);
		after_add(at, DRBD_DO_PUT_DISK);
	}
	if (at->dev->old.disk == DRBD_D_UP_TO_DATE &&
	    at->dev->new.disk == DRBD_D_INCONSISTENT)
		after_broadcast_state(at);
	if (at->dev->new.try_resync_from != DRBD_NO_NODE &&
	    at->dev->old.try_resync_from != at->dev->new.try_resync_from)
		after_add_detail(at, DRBD_DO_RESYNC_COMPARE,
				 at->dev->new.try_resync_from, 0);
}

/*
 * A failed disk misses the writes in flight, and there may be no further write
 * to trigger a UUID rotation before it returns, so rotate now. Not while I/O is
 * suspended, as resuming rotates the UUID, nor without access to data, as no
 * disk could store it; the rotation then stays pending.
 */
static bool must_rotate_uuid_now(const struct after_ctx *at)
{
	const struct drbd_state_pd *pd;

	if (drbd_state_suspended(at->s, DRBD_NEW) ||
	    !drbd_state_has_good_data(at->s, at->d, DRBD_NEW))
		return false;
	if (at->s->new.role == DRBD_ROLE_PRIMARY &&
	    disk_enters(at, DRBD_D_FAILED))
		return true;
	drbd_state_for_each_pd(at->s, at->d, pd) {
		if (pd->old.disk == DRBD_D_UP_TO_DATE &&
		    (pd->new.disk <= DRBD_D_FAILED ||
		     (pd->new.disk == DRBD_D_INCONSISTENT && !pd->is_target)))
			return true;
	}
	return false;
}

static void after_md_sync_and_new_uuid(const struct after_ctx *at)
{
	const struct drbd_state_vector *s = at->s;

	after_add(at, DRBD_DO_MD_SYNC);
	if (s->new.role == DRBD_ROLE_PRIMARY && at->dev->old.have_quorum &&
	    !at->dev->new.have_quorum)
		after_add(at, DRBD_DO_HELPER_QUORUM_LOST);
	if (at->dev->new.want_new_uuid &&
	    ((s->new.susp_uuid && !drbd_state_susp_fen(s, DRBD_NEW)) ||
	     must_rotate_uuid_now(at)))
		after_add(at, DRBD_DO_NEW_UUID);
}

/* Announce a demotion and send flush requests, after all per-device steps. */
static void after_send_role_and_flush(const struct after_ctx *top)
{
	struct after_ctx at = *top;
	bool demote = state_demotes(at.s);

	for (at.c = 0; demote && at.c < at.s->nconn; at.c++) {
		at.conn = &at.s->conn[at.c];
		if (at.conn->new.cstate == DRBD_C_CONNECTED)
			after_add(&at, DRBD_DO_SEND_ROLE);
	}
	at.conn = NULL;
	for (at.d = 0; at.d < at.s->ndev; at.d++) {
		at.dev = &at.s->dev[at.d];
		if (drbd_state_starts_flush_round(at.s, at.d))
			after_add(&at, DRBD_DO_FLUSH_REQUESTS);
	}
}

/* Can I/O stop waiting for peer @c to be fenced? */
enum drbd_fencing_end drbd_state_fencing_end(const struct drbd_state_vector *s,
					     unsigned int c,
					     enum drbd_state_when when)
{
	bool outdated = true, back = true;
	unsigned int d;

	for (d = 0; d < s->ndev; d++) {
		const struct drbd_pd_vals *pd =
			drbd_state_vals(drbd_state_pd(s, d, c), when);

		outdated = outdated && pd->disk <= DRBD_D_OUTDATED;
		back = back && pd->repl >= DRBD_R_ESTABLISHED;
	}
	if (outdated)
		return DRBD_FENCING_OUTDATED;
	return back ? DRBD_FENCING_RECONNECTED : DRBD_FENCING_PENDING;
}

/*
 * Resume I/O after fencing. If the peer has reconnected, a rotation stays due,
 * as it may have other causes too. It does nothing if no node is left behind.
 */
static void after_fencing_ended(const struct after_ctx *top)
{
	struct after_ctx at = *top;
	enum drbd_fencing_end end =
		drbd_state_fencing_end(at.s, at.c, DRBD_NEW);

	if (!at.conn->new.susp_fen || end == DRBD_FENCING_PENDING)
		return;
	for (at.d = 0; at.d < at.s->ndev; at.d++) {
		at.dev = &at.s->dev[at.d];
		if (at.dev->new.want_new_uuid && end == DRBD_FENCING_OUTDATED)
			after_add(&at, DRBD_DO_NEW_UUID);
	}
	at.dev = NULL;
	after_add(&at, DRBD_DO_CLEAR_SUSP_FEN);
}

/* Call unfence-peer when a peer's disk is the last to become UpToDate. */
static void after_unfence_peer(const struct after_ctx *at)
{
	bool all = at->s->ndev, changed = false;
	unsigned int d;

	for (d = 0; d < at->s->ndev; d++) {
		const struct drbd_state_pd *pd = drbd_state_pd(at->s, d, at->c);

		all = all && at->s->dev[d].new.disk == DRBD_D_UP_TO_DATE &&
		      pd->new.disk == DRBD_D_UP_TO_DATE;
		changed = changed || pd->old.disk != DRBD_D_UP_TO_DATE;
	}
	if (all && changed && at->conn->fencing != DRBD_FENCING_DONT_CARE)
		after_add(at, DRBD_DO_HELPER_UNFENCE);
}

static void after_start_receiver(const struct after_ctx *at)
{
	if (at->conn->old.cstate == DRBD_C_STANDALONE &&
	    at->conn->new.cstate == DRBD_C_UNCONNECTED)
		after_add(at, DRBD_DO_START_RECEIVER);
}

/*
 * A Diskless Primary was demoted. If it had different data than this node, that
 * no longer keeps the local disk from becoming UpToDate.
 */
static bool diskless_primary_demoted(const struct drbd_state_vector *s,
				     unsigned int d)
{
	unsigned int c;

	for (c = 0; c < s->nconn; c++) {
		if (s->conn[c].old.peer_role == DRBD_ROLE_PRIMARY &&
		    s->conn[c].new.peer_role == DRBD_ROLE_SECONDARY &&
		    drbd_state_pd(s, d, c)->new.disk == DRBD_D_DISKLESS)
			return true;
	}
	return false;
}

/* Has a disk lost the quorum that a Diskless Primary relies on? */
static bool diskless_primary_loses_vote(const struct drbd_state_vector *s,
					unsigned int d)
{
	unsigned int c;

	if (!s->dev[d].old.have_quorum || s->dev[d].new.have_quorum ||
	    s->dev[d].new.disk < DRBD_D_INCONSISTENT)
		return false;
	for (c = 0; c < s->nconn; c++) {
		if (s->conn[c].new.peer_role == DRBD_ROLE_PRIMARY &&
		    drbd_state_pd(s, d, c)->new.disk == DRBD_D_DISKLESS)
			return true;
	}
	return false;
}

/*
 * With fencing, a Consistent disk becomes UpToDate when the last peer connects,
 * unless it is a sync target then. That can hit all disks. Has its resync ended
 * with no UpToDate disk to follow, and no absent node that may be newer? The
 * latter must hold for all volumes, as a transaction raises them all.
 */
static bool resync_leaves_all_consistent(const struct drbd_state_vector *s,
					 unsigned int d)
{
	unsigned int i;

	if (s->dev[d].old.disk != DRBD_D_INCONSISTENT ||
	    s->dev[d].new.disk != DRBD_D_CONSISTENT ||
	    drbd_state_has_good_data(s, d, DRBD_NEW))
		return false;
	for (i = 0; i < s->ndev; i++) {
		if (!drbd_state_may_be_up_to_date(s, i))
			return false;
	}
	for (i = 0; i < s->nconn; i++) {
		if (s->conn[i].fencing != DRBD_FENCING_DONT_CARE)
			return true;
	}
	return false;
}

/*
 * A disk may become UpToDate, or members that are not directly connected may
 * have to be outdated. Or a diskless Primary has to see the P_STATE with our
 * loss of quorum before it resumes I/O, which a transaction after it ensures.
 */
static bool needs_lost_peer_twopc(const struct drbd_state_vector *s)
{
	unsigned int d;

	for (d = 0; d < s->ndev; d++) {
		if (s->dev[d].new.disk == DRBD_D_CONSISTENT &&
		    diskless_primary_demoted(s, d))
			return true;
		if (diskless_primary_loses_vote(s, d) ||
		    resync_leaves_all_consistent(s, d))
			return true;
		if (s->dev[d].old.disk == DRBD_D_UP_TO_DATE &&
		    s->dev[d].new.disk == DRBD_D_CONSISTENT)
			return true;
		if (s->new.role == DRBD_ROLE_PRIMARY &&
		    s->old.role == DRBD_ROLE_PRIMARY &&
		    !drbd_state_has_good_data(s, d, DRBD_OLD) &&
		    drbd_state_has_good_data(s, d, DRBD_NEW))
			return true;
	}
	return false;
}

static void after_schedule_twopc(const struct after_ctx *at)
{
	const struct drbd_state_vector *s = at->s;
	bool alone = true;
	unsigned int c;

	if (s->new.susp_uuid)
		after_add(at, DRBD_DO_CLEAR_SUSP_UUID);
	if (needs_lost_peer_twopc(s))
		after_add(at, DRBD_DO_LOST_PEER_TWOPC);
	if (s->new.resume_held)
		after_add(at, DRBD_DO_PRIMARY_RESUME_TWOPC);
	for (c = 0; c < s->nconn; c++)
		alone = alone && s->conn[c].new.cstate < DRBD_C_CONNECTING;
	if (alone)
		after_add(at, DRBD_DO_EXPIRE_TWOPC);
}

typedef void (*step_fn)(const struct after_ctx *at);

/* Run all @steps for each peer in turn, with pd set if @top has a device. */
static void after_steps_per_peer(const struct after_ctx *top,
				 const step_fn *steps, unsigned int n)
{
	struct after_ctx at = *top;
	unsigned int i;

	for (at.c = 0; at.c < at.s->nconn; at.c++) {
		at.conn = &at.s->conn[at.c];
		at.pd = at.dev ? drbd_state_pd(at.s, at.d, at.c) : NULL;
		for (i = 0; i < n; i++)
			steps[i](&at);
	}
}

/* @s is a snapshot taken after drbd_state_immediate_effects(). */
void drbd_state_deferred_effects(const struct drbd_state_vector *s,
				 unsigned int flags, struct drbd_effects *list)
{
	static const step_fn bitmap_steps[] = { after_clear_bitmap };
	static const step_fn pd_steps[] = {
		after_send_uuids, after_data_lost,
		after_attach_or_bitmap_exchange, after_resync_dependents,
		after_bitmap_io, after_send_state, after_missed_new_uuid,
		after_got_stable, after_resync_start_or_end,
	};
	static const step_fn dev_steps[] = {
		after_demotion, after_disk_failed, after_diskless,
		after_md_sync_and_new_uuid,
	};
	static const step_fn conn_steps[] = {
		after_start_receiver, after_fencing_ended, after_unfence_peer,
	};
	struct after_ctx at = { .s = s, .flags = flags, .list = list };
	unsigned int i;

	for (at.d = 0; at.d < s->ndev; at.d++) {
		at.dev = &s->dev[at.d];
		after_steps_per_peer(&at, bitmap_steps,
				     ARRAY_SIZE(bitmap_steps));
		after_steps_per_peer(&at, pd_steps, ARRAY_SIZE(pd_steps));
		if (!s->nconn)
			after_data_lost(&at);
		for (i = 0; i < ARRAY_SIZE(dev_steps); i++)
			dev_steps[i](&at);
	}
	at.dev = NULL;
	after_send_role_and_flush(&at);
	for (i = 0; i < ARRAY_SIZE(conn_steps); i++)
		after_steps_per_peer(&at, &conn_steps[i], 1);
	after_schedule_twopc(&at);
	for (i = 0; i < s->ndev * s->nconn; i++) {
		at.dev = &s->dev[i / s->nconn];
		at.conn = &s->conn[i % s->nconn];
		if (s->pd[i].old.repl != s->pd[i].new.repl)
			after_add_detail(&at, DRBD_DO_COMPLETE, 0,
					 s->pd[i].new.repl);
	}
}
