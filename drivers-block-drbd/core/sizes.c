// SPDX-License-Identifier: GPL-2.0-only
/*
 * Negotiation and changes of the device size
 *
 * A device is as large as its smallest replica allows. Connected peers announce
 * their capacity. An absent peer that had a disk may have no more than the last
 * agreed size, so the device does not grow beyond that unless the administrator
 * overrides it.
 *
 * Data must not be truncated by accident. Once there is usable data, a peer
 * with a smaller disk is rejected; only an explicitly configured size shrinks
 * it.
 */

#include <linux/export.h>
#include <linux/minmax.h>
#include <linux/string.h>

#include "sizes.h"
#include "wire_compat.h"

/* Smallest limit of the peers, 0 for none; @all_known if no disk is absent */
static u64 limit_of_peers(const struct drbd_size_query *query, bool *all_known)
{
	u64 limit = 0;
	int i;

	*all_known = true;
	for (i = 0; i < DRBD_NODES; i++) {
		const struct drbd_size_peer *peer = &query->peers[i];

		if (i == query->node_id)
			continue;
		if (peer->answered)
			limit = min_not_zero(limit, query->twopc_max);
		else if (peer->known)
			limit = min_not_zero(limit, peer->max_size);
		else if (peer->seen)
			*all_known = false;
	}
	return limit;
}

void drbd_size_agree(const struct drbd_size_query *query, struct drbd_size_answer *answer)
{
	bool all_known;
	u64 limit = limit_of_peers(query, &all_known);
	u64 size = min_not_zero(limit, query->own_max);

	memset(answer, 0, sizeof(*answer));
	if (!all_known) {
		if (!(query->flags & DRBD_SIZE_ASSUME_SPACE))
			size = min_not_zero(size, query->last_agreed);
		else
			answer->assumed = size > query->last_agreed;
	}
	if (query->user_size > size)
		answer->user_too_big = true;
	else if (query->user_size)
		size = query->user_size;
	answer->size = size;
}
EXPORT_SYMBOL_GPL(drbd_size_agree);

/* d_size for P_SIZES; 0 on a diskless node that knows of no disk */
u64 drbd_size_to_announce(const struct drbd_size_here *here, unsigned int protocol)
{
	if (protocol < 112)
		return here->own_max;
	return min_not_zero(here->own_max, here->smallest_attached);
}
EXPORT_SYMBOL_GPL(drbd_size_to_announce);

/* The local limit in a resize; pass Diskless for an unknown volume. */
u64 drbd_size_limit(enum drbd_disk disk, u64 own_max)
{
	return disk >= DRBD_D_NEGOTIATING ? own_max : DRBD_SIZE_UNLIMITED;
}
EXPORT_SYMBOL_GPL(drbd_size_limit);

/* Only a peer that shares the data may raise or reset the configured size. */
static u64 new_user_size(const struct drbd_size_offer *offer, const struct drbd_size_here *here)
{
	if (here->handshake || (!offer->u_size && !offer->has_data))
		return min_not_zero(here->user_size, offer->u_size);
	return offer->u_size;
}

/* Only a resize command with an explicit size may truncate data. */
static bool shrink_is_ordered(u64 size, const struct drbd_size_offer *offer,
			      const struct drbd_size_here *here)
{
	return !here->handshake && offer->has_data && size == offer->u_size;
}

static bool must_not_shrink(const struct drbd_size_here *here)
{
	return here->has_data || here->in_use;
}

/*
 * The c_size of a new disk is merely its capacity. It is an agreed size only if
 * the peer has data, or is diskless and connected to a disk.
 */
static bool adopts_peer_size(const struct drbd_size_offer *offer, const struct drbd_size_here *here)
{
	bool agreed = offer->has_data || (offer->diskless && offer->d_size);

	if (offer->c_size > here->current_size)
		return agreed || (!here->handshake && !offer->diskless && here->has_data);
	return offer->c_size && !must_not_shrink(here) && (agreed || !offer->diskless);
}

static void receive_with_disk(const struct drbd_size_offer *offer,
			      const struct drbd_size_here *here,
			      struct drbd_size_received *result)
{
	bool adopts = adopts_peer_size(offer, here);
	u64 size = adopts ? offer->c_size : here->current_size;
	u64 limit = min_not_zero(here->own_max, offer->d_size);

	result->user_size = new_user_size(offer, here);
	limit = min_not_zero(limit, result->user_size);
	if (here->handshake) {
		limit = min_not_zero(limit, here->smallest_attached);
	} else if (offer->diskless && must_not_shrink(here)) {
		/* Its d_size is second-hand and may predate the last growth. */
		limit = max(limit, here->current_size);
	}

	if (size > limit && limit >= here->current_size) {
		if (!here->handshake && size > here->own_max && must_not_shrink(here))
			result->verdict = DRBD_SIZE_TOO_BIG;
		return;
	}
	if (size > limit || (here->handshake && here->has_data && here->complete))
		size = limit;
	result->size = size;
	if (size < here->current_size && must_not_shrink(here) &&
	    !shrink_is_ordered(size, offer, here))
		result->verdict = DRBD_SIZE_TOO_SMALL;
}

static void receive_without_disk(const struct drbd_size_offer *offer,
				 const struct drbd_size_here *here,
				 struct drbd_size_received *result)
{
	u64 limit = min_not_zero(offer->u_size, offer->d_size);
	u64 size = min_not_zero(offer->c_size, limit);

	if (!size || (here->current_size && offer->diskless))
		return;
	if (size < here->current_size && here->in_use && !shrink_is_ordered(size, offer, here)) {
		/* If it has the space, the peer grows instead. */
		if (limit >= here->current_size)
			return;
		result->verdict = DRBD_SIZE_TOO_SMALL;
	} else if (size > here->current_size && here->current_size) {
		if (!offer->has_data && (here->in_use || here->smallest_attached))
			return;
		if (here->smallest_attached && here->smallest_attached < size)
			return;
	}
	result->size = size;
}

/*
 * Evaluate a peer's P_SIZES. The peer does not know all of @here and may reach
 * a different size; the caller repeats the handshake until they agree.
 */
void drbd_size_receive(const struct drbd_size_offer *offer, const struct drbd_size_here *here,
		       struct drbd_size_received *result)
{
	result->verdict = DRBD_SIZE_APPLY;
	result->size = here->current_size;
	result->user_size = here->user_size;
	if (drbd_wire_sizes_bogus(offer->d_size, offer->u_size, offer->c_size))
		result->verdict = DRBD_SIZE_BOGUS;
	else if (here->own_max)
		receive_with_disk(offer, here, result);
	else
		receive_without_disk(offer, here, result);
}
EXPORT_SYMBOL_GPL(drbd_size_receive);

enum drbd_size_change drbd_size_change(const struct drbd_size_apply *apply)
{
	if (apply->size < apply->last_agreed) {
		if (apply->user_size > apply->size)
			return DRBD_SIZE_ERR_NO_FIT;
		if (!apply->user_size && apply->command)
			return DRBD_SIZE_ERR_IMPLICIT_SHRINK;
	}
	if (apply->size == apply->current_size)
		return DRBD_SIZE_UNCHANGED;
	if (apply->size < apply->current_size)
		return DRBD_SIZE_SHRUNK;
	return apply->current_size ? DRBD_SIZE_GREW : DRBD_SIZE_GREW_FROM_ZERO;
}
EXPORT_SYMBOL_GPL(drbd_size_change);

/* If not, the bits of the area that an attach adds must be set. */
bool drbd_attach_area_is_clean(const struct drbd_attach_area *area)
{
	return area->reads_zeroes && !area->just_created &&
	       (area->was_up_to_date || (area->rs_granularity && area->no_uuids));
}
EXPORT_SYMBOL_GPL(drbd_attach_area_is_clean);
