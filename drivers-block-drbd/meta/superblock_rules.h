/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Metadata geometry and the superblock
 */
#ifndef DRBD_SUPERBLOCK_RULES_H
#define DRBD_SUPERBLOCK_RULES_H

#include <linux/bits.h>
#include <linux/log2.h>

#include "../proto/names.h"
#include "../state/flag_rules.h"
#include "../state/meta_types.h"
#include "../state/option_rules.h"

/* I/O size of the superblock and the activity log */
#define DRBD_MD_BLOCK_SIZE	4096
#define DRBD_MD_BLOCK_SECT	8

/*
 * Special values of meta_dev_idx. A value of 0 or more selects one of the
 * "indexed slots" on an external device that several volumes can share.
 */
#define DRBD_MD_IDX_INTERNAL	(-1)
#define DRBD_MD_IDX_FLEX_EXT	(-2)	/* all of an external device */
#define DRBD_MD_IDX_FLEX_INT	(-3)	/* same as DRBD_MD_IDX_INTERNAL */

/* An indexed slot is 128 MiB with a fixed layout. */
#define DRBD_MD_SLOT_SECT	262144
#define DRBD_MD_SLOT_AL_OFFSET	8
#define DRBD_MD_SLOT_BM_OFFSET	72

#define DRBD_MD_MIN_SECT	2048

#define DRBD_BM_BLOCK_MIN	4096
#define DRBD_BM_BLOCK_MAX	1048576

/* Size of the activity log: 32 KiB to 16 GiB. */
#define DRBD_AL_BLOCKS_MIN	8
#define DRBD_AL_BLOCKS_MAX	4194304

/* Largest device: 1 PiB, if its bitmap can be held in memory */
#define DRBD_MAX_SECTORS	BIT_ULL(41)
/* Most bits per bitmap slot on 32-bit architectures */
#define DRBD_MAX_BIT_32		0xffff7fffU

/* Absolute location of the metadata, in sectors */
struct drbd_md_area {
	s64 superblock;
	s64 al;
	s64 bitmap;
	s64 bitmap_sectors;
	s64 first;	/* if internal, also the usable capacity */
	s64 last;
};

static inline bool drbd_md_internal(int idx)
{
	return idx == DRBD_MD_IDX_INTERNAL || idx == DRBD_MD_IDX_FLEX_INT;
}

/* log2 of the sectors per bitmap bit */
static inline unsigned int drbd_md_bit_shift(u32 bytes_per_bit)
{
	return ilog2(bytes_per_bit) - DRBD_SECTOR_SHIFT;
}

/* Size of the activity log in 4 KiB blocks */
static inline u64 drbd_md_al_blocks(const struct drbd_md_layout *layout)
{
	return (u64)layout->al_stripes * layout->al_stripe_size_4k;
}

u64 drbd_md_bits(u64 sectors, u32 bytes_per_bit);
u64 drbd_md_bitmap_sectors(u64 sectors, u32 peers, u32 bytes_per_bit);
u64 drbd_md_bits_per_slot(u64 bitmap_sectors, u32 peers);
u64 drbd_md_max_sectors(u32 bytes_per_bit, unsigned int bits_per_long);

u64 drbd_md_min_sectors(int idx);
int drbd_md_sb_sector(int idx, u64 md_capacity, u64 *sector);
int drbd_md_calc_layout(int idx, u64 md_capacity,
			struct drbd_md_layout *layout);
void drbd_md_calc_area(int idx, u64 md_capacity,
		       const struct drbd_md_layout *layout,
		       struct drbd_md_area *area);
u64 drbd_md_calc_capacity(int idx, u64 backing_capacity, u64 md_capacity,
			  const struct drbd_md_layout *layout,
			  unsigned int bits_per_long);

bool drbd_md_striping_valid(u32 al_stripes, u32 al_stripe_size_4k);

void drbd_sb_decode_v09(const void *block, struct drbd_sb *sb);
void drbd_sb_encode_v09(const struct drbd_sb *sb, bool have_bitmap,
			void *block);
void drbd_sb_decode_v08(const void *block, int node_id, struct drbd_sb *sb);
u32 drbd_sb_flags_to_v08(u32 device_flags, u32 peer_flags);

u32 drbd_sb_vacant_slots(const struct drbd_sb *sb);
u32 drbd_sb_vacated_slots(const struct drbd_sb *sb);
void drbd_sb_record_bitmap(struct drbd_sb *sb);
u32 drbd_sb_bitmap_growth(const struct drbd_sb *sb);

void drbd_sb_encode(const struct drbd_sb *sb, bool have_bitmap, void *block);

#define DRBD_MD_ERROR_TEXT_LEN	288

struct drbd_md_error_info {
	enum drbd_ret err;
	char text[DRBD_MD_ERROR_TEXT_LEN];
};

/* What an attaching disk is checked against; sizes are in sectors */
struct drbd_md_attach {
	int idx;		/* checked by drbd_md_check_device() */
	u64 backing_capacity;
	u64 md_capacity;
	unsigned int bits_per_long;	/* BITS_PER_LONG, except in tests */
	bool v08_allowed;	/* accept the format of DRBD 8.4 */
	int node_id;		/* local node id, or -1 if not yet known */
	bool bitmap;		/* the disk option "bitmap" */
	u64 disk_size;		/* configured size, or 0 */
	u64 virtual_size;	/* size of the DRBD device, or 0 */
	u64 peers;		/* mask of the configured peers */
	u64 bitmap_peers;	/* those of them that need a bitmap slot */
	bool primary;
	u64 exposed_uuid;	/* of the data last shown to openers, or 0 */
	bool peer_up_to_date;	/* any peer has an UpToDate disk */
};

/* These return 0, or an &enum drbd_ret and fill in @info. */
int drbd_md_check_device(int idx, bool same_device,
			 struct drbd_md_error_info *info);
int drbd_md_check_layout(int idx, u64 md_capacity, const struct drbd_sb *sb,
			 struct drbd_md_error_info *info);
int drbd_md_decode_and_check(const void *block,
			     const struct drbd_md_attach *attach,
			     struct drbd_sb *sb,
			     struct drbd_md_error_info *info);
int drbd_md_check_attach(const struct drbd_sb *sb,
			 const struct drbd_md_attach *attach,
			 struct drbd_md_error_info *info);
int drbd_md_check_shrink(const struct drbd_sb *sb, u64 new_size, u64 disk_size,
			 struct drbd_md_error_info *info);

bool drbd_md_degraded(u32 flags, u32 peer_flags, enum drbd_node_role role);

u32 drbd_md_flags_to_store(u32 stored, u32 flags, bool settled);
u32 drbd_md_lost_slots(const struct drbd_sb *sb);
u64 drbd_md_resync_peers(const struct drbd_sb *sb);
u64 drbd_md_excess_nodes(const struct drbd_sb *sb, int own_node_id,
			 u64 configured);

#endif
