/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Configuration, types, compiler support, printk() and WARN()
 */
#ifndef SIM_BASE_H
#define SIM_BASE_H

/* The C library comes first, as the kernel's macros would confuse it. */
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <ctype.h>
#include <fcntl.h>
#include <getopt.h>
#include <limits.h>
#include <netinet/in.h>
#include <signal.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include <asm/byteorder.h>
#include <asm/errno.h>
#include <linux/types.h>

#undef __always_inline
#undef __attribute_const__
#undef __BIG_ENDIAN
#undef __CONCAT

/* Names that mean something else in the C library */
#define snprintf	kernel_snprintf
#define timer_delete	kernel_timer_delete
#define tm		kernel_tm
#define vsnprintf	kernel_vsnprintf

#define __KERNEL__
#define MODULE
#define CONFIG_64BIT			1
#define CONFIG_BLOCK			1
#define CONFIG_DRBD_FAULT_INJECTION	1
#define CONFIG_LIST_HARDENED		1
#define CONFIG_ILLEGAL_POINTER_VALUE	0xdead000000000000
#define BITS_PER_LONG			64
#define BITS_PER_LONG_LONG		64
#define __BITS_PER_LONG_LONG		64
#define BITS_PER_BYTE			8

typedef __u8 u8;
typedef __u16 u16;
typedef __u32 u32;
typedef __u64 u64;
typedef __s8 s8;
typedef __s16 s16;
typedef __s32 s32;
typedef __s64 s64;
typedef unsigned __int128 u128;
typedef u64 sector_t;
typedef u64 phys_addr_t;
typedef s64 ktime_t;
typedef s64 time64_t;
typedef unsigned int gfp_t;
typedef unsigned int blk_mode_t;
typedef unsigned short umode_t;

struct list_head {
	struct list_head *next, *prev;
};

struct hlist_head {
	struct hlist_node *first;
};

struct hlist_node {
	struct hlist_node *next, **pprev;
};

#define U8_MAX		((u8)~0U)
#define U16_MAX		((u16)~0U)
#define U32_MAX		(~0U)
#define U64_MAX		(~0ULL)
#define S16_MAX		INT16_MAX
#define S32_MAX		INT32_MAX
#define S32_MIN		INT32_MIN
#define S64_MAX		LLONG_MAX
#define S64_MIN		LLONG_MIN

#define ERESTARTSYS	512
#define ENOTSUPP	524

#include <linux/compiler_attributes.h>
#include <linux/compiler-context-analysis.h>
#include <linux/kconfig.h>

#define __cacheline_aligned
#define ____cacheline_aligned
#define ____cacheline_aligned_in_smp
#define __cold			__attribute__((cold))
#define __counted_by(member)
#define __counted_by_ptr(member)
#define __data_racy
#define __exit
#define __force
#define __init
#define __latent_entropy
#define __net_exit
#define __percpu
#define __preserve_most
#define __randomize_layout
#define __rcu
#define __read_mostly
#define __ro_after_init
#define __sched
#define __user
#define noinline_for_stack	noinline
#if __STDC_VERSION__ < 202311L
#define auto			__auto_type
#endif

#define likely(x)		__builtin_expect(!!(x), 1)
#define unlikely(x)		__builtin_expect(!!(x), 0)
#define barrier()		asm volatile("" : : : "memory")
#define data_race(x)		(x)
#ifndef unreachable
#define unreachable()		__builtin_unreachable()
#endif
#define ___PASTE(a, b)		a##b
#define __PASTE(a, b)		___PASTE(a, b)
#define __UNIQUE_ID(name)	__PASTE(__PASTE(__unique_, name), __COUNTER__)
#define __same_type(a, b)	__builtin_types_compatible_p(typeof(a), typeof(b))
#define __is_constexpr(x)	__builtin_constant_p(x)
#define statically_true(x)	(__builtin_constant_p(x) && (x))
#define const_true(x)		__builtin_choose_expr(__is_constexpr(x), x, false)
#define is_signed_type(type)	((type)-1 < (type)1)
#define is_unsigned_type(type)	(!is_signed_type(type))
#define __unqual_scalar_typeof(x) typeof(((void)0, (x)))
#define __must_be_array(a)	0
#define __BUILD_BUG_ON_ZERO_MSG(e, ...) 0
#define ASSERT_EXCLUSIVE_ACCESS(x)
/* The build of the real kernel checks these. */
#define compiletime_assert(condition, message) ((void)0)
#define sizeof_field(type, member) sizeof(((type *)0)->member)
#define offsetofend(type, member) \
	(offsetof(type, member) + sizeof_field(type, member))
#define DECLARE_FLEX_ARRAY	__DECLARE_FLEX_ARRAY
#define struct_group(name, members...) __struct_group(, name, , members)
#define _RET_IP_		((unsigned long)__builtin_return_address(0))

#define EXPORT_SYMBOL(symbol)
#define EXPORT_SYMBOL_GPL(symbol)
#define EXPORT_SYMBOL_IF_KUNIT(symbol)
#define VISIBLE_IF_KUNIT	static
#define KUNIT_STATIC_STUB_REDIRECT(...) do { } while (0)

/* A place where another thread may get to run */
extern long sim_preempt_countdown;
void sim_preempt(void);

static __always_inline void sim_preempt_point(void)
{
	if (unlikely(--sim_preempt_countdown < 0))
		sim_preempt();
}

/*
 * In the driver, each marked access is one, including those within the list
 * functions. The kernel here and the program around it use lists without locks.
 */
#ifdef SIM_IN_DRIVER
#define sim_access_point()	sim_preempt_point()
#else
#define sim_access_point()	((void)0)
#endif

#define READ_ONCE(x)	(sim_access_point(), *(const volatile typeof(x) *)&(x))
#define WRITE_ONCE(x, value) do {					\
	typeof(x) __written = (value);					\
									\
	sim_access_point();						\
	*(volatile typeof(x) *)&(x) = __written;			\
} while (0)

/* printk() */

#define KERN_SOH	"\001"
#define KERN_EMERG	KERN_SOH "0"
#define KERN_ALERT	KERN_SOH "1"
#define KERN_CRIT	KERN_SOH "2"
#define KERN_ERR	KERN_SOH "3"
#define KERN_WARNING	KERN_SOH "4"
#define KERN_NOTICE	KERN_SOH "5"
#define KERN_INFO	KERN_SOH "6"
#define KERN_DEBUG	KERN_SOH "7"

struct va_format {
	const char *fmt;
	va_list *va;
};

/* These know %pV, %pe, %pg, %pI4, %pI6 and %ph. */
int __printf(3, 0) vsnprintf(char *to, size_t size, const char *format,
			     va_list args);
int __printf(3, 0) vscnprintf(char *to, size_t size, const char *format,
			      va_list args);
int __printf(3, 4) snprintf(char *to, size_t size, const char *format, ...);
int __printf(3, 4) scnprintf(char *to, size_t size, const char *format, ...);
int __printf(1, 2) _printk(const char *format, ...);

#define pr_alert(...)		_printk(KERN_ALERT __VA_ARGS__)
#define pr_crit(...)		_printk(KERN_CRIT __VA_ARGS__)
#define pr_err(...)		_printk(KERN_ERR __VA_ARGS__)
#define pr_warn(...)		_printk(KERN_WARNING __VA_ARGS__)
#define pr_notice(...)		_printk(KERN_NOTICE __VA_ARGS__)
#define pr_info(...)		_printk(KERN_INFO __VA_ARGS__)
#define pr_debug(...)		do { } while (0)

/* No limit: nodes would take each other's share. */
#define DEFINE_RATELIMIT_STATE(name, interval, burst) int name
#define __ratelimit(state)	((void)(state), true)
#define pr_err_ratelimited	pr_err
#define pr_warn_ratelimited	pr_warn
#define pr_info_ratelimited	pr_info

/* Every warning is fatal. */

void __noreturn __cold __printf(1, 2) sim_fatal(const char *format, ...);

#define sim_assert(condition, what) ({					\
	if (unlikely(!(condition)))					\
		sim_fatal("%s in %s()", what, __func__);		\
})
#define WARN_ON(condition) \
	({ sim_assert(!(condition), "WARN_ON(" #condition ")"); false; })
#define WARN(condition, ...) \
	({ if (unlikely(condition)) sim_fatal("WARN: " __VA_ARGS__); false; })
#define WARN_ON_ONCE		WARN_ON
#define WARN_ONCE		WARN
#define BUG_ON(condition)	sim_assert(!(condition), "BUG_ON(" #condition ")")
#define BUG()			sim_fatal("BUG() in %s()", __func__)

/* Arithmetic */

#define do_div(n, base) ({						\
	u32 __base = (base), __remainder = (n) % __base;		\
									\
	(n) /= __base;							\
	__remainder;							\
})

#define hweight8(x)	((unsigned int)__builtin_popcount((u8)(x)))
#define hweight16(x)	((unsigned int)__builtin_popcount((u16)(x)))
#define hweight32(x)	((unsigned int)__builtin_popcount(x))
#define hweight64(x)	((unsigned long)__builtin_popcountll(x))
#define hweight_long(x)	hweight64(x)
#define __ffs(x)	((unsigned long)__builtin_ctzl(x))
#define __ffs64(x)	((unsigned int)__builtin_ctzll(x))
#define __fls(x)	(63UL - __builtin_clzl(x))
#define ffz(x)		__ffs(~(x))
#define fls(x)		fls64((u32)(x))
#define fls_long(x)	fls64(x)
#define swab16		__builtin_bswap16
#define swab32		__builtin_bswap32
#define swab64		__builtin_bswap64

static inline int fls64(u64 x)
{
	return x ? 64 - __builtin_clzll(x) : 0;
}

unsigned long fns(unsigned long word, unsigned int n);
unsigned long gcd(unsigned long a, unsigned long b);

static inline s32 sign_extend32(u32 value, int index)
{
	return (s32)(value << (31 - index)) >> (31 - index);
}

static inline s64 sign_extend64(u64 value, int index)
{
	return (s64)(value << (63 - index)) >> (63 - index);
}

#include <linux/byteorder/generic.h>

#include <linux/align.h>
#include <linux/array_size.h>
#include <linux/bitfield.h>
#include <linux/bits.h>
#include <linux/cleanup.h>
#include <linux/container_of.h>
#include <linux/err.h>
#include <linux/kdev_t.h>
#include <linux/lcm.h>
#include <linux/log2.h>
#include <linux/math64.h>
#include <linux/minmax.h>
#include <linux/overflow.h>
#include <linux/sizes.h>
#include <linux/string_choices.h>
#include <linux/stringify.h>
#include <linux/unaligned.h>
#include <linux/wordpart.h>

#endif
