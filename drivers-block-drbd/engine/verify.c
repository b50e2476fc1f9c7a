// SPDX-License-Identifier: GPL-2.0-only
/*
 * Online verify: start, progress and end
 *
 * Differences are marked in the bitmap on both nodes, for a later resync. The
 * source (VerifyS) compares the digests and decides when the verify is over;
 * the target learns that from its state.
 */

#include "../core/state_predicates.h"
#include "commands.h"
#include "helper.h"
#include "receiver.h"
#include "resync_io.h"
#include "volume.h"

static enum drbd_repl repl_of(struct drbd_peer_device *pd)
{
	struct drbd_state_pd *sp = drbd_states_pd(&pd->dev->res->st, pd->conn->node_id,
						  pd->dev->volume);

	lockdep_assert_held(&pd->dev->res->st.lock);

	return sp && pd->conn->out.up ? sp->old.repl : DRBD_R_OFF;
}

/* Log the out-of-sync and skipped ranges in @report. */
void drbd_ov_report(struct drbd_peer_device *pd, const struct drbd_verify_report *report)
{
	if (report->found.sectors)
		drbd_err(pd, "Out of sync: start=%llu, size=%llu (sectors)\n", report->found.sector,
			 report->found.sectors);
	if (report->busy.sectors)
		drbd_warn(pd, "Skipped verify, too busy: start=%llu, size=%llu (sectors)\n",
			  report->busy.sector, report->busy.sectors);
}

/* Start a verify at sector @start, as @source or as target. */
void drbd_ov_begin(struct drbd_peer_device *pd, bool source, u64 start)
{
	struct drbd_online_verify *ov = &pd->resync.verify;

	lockdep_assert_held(&pd->dev->res->st.lock);

	drbd_verify_start(&ov->v, get_capacity(pd->dev->disk), pd->dev->bm.layout.shift, start);
	if (source)
		drbd_verify_start_source(&ov->v, ov->to, pd->conn->link.version);
	ov->running = true;
	ov->over = false;
	drbd_progress_start(&pd->resync.progress, ov->v.left, drbd_resync_now_ms());
}

/* Mark the requests in flight as stale. The caller holds the state lock. */
static void disown(struct drbd_online_verify *ov)
{
	struct drbd_rs *rs;

	while ((rs = list_first_entry_or_null(&ov->requests, struct drbd_rs, entry))) {
		rs->stale = true;
		list_move_tail(&rs->entry, &ov->stale);
		if (!rs->over)
			continue;
		list_del_init(&rs->entry);
		drbd_rs_put(rs);
	}
	ov->outstanding = 0;
}

/* The verify has finished or was interrupted. */
void drbd_ov_end(struct drbd_peer_device *pd)
{
	struct drbd_online_verify *ov = &pd->resync.verify;
	struct drbd_verify_report report;

	lockdep_assert_held(&pd->dev->res->st.lock);

	if (ov->running) {
		drbd_verify_end(&ov->v, &report);
		drbd_ov_report(pd, &report);
		ov->from = drbd_verify_resume(&ov->v);
	}
	disown(ov);
	ov->running = false;
	ov->over = false;
	ov->asking = false;
}

void drbd_ov_lost(struct drbd_peer_device *pd)
{
	struct drbd_online_verify *ov = &pd->resync.verify;
	struct drbd_rs *rs;

	lockdep_assert_held(&pd->dev->res->st.lock);

	disown(ov);
	while ((rs = list_first_entry_or_null(&ov->stale, struct drbd_rs, entry)))
		drbd_ov_settle(rs, DRBD_VERIFY_SKIP);
}

static bool busy(struct drbd_peer_device *pd)
{
	struct drbd_states *st = &pd->dev->res->st;
	bool is;

	spin_lock_irq(&st->lock);
	is = drbd_rs_throttled(pd);
	spin_unlock_irq(&st->lock);
	return is;
}

static void ask(struct drbd_peer_device *pd)
{
	struct drbd_online_verify *ov = &pd->resync.verify;
	struct drbd_states *st = &pd->dev->res->st;
	bool first = ov->v.position == ov->v.start;
	u32 blocks = drbd_rs_number(pd), done = 0;

	spin_lock_irq(&st->lock);
	pd->resync.turn_due = jiffies + msecs_to_jiffies(DRBD_RESYNC_TURN_MS);
	spin_unlock_irq(&st->lock);
	while (done < blocks && !busy(pd) && drbd_ov_ask(pd, first && !done))
		done++;
	spin_lock_irq(&st->lock);
	/* The stop sector may have been moved behind our position. */
	if (ov->running && !ov->outstanding && ov->v.position >= min(ov->v.stop, ov->v.capacity))
		ov->over = true;
	drbd_rs_schedule(pd, ov->over ? 0 : drbd_resync_next_turn(DRBD_RESYNC_TURN_MS, done,
								  blocks, false));
	spin_unlock_irq(&st->lock);
}

static void log_end(struct drbd_peer_device *pd)
{
	struct drbd_resource *res = pd->dev->res;
	const struct drbd_verify *v = &pd->resync.verify.v;
	u64 bits = drbd_volume_out_of_sync(pd->dev, pd->conn->node_id);

	drbd_info(pd, "Online verify done (%llu ms; %llu KB skipped)\n",
		  drbd_resync_now_ms() - pd->resync.progress.start, v->skipped / 2);
	if (!bits)
		return;
	drbd_alert(pd, "Online verify found %llu %uk blocks out of sync!\n", bits,
		   1U << (v->shift - 10));
	drbd_helper_later(res, pd->dev, pd->conn, "out-of-sync");
}

/* Save and report the result, after the state change that ends the verify. */
void drbd_ov_done(struct drbd_peer_device *pd)
{
	if (drbd_volume_get_disk(pd->dev)) {
		drbd_bitmap_write(pd->dev);
		drbd_volume_put_disk(pd->dev);
	}
	log_end(pd);
}

/* The verify part of the resync work. @due: it is time for more requests. */
void drbd_ov_work(struct drbd_peer_device *pd, bool due)
{
	struct drbd_online_verify *ov = &pd->resync.verify;
	struct drbd_states *st = &pd->dev->res->st;
	enum drbd_repl repl;
	bool over;

	spin_lock_irq(&st->lock);
	repl = repl_of(pd);
	over = ov->over && !ov->outstanding;
	due = due && ov->asking;
	spin_unlock_irq(&st->lock);
	if (!drbd_repl_is_verify(repl))
		return;
	/* Ping first, so that our state does not overtake the results. */
	if (over && drbd_ping_peer(pd->conn) && drbd_verify_over(pd))
		drbd_ov_done(pd);
	if (over || repl != DRBD_R_VERIFY_S || !due || !drbd_volume_get_disk(pd->dev))
		return;
	ask(pd);
	drbd_volume_put_disk(pd->dev);
}

/* Fill in the verify progress for user space. */
void drbd_ov_fill(struct drbd_peer_device *pd, struct drbd_peer_device_state *to)
{
	const struct drbd_online_verify *ov = &pd->resync.verify;
	const struct drbd_verify *v = &ov->v;

	lockdep_assert_held(&pd->dev->res->st.lock);

	if (!ov->running)
		return;
	to->ov_start_sector = v->start;
	to->ov_stop_sector = v->stop;
	to->ov_left = v->left << (v->shift - SECTOR_SHIFT);
	to->ov_position = v->source ? v->position : v->capacity - min(v->capacity, to->ov_left);
	to->ov_skipped = v->skipped;
}

static void modify(struct drbd_resource *res, struct drbd_own_change *own, bool apply)
{
	const struct drbd_peer_device *pd = own->arg;
	struct drbd_state_pd *sp = drbd_states_pd(&res->st, pd->conn->node_id, pd->dev->volume);

	if (sp)
		sp->new.repl = DRBD_R_VERIFY_S;
}

/*
 * Returns the result of drbd_verify_ready(), or DRBD_SS_NOTHING_TO_DO after
 * changing the stop sector of a running verify.
 */
static int prepare(struct drbd_peer_device *pd, const struct drbd_verify_parms *parms,
		   bool differs)
{
	struct drbd_online_verify *ov = &pd->resync.verify;
	struct drbd_states *st = &pd->dev->res->st;
	struct drbd_verify_ready ready = {
		.algorithm = pd->conn->conf.verify_alg[0], .algorithm_differs = differs,
		.protocol = pd->conn->link.version, .repl = DRBD_R_OFF,
	};
	const struct drbd_state_pd *sp;
	int rv;

	spin_lock_irq(&st->lock);
	sp = drbd_states_pd(st, pd->conn->node_id, pd->dev->volume);
	if (sp) {
		ready.repl = sp->old.repl;
		ready.peer_disk = sp->old.disk;
		ready.disk = st->s.dev[drbd_states_dev(st, pd->dev->volume)].old.disk;
	}
	rv = drbd_verify_ready(&ready);
	if (!rv) {
		ov->to = parms->stop;
		if (parms->start != U64_MAX)
			ov->from = parms->start;
		/* Such a peer counts blocks from the start of the device. */
		if (ready.protocol < 90)
			ov->from = 0;
	} else if (ready.repl == DRBD_R_VERIFY_S && ov->running && parms->stop != U64_MAX) {
		drbd_verify_start_source(&ov->v, parms->stop, ready.protocol);
		rv = DRBD_SS_NOTHING_TO_DO;
	}
	spin_unlock_irq(&st->lock);
	return rv;
}

static int start(struct drbd_cmd *cmd, struct drbd_peer_device *pd,
		 const struct drbd_verify_parms *parms)
{
	struct drbd_connection *conn = pd->conn;
	struct drbd_resource *res = conn->res;
	struct drbd_own_change own = { .modify = modify, .arg = pd, .cause = "verify" };
	bool differs;
	int rv;

	mutex_lock(&res->conf);
	differs = strcmp(conn->conf.verify_alg, conn->algs.theirs);
	rv = prepare(pd, parms, differs);
	if (rv == -EINVAL) {
		drbd_cmd_text(cmd,
			      "Online verify refused: local verify-alg \"%s\" differs from peer verify-alg \"%s\"",
			      conn->conf.verify_alg, conn->algs.theirs);
		rv = DRBD_ERR_VERIFY_ALG;
	}
	mutex_unlock(&res->conf);
	if (rv)
		return rv;
	if (down_interruptible(&res->change))
		return DRBD_ERR_INTR;
	rv = drbd_change_cluster(res, &own);
	up(&res->change);
	if (rv < DRBD_SS_SUCCESS)
		drbd_change_refused(res, &own, rv, cmd);
	return rv;
}

/*
 * Start a verify, or change the stop sector of a running one. The caller holds
 * &drbd_resource.admin. Returns an &enum drbd_ret or &enum drbd_rv.
 */
int drbd_start_verify(struct drbd_cmd *cmd, const struct drbd_verify_parms *parms)
{
	struct drbd_peer_device *pd = cmd->peer_device;
	int rv;

	if (!drbd_volume_get_disk(pd->dev))
		return DRBD_ERR_NO_DISK;
	rv = start(cmd, pd, parms);
	drbd_volume_put_disk(pd->dev);
	return rv;
}
