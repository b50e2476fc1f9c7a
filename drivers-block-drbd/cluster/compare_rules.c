// SPDX-License-Identifier: GPL-2.0-only
/*
 * Which of two nodes has the newer data
 *
 * Both nodes evaluate this independently, from their own UUIDs and the peer's,
 * and do not exchange the result. So that the results mirror each other, the
 * rules come in pairs, in a fixed order, and only use what both nodes know;
 * e.g. slots that are not sent must not be looked at.
 */

#include <linux/minmax.h>
#include <linux/string.h>

#include "../meta/uuid_rules.h"
#include "compare_rules.h"

static const char *const strategy_names[DRBD_STRATEGIES] = {
	[DRBD_NO_SYNC] = "no-sync",
	[DRBD_SOURCE_IF_BOTH_FAILED] = "source-if-both-failed",
	[DRBD_SOURCE_USE_BITMAP] = "source-use-bitmap",
	[DRBD_SOURCE_SET_BITMAP] = "source-set-bitmap",
	[DRBD_SOURCE_COPY_BITMAP] = "source-copy-other-bitmap",
	[DRBD_TARGET_IF_BOTH_FAILED] = "target-if-both-failed",
	[DRBD_TARGET_USE_BITMAP] = "target-use-bitmap",
	[DRBD_TARGET_SET_BITMAP] = "target-set-bitmap",
	[DRBD_TARGET_CLEAR_BITMAP] = "target-clear-bitmap",
	[DRBD_SPLIT_BRAIN] = "split-brain-auto-recover",
	[DRBD_SPLIT_BRAIN_DISCONNECT] = "split-brain-disconnect",
	[DRBD_UNRELATED_DATA] = "unrelated-data",
	[DRBD_REQUIRES_PROTO_91] = "requires-proto-91",
	[DRBD_REQUIRES_PROTO_124] = "requires-proto-124",
	[DRBD_RETRY_CONNECT] = "retry-connect",
	[DRBD_PRIMARY_RECONNECT] = "sync-target-primary-reconnect",
	[DRBD_PRIMARY_DISCONNECT] = "sync-target-primary-disconnect",
};

static const char *const rule_names[DRBD_RULES] = {
	[DRBD_RULE_NONE] = "none",
	[DRBD_RULE_HANDSHAKE_CHANGED] = "initial-handshake-changed",
	[DRBD_RULE_JUST_CREATED_BOTH] = "just-created-both",
	[DRBD_RULE_JUST_CREATED_SELF] = "just-created-self",
	[DRBD_RULE_JUST_CREATED_PEER] = "just-created-peer",
	[DRBD_RULE_SOURCE_MISSED_FINISH] = "sync-source-missed-finish",
	[DRBD_RULE_SOURCE_PEER_MISSED_FINISH] = "sync-source-peer-missed-finish",
	[DRBD_RULE_TARGET_PEER_MISSED_FINISH] = "sync-target-peer-missed-finish",
	[DRBD_RULE_TARGET_MISSED_FINISH] = "sync-target-missed-finish",
	[DRBD_RULE_RECONNECTED] = "reconnected",
	[DRBD_RULE_CRASHED_PRIMARY] = "crashed-primary",
	[DRBD_RULE_LOST_QUORUM] = "lost-quorum",
	[DRBD_RULE_BOTH_OFF] = "both-off",
	[DRBD_RULE_BITMAP_PEER] = "bitmap-peer",
	[DRBD_RULE_BITMAP_PEER_OTHER] = "bitmap-peer-other",
	[DRBD_RULE_TARGET_MISSED_START] = "sync-target-missed-start",
	[DRBD_RULE_BITMAP_SELF] = "bitmap-self",
	[DRBD_RULE_BITMAP_SELF_OTHER] = "bitmap-self-other",
	[DRBD_RULE_SOURCE_MISSED_START] = "sync-source-missed-start",
	[DRBD_RULE_HISTORY_PEER] = "history-peer",
	[DRBD_RULE_HISTORY_SELF] = "history-self",
	[DRBD_RULE_BITMAP_BOTH] = "bitmap-both",
	[DRBD_RULE_HISTORY_BOTH] = "history-both",
	[DRBD_RULE_RECONCILE_BITMAP] = "reconcile-bitmap",
	[DRBD_RULE_RECONCILE_DAGTAG] = "reconcile-dagtag",
};

const char *drbd_strategy_name(enum drbd_strategy strategy)
{
	return strategy_names[strategy];
}

const char *drbd_rule_name(enum drbd_rule rule)
{
	return rule_names[rule];
}

bool drbd_strategy_is_source(enum drbd_strategy strategy)
{
	return strategy >= DRBD_SOURCE_IF_BOTH_FAILED &&
	       strategy <= DRBD_SOURCE_COPY_BITMAP;
}

bool drbd_strategy_is_target(enum drbd_strategy strategy)
{
	return strategy >= DRBD_TARGET_IF_BOTH_FAILED &&
	       strategy <= DRBD_TARGET_CLEAR_BITMAP;
}

/* Is the strategy a resync in either direction, or no resync? */
bool drbd_strategy_determined(enum drbd_strategy strategy)
{
	return strategy == DRBD_NO_SYNC || drbd_strategy_is_source(strategy) ||
	       drbd_strategy_is_target(strategy);
}

/* Who was Primary at a crash no longer matters if a node is Primary now. */
enum drbd_repl drbd_strategy_repl(enum drbd_strategy strategy,
				  enum drbd_node_role role,
				  enum drbd_node_role peer_role)
{
	bool primary = role == DRBD_ROLE_PRIMARY;
	bool peer_primary = peer_role == DRBD_ROLE_PRIMARY;

	if ((strategy == DRBD_SOURCE_IF_BOTH_FAILED ||
	     strategy == DRBD_TARGET_IF_BOTH_FAILED) &&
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

static bool uuid_decide(struct drbd_uuid_decision *d,
			enum drbd_strategy strategy, enum drbd_rule rule)
{
	d->strategy = strategy;
	d->rule = rule;
	return true;
}

static bool uuid_decide_node(struct drbd_uuid_decision *d,
			     enum drbd_strategy strategy, int node,
			     enum drbd_rule rule)
{
	d->node = node;
	return uuid_decide(d, strategy, rule);
}

static bool uuid_decide_fix(struct drbd_uuid_decision *d,
			    enum drbd_strategy strategy, enum drbd_rule rule,
			    enum drbd_uuid_fix fix)
{
	d->fix = fix;
	return uuid_decide(d, strategy, rule);
}

/* The peer decides on what it was sent, so that must still be true. */
static bool uuids_changed_since_sent(const struct drbd_uuid_compare_input *c)
{
	if (!c->sent || !c->connecting)
		return false;
	return !drbd_uuid_equal(c->self, c->comm.current_uuid) ||
	       !drbd_uuid_equal(c->ids->slots[c->peer].uuid,
				c->comm.bitmap_uuid) ||
	       ((c->flags ^ c->comm.flags) & ~DRBD_UUID_FLAG_INCONSISTENT);
}

/* 8.4 does not announce the end of a resync; detect one that was missed. */
static bool uuid_compare_equal_84(const struct drbd_uuid_compare_input *c,
				  struct drbd_uuid_decision *d)
{
	const u64 *own = c->ids->history;
	const u64 *theirs = c->view->history;
	u64 bs = c->ids->slots[c->peer].uuid;
	u64 bp = c->view->bitmap[c->ids->self];

	if (!bs == !bp)
		return false;
	if (c->proto < 91)
		return uuid_decide(d, DRBD_REQUIRES_PROTO_91, DRBD_RULE_NONE);
	if (bs) {
		if (drbd_uuid_equal(bs, theirs[0]) &&
		    drbd_uuid_equal(own[0], theirs[1]))
			return uuid_decide_fix(d, DRBD_SOURCE_USE_BITMAP,
					       DRBD_RULE_SOURCE_MISSED_FINISH,
					       DRBD_FIX_FINISH_SELF);
		return uuid_decide(d, DRBD_SOURCE_USE_BITMAP,
				   DRBD_RULE_SOURCE_PEER_MISSED_FINISH);
	}
	if (drbd_uuid_equal(own[0], bp) && drbd_uuid_equal(own[1], theirs[0]))
		return uuid_decide_fix(d, DRBD_TARGET_USE_BITMAP,
				       DRBD_RULE_TARGET_PEER_MISSED_FINISH,
				       DRBD_FIX_FINISH_PEER);
	return uuid_decide(d, DRBD_TARGET_USE_BITMAP,
			   DRBD_RULE_TARGET_MISSED_FINISH);
}

/* PRIMARY_LOST_QUORUM makes a node the source; see drbd_uuid_own_flags(). */
static bool uuid_compare_lost_quorum(const struct drbd_uuid_compare_input *c,
				     u64 own, u64 theirs,
				     struct drbd_uuid_decision *d)
{
	own &= DRBD_UUID_FLAG_PRIMARY_LOST_QUORUM;
	theirs &= DRBD_UUID_FLAG_PRIMARY_LOST_QUORUM;
	if (!own && !theirs)
		return false;
	if (own && (!theirs || c->resolve_conflicts))
		return uuid_decide(d, DRBD_SOURCE_IF_BOTH_FAILED,
				   DRBD_RULE_LOST_QUORUM);
	return uuid_decide(d, DRBD_TARGET_IF_BOTH_FAILED,
			   DRBD_RULE_LOST_QUORUM);
}

/*
 * A node that stayed up has lost nothing, and is the source for a crashed one.
 * DRBD 9.3 logs this as "lost-quorum" from protocol 120 on.
 */
static bool uuid_compare_reconnect(const struct drbd_uuid_compare_input *c,
				   u64 own, u64 theirs,
				   struct drbd_uuid_decision *d)
{
	enum drbd_rule rule = c->proto >= 120 ? DRBD_RULE_LOST_QUORUM :
						DRBD_RULE_RECONNECTED;

	if ((theirs & DRBD_UUID_FLAG_CRASHED_PRIMARY) &&
	    (own & DRBD_UUID_FLAG_RECONNECT))
		return uuid_decide(d, DRBD_SOURCE_IF_BOTH_FAILED, rule);
	if ((own & DRBD_UUID_FLAG_CRASHED_PRIMARY) &&
	    (theirs & DRBD_UUID_FLAG_RECONNECT))
		return uuid_decide(d, DRBD_TARGET_IF_BOTH_FAILED, rule);
	if ((own | theirs) & DRBD_UUID_FLAG_RECONNECT)
		return uuid_decide(d, DRBD_NO_SYNC, rule);
	return false;
}

/* Equal current UUIDs; a crashed Primary may still have left differences. */
static bool uuid_compare_equal(const struct drbd_uuid_compare_input *c,
			       struct drbd_uuid_decision *d)
{
	u64 own = c->proto < 110 ? c->flags & DRBD_UUID_FLAGS_84 : c->flags;
	u64 theirs = c->view->flags;
	bool reconnected = own & theirs & DRBD_UUID_FLAG_RECONNECT;
	bool crashed = own & DRBD_UUID_FLAG_CRASHED_PRIMARY;
	bool peer_crashed = theirs & DRBD_UUID_FLAG_CRASHED_PRIMARY;
	enum drbd_strategy strategy = DRBD_NO_SYNC;

	if (c->proto < 110 && uuid_compare_equal_84(c, d))
		return true;
	if (c->missed == DRBD_MISSED_SOURCE)
		return uuid_decide(d, DRBD_SOURCE_USE_BITMAP,
				   DRBD_RULE_SOURCE_MISSED_FINISH);
	if (c->missed == DRBD_MISSED_PEER)
		return uuid_decide(d, DRBD_TARGET_USE_BITMAP,
				   DRBD_RULE_TARGET_PEER_MISSED_FINISH);
	if (c->proto >= 120 && reconnected)
		return uuid_decide(d, DRBD_NO_SYNC, DRBD_RULE_RECONNECTED);
	if (c->proto >= 121 && c->wire_protocol != 'C' &&
	    crashed != peer_crashed)
		return uuid_decide(d,
				   crashed ? DRBD_SOURCE_USE_BITMAP :
					     DRBD_TARGET_USE_BITMAP,
				   DRBD_RULE_CRASHED_PRIMARY);
	if (uuid_compare_lost_quorum(c, own, theirs, d))
		return true;
	if (reconnected)
		return uuid_decide(d, DRBD_NO_SYNC, DRBD_RULE_RECONNECTED);
	if (uuid_compare_reconnect(c, own, theirs, d))
		return true;
	if (crashed && !(peer_crashed && c->resolve_conflicts))
		strategy = DRBD_SOURCE_IF_BOTH_FAILED;
	else if (peer_crashed)
		strategy = DRBD_TARGET_IF_BOTH_FAILED;
	return uuid_decide(d, strategy, DRBD_RULE_BOTH_OFF);
}

/* Lowest third node whose bitmap UUID on the peer is @uuid, or DRBD_NO_NODE */
static int uuid_find_peer_slot(const struct drbd_uuid_compare_input *c,
			       u64 uuid)
{
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		if (n != c->ids->self &&
		    drbd_uuid_is_valid(c->view->bitmap[n]) &&
		    drbd_uuid_equal(c->view->bitmap[n], uuid))
			return n;
	}
	return DRBD_NO_NODE;
}

/* Likewise for the local slots, considering only those sent to the peer */
static int uuid_find_own_slot(const struct drbd_uuid_compare_input *c, u64 uuid)
{
	int unalloc, n;
	u64 mask = drbd_uuid_sent_mask(c->ids, c->peer, c->proto, &unalloc);

	for (n = 0; n < DRBD_NODES; n++) {
		if (n != c->ids->self && n != c->peer &&
		    (mask & drbd_node_mask(n)) &&
		    drbd_uuid_is_valid(c->ids->slots[n].uuid) &&
		    drbd_uuid_equal(c->ids->slots[n].uuid, uuid))
			return n;
	}
	return DRBD_NO_NODE;
}

/* A UUID that is in a slot need not be in the history, so look at both. */
static bool uuid_common_ancestor(const struct drbd_uuid_compare_input *c)
{
	int unalloc, i;
	u64 mask = drbd_uuid_sent_mask(c->ids, c->peer, c->proto, &unalloc);

	for (i = 0; i < DRBD_HISTORY_UUIDS && c->ids->history[i]; i++) {
		if (drbd_peer_has_uuid(c->view, c->ids->history[i]))
			return true;
	}
	for (i = 0; i < DRBD_NODES; i++) {
		if (mask & drbd_node_mask(i) &&
		    !drbd_uuid_unset(c->ids->slots[i].uuid) &&
		    drbd_peer_has_uuid(c->view, c->ids->slots[i].uuid))
			return true;
	}
	return false;
}

/* The source rotated its bitmap UUID, but P_SYNC_UUID did not arrive. */
static bool uuid_missed_start(int proto, const u64 *source, const u64 *target,
			      u64 bitmap)
{
	if (proto >= 96)
		return drbd_uuid_equal(source[0] + DRBD_UUID_SYNC_OFFSET,
				       bitmap);
	return drbd_uuid_equal(source[1], target[0]);
}

/*
 * A sync target reports its source's current UUID, but still its own slots and
 * history. A mismatch then need not be a split brain, so retry after that
 * resync.
 */
static bool uuid_target_connects(const struct drbd_uuid_compare_input *c)
{
	return c->connecting &&
	       (c->flags | c->view->flags) & DRBD_UUID_FLAG_SYNC_TARGET;
}

/* One node has the other's current UUID as a bitmap UUID. */
static bool uuid_compare_bitmaps(const struct drbd_uuid_compare_input *c,
				 struct drbd_uuid_decision *d)
{
	const u64 *own = c->ids->history;
	const u64 *theirs = c->view->history;
	u64 bs = c->ids->slots[c->peer].uuid;
	u64 bp = c->view->bitmap[c->ids->self];
	u64 peer = c->view->current_uuid;
	int n = uuid_find_peer_slot(c, c->self);

	/*
	 * Each is the other's ancestor, after a split brain was resolved both
	 * ways. DRBD 9.3 makes both the target.
	 */
	if (c->proto > DRBD_PROTO_84_MAX &&
	    (drbd_uuid_equal(c->self, bp) || n != DRBD_NO_NODE) &&
	    (drbd_uuid_equal(bs, peer) ||
	     uuid_find_own_slot(c, peer) != DRBD_NO_NODE))
		return uuid_decide(d,
				   uuid_target_connects(c) ?
					DRBD_RETRY_CONNECT :
					DRBD_SPLIT_BRAIN_DISCONNECT,
				   DRBD_RULE_BITMAP_BOTH);
	if (drbd_uuid_equal(c->self, bp))
		return uuid_decide(d, DRBD_TARGET_USE_BITMAP,
				   DRBD_RULE_BITMAP_PEER);
	if (n != DRBD_NO_NODE)
		return uuid_decide_node(d, DRBD_TARGET_CLEAR_BITMAP, n,
					DRBD_RULE_BITMAP_PEER_OTHER);
	if (c->proto < 110 && drbd_uuid_equal(c->self, theirs[0]) &&
	    uuid_missed_start(c->proto, theirs, own, bp))
		return uuid_decide_fix(d, DRBD_TARGET_USE_BITMAP,
				       DRBD_RULE_TARGET_MISSED_START,
				       DRBD_FIX_START_PEER);
	if (drbd_uuid_equal(bs, peer))
		return uuid_decide(d, DRBD_SOURCE_USE_BITMAP,
				   DRBD_RULE_BITMAP_SELF);
	n = uuid_find_own_slot(c, peer);
	if (n != DRBD_NO_NODE && c->proto > DRBD_PROTO_84_MAX)
		return uuid_decide_node(d, DRBD_SOURCE_COPY_BITMAP, n,
					DRBD_RULE_BITMAP_SELF_OTHER);
	if (c->proto < 110 && drbd_uuid_equal(own[0], peer) &&
	    uuid_missed_start(c->proto, own, theirs, bs))
		return uuid_decide_fix(d, DRBD_SOURCE_USE_BITMAP,
				       DRBD_RULE_SOURCE_MISSED_START,
				       DRBD_FIX_START_SELF);
	return false;
}

/*
 * Has this disk begun a resync, but never finished one or rotated its UUID? Its
 * UUID, adopted from the source, may then be known to that source only. The
 * slot for the source lacks it, and that node may have a new disk by now. So
 * @slot, that of a third node with this UUID, counts too.
 */
static bool uuid_in_first_resync(u64 flags, u64 uuid, u64 bitmap_uuid,
				 int slot, const u64 *history)
{
	return flags & DRBD_UUID_FLAG_INCONSISTENT && !history[0] &&
	       (drbd_uuid_equal(bitmap_uuid, uuid) || slot != DRBD_NO_NODE);
}

/* At most older generations are in common. */
static bool uuid_compare_histories(const struct drbd_uuid_compare_input *c,
				   struct drbd_uuid_decision *d)
{
	const u64 *own = c->ids->history;
	const u64 *theirs = c->view->history;
	u64 bs = c->ids->slots[c->peer].uuid;
	u64 bp = c->view->bitmap[c->ids->self];
	int slot = uuid_find_own_slot(c, c->self);
	int peer_slot = uuid_find_peer_slot(c, c->view->current_uuid);
	bool new_disk = uuid_in_first_resync(c->flags, c->self, bs, slot, own);
	bool peer_new_disk = uuid_in_first_resync(c->view->flags,
						  c->view->current_uuid, bp,
						  peer_slot, theirs);
	bool is_older = drbd_uuid_in_history(theirs, c->self);
	bool is_newer = drbd_uuid_in_history(own, c->view->current_uuid);

	if (is_older && !is_newer)
		return uuid_decide(d, DRBD_TARGET_SET_BITMAP,
				   DRBD_RULE_HISTORY_PEER);
	if (is_newer && !is_older)
		return uuid_decide(d, DRBD_SOURCE_SET_BITMAP,
				   DRBD_RULE_HISTORY_SELF);
	if (uuid_target_connects(c))
		return uuid_decide(d, DRBD_RETRY_CONNECT,
				   DRBD_RULE_HISTORY_BOTH);
	if (bs && drbd_uuid_equal(bs, bp))
		return uuid_decide(d, DRBD_SPLIT_BRAIN, DRBD_RULE_BITMAP_BOTH);
	if (uuid_common_ancestor(c))
		return uuid_decide(d, DRBD_SPLIT_BRAIN_DISCONNECT,
				   DRBD_RULE_HISTORY_BOTH);
	if (new_disk && !(c->view->flags & DRBD_UUID_FLAG_INCONSISTENT))
		return uuid_decide(d, DRBD_TARGET_SET_BITMAP,
				   DRBD_RULE_JUST_CREATED_SELF);
	if (peer_new_disk && !(c->flags & DRBD_UUID_FLAG_INCONSISTENT))
		return uuid_decide(d, DRBD_SOURCE_SET_BITMAP,
				   DRBD_RULE_JUST_CREATED_PEER);
	return uuid_decide(d, DRBD_UNRELATED_DATA, DRBD_RULE_HISTORY_BOTH);
}

static bool in_history_84(const u64 *history, u64 uuid)
{
	return drbd_uuid_equal(history[0], uuid) ||
	       drbd_uuid_equal(history[1], uuid);
}

/*
 * An 8.4 peer sees two entries of our history, and counts empty entries on
 * both sides as a common ancestor.
 */
static bool uuid_compare_histories_84(const struct drbd_uuid_compare_input *c,
				      struct drbd_uuid_decision *d)
{
	const u64 *own = c->ids->history;
	const u64 *peer = c->view->history;
	u64 bitmap = c->ids->slots[c->peer].uuid;

	if (in_history_84(peer, c->self))
		return uuid_decide(d, DRBD_TARGET_SET_BITMAP,
				   DRBD_RULE_HISTORY_PEER);
	if (in_history_84(own, c->view->current_uuid))
		return uuid_decide(d, DRBD_SOURCE_SET_BITMAP,
				   DRBD_RULE_HISTORY_SELF);
	if (bitmap && drbd_uuid_equal(bitmap, c->view->bitmap[c->ids->self]))
		return uuid_decide(d, DRBD_SPLIT_BRAIN, DRBD_RULE_BITMAP_BOTH);
	if (in_history_84(peer, own[0]) || in_history_84(peer, own[1]))
		return uuid_decide(d, DRBD_SPLIT_BRAIN_DISCONNECT,
				   DRBD_RULE_HISTORY_BOTH);
	return uuid_decide(d, DRBD_UNRELATED_DATA, DRBD_RULE_HISTORY_BOTH);
}

void drbd_uuid_compare(const struct drbd_uuid_compare_input *c,
		       struct drbd_uuid_decision *d)
{
	bool none = drbd_uuid_unset(c->self);
	bool peer_none = drbd_uuid_unset(c->view->current_uuid);

	memset(d, 0, sizeof(*d));
	d->node = DRBD_NO_NODE;
	if (uuids_changed_since_sent(c))
		uuid_decide(d, DRBD_RETRY_CONNECT, DRBD_RULE_HANDSHAKE_CHANGED);
	else if (none && peer_none)
		uuid_decide(d, DRBD_NO_SYNC, DRBD_RULE_JUST_CREATED_BOTH);
	else if (none)
		uuid_decide(d, DRBD_TARGET_SET_BITMAP,
			    DRBD_RULE_JUST_CREATED_SELF);
	else if (peer_none)
		uuid_decide(d, DRBD_SOURCE_SET_BITMAP,
			    DRBD_RULE_JUST_CREATED_PEER);
	else if (drbd_uuid_equal(c->self, c->view->current_uuid))
		uuid_compare_equal(c, d);
	else if (uuid_compare_bitmaps(c, d))
		return;
	else if (c->proto <= DRBD_PROTO_84_MAX)
		uuid_compare_histories_84(c, d);
	else
		uuid_compare_histories(c, d);
}

/*
 * Go back to generation @uuid. Clear the slots that hold it or one of the
 * later, abandoned generations: those that the peer does not know, and its
 * current one, which it may have got without confirming it. Otherwise we would
 * still seem to be newer. For the same reason, the latter leaves the history.
 *
 * This sets the exposed UUID back too. In an attach, the caller has to restore
 * that, as the node may have shown newer data while it was diskless.
 */
static void uuid_revert(struct drbd_uuids *ids,
			const struct drbd_peer_uuids *view, u64 uuid)
{
	u64 unused = ids->current_uuid;
	int n, kept = 0;

	for (n = 0; n < DRBD_HISTORY_UUIDS; n++) {
		u64 old = ids->history[n];

		ids->history[n] = 0;
		if (drbd_uuid_equal(old, uuid) ||
		    !drbd_uuid_equal(old, view->current_uuid))
			ids->history[kept++] = old;
	}
	for (n = 0; n < DRBD_NODES; n++) {
		if (drbd_uuid_equal(ids->slots[n].uuid, uuid) ||
		    drbd_uuid_equal(ids->slots[n].uuid, view->current_uuid) ||
		    !drbd_peer_has_uuid(view, ids->slots[n].uuid))
			drbd_uuid_set_slot(ids, n, 0, 0);
	}
	drbd_uuid_set_current(ids, uuid, DRBD_ROLE_SECONDARY);
	ids->abandoned = unused;
}

/* Apply @fix to the local UUIDs or to the copy of the 8.4 peer's. */
void drbd_uuid_compare_fix(struct drbd_uuids *ids, struct drbd_peer_uuids *view,
			   int peer, enum drbd_uuid_fix fix, u64 dagtag)
{
	size_t rest = (DRBD_HISTORY_UUIDS - 1) * sizeof(u64);

	switch (fix) {
	case DRBD_FIX_NONE:
		break;
	case DRBD_FIX_FINISH_SELF:
		drbd_uuid_replace_slot(ids, peer, 0, 0);
		break;
	case DRBD_FIX_FINISH_PEER:
		memmove(&view->history[1], &view->history[0], rest);
		view->history[0] = view->bitmap[ids->self];
		view->bitmap[ids->self] = 0;
		break;
	case DRBD_FIX_START_PEER:
		view->bitmap[ids->self] = view->history[0];
		memmove(&view->history[0], &view->history[1], rest);
		view->history[DRBD_HISTORY_UUIDS - 1] = 0;
		break;
	case DRBD_FIX_START_SELF:
		drbd_uuid_set_slot(ids, peer, ids->history[0], dagtag);
		memmove(&ids->history[0], &ids->history[1], rest);
		ids->history[DRBD_HISTORY_UUIDS - 1] = 0;
		break;
	case DRBD_FIX_REVERT_SELF:
		uuid_revert(ids, view,
			    drbd_uuid_last_confirmed(&ids->slots[peer]));
		break;
	}
}

/*
 * Rules that override the result of the UUID comparison
 *
 * Two disks of the same generation can differ: one may be Inconsistent, or a
 * lost Primary may not have sent the peer acks for its last writes. And the
 * IF_BOTH_FAILED strategies are heuristics, which disk states outweigh.
 */

/*
 * The end of a resync was missed, but no bits are set. From protocol 124 on,
 * the source just drops its stale bitmap UUID, and @c->missed is not set. An
 * older target has seen that UUID and would wait for a bitmap, so the source
 * retries, without the UUID; the caller has already dropped it.
 *
 * An older source runs the empty resync. That changes no data, but makes the
 * target Inconsistent meanwhile, and a Primary that loses the source then is
 * left without a good disk. So a Primary refuses, as existing peers do.
 */
void drbd_uuid_missed_without_bits(const struct drbd_uuid_compare_input *c,
				   enum drbd_node_role role,
				   struct drbd_uuid_decision *d)
{
	if (c->proto >= 124 || c->comm.bits || c->view->dirty_bits)
		return;
	if (d->strategy == DRBD_SOURCE_USE_BITMAP &&
	    d->rule == DRBD_RULE_SOURCE_MISSED_FINISH)
		d->strategy = DRBD_RETRY_CONNECT;
	else if (d->strategy == DRBD_TARGET_USE_BITMAP &&
		 role == DRBD_ROLE_PRIMARY &&
		 d->rule == DRBD_RULE_TARGET_PEER_MISSED_FINISH)
		d->strategy = DRBD_REQUIRES_PROTO_124;
}

/* Resolve Negotiating to the state in the metadata, from the UUID @flags. */
enum drbd_disk drbd_uuid_negotiated_disk(enum drbd_disk disk, u64 flags)
{
	if (disk != DRBD_D_NEGOTIATING)
		return disk;
	return flags & DRBD_UUID_FLAG_INCONSISTENT ? DRBD_D_INCONSISTENT :
						     DRBD_D_CONSISTENT;
}

/*
 * Become the source, and choose the bitmap. A peer that is a sync target
 * reports its source's UUID; its bitmap UUID for this node identifies the data
 * that it really has.
 */
static void uuid_prefer_source(const struct drbd_uuid_compare_input *c,
			       struct drbd_uuid_decision *d)
{
	u64 bp = c->view->bitmap[c->ids->self];
	u64 own = c->ids->current_uuid;

	d->strategy = DRBD_SOURCE_USE_BITMAP;
	if (!(c->view->flags & DRBD_UUID_FLAG_SYNC_TARGET))
		return;
	if (drbd_uuid_equal(bp, own) &&
	    drbd_uuid_equal(c->view->current_uuid, own))
		return;
	d->strategy = DRBD_SOURCE_SET_BITMAP;
	if (!drbd_uuid_is_valid(bp))
		return;
	if (drbd_uuid_equal(c->ids->slots[c->peer].uuid, bp)) {
		d->strategy = DRBD_SOURCE_USE_BITMAP;
		return;
	}
	d->node = uuid_find_own_slot(c, bp);
	if (d->node != DRBD_NO_NODE)
		d->strategy = DRBD_SOURCE_COPY_BITMAP;
}

/* The mirror image of uuid_prefer_source() */
static void uuid_prefer_target(const struct drbd_uuid_compare_input *c,
			       struct drbd_uuid_decision *d)
{
	u64 bs = c->comm.bitmap_uuid;
	u64 peer = c->view->current_uuid;

	d->strategy = DRBD_TARGET_USE_BITMAP;
	if (!(c->comm.flags & DRBD_UUID_FLAG_SYNC_TARGET))
		return;
	if (drbd_uuid_equal(bs, peer) &&
	    drbd_uuid_equal(c->comm.current_uuid, peer))
		return;
	d->strategy = DRBD_TARGET_SET_BITMAP;
	if (!drbd_uuid_is_valid(bs))
		return;
	if (drbd_uuid_equal(c->view->bitmap[c->ids->self], bs)) {
		d->strategy = DRBD_TARGET_USE_BITMAP;
		return;
	}
	d->node = uuid_find_peer_slot(c, bs);
	if (d->node != DRBD_NO_NODE)
		d->strategy = DRBD_TARGET_CLEAR_BITMAP;
}

/*
 * Let the better disk be the source where the UUIDs are inconclusive. @own and
 * @peer are the states as exchanged, after drbd_uuid_negotiated_disk().
 *
 * Existing peers do not override DRBD_RULE_CRASHED_PRIMARY, so neither can we.
 * Where that rule would apply, the sender has to replace CRASHED_PRIMARY by
 * PRIMARY_LOST_QUORUM if its disk was not UpToDate.
 */
void drbd_uuid_disk_override(const struct drbd_uuid_compare_input *c,
			     enum drbd_disk own, enum drbd_disk peer,
			     struct drbd_uuid_decision *d)
{
	bool one_inconsistent = own != peer &&
				min(own, peer) == DRBD_D_INCONSISTENT;
	bool weak_rule = d->rule == DRBD_RULE_RECONNECTED ||
			 d->rule == DRBD_RULE_LOST_QUORUM ||
			 d->rule == DRBD_RULE_BOTH_OFF;
	bool both_failed = d->strategy == DRBD_SOURCE_IF_BOTH_FAILED ||
			   d->strategy == DRBD_TARGET_IF_BOTH_FAILED;
	bool no_sync = d->strategy == DRBD_NO_SYNC;

	if (c->proto < 119) {
		if (!one_inconsistent ||
		    !(no_sync || d->rule == DRBD_RULE_BOTH_OFF))
			return;
	} else {
		if (own == peer || own < DRBD_D_INCONSISTENT ||
		    peer < DRBD_D_INCONSISTENT || peer == DRBD_D_UNKNOWN)
			return;
		if (!(both_failed && weak_rule) &&
		    !(no_sync && one_inconsistent))
			return;
	}
	if (own > peer)
		uuid_prefer_source(c, d);
	else
		uuid_prefer_target(c, d);
}

/*
 * Which node received more of the lost Primary's writes? A node only reports a
 * Primary whose writes it has seen, so if both name the same one, both know
 * the offset.
 */
static void reconcile_direction(const struct drbd_uuid_compare_input *c,
				const struct drbd_lost_primary *lost,
				struct drbd_uuid_decision *d)
{
	bool source = c->ids->self < c->peer;

	d->rule = DRBD_RULE_RECONCILE_BITMAP;
	if (!c->comm.bits || !c->view->dirty_bits) {
		source = c->comm.bits;
	} else if (lost->sent_node == lost->received_node &&
		   lost->offset_known && lost->offset) {
		source = lost->offset > 0;
		d->rule = DRBD_RULE_RECONCILE_DAGTAG;
	}
	d->strategy = source ? DRBD_SOURCE_USE_BITMAP : DRBD_TARGET_USE_BITMAP;
}

/*
 * Equal UUIDs, but a common Primary was lost: each node may have writes that
 * the other lacks. Without a lost Primary, bits are leftovers of resyncs.
 *
 * If both have bits, both must have reported a lost Primary, or they could not
 * reach the same result.
 */
void drbd_uuid_reconcile(const struct drbd_uuid_compare_input *c,
			 enum drbd_disk own, enum drbd_disk peer,
			 const struct drbd_lost_primary *lost,
			 struct drbd_uuid_decision *d)
{
	u64 crashed = DRBD_UUID_FLAG_CRASHED_PRIMARY |
		      DRBD_UUID_FLAG_PRIMARY_LOST_QUORUM;

	if (d->strategy != DRBD_NO_SYNC || own != DRBD_D_UP_TO_DATE ||
	    peer != DRBD_D_UP_TO_DATE || !c->connecting ||
	    ((c->comm.flags | c->view->flags) & crashed))
		return;
	if (!c->comm.bits && !c->view->dirty_bits)
		return;
	if (c->comm.bits && c->view->dirty_bits) {
		if (!lost->sent || !lost->received)
			return;
	} else if (!lost->sent && !lost->received) {
		return;
	}
	d->reconcile = true;
	reconcile_direction(c, lost, d);
}

/*
 * Split-brain recovery policies, discard-my-data and rr-conflict
 *
 * Resolving a split brain discards one node's writes, and both nodes must agree
 * on whose. The policies are checked to be equal or mirrored on connect.
 */

static enum drbd_asb_verdict asb_source_if(bool source)
{
	return source ? DRBD_ASB_SOURCE : DRBD_ASB_TARGET;
}

static enum drbd_asb_verdict
asb_discard_least(const struct drbd_split_brain *sb)
{
	if (sb->bits == sb->peer_bits)
		return asb_source_if(!sb->resolve_conflicts);
	return asb_source_if(sb->bits > sb->peer_bits);
}

static enum drbd_asb_verdict asb_recover_0pri(const struct drbd_split_brain *sb)
{
	switch (sb->policy[0]) {
	case DRBD_ASB_DISCONNECT:
		return DRBD_ASB_UNRESOLVED;
	case DRBD_ASB_DISCARD_YOUNGER:
		if (sb->was_primary != sb->peer_was_primary)
			return asb_source_if(sb->was_primary);
		return asb_discard_least(sb);
	case DRBD_ASB_DISCARD_OLDER:
		if (sb->was_primary != sb->peer_was_primary)
			return asb_source_if(!sb->was_primary);
		return asb_discard_least(sb);
	case DRBD_ASB_DISCARD_ZERO:
		if (sb->bits && sb->peer_bits)
			return DRBD_ASB_UNRESOLVED;
		return asb_discard_least(sb);
	case DRBD_ASB_DISCARD_LEAST:
		return asb_discard_least(sb);
	case DRBD_ASB_DISCARD_LOCAL:
		return DRBD_ASB_TARGET;
	case DRBD_ASB_DISCARD_REMOTE:
		return DRBD_ASB_SOURCE;
	default:
		return DRBD_ASB_BAD_POLICY;
	}
}

static enum drbd_asb_verdict
asb_demote_if_target(const struct drbd_split_brain *sb)
{
	enum drbd_asb_verdict verdict = asb_recover_0pri(sb);

	if (verdict == DRBD_ASB_TARGET && sb->role == DRBD_ROLE_PRIMARY)
		return DRBD_ASB_TARGET_IF_DEMOTED;
	return verdict;
}

static enum drbd_asb_verdict asb_recover_1pri(const struct drbd_split_brain *sb)
{
	bool primary = sb->role == DRBD_ROLE_PRIMARY;
	enum drbd_asb_verdict verdict;

	switch (sb->policy[1]) {
	case DRBD_ASB_DISCONNECT:
		return DRBD_ASB_UNRESOLVED;
	case DRBD_ASB_CONSENSUS:
		verdict = asb_recover_0pri(sb);
		if (verdict == (primary ? DRBD_ASB_TARGET : DRBD_ASB_SOURCE))
			return DRBD_ASB_UNRESOLVED;
		return verdict;
	case DRBD_ASB_VIOLENTLY:
		return asb_recover_0pri(sb);
	case DRBD_ASB_DISCARD_SECONDARY:
		return asb_source_if(primary);
	case DRBD_ASB_CALL_HELPER:
		return asb_demote_if_target(sb);
	default:
		return DRBD_ASB_BAD_POLICY;
	}
}

static enum drbd_asb_verdict asb_recover_2pri(const struct drbd_split_brain *sb)
{
	switch (sb->policy[2]) {
	case DRBD_ASB_DISCONNECT:
		return DRBD_ASB_UNRESOLVED;
	case DRBD_ASB_VIOLENTLY:
		return asb_recover_0pri(sb);
	case DRBD_ASB_CALL_HELPER:
		return asb_demote_if_target(sb);
	default:
		return DRBD_ASB_BAD_POLICY;
	}
}

enum drbd_asb_verdict drbd_after_split_brain(const struct drbd_split_brain *sb)
{
	int primaries = (sb->role == DRBD_ROLE_PRIMARY) +
			(sb->peer_role == DRBD_ROLE_PRIMARY);
	enum drbd_asb_verdict verdict;

	if (sb->quorum && sb->proto >= 113 && sb->quorate != sb->peer_quorate)
		verdict = asb_source_if(sb->quorate);
	else if (!primaries)
		verdict = asb_recover_0pri(sb);
	else if (primaries == 1)
		verdict = asb_recover_1pri(sb);
	else
		verdict = asb_recover_2pri(sb);
	if (verdict == DRBD_ASB_BAD_POLICY ||
	    sb->inconsistent == sb->peer_inconsistent)
		return verdict;
	/*
	 * If the resync that resolves a split brain is interrupted, the next
	 * verdict may be the opposite. That would leave no usable disk.
	 */
	if (verdict == DRBD_ASB_SOURCE)
		return sb->inconsistent ? DRBD_ASB_UNRESOLVED : verdict;
	return sb->peer_inconsistent ? DRBD_ASB_UNRESOLVED : verdict;
}

/* The full resync in the same direction, or DRBD_SPLIT_BRAIN_DISCONNECT */
enum drbd_strategy drbd_strategy_to_full_sync(enum drbd_strategy strategy)
{
	if (strategy == DRBD_SOURCE_USE_BITMAP)
		return DRBD_SOURCE_SET_BITMAP;
	if (strategy == DRBD_TARGET_USE_BITMAP)
		return DRBD_TARGET_SET_BITMAP;
	return DRBD_SPLIT_BRAIN_DISCONNECT;
}

/*
 * Turn a split-brain @strategy and a @verdict into a resync. Pass
 * DRBD_ASB_TARGET_IF_DEMOTED only after the demotion. The bitmaps are only
 * usable if both sides diverged from the same generation.
 */
enum drbd_strategy drbd_asb_strategy(enum drbd_strategy strategy,
				     enum drbd_asb_verdict verdict)
{
	enum drbd_strategy result;

	switch (verdict) {
	case DRBD_ASB_SOURCE:
		result = DRBD_SOURCE_USE_BITMAP;
		break;
	case DRBD_ASB_TARGET:
	case DRBD_ASB_TARGET_IF_DEMOTED:
		result = DRBD_TARGET_USE_BITMAP;
		break;
	default:
		return DRBD_SPLIT_BRAIN_DISCONNECT;
	}
	if (strategy == DRBD_SPLIT_BRAIN)
		return result;
	return drbd_strategy_to_full_sync(result);
}

/* The direction that discard-my-data asks for, or DRBD_NO_SYNC */
enum drbd_strategy drbd_user_strategy(bool discard, bool peer_discard)
{
	if (discard == peer_discard)
		return DRBD_NO_SYNC;
	return discard ? DRBD_TARGET_USE_BITMAP : DRBD_SOURCE_USE_BITMAP;
}

static enum drbd_strategy strategy_reversed(enum drbd_strategy strategy)
{
	switch (strategy) {
	case DRBD_SOURCE_IF_BOTH_FAILED:
		return DRBD_TARGET_IF_BOTH_FAILED;
	case DRBD_SOURCE_USE_BITMAP:
		return DRBD_TARGET_USE_BITMAP;
	case DRBD_SOURCE_SET_BITMAP:
		return DRBD_TARGET_SET_BITMAP;
	case DRBD_TARGET_IF_BOTH_FAILED:
		return DRBD_SOURCE_IF_BOTH_FAILED;
	case DRBD_TARGET_USE_BITMAP:
		return DRBD_SOURCE_USE_BITMAP;
	case DRBD_TARGET_SET_BITMAP:
		return DRBD_SOURCE_SET_BITMAP;
	default:
		return strategy;
	}
}

/*
 * Reverse @strategy if discard-my-data asks to go back to older data. @ignored
 * is set if it does, but that is not possible.
 */
enum drbd_strategy drbd_discard_reversed(enum drbd_strategy strategy,
					 bool discard, bool peer_discard,
					 int proto, enum drbd_disk disk,
					 enum drbd_disk peer_disk,
					 bool *ignored)
{
	bool to_target = discard && !peer_discard &&
			 drbd_strategy_is_source(strategy);
	bool to_source = peer_discard && !discard &&
			 drbd_strategy_is_target(strategy);
	enum drbd_strategy result = strategy_reversed(strategy);

	*ignored = false;
	if (proto < 121 || (!to_target && !to_source))
		return strategy;
	*ignored = result == strategy ||
		   (to_target ? peer_disk : disk) <= DRBD_D_INCONSISTENT;
	return *ignored ? strategy : result;
}

/* Would the resync change data that a Primary exposes? */
static bool primary_loses_data(enum drbd_strategy strategy,
			       enum drbd_node_role role, enum drbd_disk disk)
{
	return role == DRBD_ROLE_PRIMARY && disk >= DRBD_D_CONSISTENT &&
	       drbd_strategy_is_target(strategy) &&
	       strategy != DRBD_TARGET_IF_BOTH_FAILED;
}

/*
 * Apply rr-conflict if a Primary would become sync target. @call_helper asks
 * for pri-lost. auto-discard only gives up the last writes of a crashed
 * Primary. The peer is not informed, so it must reverse the direction by the
 * same rule.
 */
enum drbd_strategy drbd_rr_conflict(enum drbd_strategy strategy,
				    enum drbd_rule rule,
				    const struct drbd_rr_conflict *rr,
				    bool *call_helper)
{
	bool may_discard = rr->policy == DRBD_ASB_AUTO_DISCARD && !rr->attach &&
			   rr->bits && rule == DRBD_RULE_CRASHED_PRIMARY;

	*call_helper = false;
	if (may_discard && strategy == DRBD_SOURCE_USE_BITMAP &&
	    primary_loses_data(DRBD_TARGET_USE_BITMAP, rr->peer_role,
			       rr->peer_disk))
		return DRBD_TARGET_USE_BITMAP;
	/* With the other strategies, the bits are only set afterwards. */
	if (strategy == DRBD_TARGET_USE_BITMAP && !rr->bits)
		return strategy;
	if (!primary_loses_data(strategy, rr->role, rr->disk))
		return strategy;
	switch (rr->policy) {
	case DRBD_ASB_VIOLENTLY:
		return strategy;
	case DRBD_ASB_AUTO_DISCARD:
		if (may_discard && strategy == DRBD_TARGET_USE_BITMAP)
			return DRBD_SOURCE_USE_BITMAP;
		return DRBD_PRIMARY_DISCONNECT;
	case DRBD_ASB_RETRY_CONNECT:
		return DRBD_PRIMARY_RECONNECT;
	case DRBD_ASB_CALL_HELPER:
		*call_helper = true;
		return DRBD_PRIMARY_DISCONNECT;
	default:
		return DRBD_PRIMARY_DISCONNECT;
	}
}
