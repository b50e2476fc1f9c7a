// SPDX-License-Identifier: GPL-2.0-only
/*
 * The scheduler, virtual time and interrupt context
 */

#include <sanitizer/common_interface_defs.h>

#include "internal.h"

#define STACK_SIZE		SZ_256K
#define MAX_THREADS		(SIM_STACKS_SIZE / STACK_SIZE)
#define MAX_STALL_SHIFT		21
/* Preemption points without a moment of rest, or progress, that count as a livelock */
#define LIVELOCK_POINTS		20000000

/* A binary heap, earliest first; an event's slot is its index, from 1. */
struct event_heap {
	struct sim_event **events;
	unsigned int count, room;
};

struct sim_config sim_config;
struct task_struct *sim_current;
LIST_HEAD(sim_tasks);
unsigned long jiffies = INITIAL_JIFFIES;
long sim_preempt_countdown = LONG_MAX;
unsigned int sim_no_preempt;
unsigned long sim_switches;

static u64 now;
static struct sim_rng rng;
/* Of the preemption points, one in so many preempts, and of those, stalls. */
static unsigned int preempt_one_in, stall_one_in;

static struct task_struct *runnable[MAX_THREADS];
static unsigned int nr_runnable, nr_stalled;
static unsigned long points_since_rest;

static void *free_stacks[MAX_THREADS];
static unsigned int nr_free_stacks, nr_stacks;

/* The scheduler itself handles timeouts, the interrupt thread events. */
static struct event_heap timeouts, events;
static struct task_struct *interrupt_thread;
static struct sim_waiters interrupt_idle;

/* The caller of sim_run_until() */
static struct {
	struct task_struct *task;
	bool (*done)(void *arg);
	void *arg;
} observer;

u64 sim_choose(u64 limit)
{
	return sim_rng_below(&rng, limit);
}

u64 sim_now(void)
{
	return now;
}

/* A jiffy that has begun already counts as the next one. */
u64 sim_ns_until_jiffy(unsigned long jiffy)
{
	long ticks = clamp_t(long, jiffy - jiffies, 1, U32_MAX);

	return ticks * NSEC_PER_MSEC - now % NSEC_PER_MSEC;
}

static bool event_before(const struct sim_event *a, const struct sim_event *b)
{
	return a->time != b->time ? a->time < b->time : a->order < b->order;
}

static void heap_set(struct event_heap *heap, unsigned int slot,
		     struct sim_event *event)
{
	heap->events[slot] = event;
	event->slot = slot;
}

/* Put @event where it belongs, starting from the vacant @slot. */
static void heap_settle(struct event_heap *heap, unsigned int slot,
			struct sim_event *event)
{
	struct sim_event **at = heap->events;
	unsigned int child;

	for (; slot > 1 && event_before(event, at[slot / 2]); slot /= 2)
		heap_set(heap, slot, at[slot / 2]);
	for (; (child = 2 * slot) <= heap->count; slot = child) {
		if (child < heap->count && event_before(at[child + 1], at[child]))
			child++;
		if (!event_before(at[child], event))
			break;
		heap_set(heap, slot, at[child]);
	}
	heap_set(heap, slot, event);
}

static bool heap_remove(struct event_heap *heap, struct sim_event *event)
{
	unsigned int slot = event->slot;
	struct sim_event *last;

	if (!slot)
		return false;
	if (slot > heap->count || heap->events[slot] != event)
		sim_fatal("a timer is freed or not initialized");
	last = heap->events[heap->count--];
	if (last != event)
		heap_settle(heap, slot, last);
	event->slot = 0;
	return true;
}

static void heap_add(struct event_heap *heap, struct sim_event *event, u64 delay)
{
	static u64 order;

	if (heap->count + 1 >= heap->room) {
		heap->room = 2 * heap->room + 256;
		heap->events = reallocarray(heap->events, heap->room,
					    sizeof(*heap->events));
	}
	event->time = now + min(delay, U64_MAX - 1 - now);
	event->order = order++;
	heap_settle(heap, ++heap->count, event);
}

static u64 heap_next_time(const struct event_heap *heap)
{
	return heap->count ? heap->events[1]->time : U64_MAX;
}

static struct sim_event *heap_take_due(struct event_heap *heap)
{
	struct sim_event *event;

	if (heap_next_time(heap) > now)
		return NULL;
	event = heap->events[1];
	heap_remove(heap, event);
	return event;
}

bool sim_event_cancel(struct sim_event *event)
{
	sim_unpin(event);
	return heap_remove(&events, event);
}

void sim_event_after(struct sim_event *event, u64 delay_ns)
{
	heap_remove(&events, event);
	heap_add(&events, event, delay_ns);
	sim_pin(event);
	if (!delay_ns)
		sim_wake_all(&interrupt_idle);
}

static int handle_interrupts(void *unused)
{
	struct sim_event *event;

	for (;;) {
		while ((event = heap_take_due(&events))) {
			sim_unpin(event);
			sim_enter_atomic();
			event->fn(event);
			/* A burst of interrupts is no endless loop, however slow the judge is. */
			sim_switches++;
			sim_leave_atomic();
			sim_check_nothing_held("an interrupt handler");
			sim_preempt_point();
		}
		sim_wait_idle(&interrupt_idle);
	}
	return 0;
}

bool sim_in_interrupt(void)
{
	return current == interrupt_thread;
}

static void make_runnable(struct task_struct *task)
{
	runnable[nr_runnable++] = task;
}

static int wake_task(struct task_struct *task, unsigned int state)
{
	if (!(task->state & state))
		return 0;
	task->state = TASK_RUNNING;
	if (task->sleeping) {
		task->sleeping = false;
		make_runnable(task);
	}
	return 1;
}

void sim_note_progress(void)
{
	points_since_rest = 0;
}

/* Nothing can run: wake the observer, or go on to the next point in time. */
static void advance_time(void)
{
	u64 next = heap_next_time(&timeouts);
	struct sim_event *timeout;

	if (!nr_stalled) {
		points_since_rest = 0;
		if (observer.task && observer.done(observer.arg) &&
		    wake_task(observer.task, TASK_NORMAL))
			return;
	}
	if (interrupt_thread->idle)
		next = min(next, heap_next_time(&events));
	if (next == U64_MAX)
		sim_fatal("deadlock: no thread can run and no timer is pending");
	now = max(now, next);
	jiffies = INITIAL_JIFFIES + now / NSEC_PER_MSEC;
	while ((timeout = heap_take_due(&timeouts)))
		timeout->fn(timeout);
	if (heap_next_time(&events) <= now)
		sim_wake_all(&interrupt_idle);
}

/* Push the registers that a callee saves, change stacks, and pop them. */
void sim_switch_stacks(void **save, void *load);
asm(".pushsection .text\n"
    "sim_switch_stacks:\n"
    "	push %rbp; push %rbx; push %r12; push %r13; push %r14; push %r15\n"
    "	mov %rsp, (%rdi)\n"
    "	mov %rsi, %rsp\n"
    "	pop %r15; pop %r14; pop %r13; pop %r12; pop %rbx; pop %rbp\n"
    "	ret\n"
    ".popsection");

#ifdef __SANITIZE_ADDRESS__
static const void *first_stack;
static size_t first_stack_size;

static void announce_switch(const struct task_struct *to)
{
	__sanitizer_start_switch_fiber(NULL, to->stack ?: first_stack,
				       to->stack ? STACK_SIZE : first_stack_size);
}

static void finish_switch(void)
{
	/* The first switch is from the stack of the process. */
	if (first_stack)
		__sanitizer_finish_switch_fiber(NULL, NULL, NULL);
	else
		__sanitizer_finish_switch_fiber(NULL, &first_stack,
						&first_stack_size);
}
#else
static void announce_switch(const struct task_struct *to) { }
static void finish_switch(void) { }
#endif

/* Run any runnable thread; returns when the current one is chosen again. */
static void switch_threads(void)
{
	struct task_struct *prev = current, *next;
	unsigned int i;

	sim_no_preempt++;
	while (!nr_runnable)
		advance_time();
	sim_no_preempt--;
	sim_switches++;
	if (++points_since_rest > LIVELOCK_POINTS)
		sim_fatal("livelock: threads keep running without a rest");
	i = nr_runnable > 1 ? sim_choose(nr_runnable) : 0;
	next = runnable[i];
	runnable[i] = runnable[--nr_runnable];
	if (next == prev)
		return;
	current = next;
	announce_switch(next);
	sim_switch_stacks(&prev->stack_pointer, next->stack_pointer);
	finish_switch();
}

static void end_stall(struct sim_event *event)
{
	nr_stalled--;
	make_runnable(container_of(event, struct task_struct, timeout));
}

void sim_preempt(void)
{
	struct task_struct *task = current;

	sim_preempt_countdown = sim_choose(2 * preempt_one_in);
	points_since_rest += sim_preempt_countdown;
	if (sim_no_preempt)
		return;
	if (stall_one_in && !sim_choose(stall_one_in)) {
		nr_stalled++;
		task->timeout.fn = end_stall;
		heap_add(&timeouts, &task->timeout,
			 1 + sim_choose(1 << (MAX_STALL_SHIFT - sim_choose(8))));
	} else {
		make_runnable(task);
	}
	switch_threads();
}

static void check_may_block(void)
{
	if (sim_in_interrupt())
		sim_fatal("sleeping in interrupt context");
	if (current->atomic)
		sim_fatal("sleeping in atomic context");
	if (current->rcu)
		sim_fatal("sleeping in an RCU read-side section");
}

void might_sleep(void)
{
	check_may_block();
	if (current->state != TASK_RUNNING)
		sim_fatal("blocking while preparing to wait for something else");
	sim_preempt_point();
}

int cond_resched(void)
{
	check_may_block();
	sim_preempt_point();
	return 0;
}

void sim_check_nothing_held(const char *what)
{
	if (current->locks || current->rcu)
		sim_fatal("%s returns with a lock held", what);
}

static void end_sleep(struct sim_event *event)
{
	wake_task(container_of(event, struct task_struct, timeout), TASK_NORMAL);
}

/* schedule(), for at most @ns unless that is U64_MAX */
static void schedule_ns(u64 ns)
{
	struct task_struct *task = current;

	check_may_block();
	blk_flush_plug(task->plug, true);
	if (signal_pending_state(task->state, task))
		task->state = TASK_RUNNING;
	if (task->state == TASK_RUNNING) {
		make_runnable(task);
	} else {
		task->sleeping = true;
		task->timeout.fn = end_sleep;
		if (ns != U64_MAX)
			heap_add(&timeouts, &task->timeout, ns);
	}
	switch_threads();
	heap_remove(&timeouts, &task->timeout);
}

void schedule(void)
{
	schedule_ns(U64_MAX);
}

long schedule_timeout(long timeout)
{
	unsigned long expires = jiffies + timeout;

	if (timeout == MAX_SCHEDULE_TIMEOUT) {
		schedule();
		return timeout;
	}
	WARN_ON(timeout < 0);
	schedule_ns(sim_ns_until_jiffy(expires));
	return max_t(long, expires - jiffies, 0);
}

long schedule_timeout_interruptible(long timeout)
{
	set_current_state(TASK_INTERRUPTIBLE);
	return schedule_timeout(timeout);
}

long schedule_timeout_uninterruptible(long timeout)
{
	set_current_state(TASK_UNINTERRUPTIBLE);
	return schedule_timeout(timeout);
}

void sim_sleep(u64 ns)
{
	u64 end = now + ns;

	might_sleep();
	while (now < end) {
		set_current_state(TASK_UNINTERRUPTIBLE);
		schedule_ns(end - now);
	}
}

bool sim_run_until(bool (*done)(void *arg), void *arg, u64 timeout_ns)
{
	bool result;

	WARN_ON(observer.task);
	observer = (typeof(observer)) { current, done, arg };
	set_current_state(TASK_UNINTERRUPTIBLE);
	schedule_ns(timeout_ns);
	observer.task = NULL;
	sim_no_preempt++;
	result = done(arg);
	sim_no_preempt--;
	return result;
}

static bool always(void *unused)
{
	return true;
}

void sim_run_until_idle(void)
{
	sim_run_until(always, NULL, U64_MAX);
}

int try_to_wake_up(struct task_struct *task, unsigned int state, int flags)
{
	int woken = wake_task(task, state);

	sim_preempt_point();
	return woken;
}

int default_wake_function(struct wait_queue_entry *entry, unsigned int mode,
			  int flags, void *key)
{
	return try_to_wake_up(entry->private, mode, flags);
}

void sim_spin_on(struct sim_waiters *waiters, const char *what)
{
	struct task_struct *task = current;

	hlist_add_head(&task->waiting, &waiters->tasks);
	task->waits_for = what;
	switch_threads();
	task->waits_for = NULL;
}

void sim_wait_on(struct sim_waiters *waiters, const char *what,
		 bool interruptible)
{
	/* The plug's callbacks may be preempted: let the caller look again. */
	if (current->plug && !list_empty(&current->plug->cb_list)) {
		blk_flush_plug(current->plug, true);
		return;
	}
	current->waits_interruptibly = interruptible;
	sim_spin_on(waiters, what);
	current->waits_interruptibly = false;
}

/* For a thread of the kernel here that has nothing to do */
void sim_wait_idle(struct sim_waiters *waiters)
{
	current->idle = true;
	sim_spin_on(waiters, "work");
}

static void end_wait(struct task_struct *task)
{
	hlist_del_init(&task->waiting);
	task->idle = false;
	make_runnable(task);
}

void sim_wake_one(struct sim_waiters *waiters)
{
	end_wait(hlist_entry(waiters->tasks.first, struct task_struct, waiting));
}

void sim_wake_all(struct sim_waiters *waiters)
{
	while (!hlist_empty(&waiters->tasks))
		sim_wake_one(waiters);
}

void sim_thread_kill(struct task_struct *task)
{
	task->signal = true;
	if (!signal_pending(task))
		return;
	if (task->waits_interruptibly && !hlist_unhashed(&task->waiting))
		end_wait(task);
	wake_task(task, TASK_INTERRUPTIBLE | TASK_WAKEKILL);
}

static void __noreturn run_thread(void)
{
	struct task_struct *task = current;

	finish_switch();
	task->result = task->should_stop ? -EINTR : task->fn(task->arg);
	sim_check_nothing_held("a thread");
	put_task_struct(task);
	task->done = true;
	sim_wake_all(&task->joiners);
	free_stacks[nr_free_stacks++] = task->stack;
	switch_threads();
	unreachable();
}

static struct task_struct *task_alloc(const char *name)
{
	struct task_struct *task = calloc(1, sizeof(*task));
	static pid_t last_pid;

	strscpy(task->name, name);
	strscpy(task->comm, name);
	task->pid = ++last_pid;
	task->users = 1;
	list_add_tail(&task->all, &sim_tasks);
	return task;
}

static void *stack_alloc(void)
{
	void *stack, *page;

	if (nr_free_stacks)
		return free_stacks[--nr_free_stacks];
	if (nr_stacks == MAX_THREADS - 1)
		sim_fatal("too many threads");
	stack = (void *)SIM_STACKS_START + (size_t)nr_stacks++ * STACK_SIZE;
	/* What an earlier boot has left must not decide anything. */
	for (page = stack + STACK_SIZE - PAGE_SIZE;
	     page >= stack && memchr_inv(page, 0, PAGE_SIZE); page -= PAGE_SIZE)
		memset(page, 0, PAGE_SIZE);
	return stack;
}

bool sim_task_stack_contains(const struct task_struct *task, const void *p)
{
	if (task->stack)
		return p >= task->stack && p < task->stack + STACK_SIZE;
	/* The environment is at the top of the stack of the process. */
	return p < (void *)environ && p > (void *)environ - SZ_8M;
}

/* The new thread sleeps. */
struct task_struct *sim_task_create(int (*fn)(void *arg), void *arg,
				    const char *name)
{
	struct task_struct *task = task_alloc(name);
	void **top;

	task->flags = PF_KTHREAD;
	task->fn = fn;
	task->arg = arg;
	task->state = TASK_UNINTERRUPTIBLE;
	task->sleeping = true;
	task->stack = stack_alloc();
	top = task->stack + STACK_SIZE;
	/* The last frames of an earlier thread have never returned. */
	ASAN_UNPOISON_MEMORY_REGION((void *)top - PAGE_SIZE, PAGE_SIZE);
	/* Keep the stacks from competing for the same lines of the cache. */
	top -= task->pid * 5 % 32 * 8;
	/* For sim_switch_stacks(): six registers, and where to return to */
	task->stack_pointer = memset(top - 8, 0, 8 * sizeof(*top));
	top[-2] = run_thread;
	return task;
}

struct task_struct *kthread_create(int (*fn)(void *arg), void *arg,
				   const char *name, ...)
{
	void *allocation = kmalloc(1, GFP_KERNEL);
	struct task_struct *task;
	char text[sizeof(task->name)];

	if (!allocation)
		return ERR_PTR(-ENOMEM);
	format_arguments(text, name);
	task = sim_task_create(fn, arg, text);
	task->allocation = allocation;
	return task;
}

struct task_struct *get_task_struct(struct task_struct *task)
{
	WARN_ON(!task->users++);
	return task;
}

void put_task_struct(struct task_struct *task)
{
	WARN_ON(!task->users);
	if (!--task->users)
		kfree(task->allocation);
}

int kthread_stop(struct task_struct *task)
{
	might_sleep();
	get_task_struct(task);
	task->should_stop = true;
	wake_up_process(task);
	while (!task->done)
		sim_wait_on(&task->joiners, task->name, false);
	put_task_struct(task);
	return task->result;
}

int kthread_stop_put(struct task_struct *task)
{
	int result = kthread_stop(task);

	put_task_struct(task);
	return result;
}

struct thread_start {
	void (*fn)(void *arg);
	void *arg;
};

static int start_thread(void *arg)
{
	struct thread_start start = *(struct thread_start *)arg;

	free(arg);
	start.fn(start.arg);
	return 0;
}

struct task_struct *sim_thread(void (*fn)(void *arg), void *arg,
			       const char *name, ...)
{
	struct thread_start *start = malloc(sizeof(*start));
	struct task_struct *task;
	char text[sizeof(task->name)];

	*start = (struct thread_start) { fn, arg };
	format_arguments(text, name);
	task = sim_task_create(start_thread, start, text);
	wake_task(task, TASK_NORMAL);
	return task;
}

bool sim_thread_done(const struct task_struct *task)
{
	return task->done;
}

static void choose_preemption(void)
{
	static const unsigned int preempt[] = { 20, 100, 500, 3000, 50000 };
	static const unsigned int stall[] = { 0, 300, 2000, 10000 };

	preempt_one_in = preempt[sim_choose(ARRAY_SIZE(preempt))];
	stall_one_in = DIV_ROUND_UP(stall[sim_choose(ARRAY_SIZE(stall))],
				    preempt_one_in);
	sim_preempt_countdown = preempt_one_in;
}

void sim_boot(const struct sim_config *config)
{
	current = task_alloc("init");
	sim_rng_seed(&rng, config->seed ^ 0x5c4ed);
	sim_random_init(sim_rng_next(&rng));
	sim_report_init();
	sim_memory_init();
	interrupt_thread = sim_task_create(handle_interrupts, NULL, "interrupt");
	wake_up_process(interrupt_thread);
	wait_bit_init();
	sim_workqueue_init();
	sim_block_init();
	sim_config = *config;
	choose_preemption();
}
