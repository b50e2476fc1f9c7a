/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Atomic operations and barriers
 *
 * Only one thread runs at a time, so each operation is a preemption point
 * followed by plain C. Memory is sequentially consistent: a missing barrier is
 * not found.
 */
#ifndef SIM_ATOMIC_H
#define SIM_ATOMIC_H

#define smp_mb()			sim_access_point()
#define smp_rmb()			smp_mb()
#define smp_wmb()			smp_mb()
#define smp_mb__before_atomic()		barrier()
#define smp_mb__after_atomic()		smp_mb()
#define smp_mb__after_spinlock()	barrier()
#define smp_acquire__after_ctrl_dep()	barrier()
#define smp_load_acquire(p)		READ_ONCE(*(p))
#define smp_store_release(p, value)	WRITE_ONCE(*(p), value)
#define smp_store_mb(x, value)		WRITE_ONCE(x, value)

#define xchg(p, value) \
	(sim_access_point(), __atomic_exchange_n(p, value, __ATOMIC_RELAXED))
#define cmpxchg(p, old, new) \
	(sim_access_point(), __sync_val_compare_and_swap(p, old, new))
#define try_cmpxchg(p, old, new)					\
	(sim_access_point(),						\
	 __atomic_compare_exchange_n(p, old, new, false, __ATOMIC_RELAXED, \
				     __ATOMIC_RELAXED))

#define ATOMIC_INIT(value)	{ value }
#define ATOMIC64_INIT(value)	{ value }

#define DEFINE_ATOMIC_OP(name, type, op, expression)			\
static inline type name##_fetch_##op(type i, name##_t *v)		\
{									\
	type old = READ_ONCE(v->counter);				\
									\
	v->counter = expression;					\
	return old;							\
}									\
static inline void name##_##op(type i, name##_t *v)			\
{ name##_fetch_##op(i, v); }

#define DEFINE_ATOMIC_TYPE(name, type)					\
typedef struct { type counter; } name##_t;				\
DEFINE_ATOMIC_OP(name, type, add, old + i)				\
DEFINE_ATOMIC_OP(name, type, sub, old - i)				\
DEFINE_ATOMIC_OP(name, type, or, old | i)				\
DEFINE_ATOMIC_OP(name, type, and, old & i)				\
DEFINE_ATOMIC_OP(name, type, andnot, old & ~i)				\
static inline type name##_read(const name##_t *v)			\
{ return READ_ONCE(v->counter); }					\
static inline void name##_set(name##_t *v, type i)			\
{ WRITE_ONCE(v->counter, i); }						\
static inline type name##_add_return(type i, name##_t *v)		\
{ return name##_fetch_add(i, v) + i; }					\
static inline type name##_sub_return(type i, name##_t *v)		\
{ return name##_fetch_sub(i, v) - i; }					\
static inline type name##_inc_return(name##_t *v)			\
{ return name##_add_return(1, v); }					\
static inline type name##_dec_return(name##_t *v)			\
{ return name##_sub_return(1, v); }					\
static inline type name##_fetch_inc(name##_t *v)			\
{ return name##_fetch_add(1, v); }					\
static inline void name##_inc(name##_t *v)				\
{ name##_add(1, v); }							\
static inline void name##_dec(name##_t *v)				\
{ name##_sub(1, v); }							\
static inline bool name##_sub_and_test(type i, name##_t *v)		\
{ return !name##_sub_return(i, v); }					\
static inline bool name##_dec_and_test(name##_t *v)			\
{ return !name##_dec_return(v); }					\
static inline type name##_xchg(name##_t *v, type new)			\
{ return xchg(&v->counter, new); }					\
static inline type name##_cmpxchg(name##_t *v, type old, type new)	\
{ return cmpxchg(&v->counter, old, new); }				\
static inline bool name##_try_cmpxchg(name##_t *v, type *old, type new)	\
{ return try_cmpxchg(&v->counter, old, new); }				\
static inline bool name##_add_unless(name##_t *v, type i, type unless)	\
{ return name##_read(v) != unless && (v->counter += i, true); }		\
static inline bool name##_inc_not_zero(name##_t *v)			\
{ return name##_add_unless(v, 1, 0); }					\
static inline type name##_dec_if_positive(name##_t *v)			\
{ return name##_read(v) > 0 ? --v->counter : v->counter - 1; }

DEFINE_ATOMIC_TYPE(atomic, int)
DEFINE_ATOMIC_TYPE(atomic64, s64)
DEFINE_ATOMIC_TYPE(atomic_long, long)

#define atomic64_fetch_andnot_release	atomic64_fetch_andnot
#define atomic64_read_acquire		atomic64_read
#define atomic64_set_release		atomic64_set
#define atomic_fetch_add_relaxed	atomic_fetch_add
#define atomic_fetch_sub_release	atomic_fetch_sub
#define atomic_inc_return_release	atomic_inc_return
#define atomic_read_acquire		atomic_read
#define atomic_set_release		atomic_set
#define atomic_try_cmpxchg_acquire	atomic_try_cmpxchg
#define atomic_try_cmpxchg_relaxed	atomic_try_cmpxchg

#define BITS_TO_LONGS(bits)	DIV_ROUND_UP(bits, BITS_PER_LONG)
#define BITS_TO_BYTES(bits)	DIV_ROUND_UP(bits, BITS_PER_BYTE)
#define DECLARE_BITMAP(name, bits) unsigned long name[BITS_TO_LONGS(bits)]
#define small_const_nbits(bits) \
	(__builtin_constant_p(bits) && (bits) > 0 && (bits) <= BITS_PER_LONG)

static inline bool sim_test_bit(unsigned long nr, const unsigned long *map)
{
	return map[BIT_WORD(nr)] & BIT_MASK(nr);
}

static inline bool __test_and_set_bit(unsigned long nr, unsigned long *map)
{
	bool old = sim_test_bit(nr, map);

	map[BIT_WORD(nr)] |= BIT_MASK(nr);
	return old;
}

static inline bool __test_and_clear_bit(unsigned long nr, unsigned long *map)
{
	bool old = sim_test_bit(nr, map);

	map[BIT_WORD(nr)] &= ~BIT_MASK(nr);
	return old;
}

#define __set_bit(nr, map)	((void)__test_and_set_bit(nr, map))
#define __clear_bit(nr, map)	((void)__test_and_clear_bit(nr, map))
#define __assign_bit(nr, map, value) \
	((value) ? __set_bit(nr, map) : __clear_bit(nr, map))
#define test_bit(nr, map)	(sim_access_point(), sim_test_bit(nr, map))
#define set_bit(nr, map)	(sim_access_point(), __set_bit(nr, map))
#define clear_bit(nr, map)	(sim_access_point(), __clear_bit(nr, map))
#define assign_bit(nr, map, value) \
	((value) ? set_bit(nr, map) : clear_bit(nr, map))
#define test_and_set_bit(nr, map) \
	(sim_access_point(), __test_and_set_bit(nr, map))
#define test_and_clear_bit(nr, map) \
	(sim_access_point(), __test_and_clear_bit(nr, map))
#define test_bit_acquire	test_bit
#define test_and_set_bit_lock	test_and_set_bit
#define clear_bit_unlock	clear_bit

#include <linux/list.h>
#include <linux/llist.h>

#endif
