// SPDX-License-Identifier: GPL-2.0-only
/*
 * Timers, workqueues and kthread workers
 *
 * Each workqueue has its own threads, as many as it needs up to max_active.
 */

#include "internal.h"

u64 sim_max_workers = WQ_UNBOUND_MAX_ACTIVE;

/* Never freed, as a work item remembers its last workqueue. */
struct workqueue_struct {
	char name[48];
	unsigned int flags;
	unsigned int max_active, nr_workers;
	unsigned int draining;
	bool destroyed, of_kthread;
	void *allocation;		/* a leak, unless it is destroyed */
	struct list_head queued;	/* in the order of tickets */
	struct list_head busy;		/* workers */
	struct sim_waiters idle, flushers;
};

struct sim_worker {
	struct list_head busy;
	struct workqueue_struct *wq;
	/* What it runs; the item itself may be gone. */
	struct work_struct *work;
	work_func_t func;
	u64 ticket;
};

struct workqueue_struct *system_percpu_wq, *system_dfl_wq;

static struct timer_list *running_timer;
static struct sim_waiters timer_waiters;
static u64 last_ticket;

static void run_timer(struct sim_event *event)
{
	struct timer_list *timer = container_of(event, struct timer_list, event);

	running_timer = timer;
	sim_preempt_point();
	timer->function(timer);
	running_timer = NULL;
	sim_wake_all(&timer_waiters);
}

void timer_setup(struct timer_list *timer,
		 void (*function)(struct timer_list *timer), unsigned int flags)
{
	if (sim_pinned(&timer->event))
		sim_fatal("a pending timer is initialized");
	*timer = (struct timer_list) {
		.event.fn = run_timer,
		.function = function,
	};
}

static int arm_timer(struct timer_list *timer, unsigned long expires,
		     bool only_earlier)
{
	bool pending;

	sim_preempt_point();
	if (timer->event.fn != run_timer)
		sim_fatal("a timer is freed or not initialized");
	pending = timer_pending(timer);
	/* It has been shut down if it has no function. */
	if (!timer->function ||
	    (pending && only_earlier && time_before_eq(timer->expires, expires)))
		return pending;
	timer->expires = expires;
	sim_event_after(&timer->event, sim_ns_until_jiffy(expires));
	return pending;
}

int mod_timer(struct timer_list *timer, unsigned long expires)
{
	return arm_timer(timer, expires, false);
}

int timer_reduce(struct timer_list *timer, unsigned long expires)
{
	return arm_timer(timer, expires, true);
}

int timer_delete(struct timer_list *timer)
{
	sim_preempt_point();
	return sim_event_cancel(&timer->event);
}

int timer_delete_sync(struct timer_list *timer)
{
	sim_preempt_point();
	while (running_timer == timer) {
		if (in_interrupt())
			sim_fatal("deadlock: a timer waits for itself");
		sim_spin_on(&timer_waiters, "a running timer");
	}
	return sim_event_cancel(&timer->event);
}

int timer_shutdown_sync(struct timer_list *timer)
{
	int pending = timer_delete_sync(timer);

	timer->function = NULL;
	return pending;
}

static struct sim_worker *worker_running(struct workqueue_struct *wq,
					 const struct work_struct *work)
{
	struct sim_worker *worker;

	list_for_each_entry(worker, &wq->busy, busy)
		if (worker->work == work && worker->func == work->func)
			return worker;
	return NULL;
}

/* The first item that is not running already */
static struct work_struct *next_work(struct workqueue_struct *wq)
{
	struct work_struct *work;

	if (wq->flags & WQ_MEM_RECLAIM && !list_empty(&wq->busy) &&
	    sim_now() < sim_config.rescuer_until)
		return NULL;
	list_for_each_entry(work, &wq->queued, entry)
		if (!worker_running(wq, work))
			return work;
	return NULL;
}

static void dequeue_work(struct work_struct *work)
{
	list_del_init(&work->entry);
	sim_unpin(work);
	work->pending = false;
}

static void run_kthread_work(struct work_struct *work)
{
	struct kthread_work *kwork = container_of(work, struct kthread_work, work);

	kwork->func(kwork);
}

static u8 work_class(struct work_struct *work)
{
	if (work->func == run_kthread_work)
		return sim_lock_class(container_of(work, struct kthread_work, work)->func);
	return sim_lock_class(work->func);
}

static void run_work(struct sim_worker *worker, struct work_struct *work)
{
	u8 class = work_class(work);

	dequeue_work(work);
	worker->work = work;
	worker->func = work->func;
	worker->ticket = work->ticket;
	list_add(&worker->busy, &worker->wq->busy);
	sim_preempt_point();
	sim_lock_taken(class);
	worker->func(work);
	sim_lock_released(class);
	sim_check_nothing_held("a work item");
	list_del(&worker->busy);
	worker->work = NULL;
	sim_wake_all(&worker->wq->flushers);
}

static int worker_thread(void *arg)
{
	struct sim_worker worker = { .wq = arg };
	struct work_struct *work;

	current->worker = &worker;
	while (!worker.wq->destroyed) {
		sim_preempt_point();
		work = next_work(worker.wq);
		if (work)
			run_work(&worker, work);
		else if (!worker.wq->destroyed)
			sim_wait_idle(&worker.wq->idle);
	}
	current->worker = nullptr;
	return 0;
}

static struct task_struct *add_worker(struct workqueue_struct *wq)
{
	struct task_struct *task = sim_task_create(worker_thread, wq, wq->name);

	wq->nr_workers++;
	sim_no_preempt++;
	wake_up_process(task);
	sim_no_preempt--;
	return task;
}

static bool is_worker_of(const struct workqueue_struct *wq)
{
	return current->worker && current->worker->wq == wq;
}

static void enqueue_work(struct workqueue_struct *wq, struct work_struct *work)
{
	if (wq->destroyed || (wq->draining && !is_worker_of(wq)))
		sim_fatal("work is queued on %s, which is being destroyed",
			  wq->name);
	/* It does not run twice at a time, even on another workqueue. */
	if (work->wq && work->wq != wq && worker_running(work->wq, work))
		wq = work->wq;
	work->wq = wq;
	work->ticket = ++last_ticket;
	work->pending = true;
	list_add_tail(&work->entry, &wq->queued);
	sim_pin(work);
	if (worker_running(wq, work))
		return;
	if (!hlist_empty(&wq->idle.tasks))
		sim_wake_one(&wq->idle);
	else if (wq->nr_workers < min_t(u64, wq->max_active, sim_max_workers))
		add_worker(wq);
}

static void check_work(const struct work_struct *work)
{
	extern const char etext[];

	sim_preempt_point();
	if (!work->func || (const char *)work->func >= etext)
		sim_fatal("a work item is freed or not initialized");
}

void INIT_WORK(struct work_struct *work, work_func_t func)
{
	if (sim_pinned(work))
		sim_fatal("a pending work item is initialized");
	*work = (struct work_struct) {
		.entry = LIST_HEAD_INIT(work->entry),
		.func = func,
	};
}

bool queue_work(struct workqueue_struct *wq, struct work_struct *work)
{
	check_work(work);
	if (work->pending || work->disabled)
		return false;
	enqueue_work(wq, work);
	sim_preempt_point();
	return true;
}

struct work_struct *current_work(void)
{
	return current->worker ? current->worker->work : NULL;
}

/* Is an item with a ticket from @first to @last queued or running? */
static bool has_work(struct workqueue_struct *wq, u64 first, u64 last)
{
	struct sim_worker *worker;
	struct work_struct *work;

	list_for_each_entry(worker, &wq->busy, busy)
		if (worker->ticket >= first && worker->ticket <= last)
			return true;
	list_for_each_entry(work, &wq->queued, entry)
		if (work->ticket >= first)
			return work->ticket <= last;
	return false;
}

static void wait_for_work(struct workqueue_struct *wq, u64 first, u64 last)
{
	const struct sim_worker *self = current->worker;

	if (is_worker_of(wq) &&
	    (wq->max_active == 1 ||
	     (self->ticket >= first && self->ticket <= last)))
		sim_fatal("deadlock: work on %s waits for itself", wq->name);
	while (has_work(wq, first, last))
		sim_wait_on(&wq->flushers, wq->name, false);
}

static void check_flush_dependency(const struct workqueue_struct *wq)
{
	const struct sim_worker *self = current->worker;

	if (self && self->wq->flags & WQ_MEM_RECLAIM &&
	    !(wq->flags & WQ_MEM_RECLAIM) && !wq->of_kthread)
		sim_fatal("WQ_MEM_RECLAIM %s flushes !WQ_MEM_RECLAIM %s",
			  self->wq->name, wq->name);
}

static bool finish_work(struct work_struct *work, bool canceling, void *caller)
{
	struct workqueue_struct *wq = work->wq;
	struct sim_worker *worker = wq ? worker_running(wq, work) : NULL;
	u64 ticket;

	if (!list_empty(&work->entry))
		ticket = work->ticket;
	else if (worker)
		ticket = worker->ticket;
	else
		return false;
	sim_lock_check_order(work_class(work), caller);
	if (!canceling)
		check_flush_dependency(wq);
	wait_for_work(wq, ticket, ticket);
	return true;
}

bool flush_work(struct work_struct *work)
{
	might_sleep();
	check_work(work);
	return finish_work(work, false, CALLER);
}

/* Cancel @work, which may be delayed, without a preemption point. */
static bool grab_pending(struct work_struct *work)
{
	if (!work->pending)
		return false;
	if (list_empty(&work->entry)) {
		sim_event_cancel(&to_delayed_work(work)->timer.event);
		work->pending = false;
	} else {
		dequeue_work(work);
		sim_wake_all(&work->wq->flushers);
	}
	return true;
}

bool cancel_work(struct work_struct *work)
{
	check_work(work);
	return grab_pending(work);
}

static bool stop_work(struct work_struct *work, void *caller)
{
	bool pending;

	might_sleep();
	pending = cancel_work(work);
	work->disabled++;
	finish_work(work, true, caller);
	return pending;
}

bool disable_work_sync(struct work_struct *work)
{
	return stop_work(work, CALLER);
}

bool enable_work(struct work_struct *work)
{
	check_work(work);
	WARN_ON(!work->disabled);
	return !--work->disabled;
}

bool cancel_work_sync(struct work_struct *work)
{
	bool pending = stop_work(work, CALLER);

	enable_work(work);
	return pending;
}

static void end_delay(struct sim_event *event)
{
	struct delayed_work *dwork = container_of(event, struct delayed_work,
						  timer.event);

	enqueue_work(dwork->wq, &dwork->work);
}

void INIT_DELAYED_WORK(struct delayed_work *dwork, work_func_t func)
{
	INIT_WORK(&dwork->work, func);
	timer_setup(&dwork->timer, NULL, 0);
	dwork->timer.event.fn = end_delay;
}

static void delay_work(struct workqueue_struct *wq, struct delayed_work *dwork,
		       unsigned long delay)
{
	dwork->wq = wq;
	if (delay) {
		dwork->work.pending = true;
		dwork->timer.expires = jiffies + delay;
		sim_event_after(&dwork->timer.event,
				sim_ns_until_jiffy(dwork->timer.expires));
	} else {
		enqueue_work(wq, &dwork->work);
	}
	sim_preempt_point();
}

bool queue_delayed_work(struct workqueue_struct *wq, struct delayed_work *dwork,
			unsigned long delay)
{
	check_work(&dwork->work);
	if (dwork->work.pending || dwork->work.disabled)
		return false;
	delay_work(wq, dwork, delay);
	return true;
}

bool mod_delayed_work(struct workqueue_struct *wq, struct delayed_work *dwork,
		      unsigned long delay)
{
	bool pending = cancel_work(&dwork->work);

	if (!dwork->work.disabled)
		delay_work(wq, dwork, delay);
	return pending;
}

bool flush_delayed_work(struct delayed_work *dwork)
{
	if (sim_event_cancel(&dwork->timer.event))
		enqueue_work(dwork->wq, &dwork->work);
	return flush_work(&dwork->work);
}

struct workqueue_struct *alloc_workqueue(const char *name, unsigned int flags,
					 int max_active, ...)
{
	void *allocation = kmalloc(1, GFP_KERNEL);
	struct workqueue_struct *wq;
	va_list args;

	if (!allocation)
		return NULL;
	wq = calloc(1, sizeof(*wq));
	va_start(args, max_active);
	vsnprintf(wq->name, sizeof(wq->name), name, args);
	va_end(args);
	wq->allocation = allocation;
	wq->flags = flags;
	wq->max_active = max_active ?: WQ_DFL_ACTIVE;
	INIT_LIST_HEAD(&wq->queued);
	INIT_LIST_HEAD(&wq->busy);
	return wq;
}

void flush_workqueue(struct workqueue_struct *wq)
{
	might_sleep();
	WARN_ON(wq->destroyed);
	check_flush_dependency(wq);
	wait_for_work(wq, 0, last_ticket);
}

void drain_workqueue(struct workqueue_struct *wq)
{
	might_sleep();
	wq->draining++;
	wait_for_work(wq, 0, U64_MAX);
	wq->draining--;
}

void destroy_workqueue(struct workqueue_struct *wq)
{
	drain_workqueue(wq);
	wq->destroyed = true;
	sim_wake_all(&wq->idle);
	kfree(wq->allocation);
}

struct kthread_worker *kthread_run_worker(unsigned int flags, const char *name,
					  ...)
{
	struct kthread_worker *worker = kmalloc_obj(*worker);
	char text[sizeof(worker->wq->name)];

	if (!worker)
		return ERR_PTR(-ENOMEM);
	format_arguments(text, name);
	worker->wq = alloc_ordered_workqueue("%s", 0, text);
	if (!worker->wq) {
		kfree(worker);
		return ERR_PTR(-ENOMEM);
	}
	worker->wq->of_kthread = true;
	worker->task = add_worker(worker->wq);
	return worker;
}

/* Unlike a workqueue it is flushed only once. */
void kthread_destroy_worker(struct kthread_worker *worker)
{
	struct workqueue_struct *wq = worker->wq;

	flush_workqueue(wq);
	if (!list_empty(&wq->queued))
		sim_fatal("%s is destroyed with work pending", wq->name);
	destroy_workqueue(wq);
	kfree(worker);
}

void kthread_init_work(struct kthread_work *work,
		       void (*func)(struct kthread_work *work))
{
	INIT_WORK(&work->work, run_kthread_work);
	work->func = func;
}

bool kthread_queue_work(struct kthread_worker *worker, struct kthread_work *work)
{
	WARN_ON(work->work.wq && work->work.wq != worker->wq);
	return queue_work(worker->wq, &work->work);
}

static struct workqueue_struct *alloc_system_workqueue(const char *name)
{
	struct workqueue_struct *wq = alloc_workqueue("%s", 0, 0, name);

	kfree(wq->allocation);
	return wq;
}

void sim_workqueue_init(void)
{
	system_percpu_wq = alloc_system_workqueue("events");
	system_dfl_wq = alloc_system_workqueue("events_unbound");
}
