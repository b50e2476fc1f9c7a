// SPDX-License-Identifier: GPL-2.0-only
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

#include <linux/align.h>
#include <linux/export.h>
#include <linux/log2.h>
#include <linux/minmax.h>
#include <linux/string.h>

#include "limits.h"

#define SECTOR		512U
#define BLOCK_MAX	4096U

/* Largest request in bytes that a protocol version allows */
u32 drbd_protocol_max_bio(unsigned int protocol)
{
	if (protocol < 95)
		return 32U << 10;
	return protocol < 100 ? 128U << 10 : DRBD_MAX_BIO_SIZE;
}
EXPORT_SYMBOL_GPL(drbd_protocol_max_bio);

u32 drbd_peer_max_bio(u32 announced, unsigned int protocol)
{
	return min(announced, drbd_protocol_max_bio(protocol));
}
EXPORT_SYMBOL_GPL(drbd_peer_max_bio);

u32 drbd_max_bio_to_announce(const struct drbd_limits_disk *disk, unsigned int protocol)
{
	u32 limit = drbd_protocol_max_bio(protocol);

	return disk ? min(disk->max_bio_size, limit) : limit;
}
EXPORT_SYMBOL_GPL(drbd_max_bio_to_announce);

enum drbd_limits_fault drbd_peer_limits_check(const struct drbd_limits_peer *peer)
{
	u32 logical = peer->logical_block_size, physical = peer->physical_block_size;

	if (logical && (!is_power_of_2(logical) || logical < SECTOR || logical > BLOCK_MAX))
		return DRBD_LIMITS_LOGICAL;
	if (physical && !is_power_of_2(physical))
		return DRBD_LIMITS_PHYSICAL;
	if (!IS_ALIGNED(peer->max_bio_size, SECTOR) ||
	    peer->max_bio_size < max(logical, SECTOR))
		return DRBD_LIMITS_MAX_BIO;
	return DRBD_LIMITS_OK;
}
EXPORT_SYMBOL_GPL(drbd_peer_limits_check);

/*
 * Check a bio against the current limits. The block layer may have used stale
 * ones, and some disks report success for requests that they cannot perform.
 */
bool drbd_bio_is_good(u32 logical_block_size, u64 sector, u32 bytes)
{
	return bytes <= DRBD_MAX_DISCARD * SECTOR && IS_ALIGNED(bytes, logical_block_size) &&
	       IS_ALIGNED(sector, logical_block_size / SECTOR);
}
EXPORT_SYMBOL_GPL(drbd_bio_is_good);

static void stack_disk(struct drbd_limits *limits, const struct drbd_limits_disk *disk)
{
	limits->max_bio_size = min(limits->max_bio_size, disk->max_bio_size);
	limits->logical_block_size = max(limits->logical_block_size, disk->logical_block_size);
	limits->physical_block_size = max(limits->physical_block_size, disk->physical_block_size);
	limits->io_min = max(limits->io_min, disk->io_min);
	limits->rotational = disk->rotational;
}

static void stack_peer(struct drbd_limits *limits, const struct drbd_limits_peer *peer)
{
	limits->max_bio_size = min(limits->max_bio_size, peer->max_bio_size);
	limits->logical_block_size = max(limits->logical_block_size, peer->logical_block_size);
	limits->physical_block_size = max(limits->physical_block_size, peer->physical_block_size);
	limits->io_min = max(limits->io_min, peer->io_min);
}

static void allow_discards(struct drbd_limits *limits, u32 option,
			   const struct drbd_limits_disk *disk, bool trim, bool wsame)
{
	u32 granularity = option, largest = wsame ? DRBD_MAX_DISCARD : DRBD_MAX_DISCARD_OLD;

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
void drbd_limits_agree(const struct drbd_limits_options *options,
		       const struct drbd_limits_disk *disk,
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
		stack_disk(limits, disk);
	for (i = 0; i < count; i++) {
		const struct drbd_limits_peer *peer = &peers[i];

		if (peer->considered)
			stack_peer(limits, peer);
		if (!peer->connected)
			continue;
		trim = trim && peer->trim;
		wsame = wsame && peer->wsame;
		wzeroes = wzeroes && peer->wzeroes && !peer->integrity;
	}
	limits->physical_block_size = max(limits->physical_block_size,
					  limits->logical_block_size);
	limits->io_min = max(limits->io_min, limits->physical_block_size);
	allow_discards(limits, options->discard_granularity, disk, trim, wsame);
	if (wzeroes)
		limits->max_write_zeroes = DRBD_MAX_DISCARD;
}
EXPORT_SYMBOL_GPL(drbd_limits_agree);
