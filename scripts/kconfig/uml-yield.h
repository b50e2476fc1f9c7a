/* SPDX-License-Identifier: GPL-2.0 */
/*
 * For the lab's kernel only, included before the files that spin. The CPUs of User Mode Linux are threads, and the lab has
 * more of them than the host has cores: a waiter would spin for a whole time slice while the holder of the lock cannot run.
 */
#include <linux/atomic.h>
#include <asm/processor.h>

int sched_yield(void);
#define cpu_relax()	sched_yield()
