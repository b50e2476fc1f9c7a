/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Family drbd: the fixed header and replies
 */
#ifndef DRBD_NL_HEADER_H
#define DRBD_NL_HEADER_H

#include <linux/drbd.h>
#include <net/genetlink.h>

struct drbd_nl_request;

struct drbd_genlmsghdr *drbd_genl_put(struct sk_buff *skb,
				      const struct genl_family *family,
				      u32 seq, u8 cmd, u32 minor);
struct drbd_genlmsghdr *drbd_genl_put_dump(struct sk_buff *skb,
					   struct netlink_callback *cb,
					   u32 minor);
struct sk_buff *drbd_genl_reply_new(struct genl_info *info,
				    const struct nlattr *context);
int drbd_genl_reply(struct sk_buff *skb, struct genl_info *info,
		    const struct drbd_nl_request *req, int ret_code);

#endif
