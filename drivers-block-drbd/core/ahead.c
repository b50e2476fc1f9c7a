// SPDX-License-Identifier: GPL-2.0-only
/*
 * Ahead/Behind: send P_OUT_OF_SYNC instead of data to a congested peer
 *
 * The peer interprets the data stream according to the state it was last told.
 * If it took P_OUT_OF_SYNC as part of Established, it would keep trusting its
 * disk; if it took data as part of Ahead, it would wait for a resync that is
 * already over. So P_STATE precedes the first packet of the other kind, in both
 * directions. The sender emits it, as only the sender knows the order.
 *
 * Ahead ends when all earlier writes are acked and all P_OUT_OF_SYNC packets
 * are sent. All other activity with the peer must have finished too, because no
 * bitmap exchange follows that could repair a mismatch.
 */

#include <linux/export.h>

#include "ahead.h"

/*
 * Checked for each volume of the connection after DRBD_REQ_FX_AHEAD_EXIT, as
 * congestion is per connection. The timer delays by DRBD_AHEAD_EXIT_MS to avoid
 * flapping with each burst. On expiry the caller clears the congestion flag and
 * checks drbd_resync_postponed().
 */
bool drbd_ahead_exit_arm(const struct drbd_ahead_exit *at)
{
	return at->repl == DRBD_R_AHEAD && !at->in_flight && !at->armed;
}
EXPORT_SYMBOL_GPL(drbd_ahead_exit_arm);

/*
 * Must a timer-started resync (after Ahead/Behind or after growing the device)
 * wait? If so, retry after DRBD_RESYNC_POSTPONE_MS.
 */
bool drbd_resync_postponed(const struct drbd_resync_due *due)
{
	return due->rs_pending || due->target_active || (due->from_ahead && due->unacked);
}
EXPORT_SYMBOL_GPL(drbd_resync_postponed);

/**
 * drbd_ahead_state_first() - must P_STATE precede a transfer log entry?
 * @out_of_sync_mode: per peer device, false on connect; updated
 * @entry: what is about to be sent
 *
 * A due barrier goes first. An out-of-sync entry counts even if it is skipped,
 * as the peer must enter Behind before it can leave it. A sender that goes idle
 * with @out_of_sync_mode set while no longer Ahead also sends P_STATE, and
 * clears the flag.
 *
 * Return: true if P_STATE must be sent.
 */
bool drbd_ahead_state_first(bool *out_of_sync_mode, enum drbd_epoch_entry entry)
{
	bool wanted = entry == DRBD_EPOCH_OUT_OF_SYNC;

	if (entry == DRBD_EPOCH_READ || *out_of_sync_mode == wanted)
		return false;
	*out_of_sync_mode = wanted;
	return true;
}
EXPORT_SYMBOL_GPL(drbd_ahead_state_first);

/* An 8.4 peer signals SyncSource with P_SYNC_UUID when it leaves Ahead. */
enum drbd_behind drbd_behind(enum drbd_repl repl, enum drbd_repl peer_repl)
{
	if (peer_repl == DRBD_R_AHEAD)
		return repl == DRBD_R_BEHIND ? DRBD_BEHIND_NOTHING : DRBD_BEHIND_ENTER;
	if (repl == DRBD_R_BEHIND && peer_repl == DRBD_R_SYNC_SOURCE)
		return DRBD_BEHIND_LEAVE;
	return DRBD_BEHIND_NOTHING;
}
EXPORT_SYMBOL_GPL(drbd_behind);
