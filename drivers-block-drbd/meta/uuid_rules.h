/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Data generation UUIDs
 */
#ifndef DRBD_UUID_RULES_H
#define DRBD_UUID_RULES_H

#include <linux/bits.h>
#include <linux/types.h>

#include "../state/cluster_types.h"
#include "../state/meta_types.h"

/* In a peer's UUIDs: it does not track that node, or cannot tell. */
#define DRBD_UUID_UNKNOWN	(~0ULL)
/* Added to a bitmap UUID to form the sync UUID for an 8.4 peer */
#define DRBD_UUID_SYNC_OFFSET	0x0001000000000000ULL

/*
 * Flags of P_UUIDS and P_UUIDS110. NEW_DATAGEN announces a new current UUID.
 * GOT_STABLE says that the sender just became stable, or is stable and no
 * longer a sync target, which a Primary can be too. The answer has RESYNC,
 * which asks for a comparison, by disk states if DISKLESS_PRIMARY is set too.
 * RECONNECT says that the sender has stayed up since the last connection.
 */
#define DRBD_UUID_FLAG_DISCARD_MY_DATA		BIT_ULL(0)
#define DRBD_UUID_FLAG_CRASHED_PRIMARY		BIT_ULL(1)
#define DRBD_UUID_FLAG_INCONSISTENT		BIT_ULL(2)
#define DRBD_UUID_FLAG_SKIP_INITIAL_SYNC	BIT_ULL(3)
#define DRBD_UUID_FLAG_NEW_DATAGEN		BIT_ULL(4)
#define DRBD_UUID_FLAG_STABLE			BIT_ULL(5)
#define DRBD_UUID_FLAG_GOT_STABLE		BIT_ULL(6)
#define DRBD_UUID_FLAG_RESYNC			BIT_ULL(7)
#define DRBD_UUID_FLAG_RECONNECT		BIT_ULL(8)
#define DRBD_UUID_FLAG_DISKLESS_PRIMARY		BIT_ULL(9)
#define DRBD_UUID_FLAG_PRIMARY_LOST_QUORUM	BIT_ULL(10)
#define DRBD_UUID_FLAG_SYNC_TARGET		BIT_ULL(11)
#define DRBD_UUID_FLAG_HAS_UNALLOC		BIT_ULL(12)
/* The sender may lack flushed writes of its generation. Not in DRBD 9.3. */
#define DRBD_UUID_FLAG_MAY_LAG			BIT_ULL(48)
/* With HAS_UNALLOC: the node id of the unallocated slot */
#define DRBD_UUID_UNALLOC_NODE			GENMASK_ULL(63, 56)
/* The flags that 8.4 knows */
#define DRBD_UUID_FLAGS_84			GENMASK_ULL(3, 0)

/*
 * State of a device towards one peer. Keep this small: &struct drbd_uuid_env
 * has 32 of them and lives on the stack.
 */
struct drbd_uuid_peer {
	bool configured:1;		/* if not, the rest is zero */
	bool remote_read:1;		/* reads may go to this peer */
	bool no_bitmap:1;		/* it is intentionally diskless */
	bool told_stable:1;		/* @told had DRBD_UUID_FLAG_STABLE */
	bool sees_inconsistent:1;	/* our disk, in its last P_STATE */
	u8 role;			/* enum drbd_node_role */
	u8 disk;			/* enum drbd_disk */
	u8 repl;			/* enum drbd_repl */
	u16 proto;
	u64 told;			/* current UUID last sent to it, or 0 */
	struct drbd_peer_uuids *uuids;	/* last received ("view"), or NULL */
};

/* The states that rotating and comparing UUIDs depend on */
struct drbd_uuid_env {
	enum drbd_node_role role;
	enum drbd_disk disk;
	/*
	 * mask of the nodes that may lack some of our data even if they have
	 * our current UUID, and have not been found in sync since
	 * (also those that left Inconsistent with our current UUID)
	 */
	u64 owed;
	/* see &drbd_device.sources */
	u64 sources;
	/* see &drbd_device.unvouched */
	u64 unvouched;
	/* see &drbd_device.stable_source */
	u64 stable_source;
	u64 members;	/* mask of the nodes that may be online */
	/* mask of the nodes that are forgotten, though a peer may list them */
	u64 removed;
	u32 kept_primary;	/* nodes that left a Primary on our side */
	bool csums;	/* some connection has csums-alg */
	bool had_two_primaries;	/* as in &struct drbd_cluster */
	struct drbd_uuid_peer peer[DRBD_NODES];	/* by node id */
};

/* True for a current UUID that identifies no data */
static inline bool drbd_uuid_unset(u64 uuid)
{
	return drbd_uuid_equal(uuid, 0) ||
	       drbd_uuid_equal(uuid, DRBD_UUID_JUST_CREATED);
}

/* True for a bitmap UUID that identifies a generation */
static inline bool drbd_uuid_is_valid(u64 uuid)
{
	return uuid && uuid != DRBD_UUID_UNKNOWN;
}

static inline bool drbd_uuid_connected(const struct drbd_uuid_peer *peer)
{
	return peer->configured && peer->repl >= DRBD_R_ESTABLISHED;
}

/* Peers can answer an attach before the local disk is Negotiating. */
static inline bool drbd_uuid_attaching(const struct drbd_uuid_env *env)
{
	return env->disk == DRBD_D_ATTACHING || env->disk == DRBD_D_NEGOTIATING;
}

bool drbd_uuid_push_history(struct drbd_uuids *ids, u64 uuid);
bool drbd_uuid_in_history(const u64 *history, u64 uuid);
u64 drbd_peer_listed_nodes(const struct drbd_peer_uuids *view);
bool drbd_peer_has_other_disk(const struct drbd_peer_uuids *view, int self);
bool drbd_peer_has_uuid(const struct drbd_peer_uuids *view, u64 uuid);
bool drbd_peer_is_unrelated(const struct drbd_uuids *ids,
			    const struct drbd_peer_uuids *view);
void drbd_peer_uuids_advance(struct drbd_peer_uuids *view, u64 uuid);
void drbd_uuid_set_slot(struct drbd_uuids *ids, int node, u64 uuid, u64 dagtag);
void drbd_uuid_replace_slot(struct drbd_uuids *ids, int node, u64 uuid,
			    u64 dagtag);
void drbd_uuid_set_current(struct drbd_uuids *ids, u64 uuid,
			   enum drbd_node_role role);
void drbd_uuid_set_exposed(struct drbd_uuids *ids, u64 uuid,
			   enum drbd_node_role role);
void drbd_uuid_set_primary(struct drbd_uuids *ids, enum drbd_node_role role);
u64 drbd_uuid_max_dagtag(const struct drbd_uuids *ids);

int drbd_uuid_free_index(const struct drbd_uuids *ids);
int drbd_uuid_vacant_index(const struct drbd_uuids *ids, u64 uuid);
u64 drbd_uuid_fallback(const struct drbd_uuid_slot *slot);
u64 drbd_uuid_last_confirmed(const struct drbd_uuid_slot *slot);
u64 drbd_uuid_other_disks(const struct drbd_uuids *ids,
			  const struct drbd_uuid_env *env);
u64 drbd_uuid_save_in_slots(struct drbd_uuids *ids,
			    const struct drbd_uuid_env *env, u64 weak,
			    u64 dagtag, u64 fresh);
void drbd_uuid_mark_unconfirmed(struct drbd_uuids *ids,
				const struct drbd_uuid_env *env, u64 old);
u64 drbd_uuid_unconfirmed_peers(const struct drbd_uuids *ids);
bool drbd_uuid_confirm(struct drbd_uuids *ids, u64 uuid, u64 nodes);
bool drbd_uuid_is_day0(const struct drbd_uuids *ids);
bool drbd_uuid_rotate(struct drbd_uuids *ids, const struct drbd_uuid_env *env,
		      u64 weak, u64 dagtag, const u64 random[2]);
bool drbd_uuid_rotate_by_admin(struct drbd_uuids *ids,
			       const struct drbd_uuid_env *env, u64 dagtag,
			       const u64 random[2]);
bool drbd_uuid_keeps_unconfirmed(const struct drbd_uuids *ids,
				 const struct drbd_uuid_env *env,
				 const struct drbd_peer_uuids *view);
void drbd_uuid_start_target(struct drbd_uuids *ids,
			    const struct drbd_uuid_env *env, int source,
			    u64 dagtag, u64 fresh);
bool drbd_uuid_restart_initial_sync(struct drbd_uuids *ids);
u64 drbd_uuid_start_source_84(struct drbd_uuids *ids, int target, u64 dagtag,
			      u64 fresh);
void drbd_uuid_got_sync_uuid(struct drbd_uuids *ids,
			     const struct drbd_uuid_env *env, int source,
			     u64 uuid);
void drbd_uuid_track_day0(struct drbd_uuids *ids, int node);
void drbd_uuid_forget_peer(struct drbd_uuids *ids, int node, u32 keep);

/* How an UpToDate peer relates to the exposed data */
enum drbd_exposed_result {
	DRBD_EXPOSED_SAME,	/* it has the exposed generation */
	DRBD_EXPOSED_ADOPT,	/* adopt its generation and announce it */
	/* it is newer than what this Primary exposes; demote or retry */
	DRBD_EXPOSED_RETRY,
	/* it is older, or we cannot tell yet; treat it as Outdated at most */
	DRBD_EXPOSED_OUTDATED,
	/*
	 * it only lacks writes that can be resent; treat it as UpToDate and
	 * send it the new UUID, which may overtake them
	 */
	DRBD_EXPOSED_RELABEL,
	DRBD_EXPOSED_DISCONNECT,	/* it has other data */
};

/* Call when a write has completed successfully, and a disk has it. */
static inline void drbd_exposed_mark_used(struct drbd_exposed_uuid *exposed)
{
	exposed->unused = 0;
}

/*
 * Call when any two nodes connect, or another node is Primary. The nodes that
 * were left behind may then get the exposed UUID from elsewhere.
 */
static inline void drbd_exposed_mark_shared(struct drbd_exposed_uuid *exposed)
{
	exposed->newest = 0;
}

bool drbd_diskless_must_rotate(const struct drbd_uuids *ids,
			       const struct drbd_uuid_env *env,
			       const struct drbd_exposed_uuid *exposed,
			       bool intentional);
u64 drbd_diskless_rotate_uuid(struct drbd_uuids *ids, struct drbd_uuid_env *env,
			      struct drbd_exposed_uuid *exposed, u64 uuid,
			      u32 epoch);
void drbd_diskless_barrier_ack(struct drbd_exposed_uuid *exposed, int peer,
			       u32 epoch, bool all_durable);
bool drbd_diskless_confirm(struct drbd_exposed_uuid *exposed,
			   const struct drbd_uuid_env *env, u64 protocol_c,
			   bool real_quorum);
bool drbd_diskless_release_held(struct drbd_exposed_uuid *exposed, bool durable,
				bool real_quorum);
bool drbd_diskless_must_hold(const struct drbd_exposed_uuid *exposed,
			     bool io_error, u32 epoch);
u64 drbd_diskless_newer_peers(const struct drbd_uuids *ids,
			      const struct drbd_uuid_env *env, int peer);
bool drbd_diskless_peer_pins(const struct drbd_uuids *ids,
			     const struct drbd_uuid_peer *peer,
			     const struct drbd_exposed_uuid *exposed);
bool drbd_diskless_may_revert(const struct drbd_uuids *ids,
			      const struct drbd_peer_uuids *view,
			      const struct drbd_uuid_slot *slot,
			      const struct drbd_exposed_uuid *exposed,
			      enum drbd_node_role role);
bool drbd_diskless_must_revert_uuid(const struct drbd_uuids *ids,
				    const struct drbd_peer_uuids *view,
				    int peer,
				    const struct drbd_exposed_uuid *exposed);
bool drbd_diskless_adopt(struct drbd_uuids *ids,
			 const struct drbd_peer_uuids *view,
			 enum drbd_node_role role);
int drbd_diskless_uuids_missed(const struct drbd_uuids *ids,
			       const struct drbd_peer_uuids *view);
bool drbd_diskless_uuid_is_lost(const struct drbd_uuids *ids,
				const struct drbd_uuid_env *env, int from);
bool drbd_diskless_may_resume(const struct drbd_uuids *ids,
			      const struct drbd_peer_uuids *view,
			      const struct drbd_exposed_uuid *exposed);
void drbd_diskless_revert(struct drbd_uuids *ids,
			  struct drbd_exposed_uuid *exposed, u64 uuid,
			  enum drbd_node_role role);
bool drbd_diskless_must_compare(enum drbd_node_role role, enum drbd_disk disk,
				enum drbd_disk peer_disk);
enum drbd_exposed_result
drbd_diskless_compare(const struct drbd_uuids *ids,
		      const struct drbd_uuid_env *env, int peer,
		      const struct drbd_exposed_uuid *exposed,
		      bool io_error, bool can_replay);
u64 drbd_diskless_uuid_to_send(const struct drbd_uuids *ids,
			       const struct drbd_uuid_env *env,
			       const struct drbd_exposed_uuid *exposed,
			       int peer);
bool drbd_diskless_check_sent(struct drbd_exposed_uuid *exposed, int peer,
			      bool relabel, u64 uuid);
void drbd_uuid_announced(struct drbd_uuids *ids,
			 const struct drbd_uuid_env *env, int from, u64 uuid);
void drbd_exposed_release(struct drbd_exposed_uuid *exposed, u64 uuid);
void drbd_exposed_use_earlier(struct drbd_exposed_uuid *exposed, u64 uuid);
bool drbd_diskless_unused_since(const struct drbd_uuids *ids,
				const struct drbd_exposed_uuid *exposed,
				u64 uuid);
bool drbd_diskless_peer_ahead(const struct drbd_uuids *ids,
			      const struct drbd_peer_uuids *view,
			      const struct drbd_exposed_uuid *exposed);
bool drbd_diskless_peer_behind(const struct drbd_uuids *ids,
			       const struct drbd_peer_uuids *view,
			       const struct drbd_exposed_uuid *exposed,
			       bool io_error);
enum drbd_disk drbd_diskless_peer_disk(const struct drbd_uuids *ids,
				       const struct drbd_uuid_env *env,
				       int peer, enum drbd_disk disk);

/**
 * struct drbd_uuid_flag_input - input for the UUID flags sent to a peer
 * @discard: discard-my-data is set on this connection
 * @inconsistent: the metadata says that the disk is not consistent
 * @crashed: this node is a crashed Primary or was resynced from one, and this
 *	peer has not been found in sync or resynced since
 * @lost_quorum: this node lost quorum as Primary, and has not regained it
 * @primary: this node is Primary
 * @unstable: this node has a Primary neighbor
 * @was_connected: the peer has been connected since this node started
 * @missing: drbd_bm_has_writes() for the peer, or it missed writes in flight
 *	that cannot be resent
 * @attach: one of the two attaches a disk, see drbd_uuid_either_attaches()
 * @orphaned: the peer may have missed writes of this generation, such as the
 *	last ones of a lost Primary, and no reconciliation is offered to it
 * @synced: the bits for the peer predate this node's start or demotion, or
 *	a resync since both were last connected and UpToDate may have brought
 *	writes that the peer lacks
 * @settled: this node wants to be the source whatever @missing says, e.g.
 *	after drbd_uuid_claims_newer(), until the two have compared UUIDs
 */
struct drbd_uuid_flag_input {
	bool discard;
	bool inconsistent;
	bool crashed;
	bool lost_quorum;
	bool primary;
	bool unstable;
	bool was_connected;
	bool missing;
	bool attach;
	bool orphaned;
	bool synced;
	bool settled;
};

bool drbd_uuid_either_attaches(enum drbd_disk disk, enum drbd_disk peer_disk,
			       enum drbd_disk reported);
u64 drbd_uuid_own_flags(const struct drbd_uuid_flag_input *own);
bool drbd_uuid_claims_newer(const struct drbd_uuids *ids,
			    const struct drbd_uuid_env *env, int to, bool bits);
bool drbd_uuid_crossed_promotion(const struct drbd_uuids *ids,
				 const struct drbd_uuid_env *env, int from);
u64 drbd_uuid_to_send(const struct drbd_uuids *ids,
		      const struct drbd_uuid_env *env, int to, u64 *flags);
bool drbd_uuid_stale(const struct drbd_uuids *ids,
		     const struct drbd_uuid_env *env, int to);
u64 drbd_uuid_slot_as_sent(const struct drbd_uuids *ids,
			   const struct drbd_uuid_env *env, int node);
u64 drbd_uuid_sent_mask(const struct drbd_uuids *ids, int to, int proto,
			int *unalloc);
bool drbd_uuid_stable(const struct drbd_uuid_env *env);
bool drbd_uuid_last_disk(const struct drbd_uuid_env *env);
u64 drbd_uuid_authoritative(const struct drbd_uuid_env *env);
u64 drbd_uuid_good_primaries(const struct drbd_uuid_env *env);
u64 drbd_uuid_weak_nodes(const struct drbd_uuid_env *env, int self);
bool drbd_uuid_data_accessible(const struct drbd_uuid_env *env);
void drbd_uuid_build_packet(const struct drbd_uuids *ids,
			    const struct drbd_uuid_env *env, int to,
			    u64 dirty_bits, u64 flags,
			    struct drbd_peer_uuids *out);

/* Overwrite the bitmap of node @to with that of node @from. */
struct drbd_uuid_copy {
	s8 from;
	s8 to;
};

/* Bitmap updates that follow from changed bitmap UUIDs */
struct drbd_bitmap_moves {
	u64 changed;	/* mask of nodes whose UUIDs changed */
	u64 clear;	/* mask of nodes whose bitmaps have to be cleared */
	u64 obsolete;	/* nodes to clear once both disks are UpToDate */
	int nr_copies;
	struct drbd_uuid_copy copies[DRBD_NODES];	/* in this order */
};

void drbd_bitmap_op_recheck(struct drbd_bitmap_todo *todo,
			    const struct drbd_uuids *ids, u64 partial);
void drbd_uuid_record_got_stable(struct drbd_got_stable_queue *qs,
				 const struct drbd_uuids *ids,
				 const struct drbd_uuid_peer *peer,
				 const struct drbd_peer_uuids *told,
				 enum drbd_disk disk);
void drbd_uuid_drop_got_stable(struct drbd_got_stable_queue *qs);

#endif
