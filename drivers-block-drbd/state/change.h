/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Resource state: locking, state change transactions and the state worker
 *
 * change_rules.c decides what a state change implies, and check_rules.c whether
 * it is valid. change.c commits it atomically and runs the resulting actions
 * ("effects", see effect_rules.c) in order.
 *
 * &drbd_states.lock, "the state lock", is taken with interrupts disabled to
 * change the state or to read more than one field. Only leaf locks such as
 * &drbd_device.bm_lock nest inside it. Adding or removing an object takes both
 * &drbd_resource.conf and the state lock.
 */
#ifndef DRBD_CHANGE_H
#define DRBD_CHANGE_H

#include <linux/atomic.h>
#include <linux/kthread.h>
#include <linux/spinlock.h>
#include <linux/wait.h>
#include <linux/workqueue.h>

#include "change_rules.h"
#include "quorum_rules.h"

/* Fits the longest cause, "COMM:PID auto-promote". */
#define DRBD_CAUSE_SIZE	40

struct drbd_states;
struct drbd_state_work;

/**
 * struct drbd_states_ops - callbacks into the owner of the state
 * @refresh: update the inputs of the state rules that live elsewhere (options,
 *   UUIDs, open counts, bitmap weights) before a change begins, or an object
 *   is added or removed
 * @quorum: compute the quorum of a device from the new state and the
 *   DRBD_CHG_* flags of the change
 * @publish: after a commit, copy the state to where the I/O path and the
 *   metadata code read it.
 *   Also called after an object was added or removed.
 * @now: run an effect that must be atomic with the change, before the commit
 * @later: run a deferred effect
 * @begin_later: optional; called before the first @later of a change with its
 *   DRBD_CHG_* flags and &drbd_change.cause. @snap has the state before and
 *   after the change, or all changes that were merged for lack of memory.
 *
 * @begin_later and @later run in the state worker and may sleep. The others run
 * under the state lock and must not sleep or allocate.
 */
struct drbd_states_ops {
	void (*refresh)(struct drbd_states *st);
	void (*quorum)(struct drbd_states *st, unsigned int d,
		       unsigned int flags, struct drbd_quorum_result *result);
	void (*publish)(struct drbd_states *st);
	void (*now)(struct drbd_states *st, const struct drbd_effect *effect);
	void (*begin_later)(struct drbd_states *st,
			    const struct drbd_state_vector *snap,
			    unsigned int flags, const char *cause);
	void (*later)(struct drbd_states *st, const struct drbd_effect *effect);
};

/* The state of a resource */
struct drbd_states {
	/* the state lock; protects @s and many members of the objects */
	spinlock_t lock;
	struct drbd_state_vector s;
	/* preallocated list for the effects that run under @lock */
	struct drbd_effects now;
	/* reserve, used when a change cannot allocate its work item */
	struct drbd_state_work *spare;
	atomic_t backlog;	/* number of work items queued on @worker */
	const struct drbd_states_ops *ops;
	/* the state worker; runs deferred effects in commit order */
	struct kthread_worker *worker;
	wait_queue_head_t wait;	/* woken after each change */
	unsigned long changes;	/* number of committed changes */
};

/* A state change transaction */
struct drbd_change {
	struct drbd_states *st;
	unsigned int flags;		/* DRBD_CHG_* */
	/* what triggered it, for the log; may be set until the change ends */
	const char *cause;
	bool verbose; /* log a refusal; may be set after drbd_change_begin() */
	unsigned long irq;		/* saved interrupt flags */
	struct drbd_state_reason why;	/* details of a refusal */
};

int drbd_states_init(struct drbd_states *st, const char *name, int node_id,
		     const struct drbd_states_ops *ops);
void drbd_states_destroy(struct drbd_states *st);
void drbd_states_restore_outdated(struct drbd_states *st, unsigned int d,
				  unsigned int c);
int drbd_states_add_conn(struct drbd_states *st, int node_id);
void drbd_states_del_conn(struct drbd_states *st, int node_id);
int drbd_states_add_dev(struct drbd_states *st, int volume);
void drbd_states_del_dev(struct drbd_states *st, int volume);
void drbd_states_recalc(struct drbd_states *st, const char *cause);
void drbd_states_flush(struct drbd_states *st);
bool drbd_states_queue(struct drbd_states *st, struct kthread_work *work);
void drbd_states_work_done(struct drbd_states *st);
void drbd_state_throttle_peer(struct drbd_states *st);

int drbd_states_conn(const struct drbd_states *st, int node_id);
int drbd_states_dev(const struct drbd_states *st, int volume);
struct drbd_state_pd *drbd_states_pd(const struct drbd_states *st, int node_id,
				     int volume);

void drbd_change_begin(struct drbd_change *chg, struct drbd_states *st,
		       unsigned int flags);
enum drbd_rv drbd_change_check(struct drbd_change *chg);
enum drbd_rv drbd_change_commit(struct drbd_change *chg, enum drbd_rv rv);
enum drbd_rv drbd_change_end(struct drbd_change *chg);
void drbd_change_cancel(struct drbd_change *chg);

#endif
