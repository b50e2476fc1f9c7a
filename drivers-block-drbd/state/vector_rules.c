// SPDX-License-Identifier: GPL-2.0-only
/*
 * The state vector of a resource
 *
 * The state rules cross object boundaries: disk rules look at roles and
 * connections, connection rules at disks. All objects of a resource therefore
 * change state atomically. Each state has two copies. While a change is being
 * prepared, the rest of the driver sees the old copy and the rules can inspect
 * the transition. Aborting needs no undo.
 *
 * Auxiliary flags that the rules modify, such as got_stable, have two copies
 * for the same reason, but do not count as a state change.
 */

#include <linux/string.h>

#include "flag_rules.h"
#include "meta_types.h"
#include "vector_rules.h"

/* Begin a state change, or abort one. */
void drbd_state_begin(struct drbd_state_vector *s)
{
	unsigned int i;

	s->new = s->old;
	for (i = 0; i < s->nconn; i++)
		s->conn[i].new = s->conn[i].old;
	for (i = 0; i < s->ndev; i++)
		s->dev[i].new = s->dev[i].old;
	for (i = 0; i < s->ndev * s->nconn; i++)
		s->pd[i].new = s->pd[i].old;
}

static bool pd_disk_is_there(const struct drbd_pd_vals *pd)
{
	return pd->repl != DRBD_R_OFF && pd->disk != DRBD_D_DISKLESS;
}

/* Does the change concern a disk of volume @d, or add or lose a Primary? */
static bool change_affects_disks(const struct drbd_state_vector *s, unsigned int d)
{
	unsigned int c;

	for (c = 0; c < s->nconn; c++) {
		const struct drbd_state_pd *pd = drbd_state_pd(s, d, c);
		enum drbd_node_role old = s->conn[c].old.peer_role;
		enum drbd_node_role new = s->conn[c].new.peer_role;

		if (old != new && new != DRBD_ROLE_SECONDARY &&
		    (old == DRBD_ROLE_PRIMARY || new == DRBD_ROLE_PRIMARY))
			return true;
		if ((pd_disk_is_there(&pd->old) ||
		     pd_disk_is_there(&pd->new)) &&
		    (pd->old.repl != pd->new.repl ||
		     pd->old.disk != pd->new.disk))
			return true;
	}
	return s->dev[d].old.disk != s->dev[d].new.disk ||
	       (s->old.role != s->new.role && s->new.role == DRBD_ROLE_PRIMARY);
}

/*
 * Record which Primaries stay on our side when a peer's disk goes away. One
 * that we lose afterwards was probably on the other side of the same partition.
 */
static void track_primaries(struct drbd_state_vector *s)
{
	u32 primaries = 0, lost = 0;
	unsigned int i;

	if (s->new.role == DRBD_ROLE_PRIMARY)
		primaries = drbd_node_mask(s->node_id);
	for (i = 0; i < s->nconn; i++) {
		const struct drbd_state_conn *conn = &s->conn[i];

		if (conn->new.peer_role == DRBD_ROLE_PRIMARY)
			primaries |= drbd_node_mask(conn->node_id);
		else if (conn->new.was_primary)
			lost |= drbd_node_mask(conn->node_id);
	}
	for (i = 0; i < s->ndev * s->nconn; i++) {
		struct drbd_state_pd *pd = &s->pd[i];

		if (pd->new.repl != DRBD_R_OFF &&
		    pd->new.disk >= DRBD_D_INCONSISTENT)
			pd->primaries = primaries;
		pd->primaries &= ~lost;
	}
}

/* Commit the new state. */
void drbd_state_publish(struct drbd_state_vector *s)
{
	unsigned int i;

	for (i = 0; i < s->ndev; i++)
		s->dev[i].disks_changed = change_affects_disks(s, i);
	track_primaries(s);
	s->old = s->new;
	for (i = 0; i < s->nconn; i++)
		s->conn[i].old = s->conn[i].new;
	for (i = 0; i < s->ndev; i++)
		s->dev[i].old = s->dev[i].new;
	for (i = 0; i < s->ndev * s->nconn; i++)
		s->pd[i].old = s->pd[i].new;
}

/*
 * Copy the state for deferred work, before it is published. The arrays of @to
 * must be as large as those of @from.
 */
void drbd_state_snapshot(struct drbd_state_vector *to,
			 const struct drbd_state_vector *from)
{
	struct drbd_state_conn *conn = to->conn;
	struct drbd_state_dev *dev = to->dev;
	struct drbd_state_pd *pd = to->pd;

	*to = *from;
	to->conn = memcpy(conn, from->conn, from->nconn * sizeof(*conn));
	to->dev = memcpy(dev, from->dev, from->ndev * sizeof(*dev));
	to->pd = memcpy(pd, from->pd, from->ndev * from->nconn * sizeof(*pd));
}

/* Propose a connection state. Anything below Connected implies Off. */
void drbd_state_set_cstate(struct drbd_state_vector *s, unsigned int c,
			   enum drbd_cstate cstate)
{
	unsigned int d;

	s->conn[c].new.cstate = cstate;
	if (cstate == DRBD_C_CONNECTED)
		return;
	for (d = 0; d < s->ndev; d++)
		drbd_state_pd(s, d, c)->new.repl = DRBD_R_OFF;
}

/* drbd_state_*_event(): has a state changed that is reported to user space? */
bool drbd_state_res_event(const struct drbd_state_vector *s)
{
	const struct drbd_res_vals *o = &s->old, *n = &s->new;

	return o->role != n->role || o->susp_user != n->susp_user ||
	       o->susp_nod != n->susp_nod || o->susp_quorum != n->susp_quorum ||
	       o->susp_uuid != n->susp_uuid || o->fail_io != n->fail_io ||
	       drbd_state_susp_fen(s, DRBD_OLD) !=
		       drbd_state_susp_fen(s, DRBD_NEW);
}

bool drbd_state_conn_event(const struct drbd_state_conn *conn)
{
	return conn->old.cstate != conn->new.cstate ||
	       conn->old.peer_role != conn->new.peer_role;
}

bool drbd_state_dev_event(const struct drbd_state_dev *dev)
{
	return dev->old.disk != dev->new.disk ||
	       dev->old.have_quorum != dev->new.have_quorum;
}

bool drbd_state_pd_event(const struct drbd_state_pd *pd)
{
	const struct drbd_pd_vals *o = &pd->old, *n = &pd->new;

	return o->disk != n->disk || o->repl != n->repl ||
	       o->resync_susp_user != n->resync_susp_user ||
	       o->resync_susp_peer != n->resync_susp_peer ||
	       o->resync_susp_dependency != n->resync_susp_dependency ||
	       o->resync_susp_other_c != n->resync_susp_other_c ||
	       o->resync_susp_max_parallel != n->resync_susp_max_parallel;
}

static bool state_pd_changed(const struct drbd_state_pd *pd)
{
	const struct drbd_pd_vals *o = &pd->old, *n = &pd->new;

	return drbd_state_pd_event(pd) ||
	       o->resync_active != n->resync_active ||
	       o->replication != n->replication ||
	       o->peer_replication != n->peer_replication ||
	       o->replication_early != n->replication_early;
}

bool drbd_state_changed(const struct drbd_state_vector *s)
{
	unsigned int i;

	if (drbd_state_res_event(s))
		return true;
	for (i = 0; i < s->nconn; i++) {
		if (drbd_state_conn_event(&s->conn[i]) ||
		    s->conn[i].old.susp_fen != s->conn[i].new.susp_fen)
			return true;
	}
	for (i = 0; i < s->ndev; i++) {
		if (drbd_state_dev_event(&s->dev[i]) ||
		    s->dev[i].old.quorum != s->dev[i].new.quorum)
			return true;
	}
	for (i = 0; i < s->ndev * s->nconn; i++) {
		if (state_pd_changed(&s->pd[i]))
			return true;
	}
	return false;
}

/* Is there anything to process? False means DRBD_SS_NOTHING_TO_DO. */
bool drbd_state_change_pending(const struct drbd_state_vector *s,
			       unsigned int flags)
{
	unsigned int i;

	if ((flags & DRBD_CHG_FORCE_RECALC) || drbd_state_changed(s))
		return true;
	for (i = 0; i < s->ndev * s->nconn; i++) {
		if (s->pd[i].old.got_stable)
			return true;
	}
	return false;
}

bool drbd_repl_is_target(enum drbd_repl repl)
{
	return repl == DRBD_R_SYNC_TARGET || repl == DRBD_R_PAUSED_SYNC_T;
}

bool drbd_repl_is_source(enum drbd_repl repl)
{
	return repl == DRBD_R_SYNC_SOURCE || repl == DRBD_R_PAUSED_SYNC_S;
}

bool drbd_repl_is_sync(enum drbd_repl repl)
{
	return drbd_repl_is_source(repl) || drbd_repl_is_target(repl);
}

/* Unlike drbd_repl_is_sync(), this includes online verify. */
bool drbd_repl_in_resync(enum drbd_repl repl)
{
	return repl >= DRBD_R_SYNC_SOURCE && repl <= DRBD_R_PAUSED_SYNC_T;
}

bool drbd_repl_is_verify(enum drbd_repl repl)
{
	return repl == DRBD_R_VERIFY_S || repl == DRBD_R_VERIFY_T;
}

/* Connected, with no resync. An online verify does not affect replication. */
bool drbd_repl_is_steady(enum drbd_repl repl)
{
	return repl == DRBD_R_ESTABLISHED || drbd_repl_is_verify(repl);
}

bool drbd_state_susp_fen(const struct drbd_state_vector *s,
			 enum drbd_state_when when)
{
	unsigned int c;

	for (c = 0; c < s->nconn; c++) {
		if (drbd_state_vals(&s->conn[c], when)->susp_fen)
			return true;
	}
	return false;
}

bool drbd_state_suspended(const struct drbd_state_vector *s,
			  enum drbd_state_when when)
{
	const struct drbd_res_vals *res = drbd_state_vals(s, when);

	return res->susp_user || res->susp_nod || res->susp_quorum ||
	       res->susp_uuid || drbd_state_susp_fen(s, when);
}

bool drbd_state_all_quorate(const struct drbd_state_vector *s,
			    enum drbd_state_when when)
{
	unsigned int d;

	for (d = 0; d < s->ndev; d++) {
		if (!drbd_state_vals(&s->dev[d], when)->have_quorum)
			return false;
	}
	return true;
}

/*
 * Does a Primary go on without the detached disk @d? It does not fence a node
 * that is connected. A disk that is detached after the promotion stores that it
 * is Outdated, unless it hangs; see md_data_flags().
 */
bool drbd_state_escapes_fencing(const struct drbd_state_vector *s,
				unsigned int d)
{
	unsigned int c;

	if (s->dev[d].new.disk > DRBD_D_FAILED)
		return false;
	if (s->new.role != DRBD_ROLE_PRIMARY && !drbd_state_peer_is_primary(s))
		return false;
	for (c = 0; c < s->nconn; c++) {
		if (s->conn[c].fencing != DRBD_FENCING_DONT_CARE &&
		    s->conn[c].new.cstate == DRBD_C_CONNECTED &&
		    drbd_state_pd(s, d, c)->new.disk == DRBD_D_UP_TO_DATE)
			return true;
	}
	return false;
}

/* Is any peer Primary in the proposed state? */
bool drbd_state_peer_is_primary(const struct drbd_state_vector *s)
{
	unsigned int c;

	for (c = 0; c < s->nconn; c++) {
		if (s->conn[c].new.peer_role == DRBD_ROLE_PRIMARY)
			return true;
	}
	return false;
}

/*
 * If disk @d follows a Primary with protocol A or B, it may lag. Returns the
 * mask of the peers that may then get ahead of it within its generation: the
 * Primary, those that it can reach, and those that are due for a resync to @d.
 * For any other, the Primary starts a new generation before it writes.
 */
u64 drbd_state_may_overtake(const struct drbd_state_vector *s, unsigned int d)
{
	u64 members = s->new.members | s->reached;
	bool lags = false;
	u64 nodes = 0;
	unsigned int c;

	for (c = 0; c < s->nconn; c++) {
		const struct drbd_state_pd *pd = drbd_state_pd(s, d, c);
		const struct drbd_state_conn *conn = &s->conn[c];
		u64 node = drbd_node_mask(conn->node_id);

		/* A Primary with another UUID may be our own predecessor. */
		if (conn->new.peer_role == DRBD_ROLE_PRIMARY && conn->async &&
		    drbd_uuid_equal(pd->current_uuid, s->dev[d].current_uuid))
			lags = true;
		if (pd->bitmap && (members & node || pd->bitmap_uuid))
			nodes |= node;
	}
	return lags && s->dev[d].new.disk >= DRBD_D_INCONSISTENT ? nodes : 0;
}

/* Can fencing let the peer @c resume I/O alone, be it by restoring quorum? */
bool drbd_state_relies_on_fencing(const struct drbd_state_vector *s,
				  unsigned int c)
{
	if (s->conn[c].fencing == DRBD_FENCING_RESOURCE_ONLY)
		return s->quorum_alone;
	return s->conn[c].fencing == DRBD_FENCING_RESOURCE_AND_STONITH;
}

/* May the lost peer @c be a Primary that depends on fencing this node? */
bool drbd_state_may_fence_us(const struct drbd_state_vector *s, unsigned int c)
{
	return s->conn[c].old.may_be_primary &&
	       s->conn[c].old.cstate < DRBD_C_CONNECTED &&
	       drbd_state_relies_on_fencing(s, c);
}

/*
 * Is a lost Primary reconnecting as a Secondary, with no other one still away?
 * Its fence-peer helper may have outdated our disks. keep_disk_fenced() need no
 * longer enforce that, so they may ask the other peers for a resync. Any other
 * peer may have fenced us too, for a promotion or before our restart. That ends
 * once all peers are connected, and none but the last is Primary: an older link
 * may be half open. It also ends when a second Primary connects, as only a
 * resync can make the disks UpToDate then.
 */
bool drbd_state_fencer_returns(const struct drbd_state_vector *s)
{
	bool returns = false, fencing = false, all = true;
	bool had_primary = false, new_primary = false;
	unsigned int c;

	for (c = 0; c < s->nconn; c++) {
		if (s->conn[c].old.peer_role == DRBD_ROLE_PRIMARY)
			had_primary = true;
		else if (s->conn[c].new.peer_role == DRBD_ROLE_PRIMARY)
			new_primary = true;
	}
	if (had_primary && new_primary)
		return true;
	for (c = 0; c < s->nconn; c++) {
		const struct drbd_state_conn *conn = &s->conn[c];

		fencing |= conn->fencing != DRBD_FENCING_DONT_CARE;
		all &= conn->new.cstate == DRBD_C_CONNECTED &&
		       conn->old.peer_role != DRBD_ROLE_PRIMARY;
		if (!drbd_state_may_fence_us(s, c))
			continue;
		if (conn->old.cstate != DRBD_C_CONNECTING ||
		    conn->new.cstate != DRBD_C_CONNECTED)
			return false;
		returns |= conn->new.peer_role == DRBD_ROLE_SECONDARY;
	}
	return returns || (fencing && all);
}

/*
 * Is reconciliation after the loss of a Primary pending? Until the remaining
 * nodes agree on its last writes, none of them knows that it has them all.
 */
bool drbd_state_hold_active(const struct drbd_state_vector *s)
{
	unsigned int i;

	for (i = 0; i < s->nconn; i++) {
		if (s->conn[i].new.lost_primary_notice)
			return true;
	}
	for (i = 0; i < s->ndev * s->nconn; i++) {
		if (s->pd[i].new.reconcile_owed ||
		    s->pd[i].new.reconcile_running)
			return true;
	}
	return false;
}

/*
 * The resync dependency as reported to the peer and to user space. An
 * Inconsistent sync source waits for its own resync.
 */
bool drbd_state_resync_susp_dep(const struct drbd_state_vector *s,
				unsigned int d, unsigned int c,
				enum drbd_state_when when)
{
	const struct drbd_pd_vals *pd =
		drbd_state_vals(drbd_state_pd(s, d, c), when);

	return pd->resync_susp_dependency || pd->resync_susp_other_c ||
	       (drbd_repl_is_source(pd->repl) &&
		drbd_state_vals(&s->dev[d], when)->disk <= DRBD_D_INCONSISTENT);
}

bool drbd_state_resync_suspended(const struct drbd_state_vector *s,
				 unsigned int d, unsigned int c,
				 enum drbd_state_when when)
{
	const struct drbd_pd_vals *pd =
		drbd_state_vals(drbd_state_pd(s, d, c), when);

	return pd->resync_susp_user || pd->resync_susp_peer ||
	       pd->resync_susp_max_parallel ||
	       drbd_state_resync_susp_dep(s, d, c, when);
}

/* Is there UpToDate data to read, locally or on a peer? */
bool drbd_state_has_good_data(const struct drbd_state_vector *s, unsigned int d,
			      enum drbd_state_when when)
{
	unsigned int c;

	if (drbd_state_vals(&s->dev[d], when)->disk == DRBD_D_UP_TO_DATE)
		return true;
	for (c = 0; c < s->nconn; c++) {
		const struct drbd_pd_vals *pd =
			drbd_state_vals(drbd_state_pd(s, d, c), when);

		if (drbd_state_vals(&s->conn[c], when)->allow_remote_read &&
		    pd->disk == DRBD_D_UP_TO_DATE)
			return true;
	}
	return false;
}

/*
 * Is a lost peer yet to be fenced? With 8.4, the new UUID does not wait. Nor
 * does it for a peer that has never connected: the promote command has already
 * tried to fence that one.
 */
static bool fencing_pending(const struct drbd_state_vector *s, unsigned int d)
{
	unsigned int c;

	for (c = 0; c < s->nconn; c++) {
		if (s->conn[c].old.susp_fen &&
		    !drbd_state_conn_is_84(&s->conn[c]) &&
		    drbd_state_pd(s, d, c)->old.disk == DRBD_D_UNKNOWN)
			return true;
	}
	return false;
}

/*
 * Is a new current UUID due and possible? Without good data no disk would store
 * it. Without quorum, or before all lost peers are fenced, another node may be
 * promoted. A new UUID here would then cause a split brain without any write.
 */
bool drbd_state_must_rotate_uuid(const struct drbd_state_vector *s,
				 unsigned int d)
{
	return s->dev[d].old.want_new_uuid && s->dev[d].old.have_quorum &&
	       !fencing_pending(s, d) &&
	       drbd_state_has_good_data(s, d, DRBD_OLD);
}

/*
 * Must new I/O wait? During bitmap exchange or disk negotiation it is not known
 * which blocks a write would put out of sync. That includes a Negotiating peer:
 * it gets no writes yet, but may already have been found to be in sync. From
 * protocol 96 on, a sync source need not wait, as it can send P_OUT_OF_SYNC.
 */
bool drbd_state_blocks_new_io(const struct drbd_state_vector *s, unsigned int d,
			      enum drbd_state_when when)
{
	enum drbd_disk disk = drbd_state_vals(&s->dev[d], when)->disk;
	unsigned int c;

	if (disk == DRBD_D_ATTACHING || disk == DRBD_D_NEGOTIATING)
		return true;
	for (c = 0; c < s->nconn; c++) {
		const struct drbd_pd_vals *pd =
			drbd_state_vals(drbd_state_pd(s, d, c), when);

		if (pd->disk == DRBD_D_NEGOTIATING ||
		    pd->repl == DRBD_R_WF_BITMAP_T ||
		    pd->repl == DRBD_R_WF_SYNC_UUID ||
		    (pd->repl == DRBD_R_WF_BITMAP_S &&
		     s->conn[c].protocol < 96))
			return true;
	}
	return false;
}

bool drbd_state_fails_io(const struct drbd_state_vector *s, unsigned int d,
			 enum drbd_state_when when)
{
	return (!s->suspend_on_no_quorum &&
		!drbd_state_vals(&s->dev[d], when)->have_quorum) ||
	       (!s->suspend_on_no_data &&
		!drbd_state_has_good_data(s, d, when)) ||
	       drbd_state_vals(s, when)->fail_io;
}

/*
 * A node is stable if it is Primary or has no Primary neighbor. Unless there
 * are two Primaries, its data then does not change through another's writes.
 */
bool drbd_state_device_stable(const struct drbd_state_vector *s, unsigned int d,
			      enum drbd_state_when when)
{
	unsigned int c;

	if (drbd_state_vals(s, when)->role == DRBD_ROLE_PRIMARY)
		return true;
	for (c = 0; c < s->nconn; c++) {
		const struct drbd_state_pd *pd = drbd_state_pd(s, d, c);
		const struct drbd_state_conn *conn = &s->conn[c];

		if (drbd_state_vals(pd, when)->repl >= DRBD_R_ESTABLISHED &&
		    drbd_state_vals(conn, when)->peer_role == DRBD_ROLE_PRIMARY)
			return false;
	}
	return true;
}

/*
 * Are writes replicated to this peer with their data? In WFBitMapS, only if the
 * target has asked for them, or has chosen to always get them. It may finish a
 * resync even before this node has become SyncSource.
 */
bool drbd_state_replicates(const struct drbd_pd_vals *pd)
{
	return pd->disk == DRBD_D_UP_TO_DATE ||
	       (pd->disk == DRBD_D_INCONSISTENT && pd->replication &&
		pd->repl >= DRBD_R_ESTABLISHED && pd->repl < DRBD_R_AHEAD &&
		(pd->repl != DRBD_R_WF_BITMAP_S || pd->replication_early));
}

/*
 * May resync requests to source @c depend on this Primary's writes?
 *
 * A Primary asks its sync source to wait until it has received all writes so
 * far. A peer that gets no writes, such as an Outdated one, may wait in vain.
 * So it is not asked to if no writes are possible, or for online verify, which
 * changes no data. In the remaining case its data could undo writes, and
 * drbd_state_resync_rolls_back() keeps the resync from it paused.
 */
bool drbd_state_source_follows(const struct drbd_state_vector *s,
			       unsigned int d, unsigned int c,
			       enum drbd_state_when when)
{
	const struct drbd_pd_vals *pd =
		drbd_state_vals(drbd_state_pd(s, d, c), when);

	return drbd_state_replicates(pd) ||
	       (!drbd_repl_is_verify(pd->repl) &&
		drbd_state_has_good_data(s, d, when));
}

/*
 * Predicates on disk states, shared by the state rules
 *
 * UpToDate asserts that no node has a newer write. That is only safe if each
 * node that could have one is either connected or known not to have it; the
 * metadata records what was last seen of disconnected nodes. This is only
 * enforced for peers with a fencing policy, and for any peer with which a
 * reconciliation is pending. Conversely, a disk must not be marked Outdated
 * while a Primary writes to it.
 */

#define CLAMP(_dmin, _dmax, _pmin, _pmax) {	\
	.disk_min = DRBD_D_##_dmin,		\
	.disk_max = DRBD_D_##_dmax,		\
	.pdsk_min = DRBD_D_##_pmin,		\
	.pdsk_max = DRBD_D_##_pmax,		\
}

static const struct drbd_state_clamp clamps[] = {
	[DRBD_R_OFF] = CLAMP(DISKLESS, UP_TO_DATE, INCONSISTENT, UNKNOWN),
	[DRBD_R_ESTABLISHED] = CLAMP(DISKLESS, UP_TO_DATE, DISKLESS, UP_TO_DATE),
	[DRBD_R_STARTING_SYNC_S] = CLAMP(INCONSISTENT, UP_TO_DATE, INCONSISTENT, CONSISTENT),
	[DRBD_R_STARTING_SYNC_T] = CLAMP(INCONSISTENT, OUTDATED, INCONSISTENT, UP_TO_DATE),
	[DRBD_R_WF_BITMAP_S] = CLAMP(INCONSISTENT, UP_TO_DATE, INCONSISTENT, CONSISTENT),
	[DRBD_R_WF_BITMAP_T] = CLAMP(INCONSISTENT, OUTDATED, INCONSISTENT, UP_TO_DATE),
	[DRBD_R_WF_SYNC_UUID] = CLAMP(INCONSISTENT, OUTDATED, INCONSISTENT, UP_TO_DATE),
	[DRBD_R_SYNC_SOURCE] = CLAMP(INCONSISTENT, UP_TO_DATE, INCONSISTENT, INCONSISTENT),
	[DRBD_R_SYNC_TARGET] = CLAMP(INCONSISTENT, INCONSISTENT, INCONSISTENT, UP_TO_DATE),
	[DRBD_R_VERIFY_S] = CLAMP(INCONSISTENT, UP_TO_DATE, INCONSISTENT, UP_TO_DATE),
	[DRBD_R_VERIFY_T] = CLAMP(INCONSISTENT, UP_TO_DATE, INCONSISTENT, UP_TO_DATE),
	[DRBD_R_PAUSED_SYNC_S] = CLAMP(INCONSISTENT, UP_TO_DATE, INCONSISTENT, CONSISTENT),
	[DRBD_R_PAUSED_SYNC_T] = CLAMP(INCONSISTENT, INCONSISTENT, INCONSISTENT, UP_TO_DATE),
	[DRBD_R_AHEAD] = CLAMP(INCONSISTENT, UP_TO_DATE, INCONSISTENT, CONSISTENT),
	[DRBD_R_BEHIND] = CLAMP(INCONSISTENT, OUTDATED, INCONSISTENT, UP_TO_DATE),
};

/* The disk states that are compatible with replication state @repl */
const struct drbd_state_clamp *drbd_repl_disk_limits(enum drbd_repl repl)
{
	return &clamps[repl];
}

/*
 * Is there a connected diskless Primary with a different current UUID? It has
 * continued with the data of nodes that are not connected to this one. A
 * Primary that reported no UUID has seen no data yet and does not count.
 */
bool drbd_state_foreign_primary(const struct drbd_state_vector *s,
				unsigned int d)
{
	unsigned int c;

	for (c = 0; c < s->nconn; c++) {
		const struct drbd_state_pd *pd = drbd_state_pd(s, d, c);

		if (s->conn[c].new.peer_role == DRBD_ROLE_PRIMARY &&
		    pd->new.disk < DRBD_D_NEGOTIATING && pd->current_uuid &&
		    !drbd_uuid_equal(pd->current_uuid, s->dev[d].current_uuid))
			return true;
	}
	return false;
}

/* True if peer @node_id cannot have newer data without us knowing. */
static bool node_cannot_be_newer(const struct drbd_state_vector *s,
				 unsigned int d, int node_id)
{
	u32 slot = s->dev[d].slot_flags[node_id];
	enum drbd_disk pdsk = DRBD_D_UNKNOWN;
	bool bitmap = true;
	unsigned int c;

	for (c = 0; c < s->nconn; c++) {
		const struct drbd_state_pd *pd = drbd_state_pd(s, d, c);

		if (s->conn[c].node_id != node_id)
			continue;
		pdsk = pd->new.disk;
		bitmap = pd->bitmap;
	}
	if (pdsk >= DRBD_D_INCONSISTENT && pdsk != DRBD_D_UNKNOWN)
		return true;
	if (pdsk == DRBD_D_DISKLESS && !(slot & DRBD_MDF_PEER_DEVICE_SEEN))
		return true;
	return !bitmap || (slot & DRBD_MDF_PEER_OUTDATED);
}

/* Does a disk with data start to connect to a disk that it has never seen? */
bool drbd_state_adds_disk(const struct drbd_state_vector *s, unsigned int d)
{
	unsigned int c;

	for (c = 0; c < s->nconn; c++) {
		const struct drbd_state_conn *conn = &s->conn[c];
		u32 slot = s->dev[d].slot_flags[conn->node_id];

		if (conn->old.cstate == DRBD_C_STANDALONE &&
		    conn->new.cstate == DRBD_C_UNCONNECTED &&
		    slot & DRBD_MDF_HAVE_BITMAP &&
		    !(slot & DRBD_MDF_PEER_DEVICE_SEEN))
			return s->dev[d].new.disk >= DRBD_D_OUTDATED;
	}
	return false;
}

/* May a Consistent disk become UpToDate? */
bool drbd_state_may_be_up_to_date(const struct drbd_state_vector *s,
				  unsigned int d)
{
	int node;

	if (drbd_state_hold_active(s) || drbd_state_foreign_primary(s, d))
		return false;
	for (node = 0; node < DRBD_NODES; node++) {
		u32 slot = s->dev[d].slot_flags[node];

		if (node == s->node_id || !(slot & DRBD_MDF_PEER_FENCING) ||
		    !(slot & (DRBD_MDF_HAVE_BITMAP | DRBD_MDF_NODE_EXISTS)))
			continue;
		if (!node_cannot_be_newer(s, d, node))
			return false;
	}
	return true;
}

static bool repl_outdates(enum drbd_repl repl)
{
	return repl == DRBD_R_WF_SYNC_UUID || repl == DRBD_R_WF_BITMAP_T ||
	       repl == DRBD_R_STARTING_SYNC_T || repl == DRBD_R_BEHIND ||
	       drbd_repl_is_target(repl);
}

/*
 * A disk may not become Outdated while a Primary writes to it, other than for a
 * resync, or when a diskless Primary connects, which may know of newer data.
 * So a Primary cannot invalidate its own disk from its only DRBD 9 peer. With a
 * second good peer it can, as the disk then becomes Inconsistent, not Outdated.
 * A disk that leaves another Primary, or misses its writes, may be outdated too.
 */
bool drbd_state_may_be_outdated(const struct drbd_state_vector *s,
				unsigned int d)
{
	bool primary = s->new.role == DRBD_ROLE_PRIMARY;
	bool neighbor = false, target = false;
	unsigned int c;

	for (c = 0; c < s->nconn; c++) {
		const struct drbd_state_pd *pd = drbd_state_pd(s, d, c);

		if (primary) {
			if (pd->new.disk == DRBD_D_UP_TO_DATE &&
			    (pd->new.repl == DRBD_R_WF_BITMAP_T ||
			     (pd->new.repl == DRBD_R_STARTING_SYNC_T &&
			      drbd_state_conn_is_84(&s->conn[c]))))
				return true;
			continue;
		}
		if (repl_outdates(pd->new.repl))
			target = true;
		if (s->conn[c].old.peer_role == DRBD_ROLE_PRIMARY &&
		    pd->old.repl != DRBD_R_OFF && pd->new.repl == DRBD_R_OFF)
			return true;
		if (pd->new.repl == DRBD_R_OFF ||
		    s->conn[c].new.peer_role != DRBD_ROLE_PRIMARY)
			continue;
		neighbor = true;
		if (pd->new.disk == DRBD_D_DISKLESS &&
		    pd->old.repl == DRBD_R_OFF &&
		    pd->new.repl == DRBD_R_ESTABLISHED)
			return true;
	}
	return !primary && (!neighbor || target || s->weak);
}

/*
 * An 8.4 source keeps replicating while its target waits for the resync after a
 * resize. So that disk has all writes, although it is Outdated.
 */
bool drbd_state_outdated_by_resize(const struct drbd_state_dev *dev,
				   const struct drbd_state_pd *pd)
{
	return pd->old.repl == DRBD_R_WF_SYNC_UUID && pd->old.lacks_new_area &&
	       dev->new.disk == DRBD_D_OUTDATED &&
	       drbd_uuid_equal(pd->current_uuid, dev->current_uuid);
}

/*
 * Does this node miss the writes of a Primary that only its peers are connected
 * to? Having the same current UUID as a peer then does not make the disk
 * UpToDate. A peer that is itself Primary always reports that it is stable,
 * even if it gets the writes of another one, so check for that separately.
 */
bool drbd_state_misses_primary(const struct drbd_state_vector *s,
			       unsigned int d)
{
	const struct drbd_state_pd *pd;

	drbd_state_for_each_pd(s, d, pd) {
		if (pd->new.disk == DRBD_D_UP_TO_DATE && !pd->stable)
			return s->weak;
	}
	return s->weak && drbd_state_peer_is_primary(s);
}

/*
 * Does it take a resync to make the Outdated disk UpToDate? A Primary that is
 * already connected leaves it out of writes until our P_STATE arrives, so equal
 * UUIDs prove nothing. An 8.4 peer cannot be asked for such a resync.
 */
bool drbd_state_needs_resync(const struct drbd_state_vector *s, unsigned int d)
{
	unsigned int c;

	for (c = 0; c < s->nconn; c++) {
		if (s->conn[c].old.peer_role == DRBD_ROLE_PRIMARY &&
		    s->conn[c].new.peer_role == DRBD_ROLE_PRIMARY &&
		    !drbd_state_conn_is_84(&s->conn[c]))
			return s->dev[d].old.disk == DRBD_D_OUTDATED;
	}
	return false;
}

/*
 * Is it known that no other member has good data on device @d? Without quorum,
 * the members may lack the @primaries.
 */
static bool only_good_disk(const struct drbd_state_vector *s, unsigned int d,
			   u64 primaries)
{
	u64 others = (s->new.members | primaries) & ~drbd_node_mask(s->node_id);
	unsigned int c;

	for (c = 0; c < s->nconn; c++) {
		const struct drbd_state_pd *pd = drbd_state_pd(s, d, c);
		enum drbd_repl repl = pd->new.repl;

		if (!pd->bitmap || repl == DRBD_R_WF_BITMAP_S ||
		    pd->new.disk == DRBD_D_INCONSISTENT ||
		    pd->new.disk == DRBD_D_OUTDATED ||
		    (pd->new.disk <= DRBD_D_FAILED && repl != DRBD_R_OFF))
			others &= ~drbd_node_mask(s->conn[c].node_id);
	}
	return !others;
}

/*
 * Outdate the local disks because a Primary is not directly connected. Skip the
 * volumes whose only good disk is here: that Primary cannot write to them, and
 * no UpToDate disk would be left. But if that is true for all volumes, outdate
 * them anyway, as an Outdated disk is what keeps this node from being promoted.
 */
void drbd_state_outdate_weak_disks(struct drbd_state_vector *s, u64 primaries)
{
	bool all = true;
	unsigned int d;

	for (d = 0; d < s->ndev; d++)
		all = all && only_good_disk(s, d, primaries);
	for (d = 0; d < s->ndev; d++) {
		if (s->dev[d].new.disk < DRBD_D_INCONSISTENT &&
		    !only_good_disk(s, d, primaries))
			s->dev[d].outdate_missed = true;
		if (s->dev[d].new.disk > DRBD_D_OUTDATED &&
		    (all || !only_good_disk(s, d, primaries)))
			s->dev[d].new.disk = DRBD_D_OUTDATED;
	}
}

/* Does this change lose a Primary other than by a graceful disconnect? */
bool drbd_state_lost_primary(const struct drbd_state_conn *conn,
			     unsigned int flags)
{
	if (conn->old.peer_role != DRBD_ROLE_PRIMARY ||
	    conn->old.cstate != DRBD_C_CONNECTED)
		return false;
	return (conn->new.cstate >= DRBD_C_TIMEOUT &&
		conn->new.cstate <= DRBD_C_PROTOCOL_ERROR) ||
	       (conn->new.cstate == DRBD_C_DISCONNECTING &&
		(flags & DRBD_CHG_HARD));
}

/*
 * After the loss of a Primary, is the local data known to be the newest? It is
 * if neither the Primary nor a connected peer is Consistent or UpToDate. An
 * Inconsistent peer may have got one more write, which a resync will undo.
 * Absent nodes are not considered.
 */
bool drbd_state_has_newest_data(const struct drbd_state_vector *s,
				unsigned int d, unsigned int flags)
{
	bool lost = false;
	unsigned int c;

	for (c = 0; c < s->nconn; c++) {
		const struct drbd_state_pd *pd = drbd_state_pd(s, d, c);

		if (drbd_state_lost_primary(&s->conn[c], flags)) {
			if (pd->old.disk > DRBD_D_OUTDATED)
				return false;
			lost = true;
		} else if (pd->new.disk >= DRBD_D_CONSISTENT) {
			return false;
		}
	}
	return lost;
}

/*
 * Was peer @c left out when the good disks adopted this Primary's UUID? A third
 * node can still make it UpToDate. Even if no write has used that UUID, the
 * next one would then be in the old generation on that peer.
 */
bool drbd_state_peer_missed_uuid(const struct drbd_state_vector *s,
				 unsigned int d, unsigned int c)
{
	const struct drbd_state_pd *pd = drbd_state_pd(s, d, c);

	return s->new.role == DRBD_ROLE_PRIMARY &&
	       (pd->old.disk == DRBD_D_OUTDATED ||
		pd->old.disk == DRBD_D_CONSISTENT) &&
	       drbd_state_has_good_data(s, d, DRBD_OLD) &&
	       !drbd_uuid_equal(pd->current_uuid, s->dev[d].exposed_uuid);
}

/*
 * The peer becomes Consistent, so it will miss our writes. Either its vote for
 * our promotion has overtaken that report, or it has finished a resync, but has
 * the current UUID of another Primary; see distrust_peer().
 */
bool drbd_state_peer_distrusted(const struct drbd_state_dev *dev,
				const struct drbd_state_pd *pd)
{
	bool same = drbd_uuid_equal(pd->current_uuid, dev->exposed_uuid);
	/* Unless it was left behind, our UUID may be on its way there. */
	bool follows = dev->new.disk == DRBD_D_UP_TO_DATE && !pd->bitmap_uuid;

	if (pd->old.repl < DRBD_R_ESTABLISHED ||
	    pd->new.disk != DRBD_D_CONSISTENT)
		return false;
	if (pd->old.disk == DRBD_D_UP_TO_DATE)
		return same || follows;
	return !same && pd->old.disk < pd->new.disk;
}

/* Does access to data return through a peer that lacks the exposed UUID? */
bool drbd_state_uuid_declined(const struct drbd_state_vector *s, unsigned int d)
{
	const struct drbd_state_pd *pd;

	drbd_state_for_each_pd(s, d, pd) {
		if (drbd_repl_is_steady(pd->old.repl) &&
		    pd->new.disk == DRBD_D_UP_TO_DATE &&
		    !drbd_uuid_equal(pd->current_uuid, s->dev[d].exposed_uuid))
			return !drbd_state_has_good_data(s, d, DRBD_OLD);
	}
	return false;
}

/*
 * Would a resync from peer @c roll back this Primary's writes?
 *
 * A disk attached to a Primary may be older than that of a peer which itself
 * lags, or lacks writes that go to another peer, as any may that is not
 * UpToDate. The resync from that peer must wait until it has caught up.
 */
bool drbd_state_resync_rolls_back(const struct drbd_state_vector *s,
				  unsigned int d, unsigned int c)
{
	const struct drbd_state_pd *pd = drbd_state_pd(s, d, c);

	if (s->new.role != DRBD_ROLE_PRIMARY)
		return false;
	if ((pd->new.disk != DRBD_D_UP_TO_DATE ||
	     drbd_state_peer_missed_uuid(s, d, c)) &&
	    drbd_state_has_good_data(s, d, DRBD_NEW))
		return true;
	return pd->lags &&
	       !drbd_uuid_equal(s->dev[d].current_uuid, s->dev[d].exposed_uuid);
}

/*
 * Is there newer data than that of peer @c? It may be on an UpToDate peer, or
 * be the exposed generation, even if its disks have been outdated or lost.
 * Always false unless this node is a diskless Secondary.
 */
bool drbd_state_peer_superseded(const struct drbd_state_vector *s,
				unsigned int d, unsigned int c)
{
	u64 newer = drbd_state_pd(s, d, c)->newer_peers;
	unsigned int other;

	if (drbd_state_pd(s, d, c)->left_behind)
		return true;
	for (other = 0; newer && other < s->nconn; other++) {
		if (newer & drbd_node_mask(s->conn[other].node_id) &&
		    drbd_state_pd(s, d, other)->new.disk == DRBD_D_UP_TO_DATE)
			return true;
	}
	return false;
}

/* Mask of the nodes that are not UpToDate peers in the committed state */
u64 drbd_state_stale_peers(const struct drbd_state_vector *s, unsigned int d)
{
	u64 good = 0;
	unsigned int c;

	for (c = 0; c < s->nconn; c++) {
		if (drbd_state_pd(s, d, c)->old.disk == DRBD_D_UP_TO_DATE)
			good |= drbd_node_mask(s->conn[c].node_id);
	}
	return ~good;
}

/* Is the connection to @node being torn down, by the committed state? */
bool drbd_state_conn_closing(const struct drbd_state_vector *s, int node)
{
	unsigned int c;

	for (c = 0; c < s->nconn; c++) {
		enum drbd_cstate cstate = s->conn[c].old.cstate;

		if (s->conn[c].node_id == node)
			return cstate == DRBD_C_DISCONNECTING ||
			       (cstate >= DRBD_C_TIMEOUT &&
				cstate <= DRBD_C_TEAR_DOWN);
	}
	return false;
}

/*
 * Mask of the peers whose UUIDs were compared after the last Primary went away,
 * according to the committed state. The P_PEER_ACK of a write that was held
 * until the demotion arrives after that comparison; if it omits one of these
 * peers, the comparison must be repeated. That comparison may have made an
 * Outdated or Consistent disk UpToDate, and its P_STATE may be on its way.
 */
u64 drbd_state_compared_peers(const struct drbd_state_vector *s, unsigned int d)
{
	u64 nodes = ~drbd_state_stale_peers(s, d);
	unsigned int c;

	if (s->old.role == DRBD_ROLE_PRIMARY ||
	    s->dev[d].old.disk != DRBD_D_UP_TO_DATE ||
	    !drbd_state_device_stable(s, d, DRBD_OLD))
		return 0;
	for (c = 0; c < s->nconn; c++) {
		const struct drbd_pd_vals *pd = &drbd_state_pd(s, d, c)->old;

		if (pd->repl == DRBD_R_ESTABLISHED &&
		    (pd->disk == DRBD_D_OUTDATED || pd->disk == DRBD_D_CONSISTENT))
			nodes |= drbd_node_mask(s->conn[c].node_id);
	}
	return nodes;
}

/* The disk state according to the metadata, when no peer determines it */
enum drbd_disk drbd_state_disk_from_md(const struct drbd_state_vector *s,
				       unsigned int d)
{
	u32 flags = s->dev[d].md_flags;

	if (s->dev[d].outdate_missed)
		flags &= ~DRBD_MDF_WAS_UP_TO_DATE;
	return drbd_md_initial_disk(flags, drbd_state_may_be_up_to_date(s, d));
}

/*
 * Conversion between the state vector and P_STATE
 *
 * The state word has fewer bits than there are reasons to suspend I/O or a
 * resync. The peer only needs to know that there is one, so several reasons
 * share a bit.
 */

/* Build the state word for device @d and the peer of connection @c. */
void drbd_state_to_wire(const struct drbd_state_vector *s, unsigned int d,
			unsigned int c, enum drbd_state_when when,
			struct drbd_wire_state *wire)
{
	const struct drbd_pd_vals *pd =
		drbd_state_vals(drbd_state_pd(s, d, c), when);
	const struct drbd_conn_vals *conn = drbd_state_vals(&s->conn[c], when);
	const struct drbd_dev_vals *dev = drbd_state_vals(&s->dev[d], when);
	const struct drbd_res_vals *res = drbd_state_vals(s, when);

	*wire = (struct drbd_wire_state) {
		.role = res->role,
		.peer = conn->peer_role,
		.conn = drbd_wire_conn(conn->cstate, pd->repl),
		.disk = dev->disk,
		.pdsk = pd->disk,
		.susp = res->susp_user || res->susp_quorum || res->susp_uuid,
		.aftr_isp = drbd_state_resync_susp_dep(s, d, c, when),
		.peer_isp = pd->resync_susp_peer,
		.user_isp = pd->resync_susp_user,
		.susp_nod = res->susp_nod,
		.susp_fen = drbd_state_susp_fen(s, when),
		.quorum = dev->have_quorum,
	};
}

/*
 * Was this P_STATE sent during a resync that we, its source, have finished
 * since? The peer's disk then stays UpToDate. @repl and @disk are from the
 * packet, @prev_repl is from the P_STATE before it.
 *
 * A peer that was invalidated and resyncs from a third node also reports an
 * Inconsistent disk and a running resync, and must be believed. Unlike our
 * former target, it was no sync target in @prev_repl. An 8.4 peer has no third
 * node, so its report is always stale.
 */
bool drbd_state_report_is_stale(const struct drbd_state_vector *s,
				unsigned int d, unsigned int c, u8 prev_repl,
				u8 repl, enum drbd_disk disk)
{
	const struct drbd_pd_vals *pd = &drbd_state_pd(s, d, c)->old;

	if (pd->disk != DRBD_D_UP_TO_DATE || pd->repl != DRBD_R_ESTABLISHED ||
	    disk != DRBD_D_INCONSISTENT || repl <= DRBD_R_SYNC_SOURCE)
		return false;
	return drbd_state_conn_is_84(&s->conn[c]) ||
	       drbd_repl_is_target(prev_repl);
}

/*
 * Peer @c reports that it has become UpToDate without a resync. Has this
 * Primary started a generation without it meanwhile? A peer with this driver
 * outdates its disk again when it gets the new UUID. For a diskless node, see
 * distrust_peer().
 */
bool drbd_state_upgrade_is_stale(const struct drbd_state_vector *s,
				 unsigned int d, unsigned int c)
{
	const struct drbd_state_pd *pd = drbd_state_pd(s, d, c);

	return s->old.role == DRBD_ROLE_PRIMARY &&
	       s->dev[d].old.disk >= DRBD_D_INCONSISTENT &&
	       drbd_state_has_good_data(s, d, DRBD_OLD) &&
	       !drbd_state_conn_is_84(&s->conn[c]) &&
	       drbd_repl_is_steady(pd->old.repl) &&
	       (pd->old.disk == DRBD_D_OUTDATED ||
		pd->old.disk == DRBD_D_CONSISTENT) &&
	       !drbd_uuid_equal(pd->current_uuid, s->dev[d].exposed_uuid);
}

/*
 * Mask of the nodes that may be promoted, by the data of device @d. A node that
 * is Primary or fences includes itself, whatever the state of its disk.
 * @clean: nodes that have missed no writes; @fence: the helper is fence-peer.
 * The caller ANDs the masks of all devices, so one that cannot tell returns ~0.
 */
u64 drbd_up_to_date_nodes(const struct drbd_state_vector *s, unsigned int d,
			  u64 clean, bool fence)
{
	u64 nodes = drbd_node_mask(s->node_id) | ~drbd_state_stale_peers(s, d);
	enum drbd_disk disk = s->dev[d].old.disk;

	if (disk == DRBD_D_DISKLESS && nodes == drbd_node_mask(s->node_id))
		return ~0ULL;
	if (fence || s->old.role == DRBD_ROLE_PRIMARY)
		return nodes;
	return disk == DRBD_D_UP_TO_DATE ? nodes | clean : ~0ULL;
}
