// SPDX-License-Identifier: GPL-2.0-only
/*
 * Split-brain recovery policies, discard-my-data and rr-conflict
 *
 * Resolving a split brain discards one node's writes, and both nodes must agree
 * on whose. The policies are checked to be equal or mirrored on connect, and
 * only use what both nodes know. Ties are broken by resolve_conflicts, which is
 * set on exactly one end of the connection.
 */

#include <linux/export.h>

#include "uuid_policy.h"

static enum drbd_asb_verdict source_if(bool source)
{
	return source ? DRBD_ASB_SOURCE : DRBD_ASB_TARGET;
}

static enum drbd_asb_verdict discard_zero(const struct drbd_split_brain *sb)
{
	if (!sb->bits && !sb->peer_bits)
		return source_if(!sb->resolve_conflicts);
	if (sb->bits && sb->peer_bits)
		return DRBD_ASB_UNRESOLVED;
	return source_if(sb->bits);
}

static enum drbd_asb_verdict discard_least(const struct drbd_split_brain *sb)
{
	if (sb->bits == sb->peer_bits)
		return source_if(!sb->resolve_conflicts);
	return source_if(sb->bits > sb->peer_bits);
}

static enum drbd_asb_verdict without_primary(const struct drbd_split_brain *sb)
{
	switch (sb->policy[0]) {
	case DRBD_ASB_DISCONNECT:
		return DRBD_ASB_UNRESOLVED;
	case DRBD_ASB_DISCARD_YOUNGER:
		if (sb->was_primary != sb->peer_was_primary)
			return source_if(sb->was_primary);
		return discard_least(sb);
	case DRBD_ASB_DISCARD_OLDER:
		if (sb->was_primary != sb->peer_was_primary)
			return source_if(!sb->was_primary);
		return discard_least(sb);
	case DRBD_ASB_DISCARD_ZERO:
		return discard_zero(sb);
	case DRBD_ASB_DISCARD_LEAST:
		return discard_least(sb);
	case DRBD_ASB_DISCARD_LOCAL:
		return DRBD_ASB_TARGET;
	case DRBD_ASB_DISCARD_REMOTE:
		return DRBD_ASB_SOURCE;
	default:
		return DRBD_ASB_BAD_POLICY;
	}
}

static enum drbd_asb_verdict resign(const struct drbd_split_brain *sb)
{
	enum drbd_asb_verdict verdict = without_primary(sb);

	if (verdict == DRBD_ASB_TARGET && sb->role == DRBD_ROLE_PRIMARY)
		return DRBD_ASB_TARGET_IF_DEMOTED;
	return verdict;
}

static enum drbd_asb_verdict with_primary(const struct drbd_split_brain *sb)
{
	bool primary = sb->role == DRBD_ROLE_PRIMARY;
	enum drbd_asb_verdict verdict;

	switch (sb->policy[1]) {
	case DRBD_ASB_DISCONNECT:
		return DRBD_ASB_UNRESOLVED;
	case DRBD_ASB_CONSENSUS:
		verdict = without_primary(sb);
		if (verdict == (primary ? DRBD_ASB_TARGET : DRBD_ASB_SOURCE))
			return DRBD_ASB_UNRESOLVED;
		return verdict;
	case DRBD_ASB_VIOLENTLY:
		return without_primary(sb);
	case DRBD_ASB_DISCARD_SECONDARY:
		return source_if(primary);
	case DRBD_ASB_CALL_HELPER:
		return resign(sb);
	default:
		return DRBD_ASB_BAD_POLICY;
	}
}

static enum drbd_asb_verdict with_primaries(const struct drbd_split_brain *sb)
{
	switch (sb->policy[2]) {
	case DRBD_ASB_DISCONNECT:
		return DRBD_ASB_UNRESOLVED;
	case DRBD_ASB_VIOLENTLY:
		return without_primary(sb);
	case DRBD_ASB_CALL_HELPER:
		return resign(sb);
	default:
		return DRBD_ASB_BAD_POLICY;
	}
}

enum drbd_asb_verdict drbd_after_split_brain(const struct drbd_split_brain *sb)
{
	int primaries = (sb->role == DRBD_ROLE_PRIMARY) + (sb->peer_role == DRBD_ROLE_PRIMARY);

	if (sb->quorum && sb->proto >= 113 && sb->quorate != sb->peer_quorate)
		return source_if(sb->quorate);
	switch (primaries) {
	case 0:
		return without_primary(sb);
	case 1:
		return with_primary(sb);
	default:
		return with_primaries(sb);
	}
}
EXPORT_SYMBOL_GPL(drbd_after_split_brain);

/* The full resync in the same direction, or DRBD_SPLIT_BRAIN_DISCONNECT */
enum drbd_strategy drbd_full_sync(enum drbd_strategy strategy)
{
	if (strategy == DRBD_SOURCE_USE_BITMAP)
		return DRBD_SOURCE_SET_BITMAP;
	if (strategy == DRBD_TARGET_USE_BITMAP)
		return DRBD_TARGET_SET_BITMAP;
	return DRBD_SPLIT_BRAIN_DISCONNECT;
}
EXPORT_SYMBOL_GPL(drbd_full_sync);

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
	return strategy == DRBD_SPLIT_BRAIN ? result : drbd_full_sync(result);
}
EXPORT_SYMBOL_GPL(drbd_asb_strategy);

/* The direction that discard-my-data asks for, or DRBD_NO_SYNC */
enum drbd_strategy drbd_user_strategy(bool discard, bool peer_discard)
{
	if (discard == peer_discard)
		return DRBD_NO_SYNC;
	return discard ? DRBD_TARGET_USE_BITMAP : DRBD_SOURCE_USE_BITMAP;
}
EXPORT_SYMBOL_GPL(drbd_user_strategy);

static enum drbd_strategy reversed(enum drbd_strategy strategy)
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
enum drbd_strategy drbd_discard_reversed(enum drbd_strategy strategy, bool discard,
					 bool peer_discard, int proto, enum drbd_disk disk,
					 enum drbd_disk peer_disk, bool *ignored)
{
	bool to_target = discard && !peer_discard && drbd_strategy_is_source(strategy);
	bool to_source = peer_discard && !discard && drbd_strategy_is_target(strategy);
	enum drbd_strategy result = reversed(strategy);

	*ignored = false;
	if (proto < 121 || (!to_target && !to_source))
		return strategy;
	*ignored = result == strategy ||
		   (to_target ? peer_disk : disk) <= DRBD_D_INCONSISTENT;
	return *ignored ? strategy : result;
}
EXPORT_SYMBOL_GPL(drbd_discard_reversed);

/* Would the resync change data that a Primary exposes? */
static bool loses_data(enum drbd_strategy strategy, enum drbd_node_role role,
		       enum drbd_disk disk)
{
	return role == DRBD_ROLE_PRIMARY && disk >= DRBD_D_CONSISTENT &&
	       drbd_strategy_is_target(strategy) && strategy != DRBD_TARGET_IF_BOTH_FAILED;
}

/*
 * Apply rr-conflict if a Primary would become sync target. @call_helper asks
 * for pri-lost. The peer is not informed, so with auto-discard it must reverse
 * the direction by the same rule.
 */
enum drbd_strategy drbd_rr_conflict(enum drbd_strategy strategy, enum drbd_rule rule,
				    const struct drbd_rr_conflict *rr, bool *call_helper)
{
	bool may_discard = rr->policy == DRBD_ASB_AUTO_DISCARD && !rr->attach && rr->bits &&
			   rule == DRBD_RULE_CRASHED_PRIMARY;

	*call_helper = false;
	if (may_discard && strategy == DRBD_SOURCE_USE_BITMAP &&
	    loses_data(DRBD_TARGET_USE_BITMAP, rr->peer_role, rr->peer_disk))
		return DRBD_TARGET_USE_BITMAP;
	if (!rr->bits || !loses_data(strategy, rr->role, rr->disk))
		return strategy;
	switch (rr->policy) {
	case DRBD_ASB_VIOLENTLY:
		return strategy;
	case DRBD_ASB_AUTO_DISCARD:
		if (may_discard && strategy == DRBD_TARGET_USE_BITMAP)
			return DRBD_SOURCE_USE_BITMAP;
		return strategy;
	case DRBD_ASB_RETRY_CONNECT:
		return DRBD_PRIMARY_RECONNECT;
	case DRBD_ASB_CALL_HELPER:
		*call_helper = true;
		return DRBD_PRIMARY_DISCONNECT;
	default:
		return DRBD_PRIMARY_DISCONNECT;
	}
}
EXPORT_SYMBOL_GPL(drbd_rr_conflict);
