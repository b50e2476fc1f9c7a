// SPDX-License-Identifier: GPL-2.0-only
/* The part of the judge that compares disks, and knows how long they may differ */
#include "judge.h"

/*
 * With protocols A and B, the peers may still be storing writes that have completed. Without a resync, nothing else writes to their
 * disks, and each write gets a second at most. A full activity log also waits for peer-ack-delay.
 */
void judge_wait_for_backlog(void)
{
	u64 patience = SEC + world.res_opts.peer_ack_delay * MSEC;

	for (u32 left = PROTOCOL == DRBD_PROTOCOL_C ? 0 : n_ios; left && sim_now() < world.progress + patience; left--)
		sim_sleep(SEC);
}

/* A write did not succeed, its writer has no copy, and two of the disks that it went to are not peers of each other. */
static bool never_compared(int vol, u64 sector)
{
	for_each_io(w) {
		if (w->acked || w->kind == IO_READ || !covers(w, vol, sector) || (w->offered & ID(w->life->node) && !w->life->disk_lost))
			continue;
		for_each_id(id, w->offered)
			if (w->offered & ~(world.node[id]->peers | 1U << id))
				return true;
	}
	return false;
}

/*
 * "Equal replicas": marked blocks are rechecked, and resynced if they differ. Is that still getting anywhere? Between two resyncs,
 * the marked blocks may be sent twice, as a pass can be set back. Any more is a loop, and so is more than one resync in each direction
 * of each link. The judge looks every two seconds, which is also the delay before a pass.
 */
bool repair_goes_on(struct repair *r)
{
	u64 marked = marked_sectors();
	unsigned long changes = 0;
	int directions = 0;

	for_each_member(n) {
		changes += n->view.changes;
		for_each_id(peer, n->diskless ? 0 : n->peers)
			directions += world.node[peer]->diskless ? 0 : world.volumes;
	}
	if (changes != r->changes) {
		r->resyncs += !!r->changes;
		r->idle = 0;
		r->traffic_limit = world.traffic + 2 * marked * SECTOR_SIZE;
	} else if (world.traffic == r->traffic || world.traffic > r->traffic_limit) {
		r->idle++;
	}
	r->changes = changes;
	r->traffic = world.traffic;
	say(1, "judge: the disks differ; %llu sectors are marked after %d resyncs", marked, r->resyncs);
	return marked && r->idle < 5 && r->resyncs <= directions;
}

/* The first sector that has to be equal on @a and @b but is not, or NONE */
s64 first_difference(const struct node *a, const struct node *b, int vol)
{
	u64 sectors = get_capacity(sim_minor_disk(minor_of(b->life, vol))), at = -1;

	do
		at = disk_first_difference(a->vol[vol].data, b->vol[vol].data, at + 1, sectors);
	while (at < sectors && never_compared(vol, at));
	return at < sectors ? at : NONE;
}

/* Within each side of a split brain, the disks are equal. Resolving it would cover that up. Returns false during a @repair. */
bool judge_each_side_equal(struct repair *repair)
{
	judge_observe();
	for_each_member(n)
		for_each_volume(v)
			for_each_id(id, good(n, v) && !world.ruined ? good_disks_of(n, v) & ~ID(n) : 0) {
				s64 at = first_difference(world.node[id], n, v);

				if (at == NONE)
					continue;
				if (repair_goes_on(repair))
					return false;
				failure("UpToDate disks differ", "on one side of a split brain, sector %lld of volume %d on n%d and n%d",
					at, v, n->id, id);
			}
	return true;
}
