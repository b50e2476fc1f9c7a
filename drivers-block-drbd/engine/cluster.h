/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Cluster-wide state changes
 *
 * The two-phase commit state machine is in core/. cluster.c feeds it events,
 * one at a time, and carries out its actions.
 */
#ifndef DRBD_ENGINE_CLUSTER_H
#define DRBD_ENGINE_CLUSTER_H

#include <linux/completion.h>
#include <linux/llist.h>
#include <linux/mutex.h>
#include <linux/wait.h>
#include <linux/workqueue.h>

#include "../core/state_validate.h"
#include "../core/twopc.h"

struct drbd_cmd;
struct drbd_connection;
struct drbd_packet;
struct drbd_resize_request;
struct drbd_resource;

/**
 * struct drbd_own_change - a state change initiated by this node
 * @modify: sets the new state, under the state lock; called for each attempt,
 *   and finally with @apply set to commit it
 * @prepare: optional; called before the final @modify, may sleep
 * @arg: private data of the caller
 * @cause: trigger, for the log
 * @resize: if set, this is a size change; @modify and @prepare are not called
 * @flags: DRBD_CHG_*
 * @resume: the empty transaction of a Primary that has regained data access
 * @empty: changes nothing; only determines the reachable nodes
 * @no_retry: the caller handles retries
 * @why: output: details of a refusal
 * @refused_by: output: node that refused, or DRBD_NO_NODE
 * @ms: output: with @no_retry, upper bound of the random backoff
 *
 * The remaining members are private to cluster.c.
 *
 * @req: request for the state machine
 * @rv: result
 * @again: another attempt is needed
 * @done: completed at the end of each attempt
 */
struct drbd_own_change {
	void (*modify)(struct drbd_resource *res, struct drbd_own_change *own, bool apply);
	void (*prepare)(struct drbd_resource *res, struct drbd_own_change *own);
	void *arg;
	const char *cause;
	struct drbd_resize_request *resize;
	unsigned int flags;
	bool resume;
	bool empty;
	bool no_retry;
	struct drbd_state_reason why;
	int refused_by;
	unsigned int ms;
	struct drbd_twopc_request req;
	enum drbd_rv rv;
	bool again;
	struct completion done;
};

/**
 * struct drbd_cluster - two-phase commit state of a resource
 * @mutex: serializes events and their actions
 * @tp: the state machine; written under @mutex and the state lock
 * @acts: actions of the current event; protected by @mutex
 * @own: our own change in progress; protected by @mutex
 * @timer: timers of the state machine
 * @timer_tid: transaction id of each timer; protected by @mutex
 * @wait: woken when a transaction ends
 * @replies: replies received on the control stream
 * @queued: number of @replies, by node id
 * @lost: mask of nodes whose connection was lost; protected by the state lock
 * @work: processes @replies and @lost
 * @empty_work: starts empty transactions
 * @empty_due: one is due for a lost peer; protected by the state lock
 * @resume_due: one is due for regained data access; protected by the state lock
 * @attempt: failed attempts of the empty transaction
 */
struct drbd_cluster {
	struct mutex mutex; /* events and their actions */
	struct drbd_twopc tp;
	struct drbd_twopc_actions acts;
	struct drbd_own_change *own;
	struct delayed_work timer[2];
	u32 timer_tid[2];
	wait_queue_head_t wait;
	struct llist_head replies;
	atomic_t queued[DRBD_NODES];
	u64 lost;
	struct work_struct work;
	struct delayed_work empty_work;
	bool empty_due;
	bool resume_due;
	unsigned int attempt;
};

void drbd_cluster_init(struct drbd_resource *res);
void drbd_cluster_stop(struct drbd_resource *res);
bool drbd_cluster_active(struct drbd_resource *res);

enum drbd_rv drbd_change_cluster(struct drbd_resource *res, struct drbd_own_change *own);
void drbd_change_refused(struct drbd_resource *res, struct drbd_own_change *own, enum drbd_rv rv,
			 struct drbd_cmd *cmd);
void drbd_cluster_packet(struct drbd_connection *conn, const struct drbd_twopc_msg *msg);
void drbd_cluster_wait_connected(struct drbd_connection *conn);
void drbd_cluster_reply(struct drbd_connection *conn, const struct drbd_twopc_msg *msg);
int drbd_cluster_request_84(struct drbd_connection *conn,
			    const struct drbd_packet *p, bool known_volume);
void drbd_cluster_reply_84(struct drbd_connection *conn, s32 retcode);
void drbd_cluster_lost(struct drbd_resource *res, int node_id);
void drbd_cluster_shaken(struct drbd_connection *conn);
void drbd_cluster_readers_left(struct drbd_resource *res);
void drbd_cluster_expire(struct drbd_resource *res);
void drbd_cluster_lost_peer(struct drbd_resource *res);
void drbd_cluster_resume(struct drbd_resource *res);

#endif
