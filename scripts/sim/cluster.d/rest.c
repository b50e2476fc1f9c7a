// SPDX-License-Identifier: GPL-2.0-only
/*
 * Whether the cluster has come to rest, and waiting for that
 *
 * Each why_*() returns NULL, or a class of failure with the details in @unrest.
 */
#include "world.h"

char unrest[200];

const char *why_busy(void)
{
	for_each_member(n)
		if (n->life && job_pending(n->life))
			return UNREST(n->life->ios ? "no rest: a request hangs" : "no rest: a command hangs", "%s on %s",
				      job_pending(n->life), n->life->name);
	return NULL;
}

const char *why_not_connected(void)
{
	judge_observe();
	if (why_busy())
		return why_busy();
	for_each_member(n)
		if (!n->life || !n->life->configured)
			return UNREST("no rest: a node does not come up", "n%d", n->id);
	for_each_member(n)
		for_each_id(peer, n->view.standalone)
			return UNREST("no rest: StandAlone", "n%d towards n%d", n->id, peer);
	for_each_member(n)
		for_each_id(peer, n->peers)
			if (!(n->view.connected & BIT(peer)) || !net_alive_since(n, world.node[peer]))
				return UNREST("no rest: not connected", "n%d to n%d", n->id, peer);
	for_each_member(n)
		for_each_volume(v) {
			if (!no_disk(n, v) && n->view.vol[v].disk < DRBD_D_INCONSISTENT)
				return UNREST("no rest: a disk does not attach", "n%d/%d", n->id, v);
			for_each_id(peer, n->peers)
				if (n->view.vol[v].repl[peer] != DRBD_R_ESTABLISHED)
					return UNREST("no rest: not Established", "n%d/%d is %s towards n%d", n->id, v,
						      drbd_repl_name(n->view.vol[v].repl[peer]), peer);
		}
	return NULL;
}

const char *why_not_in_sync(void)
{
	const char *why = why_not_connected();

	if (why)
		return why;
	for_each_volume(v) {
		bool any = false;

		for_each_member(n)
			any |= n->view.vol[v].disk == DRBD_D_UP_TO_DATE;
		if (!any)
			return UNREST("no rest: no disk is UpToDate", "volume %d", v);
		for_each_member(n)
			if (!no_disk(n, v) && n->view.vol[v].disk != DRBD_D_UP_TO_DATE)
				return UNREST("no rest: a disk gets no resync", "n%d/%d is %s", n->id, v,
					      drbd_disk_name(n->view.vol[v].disk));
	}
	return NULL;
}

const char *why_not_at_rest(void)
{
	const char *why = why_not_in_sync();

	if (why)
		return why;
	for_each_member(n) {
		if (n->view.suspended_by_user || (n->view.primary && n->view.suspended))
			return UNREST("no rest: I/O stays suspended", "on n%d", n->id);
		for_each_id(peer, n->peers) {
			const struct view *its = &world.node[peer]->view;

			for_each_volume(v)
				if (node_resync_pending(n, v, peer))
					return UNREST("no rest: a resync never starts", "n%d/%d towards n%d", n->id, v, peer);
			if (!!(n->view.primaries & BIT(peer)) != its->primary)
				return UNREST("no rest: wrong view of a peer", "n%d of the role of n%d", n->id, peer);
			for_each_volume(v)
				if (n->view.vol[v].peer_disk[peer] != its->vol[v].disk)
					return UNREST("no rest: wrong view of a peer", "n%d takes n%d/%d for %s", n->id, peer, v,
						      drbd_disk_name(n->view.vol[v].peer_disk[peer]));
		}
	}
	return NULL;
}

/* A resync that finds the data equal clears bits without writing anything. */
static void note_cleared_bits(void)
{
	static u64 before;
	u64 sum = marked_sectors();

	if (sum < before)
		world.progress = sim_now();
	before = sum;
}

static const char *why_bits_are_set(void)
{
	u64 sectors;

	note_cleared_bits();

	/* With protocol A, what is marked for a Primary may wait for its demotion. */
	for_each_member(n)
		for_each_id(peer, n->diskless ? 0 : n->peers & ~(world.net_conf.wire_protocol == DRBD_PROTOCOL_A ? n->view.primaries : 0))
			for_each_volume(v)
				if (!no_disk(world.node[peer], v) && !n->vol[v].verify_found && n->life && n->life->res &&
				    node_out_of_sync(n, v, peer, &sectors))
					return UNREST(world.partial_mesh ? "bits stay set in a partial mesh" :
						      n->view.primary ? "bits stay set on a Primary" :
						      "bits stay set on a Secondary", "n%d/%d has %llu sectors for n%d", n->id, v,
						      sectors, peer);
	return NULL;
}

/* Waits for as long as data is being written, and then some more. */
const char *wait_for(const char *(*why_not)(void), u64 patience)
{
	u64 start = sim_now();
	const char *why;

	for (u64 pause = MSEC; (why = why_not()) && !world.split_brain; pause = min(2 * pause, SEC / 2)) {
		if (sim_now() > max(start, world.progress) + patience || sim_now() > start + 15 * patience)
			break;
		sim_sleep(pause);
	}
	return why;
}

/* A recheck has to read all marked blocks. It may go on for as long as it clears them at a quarter of the speed of a link. */
const char *wait_for_recheck(void)
{
	const char *why;
	u64 start, before;

	do {
		start = sim_now();
		before = marked_sectors();
		why = wait_for(why_bits_are_set, 10 * SEC);
	} while (why && marked_sectors() + (sim_now() - start) / max(world.net_latency, USEC) * world.net_buffer / 4 / SECTOR_SIZE < before);
	return why;
}

void __noreturn unrest_failure(const char *class, const char *when)
{
	if (verbose && strstr(class, "hangs"))
		sim_dump_threads(stdout);
	failure(class, "%s (%s)", unrest, when);
}
