/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Shared by the files of the kernel here
 *
 * Their code is atomic except where it has a preemption point, waits, or calls
 * something that does.
 */
#ifndef SIM_INTERNAL_H
#define SIM_INTERNAL_H

#include <sanitizer/asan_interface.h>

#include "sim.h"

/* process.c */
void *sim_map(unsigned long address, size_t size, bool huge);

/* sched.c */
#define SIM_STACKS_START	SIM_MEMORY_END
#define SIM_STACKS_SIZE		(2UL * SZ_1G)

extern struct list_head sim_tasks;
/* While positive, preemption points do nothing. */
extern unsigned int sim_no_preempt;
extern unsigned long sim_switches;

/* Draws from the scheduler's stream. */
u64 sim_choose(u64 limit);
struct task_struct *sim_task_create(int (*fn)(void *arg), void *arg,
				    const char *name);
bool sim_task_stack_contains(const struct task_struct *task, const void *p);
/* Wait for sim_wake_all(), whatever the state and the context of the thread. */
void sim_spin_on(struct sim_waiters *waiters, const char *what);
/* The same for a thread that sleeps; a signal ends an interruptible wait. */
void sim_wait_on(struct sim_waiters *waiters, const char *what,
		 bool interruptible);
void sim_wait_idle(struct sim_waiters *waiters);
void sim_wake_one(struct sim_waiters *waiters);
void sim_wake_all(struct sim_waiters *waiters);
u64 sim_ns_until_jiffy(unsigned long jiffy);
void sim_check_nothing_held(const char *what);

static inline void sim_enter_atomic(void)
{
	current->atomic++;
}

static inline void sim_leave_atomic(void)
{
	if (!--current->atomic && !current->rcu)
		current->quiescent++;
}

/* lockdep.c */
u8 sim_lock_class(const void *key);
void sim_lock_check_order(u8 class, void *caller);

static inline void sim_lock_taken(u8 class)
{
	WARN_ON(current->locks == ARRAY_SIZE(current->held));
	current->held[current->locks++] = class;
}

static inline void sim_lock_released(u8 class)
{
	struct task_struct *task = current;
	int i = task->locks - 1;

	while (i >= 0 && task->held[i] != class)
		i--;
	WARN_ON(i < 0);
	task->held[i] = task->held[--task->locks];
}

/* memory.c */
void sim_memory_map(void);
void sim_memory_init(void);
void sim_memory_wipe(void);
bool sim_alloc_fails(size_t size, gfp_t gfp);
void *sim_mempool_alloc(mempool_t *pool, size_t size, gfp_t gfp, void *caller);
void sim_describe_address(FILE *to, const void *p);

/* One bit for each word of kmalloc()'s range */
extern unsigned long *sim_pins;

static inline bool is_slab(const void *p)
{
	return (unsigned long)p - SIM_SLAB_START < SIM_MEMORY_END - SIM_SLAB_START;
}

static inline unsigned long pin_bit(const void *p)
{
	return ((unsigned long)p - SIM_SLAB_START) / sizeof(long);
}

/* Memory that contains a pinned address must not be freed. */
static inline void sim_pin(const void *p)
{
	if (is_slab(p))
		__set_bit(pin_bit(p), sim_pins);
}

static inline void sim_unpin(const void *p)
{
	if (is_slab(p))
		__clear_bit(pin_bit(p), sim_pins);
}

static inline bool sim_pinned(const void *p)
{
	return is_slab(p) && test_bit(pin_bit(p), sim_pins);
}

#define SIM_SIZE_CLASSES	(4 * 32)

/* Four classes for each power of two; returns the index, rounds up @size. */
static inline unsigned int sim_size_class(size_t *size)
{
	unsigned int shift = max(fls64(*size - 1), 9) - 3;

	*size = ALIGN(*size, 1UL << shift);
	return 4 * (shift - 6) + (*size >> shift);
}

/* report.c */
void sim_report_init(void);
void sim_print_code(FILE *to, void *const *addresses, unsigned int count);

void sim_block_init(void);
void sim_random_init(u64 seed);
void sim_workqueue_init(void);

#define CALLER	__builtin_return_address(0)

/* Format the variable arguments after @format into the array @to. */
#define format_arguments(to, format) do {				\
	va_list args;							\
									\
	va_start(args, format);						\
	vsnprintf(to, sizeof(to), format, args);			\
	va_end(args);							\
} while (0)

#endif
