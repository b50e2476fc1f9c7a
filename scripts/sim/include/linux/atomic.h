/* SPDX-License-Identifier: GPL-2.0-only */
/* These programs have one thread. */
#include <linux/types.h>

#define READ_ONCE(x) (x)
#define WRITE_ONCE(x, v) ((x) = (v))
#define atomic_read(a) ((a)->counter)
#define atomic_inc(a) ((a)->counter++)
#define atomic_dec_return(a) (--(a)->counter)
#define atomic64_read(a) atomic_read(a)
#define atomic64_read_acquire(a) atomic_read(a)
#define atomic64_set(a, v) ((a)->counter = (v))
#define atomic64_fetch_inc(a) atomic_inc(a)
#define atomic64_dec_return(a) atomic_dec_return(a)
#define atomic64_or(v, a) ((a)->counter |= (v))
#define atomic64_andnot(v, a) ((a)->counter &= ~(v))
#define atomic64_fetch_andnot_release(v, a) atomic64_andnot(v, a)
#define atomic64_try_cmpxchg(a, old, v) ((a)->counter == *(old) ? (atomic64_set(a, v), true) : false)
