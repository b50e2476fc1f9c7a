// SPDX-License-Identifier: GPL-2.0-only
/* The part of the judge that knows when guarantees.rst prescribes a demotion or "primary --force" */
#include "judge.h"

#include "meta/uuid_rules.h"
#include "resync/exchange_rules.h"

/* Is the disk of @n a resync target, or Behind, of one that was outdated by a command or has failed on a Primary? */
static bool source_gave_way(const struct node *n, int vol)
{
	for_each_id(peer, n->view.connected) {
		enum drbd_repl repl = n->view.vol[vol].repl[peer];
		const struct node *m = world.node[peer];
		const struct replica *r = &m->vol[vol];

		if (repl != DRBD_R_WF_BITMAP_T && repl != DRBD_R_SYNC_TARGET && repl != DRBD_R_BEHIND)
			continue;
		if (r->outdated ? m->view.vol[vol].disk == DRBD_D_OUTDATED :
		    m->view.primary && r->io_error && (r->faulty || m->view.vol[vol].disk <= DRBD_D_FAILED))
			return true;
	}
	return false;
}

void track_last_good(struct node *n, int vol)
{
	struct replica *r = &n->vol[vol];
	bool reconciled = n->life && n->view.connected == n->peers;
	u32 blank = 0;

	for_each_id(peer, n->view.connected)
		reconciled &= no_disk(world.node[peer], vol) ||
			      (n->view.vol[vol].repl[peer] == DRBD_R_ESTABLISHED && n->view.vol[vol].peer_disk[peer] == DRBD_D_UP_TO_DATE);
	r->crashed_primary &= !reconciled;
	for_each_id(peer, n->view.connected)
		if (world.node[peer]->view.vol[vol].disk == DRBD_D_INCONSISTENT && drbd_uuid_unset(current_uuid_of(world.node[peer], vol)))
			blank |= 1U << peer;
	if (n->view.vol[vol].disk >= DRBD_D_CONSISTENT) {
		r->last_good = moment();
		r->good_uuid = current_uuid_of(n, vol);
		r->lost_track = false;
	} else {
		r->lost_track |= !n->life || blank & ~r->blank || source_gave_way(n, vol);
	}
	r->blank = blank;
}

/*
 * "All disks Outdated": is there a volume without an UpToDate disk, and has the node with the last good disk of each such volume
 * lost track of the others, or is it not a peer of them all? All nodes are connected, and no resync is running.
 */
bool judge_needs_force(void)
{
	bool needed = false;

	for_each_volume(v) {
		const struct node *last = NULL;
		bool any = false;
		u32 members = 0;

		for_each_member(n) {
			const struct replica *r = &n->vol[v];

			members |= 1U << n->id;
			any |= n->view.vol[v].disk == DRBD_D_UP_TO_DATE;
			if (!no_disk(n, v) && r->last_good > (last ? last->vol[v].last_good : 0) &&
			    drbd_uuid_equal(r->good_uuid, current_uuid_of(n, v)) && n->view.vol[v].disk == DRBD_D_OUTDATED)
				last = n;
		}
		if (any)
			continue;
		if (!last || !(last->vol[v].lost_track || members & ~(last->peers | 1U << last->id)))
			return false;
		needed = true;
	}
	return needed;
}

/* "Recovery": with protocols A and B, a crashed Primary and its successor @n, which has no generation, only connect after a demotion. */
static bool refuses_crashed_primary(const struct node *n)
{
	if (!n->view.primary || PROTOCOL == DRBD_PROTOCOL_C || world.net_conf.rr_conflict == DRBD_ASB_AUTO_DISCARD)
		return false;
	for_each_id(peer, n->peers & ~n->view.connected)
		for_each_volume(v)
			if (world.node[peer]->vol[v].crashed_primary && (!n->life->used[v] || !n->view.vol[v].quorum) && good(n, v) &&
			    good(world.node[peer], v) && drbd_uuid_equal(current_uuid_of(n, v), current_uuid_of(world.node[peer], v)))
				return true;
	return false;
}

/* "Recovery": a Primary without a disk has missed the last UUID of a second one, which has crashed. It cannot tell that it is unused. */
static bool missed_uuid_of_second_primary(const struct node *n, int vol)
{
	if (!n->view.primary || !(world.net_conf.two_primaries || n->life->succeeded) || !no_disk(n, vol) || good_disks_of(n, vol))
		return false;
	for_each_id(peer, n->peers & ~n->view.connected)
		if (world.node[peer]->vol[vol].crashed_primary && good(world.node[peer], vol) &&
		    drbd_uuid_known(uuids_of(world.node[peer], vol), uuids_of(n, vol)->exposed) &&
		    !drbd_uuid_equal(uuids_of(n, vol)->exposed, current_uuid_of(world.node[peer], vol)))
			return true;
	return false;
}

/* "Recovery": with protocol A, a Primary without a good disk does not go on with peers that may lack writes which it has completed. */
static bool is_ahead_of_all_disks(const struct node *n, int vol)
{
	bool may_lack = !no_disk(n, vol);

	if (PROTOCOL != DRBD_PROTOCOL_A || !n->view.primary || good_disks_of(n, vol))
		return false;
	if (n->life->unconfirmed[vol] & ~n->view.connected)
		return true;
	for_each_io(w)
		if (w->life == n->life && w->vol == vol && (w->excuse || w->in_doubt))
			return true;
	for_each_member(m)
		if (may_lack && m->view.vol[vol].disk > DRBD_D_INCONSISTENT)
			may_lack = !drbd_uuid_equal(current_uuid_of(m, vol), uuids_of(n, vol)->exposed);
	return may_lack;
}

/*
 * A Primary has crashed with a UUID that its peer never got, and the configuration does not let it go back. Until its successor @n
 * has had a request, it "counts as newer instead, and may not connect until the new one is demoted". It outdates its disk if it
 * reaches @n through a third node meanwhile.
 */
bool judge_must_demote(const struct node *n)
{
	bool decided = world.res_opts.quorum || world.net_conf.fencing_policy == DRBD_FENCING_RESOURCE_AND_STONITH;
	u32 refused = n->view.standalone;
	u64 sectors;

	if (refuses_crashed_primary(n))
		return true;
	for_each_volume(v)
		if (is_ahead_of_all_disks(n, v) || missed_uuid_of_second_primary(n, v))
			return true;
	if (!n->view.primary || !new_generation_lost ||
	    (world.max_protocol >= 124 && (decided || (!world.net_conf.two_primaries && PROTOCOL != DRBD_PROTOCOL_A))))
		return false;
	/* With retry-connect, @n refuses the crashed Primary again and again instead of going StandAlone. */
	if (world.net_conf.rr_conflict == DRBD_ASB_RETRY_CONNECT)
		refused |= unsent_uuid & n->peers & ~n->view.connected;
	/* So it does if that disk is Outdated, and has no marked blocks that would make rr-conflict apply. */
	for_each_id(peer, unsent_uuid & n->peers & ~n->view.connected)
		for_each_volume(v)
			if (world.node[peer]->view.vol[v].disk == DRBD_D_OUTDATED && !node_out_of_sync(world.node[peer], v, n->id, &sectors))
				refused |= 1U << peer;
	for_each_id(peer, refused)
		for_each_volume(v)
			if (!n->life->used[v] && good(n, v) &&
			    (good(world.node[peer], v) ||
			     (unsent_uuid & 1U << peer && world.node[peer]->view.vol[v].disk == DRBD_D_OUTDATED)) &&
			    !drbd_uuid_equal(uuids_of(n, v)->current_uuid, uuids_of(world.node[peer], v)->current_uuid))
				return true;
	return false;
}

/* Has the last UpToDate disk failed on @n, and no other node has better data for any volume? See "Multiple failures". */
bool judge_failed_last(const struct node *n)
{
	bool needed = false;

	for_each_volume(v) {
		if (n->view.vol[v].disk == DRBD_D_UP_TO_DATE)
			continue;
		for_each_member(m)
			if (m->view.vol[v].disk == DRBD_D_UP_TO_DATE)
				return false;
		if (!n->vol[v].failed_last)
			return false;
		needed = true;
	}
	return needed && n->view.connected == n->peers;
}
