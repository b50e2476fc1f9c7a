// SPDX-License-Identifier: GPL-2.0-only
/*
 * Quorum enforcement
 *
 * The enforced quorum differs from the computed one: it is always true while
 * the option is off, and the last node with quorum keeps it across a reboot.
 */

#include <linux/export.h>
#include <linux/kernel.h>

#include "quorum_enforce.h"

/*
 * @restore is initialized from drbd_quorum_may_restore() on attach. It is
 * cleared once there is real quorum or the disk is no longer UpToDate.
 */
bool drbd_quorum_enforced(bool configured, bool real, enum drbd_disk disk, bool *restore)
{
	if (real || !configured) {
		*restore = false;
		return true;
	}
	switch (disk) {
	case DRBD_D_UP_TO_DATE:
		return *restore;
	case DRBD_D_ATTACHING:
	case DRBD_D_NEGOTIATING:
		/* The attach has not finished yet. */
		return false;
	default:
		*restore = false;
		return false;
	}
}
EXPORT_SYMBOL_GPL(drbd_quorum_enforced);

/* Explain why quorum is missing. Returns the length, 0 for no message. */
int drbd_quorum_text(char *text, size_t size, enum drbd_disk disk,
		     const struct drbd_quorum_result *result)
{
	if (disk <= DRBD_D_ATTACHING)
		return scnprintf(text, size, "no UpToDate peer with quorum");
	if (result->in_sight < result->quorum_at)
		return scnprintf(text, size, "%u of %u nodes visible, need %u for quorum",
				 result->in_sight, result->voters, result->quorum_at);
	if (result->up_to_date < result->redundancy_at)
		return scnprintf(text, size,
				 "%u of %u nodes up_to_date, need %u for quorum-minimum-redundancy",
				 result->up_to_date, result->voters, result->redundancy_at);
	if (size)
		text[0] = '\0';
	return 0;
}
EXPORT_SYMBOL_GPL(drbd_quorum_text);
