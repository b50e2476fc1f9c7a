/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Decoded packet payloads: the fixed part, and limits for what follows it
 */
#ifndef DRBD_CORE_WIRE_PACKETS_H
#define DRBD_CORE_WIRE_PACKETS_H

#include <linux/limits.h>

#include "types.h"
#include "wire_features.h"
#include "wire_header.h"
#include "wire_state.h"

/* Sizes in bytes; the largest fixed part is that of P_SYNC_PARAM89. */
#define DRBD_WIRE_MAX_FIXED	148
#define DRBD_WIRE_NAME_SIZE	64
#define DRBD_WIRE_CHALLENGE	64
#define DRBD_WIRE_MAX_DIGEST	64

/*
 * Largest read or write, discard, and P_PEERS_IN_SYNC range in bytes. Senders
 * use lower limits with older peers.
 */
#define DRBD_WIRE_MAX_BIO		(1024 * 1024U)
#define DRBD_WIRE_MAX_DISCARD		(128 * 1024 * 1024U)
#define DRBD_WIRE_MAX_IN_SYNC		(4 * 1024 * 1024U)

/* Maximum size of packets without I/O data, including the header */
#define DRBD_WIRE_BUFFER	4096

/* Block id of resync packets for peers that do not echo ids */
#define DRBD_WIRE_ID_SYNCER	(~0ULL)

/*
 * Largest sector whose byte offset fits into s64, so that adding a length
 * cannot overflow. The caller still has to check against the device size.
 */
#define DRBD_WIRE_MAX_SECTOR	(1ULL << (63 - DRBD_SECTOR_SHIFT))

struct drbd_wire_packet;

/**
 * struct drbd_wire_link - connection parameters that determine packet layouts
 * @version: agreed version, DRBD_WIRE_NO_VERSION before the agreement
 * @features: agreed &enum drbd_wire_feature
 * @data_digest: size of the data-integrity digest in this direction, or 0
 * @verify_digest: digest size of verify-alg, or 0
 * @csums_digest: digest size of csums-alg, or 0
 * @auth_digest: digest size of cram-hmac-alg, or 0
 */
struct drbd_wire_link {
	u32 version;
	u32 features;
	u8 data_digest;
	u8 verify_digest;
	u8 csums_digest;
	u8 auth_digest;
};

/**
 * enum drbd_wire_dp - flags of writes, in dp_flags
 * @DRBD_DP_RW_SYNC: REQ_SYNC
 * @DRBD_DP_MAY_SET_IN_SYNC: a resync between sender and receiver is running
 * @DRBD_DP_FUA: REQ_FUA
 * @DRBD_DP_FLUSH: REQ_PREFLUSH
 * @DRBD_DP_DISCARD: a discard; with P_ZEROES: may deallocate
 * @DRBD_DP_SEND_RECEIVE_ACK: wants P_RECV_ACK
 * @DRBD_DP_SEND_WRITE_ACK: wants P_WRITE_ACK
 * @DRBD_DP_WSAME: WRITE SAME, obsolete; must not be set
 * @DRBD_DP_ZEROES: write zeroes
 */
enum drbd_wire_dp {
	DRBD_DP_RW_SYNC = 0x002,
	DRBD_DP_MAY_SET_IN_SYNC = 0x004,
	DRBD_DP_FUA = 0x010,
	DRBD_DP_FLUSH = 0x020,
	DRBD_DP_DISCARD = 0x040,
	DRBD_DP_SEND_RECEIVE_ACK = 0x080,
	DRBD_DP_SEND_WRITE_ACK = 0x100,
	DRBD_DP_WSAME = 0x200,
	DRBD_DP_ZEROES = 0x400,
};

/**
 * struct drbd_wire_data - P_DATA, P_DATA_REPLY, P_RS_DATA_REPLY, P_TRIM,
 * P_ZEROES
 * @sector: first sector
 * @block_id: opaque id, chosen by the writer or echoed from the request
 * @seq_num: sequence number of a write; 0 in replies
 * @dp_flags: &enum drbd_wire_dp of a write; 0 in replies
 * @size: in bytes; P_TRIM and P_ZEROES only
 */
struct drbd_wire_data {
	u64 sector;
	u64 block_id;
	u32 seq_num;
	u32 dp_flags;
	u32 size;
};

/**
 * enum drbd_wire_ov - result of online verify for a block
 * @DRBD_OV_SKIP: not compared because of a concurrent write
 * @DRBD_OV_IN_SYNC: equal
 * @DRBD_OV_OUT_OF_SYNC: different
 */
enum drbd_wire_ov {
	DRBD_OV_SKIP = 0,
	DRBD_OV_IN_SYNC = 1,
	DRBD_OV_OUT_OF_SYNC = 2,
};

/**
 * struct drbd_wire_block - requests, acks and P_OUT_OF_SYNC
 * @sector: first sector
 * @block_id: opaque id, chosen by the requester
 * @dagtag: in *_DAGTAG_* packets: position in a write stream, or 0
 * @blksize: bytes
 * @seq_num: sequence number of an ack
 * @dagtag_node_id: the node that @dagtag belongs to
 * @result: &enum drbd_wire_ov, of P_OV_RESULT and P_OV_RESULT_ID
 *
 * Members that a packet does not have are zero.
 */
struct drbd_wire_block {
	u64 sector;
	u64 block_id;
	u64 dagtag;
	u32 blksize;
	u32 seq_num;
	s32 dagtag_node_id;
	u32 result;
};

/**
 * struct drbd_wire_barrier - P_BARRIER, P_BARRIER_ACK
 * @barrier: opaque number of the epoch
 * @set_size: in the ack: number of writes in the epoch
 */
struct drbd_wire_barrier {
	u32 barrier;
	u32 set_size;
};

/**
 * struct drbd_wire_confirm - P_CONFIRM_STABLE
 * @oldest_block_id: opaque id of the first write that is stable
 * @youngest_block_id: opaque id of the last one
 * @set_size: number of writes
 */
struct drbd_wire_confirm {
	u64 oldest_block_id;
	u64 youngest_block_id;
	u32 set_size;
};

/**
 * struct drbd_wire_protocol - P_PROTOCOL, P_PROTOCOL_UPDATE
 * @protocol: 1 is A, 2 is B, 3 is C
 * @after_sb_0p: policy after a split brain without a Primary
 * @after_sb_1p: policy with one Primary
 * @after_sb_2p: policy with two
 * @conn_flags: 1 discard-my-data, 2 dry run
 * @two_primaries: allow-two-primaries
 *
 * In P_PROTOCOL, unknown values are not a decoding error; they are handled as a
 * configuration mismatch.
 */
struct drbd_wire_protocol {
	u32 protocol;
	u32 after_sb_0p;
	u32 after_sb_1p;
	u32 after_sb_2p;
	u32 conn_flags;
	u32 two_primaries;
};

/**
 * struct drbd_wire_sync_param - P_SYNC_PARAM, P_SYNC_PARAM89
 * @resync_rate: KiB/s
 * @verify_alg: name, "" for none; in P_SYNC_PARAM it follows the fixed part
 * @csums_alg: name, "" for none
 * @c_plan_ahead: 0.1 s; this and the rest only since version 95
 * @c_delay_target: 0.1 s
 * @c_fill_target: sectors
 * @c_max_rate: KiB/s
 */
struct drbd_wire_sync_param {
	u32 resync_rate;
	char verify_alg[DRBD_WIRE_NAME_SIZE];
	char csums_alg[DRBD_WIRE_NAME_SIZE];
	u32 c_plan_ahead;
	u32 c_delay_target;
	u32 c_fill_target;
	u32 c_max_rate;
};

/**
 * struct drbd_wire_sizes - P_SIZES
 * @d_size: sectors that the disk can hold, 0 without one
 * @u_size: configured size in sectors, 0 for none
 * @c_size: sectors of the device
 * @max_bio_size: bytes
 * @dds_flags: DRBD_SIZE_* flags
 * @physical_block_size: bytes; this and the rest only with DRBD_FF_WSAME
 * @logical_block_size: bytes
 * @alignment_offset: bytes
 * @io_min: bytes
 * @io_opt: bytes
 * @discard_enabled: non-zero if the disk supports discard
 * @bm_block_shift: bytes per bitmap bit are 4096 shifted by this, 0 to 8; 0
 *	without DRBD_FF_BM_BLOCK_SHIFT
 */
struct drbd_wire_sizes {
	u64 d_size;
	u64 u_size;
	u64 c_size;
	u32 max_bio_size;
	u16 dds_flags;
	u32 physical_block_size;
	u32 logical_block_size;
	u32 alignment_offset;
	u32 io_min;
	u32 io_opt;
	u8 discard_enabled;
	u8 bm_block_shift;
};

/**
 * struct drbd_wire_uuids - P_UUIDS, P_UUIDS110, P_CURRENT_UUID, P_SYNC_UUID
 * @current_uuid: present in all of these packets
 * @bitmap_uuid: P_UUIDS only
 * @history: P_UUIDS only
 * @dirty_bits: out-of-sync bits for the receiver
 * @uuid_flags: DRBD_UUID_FLAG_*; may include unknown bits
 * @node_mask: weak nodes, or authoritative nodes
 * @bitmap_uuids_mask: P_UUIDS110 only: nodes whose bitmap UUID follows
 */
struct drbd_wire_uuids {
	u64 current_uuid;
	u64 bitmap_uuid;
	u64 history[2];
	u64 dirty_bits;
	u64 uuid_flags;
	u64 node_mask;
	u64 bitmap_uuids_mask;
};

/**
 * enum drbd_wire_twopc_flag - flags of a two-phase commit request
 * @DRBD_WIRE_HAS_FLAGS: marks the DRBD_FF_2PC_V2 layout
 * @DRBD_WIRE_HAS_REACHABLE: reachable nodes instead of mask and value
 * @DRBD_WIRE_PRI_INCAPABLE: a Primary has no access to UpToDate data
 */
enum drbd_wire_twopc_flag {
	DRBD_WIRE_HAS_FLAGS = 0x80000000,
	DRBD_WIRE_HAS_REACHABLE = 0x40000000,
	DRBD_WIRE_PRI_INCAPABLE = 0x20000000,
};

/**
 * struct drbd_wire_twopc - P_TWOPC_PREPARE, _PREP_RSZ, _COMMIT, _ABORT
 * @tid: id of the transaction, not 0
 * @flags: &enum drbd_wire_twopc_flag, 0 without DRBD_FF_2PC_V2
 * @initiator_node_id: the node that started it
 * @target_node_id: the node that it is about, or DRBD_NO_NODE for all
 * @nodes_to_reach: nodes that have not been sent it yet
 * @user_size: PREP_RSZ: requested size in sectors
 * @change: PREPARE: the state change
 * @dds_flags: PREP_RSZ: as in &struct drbd_wire_sizes
 * @primary_nodes: COMMIT, ABORT: the Primaries; in a resize, those with a disk
 * @verdict: COMMIT, ABORT: reachable nodes (DRBD_WIRE_HAS_REACHABLE), the new
 *	size in sectors (resize), or drbd_wire_twopc_verdict()
 */
struct drbd_wire_twopc {
	u32 tid;
	u32 flags;
	s32 initiator_node_id;
	s32 target_node_id;
	u64 nodes_to_reach;
	u64 user_size;
	struct drbd_wire_change change;
	u16 dds_flags;
	u64 primary_nodes;
	u64 verdict;
};

/* The verdict field of a COMMIT without DRBD_WIRE_HAS_REACHABLE */
static inline u64 drbd_wire_twopc_verdict(struct drbd_wire_change change)
{
	return (u64)change.mask << 32 | change.val;
}

/**
 * struct drbd_wire_twopc_reply - P_TWOPC_YES, P_TWOPC_NO, P_TWOPC_RETRY
 * @tid: id of the transaction
 * @initiator_node_id: the node that started it
 * @reachable_nodes: nodes that the sender reaches
 * @primary_nodes: Primaries among them; of a resize: those with a disk
 * @weak_nodes: nodes without access to the data of a Primary; of a resize: the
 *	largest size that is possible, in sectors
 */
struct drbd_wire_twopc_reply {
	u32 tid;
	s32 initiator_node_id;
	u64 reachable_nodes;
	u64 primary_nodes;
	u64 weak_nodes;
};

/**
 * struct drbd_wire_dagtag - P_DAGTAG, P_PEER_DAGTAG, P_PEER_ACK
 * @dagtag: position in a write stream
 * @mask: P_PEER_ACK: nodes that have the writes up to @dagtag
 * @node_id: P_PEER_DAGTAG: the node that @dagtag belongs to
 */
struct drbd_wire_dagtag {
	u64 dagtag;
	u64 mask;
	s32 node_id;
};

/**
 * struct drbd_wire_in_sync - P_PEERS_IN_SYNC
 * @sector: first sector
 * @mask: nodes that are in sync with the sender
 * @size: bytes
 */
struct drbd_wire_in_sync {
	u64 sector;
	u64 mask;
	u32 size;
};

/**
 * struct drbd_wire_flush - P_FLUSH_REQUESTS, P_FLUSH_FORWARD,
 * P_FLUSH_REQUESTS_ACK
 * @flush_sequence: sequence number chosen by the initiator, not 0
 * @node_id: the initiator (FORWARD), or the Primary (ACK)
 */
struct drbd_wire_flush {
	u64 flush_sequence;
	s32 node_id;
};

/**
 * union drbd_wire_body - fixed part of any packet
 * @data: writes and data replies
 * @block: requests, acks and P_OUT_OF_SYNC
 * @barrier: P_BARRIER, P_BARRIER_ACK
 * @confirm: P_CONFIRM_STABLE
 * @protocol: P_PROTOCOL, P_PROTOCOL_UPDATE
 * @sync_param: P_SYNC_PARAM, P_SYNC_PARAM89
 * @sizes: P_SIZES
 * @uuids: P_UUIDS, P_UUIDS110, P_CURRENT_UUID, P_SYNC_UUID
 * @state: P_STATE, a state word
 * @change: P_STATE_CHG_REQ, P_CONN_ST_CHG_REQ
 * @retcode: P_STATE_CHG_REPLY, P_CONN_ST_CHG_REPLY: &enum drbd_rv; the error
 *	codes of 8.4 differ, so only the sign is reliable
 * @twopc: requests of a two-phase commit
 * @reply: replies of a two-phase commit
 * @dagtag: P_DAGTAG, P_PEER_DAGTAG, P_PEER_ACK
 * @in_sync: P_PEERS_IN_SYNC
 * @flush: P_FLUSH_REQUESTS, P_FLUSH_FORWARD, P_FLUSH_REQUESTS_ACK
 * @offer: P_CONNECTION_FEATURES
 * @enable: P_ENABLE_REPLICATION_NEXT, P_ENABLE_REPLICATION
 * @encoding: P_COMPRESSED_BITMAP: the header byte, see bitmap_code.c
 *
 * Other packets have no meaningful fixed part.
 */
union drbd_wire_body {
	struct drbd_wire_data data;
	struct drbd_wire_block block;
	struct drbd_wire_barrier barrier;
	struct drbd_wire_confirm confirm;
	struct drbd_wire_protocol protocol;
	struct drbd_wire_sync_param sync_param;
	struct drbd_wire_sizes sizes;
	struct drbd_wire_uuids uuids;
	u32 state;
	struct drbd_wire_change change;
	s32 retcode;
	struct drbd_wire_twopc twopc;
	struct drbd_wire_twopc_reply reply;
	struct drbd_wire_dagtag dagtag;
	struct drbd_wire_in_sync in_sync;
	struct drbd_wire_flush flush;
	struct drbd_wire_offer offer;
	u8 enable;
	u8 encoding;
};

int drbd_wire_permitted(const struct drbd_wire_link *link,
			const struct drbd_wire_packet *packet,
			struct drbd_wire_error *err);
u32 drbd_wire_fixed_size(const struct drbd_wire_link *link,
			 const struct drbd_wire_packet *packet);
int drbd_wire_decode(const struct drbd_wire_link *link,
		     const struct drbd_wire_packet *packet, const u8 *buf, u32 len,
		     union drbd_wire_body *body, struct drbd_wire_error *err);
int drbd_wire_encode(const struct drbd_wire_link *link,
		     const struct drbd_wire_packet *packet,
		     const union drbd_wire_body *body, u8 *buf, u32 size,
		     struct drbd_wire_error *err);

#endif
