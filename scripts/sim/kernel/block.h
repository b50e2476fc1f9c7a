/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * The block layer's own headers, after what they mention in passing
 */
#ifndef SIM_BLOCK_H
#define SIM_BLOCK_H

#define CONFIG_BLOCK_HOLDER_DEPRECATED	1
#define UUID_STRING_LEN			36

struct attribute_group;
struct blk_zone;
struct file;
struct fwnode_handle;
struct inode;
struct io_comp_batch;
struct kstat;
struct path;

enum blk_zone_cond { BLK_ZONE_COND_NOT_WP };
enum rpm_status { RPM_ACTIVE };
enum rw_hint { WRITE_LIFE_NOT_SET };

struct super_block {
	struct block_device *s_bdev;
	unsigned char s_blocksize_bits;
};

#include <linux/blkdev.h>

#define __fput_sync	bdev_fput
/* There is no page cache. */
#define sync_blockdev(bdev)		might_sleep()
#define invalidate_bdev(bdev)		might_sleep()
#define unmap_mapping_range(...)	might_sleep()

#endif
