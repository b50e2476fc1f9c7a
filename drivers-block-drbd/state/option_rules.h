/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Options, and the return codes of administrative commands
 */
#ifndef DRBD_OPTION_RULES_H
#define DRBD_OPTION_RULES_H

#include <linux/limits.h>
#include <linux/types.h>

/*
 * The result of an admin command. The values are netlink ABI. The missing ones
 * are never returned, and must not be reused.
 * A command can also return an enum drbd_rv, whose values are 4 or less.
 */
enum drbd_ret {
	DRBD_NO_ERROR = 101,
	DRBD_ERR_LOCAL_ADDR = 102,
	DRBD_ERR_PEER_ADDR = 103,
	DRBD_ERR_OPEN_DISK = 104,
	DRBD_ERR_OPEN_MD_DISK = 105,
	DRBD_ERR_DISK_TOO_SMALL = 111,
	DRBD_ERR_MD_DISK_TOO_SMALL = 112,
	DRBD_ERR_MD_IDX_INVALID = 116,
	DRBD_ERR_IO_MD_DISK = 118,
	DRBD_ERR_MD_INVALID = 119,
	DRBD_ERR_AUTH_ALG = 120,
	DRBD_ERR_NOMEM = 122,
	DRBD_ERR_DISCARD_IMPOSSIBLE = 123,
	DRBD_ERR_DISK_CONFIGURED = 124,
	DRBD_ERR_NET_CONFIGURED = 125,
	DRBD_ERR_MANDATORY_TAG = 126,
	DRBD_ERR_MINOR_INVALID = 127,
	DRBD_ERR_INTR = 129,
	DRBD_ERR_RESIZE_RESYNC = 130,
	DRBD_ERR_NO_PRIMARY = 131,
	DRBD_ERR_RESYNC_AFTER = 132,
	DRBD_ERR_RESYNC_AFTER_CYCLE = 133,
	DRBD_ERR_PAUSE_IS_SET = 134,
	DRBD_ERR_PAUSE_IS_CLEAR = 135,
	DRBD_ERR_NO_DISK = 138,
	DRBD_ERR_NOT_PROTO_C = 139,
	DRBD_ERR_NOMEM_BITMAP = 140,
	DRBD_ERR_INTEGRITY_ALG = 141,
	DRBD_ERR_CSUMS_ALG = 144,
	DRBD_ERR_VERIFY_ALG = 146,
	DRBD_ERR_CSUMS_RESYNC_RUNNING = 148,
	DRBD_ERR_VERIFY_RUNNING = 149,
	DRBD_ERR_DATA_NOT_CURRENT = 150,
	DRBD_ERR_CONNECTED = 151,
	DRBD_ERR_NEED_APV_93 = 153,
	DRBD_ERR_STONITH_AND_PROT_A = 154,
	DRBD_ERR_CONG_NOT_PROTO_A = 155,
	DRBD_ERR_PIC_AFTER_DEP = 156,
	DRBD_ERR_PIC_PEER_DEP = 157,
	DRBD_ERR_RES_NOT_KNOWN = 158,
	DRBD_ERR_RES_IN_USE = 159,
	DRBD_ERR_MINOR_CONFIGURED = 160,
	DRBD_ERR_MINOR_OR_VOLUME_EXISTS = 161,
	DRBD_ERR_INVALID_REQUEST = 162,
	DRBD_ERR_NEED_APV_100 = 163,
	DRBD_ERR_NEED_ALLOW_TWO_PRI = 164,
	DRBD_ERR_MD_UNCLEAN = 165,
	DRBD_ERR_MD_LAYOUT_TOO_BIG = 167,
	DRBD_ERR_MD_LAYOUT_TOO_SMALL = 168,
	DRBD_ERR_MD_LAYOUT_NO_FIT = 169,
	DRBD_ERR_IMPLICIT_SHRINK = 170,
	DRBD_ERR_INVALID_PEER_NODE_ID = 171,
	DRBD_ERR_CREATE_TRANSPORT = 172,
	DRBD_ERR_LOCAL_AND_PEER_ADDR = 173,
	DRBD_ERR_ALREADY_EXISTS = 174,
	DRBD_ERR_APV_TOO_LOW = 175,
	DRBD_ERR_PATH_COLLISION = 176,
};

/* The netlink attribute that an error refers to */
enum drbd_ret_attr {
	DRBD_RET_ATTR_NONE,
	DRBD_RET_ATTR_BACKING_DEV,
	DRBD_RET_ATTR_META_DEV,
	DRBD_RET_ATTR_META_DEV_IDX,
	DRBD_RET_ATTR_RESYNC_AFTER,
	DRBD_RET_ATTR_CRAM_HMAC_ALG,
	DRBD_RET_ATTR_INTEGRITY_ALG,
	DRBD_RET_ATTR_CSUMS_ALG,
	DRBD_RET_ATTR_VERIFY_ALG,
	DRBD_RET_ATTR_FENCING,
	DRBD_RET_ATTR_ON_CONGESTION,
	DRBD_RET_ATTR_PEER_NODE_ID,
};

/* An error for extended ack: negative errno, attribute and message */
struct drbd_result {
	int error;
	enum drbd_ret_attr attr;
	const char *text;
};

bool drbd_result_describe(int result, struct drbd_result *description);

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

/* Values of the on-io-error option */
enum drbd_io_error_policy {
	/* keep the disk; use a peer's data or report the error */
	DRBD_IO_ERROR_PASS_ON,
	DRBD_IO_ERROR_CALL_HELPER,	/* detach, and run local-io-error */
	DRBD_IO_ERROR_DETACH,
};

/* Values of the on-no-data-accessible and on-no-quorum options */
enum drbd_no_data_policy {
	DRBD_NO_DATA_IO_ERROR,
	DRBD_NO_DATA_SUSPEND_IO,
};

/* When a write is complete */
enum drbd_protocol_abc {
	/* when it is on the local disk and in the send buffer */
	DRBD_PROTOCOL_A = 1,
	DRBD_PROTOCOL_B,	/* when the peer has received it, too */
	DRBD_PROTOCOL_C,	/* when it is on the peer's disk, too */
};

/* What a suspended Primary does when a peer turns out to have newer data */
enum drbd_suspended_primary_policy {
	DRBD_SUSPENDED_PRIMARY_DISCONNECT,
	DRBD_SUSPENDED_PRIMARY_SECONDARY,	/* demote by force */
};

/*
 * Values of the after-sb-* (after split brain) and rr-conflict options. The
 * data of the resync target is discarded. The values appear in P_PROTOCOL and
 * in netlink messages.
 */
enum drbd_asb {
	DRBD_ASB_DISCONNECT = 0,	/* leave it to the administrator */
	/* the one that became Primary later is the target */
	DRBD_ASB_DISCARD_YOUNGER = 1,
	/* the one that was Primary before is the target */
	DRBD_ASB_DISCARD_OLDER = 2,
	DRBD_ASB_DISCARD_ZERO = 3,	/* one without changes is the target */
	/* the one with fewer changes is the target */
	DRBD_ASB_DISCARD_LEAST = 4,
	DRBD_ASB_DISCARD_LOCAL = 5,
	DRBD_ASB_DISCARD_REMOTE = 6,
	/* as after-sb-0pri, unless the Primary would be the target */
	DRBD_ASB_CONSENSUS = 7,
	DRBD_ASB_DISCARD_SECONDARY = 8,
	/*
	 * after-sb-*: follow after-sb-0pri. If the target is Primary, demote
	 * it, or call the pri-lost-after-sb helper if that fails.
	 * rr-conflict: call the pri-lost helper and disconnect.
	 */
	DRBD_ASB_CALL_HELPER = 9,
	/* follow after-sb-0pri or the UUIDs, even against a Primary */
	DRBD_ASB_VIOLENTLY = 10,
	/* retry until the Primary has been demoted */
	DRBD_ASB_RETRY_CONNECT = 11,
	/*
	 * reverse the resync if a crashed Primary would be the source;
	 * otherwise like DRBD_ASB_DISCONNECT
	 */
	DRBD_ASB_AUTO_DISCARD = 12,
};

/* Values of the on-congestion option */
enum drbd_congestion_policy {
	DRBD_CONGESTION_BLOCK = 0,
	DRBD_CONGESTION_PULL_AHEAD = 1,
	DRBD_CONGESTION_DISCONNECT = 2,
};

/* Values of the read-balancing option */
enum drbd_read_policy {
	DRBD_READ_PREFER_LOCAL = 0,
	DRBD_READ_PREFER_REMOTE = 1,
	DRBD_READ_ROUND_ROBIN = 2,
	DRBD_READ_LEAST_PENDING = 3,
	DRBD_READ_WHEN_CONGESTED = 4,
	DRBD_READ_32K_STRIPING = 5,
	DRBD_READ_64K_STRIPING = 6,
	DRBD_READ_128K_STRIPING = 7,
	DRBD_READ_256K_STRIPING = 8,
	DRBD_READ_512K_STRIPING = 9,
	DRBD_READ_1M_STRIPING = 10,
};

/* Largest request that carries data, in bytes */
#define DRBD_MAX_BIO_SIZE	(1024U << 10)

/* Option discard-granularity: the default (that of the disk), and the limit */
#define DRBD_GRANULARITY_UNSET	U32_MAX
#define DRBD_GRANULARITY_MAX	(128U << 20)

struct drbd_res_opts {
	/* CPU affinity in bitmap_parse() format, empty for all CPUs */
	char cpu_mask[DRBD_CPU_MASK_LEN];
	/* enum drbd_no_data_policy without access to UpToDate data */
	u32 on_no_data;
	bool auto_promote;	/* opening for writing promotes */
	u32 node_id;
	u32 peer_ack_window;	/* sectors after which P_PEER_ACK is due */
	u32 twopc_timeout;	/* two-phase commit timeout, in 1/10 s */
	u32 twopc_retry_timeout; /* initial retry delay, in 1/10 s */
	u32 peer_ack_delay; /* idle time before P_PEER_ACK is due, in ms */
	u32 auto_promote_timeout; /* in 1/10 s */
	/* option max-io-depth, maximum number of requests in flight */
	u32 nr_requests;
	s32 quorum;		/* required number of nodes, or DRBD_QUORUM_* */
	u32 on_no_quorum;	/* enum drbd_no_data_policy without quorum */
	/* required number of UpToDate nodes, or DRBD_QUORUM_* */
	s32 quorum_min_redundancy;
	u32 on_susp_primary_outdated; /* enum drbd_suspended_primary_policy */
	/*
	 * Either one selects 8.4 mode (see design-cluster.rst). The tools offer
	 * the second as an option, and set the first by themselves. They are
	 * not DRBD_OPTION_INVARIANT, as a change may repeat them, but the
	 * command keeps the mode as it is.
	 */
	bool drbd8_compat_mode;
	bool explicit_drbd8_compat;
};

struct drbd_disk_conf {
	char backing_dev[DRBD_DEV_PATH_SIZE];
	char meta_dev[DRBD_DEV_PATH_SIZE];
	/* as in 8.4: -1 or -3 internal, -2 all of @meta_dev, or a slot on it */
	s32 meta_dev_idx;
	u32 max_bio_bvecs;	/* not in the table; kept for 8.4 tools */
	u64 disk_size;		/* size to use in sectors, 0 for all */
	u32 on_io_error;	/* enum drbd_io_error_policy */
	/* minor whose resync goes first, or DRBD_RESYNC_AFTER_NONE */
	s32 resync_after;
	u32 al_extents;
	bool disk_barrier;	/* flush if this or @disk_flushes is set */
	bool disk_flushes;
	bool disk_drain;
	bool md_flushes;
	u32 disk_timeout; /* local request timeout in 1/10 s, 0 for none */
	u32 read_balancing;	/* enum drbd_read_policy */
	u32 unplug_watermark;	/* has no effect */
	bool al_updates;	/* write activity log transactions */
	/* aligned discards read back as zeroes */
	bool discard_zeroes_if_aligned;
	/* granularity of resync discards in bytes, 0 for none */
	u32 rs_discard_granularity;
	bool disable_write_same; /* has no effect */
	bool bitmap;		/* keep a bitmap and an activity log */
};

/* disk-barrier promises no less than disk-flushes, so it implies them. */
static inline bool drbd_disk_flushes(const struct drbd_disk_conf *conf)
{
	return conf->disk_flushes || conf->disk_barrier;
}

struct drbd_net_conf {
	char shared_secret[DRBD_SECRET_SIZE];
	/* digest for peer authentication, empty for none */
	char cram_hmac_alg[DRBD_ALG_SIZE];
	/* digest for data integrity, empty for none */
	char integrity_alg[DRBD_ALG_SIZE];
	/* digest for online verify, empty for none */
	char verify_alg[DRBD_ALG_SIZE];
	/* digest for a checksum based resync, empty for none */
	char csums_alg[DRBD_ALG_SIZE];
	u32 wire_protocol;	/* enum drbd_protocol_abc */
	u32 connect_int;	/* interval between connection attempts, in s */
	/* time after which an unresponsive peer is dead, in 1/10 s */
	u32 timeout;
	u32 ping_int;		/* idle time after which to ping, in s */
	u32 ping_timeo;		/* timeout for P_PING_ACK, in 1/10 s */
	u32 sndbuf_size;	/* in bytes, 0 lets TCP decide */
	u32 rcvbuf_size;	/* in bytes, 0 lets TCP decide */
	/* number of timeouts after which a stalled peer is disconnected */
	u32 ko_count;
	u32 max_epoch_size;	/* maximum number of writes between barriers */
	u32 after_sb_0p; /* split-brain policy without a Primary, DRBD_ASB_* */
	u32 after_sb_1p;
	u32 after_sb_2p;
	/* policy if the resync direction conflicts with the roles */
	u32 rr_conflict;
	u32 on_congestion;	/* enum drbd_congestion_policy */
	/* congestion threshold in sectors in flight, 0 for none */
	u32 cong_fill;
	u32 cong_extents;	/* congestion threshold in active extents */
	bool two_primaries;
	bool tcp_cork;
	bool always_asbp; /* use after_sb_* even if the data may be unrelated */
	bool use_rle;		/* compress bitmaps */
	u32 fencing_policy;	/* enum drbd_fencing */
	char name[DRBD_CONN_NAME_SIZE];	/* of the peer */
	/* use csums_alg only after the crash of a Primary */
	bool csums_after_crash_only;
	/* time to check a new socket pair in 1/10 s, 0 for @ping_timeo */
	u32 sock_check_timeo;
	/* transport to use, empty for the default */
	char transport_name[DRBD_TRANSPORT_SIZE];
	u32 max_buffers;	/* maximum number of pages for received data */
	/* allow reads from and by the peer; if not, it has no vote in quorum */
	bool allow_remote_read;
	bool tls;
	s32 tls_privkey;	/* key serial of the private key */
	s32 tls_certificate;
	s32 tls_keyring;
	/* not supported; the commands refuse all values but 0 */
	bool load_balance_paths;
	u32 rdma_ctrl_rcvbuf_size;
	u32 rdma_ctrl_sndbuf_size;
};

struct drbd_device_conf {
	u32 max_bio_size;	/* largest request in bytes */
	bool intentional_diskless; /* is not meant to get a disk */
	u32 block_size;		/* smallest logical block size in bytes */
	/* in bytes; 0 disables discards; or DRBD_GRANULARITY_UNSET */
	u32 discard_granularity;
};

struct drbd_peer_device_conf {
	u32 resync_rate; /* fixed rate in KiB/s, used if @c_plan_ahead is 0 */
	/* planning horizon of the controller in 1/10 s, 0 disables it */
	u32 c_plan_ahead;
	/* target delay in 1/10 s, used if @c_fill_target is 0 */
	u32 c_delay_target;
	u32 c_fill_target;	/* target number of sectors in flight */
	u32 c_max_rate;		/* controller's limit in KiB/s, 0 for none */
	/* KiB/s below which resync is not throttled; 0: never throttle */
	u32 c_min_rate;
	bool bitmap;		/* keep a bitmap for this peer */
	/* as its resync target, get no application writes at first */
	bool resync_without_replication;
	bool peer_tiebreaker;	/* the peer may act as a quorum tiebreaker */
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

/* Flags of an option */
#define DRBD_OPTION_REQUIRED	0x01	/* no default */
#define DRBD_OPTION_INVARIANT	0x02	/* cannot be changed */
#define DRBD_OPTION_COMMAND	0x04	/* the admin command checks the value */
#define DRBD_OPTION_QUORUM	0x08	/* 0 to 32, or DRBD_QUORUM_* */
#define DRBD_OPTION_SECRET	0x10	/* only shown to privileged users */

struct drbd_option {
	const char *name; /* name on the drbdsetup command line */
	enum drbd_option_type type;
	u8 flags;	/* DRBD_OPTION_* */
	u16 offset;	/* offset of the member in the structure */
	u16 size;
	s64 def;	/* default; strings default to empty */
	s64 min;
	s64 max;
	u32 mask;	/* for an enumeration, one bit per valid value */
};

/* The @count options of one structure of @size bytes, in member order */
struct drbd_option_set {
	const struct drbd_option *options;
	unsigned int count;
	size_t size;
};

/* A request to change options */
struct drbd_option_change {
	/* reset all other changeable options to their defaults */
	bool defaults;
	u64 given; /* bit i is set if option i of the set is valid in @values */
	const void *values;	/* an instance of the set's structure */
};

/* State of a connection whose options are being changed */
struct drbd_net_conf_context {
	unsigned int protocol; /* agreed protocol version, 0 if not connected */
	bool both_primary;	/* this node and the peer are Primary */
	bool resync;		/* a resync is running */
	bool verify;		/* an online verify is running */
};

extern const struct drbd_option_set drbd_res_options;
extern const struct drbd_option_set drbd_disk_options;
extern const struct drbd_option_set drbd_net_options;
extern const struct drbd_option_set drbd_device_options;
extern const struct drbd_option_set drbd_peer_device_options;

/* Sizes of these sets, to check tables that need an entry for each option */
#define DRBD_NR_RES_OPTIONS		16
#define DRBD_NR_DISK_OPTIONS		19
#define DRBD_NR_NET_OPTIONS		39
#define DRBD_NR_DEVICE_OPTIONS		4
#define DRBD_NR_PEER_DEVICE_OPTIONS	9

/* Enough for any text of drbd_option_check() */
#define DRBD_OPTION_TEXT_SIZE	128

void drbd_options_default(const struct drbd_option_set *set, void *conf);
void drbd_options_change(const struct drbd_option_set *set, void *conf,
			 const struct drbd_option_change *change);
const struct drbd_option *
drbd_options_find_missing(const struct drbd_option_set *set, u64 given);
const struct drbd_option *
drbd_options_find_invariant(const struct drbd_option_set *set, u64 given);
const struct drbd_option *
drbd_option_by_offset(const struct drbd_option_set *set, size_t offset);
s64 drbd_option_number(const struct drbd_option *option, const void *conf);
bool drbd_option_check(const struct drbd_option *option, const void *conf,
		       char *text, size_t size);

enum drbd_ret drbd_net_conf_check(const struct drbd_net_conf *conf,
				  const struct drbd_net_conf *old,
				  const struct drbd_net_conf_context *link);
const char *drbd_device_conf_check(const struct drbd_device_conf *conf);
enum drbd_ret drbd_name_check(const char *name, bool strict, const char **text);

static inline bool drbd_opts_are_84(const struct drbd_res_opts *opts)
{
	return opts->drbd8_compat_mode || opts->explicit_drbd8_compat;
}

#endif
