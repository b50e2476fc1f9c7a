// SPDX-License-Identifier: GPL-2.0-only
/*
 * CPU affinity of a resource's threads (cpu-mask)
 *
 * This covers the state worker, and the sender and receiver of each connection.
 * Workqueues are shared by all resources and have their own cpumask in sysfs.
 */

#include <linux/bitmap.h>
#include <linux/cpumask.h>
#include <linux/sched.h>
#include <linux/sched/isolation.h>
#include <linux/sched/task.h>

#include "cpus.h"

/* Four bits per hex digit of the option. */
#define MASK_BITS	(4 * DRBD_CPU_MASK_LEN)

static bool parse(const char *text, unsigned long *bits)
{
	return !bitmap_parse(text, strlen(text), bits, MASK_BITS);
}

/* Is @text a valid CPU mask? An empty string means all CPUs. */
bool drbd_cpus_check(const char *text)
{
	DECLARE_BITMAP(bits, MASK_BITS);

	return !text[0] || parse(text, bits);
}

/*
 * Apply cpu-mask to @task, which must have started: kthread() resets the
 * affinity. A mask without any online CPU is ignored.
 */
void drbd_cpus_apply(struct drbd_resource *res, struct task_struct *task)
{
	const char *text = res->opts.cpu_mask;
	DECLARE_BITMAP(bits, MASK_BITS);
	cpumask_var_t mask;
	unsigned int cpu;

	lockdep_assert_held(&res->conf);
	if (!zalloc_cpumask_var(&mask, GFP_NOIO))
		return;
	if (text[0] && parse(text, bits)) {
		for_each_set_bit(cpu, bits, min_t(unsigned int, nr_cpu_ids, MASK_BITS))
			cpumask_set_cpu(cpu, mask);
	}
	if (!cpumask_intersects(mask, cpu_online_mask)) {
		/* Warn once per resource, not per thread. */
		if (text[0] && task == res->st.worker->task)
			drbd_warn(res, "cpu-mask %s: no such CPU is online, ignored\n", text);
		cpumask_copy(mask, housekeeping_cpumask(HK_TYPE_KTHREAD));
	}
	set_cpus_allowed_ptr(task, mask);
	free_cpumask_var(mask);
}

/* Apply cpu-mask to all threads. The caller holds @res->conf. */
void drbd_cpus_changed(struct drbd_resource *res)
{
	struct drbd_connection *conn;
	struct task_struct *receiver;

	drbd_cpus_apply(res, res->st.worker->task);
	drbd_for_each_connection(res, conn) {
		drbd_cpus_apply(res, conn->out.sender->task);
		spin_lock_irq(&res->st.lock);
		receiver = conn->receiver ? get_task_struct(conn->receiver) : NULL;
		spin_unlock_irq(&res->st.lock);
		if (receiver) {
			drbd_cpus_apply(res, receiver);
			put_task_struct(receiver);
		}
	}
}
