// SPDX-License-Identifier: GPL-2.0-only
/*
 * Validation of state changes
 *
 * Hard rules reject impossible transitions. Soft rules protect data and users
 * from harmful requests; they do not apply to DRBD_CHG_HARD changes such as a
 * lost connection. Most only reject a change that makes things worse, so an
 * existing problem does not block an unrelated request.
 *
 * The order of the rules is ABI: the first failing rule determines the error
 * code, and user space reacts differently to each.
 */

#include <linux/array_size.h>
#include <linux/export.h>
#include <linux/kernel.h>
#include <linux/minmax.h>

#include "quorum_enforce.h"
#include "state_predicates.h"
#include "state_validate.h"

/*
 * Iteration context. Device rules have no conn or pd, connection rules no dev
 * or pd.
 */
struct spot {
	const struct drbd_state *s;
	const struct drbd_state_dev *dev;
	const struct drbd_state_conn *conn;
	const struct drbd_state_pd *pd;
	struct drbd_state_reason *why;
	unsigned int d;
	unsigned int flags;
};

typedef enum drbd_rv (*check)(const struct spot *at);

static bool promotes(const struct drbd_state *s)
{
	return s->old.role != DRBD_ROLE_PRIMARY && s->new.role == DRBD_ROLE_PRIMARY;
}

static bool handshake(const struct drbd_state *s)
{
	unsigned int i;

	for (i = 0; i < s->ndev * s->nconn; i++) {
		if (s->pd[i].handshake_running && s->pd[i].old.repl == DRBD_R_OFF)
			return true;
	}
	return false;
}

static enum drbd_rv hard_conn(const struct spot *at)
{
	enum drbd_cstate old = at->conn->old.cstate, new = at->conn->new.cstate;

	if (old == new)
		return DRBD_SS_SUCCESS;
	if (old == DRBD_C_STANDALONE && new == DRBD_C_DISCONNECTING)
		return DRBD_SS_ALREADY_STANDALONE;
	if (old == DRBD_C_STANDALONE && new != DRBD_C_UNCONNECTED)
		return DRBD_SS_NEED_CONNECTION;
	if (old >= DRBD_C_TIMEOUT && old <= DRBD_C_TEAR_DOWN &&
	    new != DRBD_C_UNCONNECTED && new != DRBD_C_DISCONNECTING)
		return DRBD_SS_IN_TRANSIENT_STATE;
	if (old == DRBD_C_DISCONNECTING && new != DRBD_C_STANDALONE)
		return DRBD_SS_IN_TRANSIENT_STATE;
	return DRBD_SS_SUCCESS;
}

static enum drbd_rv hard_dev(const struct spot *at)
{
	if (at->dev->old.disk == DRBD_D_DISKLESS &&
	    (at->dev->new.disk == DRBD_D_FAILED || at->dev->new.disk == DRBD_D_DETACHING))
		return DRBD_SS_IS_DISKLESS;
	return DRBD_SS_SUCCESS;
}

static enum drbd_rv one_primary(const struct spot *at)
{
	if (promotes(at->s) && !at->conn->two_primaries &&
	    at->conn->new.peer_role == DRBD_ROLE_PRIMARY)
		return DRBD_SS_TWO_PRIMARIES;
	return DRBD_SS_SUCCESS;
}

static enum drbd_rv may_promote(const struct spot *at)
{
	if (!promotes(at->s))
		return DRBD_SS_SUCCESS;
	if (handshake(at->s))
		return DRBD_SS_IN_TRANSIENT_STATE;
	return at->s->new.fail_io ? DRBD_SS_DEVICE_IN_USE : DRBD_SS_SUCCESS;
}

static enum drbd_rv soft_conn(const struct spot *at)
{
	enum drbd_cstate old = at->conn->old.cstate, new = at->conn->new.cstate;

	if (old == DRBD_C_STANDALONE && new == DRBD_C_DISCONNECTING)
		return DRBD_SS_ALREADY_STANDALONE;
	if (old < DRBD_C_UNCONNECTED && new == DRBD_C_CONNECTING)
		return DRBD_SS_NO_NET_CONFIG;
	if (old == DRBD_C_UNCONNECTED && new == DRBD_C_DISCONNECTING)
		return DRBD_SS_IN_TRANSIENT_STATE;
	return DRBD_SS_SUCCESS;
}

/* A peer may not become Primary while this node is, or has readers. */
static enum drbd_rv peer_promotes(const struct spot *at)
{
	const struct drbd_state *s = at->s;
	unsigned int d;

	if (at->conn->two_primaries || at->conn->old.peer_role == DRBD_ROLE_PRIMARY ||
	    at->conn->new.peer_role != DRBD_ROLE_PRIMARY)
		return DRBD_SS_SUCCESS;
	if (s->new.role == DRBD_ROLE_PRIMARY)
		return DRBD_SS_TWO_PRIMARIES;
	if (s->new.fail_io)
		return DRBD_SS_SUCCESS;
	for (d = 0; d < s->ndev; d++) {
		if (s->dev[d].open && !s->dev[d].writable) {
			at->why->volume = s->dev[d].volume;
			return DRBD_SS_PRIMARY_READER;
		}
	}
	return DRBD_SS_SUCCESS;
}

static enum drbd_rv no_disk_in_handshake(const struct spot *at)
{
	enum drbd_disk old = at->dev->old.disk, new = at->dev->new.disk;

	/* The handshake must compare the disk that the peer was told about. */
	if (handshake(at->s) &&
	    ((old < DRBD_D_ATTACHING && new == DRBD_D_ATTACHING) ||
	     (old == DRBD_D_ATTACHING && new >= DRBD_D_NEGOTIATING) ||
	     (old > DRBD_D_DETACHING && new == DRBD_D_DETACHING)))
		return DRBD_SS_IN_TRANSIENT_STATE;
	return DRBD_SS_SUCCESS;
}

static enum drbd_rv no_writer_at_demote(const struct spot *at)
{
	if (at->s->old.role == DRBD_ROLE_PRIMARY && at->s->new.role != DRBD_ROLE_PRIMARY &&
	    at->dev->writable && !(at->flags & DRBD_CHG_IGN_OPENERS))
		return DRBD_SS_DEVICE_IN_USE;
	return DRBD_SS_SUCCESS;
}

static enum drbd_rv needs_disk(const struct spot *at)
{
	if (at->dev->old.disk == DRBD_D_DISKLESS && at->dev->new.disk > DRBD_D_ATTACHING)
		return DRBD_SS_IS_DISKLESS;
	return DRBD_SS_SUCCESS;
}

/* Outdating must not upgrade a disk, except at the end of a resync. */
static enum drbd_rv no_better_by_outdate(const struct spot *at)
{
	enum drbd_disk old = at->dev->old.disk;
	unsigned int c;

	if (at->dev->new.disk != DRBD_D_OUTDATED || old >= DRBD_D_OUTDATED ||
	    old == DRBD_D_ATTACHING || old == DRBD_D_NEGOTIATING)
		return DRBD_SS_SUCCESS;
	for (c = 0; c < at->s->nconn; c++) {
		const struct drbd_state_pd *pd = drbd_state_pd(at->s, at->d, c);

		if (pd->old.repl == DRBD_R_SYNC_TARGET && pd->new.repl == DRBD_R_ESTABLISHED)
			return DRBD_SS_SUCCESS;
	}
	return DRBD_SS_LOWER_THAN_OUTDATED;
}

/* Is the local disk about to be resynced to another data generation? */
static bool is_replaced(const struct spot *at)
{
	unsigned int c;

	for (c = 0; c < at->s->nconn; c++) {
		const struct drbd_state_pd *pd = drbd_state_pd(at->s, at->d, c);

		if ((pd->new.repl == DRBD_R_WF_BITMAP_T || drbd_repl_is_target(pd->new.repl)) &&
		    pd->current_uuid && !drbd_uuid_equal(pd->current_uuid, at->dev->current_uuid))
			return true;
	}
	return false;
}

/*
 * Is it ambiguous which data a promotion would expose? UpToDate peers can have
 * different generations if they have not connected to each other yet, and the
 * local disk is no help while it waits for a resync. Continuing from the older
 * generation would cause a split brain. The newer one counts even if its source
 * is not UpToDate: when the resync ends, the peers with the older one become
 * Outdated.
 */
static bool is_ambiguous(const struct spot *at)
{
	const struct drbd_state *s = at->s;
	u64 uuid = 0;
	unsigned int c;

	if (at->dev->new.disk < DRBD_D_INCONSISTENT || at->dev->new.disk == DRBD_D_UP_TO_DATE)
		return false;
	for (c = 0; c < s->nconn; c++) {
		const struct drbd_state_pd *pd = drbd_state_pd(s, at->d, c);

		if (!s->conn[c].allow_remote_read || pd->new.disk != DRBD_D_UP_TO_DATE ||
		    !pd->current_uuid)
			continue;
		if (uuid && !drbd_uuid_equal(pd->current_uuid, uuid))
			return true;
		uuid = pd->current_uuid;
		if (drbd_uuid_equal(uuid, at->dev->current_uuid) && is_replaced(at))
			return true;
	}
	return false;
}

/* A Primary or a reader must keep access to UpToDate data. */
static enum drbd_rv keeps_data(const struct spot *at)
{
	bool before = drbd_state_data_access(at->s, at->d, DRBD_OLD);

	if (promotes(at->s) && is_ambiguous(at))
		return DRBD_SS_NO_UP_TO_DATE_DISK;

	if (drbd_state_data_access(at->s, at->d, DRBD_NEW))
		return DRBD_SS_SUCCESS;
	if (at->s->new.role == DRBD_ROLE_PRIMARY &&
	    (at->s->old.role != DRBD_ROLE_PRIMARY || before))
		return DRBD_SS_NO_UP_TO_DATE_DISK;
	if (at->dev->open && !at->dev->writable && before)
		return DRBD_SS_NO_UP_TO_DATE_DISK;
	return DRBD_SS_SUCCESS;
}

static void explain_quorum(const struct spot *at)
{
	const struct drbd_state_quorum *q = &at->dev->quorum_computed;
	const struct drbd_quorum_result result = {
		.voters = q->voters,
		.quorum_at = q->quorum_at,
		.redundancy_at = q->redundancy_at,
		.in_sight = q->up_to_date + q->present,
		.up_to_date = q->up_to_date,
	};

	drbd_quorum_text(at->why->text, DRBD_STATE_TEXT_SIZE, at->dev->new.disk, &result);
}

static enum drbd_rv keeps_quorum(const struct spot *at)
{
	if (at->s->new.role != DRBD_ROLE_PRIMARY || at->dev->new.have_quorum ||
	    (at->s->old.role == DRBD_ROLE_PRIMARY && !at->dev->old.have_quorum))
		return DRBD_SS_SUCCESS;
	explain_quorum(at);
	return DRBD_SS_NO_QUORUM;
}

/* Only one disk of a volume may be Negotiating at a time. */
static enum drbd_rv one_negotiates(const struct spot *at)
{
	unsigned int c, negotiating = at->dev->new.disk == DRBD_D_NEGOTIATING;

	for (c = 0; c < at->s->nconn; c++) {
		if (drbd_state_pd(at->s, at->d, c)->new.disk == DRBD_D_NEGOTIATING)
			negotiating++;
	}
	return negotiating > 1 ? DRBD_SS_IN_TRANSIENT_STATE : DRBD_SS_SUCCESS;
}

static bool needs_fencing(const struct spot *at, enum drbd_state_when when)
{
	const struct drbd_pd_vals *pd = drbd_state_pd_vals(at->pd, when);

	return drbd_state_res_vals(at->s, when)->role == DRBD_ROLE_PRIMARY &&
	       pd->repl < DRBD_R_ESTABLISHED && pd->disk > DRBD_D_OUTDATED;
}

static enum drbd_rv fenced(const struct spot *at)
{
	if (at->conn->fencing >= DRBD_FENCING_RESOURCE_ONLY &&
	    needs_fencing(at, DRBD_NEW) && !needs_fencing(at, DRBD_OLD))
		return DRBD_SS_PRIMARY_NOP;
	return DRBD_SS_SUCCESS;
}

/* Should not trigger: drbd_state_sanitize() aborts such resyncs. */
static enum drbd_rv has_disks(const struct spot *at)
{
	const struct drbd_pd_vals *old = &at->pd->old, *new = &at->pd->new;
	bool before = old->repl > DRBD_R_ESTABLISHED;

	if (new->repl <= DRBD_R_ESTABLISHED)
		return DRBD_SS_SUCCESS;
	if (at->dev->new.disk < DRBD_D_INCONSISTENT &&
	    !(before && at->dev->old.disk < DRBD_D_INCONSISTENT))
		return DRBD_SS_NO_LOCAL_DISK;
	if (new->disk < DRBD_D_INCONSISTENT && !(before && old->disk < DRBD_D_INCONSISTENT))
		return DRBD_SS_NO_REMOTE_DISK;
	return DRBD_SS_SUCCESS;
}

static enum drbd_rv connected_outdates(const struct spot *at)
{
	if (at->dev->old.disk > DRBD_D_OUTDATED && at->dev->new.disk == DRBD_D_OUTDATED &&
	    (!drbd_state_may_be_outdated(at->s, at->d) ||
	     (at->conn->protocol <= DRBD_PROTO_84_MAX &&
	      at->pd->new.repl == DRBD_R_ESTABLISHED)))
		return DRBD_SS_CONNECTED_OUTDATES;
	return DRBD_SS_SUCCESS;
}

static enum drbd_rv can_verify(const struct spot *at)
{
	if (!drbd_repl_is_verify(at->pd->new.repl) || drbd_repl_is_verify(at->pd->old.repl))
		return DRBD_SS_SUCCESS;
	if (!at->conn->verify_alg)
		return DRBD_SS_NO_VERIFY_ALG;
	return at->conn->protocol < 88 ? DRBD_SS_NOT_SUPPORTED : DRBD_SS_SUCCESS;
}

static bool starts_sync(enum drbd_repl repl)
{
	return repl == DRBD_R_STARTING_SYNC_S || repl == DRBD_R_STARTING_SYNC_T;
}

static enum drbd_rv resync_order(const struct spot *at)
{
	enum drbd_repl old = at->pd->old.repl, new = at->pd->new.repl;

	if ((drbd_repl_is_source(old) && new == DRBD_R_WF_BITMAP_S) ||
	    (drbd_repl_is_target(old) && new == DRBD_R_WF_BITMAP_T))
		return DRBD_SS_RESYNC_RUNNING;
	if (starts_sync(new) && old != new && old > DRBD_R_ESTABLISHED)
		return DRBD_SS_RESYNC_RUNNING;
	if (drbd_repl_is_verify(new) && old < DRBD_R_ESTABLISHED)
		return DRBD_SS_NEED_CONNECTION;
	if (drbd_repl_is_verify(new) && old != new && old > DRBD_R_ESTABLISHED)
		return DRBD_SS_RESYNC_RUNNING;
	if (starts_sync(new) && old < DRBD_R_ESTABLISHED)
		return DRBD_SS_NEED_CONNECTION;
	if ((new == DRBD_R_SYNC_SOURCE || new == DRBD_R_SYNC_TARGET) &&
	    at->conn->old.cstate < DRBD_C_CONNECTED)
		return DRBD_SS_NEED_CONNECTION;
	return DRBD_SS_SUCCESS;
}

/*
 * Don't overwrite good data, possibly the last copy, with known bad data. Both
 * sides check, as each knows its own disk best.
 */
static enum drbd_rv good_source(const struct spot *at)
{
	enum drbd_disk source = at->dev->old.disk, target = at->pd->old.disk;

	if (!starts_sync(at->pd->new.repl) || at->pd->old.repl == at->pd->new.repl)
		return DRBD_SS_SUCCESS;
	if (at->pd->new.repl == DRBD_R_STARTING_SYNC_T)
		swap(source, target);
	return target == DRBD_D_UP_TO_DATE && source <= DRBD_D_OUTDATED ?
	       DRBD_SS_NO_UP_TO_DATE_DISK : DRBD_SS_SUCCESS;
}

/* A peer configured with "bitmap no" may not attach. */
static enum drbd_rv has_bitmap(const struct spot *at)
{
	if (!at->pd->bitmap && at->pd->old.disk == DRBD_D_DISKLESS &&
	    at->pd->new.disk > DRBD_D_DISKLESS && at->pd->new.disk != DRBD_D_UNKNOWN)
		return DRBD_SS_ATTACH_NO_BITMAP;
	return DRBD_SS_SUCCESS;
}

/* Run all @checks for each peer in turn, with pd set if @at has a device. */
static enum drbd_rv each_peer(struct spot *at, const check *checks, unsigned int n)
{
	unsigned int c, i;

	for (c = 0; c < at->s->nconn; c++) {
		at->conn = &at->s->conn[c];
		at->pd = at->dev ? drbd_state_pd(at->s, at->d, c) : NULL;
		at->why->node_id = at->conn->node_id;
		for (i = 0; i < n; i++) {
			enum drbd_rv rv = checks[i](at);

			if (rv < DRBD_SS_SUCCESS)
				return rv;
		}
	}
	at->why->node_id = DRBD_NO_NODE;
	return DRBD_SS_SUCCESS;
}

static enum drbd_rv each_dev(struct spot *at, const check *dev_checks, unsigned int ndev_checks,
			     const check *pd_checks, unsigned int npd_checks)
{
	enum drbd_rv rv;
	unsigned int i;

	for (at->d = 0; at->d < at->s->ndev; at->d++) {
		at->dev = &at->s->dev[at->d];
		at->why->volume = at->dev->volume;
		for (i = 0; i < ndev_checks; i++) {
			rv = dev_checks[i](at);
			if (rv < DRBD_SS_SUCCESS)
				return rv;
		}
		rv = each_peer(at, pd_checks, npd_checks);
		if (rv < DRBD_SS_SUCCESS)
			return rv;
	}
	at->why->volume = DRBD_NO_VOLUME;
	return DRBD_SS_SUCCESS;
}

static void no_reason(struct drbd_state_reason *why)
{
	why->volume = DRBD_NO_VOLUME;
	why->node_id = DRBD_NO_NODE;
	why->text[0] = 0;
}

/* Apply the hard rules to a sanitized state; fills in @why on failure. */
enum drbd_rv drbd_state_check_hard(const struct drbd_state *s, struct drbd_state_reason *why)
{
	static const check conn_checks[] = { hard_conn };
	static const check dev_checks[] = { hard_dev };
	struct spot at = { .s = s, .why = why };
	enum drbd_rv rv;

	no_reason(why);
	rv = each_peer(&at, conn_checks, ARRAY_SIZE(conn_checks));
	if (rv < DRBD_SS_SUCCESS)
		return rv;
	return each_dev(&at, dev_checks, ARRAY_SIZE(dev_checks), NULL, 0);
}
EXPORT_SYMBOL_GPL(drbd_state_check_hard);

/* Apply the soft rules to a sanitized state; fills in @why on failure. */
enum drbd_rv drbd_state_check_soft(const struct drbd_state *s, unsigned int flags,
				   struct drbd_state_reason *why)
{
	static const check primary_checks[] = { one_primary };
	static const check conn_checks[] = { soft_conn, peer_promotes };
	static const check dev_checks[] = { no_disk_in_handshake, no_writer_at_demote,
					    needs_disk, no_better_by_outdate, keeps_data,
					    keeps_quorum };
	static const check pd_checks[] = { one_negotiates, fenced, has_disks,
					   connected_outdates, can_verify, resync_order,
					   good_source, has_bitmap };
	struct spot at = { .s = s, .flags = flags, .why = why };
	enum drbd_rv rv;

	no_reason(why);
	rv = each_peer(&at, primary_checks, ARRAY_SIZE(primary_checks));
	if (rv < DRBD_SS_SUCCESS)
		return rv;
	rv = may_promote(&at);
	if (rv < DRBD_SS_SUCCESS)
		return rv;
	rv = each_peer(&at, conn_checks, ARRAY_SIZE(conn_checks));
	if (rv < DRBD_SS_SUCCESS)
		return rv;
	return each_dev(&at, dev_checks, ARRAY_SIZE(dev_checks), pd_checks,
			ARRAY_SIZE(pd_checks));
}
EXPORT_SYMBOL_GPL(drbd_state_check_soft);

enum drbd_rv drbd_state_validate(const struct drbd_state *s, unsigned int flags,
				 struct drbd_state_reason *why)
{
	enum drbd_rv rv = drbd_state_check_hard(s, why);

	if (rv < DRBD_SS_SUCCESS || (flags & DRBD_CHG_HARD))
		return rv;
	return drbd_state_check_soft(s, flags, why);
}
EXPORT_SYMBOL_GPL(drbd_state_validate);

static bool cw_res(const struct drbd_state *s, struct drbd_state_cw *cw)
{
	if (s->old.role == s->new.role)
		return false;
	cw->last = s->new.role != DRBD_ROLE_PRIMARY;
	cw->kind = cw->last ? DRBD_CW_DEMOTE : DRBD_CW_PROMOTE;
	return true;
}

static bool cw_conn(const struct drbd_state_conn *conn, struct drbd_state_cw *cw)
{
	if (conn->old.cstate == conn->new.cstate)
		return false;
	if (conn->new.cstate == DRBD_C_CONNECTED)
		cw->kind = DRBD_CW_CONNECT;
	else if (conn->old.cstate == DRBD_C_CONNECTED && conn->new.cstate == DRBD_C_DISCONNECTING)
		cw->kind = DRBD_CW_DISCONNECT;
	else
		return false;
	cw->target = conn->node_id;
	cw->last = true;
	return true;
}

/* An attach is cluster-wide if a peer has a disk and no peer runs 8.4. */
static bool cw_attach(const struct drbd_state *s, unsigned int d)
{
	bool peer_disk = false;
	unsigned int c;

	for (c = 0; c < s->nconn; c++) {
		if (s->conn[c].old.cstate != DRBD_C_CONNECTED)
			continue;
		if (s->conn[c].protocol < 110)
			return false;
		if (drbd_state_pd(s, d, c)->old.disk > DRBD_D_DISKLESS)
			peer_disk = true;
	}
	return peer_disk;
}

static bool cw_dev(const struct drbd_state *s, unsigned int d, struct drbd_state_cw *cw)
{
	enum drbd_disk old = s->dev[d].old.disk, new = s->dev[d].new.disk;
	unsigned int c;

	cw->volume = s->dev[d].volume;
	cw->target = DRBD_NO_NODE;
	cw->last = true;
	if (old == DRBD_D_ATTACHING && new == DRBD_D_NEGOTIATING && cw_attach(s, d)) {
		cw->kind = DRBD_CW_ATTACH;
		return true;
	}
	for (c = 0; old != new && new == DRBD_D_DETACHING && c < s->nconn; c++) {
		if (drbd_state_pd(s, d, c)->old.repl >= DRBD_R_ESTABLISHED) {
			cw->kind = DRBD_CW_DETACH;
			return true;
		}
	}
	return false;
}

static bool cw_pd(const struct drbd_state *s, unsigned int d, unsigned int c,
		  unsigned int flags, struct drbd_state_cw *cw)
{
	enum drbd_repl old = drbd_state_pd(s, d, c)->old.repl;
	enum drbd_repl new = drbd_state_pd(s, d, c)->new.repl;
	bool established = old == DRBD_R_ESTABLISHED;

	cw->target = s->conn[c].node_id;
	cw->last = drbd_repl_is_verify(new) || new == DRBD_R_WF_BITMAP_S;
	if (old == new || old < DRBD_R_ESTABLISHED)
		return false;
	if (starts_sync(new))
		cw->kind = DRBD_CW_FULL_SYNC;
	else if (established && drbd_repl_is_verify(new))
		cw->kind = DRBD_CW_VERIFY;
	else if (established && (flags & DRBD_CHG_CLUSTER_WIDE) &&
		 (new == DRBD_R_WF_BITMAP_S || new == DRBD_R_WF_BITMAP_T))
		cw->kind = DRBD_CW_BITMAP_SYNC;
	else if (established && new == DRBD_R_OFF && s->conn[c].new.cstate == DRBD_C_CONNECTED)
		cw->kind = DRBD_CW_REMOVE_VOLUME;
	return cw->kind != DRBD_CW_NONE;
}

/*
 * Determine whether the request in @s, not yet sanitized, needs a two-phase
 * commit. Empty and resize transactions change no state and are started
 * directly. The caller must only request a bitmap-based resync from peers with
 * protocol 120 or later.
 */
void drbd_state_cluster_wide(const struct drbd_state *s, unsigned int flags,
			     struct drbd_state_cw *cw)
{
	const unsigned int never = DRBD_CHG_HARD | DRBD_CHG_LOCAL_ONLY | DRBD_CHG_PREPARE |
				   DRBD_CHG_PREPARED | DRBD_CHG_OWN_TWOPC;
	static const struct drbd_state_cw none = {
		.volume = DRBD_NO_VOLUME,
		.target = DRBD_NO_NODE,
	};
	unsigned int c, d;

	*cw = none;
	if ((flags & never) || cw_res(s, cw))
		return;
	for (c = 0; c < s->nconn; c++) {
		if (cw_conn(&s->conn[c], cw))
			return;
	}
	for (d = 0; d < s->ndev; d++) {
		if (cw_dev(s, d, cw))
			return;
		for (c = 0; c < s->nconn; c++) {
			if (cw_pd(s, d, c, flags, cw))
				return;
		}
	}
	*cw = none;
}
EXPORT_SYMBOL_GPL(drbd_state_cluster_wide);
