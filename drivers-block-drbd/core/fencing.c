// SPDX-License-Identifier: GPL-2.0-only
/*
 * Fencing: when to call the fence-peer helper, and what its exit code means
 *
 * A Primary that loses a peer cannot tell whether the peer died or is being
 * promoted in another partition. The helper can reach it out of band, e.g.
 * through the cluster manager or by STONITH. Its exit code determines the disk
 * state assumed for the peer from then on.
 *
 * The helper runs asynchronously. If the peer connected in the meantime, even
 * briefly, the result is stale.
 */

#include <linux/export.h>
#include <linux/minmax.h>

#include "fencing.h"

/* Exit codes of fence-peer */
#define PEER_INCONSISTENT	3
#define PEER_OUTDATED		4
#define PEER_DOWN		5
#define PEER_PRIMARY		6
#define PEER_STONITHED		7

/* Should fencing be started, asynchronously, after losing the connection? */
bool drbd_fence_at_teardown(const struct drbd_fence_conn *c)
{
	return c->primary && c->fencing != DRBD_FENCING_DONT_CARE &&
	       c->best_pdsk >= DRBD_D_UNKNOWN;
}
EXPORT_SYMBOL_GPL(drbd_fence_at_teardown);

enum drbd_fence_plan drbd_fence_plan(const struct drbd_fence_conn *c)
{
	if (c->conn >= DRBD_C_CONNECTED)
		return DRBD_FENCE_CONNECTED;
	if (c->best_disk < DRBD_D_CONSISTENT && !c->intentional_diskless)
		return DRBD_FENCE_CANNOT;
	if (c->helper_disabled || c->fencing == DRBD_FENCING_DONT_CARE)
		return DRBD_FENCE_NEEDLESS;
	return DRBD_FENCE_RUN;
}
EXPORT_SYMBOL_GPL(drbd_fence_plan);

/*
 * A peer that is down may have continued without this node earlier. Only an
 * UpToDate local disk proves that it did not.
 */
void drbd_fence_result(int exit_code, enum drbd_fencing fencing, enum drbd_disk best_disk,
		       struct drbd_fence_result *result)
{
	result->pdsk = DRBD_D_UP_TO_DATE;
	result->disk = DRBD_D_UP_TO_DATE;
	result->broken = false;
	result->against_policy = false;
	switch (exit_code) {
	case PEER_INCONSISTENT:
		result->pdsk = DRBD_D_INCONSISTENT;
		result->reason = "the peer's disk is not consistent";
		break;
	case PEER_OUTDATED:
		result->pdsk = DRBD_D_OUTDATED;
		result->reason = "the peer's disk is outdated";
		break;
	case PEER_DOWN:
		if (best_disk == DRBD_D_UP_TO_DATE) {
			result->pdsk = DRBD_D_OUTDATED;
			result->reason = "the peer is down";
		} else {
			result->reason = "the peer is down, but the disk here is not UpToDate";
		}
		break;
	case PEER_PRIMARY:
		result->disk = DRBD_D_OUTDATED;
		result->reason = "the peer is Primary";
		break;
	case PEER_STONITHED:
		result->pdsk = DRBD_D_OUTDATED;
		result->against_policy = fencing != DRBD_FENCING_RESOURCE_AND_STONITH;
		result->reason = "the peer was shot";
		break;
	default:
		result->broken = true;
		result->reason = "not a valid exit code";
	}
}
EXPORT_SYMBOL_GPL(drbd_fence_result);

/* DUnknown sorts above Outdated, so it is limited as well. */
enum drbd_disk drbd_fence_disk(enum drbd_disk disk, enum drbd_disk limit)
{
	return min(disk, limit);
}
EXPORT_SYMBOL_GPL(drbd_fence_disk);

/*
 * @last_connected identifies the last successful connect;
 * @last_connected_before is its value from before the helper was started.
 */
bool drbd_fence_is_stale(enum drbd_cstate conn, bool handshake, u64 last_connected,
			 u64 last_connected_before)
{
	return conn >= DRBD_C_CONNECTED || handshake || last_connected != last_connected_before;
}
EXPORT_SYMBOL_GPL(drbd_fence_is_stale);

bool drbd_fence_succeeded(enum drbd_disk best_pdsk)
{
	return best_pdsk <= DRBD_D_OUTDATED;
}
EXPORT_SYMBOL_GPL(drbd_fence_succeeded);

/*
 * Mask of the nodes with the newest data, passed to helpers. @primary_or_fence:
 * this node is Primary, or the helper is fence-peer.
 */
u64 drbd_up_to_date_nodes(const struct drbd_up_to_date_volume *volumes, unsigned int count,
			  int node_id, bool primary_or_fence)
{
	u64 nodes = ~0ULL;
	unsigned int i;

	for (i = 0; i < count; i++) {
		const struct drbd_up_to_date_volume *v = &volumes[i];

		if (v->disk == DRBD_D_DISKLESS)
			continue;
		if (primary_or_fence)
			nodes &= drbd_node_mask(node_id) | v->peers;
		else if (v->disk == DRBD_D_UP_TO_DATE)
			nodes &= drbd_node_mask(node_id) | v->peers | v->clean;
	}
	return nodes;
}
EXPORT_SYMBOL_GPL(drbd_up_to_date_nodes);
