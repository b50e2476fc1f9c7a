/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * The kernel's interfaces, included before every source file
 *
 * Headers that do not depend on the architecture or on the scheduler are the
 * kernel's own (BORROWED in the Makefile). The files here provide what those
 * build on, and the rest. Any other <linux/...> is an empty file.
 */
#ifndef SIM_KERNEL_H
#define SIM_KERNEL_H

#include "base.h"
#include "atomic.h"
#include "sched.h"
#include "locks.h"
#include "workqueue.h"
#include "memory.h"
#include "lib.h"
#include "module.h"
#include "block.h"

#endif
