// SPDX-License-Identifier: GPL-2.0-only
/*
 * From the UUIDs of two nodes to a resync decision
 *
 * The order of the steps matters; see handshake_decide(). The direction of a
 * resync follows from what both nodes know, so that their results mirror each
 * other. What only one of them knows may make it retry or refuse, or leave a
 * split brain to discard-my-data.
 */

#include <linux/bitfield.h>
#include <linux/bitops.h>
#include <linux/minmax.h>
#include <linux/string.h>

#include "../meta/uuid_rules.h"
#include "../resync/exchange_rules.h"
#include "../state/flag_rules.h"
#include "../state/vector_rules.h"
#include "handshake_rules.h"

static void plan_copy_bitmap(const struct drbd_uuids *ids, int node,
			     bool partial, struct drbd_bitmap_todo *todo)
{
	int index = drbd_uuid_vacant_index(ids, ids->slots[node].uuid);

	if (!partial && ids->slots[node].flags & DRBD_MDF_HAVE_BITMAP) {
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

static void plan_full_resync(const struct drbd_handshake *h,
			     const struct drbd_uuid_decision *d,
			     struct drbd_bitmap_todo *todo)
{
	const struct drbd_uuid_compare_input *c = &h->c;
	bool source = drbd_strategy_is_source(d->strategy);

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
	if (source && !drbd_uuid_unset(c->view->current_uuid) &&
	    d->rule != DRBD_RULE_JUST_CREATED_PEER)
		todo->slot_uuid = c->view->current_uuid;
}

/*
 * Does the disk match its generation exactly? Partial resyncs and the last
 * writes of a crashed Primary are only recorded in its own bitmap.
 */
static bool disk_matches_generation(const struct drbd_handshake *h)
{
	return h->disk > DRBD_D_OUTDATED &&
	       !(h->c.flags & (DRBD_UUID_FLAG_CRASHED_PRIMARY |
			       DRBD_UUID_FLAG_PRIMARY_LOST_QUORUM));
}

/*
 * Determine how to prepare the bitmap. The caller does that without suspending
 * I/O, and only stores the new bitmap UUID once the bits are on disk.
 *
 * A sync target compares with its source's UUID. If it also becomes target of
 * this peer, it additionally lacks what the other source has not delivered yet,
 * as that resync may be paused and then cancelled.
 *
 * Another node's bitmap is incomplete after a partial resync to that node; a
 * vacant slot never is. The local bitmap must not be cleared if the disk may
 * differ from others of its generation.
 */
void drbd_strategy_bitmap(const struct drbd_handshake *h,
			  const struct drbd_uuid_decision *d,
			  struct drbd_bitmap_todo *todo)
{
	memset(todo, 0, sizeof(*todo));
	todo->from = DRBD_NO_NODE;
	switch (d->strategy) {
	case DRBD_SOURCE_COPY_BITMAP:
		plan_copy_bitmap(h->c.ids, d->node,
				 h->partial & drbd_node_mask(d->node), todo);
		break;
	case DRBD_TARGET_CLEAR_BITMAP:
		if (disk_matches_generation(h))
			todo->op = DRBD_BITMAP_CLEAR;
		fallthrough;
	case DRBD_TARGET_USE_BITMAP:
		if (h->other_source != DRBD_NO_NODE)
			todo->merge = drbd_node_mask(h->other_source);
		break;
	case DRBD_SOURCE_SET_BITMAP:
	case DRBD_TARGET_SET_BITMAP:
		plan_full_resync(h, d, todo);
		break;
	default:
		break;
	}
}

static bool is_split_brain(enum drbd_strategy strategy)
{
	return strategy == DRBD_SPLIT_BRAIN ||
	       strategy == DRBD_SPLIT_BRAIN_DISCONNECT;
}

/*
 * drbd_after_split_brain() lets a peer with quorum win. But we may have had
 * quorum too, as in a partial mesh or before disks were replaced. Completed
 * writes are only ruled out by a disk that had to store them, but has followed
 * the peer instead. It must not have confirmed a generation of our side.
 */
static bool generation_may_be_used(const struct drbd_handshake *h)
{
	const struct drbd_uuids *ids = h->c.ids;
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		const struct drbd_uuid_slot *slot = &ids->slots[n];
		u64 theirs = h->c.view->bitmap[n];

		if (n != ids->self && slot->flags & DRBD_MDF_HAVE_BITMAP &&
		    !slot->uuid && theirs != DRBD_UUID_UNKNOWN &&
		    (!theirs || !drbd_uuid_known(ids, theirs)) &&
		    (h->c.proto < 124 ||
		     drbd_peer_has_uuid(h->c.view, slot->confirmed)))
			return h->weak_quorum;
	}
	return true;
}

/* Returns false if this node must be demoted first. */
static bool apply_split_brain_policies(const struct drbd_handshake *h,
				       struct drbd_handshake_result *r)
{
	int self = h->c.ids->self;
	struct drbd_split_brain sb = h->sb;
	bool outvoted = sb.quorum && !sb.quorate && sb.peer_quorate;
	enum drbd_asb_verdict verdict;

	sb.proto = h->c.proto;
	sb.resolve_conflicts = h->c.resolve_conflicts;
	/* Decide as before a demotion, or the verdict would change. */
	sb.role = h->demotion ? DRBD_ROLE_PRIMARY : h->role;
	sb.peer_role = h->peer_role;
	sb.inconsistent = h->disk == DRBD_D_INCONSISTENT;
	sb.peer_inconsistent = h->peer_disk == DRBD_D_INCONSISTENT;
	sb.was_primary = h->c.ids->slots[h->c.peer].uuid & DRBD_UUID_PRIMARY;
	sb.peer_was_primary = h->c.view->bitmap[self] & DRBD_UUID_PRIMARY;
	sb.bits = h->c.comm.bits;
	sb.peer_bits = h->c.view->dirty_bits;
	verdict = drbd_after_split_brain(&sb);
	if (verdict == DRBD_ASB_TARGET_IF_DEMOTED && !h->demotion)
		return false;
	if (verdict == DRBD_ASB_BAD_POLICY)
		r->notices |= DRBD_HS_BAD_POLICY;
	r->d.strategy = drbd_asb_strategy(r->d.strategy, verdict);
	if (h->demotion == DRBD_DEMOTION_FAILED &&
	    verdict == DRBD_ASB_TARGET_IF_DEMOTED)
		r->notices |= DRBD_HS_PRI_LOST_AFTER_SB;
	else if (!(verdict == DRBD_ASB_TARGET && generation_may_be_used(h) &&
		   outvoted && sb.policy[0] == DRBD_ASB_DISCONNECT))
		return true;
	/* We refuse. If the peer ignores its discard-my-data, so must we. */
	r->d.strategy = DRBD_SPLIT_BRAIN_DISCONNECT;
	if ((sb.proto < 121 || sb.inconsistent) &&
	    !(h->c.flags & DRBD_UUID_FLAG_DISCARD_MY_DATA))
		r->notices |= DRBD_HS_SPLIT_BRAIN;
	return true;
}

/* Returns false, with DRBD_OUTCOME_DEMOTE, if we must be demoted first. */
static bool resolve_split_brain(const struct drbd_handshake *h,
				struct drbd_handshake_result *r)
{
	bool discard = h->c.flags & DRBD_UUID_FLAG_DISCARD_MY_DATA;
	bool peer_discard = h->c.view->flags & DRBD_UUID_FLAG_DISCARD_MY_DATA;
	bool ambiguous = r->d.strategy == DRBD_SPLIT_BRAIN_DISCONNECT;
	enum drbd_strategy user = drbd_user_strategy(discard, peer_discard);
	enum drbd_disk source = discard ? h->peer_disk : h->disk;

	r->notices |= DRBD_HS_INITIAL_SPLIT_BRAIN;
	if ((!ambiguous || h->sb.always) && !apply_split_brain_policies(h, r)) {
		r->outcome = DRBD_OUTCOME_DEMOTE;
		return false;
	}
	/* An Inconsistent source would leave no usable disk. */
	if (r->d.strategy == DRBD_SPLIT_BRAIN_DISCONNECT &&
	    user != DRBD_NO_SYNC && !(r->notices & DRBD_HS_SPLIT_BRAIN) &&
	    (source != DRBD_D_INCONSISTENT || h->disk == h->peer_disk))
		r->d.strategy = ambiguous ? drbd_strategy_to_full_sync(user) :
					    user;
	if (r->d.strategy == DRBD_SPLIT_BRAIN_DISCONNECT)
		r->notices |= DRBD_HS_SPLIT_BRAIN;
	return true;
}

/*
 * Only repeat a resync whose end was missed if its source is UpToDate. But that
 * rule has also hidden the flags of a crashed Primary, which may need a resync
 * of its own. The source then clears its bitmap UUID and retries, so that the
 * next comparison gets to them.
 */
static void filter_missed_finish(const struct drbd_handshake *h,
				 struct drbd_handshake_result *r)
{
	u64 flags = h->c.flags | h->c.view->flags;

	switch (r->d.rule) {
	case DRBD_RULE_SOURCE_MISSED_FINISH:
	case DRBD_RULE_SOURCE_PEER_MISSED_FINISH:
	case DRBD_RULE_TARGET_PEER_MISSED_FINISH:
	case DRBD_RULE_TARGET_MISSED_FINISH:
		break;
	default:
		return;
	}
	if (r->d.strategy == DRBD_SOURCE_USE_BITMAP &&
	    h->disk != DRBD_D_UP_TO_DATE) {
		r->d.strategy = DRBD_NO_SYNC;
		if (flags & DRBD_UUID_FLAG_CRASHED_PRIMARY && !h->dry_run &&
		    h->c.connecting && h->c.missed == DRBD_MISSED_SOURCE) {
			r->d.strategy = DRBD_RETRY_CONNECT;
			r->d.fix = DRBD_FIX_FINISH_SELF;
		}
	} else if (r->d.strategy == DRBD_TARGET_USE_BITMAP &&
		   h->peer_disk != DRBD_D_UP_TO_DATE) {
		r->d.strategy = DRBD_NO_SYNC;
		r->clear_slot = true;
	}
}

static enum drbd_outcome strategy_to_outcome(enum drbd_strategy strategy)
{
	if (drbd_strategy_determined(strategy))
		return DRBD_OUTCOME_CONNECT;
	if (strategy == DRBD_RETRY_CONNECT ||
	    strategy == DRBD_PRIMARY_RECONNECT)
		return DRBD_OUTCOME_RETRY;
	return DRBD_OUTCOME_DISCONNECT;
}

static void apply_discard(const struct drbd_handshake *h,
			  struct drbd_handshake_result *r)
{
	bool discard = h->c.flags & DRBD_UUID_FLAG_DISCARD_MY_DATA;
	bool peer_discard = h->c.view->flags & DRBD_UUID_FLAG_DISCARD_MY_DATA;
	enum drbd_strategy before = r->d.strategy;
	bool ignored;

	r->d.strategy = drbd_discard_reversed(before, discard, peer_discard,
					      h->c.proto, h->disk, h->peer_disk,
					      &ignored);
	if (ignored)
		r->notices |= DRBD_HS_NOT_REVERTING;
	else if (r->d.strategy != before)
		r->notices |= DRBD_HS_REVERTING;
}

static void apply_rr_conflict(const struct drbd_handshake *h,
			      struct drbd_handshake_result *r)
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
	bool call_helper;

	r->d.strategy =
		drbd_rr_conflict(r->d.strategy, r->d.rule, &rr, &call_helper);
	if (call_helper)
		r->notices |= DRBD_HS_PRI_LOST;
}

/*
 * A sync target reports its source's current UUID but its own old history, so
 * an attaching disk may match neither. Nor does a mismatch count if our current
 * UUID is no longer the one sent, which is what @h->c.self is in an attach.
 */
static bool attach_is_inconclusive(const struct drbd_handshake *h,
				   enum drbd_strategy strategy)
{
	return h->attach &&
	       ((h->c.flags | h->c.view->flags) & DRBD_UUID_FLAG_SYNC_TARGET ||
		!drbd_uuid_equal(h->c.self, h->c.ids->current_uuid)) &&
	       (is_split_brain(strategy) || strategy == DRBD_UNRELATED_DATA);
}

/*
 * We have the only UpToDate disk next to a Primary. The connect transaction
 * outdates a peer that cannot reach that Primary. With this node as its sync
 * target, no UpToDate disk would be left. The peer must first connect to the
 * Primary, or outdate itself; see must_outdate_first().
 */
static bool would_lose_last_disk(const struct drbd_handshake *h,
				 const struct drbd_uuid_decision *d)
{
	return h->last_disk && h->c.connecting &&
	       (d->strategy == DRBD_TARGET_IF_BOTH_FAILED ||
		(d->strategy == DRBD_TARGET_USE_BITMAP &&
		 d->rule == DRBD_RULE_CRASHED_PRIMARY)) &&
	       h->peer_role != DRBD_ROLE_PRIMARY &&
	       h->c.view->flags & DRBD_UUID_FLAG_STABLE;
}

/*
 * Connecting would outdate a peer of a newer generation. Wait until our Primary
 * is demoted or makes it a split brain, if the peer has writes that would be
 * lost, or if the resync would take the good data away from the Primary: the
 * peer is Outdated or attaches, or ours is the last UpToDate disk.
 */
static bool would_outdate_newer_data(const struct drbd_handshake *h,
				     enum drbd_strategy strategy)
{
	return (h->c.connecting || h->attach) && !h->stable &&
	       h->disk == DRBD_D_UP_TO_DATE &&
	       h->peer_role != DRBD_ROLE_PRIMARY &&
	       (h->attach || h->peer_disk == DRBD_D_OUTDATED ||
		(h->peer_disk == DRBD_D_UP_TO_DATE &&
		 (h->c.view->dirty_bits || h->last_disk) &&
		 h->c.view->flags & DRBD_UUID_FLAG_STABLE)) &&
	       drbd_strategy_is_target(strategy) &&
	       !drbd_uuid_equal(h->c.self, h->c.view->current_uuid);
}

/*
 * The other side of would_lose_last_disk(). Connecting would outdate this disk
 * anyway. If it is Outdated before the next handshake,
 * drbd_uuid_disk_override() makes the peer the source.
 */
static bool must_outdate_first(const struct drbd_handshake *h,
			       enum drbd_strategy strategy)
{
	return h->c.connecting && !h->dry_run && h->stable &&
	       strategy == DRBD_SOURCE_IF_BOTH_FAILED &&
	       h->role == DRBD_ROLE_SECONDARY &&
	       h->disk == DRBD_D_UP_TO_DATE &&
	       h->peer_disk == DRBD_D_UP_TO_DATE &&
	       !(h->c.view->flags & (DRBD_UUID_FLAG_STABLE |
				     DRBD_UUID_FLAG_DISCARD_MY_DATA));
}

/*
 * Did a node that is now disconnected have newer data than @peer, whose current
 * UUID is @uuid? Its last bitmap UUID for @peer shows that.
 */
bool drbd_uuid_left_behind(const struct drbd_uuid_env *env, int peer, u64 uuid)
{
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		const struct drbd_peer_uuids *lost = env->peer[n].uuids;

		if (n != peer && lost && !drbd_uuid_connected(&env->peer[n]) &&
		    drbd_uuid_is_valid(lost->bitmap[peer]) &&
		    drbd_uuid_equal(lost->bitmap[peer], uuid) &&
		    !drbd_uuid_equal(lost->current_uuid, uuid))
			return true;
	}
	return false;
}

/*
 * This node may have counted toward the quorum for writes that its disk does
 * not have. It must not give quorum to a peer that is known to lack them, too.
 */
static bool would_vote_for_stale_peer(const struct drbd_handshake *h,
				      enum drbd_strategy strategy)
{
	return h->peer_left_behind && h->c.connecting && h->sb.quorum &&
	       !h->sb.quorate && !h->sb.peer_quorate &&
	       h->disk <= DRBD_D_OUTDATED && h->peer_disk > DRBD_D_OUTDATED &&
	       !(h->c.flags & DRBD_UUID_FLAG_DISCARD_MY_DATA) &&
	       (drbd_strategy_is_target(strategy) || strategy == DRBD_NO_SYNC);
}

/*
 * This Primary would read other data from the peer than it has exposed. Wait
 * until the peer has caught up or, if that is newer, for the demotion.
 */
static bool primary_would_switch_data(const struct drbd_handshake *h,
				      enum drbd_strategy strategy)
{
	const struct drbd_uuids *ids = h->c.ids;
	/*
	 * If we expose just the UUID of our Inconsistent disk and have lost our
	 * sync source, a successor may be the very data that we read from it.
	 */
	bool known = h->other_source != DRBD_NO_NODE ||
		     !drbd_uuid_equal(ids->exposed, ids->current_uuid);
	bool newer = known && !h->two_primaries &&
		     drbd_uuid_superseded(ids, h->own_disk, h->c.view, strategy);

	return (h->peer_lags || newer) && h->c.connecting &&
	       h->role == DRBD_ROLE_PRIMARY &&
	       h->own_disk <= DRBD_D_INCONSISTENT &&
	       h->peer_disk == DRBD_D_UP_TO_DATE &&
	       (drbd_strategy_is_target(strategy) || strategy == DRBD_NO_SYNC);
}

/*
 * The peer has diverged from connected peers that are ahead of this disk.
 * Resync from those first, so that the next handshake finds the split brain.
 */
static bool would_follow_fork(const struct drbd_handshake *h,
			      const struct drbd_handshake_result *r)
{
	return h->peer_forks && h->c.connecting &&
	       (drbd_strategy_is_target(r->d.strategy) ||
		r->d.strategy == DRBD_NO_SYNC) &&
	       !(r->notices & DRBD_HS_INITIAL_SPLIT_BRAIN) &&
	       !(h->c.flags & DRBD_UUID_FLAG_DISCARD_MY_DATA);
}

/*
 * Between Secondaries, a split brain may vanish once a Primary's writes have
 * arrived. One with a Primary is real; ignoring it would make the diverged disk
 * UpToDate. A connect is retried until both nodes are stable and the policies
 * can decide. An attach is not left to them, short of always-asbp: the
 * attaching disk of a Primary does not hold the data that it exposes.
 */
static enum drbd_strategy unstable_split_brain(const struct drbd_handshake *h)
{
	if (h->role != DRBD_ROLE_PRIMARY && h->peer_role != DRBD_ROLE_PRIMARY)
		return DRBD_NO_SYNC;
	return h->attach ? DRBD_SPLIT_BRAIN_DISCONNECT : DRBD_RETRY_CONNECT;
}

/* Do both nodes believe that the same third disk has their generation? */
static bool third_disk_on_both_sides(const struct drbd_uuid_compare_input *c)
{
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		if (n != c->ids->self && n != c->peer &&
		    c->ids->slots[n].flags & DRBD_MDF_HAVE_BITMAP &&
		    !c->ids->slots[n].uuid && !c->view->bitmap[n])
			return true;
	}
	return false;
}

/*
 * A Primary stores a new UUID before it sends it. If it fails in between and
 * the others take over, it seems to have newer data, or a split brain. But a
 * write only completes once every peer without a bitmap UUID has received it,
 * and the UUID before it. If such a peer has neither confirmed the generation
 * nor knows it now, no write has completed in it. Its owner then returns to the
 * generation before; the bitmap covers what it has written. With protocol A
 * that undoes the writes that were still on their way, as any failover does.
 * That case, like two Primaries, requires quorum or fencing.
 *
 * The peer retries for a while. If quorum or fencing implies that one of two
 * generations is unused, any node retries until a third disk shows which one.
 * In an attach, only the attaching disk can revert, and must be attached again.
 * It does so for any good peer, whose disk its resync could leave Outdated.
 */
static void revert_unused_generation(const struct drbd_handshake *h,
				     struct drbd_handshake_result *r)
{
	const struct drbd_uuid_compare_input *c = &h->c;
	const struct drbd_uuid_slot *own = &c->ids->slots[c->peer];
	bool split = is_split_brain(r->d.strategy);
	/* Others may have taken over: we were fenced, or the peer stayed up. */
	bool crashed = h->role == DRBD_ROLE_SECONDARY &&
		       c->flags & DRBD_UUID_FLAG_CRASHED_PRIMARY &&
		       (h->disk == DRBD_D_OUTDATED ? h->peer_disk >= h->disk :
			h->peer_disk > DRBD_D_OUTDATED && c->connecting &&
			c->view->flags & DRBD_UUID_FLAG_RECONNECT);
	/* Only a good disk counts: others take writes without their UUID. */
	bool used = h->peer_disk > DRBD_D_OUTDATED &&
		    (h->peer_role == DRBD_ROLE_PRIMARY || c->ids->invalidated ||
		     (h->attach && h->disk > DRBD_D_INCONSISTENT) ||
		     !(c->view->flags & DRBD_UUID_FLAG_STABLE));
	bool source = drbd_strategy_is_source(r->d.strategy);
	/* Our good disk would lose its data to the generation of the peer. */
	bool took_over = drbd_strategy_is_target(r->d.strategy) &&
			 (h->attach ? h->own_disk > DRBD_D_OUTDATED :
			  h->role == DRBD_ROLE_PRIMARY && h->own_disk == DRBD_D_UP_TO_DATE);
	/* An Outdated disk cannot use the quorum that its neighbors give it. */
	bool quorate = h->attach ? h->own_disk != DRBD_D_NEGOTIATING :
		h->sb.quorum && h->sb.quorate && h->disk != DRBD_D_OUTDATED;
	bool peer_quorate = h->attach ? !quorate :
		h->sb.quorum && h->sb.peer_quorate && h->peer_disk != DRBD_D_OUTDATED;
	bool guarded = h->sb.quorum || h->stonith;
	/* The test for our own generation below, from the peer's side */
	bool peer_may_revert = !peer_quorate && !c->view->bitmap[c->ids->self];
	bool contested = guarded && third_disk_on_both_sides(c);
	/* With a weak quorum, both can stay quorate, and then neither goes back. */
	bool tied = h->weak_quorum && quorate && peer_quorate;
	bool wait = h->revert_overdue ? contested && !tied : contested || peer_may_revert;

	if ((!guarded && (h->two_primaries || c->wire_protocol == 'A')) ||
	    h->sb.always || h->dry_run || c->proto < 124 ||
	    !(c->connecting || h->attach) ||
	    (c->flags | c->view->flags) & (DRBD_UUID_FLAG_DISCARD_MY_DATA |
					   DRBD_UUID_FLAG_SYNC_TARGET) ||
	    drbd_uuid_equal(c->self, c->view->current_uuid))
		return;
	if ((split || (source && (used || crashed))) && !quorate && !own->uuid) {
		/* Ours is unused if the peer has yet to confirm it. */
		if (!own->confirmed ||
		    !drbd_peer_has_uuid(c->view, own->confirmed))
			return;
		r->d.fix = DRBD_FIX_REVERT_SELF;
	} else if ((wait && (split || (took_over && !peer_quorate))) ||
		   (source && h->defer_resync)) {
		r->notices |= DRBD_HS_MAYBE_UNUSED;
	} else {
		/* No policy may prefer unused data to completed writes. */
		if (split && (peer_may_revert || contested))
			r->d.strategy = DRBD_SPLIT_BRAIN_DISCONNECT;
		return;
	}
	r->d.strategy = DRBD_RETRY_CONNECT;
}

static void handshake_decide(const struct drbd_handshake *h,
			     struct drbd_handshake_result *r)
{
	bool stable = h->stable && (h->c.view->flags & DRBD_UUID_FLAG_STABLE);

	drbd_uuid_compare(&h->c, &r->d);
	drbd_uuid_missed_without_bits(&h->c, h->role, &r->d);
	if (attach_is_inconclusive(h, r->d.strategy))
		r->d.strategy = DRBD_RETRY_CONNECT;
	revert_unused_generation(h, r);
	if (!drbd_strategy_determined(r->d.strategy) &&
	    !is_split_brain(r->d.strategy))
		return;
	drbd_uuid_disk_override(&h->c, h->disk, h->peer_disk, &r->d);
	if (!h->attach)
		drbd_uuid_reconcile(&h->c, h->disk, h->peer_disk, &h->lost,
				    &r->d);
	if (r->d.strategy == DRBD_SPLIT_BRAIN && !stable)
		r->d.strategy = unstable_split_brain(h);
	if (is_split_brain(r->d.strategy) && !resolve_split_brain(h, r))
		return;
	apply_discard(h, r);
	/* A resync that is dropped is no conflict for a Primary. */
	filter_missed_finish(h, r);
	apply_rr_conflict(h, r);
	if (would_vote_for_stale_peer(h, r->d.strategy)) {
		r->notices |= DRBD_HS_STALE_PEER;
		r->d.strategy = DRBD_RETRY_CONNECT;
	}
	r->outdate = must_outdate_first(h, r->d.strategy);
	if (r->outdate || would_lose_last_disk(h, &r->d) ||
	    would_outdate_newer_data(h, r->d.strategy) ||
	    primary_would_switch_data(h, r->d.strategy) ||
	    would_follow_fork(h, r))
		r->d.strategy = DRBD_RETRY_CONNECT;
}

/* The peer runs the rules of DRBD 8.4, and our result has to mirror its own. */
static void handshake_decide_84(const struct drbd_handshake *h,
				struct drbd_handshake_result *r)
{
	bool inconsistent = h->disk == DRBD_D_INCONSISTENT;
	bool peer_inconsistent = h->peer_disk == DRBD_D_INCONSISTENT;
	struct drbd_uuid_decision *d = &r->d;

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
			d->strategy = drbd_strategy_to_full_sync(d->strategy);
	}
	if (is_split_brain(d->strategy) && !resolve_split_brain(h, r))
		return;
	if (inconsistent && peer_inconsistent && d->strategy != DRBD_NO_SYNC)
		r->notices |= DRBD_HS_NO_SOURCE;
	apply_discard(h, r);
	apply_rr_conflict(h, r);
}

/*
 * Decide how to connect two disks, in a handshake or on attach. The result only
 * takes effect when the transaction commits, except that @r->d.fix must be
 * applied whatever the outcome. The same goes for @r->outdate.
 */
void drbd_uuid_handshake(const struct drbd_handshake *h,
			 struct drbd_handshake_result *r)
{
	memset(r, 0, sizeof(*r));
	if (h->c.proto <= DRBD_PROTO_84_MAX)
		handshake_decide_84(h, r);
	else
		handshake_decide(h, r);
	if (r->notices & DRBD_HS_NO_SOURCE)
		r->outcome = DRBD_OUTCOME_DISCONNECT;
	else if (r->outcome != DRBD_OUTCOME_DEMOTE)
		r->outcome = strategy_to_outcome(r->d.strategy);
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
	    drbd_uuid_equal(h->c.self, h->c.view->current_uuid) &&
	    ((h->peer_disk == DRBD_D_OUTDATED &&
	      h->disk >= DRBD_D_CONSISTENT) ||
	     (h->peer_disk == DRBD_D_CONSISTENT &&
	      h->disk == DRBD_D_UP_TO_DATE && h->role == DRBD_ROLE_PRIMARY)))
		r->peer_disk = h->disk;
	drbd_strategy_bitmap(h, &r->d, &r->bitmap);
}

/*
 * Does a peer with a disk have newer data than this node exposes? True if its
 * current UUID is a successor, or if rr-conflict refused a resync from it.
 * @strategy is from drbd_uuid_handshake(), or DRBD_NO_SYNC without a disk.
 */
bool drbd_uuid_superseded(const struct drbd_uuids *ids, enum drbd_disk disk,
			  const struct drbd_peer_uuids *view,
			  enum drbd_strategy strategy)
{
	u64 own = disk >= DRBD_D_CONSISTENT ? ids->current_uuid : ids->exposed;

	if (strategy == DRBD_PRIMARY_RECONNECT ||
	    strategy == DRBD_PRIMARY_DISCONNECT)
		return true;
	if (disk >= DRBD_D_CONSISTENT && !drbd_strategy_is_target(strategy))
		return false;
	return !drbd_uuid_unset(own) &&
	       !drbd_uuid_equal(view->current_uuid, own) &&
	       drbd_peer_has_uuid(view, own);
}

/*
 * A node has become stable, and the UUIDs show a split brain with a peer that
 * stayed connected. If one disk is UpToDate, it has followed the Primary, and
 * becomes the source. Returns false if the nodes have to reconnect instead: if
 * both are UpToDate, or if the other disk may have writes that no other node
 * has. Unless quorum rules that out, a crashed Primary or a node with bits set
 * may have some. So may one that has cleared bits in a resync to the peer, as a
 * third node may have overwritten the peer since.
 */
static bool resolve_after_unstable(const struct drbd_handshake *h,
				   struct drbd_uuid_decision *d)
{
	bool quorum = h->sb.quorum;
	u64 loser = 0, bits = 0;

	if (h->disk == DRBD_D_UP_TO_DATE && h->peer_disk == h->disk)
		return d->strategy != DRBD_SPLIT_BRAIN &&
		       d->strategy != DRBD_SPLIT_BRAIN_DISCONNECT;
	if (d->strategy != DRBD_SPLIT_BRAIN)
		return true;
	if (h->peer_disk == DRBD_D_UP_TO_DATE) {
		d->strategy = DRBD_TARGET_USE_BITMAP;
		loser = h->c.flags;
		bits = h->c.comm.bits || h->partial & drbd_node_mask(h->c.peer);
		quorum &= !generation_may_be_used(h);
	} else if (h->disk == DRBD_D_UP_TO_DATE) {
		d->strategy = DRBD_SOURCE_USE_BITMAP;
		loser = h->c.view->flags;
		bits = h->c.view->dirty_bits;
	}
	/* A Consistent disk may have last writes of a Primary without bits. */
	if (d->strategy != DRBD_SPLIT_BRAIN &&
	    min(h->disk, h->peer_disk) == DRBD_D_CONSISTENT)
		return quorum;
	return quorum || !(bits || loser & DRBD_UUID_FLAG_CRASHED_PRIMARY);
}

/* Disk states outweigh this flag, on which the nodes may no longer agree. */
static void weaken_crashed_primary_rule(enum drbd_disk own, enum drbd_disk peer,
					struct drbd_uuid_decision *d)
{
	if (d->rule != DRBD_RULE_CRASHED_PRIMARY || own == peer)
		return;
	d->rule = DRBD_RULE_BOTH_OFF;
	d->strategy = drbd_strategy_is_source(d->strategy) ?
		      DRBD_SOURCE_IF_BOTH_FAILED : DRBD_TARGET_IF_BOTH_FAILED;
}

/* A Primary would refuse; rr-conflict only applies while connecting. */
static bool primary_would_be_target(const struct drbd_handshake *h,
				    enum drbd_strategy strategy)
{
	if (drbd_strategy_is_target(strategy))
		return h->role == DRBD_ROLE_PRIMARY &&
		       h->disk >= DRBD_D_CONSISTENT;
	return drbd_strategy_is_source(strategy) &&
	       h->peer_role == DRBD_ROLE_PRIMARY &&
	       h->peer_disk >= DRBD_D_CONSISTENT;
}

/*
 * Compare the UUIDs of two connected nodes; policies do not apply.
 *
 * After an unstable period, disk states only decide a split brain: targets that
 * finish at the same time would otherwise choose opposite directions.
 *
 * A peer that requests a resync has taken this disk for UpToDate, and is a sync
 * target by now. So unless the peer is UpToDate, this disk counts as UpToDate
 * where disk states decide. As the source, it pauses until it is good again.
 */
void drbd_uuid_compare_now(const struct drbd_handshake *h,
			   enum drbd_compare_kind kind,
			   struct drbd_compare_now *r)
{
	enum drbd_disk disk = h->disk;

	if (kind == DRBD_COMPARE_REQUESTED && h->peer_disk < DRBD_D_UP_TO_DATE)
		disk = DRBD_D_UP_TO_DATE;
	memset(r, 0, sizeof(*r));
	r->repl = DRBD_R_OFF;
	r->bitmap.from = DRBD_NO_NODE;
	drbd_uuid_compare(&h->c, &r->d);
	if (kind == DRBD_COMPARE_AFTER_UNSTABLE) {
		r->reconnect = !resolve_after_unstable(h, &r->d);
	} else {
		weaken_crashed_primary_rule(disk, h->peer_disk, &r->d);
		drbd_uuid_disk_override(&h->c, disk, h->peer_disk, &r->d);
	}
	if (r->reconnect || !drbd_strategy_determined(r->d.strategy) ||
	    primary_would_be_target(h, r->d.strategy))
		return;
	r->repl = drbd_strategy_repl(r->d.strategy, h->role, h->peer_role);
	if (r->repl == DRBD_R_ESTABLISHED) {
		r->repl = DRBD_R_OFF;
		r->discharge = h->peer_disk == DRBD_D_UP_TO_DATE &&
			       disk >= DRBD_D_OUTDATED && disk < h->peer_disk;
		/* With bits, it takes a resync to become UpToDate. */
		r->take_disk =
			h->disk == DRBD_D_OUTDATED &&
			((h->peer_disk == DRBD_D_UP_TO_DATE &&
			  !h->c.comm.bits && !h->c.view->dirty_bits) ||
			 (h->peer_disk == DRBD_D_CONSISTENT && h->stable));
		return;
	}
	drbd_strategy_bitmap(h, &r->d, &r->bitmap);
}

/*
 * Rewind @h to what the peer based its answer on, consuming the oldest entry of
 * @qs; @h is valid until the next drbd_uuid_record_got_stable(). Deciding on
 * the present state could make both nodes the source, or neither.
 */
void drbd_uuid_rewind_to_sent(struct drbd_got_stable_queue *qs,
			      enum drbd_compare_kind kind,
			      struct drbd_handshake *h)
{
	const u64 claims = DRBD_UUID_FLAG_PRIMARY_LOST_QUORUM |
			   DRBD_UUID_FLAG_RECONNECT;
	const struct drbd_got_stable_sent *q = &qs->ring[qs->first];

	if (kind != DRBD_COMPARE_DISKLESS_PRIMARY && qs->n &&
	    h->c.view->flags & DRBD_UUID_FLAG_RESYNC) {
		h->c.ids = &q->ids;
		h->c.self = q->self;
		h->c.flags = q->flags;
		h->disk = q->disk;
		drbd_uuid_drop_got_stable(qs);
	} else if (h->c.sent) {
		h->c.flags = (h->c.flags & ~claims) |
			     (h->c.comm.flags & claims);
	}
}

/*
 * Processing the UUIDs received from a peer
 *
 * Storing them must not add to the local history. They include bitmap UUIDs of
 * unrelated nodes and of a vacant slot, which would make two nodes find a false
 * common ancestor, or miss a real one.
 */

static bool env_has_disk(const struct drbd_uuid_env *env)
{
	return env->disk >= DRBD_D_NEGOTIATING;
}

/*
 * Does this Primary rotate UUIDs without storing them on its disk? A sync
 * target does too, unless the exposed UUID is that of its disk.
 */
static bool rotates_without_disk(const struct drbd_uuids *ids,
				 const struct drbd_uuid_env *env)
{
	return env->role == DRBD_ROLE_PRIMARY &&
	       (env->disk == DRBD_D_DISKLESS ||
		(env->disk < DRBD_D_UP_TO_DATE &&
		 !drbd_uuid_equal(ids->current_uuid, ids->exposed)));
}

/*
 * Will the peer, which sent @got, adopt such a Primary's new UUID? It takes a
 * good disk. An Inconsistent one only gets the UUID through a resync. Count on
 * that if we see an UpToDate disk as its source and it has not just ended. But
 * our own attaching disk must compare with the UUID that the peer has now.
 */
static bool peer_adopts_uuid(const struct drbd_uuid_env *env,
			     const struct drbd_uuid_peer *peer,
			     const struct drbd_peer_uuids *got)
{
	if (peer->disk != DRBD_D_INCONSISTENT)
		return peer->disk == DRBD_D_UP_TO_DATE ||
		       peer->disk == DRBD_D_UNKNOWN;
	return env->disk != DRBD_D_NEGOTIATING &&
	       !(peer->uuids->flags & ~got->flags &
		 DRBD_UUID_FLAG_SYNC_TARGET) &&
	       drbd_uuid_data_accessible(env);
}

/* Is @uuid an ancestor of the peer's current UUID? */
static bool drbd_peer_is_past(const struct drbd_uuid_peer *peer, u64 uuid)
{
	return peer->uuids && drbd_peer_has_uuid(peer->uuids, uuid) &&
	       !drbd_uuid_equal(peer->uuids->current_uuid, uuid);
}

/* Note the nodes that @got lists, so that their slots are kept and sent too. */
static bool mark_existing_nodes(struct drbd_uuids *ids, u64 removed,
				const struct drbd_peer_uuids *got)
{
	int n, unalloc = -1;
	bool dirty = false;

	if (got->flags & DRBD_UUID_FLAG_HAS_UNALLOC)
		unalloc = FIELD_GET(DRBD_UUID_UNALLOC_NODE, got->flags);
	for (n = 0; n < DRBD_NODES; n++) {
		if (n == ids->self || n == unalloc ||
		    !(got->bitmap_mask & ~removed & drbd_node_mask(n)) ||
		    (ids->slots[n].flags &
		     (DRBD_MDF_HAVE_BITMAP | DRBD_MDF_NODE_EXISTS)))
			continue;
		ids->slots[n].flags |= DRBD_MDF_NODE_EXISTS;
		dirty = true;
	}
	return dirty;
}

/*
 * Store the UUIDs @got from peer @from in its view, which must exist and be
 * zeroed at first. @told_current is the current UUID last sent to it.
 * @unconfirmed: this diskless Primary is in a handshake and has no confirmation
 * that the peer has the exposed generation.
 *
 * Returns true if that made the metadata dirty.
 */
bool drbd_uuid_store(struct drbd_uuids *ids, const struct drbd_uuid_env *env,
		     int from, const struct drbd_peer_uuids *got,
		     u64 told_current, bool unconfirmed)
{
	struct drbd_peer_uuids *view = env->peer[from].uuids;
	struct drbd_uuid_slot *slot = &ids->slots[from];
	bool confirms = !slot->uuid && slot->confirmed &&
			drbd_peer_has_uuid(got, ids->current_uuid);
	u64 keep = 0, history[DRBD_HISTORY_UUIDS];
	int n;

	/*
	 * If this packet crossed our new UUIDs on the wire, keep those in the
	 * view, unless the peer has moved past them with another Primary.
	 */
	if (!unconfirmed && rotates_without_disk(ids, env) &&
	    drbd_uuid_equal(view->current_uuid, ids->exposed) &&
	    drbd_uuid_equal(told_current, ids->exposed) &&
	    !drbd_peer_has_uuid(got, ids->exposed) &&
	    peer_adopts_uuid(env, &env->peer[from], got))
		keep = view->current_uuid;
	for (n = 0; n < DRBD_NODES; n++) {
		const struct drbd_uuid_peer *other = &env->peer[n];

		/*
		 * Only a real UUID that becomes 0 means a finished resync. The
		 * other node may have left the sender behind again since.
		 */
		if (drbd_uuid_is_valid(view->bitmap[n]) && !got->bitmap[n] &&
		    n != from && other->configured && other->uuids &&
		    !drbd_peer_is_past(other, got->current_uuid))
			other->uuids->bitmap[from] = 0;
	}
	memcpy(history, view->history, sizeof(history));
	*view = *got;
	for (n = DRBD_HISTORY_UUIDS - 1; keep && n >= 0; n--) {
		if (history[n] && !drbd_peer_has_uuid(got, history[n]))
			drbd_peer_uuids_advance(view, history[n]);
	}
	if (keep)
		drbd_peer_uuids_advance(view, keep);
	if (env->peer[from].proto < 110)
		view->flags = (view->flags & DRBD_UUID_FLAGS_84) |
			      DRBD_UUID_FLAG_STABLE;
	if (confirms)
		slot->confirmed = 0;
	return env_has_disk(env) && env->peer[from].proto >= 110 &&
	       (mark_existing_nodes(ids, env->removed, got) || confirms);
}

/* Never adopt an unset UUID; it would turn good data into none. */
static unsigned int uuids_received_with_disk(const struct drbd_uuids *ids,
					     const struct drbd_uuid_peer *peer)
{
	unsigned int todo = DRBD_RECV_DETECT;

	if (drbd_uuid_unset(peer->uuids->current_uuid))
		return todo;
	if (peer->repl == DRBD_R_ESTABLISHED &&
	    drbd_uuid_unset(ids->current_uuid) &&
	    (peer->uuids->flags & DRBD_UUID_FLAG_SKIP_INITIAL_SYNC))
		todo |= DRBD_RECV_SKIP_SYNC;
	if (peer->uuids->flags & DRBD_UUID_FLAG_NEW_DATAGEN)
		todo |= DRBD_RECV_NEW_CURRENT;
	return todo;
}

/*
 * Two Primaries may rotate at the same time. If each node adopted the UUID that
 * it got last, they would end up in different generations. That of a diskless
 * node wins, or else that of the lower node id, unless it is already obsolete.
 * Returns true if the one from @from, which has a disk, only goes to the
 * history. An unknown creator counts as node 0, so ours only wins by its id if
 * there is a Primary below @from that can have made it.
 */
bool drbd_uuid_rotation_crossed(const struct drbd_uuids *ids,
				const struct drbd_uuid_env *env, int from)
{
	const struct drbd_uuid_peer *creator = &env->peer[ids->creator];
	const struct drbd_peer_uuids *view = env->peer[from].uuids;
	u64 primaries = drbd_uuid_authoritative(env);

	if (env->disk != DRBD_D_UP_TO_DATE ||
	    drbd_peer_has_uuid(view, ids->current_uuid))
		return false;
	if (primaries & drbd_node_mask(ids->creator) &&
	    (creator->disk == DRBD_D_DISKLESS ||
	     drbd_peer_is_past(creator, view->current_uuid)))
		return true;
	if (env->role == DRBD_ROLE_PRIMARY)
		primaries |= drbd_node_mask(ids->self);
	return ids->creator < from && primaries & (drbd_node_mask(from) - 1);
}

/*
 * Two Primaries have lost each other, and either @from or this disk has missed
 * the generation of one. The new UUID of @from, which replaces @last, is no
 * successor of ours then. Adopting it would let a resync undo completed writes.
 * Ignoring it is no better: @from would go on writing here under that UUID.
 */
static bool uuid_rotation_forks(const struct drbd_uuids *ids,
				const struct drbd_uuid_env *env, int from,
				u64 last)
{
	const struct drbd_peer_uuids *view = env->peer[from].uuids;
	u64 tracked = view->bitmap[ids->self];

	if (env->disk != DRBD_D_UP_TO_DATE ||
	    env->peer[from].disk == DRBD_D_INCONSISTENT ||
	    view->node_mask & drbd_node_mask(ids->self))
		return false;
	/* @from tracks us by our UUID, but had another: we missed that one. */
	if (drbd_peer_has_uuid(view, ids->current_uuid))
		return !drbd_uuid_equal(last, ids->current_uuid) &&
		       drbd_uuid_equal(tracked, ids->current_uuid);
	/* Each lacks a UUID of the other. @tracked may outlast a resync. */
	if (drbd_uuid_is_valid(tracked) && drbd_uuid_is_behind(ids, last))
		return true;
	/* Has @from lost a Primary with a good disk, or is it left behind? */
	return view->node_mask & drbd_uuid_good_primaries(env) ||
	       ids->slots[from].uuid;
}

/*
 * With more than two rotations at once, two disks that got the same writes can
 * each have the other's current UUID in their history. Is that so with @from?
 */
bool drbd_uuid_generations_tied(const struct drbd_uuids *ids,
				const struct drbd_uuid_env *env, int from)
{
	const struct drbd_uuid_peer *peer = &env->peer[from];

	return env->disk == DRBD_D_UP_TO_DATE && peer->disk == env->disk &&
	       peer->repl == DRBD_R_ESTABLISHED &&
	       drbd_peer_is_past(peer, ids->current_uuid) &&
	       drbd_uuid_in_history(ids->history, peer->uuids->current_uuid);
}

static unsigned int
uuids_received_diskless(const struct drbd_uuids *ids,
			const struct drbd_uuid_env *env,
			const struct drbd_uuid_peer *peer,
			const struct drbd_uuid_recv_ctx *ctx)
{
	bool distrusted = peer->disk == DRBD_D_CONSISTENT &&
			  ctx->reported == DRBD_D_UP_TO_DATE;
	/* Take an unknown UUID for the other Primary's reaction to our loss. */
	bool due = ctx->two_primaries && ctx->due &&
		   drbd_uuid_authoritative(env);
	unsigned int todo;

	/* Undo distrust_peer() once the peer has the exposed data, or newer. */
	if (drbd_uuid_equal(peer->uuids->current_uuid, ids->exposed))
		return distrusted ? DRBD_RECV_RAISE_PEER : 0;
	if (distrusted && env->role == DRBD_ROLE_SECONDARY &&
	    drbd_peer_has_uuid(peer->uuids, ids->exposed))
		return DRBD_RECV_RAISE_PEER;
	if (peer->repl != DRBD_R_ESTABLISHED ||
	    peer->disk != DRBD_D_UP_TO_DATE ||
	    drbd_uuid_unset(peer->uuids->current_uuid))
		return 0;
	todo = ctx->twopc ? DRBD_RECV_EXPOSE_LATER : DRBD_RECV_EXPOSE;
	if (env->role == DRBD_ROLE_SECONDARY)
		return todo;
	if (due && drbd_uuid_is_behind(ids, peer->uuids->current_uuid))
		return todo | DRBD_RECV_CANCEL_ROTATE;
	/* All disks follow the other Primary into its next generation. */
	return peer->role == DRBD_ROLE_PRIMARY &&
	       drbd_peer_has_uuid(peer->uuids, ids->exposed) ? todo : 0;
}

/*
 * With equal UUIDs, the comparison after an unstable period goes by the flags
 * in @claims, so the worse disk could become the source. Have both compare disk
 * states instead: always if only ours is UpToDate, and if ours is the worse one
 * and either node has such a flag. @crashed: our reply would carry one.
 */
static bool worse_disk_could_win(const struct drbd_uuids *ids,
				 const struct drbd_uuid_env *env,
				 const struct drbd_uuid_peer *peer,
				 bool crashed)
{
	u64 claims = DRBD_UUID_FLAG_CRASHED_PRIMARY |
		     DRBD_UUID_FLAG_PRIMARY_LOST_QUORUM;

	if (!drbd_uuid_equal(ids->current_uuid, peer->uuids->current_uuid))
		return false;
	if (env->disk == DRBD_D_UP_TO_DATE)
		return peer->disk != DRBD_D_UP_TO_DATE;
	return env->disk < peer->disk &&
	       (crashed || peer->uuids->flags & claims);
}

/*
 * An unstable node normally leaves the comparison until it is stable. It need
 * not wait if its only Primary neighbor asks. That one does so after a resync
 * from a third node has replaced its paused resync from us; bits left between
 * us would stay until its demotion. But a disk must not become UpToDate that
 * way: there may be another Primary beyond.
 */
static bool may_compare_uuids(const struct drbd_uuid_env *env, int from)
{
	return drbd_uuid_stable(env) ||
	       (env->disk == DRBD_D_UP_TO_DATE &&
		drbd_uuid_authoritative(env) == drbd_node_mask(from));
}

static unsigned int uuids_received_requests(const struct drbd_uuids *ids,
					    const struct drbd_uuid_env *env,
					    int from, bool crashed)
{
	const struct drbd_uuid_peer *peer = &env->peer[from];
	u64 flags = peer->uuids->flags;
	unsigned int todo = 0;

	if ((flags & DRBD_UUID_FLAG_GOT_STABLE) &&
	    peer->repl == DRBD_R_ESTABLISHED && may_compare_uuids(env, from) &&
	    env_has_disk(env) && !drbd_uuid_crossed_promotion(ids, env, from))
		todo |= worse_disk_could_win(ids, env, peer, crashed) ?
			DRBD_RECV_REPLY_DISKS : DRBD_RECV_REPLY;
	if (flags & DRBD_UUID_FLAG_RESYNC)
		todo |= flags & DRBD_UUID_FLAG_DISKLESS_PRIMARY ?
			DRBD_RECV_COMPARE_DISKLESS : DRBD_RECV_COMPARE;
	return todo;
}

/* Returns the DRBD_RECV_* actions; call after drbd_uuid_store(). */
unsigned int drbd_uuid_received(const struct drbd_uuids *ids,
				const struct drbd_uuid_env *env, int from,
				const struct drbd_uuid_recv_ctx *ctx)
{
	const struct drbd_uuid_peer *peer = &env->peer[from];
	const struct drbd_peer_uuids *view = peer->uuids;
	bool stable = view->flags & DRBD_UUID_FLAG_STABLE;
	unsigned int todo = 0;

	if (peer->role == DRBD_ROLE_PRIMARY && stable &&
	    drbd_uuid_weak_sources(env, view->node_mask))
		todo |= DRBD_RECV_ABORT_WEAK;
	if (peer->proto < 110 && env->role == DRBD_ROLE_PRIMARY &&
	    !env_has_disk(env) && !drbd_uuid_connected(peer) &&
	    !drbd_uuid_equal(view->current_uuid, ids->exposed))
		return todo | DRBD_RECV_DROP;
	if (ctx->two_primaries && view->flags & DRBD_UUID_FLAG_NEW_DATAGEN &&
	    uuid_rotation_forks(ids, env, from, ctx->last))
		return DRBD_RECV_FORK;
	if (env_has_disk(env))
		todo |= uuids_received_with_disk(ids, peer);
	else
		todo |= uuids_received_diskless(ids, env, peer, ctx);
	if (drbd_uuid_peer_is_current(ids, env->disk, peer, ctx->reported))
		todo |= DRBD_RECV_RAISE_PEER;
	if (drbd_repl_is_target(peer->repl) && !stable && !ctx->stable_source)
		todo |= DRBD_RECV_UNSTABLE;
	if (peer->proto >= 110 && !ctx->reconcile)
		todo |= uuids_received_requests(ids, env, from, ctx->crashed);
	return todo;
}

/*
 * A target only gets a generation's data at the end of the resync. This applies
 * from the moment that the resync is agreed: if the connection were lost, a
 * disk that had adopted the UUID would pass for having the data.
 */
static bool is_sync_target_of(const struct drbd_uuid_peer *peer)
{
	return peer->configured && (drbd_repl_is_target(peer->repl) ||
				    peer->repl == DRBD_R_WF_BITMAP_T ||
				    peer->repl == DRBD_R_STARTING_SYNC_T ||
				    peer->repl == DRBD_R_BEHIND);
}

static bool peer_wants_uuids(const struct drbd_uuid_peer *peer, bool got_slot)
{
	if (!drbd_uuid_connected(peer))
		return false;
	switch (peer->repl) {
	case DRBD_R_STARTING_SYNC_S:
	case DRBD_R_WF_BITMAP_S:
	case DRBD_R_SYNC_SOURCE:
	case DRBD_R_PAUSED_SYNC_S:
	case DRBD_R_ESTABLISHED:
		return true;
	default:
		return got_slot || peer->disk == DRBD_D_DISKLESS ||
		       drbd_repl_is_verify(peer->repl);
	}
}

/*
 * Advance the bitmap UUIDs of the nodes that get the Primary's writes, unless
 * they may be Inconsistent. A diskless Primary sends no bitmap UUIDs to tell.
 */
static void follow_strong_nodes(struct drbd_uuids *ids,
				const struct drbd_uuid_env *env, u64 uuid,
				u64 weak, u64 dagtag)
{
	u64 primaries = drbd_uuid_authoritative(env);
	bool diskless = primaries && !drbd_uuid_good_primaries(env);
	const struct drbd_peer_uuids *view =
		primaries ? env->peer[__ffs64(primaries)].uuids : NULL;
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		if (n == ids->self || (weak & drbd_node_mask(n)) ||
		    !ids->slots[n].uuid ||
		    (view && drbd_uuid_is_valid(view->bitmap[n])) ||
		    (diskless &&
		     !drbd_uuid_equal(ids->slots[n].uuid, ids->current_uuid)) ||
		    (drbd_uuid_connected(&env->peer[n]) &&
		     env->peer[n].disk == DRBD_D_INCONSISTENT))
			continue;
		drbd_uuid_replace_slot(ids, n, uuid, dagtag);
	}
}

/*
 * A Primary, now at @dagtag, rotated its current UUID to @uuid. The nodes in
 * @weak do not get its writes. @fresh is a random UUID. The old UUID stays in a
 * slot or the history, for nodes that are not told yet.
 *
 * The UUID is not adopted by an Inconsistent node, which the Primary tracks by
 * its old UUID; by a Negotiating one, whose peers are about to judge it by its
 * UUID; or by a weak one. That can be UpToDate if it attached among peers that
 * lacked this generation too. It is outdated, or it would adopt the next.
 */
void drbd_uuid_received_new_current(struct drbd_uuids *ids,
				    const struct drbd_uuid_env *env, u64 uuid,
				    u64 weak, u64 dagtag, u64 fresh,
				    struct drbd_new_current_result *result)
{
	u64 old = ids->current_uuid, got = 0;
	int n;

	memset(result, 0, sizeof(*result));
	result->views_only = (weak & drbd_node_mask(ids->self)) ||
			     env->disk <= DRBD_D_INCONSISTENT;
	result->outdate = (weak & drbd_node_mask(ids->self)) &&
			  env->disk >= DRBD_D_CONSISTENT &&
			  env->role == DRBD_ROLE_SECONDARY &&
			  drbd_uuid_is_behind(ids, uuid);
	for (n = 0; n < DRBD_NODES; n++) {
		if (!is_sync_target_of(&env->peer[n]))
			continue;
		result->views_only = true;
		if (env->peer[n].uuids && !(weak & drbd_node_mask(n)))
			drbd_peer_uuids_advance(env->peer[n].uuids, uuid);
	}
	if (!result->views_only) {
		if (env->disk == DRBD_D_UP_TO_DATE)
			got = drbd_uuid_save_in_slots(ids, env, weak, dagtag,
						      fresh);
		follow_strong_nodes(ids, env, uuid, weak, dagtag);
		drbd_uuid_set_current(ids, uuid, env->role);
		drbd_uuid_push_history(ids, old);
		drbd_uuid_mark_unconfirmed(ids, env, old);
	}
	for (n = 0; n < DRBD_NODES; n++) {
		if (peer_wants_uuids(&env->peer[n], got & drbd_node_mask(n)))
			result->tell |= drbd_node_mask(n);
	}
}

/*
 * Handle P_CURRENT_UUID from @from; returns DRBD_RECV_* actions. A peer without
 * a good disk sends its exposed UUID, and any peer that has lost a Primary that
 * of its disk. Updates its view, which must exist, and adds the sender to
 * @weak. The role of the peer is unknown during the handshake.
 */
unsigned int drbd_uuid_received_current(struct drbd_uuids *ids,
					struct drbd_uuid_env *env, int from,
					u64 uuid, u64 *weak)
{
	struct drbd_uuid_peer *peer = &env->peer[from];
	u64 last = peer->uuids->current_uuid;
	bool unknown = drbd_uuid_is_behind(ids, uuid);
	/*
	 * If a peer with a disk had @uuid before or is not weak, it only has it
	 * from the Primary that it has lost. We lack those writes, so we keep
	 * our UUID; uuid_rotation_forks() notices that at the next rotation.
	 */
	bool adopted = peer->disk >= DRBD_D_INCONSISTENT &&
		       !drbd_uuid_equal(last, ids->current_uuid) &&
		       (drbd_uuid_equal(last, uuid) ||
			!(*weak & drbd_node_mask(from)));
	unsigned int todo = 0;

	*weak |= drbd_node_mask(from);
	/* The mask of a Secondary with a disk lists its Primaries instead. */
	if (peer->role != DRBD_ROLE_SECONDARY || peer->disk < DRBD_D_NEGOTIATING)
		peer->uuids->node_mask = *weak;
	/* If this crossed our new UUID, keep that as drbd_uuid_store() does. */
	if (!rotates_without_disk(ids, env) || !drbd_peer_is_past(peer, uuid) ||
	    peer->role != DRBD_ROLE_SECONDARY || peer->disk < DRBD_D_UP_TO_DATE)
		peer->uuids->current_uuid = uuid;
	if (!(ids->slots[from].flags & DRBD_MDF_HAVE_BITMAP))
		ids->slots[from].flags |= DRBD_MDF_NODE_EXISTS;
	if (peer->role == DRBD_ROLE_PRIMARY &&
	    drbd_uuid_weak_sources(env, *weak))
		todo |= DRBD_RECV_ABORT_WEAK;
	if (peer->role == DRBD_ROLE_UNKNOWN) {
		todo |= DRBD_RECV_GOT_CURRENT;
		if (unknown && drbd_uuid_equal(last, ids->current_uuid) &&
		    env->disk > DRBD_D_OUTDATED)
			todo |= DRBD_RECV_OUTDATE_CONNECT;
		return todo;
	}
	if (drbd_uuid_unset(uuid) || (env->disk != DRBD_D_DISKLESS &&
				      drbd_uuid_equal(uuid, ids->current_uuid)))
		return todo;
	if (drbd_uuid_connected(peer) && env->disk == DRBD_D_UP_TO_DATE) {
		/* A Primary may also send an older UUID, that of its disk. */
		if (unknown && peer->role == DRBD_ROLE_PRIMARY)
			todo |= adopted ? 0 : DRBD_RECV_NEW_CURRENT;
		else if (unknown && !drbd_uuid_is_behind(ids, last))
			todo |= DRBD_RECV_OUTDATE;
	}
	/* It has missed the UUID of a Primary; see uuid_rotation_forks(). */
	if (todo & DRBD_RECV_NEW_CURRENT && drbd_uuid_is_valid(last) &&
	    !drbd_uuid_equal(last, ids->current_uuid) &&
	    *weak & ~drbd_node_mask(from) & drbd_uuid_good_primaries(env))
		return DRBD_RECV_FORK;
	/* The Primary may assume that we adopt it; tell it that we do not. */
	if (unknown && peer->role == DRBD_ROLE_PRIMARY &&
	    (env->disk == DRBD_D_OUTDATED || env->disk == DRBD_D_CONSISTENT) &&
	    drbd_uuid_equal(last, ids->current_uuid))
		todo |= DRBD_RECV_DECLINE;
	/* A Secondary reports what it saw last, which may be stale. */
	if (env->disk == DRBD_D_DISKLESS && env->role == DRBD_ROLE_PRIMARY &&
	    peer->role == DRBD_ROLE_PRIMARY)
		todo |= DRBD_RECV_EXPOSE;
	return todo;
}

/*
 * Does @seen, the new exposed UUID of a diskless peer, outdate this disk? Never
 * on a Primary, which cannot give up its data, nor next to one, whose new UUID
 * may just have reached the diskless peer first.
 */
bool drbd_uuid_outdated_by(const struct drbd_uuids *ids,
			   const struct drbd_uuid_env *env, u64 seen)
{
	return env->role == DRBD_ROLE_SECONDARY &&
	       env->disk > DRBD_D_OUTDATED && drbd_uuid_stable(env) &&
	       drbd_uuid_is_behind(ids, seen);
}

/*
 * Does the commit of a connect to diskless peer @from outdate this disk?
 * @moved_on: drbd_uuid_received_current() returned DRBD_RECV_OUTDATE_CONNECT.
 * @role is the peer's, and @told_disk the disk state that we sent to it.
 *
 * @moved_on is false after a restart of either node. An unknown UUID then only
 * counts as newer if a disk has it. The weak nodes show whether the peer is
 * connected to such a disk. A Primary that is not may have written nothing with
 * its UUID: follow_diskless_primary() only makes this disk Consistent then.
 */
bool drbd_uuid_outdated_at_connect(const struct drbd_uuids *ids,
				   const struct drbd_uuid_env *env, int from,
				   enum drbd_node_role role,
				   enum drbd_disk told_disk, bool moved_on)
{
	const struct drbd_peer_uuids *view = env->peer[from].uuids;
	/* A real mask has its high bits set; a Secondary may send 0. */
	bool served = view->node_mask >> DRBD_NODES &&
		      ~(view->node_mask | drbd_node_mask(ids->self));

	if (!drbd_uuid_outdated_by(ids, env, view->current_uuid))
		return false;
	return (served && told_disk == DRBD_D_UP_TO_DATE) ||
	       (moved_on && role == DRBD_ROLE_SECONDARY);
}

/*
 * Choosing a sync source
 *
 * A source with a Primary neighbor gets writes that its target does not. A
 * resync from it only yields current data if another peer closes that gap.
 */

static bool awaits_resync_from(const struct drbd_uuid_peer *peer)
{
	/* The source is a target itself, and may indirectly wait for us. */
	if (peer->repl == DRBD_R_PAUSED_SYNC_T &&
	    peer->disk < DRBD_D_UP_TO_DATE)
		return false;
	return is_sync_target_of(peer) || peer->repl == DRBD_R_WF_SYNC_UUID;
}

/*
 * May this disk become UpToDate because an UpToDate peer has the same UUID?
 *
 * The peer's UUIDs may predate the last generation of a diskless Primary. If a
 * connected Primary has another UUID, a resync is needed, even if it has become
 * UpToDate since. One with a worse disk only reports the UUID of that disk.
 */
bool drbd_uuid_may_upgrade_disk(const struct drbd_uuids *ids,
				const struct drbd_uuid_env *env)
{
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		const struct drbd_uuid_peer *peer = &env->peer[n];

		if (drbd_uuid_connected(peer) &&
		    peer->role == DRBD_ROLE_PRIMARY &&
		    (peer->disk == DRBD_D_DISKLESS ||
		     peer->disk == DRBD_D_UP_TO_DATE) &&
		    peer->uuids && peer->uuids->current_uuid &&
		    !drbd_uuid_equal(peer->uuids->current_uuid,
				     ids->current_uuid))
			return false;
	}
	return true;
}

static bool usable_sync_source(const struct drbd_uuid_env *env, int self, int n,
			       u64 two_primaries)
{
	const struct drbd_uuid_peer *peer = &env->peer[n];

	if (peer->repl != DRBD_R_ESTABLISHED ||
	    peer->disk != DRBD_D_UP_TO_DATE || !peer->uuids ||
	    (peer->uuids->flags & DRBD_UUID_FLAG_SYNC_TARGET) ||
	    drbd_uuid_peer_lags(env, n))
		return false;
	return (peer->uuids->flags & DRBD_UUID_FLAG_STABLE) ||
	       drbd_sync_stable_source(env, self, n, two_primaries);
}

/*
 * Find a peer to ask for a resync, or DRBD_NO_NODE.
 *
 * Resyncs are started by handshakes and by nodes becoming stable. Neither
 * happens for a target whose source was Outdated, unstable or weak while its
 * good peers stayed connected, nor for a Consistent disk whose peer did not yet
 * have the newer data when they compared.
 */
int drbd_uuid_pick_source(const struct drbd_uuids *ids,
			  const struct drbd_uuid_env *env, u64 two_primaries)
{
	bool maybe_good = env->disk == DRBD_D_CONSISTENT &&
			  drbd_uuid_may_upgrade_disk(ids, env);
	int found = DRBD_NO_NODE;
	int n;

	if (env->disk < DRBD_D_INCONSISTENT || env->disk > DRBD_D_CONSISTENT)
		return DRBD_NO_NODE;
	for (n = 0; n < DRBD_NODES; n++) {
		const struct drbd_uuid_peer *peer = &env->peer[n];

		if (!peer->configured)
			continue;
		if (awaits_resync_from(peer))
			return DRBD_NO_NODE;
		if (!usable_sync_source(env, ids->self, n, two_primaries) ||
		    drbd_uuid_report_pending(ids, env, n))
			continue;
		/* A Consistent disk only asks a Primary, or for newer data. */
		if (maybe_good && peer->role != DRBD_ROLE_PRIMARY &&
		    !drbd_uuid_is_behind(ids, peer->uuids->current_uuid))
			continue;
		if (found == DRBD_NO_NODE ||
		    (peer->role == DRBD_ROLE_PRIMARY &&
		     env->peer[found].role != DRBD_ROLE_PRIMARY))
			found = n;
	}
	return found;
}

/*
 * The lost Primary to report to a connecting peer; DRBD_NO_NODE unless there is
 * exactly one. @others are the configured peers except the connecting one, and
 * @dagtags the last dagtags received, by node id.
 */
int drbd_lost_primary(u64 others, u64 connected, const u64 *dagtags)
{
	int found = DRBD_NO_NODE;
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		if (!(others & ~connected & drbd_node_mask(n)) || !dagtags[n])
			continue;
		if (found != DRBD_NO_NODE)
			return DRBD_NO_NODE;
		found = n;
	}
	return found;
}

/*
 * Direction of the reconciliation; @offset is the last local dagtag of the lost
 * Primary minus the peer's. Dagtags count the writes of all volumes, so there
 * is one result for all. After the resync, the target takes over the peer's
 * dagtag if the Primary is still away.
 */
enum drbd_reconcile_dir
drbd_reconcile_direction(const struct drbd_volume_compare *volumes, int nr,
			 s64 offset)
{
	int i;

	for (i = 0; i < nr; i++) {
		if (volumes[i].repl > DRBD_R_ESTABLISHED ||
		    volumes[i].disk < DRBD_D_CONSISTENT ||
		    volumes[i].strategy != volumes[0].strategy)
			return DRBD_RECONCILE_NONE;
	}
	if (!nr)
		return DRBD_RECONCILE_NONE;
	switch (volumes[0].strategy) {
	case DRBD_SOURCE_USE_BITMAP:
		return DRBD_RECONCILE_SOURCE;
	case DRBD_TARGET_USE_BITMAP:
		return DRBD_RECONCILE_TARGET;
	case DRBD_NO_SYNC:
		if (offset)
			return offset > 0 ? DRBD_RECONCILE_SOURCE :
					    DRBD_RECONCILE_TARGET;
		return DRBD_RECONCILE_CLEAR;
	default:
		return DRBD_RECONCILE_NONE;
	}
}
