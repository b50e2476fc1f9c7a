/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Threads, signals and time
 */
#ifndef SIM_SCHED_H
#define SIM_SCHED_H

#define HZ			1000
#define MSEC_PER_SEC		1000L
#define USEC_PER_MSEC		1000L
#define USEC_PER_SEC		1000000L
#define NSEC_PER_USEC		1000L
#define NSEC_PER_MSEC		1000000L
#define NSEC_PER_SEC		1000000000L
#define MAX_SCHEDULE_TIMEOUT	LONG_MAX
/* As in the kernel, the lower 32 bits wrap after five minutes. */
#define INITIAL_JIFFIES		((unsigned long)(unsigned int)(-300 * HZ))

extern unsigned long jiffies;
u64 sim_now(void);

#define time_after(a, b)	((long)((b) - (a)) < 0)
#define time_after_eq(a, b)	((long)((a) - (b)) >= 0)
#define time_before(a, b)	time_after(b, a)
#define time_before_eq(a, b)	time_after_eq(b, a)
#define time_after64		time_after
#define time_after_eq64		time_after_eq
#define time_before64		time_before
#define time_is_after_jiffies(a)	time_before(jiffies, a)
#define time_is_before_jiffies(a)	time_after(jiffies, a)
#define time_is_before_eq_jiffies(a)	time_after_eq(jiffies, a)
#define get_jiffies_64()	((u64)jiffies)
#define msecs_to_jiffies(ms)	((unsigned long)(unsigned int)(ms))
#define secs_to_jiffies(s)	((unsigned long)(s) * HZ)
#define usecs_to_jiffies(us)	DIV_ROUND_UP((unsigned long)(us), USEC_PER_MSEC)
#define jiffies_to_msecs(j)	((unsigned int)(j))
#define jiffies64_to_msecs(j)	((u64)(j))
#define jiffies_delta_to_msecs(delta) jiffies_to_msecs(max_t(long, delta, 0))

#define ktime_get_ns()		(sim_now() + NSEC_PER_SEC)
#define ktime_get()		((ktime_t)ktime_get_ns())
#define ktime_get_real()	ktime_get()
#define ktime_sub(a, b)		((a) - (b))
#define ktime_divns(time, ns)	((s64)(time) / (ns))
#define ktime_to_ns(time)	((s64)(time))
#define ktime_to_us(time)	ktime_divns(time, NSEC_PER_USEC)
#define ktime_to_ms(time)	ktime_divns(time, NSEC_PER_MSEC)
#define ktime_us_delta(a, b)	ktime_to_us((a) - (b))
#define ktime_ms_delta(a, b)	ktime_to_ms((a) - (b))

struct tm {
	int tm_sec, tm_min, tm_hour, tm_mday, tm_mon;
	long tm_year;
};

extern struct timezone sys_tz;
void time64_to_tm(time64_t seconds, int offset, struct tm *result);

/* See sim_event_after(). All zero is an event that is not pending. */
struct sim_event {
	void (*fn)(struct sim_event *event);
	/* private */
	u64 time, order;
	unsigned int slot;
};

/* Threads that wait for something within the kernel here; zero is empty. */
struct sim_waiters {
	struct hlist_head tasks;
};

#define TASK_RUNNING		0
#define TASK_INTERRUPTIBLE	0x01
#define TASK_UNINTERRUPTIBLE	0x02
#define TASK_WAKEKILL		0x04
#define TASK_NOLOAD		0x08
#define TASK_FREEZABLE		0
#define TASK_NORMAL		(TASK_INTERRUPTIBLE | TASK_UNINTERRUPTIBLE)
#define TASK_KILLABLE		(TASK_UNINTERRUPTIBLE | TASK_WAKEKILL)
#define TASK_IDLE		(TASK_UNINTERRUPTIBLE | TASK_NOLOAD)
#define TASK_COMM_LEN		16

#define PF_MEMALLOC_NOIO	0x1
#define PF_BLOCK_TS		0x2
#define PF_MEMALLOC		0x4
#define PF_KTHREAD		0x8

#define WF_SYNC			0
#define WF_CURRENT_CPU		0

struct task_struct {
	char comm[TASK_COMM_LEN];
	pid_t pid;
	unsigned int flags;		/* PF_* */
	unsigned int state;		/* TASK_* */
	struct bio_list *bio_list;
	struct blk_plug *plug;

	char name[48];			/* @comm, not truncated */
	struct list_head all;		/* entry in sim_tasks */
	int (*fn)(void *arg);
	void *arg;
	int result;
	void *stack, *stack_pointer;
	void *allocation;		/* a leak, unless @users drops to zero */
	unsigned int users;
	bool sleeping;			/* in schedule() */
	bool idle;			/* not worth showing */
	bool done, should_stop;
	bool signal;
	struct sim_waiters joiners;
	struct sim_event timeout;

	struct hlist_node waiting;	/* entry in a struct sim_waiters */
	bool waits_interruptibly;
	const char *waits_for;
	const struct sim_lock *waits_for_lock;

	unsigned int locks;		/* entries of @held */
	u8 held[48];			/* classes of locks */
	unsigned int atomic;		/* spinlocks, interrupt context */
	unsigned int rcu;		/* nesting of read-side sections */
	unsigned long quiescent;	/* times that both were left */
	struct sim_worker *worker;
};

extern struct task_struct *sim_current;
#define current			sim_current

#define __set_current_state(to)	((void)(current->state = (to)))
#define set_current_state(to)	__set_current_state(to)
#define task_pid_nr(task)	((task)->pid)
#define get_task_comm(to, task)	strscpy_pad(to, (task)->comm)
#define in_interrupt()		sim_in_interrupt()
#define in_task()		(!in_interrupt())
#define preemptible()		(!current->atomic)
#define rcu_preempt_depth()	(current->rcu)
#define cpu_relax()		sim_preempt()
#define io_schedule		schedule
#define io_schedule_timeout	schedule_timeout

bool sim_in_interrupt(void);
void might_sleep(void);
int cond_resched(void);
void schedule(void);
long schedule_timeout(long timeout);
long schedule_timeout_interruptible(long timeout);
long schedule_timeout_uninterruptible(long timeout);
void sim_sleep(u64 ns);
int try_to_wake_up(struct task_struct *task, unsigned int state, int flags);

#define wake_up_process(task)	try_to_wake_up(task, TASK_NORMAL, 0)
#define wake_up_state(task, state) try_to_wake_up(task, state, 0)
#define msleep(ms)		sim_sleep((u64)(ms) * NSEC_PER_MSEC)
#define msleep_interruptible(ms) schedule_timeout_interruptible(ms)
#define fsleep(us)		sim_sleep((u64)(us) * NSEC_PER_USEC)
#define usleep_range(min, max)	fsleep(min)
#define usleep_range_idle	usleep_range

struct task_struct *__printf(3, 4)
kthread_create(int (*fn)(void *arg), void *arg, const char *name, ...);
int kthread_stop(struct task_struct *task);
int kthread_stop_put(struct task_struct *task);
struct task_struct *get_task_struct(struct task_struct *task);
void put_task_struct(struct task_struct *task);

#define kthread_should_stop()		(current->should_stop)
#define kthread_should_stop_or_park()	kthread_should_stop()
#define kthread_run(...) ({						\
	struct task_struct *__task = kthread_create(__VA_ARGS__);	\
									\
	if (!IS_ERR(__task))						\
		wake_up_process(__task);				\
	__task;								\
})

/* There is one signal. It is fatal, yet it can be blocked. */
static inline bool signal_pending(const struct task_struct *task)
{
	return task->signal || task->should_stop;
}

static inline bool signal_pending_state(unsigned int state,
					const struct task_struct *task)
{
	return state & (TASK_INTERRUPTIBLE | TASK_WAKEKILL) &&
	       signal_pending(task);
}

#define fatal_signal_pending	signal_pending
#define flush_signals(task)	((void)((task)->signal = false))
/* The only signal is SIGKILL, which the driver never blocks. */
#define siginitsetinv(set, mask)	((void)(set))
#define sigprocmask(how, set, old)	((void)(set))
#define set_thread_flag(flag)		do { } while (0)

/* To the driver there is one CPU, on which all threads run in parallel. */
#define NR_CPUS			1
#define nr_cpu_ids		1U
#define NUMA_NO_NODE		(-1)
#define num_online_cpus()	1U
#define num_possible_cpus()	1U
#define raw_smp_processor_id()	0
#define for_each_possible_cpu(cpu) for ((cpu) = 0; (cpu) < NR_CPUS; (cpu)++)

struct cpumask {
	unsigned long bits;
};

typedef struct cpumask cpumask_var_t[1];

#define cpu_online_mask			(&(const struct cpumask) { 1 })
#define housekeeping_cpumask(type)	cpu_online_mask
#define zalloc_cpumask_var(mask, gfp)	((*(mask))->bits = 0, true)
#define free_cpumask_var(mask)		((void)(mask))
#define cpumask_set_cpu(cpu, mask)	__set_bit(cpu, &(mask)->bits)
#define cpumask_copy(to, from)		(*(to) = *(from))
#define cpumask_intersects(a, b)	((a)->bits & (b)->bits)
#define set_cpus_allowed_ptr(task, mask) ({ (void)(task); (void)(mask); 0; })

#endif
