/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Timers, workqueues and kthread workers
 */
#ifndef SIM_WORKQUEUE_H
#define SIM_WORKQUEUE_H

struct timer_list {
	struct sim_event event;
	void (*function)(struct timer_list *timer);
	unsigned long expires;
};

void timer_setup(struct timer_list *timer,
		 void (*function)(struct timer_list *timer), unsigned int flags);
int mod_timer(struct timer_list *timer, unsigned long expires);
int timer_reduce(struct timer_list *timer, unsigned long expires);
int timer_delete(struct timer_list *timer);
int timer_delete_sync(struct timer_list *timer);
int timer_shutdown_sync(struct timer_list *timer);

#define timer_pending(timer)	(!!READ_ONCE((timer)->event.slot))
#define timer_container_of(var, timer, member) \
	container_of(timer, typeof(*(var)), member)

#define WQ_UNBOUND		0x01
#define WQ_PERCPU		0x02
#define WQ_MEM_RECLAIM		0x04
#define WQ_HIGHPRI		0x08
#define WQ_CPU_INTENSIVE	0x10
#define WQ_SYSFS		0x20
#define WQ_DFL_ACTIVE		1024
#define WQ_UNBOUND_MAX_ACTIVE	2048

struct work_struct;
typedef void (*work_func_t)(struct work_struct *work);

struct work_struct {
	struct list_head entry;		/* in the list of @wq while queued */
	work_func_t func;
	struct workqueue_struct *wq;	/* where it was queued last */
	u64 ticket;			/* of that; orders work and flushes */
	bool pending;			/* queued, or waiting for its timer */
	unsigned int disabled;
};

struct delayed_work {
	struct work_struct work;
	struct timer_list timer;
	struct workqueue_struct *wq;
};

extern struct workqueue_struct *system_percpu_wq, *system_dfl_wq;
#define system_dfl_long_wq system_dfl_wq

struct workqueue_struct *__printf(1, 4)
alloc_workqueue(const char *name, unsigned int flags, int max_active, ...);
void flush_workqueue(struct workqueue_struct *wq);
void drain_workqueue(struct workqueue_struct *wq);
void destroy_workqueue(struct workqueue_struct *wq);

#define alloc_ordered_workqueue(name, flags, ...) \
	alloc_workqueue(name, flags, 1, ##__VA_ARGS__)

void INIT_WORK(struct work_struct *work, work_func_t func);
bool queue_work(struct workqueue_struct *wq, struct work_struct *work);
bool flush_work(struct work_struct *work);
bool cancel_work(struct work_struct *work);
bool cancel_work_sync(struct work_struct *work);
bool disable_work_sync(struct work_struct *work);
bool enable_work(struct work_struct *work);
struct work_struct *current_work(void);

#define INIT_WORK_ONSTACK		INIT_WORK
#define destroy_work_on_stack(work)	((void)WARN_ON(work_pending(work)))
#define schedule_work(work)		queue_work(system_percpu_wq, work)
#define work_pending(work)		READ_ONCE((work)->pending)

void INIT_DELAYED_WORK(struct delayed_work *dwork, work_func_t func);
bool queue_delayed_work(struct workqueue_struct *wq, struct delayed_work *dwork,
			unsigned long delay);
bool mod_delayed_work(struct workqueue_struct *wq, struct delayed_work *dwork,
		      unsigned long delay);
bool flush_delayed_work(struct delayed_work *dwork);

#define to_delayed_work(w)	container_of(w, struct delayed_work, work)
#define delayed_work_pending(dwork)	work_pending(&(dwork)->work)
#define cancel_delayed_work(dwork)	cancel_work(&(dwork)->work)
#define cancel_delayed_work_sync(dwork)	cancel_work_sync(&(dwork)->work)
#define disable_delayed_work_sync(dwork) disable_work_sync(&(dwork)->work)
#define enable_delayed_work(dwork)	enable_work(&(dwork)->work)

/* A kthread worker is an ordered workqueue whose thread is known. */
struct kthread_worker {
	struct workqueue_struct *wq;
	struct task_struct *task;
};

struct kthread_work {
	struct work_struct work;
	void (*func)(struct kthread_work *work);
};

struct kthread_worker *__printf(2, 3)
kthread_run_worker(unsigned int flags, const char *name, ...);
void kthread_destroy_worker(struct kthread_worker *worker);
void kthread_init_work(struct kthread_work *work,
		       void (*func)(struct kthread_work *work));
bool kthread_queue_work(struct kthread_worker *worker,
			struct kthread_work *work);

#define kthread_flush_worker(worker)	flush_workqueue((worker)->wq)
#define kthread_flush_work(kwork)	((void)flush_work(&(kwork)->work))
#define kthread_cancel_work_sync(kwork)	cancel_work_sync(&(kwork)->work)

#endif
