// SPDX-License-Identifier: GPL-2.0-only
/*
 * Bitmap exchange, and what the UUIDs of the peers mean for a resync
 *
 * On the wire a bit always represents 4 KiB, whatever block size the nodes use.
 * The receiver ORs the bits in, so duplicates are harmless but a lost bit is
 * not; all rounding is outwards.
 *
 * Both sides track the bit and word position. A plain packet starts on a 64-bit
 * word, even if the preceding compressed packet ended inside that word.
 *
 * With a block size other than 4 KiB, DRBD 9.3 sends plain packets of another
 * length than it accepts. So from protocol 90 on, everything is compressed
 * then. Runs are rounded to the larger block size, as the receiver would do
 * anyway, which makes them long enough to compress.
 */

#include <linux/bitops.h>
#include <linux/bits.h>
#include <linux/errno.h>
#include <linux/math64.h>
#include <linux/minmax.h>
#include <linux/string.h>
#include <linux/unaligned.h>

#include "../meta/bitmap_rules.h"
#include "../meta/superblock_rules.h"
#include "../meta/uuid_rules.h"
#include "../proto/names.h"
#include "../state/vector_rules.h"
#include "exchange_rules.h"

/* log2 of the bytes per bit on the wire */
#define WIRE_SHIFT	12

/*
 * @shift and @peer_shift are log2 of the bytes per bit; 12 for a peer that does
 * not report it. @agreed is the protocol version.
 */
enum drbd_bm_mode drbd_bm_xfer_mode(bool use_rle, unsigned int agreed,
				    unsigned int shift, unsigned int peer_shift)
{
	if (agreed < DRBD_PROTO_RLE_MIN)
		return DRBD_BM_PLAIN;
	if (shift != WIRE_SHIFT || peer_shift != WIRE_SHIFT)
		return DRBD_BM_RLE;
	return use_rle ? DRBD_BM_RLE_IF_SMALLER : DRBD_BM_PLAIN;
}

/* Both nodes must have agreed on the device size in @layout. */
void drbd_bm_rx_start(struct drbd_bm_xfer *xfer,
		      const struct drbd_bm_layout *layout, unsigned int header)
{
	u64 sectors = layout->capacity;

	*xfer = (struct drbd_bm_xfer) {
		.bits = (sectors >> (WIRE_SHIFT - DRBD_SECTOR_SHIFT)) +
			!!(sectors & 7),
		.header = header,
		.chunk = (DRBD_BM_PACKET_MAX - header) / 8,
		.shift = layout->shift,
		.unit = layout->shift,
	};
	xfer->words = (xfer->bits + 63) / 64;
}

void drbd_bm_tx_start(struct drbd_bm_xfer *xfer,
		      const struct drbd_bm_layout *layout, unsigned int header,
		      enum drbd_bm_mode mode, unsigned int peer_shift)
{
	drbd_bm_rx_start(xfer, layout, header);
	xfer->unit = max_t(u8, layout->shift, peer_shift);
	xfer->mode = mode;
	xfer->find = drbd_bm_find;
}

static void bm_xfer_account(struct drbd_bm_xfer *xfer,
			    enum drbd_bm_packet packet, unsigned int size)
{
	xfer->packets[packet]++;
	xfer->bytes[packet] += xfer->header + size;
}

/*
 * End of the run that contains wire bit @pos, rounded to the larger block size,
 * but at most @limit. Such a block is set if any local bit in it is, so a run
 * of set blocks continues past a clear bit if the same or the next block has a
 * set one.
 */
static u64 bm_xfer_run_end(const struct drbd_bm_xfer *xfer,
			   const struct drbd_bitmap *bm, int slot, u64 pos,
			   u64 limit, bool *set)
{
	unsigned int scale = xfer->unit - WIRE_SHIFT;
	unsigned int own = xfer->unit - xfer->shift;
	u64 end = (((limit - 1) >> scale) + 1) << own;
	u64 block = pos >> scale;
	struct drbd_bm_range range = { block << own, end };
	u64 bit, clear;

	bit = xfer->find(bm, slot, range, true);
	*set = bit != DRBD_BM_NONE && bit >> own == block;
	if (bit == DRBD_BM_NONE)
		return limit;
	if (!*set)
		return (bit >> own) << scale;

	while (bit != DRBD_BM_NONE) {
		range = (struct drbd_bm_range) { bit, end };
		clear = xfer->find(bm, slot, range, false);
		if (clear == DRBD_BM_NONE)
			return limit;
		block = ((clear - 1) >> own) + 1;
		range = (struct drbd_bm_range) { clear, (block + 1) << own };
		bit = xfer->find(bm, slot, range, true);
	}
	return min(block << scale, limit);
}

/* Returns false if a plain packet should be sent instead. */
static bool bm_xfer_encode_rle(struct drbd_bm_xfer *xfer,
			       const struct drbd_bitmap *bm, int slot, u8 *body,
			       unsigned int *size)
{
	struct drbd_rle_writer writer;
	u64 pos = xfer->pos;
	bool set, next;
	u64 end;

	end = bm_xfer_run_end(xfer, bm, slot, pos, xfer->bits, &set);
	drbd_rle_writer_init(&writer, body, DRBD_BM_PACKET_MAX - xfer->header,
			     set);
	while (!drbd_rle_add(&writer, end - pos)) {
		pos = end;
		if (pos == xfer->bits)
			break;
		end = bm_xfer_run_end(xfer, bm, slot, pos, xfer->bits, &next);
		/*
		 * The bit at @pos has just changed. Runs must alternate within
		 * a packet, or the peer would invert all that follow.
		 */
		if (next == set)
			break;
		set = next;
	}
	if (xfer->mode == DRBD_BM_RLE_IF_SMALLER &&
	    writer.total < 8 * drbd_rle_code_bytes(&writer))
		return false;

	*size = drbd_rle_finish(&writer);
	xfer->pos = pos;
	xfer->word = pos / 64;
	xfer->done = pos == xfer->bits;
	return true;
}

/* Set bits [start, end) in a plain packet. */
static void bm_xfer_set_bits(u8 *image, unsigned int start, unsigned int end)
{
	for (; start < end && start % 8; start++)
		image[start / 8] |= BIT(start % 8);
	for (; start + 8 <= end; start += 8)
		image[start / 8] = 0xff;
	for (; start < end; start++)
		image[start / 8] |= BIT(start % 8);
}

static void bm_xfer_encode_plain(struct drbd_bm_xfer *xfer,
				 const struct drbd_bitmap *bm, int slot,
				 u8 *body, unsigned int *size)
{
	unsigned int count = min_t(u64, xfer->chunk, xfer->words - xfer->word);
	u64 first = 64 * xfer->word;
	u64 last = min(first + 64 * (u64)count, xfer->bits);
	u64 pos, end;
	bool set;

	/* The bitmap may have shrunk since the first packet. */
	memset(body, 0, 8 * count);
	if (xfer->unit == WIRE_SHIFT) {
		drbd_bm_extract(bm, slot, 2 * xfer->word, body, 2 * count);
	} else {
		for (pos = first; pos < last; pos = end) {
			end = bm_xfer_run_end(xfer, bm, slot, pos, last, &set);
			if (set)
				bm_xfer_set_bits(body, pos - first,
						 end - first);
		}
	}
	*size = 8 * count;
	xfer->word += count;
	xfer->pos = last;
	xfer->done = !count;
}

/*
 * Build the next packet. @body must hold DRBD_BM_PACKET_MAX bytes minus the
 * header; @size returns the payload length.
 */
enum drbd_bm_packet drbd_bm_tx_next(struct drbd_bm_xfer *xfer,
				    const struct drbd_bitmap *bm, int slot,
				    u8 *body, unsigned int *size)
{
	enum drbd_bm_packet packet = DRBD_BM_SEND_PLAIN;

	if (xfer->done)
		return DRBD_BM_SEND_NOTHING;
	if (xfer->mode != DRBD_BM_PLAIN && xfer->pos < xfer->bits &&
	    bm_xfer_encode_rle(xfer, bm, slot, body, size))
		packet = DRBD_BM_SEND_RLE;
	else
		bm_xfer_encode_plain(xfer, bm, slot, body, size);
	bm_xfer_account(xfer, packet, *size);
	return packet;
}

static int bm_xfer_error(struct drbd_bm_fault *fault, const char *text,
			 u64 got, u64 want)
{
	fault->text = text;
	fault->got = got;
	fault->want = want;
	return -EPROTO;
}

/* Merge one 64-bit wire word into a bitmap with larger blocks. */
static void bm_xfer_merge_scaled(struct drbd_bm_xfer *xfer,
				 struct drbd_bitmap *bm, int slot, u64 first,
				 u64 word)
{
	unsigned int scale = xfer->shift - WIRE_SHIFT;
	u64 own;

	while (word) {
		own = (first + __ffs64(word)) >> scale;
		drbd_bm_set(bm, slot, (struct drbd_bm_range) { own, own + 1 });
		if ((own + 1) << scale >= first + 64)
			break;
		word &= ~0ULL << (((own + 1) << scale) - first);
	}
}

/*
 * Merge a P_BITMAP into @slot; bounded work, so a spinlock may be held. Returns
 * 0, or -EPROTO with @fault set. Sets @xfer->done on the last packet.
 */
int drbd_bm_rx_plain(struct drbd_bm_xfer *xfer, struct drbd_bitmap *bm,
		     int slot, const u8 *body, unsigned int size,
		     struct drbd_bm_fault *fault)
{
	unsigned int count = min_t(u64, xfer->chunk, xfer->words - xfer->word);
	unsigned int i;
	u64 first, word;

	if (xfer->done)
		return bm_xfer_error(fault, "surplus packet", size, 0);
	if (size != 8 * count)
		return bm_xfer_error(fault, "wrong size", size, 8 * count);

	if (xfer->shift == WIRE_SHIFT) {
		drbd_bm_merge(bm, slot, 2 * xfer->word, body, 2 * count);
	} else {
		for (i = 0; i < count; i++) {
			first = 64 * (xfer->word + i);
			word = get_unaligned_le64(body + 8 * i);
			if (xfer->bits - first < 64)
				word &= GENMASK_ULL(xfer->bits - first - 1, 0);
			bm_xfer_merge_scaled(xfer, bm, slot, first, word);
		}
	}
	xfer->word += count;
	xfer->pos = min(64 * xfer->word, xfer->bits);
	xfer->done = !count;
	bm_xfer_account(xfer, DRBD_BM_SEND_PLAIN, size);
	return 0;
}

/*
 * Start decoding a P_COMPRESSED_BITMAP. A few bytes can set all bits of a
 * device, too much for a spinlock, so the caller fetches the runs with
 * drbd_bm_rx_rle_next(); @body must stay valid until then. Returns 0, or
 * -EPROTO with @fault set.
 */
int drbd_bm_rx_rle(struct drbd_bm_xfer *xfer, const u8 *body, unsigned int size,
		   struct drbd_bm_fault *fault)
{
	unsigned int room = DRBD_BM_PACKET_MAX - xfer->header;
	int err;

	if (xfer->done)
		return bm_xfer_error(fault, "surplus packet", size, 0);
	if (size > room)
		return bm_xfer_error(fault, "too long", size, room);
	err = drbd_rle_reader_init(&xfer->reader, body, size);
	if (err == -ENODATA)
		return bm_xfer_error(fault, "too short", size,
				     DRBD_RLE_BODY_MIN);
	if (err)
		return bm_xfer_error(fault, "unknown encoding",
				     DRBD_RLE_ENCODING(body[0]), DRBD_RLE_VLI);
	bm_xfer_account(xfer, DRBD_BM_SEND_RLE, size);
	return 0;
}

/*
 * Returns 1 with the next range of local bits to @set, 0 at the end of the
 * packet (check @xfer->done), or -EPROTO with @fault set.
 */
int drbd_bm_rx_rle_next(struct drbd_bm_xfer *xfer, struct drbd_bm_range *set,
			struct drbd_bm_fault *fault)
{
	struct drbd_bm_range range;
	bool is_set;
	u64 run;
	int ret;

	while ((ret = drbd_rle_next(&xfer->reader, &is_set, &run)) > 0) {
		if (run > xfer->bits - xfer->pos)
			return bm_xfer_error(fault, "bitmap overflow",
					     xfer->pos + run, xfer->bits);
		range.start = xfer->pos;
		xfer->pos += run;
		range.end = xfer->pos;
		if (is_set) {
			*set = drbd_bm_rescale(range, WIRE_SHIFT, xfer->shift);
			return 1;
		}
	}
	if (ret < 0)
		return bm_xfer_error(fault, "incomplete run length",
				     xfer->reader.pos, xfer->reader.bits);
	xfer->word = xfer->pos / 64;
	xfer->done = xfer->pos == xfer->bits;
	return 0;
}

/* Size of an uncompressed transfer, including headers and terminator */
u64 drbd_bm_xfer_plain_bytes(const struct drbd_bm_xfer *xfer)
{
	u64 packets = div_u64(xfer->words + xfer->chunk - 1, xfer->chunk) + 1;

	return packets * xfer->header + 8 * xfer->words;
}

/* Savings of a completed transfer through compression, in per mille */
unsigned int drbd_bm_xfer_saved(const struct drbd_bm_xfer *xfer)
{
	u64 plain = drbd_bm_xfer_plain_bytes(xfer);
	u64 bytes =
		xfer->bytes[DRBD_BM_SEND_PLAIN] + xfer->bytes[DRBD_BM_SEND_RLE];

	if (bytes >= plain)
		return 0;
	return div64_u64(1000 * (plain - bytes), plain);
}

/*
 * UUID updates at the end of a resync, local or between other nodes
 *
 * A DRBD 9 target decides when a resync has ended. It announces that by sending
 * UUIDs with the source's generation. The packet can be lost with the
 * connection, so at the next handshake a source that still has a bitmap UUID
 * for a node of its own generation infers the end. Both sides must agree on who
 * missed it, or one would wait for a bitmap that never comes. So they use the
 * bitmap UUIDs and bit counts that they have exchanged, not the present ones.
 *
 * Third nodes use the same inference to track nodes that they are not connected
 * to.
 */

/*
 * Does @peer have the data of generation @uuid? A sync target announces the
 * UUID of its source before it does.
 */
static bool peer_has_generation(const struct drbd_uuid_peer *peer, u64 uuid)
{
	if (!peer->configured || !peer->uuids ||
	    peer->disk < DRBD_D_INCONSISTENT || peer->disk == DRBD_D_UNKNOWN ||
	    peer->uuids->flags & DRBD_UUID_FLAG_SYNC_TARGET)
		return false;
	/* A Primary rotates its UUID even if only its peers have the data. */
	if (peer->role == DRBD_ROLE_PRIMARY && peer->disk != DRBD_D_UP_TO_DATE)
		return false;
	return drbd_uuid_equal(peer->uuids->current_uuid, uuid);
}

/*
 * Is @peer still behind @source, whose bitmap UUID for it is @tracked? It may
 * have reported a later generation to us since the source last saw it. An
 * ancestor that is a bitmap UUID of the source need not be in its history.
 */
static bool peer_behind_source(const struct drbd_uuid_peer *peer,
			       const struct drbd_peer_uuids *source,
			       u64 tracked)
{
	u64 uuid = peer->uuids ? peer->uuids->current_uuid : tracked;

	return drbd_uuid_equal(uuid, tracked) ||
	       (!drbd_uuid_equal(uuid, source->current_uuid) &&
		drbd_peer_has_uuid(source, uuid));
}

/* Is @uuid the local current UUID, or an ancestor of it? */
bool drbd_uuid_known(const struct drbd_uuids *ids, u64 uuid)
{
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		if (n != ids->self && drbd_uuid_equal(ids->slots[n].uuid, uuid))
			return true;
	}
	return drbd_uuid_equal(ids->current_uuid, uuid) ||
	       drbd_uuid_in_history(ids->history, uuid);
}

/*
 * Has a diskless node exposed newer data (@seen) than this disk has?
 *
 * A UUID that we do not know counts as newer. It could also be diverged or
 * unrelated, though such a node normally refuses the connection then. Outdating
 * the disk is safe in any case: the next comparison with a disk finds that out.
 */
bool drbd_uuid_is_behind(const struct drbd_uuids *ids, u64 seen)
{
	return !drbd_uuid_unset(seen) && !drbd_uuid_known(ids, seen);
}

/*
 * Mask of the nodes for which we can take over the source's bitmap UUID, which
 * spares them a full resync from us. Either it is ours already, or it is a
 * generation between our old one, @start, and the new one. The resync has set
 * the bits of all slots for the blocks that it wrote, which covers the changes
 * since that generation. But csums-alg skips a block that was changed and
 * changed back, and the node may have the content from in between. Its own
 * bitmap for us covers that block, unless it skipped it by checksum too. So
 * @env->csums, the present configuration, is only a second line of defense.
 *
 * If the node was behind @start, an unknown UUID need not lie in between. It
 * can be one that the source has discarded after a split brain.
 *
 * An empty slot stands for our current UUID. That is newer than @start if a
 * resync from another source has ended while this one was paused.
 */
static u64 slots_to_inherit(const struct drbd_uuids *ids,
			    const struct drbd_uuid_env *env,
			    const struct drbd_peer_uuids *view, u64 start)
{
	u64 mask = 0;
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		u64 own = ids->slots[n].uuid ?: start;
		u64 now = ids->slots[n].uuid ?: ids->current_uuid;

		if (drbd_uuid_equal(own, view->bitmap[n]) ||
		    drbd_uuid_equal(now, view->bitmap[n]) ||
		    (!env->csums && drbd_uuid_equal(own, start) &&
		     !drbd_uuid_known(ids, view->bitmap[n])))
			mask |= drbd_node_mask(n);
	}
	return mask;
}

/*
 * If the source has yet to report its new UUID, a bitmap UUID of 0 in its @view
 * refers to the old one. Assume that it leaves the absent disks behind with
 * that, or they would need a full resync from us.
 */
static void anticipate_bitmap_uuids(const struct drbd_uuid_env *env,
				    struct drbd_peer_uuids *view)
{
	int n;

	if (drbd_uuid_unset(view->advanced_from))
		return;
	for (n = 0; n < DRBD_NODES; n++) {
		const struct drbd_uuid_peer *peer = &env->peer[n];

		if (peer->configured && !drbd_uuid_connected(peer) &&
		    !view->bitmap[n])
			view->bitmap[n] = view->advanced_from;
	}
}

/**
 * drbd_uuid_resync_finished() - adopt the source's UUIDs after a resync
 * @ids: the UUID set
 * @env: peer states; the view of the source is updated
 * @source: node id of the source
 * @start: local current UUID when the resync began
 * @dagtag: dagtag of the resource
 *
 * Only for a stable, complete resync. Nodes that are behind the source are now
 * behind this node too; their bitmaps hold the blocks that the resync changed.
 *
 * Return: mask of the peers that turn out to be Outdated.
 */
u64 drbd_uuid_resync_finished(struct drbd_uuids *ids,
			      const struct drbd_uuid_env *env, int source,
			      u64 start, u64 dagtag)
{
	struct drbd_peer_uuids *view = env->peer[source].uuids;
	u64 inherit, behind = 0;
	u64 outdated = 0;
	u64 old = ids->current_uuid;
	bool same = drbd_uuid_equal(start, view->current_uuid);
	bool keep = drbd_uuid_keeps_unconfirmed(ids, env, view);
	int n;

	anticipate_bitmap_uuids(env, view);
	inherit = slots_to_inherit(ids, env, view, start);
	for (n = DRBD_HISTORY_UUIDS - 1; n >= 0; n--)
		drbd_uuid_push_history(ids, view->history[n]);
	for (n = 0; n < DRBD_NODES; n++) {
		drbd_uuid_push_history(ids, view->bitmap[n]);
		if (drbd_uuid_is_valid(view->bitmap[n]) &&
		    !peer_has_generation(&env->peer[n], view->current_uuid))
			behind |= drbd_node_mask(n);
	}
	for (n = 0; n < DRBD_NODES; n++) {
		u64 confirmed = drbd_uuid_last_confirmed(&ids->slots[n]);
		u64 own = ids->slots[n].uuid ?: old;

		if (n == ids->self)
			continue;
		if (!(ids->slots[n].flags & DRBD_MDF_HAVE_BITMAP)) {
			/* An empty slot would report a far node as in sync. */
			if (ids->slots[n].flags & DRBD_MDF_NODE_EXISTS &&
			    !env->peer[n].configured && !ids->slots[n].uuid &&
			    behind & drbd_node_mask(n))
				drbd_uuid_set_slot(ids, n, start, dagtag);
			continue;
		}
		if (!(behind & drbd_node_mask(n))) {
			drbd_uuid_replace_slot(ids, n, 0, dagtag);
			if (keep && !peer_has_generation(&env->peer[n], old))
				ids->slots[n].confirmed = confirmed;
			continue;
		}
		/*
		 * A bitmap UUID equal to the current one says that the node may
		 * have that generation. With an older one, drbd_uuid_rotate()
		 * would see no need for a new UUID before we write without that
		 * node. If the resync was within one generation, our old bitmap
		 * UUID stays valid.
		 */
		if (inherit & drbd_node_mask(n) ||
		    drbd_uuid_equal(view->bitmap[n], view->current_uuid))
			drbd_uuid_replace_slot(ids, n, view->bitmap[n], dagtag);
		else if (!same || !drbd_uuid_is_valid(ids->slots[n].uuid))
			drbd_uuid_replace_slot(ids, n, start, dagtag);
		/* The node may never have got the UUID that we inherit. */
		if (inherit & drbd_node_mask(n) && drbd_uuid_equal(own, start) &&
		    !drbd_uuid_equal(own, view->bitmap[n]))
			ids->slots[n].fallback = start;
		if (env->peer[n].configured &&
		    env->peer[n].disk >= DRBD_D_CONSISTENT &&
		    peer_behind_source(&env->peer[n], view, view->bitmap[n]))
			outdated |= drbd_node_mask(n);
	}
	drbd_uuid_set_current(ids, view->current_uuid, env->role);
	drbd_uuid_push_history(ids, old);
	/* The source may not know that an absent node has its generation. */
	ids->attached = ids->current_uuid;

	for (n = 0; n < DRBD_NODES; n++)
		view->bitmap[n] = n == ids->self ? 0 : ids->slots[n].uuid;
	view->dirty_bits = 0;
	memcpy(view->history, ids->history, sizeof(view->history));
	return outdated;
}

/*
 * On entering WFBitMapT: may the resync bring writes that other nodes with the
 * source's UUID lack? If so, the caller adds those nodes to
 * &drbd_uuid_env.owed. @role and @disk are the source's; @verified: all bits
 * are from online verify.
 *
 * Disks with the same current UUID can differ in the last writes of a Primary
 * that crashed or lost quorum or its connections. A resync within one
 * generation is about such writes, unless it repairs what online verify found.
 * A Primary and its neighbors also set DRBD_UUID_FLAG_PRIMARY_LOST_QUORUM for
 * ordinary writes that the peer has missed (see drbd_uuid_own_flags()), so that
 * flag only counts from a stable Secondary.
 */
bool drbd_uuid_inherits_writes(const struct drbd_uuids *ids,
			       const struct drbd_peer_uuids *source,
			       enum drbd_node_role role, enum drbd_disk disk,
			       bool verified)
{
	if (source->flags & DRBD_UUID_FLAG_CRASHED_PRIMARY ||
	    disk == DRBD_D_CONSISTENT)
		return true;
	if (drbd_uuid_equal(ids->current_uuid, source->current_uuid))
		return !verified;
	return role != DRBD_ROLE_PRIMARY &&
	       source->flags & DRBD_UUID_FLAG_STABLE &&
	       source->flags & DRBD_UUID_FLAG_PRIMARY_LOST_QUORUM;
}

/*
 * Mask of the nodes whose bits are mere leftovers of the finished resync. Call
 * after drbd_uuid_resync_finished(), if the disk becomes UpToDate.
 *
 * A sync target sets the bits of all slots for what it receives.
 * P_PEERS_IN_SYNC clears them, but is not sent for busy extents, nor about
 * nodes that are not connected to the source.
 *
 * While a Primary is connected, only UpToDate peers qualify. A node that the
 * Primary has lost keeps the current UUID until the next request, but may lack
 * a write that failed on it and that the resync has brought here. Without a
 * Primary, any node may lack the last writes of the former one. If the resync
 * is known to have brought those, @env->owed keeps the bits. Otherwise the
 * source still has its own bits for such writes, and ours can go. As a
 * precaution, those for a connected disk that is at least Consistent stay too,
 * but only from protocol 120 on: before that, no two-phase commit orders the
 * resyncs of blocks that turn out to differ. Those for an absent disk are in
 * the mask, but the caller leaves it to a recheck to clear them.
 *
 * If the Primary has no good disk, two peers that cannot reach each other
 * may still differ in the last writes of a former Primary. A source has no bits
 * left for the blocks that it has sent, so if a later one overwrites them, only
 * ours record the difference. From protocol 120 on, those for @env->sources
 * therefore stay. They cover no more than the later sources have sent. Keeping
 * those for other nodes too would make a new disk recheck the whole volume, so
 * that is only done for @env->unvouched, from which a source may differ.
 * The bits for a source that is Primary stay in any case: after an interrupted
 * resize, a later source can differ from it in the new area.
 *
 * Two Primaries can differ in a failed write until one is demoted and resynced.
 * If we have copied that write and are away by then, only our bits record it.
 */
u64 drbd_uuid_obsolete(const struct drbd_uuids *ids,
		       const struct drbd_uuid_env *env)
{
	bool primary = drbd_uuid_authoritative(env);
	bool diskless = primary && !drbd_uuid_good_primaries(env);
	u64 mask = 0;
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		const struct drbd_uuid_peer *peer = &env->peer[n];

		if (env->had_two_primaries && peer->role == DRBD_ROLE_PRIMARY &&
		    peer->proto >= DRBD_PROTO_KEEP_BITS)
			continue;
		if (diskless && env->unvouched & drbd_node_mask(n) &&
		    peer->proto >= DRBD_PROTO_KEEP_BITS)
			continue;
		if ((diskless || peer->role == DRBD_ROLE_PRIMARY) &&
		    env->sources & drbd_node_mask(n) &&
		    peer->proto >= DRBD_PROTO_KEEP_BITS)
			continue;
		if (ids->slots[n].flags & DRBD_MDF_HAVE_BITMAP &&
		    !ids->slots[n].uuid &&
		    (primary ? peer->disk == DRBD_D_UP_TO_DATE :
			       peer->disk < DRBD_D_CONSISTENT ||
			       peer->proto < DRBD_PROTO_KEEP_BITS))
			mask |= drbd_node_mask(n);
	}
	return env->role == DRBD_ROLE_PRIMARY ? 0 : mask & ~env->owed;
}

/* True if neither node knows the other's current UUID */
static bool uuids_diverged(const struct drbd_uuids *ids,
			   const struct drbd_peer_uuids *view)
{
	return !drbd_uuid_unset(ids->current_uuid) &&
	       !drbd_uuid_unset(view->current_uuid) &&
	       !drbd_uuid_known(ids, view->current_uuid) &&
	       !drbd_peer_has_uuid(view, ids->current_uuid);
}

/*
 * Does node N, with the UUIDs @view, conflict with an UpToDate peer P that is
 * ahead of this disk? If N has diverged from P, a resync from N would leave two
 * connected UpToDate disks with different data. An N that is merely older
 * conflicts if we are Primary, as we have exposed the data of P, or if N is
 * (@primary), as N would outdate P and go on without the writes on P.
 */
bool drbd_uuid_peer_forks(const struct drbd_uuids *ids,
			  const struct drbd_uuid_env *env,
			  const struct drbd_peer_uuids *view, bool primary)
{
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		const struct drbd_peer_uuids *good = env->peer[n].uuids;

		if (!good || env->peer[n].disk != DRBD_D_UP_TO_DATE ||
		    drbd_uuid_known(ids, good->current_uuid) ||
		    drbd_peer_has_uuid(view, good->current_uuid))
			continue;
		if (primary || env->role == DRBD_ROLE_PRIMARY ||
		    !drbd_peer_has_uuid(good, view->current_uuid))
			return true;
	}
	return false;
}

/*
 * Has peer @node yet to report that it adopted the new UUID of a Primary?
 * Comparing UUIDs now would make this node its source.
 */
bool drbd_uuid_report_pending(const struct drbd_uuids *ids,
			      const struct drbd_uuid_env *env, int node)
{
	const struct drbd_peer_uuids *view = env->peer[node].uuids;

	return (env->role == DRBD_ROLE_PRIMARY || !drbd_uuid_stable(env)) &&
	       !ids->slots[node].uuid &&
	       !drbd_peer_has_uuid(view, ids->current_uuid) &&
	       drbd_uuid_known(ids, view->current_uuid);
}

/*
 * Mask of the paused sync sources and UpToDate peers that this node now has a
 * split brain with; the caller disconnects them. @ids is from after
 * drbd_uuid_resync_finished(), @env from before the end of the resync.
 *
 * An old disk can be the target of two nodes that have diverged from it. If it
 * resynced from both in turn, both would count as ancestors of its data, and
 * the split brain would never be detected.
 */
u64 drbd_uuid_split_sources(const struct drbd_uuids *ids,
			    const struct drbd_uuid_env *env)
{
	u64 mask = 0;
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		const struct drbd_uuid_peer *peer = &env->peer[n];

		if (peer->configured && peer->uuids &&
		    (peer->repl == DRBD_R_PAUSED_SYNC_T ||
		     peer->disk == DRBD_D_UP_TO_DATE) &&
		    uuids_diverged(ids, peer->uuids))
			mask |= drbd_node_mask(n);
	}
	return mask;
}

/* Equal current UUIDs, and not because either node is a sync target */
static bool same_generation(const struct drbd_uuids *ids,
			    const struct drbd_uuid_env *env, int from)
{
	const struct drbd_peer_uuids *view = env->peer[from].uuids;
	u64 flags = view->flags;
	u64 own = drbd_uuid_to_send(ids, env, from, &flags);

	return drbd_uuid_equal(view->current_uuid, own) &&
	       !(flags & DRBD_UUID_FLAG_SYNC_TARGET);
}

/*
 * Did either node miss the end of a resync? Called when the UUIDs of @from
 * arrive in a handshake; the result is valid until its state is processed.
 * @comm is what this node has sent. If neither has bits set, the bitmap UUID is
 * simply cleared, in @ids and @comm; but a peer before protocol 124 expects a
 * resync even then.
 */
enum drbd_missed_end drbd_uuid_detect_missed(struct drbd_uuids *ids,
					     const struct drbd_uuid_env *env,
					     int from,
					     struct drbd_uuids_sent *comm)
{
	const struct drbd_peer_uuids *view = env->peer[from].uuids;
	u64 mine = comm->bitmap_uuid;
	u64 theirs = view->bitmap[ids->self];
	bool bits = comm->bits || view->dirty_bits;
	bool mark = bits || env->peer[from].proto < 124;

	if (!same_generation(ids, env, from))
		return DRBD_MISSED_NONE;
	if (!mine && drbd_uuid_is_valid(theirs) &&
	    !drbd_uuid_equal(theirs, ids->current_uuid))
		return mark ? DRBD_MISSED_PEER : DRBD_MISSED_NONE;
	if (theirs || !drbd_uuid_is_valid(mine) ||
	    drbd_uuid_equal(mine, ids->current_uuid))
		return DRBD_MISSED_NONE;
	if (!bits) {
		drbd_uuid_replace_slot(ids, from, 0, 0);
		comm->bitmap_uuid = 0;
	}
	return mark ? DRBD_MISSED_SOURCE : DRBD_MISSED_NONE;
}

/* Find a slot with bitmap UUID @uuid, preferring one with a bitmap. */
static int uuid_find_slot(const struct drbd_uuids *ids, u64 uuid)
{
	int found = DRBD_NO_NODE;
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		const struct drbd_uuid_slot *slot = &ids->slots[n];

		if (n == ids->self || !drbd_uuid_is_valid(slot->uuid) ||
		    !drbd_uuid_equal(slot->uuid, uuid))
			continue;
		if (slot->flags & DRBD_MDF_HAVE_BITMAP)
			return n;
		if (found == DRBD_NO_NODE)
			found = n;
	}
	return found;
}

/*
 * Give node @to the bitmap UUID and the bits of node @from. If @from has no
 * complete bitmap, leave @to alone, which at worst resyncs too much. Likewise
 * while either slot waits for the bits of an earlier copy, which
 * DRBD_MDF_PEER_FULL_SYNC indicates.
 */
static void uuid_copy_slot(struct drbd_uuids *ids, int from, int to,
			   u64 partial, struct drbd_bitmap_moves *moves)
{
	bool has_bitmap = ids->slots[to].flags & DRBD_MDF_HAVE_BITMAP;

	if (has_bitmap && (!(ids->slots[from].flags & DRBD_MDF_HAVE_BITMAP) ||
			   (partial & drbd_node_mask(from))))
		return;
	if ((ids->slots[from].flags | ids->slots[to].flags) &
	    DRBD_MDF_PEER_FULL_SYNC)
		return;
	drbd_uuid_replace_slot(ids, to, ids->slots[from].uuid,
			       ids->slots[from].dagtag);
	moves->changed |= drbd_node_mask(to);
	if (has_bitmap)
		moves->copies[moves->nr_copies++] =
			(struct drbd_uuid_copy) { from, to };
}

/*
 * Does the sender report that node @n has the sender's generation? For the
 * sender itself, its bitmap UUID for this node tells.
 */
static bool reported_in_sync(const struct drbd_peer_uuids *view, int from,
			     int self, int n, bool same)
{
	return !view->bitmap[n] || (n == from && same && !view->bitmap[self]);
}

/*
 * A third node may have no bitmap UUID for an Inconsistent disk that has missed
 * its generation. So while the peer's own state or UUIDs disagree, its bits
 * must stay: a resync that needs them may be about to start. After an I/O
 * error, only the state does.
 */
static bool peer_reports_lag(const struct drbd_uuids *ids,
			     const struct drbd_uuid_peer *peer)
{
	const struct drbd_peer_uuids *view = peer->uuids;

	if (drbd_uuid_connected(peer) && peer->disk == DRBD_D_INCONSISTENT)
		return true;
	return view &&
	       (view->flags & DRBD_UUID_FLAG_INCONSISTENT ||
		!drbd_uuid_equal(view->current_uuid, ids->current_uuid));
}

/*
 * Node @n has the generation of @from. Even if that is the local one, its bits
 * must stay if they may stand for differences within the generation: a
 * Primary's writes since it lost the node, the last writes of a crashed
 * Primary, or parts that an Inconsistent or Outdated disk lacks. The same goes
 * for a sender that has lost the Primary or has bits for us, and for nodes
 * synced from it. A disk that is detached or attaching has had no resync: it
 * has stored this UUID just as it failed, and has missed the writes since.
 */
static void uuid_node_resynced(struct drbd_uuids *ids,
			       const struct drbd_uuid_env *env, int from, int n,
			       bool same, u64 partial,
			       struct drbd_bitmap_moves *moves)
{
	bool detached = drbd_uuid_connected(&env->peer[n]) &&
			env->peer[n].disk < DRBD_D_INCONSISTENT;
	int found;

	if (same) {
		drbd_uuid_replace_slot(ids, n, 0, 0);
		moves->changed |= drbd_node_mask(n);
		if (n != from && !detached && env->role != DRBD_ROLE_PRIMARY &&
		    env->disk > DRBD_D_OUTDATED &&
		    env->peer[from].disk != DRBD_D_OUTDATED &&
		    env->peer[from].disk != DRBD_D_CONSISTENT &&
		    !env->peer[from].uuids->dirty_bits &&
		    !(env->owed & drbd_node_mask(n))) {
			if (peer_reports_lag(ids, &env->peer[n]))
				moves->obsolete |= drbd_node_mask(n);
			else
				moves->clear |= drbd_node_mask(n);
		}
		/* A third node has resynced the sender; its P_STATE follows. */
		if (n == from && env->role != DRBD_ROLE_PRIMARY &&
		    env->disk == DRBD_D_UP_TO_DATE &&
		    env->peer[n].repl == DRBD_R_ESTABLISHED &&
		    env->peer[n].disk == DRBD_D_INCONSISTENT &&
		    !(env->owed & drbd_node_mask(n)))
			moves->obsolete |= drbd_node_mask(n);
		return;
	}
	/* A sync target may yet lose its source. */
	if (env->peer[from].uuids->flags & DRBD_UUID_FLAG_SYNC_TARGET)
		return;
	/* A running resync uses the sender's slot. */
	if (n == from && env->peer[from].repl > DRBD_R_ESTABLISHED)
		return;
	/*
	 * Use our slot for that generation if it is later. The dagtags alone do
	 * not tell, as they can be from different Primaries.
	 */
	found = uuid_find_slot(ids, env->peer[from].uuids->current_uuid);
	if (found != DRBD_NO_NODE && found != n &&
	    drbd_peer_has_uuid(env->peer[from].uuids, ids->slots[n].uuid) &&
	    (s64)(ids->slots[found].dagtag - ids->slots[n].dagtag) > 0)
		uuid_copy_slot(ids, found, n, partial, moves);
}

/**
 * drbd_uuid_detect_finished() - detect resyncs that ended between other nodes
 * @ids: the UUID set
 * @env: peer states
 * @from: node id of the peer whose UUIDs arrived; nothing is detected during a
 *	handshake within one generation
 * @partial: mask of the nodes whose bitmaps are incomplete, because some blocks
 *	were resynced to them since their bitmap UUID was set
 * @moves: returns what changed
 *
 * The caller updates the bitmaps and sends the new UUIDs. For a peer in the
 * handshake it also updates the record of what was sent, or that handshake
 * would restart. It sets DRBD_MDF_PEER_FULL_SYNC for the destination of a copy
 * until the bits are on disk, in case of a crash.
 */
void drbd_uuid_detect_finished(struct drbd_uuids *ids,
			       const struct drbd_uuid_env *env, int from,
			       u64 partial, struct drbd_bitmap_moves *moves)
{
	const struct drbd_peer_uuids *view = env->peer[from].uuids;
	bool same = same_generation(ids, env, from);
	int n;

	memset(moves, 0, sizeof(*moves));
	if (same && env->peer[from].repl == DRBD_R_OFF)
		return;
	for (n = 0; n < DRBD_NODES; n++) {
		const struct drbd_uuid_peer *peer = &env->peer[n];

		if (n == ids->self || !ids->slots[n].uuid ||
		    !(ids->slots[n].flags &
		      (DRBD_MDF_HAVE_BITMAP | DRBD_MDF_NODE_EXISTS)))
			continue;
		if (n != from && peer->configured &&
		    peer->repl > DRBD_R_ESTABLISHED)
			continue;
		/* Keep the slot if node n may miss the Primary's new UUID. */
		if (view->flags & DRBD_UUID_FLAG_NEW_DATAGEN && n != from &&
		    (view->node_mask & drbd_node_mask(n) ||
		     (peer->configured && ids->slots[n].fallback)))
			continue;
		if (reported_in_sync(view, from, ids->self, n, same))
			uuid_node_resynced(ids, env, from, n, same, partial,
					   moves);
	}
}

/*
 * Mask of the @weak nodes that this node resyncs from. Those resyncs must be
 * aborted: a Primary's peer acks set bits for data that a weak node lacks.
 */
u64 drbd_uuid_weak_sources(const struct drbd_uuid_env *env, u64 weak)
{
	u64 mask = 0;
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		const struct drbd_uuid_peer *peer = &env->peer[n];

		if (peer->configured && (weak & drbd_node_mask(n)) &&
		    drbd_repl_is_target(peer->repl))
			mask |= drbd_node_mask(n);
	}
	return mask;
}

/*
 * Has the Primary @from started the generation @uuid although all disks that
 * are not @weak, ours included, are Inconsistent or Outdated? It then takes one
 * of them for UpToDate, as the P_STATE that says otherwise is late. Our acks
 * would overtake that packet, and complete writes that a resync must undo.
 *
 * The state of a disk that we are not connected to is unknown. Assume the worst
 * only if the Primary can take ours for UpToDate, because that was our report
 * until recently (@was_up_to_date). The reconnect can cost the Primary quorum.
 */
bool drbd_uuid_no_disk_adopts(const struct drbd_uuids *ids,
			      const struct drbd_uuid_env *env, int from,
			      u64 uuid, u64 weak, bool was_up_to_date)
{
	int n;

	if (env->peer[from].role != DRBD_ROLE_PRIMARY ||
	    weak & drbd_node_mask(ids->self) ||
	    drbd_uuid_equal(uuid, env->peer[from].uuids->current_uuid) ||
	    !drbd_uuid_is_behind(ids, uuid))
		return false;
	for (n = 0; n < DRBD_NODES; n++) {
		const struct drbd_uuid_peer *peer = &env->peer[n];
		enum drbd_disk disk = n == ids->self ? env->disk : peer->disk;

		if (weak & drbd_node_mask(n))
			continue;
		if (n != ids->self && !drbd_uuid_connected(peer)) {
			if (was_up_to_date)
				continue;
			return false;
		}
		if (disk != DRBD_D_INCONSISTENT && disk != DRBD_D_OUTDATED)
			return false;
	}
	return true;
}

/*
 * Is @peer a Primary whose node_mask lists the weak nodes? In UUIDs that it
 * sent while it was unstable, the mask lists its Primary neighbors instead.
 */
static bool node_mask_is_weak(const struct drbd_uuid_peer *peer)
{
	return drbd_uuid_connected(peer) && peer->role == DRBD_ROLE_PRIMARY &&
	       peer->uuids &&
	       (peer->disk < DRBD_D_NEGOTIATING ||
		(peer->uuids->flags & DRBD_UUID_FLAG_STABLE));
}

/*
 * Mask of the nodes that miss the writes of the connected Primaries, except
 * those that have become UpToDate since.
 */
u64 drbd_uuid_reported_weak(const struct drbd_uuid_env *env)
{
	u64 weak = 0;
	u64 good = 0;
	int n;

	for (n = 0; n < DRBD_NODES; n++) {
		const struct drbd_uuid_peer *peer = &env->peer[n];

		if (!peer->configured)
			continue;
		if (peer->disk == DRBD_D_UP_TO_DATE)
			good |= drbd_node_mask(n);
		/* Without an UpToDate disk, a Primary lists itself too. */
		if (node_mask_is_weak(peer))
			weak |= peer->uuids->node_mask & ~drbd_node_mask(n);
	}
	return weak & ~good;
}

/*
 * Mask of the peers that get neither peer acks nor P_FLUSH_FORWARD from
 * @primary, as they are not connected to it. It lists them as weak, but they
 * may still be UpToDate: a Primary without data outdates no one. Skip a node
 * that has connected to it since. Such a node is unstable and names @primary as
 * its neighbor, or at least has its UUID and is no stable Secondary.
 */
u64 drbd_uuid_unreached_peers(const struct drbd_uuid_env *env, int primary)
{
	const struct drbd_peer_uuids *told = env->peer[primary].uuids;
	u64 mask = 0;
	int n;

	/* In the change that connects it, @env does not have its role yet. */
	if (!told || (drbd_uuid_connected(&env->peer[primary]) &&
		      !node_mask_is_weak(&env->peer[primary])))
		return 0;
	for (n = 0; n < DRBD_NODES; n++) {
		const struct drbd_peer_uuids *view = env->peer[n].uuids;
		bool stable, same;

		if (!view)
			continue;
		stable = view->flags & DRBD_UUID_FLAG_STABLE;
		same = drbd_uuid_equal(view->current_uuid, told->current_uuid);
		/* UUIDs in reply to an attach do not list the weak nodes. */
		if (!told->node_mask && stable && !same &&
		    env->peer[n].role == DRBD_ROLE_SECONDARY &&
		    drbd_peer_has_uuid(view, told->current_uuid))
			mask |= drbd_node_mask(n);
		if (!(told->node_mask & drbd_node_mask(n)))
			continue;
		if (!stable && view->node_mask & drbd_node_mask(primary))
			continue;
		if (!same || (stable && env->peer[n].role == DRBD_ROLE_SECONDARY))
			mask |= drbd_node_mask(n);
	}
	return mask;
}

/*
 * Is the peer UpToDate again? Because of its UUID, which now matches, this node
 * marked it Outdated at the end of a resync, or Consistent in distrust_peer().
 * The peer's own state never changed, so it reports nothing. Check when its
 * UUIDs arrive and when the local disk becomes UpToDate.
 */
bool drbd_uuid_peer_is_current(const struct drbd_uuids *ids,
			       enum drbd_disk disk,
			       const struct drbd_uuid_peer *peer,
			       enum drbd_disk reported)
{
	return disk == DRBD_D_UP_TO_DATE &&
	       (peer->disk == DRBD_D_OUTDATED ||
		peer->disk == DRBD_D_CONSISTENT) &&
	       peer->uuids && peer->repl == DRBD_R_ESTABLISHED &&
	       reported == DRBD_D_UP_TO_DATE &&
	       drbd_uuid_equal(ids->current_uuid, peer->uuids->current_uuid);
}

/* Does this node get the peer's writes or resync data? */
static bool repl_delivers_data(enum drbd_repl repl)
{
	return repl == DRBD_R_ESTABLISHED || repl == DRBD_R_WF_BITMAP_S ||
	       drbd_repl_in_resync(repl);
}

/*
 * A peer that is itself being resynced does not count as a stable source: the
 * resync from it is dropped when the one from the unstable source ends.
 */
static bool peer_is_stable_source(const struct drbd_uuid_peer *peer,
				  u64 authoritative, u64 two_primaries, int n)
{
	if (!peer->configured || !repl_delivers_data(peer->repl))
		return false;
	if (authoritative & drbd_node_mask(n))
		return true;
	if (peer->role == DRBD_ROLE_PRIMARY &&
	    !(two_primaries & drbd_node_mask(n)))
		return true;
	return drbd_repl_is_target(peer->repl) &&
	       peer->disk == DRBD_D_UP_TO_DATE && peer->uuids &&
	       (peer->uuids->flags & DRBD_UUID_FLAG_STABLE);
}

/*
 * An unstable @source may lack its Primary's latest writes. Do we get them
 * anyway, because we are that Primary or from another peer? The UUIDs of
 * @source must have been received. @two_primaries is the mask of peers that
 * may be one of two Primaries.
 */
bool drbd_sync_stable_source(const struct drbd_uuid_env *env, int self,
			     int source, u64 two_primaries)
{
	const struct drbd_peer_uuids *view = env->peer[source].uuids;
	u64 authoritative =
		view->flags & DRBD_UUID_FLAG_STABLE ? 0 : view->node_mask;
	int n;

	/* Getting the writes of one of two Primaries is not enough. */
	if (hweight64(authoritative) > 1 &&
	    authoritative & ~drbd_uuid_authoritative(env) &
	    ~drbd_node_mask(self))
		return false;
	if (authoritative & drbd_node_mask(self))
		return true;
	for (n = 0; n < DRBD_NODES; n++) {
		if (n != source &&
		    peer_is_stable_source(&env->peer[n], authoritative,
					  two_primaries, n))
			return true;
	}
	return false;
}

/*
 * Does peer @node lack the generation of a Primary neighbor? It may consider
 * itself UpToDate, e.g. after an attach without a connection to that Primary.
 * Its sync target must not: the resync may have undone the Primary's writes,
 * and the disk would adopt the next UUID without the data of this one.
 */
bool drbd_uuid_peer_lags(const struct drbd_uuid_env *env, int node)
{
	const struct drbd_peer_uuids *view = env->peer[node].uuids;
	int n;

	for (n = 0; view && n < DRBD_NODES; n++) {
		const struct drbd_uuid_peer *peer = &env->peer[n];

		if (drbd_uuid_connected(peer) &&
		    peer->role == DRBD_ROLE_PRIMARY && peer->uuids &&
		    !drbd_uuid_unset(peer->uuids->current_uuid) &&
		    !drbd_peer_has_uuid(view, peer->uuids->current_uuid))
			return true;
	}
	return false;
}

/*
 * Is the source of our last resync being overwritten within that generation, or
 * has it been? What we have copied from it is then no better than it was.
 */
bool drbd_uuid_source_overwritten(const struct drbd_uuids *ids,
				  const struct drbd_uuid_env *env)
{
	const struct drbd_uuid_peer *source;

	if (!env->stable_source)
		return false;
	source = &env->peer[__ffs64(env->stable_source)];
	return drbd_uuid_connected(source) && source->uuids &&
	       drbd_uuid_equal(source->uuids->current_uuid, ids->current_uuid) &&
	       (source->disk == DRBD_D_INCONSISTENT || source->uuids->dirty_bits);
}
