// SPDX-License-Identifier: GPL-2.0-only
/*
 * Ordering resyncs across devices (resync-after, max_parallel_resyncs)
 *
 * resync-after chains devices, possibly of different resources, and the number
 * of devices that resync or verify at once can be limited. We snapshot all
 * devices, let core/ decide which must pause, and update their pause flags. A
 * state change in the meantime triggers another evaluation.
 */

#include <linux/moduleparam.h>

#include "../core/resync_order.h"
#include "../core/results.h"
#include "resync.h"
#include "volume.h"

/* A snapshot of all devices, each referenced, and their peers' node ids. */
struct table {
	struct drbd_order_device *devices;
	struct drbd_order_peer *peers;
	s8 *nodes;
	struct drbd_device **devs;
	u32 nr;
	u32 max;
};

/* Serializes evaluations, and changes of resync-after. */
static DEFINE_MUTEX(looking);

static unsigned int max_parallel_resyncs;

static int set_max_parallel(const char *val, const struct kernel_param *kp)
{
	int err = param_set_uint(val, kp);

	if (!err && drbd_wq)
		drbd_resync_after(false);
	return err;
}

static const struct kernel_param_ops max_parallel_ops = {
	.set = set_max_parallel, .get = param_get_uint,
};

module_param_cb(max_parallel_resyncs, &max_parallel_ops, &max_parallel_resyncs, 0644);
MODULE_PARM_DESC(max_parallel_resyncs, "Volumes that may resync or verify at the same time, 0 for all");

static void note_device(struct table *t, struct drbd_device *dev, u32 resource)
{
	struct drbd_order_device *to = &t->devices[t->nr];
	struct drbd_states *st = &dev->res->st;
	unsigned int c;
	int d;

	to->minor = dev->minor;
	to->resource = resource;
	to->after = DRBD_NO_MINOR;
	to->peers = &t->peers[t->nr * DRBD_NODES];
	to->nr_peers = 0;
	spin_lock_irq(&st->lock);
	d = drbd_states_dev(st, dev->volume);
	to->has_disk = d >= 0 && st->s.dev[d].old.disk > DRBD_D_FAILED;
	if (to->has_disk)
		to->after = dev->disk_conf.resync_after;
	for (c = 0; d >= 0 && c < st->s.nconn && c < DRBD_NODES; c++) {
		const struct drbd_pd_vals *v = &drbd_state_pd(&st->s, d, c)->old;
		struct drbd_order_peer *peer = &to->peers[to->nr_peers];

		t->nodes[t->nr * DRBD_NODES + to->nr_peers++] = st->s.conn[c].node_id;
		peer->repl = v->repl;
		peer->pause = (v->resync_susp_user ? DRBD_PAUSE_USER : 0) |
			      (v->resync_susp_peer ? DRBD_PAUSE_PEER : 0) |
			      (v->resync_susp_dependency ? DRBD_PAUSE_DEPENDENCY : 0) |
			      (v->resync_susp_other_c ? DRBD_PAUSE_OTHER : 0) |
			      (v->resync_susp_max_parallel ? DRBD_PAUSE_PARALLEL : 0);
	}
	spin_unlock_irq(&st->lock);
	kref_get(&dev->refs);
	t->devs[t->nr++] = dev;
}

static void note_all(struct table *t)
{
	struct drbd_resource *res;
	struct drbd_device *dev;
	u32 nr = 0;

	for (res = drbd_resource_next(""); res;) {
		struct drbd_resource *prev = res;

		drbd_for_each_device(res, dev) {
			if (t->nr < t->max)
				note_device(t, dev, nr);
		}
		nr++;
		res = drbd_resource_next(prev->name);
		drbd_resource_put(prev);
	}
}

static void set_flags(const struct table *t, u32 i)
{
	const struct drbd_order_device *order = &t->devices[i];
	struct drbd_device *dev = t->devs[i];
	struct drbd_states *st = &dev->res->st;
	struct drbd_state_pd *sp;
	struct drbd_change chg;
	u32 p;

	drbd_change_begin(&chg, st, DRBD_CHG_HARD);
	chg.cause = "resync-after";
	for (p = 0; p < order->nr_peers; p++) {
		sp = drbd_states_pd(st, t->nodes[i * DRBD_NODES + p], dev->volume);
		if (!sp)
			continue;
		sp->new.resync_susp_dependency = order->peers[p].pause & DRBD_PAUSE_DEPENDENCY;
		sp->new.resync_susp_max_parallel = order->peers[p].pause & DRBD_PAUSE_PARALLEL;
	}
	drbd_change_end(&chg);
}

static u32 count_devices(void)
{
	struct drbd_resource *res;
	struct drbd_device *dev;
	u32 n = 0;

	for (res = drbd_resource_next(""); res;) {
		struct drbd_resource *prev = res;

		drbd_for_each_device(res, dev)
			n++;
		res = drbd_resource_next(prev->name);
		drbd_resource_put(prev);
	}
	return n;
}

static bool any_depends(const struct table *t)
{
	u32 i;

	for (i = 0; i < t->nr; i++) {
		if (t->devices[i].after != DRBD_NO_MINOR)
			return true;
	}
	return false;
}

static void make_table(struct table *t)
{
	lockdep_assert_held(&looking);
	*t = (struct table) { .max = count_devices() };
	t->devices = kvcalloc(t->max, sizeof(*t->devices), GFP_NOIO | __GFP_NOFAIL);
	t->peers = kvcalloc(t->max, DRBD_NODES * sizeof(*t->peers), GFP_NOIO | __GFP_NOFAIL);
	t->nodes = kvcalloc(t->max, DRBD_NODES, GFP_NOIO | __GFP_NOFAIL);
	t->devs = kvcalloc(t->max, sizeof(*t->devs), GFP_NOIO | __GFP_NOFAIL);
	note_all(t);
}

static void free_table(struct table *t)
{
	u32 i;

	for (i = 0; i < t->nr; i++)
		drbd_device_put(t->devs[i]);
	kvfree(t->devs);
	kvfree(t->nodes);
	kvfree(t->peers);
	kvfree(t->devices);
}

/* Does max_parallel_resyncs allow @dev to start a resync now? */
bool drbd_resync_admitted(struct drbd_device *dev)
{
	u32 limit = READ_ONCE(max_parallel_resyncs), i;
	bool may = true;
	struct table t;

	if (!limit)
		return true;
	mutex_lock(&looking);
	make_table(&t);
	for (i = 0; i < t.nr; i++) {
		if (t.devs[i] == dev)
			may = drbd_resync_admit(t.devices, t.nr, i, limit);
	}
	free_table(&t);
	mutex_unlock(&looking);
	return may;
}

/*
 * Check that @dev may be made to wait for the minor @after. On success
 * (DRBD_NO_ERROR), a mutex is held until drbd_resync_after_end(), so that
 * concurrent changes cannot form a cycle.
 */
int drbd_resync_after_begin(struct drbd_device *dev, s32 after)
{
	struct table t;
	int err;

	mutex_lock(&looking);
	make_table(&t);
	err = drbd_resync_after_check(t.devices, t.nr, dev->minor, after);
	free_table(&t);
	if (err)
		mutex_unlock(&looking);
	switch (err) {
	case 0:
		return DRBD_NO_ERROR;
	case -ELOOP:
		return DRBD_ERR_RESYNC_AFTER_CYCLE;
	default:
		return DRBD_ERR_RESYNC_AFTER;
	}
}

void drbd_resync_after_end(void)
{
	mutex_unlock(&looking);
}

/* Reevaluate which resyncs must @pause, or else may resume. May sleep. */
void drbd_resync_after(bool pause)
{
	u32 changed = 0, i;
	struct table t;

	mutex_lock(&looking);
	make_table(&t);
	if (any_depends(&t) || !pause)
		changed = pause ? drbd_resync_after_pause(t.devices, t.nr) :
				  drbd_resync_after_resume(t.devices, t.nr);
	changed += drbd_resync_parallel(t.devices, t.nr, READ_ONCE(max_parallel_resyncs));
	for (i = 0; changed && i < t.nr; i++)
		set_flags(&t, i);
	free_table(&t);
	mutex_unlock(&looking);
}
