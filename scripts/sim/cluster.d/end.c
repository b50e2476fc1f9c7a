// SPDX-License-Identifier: GPL-2.0-only
/* What follows the last step of a schedule: the faults end, and everything has to come to rest */
#include "world.h"

#include "meta/uuid_rules.h"
#include "resync/exchange_rules.h"
#include "state/quorum_rules.h"
#include "state/vector_rules.h"

static void unpause_job(struct life *life, void *force)
{
	struct view view = life->node->view;

	if (view.suspended_by_user && (!view.suspended_by_fault || view.connected == life->node->peers || force))
		ADMIN(life, 0, NONE, resume_io);
	for_each_volume(v)
		for_each_id(peer, view.vol[v].paused)
			ADMIN(life, v, peer, resume_sync);
}

static void disconnect_job(struct life *life, void *unused)
{
	for_each_id(peer, life->node->peers)
		ADMIN(life, NONE, peer, disconnect, true);
}

static void discard_job(struct life *life, void *winner)
{
	ADMIN(life, NONE, ((struct node *)winner)->id, connect, &(struct drbd_connect_parms){ .discard_my_data = true });
}

static void connect_job(struct life *life, void *peer)
{
	ADMIN(life, NONE, ((struct node *)peer)->id, connect, &(struct drbd_connect_parms){});
}

static void demote_job(struct life *life, void *force)
{
	node_demote(life, force);
}

static void set_redundancy(struct life *life, int disks)
{
	struct drbd_res_opts opts = { .quorum_min_redundancy = disks };
	struct drbd_option_change change = { .values = &opts };

	for (int i = 0; i < drbd_res_options.count; i++)
		if (!strcmp(drbd_res_options.options[i].name, "quorum-minimum-redundancy"))
			change.given = BIT_ULL(i);
	ADMIN(life, NONE, NONE, resource_options, &change);
}

static void force_job(struct life *life, void *unused)
{
	int rv, redundancy = world.res_opts.quorum_min_redundancy;
	bool lowered;

	judge_force(life->node);
	rv = ADMIN(life, NONE, NONE, primary, true);
	lowered = rv == DRBD_SS_NO_QUORUM && redundancy;
	if (lowered) {
		set_redundancy(life, 0);
		rv = ADMIN(life, NONE, NONE, primary, true);
	}
	if (succeeded(rv))
		app_read_back(life, 32);
	if (lowered) {
		node_demote(life, false);
		set_redundancy(life, redundancy);
	}
}

static void audit_job(struct life *life, void *unused)
{
	int rv = ADMIN(life, NONE, NONE, primary, false);

	if (succeeded(rv))
		app_read_back(life, 32);
	else if (!world.partial_mesh && !life->node->view.primaries)
		failure("no promotion at rest", "%s gets %d", life->name, rv);
}

static bool app_is_open(const struct life *life)
{
	for_each_volume(v)
		if (life->open[v])
			return true;
	return false;
}

static bool needs_adjust(const struct node *n)
{
	for_each_volume(v)
		if (!no_disk(n, v) && n->view.vol[v].disk == DRBD_D_DISKLESS)
			return true;
	return !n->life || !n->life->configured || n->view.standalone;
}

/* "Not guaranteed": only a replaced disk had the UUID of this diskless Secondary, which is not a peer of all others. */
static bool needs_restart(const struct node *n)
{
	if (!n->life || !n->life->configured || !n->diskless || n->view.primary || (n->peers | ID(n)) == world.nodes)
		return false;
	for_each_volume(v) {
		u64 exposed = uuids_of(n, v)->exposed;
		bool replaced = false, known = drbd_uuid_unset(exposed);

		for_each_member(m) {
			if (no_disk(m, v))
				continue;
			replaced |= m->replaced;
			known = known || m->view.vol[v].disk < DRBD_D_INCONSISTENT || drbd_uuid_known(uuids_of(m, v), exposed);
		}
		if (replaced && !known)
			return true;
	}
	return false;
}

/*
 * Blocks of a failed write are marked, and quorum-minimum-redundancy cannot spare a disk for their resync. A discard succeeds even if
 * it has failed on one disk.
 */
static bool resync_awaits_demotion(void)
{
	int needed = world.res_opts.quorum_min_redundancy, disks = 0;
	bool primary = false, failed = false;

	for_each_member(n) {
		disks += !n->diskless;
		primary |= n->view.primary && !n->diskless;
	}
	for_each_io(w)
		failed |= (!w->acked && w->kind != IO_READ) || w->kind == IO_DISCARD;
	if (needed == DRBD_QUORUM_MAJORITY)
		needed = disks / 2 + 1;
	return primary && failed && world.res_opts.quorum && needed >= disks && marked_sectors();
}

/* "Equal replicas": before protocol 120, a difference in marked blocks is only logged while there is a Primary. */
static bool difference_is_only_logged(void)
{
	bool primary = false, failed = false;

	for_each_member(n)
		primary |= n->view.primary;
	for_each_io(w)
		failed |= !w->acked && w->kind != IO_READ;
	return primary && failed && world.max_protocol > DRBD_PROTO_84_MAX && world.max_protocol < 120;
}

/* The operator's part. A Primary that has been overtaken cannot reconnect, and may need force. */
static void operate(bool keep_primary, bool force)
{
	judge_observe();
	for_each_member(n) {
		if (needs_adjust(n))
			node_power_on(n);
		for_each_volume(v) {
			if (!n->vol[v].outdated || n->view.connected != n->peers || job_pending(n->life))
				continue;
			n->vol[v].outdated = false;
			if (n->view.vol[v].disk == DRBD_D_OUTDATED)
				job_start(n->life, "disconnect", disconnect_job, NULL);
		}
		job_start(n->life, "resume", unpause_job, (void *)(long)(force && !n->view.primary));
		if (n->view.primary ? !keep_primary : n->life->ios || app_is_open(n->life))
			job_start(n->life, "secondary", demote_job, (void *)(long)(force && n->view.primary));
	}
}

/* This excuses nothing: no write may be missing afterwards. */
static void force_once(struct node *n)
{
	world.may_force = false;
	job_start(n->life, "primary", force_job, NULL);
	wait_for(why_busy, 60 * SEC);
}

/* As "All disks Outdated" in guarantees.rst says */
static void force_primary(void)
{
	struct node *chosen = NULL;
	int candidates = 0;

	for_each_member(n) {
		bool usable = true;

		for_each_volume(v)
			usable &= n->view.vol[v].disk >= DRBD_D_OUTDATED;
		if (usable && !draw(++candidates))
			chosen = n;
	}
	world.may_force = false;
	if (!chosen)
		return;
	say(1, "-- all disks are Outdated; n%d is promoted by force", chosen->id);
	force_once(chosen);
}

static u32 trusted[VOLUMES];	/* the last disks that a Primary has taken for UpToDate */

/* What the operator finds in the log of @n */
void note_state_change(struct node *n, const struct drbd_state_vector *s)
{
	for (unsigned int d = 0; d < s->ndev; d++) {
		enum drbd_disk was = s->dev[d].old.disk, is = s->dev[d].new.disk;
		u32 good = is == DRBD_D_UP_TO_DATE ? ID(n) : 0, sources = 0;
		struct replica *r = &n->vol[s->dev[d].volume];

		for (unsigned int c = 0; c < s->nconn; c++) {
			const struct drbd_pd_vals *pd = &drbd_state_pd(s, d, c)->new;

			good |= pd->disk == DRBD_D_UP_TO_DATE ? 1U << s->conn[c].node_id : 0;
			sources |= drbd_repl_is_target(pd->repl) ? 1U << s->conn[c].node_id : 0;
		}
		if (s->new.role == DRBD_ROLE_PRIMARY && good)
			trusted[s->dev[d].volume] = good;
		/* It may have adopted a UUID since the judge last saw it good. */
		if (was >= DRBD_D_CONSISTENT && is < DRBD_D_CONSISTENT)
			r->good_uuid = s->dev[d].current_uuid;
		if (max(was, is) <= DRBD_D_INCONSISTENT)
			continue;
		r->source = sources;
		r->passed_on = was == DRBD_D_UP_TO_DATE && is == DRBD_D_INCONSISTENT && r->io_error && !r->source;
	}
}

/* Has the disk of @n been good since it was created, and has no other one a later generation? */
static bool has_newest_uuid(const struct node *n, int vol)
{
	u64 uuid = uuids_of(n, vol)->current_uuid;

	for_each_member(m)
		if (!no_disk(m, vol) && !drbd_uuid_equal(uuids_of(m, vol)->current_uuid, uuid) && drbd_uuid_known(uuids_of(m, vol), uuid))
			return false;
	return n->vol[vol].last_good;
}

static bool goes_before(const struct node *a, const struct node *b, int vol)
{
	if (!(trusted[vol] & ID(a)) != !(trusted[vol] & ID(b)))
		return trusted[vol] & ID(a);
	if (a->vol[vol].passed_on != b->vol[vol].passed_on)
		return b->vol[vol].passed_on;
	return a->vol[vol].last_good > b->vol[vol].last_good;
}

/* "A resync without a good source": the disk to promote by force, if that is how @vol has lost its last good one */
static u32 disk_to_force(int vol)
{
	const struct node *best = NULL;
	u32 lost = 0, sources = 0;

	for_each_member(n) {
		const struct replica *r = &n->vol[vol];

		if (n->view.vol[vol].disk > DRBD_D_OUTDATED)
			return 0;
		if (no_disk(n, vol))
			continue;
		lost |= r->passed_on || !r->last_good ? ID(n) : 0;
		sources |= r->last_good ? r->source : 0;
		if (has_newest_uuid(n, vol) && (!best || goes_before(n, best, vol)))
			best = n;
	}
	return best && (best->vol[vol].passed_on || sources & lost) ? ID(best) : 0;
}

/* A promotion covers all volumes, so one node has to be right for each. All nodes are connected. */
static struct node *node_to_force(void)
{
	u32 nodes = world.nodes;
	bool needed = false;

	for_each_member(n)
		if (!n->life || !n->life->configured || n->view.connected != n->peers || needs_adjust(n))
			return NULL;
	for_each_volume(v) {
		u32 good = 0;

		for_each_member(n)
			good |= n->view.vol[v].disk == DRBD_D_UP_TO_DATE ? ID(n) : 0;
		needed |= !good;
		nodes &= good ?: disk_to_force(v);
	}
	return needed && nodes ? world.node[__ffs(nodes)] : NULL;
}

static const char *bits_class;
static char bits_detail[300];

/* Returns false if there is a split brain, or no good data. */
static bool come_to_rest(bool keep_primary, const char *when)
{
	const char *why = NULL;
	struct node *chosen;

	say(1, "-- %s", when);
	for (int round = 0; round < 7 && !world.split_brain; round++) {
		unsigned long changes = 0;
		int primaries = 0;

		/* A promotion that was still pending, across a partition, may have made a second Primary. */
		for_each_member(n) {
			primaries += n->view.primary;
			if (keep_primary && ((n->life && n->life->failed) || primaries > 1))
				return true;
		}
		for_each_member(n) {
			bool force = round >= 2 && judge_failed_last(n);

			if (keep_primary && (force || (round >= 2 && judge_must_demote(n))))
				return true;
			if (force && !primaries && !why_busy()) {
				say(1, "-- n%d is promoted by force", n->id);
				job_start(n->life, "primary", force_job, NULL);
				break;
			}
		}
		for_each_member(n)
			if (round >= 2 && needs_restart(n) && !job_pending(n->life)) {
				say(1, "-- n%d is restarted", n->id);
				job_start(n->life, "down", node_down, NULL);
				wait_for(why_busy, 60 * SEC);
			}
		operate(keep_primary, round >= 2);
		why = wait_for(why_not_at_rest, round < 6 ? 8 * SEC : 60 * SEC);
		if (world.ruined && round >= 3)
			return false;
		if (why)
			continue;
		for_each_member(n)
			changes += n->view.changes;
		sim_sleep(2 * SEC);
		judge_wait_for_backlog();
		why = why_not_at_rest();
		for_each_member(n)
			changes -= n->view.changes;
		if (!why && !changes)
			break;
		why = why ?: UNREST("no rest: states keep changing", "although all is in sync");
	}
	if (world.split_brain || world.ruined)
		return false;
	if (why && !why_not_connected() && judge_needs_force()) {
		if (!world.may_force)
			failure("no rest: it takes primary --force", "all disks are Outdated (%s)", when);
		if (keep_primary)
			return true;
		force_primary();
		return come_to_rest(false, "after primary --force");
	}
	chosen = why && world.may_force && !why_busy() ? node_to_force() : NULL;
	if (chosen) {
		if (keep_primary)
			return true;
		say(1, "-- no resync has a source; n%d is promoted by force", chosen->id);
		force_once(chosen);
		return come_to_rest(false, "after primary --force");
	}
	if (!why && keep_primary && resync_awaits_demotion())
		return true;
	/* Wrong data is the worse fault. */
	for (struct repair repair = {}; (!why || !why_not_in_sync()) && !judge_at_rest(why ? NULL : &repair);) {
		if (keep_primary && difference_is_only_logged())
			return true;
		sim_sleep(2 * SEC);
		why = wait_for(why_not_at_rest, 60 * SEC);
	}
	if (why)
		unrest_failure(why, when);
	/* That is harmless by comparison, and must not hide what else is wrong. */
	if (!bits_class) {
		bits_class = wait_for_recheck();
		snprintf(bits_detail, sizeof(bits_detail), "%s (%s)", unrest, when);
		if (bits_class && verbose)
			say_line("judge: %s: %s", bits_class, bits_detail);
	}
	return true;
}

static struct node *winner, *victim;

/* Was the victim on the side of the winner? It may stay Outdated until it meets the others; see "Fencing with more than two disks". */
static bool stays_fenced(int vol)
{
	return world.net_conf.fencing_policy && victim->view.vol[vol].disk == DRBD_D_OUTDATED && victim->view.connected != victim->peers &&
	       drbd_uuid_equal(disk_current_uuid(victim, vol), disk_current_uuid(winner, vol));
}

static const char *why_not_discarded(void)
{
	judge_observe();
	for_each_volume(v)
		if (winner->view.vol[v].repl[victim->id] != DRBD_R_ESTABLISHED ||
		    victim->view.vol[v].repl[winner->id] != DRBD_R_ESTABLISHED ||
		    (!no_disk(victim, v) && victim->view.vol[v].disk != DRBD_D_UP_TO_DATE && !stays_fenced(v)))
			return UNREST("discard-my-data does not end a split brain", "n%d/%d against n%d", victim->id, v,
				      winner->id);
	return NULL;
}

/* A node whose disconnect waits for another command reports the split brain again. That must not end the wait. */
static const char *why_still_busy(void)
{
	world.split_brain = false;
	return why_busy();
}

/* Until the handlers of the old connection have ended, connect is refused. They may still report the same split brain. */
static const char *why_not_apart(void)
{
	judge_observe();
	world.split_brain = false;
	if (winner->view.standalone & BIT(victim->id) && victim->view.standalone & BIT(winner->id))
		return NULL;
	return UNREST("disconnect does not end in StandAlone", "n%d and n%d", victim->id, winner->id);
}

/* Was the victim on the side of the winner? The two may refuse to make up a quorum until a disk that has left them behind is discarded. */
static bool awaits_other_side(u32 victims_to_come)
{
	bool refused = false;

	for_each_volume(v) {
		u64 uuid = disk_current_uuid(winner, v);

		if (no_disk(victim, v) || !drbd_uuid_equal(disk_current_uuid(victim, v), uuid))
			return false;
		for_each_id(id, winner->view.vol[v].quorum ? 0 : victims_to_come)
			refused |= !no_disk(world.node[id], v) && !drbd_uuid_equal(disk_current_uuid(world.node[id], v), uuid);
	}
	return refused && world.res_opts.quorum && !(winner->view.connected & ID(victim));
}

/* As split-brain.rst says; all other disks are victims. Returns false if no node has good data on all volumes. */
static bool resolve_split_brain(void)
{
	int candidates = 0;
	u32 disks = 0;
	const char *why;

	if (world.ruined || world.partial_mesh)
		return false;
	for (int round = 0; round < 2; round++) {
		u32 demoted = 0;

		judge_observe();
		for_each_member(n) {
			demoted |= n->view.primary ? ID(n) : 0;
			job_start(n->life, "secondary", demote_job, (void *)(long)n->view.primary);
			job_start(n->life, "disconnect", disconnect_job, NULL);
			job_start(n->life, "resume", unpause_job, NULL);
		}
		sim_sleep(5 * SEC);
		why = wait_for(why_still_busy, 60 * SEC);
		/* A promotion that was still running has left a Primary without peers. The second round demotes it. */
		for_each_member(n)
			if (!round && n->view.primary && !(demoted & ID(n)))
				why = NULL;
		if (why)
			unrest_failure(why, "after a split brain");
	}
	judge_observe();
	for_each_member(n) {
		bool usable = true;

		if (!n->life || !n->life->configured)
			return false;
		if (n->diskless)
			continue;
		disks |= ID(n);
		for_each_volume(v) {
			if (!no_disk(n, v) && n->view.vol[v].disk < DRBD_D_INCONSISTENT)
				return false;
			usable &= n->view.vol[v].disk == DRBD_D_UP_TO_DATE;
		}
		if (usable && !draw(++candidates))
			winner = n;
	}
	if (!winner)
		return false;
	say(1, "-- the split brain is resolved in favor of n%d", winner->id);
	judge_discard(ID(winner));
	for_each_id(id, disks & ~ID(winner)) {
		victim = world.node[id];
		why = wait_for(why_not_apart, 60 * SEC);
		if (why)
			unrest_failure(why, "after a split brain");
		job_start(victim->life, "connect", discard_job, winner);
		job_start(winner->life, "connect", connect_job, victim);
		why = wait_for(why_not_discarded, 30 * SEC);
		disks &= ~ID(victim);
		if (why && !awaits_other_side(disks & ~ID(winner)))
			unrest_failure(why, "all are Secondary");
	}
	if (come_to_rest(false, "the split brain is resolved"))
		return true;
	if (world.split_brain)
		failure("a split brain returns", "after all disks were resynced from n%d", winner->id);
	return false;
}

static const char *why_not_gone(void)
{
	struct life *life;

	list_for_each_entry(life, &world.lives, list)
		if (!life->gone)
			return UNREST("teardown hangs", "%s, in %s", life->name, job_pending(life) ?: "a forced command");
	return NULL;
}

/* A promotion outdates the disks that the node has no link to, which may leave too few for any request. */
static bool may_lack_redundancy(const struct node *n)
{
	for_each_member(other)
		if (other != n && !other->diskless && !(n->peers & BIT(other->id)))
			return world.res_opts.quorum_min_redundancy;
	return false;
}

static void expel_job(struct life *life, void *left)
{
	disconnect_job(life, NULL);
	*(u32 *)left &= ~ID(life->node);
}

/* The teardown would hide a hang that only a forced detach or a signal ends. */
static void expel_hostile_peers(void)
{
	static u32 left;
	u64 end = sim_now() + 120 * SEC;

	for_each_member(n) {
		left |= n->life ? ID(n) : 0;
		if (n->life)
			job_start(n->life, "disconnect", expel_job, &left);
	}
	for (; left; sim_sleep(100 * MSEC)) {
		for_each_member(n)
			left &= n->life ? ~0U : ~ID(n);
		if (left && sim_now() > end)
			failure("disconnect --force hangs", "on the nodes 0x%x", left);
	}
}

static void finish(void)
{
	int primaries = 0, pick = draw(hweight32(world.nodes));
	bool hostile = world.hostile, stale = false, apart = false, fine;
	const char *why;

	world.nomem = 0;
	for_each_member(n) {
		n->hangs_until = n->refuses_until = n->stuck_helper[0] = n->fence_exit = 0;
		for_each_id(peer, n->peers)
			net_throttle(n->id, peer, 0, 0);
		for_each_id(peer, n->peers)
			for (int stream = 0; stream < 2; stream++)
				net_stall(n->id, peer, stream, 0);
		for_each_volume(v) {
			memset(n->vol[v].armed, 0, sizeof(n->vol[v].armed));
			n->vol[v].pool = POOL_FREE;
		}
	}
	world_heal();
	wait_for(why_busy, 5 * SEC);
	judge_observe();
	for_each_member(n) {
		primaries += n->view.primary;
		stale |= n->view.primary && judge_is_stale(n);
		apart |= n->view.connected != n->peers;
	}
	/* If the schedule has resolved it, the disks must be equal in the end. */
	if (world.split_brain && !apart) {
		judge_discard(world.nodes);
		world.split_brain = false;
	}
	world.hostile = 0;
	if (hostile)
		expel_hostile_peers();
	fine = !hostile;
	if (fine && primaries == 1 && !stale && !world.partial_mesh)
		fine = come_to_rest(true, "the faults have ended; the Primary stays");
	fine = fine && come_to_rest(false, "the faults have ended; all are Secondary");
	if (world.split_brain) {
		/* Each side finishes its resyncs. With protocol A, a completed write may not have reached any disk yet. */
		sim_sleep(21 * SEC);
		judge_wait_for_backlog();
		for (struct repair repair = {}; !judge_each_side_equal(&repair);)
			sim_sleep(2 * SEC);
		if (!world.discarded)
			judge_both_sides_kept();
		fine = resolve_split_brain();
	}
	for_each_member(n) {
		if (!fine || pick-- > 0 || may_lack_redundancy(n))
			continue;
		say(1, "-- n%d reads back", n->id);
		job_start(n->life, "primary", audit_job, NULL);
		why = wait_for(why_busy, 60 * SEC);
		if (why)
			unrest_failure(why, "reading back");
		pick = DRBD_NODES;
	}
	say(1, "-- the end");
	for_each_member(n) {
		if (fine && n->life && draw(2)) {
			job_start(n->life, "down", node_down, NULL);
			why = wait_for(why_busy, 90 * SEC);
			if (why)
				unrest_failure(why, "at the end");
		}
	}
	world.ruined = "the schedule has ended";
	world_blackout();
	world.split_brain = false;
	why = wait_for(why_not_gone, 120 * SEC);
	if (why)
		unrest_failure(why, "at the end");
}

void schedule_end(void)
{
	finish();
	world.count[N_SECONDS] = sim_now() / SEC;
	/* Handlers of deleted resources */
	sim_sleep(10 * SEC + 50 * world.helper_latency + 2 * world.helper_minimum);
	net_exit();
	sim_unload_driver();
	if (sim_leaks(verbose ? stdout : NULL))
		failure("memory leak", "%zu bytes", sim_allocated_bytes());
	if (bits_class)
		failure(bits_class, "%s", bits_detail);
}
