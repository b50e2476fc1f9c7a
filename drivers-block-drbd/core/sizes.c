// SPDX-License-Identifier: GPL-2.0-only
/*
 * Size of a device: agreement among peers, and changes of it
 *
 * A device is as large as all of its copies can be. Peers that are connected say
 * how much they have. One that had a disk and is gone now may have no more than
 * what was agreed upon when it was there, so the device does not grow beyond
 * that without it, unless the administrator knows better.
 *
 * Data must not be cut off by accident. A smaller disk that connects is refused,
 * as soon as there are usable data; only a configured size shrinks them.
 */

#include <linux/export.h>
#include <linux/minmax.h>
#include <linux/string.h>

#include "sizes.h"
#include "wire_compat.h"

/* What all peers can have: 0 for unlimited. @all_known: nobody is missing. */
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

/**
 * drbd_size_agree() - find the size that all can have
 * @query: what it depends on
 * @answer: result
 *
 * Source: spec/resync.md 8.1
 */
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

/**
 * drbd_size_to_announce() - d_size of P_SIZES
 * @here: own state
 * @protocol: version agreed with the receiver
 *
 * Return: the size, 0 for a node without a disk that knows of none.
 * Source: spec/resync.md 8, spec/wire.md 5.4
 */
u64 drbd_size_to_announce(const struct drbd_size_here *here, unsigned int protocol)
{
	if (protocol < 112)
		return here->own_max;
	return min_not_zero(here->own_max, here->smallest_attached);
}
EXPORT_SYMBOL_GPL(drbd_size_to_announce);

/**
 * drbd_size_limit() - what this node says about its size in a resize
 * @disk: own disk; Diskless also if the volume is not known here
 * @own_max: largest size on it
 *
 * Return: the limit.
 * Source: spec/resync.md 8.3, spec/state.md 13 (39)
 */
u64 drbd_size_limit(enum drbd_disk disk, u64 own_max)
{
	return disk >= DRBD_D_NEGOTIATING ? own_max : DRBD_SIZE_UNLIMITED;
}
EXPORT_SYMBOL_GPL(drbd_size_limit);

/* Only a peer that shares the data may raise the configured size, or reset it. */
static u64 new_user_size(const struct drbd_size_offer *offer, const struct drbd_size_here *here)
{
	if (here->handshake || (!offer->u_size && !offer->has_data))
		return min_not_zero(here->user_size, offer->u_size);
	return offer->u_size;
}

/* A resize command with an explicit size is the only thing that may cut off data. */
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
 * The c_size of a new disk is just what that disk can hold. It was agreed upon
 * only if the peer has data, or is diskless and connected to a disk.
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
		/* Its d_size is second-hand, and may be older than the last growth. */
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

/**
 * drbd_size_receive() - conclude from the sizes that a peer sent
 * @offer: what it sent
 * @here: own state
 * @result: conclusion
 *
 * The peer does not know all of @here, so it may come to another size. The
 * caller has to repeat a handshake until both have the same one.
 *
 * Source: spec/resync.md 8.4, spec/wire.md 5.4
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

/**
 * drbd_size_change() - what a new size means
 * @apply: what to compare it with
 *
 * Return: the meaning, or an error.
 * Source: spec/resync.md 8.2, spec/metadata.md 9.11
 */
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

/**
 * drbd_attach_area_is_clean() - whether the area that an attach adds is in sync
 * @area: what is known about it
 *
 * Return: false if its bits have to be set.
 * Source: spec/resync.md 8.5, spec/metadata.md 9.11
 */
bool drbd_attach_area_is_clean(const struct drbd_attach_area *area)
{
	return area->reads_zeroes && !area->just_created &&
	       (area->was_up_to_date || (area->rs_granularity && area->no_uuids));
}
EXPORT_SYMBOL_GPL(drbd_attach_area_is_clean);
