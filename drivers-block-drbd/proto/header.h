/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Packet headers, protocol versions and features
 */
#ifndef DRBD_HEADER_H
#define DRBD_HEADER_H

#include <linux/errno.h>
#include <linux/types.h>

/* Size of the largest header, and of the prefix that determines the size */
#define DRBD_WIRE_MAX_HEADER	16
#define DRBD_WIRE_MAGIC_SIZE	4

/* Protocol version of a connection before the negotiation */
#define DRBD_WIRE_NO_VERSION	0

/* The two FIFO streams of a connection; bits, as a packet may use both */
enum drbd_wire_stream {
	DRBD_WIRE_DATA = 1,	/* requests, data and settings */
	DRBD_WIRE_CONTROL = 2,	/* acks and pings */
};

/* Format of a header, named after the first version with it */
enum drbd_wire_format {
	DRBD_WIRE_H80,	/* 8 bytes, payload up to 65535 bytes, no volume */
	DRBD_WIRE_H95,	/* 8 bytes, no volume */
	DRBD_WIRE_H100,	/* 16 bytes */
};

struct drbd_wire_header {
	enum drbd_wire_format format;
	u16 number;	/* packet type */
	s32 vnr;	/* or DRBD_NO_VOLUME; 0 if the format has none */
	u32 len;	/* of the payload; not checked against the type */
};

/* Description of an invalid packet */
struct drbd_wire_error {
	const char *packet;	/* its name, or "header" if not known yet */
	const char *field;
	u64 value;
};

static inline int drbd_wire_fail(struct drbd_wire_error *err,
				 const char *packet, const char *field,
				 u64 value)
{
	err->packet = packet;
	err->field = field;
	err->value = value;
	return -EPROTO;
}

int drbd_wire_header_size(const u8 *buf);
enum drbd_wire_format drbd_wire_header_format(u32 version, u64 total);
int drbd_wire_header_decode(const u8 *buf, u32 len, u32 version,
			    enum drbd_wire_stream stream,
			    struct drbd_wire_header *head,
			    struct drbd_wire_error *err);
int drbd_wire_header_encode(const struct drbd_wire_header *head, u8 *buf,
			    u32 size);

/* No feature is implied by another one or by the protocol version. */
enum drbd_wire_feature {
	DRBD_FF_TRIM = 0x001,
	DRBD_FF_THIN_RESYNC = 0x002,	/* resync may answer "all zero" */
	/* queue limits in P_SIZES, discards up to 128 MiB */
	DRBD_FF_WSAME = 0x004,
	/* write-zeroes is replicated; P_TRIM never implies zeroing */
	DRBD_FF_WZEROES = 0x008,
	/* resync requests name the writes they depend on */
	DRBD_FF_RESYNC_DAGTAG = 0x010,
	DRBD_FF_2PC_V2 = 0x020,	/* new layout of two-phase commit requests */
	/* diskless peers learn of a skipped initial sync */
	DRBD_FF_RS_SKIP_UUID = 0x040,
	/* replication to a sync target can be off */
	DRBD_FF_RESYNC_WITHOUT_REPLICATION = 0x080,
	/* bitmap blocks other than 4 KiB; needs DRBD_FF_WSAME for P_SIZES */
	DRBD_FF_BM_BLOCK_SHIFT = 0x100,
	/* P_PEER_DAGTAG in the handshake, to reconcile after a lost Primary */
	DRBD_FF_RECONCILE_RECONNECT = 0x200,
	DRBD_FF_ALL = 0x3ff,
};

/* P_CONNECTION_FEATURES */
struct drbd_wire_offer {
	u32 version_min;
	u32 features;		/* may include unknown bits */
	u32 version_max;	/* 0 for the same as @version_min */
	u32 sender_node_id;	/* 0 from 8.4 */
	u32 receiver_node_id;	/* as the sender expects it; 0 from 8.4 */
};

/* Result of the negotiation */
enum drbd_wire_verdict {
	DRBD_WIRE_AGREED,
	DRBD_WIRE_NO_COMMON_VERSION,
	DRBD_WIRE_PEER_9_TOO_OLD,
	DRBD_WIRE_BROKEN_DAGTAG,
	DRBD_WIRE_84_MULTI_PEER,	/* 8.4 peer, but there are others */
	DRBD_WIRE_WRONG_PEER_ID,
	DRBD_WIRE_WRONG_OWN_ID,
};

/* The agreed version (or DRBD_WIRE_NO_VERSION) and the common features */
struct drbd_wire_agreement {
	u32 version;
	u32 features;
};

enum drbd_wire_verdict drbd_wire_negotiate(const struct drbd_wire_offer *own,
					   const struct drbd_wire_offer *peer,
					   bool multiple,
					   struct drbd_wire_agreement *agreed);
bool drbd_wire_verdict_retries(enum drbd_wire_verdict verdict);
bool drbd_wire_version_valid(u32 version);

#endif
