// SPDX-License-Identifier: GPL-2.0-only
/*
 * Implied state changes
 *
 * A state change request only names the event, e.g. a lost connection. Its
 * consequences (outdating a disk, pausing a resync, suspending I/O) are all
 * derived here, so that they do not depend on who noticed the event. A rule may
 * also cancel a request that no longer makes sense.
 *
 * Each rule is a function. Tables define their order, and a rule sees the
 * results of earlier ones. A rule is applied to all devices and peers before
 * the next one, so the result does not depend on the order of the peers. Rules
 * that upgrade the local disk because of one peer use raise_disk(), or the next
 * state change would revert the upgrade.
 *
 * Quorum is not computed here: drbd_state_sanitize() applies the rules that
 * quorum depends on, drbd_state_sanitize_io() those that depend on quorum.
 */

#include <linux/array_size.h>
#include <linux/export.h>
#include <linux/minmax.h>

#include "quorum_enforce.h"
#include "state_predicates.h"
#include "state_sanitize.h"

/* Iteration context; device rules have no conn or pd. */
struct place {
	struct drbd_state *s;
	struct drbd_state_dev *dev;
	struct drbd_state_conn *conn;
	struct drbd_state_pd *pd;
	unsigned int d;
	unsigned int c;
	unsigned int flags;
};

/* Upgrade the local disk as far as all replication states allow. */
static void raise_disk(const struct place *at, enum drbd_disk disk)
{
	const struct drbd_state_clamp *limit;
	unsigned int c;

	for (c = 0; c < at->s->nconn; c++) {
		limit = drbd_state_clamp(drbd_state_pd(at->s, at->d, c)->new.repl);
		disk = min_t(unsigned int, disk, limit->disk_max);
	}
	at->dev->new.disk = max(at->dev->new.disk, disk);
}

static void forget_role(struct drbd_state *s)
{
	unsigned int c;

	for (c = 0; c < s->nconn; c++) {
		if (s->conn[c].new.cstate < DRBD_C_CONNECTED)
			s->conn[c].new.peer_role = DRBD_ROLE_UNKNOWN;
	}
}

static void cancel_detach(const struct place *at)
{
	if (at->dev->old.disk == DRBD_D_DISKLESS && at->dev->new.disk == DRBD_D_DETACHING)
		at->dev->new.disk = DRBD_D_DISKLESS;
}

static void cancel_outdate(const struct place *at)
{
	if ((at->flags & DRBD_CHG_IGN_OUTD) && at->dev->old.disk < DRBD_D_OUTDATED &&
	    at->dev->new.disk == DRBD_D_OUTDATED)
		at->dev->new.disk = at->dev->old.disk;
}

static bool takes_part(const struct drbd_state_pd *pd)
{
	return pd->new.disk >= DRBD_D_NEGOTIATING && pd->new.repl != DRBD_R_OFF;
}

/* Does a connected Primary write to a different data generation? */
static bool primary_differs(const struct place *at)
{
	unsigned int c;

	for (c = 0; c < at->s->nconn; c++) {
		const struct drbd_state_pd *pd = drbd_state_pd(at->s, at->d, c);

		if (at->s->conn[c].new.peer_role == DRBD_ROLE_PRIMARY &&
		    pd->new.disk == DRBD_D_UP_TO_DATE &&
		    !drbd_uuid_equal(pd->current_uuid, at->dev->current_uuid))
			return true;
	}
	return drbd_state_foreign_primary(at->s, at->d);
}

/*
 * Combine the UUID comparisons with all peers into a disk state; Negotiating
 * while one is pending. If the disk could not be reconciled with some peer, it
 * is detached, as both nodes would otherwise assume equal data. That peer is
 * tolerated if it is Inconsistent and this disk becomes a sync target.
 */
static enum drbd_disk negotiated_disk(const struct place *at)
{
	bool target = false, up_to_date = false, without = false, unclear = false;
	unsigned int c;

	for (c = 0; c < at->s->nconn; c++) {
		const struct drbd_state_pd *pd = drbd_state_pd(at->s, at->d, c);

		if (!takes_part(pd))
			continue;
		if (pd->new.neg == DRBD_NEG_PENDING)
			return DRBD_D_NEGOTIATING;
		if (pd->new.neg == DRBD_NEG_NO_RESULT && pd->new.disk == DRBD_D_INCONSISTENT)
			unclear = true;
		else if (pd->new.neg == DRBD_NEG_NO_RESULT)
			without = true;
		if (pd->new.neg == DRBD_R_WF_BITMAP_T)
			target = true;
		if (pd->new.disk == DRBD_D_UP_TO_DATE)
			up_to_date = true;
	}
	if (without || (unclear && !target))
		return DRBD_D_DETACHING;
	if (target)
		return DRBD_D_INCONSISTENT;
	/* In sync with a peer, but that peer may lag behind a Primary. */
	if (up_to_date)
		return primary_differs(at) ? DRBD_D_OUTDATED : DRBD_D_UP_TO_DATE;
	/* The peer that has the writes this disk missed is gone. */
	if (at->s->new.role == DRBD_ROLE_PRIMARY && at->dev->exposed_uuid &&
	    !drbd_uuid_equal(at->dev->current_uuid, at->dev->exposed_uuid))
		return DRBD_D_DETACHING;
	return drbd_state_disk_from_md(at->s, at->d);
}

/*
 * An Inconsistent source still exchanges bitmaps, as the target waits for that,
 * and pauses afterwards; see drbd_state_dependency().
 */
static void take_negotiated_repl(struct drbd_state_pd *pd)
{
	pd->new.repl = pd->new.neg;
	if (pd->new.neg == DRBD_NEG_NO_RESULT)
		pd->new.repl = DRBD_R_ESTABLISHED;
}

/*
 * An attach while connected completes when all peers have compared UUIDs.
 * Losing one peer does not complete it: the others may have newer data.
 */
static void finish_negotiation(const struct place *at)
{
	enum drbd_disk disk;
	unsigned int c;

	if (at->dev->new.disk != DRBD_D_NEGOTIATING)
		return;
	if (at->dev->old.disk != DRBD_D_NEGOTIATING) {
		for (c = 0; c < at->s->nconn; c++)
			drbd_state_pd(at->s, at->d, c)->new.neg = DRBD_NEG_PENDING;
	}
	disk = negotiated_disk(at);
	if (disk == DRBD_D_NEGOTIATING)
		return;
	at->dev->new.disk = disk;
	for (c = 0; c < at->s->nconn; c++) {
		struct drbd_state_pd *pd = drbd_state_pd(at->s, at->d, c);

		if (at->s->conn[c].new.cstate == DRBD_C_CONNECTED && takes_part(pd) &&
		    pd->new.neg != DRBD_NEG_PENDING)
			take_negotiated_repl(pd);
	}
}

/*
 * A sync target with nothing left to fetch may have become UpToDate just before
 * the connection was lost. It must still count as a voter, or both partitions
 * could consider themselves the last one with good data.
 */
static bool may_have_finished(const struct drbd_state_pd *pd)
{
	return pd->old.repl == DRBD_R_SYNC_SOURCE && !pd->oos_bits;
}

/* Reset what is no longer known about a disconnected peer. */
static void forget_peer(const struct place *at)
{
	struct drbd_state_pd *pd = at->pd;

	if (pd->new.repl < DRBD_R_ESTABLISHED) {
		pd->new.resync_susp_peer = false;
		if (pd->new.disk < DRBD_D_INCONSISTENT || pd->new.disk > DRBD_D_UNKNOWN ||
		    may_have_finished(pd))
			pd->new.disk = DRBD_D_UNKNOWN;
		if (pd->old.repl >= DRBD_R_ESTABLISHED)
			pd->new.resync_active = false;
	}
}

static void forget_dependency(const struct place *at)
{
	if (at->conn->new.cstate == DRBD_C_STANDALONE &&
	    at->dev->new.disk == DRBD_D_DISKLESS &&
	    at->s->new.role == DRBD_ROLE_SECONDARY)
		at->pd->new.resync_susp_dependency = false;
}

/* Resync and online verify need a disk on both sides. */
static void abort_resync(const struct place *at)
{
	struct drbd_state_pd *pd = at->pd;

	if (pd->new.repl > DRBD_R_ESTABLISHED &&
	    (at->dev->new.disk <= DRBD_D_FAILED || pd->new.disk <= DRBD_D_FAILED)) {
		/* The handshake found the peer's data stale; keep that. */
		if (pd->new.repl == DRBD_R_WF_BITMAP_S && pd->new.disk == DRBD_D_UP_TO_DATE)
			pd->new.disk = DRBD_D_OUTDATED;
		pd->new.repl = at->conn->new.cstate == DRBD_C_CONNECTED ? DRBD_R_ESTABLISHED :
									  DRBD_R_OFF;
		pd->new.resync_active = false;
		pd->new.reconcile_running = false;
	}
}

static void freeze_for_fencing(const struct place *at)
{
	if (at->conn->fencing == DRBD_FENCING_RESOURCE_AND_STONITH &&
	    at->s->new.role == DRBD_ROLE_PRIMARY && at->pd->new.repl < DRBD_R_ESTABLISHED &&
	    at->pd->new.disk == DRBD_D_UNKNOWN &&
	    (at->s->old.role != DRBD_ROLE_PRIMARY || at->pd->old.disk != DRBD_D_UNKNOWN))
		at->conn->new.susp_fen = true;
}

/* Switch the sync source only if that saves this many bits. */
#define SWITCH_TARGET_BITS	256

static bool target_candidate(const struct drbd_state_pd *pd)
{
	return drbd_repl_is_target(pd->new.repl) && !pd->new.resync_susp_dependency &&
	       !pd->new.resync_susp_peer && !pd->new.resync_susp_user &&
	       !pd->new.resync_susp_max_parallel && pd->new.disk >= DRBD_D_OUTDATED;
}

/*
 * Choose the peer to resync from. Switching has a cost, so a running resync is
 * only abandoned for a clearly smaller one, and only after its requests have
 * drained.
 */
static struct drbd_state_pd *desired_source(const struct place *at)
{
	struct drbd_state_pd *desired = NULL, *current_pd = NULL, *active = NULL;
	unsigned int c;

	for (c = 0; c < at->s->nconn; c++) {
		struct drbd_state_pd *pd = drbd_state_pd(at->s, at->d, c);

		if (pd->new.resync_active)
			active = pd;
		if (!target_candidate(pd) || drbd_state_goes_back(at->s, at->d, c))
			continue;
		if (pd->old.repl == DRBD_R_SYNC_TARGET)
			current_pd = pd;
		if (!desired || pd->oos_bits <= desired->oos_bits)
			desired = pd;
	}
	if (current_pd && current_pd->oos_bits < desired->oos_bits + SWITCH_TARGET_BITS)
		desired = current_pd;
	return active && active != desired ? NULL : desired;
}

/* A device resyncs from one peer at a time; pause the others. */
static void select_sync_source(const struct place *at)
{
	struct drbd_state_pd *desired = desired_source(at);
	unsigned int c;

	if (desired)
		desired->new.resync_active = true;
	for (c = 0; c < at->s->nconn; c++) {
		struct drbd_state_pd *pd = drbd_state_pd(at->s, at->d, c);

		pd->new.resync_susp_other_c = desired && pd != desired;
		if (drbd_repl_is_target(pd->new.repl))
			pd->new.repl = pd == desired ? DRBD_R_SYNC_TARGET : DRBD_R_PAUSED_SYNC_T;
	}
}

/* Don't act as sync source while being a sync target. */
static void pause_new_source(const struct place *at)
{
	unsigned int c;

	if (at->pd->new.repl != DRBD_R_SYNC_SOURCE || at->pd->old.repl == DRBD_R_SYNC_SOURCE)
		return;
	for (c = 0; c < at->s->nconn; c++) {
		if (c != at->c && drbd_repl_is_target(drbd_state_pd(at->s, at->d, c)->new.repl))
			at->pd->new.resync_susp_other_c = true;
	}
}

static void pause_source(const struct place *at)
{
	if (drbd_repl_is_source(at->pd->new.repl))
		at->pd->new.repl = drbd_state_resync_suspended(at->s, at->d, at->c, DRBD_NEW) ?
				   DRBD_R_PAUSED_SYNC_S : DRBD_R_SYNC_SOURCE;
}

/* A full resync makes the disk Inconsistent towards all peers. */
static void pause_other_peers(const struct place *at)
{
	unsigned int c;

	if (at->pd->new.repl != DRBD_R_STARTING_SYNC_T ||
	    at->pd->old.repl == DRBD_R_STARTING_SYNC_T)
		return;
	for (c = 0; c < at->s->nconn; c++) {
		struct drbd_state_pd *pd = drbd_state_pd(at->s, at->d, c);

		if (c != at->c && pd->new.disk >= DRBD_D_INCONSISTENT &&
		    pd->new.repl == DRBD_R_ESTABLISHED)
			pd->new.repl = DRBD_R_PAUSED_SYNC_T;
	}
}

/* 8.4 does not allow a Consistent disk while connected. */
static void no_consistent_for_84(const struct place *at)
{
	if (at->conn->protocol >= 110 || at->pd->new.repl < DRBD_R_ESTABLISHED ||
	    at->pd->new.repl >= DRBD_R_AHEAD)
		return;
	if (at->dev->new.disk == DRBD_D_CONSISTENT)
		at->dev->new.disk = DRBD_D_UP_TO_DATE;
	/* Nor an Outdated one, once the UUIDs of two disks were compared. */
	if (at->dev->new.disk == DRBD_D_OUTDATED &&
	    at->pd->new.disk >= DRBD_D_INCONSISTENT &&
	    (at->pd->old.repl == DRBD_R_OFF ||
	     at->pd->old.disk == DRBD_D_NEGOTIATING ||
	     at->dev->old.disk == DRBD_D_NEGOTIATING))
		at->dev->new.disk = DRBD_D_UP_TO_DATE;
	if (at->pd->new.disk == DRBD_D_CONSISTENT)
		at->pd->new.disk = DRBD_D_UP_TO_DATE;
}

static void clamp_disks(const struct place *at)
{
	const struct drbd_state_clamp *limit = drbd_state_clamp(at->pd->new.repl);

	at->dev->new.disk = clamp_t(unsigned int, at->dev->new.disk,
				    limit->disk_min, limit->disk_max);
	at->pd->new.disk = clamp_t(unsigned int, at->pd->new.disk,
				   limit->pdsk_min, limit->pdsk_max);
}

static void cancel_peer_detach(const struct place *at)
{
	if (at->pd->old.disk == DRBD_D_DISKLESS &&
	    (at->pd->new.disk == DRBD_D_FAILED || at->pd->new.disk == DRBD_D_DETACHING))
		at->pd->new.disk = DRBD_D_DISKLESS;
}

/* The peer has just attached a disk with the same current UUID. */
static bool attaches_same(const struct place *at)
{
	return at->pd->old.disk == DRBD_D_NEGOTIATING &&
	       drbd_uuid_equal(at->pd->current_uuid, at->dev->current_uuid);
}

/*
 * A disk may only be Consistent while no Primary is connected: a Primary sends
 * P_OUT_OF_SYNC to an Outdated disk, but nothing to a Consistent one.
 */
static bool in_doubt(const struct place *at)
{
	unsigned int c;

	for (c = 0; c < at->s->nconn; c++) {
		if (at->s->conn[c].new.peer_role == DRBD_ROLE_PRIMARY)
			return false;
	}
	return true;
}

/* A resync from a node that lost the Primary can undo that Primary's writes. */
static bool misses_writes(const struct place *at)
{
	unsigned int c;

	for (c = 0; c < at->s->nconn; c++) {
		const struct drbd_state_pd *pd = drbd_state_pd(at->s, at->d, c);

		if (c != at->c && at->s->conn[c].new.peer_role == DRBD_ROLE_PRIMARY &&
		    pd->new.disk == DRBD_D_UP_TO_DATE && pd->new.repl == DRBD_R_ESTABLISHED &&
		    pd->old.repl == DRBD_R_ESTABLISHED && pd->oos_bits)
			return true;
	}
	return false;
}

/*
 * An Outdated disk with the same data as a stable peer takes that peer's disk
 * state. On connect, leftover bitmap bits are meaningless (otherwise there
 * would be a resync); later they do mean missing data. Even an UpToDate peer
 * may be unaware of a generation that a diskless Primary has started.
 */
static void follow_neighbour(const struct place *at)
{
	const struct drbd_state_pd *pd = at->pd;

	if (pd->new.repl == DRBD_R_ESTABLISHED && at->dev->new.disk == DRBD_D_OUTDATED &&
	    !primary_differs(at) && !misses_writes(at) &&
	    (pd->new.disk == DRBD_D_UP_TO_DATE ||
	     (pd->new.disk == DRBD_D_CONSISTENT && in_doubt(at))) &&
	    pd->uuids_received && pd->stable &&
	    (pd->old.repl < DRBD_R_ESTABLISHED ||
	     (!pd->oos_bits && (pd->old.got_stable || pd->old.disk == DRBD_D_OUTDATED) &&
	      drbd_uuid_equal(pd->current_uuid, at->dev->current_uuid)) ||
	     attaches_same(at)))
		raise_disk(at, pd->new.disk);
}

/*
 * The peer that outdated this disk is gone, and a stable UpToDate peer has the
 * same data. Not with a Primary connected: its writes were missed meanwhile.
 */
static void undo_outdate(const struct place *at)
{
	unsigned int c;

	if (at->pd->old.repl != DRBD_R_WF_BITMAP_T || at->pd->new.repl != DRBD_R_OFF ||
	    at->dev->new.disk != DRBD_D_OUTDATED || !in_doubt(at) ||
	    !drbd_state_may_be_up_to_date(at->s, at->d))
		return;
	for (c = 0; c < at->s->nconn; c++) {
		const struct drbd_state_pd *pd = drbd_state_pd(at->s, at->d, c);

		if (pd->new.disk == DRBD_D_UP_TO_DATE && pd->stable &&
		    drbd_uuid_equal(pd->current_uuid, at->dev->current_uuid))
			raise_disk(at, DRBD_D_UP_TO_DATE);
	}
}

/*
 * A disk with the same data as a connecting Primary is UpToDate. This must
 * happen in the same change, as a Primary sends nothing to a Consistent disk.
 */
static bool joins_primary(const struct place *at)
{
	const struct drbd_state_pd *pd = at->pd;

	return pd->old.repl < DRBD_R_ESTABLISHED && pd->new.repl == DRBD_R_ESTABLISHED &&
	       at->conn->new.peer_role == DRBD_ROLE_PRIMARY &&
	       pd->new.disk == DRBD_D_UP_TO_DATE &&
	       drbd_uuid_equal(pd->current_uuid, at->dev->current_uuid);
}

/* Consistent becomes UpToDate once a peer rules out newer data. */
static void settle_consistent(const struct place *at)
{
	const struct drbd_state_pd *pd = at->pd;

	if (at->dev->new.disk != DRBD_D_CONSISTENT)
		return;
	if ((pd->old.repl < DRBD_R_ESTABLISHED && pd->new.repl >= DRBD_R_ESTABLISHED &&
	     drbd_state_may_be_up_to_date(at->s, at->d)) ||
	    ((pd->old.disk == DRBD_D_CONSISTENT || attaches_same(at)) &&
	     pd->new.disk == DRBD_D_UP_TO_DATE && pd->stable) || joins_primary(at))
		raise_disk(at, DRBD_D_UP_TO_DATE);
}

/*
 * A resync from a Consistent source ends in Consistent. With an UpToDate
 * Primary connected, use Outdated instead: a Consistent disk would silently
 * miss its writes, whereas an Outdated one can resync from it.
 */
static void no_new_doubt(const struct place *at)
{
	if (at->dev->old.disk >= DRBD_D_INCONSISTENT && at->dev->old.disk <= DRBD_D_OUTDATED &&
	    at->dev->new.disk == DRBD_D_CONSISTENT && at->pd->new.disk == DRBD_D_UP_TO_DATE &&
	    at->conn->new.peer_role == DRBD_ROLE_PRIMARY)
		at->dev->new.disk = DRBD_D_OUTDATED;
}

/* got_stable applies to one state change only. */
static void consume_got_stable(const struct place *at)
{
	at->pd->new.got_stable = false;
}

/*
 * A Diskless Primary that connects knows the newest data generation. A resync
 * need not change the current UUID, so a matching UUID proves nothing about a
 * disk that may be in the middle of one.
 */
static void follow_diskless_primary(const struct place *at)
{
	/* An 8.4 peer without a disk sends no UUID; it checks ours itself. */
	if (at->conn->protocol <= DRBD_PROTO_84_MAX)
		return;
	if (at->conn->old.peer_role != DRBD_ROLE_UNKNOWN ||
	    at->conn->new.peer_role != DRBD_ROLE_PRIMARY ||
	    at->pd->new.disk != DRBD_D_DISKLESS || at->dev->new.disk < DRBD_D_NEGOTIATING)
		return;
	if (drbd_uuid_equal(at->pd->current_uuid, at->dev->current_uuid) &&
	    at->dev->new.disk >= DRBD_D_OUTDATED) {
		raise_disk(at, DRBD_D_UP_TO_DATE);
		return;
	}
	at->dev->new.try_resync_from = at->conn->node_id;
	if (at->dev->new.disk == DRBD_D_UP_TO_DATE)
		at->dev->new.disk = DRBD_D_CONSISTENT;
}

/*
 * A Primary reads from peers until its own disk is good. For peers that are
 * just connecting, the handshake decides.
 */
static bool reads_from_peers(const struct place *at)
{
	return at->dev->new.disk == DRBD_D_DISKLESS ||
	       (at->dev->new.disk <= DRBD_D_INCONSISTENT &&
		at->pd->old.repl >= DRBD_R_ESTABLISHED &&
		drbd_state_goes_back(at->s, at->d, at->c));
}

/* A diskless node does not trust data other than what it has exposed. */
static void distrust_peer(const struct place *at)
{
	struct drbd_state_pd *pd = at->pd;
	bool other = !drbd_uuid_equal(pd->current_uuid, at->dev->exposed_uuid);

	if (!reads_from_peers(at) || pd->new.disk != DRBD_D_UP_TO_DATE ||
	    pd->predecessor_armed || !other)
		return;
	/* A Secondary follows newer data, see distrust_older_peer(). */
	if (at->s->new.role == DRBD_ROLE_SECONDARY && pd->has_exposed)
		return;
	if (at->conn->features & DRBD_STATE_FF_RS_SKIP_UUID) {
		if (pd->old.disk == DRBD_D_UP_TO_DATE || !at->dev->exposed_uuid)
			return;
	} else if (pd->old.disk != DRBD_D_UNKNOWN || at->s->new.role != DRBD_ROLE_PRIMARY) {
		return;
	}
	pd->new.disk = DRBD_D_CONSISTENT;
}

/*
 * A diskless node must not read from peers of two data generations, or write to
 * both under one new UUID. While a Primary is connected, a peer may simply not
 * have reported its new UUID yet.
 */
static void distrust_older_peer(const struct place *at)
{
	if (at->pd->new.disk == DRBD_D_UP_TO_DATE && drbd_state_superseded(at->s, at->d, at->c) &&
	    in_doubt(at))
		at->pd->new.disk = DRBD_D_CONSISTENT;
}

static void set_peer_replication(const struct place *at)
{
	bool connected = at->conn->new.cstate == DRBD_C_CONNECTED;
	bool before = at->dev->old.disk == DRBD_D_INCONSISTENT &&
		      at->conn->old.cstate == DRBD_C_CONNECTED;

	if ((connected && at->dev->new.disk == DRBD_D_INCONSISTENT && !before) ||
	    (drbd_repl_is_target(at->pd->new.repl) && !drbd_repl_is_target(at->pd->old.repl)))
		at->pd->new.peer_replication = at->pd->peer_replicate_next;
}

/* Must mirror the peer's set_peer_replication(). */
static void set_replication(const struct place *at)
{
	struct drbd_state_pd *pd = at->pd;
	bool connected = at->conn->new.cstate == DRBD_C_CONNECTED;
	bool before = pd->old.disk == DRBD_D_INCONSISTENT &&
		      at->conn->old.cstate == DRBD_C_CONNECTED;

	if ((connected && pd->new.disk == DRBD_D_INCONSISTENT && !before) ||
	    (drbd_repl_is_source(pd->new.repl) && !drbd_repl_is_source(pd->old.repl)))
		pd->new.replication = pd->replicate_next || pd->old.replication_early;
	if (pd->old.disk == DRBD_D_INCONSISTENT && pd->new.disk != DRBD_D_INCONSISTENT)
		pd->new.replication = true;
	if (pd->new.repl != DRBD_R_WF_BITMAP_S)
		pd->new.replication_early = false;
}

/*
 * Apply P_ENABLE_REPLICATION. It can arrive while this node is still in
 * WFBitMapS, and set_replication() must not override it afterwards.
 */
void drbd_state_want_replication(struct drbd_state_pd *pd, bool enable)
{
	pd->new.replication = enable;
	pd->new.replication_early = enable && pd->old.repl == DRBD_R_WF_BITMAP_S;
}
EXPORT_SYMBOL_GPL(drbd_state_want_replication);

typedef void (*rule)(const struct place *at);

static void apply_to_devs(struct drbd_state *s, unsigned int flags, rule apply)
{
	struct place at = { .s = s, .flags = flags };

	for (at.d = 0; at.d < s->ndev; at.d++) {
		at.dev = &s->dev[at.d];
		apply(&at);
	}
}

static void apply_to_peers(struct drbd_state *s, unsigned int flags, rule apply)
{
	struct place at = { .s = s, .flags = flags };

	for (at.d = 0; at.d < s->ndev; at.d++) {
		at.dev = &s->dev[at.d];
		for (at.c = 0; at.c < s->nconn; at.c++) {
			at.conn = &s->conn[at.c];
			at.pd = drbd_state_pd(s, at.d, at.c);
			apply(&at);
		}
	}
}

/* Apply the rules that quorum depends on. */
void drbd_state_sanitize(struct drbd_state *s, unsigned int flags)
{
	static const rule dev_rules[] = { cancel_detach, cancel_outdate, finish_negotiation };
	static const rule peer_rules[] = { forget_peer, forget_dependency, abort_resync,
					   freeze_for_fencing };
	static const rule resync_rules[] = {
		pause_new_source, pause_source, pause_other_peers, no_consistent_for_84,
		clamp_disks, cancel_peer_detach, follow_neighbour, undo_outdate,
		settle_consistent, no_new_doubt, consume_got_stable, follow_diskless_primary,
		distrust_peer, distrust_older_peer, set_peer_replication, set_replication,
	};
	unsigned int i;

	forget_role(s);
	for (i = 0; i < ARRAY_SIZE(dev_rules); i++)
		apply_to_devs(s, flags, dev_rules[i]);
	for (i = 0; i < ARRAY_SIZE(peer_rules); i++)
		apply_to_peers(s, flags, peer_rules[i]);
	apply_to_devs(s, flags, select_sync_source);
	for (i = 0; i < ARRAY_SIZE(resync_rules); i++)
		apply_to_peers(s, flags, resync_rules[i]);
}
EXPORT_SYMBOL_GPL(drbd_state_sanitize);

/* Only drbd_state_stage() may clear restore_quorum, so use a copy. */
static void enforce_quorum(const struct place *at)
{
	struct drbd_dev_vals *new = &at->dev->new;
	bool restore = at->dev->restore_quorum;

	new->quorum = at->dev->quorum_computed.quorum;
	new->have_quorum = drbd_quorum_enforced(at->s->quorum_on, new->quorum, new->disk,
						&restore);
}

/* Another survivor may have received more of the Primary's last writes. */
static void doubt_after_lost_primary(const struct place *at)
{
	const struct drbd_state *s = at->s;
	bool lost = false;
	unsigned int c;

	if (at->dev->new.disk != DRBD_D_UP_TO_DATE || s->old.role != DRBD_ROLE_SECONDARY)
		return;
	for (c = 0; c < s->nconn; c++) {
		if (s->conn[c].new.peer_role == DRBD_ROLE_PRIMARY)
			return;
		if (drbd_state_lost_primary(&s->conn[c], at->flags))
			lost = true;
	}
	if (lost && !drbd_state_sole_authority(s, at->d, at->flags))
		at->dev->new.disk = DRBD_D_CONSISTENT;
}

/* Members that are not directly connected */
static u64 far_members(const struct drbd_state *s)
{
	u64 far = s->new.members & ~drbd_node_mask(s->node_id);
	unsigned int c;

	for (c = 0; c < s->nconn; c++) {
		if (s->conn[c].new.cstate == DRBD_C_CONNECTED)
			far &= ~drbd_node_mask(s->conn[c].node_id);
	}
	return far;
}

/* Suspend I/O until data is accessible and far-away nodes are outdated. */
static void freeze_without_data(struct drbd_state *s)
{
	bool primary = s->new.role == DRBD_ROLE_PRIMARY;
	bool without = false, lost = false, gained = false;
	unsigned int d;

	for (d = 0; primary && d < s->ndev; d++) {
		bool before = drbd_state_data_access(s, d, DRBD_OLD);
		bool was_primary = s->old.role == DRBD_ROLE_PRIMARY;

		if (!drbd_state_data_access(s, d, DRBD_NEW)) {
			without = true;
			lost = lost || !was_primary || before;
		} else {
			gained = gained || !was_primary || !before;
		}
	}
	if (without) {
		if (lost && s->suspend_on_no_data)
			s->new.susp_nod = true;
		return;
	}
	if (gained && s->suspend_on_no_data && far_members(s))
		s->new.resume_held = true;
	s->new.susp_nod = s->new.resume_held;
}

/* A pending new current UUID must be on disk before I/O resumes. */
static void freeze_for_new_uuid(struct drbd_state *s)
{
	unsigned int d;

	if (s->old.susp_uuid || !drbd_state_suspended(s, DRBD_OLD) ||
	    drbd_state_suspended(s, DRBD_NEW))
		return;
	for (d = 0; d < s->ndev; d++) {
		if (s->dev[d].new.want_new_uuid)
			s->new.susp_uuid = true;
	}
}

/* After a forced demotion, fail I/O while the device is open for writing. */
static void fail_after_demote(struct drbd_state *s, unsigned int flags)
{
	unsigned int d;

	if (!(flags & DRBD_CHG_IGN_OPENERS) || s->old.role != DRBD_ROLE_PRIMARY ||
	    s->new.role != DRBD_ROLE_SECONDARY)
		return;
	for (d = 0; d < s->ndev; d++) {
		if (s->dev[d].writable)
			s->new.fail_io = true;
	}
}

/* Apply the remaining rules; quorum_computed must be set for each device. */
void drbd_state_sanitize_io(struct drbd_state *s, unsigned int flags)
{
	apply_to_devs(s, flags, doubt_after_lost_primary);
	apply_to_devs(s, flags, enforce_quorum);
	freeze_without_data(s);
	s->new.susp_quorum = s->suspend_on_no_quorum && !drbd_state_all_quorate(s, DRBD_NEW);
	freeze_for_new_uuid(s);
	fail_after_demote(s, flags);
}
EXPORT_SYMBOL_GPL(drbd_state_sanitize_io);
