/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Rules for what peers tell each other before a resync
 */
#ifndef DRBD_EXCHANGE_RULES_H
#define DRBD_EXCHANGE_RULES_H

#include <linux/types.h>

#include "../meta/bitmap_rules.h"
#include "../meta/uuid_rules.h"
#include "../state/resync_types.h"

/*
 * Bitmap exchange
 *
 * A transfer is unidirectional. The bitmap may be resized between two packets,
 * but not while one is built or merged. No bits may be cleared in a slot that
 * is being sent; those that are set meanwhile reach the peer by other packets.
 * Finding a run may scan the whole slot; do not hold a spinlock.
 */

/* Maximum packet size, including the header */
#define DRBD_BM_PACKET_MAX	4096

/* First protocol version with P_COMPRESSED_BITMAP */
#define DRBD_PROTO_RLE_MIN	90

/*
 * What to send next. The first two also index the statistics in struct
 * drbd_bm_xfer.
 */
enum drbd_bm_packet {
	DRBD_BM_SEND_PLAIN, /* P_BITMAP; an empty one terminates the transfer */
	DRBD_BM_SEND_RLE,	/* P_COMPRESSED_BITMAP */
	DRBD_BM_SEND_NOTHING,	/* the transfer is complete */
};

/* An error in a packet, the value received, and the expected value or limit */
struct drbd_bm_fault {
	const char *text;
	u64 got;
	u64 want;
};

enum drbd_bm_mode drbd_bm_xfer_mode(bool use_rle, unsigned int agreed,
				    unsigned int shift,
				    unsigned int peer_shift);
void drbd_bm_tx_start(struct drbd_bm_xfer *xfer,
		      const struct drbd_bm_layout *layout, unsigned int header,
		      enum drbd_bm_mode mode, unsigned int peer_shift);
enum drbd_bm_packet drbd_bm_tx_next(struct drbd_bm_xfer *xfer,
				    const struct drbd_bitmap *bm, int slot,
				    u8 *body, unsigned int *size);

void drbd_bm_rx_start(struct drbd_bm_xfer *xfer,
		      const struct drbd_bm_layout *layout, unsigned int header);
int drbd_bm_rx_plain(struct drbd_bm_xfer *xfer, struct drbd_bitmap *bm,
		     int slot, const u8 *body, unsigned int size,
		     struct drbd_bm_fault *fault);
int drbd_bm_rx_rle(struct drbd_bm_xfer *xfer, const u8 *body, unsigned int size,
		   struct drbd_bm_fault *fault);
int drbd_bm_rx_rle_next(struct drbd_bm_xfer *xfer, struct drbd_bm_range *set,
			struct drbd_bm_fault *fault);

u64 drbd_bm_xfer_plain_bytes(const struct drbd_bm_xfer *xfer);
unsigned int drbd_bm_xfer_saved(const struct drbd_bm_xfer *xfer);

u64 drbd_uuid_resync_finished(struct drbd_uuids *ids,
			      const struct drbd_uuid_env *env, int source,
			      u64 start, u64 dagtag);
bool drbd_uuid_inherits_writes(const struct drbd_uuids *ids,
			       const struct drbd_peer_uuids *source,
			       enum drbd_node_role role, enum drbd_disk disk,
			       bool verified);
u64 drbd_uuid_obsolete(const struct drbd_uuids *ids,
		       const struct drbd_uuid_env *env);
bool drbd_uuid_known(const struct drbd_uuids *ids, u64 uuid);
bool drbd_uuid_is_behind(const struct drbd_uuids *ids, u64 seen);
bool drbd_uuid_peer_forks(const struct drbd_uuids *ids,
			  const struct drbd_uuid_env *env,
			  const struct drbd_peer_uuids *view, bool primary);
bool drbd_uuid_report_pending(const struct drbd_uuids *ids,
			      const struct drbd_uuid_env *env, int node);
u64 drbd_uuid_split_sources(const struct drbd_uuids *ids,
			    const struct drbd_uuid_env *env);
enum drbd_missed_end drbd_uuid_detect_missed(struct drbd_uuids *ids,
					     const struct drbd_uuid_env *env,
					     int from,
					     struct drbd_uuids_sent *comm);
void drbd_uuid_detect_finished(struct drbd_uuids *ids,
			       const struct drbd_uuid_env *env, int from,
			       u64 partial, struct drbd_bitmap_moves *moves);

u64 drbd_uuid_weak_sources(const struct drbd_uuid_env *env, u64 weak);
bool drbd_uuid_no_disk_adopts(const struct drbd_uuids *ids,
			      const struct drbd_uuid_env *env, int from,
			      u64 uuid, u64 weak, bool was_up_to_date);
u64 drbd_uuid_reported_weak(const struct drbd_uuid_env *env);
u64 drbd_uuid_unreached_peers(const struct drbd_uuid_env *env, int primary);
bool drbd_uuid_peer_is_current(const struct drbd_uuids *ids,
			       enum drbd_disk disk,
			       const struct drbd_uuid_peer *peer,
			       enum drbd_disk reported);
bool drbd_sync_stable_source(const struct drbd_uuid_env *env, int self,
			     int source, u64 two_primaries);
bool drbd_uuid_source_overwritten(const struct drbd_uuids *ids,
				  const struct drbd_uuid_env *env);
bool drbd_uuid_peer_lags(const struct drbd_uuid_env *env, int node);

#endif
