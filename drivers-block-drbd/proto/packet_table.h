/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Table-driven description of all packets
 */
#ifndef DRBD_PACKET_TABLE_H
#define DRBD_PACKET_TABLE_H

#include "packets.h"

/* How a field is encoded */
enum drbd_wire_kind {
	DRBD_WIRE_UINT,		/* big-endian; the member is as wide */
	DRBD_WIRE_NODE,		/* signed, big-endian; the member is an s32 */
	DRBD_WIRE_OPAQUE,	/* bytes that are echoed unchanged */
	DRBD_WIRE_NAME,		/* algorithm name, padded with NULs */
	DRBD_WIRE_OV,		/* 64-bit magic for a u32 enum drbd_wire_ov */
	DRBD_WIRE_PAD,		/* sent as zeroes, ignored on receipt */
};

/* Valid values of a field */
enum drbd_wire_range {
	DRBD_WIRE_ANY,
	DRBD_WIRE_NOT_ZERO,
	DRBD_WIRE_BOOL,
	DRBD_WIRE_ABC,		/* replication protocol, 1 to 3 */
	DRBD_WIRE_AFTER_SB,	/* policy after a split brain, 0 to 12 */
	DRBD_WIRE_RESULT,	/* enum drbd_wire_ov */
	DRBD_WIRE_SECTORS,	/* up to DRBD_WIRE_MAX_SECTOR */
	DRBD_WIRE_BLOCK,	/* bytes, whole sectors, 512 to 1 MiB */
	DRBD_WIRE_LARGE,	/* likewise, 512 to 128 MiB */
	DRBD_WIRE_ACKED,	/* likewise, 0 to 128 MiB */
	DRBD_WIRE_QUEUE_BLOCK,	/* bytes, power of two of at least a sector */
	DRBD_WIRE_SHIFT,	/* shift of the size of bitmap blocks, 0 to 8 */
	DRBD_WIRE_NODE_ID,	/* 0 to 31 */
	DRBD_WIRE_NODE_OR_ALL,	/* 0 to 31, or DRBD_NO_NODE */
	DRBD_WIRE_NODES,	/* node mask without bits above 31 */
	DRBD_WIRE_WRITE_FLAGS,	/* enum drbd_wire_dp without DRBD_DP_WSAME */
	DRBD_WIRE_TRIM_FLAGS,	/* likewise, with DRBD_DP_DISCARD */
	DRBD_WIRE_ZERO_FLAGS,	/* likewise, with DRBD_DP_ZEROES */
	DRBD_WIRE_TWOPC_FLAGS,	/* with DRBD_WIRE_HAS_FLAGS */
	DRBD_WIRE_ENCODING,	/* header byte of a VLI-coded bitmap */
};

/* One field of the fixed part of a packet */
struct drbd_wire_field {
	const char *name;
	u16 offset;	/* in union drbd_wire_body */
	u8 width;	/* bytes in the packet */
	enum drbd_wire_kind kind;
	enum drbd_wire_range range;
	u8 since;	/* first protocol version with this field */
	u16 features;	/* present only with all of these features */
	u16 without;	/* present only with none of these features */
};

/* What follows the fixed part */
enum drbd_wire_tail {
	DRBD_WIRE_TAIL_NONE,
	DRBD_WIRE_TAIL_DATA,	/* optional digest, then whole sectors */
	DRBD_WIRE_TAIL_VERIFY,		/* digest of verify-alg */
	DRBD_WIRE_TAIL_CSUMS,		/* digest of csums-alg */
	DRBD_WIRE_TAIL_CHALLENGE,	/* random bytes */
	DRBD_WIRE_TAIL_RESPONSE,	/* response to a challenge */
	DRBD_WIRE_TAIL_NAME,		/* name of an algorithm and a NUL */
	DRBD_WIRE_TAIL_UUIDS,		/* bitmap UUIDs, then history UUIDs */
	DRBD_WIRE_TAIL_WORDS,		/* 64-bit words of a bitmap */
	DRBD_WIRE_TAIL_CODE,		/* code bytes of a compressed bitmap */
};

/* The object that a packet refers to */
enum drbd_wire_scope {
	DRBD_WIRE_CONNECTION,	/* the volume in the header is ignored */
	DRBD_WIRE_VOLUME,
	DRBD_WIRE_EITHER,	/* the volume in the header, if there is one */
};

/* Description of a packet type */
struct drbd_wire_packet {
	const char *name;
	u16 number;
	u8 stream;	/* mask of the streams on which it is allowed */
	u8 since;	/* first protocol version with this packet */
	u8 until;	/* last protocol version with this packet */
	u16 features;	/* required enum drbd_wire_feature */
	enum drbd_wire_scope scope;
	enum drbd_wire_tail tail;
	u8 tail_since;	/* first version with the tail */
	u8 nfields;
	/* the fixed part, in wire order */
	const struct drbd_wire_field *fields;
};

static inline bool drbd_wire_field_present(const struct drbd_wire_link *link,
					   const struct drbd_wire_field *field)
{
	return link->version >= field->since &&
	       !(link->features & field->without) &&
	       (link->features & field->features) == field->features;
}

/*
 * Packet numbers. 0xfff1 and 0xfff2, which open a socket, belong to the
 * transport; other missing ones are unused or obsolete. RS is resync, OV online
 * verify. *_DAGTAG_RE* and *_ID add a dagtag or block id to an older packet.
 */
enum drbd_wire_number {
	DRBD_P_DATA = 0x00,		/* replicated write */
	DRBD_P_DATA_REPLY = 0x01,
	DRBD_P_RS_DATA_REPLY = 0x02,	/* resync data */
	DRBD_P_BARRIER = 0x03,		/* closes a write epoch */
	DRBD_P_BITMAP = 0x04,	/* plain chunk of a bitmap, or its end */
	DRBD_P_UNPLUG_REMOTE = 0x07,	/* hint: submit plugged I/O */
	DRBD_P_DATA_REQUEST = 0x08,	/* remote read */
	DRBD_P_RS_DATA_REQUEST = 0x09,	/* resync request */
	DRBD_P_SYNC_PARAM = 0x0a,	/* resync rate, verify-alg */
	DRBD_P_PROTOCOL = 0x0b,		/* connection settings at connect */
	DRBD_P_UUIDS = 0x0c,		/* UUID set, 2-node format */
	DRBD_P_SIZES = 0x0d,		/* sizes and queue limits */
	DRBD_P_STATE = 0x0e,		/* state word */
	DRBD_P_SYNC_UUID = 0x0f,	/* new current UUID for the target */
	DRBD_P_AUTH_CHALLENGE = 0x10,
	DRBD_P_AUTH_RESPONSE = 0x11,
	DRBD_P_STATE_CHG_REQ = 0x12,	/* per-volume state change request */
	DRBD_P_PING = 0x13,		/* keep-alive */
	DRBD_P_PING_ACK = 0x14,
	DRBD_P_RECV_ACK = 0x15,		/* protocol B ack */
	DRBD_P_WRITE_ACK = 0x16,	/* protocol C ack */
	DRBD_P_RS_WRITE_ACK = 0x17,	/* before 122 also WRITE_ACK_IN_SYNC */
	DRBD_P_SUPERSEDED = 0x18,	/* 8.4: lost to a concurrent write */
	DRBD_P_NEG_ACK = 0x19,		/* before 122 also RS_NEG_ACK */
	DRBD_P_NEG_DREPLY = 0x1a,	/* remote read failed */
	DRBD_P_NEG_RS_DREPLY = 0x1b,	/* resync read failed */
	DRBD_P_BARRIER_ACK = 0x1c,	/* epoch on stable storage */
	DRBD_P_STATE_CHG_REPLY = 0x1d,
	DRBD_P_OV_REQUEST = 0x1e,	/* verify block */
	DRBD_P_OV_REPLY = 0x1f,		/* digest of a verify block */
	DRBD_P_OV_RESULT = 0x20,	/* result for a verify block */
	DRBD_P_CSUM_RS_REQUEST = 0x21,	/* resync request with digest */
	DRBD_P_RS_IS_IN_SYNC = 0x22,	/* the digest matched */
	DRBD_P_SYNC_PARAM89 = 0x23,	/* adds csums-alg and more */
	DRBD_P_COMPRESSED_BITMAP = 0x24,	/* RLE bitmap chunk */
	DRBD_P_DELAY_PROBE = 0x27,	/* obsolete; ignored */
	DRBD_P_OUT_OF_SYNC = 0x28,	/* set a range out of sync */
	DRBD_P_RS_CANCEL = 0x29,	/* not served, retry later */
	DRBD_P_CONN_ST_CHG_REQ = 0x2a,	/* connection state change request */
	DRBD_P_CONN_ST_CHG_REPLY = 0x2b,
	DRBD_P_RETRY_WRITE = 0x2c,	/* 8.4, two Primaries: resend */
	DRBD_P_PROTOCOL_UPDATE = 0x2d,	/* P_PROTOCOL while connected */
	DRBD_P_TWOPC_PREPARE = 0x2e,	/* 2PC phase 1 */
	DRBD_P_TWOPC_ABORT = 0x2f,
	DRBD_P_DAGTAG = 0x30,		/* position in the stream of writes */
	DRBD_P_TRIM = 0x31,		/* discard */
	DRBD_P_RS_THIN_REQ = 0x32,	/* the answer may be "all zero" */
	DRBD_P_RS_DEALLOCATED = 0x33,	/* block is all zero */
	DRBD_P_TWOPC_PREP_RSZ = 0x35,	/* 2PC resize phase 1 */
	DRBD_P_ZEROES = 0x36,
	DRBD_P_PEER_ACK = 0x40,		/* who has the writes up to a dagtag */
	DRBD_P_PEERS_IN_SYNC = 0x41,	/* range in sync among nodes */
	DRBD_P_UUIDS110 = 0x42,		/* UUID set, n-node format */
	DRBD_P_PEER_DAGTAG = 0x43,	/* dagtag of a lost Primary */
	DRBD_P_CURRENT_UUID = 0x44,	/* current UUID only */
	DRBD_P_TWOPC_YES = 0x45,
	DRBD_P_TWOPC_NO = 0x46,
	DRBD_P_TWOPC_COMMIT = 0x47,	/* 2PC phase 2 */
	DRBD_P_TWOPC_RETRY = 0x48,	/* 2PC: busy, try again */
	DRBD_P_CONFIRM_STABLE = 0x49,	/* unsolicited partial barrier ack */
	DRBD_P_RS_CANCEL_AHEAD = 0x4a,	/* cancel, and source is Ahead */
	DRBD_P_DISCONNECT = 0x4b,	/* go StandAlone */
	DRBD_P_RS_DAGTAG_REQ = 0x4c,
	DRBD_P_RS_CSUM_DAGTAG_REQ = 0x4d,
	DRBD_P_RS_THIN_DAGTAG_REQ = 0x4e,
	DRBD_P_OV_DAGTAG_REQ = 0x4f,
	DRBD_P_OV_DAGTAG_REPLY = 0x50,
	DRBD_P_WRITE_ACK_IN_SYNC = 0x51,	/* written, and now in sync */
	DRBD_P_RS_NEG_ACK = 0x52,	/* resync write failed */
	DRBD_P_OV_RESULT_ID = 0x53,
	DRBD_P_RS_DEALLOCATED_ID = 0x54,
	DRBD_P_FLUSH_REQUESTS = 0x55,	/* to a Primary: send due peer acks */
	DRBD_P_FLUSH_FORWARD = 0x56,	/* send due P_OUT_OF_SYNC */
	DRBD_P_FLUSH_REQUESTS_ACK = 0x57,	/* they have been sent */
	DRBD_P_ENABLE_REPLICATION_NEXT = 0x58,	/* from the next resync on */
	DRBD_P_ENABLE_REPLICATION = 0x59,	/* switch replication now */
	DRBD_P_CONNECTION_FEATURES = 0xfffe,
};

const struct drbd_wire_packet *drbd_wire_packet(u32 number);
const struct drbd_wire_packet *
drbd_wire_check_header(const struct drbd_wire_link *link,
		       enum drbd_wire_stream stream,
		       const struct drbd_wire_header *head,
		       struct drbd_wire_error *err);
int drbd_wire_build_header(const struct drbd_wire_link *link,
			   const struct drbd_wire_packet *packet, s32 vnr,
			   u32 tail, struct drbd_wire_header *head,
			   struct drbd_wire_error *err);
int drbd_wire_check_tail(const struct drbd_wire_packet *packet,
			 const union drbd_wire_body *body, const u8 *tail,
			 u32 len, struct drbd_wire_error *err);

/* Meaning of an ack, independent of the protocol version */
enum drbd_wire_ack {
	DRBD_ACK_OTHER,
	DRBD_ACK_RECEIVED,
	DRBD_ACK_WRITTEN,
	DRBD_ACK_WRITTEN_IN_SYNC,	/* its blocks are in sync now */
	DRBD_ACK_FAILED,
	DRBD_ACK_RS_WRITTEN,
	DRBD_ACK_RS_FAILED,
};

/* A write request in block layer terms */
struct drbd_wire_write {
	bool discard;
	bool zeroes;
	bool no_unmap;
	bool sync;
	bool fua;
	bool preflush;
	u8 protocol;	/* replication protocol: 1 is A, 2 is B, 3 is C */
	bool syncing;	/* a resync or verify is running or paused */
};

u32 drbd_wire_number_for(const struct drbd_wire_link *link, u32 number);
bool drbd_wire_has_ids(u32 version);
u64 drbd_wire_resync_id(u32 version, u64 block_id);
enum drbd_wire_ack drbd_wire_ack_meaning(u32 version, u32 number, u64 block_id);
u32 drbd_wire_write_number(const struct drbd_wire_link *link,
			   const struct drbd_wire_write *write);
u32 drbd_wire_write_flags(const struct drbd_wire_link *link,
			  const struct drbd_wire_write *write);
u32 drbd_wire_after_sb_mirror(u32 after_sb);

#endif
