/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Rules for state changes
 */
#ifndef DRBD_CHANGE_RULES_H
#define DRBD_CHANGE_RULES_H

#include "vector_rules.h"

void drbd_state_want_replication(struct drbd_state_pd *pd, bool enable);

/*
 * Call drbd_state_sanitize(), compute quorum from the new state into
 * quorum_computed of each device, then call drbd_state_sanitize_io(). Both only
 * modify the new copies.
 */
void drbd_state_sanitize(struct drbd_state_vector *s, unsigned int flags);
void drbd_state_sanitize_io(struct drbd_state_vector *s, unsigned int flags);

#define DRBD_STATE_TEXT_SIZE	80

/* Why a state change was refused */
struct drbd_state_reason {
	/* additional explanation for the user, may be empty */
	char text[DRBD_STATE_TEXT_SIZE];
};

/* State changes that need a two-phase commit */
enum drbd_state_cw_kind {
	DRBD_CW_NONE,
	DRBD_CW_PROMOTE,
	DRBD_CW_DEMOTE,
	DRBD_CW_CONNECT,
	DRBD_CW_DISCONNECT,
	DRBD_CW_ATTACH,
	DRBD_CW_DETACH,
	DRBD_CW_REPL,	/* start a resync or verify, or remove a volume */
};

/* Parameters of a cluster-wide state change */
struct drbd_state_cw {
	enum drbd_state_cw_kind kind;
	int volume;	/* volume number of the request, or DRBD_NO_VOLUME */
	int target;	/* node id of the target, or DRBD_NO_NODE for all */
};

enum drbd_rv drbd_state_check_hard(const struct drbd_state_vector *s);
enum drbd_rv drbd_state_validate(const struct drbd_state_vector *s,
				 unsigned int flags,
				 struct drbd_state_reason *why);
void drbd_state_cluster_wide(const struct drbd_state_vector *s,
			     unsigned int flags, struct drbd_state_cw *cw);

/*
 * Effects of a state change
 *
 * drbd_state_immediate_effects() runs under the state lock, between validation
 * and drbd_state_publish(), and lists in order what to do before the lock is
 * dropped.
 * drbd_state_deferred_effects() runs on a snapshot and lists in order what the
 * worker has to do.
 *
 * A flush round tells a sync target of all writes that it has missed. It sends
 * P_FLUSH_REQUESTS to each Primary. That sends P_PEER_ACK for its writes so
 * far, then P_FLUSH_FORWARD to its other peers. On P_PEER_ACK, a sync source
 * sends P_OUT_OF_SYNC for the writes that its target did not get. The Primary
 * and each of those peers send P_FLUSH_REQUESTS_ACK to the target, behind their
 * P_OUT_OF_SYNC. The target waits for all UpToDate peers, as it may switch to
 * any of them as its source. Consistent and Outdated ones get no writes.
 */

/* Upper bound for the number of effects of one state change */
#define DRBD_EFFECTS_MAX(ndev, nconn)	(32 * ((ndev) + 1) * ((nconn) + 1))

/* For DRBD_DO_SEND_UUIDS: tell the peer that this node has become stable. */
#define DRBD_EFFECT_GOT_STABLE	1

/*
 * Actions that a state change triggers. Those up to DRBD_DO_RELEASE_UUIDS are
 * immediate, unless noted otherwise. Any that follow it are deferred.
 */
enum drbd_effect_kind {
	/*
	 * send P_DAGTAG before further data, as the peer cannot count the
	 * writes that it did not get
	 */
	DRBD_DO_SEND_DAGTAG,
	/* all writes of an epoch must go to the same peers */
	DRBD_DO_CLOSE_EPOCH,
	/*
	 * queue the pending P_PEER_ACK. arg is not sent: it is the mask of the
	 * peers for which bits keep making this node the sync source at the
	 * next connect, even with equal current UUIDs, as they do on a Primary.
	 */
	DRBD_DO_FLUSH_PEER_ACK,
	/*
	 * forget the steps of starting a resync with this peer: its bitmap has
	 * arrived, ours is due in reply, the before-resync helper has run, the
	 * target has reported the end before this node started as source. The
	 * start has used them by the time of its state change; left over, they
	 * would make the next resync skip a step or end at once.
	 */
	DRBD_DO_CLEAR_SYNC_MARKS,
	/* start a flush round; a resync as target cannot end before it does */
	DRBD_DO_FLUSH_ROUND,
	/* await flush acks from the nodes in arg for that Primary's writes */
	DRBD_DO_EXPECT_FLUSH,
	/*
	 * await no flush ack from that node; without a volume, it is a lost
	 * Primary, so await none for its writes either
	 */
	DRBD_DO_CANCEL_FLUSH_WAIT,
	DRBD_DO_GET_DISK,	/* keep the disk until the worker is done */
	/* remember the position reached, where the next verify can continue */
	DRBD_DO_VERIFY_ENDED,
	/* restart the speed statistics and the search for set bits */
	DRBD_DO_RESYNC_RESUMED,
	/*
	 * keep the pause out of the speed statistics; have resync_active
	 * cleared once no reply is outstanding, which may be at once
	 */
	DRBD_DO_RESYNC_PAUSED,
	/* initialize the counters from the bitmap weight */
	DRBD_DO_RESYNC_INIT,
	/* the running resync can no longer make the disk UpToDate */
	DRBD_DO_RESYNC_UNSTABLE,
	/* set that Primary's unacked writes out of sync */
	DRBD_DO_PEER_WRITES_OOS,
	/* the superblock has to be written again */
	DRBD_DO_MD_DIRTY,
	DRBD_DO_SET_EXPOSED,	/* set the exposed data UUID to arg */
	/*
	 * make a promotion wait until the "lost-peer" two-phase commit has
	 * decided whether the Consistent disk is UpToDate
	 */
	DRBD_DO_BECOME_UP_TO_DATE,
	DRBD_DO_STOP_RECEIVER,
	/* tell the receiver to clean up and reconnect */
	DRBD_DO_RESTART_RECEIVER,
	/* remove the peer from a running two-phase commit */
	DRBD_DO_TWOPC_LOST,
	/* resend that peer's requests, except on volumes that get a resync */
	DRBD_DO_TL_RESEND,
	/* treat the requests for that peer as on connection loss */
	DRBD_DO_TL_CANCEL,
	/* restart postponed requests, complete withheld ones */
	DRBD_DO_TL_RESTART,
	/* schedule the empty "lost-peer" transaction */
	DRBD_DO_LOST_PEER_TWOPC,
	/*
	 * schedule "primary-resume", whose success clears resume_held; this is
	 * always deferred, and DRBD_DO_LOST_PEER_TWOPC sometimes is
	 */
	DRBD_DO_PRIMARY_RESUME_TWOPC,
	DRBD_DO_RELEASE_UUIDS,	/* a connect is over: UUIDs may change again */
	/*
	 * if the peer still has our current UUID, clear its bitmap UUID, and
	 * its slot unless that may mark writes; see after_clear_bitmap()
	 */
	DRBD_DO_CLEAR_BITMAP,
	/*
	 * arg may be DRBD_EFFECT_GOT_STABLE; detail: if the device was stable
	 * before, the mask of the nodes that were its sync sources
	 */
	DRBD_DO_SEND_UUIDS,
	DRBD_DO_SEND_SIZES,
	DRBD_DO_SEND_STATE,	/* detail: the new state word, as for DRBD 9 */
	/* P_STATE of the resource (8.4 peers: of each volume) */
	DRBD_DO_SEND_ROLE,
	DRBD_DO_SEND_BITMAP,
	DRBD_DO_SUSPEND_DEPENDANTS, /* pause resyncs that wait for this one */
	DRBD_DO_RESUME_NEXT,	/* resume resyncs that waited for this one */
	/* set all bits of all slots, then start the resync */
	DRBD_DO_FULL_SYNC_TARGET,
	/* set all bits of the peer's slot, start the resync */
	DRBD_DO_FULL_SYNC_SOURCE,
	DRBD_DO_WRITE_BITMAP_SLOT, /* queue writing of the peer's slot */
	DRBD_DO_WRITE_BITMAP,	/* write the whole bitmap */
	/* give the peer the exposed UUID, see predecessor_armed */
	DRBD_DO_RELABEL_PREDECESSOR,
	DRBD_DO_VERIFY_START,	/* start online verify */
	DRBD_DO_RESYNC_START,	/* start or resume the resync */
	/*
	 * wait for the requests of a resync that ended, then clear
	 * resync_active so that another source can be chosen
	 */
	DRBD_DO_RESYNC_DRAIN,
	/* ask the peer for the data of writes, for the last pass of a resync */
	DRBD_DO_SEND_ENABLE_REPLICATION,
	DRBD_DO_HELPER_PRI_ON_INCON,
	DRBD_DO_HELPER_IO_ERROR,
	DRBD_DO_HELPER_QUORUM_LOST,
	DRBD_DO_HELPER_UNFENCE,
	DRBD_DO_MD_SYNC,	/* write metadata if dirty */
	DRBD_DO_PUT_DISK,	/* undo DRBD_DO_GET_DISK */
	/* find a peer to resync from; arg: try_resync_from */
	DRBD_DO_RESYNC_COMPARE,
	/*
	 * rotate the current UUID if drbd_state_must_rotate_uuid() holds; a
	 * node id is ignored
	 */
	DRBD_DO_NEW_UUID,
	DRBD_DO_FLUSH_REQUESTS,	/* send the requests of a new flush round */
	DRBD_DO_START_RECEIVER,
	/* state change that clears susp_fen of the connection */
	DRBD_DO_CLEAR_SUSP_FEN,
	DRBD_DO_CLEAR_SUSP_UUID, /* state change that clears susp_uuid */
	/* no peer is left, expire a pending two-phase commit */
	DRBD_DO_EXPIRE_TWOPC,
	/*
	 * all packets about the change are sent, so those of a resync that it
	 * starts can no longer overtake them; detail: the new replication state
	 */
	DRBD_DO_COMPLETE,
};

/*
 * @volume may be DRBD_NO_VOLUME and @node_id DRBD_NO_NODE. @arg and @detail are
 * 0 unless enum drbd_effect_kind says otherwise. @detail is what a deferred
 * effect must know of its change. Effects that differ only in it are equal.
 */
struct drbd_effect {
	enum drbd_effect_kind kind;
	int volume;
	int node_id;
	u32 detail;
	u64 arg;
};

/* The caller provides @e with @max entries, see DRBD_EFFECTS_MAX(). */
struct drbd_effects {
	struct drbd_effect *e;
	unsigned int n;
	unsigned int max;
};

/* Whether and why fencing of a peer has ended */
enum drbd_fencing_end {
	DRBD_FENCING_PENDING,
	DRBD_FENCING_OUTDATED, /* all disks of the peer are Outdated or worse */
	DRBD_FENCING_RECONNECTED,
};

bool drbd_state_starts_flush_round(const struct drbd_state_vector *s,
				   unsigned int d);
enum drbd_fencing_end drbd_state_fencing_end(const struct drbd_state_vector *s,
					     unsigned int c,
					     enum drbd_state_when when);
void drbd_state_immediate_effects(struct drbd_state_vector *s,
				  unsigned int flags,
				  struct drbd_effects *list);
void drbd_state_deferred_effects(const struct drbd_state_vector *s,
				 unsigned int flags, struct drbd_effects *list);

#endif
