// SPDX-License-Identifier: GPL-2.0-only
/*
 * The judge: Documentation/admin-guide/blockdev/drbd/guarantees.rst as a program
 *
 * It knows requests and their results, the states that the tools would show, the contents of the disks, and which faults
 * there were. It knows nothing of bitmaps or packets, and of UUIDs only what "Tracking" and "All disks Outdated" say.
 * Each excuse is a condition of that page.
 */
#include "judge.h"

#include "meta/meta.h"
#include "meta/uuid_rules.h"
#include "resync/exchange_rules.h"
#include "state/device.h"
#include "state/quorum_rules.h"

static bool diverged[VOLUMES];	/* two nodes were written independently, and were allowed to be */
bool new_generation_lost;	/* a Primary crashed in its first requests after a change of state; see also the next */
u32 unsent_uuid;		/* Primaries that crashed, even if idle, with a stored UUID that an UpToDate peer had not stored */
static bool in_minority[VOLUMES];	/* at most half of the disks have a write, and its other voters may forget it; see note_vote() */
static u64 untold[VOLUMES][DRBD_NODES];	/* the generation of such a write, until it has reached this detached voter */
static bool used_in_minority[VOLUMES];	/* likewise for any request, completed or not, which is enough to start a generation */
static bool forked[VOLUMES];	/* a stale node has started a generation too; only a split brain is excused by that */
static u32 cut_off[VOLUMES];	/* nodes that a Primary is going to leave behind, as it was writing when their link failed */
static u32 failed_without[VOLUMES];	/* nodes that a Primary has left behind when its disk failed, even if idle; including itself */
static const char resolved_away[] = "a split brain was resolved";
static const char *unguarded;	/* why quorum or fencing cannot keep an old node from taking over any more */

/* A clock that orders all that the judge sees, even within one instant. */
u64 moment(void)
{
	static u64 now;

	return ++now;
}

void judge_ruin(const char *why)
{
	if (world.ruined)
		return;
	say(1, "judge: nothing is promised from here on: %s", why);
	world.ruined = why;
	world.count[N_RUINED]++;
}

/* Does the configuration promise that a node with old data does not take over? */
static bool guarded(void)
{
	int quorum = world.res_opts.quorum, redundancy = world.res_opts.quorum_min_redundancy, disks = 0;

	for_each_member(n)
		disks += !n->diskless;
	/* "Quorum": these fall as nodes leave, down to one disk. */
	if (redundancy == DRBD_QUORUM_MAJORITY || redundancy == DRBD_QUORUM_ALL)
		redundancy = 1;
	for_each_volume(v)
		for_each_member(n)
			if ((in_minority[v] || untold[v][n->id]) && redundancy <= disks / 2)
				return false;
	if (unguarded || world.partial_mesh)
		return false;
	if (quorum > disks / 2)
		return true;
	/* A node without a disk cannot be outdated. */
	return world.net_conf.fencing_policy == DRBD_FENCING_RESOURCE_AND_STONITH && disks == hweight32(world.nodes);
}

/* ---- what a sector may hold ---- */

bool covers(const struct io *io, int vol, u64 sector)
{
	return io->vol == vol && sector >= io->sector && sector < io->sector + io->count;
}

static bool precedes(const struct io *a, const struct io *b)
{
	return a->end && a->end < b->start;
}

/* A discard promises nothing about what is read afterwards. */
static bool must_survive(const struct io *io)
{
	return io->acked && !io->excuse && (io->kind == IO_WRITE || io->kind == IO_ZERO);
}

/* Is @stamp the result of @w, or of a write that may have come after it? */
static bool as_new_as(u32 stamp, u64 sector, const struct io *w)
{
	static const struct io *last;	/* the search is slow, and mostly ends as for the sector before */

	if (stamp != STAMP_ZERO)
		return stamp <= n_ios && covers(ios[stamp - 1], w->vol, sector) && !precedes(ios[stamp - 1], w);
	if (last && covers(last, w->vol, sector) && !precedes(last, w))
		return true;
	for_each_io(io) {
		if ((io->kind == IO_ZERO || io->kind == IO_DISCARD) && covers(io, w->vol, sector) && !precedes(io, w)) {
			last = io;
			return true;
		}
	}
	return false;
}

static const char *stamp_text(u32 stamp)
{
	return stamp == STAMP_ZERO ? "zeroes" : stamp == STAMP_GARBAGE ? "garbage" :
	       stamp > n_ios ? "what was on a disk before DRBD" : io_text(ios[stamp - 1]);
}

/* The first sector of @w that is older on the disk of @n, or NONE */
static s64 first_missing(const struct node *n, const struct io *w, bool stable)
{
	for (u64 sector = w->sector; sector < w->sector + w->count; sector++)
		if (!as_new_as(disk_stamp(n->vol[w->vol].data, sector, stable), sector, w))
			return sector;
	return NONE;
}

static bool has(const struct node *n, const struct io *w)
{
	return !no_disk(n, w->vol) && first_missing(n, w, false) == NONE;
}

static bool has_zeroes(const struct node *n, const struct io *w)
{
	for (u64 sector = w->sector; sector < w->sector + w->count; sector++)
		if (disk_stamp(n->vol[w->vol].data, sector, false) == STAMP_ZERO)
			return true;
	return false;
}

static void expect_on(const struct node *n, const struct io *w, bool stable, const char *class, const char *when)
{
	s64 sector = first_missing(n, w, stable);

	if (sector != NONE)
		failure(class, "%s, sector %lld of UpToDate n%d/%d has %s%s instead of %s", when, sector, n->id, w->vol,
			stamp_text(disk_stamp(n->vol[w->vol].data, sector, stable)), stable ? " on stable storage" : "",
			io_text(w));
}

/* ---- who has current data ---- */

bool good(const struct node *n, int vol)
{
	return n->view.vol[vol].disk == DRBD_D_UP_TO_DATE && !n->vol[vol].faulty;
}

/* As @n sees it */
static bool replicates_to(const struct node *n, int vol, int peer)
{
	const struct volume_view *v = &n->view.vol[vol];

	return v->repl[peer] >= DRBD_R_ESTABLISHED && v->peer_disk[peer] == DRBD_D_UP_TO_DATE;
}

/* Its own disk and those of its peers, if both sides know them to be UpToDate */
u32 good_disks_of(const struct node *n, int vol)
{
	u32 nodes = good(n, vol) ? ID(n) : 0;

	for_each_id(peer, n->view.connected)
		if (replicates_to(n, vol, peer) && good(world.node[peer], vol) && net_alive_since(n, world.node[peer]))
			nodes |= 1U << peer;
	return nodes;
}

/* Has a Primary written without the disks that @n would use? */
static bool stale(const struct node *n, int vol)
{
	if (n->view.vol[vol].disk > DRBD_D_INCONSISTENT && n->vol[vol].behind)
		return true;
	for_each_id(peer, n->view.vol[vol].disk == DRBD_D_UP_TO_DATE ? 0 : n->view.connected)
		if (replicates_to(n, vol, peer) && world.node[peer]->vol[vol].behind)
			return true;
	return false;
}

bool judge_is_stale(const struct node *n)
{
	for_each_volume(v)
		if (stale(n, v) || diverged[v])
			return true;
	return n->life->overtaken;
}

static bool majority_of_disks(int vol, u32 nodes)
{
	int balance = 0;

	for_each_member(n)
		balance += no_disk(n, vol) ? 0 : nodes & ID(n) ? 1 : -1;
	return balance > 0;
}

/* Unlike uuids_of(), this is no point of preemption. */
static const struct drbd_device *device_of(const struct node *n, int vol)
{
	const struct gendisk *disk = n->life ? sim_minor_disk(minor_of(n->life, vol)) : NULL;

	return disk ? disk->private_data : NULL;
}

u64 current_uuid_of(const struct node *n, int vol)
{
	const struct drbd_device *dev = device_of(n, vol);

	return dev ? dev->uuids.current_uuid : 0;
}

static u64 exposed_uuid_of(const struct node *n, int vol)
{
	const struct drbd_device *dev = device_of(n, vol);

	return dev ? dev->uuids.exposed : 0;
}

/* Could the superblock record that the node goes on without this disk? What it does record is up to the driver. */
void judge_metadata_write(struct node *n, int vol, s64 sector, bool ok)
{
	const struct drbd_device *dev = device_of(n, vol);
	const struct drbd_state_vector *s;

	if (!dev || !dev->backing || sector != dev->backing->area.superblock)
		return;
	s = &dev->res->st.s;
	for (unsigned int d = 0; d < s->ndev; d++)
		if (s->dev[d].volume == vol)
			n->vol[vol].detach_stored = ok && s->quorum_on && !dev->res->going_down && !dev->backing->aborted &&
						    (s->dev[d].old.disk == DRBD_D_DETACHING || s->dev[d].old.disk == DRBD_D_FAILED);
}

/* "Quorum": @voter has voted for a write of @n that it does not store. That is safe if it is detached, and its disk says so. */
static void note_vote(const struct node *n, int vol, const struct node *voter)
{
	if (majority_of_disks(vol, good_disks_of(n, vol)))
		return;
	if (voter->life && voter->view.vol[vol].disk == DRBD_D_DISKLESS && voter->vol[vol].detach_stored)
		untold[vol][voter->id] = exposed_uuid_of(n, vol);
	else
		in_minority[vol] = true;
}

static void track_who_is_told(int vol)
{
	for_each_member(n)
		if (drbd_uuid_equal(untold[vol][n->id], exposed_uuid_of(n, vol)))
			untold[vol][n->id] = 0;
}

/*
 * A disk is held to the data of a current peer while the two take each other for UpToDate. But it has only caught up once it is in
 * the generation of that peer. If they part before that, it is still behind.
 */
static void track_who_is_behind(int vol)
{
	u32 current_disks = 0;

	for_each_member(n)
		n->vol[vol].behind |= n->vol[vol].catching_up;
	for_each_member(n) {
		if (!n->vol[vol].behind || !good(n, vol))
			continue;
		for_each_id(peer, n->view.connected) {
			struct node *m = world.node[peer];

			/* Across a cut, they only see each other as they were before. */
			if (m->vol[vol].behind || !(good_disks_of(m, vol) & ID(n)) || !(good_disks_of(n, vol) & ID(m)) || net_is_cut(n, m))
				continue;
			n->vol[vol].behind = false;
			n->vol[vol].catching_up = m->vol[vol].catching_up ||
						  !drbd_uuid_equal(current_uuid_of(n, vol), current_uuid_of(m, vol));
			if (!n->vol[vol].catching_up)
				break;
		}
	}
	for_each_member(p) {
		if (!p->view.primary || !p->life->used[vol])
			continue;
		for_each_member(n)
			if (n == p ? p->view.vol[vol].disk != DRBD_D_UP_TO_DATE :
			    !replicates_to(p, vol, n->id) || (n->view.primary && !(n->view.connected & ID(p))))
				n->vol[vol].behind = !no_disk(n, vol);
	}
	for_each_member(n)
		if (good(n, vol) && !n->vol[vol].behind)
			current_disks |= ID(n);
	if (majority_of_disks(vol, current_disks))
		memset(untold[vol], 0, sizeof(untold[vol]));
	in_minority[vol] &= !majority_of_disks(vol, current_disks);
	used_in_minority[vol] &= !majority_of_disks(vol, current_disks);
}

/* ---- excuses ---- */

static void excuse(struct io *w, const char *why)
{
	say(1, "judge: %s may be lost: %s", io_text(w), why);
	world.count[N_EXCUSED] += !w->excuse;
	w->excuse = why;
}

static bool writer_gone(const struct io *w)
{
	return w->life->dead || w->life->tenure != w->tenure;
}

static const char not_received[] = "the protocol is not C, and a peer did not get it";

/* "Recovery": the others may go on without such a write, but its writer does not go back to older data. */
static bool binds_writer(const struct io *w)
{
	return w->excuse == not_received && !writer_gone(w);
}

static bool writer_replaced(const struct io *w)
{
	for_each_member(n)
		if (n != w->life->node && n->view.primary && n->life->tenure_start > w->end && !(n->view.connected & ID(w->life->node)))
			return !world.dual;
	return false;
}

/* Protocols A and B complete a write that a peer does not have yet. */
static bool never_arrived(const struct io *w)
{
	const struct node *writer = w->life->node;
	bool taken_over = false, mirrored = false;

	for_each_member(n)
		taken_over |= n != writer && n->view.primary;
	/* A peer with protocol C has it, and no node with a weaker protocol takes over. */
	for_each_member(n) {
		bool sync = link_conf(writer->id, n->id).wire_protocol == DRBD_PROTOCOL_C;

		if (n != writer && !sync && n->view.primary) {
			mirrored = false;
			break;
		}
		mirrored |= n != writer && sync && w->expected & ~w->failing & ID(n);
	}
	if (mirrored)
		return false;
	if (!taken_over && !writer_gone(w) && good(writer, w->vol))
		return false;
	for_each_id(id, w->expected | (PROTOCOL == DRBD_PROTOCOL_A ? w->offered & ~ID(writer) : 0)) {
		const struct node *n = world.node[id];
		u64 since = net_alive_since(writer, n), sent = w->split ? w->start : w->end;
		/* The fault may have begun before the write, and only fail the disk now. */
		bool failed = w->failing & ID(n) && n->view.vol[w->vol].disk == DRBD_D_FAILED;

		if ((failed || n->vol[w->vol].hit > w->start || (PROTOCOL == DRBD_PROTOCOL_A && (!since || since > sent))) &&
		    !has(n, w))
			return true;
	}
	return false;
}

/* With protocols A and B, the last UpToDate disk of a Primary without a good one may fail before it has stored a write. */
static bool failed_before_stored(const struct io *w)
{
	const struct node *writer = w->life->node;
	bool all = w->expected && !(w->offered & ID(writer));

	if (PROTOCOL == DRBD_PROTOCOL_C)
		return false;
	for_each_id(id, w->expected) {
		const struct node *n = world.node[id];
		bool failed = n->view.vol[w->vol].disk <= DRBD_D_FAILED && !has(n, w);

		if (failed && n->life && (w->failing & ID(n) || n->vol[w->vol].hit > w->start) && !writer_gone(w) &&
		    replicates_to(writer, w->vol, id) && !good_disks_of(writer, w->vol) &&
		    link_conf(writer->id, id).wire_protocol != DRBD_PROTOCOL_C)
			return true;
		all &= failed && w->failing & ID(n);
	}
	return all && PROTOCOL == DRBD_PROTOCOL_A;
}

/* With protocol B, a Primary that has lost all good disks may go on with one that has crashed or failed before it stored a write. */
static bool may_return_without(const struct io *w)
{
	const struct node *writer = w->life->node;

	if (PROTOCOL != DRBD_PROTOCOL_B || writer_gone(w) || good_disks_of(writer, w->vol))
		return false;
	if (binds_writer(w))
		return true;
	/* It has acknowledged the write, but was lost before that completed. */
	for_each_id(id, w->offered & w->received & ~w->expected)
		if (world.node[id]->vol[w->vol].hit > w->start && !has(world.node[id], w) &&
		    drbd_uuid_equal(disk_current_uuid(world.node[id], w->vol), uuids_of(writer, w->vol)->exposed))
			return true;
	return false;
}

static bool is_target(enum drbd_repl repl)
{
	return repl == DRBD_R_SYNC_TARGET || repl == DRBD_R_PAUSED_SYNC_T;
}

/* The disks that serve the reads of @n */
static u32 disks_below(const struct node *n, int vol)
{
	return good(n, vol) ? ID(n) : good_disks_of(n, vol);
}

/* Has only a crashed Primary lost @w, and is it unable to undo that on its peers? */
static bool outlives_writer(struct io *w)
{
	const struct node *writer = w->life->node;

	if (w->dropped != ID(writer) || !w->mirrors)
		return false;
	for_each_id(id, w->mirrors) {
		const struct replica *r = &world.node[id]->vol[w->vol];

		w->mirrors_yield |= world.node[id]->view.vol[w->vol].disk <= DRBD_D_NEGOTIATING || r->faulty || r->outdated ||
				    link_conf(writer->id, id).wire_protocol != DRBD_PROTOCOL_C;
	}
	for_each_id(id, writer->view.connected & ~w->mirrors)
		w->mirrors_yield |= is_target(world.node[id]->view.vol[w->vol].repl[writer->id]);
	if (writer->view.vol[w->vol].disk == DRBD_D_DISKLESS)
		return true;
	for_each_member(n)
		if (n->view.primary && disks_below(n, w->vol) & ID(writer))
			return false;
	for_each_id(id, w->mirrors)
		if (world.node[id]->vol[w->vol].took_over > w->end)
			return true;
	return !w->mirrors_yield && !(w->offered & ~(w->mirrors | ID(writer))) && world.max_protocol >= 120;
}

static void find_excuses(bool power_failure)
{
	for_each_io(w) {
		bool reachable = false;

		if (must_survive(w) && PROTOCOL != DRBD_PROTOCOL_C && never_arrived(w)) {
			excuse(w, not_received);
			diverged[w->vol] |= !guarded();
		}
		if (!must_survive(w) && !binds_writer(w))
			continue;
		if (may_return_without(w)) {
			excuse(w, "the protocol is B, a peer did not store it, and the Primary has no good disk left");
			continue;
		}
		if (failed_before_stored(w)) {
			excuse(w, "the protocol is not C, and the last good disk below the Primary failed before it stored it");
			continue;
		}
		/* A resync from such a disk passes the loss on. */
		for_each_id(id, w->dropped)
			for_each_id(peer, world.node[id]->view.connected & ~w->offered)
				if (is_target(world.node[peer]->view.vol[w->vol].repl[id]) && !has(world.node[id], w))
					w->dropped |= 1U << peer;
		for_each_id(id, w->dropped)
			if (has(world.node[id], w))
				w->dropped &= ~(1U << id);
		if (!w->dropped || (w->flushed && (PROTOCOL == DRBD_PROTOCOL_C || w->dropped == ID(w->life->node))))
			continue;
		if (outlives_writer(w))
			continue;
		for_each_id(id, good_disks_of(w->life->node, w->vol))
			reachable |= has(world.node[id], w);
		if (writer_gone(w) || writer_replaced(w) || (power_failure && !reachable))
			excuse(w, "it was not flushed, and a disk lost its cache");
	}
}

/* A volume that does not exist has none, like one that was just created. */
const struct drbd_uuids *uuids_of(const struct node *n, int vol)
{
	static const struct drbd_uuids none;
	struct drbd_device *dev = n->life && n->life->res ? xa_load(&n->life->res->devices, vol) : NULL;

	return dev ? &dev->uuids : &none;
}

/* Has this Primary left all other disks behind? It may have done so while a request that is to fail was on its disk. */
static bool has_newest_alone(const struct node *n, int vol)
{
	for_each_member(m)
		if (m != n && !no_disk(m, vol) &&
		    (n->view.connected & ID(m) ? replicates_to(n, vol, m->id) : !uuids_of(n, vol)->slots[m->id].uuid))
			return false;
	return n->view.primary;
}

static u32 raised[ARRAY_SIZE(forked)];	/* nodes promoted from Consistent since the cluster was last whole */
static u32 raised_without[ARRAY_SIZE(forked)];	/* those that such a promotion has left behind */

static bool sees_data(const struct node *n, int vol)
{
	for_each_id(peer, n->view.connected)
		if (replicates_to(n, vol, peer))
			return true;
	return n->view.vol[vol].disk == DRBD_D_UP_TO_DATE;
}

static void observe_volume(struct node *n, int v)
{
	const struct volume_view *view = &n->view.vol[v];
	struct replica *r = &n->vol[v];

	r->failed_last |= r->faulty && r->io_error && r->up_to_date && view->disk == DRBD_D_INCONSISTENT && has_newest_alone(n, v);
	failed_without[v] |= r->up_to_date && n->view.primary && view->disk == DRBD_D_FAILED && good_disks_of(n, v) ? ~n->view.connected : 0;
	r->up_to_date = view->disk == DRBD_D_UP_TO_DATE;
	r->detach_stored &= view->disk < DRBD_D_NEGOTIATING;
	r->failed_last &= !r->up_to_date;
	if (view->disk <= DRBD_D_INCONSISTENT && view->disk != DRBD_D_ATTACHING && view->disk != DRBD_D_NEGOTIATING)
		r->faulty = false;
	/* The promotion of a Consistent disk starts a generation without any request. */
	if (r->consistent && n->view.primary && !r->primary && view->disk == DRBD_D_UP_TO_DATE && !guarded()) {
		forked[v] |= stale(n, v) || raised[v] & ~ID(n);
		raised[v] |= ID(n);
		raised_without[v] |= ~(n->view.connected | ID(n));
	}
	r->consistent = view->disk == DRBD_D_CONSISTENT;
	r->primary = n->view.primary;
	r->lowered |= r->good_since && (view->disk == DRBD_D_OUTDATED || view->disk == DRBD_D_INCONSISTENT);
	r->good_since = good(n, v) ? r->good_since ?: moment() : 0;
	r->no_quorum_since = view->quorum ? 0 : r->no_quorum_since ?: sim_now() + 1;
	r->no_data_since = PROTOCOL == DRBD_PROTOCOL_A && n->view.primary && !sees_data(n, v) ? r->no_data_since ?: sim_now() + 1 : 0;
}

/* No barrier will come any more for the last writes of @peer. */
static void check_last_epoch(const struct node *n, int peer)
{
	for_each_io(w) {
		const struct replica *r = &n->vol[w->vol];

		if (w->life->node->id != peer || w->kind != IO_WRITE || r->faulty || r->hit > w->start ||
		    n->view.vol[w->vol].disk <= DRBD_D_INCONSISTENT)
			continue;
		for (u64 at = w->sector; covers(w, w->vol, at); at++)
			if (disk_stamp(r->data, at, false) == w->id && disk_stamp(r->data, at, true) != w->id)
				failure("last epoch not flushed", "n%d has closed its connection to n%d, and has %s in its cache only",
					n->id, peer, io_text(w));
	}
}

static u64 generation[1 << 16];	/* by request: the UUID that its writer exposed when it completed */

/* A disk that claims the generation of a write, or a later one, has that write. */
static void check_tracked(const struct io *w)
{
	u64 uuid = generation[w->id];

	if (PROTOCOL != DRBD_PROTOCOL_C || !must_survive(w) || !uuid || w->dropped || diverged[w->vol] || world.dual)
		return;
	for_each_member(n) {
		const struct drbd_uuids *ids;
		s64 at;

		if (no_disk(n, w->vol) || n->view.vol[w->vol].disk != DRBD_D_UP_TO_DATE)
			continue;
		/* An aborted write may have got there; it takes a resync to repair that. */
		at = first_missing(n, w, false);
		if (at == NONE || disk_stamp(n->vol[w->vol].data, at, false) == STAMP_GARBAGE)
			continue;
		ids = uuids_of(n, w->vol);
		if (drbd_uuid_equal(ids->current_uuid, n->vol[w->vol].restored_uuid) || n->vol[w->vol].losing_cache)
			continue;
		/* As after a crash, such a disk keeps its UUID, and can resync others to that. A later generation has the write. */
		if (w->flush_failed && drbd_uuid_equal(ids->current_uuid, uuid))
			continue;
		if (drbd_uuid_equal(ids->current_uuid, uuid) || drbd_uuid_in_history(ids->history, uuid))
			expect_on(n, w, false, "write not tracked", "in its generation");
	}
}

/* If one volume lacks quorum, requests may fail on all. */
static u32 servers_of(const struct node *n, int vol)
{
	for_each_volume(v)
		if (!n->view.primary || !n->view.vol[v].quorum)
			return 0;
	return good_disks_of(n, vol);
}

static bool all_in_one_generation(void)
{
	for_each_member(n)
		if (!n->life || !n->life->configured || n->view.connected != n->peers)
			return false;
	for_each_member(n)
		for_each_volume(v) {
			if (!no_disk(n, v) && !good(n, v))
				return false;
			for_each_id(peer, n->peers) {
				const struct node *m = world.node[peer];

				if (n->view.vol[v].repl[peer] != DRBD_R_ESTABLISHED || net_is_cut(n, m))
					return false;
				if (!no_disk(m, v) && (!replicates_to(n, v, peer) ||
				    (!no_disk(n, v) && !drbd_uuid_equal(current_uuid_of(n, v), current_uuid_of(m, v)))))
					return false;
			}
		}
	return !net_loss_unnoticed();
}

/* What happened before the cluster was whole again excuses nothing that happens afterwards. */
static void expire_excuses(void)
{
	if (!all_in_one_generation())
		return;
	/* The schedule has resolved it. */
	if (world.split_brain)
		judge_discard(world.nodes);
	world.split_brain = false;
	for_each_volume(v) {
		diverged[v] = forked[v] = in_minority[v] = used_in_minority[v] = false;
		memset(untold[v], 0, sizeof(untold[v]));
		raised[v] = raised_without[v] = cut_off[v] = failed_without[v] = 0;
		/* If two Primaries have left each other behind, there was no current disk to catch up with. */
		for_each_member(n)
			n->vol[v].behind = n->vol[v].catching_up = false;
	}
	for_each_member(n)
		memset(n->life->unconfirmed, 0, sizeof(n->life->unconfirmed));
	/* Unless it has won a split brain, the disk of an aborted write has been repaired. */
	for_each_io(w)
		w->abandoned &= w->excuse == resolved_away;
	new_generation_lost = false;
	unsent_uuid = 0;
	unguarded = NULL;
}

/* Called for each state event, and before each verdict. */
static bool reaches_other_primary(const struct node *n)
{
	u32 reached = ID(n), primaries = 0, before;

	do {
		before = reached;
		for_each_id(id, before & world.nodes) {
			reached |= world.node[id]->view.connected;
			primaries |= world.node[id]->view.primary ? 1U << id : 0;
		}
	} while (reached != before);
	return primaries & ~ID(n);
}

void judge_observe(void)
{
	static u64 before;
	u64 signature = 0;

	for_each_member(n) {
		node_look(n);
		if (n->life && n->view.primary != (n->life->tenure & 1)) {
			n->life->tenure++;
			n->life->tenure_start = moment();
			n->life->failed = n->life->overtaken = n->life->succeeded = false;
			memset(n->life->unconfirmed, 0, sizeof(n->life->unconfirmed));
			memset(n->life->used, 0, sizeof(n->life->used));
			world.count[N_PROMOTIONS] += n->view.primary;
		}
		for_each_volume(v)
			observe_volume(n, v);
		signature = signature * 1000003 + n->view.changes;
	}
	/* allow-two-primaries is often set just in case of a live migration. That alone excuses little. */
	for_each_member(n)
		world.dual |= world.net_conf.two_primaries && n->view.primary && reaches_other_primary(n);
	if (world.ruined)
		return;
	for_each_member(n)
		for_each_volume(v)
			if (n->vol[v].set_aside && !world.res_opts.quorum && (n->view.primary || reaches_other_primary(n)))
				unguarded = "a detached disk is not fenced";
	for_each_member(n)
		for_each_volume(v)
			track_last_good(n, v);
	for_each_volume(v) {
		/* With the protocol of 8.4, a Primary starts its own generation without any request. */
		for_each_member(n) {
			if (world.max_protocol > DRBD_PROTO_84_MAX || !n->life || !n->view.primary)
				continue;
			diverged[v] |= !guarded() && stale(n, v);
			n->life->used[v] = true;
		}
		track_who_is_behind(v);
		track_who_is_told(v);
	}
	for_each_io(io)
		if (!io->end && io->servers)
			io->servers &= servers_of(io->life->node, io->vol);
	if (signature == before)
		return;
	before = signature;
	expire_excuses();
	find_excuses(false);
	for_each_io(w)
		check_tracked(w);
	for_each_member(n) {
		for_each_id(peer, n->writers & n->view.closed)
			check_last_epoch(n, peer);
		n->writers &= ~n->view.closed;
	}
	for_each_member(n)
		for_each_id(peer, n->view.primary && !world.net_conf.two_primaries ? n->view.connected : 0)
			if (world.node[peer]->view.primary && world.node[peer]->view.connected & ID(n) &&
			    net_alive_since(n, world.node[peer]))
				failure("two Primaries", "n%d and n%d are connected", n->id, peer);
	for_each_member(n)
		for_each_member(m)
			if (world.net_conf.two_primaries && world.res_opts.quorum && m != n && n->view.primary && m->view.primary &&
			    !(n->view.connected & ID(m)) && n->view.connected & m->view.connected)
				unguarded = "two Primaries have lost their link, but not the node between them";
}

/*
 * An Inconsistent disk only improves after a resync, or by force. New metadata is exempt until its first resync begins, because
 * new-current-uuid may skip that. Without memory, events are merged, and can hide a whole resync.
 */
void judge_state_change(struct node *n, const struct drbd_state_vector *s)
{
	for (unsigned int d = 0; d < s->ndev && !world.ruined && !world.nomem_until; d++) {
		enum drbd_disk was = s->dev[d].old.disk, is = s->dev[d].new.disk;
		struct replica *r = &n->vol[s->dev[d].volume];

		r->needs_resync |= was > DRBD_D_INCONSISTENT && is == DRBD_D_INCONSISTENT;
		for (unsigned int c = 0; c < s->nconn; c++) {
			const struct drbd_pd_vals *old = &drbd_state_pd(s, d, c)->old, *new = &drbd_state_pd(s, d, c)->new;

			if (!is_target(old->repl) && is_target(new->repl))
				r->needs_resync |= is == DRBD_D_INCONSISTENT;
			if (is_target(old->repl) && new->repl == DRBD_R_ESTABLISHED && min(is, new->disk) >= DRBD_D_INCONSISTENT)
				r->needs_resync = false;
		}
		r->set_aside &= was >= DRBD_D_INCONSISTENT || is < DRBD_D_INCONSISTENT;
		/* A crash or a failure may have kept the state from being stored. */
		if (was == DRBD_D_DISKLESS && is == DRBD_D_ATTACHING && r->needs_resync && r->hit)
			r->needs_resync = !disk_is_consistent(n, s->dev[d].volume);
		if (r->needs_resync && is > DRBD_D_INCONSISTENT)
			failure("Inconsistent disk improves without a resync", "n%d/%d goes from %s to %s", n->id, s->dev[d].volume,
				drbd_disk_name(was), drbd_disk_name(is));
	}
}

static u32 mirrors_of(const struct io *w)
{
	const struct node *n = w->life->node;
	u32 nodes = 0;

	for_each_id(id, n->cache && must_survive(w) ? w->expected & n->view.connected : 0)
		if (replicates_to(n, w->vol, id) && good(world.node[id], w->vol) && world.node[id]->view.connected & ID(n) &&
		    !net_is_cut(n, world.node[id]))
			nodes |= 1U << id;
	return nodes;
}

/* Takes the power from the disks of @n, to see what they lose. */
void judge_power_off(struct node *n)
{
	bool *had = calloc(n_ios + 1, sizeof(*had));

	judge_observe();
	for_each_io(io) {
		if (io->life == n->life && n->view.primary && io->tenure == n->life->tenure)
			io->mirrors = mirrors_of(io);
		had[io->id] = n->cache && io->kind != IO_READ && (!io->end || must_survive(io) || binds_writer(io)) && has(n, io);
		if (io->life != n->life || io->end)
			continue;
		io->end = moment();
		new_generation_lost |= n->life->changes_at_ack[io->vol] != n->view.changes;
	}
	n->last_life = n->life;
	n->life = NULL;
	for_each_volume(v) {
		n->vol[v].crashed_primary |= n->view.primary;
		if (!n->diskless)
			disk_power_off(n, v);
		n->vol[v].hit = moment();
		for_each_member(m)
			if (n->view.primary && good(n, v) && m != n && !no_disk(m, v) && replicates_to(n, v, m->id) &&
			    !drbd_uuid_equal(disk_current_uuid(n, v), disk_current_uuid(m, v))) {
				unsent_uuid |= ID(n);
				new_generation_lost |= world.max_protocol < 124 || PROTOCOL == DRBD_PROTOCOL_A ||
						       world.net_conf.two_primaries;
				for_each_id(third, world.res_opts.quorum == 1 ? world.nodes & ~(ID(n) | ID(m)) : 0)
					new_generation_lost |= !no_disk(world.node[third], v);
			}
	}
	for_each_io(io)
		if (had[io->id] && !has(n, io))
			io->dropped |= ID(n);
	free(had);
	judge_observe();
	find_excuses(true);
}

/* A failed flush is about to drop the cache of @n. Its own writes need not outlast that once it has been demoted. */
void judge_cache_lost(struct node *n, int vol)
{
	for_each_io(w) {
		if (w->vol != vol || w->kind == IO_READ || w->flushed || !has(n, w) || first_missing(n, w, true) == NONE)
			continue;
		w->flush_failed = true;
		if (w->life == n->life && must_survive(w) && writer_gone(w))
			w->dropped |= ID(n);
	}
}

static bool is_spare(const struct node *n, int vol)
{
	for_each_member(m) {
		bool ok = m != n && good(m, vol) && !m->vol[vol].behind;

		for_each_member(p)
			ok &= !p->view.primary || good_disks_of(p, vol) & ID(m);
		for_each_io(w)
			ok = ok && (w->vol != vol || !must_survive(w) || has(m, w));
		if (ok)
			return !diverged[vol] || world.recovery;
	}
	return false;
}

/* Is @n out of reach of all Primaries? Then a clean detach loses nothing, even of the last good disk. */
bool judge_set_aside(struct node *n, int vol)
{
	judge_observe();
	if (n->view.primary || reaches_other_primary(n))
		return false;
	n->vol[vol].set_aside = true;
	return true;
}

void judge_hit(struct node *n, int vol, const char *how)
{
	judge_observe();
	say(1, "n%d/%d: %s", n->id, vol, how);
	n->vol[vol].faulty = true;
	n->vol[vol].only_flush_failed = n->vol[vol].io_error = false;
	n->vol[vol].hit = moment();
	/* A node without good data does not fence. */
	if (!world.res_opts.quorum)
		unguarded = how;
}

/* May this disk fail, or be given up? The last good one only in a reckless schedule. */
bool judge_give_up(struct node *n, int vol, const char *how)
{
	judge_observe();
	if (!world.ruined && !is_spare(n, vol)) {
		if (!world.reckless)
			return false;
		judge_ruin("the last good disk was lost");
	}
	judge_hit(n, vol, how);
	return true;
}

/* A new node remembers nothing, and so can make up a quorum with an old one. */
void judge_replace(struct node *n)
{
	if (n->last_life && !n->life)
		n->last_life->disk_lost = true;
	for_each_volume(v) {
		for_each_member(m)
			if (m != n && !no_disk(m, v) && (m->vol[v].behind || !good(m, v)))
				unguarded = "a node was replaced while another one was missing";
		n->vol[v].behind = true;
		n->vol[v].last_good = 0;
		n->vol[v].needs_resync = false;
	}
}

/* Like a request, invalidate-remote of an absent peer starts a generation; see "Not guaranteed" in guarantees.rst. */
void judge_invalidated_peer(struct node *n, int vol, int peer)
{
	judge_observe();
	if (!n->view.primary || n->view.connected & 1U << peer)
		return;
	n->life->used[vol] = true;
	track_who_is_behind(vol);
}

/* "A Primary that is cut off within a second of a write starts a generation when it notices that", even if another has taken over. */
void judge_link_fails(int a, int b)
{
	for_each_io(w) {
		const struct node *n = w->life->node;

		if (w->kind != IO_READ && !writer_gone(w) && (n->id == a || n->id == b) && (!w->end || w->start_time + SEC > sim_now()))
			cut_off[w->vol] |= (1U << a | 1U << b) & ~ID(n);
	}
}

/* With protocol A, a peer "may lack" each write that is pending, or @unconfirmed by a barrier ack, when its connection ends. */
void judge_link_closed(struct life *life, int peer, u64 since, bool unconfirmed)
{
	if (link_conf(life->node->id, peer).wire_protocol != DRBD_PROTOCOL_A)
		return;
	life->closed_at[peer] = moment();
	for_each_io(w)
		unconfirmed |= w->life == life && w->kind != IO_READ && w->kind != IO_FLUSH && !w->end && w->start > since &&
			       w->offered & 1U << peer;
	for_each_volume(v)
		life->unconfirmed[v] |= unconfirmed ? 1U << peer : 0;
}

void judge_received(const struct life *life, int peer, int vol, u64 sector)
{
	for_each_io(w)
		if (w->life == life && !w->end && covers(w, vol, sector))
			w->received |= 1U << peer;
}

/* An 8.4 peer may have agreed before the link failed; see "Peers that run DRBD 8.4" in guarantees.rst. */
void judge_detach_ended(struct node *n, int vol)
{
	judge_observe();
	forked[vol] |= world.max_protocol <= DRBD_PROTO_84_MAX && n->view.primary && !n->view.connected &&
		       n->view.vol[vol].disk == DRBD_D_UP_TO_DATE;
}

void judge_split_brain(struct node *n, int peer, bool by_policy)
{
	bool by_role, real = world.ruined || (new_generation_lost && (!guarded() || world.max_protocol < 124));

	judge_observe();
	/* Only discard-secondary does not depend on after-sb-0pri. */
	by_role = by_policy && world.net_conf.after_sb_1p == DRBD_ASB_DISCARD_SECONDARY &&
		  n->view.primary != world.node[peer]->view.primary;
	if (by_policy && !by_role && !world.net_conf.after_sb_0p)
		return;
	/* "To keep a third node from reporting it, that also takes quorum". The former Primary itself has to go back. */
	real |= unsent_uuid && !(unsent_uuid & (ID(n) | ID(world.node[peer]))) && !guarded();
	for_each_volume(v)
		real |= diverged[v] || forked[v];
	if (!real)
		failure(guarded() ? "split brain despite quorum or fencing" : "false split brain",
			"n%d reports one with n%d, but %s", n->id, peer,
			guarded() ? "only one side can have completed writes" : "no node was used that another Primary had left behind");
	if (by_role && !world.net_conf.after_sb_0p)
		return judge_discard(n->view.primary ? ID(n) : ID(world.node[peer]));
	/* discard-zero-changes gives up no completed write. */
	if (by_policy && world.net_conf.after_sb_0p == DRBD_ASB_DISCARD_ZERO &&
	    world.net_conf.after_sb_1p != DRBD_ASB_DISCARD_SECONDARY)
		return judge_discard(0);
	if (by_policy)
		return judge_discard(ID(n) | ID(world.node[peer]));
	world.count[N_SPLIT] += !world.split_brain;
	world.split_brain = true;
}

/* The operator or a policy gives up one side of a split brain. What all possible @winners have is not given up. */
void judge_discard(u32 winners)
{
	for_each_io(w) {
		w->missed = NULL;
		free(w->seen);
		w->seen = NULL;
		for_each_id(id, winners) {
			const struct node *n = world.node[id];
			bool sent = w->life->node == n || w->expected & ID(n);

			/* Zeroes carry no stamp: an unwritten sector passes for @w, or for a later discard of it. */
			if (!no_disk(n, w->vol) && (!has(n, w) || (!sent && (w->kind == IO_ZERO || has_zeroes(n, w)))))
				w->excuse = resolved_away;
		}
	}
}

/* "Divergence is detected": neither side is overwritten. */
void judge_both_sides_kept(void)
{
	for_each_io(w) {
		bool kept = world.ruined || !must_survive(w);

		for_each_member(n)
			kept = kept || has(n, w);
		if (!kept)
			failure("write lost in a split brain", "no disk has %s", io_text(w));
	}
}

/* The operator does so. That excuses nothing: the disks of @n have to have all completed writes. */
void judge_force(struct node *n)
{
	for_each_volume(v)
		if (n->view.vol[v].disk != DRBD_D_UP_TO_DATE)
			n->vol[v].behind = n->vol[v].catching_up = n->vol[v].needs_resync = false;
}

static const char forced_away[] = "a disk without it was promoted by force";

/* "primary --force" has succeeded on @n. It gives up what the data of @n lacks, and a split brain may follow. All else holds again. */
void judge_recover(struct node *n)
{
	judge_observe();
	/* On a node that is Primary already, the command does nothing. */
	for_each_volume(v)
		if (!good_disks_of(n, v))
			return;
	for_each_io(w) {
		u32 disks = disks_below(n, w->vol);

		free(w->seen);
		w->seen = NULL;
		for_each_id(id, disks)
			if (must_survive(w) && !has(world.node[id], w))
				excuse(w, forced_away);
	}
	for_each_volume(v) {
		diverged[v] = true;
		for_each_member(m)
			m->vol[v].needs_resync &= m->view.vol[v].disk <= DRBD_D_INCONSISTENT;
		for_each_id(id, good_disks_of(n, v))
			world.node[id]->vol[v].behind = world.node[id]->vol[v].catching_up = false;
	}
	unguarded = world.ruined;
	world.ruined = NULL;
}

/* ---- requests ---- */

/* Has @n, or one of its peers, yet to notice the loss of a link? */
static bool loss_unnoticed_by(const struct node *n)
{
	for_each_id(id, ID(n) | n->view.connected)
		for_each_id(peer, world.node[id]->view.connected)
			if (!net_alive_since(world.node[id], world.node[peer]))
				return true;
	return false;
}

/* A node reads its old data until it notices that it is cut off, and a Secondary may lag behind the Primary. */
static bool may_be_stale(const struct io *io)
{
	for_each_member(n)
		if (io->read_only && n->view.primary && n != io->life->node &&
		    !(io->life->node->view.connected & ID(n) && net_alive_since(n, io->life->node)))
			return true;
	return diverged[io->vol] || (stale(io->life->node, io->vol) && (!guarded() || loss_unnoticed_by(io->life->node)));
}

static bool other_primary_exists(const struct node *n)
{
	for_each_member(m)
		if (m != n && m->view.primary && !(n->view.connected & ID(m)))
			return true;
	return false;
}

/* Any request on a Primary, even a read, starts a generation of its own. */
static void note_use(const struct io *io)
{
	const struct node *n = io->life->node;

	/* A reader that has opened the device read-only counts too, if the node has been Primary since its request. */
	if (io->read_only && !(n->view.primary && io->tenure == io->life->tenure)) {
		/* A read that was submitted just before the promotion may have been admitted after it. */
		if (n->view.primary && !guarded()) {
			forked[io->vol] |= stale(n, io->vol);
			io->life->used[io->vol] = true;
			track_who_is_behind(io->vol);
		}
		return;
	}
	forked[io->vol] |= used_in_minority[io->vol] && stale(n, io->vol);
	forked[io->vol] |= !guarded() && raised_without[io->vol] & ID(n) && raised[io->vol] & ~(n->view.connected | ID(n));
	forked[io->vol] |= !guarded() && good(n, io->vol) && !(good_disks_of(n, io->vol) & ~failed_without[io->vol]);
	forked[io->vol] |= !guarded() && cut_off[io->vol] & good_disks_of(n, io->vol) && other_primary_exists(n);
	for_each_id(id, world.res_opts.quorum && n->view.vol[io->vol].quorum ? n->view.connected | ID(n) : 0)
		if (!no_disk(world.node[id], io->vol) &&
		    (id == n->id ? n->view.vol[io->vol].disk != DRBD_D_UP_TO_DATE : !replicates_to(n, io->vol, id)))
			used_in_minority[io->vol] |= !majority_of_disks(io->vol, good_disks_of(n, io->vol));
	if (!guarded() && !diverged[io->vol] && stale(io->life->node, io->vol)) {
		say(1, "judge: %s is on a node that has missed writes; a split brain may follow", io_text(io));
		diverged[io->vol] = true;
	}
	io->life->used[io->vol] = true;
	track_who_is_behind(io->vol);
}

/* A request only fails if its node lacks the role, quorum, or a good disk, or if del-minor is past the point of no return. */
static void check_error(const struct io *io)
{
	struct gendisk *disk = sim_minor_disk(minor_of(io->life, io->vol));

	if (io->kind == IO_ZERO && *world.net_conf.integrity_alg)	/* not offered */
		return;
	if (!disk || ((struct drbd_device *)disk->private_data)->unregistered)
		return;
	if (io->servers && io->sector + io->count <= get_capacity(disk))
		failure("request fails without a cause", "%s, with the good disks 0x%x", io_text(io), io->servers);
}

/* Does @n read from disks that are not connected to each other? They cannot have been reconciled. */
static bool disks_apart(const struct node *n, int vol)
{
	u32 disks = good_disks_of(n, vol);

	/* A disk that is about to be given up serves reads until then. */
	for_each_id(id, n->view.connected)
		if (world.node[id]->vol[vol].faulty && replicates_to(n, vol, id))
			disks |= 1U << id;
	for_each_id(id, disks)
		if (disks & ~(world.node[id]->view.connected | 1U << id))
			return !good(n, vol);
	return false;
}

void judge_submit(struct io *io)
{
	judge_observe();
	io->start = moment();
	io->start_time = sim_now();
	io->tenure = io->life->tenure;
	io->offered = good_disks_of(io->life->node, io->vol);
	io->servers = servers_of(io->life->node, io->vol);
	/* With protocol A, it completes even if the connection is dead already. */
	for_each_id(peer, PROTOCOL == DRBD_PROTOCOL_A ? io->life->node->view.connected : 0)
		if (replicates_to(io->life->node, io->vol, peer))
			io->offered |= 1U << peer;
	io->may_be_stale = may_be_stale(io);
	io->disks_apart = disks_apart(io->life->node, io->vol);
	for_each_member(m)
		if (m->view.primary && m != io->life->node && io->life->node->view.primary && !io->read_only)
			m->life->succeeded = true;
	say(1, "%s", io_text(io));
	note_use(io);
}

static bool same_tenure(const struct io *a, const struct io *b)
{
	return a->life == b->life && a->tenure == b->tenure;
}

/* Were all writes to @sector those of earlier Primaries? Then @read has decided which of them count. */
static bool settled_by(const struct io *read, u64 sector)
{
	bool written = false;

	for_each_io(w) {
		if (w->kind == IO_READ || !covers(w, read->vol, sector))
			continue;
		if (!precedes(w, read) || same_tenure(w, read) || w->kind == IO_DISCARD || w->dropped)
			return false;
		written = true;
	}
	return written;
}

/* "Stable reads": a Primary has recovered from what it found, and has built on that with a write of its own. */
static void check_still_there(const struct io *read, const struct node *n)
{
	bool built_on = false;

	for_each_io(w)
		built_on |= same_tenure(w, read) && w->vol == read->vol && precedes(read, w) && must_survive(w);
	for (u64 at = read->sector; built_on && covers(read, read->vol, at); at++) {
		u32 then = read->seen[at - read->sector], now = disk_stamp(n->vol[read->vol].data, at, false);

		if (now != then && settled_by(read, at))
			failure("data changes after it was read", "%s returned %s in sector %llu; at rest, n%d has %s",
				io_text(read), stamp_text(then), at, n->id, stamp_text(now));
	}
}

/* "A write that was aborted": a disk that was left behind may have what its pages held later. That shows if it is used anyway. */
static bool may_be_garbage(const struct io *read, u64 sector)
{
	for_each_io(w)
		if (w->abandoned && w->acked && covers(w, read->vol, sector) &&
		    (w->excuse == resolved_away || read->may_be_stale || may_be_stale(read)))
			return true;
	return false;
}

static void check_read(struct io *read, const u8 *data)
{
	world.count[N_READS]++;
	if (!read->read_only && !read->may_be_stale && !may_be_stale(read) && !world.dual &&
	    !read->disks_apart && !disks_apart(read->life->node, read->vol)) {
		read->seen = calloc(read->count, sizeof(*read->seen));
		for (u64 i = 0; i < read->count; i++)
			read->seen[i] = stamp_of(data + i * SECTOR_SIZE, read->sector + i);
	}
	/* Further up, a volume that has grown may hold old metadata. */
	for (u64 at = read->sector; at < MIN_SECTORS && covers(read, read->vol, at); at++)
		if (stamp_of(data + (at - read->sector) * SECTOR_SIZE, at) == STAMP_GARBAGE && !may_be_garbage(read, at))
			failure("read returns garbage", "%s in sector %llu", io_text(read), at);
	for_each_io(w) {
		if (!(must_survive(w) || (binds_writer(w) && w->life == read->life)) || w->vol != read->vol || !precedes(w, read))
			continue;
		for (u64 at = max(w->sector, read->sector); covers(w, w->vol, at) && covers(read, w->vol, at); at++) {
			u32 stamp = stamp_of(data + (at - read->sector) * SECTOR_SIZE, at);

			if (as_new_as(stamp, at, w) || (w->mirrors && w->dropped & disks_below(read->life->node, w->vol)))
				continue;
			if ((w->life == read->life && !writer_gone(w)) || (!read->may_be_stale && !may_be_stale(read)))
				failure(w->life == read->life && !writer_gone(w) ? "stale read on the writer" :
					stale(read->life->node, read->vol) ? "stale read despite quorum or fencing" :
					"stale read after a takeover", "%s returns %s in sector %llu, but %s was acknowledged%s",
					io_text(read), stamp_text(stamp), at, io_text(w), w->flushed ? " and flushed" : "");
			world.count[N_STALE]++;
			return;
		}
	}
}

/* The disks that a completed request speaks for */
static u32 promised_disks(const struct io *io)
{
	const struct node *n = io->life->node;

	return good_disks_of(n, io->vol) & (PROTOCOL == DRBD_PROTOCOL_C ? ~0U : ID(n));
}

static void check_durable(struct io *w, const struct io *by)
{
	const struct node *n = by->life->node;
	u32 disks = promised_disks(by);
	char when[160];

	/* A disk that stays UpToDate after a failed flush is held to that. */
	for_each_id(id, PROTOCOL == DRBD_PROTOCOL_C ? n->view.connected : 0) {
		const struct node *m = world.node[id];

		if (m->vol[w->vol].faulty && m->vol[w->vol].only_flush_failed && replicates_to(n, w->vol, id) &&
		    m->view.vol[w->vol].disk == DRBD_D_UP_TO_DATE && net_alive_since(n, m))
			disks |= ID(m);
	}
	w->flushed = true;
	snprintf(when, sizeof(when), "when %s completes", io_text(by));
	for_each_id(id, disks)
		expect_on(world.node[id], w, true, "flush or FUA not durable", when);
}

/* The last write of another Primary that had completed before @w began, and that the disks below @w do not have */
static const struct io *missed_before(const struct io *w)
{
	const struct node *n = w->life->node;
	u32 disks = disks_below(n, w->vol);
	const struct io *missed = NULL;

	for_each_io(old) {
		u32 lacking = 0;

		if (old->vol != w->vol || old->life == w->life || (!must_survive(old) && old->excuse != forced_away) || old->dropped ||
		    !precedes(old, w))
			continue;
		for_each_id(id, disks)
			lacking |= has(world.node[id], old) ? 0 : 1U << id;
		/* It takes a moment to outdate a disk that a second Primary has lost. */
		if (lacking && (lacking == disks || !world.dual))
			missed = old;
	}
	return missed;
}

/* "Divergence is detected": it is not enough that the disks end up with the writes of both sides. A file system would be corrupt. */
static void check_not_merged(const struct io *w)
{
	bool back = false, arrived = PROTOCOL != DRBD_PROTOCOL_A;

	if (!w->missed || !must_survive(w) || world.ruined)
		return;
	/* never_arrived() misses a write that protocol A has lost if it is of zeroes, or if the other side has written there too. */
	for_each_member(n)
		arrived |= !no_disk(n, w->vol) && disk_stamp(n->vol[w->vol].data, w->sector, false) == w->id;
	if (!arrived)
		return;
	for_each_member(n)
		back |= !no_disk(n, w->vol) && w->missed->excuse == forced_away && has(n, w->missed) &&
			disk_stamp(n->vol[w->vol].data, w->missed->sector, false) == w->missed->id;
	if (back || must_survive(w->missed))
		failure("diverged data was merged", "%s was made without %s, and neither side was given up", io_text(w), io_text(w->missed));
}

static void check_write(struct io *w)
{
	struct node *n = w->life->node;
	u64 no_quorum_since = n->vol[w->vol].no_quorum_since, no_data_since = n->vol[w->vol].no_data_since;
	bool kept = PROTOCOL != DRBD_PROTOCOL_C, hit = false, late = w->start_time > no_quorum_since || w->kind == IO_DISCARD;

	world.count[N_WRITES]++;
	w->life->changes_at_ack[w->vol] = n->view.changes;
	/* The peer may have had zeroes there before, so that nothing is lost. But the Primary cannot tell. */
	for_each_id(id, w->kind == IO_WRITE ? 0 : w->offered & ~ID(n))
		w->in_doubt |= !net_alive_since(n, world.node[id]);
	/* One that the quorum has got may still be waiting for the local disk. For a discard, no disk shows that. */
	for_each_id(id, PROTOCOL == DRBD_PROTOCOL_C && !late ? w->offered : 0)
		late |= !has(world.node[id], w) && world.node[id]->vol[w->vol].hit < w->start;
	if (no_quorum_since && no_quorum_since + 20 * MSEC < sim_now() && late)
		failure("write without quorum", "%s succeeds; quorum was lost at %llu.%06llu", io_text(w),
			no_quorum_since / SEC, no_quorum_since % SEC / USEC);
	if (!must_survive(w))
		return;
	/* "Tracking": these are in an older generation now, and cannot pass their loss on. */
	for_each_id(id, w->life->unconfirmed[w->vol] & ~n->view.connected & ~w->offered)
		if (w->start > w->life->closed_at[id])
			w->life->unconfirmed[w->vol] &= ~(1U << id);
	if (diverged[w->vol])
		w->missed = missed_before(w);
	for_each_id(peer, n->view.connected)
		if (replicates_to(n, w->vol, peer) || n->view.vol[w->vol].repl[peer] == DRBD_R_AHEAD ||
		    (PROTOCOL != DRBD_PROTOCOL_C && n->view.vol[w->vol].repl[peer] == DRBD_R_SYNC_SOURCE && good(world.node[peer], w->vol)))
			w->expected |= 1U << peer;
		else if (world.res_opts.quorum && !no_disk(world.node[peer], w->vol))
			note_vote(n, w->vol, world.node[peer]);
	/* It succeeds once it is sent. The report that the last good disk has failed can come before the application is told. */
	if (w->start_time < no_data_since && sim_now() < no_data_since + MSEC)
		for_each_id(id, w->offered & n->view.connected)
			if (world.node[id]->life && world.node[id]->view.vol[w->vol].disk <= DRBD_D_FAILED)
				w->expected |= 1U << id;
	for_each_id(id, w->expected)
		if (world.node[id]->vol[w->vol].faulty || (world.node[id]->life && world.node[id]->view.vol[w->vol].disk <= DRBD_D_FAILED))
			w->failing |= 1U << id;
	if (world.res_opts.quorum && !no_disk(n, w->vol) && n->view.vol[w->vol].disk != DRBD_D_UP_TO_DATE)
		note_vote(n, w->vol, n);
	for_each_id(id, promised_disks(w))
		expect_on(world.node[id], w, false, "write not replicated", "at its completion");
	for_each_member(m) {
		if (!has(m, w))
			continue;
		/* A disk that is back after a crash or a failure answers for what it has. */
		if (m->vol[w->vol].hit > w->start && m->life && (m->vol[w->vol].faulty || m->view.vol[w->vol].disk <= DRBD_D_INCONSISTENT))
			hit = true;
		else if (m->view.vol[w->vol].disk != DRBD_D_INCONSISTENT)
			kept = true;
	}
	if (hit && !kept && !world.pools)
		excuse(w, "the only disk with it failed as it completed");
	else if (w->fua)
		check_durable(w, w);
	if (w->dropped || PROTOCOL != DRBD_PROTOCOL_C)
		find_excuses(w->dropped);
	generation[w->id] = uuids_of(n, w->vol)->exposed;
	/* With the protocol of 8.4, the peer starts the generations of a Primary without a disk, and its ack may overtake the UUID. */
	if (world.max_protocol <= DRBD_PROTO_84_MAX && n->view.vol[w->vol].disk < DRBD_D_NEGOTIATING)
		for_each_id(id, promised_disks(w))
			generation[w->id] = uuids_of(world.node[id], w->vol)->current_uuid;
	if (!world.ruined)
		check_tracked(w);
}

/* "One Primary": the application has cached what it found, so it must not go on with data that a successor has changed. */
static void check_not_replaced(const struct io *io)
{
	const struct node *n = io->life->node;
	u32 disks = disks_below(n, io->vol);

	/* See "Peers that run DRBD 8.4". */
	if (io->read_only || io->tenure != io->life->tenure || world.max_protocol <= DRBD_PROTO_84_MAX)
		return;
	for_each_io(w) {
		if (!w->exclusive || w->kind != IO_WRITE || w->vol != io->vol || w->life == io->life || w->start < io->life->tenure_start)
			continue;
		for_each_id(id, disks)
			if (disk_stamp(world.node[id]->vol[w->vol].data, w->sector, false) == w->id)
				failure("replaced Primary resumes", "%s succeeds, although n%d has %s", io_text(io), id, io_text(w));
	}
}

void judge_complete(struct io *io, bool ok, const u8 *data)
{
	if (io->life->dead)
		return;
	judge_observe();
	io->end = moment();
	io->acked = ok;
	io->life->failed |= !ok;
	io->life->stalled |= sim_now() - io->start_time > 300 * NSEC_PER_MSEC;
	say(1, "%s: #%u %s", io->life->name, io->id, ok ? "completes" : "FAILS");
	if (world.ruined)
		return;
	note_use(io);
	if (!ok)
		return check_error(io);
	io->exclusive = !world.dual;
	for_each_id(id, io->read_only ? 0 : good_disks_of(io->life->node, io->vol))
		if (io->kind == IO_WRITE)
			world.node[id]->vol[io->vol].took_over = io->life->tenure_start;
	check_not_replaced(io);
	for_each_member(m)
		if (!io->read_only && m->view.primary && m != io->life->node && m->view.vol[io->vol].disk <= DRBD_D_INCONSISTENT &&
		    !(m->view.connected & ID(io->life->node) && io->life->node->view.connected & ID(m)))
			m->life->overtaken = true;
	if (io->kind == IO_READ)
		return check_read(io, data);
	if (io->kind == IO_FLUSH || io->preflush)
		for_each_io(w)
			if (must_survive(w) && !w->flushed && w->life == io->life && w->tenure == io->tenure &&
			    w->vol == io->vol && precedes(w, io))
				check_durable(w, io);
	if (io->kind != IO_FLUSH)
		check_write(io);
}

/* "Ordering": a disk that has missed a write gets no later one until its metadata says Inconsistent. */
static void check_no_gap(struct node *n, const struct io *later)
{
	if (has(n, later) || !disk_is_consistent(n, later->vol))
		return;
	for_each_io(w)
		if (w->vol == later->vol && same_tenure(w, later) && must_survive(w) && precedes(w, later) && !w->dropped &&
		    !(w->expected & ID(n)) && !has(n, w))
			failure("old data is not consistent", "%s reaches n%d, which lacks %s", io_text(later), n->id, io_text(w));
}

/* A write is about to reach the disk of a Secondary: those that completed before it began have to be stable there. */
void judge_disk_write(struct node *n, int vol, u32 stamp)
{
	const struct io *later = stamp && stamp <= n_ios ? ios[stamp - 1] : NULL;
	char when[160];
	u64 since;

	if (later && n->cache && world.disk_conf.disk_flushes)
		n->writers |= ID(later->life->node);
	if (!later || later->life->node == n || later->life->dead || world.ruined)
		return;
	node_look(n);
	if (!good(n, vol) && !n->vol[vol].faulty)
		check_no_gap(n, later);
	since = net_alive_since(later->life->node, n);
	if (!since || !good(n, vol))
		return;
	for_each_io(w) {
		u64 good_since = n->vol[w->vol].good_since;

		if (w->ordered & ID(n) || !(w->expected & ID(n)) || !must_survive(w) || w->life != later->life ||
		    !precedes(w, later) || w->start < since || !good(n, w->vol) || !good_since || w->start < good_since ||
		    w->start < n->vol[w->vol].hit)
			continue;
		snprintf(when, sizeof(when), "when the later %s reaches the disk", io_text(later));
		expect_on(n, w, true, "writes reordered", when);
		w->ordered |= ID(n);
	}
}

/*
 * All nodes are connected and UpToDate, and no request is pending. With @repair, returns false instead of failing if the disks
 * differ while that goes on; all completed writes have to be there at once.
 */
bool judge_at_rest(struct repair *repair)
{
	bool equal = true;

	judge_observe();
	for_each_volume(v) {
		struct node *first = NULL;

		for_each_member(n) {
			s64 at;

			if (no_disk(n, v))
				continue;
			first = first ?: n;
			if (repair && !drbd_uuid_equal(current_uuid_of(first, v), current_uuid_of(n, v)))
				failure("UUIDs differ at rest", "n%d and n%d, volume %d", first->id, n->id, v);
			for_each_io(w)
				if (w->vol == v && must_survive(w))
					expect_on(n, w, false, diverged[v] ? "divergence not detected" : "write lost", "at rest");
			at = first_difference(first, n, v);
			if (at != NONE && repair && (!equal || repair_goes_on(repair)))
				equal = false;
			else if (at != NONE)
				failure("UpToDate disks differ", "at rest, sector %lld of volume %d has %s on n%d, but %s on n%d",
					at, v, stamp_text(disk_stamp(first->vol[v].data, at, false)), first->id,
					stamp_text(disk_stamp(n->vol[v].data, at, false)), n->id);
		}
		/* During a repair, the first disk may be one that is yet to get the data. */
		for_each_io(read)
			if (first && equal && read->vol == v && read->seen)
				check_still_there(read, first);
		diverged[v] = forked[v] = false;
	}
	for_each_io(w)
		check_not_merged(w);
	return equal;
}
