/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Stands in for block/blk.h: what the kernel's block/blk-settings.c needs
 */
#ifndef SIM_BLK_H
#define SIM_BLK_H

#define BLK_DEF_MAX_SECTORS_CAP		(SZ_4M >> SECTOR_SHIFT)
#define BLK_MIN_SEGMENT_SIZE		4096
#define VM_READAHEAD_PAGES		(SZ_128K / PAGE_SIZE)
#define BLK_INTEGRITY_NOVERIFY		0x01
#define BLK_INTEGRITY_NOGENERATE	0x02
#define BLK_INTEGRITY_REF_TAG		0x04
#define BLK_INTEGRITY_STACKED		0x08
#define BLK_INTEGRITY_DEVICE_CAPABLE	0x10
#define BLK_SPLIT_INTERVAL_CAPABLE	0x20

struct backing_dev_info {
	unsigned long ra_pages, io_pages;
};

struct t10_pi_tuple {};
struct crc64_pi_tuple {};

#define rq_qos_queue_depth_changed(q)	((void)(q))

int blk_set_default_limits(struct queue_limits *lim);
unsigned int blk_mq_freeze_queue(struct request_queue *q);
void blk_mq_unfreeze_queue(struct request_queue *q, unsigned int memflags);

#endif
