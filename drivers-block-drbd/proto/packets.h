/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Encoding and decoding of packets
 */
#ifndef DRBD_PACKETS_H
#define DRBD_PACKETS_H

#include <linux/bits.h>
#include <linux/limits.h>

#include "header.h"
#include "names.h"

/* Fields of a state word; a request mask covers each fully or not at all. */
#define DRBD_STATE_ROLE		GENMASK(1, 0)
#define DRBD_STATE_PEER		GENMASK(3, 2)
#define DRBD_STATE_CONN		GENMASK(8, 4)
#define DRBD_STATE_DISK		GENMASK(12, 9)
#define DRBD_STATE_PDSK		GENMASK(16, 13)
#define DRBD_STATE_SUSP		BIT(17)
#define DRBD_STATE_AFTR_ISP	BIT(18)
#define DRBD_STATE_PEER_ISP	BIT(19)
#define DRBD_STATE_USER_ISP	BIT(20)
#define DRBD_STATE_SUSP_NOD	BIT(21)
#define DRBD_STATE_SUSP_FEN	BIT(22)
#define DRBD_STATE_QUORUM	BIT(23)

/* A decoded state word, from the sender's point of view */
struct drbd_wire_state {
	enum drbd_node_role role;
	enum drbd_node_role peer;	/* the receiver's role */
	u8 conn;	/* replication state, or cstate below Connected */
	enum drbd_disk disk;
	enum drbd_disk pdsk;	/* the receiver's disk */
	bool susp;	/* I/O suspended: admin, quorum or new UUID */
	bool aftr_isp;	/* the resync waits for another one */
	bool peer_isp;	/* the receiver suspends the resync */
	bool user_isp;	/* the resync is suspended by an administrator */
	bool susp_nod;	/* I/O suspended: no UpToDate data */
	bool susp_fen;	/* I/O suspended: fencing */
	bool quorum;	/* not used with 8.4 */
};

/* A state change request: set the fields in @mask to @val. */
struct drbd_wire_change {
	u32 mask;
	u32 val;
};

/* Combine connection and replication state into the conn field. */
static inline u8 drbd_wire_conn(enum drbd_cstate cstate, enum drbd_repl repl)
{
	return repl > DRBD_R_OFF ? (u8)repl : (u8)cstate;
}

u32 drbd_wire_state_encode(const struct drbd_wire_state *state, u32 version);
int drbd_wire_state_decode(u32 word, u32 version, struct drbd_wire_state *state,
			   struct drbd_wire_error *err);
u32 drbd_wire_state_mirror(u32 word);
struct drbd_wire_change drbd_wire_change_to_peer(struct drbd_wire_change change,
						 u32 version);
enum drbd_rv drbd_wire_change_from_peer(struct drbd_wire_change *change,
					u32 version);

/* Sizes in bytes; the largest fixed part is that of P_SYNC_PARAM89. */
#define DRBD_WIRE_MAX_FIXED	148
#define DRBD_WIRE_NAME_SIZE	64
#define DRBD_WIRE_CHALLENGE_SIZE	64
#define DRBD_WIRE_MAX_DIGEST	64

/*
 * Largest read or write, and largest discard, in bytes. Senders use lower
 * limits with older peers.
 */
#define DRBD_WIRE_MAX_BIO		(1024 * 1024U)
#define DRBD_WIRE_MAX_DISCARD		(128 * 1024 * 1024U)

/* Maximum size of packets without I/O data, including the header */
#define DRBD_WIRE_BUFFER_SIZE	4096

/* Block id of resync packets for peers that do not echo ids */
#define DRBD_WIRE_ID_SYNCER	(~0ULL)

/*
 * Largest sector; its byte offset is 2^63, so adding a length cannot overflow
 * a u64. The caller still has to check against the device size.
 */
#define DRBD_WIRE_MAX_SECTOR	(1ULL << (63 - DRBD_SECTOR_SHIFT))

struct drbd_wire_packet;

/* What determines the packet layouts. Digest sizes are 0 if not configured. */
struct drbd_wire_link {
	u32 version;	/* DRBD_WIRE_NO_VERSION until agreed */
	u32 features;
	u8 data_digest;	/* data-integrity-alg, in this direction */
	u8 verify_digest;
	u8 csums_digest;
	u8 auth_digest;
};

/* Flags of writes, in dp_flags */
enum drbd_wire_dp {
	DRBD_DP_RW_SYNC = 0x002,
	DRBD_DP_MAY_SET_IN_SYNC = 0x004,	/* during a resync or verify */
	DRBD_DP_FUA = 0x010,
	DRBD_DP_FLUSH = 0x020,
	DRBD_DP_DISCARD = 0x040,	/* with P_ZEROES: may deallocate */
	DRBD_DP_SEND_RECEIVE_ACK = 0x080,
	DRBD_DP_SEND_WRITE_ACK = 0x100,
	DRBD_DP_WSAME = 0x200,		/* obsolete; must not be set */
	DRBD_DP_ZEROES = 0x400,
};

/* P_DATA, P_DATA_REPLY, P_RS_DATA_REPLY, P_TRIM, P_ZEROES */
struct drbd_wire_data {
	u64 sector;
	u64 block_id;	/* opaque; echoed in replies */
	u32 seq_num;	/* sequence number of a write; 0 in replies */
	u32 dp_flags;	/* enum drbd_wire_dp of a write; 0 in replies */
	u32 size;	/* in bytes; P_TRIM and P_ZEROES only */
};

/* Result of online verify for a block */
enum drbd_wire_ov {
	DRBD_OV_SKIP = 0,	/* there was a concurrent write */
	DRBD_OV_IN_SYNC = 1,
	DRBD_OV_OUT_OF_SYNC = 2,
};

/*
 * Requests, acks and P_OUT_OF_SYNC. Members that a packet does not have are
 * zero.
 */
struct drbd_wire_block {
	u64 sector;
	u64 block_id;		/* opaque id, chosen by the requester */
	u64 dagtag;		/* position in a write stream, or 0 */
	u32 blksize;		/* bytes */
	u32 seq_num;		/* sequence number of an ack */
	s32 dagtag_node_id;	/* the node that @dagtag belongs to */
	u32 result;		/* enum drbd_wire_ov */
};

/* P_BARRIER, P_BARRIER_ACK */
struct drbd_wire_barrier {
	u32 barrier;	/* opaque number of the epoch */
	u32 set_size;	/* in the ack: number of writes in the epoch */
};

/* P_CONFIRM_STABLE: a range of @set_size writes is stable */
struct drbd_wire_confirm {
	u64 oldest_block_id;
	u64 youngest_block_id;
	u32 set_size;
};

#define DRBD_CF_DISCARD_MY_DATA	BIT(0)
#define DRBD_CF_DRY_RUN		BIT(1)

/*
 * P_PROTOCOL, P_PROTOCOL_UPDATE. In P_PROTOCOL, unknown values are not a
 * decoding error; they are handled as a configuration mismatch.
 */
struct drbd_wire_protocol {
	u32 protocol;		/* 1 is A, 2 is B, 3 is C */
	u32 after_sb_0p;	/* split brain policy, by number of Primaries */
	u32 after_sb_1p;
	u32 after_sb_2p;
	u32 conn_flags;		/* DRBD_CF_* */
	u32 two_primaries;
};

/* P_SYNC_PARAM, P_SYNC_PARAM89 */
struct drbd_wire_sync_param {
	u32 resync_rate;			/* KiB/s */
	char verify_alg[DRBD_WIRE_NAME_SIZE];	/* P_SYNC_PARAM: in the tail */
	char csums_alg[DRBD_WIRE_NAME_SIZE];
	/* 0.1 s; this and the rest only since version 95 */
	u32 c_plan_ahead;
	u32 c_delay_target;			/* 0.1 s */
	u32 c_fill_target;			/* sectors */
	u32 c_max_rate;				/* KiB/s */
};

/* P_SIZES; the limits are in bytes */
struct drbd_wire_sizes {
	u64 d_size;	/* sectors that the disk can hold, 0 without one */
	u64 u_size;	/* configured size in sectors, 0 for none */
	u64 c_size;	/* sectors of the device */
	u32 max_bio_size;
	u16 dds_flags;	/* DRBD_SIZE_* flags */
	/* from here on only with DRBD_FF_WSAME */
	u32 physical_block_size;
	u32 logical_block_size;
	u32 alignment_offset;
	u32 io_min;
	u32 io_opt;
	u8 discard_enabled;
	u8 bm_block_shift;	/* bytes per bit are 4096 << this */
};

/* P_UUIDS, P_UUIDS110, P_CURRENT_UUID, P_SYNC_UUID */
struct drbd_wire_uuids {
	u64 current_uuid;
	u64 bitmap_uuid;	/* P_UUIDS only */
	u64 history[2];		/* P_UUIDS only */
	u64 dirty_bits;		/* out-of-sync bits for the receiver */
	u64 uuid_flags;		/* may include unknown bits */
	/* weak nodes; if @uuid_flags says unstable, the nodes that cause it */
	u64 node_mask;
	u64 bitmap_uuids_mask;	/* P_UUIDS110: whose bitmap UUID follows */
};

/*
 * Always set in the flags of a request with the DRBD_FF_2PC_V2 layout. The
 * codec passes the others on: bit 30 says that the outcome carries the
 * reachable nodes, bit 29 that no Primary has access to good data.
 */
#define DRBD_WIRE_HAS_FLAGS	0x80000000

/* P_TWOPC_PREPARE, _PREP_RSZ, _COMMIT, _ABORT */
struct drbd_wire_twopc {
	u32 tid;		/* transaction id, not 0 */
	u32 flags;		/* see above; 0 without DRBD_FF_2PC_V2 */
	s32 initiator_node_id;
	s32 target_node_id;	/* DRBD_NO_NODE for all */
	u64 nodes_to_reach;	/* nodes that have not been sent it yet */
	u64 user_size;		/* PREP_RSZ: requested size in sectors */
	struct drbd_wire_change change;	/* PREPARE */
	u16 dds_flags;		/* PREP_RSZ: DRBD_SIZE_* */
	u64 primary_nodes;	/* COMMIT, ABORT; resize: diskful ones */
	/*
	 * COMMIT, ABORT: for a resize, the new size in sectors; otherwise the
	 * reachable nodes with bit 30 of @flags, or drbd_wire_twopc_verdict()
	 */
	u64 verdict;
};

/* Without the reachable nodes, the verdict field repeats the change. */
static inline u64 drbd_wire_twopc_verdict(struct drbd_wire_change change)
{
	return (u64)change.mask << 32 | change.val;
}

/* P_TWOPC_YES, P_TWOPC_NO, P_TWOPC_RETRY */
struct drbd_wire_twopc_reply {
	u32 tid;
	s32 initiator_node_id;
	u64 reachable_nodes;
	u64 primary_nodes;	/* resize: only the diskful ones */
	u64 weak_nodes;		/* resize: the maximum size in sectors */
};

/* P_DAGTAG, P_PEER_DAGTAG, P_PEER_ACK */
struct drbd_wire_dagtag {
	u64 dagtag;	/* position in a write stream */
	u64 mask;	/* P_PEER_ACK: nodes that have these writes */
	s32 node_id;	/* P_PEER_DAGTAG: the node that @dagtag belongs to */
};

/* P_PEERS_IN_SYNC */
struct drbd_wire_in_sync {
	u64 sector;
	u64 mask;	/* nodes that are in sync with the sender */
	u32 size;	/* bytes */
};

/*
 * A resync target, the initiator, sends P_FLUSH_REQUESTS to a Primary. That
 * sends its due P_PEER_ACKs, and behind them on the control stream
 * P_FLUSH_FORWARD to its other peers. The Primary and each of those then send
 * P_FLUSH_REQUESTS_ACK to the initiator, on the data stream, behind the
 * P_OUT_OF_SYNC packets that they owe it for the earlier writes.
 */
struct drbd_wire_flush {
	u64 flush_sequence;	/* chosen by the initiator, not 0 */
	s32 node_id;	/* the initiator (FORWARD), or the Primary (ACK) */
};

/* The fixed part of any packet */
union drbd_wire_body {
	struct drbd_wire_data data;
	struct drbd_wire_block block;
	struct drbd_wire_barrier barrier;
	struct drbd_wire_confirm confirm;
	struct drbd_wire_protocol protocol;
	struct drbd_wire_sync_param sync_param;
	struct drbd_wire_sizes sizes;
	struct drbd_wire_uuids uuids;
	u32 state;	/* P_STATE */
	struct drbd_wire_change change;	/* P_STATE_CHG_REQ and the like */
	s32 retcode;	/* enum drbd_rv; from 8.4, only the sign is reliable */
	struct drbd_wire_twopc twopc;
	struct drbd_wire_twopc_reply reply;
	struct drbd_wire_dagtag dagtag;
	struct drbd_wire_in_sync in_sync;
	struct drbd_wire_flush flush;
	struct drbd_wire_offer offer;
	u8 enable;	/* P_ENABLE_REPLICATION* */
	u8 encoding;	/* header byte of P_COMPRESSED_BITMAP */
};

int drbd_wire_check_supported(const struct drbd_wire_link *link,
			      const struct drbd_wire_packet *packet,
			      struct drbd_wire_error *err);
u32 drbd_wire_fixed_size(const struct drbd_wire_link *link,
			 const struct drbd_wire_packet *packet);
int drbd_wire_decode(const struct drbd_wire_link *link,
		     const struct drbd_wire_packet *packet, const u8 *buf,
		     u32 len, union drbd_wire_body *body,
		     struct drbd_wire_error *err);
int drbd_wire_encode(const struct drbd_wire_link *link,
		     const struct drbd_wire_packet *packet,
		     const union drbd_wire_body *body, u8 *buf, u32 size,
		     struct drbd_wire_error *err);

#endif
