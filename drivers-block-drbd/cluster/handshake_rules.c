// SPDX-License-Identifier: GPL-2.0-only
/*
 * From the UUIDs of two nodes to a resync decision
 *
 * The order of the steps matters; see handshake_decide(). The direction of a
 * resync follows from what both nodes know, so that their results mirror each
 * other. What only one of them knows may make it retry or refuse, or leave a
 * split brain to discard-my-data.
 */

#include <linux/bitops.h>
#include <linux/minmax.h>
#include <linux/string.h>

#include "../meta/uuid_rules.h"
#include "../resync/exchange_rules.h"
#include "../state/flag_rules.h"
#include "../state/vector_rules.h"
#include "handshake_rules.h"

/* Any complete bitmap with the bitmap UUID of @node will do. */
static void plan_copy_bitmap(const struct drbd_uuids *ids, int node,
			     u64 partial, struct drbd_bitmap_todo *todo)
{
	u64 uuid = ids->slots[node].uuid;
	int index = drbd_uuid_vacant_index(ids, uuid);
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		if (n == ids->self || partial & drbd_node_mask(n) ||
		    !(ids->slots[n].flags & DRBD_MDF_HAVE_BITMAP) ||
		    !drbd_uuid_equal(ids->slots[n].uuid, uuid))
			continue;
		todo->op = DRBD_BITMAP_COPY;
		todo->from = n;
		todo->from_uuid = ids->slots[n].uuid;
		return;
	}
	if (index >= 0) {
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
 * Is our bitmap for the peer good for @uuid, an ancestor of our data that is not
 * the bitmap UUID? It is if it has all changes since an ancestor of @uuid. The
 * history of the peer shows that, unless it has @uuid too: that disk may have
 * gone back from a later generation.
 */
static bool bitmap_covers(const struct drbd_handshake *h, u64 uuid)
{
	const struct drbd_uuid_slot *slot = &h->c.ids->slots[h->c.peer];
	u64 ours = h->c.view->bitmap[h->c.ids->self];
	u64 since = h->partial & drbd_node_mask(h->c.peer) ? slot->delivered :
							     slot->uuid;

	if (drbd_uuid_equal(uuid, drbd_uuid_fallback(slot)))
		return true;
	if (h->csums || !since || !drbd_uuid_in_history(h->c.ids->history, uuid))
		return false;
	/*
	 * If the peer tracks us too, @uuid may have lost a split brain. Its own
	 * bitmap then has to cover the changes since the same generation.
	 */
	if (drbd_uuid_is_valid(ours) && !drbd_uuid_equal(ours, uuid) &&
	    !drbd_uuid_equal(ours, since))
		return false;
	/* A sync target does not have the current UUID that it has sent. */
	if (drbd_uuid_equal(since, h->c.view->current_uuid))
		return drbd_uuid_equal(since, uuid);
	return drbd_peer_has_uuid(h->c.view, since) &&
	       !drbd_uuid_in_history(h->c.view->history, uuid);
}

/*
 * A disk may have missed a new UUID, or got one without the source's knowledge.
 * Its UUID is then only in the history, but the bitmap for it is complete. Only
 * the source knows that, so the target leaves it to the source to set all bits.
 * Returns false if this node has to set them.
 */
static bool plan_missed_uuid(const struct drbd_handshake *h,
			     const struct drbd_uuid_decision *d,
			     struct drbd_bitmap_todo *todo)
{
	const struct drbd_uuid_compare_input *c = &h->c;
	const struct drbd_uuid_slot *slot = &c->ids->slots[c->peer];
	/* With equal UUIDs, the target has sent that of another source. */
	bool equal = drbd_uuid_equal(c->self, c->view->current_uuid);
	u64 uuid = equal ? c->view->bitmap[c->ids->self] : c->view->current_uuid;

	if (c->proto < 124 || drbd_uuid_unset(c->ids->current_uuid))
		return false;
	if (d->strategy == DRBD_TARGET_SET_BITMAP) {
		if (!equal && d->rule != DRBD_RULE_HISTORY_PEER)
			return false;
		/*
		 * The source knows of nothing that we lack, as after a rollback
		 * of this disk. If a third node tells it the same before the
		 * COMMIT, DRBD 9.3 clears the bits that it has just set.
		 */
		if (!equal && c->connecting && !c->view->bitmap[c->ids->self] &&
		    !c->view->dirty_bits)
			return false;
		if (h->other_source != DRBD_NO_NODE)
			todo->merge = drbd_node_mask(h->other_source);
		return true;
	}
	if ((!equal && d->rule != DRBD_RULE_HISTORY_SELF) ||
	    drbd_uuid_unset(uuid) || !bitmap_covers(h, uuid))
		return false;
	/* Keep the slot empty, so that this disk can still revert. */
	if (h->disk == DRBD_D_OUTDATED && !slot->uuid &&
	    drbd_uuid_equal(uuid, slot->confirmed))
		return true;
	todo->slot_uuid = uuid;
	return true;
}

/*
 * The UUID of a disk that has missed a new one may also be in a slot without a
 * usable bitmap, such as that of a diskless node. Its own bitmap will do then.
 */
static void plan_fallback(const struct drbd_uuid_compare_input *c,
			  struct drbd_bitmap_todo *todo)
{
	u64 fallback = drbd_uuid_fallback(&c->ids->slots[c->peer]);

	/* A sync target does not have the current UUID that it has sent. */
	if (c->view->flags & DRBD_UUID_FLAG_SYNC_TARGET ||
	    !drbd_uuid_equal(fallback, c->view->current_uuid))
		return;
	/* Only the peer knows where it differs, and DRBD 9.3 clears that. */
	if (c->view->dirty_bits &&
	    c->view->flags & (DRBD_UUID_FLAG_INCONSISTENT |
			      DRBD_UUID_FLAG_CRASHED_PRIMARY))
		return;
	todo->op = DRBD_BITMAP_KEEP;
	todo->slot_uuid = c->view->current_uuid;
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
 * vacant slot never is.
 *
 * Unlike in DRBD 9.3, a target never clears its bitmap. That may be the only
 * record of a partial resync, or of the last writes of a lost Primary.
 */
void drbd_strategy_bitmap(const struct drbd_handshake *h,
			  const struct drbd_uuid_decision *d,
			  struct drbd_bitmap_todo *todo)
{
	memset(todo, 0, sizeof(*todo));
	todo->from = DRBD_NO_NODE;
	switch (d->strategy) {
	case DRBD_SOURCE_COPY_BITMAP:
		plan_copy_bitmap(h->c.ids, d->node, h->partial, todo);
		if (todo->op == DRBD_BITMAP_SET)
			plan_fallback(&h->c, todo);
		break;
	case DRBD_TARGET_CLEAR_BITMAP:
	case DRBD_TARGET_USE_BITMAP:
		if (h->other_source != DRBD_NO_NODE)
			todo->merge = drbd_node_mask(h->other_source);
		break;
	case DRBD_SOURCE_SET_BITMAP:
	case DRBD_TARGET_SET_BITMAP:
		if (!plan_missed_uuid(h, d, todo))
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

/* Would the policies discard our data, quorum aside? A tie will do. */
static bool policies_discard_us(struct drbd_split_brain sb)
{
	enum drbd_asb_verdict verdict;

	sb.quorum = false;
	sb.resolve_conflicts = true;
	verdict = drbd_after_split_brain(&sb);
	return verdict == DRBD_ASB_TARGET ||
	       verdict == DRBD_ASB_TARGET_IF_DEMOTED;
}

/* Returns false if this node must be demoted first. */
static bool apply_split_brain_policies(const struct drbd_handshake *h,
				       struct drbd_handshake_result *r)
{
	int self = h->c.ids->self;
	struct drbd_split_brain sb = h->sb;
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
	else if (verdict != DRBD_ASB_TARGET || policies_discard_us(sb) ||
		 !generation_may_be_used(h))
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
 * A crashed Primary may need a resync of its own. And a peer that follows a
 * Primary, while we do not, may have got this generation from it together with
 * writes that we lack. So may one that a mirror has resynced.
 */
static bool missed_finish_hides_flags(const struct drbd_handshake *h)
{
	u64 own = h->c.flags, theirs = h->c.view->flags;

	if ((own | theirs) & DRBD_UUID_FLAG_CRASHED_PRIMARY &&
	    h->disk != DRBD_D_UP_TO_DATE)
		return true;
	if (h->role != DRBD_ROLE_SECONDARY || !(own & DRBD_UUID_FLAG_STABLE) ||
	    h->peer_disk != DRBD_D_UP_TO_DATE)
		return false;
	return theirs & ~own & DRBD_UUID_FLAG_CRASHED_PRIMARY ||
	       (theirs & DRBD_UUID_FLAG_PRIMARY_LOST_QUORUM &&
		!(theirs & DRBD_UUID_FLAG_STABLE));
}

/*
 * Would the resync be repeated to an UpToDate Primary, which refuses that? The
 * bits of the source must not stand for the writes of another Primary.
 */
static bool missed_finish_of_primary(const struct drbd_handshake *h,
				     enum drbd_strategy strategy)
{
	if (!h->c.connecting || h->dry_run || h->role == h->peer_role ||
	    h->disk != h->peer_disk || h->rr_conflict == DRBD_ASB_VIOLENTLY)
		return false;
	if (h->two_primaries || !h->stable ||
	    !(h->c.view->flags & DRBD_UUID_FLAG_STABLE))
		return false;
	if (h->role == DRBD_ROLE_PRIMARY)
		return strategy == DRBD_TARGET_USE_BITMAP;
	return strategy == DRBD_SOURCE_USE_BITMAP;
}

/*
 * Only repeat a resync whose end was missed if its source is UpToDate. If that
 * rule has hidden UUID flags that matter, the source clears its bitmap UUID and
 * retries, so that the next comparison gets to them. It does the same if the
 * target is Primary.
 */
static void filter_missed_finish(const struct drbd_handshake *h,
				 struct drbd_handshake_result *r)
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
	if (r->d.strategy == DRBD_SOURCE_USE_BITMAP) {
		if (h->disk != DRBD_D_UP_TO_DATE)
			r->d.strategy = DRBD_NO_SYNC;
		if (missed_finish_hides_flags(h) && !h->dry_run &&
		    h->c.connecting && h->c.missed == DRBD_MISSED_SOURCE) {
			r->d.strategy = DRBD_RETRY_CONNECT;
			r->d.fix = DRBD_FIX_FINISH_SELF;
		}
	} else if (r->d.strategy == DRBD_TARGET_USE_BITMAP &&
		   h->peer_disk != DRBD_D_UP_TO_DATE) {
		r->d.strategy = DRBD_NO_SYNC;
		r->clear_slot = true;
	}
	if (missed_finish_of_primary(h, r->d.strategy)) {
		r->d.strategy = DRBD_RETRY_CONNECT;
		if (h->c.missed == DRBD_MISSED_SOURCE)
			r->d.fix = DRBD_FIX_FINISH_SELF;
	}
}

/*
 * call-pri-lost-after-sb demotes the loser after the roles were sent. Compare
 * again if the old role is in the way: an Outdated winner would stay so next to
 * a Primary, and two Primaries may not be allowed to connect.
 */
static bool roles_are_stale(const struct drbd_handshake *h,
			    const struct drbd_handshake_result *r)
{
	bool demoted = h->demotion == DRBD_DEMOTION_DONE;

	if (!h->c.connecting || !(r->notices & DRBD_HS_INITIAL_SPLIT_BRAIN))
		return false;
	if (h->peer_role != DRBD_ROLE_PRIMARY)
		return demoted && h->peer_disk == DRBD_D_OUTDATED;
	if (h->two_primaries || h->sb.policy[2] != DRBD_ASB_CALL_HELPER)
		return false;
	/* The demotion may have failed, and our retry overrides a refusal. */
	return demoted || (h->early && h->role == DRBD_ROLE_PRIMARY &&
			   drbd_strategy_is_source(r->d.strategy));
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
 * a connected disk may match neither. Nor does a mismatch count if our current
 * UUID is no longer the one sent, which is what @h->c.self is in an attach.
 */
static bool mismatch_is_inconclusive(const struct drbd_handshake *h,
				     enum drbd_strategy strategy)
{
	return !h->c.connecting &&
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
	return h->last_disk && (h->c.connecting || h->attach) &&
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
		(h->peer_disk == DRBD_D_INCONSISTENT && h->last_disk) ||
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

static bool is_bitmap_uuid(const struct drbd_peer_uuids *view, u64 uuid)
{
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		if (drbd_uuid_is_valid(view->bitmap[n]) &&
		    drbd_uuid_equal(view->bitmap[n], uuid))
			return true;
	}
	return false;
}

/*
 * Did a node that is now disconnected have newer data than @peer, whose current
 * UUID is @uuid? Its last bitmap UUIDs show that. Any of them may match, as
 * another stale node may have resynced @peer since.
 */
bool drbd_uuid_left_behind(const struct drbd_uuid_env *env, int peer, u64 uuid)
{
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		const struct drbd_peer_uuids *lost = env->peer[n].uuids;

		if (n != peer && lost && !drbd_uuid_connected(&env->peer[n]) &&
		    drbd_uuid_is_valid(lost->bitmap[peer]) &&
		    !drbd_uuid_equal(lost->bitmap[peer], lost->current_uuid) &&
		    is_bitmap_uuid(lost, uuid) &&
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
	bool follows = h->disk <= DRBD_D_OUTDATED &&
		       (drbd_strategy_is_target(strategy) ||
			strategy == DRBD_NO_SYNC);
	/* We have voted without a disk, and attached the old one since. */
	bool stale = h->disk > DRBD_D_OUTDATED && h->left_behind;
	bool primary_attaches = h->role == DRBD_ROLE_PRIMARY &&
				h->own_disk == DRBD_D_NEGOTIATING;
	/* In an attach, the peer has our vote already, until we reconnect. */
	bool decisive = h->attach ? h->stable && !primary_attaches :
		h->c.connecting && !h->sb.quorate && !h->sb.peer_quorate;
	/* Our UUIDs do not show that to the peer before the resync starts. */
	bool hidden = h->peer_behind_source && h->c.connecting &&
		      !h->sb.peer_quorate && h->peer_disk > DRBD_D_OUTDATED;
	bool usable = h->peer_disk > DRBD_D_OUTDATED ||
		      (h->peer_disk >= DRBD_D_INCONSISTENT && h->stale_source);

	return ((h->peer_left_behind && decisive && usable) || hidden) &&
	       h->sb.quorum && (follows || stale) &&
	       !(h->c.flags & DRBD_UUID_FLAG_DISCARD_MY_DATA);
}

/*
 * This Primary would read other data from the peer than it has exposed. Wait
 * until the peer has caught up or, if that is newer, for the demotion.
 * Newer data counts in any disk state: even a paused resync from it would make
 * us expose its UUID.
 */
static bool primary_would_switch_data(const struct drbd_handshake *h,
				      enum drbd_strategy strategy)
{
	bool older = h->peer_lags && h->own_disk <= DRBD_D_OUTDATED &&
		     h->peer_disk == DRBD_D_UP_TO_DATE;
	bool newer = !h->second_primary && h->own_disk <= DRBD_D_OUTDATED &&
		     drbd_uuid_superseded(h->c.ids, h->own_disk, h->c.view,
					  strategy);
	/*
	 * It may have last writes that the source we read from has missed. One
	 * that attaches is our neighbor already, and so is never stable.
	 */
	bool crashed = !h->second_primary && h->other_source != DRBD_NO_NODE &&
		       h->has_data && h->peer_disk >= DRBD_D_CONSISTENT &&
		       h->c.view->flags & DRBD_UUID_FLAG_CRASHED_PRIMARY &&
		       (h->attach || h->c.view->flags & DRBD_UUID_FLAG_STABLE);
	/* Dropping the connection could cost us the quorum. */
	bool quorate = h->sb.quorum && h->sb.quorate;

	return (h->c.connecting ? older || newer || crashed :
				  h->attach && crashed && !quorate) &&
	       h->role == DRBD_ROLE_PRIMARY &&
	       (drbd_strategy_is_target(strategy) || strategy == DRBD_NO_SYNC);
}

/*
 * The peer has diverged from connected peers that are ahead of this disk.
 * Resync from those first, so that the next handshake finds the split brain.
 * Our own attaching disk is compared with all of them at once.
 */
static bool would_follow_fork(const struct drbd_handshake *h,
			      const struct drbd_handshake_result *r)
{
	bool peer_attaches = h->attach && h->own_disk != DRBD_D_NEGOTIATING;

	return h->peer_forks && (h->c.connecting || peer_attaches) &&
	       (drbd_strategy_is_target(r->d.strategy) ||
		r->d.strategy == DRBD_NO_SYNC) &&
	       !(r->notices & DRBD_HS_INITIAL_SPLIT_BRAIN) &&
	       !(h->c.flags & DRBD_UUID_FLAG_DISCARD_MY_DATA);
}

/*
 * As target of a sync target, this disk would get all the bits of that resync,
 * and no data before its end. Give the connect to the real source a head start.
 */
static bool would_follow_target(const struct drbd_handshake *h,
				enum drbd_strategy strategy)
{
	return h->early && h->c.connecting && drbd_strategy_is_target(strategy) &&
	       h->disk >= DRBD_D_OUTDATED &&
	       h->peer_disk == DRBD_D_INCONSISTENT &&
	       h->role == DRBD_ROLE_SECONDARY &&
	       h->peer_role == DRBD_ROLE_SECONDARY &&
	       h->c.view->flags & DRBD_UUID_FLAG_SYNC_TARGET;
}

/*
 * Within one generation, each pair of disks picks its own source, so resyncs
 * could form a ring that leaves all of them Inconsistent. Connects are
 * serialized, and the one that closes a ring has a source that is a target
 * already. So wait until the peer sees this disk as Inconsistent.
 *
 * An attaching disk can become source and target in one step. So a node that is
 * a source itself does not follow it, but leaves the decision to a connect.
 * A Primary wins all its ties, and may need this connection for data or quorum.
 */
static bool may_close_ring(const struct drbd_handshake *h,
			   enum drbd_strategy strategy)
{
	enum drbd_repl repl =
		drbd_strategy_repl(strategy, h->role, h->peer_role);
	bool equal = drbd_uuid_equal(h->c.self, h->c.view->current_uuid);

	if (h->dry_run || min(h->disk, h->peer_disk) < DRBD_D_OUTDATED)
		return false;
	if (h->attach)
		return equal && h->is_source && repl == DRBD_R_WF_BITMAP_T &&
		       h->peer_role != DRBD_ROLE_PRIMARY;
	/* Our source may also go back to the generation of a peer. */
	return h->c.connecting && h->is_target && repl == DRBD_R_WF_BITMAP_S &&
	       (equal || !h->c.ids->slots[h->c.peer].uuid);
}

/*
 * Between Secondaries, a split brain may vanish once a Primary's writes have
 * arrived. The connect outdates the stable disk, but only if that Primary has
 * good data. So do that first, or both disks could stay UpToDate.
 *
 * One with a Primary is real; ignoring it would make the diverged disk
 * UpToDate. A connect is retried until both nodes are stable and the policies
 * can decide. Without quorum, that may never be, so the wait has a limit. An
 * attach is not left to the policies, short of always-asbp: the attaching disk
 * of a Primary does not hold the data that it exposes.
 */
static void unstable_split_brain(const struct drbd_handshake *h,
				 struct drbd_handshake_result *r)
{
	bool good = min(h->disk, h->peer_disk) == DRBD_D_UP_TO_DATE;
	bool limited = h->c.connecting && !h->sb.quorum;

	if (h->role != DRBD_ROLE_PRIMARY && h->peer_role != DRBD_ROLE_PRIMARY) {
		r->outdate = good && h->stable && h->c.connecting &&
			     !h->dry_run;
		r->d.strategy = DRBD_NO_SYNC;
		if (h->c.flags & DRBD_UUID_FLAG_DISCARD_MY_DATA)
			r->notices |= DRBD_HS_NOT_REVERTING;
	} else if (h->attach || (limited && h->revert_overdue)) {
		r->d.strategy = DRBD_SPLIT_BRAIN_DISCONNECT;
	} else {
		r->d.strategy = DRBD_RETRY_CONNECT;
		/* DRBD_HS_MAYBE_UNUSED starts the clock for that limit. */
		if (limited)
			r->notices |= DRBD_HS_UNSTABLE_SPLIT |
				      DRBD_HS_MAYBE_UNUSED;
	}
}

/*
 * Do both nodes believe that the same third disk has their generation? Its slot
 * is empty then, or holds @ours here and @theirs on the peer.
 */
static bool third_disk_on_both_sides(const struct drbd_uuid_compare_input *c,
				     u64 ours, u64 theirs)
{
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		if (n != c->ids->self && n != c->peer &&
		    c->ids->slots[n].flags & DRBD_MDF_HAVE_BITMAP &&
		    drbd_uuid_equal(c->ids->slots[n].uuid ?: ours, ours) &&
		    drbd_uuid_equal(c->view->bitmap[n] ?: theirs, theirs))
			return true;
	}
	return false;
}

/* The start of a resync puts the current UUID in the slots of absent peers. */
static bool resync_hides_third_disk(const struct drbd_handshake *h)
{
	u64 ours = 0, theirs = 0;

	if (h->disk == DRBD_D_INCONSISTENT)
		ours = h->c.self;
	if (h->peer_disk == DRBD_D_INCONSISTENT)
		theirs = h->c.view->current_uuid;
	return third_disk_on_both_sides(&h->c, ours, theirs);
}

/*
 * Does one node count a third disk to its generation, which the other has left
 * behind in a generation that the first does not know? That disk has followed
 * the other node then. Both nodes come to the same result.
 */
static bool third_disk_changed_sides(const struct drbd_uuid_compare_input *c)
{
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		u64 ours = c->ids->slots[n].uuid, theirs = c->view->bitmap[n];

		if (n == c->ids->self || n == c->peer ||
		    !(c->ids->slots[n].flags & DRBD_MDF_HAVE_BITMAP))
			continue;
		if (!ours && drbd_uuid_is_valid(theirs) &&
		    !drbd_uuid_known(c->ids, theirs))
			return true;
		if (!theirs && ours && !drbd_peer_has_uuid(c->view, ours))
			return true;
	}
	return false;
}

/*
 * In an attach, may the other disk have to revert its generation? It has not
 * left the attaching one behind. Both nodes come to the same result.
 */
static bool attached_disk_may_revert(const struct drbd_handshake *h,
				     enum drbd_strategy strategy)
{
	const struct drbd_uuid_compare_input *c = &h->c;

	if (h->own_disk == DRBD_D_NEGOTIATING)
		return !c->view->bitmap[c->ids->self] &&
		       h->disk > DRBD_D_INCONSISTENT &&
		       (is_split_brain(strategy) ||
			(drbd_strategy_is_target(strategy) &&
			 h->peer_disk == DRBD_D_INCONSISTENT));
	return !c->ids->slots[c->peer].uuid &&
	       h->peer_disk > DRBD_D_INCONSISTENT &&
	       (is_split_brain(strategy) ||
		(drbd_strategy_is_source(strategy) &&
		 h->disk == DRBD_D_INCONSISTENT));
}

/*
 * A peer that lacks a UUID may have had it, if its disk was replaced and then
 * resynced from an older one. Without a third disk, that cannot be. So neither
 * allow-two-primaries nor a quorum that takes no majority prevents a revert.
 */
static bool missing_uuid_is_proof(const struct drbd_handshake *h)
{
	return h->two_disks && h->c.connecting && h->c.wire_protocol != 'A';
}

/* May either node revert its generation in this handshake? */
static bool revert_allowed(const struct drbd_handshake *h, bool guarded)
{
	const struct drbd_uuid_compare_input *c = &h->c;

	/* An invalidated disk has no writes to lose. */
	if (!guarded && (h->two_primaries || c->wire_protocol == 'A') &&
	    !missing_uuid_is_proof(h) && !c->ids->invalidated)
		return false;
	if (h->sb.always || h->dry_run || c->proto < 124)
		return false;
	if (!c->connecting && !h->attach)
		return false;
	if ((c->flags | c->view->flags) & DRBD_UUID_FLAG_DISCARD_MY_DATA ||
	    c->flags & DRBD_UUID_FLAG_SYNC_TARGET)
		return false;
	return !drbd_uuid_equal(c->self, c->view->current_uuid);
}

/* Others may have taken over: we were fenced, or the peer stayed up. */
static bool may_have_failed_over(const struct drbd_handshake *h)
{
	if (h->role != DRBD_ROLE_SECONDARY || !h->crashed)
		return false;
	if (h->disk == DRBD_D_OUTDATED)
		return h->peer_disk >= DRBD_D_OUTDATED;
	if (h->uuid_pinned)
		return false;
	return h->peer_disk > DRBD_D_OUTDATED && h->c.connecting &&
	       h->c.view->flags & DRBD_UUID_FLAG_RECONNECT;
}

/*
 * An Inconsistent disk with an unused UUID would make the good disks its paused
 * targets for ever. It yields to them, unless this node may have voted for
 * writes in a later generation: they would make up a quorum without those.
 * Such writes take a third disk, and a peer with quorum does not need our vote.
 */
static bool inconsistent_disk_yields(const struct drbd_handshake *h)
{
	const struct drbd_uuids *ids = h->c.ids;
	int n;

	if (ids->invalidated)
		return true;
	if (h->disk != DRBD_D_INCONSISTENT || h->is_target)
		return false;
	/*
	 * No need to revert if an UpToDate peer can resync us. It cannot if it
	 * lacks our UUID too, nor finish without our link to its Primary.
	 */
	if (h->has_data &&
	    (h->role == DRBD_ROLE_PRIMARY ||
	     (h->peer_role != DRBD_ROLE_PRIMARY && !h->peers_lack_uuid)))
		return false;
	if (!h->sb.quorum || h->peer_included || h->sb.peer_quorate)
		return true;
	for (n = 0; n < DRBD_NODES; n++) {
		if (n != ids->self && n != h->c.peer &&
		    ids->slots[n].flags & DRBD_MDF_HAVE_BITMAP)
			return false;
	}
	return true;
}

/* Was the peer to adopt our current UUID, rather than left behind? */
static bool peer_was_to_follow(const struct drbd_handshake *h)
{
	const struct drbd_uuid_slot *slot = &h->c.ids->slots[h->c.peer];

	/* The start of a resync fills the slots of all absent peers. */
	return !slot->uuid ||
	       (slot->fallback && inconsistent_disk_yields(h) &&
		drbd_uuid_equal(slot->uuid, h->c.ids->current_uuid));
}

/* The other side of that. Only the peer knows if its slot has a fallback. */
static bool we_were_to_follow(const struct drbd_handshake *h, bool guarded)
{
	u64 uuid = h->c.view->bitmap[h->c.ids->self];

	return !uuid || (guarded && h->peer_disk == DRBD_D_INCONSISTENT &&
			 drbd_uuid_equal(uuid, h->c.view->current_uuid));
}

static bool peer_data_in_use(const struct drbd_handshake *h)
{
	if (h->peer_disk >= DRBD_D_OUTDATED && inconsistent_disk_yields(h))
		return true;
	/* Only a good disk counts: others take writes without their UUID. */
	if (h->peer_disk <= DRBD_D_OUTDATED)
		return false;
	if (h->attach && h->disk > DRBD_D_INCONSISTENT)
		return true;
	if (h->uuid_in_transit && h->disk == DRBD_D_UP_TO_DATE)
		return false;
	return h->peer_role == DRBD_ROLE_PRIMARY ||
	       !(h->c.view->flags & DRBD_UUID_FLAG_STABLE);
}

static bool own_data_in_use(const struct drbd_handshake *h)
{
	if (h->attach)
		return h->own_disk > DRBD_D_OUTDATED;
	return h->role == DRBD_ROLE_PRIMARY && h->own_disk == DRBD_D_UP_TO_DATE;
}

/* An Outdated or yielding disk cannot use the quorum that others give it. */
static bool own_disk_quorate(const struct drbd_handshake *h)
{
	if (h->attach)
		return h->own_disk != DRBD_D_NEGOTIATING;
	return h->sb.quorum && h->sb.quorate && h->disk != DRBD_D_OUTDATED &&
	       !inconsistent_disk_yields(h);
}

static bool peer_disk_quorate(const struct drbd_handshake *h)
{
	if (h->attach)
		return !own_disk_quorate(h);
	return h->sb.quorum && h->sb.peer_quorate &&
	       h->peer_disk != DRBD_D_OUTDATED;
}

/* Is this an attach between two Secondaries that follow no Primary? */
static bool attach_may_reconnect(const struct drbd_handshake *h)
{
	return h->attach && h->role == DRBD_ROLE_SECONDARY &&
	       h->peer_role == DRBD_ROLE_SECONDARY &&
	       h->stable && h->c.view->flags & DRBD_UUID_FLAG_STABLE;
}

/* Only a connect can wait, or revert a disk that is attached. */
static bool attach_needs_reconnect(const struct drbd_handshake *h,
				   enum drbd_strategy strategy)
{
	if (!attach_may_reconnect(h))
		return false;
	if (attached_disk_may_revert(h, strategy))
		return true;
	/* Unless something prevents it, the peer may be promoted meanwhile. */
	return drbd_strategy_is_source(strategy) && h->defer_resync &&
	       (h->sb.quorum || h->stonith || h->disk == DRBD_D_INCONSISTENT);
}

/*
 * Will our Inconsistent disk yield once the peer has quorum? Connecting before
 * that would only make the good disk Inconsistent too, so there is no timeout.
 */
static bool inconsistent_disk_yields_later(const struct drbd_handshake *h)
{
	const struct drbd_uuid_slot *slot = &h->c.ids->slots[h->c.peer];

	return h->disk == DRBD_D_INCONSISTENT && !h->is_target && !h->has_data &&
	       h->peer_disk > DRBD_D_OUTDATED && !h->sb.always &&
	       !inconsistent_disk_yields(h) && !slot->uuid && slot->confirmed &&
	       drbd_uuid_equal(slot->confirmed, h->c.view->current_uuid);
}

/* Would this resync keep a disk from reverting, if it started now? */
static bool revert_comes_first(const struct drbd_handshake *h,
			       const struct drbd_uuid_decision *d)
{
	const struct drbd_uuid_compare_input *c = &h->c;

	if (!c->connecting || h->dry_run || h->role != DRBD_ROLE_SECONDARY ||
	    (c->flags | c->view->flags) & DRBD_UUID_FLAG_DISCARD_MY_DATA)
		return false;
	if (drbd_strategy_is_source(d->strategy) &&
	    inconsistent_disk_yields_later(h))
		return true;
	/* A sync target does not show its own UUID until it has finished. */
	if (drbd_strategy_is_source(d->strategy))
		return c->view->flags & DRBD_UUID_FLAG_SYNC_TARGET &&
		       !h->revert_overdue && inconsistent_disk_yields(h) &&
		       peer_was_to_follow(h) &&
		       drbd_uuid_last_confirmed(&c->ids->slots[c->peer]);
	if (!drbd_strategy_is_target(d->strategy) ||
	    h->peer_role != DRBD_ROLE_SECONDARY)
		return false;
	/* The peer still has the generation that we have given up. */
	if (c->view->flags & DRBD_UUID_FLAG_STABLE)
		return !h->defer_overdue && c->ids->abandoned &&
		       drbd_uuid_equal(c->ids->abandoned, c->view->current_uuid);
	/* It may have given up ours, and its Primary does not know that UUID. */
	return h->unconfirmed_absent && d->rule == DRBD_RULE_HISTORY_PEER;
}

/*
 * A Primary stores a new UUID before it sends it. If it fails in between and
 * the others take over, it seems to have newer data, or a split brain. But a
 * write only completes once every peer without a bitmap UUID has received it,
 * and the UUID before it. If such a peer has neither confirmed the generation
 * nor knows it now, no write has completed in it. Its owner then returns to the
 * generation before; the bitmap covers what it has written. With protocol A
 * that undoes the writes that were still on their way, as any failover does.
 * That case, like two Primaries, normally requires quorum or fencing.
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
	u64 confirmed = drbd_uuid_last_confirmed(&c->ids->slots[c->peer]);
	bool split = is_split_brain(r->d.strategy);
	bool source = drbd_strategy_is_source(r->d.strategy);
	bool defer = source && h->defer_resync && !h->attach;
	bool superseded = peer_data_in_use(h) || may_have_failed_over(h);
	/* Our good disk would lose its data to the generation of the peer. */
	bool took_over = drbd_strategy_is_target(r->d.strategy) &&
			 own_data_in_use(h);
	bool pinned = !h->weak_quorum || !missing_uuid_is_proof(h);
	bool quorate = pinned && own_disk_quorate(h);
	bool peer_quorate = pinned && peer_disk_quorate(h);
	bool guarded = h->sb.quorum || h->stonith;
	/* The test for our own generation below, from the peer's side */
	bool peer_may_revert = !peer_quorate && we_were_to_follow(h, guarded);
	bool contested = guarded && third_disk_on_both_sides(c, 0, 0);
	/* With quorum, generation_may_be_used() decides without that disk. */
	bool deserted = h->stonith && !h->sb.quorum && c->connecting &&
			!h->revert_overdue && third_disk_changed_sides(c);
	/* An Inconsistent disk may never yield, so this wait has a limit. */
	bool hidden = guarded && c->connecting && !h->revert_overdue &&
		      resync_hides_third_disk(h);
	/* Even without a guard, wait a moment for that disk after a crash. */
	bool suspect = c->connecting && !h->defer_overdue &&
		       (c->flags | c->view->flags) &
		       DRBD_UUID_FLAG_CRASHED_PRIMARY &&
		       third_disk_on_both_sides(c, 0, 0);
	/* With a weak quorum, both can stay quorate; then neither goes back. */
	bool tied = h->weak_quorum && quorate && peer_quorate;
	bool wait = h->revert_overdue ? contested && !tied :
					contested || peer_may_revert;

	if (revert_comes_first(h, &r->d)) {
		r->notices |= DRBD_HS_MAYBE_UNUSED;
		r->d.strategy = DRBD_RETRY_CONNECT;
		return;
	}
	if (!revert_allowed(h, guarded))
		return;
	/* A sync target proves nothing, but would get our UUID all the same. */
	if (c->view->flags & DRBD_UUID_FLAG_SYNC_TARGET) {
		if (defer) {
			r->notices |= DRBD_HS_MAYBE_UNUSED;
			r->d.strategy = DRBD_RETRY_CONNECT;
		}
		return;
	}
	if (attach_needs_reconnect(h, r->d.strategy)) {
		r->reconnect = true;
		r->d.strategy = DRBD_RETRY_CONNECT;
		return;
	}
	if ((split || (source && superseded)) && !quorate &&
	    peer_was_to_follow(h)) {
		/* Ours is unused if the peer has yet to confirm it. */
		if (confirmed && drbd_peer_has_uuid(c->view, confirmed))
			r->d.fix = DRBD_FIX_REVERT_SELF;
		else if (split && guarded && c->connecting &&
			 !h->revert_overdue)
			r->notices |= DRBD_HS_MAYBE_UNUSED;
		else
			return;
	} else if ((wait && (split || (took_over && !peer_quorate))) ||
		   (split && (suspect || deserted || hidden)) || defer) {
		r->notices |= DRBD_HS_MAYBE_UNUSED;
		/* Without its disk, this node may never meet the third one. */
		r->reconnect = split && contested && attach_may_reconnect(h) &&
			       h->own_disk == DRBD_D_NEGOTIATING;
	} else {
		/* No policy may prefer unused data to completed writes. */
		if (split && (peer_may_revert || contested))
			r->d.strategy = DRBD_SPLIT_BRAIN_DISCONNECT;
		return;
	}
	r->d.strategy = DRBD_RETRY_CONNECT;
}

/*
 * If the new UUIDs of two Primaries cross, each can be left on a disk that has
 * missed the other. A third disk, which neither of the two has left behind, may
 * have got both. It is going to resync them, which can take until they are
 * stable, and a moment longer. But a real split brain can look the same, and a
 * node can stay unstable for good.
 */
static bool third_disk_may_have_both(const struct drbd_handshake *h)
{
	const struct drbd_uuid_compare_input *c = &h->c;
	bool stable = h->stable && c->view->flags & DRBD_UUID_FLAG_STABLE;

	if (!h->two_primaries || h->dry_run || h->sb.always || c->proto < 124 ||
	    (c->flags | c->view->flags) & DRBD_UUID_FLAG_DISCARD_MY_DATA)
		return false;
	/* A split brain with a disk that is in use is real. */
	if (max(h->disk, h->peer_disk) == DRBD_D_UP_TO_DATE &&
	    (!c->connecting || h->role == DRBD_ROLE_PRIMARY ||
	     h->peer_role == DRBD_ROLE_PRIMARY))
		return false;
	return third_disk_on_both_sides(c, 0, 0) && !h->revert_overdue &&
	       (!stable || (c->connecting && h->early));
}

static void handshake_decide(const struct drbd_handshake *h,
			     struct drbd_handshake_result *r)
{
	bool stable = h->stable && (h->c.view->flags & DRBD_UUID_FLAG_STABLE);

	drbd_uuid_compare(&h->c, &r->d);
	drbd_uuid_missed_without_bits(&h->c, h->role, &r->d);
	if (mismatch_is_inconclusive(h, r->d.strategy))
		r->d.strategy = DRBD_RETRY_CONNECT;
	revert_unused_generation(h, r);
	if (r->d.strategy == DRBD_SPLIT_BRAIN_DISCONNECT &&
	    third_disk_may_have_both(h)) {
		if (h->c.connecting)
			r->notices |= DRBD_HS_MAYBE_UNUSED;
		r->d.strategy = DRBD_RETRY_CONNECT;
	}
	if (!drbd_strategy_determined(r->d.strategy) &&
	    !is_split_brain(r->d.strategy))
		return;
	drbd_uuid_disk_override(&h->c, h->disk, h->peer_disk, &r->d);
	if (!h->attach)
		drbd_uuid_reconcile(&h->c, h->disk, h->peer_disk, &h->lost,
				    &r->d);
	if (r->d.strategy == DRBD_SPLIT_BRAIN && !stable)
		unstable_split_brain(h, r);
	if (is_split_brain(r->d.strategy) && !resolve_split_brain(h, r))
		return;
	apply_discard(h, r);
	/* A resync that is dropped is no conflict for a Primary. */
	filter_missed_finish(h, r);
	apply_rr_conflict(h, r);
	/* Only a connect can make the good disk of a Primary a sync target. */
	if (h->attach && h->role == DRBD_ROLE_PRIMARY &&
	    h->own_disk == DRBD_D_UP_TO_DATE &&
	    r->d.strategy == DRBD_TARGET_USE_BITMAP)
		r->d.strategy = DRBD_RETRY_CONNECT;
	if (would_vote_for_stale_peer(h, r->d.strategy)) {
		r->notices |= DRBD_HS_STALE_PEER;
		r->reconnect = h->attach && h->role == DRBD_ROLE_SECONDARY;
		r->d.strategy = DRBD_RETRY_CONNECT;
	}
	r->outdate |= must_outdate_first(h, r->d.strategy);
	if (r->outdate || would_lose_last_disk(h, &r->d) ||
	    would_outdate_newer_data(h, r->d.strategy) ||
	    primary_would_switch_data(h, r->d.strategy) ||
	    would_follow_fork(h, r) || may_close_ring(h, r->d.strategy))
		r->d.strategy = DRBD_RETRY_CONNECT;
	if (would_follow_target(h, r->d.strategy)) {
		r->notices |= DRBD_HS_PEER_IS_TARGET;
		r->d.strategy = DRBD_RETRY_CONNECT;
	}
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
	if (roles_are_stale(h, r)) {
		r->d.strategy = DRBD_RETRY_CONNECT;
		r->outcome = DRBD_OUTCOME_RETRY;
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
	if (disk == DRBD_D_INCONSISTENT &&
	    drbd_uuid_equal(view->current_uuid, ids->announced))
		return false;
	return !drbd_uuid_unset(own) &&
	       !drbd_uuid_equal(view->current_uuid, own) &&
	       drbd_peer_has_uuid(view, own);
}

/*
 * A node has become stable, and the UUIDs show a split brain with a peer that
 * stayed connected. If one disk is UpToDate, it has followed the Primary, and
 * becomes the source. Returns false if the nodes have to reconnect instead: if
 * both or neither are UpToDate, or if the other disk may have writes of its
 * own. Unless quorum rules that out, a crashed Primary or a node with bits set
 * may have some. So may one that has cleared bits in a resync to the peer, as a
 * third node may have overwritten the peer since.
 */
static bool resolve_after_unstable(const struct drbd_handshake *h,
				   struct drbd_uuid_decision *d)
{
	bool quorum = h->sb.quorum;
	u64 loser = 0, bits = 0;

	if (min(h->disk, h->peer_disk) >= DRBD_D_OUTDATED &&
	    (h->disk == h->peer_disk ||
	     max(h->disk, h->peer_disk) < DRBD_D_UP_TO_DATE))
		return !is_split_brain(d->strategy);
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
