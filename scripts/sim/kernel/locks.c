// SPDX-License-Identifier: GPL-2.0-only
/*
 * Locks and RCU
 */

#include "internal.h"

void sim_lock_init(struct sim_lock *lock, const char *name)
{
	if (sim_pinned(lock))
		sim_fatal("%s is initialized while it is held", name);
	*lock = (struct sim_lock) { .name = name };
}

static __always_inline void check_initialized(const struct sim_lock *lock)
{
	extern const char etext[], edata[];

	/* The name is a string literal. */
	if (unlikely(lock->name < etext || lock->name >= edata))
		sim_fatal("a lock is freed or not initialized");
}

static __always_inline u8 class_of(struct sim_lock *lock)
{
	check_initialized(lock);
	if (!lock->class)
		lock->class = sim_lock_class(lock->name);
	return lock->class;
}

#define check_order(lock) do {						\
	u8 class = class_of(&(lock)->base);				\
									\
	if (current->locks)						\
		sim_lock_check_order(class, CALLER);			\
} while (0)

/* Report a cycle at once: timers would keep the rest of the system going. */
static void check_for_cycle(const struct sim_lock *lock)
{
	const struct sim_lock *next;

	if (lock->owner == current)
		sim_fatal("deadlock: %s is locked twice", lock->name);
	for (next = lock; next && next->owner; next = next->owner->waits_for_lock)
		if (next->owner == current)
			sim_fatal("deadlock: locking %s while holding %s",
				  lock->name, next->name);
}

enum wait_mode { SPIN, SLEEP, SLEEP_INTERRUPTIBLY };

static void wait_for_unlock(struct sim_lock *lock, enum wait_mode mode)
{
	check_for_cycle(lock);
	current->waits_for_lock = lock;
	if (mode == SPIN)
		sim_spin_on(&lock->waiters, lock->name);
	else
		sim_wait_on(&lock->waiters, lock->name,
			    mode == SLEEP_INTERRUPTIBLY);
	current->waits_for_lock = NULL;
	check_initialized(lock);
}

static __always_inline bool try_acquire(struct sim_lock *lock)
{
	check_initialized(lock);
	if (lock->owner || lock->readers)
		return false;
	lock->owner = current;
	sim_lock_taken(class_of(lock));
	sim_pin(lock);
	return true;
}

static __always_inline void release(struct sim_lock *lock)
{
	check_initialized(lock);
	if (lock->owner != current)
		sim_fatal("%s is unlocked without being held", lock->name);
	lock->owner = NULL;
	sim_lock_released(lock->class);
	sim_unpin(lock);
	if (!hlist_empty(&lock->waiters.tasks))
		sim_wake_all(&lock->waiters);
}

void spin_lock(spinlock_t *lock)
{
	sim_preempt_point();
	sim_enter_atomic();
	check_order(lock);
	while (!try_acquire(&lock->base))
		wait_for_unlock(&lock->base, SPIN);
	sim_preempt_point();
}

bool spin_trylock(spinlock_t *lock)
{
	sim_preempt_point();
	if (!try_acquire(&lock->base))
		return false;
	sim_enter_atomic();
	return true;
}

void spin_unlock(spinlock_t *lock)
{
	release(&lock->base);
	sim_leave_atomic();
	sim_preempt_point();
}

void mutex_lock(struct mutex *lock)
{
	might_sleep();
	check_order(lock);
	while (!try_acquire(&lock->base))
		wait_for_unlock(&lock->base, SLEEP);
	sim_preempt_point();
}

int mutex_lock_interruptible(struct mutex *lock)
{
	might_sleep();
	check_order(lock);
	while (!try_acquire(&lock->base)) {
		if (signal_pending(current))
			return -EINTR;
		wait_for_unlock(&lock->base, SLEEP_INTERRUPTIBLY);
	}
	return 0;
}

bool mutex_trylock(struct mutex *lock)
{
	WARN_ON(in_interrupt());
	sim_preempt_point();
	return try_acquire(&lock->base);
}

void mutex_unlock(struct mutex *lock)
{
	release(&lock->base);
	sim_preempt_point();
}

/* A waiting writer keeps new readers out. */
void down_read(struct rw_semaphore *lock)
{
	might_sleep();
	check_order(lock);
	while (lock->base.owner || lock->base.writers_waiting)
		wait_for_unlock(&lock->base, SLEEP);
	lock->base.readers++;
	sim_lock_taken(lock->base.class);
}

void up_read(struct rw_semaphore *lock)
{
	WARN_ON(!lock->base.readers);
	sim_lock_released(lock->base.class);
	if (!--lock->base.readers)
		sim_wake_all(&lock->base.waiters);
	sim_preempt_point();
}

void down_write(struct rw_semaphore *lock)
{
	might_sleep();
	check_order(lock);
	lock->base.writers_waiting++;
	while (!try_acquire(&lock->base))
		wait_for_unlock(&lock->base, SLEEP);
	lock->base.writers_waiting--;
}

void up_write(struct rw_semaphore *lock)
{
	release(&lock->base);
	sim_preempt_point();
}

static int semaphore_down(struct semaphore *sem, bool interruptible)
{
	might_sleep();
	while (!sem->count) {
		if (interruptible && signal_pending(current))
			return -EINTR;
		sim_wait_on(&sem->waiters, "a semaphore", interruptible);
	}
	sem->count--;
	return 0;
}

void down(struct semaphore *sem)
{
	semaphore_down(sem, false);
}

int down_interruptible(struct semaphore *sem)
{
	return semaphore_down(sem, true);
}

int down_trylock(struct semaphore *sem)
{
	sim_preempt_point();
	if (!sem->count)
		return 1;
	sem->count--;
	return 0;
}

void up(struct semaphore *sem)
{
	sem->count++;
	sim_wake_all(&sem->waiters);
	sim_preempt_point();
}

void refcount_warn_saturate(refcount_t *refs, enum refcount_saturation_type type)
{
	sim_fatal("reference count %s",
		  type == REFCOUNT_ADD_UAF ? "raised from zero" :
		  type == REFCOUNT_SUB_UAF ? "lowered below zero" :
		  type == REFCOUNT_DEC_LEAK ? "lowered to zero without a release" :
					      "overflows");
}

bool refcount_dec_not_one(refcount_t *refs)
{
	if (refcount_read(refs) == 1)
		return false;
	refcount_dec(refs);
	return true;
}

bool refcount_dec_and_lock(refcount_t *refs, spinlock_t *lock)
{
	if (refcount_dec_not_one(refs))
		return false;
	spin_lock(lock);
	if (refcount_dec_and_test(refs))
		return true;
	spin_unlock(lock);
	return false;
}

void rcu_read_lock(void)
{
	sim_preempt_point();
	current->rcu++;
}

void rcu_read_unlock(void)
{
	WARN_ON(!current->rcu);
	if (!--current->rcu && !current->atomic)
		current->quiescent++;
	sim_preempt_point();
}

/* Half of the grace periods are as short as the readers allow. */
void synchronize_rcu(void)
{
	struct task_struct *task;

	sim_sleep(sim_choose(2) * sim_choose(10 * NSEC_PER_MSEC));
	list_for_each_entry(task, &sim_tasks, all) {
		unsigned long quiescent = task->quiescent;

		while ((task->rcu || task->atomic) &&
		       task->quiescent == quiescent)
			sim_sleep(100 * NSEC_PER_USEC);
	}
}

static struct rcu_head *rcu_callbacks, **rcu_tail = &rcu_callbacks;
static unsigned long rcu_queued, rcu_called;
static struct sim_waiters rcu_idle, rcu_barriers;
/* No function is at an address below this. */
#define MAX_KFREE_OFFSET	SZ_1M

static int call_rcu_callbacks(void *unused)
{
	struct rcu_head *head, *next;

	for (;;) {
		while (!rcu_callbacks)
			sim_wait_idle(&rcu_idle);
		head = rcu_callbacks;
		rcu_callbacks = NULL;
		rcu_tail = &rcu_callbacks;
		synchronize_rcu();
		for (; head; head = next) {
			next = head->next;
			sim_unpin(head);
			sim_enter_atomic();
			if (head->offset < MAX_KFREE_OFFSET)
				kfree((void *)head - head->offset);
			else
				head->func(head);
			sim_leave_atomic();
			rcu_called++;
		}
		sim_wake_all(&rcu_barriers);
	}
	return 0;
}

void call_rcu(struct rcu_head *head, void (*func)(struct rcu_head *head))
{
	if (sim_pinned(head))
		sim_fatal("call_rcu() twice");
	sim_pin(head);
	*head = (struct rcu_head) { .func = func };
	*rcu_tail = head;
	rcu_tail = &head->next;
	if (!rcu_queued++)
		wake_up_process(sim_task_create(call_rcu_callbacks, NULL, "rcu"));
	sim_wake_all(&rcu_idle);
	sim_preempt_point();
}

void sim_kfree_rcu(struct rcu_head *head, size_t offset)
{
	call_rcu(head, (void *)offset);
}

void rcu_barrier(void)
{
	unsigned long queued = rcu_queued;

	might_sleep();
	while (rcu_called < queued)
		sim_wait_on(&rcu_barriers, "RCU callbacks", false);
}
