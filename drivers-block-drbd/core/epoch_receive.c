// SPDX-License-Identifier: GPL-2.0-only
/*
 * Write epochs and barriers, receiving side
 *
 * P_BARRIER_ACK promises that the writes of an epoch are on stable storage.
 * Draining achieves that only without a volatile write cache; flushing always
 * does.
 *
 * The acks of the individual writes must precede the barrier ack, or the sender
 * would see an epoch confirmed while it still waits for some of its writes.
 */

#include <linux/export.h>
#include <linux/minmax.h>

#include "epoch_receive.h"

static enum drbd_write_order order_of_volume(enum drbd_write_order wanted,
					     const struct drbd_write_order_options *volume)
{
	if (wanted == DRBD_ORDER_BARRIER && !volume->barrier)
		wanted = DRBD_ORDER_FLUSH;
	if (wanted == DRBD_ORDER_FLUSH && !volume->flushes)
		wanted = DRBD_ORDER_DRAIN;
	if (wanted == DRBD_ORDER_DRAIN && !volume->drain)
		wanted = DRBD_ORDER_NONE;
	return wanted;
}

/*
 * The strongest method, up to @wanted, that all @n attached volumes allow. Pass
 * DRBD_ORDER_BARRIER after an attach or an option change. Barriers only order
 * the writes of a single disk.
 */
enum drbd_write_order drbd_write_order(enum drbd_write_order wanted,
				       const struct drbd_write_order_options *volumes,
				       unsigned int n)
{
	unsigned int i;

	if (wanted == DRBD_ORDER_BARRIER && n > 1)
		wanted = DRBD_ORDER_FLUSH;
	for (i = 0; i < n; i++)
		wanted = order_of_volume(wanted, &volumes[i]);
	return wanted;
}
EXPORT_SYMBOL_GPL(drbd_write_order);

/*
 * May @epoch be finished? If so, the caller sends P_BARRIER_ACK, except during
 * @cleanup after connection loss, and then checks the next epoch.
 */
bool drbd_epoch_may_finish(const struct drbd_epoch_received *epoch, bool oldest,
			   enum drbd_write_order order, bool cleanup)
{
	if (!epoch->size || epoch->active || !oldest)
		return false;
	if (cleanup)
		return true;
	if (!(epoch->flags & DRBD_EPOCH_HAS_NUMBER))
		return false;
	return epoch->flags & DRBD_EPOCH_BARRIER_DONE || order == DRBD_ORDER_NONE;
}
EXPORT_SYMBOL_GPL(drbd_epoch_may_finish);

/* Set size for P_BARRIER_ACK */
u32 drbd_epoch_set_size(const struct drbd_epoch_received *epoch)
{
	return epoch->size - epoch->confirmed;
}
EXPORT_SYMBOL_GPL(drbd_epoch_set_size);

/*
 * Returns the enum drbd_epoch_steps for a P_BARRIER. @finished: the epoch could
 * be finished as soon as it had its number. Without a new epoch object
 * (@have_new), the current one must be drained and reused.
 */
u32 drbd_epoch_barrier(enum drbd_write_order order, bool finished, bool have_new)
{
	bool waits = order == DRBD_ORDER_FLUSH || order == DRBD_ORDER_DRAIN;
	u32 steps = 0;

	if (finished)
		return 0;
	if (waits || !have_new) {
		steps |= DRBD_EPOCH_DRAIN | DRBD_EPOCH_MARK_DONE;
		if (order >= DRBD_ORDER_FLUSH)
			steps |= DRBD_EPOCH_FLUSH;
	}
	if (have_new)
		return steps | DRBD_EPOCH_NEW;
	return steps | DRBD_EPOCH_ACKS | DRBD_EPOCH_REUSE;
}
EXPORT_SYMBOL_GPL(drbd_epoch_barrier);

/**
 * drbd_epoch_headroom() - does a received write fit into the activity log?
 * @room: its demand
 * @epoch: current epoch, with the write already counted
 * @confirm: result: set size for P_CONFIRM_STABLE, 0 if none is to be sent
 *
 * Extents of received writes stay active until the peer ack, which follows the
 * barrier ack, which follows a barrier. An epoch that fills the log by itself
 * would deadlock. In that case the caller drains, flushes as configured, waits
 * until all acks are sent, sends P_CONFIRM_STABLE for the older writes of the
 * epoch, adds @confirm to @epoch->confirmed and starts the next range with this
 * write. Peers before protocol 114 lack that packet and instead put each
 * discard or write-zeroes into an epoch of its own.
 *
 * Return: true if the write fits.
 */
bool drbd_epoch_headroom(const struct drbd_headroom *room,
			 const struct drbd_epoch_received *epoch, u32 *confirm)
{
	*confirm = 0;
	if (room->need <= room->slots - min(room->used, room->slots))
		return true;
	if (!room->is_oldest)
		*confirm = epoch->size - epoch->confirmed - 1;
	return false;
}
EXPORT_SYMBOL_GPL(drbd_epoch_headroom);
