/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Effects of a state change
 *
 * drbd_state_stage() runs under the state lock, between validation and
 * drbd_state_publish(), and lists what to do before the lock is dropped.
 * drbd_state_after() runs on a snapshot and lists what the worker has to do.
 * Both lists must be executed in order.
 */
#ifndef DRBD_CORE_STATE_EFFECTS_H
#define DRBD_CORE_STATE_EFFECTS_H

#include "state.h"

/* Upper bound for the number of effects of one state change */
#define DRBD_EFFECTS_MAX(ndev, nconn)	(32 * ((ndev) + 1) * ((nconn) + 1))

/* Values of drbd_effect.arg */
#define DRBD_EFFECT_CONTINUES	1	/* event: more events follow */
#define DRBD_EFFECT_GOT_STABLE	1	/* UUIDs: set GOT_STABLE */

/**
 * enum drbd_effect_kind - actions that a state change triggers
 * @DRBD_DO_SEND_DAGTAG: send P_DAGTAG before any further data
 * @DRBD_DO_CLOSE_EPOCH: close the write epoch
 * @DRBD_DO_FLUSH_PEER_ACK: queue the pending P_PEER_ACK; arg: mask of peers
 *	that may have missed writes of this Primary
 * @DRBD_DO_CLEAR_SYNC_MARKS: clear the helper-done, resync-done and Behind
 *	marks
 * @DRBD_DO_FLUSH_ROUND: start a flush round for a resync as target
 * @DRBD_DO_EXPECT_FLUSH: expect flush acks via a Primary; arg: node mask
 * @DRBD_DO_FORGET_FLUSH: expect no more flush acks from that node
 * @DRBD_DO_FORGET_SLOTS: reset the bitmap slot indexes of all peers
 * @DRBD_DO_GET_DISK: take a disk reference for the worker
 * @DRBD_DO_VERIFY_ENDED: remember the position that verify reached
 * @DRBD_DO_RESYNC_RESUMED: reset the progress marks and the bitmap cursor
 * @DRBD_DO_RESYNC_PAUSED: freeze the progress marks
 * @DRBD_DO_RESYNC_INIT: initialize the counters from the bitmap weight
 * @DRBD_DO_RESYNC_UNSTABLE: mark the resync unstable
 * @DRBD_DO_PEER_WRITES_OOS: set that Primary's unacked writes out of sync
 * @DRBD_DO_MD_DIRTY: mark the metadata dirty
 * @DRBD_DO_SET_EXPOSED: set the exposed data UUID to arg
 * @DRBD_DO_BECOME_UP_TO_DATE: make promotion wait for Consistent disks to
 *	settle
 * @DRBD_DO_STOP_RECEIVER: tell the receiver to stop
 * @DRBD_DO_RESTART_RECEIVER: tell the receiver to clean up and reconnect
 * @DRBD_DO_TWOPC_LOST: remove the peer from a running two-phase commit
 * @DRBD_DO_WALK_RESEND: resend the requests for that peer
 * @DRBD_DO_WALK_CANCEL: treat the requests for that peer as on connection loss
 * @DRBD_DO_WALK_RESTART: restart postponed requests, complete withheld ones
 * @DRBD_DO_LOST_PEER_TWOPC: schedule the empty "lost-peer" transaction
 * @DRBD_DO_PRIMARY_RESUME_TWOPC: schedule the "primary-resume" transaction
 * @DRBD_DO_RELEASE_UUIDS: end the UUID hold of all handshakes
 * @DRBD_DO_WAKE: wake up state change waiters
 * @DRBD_DO_EVENT_RESOURCE: netlink event; arg may be DRBD_EFFECT_CONTINUES
 * @DRBD_DO_EVENT_CONNECTION: likewise, for a connection
 * @DRBD_DO_EVENT_DEVICE: likewise, for a device
 * @DRBD_DO_EVENT_PEER_DEVICE: likewise, for a peer device
 * @DRBD_DO_CLEAR_BITMAP: clear the peer's bitmap UUID and slot, if the current
 *	UUIDs are still equal under the UUID lock
 * @DRBD_DO_SEND_UUIDS: arg may be DRBD_EFFECT_GOT_STABLE
 * @DRBD_DO_SEND_SIZES: P_SIZES
 * @DRBD_DO_SEND_STATE: P_STATE
 * @DRBD_DO_SEND_ROLE: P_STATE of the resource (8.4 peers: of each volume)
 * @DRBD_DO_SEND_BITMAP: set in-flight requests out of sync, send the bitmap
 * @DRBD_DO_SUSPEND_DEPENDANTS: pause resyncs that wait for this one
 * @DRBD_DO_RESUME_NEXT: resume resyncs that waited for this one
 * @DRBD_DO_FULL_SYNC_TARGET: set all bits of all slots, then start the resync
 * @DRBD_DO_FULL_SYNC_SOURCE: set all bits of the peer's slot, start the resync
 * @DRBD_DO_WRITE_BITMAP_SLOT: queue writing of the peer's slot
 * @DRBD_DO_WRITE_BITMAP: write the whole bitmap
 * @DRBD_DO_RELABEL_PREDECESSOR: diskless node: relabel a peer that has the
 *	predecessor of the exposed UUID
 * @DRBD_DO_VERIFY_START: start online verify
 * @DRBD_DO_RESYNC_START: start or resume the resync
 * @DRBD_DO_RESYNC_DRAIN: wait for requests of a resync that ended
 * @DRBD_DO_SEND_ENABLE_REPLICATION: P_ENABLE_REPLICATION
 * @DRBD_DO_SAVE_SIZE: keep the effective size in the metadata
 * @DRBD_DO_HELPER_PRI_ON_INCON: helper pri-on-incon-degr
 * @DRBD_DO_HELPER_IO_ERROR: helper local-io-error
 * @DRBD_DO_HELPER_QUORUM_LOST: helper quorum-lost
 * @DRBD_DO_HELPER_UNFENCE: helper unfence-peer
 * @DRBD_DO_ABORT_LOCAL_IO: complete local I/O with an error
 * @DRBD_DO_MD_SYNC: write metadata if dirty
 * @DRBD_DO_STOP_MD_TIMER: stop the metadata sync timer
 * @DRBD_DO_PUT_DISK: put the reference of DRBD_DO_GET_DISK
 * @DRBD_DO_RESYNC_COMPARE: find a peer with the data of the Primary in arg
 * @DRBD_DO_NEW_UUID: rotate the current UUID now
 * @DRBD_DO_DROP_NEW_UUID: cancel the pending UUID rotation
 * @DRBD_DO_FLUSH_REQUESTS: send the requests of a new flush round
 * @DRBD_DO_START_RECEIVER: start the receiver
 * @DRBD_DO_CLEAR_SUSP_FEN: state change that clears susp_fen of the connection
 * @DRBD_DO_CLEAR_SUSP_UUID: state change that clears susp_uuid
 * @DRBD_DO_EXPIRE_TWOPC: no peer is left, expire a pending two-phase commit
 * @DRBD_DO_COMPLETE: wake the requester that waits for these effects
 */
enum drbd_effect_kind {
	DRBD_DO_SEND_DAGTAG,
	DRBD_DO_CLOSE_EPOCH,
	DRBD_DO_FLUSH_PEER_ACK,
	DRBD_DO_CLEAR_SYNC_MARKS,
	DRBD_DO_FLUSH_ROUND,
	DRBD_DO_EXPECT_FLUSH,
	DRBD_DO_FORGET_FLUSH,
	DRBD_DO_FORGET_SLOTS,
	DRBD_DO_GET_DISK,
	DRBD_DO_VERIFY_ENDED,
	DRBD_DO_RESYNC_RESUMED,
	DRBD_DO_RESYNC_PAUSED,
	DRBD_DO_RESYNC_INIT,
	DRBD_DO_RESYNC_UNSTABLE,
	DRBD_DO_PEER_WRITES_OOS,
	DRBD_DO_MD_DIRTY,
	DRBD_DO_SET_EXPOSED,
	DRBD_DO_BECOME_UP_TO_DATE,
	DRBD_DO_STOP_RECEIVER,
	DRBD_DO_RESTART_RECEIVER,
	DRBD_DO_TWOPC_LOST,
	DRBD_DO_WALK_RESEND,
	DRBD_DO_WALK_CANCEL,
	DRBD_DO_WALK_RESTART,
	DRBD_DO_LOST_PEER_TWOPC,
	DRBD_DO_PRIMARY_RESUME_TWOPC,
	DRBD_DO_RELEASE_UUIDS,
	DRBD_DO_WAKE,
	DRBD_DO_EVENT_RESOURCE,
	DRBD_DO_EVENT_CONNECTION,
	DRBD_DO_EVENT_DEVICE,
	DRBD_DO_EVENT_PEER_DEVICE,
	DRBD_DO_CLEAR_BITMAP,
	DRBD_DO_SEND_UUIDS,
	DRBD_DO_SEND_SIZES,
	DRBD_DO_SEND_STATE,
	DRBD_DO_SEND_ROLE,
	DRBD_DO_SEND_BITMAP,
	DRBD_DO_SUSPEND_DEPENDANTS,
	DRBD_DO_RESUME_NEXT,
	DRBD_DO_FULL_SYNC_TARGET,
	DRBD_DO_FULL_SYNC_SOURCE,
	DRBD_DO_WRITE_BITMAP_SLOT,
	DRBD_DO_WRITE_BITMAP,
	DRBD_DO_RELABEL_PREDECESSOR,
	DRBD_DO_VERIFY_START,
	DRBD_DO_RESYNC_START,
	DRBD_DO_RESYNC_DRAIN,
	DRBD_DO_SEND_ENABLE_REPLICATION,
	DRBD_DO_SAVE_SIZE,
	DRBD_DO_HELPER_PRI_ON_INCON,
	DRBD_DO_HELPER_IO_ERROR,
	DRBD_DO_HELPER_QUORUM_LOST,
	DRBD_DO_HELPER_UNFENCE,
	DRBD_DO_ABORT_LOCAL_IO,
	DRBD_DO_MD_SYNC,
	DRBD_DO_STOP_MD_TIMER,
	DRBD_DO_PUT_DISK,
	DRBD_DO_RESYNC_COMPARE,
	DRBD_DO_NEW_UUID,
	DRBD_DO_DROP_NEW_UUID,
	DRBD_DO_FLUSH_REQUESTS,
	DRBD_DO_START_RECEIVER,
	DRBD_DO_CLEAR_SUSP_FEN,
	DRBD_DO_CLEAR_SUSP_UUID,
	DRBD_DO_EXPIRE_TWOPC,
	DRBD_DO_COMPLETE,
};

/*
 * @volume may be DRBD_NO_VOLUME and @node_id DRBD_NO_NODE. @arg is 0 unless
 * enum drbd_effect_kind says otherwise.
 */
struct drbd_effect {
	enum drbd_effect_kind kind;
	int volume;
	int node_id;
	u64 arg;
};

/* The caller provides @e with @max entries, see DRBD_EFFECTS_MAX(). */
struct drbd_effects {
	struct drbd_effect *e;
	unsigned int n;
	unsigned int max;
};

/**
 * enum drbd_fencing_end - whether and why fencing of a peer has ended
 * @DRBD_FENCING_GOES_ON: it has not ended
 * @DRBD_FENCING_OUTDATED: all disks of the peer are Outdated or worse
 * @DRBD_FENCING_BACK: the peer is connected again
 */
enum drbd_fencing_end {
	DRBD_FENCING_GOES_ON,
	DRBD_FENCING_OUTDATED,
	DRBD_FENCING_BACK,
};

void drbd_effects_add(struct drbd_effects *list, enum drbd_effect_kind kind, int volume,
		      int node_id, u64 arg);
bool drbd_state_starts_flush_round(const struct drbd_state *s, unsigned int d);
enum drbd_fencing_end drbd_state_fencing_end(const struct drbd_state *s, unsigned int c,
					     enum drbd_state_when when);
bool drbd_state_lost_data(const struct drbd_state *s, unsigned int d);
void drbd_state_stage(struct drbd_state *s, unsigned int flags, struct drbd_effects *list);
void drbd_state_after(const struct drbd_state *s, unsigned int flags, struct drbd_effects *list);

#endif
