// SPDX-License-Identifier: GPL-2.0-only
/*
 * Write epochs and barriers, sending side
 *
 * Concurrent writes may reach a disk in any order, but a write issued after
 * another one completed must not overtake it on any replica. The write stream
 * is therefore divided into epochs; completing a write closes its epoch.
 * P_BARRIER makes the peer keep two epochs apart, and P_BARRIER_ACK confirms
 * that the older one is on stable storage. Activity log extents stay active
 * until then.
 *
 * Epochs are per resource. Each sender derives from the epoch numbers of its
 * entries when a barrier is due on its connection.
 */

#include <linux/export.h>
#include <linux/string.h>

#include "epoch.h"
#include "request.h"

/*
 * Older peers cannot confirm part of an epoch, so two nodes with full activity
 * logs could deadlock.
 */
#define PROTO_CONFIRM_STABLE	114

/* Returns true if a new epoch began; the caller then wakes the senders. */
bool drbd_epoch_close(struct drbd_epoch *epoch)
{
	if (!epoch->writes)
		return false;
	epoch->nr++;
	epoch->writes = 0;
	return true;
}
EXPORT_SYMBOL_GPL(drbd_epoch_close);

/*
 * Add a write to the current epoch and return its number; empty flushes do not
 * count. Publish the write's dagtag first: a sender that sees the epoch closed
 * must also see that a write is being added.
 */
u32 drbd_epoch_add(struct drbd_epoch *epoch, u32 size)
{
	if (size)
		epoch->writes++;
	return epoch->nr;
}
EXPORT_SYMBOL_GPL(drbd_epoch_add);

/*
 * Close the epoch if the write just added filled it. @batch is set for discard
 * and write-zeroes; @lowest_protocol is over all connections.
 */
bool drbd_epoch_limit(struct drbd_epoch *epoch, u32 max_epoch_size, bool batch,
		      unsigned int lowest_protocol)
{
	if (batch && lowest_protocol < PROTO_CONFIRM_STABLE)
		max_epoch_size = 1;
	return epoch->writes >= max_epoch_size && drbd_epoch_close(epoch);
}
EXPORT_SYMBOL_GPL(drbd_epoch_limit);

/* Completing a write of epoch @nr to the application closes that epoch. */
bool drbd_epoch_completed(struct drbd_epoch *epoch, u32 nr, u32 size)
{
	return size && nr == epoch->nr && drbd_epoch_close(epoch);
}
EXPORT_SYMBOL_GPL(drbd_epoch_completed);

void drbd_epoch_add_out_of_sync(struct drbd_epoch_mix *mix, u32 nr)
{
	mix->any = true;
	mix->nr = nr;
}
EXPORT_SYMBOL_GPL(drbd_epoch_add_out_of_sync);

/*
 * Called before adding a write that sends data to the peer of @mix.
 *
 * An out-of-sync entry only becomes ready once all older writes are confirmed,
 * so the sender ends their epoch while it waits. Data of another volume queued
 * behind the entry must not join that epoch, as it would follow its barrier.
 */
bool drbd_epoch_close_before_data(struct drbd_epoch *epoch,
				  const struct drbd_epoch_mix *mix)
{
	return mix->any && mix->nr == epoch->nr && drbd_epoch_close(epoch);
}
EXPORT_SYMBOL_GPL(drbd_epoch_close_before_data);

bool drbd_epoch_reached(u32 nr, u32 since)
{
	return (s32)(nr - since) >= 0;
}
EXPORT_SYMBOL_GPL(drbd_epoch_reached);

static bool leave_epoch(struct drbd_epoch_sender *sender, u32 nr, u32 *barrier)
{
	bool due = sender->writes;

	*barrier = sender->nr;
	sender->nr = nr;
	sender->writes = 0;
	return due;
}

/*
 * Account for an entry of epoch @nr that is about to be sent. Returns true if
 * P_BARRIER with number @barrier must be sent first.
 */
bool drbd_epoch_send(struct drbd_epoch_sender *sender, enum drbd_epoch_entry entry,
		     u32 nr, u32 *barrier)
{
	bool due = false;

	if (!sender->tracking && entry == DRBD_EPOCH_WRITE) {
		sender->tracking = true;
		sender->nr = nr;
		sender->writes = 0;
	}
	if (sender->tracking && sender->nr != nr)
		due = leave_epoch(sender, nr, barrier);
	if (entry == DRBD_EPOCH_WRITE)
		sender->writes++;
	return due;
}
EXPORT_SYMBOL_GPL(drbd_epoch_send);

/*
 * Must an idle sender send P_BARRIER with number @barrier?
 *
 * Not while a write is being added: its epoch is unknown here, so the barrier
 * could precede a write of the epoch that it ends. The exception is an
 * out-of-sync entry that is not ready, as it waits for this very barrier's ack.
 */
bool drbd_epoch_send_idle(struct drbd_epoch_sender *sender,
			  const struct drbd_epoch_idle *idle, u32 *barrier)
{
	if (!sender->tracking || sender->nr == idle->nr)
		return false;
	if (!idle->dagtag_seen && !idle->next_not_ready)
		return false;
	return leave_epoch(sender, idle->nr, barrier);
}
EXPORT_SYMBOL_GPL(drbd_epoch_send_idle);

/*
 * Validate P_BARRIER_ACK for epoch @nr with set size @n: continue with
 * drbd_barrier_check_entry() and drbd_barrier_check_end(). On success, apply
 * DRBD_REQ_EV_BARRIER_ACK to the same entries.
 */
void drbd_barrier_ack_begin(struct drbd_barrier_check *check, u32 nr, u32 n)
{
	memset(check, 0, sizeof(*check));
	check->nr = nr;
	check->claimed = n;
}
EXPORT_SYMBOL_GPL(drbd_barrier_ack_begin);

/* Likewise for P_CONFIRM_STABLE, which names a range of block ids. */
void drbd_confirm_stable_begin(struct drbd_barrier_check *check, u64 oldest,
			       u64 youngest, u32 n)
{
	memset(check, 0, sizeof(*check));
	check->partial = true;
	check->oldest = oldest;
	check->youngest = youngest;
	check->claimed = n;
}
EXPORT_SYMBOL_GPL(drbd_confirm_stable_begin);

/*
 * Call for each transfer log entry in order, starting no later than the oldest
 * one that is not done for the peer. @leg is the entry's state for that peer;
 * entries not meant for it are skipped, as it may lack some volumes. Returns
 * false when no more entries are needed.
 */
bool drbd_barrier_check_entry(struct drbd_barrier_check *check, u64 id, u32 epoch,
			      u16 leg)
{
	if (!(leg & DRBD_LEG_EXPECT_BARRIER_ACK) || leg & DRBD_LEG_DONE)
		return true;
	if (!check->found) {
		check->found = true;
		check->epoch = epoch;
		check->bad_oldest = check->partial && id != check->oldest;
	} else if (epoch != check->epoch) {
		return false;
	}
	if (leg & DRBD_LEG_QUEUED)
		check->not_sent = true;
	check->count++;
	if (leg & DRBD_LEG_REFUSED)
		check->refused++;
	check->complete = check->partial && id == check->youngest;
	return !check->complete;
}
EXPORT_SYMBOL_GPL(drbd_barrier_check_entry);

/* Anything but DRBD_BARRIER_OK is a protocol error. */
enum drbd_barrier_verdict drbd_barrier_check_end(const struct drbd_barrier_check *check)
{
	if (check->bad_oldest || (check->partial && !check->found))
		return DRBD_BARRIER_BAD_OLDEST;
	if (check->partial && !check->complete)
		return DRBD_BARRIER_BAD_YOUNGEST;
	if (!check->partial && (!check->found || check->nr != check->epoch))
		return DRBD_BARRIER_BAD_NUMBER;
	if (check->claimed > check->count || check->claimed < check->count - check->refused)
		return DRBD_BARRIER_BAD_COUNT;
	return check->not_sent ? DRBD_BARRIER_NOT_SENT : DRBD_BARRIER_OK;
}
EXPORT_SYMBOL_GPL(drbd_barrier_check_end);
