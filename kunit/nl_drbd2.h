/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Family drbd2: helpers shared by its test suites
 */
#ifndef DRBD_TESTS_NL_DRBD2_H
#define DRBD_TESTS_NL_DRBD2_H

#include "nl_bench.h"

struct nl_options;

/* Attribute number of the nest that identifies an object */
#define CONTEXT		1

extern const struct nl_options drbd2_test_options;

int drbd2_test_init(struct kunit *test);
void drbd2_test_context(struct nl_bench *b, const char *name, s64 volume, s64 minor, s64 peer);

#endif
