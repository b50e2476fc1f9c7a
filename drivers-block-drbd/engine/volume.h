/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Per-volume metadata, bitmap slots, size and limits
 */
#ifndef DRBD_ENGINE_VOLUME_H
#define DRBD_ENGINE_VOLUME_H

#include "../core/bitmap_slots.h"
#include "../core/sizes.h"
#include "../core/uuid_need.h"
#include "connection.h"

/**
 * struct drbd_new_size - arguments of drbd_volume_resize()
 * @sectors: new size
 * @clean: the added area is identical on all nodes
 * @al_stripes: number of activity log stripes; 0 keeps the layout
 * @al_stripe_size_4k: stripe size in 4 KiB blocks
 */
struct drbd_new_size {
	u64 sectors;
	bool clean;
	u32 al_stripes;
	u32 al_stripe_size_4k;
};

bool drbd_volume_get_disk(struct drbd_device *dev);
void drbd_volume_put_disk(struct drbd_device *dev);
u64 drbd_volume_max_size(struct drbd_device *dev);
u64 drbd_volume_out_of_sync(struct drbd_device *dev, int node_id);

void drbd_volume_uuid_env(struct drbd_device *dev, struct drbd_uuid_env *env);
void drbd_volume_refresh_uuids(struct drbd_device *dev, unsigned int d);
u64 drbd_volume_uuid_flags(struct drbd_peer_device *pd);
void drbd_volume_foresee_disk(struct drbd_peer_device *pd);
u64 drbd_volume_partial(const struct drbd_device *dev);
void drbd_volume_settled(struct drbd_peer_device *pd, bool got_stable);
void drbd_volume_published(struct drbd_device *dev);
bool drbd_volume_uuids_held(struct drbd_device *dev);
void drbd_volume_need_event(struct drbd_device *dev, enum drbd_need_event event);
bool drbd_volume_new_uuid(struct drbd_device *dev, bool forced);

int drbd_volume_put_sb(struct drbd_device *dev, struct drbd_backing *backing, bool moving);
void drbd_volume_write_sb(struct drbd_device *dev, struct drbd_backing *backing);
void drbd_volume_sync(struct drbd_device *dev);
void drbd_volumes_sync(struct drbd_resource *res);
void drbd_volumes_write_bitmap(struct drbd_resource *res);
void drbd_volumes_twopc_ended(struct drbd_resource *res);
void drbd_volume_disk_error(struct drbd_device *dev);
void drbd_volume_io_error(struct drbd_device *dev);
void drbd_volume_release_disk(struct work_struct *work);
bool drbd_volume_abort_disk(struct drbd_device *dev);
void drbd_volume_give_up(struct drbd_device *dev);
int drbd_volume_check_limits(struct drbd_peer_device *pd, const struct drbd_wire_sizes *sizes);
void drbd_volume_limits(struct drbd_device *dev);
void drbd_volume_fix_block_size(struct drbd_device *dev, bool fixed);
u32 drbd_volume_max_bio(struct drbd_device *dev, unsigned int protocol);
int drbd_bitmap_alloc(struct drbd_bm_buffer *buffer, unsigned int from, unsigned int pages);
void drbd_bitmap_free(struct drbd_bm_buffer *buffer, unsigned int from, unsigned int pages);
int drbd_bitmap_enable(struct drbd_device *dev);
int drbd_volume_resize(struct drbd_device *dev, const struct drbd_new_size *to);
void drbd_volume_not_due(struct drbd_device *dev);
void drbd_slot_fill(struct drbd_device *dev, int slot, bool set);
void drbd_slot_drop_obsolete(struct drbd_device *dev, int slot);
void drbd_slots_obsolete(struct drbd_device *dev, u64 nodes);
void drbd_slot_set(struct drbd_device *dev, int slot, struct drbd_bm_range bits);
void drbd_slot_copy(struct drbd_device *dev, int from, int to);
void drbd_slot_merge(struct drbd_device *dev, int from, int to);
int drbd_volume_assign_slot(struct drbd_device *dev, int node);
int drbd_volume_forget_peer(struct drbd_device *dev, int node, u32 keep);
void drbd_volume_move_bitmaps(struct drbd_device *dev, const struct drbd_uuid_moves *moves);
int drbd_volume_clear_bitmap(struct drbd_device *dev);
void drbd_volume_skip_initial_sync(struct drbd_peer_device *pd);
void drbd_volume_apply_handshake(struct drbd_peer_device *pd,
				 const struct drbd_handshake_result *r);

#endif
