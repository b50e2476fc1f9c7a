// SPDX-License-Identifier: GPL-2.0-only
/*
 * A netlink socket and message helpers for the tests of the dialects
 */

#include <kunit/static_stub.h>
#include <linux/cred.h>
#include <linux/file.h>
#include <linux/net.h>
#include <net/net_namespace.h>

#include "../state/resource.h"
#include "nl_bench.h"

static void set_option(struct nl_bench *b, int option, int value)
{
	int err = b->sock->ops->setsockopt(b->sock, SOL_NETLINK, option, KERNEL_SOCKPTR(&value),
					   sizeof(value));

	KUNIT_ASSERT_EQ(b->test, err, 0);
}

/* Ask the generic netlink controller for the id and properties of @family. */
static void find_family(struct nl_bench *b, const char *family)
{
	struct nlattr *attr, *group;
	struct nlmsghdr *msg;

	b->id = GENL_ID_CTRL;
	b->version = 1;
	b->hdrsize = 0;
	drbd_test_begin(b, CTRL_CMD_GETFAMILY, 0);
	KUNIT_ASSERT_EQ(b->test, nla_put_string(b->skb, CTRL_ATTR_FAMILY_NAME, family), 0);
	KUNIT_ASSERT_EQ(b->test, drbd_test_send(b), 0);
	msg = drbd_test_receive(b);
	KUNIT_ASSERT_NOT_NULL(b->test, msg);
	attr = drbd_test_find(b, msg, 1, CTRL_ATTR_FAMILY_ID);
	KUNIT_ASSERT_NOT_NULL(b->test, attr);
	b->id = nla_get_u16(attr);
	b->version = nla_get_u32(drbd_test_find(b, msg, 1, CTRL_ATTR_VERSION));
	group = drbd_test_find(b, msg, 2, CTRL_ATTR_MCAST_GROUPS, 1);
	KUNIT_ASSERT_NOT_NULL(b->test, group);
	attr = nla_find_nested(group, CTRL_ATTR_MCAST_GRP_NAME);
	KUNIT_EXPECT_STREQ(b->test, nla_data(attr), "events");
	b->group = nla_get_u32(nla_find_nested(group, CTRL_ATTR_MCAST_GRP_ID));
	b->hdrsize = nla_get_u32(drbd_test_find(b, msg, 1, CTRL_ATTR_HDRSIZE));
}

static const struct drbd_commands *fake_commands(void)
{
	return &drbd_fake_commands;
}

/* Listeners would get made-up events, and the tests real ones. */
static void drbd_test_skip_if_in_use(struct kunit *test)
{
	char cursor[DRBD_NAME_SIZE] = "";
	struct drbd_resource *res = drbd_resource_next(cursor);

	if (!res)
		return;
	drbd_resource_put(res);
	kunit_skip(test, "DRBD resources exist");
}

/* Only the requests of the test's own thread get to the fake commands. */
int drbd_test_nl_init(struct kunit *test, const char *family)
{
	struct nl_bench *b = kunit_kzalloc(test, sizeof(*b), GFP_KERNEL);

	drbd_test_skip_if_in_use(test);
	KUNIT_ASSERT_NOT_NULL(test, b);
	b->test = test;
	b->buffer = kunit_kmalloc(test, NL_BUFFER, GFP_KERNEL);
	KUNIT_ASSERT_NOT_NULL(test, b->buffer);
	drbd_fake_reset();
	drbd_fake.refs = 0;
	kunit_activate_static_stub(test, drbd_nl_commands, fake_commands);
	test->priv = b;
	KUNIT_ASSERT_EQ(test, 0, sock_create_kern(&init_net, PF_NETLINK, SOCK_RAW,
						  NETLINK_GENERIC, &b->sock));
	/* The capability checks need the credentials of a file. */
	b->file = sock_alloc_file(b->sock, O_NONBLOCK, NULL);
	KUNIT_ASSERT_FALSE(test, IS_ERR(b->file));
	set_option(b, NETLINK_EXT_ACK, 1);
	set_option(b, NETLINK_CAP_ACK, 1);
	find_family(b, family);
	return 0;
}

void drbd_test_nl_exit(struct kunit *test)
{
	struct nl_bench *b = test->priv;

	if (!b)
		return;
	kfree_skb(b->skb);
	if (!IS_ERR_OR_NULL(b->file)) {
		fput(b->file);
		flush_delayed_fput();
	}
	KUNIT_EXPECT_EQ(test, drbd_fake.refs, 0);
}

/* Begin a request. Returns its fixed header. */
void *drbd_test_begin(struct nl_bench *b, u8 cmd, u16 flags)
{
	struct genlmsghdr *genl;

	kfree_skb(b->skb);
	b->skb = nlmsg_new(NL_BUFFER, GFP_KERNEL);
	KUNIT_ASSERT_NOT_NULL(b->test, b->skb);
	b->header = nlmsg_put(b->skb, 0, ++b->seq, b->id, GENL_HDRLEN + b->hdrsize,
			      NLM_F_REQUEST | flags);
	KUNIT_ASSERT_NOT_NULL(b->test, b->header);
	genl = nlmsg_data(b->header);
	memset(genl, 0, GENL_HDRLEN + b->hdrsize);
	genl->cmd = cmd;
	genl->version = b->version;
	return (void *)genl + GENL_HDRLEN;
}

struct nlattr *drbd_test_nest(struct nl_bench *b, int attr)
{
	struct nlattr *nest = nla_nest_start(b->skb, attr);

	KUNIT_ASSERT_NOT_NULL(b->test, nest);
	return nest;
}

int drbd_test_send(struct nl_bench *b)
{
	struct sockaddr_nl to = { .nl_family = AF_NETLINK };
	struct msghdr msg = { .msg_name = &to, .msg_namelen = sizeof(to) };
	struct kvec vec;
	int sent;

	nlmsg_end(b->skb, b->header);
	vec.iov_base = b->skb->data;
	vec.iov_len = b->skb->len;
	sent = kernel_sendmsg(b->sock, &msg, &vec, 1, vec.iov_len);
	return sent == vec.iov_len ? 0 : sent;
}

void drbd_test_listen(struct nl_bench *b)
{
	set_option(b, NETLINK_ADD_MEMBERSHIP, b->group);
}

/* The next message, NULL if there is none */
struct nlmsghdr *drbd_test_receive(struct nl_bench *b)
{
	struct nlmsghdr *msg = b->next;

	if (!msg || !nlmsg_ok(msg, b->left)) {
		struct msghdr head = { };
		struct kvec vec = { .iov_base = b->buffer, .iov_len = NL_BUFFER };

		b->next = NULL;
		b->left = kernel_recvmsg(b->sock, &head, &vec, 1, NL_BUFFER, MSG_DONTWAIT);
		msg = (struct nlmsghdr *)b->buffer;
		if (b->left <= 0 || !nlmsg_ok(msg, b->left))
			return NULL;
	}
	b->next = nlmsg_next(msg, &b->left);
	return msg;
}

void drbd_test_drain(struct nl_bench *b)
{
	while (drbd_test_receive(b))
		;
}

/* Drop @cap, which may be NL_ALL_CAPS, until drbd_test_restore_caps(). */
const struct cred *drbd_test_drop_cap(struct kunit *test, int cap)
{
	struct cred *new = prepare_creds();

	KUNIT_ASSERT_NOT_NULL(test, new);
	if (cap == NL_ALL_CAPS)
		cap_clear(new->cap_effective);
	else
		cap_lower(new->cap_effective, cap);
	return override_creds(new);
}

void drbd_test_restore_caps(const struct cred *old)
{
	put_cred(revert_creds(old));
}

/* Find an attribute by a path of @depth attribute numbers, outermost first. */
struct nlattr *drbd_test_find(struct nl_bench *b, struct nlmsghdr *msg, int depth, ...)
{
	struct nlattr *attr = NULL;
	va_list types;
	int type;

	va_start(types, depth);
	for (; depth; depth--) {
		type = va_arg(types, int);
		attr = attr ? nla_find_nested(attr, type) :
			nlmsg_find_attr(msg, GENL_HDRLEN + b->hdrsize, type);
		if (!attr)
			break;
	}
	va_end(types);
	return attr;
}

u8 drbd_test_cmd(const struct nlmsghdr *msg)
{
	return ((struct genlmsghdr *)nlmsg_data(msg))->cmd;
}

/* The errno of an NLMSG_ERROR; 1 for any other message, 2 if there is none */
int drbd_test_error(struct nl_bench *b, struct nlmsghdr *msg)
{
	if (!msg)
		return 2;
	return msg->nlmsg_type == NLMSG_ERROR ?
		((struct nlmsgerr *)nlmsg_data(msg))->error : 1;
}

const struct nlattr *drbd_test_error_attr(struct nl_bench *b, struct nlmsghdr *msg, int type)
{
	return nlmsg_find_attr(msg, sizeof(struct nlmsgerr), type);
}

const char *drbd_test_error_text(struct nl_bench *b, struct nlmsghdr *msg)
{
	const struct nlattr *attr = drbd_test_error_attr(b, msg, NLMSGERR_ATTR_MSG);

	return attr ? nla_data(attr) : "";
}
