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

/* sched.c */
extern struct sim_config sim_config;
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
void sim_lock_taken(u8 class);
void sim_lock_released(u8 class);

/* memory.c */
void sim_memory_init(void);
void *sim_map(void *address, size_t size);
bool sim_alloc_fails(size_t size, gfp_t gfp);
void *sim_mempool_alloc(mempool_t *pool, size_t size, gfp_t gfp, void *caller);
/* Memory that contains a pinned address must not be freed. */
void sim_pin(const void *p);
void sim_unpin(const void *p);
bool sim_pinned(const void *p);
void sim_describe_address(FILE *to, const void *p);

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
