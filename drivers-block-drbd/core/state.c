// SPDX-License-Identifier: GPL-2.0-only
/*
 * The state vector of a resource
 *
 * The state rules cross object boundaries: disk rules look at roles and
 * connections, connection rules at disks. All objects of a resource therefore
 * change state atomically. Each field has two copies. While a change is being
 * prepared, the rest of the driver sees the old copy and the rules can inspect
 * the transition. Aborting needs no undo.
 *
 * Auxiliary flags that the rules modify, such as want_new_uuid, have two copies
 * for the same reason, but do not count as a state change.
 */

#include <linux/export.h>
#include <linux/minmax.h>
#include <linux/string.h>

#include "state.h"

/* Begin a state change, or abort one. */
void drbd_state_begin(struct drbd_state *s)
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
EXPORT_SYMBOL_GPL(drbd_state_begin);

/*
 * Commit the new state. If there are lockless readers, the caller must make the
 * auxiliary flags visible to them first and want_new_uuid last.
 */
void drbd_state_publish(struct drbd_state *s)
{
	unsigned int i;

	s->old = s->new;
	for (i = 0; i < s->nconn; i++)
		s->conn[i].old = s->conn[i].new;
	for (i = 0; i < s->ndev; i++)
		s->dev[i].old = s->dev[i].new;
	for (i = 0; i < s->ndev * s->nconn; i++)
		s->pd[i].old = s->pd[i].new;
}
EXPORT_SYMBOL_GPL(drbd_state_publish);

/*
 * Copy the state for drbd_state_after(); call before drbd_state_publish(). The
 * arrays of @to must be as large as those of @from.
 */
void drbd_state_snapshot(struct drbd_state *to, const struct drbd_state *from)
{
	struct drbd_state_conn *conn = to->conn;
	struct drbd_state_dev *dev = to->dev;
	struct drbd_state_pd *pd = to->pd;

	*to = *from;
	to->conn = memcpy(conn, from->conn, from->nconn * sizeof(*conn));
	to->dev = memcpy(dev, from->dev, from->ndev * sizeof(*dev));
	to->pd = memcpy(pd, from->pd, from->ndev * from->nconn * sizeof(*pd));
}
EXPORT_SYMBOL_GPL(drbd_state_snapshot);

/* Propose a connection state. Anything below Connected implies Off. */
void drbd_state_set_cstate(struct drbd_state *s, unsigned int c, enum drbd_cstate cstate)
{
	unsigned int d;

	s->conn[c].new.cstate = cstate;
	if (cstate == DRBD_C_CONNECTED)
		return;
	for (d = 0; d < s->ndev; d++)
		drbd_state_pd(s, d, c)->new.repl = DRBD_R_OFF;
}
EXPORT_SYMBOL_GPL(drbd_state_set_cstate);

/* drbd_state_*_event(): does the change need a netlink event for the object? */
bool drbd_state_res_event(const struct drbd_state *s)
{
	const struct drbd_res_vals *o = &s->old, *n = &s->new;

	return o->role != n->role || o->susp_user != n->susp_user ||
	       o->susp_nod != n->susp_nod || o->susp_quorum != n->susp_quorum ||
	       o->susp_uuid != n->susp_uuid || o->fail_io != n->fail_io ||
	       drbd_state_susp_fen(s, DRBD_OLD) != drbd_state_susp_fen(s, DRBD_NEW);
}
EXPORT_SYMBOL_GPL(drbd_state_res_event);

bool drbd_state_conn_event(const struct drbd_state_conn *conn)
{
	return conn->old.cstate != conn->new.cstate ||
	       conn->old.peer_role != conn->new.peer_role;
}
EXPORT_SYMBOL_GPL(drbd_state_conn_event);

bool drbd_state_dev_event(const struct drbd_state_dev *dev)
{
	return dev->old.disk != dev->new.disk || dev->old.have_quorum != dev->new.have_quorum;
}
EXPORT_SYMBOL_GPL(drbd_state_dev_event);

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
EXPORT_SYMBOL_GPL(drbd_state_pd_event);

static bool conn_changed(const struct drbd_state_conn *conn)
{
	return drbd_state_conn_event(conn) || conn->old.susp_fen != conn->new.susp_fen;
}

static bool dev_changed(const struct drbd_state_dev *dev)
{
	return drbd_state_dev_event(dev) || dev->old.quorum != dev->new.quorum;
}

static bool pd_changed(const struct drbd_state_pd *pd)
{
	const struct drbd_pd_vals *o = &pd->old, *n = &pd->new;

	return drbd_state_pd_event(pd) || o->resync_active != n->resync_active ||
	       o->replication != n->replication || o->peer_replication != n->peer_replication ||
	       o->replication_early != n->replication_early;
}

bool drbd_state_changed(const struct drbd_state *s)
{
	unsigned int i;

	if (drbd_state_res_event(s))
		return true;
	for (i = 0; i < s->nconn; i++) {
		if (conn_changed(&s->conn[i]))
			return true;
	}
	for (i = 0; i < s->ndev; i++) {
		if (dev_changed(&s->dev[i]))
			return true;
	}
	for (i = 0; i < s->ndev * s->nconn; i++) {
		if (pd_changed(&s->pd[i]))
			return true;
	}
	return false;
}
EXPORT_SYMBOL_GPL(drbd_state_changed);

/* Called before sanitizing. False means DRBD_SS_NOTHING_TO_DO. */
bool drbd_state_pending(const struct drbd_state *s, unsigned int flags)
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
EXPORT_SYMBOL_GPL(drbd_state_pending);

bool drbd_repl_is_target(enum drbd_repl repl)
{
	return repl == DRBD_R_SYNC_TARGET || repl == DRBD_R_PAUSED_SYNC_T;
}
EXPORT_SYMBOL_GPL(drbd_repl_is_target);

bool drbd_repl_is_source(enum drbd_repl repl)
{
	return repl == DRBD_R_SYNC_SOURCE || repl == DRBD_R_PAUSED_SYNC_S;
}
EXPORT_SYMBOL_GPL(drbd_repl_is_source);

bool drbd_repl_is_sync(enum drbd_repl repl)
{
	return drbd_repl_is_source(repl) || drbd_repl_is_target(repl);
}
EXPORT_SYMBOL_GPL(drbd_repl_is_sync);

/* Unlike drbd_repl_is_sync(), this includes online verify. */
bool drbd_repl_in_resync(enum drbd_repl repl)
{
	return repl >= DRBD_R_SYNC_SOURCE && repl <= DRBD_R_PAUSED_SYNC_T;
}
EXPORT_SYMBOL_GPL(drbd_repl_in_resync);

bool drbd_repl_is_verify(enum drbd_repl repl)
{
	return repl == DRBD_R_VERIFY_S || repl == DRBD_R_VERIFY_T;
}
EXPORT_SYMBOL_GPL(drbd_repl_is_verify);

bool drbd_state_susp_fen(const struct drbd_state *s, enum drbd_state_when when)
{
	unsigned int c;

	for (c = 0; c < s->nconn; c++) {
		if (drbd_state_conn_vals(&s->conn[c], when)->susp_fen)
			return true;
	}
	return false;
}
EXPORT_SYMBOL_GPL(drbd_state_susp_fen);

bool drbd_state_suspended(const struct drbd_state *s, enum drbd_state_when when)
{
	const struct drbd_res_vals *res = drbd_state_res_vals(s, when);

	return res->susp_user || res->susp_nod || res->susp_quorum || res->susp_uuid ||
	       drbd_state_susp_fen(s, when);
}
EXPORT_SYMBOL_GPL(drbd_state_suspended);

bool drbd_state_all_quorate(const struct drbd_state *s, enum drbd_state_when when)
{
	unsigned int d;

	for (d = 0; d < s->ndev; d++) {
		if (!drbd_state_dev_vals(&s->dev[d], when)->have_quorum)
			return false;
	}
	return true;
}
EXPORT_SYMBOL_GPL(drbd_state_all_quorate);

/*
 * Is reconciliation after the loss of a Primary pending? Until the survivors
 * agree on its last writes, none of them may become UpToDate.
 */
bool drbd_state_hold_active(const struct drbd_state *s)
{
	unsigned int i;

	for (i = 0; i < s->nconn; i++) {
		if (s->conn[i].new.lost_primary_notice)
			return true;
	}
	for (i = 0; i < s->ndev * s->nconn; i++) {
		if (s->pd[i].new.reconcile_owed || s->pd[i].new.reconcile_running)
			return true;
	}
	return false;
}
EXPORT_SYMBOL_GPL(drbd_state_hold_active);

/*
 * The resync dependency as reported to the peer and to user space. An
 * Inconsistent sync source waits for its own resync.
 */
bool drbd_state_dependency(const struct drbd_state *s, unsigned int d, unsigned int c,
			   enum drbd_state_when when)
{
	const struct drbd_pd_vals *pd = drbd_state_pd_vals(drbd_state_pd(s, d, c), when);

	return pd->resync_susp_dependency || pd->resync_susp_other_c ||
	       (drbd_repl_is_source(pd->repl) &&
		drbd_state_dev_vals(&s->dev[d], when)->disk <= DRBD_D_INCONSISTENT);
}
EXPORT_SYMBOL_GPL(drbd_state_dependency);

bool drbd_state_resync_suspended(const struct drbd_state *s, unsigned int d, unsigned int c,
				 enum drbd_state_when when)
{
	const struct drbd_pd_vals *pd = drbd_state_pd_vals(drbd_state_pd(s, d, c), when);

	return pd->resync_susp_user || pd->resync_susp_peer || pd->resync_susp_max_parallel ||
	       drbd_state_dependency(s, d, c, when);
}
EXPORT_SYMBOL_GPL(drbd_state_resync_suspended);

/* Is there UpToDate data to read, locally or on a peer? */
bool drbd_state_data_access(const struct drbd_state *s, unsigned int d,
			    enum drbd_state_when when)
{
	unsigned int c;

	if (drbd_state_dev_vals(&s->dev[d], when)->disk == DRBD_D_UP_TO_DATE)
		return true;
	for (c = 0; c < s->nconn; c++) {
		const struct drbd_pd_vals *pd = drbd_state_pd_vals(drbd_state_pd(s, d, c), when);

		if (s->conn[c].allow_remote_read && pd->disk == DRBD_D_UP_TO_DATE)
			return true;
	}
	return false;
}
EXPORT_SYMBOL_GPL(drbd_state_data_access);

/*
 * Must new I/O wait? During bitmap exchange or disk negotiation it is not known
 * which blocks a write would put out of sync. That includes a Negotiating peer:
 * it gets no writes yet, but may already have been found to be in sync.
 */
bool drbd_state_unstable(const struct drbd_state *s, unsigned int d, enum drbd_state_when when)
{
	enum drbd_disk disk = drbd_state_dev_vals(&s->dev[d], when)->disk;
	unsigned int c;

	if (disk == DRBD_D_ATTACHING || disk == DRBD_D_NEGOTIATING)
		return true;
	for (c = 0; c < s->nconn; c++) {
		const struct drbd_pd_vals *pd = drbd_state_pd_vals(drbd_state_pd(s, d, c), when);

		if (pd->disk == DRBD_D_NEGOTIATING)
			return true;
		switch (pd->repl) {
		case DRBD_R_WF_BITMAP_T:
		case DRBD_R_WF_SYNC_UUID:
			return true;
		case DRBD_R_WF_BITMAP_S:
			if (s->conn[c].protocol < 96)
				return true;
			break;
		default:
			break;
		}
	}
	return false;
}
EXPORT_SYMBOL_GPL(drbd_state_unstable);

bool drbd_state_error_io(const struct drbd_state *s, unsigned int d, enum drbd_state_when when)
{
	return (!s->suspend_on_no_quorum &&
		!drbd_state_dev_vals(&s->dev[d], when)->have_quorum) ||
	       (!s->suspend_on_no_data && !drbd_state_data_access(s, d, when)) ||
	       drbd_state_res_vals(s, when)->fail_io;
}
EXPORT_SYMBOL_GPL(drbd_state_error_io);

/*
 * A node is stable if it is Primary or has no Primary neighbor, i.e. its data
 * does not change through another node's writes.
 */
bool drbd_state_device_stable(const struct drbd_state *s, unsigned int d,
			      enum drbd_state_when when)
{
	unsigned int c;

	if (drbd_state_res_vals(s, when)->role == DRBD_ROLE_PRIMARY)
		return true;
	for (c = 0; c < s->nconn; c++) {
		if (drbd_state_pd_vals(drbd_state_pd(s, d, c), when)->repl >= DRBD_R_ESTABLISHED &&
		    drbd_state_conn_vals(&s->conn[c], when)->peer_role == DRBD_ROLE_PRIMARY)
			return false;
	}
	return true;
}
EXPORT_SYMBOL_GPL(drbd_state_device_stable);

/* Are writes replicated to this peer with their data? */
bool drbd_state_replicates(const struct drbd_pd_vals *pd)
{
	return pd->disk == DRBD_D_UP_TO_DATE ||
	       (pd->disk == DRBD_D_INCONSISTENT && pd->replication &&
		(pd->repl == DRBD_R_ESTABLISHED ||
		 (pd->repl >= DRBD_R_WF_BITMAP_T && pd->repl < DRBD_R_AHEAD)));
}
EXPORT_SYMBOL_GPL(drbd_state_replicates);

/*
 * May resync requests to source @c depend on this Primary's writes?
 *
 * A Primary normally asks its sync source to wait until it has received all
 * writes so far. An Outdated source receives none and would wait forever. The
 * dependency is unnecessary if no writes are possible, and for online verify,
 * which changes no data.
 */
bool drbd_state_source_follows(const struct drbd_state *s, unsigned int d, unsigned int c,
			       enum drbd_state_when when)
{
	const struct drbd_pd_vals *pd = drbd_state_pd_vals(drbd_state_pd(s, d, c), when);

	return drbd_state_replicates(pd) ||
	       (!drbd_repl_is_verify(pd->repl) && drbd_state_data_access(s, d, when));
}
EXPORT_SYMBOL_GPL(drbd_state_source_follows);
