// SPDX-License-Identifier: GPL-2.0-only
/*
 * Device size, queue limits and discards
 *
 * A device is as large as its smallest replica allows. Connected peers announce
 * their capacity. An absent peer that had a disk may have no more than the last
 * agreed size, so the device does not grow beyond that unless the administrator
 * overrides it.
 *
 * Data must not be truncated by accident. Once there is usable data, a peer
 * whose disk cannot hold it is rejected; only a configured size shrinks it.
 */

#include <linux/align.h>
#include <linux/bitops.h>
#include <linux/bits.h>
#include <linux/log2.h>
#include <linux/math64.h>
#include <linux/minmax.h>
#include <linux/string.h>

#include "../state/flag_rules.h"
#include "size_rules.h"
#include "superblock_rules.h"
#include "uuid_rules.h"

/* Smallest limit of the peers, 0 for none; @all_known if no disk is absent */
static u64 size_peers_limit(const struct drbd_size_query *query,
			    bool *all_known)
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

void drbd_size_agree(const struct drbd_size_query *query,
		     struct drbd_size_result *result)
{
	bool all_known;
	u64 limit = size_peers_limit(query, &all_known);
	u64 size = min_not_zero(limit, query->own_max);

	memset(result, 0, sizeof(*result));
	if (!all_known) {
		if (!(query->flags & DRBD_SIZE_ASSUME_SPACE))
			size = min_not_zero(size, query->last_agreed);
		else
			result->assumed = size > query->last_agreed;
	}
	if (query->user_size > size)
		result->user_too_big = true;
	else if (query->user_size)
		size = query->user_size;
	result->size = size;
}

/* d_size for P_SIZES; 0 on a diskless node that knows of no disk */
u64 drbd_size_to_announce(const struct drbd_size_local *local,
			  unsigned int protocol)
{
	if (protocol < 112)
		return local->own_max;
	return min_not_zero(local->own_max, local->smallest_attached);
}

/*
 * In a handshake, the smaller configured size wins. That of a connected peer is
 * adopted, except that a peer without data cannot reset it to 0.
 */
static u64 size_new_user_size(const struct drbd_size_remote *remote,
			      const struct drbd_size_local *local)
{
	if (local->handshake || (!remote->u_size && !remote->has_data))
		return min_not_zero(local->user_size, remote->u_size);
	return remote->u_size;
}

/* Only a resize command with an explicit size may truncate data. */
static bool size_shrink_requested(u64 size,
				  const struct drbd_size_remote *remote,
				  const struct drbd_size_local *local)
{
	return !local->handshake && remote->has_data && size == remote->u_size;
}

static bool size_must_not_shrink(const struct drbd_size_local *local)
{
	return local->has_data || local->in_use;
}

/*
 * Should this node take the current size of the peer? That of a new disk is
 * merely its capacity. It is an agreed size if the peer has data, or is
 * diskless and connected to a disk. A node with data also follows any disk that
 * grows while connected.
 */
static bool size_adopt_from_peer(const struct drbd_size_remote *remote,
				 const struct drbd_size_local *local)
{
	bool agreed = remote->has_data || (remote->diskless && remote->d_size);

	if (remote->c_size > local->current_size)
		return agreed || (!local->handshake && !remote->diskless &&
				  local->has_data);
	/* A diskless peer follows this disk, and may not have done so yet. */
	if (remote->diskless && !local->handshake)
		return false;
	return remote->c_size && !size_must_not_shrink(local) &&
	       (agreed || !remote->diskless);
}

static void size_receive_diskful(const struct drbd_size_remote *remote,
				 const struct drbd_size_local *local,
				 struct drbd_size_received *result)
{
	bool adopts = size_adopt_from_peer(remote, local);
	u64 size = adopts ? remote->c_size : local->current_size;
	u64 limit = min_not_zero(local->own_max, remote->d_size);

	result->user_size = size_new_user_size(remote, local);
	limit = min_not_zero(limit, result->user_size);
	if (local->handshake) {
		limit = min_not_zero(limit, local->smallest_attached);
	} else if (remote->diskless && size_must_not_shrink(local)) {
		/* Its sizes are second-hand and may predate the last growth. */
		limit = max(limit, local->current_size);
		if (remote->u_size < local->current_size)
			result->user_size = local->user_size;
	}

	/* The peer is larger than we can become: keep our size. */
	if (size > limit && limit >= local->current_size) {
		if (!local->handshake && size > local->own_max &&
		    size_must_not_shrink(local))
			result->verdict = DRBD_SIZE_TOO_BIG;
		return;
	}
	/* Shrink to the limit, or grow to it if all disks are known. */
	if (size > limit ||
	    (local->handshake && local->has_data && local->complete))
		size = limit;
	result->size = size;
	if (size < local->current_size && size_must_not_shrink(local) &&
	    !size_shrink_requested(size, remote, local))
		result->verdict = DRBD_SIZE_TOO_SMALL;
}

static void size_receive_diskless(const struct drbd_size_remote *remote,
				  const struct drbd_size_local *local,
				  struct drbd_size_received *result)
{
	u64 limit = min_not_zero(remote->u_size, remote->d_size);
	u64 size = min_not_zero(remote->c_size, limit);

	/* Another diskless node can only supply the first size. */
	if (!size || (local->current_size && remote->diskless))
		return;
	if (size < local->current_size && local->in_use &&
	    !size_shrink_requested(size, remote, local)) {
		/* If it has the space, the peer grows instead. */
		if (limit >= local->current_size)
			return;
		result->verdict = DRBD_SIZE_TOO_SMALL;
	} else if (size > local->current_size && local->current_size) {
		/* Do not grow to a new disk's capacity, or beyond a disk. */
		if (!remote->has_data &&
		    (local->in_use || local->smallest_attached))
			return;
		if (local->smallest_attached && local->smallest_attached < size)
			return;
	}
	result->size = size;
}

/*
 * Evaluate a peer's P_SIZES. The peer does not know all of @local and may reach
 * a different size; the caller repeats the handshake until they agree.
 */
void drbd_size_receive(const struct drbd_size_remote *remote,
		       const struct drbd_size_local *local,
		       struct drbd_size_received *result)
{
	result->verdict = DRBD_SIZE_APPLY;
	result->size = local->current_size;
	result->user_size = local->user_size;
	if ((remote->d_size && remote->c_size > remote->d_size) ||
	    (remote->u_size && remote->c_size > remote->u_size))
		result->verdict = DRBD_SIZE_BOGUS;
	else if (local->own_max)
		size_receive_diskful(remote, local, result);
	else
		size_receive_diskless(remote, local, result);
}

enum drbd_size_change drbd_size_change(const struct drbd_size_apply *apply)
{
	if (apply->size < apply->last_agreed && !apply->user_size)
		return DRBD_SIZE_ERR_IMPLICIT_SHRINK;
	return apply->size == apply->current_size ? DRBD_SIZE_UNCHANGED :
						    DRBD_SIZE_CHANGED;
}

/*
 * Can the area that an attach adds do without a resync? Only on the first
 * attach, as the area by which a device in use has grown may hold anything.
 * Management software presets a day-0 UUID if all disks read as zeroes. It then
 * either marks the disk UpToDate, or leaves all other UUIDs empty and sets
 * rs-discard-granularity, as is usual for thin volumes.
 */
bool drbd_attach_area_is_clean(const struct drbd_sb *sb,
			       const struct drbd_disk_conf *conf)
{
	int i;

	if (sb->effective_size || drbd_uuid_unset(sb->current_uuid) ||
	    !conf->discard_zeroes_if_aligned)
		return false;
	if (sb->flags & DRBD_MDF_WAS_UP_TO_DATE)
		return true;
	for (i = 0; i < DRBD_NODES; i++) {
		if (sb->peers[i].bitmap_uuid)
			return false;
	}
	return conf->rs_discard_granularity &&
	       !memchr_inv(sb->history, 0, sizeof(sb->history));
}

/*
 * The resync of the new area after a resize
 *
 * The new area differs between nodes, so each pair must agree on a source
 * without negotiating. A Primary is the source, as it may write there at once;
 * otherwise the node ids decide. With peers that lack two-phase commit for
 * resizing, the new size spreads through P_SIZES, and each node only resyncs
 * with its neighbors in node id order, to avoid a resync between every pair.
 * Where that leaves a node out, the new area stays marked out of sync.
 */

#define AL_KIB_MIN		(4 * DRBD_AL_BLOCKS_MIN)
#define AL_KIB_MAX		(4 * DRBD_AL_BLOCKS_MAX)
#define AL_STRIPES_MAX		1024
#define AL_STRIPE_KIB_MIN	4

int drbd_al_layout_check(u32 stripes, u32 stripe_kib)
{
	u64 kib = (u64)stripes * stripe_kib;

	if (stripes > AL_STRIPES_MAX || kib > AL_KIB_MAX)
		return DRBD_ERR_MD_LAYOUT_TOO_BIG;
	if (stripe_kib < AL_STRIPE_KIB_MIN || kib < AL_KIB_MIN)
		return DRBD_ERR_MD_LAYOUT_TOO_SMALL;
	return stripe_kib % 4 ? DRBD_ERR_INVALID_REQUEST : 0;
}

/* Like 8.4, require a Primary as the source for peers before protocol 111. */
static bool resize_needs_primary(const struct drbd_resize *resize)
{
	bool old_peer = false;
	unsigned int i;

	if (resize->primary && resize->disk == DRBD_D_UP_TO_DATE)
		return false;
	for (i = 0; i < resize->count; i++) {
		const struct drbd_resize_peer *peer = &resize->peers[i];

		if (peer->repl != DRBD_R_ESTABLISHED || peer->protocol >= 111)
			continue;
		if (peer->primary && peer->pdsk == DRBD_D_UP_TO_DATE)
			return false;
		old_peer = true;
	}
	return old_peer;
}

/* Returns 0 or an &enum drbd_ret. */
int drbd_resize_check(const struct drbd_resize *resize)
{
	unsigned int i;

	if (resize->disk < DRBD_D_NEGOTIATING)
		return DRBD_ERR_NO_DISK;
	for (i = 0; i < resize->count; i++) {
		if (resize->peers[i].repl > DRBD_R_ESTABLISHED)
			return DRBD_ERR_RESIZE_RESYNC;
	}
	if (resize->size > resize->own_max)
		return DRBD_ERR_DISK_TOO_SMALL;
	if (resize_needs_primary(resize))
		return DRBD_ERR_NO_PRIMARY;
	for (i = 0; resize->no_resync && i < resize->count; i++) {
		if (resize->peers[i].conn == DRBD_C_CONNECTED &&
		    resize->peers[i].protocol < 93)
			return DRBD_ERR_NEED_APV_93;
	}
	if (resize->change_al)
		return drbd_al_layout_check(resize->al_stripes,
					    resize->al_stripe_kib);
	return 0;
}

/* Resize by P_SIZES: the next lower and next higher node id in @diskful */
u64 drbd_grow_neighbors(u64 diskful, int node_id)
{
	u64 lower = diskful & (drbd_node_mask(node_id) - 1);
	u64 higher = diskful & ~GENMASK_ULL(node_id, 0);

	return (lower ? BIT_ULL(fls64(lower) - 1) : 0) |
	       (higher ? BIT_ULL(__ffs64(higher)) : 0);
}

/* Resize by P_SIZES: is this node the sync source for the new area? */
bool drbd_grow_is_source(const struct drbd_grow_peer *p)
{
	if (p->primary != p->peer_primary)
		return p->primary;
	return p->protocol >= 111 ? p->node_id < p->peer_id : p->resolves;
}

/*
 * Queue limits, stacked from the backing device and the peers
 *
 * A request goes unchanged to the disk and to all peers, so each of them must
 * be able to handle it. A peer's limits only become known when it connects and
 * can change, so the limits are recomputed each time.
 *
 * The logical block size follows the connected peers. File systems depend on
 * it, so the block-size option can keep it large enough for future peers.
 */

#define SECTOR		512U
#define BLOCK_MAX	4096U
/* A peer's physical block size and io_min are hints; ignore absurd ones. */
#define HINT_LIMIT	(32U << 20)

/* Largest request in bytes that a protocol version allows */
u32 drbd_protocol_max_bio(unsigned int protocol)
{
	if (protocol < 95)
		return 32U << 10;
	return protocol < 100 ? 128U << 10 : DRBD_MAX_BIO_SIZE;
}

bool drbd_peer_limits_valid(const struct drbd_limits_peer *peer)
{
	u32 logical = peer->logical_block_size ?: SECTOR;
	u32 physical = peer->physical_block_size ?: SECTOR;

	return is_power_of_2(logical) && logical >= SECTOR &&
	       logical <= BLOCK_MAX && is_power_of_2(physical) &&
	       IS_ALIGNED(peer->max_bio_size, SECTOR) &&
	       peer->max_bio_size >= logical;
}

/*
 * Check a bio's alignment and size. The block layer may have used stale limits,
 * and some disks report success for requests that they cannot perform.
 */
bool drbd_bio_within_limits(u32 logical_block_size, u64 sector, u32 bytes)
{
	return bytes <= DRBD_MAX_DISCARD * SECTOR &&
	       IS_ALIGNED(bytes, logical_block_size) &&
	       IS_ALIGNED(sector, logical_block_size / SECTOR);
}

static void limits_stack_disk(struct drbd_limits *limits,
			      const struct drbd_limits *disk)
{
	limits->max_bio_size = min(limits->max_bio_size, disk->max_bio_size);
	limits->logical_block_size =
		max(limits->logical_block_size, disk->logical_block_size);
	limits->physical_block_size =
		max(limits->physical_block_size, disk->physical_block_size);
	limits->io_min = max(limits->io_min, disk->io_min);
	limits->rotational = disk->rotational;
}

static void limits_stack_peer(struct drbd_limits *limits,
			      const struct drbd_limits_peer *peer)
{
	limits->max_bio_size = min(limits->max_bio_size, peer->max_bio_size);
	limits->logical_block_size =
		max(limits->logical_block_size, peer->logical_block_size);
	if (peer->physical_block_size < HINT_LIMIT)
		limits->physical_block_size = max(limits->physical_block_size,
						  peer->physical_block_size);
	if (peer->io_min < HINT_LIMIT)
		limits->io_min = max(limits->io_min, peer->io_min);
}

static void limits_set_discard(struct drbd_limits *limits, u32 option,
			       const struct drbd_limits *disk, bool trim,
			       bool wsame)
{
	u32 granularity = option;
	u32 largest = wsame ? DRBD_MAX_DISCARD : DRBD_MAX_DISCARD_OLD;

	if (!trim || !option)
		return;
	if (option == DRBD_GRANULARITY_UNSET) {
		if (disk && !disk->max_discard)
			return;
		granularity = SECTOR;
	}
	if (disk && disk->max_discard) {
		granularity = max(granularity, disk->discard_granularity);
		largest = min(largest, disk->max_discard);
	}
	if (granularity / SECTOR > largest)
		return;
	limits->max_discard = largest;
	limits->discard_granularity = granularity;
}

/* Stack the limits of @disk (NULL if diskless) and of @count @peers. */
void drbd_limits_stack(const struct drbd_limits_options *options,
		       const struct drbd_limits *disk,
		       const struct drbd_limits_peer *peers, unsigned int count,
		       struct drbd_limits *limits)
{
	bool trim = true, wsame = true, wzeroes = true;
	unsigned int i;

	memset(limits, 0, sizeof(*limits));
	limits->max_bio_size = min(options->max_bio_size, DRBD_MAX_BIO_SIZE);
	limits->logical_block_size = max(options->block_size, SECTOR);
	limits->rotational = true;
	if (disk)
		limits_stack_disk(limits, disk);
	for (i = 0; i < count; i++) {
		const struct drbd_limits_peer *peer = &peers[i];

		if (peer->considered)
			limits_stack_peer(limits, peer);
		if (!peer->connected)
			continue;
		trim = trim && peer->trim;
		wsame = wsame && peer->wsame;
		/* DRBD 8.4 and 9.3 wrongly expect a digest with P_ZEROES. */
		wzeroes = wzeroes && peer->wzeroes && !peer->integrity;
	}
	limits->physical_block_size = max(limits->physical_block_size,
					  limits->logical_block_size);
	limits->io_min = max(limits->io_min, limits->physical_block_size);
	limits_set_discard(limits, options->discard_granularity, disk, trim,
			   wsame);
	if (wzeroes)
		limits->max_write_zeroes = DRBD_MAX_DISCARD;
}

/*
 * Splitting discards into discard and zero-out for the backing device
 *
 * A device only discards whole chunks, so the partial chunks at both ends would
 * differ between devices of different geometry; they are zeroed instead. That
 * relies on discarded chunks reading back as zeroes. Where they may not,
 * drbd_discard_peer_flags() turns the discard of a peer into a zero-out. A
 * local one stays a discard, so that range can differ between the replicas.
 */

/* In sectors; keeps the byte count within 32 bits. */
#define DISCARD_MAX_SECTORS		4194304U

/* @granularity (0 if unknown) and @alignment are in bytes. */
void drbd_discard_geometry(u32 granularity, u32 alignment, u32 max_sectors,
			   struct drbd_discard_geometry *geometry)
{
	u32 largest = min(max_sectors, DISCARD_MAX_SECTORS);

	geometry->granularity = max(granularity >> DRBD_SECTOR_SHIFT, 1U);
	geometry->offset =
		(alignment >> DRBD_SECTOR_SHIFT) % geometry->granularity;
	geometry->max = largest - largest % geometry->granularity;
}

/* Zero out a peer's discard unless discarding is known to yield zeroes. */
unsigned int drbd_discard_peer_flags(unsigned int flags, bool can_discard,
				     bool zeroes_if_aligned)
{
	return can_discard && zeroes_if_aligned ? flags :
						  flags | DRBD_DISCARD_ZERO_OUT;
}

/* Split the next @piece off @left; false if nothing is left. */
bool drbd_discard_next(const struct drbd_discard_geometry *geometry,
		       unsigned int flags, struct drbd_discard_range *left,
		       struct drbd_discard_range *piece,
		       enum drbd_discard_op *op)
{
	u32 chunk = geometry->granularity;
	u32 sectors = left->sectors;
	u32 in_chunk;

	if (!sectors)
		return false;
	*op = flags & DRBD_DISCARD_TRIM ? DRBD_DISCARD_ZERO :
					  DRBD_DISCARD_ZERO_KEEP;
	if (flags == DRBD_DISCARD_TRIM && geometry->max && sectors >= chunk) {
		div_u64_rem(left->sector + chunk - geometry->offset, chunk,
			    &in_chunk);
		if (!in_chunk) {
			*op = DRBD_DISCARD;
			sectors = min(sectors - sectors % chunk, geometry->max);
		} else if (sectors / 2 >= chunk) {
			/* Zero up to the next chunk; a whole one follows. */
			sectors = chunk - in_chunk;
		}
	}
	piece->sector = left->sector;
	piece->sectors = sectors;
	left->sector += sectors;
	left->sectors -= sectors;
	return true;
}
