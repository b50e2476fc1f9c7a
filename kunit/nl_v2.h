/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Family drbd version 2: helpers shared by its test suites
 */
#ifndef DRBD_TESTS_NL_V2_H
#define DRBD_TESTS_NL_V2_H

#include <linux/in.h>

#include "nl_bench.h"

struct nl_options;

/* Attribute number of the nest that identifies an object */
#define CONTEXT		2

#define NO_MINOR	U32_MAX

/**
 * struct v2_header - fixed header of a message
 * @minor: NO_MINOR if it is not about a device
 * @code: result; flags in requests
 */
struct v2_header {
	u32 minor;
	s32 code;
};

extern const struct nl_options drbd_test_v2_options;
extern const struct sockaddr_in drbd_test_v2_ipv4;

int drbd_test_v2_init(struct kunit *test);
struct v2_header *drbd_test_v2_begin(struct nl_bench *b, u8 cmd, u32 minor);
void drbd_test_v2_context(struct nl_bench *b, const char *name, s64 volume, s64 peer);
struct nlmsghdr *drbd_test_v2_reply(struct nl_bench *b);
struct v2_header *drbd_test_v2_head(struct nlmsghdr *msg);
const char *drbd_test_v2_text(struct nl_bench *b, struct nlmsghdr *msg);
int drbd_test_v2_result(struct nl_bench *b);

#endif
