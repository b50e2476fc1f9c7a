// SPDX-License-Identifier: GPL-2.0-only
/*
 * Presenting version 8 metadata as version 9 metadata with one peer
 *
 * A two-node cluster managed by DRBD 8 tools keeps its metadata format, so that
 * it can return to an older kernel at any time. With one peer, bitmap and
 * activity log are identical in both versions; only the superblock differs. The
 * rest of the driver only sees peers with node ids.
 *
 * Version 8 has no node ids. The two nodes become 0 and 1 according to their
 * addresses, so the ids are unknown until a path is configured. Until then the
 * peer is node 0 and the local node id is -1.
 *
 * Dagtags, history beyond two UUIDs and quorum information cannot be stored in
 * version 8 and are lost; everything else is preserved.
 */

#include <linux/bits.h>
#include <linux/errno.h>
#include <linux/export.h>
#include <linux/string.h>

#include "meta_convert.h"

#define V08_DEVICE_FLAGS \
	(DRBD_MDF_CONSISTENT | DRBD_MDF_PRIMARY_IND | DRBD_MDF_WAS_UP_TO_DATE | \
	 DRBD_MDF_CRASHED_PRIMARY | DRBD_MDF_AL_CLEAN | DRBD_MDF_AL_DISABLED)

u32 drbd_sb_device_flags_of_v08(u32 v08_flags)
{
	return v08_flags & V08_DEVICE_FLAGS;
}
EXPORT_SYMBOL_GPL(drbd_sb_device_flags_of_v08);

u32 drbd_sb_peer_flags_of_v08(u32 v08_flags)
{
	u32 flags = 0;

	if (v08_flags & DRBD_MDF_V08_CONNECTED_IND)
		flags |= DRBD_MDF_PEER_CONNECTED;
	if (v08_flags & DRBD_MDF_V08_FULL_SYNC)
		flags |= DRBD_MDF_PEER_FULL_SYNC;
	if (v08_flags & DRBD_MDF_V08_PEER_OUT_DATED)
		flags |= DRBD_MDF_PEER_OUTDATED;
	return flags;
}
EXPORT_SYMBOL_GPL(drbd_sb_peer_flags_of_v08);

u32 drbd_sb_flags_to_v08(u32 device_flags, u32 peer_flags)
{
	u32 flags = device_flags & V08_DEVICE_FLAGS;

	if (peer_flags & DRBD_MDF_PEER_CONNECTED)
		flags |= DRBD_MDF_V08_CONNECTED_IND;
	if (peer_flags & DRBD_MDF_PEER_FULL_SYNC)
		flags |= DRBD_MDF_V08_FULL_SYNC;
	if (peer_flags & DRBD_MDF_PEER_OUTDATED)
		flags |= DRBD_MDF_V08_PEER_OUT_DATED;
	return flags;
}
EXPORT_SYMBOL_GPL(drbd_sb_flags_to_v08);

/* The peer's node id; 0 while the local one is unknown */
static int v08_peer(int own_node_id)
{
	return own_node_id == 0 ? 1 : 0;
}

static void clear_peer(struct drbd_sb_peer *peer)
{
	memset(peer, 0, sizeof(*peer));
	peer->bitmap_index = -1;
}

/* The peer becomes node 0; the local node id is left unknown. */
void drbd_sb_from_v08(const struct drbd_sb_v08 *from, struct drbd_sb *sb)
{
	struct drbd_sb_peer *peer = &sb->peers[v08_peer(DRBD_NO_NODE)];
	int i;

	memset(sb, 0, sizeof(*sb));
	sb->v08 = true;
	sb->effective_size = from->effective_size;
	sb->current_uuid = from->current_uuid;
	sb->device_uuid = from->device_uuid;
	sb->flags = drbd_sb_device_flags_of_v08(from->flags);
	sb->al_nr_extents = from->al_nr_extents;
	sb->la_peer_max_bio_size = from->la_peer_max_bio_size;
	sb->node_id = DRBD_NO_NODE;
	sb->layout = from->layout;
	for (i = 0; i < DRBD_NODES; i++)
		clear_peer(&sb->peers[i]);
	peer->bitmap_uuid = from->bitmap_uuid;
	peer->flags = drbd_sb_peer_flags_of_v08(from->flags) | DRBD_MDF_HAVE_BITMAP;
	peer->bitmap_index = 0;
	for (i = 0; i < DRBD_HISTORY_UUIDS_V08; i++)
		sb->history[i] = from->history[i];
}
EXPORT_SYMBOL_GPL(drbd_sb_from_v08);

/* For @have_bitmap, see drbd_sb_encode_v09(). */
void drbd_sb_to_v08(const struct drbd_sb *sb, bool have_bitmap, struct drbd_sb_v08 *to)
{
	const struct drbd_sb_peer *peer = &sb->peers[v08_peer(sb->node_id)];
	int i;

	to->effective_size = sb->effective_size;
	to->current_uuid = sb->current_uuid;
	to->bitmap_uuid = peer->bitmap_uuid;
	for (i = 0; i < DRBD_HISTORY_UUIDS_V08; i++)
		to->history[i] = sb->history[i];
	to->device_uuid = sb->device_uuid;
	to->flags = drbd_sb_flags_to_v08(sb->flags, peer->flags);
	if (!have_bitmap)
		to->flags |= DRBD_MDF_V08_FULL_SYNC;
	to->al_nr_extents = sb->al_nr_extents;
	to->la_peer_max_bio_size = sb->la_peer_max_bio_size;
	to->layout = sb->layout;
}
EXPORT_SYMBOL_GPL(drbd_sb_to_v08);

/*
 * Set the local node id. For version 8, it must be 0 or 1 (else -EINVAL), and
 * the peer's entry moves to the other id. Returns -ENOTUNIQ if a version 9
 * superblock belongs to another node.
 */
int drbd_sb_set_own_node(struct drbd_sb *sb, int own_node_id)
{
	int from = v08_peer(sb->node_id);
	int to = v08_peer(own_node_id);

	if (!sb->v08) {
		if (sb->node_id != DRBD_NO_NODE && sb->node_id != own_node_id)
			return -ENOTUNIQ;
		sb->node_id = own_node_id;
		return 0;
	}
	if (own_node_id != 0 && own_node_id != 1)
		return -EINVAL;
	if (from != to) {
		sb->peers[to] = sb->peers[from];
		clear_peer(&sb->peers[from]);
	}
	sb->node_id = own_node_id;
	return 0;
}
EXPORT_SYMBOL_GPL(drbd_sb_set_own_node);

/* Encode @sb in its original format, see drbd_sb_encode_v09(). */
void drbd_sb_encode(const struct drbd_sb *sb, bool have_bitmap, void *block)
{
	struct drbd_sb_v08 v08;

	if (!sb->v08) {
		drbd_sb_encode_v09(sb, have_bitmap, block);
		return;
	}
	drbd_sb_to_v08(sb, have_bitmap, &v08);
	drbd_sb_encode_v08(&v08, block);
}
EXPORT_SYMBOL_GPL(drbd_sb_encode);
