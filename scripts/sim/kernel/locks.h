/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Locks, RCU, wait queues and reference counts
 */
#ifndef SIM_LOCKS_H
#define SIM_LOCKS_H

/* What all locks are made of. Zero is a lock that was never initialized. */
struct sim_lock {
	const char *name;
	struct task_struct *owner;
	struct sim_waiters waiters;
	u16 readers, writers_waiting;
	u8 class;
};

typedef struct spinlock {
	struct sim_lock base;
} spinlock_t, raw_spinlock_t;

struct mutex {
	struct sim_lock base;
};

struct rw_semaphore {
	struct sim_lock base;
};

struct semaphore {
	unsigned int count;
	struct sim_waiters waiters;
};

#define SIM_LOCK_INIT(lock)		{ .base.name = #lock }
#define __SPIN_LOCK_UNLOCKED		SIM_LOCK_INIT
#define __RAW_SPIN_LOCK_UNLOCKED	SIM_LOCK_INIT
#define DEFINE_SPINLOCK(lock)	spinlock_t lock = SIM_LOCK_INIT(lock)
#define DEFINE_MUTEX(lock)	struct mutex lock = SIM_LOCK_INIT(lock)
#define DECLARE_RWSEM(lock)	struct rw_semaphore lock = SIM_LOCK_INIT(lock)

void sim_lock_init(struct sim_lock *lock, const char *name);

#define spin_lock_init(lock)	sim_lock_init(&(lock)->base, #lock)
#define mutex_init(lock)	sim_lock_init(&(lock)->base, #lock)
#define init_rwsem(lock)	sim_lock_init(&(lock)->base, #lock)

/* Interrupts are handled by a thread, so there is nothing to disable. */
void spin_lock(spinlock_t *lock);
bool spin_trylock(spinlock_t *lock);
void spin_unlock(spinlock_t *lock);

#define spin_lock_bh			spin_lock
#define spin_lock_irq			spin_lock
#define spin_lock_irqsave(lock, flags)	((flags) = 0, spin_lock(lock))
#define spin_lock_nested(lock, class)	spin_lock(lock)
#define spin_unlock_bh			spin_unlock
#define spin_unlock_irq			spin_unlock
#define spin_unlock_irqrestore(lock, flags) ((void)(flags), spin_unlock(lock))
#define raw_spin_lock_init		spin_lock_init
#define raw_spin_lock_irq		spin_lock_irq
#define raw_spin_lock_irqsave		spin_lock_irqsave
#define raw_spin_unlock_irq		spin_unlock_irq
#define raw_spin_unlock_irqrestore	spin_unlock_irqrestore

void mutex_lock(struct mutex *lock);
int mutex_lock_interruptible(struct mutex *lock);
bool mutex_trylock(struct mutex *lock);
void mutex_unlock(struct mutex *lock);

#define mutex_lock_killable		mutex_lock_interruptible
#define mutex_lock_nested(lock, class)	mutex_lock(lock)
#define mutex_is_locked(lock)		(!!(lock)->base.owner)
#define mutex_destroy(lock)		((void)WARN_ON(mutex_is_locked(lock)))

void down_read(struct rw_semaphore *lock);
void up_read(struct rw_semaphore *lock);
void down_write(struct rw_semaphore *lock);
void up_write(struct rw_semaphore *lock);

#define sema_init(sem, n)	(*(sem) = (struct semaphore) { .count = (n) })
void down(struct semaphore *sem);
int down_interruptible(struct semaphore *sem);
int down_trylock(struct semaphore *sem);
void up(struct semaphore *sem);

/* See lockdep.c; the kernel's own keys are not used. */
struct lock_class_key {};
struct lockdep_map {};

#define lockdep_is_held(lock) \
	((lock)->base.owner == current || (lock)->base.readers)
#define lockdep_assert(condition) sim_assert(condition, "not " #condition)
#define lockdep_assert_held(lock) \
	sim_assert(lockdep_is_held(lock), #lock " is not held")
#define lockdep_assert_held_read	lockdep_assert_held
#define lockdep_assert_held_write(lock) \
	sim_assert((lock)->base.owner == current, #lock " is not held")
#define lockdep_assert_not_held(lock) \
	sim_assert((lock)->base.owner != current, #lock " is held")
#define assert_spin_locked		lockdep_assert_held
#define lockdep_assert_RT_in_threaded_ctx() ((void)0)
#define lockdep_set_class_and_name(lock, key, text) ((lock)->base.name = (text))

struct rcu_head {
	struct rcu_head *next;
	union {
		void (*func)(struct rcu_head *head);
		size_t offset;		/* in an object for kfree_rcu() */
	};
};

void rcu_read_lock(void);
void rcu_read_unlock(void);
void synchronize_rcu(void);
void call_rcu(struct rcu_head *head, void (*func)(struct rcu_head *head));
void sim_kfree_rcu(struct rcu_head *head, size_t offset);
void rcu_barrier(void);

#define call_rcu_hurry			call_rcu
#define synchronize_rcu_expedited	synchronize_rcu
#define kfree_rcu(p, member) do {					\
	typeof(p) __object = (p);					\
									\
	if (__object)							\
		sim_kfree_rcu(&__object->member,			\
			      offsetof(typeof(*__object), member));	\
} while (0)
#define kvfree_rcu			kfree_rcu
#define rcu_read_lock_held()		(current->rcu > 0)
#define rcu_read_lock_any_held()	(current->rcu || current->atomic)
#define RCU_LOCKDEP_WARN(condition, text) sim_assert(!(condition), text)
#define lockdep_assert_in_rcu_read_lock() lockdep_assert(rcu_read_lock_held())
#define rcu_dereference_raw(p)		READ_ONCE(p)
#define rcu_access_pointer(p)		READ_ONCE(p)
#define rcu_dereference_protected(p, held) (lockdep_assert(held), (p))
#define rcu_dereference_check(p, held) \
	(lockdep_assert((held) || rcu_read_lock_held()), READ_ONCE(p))
#define rcu_dereference(p)		rcu_dereference_check(p, false)
#define rcu_assign_pointer(p, value)	WRITE_ONCE(p, value)
#define RCU_INIT_POINTER(p, value)	WRITE_ONCE(p, value)
#define rcu_replace_pointer(p, value, held) ({				\
	typeof(p) __old = rcu_dereference_protected(p, held);		\
									\
	rcu_assign_pointer(p, value);					\
	__old;								\
})

DEFINE_GUARD(mutex, struct mutex *, mutex_lock(_T), mutex_unlock(_T))
DEFINE_GUARD(rwsem_read, struct rw_semaphore *, down_read(_T), up_read(_T))
DEFINE_GUARD(rwsem_write, struct rw_semaphore *, down_write(_T), up_write(_T))
DEFINE_GUARD(spinlock, spinlock_t *, spin_lock(_T), spin_unlock(_T))
DEFINE_GUARD(spinlock_bh, spinlock_t *, spin_lock(_T), spin_unlock(_T))
DEFINE_GUARD(spinlock_irq, spinlock_t *, spin_lock(_T), spin_unlock(_T))
DEFINE_GUARD(spinlock_irqsave, spinlock_t *, spin_lock(_T), spin_unlock(_T))
DEFINE_LOCK_GUARD_0(rcu, rcu_read_lock(), rcu_read_unlock())

/* For kernel/sched/wait.c; nothing polls here. */
#define EPOLLHUP	0
#define POLLFREE	0
typedef unsigned int __poll_t;

#include <linux/completion.h>
#include <linux/kref.h>
#include <linux/rculist.h>
#include <linux/wait.h>
#include <linux/wait_bit.h>

/* Between kernel/sched/completion.c and swait.c */
void swake_up_all_locked(struct swait_queue_head *head);
void __prepare_to_swait(struct swait_queue_head *head, struct swait_queue *wait);

#endif
