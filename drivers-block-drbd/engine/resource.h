/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Resources: a set of devices replicated together, and their connections
 *
 * Resources are created and unlinked by admin commands. Lookups, devices and
 * connections each hold a reference. An unlinked resource can no longer be
 * looked up or gain objects.
 *
 * Lock order:
 *
 *   &drbd_resource.admin   one admin command at a time; long hold times
 *   drbd_resources_mutex   resource list and names, adding paths
 *   &drbd_resource.open    open and release of all devices; long hold times
 *   &drbd_resource.change  one locally initiated cluster-wide change at a time
 *   &drbd_resource.conf    options and object lists; short hold times
 *   &drbd_cluster.mutex    two-phase commit state machine
 *   transport send locks
 *   &drbd_states.lock      the state, the options its rules read, UUIDs,
 *                          metadata flags, open counts
 *
 * Devices and connections are looked up under RCU.
 */
#ifndef DRBD_ENGINE_RESOURCE_H
#define DRBD_ENGINE_RESOURCE_H

#include <linux/bio.h>
#include <linux/hashtable.h>
#include <linux/kref.h>
#include <linux/mutex.h>
#include <linux/semaphore.h>
#include <linux/xarray.h>

#include "../core/dagtag.h"
#include "../core/epoch.h"
#include "../core/epoch_receive.h"
#include "../core/flush_request.h"
#include "../core/options.h"
#include "../core/resync_finish.h"
#include "../report/debugfs.h"
#include "cluster.h"
#include "log.h"
#include "states.h"

struct drbd_req;

/**
 * struct drbd_resource - a set of devices replicated together
 * @refs: reference count
 * @rcu: for deferred freeing
 * @link: entry in drbd_resources
 * @name: changed under drbd_resources_mutex and @conf
 * @node_id: our node id
 * @unlinked: being deleted; protected by @conf
 * @going_down: "down" is in progress, opens fail
 * @explicit_primary: promoted by an admin command, not by auto-promote
 * @try_up_to_date: a Primary was lost; promotion waits until it is decided
 *   whether our disks become UpToDate again
 * @awaited_helpers: usermode helpers of drbd_helper_first() still running
 * @admin: serializes admin commands
 * @change: serializes locally initiated cluster-wide changes
 * @conf: protects @opts and the object lists
 * @open: serializes open and release of all devices
 * @opts: options; written with @conf and the state lock held
 * @st: state
 * @cluster: two-phase commit state
 * @log: the transfer log, in submission order
 * @writes: the writes in @log
 * @flushes: empty flushes that wait for barrier acks, oldest first
 * @requests: all application requests, hashed by id
 * @walk: cursor of drbd_req_walk()
 * @restart_due: resume held requests when the state change is published
 * @finished: bios to complete once the state lock is dropped
 * @bad_answers: mask of peers that sent an unexpected reply
 * @senders_due: mask of peers whose sender needs waking
 * @finish_work: runs drbd_req_finish()
 * @epoch: current epoch of the transfer log
 * @dagtag: position in our own write stream
 * @serial: id of the last request
 * @peer_ack: newest write whose peer ack is still unsent
 * @peer_ack_sent: mask of nodes that write was sent to
 * @peer_acks: requests that carry older, unsent peer acks
 * @peer_ack_work: sends @peer_acks
 * @timeout_work: checks request and disk timeouts
 * @covered: dagtag up to which peer acks have been sent
 * @write_order: write ordering method used for peer writes
 * @flush: P_FLUSH_REQUESTS we wait for as resync target
 * @flush_rounds: P_FLUSH_REQUESTS that resync targets wait for from us as
 *   Primary
 * @parked: peers' resync requests that wait for writes from a third node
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
	char name[DRBD_NAME_SIZE];
	int node_id;
	bool unlinked;
	bool going_down;
	bool explicit_primary;
	bool try_up_to_date;
	atomic_t awaited_helpers;
	struct mutex admin; /* admin commands */
	struct semaphore change;
	struct mutex conf; /* options, object lists */
	struct mutex open; /* open and release */
	struct drbd_res_opts opts;
	struct drbd_states st;
	struct drbd_cluster cluster;
	struct list_head log;
	struct list_head writes;
	struct list_head flushes;
	DECLARE_HASHTABLE(requests, 10);
	struct drbd_req *walk;
	bool restart_due;
	struct bio_list finished;
	u64 bad_answers;
	u64 senders_due;
	struct work_struct finish_work;
	struct drbd_epoch epoch;
	struct drbd_dagtag dagtag;
	u64 serial;
	struct drbd_peer_ack peer_ack;
	u64 peer_ack_sent;
	struct list_head peer_acks;
	struct delayed_work peer_ack_work;
	struct delayed_work timeout_work;
	u64 covered;
	enum drbd_write_order write_order;
	struct drbd_flush flush;
	struct drbd_flush_primary flush_rounds;
	struct list_head parked;
	struct xarray devices;
	struct xarray connections;
	int last_peer;
	struct drbd_debugfs debugfs;
};

unsigned int drbd_reserve(unsigned int n);

/* See workqueues[] in module.c for what may run on each of these. */
extern struct workqueue_struct *drbd_wq;
extern struct workqueue_struct *drbd_ping_wq;
extern struct workqueue_struct *drbd_ack_wq;
extern struct workqueue_struct *drbd_disk_wq;
extern struct workqueue_struct *drbd_twopc_wq;
extern struct workqueue_struct *drbd_wait_wq;
extern struct workqueue_struct *drbd_detach_wq;
extern struct workqueue_struct *drbd_helper_wq;

extern struct mutex drbd_resources_mutex;
extern struct list_head drbd_resources;

struct drbd_resource *drbd_resource_create(const char *name, const struct drbd_res_opts *opts);
void drbd_resource_unlink(struct drbd_resource *res);
void drbd_resource_rename(struct drbd_resource *res, const char *name);
struct drbd_resource *drbd_resource_find(const char *name);
struct drbd_resource *drbd_resource_next(const char *after);
void drbd_resource_put(struct drbd_resource *res);

/* Whether @res is in 8.4 mode, see compat84.c. This never changes. */
static inline bool drbd_resource_is_84(const struct drbd_resource *res)
{
	return res->opts.drbd8_compat_mode;
}

static inline struct drbd_resource *drbd_states_resource(struct drbd_states *st)
{
	return container_of(st, struct drbd_resource, st);
}

#endif
