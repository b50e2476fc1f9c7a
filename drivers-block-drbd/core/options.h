/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Options of resources, disks, devices, connections and peer devices
 */
#ifndef DRBD_CORE_OPTIONS_H
#define DRBD_CORE_OPTIONS_H

#include "results.h"
#include "types.h"

/* Buffer sizes, including the terminating NUL */
#define DRBD_NAME_SIZE		128	/* resource */
#define DRBD_CONN_NAME_SIZE	64
#define DRBD_DEV_PATH_SIZE	128
#define DRBD_CPU_MASK_LEN	256
#define DRBD_SECRET_SIZE	64
#define DRBD_ALG_SIZE		64
#define DRBD_TRANSPORT_SIZE	64

/* Default of the option unplug-watermark */
#define DRBD_UNPLUG_WATERMARK	128

/* Option resync-after: no dependency */
#define DRBD_RESYNC_AFTER_NONE	(-1)

/**
 * enum drbd_io_error_policy - values of the on-io-error option
 * @DRBD_IO_ERROR_PASS_ON: keep the disk; use a peer's data or report the error
 * @DRBD_IO_ERROR_CALL_HELPER: call the local-io-error helper
 * @DRBD_IO_ERROR_DETACH: detach the disk
 */
enum drbd_io_error_policy {
	DRBD_IO_ERROR_PASS_ON,
	DRBD_IO_ERROR_CALL_HELPER,
	DRBD_IO_ERROR_DETACH,
};

/* Values of the on-no-data-accessible and on-no-quorum options */
enum drbd_no_data_policy {
	DRBD_NO_DATA_IO_ERROR,
	DRBD_NO_DATA_SUSPEND_IO,
};

/**
 * enum drbd_protocol_abc - when a write is complete
 * @DRBD_PROTOCOL_A: when it is on the local disk and in the send buffer
 * @DRBD_PROTOCOL_B: when the peer has received it, too
 * @DRBD_PROTOCOL_C: when it is on the peer's disk, too
 */
enum drbd_protocol_abc {
	DRBD_PROTOCOL_A = 1,
	DRBD_PROTOCOL_B,
	DRBD_PROTOCOL_C,
};

/* Values of the on-suspended-primary-outdated option */
enum drbd_suspended_primary_policy {
	DRBD_SUSPENDED_PRIMARY_DISCONNECT,
	DRBD_SUSPENDED_PRIMARY_SECONDARY,
};

/**
 * struct drbd_res_opts - options of a resource
 * @cpu_mask: CPU affinity in bitmap_parse() format, empty for all CPUs
 * @on_no_data: &enum drbd_no_data_policy without access to UpToDate data
 * @auto_promote: opening for writing promotes
 * @node_id: local node id
 * @peer_ack_window: sectors after which a peer-ack is due
 * @twopc_timeout: two-phase commit timeout, in 1/10 s
 * @twopc_retry_timeout: initial retry delay, in 1/10 s
 * @peer_ack_delay: idle time after which a peer-ack is due, in ms
 * @auto_promote_timeout: in 1/10 s
 * @nr_requests: option max-io-depth, maximum number of requests in flight
 * @quorum: required number of nodes, or DRBD_QUORUM_*
 * @on_no_quorum: &enum drbd_no_data_policy without quorum
 * @quorum_min_redundancy: required number of UpToDate nodes, or DRBD_QUORUM_*
 * @on_susp_primary_outdated: &enum drbd_suspended_primary_policy
 * @drbd8_compat_mode: configured by DRBD 8.4 tools
 * @explicit_drbd8_compat: report the resource in the 8.4 format
 */
struct drbd_res_opts {
	char cpu_mask[DRBD_CPU_MASK_LEN];
	u32 on_no_data;
	bool auto_promote;
	u32 node_id;
	u32 peer_ack_window;
	u32 twopc_timeout;
	u32 twopc_retry_timeout;
	u32 peer_ack_delay;
	u32 auto_promote_timeout;
	u32 nr_requests;
	s32 quorum;
	u32 on_no_quorum;
	s32 quorum_min_redundancy;
	u32 on_susp_primary_outdated;
	bool drbd8_compat_mode;
	bool explicit_drbd8_compat;
};

/**
 * struct drbd_disk_conf - options of a disk
 * @backing_dev: path of the backing device
 * @meta_dev: path of the metadata device
 * @meta_dev_idx: slot on it, or DRBD_MD_IDX_*
 * @disk_size: size to use in sectors, 0 for all
 * @on_io_error: &enum drbd_io_error_policy
 * @resync_after: minor whose resync goes first, or DRBD_RESYNC_AFTER_NONE
 * @al_extents: extents of the activity log
 * @disk_barrier: order writes with barriers, which are implemented as flushes
 * @disk_flushes: order writes with flushes
 * @disk_drain: order writes by draining
 * @md_flushes: use flushes for metadata writes
 * @disk_timeout: local request timeout in 1/10 s, 0 for none
 * @read_balancing: &enum drbd_read_balancing
 * @unplug_watermark: only the default is accepted
 * @al_updates: write activity log transactions
 * @discard_zeroes_if_aligned: aligned discards read back as zeroes
 * @rs_discard_granularity: granularity of resync discards in bytes, 0 for none
 * @disable_write_same: never use WRITE SAME, which the block layer has dropped
 * @bitmap: allocate a bitmap
 */
struct drbd_disk_conf {
	char backing_dev[DRBD_DEV_PATH_SIZE];
	char meta_dev[DRBD_DEV_PATH_SIZE];
	s32 meta_dev_idx;
	u64 disk_size;
	u32 on_io_error;
	s32 resync_after;
	u32 al_extents;
	bool disk_barrier;
	bool disk_flushes;
	bool disk_drain;
	bool md_flushes;
	u32 disk_timeout;
	u32 read_balancing;
	u32 unplug_watermark;
	bool al_updates;
	bool discard_zeroes_if_aligned;
	u32 rs_discard_granularity;
	bool disable_write_same;
	bool bitmap;
};

/* disk-barrier promises no less than disk-flushes, so it implies them. */
static inline bool drbd_disk_flushes(const struct drbd_disk_conf *conf)
{
	return conf->disk_flushes || conf->disk_barrier;
}

/**
 * struct drbd_net_conf - options of a connection
 * @shared_secret: secret for peer authentication
 * @cram_hmac_alg: digest for peer authentication, empty for none
 * @integrity_alg: digest for data integrity, empty for none
 * @verify_alg: digest for online verify, empty for none
 * @csums_alg: digest for a checksum based resync, empty for none
 * @wire_protocol: &enum drbd_protocol_abc
 * @connect_int: interval between connection attempts, in s
 * @timeout: time after which an unresponsive peer is dead, in 1/10 s
 * @ping_int: idle time after which to ping, in s
 * @ping_timeo: timeout for P_PING_ACK, in 1/10 s
 * @sndbuf_size: in bytes, 0 lets TCP decide
 * @rcvbuf_size: in bytes, 0 lets TCP decide
 * @ko_count: number of timeouts after which a stalled peer is disconnected
 * @max_epoch_size: maximum number of writes between barriers
 * @after_sb_0p: split-brain policy without a Primary, DRBD_ASB_*
 * @after_sb_1p: split-brain policy with one Primary
 * @after_sb_2p: split-brain policy with two Primaries
 * @rr_conflict: policy if the resync direction conflicts with the roles
 * @on_congestion: &enum drbd_on_congestion
 * @cong_fill: congestion threshold in sectors in flight, 0 for none
 * @cong_extents: congestion threshold in active extents
 * @two_primaries: both may be Primary
 * @tcp_cork: cork the socket
 * @always_asbp: use after_sb_* even if the data may be unrelated
 * @use_rle: compress bitmaps
 * @fencing_policy: &enum drbd_fencing
 * @name: connection name
 * @csums_after_crash_only: use csums_alg only after a crash of the source
 * @sock_check_timeo: timeout for checking a new socket pair, in 1/10 s
 * @transport_name: transport to use, empty for the default
 * @max_buffers: maximum number of pages for received data
 * @allow_remote_read: allow reads from and by the peer
 * @tls: use TLS
 * @tls_privkey: key serial of the private key
 * @tls_certificate: key serial of the certificate
 * @tls_keyring: key serial of the keyring
 * @load_balance_paths: use all paths at once
 * @rdma_ctrl_rcvbuf_size: in bytes, 0 for the default
 * @rdma_ctrl_sndbuf_size: in bytes, 0 for the default
 */
struct drbd_net_conf {
	char shared_secret[DRBD_SECRET_SIZE];
	char cram_hmac_alg[DRBD_ALG_SIZE];
	char integrity_alg[DRBD_ALG_SIZE];
	char verify_alg[DRBD_ALG_SIZE];
	char csums_alg[DRBD_ALG_SIZE];
	u32 wire_protocol;
	u32 connect_int;
	u32 timeout;
	u32 ping_int;
	u32 ping_timeo;
	u32 sndbuf_size;
	u32 rcvbuf_size;
	u32 ko_count;
	u32 max_epoch_size;
	u32 after_sb_0p;
	u32 after_sb_1p;
	u32 after_sb_2p;
	u32 rr_conflict;
	u32 on_congestion;
	u32 cong_fill;
	u32 cong_extents;
	bool two_primaries;
	bool tcp_cork;
	bool always_asbp;
	bool use_rle;
	u32 fencing_policy;
	char name[DRBD_CONN_NAME_SIZE];
	bool csums_after_crash_only;
	u32 sock_check_timeo;
	char transport_name[DRBD_TRANSPORT_SIZE];
	u32 max_buffers;
	bool allow_remote_read;
	bool tls;
	s32 tls_privkey;
	s32 tls_certificate;
	s32 tls_keyring;
	bool load_balance_paths;
	u32 rdma_ctrl_rcvbuf_size;
	u32 rdma_ctrl_sndbuf_size;
};

/**
 * struct drbd_device_conf - options of a device
 * @max_bio_size: largest request in bytes
 * @intentional_diskless: the device is a diskless client
 * @block_size: smallest logical block size in bytes
 * @discard_granularity: in bytes; 0 disables discards; or
 *	DRBD_GRANULARITY_UNSET
 */
struct drbd_device_conf {
	u32 max_bio_size;
	bool intentional_diskless;
	u32 block_size;
	u32 discard_granularity;
};

/**
 * struct drbd_peer_device_conf - options of a peer device
 * @resync_rate: fixed rate in KiB/s, used if @c_plan_ahead is 0
 * @c_plan_ahead: planning horizon of the controller in 1/10 s, 0 disables it
 * @c_delay_target: target delay in 1/10 s, used if @c_fill_target is 0
 * @c_fill_target: target number of sectors in flight
 * @c_max_rate: upper limit of the controller in KiB/s
 * @c_min_rate: rate in KiB/s below which application I/O does not throttle the
 *	resync; 0 for no throttling
 * @bitmap: keep a bitmap for this peer
 * @resync_without_replication: resync from it before writes are replicated
 * @peer_tiebreaker: the peer may act as a quorum tiebreaker
 */
struct drbd_peer_device_conf {
	u32 resync_rate;
	u32 c_plan_ahead;
	u32 c_delay_target;
	u32 c_fill_target;
	u32 c_max_rate;
	u32 c_min_rate;
	bool bitmap;
	bool resync_without_replication;
	bool peer_tiebreaker;
};

/*
 * C type of an option's member. An ENUM is a u32, and a STRING is a
 * NUL-terminated char array.
 */
enum drbd_option_type {
	DRBD_OPTION_BOOL,
	DRBD_OPTION_U32,
	DRBD_OPTION_S32,
	DRBD_OPTION_U64,
	DRBD_OPTION_ENUM,
	DRBD_OPTION_STRING,
};

/* Unit of a numeric option. The tools accept SECTORS options in bytes. */
enum drbd_option_unit {
	DRBD_UNIT_NONE,
	DRBD_UNIT_BYTES,
	DRBD_UNIT_SECTORS,
	DRBD_UNIT_KIB_S,
	DRBD_UNIT_DECISECONDS,
	DRBD_UNIT_SECONDS,
	DRBD_UNIT_MILLISECONDS,
};

/* Flags of an option */
#define DRBD_OPTION_REQUIRED	0x01	/* no default */
#define DRBD_OPTION_INVARIANT	0x02	/* cannot be changed */
#define DRBD_OPTION_SECRET	0x04	/* privileged read only */
#define DRBD_OPTION_COMMAND	0x08	/* checked by its command */
#define DRBD_OPTION_QUORUM	0x10	/* 0 to 32, or DRBD_QUORUM_* */

/**
 * struct drbd_option - description of an option
 * @name: name on the drbdsetup command line
 * @type: type of the member
 * @unit: unit of a number
 * @flags: DRBD_OPTION_*
 * @offset: offset of the member in the structure
 * @size: size of the member in bytes
 * @def: default; strings default to empty
 * @min: smallest value of a number
 * @max: largest value of a number
 * @mask: for an enumeration, one bit per valid value
 */
struct drbd_option {
	const char *name;
	enum drbd_option_type type;
	enum drbd_option_unit unit;
	u8 flags;
	u16 offset;
	u16 size;
	s64 def;
	s64 min;
	s64 max;
	u32 mask;
};

/* The @count options of one structure of @size bytes, in member order */
struct drbd_option_set {
	const struct drbd_option *options;
	unsigned int count;
	size_t size;
};

/**
 * struct drbd_option_change - a request to change options
 * @defaults: reset all other changeable options to their defaults
 * @given: bit i is set if option i of the set is valid in @values
 * @values: an instance of the set's structure
 */
struct drbd_option_change {
	bool defaults;
	u64 given;
	const void *values;
};

/**
 * struct drbd_net_link - state of a connection whose options are being changed
 * @protocol: agreed protocol version, 0 if not connected
 * @both_primary: this node and the peer are Primary
 * @resync: a resync is running
 * @verify: an online verify is running
 */
struct drbd_net_link {
	unsigned int protocol;
	bool both_primary;
	bool resync;
	bool verify;
};

extern const struct drbd_option_set drbd_res_options;
extern const struct drbd_option_set drbd_disk_options;
extern const struct drbd_option_set drbd_net_options;
extern const struct drbd_option_set drbd_device_options;
extern const struct drbd_option_set drbd_peer_device_options;

/* Enough for any text of drbd_option_check() */
#define DRBD_OPTION_TEXT_SIZE	128

void drbd_options_default(const struct drbd_option_set *set, void *conf);
void drbd_options_change(const struct drbd_option_set *set, void *conf,
			 const struct drbd_option_change *change);
const struct drbd_option *drbd_options_missing(const struct drbd_option_set *set, u64 given);
const struct drbd_option *drbd_options_invariant(const struct drbd_option_set *set, u64 given);
const struct drbd_option *drbd_option_at(const struct drbd_option_set *set,
					 size_t offset);
s64 drbd_option_number(const struct drbd_option *option, const void *conf);
bool drbd_option_check(const struct drbd_option *option, const void *conf,
		       char *text, size_t size);

enum drbd_ret drbd_net_conf_check(const struct drbd_net_conf *conf,
				  const struct drbd_net_conf *old,
				  const struct drbd_net_link *link);
const char *drbd_device_conf_check(const struct drbd_device_conf *conf);
enum drbd_ret drbd_name_check(const char *name, bool strict, const char **text);

#endif
