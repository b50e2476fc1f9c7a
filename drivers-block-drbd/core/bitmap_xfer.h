/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Bitmap exchange: encoding a bitmap slot into packets and back
 *
 * A transfer is unidirectional. The caller holds the bitmap's bulk lock, so
 * that the slot does not change while it is sent. Finding a run may scan the
 * whole slot; do not hold a spinlock.
 */
#ifndef DRBD_CORE_BITMAP_XFER_H
#define DRBD_CORE_BITMAP_XFER_H

#include <linux/types.h>

#include "bitmap.h"
#include "bitmap_code.h"

/* Maximum packet size, including the header */
#define DRBD_BM_PACKET_MAX	4096

/* First protocol version with P_COMPRESSED_BITMAP */
#define DRBD_PROTO_RLE_MIN	90

/**
 * enum drbd_bm_mode - how to send a bitmap
 * @DRBD_BM_PLAIN: never compressed
 * @DRBD_BM_RLE_IF_SMALLER: each packet compressed if that makes it smaller
 * @DRBD_BM_RLE: always compressed
 */
enum drbd_bm_mode {
	DRBD_BM_PLAIN,
	DRBD_BM_RLE_IF_SMALLER,
	DRBD_BM_RLE,
};

/**
 * enum drbd_bm_packet - what to send next
 * @DRBD_BM_SEND_PLAIN: P_BITMAP; an empty one terminates the transfer
 * @DRBD_BM_SEND_RLE: P_COMPRESSED_BITMAP
 * @DRBD_BM_SEND_NOTHING: the transfer is complete
 *
 * The first two also index the statistics in &struct drbd_bm_xfer.
 */
enum drbd_bm_packet {
	DRBD_BM_SEND_PLAIN,
	DRBD_BM_SEND_RLE,
	DRBD_BM_SEND_NOTHING,
};

/* Errors in a received packet, see drbd_bm_fault_text() */
enum drbd_bm_fault_kind {
	DRBD_BM_FINE,
	DRBD_BM_WRONG_SIZE,
	DRBD_BM_NO_CODE,
	DRBD_BM_TOO_LONG,
	DRBD_BM_UNKNOWN_ENCODING,
	DRBD_BM_BROKEN_CODE,
	DRBD_BM_OVERFLOW,
	DRBD_BM_TOO_LATE,
};

/* For the log: the value received, and the expected value or limit */
struct drbd_bm_fault {
	enum drbd_bm_fault_kind kind;
	u64 got;
	u64 want;
};

/**
 * struct drbd_bm_xfer - a bitmap being sent or received
 * @bits: bits to transfer, of 4 KiB each
 * @words: the same in 64-bit words
 * @pos: the next bit
 * @word: the next word, for a plain packet
 * @header: packet header size, 8 or 16 bytes
 * @chunk: words that fit into a plain packet
 * @shift: log2 of the local bytes per bit
 * @unit: the larger of @shift and the peer's
 * @mode: how to send
 * @done: the transfer is complete
 * @packets: number of plain and of compressed packets so far
 * @bytes: bytes of these packets, headers included
 * @reader: the compressed packet being received
 */
struct drbd_bm_xfer {
	u64 bits;
	u64 words;
	u64 pos;
	u64 word;
	unsigned int header;
	unsigned int chunk;
	u8 shift;
	u8 unit;
	enum drbd_bm_mode mode;
	bool done;
	u64 packets[2];
	u64 bytes[2];
	struct drbd_rle_reader reader;
};

enum drbd_bm_mode drbd_bm_xfer_mode(bool use_rle, unsigned int agreed, unsigned int shift,
				    unsigned int peer_shift);
void drbd_bm_tx_start(struct drbd_bm_xfer *xfer, const struct drbd_bm_layout *layout,
		      unsigned int header, enum drbd_bm_mode mode, unsigned int peer_shift);
enum drbd_bm_packet drbd_bm_tx_next(struct drbd_bm_xfer *xfer, const struct drbd_bitmap *bm,
				    int slot, u8 *body, unsigned int *size);

void drbd_bm_rx_start(struct drbd_bm_xfer *xfer, const struct drbd_bm_layout *layout,
		      unsigned int header);
int drbd_bm_rx_plain(struct drbd_bm_xfer *xfer, struct drbd_bitmap *bm, int slot,
		     const u8 *body, unsigned int size, struct drbd_bm_fault *fault);
int drbd_bm_rx_rle(struct drbd_bm_xfer *xfer, const u8 *body, unsigned int size,
		   struct drbd_bm_fault *fault);
int drbd_bm_rx_rle_next(struct drbd_bm_xfer *xfer, struct drbd_bm_range *set,
			struct drbd_bm_fault *fault);

u64 drbd_bm_xfer_plain_bytes(const struct drbd_bm_xfer *xfer);
unsigned int drbd_bm_xfer_saved(const struct drbd_bm_xfer *xfer);
const char *drbd_bm_fault_text(enum drbd_bm_fault_kind kind);

#endif
