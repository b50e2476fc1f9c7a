// SPDX-License-Identifier: GPL-2.0-only
/*
 * The resync handshake: from the UUIDs of two nodes to a decision
 *
 * The order of the steps matters. Disk states override the crash heuristics,
 * split-brain policies resolve what the UUIDs leave open, discard-my-data
 * overrides both, and protecting a Primary's data comes last. Each step only
 * uses what both nodes know, so that their results mirror each other.
 *
 * Nothing is modified here; the result only takes effect if the connect
 * transaction commits.
 */

#include <linux/export.h>
#include <linux/string.h>

#include "uuid_gen.h"
#include "uuid_handshake.h"
#include "uuid_tell.h"

/* Who was Primary at a crash no longer matters if a node is Primary now. */
enum drbd_repl drbd_strategy_repl(enum drbd_strategy strategy, enum drbd_node_role role,
				  enum drbd_node_role peer_role)
{
	bool primary = role == DRBD_ROLE_PRIMARY, peer_primary = peer_role == DRBD_ROLE_PRIMARY;

	if ((strategy == DRBD_SOURCE_IF_BOTH_FAILED || strategy == DRBD_TARGET_IF_BOTH_FAILED) &&
	    (primary || peer_primary)) {
		if (primary && peer_primary)
			return DRBD_R_ESTABLISHED;
		return primary ? DRBD_R_WF_BITMAP_S : DRBD_R_WF_BITMAP_T;
	}
	if (drbd_strategy_is_source(strategy))
		return DRBD_R_WF_BITMAP_S;
	if (drbd_strategy_is_target(strategy))
		return DRBD_R_WF_BITMAP_T;
	return DRBD_R_ESTABLISHED;
}
EXPORT_SYMBOL_GPL(drbd_strategy_repl);

/* Rank of a peer as sync source: higher is better, 0 is unusable. */
int drbd_strategy_preference(enum drbd_strategy strategy)
{
	switch (strategy) {
	case DRBD_NO_SYNC:
		return 5;
	case DRBD_TARGET_IF_BOTH_FAILED:
		return 4;
	case DRBD_TARGET_USE_BITMAP:
		return 3;
	case DRBD_TARGET_SET_BITMAP:
		return 2;
	case DRBD_TARGET_CLEAR_BITMAP:
		return 1;
	default:
		return 0;
	}
}
EXPORT_SYMBOL_GPL(drbd_strategy_preference);

static void copy_bitmap(const struct drbd_uuids *ids, int node, bool partial,
			struct drbd_bitmap_todo *todo)
{
	int index = drbd_uuid_free_index(ids);

	if (partial) {
		todo->op = DRBD_BITMAP_SET;
	} else if (ids->slots[node].flags & DRBD_MDF_HAVE_BITMAP) {
		todo->op = DRBD_BITMAP_COPY;
		todo->from = node;
		todo->from_uuid = ids->slots[node].uuid;
	} else if (index >= 0) {
		todo->op = DRBD_BITMAP_COPY_FREE;
		todo->from = index;
	} else {
		todo->op = DRBD_BITMAP_SET;
	}
}

static void set_bitmap(const struct drbd_handshake *h, bool source,
		       struct drbd_bitmap_todo *todo)
{
	const struct drbd_compare *c = &h->c;

	if (drbd_uuid_unset(c->ids->current_uuid)) {
		/* The disk's contents are unknown, except for resynced data. */
		if (h->other_source == DRBD_NO_NODE)
			todo->op = DRBD_BITMAP_SET_ALL;
		else if (source)
			todo->op = DRBD_BITMAP_SET;
		return;
	}
	todo->op = DRBD_BITMAP_SET;
	/* This allows resuming an interrupted full resync. */
	if (source && !drbd_uuid_unset(c->view->current_uuid))
		todo->slot_uuid = c->view->current_uuid;
}

/*
 * Does the disk match its generation exactly? Partial resyncs and the last
 * writes of a crashed Primary are only recorded in its own bitmap.
 */
static bool is_exactly(const struct drbd_handshake *h)
{
	return h->disk > DRBD_D_OUTDATED &&
	       !(h->c.flags & (DRBD_UUID_FLAG_CRASHED_PRIMARY |
			       DRBD_UUID_FLAG_PRIMARY_LOST_QUORUM));
}

/*
 * Determine how to prepare the bitmap. The caller does it while no writes are
 * in flight, and repeats the handshake if it fails.
 *
 * A sync target compares with its source's UUID. If it also becomes target of
 * this peer, it additionally lacks what the other source has not delivered yet,
 * as that resync may be paused and then cancelled.
 *
 * Another node's bitmap is only usable if it is complete, which it is not after
 * a partial resync to that node. Likewise, the local bitmap must not be cleared
 * if the disk may differ from others of its generation.
 */
void drbd_strategy_bitmap(const struct drbd_handshake *h, const struct drbd_decision *d,
			  struct drbd_bitmap_todo *todo)
{
	u64 merge = h->other_source == DRBD_NO_NODE ? 0 : drbd_node_mask(h->other_source);

	memset(todo, 0, sizeof(*todo));
	todo->from = DRBD_NO_NODE;
	switch (d->strategy) {
	case DRBD_SOURCE_COPY_BITMAP:
		copy_bitmap(h->c.ids, d->node, h->partial & drbd_node_mask(d->node), todo);
		break;
	case DRBD_TARGET_CLEAR_BITMAP:
		if (is_exactly(h))
			todo->op = DRBD_BITMAP_CLEAR;
		todo->merge = merge;
		break;
	case DRBD_TARGET_USE_BITMAP:
		todo->merge = merge;
		break;
	case DRBD_SOURCE_SET_BITMAP:
		set_bitmap(h, true, todo);
		break;
	case DRBD_TARGET_SET_BITMAP:
		set_bitmap(h, false, todo);
		break;
	default:
		break;
	}
}
EXPORT_SYMBOL_GPL(drbd_strategy_bitmap);

/*
 * Recheck @todo when the connect commits. The node whose bitmap is to be copied
 * may have been resynced meanwhile; fall back to a full resync then.
 */
void drbd_bitmap_todo_check(struct drbd_bitmap_todo *todo, const struct drbd_uuids *ids,
			    u64 partial)
{
	if (todo->op == DRBD_BITMAP_COPY &&
	    ((partial & drbd_node_mask(todo->from)) ||
	     !drbd_uuid_equal(ids->slots[todo->from].uuid, todo->from_uuid)))
		todo->op = DRBD_BITMAP_SET;
}
EXPORT_SYMBOL_GPL(drbd_bitmap_todo_check);

static bool is_split_brain(enum drbd_strategy strategy)
{
	return strategy == DRBD_SPLIT_BRAIN || strategy == DRBD_SPLIT_BRAIN_DISCONNECT;
}

/* Returns false if this node must be demoted first. */
static bool apply_policies(const struct drbd_handshake *h, struct drbd_handshake_result *r)
{
	int self = h->c.ids->self;
	struct drbd_split_brain sb = h->sb;
	enum drbd_asb_verdict verdict;

	sb.proto = h->c.proto;
	sb.resolve_conflicts = h->c.resolve_conflicts;
	sb.role = h->role;
	sb.peer_role = h->peer_role;
	sb.was_primary = h->c.ids->slots[h->c.peer].uuid & DRBD_UUID_PRIMARY;
	sb.peer_was_primary = h->c.view->bitmap[self] & DRBD_UUID_PRIMARY;
	sb.bits = h->c.comm.bits;
	sb.peer_bits = h->c.view->dirty_bits;
	/* Decide as before the demotion, or the verdict would change. */
	if (h->demotion == DRBD_DEMOTION_DONE)
		sb.role = DRBD_ROLE_PRIMARY;

	verdict = drbd_after_split_brain(&sb);
	if (verdict == DRBD_ASB_BAD_POLICY)
		r->notices |= DRBD_HS_BAD_POLICY;
	if (verdict == DRBD_ASB_TARGET_IF_DEMOTED) {
		if (h->demotion == DRBD_DEMOTION_NONE)
			return false;
		if (h->demotion == DRBD_DEMOTION_FAILED) {
			r->notices |= DRBD_HS_PRI_LOST_AFTER_SB;
			verdict = DRBD_ASB_UNRESOLVED;
		}
	}
	r->d.strategy = drbd_asb_strategy(r->d.strategy, verdict);
	return true;
}

/* Returns false if this node must be demoted first. */
static bool resolve_split_brain(const struct drbd_handshake *h, bool discard, bool peer_discard,
				struct drbd_handshake_result *r)
{
	bool ambiguous = r->d.strategy == DRBD_SPLIT_BRAIN_DISCONNECT;
	enum drbd_strategy user = drbd_user_strategy(discard, peer_discard);

	r->notices |= DRBD_HS_INITIAL_SPLIT_BRAIN;
	if (!ambiguous || h->sb.always) {
		if (!apply_policies(h, r))
			return false;
	}
	if (r->d.strategy == DRBD_SPLIT_BRAIN_DISCONNECT && user != DRBD_NO_SYNC)
		r->d.strategy = ambiguous ? drbd_full_sync(user) : user;
	if (r->d.strategy == DRBD_SPLIT_BRAIN_DISCONNECT)
		r->notices |= DRBD_HS_SPLIT_BRAIN;
	return true;
}

/* Only repeat a resync whose end was missed if its source is UpToDate. */
static void filter_missed_finish(const struct drbd_handshake *h, struct drbd_handshake_result *r)
{
	switch (r->d.rule) {
	case DRBD_RULE_SOURCE_MISSED_FINISH:
	case DRBD_RULE_SOURCE_PEER_MISSED_FINISH:
	case DRBD_RULE_TARGET_PEER_MISSED_FINISH:
	case DRBD_RULE_TARGET_MISSED_FINISH:
		break;
	default:
		return;
	}
	if (r->d.strategy == DRBD_SOURCE_USE_BITMAP && h->disk != DRBD_D_UP_TO_DATE) {
		r->d.strategy = DRBD_NO_SYNC;
	} else if (r->d.strategy == DRBD_TARGET_USE_BITMAP &&
		   h->peer_disk != DRBD_D_UP_TO_DATE) {
		r->d.strategy = DRBD_NO_SYNC;
		r->clear_slot = true;
	}
}

static enum drbd_outcome outcome_of(enum drbd_strategy strategy)
{
	if (drbd_strategy_determined(strategy))
		return DRBD_OUTCOME_CONNECT;
	if (strategy == DRBD_RETRY_CONNECT || strategy == DRBD_PRIMARY_RECONNECT)
		return DRBD_OUTCOME_RETRY;
	return DRBD_OUTCOME_DISCONNECT;
}

static void apply_user_and_primary(const struct drbd_handshake *h, bool discard,
				   bool peer_discard, struct drbd_handshake_result *r)
{
	struct drbd_rr_conflict rr = {
		.policy = h->rr_conflict,
		.role = h->role,
		.peer_role = h->peer_role,
		.disk = h->own_disk,
		.peer_disk = h->peer_disk,
		.bits = h->c.comm.bits || h->c.view->dirty_bits ||
			h->c.proto <= DRBD_PROTO_84_MAX,
		.attach = h->attach,
	};
	enum drbd_strategy before = r->d.strategy;
	bool ignored, call_helper;

	r->d.strategy = drbd_discard_reversed(before, discard, peer_discard, h->c.proto, h->disk,
					      h->peer_disk, &ignored);
	if (ignored)
		r->notices |= DRBD_HS_NOT_REVERTING;
	else if (r->d.strategy != before)
		r->notices |= DRBD_HS_REVERTING;
	r->d.strategy = drbd_rr_conflict(r->d.strategy, r->d.rule, &rr, &call_helper);
	if (call_helper)
		r->notices |= DRBD_HS_PRI_LOST;
}

/*
 * A sync target reports its source's current UUID but its own old history, so
 * an attaching disk of a generation in between matches neither.
 */
static bool too_early(const struct drbd_handshake *h, enum drbd_strategy strategy)
{
	return h->attach && (h->c.flags | h->c.view->flags) & DRBD_UUID_FLAG_SYNC_TARGET &&
	       (is_split_brain(strategy) || strategy == DRBD_UNRELATED_DATA);
}

/* Is the local disk the only UpToDate one known, with a Primary neighbor? */
bool drbd_uuid_last_disk(const struct drbd_uuid_env *env)
{
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		if (drbd_uuid_connected(&env->peer[n]) && env->peer[n].disk == DRBD_D_UP_TO_DATE)
			return false;
	}
	return env->disk == DRBD_D_UP_TO_DATE && !drbd_uuid_stable(env);
}
EXPORT_SYMBOL_GPL(drbd_uuid_last_disk);

/*
 * Connecting outdates a peer that cannot reach the Primary. With this node as
 * its target, no UpToDate disk would be left. The peer must first connect to
 * the Primary, or give way.
 */
static bool leaves_no_disk(const struct drbd_handshake *h, const struct drbd_decision *d)
{
	return h->last_disk && h->c.connecting &&
	       (d->strategy == DRBD_TARGET_IF_BOTH_FAILED ||
		(d->strategy == DRBD_TARGET_USE_BITMAP && d->rule == DRBD_RULE_CRASHED_PRIMARY)) &&
	       h->peer_role != DRBD_ROLE_PRIMARY && h->c.view->flags & DRBD_UUID_FLAG_STABLE;
}

/*
 * The other side of leaves_no_disk(). Connecting would outdate this disk
 * anyway. If it is Outdated before the next handshake,
 * drbd_uuid_disk_override() makes the peer the source.
 */
static bool gives_way(const struct drbd_handshake *h, enum drbd_strategy strategy)
{
	u64 flags = h->c.view->flags;

	return h->c.connecting && !h->dry_run && strategy == DRBD_SOURCE_IF_BOTH_FAILED &&
	       h->role == DRBD_ROLE_SECONDARY && h->stable && h->disk == DRBD_D_UP_TO_DATE &&
	       h->peer_disk == DRBD_D_UP_TO_DATE &&
	       !(flags & (DRBD_UUID_FLAG_STABLE | DRBD_UUID_FLAG_DISCARD_MY_DATA));
}

/* This Primary would read stale data from the peer; let it catch up first. */
static bool goes_back(const struct drbd_handshake *h, enum drbd_strategy strategy)
{
	return h->peer_lags && h->c.connecting && h->role == DRBD_ROLE_PRIMARY &&
	       h->own_disk <= DRBD_D_INCONSISTENT && h->peer_disk == DRBD_D_UP_TO_DATE &&
	       (drbd_strategy_is_target(strategy) || strategy == DRBD_NO_SYNC);
}

/*
 * A Primary makes its neighbour unstable, but a split brain with the Primary
 * itself is real. Ignoring it at attach would make the diverged disk UpToDate.
 * The policies that go by roles must not decide either: the attaching disk of
 * a Primary does not hold the data that the Primary exposes.
 */
static bool attach_with_primary(const struct drbd_handshake *h)
{
	return h->attach && (h->role == DRBD_ROLE_PRIMARY || h->peer_role == DRBD_ROLE_PRIMARY);
}

static void decide(const struct drbd_handshake *h, struct drbd_handshake_result *r)
{
	bool discard = h->c.flags & DRBD_UUID_FLAG_DISCARD_MY_DATA;
	bool peer_discard = h->c.view->flags & DRBD_UUID_FLAG_DISCARD_MY_DATA;
	bool stable = h->stable && (h->c.view->flags & DRBD_UUID_FLAG_STABLE);

	drbd_uuid_compare(&h->c, &r->d);
	drbd_uuid_missed_without_bits(&h->c, h->role, &r->d);
	if (too_early(h, r->d.strategy))
		r->d.strategy = DRBD_RETRY_CONNECT;
	if (!drbd_strategy_determined(r->d.strategy) && !is_split_brain(r->d.strategy))
		return;
	drbd_uuid_disk_override(&h->c, h->disk, h->peer_disk, &r->d);
	if (!h->attach)
		drbd_uuid_reconcile(&h->c, h->disk, h->peer_disk, &h->lost, &r->d);
	/* This may change once a Primary's writes have arrived. */
	if (r->d.strategy == DRBD_SPLIT_BRAIN && !stable)
		r->d.strategy = attach_with_primary(h) ? DRBD_SPLIT_BRAIN_DISCONNECT : DRBD_NO_SYNC;
	if (is_split_brain(r->d.strategy) &&
	    !resolve_split_brain(h, discard, peer_discard, r)) {
		r->outcome = DRBD_OUTCOME_DEMOTE;
		return;
	}
	apply_user_and_primary(h, discard, peer_discard, r);
	filter_missed_finish(h, r);
	r->outdate = gives_way(h, r->d.strategy);
	if (r->outdate || leaves_no_disk(h, &r->d) || goes_back(h, r->d.strategy))
		r->d.strategy = DRBD_RETRY_CONNECT;
}

/* The peer runs the rules of DRBD 8.4, and our result has to mirror its own. */
static void decide_84(const struct drbd_handshake *h,
		      struct drbd_handshake_result *r)
{
	bool discard = h->c.flags & DRBD_UUID_FLAG_DISCARD_MY_DATA;
	bool peer_discard = h->c.view->flags & DRBD_UUID_FLAG_DISCARD_MY_DATA;
	bool inconsistent = h->disk == DRBD_D_INCONSISTENT;
	bool peer_inconsistent = h->peer_disk == DRBD_D_INCONSISTENT;
	struct drbd_decision *d = &r->d;

	drbd_uuid_compare(&h->c, d);
	if (d->rule == DRBD_RULE_BOTH_OFF && d->strategy != DRBD_NO_SYNC &&
	    h->role == DRBD_ROLE_PRIMARY && h->peer_role == DRBD_ROLE_PRIMARY)
		d->strategy = DRBD_SPLIT_BRAIN_DISCONNECT;
	if (!drbd_strategy_determined(d->strategy) &&
	    !is_split_brain(d->strategy))
		return;
	/* A single Inconsistent disk is the target, whatever the UUIDs say. */
	if (inconsistent != peer_inconsistent) {
		bool full = d->strategy == DRBD_SOURCE_SET_BITMAP ||
			    d->strategy == DRBD_TARGET_SET_BITMAP ||
			    d->strategy == DRBD_SPLIT_BRAIN_DISCONNECT;

		d->strategy = inconsistent ? DRBD_TARGET_USE_BITMAP :
					     DRBD_SOURCE_USE_BITMAP;
		if (full)
			d->strategy = drbd_full_sync(d->strategy);
	}
	if (is_split_brain(d->strategy) &&
	    !resolve_split_brain(h, discard, peer_discard, r)) {
		r->outcome = DRBD_OUTCOME_DEMOTE;
		return;
	}
	if (inconsistent && h->peer_disk == DRBD_D_INCONSISTENT &&
	    d->strategy != DRBD_NO_SYNC)
		r->notices |= DRBD_HS_NO_SOURCE;
	apply_user_and_primary(h, discard, peer_discard, r);
}

/*
 * Decide how to connect two disks, in a handshake or on attach. Call once; the
 * result only takes effect when the transaction commits, except that @r->d.fix
 * must be applied whatever the outcome.
 */
void drbd_uuid_handshake(const struct drbd_handshake *h, struct drbd_handshake_result *r)
{
	memset(r, 0, sizeof(*r));
	if (h->c.proto <= DRBD_PROTO_84_MAX)
		decide_84(h, r);
	else
		decide(h, r);
	if (r->notices & DRBD_HS_NO_SOURCE)
		r->outcome = DRBD_OUTCOME_DISCONNECT;
	else if (r->outcome != DRBD_OUTCOME_DEMOTE)
		r->outcome = outcome_of(r->d.strategy);
	if (r->outcome != DRBD_OUTCOME_CONNECT)
		return;
	if (h->dry_run) {
		r->outcome = DRBD_OUTCOME_DISCONNECT;
		r->clear_slot = false;
		return;
	}
	r->repl = drbd_strategy_repl(r->d.strategy, h->role, h->peer_role);
	r->peer_disk = h->peer_disk;
	if (r->repl == DRBD_R_ESTABLISHED && h->stable && !h->attach &&
	    ((h->peer_disk == DRBD_D_OUTDATED && h->disk >= DRBD_D_CONSISTENT) ||
	     (h->peer_disk == DRBD_D_CONSISTENT && h->disk == DRBD_D_UP_TO_DATE &&
	      h->role == DRBD_ROLE_PRIMARY)))
		r->peer_disk = h->disk;
	drbd_strategy_bitmap(h, &r->d, &r->bitmap);
}
EXPORT_SYMBOL_GPL(drbd_uuid_handshake);

/*
 * Does a peer with a disk have newer data than this node exposes? True if its
 * current UUID is a successor, or if rr-conflict refused a resync from it.
 * @strategy is from drbd_uuid_handshake(), or DRBD_NO_SYNC without a disk.
 */
bool drbd_uuid_superseded(const struct drbd_uuids *ids, enum drbd_disk disk,
			  const struct drbd_peer_uuids *view, enum drbd_strategy strategy)
{
	u64 own = disk >= DRBD_D_CONSISTENT ? ids->current_uuid : ids->exposed;

	if (strategy == DRBD_PRIMARY_RECONNECT || strategy == DRBD_PRIMARY_DISCONNECT)
		return true;
	if (disk >= DRBD_D_CONSISTENT && !drbd_strategy_is_target(strategy))
		return false;
	return !drbd_uuid_unset(own) && !drbd_uuid_equal(view->current_uuid, own) &&
	       drbd_uuid_view_knows(view, own);
}
EXPORT_SYMBOL_GPL(drbd_uuid_superseded);

/*
 * An apparent split brain after an unstable period: the UpToDate node has all
 * the data. But without quorum, a crashed Primary may have writes that no other
 * node has; returns false for such a real split brain.
 */
static bool after_unstable(const struct drbd_handshake *h, struct drbd_decision *d)
{
	u64 loser = 0;

	if (d->strategy != DRBD_SPLIT_BRAIN)
		return true;
	if (h->peer_disk == DRBD_D_UP_TO_DATE && h->disk < DRBD_D_UP_TO_DATE) {
		d->strategy = DRBD_TARGET_USE_BITMAP;
		loser = h->c.flags;
	} else if (h->disk == DRBD_D_UP_TO_DATE && h->peer_disk < DRBD_D_UP_TO_DATE) {
		d->strategy = DRBD_SOURCE_USE_BITMAP;
		loser = h->c.view->flags;
	}
	return h->sb.quorum || !(loser & DRBD_UUID_FLAG_CRASHED_PRIMARY);
}

/*
 * In a comparison by disk states, one node lacks good data. That outweighs the
 * crashed-Primary flag, on which the nodes may no longer agree.
 */
static void doubt_crash(enum drbd_disk own, enum drbd_disk peer, struct drbd_decision *d)
{
	if (d->rule != DRBD_RULE_CRASHED_PRIMARY || own == peer)
		return;
	d->rule = DRBD_RULE_BOTH_OFF;
	d->strategy = drbd_strategy_is_source(d->strategy) ? DRBD_SOURCE_IF_BOTH_FAILED :
							     DRBD_TARGET_IF_BOTH_FAILED;
}

/*
 * A Primary would refuse to lose its data, and rr-conflict only applies while
 * connecting.
 */
static bool at_a_primarys_expense(const struct drbd_handshake *h, enum drbd_strategy strategy)
{
	if (drbd_strategy_is_target(strategy))
		return h->role == DRBD_ROLE_PRIMARY && h->disk >= DRBD_D_CONSISTENT;
	return drbd_strategy_is_source(strategy) && h->peer_role == DRBD_ROLE_PRIMARY &&
	       h->peer_disk >= DRBD_D_CONSISTENT;
}

/*
 * Compare the UUIDs of two connected nodes; policies do not apply.
 *
 * After an unstable period, disk states are ignored: targets that finish at the
 * same time would choose opposite directions.
 *
 * Only UpToDate peers are asked for a resync. If this node no longer is, and
 * the peer is no better, the peer is a sync target by now. This node then
 * becomes its source and pauses until its own disk is good again.
 */
void drbd_uuid_compare_now(const struct drbd_handshake *h, enum drbd_compare_kind kind,
			   struct drbd_compare_now *r)
{
	enum drbd_disk disk = h->disk;

	if (kind == DRBD_COMPARE_ASKED && h->peer_disk < DRBD_D_UP_TO_DATE)
		disk = DRBD_D_UP_TO_DATE;
	memset(r, 0, sizeof(*r));
	r->repl = DRBD_R_OFF;
	r->bitmap.from = DRBD_NO_NODE;
	drbd_uuid_compare(&h->c, &r->d);
	if (kind == DRBD_COMPARE_AFTER_UNSTABLE) {
		r->reconnect = !after_unstable(h, &r->d);
	} else {
		doubt_crash(disk, h->peer_disk, &r->d);
		drbd_uuid_disk_override(&h->c, disk, h->peer_disk, &r->d);
	}
	if (r->reconnect || !drbd_strategy_determined(r->d.strategy) ||
	    at_a_primarys_expense(h, r->d.strategy))
		return;
	r->repl = drbd_strategy_repl(r->d.strategy, h->role, h->peer_role);
	if (r->repl == DRBD_R_ESTABLISHED) {
		r->repl = DRBD_R_OFF;
		r->discharge = h->peer_disk == DRBD_D_UP_TO_DATE &&
			       h->disk == DRBD_D_CONSISTENT;
		/* With bits set it may differ, and will ask for a resync. */
		r->take_disk = h->disk == DRBD_D_OUTDATED &&
			       ((h->peer_disk == DRBD_D_UP_TO_DATE && !h->c.comm.bits &&
				 !h->c.view->dirty_bits) ||
				(h->peer_disk == DRBD_D_CONSISTENT && h->stable));
		return;
	}
	drbd_strategy_bitmap(h, &r->d, &r->bitmap);
}
EXPORT_SYMBOL_GPL(drbd_uuid_compare_now);

static void drop_oldest(struct drbd_questions *qs)
{
	qs->first = (qs->first + 1) % DRBD_QUESTIONS;
	qs->n--;
}

/*
 * Remember a GOT_STABLE packet (@told) that the peer is going to answer. A peer
 * that is unstable or resyncing does not answer. On overflow, the oldest entry
 * is dropped.
 */
void drbd_uuid_ask(struct drbd_questions *qs, const struct drbd_uuids *ids,
		   const struct drbd_uuid_peer *peer, const struct drbd_peer_uuids *told,
		   enum drbd_disk disk)
{
	struct drbd_question *q;

	if (!peer->uuids || !(peer->uuids->flags & DRBD_UUID_FLAG_STABLE) ||
	    peer->repl != DRBD_R_ESTABLISHED)
		return;
	if (qs->n == DRBD_QUESTIONS)
		drop_oldest(qs);
	q = &qs->ring[(qs->first + qs->n++) % DRBD_QUESTIONS];
	q->ids = *ids;
	q->self = told->current_uuid;
	q->flags = told->flags;
	q->disk = disk;
}
EXPORT_SYMBOL_GPL(drbd_uuid_ask);

/*
 * Rewind @h to what the peer based its answer on, consuming the oldest entry of
 * @qs; @h is valid until the next drbd_uuid_ask(). Deciding on the present
 * state could make both nodes the source, or neither.
 */
void drbd_uuid_as_told(struct drbd_questions *qs, enum drbd_compare_kind kind,
		       struct drbd_handshake *h)
{
	const u64 claims = DRBD_UUID_FLAG_PRIMARY_LOST_QUORUM | DRBD_UUID_FLAG_RECONNECT;
	const struct drbd_question *q = &qs->ring[qs->first];

	if (kind != DRBD_COMPARE_DISKLESS_PRIMARY && qs->n &&
	    h->c.view->flags & DRBD_UUID_FLAG_RESYNC) {
		h->c.ids = &q->ids;
		h->c.self = q->self;
		h->c.flags = q->flags;
		h->disk = q->disk;
		drop_oldest(qs);
	} else if (h->c.sent) {
		h->c.flags = (h->c.flags & ~claims) | (h->c.comm.flags & claims);
	}
}
EXPORT_SYMBOL_GPL(drbd_uuid_as_told);
