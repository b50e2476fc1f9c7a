/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Family drbd version 1: the dialect of the DRBD 8.4 tools
 */
#ifndef DRBD_NETLINK_DRBD_V1_H
#define DRBD_NETLINK_DRBD_V1_H

#include "../drbd_nl_gen.h"
#include "netlink.h"
#include "request.h"

/* The part of a nest that belongs to one set of options of the engine */
extern const struct drbd_nl_nest drbd_v1_res_opts;
extern const struct drbd_nl_nest drbd_v1_disk_conf;
extern const struct drbd_nl_nest drbd_v1_resync_conf;
extern const struct drbd_nl_nest drbd_v1_fencing_conf;
extern const struct drbd_nl_nest drbd_v1_net_conf;

/**
 * enum drbd_v1_read - what becomes of the options that a request leaves out
 * @DRBD_V1_CHANGE: they stay as they are
 * @DRBD_V1_RESET: they get their defaults
 * @DRBD_V1_CREATE: likewise, and those without a default are missed
 */
enum drbd_v1_read {
	DRBD_V1_CHANGE,
	DRBD_V1_RESET,
	DRBD_V1_CREATE,
};

int drbd_v1_read_options(struct drbd_nl_request *req, struct nlattr **attrs,
			 const struct drbd_nl_nest *nest, enum drbd_v1_read how);
int drbd_v1_read_parms(struct drbd_nl_request *req, struct nlattr **attrs);
int drbd_v1_put_res_opts(struct sk_buff *skb, const struct drbd_res_opts *opts);
int drbd_v1_put_disk_conf(struct sk_buff *skb, const struct drbd_dump_84 *dump);
int drbd_v1_put_net_conf(struct sk_buff *skb, struct drbd_net_conf *conf,
			 bool admin);

#endif
