/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Run-length encoding of bitmaps with variable-length integers (VLI)
 */
#ifndef DRBD_BITMAP_RLE_H
#define DRBD_BITMAP_RLE_H

#include <linux/types.h>

/* Longest encodable run */
#define DRBD_RLE_RUN_MAX	0x100000400202130ULL

/* Encoding field of the header byte; only VLI is defined. */
#define DRBD_RLE_ENCODING(header)	((header) & 0x0f)
#define DRBD_RLE_VLI		2

/* Header byte plus at least one byte of code */
#define DRBD_RLE_BODY_MIN	2

struct drbd_rle_writer {
	u8 *body;	/* packet payload: the header byte, then the code */
	u64 room;	/* capacity for code, in bits */
	u64 used;	/* bits of code so far */
	bool first;	/* whether the first run is one of set bits */
	u64 total;	/* length of all runs so far */
};

struct drbd_rle_reader {
	const u8 *code;	/* the code, without the header byte */
	u64 bits;	/* its length in bits */
	u64 pos;	/* bits read so far */
	bool set;	/* whether the next run is one of set bits */
};

int drbd_vli_encode(u64 value, u64 *code);
int drbd_vli_decode(u64 code, unsigned int available, u64 *value);

void drbd_rle_writer_init(struct drbd_rle_writer *writer, u8 *body, size_t size,
			  bool first);
int drbd_rle_add(struct drbd_rle_writer *writer, u64 run);
size_t drbd_rle_code_bytes(const struct drbd_rle_writer *writer);
size_t drbd_rle_finish(struct drbd_rle_writer *writer);

int drbd_rle_reader_init(struct drbd_rle_reader *reader, const u8 *body,
			 size_t size);
int drbd_rle_next(struct drbd_rle_reader *reader, bool *set, u64 *run);

#endif
