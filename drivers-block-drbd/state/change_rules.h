/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Implied state changes, validation, and the effects of a state change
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
 * and drbd_state_publish(), and lists what to do before the lock is dropped.
 * drbd_state_deferred_effects() runs on a snapshot and lists what the worker
 * has to do. Both lists must be executed in order.
 *
 * In a flush round, a sync target sends P_FLUSH_REQUESTS and waits for the
 * acks, which prove that it has heard of all writes that its source has
 * received.
 */

/* Upper bound for the number of effects of one state change */
#define DRBD_EFFECTS_MAX(ndev, nconn)	(32 * ((ndev) + 1) * ((nconn) + 1))

/* Values of drbd_effect.arg */
#define DRBD_EFFECT_GOT_STABLE	1	/* set DRBD_UUID_FLAG_GOT_STABLE */

/* Actions that a state change triggers */
enum drbd_effect_kind {
	DRBD_DO_SEND_DAGTAG,	/* send P_DAGTAG before any further data */
	DRBD_DO_CLOSE_EPOCH,
	/*
	 * queue the pending P_PEER_ACK; arg: mask of peers that may have missed
	 * writes of this Primary
	 */
	DRBD_DO_FLUSH_PEER_ACK,
	/* reset the per-resync flags in &struct drbd_resync */
	DRBD_DO_CLEAR_SYNC_MARKS,
	DRBD_DO_FLUSH_ROUND,	/* start a flush round for a resync as target */
	/* expect flush acks via a Primary; arg: node mask */
	DRBD_DO_EXPECT_FLUSH,
	/* expect no more flush acks from that node */
	DRBD_DO_CANCEL_FLUSH_WAIT,
	DRBD_DO_GET_DISK,	/* take a disk reference for the worker */
	DRBD_DO_VERIFY_ENDED,	/* remember the position that verify reached */
	/* reset the progress marks and the bitmap cursor */
	DRBD_DO_RESYNC_RESUMED,
	DRBD_DO_RESYNC_PAUSED,	/* freeze the progress marks */
	/* initialize the counters from the bitmap weight */
	DRBD_DO_RESYNC_INIT,
	/* the running resync can no longer make the disk UpToDate */
	DRBD_DO_RESYNC_UNSTABLE,
	/* set that Primary's unacked writes out of sync */
	DRBD_DO_PEER_WRITES_OOS,
	DRBD_DO_MD_DIRTY,
	DRBD_DO_SET_EXPOSED,	/* set the exposed data UUID to arg */
	/* make promotion wait for Consistent disks to settle */
	DRBD_DO_BECOME_UP_TO_DATE,
	DRBD_DO_STOP_RECEIVER,
	/* tell the receiver to clean up and reconnect */
	DRBD_DO_RESTART_RECEIVER,
	/* remove the peer from a running two-phase commit */
	DRBD_DO_TWOPC_LOST,
	DRBD_DO_TL_RESEND,	/* resend the requests for that peer */
	/* treat the requests for that peer as on connection loss */
	DRBD_DO_TL_CANCEL,
	/* restart postponed requests, complete withheld ones */
	DRBD_DO_TL_RESTART,
	/* schedule the empty "lost-peer" transaction */
	DRBD_DO_LOST_PEER_TWOPC,
	DRBD_DO_PRIMARY_RESUME_TWOPC,
	DRBD_DO_RELEASE_UUIDS,	/* clear handshake_running of all peers */
	/* clear the peer's bitmap UUID and slot if it has our current UUID */
	DRBD_DO_CLEAR_BITMAP,
	DRBD_DO_SEND_UUIDS,	/* arg may be DRBD_EFFECT_GOT_STABLE */
	DRBD_DO_SEND_SIZES,
	DRBD_DO_SEND_STATE,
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
	DRBD_DO_RESYNC_DRAIN,	/* wait for requests of a resync that ended */
	DRBD_DO_SEND_ENABLE_REPLICATION,
	DRBD_DO_HELPER_PRI_ON_INCON,
	DRBD_DO_HELPER_IO_ERROR,
	DRBD_DO_HELPER_QUORUM_LOST,
	DRBD_DO_HELPER_UNFENCE,
	DRBD_DO_MD_SYNC,	/* write metadata if dirty */
	DRBD_DO_PUT_DISK,	/* put the reference of DRBD_DO_GET_DISK */
	/* find a peer to resync from; arg: try_resync_from */
	DRBD_DO_RESYNC_COMPARE,
	DRBD_DO_NEW_UUID,	/* rotate the current UUID now */
	DRBD_DO_FLUSH_REQUESTS,	/* send the requests of a new flush round */
	DRBD_DO_START_RECEIVER,
	/* state change that clears susp_fen of the connection */
	DRBD_DO_CLEAR_SUSP_FEN,
	DRBD_DO_CLEAR_SUSP_UUID, /* state change that clears susp_uuid */
	/* no peer is left, expire a pending two-phase commit */
	DRBD_DO_EXPIRE_TWOPC,
	DRBD_DO_COMPLETE,	/* all packets about the change are sent */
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
