// SPDX-License-Identifier: GPL-2.0-only
/*
 * Family drbd: the fixed header and replies
 */

#include <uapi/linux/drbd_genl.h>

#include "drbd_header.h"
#include "message.h"

static struct drbd_genlmsghdr *
drbd_genl_init_header(struct drbd_genlmsghdr *header, u32 minor)
{
	if (header) {
		header->minor = minor;
		header->ret_code = NO_ERROR;
	}
	return header;
}

/* Start an event, or a message of the initial state, which looks like one. */
struct drbd_genlmsghdr *drbd_genl_put(struct sk_buff *skb,
				      const struct genl_family *family,
				      u32 seq, u8 cmd, u32 minor)
{
	return drbd_genl_init_header(genlmsg_put(skb, 0, seq, family, 0, cmd),
				     minor);
}

/* Start a message of any other dump. */
struct drbd_genlmsghdr *drbd_genl_put_dump(struct sk_buff *skb,
					   struct netlink_callback *cb,
					   u32 minor)
{
	const struct genl_info *info = genl_info_dump(cb);
	void *header = genlmsg_put(skb, NETLINK_CB(cb->skb).portid,
				   cb->nlh->nlmsg_seq, info->family,
				   NLM_F_MULTI, info->genlhdr->cmd);

	return drbd_genl_init_header(header, minor);
}

/*
 * Start a reply that echoes @context, unless that is NULL. User space chooses
 * the size of @context, so the skb is enlarged by that much: the result of a
 * command that has run must always fit.
 */
struct sk_buff *drbd_genl_reply_new(struct genl_info *info,
				    const struct nlattr *context)
{
	const struct drbd_genlmsghdr *request = genl_info_userhdr(info);
	size_t size = context ? nla_total_size(nla_len(context)) : 0;
	struct sk_buff *skb;

	skb = genlmsg_new(GENLMSG_DEFAULT_SIZE + size,
			  GFP_KERNEL | __GFP_NOWARN);
	if (!skb)
		return NULL;
	drbd_genl_init_header(genlmsg_iput(skb, info), request->minor);
	if (context)
		__nla_put(skb, context->nla_type, nla_len(context),
			  nla_data(context));
	return skb;
}

/* The tools only look at the last nest, so all messages go into one. */
static void drbd_genl_put_texts(struct sk_buff *skb,
				const struct drbd_nl_request *req)
{
	const char *text = drbd_nl_text_next(req, NULL);
	struct nlattr *nest;

	nest = text ? nla_nest_start_noflag(skb, DRBD_NLA_CFG_REPLY) : NULL;
	if (!nest)
		return;
	while (text &&
	       !nla_put_string(skb, DRBD_A_DRBD_CFG_REPLY_INFO_TEXT, text))
		text = drbd_nl_text_next(req, text);
	nla_nest_end(skb, nest);
}

/* Add the result to a reply from drbd_genl_reply_new(), and send it. */
int drbd_genl_reply(struct sk_buff *skb, struct genl_info *info,
		    const struct drbd_nl_request *req, int ret_code)
{
	struct drbd_genlmsghdr *header =
		genlmsg_data(nlmsg_data(nlmsg_hdr(skb)));

	header->ret_code = ret_code;
	drbd_genl_put_texts(skb, req);
	genlmsg_end(skb, header);
	return genlmsg_reply(skb, info);
}
