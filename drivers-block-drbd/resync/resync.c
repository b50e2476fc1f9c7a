// SPDX-License-Identifier: GPL-2.0-only
/*
 * Resync of a peer device: code common to source and target
 *
 * State changes must not sleep and the receiver must not stall, so they set
 * bits in &drbd_resync.todo. One work item per peer device carries those tasks
 * out, after the peer has been told of the state that they belong to.
 */

#include <linux/ktime.h>
#include <linux/workqueue.h>

#include "../io/io.h"
#include "../meta/meta.h"
#include "../meta/uuid_rules.h"
#include "../net/net.h"
#include "../proto/packet_table.h"
#include "../state/change_rules.h"
#include "../state/vector_rules.h"
#include "exchange_rules.h"
#include "rate_rules.h"
#include "resync.h"

static struct workqueue_struct *resync_wq;

static void drbd_resync_queue_compare(struct drbd_peer_device *pd)
{
	pd->resync.todo |= DRBD_RESYNC_COMPARE;
	drbd_resync_kick(pd, 0);
}

/* Repeat the comparison of UUIDs with @nodes, unless there is a Primary. */
void drbd_resync_compare_again(struct drbd_device *dev, u64 nodes)
{
	int n;

	guard(spinlock_irq)(&dev->res->st.lock);
	for (n = 0; n < DRBD_NODES; n++) {
		struct drbd_peer_device *pd = drbd_device_peer(dev, n);

		if (pd && nodes & drbd_node_mask(n) &&
		    drbd_pd_repl(pd) == DRBD_R_ESTABLISHED)
			drbd_resync_queue_compare(pd);
	}
}

static const struct drbd_io_ops drbd_resync_io_ops = {
	.dagtag_advanced	= drbd_resync_dagtag,
	.overwritten		= drbd_rs_overwritten,
	.compare_uuids		= drbd_resync_queue_compare,
	.start_resync		= drbd_resync_start_direct,
	.send_sync_uuid		= drbd_sync_uuid_send,
};

int drbd_resync_module_init(void)
{
	drbd_io_ops = &drbd_resync_io_ops;
	resync_wq = alloc_workqueue("drbd_resync", WQ_UNBOUND | WQ_MEM_RECLAIM, 0);
	if (resync_wq && !drbd_rs_pool_init())
		return 0;
	drbd_resync_module_exit();
	return -ENOMEM;
}

void drbd_resync_module_exit(void)
{
	drbd_rs_pool_exit();
	if (resync_wq)
		destroy_workqueue(resync_wq);
}

/* Clock for the progress statistics. */
u64 drbd_resync_now_ms(void)
{
	return ktime_to_ms(ktime_get());
}

/* Record the progress of a resync or verify; @left is in bitmap bits. */
void drbd_resync_progress(struct drbd_peer_device *pd, u64 left)
{
	struct drbd_resync *r = &pd->resync;

	lockdep_assert_held(&pd->dev->res->st.lock);

	if (!drbd_progress_add_mark(&r->progress, left, drbd_resync_now_ms()))
		return;
	r->news = true;
	drbd_resync_kick(pd, 0);
}

/* Run the resync work within @ms milliseconds. */
void drbd_resync_kick(struct drbd_peer_device *pd, unsigned int ms)
{
	struct drbd_resync *r = &pd->resync;
	unsigned long due = jiffies + msecs_to_jiffies(ms);

	lockdep_assert_held(&pd->dev->res->st.lock);

	if (!pd->conn->out.up || r->gone)
		return;
	if (delayed_work_pending(&r->work) && time_before_eq(r->due, due))
		return;
	r->due = due;
	mod_delayed_work(resync_wq, &r->work, msecs_to_jiffies(ms));
}

/* Like drbd_pd_repl(), but Off as soon as sending has stopped. */
enum drbd_repl drbd_resync_repl(struct drbd_peer_device *pd)
{
	lockdep_assert_held(&pd->dev->res->st.lock);

	return pd->conn->out.up ? drbd_pd_repl(pd) : DRBD_R_OFF;
}

/* Bitmap bits that the resync has yet to handle */
u64 drbd_resync_bits_left(struct drbd_peer_device *pd)
{
	u64 bits = drbd_volume_out_of_sync(pd->dev, pd->conn->node_id);

	return drbd_progress_left(&pd->resync.progress, bits);
}

/* Write out the bitmap. Returns false if the disk is gone or has failed. */
bool drbd_resync_write_bitmap(struct drbd_device *dev)
{
	bool ok;

	if (!drbd_get_ldev(dev))
		return false;
	ok = drbd_bitmap_write(dev);
	drbd_put_ldev(dev);
	return ok;
}

static void drbd_source_send_bitmap(struct drbd_peer_device *pd)
{
	scoped_guard(spinlock_irq, &pd->dev->res->st.lock) {
		if (drbd_resync_repl(pd) != DRBD_R_WF_BITMAP_S)
			return;
		drbd_req_mark_in_flight(pd);
	}
	drbd_bitmap_send(pd);
}

/*
 * The source clears its bits when a block is written here, not when it is
 * durable. So our bits must be on disk first, in case we crash.
 */
static void drbd_target_send_bitmap(struct drbd_peer_device *pd)
{
	struct drbd_states *st = &pd->dev->res->st;
	struct drbd_resync *r = &pd->resync;
	bool go;

	if (!drbd_get_ldev(pd->dev))
		return;
	spin_lock_irq(&st->lock);
	go = drbd_resync_repl(pd) == DRBD_R_WF_BITMAP_T;
	r->starting = go && !drbd_conn_is_84(pd->conn);
	spin_unlock_irq(&st->lock);
	if (go) {
		drbd_bitmap_write(pd->dev);
		/* Reset by drbd_resync_state_sent(), unless that has run. */
		scoped_guard(mutex, &pd->state_mutex)
			r->bitmap_sent =
				READ_ONCE(r->announced) == DRBD_R_WF_BITMAP_T;
		drbd_bitmap_send(pd);
		drbd_resync_begin(pd);
	}
	drbd_put_ldev(pd->dev);
}

/*
 * Once a former target has all its replies, another resync may become active.
 * Also start a resync that was requested while the last one ran.
 */
static void drbd_resync_check_drained(struct drbd_peer_device *pd)
{
	struct drbd_states *st = &pd->dev->res->st;
	struct drbd_state_pd *sp;
	struct drbd_change chg;

	drbd_change_begin(&chg, st, DRBD_CHG_LOCAL_ONLY);
	chg.cause = "resync-inactive";
	sp = drbd_pd_state(pd);
	if (sp && sp->old.resync_active && sp->old.repl != DRBD_R_SYNC_TARGET &&
	    !pd->resync.outstanding)
		sp->new.resync_active = false;
	if (sp && pd->resync.again && sp->old.repl <= DRBD_R_ESTABLISHED) {
		if (sp->old.repl == DRBD_R_ESTABLISHED)
			sp->new.repl = pd->resync.again;
		pd->resync.again = 0;
	}
	drbd_resync_reconnect_if_refused(pd, drbd_change_end(&chg));
}

/*
 * Call before sending UUIDs with DRBD_UUID_FLAG_GOT_STABLE. If they claim newer
 * data, they must not overtake the P_STATE that makes us UpToDate: the disk
 * states would overrule the claim, and three nodes could resync in a cycle.
 */
void drbd_prepare_got_stable(struct drbd_peer_device *pd)
{
	drbd_uuid_mark_settled(pd, true);
	if (READ_ONCE(pd->dev->settled) & drbd_node_mask(pd->conn->node_id) &&
	    READ_ONCE(pd->told_disk) != DRBD_D_UP_TO_DATE)
		drbd_send_current_state(pd);
}

static void drbd_resync_compare_uuids(struct drbd_peer_device *pd)
{
	struct drbd_device *dev = pd->dev;
	struct drbd_states *st = &dev->res->st;
	bool due;
	int d;

	spin_lock_irq(&st->lock);
	d = drbd_states_dev(st, dev->volume);
	due = d >= 0 && drbd_state_compared_peers(&st->s, d) & ~dev->settled &
	      drbd_node_mask(pd->conn->node_id);
	spin_unlock_irq(&st->lock);
	if (!due)
		return;
	drbd_prepare_got_stable(pd);
	drbd_send_uuids(pd, DRBD_UUID_FLAG_GOT_STABLE);
}

static void drbd_resync_lazy_writeout(struct drbd_peer_device *pd)
{
	if (!time_after(jiffies, pd->resync.written + 2 * HZ))
		return;
	pd->resync.written = jiffies;
	drbd_resync_write_bitmap(pd->dev);
}

static void drbd_resync_clear_obsolete(struct drbd_peer_device *pd)
{
	struct drbd_device *dev = pd->dev;
	struct drbd_uuid_slot *slot = &dev->uuids.slots[pd->conn->node_id];

	if (!drbd_get_ldev(dev))
		return;
	drbd_bm_clear_obsolete(dev, READ_ONCE(slot->bitmap_index));
	drbd_bitmap_write(dev);
	drbd_put_ldev(dev);
	drbd_event_ops->peer_device(pd);
}

/*
 * The packets that announce a replication state must precede the bitmap and the
 * requests that follow from it. drbd_resync_state_sent() reruns the work.
 */
static bool drbd_repl_announced(struct drbd_peer_device *pd)
{
	lockdep_assert_held(&pd->dev->res->st.lock);
	return pd->resync.announced == drbd_resync_repl(pd);
}

static void drbd_resync_work(struct work_struct *work)
{
	struct drbd_peer_device *pd =
		container_of(work, struct drbd_peer_device, resync.work.work);
	struct drbd_states *st = &pd->dev->res->st;
	struct drbd_resync *r = &pd->resync;
	bool target, due;
	bool news;
	u32 todo;

	spin_lock_irq(&st->lock);
	todo = drbd_repl_announced(pd) ? r->todo : 0;
	r->todo &= ~todo;
	r->overtaken = false;
	news = r->news;
	r->news = false;
	spin_unlock_irq(&st->lock);
	if (news)
		drbd_event_ops->peer_device(pd);
	if (todo)
		drbd_wait_uuid_compare(pd);
	if (todo & DRBD_RESYNC_OBSOLETE)
		drbd_resync_clear_obsolete(pd);
	if (todo & DRBD_RESYNC_SEND_BITMAP)
		drbd_source_send_bitmap(pd);
	if (todo & DRBD_RESYNC_REPLY_BITMAP)
		drbd_target_send_bitmap(pd);
	if (todo & (DRBD_RESYNC_FULL_TARGET | DRBD_RESYNC_FULL_SOURCE))
		drbd_resync_set_all_bits(pd, todo & DRBD_RESYNC_FULL_TARGET);
	if (todo & DRBD_RESYNC_START)
		drbd_resync_begin(pd);
	if (todo & DRBD_RESYNC_VERIFIED)
		drbd_ov_done(pd);
	if (todo & DRBD_RESYNC_SEND_UUIDS)
		drbd_send_uuids(pd, 0);
	if (todo & DRBD_RESYNC_COMPARE)
		drbd_resync_compare_uuids(pd);
	drbd_resync_check_drained(pd);
	drbd_rs_release_delayed(pd);
	drbd_rs_expire_parked(pd);
	drbd_rs_timeout_check(pd);
	spin_lock_irq(&st->lock);
	target = drbd_resync_repl(pd) == DRBD_R_SYNC_TARGET;
	due = time_after_eq(jiffies, r->tick_due);
	if ((target || r->verify.asking) && !due)
		drbd_resync_kick(pd,
				 jiffies_delta_to_msecs(r->tick_due - jiffies));
	due = due && drbd_repl_announced(pd);
	spin_unlock_irq(&st->lock);
	if (target && due)
		drbd_resync_target_tick(pd);
	if (!target)
		drbd_rs_discard_all(pd);
	drbd_ov_work(pd, due);
	drbd_recheck_work(pd);
	drbd_resync_poll_84(pd);
	drbd_resync_lazy_writeout(pd);
}

void drbd_resync_init(struct drbd_peer_device *pd)
{
	INIT_DELAYED_WORK(&pd->resync.work, drbd_resync_work);
	INIT_WORK(&pd->resync.helper_work, drbd_resync_helper_work);
	INIT_LIST_HEAD(&pd->resync.targets);
	INIT_LIST_HEAD(&pd->resync.sources);
	INIT_LIST_HEAD(&pd->resync.delayed);
	INIT_LIST_HEAD(&pd->resync.starved);
	INIT_LIST_HEAD(&pd->resync.unsaved);
	INIT_LIST_HEAD(&pd->resync.discards);
	INIT_LIST_HEAD(&pd->resync.verify.requests);
	INIT_LIST_HEAD(&pd->resync.verify.stale);
}

/* Ending one request may end others, so don't iterate in place. */
static void drbd_resync_cancel_requests(struct drbd_peer_device *pd)
{
	struct drbd_resync *r = &pd->resync;
	struct drbd_rs *rs;
	LIST_HEAD(todo);

	r->open_nr = 0;
	list_splice_init(&r->targets, &todo);
	while ((rs = list_first_entry_or_null(&todo, struct drbd_rs, entry))) {
		list_move_tail(&rs->entry, &r->targets);
		if (!rs->finished)
			drbd_target_event(rs, DRBD_RS_LOST);
	}
	list_splice_init(&r->sources, &todo);
	while ((rs = list_first_entry_or_null(&todo, struct drbd_rs, entry))) {
		list_move_tail(&rs->entry, &r->sources);
		drbd_source_event(rs, DRBD_RS_LOST);
	}
	drbd_rs_drop_finished(pd);
}

/* Stop the resync, and wait for all of its requests. */
static void drbd_resync_stop(struct drbd_peer_device *pd)
{
	struct drbd_states *st = &pd->dev->res->st;
	struct drbd_resync *r = &pd->resync;

	cancel_delayed_work_sync(&r->work);
	cancel_work_sync(&r->helper_work);
	spin_lock_irq(&st->lock);
	drbd_resync_cancel_requests(pd);
	drbd_ov_lost(pd);
	drbd_recheck_end_request(pd);
	r->no_more = true;
	drbd_rs_merge(pd);
	r->todo = 0;
	r->sync_uuid_due = false;
	r->start_direct = false;
	r->helper_done = false;
	r->helper_busy = false;
	r->starting = false;
	r->end_seen = false;
	r->was_source = false;
	/* P_PEERS_IN_SYNC can name the peer while it is away, too. */
	if (!r->crashed_source &&
	    !(pd->dev->synced & drbd_node_mask(pd->conn->node_id)))
		r->copied_old_data = false;
	r->again = 0;
	r->rx_open = false;
	r->rx_done = false;
	spin_unlock_irq(&st->lock);
	/* In-flight I/O must not clear bits set on the next connection. */
	wait_event(st->wait, !READ_ONCE(r->requests));
}

/* Stop resync for good, before the peer device is deleted. */
void drbd_resync_exit(struct drbd_peer_device *pd)
{
	spin_lock_irq(&pd->dev->res->st.lock);
	pd->resync.gone = true;
	spin_unlock_irq(&pd->dev->res->st.lock);
	drbd_resync_stop(pd);
}

/* Stop all resyncs with a lost peer. The transport is already closed. */
void drbd_resync_down(struct drbd_connection *conn)
{
	struct drbd_states *st = &conn->res->st;
	struct drbd_peer_device *pd;

	/* The work may be waiting for a P_PING_ACK. */
	wake_up_all(&conn->wait);
	spin_lock_irq(&st->lock);
	drbd_flush_down(conn);
	drbd_rs_unpark(conn->res, conn->node_id, true);
	spin_unlock_irq(&st->lock);
	drbd_for_each_peer_device(conn, pd)
		drbd_resync_stop(pd);
}

/* Fill in the resync or verify progress for user space. */
void drbd_resync_fill_stats(struct drbd_peer_device *pd,
			    struct drbd_peer_device_state *to)
{
	const struct drbd_resync *r = &pd->resync;
	unsigned int shift = pd->dev->bm.layout.shift ?: DRBD_BM_SHIFT_MIN;
	unsigned int to_sectors = shift - SECTOR_SHIFT;
	struct drbd_progress_report report;
	u64 left;

	lockdep_assert_held(&pd->dev->res->st.lock);

	if (!drbd_repl_in_resync(to->repl))
		return;
	left = drbd_resync_bits_left(pd);
	if (r->verify.running)
		shift = r->verify.v.shift;
	if (drbd_repl_is_verify(to->repl)) {
		left = r->verify.v.left;
		drbd_ov_fill_stats(pd, to);
	}
	drbd_progress_report(&r->progress, left, drbd_resync_now_ms(), shift,
			     &report);
	to->resync_failed = r->progress.failed << to_sectors;
	to->rs_total = report.total;
	to->rs_same_csum = r->same << to_sectors;
	/*
	 * drbdsetup events2 prints statistics only if they differ from the last
	 * event's. Make the start of a resync show out-of-sync, even if it
	 * stays 0.
	 */
	to->rs_dt_start_ms = report.dt_start ?: 1;
	to->rs_paused_ms = report.paused;
	to->rs_dt0_ms = report.dt0;
	to->rs_db0_sectors = report.db0;
	to->rs_dt1_ms = report.dt1;
	to->rs_db1_sectors = report.db1;
	if (to->repl == DRBD_R_SYNC_TARGET || to->repl == DRBD_R_VERIFY_S)
		to->rs_c_sync_rate = r->sync_rate;
}

static struct drbd_peer_device *
drbd_effect_peer_device(struct drbd_resource *res, const struct drbd_effect *e)
{
	struct drbd_connection *conn = NULL;

	if (e->node_id != DRBD_NO_NODE && e->volume != DRBD_NO_VOLUME)
		conn = xa_load(&res->connections, e->node_id);
	return conn ? xa_load(&conn->peer_devices, e->volume) : NULL;
}

/* First protocol version with checksum-based resync */
#define PROTO_CSUMS	89

static bool drbd_use_csums(struct drbd_peer_device *pd)
{
	struct drbd_states *st = &pd->dev->res->st;
	const struct drbd_net_conf *conf = &pd->conn->conf;
	const struct drbd_state_pd *sp = drbd_pd_state(pd);
	int d = drbd_states_dev(st, pd->dev->volume);
	/* In the 8.4 protocol, we also send this flag without a crash. */
	bool peer_crashed = pd->uuids.flags & DRBD_UUID_FLAG_CRASHED_PRIMARY &&
			    !drbd_conn_is_84(pd->conn);

	lockdep_assert_held(&pd->dev->res->st.lock);

	return pd->conn->link.version >= PROTO_CSUMS && conf->csums_alg[0] &&
	       (!conf->csums_after_crash_only || peer_crashed ||
		st->s.dev[d].old.crashed_primary || sp->old.reconcile_running);
}

/* Initialize a new resync, whether it starts running or paused. */
static void drbd_resync_init_run(struct drbd_peer_device *pd)
{
	struct drbd_resync *r = &pd->resync;
	u64 bits = drbd_volume_out_of_sync(pd->dev, pd->conn->node_id);
	const struct drbd_state_pd *sp = drbd_pd_state(pd);

	r->restart = true;
	r->last_weight = bits;
	r->same = 0;
	r->caught_up = drbd_lost_primaries(pd->dev->res);
	r->csums = drbd_use_csums(pd);
	r->stop = false;
	r->unsuccessful = false;
	r->unstable = false;
	r->crashed_source = false;
	r->start_uuid = pd->dev->uuids.current_uuid;
	r->walk = (struct drbd_in_sync_walk) {
		.capacity = get_capacity(pd->dev->disk),
	};
	r->answered = 0;
	r->recent = 0;
	r->thin_bytes = 0;
	r->tick_due = jiffies;
	r->written = jiffies;
	drbd_resync_plan_reset(&r->plan, pd->conf.c_plan_ahead);
	drbd_progress_start(&r->progress, bits, drbd_resync_now_ms());
	drbd_rs_drop_finished(pd);
	if (sp && sp->new.repl == DRBD_R_VERIFY_S)
		drbd_ov_begin(pd, true, r->verify.from);
}

static void drbd_resync_resumed(struct drbd_peer_device *pd)
{
	struct drbd_resync *r = &pd->resync;
	u64 bits = drbd_volume_out_of_sync(pd->dev, pd->conn->node_id);

	r->restart = true;
	r->stop = false;
	r->tick_due = jiffies;
	drbd_progress_resume(&r->progress, bits, drbd_resync_now_ms());
	/* A full resync pauses other sources without drbd_resync_begin(). */
	if (drbd_pd_state(pd)->new.repl == DRBD_R_SYNC_TARGET)
		drbd_resync_stop_being_source(pd);
}

/* Limit on resyncs that pass on the same writes; a ring would never stop. */
#define MAX_RELAYS	3

/* Add to dev->synced the peers that need a resync from us after this one. */
static void drbd_resync_inherit_owed(struct drbd_peer_device *pd)
{
	struct drbd_device *dev = pd->dev;
	struct drbd_states *st = &dev->res->st;
	int node = pd->conn->node_id;
	const struct drbd_state_pd *sp = drbd_pd_state(pd);
	u32 slot = drbd_bm_slot_mask(dev->uuids.slots[node].bitmap_index);
	int c = drbd_states_conn(st, node);
	enum drbd_node_role role = st->s.conn[c].new.peer_role;

	/* Others may have copied a grown area that is about to be replaced. */
	if (pd->resync.start_direct && sp->old.repl == DRBD_R_ESTABLISHED &&
	    drbd_repl_is_target(sp->new.repl))
		dev->synced |= ~drbd_node_mask(node);
	if (sp->new.repl != DRBD_R_WF_BITMAP_T)
		return;
	pd->resync.repair_bits = 0;
	if (READ_ONCE(dev->bm.verified) & slot &&
	    drbd_uuid_equal(dev->uuids.current_uuid, pd->uuids.current_uuid))
		pd->resync.repair_bits = drbd_volume_out_of_sync(dev, node);
	if (sp->old.repl == DRBD_R_OFF || role == DRBD_ROLE_PRIMARY ||
	    !drbd_uuid_equal(dev->uuids.current_uuid, pd->uuids.current_uuid))
		dev->relays = 0;
	/* A Primary without quorum has written without a new current UUID. */
	if (role == DRBD_ROLE_PRIMARY && st->s.quorum_on && !pd->state.quorum)
		dev->synced |= ~drbd_node_mask(node);
	if (dev->relays < MAX_RELAYS &&
	    drbd_uuid_inherits_writes(&dev->uuids, &pd->uuids, role,
				      sp->new.disk,
				      READ_ONCE(dev->bm.verified) & slot)) {
		dev->synced |= ~drbd_node_mask(node);
		dev->relays++;
	}
}

static void drbd_resync_effect_atomic(struct drbd_peer_device *pd,
				      const struct drbd_effect *e)
{
	struct drbd_resync *r = &pd->resync;

	switch (e->kind) {
	case DRBD_DO_CLEAR_SYNC_MARKS:
		drbd_resync_inherit_owed(pd);
		r->end_seen = false;
		/* A detach may have cut the last bitmap short. */
		r->rx_open = false;
		r->rx_done = false;
		r->exchanged = drbd_pd_repl(pd) == DRBD_R_WF_BITMAP_S;
		r->overtaken = true;
		r->helper_done = false;
		r->starting = !drbd_conn_is_84(pd->conn) &&
			drbd_pd_state(pd)->new.repl == DRBD_R_STARTING_SYNC_T;
		r->start_direct = false;
		r->todo &= ~(DRBD_RESYNC_REPLY_BITMAP | DRBD_RESYNC_START);
		break;
	case DRBD_DO_RESYNC_INIT:
		drbd_resync_init_run(pd);
		break;
	case DRBD_DO_VERIFY_ENDED:
		drbd_ov_end(pd);
		/* The peer may never answer; see drbd_confirmation_due(). */
		pd->dev->uuid_sent_at = 0;
		break;
	case DRBD_DO_RESYNC_RESUMED:
		drbd_resync_resumed(pd);
		break;
	case DRBD_DO_RESYNC_PAUSED:
		drbd_progress_pause(&r->progress, drbd_resync_now_ms());
		drbd_resync_kick(pd, 0);
		break;
	case DRBD_DO_RESYNC_UNSTABLE:
		r->unstable = true;
		break;
	default:
		break;
	}
}

/* Resync effects that run as part of the state change. */
void drbd_resync_effect(struct drbd_states *st, const struct drbd_effect *e)
{
	struct drbd_resource *res = drbd_states_resource(st);
	struct drbd_peer_device *pd = drbd_effect_peer_device(res, e);

	lockdep_assert_held(&st->lock);

	drbd_flush_effect(res, e);
	if (pd)
		drbd_resync_effect_atomic(pd, e);
}

/* Ask the peer to replicate writes to us, ahead of the P_STATE. */
static void drbd_send_enable_replication(struct drbd_peer_device *pd)
{
	const union drbd_wire_body body = { .enable = 1 };

	if (pd->conn->link.features & DRBD_FF_RESYNC_WITHOUT_REPLICATION)
		drbd_send_packet(pd->conn, DRBD_P_ENABLE_REPLICATION,
				 pd->dev->volume, &body, NULL, 0);
}

void drbd_resync_queue_task(struct drbd_peer_device *pd, u32 todo)
{
	guard(spinlock_irq)(&pd->dev->res->st.lock);
	pd->resync.todo |= todo;
	drbd_resync_kick(pd, 0);
}

/* The peer has been told; start sending verify requests. */
static void drbd_verify_start_requests(struct drbd_peer_device *pd)
{
	guard(spinlock_irq)(&pd->dev->res->st.lock);
	pd->resync.verify.asking = drbd_resync_repl(pd) == DRBD_R_VERIFY_S;
	drbd_resync_kick(pd, 0);
}

static void drbd_resync_drain(struct drbd_peer_device *pd)
{
	guard(spinlock_irq)(&pd->dev->res->st.lock);
	if (drbd_resync_repl(pd) != DRBD_R_SYNC_TARGET)
		drbd_rs_cancel_waiting(pd);
	drbd_resync_kick(pd, 0);
}

/* Deferred resync effects for a peer device, in the state worker. */
void drbd_resync_effect_deferred(struct drbd_peer_device *pd,
				 const struct drbd_effect *e)
{
	switch (e->kind) {
	case DRBD_DO_SEND_BITMAP:
		drbd_resync_queue_task(pd, DRBD_RESYNC_SEND_BITMAP);
		break;
	case DRBD_DO_FULL_SYNC_TARGET:
		drbd_resync_queue_task(pd, DRBD_RESYNC_FULL_TARGET);
		break;
	case DRBD_DO_FULL_SYNC_SOURCE:
		drbd_resync_queue_task(pd, DRBD_RESYNC_FULL_SOURCE);
		break;
	case DRBD_DO_RESYNC_START:
		drbd_resync_queue_task(pd, 0);
		break;
	case DRBD_DO_VERIFY_START:
		drbd_verify_start_requests(pd);
		break;
	case DRBD_DO_RESYNC_DRAIN:
		drbd_resync_drain(pd);
		break;
	case DRBD_DO_SEND_ENABLE_REPLICATION:
		drbd_send_enable_replication(pd);
		break;
	case DRBD_DO_WRITE_BITMAP_SLOT:
		drbd_resync_write_bitmap(pd->dev);
		break;
	default:
		break;
	}
}

/* All packets announcing the change to @repl have been sent. */
void drbd_resync_state_sent(struct drbd_peer_device *pd, enum drbd_repl repl)
{
	struct drbd_states *st = &pd->dev->res->st;
	struct drbd_resync *r = &pd->resync;
	bool withheld;

	mutex_lock(&pd->state_mutex);
	withheld = r->state_withheld;
	r->state_withheld = false;
	r->bitmap_sent = false;
	spin_lock_irq(&st->lock);
	WRITE_ONCE(r->announced, repl);
	if (r->todo || repl > DRBD_R_ESTABLISHED)
		drbd_resync_kick(pd, 0);
	withheld = withheld && repl >= DRBD_R_ESTABLISHED &&
		   drbd_resync_repl(pd) >= DRBD_R_ESTABLISHED;
	spin_unlock_irq(&st->lock);
	mutex_unlock(&pd->state_mutex);
	if (withheld)
		drbd_send_current_state(pd);
}

/* Both disks are UpToDate and Established: deal with leftover bits. */
void drbd_resync_both_up_to_date(struct drbd_device *dev, int node, bool anew)
{
	struct drbd_peer_device *pd = drbd_device_peer(dev, node);
	const struct drbd_uuid_slot *slot = &dev->uuids.slots[node];
	u32 todo = 0;

	lockdep_assert_held(&dev->res->st.lock);
	if (!pd)
		return;
	pd->resync.lacks |= drbd_yields_to_mirror(pd);
	if (anew)
		drbd_recheck_restart(pd);
	else
		drbd_recheck_continue(pd);
	if (pd->unreconciled)
		todo |= DRBD_RESYNC_COMPARE;
	if (pd->unreconciled || pd->reconciles_late)
		pd->reconciles_late = drbd_oos_from_writes(dev, node);
	pd->unreconciled = false;
	if (!slot->uuid &&
	    READ_ONCE(dev->bm.obsolete) & drbd_bm_slot_mask(slot->bitmap_index))
		todo |= DRBD_RESYNC_OBSOLETE;
	if (!todo || !drbd_volume_out_of_sync(dev, node))
		return;
	pd->resync.todo |= todo;
	drbd_resync_kick(pd, 0);
}

/*
 * A sync target reports the current UUID of its source. A peer that connects
 * can only tell by its bitmap UUID what the disk really has, and would start a
 * full resync without one. See also drbd_uuid_start_target().
 */
void drbd_resync_identify_target(struct drbd_peer_device *pd)
{
	struct drbd_device *dev = pd->dev;
	int node = pd->conn->node_id;

	guard(spinlock_irq)(&dev->res->st.lock);
	if (dev->uuids.slots[node].uuid || !pd->conf.bitmap ||
	    drbd_uuid_unset(dev->uuids.current_uuid) ||
	    !drbd_any_peer_in(dev, DRBD_R_SYNC_TARGET))
		return;
	drbd_uuid_set_slot(&dev->uuids, node, dev->uuids.current_uuid,
			   dev->res->dagtag.now);
	dev->md_dirty = true;
}

/*
 * Decide for a new connection whether we want the peer's writes while we are
 * Inconsistent. Both sides derive the same answer from what they exchange.
 */
bool drbd_resync_negotiate_replication(struct drbd_peer_device *pd)
{
	struct drbd_states *st = &pd->dev->res->st;
	struct drbd_state_pd *sp;
	bool always, enable;

	spin_lock_irq(&st->lock);
	always = !(pd->conn->link.features &
		   DRBD_FF_RESYNC_WITHOUT_REPLICATION);
	enable = always || !pd->conf.resync_without_replication;
	sp = drbd_pd_state(pd);
	if (sp) {
		sp->peer_replicate_next = enable;
		/* The peer's P_ENABLE_REPLICATION_NEXT may be here already. */
		sp->replicate_next |= always;
	}
	spin_unlock_irq(&st->lock);
	return enable;
}

/* Handle P_ENABLE_REPLICATION or P_ENABLE_REPLICATION_NEXT. */
int drbd_got_enable_replication(struct drbd_connection *conn,
				struct drbd_peer_device *pd,
				struct drbd_packet *p)
{
	struct drbd_state_pd *sp;
	struct drbd_change chg;

	if (p->kind->number == DRBD_P_ENABLE_REPLICATION_NEXT) {
		guard(spinlock_irq)(&conn->res->st.lock);
		sp = drbd_pd_state(pd);
		if (sp)
			sp->replicate_next = p->body.enable;
		return 0;
	}
	drbd_change_begin(&chg, &conn->res->st,
			  DRBD_CHG_LOCAL_ONLY | DRBD_CHG_FORCE_RECALC);
	chg.cause = "enable-replication";
	sp = drbd_pd_state(pd);
	if (sp) {
		drbd_state_want_replication(sp, p->body.enable);
		sp->finishing = p->body.enable;
	}
	drbd_change_end(&chg);
	/*
	 * Once we have answered its P_FLUSH_REQUESTS, the peer can take over. A
	 * crash must not leave DRBD_MDF_PEER_OUTDATED on our disk then.
	 */
	if (READ_ONCE(conn->res->st.s.old.role) == DRBD_ROLE_PRIMARY)
		drbd_md_sync(pd->dev);
	return 0;
}

static int drbd_resync_dispatch_ack(struct drbd_peer_device *pd, u32 number,
				    const struct drbd_wire_block *b)
{
	lockdep_assert_held(&pd->dev->res->st.lock);

	switch (number) {
	case DRBD_P_RS_WRITE_ACK:
		return drbd_rs_got_ack(pd, DRBD_RS_GOT_ACK, b);
	case DRBD_P_RS_NEG_ACK:
	case DRBD_P_NEG_ACK:
		return drbd_rs_got_ack(pd, DRBD_RS_GOT_NEG, b);
	case DRBD_P_RS_IS_IN_SYNC:
		return drbd_rs_got_reply(pd, DRBD_RS_GOT_SAME, b);
	case DRBD_P_NEG_RS_DREPLY:
		/* How an 8.4 peer that is not UpToDate refuses a verify. */
		if (drbd_ov_cancelled(pd, b))
			return 0;
		return drbd_rs_got_reply(pd, DRBD_RS_GOT_NEG, b);
	case DRBD_P_RS_CANCEL:
		if (drbd_ov_cancelled(pd, b))
			return 0;
		return drbd_rs_got_reply(pd, DRBD_RS_GOT_CANCEL, b);
	case DRBD_P_RS_CANCEL_AHEAD:
		if (drbd_ov_cancelled(pd, b))
			return 0;
		return drbd_rs_got_reply(pd, DRBD_RS_GOT_AHEAD, b);
	case DRBD_P_NEG_DREPLY:
		return drbd_recheck_refused(pd, b) ? 0 : -EOPNOTSUPP;
	case DRBD_P_OV_RESULT:
	case DRBD_P_OV_RESULT_ID:
		return drbd_ov_result(pd, b);
	default:
		return -EOPNOTSUPP;
	}
}

/*
 * Control stream dispatch, in softirq context. Returns -EOPNOTSUPP if the
 * packet is not handled here.
 */
int drbd_resync_control(struct drbd_connection *conn, u32 number, int volume,
			const union drbd_wire_body *body)
{
	struct drbd_peer_device *pd;

	guard(spinlock_irqsave)(&conn->res->st.lock);
	pd = volume == DRBD_NO_VOLUME ? NULL :
					xa_load(&conn->peer_devices, volume);
	if (number == DRBD_P_FLUSH_FORWARD)
		return drbd_got_flush_forward(conn, &body->flush);
	if (number == DRBD_P_PEERS_IN_SYNC)
		return drbd_got_peers_in_sync(conn, volume, &body->in_sync);
	if (!pd)
		return -EOPNOTSUPP;
	return drbd_resync_dispatch_ack(pd, number, &body->block);
}
