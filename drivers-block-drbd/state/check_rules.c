// SPDX-License-Identifier: GPL-2.0-only
/*
 * Validation of state changes
 *
 * Hard rules reject impossible transitions. Soft rules protect data and users
 * from harmful requests; they do not apply to DRBD_CHG_HARD changes such as a
 * lost connection. Most only reject a change that makes things worse, so an
 * existing problem does not block an unrelated request.
 *
 * For each object, the order of the rules is ABI: the first failing rule
 * determines the error code, and user space reacts differently to each.
 */

#include <linux/array_size.h>
#include <linux/kernel.h>
#include <linux/minmax.h>

#include "change_rules.h"
#include "flag_rules.h"
#include "meta_types.h"
#include "quorum_rules.h"

/* Apply the hard rules to a sanitized state. */
enum drbd_rv drbd_state_check_hard(const struct drbd_state_vector *s)
{
	unsigned int i;

	for (i = 0; i < s->nconn; i++) {
		enum drbd_cstate old = s->conn[i].old.cstate;
		enum drbd_cstate new = s->conn[i].new.cstate;

		if (old == new)
			continue;
		if (old == DRBD_C_STANDALONE && new == DRBD_C_DISCONNECTING)
			return DRBD_SS_ALREADY_STANDALONE;
		if (old == DRBD_C_STANDALONE && new != DRBD_C_UNCONNECTED)
			return DRBD_SS_NEED_CONNECTION;
		if (old >= DRBD_C_TIMEOUT && old <= DRBD_C_TEAR_DOWN &&
		    new != DRBD_C_UNCONNECTED && new != DRBD_C_DISCONNECTING)
			return DRBD_SS_IN_TRANSIENT_STATE;
		if (old == DRBD_C_DISCONNECTING && new != DRBD_C_STANDALONE)
			return DRBD_SS_IN_TRANSIENT_STATE;
	}
	for (i = 0; i < s->ndev; i++) {
		if (s->dev[i].old.disk == DRBD_D_DISKLESS &&
		    (s->dev[i].new.disk == DRBD_D_FAILED ||
		     s->dev[i].new.disk == DRBD_D_DETACHING))
			return DRBD_SS_IS_DISKLESS;
	}
	return DRBD_SS_SUCCESS;
}

/* Context of the rules for a device, or with conn and pd for a peer device */
struct check_ctx {
	const struct drbd_state_vector *s;
	const struct drbd_state_dev *dev;
	const struct drbd_state_conn *conn;
	const struct drbd_state_pd *pd;
	struct drbd_state_reason *why;
	unsigned int d;
	unsigned int flags;
};

typedef enum drbd_rv (*check_fn)(const struct check_ctx *at);

static bool state_promotes(const struct drbd_state_vector *s)
{
	return s->old.role != DRBD_ROLE_PRIMARY &&
	       s->new.role == DRBD_ROLE_PRIMARY;
}

static bool any_handshake_running(const struct drbd_state_vector *s)
{
	unsigned int i;

	for (i = 0; i < s->ndev * s->nconn; i++) {
		if (s->pd[i].handshake_running &&
		    s->pd[i].old.repl == DRBD_R_OFF)
			return true;
	}
	return false;
}

static enum drbd_rv check_promotion(const struct drbd_state_vector *s)
{
	const struct drbd_state_conn *conn;

	if (!state_promotes(s))
		return DRBD_SS_SUCCESS;
	for (conn = s->conn; conn < s->conn + s->nconn; conn++) {
		if (conn->new.peer_role == DRBD_ROLE_PRIMARY &&
		    !conn->two_primaries)
			return DRBD_SS_TWO_PRIMARIES;
		/* Writes of a lost 8.4 Primary may still be in flight here. */
		if (conn->old.lost_primary_notice &&
		    drbd_state_conn_is_84(conn))
			return DRBD_SS_IN_TRANSIENT_STATE;
	}
	if (any_handshake_running(s))
		return DRBD_SS_IN_TRANSIENT_STATE;
	return s->new.fail_io ? DRBD_SS_DEVICE_IN_USE : DRBD_SS_SUCCESS;
}

/* Without allow-two-primaries, a Primary or a reader here blocks the peer. */
static enum drbd_rv check_peer_promotion(const struct drbd_state_vector *s,
					 const struct drbd_state_conn *conn)
{
	unsigned int d;

	if (conn->two_primaries || conn->old.peer_role == DRBD_ROLE_PRIMARY ||
	    conn->new.peer_role != DRBD_ROLE_PRIMARY)
		return DRBD_SS_SUCCESS;
	if (s->new.role == DRBD_ROLE_PRIMARY)
		return DRBD_SS_TWO_PRIMARIES;
	if (s->new.fail_io)
		return DRBD_SS_SUCCESS;
	for (d = 0; d < s->ndev; d++) {
		if (s->dev[d].open && !s->dev[d].writable)
			return DRBD_SS_PRIMARY_READER;
	}
	return DRBD_SS_SUCCESS;
}

static enum drbd_rv check_disk_in_handshake(const struct check_ctx *at)
{
	enum drbd_disk old = at->dev->old.disk, new = at->dev->new.disk;

	/* The peer must compare the disk it was told of, unless that fails. */
	if (any_handshake_running(at->s) &&
	    ((old < DRBD_D_ATTACHING && new == DRBD_D_ATTACHING) ||
	     (old == DRBD_D_ATTACHING && new >= DRBD_D_NEGOTIATING) ||
	     (old > DRBD_D_NEGOTIATING && new == DRBD_D_DETACHING)))
		return DRBD_SS_IN_TRANSIENT_STATE;
	return DRBD_SS_SUCCESS;
}

/*
 * A detach fails the writes that wait for an earlier epoch, a conflict or the
 * activity log. A lost Primary may have completed them, and cannot record that
 * this disk lacks them.
 */
static enum drbd_rv check_owed_writes(const struct check_ctx *at)
{
	if (at->conn->owes_writes && at->dev->old.disk > DRBD_D_INCONSISTENT &&
	    at->dev->new.disk == DRBD_D_DETACHING)
		return DRBD_SS_IN_TRANSIENT_STATE;
	return DRBD_SS_SUCCESS;
}

static enum drbd_rv check_demote_writers(const struct check_ctx *at)
{
	if (at->s->old.role == DRBD_ROLE_PRIMARY &&
	    at->s->new.role != DRBD_ROLE_PRIMARY && at->dev->writable &&
	    !(at->flags & DRBD_CHG_IGN_OPENERS))
		return DRBD_SS_DEVICE_IN_USE;
	return DRBD_SS_SUCCESS;
}

static enum drbd_rv check_has_disk(const struct check_ctx *at)
{
	if (at->dev->old.disk == DRBD_D_DISKLESS &&
	    at->dev->new.disk > DRBD_D_ATTACHING)
		return DRBD_SS_IS_DISKLESS;
	return DRBD_SS_SUCCESS;
}

/* Outdating must not upgrade a disk, except at the end of a resync. */
static enum drbd_rv check_outdate(const struct check_ctx *at)
{
	enum drbd_disk old = at->dev->old.disk;
	const struct drbd_state_pd *pd;

	if (at->dev->new.disk != DRBD_D_OUTDATED || old >= DRBD_D_OUTDATED ||
	    old == DRBD_D_ATTACHING || old == DRBD_D_NEGOTIATING)
		return DRBD_SS_SUCCESS;
	drbd_state_for_each_pd(at->s, at->d, pd) {
		if (pd->old.repl == DRBD_R_SYNC_TARGET &&
		    pd->new.repl == DRBD_R_ESTABLISHED)
			return DRBD_SS_SUCCESS;
	}
	return DRBD_SS_LOWER_THAN_OUTDATED;
}

/* Is the local disk about to be resynced to another data generation? */
static bool disk_gets_other_generation(const struct check_ctx *at)
{
	const struct drbd_state_pd *pd;

	drbd_state_for_each_pd(at->s, at->d, pd) {
		if ((pd->new.repl == DRBD_R_WF_BITMAP_T ||
		     drbd_repl_is_target(pd->new.repl)) &&
		    pd->current_uuid &&
		    !drbd_uuid_equal(pd->current_uuid, at->dev->current_uuid))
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
static bool exposed_data_ambiguous(const struct check_ctx *at)
{
	const struct drbd_state_vector *s = at->s;
	u64 uuid = 0;
	unsigned int c;

	if (at->dev->new.disk < DRBD_D_INCONSISTENT ||
	    at->dev->new.disk == DRBD_D_UP_TO_DATE)
		return false;
	for (c = 0; c < s->nconn; c++) {
		const struct drbd_state_pd *pd = drbd_state_pd(s, at->d, c);

		if (!s->conn[c].new.allow_remote_read ||
		    pd->new.disk != DRBD_D_UP_TO_DATE || !pd->current_uuid)
			continue;
		if (uuid && !drbd_uuid_equal(pd->current_uuid, uuid))
			return true;
		uuid = pd->current_uuid;
		if (drbd_uuid_equal(uuid, at->dev->current_uuid) &&
		    disk_gets_other_generation(at))
			return true;
	}
	return false;
}

/*
 * A node that has missed both the promotion and the new UUID of a lost Primary
 * is still UpToDate until it compares UUIDs with a peer that got them. It must
 * not be promoted in between, even if that peer has been outdated since.
 */
static bool peer_has_newer_generation(const struct check_ctx *at)
{
	const struct drbd_state_pd *pd;

	drbd_state_for_each_pd(at->s, at->d, pd) {
		if (pd->new.repl == DRBD_R_ESTABLISHED &&
		    pd->new.disk >= DRBD_D_OUTDATED && pd->has_exposed &&
		    !drbd_uuid_equal(pd->current_uuid, at->dev->exposed_uuid))
			return at->dev->new.disk == DRBD_D_UP_TO_DATE;
	}
	return false;
}

/* A Primary or a reader must keep access to UpToDate data. */
static enum drbd_rv check_data_access(const struct check_ctx *at)
{
	bool before = drbd_state_has_good_data(at->s, at->d, DRBD_OLD);

	if (state_promotes(at->s) &&
	    (exposed_data_ambiguous(at) || peer_has_newer_generation(at)))
		return DRBD_SS_NO_UP_TO_DATE_DISK;

	if (drbd_state_has_good_data(at->s, at->d, DRBD_NEW))
		return DRBD_SS_SUCCESS;
	if (at->s->new.role == DRBD_ROLE_PRIMARY &&
	    (at->s->old.role != DRBD_ROLE_PRIMARY || before))
		return DRBD_SS_NO_UP_TO_DATE_DISK;
	/* A local change follows what peers have done, and is not retried. */
	if (at->dev->open && !at->dev->writable && before &&
	    !at->s->new.fail_io && !(at->flags & DRBD_CHG_LOCAL_ONLY))
		return DRBD_SS_NO_UP_TO_DATE_DISK;
	return DRBD_SS_SUCCESS;
}

/* Would we read from a peer with protocol C, or from another generation? */
static bool reads_from_current_peer(const struct check_ctx *at)
{
	unsigned int c;

	if (at->dev->new.disk == DRBD_D_UP_TO_DATE)
		return false;
	for (c = 0; c < at->s->nconn; c++) {
		const struct drbd_state_pd *pd = drbd_state_pd(at->s, at->d, c);

		if (pd->new.disk == DRBD_D_UP_TO_DATE &&
		    (!at->s->conn[c].async ||
		     !drbd_uuid_equal(pd->current_uuid, at->dev->current_uuid)))
			return true;
	}
	return false;
}

/* DRBD_MDF_OVERWRITTEN_PRIMARY, but also while before-resync-target runs */
static bool disk_is_overwritten(const struct check_ctx *at)
{
	u32 md = at->dev->md_flags;
	const struct drbd_state_pd *pd;

	if (md & DRBD_MDF_OVERWRITTEN_PRIMARY)
		return true;
	if (md & DRBD_MDF_REMOTE_COPY)
		return false;
	drbd_state_for_each_pd(at->s, at->d, pd) {
		if (pd->new.repl == DRBD_R_WF_BITMAP_T)
			return at->dev->new.crashed_primary;
	}
	return false;
}

/* May this peer still have the writes that a lagging disk has undone here? */
static bool mirror_has_more(const struct check_ctx *at)
{
	u32 slot = at->dev->slot_flags[at->conn->node_id];
	const struct drbd_state_pd *pd = at->pd;

	if (at->conn->async || !pd->has_oos || !disk_is_overwritten(at))
		return false;
	if (pd->bitmap_uuid &&
	    !drbd_uuid_equal(pd->bitmap_uuid, at->dev->current_uuid))
		return false;
	return pd->new.disk != DRBD_D_INCONSISTENT &&
	       slot & DRBD_MDF_PEER_DEVICE_SEEN &&
	       !(slot & DRBD_MDF_PEER_OUTDATED);
}

/* Was our disk a mirror that was detached before it could resync this peer? */
static bool detached_disk_has_more(const struct check_ctx *at)
{
	return at->dev->new.disk < DRBD_D_INCONSISTENT &&
	       at->dev->md_flags & DRBD_MDF_SYNC_MIRROR &&
	       !(at->dev->md_flags & DRBD_MDF_REMOTE_COPY) &&
	       at->dev->md_flags & DRBD_MDF_WAS_UP_TO_DATE &&
	       at->conn->async && at->pd->has_oos &&
	       at->pd->new.disk == DRBD_D_UP_TO_DATE;
}

/*
 * A takeover with data that came with protocol A or B gives up the flushed
 * writes that only a mirror has. Only a remote node may do that without force.
 */
static enum drbd_rv check_lagging_data(const struct check_ctx *at)
{
	int node;

	if (!state_promotes(at->s) || at->flags & DRBD_CHG_FORCE_UP_TO_DATE ||
	    reads_from_current_peer(at))
		return DRBD_SS_SUCCESS;
	if (mirror_has_more(at))
		node = at->conn->node_id;
	else if (detached_disk_has_more(at))
		node = at->s->node_id;
	else
		return DRBD_SS_SUCCESS;
	snprintf(at->why->text, DRBD_STATE_TEXT_SIZE,
		 "the disk of node %d may have writes that the remote disk lacks",
		 node);
	return DRBD_SS_NO_UP_TO_DATE_DISK;
}

static bool disk_counts_less(enum drbd_disk old, enum drbd_disk new)
{
	return (old == DRBD_D_UP_TO_DATE && new != old) ||
	       (old >= DRBD_D_INCONSISTENT && new < DRBD_D_INCONSISTENT);
}

/*
 * Can this change be the reason for a loss of quorum? Any other is just the
 * first to count a new voter, such as one that has joined a third node.
 */
static bool may_cost_quorum(const struct check_ctx *at)
{
	enum drbd_disk old = at->dev->old.disk, new = at->dev->new.disk;
	const struct drbd_state_pd *pd;

	drbd_state_for_each_pd(at->s, at->d, pd) {
		bool was_off = pd->old.repl == DRBD_R_OFF;
		bool is_off = pd->new.repl == DRBD_R_OFF;

		if (disk_counts_less(pd->old.disk, pd->new.disk) ||
		    was_off != is_off)
			return true;
	}
	/* An attach adds the voters that only the metadata knows of. */
	return disk_counts_less(old, new) ||
	       (old <= DRBD_D_ATTACHING && new > old);
}

static enum drbd_rv check_quorum(const struct check_ctx *at)
{
	const struct drbd_quorum_result *q = &at->dev->quorum_computed;
	unsigned int c;

	if (at->s->new.role != DRBD_ROLE_PRIMARY || at->dev->new.have_quorum ||
	    (at->s->old.role == DRBD_ROLE_PRIMARY &&
	     (!at->dev->old.have_quorum || !may_cost_quorum(at))))
		return DRBD_SS_SUCCESS;
	/* A voter that has joined other nodes is missing until it connects. */
	for (c = 0; q->visible < q->quorum_at && c < at->s->nconn; c++) {
		if (at->s->conn[c].old.cstate < DRBD_C_CONNECTED &&
		    at->s->conn[c].new.cstate == DRBD_C_CONNECTED)
			return DRBD_SS_SUCCESS;
	}
	drbd_quorum_text(at->why->text, DRBD_STATE_TEXT_SIZE, at->dev->new.disk,
			 &at->dev->quorum_computed);
	return DRBD_SS_NO_QUORUM;
}

/* Only one disk of a volume may be Negotiating at a time. */
static enum drbd_rv check_single_negotiating(const struct check_ctx *at)
{
	unsigned int negotiating = at->dev->new.disk == DRBD_D_NEGOTIATING;
	const struct drbd_state_pd *pd;

	drbd_state_for_each_pd(at->s, at->d, pd)
		negotiating += pd->new.disk == DRBD_D_NEGOTIATING;
	return negotiating > 1 ? DRBD_SS_IN_TRANSIENT_STATE : DRBD_SS_SUCCESS;
}

static bool needs_fencing(const struct check_ctx *at, enum drbd_state_when when)
{
	const struct drbd_pd_vals *pd = drbd_state_vals(at->pd, when);

	return drbd_state_vals(at->s, when)->role == DRBD_ROLE_PRIMARY &&
	       pd->repl < DRBD_R_ESTABLISHED && pd->disk > DRBD_D_OUTDATED;
}

static enum drbd_rv check_peer_fenced(const struct check_ctx *at)
{
	/* A detached disk cannot be outdated; fence it after the disconnect. */
	if (at->pd->old.disk == DRBD_D_DISKLESS &&
	    at->conn->new.cstate < DRBD_C_CONNECTED &&
	    at->s->old.role == DRBD_ROLE_PRIMARY)
		return DRBD_SS_SUCCESS;
	if (at->conn->fencing >= DRBD_FENCING_RESOURCE_ONLY &&
	    needs_fencing(at, DRBD_NEW) && !needs_fencing(at, DRBD_OLD))
		return DRBD_SS_PRIMARY_NOP;
	return DRBD_SS_SUCCESS;
}

static enum drbd_rv check_connected_outdate(const struct check_ctx *at)
{
	if (at->dev->old.disk > DRBD_D_OUTDATED &&
	    at->dev->new.disk == DRBD_D_OUTDATED &&
	    (!drbd_state_may_be_outdated(at->s, at->d) ||
	     (drbd_state_conn_is_84(at->conn) &&
	      at->pd->new.repl == DRBD_R_ESTABLISHED)))
		return DRBD_SS_CONNECTED_OUTDATES;
	return DRBD_SS_SUCCESS;
}

static enum drbd_rv check_verify(const struct check_ctx *at)
{
	if (!drbd_repl_is_verify(at->pd->new.repl) ||
	    drbd_repl_is_verify(at->pd->old.repl))
		return DRBD_SS_SUCCESS;
	if (!at->conn->verify_alg)
		return DRBD_SS_NO_VERIFY_ALG;
	return at->conn->protocol < 88 ? DRBD_SS_NOT_SUPPORTED :
					 DRBD_SS_SUCCESS;
}

static bool repl_starts_sync(enum drbd_repl repl)
{
	return repl == DRBD_R_STARTING_SYNC_S || repl == DRBD_R_STARTING_SYNC_T;
}

static enum drbd_rv check_repl_transition(const struct check_ctx *at)
{
	enum drbd_repl old = at->pd->old.repl, new = at->pd->new.repl;
	bool starts = repl_starts_sync(new) || drbd_repl_is_verify(new);

	/*
	 * The command may be retried after the connection is lost. A request of
	 * the peer may have crossed our report that we are Ahead.
	 */
	if (at->flags & DRBD_CHG_CLUSTER_WIDE ||
	    (at->flags & DRBD_CHG_PREPARE && old > DRBD_R_ESTABLISHED))
		starts |= new == DRBD_R_WF_BITMAP_S || new == DRBD_R_WF_BITMAP_T;
	if ((drbd_repl_is_source(old) && new == DRBD_R_WF_BITMAP_S) ||
	    (drbd_repl_is_target(old) && new == DRBD_R_WF_BITMAP_T))
		return DRBD_SS_RESYNC_RUNNING;
	if (starts && old != new && old > DRBD_R_ESTABLISHED)
		return DRBD_SS_RESYNC_RUNNING;
	if (starts && old < DRBD_R_ESTABLISHED)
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
static enum drbd_rv check_full_sync_source(const struct check_ctx *at)
{
	enum drbd_disk source = at->dev->old.disk, target = at->pd->old.disk;

	if (!repl_starts_sync(at->pd->new.repl) ||
	    at->pd->old.repl == at->pd->new.repl)
		return DRBD_SS_SUCCESS;
	/* An 8.4 peer would take the source for UpToDate, whatever it holds. */
	if (drbd_state_conn_is_84(at->conn) &&
	    at->dev->new.disk == DRBD_D_INCONSISTENT &&
	    at->pd->new.disk == DRBD_D_INCONSISTENT)
		return DRBD_SS_NO_UP_TO_DATE_DISK;
	if (at->pd->new.repl == DRBD_R_STARTING_SYNC_T)
		swap(source, target);
	return target == DRBD_D_UP_TO_DATE && source <= DRBD_D_OUTDATED ?
	       DRBD_SS_NO_UP_TO_DATE_DISK : DRBD_SS_SUCCESS;
}

/* A peer configured with "bitmap no" may not attach. */
static enum drbd_rv check_peer_bitmap(const struct check_ctx *at)
{
	if (!at->pd->bitmap && at->pd->old.disk == DRBD_D_DISKLESS &&
	    at->pd->new.disk > DRBD_D_DISKLESS &&
	    at->pd->new.disk != DRBD_D_UNKNOWN)
		return DRBD_SS_ATTACH_NO_BITMAP;
	return DRBD_SS_SUCCESS;
}

static enum drbd_rv check_device(struct check_ctx *at)
{
	static const check_fn dev_checks[] = {
		check_disk_in_handshake, check_demote_writers, check_has_disk,
		check_outdate, check_data_access, check_quorum,
		check_single_negotiating,
	};
	static const check_fn pd_checks[] = {
		check_lagging_data, check_peer_fenced, check_connected_outdate,
		check_verify, check_repl_transition, check_full_sync_source,
		check_peer_bitmap, check_owed_writes,
	};
	enum drbd_rv rv;
	unsigned int c, i;

	for (i = 0; i < ARRAY_SIZE(dev_checks); i++) {
		rv = dev_checks[i](at);
		if (rv < DRBD_SS_SUCCESS)
			return rv;
	}
	for (c = 0; c < at->s->nconn; c++) {
		at->conn = &at->s->conn[c];
		at->pd = drbd_state_pd(at->s, at->d, c);
		for (i = 0; i < ARRAY_SIZE(pd_checks); i++) {
			rv = pd_checks[i](at);
			if (rv < DRBD_SS_SUCCESS)
				return rv;
		}
	}
	return DRBD_SS_SUCCESS;
}

/* Apply all rules to a sanitized state; @why may explain a refusal. */
enum drbd_rv drbd_state_validate(const struct drbd_state_vector *s,
				 unsigned int flags,
				 struct drbd_state_reason *why)
{
	struct check_ctx at = { .s = s, .flags = flags, .why = why };
	enum drbd_rv rv = drbd_state_check_hard(s);
	unsigned int c;

	why->text[0] = '\0';
	if (rv < DRBD_SS_SUCCESS || (flags & DRBD_CHG_HARD))
		return rv;
	rv = check_promotion(s);
	for (c = 0; rv == DRBD_SS_SUCCESS && c < s->nconn; c++) {
		/* The receiver is about to connect; the caller has to retry. */
		if (s->conn[c].old.cstate == DRBD_C_UNCONNECTED &&
		    s->conn[c].new.cstate == DRBD_C_DISCONNECTING)
			return DRBD_SS_IN_TRANSIENT_STATE;
		rv = check_peer_promotion(s, &s->conn[c]);
	}
	for (at.d = 0; rv == DRBD_SS_SUCCESS && at.d < s->ndev; at.d++) {
		at.dev = &s->dev[at.d];
		rv = check_device(&at);
	}
	return rv;
}

static enum drbd_state_cw_kind
twopc_for_conn(const struct drbd_state_conn *conn)
{
	enum drbd_cstate old = conn->old.cstate, new = conn->new.cstate;

	if (old != DRBD_C_CONNECTED && new == DRBD_C_CONNECTED)
		return DRBD_CW_CONNECT;
	if (old == DRBD_C_CONNECTED && new == DRBD_C_DISCONNECTING)
		return DRBD_CW_DISCONNECT;
	return DRBD_CW_NONE;
}

/* An attach is cluster-wide if a peer has a disk and no peer runs 8.4. */
static bool twopc_for_attach(const struct drbd_state_vector *s, unsigned int d)
{
	bool peer_disk = false;
	unsigned int c;

	for (c = 0; c < s->nconn; c++) {
		if (s->conn[c].old.cstate != DRBD_C_CONNECTED)
			continue;
		if (drbd_state_conn_is_84(&s->conn[c]))
			return false;
		if (drbd_state_pd(s, d, c)->old.disk > DRBD_D_DISKLESS)
			peer_disk = true;
	}
	return peer_disk;
}

static enum drbd_state_cw_kind twopc_for_disk(const struct drbd_state_vector *s,
					      unsigned int d)
{
	enum drbd_disk old = s->dev[d].old.disk, new = s->dev[d].new.disk;
	const struct drbd_state_pd *pd;

	if (old == DRBD_D_ATTACHING && new == DRBD_D_NEGOTIATING &&
	    twopc_for_attach(s, d))
		return DRBD_CW_ATTACH;
	if (old == new || new != DRBD_D_DETACHING)
		return DRBD_CW_NONE;
	drbd_state_for_each_pd(s, d, pd) {
		if (pd->old.repl >= DRBD_R_ESTABLISHED)
			return DRBD_CW_DETACH;
	}
	return DRBD_CW_NONE;
}

static bool twopc_for_repl(const struct drbd_state_vector *s, unsigned int d,
			   unsigned int c, unsigned int flags)
{
	enum drbd_repl old = drbd_state_pd(s, d, c)->old.repl;
	enum drbd_repl new = drbd_state_pd(s, d, c)->new.repl;

	if (repl_starts_sync(new))
		return old != new && old >= DRBD_R_ESTABLISHED;
	if (old != DRBD_R_ESTABLISHED)
		return false;
	if (new == DRBD_R_WF_BITMAP_S || new == DRBD_R_WF_BITMAP_T)
		return flags & DRBD_CHG_CLUSTER_WIDE;
	/* Off while Connected: the volume is being removed. */
	if (new == DRBD_R_OFF)
		return s->conn[c].new.cstate == DRBD_C_CONNECTED;
	return drbd_repl_is_verify(new);
}

/*
 * Determine whether the request in @s, not yet sanitized, needs a two-phase
 * commit. Empty and resize transactions change no state and are started
 * directly. The caller must only request a bitmap-based resync from peers with
 * protocol 120 or later.
 */
void drbd_state_cluster_wide(const struct drbd_state_vector *s,
			     unsigned int flags, struct drbd_state_cw *cw)
{
	const unsigned int never = DRBD_CHG_HARD | DRBD_CHG_LOCAL_ONLY |
				   DRBD_CHG_PREPARE | DRBD_CHG_PREPARED |
				   DRBD_CHG_OWN_TWOPC;
	unsigned int c, d;

	cw->kind = DRBD_CW_NONE;
	cw->volume = DRBD_NO_VOLUME;
	cw->target = DRBD_NO_NODE;
	if (flags & never)
		return;
	if (s->old.role != s->new.role) {
		cw->kind = state_promotes(s) ? DRBD_CW_PROMOTE : DRBD_CW_DEMOTE;
		return;
	}
	for (c = 0; c < s->nconn; c++) {
		cw->kind = twopc_for_conn(&s->conn[c]);
		if (cw->kind) {
			cw->target = s->conn[c].node_id;
			return;
		}
	}
	for (d = 0; !cw->kind && d < s->ndev; d++) {
		cw->kind = twopc_for_disk(s, d);
		for (c = 0; !cw->kind && c < s->nconn; c++) {
			if (twopc_for_repl(s, d, c, flags)) {
				cw->kind = DRBD_CW_REPL;
				cw->target = s->conn[c].node_id;
			}
		}
		if (cw->kind)
			cw->volume = s->dev[d].volume;
	}
}
