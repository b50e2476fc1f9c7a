// SPDX-License-Identifier: GPL-2.0-only
/*
 * Routing of application reads
 *
 * A read may go to any replica with current data. Peers with a weaker protocol
 * may lag behind completed writes until the next barrier, so those with the
 * strongest protocol are preferred and share the load.
 */

#include <linux/bitops.h>
#include <linux/export.h>

#include "read_path.h"

/* log2 of the smallest stripe, in sectors */
#define STRIPE_MIN_SHIFT	6

bool drbd_read_locally(const struct drbd_read_local *local)
{
	if (local->disk == DRBD_D_UP_TO_DATE)
		return true;
	if (local->disk != DRBD_D_INCONSISTENT)
		return false;
	return local->without_bitmap || (local->slots && !local->any_bit);
}
EXPORT_SYMBOL_GPL(drbd_read_locally);

/*
 * Pick a peer round-robin; DRBD_NO_NODE if there is none. @left is per-device
 * state, initially 0; races on it are harmless.
 */
int drbd_read_candidate(const struct drbd_read_peers *peers, u64 *left)
{
	u64 mask = *left & (peers->c | peers->b | peers->a);
	int node;

	if (!mask)
		mask = peers->c ?: peers->b ?: peers->a;
	if (!mask)
		return DRBD_NO_NODE;
	node = __ffs64(mask);
	*left = mask & ~drbd_node_mask(node);
	return node;
}
EXPORT_SYMBOL_GPL(drbd_read_candidate);

/* Does the stripe of @sector belong to the peer? */
bool drbd_read_stripe(enum drbd_read_balancing policy, u64 sector)
{
	return sector >> (STRIPE_MIN_SHIFT + policy - DRBD_READ_32K_STRIPING) & 1;
}
EXPORT_SYMBOL_GPL(drbd_read_stripe);

static bool prefers_remote(const struct drbd_read_choice *choice, bool *toggle)
{
	switch (choice->policy) {
	case DRBD_READ_PREFER_LOCAL:
	case DRBD_READ_WHEN_CONGESTED: /* bdi congestion is gone */
		return false;
	case DRBD_READ_PREFER_REMOTE:
		return true;
	case DRBD_READ_ROUND_ROBIN:
		*toggle = !*toggle;
		return !*toggle;
	case DRBD_READ_LEAST_PENDING:
		return choice->local_count > choice->remote_count;
	default:
		return drbd_read_stripe(choice->policy, choice->sector);
	}
}

/* @toggle is per-device round-robin state, initially false. */
enum drbd_read_from drbd_read_choose(const struct drbd_read_choice *choice, bool *toggle)
{
	if (!choice->local)
		return choice->candidate ? DRBD_READ_REMOTE : DRBD_READ_FAIL;
	if (choice->candidate && prefers_remote(choice, toggle))
		return DRBD_READ_REMOTE;
	return DRBD_READ_LOCAL;
}
EXPORT_SYMBOL_GPL(drbd_read_choose);
