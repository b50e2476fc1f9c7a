/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Resources: a set of devices replicated together, and their connections
 *
 * Resources are created and unlinked by admin commands. An unlinked resource
 * can no longer be looked up or gain objects, but references keep its memory.
 *
 * Lock order:
 *
 *   &drbd_resource.v1      a request of version 1 that takes several commands
 *   &drbd_resource.admin   one admin command at a time; long hold times
 *   drbd_resources_mutex   resource list and names
 *                          and the adding of paths
 *   &drbd_resource.open    open and release of all devices; long hold times
 *   &drbd_resource.change  one locally initiated cluster-wide change at a time
 *   &drbd_resource.conf    options and object lists; short hold times
 *   &drbd_cluster.mutex    two-phase commit state machine
 *   transport send locks
 *   &drbd_resource.notify  from naming the objects of an event until it is sent
 *   &drbd_states.lock      the state, the options its rules read, UUIDs,
 *                          metadata flags, open counts
 *
 * Devices and connections are looked up under RCU.
 */
#ifndef DRBD_RESOURCE_H
#define DRBD_RESOURCE_H

#include <linux/bio.h>
#include <linux/hashtable.h>
#include <linux/kref.h>
#include <linux/llist.h>
#include <linux/mutex.h>
#include <linux/rbtree_types.h>
#include <linux/semaphore.h>
#include <linux/xarray.h>

#include "admin.h"
#include "change.h"
#include "cluster_types.h"
#include "io_types.h"
#include "observer.h"
#include "option_rules.h"
#include "resync_types.h"

struct drbd_req;

/* Two-phase commit state of a resource */
struct drbd_cluster {
	struct mutex mutex; /* serializes events and their actions */
	/* serializes the commit of our role with packets that depend on it */
	struct mutex role_mutex;
	/* the task that is carrying out @acts, or NULL; written under @mutex */
	struct task_struct *action_task;
	/* the state machine; written under @mutex and the state lock */
	struct drbd_twopc tp;
	/* actions of the current event; protected by @mutex */
	struct drbd_twopc_actions acts;
	/* our own change in progress; protected by @mutex */
	struct drbd_local_change *own;
	/* jiffies at its first attempt; under the state lock */
	unsigned long own_since;
	struct delayed_work timer[2];
	/* transaction id of each timer; protected by @mutex */
	u32 timer_tid[2];
	wait_queue_head_t wait;		/* woken when a transaction ends */
	struct llist_head replies; /* replies received on the control stream */
	atomic_t queued[DRBD_NODES];	/* number of @replies, by node id */
	/* mask of nodes whose connection was lost; under the state lock */
	u64 lost;
	/* the last Primaries that a commit has named; under the state lock */
	u64 last_primaries;
	/* a commit has named two Primaries since one named none; likewise */
	bool had_two_primaries;
	/* nodes that may be Primary although no peer role says so; likewise */
	u64 unseen_primaries;
	/*
	 * mask of nodes that were lost or fenced, if no commit has reached them
	 * and no other node has come or gone since; under the state lock
	 */
	u64 known_lost;
	u64 joining;	/* members added by the PREPARE of the last connect */
	unsigned long asked_at;	/* when the last PREPARE was sent, in jiffies */
	/*
	 * store the disks as Outdated, see drbd_outdate_early(); changed under
	 * both @mutex and the state lock
	 */
	bool leaving;
	struct work_struct work;	/* processes @replies and @lost */
	struct delayed_work empty_work;	/* starts empty transactions */
	/* a "lost-peer" transaction is due; under the state lock */
	bool empty_due;
	bool empty_running;	/* no longer due, but not committed yet */
	/* a "primary-resume" transaction is due; under the state lock */
	bool resume_due;
	/* far nodes that may have missed our promotion; under the state lock */
	u64 far_unconfirmed;
	unsigned int attempt; /* failed attempts of the empty transaction */
};

struct drbd_debugfs {
	struct dentry *dir;
	struct dentry *volumes;
	struct dentry *connections;
};

/**
 * struct drbd_resource - a set of devices replicated together
 * @refs: reference count
 * @rcu: for deferred freeing
 * @link: entry in drbd_resources
 * @name_node: entry in the tree for lookups by @name
 * @name: changed by drbd_resource_rename(); terminated even during that, so
 *   log messages read it without a lock
 * @node_id: our node id
 * @unlinked: being deleted; protected by @conf
 * @announced: between its create and destroy events; protected by @notify
 * @going_down: "down" is in progress, opens fail
 * @explicit_primary: promoted by an admin command, not by auto-promote
 * @tools_84: created through version 1, so its helper is drbdadm-84
 * @try_up_to_date: a Primary was lost; promotion waits until it is decided
 *   whether our disks become UpToDate again
 * @awaited_helper: the last call of drbd_helper_call_bounded(), until it ends
 * @helpers: asynchronous helper calls for its connections, without a device
 * @unplug_watermark: net option of netlink version 1, 0 for the default
 * @v1: netlink version 1: held around the commands of connect, attach,
 *   disk-options and del-resource, the cleanup after disconnect, and re-adding
 *   a missing peer
 * @freeze: held to freeze or thaw file systems, and to suspend I/O after that
 * @admin: serializes admin commands, except those that have to get past one
 *   that waits for I/O
 * @change: serializes locally initiated cluster-wide changes
 * @conf: protects @opts and the object lists
 * @open: serializes open and release of all devices
 * @notify: orders events with the creation, renaming and removal of objects
 * @opts: options; written with @conf and the state lock held
 * @st: state
 * @cluster: two-phase commit state
 * @log: the transfer log, in submission order
 * @writes: the writes in @log
 * @nr_settled: number of @writes that only wait for a sender
 * @flushes: empty flushes that wait for barrier acks, oldest first
 * @requests: all application requests, hashed by id
 * @walk: cursor of drbd_req_walk()
 * @restart_due: resume held requests when the state change is published
 * @finished: bios to complete once the state lock is dropped
 * @bad_answers: mask of peers that sent an unexpected reply
 * @senders_due: mask of peers whose sender needs waking
 * @data_peers: mask of peers that get the writes of at least one volume
 * @finish_work: completes @finished for code that cannot use drbd_req_unlock()
 * @epoch: current epoch of the transfer log
 * @dagtag: position in our own write stream
 * @serial: id of the last request
 * @peer_ack: newest write whose peer ack is still unsent
 * @peer_acks: requests that carry older, unsent peer acks
 * @peer_ack_work: sends the peer acks, oldest first
 * @timeout_work: checks for timeouts once a second, and aborts requests
 * @covered: dagtag up to which peer acks have been sent
 * @skipped: by node id of a Primary, the nodes that may have skipped writes
 *   that we got from it. Like their bits, this outlasts del-peer.
 * @peer_stalled: I/O is suspended, and a peer or a resync may be waiting for
 *   peer acks; see drbd_any_peer_stalled()
 * @write_order: write ordering method used for peer writes
 * @flush_sequence: sequence number of our last P_FLUSH_REQUESTS
 * @flush_rounds: P_FLUSH_REQUESTS that resync targets wait for from us as
 *   Primary
 * @parked: peers' resync requests that wait for the writes up to a dagtag
 * @devices: &struct drbd_device by volume number
 * @connections: &struct drbd_connection by peer node id
 * @last_peer: upper bound of the node ids in @connections; grows under @conf
 * @debugfs: debugfs directories; protected by @conf
 *
 * The members from @log to @parked are protected by the state lock.
 */
struct drbd_resource {
	struct kref refs;
	struct rcu_head rcu;
	struct list_head link;
	struct rb_node name_node;
	char name[DRBD_NAME_SIZE];
	int node_id;
	bool unlinked;
	bool announced;
	bool going_down;
	bool explicit_primary;
	bool tools_84;
	bool try_up_to_date;
	struct drbd_helper_call *awaited_helper;
	atomic_t helpers;
	u32 unplug_watermark;
	struct mutex v1; /* sequences of admin commands */
	struct mutex freeze; /* suspend-io, thawing */
	struct mutex admin; /* admin commands */
	struct semaphore change;
	struct mutex conf; /* options, object lists */
	struct mutex open; /* open and release */
	struct mutex notify; /* events */
	struct drbd_res_opts opts;
	struct drbd_states st;
	struct drbd_cluster cluster;
	struct list_head log;
	struct list_head writes;
	unsigned int nr_settled;
	struct list_head flushes;
	DECLARE_HASHTABLE(requests, 10);
	struct drbd_req *walk;
	bool restart_due;
	struct bio_list finished;
	u64 bad_answers;
	u64 senders_due;
	u64 data_peers;
	struct work_struct finish_work;
	struct drbd_epoch epoch;
	struct drbd_dagtag dagtag;
	u64 serial;
	struct drbd_peer_ack peer_ack;
	struct list_head peer_acks;
	struct delayed_work peer_ack_work;
	struct delayed_work timeout_work;
	u64 covered;
	u64 skipped[DRBD_NODES];
	bool peer_stalled;
	enum drbd_write_order write_order;
	u64 flush_sequence;
	struct drbd_flush_primary flush_rounds;
	struct list_head parked;
	struct xarray devices;
	struct xarray connections;
	int last_peer;
	struct drbd_debugfs debugfs;
};

int drbd_check_minor_count(void);
unsigned int drbd_mempool_size(unsigned int n);
int drbd_workqueues_init(void);
void drbd_workqueues_exit(void);

/* See workqueues[] in workqueue.c for what may run on each of these. */
extern struct workqueue_struct *drbd_wq;
extern struct workqueue_struct *drbd_ping_wq;
extern struct workqueue_struct *drbd_ack_wq;
extern struct workqueue_struct *drbd_bio_wq;
extern struct workqueue_struct *drbd_disk_wq;
extern struct workqueue_struct *drbd_twopc_wq;
extern struct workqueue_struct *drbd_wait_wq;
extern struct workqueue_struct *drbd_demote_wq;
extern struct workqueue_struct *drbd_detach_wq;
extern struct workqueue_struct *drbd_helper_wq;

extern struct mutex drbd_resources_mutex;
extern struct list_head drbd_resources;

void drbd_resource_list_add(struct drbd_resource *res);
void drbd_resource_list_del(struct drbd_resource *res);
void drbd_resource_rename(struct drbd_resource *res, const char *name);
struct drbd_resource *drbd_resource_find(const char *name);
struct drbd_resource *drbd_resource_next(char *cursor);
void drbd_resource_put(struct drbd_resource *res);
bool drbd_twopc_in_progress(struct drbd_resource *res);

/* Is @res restricted to what DRBD 8.4 can do ("8.4 mode")? Never changes. */
static inline bool drbd_resource_is_84(const struct drbd_resource *res)
{
	return res->opts.drbd8_compat_mode;
}

static inline struct drbd_resource *drbd_states_resource(struct drbd_states *st)
{
	return container_of(st, struct drbd_resource, st);
}

/* The cause to log for a command that can also be a step of "down". */
static inline const char *drbd_cmd_cause(struct drbd_resource *res,
					 const char *command)
{
	lockdep_assert_held(&res->admin);
	return res->going_down ? "down" : command;
}

#endif
