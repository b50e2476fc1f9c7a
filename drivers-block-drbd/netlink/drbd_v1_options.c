// SPDX-License-Identifier: GPL-2.0-only
/*
 * Family drbd version 1: options and parameters
 *
 * Version 1 groups options differently than the engine. Its disk options
 * include those of the resync, which belong to the peer device, and fencing,
 * which belongs to the connection. Options that it cannot name are never
 * touched, not even by DRBD_GENL_F_SET_DEFAULTS.
 */

#include "drbd_v1.h"

#define RES(attr, kind, member) \
	DRBD_NL_FIELD(DRBD_A_RES_OPTS_##attr, kind, drbd_res_opts, member)
#define DISK(attr, kind, member) \
	DRBD_NL_FIELD(DRBD_A_DISK_CONF_##attr, kind, drbd_disk_conf, member)
#define RESYNC(attr, kind, member) \
	DRBD_NL_FIELD(DRBD_A_DISK_CONF_##attr, kind, drbd_peer_device_conf, member)
#define NET(attr, kind, member) \
	DRBD_NL_FIELD(DRBD_A_NET_CONF_##attr, kind, drbd_net_conf, member)
#define PARM(attr, kind, member) \
	DRBD_NL_FIELD(DRBD_A_##attr, kind, drbd_nl_parms, member)

static const struct drbd_nl_field res_opts_fields[] = {
	RES(CPU_MASK, STRING, cpu_mask),
	RES(ON_NO_DATA, U32, on_no_data),
};

static const struct drbd_nl_field disk_conf_fields[] = {
	DISK(BACKING_DEV, STRING, backing_dev),
	DISK(META_DEV, STRING, meta_dev),
	DISK(META_DEV_IDX, U32, meta_dev_idx),
	DISK(DISK_SIZE, U64, disk_size),
	DISK(ON_IO_ERROR, U32, on_io_error),
	DISK(RESYNC_AFTER, U32, resync_after),
	DISK(AL_EXTENTS, U32, al_extents),
	DISK(DISK_BARRIER, BOOL, disk_barrier),
	DISK(DISK_FLUSHES, BOOL, disk_flushes),
	DISK(DISK_DRAIN, BOOL, disk_drain),
	DISK(MD_FLUSHES, BOOL, md_flushes),
	DISK(DISK_TIMEOUT, U32, disk_timeout),
	DISK(READ_BALANCING, U32, read_balancing),
	DISK(AL_UPDATES, BOOL, al_updates),
	DISK(DISCARD_ZEROES_IF_ALIGNED, BOOL, discard_zeroes_if_aligned),
	DISK(RS_DISCARD_GRANULARITY, U32, rs_discard_granularity),
	DISK(DISABLE_WRITE_SAME, BOOL, disable_write_same),
};

static const struct drbd_nl_field resync_conf_fields[] = {
	RESYNC(RESYNC_RATE, U32, resync_rate),
	RESYNC(C_PLAN_AHEAD, U32, c_plan_ahead),
	RESYNC(C_DELAY_TARGET, U32, c_delay_target),
	RESYNC(C_FILL_TARGET, U32, c_fill_target),
	RESYNC(C_MAX_RATE, U32, c_max_rate),
	RESYNC(C_MIN_RATE, U32, c_min_rate),
};

static const struct drbd_nl_field fencing_conf_fields[] = {
	DRBD_NL_FIELD(DRBD_A_DISK_CONF_FENCING, U32, drbd_net_conf,
		      fencing_policy),
};

static const struct drbd_nl_field net_conf_fields[] = {
	NET(SHARED_SECRET, STRING, shared_secret),
	NET(CRAM_HMAC_ALG, STRING, cram_hmac_alg),
	NET(INTEGRITY_ALG, STRING, integrity_alg),
	NET(VERIFY_ALG, STRING, verify_alg),
	NET(CSUMS_ALG, STRING, csums_alg),
	NET(WIRE_PROTOCOL, U32, wire_protocol),
	NET(CONNECT_INT, U32, connect_int),
	NET(TIMEOUT, U32, timeout),
	NET(PING_INT, U32, ping_int),
	NET(PING_TIMEO, U32, ping_timeo),
	NET(SNDBUF_SIZE, U32, sndbuf_size),
	NET(RCVBUF_SIZE, U32, rcvbuf_size),
	NET(KO_COUNT, U32, ko_count),
	NET(MAX_BUFFERS, U32, max_buffers),
	NET(MAX_EPOCH_SIZE, U32, max_epoch_size),
	NET(AFTER_SB_0P, U32, after_sb_0p),
	NET(AFTER_SB_1P, U32, after_sb_1p),
	NET(AFTER_SB_2P, U32, after_sb_2p),
	NET(RR_CONFLICT, U32, rr_conflict),
	NET(ON_CONGESTION, U32, on_congestion),
	NET(CONG_FILL, U32, cong_fill),
	NET(CONG_EXTENTS, U32, cong_extents),
	NET(TWO_PRIMARIES, BOOL, two_primaries),
	NET(TCP_CORK, BOOL, tcp_cork),
	NET(ALWAYS_ASBP, BOOL, always_asbp),
	NET(USE_RLE, BOOL, use_rle),
	NET(CSUMS_AFTER_CRASH_ONLY, BOOL, csums_after_crash_only),
	NET(SOCK_CHECK_TIMEO, U32, sock_check_timeo),
};

#define FIELDS(nest, name) \
	.attr = DRBD_NLA_##nest, .fields = name##_fields, \
	.count = ARRAY_SIZE(name##_fields)
#define OPTIONS(name, nest, set) \
	const struct drbd_nl_nest drbd_v1_##name = { \
		FIELDS(nest, name), .options = &(set) }

OPTIONS(res_opts, RESOURCE_OPTS, drbd_res_options);
OPTIONS(disk_conf, DISK_CONF, drbd_disk_options);
OPTIONS(resync_conf, DISK_CONF, drbd_peer_device_options);
OPTIONS(fencing_conf, DISK_CONF, drbd_net_options);
OPTIONS(net_conf, NET_CONF, drbd_net_options);

static const struct drbd_nl_field connect_fields[] = {
	PARM(NET_CONF_DISCARD_MY_DATA, BOOL, connect.discard_my_data),
	PARM(NET_CONF_TENTATIVE, BOOL, connect.tentative),
};

static const struct drbd_nl_field set_role_fields[] = {
	PARM(SET_ROLE_PARMS_ASSUME_UPTODATE, BOOL, force),
};

static const struct drbd_nl_field resize_fields[] = {
	PARM(RESIZE_PARMS_RESIZE_SIZE, U64, resize.size),
	PARM(RESIZE_PARMS_RESIZE_FORCE, BOOL, resize.force),
	PARM(RESIZE_PARMS_NO_RESYNC, BOOL, resize.no_resync),
	PARM(RESIZE_PARMS_AL_STRIPES, U32, resize.al_stripes),
	PARM(RESIZE_PARMS_AL_STRIPE_SIZE, U32, resize.al_stripe_size),
};

static const struct drbd_nl_field start_ov_fields[] = {
	PARM(START_OV_PARMS_OV_START_SECTOR, U64, verify.start),
	PARM(START_OV_PARMS_OV_STOP_SECTOR, U64, verify.stop),
};

static const struct drbd_nl_field new_uuid_fields[] = {
	PARM(NEW_C_UUID_PARMS_CLEAR_BM, BOOL, new_uuid.clear_bitmap),
};

static const struct drbd_nl_field disconnect_fields[] = {
	PARM(DISCONNECT_PARMS_FORCE_DISCONNECT, BOOL, force),
};

static const struct drbd_nl_field detach_fields[] = {
	PARM(DETACH_PARMS_FORCE_DETACH, BOOL, detach.force),
};

static const struct drbd_nl_nest parms_nests[] = {
	{ FIELDS(NET_CONF, connect) },
	{ FIELDS(SET_ROLE_PARMS, set_role) },
	{ FIELDS(RESIZE_PARMS, resize) },
	{ FIELDS(START_OV_PARMS, start_ov) },
	{ FIELDS(NEW_C_UUID_PARMS, new_uuid) },
	{ FIELDS(DISCONNECT_PARMS, disconnect) },
	{ FIELDS(DETACH_PARMS, detach) },
};

static int read_fields(struct drbd_nl_request *req, struct nlattr **attrs,
		       const struct drbd_nl_nest *nest, struct nlattr **tb,
		       void *to)
{
	const struct nlattr *bad;
	const char *name;

	memset(tb, 0, (DRBD_NL_ATTR_MAX + 1) * sizeof(*tb));
	if (!attrs || !attrs[nest->attr])
		return DRBD_NO_ERROR;
	if (nla_parse_nested_deprecated(tb, DRBD_NL_ATTR_MAX, attrs[nest->attr],
					NULL, NULL))
		return drbd_nl_invalid(req, "nest");
	name = drbd_nl_get_fields(tb, nest, to, &bad);
	return name ? drbd_nl_invalid(req, name) : DRBD_NO_ERROR;
}

/**
 * drbd_v1_read_parms() - read all parameters that are not options
 * @req: the request, gets them in @req->parms
 * @attrs: all DRBD_NLA_* of the message
 *
 * Return: DRBD_NO_ERROR, or DRBD_ERR_MANDATORY_TAG with a text.
 */
int drbd_v1_read_parms(struct drbd_nl_request *req, struct nlattr **attrs)
{
	struct nlattr *tb[DRBD_NL_ATTR_MAX + 1];
	int i, rv = DRBD_NO_ERROR;

	/* In 8.4, suspend-io only stops new requests. */
	req->parms.freeze = false;
	req->parms.flush_to_peers = false;
	for (i = 0; i < ARRAY_SIZE(parms_nests) && rv == DRBD_NO_ERROR; i++)
		rv = read_fields(req, attrs, &parms_nests[i], tb, &req->parms);
	return rv;
}

/**
 * drbd_v1_read_options() - read and check one set of options
 * @req: the request, gets them in @req->conf and @req->change
 * @attrs: all DRBD_NLA_* of the message, or NULL for none
 * @nest: which options
 * @how: what becomes of those that are not given
 *
 * Return: DRBD_NO_ERROR, or DRBD_ERR_MANDATORY_TAG with a text.
 */
int drbd_v1_read_options(struct drbd_nl_request *req, struct nlattr **attrs,
			 const struct drbd_nl_nest *nest, enum drbd_v1_read how)
{
	const struct drbd_option_set *set = nest->options;
	struct nlattr *tb[DRBD_NL_ATTR_MAX + 1];
	char text[DRBD_OPTION_TEXT_SIZE];
	unsigned int i;
	int rv;

	drbd_options_default(set, &req->conf);
	req->change = (struct drbd_option_change) { .values = &req->conf };
	rv = read_fields(req, attrs, nest, tb, &req->conf);
	for (i = 0; i < nest->count && rv == DRBD_NO_ERROR; i++) {
		const struct drbd_nl_field *field = &nest->fields[i];
		const struct drbd_option *opt = drbd_option_at(set, field->offset);
		bool invariant = opt->flags & DRBD_OPTION_INVARIANT;
		bool given = tb[field->attr];

		if (!given && how == DRBD_V1_CREATE &&
		    opt->flags & DRBD_OPTION_REQUIRED)
			return drbd_nl_missing(req, opt->name);
		if (given && invariant && how != DRBD_V1_CREATE) {
			drbd_cmd_text(&req->cmd, "cannot change invariant setting");
			return DRBD_ERR_MANDATORY_TAG;
		}
		if (!drbd_option_check(opt, &req->conf, text, sizeof(text)))
			return drbd_nl_invalid(req, text);
		if (given || (how != DRBD_V1_CHANGE && !invariant))
			req->change.given |= BIT_ULL(opt - set->options);
	}
	return rv;
}

int drbd_v1_put_res_opts(struct sk_buff *skb, const struct drbd_res_opts *opts)
{
	struct nlattr *nest = nla_nest_start(skb, DRBD_NLA_RESOURCE_OPTS);
	char mask[DRBD_CPU_MASK_SIZE];

	/* The tools reject the whole nest if the mask is longer. */
	strscpy(mask, opts->cpu_mask);
	if (!nest || nla_put_string(skb, DRBD_A_RES_OPTS_CPU_MASK, mask) ||
	    nla_put_u32(skb, DRBD_A_RES_OPTS_ON_NO_DATA, opts->on_no_data))
		return -EMSGSIZE;
	nla_nest_end(skb, nest);
	return 0;
}

/*
 * max_bio_bvecs and unplug_watermark have no effect in the 8.4 driver either.
 * They are accepted, and reported with their defaults.
 */
int drbd_v1_put_disk_conf(struct sk_buff *skb, const struct drbd_dump_84 *dump)
{
	struct nlattr *nest = nla_nest_start(skb, DRBD_NLA_DISK_CONF);

	if (!nest ||
	    drbd_nl_put_fields(skb, &drbd_v1_disk_conf, &dump->device.disk_conf, 0) ||
	    drbd_nl_put_fields(skb, &drbd_v1_resync_conf, &dump->peer_device.conf, 0) ||
	    nla_put_u32(skb, DRBD_A_DISK_CONF_FENCING, dump->fencing) ||
	    nla_put_u32(skb, DRBD_A_DISK_CONF_MAX_BIO_BVECS, DRBD_MAX_BIO_BVECS_DEF))
		return -EMSGSIZE;
	nla_nest_end(skb, nest);
	return 0;
}

/* Unless the reader is @admin, the shared secret is erased from @conf. */
int drbd_v1_put_net_conf(struct sk_buff *skb, struct drbd_net_conf *conf,
			 bool admin)
{
	struct nlattr *nest = nla_nest_start(skb, DRBD_NLA_NET_CONF);

	if (!admin)
		memzero_explicit(conf->shared_secret, sizeof(conf->shared_secret));
	if (!nest || drbd_nl_put_fields(skb, &drbd_v1_net_conf, conf, 0) ||
	    nla_put_u32(skb, DRBD_A_NET_CONF_UNPLUG_WATERMARK,
			DRBD_UNPLUG_WATERMARK_DEF))
		return -EMSGSIZE;
	nla_nest_end(skb, nest);
	return 0;
}
