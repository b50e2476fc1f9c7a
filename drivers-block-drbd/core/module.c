// SPDX-License-Identifier: GPL-2.0-only
/*
 * The pure DRBD logic, used by the engine and by the KUnit tests
 */

#include <linux/module.h>

MODULE_DESCRIPTION("Logic of DRBD");
MODULE_LICENSE("GPL");
