/* SPDX-License-Identifier: GPL-2.0 */
/*
 * For the lab's kernel only, included before stacktrace.c: User Mode Linux asks of every word on the stack whether it is in
 * a module. With lockdep that costs system calls of the host, and KASAN wants a stack trace for each allocation.
 */
#include <linux/kernel.h>
#include <linux/mm.h>

#define __kernel_text_address(addr) \
	(core_kernel_text(addr) || ((addr) >= MODULES_VADDR && (addr) < MODULES_END && __kernel_text_address(addr)))
