// SPDX-License-Identifier: GPL-2.0-only
/*
 * State change transactions
 *
 * Connections and disks can fail in any context, so a change is prepared,
 * validated and committed in one critical section that never sleeps. Effects
 * that may sleep are derived from a snapshot of the old and new state and run
 * by a single worker, in commit order.
 *
 * If the snapshot cannot be allocated, or the worker is too far behind, the
 * change goes to &drbd_states.spare, and later changes are merged into it until
 * the worker picks it up. Their effects are still recorded change by change,
 * and do not use the snapshot, so only the log and netlink events miss the
 * intermediate states. If the list fills up, only the last of several equal
 * effects is kept.
 */

#include <linux/slab.h>
#include <linux/string.h>

#include "change.h"
#include "flag_rules.h"
#include "log.h"
#include "trace.h"

/* Trace the change that is about to be published, under the state lock. */
static void drbd_trace_change(struct drbd_states *st)
{
	const struct drbd_resource *res = drbd_states_resource(st);
	const struct drbd_state_vector *s = &st->s;
	unsigned int c, d;

	if (trace_drbd_resource_change_enabled() &&
	    (s->old.role != s->new.role || s->old.members != s->new.members ||
	     drbd_state_suspended(s, DRBD_OLD) !=
	     drbd_state_suspended(s, DRBD_NEW)))
		trace_drbd_resource_change(res, s);
	for (c = 0; c < s->nconn; c++) {
		if (drbd_state_conn_event(&s->conn[c]))
			trace_drbd_connection_change(res, &s->conn[c]);
	}
	for (d = 0; d < s->ndev; d++) {
		if (drbd_state_dev_event(&s->dev[d]))
			trace_drbd_device_change(res, &s->dev[d]);
	}
	if (!trace_drbd_peer_device_change_enabled())
		return;
	for (d = 0; d < s->ndev; d++) {
		for (c = 0; c < s->nconn; c++) {
			const struct drbd_state_pd *pd = drbd_state_pd(s, d, c);
			int vol = s->dev[d].volume, peer = s->conn[c].node_id;

			if (pd->old.repl == pd->new.repl &&
			    pd->old.disk == pd->new.disk)
				continue;
			trace_drbd_peer_device_change(res, vol, peer, pd);
		}
	}
}

/* Worker backlog at which changes requested by peers are throttled */
#define MAX_BACKLOG	256
/*
 * Backlogs at which other work is refused, and at which changes are merged. The
 * former is lower, so that events alone cannot cause the latter.
 */
#define REFUSE_BACKLOG	2048
#define MERGE_BACKLOG	4096

/* Deferred work of a state change */
struct drbd_state_work {
	struct kthread_work work;	/* runs on &drbd_states.worker */
	struct drbd_states *st;
	unsigned int flags;		/* DRBD_CHG_* of the change */
	char cause[DRBD_CAUSE_SIZE];	/* copy of &drbd_change.cause */
	bool queued; /* holds a change and is owned by the worker */
	/* filled in by the worker; for the spare, at commit time */
	struct drbd_effects effects;
	struct drbd_state_vector snap;	/* the old and new state */
	u8 arrays[] __aligned(8);	/* storage for the arrays of @snap */
};

static size_t state_arrays_size(unsigned int nconn, unsigned int ndev)
{
	return nconn * sizeof(struct drbd_state_conn) +
	       ndev * sizeof(struct drbd_state_dev) +
	       (size_t)nconn * ndev * sizeof(struct drbd_state_pd);
}

/* Devices and peer devices first: they need 8-byte alignment. */
static void state_place_arrays(struct drbd_state_vector *s, void *memory,
			       unsigned int nconn, unsigned int ndev)
{
	s->dev = memory;
	s->pd = (void *)(s->dev + ndev);
	s->conn = (void *)(s->pd + (size_t)nconn * ndev);
}

static void drbd_state_change_work(struct kthread_work *work);

static struct drbd_state_work *
drbd_state_work_alloc(struct drbd_states *st, unsigned int nconn,
		      unsigned int ndev, gfp_t gfp)
{
	struct drbd_state_work *after;
	size_t size;

	size = struct_size(after, arrays, state_arrays_size(nconn, ndev));
	after = gfpflags_allow_blocking(gfp) ? kvzalloc(size, gfp) :
					       kzalloc(size, gfp);
	if (!after)
		return NULL;
	kthread_init_work(&after->work, drbd_state_change_work);
	after->st = st;
	state_place_arrays(&after->snap, after->arrays, nconn, ndev);
	return after;
}

static void drbd_state_work_free(struct drbd_state_work *after)
{
	if (after)
		kvfree(after->effects.e);
	kvfree(after);
}

/* The list fits each effect once, plus the effects of one more change. */
static struct drbd_state_work *
drbd_state_alloc_spare(struct drbd_states *st, unsigned int nconn,
		       unsigned int ndev, gfp_t gfp)
{
	struct drbd_state_work *spare;

	spare = drbd_state_work_alloc(st, nconn, ndev, gfp);
	if (!spare)
		return NULL;
	spare->effects.max = 2 * DRBD_EFFECTS_MAX(ndev, nconn);
	spare->effects.e =
		kvmalloc_objs(*spare->effects.e, spare->effects.max, gfp);
	if (spare->effects.e)
		return spare;
	drbd_state_work_free(spare);
	return NULL;
}

int drbd_states_init(struct drbd_states *st, const char *name, int node_id,
		     const struct drbd_states_ops *ops)
{
	memset(st, 0, sizeof(*st));
	spin_lock_init(&st->lock);
	init_waitqueue_head(&st->wait);
	st->ops = ops;
	st->s.node_id = node_id;
	st->s.old.role = DRBD_ROLE_SECONDARY;
	st->s.old.members = drbd_node_mask(node_id);
	st->s.new = st->s.old;
	st->now.max = DRBD_EFFECTS_MAX(0, 0);
	st->now.e = kvmalloc_array(st->now.max, sizeof(*st->now.e), GFP_NOIO);
	st->spare = drbd_state_alloc_spare(st, 0, 0, GFP_NOIO);
	st->worker = kthread_run_worker(0, "drbd_w_%s", name);
	if (!st->now.e || !st->spare || IS_ERR(st->worker)) {
		drbd_states_destroy(st);
		return -ENOMEM;
	}
	/* A starting kthread resets its affinity, which would undo cpu-mask. */
	kthread_flush_worker(st->worker);
	return 0;
}

void drbd_states_destroy(struct drbd_states *st)
{
	if (!IS_ERR(st->worker))
		kthread_destroy_worker(st->worker);
	drbd_state_work_free(st->spare);
	kvfree(st->s.dev);
	kvfree(st->now.e);
}

/* Wait for the effects of all changes so far. Not from the state worker. */
void drbd_states_flush(struct drbd_states *st)
{
	kthread_flush_worker(st->worker);
}

/* Index of a connection, or -1. Needs the state lock or &drbd_resource.conf. */
int drbd_states_conn(const struct drbd_states *st, int node_id)
{
	unsigned int c;

	for (c = 0; c < st->s.nconn; c++) {
		if (st->s.conn[c].node_id == node_id)
			return c;
	}
	return -1;
}

/* Index of a device, or -1. Needs the state lock or &drbd_resource.conf. */
int drbd_states_dev(const struct drbd_states *st, int volume)
{
	unsigned int d;

	for (d = 0; d < st->s.ndev; d++) {
		if (st->s.dev[d].volume == volume)
			return d;
	}
	return -1;
}

struct drbd_state_pd *drbd_states_pd(const struct drbd_states *st, int node_id,
				     int volume)
{
	int c = drbd_states_conn(st, node_id);
	int d = drbd_states_dev(st, volume);

	lockdep_assert_held(&st->lock);

	return c < 0 || d < 0 ? NULL : drbd_state_pd(&st->s, d, c);
}

/* Allocations needed to resize the state vector. */
struct drbd_state_mem {
	void *arrays;
	struct drbd_state_work *spare;
	struct drbd_effect *now;
	unsigned int nconn;
	unsigned int ndev;
};

static void drbd_state_vector_free(struct drbd_state_mem *mem)
{
	kvfree(mem->arrays);
	drbd_state_work_free(mem->spare);
	kvfree(mem->now);
}

static int drbd_state_vector_alloc(struct drbd_states *st,
				   struct drbd_state_mem *mem,
				   unsigned int nconn, unsigned int ndev,
				   gfp_t gfp)
{
	mem->nconn = nconn;
	mem->ndev = ndev;
	/* One more byte, so that an empty vector is no ZERO_SIZE_PTR. */
	mem->arrays = kvzalloc(state_arrays_size(nconn, ndev) + 1, gfp);
	mem->spare = drbd_state_alloc_spare(st, nconn, ndev, gfp);
	mem->now = kvmalloc_array(DRBD_EFFECTS_MAX(ndev, nconn),
				  sizeof(*mem->now), gfp);
	if (mem->arrays && mem->spare && mem->now)
		return 0;
	drbd_state_vector_free(mem);
	return -ENOMEM;
}

/*
 * Copy the state into the arrays of @mem, leaving out the connection and the
 * device with the given indexes (-1 for none). Added entries stay zeroed. The
 * old allocations are returned in @mem.
 */
static void drbd_state_vector_replace(struct drbd_states *st,
				      struct drbd_state_mem *mem,
				      int without_c, int without_d)
{
	struct drbd_state_vector *s = &st->s;
	unsigned int to_c = 0, to_d = 0;
	struct drbd_state_vector old;
	unsigned int c, d;

	/* ->publish() copies slot_flags to the metadata, so update them. */
	st->ops->refresh(st);
	old = *s;
	state_place_arrays(s, mem->arrays, mem->nconn, mem->ndev);
	s->nconn = mem->nconn;
	s->ndev = mem->ndev;
	for (c = 0; c < old.nconn; c++) {
		if ((int)c != without_c)
			s->conn[to_c++] = old.conn[c];
	}
	for (d = 0; d < old.ndev; d++) {
		if ((int)d == without_d)
			continue;
		s->dev[to_d] = old.dev[d];
		to_c = 0;
		for (c = 0; c < old.nconn; c++) {
			if ((int)c != without_c)
				*drbd_state_pd(s, to_d, to_c++) =
					*drbd_state_pd(&old, d, c);
		}
		to_d++;
	}
	mem->arrays = old.dev;
	swap(mem->now, st->now.e);
	st->now.max = DRBD_EFFECTS_MAX(mem->ndev, mem->nconn);
	swap(mem->spare, st->spare);
	/* The worker frees a spare that is queued. */
	if (mem->spare->queued)
		mem->spare = NULL;
}

static void drbd_state_init_pd(struct drbd_state_pd *pd)
{
	pd->old.disk = DRBD_D_UNKNOWN;
	pd->old.repl = DRBD_R_OFF;
	pd->old.replication = true;
	pd->old.peer_replication = true;
	pd->old.neg = DRBD_NEG_NO_RESULT;
	pd->bitmap = true;
	pd->replicate_next = true;
	pd->peer_replicate_next = true;
	pd->new = pd->old;
}

/*
 * Initialize an unknown peer disk state in the new state from the metadata;
 * device @d must have a disk. Otherwise the next change, which derives
 * DRBD_MDF_PEER_OUTDATED from the peer disk state, would forget that the peer
 * was fenced.
 */
void drbd_states_restore_outdated(struct drbd_states *st, unsigned int d,
				  unsigned int c)
{
	struct drbd_state_pd *pd = drbd_state_pd(&st->s, d, c);

	lockdep_assert_held(&st->lock);

	if (pd->new.repl == DRBD_R_OFF && pd->new.disk == DRBD_D_UNKNOWN &&
	    st->s.dev[d].slot_flags[st->s.conn[c].node_id] &
		    DRBD_MDF_PEER_OUTDATED)
		pd->new.disk = DRBD_D_OUTDATED;
}

/* Add a StandAlone connection. The caller holds &drbd_resource.conf. */
int drbd_states_add_conn(struct drbd_states *st, int node_id)
{
	struct drbd_state_conn *conn;
	struct drbd_state_mem mem;
	unsigned int c, d;
	int err;

	err = drbd_state_vector_alloc(st, &mem, st->s.nconn + 1, st->s.ndev,
				      GFP_NOIO);
	if (err)
		return err;
	spin_lock_irq(&st->lock);
	drbd_state_vector_replace(st, &mem, -1, -1);
	c = mem.nconn - 1;
	conn = &st->s.conn[c];
	conn->node_id = node_id;
	conn->old.cstate = DRBD_C_STANDALONE;
	conn->old.peer_role = DRBD_ROLE_UNKNOWN;
	conn->old.allow_remote_read = true;
	conn->new = conn->old;
	for (d = 0; d < mem.ndev; d++) {
		struct drbd_state_pd *pd = drbd_state_pd(&st->s, d, c);

		drbd_state_init_pd(pd);
		if (st->s.dev[d].old.disk >= DRBD_D_NEGOTIATING)
			drbd_states_restore_outdated(st, d, c);
		pd->old = pd->new;
	}
	st->ops->publish(st);
	spin_unlock_irq(&st->lock);
	drbd_state_vector_free(&mem);
	return 0;
}

/* Add a Diskless device. The caller holds &drbd_resource.conf. */
int drbd_states_add_dev(struct drbd_states *st, int volume)
{
	struct drbd_state_dev *dev;
	struct drbd_state_mem mem;
	unsigned int c;
	int err;

	err = drbd_state_vector_alloc(st, &mem, st->s.nconn, st->s.ndev + 1,
				      GFP_NOIO);
	if (err)
		return err;
	spin_lock_irq(&st->lock);
	drbd_state_vector_replace(st, &mem, -1, -1);
	dev = &st->s.dev[mem.ndev - 1];
	dev->volume = volume;
	dev->old.disk = DRBD_D_DISKLESS;
	dev->old.have_quorum = !st->s.quorum_on;
	dev->old.try_resync_from = DRBD_NO_NODE;
	/* As after a promotion, the first write starts a new generation. */
	dev->old.want_new_uuid = st->s.old.role == DRBD_ROLE_PRIMARY;
	dev->new = dev->old;
	for (c = 0; c < mem.nconn; c++)
		drbd_state_init_pd(drbd_state_pd(&st->s, mem.ndev - 1, c));
	st->ops->publish(st);
	spin_unlock_irq(&st->lock);
	drbd_state_vector_free(&mem);
	return 0;
}

/* Removing a connection or a device must not fail. */
static void drbd_state_vector_shrink(struct drbd_states *st, int without_c,
				     int without_d)
{
	unsigned int nconn = st->s.nconn - (without_c >= 0);
	unsigned int ndev = st->s.ndev - (without_d >= 0);
	struct drbd_state_mem mem;

	drbd_state_vector_alloc(st, &mem, nconn, ndev,
				GFP_NOIO | __GFP_NOFAIL);
	spin_lock_irq(&st->lock);
	drbd_state_vector_replace(st, &mem, without_c, without_d);
	st->ops->publish(st);
	spin_unlock_irq(&st->lock);
	drbd_state_vector_free(&mem);
}

/* The caller holds &drbd_resource.conf and has flushed the state worker. */
void drbd_states_del_conn(struct drbd_states *st, int node_id)
{
	drbd_state_vector_shrink(st, drbd_states_conn(st, node_id), -1);
}

/* The caller holds &drbd_resource.conf and has flushed the state worker. */
void drbd_states_del_dev(struct drbd_states *st, int volume)
{
	drbd_state_vector_shrink(st, -1, drbd_states_dev(st, volume));
}

/* Does effect @i occur again later in the list? */
static bool effect_repeats(const struct drbd_effects *list, unsigned int i)
{
	const struct drbd_effect *a = &list->e[i], *b;

	for (b = a + 1; b < list->e + list->n; b++) {
		if (a->kind == b->kind && a->volume == b->volume &&
		    a->node_id == b->node_id && a->arg == b->arg)
			return true;
	}
	return false;
}

/* Changes keep being merged into a queued spare until it is replaced. */
static void drbd_state_replace_spare(struct drbd_state_work *used)
{
	struct drbd_states *st = used->st;
	struct drbd_state_work *spare;

	spare = drbd_state_alloc_spare(st, READ_ONCE(used->snap.nconn),
				       READ_ONCE(used->snap.ndev),
				       GFP_NOIO | __GFP_NOFAIL);
	spin_lock_irq(&st->lock);
	if (st->spare == used) {
		st->spare = spare;
		spare = NULL;
	}
	spin_unlock_irq(&st->lock);
	drbd_state_work_free(spare);
}

/* Run the deferred effects of one change. */
static void drbd_state_change_work(struct kthread_work *work)
{
	struct drbd_state_work *after =
		container_of(work, struct drbd_state_work, work);
	const struct drbd_state_vector *snap = &after->snap;
	struct drbd_states *st = after->st;
	struct drbd_effects *list = &after->effects;
	unsigned int i;

	/* Wait for the change that queued us to run its immediate effects. */
	spin_lock_irq(&st->lock);
	spin_unlock_irq(&st->lock);
	/* Only the spare comes with a list of effects. */
	if (list->e) {
		drbd_state_replace_spare(after);
	} else {
		list->max = DRBD_EFFECTS_MAX(snap->ndev, snap->nconn);
		list->e = kvmalloc_objs(*list->e, list->max,
					GFP_NOIO | __GFP_NOFAIL);
		drbd_state_deferred_effects(snap, after->flags, list);
	}
	if (st->ops->begin_later)
		st->ops->begin_later(st, snap, after->flags, after->cause);
	for (i = 0; i < list->n; i++)
		st->ops->later(st, &list->e[i]);
	drbd_state_work_free(after);
	drbd_states_work_done(st);
}

/*
 * Queue @work on the state worker, ordered with respect to state changes. It
 * must end with drbd_states_work_done(). Returns false, without queueing, while
 * the spare is in use: later changes would overtake @work. Likewise if the
 * worker is too far behind, as a peer can cause an event with each packet.
 */
bool drbd_states_queue(struct drbd_states *st, struct kthread_work *work)
{
	lockdep_assert_held(&st->lock);
	if (st->spare->queued || atomic_read(&st->backlog) >= REFUSE_BACKLOG)
		return false;
	atomic_inc(&st->backlog);
	kthread_queue_work(st->worker, work);
	return true;
}

void drbd_states_work_done(struct drbd_states *st)
{
	if (atomic_dec_return(&st->backlog) == MAX_BACKLOG - 1)
		wake_up_all(&st->wait);
}

/*
 * Keep a peer from changing the state faster than the worker can follow. The
 * wait is bounded because the worker may itself be waiting for the caller.
 */
void drbd_state_throttle_peer(struct drbd_states *st)
{
	wait_event_timeout(st->wait, atomic_read(&st->backlog) < MAX_BACKLOG,
			   HZ / 10);
}

/**
 * drbd_change_begin() - take the state lock and start a state change
 * @chg: transaction to initialize
 * @st: the state to change
 * @flags: DRBD_CHG_*
 *
 * The caller then modifies the "new" values in @st->s and finishes with
 * drbd_change_end() or drbd_change_cancel().
 *
 * Context: Any context. Returns with the state lock held.
 */
void drbd_change_begin(struct drbd_change *chg, struct drbd_states *st,
		       unsigned int flags)
	__acquires(&st->lock)
{
	chg->st = st;
	chg->flags = flags;
	chg->cause = NULL;
	chg->verbose = false;
	chg->why.text[0] = '\0';
	spin_lock_irqsave(&st->lock, chg->irq);
	st->ops->refresh(st);
	drbd_state_begin(&st->s);
}

static void drbd_state_update_quorum(struct drbd_states *st, unsigned int flags)
{
	struct drbd_quorum_result result;
	unsigned int d;

	for (d = 0; d < st->s.ndev; d++) {
		st->ops->quorum(st, d, flags, &result);
		st->s.dev[d].quorum_computed = result;
	}
}

/*
 * Apply the implied changes and validate the result. On its own, this is a dry
 * run of drbd_change_end(): the lock stays held, so the caller can inspect the
 * resulting state before drbd_change_cancel() or drbd_change_commit().
 */
enum drbd_rv drbd_change_check(struct drbd_change *chg)
{
	struct drbd_state_vector *s = &chg->st->s;

	if (!drbd_state_change_pending(s, chg->flags))
		return DRBD_SS_NOTHING_TO_DO;
	drbd_state_sanitize(s, chg->flags);
	drbd_state_update_quorum(chg->st, chg->flags);
	drbd_state_sanitize_io(s, chg->flags);
	return drbd_state_validate(s, chg->flags, &chg->why);
}

/* Discard the change and release the state lock. */
void drbd_change_cancel(struct drbd_change *chg)
	__releases(&chg->st->lock)
{
	drbd_state_begin(&chg->st->s);
	spin_unlock_irqrestore(&chg->st->lock, chg->irq);
}

/* Like drbd_state_snapshot(), but keeps the old values of @to. */
static void drbd_state_extend_snapshot(struct drbd_state_vector *to,
				       const struct drbd_state_vector *from)
{
	const struct drbd_state_vector was = *to;
	unsigned int i;

	*to = *from;
	to->old = was.old;
	to->conn = was.conn;
	to->dev = was.dev;
	to->pd = was.pd;
	for (i = 0; i < to->nconn; i++) {
		const struct drbd_conn_vals old = to->conn[i].old;

		to->conn[i] = from->conn[i];
		to->conn[i].old = old;
	}
	for (i = 0; i < to->ndev; i++) {
		const struct drbd_dev_vals old = to->dev[i].old;

		to->dev[i] = from->dev[i];
		to->dev[i].old = old;
	}
	for (i = 0; i < to->ndev * to->nconn; i++) {
		const struct drbd_pd_vals old = to->pd[i].old;

		to->pd[i] = from->pd[i];
		to->pd[i].old = old;
	}
}

/*
 * Drop duplicate effects, except DRBD_DO_PUT_DISK: each drops one reference.
 * Those are bounded, as a disk cannot be detached again before its put has run.
 * A metadata write may thus end up behind the put. That is harmless: the bitmap
 * and the superblock are written once more when the disk is released.
 */
static void effects_drop_repeated(struct drbd_effects *list)
{
	unsigned int i, n = 0;

	for (i = 0; i < list->n; i++) {
		if (list->e[i].kind == DRBD_DO_PUT_DISK ||
		    !effect_repeats(list, i))
			list->e[n++] = list->e[i];
	}
	list->n = n;
}

static void drbd_state_change_queue_work(struct drbd_change *chg)
{
	struct drbd_states *st = chg->st;
	struct drbd_state_work *after = NULL;

	if (!st->spare->queued && atomic_read(&st->backlog) < MERGE_BACKLOG)
		after = drbd_state_work_alloc(st, st->s.nconn, st->s.ndev,
					      GFP_ATOMIC | __GFP_NOWARN);
	if (!after) {
		after = st->spare;
		if (after->effects.n > after->effects.max / 2)
			effects_drop_repeated(&after->effects);
		drbd_state_deferred_effects(&st->s, chg->flags,
					    &after->effects);
	}
	after->flags |= chg->flags;
	if (after->queued) {
		drbd_state_extend_snapshot(&after->snap, &st->s);
		return;
	}
	after->queued = true;
	strscpy(after->cause, chg->cause ?: "");
	drbd_state_snapshot(&after->snap, &st->s);
	atomic_inc(&st->backlog);
	kthread_queue_work(st->worker, &after->work);
}

/* The metadata of a detached disk does not show that a peer has recovered. */
static void drbd_change_note_peer_disks(struct drbd_state_vector *s,
					unsigned int d)
{
	unsigned int c;

	for (c = 0; c < s->nconn; c++) {
		struct drbd_state_pd *pd = drbd_state_pd(s, d, c);

		if (s->dev[d].new.disk >= DRBD_D_INCONSISTENT)
			pd->disk_seen = false;
		else if (pd->new.repl != DRBD_R_OFF &&
			 pd->new.disk >= DRBD_D_NEGOTIATING)
			pd->disk_seen = true;
	}
}

/* Update what the rules need to know about earlier states. */
static void drbd_change_update_history(struct drbd_states *st)
{
	bool fencing = false;
	unsigned int i;

	for (i = 0; i < st->s.nconn; i++) {
		struct drbd_state_conn *conn = &st->s.conn[i];
		enum drbd_node_role role = conn->new.peer_role;

		if (role != conn->old.peer_role && role != DRBD_ROLE_UNKNOWN)
			conn->new.may_be_primary = role == DRBD_ROLE_PRIMARY;
		fencing |= conn->fencing != DRBD_FENCING_DONT_CARE;
	}
	for (i = 0; i < st->s.ndev; i++) {
		struct drbd_state_dev *dev = &st->s.dev[i];
		enum drbd_disk disk = dev->new.disk;

		/*
		 * A connected Primary no longer takes the disk for Outdated.
		 * But it may have written without fencing it.
		 */
		if (disk >= DRBD_D_INCONSISTENT ||
		    (!st->s.weak && !fencing &&
		     drbd_state_peer_is_primary(&st->s)))
			dev->outdate_missed = false;
		if (disk == DRBD_D_DISKLESS &&
		    drbd_state_escapes_fencing(&st->s, i))
			dev->outdate_missed = true;
		if (disk >= DRBD_D_INCONSISTENT)
			dev->missed_write = false;
		if (disk == DRBD_D_UP_TO_DATE || disk == DRBD_D_DISKLESS)
			dev->was_up_to_date = disk == DRBD_D_UP_TO_DATE;
		/* Others may go on without it, unless it only reconciles. */
		if (disk <= DRBD_D_OUTDATED && !drbd_state_hold_active(&st->s))
			dev->was_up_to_date = false;
		drbd_change_note_peer_disks(&st->s, i);
	}
}

/* Like drbd_change_end(), after drbd_change_check() has returned @rv. */
enum drbd_rv drbd_change_commit(struct drbd_change *chg, enum drbd_rv rv)
	__releases(&chg->st->lock)
{
	struct drbd_states *st = chg->st;
	unsigned int i;

	if (rv < DRBD_SS_SUCCESS && chg->verbose)
		drbd_log_change_failed(chg, rv, DRBD_NO_NODE);
	if (rv != DRBD_SS_SUCCESS) {
		drbd_change_cancel(chg);
		return rv;
	}
	drbd_change_update_history(st);
	st->now.n = 0;
	drbd_state_immediate_effects(&st->s, chg->flags, &st->now);
	drbd_state_change_queue_work(chg);
	for (i = 0; i < st->now.n; i++)
		st->ops->now(st, &st->now.e[i]);
	drbd_trace_change(st);
	drbd_state_publish(&st->s);
	st->changes++;
	st->ops->publish(st);
	spin_unlock_irqrestore(&st->lock, chg->irq);
	wake_up_all(&st->wait);
	return rv;
}

/**
 * drbd_change_end() - validate and commit a change, release the state lock
 * @chg: the transaction
 *
 * Return: DRBD_SS_SUCCESS if committed, DRBD_SS_NOTHING_TO_DO if nothing
 * changed, or the reason for the refusal, with details in @chg->why.
 */
enum drbd_rv drbd_change_end(struct drbd_change *chg)
	__releases(&chg->st->lock)
{
	return drbd_change_commit(chg, drbd_change_check(chg));
}

/* Apply the rules again after a change of their inputs, such as an option. */
void drbd_states_recalc(struct drbd_states *st, const char *cause)
{
	struct drbd_change chg;

	drbd_change_begin(&chg, st, DRBD_CHG_HARD | DRBD_CHG_FORCE_RECALC);
	chg.cause = cause;
	drbd_change_end(&chg);
}
