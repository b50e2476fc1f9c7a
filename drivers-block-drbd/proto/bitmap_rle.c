// SPDX-License-Identifier: GPL-2.0-only
/*
 * Run-length encoding of bitmaps with variable-length integers (VLI)
 *
 * Peers exchange bitmaps before each resync. Bitmaps are mostly long runs, but
 * random writes produce many short ones, and a device can have 2^38 blocks. A
 * run length therefore takes between 2 and 64 bits: a prefix gives the number
 * of data bits that follow. Data that does not compress is sent plain, so the
 * worst cases of this code do not matter.
 *
 * Both prefix and data are stored least significant bit first.
 */

#include <linux/array_size.h>
#include <linux/bits.h>
#include <linux/errno.h>
#include <linux/minmax.h>

#include "bitmap_rle.h"

/* Fields of the header byte */
#define RLE_PAD_SHIFT	4
#define RLE_PAD		0x07	/* after shifting */
#define RLE_FIRST_SET	0x80

/* One level of the code */
struct vli_level {
	u8 prefix;
	u8 prefix_bits;
	u8 data_bits;
	u64 base;	/* smallest number, encoded as data 0 */
};

static const struct vli_level levels[] = {
	{ 0x00, 1, 1, 1 },
	{ 0x01, 2, 1, 3 },
	{ 0x03, 3, 2, 5 },
	{ 0x07, 4, 3, 9 },
	{ 0x0f, 5, 5, 17 },
	{ 0x1f, 6, 8, 49 },
	{ 0x3f, 8, 13, 305 },
	{ 0x7f, 8, 21, 8497 },
	{ 0xbf, 8, 34, 2105649 },
	{ 0xff, 8, 56, 17181974833ULL },
};

/*
 * Returns the length of @code in bits (2 to 64), -EINVAL for 0, or -EOVERFLOW
 * above DRBD_RLE_RUN_MAX.
 */
int drbd_vli_encode(u64 value, u64 *code)
{
	const struct vli_level *level;
	int i;

	if (!value)
		return -EINVAL;
	if (value > DRBD_RLE_RUN_MAX)
		return -EOVERFLOW;
	for (i = ARRAY_SIZE(levels) - 1; value < levels[i].base; i--)
		;
	level = &levels[i];
	*code = (value - level->base) << level->prefix_bits | level->prefix;
	return level->prefix_bits + level->data_bits;
}

/* Returns the number of bits consumed, or -EINVAL if more than @available. */
int drbd_vli_decode(u64 code, unsigned int available, u64 *value)
{
	const struct vli_level *level = levels;
	unsigned int bits;

	/* The code is prefix-free and complete, so one level matches. */
	while ((code & ((1U << level->prefix_bits) - 1)) != level->prefix)
		level++;
	bits = level->prefix_bits + level->data_bits;
	if (bits > available)
		return -EINVAL;
	*value = level->base + (code >> level->prefix_bits &
				GENMASK_ULL(level->data_bits - 1, 0));
	return bits;
}

/*
 * @size must be at least 9 bytes, so that any single run fits. @first is the
 * value of the first run.
 */
void drbd_rle_writer_init(struct drbd_rle_writer *writer, u8 *body, size_t size,
			  bool first)
{
	*writer = (struct drbd_rle_writer) {
		.body = body,
		.room = 8 * (u64)(size - 1),
		.first = first,
	};
}

/* Append a run; runs alternate in value. Returns -ENOSPC if it does not fit. */
int drbd_rle_add(struct drbd_rle_writer *writer, u64 run)
{
	unsigned int offset, count;
	u64 code;
	int bits;
	u8 *p;

	bits = drbd_vli_encode(run, &code);
	if (bits < 0)
		return bits;
	if (writer->used + bits > writer->room)
		return -ENOSPC;

	for (; bits > 0; bits -= count, writer->used += count, code >>= count) {
		p = writer->body + 1 + writer->used / 8;
		offset = writer->used % 8;
		count = min(8 - offset, (unsigned int)bits);
		if (!offset)
			*p = 0;
		*p |= code << offset;
	}
	writer->total += run;
	return 0;
}

/* Length of the code, excluding the header byte */
size_t drbd_rle_code_bytes(const struct drbd_rle_writer *writer)
{
	return (writer->used + 7) / 8;
}

/* Write the header byte; needs at least one run. Returns the payload size. */
size_t drbd_rle_finish(struct drbd_rle_writer *writer)
{
	size_t bytes = drbd_rle_code_bytes(writer);
	unsigned int pad = 8 * bytes - writer->used;

	writer->body[0] = DRBD_RLE_VLI | pad << RLE_PAD_SHIFT |
			  (writer->first ? RLE_FIRST_SET : 0);
	return 1 + bytes;
}

int drbd_rle_reader_init(struct drbd_rle_reader *reader, const u8 *body,
			 size_t size)
{
	if (size < DRBD_RLE_BODY_MIN)
		return -ENODATA;
	if (DRBD_RLE_ENCODING(body[0]) != DRBD_RLE_VLI)
		return -EOPNOTSUPP;

	*reader = (struct drbd_rle_reader) {
		.code = body + 1,
		.bits = 8 * (u64)(size - 1) -
			(body[0] >> RLE_PAD_SHIFT & RLE_PAD),
		.set = body[0] & RLE_FIRST_SET,
	};
	return 0;
}

/* The next 64 bits, zero-padded beyond the end of the code */
static u64 rle_peek(const struct drbd_rle_reader *reader)
{
	u64 byte = reader->pos / 8, bytes = (reader->bits + 7) / 8;
	unsigned int offset = reader->pos % 8, i;
	u64 code = reader->code[byte] >> offset;

	for (i = 1; i <= 8 && byte + i < bytes && 8 * i - offset < 64; i++)
		code |= (u64)reader->code[byte + i] << (8 * i - offset);
	return code;
}

/* Returns 1 for a run, 0 at the end, or -EPROTO if the code is truncated. */
int drbd_rle_next(struct drbd_rle_reader *reader, bool *set, u64 *run)
{
	u64 left = reader->bits - reader->pos;
	int bits;

	if (!left)
		return 0;
	bits = drbd_vli_decode(rle_peek(reader), min_t(u64, left, 64), run);
	if (bits < 0)
		return -EPROTO;
	reader->pos += bits;
	*set = reader->set;
	reader->set = !reader->set;
	return 1;
}
