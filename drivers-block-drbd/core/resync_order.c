// SPDX-License-Identifier: GPL-2.0-only
/*
 * Scheduling of resyncs across the devices of a node
 *
 * Volumes often share a disk or a link, where concurrent resyncs are slower
 * than sequential ones. The administrator can order them with resync-after or
 * limit their number.
 *
 * Dependencies form chains of minors, and a device waits for all its
 * predecessors. Pausing one device can pause others earlier in the table, so
 * passes repeat until nothing changes. A run only sets or only clears flags,
 * which bounds the passes by the number of devices.
 */

#include <linux/errno.h>
#include <linux/export.h>

#include "resync_order.h"

static bool is_sync_source(enum drbd_repl repl)
{
	return repl == DRBD_R_SYNC_SOURCE || repl == DRBD_R_PAUSED_SYNC_S;
}

/* The dependency flag for P_STATE; an Inconsistent source must wait. */
bool drbd_pause_dependency_told(enum drbd_repl repl, enum drbd_disk disk, unsigned int pause)
{
	return pause & (DRBD_PAUSE_DEPENDENCY | DRBD_PAUSE_OTHER) ||
	       (is_sync_source(repl) && disk <= DRBD_D_INCONSISTENT);
}
EXPORT_SYMBOL_GPL(drbd_pause_dependency_told);

bool drbd_pause_suspended(enum drbd_repl repl, enum drbd_disk disk, unsigned int pause)
{
	return pause & (DRBD_PAUSE_USER | DRBD_PAUSE_PEER | DRBD_PAUSE_PARALLEL) ||
	       drbd_pause_dependency_told(repl, disk, pause);
}
EXPORT_SYMBOL_GPL(drbd_pause_suspended);

/* Map a resync state to its paused or running form; others are unchanged. */
enum drbd_repl drbd_pause_repl(enum drbd_repl repl, bool suspended)
{
	switch (repl) {
	case DRBD_R_SYNC_SOURCE:
	case DRBD_R_PAUSED_SYNC_S:
		return suspended ? DRBD_R_PAUSED_SYNC_S : DRBD_R_SYNC_SOURCE;
	case DRBD_R_SYNC_TARGET:
	case DRBD_R_PAUSED_SYNC_T:
		return suspended ? DRBD_R_PAUSED_SYNC_T : DRBD_R_SYNC_TARGET;
	default:
		return repl;
	}
}
EXPORT_SYMBOL_GPL(drbd_pause_repl);

/*
 * pause-sync (@set) or resume-sync. With DRBD_PAUSE_AFTER_DEP and
 * DRBD_PAUSE_PEER_DEP, the flag is cleared but the resync stays paused.
 */
enum drbd_pause_error drbd_pause_user(struct drbd_order_peer *peer, bool set)
{
	if (!!(peer->pause & DRBD_PAUSE_USER) == set)
		return set ? DRBD_PAUSE_IS_SET : DRBD_PAUSE_IS_CLEAR;
	peer->pause ^= DRBD_PAUSE_USER;
	if (set || (peer->repl != DRBD_R_PAUSED_SYNC_S && peer->repl != DRBD_R_PAUSED_SYNC_T))
		return DRBD_PAUSE_OK;
	if (peer->pause & DRBD_PAUSE_DEPENDENCY)
		return DRBD_PAUSE_AFTER_DEP;
	return peer->pause & DRBD_PAUSE_PEER ? DRBD_PAUSE_PEER_DEP : DRBD_PAUSE_OK;
}
EXPORT_SYMBOL_GPL(drbd_pause_user);

/* Index of @minor if it has a disk; otherwise @nr, which ends a chain */
static u32 find(const struct drbd_order_device *devices, u32 nr, s32 minor)
{
	u32 i;

	for (i = 0; i < nr; i++)
		if (devices[i].minor == minor && devices[i].has_disk)
			break;
	return i;
}

/* May @minor resync after @after? Returns -ELOOP for a dependency cycle. */
int drbd_resync_after_check(const struct drbd_order_device *devices, u32 nr, s32 minor,
			    s32 after)
{
	u32 steps, at;

	if (after < DRBD_NO_MINOR)
		return -EINVAL;
	/* More steps than devices means a cycle among the others. */
	for (steps = 0; steps <= nr; steps++) {
		if (after == minor)
			return -ELOOP;
		at = find(devices, nr, after);
		if (at == nr)
			return 0;
		after = devices[at].after;
	}
	return -ELOOP;
}
EXPORT_SYMBOL_GPL(drbd_resync_after_check);

/* Does @device block the devices that depend on it? */
static bool blocks(const struct drbd_order_device *device)
{
	u32 i;

	for (i = 0; i < device->nr_peers; i++) {
		const struct drbd_order_peer *peer = &device->peers[i];

		if (peer->repl >= DRBD_R_SYNC_SOURCE && peer->repl <= DRBD_R_PAUSED_SYNC_T)
			return true;
		if (peer->pause & (DRBD_PAUSE_DEPENDENCY | DRBD_PAUSE_PEER | DRBD_PAUSE_USER))
			return true;
	}
	return false;
}

/* Is the device at index @device free of blocking predecessors? */
bool drbd_may_sync(const struct drbd_order_device *devices, u32 nr, u32 device)
{
	s32 after = devices[device].after;
	u32 steps, at;

	for (steps = 0; steps < nr; steps++) {
		at = find(devices, nr, after);
		if (at == nr)
			return true;
		if (blocks(&devices[at]))
			return false;
		after = devices[at].after;
	}
	return true;
}
EXPORT_SYMBOL_GPL(drbd_may_sync);

static u32 set_dependency(struct drbd_order_device *device, bool set)
{
	u32 changed = 0, i;

	for (i = 0; i < device->nr_peers; i++) {
		struct drbd_order_peer *peer = &device->peers[i];

		if (!!(peer->pause & DRBD_PAUSE_DEPENDENCY) == set ||
		    (set && peer->repl == DRBD_R_OFF))
			continue;
		peer->pause ^= DRBD_PAUSE_DEPENDENCY;
		changed++;
	}
	return changed;
}

static u32 apply_dependencies(struct drbd_order_device *devices, u32 nr, bool set)
{
	u32 changed = 0, before, i;

	do {
		before = changed;
		for (i = 0; i < nr; i++)
			if (drbd_may_sync(devices, nr, i) != set)
				changed += set_dependency(&devices[i], set);
	} while (changed != before);
	return changed;
}

/*
 * Call after a resync started or paused, or the configuration changed. Returns
 * the number of dependency flags set.
 */
u32 drbd_resync_after_pause(struct drbd_order_device *devices, u32 nr)
{
	return apply_dependencies(devices, nr, true);
}
EXPORT_SYMBOL_GPL(drbd_resync_after_pause);

/*
 * Call after a resync ended or resumed, or a device was removed. Returns the
 * number of dependency flags cleared.
 */
u32 drbd_resync_after_resume(struct drbd_order_device *devices, u32 nr)
{
	return apply_dependencies(devices, nr, false);
}
EXPORT_SYMBOL_GPL(drbd_resync_after_resume);

static bool is_verify(enum drbd_repl repl)
{
	return repl == DRBD_R_VERIFY_S || repl == DRBD_R_VERIFY_T;
}

static bool is_resync(enum drbd_repl repl)
{
	return repl == DRBD_R_SYNC_SOURCE || repl == DRBD_R_SYNC_TARGET;
}

static bool is_paused(enum drbd_repl repl)
{
	return repl == DRBD_R_PAUSED_SYNC_S || repl == DRBD_R_PAUSED_SYNC_T;
}

/* Will it be resyncing once the state reflects the flags? */
static bool takes_slot(const struct drbd_order_device *device)
{
	u32 i;

	for (i = 0; i < device->nr_peers; i++) {
		const struct drbd_order_peer *peer = &device->peers[i];

		if (is_verify(peer->repl) ||
		    (is_resync(peer->repl) && !(peer->pause & DRBD_PAUSE_PARALLEL)) ||
		    (is_paused(peer->repl) && !peer->pause))
			return true;
	}
	return false;
}

static bool waits_for_slot(const struct drbd_order_device *device)
{
	u32 i;

	for (i = 0; i < device->nr_peers; i++)
		if (is_paused(device->peers[i].repl) &&
		    device->peers[i].pause == DRBD_PAUSE_PARALLEL)
			return true;
	return false;
}

static bool can_pause(const struct drbd_order_device *device)
{
	u32 i;

	for (i = 0; i < device->nr_peers; i++)
		if (is_verify(device->peers[i].repl))
			return false;
	return takes_slot(device);
}

static u32 count(const struct drbd_order_device *devices, u32 nr)
{
	u32 taken = 0, i;

	for (i = 0; i < nr; i++)
		taken += takes_slot(&devices[i]);
	return taken;
}

/* If not, the resync starts with DRBD_PAUSE_PARALLEL. @limit 0 means none. */
bool drbd_resync_admit(const struct drbd_order_device *devices, u32 nr, u32 device, u32 limit)
{
	return !limit || takes_slot(&devices[device]) || count(devices, nr) < limit;
}
EXPORT_SYMBOL_GPL(drbd_resync_admit);

static u32 release(struct drbd_order_device *device)
{
	u32 changed = 0, i;

	for (i = 0; i < device->nr_peers; i++) {
		changed += !!(device->peers[i].pause & DRBD_PAUSE_PARALLEL);
		device->peers[i].pause &= ~DRBD_PAUSE_PARALLEL;
	}
	return changed;
}

static u32 hold(struct drbd_order_device *device)
{
	u32 changed = 0, i;

	for (i = 0; i < device->nr_peers; i++) {
		struct drbd_order_peer *peer = &device->peers[i];

		if ((!is_resync(peer->repl) && !is_paused(peer->repl)) ||
		    peer->pause & DRBD_PAUSE_PARALLEL)
			continue;
		peer->pause |= DRBD_PAUSE_PARALLEL;
		changed++;
	}
	return changed;
}

static bool has_resync(const struct drbd_order_device *device)
{
	u32 i;

	for (i = 0; i < device->nr_peers; i++)
		if (is_resync(device->peers[i].repl) || is_paused(device->peers[i].repl))
			return true;
	return false;
}

static bool resource_runs(const struct drbd_order_device *devices, u32 nr, u32 resource)
{
	u32 i;

	for (i = 0; i < nr; i++)
		if (devices[i].resource == resource && takes_slot(&devices[i]))
			return true;
	return false;
}

/* Next device to resume, preferring resources that are already resyncing */
static u32 next_waiting(const struct drbd_order_device *devices, u32 nr)
{
	u32 other = nr, i;

	for (i = 0; i < nr; i++) {
		if (!waits_for_slot(&devices[i]))
			continue;
		if (resource_runs(devices, nr, devices[i].resource))
			return i;
		if (other == nr)
			other = i;
	}
	return other;
}

/*
 * Enforce max_parallel_resyncs (@limit, 0 for none) after it was changed, or
 * after a resync or verify ended or paused. Only devices that can actually run
 * are resumed; a verify cannot be paused. Returns the number of flags changed.
 */
u32 drbd_resync_parallel(struct drbd_order_device *devices, u32 nr, u32 limit)
{
	u32 taken = count(devices, nr);
	u32 changed = 0, i;

	for (i = 0; i < nr && limit && taken > limit; i++) {
		if (!can_pause(&devices[i]))
			continue;
		changed += hold(&devices[i]);
		taken--;
	}
	for (i = 0; i < nr; i++)
		if (!limit || takes_slot(&devices[i]) || !has_resync(&devices[i]))
			changed += release(&devices[i]);
	while (limit && taken < limit && (i = next_waiting(devices, nr)) < nr) {
		changed += release(&devices[i]);
		taken++;
	}
	return changed;
}
EXPORT_SYMBOL_GPL(drbd_resync_parallel);
