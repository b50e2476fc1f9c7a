/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * A netlink socket and message helpers for the tests of the dialects
 *
 * Requests go through generic netlink and its policies, like those of the
 * tools.
 */
#ifndef DRBD_TESTS_NL_BENCH_H
#define DRBD_TESTS_NL_BENCH_H

#include <kunit/test.h>
#include <net/genetlink.h>

#include "nl_fake.h"

/* For drbd_test_drop_cap() */
#define NL_ALL_CAPS	(-1)

/* Size of the send and receive buffers */
#define NL_BUFFER	32768

/**
 * struct nl_bench - a generic netlink client
 * @test: the running test
 * @file: file of the socket
 * @sock: the socket
 * @id: id of the family
 * @version: version of the family, also put in requests
 * @hdrsize: size of its fixed header
 * @group: id of its multicast group
 * @skb: request under construction
 * @header: header of that request
 * @seq: sequence number of the last request
 * @buffer: received messages
 * @next: the next message in it
 * @left: bytes left from @next on
 */
struct nl_bench {
	struct kunit *test;
	struct file *file;
	struct socket *sock;
	u16 id;
	u32 version;
	u32 hdrsize;
	u32 group;
	struct sk_buff *skb;
	struct nlmsghdr *header;
	u32 seq;
	u8 *buffer;
	struct nlmsghdr *next;
	int left;
};

int drbd_test_nl_init(struct kunit *test, const char *family);
void drbd_test_nl_exit(struct kunit *test);
void *drbd_test_begin(struct nl_bench *b, u8 cmd, u16 flags);
struct nlattr *drbd_test_nest(struct nl_bench *b, int attr);
int drbd_test_send(struct nl_bench *b);
void drbd_test_listen(struct nl_bench *b);
struct nlmsghdr *drbd_test_receive(struct nl_bench *b);
void drbd_test_drain(struct nl_bench *b);
const struct cred *drbd_test_drop_cap(struct kunit *test, int cap);
void drbd_test_restore_caps(const struct cred *old);
struct nlattr *drbd_test_find(struct nl_bench *b, struct nlmsghdr *msg, int depth, ...);
u8 drbd_test_cmd(const struct nlmsghdr *msg);
int drbd_test_error(struct nl_bench *b, struct nlmsghdr *msg);
const char *drbd_test_error_text(struct nl_bench *b, struct nlmsghdr *msg);
const struct nlattr *drbd_test_error_attr(struct nl_bench *b, struct nlmsghdr *msg, int type);

#endif
