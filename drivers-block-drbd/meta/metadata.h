/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Per-volume metadata: disk references, UUIDs, the superblock and disk errors
 */
#ifndef DRBD_METADATA_H
#define DRBD_METADATA_H

#include "../state/connection.h"
#include "../state/device.h"
#include "backing.h"
#include "bitmap_rules.h"
#include "uuid_rules.h"

/**
 * struct drbd_meta_ops - calls from meta/ to the layers above
 * @abort_requests: the disk has failed and its I/O may never complete; let the
 *   requests complete without it. Any context.
 * @schedule_resync_request: the state changed; ask a peer for a resync if the
 *   disk needs one. Called under the state lock.
 * @both_up_to_date: our disk and that of the node are UpToDate and Established.
 *   Called under the state lock.
 */
struct drbd_meta_ops {
	void (*abort_requests)(struct drbd_device *dev);
	void (*schedule_resync_request)(struct drbd_device *dev);
	void (*both_up_to_date)(struct drbd_device *dev, int node);
};

extern const struct drbd_meta_ops *drbd_meta_ops;

bool drbd_get_ldev(struct drbd_device *dev);
void drbd_put_ldev(struct drbd_device *dev);
u64 drbd_volume_max_size_with(struct drbd_device *dev,
			      struct drbd_md_layout layout);
u64 drbd_volume_max_size(struct drbd_device *dev);
u64 drbd_volume_out_of_sync(struct drbd_device *dev, int node_id);

void drbd_volume_uuid_env(struct drbd_device *dev, struct drbd_uuid_env *env);
void drbd_volume_refresh_uuids(struct drbd_device *dev, unsigned int d);
void drbd_predict_peer_disk(struct drbd_peer_device *pd);
u64 drbd_bm_partial_nodes(const struct drbd_device *dev);
void drbd_uuid_mark_settled(struct drbd_peer_device *pd, bool got_stable);
void drbd_device_state_changed(struct drbd_device *dev);
void drbd_device_bits_set(struct drbd_device *dev, u32 slots);
bool drbd_uuids_frozen(struct drbd_device *dev);

int drbd_md_write_superblock(struct drbd_device *dev,
			     struct drbd_backing *backing, bool moving);
void drbd_md_sync_backing(struct drbd_device *dev,
			  struct drbd_backing *backing);
void drbd_md_sync(struct drbd_device *dev);
void drbd_md_sync_all(struct drbd_resource *res);
void drbd_write_bitmaps(struct drbd_resource *res);
void drbd_fail_disk(struct drbd_device *dev);
void drbd_handle_io_error(struct drbd_device *dev);
bool drbd_volume_abort_disk(struct drbd_device *dev);
void drbd_fail_hung_disk(struct drbd_device *dev);

/* I/O in flight on the backing device. */
static inline unsigned int drbd_device_lower_pending(struct drbd_device *dev)
{
	lockdep_assert_held(&dev->res->st.lock);
	return atomic_read(&dev->local_bios) + drbd_device_direct_reads(dev) +
	       (dev->backing ? READ_ONCE(dev->backing->in_flight) : 0);
}

#endif
