// SPDX-License-Identifier: GPL-2.0-only
/*
 * Options, and the return codes of administrative commands
 */

#include <linux/array_size.h>
#include <linux/bits.h>
#include <linux/build_bug.h>
#include <linux/ctype.h>
#include <linux/errno.h>
#include <linux/kernel.h>
#include <linux/limits.h>
#include <linux/log2.h>
#include <linux/stddef.h>
#include <linux/string.h>

#include "option_rules.h"
#include "quorum_rules.h"

/*
 * drbd-utils has its own messages for the numeric codes. Other clients get an
 * errno, a short message and the offending attribute.
 */
#define ROW(ret, errno, what, words)					\
	[DRBD_ERR_##ret - DRBD_NO_ERROR] =				\
		{ .error = -(errno), .attr = DRBD_RET_ATTR_##what,	\
		  .text = words }

static const struct drbd_result ret_descs[] = {
	ROW(LOCAL_ADDR, EADDRINUSE, NONE, "local address in use"),
	ROW(PEER_ADDR, EADDRINUSE, NONE, "peer address in use"),
	ROW(OPEN_DISK, ENOENT, BACKING_DEV, "cannot open backing device"),
	ROW(OPEN_MD_DISK, ENOENT, META_DEV, "cannot open metadata device"),
	ROW(DISK_TOO_SMALL, ENOSPC, BACKING_DEV, "backing device too small"),
	ROW(MD_DISK_TOO_SMALL, ENOSPC, META_DEV, "metadata device too small"),
	ROW(MD_IDX_INVALID, EINVAL, META_DEV_IDX, "devices and metadata index do not match"),
	ROW(IO_MD_DISK, EIO, NONE, "metadata I/O error"),
	ROW(MD_INVALID, EINVAL, NONE, "no valid metadata"),
	ROW(AUTH_ALG, EINVAL, CRAM_HMAC_ALG, "cram-hmac-alg not available"),
	ROW(NOMEM, ENOMEM, NONE, "out of memory"),
	ROW(DISCARD_IMPOSSIBLE, EINVAL, NONE, "a Primary cannot discard its data"),
	ROW(DISK_CONFIGURED, EEXIST, NONE, "device has a disk"),
	ROW(NET_CONFIGURED, EEXIST, NONE, "has a connection"),
	ROW(MANDATORY_TAG, EINVAL, NONE, "attribute missing or invalid"),
	ROW(MINOR_INVALID, ENOENT, NONE, "unknown minor"),
	ROW(INTR, EINTR, NONE, "interrupted by signal"),
	ROW(RESIZE_RESYNC, EBUSY, NONE, "cannot resize during a resync"),
	ROW(NO_PRIMARY, EINVAL, NONE, "resizing needs a Primary"),
	ROW(RESYNC_AFTER, EINVAL, RESYNC_AFTER, "resync-after is no minor"),
	ROW(RESYNC_AFTER_CYCLE, EINVAL, RESYNC_AFTER, "resync-after dependency cycle"),
	ROW(PAUSE_IS_SET, EALREADY, NONE, "resync is paused"),
	ROW(PAUSE_IS_CLEAR, EALREADY, NONE, "resync is not paused"),
	ROW(NO_DISK, ENODEV, NONE, "device has no disk"),
	ROW(NOT_PROTO_C, EINVAL, NONE, "protocol C required"),
	ROW(NOMEM_BITMAP, ENOMEM, NONE, "out of memory for the bitmap"),
	ROW(INTEGRITY_ALG, EINVAL, INTEGRITY_ALG, "integrity-alg not available"),
	ROW(CSUMS_ALG, EINVAL, CSUMS_ALG, "csums-alg not available"),
	ROW(VERIFY_ALG, EINVAL, VERIFY_ALG, "verify-alg not available"),
	ROW(CSUMS_RESYNC_RUNNING, EBUSY, CSUMS_ALG, "cannot change csums-alg during a resync"),
	ROW(VERIFY_RUNNING, EBUSY, VERIFY_ALG, "cannot change verify-alg during verify"),
	ROW(DATA_NOT_CURRENT, EINVAL, NONE, "disk does not have the current data"),
	ROW(CONNECTED, EBUSY, NONE, "has to be StandAlone"),
	ROW(NEED_APV_93, EOPNOTSUPP, NONE, "peer needs protocol 93"),
	ROW(STONITH_AND_PROT_A, EINVAL, FENCING, "fencing policy needs protocol B or C"),
	ROW(CONG_NOT_PROTO_A, EINVAL, ON_CONGESTION, "congestion policy needs protocol A"),
	ROW(PIC_AFTER_DEP, EALREADY, NONE, "resync is not paused, it waits for another one"),
	ROW(PIC_PEER_DEP, EALREADY, NONE, "resync is not paused here, but by the peer"),
	ROW(RES_NOT_KNOWN, ENOENT, NONE, "unknown resource"),
	ROW(RES_IN_USE, EBUSY, NONE, "resource has volumes"),
	ROW(MINOR_CONFIGURED, EBUSY, NONE, "device has a disk"),
	ROW(MINOR_OR_VOLUME_EXISTS, EEXIST, NONE, "minor or volume exists"),
	ROW(INVALID_REQUEST, EINVAL, NONE, "invalid request"),
	ROW(NEED_APV_100, EOPNOTSUPP, NONE, "peer needs protocol 100"),
	ROW(NEED_ALLOW_TWO_PRI, EINVAL, NONE, "both nodes are Primary"),
	ROW(MD_UNCLEAN, EINVAL, NONE, "activity log not applied"),
	ROW(MD_LAYOUT_TOO_BIG, ENOSPC, NONE, "activity log too large"),
	ROW(MD_LAYOUT_TOO_SMALL, ENOSPC, NONE, "activity log too small"),
	ROW(MD_LAYOUT_NO_FIT, ENOSPC, NONE, "activity log does not fit"),
	ROW(IMPLICIT_SHRINK, EINVAL, NONE, "device would shrink"),
	ROW(INVALID_PEER_NODE_ID, EINVAL, PEER_NODE_ID, "invalid peer node id"),
	ROW(CREATE_TRANSPORT, ENOENT, NONE, "transport not available"),
	ROW(LOCAL_AND_PEER_ADDR, EADDRINUSE, NONE, "pair of addresses in use"),
	ROW(ALREADY_EXISTS, EEXIST, NONE, "name exists"),
	ROW(APV_TOO_LOW, EOPNOTSUPP, NONE, "peer needs a higher protocol version"),
	ROW(PATH_COLLISION, EEXIST, NONE, "path collides with another connection"),
};

/* Returns false unless @result is one of the DRBD_ERR_* codes. */
bool drbd_result_describe(int result, struct drbd_result *description)
{
	const struct drbd_result *row;

	if (result <= DRBD_NO_ERROR ||
	    result - DRBD_NO_ERROR >= ARRAY_SIZE(ret_descs))
		return false;
	row = &ret_descs[result - DRBD_NO_ERROR];
	if (!row->error)
		return false;
	*description = *row;
	return true;
}

/*
 * Options of resources, disks, devices, connections and peer devices
 *
 * These tables define the name, location, default and range of each option for
 * all netlink families; a family only adds its attribute numbers.
 *
 * The ranges match those of drbd-utils, but are enforced here because other
 * programs can send requests too. Some options are instead checked by their
 * command, which gives a more specific error.
 */

#define MEMBER(type, member...)						\
	.offset = offsetof(struct type, member),			\
	.size = sizeof_field(struct type, member)

#define BOOL(conf, member, option, value, ...)				\
	{ .name = option, .type = DRBD_OPTION_BOOL, MEMBER(conf, member),	\
	  .def = value, .max = 1, __VA_ARGS__ }

#define STRING(conf, member, option, ...)				\
	{ .name = option, .type = DRBD_OPTION_STRING, MEMBER(conf, member),	\
	  __VA_ARGS__ }

#define NUMBER(kind, conf, member, option, value, low, high, ...)	\
	{ .name = option, .type = DRBD_OPTION_##kind, MEMBER(conf, member),	\
	  .def = value, .min = low, .max = high, __VA_ARGS__ }

#define ENUM(conf, member, option, value, values)			\
	{ .name = option, .type = DRBD_OPTION_ENUM, MEMBER(conf, member),	\
	  .def = value, .mask = values, .max = 31 }

static const struct drbd_option res_options[] = {
	STRING(drbd_res_opts, cpu_mask, "cpu-mask"),
	ENUM(drbd_res_opts, on_no_data, "on-no-data-accessible", DRBD_NO_DATA_IO_ERROR,
	     GENMASK(DRBD_NO_DATA_SUSPEND_IO, DRBD_NO_DATA_IO_ERROR)),
	BOOL(drbd_res_opts, auto_promote, "auto-promote", 1),
	NUMBER(U32, drbd_res_opts, node_id, "node-id", 0, 0, DRBD_NODES - 1,
	       .flags = DRBD_OPTION_REQUIRED | DRBD_OPTION_INVARIANT | DRBD_OPTION_COMMAND),
	NUMBER(U32, drbd_res_opts, peer_ack_window, "peer-ack-window", 4096, 2048, 204800),
	NUMBER(U32, drbd_res_opts, twopc_timeout, "twopc-timeout", 300, 50, 600),
	NUMBER(U32, drbd_res_opts, twopc_retry_timeout, "twopc-retry-timeout", 1, 1, 50),
	NUMBER(U32, drbd_res_opts, peer_ack_delay, "peer-ack-delay", 100, 1, 10000),
	NUMBER(U32, drbd_res_opts, auto_promote_timeout, "auto-promote-timeout", 20, 0, 600),
	NUMBER(U32, drbd_res_opts, nr_requests, "max-io-depth", 8000, 4, U32_MAX),
	NUMBER(S32, drbd_res_opts, quorum, "quorum", DRBD_QUORUM_OFF, 0, DRBD_QUORUM_ALL,
	       .flags = DRBD_OPTION_QUORUM),
	ENUM(drbd_res_opts, on_no_quorum, "on-no-quorum", DRBD_NO_DATA_SUSPEND_IO,
	     GENMASK(DRBD_NO_DATA_SUSPEND_IO, DRBD_NO_DATA_IO_ERROR)),
	NUMBER(S32, drbd_res_opts, quorum_min_redundancy, "quorum-minimum-redundancy",
	       DRBD_QUORUM_OFF, 0, DRBD_QUORUM_ALL, .flags = DRBD_OPTION_QUORUM),
	ENUM(drbd_res_opts, on_susp_primary_outdated, "on-suspended-primary-outdated",
	     DRBD_SUSPENDED_PRIMARY_DISCONNECT,
	     GENMASK(DRBD_SUSPENDED_PRIMARY_SECONDARY, DRBD_SUSPENDED_PRIMARY_DISCONNECT)),
	BOOL(drbd_res_opts, drbd8_compat_mode, "drbd8-compat-mode", 0),
	BOOL(drbd_res_opts, explicit_drbd8_compat, "drbd8-api-compatibility", 0),
};

static const struct drbd_option disk_options[] = {
	STRING(drbd_disk_conf, backing_dev, "backing-dev",
	       .flags = DRBD_OPTION_REQUIRED | DRBD_OPTION_INVARIANT),
	STRING(drbd_disk_conf, meta_dev, "meta-dev",
	       .flags = DRBD_OPTION_REQUIRED | DRBD_OPTION_INVARIANT),
	NUMBER(S32, drbd_disk_conf, meta_dev_idx, "meta-dev-idx", 0, -3, S32_MAX,
	       .flags = DRBD_OPTION_REQUIRED | DRBD_OPTION_INVARIANT | DRBD_OPTION_COMMAND),
	NUMBER(U64, drbd_disk_conf, disk_size, "size", 0, 0, S64_MAX,
	       .flags = DRBD_OPTION_INVARIANT),
	ENUM(drbd_disk_conf, on_io_error, "on-io-error", DRBD_IO_ERROR_DETACH,
	     GENMASK(DRBD_IO_ERROR_DETACH, DRBD_IO_ERROR_PASS_ON)),
	NUMBER(S32, drbd_disk_conf, resync_after, "resync-after", DRBD_RESYNC_AFTER_NONE,
	       DRBD_RESYNC_AFTER_NONE, (1 << 20) - 1, .flags = DRBD_OPTION_COMMAND),
	NUMBER(U32, drbd_disk_conf, al_extents, "al-extents", 1237, 67, 65534),
	BOOL(drbd_disk_conf, disk_barrier, "disk-barrier", 0),
	BOOL(drbd_disk_conf, disk_flushes, "disk-flushes", 1),
	BOOL(drbd_disk_conf, disk_drain, "disk-drain", 1),
	BOOL(drbd_disk_conf, md_flushes, "md-flushes", 1),
	NUMBER(U32, drbd_disk_conf, disk_timeout, "disk-timeout", 0, 0, 6000),
	ENUM(drbd_disk_conf, read_balancing, "read-balancing", DRBD_READ_PREFER_LOCAL,
	     GENMASK(DRBD_READ_1M_STRIPING, DRBD_READ_PREFER_LOCAL)),
	NUMBER(U32, drbd_disk_conf, unplug_watermark, "unplug-watermark",
	       DRBD_UNPLUG_WATERMARK, 1, 131072),
	BOOL(drbd_disk_conf, al_updates, "al-updates", 1),
	BOOL(drbd_disk_conf, discard_zeroes_if_aligned, "discard-zeroes-if-aligned", 1),
	NUMBER(U32, drbd_disk_conf, rs_discard_granularity, "rs-discard-granularity",
	       0, 0, 1048576),
	BOOL(drbd_disk_conf, disable_write_same, "disable-write-same", 0),
	BOOL(drbd_disk_conf, bitmap, "bitmap", 1),
};

#define ASB(policy)	BIT(DRBD_ASB_##policy)

static const struct drbd_option net_options[] = {
	STRING(drbd_net_conf, shared_secret, "shared-secret", .flags = DRBD_OPTION_SECRET),
	STRING(drbd_net_conf, cram_hmac_alg, "cram-hmac-alg"),
	STRING(drbd_net_conf, integrity_alg, "data-integrity-alg"),
	STRING(drbd_net_conf, verify_alg, "verify-alg"),
	STRING(drbd_net_conf, csums_alg, "csums-alg"),
	ENUM(drbd_net_conf, wire_protocol, "protocol", DRBD_PROTOCOL_C,
	     GENMASK(DRBD_PROTOCOL_C, DRBD_PROTOCOL_A)),
	NUMBER(U32, drbd_net_conf, connect_int, "connect-int", 10, 1, 120),
	NUMBER(U32, drbd_net_conf, timeout, "timeout", 60, 1, 600),
	NUMBER(U32, drbd_net_conf, ping_int, "ping-int", 10, 1, 120),
	NUMBER(U32, drbd_net_conf, ping_timeo, "ping-timeout", 5, 1, 300),
	NUMBER(U32, drbd_net_conf, sndbuf_size, "sndbuf-size", 0, 0, 128 << 20),
	NUMBER(U32, drbd_net_conf, rcvbuf_size, "rcvbuf-size", 0, 0, 128 << 20),
	NUMBER(U32, drbd_net_conf, ko_count, "ko-count", 7, 0, 200),
	NUMBER(U32, drbd_net_conf, max_epoch_size, "max-epoch-size", 2048, 1, 20000),
	ENUM(drbd_net_conf, after_sb_0p, "after-sb-0pri", DRBD_ASB_DISCONNECT,
	     GENMASK(DRBD_ASB_DISCARD_REMOTE, DRBD_ASB_DISCONNECT)),
	ENUM(drbd_net_conf, after_sb_1p, "after-sb-1pri", DRBD_ASB_DISCONNECT,
	     ASB(DISCONNECT) | ASB(CONSENSUS) | ASB(DISCARD_SECONDARY) | ASB(CALL_HELPER) |
	     ASB(VIOLENTLY)),
	ENUM(drbd_net_conf, after_sb_2p, "after-sb-2pri", DRBD_ASB_DISCONNECT,
	     ASB(DISCONNECT) | ASB(CALL_HELPER) | ASB(VIOLENTLY)),
	ENUM(drbd_net_conf, rr_conflict, "rr-conflict", DRBD_ASB_DISCONNECT,
	     ASB(DISCONNECT) | ASB(CALL_HELPER) | ASB(VIOLENTLY) | ASB(RETRY_CONNECT) |
	     ASB(AUTO_DISCARD)),
	ENUM(drbd_net_conf, on_congestion, "on-congestion", DRBD_CONGESTION_BLOCK,
	     GENMASK(DRBD_CONGESTION_DISCONNECT, DRBD_CONGESTION_BLOCK)),
	NUMBER(U32, drbd_net_conf, cong_fill, "congestion-fill", 0, 0, 20971520),
	NUMBER(U32, drbd_net_conf, cong_extents, "congestion-extents", 1237, 0, 65534),
	BOOL(drbd_net_conf, two_primaries, "allow-two-primaries", 0),
	BOOL(drbd_net_conf, tcp_cork, "tcp-cork", 1),
	BOOL(drbd_net_conf, always_asbp, "always-asbp", 0),
	BOOL(drbd_net_conf, use_rle, "use-rle", 1),
	ENUM(drbd_net_conf, fencing_policy, "fencing", DRBD_FENCING_DONT_CARE,
	     GENMASK(DRBD_FENCING_RESOURCE_AND_STONITH, DRBD_FENCING_DONT_CARE)),
	STRING(drbd_net_conf, name, "_name", .flags = DRBD_OPTION_COMMAND),
	BOOL(drbd_net_conf, csums_after_crash_only, "csums-after-crash-only", 0),
	NUMBER(U32, drbd_net_conf, sock_check_timeo, "socket-check-timeout", 0, 0, 300),
	STRING(drbd_net_conf, transport_name, "transport", .flags = DRBD_OPTION_INVARIANT),
	NUMBER(U32, drbd_net_conf, max_buffers, "max-buffers", 2048, 32, 131072),
	BOOL(drbd_net_conf, allow_remote_read, "allow-remote-read", 1),
	BOOL(drbd_net_conf, tls, "tls", 0),
	NUMBER(S32, drbd_net_conf, tls_privkey, "tls-privkey", 0, S32_MIN, S32_MAX),
	NUMBER(S32, drbd_net_conf, tls_certificate, "tls-certificate", 0, S32_MIN, S32_MAX),
	NUMBER(S32, drbd_net_conf, tls_keyring, "tls-keyring", 0, S32_MIN, S32_MAX),
	BOOL(drbd_net_conf, load_balance_paths, "load-balance-paths", 0,
	     .flags = DRBD_OPTION_INVARIANT),
	NUMBER(U32, drbd_net_conf, rdma_ctrl_rcvbuf_size, "rdma-ctrl-rcvbuf-size",
	       0, 0, 10 << 20),
	NUMBER(U32, drbd_net_conf, rdma_ctrl_sndbuf_size, "rdma-ctrl-sndbuf-size",
	       0, 0, 10 << 20),
};

static const struct drbd_option device_options[] = {
	NUMBER(U32, drbd_device_conf, max_bio_size, "max-bio-size", DRBD_MAX_BIO_SIZE,
	       512, DRBD_MAX_BIO_SIZE, .flags = DRBD_OPTION_INVARIANT),
	BOOL(drbd_device_conf, intentional_diskless, "diskless", 0),
	NUMBER(U32, drbd_device_conf, block_size, "block-size", 512, 512, 4096,
	       .flags = DRBD_OPTION_COMMAND),
	NUMBER(U32, drbd_device_conf, discard_granularity, "discard-granularity",
	       DRBD_GRANULARITY_UNSET, 0, DRBD_GRANULARITY_MAX,
	       .flags = DRBD_OPTION_COMMAND),
};

static const struct drbd_option peer_device_options[] = {
	NUMBER(U32, drbd_peer_device_conf, resync_rate, "resync-rate", 250, 1, 8 << 20),
	NUMBER(U32, drbd_peer_device_conf, c_plan_ahead, "c-plan-ahead", 20, 0, 300),
	NUMBER(U32, drbd_peer_device_conf, c_delay_target, "c-delay-target", 10, 1, 100),
	NUMBER(U32, drbd_peer_device_conf, c_fill_target, "c-fill-target", 100, 0, 1 << 20),
	NUMBER(U32, drbd_peer_device_conf, c_max_rate, "c-max-rate", 102400, 0, 4 << 20),
	NUMBER(U32, drbd_peer_device_conf, c_min_rate, "c-min-rate", 250, 0, 4 << 20),
	BOOL(drbd_peer_device_conf, bitmap, "bitmap", 1),
	BOOL(drbd_peer_device_conf, resync_without_replication, "resync-without-replication", 1),
	BOOL(drbd_peer_device_conf, peer_tiebreaker, "peer-tiebreaker", 1),
};

static_assert(ARRAY_SIZE(res_options) == DRBD_NR_RES_OPTIONS);
static_assert(ARRAY_SIZE(disk_options) == DRBD_NR_DISK_OPTIONS);
static_assert(ARRAY_SIZE(net_options) == DRBD_NR_NET_OPTIONS);
static_assert(ARRAY_SIZE(device_options) == DRBD_NR_DEVICE_OPTIONS);
static_assert(ARRAY_SIZE(peer_device_options) == DRBD_NR_PEER_DEVICE_OPTIONS);

#define SET(table, conf)	{ table, ARRAY_SIZE(table), sizeof(struct conf) }

const struct drbd_option_set drbd_res_options =
	SET(res_options, drbd_res_opts);
const struct drbd_option_set drbd_disk_options =
	SET(disk_options, drbd_disk_conf);
const struct drbd_option_set drbd_net_options =
	SET(net_options, drbd_net_conf);
const struct drbd_option_set drbd_device_options =
	SET(device_options, drbd_device_conf);
const struct drbd_option_set drbd_peer_device_options =
	SET(peer_device_options, drbd_peer_device_conf);

static void option_set_default(const struct drbd_option *option, void *conf)
{
	void *member = conf + option->offset;

	switch (option->type) {
	case DRBD_OPTION_BOOL:
		*(bool *)member = option->def;
		break;
	case DRBD_OPTION_U32:
	case DRBD_OPTION_S32:
	case DRBD_OPTION_ENUM:
		*(u32 *)member = option->def;
		break;
	case DRBD_OPTION_U64:
		*(u64 *)member = option->def;
		break;
	case DRBD_OPTION_STRING:
		memset(member, 0, option->size);
		break;
	}
}

/* Required options have no default and become 0. */
void drbd_options_default(const struct drbd_option_set *set, void *conf)
{
	unsigned int i;

	memset(conf, 0, set->size);
	for (i = 0; i < set->count; i++)
		option_set_default(&set->options[i], conf);
}

/* Resetting to defaults skips required and invariant options. */
void drbd_options_change(const struct drbd_option_set *set, void *conf,
			 const struct drbd_option_change *change)
{
	unsigned int i;

	for (i = 0; i < set->count; i++) {
		const struct drbd_option *option = &set->options[i];

		if (change->given & BIT_ULL(i))
			memcpy(conf + option->offset,
			       change->values + option->offset, option->size);
		else if (change->defaults &&
			 !(option->flags &
			   (DRBD_OPTION_REQUIRED | DRBD_OPTION_INVARIANT)))
			option_set_default(option, conf);
	}
}

static const struct drbd_option *
option_find_flag(const struct drbd_option_set *set, u64 mask, u8 flag)
{
	unsigned int i;

	for (i = 0; i < set->count; i++)
		if (mask & BIT_ULL(i) && set->options[i].flags & flag)
			return &set->options[i];
	return NULL;
}

/* The first required option that is not in mask @given, or NULL */
const struct drbd_option *
drbd_options_find_missing(const struct drbd_option_set *set, u64 given)
{
	return option_find_flag(set, ~given, DRBD_OPTION_REQUIRED);
}

/* The first invariant option in mask @given, or NULL */
const struct drbd_option *
drbd_options_find_invariant(const struct drbd_option_set *set, u64 given)
{
	return option_find_flag(set, given, DRBD_OPTION_INVARIANT);
}

/* The option whose member is at @offset in the structure of @set, or NULL */
const struct drbd_option *
drbd_option_by_offset(const struct drbd_option_set *set, size_t offset)
{
	unsigned int i;

	for (i = 0; i < set->count; i++)
		if (set->options[i].offset == offset)
			return &set->options[i];
	return NULL;
}

/* Value of a non-string option; a u64 above S64_MAX comes out negative. */
s64 drbd_option_number(const struct drbd_option *option, const void *conf)
{
	const void *member = conf + option->offset;

	switch (option->type) {
	case DRBD_OPTION_BOOL:
		return *(const bool *)member;
	case DRBD_OPTION_U32:
	case DRBD_OPTION_ENUM:
		return *(const u32 *)member;
	case DRBD_OPTION_S32:
		return *(const s32 *)member;
	case DRBD_OPTION_U64:
		return *(const u64 *)member;
	case DRBD_OPTION_STRING:
		break;
	}
	return 0;
}

/*
 * Range check; on failure, @text (DRBD_OPTION_TEXT_SIZE) describes the error.
 * Strings and DRBD_OPTION_COMMAND options always pass.
 */
bool drbd_option_check(const struct drbd_option *option, const void *conf,
		       char *text, size_t size)
{
	s64 value = drbd_option_number(option, conf);

	if (option->type == DRBD_OPTION_STRING ||
	    option->flags & DRBD_OPTION_COMMAND)
		return true;
	if (option->type == DRBD_OPTION_ENUM) {
		if (value <= option->max &&
		    option->mask & BIT((unsigned int)value))
			return true;
		snprintf(text, size, "%s: %lld is not one of its values",
			 option->name, value);
		return false;
	}
	if (value < option->min || value > option->max) {
		snprintf(text, size, "%s: %lld is not in %lld to %lld",
			 option->name, value, option->min, option->max);
		return false;
	}
	if (option->flags & DRBD_OPTION_QUORUM && value > DRBD_NODES &&
	    value < DRBD_QUORUM_MAJORITY) {
		snprintf(text, size, "%s: %lld is not in 0 to %d, %d or %d",
			 option->name, value, DRBD_NODES, DRBD_QUORUM_MAJORITY,
			 DRBD_QUORUM_ALL);
		return false;
	}
	return true;
}

/* Check the combination of net options; @old is NULL for a new connection. */
enum drbd_ret drbd_net_conf_check(const struct drbd_net_conf *conf,
				  const struct drbd_net_conf *old,
				  const struct drbd_net_conf_context *link)
{
	if (old && link->protocol && link->protocol < 100 &&
	    (old->wire_protocol != conf->wire_protocol ||
	     old->two_primaries != conf->two_primaries ||
	     strcmp(old->integrity_alg, conf->integrity_alg)))
		return DRBD_ERR_NEED_APV_100;
	if (!conf->two_primaries && link->both_primary)
		return DRBD_ERR_NEED_ALLOW_TWO_PRI;
	if (conf->two_primaries && conf->wire_protocol != DRBD_PROTOCOL_C)
		return DRBD_ERR_NOT_PROTO_C;
	if (conf->wire_protocol == DRBD_PROTOCOL_A &&
	    conf->fencing_policy == DRBD_FENCING_RESOURCE_AND_STONITH)
		return DRBD_ERR_STONITH_AND_PROT_A;
	if (conf->on_congestion != DRBD_CONGESTION_BLOCK &&
	    conf->wire_protocol != DRBD_PROTOCOL_A)
		return DRBD_ERR_CONG_NOT_PROTO_A;
	if (old && link->resync && strcmp(old->csums_alg, conf->csums_alg))
		return DRBD_ERR_CSUMS_RESYNC_RUNNING;
	if (old && link->verify && strcmp(old->verify_alg, conf->verify_alg))
		return DRBD_ERR_VERIFY_RUNNING;
	return DRBD_NO_ERROR;
}

/* Returns NULL or an error message. */
const char *drbd_device_conf_check(const struct drbd_device_conf *conf)
{
	if (!is_power_of_2(conf->block_size) || conf->block_size < 512 ||
	    conf->block_size > 4096)
		return "block_size not 512, 1024, 2048, or 4096";
	if (conf->discard_granularity == DRBD_GRANULARITY_UNSET)
		return NULL;
	if (conf->discard_granularity % conf->block_size)
		return "discard_granularity must be 0 or a multiple of block_size";
	if (conf->discard_granularity > DRBD_GRANULARITY_MAX)
		return "discard_granularity must not exceed 128 MiB";
	return NULL;
}

/*
 * Check a resource or connection name. Names become directory names and are
 * printed in space-separated lists. @strict restricts them to characters that
 * are safe for all tools. @text is set on error.
 */
enum drbd_ret drbd_name_check(const char *name, bool strict, const char **text)
{
	const char *c;

	*text = NULL;
	if (!*name) {
		*text = "name missing";
		return DRBD_ERR_MANDATORY_TAG;
	}
	if (!strcmp(name, ".") || !strcmp(name, "..") || !strcmp(name, "all")) {
		*text = "invalid name (\".\", \"..\" and \"all\" are reserved)";
		return DRBD_ERR_INVALID_REQUEST;
	}
	*text = strict ? "invalid name (strict_names=1 allows only [0-9A-Za-z+._-])" :
			"invalid name (disallowed: ascii control, space, slash)";
	for (c = name; *c; c++) {
		unsigned char byte = *c;

		if (byte <= 0x20 || byte == 0x7f || byte == '/')
			return DRBD_ERR_INVALID_REQUEST;
		if (strict &&
		    (byte > 0x7f || (!isalnum(byte) && !strchr("+._-", byte))))
			return DRBD_ERR_INVALID_REQUEST;
	}
	*text = NULL;
	return DRBD_NO_ERROR;
}
